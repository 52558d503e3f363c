//! An edge's report that an account no longer has a phone number, and the vaults' reply
//! (docs/explanation/cryptography.md section 15).

use bailiwick_types::{Minute, Name, RecordId, SubjectPseudonym, Timestamp, worded_enum};
use serde::{Deserialize, Serialize};

use crate::encoding::Encoder;
use crate::numbers::{EndingOutcome, NumberTag};
use crate::rank::EventTime;

/// A report that ends the number which a subject had confirmed last before a given time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Ending {
    /// The account's pseudonym.
    pub subject: SubjectPseudonym,
    /// The first instant at which the account no longer had the number.
    pub at: EventTime,
    /// The kind of report, with the number that it concerns.
    pub kind: EndingKind,
    /// Whether the event was sent to this same jurisdiction, but for the other letter case of the
    /// account's UUID. A backend's ending is charged there, so this copy of it is free.
    pub is_other_case: bool,
}

/// The kind of an [`Ending`]. Backends send the first three, and edges derive the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum EndingKind {
    /// The account gave up its number, whichever that was.
    AnyNumber,
    /// The account gave up the number with this tag. No other number ends.
    Number(NumberTag),
    /// The account gave up the number of this record. No other number ends.
    Record(RecordId),
    /// The account confirmed the number with this tag, and it is not stored under this pseudonym.
    /// No edge sends this to another jurisdiction, but stored commands may have done so.
    ConfirmedElsewhere(NumberTag),
    /// The account confirmed a number under another pseudonym, which differs from the one with this
    /// tag. The tag is [`NumberTag::NONE`] if the two may be the same.
    ReplacedElsewhere(NumberTag),
    /// This record, whose number has this tag, is stored under an earlier pseudonym key. That ends
    /// nothing. Only `Procedure::KeepEndings` takes this kind.
    EarlierRecord(RecordId, NumberTag),
    /// A backend's ending, with the tag that it names, for a country whose records this
    /// jurisdiction kept until this minute. A number that was confirmed since is only put in doubt.
    KeptUntil(Minute, Option<NumberTag>),
}

impl Ending {
    /// Creates an ending.
    pub fn new(subject: SubjectPseudonym, at: EventTime, kind: EndingKind) -> Self {
        Self {
            subject,
            at,
            kind,
            is_other_case: false,
        }
    }

    /// Marks the event as one of the other letter case of the account's UUID.
    #[must_use]
    pub fn for_other_case(self) -> Self {
        Self {
            is_other_case: true,
            ..self
        }
    }

    /// Encodes the ending for its signature.
    pub(crate) fn encode(&self, e: &mut Encoder) {
        e.bytes(&self.subject.0)
            .u32(self.at.minute.0)
            .bytes(self.at.rank.as_bytes())
            .u8(u8::from(self.is_other_case));
        match &self.kind {
            EndingKind::AnyNumber => e.u8(1),
            EndingKind::Number(tag) => e.u8(2).bytes(&tag.0),
            EndingKind::Record(id) => e.u8(3).bytes(&id.0),
            EndingKind::ConfirmedElsewhere(tag) => e.u8(4).bytes(&tag.0),
            EndingKind::ReplacedElsewhere(tag) => e.u8(5).bytes(&tag.0),
            EndingKind::EarlierRecord(id, tag) => e.u8(6).bytes(&id.0).bytes(&tag.0),
            EndingKind::KeptUntil(minute, None) => e.u8(7).u32(minute.0),
            EndingKind::KeptUntil(minute, Some(tag)) => e.u8(8).u32(minute.0).bytes(&tag.0),
        };
    }
}

/// The vaults' reply to an [`Ending`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EndingReceipt {
    /// Whether the ending was recorded. It does not show whether a number has ended, and is never
    /// [`EndingOutcome::NoNumber`].
    pub outcome: EndingOutcome,
    /// For [`EndingKind::ConfirmedElsewhere`], the event in this jurisdiction that ends that
    /// number.
    pub successor: Option<Successor>,
}

impl EndingReceipt {
    /// Creates a receipt.
    pub fn new(outcome: EndingOutcome, successor: Option<Successor>) -> Self {
        Self { outcome, successor }
    }
}

/// A number's *next event*: the confirmation or ending that ends it under another of the account's
/// pseudonyms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Successor {
    /// The minute of the event.
    pub minute: Minute,
    /// Whether the event is later than the first instant of that minute.
    pub is_inside_minute: bool,
    /// Whether the event is a backend's ending. Otherwise it is a confirmation.
    pub is_ending: bool,
    /// Whether the account is known to have lost the number then, because the confirmation is of
    /// another number or the ending concerns this one.
    pub is_certain: bool,
}

