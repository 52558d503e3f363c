//! Turns an authority's request to preserve records into a hold in each jurisdiction whose policy
//! allows one.

use std::collections::BTreeMap;

use axum::http::StatusCode;
use axum::response::Response;
use bailiwick_answer::Language;
use bailiwick_api::desk::{
    AskedFound, AskedHoldings, HoldDetail, OfficeDetail, OrderSummary, PlaceHold,
};
use bailiwick_api::edge::FieldError;
use bailiwick_casework::holds::coverage::HOLDS_OF_ORDER;
use bailiwick_casework::holds::found::HoldFound;
use bailiwick_casework::plan::{Action, Demand, Lookups, Options, Plan, Warning, plan};
use bailiwick_daemon::clock;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{Canonical, sha256};
use bailiwick_order_files::Draft;
use bailiwick_types::account::{has_mark, number_or_address, plain, unmarked};
use bailiwick_types::{Category, Digest, Jurisdiction, RejectionCode, Timestamp};

use super::draft::{DraftStatus, OrderDraft};
use super::entered::{EntryResult, entered_page, not_done};
use super::entry::accounts_of;
use super::found::SearchResults;
use super::lookup::Lookup;
use super::office::holds;
use super::order::reject_outdated;
use super::plan::search_findings;
use super::{arrival, found, lists};
use crate::page_error::PageError;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words;
use crate::words::office::holds::{SEE_HOLD, SEE_HOLDS};

/// The fields that an order needs if it only asks for records to be preserved.
pub(super) const FIELDS: [&str; 7] = [
    "forum",
    "authority",
    "officer",
    "reference",
    "legal_basis",
    "scope.subjects",
    "scope.kinds",
];
/// The instrument under which the transparency report lists an order to preserve records, if the
/// order names none.
const INSTRUMENT: &str = "preservation-request";
/// Stands for a hold's duration until [`carry_out`] sets the one that the plan gives for each
/// jurisdiction.
pub(super) const DAYS_FROM_PLAN: u32 = 0;
/// The states of a hold that had records to protect, and has ended.
pub(super) const ENDED: [&str; 4] = ["cancelled", "rejected", "released", "expired"];

/// Returns whether a request to preserve records names a phone number or an IP address.
pub(super) fn needs_search(order: &Draft) -> bool {
    order
        .texts("scope.subjects")
        .iter()
        .any(|subject| number_or_address(subject).is_some())
}

/// The plan for an order to preserve records, and the lookups from which it was made.
pub(super) struct Preservation {
    pub(super) office: OfficeDetail,
    pub(super) lookup: Lookup,
    pub(super) plan: Plan,
}

impl Preservation {
    pub(super) async fn new(
        visit: &Visit,
        id: Digest,
        draft: &OrderDraft,
        status: &DraftStatus,
        searchable: &[Jurisdiction],
        people: &[SearchResults],
    ) -> Result<Self, PageError> {
        let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
        let order = &status.filled;
        let demand = Demand::preservation(order.texts("scope.subjects"));
        let ask = AskedHoldings {
            accounts: demand.accounts.clone(),
            kinds: kinds(order)?,
            from: Timestamp(0).into(),
            to: clock::now().into(),
            reference: order.value("reference").unwrap_or_default().to_owned(),
        };
        let lookup = Lookup::for_order(visit, &office, id, draft, ask, None).await;
        let lookups = Lookups {
            holdings: Some(lookup.holdings(&demand.accounts)),
            searchable: searchable.to_vec(),
            searches: search_findings(people, None),
        };

        let plan = plan_holds(visit, &office, &demand, &lookups).await?;
        Ok(Self {
            office,
            lookup,
            plan,
        })
    }
}

/// Plans the holds in all jurisdictions of the clerk.
async fn plan_holds(
    visit: &Visit,
    office: &OfficeDetail,
    demand: &Demand,
    lookups: &Lookups,
) -> Result<Plan, PageError> {
    let mut policies = Vec::new();
    for jurisdiction in &office.jurisdictions {
        policies.extend(lists::policy(visit, *jurisdiction).await?);
    }
    let options = Options {
        chosen: &office.jurisdictions,
        home: None,
    };
    Ok(plan(demand, &policies, lookups, options))
}

