use bailiwick_release_checks::{ApprovableRelease, ReleaseOrder};

/// Without the release leaf.
fn skip_the_leaf(approvable: ApprovableRelease) {
    let _ = ReleaseOrder { approvable, logged: todo!() }; //~ E0451
}

fn main() {}
