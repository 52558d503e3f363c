//! Rejections of the steps of a retraction. They share one code.

use bailiwick_envelope::retraction::RetractionPhase;
use bailiwick_types::{Digest, Name};
use serde::{Deserialize, Serialize};

/// The reason that a retraction, or a decision about one, is rejected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum RetractionRejection {
    /// No retraction has this id.
    #[error("no retraction has the id {0}")]
    Unknown(Digest),
    /// The retraction selects no kind or no date.
    #[error("the retraction covers no kind of record, or its dates end before they begin")]
    Empty,
    /// The time of storing ends before it begins, or in the future.
    #[error("the time of storing must end after it begins, and not in the future")]
    StoredUntil,
    /// The clerk's time is far from the log time.
    #[error("the retraction is not dated now: check this machine's clock")]
    Clock,
    /// The day's limit on entries is reached.
    #[error("at most {0} retractions can be entered in a day: try again after midnight UTC")]
    TooMany(u32),
    /// The decision is not possible in this phase.
    #[error("this decision is not possible, because the retraction's state is `{}`", .0.as_str())]
    Phase(RetractionPhase),
    /// The key is not that of a present reviewer of the slot.
    #[error("the key does not belong to a reviewer of this slot whom both committees list")]
    NotReviewer,
    /// The signature is invalid, or is for something else.
    #[error("the signature is not valid for this retraction")]
    Signature,
    /// The person entered the retraction, or has made this decision for another slot.
    #[error("{0} has entered or signed this retraction already: another person must decide")]
    SamePerson(Name),
    /// A copy for a partition lacks the signatures that it needs.
    #[error("a present reviewer of each committee must have signed this")]
    Unproven,
    /// A signature for an undoing has no date, has lapsed, or is dated in the future.
    #[error(
        "the undoing must be dated within the last seven days: check the clock of the machine that \
         signed it, and upgrade its program if that is release 1.7.0"
    )]
    UndoingDate,
}
