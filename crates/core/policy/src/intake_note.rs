//! Facts about a request that only intake knows, and that the vaults need. A note is neither
//! encrypted nor logged, and can follow its request at any time.
//!
//! # Security
//! A note is intake's claim. Approvers do not use it, and it has no effect on a release.

use std::collections::BTreeMap;

use bailiwick_types::{SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

pub use compat::INTAKE_NOTE_FILE;

/// The first pseudonym for each alias in a request's scope.
pub type Aliases = BTreeMap<SubjectPseudonym, SubjectPseudonym>;

/// A fact about a request. It replaces the sender's earlier note of the same kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum IntakeNote {
    /// Which pseudonyms belong to one user, so that the report counts that user once.
    Aliases(Aliases),
    /// The end of the order's extended secrecy. A time in the past cancels the extension.
    SecretUntil(Timestamp),
    /// Another jurisdiction counts the order for the report. This note can also be about a hold,
    /// whose id then takes the place of the request's.
    FurtherPart,
}

/// Released programs send a note as if it were a file of the order, under a reserved number.
mod compat {
    use bailiwick_envelope::order::{COVER_NOTE_FILE, SealedFile};
    use bailiwick_types::codec;

    /// The file number under which released programs upload a note.
    pub const INTAKE_NOTE_FILE: u8 = COVER_NOTE_FILE + 1;

    impl super::IntakeNote {
        /// Returns the file to upload to a released vault.
        pub fn to_file(&self) -> SealedFile {
            let bytes = codec::encode(self).expect("a scope's pseudonyms fit into a message");
            SealedFile {
                number: INTAKE_NOTE_FILE,
                sealed: bytes.into(),
            }
        }
    }
}
