//! The messages between a desk and `bailiwick mail`, which calls the desk on a Unix socket.

use bailiwick_envelope::sha256;
use bailiwick_types::{Digest, Timestamp};
use serde::{Deserialize, Serialize};

/// The maximum length of the result of [`words`]. It is that of about three pages.
const WORDS_BYTES: usize = 8 << 10;

/// An e-mail that the mail service has read. The desk stores its files without parsing them.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Incoming {
    /// The digest by which a second delivery of the same e-mail is recognised.
    pub fingerprint: Digest,
    /// The fingerprint that the e-mail would have if `is_authenticated` were the opposite.
    #[serde(default)]
    pub other_fingerprint: Option<Digest>,
    /// The sender's address in lower case, if it is a plain one.
    pub address: Option<String>,
    /// The sender and the subject.
    pub title: String,
    /// The time at which the provider's own server received the e-mail.
    pub received_at: Timestamp,
    /// Whether the provider's own server vouches for the sender's domain.
    pub is_authenticated: bool,
    /// Whether that server could not check the sender, because a DNS look-up failed.
    #[serde(default)]
    pub has_failed_lookup: bool,
    /// Whether a program has sent the e-mail, which must then get no automatic reply.
    pub is_automatic: bool,
    /// Whether the e-mail is marked `auto-replied` and has no attachment, so that it changes no
    /// order.
    #[serde(default)]
    pub is_auto_reply: bool,
    /// Whether the e-mail reports that another one cannot be delivered.
    pub is_bounce: bool,
    /// Whether the e-mail reports a delay, a delivery or that another one has been displayed.
    #[serde(default)]
    pub is_report: bool,
    /// Whether the sender calls the e-mail urgent.
    pub is_urgent: bool,
    /// The e-mail's `Message-ID`, if it is safe to repeat in a header.
    pub message_id: Option<String>,
    /// The ids of the desk's e-mails to which this one refers.
    pub references: Vec<Digest>,
    /// The [`thread_id`] of every e-mail to which this one refers.
    #[serde(default)]
    pub thread: Vec<Digest>,
    /// The words in the subject and the text that have the form of a case number, in lower case.
    #[serde(default)]
    pub case_numbers: Vec<String>,
    /// The [`words`] of the subject and the text, in which the desk looks for an authority's own
    /// reference.
    #[serde(default)]
    pub words: String,
    /// The SHA-256 of each receipt code in the subject and the text.
    pub receipts: Vec<Digest>,
    /// The small attachments, followed by the e-mail itself, in base64.
    pub files: Vec<String>,
}

/// Returns the digest by which replies to the e-mail with this `Message-ID` are recognised.
pub fn thread_id(message_id: &str) -> Digest {
    sha256(
        message_id
            .trim_matches(['<', '>'])
            .to_ascii_lowercase()
            .as_bytes(),
    )
}

/// Returns the first words and numbers of a text in lower case, each followed by one space.
pub fn words(text: &str) -> String {
    let mut words = String::new();
    for word in text.split(|letter: char| !letter.is_alphanumeric()) {
        if !word.is_empty() && words.len() + word.len() < WORDS_BYTES {
            words.push_str(&word.to_lowercase());
            words.push(' ');
        }
    }
    words
}

/// The mail service's regular call, which the desk answers with the next [`Outgoing`], if any.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Report {
    /// The id of the e-mail that the service got last, and the result of sending it.
    pub attempt: Option<(Digest, Outcome)>,
    /// The mail system's reason, if it has refused that e-mail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
    /// The service's present faults.
    pub faults: Vec<String>,
}

/// The result of handing an e-mail to the mail system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outcome {
    /// The mail system has taken it.
    Accepted,
    /// The mail system may take it later.
    Deferred,
    /// The mail system will never take it.
    Refused,
}

/// An e-mail that the mail service has to send.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Outgoing {
    /// The random part of the `Message-ID`.
    pub id: Digest,
    /// The recipient's address.
    pub to: String,
    /// The subject, in ASCII.
    pub subject: String,
    /// The text.
    pub text: String,
    /// The `Message-ID` of the e-mail that this one answers.
    pub in_reply_to: Option<String>,
    /// The attachment's name, and its content in base64. Only automatic e-mails have none.
    pub attachment: Option<(String, String)>,
}
