//! Generates this crate's texts from `crates/orders/texts/locales/*/casework.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("casework")
}
