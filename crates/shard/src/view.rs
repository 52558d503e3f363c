//! What queries answer in a form of the shard's own. What the API shows as it is (requests, evidence, the ends of key
//! periods) is declared once, in `bailiwick-envelope`.

use bailiwick_envelope::certificate::{CertificateBody, KeyCertificate};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::selection::Selection;
use bailiwick_types::{ClusterId, Digest, KeyId, Name, Role, SessionId, ShardId, Slot, Timestamp};

use crate::command::CertificatePlan;
use crate::keys::certificates::DRAFT_LIFETIME;

pub use bailiwick_envelope::enrolment::Enrolment as Enrolled;
pub use bailiwick_envelope::session_state::SessionState;
pub use bailiwick_types::RequestState;

/// What a shard is and holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShardInfo {
    /// The cluster.
    pub cluster: ClusterId,
    /// The shard.
    pub shard: ShardId,
    /// The log's origin.
    pub origin: String,
    /// The policy's digest and version, once set.
    pub policy: Option<(Digest, u32)>,
    /// Why and by whom the shard is frozen, if it is.
    pub frozen: Option<(String, Name)>,
    /// The last command's log time.
    pub last_stamp: Timestamp,
    /// Records stored, in all live periods.
    pub records: u64,
    /// How many of them are phone numbers.
    pub phones: u64,
    /// Sessions opened.
    pub sessions: u32,
    /// Requests logged.
    pub requests: u32,
    /// Leaves in the log.
    pub leaves: u64,
}

/// A session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionView {
    /// The session.
    pub sid: SessionId,
    /// The edge.
    pub edge: Name,
    /// Its key period.
    pub kid: KeyId,
    /// When the shard committed its header, by log time.
    pub committed_at: Timestamp,
    /// When it ends.
    pub expires_at: Timestamp,
    /// The number of the block that may come next.
    pub next_block: u16,
    /// Where it stands.
    pub state: SessionState,
    /// Members that opened their parts and did not complain.
    pub oks: Vec<(Role, Slot)>,
    /// Members that complained, contradicting ones included.
    pub complaints: Vec<(Role, Slot)>,
    /// Members that said ok and complained: both signed answers are kept.
    pub contradictions: Vec<(Role, Slot)>,
}

/// A valid certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateView {
    /// The certificate.
    pub certificate: KeyCertificate,
    /// Its leaf, opened.
    pub leaf: OpenedLeaf,
    /// The leaf's index.
    pub leaf_index: u64,
}

/// A certificate on its way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftView {
    /// The draft.
    pub draft: Digest,
    /// The plan.
    pub plan: CertificatePlan,
    /// When it was called for, by log time.
    pub called_at: Timestamp,
    /// Members that offered keys.
    pub offered: Vec<(Role, Slot)>,
    /// The body, once all have offered.
    pub body: Option<CertificateBody>,
    /// Members that signed it.
    pub signed: Vec<(Role, Slot)>,
}

impl DraftView {
    /// Whether nobody waits for it any more at `now`: the next call for keys removes it.
    pub fn is_forgotten(&self, now: Timestamp) -> bool {
        now.since(self.called_at) > DRAFT_LIFETIME
    }
}

/// What members have to release for a request's records to open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleaseQuorum {
    /// Key periods of the records; each takes partials of its own.
    pub periods: usize,
    /// How many members of each role, in the order of [`Role::ALL`].
    pub members: [u8; 2],
}

/// A frozen part of a selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartView {
    /// The part.
    pub selection: Selection,
    /// Its leaf in this group's log.
    pub leaf_index: u64,
    /// The key periods of its records, ascending.
    pub kids: Vec<KeyId>,
}
