//! Messages with which edges open sessions and store blocks, and with which approvers acknowledge
//! sessions and create key certificates.

use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::certificate::{CertificateBody, KeyCertificate, MemberSignature, Period};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_types::{
    CertificateId, CommandKey, Digest, Role, SessionId, ShardId, Slot, Timestamp,
};
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::offer::{CommitteePlan, PlannedMember};
pub use bailiwick_envelope::session_state::SessionState;

/// The arguments of `Procedure::OpenSession`, by which an edge starts a session. The reply is
/// [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OpenSession {
    /// The shard.
    pub shard: ShardId,
    /// The session's header, which contains each approver's encrypted part.
    pub header: SessionHeader,
}

/// The arguments of `Procedure::SessionStatus`, which returns a session's state. It waits up to
/// `wait_ms` for the session to leave `Pending`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadSession {
    /// The shard.
    pub shard: ShardId,
    /// The session.
    pub sid: SessionId,
    /// How long to wait, at most 30,000 ms.
    pub wait_ms: u32,
}

/// The arguments of `Procedure::SearchSupport`, which asks whether an edge may add search tokens to
/// its records. The reply is [`SearchSupport`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadSearchSupport {
    /// The shard.
    pub shard: ShardId,
}

/// Whether the vaults accept records with search tokens, and can find records by them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchSupport {
    /// Whether search tokens are supported. Once true, this never becomes false again.
    pub is_supported: bool,
}

/// The arguments of `Procedure::ReadRetention`, which asks how long a jurisdiction keeps records.
/// The reply is its `RetentionTerms`, or `None` if its policy sets no retention time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadRetention {
    /// The home shard.
    pub shard: ShardId,
}

/// The reply for one block. It means that the block is on disk on a majority of the group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordsStored {
    /// The ascending indices of records that were dropped because they were already stored.
    pub duplicates: Vec<u16>,
    /// The ascending indices of records that were dropped because a different record has the same
    /// id. If an index is also in `duplicates`, the record was instead dropped because it dates
    /// from before its subject's data was erased.
    pub conflicts: Vec<u16>,
}

/// The arguments of `Procedure::ConfirmSession`, by which an edge checks that another voter has the
/// session or block that a leader acknowledged. Any node of the group answers from its own replica,
/// with a [`HeldSession`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmSession {
    /// The shard.
    pub shard: ShardId,
    /// The session.
    pub sid: SessionId,
    /// The number of a block of the session to check, or `None` to check only the session.
    pub block: Option<u16>,
}

/// A node's report on whether it has a session or a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeldSession {
    /// The node does not have the session or block in question, although it is in contact with a
    /// leader.
    Nothing,
    /// The node has the session, and enough approvers have decrypted their parts of it.
    Open,
    /// The node has the block, whose manifest has this hash. Manifests are chained, so the node
    /// also has all earlier blocks of the session.
    Block(Digest),
}

/// The arguments of `Procedure::AcknowledgeSession`, by which an approver reports whether it could
/// decrypt its part of a session. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AcknowledgeSession {
    /// The shard.
    pub shard: ShardId,
    /// The member's answer.
    pub acknowledgement: SessionAcknowledgement,
}

/// The arguments of `Procedure::CallForKeys`, which drafts a key certificate and asks the approvers
/// to offer keys for it. The reply is [`CallForKeysReply`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallForKeys {
    /// The idempotency key, which lets the vault recognise a retry.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The workflow committee.
    pub workflow: CommitteePlan,
    /// The legal-review committee.
    pub legal_review: CommitteePlan,
    /// The start of the certificate's validity.
    pub not_before: Timestamp,
    /// The end of the certificate's validity.
    pub not_after: Timestamp,
    /// The key periods, each as `(not_before, not_after, erase_by)`.
    pub periods: Vec<(Timestamp, Timestamp, Timestamp)>,
}

impl CallForKeys {
    /// Returns the key periods in the form that the certificate uses.
    pub fn certificate_periods(&self) -> Vec<Period> {
        let period = |(not_before, not_after, erase_by): &(Timestamp, Timestamp, Timestamp)| {
            let not_before = *not_before;
            let not_after = *not_after;
            let erase_by = *erase_by;
            Period {
                not_before,
                not_after,
                erase_by,
            }
        };
        self.periods.iter().map(period).collect()
    }
}

/// The answer to a call for keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallForKeysReply {
    /// The id of the draft certificate, which later messages refer to.
    pub draft: Digest,
}

/// The arguments of `Procedure::OfferKeys`, by which an approver contributes its public keys to a
/// draft certificate. The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OfferKeys {
    /// The home shard.
    pub shard: ShardId,
    /// The member's signed offer.
    pub offer: KeyOffer,
}

/// The arguments of `Procedure::SignCertificate`, by which an approver signs a draft certificate.
/// The reply is [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SignCertificate {
    /// The home shard.
    pub shard: ShardId,
    /// The certificate.
    pub certificate: CertificateId,
    /// The member's signature.
    pub signature: MemberSignature,
}

/// The arguments of `Procedure::ReadCertificate`, which returns a jurisdiction's newest key
/// certificates and its drafts as [`Certificates`]. Sealing records, or encrypting to approvers,
/// never needs an older certificate. The reply has no lasting certificates.
/// `Procedure::ReadLastingCertificates` takes the same arguments, and returns only those that have
/// not ended.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadCertificates {
    /// The home shard.
    pub shard: ShardId,
}

/// The newest certificates of a jurisdiction.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Certificates {
    /// The valid key certificates, oldest first. The list has as many as fit in half of the maximum
    /// message size, and always has room for at least two.
    pub valid: Vec<LoggedCertificate>,
    /// The drafts that are still collecting offers or signatures.
    pub drafts: Vec<CertificateDraft>,
    /// The latest cosigned checkpoint as a signed note, if there is one.
    pub checkpoint: Option<String>,
}

/// The arguments of `Procedure::ListCertificates`, which pages through every key certificate that a
/// jurisdiction ever had. Opening old records needs the old certificates. The reply is
/// [`CertificateList`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListCertificates {
    /// The home shard.
    pub shard: ShardId,
    /// The cursor from [`CertificateList::last`], or 0 for the first page.
    pub after: u32,
}

/// A page of certificates.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CertificateList {
    /// The certificates, oldest first, as many as fit in half a message.
    pub valid: Vec<LoggedCertificate>,
    /// The latest cosigned checkpoint as a signed note, if there is one.
    pub checkpoint: Option<String>,
    /// The number of the page's last certificate. On an empty page, it is the `after` value of the
    /// call.
    pub last: u32,
    /// Whether there are more.
    pub more: bool,
}

/// A certificate with the proof that the log holds it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LoggedCertificate {
    /// The certificate.
    pub certificate: KeyCertificate,
    /// The log leaf that records the certificate, with its content.
    pub leaf: bailiwick_envelope::leaf::OpenedLeaf,
    /// The leaf's index in the log.
    pub leaf_index: u64,
    /// Inclusion proof of the leaf under the reply's checkpoint; empty without one.
    pub proof: Vec<Digest>,
}

/// A key certificate that is still collecting offers or signatures.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CertificateDraft {
    /// The draft's id.
    pub draft: Digest,
    /// The operator's request for new keys that created this draft certificate.
    pub call: CallForKeys,
    /// Members that offered keys.
    pub offered: Vec<(Role, Slot)>,
    /// The certificate's body, once all approvers have offered keys. It is also absent if the reply
    /// has no room for it.
    pub body: Option<CertificateBody>,
    /// The approvers that have signed the body.
    pub signed: Vec<(Role, Slot)>,
}
