//! Removes from an answer the accounts that only shared an order's IP address.
//!
//! Intake has already left out those whose logins show other ports. The ports in some stored
//! records are known only once they are opened, and the authority must then learn nothing of them.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_answer::cover::{AddressUse, Cover, Period};
use bailiwick_answer::found_by::{self, SearchTarget};
use bailiwick_answer::package::AnswerRecord;
use bailiwick_types::{Category, Timestamp};

/// Removes each account from the addresses whose ordered ports it did not use. An account to which
/// nothing else in the order leads is removed from `cover` and `records` altogether.
///
/// `targets` returns the phone numbers and IP addresses that led to an account, or none if the
/// order names the account itself. `opens_all_matches` says whether the request has opened every
/// login from an address that can have matched.
pub(super) fn remove<'a>(
    cover: &mut Cover,
    records: &mut Vec<AnswerRecord>,
    targets: impl Fn(&str) -> Vec<SearchTarget<'a>>,
    opens_all_matches: impl Fn(IpAddr) -> bool,
) {
    // A request for a shorter period than the order's can miss the login with the ordered port.
    let covers_order = |searched: Period| {
        cover
            .ordered
            .is_some_and(|ordered| searched.from <= ordered.from && ordered.to <= searched.to)
    };
    let opened: BTreeSet<&str> = cover
        .asked
        .iter()
        .filter(|lookup| lookup.kind == Category::Ip && covers_order(lookup.period))
        .map(|lookup| lookup.account.as_str())
        .collect();

    let mut unlinked = BTreeSet::new();
    for search in &mut cover.addresses {
        for account in std::mem::take(&mut search.accounts) {
            let is_opened = opened.contains(account.as_str()) || opens_all_matches(search.address);

            // An unreadable login may have the ordered port too.
            let is_complete = is_opened && cover.unreadable_records == 0;
            if is_complete && search.rules_out(&account, records) {
                let logins: Vec<AddressUse> = records
                    .iter()
                    .filter(|record| search.is_login_of(&account, record))
                    .map(|login| AddressUse {
                        port: login.port,
                        at: Timestamp::parse_rfc3339(&login.at).ok(),
                        is_whole_minute: false,
                    })
                    .collect();

                for (index, login) in logins.iter().enumerate() {
                    // A retry may have stored a login several times.
                    if !logins[..index].contains(login) {
                        search.other_logins.push(*login);
                    }
                }

                search.other_ports += 1;
                unlinked.insert((account, search.address));
            } else {
                search.accounts.push(account);
            }
        }
    }

    let is_unlinked = |account: &str, target: &SearchTarget<'_>| {
        target
            .address
            .is_some_and(|address| unlinked.contains(&(account.to_owned(), address)))
    };
    let removed: BTreeSet<&str> = unlinked
        .iter()
        .map(|(account, _)| account.as_str())
        .filter(|account| {
            let targets = targets(account);
            !targets.is_empty() && targets.iter().all(|target| is_unlinked(account, target))
        })
        .collect();
    cover
        .asked
        .retain(|lookup| !removed.contains(lookup.account.as_str()));

    records.retain(|record| !removed.contains(record.account.as_str()));
    for record in records {
        let remaining = record
            .targets()
            .filter(|target| !is_unlinked(&record.account, target));
        record.found_by = found_by::join(remaining);
    }
}

/// Removes the IP records that were opened only to compare them, except the logins from the
/// addresses that led to their accounts. The order asks for no IP records, so none were looked up.
pub(super) fn keep_matched_logins(cover: &mut Cover, records: &mut Vec<AnswerRecord>) {
    cover.asked.retain(|lookup| lookup.kind != Category::Ip);
    records.retain(|record| record.kind != Category::Ip.as_str() || record.is_of_target());
}