/// Says what a plan leaves unprotected.
pub(super) fn describe(language: Language, warning: &Warning) -> Option<String> {
    Some(match warning {
        Warning::Unprotected(jurisdiction, subject) => {
            words::arrival::cannot_be_preserved(language, subject, jurisdiction.as_str())
        }
        Warning::NoHolds(jurisdiction) => {
            words::arrival::allows_no_holds(language, jurisdiction.as_str())
        }
        Warning::Unsearched => language.of(words::arrival::SEARCH_TO_PRESERVE).to_owned(),
        _ => return None,
    })
}

pub(super) fn kinds(order: &Draft) -> Result<Vec<Category>, PageError> {
    order
        .texts("scope.kinds")
        .iter()
        .map(|kind| parse_field(kind))
        .collect()
}

/// Returns an account's id without the mark with which an order says that it is one.
pub(super) fn account_id(name: &str) -> String {
    if has_mark(name) {
        unmarked(plain(name)).to_owned()
    } else {
        name.to_owned()
    }
}

/// Builds the hold for a preservation order. The arrival's id serves as the order's digest, so
/// entering the same files twice yields only one hold per jurisdiction.
fn hold(order: &Draft, stated: Option<&Draft>, arrival: Digest) -> Result<PlaceHold, PageError> {
    let stated = |key| stated.and_then(|stated| stated.value(key));
    let value = |key| order.value(key).ok_or(PageError::Malformed);
    let ticket = OrderTicket {
        forum: parse_field(value("forum")?)?,
        instrument: parse_field(stated("instrument").unwrap_or(INSTRUMENT))?,
        authority: parse_field(value("authority")?)?,
        officer: parse_field(value("officer")?)?,
        order: arrival,
        priority: TicketPriority::Routine,
        signature: None,
    };

    // A hold takes ids without an order's mark. If the clerk has marked every subject, the desk
    // need not check that they are accounts. Any other subject could be a phone number, even one
    // that the authority states as a user id.
    let names = order.texts("scope.subjects");
    let are_accounts =
        stated("scope.subjects").is_none() && names.iter().all(|name| has_mark(name));

    Ok(PlaceHold {
        subjects: names.iter().map(|name| account_id(name)).collect(),
        kinds: Some(kinds(order)?),
        basis: format!("{} ({})", value("legal_basis")?, value("reference")?),
        days: DAYS_FROM_PLAN,
        ticket: Some(hex::encode(ticket.to_bytes())),
        case: None,
        accounts_as_written: are_accounts.then_some(true),
    })
}

/// `POST /orders/{order}/preserve`: places the holds. The arrival stays on the task list unless
/// every jurisdiction that is asked accepts its hold, and every search that it needs has been run.
pub(crate) async fn enter(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let draft = arrival::load(&visit, id).await?;
    if let Some(outdated) = reject_outdated(&visit, &draft, &form) {
        return Ok(outdated);
    }

    let status = draft.status();
    let ask = hold(&status.filled, status.stated.as_ref(), id)?;
    let people = found::people(&visit, &draft).await?;

    let mut searchable = Vec::new();
    let mut searches = BTreeMap::new();
    if !people.is_empty()
        && let Some(package) = draft.package()
    {
        let summary: OrderSummary = visit.post("/v1/orders/check", &package).await?;
        searchable = summary.search;
        for jurisdiction in people.iter().map(|results| results.jurisdiction) {
            let package = package.clone();
            let found = draft.found_in(jurisdiction);
            searches.insert(jurisdiction, AskedFound { package, found });
        }
    }

    let Preservation { mut plan, .. } =
        Preservation::new(&visit, id, &draft, &status, &searchable, &people).await?;

    // The desk accepts a hold on numbers alone only if they are account ids, which need no search.
    let names = status.filled.texts("scope.subjects");
    if people.is_empty() && accounts_of(names).is_empty() {
        plan.warnings
            .retain(|warning| *warning != Warning::Unsearched);
    }

    for subject in plan.steps.iter_mut().flat_map(|step| &mut step.subjects) {
        *subject = account_id(subject);
    }

    let Placement {
        results,
        is_accepted,
    } = carry_out(&visit, &plan, ask, &searches).await;
    let title = if is_accepted && !plan.warnings.contains(&Warning::Unsearched) {
        arrival::settle(&visit, id).await?;
        words::arrival::PRESERVED
    } else {
        words::arrival::NOT_PRESERVED
    };
    Ok(entered_page(&visit, visit.say(title), results))
}

