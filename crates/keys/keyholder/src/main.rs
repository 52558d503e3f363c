//! The program `bailiwick-keyholder`.

fn main() -> std::process::ExitCode {
    bailiwick_keyholder::program::main_with(std::env::args_os().skip(1))
}
