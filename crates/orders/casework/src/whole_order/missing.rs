//! Makes the look-ups from which [`standing`] decides where an order has yet to be entered.
//!
//! The commands enter an order in one jurisdiction after another, and can fail in between. Unlike
//! the desk, they keep no list of what remains, so the letter's writer repeats their look-ups.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::holdings::{AskedAccounts, Holdings, look_for_records};
use bailiwick_client::{Cluster, now};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::Policy;
use bailiwick_policy::origin::Origin;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::{named, number_or_address};
use bailiwick_types::{Category, Jurisdiction, Minute, Name, SubjectPseudonym};

use crate::correspondence::OrderSaid;
use crate::correspondence::coverage::pseudonyms;
use crate::custody::{add_last_addresses, own_keys, remove_replaced};
use crate::entry::whole_window;
use crate::profile::{Profile, policies, pseudonym_key};
use crate::standing::{Cause, PartStanding, Whereabouts, standing};

const NOT_CHECKED: &str = "could not find out whether the order concerns other jurisdictions";

/// The jurisdictions that accept orders from the authority's state, and lack a request that the
/// order needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MissingRequests {
    /// The jurisdictions that allow the search which was entered elsewhere.
    pub searches: Vec<Jurisdiction>,
    /// The jurisdictions that have records of the accounts which were entered elsewhere.
    pub disclosures: BTreeSet<Jurisdiction>,
    /// The jurisdictions in which the look-up of those accounts failed, each with the reason.
    pub unchecked: BTreeMap<Jurisdiction, String>,
}

impl MissingRequests {
    /// Compares an order with its `requests`. Each jurisdiction logs the look-up of the accounts.
    ///
    /// # Errors
    /// Returns [`Failure`] if the cluster does not answer, or a file of the profile cannot be read.
    pub async fn find(
        profile: &Profile,
        cluster: &Cluster,
        order: &OrderSaid,
        requests: &[RequestView],
    ) -> Result<Self, Failure> {
        let whereabouts = find_whereabouts(profile, cluster, order, requests).await?;
        let parts = PartStanding::of_others(requests, &order.targets, now());
        let mut missing = Self::default();
        for part in standing(&whereabouts, &parts, false).missing() {
            let jurisdiction = part.jurisdiction;
            match &part.cause {
                Cause::Search => missing.searches.push(jurisdiction),
                Cause::FailedLookup(why) => {
                    missing.unchecked.insert(jurisdiction, why.clone());
                }
                Cause::Records | Cause::Announced => {
                    missing.disclosures.insert(jurisdiction);
                }
            }
        }
        Ok(missing)
    }
}

/// Looks up the accounts of an order's `requests` in the other jurisdictions that admit orders from
/// its state. Each of them logs the look-up.
///
/// # Errors
/// Returns [`Failure`] if the cluster does not answer, or a file of the profile cannot be read.
pub async fn find_whereabouts(
    profile: &Profile,
    cluster: &Cluster,
    order: &OrderSaid,
    requests: &[RequestView],
) -> Result<Whereabouts, Failure> {
    let mut whereabouts = Whereabouts::default();
    let Some(latest) = requests.last() else {
        return Ok(whereabouts);
    };

    let request = &latest.request;
    let origin = Origin::new(request, latest.case.as_ref().map(|case| &case.ticket));
    let description = cluster.describe().await.or_fail(NOT_CHECKED)?;
    let served = description.jurisdictions();
    let mut policies = policies(profile);
    whereabouts.refusing = origin.refusing(&policies, false);
    policies.retain(|policy| served.contains(&policy.jurisdiction()));

    let mut parts = Vec::new();
    for view in requests {
        let jurisdiction = view.request.jurisdiction;
        let Some(entered) = PartStanding::of(view, &order.targets, false, now()) else {
            continue;
        };

        if entered.is_search {
            let admitting = remaining(&policies, request.forum, origin.instrument, &[]);
            whereabouts
                .searchable
                .extend(allowing_search(admitting, &order.targets));
        } else if let Some(part) =
            OrderPart::new(order, view, &pseudonym_key(profile, jurisdiction)?)
        {
            parts.push((jurisdiction, part));
        }
    }

    // Without its numbers and addresses, nobody can tell where the search is allowed.
    if order.targets.is_empty() {
        whereabouts.searchable.clear();
    }

    let distinct: BTreeSet<&OrderPart> = parts.iter().map(|(_, part)| part).collect();
    for part in distinct {
        let entered: Vec<Jurisdiction> = parts
            .iter()
            .filter(|(_, other)| other.shares_account_with(part))
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect();
        let jurisdictions: Vec<Jurisdiction> =
            remaining(&policies, request.forum, origin.instrument, &entered)
                .map(Policy::jurisdiction)
                .collect();

        let asked = AskedAccounts {
            accounts: &part.accounts,
            line: &part.line,
            case: &request.reference,
        };
        let mut holdings = look_up(profile, cluster, asked, &jurisdictions).await?;
        if let Some(end) = part.last_address_end
            && !jurisdictions.is_empty()
        {
            holdings
                .looked
                .retain(|jurisdiction, _| jurisdictions.contains(jurisdiction));
            add_last_addresses(profile, cluster, Some(origin), (asked, end), &mut holdings).await?;
        }

        whereabouts.note_holdings(&holdings, &part.accounts);
    }

    Ok(whereabouts)
}

