use bailiwick_disclosure::checks::VerifiedLabels;

fn main() {
    let _ = VerifiedLabels { ..todo!() }; //~ E0451
}
