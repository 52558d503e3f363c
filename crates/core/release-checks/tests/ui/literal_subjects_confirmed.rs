use bailiwick_release_checks::SubjectsConfirmed;

fn main() {
    let _ = SubjectsConfirmed { request: todo!(), seat: todo!(), document: todo!(), people: 0 }; //~ due to private fields
}
