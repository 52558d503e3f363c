//! The part of a case's page with the order's form. It shows the order's content, missing fields,
//! the expected results of the rules, the jurisdictions with records, and whether it can be
//! entered.

use std::collections::BTreeSet;
use std::time::Duration;

use askama::Template;
use askama::filters::HtmlSafe;
use axum::extract::RawQuery;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::OrderSummary;
use bailiwick_daemon::clock;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::sha256;
use bailiwick_order_files::input;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{Order, is_same_reference};
use bailiwick_sandbox::find_seal;
use bailiwick_types::seal::SealFailure;
use bailiwick_types::{Digest, Jurisdiction, Timestamp};

use super::arrival;
use super::asked::{self, ASKED};
use super::case_page::{self, OrderHead};
use super::draft::{DraftStatus, OrderDraft, ReplacedRequest, is_only_in_form};
use super::entry::{EntryForm, HiddenFields, accounts_of};
use super::found::{self, SearchResults};
use super::merge::{self, MergeResult};
use super::office::message_page;
use super::office::question::asks_for_current_number;
use super::office::waiting::Wait;
use super::plan;
use super::rules::{self, RuleTrial};
use super::said;
use super::targets::describe_odd_spelling;
use super::typing::{self, TypingForm};
use crate::compat::short_title;
use crate::page_error::PageError;
use crate::pages::Shell;
use crate::pages::case::facts::{Fact, describe_extent, instant};
use crate::visit::{Fields, PathParameters, Visit};
use crate::words::errors::{self, Explanation};
use crate::words::reasons::LocalisedReason;
use crate::words::{self, Text, desk, team};

/// The HTTP status with which the desk rejects an invalid order.
const INVALID_ORDER_STATUS: StatusCode = StatusCode::UNPROCESSABLE_ENTITY;
/// How long a page waits for the verification of a seal.
const SEAL_WAIT: Duration = Duration::from_secs(20);
/// The time of a verification is rounded up to this, so that a reloaded page finds its result and
/// does not start it again.
const SEAL_TIME_STEP: Duration = Duration::from_mins(10);
/// The query of an order's page after an upload whose time of arrival was not saved.
pub(super) const TIME_IGNORED: &str = "ignored=time";
/// The query of an order's page after an attempt to enter the order from an outdated page.
const ENTRY_IGNORED: &str = "ignored=entry";

#[derive(Template)]
#[template(path = "desk/order.html")]
pub(super) struct OrderSection {
    shell: Shell,
    pub(super) head: OrderHead,
    /// Whether the session has results of the order's searches. They stay after their request is
    /// entered.
    pub(super) has_found: bool,
    /// The heading and text that describe the next step for the order.
    ready: [&'static str; 2],
    /// Whether the policy's rules would refuse the order in its current form.
    would_fail: bool,
    /// The sentences that name the subjects which a preservation cannot protect.
    unprotected: Vec<String>,
    /// Warnings that do not prevent entering the order.
    warnings: Vec<&'static str>,
    can_preserve: bool,
    /// Whether the order's authority waits to be registered.
    is_waiting: bool,
    /// Whether the page offers a question to the authority.
    can_ask: bool,
    /// Whether the order asks for the current phone number, which a closed account does not have.
    is_for_current_number: bool,
    /// The reasons why the order cannot be entered yet.
    problems: Vec<Problem>,
    facts: Vec<Fact>,
    /// How the subjects and the period were read, if they do not enter the order as they were
    /// typed.
    readings: Vec<String>,
    rules: Option<RuleTrial>,
    places: Vec<String>,
    remarks: Vec<LocalisedReason>,
    typing: Option<TypingForm>,
    /// The fingerprints of the saved fields, which the form sends back.
    seen: String,
    is_to_sign: bool,
    /// Whether the clerk must confirm the scope, because it replaces a request for less than the
    /// order.
    may_widen: bool,
    entry: Option<EntryForm>,
}

impl OrderSection {
    /// Changes the heading that invites the clerk to enter the order, for a case that needs no
    /// entry.
    pub(super) fn note_entered(&mut self, visit: &Visit) {
        if self.ready[0] == visit.say(desk::READY) {
            self.ready[0] = visit.say(desk::READY_AGAIN);
        }
    }

