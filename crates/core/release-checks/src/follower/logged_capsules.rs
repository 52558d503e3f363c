//! The logged statements about capsules, which say which member keeps capsules for which records of
//! a closed period. [`crate::KeyLifecycle`] folds them. They are persisted after it, so that the
//! stored format is unchanged when there are no capsules.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::closing::{HOLDS_OF_A_PERIOD, HeldInPeriod, PeriodClosed};
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_types::{HoldId, KeyId};
use serde::{Deserialize, Serialize};

/// The maximum number of statements kept for one period: 14 slots for each hold that a closing leaf
/// can name.
const STATEMENTS: usize = 14 * HOLDS_OF_A_PERIOD;

/// Statements about capsules of periods whose keys are due.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LoggedCapsules {
    /// For each period, the statements about the holds in its latest closing.
    kept: BTreeMap<KeyId, Vec<CapsuleStatement>>,
    /// The key periods and holds for which the approver itself has stated that it keeps capsules.
    /// An entry stays even if a leader later omits the hold from the list of those that need the
    /// period, because that alone must not get the capsules deleted.
    own: BTreeSet<(KeyId, HoldId)>,
}

/// Returns whether a statement is about exactly these records.
fn is_about(statement: &CapsuleStatement, held: &HeldInPeriod) -> bool {
    (statement.hold, statement.count, statement.root) == (held.hold, held.count, held.root)
}

impl LoggedCapsules {
    /// Returns whether no statement has been recorded.
    pub fn is_empty(&self) -> bool {
        self.kept.is_empty() && self.own.is_empty()
    }

    /// Returns the state that carries over to the log that continues this one, in which members
    /// state their capsules again.
    pub(crate) fn for_continued_log(&self) -> Self {
        Self {
            kept: BTreeMap::new(),
            own: self.own.clone(),
        }
    }

    /// Records a statement about a closed period. `is_own` is true if the member itself signed it.
    pub(crate) fn keep_statement(&mut self, statement: &CapsuleStatement, is_own: bool) {
        if is_own {
            self.own.insert((statement.kid, statement.hold));
        }
        let statements = self.kept.entry(statement.kid).or_default();
        if statements.len() < STATEMENTS && !statements.contains(statement) {
            statements.push(*statement);
        }
    }

    /// Handles a period that was closed again, dropping statements about records that the new
    /// closing does not name.
    pub(crate) fn close(&mut self, closed: &PeriodClosed) {
        if let Some(statements) = self.kept.get_mut(&closed.kid) {
            statements.retain(|existing| closed.holds.iter().any(|held| is_about(existing, held)));
        }
    }

    /// Forgets the statements about a period, but not which capsules the member itself keeps.
    pub(crate) fn forget_period(&mut self, kid: KeyId) {
        self.kept.remove(&kid);
    }

    /// Returns the statements about a period, unverified.
    pub(crate) fn statements_for_period(&self, kid: KeyId) -> &[CapsuleStatement] {
        self.kept.get(&kid).map_or(&[], Vec::as_slice)
    }

    /// Iterates over the statements about exactly these records, unverified.
    pub(crate) fn statements_about(
        &self,
        kid: KeyId,
        held: HeldInPeriod,
    ) -> impl Iterator<Item = &CapsuleStatement> {
        self.statements_for_period(kid)
            .iter()
            .filter(move |existing| is_about(existing, &held))
    }

    /// Returns whether the member keeps capsules for a hold's records in a period.
    pub(crate) fn has_own_capsules(&self, kid: KeyId, hold: HoldId) -> bool {
        self.own.contains(&(kid, hold))
    }

    /// Returns whether the member keeps any capsules for a period.
    pub(crate) fn has_own_capsules_in_period(&self, kid: KeyId) -> bool {
        self.own.iter().any(|(period, _)| *period == kid)
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Signature;
    use bailiwick_types::{Digest, Role, Slot};

    use super::*;

    #[test]
    fn only_a_members_own_statement_is_left_to_save_once_its_period_is_forgotten() {
        let statement = CapsuleStatement {
            hold: HoldId([1; 32]),
            kid: KeyId([2; 32]),
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            count: 3,
            root: Digest::default(),
            signature: Signature([0; 64]),
        };

        for is_own in [false, true] {
            let mut capsules = LoggedCapsules::default();
            capsules.keep_statement(&statement, is_own);
            assert!(!capsules.is_empty());

            capsules.forget_period(statement.kid);
            assert_eq!(capsules.is_empty(), !is_own);
        }
    }
}
