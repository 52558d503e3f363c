//! What a log says of one request, opened for everybody when its gag is over (docs/transparency.md). Of one that was not
//! answered it tells who asked and how it ended: what was found of its subject, the authority was not to learn. Of no request it
//! tells what depends on others about the same person, which may still be secret.
//!
//! ```text
//! {"format", "jurisdiction", "request", "leaves": [{"index", "leaf", "proof"}, ..], "checkpoint"}
//! ```
//! Each leaf has its salts: whoever has the published log finds the same two commitments at its index. The file
//! proves what was logged, not that its maker left nothing out.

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
use crate::receipt::{
    ReceiptError, ReceiptLeaf, WrongReceipt, believed, proven_leaves, settles_notice,
};
use crate::trust::TrustFile;

/// The form that this program writes and reads.
pub const FORMAT: &str = "bailiwick-opened-1";

/// A request's leaves as they were read. Nothing of them is verified yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenedRequest {
    /// [`FORMAT`].
    pub format: String,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The request.
    pub request: RequestId,
    /// What the log says of it, in order.
    pub leaves: Vec<ReceiptLeaf>,
    /// A checkpoint over them with the members' cosignatures, as a signed note.
    pub checkpoint: String,
}

/// Opens what a jurisdiction's log says of a request: if it was answered, everything that rests on nothing else.
///
/// # Errors
/// [`ReceiptError`]; [`WrongReceipt::Missing`] while nobody has stated that notice is settled.
pub fn open_request<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    which: (Jurisdiction, RequestId),
) -> BoxFuture<'a, Result<OpenedRequest, ReceiptError>> {
    Box::pin(async move {
        let until = Instant::now() + PATIENCE;
        loop {
            let opened = read(cluster, trust, which).await?;
            match opened.verify(trust) {
                Ok(_) => return Ok(opened),
                Err(WrongReceipt::Missing(_)) if Instant::now() < until => sleep(LOOK).await,
                Err(error) => return Err(error.into()),
            }
        }
    })
}

