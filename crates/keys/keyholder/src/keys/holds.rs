//! Makes and destroys the capsules of held records (docs/explanation/cryptography.md section 11).
//! Before a closed period's keys are destroyed, the approver verifies each hold's records as it
//! would for a release. It encrypts its shares of them under a separate key, and logs a statement
//! that it has done so. It destroys the capsules when the log closes the period again without the
//! hold.

use std::time::Duration;

use bailiwick_api::evidence::{PAGE_RECORDS, ReadHeld};
use bailiwick_calls::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::closing::{HeldInPeriod, PeriodClosed};
use bailiwick_envelope::erasure::ErasureStep;
use bailiwick_envelope::evidence::Evidence;
use bailiwick_envelope::hold::{CapsuleStatement, HoldQuorum};
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_release_checks::checks::{
    CommitteesCheckpoint, CosignedCheckpoint, SignedRetractions, VerifiedLabels,
};
use bailiwick_release_checks::{
    DestroyedSecret, EvidencePage, HeldRecords, HeldRefusal, KeptCapsules, KeysError, LogFollower,
    LoggedHold,
};
use bailiwick_types::{Digest, KeyId, Timestamp};

use super::erasures::Erasures;
use super::hold_store::CapsuleSetId;
use super::keystore::KeystoreError;
use crate::follow::connections::{Link, LinkError};
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;
use crate::release::checks::StepError;
use crate::release::evidence::evidence_page;
use crate::release::releases::Releases;

/// The delay before another attempt to make capsules, if the log does not yet show this approver's
/// signed confirmation that it keeps them.
pub(super) const CAPSULES_AGAIN: Duration = Duration::from_mins(1);

/// The reason why an approver could not make capsules of a hold's records. The period's keys are
/// kept in the meantime.
#[derive(Debug, thiserror::Error)]
enum CapsulesError {
    /// The hold or its records failed verification.
    #[error(transparent)]
    Refused(#[from] HeldRefusal),
    /// This approver's copy of the policy has no terms for holds.
    #[error("this member's copy of the policy has no preservation terms")]
    NoTerms,
    /// This approver's disk failed.
    #[error(transparent)]
    Disk(#[from] KeystoreError),
    /// The program is stopping.
    #[error("interrupted")]
    Interrupted,
}

/// What the leader shows of a hold's records. Only the retractions are verified so far.
struct HeldEvidence<'a> {
    pages: &'a [EvidencePage],
    thefts: &'a [DeclaredTheft],
    retractions: &'a SignedRetractions,
}

/// Returns whether the leader would refuse the same call again.
fn is_lasting_refusal(error: &LinkError) -> bool {
    match error {
        LinkError::Refused(refusal) => !refusal.is_transient(),
        error => matches!(error, LinkError::NotServed),
    }
}

impl Erasures {
    /// Makes the missing capsules for every hold that the log lists for a due key period. This
    /// needs a checkpoint that would be good enough for a release. A second voter must also confirm
    /// that list, or the leader alone could have complete capsules replaced by capsules of fewer
    /// records.
    pub(super) async fn keep_capsules(
        &mut self,
        connection: &LeaderConnection<'_>,
        committees: &CommitteesCheckpoint,
        certificate: &VerifiedCertificate,
        closed: &PeriodClosed,
    ) -> Result<(), FollowerError> {
        let Some(signed) = connection.cosigned() else {
            return Ok(());
        };

        let checkpoint = match connection.verify_cosigned_checkpoint(signed) {
            Ok(checkpoint) => checkpoint,
            Err(StepError::Follower(error)) => return Err(error),
            Err(_) => return Ok(()),
        };

        let kid = closed.kid;
        let mut is_confirmed = false;
        for held in &closed.holds {
            if !self.should_make_capsules(connection.log(), kid, held) {
                continue;
            }

            if !is_confirmed {
                let confirmed = self.confirm_closing(connection, committees, kid).await;
                if confirmed.is_none_or(|confirmed| confirmed.closed() != closed) {
                    return Ok(());
                }
                is_confirmed = true;
            }

            self.keep_capsules_of_hold(connection, &checkpoint, certificate, kid, held)
                .await?;
        }

        Ok(())
    }

