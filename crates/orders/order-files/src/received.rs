//! A format-independent description of an order that was received from an authority.

use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, SocketAddr};

use bailiwick_policy::UtcOffset;
use bailiwick_policy::connection::Connection;
use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole, VictimClass};
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use serde::{Serialize, Serializer};

use crate::draft::Draft;
use crate::element::Element;
use crate::remark::Remark;

/// The action that an order demands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Aim {
    /// The order demands the disclosure of data.
    #[default]
    Disclose,
    /// The order demands that data be preserved from deletion.
    Preserve,
}

/// A category of data, as the order names it. Bailiwick derives its own category from the purpose
/// and scope instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Data {
    /// Subscriber data, which say who a user is.
    Subscriber,
    /// Data that identify the user behind an IP address.
    Identification,
    /// Traffic data, which say who was connected when.
    Traffic,
    /// The content of messages or stored files.
    Content,
    /// Any other category.
    Other,
}

impl fmt::Display for Data {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Subscriber => "subscriber data",
            Self::Identification => "data that identify a user",
            Self::Traffic => "traffic data",
            Self::Content => "content",
            Self::Other => "other data",
        })
    }
}

/// A value from the file, verbatim, with its path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Said {
    /// The field's path in the file.
    pub field: String,
    /// The value.
    pub value: String,
}

/// A warning that the clerk should check before entering the order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Doubt {
    /// The path of the field concerned.
    pub field: String,
    /// The English text of `remark`.
    pub reason: String,
    /// The problem.
    #[serde(skip)]
    pub remark: Remark,
}

impl Doubt {
    /// Creates a warning about `field`.
    pub fn new(field: impl Into<String>, remark: Remark) -> Self {
        Self {
            field: field.into(),
            reason: remark.to_string(),
            remark,
        }
    }
}

/// Contact details at an authority, as the file claims them. A call-back must use the number in the
/// register instead.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Contact {
    /// The contact's name.
    pub name: Option<String>,
    /// The contact's position.
    pub role: Option<String>,
    /// Email address.
    pub email: Option<String>,
    /// The phone number, in E.164 form if it is valid.
    pub phone: Option<String>,
    /// The fax number, in E.164 form if it is valid.
    pub fax: Option<String>,
    /// Postal address.
    pub address: Option<String>,
    /// The languages that the contact speaks.
    pub languages: Vec<String>,
}

/// An authority, as the file names it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Authority {
    /// The authority's name.
    pub name: Option<String>,
    /// The role in which the authority acts.
    pub kind: Option<IssuerKind>,
    /// The authority's file number.
    pub reference: Option<String>,
    /// When the authority signed the order.
    #[serde(serialize_with = "as_text")]
    pub signed_at: Option<Timestamp>,
    /// The offset with which the file states that time.
    #[serde(skip)]
    pub signed_offset: UtcOffset,
    /// The authority's contact details.
    pub contacts: Vec<Contact>,
}

/// An IP address that an order asks about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Address {
    /// The address.
    pub address: IpAddr,
    /// The source port. Without it, a shared address does not identify one user.
    pub port: Option<u16>,
    /// When the address was seen.
    #[serde(serialize_with = "as_text")]
    pub at: Option<Timestamp>,
    /// Whether that time was given without seconds, and so means the whole minute.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_whole_minute: bool,
}

impl Address {
    /// Returns the address with its port and time, as an order's scope has them.
    pub fn connection(&self) -> Connection {
        Connection {
            address: self.address.to_canonical(),
            port: self.port,
            at: self.at,
            is_whole_minute: self.is_whole_minute,
        }
    }
}

/// An identifier by which an order names a person.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Identifier {
    /// An account of the service.
    Account(String),
    /// A phone number in E.164 form.
    Phone(String),
    /// An IP address.
    Address(Address),
    /// An identifier of which Bailiwick has no records, such as an email address.
    Other {
        /// The type of identifier.
        kind: String,
        /// The value.
        value: String,
    },
}

impl fmt::Display for Identifier {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Account(account) => write!(formatter, "account {account}"),
            Self::Phone(number) => write!(formatter, "phone number {number}"),
            Self::Other { kind, value } => write!(formatter, "{kind} {value}"),
            Self::Address(seen @ Address { address, port, .. }) => {
                match port {
                    Some(port) => write!(formatter, "address {}", SocketAddr::new(*address, *port)),
                    None => write!(formatter, "address {address}"),
                }?;
                let at = seen.connection().time_text();
                at.map_or(Ok(()), |at| write!(formatter, " at {at}"))
            }
        }
    }
}

/// A part of an order: the data requested about some people in one time window. An order in
/// Bailiwick's own format covers exactly one part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Part {
    /// The sender's references for this part.
    pub references: Vec<String>,
    /// The categories of data requested.
    pub data: BTreeSet<Data>,
    /// The specific items requested, in the sender's words.
    pub details: Vec<String>,
    /// The identifiers of the people concerned.
    pub identifiers: Vec<Identifier>,
    /// The first instant of the window.
    #[serde(serialize_with = "as_text")]
    pub from: Option<Timestamp>,
    /// The first instant after the window.
    #[serde(serialize_with = "as_text")]
    pub to: Option<Timestamp>,
    /// Individual instants that the order names.
    #[serde(serialize_with = "all_as_text")]
    pub at: Vec<Timestamp>,
    /// Until when the data shall be preserved.
    #[serde(serialize_with = "as_text")]
    pub keep_until: Option<Timestamp>,
}

