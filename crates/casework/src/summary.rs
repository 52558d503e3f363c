//! The summary of an order that the desk, the console and the command line show.

use bailiwick_api::desk::OrderSummary;
use bailiwick_policy::Order;

/// What an order says, and whether its officer signed it. It names nobody.
pub fn summary(order: &Order, signed: bool) -> OrderSummary {
    let scope = &order.scope;
    OrderSummary {
        forum: order.forum,
        instrument: order.instrument.clone(),
        authority: order.authority.clone(),
        officer: order.officer.clone(),
        reference: order.reference.clone(),
        legal_basis: order.legal_basis.clone(),
        priority: order.priority.as_str().to_owned(),
        // At most 256: an order of more is refused.
        subjects: scope.subjects.len() as u32,
        kinds: scope.kinds.iter().copied().collect(),
        purpose: scope.purpose,
        from: scope.from.into(),
        to: scope.to.into(),
        valid_until: order.valid_until.into(),
        signed,
        search: Vec::new(),
    }
}
