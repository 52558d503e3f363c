//! A case's correspondence by e-mail. This file has the messages between a desk and its console.
//!
//! ```text
//! messages    a case's messages and versions, and what a clerk can do with them
//! changes     the question what an e-mail contains
//! note        what the desk tells reviewers about them
//! service     the messages between a desk and the mail service
//! parcel      an answer, encrypted for the journey
//! ```

pub mod changes;
pub mod mailbox_check;
pub mod messages;
pub mod note;
pub mod parcel;
pub mod service;

use bailiwick_api::schema::{Described, Object, Schemas};
use bailiwick_envelope::order::{ATTACHMENTS, FILES_BYTES, ORIGINALS_BYTES};
use bailiwick_order_files::{Attachment, Mail, ReadError};
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_types::{Digest, Name, RequestId, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use changes::ChangeStatement;
use messages::{Conversation, Filing, FilingResult, NewComment};
use note::MailNote;

/// The maximum size of a file that is mailed. It grows by a third in an e-mail, and many mail
/// servers refuse more than 25 MB.
pub const MAILED_FILE_BYTES: usize = 16 << 20;

/// The correspondence of one case.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct CaseMail {
    /// The case's arrival.
    pub arrival: Digest,
    /// The authority's address in the register. Without one, nothing can be sent.
    pub address: Option<String>,
    /// The authority's whole contact in the register.
    pub contact: String,
    /// Whether the desk's register has an address, but the logged register lacks that entry.
    #[serde(default)]
    pub is_unlogged: bool,
    /// The form of encryption that the desk's register names for the authority.
    #[serde(default)]
    pub encryption: Option<EncryptionForm>,
    /// The e-mails to the authority.
    pub sent: Vec<SentMail>,
    /// The e-mails that have come in reply.
    pub replies: Vec<MailItem>,
}

/// The desk's reply to a command that is about to open records.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct UnreadMail {
    /// Whether an e-mail holds the request's records back.
    pub has_unread_mail: bool,
}

impl Described for UnreadMail {
    const NAME: Option<&'static str> = Some("UnreadMail");

    fn schema(schemas: &mut Schemas) -> Value {
        let meaning = "Whether an e-mail holds the request's records back.";
        Object::new("Whether a request's records must wait for a clerk.")
            .field::<bool>(schemas, "has_unread_mail", meaning, false)
            .finish(false)
    }
}

/// What a clerk needs for a letter about an order that has not been entered.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Stationery {
    /// The provider's name and address, line by line.
    pub letterhead: Vec<String>,
    /// The name and position of the person who signs.
    pub signatory: Vec<String>,
    /// The authority's address in the desk's register, if the letter can be e-mailed.
    pub address: Option<String>,
    /// The e-mails that have been sent about the order.
    pub sent: Vec<SentMail>,
}

/// An e-mail to an authority.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SentMail {
    /// The random part of the `Message-ID`, by which replies are recognised.
    pub id: Digest,
    /// The e-mail's content.
    pub kind: MailKind,
    /// The recipient's address.
    pub to: String,
    /// The clerk who sent it, unless the desk did.
    pub by: Option<Name>,
    /// The time at which the desk took it.
    pub at: Timestamp,
    /// How far it has got.
    pub delivery: Delivery,
    /// The time at which `delivery` last changed.
    pub changed_at: Timestamp,
    /// The mail system's reason, if it has refused the e-mail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
}

/// The content of an e-mail to an authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum MailKind {
    /// The automatic acknowledgement of an arrival.
    Acknowledgement,
    /// A letter without records, as a PDF.
    Letter,
    /// An answer that is encrypted to the authority's certificate.
    AnswerForCertificate,
    /// An answer that is encrypted with a passphrase.
    AnswerWithPassphrase,
}

/// How far an e-mail has got. It only ever changes to a later variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// The mail system has not taken it yet.
    Waiting,
    /// The mail system refused it, or did not report in time that it had taken it.
    Failed,
    /// The mail system has taken it.
    Sent,
    /// A mail server has reported that it cannot be delivered.
    Bounced,
    /// A reply has quoted the receipt code from inside the encrypted answer.
    Confirmed,
}

/// An e-mail that is not a new order, or not known to be one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MailItem {
    /// The arrival that has the e-mail. For a failure, it is the case's arrival.
    pub arrival: Digest,
    /// The reason that the e-mail is listed.
    pub kind: ItemKind,
    /// The sender and the subject.
    pub title: String,
    /// The time of arrival, or of the failure.
    pub at: Timestamp,
    /// The arrival to which the e-mail belongs, and whether its order has been entered.
    pub case: Option<(Digest, bool)>,
    /// Whether a registered authority has called it urgent, in a verified e-mail.
    #[serde(default)]
    pub is_emergency: bool,
}

