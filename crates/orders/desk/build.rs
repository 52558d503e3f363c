//! Generates this crate's texts from `crates/orders/texts/locales/*/desk.ftl`.

fn main() -> std::process::ExitCode {
    bailiwick_texts::build("desk")
}
