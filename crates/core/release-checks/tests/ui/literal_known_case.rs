use bailiwick_release_checks::KnownCase;

fn main() {
    let _ = KnownCase { request: todo!(), selection: todo!(), seat: todo!(), asker: todo!(), facts: None, people: 0, repeated_subjects: 0 }; //~ E0451
}