/// What has become of the holds of one plan.
pub(super) struct Placement {
    pub(super) results: Vec<EntryResult>,
    /// Whether there is a hold, and every jurisdiction that was asked has accepted it.
    pub(super) is_accepted: bool,
}

/// Enters a hold on the provider's own initiative, in each jurisdiction that allows holds.
pub(super) async fn place_everywhere(
    visit: &Visit,
    ask: PlaceHold,
) -> Result<Placement, PageError> {
    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    let demand = Demand {
        accounts: ask.subjects.clone(),
        is_preservation: true,
        ..Demand::default()
    };
    let plan = plan_holds(visit, &office, &demand, &Lookups::default()).await?;
    Ok(carry_out(visit, &plan, ask, &BTreeMap::new()).await)
}

/// Places the holds of a plan on the terms of `ask`, and describes what stays unprotected.
async fn carry_out(
    visit: &Visit,
    plan: &Plan,
    mut ask: PlaceHold,
    searches: &BTreeMap<Jurisdiction, AskedFound>,
) -> Placement {
    let mut results = Vec::new();
    let mut is_accepted = !plan.steps.is_empty();
    for step in &plan.steps {
        let jurisdiction = step.jurisdiction;
        let Action::Hold { days } = step.action else {
            is_accepted = false;
            let line = visit.say(words::arrival::NOT_SEARCHED_HERE).to_owned();
            results.push(EntryResult::problem(jurisdiction, vec![line]));
            continue;
        };
        ask.days = days;
        ask.subjects.clone_from(&step.subjects);

        let searches = if step.uses_search {
            searches.get(&jurisdiction)
        } else {
            None
        };
        let mut result = match place(visit, jurisdiction, ask.clone(), searches).await {
            Ok(hold) => {
                // The desk has checked the subjects in all jurisdictions, and need not do so again.
                ask.accounts_as_written = Some(true);
                placed_result(visit, jurisdiction, &hold)
            }
            // An earlier attempt placed the hold in this jurisdiction, and failed in another.
            Err(PageError::Refused { error, .. })
                if error.basic.code == RejectionCode::HoldReplayed.as_str()
                    && !is_outdated(&error.basic) =>
            {
                placed_earlier_result(visit, jurisdiction)
            }
            Err(page_error) => {
                is_accepted = false;
                not_done(visit, jurisdiction, page_error)
            }
        };

        if searches.is_none() && plan.warnings.contains(&Warning::Unsearched) {
            let line = describe(visit.language, &Warning::Unsearched);
            result.lines.extend(line);
        }

        results.push(result);
    }

    for warning in &plan.warnings {
        if let Warning::Unprotected(jurisdiction, _) | Warning::NoHolds(jurisdiction) = warning {
            let lines = Vec::from_iter(describe(visit.language, warning));
            match results.last_mut() {
                Some(last) if last.jurisdiction == jurisdiction.as_str() => {
                    last.lines.extend(lines)
                }
                _ => results.push(EntryResult::problem(*jurisdiction, lines)),
            }
        }
    }

    Placement {
        results,
        is_accepted,
    }
}

/// Places a hold in one jurisdiction. The vaults accept an order's digest only once, so the
/// correction of an outdated hold uses the digest of that hold's digest.
async fn place(
    visit: &Visit,
    jurisdiction: Jurisdiction,
    mut ask: PlaceHold,
    searches: Option<&AskedFound>,
) -> Result<HoldDetail, PageError> {
    for _ in 1..HOLDS_OF_ORDER {
        let placed = place_once(visit, jurisdiction, &ask, searches).await;
        let is_used =
            matches!(&placed, Err(PageError::Refused { error, .. }) if is_outdated(&error.basic));
        match ask.ticket.as_deref().and_then(next_ticket) {
            Some(next) if is_used => ask.ticket = Some(next),
            _ => return placed,
        }
    }
    place_once(visit, jurisdiction, &ask, searches).await
}

