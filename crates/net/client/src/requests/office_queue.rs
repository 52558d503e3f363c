//! Reads an intake desk's view of the review queues of all jurisdictions. The view has the most
//! urgent requests that need the desk's staff or the rights panel, and the requests that the desk
//! entered.

use std::collections::BTreeSet;

use bailiwick_api::queue::{OfficePage, OfficeQueue, QueueEntry};
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use futures::future::{BoxFuture, join_all};

use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// A desk's view of the review queues, merged over all jurisdictions.
#[derive(Clone, Debug, Default)]
pub struct Office {
    /// The requests, grouped by jurisdiction.
    pub entries: Vec<QueueEntry>,
    /// Whether more requests need the desk's staff than are listed.
    pub more: bool,
    /// Whether more requests need the rights panel than are listed.
    pub more_panel: bool,
    /// Requests that were entered through the desk and are in a queue.
    pub waiting: BTreeSet<(Jurisdiction, RequestId)>,
    /// Jurisdictions that did not answer.
    pub missing: Vec<Jurisdiction>,
}

/// Reads the desk's view, with at most `limit` entries of each kind from each jurisdiction.
/// `entered` lists the requests that the desk entered.
///
/// # Errors
/// Returns [`CallFailure`] if the list of jurisdictions cannot be read.
pub fn office_queue<'a>(
    cluster: &'a Cluster,
    limit: u32,
    entered: &'a BTreeSet<(Jurisdiction, RequestId)>,
) -> BoxFuture<'a, Result<Office, CallFailure>> {
    Box::pin(async move {
        let jurisdictions = cluster.describe().await?.jurisdictions();
        let pages = jurisdictions.into_iter().map(|jurisdiction| async move {
            let message = OfficeQueue {
                shard: ShardId::home(jurisdiction),
                limit,
                entered: entered
                    .iter()
                    .filter(|(of, _)| *of == jurisdiction)
                    .map(|(_, request)| *request)
                    .collect(),
            };
            let page = cluster.ask_shard(message.shard, calls::OFFICE_QUEUE, &message);
            (jurisdiction, page.await)
        });
        Ok(merge(join_all(pages).await))
    })
}

fn merge(pages: Vec<(Jurisdiction, Result<OfficePage, CallFailure>)>) -> Office {
    let mut office = Office::default();
    for (jurisdiction, page) in pages {
        let Ok(page) = page else {
            office.missing.push(jurisdiction);
            continue;
        };
        office.entries.extend(page.entries);
        office.more |= page.more;
        office.more_panel |= page.more_panel;
        office.waiting.extend(
            page.waiting
                .into_iter()
                .map(|request| (jurisdiction, request)),
        );
    }

    office
}

#[cfg(test)]
mod tests {
    use super::*;
    use bailiwick_transport::Procedure;

    #[test]
    fn a_jurisdiction_that_does_not_answer_hides_no_other() {
        let [france, germany] =
            ["FR", "DE"].map(|jurisdiction| jurisdiction.parse::<Jurisdiction>().expect("a state"));
        let request = RequestId([1; 32]);
        let page = OfficePage {
            entries: Vec::new(),
            more: true,
            more_panel: false,
            waiting: vec![request],
        };
        let failure = CallFailure::NotAuthorised(Procedure::OfficeQueue);
        let office = merge(vec![(france, Err(failure)), (germany, Ok(page))]);
        assert_eq!(office.missing, [france]);
        assert_eq!(office.waiting, BTreeSet::from([(germany, request)]));
        assert!(office.more && !office.more_panel);
    }
}
