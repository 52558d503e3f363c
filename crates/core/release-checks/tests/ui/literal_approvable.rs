use bailiwick_release_checks::ApprovableRelease;

fn main() {
    let _ = ApprovableRelease { checks: todo!(), seat: todo!(), intent: todo!(), stored_material: todo!(), sources: todo!(), prepared_partial: todo!() }; //~ E0451 //~ is private
}
