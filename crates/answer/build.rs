//! Generates this crate's texts from `locales/*/answer.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("answer")
}
