//! Generates this crate's texts from `crates/orders/texts/locales/*/answer.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("answer")
}