/// The reason that a [`MailItem`] is listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ItemKind {
    /// The register does not have the sender.
    Unknown,
    /// It replies to one of the desk's e-mails.
    Reply,
    /// It reports that one of the desk's e-mails cannot be delivered.
    Bounce,
    /// A clerk's e-mail has not left the provider.
    Failure,
}

/// The e-mails that a clerk has yet to sort.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Mailbox {
    /// The e-mails, oldest first.
    pub items: Vec<MailItem>,
    /// The e-mails that a clerk has discarded and can still restore, the latest first.
    #[serde(default)]
    pub discarded: Vec<MailItem>,
    /// The present faults of the mail service.
    pub faults: Vec<String>,
}

/// A clerk's decision about a [`MailItem`].
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sorting {
    /// Whether the e-mail is a new order. If not, it only leaves the list.
    pub is_order: bool,
}

/// A letter or an answer that a clerk sends.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewMail {
    /// A random id from the clerk's form. The desk refuses a second e-mail with the same one.
    pub id: Digest,
    /// The address that the clerk was shown. The desk refuses any other than the register's.
    pub shown_address: String,
    /// The content of `file`.
    pub kind: MailKind,
    /// The attachment, in base64.
    pub file: String,
    /// The SHA-256 of the receipt code inside an answer.
    pub receipt: Option<Digest>,
    /// The requests that count as answered once the e-mail is sent.
    pub requests: Vec<RequestId>,
}

/// Describes messages in the desk's OpenAPI document. It omits their fields, because no program but
/// the console may make these calls.
macro_rules! described_for_the_console {
    ($($name:ident),+) => {$(
        impl Described for $name {
            const NAME: Option<&'static str> = Some(stringify!($name));

            fn schema(_: &mut Schemas) -> Value {
                Object::new("Only the console uses this message.").finish(false)
            }
        }
    )+};
}
described_for_the_console!(CaseMail, Mailbox, Sorting, NewMail, Stationery);
described_for_the_console!(Conversation, Filing, FilingResult, MailNote);
described_for_the_console!(ChangeStatement, NewComment);

/// Returns whether a text is a plain e-mail address, which is safe in a header and as an argument.
pub fn is_address(text: &str) -> bool {
    let is_plain = |part: &str| {
        part.starts_with(|first: char| first.is_ascii_alphanumeric())
            && part
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"._+-'".contains(&byte))
    };
    let parts = text.split_once('@');
    text.len() <= 254 && parts.is_some_and(|(local, domain)| is_plain(local) && is_plain(domain))
}

/// Returns the e-mail addresses in an authority's contact, such as
/// `+49 30 1234, post@court.example`.
pub fn addresses(contact: &str) -> impl Iterator<Item = &str> {
    contact
        .split(|letter: char| letter.is_whitespace() || ",;:<>()".contains(letter))
        .map(|word| word.trim_end_matches('.'))
        .filter(|word| is_address(word))
}

/// Returns whether a file begins with an e-mail's headers. It does not parse the e-mail.
pub fn is_mail(file: &[u8]) -> bool {
    matches!(bailiwick_order_files::read(file), Err(ReadError::Mail))
}

/// Returns the small attachments of any e-mails among `received`, followed by all those files.
///
/// An attachment is extracted because it may be an order that can be parsed, or carry an
/// authority's electronic signature that the approvers must verify. Large attachments are stored
/// only inside their e-mail.
pub fn with_attachments(received: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
    let length: usize = received.iter().map(Vec::len).sum();
    let mut room = FILES_BYTES.min(ORIGINALS_BYTES.saturating_sub(length));
    let mut files = Vec::new();
    let attachments = received
        .iter()
        .filter_map(|file| Mail::parse(file))
        .flat_map(|mail| mail.attachments);

    for Attachment { contents, .. } in attachments {
        let is_new =
            !contents.is_empty() && !received.contains(&contents) && !files.contains(&contents);
        if is_new && contents.len() <= room && files.len() + received.len() < ATTACHMENTS {
            room -= contents.len();
            files.push(contents);
        }
    }

    files.extend(received);
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_addresses_are_taken_from_a_contact() {
        let contact = "+49 30 1234, mailto:post@ag.example; Fax <Fax@ag.example>, -oX@ag.example, \
                       a@b@c, \"x\"@ag.example (or o'brien@ag.example.)";
        let found: Vec<&str> = addresses(contact).collect();
        assert_eq!(
            found,
            ["post@ag.example", "Fax@ag.example", "o'brien@ag.example"]
        );
        assert!(!is_address("post@ag.example\nBcc: x"));
    }
}
