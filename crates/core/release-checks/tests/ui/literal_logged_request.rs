use bailiwick_release_checks::checks::LoggedRequest;

fn main() {
    let _ = LoggedRequest { request: todo!(), id: todo!(), place: todo!(), checkpoint: todo!() }; //~ E0451
}
