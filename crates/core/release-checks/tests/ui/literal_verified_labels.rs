use bailiwick_release_checks::checks::VerifiedLabels;

fn main() {
    let _ = VerifiedLabels { ..todo!() }; //~ E0451
}
