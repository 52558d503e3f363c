//! Enters a request again after a change of policy has voided it. The clerk sends the order's usual
//! form, which shows what the new policy says, and the new request is the old one's next
//! generation.

use std::sync::Arc;

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{Nothing, OfRequest, RequestDetail, Withdrawal};
use bailiwick_daemon::clock;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::IntakeFindings;
use bailiwick_types::{Digest, RequestState};

use super::arrival;
use super::draft::{OrderDraft, ReplacedRequest};
use super::office::messages::Messages;
use super::office::{order_case, search};
use super::request::kept_order;
use crate::page_error::PageError;
use crate::visit::{CasePath, Visit};

/// The rule under which approvers refuse a request that names other policies than theirs.
const POLICY_RULE: &str = "R28";

/// Returns whether only a change of policy or an upgrade has stopped a request, and its authority
/// still waits.
pub(super) fn is_voided(detail: &RequestDetail) -> bool {
    let mut assessments = detail.case.iter().flat_map(|case| &case.assessments);
    detail.wrongly_entered == Some(true)
        && detail.unsent == Some(true)
        && clock::now() < detail.lapses.0
        && (!detail.state.is_end()
            || detail.state == RequestState::NoData
            || assessments.any(|said| said.rule.as_deref() == Some(POLICY_RULE)))
}

/// `POST /requests/{jurisdiction}/{request}/renew`: opens the form that enters a voided request
/// again.
pub(super) async fn renew(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let detail: RequestDetail = visit.read(&request_ref).await?;
    let kept = match kept_order(&visit, &request_ref).await? {
        Some(kept) if is_voided(&detail) => kept,
        _ => return Ok(Redirect::to(&visit.console.address(&visit.path)).into_response()),
    };

    let id = kept.arrival;
    let (case, outline) = order_case::read(&visit, id, None).await?;

    // A case no longer lists the requests of a corrected order.
    let is_current = case
        .requests
        .iter()
        .any(|other| other.id == request_ref.request);
    if !is_current || Messages::read(&visit, id).await?.is_withdrawn() {
        return Ok(Redirect::to(&visit.console.address(&visit.path)).into_response());
    }

    let is_whole = outline.parts.iter().any(|part| {
        let has_all = !part.is_narrowed && part.targets.len() == outline.targets.len();
        part.request == request_ref.request && has_all
    });

    // The outline calls a narrowed request whole if another one, even a refused one, has the rest.
    let has_sibling = case.requests.iter().any(|other| {
        other.id != request_ref.request
            && (other.jurisdiction, other.purpose) == (request_ref.jurisdiction, detail.purpose)
    });

    let mut draft = OrderDraft::clone(&*arrival::load(&visit, id).await?);
    let findings = kept.findings.as_deref().map(IntakeFindings::parse);
    draft.findings = findings.and_then(Result::ok).unwrap_or_default();
    draft.found = Arc::default();
    draft.replaces = Some(ReplacedRequest {
        request_ref,
        generation: detail.generation,
        reference: detail.reference,
        is_voided: true,
        is_partial: !is_whole || has_sibling,
    });
    visit.session.keep_order(id, draft);

    let mut path = format!("/orders/{id}");
    if detail.purpose != Purpose::Search {
        let searched = case
            .requests
            .iter()
            .rfind(|other| other.purpose == Purpose::Search && other.state.is_disclosed());
        if let Some(searched) = searched {
            let search_ref = OfRequest {
                jurisdiction: searched.jurisdiction,
                request: searched.id,
            };
            return Box::pin(search::run(visit, CasePath(search_ref))).await;
        }

        path.push_str("?only=accounts");
    }

    Ok(Redirect::to(&visit.console.address(&path)).into_response())
}

/// Returns whether `draft` replaces a request for records that is still voided. The result of a
/// search then serves that entry.
pub(super) async fn follows_search(visit: &Visit, draft: &OrderDraft) -> Result<bool, PageError> {
    let Some(request_ref) = draft.voided() else {
        return Ok(false);
    };
    let detail: RequestDetail = visit.read(&request_ref).await?;
    Ok(is_voided(&detail) && detail.purpose != Purpose::Search)
}

/// Takes the voided request off the to-do list, once `draft` has been entered in its place. The
/// vaults replace neither a refused request nor one that is being released.
pub(super) async fn finish(
    visit: &Visit,
    id: Digest,
    draft: &OrderDraft,
    is_search: bool,
) -> Result<(), PageError> {
    let Some(request_ref) = draft.voided() else {
        return Ok(());
    };

    visit.session.keep_order(
        id,
        OrderDraft {
            replaces: None,
            ..draft.clone()
        },
    );

    let detail: RequestDetail = visit.read(&request_ref).await?;
    if !is_voided(&detail) || is_search != (detail.purpose == Purpose::Search) {
        return Ok(());
    }

    if !detail.state.is_end() {
        let path = format!("{}/withdrawal", visit.upstream_path(&request_ref));
        let reason = "it was entered again".to_owned();
        let _: RequestDetail = visit.post(&path, &Withdrawal { reason }).await?;
    } else {
        let path = format!(
            "/v1/letters/{}/{}/sent",
            request_ref.jurisdiction, request_ref.request
        );
        let _: Nothing = visit.post(&path, &Nothing {}).await?;
    }

    Ok(())
}