    /// Returns whether the order would be refused, or could be carried out only in part.
    fn has_objection(&self) -> bool {
        self.would_fail || !self.unprotected.is_empty()
    }

    /// Returns what would be found, and the fields that enter the request after a search as it
    /// stands. Returns `None` if the clerk has anything to decide or to check on the order's page.
    pub(super) fn confirmation(self) -> Option<(Vec<String>, HiddenFields)> {
        let is_plain = !self.has_objection() && self.warnings.is_empty() && !self.may_widen;
        if !is_plain {
            return None;
        }

        let mut fields = self.entry?.as_it_stands()?;
        fields.push((merge::SEEN, self.seen));
        Some((self.places, fields))
    }

    /// Returns the address at which the clerk can change a field.
    fn link(&self, field: &str) -> Option<String> {
        self.typing.as_ref()?.link(field)
    }

    /// Returns whether the page shows the form for typing the order.
    fn is_typing(&self) -> bool {
        self.typing.as_ref().is_some_and(TypingForm::is_open)
    }
}

/// The template has escaped every value.
impl HtmlSafe for OrderSection {}

/// A problem that must be fixed before the order can be entered.
struct Problem {
    text: String,
    /// The desk's or the parser's own message, in English.
    detail: Option<String>,
    /// A command that solves the problem.
    command: Option<String>,
}

fn problem(text: impl Into<String>) -> Problem {
    Problem {
        text: text.into(),
        detail: None,
        command: None,
    }
}

/// Builds the banner which says that an order is rejected.
fn refusal_banner(explained: Explanation) -> Problem {
    Problem {
        detail: explained.detail,
        ..problem(explained.text)
    }
}

/// The evidence that an order is genuine. Approvers check it again, against their own registers and
/// policies.
#[derive(PartialEq, Eq)]
enum Evidence {
    /// The order is signed by its officer.
    Signature,
    /// One of the order's files has the authority's electronic seal, an organisation's digital
    /// signature.
    Seal,
    /// The clerk will sign that the transcription is correct, and the authority will be called
    /// back. Both follow after the order is entered.
    CallBack,
    /// There is no evidence of the order's authenticity that the policy accepts.
    Missing,
    /// The desk rejects the order, for this reason.
    Refused(Explanation),
}

impl Evidence {
    /// Determines which evidence can replace the officer's signature on an unsigned order.
    async fn without_signature(draft: &OrderDraft, order: &Order) -> Result<Self, PageError> {
        if draft.files.is_empty() {
            return Ok(Self::Missing);
        }
        let Some(instrument) = draft.lists.instrument(Some(order.instrument.as_str())) else {
            return Ok(Self::Missing);
        };

        let (by_seal, by_call_back) = if order.priority == Priority::Emergency {
            (
                instrument.emergency_by_seal,
                instrument.emergency_by_call_back,
            )
        } else {
            (instrument.accepts_seals, instrument.accepts_call_backs)
        };

        let card = draft.lists.authority(Some(order.authority.as_str()));
        let signers: BTreeSet<Digest> = match card {
            Some(card) if by_seal => card.seals.iter().copied().collect(),
            _ => BTreeSet::new(),
        };

        let files = draft.small.clone();
        let seal = tokio::task::spawn_blocking(move || {
            let files: Vec<&[u8]> = files.iter().map(Vec::as_slice).collect();
            let step = SEAL_TIME_STEP.as_secs();
            let at = Timestamp::from_seconds(clock::now().seconds().next_multiple_of(step));
            find_seal(&files, &signers, at, SEAL_WAIT)
        });

        match seal.await.map_err(|_| PageError::Away)? {
            Ok(Some(_)) => Ok(Self::Seal),
            Err(SealFailure::Pending) => Err(PageError::Away),
            _ if by_call_back => Ok(Self::CallBack),
            _ => Ok(Self::Missing),
        }
    }
}

/// `GET /orders/{order}`: shows an order, and the form to complete or enter it.
pub(crate) async fn show(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    RawQuery(query): RawQuery,
) -> Result<Response, PageError> {
    if let Some(page) = Box::pin(message_page::in_place_of_case(&visit, id)).await? {
        return Ok(page);
    }
    order_page(visit, id, &[], query.as_deref().unwrap_or_default()).await
}

async fn order_page(
    visit: Visit,
    id: Digest,
    unsaved: &[(String, String)],
    query: &str,
) -> Result<Response, PageError> {
    let section = Box::pin(section(&visit, id, unsaved, query)).await?;
    Box::pin(case_page::with_order(&visit, id, section)).await
}

/// What stands in the way of entering an order, and what entering it would do.
struct OrderCheck<'a> {
    evidence: Evidence,
    /// The jurisdictions in which the order needs a search first.
    search: Vec<Jurisdiction>,
    has_people: bool,
    /// The order, if it can be entered.
    order: Option<&'a Order>,
    problems: Vec<Problem>,
    rules: Option<RuleTrial>,
    preview: plan::Preview,
    can_preserve: bool,
    /// Whether the order's authority waits to be registered.
    is_waiting: bool,
}

