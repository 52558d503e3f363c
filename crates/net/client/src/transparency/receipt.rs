//! Receipts for disclosures (docs/auditors/audit.md). A receipt is one file that proves that a
//! request was logged, reviewed and released, in that order. It can be verified offline with a
//! trust file, and names no subject.
//!
//! ```text
//! {"format", "jurisdiction", "form", "request", "leaves": [{"index", "leaf", "proof"}, ..], "checkpoint"}
//! ```
//! Verification covers every byte. A receipt has only one valid spelling, each leaf must be under
//! the checkpoint, and each signature must come from a key in the reader's trust file. The
//! authority's form has fewer leaves, and proves those in the same way.
//!
//! The subject's form must not reveal the recipient, because trust files map a recipient's key to
//! an authority. It therefore omits the request's excerpt, which contains that key. It also omits
//! the releases, in which members sign the key's hash and against which a reader could test each
//! known recipient.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_envelope::excerpt::{RequestExcerpt, ShownRequest};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::second_look::SecondLook;
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_envelope::{Canonical, IdentityKey};
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::{
    CertificateId, Digest, Jurisdiction, RequestId, RequestState, Role, Slot, Timestamp,
};
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::auditor::{AuditError, read_log};
use crate::certificates::CertificatesError;
use crate::checkpoint::{CheckpointError, LOOK, PATIENCE, VerifiedCheckpoint};
use crate::cluster::{CallFailure, Cluster};
use crate::intake::read_request;
use crate::opened::was_answered;
use crate::trust::{JurisdictionTrust, TrustFile};

/// The format of receipts for auditors and authorities. A subject's stored receipt may have it too.
pub const FORMAT: &str = "bailiwick-receipt-1";
/// The format of receipts for subjects.
pub const SUBJECT_FORMAT: &str = "bailiwick-receipt-2";

/// The intended reader of a receipt, which determines the leaves that it contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ReceiptForm {
    /// For auditors: with the reviewers' decisions and the key certificates.
    Whole,
    /// For the authority: its order and what was released for it.
    Authority,
    /// A receipt for the subject, available once they may be told of the disclosure. It shows that
    /// records were found and delivered, and when.
    Subject,
}

/// The way in which a receipt identifies its request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum ReceiptRequest {
    /// An excerpt of the request, which includes the recipient's key.
    Excerpt(RequestExcerpt),
    /// Only the request's id.
    Id(RequestId),
}

impl ReceiptRequest {
    /// Returns the format of receipts that identify their request in this way.
    fn format(&self) -> &'static str {
        match self {
            Self::Excerpt(_) => FORMAT,
            Self::Id(_) => SUBJECT_FORMAT,
        }
    }
}

/// A parsed receipt that has not been verified yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Receipt {
    /// [`FORMAT`], or [`SUBJECT_FORMAT`] where `request` is an id.
    pub format: String,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The intended reader.
    pub form: ReceiptForm,
    /// The request.
    pub request: ReceiptRequest,
    /// The leaves about the request, in log order.
    pub leaves: Vec<ReceiptLeaf>,
    /// A checkpoint over them with the members' cosignatures, as a signed note.
    pub checkpoint: String,
}

/// A leaf with its inclusion proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReceiptLeaf {
    /// The leaf's index in the log.
    pub index: u64,
    /// The opened leaf, in hexadecimal.
    pub leaf: String,
    /// The leaf's inclusion proof under the receipt's checkpoint.
    pub proof: Vec<Digest>,
}

