//! Generates this crate's texts from `locales/*/desk.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("desk")
}
