//! What an approver does about logs that exclude each other: it keeps both checkpoints, raises the alarm, and follows
//! nothing until an operator has looked. Then it folds the log anew, up to what both committees have cosigned.
//!
//! A voter that does not lead is compared with the followed log, too, before each release. It stops nobody: one that
//! lies could stop all.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::evidence::{CompareReplica, OwnReplica};
use bailiwick_disclosure::checks::CommitteesCheckpoint;
use bailiwick_disclosure::{Destroyed, ForkEvidence, VouchedCheckpoint};
use bailiwick_service::clock;
use bailiwick_tlog::SignedCheckpoint;
use bailiwick_types::{Name, RequestId};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::jurisdiction_follower::{FollowerError, JurisdictionFollower, in_background};

/// How often a forked log is complained of, and looked whether an operator has acted.
const FORK_REMINDER: Duration = Duration::from_secs(5);
/// Longest time for which a cosigned tree is not noted while the log is followed: see
/// [`JurisdictionFollower::record_agreed_tree`].
const AGREED_LATE: Duration = Duration::from_secs(1);

impl JurisdictionFollower {
    /// Keeps the evidence of a fork, raises the alarm, and waits for an operator.
    pub(crate) async fn forked(&mut self, evidence: ForkEvidence, stop: &CancellationToken) {
        // What was checked rests on what may be the fork itself.
        self.drop_opened_parts(Destroyed::Log);
        let jurisdiction = self.shard.jurisdiction;
        let (offered, folded) = (evidence.offered.to_text(), evidence.folded.as_ref());
        let folded = folded.map(|folded| folded.to_text());
        tracing::error!(shard = %self.shard, offered, folded, "alarm: this log is forked");
        let evidence = self.with_notes_of_others(evidence).await;
        if let Err(error) = self.approver.keystore.keep_fork(jurisdiction, &evidence) {
            // Both checkpoints stand in the line above. Without the file no operator can release the
            // jurisdiction but by a restart.
            tracing::error!(shard = %self.shard, %error, "cannot save the evidence of a fork");
            let path = self.approver.keystore.fork_path(jurisdiction);
            self.approver.metrics.forked(jurisdiction, Some(path));
            return stop.cancelled().await;
        }
        self.wait_for_operator(stop).await;
    }

    /// While a fork's evidence lies in the key store, across restarts too, this log is not attended. Then it is folded
    /// from its first leaf on: what was folded may be the fork itself.
    pub(super) async fn wait_for_operator(&mut self, stop: &CancellationToken) {
        let (approver, jurisdiction) = (self.approver.clone(), self.shard.jurisdiction);
        let path = approver.keystore.fork_path(jurisdiction);
        loop {
            if path.exists() {
                let evidence = Some(path.clone());
                approver.metrics.forked(jurisdiction, evidence);
                tracing::error!(
                    shard = %self.shard,
                    evidence = %path.display(),
                    "alarm: this log is forked; this member cosigns and releases nothing until an \
                     operator moves the evidence away"
                );
            } else if !approver.keystore.has_forked(jurisdiction) {
                break;
            } else if let Err(error) = self.fold_anew().await {
                tracing::error!(shard = %self.shard, %error, "alarm: cannot recompute the log from its first leaf");
            } else {
                break;
            }
            tokio::select! {
                () = tokio::time::sleep(FORK_REMINDER) => {}
                () = stop.cancelled() => return,
            }
        }
        approver.metrics.forked(jurisdiction, None);
    }

    async fn fold_anew(&mut self) -> Result<(), FollowerError> {
        let (approver, jurisdiction) = (self.approver.clone(), self.shard.jurisdiction);
        let anew = self.log.follower().restarted();
        self.log = in_background(move || {
            let keystore = &approver.keystore;
            anew.persisted(|follower| keystore.persist_anew(jurisdiction, follower))
        })
        .await??;
        tracing::warn!(
            shard = %self.shard,
            "an operator has moved the evidence of the fork away: recomputing the log from its \
             first leaf"
        );
        Ok(())
    }

