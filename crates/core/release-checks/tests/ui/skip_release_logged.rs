use bailiwick_release_checks::{ApprovableRelease, ReleaseOrder};

fn skip_the_leaf(approvable: ApprovableRelease) {
    let _ = ReleaseOrder::new(approvable); //~ E0061
}

fn main() {}
