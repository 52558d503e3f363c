//! The look-up of the minutes in which accounts confirmed phone numbers (docs/explanation/cryptography.md
//! section 15).

use bailiwick_types::{Minute, ShardId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

/// The arguments of `Procedure::LookUpConfirmations`, which is logged like any other look-up.
///
/// The reply is a page of [`crate::evidence::Evidence`] without session headers. It has one phone
/// record for each subject and minute, in that order, and is empty after the last one. The question
/// names no period, so that the vaults learn nothing about the order or about other jurisdictions.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LookUpConfirmations {
    /// The partition that is asked. Every partition gets the same subjects, so that they are logged
    /// once.
    pub shard: ShardId,
    /// The accounts' pseudonyms.
    pub subjects: Vec<SubjectPseudonym>,
    /// The subject and minute of the previous page's last record.
    pub after: Option<(SubjectPseudonym, Minute)>,
    /// The case to record in the audit log.
    pub case: String,
}

impl LookUpConfirmations {
    /// Creates the arguments for the first page.
    pub fn new(shard: ShardId, subjects: Vec<SubjectPseudonym>, case: String) -> Self {
        Self {
            shard,
            subjects,
            after: None,
            case,
        }
    }
}
