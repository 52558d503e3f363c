//! Compares the searches of several jurisdictions, so that an order means the best match of them
//! all.
//!
//! The people of all results go into one list, to which the rules of `holders` and `logins` apply.
//! Each jurisdiction then keeps its own people and counts, so its request has nothing of another's
//! result. An account has another pseudonym in each jurisdiction, so the counts of two are never
//! added.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_policy::Order;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Jurisdiction, SubjectPseudonym};

use super::{FoundFile, FoundPerson, Searched};

/// How one jurisdiction's people for a number or an address compare with those of the others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// Whether the search found somebody, but the order can mean only people of other
    /// jurisdictions.
    pub is_outranked: bool,
    /// Whether the order singles nobody out, and another jurisdiction has accounts in question too.
    pub is_shared: bool,
    /// The people of other jurisdictions whom the order can mean.
    pub people: Vec<FoundPerson>,
    /// How many people of other jurisdictions fit only by records that are late or may be forged.
    /// The count is zero if this jurisdiction has no match that those people could put in doubt.
    pub rivals: usize,
}

/// Makes each of an order's `files` take account of the people in the files of other jurisdictions.
/// A file whose jurisdiction has no key in `keys` is left out.
pub fn compare(
    files: &mut [FoundFile],
    order: &Order,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
) {
    for target in &order.scope.subjects {
        let mut found = BTreeMap::<(Jurisdiction, SubjectPseudonym), FoundPerson>::new();
        for file in files.iter() {
            let jurisdiction = file.jurisdiction;
            let searched = keys
                .get(&jurisdiction)
                .and_then(|key| file.searched_for(target, key));
            for person in searched.into_iter().flat_map(|searched| searched.people) {
                found
                    .entry((jurisdiction, person.subject))
                    .and_modify(|known| known.add(&person))
                    .or_insert(person);
            }
        }

        for file in files.iter_mut() {
            let others: Vec<FoundPerson> = found
                .iter()
                .filter(|((jurisdiction, _), _)| *jurisdiction != file.jurisdiction)
                .map(|(_, person)| person.clone())
                .collect();
            if !others.is_empty() {
                file.elsewhere.insert(target.clone(), others);
            }
        }
    }
}

