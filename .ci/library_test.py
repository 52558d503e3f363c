"""Tests library.py on two versions of a tiny library: python3 -B .ci/library_test.py"""

import pathlib
import sys
import tempfile

import library

# Each case is a module: its name, its released source, its changed source, and the start of the complaint, if any.
CASES = [
    ("new_field", "pub struct T { pub a: u8 }", "pub struct T { pub a: u8, pub b: u8 }", "has the new field b"),
    ("new_private_field", "pub struct T { pub a: u8 }", "pub struct T { pub a: u8, b: u8 }", "was changed"),
    ("new_hidden_field", "pub struct T {}", "pub struct T { #[doc(hidden)] pub b: u8 }", "has the new field b"),
    ("longer_tuple", "pub struct T(pub u8);", "pub struct T(pub u8, pub u8);", "has the new field 1"),
    ("new_variant", "pub enum T { A }", "pub enum T { A, B(u8) }", "has the new variant B"),
    ("new_field_of_variant", "#[non_exhaustive] pub enum T { A { a: u8 } }",
     "#[non_exhaustive] pub enum T { A { a: u8, b: u8 } }", "has the new field b"),
    ("struct_marked_late", "pub struct T { pub a: u8 }", "#[non_exhaustive] pub struct T { pub a: u8 }", "was changed"),
    ("enum_marked_late", "pub enum T { A }", "#[non_exhaustive] pub enum T { A }", "was changed"),
    ("removed", "pub fn f() {}", "", "was removed"),
    ("new_exhaustive_struct", "", "pub struct T<U> { pub a: U }", "is new"),
    ("new_exhaustive_enum", "", "pub enum T { A }", "is new"),
    ("moved_and_grown", "pub enum Grown { A }", "pub use bailiwick_types::Grown;", "has the new variant B"),
    ("moved", "pub struct Moved { pub a: u8 } pub fn f(_: Moved) {}", "pub use bailiwick_types::Moved; pub fn f(_: Moved) {}", None),
    ("open_struct", "#[non_exhaustive] pub struct T { pub a: u8 }", "#[non_exhaustive] pub struct T { pub a: u8, pub b: u8 }", None),
    ("open_enum", "#[non_exhaustive] pub enum T { A }", "#[non_exhaustive] pub enum T { A, B }", None),
    ("open_variant", "pub enum T { #[non_exhaustive] A(u8) }", "pub enum T { #[non_exhaustive] A(u8, u8) }", None),
    ("private_struct", "pub struct T { a: u8 }", "pub struct T { a: u8, pub b: u8 }", None),
    ("new_method", "pub enum T { A }", "pub enum T { A } impl T { pub fn f() {} }", None),
    ("new_types", "", "#[non_exhaustive] pub enum T { A } pub struct Marker; pub struct Id(pub u8); pub struct U { a: u8 }", None),
]
# The crate to which two of the cases move their type.
OTHER_CRATE = "pub struct Moved { pub a: u8 } pub enum Grown { A, B }"


def write_crate(workspace, name, source, dependencies=""):
    (workspace / name / "src").mkdir(parents=True)
    (workspace / name / "src/lib.rs").write_text(f"#![allow(dead_code)]\n{source}")
    (workspace / name / "Cargo.toml").write_text(f'[package]\nname = "{name}"\nedition = "2024"\n[dependencies]\n{dependencies}')


def document_cases():
    with tempfile.TemporaryDirectory() as folder:
        workspace = pathlib.Path(folder)
        write_crate(workspace, "released", "\n".join(f"pub mod {name} {{ {source} }}" for name, source, _, _ in CASES))
        write_crate(workspace, "changed", "\n".join(f"pub mod {name} {{ {source} }}" for name, _, source, _ in CASES),
                    'bailiwick_types = { path = "../bailiwick_types" }')
        write_crate(workspace, "bailiwick_types", OTHER_CRATE)
        names = ["released", "changed", "bailiwick_types"]
        (workspace / "Cargo.toml").write_text(f'[workspace]\nresolver = "3"\nmembers = {names}')
        options = ["--workspace", f"--manifest-path={workspace}/Cargo.toml", f"--target-dir={workspace}/target"]
        return library.document(names, workspace / "target", options)


def main():
    crates = document_cases()
    recorded = dict(library.Library({"bailiwick_api": crates["released"]}, {}).facts)
    changed = {"bailiwick_api": crates["changed"], "bailiwick_types": crates["bailiwick_types"]}
    violations = library.violations(recorded, library.Library(changed, recorded).facts)
    failures = [f"{path} {text}" for path, text in violations if not path.startswith("api::")]
    for name, _, _, expected in CASES:
        complaints = [text for path, text in violations if path.startswith(f"api::{name}::")]
        is_right = any(text.startswith(expected) for text in complaints) if expected else not complaints
        if not is_right:
            failures.append(f"{name}: expected {expected!r}, but got {complaints}")
    if failures:
        sys.exit("\n".join(failures))
    print(f"The check of the library is right in all {len(CASES)} cases.")


main()
