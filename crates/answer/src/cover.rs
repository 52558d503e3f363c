//! The facts with which an answer restates its order, so that a court can read it without the order at hand.

use bailiwick_types::{Category, Jurisdiction, Timestamp};

/// The details of the order that an answer states in addition to its heading and records. Unknown
/// details are omitted from the answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cover {
    /// The law that the order cites.
    pub legal_basis: Option<String>,
    /// When the order was issued.
    pub issued_at: Option<Timestamp>,
    /// The period that the order names. The answer may cover less.
    pub ordered: Option<Period>,
    /// Whether the order names no period and asks for the current phone number. Each lookup then
    /// concerns the instant at which its period starts.
    pub is_current: bool,
    /// The jurisdiction whose records were searched.
    pub custody: Option<Jurisdiction>,
    /// The accounts, kinds and periods for which records were looked up.
    pub asked: Vec<Lookup>,
    /// The accounts, numbers and addresses that the order names and this answer does not cover.
    pub left_out: Vec<String>,
    /// The means by which the answer is delivered.
    pub delivery: Option<String>,
}

/// A period of time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Period {
    /// The first instant.
    pub from: Timestamp,
    /// The first instant after the period.
    pub to: Timestamp,
}

/// One lookup that an answer reports: an account, a kind of record and a period.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Lookup {
    /// The account, exactly as its records name it.
    pub account: String,
    /// The kind of record.
    pub kind: Category,
    /// The period that was searched.
    pub period: Period,
}

#[doc(hidden)]
#[deprecated(note = "use `Lookup`")]
pub type Asked = Lookup;