/// Within an hour, the desk answers the same call with the same hold, even if that has ended since.
async fn place_once(
    visit: &Visit,
    jurisdiction: Jurisdiction,
    ask: &PlaceHold,
    searches: Option<&AskedFound>,
) -> Result<HoldDetail, PageError> {
    let hold: HoldDetail = match searches {
        None => {
            visit
                .post(&format!("/v1/holds/{jurisdiction}"), ask)
                .await?
        }
        Some(searches) => {
            let ask = HoldFound {
                hold: ask.clone(),
                searches: searches.clone(),
            };
            visit
                .post(&format!("/v1/found/{jurisdiction}/holds"), &ask)
                .await?
        }
    };

    if ENDED.contains(&hold.state.as_str()) {
        let code = RejectionCode::HoldReplayed;
        return Err(PageError::Refused {
            status: StatusCode::CONFLICT,
            error: FieldError::new("subjects", code.as_str(), "the same hold has ended").into(),
        });
    }

    Ok(hold)
}

/// Returns whether the desk says that the order's hold has ended, or covers something else.
fn is_outdated(error: &FieldError) -> bool {
    error.code == RejectionCode::HoldReplayed.as_str() && error.field == "subjects"
}

fn next_ticket(encoded: &str) -> Option<String> {
    let mut ticket = OrderTicket::from_bytes(&hex::decode(encoded).ok()?).ok()?;
    ticket.order = sha256(&ticket.order.0);
    Some(hex::encode(ticket.to_bytes()))
}

fn placed_result(visit: &Visit, jurisdiction: Jurisdiction, hold: &HoldDetail) -> EntryResult {
    let has_records = hold.state != "not-available";
    EntryResult {
        jurisdiction: jurisdiction.to_string(),
        is_problem: false,
        colour: "done",
        lines: vec![
            if has_records {
                visit.say(words::arrival::TO_AGREE)
            } else {
                visit.say(words::arrival::NOTHING_TO_KEEP)
            }
            .to_owned(),
        ],
        reason: None,
        link: Some(visit.console.address(&holds::path(hold))),
        link_text: visit.say(SEE_HOLD),
        is_new: true,
    }
}

fn placed_earlier_result(visit: &Visit, jurisdiction: Jurisdiction) -> EntryResult {
    EntryResult {
        jurisdiction: jurisdiction.to_string(),
        is_problem: false,
        colour: "done",
        lines: vec![visit.say(words::arrival::PRESERVED_BEFORE).to_owned()],
        reason: None,
        link: Some(visit.console.address("/holds")),
        link_text: visit.say(SEE_HOLDS),
        is_new: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order_about(subjects: &[&str]) -> Draft {
        let fields = [
            ("forum", "DE"),
            ("authority", "police-1"),
            ("officer", "officer-1"),
            ("reference", "2026/4711"),
            ("legal_basis", "§ 100g StPO"),
            ("scope.kinds", "ip"),
        ];
        let subjects = subjects.iter().map(|subject| ("scope.subjects", *subject));
        let mut order = Draft::default();
        for (key, value) in fields.into_iter().chain(subjects) {
            order.set(key, value).expect("a valid value");
        }
        order
    }

    fn hold_for(order: &Draft, stated: Option<&Draft>) -> PlaceHold {
        hold(order, stated, Digest([1; 32])).expect("a complete order")
    }

    #[test]
    fn the_desks_check_is_skipped_only_if_the_clerk_has_marked_every_subject() {
        let order = order_about(&["account(+4915112345678)"]);
        assert_eq!(hold_for(&order, Some(&order)).accounts_as_written, None);
        let marked = hold_for(&order, None);
        assert_eq!(marked.subjects, ["+4915112345678"]);
        assert_eq!(marked.accounts_as_written, Some(true));

        let mixed = hold_for(
            &order_about(&["account(+4915112345678)", "0171 2345678"]),
            None,
        );
        assert_eq!(mixed.subjects, ["+4915112345678", "0171 2345678"]);
        assert_eq!(mixed.accounts_as_written, None);
    }
}
