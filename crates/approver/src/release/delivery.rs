//! What comes after a release's intent: the own leaf under a cosigned checkpoint, the values, and their way to the leader.
//! What forbids a release is looked for each time that its partials leave.

use std::sync::Arc;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::PutPartial;
use bailiwick_disclosure::checks::{CommitteesCheckpoint, ReleaseLogged};
use bailiwick_disclosure::{Approvable, Outbox, ReleaseEvent, ReleaseOrder};
use bailiwick_envelope::release::{ReleaseIntent, SealedPartial};
use bailiwick_service::clock;
use bailiwick_transport::Operation;
use bailiwick_types::RequestId;
use tokio::time::Instant;

use super::checks::refused;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::{FollowerError, JurisdictionFollower, in_place};
use crate::{Outgoing, register_digest};

impl JurisdictionFollower {
    /// Whether a release of this member stands among the first `size` leaves.
    fn has_leaf(&self, request: RequestId, size: u64) -> bool {
        self.log
            .follower()
            .facts()
            .request(request)
            .is_some_and(|history| {
                history
                    .releases_of(self.seat)
                    .any(|release| release.place.index < size)
            })
    }

    /// Looks for approvals and own leaf under one cosigned checkpoint, and for recall and freeze once more.
    pub(super) fn find_leaf(
        &mut self,
        link: &Link,
        approvable: &Approvable,
    ) -> Result<ReleaseEvent, FollowerError> {
        let request = approvable.request().id();
        // Cosignatures cost more than a look at the own copy of the log.
        let Some(signed) = self
            .cosigned
            .as_ref()
            .filter(|signed| self.has_leaf(request, signed.checkpoint().size))
            .cloned()
        else {
            return Ok(ReleaseEvent::NotYet);
        };
        let now = clock::now();
        let checkpoint = match self.cosigned_checkpoint(link, &signed) {
            Ok(checkpoint) => checkpoint,
            Err(error) => return self.event_of(request, error),
        };
        self.log.agree(&CommitteesCheckpoint::from(&checkpoint));
        self.unrecorded_since = None;
        let follower = self.log.follower();
        match ReleaseLogged::verify(approvable, &checkpoint, follower, &self.trust, now) {
            Ok(logged) => Ok(ReleaseEvent::Logged {
                logged,
                sizes: self.log_sizes(),
            }),
            Err(refusal) => self.event_of(request, refused(refusal)),
        }
    }

    /// Computes, seals and signs the values. The ledger's entry reaches the disk meanwhile; neither leaves alone. So does
    /// the tree that the release rests on: after a restart this member is to follow no other history.
    pub(super) async fn seal(
        &mut self,
        request: RequestId,
        order: ReleaseOrder,
        count: u32,
    ) -> Result<ReleaseEvent, FollowerError> {
        let keys = Arc::new(self.approver.keys.clone().lock_owned().await);
        let (ledger, its_keys) = (self.ledger.clone(), keys.clone());
        let follower = self.log.follower().clone();
        let (approver, jurisdiction) = (self.approver.clone(), self.shard.jurisdiction);
        let entered = tokio::task::spawn_blocking(move || {
            let keystore = &approver.keystore;
            keystore.persist_step(jurisdiction, &follower, &[])?;
            ledger.enter(request, count, &its_keys)
        });
        let sealed = in_place(|| order.seal(&keys, &mut rand::rng(), clock::now()));
        entered
            .await
            .map_err(|_| FollowerError::Ended)?
            .map_err(FollowerError::from)?;
        let sealed = match sealed? {
            Ok(sealed) => sealed,
            Err(error) => return self.event_of(request, refused(error)),
        };
        self.approver
            .metrics
            .released_records
            .inc_by(u64::from(count));
        Ok(ReleaseEvent::Sealed(Box::new(sealed)))
    }

    /// Hands the leader the first partial that it has not taken. One that it refuses waits, and all behind it. Each is checked
    /// when it leaves: the log goes on while the others do.
    pub(super) async fn send(
        &self,
        link: &Link,
        outbox: &Outbox,
    ) -> Result<ReleaseEvent, FollowerError> {
        let register = register_digest(&self.approver.config, &self.trust);
        let partials = match outbox.partials(register, self.log.follower(), clock::now()) {
            Ok(partials) => partials,
            Err(refusal) => return Ok(ReleaseEvent::HeldBack(refusal.into())),
        };
        let (shard, intent, taken) = (self.shard, outbox.sealed.intent(), outbox.taken);
        let Some(partial) = partials.get(taken) else {
            let refused_at = None;
            return Ok(ReleaseEvent::Sent { taken, refused_at });
        };
        let partial = self.outgoing(intent, partial.clone());
        let message = PutPartial { shard, partial };
        let put: Result<Accepted, LinkError> = link.call(Operation::PutPartial, &message).await;
        match put {
            Ok(_) => Ok(ReleaseEvent::Sent {
                taken: taken + 1,
                refused_at: None,
            }),
            Err(LinkError::Refused(refusal))
                if !refusal.is_transient() || matches!(refusal, Refusal::Overloaded) =>
            {
                if outbox.refused_at.is_none() {
                    tracing::warn!(%shard, request = %intent.request, %refusal, "the leader did not accept a partial; sending it again");
                }
                Ok(ReleaseEvent::Sent {
                    taken,
                    refused_at: Some(Instant::now().into_std()),
                })
            }
            Err(error) => Err(error.into()),
        }
    }

    /// A partial as it leaves: changed where a demonstration plays a lying member.
    fn outgoing(&self, intent: &ReleaseIntent, sealed: SealedPartial) -> SealedPartial {
        match &self.approver.options.tamper {
            None => sealed,
            Some(tamper) => tamper(Outgoing {
                sealed,
                selection: intent.selection,
                count: intent.count,
            }),
        }
    }
}
