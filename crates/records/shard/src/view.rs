//! The result types of queries that are specific to the shard. Types that the API exposes
//! unchanged, such as requests, evidence and the erasure of key periods, are declared in
//! `bailiwick-envelope`.

use bailiwick_envelope::certificate::{CertificateBody, KeyCertificate};
use bailiwick_envelope::leaf::OpenedLeaf;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_types::{ClusterId, Digest, KeyId, Name, Role, SessionId, ShardId, Slot, Timestamp};

use crate::payloads::CertificatePlan;

/// A draft that did not become a certificate is forgotten after this long.
pub(crate) const DRAFT_LIFETIME: std::time::Duration = std::time::Duration::from_hours(7 * 24);

/// A shard's identity, settings and counters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShardInfo {
    /// The id of the cluster.
    pub cluster: ClusterId,
    /// The id of the shard.
    pub shard: ShardId,
    /// The origin (the name) of the shard's audit log.
    pub origin: String,
    /// The digest and version of the policy in force, once one is set.
    pub policy: Option<(Digest, u32)>,
    /// The reason for the freeze and the person who ordered it, if the shard is frozen.
    pub frozen: Option<(String, Name)>,
    /// The last command's log time.
    pub last_stamp: Timestamp,
    /// The number of stored records, over all live key periods.
    pub records: u64,
    /// The number of stored records that are phone numbers.
    pub phones: u64,
    /// The number of sessions opened so far.
    pub sessions: u32,
    /// The number of requests logged so far.
    pub requests: u32,
    /// The number of leaves in the audit log.
    pub leaves: u64,
}

/// The status of an edge's session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionView {
    /// The session's id.
    pub sid: SessionId,
    /// The edge that opened the session.
    pub edge: Name,
    /// The session's key period.
    pub kid: KeyId,
    /// The log time at which the shard stored the session's header.
    pub committed_at: Timestamp,
    /// The time at which the session expires.
    pub expires_at: Timestamp,
    /// The number that the session's next block must have.
    pub next_block: u16,
    /// The session's state, which follows from the approvers' answers and its age.
    pub state: SessionState,
    /// The approvers that decrypted their parts of the session's keys and did not complain.
    pub oks: Vec<(Role, Slot)>,
    /// The approvers that complained about their parts of the session's keys, including those that
    /// also accepted them.
    pub complaints: Vec<(Role, Slot)>,
    /// The approvers that both accepted their parts of the session's keys and complained about
    /// them. The shard keeps both signed answers.
    pub contradictions: Vec<(Role, Slot)>,
}

/// A valid key certificate with its leaf in the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateView {
    /// The certificate with all its signatures.
    pub certificate: KeyCertificate,
    /// The leaf that logs the certificate, with its content.
    pub leaf: OpenedLeaf,
    /// The index of that leaf in the audit log.
    pub leaf_index: u64,
}

/// A draft of a key certificate, which still waits for the approvers' keys or signatures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftView {
    /// The draft's id.
    pub draft: Digest,
    /// The operator's plan for the certificate.
    pub plan: CertificatePlan,
    /// The log time at which the operator called for keys.
    pub called_at: Timestamp,
    /// The approvers that have offered their keys.
    pub offered: Vec<(Role, Slot)>,
    /// The certificate's body, once all approvers have offered their keys.
    pub body: Option<CertificateBody>,
    /// The approvers that have signed the body.
    pub signed: Vec<(Role, Slot)>,
}

impl DraftView {
    /// Returns whether the draft has expired at `now`. The next call for keys removes an expired
    /// draft.
    pub fn is_forgotten(&self, now: Timestamp) -> bool {
        now.since(self.called_at) > DRAFT_LIFETIME
    }
}

/// The releases that are needed before a request's records can be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleaseQuorum {
    /// The number of key periods that the records belong to. Each period needs its own partials.
    pub periods: usize,
    /// The number of approvers that must release in each committee, in the order of [`Role::ALL`].
    pub members: [u8; 2],
}

/// A partition's fixed part of a request's selection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartView {
    /// The summary of the records that the partition selected.
    pub selection: Selection,
    /// The index of the part's leaf in this partition's log.
    pub leaf_index: u64,
    /// The key periods of the selected records, in ascending order.
    pub kids: Vec<KeyId>,
}
