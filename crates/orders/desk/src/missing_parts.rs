//! Gathers the facts from which `bailiwick_casework::standing` decides which requests an order
//! lacks. The desk looks the accounts up at each entry, whoever calls it.
//!
//! # Security
//! A jurisdiction that does not accept the order is asked only if it has just reported records of
//! these accounts, or has a request for the order.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::desk::{AskedHoldings, EnterRequest, Nothing, OfArrival, RecordPlaces};
use bailiwick_case::plan;
use bailiwick_case::{Case, Change};
use bailiwick_casework::plan::Demand;
use bailiwick_casework::same_case::refusing_places;
use bailiwick_casework::standing::{Finding, MissingChoice, MissingPart, Whereabouts};
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Order;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Category, Digest, Identity, Jurisdiction};
use futures::future::join_all;

use super::Desk;
use super::access::out_of_reach;
use super::office::{HoldingsIn, look_up};
use super::order_case::{covers, no_case};

/// How long to wait for one jurisdiction. A look-up of last addresses waits ten seconds itself.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(12);

/// What one entry shows about the jurisdictions that its order needs.
#[derive(Clone)]
pub(super) struct EntryPlaces {
    accounts: Vec<String>,
    /// Whether the request has the order's kinds and period, so that its look-up speaks for the
    /// order.
    is_whole: bool,
    /// The other jurisdictions that must be asked about the accounts.
    others: Vec<Jurisdiction>,
    /// The jurisdictions that have just failed to answer, and are not waited for again.
    silent: Vec<Jurisdiction>,
    refusing: Vec<Jurisdiction>,
    searchable: Vec<Jurisdiction>,
}

impl EntryPlaces {
    /// Describes the entry of `view`, which could not ask the `silent` jurisdictions for the last
    /// address.
    pub(super) async fn new(
        desk: &Desk,
        order: &Order,
        ask: &EnterRequest,
        view: &RequestView,
        silent: &[Jurisdiction],
    ) -> Self {
        let here = view.request.jurisdiction;
        let refusing = refusing_places(desk.policies.values().map(|file| &file.policy), view);
        let mut served = Vec::new();
        for jurisdiction in desk.custodies.keys() {
            // In doubt, the order waits for the jurisdiction, which may be new and have records.
            if desk.is_served(*jurisdiction).await.unwrap_or(true) {
                served.push(*jurisdiction);
            }
        }

        let mut accounts = Vec::new();
        let mut searchable = Vec::new();
        if view.request.purpose == Purpose::Search {
            searchable = desk.searchable(order);
            searchable.retain(|jurisdiction| served.contains(jurisdiction));
        } else {
            let subjects = ask.subjects.as_ref().unwrap_or(&order.scope.subjects);
            accounts = Demand::disclosure(order.forum, subjects).accounts;
        }

        // The letter about a last address names a silent jurisdiction itself.
        let is_only_address = order.scope.kinds.iter().all(|kind| *kind == Category::Ip);
        let must_be_asked = |jurisdiction: &Jurisdiction| {
            *jurisdiction != here
                && served.contains(jurisdiction)
                && !refusing.contains(jurisdiction)
                && !(is_only_address && silent.contains(jurisdiction))
        };

        Self {
            accounts,
            is_whole: ask.kinds.is_none() && ask.from.is_none() && ask.to.is_none(),
            others: desk
                .custodies
                .keys()
                .copied()
                .filter(must_be_asked)
                .collect(),
            silent: silent.to_vec(),
            refusing,
            searchable,
        }
    }

    /// Returns what the order's case keeps about the entry.
    pub(super) fn for_case(&self) -> plan::EntryPlaces {
        plan::EntryPlaces {
            accounts: self.accounts.clone(),
            others: self.others.clone(),
            refusing: self.refusing.clone(),
            searchable: self.searchable.clone(),
        }
    }

    /// Converts the result of the entry's own look-up. A jurisdiction with records has yet to say
    /// of which accounts.
    fn findings(&self, known: &RecordPlaces) -> Findings {
        let found = known
            .found
            .iter()
            .map(|jurisdiction| (*jurisdiction, Finding::Failed(String::new())));
        let known_empty: &[Jurisdiction] = if self.is_whole { &known.empty } else { &[] };
        let empty = known_empty
            .iter()
            .map(|jurisdiction| (*jurisdiction, Finding::Empty));

        let mut findings = Vec::new();
        for (jurisdiction, finding) in found.chain(empty) {
            findings.extend(
                self.accounts
                    .iter()
                    .map(|account| (jurisdiction, account.clone(), finding.clone())),
            );
        }

        findings
    }
}

/// The look-ups that an order still needs.
struct Lookups<'a> {
    order: &'a Order,
    whereabouts: &'a Whereabouts,
    /// The jurisdictions that have a request for the order, or are about to get one.
    involved: BTreeSet<Jurisdiction>,
    /// Those of them that need no look-up.
    announced: BTreeSet<Jurisdiction>,
    silent: &'a [Jurisdiction],
}

impl<'a> Lookups<'a> {
    fn for_case(case: &'a Case, order: &'a Order) -> Self {
        let versions = &case.mail.versions;
        let announced: BTreeSet<Jurisdiction> = versions
            .missing
            .iter()
            .filter(|(_, is_search)| !is_search)
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect();
        let entered = case.current_entries().map(|entry| entry.jurisdiction);
        Self {
            order,
            whereabouts: &versions.whereabouts,
            involved: entered.chain(announced.iter().copied()).collect(),
            announced,
            silent: &[],
        }
    }
}

