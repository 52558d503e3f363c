use bailiwick_release_checks::checks::OwnReviewerApproved;

fn main() {
    let _ = OwnReviewerApproved { seat: todo!(), request: todo!(), selection: todo!() }; //~ E0451
}
