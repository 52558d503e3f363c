use bailiwick_disclosure::Approvable;

fn main() {
    let _ = Approvable { checks: todo!(), seat: todo!(), intent: todo!(), kept: todo!(), sources: todo!(), begun: todo!() }; //~ E0451 //~ is private
}
