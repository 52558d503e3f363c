//! Makes the lookups for an order's [plan](bailiwick_casework::plan), and shows the plan to the
//! clerk.

use std::collections::BTreeMap;

use bailiwick_api::desk::{AskedHoldings, OfficeDetail};
use bailiwick_casework::plan::{Action, Demand, Lookups, Options, SearchFinding, Warning, plan};
use bailiwick_casework::tasks::{CaseTasks, Duty};
use bailiwick_daemon::clock;
use bailiwick_policy::Order;
use bailiwick_policy::lead::Leads;
use bailiwick_types::{Digest, Jurisdiction};

use super::draft::{DraftStatus, OrderDraft};
use super::entry::{EntryForm, entry_form};
use super::found::{self, SearchResults};
use super::lists;
use super::lookup::Lookup;
use super::preservation::{self, Preservation};
use crate::page_error::PageError;
use crate::visit::Visit;

/// What entering an order would do.
#[derive(Default)]
pub(super) struct Preview {
    /// The sentences that say what would be found, and what would be left out.
    pub(super) lines: Vec<String>,
    /// The form that enters the order's requests or searches.
    pub(super) entry: Option<EntryForm>,
    /// The jurisdictions in which an order for disclosure has records.
    pub(super) with_records: Vec<Jurisdiction>,
    /// The sentences that name the subjects which a preservation cannot protect.
    pub(super) unprotected: Vec<String>,
    /// Whether holds have been entered for a preservation, and it has yet to be confirmed.
    pub(super) has_holds: bool,
}

/// Converts the results of searches for the plan. `form` has the clerk's choices, once it is sent.
pub(super) fn search_findings(
    people: &[SearchResults],
    form: Option<&[(String, String)]>,
) -> BTreeMap<Jurisdiction, SearchFinding> {
    let finding = |results: &SearchResults| SearchFinding {
        matched: results.matched(form),
        undecided: form.map_or(Vec::new(), |form| results.open_choices(form)),
    };
    people
        .iter()
        .map(|results| (results.jurisdiction, finding(results)))
        .collect()
}

/// Previews an order for disclosure. If nothing is `searchable`, only its accounts are entered.
pub(super) async fn disclosure(
    visit: &Visit,
    id: Digest,
    draft: &OrderDraft,
    order: &Order,
    searchable: &[Jurisdiction],
    people: &[SearchResults],
) -> Result<Preview, PageError> {
    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    let scope = &order.scope;
    let (from, to) = scope.window_at(clock::now());
    let ask = AskedHoldings {
        accounts: scope.subjects.clone(),
        kinds: scope.kinds.iter().copied().collect(),
        from: from.into(),
        to: to.into(),
        reference: order.reference.clone(),
    };

    let last_address = scope.last_address.map(|cutoff| {
        format!(
            "?last_address_before={}&forum={}&authority={}&instrument={}",
            cutoff.end(clock::now()),
            order.forum,
            order.authority,
            order.instrument
        )
    });
    let lookup = Lookup::for_order(visit, &office, id, draft, ask, last_address.as_deref())
        .await
        .without_replaced();

    let mut demand = Demand::disclosure(order.forum, &scope.subjects);
    if searchable.is_empty() {
        demand.identifiers.clear();
    }
    let lookups = Lookups {
        holdings: Some(lookup.holdings(&demand.accounts)),
        searchable: searchable.to_vec(),
        searches: search_findings(people, None),
    };

    let served = &office.jurisdictions;
    let mut policies = Vec::from_iter(draft.lists.policy.clone());
    policies.retain(|policy| policy.jurisdiction() == order.forum);
    for jurisdiction in served
        .iter()
        .filter(|jurisdiction| **jurisdiction != order.forum)
    {
        policies.extend(lists::policy(visit, *jurisdiction).await?);
    }

    let options = Options {
        chosen: &[],
        home: Leads::new(&policies, served.clone()).of_order(order),
    };
    let plan = plan(&demand, &policies, &lookups, options);
    let mut lines = lookup.lines(visit.language, &scope.subjects, !people.is_empty());
    if !lookup.places().unknown.is_empty() {
        lines.push(visit.say(crate::words::arrival::LOOK_AGAIN).to_owned());
    }

    let with_records = lookup.places().found;
    let jurisdictions = plan.places(Action::Request);
    if let Some(lead) = options.home.filter(|lead| jurisdictions.contains(lead))
        && jurisdictions.len() > 1
        && !with_records.contains(&lead)
    {
        lines.push(crate::words::desk::leads(visit.language, lead.as_str()));
    }

    if last_address.is_some() && !demand.accounts.is_empty() {
        lines.push(visit.say(crate::words::desk::ONLY_NEWEST).to_owned());
    }

    lines.extend(found::lines(visit.language, people, false));
    let entry = entry_form(visit.language, draft, order, &office, &plan, people);
    Ok(Preview {
        lines,
        entry: Some(entry),
        with_records,
        ..Preview::default()
    })
}

/// Previews an order to preserve records. `order` is given if its searches can be entered.
pub(super) async fn preservation(
    visit: &Visit,
    id: Digest,
    draft: &OrderDraft,
    status: &DraftStatus,
    order: Option<&Order>,
    searchable: &[Jurisdiction],
    people: &[SearchResults],
) -> Result<Preview, PageError> {
    let Preservation {
        office,
        lookup,
        plan,
    } = Preservation::new(visit, id, draft, status, searchable, people).await?;

    let targets = status.filled.texts("scope.subjects");
    let mut lines = lookup.lines(visit.language, targets, !people.is_empty());
    lines.extend(found::lines(visit.language, people, true));

    let mut unprotected = Vec::new();
    for warning in &plan.warnings {
        let line = preservation::describe(visit.language, warning);
        match warning {
            Warning::Unprotected(..) => unprotected.extend(line),
            _ => lines.extend(line),
        }
    }

    let path = format!("/v1/arrivals/{id}/tasks");
    let tasks = visit.get::<CaseTasks>(&path).await;
    let has_holds = visit.optional(tasks).is_some_and(|case| {
        case.tasks
            .iter()
            .any(|task| task.duty == Duty::ConfirmHolds)
    });

    let entry = if plan.places(Action::Search).is_empty() {
        None
    } else {
        order.map(|order| entry_form(visit.language, draft, order, &office, &plan, &[]))
    };
    Ok(Preview {
        lines,
        entry,
        with_records: Vec::new(),
        unprotected,
        has_holds,
    })
}
