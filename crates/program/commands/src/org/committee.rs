//! Tells an administrator what a committee of a new size or quorum survives.

use bailiwick_ceremony::Roster;
use bailiwick_envelope::reserve::signers_needed;
use bailiwick_types::Threshold;

use crate::output::counted;

/// Returns the lines about a change of the committee's size or quorum, if the result can work.
/// `has_cluster` says whether records may be stored already.
pub(super) fn describe_change(before: &Roster, after: &Roster, has_cluster: bool) -> Vec<String> {
    let Some(new) = threshold(after) else {
        return Vec::new();
    };
    let old = threshold(before);
    if old == Some(new) {
        return Vec::new();
    }

    let mut lines = describe(new);
    if has_cluster && let Some(old) = old {
        lines.push(format!(
            "warning: records that are already stored keep their old margin, and so do phone \
             numbers in use. Those stored under {} of {} survive only {}",
            old.needed(),
            old.members(),
            lost_disks(old)
        ));
    }

    lines
}

fn threshold(roster: &Roster) -> Option<Threshold> {
    let (needed, size) = roster.quorum();
    Threshold::new(needed, size).ok()
}

fn describe(threshold: Threshold) -> Vec<String> {
    let needed = threshold.needed();
    let size = threshold.members();
    let signers = signers_needed(threshold);
    let mut lines = vec![format!(
        "a committee of {needed} of {size} survives {}, and answers orders with {} down",
        lost_disks(threshold),
        counted(u64::from(size - signers), "approver", "approvers")
    )];

    // Two sets of cosigners that share only one member can each be shown another history.
    if 2 * signers == size + 1 {
        lines.push(format!(
            "warning: with {needed} of {size} approvers, a few liars can hide a recall; 4 of 6 is \
             safer"
        ));
    }

    lines
}

fn lost_disks(threshold: Threshold) -> String {
    let spare = threshold.members() - threshold.needed();
    counted(u64::from(spare), "lost disk", "lost disks")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_size_says_what_it_survives() -> anyhow::Result<()> {
        for (needed, size, disks, down, hides_recall) in [
            (2, 3, "1 lost disk,", "1 approver down", true),
            (2, 4, "2 lost disks,", "1 approver down", false),
            (3, 4, "1 lost disk,", "1 approver down", false),
            (3, 5, "2 lost disks,", "2 approvers down", true),
            (4, 5, "1 lost disk,", "1 approver down", false),
            (4, 6, "2 lost disks,", "2 approvers down", false),
            (2, 7, "5 lost disks,", "3 approvers down", true),
            (4, 7, "3 lost disks,", "3 approvers down", true),
        ] {
            let lines = describe(Threshold::new(needed, size)?);
            assert!(lines[0].contains(disks), "{lines:?}");
            assert!(lines[0].ends_with(down), "{lines:?}");
            assert_eq!(lines.concat().contains("hide a recall"), hides_recall);
        }
        Ok(())
    }
}
