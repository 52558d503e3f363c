//! Reads a jurisdiction's whole list of requests, which its vaults send in pages.

use bailiwick_api::request::{RequestList, RequestSummary};
use bailiwick_types::RequestId;

/// The number of requests that a jurisdiction lists at a time.
pub(crate) const PAGE: u32 = 1000;
/// The number of pages after which the list counts as incomplete, so that a vault cannot keep the
/// caller busy.
const PAGES: usize = 1000;

/// Reads a list of requests to its end, and keeps the wanted ones.
pub(crate) async fn read_pages<E, Page: Future<Output = Result<RequestList, E>>>(
    read_page: impl Fn(Option<RequestId>) -> Page,
    is_wanted: impl Fn(&RequestSummary) -> bool,
) -> Result<RequestList, E> {
    let mut requests = Vec::new();
    let mut more = true;
    let mut after = None;
    for _ in 0..PAGES {
        let mut page = read_page(after).await?;
        after = page.requests.last().map(|summary| summary.id);
        page.requests.retain(&is_wanted);
        requests.append(&mut page.requests);
        more = page.more;
        if !more {
            break;
        }
    }

    Ok(RequestList { requests, more })
}
