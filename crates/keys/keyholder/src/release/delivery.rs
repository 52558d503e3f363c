//! Completes a release after its intent has been posted. The approver waits for its release leaf to
//! appear under a cosigned checkpoint, computes its shares, and sends them to the leader. Each time
//! a partial is sent, it checks again that nothing forbids the release.

use std::sync::Arc;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::PutPartial;
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::release::{ReleaseIntent, SealedPartial};
use bailiwick_release_checks::checks::ReleaseLogged;
use bailiwick_release_checks::{
    ApprovableRelease, LogFollower, Outbox, ReleaseEvent, ReleaseOrder,
};
use bailiwick_types::RequestId;
use tokio::time::Instant;

use super::checks::refusal_error;
use super::releases::Releases;
use crate::follow::connections::LinkError;
use crate::follow::jurisdiction_follower::{FollowerError, run_blocking_in_place};
use crate::follow::leader_connection::LeaderConnection;
use crate::{OutgoingPartial, register_digest};

impl Releases {
    /// Returns whether the first `size` leaves include this approver's release of the request.
    fn has_leaf(&self, follower: &LogFollower, request: RequestId, size: u64) -> bool {
        follower.facts().request(request).is_some_and(|history| {
            history
                .releases_of(self.member.seat)
                .any(|release| release.place.index < size)
        })
    }

    /// Checks that one cosigned checkpoint covers both the approvals and this approver's release
    /// leaf, and checks again for a recall or a freeze.
    pub(super) fn find_leaf(
        &self,
        connection: &mut LeaderConnection<'_>,
        approvable: &ApprovableRelease,
    ) -> Result<ReleaseEvent, FollowerError> {
        let request = approvable.request().id();

        // Look for the leaf first, which is cheaper than verifying the cosignatures.
        let Some(signed) = connection
            .cosigned()
            .filter(|signed| self.has_leaf(connection.log(), request, signed.checkpoint().size))
            .cloned()
        else {
            return Ok(ReleaseEvent::NotYet);
        };

        let now = clock::now();
        let checkpoint = match connection.verify_cosigned_checkpoint(&signed) {
            Ok(checkpoint) => checkpoint,
            Err(error) => return self.event_for_error(connection, request, error),
        };
        connection.agree(&checkpoint);

        let follower = connection.log();
        match ReleaseLogged::verify(approvable, &checkpoint, follower, &self.member.trust, now) {
            Ok(logged) => Ok(ReleaseEvent::Logged {
                logged,
                sizes: connection.log_sizes(),
            }),
            Err(refusal) => self.event_for_error(connection, request, refusal_error(refusal)),
        }
    }

    /// Computes, encrypts and signs the shares. In parallel it writes the ledger entry, and the
    /// tree that the release rests on, so that the approver follows no other history after a
    /// restart. The shares are only returned once both are on disk.
    pub(super) async fn seal(
        &self,
        connection: &LeaderConnection<'_>,
        request: RequestId,
        order: ReleaseOrder,
        count: u32,
    ) -> Result<ReleaseEvent, FollowerError> {
        let keys = Arc::new(self.member.approver.keys.clone().lock_owned().await);
        let ledger = self.ledger.clone();
        let its_keys = keys.clone();
        let follower = connection.log().clone();
        let approver = self.member.approver.clone();
        let jurisdiction = self.member.shard.jurisdiction;
        let entered = tokio::task::spawn_blocking(move || {
            let keystore = &approver.keystore;
            keystore.persist_step(jurisdiction, &follower, &[])?;
            ledger.record_release(request, count, &its_keys)
        });

        let sealed =
            run_blocking_in_place(|| order.seal(&keys, &mut bailiwick_random::rng(), clock::now()));
        entered
            .await
            .map_err(|_| FollowerError::Ended)?
            .map_err(FollowerError::from)?;

        let sealed = match sealed? {
            Ok(sealed) => sealed,
            Err(error) => return self.event_for_error(connection, request, refusal_error(error)),
        };

        self.member
            .approver
            .metrics
            .released_records
            .inc_by(u64::from(count));
        Ok(ReleaseEvent::Sealed(Box::new(sealed)))
    }

    /// Sends the leader the next partial that it has not accepted yet. If the leader refuses it,
    /// that partial and all later ones wait. Each partial is checked just before it is sent,
    /// because the log can grow in the meantime.
    pub(super) async fn send(
        &self,
        connection: &LeaderConnection<'_>,
        outbox: &Outbox,
    ) -> Result<ReleaseEvent, FollowerError> {
        let register = register_digest(&self.member.approver.config, &self.member.trust);
        let partials = match outbox.partials(register, connection.log(), clock::now()) {
            Ok(partials) => partials,
            Err(refusal) => return Ok(ReleaseEvent::HeldBack(refusal.into())),
        };

        let shard = self.member.shard;
        let intent = outbox.sealed.intent();
        let taken = outbox.taken;
        let Some(partial) = partials.get(taken) else {
            let refused_at = None;
            return Ok(ReleaseEvent::Sent { taken, refused_at });
        };

        let partial = self.partial_to_send(intent, partial.clone());
        let message = PutPartial { shard, partial };
        let put: Result<Accepted, LinkError> =
            connection.link.call(calls::PUT_PARTIAL, &message).await;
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

    /// Returns the partial to send, which is unchanged unless a demonstration has set the `tamper`
    /// hook.
    fn partial_to_send(&self, intent: &ReleaseIntent, sealed: SealedPartial) -> SealedPartial {
        match &self.member.approver.options.tamper {
            None => sealed,
            Some(tamper) => tamper(OutgoingPartial {
                sealed,
                selection: intent.selection,
                count: intent.count,
            }),
        }
    }
}
