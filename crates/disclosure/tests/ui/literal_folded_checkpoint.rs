use bailiwick_disclosure::checks::FoldedCheckpoint;

fn main() {
    let _ = FoldedCheckpoint { reference: todo!() }; //~ E0451
}
