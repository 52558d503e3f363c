//! A caseworker's signed statement of a fact about a case, such as a call-back to the authority
//! (docs/explanation/cryptography.md section 7). Statements are logged unencrypted, and say nothing
//! about the subject.
//!
//! ```text
//! statement = Sig(person, "statement", rd, what, by, time)
//! ```
//! Like an approval, a statement is signed with a key file or a passkey. Each verifier's trust file
//! says whether the signer may make it.

use bailiwick_types::{Digest, Name, RequestId, Timestamp};

use crate::approval::DecisionSignature;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::keys::{IdentityKey, SignatureError, SigningKey, sign};
use crate::passkey::{self, Assertion};
use crate::tags::SignatureTag;
use crate::ticket::OrderValidation;
use crate::{canonical_fields, canonical_serde, nested_field};

/// The fact that a statement records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stated {
    /// The caseworker called the authority back.
    CalledBack {
        /// The digest of the contact that was called.
        contact: Digest,
        /// Whether the authority confirmed the order.
        confirmed: bool,
    },
    /// The enforcing authority was notified.
    Notified,
    /// The enforcing authority cleared the request.
    EnforcingCleared,
    /// The enforcing authority objects.
    EnforcingObjected,
    /// The order was validated afterwards.
    Validated(Box<OrderValidation>),
    /// A court annulled the order.
    Annulled,
    /// The subject was informed, or the order is no longer secret.
    NoticeSettled,
    /// The authority withdrew the order.
    Withdrawn,
    /// The order says what its original says. The person who entered an order without an officer's
    /// signature states this. The request's id covers the order's text and the digest of each of
    /// its files. If it found no records, a second person states the same before a letter says that
    /// no data are held.
    Transcribed,
    /// The order's endings were wrong. That counts once two people have stated it about the whole
    /// order, one of whom is a reviewer of the legal-review committee.
    Reinstated,
    /// The person has read the desk's mailbox, and no e-mail corrects or withdraws the order. For a
    /// short time, commands then do without a desk that does not answer. Approvers ignore it.
    MailboxChecked,
}

impl Stated {
    /// The names of the statements that a trust file can allow, as [`Stated::as_str`] returns
    /// them. See also [`Stated::permission`].
    pub const KNOWN_WORDS: &'static [&'static str] = &[
        "called-back",
        "notified",
        "enforcing-cleared",
        "enforcing-objected",
        "validated",
        "annulled",
        "notice-settled",
        "withdrawn",
        "transcribed",
    ];

    /// The names of the statements that every release supports. [`Stated::KNOWN_WORDS`] also has
    /// those that were added later.
    pub const WORDS: [&'static str; 8] = [
        "called-back",
        "notified",
        "enforcing-cleared",
        "enforcing-objected",
        "validated",
        "annulled",
        "notice-settled",
        "withdrawn",
    ];

    /// Returns the name of this kind of statement, such as `called-back`.
    pub fn as_str(&self) -> &'static str {
        match self {
            Self::CalledBack { .. } => "called-back",
            Self::Notified => "notified",
            Self::EnforcingCleared => "enforcing-cleared",
            Self::EnforcingObjected => "enforcing-objected",
            Self::Validated(_) => "validated",
            Self::Annulled => "annulled",
            Self::NoticeSettled => "notice-settled",
            Self::Withdrawn => "withdrawn",
            Self::Transcribed => "transcribed",
            Self::Reinstated => "reinstated",
            Self::MailboxChecked => "mailbox-checked",
        }
    }

    /// Returns the word with which a trust file allows this statement. A person who may state a
    /// withdrawal may also state that none has arrived, or that it was wrong.
    pub fn permission(&self) -> &'static str {
        match self {
            Self::MailboxChecked | Self::Reinstated => Self::Withdrawn.as_str(),
            _ => self.as_str(),
        }
    }

    /// Returns whether this is stated about a whole order, in every jurisdiction. An objection is
    /// not, because each state has its own enforcing authority.
    pub fn is_about_order(&self) -> bool {
        matches!(self, Self::Withdrawn | Self::Annulled | Self::Reinstated)
    }

    /// Returns whether the statement ends its order, and not only its request.
    pub fn ends_order(&self) -> bool {
        matches!(
            self,
            Self::Withdrawn | Self::Annulled | Self::EnforcingObjected
        )
    }
}