impl<'a> OrderCheck<'a> {
    async fn new(
        visit: &Visit,
        id: Digest,
        draft: &OrderDraft,
        status: &'a DraftStatus,
        query: &str,
    ) -> Result<Self, PageError> {
        let (evidence, mut search) = evidence(visit, draft, status).await?;
        let has_accounts = status
            .whole()
            .is_some_and(|order| !accounts_of(&order.scope.subjects).is_empty());
        if query == "only=accounts" && has_accounts {
            search.clear();
        }

        let mut problems = problems(visit, draft, status, &evidence);
        if !search.is_empty()
            && let Some(order) = status.whole()
        {
            problems.extend(
                found::without_time(visit.language, order)
                    .into_iter()
                    .map(problem),
            );
        }

        let wait = Wait::for_draft(draft, status)
            .filter(|wait| wait.is_known() || evidence != Evidence::Signature);
        let obstacle =
            |wanted: &[Jurisdiction]| wait.as_ref()?.obstacle(visit.language, wanted).map(problem);
        if !draft.is_preservation() || status.is_unregistered() {
            problems.extend(obstacle(&search));
        }

        let rules = rules::try_rules(visit, draft, status, !search.is_empty()).unwrap_or_else(
            |jurisdiction| {
                problems.push(problem(desk::no_policy(
                    visit.language,
                    jurisdiction.as_str(),
                )));
                None
            },
        );

        let people = if search.is_empty() || !problems.is_empty() {
            Vec::new()
        } else {
            people(visit, draft, &search, has_accounts, &mut problems).await?
        };

        let order = match &status.order {
            Some(Ok((order, _))) if problems.is_empty() => Some(order),
            _ => None,
        };

        // What prevents a search does not prevent preserving the accounts.
        let can_preserve =
            draft.is_preservation() && (problems.is_empty() || status.order.is_some());
        let preview = match order {
            _ if can_preserve => {
                plan::preservation(visit, id, draft, status, order, &search, &people).await?
            }
            Some(order) => {
                let preview = plan::disclosure(visit, id, draft, order, &search, &people).await?;
                problems.extend(obstacle(&preview.with_records));
                preview
            }
            None => plan::Preview::default(),
        };

        let is_waiting = wait.is_some();
        Ok(Self {
            evidence,
            search,
            has_people: !people.is_empty(),
            order,
            problems,
            rules,
            preview,
            can_preserve,
            is_waiting,
        })
    }

    fn would_fail(&self) -> bool {
        self.rules
            .iter()
            .flat_map(|trial| &trial.objections)
            .any(|objection| objection.refuses)
    }

    /// Returns the heading and the text that describe the next step.
    fn ready(&self, draft: &OrderDraft) -> [Text; 2] {
        use words::arrival as w;
        match self.evidence {
            _ if self.preview.has_holds => [w::PRESERVED, w::PRESERVED_HINT],
            _ if !self.preview.unprotected.is_empty() => {
                [w::PRESERVATION_PARTIAL, w::PRESERVATION_HINT]
            }
            _ if draft.is_preservation() => [w::PRESERVATION_READY, w::PRESERVATION_HINT],
            _ if self.would_fail() => [w::WOULD_FAIL, w::WOULD_FAIL_HINT],
            _ if !self.search.is_empty() && !self.has_people => [desk::SEARCH, desk::SEARCH_HINT],
            Evidence::Seal => [desk::READY, w::SEALED],
            Evidence::CallBack => [desk::READY, w::BY_CALL],
            _ => [desk::READY, desk::READY_HINT],
        }
    }
}

