//! Finds where and in which minute each account of an order last used an IP address, and fits the
//! order's request to that (docs/decisions/0033-last-address.md).
//!
//! # Security
//! Every jurisdiction gets the same question, and none learns a minute of another. The replies are not
//! proven. If they are wrong for the request's own jurisdiction, its approvers release nothing.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_answer::last_address::Unasked;
use bailiwick_api::request::LookUpAccounts;
use bailiwick_client::case_hash::logged_case;
use bailiwick_client::holdings::Holdings;
use bailiwick_client::intake::{find_requests, read_request};
use bailiwick_client::{CallFailure, SendError, calls, partitions, pseudonym_keys};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::letter_case::canonical_spelling;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::sha256;
use bailiwick_policy::is_same_reference;
use bailiwick_policy::last_address::LastAddress;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::unmarked;
use bailiwick_types::{
    Category, Jurisdiction, Minute, RequestId, RequestState, ShardId, SubjectPseudonym,
};
use futures::future::{BoxFuture, join_all};

use crate::confirmations::ConfirmationLookup;
use crate::entry::{Entered, whole_window};

/// How long to wait for another jurisdiction.
const PATIENCE: Duration = Duration::from_secs(10);
/// How long after an order's first entry in another jurisdiction a request can still have that entry's
/// cut-off. Approvers allow a little more.
const SAME_ENTRY: Duration = Duration::from_secs(10 * 60);

/// The pseudonyms of some accounts, by their canonical spelling.
type Accounts = BTreeMap<String, BTreeSet<SubjectPseudonym>>;

