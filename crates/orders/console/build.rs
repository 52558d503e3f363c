//! Generates this crate's texts from `crates/orders/texts/locales/*/console.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("console")
}
