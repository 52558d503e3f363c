//! Turns an authority's request to preserve records into a hold in each jurisdiction whose policy
//! allows one.

use std::collections::BTreeMap;

use axum::http::StatusCode;
use axum::response::Response;
use bailiwick_api::desk::{
    AskedFound, AskedHoldings, HoldDetail, OfficeDetail, OrderSummary, PlaceHold,
};
use bailiwick_api::edge::FieldError;
use bailiwick_casework::holds::found::HoldFound;
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_envelope::{Canonical, sha256};
use bailiwick_intake::Draft;
use bailiwick_service::clock;
use bailiwick_types::account::{has_mark, number_or_address, plain, unmarked};
use bailiwick_types::{Digest, Jurisdiction, RejectionCode, Timestamp};

use super::entry::{EntryResult, entered_page, not_done};
use super::found::SearchResults;
use super::lookup::Lookup;
use super::office::holds;
use super::order::reject_outdated;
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
/// The number of holds that one order can get in a jurisdiction, including those that were corrected.
const HOLDS_OF_ORDER: usize = 16;
/// The states of a hold that had records to protect, and has ended.
pub(super) const ENDED: [&str; 4] = ["cancelled", "rejected", "released", "expired"];

/// Returns whether a request to preserve records names a phone number or an IP address.
pub(super) fn needs_search(order: &Draft) -> bool {
    order
        .texts("scope.subjects")
        .iter()
        .any(|subject| number_or_address(subject).is_some())
}

/// Returns the jurisdictions among `searchable` for which the clerk has no result of a search.
pub(super) fn unsearched(
    searchable: &[Jurisdiction],
    results: &[SearchResults],
) -> Vec<Jurisdiction> {
    let lacks_result =
        |place: &Jurisdiction| results.iter().all(|result| result.jurisdiction != *place);
    searchable.iter().copied().filter(lacks_result).collect()
}

/// Builds the lookup of the records that a preservation order would protect.
pub(super) fn lookup_for(order: &Draft) -> Result<AskedHoldings, PageError> {
    let kinds = order
        .texts("scope.kinds")
        .iter()
        .map(|kind| parse_field(kind));
    Ok(AskedHoldings {
        accounts: order.texts("scope.subjects").to_vec(),
        kinds: kinds.collect::<Result<_, _>>()?,
        from: Timestamp(0).into(),
        to: clock::now().into(),
        reference: order.value("reference").unwrap_or_default().to_owned(),
    })
}

