//! Tracks the rounds of cosigning in one home group. A round collects the cosignatures for one
//! checkpoint, and is complete when enough approvers have signed.
//!
//! A round does not wait for the previous one. Approvers log their releases while the round with
//! the last approval is still open, and their shares wait for the next round. A few rounds are
//! therefore open at once. Every approver signs them in order, and a complete round ends all older
//! ones.
//!
//! Approvers wait for complete rounds, and verify every signature themselves. A well-formed
//! signature therefore counts at once, and is verified here a moment later. Once an approver has
//! sent an invalid one, its signatures are verified before they count. All other readers are shown
//! only verified signatures.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_tlog::{NoteSignature, NoteVerifier};
use bailiwick_types::limits::{CHECKPOINT_AGE, STAMP_LEAD};
use bailiwick_types::{Role, Slot, Timestamp};
use tokio::time::Instant;

use super::cosigners::Cosigners;
use super::pending_checkpoint::{CosignError, PendingCheckpoint};

/// The maximum number of checkpoints that collect cosignatures at the same time.
const MAX_OPEN_ROUNDS: usize = 4;
/// If the maximum number of checkpoints is collecting cosignatures, the oldest is dropped for a
/// larger one after this time.
const MAX_ROUND_WAIT: Duration = Duration::from_millis(250);
/// How long signatures count before they are verified. An invalid signature can delay those who
/// wait for a checkpoint by this much, and only once per approver.
const VERIFICATION_DELAY: Duration = Duration::from_millis(50);
/// A fully cosigned checkpoint is cosigned again after this long, so that it never becomes stale.
const REFRESH_PERIOD: Duration = Duration::from_mins(5);

/// A checkpoint is cosigned again after this long if a cosignature had a wrong date, so that orders
/// are released soon after the clock is corrected.
const MISDATED_PERIOD: Duration = Duration::from_secs(15);

/// The collection of cosignatures for one checkpoint.
#[derive(Clone)]
struct Round {
    /// The sequence number of this round of cosigning. It tells two rounds for the same log size
    /// apart.
    number: u64,
    pending: PendingCheckpoint,
    opened_at: Instant,
    /// The earliest date that a cosignature of this checkpoint may have, since none can have been
    /// made before the leader asked for it. Dates are in whole seconds.
    since: Timestamp,
    /// Whether a cosignature is dated ahead of this vault's clock. Either this clock is slow, or
    /// the other approvers will not count that signature.
    has_future_date: bool,
    /// Whether a cosignature's date has disagreed with this vault's clock, in either direction.
    is_misdated: bool,
    complete: bool,
}

impl Round {
    /// Adds a member's cosignature, unless its date is wrong.
    fn add_cosignature(
        &mut self,
        cosigners: &Cosigners,
        (role, slot): (Role, Slot),
        line: &str,
    ) -> Result<(), CosignError> {
        let now = clock::now();
        let mut join = |lead: Duration| {
            let times = self.since..=now.plus(lead);
            self.pending
                .add_cosignature(cosigners, role, slot, line, &times)
        };
        let joined = join(STAMP_LEAD);
        self.is_misdated |= matches!(joined, Err(CosignError::WrongTime { .. }));

        match joined {
            // Accept a date further ahead, because approvers judge dates by their own clocks and a
            // slow clock here must not block them.
            Err(CosignError::WrongTime { time, .. }) if time > now => {
                join(CHECKPOINT_AGE)?;
                self.has_future_date = true;
                Ok(())
            }
            joined => joined,
        }
    }
}

/// A checkpoint that is collecting cosignatures, in the form in which it is sent to an approver.
pub(super) struct OpenRound {
    pub(super) number: u64,
    pub(super) size: u64,
    /// The checkpoint as text, with the leader's signature and the cosignatures so far.
    pub(super) note: String,
}

/// A group's rounds of cosigning, which exist only while this vault is its leader.
#[derive(Default)]
pub(super) struct Rounds {
    last: u64,
    cosigners: Cosigners,
    /// The checkpoints that are collecting cosignatures, oldest first. Only the first can already
    /// have enough.
    open: VecDeque<Round>,
    /// The size and text of the latest checkpoint that has enough cosignatures. It includes
    /// unverified signatures, as it is sent to approvers.
    latest_complete: Option<(u64, String)>,
    /// The size and text of the latest checkpoint that has enough cosignatures, with verified
    /// signatures only.
    latest_verified: Option<(u64, String)>,
    /// The time since which a complete checkpoint has relied on unverified signatures.
    unverified_since: Option<Instant>,
    /// The approvers that have sent an invalid signature. Their signatures are verified before they
    /// count.
    distrusted: BTreeSet<(Role, Slot)>,
    /// Approvers whose invalid cosignatures were found while checking those of an approver that had
    /// sent an invalid one before. They stay here until [`Self::verify`] reports them.
    unreported: Vec<(Role, Slot)>,
    /// Whether the latest cosigned checkpoint is to be cosigned again at once.
    refresh: bool,
    /// The checkpoint that is to be published next, with its cosignatures. It keeps collecting them
    /// even after a larger checkpoint has enough.
    publication: Option<Round>,
}

