//! Gives each fuzz target its seeds, and the inputs with which the fuzzer has found a fault.

use std::path::Path;

/// Returns the name and content of each file in a folder of this package.
fn inputs(folder: &str) -> Vec<(String, Vec<u8>)> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(folder);
    let files = std::fs::read_dir(folder).expect("a folder");
    files
        .map(|file| file.expect("a file"))
        .map(|file| {
            let name = file.file_name().display().to_string();
            (name, std::fs::read(file.path()).expect("a readable file"))
        })
        .collect()
}

/// A seed that is refused would leave the fuzzer outside the parser, so each must be accepted. A
/// finding only has to be survived.
fn replay(target: &str, accepts: fn(&[u8]) -> bool) {
    let seeds = inputs(&format!("seeds/{target}"));
    assert!(!seeds.is_empty());
    for (name, seed) in seeds {
        assert!(accepts(&seed), "{name} is refused");
        accepts(&seed[..seed.len() / 2]);
    }
    assert!(!accepts(b"nonsense"));
    for (name, finding) in inputs("findings") {
        if name.starts_with(target) {
            let result = std::panic::catch_unwind(|| accepts(&finding));
            assert!(result.is_ok(), "{name} causes a panic");
        }
    }
}

macro_rules! replay {
    ($($target:ident),*) => {$(
        #[test]
        fn $target() {
            replay(stringify!($target), bailiwick_fuzz::$target::accepts);
        }
    )*};
}

replay!(cms, frames, imports, logs, mail, passkeys, pdf, segments);
