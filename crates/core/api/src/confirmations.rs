//! The look-up of the minutes in which accounts confirmed phone numbers
//! (docs/explanation/cryptography.md section 15).

use bailiwick_types::{Minute, ShardId, SubjectPseudonym};
use serde::{Deserialize, Serialize};

use crate::evidence::Evidence;
use crate::numbers::NumberTrace;

/// The most traces that count for one subject. A reply has one more if the subject has too many.
pub const TRACES_PER_SUBJECT: usize = 128;

/// The arguments of `Procedure::LookUpConfirmations`, which is logged like any other look-up.
///
/// The reply is a [`ConfirmationPage`]. The question names no period, so that the vaults learn
/// nothing about the order or about other jurisdictions.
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
    /// Whether the reply has the subjects' traces. Only the jurisdiction that gets the request is
    /// asked for them.
    pub wants_traces: bool,
}

impl LookUpConfirmations {
    /// Creates the arguments for the first page.
    pub fn new(shard: ShardId, subjects: Vec<SubjectPseudonym>, case: String) -> Self {
        Self {
            shard,
            subjects,
            after: None,
            case,
            wants_traces: false,
        }
    }
}

/// One page of the reply to [`LookUpConfirmations`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ConfirmationPage {
    /// One phone record for each subject and minute, in that order, without session headers. It is
    /// empty after the last page.
    pub evidence: Evidence,
    /// The traces of each subject in turn, if the question wants them. Otherwise the first page has
    /// only the endings that name no number, each as an ending of its own minute. No edge has
    /// signed either.
    pub traces: Vec<NumberTrace>,
}

impl ConfirmationPage {
    /// Creates a page.
    pub fn new(evidence: Evidence, traces: Vec<NumberTrace>) -> Self {
        Self { evidence, traces }
    }
}
