//! Builds the case page for a reviewer. It has the request as the vaults show it, the order as the
//! key holder decrypted it, and other requests about the same subjects.

use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::{OfOrderFile, OfRequest, OrderFile};
use bailiwick_casework::last_address;
use bailiwick_casework::lookup::CaseReply;
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::mail::note::MailNote;
use bailiwick_casework::review::doubts::Doubts;
use bailiwick_casework::review::earlier_owner::EarlierOwner;
use bailiwick_casework::review::views;
use bailiwick_client::related::{RelatedRequests, related_for_review};
use bailiwick_envelope::case::CaseView;
use bailiwick_keyholder::reviewers::protocol::{Case, Json, Question};
use bailiwick_service::http::{Call, Problem};

use super::Console;

pub(super) async fn read(console: Call<Console>, params: OfRequest) -> Result<CaseReply, Problem> {
    let question = Question::Case(params.jurisdiction, params.request);
    let (view, Json(facts)): Case = console.ask(question).await?;
    let targets = facts
        .order
        .as_ref()
        .map_or(&[][..], |order| &order.accounts);

    let from = view.request.scope.first().map(|line| line.from.start());
    let inquiry = Inquiry::of_request(&view.request, view.logged_at).with_targets(targets, from);
    let (related, unasked, may_be_lost, doubts, earlier_owner, mail) = tokio::join!(
        related_for_review(&console.cluster, &view),
        last_address::note::read(&console.cluster, &view),
        inquiry.is_doubtful(&console.cluster, params.jurisdiction),
        Doubts::read(&console.cluster, &view),
        EarlierOwner::read(&console.cluster, &view),
        MailNote::read(&console.cluster, &view)
    );
    let related = related.unwrap_or_else(|_| RelatedRequests {
        requests: Vec::new(),
        missing: console.facts.detail.jurisdictions.clone(),
    });

    let secret_until = view.case.as_ref().and_then(CaseView::secret_until);
    let file = CaseFile {
        request: views::detail(&view),
        order_fault: facts.order.as_ref().err().cloned(),
        order: facts.order.ok(),
        days: facts.days,
        objections: facts.objections,
        earlier: related.requests.into_iter().map(views::elsewhere).collect(),
        secret_until: secret_until.map(Into::into),
        now: facts.now,
        own: facts.own,
        taken_back: facts.taken_back,
    };

    Ok(CaseReply {
        file,
        earlier_missing: related.missing,
        is_unasked_unknown: unasked.is_none(),
        unasked: unasked.unwrap_or_default(),
        records: facts.records,
        matches: facts.matches,
        links: facts.links,
        may_be_lost,
        doubts,
        earlier_owner,
        mail,
    })
}

pub(super) async fn read_file(
    console: Call<Console>,
    params: OfOrderFile,
) -> Result<OrderFile, Problem> {
    let question = Question::File(params.jurisdiction, params.request, params.file);
    let Json(file): Json<OrderFile> = console.ask(question).await?;
    Ok(file)
}
