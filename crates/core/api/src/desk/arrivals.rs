//! The JSON types of the intake desk's inbox. An arrival holds the files exactly as an authority
//! sent them. The desk keeps it until some time after its requests have ended.

use bailiwick_envelope::order::ORIGINALS_BYTES;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId};
use serde::{Deserialize, Serialize};

use super::redacted_debug;
use crate::moment::Moment;
use crate::schema::shapes;

/// The maximum size of an HTTP body between a console and its service. It allows for one order's
/// files in base64, and for the surrounding JSON. It also applies to calls with a search's results,
/// which take about 3 KB for each login.
pub const ARRIVAL_BODY_BYTES: usize = ORIGINALS_BYTES / 3 * 4 + (1 << 20);

shapes! {
    /// Identifies one arrival.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfArrival {
        /// The arrival's id.
        pub arrival: Digest,
    }

    /// Identifies an arrival that has no request yet, and the authority that is written to about
    /// it.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfArrivalLetter {
        /// The arrival's id.
        pub arrival: Digest,
        /// The authority's id.
        pub authority: Name,
    }

    /// Identifies one file of an arrival.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfArrivalFile {
        /// The arrival's id.
        pub arrival: Digest,
        /// The zero-based index of the file.
        pub file: u32,
    }

    /// Identifies one of the files that came with a request's order.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfOrderFile {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The zero-based index of the file.
        pub file: u32,
    }

    /// Files that an authority has sent.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct NewArrival {
        /// The title shown in lists, such as an e-mail's sender and subject. At most 1,024 bytes.
        pub title: String,
        /// The time at which the files arrived, if that was earlier than now. The deadline counts
        /// from this time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub received_at: Option<Moment>,
        /// The contents of each file in base64; 1 to 64 files.
        pub files: Vec<String>,
    }

    /// A clerk's notes on an arrival whose order has not been entered yet.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct ArrivalNotes {
        /// The form fields that the clerk has filled in so far, at most 128 KiB in total.
        pub typed: Vec<TypedField>,
        /// The state that issued the order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub forum: Option<Jurisdiction>,
        /// The type of order, as the policy names it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub instrument: Option<Name>,
        /// Whether a life is in danger.
        pub emergency: bool,
        /// Whether the order asks only to preserve records, and not to disclose them.
        pub preservation: bool,
    }

    /// A form field that a clerk has filled in.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct TypedField {
        /// The field's name.
        pub name: String,
        /// The text that the clerk typed.
        pub value: String,
    }

    /// The current state of an arrival.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ArrivalDetail {
        /// The arrival's id.
        pub arrival: Digest,
        /// The title shown in lists.
        pub title: String,
        /// The time at which the files arrived.
        pub received_at: Moment,
        /// The time at which the answer is due. The desk uses the shortest deadline that is
        /// consistent with the notes on the order.
        pub due: Moment,
        /// SHA-256 of each file.
        pub files: Vec<Digest>,
        /// The clerk's notes. Lists omit the typed form fields.
        pub notes: ArrivalNotes,
        /// The clerk who has taken the case.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub assignee: Option<Name>,
        /// SHA-256 of the order's JSON as it was entered last. Absent until a request is entered.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub entered_order: Option<Digest>,
        /// The registered authority that has e-mailed the order, if the mail server vouches for
        /// that.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub sender: Option<Name>,
        /// Present and true if that authority's e-mail calls itself urgent.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub announced_as_urgent: Option<bool>,
    }

    /// A correction of the time at which an arrival's files reached the provider.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct ArrivalTime {
        /// The right time. It must not be in the future.
        pub received_at: Moment,
    }

    /// The clerk who is in charge of an arrival, and of the requests that are entered from it.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct Assignment {
        /// The clerk who has taken the case. Absent if any clerk may take it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub assignee: Option<Name>,
        /// The clerks who can take the case, because they work in all of its jurisdictions.
        pub clerks: Vec<Name>,
    }

    /// A change of the clerk who is in charge of a case.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct Handover {
        /// The clerk who has the case now, or absent if none has. The call fails if that has
        /// changed.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub from: Option<Name>,
        /// The clerk who gets the case, or absent to leave it to any clerk.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub to: Option<Name>,
    }

    /// The arrivals whose orders have not been entered yet, most urgent first.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ArrivalList {
        /// The arrivals.
        pub arrivals: Vec<ArrivalDetail>,
    }

    /// The order behind a request, as it was entered at this desk.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct KeptOrder {
        /// The order's JSON.
        pub order: String,
        /// The arrival from which the order was entered.
        pub arrival: Digest,
        /// Whether an e-mail about the order is unread. The console opens no records meanwhile.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub has_unread_mail: Option<bool>,
        /// The time of the backup from which the case was restored. Nothing goes out until a clerk
        /// has checked it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub restored_from: Option<Moment>,
        /// The JSON of the findings with which the clerk entered the request.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub findings: Option<String>,
        /// The results of the order's searches, as JSON for `bailiwick request letter`. Only
        /// programs get them.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub searches: Option<String>,
    }

    /// Selects authorities from the desk's own register. Without parameters, it selects all.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct CardSearch {
        /// Words that must all occur in an authority's title, id or state. Letter case, accents and
        /// punctuation are ignored.
        pub q: Option<String>,
        /// The maximum number of matches to return.
        pub limit: Option<u32>,
        /// The id of an order's authority, to return even if it is not among the matches.
        pub authority: Option<Name>,
        /// The id of an order's validator, to return even if it is not among the matches.
        pub validator: Option<Name>,
    }

    /// The authorities in the desk's own register that may send orders.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AuthorityCards {
        /// The authorities, ordered by id. The matches of words come closest first.
        pub authorities: Vec<AuthorityCard>,
        /// Whether more authorities match than `limit`.
        #[serde(default)]
        pub more: bool,
    }

    /// The details of an authority that a clerk needs in order to enter its orders.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AuthorityCard {
        /// The authority's id.
        pub authority: Name,
        /// The state that the authority belongs to.
        pub forum: Jurisdiction,
        /// The role in which the authority issues orders, such as `court`.
        pub kind: String,
        /// The authority's active officers.
        pub officers: Vec<Name>,
        /// SHA-256 of each certificate with which the authority electronically seals documents.
        pub seals: Vec<Digest>,
        /// The authority's display name.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub title: Option<String>,
        /// The language of its letters, if the register sets one: `en`, `fr` or `de`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub language: Option<String>,
        /// For the `authority` of a search: the jurisdictions that would admit it from their
        /// register, where its entry has not taken effect.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pub awaited_in: Vec<Jurisdiction>,
    }
}

