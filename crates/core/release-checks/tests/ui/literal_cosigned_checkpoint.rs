use bailiwick_release_checks::checks::CosignedCheckpoint;

fn main() {
    let _ = CosignedCheckpoint { reference: todo!(), cosigned_at: todo!() }; //~ E0451
}
