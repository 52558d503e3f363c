//! Reduces the results of a repeated search to the confirmations up to its order's first minute.

use bailiwick_types::{Category, Minute};

use super::{FoundFile, FoundPerson};

impl FoundFile {
    /// Leaves out the confirmations of numbers after `minute`, and the people who have no other.
    pub(crate) fn keep_until(&mut self, minute: Minute) {
        for searched in &mut self.searched {
            if searched.kind == Category::Phone {
                searched
                    .people
                    .retain_mut(|person| person.keep_until(minute));
            }
        }
    }
}

impl FoundPerson {
    /// Leaves out the confirmations after `minute`, and returns whether any is left.
    fn keep_until(&mut self, minute: Minute) -> bool {
        let (kept, later): (Vec<_>, Vec<_>) = self
            .confirmations()
            .into_iter()
            .partition(|confirmation| confirmation.at <= minute.0);
        let Some(last) = kept.iter().map(|confirmation| confirmation.at).max() else {
            return false;
        };
        if later.is_empty() {
            return true;
        }

        self.last = Minute(last).to_string();
        self.records = kept.len();
        self.confirmations = kept;

        // A damaged proof stays, and is reported when the order is entered.
        let mut proofs = std::mem::take(&mut self.proofs);
        proofs.retain(|proof| {
            !self
                .read(proof)
                .is_ok_and(|record| minute < record.label.minute)
        });
        self.proofs = proofs;
        true
    }
}