impl Rounds {
    /// Returns the approvers that may cosign, as of the newest checkpoint that was sent for
    /// cosigning.
    pub(super) fn cosigners(&self) -> &Cosigners {
        &self.cosigners
    }

    /// Returns the size and text of the latest cosigned checkpoint, including unverified
    /// signatures. It is for approvers, which verify every signature.
    pub(super) fn latest_complete(&self) -> Option<&(u64, String)> {
        self.latest_complete.as_ref()
    }

    /// Returns the latest cosigned checkpoint as of the last call to [`Self::verify`], with only
    /// verified signatures. It is for all readers other than approvers.
    pub(super) fn latest_verified(&self) -> Option<&(u64, String)> {
        self.latest_verified.as_ref()
    }

    /// Returns the time until the latest cosigned checkpoint must be verified, or `None` if it has
    /// been.
    pub(super) fn verification_due_in(&self) -> Option<Duration> {
        let since = self.unverified_since?;
        Some(VERIFICATION_DELAY.saturating_sub(since.elapsed()))
    }

    /// Returns whether invalid signatures have been found that [`Self::verify`] has not reported
    /// yet.
    pub(super) fn has_unreported_forgers(&self) -> bool {
        !self.unreported.is_empty()
    }

    /// Verifies the latest cosigned checkpoint. Returns the approvers whose signatures were found
    /// invalid, now or since the last call. Without their signatures, the checkpoint may be
    /// incomplete again.
    pub(super) fn verify(&mut self) -> Vec<(Role, Slot)> {
        self.unverified_since = None;
        let mut forgers = std::mem::take(&mut self.unreported);
        if self.open.front().is_none_or(|oldest| !oldest.complete) {
            // No checkpoint has enough cosignatures. If one seemed to, it relied on an invalid
            // signature.
            self.latest_complete = None;
            return forgers;
        }

        forgers.extend(self.verify_round(0));
        if !forgers.is_empty() {
            // Also verify the cosignatures of the other pending checkpoints, which the same
            // approvers may have forged.
            for at in 1..self.open.len() {
                forgers.extend(self.verify_round(at));
            }
        }

        let latest = &self.open[0];
        let size = latest.pending.size();
        let pending = &latest.pending;
        self.latest_complete = latest.complete.then(|| (size, pending.note()));
        if latest.complete {
            self.latest_verified = Some((size, pending.verified().to_text()));
        }

        forgers
    }

    /// Verifies the cosignatures of one checkpoint, and returns the signers of invalid ones. From
    /// now on, their signatures are verified before they count.
    fn verify_round(&mut self, at: usize) -> Vec<(Role, Slot)> {
        let round = &mut self.open[at];
        let forgers = round.pending.verify();
        if !forgers.is_empty() && !round.pending.is_complete(&self.cosigners) {
            round.complete = false;
        }
        self.distrusted.extend(&forgers);
        forgers
    }

    /// Returns the latest checkpoint that has enough cosignatures, if they have been verified.
    pub(super) fn verified_round(&self) -> Option<&PendingCheckpoint> {
        if self.unverified_since.is_some() {
            return None;
        }
        self.open
            .iter()
            .rev()
            .find(|round| round.complete)
            .map(|round| &round.pending)
    }

    /// Adds a witness's signature to the cosigned checkpoint of `size` leaves, and returns whether
    /// it is valid. Returns `None` if that checkpoint is neither the latest nor the next to be
    /// published.
    pub(super) fn add_witness_signature(
        &mut self,
        size: u64,
        witness: &NoteVerifier,
        line: NoteSignature,
    ) -> Option<bool> {
        let of_size = |round: &&mut Round| round.pending.size() == size;
        let published = self
            .publication
            .as_mut()
            .filter(of_size)
            .map(|round| round.pending.add_witness_signature(witness, line.clone()));
        let Some(complete) = self
            .open
            .iter_mut()
            .rev()
            .find(|round| round.complete)
            .filter(of_size)
        else {
            return published;
        };

        let joined = complete.pending.add_witness_signature(witness, line);
        self.latest_complete = Some((size, complete.pending.note()));
        Some(joined)
    }