    /// Returns whether a hold's capsules are missing, and can be attempted now. None are made
    /// for an open request, or for records that the home group cannot list.
    fn should_make_capsules(
        &self,
        follower: &LogFollower,
        kid: KeyId,
        held: &HeldInPeriod,
    ) -> bool {
        let is_hold = follower.key_lifecycle().hold(held.hold).is_some();
        is_hold
            && held.lists_records()
            && !self.progress.has_tried((held.hold, kid))
            && !self.has_capsules(follower, kid, held)
    }

    /// Fetches one hold's records, makes their capsules, and logs that this approver keeps them.
    async fn keep_capsules_of_hold(
        &mut self,
        connection: &LeaderConnection<'_>,
        checkpoint: &CosignedCheckpoint,
        certificate: &VerifiedCertificate,
        kid: KeyId,
        held: &HeldInPeriod,
    ) -> Result<(), FollowerError> {
        // Record the attempt first, so that unreadable records do not end every new stream again.
        self.progress.note_try((held.hold, kid));

        let Some(pages) = self.held_evidence(&connection.link, kid, held).await? else {
            return Ok(());
        };
        let thefts = self.read_thefts(&connection.link).await?;
        let retractions = connection.read_retractions().await?;
        let evidence = HeldEvidence {
            pages: &pages,
            thefts: &thefts,
            retractions: &retractions,
        };

        let result = self
            .make_and_store_capsules(
                connection.log(),
                checkpoint,
                certificate,
                kid,
                *held,
                evidence,
            )
            .await;
        match result {
            Ok(statement) => {
                self.post_erasure_step(&connection.link, ErasureStep::Kept(statement))
                    .await?;
            }
            Err(error) => {
                tracing::warn!(shard = %self.member.shard, hold = %held.hold, period = %kid, %error, "cannot keep capsules of held records");
            }
        }

        Ok(())
    }

    /// Fetches the declared thefts from the leader.
    async fn read_thefts(&self, link: &Link) -> Result<Vec<DeclaredTheft>, LinkError> {
        link.call(calls::READ_THEFTS, &self.member.shard).await
    }

    /// Returns whether the log has this approver's statement that it keeps these capsules, and the
    /// capsules are also on disk. After a restore from an older backup, only the statement may
    /// exist.
    fn has_capsules(&self, follower: &LogFollower, kid: KeyId, held: &HeldInPeriod) -> bool {
        let lifecycle = follower.key_lifecycle();
        let keystore = &self.member.approver.keystore;
        let place = (held.hold, kid);
        lifecycle.keeps_capsules(kid, held)
            && keystore.has_capsules(self.member.shard.jurisdiction, place)
    }

    /// Returns whether the disk lacks capsules that this approver has stated it keeps for an active
    /// hold. They can be made again as long as the period's keys exist.
    pub(super) fn lacks_capsules(&self, follower: &LogFollower, closed: &PeriodClosed) -> bool {
        let lifecycle = follower.key_lifecycle();
        self.active_holds(follower, closed).any(|held| {
            lifecycle.keeps_capsules(closed.kid, held)
                && !self.has_capsules(follower, closed.kid, held)
        })
    }