impl Successor {
    /// Describes a confirmation at the time `at`, without its rank.
    pub fn confirmation(at: EventTime, is_certain: bool) -> Self {
        Self {
            minute: at.minute,
            is_inside_minute: at.rank.is_inside_minute(),
            is_ending: false,
            is_certain,
        }
    }

    /// Describes an ending at the time `at`, without its rank.
    pub fn ending(at: EventTime, is_certain: bool) -> Self {
        Self {
            is_ending: true,
            ..Self::confirmation(at, is_certain)
        }
    }
}

/// An unconfirmed ending that concerns an [`EndingKind::EarlierRecord`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct WaitingEnding {
    /// The ending's time.
    pub event: Successor,
    /// The backend that has sent it. A copy must name that backend, so that the declaration of a
    /// theft takes back both.
    pub backend: Option<Name>,
}

impl WaitingEnding {
    /// Describes an ending at the time `at`, without its rank.
    pub fn new(at: EventTime, backend: Option<Name>) -> Self {
        Self {
            event: Successor::ending(at, true),
            backend,
        }
    }
}

worded_enum! {
    /// The reason that a reported end of a phone number is not relied on.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    #[non_exhaustive]
    pub enum Doubt {
        /// The ending was over the daily budget, and has not been confirmed yet.
        Unconfirmed => "unconfirmed",
        /// A backend or an edge that has been declared stolen may have sent the report.
        Theft => "theft",
        /// The ending may concern a number that is stored under another of the account's
        /// pseudonyms.
        Unmatched => "unmatched",
    }
}

/// A reported end of a phone number that answers show, but that selections and retention ignore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct DoubtfulEnding {
    /// The account's pseudonym.
    pub subject: SubjectPseudonym,
    /// The minute of the reported end.
    pub minute: Minute,
    /// Why the end is doubtful.
    pub doubt: Doubt,
    /// The minute of a later end of the same number that is not doubtful, if there is one.
    pub ended_by: Option<Minute>,
}

impl DoubtfulEnding {
    /// Creates a doubtful ending that no other end follows.
    pub fn new(subject: SubjectPseudonym, minute: Minute, doubt: Doubt) -> Self {
        Self {
            subject,
            minute,
            doubt,
            ended_by: None,
        }
    }
}

/// A summary of the endings that wait for their confirmation in one group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UnconfirmedEndings {
    /// The number of endings.
    pub count: u64,
    /// The log times at which the oldest and the newest arrived, unless there are none.
    pub arrived: Option<(Timestamp, Timestamp)>,
    /// Two operators have accepted the endings that had arrived by this log time.
    pub accepted_until: Timestamp,
}

/// One operator's acceptance of unconfirmed endings, as the audit log records it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct EndingAcceptance {
    /// The operator.
    pub by: Name,
    /// The operator accepts the endings that had arrived by this log time.
    pub until: Timestamp,
}

impl EndingAcceptance {
    /// Creates an acceptance.
    pub fn new(by: Name, until: Timestamp) -> Self {
        Self { by, until }
    }
}

/// A fact about one pseudonym that can affect a phone number under another pseudonym of its account
/// (docs/explanation/cryptography.md section 20).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct NumberTrace {
    /// The pseudonym.
    pub subject: SubjectPseudonym,
    /// The minute of the event.
    pub minute: Minute,
    /// The kind of event.
    pub kind: TraceKind,
}

impl NumberTrace {
    /// Creates a trace.
    pub fn new(subject: SubjectPseudonym, minute: Minute, kind: TraceKind) -> Self {
        Self {
            subject,
            minute,
            kind,
        }
    }
}

/// The kind of a [`NumberTrace`]. An ending comes with the reason that an answer gives for doubting
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum TraceKind {
    /// The pseudonym has a phone record with this id.
    Record(RecordId),
    /// The pseudonym's number stopped, because another pseudonym confirmed one that may be the
    /// same. Or its number was confirmed again after a doubtful ending. In both cases, a span that
    /// begins in this minute may continue an earlier one.
    Handover,
    /// An ending names this record, which the pseudonym does not know.
    EndingOfRecord(RecordId, Doubt),
    /// An ending may concern the number that another pseudonym had in this earlier minute.
    EndingOfMinute(Minute, Doubt),
    /// The pseudonym had too many reports, and some up to this minute were not kept.
    Overflow,
}
