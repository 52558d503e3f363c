//! The summary of an order that the desk, the console and the command line show.

use bailiwick_api::desk::OrderSummary;
use bailiwick_policy::Order;

/// Summarises an order, including whether its officer signed it. The summary does not identify any
/// subject.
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
        // The cast is safe, because an order with more than 256 subjects is rejected.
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