async fn read(
    cluster: &Cluster,
    trust: &TrustFile,
    (jurisdiction, request): (Jurisdiction, RequestId),
) -> Result<OpenedRequest, ReceiptError> {
    let log = read_log(cluster, trust, jurisdiction, 0).await?;
    let known = trust.trusted(jurisdiction, WrongReceipt::NotTrusted)?;
    let leaves: Vec<&OpenedLeaf> = log.leaves.iter().map(|(_, leaf)| leaf).collect();
    let is_answered = was_answered(cluster, trust, (jurisdiction, request), &leaves).await?;
    let approvals = approvals(request, &leaves);
    let is_public = |content: &LeafContent| {
        !rests_on_others(content, &approvals) && (is_answered || tells_of_order(content))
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

/// Whether a recipient could open what a request asks for: it says so, or enough members of each role released. How many are
/// enough is said by the certificates that its records are sealed under; the own trust file has only the least that it accepts.
/// Once somebody has taken a decision back, members release anew.
///
/// # Errors
/// [`ReceiptError`] when nobody shows these certificates: a request that only some have released must not be taken for one
/// that was answered.
pub(crate) async fn was_answered(
    cluster: &Cluster,
    trust: &TrustFile,
    (jurisdiction, request): (Jurisdiction, RequestId),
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
    let released = released(&about);
    let of_role = |role: Role| released.iter().filter(|(by, _)| *by == role).count();
    if Role::ALL.into_iter().any(|role| of_role(role) == 0) {
        return Ok(false);
    }
    let certificates = read_certificates(cluster, trust, jurisdiction, crate::now()).await?;
    let involved = involved(&about);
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

/// Who has released a request since a decision about it was taken back last.
fn released(about: &[&LeafContent]) -> BTreeSet<(Role, Slot)> {
    let since = about
        .iter()
        .rposition(|content| matches!(content, LeafContent::SecondLook(look) if look.takes_back()))
        .unwrap_or(0);
    about[since..]
        .iter()
        .filter_map(|content| match content {
            LeafContent::Release(intent) => Some((intent.role, intent.slot)),
            _ => None,
        })
        .collect()
}

/// The certificates that a request's approvals name.
fn involved(about: &[&LeafContent]) -> InvolvedCertificates {
    let mut involved = InvolvedCertificates::default();
    for content in about {
        if let LeafContent::Decision(approval) = content {
            involved.take(&approval.statement);
        }
    }
    involved
}

/// The challenges of a request's approvals, by which second looks name them.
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

/// Whether a leaf may depend on other requests. A member's findings say how many there were about the same person (R20): whoever
/// has the order and the policies can try them with one and without against their digest. Its refusal may name the same rule, and
/// a person who refuses a duplicate knows of another request.
///
/// Objections are left out whatever their code, with what follows from them: the panel's decisions, and second looks at them. If
/// only those about duplicates were missing, the gap would give the code away.
fn rests_on_others(content: &LeafContent, approvals: &[Digest]) -> bool {
    match content {
        LeafContent::Assessment(_) | LeafContent::MemberRefusal(_) | LeafContent::Panel(_) => true,
        LeafContent::Decision(approval) => approval.statement.decision != Decision::Approve,
        LeafContent::SecondLook(look) => !approvals.contains(&look.statement.decision),
        LeafContent::Refusal { code, .. } => *code == RefusalCode::Duplicate,
        _ => false,
    }
}

/// Whether a leaf says whose order a request was and how it ended, in no person's own words. The number of records that were
/// found would tell the authority what it was refused; findings and contacts could be guessed from their digests.
fn tells_of_order(content: &LeafContent) -> bool {
    match content {
        LeafContent::Request { .. } | LeafContent::Order(_) | LeafContent::Refusal { .. } => true,
        LeafContent::Statement(said) => {
            !matches!(said.what, Stated::CalledBack { .. } | Stated::Transcribed)
        }
        _ => false,
    }
}

impl OpenedRequest {
    /// The file.
    pub fn to_text(&self) -> String {
        let mut text = serde_json::to_string(self).expect("texts and numbers are JSON");
        text.push('\n');
        text
    }

    /// Reads a file.
    ///
    /// # Errors
    /// [`WrongReceipt::Form`] for any other spelling than [`OpenedRequest::to_text`] has.
    pub fn parse(text: &str) -> Result<Self, WrongReceipt> {
        let wrong = WrongReceipt::Form(FORMAT);
        let opened: Self = serde_json::from_str(text).map_err(|_| wrong.clone())?;
        match opened.format == FORMAT && opened.to_text() == text {
            true => Ok(opened),
            false => Err(wrong),
        }
    }

    /// Verifies that these are leaves of the log, about this request and no longer under its gag, by the caller's
    /// own trust file. Gives them with their indices.
    ///
    /// # Errors
    /// [`WrongReceipt`] names what is wrong first.
    pub fn verify(&self, trust: &TrustFile) -> Result<Vec<(u64, OpenedLeaf)>, WrongReceipt> {
        let known = trust.trusted(self.jurisdiction, WrongReceipt::NotTrusted)?;
        let checkpoint = believed(&self.checkpoint, known)?;
        let mut opened: Vec<(u64, OpenedLeaf)> = Vec::new();
        for proven in &self.leaves {
            let (index, leaf) = (proven.index, proven.open(&checkpoint)?);
            let follows = opened.last().is_none_or(|(last, _)| *last < index);
            if !follows || leaf.content.request() != Some(self.request) {
                return Err(WrongReceipt::Leaf(index));
            }
            opened.push((index, leaf));
        }
        let settles = |(_, leaf): &(u64, OpenedLeaf)| settles_notice(self.request, leaf);
        let settled = opened.iter().any(settles);
        match settled {
            true => Ok(opened),
            false => Err(WrongReceipt::Missing("statement that notice is settled")),
        }
    }
}