impl Part {
    /// Returns whether another part asks for the same data and times, possibly about other people.
    pub(crate) fn asks_the_same(&self, other: &Self) -> bool {
        self.data == other.data
            && self.details == other.details
            && (self.from, self.to, self.keep_until) == (other.from, other.to, other.keep_until)
            && self.at == other.at
    }
}

/// A document within the file.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct Document {
    /// The document's name or reference.
    pub name: Option<String>,
    /// The type of document, in the sender's words.
    pub kind: Option<String>,
    /// The media type that the sender states.
    pub media_type: Option<String>,
    /// The SHA-256 hash of the contents.
    pub digest: Digest,
    /// The document's contents. They are omitted when the order is serialised.
    #[serde(skip)]
    pub contents: Vec<u8>,
}

bailiwick_types::debug_as!(Document as document: "Document({:?}, {} bytes)", document.digest, document.contents.len());

/// The sender's demand that the answer be encrypted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Encryption {
    /// The X.509 certificates that the sender provides, in DER. Empty if the sender asks for
    /// another scheme, or refers to a key from an earlier message.
    pub certificates: Vec<Vec<u8>>,
}

/// An order as it was received.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Received {
    /// Whether the order demands disclosure or preservation.
    pub aim: Aim,
    /// The instrument, as policies name it.
    pub instrument: Option<Name>,
    /// The law that the order cites.
    pub legal_basis: Option<String>,
    /// The state that issued the order.
    pub forum: Option<Jurisdiction>,
    /// The issuing authority's reference.
    pub reference: Option<String>,
    /// The authority that issued the order.
    pub issuing: Authority,
    /// The authority that validated the order, if any.
    pub validating: Option<Authority>,
    /// The enforcing authority, if it was notified.
    pub enforcing: Option<Authority>,
    /// The order's priority.
    pub priority: Priority,
    /// Whether the file has a field for the priority. Without one, `routine` is only assumed.
    #[serde(skip)]
    pub has_priority: bool,
    /// In an emergency, the class of the victim whose life is threatened.
    pub victim: Option<VictimClass>,
    /// In an emergency, the description of the threat.
    pub threat: Option<String>,
    /// When the order was issued.
    #[serde(serialize_with = "as_text")]
    pub issued_at: Option<Timestamp>,
    /// The offset with which the file states that time.
    #[serde(skip)]
    pub issued_offset: UtcOffset,
    /// The first instant at which the order is valid.
    #[serde(serialize_with = "as_text")]
    pub valid_from: Option<Timestamp>,
    /// The first instant at which the order is no longer valid.
    #[serde(serialize_with = "as_text")]
    pub valid_until: Option<Timestamp>,
    /// Whether the subject must not be informed for now.
    pub secret: bool,
    /// A description of the offence.
    pub offence: Option<String>,
    /// A lower bound for the offence's maximum sentence, in years.
    pub offence_years: Option<u32>,
    /// The type of case.
    pub case_type: Option<CaseType>,
    /// The subject's role in the case.
    pub subject_role: Option<SubjectRole>,
    /// The parts of the order, which specify the data requested.
    pub parts: Vec<Part>,
    /// Whether a clerk typed this in. If so, the authority's original is a separate file.
    pub typed: bool,
    /// Documents within the file.
    pub documents: Vec<Document>,
    /// How the answer must be encrypted, if the sender asks for that.
    #[serde(skip)]
    pub encryption: Option<Encryption>,
    /// Whether the file contains a digital signature. The signature has not been verified.
    pub signed: bool,
    /// Warnings for the clerk to check.
    pub doubts: Vec<Doubt>,
    /// The fields of Bailiwick's own order format that the clerk typed into the form.
    #[serde(skip)]
    pub given: Draft,
    /// Every value that was understood, or is known and kept verbatim.
    pub said: Vec<Said>,
    /// Every value that was not understood.
    pub unread: Vec<Said>,
}

impl Received {
    /// Sets the aim, instrument and legal basis of a European order, using the names that all
    /// policies use for them.
    pub(crate) fn make_european(&mut self, aim: Aim) {
        let instrument = match aim {
            Aim::Disclose => "european-production-order",
            Aim::Preserve => "european-preservation-order",
        };
        self.aim = aim;
        self.instrument = instrument.parse().ok();
        self.legal_basis = Some("Regulation (EU) 2023/1543".to_owned());
    }

    pub(crate) fn doubt(&mut self, field: impl Into<String>, remark: Remark) {
        self.doubts.push(Doubt::new(field, remark));
    }

    pub(crate) fn with_values_of(mut self, root: &Element) -> Self {
        let (said, unread) = root.values();
        let filled = |value: &Said| !value.value.is_empty();
        self.said = said.into_iter().filter(filled).collect();
        self.unread = unread;
        self
    }
}

fn as_text<S: Serializer>(at: &Option<Timestamp>, serializer: S) -> Result<S::Ok, S::Error> {
    match at {
        Some(at) => serializer.collect_str(at),
        None => serializer.serialize_none(),
    }
}

fn all_as_text<S: Serializer>(list: &[Timestamp], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(list.iter().map(Timestamp::to_string))
}
