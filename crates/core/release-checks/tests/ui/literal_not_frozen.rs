use bailiwick_release_checks::checks::NotFrozen;

fn main() {
    let _ = NotFrozen { checkpoint: todo!() }; //~ E0451
}
