//! Decides which duty runs after each event and timer. Everything runs in one task, in the order of
//! the events on the leader's stream, so that no two steps race.
//!
//! Each duty owns its state. The arguments of a step show which other duties it uses.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::approver::{Event, unreadable_leaf};
use bailiwick_daemon::exposition::JurisdictionGauge;
use bailiwick_release_checks::release_state::SEND_AGAIN;
use bailiwick_release_checks::{DestroyedSecret, LogFollower, SeenUpdates, UnverifiedKeys};
use bailiwick_transport::{StreamError, StreamReceiver, StreamSender};
use bailiwick_types::{ShardId, codec};

use super::connections::{LinkError, link_error};
use super::jurisdiction_follower::FollowerError;
use super::leader_connection::{LeaderConnection, record_overdue};
use super::member::Member;
use super::partitions::PartitionResponders;
use crate::keys::certificates::Certificates;
use crate::keys::erasures::{CONFIRM_AGAIN, Erasures};
use crate::keys::reserves::Reserve;
use crate::orders::assessment::Orders;
use crate::release::ledger::LedgerFile;
use crate::release::releases::{Release, Releases};
use crate::succession::rosters::ResupplyTasks;

/// The delay before retrying a release for which a partition or the other voters did not answer.
const PARTITION_RETRY: Duration = Duration::from_millis(500);

/// The state of each duty, which outlasts a connection.
pub(super) struct Duties {
    certificates: Certificates,
    orders: Orders,
    releases: Releases,
    erasures: Erasures,
    reserve: Reserve,
    resupply: ResupplyTasks,
    responders: PartitionResponders,
}

impl Duties {
    pub(super) fn new(
        member: &Arc<Member>,
        ledger: Arc<LedgerFile>,
        resting: UnverifiedKeys,
        seen: SeenUpdates,
    ) -> Self {
        Self {
            certificates: Certificates::new(member.clone(), resting, seen),
            orders: Orders::new(member.clone()),
            releases: Releases::new(member.clone(), ledger),
            erasures: Erasures::new(member.clone()),
            reserve: Reserve::new(member.clone()),
            resupply: ResupplyTasks::new(member.clone()),
            responders: PartitionResponders::new(member.clone()),
        }
    }

    /// Prepares the duties for a new leader.
    pub(super) fn hand_over(&mut self, follower: &LogFollower) {
        self.releases
            .hand_over_releases(follower, &self.certificates, &self.orders);
    }

    /// Drops the checks and the shares that rest on a log which has forked.
    pub(super) fn forget_checks(&mut self) {
        self.releases.drop_opened_parts(DestroyedSecret::Log);
    }

