use bailiwick_release_checks::checks::VerifiedSelection;

fn main() {
    let _ = VerifiedSelection { request: todo!(), id: todo!(), count: 1, checkpoint: todo!() }; //~ E0451
}
