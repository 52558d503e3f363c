use bailiwick_disclosure::Approvable;

fn main() {
    let _ = Approvable { checks: todo!(), seat: todo!(), intent: todo!(), stored_material: todo!(), sources: todo!(), prepared_partial: todo!() }; //~ E0451 //~ is private
}
