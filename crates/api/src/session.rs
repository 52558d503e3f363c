//! Sessions, blocks and key certificates: what edges and members send, and what they read.

use bailiwick_envelope::acknowledgement::SessionAcknowledgement;
use bailiwick_envelope::certificate::{CertificateBody, KeyCertificate, MemberSignature, Period};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_types::{
    CertificateId, CommandKey, Digest, Role, SessionId, ShardId, Slot, Timestamp,
};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

pub use bailiwick_envelope::offer::{CommitteePlan, PlannedMember};
pub use bailiwick_envelope::session_state::SessionState;

/// `Operation::OpenSession`; answers [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OpenSession {
    /// The shard.
    pub shard: ShardId,
    /// The header.
    pub header: SessionHeader,
}

/// `Operation::SessionStatus`: waits up to `wait_ms` for the session to leave `Pending`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ReadSession {
    /// The shard.
    pub shard: ShardId,
    /// The session.
    pub sid: SessionId,
    /// How long to wait, at most 30,000 ms.
    pub wait_ms: u32,
}

/// `Operation::AppendBlock`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendBlock {
    /// The shard.
    pub shard: ShardId,
    /// The block's wire form.
    pub block: Bytes,
}

/// `Operation::AppendRecords`: a block with what tells whether an id that is known stands for the same record; answers
/// [`RecordsStored`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AppendRecords {
    /// The shard.
    pub shard: ShardId,
    /// The block's wire form.
    pub block: Bytes,
    /// Four bytes for each record, in order: the keyed tag of its content; zeros where the edge has none.
    pub contents: Bytes,
}

/// `Operation::AppendSearchable`: as [`AppendRecords`], of records with search tokens; answers [`RecordsStored`]. Vaults take
/// it once all of them can.
pub type AppendSearchable = AppendRecords;

/// `Operation::SearchSupport`: whether an edge may seal with search tokens; answers [`SearchSupport`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadSearchSupport {
    /// The shard.
    pub shard: ShardId,
}

/// Whether records with search tokens are taken, and can be found by them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchSupport {
    /// Once it is so, it stays so.
    pub is_supported: bool,
}

/// `Operation::ReadRetention`: how long a jurisdiction keeps records; answers its `RetentionTerms`, or none if its policy
/// states no retention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadRetention {
    /// The home shard.
    pub shard: ShardId,
}

/// The answer to [`AppendRecords`]: the block is on disk on a quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordsStored {
    /// Indices, ascending, of records that were stored before; they were dropped.
    pub duplicates: Vec<u16>,
    /// Indices, ascending, of records whose id another record has; they were dropped.
    pub conflicts: Vec<u16>,
}

/// The answer to an appended block: it is on disk on a quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockStored {
    /// Indices, ascending, of records whose id was stored before; they were dropped.
    pub duplicates: Vec<u16>,
}

/// `Operation::ConfirmSession`: an edge compares what a leader has acknowledged; answers [`HeldSession`].
/// Any node of the group answers, from what it has applied itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfirmSession {
    /// The shard.
    pub shard: ShardId,
    /// The session.
    pub sid: SessionId,
    /// A block of it, by its number, if one is asked for.
    pub block: Option<u16>,
}

/// What a node holds of what it was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeldSession {
    /// Nothing, though it hears from a leader.
    Nothing,
    /// The session, of which enough members have opened their parts.
    Open,
    /// The block, whose manifest has this hash; manifests are chained, so that all before it are there.
    Block(Digest),
}

/// `Operation::AcknowledgeSession`; answers [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AcknowledgeSession {
    /// The shard.
    pub shard: ShardId,
    /// The member's answer.
    pub acknowledgement: SessionAcknowledgement,
}

/// `Operation::CallForKeys`; answers [`CallForKeysReply`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallForKeys {
    /// Makes a retry the same command.
    pub key: CommandKey,
    /// The home shard.
    pub shard: ShardId,
    /// The workflow committee.
    pub workflow: CommitteePlan,
    /// The legal-review committee.
    pub legal_review: CommitteePlan,
    /// Begin of validity.
    pub not_before: Timestamp,
    /// End of validity.
    pub not_after: Timestamp,
    /// The periods as (not_before, not_after, erase_by).
    pub periods: Vec<(Timestamp, Timestamp, Timestamp)>,
}

impl CallForKeys {
    /// The periods as the certificate will carry them.
    pub fn certificate_periods(&self) -> Vec<Period> {
        let period = |(not_before, not_after, erase_by): &(Timestamp, Timestamp, Timestamp)| {
            let (not_before, not_after, erase_by) = (*not_before, *not_after, *erase_by);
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
    /// Names the draft in what follows.
    pub draft: Digest,
}

/// `Operation::OfferKeys`; answers [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OfferKeys {
    /// The home shard.
    pub shard: ShardId,
    /// The member's signed offer.
    pub offer: KeyOffer,
}

/// `Operation::SignCertificate`; answers [`crate::cluster::Accepted`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SignCertificate {
    /// The home shard.
    pub shard: ShardId,
    /// The certificate.
    pub certificate: CertificateId,
    /// The member's signature.
    pub signature: MemberSignature,
}

/// `Operation::ReadCertificate`: a jurisdiction's newest certificates and the drafts under way; answers
/// [`Certificates`]. Whoever seals, or seals to members, needs no older ones.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct ReadCertificates {
    /// The home shard.
    pub shard: ShardId,
}

/// The newest certificates of a jurisdiction.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Certificates {
    /// The valid ones, oldest first: as many as half a message takes, at least two.
    pub valid: Vec<LoggedCertificate>,
    /// Those still collecting offers or signatures.
    pub drafts: Vec<CertificateDraft>,
    /// The latest cosigned checkpoint as a signed note, if there is one.
    pub checkpoint: Option<String>,
}

/// `Operation::ListCertificates`: every certificate that a jurisdiction ever had, page by page; answers
/// [`CertificateList`]. Old records open under old ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListCertificates {
    /// The home shard.
    pub shard: ShardId,
    /// From [`CertificateList::last`]; 0 for the first page.
    pub after: u32,
}

/// A page of certificates.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CertificateList {
    /// Oldest first, as many as half a message takes.
    pub valid: Vec<LoggedCertificate>,
    /// The latest cosigned checkpoint as a signed note, if there is one.
    pub checkpoint: Option<String>,
    /// The number of the page's last certificate; on an empty page the one that was asked for.
    pub last: u32,
    /// Whether there are more.
    pub more: bool,
}

/// A certificate with the proof that the log holds it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LoggedCertificate {
    /// The certificate.
    pub certificate: KeyCertificate,
    /// Its leaf, opened.
    pub leaf: bailiwick_envelope::leaf::OpenedLeaf,
    /// The leaf's index in the log.
    pub leaf_index: u64,
    /// Inclusion proof of the leaf under the reply's checkpoint; empty without one.
    pub proof: Vec<Digest>,
}

/// A certificate on its way.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CertificateDraft {
    /// The draft.
    pub draft: Digest,
    /// The plan, as it was called.
    pub call: CallForKeys,
    /// Members that offered keys.
    pub offered: Vec<(Role, Slot)>,
    /// The body, once all members have offered; absent too where an answer has no room for it.
    pub body: Option<CertificateBody>,
    /// Members that signed it.
    pub signed: Vec<(Role, Slot)>,
}