    /// Returns the checkpoint that is to be published next, once enough verified signatures have
    /// been collected.
    pub(super) fn publication(&mut self) -> Option<&PendingCheckpoint> {
        let round = self.publication.as_mut()?;
        self.distrusted.extend(round.pending.verify());
        round
            .pending
            .is_complete(&self.cosigners)
            .then_some(&round.pending)
    }

    /// Starts collecting cosignatures for the checkpoint that is to be published next.
    pub(super) fn open_publication(&mut self, pending: PendingCheckpoint, cosigners: Cosigners) {
        self.open(pending, cosigners);
        self.publication = self.open.back().cloned();
    }

    /// Asks for the log's current checkpoint to be cosigned again, so that its cosignatures carry
    /// the current date.
    pub(super) fn refresh(&mut self) {
        self.refresh = true;
    }

    /// Forgets all checkpoints and their cosignatures. The counter that numbers the rounds of
    /// cosigning is kept, because a vault that becomes leader again must not reuse a number.
    pub(super) fn reset(&mut self) {
        *self = Self {
            last: self.last,
            ..Self::default()
        };
    }

    /// Returns whether to start collecting cosignatures for a checkpoint of `size` leaves now.
    pub(super) fn should_open(&self, size: u64) -> bool {
        let Some(newest) = self.open.back() else {
            return size > 0;
        };

        if size <= newest.pending.size() {
            // Ask for fresh cosignatures even if the checkpoint never got enough. An approver is
            // asked only once in each round of cosigning, and its signature may not have counted.
            // Edges judge a cosignature's age by the wall clock, which can jump ahead.
            let age = clock::now().since(newest.since.plus(STAMP_LEAD));

            let period = if newest.is_misdated {
                MISDATED_PERIOD
            } else {
                REFRESH_PERIOD
            };
            return self.refresh || age.max(newest.opened_at.elapsed()) > period;
        }

        let mut waiting = self.open.iter().filter(|round| !round.complete);
        let oldest_is_old = waiting
            .next()
            .is_none_or(|round| round.opened_at.elapsed() > MAX_ROUND_WAIT);
        waiting.count() + 1 < MAX_OPEN_ROUNDS || oldest_is_old
    }

    /// Returns whether a log of `size` leaves has grown beyond the newest checkpoint that was sent
    /// for cosigning.
    pub(super) fn is_behind(&self, size: u64) -> bool {
        size > self.open.back().map_or(0, |round| round.pending.size())
    }

    /// Starts collecting cosignatures for a checkpoint.
    pub(super) fn open(&mut self, pending: PendingCheckpoint, cosigners: Cosigners) {
        self.cosigners = cosigners;
        self.refresh = false;
        self.last += 1;

        let since = clock::now().minus(STAMP_LEAD);
        self.open.push_back(Round {
            number: self.last,
            pending,
            opened_at: Instant::now(),
            since: Timestamp::from_seconds(since.seconds()),
            has_future_date: false,
            is_misdated: false,
            complete: false,
        });

        // Never drop the checkpoint that has enough cosignatures, because it is the one that
        // readers are shown.
        let complete = usize::from(self.open[0].complete);
        while self.open.len() - complete > MAX_OPEN_ROUNDS {
            self.open.remove(complete);
        }
    }