/// Returns a warning for each jurisdiction that has records of `accounts`, but allows no holds.
pub(super) async fn unprotected(
    visit: &Visit,
    office: &OfficeDetail,
    lookup: &Lookup,
    accounts: &[String],
) -> Result<Vec<EntryResult>, PageError> {
    let mut warnings = Vec::new();
    for jurisdiction in &office.jurisdictions {
        let lines = lookup.unprotected(visit.language, accounts, *jurisdiction);
        if !lines.is_empty()
            && lists::policy(visit, *jurisdiction)
                .await?
                .is_none_or(|policy| policy.law().is_none())
        {
            warnings.push(EntryResult {
                lines,
                ..unsearched_result(visit, *jurisdiction)
            });
        }
    }
    Ok(warnings)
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
    let kinds = order
        .texts("scope.kinds")
        .iter()
        .map(|kind| parse_field(kind));
    // A hold takes ids without an order's mark. If the clerk has marked every subject, the desk need
    // not check that they are accounts. Any other subject could be a phone number, even one that the
    // authority states as a user id.
    let names = order.texts("scope.subjects");
    let are_accounts =
        stated("scope.subjects").is_none() && names.iter().all(|name| has_mark(name));
    Ok(PlaceHold {
        subjects: names.iter().map(|name| account_id(name)).collect(),
        kinds: Some(kinds.collect::<Result<_, _>>()?),
        basis: format!("{} ({})", value("legal_basis")?, value("reference")?),
        days: 0,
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
    let stand = draft.stand();
    let mut ask = hold(&stand.filled, stand.stated.as_ref(), id)?;
    let people = found::people(&visit, &draft).await?;
    let mut searches = BTreeMap::new();
    for place in people.iter().filter(|place| place.has_people()) {
        let package = draft.package().ok_or(PageError::Malformed)?;
        let found = draft.found_in(place.jurisdiction);
        searches.insert(place.jurisdiction, AskedFound { package, found });
    }
    // The accounts are preserved at once, without waiting for a search. With nothing else to preserve, the desk
    // checks whether the numbers are account ids.
    let names = stand.filled.texts("scope.subjects");
    let accounts: Vec<String> = names
        .iter()
        .zip(&ask.subjects)
        .filter(|(name, _)| number_or_address(name).is_none())
        .map(|(_, account)| account.clone())
        .collect();
    let awaits_search = people.is_empty() && (1..names.len()).contains(&accounts.len());
    if awaits_search || !people.is_empty() {
        ask.subjects = accounts;
    }
    let (mut results, is_taken) = place_with_searches(&visit, ask, &searches).await?;
    if awaits_search {
        for result in &mut results {
            result
                .lines
                .push(visit.say(words::arrival::SEARCH_TO_PRESERVE).to_owned());
        }
    }
    let mut pending = Vec::new();
    if let Some(package) = draft.package().filter(|_| !people.is_empty()) {
        let summary: OrderSummary = visit.post("/v1/orders/check", &package).await?;
        pending = unsearched(&summary.search, &people);
    }
    results.extend(
        pending
            .iter()
            .map(|place| unsearched_result(&visit, *place)),
    );
    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    let lookup = Lookup::for_order(&visit, &office, id, &draft, lookup_for(&stand.filled)?).await;
    results.extend(unprotected(&visit, &office, &lookup, names).await?);
    if !is_taken || awaits_search || !pending.is_empty() {
        return Ok(entered_page(
            &visit,
            visit.say(words::arrival::NOT_PRESERVED),
            results,
        ));
    }
    arrival::settle(&visit, id).await?;
    Ok(entered_page(
        &visit,
        visit.say(words::arrival::PRESERVED),
        results,
    ))
}

/// Enters a hold in each jurisdiction whose policy allows holds, for as many days as that policy
/// grants at first. Also returns whether all of them, and at least one, accepted it.
pub(super) async fn place_everywhere(
    visit: &Visit,
    ask: PlaceHold,
) -> Result<(Vec<EntryResult>, bool), PageError> {
    place_with_searches(visit, ask, &BTreeMap::new()).await
}

/// Works like [`place_everywhere`], and also covers the people whom `searches` found in each jurisdiction.
async fn place_with_searches(
    visit: &Visit,
    mut ask: PlaceHold,
    searches: &BTreeMap<Jurisdiction, AskedFound>,
) -> Result<(Vec<EntryResult>, bool), PageError> {
    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    let mut results = Vec::new();
    let mut is_taken = true;
    for jurisdiction in office.jurisdictions {
        let policy = lists::policy(visit, jurisdiction).await?;
        let Some(law) = policy.as_ref().and_then(|policy| policy.law()) else {
            continue;
        };
        let searches = searches.get(&jurisdiction);
        if ask.subjects.is_empty() && searches.is_none() {
            continue;
        }
        ask.days = law.preservation.initial_days;
        results.push(
            match place(visit, jurisdiction, ask.clone(), searches).await {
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
                    is_taken = false;
                    not_done(visit, jurisdiction, page_error)
                }
            },
        );
    }
    let is_taken = is_taken && !results.is_empty();
    Ok((results, is_taken))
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

fn unsearched_result(visit: &Visit, jurisdiction: Jurisdiction) -> EntryResult {
    EntryResult {
        jurisdiction: jurisdiction.to_string(),
        colour: "problem",
        lines: vec![visit.say(words::arrival::NOT_SEARCHED_HERE).to_owned()],
        reason: None,
        link: None,
        link_text: "",
        is_new: false,
    }
}

fn placed_earlier_result(visit: &Visit, jurisdiction: Jurisdiction) -> EntryResult {
    EntryResult {
        jurisdiction: jurisdiction.to_string(),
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
    fn a_search_in_one_jurisdiction_leaves_the_others_to_do() {
        let places = ["DE", "FR"].map(|code| code.parse::<Jurisdiction>().expect("a state"));
        let results = places.map(|jurisdiction| SearchResults {
            jurisdiction,
            searched: Vec::new(),
        });
        for done in 0..=2 {
            assert_eq!(unsearched(&places, &results[..done]), &places[done..]);
        }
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
