//! The desk's inbox: files as an authority sent them, from their arrival until some time after their requests have ended.

use bailiwick_envelope::order::ORIGINALS_BYTES;
use bailiwick_types::{Digest, Jurisdiction, Name, RequestId};
use serde::{Deserialize, Serialize};

use super::redacted_debug;
use crate::moment::Moment;
use crate::schema::shapes;

/// Longest body between a console and its service: the files of one order in base64, and the JSON around them.
pub const ARRIVAL_BODY_BYTES: usize = ORIGINALS_BYTES / 3 * 4 + (1 << 20);

shapes! {
    /// One arrival.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfArrival {
        /// The arrival.
        pub arrival: Digest,
    }

    /// One file of an arrival.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfArrivalFile {
        /// The arrival.
        pub arrival: Digest,
        /// The file's place, from 0.
        pub file: u32,
    }

    /// One file of the order behind a request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct OfOrderFile {
        /// The custody jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The request.
        pub request: RequestId,
        /// The file's place, from 0.
        pub file: u32,
    }

    /// Where something is entered, and for which arrival.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct EnterIn {
        /// The jurisdiction.
        pub jurisdiction: Jurisdiction,
        /// The arrival that has the order's files. It then leaves the list of arrivals.
        pub arrival: Option<Digest>,
    }

    /// Files that an authority has sent.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct NewArrival {
        /// What lists call it, such as an e-mail's sender and subject; at most 1,024 bytes.
        pub title: String,
        /// When it arrived, if that was earlier than now. The deadline counts from here.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub received_at: Option<Moment>,
        /// The contents of each file in base64; 1 to 64 files.
        pub files: Vec<String>,
    }

    /// What is known of an arrival before its order is entered.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct ArrivalNotes {
        /// What the clerk has typed so far; at most 128 KiB.
        pub typed: Vec<TypedField>,
        /// The state that issued the order.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub forum: Option<Jurisdiction>,
        /// The policy's name of the instrument.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub instrument: Option<Name>,
        /// Whether a life is in danger.
        pub emergency: bool,
        /// Whether it asks for records to be preserved, and for none to be disclosed.
        pub preservation: bool,
    }

    /// A field of a form.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[non_exhaustive]
    pub struct TypedField {
        /// Its name.
        pub name: String,
        /// What was typed.
        pub value: String,
    }

    /// An arrival as it stands.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ArrivalDetail {
        /// The arrival.
        pub arrival: Digest,
        /// What lists call it.
        pub title: String,
        /// When it arrived.
        pub received_at: Moment,
        /// When the answer is due: the shortest deadline that fits what is known of the order.
        pub due: Moment,
        /// SHA-256 of each file.
        pub files: Vec<Digest>,
        /// What is known of it. Lists leave out what was typed.
        pub notes: ArrivalNotes,
    }

    /// Arrivals for which nothing has been entered yet, the most urgent first.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct ArrivalList {
        /// The arrivals.
        pub arrivals: Vec<ArrivalDetail>,
    }

    /// One of several files.
    #[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct OrderFile {
        /// How many files there are.
        pub count: u32,
        /// This one's contents in base64; absent if it is not kept, or is not the file that the order names.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        pub contents: Option<String>,
    }

    /// The order behind a request, as it was entered at this desk.
    #[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct KeptOrder {
        /// The order's JSON.
        pub order: String,
        /// The arrival that it was entered from.
        pub arrival: Digest,
    }

    /// The authorities in the desk's own register that may send orders.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AuthorityCards {
        /// The authorities, by id.
        pub authorities: Vec<AuthorityCard>,
    }

    /// What a clerk needs to know of an authority to enter its orders.
    #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
    #[non_exhaustive]
    pub struct AuthorityCard {
        /// Its id.
        pub authority: Name,
        /// Its state.
        pub forum: Jurisdiction,
        /// The role in which it issues orders, such as `court`.
        pub kind: String,
        /// Its active officers.
        pub officers: Vec<Name>,
        /// SHA-256 of the certificates with which it seals documents.
        pub seals: Vec<Digest>,
    }
}

// All of them may name people.
redacted_debug!(
    NewArrival,
    ArrivalNotes,
    TypedField,
    ArrivalDetail,
    OrderFile,
    KeptOrder
);

impl TypedField {
    /// A field with its value.
    pub fn new(name: String, value: String) -> Self {
        Self { name, value }
    }
}

impl ArrivalDetail {
    /// An arrival of which nothing is known but its files.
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
        }
    }
}

impl OrderFile {
    /// One of `count` files.
    pub fn new(count: usize, contents: Option<String>) -> Self {
        let count = u32::try_from(count).unwrap_or(u32::MAX);
        Self { count, contents }
    }
}

impl KeptOrder {
    /// An order that was entered from an arrival.
    pub fn new(order: String, arrival: Digest) -> Self {
        Self { order, arrival }
    }
}

impl AuthorityCard {
    /// An authority without officers or seals.
    pub fn new(authority: Name, forum: Jurisdiction, kind: String) -> Self {
        Self {
            authority,
            forum,
            kind,
            officers: Vec::new(),
            seals: Vec::new(),
        }
    }
}
