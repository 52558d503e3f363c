//! Finds where and in which minute each account of an order last used an IP address, and fits the
//! order's request to that (docs/decisions/0033-last-address.md).
//!
//! # Security
//! Every jurisdiction that accepts the order gets the same question, and none learns a minute of
//! another. The replies are not proven. If they are wrong for the request's own jurisdiction, its
//! approvers release nothing.

pub mod note;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_answer::last_address::Unasked;
use bailiwick_api::request::LookUpAccounts;
use bailiwick_api::request::RequestSummary;
use bailiwick_client::case_hash::logged_case;
use bailiwick_client::holdings::Holdings;
use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, SendError, calls, partitions, pseudonym_keys};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::letter_case::canonical_spelling;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::sha256;
use bailiwick_policy::is_same_reference;
use bailiwick_policy::last_address::LastAddress;
use bailiwick_policy::origin::Origin;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::unmarked;
use bailiwick_types::{Category, Jurisdiction, Minute, ShardId, SubjectPseudonym, searchable};
use futures::future::{BoxFuture, join_all};

use crate::confirmations::ConfirmationLookup;
use crate::entered_before::all_requests_about;
use crate::entry::{Entered, whole_window};

/// How long to wait for another jurisdiction.
const PATIENCE: Duration = Duration::from_secs(10);

/// The pseudonyms of some accounts, by their canonical spelling.
type Accounts = BTreeMap<String, BTreeSet<SubjectPseudonym>>;

/// The minute of each account's last address in each jurisdiction.
#[derive(Default)]
pub struct LastAddresses {
    /// The replies, by the accounts' canonical spelling. An account without an address is left out.
    minutes: BTreeMap<Jurisdiction, BTreeMap<String, Minute>>,
    /// The jurisdictions that could not be asked, each with the reason.
    unasked: BTreeMap<Jurisdiction, String>,
    /// Those of them that did not answer in time.
    timed_out: BTreeSet<Jurisdiction>,
}