    /// Adds an approver's cosignature to the checkpoint of `size` leaves, and returns whether
    /// approvers should be notified. They should be if the checkpoint has just got enough
    /// cosignatures, or if it already had enough but one is dated in the future, which they may not
    /// count.
    ///
    /// # Errors
    /// [`CosignError`] if the signature is not well formed for that approver, or is invalid and
    /// from a distrusted approver.
    pub(super) fn add_cosignature(
        &mut self,
        role: Role,
        slot: Slot,
        size: u64,
        line: &str,
    ) -> Result<bool, CosignError> {
        let of_size = |round: &Round| round.pending.size() == size;
        let seat = (role, slot);
        if let Some(round) = self.publication.as_mut().filter(|round| of_size(round)) {
            // An error is reported below, where the same round is open.
            let _ = round.add_cosignature(&self.cosigners, seat, line);
        }
        let Some(at) = self.open.iter().rposition(of_size) else {
            return Ok(false);
        };
        self.open[at].add_cosignature(&self.cosigners, seat, line)?;

        if self.distrusted.contains(&seat) {
            let forgers = self.verify_round(at);
            let others = forgers.iter().filter(|forger| **forger != seat);
            self.unreported.extend(others);
            if forgers.contains(&seat) {
                return Err(CosignError::InvalidSignature { role, slot });
            }
        }

        let round = &mut self.open[at];
        if !round.pending.is_complete(&self.cosigners) {
            return Ok(false);
        }

        let first = !std::mem::replace(&mut round.complete, true);
        let number = round.number;
        let latest_complete = Some((size, round.pending.note()));
        let is_fuller = round.has_future_date && self.latest_complete != latest_complete;
        self.latest_complete = latest_complete;
        self.open.retain(|round| round.number >= number);
        if first {
            self.unverified_since.get_or_insert_with(Instant::now);
        }

        Ok(first || is_fuller)
    }