/// Builds an order's form. `unsaved` has the fields that the clerk has just submitted in vain. With
/// the query `only=accounts`, it offers to enter the accounts of an order that also names numbers
/// or addresses.
pub(super) async fn section(
    visit: &Visit,
    id: Digest,
    unsaved: &[(String, String)],
    query: &str,
) -> Result<OrderSection, PageError> {
    let draft = arrival::load(visit, id).await?;
    let status = draft.status();
    let mut check = Box::pin(OrderCheck::new(visit, id, &draft, &status, query)).await?;
    let entry = check.preview.entry.take();
    let would_fail = check.would_fail();
    let is_entered = draft
        .arrival
        .iter()
        .any(|arrival| arrival.entered_order.is_some());
    let mut warnings = warnings(visit, &draft, &status, query);
    let asked = [&check.search[..], &check.preview.with_records].concat();
    warnings.extend(rules::victim_warning(visit, &draft, &status, &asked).await);

    let is_for_current_number = !is_entered
        && !draft.is_preservation()
        && status.whole().is_some_and(asks_for_current_number);
    Ok(OrderSection {
        head: OrderHead {
            title: headline(visit, &draft, &status),
            arrival: draft.arrival.clone(),
            is_emergency: status.is_emergency(),
            expires: check
                .order
                .zip(draft.arrival.as_ref())
                .filter(|(order, arrival)| order.valid_until < arrival.due.0)
                .map(|(order, _)| instant(visit.language, order.valid_until)),
            has_original: !draft.files.is_empty(),
            is_changed: draft.replaces.is_some()
                || draft.is_preservation()
                || differs_from_entered(&draft, &status)
                || draft.follows.is_some()
                || !unsaved.is_empty()
                || !query.is_empty(),
        },
        has_found: !draft.found.is_empty(),
        ready: check.ready(&draft).map(|text| visit.say(text)),
        would_fail,
        unprotected: check.preview.unprotected,
        warnings,
        can_preserve: check.can_preserve,
        can_ask: !is_entered
            && status.authority().is_some()
            && (status.stated.is_some() || would_fail || is_for_current_number),
        is_for_current_number,
        is_waiting: check.is_waiting && !is_entered,
        entry: if check.problems.is_empty() {
            entry
        } else {
            None
        },
        problems: check.problems,
        facts: said::facts(visit, &draft, &status),
        readings: status
            .targets
            .iter()
            .filter_map(|target| target.explanation(visit.language))
            .chain(
                status
                    .whole()
                    .into_iter()
                    .flat_map(|order| &order.scope.subjects)
                    .filter_map(|subject| describe_odd_spelling(visit.language, subject)),
            )
            .chain(
                status
                    .whole()
                    .and_then(|order| describe_extent(visit.language, order)),
            )
            .collect(),
        rules: check.rules,
        places: check.preview.lines,
        remarks: said::remarks(visit.language, &draft),
        typing: TypingForm::new(visit, &draft, &status, query, unsaved),
        seen: merge::fingerprints(&draft.typed),
        may_widen: draft.replaces.iter().any(|earlier| earlier.is_partial),
        is_to_sign: matches!(&status.order, Some(Ok(_))) && check.evidence == Evidence::Missing,
        shell: Shell::for_visit(visit, visit.say(desk::AN_ORDER)),
    })
}

/// Returns whether the order was changed after it was entered.
fn differs_from_entered(draft: &OrderDraft, status: &DraftStatus) -> bool {
    let whole = status.order.as_ref().and_then(|order| order.as_ref().ok());
    draft
        .arrival
        .as_ref()
        .and_then(|arrival| arrival.entered_order)
        .is_some_and(|entered| whole.is_none_or(|(_, json)| sha256(json.as_bytes()) != entered))
}

/// Returns whether the clerk is about to enter a further request, which will have any changes.
fn goes_on(draft: &OrderDraft) -> bool {
    draft.replaces.is_some() || !draft.found.is_empty() || draft.is_preservation()
}

