//! Newtypes for the ids that Bailiwick uses. Each one's documentation says how it is assigned or
//! computed.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::digest::byte_id;

/// A vault node's number within its cluster. The directory assigns it, and never reuses one.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
#[serde(transparent)]
pub struct NodeId(pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.0)
    }
}

/// A Raft group's number within its cluster. 0 is the directory; the directory assigns the others
/// and never reuses one.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
#[serde(transparent)]
pub struct GroupId(pub u32);

impl GroupId {
    /// The directory's group.
    pub const DIRECTORY: Self = Self(0);

    /// Chooses which of a group's initial voters creates the group and leads it first. The choice
    /// rotates with the group's number, so that hundreds of new groups do not share one leader. The
    /// voter with the lowest id creates the directory. Returns `None` if there are no voters.
    #[must_use]
    pub fn maker(self, first_voters: &[NodeId]) -> Option<NodeId> {
        let mut voters = first_voters.to_vec();
        voters.sort_unstable();
        let turn = (self.0 as usize).checked_rem(voters.len())?;
        voters.get(turn).copied()
    }
}

impl fmt::Display for GroupId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}", self.0)
    }
}

byte_id! {
    /// The id of a key certificate: the hash `H("cert", body)` of its body, without the signatures.
    CertificateId, 32
}
byte_id! {
    /// The id of a key period, also called `kid`: the hash `H("period", certid, d)` of its
    /// certificate's id and its index in that certificate.
    KeyId, 32
}
byte_id! {
    /// The id of an edge's session, also called `sid`: the hash
    /// `H("sid", header body, all parts in order)`.
    SessionId, 32
}
byte_id! {
    /// The id of a disclosure request, also called `rd`: the hash `H("req", request)`.
    RequestId, 32
}
byte_id! {
    /// The id of a request's fixed selection of records: the hash `H("selection", rd, count, phone
    /// numbers, root)`.
    SelectionId, 32
}
byte_id! {
    /// The id of a hold: the hash `H("holdorder", order)`.
    HoldId, 32
}
byte_id! {
    /// The id of a cluster: 16 random bytes that are generated when it is initialised.
    ClusterId, 16
}
byte_id! {
    /// Identifies a record, so that a record which is sent twice is stored once. The caller chooses
    /// the id, or else the edge derives it from the record's content.
    RecordId, 16
}
byte_id! {
    /// A subject's pseudonym, which is the first 16 bytes of the HMAC-SHA256 of the account id
    /// under the jurisdiction's pseudonym key. Vaults store pseudonyms, but do not have that key.
    /// Among 10^9 subjects, the probability that two share a pseudonym is below 10^-20.
    SubjectPseudonym, 16
}
byte_id! {
    /// A session's nonce: 16 random bytes that the edge generates.
    SessionNonce, 16
}
byte_id! {
    /// An idempotency key of 16 bytes, chosen by the command's sender. A command that repeats a key
    /// gets the first outcome again.
    CommandKey, 16
}

/// The name of an edge, approver, reviewer, authority, organisation or other identity: 1 to 64
/// characters of `a-z`, `0-9`, `-`, `.` and `_`, beginning with a letter or digit.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Name(String);

impl Name {
    /// The maximum number of characters in a name.
    pub const LIMIT: usize = 64;

    /// Returns the name's text.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// The text is not a valid [`Name`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "a name has 1 to 64 characters of a-z, 0-9, '-', '.', '_' and begins with a letter or digit"
)]
pub struct ParseNameError;

impl FromStr for Name {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::try_from(text.to_owned())
    }
}

impl TryFrom<String> for Name {
    type Error = ParseNameError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
        let valid = !text.is_empty()
            && text.len() <= Self::LIMIT
            && text
                .bytes()
                .all(|byte| plain(byte) || matches!(byte, b'-' | b'.' | b'_'))
            && text.bytes().next().is_some_and(plain);
        if valid {
            Ok(Self(text))
        } else {
            Err(ParseNameError)
        }
    }
}

impl From<Name> for String {
    fn from(name: Name) -> Self {
        name.0
    }
}

impl fmt::Display for Name {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:?}", self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_refuse_what_could_be_mistaken() {
        for good in ["a", "edge-1", "edge.eu_1", &"a".repeat(64)] {
            assert!(good.parse::<Name>().is_ok(), "{good}");
        }
        for bad in ["", "-a", "A", "a b", "ä", "a/b", &"a".repeat(65)] {
            assert!(bad.parse::<Name>().is_err(), "{bad}");
        }
    }
}