/// Earlier requests for an order, each with the accounts' pseudonyms in its jurisdiction.
type Entries = Vec<(RequestView, Accounts)>;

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
    /// Asks every jurisdiction for the last addresses before `end` of the accounts among `names`.
    pub fn look_up<'a>(
        lookup: ConfirmationLookup<'a>,
        names: &'a [String],
        end: Minute,
    ) -> BoxFuture<'a, Self> {
        Box::pin(async move {
            let places = lookup.jurisdictions().await;
            Self::look_up_in(lookup, places, names, end).await
        })
    }

    async fn look_up_in(
        lookup: ConfirmationLookup<'_>,
        places: BTreeSet<Jurisdiction>,
        names: &[String],
        end: Minute,
    ) -> Self {
        let ask_one = |place: Jurisdiction| async move {
            let key = lookup.keys.get(&place);
            let Some(&key) = key else {
                return Ok(Err(
                    "this machine does not have its pseudonym key".to_owned()
                ));
            };
            let accounts = key.pseudonyms_by_account(names);
            let reply = tokio::time::timeout(PATIENCE, ask(lookup, (place, key), &accounts, end));
            reply
                .await
                .map(|reply| reply.map_err(|error| error.to_string()))
        };
        let replies = join_all(places.iter().copied().map(ask_one)).await;
        let mut found = Self::default();
        for (place, reply) in places.into_iter().zip(replies) {
            match reply {
                Ok(Ok(minutes)) => found.minutes.extend([(place, minutes)]),
                Ok(Err(why)) => found.unasked.extend([(place, why)]),
                Err(_) => found.note_timeout(place),
            }
        }
        found
    }

    fn note_timeout(&mut self, place: Jurisdiction) {
        self.unasked.insert(place, "it did not answer".to_owned());
        self.timed_out.insert(place);
    }

    fn minute_in(&self, place: Jurisdiction, account: &str) -> Option<Minute> {
        self.minutes.get(&place)?.get(account).copied()
    }

    fn newest(&self, account: &str) -> Option<Minute> {
        let minutes = self.minutes.values().filter_map(|reply| reply.get(account));
        minutes.max().copied()
    }

    /// Returns the indices of the `names` whose newest address is in `place`, or `None` if it could not
    /// be asked.
    pub fn newest_in(&self, place: Jurisdiction, names: &[String]) -> Option<BTreeSet<usize>> {
        let own = self.minutes.get(&place)?;
        let is_here = |index: &usize| {
            let account = canonical_spelling(unmarked(&names[*index]));
            own.get(&account)
                .is_some_and(|minute| Some(*minute) == self.newest(&account))
        };
        Some((0..names.len()).filter(is_here).collect())
    }

    /// Adds each of `names` to the jurisdiction with its newest address.
    pub(crate) fn add_to(&self, holdings: &mut Holdings, names: &[String]) {
        for (place, accounts) in &mut holdings.looked {
            accounts.extend(self.newest_in(*place, names).unwrap_or_default());
        }
        for (place, why) in &self.unasked {
            // A jurisdiction with a current number is entered in any case.
            if holdings.looked.get(place).is_some_and(BTreeSet::is_empty) {
                holdings.looked.remove(place);
                holdings.unknown.insert(*place, why.clone());
            }
        }
    }

    /// Returns the first minute of an account's window in `place`. Without an address there, it does
    /// not depend on other jurisdictions. An outdated address must stay closed, so that window has
    /// only the cut-off's own minute, in which `place` has none.
    fn start(&self, place: Jurisdiction, account: &str, end: Minute) -> Minute {
        match self.minute_in(place, account) {
            None => Minute(0),
            Some(own) if self.newest(account) == Some(own) => own,
            Some(_) => Minute(end.0.saturating_sub(1)),
        }
    }

    /// Refuses to open an address of one of `names` in `here` while any jurisdiction that
    /// accepts the order is `silent`, because the order may have opened another minute there.
    fn check_answered(
        &self,
        here: Jurisdiction,
        names: &[String],
        mut silent: impl Iterator<Item = Jurisdiction>,
    ) -> Result<(), FitError> {
        let opens_address = self
            .newest_in(here, names)
            .is_some_and(|own| !own.is_empty());
        match silent.next() {
            Some(place) if opens_address => Err(FitError::EntriesUnknown(place)),
            _ => Ok(()),
        }
    }

    /// Returns whether no address of `names` can be opened in `here`, because each account's newest is
    /// elsewhere, or one of the `earlier` requests has opened another minute of it.
    fn has_nothing_to_open(&self, here: Jurisdiction, names: &[String], earlier: &Entries) -> bool {
        let own = self.newest_in(here, names).unwrap_or_default();
        own.into_iter().all(|index| {
            let account = canonical_spelling(unmarked(&names[index]));
            earlier.iter().any(|(view, accounts)| {
                let mut accounts = accounts.clone();
                accounts.retain(|name, _| *name == account);
                self.has_other_minute(&view.request, &accounts)
            })
        })
    }

    /// Returns whether an earlier request has opened another minute of one of its `accounts` than
    /// the newest.
    fn has_other_minute(&self, earlier: &DisclosureRequest, accounts: &Accounts) -> bool {
        earlier.last_address_lines().any(|line| {
            let mut accounts = accounts.iter();
            let account = accounts.find(|(_, pseudonyms)| pseudonyms.contains(&line.subject));
            account.is_some_and(|(account, _)| {
                // After an earlier cut-off, a newer address can hide the one that was opened.
                let may_have = self.minute_in(earlier.jurisdiction, account) >= Some(line.from);
                let has_opened = line.from.0 > 0 && (may_have || line.from.0 + 1 < line.to.0);
                has_opened && self.newest(account) != Some(line.from)
            })
        })
    }
}

impl Entered {
    /// Returns the first minute after the cut-off, if the request is to ask for the last address.
    pub fn last_address_end(&self) -> Option<Minute> {
        self.ordered_last_address()?;
        let mut lines = self.request.scope.iter();
        Some(lines.find(|line| line.categories == [Category::Ip])?.to)
    }

    /// Returns the cut-off of the request's order, unless the request is a search.
    pub fn ordered_last_address(&self) -> Option<LastAddress> {
        let ordered = self.ordered.as_ref()?.last_address;
        ordered.filter(|_| self.request.purpose != Purpose::Search)
    }
}

/// The reason why [`fit_request`] failed.
pub(crate) enum FitError {
    /// The request's own vaults did not answer.
    Lookup(CallFailure),
    /// A vault is too old to look for last addresses.
    TooOld,
    /// The order has opened another minute of an account, or still may.
    SecondMinute,
    /// These requests have released other minutes, and the order asks for nothing else here.
    AlreadyReleased(Vec<RequestId>),
    /// This jurisdiction did not say whether the order has opened a minute there.
    EntriesUnknown(Jurisdiction),
}