impl LastAddresses {
    /// Asks each jurisdiction whose key is in `lookup` for the last addresses before `end` of the
    /// accounts among `names`.
    pub fn look_up<'a>(
        lookup: ConfirmationLookup<'a>,
        names: &'a [String],
        end: Minute,
    ) -> BoxFuture<'a, Self> {
        let jurisdictions = lookup.keys.keys().copied().collect();
        Box::pin(Self::look_up_in(
            lookup,
            jurisdictions,
            names,
            end,
            PATIENCE,
        ))
    }

    async fn look_up_in(
        lookup: ConfirmationLookup<'_>,
        jurisdictions: BTreeSet<Jurisdiction>,
        names: &[String],
        end: Minute,
        patience: Duration,
    ) -> Self {
        let ask_one = |jurisdiction: Jurisdiction| async move {
            let Some(&key) = lookup.keys.get(&jurisdiction) else {
                return Ok(Err(
                    "this machine does not have its pseudonym key".to_owned()
                ));
            };

            let accounts = key.pseudonyms_by_account(names);
            let reply =
                tokio::time::timeout(patience, ask(lookup, jurisdiction, key, &accounts, end));
            reply
                .await
                .map(|reply| reply.map_err(|error| error.to_string()))
        };

        let replies = join_all(jurisdictions.iter().copied().map(ask_one)).await;
        let mut found = Self::default();
        for (jurisdiction, reply) in jurisdictions.into_iter().zip(replies) {
            match reply {
                Ok(Ok(minutes)) => {
                    found.minutes.insert(jurisdiction, minutes);
                }
                Ok(Err(why)) => {
                    found.unasked.insert(jurisdiction, why);
                }
                Err(_) => found.note_timeout(jurisdiction),
            }
        }

        found
    }

    fn note_timeout(&mut self, jurisdiction: Jurisdiction) {
        self.unasked
            .insert(jurisdiction, "it did not answer".to_owned());
        self.timed_out.insert(jurisdiction);
    }

    fn minute_in(&self, jurisdiction: Jurisdiction, account: &str) -> Option<Minute> {
        self.minutes.get(&jurisdiction)?.get(account).copied()
    }

    fn newest(&self, account: &str) -> Option<Minute> {
        self.minutes
            .values()
            .filter_map(|reply| reply.get(account))
            .max()
            .copied()
    }

    /// Returns the indices of the `names` whose newest address is in `jurisdiction`, or `None` if
    /// it could not be asked.
    pub fn newest_in(
        &self,
        jurisdiction: Jurisdiction,
        names: &[String],
    ) -> Option<BTreeSet<usize>> {
        let own = self.minutes.get(&jurisdiction)?;
        let is_here = |index: &usize| {
            let account = canonical_spelling(unmarked(&names[*index]));
            own.get(&account)
                .is_some_and(|minute| Some(*minute) == self.newest(&account))
        };
        Some((0..names.len()).filter(is_here).collect())
    }

    /// Adds each of `names` to the jurisdiction with its newest address.
    pub(crate) fn add_to(&self, holdings: &mut Holdings, names: &[String]) {
        for (jurisdiction, accounts) in &mut holdings.looked {
            accounts.extend(self.newest_in(*jurisdiction, names).unwrap_or_default());
        }
        for (jurisdiction, why) in &self.unasked {
            // A jurisdiction with a current number is entered in any case.
            if holdings
                .looked
                .get(jurisdiction)
                .is_some_and(BTreeSet::is_empty)
            {
                holdings.looked.remove(jurisdiction);
                holdings.unknown.insert(*jurisdiction, why.clone());
            }
        }
    }

    /// Returns the first minute of an account's window in `jurisdiction`. Without an address there,
    /// it does not depend on other jurisdictions. An outdated address must stay closed, so that
    /// window has only the cut-off's own minute, in which `jurisdiction` has none.
    fn start(&self, jurisdiction: Jurisdiction, account: &str, end: Minute) -> Minute {
        match self.minute_in(jurisdiction, account) {
            None => Minute(0),
            Some(own) if self.newest(account) == Some(own) => own,
            Some(_) => Minute(end.0.saturating_sub(1)),
        }
    }

    /// Works like `start` for an order whose earlier requests in `jurisdiction` have windows that
    /// begin in the minutes `opened`. Returns `None` if the approvers would refuse it as a second
    /// minute.
    fn start_after(
        &self,
        jurisdiction: Jurisdiction,
        account: &str,
        end: Minute,
        opened: &BTreeSet<Minute>,
    ) -> Option<Minute> {
        // A repeated entry stays the same when a silent jurisdiction returns with a newer address.
        let start = self
            .minute_in(jurisdiction, account)
            .filter(|own| opened.contains(own))
            .unwrap_or_else(|| self.start(jurisdiction, account, end));
        opened
            .iter()
            .all(|minute| *minute == start)
            .then_some(start)
    }
}

impl Entered {
    /// Returns the facts that decide where the order is accepted.
    pub fn origin(&self) -> Origin<'_> {
        Origin::new(&self.request, self.ticket.as_ref())
    }

    /// Returns the first minute after the cut-off, if the request is to ask for the last address.
    pub fn last_address_end(&self) -> Option<Minute> {
        self.ordered_last_address()?;
        Some(
            self.request
                .scope
                .iter()
                .find(|line| line.categories == [Category::Ip])?
                .to,
        )
    }

    /// Returns the cut-off of the request's order, unless the request is a search.
    pub fn ordered_last_address(&self) -> Option<LastAddress> {
        if self.request.purpose == Purpose::Search {
            return None;
        }
        self.ordered.as_ref()?.last_address
    }
}

/// What [`fit_request`] has learnt for the rest of the entry.
#[derive(Default)]
pub(crate) struct Fit {
    /// The jurisdictions that did not answer in time, which the entry must not wait for again.
    pub(crate) timed_out: BTreeSet<Jurisdiction>,
    /// Whether the order has only a date, and gets the cut-off of another text in the same case.
    pub(crate) has_earlier_cutoff: bool,
}

/// The reason that a request cannot be fitted to its accounts' last addresses.
pub(crate) enum FitError {
    Lookup(CallFailure),
    /// The order has already opened another minute in this jurisdiction.
    SecondMinute,
}

