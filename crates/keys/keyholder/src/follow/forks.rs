//! Handles a fork of the audit log. The approver saves both checkpoints as evidence, raises an
//! alarm, and stops following the log until an operator has examined them. It then folds the log
//! again from its first leaf, up to the last tree that both committees cosigned.
//!
//! Before each release, the logs of the other voters are also compared with the followed log. A
//! difference there only raises an alarm, because otherwise one lying voter could stop all
//! approvers.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::evidence::{CompareReplica, OwnReplica};
use bailiwick_release_checks::{ForkEvidence, LogFollower, VouchedCheckpoint};
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::Name;
use tokio_util::sync::CancellationToken;

use super::jurisdiction_follower::{
    FollowerError, JurisdictionFollower, run_blocking_in_background,
};
use super::member::Member;

/// How often to repeat the alarm about a forked log, and to check whether an operator has acted.
const FORK_REMINDER: Duration = Duration::from_secs(5);

impl JurisdictionFollower {
    /// Saves the evidence of a fork, raises the alarm, and waits for an operator.
    pub(super) async fn handle_fork(&mut self, evidence: ForkEvidence, stop: &CancellationToken) {
        // The checks made so far may rest on the forked branch of the log.
        self.duties.forget_checks();
        let jurisdiction = self.member.shard.jurisdiction;
        let offered = evidence.offered.to_text();
        let folded = evidence.folded.as_ref().map(|folded| folded.to_text());
        tracing::error!(shard = %self.member.shard, offered, folded, "alarm: this log is forked");

        let evidence = self.member.with_notes_of_others(evidence).await;
        if let Err(error) = self
            .member
            .approver
            .keystore
            .keep_fork(jurisdiction, &evidence)
        {
            // Both checkpoints are in the log message above. Without the evidence file, an operator
            // can only unblock the jurisdiction by restarting the approver.
            tracing::error!(shard = %self.member.shard, %error, "cannot save the evidence of a fork");

            let path = self.member.approver.keystore.fork_path(jurisdiction);
            self.member
                .approver
                .metrics
                .mark_forked(jurisdiction, Some(path));
            return stop.cancelled().await;
        }

        self.wait_for_operator(stop).await;
    }

    /// Waits while the key store holds the evidence of a fork, which also survives a restart. Once
    /// an operator has removed it, resets the follower to the first leaf, because the leaves folded
    /// so far may be the forked branch.
    pub(super) async fn wait_for_operator(&mut self, stop: &CancellationToken) {
        let approver = self.member.approver.clone();
        let jurisdiction = self.member.shard.jurisdiction;
        let path = approver.keystore.fork_path(jurisdiction);
        loop {
            if path.exists() {
                let evidence = Some(path.clone());
                approver.metrics.mark_forked(jurisdiction, evidence);
                tracing::error!(
                    shard = %self.member.shard,
                    evidence = %path.display(),
                    "alarm: this log is forked; this member cosigns and releases nothing until an \
                     operator moves the evidence away"
                );
            } else if !approver.keystore.has_forked(jurisdiction) {
                break;
            } else if let Err(error) = self.reset_followed_log().await {
                tracing::error!(shard = %self.member.shard, %error, "alarm: cannot recompute the log from its first leaf");
            } else {
                break;
            }

            tokio::select! {
                () = tokio::time::sleep(FORK_REMINDER) => {}
                () = stop.cancelled() => return,
            }
        }

        approver.metrics.mark_forked(jurisdiction, None);
    }

    async fn reset_followed_log(&mut self) -> Result<(), FollowerError> {
        let approver = self.member.approver.clone();
        let jurisdiction = self.member.shard.jurisdiction;
        let empty_follower = self.log.follower().restarted();
        self.log = run_blocking_in_background(move || {
            let keystore = &approver.keystore;
            empty_follower
                .persist_with(|follower| keystore.save_reset_follower(jurisdiction, follower))
        })
        .await??;
        tracing::warn!(
            shard = %self.member.shard,
            "an operator has moved the evidence of the fork away: recomputing the log from its \
             first leaf"
        );
        Ok(())
    }
}

impl Member {
    /// Adds to the evidence the voters' checkpoints at the sizes of both conflicting checkpoints.
    /// Anyone can see that two checkpoints of the same size conflict, whereas comparing two of
    /// different sizes requires the leaves.
    async fn with_notes_of_others(&self, mut evidence: ForkEvidence) -> ForkEvidence {
        let sizes: BTreeSet<u64> = [Some(&evidence.offered), evidence.folded.as_ref()]
            .into_iter()
            .flatten()
            .map(|signed| signed.checkpoint().size)
            .collect();
        for size in sizes {
            let query = CompareReplica {
                shard: self.shard,
                request: None,
                size,
            };

            let own_name = &self.approver.config.name;
            let replies = self
                .voters
                .ask_replicas(&self.approver, &self.trust, own_name, &query)
                .await;
            replies
                .iter()
                .filter_map(|replies| self.own_checkpoint(replies))
                .for_each(|note| evidence.add(note));
        }

        evidence
    }

    /// Returns the checkpoint that a voter reported for its copy of this log, if the voter's
    /// signature on it is valid.
    fn own_checkpoint(&self, (voter, replica): &(Name, OwnReplica)) -> Option<SignedCheckpoint> {
        let signed = SignedCheckpoint::parse(replica.checkpoint.as_ref()?).ok()?;
        let vouched = VouchedCheckpoint::verify(signed, &self.trust, voter).ok()?;
        let is_of_log = vouched.signed().checkpoint().origin == self.trust.origin();
        is_of_log.then(|| vouched.signed().clone())
    }

    /// Raises an alarm for each voter whose signed checkpoint has a different root than the
    /// followed log. Such a voter has lost, added or omitted something, possibly blocks of records.
    /// Either it or the leader is lying or has a faulty disk.
    pub(crate) fn compare_logs(&self, follower: &LogFollower, replies: &[(Name, OwnReplica)]) {
        let differs = |note: &String| {
            SignedCheckpoint::parse(note).is_ok_and(|signed| {
                let own_checkpoint = signed.checkpoint();
                follower
                    .root_at(own_checkpoint.size)
                    .is_some_and(|root| root != own_checkpoint.root)
            })
        };

        for voter in replies {
            // Verify the signature only if the root differs, which is rare.
            if !voter.1.checkpoint.as_ref().is_some_and(differs) {
                continue;
            }

            if let Some(signed) = self.own_checkpoint(voter) {
                let offered = signed.to_text();
                let folded = follower.last_checkpoint().map(SignedCheckpoint::to_text);
                tracing::error!(shard = %self.shard, voter = %voter.0, offered, folded, "alarm: a voter's log differs from the leader's");
                self.approver.metrics.contradicted.inc();
            }
        }
    }
}
