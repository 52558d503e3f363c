//! Removes from an answer the accounts that only shared an order's IP address.
//!
//! A search does not compare ports, so it also finds other users behind a carrier's NAT. Their
//! ports are known once their logins are opened, and the authority must then learn nothing of them.

use std::collections::BTreeSet;

use bailiwick_answer::cover::{Cover, Period, RuledOut};
use bailiwick_answer::package::AnswerRecord;
use bailiwick_types::Category;

/// Removes each account from the addresses whose ordered ports it did not use. An account to which
/// nothing else in the order leads is removed from `cover` and `records` altogether.
///
/// `targets` returns the phone numbers and IP addresses that led to an account, or `None` if the
/// order names the account itself.
pub(super) fn remove<'a>(
    cover: &mut Cover,
    records: &mut Vec<AnswerRecord>,
    targets: impl Fn(&str) -> Option<&'a str>,
) -> RuledOut {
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
    let mut ruled_out = RuledOut::new();
    let mut unlinked = BTreeSet::new();
    for search in &mut cover.addresses {
        for account in std::mem::take(&mut search.accounts) {
            if opened.contains(account.as_str()) && search.rules_out(&account, records) {
                *ruled_out.entry(search.address).or_default() += 1;
                unlinked.insert((account, search.address));
            } else {
                search.accounts.push(account);
            }
        }
    }
    let remaining = |account: &str, found_by: &str| -> Option<String> {
        let is_unlinked = |target: &str| {
            target
                .parse()
                .is_ok_and(|address| unlinked.contains(&(account.to_owned(), address)))
        };
        let kept: Vec<&str> = found_by
            .split(", ")
            .filter(|target| !is_unlinked(target))
            .collect();
        (!kept.is_empty()).then(|| kept.join(", "))
    };
    let removed: BTreeSet<&str> = unlinked
        .iter()
        .map(|(account, _)| account.as_str())
        .filter(|account| targets(account).is_some_and(|all| remaining(account, all).is_none()))
        .collect();
    cover
        .asked
        .retain(|lookup| !removed.contains(lookup.account.as_str()));
    records.retain(|record| !removed.contains(record.account.as_str()));
    for record in records {
        let found_by = record.found_by.take();
        record.found_by = found_by.and_then(|all| remaining(&record.account, &all));
    }
    ruled_out
}
