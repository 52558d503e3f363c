//! Acknowledges the sessions that edges start. The same code serves the home group and the other
//! partitions.

use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::AcknowledgeSession;
use bailiwick_calls::calls;
use bailiwick_envelope::acknowledgement::Verdict;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_release_checks::JurisdictionTrust;
use bailiwick_types::ShardId;

use crate::Approver;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, tolerate_refusal};

/// Decrypts this approver's part of a session, checks every commitment, and sends the signed
/// verdict to the leader. A header that the trust file does not accept gets no answer at all, which
/// is different from a complaint.
pub(crate) async fn acknowledge_session(
    approver: &Approver,
    trust: &JurisdictionTrust,
    shard: ShardId,
    link: &Link,
    header: SessionHeader,
    certificate: &VerifiedCertificate,
) -> Result<(), FollowerError> {
    let sid = header.id();
    let Some(edge) = trust.active_edge(&header.body.edge).copied() else {
        tracing::warn!(%shard, edge = %header.body.edge, "ignoring a session of an edge that is not in the trust file, or is retired");
        return Ok(());
    };
    if !certificate.is_current() {
        tracing::warn!(%shard, %sid, "ignoring a session for a member that has left the committee");
        return Ok(());
    }

    let body = certificate.body();
    let thresholds = (body.workflow.threshold, body.legal_review.threshold);
    let header = match header.verify(&edge, thresholds.0, thresholds.1) {
        Ok(header) => header,
        Err(error) => {
            tracing::warn!(%shard, %error, "refusing a session: its header does not verify");
            return Ok(());
        }
    };

    let keys = approver.keys.lock().await;
    let answered = keys.acknowledge(&header, certificate, trust);
    drop(keys);

    let acknowledgement = match answered {
        Ok(acknowledgement) => acknowledgement,
        Err(error) => {
            tracing::warn!(%shard, %error, "cannot answer a session");
            return Ok(());
        }
    };

    match acknowledgement.verdict {
        Verdict::Ok => approver.metrics.acknowledged.inc(),
        Verdict::Complaint => {
            tracing::warn!(%shard, %sid, "this member's part of a session cannot be opened");
            approver.metrics.complaints.inc()
        }
    };

    let message = AcknowledgeSession {
        shard,
        acknowledgement,
    };
    let posted: Result<Accepted, LinkError> = link.call(calls::ACKNOWLEDGE_SESSION, &message).await;
    tolerate_refusal(shard, "an acknowledgement", posted.map(|_| ()))
}
