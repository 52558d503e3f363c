//! The events and case classes that the quarterly report counts (docs/explanation/cryptography.md
//! section 13).
//!
//! This module also defines the tally, the public record of an event in quarters that began before
//! command version 8. A tally identifies the case and tags its users, so a reader who knows one of
//! a user's cases can find the others. [`crate::step`] replaces it and does not leak this.
//!
//! ```text
//! tally   = E(case, class, events, refusal code, records, minutes since receipt, tags)
//! class   = E(forum, instrument, category, priority)
//! tag     = the first 16 bytes of mac(K, user, H("user", forum, subject)); K: the quarter's key
//! carried = E(class, pending, untold, preserved)
//! ```

use bailiwick_types::limits::SCOPE_LINES;
use bailiwick_types::{Jurisdiction, Name, SubjectPseudonym, worded_enum};
use serde::{Deserialize, Serialize};

use crate::approval::RefusalCode;
use crate::encoding::{DecodeError, Decoder, Encoder};
use crate::tags::{HashTag, MacTag, hash, mac};
use crate::ticket::{DRILL, SUBJECT_ACCESS, TicketPriority};
use crate::{Field, canonical_fields, canonical_serde};

worded_enum! {
    /// The category of data that an order asks for. The report uses these categories in every
    /// jurisdiction, regardless of the names in its policy.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    #[repr(u8)]
    pub enum AskedCategory {
        /// Phone numbers only.
        Subscriber = 1 => "subscriber",
        /// The user of an address at one point in time.
        Identification = 2 => "identification",
        /// A history of addresses.
        Traffic = 3 => "traffic",
    }
}

/// The row of the report that a case belongs to. A field is `None` if the case does not state it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CaseClass {
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The policy's name of the instrument, from the order's ticket.
    pub instrument: Option<Name>,
    /// The category of data requested. `None` for a preservation, which requests no data.
    pub category: Option<AskedCategory>,
    /// The urgency that the sender claims in the order's ticket.
    pub priority: Option<TicketPriority>,
}

impl CaseClass {
    /// Returns the class in which a jurisdiction counts its retractions of wrong records. No order
    /// has it, because an order with an instrument also has a priority.
    pub fn of_retractions(jurisdiction: Jurisdiction) -> Self {
        Self {
            forum: jurisdiction,
            instrument: "retraction".parse().ok(),
            category: None,
            priority: None,
        }
    }

    /// Returns whether the cases in this class are drills, which use invented accounts and affect
    /// no real user.
    pub fn is_drill(&self) -> bool {
        self.instrument
            .as_ref()
            .is_some_and(|name| name.as_str() == DRILL)
    }

    /// Returns whether an authority asked for the cases in this class. That is not so for drills,
    /// for users' requests for their own data, or for retractions.
    pub fn is_of_authority(&self) -> bool {
        self.instrument
            .as_ref()
            .is_none_or(|name| ![DRILL, SUBJECT_ACCESS].contains(&name.as_str()))
            && *self != Self::of_retractions(self.forum)
    }
}

canonical_fields!(CaseClass as "class": forum, instrument, category, priority);

worded_enum! {
    /// An event that can happen to a case at most once.
    ///
    /// Add new variants only at the end, because each number is a bit position in the encoding.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
    #[repr(u8)]
    pub enum CaseEvent {
        /// A request was logged.
        Received = 0 => "received",
        /// Enough members found that authority, officer and order are what they claim.
        Authenticated = 1 => "authenticated",
        /// The request was returned to the authority because something is missing.
        ReturnedIncomplete = 2 => "returned incomplete",
        /// The rights panel was called.
        Escalated = 3 => "escalated",
        /// Both committees approved.
        Approved = 4 => "approved",
        /// Both committees approved the request with a narrower scope than was first requested.
        ApprovedNarrowed = 5 => "narrowed before",
        /// A quorum of each committee released.
        Disclosed = 6 => "disclosed",
        /// The disclosure was for a narrower scope than first requested.
        DisclosedPartial = 7 => "in part",
        /// No records were in the request's scope.
        NoData = 8 => "no data",
        /// The request was refused.
        Refused = 9 => "refused",
        /// The refusal came after the rights panel was called.
        EscalatedRefused = 10 => "after escalation",
        /// The request was withdrawn before anything was disclosed.
        Withdrawn = 11 => "withdrawn",
        /// The request expired before anything was disclosed.
        Lapsed = 12 => "lapsed",
        /// The request was annulled after disclosure.
        Recalled = 13 => "recalled",
        /// Notice to the users is settled.
        NoticeSent = 14 => "notice settled",
        /// The request was decided, or lapsed, later than the policy allows.
        DeadlineMissed = 15 => "late",
        /// A preservation was submitted.
        PreservationReceived = 16 => "preservation received",
        /// The preservation began to protect records.
        PreservationActive = 17 => "preserved",
        /// The preservation stopped protecting records.
        PreservationEnded = 18 => "preserved no more",
    }
}

