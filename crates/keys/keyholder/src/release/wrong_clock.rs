//! Reports the releases that wait because the dates of the log's cosignatures disagree with this
//! approver's clock. It decides nothing: the checks refuse such a checkpoint by themselves.

use std::collections::BTreeSet;

use bailiwick_daemon::clock;
use bailiwick_release_checks::checks::CommitteesCheckpoint;

use super::releases::{Release, Releases};
use crate::follow::leader_connection::LeaderConnection;
use crate::keys::certificates::Certificates;

/// An approver cannot tell a clock that is ahead from a log that nobody has cosigned for a while.
const REASON: &str = "by its clock, the log's latest cosignatures are too old or in the future, so \
                      an approver's clock is wrong, or too few approvers cosign";

impl Releases {
    /// Finds and reports these releases. No event signals that a clock was corrected, so they are
    /// retried regularly.
    pub(super) fn note_wrong_clock(
        &mut self,
        connection: &LeaderConnection<'_>,
        certificates: &Certificates,
    ) {
        let log = connection.log();
        let member = &self.member;
        let is_misdated = connection.cosigned().is_some_and(|signed| {
            CommitteesCheckpoint::is_misdated(signed, &member.trust, clock::now())
        });

        let mut waiting = BTreeSet::new();
        for (&request, release) in self.states.iter().filter(|_| is_misdated) {
            let approval = || self.own_approval(certificates, log, request, log.size());
            let is_pending = matches!(release, Release::Due(_) | Release::Intended(_));
            if !is_pending || release.has_reported_delay() || approval().is_none() {
                continue;
            }

            waiting.insert(request);
            if !self.waiting_for_clock.contains(&request) {
                tracing::warn!(shard = %member.shard, %request, "the request waits: {REASON}");
                let reasons = &member.approver.reasons;
                reasons.note_waiting(member.shard.jurisdiction, request, REASON.to_owned());
            }
        }

        self.is_waiting_for_peers |= !waiting.is_empty();
        self.waiting_for_clock = waiting;
    }
}