/// Returns each spelling of the accounts that an order names.
fn accounts_of(order: &OrderSaid) -> Vec<String> {
    order
        .targets
        .iter()
        .filter(|target| number_or_address(target).is_none())
        .flat_map(|target| named(target).unwrap_or_default())
        .collect()
}

/// The accounts of an order that one request names, with the kinds of record and the period.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct OrderPart {
    accounts: Vec<String>,
    /// Its subject is blank, because pseudonyms differ between jurisdictions.
    line: ScopeLine,
    /// The first minute after the cut-off, if the request asks for the last address.
    last_address_end: Option<Minute>,
}

impl OrderPart {
    /// Returns `None` if the request names none of the order's accounts. `key` is that of the
    /// request's jurisdiction.
    fn new(order: &OrderSaid, view: &RequestView, key: &PseudonymKey) -> Option<Self> {
        // A line that only opens the logins which a search matched is an addition to the order.
        let is_ordered = |line: &ScopeLine| {
            order.scope.as_ref().is_none_or(|scope| {
                line.categories
                    .iter()
                    .all(|kind| scope.kinds.contains(kind))
            })
        };

        let (accounts, lines): (Vec<String>, Vec<&ScopeLine>) = accounts_of(order)
            .into_iter()
            .filter_map(|account| {
                let names = pseudonyms(key, &account);
                let is_for_account =
                    |line: &&ScopeLine| names.contains(&line.subject) && is_ordered(line);
                view.request
                    .scope
                    .iter()
                    .find(is_for_account)
                    .map(|line| (account, line))
            })
            .unzip();

        let mut line = ScopeLine {
            subject: SubjectPseudonym([0; 16]),
            ..lines.first().copied()?.clone()
        };
        let last_address_end = view.request.last_address_lines().next().map(|last| last.to);

        // Other jurisdictions must not learn the minute of the last address.
        if let Some(end) = last_address_end
            && line.categories == [Category::Ip]
        {
            line = whole_window(line.subject, end);
        }

        Some(Self {
            accounts,
            line,
            last_address_end,
        })
    }

    fn shares_account_with(&self, other: &Self) -> bool {
        self.accounts
            .iter()
            .any(|account| other.accounts.contains(account))
    }
}

/// Returns the policies that accept orders from `forum`, except those of the `entered`
/// jurisdictions.
fn remaining<'a>(
    policies: &'a [Policy],
    forum: Jurisdiction,
    instrument: Option<&'a Name>,
    entered: &'a [Jurisdiction],
) -> impl Iterator<Item = &'a Policy> {
    policies.iter().filter(move |policy| {
        policy.reach().accepts(forum, instrument) && !entered.contains(&policy.jurisdiction())
    })
}

/// Returns the jurisdictions whose policies allow a search for each number and address among
/// `targets`.
fn allowing_search<'a>(
    policies: impl Iterator<Item = &'a Policy>,
    targets: &[String],
) -> Vec<Jurisdiction> {
    let kinds: Vec<_> = targets
        .iter()
        .filter_map(|target| Some(number_or_address(target)?.0))
        .collect();
    policies
        .filter(|policy| kinds.iter().all(|kind| policy.allows_search(*kind)))
        .map(Policy::jurisdiction)
        .collect()
}

/// Looks the accounts up as `order enter` does, but only in `jurisdictions`.
///
/// # Errors
/// As [`find_whereabouts`].
pub async fn look_up(
    profile: &Profile,
    cluster: &Cluster,
    asked: AskedAccounts<'_>,
    jurisdictions: &[Jurisdiction],
) -> Result<Holdings, Failure> {
    if jurisdictions.is_empty() {
        return Ok(Holdings::default());
    }

    let own_keys = own_keys(profile);
    let keys = own_keys
        .iter()
        .filter(|(jurisdiction, _)| jurisdictions.contains(jurisdiction))
        .map(|(jurisdiction, key)| (*jurisdiction, key))
        .collect();
    let mut holdings = look_for_records(cluster, &keys, asked)
        .await
        .or_fail(NOT_CHECKED)?;
    holdings
        .unknown
        .retain(|jurisdiction, _| jurisdictions.contains(jurisdiction));

    if !holdings.found().is_empty() {
        // A number may have been replaced in any jurisdiction, and `remove_replaced` asks only
        // those that are listed.
        for jurisdiction in own_keys.keys() {
            if !holdings.unknown.contains_key(jurisdiction) {
                holdings.looked.entry(*jurisdiction).or_default();
            }
        }
        remove_replaced(profile, cluster, asked, &mut holdings).await?;
    }

    Ok(holdings)
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = include_str!("../../../../../config/policies/minimal.toml");
    const SEARCH: &str = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";

    #[test]
    fn a_search_is_missing_only_where_it_could_be_entered() {
        let [de, fr]: [Jurisdiction; 2] = ["DE", "FR"].map(|code| code.parse().expect("a state"));
        let policies = [Policy::parse(&format!("{POLICY}{SEARCH}")).expect("a policy")];
        let missing = |forum, entered: &[Jurisdiction], target: &str| {
            let targets = ["account-1".to_owned(), target.to_owned()];
            allowing_search(remaining(&policies, forum, None, entered), &targets)
        };
        assert_eq!(missing(fr, &[de], "+33612345678"), [fr]);
        assert!(missing(fr, &[de, fr], "+33612345678").is_empty());
        assert!(missing(de, &[de], "+33612345678").is_empty());
        assert!(missing(fr, &[de], "192.0.2.1").is_empty());
    }
}