/// Lists the clerk's input that had no effect, and dates that contradict each other.
fn warnings(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
    query: &str,
) -> Vec<&'static str> {
    let arrival = draft.arrival.as_ref();
    let whole = status.order.as_ref().and_then(|order| order.as_ref().ok());
    let is_early = arrival.zip(whole).is_some_and(|(arrival, (order, _))| {
        arrival.received_at.0.minute() < order.issued_at.minute()
    });

    [
        (query == TIME_IGNORED, team::TIME_NOT_SAVED),
        (query == ENTRY_IGNORED, team::ORDER_CHANGED),
        (
            differs_from_entered(draft, status) && !goes_on(draft),
            team::DIFFERS_FROM_ENTERED,
        ),
        (is_early, team::ARRIVED_BEFORE_ISSUE),
    ]
    .into_iter()
    .filter(|(is_so, _)| *is_so)
    .map(|(_, text)| visit.say(text))
    .collect()
}

/// Returns a redirect to the order's page if its typed fields were changed after the submitted form
/// was shown. That form's accounts and period would otherwise narrow an order that the clerk has
/// not seen.
pub(super) fn reject_outdated(
    visit: &Visit,
    draft: &OrderDraft,
    form: &[(String, String)],
) -> Option<Response> {
    let (_, seen) = form.iter().find(|(key, _)| key == merge::SEEN)?;
    let page = visit.console.address(&visit.path);
    (*seen != merge::fingerprints(&draft.typed))
        .then(|| Redirect::to(&format!("{page}?{ENTRY_IGNORED}")).into_response())
}

/// Returns the subjects found by the searches whose result files were uploaded with the order. Adds
/// to `problems` if the results prevent the order from being entered.
async fn people(
    visit: &Visit,
    draft: &OrderDraft,
    searchable: &[Jurisdiction],
    has_accounts: bool,
    problems: &mut Vec<Problem>,
) -> Result<Vec<SearchResults>, PageError> {
    let people = match found::people(visit, draft).await {
        Err(PageError::Refused { status, error }) if status == INVALID_ORDER_STATUS => {
            problems.push(refusal_banner(errors::explain(visit.language, &error)));
            return Ok(Vec::new());
        }
        people => people?,
    };

    let waits = found::waits(visit.language, &people);
    if !waits.is_empty() && !draft.is_preservation() {
        problems.extend(waits.into_iter().map(problem));
        return Ok(people);
    }

    let has_result = |jurisdiction: &Jurisdiction| {
        people
            .iter()
            .any(|found| found.jurisdiction == *jurisdiction)
    };
    let awaits_search = draft.is_preservation() && !searchable.iter().all(has_result);

    // The order's accounts may have records even if the search has found nobody.
    let goes_on = has_accounts || awaits_search;
    if !people.is_empty() && !goes_on && !people.iter().any(SearchResults::has_people) {
        problems.extend(found::letter_commands(draft).map(|command| Problem {
            command: Some(command),
            ..problem(visit.say(desk::NOBODY_FOUND))
        }));
    }

    Ok(people)
}

/// Determines the evidence that the order is genuine, and the jurisdictions in which it needs a
/// search first.
///
/// The desk verifies the officer's signature. It may also reject an unsigned order, for example one
/// about a phone number where searches are not allowed.
async fn evidence(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
) -> Result<(Evidence, Vec<Jurisdiction>), PageError> {
    let Some(package) = draft.package() else {
        return Ok((Evidence::Missing, Vec::new()));
    };

    let checked: Result<OrderSummary, PageError> = visit.post("/v1/orders/check", &package).await;
    match (checked, &status.order) {
        (Ok(summary), _) if summary.signed => Ok((Evidence::Signature, summary.search)),
        (Ok(summary), Some(Ok((order, _)))) => Ok((
            Evidence::without_signature(draft, order).await?,
            summary.search,
        )),
        (Ok(summary), _) => Ok((Evidence::Missing, summary.search)),
        (Err(PageError::Refused { status, error }), _) if status == INVALID_ORDER_STATUS => Ok((
            Evidence::Refused(errors::explain(visit.language, &error)),
            Vec::new(),
        )),
        (Err(page_error), _) => Err(page_error),
    }
}

