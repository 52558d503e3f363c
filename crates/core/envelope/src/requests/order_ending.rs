//! The statement that an order has ended, or that it stands after all
//! (docs/explanation/cryptography.md section 7). It is signed once, and goes to every jurisdiction
//! that accepts the order, so its way shows nothing about records.
//!
//! ```text
//! statement = Sig(person or service, "statement", order, what, by, time)
//! ending    = E(statement, [keyed hash of the case], [clerk])
//! ```
//! An order's id is the digest in its ticket. It stands where other statements have a request's id.
//! The two are hashed under different tags, so neither can pass for the other.

use bailiwick_types::{Digest, Name, RequestId};

use crate::statement::CaseStatement;
use crate::{canonical_fields, canonical_serde};

/// An order's ending or its revocation, as one jurisdiction gets it.
///
/// # Security
/// Only the statement is signed. A false `case` can send other orders to the rights panel, but
/// opens nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderEnding {
    /// The statement about the order.
    pub statement: CaseStatement,
    /// The hash of the order's case under this jurisdiction's pseudonym key, if the sender has that
    /// key. Approvers need it only if they have no request for the order.
    pub case: Option<Digest>,
    /// The clerk whose decision a service has signed.
    pub clerk: Option<Name>,
}

impl OrderEnding {
    /// Returns what a statement about the whole order with this id has in place of a request's id.
    pub fn subject(order: Digest) -> RequestId {
        RequestId(order.0)
    }

    /// Returns the order's id.
    pub fn order(&self) -> Digest {
        Digest(self.statement.request.0)
    }
}

canonical_fields!(OrderEnding as "ending": statement, case, clerk);

canonical_serde!(OrderEnding);
