//! The program `bailiwick-sandbox`, which a key holder starts for each order whose files it has to
//! verify. It confines itself before it reads the first byte.

use std::io::Write;
use std::process::ExitCode;

fn main() -> ExitCode {
    bailiwick_sandbox::serve_if_asked();
    let _ = writeln!(
        std::io::stderr(),
        "error: only bailiwick-keyholder starts this program"
    );
    ExitCode::from(2)
}
