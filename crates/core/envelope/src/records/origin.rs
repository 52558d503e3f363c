//! When and by which edge a record that a search found was stored (docs/explanation/cryptography.md
//! section 14).
//!
//! The edge signs these facts, so a backend cannot choose them. [`crate::coverage`] has the proof
//! that does not rest on the edge's word.

use bailiwick_types::{Name, Timestamp};
use serde::{Deserialize, Serialize};

use crate::search::FoundRecord;
use crate::theft::{DeclaredTheft, Sender};

/// The edge that stored a record, and the time at which it did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecordOrigin {
    /// The edge.
    pub edge: Name,
    /// The edge's time when it signed the record's block.
    pub stored_at: Timestamp,
    /// The end of the record's session, after which the vaults take no more of its blocks.
    pub session_end: Timestamp,
}

impl RecordOrigin {
    /// Creates an origin.
    pub fn new(edge: Name, stored_at: Timestamp, session_end: Timestamp) -> Self {
        Self {
            edge,
            stored_at,
            session_end,
        }
    }

    /// Returns whether the record was stored in a later second than `issued_at`.
    pub fn is_after(&self, issued_at: Timestamp) -> bool {
        self.stored_at.seconds() > issued_at.seconds()
    }

    /// Returns whether the thief of one of these thefts may have sent the record.
    pub fn is_suspect(&self, thefts: &[DeclaredTheft]) -> bool {
        thefts.iter().any(|declared| {
            let until = match declared.theft.sender {
                Sender::Backend => self.stored_at,
                // A stolen edge can state any time within its session.
                Sender::Edge => self.session_end,
            };
            declared.may_have_stored(&self.edge, self.stored_at, until)
        })
    }
}

impl FoundRecord {
    /// Returns the record's origin. It is genuine if [`Self::verify`] succeeds.
    pub fn origin(&self) -> RecordOrigin {
        let session = &self.header.body;
        RecordOrigin::new(
            session.edge.clone(),
            self.manifest.edge_time,
            session.expires_at,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::theft::Theft;

    #[test]
    fn only_a_stolen_edge_can_have_backdated_a_record() {
        let at = |minute: u64| Timestamp::from_seconds(60 * minute);
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let origin = RecordOrigin::new(name("edge-1"), at(10), at(60));
        for (sender, stolen, since, declared_at, is_suspect) in [
            (Sender::Backend, "backend-1", 5, 20, true),
            (Sender::Backend, "backend-1", 11, 20, false),
            (Sender::Backend, "backend-1", 1, 5, false),
            (Sender::Edge, "edge-1", 11, 20, true),
            (Sender::Edge, "edge-1", 61, 70, false),
            (Sender::Edge, "edge-2", 5, 20, false),
        ] {
            let theft = Theft::new(sender, name(stolen), at(since));
            let declared = [DeclaredTheft::new(theft, at(declared_at))];
            assert_eq!(origin.is_suspect(&declared), is_suspect, "{declared:?}");
        }

        assert!(origin.is_after(at(9)) && !origin.is_after(at(10)));
    }
}