/// A set of events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaseEvents(u32);

impl CaseEvents {
    /// Creates a set from a list of events.
    pub fn of(events: &[CaseEvent]) -> Self {
        Self(
            events
                .iter()
                .map(|event| 1 << *event as u8)
                .fold(0, |all, bit: u32| all | bit),
        )
    }

    /// Returns whether the set contains `event`.
    pub fn contains(self, event: CaseEvent) -> bool {
        self.0 & (1 << event as u8) != 0
    }

    /// Returns whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the union of this set and `others`.
    #[must_use]
    pub fn and(self, others: Self) -> Self {
        Self(self.0 | others.0)
    }

    /// Returns this set without the events in `others`.
    #[must_use]
    pub fn without(self, others: Self) -> Self {
        Self(self.0 & !others.0)
    }

    /// Iterates over the events in the order of their numbers.
    pub fn iter(self) -> impl Iterator<Item = CaseEvent> {
        CaseEvent::ALL
            .into_iter()
            .filter(move |event| self.contains(*event))
    }
}

/// The set encodes as an integer with one bit for each event.
impl Field for CaseEvents {
    fn put(&self, encoder: &mut Encoder) {
        encoder.u32(self.0);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        let events = Self(decoder.u32(name)?);
        let is_known = events.without(Self::of(&CaseEvent::ALL)).is_empty();
        if is_known && !events.is_empty() {
            Ok(events)
        } else {
            Err(DecodeError::value(name, "none, or unknown ones"))
        }
    }
}

/// The numbers of open cases in one row of the quarterly report, which carry over from one quarter
/// to the next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenCases {
    /// Requests that have no outcome yet.
    pub pending: u32,
    /// Disclosures whose users have not been notified.
    pub untold: u32,
    /// Preservations that keep records.
    pub preserved: u32,
}

impl OpenCases {
    /// Returns the counts after applying one case's `events`.
    #[must_use]
    pub fn after(self, events: CaseEvents) -> Self {
        use CaseEvent as Event;

        let ends = [
            Event::Disclosed,
            Event::NoData,
            Event::Refused,
            Event::Withdrawn,
            Event::Lapsed,
        ];
        let step = |count: u32, begins: Event, ends: &[Event]| {
            let ended = ends.iter().any(|end| events.contains(*end));
            (count + u32::from(events.contains(begins))).saturating_sub(u32::from(ended))
        };

        Self {
            pending: step(self.pending, Event::Received, &ends),
            untold: step(self.untold, Event::Disclosed, &[Event::NoticeSent]),
            preserved: step(
                self.preserved,
                Event::PreservationActive,
                &[Event::PreservationEnded],
            ),
        }
    }
}

/// The cases in one row of the quarterly report that were open when a quarter began.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CarriedCases {
    /// The row of the quarterly report that the cases belong to.
    pub class: CaseClass,
    /// The numbers of open cases.
    pub open: OpenCases,
}

canonical_fields!(OpenCases as "carried": pending, untold, preserved);

canonical_fields!(CarriedCases as "carried": class, open as fields);

/// A keyed hash that stands for a subject in one quarter's report. Two of them are equal only for
/// the same subject, forum and quarter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct UserTag(pub [u8; 16]);

impl UserTag {
    /// Derives the tag of a subject that `forum` asks about, using the quarter's key.
    pub fn of(key: &[u8; 32], forum: Jurisdiction, subject: &SubjectPseudonym) -> Self {
        let input = hash(HashTag::User, |e| {
            e.text(forum.as_str()).bytes(&subject.0);
        });
        let whole = mac(key, MacTag::User, &input.0);
        let mut tag = [0; 16];
        tag.copy_from_slice(&whole[..16]);
        Self(tag)
    }
}

