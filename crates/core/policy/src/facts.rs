//! The input to a policy's rules. The verifier (the party that applies the rules, such as an
//! approver) has checked each fact, or a rule checks it against the verifier's own files. It never
//! relies on a vault's word.

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_types::{Digest, Name, RequestId, Role, Slot, Timestamp};

use crate::case::CaseFacts;

/// The point in a request's life at which the rules are evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    /// On receipt, when no decisions or proof of inclusion in the audit log are required yet.
    Intake,
    /// Before a release, when the approvals and the inclusion in the audit log are required.
    Release,
}

/// A reviewer's approval that counts towards a quorum. The reviewer is identified by looking up the
/// key in the trust file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecisionFact {
    /// The committee for which the reviewer decided.
    pub role: Role,
    /// The slot that the reviewer decided for.
    pub slot: Slot,
    /// The reviewer's key; its signature was verified.
    pub key: IdentityKey,
}

/// A verified inclusion of the request's leaf in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InclusionFact {
    /// The request that the leaf names.
    pub request: RequestId,
    /// The leaf's index.
    pub leaf_index: u64,
    /// The size of the cosigned checkpoint under which it was verified.
    pub size: u64,
}

/// The digests of the verifier's own copies of the policies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyPins {
    /// The digest of the forum's policy.
    pub forum: Digest,
    /// The digest of the custody jurisdiction's policy.
    pub custody: Digest,
}

/// A recipient as listed in the verifier's own trust file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecipientFact {
    /// The recipient's id.
    pub name: Name,
    /// The hash of the recipient's key, `H("recipient", key)`.
    pub key: Digest,
    /// SHA-256 of the certificate that vouches for the key.
    pub certificate: Digest,
    /// The authorities for which this recipient may receive records.
    pub authorities: Vec<Name>,
    /// Whether this recipient may also receive for every other authority that the policies admit.
    pub any_authority: bool,
    /// Whether this recipient may receive search results, which reveal who used a phone number or
    /// an IP address.
    pub searches: bool,
}

/// All inputs to the rules for one request.
#[derive(Clone, Copy, Debug)]
pub struct RequestFacts<'a> {
    /// The request.
    pub request: &'a DisclosureRequest,
    /// When the rules are evaluated.
    pub stage: Stage,
    /// The current time by the clock of the party that applies the rules, such as an approver.
    pub now: Timestamp,
    /// The number of records in the request's selection, once that is fixed.
    pub selected: Option<u32>,
    /// The largest number of subjects that any one phone number or IP address in the order matched.
    /// It is 0 if no subject was found by a search.
    pub people: u32,
    /// How many of the request's subjects only repeat another, as its UUID in a different letter
    /// case.
    pub repeated_subjects: usize,
    /// The approvals that count towards the quorums.
    pub decisions: &'a [DecisionFact],
    /// The approvers and reviewers in the verifier's own trust file.
    pub roster: &'a TrustRoster,
    /// The request's verified inclusion in the audit log, if there is one.
    pub inclusion: Option<InclusionFact>,
    /// The digests of the verifier's own copies of the forum and custody policies, if it has both.
    pub policies: Option<PolicyPins>,
    /// The recipients in the verifier's own trust file. If empty, no recipient is allowed.
    pub recipients: &'a [RecipientFact],
    /// When the request was received: the log time of its leaf. `None`: it is not logged yet.
    pub received_at: Option<Timestamp>,
    /// The order behind the request and the facts established about it. If `None`, the verifier did
    /// not receive the order, and every rule that needs it fails.
    pub case: Option<&'a CaseFacts>,
}
