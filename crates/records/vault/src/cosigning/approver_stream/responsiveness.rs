//! Tracks whether a connected approver acknowledges the sessions that are sealed to it. An approver
//! without its private keys, for example with an empty data folder, still follows and cosigns the
//! log but cannot decrypt its parts. It is then not counted towards its committee's quorum.
//!
//! A session that no approver could decrypt is the edge's fault, and is not held against the
//! approver.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::store::StoreError;
use bailiwick_types::{SessionId, Timestamp};
use tokio::time::Instant;

/// The time after which an unanswered session counts against an approver. An approver normally
/// answers within a second, or as soon as it has seen a new certificate.
const ANSWER_DEADLINE: Duration = Duration::from_secs(20);

/// The record of which sessions one approver has answered.
#[derive(Default)]
pub(super) struct Responsiveness {
    /// The unanswered sessions, each with its end time and the time at which the approver was told
    /// of it.
    awaited: BTreeMap<SessionId, (Timestamp, Instant)>,
    /// The time at which the approver was told of the latest session that it answered.
    answered: Option<Instant>,
    is_unresponsive: bool,
}

impl Responsiveness {
    /// Returns whether the approver has stopped answering sessions that other approvers can
    /// decrypt.
    pub(super) fn is_unresponsive(&self) -> bool {
        self.is_unresponsive
    }

    /// Updates the record of an approver's answers from the sessions that it has not answered yet,
    /// given with their end times. `is_opened` says whether any approver has decrypted its part of
    /// a session.
    ///
    /// # Errors
    /// Returns any [`StoreError`] from `is_opened`.
    pub(super) fn record(
        &mut self,
        unanswered: &BTreeMap<SessionId, Timestamp>,
        time: Timestamp,
        now: Instant,
        is_opened: impl Fn(SessionId) -> Result<bool, StoreError>,
    ) -> Result<(), StoreError> {
        // Sessions that have ended do not count.
        self.awaited.retain(|_, (end, _)| time < *end);
        let answered = self
            .awaited
            .extract_if(.., |sid, _| !unanswered.contains_key(sid))
            .map(|(_, (_, told))| told)
            .max();
        if answered > self.answered {
            self.answered = answered;
            self.is_unresponsive = false;
        }

        for (sid, end) in unanswered {
            let (_, told) = *self.awaited.entry(*sid).or_insert((*end, now));
            let is_late = now.duration_since(told) >= ANSWER_DEADLINE && Some(told) > self.answered;
            if is_late && !self.is_unresponsive {
                self.is_unresponsive = is_opened(*sid)?;
            }
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const END: Timestamp = Timestamp(1000);

    /// An approver that ignores sessions which others decrypt is unresponsive. Once it answers a
    /// newer session, it counts again, even if older ones stay unanswered.
    #[test]
    fn approver_that_ignores_valid_sessions_is_unresponsive() {
        let mut responsiveness = Responsiveness::default();
        let begun = Instant::now();
        let mut look = |sessions: &[u8], opened: &[u8], seconds, time| {
            let unanswered = sessions.iter().map(|sid| (SessionId([*sid; 32]), END));
            let now = begun + Duration::from_secs(seconds);
            let is_opened = |sid: SessionId| Ok(opened.contains(&sid.0[0]));
            responsiveness
                .record(&unanswered.collect(), Timestamp(time), now, is_opened)
                .expect("a read");
            responsiveness.is_unresponsive()
        };

        assert!(!look(&[1], &[1], 0, 0), "it was told a moment ago");
        assert!(!look(&[], &[1], 1, 0));
        assert!(!look(&[2], &[], 10, 0));
        assert!(!look(&[2], &[], 40, 0), "nobody has opened it");
        assert!(look(&[2], &[2], 45, 0));
        assert!(look(&[], &[], 50, END.0), "it has ended, unanswered");

        let mut look = |sessions: &[u8], seconds| {
            let unanswered = sessions.iter().map(|sid| (SessionId([*sid; 32]), END));
            let now = begun + Duration::from_secs(seconds);
            responsiveness
                .record(&unanswered.collect(), Timestamp(0), now, |_| Ok(true))
                .expect("a read");
            responsiveness.is_unresponsive()
        };
        assert!(look(&[3], 60));
        assert!(look(&[3, 4], 90), "it was told of the next one just now");
        assert!(!look(&[3], 91), "that one is answered");
        assert!(!look(&[3], 200), "the old one never will be");
    }
}