    /// Returns the holds that the log lists for a due key period and that are still active.
    fn active_holds<'a>(
        &self,
        follower: &LogFollower,
        closed: &'a PeriodClosed,
    ) -> impl Iterator<Item = &'a HeldInPeriod> {
        let lifecycle = follower.key_lifecycle();
        let now = follower.log_time();
        let is_active = move |held: &&HeldInPeriod| lifecycle.is_hold_active(held.hold, now);
        closed.holds.iter().filter(is_active)
    }

    /// Returns whether there is an active hold for which this approver has no capsules, and has not
    /// recently tried to make them.
    pub(super) fn could_keep(&self, follower: &LogFollower, closed: &PeriodClosed) -> bool {
        self.active_holds(follower, closed)
            .filter(|held| held.lists_records())
            .any(|held| {
                let place = (held.hold, closed.kid);
                !self.has_capsules(follower, closed.kid, held) && !self.progress.has_tried(place)
            })
    }

    /// Fetches a hold's records in one key period from the leader. Returns `None` if the leader
    /// refuses.
    async fn held_evidence(
        &self,
        link: &Link,
        kid: KeyId,
        held: &HeldInPeriod,
    ) -> Result<Option<Vec<EvidencePage>>, FollowerError> {
        let mut pages = Vec::new();
        let mut from = 0;
        while from < held.count {
            let read = ReadHeld {
                shard: self.member.shard,
                hold: held.hold,
                kid,
                from,
                limit: PAGE_RECORDS,
            };

            let page: Evidence = match link.call(calls::READ_HELD, &read).await {
                Err(error) if is_lasting_refusal(&error) => {
                    tracing::warn!(shard = %self.member.shard, hold = %held.hold, %error, "the leader refuses to show held records");
                    return Ok(None);
                }
                page => page?,
            };

            // If the leader shows fewer records than the log names, verification detects that
            // later.
            let page_records = page.records.len() as u32;
            if page_records == 0 {
                break;
            }

            from = from.saturating_add(page_records);
            pages.push(evidence_page(page));
        }

        Ok(Some(pages))
    }

    /// Verifies a hold and its records, and stores their capsules. Once they are durable, signs and
    /// returns a confirmation that this approver keeps them.
    async fn make_and_store_capsules(
        &self,
        follower: &LogFollower,
        checkpoint: &CosignedCheckpoint,
        certificate: &VerifiedCertificate,
        kid: KeyId,
        held: HeldInPeriod,
        evidence: HeldEvidence<'_>,
    ) -> Result<CapsuleStatement, CapsulesError> {
        let shard = self.member.shard;
        let now = clock::now();
        let jurisdiction = shard.jurisdiction;
        let quorum = self
            .member
            .policies
            .get(jurisdiction)
            .and_then(|policy| policy.statement().terms.preservation)
            .and_then(|terms| HoldQuorum::persons(terms.quorum))
            .ok_or(CapsulesError::NoTerms)?;

        let lifecycle = follower.key_lifecycle();
        let trust = &self.member.trust;

        // The people who approve a hold sign its scope, not its list of records.
        let decided = (held.hold, Digest::default());
        let logged = LoggedHold::verify(checkpoint, lifecycle, trust, quorum, decided, now)?;
        let certificates = std::slice::from_ref(certificate);
        let records = HeldRecords::verify(
            &logged,
            trust,
            certificates,
            (kid, &held),
            evidence.pages,
            evidence.thefts,
            evidence.retractions,
        )?;

        let approver = self.member.approver.clone();
        let trust = self.member.trust.clone();
        tokio::task::spawn_blocking(move || {
            let keystore = &approver.keystore;
            let hold_key = keystore.new_hold_key(jurisdiction, held.hold)?;
            let supplied = keystore.find_supplied_parts(shard, kid, &records.sessions())?;
            let keys = approver.keys.blocking_lock();
            let capsules = keys
                .make_capsules(&logged, &records, &trust, &hold_key, &supplied, now)?
                .into_iter()
                .find(|period_capsules| period_capsules.kid == kid)
                .ok_or(HeldRefusal::Keys(KeysError::NoKey(kid)))?;

            let place = (held.hold, kid);
            let statement = capsules.store_and_attest(&keys, |capsules| {
                keystore.keep_capsules(jurisdiction, place, capsules)
            });
            Ok::<_, CapsulesError>(statement?)
        })
        .await
        .map_err(|_| CapsulesError::Interrupted)?
    }

    /// Destroys the capsules of holds that have ended, once both the log and a second voter no
    /// longer list the hold for the capsules' key period. Capsules that come back with a restored
    /// backup are destroyed again.
    pub(super) async fn destroy_ended(
        &mut self,
        connection: &LeaderConnection<'_>,
        releases: &mut Releases,
        checkpoint: &CommitteesCheckpoint,
        stored: &[CapsuleSetId],
    ) -> Result<(), FollowerError> {
        for (hold, kid) in stored.iter().copied() {
            let lifecycle = connection.log().key_lifecycle();
            let needs = |closed: &PeriodClosed| closed.needs(hold);
            if lifecycle.is_orphan(kid, hold) {
                self.destroy_capsules(releases, (hold, kid))?;
                continue;
            }

            if lifecycle
                .closing(kid)
                .is_none_or(|(_, closed)| needs(closed))
            {
                continue;
            }

            if let Some(confirmed) = self.confirm_closing(connection, checkpoint, kid).await
                && !needs(confirmed.closed())
            {
                self.destroy_capsules(releases, (hold, kid))?;
                tracing::info!(shard = %self.member.shard, %hold, period = %kid, "a hold has ended; its capsules were destroyed");
            }
        }

        Ok(())
    }

    /// Destroys capsules both on disk and in memory. A release that waits for its leaf has the
    /// capsules and the hold's key in memory, and a completed release has the shares from them.
    fn destroy_capsules(
        &self,
        releases: &mut Releases,
        place: CapsuleSetId,
    ) -> Result<(), KeystoreError> {
        releases.drop_opened_parts(DestroyedSecret::Capsules(place));
        self.member
            .approver
            .keystore
            .destroy_capsules(self.member.shard.jurisdiction, place)
    }
}

