//! Creates and verifies a file that publishes one request's audit log leaves once its gag has ended
//! (docs/auditors/audit.md).
//!
//! For a request that was not answered, the file shows only who asked and how the request ended,
//! because the authority must not learn what was found about the subject. The file never contains
//! leaves that depend on other requests about the same person, which may still be secret.
//!
//! ```text
//! {"format", "jurisdiction", "request", "leaves": [{"index", "leaf", "proof"}, ..], "checkpoint"}
//! ```
//!
//! Each leaf includes its salts, so any reader of the published log can find the same two
//! commitments at the leaf's index. The file proves that these leaves were logged, but not that its
//! author included all of them.

use std::collections::BTreeSet;

use bailiwick_envelope::approval::{
    ApprovalStatement, Decision, InvolvedCertificates, RefusalCode,
};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::statement::Stated;
use bailiwick_types::{Digest, Jurisdiction, RequestId, Role, Slot};
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::auditor::read_log;
use crate::certificates::{needed, read_certificates};
use crate::checkpoint::{LOOK, PATIENCE};
use crate::cluster::Cluster;
use crate::intake::find_request;
use crate::receipt::{
    ReceiptError, ReceiptLeaf, WrongReceipt, is_secret, proven_leaves, settles_notice,
    verify_file_checkpoint,
};
use crate::trust::TrustFile;

/// The name of the file format that this program writes and reads.
pub const FORMAT: &str = "bailiwick-opened-1";

/// A request's published leaves as read from a file, not yet verified.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenedRequest {
    /// The file's format, which must be [`FORMAT`].
    pub format: String,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// The leaves about the request, in log order.
    pub leaves: Vec<ReceiptLeaf>,
    /// A checkpoint that covers the leaves, as a signed note with the approvers' cosignatures.
    pub checkpoint: String,
}

/// Collects the audit log leaves about a request that may be published. For an answered request,
/// these are all leaves that do not depend on other requests.
///
/// # Errors
/// Returns [`ReceiptError`]. It contains [`WrongReceipt::Missing`] until a person has stated that
/// the subject has been notified, or may be. It is [`ReceiptError::NoNotice`] if the secrecy was
/// extended after that statement.
pub fn open_request<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    which: (Jurisdiction, RequestId),
) -> BoxFuture<'a, Result<OpenedRequest, ReceiptError>> {
    Box::pin(async move {
        let until = Instant::now() + PATIENCE;
        loop {
            let (jurisdiction, request) = which;
            let opened = read(cluster, trust, jurisdiction, request).await?;
            match opened.verify(trust) {
                Ok(_) => {
                    let view = find_request(cluster, jurisdiction, request).await?;
                    if view.as_ref().is_some_and(is_secret) {
                        return Err(ReceiptError::NoNotice("under an extended secrecy"));
                    }
                    return Ok(opened);
                }
                Err(WrongReceipt::Missing(_)) if Instant::now() < until => sleep(LOOK).await,
                Err(error) => return Err(error.into()),
            }
        }
    })
}

