//! Gives this crate's tests more threads than the machine has processors, because the tests on real
//! sockets mostly wait for Raft's timers. `--test-threads` overrides the number of threads.

fn main() {
    // Cargo sets this variable when it runs the package's tests, too.
    println!("cargo::rustc-env=RUST_TEST_THREADS=10");
    println!("cargo::rerun-if-changed=build.rs");
}