impl FoundFile {
    /// Returns the order's numbers and addresses that the search looked for.
    pub(crate) fn targets<'a>(&self, order: &'a Order, key: &PseudonymKey) -> Vec<&'a String> {
        order
            .scope
            .subjects
            .iter()
            .filter(|subject| self.searched_for(subject, key).is_some())
            .collect()
    }

    /// Keeps those of the search's `own` people who fit best among them and the `others`.
    pub(super) fn best_of_all(
        &self,
        own: Searched,
        others: &[FoundPerson],
        order: &Order,
        target: &str,
    ) -> Searched {
        let has_candidates = self.best_of(&own, order, target).accounts_found() > 0;
        let subjects: BTreeSet<_> = own.people.iter().map(|person| person.subject).collect();
        let is_own = |person: &FoundPerson| subjects.contains(&person.subject);
        let mut all = own;
        all.people
            .extend(others.iter().filter(|person| !is_own(person)).cloned());

        let mut best = self.best_of(&all, order, target);

        // Holders who follow one another are all meant, and each policy limits only its own.
        let is_shared =
            best.needs_choice() && !best.is_successive && !best.users.is_subset(&subjects);
        let (people, elsewhere): (Vec<_>, Vec<_>) = std::mem::take(&mut best.people)
            .into_iter()
            .partition(is_own);
        best.is_contested = (best.is_contested || is_shared) && !people.is_empty();
        if best.is_successive {
            best.is_successive = people.len() > 1;
            best.is_settled = people.len() <= self.most_people as usize;
        }

        let rivals = best.rivals.iter().filter(|rival| !is_own(rival)).count();
        best.comparison = Comparison {
            is_outranked: has_candidates && people.is_empty() && !elsewhere.is_empty(),
            is_shared: is_shared && !people.is_empty(),
            people: elsewhere,
            rivals: if people.is_empty() { 0 } else { rivals },
        };
        best.people = people;
        best.rivals.retain(is_own);
        best.users.retain(|user| subjects.contains(user));
        best.other_ports.retain(|user| subjects.contains(user));

        best
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use bailiwick_policy::connection::Connection;
    use bailiwick_threshold::Identifier;
    use bailiwick_types::Timestamp;
    use serde_json::json;

    use super::super::tests::{file, searched};
    use super::super::{FoundError, SearchTotals};
    use super::*;
    use crate::entry::tests::ORDER;

    const ADDRESS: &str = "203.0.113.7";
    const NUMBER: &str = "+33612345678";
    const PORT: Option<u16> = Some(52002);
    /// The minute of the order's hour in which the address was used.
    const AT: i32 = 55;

    /// One record: its minute after the start of the order's hour, its port, and whether it was
    /// stored after the order.
    type Record = (i32, Option<u16>, bool);

    fn key() -> PseudonymKey {
        PseudonymKey::new(1, [1; 32])
    }

    /// Returns an order, and the compared files with account 1 in DE and account 2 in FR.
    fn compared(target: &str, records: [Record; 2]) -> (Order, [FoundFile; 2]) {
        let key = key();
        let mut order = Order::parse(&ORDER.replace("account-4711", target)).expect("an order");
        let start = order.scope.minutes().0;
        let minute = |offset| start.0.saturating_add_signed(offset);
        let used = target.parse().ok().map(|address| Connection {
            port: PORT,
            at: Some(Timestamp::from_seconds(u64::from(minute(AT)) * 60)),
            ..Connection::any(address)
        });
        order.scope.connections.extend(used);

        let identifier = Identifier::parse(target).expect("no account");
        let mut files = [("DE", 1), ("FR", 2)].map(|(place, account)| {
            let (offset, port, is_late) = records[usize::from(account) - 1];
            let stored = json!({"at": order.issued_at.seconds() + u64::from(is_late)});
            let mut result = searched(&[account]);
            (result.identifier, result.kind) = (identifier.pseudonym(&key), identifier.category());

            let person = &mut result.people[0];
            let confirmed = json!([{"at": minute(offset), "stored": stored}]);
            person.confirmations = serde_json::from_value(confirmed).expect("a confirmation");

            if used.is_some() {
                let login = json!([{
                    "minute": minute(offset), "second": 0, "port": port, "stored": stored, "session": 0, "proof": "",
                }]);
                person.logins = serde_json::from_value(login).expect("a login");
            }

            let mut found = file(vec![result]);
            found.jurisdiction = place.parse().expect("a state");
            found
        });

        let keys = files.iter().map(|file| (file.jurisdiction, &key)).collect();
        compare(&mut files, &order, &keys);
        (order, files)
    }

    fn results(target: &str, records: [Record; 2]) -> [Searched; 2] {
        let (order, files) = compared(target, records);
        files.map(|file| file.meant_by(&order, target, &key()).expect("searched"))
    }

    fn describe(result: &Searched) -> &'static str {
        match (result.people.len(), result.needs_choice()) {
            (0, false) if result.comparison.is_outranked => "outranked",
            (0, false) => "nobody",
            (1, false) => "named",
            (1, true) if result.comparison.is_shared => "shared",
            _ => "unexpected",
        }
    }

    #[test]
    fn only_the_best_login_of_all_jurisdictions_is_named() {
        let exact = (AT, PORT, false);
        for (german, french, expected) in [
            ((5, None, false), exact, ["outranked", "named"]),
            ((AT, Some(1), false), exact, ["outranked", "named"]),
            (exact, exact, ["shared", "shared"]),
            ((5, None, false), (6, None, false), ["shared", "shared"]),
            // A later login does not fit, but it puts a weak fit in doubt.
            ((5, None, false), (59, PORT, false), ["shared", "outranked"]),
            (
                (AT - 1, PORT, false),
                (AT, PORT, true),
                ["named", "outranked"],
            ),
            (
                (AT, Some(1), false),
                (AT, Some(2), false),
                ["nobody", "nobody"],
            ),
        ] {
            let results = results(ADDRESS, [german, french]);
            assert_eq!(
                results.each_ref().map(describe),
                expected,
                "{german:?} {french:?}"
            );
            assert!(results.iter().all(|result| result.accounts_found() == 1));
        }
    }

    #[test]
    fn a_confirmation_elsewhere_displaces_a_former_holder() {
        for (french, is_late, expected) in [
            (-10, false, ["outranked", "named"]),
            (-10, true, ["named", "outranked"]),
            (20, false, ["named", "named"]),
            (-90, false, ["shared", "shared"]),
            (90, false, ["named", "nobody"]),
        ] {
            let results = results(NUMBER, [(-90, None, false), (french, None, is_late)]);
            assert_eq!(
                results.each_ref().map(describe),
                expected,
                "{french} {is_late}"
            );
        }
    }

    #[test]
    fn one_choice_settles_a_tie_for_all_jurisdictions() {
        let chosen = ["02020202".to_owned()];
        let opened = results(ADDRESS, [(AT, PORT, false); 2]).map(|result| {
            let unchosen = result.clone().choose_people(&[]);
            assert_matches!(unchosen, Err(FoundError::Choice(_)));
            result.choose_people(&chosen).expect("a choice").len()
        });
        assert_eq!(opened, [0, 1]);
    }

    #[test]
    fn a_jurisdiction_that_found_nobody_does_not_repeat_the_rivals_of_another() {
        let key = key();
        for (target, records) in [
            (ADDRESS, [(AT - 1, PORT, false), (AT, PORT, true)]),
            (NUMBER, [(-90, None, false), (-1, None, true)]),
        ] {
            let (order, mut files) = compared(target, records);
            let rival = files[1].searched[0].people.remove(0);
            files[0].searched[0].people.push(rival);
            files[0].elsewhere.clear();

            let keys = files.iter().map(|file| (file.jurisdiction, &key)).collect();
            compare(&mut files, &order, &keys);

            let rivals = files.map(|file| {
                let result = file.meant_by(&order, target, &key).expect("searched");
                (result.rivals.len(), result.comparison.rivals)
            });
            assert_eq!(rivals, [(1, 0), (0, 0)], "{target}");
        }
    }

    #[test]
    fn the_reviewers_of_one_jurisdiction_get_no_count_of_another() {
        let (order, files) = compared(ADDRESS, [(AT - 1, PORT, false), (AT, PORT, true)]);
        let totals = SearchTotals::new(&files[..1], &order, &key());
        assert!(totals.fits.is_empty());
        assert!(totals.counts.values().all(|count| count.found == 1));
        let elsewhere = totals.elsewhere[ADDRESS];
        assert!(elsewhere.has_uncounted_rivals && elsewhere.rivals == 0);
        let outranked = SearchTotals::new(&files[1..], &order, &key());
        assert_eq!(outranked.outranked, [ADDRESS]);
        assert!(outranked.counts.is_empty());
    }
}
