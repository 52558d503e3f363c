use bailiwick_disclosure::ReleaseOrder;

fn copy(order: &ReleaseOrder) -> ReleaseOrder {
    order.clone() //~ E0308
}

fn main() {}