/// Makes each window of IP addresses begin with its account's newest minute, if the order asks for
/// the last address. `key` is the pseudonym key of the request's jurisdiction.
pub(crate) async fn fit_request(
    lookup: ConfirmationLookup<'_>,
    entered: &mut Entered,
    key: &PseudonymKey,
) -> Result<Fit, FitError> {
    let Some((cutoff, own_end)) = entered
        .ordered_last_address()
        .zip(entered.last_address_end())
    else {
        return Ok(Fit::default());
    };

    let request = &entered.request;
    let names = &entered.document.accounts;
    let here = request.jurisdiction;
    let named = key.pseudonyms_by_account(names);
    let accounts = with_found_people(named.clone(), &request.scope, key);

    let earlier = earlier_entries(lookup, request, cutoff, &accounts)
        .await
        .map_err(FitError::Lookup)?;
    let end = end_of_order(cutoff, &request.reference, own_end, &earlier);
    let digest = entered.ticket.as_ref().map(|ticket| ticket.order);
    let is_repeated = earlier
        .iter()
        .any(|view| view.case.as_ref().map(|case| case.ticket.order) == digest);

    // The approvers refuse such an order even if it selects nothing, so it needs no minute. Without
    // a ticket they would not read it, and an empty selection would become a false denial.
    let is_refused = entered.out_of_reach.contains(&here) && digest.is_some();

    let mut replies = LastAddresses::default();
    let mut unasked = Unasked::default();
    if !is_refused {
        let own = ask(lookup, here, key, &accounts, end)
            .await
            .map_err(|error| FitError::Lookup(error.into()))?;

        let mut others = &lookup.jurisdictions().await - &entered.out_of_reach;
        others.remove(&here);

        // A person whom a search has found has a pseudonym only here.
        if accounts.len() > named.len() {
            unasked.found.extend(&others);
        }
        if !named.is_empty() {
            let patience = PATIENCE.min(entered.patience());
            replies = LastAddresses::look_up_in(lookup, others, names, end, patience).await;
        }

        replies.minutes.insert(here, own);
        unasked.named.extend(replies.unasked.keys());
    }

    let generation = request.generation;
    let scope = &mut entered.request.scope;
    for (account, pseudonyms) in &accounts {
        let start = if is_refused {
            Minute(end.0.saturating_sub(1))
        } else {
            let opened = opened_minutes(&earlier, generation, pseudonyms);
            replies
                .start_after(here, account, end, &opened)
                .ok_or(FitError::SecondMinute)?
        };

        for line in scope.iter_mut() {
            if line.categories == [Category::Ip] && pseudonyms.contains(&line.subject) {
                (line.from, line.to) = (start, end);
            }
        }
    }

    // An earlier cut-off can need fewer pseudonym keys, so the salt loses its mark of their number.
    let aliases = key.aliases_in(scope);
    scope.retain(|line| !aliases.contains_key(&line.subject));
    entered.request.salt = sha256(&entered.request.salt).0;
    key.cover(scope, &mut entered.request.salt);
    entered.limits.unasked = unasked;

    Ok(Fit {
        timed_out: replies.timed_out,
        has_earlier_cutoff: end < own_end && !is_repeated,
    })
}

/// Adds the subjects of `scope` that are none of the `accounts`, each under its first pseudonym.
fn with_found_people(mut accounts: Accounts, scope: &[ScopeLine], key: &PseudonymKey) -> Accounts {
    let aliases = key.aliases_in(scope);
    for line in scope
        .iter()
        .filter(|line| !aliases.contains_key(&line.subject))
    {
        if !accounts.values().any(|known| known.contains(&line.subject)) {
            // No account id has a control character.
            let name = format!("\0{}", line.subject);
            accounts.insert(name, key.all_pseudonyms(line.subject).collect());
        }
    }
    accounts
}

/// Compares two references as the approvers do for the last address.
fn is_one_case(first: &str, second: &str) -> bool {
    is_same_reference(first, second) || searchable(first) == searchable(second)
}

