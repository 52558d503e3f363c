use bailiwick_release_checks::checks::FoldedCheckpoint;

fn main() {
    let _ = FoldedCheckpoint { reference: todo!() }; //~ E0451
}