// All of these types may contain personal data, so `Debug` hides their content.
redacted_debug!(
    NewArrival,
    ArrivalNotes,
    TypedField,
    ArrivalDetail,
    KeptOrder
);

impl TypedField {
    /// Creates a field with its value.
    pub fn new(name: String, value: String) -> Self {
        Self { name, value }
    }
}

impl ArrivalDetail {
    /// Creates an arrival that has files but no notes yet.
    pub fn new(
        arrival: Digest,
        title: String,
        received_at: Moment,
        due: Moment,
        files: Vec<Digest>,
    ) -> Self {
        Self {
            arrival,
            title,
            received_at,
            due,
            files,
            notes: ArrivalNotes::default(),
            assignee: None,
            entered_order: None,
            sender: None,
            announced_as_urgent: None,
        }
    }
}

impl ArrivalTime {
    /// Creates a correction to this time.
    pub fn new(received_at: Moment) -> Self {
        Self { received_at }
    }
}

impl KeptOrder {
    /// Creates the reply for an order that was entered from `arrival`.
    pub fn new(order: String, arrival: Digest) -> Self {
        Self {
            order,
            arrival,
            has_unread_mail: None,
            restored_from: None,
            findings: None,
            searches: None,
        }
    }
}

impl AuthorityCard {
    /// Creates an authority's description without officers or seals.
    pub fn new(authority: Name, forum: Jurisdiction, kind: String) -> Self {
        Self {
            authority,
            forum,
            kind,
            officers: Vec::new(),
            seals: Vec::new(),
            title: None,
            language: None,
            awaited_in: Vec::new(),
        }
    }
}
