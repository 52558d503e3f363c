//! What a file asks, in words that do not depend on how it was written.

use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, SocketAddr};

use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole, VictimClass};
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use serde::{Serialize, Serializer};

use crate::draft::Draft;
use crate::element::Element;

/// What the sender wants done.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Aim {
    /// Data disclosed.
    #[default]
    Disclose,
    /// Data kept from deletion.
    Preserve,
}

/// A category of data, as the order names it. Ours follows from purpose and scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Data {
    /// Who a user is.
    Subscriber,
    /// What identifies the user behind an address.
    Identification,
    /// Who was connected when.
    Traffic,
    /// What was written or stored.
    Content,
    /// Another one.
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

/// A value as the file has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Said {
    /// The field's path in the file.
    pub field: String,
    /// The value.
    pub value: String,
}

/// Something that a person should look at before the order is entered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Doubt {
    /// The field that it is about.
    pub field: String,
    /// What is odd.
    pub reason: String,
}

/// How somebody at an authority is reached. It is the file's word: whoever calls back takes the register's number.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Contact {
    /// Who.
    pub name: Option<String>,
    /// Their post.
    pub role: Option<String>,
    /// Email address.
    pub email: Option<String>,
    /// Phone number, in the form E.164 where it is one.
    pub phone: Option<String>,
    /// Fax number, likewise.
    pub fax: Option<String>,
    /// Postal address.
    pub address: Option<String>,
    /// Languages spoken there.
    pub languages: Vec<String>,
}

/// An authority, as the file names it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Authority {
    /// Its name.
    pub name: Option<String>,
    /// In which role it acts.
    pub kind: Option<IssuerKind>,
    /// Its file number.
    pub reference: Option<String>,
    /// When it signed.
    #[serde(serialize_with = "as_text")]
    pub signed_at: Option<Timestamp>,
    /// How it is reached.
    pub contacts: Vec<Contact>,
}

/// An IP address that somebody had.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Address {
    /// The address.
    pub address: IpAddr,
    /// Its source port, without which a shared address names nobody.
    pub port: Option<u16>,
    /// When it was seen.
    #[serde(serialize_with = "as_text")]
    pub at: Option<Timestamp>,
}

/// By what the order names a person.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Identifier {
    /// An account of the service.
    Account(String),
    /// A phone number, E.164.
    Phone(String),
    /// An address.
    Address(Address),
    /// Something that this service has no records of, such as an email address.
    Other {
        /// What it is.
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
            Self::Address(Address { address, port, at }) => {
                match port {
                    Some(port) => write!(formatter, "address {}", SocketAddr::new(*address, *port)),
                    None => write!(formatter, "address {address}"),
                }?;
                at.map_or(Ok(()), |at| write!(formatter, " at {at}"))
            }
        }
    }
}

/// What is asked about some people in one window. An order of ours has one part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Part {
    /// The sender's references of it.
    pub references: Vec<String>,
    /// Which data.
    pub data: BTreeSet<Data>,
    /// What of them, in the sender's words.
    pub details: Vec<String>,
    /// About whom.
    pub identifiers: Vec<Identifier>,
    /// First instant.
    #[serde(serialize_with = "as_text")]
    pub from: Option<Timestamp>,
    /// First instant after the window.
    #[serde(serialize_with = "as_text")]
    pub to: Option<Timestamp>,
    /// Single instants.
    #[serde(serialize_with = "all_as_text")]
    pub at: Vec<Timestamp>,
    /// Until when the data shall be preserved.
    #[serde(serialize_with = "as_text")]
    pub keep_until: Option<Timestamp>,
}

impl Part {
    /// Whether another part asks for the same data of the same time, perhaps about other people.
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
    /// Its name or reference.
    pub name: Option<String>,
    /// What kind of document, in the sender's word.
    pub kind: Option<String>,
    /// Its media type, as stated.
    pub media_type: Option<String>,
    /// SHA-256 of its contents.
    pub digest: Digest,
    /// Its contents; the JSON of a description does not repeat them.
    #[serde(skip)]
    pub contents: Vec<u8>,
}

bailiwick_types::debug_as!(Document as one: "Document({:?}, {} bytes)", one.digest, one.contents.len());

/// The sender's demand that the answer be encrypted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Encryption {
    /// The X.509 certificates that it gives, in DER. There are none if it asks for another scheme, or refers to a key from an
    /// earlier message.
    pub certificates: Vec<Vec<u8>>,
}

/// An order as it was received.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Received {
    /// What the sender wants done.
    pub aim: Aim,
    /// The instrument, as policies name it.
    pub instrument: Option<Name>,
    /// The law that it cites.
    pub legal_basis: Option<String>,
    /// The state that issued it.
    pub forum: Option<Jurisdiction>,
    /// The issuing authority's reference.
    pub reference: Option<String>,
    /// Who issued it.
    pub issuing: Authority,
    /// Who validated it.
    pub validating: Option<Authority>,
    /// Whether the enforcing authority was notified, and which it is.
    pub enforcing: Option<Authority>,
    /// How urgent it is.
    pub priority: Priority,
    /// Whose life is threatened.
    pub victim: Option<VictimClass>,
    /// What threatens it.
    pub threat: Option<String>,
    /// When it was issued.
    #[serde(serialize_with = "as_text")]
    pub issued_at: Option<Timestamp>,
    /// First instant of its validity.
    #[serde(serialize_with = "as_text")]
    pub valid_from: Option<Timestamp>,
    /// First instant after its validity.
    #[serde(serialize_with = "as_text")]
    pub valid_until: Option<Timestamp>,
    /// Whether the person is not to hear of it for now.
    pub secret: bool,
    /// The conduct that it is about.
    pub offence: Option<String>,
    /// The least that the offence's maximum sentence is, in years.
    pub offence_years: Option<u32>,
    /// What kind of case it is.
    pub case_type: Option<CaseType>,
    /// The subject's part in it.
    pub subject_role: Option<SubjectRole>,
    /// What it asks.
    pub parts: Vec<Part>,
    /// Whether somebody typed it: what the authority sent is another file then.
    pub typed: bool,
    /// Documents within the file.
    pub documents: Vec<Document>,
    /// How the answer must be encrypted, if the sender asks for that.
    #[serde(skip)]
    pub encryption: Option<Encryption>,
    /// Whether the file has a signature of its own. Nobody has verified it.
    pub signed: bool,
    /// What a person should look at.
    pub doubts: Vec<Doubt>,
    /// Fields of our own order that somebody typed into the form.
    #[serde(skip)]
    pub given: Draft,
    /// Every value that was understood or is kept as it was said.
    pub said: Vec<Said>,
    /// Every value that was not understood.
    pub unread: Vec<Said>,
}

impl Received {
    /// Makes it a European order, of which every policy knows instrument and law by these names.
    pub(crate) fn make_european(&mut self, aim: Aim) {
        let instrument = match aim {
            Aim::Disclose => "european-production-order",
            Aim::Preserve => "european-preservation-order",
        };
        self.aim = aim;
        self.instrument = instrument.parse().ok();
        self.legal_basis = Some("Regulation (EU) 2023/1543".to_owned());
    }

    pub(crate) fn doubt(&mut self, field: impl Into<String>, reason: impl Into<String>) {
        self.doubts.push(Doubt {
            field: field.into(),
            reason: reason.into(),
        });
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
