//! Gathers the facts from which `bailiwick_casework::standing` decides which requests an order lacks.
//! The desk looks the accounts up at each entry, whoever calls it.
//!
//! # Security
//! A jurisdiction that does not accept the order is asked only if it has just reported records of these
//! accounts, or has a request for the order.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::desk::{AskedHoldings, EnterRequest, Nothing, OfArrival, RecordPlaces};
use bailiwick_casework::plan::Demand;
use bailiwick_casework::same_case::refusing_places;
use bailiwick_casework::standing::{
    Finding, MissingChoice, MissingPart, PartStanding, Stage, Whereabouts, standing,
};
use bailiwick_client::intake::read_request;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Order;
use bailiwick_service::access::forbidden;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Category, Digest, Identity, Jurisdiction};
use futures::future::join_all;

use super::Desk;
use super::case::Case;
use super::office::{HoldingsIn, look_up};
use super::order_case::{covers, no_case};

/// How long to wait for one jurisdiction. A look-up of last addresses waits ten seconds itself.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(12);

/// What one entry shows about the jurisdictions that its order needs.
#[derive(Clone)]
pub(super) struct EntryPlaces {
    order: Order,
    here: Jurisdiction,
    accounts: Vec<String>,
    /// Whether the request has the order's kinds and period, so that its look-up speaks for the order.
    is_whole: bool,
    /// The other jurisdictions that must be asked about the accounts.
    others: Vec<Jurisdiction>,
    /// The jurisdictions that have just failed to answer, and are not waited for again.
    silent: Vec<Jurisdiction>,
    refusing: Vec<Jurisdiction>,
    searchable: Vec<Jurisdiction>,
}