    /// Returns the checkpoints whose rounds of cosigning are numbered higher than `number`, in
    /// order.
    pub(super) fn opened_after(&self, number: u64) -> Vec<OpenRound> {
        self.open
            .iter()
            .filter(|round| round.number > number)
            .map(|round| OpenRound {
                number: round.number,
                size: round.pending.size(),
                note: round.pending.note(),
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_tlog::Checkpoint;

    use super::*;
    use crate::cosigning::test_cosigners::{cosigners, key, line, slot};

    fn checkpoint(size: u64) -> Checkpoint {
        Checkpoint::new("example/FR", size, [9; 32]).expect("valid")
    }

    fn open(rounds: &mut Rounds, size: u64) {
        let name = "vault-1".parse().expect("a name");
        let pending = PendingCheckpoint::sign(&name, &key(7), checkpoint(size)).expect("signs");
        rounds.open(pending, cosigners());
    }

    /// Sends an approver's cosignature for the checkpoint of `size` leaves, made over the
    /// checkpoint of `signed` leaves. It is invalid if the two differ.
    fn send(
        rounds: &mut Rounds,
        member: (Role, u8),
        size: u64,
        signed: u64,
    ) -> Result<bool, CosignError> {
        send_dated(rounds, member, size, signed, clock::now())
    }

    /// Sends a cosignature for the checkpoint of `size` leaves, made over the one of `signed`
    /// leaves and dated `at`.
    fn send_dated(
        rounds: &mut Rounds,
        (role, number): (Role, u8),
        size: u64,
        signed: u64,
        at: Timestamp,
    ) -> Result<bool, CosignError> {
        let line = line(role, number, &checkpoint(signed), at);
        rounds.add_cosignature(role, slot(number), size, &line)
    }

    /// Lets two members of each committee sign, and returns whether the last signature completed
    /// the round.
    fn sign(rounds: &mut Rounds, size: u64) -> bool {
        let [workflow, legal] = Role::ALL;
        let joined = [(workflow, 1), (workflow, 2), (legal, 1), (legal, 2)]
            .map(|member| send(rounds, member, size, size).expect("joins"));
        joined[3]
    }

    #[test]
    fn a_larger_checkpoint_does_not_wait_for_the_one_before() {
        let mut rounds = Rounds::default();
        assert!(!rounds.should_open(0), "an empty log is not cosigned");
        assert!(rounds.should_open(3));

        open(&mut rounds, 3);
        assert!(!rounds.should_open(3), "the same size, and fresh");
        for size in 4..=6 {
            assert!(rounds.should_open(size));
            open(&mut rounds, size);
        }

        assert!(!rounds.should_open(7), "as many are under way as may be");
        assert!(rounds.is_behind(7));
        assert!(sign(&mut rounds, 5));
        assert_eq!(rounds.latest_complete().map(|(size, _)| *size), Some(5));
        assert!(
            rounds.should_open(7),
            "the ones before the complete one are over"
        );
        assert!(sign(&mut rounds, 6));
        assert!(!sign(&mut rounds, 4), "what is over collects no more");
        assert_eq!(rounds.latest_complete().map(|(size, _)| *size), Some(6));
    }

    /// The size to be published keeps collecting cosignatures, even if the log grows and a larger
    /// checkpoint completes first.
    #[test]
    fn published_size_keeps_collecting_cosignatures() {
        let ([workflow, legal], mut rounds) = (Role::ALL, Rounds::default());
        let name = "vault-1".parse().expect("a name");
        let pending = PendingCheckpoint::sign(&name, &key(7), checkpoint(64)).expect("signs");
        rounds.open_publication(pending, cosigners());
        assert_eq!(send(&mut rounds, (workflow, 1), 64, 64), Ok(false));

        open(&mut rounds, 65);
        assert!(sign(&mut rounds, 65));
        assert!(rounds.publication().is_none(), "one member has signed it");

        for member in [(workflow, 2), (legal, 1), (legal, 3)] {
            assert_eq!(send(&mut rounds, member, 64, 64), Ok(false));
        }

        let published = rounds
            .publication()
            .expect("both committees have signed it");
        assert_eq!(published.size(), 64);
        assert_eq!(rounds.latest_complete().map(|(size, _)| *size), Some(65));
    }

    /// A log that does not grow is cosigned again, or else its checkpoint would become stale and
    /// edges could open no session. A vault that becomes leader again keeps counting rounds, or
    /// else the approvers' streams would mistake a new round for an old one.
    #[test]
    fn a_refreshed_round_of_the_same_size_is_another_round() {
        let mut rounds = Rounds::default();
        open(&mut rounds, 3);
        assert!(sign(&mut rounds, 3));

        let first = rounds.opened_after(0).pop().expect("a round").number;
        open(&mut rounds, 3);
        let second = rounds.opened_after(first).pop().expect("another round");
        assert_eq!(second.size, 3);
        assert!(sign(&mut rounds, 3), "its cosignatures are collected anew");
        assert!(!rounds.should_open(3));

        rounds.refresh();
        assert!(
            rounds.should_open(3),
            "a checkpoint that is to be published is new"
        );

        rounds.reset();
        assert!(rounds.latest_complete().is_none() && rounds.opened_after(0).is_empty());
        open(&mut rounds, 3);
        assert!(rounds.opened_after(second.number).len() == 1);
    }

    /// Attack: an approver cosigns each checkpoint at once, but with a date long ago. If that
    /// counted, the checkpoint could not be published, and other approvers would be one signature
    /// short.
    #[test]
    fn cosignature_with_a_wrong_date_does_not_count() {
        let mut rounds = Rounds::default();
        let member = (Role::Workflow, 3);
        open(&mut rounds, 3);

        let hour = Duration::from_hours(1);
        for at in [Timestamp::from_seconds(1), clock::now().plus(hour)] {
            let joined = send_dated(&mut rounds, member, 3, 3, at);
            assert_matches!(joined, Err(CosignError::WrongTime { .. }), "{at}");
        }

        let slow = clock::now().minus(STAMP_LEAD);
        let joined = send_dated(&mut rounds, (Role::Workflow, 1), 3, 3, slow);
        assert_eq!(joined, Ok(false), "as slow as a clock may be");
        assert_eq!(send(&mut rounds, (Role::LegalReview, 1), 3, 3), Ok(false));
        assert_eq!(send(&mut rounds, (Role::LegalReview, 2), 3, 3), Ok(false));
        assert_eq!(send(&mut rounds, member, 3, 3), Ok(true));

        open(&mut rounds, 3);
        assert!(!rounds.should_open(3));
        rounds.refresh();
        assert!(rounds.should_open(3), "who signed it is asked again");
    }

    #[test]
    fn a_checkpoint_is_soon_cosigned_again_only_after_a_wrong_date() {
        let now = clock::now();
        let error = Duration::from_mins(15);
        for (at, is_repeated) in [
            (now, false),
            (now.plus(error), true),
            (now.plus(error / 3), true),
            (now.minus(error), true),
        ] {
            let mut rounds = Rounds::default();
            open(&mut rounds, 3);
            rounds.open[0].since = now.minus(STAMP_LEAD + 2 * MISDATED_PERIOD);
            let _ = send_dated(&mut rounds, (Role::LegalReview, 1), 3, 3, at);
            assert_eq!(rounds.should_open(3), is_repeated, "{at}");
            open(&mut rounds, 3);
            assert!(!rounds.should_open(3));
        }
    }

    #[test]
    fn a_checkpoint_is_cosigned_again_after_the_clock_has_jumped_ahead() {
        let mut rounds = Rounds::default();
        open(&mut rounds, 3);
        assert!(!rounds.should_open(3));
        let round = rounds.open.back_mut().expect("a round");
        round.since = round.since.minus(2 * REFRESH_PERIOD);
        assert!(rounds.should_open(3));
    }

    /// A leader with a slow clock still accepts cosignatures. If instead an approver's clock is
    /// fast, the others do not count its signature, so they are notified of the next one.
    #[test]
    fn a_line_ahead_of_the_leaders_clock_counts() {
        let ([workflow, legal], mut rounds) = (Role::ALL, Rounds::default());
        open(&mut rounds, 3);
        let ahead = clock::now().plus(STAMP_LEAD * 3);
        let joined = [(workflow, 1), (workflow, 2), (legal, 1), (legal, 2)]
            .map(|member| send_dated(&mut rounds, member, 3, 3, ahead));
        assert_eq!(joined, [Ok(false), Ok(false), Ok(false), Ok(true)]);
        assert_eq!(send(&mut rounds, (legal, 3), 3, 3), Ok(true));
        let again = send(&mut rounds, (legal, 3), 3, 3);
        assert_eq!(again, Ok(false), "that is no news");
    }

    /// Attack: an approver sends a well-formed but invalid signature, so that the others would wait
    /// forever for a valid checkpoint.
    #[test]
    fn invalid_cosignature_is_removed_and_never_shown_to_readers() {
        let ([workflow, legal], mut rounds) = (Role::ALL, Rounds::default());
        open(&mut rounds, 3);
        let looks_right = send(&mut rounds, (workflow, 1), 3, 2);
        assert_eq!(looks_right, Ok(false));

        let honest = [(workflow, 2), (legal, 1), (legal, 2)];
        let joined = honest.map(|member| send(&mut rounds, member, 3, 3));
        assert_eq!(joined, [Ok(false), Ok(false), Ok(true)]);
        assert!(rounds.latest_complete().is_some() && rounds.verification_due_in().is_some());
        assert!(rounds.latest_verified().is_none(), "nobody has verified it");
        assert!(
            rounds.verified_round().is_none(),
            "no witness is asked for it"
        );
        assert_eq!(rounds.verify(), [(workflow, slot(1))]);
        assert!(rounds.latest_complete().is_none() && rounds.latest_verified().is_none());

        let honest = send(&mut rounds, (workflow, 3), 3, 3);
        assert_eq!(honest, Ok(true), "it takes the other's place");
        assert!(rounds.verify().is_empty() && rounds.verification_due_in().is_none());

        let shown = rounds.latest_verified().cloned();
        assert!(shown.is_some() && rounds.latest_complete() == shown.as_ref());
        assert!(rounds.verified_round().is_some());

        // Another invalid signature arrives after the checkpoint is complete.
        assert_eq!(send(&mut rounds, (legal, 3), 3, 2), Ok(false));
        assert_ne!(rounds.latest_complete(), shown.as_ref());
        assert_eq!(rounds.latest_verified(), shown.as_ref());
        assert_eq!(rounds.verify(), [(legal, slot(3))]);
        assert!(
            rounds.latest_complete() == shown.as_ref()
                && rounds.latest_verified() == shown.as_ref()
        );

        open(&mut rounds, 4);
        let again = send(&mut rounds, (workflow, 1), 4, 2);
        let refused = CosignError::InvalidSignature {
            role: workflow,
            slot: slot(1),
        };
        assert_eq!(again, Err(refused), "it is not believed a second time");
        assert!(sign(&mut rounds, 4), "what is true counts");
    }

    /// A signature from a distrusted approver triggers verification of the whole round, which also
    /// exposes other forgers.
    #[test]
    fn checking_a_distrusted_member_reports_other_forgers() {
        let ([workflow, legal], mut rounds) = (Role::ALL, Rounds::default());
        open(&mut rounds, 3);
        assert!(sign(&mut rounds, 3));
        assert_eq!(send(&mut rounds, (legal, 3), 3, 2), Ok(false));
        assert_eq!(rounds.verify(), [(legal, slot(3))]);

        open(&mut rounds, 4);
        assert_eq!(send(&mut rounds, (workflow, 1), 4, 2), Ok(false));
        let honest = [(workflow, 2), (legal, 1), (legal, 2)];
        let joined = honest.map(|member| send(&mut rounds, member, 4, 4));
        assert_eq!(joined, [Ok(false), Ok(false), Ok(true)]);
        assert!(send(&mut rounds, (legal, 3), 4, 2).is_err());
        assert!(rounds.has_unreported_forgers());
        assert_eq!(rounds.verify(), [(workflow, slot(1))]);
        assert!(
            rounds.latest_complete().is_none(),
            "it is not complete any more"
        );
        assert!(!rounds.has_unreported_forgers());
    }
}
