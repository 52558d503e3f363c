//! How long a recipient waits for the members, and what it is told after a request has lapsed.

use std::time::Duration;

use bailiwick_api::request::RequestView;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_service::failure::Failure;

/// Longest wait after a request's end. Members take a few seconds to release again, if this machine's clock is ahead of theirs.
const LATE_SECONDS: u64 = 15;

/// How long to wait for the members: a request that has ended releases nothing more.
pub fn patience(view: &RequestView, seconds: u64) -> Duration {
    Duration::from_secs(match view.state.is_end() {
        true => 0,
        false if has_lapsed(view) => seconds.min(LATE_SECONDS),
        false => seconds,
    })
}

/// Whether the request's time is over by this machine's clock. One that was disclosed stays in its state.
fn has_lapsed(view: &RequestView) -> bool {
    view.request.not_after <= bailiwick_client::now()
}

/// The failure of whoever comes after the request's end, with what was not done and what to do; `None` where it is another one.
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

    /// They would wait for members that release nothing any more, and then read that nobody has released yet.
    #[test]
    fn whoever_comes_after_the_end_hears_of_it() {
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
        view.request.not_after = bailiwick_client::now().plus(Duration::from_secs(3600));
        assert_eq!(late(&view), (60, None));
    }
}