/// The events of one case, in the format used before command version 8.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The case: the index of its first leaf.
    pub case: u64,
    /// The case's row of the report.
    pub class: CaseClass,
    /// The events that happened to the case for the first time.
    pub events: CaseEvents,
    /// The refusal code, if these events include a refusal.
    pub refusal: Option<RefusalCode>,
    /// The number of records disclosed by these events.
    pub records: u32,
    /// The minutes since the case was received.
    pub minutes: u32,
    /// The users whose records these events disclosed, ascending and distinct.
    pub users: Vec<UserTag>,
}

/// The 16-byte hashes that stand for users in the quarterly report are concatenated in one field.
impl Field for Vec<UserTag> {
    fn put(&self, encoder: &mut Encoder) {
        let tags: Vec<u8> = self.iter().flat_map(|tag| tag.0).collect();
        encoder.bytes(&tags);
    }

    fn take(decoder: &mut Decoder<'_>, name: &'static str) -> Result<Self, DecodeError> {
        match decoder.bytes(name)?.as_chunks::<16>() {
            (tags, []) => Ok(tags.iter().copied().map(UserTag).collect()),
            _ => Err(DecodeError::value(name, "a tag is cut off")),
        }
    }
}

canonical_fields!(
    Tally as "tally": case, class, events, refusal, records, minutes, users;
    "refusal", "no code, or no refusal": |tally| tally.refusal.is_some() == tally.events.contains(CaseEvent::Refused);
    "users", "too many, repeated or out of order":
        |tally| tally.users.len() <= SCOPE_LINES && tally.users.is_sorted_by(|a, b| a < b)
);
canonical_serde!(CaseClass);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Canonical;

    fn tally() -> Tally {
        let forum = "FR".parse().expect("a state");
        Tally {
            case: 7,
            class: CaseClass {
                forum,
                instrument: Some("requisition".parse().expect("a name")),
                category: Some(AskedCategory::Traffic),
                priority: Some(TicketPriority::High),
            },
            events: CaseEvents::of(&[CaseEvent::Approved, CaseEvent::Disclosed]),
            refusal: None,
            records: 3,
            minutes: 61,
            users: vec![UserTag::of(&[1; 32], forum, &SubjectPseudonym([2; 16]))],
        }
    }

    #[test]
    fn a_tally_has_one_encoding() {
        let tally = tally();
        let bytes = tally.to_bytes();
        assert_eq!(Tally::from_bytes(&bytes), Ok(tally.clone()));
        let refused = |change: &dyn Fn(&mut Tally)| {
            let mut changed = tally.clone();
            change(&mut changed);
            Tally::from_bytes(&changed.to_bytes()).is_err()
        };
        assert!(refused(&|t| t.events = CaseEvents::default()), "no event");
        assert!(
            refused(&|t| t.events = CaseEvents(1 << 31)),
            "unknown event"
        );
        assert!(refused(&|t| t.refusal = Some(RefusalCode::Overbroad)));
        assert!(refused(&|t| t.users.push(t.users[0])), "a tag twice");
    }

    /// A user's tag depends on the quarter's key, the issuing state and the subject, and on nothing
    /// else.
    #[test]
    fn a_tag_is_of_one_quarter_forum_and_subject() {
        let france = "FR".parse().expect("a state");
        let germany = "DE".parse().expect("a state");
        let tag = |key: u8, forum, subject: u8| {
            UserTag::of(&[key; 32], forum, &SubjectPseudonym([subject; 16]))
        };
        let first_tag = tag(1, france, 1);
        assert_eq!(first_tag, tag(1, france, 1));
        for other in [tag(2, france, 1), tag(1, germany, 1), tag(1, france, 2)] {
            assert_ne!(first_tag, other);
        }
    }

    #[test]
    fn open_cases_follow_what_happens() {
        let events_of = |events: &[CaseEvent]| CaseEvents::of(events);
        let open = OpenCases::default().after(events_of(&[CaseEvent::Received]));
        let ended = open.after(events_of(&[CaseEvent::Approved, CaseEvent::Disclosed]));
        assert_eq!((open.pending, ended.pending, ended.untold), (1, 0, 1));
        assert_eq!(
            ended.after(events_of(&[CaseEvent::NoticeSent])),
            OpenCases::default()
        );
        let at_once =
            OpenCases::default().after(events_of(&[CaseEvent::Received, CaseEvent::NoData]));
        assert_eq!(at_once, OpenCases::default());
    }
}