async fn read(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> Result<OpenedRequest, ReceiptError> {
    let log = read_log(cluster, trust, jurisdiction, 0).await?;
    let known = trust.trusted(jurisdiction, WrongReceipt::NotTrusted)?;
    let leaves: Vec<&OpenedLeaf> = log.leaves.iter().map(|(_, leaf)| leaf).collect();
    let is_answered = was_answered(cluster, trust, jurisdiction, request, &leaves).await?;
    let approvals = approvals(request, &leaves);
    let is_public = |content: &LeafContent| {
        !may_reveal_other_requests(content, &approvals) && (is_answered || tells_of_order(content))
    };
    let is_about =
        |_, leaf: &OpenedLeaf| leaf.content.request() == Some(request) && is_public(&leaf.content);

    let checkpoint = log
        .checkpoint
        .bare_note(known)
        .map_err(WrongReceipt::from)?;

    Ok(OpenedRequest {
        format: FORMAT.to_owned(),
        jurisdiction,
        request,
        leaves: proven_leaves(&leaves, is_about),
        checkpoint,
    })
}

/// Returns whether a recipient could open a request's records, either because it acknowledged
/// delivery or because a quorum of each committee released. The quorums are read from the records'
/// key certificates, because the trust file has only a minimum. If a reviewer took a decision back,
/// earlier releases do not count.
///
/// # Errors
/// Returns [`ReceiptError`] if those certificates cannot be read, so that a partly released request
/// is never mistaken for an answered one.
pub(crate) async fn was_answered(
    cluster: &Cluster,
    trust: &TrustFile,
    jurisdiction: Jurisdiction,
    request: RequestId,
    log: &[&OpenedLeaf],
) -> Result<bool, ReceiptError> {
    let known = trust.trusted(jurisdiction, WrongReceipt::NotTrusted)?;
    let about: Vec<&LeafContent> = log
        .iter()
        .map(|leaf| &leaf.content)
        .filter(|content| content.request() == Some(request))
        .collect();
    if about
        .iter()
        .any(|content| matches!(content, LeafContent::Delivery { .. }))
    {
        return Ok(true);
    }

    let released = releasing_approvers(&about);
    let of_role = |role: Role| released.iter().filter(|(by, _)| *by == role).count();
    if Role::ALL.into_iter().any(|role| of_role(role) == 0) {
        return Ok(false);
    }

    let certificates = read_certificates(cluster, trust, jurisdiction, crate::now()).await?;
    let involved = referenced_certificates(&about);
    for role in Role::ALL {
        let enough = involved
            .needed(|id| needed(&certificates, id, role))
            .map_err(ReceiptError::UnknownCertificate)?
            .unwrap_or(known.roster.committee(role).needed);
        if of_role(role) < usize::from(enough) {
            return Ok(false);
        }
    }

    Ok(true)
}

/// Returns the approvers that have released a request since the last time that a decision about it
/// was taken back.
fn releasing_approvers(about: &[&LeafContent]) -> BTreeSet<(Role, Slot)> {
    let since = about
        .iter()
        .rposition(|content| matches!(content, LeafContent::SecondLook(look) if look.takes_back()))
        .unwrap_or(0);
    about[since..]
        .iter()
        .filter_map(|content| match content {
            LeafContent::Release(intent) if intent.count > 0 => Some((intent.role, intent.slot)),
            _ => None,
        })
        .collect()
}

/// Collects the key certificates that a request's decisions refer to.
fn referenced_certificates(about: &[&LeafContent]) -> InvolvedCertificates {
    let mut involved = InvolvedCertificates::default();
    for content in about {
        if let LeafContent::Decision(approval) = content {
            involved.take(&approval.statement);
        }
    }
    involved
}

/// Returns the hashes that reviewers signed to approve a request. A second look names the decision
/// that it is about by this hash.
fn approvals(request: RequestId, log: &[&OpenedLeaf]) -> Vec<Digest> {
    log.iter()
        .filter_map(|leaf| match &leaf.content {
            LeafContent::Decision(approval) => Some(&approval.statement),
            _ => None,
        })
        .filter(|decided| decided.request == request && decided.decision == Decision::Approve)
        .map(ApprovalStatement::challenge)
        .collect()
}

/// Returns whether publishing a leaf could reveal that other requests exist. An approver's
/// assessment depends on the number of requests about the same person (policy rule R20), and a
/// reader with the order and the policies could test guesses against its digest. An approver's
/// refusal may name the same rule. A refusal as a duplicate shows that another request exists.
///
/// All reviewers' refusals are left out, whatever their reason, along with second looks at them and
/// the rights panel's decisions. If only refusals of duplicates were missing, the gap would reveal
/// the reason.
fn may_reveal_other_requests(content: &LeafContent, approvals: &[Digest]) -> bool {
    match content {
        LeafContent::Assessment(_) | LeafContent::MemberRefusal(_) | LeafContent::Panel(_) => true,
        LeafContent::Decision(approval) => approval.statement.decision != Decision::Approve,
        LeafContent::SecondLook(look) => !approvals.contains(&look.statement.decision),
        LeafContent::Refusal { code, .. } => *code == RefusalCode::Duplicate,
        _ => false,
    }
}

/// Returns whether a leaf shows only who issued a request's order or how the request ended, without
/// free text. Only such leaves may be published for a request that was not answered. The number of
/// records found would give the authority information that it was refused, and the clerk's findings
/// and call-back contacts could be guessed from their digests.
fn tells_of_order(content: &LeafContent) -> bool {
    match content {
        LeafContent::Request { .. } | LeafContent::Order(_) | LeafContent::Refusal { .. } => true,
        LeafContent::Statement(said) => match &said.what {
            Stated::CalledBack { .. } | Stated::Transcribed | Stated::MailboxChecked => false,
            // A validation on paper has no signature, and names the contact that was called.
            Stated::Validated(validation) => validation.verify().is_ok(),
            _ => true,
        },
        _ => false,
    }
}

impl OpenedRequest {
    /// Serialises the request's leaves as the text of the file.
    pub fn to_text(&self) -> String {
        let mut text = serde_json::to_string(self).expect("texts and numbers are JSON");
        text.push('\n');
        text
    }

    /// Parses the text of a file.
    ///
    /// # Errors
    /// Returns [`WrongReceipt::Form`] unless the text is exactly as [`OpenedRequest::to_text`]
    /// writes it.
    pub fn parse(text: &str) -> Result<Self, WrongReceipt> {
        let wrong = WrongReceipt::Form(FORMAT);
        let opened: Self = serde_json::from_str(text).map_err(|_| wrong.clone())?;
        if opened.format == FORMAT && opened.to_text() == text {
            Ok(opened)
        } else {
            Err(wrong)
        }
    }

    /// Verifies against the caller's trust file that the leaves are in the log, that they are about
    /// this request, and that the request no longer has to be kept secret from its subject. Returns
    /// the leaves with their indices.
    ///
    /// # Errors
    /// Returns [`WrongReceipt`] for the first check that fails.
    pub fn verify(&self, trust: &TrustFile) -> Result<Vec<(u64, OpenedLeaf)>, WrongReceipt> {
        let known = trust.trusted(self.jurisdiction, WrongReceipt::NotTrusted)?;
        let checkpoint = verify_file_checkpoint(&self.checkpoint, known)?;
        let mut opened: Vec<(u64, OpenedLeaf)> = Vec::new();
        for proven in &self.leaves {
            let index = proven.index;
            let leaf = proven.open(&checkpoint)?;
            let follows = opened.last().is_none_or(|(last, _)| *last < index);
            if !follows || leaf.content.request() != Some(self.request) {
                return Err(WrongReceipt::Leaf(index));
            }
            opened.push((index, leaf));
        }

        let settles = |(_, leaf): &(u64, OpenedLeaf)| settles_notice(self.request, leaf, known);
        let settled = opened.iter().any(settles);
        if settled {
            Ok(opened)
        } else {
            Err(WrongReceipt::Missing("statement that notice is settled"))
        }
    }
}
