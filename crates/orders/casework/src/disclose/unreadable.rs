//! Decides when an answer may go out without the records that did not open.

use bailiwick_client::recipient::Disclosure;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::ErrorCause;
use bailiwick_threshold::OpeningError;

/// The shortest wait after which an approver that has not released counts as unreachable.
const WAIT_SECONDS: u64 = 10;

/// Returns whether waiting cannot open the remaining records: each has failed with the shares of a
/// quorum, and every approver that has logged a release was heard. `latest` must have been read
/// after the opening, which waited for `wait_seconds`.
pub fn are_unreadable(disclosure: &Disclosure, latest: &RequestView, wait_seconds: u64) -> bool {
    let has_failed = disclosure.opening.unopened.iter().all(|unopened| {
        matches!(
            unopened.error,
            OpeningError::Unattributed { .. }
                | OpeningError::EdgeFaultOrTooManyLiars { .. }
                | OpeningError::Plaintext { .. }
        )
    });
    has_failed
        && wait_seconds >= WAIT_SECONDS
        && latest
            .releases
            .iter()
            .all(|(role, slot, _)| disclosure.members.contains(&(*role, *slot)))
}

/// Returns the failure of an opening that has left `count` records closed.
pub fn failure(count: usize, are_unreadable: bool) -> Failure {
    let what = format!("records that did not open: {count}");
    if !are_unreadable {
        let remedy = format!("run it again with a --wait-seconds of at least {WAIT_SECONDS}");
        return Failure::refused(
            what,
            "more approvers may still release their shares",
            remedy,
        );
    }

    Failure::refused(
        what,
        "the shares of every approver that could release do not open them",
        "have any remaining reviewers approve and run it again, or send the other records with \
         --without-unreadable or `bailiwick disclose package`",
    )
    .because(ErrorCause::UnreadableRecords)
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_threshold::{Opening, UnopenedRecord};
    use bailiwick_types::{Role, Slot};

    use super::*;

    #[test]
    fn a_record_is_unreadable_only_after_every_release_was_heard() {
        let [first, second] = [1, 2].map(|slot| Slot::new(slot).expect("a slot"));
        let failed = OpeningError::Unattributed { index: 0 };
        let unanswered = OpeningError::NotEnough {
            index: 0,
            role: Role::Workflow,
            have: 1,
            need: 2,
        };

        for (error, released, wait_seconds, expected) in [
            (&failed, first, 10, true),
            (&failed, first, 9, false),
            (&failed, second, 10, false),
            (&unanswered, first, 10, false),
        ] {
            let mut view = view_about(&[]);
            view.releases = vec![(Role::Workflow, released, 7)];
            let disclosure = Disclosure {
                view: view_about(&[]),
                opening: Opening {
                    records: Vec::new(),
                    unopened: vec![UnopenedRecord {
                        index: 0,
                        error: error.clone(),
                    }],
                    contradicted: Vec::new(),
                    unfit: Vec::new(),
                    tried: 0,
                },
                members: vec![(Role::Workflow, first)],
                leaves: Vec::new(),
            };
            assert_eq!(are_unreadable(&disclosure, &view, wait_seconds), expected);
        }
    }
}