    /// Notes the last tree that both committees have cosigned: after a fork the log must lead there. Not as soon as it
    /// comes, because a release may wait for this member. What its values rest on is verified anyway, and noted with it;
    /// this is for what nobody has released under for [`AGREED_LATE`].
    pub(super) fn record_agreed_tree(&mut self) {
        if self.unrecorded_since.take().is_none() {
            return;
        }
        let follower = self.log.follower();
        let known = follower.agreed().map_or(0, |(size, _)| size);
        let is_later = |signed: &&SignedCheckpoint| signed.checkpoint().size > known;
        let Some(signed) = self.cosigned.as_ref().filter(is_later) else {
            return;
        };
        let agreed = CommitteesCheckpoint::verify(signed, &self.trust, follower, clock::now());
        if let Ok(agreed) = agreed {
            self.log.agree(&agreed);
        }
    }

    /// Adds what voters have at the sizes of both checkpoints. Two of different sizes exclude each other for who has
    /// folded the leaves, two of one size for everybody.
    async fn with_notes_of_others(&self, mut evidence: ForkEvidence) -> ForkEvidence {
        let sizes: BTreeSet<u64> = [Some(&evidence.offered), evidence.folded.as_ref()]
            .into_iter()
            .flatten()
            .map(|signed| signed.checkpoint().size)
            .collect();
        let believed = (&*self.approver, &self.trust);
        for size in sizes {
            let asked = CompareReplica {
                shard: self.shard,
                request: None,
                size,
            };
            let nobody = &self.approver.config.name;
            let said = self.voters.ask_replicas(believed, nobody, &asked).await;
            said.iter()
                .filter_map(|said| self.own_checkpoint(said))
                .for_each(|note| evidence.add(note));
        }
        evidence
    }

    /// A voter's checkpoint of its own log, if it signed it.
    fn own_checkpoint(&self, (voter, own): &(Name, OwnReplica)) -> Option<SignedCheckpoint> {
        let signed = SignedCheckpoint::parse(own.checkpoint.as_ref()?).ok()?;
        let vouched = VouchedCheckpoint::verify(signed, &self.trust, voter).ok()?;
        let is_of_log = vouched.signed().checkpoint().origin == self.trust.origin();
        is_of_log.then(|| vouched.signed().clone())
    }

    /// At which size the logs of voters are compared before a release: where the request's list was frozen, as far as
    /// all may be expected to be there.
    pub(crate) fn comparable_size(&self, request: RequestId) -> u64 {
        let follower = self.log.follower();
        follower
            .facts()
            .request(request)
            .and_then(|history| history.selections().last())
            .map_or(0, |(_, place)| follower.settled_after(place.index))
    }

    /// A voter whose own log has another root has lost, added or left out something, blocks of records among it. It or
    /// the leader lies, or has a bad disk.
    pub(super) fn compare_logs(&self, said: &[(Name, OwnReplica)]) {
        let follower = self.log.follower();
        let differs = |note: &String| {
            SignedCheckpoint::parse(note).is_ok_and(|signed| {
                let own = signed.checkpoint();
                follower
                    .root_at(own.size)
                    .is_some_and(|root| root != own.root)
            })
        };
        for voter in said {
            // Most signatures need not be looked at.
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

/// Ends when a tree that waits to be noted since then has waited for [`AGREED_LATE`]; never while none does.
pub(super) async fn record_overdue(unnoted: Option<Instant>) {
    match unnoted {
        Some(since) => tokio::time::sleep_until(since + AGREED_LATE).await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Whatever else a follower waits for begins this wait anew.
    #[tokio::test]
    async fn a_busy_stream_does_not_put_off_for_ever_what_is_to_be_noted() {
        let moment = Duration::from_millis(5);
        let begun = |since| tokio::time::timeout(moment, record_overdue(since));
        let left = moment * 4;
        let since = Instant::now() + left - AGREED_LATE;
        while begun(Some(since)).await.is_err() {}
        assert!(since.elapsed() >= AGREED_LATE);
        assert!(begun(None).await.is_err());
    }
}
