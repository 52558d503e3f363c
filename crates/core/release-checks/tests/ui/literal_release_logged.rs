use bailiwick_release_checks::checks::ReleaseLogged;

fn main() {
    let _ = ReleaseLogged { request: todo!(), leaf_index: 0 }; //~ E0451
}