impl Canonical for Stated {
    fn encode(&self, encoder: &mut Encoder) {
        match self {
            Self::CalledBack { contact, confirmed } => {
                let confirmed = u8::from(*confirmed);
                encoder.u8(1).digest(contact).u8(confirmed)
            }
            Self::Notified => encoder.u8(2),
            Self::EnforcingCleared => encoder.u8(3),
            Self::EnforcingObjected => encoder.u8(4),
            Self::Validated(validation) => encoder.u8(5).list(|e| validation.encode(e)),
            Self::Annulled => encoder.u8(6),
            Self::NoticeSettled => encoder.u8(7),
            Self::Withdrawn => encoder.u8(8),
            Self::Transcribed => encoder.u8(9),
            Self::Reinstated => encoder.u8(10),
            Self::MailboxChecked => encoder.u8(11),
        };
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(match decoder.u8("statement.what")? {
            1 => Self::CalledBack {
                contact: decoder.digest("statement.contact")?,
                confirmed: match decoder.u8("statement.confirmed")? {
                    0 => false,
                    1 => true,
                    _ => return Err(DecodeError::value("statement.confirmed", "neither 0 nor 1")),
                },
            },
            2 => Self::Notified,
            3 => Self::EnforcingCleared,
            4 => Self::EnforcingObjected,
            5 => {
                let validation = decoder.bytes("statement.validation")?;
                Self::Validated(Box::new(OrderValidation::from_bytes(validation)?))
            }
            6 => Self::Annulled,
            7 => Self::NoticeSettled,
            8 => Self::Withdrawn,
            9 => Self::Transcribed,
            10 => Self::Reinstated,
            11 => Self::MailboxChecked,
            _ => return Err(DecodeError::value("statement.what", "unknown")),
        })
    }
}

nested_field!(Stated);

/// A person's signed statement about a case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaseStatement {
    /// The request, or [the whole order](crate::order_ending::OrderEnding::subject).
    pub request: RequestId,
    /// The fact that is stated.
    pub what: Stated,
    /// The immutable id of the person who makes the statement.
    pub by: Name,
    /// The time of the statement, by the person's clock.
    pub at: Timestamp,
    /// The person's key, or the identity of a passkey.
    pub key: IdentityKey,
    /// The person's signature, `Sig(person, "statement", ..)`, or a passkey's assertion.
    pub signature: DecisionSignature,
}

impl CaseStatement {
    /// Signs a statement on the person's own device.
    pub fn sign(
        request: RequestId,
        what: Stated,
        by: Name,
        at: Timestamp,
        key: &SigningKey,
    ) -> Self {
        let mut statement = Self::unsigned(request, what, by, at);
        let signature = sign(key, SignatureTag::Statement, |e| statement.signed(e));
        statement.key = IdentityKey::of(key);
        statement.signature = DecisionSignature::Key(signature);
        statement
    }

    /// Creates a statement that has no key or signature yet.
    pub fn unsigned(request: RequestId, what: Stated, by: Name, at: Timestamp) -> Self {
        Self {
            request,
            what,
            by,
            at,
            key: IdentityKey([0; 32]),
            signature: DecisionSignature::MISSING,
        }
    }

    /// Computes the challenge that a passkey must sign to make this statement. It does not cover
    /// `key` and `signature`.
    pub fn challenge(&self) -> Digest {
        passkey::challenge(SignatureTag::Statement, |e| self.signed(e))
    }

    /// Completes `unsigned` with a passkey's response to [`CaseStatement::challenge`].
    pub fn by_passkey(mut unsigned: Self, assertion: Assertion) -> Self {
        unsigned.key = assertion.credential().identity();
        unsigned.signature = DecisionSignature::Passkey(Box::new(assertion));
        unsigned
    }

    /// Returns whether a passkey signed the statement. Builds at command version 9 cannot read such
    /// statements.
    pub fn is_by_passkey(&self) -> bool {
        self.signature.is_by_passkey()
    }

    /// Returns whether this statement is a repetition of `other`. A passkey's signature is ignored,
    /// because it can be rewritten into a second valid form without the key. An attacker could
    /// otherwise replay a person's earlier statement as their latest.
    pub fn repeats(&self, other: &Self) -> bool {
        if self.is_by_passkey() {
            self.key == other.key && self.challenge() == other.challenge()
        } else {
            self == other
        }
    }

    /// Verifies the signature by the key that the statement names.
    ///
    /// # Errors
    /// [`SignatureError`] when the key did not sign it.
    pub fn verify(&self) -> Result<(), SignatureError> {
        self.signature
            .verify(&self.key, SignatureTag::Statement, |e| self.signed(e))
    }

    /// Verifies the signature for use in the log with origin line `log`. Outside development
    /// clusters, this also rejects passkeys used on pages without TLS.
    ///
    /// # Errors
    /// As [`CaseStatement::verify`].
    pub fn verify_in(&self, log: &str) -> Result<(), SignatureError> {
        self.signature
            .verify_in(log, &self.key, SignatureTag::Statement, |e| self.signed(e))
    }
}

canonical_fields!(CaseStatement as "statement": request, what, by, at | key, signature);

canonical_serde!(CaseStatement);
