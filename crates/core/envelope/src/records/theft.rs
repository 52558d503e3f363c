//! The declaration that a backend or an edge has been stolen since a given time
//! (docs/operators/theft.md, "A stolen backend or edge").

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

#[cfg(feature = "full")]
use bailiwick_types::ShardId;
use bailiwick_types::limits::{HEADER_CLOCK_SKEW, SESSION_GRACE};
use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

#[cfg(feature = "full")]
use crate::authorisation::{Action, Authorisation};
use crate::encoding::Encoder;
use crate::header::HeaderBody;
#[cfg(feature = "full")]
use crate::people::TrustedOperator;

/// How long after a declaration an edge may still accept a stolen backend's records.
const EDGES_LEARN_WITHIN: Duration = Duration::from_mins(1);

/// The kind of service that was stolen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Sender {
    /// A backend, which calls the edges.
    Backend,
    /// An edge.
    Edge,
}

impl Sender {
    /// Returns `backend` or `edge`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Backend => "backend",
            Self::Edge => "edge",
        }
    }
}

/// The statement that a service has been stolen since a given time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Theft {
    /// The kind of service.
    pub sender: Sender,
    /// The id in the service's certificate.
    pub name: Name,
    /// The earliest log time at which the thief may have acted.
    pub since: Timestamp,
}

impl Theft {
    /// Creates the statement.
    pub fn new(sender: Sender, name: Name, since: Timestamp) -> Self {
        Self {
            sender,
            name,
            since,
        }
    }

    /// Returns whether this is the theft of that service.
    pub fn concerns(&self, sender: Sender, name: &Name) -> bool {
        self.sender == sender && self.name == *name
    }

    /// Returns whether the stolen service sent an ending or a deletion that arrived at `at`.
    pub fn covers(&self, edge: &Name, backend: Option<&Name>, at: Timestamp) -> bool {
        self.since <= at
            && (self.concerns(Sender::Edge, edge)
                || backend.is_some_and(|backend| self.concerns(Sender::Backend, backend)))
    }

    /// Encodes the statement for a signature or a leaf.
    pub fn encode<'a>(&self, encoder: &'a mut Encoder) -> &'a mut Encoder {
        encoder
            .text("stolen")
            .text(self.sender.as_str())
            .text(self.name.as_str())
            .u64(self.since.0)
    }
}

impl fmt::Display for Theft {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sender = self.sender.as_str();
        write!(formatter, "{sender} {} since {}", self.name, self.since)
    }
}

/// A theft that two operators have declared.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DeclaredTheft {
    /// The statement.
    pub theft: Theft,
    /// The log time of the second operator's command.
    pub declared_at: Timestamp,
}

impl DeclaredTheft {
    /// Creates a declared theft.
    pub fn new(theft: Theft, declared_at: Timestamp) -> Self {
        Self { theft, declared_at }
    }

    /// Returns whether the thief may have sent a record of a session of `edge` that stored records
    /// between `from` and `until`. A session mixes the records of all backends, so the theft of a
    /// backend concerns every edge.
    pub fn may_have_stored(&self, edge: &Name, from: Timestamp, until: Timestamp) -> bool {
        self.theft.since <= until
            && match self.theft.sender {
                Sender::Backend => from <= self.declared_at.plus(EDGES_LEARN_WITHIN),
                Sender::Edge => self.theft.name == *edge,
            }
    }

    /// Returns whether the vaults may count this session as one in which the thief stored records.
    /// They know the log time of its opening, which the header gives only roughly.
    pub fn may_mark_session(&self, session: &HeaderBody) -> bool {
        let from = session.opened_at.minus(HEADER_CLOCK_SKEW);
        self.may_have_stored(&session.edge, from, session.expires_at.plus(SESSION_GRACE))
    }
}

/// One operator's declaration of a theft.
#[cfg(feature = "full")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TheftDeclaration {
    /// The statement.
    pub theft: Theft,
    /// The operator.
    pub by: Name,
    /// The origin that the group's log had at the time, which the signature names.
    pub origin: String,
    /// The operator's signature. It is `None` if the jurisdiction requires no signatures.
    pub signature: Option<Authorisation>,
}

#[cfg(feature = "full")]
impl TheftDeclaration {
    /// Creates a declaration without a signature.
    pub fn new(theft: Theft, by: Name, origin: String) -> Self {
        Self {
            theft,
            by,
            origin,
            signature: None,
        }
    }
}

#[cfg(feature = "full")]
impl Theft {
    /// Returns whether two of `operators` have signed this statement for `shard`. `origin` is that
    /// of any log of the cluster, because only its trust domain counts.
    pub fn is_signed_by_two(
        &self,
        declarations: &[TheftDeclaration],
        (origin, shard): (&str, ShardId),
        operators: &[TrustedOperator],
    ) -> bool {
        let action = Action::DeclareTheft(self.clone());
        let signers: BTreeSet<&Name> = declarations
            .iter()
            .filter(|declaration| declaration.theft == *self)
            .filter(|declaration| declaration.origin.split('/').next() == origin.split('/').next())
            .filter_map(|declaration| {
                let signature = declaration.signature.as_ref()?;
                let operator = operators.iter().find(|known| known.key == signature.key)?;
                let verified = signature.verify((&declaration.origin, shard), &action);
                verified.is_ok().then_some(&operator.person)
            })
            .collect();
        signers.len() >= 2
    }
}

/// What the declaration of a theft would do in one partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TheftPreview {
    /// The services of the theft's kind that the partition's leader knows.
    pub known_names: BTreeSet<Name>,
    /// The number of records that would be marked, including those that have since been erased.
    pub records: u64,
    /// Whether the vault stopped counting at its limit.
    pub has_more: bool,
}
