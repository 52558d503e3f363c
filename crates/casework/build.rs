//! Generates this crate's texts from `locales/*/casework.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("casework")
}
