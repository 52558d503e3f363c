use bailiwick_release_checks::checks::PolicyPassed;

fn main() {
    let _ = PolicyPassed { request: todo!(), selection: todo!(), seat: todo!(), asker: todo!(), evaluations: todo!(), basis: todo!() }; //~ E0451
}