impl EntryPlaces {
    /// Describes the entry of `view`, which could not ask the `silent` jurisdictions for the last address.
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
        for place in desk.custodies.keys() {
            let shard = desk.home_shard(*place).await;
            served.extend(shard.is_ok().then_some(*place));
        }
        let (mut accounts, mut searchable) = (Vec::new(), Vec::new());
        if view.request.purpose == Purpose::Search {
            searchable = desk.searchable(order);
            searchable.retain(|place| served.contains(place));
        } else {
            let subjects = ask.subjects.as_ref().unwrap_or(&order.scope.subjects);
            accounts = Demand::disclosure(order.forum, subjects).accounts;
        }
        // The letter about a last address names a silent jurisdiction itself.
        let is_only_address = order.scope.kinds.iter().all(|kind| *kind == Category::Ip);
        let must_be_asked = |place: &Jurisdiction| {
            *place != here
                && served.contains(place)
                && !refusing.contains(place)
                && !(is_only_address && silent.contains(place))
        };
        Self {
            order: order.clone(),
            here,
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

    /// Returns the other jurisdictions that the order may need, for all that is known before the look-ups.
    pub(super) fn possible_needs(&self) -> Vec<Jurisdiction> {
        let others = self.others.iter().filter(|_| !self.accounts.is_empty());
        others
            .chain(&self.searchable)
            .copied()
            .filter(|place| *place != self.here && !self.refusing.contains(place))
            .collect()
    }

    /// Records the entry. The other jurisdictions count as failed until they have answered.
    pub(super) fn add_to(&self, whereabouts: &mut Whereabouts) {
        whereabouts.refusing = self.refusing.iter().copied().collect();
        whereabouts.searchable.extend(&self.searchable);
        for account in &self.accounts {
            whereabouts.note(self.here, account, Finding::Requested);
        }
        for place in &self.others {
            whereabouts.expect(*place, &self.accounts);
        }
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
    fn of_case(case: &'a Case, order: &'a Order) -> Self {
        let versions = &case.mail.versions;
        let requests = versions.missing.iter().filter(|(_, is_search)| !is_search);
        let announced: BTreeSet<Jurisdiction> = requests.map(|(place, _)| *place).collect();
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

impl Case {
    /// Returns the parts that the order lacks because their requests, which are among `views`, were taken back.
    pub(super) fn taken_back(&self, views: &[RequestView]) -> Vec<PartStanding> {
        let versions = &self.mail.versions;
        let mut current = views.to_vec();
        current.retain(|view| self.current_entries().any(|entry| entry.request == view.id));
        let mut parts = PartStanding::taken_back(&current, clock::now());
        parts.retain(|part| {
            !versions.is_withdrawn() && !versions.whereabouts.left_out.contains(&part.jurisdiction)
        });
        parts
    }
}

/// The findings about each account in each jurisdiction that has answered.
type Findings = Vec<(Jurisdiction, String, Finding)>;

impl Desk {
    /// Makes the look-ups that have yet to succeed. `known` is what a look-up of the same accounts has just shown.
    async fn make_lookups(
        &self,
        caller: &Identity,
        lookups: Lookups<'_>,
        known: &RecordPlaces,
    ) -> Findings {
        let (order, now) = (lookups.order, clock::now());
        let mut keys = self.pseudonym_keys();
        keys.retain(|place, _| {
            let is_told = lookups.involved.contains(place) || known.found.contains(place);
            (is_told || !lookups.whereabouts.refusing.contains(place))
                && !lookups.silent.contains(place)
        });
        let mut wanted = lookups.whereabouts.unresolved();
        wanted.retain(|place, _| keys.contains_key(place) && !lookups.announced.contains(place));
        let (keys, (from, to)) = (&keys, order.scope.window_at(now));
        let look = |(place, accounts): (Jurisdiction, Vec<String>)| async move {
            let asked = HoldingsIn {
                jurisdiction: place,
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
                Some(found) if !found.contains(&account) => Some((place, account, Finding::Empty)),
                None if !known.found.contains(&place) => None,
                _ => Some((place, account, Finding::Records)),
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
        let (order, request) = (Order::parse(&latest.order)?, latest.request);
        let lookups = Lookups {
            silent,
            ..Lookups::of_case(&case, &order)
        };
        let findings = self.make_lookups(caller, lookups, known).await;
        if findings.is_empty() {
            return Ok(());
        }
        self.in_inbox(move |inbox| {
            inbox.update(id, |case| {
                // The order may have been corrected in the meantime.
                let versions = &mut case.mail.versions;
                if !versions.is_replaced(request) {
                    resolve(&mut versions.whereabouts, findings);
                }
            })
        })
        .await
    }

    /// Looks for the requests that an order lacks after the entry of `view`, and returns them. `records`
    /// says where the accounts have records, if the request has found none.
    pub(super) async fn look_for_parts(
        &self,
        caller: &Identity,
        arrival: Option<Digest>,
        view: &RequestView,
        places: &EntryPlaces,
        records: Option<&RecordPlaces>,
    ) -> Result<Vec<MissingPart>, Problem> {
        let known = records.cloned().unwrap_or_default();
        let add_known = {
            let (places, known) = (places.clone(), known.clone());
            move |whereabouts: &mut Whereabouts| {
                for place in &known.found {
                    whereabouts.expect(*place, &places.accounts);
                }
                for place in known.empty.iter().filter(|_| places.is_whole) {
                    for account in &places.accounts {
                        whereabouts.resolve(*place, account, Finding::Empty);
                    }
                }
            }
        };
        let request = (places.here, view.id);
        if let Some(id) = arrival {
            if records.is_some() {
                self.in_inbox(move |inbox| {
                    inbox.update(id, |case| {
                        // The order may have been corrected in the meantime.
                        if !case.mail.versions.is_replaced(request.1) {
                            add_known(&mut case.mail.versions.whereabouts);
                        }
                    })
                })
                .await?;
            }
            self.look_up_case(caller, id, &places.silent, &known)
                .await?;
            let case = self.inbox.get(id).filter(Case::is_partly_entered);
            return Ok(case.map_or_else(Vec::new, |case| case.missing_parts()));
        }
        // Without a case, only a request's own letter can say anything about other jurisdictions.
        let is_search = view.request.purpose == Purpose::Search;
        if view.selection.count > 0 && !is_search {
            return Ok(Vec::new());
        }
        let mut whereabouts = Whereabouts::default();
        places.add_to(&mut whereabouts);
        add_known(&mut whereabouts);
        let lookups = Lookups {
            order: &places.order,
            whereabouts: &whereabouts,
            involved: [places.here].into(),
            announced: BTreeSet::new(),
            silent: &places.silent,
        };
        let findings = self.make_lookups(caller, lookups, &known).await;
        resolve(&mut whereabouts, findings);
        let own = PartStanding {
            jurisdiction: places.here,
            is_search,
            stage: Stage::Waiting,
        };
        let standing = standing(&whereabouts, &[own], false);
        let needs = standing
            .missing()
            .iter()
            .map(|part| part.jurisdiction)
            .collect();
        self.in_inbox(move |inbox| inbox.update_part(request, |part| part.needs = needs))
            .await?;
        // The desk cannot tell whether the caller has already entered those requests.
        Ok(Vec::new())
    }
}

fn resolve(whereabouts: &mut Whereabouts, findings: Findings) {
    for (place, account, finding) in findings {
        whereabouts.resolve(place, &account, finding);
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
        return Err(forbidden(
            "the order has a request in a jurisdiction in which you are not a clerk",
        ));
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
    let taken_back = case.taken_back(&views);
    desk.try_update(id, move |case| {
        let missing = case.missing_parts();
        let versions = &mut case.mail.versions;
        let is_known = |place: &Jurisdiction| {
            versions.whereabouts.left_out.contains(place)
                || missing.iter().any(|part| part.jurisdiction == *place)
                || taken_back.iter().any(|part| part.jurisdiction == *place)
        };
        if let Some(place) = choice.leave_out.iter().find(|place| !is_known(place)) {
            let reason = format!("the order lacks no request in {place}");
            return Err(Problem::input("leave_out", "not_missing", &reason));
        }
        versions
            .missing
            .retain(|(place, _)| !choice.leave_out.contains(place));
        versions.whereabouts.left_out.extend(choice.leave_out);
        Ok(())
    })
    .await?;
    let known = RecordPlaces::default();
    Box::pin(desk.look_up_case(&desk.caller, id, &[], &known)).await?;
    Ok(Nothing {})
}
