//! Decides how long a recipient waits for the approvers' shares, and which error it sees once a
//! request has lapsed.

use std::time::Duration;

use bailiwick_client::recipient::DiscloseError;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;

/// The longest wait after a request has lapsed by the local clock. That clock may be ahead of the
/// approvers', and they need a few seconds to release again.
const LATE_SECONDS: u64 = 15;
/// The records for which the wait grows by a second. It includes fetching and verifying the shares,
/// so with a fixed wait every attempt to open a large answer could fail.
const RECORDS_PER_SECOND: u32 = 1000;

/// Returns how long to wait for the approvers' shares: at most `seconds` and the time to fetch
/// them, and not at all if the request has ended.
pub fn patience(view: &RequestView, seconds: u64) -> Duration {
    let fetching = u64::from(view.selection.count / RECORDS_PER_SECOND);
    if view.state.is_end() {
        Duration::ZERO
    } else if has_lapsed(view) {
        Duration::from_secs(seconds.min(LATE_SECONDS) + fetching)
    } else {
        Duration::from_secs(seconds.saturating_add(fetching))
    }
}

/// Returns whether the request has expired by the local clock. The state does not show this,
/// because a disclosed request stays `disclosed`.
fn has_lapsed(view: &RequestView) -> bool {
    view.request.not_after <= bailiwick_client::now()
}

/// Returns a `Failure` that explains the lapse, if `error` occurred because a disclosed request has
/// lapsed. `what` names the action that failed, and `remedy` the next step. Returns `None` for
/// other errors.
pub fn too_late(
    view: &RequestView,
    error: &DiscloseError,
    [what, remedy]: [&str; 2],
) -> Option<Failure> {
    let was_disclosed = matches!(
        error,
        DiscloseError::NotReleased {
            state: "disclosed",
            ..
        }
    );
    (was_disclosed && has_lapsed(view)).then(|| {
        let end = view.request.not_after;
        let why = format!("the request lapsed at {end}, and members release nothing after that");
        Failure::refused(what, why, remedy)
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;

    use super::*;

    /// Otherwise the recipient would wait for approvers that no longer release, and then be told
    /// that they have not released yet.
    #[test]
    fn late_recipient_is_told_that_the_request_lapsed() {
        let mut view = view_about(&[]);
        let error = DiscloseError::NotReleased {
            workflow: 0,
            legal_review: 0,
            state: "disclosed",
        };
        let late = |view: &RequestView| {
            let failure = too_late(view, &error, ["nothing was opened", "order them again"]);
            (patience(view, 60).as_secs(), failure.map(|said| said.why))
        };
        let (wait, why) = late(&view);

        let end = view.request.not_after.to_string();
        assert!(why.is_some_and(|why| why.contains(&end)), "{end}");
        assert_eq!(wait, LATE_SECONDS);

        view.request.not_after = bailiwick_client::now().plus(Duration::from_hours(1));
        assert_eq!(late(&view), (60, None));
        view.selection.count = 100_000;
        assert_eq!(late(&view), (160, None));
    }
}
