//! The problems that the parsers report to the clerk without refusing the file.

use std::fmt;

use bailiwick_types::Jurisdiction;

/// The problem behind a [`Doubt`](crate::Doubt). `Display` describes it in English.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remark {
    /// The order asks for content data, which Bailiwick never stores.
    AsksForContent,
    /// The order contradicts itself about the notification of the enforcing authority.
    NotificationUnclear,
    /// The order asks for data that only a judge or court may order, and none has.
    NoJudge,
    /// The order asks for traffic or content data, and has no offence ticked.
    NoOffence,
    /// A form says that the order was issued in an emergency, without validation.
    IssuedBeforeValidation,
    /// An approval in an ETSI message was given in an emergency, without validation.
    ApprovedBeforeValidation,
    /// An emergency does not say what is threatened.
    NoThreat,
    /// The answer must be encrypted, and the file has no certificate for that.
    NoCertificate,
    /// The answer will be encrypted to a certificate in the file.
    EncryptedAnswer,
    /// The message is marked as a test.
    Test,
    /// The message has an object of this unknown type.
    UnknownObject(String),
    /// A task belongs to an object of another message.
    OtherMessage,
    /// A task names an authorisation, and the one in the message has no identifier.
    UnidentifiedAuthorisation,
    /// An object names another issuing state than its message.
    OtherState {
        /// The state that the object names.
        object: Jurisdiction,
        /// The state that the message names.
        message: Jurisdiction,
    },
    /// The authority has added this note.
    Note(String),
    /// The authority has set this deadline.
    Deadline(String),
    /// A document's checksum has no stated type, and is not the document's SHA-256.
    ChecksumDiffers,
    /// An object has this status, so the order may not be in force.
    Status(String),
    /// One task has several identifiers.
    SeveralIdentifiers,
    /// The order means an account of this type.
    AccountType(String),
    /// A date cannot be read, for this reason.
    InvalidDate(String),
}

impl fmt::Display for Remark {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AsksForContent => formatter.write_str(
                "the order asks for content, which is not kept: tell the authority",
            ),
            Self::NotificationUnclear => formatter.write_str(
                "the order contradicts itself about whether the enforcing authority was notified: ask before anything is sent",
            ),
            Self::NoJudge => formatter.write_str(
                "the order asks for traffic or content data, but no judge or court has issued or validated it",
            ),
            Self::NoOffence => formatter.write_str(
                "the order asks for traffic or content data, but no offence is ticked",
            ),
            Self::IssuedBeforeValidation => formatter.write_str(
                "the order was issued in an emergency, before anybody validated it",
            ),
            Self::ApprovedBeforeValidation => formatter.write_str(
                "it was issued in an emergency, before anybody validated it",
            ),
            Self::NoThreat => formatter.write_str(
                "this is an emergency, but the order does not say what is threatened: ask the authority at once",
            ),
            Self::NoCertificate => formatter.write_str(
                "the answer must be encrypted, but the file has no X.509 certificate: ask the authority for one",
            ),
            Self::EncryptedAnswer => formatter.write_str(
                "the answer will be encrypted to the certificate in this file, if the file is entered with the order",
            ),
            Self::Test => formatter.write_str(
                "it is marked as a test",
            ),
            Self::UnknownObject(kind) => write!(
                formatter,
                "unknown object: {kind}"
            ),
            Self::OtherMessage => formatter.write_str(
                "it belongs to an object of another message: find that one first",
            ),
            Self::UnidentifiedAuthorisation => formatter.write_str(
                "the message's authorisation has no identifier: ask whether this task belongs to it",
            ),
            Self::OtherState { object, message } => write!(
                formatter,
                "it names {object}, but the message names {message}: ask which state issued it"
            ),
            Self::Note(note) => write!(
                formatter,
                "the authority adds: {note}"
            ),
            Self::Deadline(at) => write!(
                formatter,
                "the authority sets a deadline: {at}"
            ),
            Self::ChecksumDiffers => formatter.write_str(
                "if the checksum is a SHA-256, the checksum does not match: the contents were changed on the way",
            ),
            Self::Status(status) => write!(
                formatter,
                "it is {status}, so the order may not be in force"
            ),
            Self::SeveralIdentifiers => formatter.write_str(
                "there are several identifiers in one task: they may all mean the same person",
            ),
            Self::AccountType(kind) => write!(
                formatter,
                "an account of the type {kind} is meant: one of another type may have the same identifier, and be somebody else's"
            ),
            Self::InvalidDate(reason) => formatter.write_str(reason),
        }
    }
}