/// The findings about each account in each jurisdiction that has answered.
type Findings = Vec<(Jurisdiction, String, Finding)>;

impl Desk {
    /// Makes the look-ups that have yet to succeed. `known` is what a look-up of the same accounts
    /// has just shown.
    async fn make_lookups(
        &self,
        caller: &Identity,
        lookups: Lookups<'_>,
        known: &RecordPlaces,
    ) -> Findings {
        let order = lookups.order;
        let now = clock::now();
        let mut keys = self.pseudonym_keys();
        keys.retain(|jurisdiction, _| {
            let is_involved =
                lookups.involved.contains(jurisdiction) || known.found.contains(jurisdiction);
            (is_involved || !lookups.whereabouts.refusing.contains(jurisdiction))
                && !lookups.silent.contains(jurisdiction)
        });

        let mut wanted = lookups.whereabouts.unresolved();
        wanted.retain(|jurisdiction, _| {
            keys.contains_key(jurisdiction) && !lookups.announced.contains(jurisdiction)
        });
        let keys = &keys;
        let (from, to) = order.scope.window_at(now);
        let look = |(jurisdiction, accounts): (Jurisdiction, Vec<String>)| async move {
            let asked = HoldingsIn {
                jurisdiction,
                last_address_before: order
                    .scope
                    .last_address
                    .map(|cutoff| cutoff.end(now).start().into()),
                forum: Some(order.forum),
                authority: Some(order.authority.clone()),
                instrument: Some(order.instrument.clone()),
            };

            let ask = AskedHoldings {
                accounts: accounts.clone(),
                kinds: order.scope.kinds.iter().copied().collect(),
                from: from.into(),
                to: to.into(),
                reference: order.reference.clone(),
            };
            let looking = Box::pin(look_up(self, caller, keys, asked, ask));

            let with_records = match tokio::time::timeout(LOOKUP_TIMEOUT, looking).await {
                Ok(Ok(mut reply)) => {
                    reply.remove_replaced();
                    reply.with_records
                }
                _ => None,
            };

            let finding = |account: String| match &with_records {
                Some(found) if !found.contains(&account) => {
                    Some((jurisdiction, account, Finding::Empty))
                }
                None if !known.found.contains(&jurisdiction) => None,
                _ => Some((jurisdiction, account, Finding::Records)),
            };

            accounts
                .into_iter()
                .filter_map(finding)
                .collect::<Findings>()
        };

        let looks: Vec<_> = wanted.into_iter().map(look).collect();
        join_all(looks).await.into_iter().flatten().collect()
    }

    /// Makes the outstanding look-ups of the case `id`, and keeps their results.
    async fn look_up_case(
        &self,
        caller: &Identity,
        id: Digest,
        silent: &[Jurisdiction],
        known: &RecordPlaces,
    ) -> Result<(), Problem> {
        let case = self.inbox.get(id).ok_or_else(no_case)?;
        let Some(latest) = case.current_entries().next_back() else {
            return Ok(());
        };
        let order = Order::parse(&latest.order)?;
        let request = latest.request;
        let lookups = Lookups {
            silent,
            ..Lookups::for_case(&case, &order)
        };
        let findings = self.make_lookups(caller, lookups, known).await;
        self.change(id, Change::LookedUp(request, findings)).await
    }

    /// Looks for the requests that an order lacks after the entry of `view`, and returns them.
    /// `records` says where the accounts have records, if the request has found none.
    pub(super) async fn look_for_parts(
        &self,
        caller: &Identity,
        arrival: Option<Digest>,
        view: &RequestView,
        places: &EntryPlaces,
        records: Option<&RecordPlaces>,
    ) -> Result<Vec<MissingPart>, Problem> {
        // Without a case, the desk writes no denial that would depend on other jurisdictions.
        let Some(id) = arrival else {
            return Ok(Vec::new());
        };

        let known = records.cloned().unwrap_or_default();
        self.change(id, Change::LookedUp(view.id, places.findings(&known)))
            .await?;
        self.look_up_case(caller, id, &places.silent, &known)
            .await?;
        let case = self.inbox.get(id).filter(Case::is_partly_entered);
        Ok(case.map_or_else(Vec::new, |case| case.missing_parts()))
    }
}

pub(super) async fn settle(
    desk: Call<Desk>,
    asked: OfArrival,
    choice: MissingChoice,
) -> Result<Nothing, Problem> {
    let id = asked.arrival;
    let case = desk.inbox.get(id).ok_or_else(no_case)?;
    if !covers(&desk.reach(&desk.caller, Post::Clerk)?, &case) {
        return Err(out_of_reach());
    }

    // A jurisdiction with a request can be left out only if that was taken back.
    let mut views = Vec::new();
    if case
        .current_entries()
        .any(|entry| choice.leave_out.contains(&entry.jurisdiction))
    {
        for entry in case.current_entries() {
            views.push(read_request(&desk.cluster, entry.jurisdiction, entry.request).await?);
        }
    }

    let taken_back = case.taken_back(&views, clock::now());
    let left_out = Change::LeftOut {
        places: choice.leave_out,
        taken_back: taken_back.iter().map(|part| part.jurisdiction).collect(),
        by: desk.caller.id.clone(),
    };
    desk.change(id, left_out).await?;

    let known = RecordPlaces::default();
    Box::pin(desk.look_up_case(&desk.caller, id, &[], &known)).await?;
    Ok(Nothing {})
}
