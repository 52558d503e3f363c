//! The case that the clerk has entered in the browser: the start page says how far it is, and lets its reviewers approve it.

use std::cmp::Reverse;

use bailiwick_api::queue::QUEUE_PAGE;
use bailiwick_api::request::RequestView;
use bailiwick_client::Cluster;
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_commands::caller::Caller;
use bailiwick_commands::lookup::read;
use bailiwick_service::failure::{Failure, OrFail};
use futures::future::LocalBoxFuture;

use crate::court;
use crate::layout::{CLERK, INTAKE, Layout};

/// Waiting cases that are read to find the clerk's, the newest first: programs enter others.
const READ: usize = 10;

/// The clerk's newest case as it stands now. `known` is the one that was shown last: it stays when nobody has to decide on it
/// any more.
///
/// # Errors
/// [`Failure`] when the cluster does not answer.
pub(super) fn look<'a>(
    layout: &'a Layout,
    known: Option<&'a RequestView>,
) -> LocalBoxFuture<'a, Result<Option<RequestView>, Failure>> {
    Box::pin(async move {
        let cluster = Caller::load(&layout.profile(INTAKE))?.cluster;
        let waiting = newest_waiting(&cluster).await?;
        let is_newest = |known: &&RequestView| {
            let waiting = waiting.as_ref();
            waiting.is_none_or(|waiting| waiting.logged_at < known.logged_at)
        };
        match known.filter(is_newest) {
            Some(known) => read(&cluster, court::jurisdiction(), known.id)
                .await
                .map(Some),
            None => Ok(waiting),
        }
    })
}

/// The newest case of the clerk that waits for people.
async fn newest_waiting(cluster: &Cluster) -> Result<Option<RequestView>, Failure> {
    let code = court::jurisdiction();
    let ask = QueueAsk {
        jurisdictions: vec![code],
        limit: QUEUE_PAGE,
        ..QueueAsk::default()
    };
    let mut waiting = review_queue(cluster, &ask)
        .await
        .or_fail("could not read the queue")?
        .entries;
    waiting.sort_by_key(|entry| Reverse(entry.number));
    for entry in waiting.iter().take(READ) {
        let view = read(cluster, code, entry.id).await?;
        if view.request.entered_by.as_str() == CLERK {
            return Ok(Some(view));
        }
    }
    Ok(None)
}
