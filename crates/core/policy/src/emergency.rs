//! The exceptions that a policy can make for an emergency order, and the statement that such an
//! order was validated on paper.

use bailiwick_envelope::ticket::{OrderTicket, OrderValidation, TicketPriority};
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};

use crate::law::Instrument;
use crate::policy::Policy;

/// The number of people who must state a validation that arrived on paper.
pub const PAPER_VALIDATION_PEOPLE: usize = 2;

/// The ways in which an emergency order that no officer signed can be accepted. Both need a call to
/// the authority's registered contact.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EmergencyEvidence {
    /// Whether the authority's registered seal is accepted.
    pub by_seal: bool,
    /// Whether a transcription is accepted, once the rights panel has cleared the request.
    pub by_call_back: bool,
}

impl EmergencyEvidence {
    /// Returns the evidence that one policy accepts for an order that `forum` issued under
    /// `instrument`.
    pub fn under(policy: &Policy, forum: Jurisdiction, instrument: &Name) -> Self {
        let mut applying = instruments_for(policy, forum, instrument);
        Self {
            by_seal: applying.clone().any(|terms| terms.emergency_by_seal),
            by_call_back: applying.any(|terms| terms.emergency_by_call_back),
        }
    }

    /// Returns the evidence that the policies of both the forum and the custody jurisdiction
    /// accept.
    pub fn under_both(forum: &Policy, custody: &Policy, instrument: &Name) -> Self {
        let [ours, theirs] =
            [custody, forum].map(|policy| Self::under(policy, forum.jurisdiction(), instrument));
        Self {
            by_seal: ours.by_seal && theirs.by_seal,
            by_call_back: ours.by_call_back && theirs.by_call_back,
        }
    }

    /// Returns whether any evidence is accepted.
    pub fn is_any(self) -> bool {
        self.by_seal || self.by_call_back
    }
}

/// Returns the instruments whose settings apply to an order that `forum` issued under `instrument`.
/// A policy does not list another state's instruments, so all of its own apply to that state's
/// orders, unless it admits them as European orders.
fn instruments_for<'a>(
    policy: &'a Policy,
    forum: Jurisdiction,
    instrument: &'a Name,
) -> impl Iterator<Item = &'a Instrument> + Clone {
    let is_named = policy.sets_terms_for(forum, Some(instrument));
    let all = policy.law().into_iter().flat_map(|law| &law.instruments);
    all.filter(move |(name, _)| !is_named || *name == instrument)
        .map(|(_, instrument)| instrument)
}

/// Returns whether one policy lets an emergency about a victim, which `forum` issued under
/// `instrument`, do without an offence and a breach of the terms of service.
pub fn allows_victim_exception(policy: &Policy, forum: Jurisdiction, instrument: &Name) -> bool {
    instruments_for(policy, forum, instrument).any(|terms| terms.emergency_for_victims)
}

/// Returns whether a ticket claims an emergency without an officer's signature.
pub fn is_unsigned_emergency(ticket: &OrderTicket) -> bool {
    ticket.priority == TicketPriority::Emergency && ticket.signature.is_none()
}

/// Builds the content of a person's statement that `authority` has validated an order on paper, and
/// confirmed this at the contact with the digest `contact`. That digest takes the place of the key.
/// There is no signature.
pub fn paper_validation(authority: Name, order: Digest, contact: Digest) -> OrderValidation {
    OrderValidation {
        authority,
        order,
        key: IdentityKey(contact.0),
        signed_at: Timestamp::default(),
        signature: Signature::MISSING,
    }
}

/// Returns the digest of the contact that confirmed a validation on paper, or `None` for a signed
/// validation.
pub fn called_contact(validation: &OrderValidation) -> Option<Digest> {
    (validation.signature == Signature::MISSING).then_some(Digest(validation.key.0))
}