/// Makes each window of IP addresses begin with its account's newest minute, if the order asks for
/// the last address. `key` is the pseudonym key of the request's jurisdiction. Returns the
/// jurisdictions that did not answer in time, which this entry must not wait for again.
pub(crate) async fn fit_request(
    lookup: ConfirmationLookup<'_>,
    entered: &mut Entered,
    key: &PseudonymKey,
) -> Result<BTreeSet<Jurisdiction>, FitError> {
    let Some((cutoff, own_end)) = entered
        .ordered_last_address()
        .zip(entered.last_address_end())
    else {
        return Ok(BTreeSet::new());
    };
    let (request, names) = (&entered.request, &entered.document.accounts);
    let here = request.jurisdiction;
    let mut others = lookup.jurisdictions().await;
    others.remove(&here);
    let named = key.pseudonyms_by_account(names);
    let accounts = with_found_people(named.clone(), &request.scope, key);

    // This machine cannot have entered the order where it has no key.
    let mut reachable = &others - &entered.out_of_reach;
    reachable.retain(|place| lookup.keys.contains_key(place));
    // A deleted jurisdiction never answers again, but its key can be left on this machine. The
    // trust file must lack it too, because one vault could leave a jurisdiction out.
    if let Ok(described) = lookup.cluster.describe().await {
        let existing = described.jurisdictions();
        reachable.retain(|place| {
            existing.contains(place) || lookup.trust.jurisdiction(*place).is_some()
        });
    }

    // The approvers here check their own log, so an incomplete list is enough.
    let (mut earlier, _) = entries_in(lookup, here, (request, cutoff), &accounts)
        .await
        .map_err(FitError::Lookup)?;
    let (elsewhere, unlisted, timed_out) =
        entries_elsewhere(lookup, &others, entered, cutoff).await;
    earlier.extend(elsewhere);
    let entries = earlier
        .iter()
        .map(|(view, _)| view)
        .filter(|view| is_same_reference(&view.request.reference, &request.reference));
    let end = end_of_order(cutoff, (here, own_end), entries);

    let own = match ask(lookup, (here, key), &accounts, end).await {
        Err(SendError::TooOld(_)) => return Err(FitError::TooOld),
        own => own.map_err(|error| FitError::Lookup(error.into()))?,
    };
    let mut unasked = Unasked::default();
    // A person whom a search has found has a pseudonym only here.
    if accounts.len() > named.len() {
        unasked.found.extend(&others);
    }
    others.retain(|place| !named.is_empty() && !timed_out.contains(place));
    let mut found = LastAddresses::look_up_in(lookup, others, names, end).await;
    found.minutes.insert(here, own);
    for place in timed_out {
        found.note_timeout(place);
    }
    unasked.named.extend(found.unasked.keys());
    let silent = found.unasked.keys().copied().chain(unlisted);
    found.check_answered(
        here,
        names,
        silent.filter(|place| reachable.contains(place)),
    )?;
    earlier.retain(|(view, accounts)| {
        let is_superseded =
            view.request.jurisdiction == here && view.request.generation < request.generation;
        let may_open = !view.releases.is_empty() || (view.state.is_open() && !is_superseded);
        may_open && found.has_other_minute(&view.request, accounts)
    });
    if !earlier.is_empty() {
        let mut kinds = entered.ordered.iter().flat_map(|scope| &scope.kinds);
        let is_final = kinds.all(|kind| *kind == Category::Ip)
            && accounts.len() == named.len()
            && earlier.iter().all(|(view, _)| view.state.is_disclosed())
            && found.has_nothing_to_open(here, names, &earlier);
        return Err(if is_final {
            FitError::AlreadyReleased(earlier.iter().map(|(view, _)| view.id).collect())
        } else {
            FitError::SecondMinute
        });
    }

    let scope = &mut entered.request.scope;
    for line in scope
        .iter_mut()
        .filter(|line| line.categories == [Category::Ip])
    {
        for (account, pseudonyms) in &accounts {
            if pseudonyms.contains(&line.subject) {
                (line.from, line.to) = (found.start(here, account, end), end);
            }
        }
    }
    // An earlier cut-off can need fewer pseudonym keys, so the salt loses its mark of their number.
    let aliases = key.aliases_in(scope);
    scope.retain(|line| !aliases.contains_key(&line.subject));
    entered.request.salt = sha256(&entered.request.salt).0;
    key.cover(scope, &mut entered.request.salt);
    entered.limits.unasked = unasked;
    Ok(found.timed_out)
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

/// Returns the first minute after the order's cut-off. This entry alone would have `own_end`. The
/// approvers of `here` know only their own log, so a much earlier entry elsewhere cannot count.
fn end_of_order<'a>(
    cutoff: LastAddress,
    (here, own_end): (Jurisdiction, Minute),
    earlier: impl Iterator<Item = &'a RequestView>,
) -> Minute {
    let (mut end, mut local_end) = (own_end, own_end);
    for view in earlier.filter(|view| cutoff.issued_at() <= view.logged_at) {
        end = end.min(cutoff.end(view.logged_at));
        if view.request.jurisdiction == here {
            local_end = local_end.min(cutoff.end(view.logged_at));
        }
    }
    let is_same_entry = local_end.start().since(end.start()) <= SAME_ENTRY;
    if is_same_entry { end } else { local_end }
}

