//! Generates this crate's texts from `locales/*/console.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("console")
}
