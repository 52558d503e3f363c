use bailiwick_release_checks::ReleaseOrder;

fn copy(order: &ReleaseOrder) -> ReleaseOrder {
    order.clone() //~ E0308
}

fn main() {}
