//! Extends a request to the other letter case of each UUID that its order names.
//!
//! Each approver derives that spelling from the order itself. Limits count it as a further subject,
//! so it is left out if a lookup shows that it has no records at all. Those of another period count
//! too, because the rights panel's refusal lasts only for the subjects that the request names.

use std::collections::BTreeSet;

use bailiwick_client::intake::{Intake, scope_line};
use bailiwick_client::{Cluster, now};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_threshold::{PseudonymKey, named_pseudonym};
use bailiwick_types::account::{stored, unmarked};
use bailiwick_types::{Category, SubjectPseudonym, Timestamp};

use crate::entry::Entered;

/// Adds the other letter cases of the request's UUIDs to its scope, unless they are known to have
/// no records. `case` is the reference under which the lookup is logged. Other accounts cause no
/// lookup.
pub async fn cover_other_cases(
    cluster: &Cluster,
    entered: &mut Entered,
    key: &PseudonymKey,
    case: &str,
) {
    let request = &mut entered.request;
    let lines = other_lines(&entered.document.accounts, &request.scope, key);
    if lines.is_empty() || request.purpose == Purpose::Search {
        return;
    }

    let asked = whole_lives(&lines, now());
    let found = Intake::new(cluster.clone())
        .accounts_with_records((request.jurisdiction, key), &asked, case)
        .await;
    let with_records = found.ok().map(|indices| {
        indices
            .iter()
            .filter_map(|index| asked.get(*index))
            .map(|line| line.subject)
            .collect()
    });

    let mut added = lower_case_lines(&entered.document.accounts, &lines, key);
    extend_scope(&mut added, lines, with_records.as_ref());
    let added = key.lines_under(request.pseudonym_keys(), &added);
    extend_scope(&mut request.scope, added, None);
}

/// Returns one line for all records of each subject of `lines`.
fn whole_lives(lines: &[ScopeLine], now: Timestamp) -> Vec<ScopeLine> {
    let end = lines.iter().map(|line| line.to.start()).fold(now, Ord::max);
    let subjects: BTreeSet<_> = lines.iter().map(|line| line.subject).collect();
    let kinds = vec![Category::Phone, Category::Ip];
    let line = |subject| scope_line(subject, kinds.clone(), Timestamp(0), end);
    subjects.into_iter().map(line).collect()
}

/// Copies the scope lines of each UUID for its other letter cases, unless the scope has them
/// already.
fn other_lines(accounts: &[String], scope: &[ScopeLine], key: &PseudonymKey) -> Vec<ScopeLine> {
    let mut lines = BTreeSet::new();
    for account in accounts {
        for other in other_cases(account) {
            let own = named_pseudonym(key, account);
            let subject = named_pseudonym(key, &other);
            let own_lines = scope.iter().filter(|line| line.subject == own);
            lines.extend(own_lines.map(|line| ScopeLine {
                subject,
                ..line.clone()
            }));
        }
    }

    lines
        .into_iter()
        .filter(|line| !scope.contains(line))
        .collect()
}

/// Returns those of `lines` that have a UUID of mixed case in lower case. They are always added,
/// because approvers could not otherwise recognise the account in a later order (rules R20 and
/// R25).
fn lower_case_lines(
    accounts: &[String],
    lines: &[ScopeLine],
    key: &PseudonymKey,
) -> Vec<ScopeLine> {
    let subjects: Vec<_> = accounts
        .iter()
        .filter_map(|account| match &other_cases(account)[..] {
            [lower, _upper] => Some(named_pseudonym(key, lower)),
            _ => None,
        })
        .collect();
    lines
        .iter()
        .filter(|line| subjects.contains(&line.subject))
        .cloned()
        .collect()
}

