//! Looks into the other jurisdictions after an entry: for the accounts' records, and for related
//! requests.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::desk::{Elsewhere, RecordPlaces};
use bailiwick_case::Case;
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::plan::Demand;
use bailiwick_casework::review::views;
use bailiwick_casework::standing::MissingPart;
use bailiwick_client::holdings::{AskedAccounts, look_for_records};
use bailiwick_client::intake::find_requests;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Order;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_service::http::Problem;
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::{Digest, Identity, Jurisdiction};

use crate::Desk;
use crate::access::attributed;
use crate::entry_reply::unavailable;
use crate::missing_parts::EntryPlaces;

/// How long to wait for other jurisdictions' related requests, and in an emergency also for their
/// records. It is short because the request has already been entered.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// What the look-ups in other jurisdictions need to know about an entry.
pub(super) struct PartSearch {
    pub(super) caller: Identity,
    pub(super) arrival: Option<Digest>,
    pub(super) view: RequestView,
    pub(super) places: EntryPlaces,
    /// The request's accounts, if it has found no records.
    pub(super) without_records: Option<Vec<String>>,
    /// The jurisdictions that have just failed to answer.
    pub(super) unasked: Vec<Jurisdiction>,
}

impl Desk {
    /// Returns the lead of an order with accounts, unless `view` is there, or its case has or
    /// expects a request there. A search needs no such check, because every allowed search counts
    /// as missing until it is entered.
    pub(super) async fn missing_lead(
        &self,
        order: &Order,
        view: &RequestView,
        case: Option<&Case>,
    ) -> Option<Jurisdiction> {
        let lead = self.leads().await.ok()?.of_order(order)?;
        let is_entered = lead == view.request.jurisdiction
            || case.is_some_and(|case| {
                case.current_entries()
                    .any(|entry| entry.jurisdiction == lead && !entry.is_search)
                    || case.mail.versions.missing.contains(&(lead, false))
            });
        let accounts = Demand::disclosure(order.forum, &order.scope.subjects).accounts;
        let is_needed = !accounts.is_empty() && view.request.purpose != Purpose::Search;
        (is_needed && !is_entered).then_some(lead)
    }

    /// Returns where an entered order's accounts have records, and the requests that it lacks. The
    /// reply to an emergency does not wait for a slow jurisdiction, which stays missing until its
    /// look-up succeeds.
    pub(super) async fn find_parts(
        self: &Arc<Self>,
        search: PartSearch,
        priority: Priority,
    ) -> Result<(Option<RecordPlaces>, Vec<MissingPart>), Problem> {
        let desk = self.clone();
        let arrival = search.arrival;
        let here = search.view.request.jurisdiction;
        let unfinished = search.without_records.is_some().then(|| RecordPlaces {
            unknown: self
                .custodies
                .keys()
                .copied()
                .filter(|jurisdiction| *jurisdiction != here)
                .collect(),
            ..RecordPlaces::default()
        });

        let looking = tokio::spawn(async move {
            let PartSearch {
                caller,
                view,
                places,
                unasked,
                ..
            } = &search;

            let records = match &search.without_records {
                Some(accounts) => desk.record_places(caller, accounts, view, unasked).await,
                None => None,
            };

            let looking = desk.look_for_parts(caller, arrival, view, places, records.as_ref());
            let missing = Box::pin(looking).await.inspect_err(|problem| {
                tracing::warn!(
                    ?problem,
                    "cannot finish the look-ups in other jurisdictions"
                );
            })?;
            Ok((records, missing))
        });

        let patience = match priority {
            Priority::Emergency => LOOKUP_TIMEOUT,
            Priority::Routine | Priority::High => Duration::MAX,
        };

        if let Ok(found) = tokio::time::timeout(patience, looking).await {
            let reason =
                "the look-ups in other jurisdictions were interrupted: send the same call again";
            return found.map_err(|_| unavailable(reason))?;
        }

        let case = arrival
            .and_then(|id| self.inbox.get(id))
            .filter(Case::is_partly_entered);
        Ok((
            unfinished,
            case.map_or_else(Vec::new, |case| case.missing_parts()),
        ))
    }

    /// Looks up where the accounts have records, after their request found none. Only jurisdictions
    /// whose pseudonym keys the desk has can be checked. One that may have lost such records counts
    /// as unknown, and so do the `unasked` ones.
    async fn record_places(
        &self,
        caller: &Identity,
        accounts: &[String],
        view: &RequestView,
        unasked: &[Jurisdiction],
    ) -> Option<RecordPlaces> {
        let case = attributed(&view.request.reference, &caller.id);
        let asked = AskedAccounts {
            accounts,
            line: &view.request.lookup_line()?,
            case: &case,
        };

        let mut keys = self.pseudonym_keys();
        keys.retain(|jurisdiction, _| !unasked.contains(jurisdiction));
        let holdings = look_for_records(&self.cluster, &keys, asked)
            .await
            .ok()?
            .without(view.request.jurisdiction);
        let found = holdings.found();
        let mut empty = holdings.empty();

        let inquiry = Inquiry::of_lookup(&view.request.scope);
        let mut unknown = inquiry.doubtful_places(&self.cluster, empty.clone()).await;
        empty.retain(|jurisdiction| !unknown.contains(jurisdiction));
        unknown.extend(holdings.unknown.into_keys());

        Some(RecordPlaces {
            found,
            empty,
            unknown,
        })
    }

    /// Finds requests for the same accounts or the same order in other jurisdictions, because an
    /// authority that is refused in one may try the next. Pseudonyms differ between jurisdictions,
    /// so this needs each jurisdiction's pseudonym key.
    pub(super) async fn elsewhere(
        &self,
        here: Jurisdiction,
        accounts: &[String],
        order: Option<Digest>,
    ) -> Elsewhere {
        let asked = self
            .custodies
            .iter()
            .filter(|(jurisdiction, _)| **jurisdiction != here)
            .map(|(jurisdiction, custody)| async move {
                let subjects = accounts
                    .iter()
                    .map(|account| named_pseudonym(&custody.pseudonyms, account));
                let found = find_requests(&self.cluster, *jurisdiction, subjects.collect(), order);

                (
                    *jurisdiction,
                    tokio::time::timeout(LOOKUP_TIMEOUT, found).await,
                )
            });

        let mut elsewhere = Elsewhere {
            requests: Vec::new(),
            missing: Vec::new(),
        };
        for (jurisdiction, found) in futures::future::join_all(asked).await {
            match found {
                Ok(Ok(list)) => elsewhere
                    .requests
                    .extend(list.requests.into_iter().map(views::elsewhere)),
                _ => elsewhere.missing.push(jurisdiction),
            }
        }

        elsewhere
    }
}
