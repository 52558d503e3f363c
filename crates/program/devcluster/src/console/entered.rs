//! Finds the case that the clerk has entered in the browser, so that the start page can show its
//! progress and offer to approve it.

use std::cmp::Reverse;
use std::time::Duration;

use axum::body::Bytes;
use axum::http::Request;
use bailiwick_api::desk::{ARRIVAL_BODY_BYTES, KeptOrder};
use bailiwick_api::queue::QUEUE_PAGE;
use bailiwick_client::Cluster;
use bailiwick_client::queue::{QueueAsk, review_queue};
use bailiwick_commands::caller::Caller;
use bailiwick_commands::lookup::read;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::http::local;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_transport::http::{HttpConnection, read_body};
use futures::future::LocalBoxFuture;
use tokio::net::UnixStream;

use super::clerk;
use crate::court;
use crate::layout::{CLERK, INTAKE, Layout};

/// How many of the newest waiting cases are searched for the clerk's. Programs may enter cases too.
const MAX_CASES_SEARCHED: usize = 10;
/// How long the start page waits for the clerk's desk.
const DESK_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns the current state of the clerk's newest case. `known` is the case that was shown last.
/// It is still returned after it has left the review queue, until the clerk enters a newer one.
///
/// # Errors
/// Returns a [`Failure`] if the cluster does not answer.
pub(super) fn read_newest_case<'a>(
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

/// Returns whether the clerk's desk says that an unread e-mail holds a request's records back.
pub(super) async fn is_held_back(layout: &Layout, view: &RequestView) -> bool {
    let kept = tokio::time::timeout(DESK_TIMEOUT, read_kept_order(layout, view)).await;
    matches!(kept, Ok(Ok(kept)) if kept.has_unread_mail == Some(true))
}

async fn read_kept_order(layout: &Layout, view: &RequestView) -> anyhow::Result<KeptOrder> {
    let path = format!(
        "/v1/requests/{}/{}/order",
        view.request.jurisdiction, view.id
    );
    let call = Request::get(path)
        .header("host", "desk")
        .header(local::PERSON, CLERK)
        .body(Bytes::new())?;
    let socket = clerk::backends(layout, CLERK).socket;
    let address = local::address(&socket)?;
    let stream = UnixStream::connect(address.path()).await?;
    let mut connection = HttpConnection::over(stream).await?;
    let response = connection.send(call).await?;
    let body = read_body(response.into_body(), ARRIVAL_BODY_BYTES).await?;
    Ok(serde_json::from_slice(&body)?)
}

/// Returns the clerk's newest case in the review queue.
async fn newest_waiting(cluster: &Cluster) -> Result<Option<RequestView>, Failure> {
    let jurisdiction = court::jurisdiction();
    let ask = QueueAsk {
        jurisdictions: vec![jurisdiction],
        limit: QUEUE_PAGE,
        ..QueueAsk::default()
    };
    let mut waiting = review_queue(cluster, &ask)
        .await
        .or_fail("could not read the queue")?
        .entries;
    waiting.sort_by_key(|entry| Reverse(entry.number));

    for entry in waiting.iter().take(MAX_CASES_SEARCHED) {
        let view = read(cluster, jurisdiction, entry.id).await?;
        if view.request.entered_by.as_str() == CLERK {
            return Ok(Some(view));
        }
    }

    Ok(None)
}