/// Adds all lines of each subject that is in `with_records`, or of every subject if the lookup
/// failed. With only some of a subject's lines, the letter would say that a part of the order was
/// not searched.
fn extend_scope(
    scope: &mut Vec<ScopeLine>,
    lines: Vec<ScopeLine>,
    with_records: Option<&BTreeSet<SubjectPseudonym>>,
) {
    let is_needed = |line: &ScopeLine| with_records.is_none_or(|all| all.contains(&line.subject));
    scope.extend(lines.into_iter().filter(is_needed));
    scope.sort();
    scope.dedup();
}

/// Returns the canonical spelling of an account. Its records may be stored under several spellings,
/// but an answer lists them under one.
pub(crate) fn one_spelling(account: &str) -> String {
    let account = unmarked(account);
    stored(account).map_or_else(|_| account.to_owned(), Into::into)
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) const LOWER: &str = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    pub(crate) const UPPER: &str = "F81D4FAE-7DEC-11D0-A765-00A0C91E6BF6";

    #[test]
    fn a_spelling_with_one_kind_of_record_is_asked_for_both() {
        let subject = named_pseudonym(&PseudonymKey::new(1, [1; 32]), UPPER);
        let mut lines = [Category::Phone, Category::Ip]
            .map(|kind| scope_line(subject, vec![kind], Timestamp(0), Timestamp(1)));
        lines.sort();
        let mut scope = Vec::new();
        extend_scope(&mut scope, lines.to_vec(), Some(&BTreeSet::from([subject])));
        assert_eq!(scope, lines);
    }

    #[test]
    fn the_other_case_is_looked_up_for_every_kind_and_time() {
        let subject = named_pseudonym(&PseudonymKey::new(1, [1; 32]), UPPER);
        let [from, to, now] = [600, 1200, 6000].map(Timestamp::from_seconds);
        let lines = [from, to].map(|from| scope_line(subject, vec![Category::Ip], from, to));
        let kinds = vec![Category::Phone, Category::Ip];
        let expected = scope_line(subject, kinds, Timestamp(0), now);
        assert_eq!(whole_lives(&lines, now), [expected]);
    }

    #[test]
    fn a_uuid_of_mixed_case_is_always_asked_for_in_lower_case_too() {
        let key = PseudonymKey::new(1, [1; 32]);
        let line = |account: &str| {
            let subject = named_pseudonym(&key, account);
            scope_line(subject, vec![Category::Phone], Timestamp(0), Timestamp(1))
        };
        let mixed = LOWER.replace('f', "F");
        for (account, expected) in [(mixed.as_str(), vec![line(LOWER)]), (UPPER, vec![])] {
            let accounts = [account.to_owned()];
            let lines = other_lines(&accounts, &[line(account)], &key);
            assert_eq!(lower_case_lines(&accounts, &lines, &key), expected);
        }
    }

    #[test]
    fn the_other_case_is_covered_unless_it_is_known_to_have_no_records() {
        let key = PseudonymKey::new(1, [1; 32]);
        let scope_for = |accounts: &[&str]| {
            let line = |account: &&str| {
                let subject = named_pseudonym(&key, account);
                scope_line(subject, vec![Category::Phone], Timestamp(0), Timestamp(1))
            };
            let mut scope: Vec<_> = accounts.iter().map(line).collect();
            scope.sort();
            scope
        };

        let accounts = ["Ada", LOWER].map(str::to_owned);
        for (with_records, expected) in [
            (
                Some([named_pseudonym(&key, UPPER)].into()),
                &["Ada", LOWER, UPPER][..],
            ),
            (None, &["Ada", LOWER, UPPER]),
            (Some(BTreeSet::new()), &["Ada", LOWER]),
        ] {
            let mut scope = scope_for(&["Ada", LOWER]);
            let lines = other_lines(&accounts, &scope, &key);
            extend_scope(&mut scope, lines, with_records.as_ref());
            assert_eq!(scope, scope_for(expected));
        }

        let both = [UPPER, LOWER].map(str::to_owned);
        assert!(other_lines(&both, &scope_for(&[LOWER, UPPER]), &key).is_empty());
    }
}
