use bailiwick_disclosure::checks::VerifiedLabels;

fn main() {
    let _ = VerifiedLabels { request: todo!(), records: Vec::new(), sessions: todo!(), parts: todo!() }; //~ E0451 //~ is private //~ is private
}