/// Lists the reasons why an order cannot be entered.
fn problems(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
    evidence: &Evidence,
) -> Vec<Problem> {
    if let Evidence::Refused(reason) = evidence {
        return vec![refusal_banner(reason.clone())];
    }

    let missing = draft.missing(status);
    match &status.order {
        Some(Ok((order, _))) => problems_of(visit, draft, order, evidence),
        Some(Err(refusal)) => vec![refusal_banner(errors::explain_refusal(
            visit.language,
            refusal,
        ))],
        None => {
            let is_typed = |field: &str| field != "documents";
            let open = missing.iter().filter(|gap| is_typed(gap.field)).count();
            let open = open + status.wrong.len();
            let lacks_paper = missing.iter().any(|gap| !is_typed(gap.field));

            let mut problems = Vec::new();
            if open > 0 {
                problems.push(problem(desk::missing(visit.language, open)));
            }
            if lacks_paper {
                problems.push(problem(visit.say(desk::NO_PAPER)));
            }
            problems
        }
    }
}

/// Lists the reasons why a complete, valid order cannot be entered.
fn problems_of(
    visit: &Visit,
    draft: &OrderDraft,
    order: &Order,
    evidence: &Evidence,
) -> Vec<Problem> {
    let unsigned = match order.priority {
        Priority::Emergency => visit.say(words::arrival::EMERGENCY),
        Priority::Routine | Priority::High => visit.say(desk::UNSIGNED),
    };

    let has_files = attachments_digest(&draft.files) == order.documents;
    let is_same =
        |earlier: &ReplacedRequest| is_same_reference(&earlier.reference, &order.reference);
    [
        (!has_files, visit.say(desk::OTHER_FILES)),
        (
            !draft.replaces.as_ref().is_none_or(is_same),
            visit.say(desk::OTHER_CASE),
        ),
        (*evidence == Evidence::Missing, unsigned),
    ]
    .into_iter()
    .filter(|(is_so, _)| *is_so)
    .map(|(_, text)| problem(text))
    .collect()
}

fn headline(visit: &Visit, draft: &OrderDraft, status: &DraftStatus) -> String {
    if let Some(Ok((order, _))) = &status.order {
        let authority = visit.console.authority(&order.authority);
        return format!("{authority} ({}), {}", order.forum, order.reference);
    }
    let known = said::authority_and_reference(visit, draft, status);
    match &draft.arrival {
        _ if !known.is_empty() => known.join(", "),
        Some(arrival) if !arrival.title.is_empty() => short_title(arrival),
        _ => visit.say(desk::AN_ORDER).to_owned(),
    }
}

/// `POST /orders/{order}`: saves the typed fields, and redirects to the order's page. If a
/// colleague has meanwhile changed one of the same fields, it shows the page with a warning.
pub(crate) async fn fill_in(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(typed): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let is_given = |(key, value): &(String, String)| {
        !value.trim().is_empty() && (is_only_in_form(key) || input(key).is_some())
    };
    let seen = typed.iter().find(|(key, _)| key == merge::SEEN).cloned();
    let query = typing::after_saving(&typed);
    let choice = typed.iter().find(|(key, _)| key == ASKED).cloned();
    let mut submitted: Vec<_> = typed.into_iter().filter(is_given).collect();
    let unsaved = arrival::retype(&visit, id, |saved| {
        let seen = seen.map_or_else(
            || merge::fingerprints(saved),
            |(_, fingerprints)| fingerprints,
        );
        if let Some((_, word)) = &choice {
            asked::apply(word, saved, &mut submitted);
        }
        let MergeResult { typed, unsaved } = merge::merge(&seen, saved, &submitted);
        *saved = typed;
        unsaved
    })
    .await?;
    if !unsaved.is_empty() {
        return order_page(visit, id, &unsaved, "").await;
    }

    let next = format!("/orders/{id}{query}");
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

/// `GET /orders/{order}/order.json`: downloads the order, so that its officer can sign it.
pub(crate) async fn take(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    let Some(Ok((_, json))) = draft.status().order else {
        return Err(PageError::NotFound);
    };
    let headers = [
        (CONTENT_TYPE, "application/json"),
        (CONTENT_DISPOSITION, "attachment; filename=\"order.json\""),
    ];
    Ok((headers, json).into_response())
}
