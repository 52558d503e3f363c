use bailiwick_release_checks::checks::QuorumCertificate;

fn main() {
    let _ = QuorumCertificate { request: todo!(), selection: todo!(), certificates: todo!(), decisions: todo!(), objections: todo!(), complete_at: 0, checkpoint: todo!() }; //~ E0451
}
