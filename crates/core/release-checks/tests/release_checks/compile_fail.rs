//! Code that must not compile: leaving a check out, making a check's value without the check, and
//! carrying out a release order twice.
//!
//! Each file in `tests/ui` is one attempt. A comment such as `//~ E0451` marks each line that the
//! compiler must reject, with the error's code, or with a part of its message if it has no code.
//! The attempts are compiled against the libraries that Cargo has already built for this test.

use std::cmp::Reverse;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use serde_json::Value;

/// Uses the three libraries together as the attempts do, and must compile.
const CONTROL: &str = "
    use bailiwick_release_checks::{MemberKeys, ReleaseOrder};
    pub fn once(order: ReleaseOrder, keys: &MemberKeys, rng: &mut rand::rngs::StdRng) {
        let _ = order.execute(keys, rng);
    }
    pub fn slot(seat: bailiwick_release_checks::Seat) -> bailiwick_types::Slot {
        seat.slot
    }
    fn main() {}
";

/// An error that the compiler reported.
#[derive(Debug)]
struct Rejection {
    line: u64,
    code: Option<String>,
    message: String,
}

impl Rejection {
    fn matches_mark(&self, line: u64, mark: &str) -> bool {
        let is_marked = match &self.code {
            Some(code) => code == mark,
            None => self.message.contains(mark),
        };
        self.line == line && is_marked
    }
}

/// Every library and procedural macro that Cargo has built beside this test, newest first. Each is
/// in a folder of its own, `build/PACKAGE/HASH/out`, and so is this test.
static LIBRARIES: LazyLock<Vec<PathBuf>> = LazyLock::new(|| {
    let program = std::env::current_exe().expect("this program has a path");
    let build = program.ancestors().nth(4).expect("it is in Cargo's folder");
    let mut libraries: Vec<PathBuf> = entries(build)
        .flat_map(|package| entries(&package))
        .flat_map(|unit| entries(&unit.join("out")))
        .filter(|file| {
            file.extension()
                .is_some_and(|end| end == "rlib" || end == "so")
        })
        .collect();
    libraries
        .sort_by_cached_key(|file| Reverse(file.metadata().and_then(|file| file.modified()).ok()));
    libraries
});

/// Iterates over the paths in a folder, which need not exist.
fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten();
    entries.flatten().map(|entry| entry.path())
}

/// Returns an `--extern` argument for each build of a library, newest first.
fn extern_arguments(name: &str) -> Vec<String> {
    let prefix = format!("lib{name}-");
    LIBRARIES
        .iter()
        .filter(|file| {
            let name = file.file_name().unwrap_or_default();
            name.to_string_lossy().starts_with(&prefix)
        })
        .map(|file| format!("--extern={name}={}", file.with_extension("rmeta").display()))
        .collect()
}

/// Compiles a file and returns its errors.
fn compile(source: &Path, externs: &[String], scratch: &Path) -> Vec<Rejection> {
    let folders = LIBRARIES.iter().filter_map(|file| file.parent());
    let output = Command::new(std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
        .args(["--edition=2024", "--emit=metadata", "--error-format=json"])
        .args(folders.map(|folder| format!("-Ldependency={}", folder.display())))
        .args(externs)
        .arg("--out-dir")
        .args([scratch, source])
        .output()
        .expect("rustc runs");
    let rejections: Vec<_> = String::from_utf8_lossy(&output.stderr)
        .lines()
        .filter_map(|line| serde_json::from_str::<Value>(line).ok())
        .filter(|diagnostic| diagnostic["level"] == "error")
        .filter_map(|error| {
            let spans = error["spans"].as_array()?;
            let mut place = spans.iter().find(|span| span["is_primary"] == true)?;

            // An error inside a macro counts for the line that calls the macro.
            while place["expansion"].is_object() {
                place = &place["expansion"]["span"];
            }

            Some(Rejection {
                line: place["line_start"].as_u64()?,
                code: error["code"]["code"].as_str().map(str::to_owned),
                message: error["message"].as_str()?.to_owned(),
            })
        })
        .collect();
    assert_eq!(output.status.success(), rejections.is_empty(), "{output:?}");
    rejections
}

/// Finds the builds of `bailiwick_types` and `rand` that belong to the newest build of this crate.
/// Cargo may have kept several versions of a library, and builds from earlier commands.
fn matching_libraries(scratch: &Path) -> [String; 3] {
    let control = scratch.join("control.rs");
    fs::write(&control, CONTROL).expect("the folder is writable");
    let disclosure = extern_arguments("bailiwick_release_checks").remove(0);
    let mut errors = Vec::new();
    for types in extern_arguments("bailiwick_types") {
        for rand in extern_arguments("rand") {
            let externs = [disclosure.clone(), types.clone(), rand];
            errors = compile(&control, &externs, scratch);
            if errors.is_empty() {
                return externs;
            }
        }
    }
    panic!("the control does not compile: {errors:#?}");
}

#[test]
fn skipping_a_check_does_not_compile() {
    let scratch = tempfile::tempdir().expect("a temporary folder");
    let externs = matching_libraries(scratch.path());
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/ui");
    let mut attempts = 0;
    for entry in fs::read_dir(folder).expect("the folder is readable") {
        let path = entry.expect("the folder is readable").path();
        let source = fs::read_to_string(&path).expect("the attempt is readable");
        let marks: Vec<(u64, &str)> = (1..)
            .zip(source.lines())
            .flat_map(|(line, text)| {
                text.split("//~")
                    .skip(1)
                    .map(move |mark| (line, mark.trim()))
            })
            .collect();
        assert!(!marks.is_empty(), "{} marks no error", path.display());

        let errors = compile(&path, &externs, scratch.path());
        let is_reported =
            |(line, mark): &(u64, &str)| errors.iter().any(|error| error.matches_mark(*line, mark));
        assert!(
            errors.len() == marks.len() && marks.iter().all(is_reported),
            "{} must fail with {marks:?}, but the errors are {errors:#?}",
            path.display()
        );
        attempts += 1;
    }

    assert!(attempts >= 30, "only {attempts} attempts were found");
}
