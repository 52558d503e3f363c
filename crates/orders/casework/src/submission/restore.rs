//! Warns of an order that may have been answered in an earlier audit log. A log that continues
//! under a new origin has none of the old requests, so the search for duplicates misses them.

use bailiwick_api::request::ListRequests;
use bailiwick_client::intake::read_request;
use bailiwick_client::{Cluster, TrustFile, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::OrderDocument;
use bailiwick_policy::Order;
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};

use super::Warning;

/// Returns the warning for a request that was just entered with `document`, if it needs one.
pub(super) async fn restore_warning(
    cluster: &Cluster,
    trust: &TrustFile,
    view: &RequestView,
    document: &OrderDocument,
) -> Option<Warning> {
    let jurisdiction = view.request.jurisdiction;
    if !is_continued(&trust.jurisdiction(jurisdiction)?.origin) {
        return None;
    }
    let since = oldest_entry(cluster, jurisdiction).await;
    let order = document
        .case
        .as_ref()
        .and_then(|case| Order::parse(str::from_utf8(&case.order).ok()?).ok());
    warning_for(
        order.map(|order| order.issued_at),
        since.unwrap_or(view.logged_at),
    )
}

fn is_continued(origin: &str) -> bool {
    origin
        .rsplit_once('/')
        .is_some_and(|(_, number)| number.parse::<u32>().is_ok_and(|number| number > 1))
}

/// Returns the time of the oldest request that the vaults have, unless they do not answer.
async fn oldest_entry(cluster: &Cluster, jurisdiction: Jurisdiction) -> Option<Timestamp> {
    let shard = ShardId::home(jurisdiction);
    let asked = ListRequests {
        shard,
        open_only: false,
        after: None,
        limit: 1,
    };
    let list = cluster
        .send(shard, calls::LIST_REQUESTS, &asked)
        .await
        .ok()?;
    let oldest = read_request(cluster, jurisdiction, list.requests.first()?.id).await;
    Some(oldest.ok()?.logged_at)
}

fn warning_for(issued_at: Option<Timestamp>, since: Timestamp) -> Option<Warning> {
    issued_at
        .is_none_or(|at| at <= since)
        .then_some(Warning::BeforeRestore(since))
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::continuation::next_origin;

    use super::*;

    #[test]
    fn an_order_from_before_a_new_origin_gets_a_warning() {
        let second = next_origin("chat.example/FR");
        assert!(!is_continued("chat.example/FR"));
        assert!(is_continued(&second) && is_continued(&next_origin(&second)));
        for (issued_at, warns) in [(Some(4), true), (Some(6), false), (None, true)] {
            let warning = warning_for(issued_at.map(Timestamp), Timestamp(5));
            assert_eq!(warning.is_some(), warns, "{issued_at:?}");
        }
    }
}
