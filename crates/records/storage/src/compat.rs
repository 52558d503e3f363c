//! The words by which released programs recognise damage, in a [`StoreError`] and in a vault's
//! health report.

use bailiwick_types::store::StoreError;

use crate::damage::StoreFault;

const DAMAGED: &str = " is damaged";

/// Returns whether an error of this crate says that a file is damaged. New code matches on
/// [`StoreFault`], or asks [`crate::RecordStore::is_damaged`].
pub fn is_damage(error: &StoreError) -> bool {
    error.0.contains(DAMAGED)
}

/// Adds the words to a description of damage, unless it has them.
pub(crate) fn with_damage_mark(description: &str) -> String {
    if description.contains(DAMAGED) {
        description.to_owned()
    } else {
        format!("the store{DAMAGED}: {description}")
    }
}

impl From<StoreFault> for StoreError {
    fn from(fault: StoreFault) -> Self {
        match fault {
            StoreFault::Damaged(description) => Self(with_damage_mark(&description)),
            StoreFault::Failed(description) => Self(description),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn released_programs_recognise_damage_in_any_wording() {
        assert!(is_damage(&StoreFault::Damaged("kaputt".to_owned()).into()));
        assert!(!is_damage(&StoreFault::Failed("kaputt".to_owned()).into()));
    }
}
