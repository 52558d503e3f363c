//! The answered orders of the three-year simulation. Approvers assess them, both quorums approve
//! and release, the recipient acknowledges, and the subjects are informed. Some are informed only
//! after the day on which the request would normally have been deleted.
//!
//! The records are not decrypted here. The test only signs the releases.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::statement::Stated;
use bailiwick_shard::{CommandBody, Outcome};
use bailiwick_types::store::ReadStore;
use bailiwick_types::{Digest, RequestId, RequestState, Role};

use super::{LASTING, Lapse};
use crate::world::*;

/// One in this many orders is answered, and the subjects of every second answered one are informed
/// late. Twice this number divides the days between the two measurements, so that both see equally
/// many.
pub const ANSWERED_EVERY: u32 = 10;
/// The number of days until a late subject is informed. A request whose subjects were informed is
/// deleted after 408 days.
const TOLD_LATE_DAYS: u32 = 420;
/// The number of days after which every answered request is gone. One that waits for its subjects
/// to be informed is checked every 30 days, and so is deleted on day 438.
const FORGOTTEN_DAYS: u32 = 440;

/// The orders that were answered.
#[derive(Default)]
pub struct Answers {
    /// Each answered request, with the day of its answer.
    all: Vec<(u32, RequestId)>,
    /// The requests whose subjects are still to be informed, by the day on which they will be.
    untold: BTreeMap<u32, Vec<RequestId>>,
}

impl Lapse {
    /// Takes a request of this day through assessment, approval and release to its delivery.
    pub fn answer(&mut self, day: u32, request: RequestId) {
        self.world.assess_all(request, AssessedDisposition::Review);
        self.approve(request);
        self.world.disclose(request);

        let count = 6;
        let manifest = Digest([7; 32]);
        let delivery = CommandBody::RecordDelivery { request, count };
        let delivered = self.world.by("desk", delivery);
        let state = self.world.view(request).state;
        assert_eq!(state, RequestState::Delivered, "{delivered:?}");

        let answer = CommandBody::LogAnswer { request, manifest };
        assert_eq!(self.world.by("desk", answer), Outcome::Accepted);
        self.answers.all.push((day, request));

        if self.answers.all.len().is_multiple_of(2) {
            let later = self.answers.untold.entry(day + TOLD_LATE_DAYS);
            later.or_default().push(request);
        } else {
            self.tell(request);
        }
    }

    /// Has two current reviewers of each committee approve a request.
    fn approve(&mut self, request: RequestId) {
        for role in Role::ALL {
            for number in 1..=2 {
                let person = self.people.reviewer(role, slot(number));
                let statement = self.world.statement(request, role, number);
                let approval = Approval::sign(statement, &person.key);
                let decided = self.world.by(person.name.as_str(), decide(approval));
                assert_matches!(decided, Outcome::Decided { .. });
            }
        }
    }

    /// Informs the subjects that are due on this day. This fails if their request was deleted too
    /// early.
    pub fn tell_late(&mut self, day: u32) {
        for request in self.answers.untold.remove(&day).unwrap_or_default() {
            self.tell(request);
        }
    }

    fn tell(&mut self, request: RequestId) {
        let state = self
            .world
            .stated(request, "intake-1", Stated::NoticeSettled);
        assert_eq!(state, RequestState::Closed);
    }

    /// Asserts that no row still refers to an order that was answered long ago. Such rows would be
    /// too few to show in the store's size.
    pub fn check_answers_forgotten(&self, day: u32) {
        let old: BTreeSet<[u8; 32]> = self
            .answers
            .all
            .iter()
            .filter(|(answered, _)| answered + FORGOTTEN_DAYS <= day)
            .map(|(_, request)| request.0)
            .collect();
        assert!(!old.is_empty(), "no order was answered long enough ago");

        let store = &self.world.store;
        let tables = store.tables().unwrap().into_iter();
        for table in tables.filter(|table| !LASTING.contains(&table.kind)) {
            for (key, value) in store.scan_prefix(table, &[], usize::MAX).unwrap() {
                // A row refers to a request by having its id in the key, or at the start of the
                // value.
                let mut ids = key.windows(32).chain(value.get(..32));
                assert!(
                    !ids.any(|id: &[u8]| old.contains(id)),
                    "{table:?} still has a row of an answered order"
                );
            }
        }
    }
}