    /// Handles the leader's events and the duties' timers, until the stream ends or a newer trust
    /// file is in force.
    pub(super) async fn serve(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        faults: &mut StreamFaults,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> Result<(), FollowerError> {
        let Self {
            certificates,
            orders,
            releases,
            erasures,
            reserve,
            resupply,
            responders,
        } = self;

        let replaced = connection.member.approver.replaced.clone();
        loop {
            let is_unsupplied = releases.any(Release::is_unsupplied);
            let is_refused = releases.any(Release::is_refused_by_leader);
            let is_under_way = releases.any(Release::is_under_way);
            let is_waiting_for_peers = releases.waits_for_peers() || orders.waits_for_verifier();
            let next_approval = releases.next_approval(connection.log());
            let roster_due_in = connection.time_until_roster_due();
            let received = tokio::select! {
                biased;
                // No step is half done here, so the next follower finds everything on the disk.
                () = replaced.cancelled() => return Ok(()),
                // This fires at most once a second, even on a stream that is never idle.
                () = record_overdue(connection.unrecorded_since()) => {
                    connection.record_agreed_tree();
                    continue;
                }
                // The log takes priority over all other work, because everything else waits for its
                // cosignatures.
                received = receiver.recv() => received,
                answers = releases.next_fetched_inputs() => {
                    releases.handle_fetched_inputs(connection, certificates, orders, answers).await?;
                    continue;
                }
                Some(posted) = connection.posted.join_next() => {
                    releases.handle_posted_intent(posted)?;
                    continue;
                }
                () = std::future::ready(()), if is_under_way => {
                    releases.send_next_partials(connection, certificates, orders).await?;
                    continue;
                }
                () = tokio::time::sleep(PARTITION_RETRY), if is_waiting_for_peers => {
                    releases.end_wait_for_peers();
                    orders.end_wait_for_verifier();
                    releases.advance_releases(connection, certificates, orders).await?;
                    orders.assess_orders(connection, certificates).await?;
                    continue;
                }
                () = tokio::time::sleep(SEND_AGAIN), if is_refused => {
                    releases.advance_releases(connection, certificates, orders).await?;
                    continue;
                }
                () = sleep_or_wait_forever(next_approval) => {
                    releases.advance_releases(connection, certificates, orders).await?;
                    continue;
                }
                () = sleep_or_wait_forever(roster_due_in) => {
                    connection.send_roster().await;
                    continue;
                }
                () = resupply.period_collected(), if is_unsupplied => {
                    releases.advance_releases(connection, certificates, orders).await?;
                    continue;
                }
                () = tokio::time::sleep(CONFIRM_AGAIN), if erasures.are_unconfirmed() => {
                    erasures.advance_erasures(connection, certificates, releases).await?;
                    continue;
                }
                () = std::future::ready(()), if erasures.has_queued() => {
                    erasures.advance_next_erasure(connection, certificates, releases).await?;
                    continue;
                }
            };

            let bytes = match received {
                Ok(Some(bytes)) => bytes,
                Ok(None) => return Err(FollowerError::Ended),
                Err(error) => return Err(faults.stream_error(error)),
            };

            let event: Event =
                codec::decode(&bytes).map_err(|_| faults.undecodable_event_error(&bytes))?;
            let attending = &connection.member.approver.metrics.attending;
            attending.set(connection.member.shard.jurisdiction, true);

            match event {
                Event::Checkpoint { note, leaves } => {
                    connection
                        .fold_and_cosign(certificates, orders, releases, &note, leaves, &mut sender)
                        .await?;
                    releases.request_due_inputs(connection);
                    certificates.adopt_seats(connection).await?;
                    connection.acknowledge_waiting(certificates).await?;
                    responders
                        .serve_partitions(connection, certificates)
                        .await?;

                    releases
                        .check_ahead(connection, certificates, orders)
                        .await?;
                    releases.begin_partial(connection.log());
                    orders.assess_orders(connection, certificates).await?;
                }
                Event::Cosigned { note } => {
                    connection.note_cosigned(&note);
                    if certificates.activate_keys(connection).await? {
                        connection.acknowledge_waiting(certificates).await?;
                        responders
                            .serve_partitions(connection, certificates)
                            .await?;
                        resupply.start_resupply(connection, certificates).await?;
                        orders.assess_orders(connection, certificates).await?;
                    }

                    certificates.note_certificates(connection).await?;
                    resupply.start_resupply(connection, certificates).await?;
                    releases
                        .advance_releases(connection, certificates, orders)
                        .await?;
                    erasures
                        .advance_erasures(connection, certificates, releases)
                        .await?;
                    certificates.check_own_keys(connection).await?;
                    reserve.maintain_reserve(connection, certificates).await;
                }
                Event::Sessions(headers) => {
                    connection.note_sessions(headers);
                    connection.acknowledge_waiting(certificates).await?;
                }
                Event::Drafts(drafts) => {
                    for draft in drafts {
                        certificates.answer_draft(connection, draft).await?;
                    }
                }
                Event::Triage(requests) => {
                    orders.note_orders(requests);
                    orders.assess_orders(connection, certificates).await?;
                }
                Event::Approved(requests) => {
                    for request in requests {
                        releases.note_approved(request);
                    }
                    releases.request_due_inputs(connection);
                    releases
                        .advance_releases(connection, certificates, orders)
                        .await?;
                }
            }
        }
    }
}

/// Converts a stream's faults into errors, and keeps the facts that the next connection needs.
pub(super) struct StreamFaults {
    shard: ShardId,
    /// The leader's address, according to the vault that was asked last.
    pub(super) hint: Option<String>,
    /// The kinds of leaves that this build cannot read and has already warned about.
    unreadable_kinds: BTreeSet<u8>,
}

impl StreamFaults {
    pub(super) fn new(shard: ShardId) -> Self {
        Self {
            shard,
            hint: None,
            unreadable_kinds: BTreeSet::new(),
        }
    }

    /// Returns the error for an event that cannot be decoded. If it contains an unknown kind of
    /// leaf, logs one warning that tells the operator why the approver no longer follows the log.
    fn undecodable_event_error(&mut self, event: &[u8]) -> LinkError {
        if let Some(kind) = unreadable_leaf(event)
            && self.unreadable_kinds.insert(kind)
        {
            tracing::warn!(
                shard = %self.shard,
                kind,
                "the log has a leaf that this build cannot read, so nothing more is cosigned or \
                 released: start a newer build"
            );
        }
        LinkError::Malformed
    }

    /// Converts a stream error. If the vault is not the leader and names the leader, remembers that
    /// address for the next attempt.
    fn stream_error(&mut self, error: StreamError) -> FollowerError {
        let StreamError::Refused(call) = error else {
            return FollowerError::Ended;
        };
        let refused = link_error(call);
        if let LinkError::Refused(Refusal::NotLeader {
            leader: Some((_, address)),
        }) = &refused
        {
            self.hint = Some(address.clone());
        }
        refused.into()
    }
}

/// Sleeps for `pause`, or forever if it is `None`.
async fn sleep_or_wait_forever(pause: Option<Duration>) {
    match pause {
        Some(pause) => tokio::time::sleep(pause).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_envelope::Canonical;
    use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
    use bailiwick_testkit::parties::france;
    use bailiwick_types::Timestamp;

    use super::*;

    /// Encodes a checkpoint event with one leaf of the given kind.
    fn event_with_leaf(kind: u8) -> Vec<u8> {
        let mut leaf = OpenedLeaf::new(Timestamp(1), LeafContent::Padding, &[1; 32], 0).to_bytes();

        // The kind follows the time (12 bytes) and two lengths.
        leaf[20] = kind;
        codec::encode(&(0_u32, "a note", vec![leaf])).expect("encodes")
    }

    #[test]
    fn an_undecodable_event_ends_the_stream_and_only_unknown_leaves_are_noted() {
        let mut faults = StreamFaults::new(ShardId::home(france()));
        for (event, noted) in [
            (b"damaged".to_vec(), vec![]),
            (event_with_leaf(200), vec![200]),
            (event_with_leaf(200), vec![200]),
            (event_with_leaf(201), vec![200, 201]),
        ] {
            let error = faults.undecodable_event_error(&event);
            assert_matches!(error, LinkError::Malformed, "{error}");
            assert_eq!(faults.unreadable_kinds, BTreeSet::from_iter(noted));
        }
    }
}