/// Finds the requests for the same order in `places`. Also returns the places that may have more,
/// and those of them that did not answer in time.
async fn entries_elsewhere(
    lookup: ConfirmationLookup<'_>,
    places: &BTreeSet<Jurisdiction>,
    entered: &Entered,
    cutoff: LastAddress,
) -> (Entries, Vec<Jurisdiction>, Vec<Jurisdiction>) {
    let find = |place: Jurisdiction| async move {
        let key = lookup.keys.get(&place)?;
        let accounts = key.pseudonyms_by_account(&entered.document.accounts);
        let entries = entries_in(lookup, place, (&entered.request, cutoff), &accounts);
        Some(tokio::time::timeout(PATIENCE, entries).await)
    };
    let replies = join_all(places.iter().copied().map(find)).await;
    let (mut all, mut unlisted, mut timed_out) = (Vec::new(), Vec::new(), Vec::new());
    for (place, reply) in places.iter().zip(replies) {
        timed_out.extend(matches!(reply, Some(Err(_))).then_some(*place));
        let (entries, is_complete) = reply.and_then(|reply| reply.ok()?.ok()).unwrap_or_default();
        all.extend(entries);
        unlisted.extend((!is_complete).then_some(*place));
    }
    (all, unlisted, timed_out)
}

/// Finds the requests in `place` that ask for the last address of one of `accounts`, for the same
/// order as `request`. Also returns whether the vault's list goes back to the order's issue.
async fn entries_in(
    lookup: ConfirmationLookup<'_>,
    place: Jurisdiction,
    (request, cutoff): (&DisclosureRequest, LastAddress),
    accounts: &Accounts,
) -> Result<(Entries, bool), CallFailure> {
    let mut entries = Vec::new();
    let subjects: Vec<_> = accounts.values().flatten().copied().collect();
    if subjects.is_empty() {
        return Ok((entries, true));
    }
    let list = find_requests(lookup.cluster, place, subjects, None).await?;
    let is_complete = match list.requests.first().filter(|_| list.more) {
        Some(oldest) => {
            read_request(lookup.cluster, place, oldest.id)
                .await?
                .logged_at
                < cutoff.issued_at()
        }
        None => true,
    };
    for summary in list.requests {
        let is_same_case = is_same_reference(&summary.reference, &request.reference);
        // A correction recalls the earlier request, and can change the reference.
        let may_be_corrected = matches!(
            summary.state,
            RequestState::Recalled | RequestState::Withdrawn
        );
        if summary.authority != request.authority || !(is_same_case || may_be_corrected) {
            continue;
        }
        let view = read_request(lookup.cluster, place, summary.id).await?;
        let is_same_order = cutoff.issued_at() <= view.logged_at
            || (is_same_case && view.request.generation < request.generation);
        // A request with another reference and another cut-off belongs to another order.
        let ends = cutoff.end(cutoff.issued_at())..=cutoff.end(view.logged_at);
        if is_same_order
            && view
                .request
                .last_address_lines()
                .any(|line| is_same_case || ends.contains(&line.to))
        {
            entries.push((view, accounts.clone()));
        }
    }
    Ok((entries, is_complete))
}

/// Asks each partition of a jurisdiction that can have addresses of `accounts`.
async fn ask(
    lookup: ConfirmationLookup<'_>,
    (jurisdiction, key): (Jurisdiction, &PseudonymKey),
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
    let (mut owners, mut lines, mut asked) = (Vec::new(), Vec::new(), BTreeSet::new());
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