impl Member {
    /// Loads the capsules that a release needs for key periods whose keys are destroyed. Only the
    /// capsules of active holds are used.
    pub(crate) async fn load_release_capsules(
        &self,
        follower: &LogFollower,
        labels: &VerifiedLabels,
        now: Timestamp,
    ) -> Result<KeptCapsules, FollowerError> {
        let jurisdiction = self.shard.jurisdiction;
        let keystore = &self.approver.keystore;
        let lifecycle = follower.key_lifecycle();
        let mut kids = labels.periods();
        let keys = self.approver.keys.lock().await;
        kids.retain(|kid| !keys.has_period_key(jurisdiction, *kid));
        drop(keys);

        let mut kept_capsules = KeptCapsules::default();
        for kid in kids {
            let active_holds = lifecycle
                .closing(kid)
                .into_iter()
                .flat_map(|(_, closed)| &closed.holds)
                .filter(|held| lifecycle.is_hold_active(held.hold, now));
            for held in active_holds {
                let capsules = keystore.read_capsules(jurisdiction, (held.hold, kid))?;
                let key = keystore.hold_key(jurisdiction, held.hold)?;
                if let (Some(key), Some(capsules)) = (key, capsules) {
                    kept_capsules.add(held.hold, key, capsules);
                }
            }
        }

        Ok(kept_capsules)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::Refusal;

    use super::*;

    /// Other failures end the stream, so that the approver looks for the leader again.
    #[test]
    fn a_hold_is_skipped_only_if_the_leader_would_refuse_it_again() {
        for (error, is_lasting) in [
            (
                LinkError::Refused(Refusal::NotFound("the hold".to_owned())),
                true,
            ),
            (LinkError::NotServed, true),
            (
                LinkError::Refused(Refusal::NotLeader { leader: None }),
                false,
            ),
            (LinkError::Refused(Refusal::Overloaded), false),
            (LinkError::Connection("closed".to_owned()), false),
            (LinkError::Malformed, false),
        ] {
            assert_eq!(is_lasting_refusal(&error), is_lasting, "{error}");
        }
    }
}
