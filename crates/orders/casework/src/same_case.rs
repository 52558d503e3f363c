//! Finds the requests that share an authority and a file number, without telling that number to a
//! jurisdiction that may not have it.

use bailiwick_api::request::{FindNamed, ListRequests, RequestList, RequestSummary};
use bailiwick_client::intake::list_requests;
use bailiwick_client::{Cluster, SendError, calls};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::origin::Origin;
use bailiwick_policy::{Policy, is_same_reference};
use bailiwick_types::{Jurisdiction, RequestState, ShardId};
use futures::future::join_all;
use tokio::time::timeout;

use crate::losses::READ_TIMEOUT;
use crate::request_pages::{PAGE, read_pages};

/// Returns the requests in `jurisdiction` that have the authority and the file number of `view`,
/// except `view` itself. Another jurisdiction than its own lists all its requests, and they are
/// compared here.
///
/// # Errors
/// Returns [`SendError`] if the jurisdiction refuses or does not answer.
pub async fn others_of_case(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    view: &RequestView,
) -> Result<RequestList, SendError> {
    let mut list = requests_of_case(cluster, jurisdiction, &view.request).await?;
    list.requests.retain(|summary| summary.id != view.id);
    Ok(list)
}

/// Works like [`others_of_case`] for a request that need not have been entered, and leaves none out.
pub(crate) async fn requests_of_case(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: &DisclosureRequest,
) -> Result<RequestList, SendError> {
    let shard = ShardId::home(jurisdiction);
    let is_of_case = |summary: &RequestSummary| {
        summary.authority == request.authority
            && is_same_reference(&summary.reference, &request.reference)
    };

    if jurisdiction == request.jurisdiction {
        let name = request.reference.clone();
        let find = FindNamed { shard, name };
        let mut list = cluster.send(shard, calls::FIND_NAMED, &find).await?;

        // A vault finds only the latest 16 by their reference.
        if !list.more {
            list.requests.retain(is_of_case);
            return Ok(list);
        }
    }

    let read_page = |after| async move {
        let list = ListRequests {
            shard,
            after,
            limit: PAGE,
            open_only: false,
        };
        cluster.send(shard, calls::LIST_REQUESTS, &list).await
    };
    read_pages(read_page, is_of_case).await
}

/// Returns whether two requests of one case may be for the same order. A court can use one file
/// number for several orders, and a typed order gets another id if its text is typed differently.
pub fn may_share_order(first: &RequestView, second: &RequestView) -> bool {
    let signed = |view: &RequestView| {
        let ticket = &view.case.as_ref()?.ticket;
        ticket.signature.as_ref().map(|_| ticket.order)
    };
    signed(first) == signed(second)
}

/// Returns whether two requests are in one jurisdiction, and about one of the same subjects.
pub(crate) fn shares_subject(first: &DisclosureRequest, second: &DisclosureRequest) -> bool {
    let is_in_second = |subject| second.scope.iter().any(|line| line.subject == subject);
    first.jurisdiction == second.jurisdiction
        && first.scope.iter().any(|line| is_in_second(line.subject))
}

/// Returns whether the rights panel has refused a request, instead of passing it on.
pub fn is_refused_by_panel(view: &RequestView) -> bool {
    view.state == RequestState::Refused
        && view.case.iter().any(|case| {
            case.has_panel()
                && case
                    .panel
                    .iter()
                    .any(|vote| matches!(vote.decision, Decision::Refuse(_)))
        })
}

/// Returns the jurisdictions that do not accept `view`'s order.
pub fn refusing_places<'a>(
    policies: impl IntoIterator<Item = &'a Policy>,
    view: &RequestView,
) -> Vec<Jurisdiction> {
    // A policy without the last address can still have accepted the order's phone numbers.
    let ticket = view.case.as_ref().map(|case| &case.ticket);
    Vec::from_iter(Origin::new(&view.request, ticket).refusing(policies, false))
}

/// Returns those of `jurisdictions` that do not list their requests at the moment, so that a letter
/// about `view` can be written without them. The request's own jurisdiction is never among them.
pub async fn silent_places(
    cluster: &Cluster,
    view: &RequestView,
    mut jurisdictions: Vec<Jurisdiction>,
) -> Vec<Jurisdiction> {
    jurisdictions.retain(|jurisdiction| *jurisdiction != view.request.jurisdiction);
    let probes = jurisdictions.into_iter().map(|jurisdiction| async move {
        let listing = list_requests(cluster, jurisdiction, None, 1, false);
        let reply = timeout(READ_TIMEOUT, listing).await;
        (!matches!(reply, Ok(Ok(_)))).then_some(jurisdiction)
    });
    join_all(probes).await.into_iter().flatten().collect()
}

/// Returns whether the log has a statement that a request's order was withdrawn.
pub fn is_stated_withdrawn(view: &RequestView) -> bool {
    let mut statements = view.case.iter().flat_map(|case| &case.statements);
    statements.any(|statement| statement.what == Stated::Withdrawn)
}

/// Returns whether a request's order has ended since its entry. `others` may have further requests
/// of that order, about which the ending was stated. The approvers judge earlier endings, and their
/// revocations.
pub fn is_ended(view: &RequestView, others: &[RequestView]) -> bool {
    let Some(case) = &view.case else {
        return false;
    };

    let is_ended_by = |other: &RequestView| {
        // An objection concerns one state.
        let is_here = other.request.jurisdiction == view.request.jurisdiction;
        other
            .case
            .iter()
            .filter(|theirs| theirs.ticket.order == case.ticket.order)
            .flat_map(|theirs| &theirs.statements)
            // `view` has the statements about the whole order itself.
            .filter(|statement| statement.request == other.id)
            .filter(|statement| statement.what.ends_order() && view.logged_at < statement.at)
            .any(|statement| is_here || statement.what.is_about_order())
    };

    case.statements
        .iter()
        .any(|statement| statement.what.ends_order())
        || others.iter().any(is_ended_by)
}
