//! Decides which approvers may skip checkpoints. Each checkpoint costs an approver a disk sync and
//! a signature, and a quorum of each committee is enough. While such quorums are busy with
//! releases, the other approvers are sent checkpoints less often. They stay close behind, and can
//! step in as soon as a busy approver goes silent.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::{Role, Slot};
use tokio::time::Instant;

use super::cosigners::Cosigners;

/// How long an approver counts as busy after its last release. Another release often follows.
const BUSY_PERIOD: Duration = Duration::from_secs(10);
/// The minimum interval between the checkpoints sent to an approver that has no release to make. It
/// is also the longest time for which cosigning a checkpoint depends on the busy approvers alone.
pub(super) const IDLE_INTERVAL: Duration = Duration::from_millis(100);

/// The connected approvers that are busy with releases, each with the time of its latest release
/// task.
#[derive(Default)]
pub(crate) struct BusyCosigners(BTreeMap<(Role, Slot), Instant>);

impl BusyCosigners {
    /// Marks an approver as busy, because it has a release to make.
    pub(super) fn insert(&mut self, seat: (Role, Slot), now: Instant) {
        self.0.insert(seat, now);
    }

    /// Forgets an approver that has disconnected.
    pub(super) fn remove(&mut self, seat: (Role, Slot)) {
        self.0.remove(&seat);
    }

    /// Returns whether an approver may skip checkpoints: it is not busy itself, and a quorum of
    /// each committee is.
    pub(super) fn may_idle(&self, seat: (Role, Slot), cosigners: &Cosigners, now: Instant) -> bool {
        let lately = |at: &Instant| now.duration_since(*at) < BUSY_PERIOD;
        let busy = self
            .0
            .iter()
            .filter(|(_, at)| lately(at))
            .map(|(seat, _)| *seat);
        let is_enough = |role: Role| {
            let of_role = busy.clone().filter(|(of, _)| *of == role).count();
            cosigners
                .quorum(role)
                .is_some_and(|needed| of_role >= needed)
        };
        Role::ALL.into_iter().all(is_enough) && busy.clone().all(|other| other != seat)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Threshold;

    use super::*;

    const WORKFLOW: Role = Role::Workflow;
    const LEGAL: Role = Role::LegalReview;

    fn seat(role: Role, number: u8) -> (Role, Slot) {
        (role, Slot::new(number).expect("a slot"))
    }

    /// Two of three must cosign. If either committee has fewer than two busy members, no approver
    /// may skip a checkpoint.
    #[test]
    fn members_rest_only_while_a_quorum_of_each_role_is_at_work() {
        let mut cosigners = Cosigners::default();
        for role in Role::ALL {
            let threshold = Threshold::new(2, 3).expect("2-of-3");
            cosigners.thresholds.insert(role, threshold);
        }

        let mut busy = BusyCosigners::default();
        let now = Instant::now();
        let spares = [seat(WORKFLOW, 3), seat(LEGAL, 3)];
        let rest = |busy: &BusyCosigners, now| {
            let rests = |seat: &(Role, Slot)| busy.may_idle(*seat, &cosigners, now);
            spares.iter().filter(|seat| rests(seat)).count()
        };

        for (role, number) in [(WORKFLOW, 1), (WORKFLOW, 2), (LEGAL, 1)] {
            busy.insert(seat(role, number), now);
            assert_eq!(rest(&busy, now), 0);
        }

        busy.insert(seat(LEGAL, 2), now);
        assert_eq!(rest(&busy, now), 2);
        assert!(!busy.may_idle(seat(LEGAL, 2), &cosigners, now));

        assert_eq!(rest(&busy, now + BUSY_PERIOD), 0, "they are done");
        busy.remove(seat(WORKFLOW, 1));
        assert_eq!(rest(&busy, now), 0, "one of them is gone");

        busy.insert(spares[0], now);
        assert_eq!(rest(&busy, now), 1, "another has taken its place");
        assert!(
            !BusyCosigners::default().may_idle(spares[0], &Cosigners::default(), now),
            "before anybody is named"
        );
    }
}
