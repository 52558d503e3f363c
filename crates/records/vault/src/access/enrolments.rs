//! Handles the enrolment of edges, intake services, recipients and members of the rights panel in a
//! jurisdiction.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::{Accepted, Enrol, EnrolmentKind, Revoke};
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_shard::{CommandBody, Proof, query};
use bailiwick_types::{Identity, PeerRole, RejectionCode, ShardId};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless};
use crate::queries::read_inline;

impl Vault {
    pub(crate) async fn enrol(
        &self,
        call: &CallContext<'_>,
        message: Enrol,
        proof: Option<Proof>,
    ) -> Result<Accepted, Refusal> {
        let (kind, name) = match &message.who {
            Enrolment::Edge { name, .. } => (EnrolmentKind::Edge, name.clone()),
            Enrolment::Intake { name } => (EnrolmentKind::Intake, name.clone()),
            Enrolment::Recipient { name, .. } => (EnrolmentKind::Recipient, name.clone()),
            Enrolment::Panel { name, .. } | Enrolment::PanelPasskey { name, .. } => {
                (EnrolmentKind::Panel, name.clone())
            }
        };

        let body = match message.who {
            Enrolment::Edge { name, key } => CommandBody::EnrolEdge { edge: name, key },
            Enrolment::Intake { name } => CommandBody::EnrolIntake { name },
            Enrolment::Recipient {
                name,
                key,
                certificate,
            } => CommandBody::EnrolRecipient {
                name,
                key,
                certificate,
            },
            Enrolment::Panel { name, seat, key } => CommandBody::EnrolPanel { name, seat, key },
            Enrolment::PanelPasskey { name, seat, key } => {
                CommandBody::EnrolPanelPasskey { name, seat, key }
            }
        };

        self.propose(call, message.shard, body.with_proof(proof))
            .await?;
        tracing::info!(by = %call.peer, group = %message.shard, ?kind, %name, "an identity was enrolled");
        self.wait_for_partitions(message.shard).await
    }

    pub(crate) async fn revoke(
        &self,
        call: &CallContext<'_>,
        message: Revoke,
    ) -> Result<Accepted, Refusal> {
        let name = message.name.clone();
        let body = match message.kind {
            EnrolmentKind::Edge => CommandBody::RevokeEdge { edge: message.name },
            EnrolmentKind::Intake => CommandBody::RevokeIntake { name: message.name },
            EnrolmentKind::Recipient => CommandBody::RevokeRecipient { name: message.name },
            EnrolmentKind::Panel => CommandBody::RevokePanel { name: message.name },
        };
        self.propose(call, message.shard, body).await?;
        tracing::info!(by = %call.peer, group = %message.shard, kind = ?message.kind, %name, "an enrolment was revoked");
        self.wait_for_partitions(message.shard).await
    }

    /// Refuses an intake service or recipient that is not enrolled in the jurisdiction, and an
    /// approver that is not on its committees. A TLS certificate proves a caller's identity, but
    /// not in which jurisdictions it may act.
    pub(crate) async fn check_enrolled(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<(), Refusal> {
        if peer.role.committee().is_some() {
            return self.check_member(peer, shard).await;
        }
        if !matches!(peer.role, PeerRole::Intake | PeerRole::Recipient) {
            return Ok(());
        }

        let view = self.leader_view(shard).await?;
        let enrolments = read_inline(|| query::enrolments(&view))?;

        // A new partition is in the layout before its home group has told it who is enrolled.
        if shard.partition > 0 && enrolments.is_empty() {
            return Err(Refusal::Unavailable);
        }

        let enrolled = enrolments
            .iter()
            .any(|enrolled| match (peer.role, enrolled) {
                (PeerRole::Intake, Enrolment::Intake { name })
                | (PeerRole::Recipient, Enrolment::Recipient { name, .. }) => *name == peer.id,
                _ => false,
            });
        refuse_unless(enrolled, RejectionCode::NotEnrolled, || {
            format!("{} is not enrolled in {}", peer.id, shard.jurisdiction)
        })
    }
}