/// Returns the first minute after the order's cut-off. This entry alone would have `own_end`.
fn end_of_order(
    cutoff: LastAddress,
    reference: &str,
    own_end: Minute,
    earlier: &[RequestView],
) -> Minute {
    earlier
        .iter()
        .filter(|view| is_one_case(&view.request.reference, reference))
        .filter(|view| cutoff.issued_at() <= view.logged_at)
        .map(|view| cutoff.end(view.logged_at))
        .fold(own_end, Minute::min)
}

/// Returns the minutes of an account that the `earlier` requests have opened, or still may once a
/// request of this `generation` is entered.
fn opened_minutes(
    earlier: &[RequestView],
    generation: u32,
    pseudonyms: &BTreeSet<SubjectPseudonym>,
) -> BTreeSet<Minute> {
    earlier
        .iter()
        .filter(|view| {
            !view.releases.is_empty()
                || (view.state.is_open() && generation <= view.request.generation)
        })
        .flat_map(|view| view.request.last_address_lines())
        .filter(|line| pseudonyms.contains(&line.subject))
        .map(|line| line.from)
        .collect()
}

/// Finds the requests for the last address of one of `accounts` that have the order and the
/// jurisdiction of `request`.
async fn earlier_entries(
    lookup: ConfirmationLookup<'_>,
    request: &DisclosureRequest,
    cutoff: LastAddress,
    accounts: &Accounts,
) -> Result<Vec<RequestView>, CallFailure> {
    let jurisdiction = request.jurisdiction;
    let subjects: Vec<_> = accounts.values().flatten().copied().collect();
    let is_of_case = |summary: &RequestSummary| {
        summary.authority == request.authority
            && is_one_case(&summary.reference, &request.reference)
    };
    let list = all_requests_about(lookup.cluster, jurisdiction, subjects.clone(), is_of_case);

    let mut entries = Vec::new();
    for summary in list.await? {
        let view = read_request(lookup.cluster, jurisdiction, summary.id).await?;
        let is_same_order =
            cutoff.issued_at() <= view.logged_at || view.request.generation < request.generation;
        let mut lines = view.request.scope.iter();
        let has_account = lines.any(|line| subjects.contains(&line.subject));
        if is_same_order && has_account && view.request.last_address_lines().next().is_some() {
            entries.push(view);
        }
    }

    entries.sort_by_key(|view| view.logged_at);
    Ok(entries)
}

/// Asks each partition of a jurisdiction that can have addresses of `accounts`.
async fn ask(
    lookup: ConfirmationLookup<'_>,
    jurisdiction: Jurisdiction,
    key: &PseudonymKey,
    accounts: &Accounts,
    end: Minute,
) -> Result<BTreeMap<String, Minute>, SendError> {
    let cluster = lookup.cluster;
    pseudonym_keys::check_current(cluster, jurisdiction, key)
        .await
        .map_err(SendError::Failed)?;

    let layout = partitions::layout(cluster, jurisdiction)
        .await
        .map_err(SendError::Failed)?;

    let mut owners = Vec::new();
    let mut lines = Vec::new();
    let mut asked = BTreeSet::new();
    for (account, pseudonyms) in accounts {
        for subject in pseudonyms {
            asked.extend(layout.of_kinds(subject, &[Category::Ip]));
            owners.push(account);
            lines.push(whole_window(*subject, end));
        }
    }

    let mut minutes = BTreeMap::<String, Minute>::new();
    for partition in asked {
        let shard = ShardId {
            jurisdiction,
            partition,
        };
        let question = LookUpAccounts {
            shard,
            lines: lines.clone(),
            case: logged_case(key, lookup.case),
        };
        let reply = cluster
            .send(shard, calls::LOOK_UP_LAST_ADDRESSES, &question)
            .await?;

        for (account, minute) in owners.iter().zip(reply) {
            if let Some(minute) = minute.filter(|minute| *minute < end) {
                let last = minutes.entry((*account).clone()).or_insert(minute);
                *last = minute.max(*last);
            }
        }
    }

    Ok(minutes)
}
