use bailiwick_release_checks::{MemberKeys, ReleaseOrder};
use rand::rngs::StdRng;

fn twice(order: ReleaseOrder, keys: &MemberKeys, rng: &mut StdRng) {
    let _ = order.execute(keys, rng);
    let _ = order.execute(keys, rng); //~ E0382
}

fn main() {}