/// The reason that a receipt could not be made.
#[derive(Debug, thiserror::Error)]
pub enum ReceiptError {
    /// The cluster did not answer, or refused.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// The log does not verify.
    #[error(transparent)]
    Audit(#[from] AuditError),
    /// The key certificates, which say how many members had to release, do not verify.
    #[error(transparent)]
    Certificates(#[from] CertificatesError),
    /// The vault did not return a certificate that the request was approved under.
    #[error("the request was approved under certificate {0}, which the vault does not show")]
    UnknownCertificate(CertificateId),
    /// Nothing was disclosed.
    #[error("the request is {0}: there are receipts only for disclosures")]
    NotDisclosed(&'static str),
    /// The subject may not be notified yet.
    #[error("the request is {0}: the subject can have a receipt once notice is settled")]
    NoNotice(&'static str),
    /// The leaves that were read do not form a valid receipt.
    #[error(transparent)]
    Wrong(#[from] WrongReceipt),
}

/// The reason that a receipt is invalid. It was either made incorrectly or altered.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WrongReceipt {
    /// The text is not exactly in the form that this program writes.
    #[error("the text is not a receipt in the format {0}")]
    Form(&'static str),
    /// The caller's trust file does not list the jurisdiction.
    #[error("the trust file has no jurisdiction {0}")]
    NotTrusted(Jurisdiction),
    /// The checkpoint or a leaf's proof does not verify.
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
    /// The checkpoint has a signature from a key that is not in the trust file.
    #[error("the checkpoint has a signature of an unknown member")]
    Cosignature,
    /// A leaf does not decode, does not belong here, or stands out of order.
    #[error("leaf {0} does not belong in this receipt")]
    Leaf(u64),
    /// A leaf is not signed by the key that should have signed it.
    #[error("leaf {0} is not signed by the member that the trust file names")]
    Signature(u64),
    /// The receipt lacks something that its kind (for an auditor, an authority or a subject) must
    /// contain.
    #[error("missing {0}")]
    Missing(&'static str),
    /// Too few members released, or too few reviewers approved.
    #[error("{have} of {need} {role} {what}")]
    TooFew {
        /// The step that lacks a quorum, as text: approving the request or releasing shares.
        what: &'static str,
        /// The role.
        role: Role,
        /// The number of slots counted.
        have: usize,
        /// The number required.
        need: usize,
    },
}

/// A person's decision, or a member's release, in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    /// The role.
    pub role: Role,
    /// The slot.
    pub slot: Slot,
    /// The index of the audit log leaf that records this decision or release.
    pub leaf_index: u64,
    /// The log time at which this decision or release was logged.
    pub logged_at: Timestamp,
}

/// The facts that a verified receipt proves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proven {
    /// The request.
    pub id: RequestId,
    /// The fields of the request that the receipt shows, none of which names a subject. `None` in a
    /// subject's receipt.
    pub request: Option<ShownRequest>,
    /// The digest of the request's fields that the receipt hides, which include the scope. `None`
    /// in a subject's receipt.
    pub scope: Option<Digest>,
    /// The log time at which the request was received.
    pub received_at: Timestamp,
    /// The order's ticket, where the receipt has it.
    pub order: Option<OrderTicket>,
    /// The released records' count and Merkle root.
    pub selection: Selection,
    /// The approvals that came before the first release.
    pub approvals: Vec<Step>,
    /// The certificates whose keys the records are sealed to.
    pub certificates: BTreeSet<CertificateId>,
    /// The releases; not in a subject's receipt.
    pub releases: Vec<Step>,
    /// The time at which the recipient acknowledged delivery, and the number of records. Only in a
    /// subject's receipt.
    pub delivered: Option<(Timestamp, u32)>,
    /// The checkpoint that covers all of the receipt's leaves.
    pub checkpoint: VerifiedCheckpoint,
}

/// Makes a receipt of a disclosure from its jurisdiction's log.
///
/// # Errors
/// [`ReceiptError`].
pub fn make_receipt<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    (jurisdiction, id): (Jurisdiction, RequestId),
    form: ReceiptForm,
) -> BoxFuture<'a, Result<Receipt, ReceiptError>> {
    Box::pin(async move {
        let view = read_request(cluster, jurisdiction, id).await?;
        let state = view.state.as_str();
        let disclosed = match view.state {
            RequestState::Disclosed | RequestState::Delivered | RequestState::Closed => true,
            // A request that was annulled after disclosure still gets a receipt. The log shows
            // whether enough members had released.
            RequestState::Recalled => !view.releases.is_empty(),
            _ => false,
        };
        if !disclosed {
            return Err(ReceiptError::NotDisclosed(state));
        }

        let mut log = read_log(cluster, trust, jurisdiction, 0).await?;
        let known = trust.trusted(jurisdiction, WrongReceipt::NotTrusted)?;

        // The vaults accept a statement a moment before the approvers have cosigned it.
        let until = Instant::now() + PATIENCE;
        while form == ReceiptForm::Subject
            && has_notice(&view)
            && !log
                .leaves
                .iter()
                .any(|(_, leaf)| settles_notice(id, leaf, known))
            && Instant::now() < until
        {
            sleep(LOOK).await;
            log = read_log(cluster, trust, jurisdiction, 0).await?;
        }

        let leaves: Vec<&OpenedLeaf> = log.leaves.iter().map(|(_, leaf)| leaf).collect();

        // Check here that a recalled request was really answered, because a subject's receipt
        // contains no releases that would prove it.
        if view.state == RequestState::Recalled
            && !was_answered(cluster, trust, jurisdiction, id, &leaves).await?
        {
            return Err(ReceiptError::NotDisclosed(state));
        }
        if form == ReceiptForm::Subject
            && (is_secret(&view) || !leaves.iter().any(|leaf| settles_notice(id, leaf, known)))
        {
            return Err(ReceiptError::NoNotice(state));
        }

        let request = match form {
            ReceiptForm::Subject => ReceiptRequest::Id(id),
            _ => ReceiptRequest::Excerpt(RequestExcerpt::of(&view.request)),
        };

        let receipt = Receipt {
            format: request.format().to_owned(),
            jurisdiction,
            form,
            request,
            leaves: select_leaves(id, form, &leaves),
            checkpoint: log
                .checkpoint
                .bare_note(known)
                .map_err(WrongReceipt::from)?,
        };
        receipt.verify(trust)?;

        Ok(receipt)
    })
}

/// Returns whether the vault says that a request is secret. An extension can follow the statement
/// that its notice is settled.
pub(crate) fn is_secret(view: &RequestView) -> bool {
    view.awaited
        .iter()
        .any(|awaited| matches!(awaited, Awaited::Secrecy(_)))
}

/// Returns whether the vault says that notice to the request's subjects is settled.
fn has_notice(view: &RequestView) -> bool {
    let mut statements = view.case.iter().flat_map(|case| &case.statements);
    view.state == RequestState::Closed || statements.any(|said| said.what == Stated::NoticeSettled)
}

/// Returns whether `leaf` states that the users of request `id` have been notified, or may be. If
/// the reader's trust file lists caseworkers, it must allow the signer to state that.
pub(crate) fn settles_notice(id: RequestId, leaf: &OpenedLeaf, known: &JurisdictionTrust) -> bool {
    let LeafContent::Statement(said) = &leaf.content else {
        return false;
    };
    let is_allowed = known.caseworkers.is_empty()
        || known.caseworkers.iter().any(|signer| {
            (&signer.person, signer.key) == (&said.by, said.key) && signer.may_state(&said.what)
        });
    said.request == id && said.what == Stated::NoticeSettled && is_allowed
}

/// Selects the leaves about a request that belong in a receipt of this form, each with its proof.
fn select_leaves(id: RequestId, form: ReceiptForm, log: &[&OpenedLeaf]) -> Vec<ReceiptLeaf> {
    let of_request = || log.iter().filter(|leaf| leaf.content.request() == Some(id));
    let certificates: BTreeSet<CertificateId> = of_request()
        .filter_map(|leaf| match &leaf.content {
            LeafContent::Decision(approval) => Some(&approval.statement.rosters),
            _ => None,
        })
        .flatten()
        .map(|roster| roster.certificate)
        .collect();

    // A decision that was taken back does not count. Neither does any release before that point, so
    // members log their releases again.
    let taken_back: Vec<(u64, &SecondLook)> = (0..)
        .zip(log)
        .filter_map(|(index, leaf)| match &leaf.content {
            LeafContent::SecondLook(look) if look.takes_back() => Some((index, &**look)),
            _ => None,
        })
        .filter(|(_, look)| look.statement.request == id)
        .collect();
    let released_from = taken_back.last().map_or(0, |(index, _)| *index);

    let stands = |index: u64, approval: &Approval| {
        !taken_back
            .iter()
            .filter(|(at, _)| *at > index)
            .any(|(_, look)| look.is_about(approval))
    };
    let has = |index: u64, leaf: &OpenedLeaf| match &leaf.content {
        LeafContent::Certificate { certificate } => {
            form == ReceiptForm::Whole && certificates.contains(certificate)
        }
        LeafContent::Decision(approval) => {
            let approves = approval.statement.decision == Decision::Approve;
            let is_of_request = approves && approval.statement.request == id;
            form == ReceiptForm::Whole && is_of_request && stands(index, approval)
        }
        LeafContent::Order(order) => form != ReceiptForm::Subject && order.request == id,
        LeafContent::Request { request } => *request == id,
        LeafContent::Selection(selection) => selection.request == id,
        LeafContent::Release(intent) => {
            form != ReceiptForm::Subject && intent.request == id && index >= released_from
        }
        LeafContent::Delivery { request, .. } => form == ReceiptForm::Subject && *request == id,
        _ => false,
    };

    proven_leaves(log, has)
}

/// Returns the leaves of a complete log for which `has` is true, each with its inclusion proof.
pub(crate) fn proven_leaves(
    log: &[&OpenedLeaf],
    has: impl Fn(u64, &OpenedLeaf) -> bool,
) -> Vec<ReceiptLeaf> {
    let tree: MerkleTree = log.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
    let proven = |(index, leaf): (u64, &&OpenedLeaf)| ReceiptLeaf {
        index,
        leaf: hex::encode(leaf.to_bytes()),
        // The index is always within the tree.
        proof: tree
            .prove(index)
            .unwrap_or_default()
            .into_iter()
            .map(Digest)
            .collect(),
    };

    (0..)
        .zip(log)
        .filter(|(index, leaf)| has(*index, leaf))
        .map(proven)
        .collect()
}

/// Verifies a file's checkpoint, which must have only the cosignatures of trusted members.
pub(crate) fn verify_file_checkpoint(
    note: &str,
    trust: &JurisdictionTrust,
) -> Result<VerifiedCheckpoint, WrongReceipt> {
    let checkpoint = VerifiedCheckpoint::verify_past(note, trust)?;
    if checkpoint.bare_note(trust)? == note {
        Ok(checkpoint)
    } else {
        Err(WrongReceipt::Cosignature)
    }
}

impl ReceiptLeaf {
    /// Decodes the leaf and verifies its proof under `checkpoint`.
    ///
    /// # Errors
    /// Returns [`WrongReceipt`] if the leaf is malformed or is not at its index.
    pub(crate) fn open(&self, checkpoint: &VerifiedCheckpoint) -> Result<OpenedLeaf, WrongReceipt> {
        let wrong = WrongReceipt::Leaf(self.index);
        let bytes = hex::decode(&self.leaf).map_err(|_| wrong.clone())?;
        let leaf = OpenedLeaf::from_bytes(&bytes).map_err(|_| wrong.clone())?;
        // Reject upper-case digits, which would give the receipt a second spelling.
        if hex::encode(&bytes) != self.leaf {
            return Err(wrong);
        }
        checkpoint.includes(&leaf, self.index, &self.proof)?;
        Ok(leaf)
    }
}

impl Receipt {
    /// Serialises the receipt as the text of its file.
    pub fn to_text(&self) -> String {
        let mut text = serde_json::to_string(self).expect("texts and numbers are JSON");
        text.push('\n');
        text
    }

    /// Parses the text of a receipt file.
    ///
    /// # Errors
    /// Returns [`WrongReceipt::Form`] unless the text is exactly as [`Receipt::to_text`] writes it.
    pub fn parse(text: &str) -> Result<Self, WrongReceipt> {
        let wrong = WrongReceipt::Form(FORMAT);
        let receipt: Self = serde_json::from_str(text).map_err(|_| wrong.clone())?;
        if receipt.format == receipt.request.format() && receipt.to_text() == text {
            Ok(receipt)
        } else {
            Err(wrong)
        }
    }

    /// Verifies the whole receipt against the caller's trust file.
    ///
    /// # Errors
    /// Returns [`WrongReceipt`] for the first check that fails.
    pub fn verify(&self, trust: &TrustFile) -> Result<Proven, WrongReceipt> {
        let known = trust.trusted(self.jurisdiction, WrongReceipt::NotTrusted)?;
        let checkpoint = verify_file_checkpoint(&self.checkpoint, known)?;
        let missing = WrongReceipt::Missing("request");
        let (id, shown) = match &self.request {
            ReceiptRequest::Excerpt(excerpt) => {
                let shown = excerpt.show().ok_or(missing)?;
                (shown.id, Some((shown, excerpt.scope)))
            }
            ReceiptRequest::Id(id) if self.form == ReceiptForm::Subject => (*id, None),
            ReceiptRequest::Id(_) => return Err(missing),
        };

        let mut found = ReceiptFacts::new(self.form, id, shown.is_some());
        for proven in &self.leaves {
            found.take(proven.index, proven.open(&checkpoint)?, known)?;
        }

        found.proven(shown, checkpoint, known)
    }
}

/// The facts collected from a receipt's leaves so far.
struct ReceiptFacts {
    form: ReceiptForm,
    id: RequestId,
    /// Whether the receipt has the releases, which can reveal the recipient. If not, it has the
    /// delivery instead.
    has_releases: bool,
    last: Option<u64>,
    received_at: Option<Timestamp>,
    order: Option<OrderTicket>,
    selection: Option<Selection>,
    approvals: Vec<Step>,
    persons: BTreeSet<bailiwick_types::Name>,
    rosters: BTreeSet<CertificateId>,
    certificates: BTreeSet<CertificateId>,
    releases: Vec<Step>,
    /// The keys of the members that released.
    members: BTreeSet<IdentityKey>,
    delivered: Option<(Timestamp, u32)>,
}

impl ReceiptFacts {
    fn new(form: ReceiptForm, id: RequestId, has_releases: bool) -> Self {
        Self {
            form,
            id,
            has_releases,
            last: None,
            received_at: None,
            order: None,
            selection: None,
            approvals: Vec::new(),
            persons: BTreeSet::new(),
            rosters: BTreeSet::new(),
            certificates: BTreeSet::new(),
            releases: Vec::new(),
            members: BTreeSet::new(),
            delivered: None,
        }
    }

    /// Processes the next leaf, and checks that the leaves come in a valid order.
    fn take(
        &mut self,
        index: u64,
        leaf: OpenedLeaf,
        trust: &JurisdictionTrust,
    ) -> Result<(), WrongReceipt> {
        let wrong = Err(WrongReceipt::Leaf(index));
        if self.last.is_some_and(|last| last >= index) {
            return wrong;
        }

        self.last = Some(index);
        let at = leaf.logged_at;
        let is_whole = self.form == ReceiptForm::Whole;
        let is_received = self.received_at.is_some();
        match leaf.content {
            LeafContent::Certificate { certificate } if is_whole => {
                self.certificates.insert(certificate);
            }
            LeafContent::Request { request } if request == self.id && !is_received => {
                self.received_at = Some(at);
            }
            LeafContent::Order(order)
                if order.request == self.id
                    && is_received
                    && self.order.is_none()
                    && self.form != ReceiptForm::Subject =>
            {
                order
                    .ticket
                    .verify()
                    .map(drop)
                    .map_err(|_| WrongReceipt::Signature(index))?;
                self.order = Some(order.ticket);
            }
            LeafContent::Selection(selection)
                if selection.request == self.id && is_received && self.selection.is_none() =>
            {
                self.selection = Some(selection);
            }
            LeafContent::Decision(approval) if is_whole => {
                self.add_approval(index, at, &approval, trust)?;
            }
            LeafContent::Release(intent) if self.has_releases => {
                self.add_release(index, at, &intent, trust)?;
            }
            LeafContent::Delivery { request, count }
                if request == self.id
                    && !self.has_releases
                    && self.selection.is_some()
                    && self.delivered.is_none() =>
            {
                self.delivered = Some((at, count));
            }
            _ => return wrong,
        }

        Ok(())
    }

    fn add_approval(
        &mut self,
        leaf_index: u64,
        logged_at: Timestamp,
        approval: &Approval,
        trust: &JurisdictionTrust,
    ) -> Result<(), WrongReceipt> {
        let statement = &approval.statement;
        let selection = self.selection.as_ref().map(Selection::id);
        let same = statement.request == self.id && Some(statement.selection) == selection;
        if !same || statement.decision != Decision::Approve {
            return Err(WrongReceipt::Leaf(leaf_index));
        }

        let role = statement.role;
        let slot = statement.slot;
        let person = trust.reviewer_at(role, slot, &approval.reviewer);
        let (person, counts) = person
            .filter(|_| approval.verify_in(&trust.origin).is_ok())
            .ok_or(WrongReceipt::Signature(leaf_index))?;
        if !self.persons.insert(person.clone()) {
            return Err(WrongReceipt::Leaf(leaf_index));
        }

        self.rosters
            .extend(statement.rosters.iter().map(|roster| roster.certificate));

        // Reviewers may approve later too, but only approvals logged before the first release
        // authorised the disclosure.
        if self.releases.is_empty() && counts {
            self.approvals.push(Step {
                role,
                slot,
                leaf_index,
                logged_at,
            });
        }

        Ok(())
    }

    fn add_release(
        &mut self,
        leaf_index: u64,
        logged_at: Timestamp,
        intent: &ReleaseIntent,
        trust: &JurisdictionTrust,
    ) -> Result<(), WrongReceipt> {
        let role = intent.role;
        let slot = intent.slot;
        let selected = self.selection.as_ref().is_some_and(|selection| {
            intent.selection == selection.id() && intent.count == selection.count
        });
        if intent.request != self.id || !selected {
            return Err(WrongReceipt::Leaf(leaf_index));
        }

        let (signer, counts) = trust
            .identities(role, slot)
            .find(|(identity, _)| intent.verify(identity).is_ok())
            .ok_or(WrongReceipt::Signature(leaf_index))?;

        // A slot's successor may have released too, so check for repeats by key rather than by
        // slot.
        if !self.members.insert(*signer) {
            return Err(WrongReceipt::Leaf(leaf_index));
        }

        if counts {
            self.releases.push(Step {
                role,
                slot,
                leaf_index,
                logged_at,
            });
        }

        Ok(())
    }

    fn proven(
        self,
        shown: Option<(ShownRequest, Digest)>,
        checkpoint: VerifiedCheckpoint,
        trust: &JurisdictionTrust,
    ) -> Result<Proven, WrongReceipt> {
        let quorum = |what, steps: &[Step]| {
            for role in Role::ALL {
                // Two people who decide for the same slot count as one vote.
                let have = steps
                    .iter()
                    .filter(|step| step.role == role)
                    .map(|step| step.slot)
                    .collect::<BTreeSet<_>>()
                    .len();

                let need = usize::from(trust.roster.committee(role).needed);
                if have < need {
                    return Err(WrongReceipt::TooFew {
                        what,
                        role,
                        have,
                        need,
                    });
                }
            }

            Ok(())
        };

        if self.has_releases {
            quorum("members have released", &self.releases)?;
        }

        if self.form == ReceiptForm::Whole {
            quorum(
                "slots had approved before the first release",
                &self.approvals,
            )?;
            if self.certificates != self.rosters {
                return Err(WrongReceipt::Missing("certificate of the keys"));
            }
        }

        Ok(Proven {
            id: self.id,
            request: shown.map(|(request, _)| request),
            scope: shown.map(|(_, scope)| scope),
            received_at: self.received_at.ok_or(WrongReceipt::Missing("request"))?,
            order: self.order,
            selection: self.selection.ok_or(WrongReceipt::Missing("selection"))?,
            approvals: self.approvals,
            certificates: self.certificates,
            releases: self.releases,
            delivered: self.delivered,
            checkpoint,
        })
    }
}
