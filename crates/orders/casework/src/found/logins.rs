//! Compares the logins that a search found with the ports and times in an order, before any record
//! is opened (docs/explanation/cryptography.md section 14).
//!
//! For each use of an address, the accounts with the best [`Fit`] count. A login that was stored
//! after the order, or may be forged, counts only if no other fits. An incomplete search may have
//! missed the true user, so a weak fit then names nobody.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_policy::Order;
use bailiwick_policy::connection::{Connection, Fit, SeenLogin};
use bailiwick_types::{Minute, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::storage::Storage;
use super::{FoundError, FoundPerson, Searched};

/// How far apart two times of an address can be, and still be expected in one search.
const ONE_SEARCH_SECONDS: u64 = 3600;

/// One login from the address that was searched for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Login {
    /// The minute, counted from 1970.
    minute: u32,
    /// The second within the minute. Records of earlier releases do not show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    second: Option<u8>,
    /// The source port, unless the record does not show it or has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    port: Option<u16>,
    /// By how many seconds the true time may differ, if the record shows an error.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    error: Option<u32>,
    #[serde(default, skip_serializing_if = "Storage::is_unknown")]
    pub(super) stored: Storage,
    /// The position of the session's header in the file's `sessions`.
    session: usize,
    /// The rest of the record's proof after that header, in hexadecimal. It is empty if the file
    /// was reduced to an order that does not need it.
    proof: String,
    /// Whether the order means other logins rather than this one.
    #[serde(skip)]
    is_passed_over: bool,
}

/// The best fit for one use of an address.
struct BestFit {
    used: Connection,
    fit: Fit,
    /// Whether only doubtful logins fit.
    is_doubtful: bool,
}

impl Login {
    /// Describes a record, and adds its session's header to `sessions` unless it is there. A header
    /// is most of a proof, and many logins share one.
    pub(super) fn new(record: &FoundRecord, sessions: &mut Vec<String>) -> Self {
        let mut header = hex::encode(record.to_bytes());

        // The header is the first field, and follows its length of four bytes.
        let proof = header.split_off(2 * (4 + record.header.to_bytes().len()));
        let session = sessions.iter().position(|known| *known == header);
        let seen = SeenLogin::of_record(record);

        Self {
            minute: seen.minute.0,
            second: seen.second,
            port: seen.port,
            error: Some(seen.error_seconds).filter(|error| *error > 0),
            stored: Storage::default(),
            session: session.unwrap_or_else(|| {
                sessions.push(header);
                sessions.len() - 1
            }),
            proof,
            is_passed_over: false,
        }
    }

    fn fit(&self, used: &Connection) -> Fit {
        used.fit(&SeenLogin {
            port: self.port,
            minute: Minute(self.minute),
            second: self.second,
            error_seconds: self.error.unwrap_or(0),
        })
    }
}

impl FoundPerson {
    /// Returns the time and the port of the person's login, if all its records show the same second
    /// and port.
    pub(crate) fn only_login(&self) -> Option<(Timestamp, Option<u16>)> {
        let (login, others) = self.logins.split_first()?;
        let shown = |login: &Login| (login.minute, login.second, login.port);
        if others.iter().any(|other| shown(other) != shown(login)) {
            return None;
        }
        let seconds = u64::from(login.minute) * 60 + u64::from(login.second?);
        Some((Timestamp::from_seconds(seconds), login.port))
    }

    /// Returns the best fit of the person's logins. A file of an earlier release lists no logins.
    fn fit(&self, used: &Connection) -> Fit {
        self.logins
            .iter()
            .map(|login| login.fit(used))
            .min()
            .unwrap_or(Fit::Possible)
    }

    /// Returns the best fit of either the doubtful logins or the others, if it is a match.
    fn fit_among(&self, used: &Connection, doubtful: bool, issued_at: Timestamp) -> Option<Fit> {
        if self.logins.is_empty() {
            return (!doubtful).then_some(Fit::Possible);
        }
        self.logins
            .iter()
            .filter(|login| login.stored.is_doubtful(issued_at) == doubtful)
            .map(|login| login.fit(used))
            .min()
            .filter(|fit| fit.is_match())
    }

    pub(super) fn add_logins(&mut self, other: &Self) {
        self.logins.extend_from_slice(&other.logins);
        self.logins.sort_by_key(|login| login.minute);
    }

    /// Keeps only the logins in the order's window. Returns whether the person may have any.
    pub(super) fn keep_logins_within(&mut self, (start, end): (Minute, Minute)) -> bool {
        let had_logins = !self.logins.is_empty();
        self.logins
            .retain(|login| (start.0..end.0).contains(&login.minute));
        !had_logins || !self.logins.is_empty()
    }

    /// Drops the proofs that an order for these ports cannot need. The first and the last stay,
    /// because a request can open every login between two proofs.
    pub(super) fn drop_needless_proofs(&mut self, ports: &BTreeSet<u16>) {
        if let [_, between @ .., _] = &mut self.logins[..] {
            for login in between {
                if ports.is_empty() || login.port.is_some_and(|port| !ports.contains(&port)) {
                    login.proof.clear();
                }
            }
        }
    }

    /// Returns one or two proofs, whose minutes enclose all logins that the order can mean.
    pub(super) fn login_proofs(&self, sessions: &[String]) -> Result<Vec<FoundRecord>, FoundError> {
        let missing = || FoundError::Damaged("a proof is missing".to_owned());
        let is_meant = |login: &Login| !login.is_passed_over;
        let has_proof = |login: &&Login| !login.proof.is_empty();
        let first = self.logins.iter().position(is_meant).ok_or_else(missing)?;
        let last = self.logins.iter().rposition(is_meant).ok_or_else(missing)?;
        let mut ends = vec![
            self.logins[..=first]
                .iter()
                .rfind(has_proof)
                .ok_or_else(missing)?,
            self.logins[last..]
                .iter()
                .find(has_proof)
                .ok_or_else(missing)?,
        ];
        ends.dedup_by_key(|login| login.minute);

        ends.into_iter()
            .map(|login| {
                let header = sessions.get(login.session).ok_or_else(missing)?;
                self.read(&format!("{header}{}", login.proof))
                    .map_err(FoundError::Damaged)
            })
            .collect()
    }
}

impl Searched {
    fn best_fit(&self, used: Connection, issued_at: Timestamp) -> Option<BestFit> {
        [false, true].into_iter().find_map(|is_doubtful| {
            let fit = self
                .people
                .iter()
                .filter_map(|person| person.fit_among(&used, is_doubtful, issued_at))
                .min()?;
            Some(BestFit {
                used,
                fit,
                is_doubtful,
            })
        })
    }

    /// Returns whether every login that fits `used` is nearer to a much earlier time among `uses`.
    /// The search may then have covered only that time, and missed the true user.
    fn fits_only_from_afar(&self, used: &Connection, uses: &[Connection]) -> bool {
        let Some(at) = used.at.map(|at| at.seconds()) else {
            return false;
        };
        let earlier = uses
            .iter()
            .filter_map(|other| other.at.map(|time| time.seconds()))
            .filter(|other| other + ONE_SEARCH_SECONDS < at)
            .max();
        earlier.is_some_and(|earlier| {
            let is_near = |login: &Login| u64::from(login.minute) * 60 >= earlier.midpoint(at);
            self.people.iter().all(|person| {
                let mut near = person.logins.iter().filter(|login| is_near(login));
                !person.logins.is_empty() && !near.any(|login| login.fit(used).is_match())
            })
        })
    }

    fn subjects(&self, is_wanted: impl Fn(&FoundPerson) -> bool) -> BTreeSet<SubjectPseudonym> {
        self.people
            .iter()
            .filter(|person| is_wanted(person))
            .map(|person| person.subject)
            .collect()
    }

    /// Keeps only the people whom the order can mean by `address`, and notes their rivals.
    /// `is_whole` is whether the search has read all its matches.
    pub(super) fn match_logins(&mut self, order: &Order, address: IpAddr, is_whole: bool) {
        let issued_at = order.issued_at;
        let uses = order.scope.uses(address);
        let best_fits: Vec<BestFit> = uses
            .iter()
            .filter_map(|used| self.best_fit(*used, issued_at))
            .filter(|best| {
                best.fit != Fit::Possible || !self.fits_only_from_afar(&best.used, &uses)
            })
            .collect();

        let mut meant = BTreeSet::new();
        let mut rivals = BTreeSet::new();
        self.is_settled = true;

        for BestFit {
            used,
            fit,
            is_doubtful,
        } in &best_fits
        {
            let fitting = self
                .subjects(|person| person.fit_among(used, *is_doubtful, issued_at) == Some(*fit));

            // A login that is merely not ruled out names its account only if no other comes into
            // question.
            let in_question = self.subjects(|person| person.fit(used) != Fit::OtherPort);
            self.is_contested |= *fit == Fit::Possible && in_question.len() > 1;
            if *fit == Fit::Possible && !is_whole {
                self.is_contested = true;
                let weak = self.subjects(|person| person.fit(used) == Fit::Possible);
                self.barred.extend(weak.union(&fitting));
            }
            self.is_settled &= fitting.len() == 1;
            meant.extend(fitting);
            rivals.extend(self.subjects(|person| {
                let doubtful = person.fit_among(used, true, issued_at);
                doubtful.is_some_and(|doubtful| doubtful <= *fit)
            }));
        }

        self.users = self.subjects(|_| true);
        self.other_ports =
            self.subjects(|person| uses.iter().all(|used| person.fit(used) == Fit::OtherPort));

        for mut person in std::mem::take(&mut self.people) {
            let is_meant = meant.contains(&person.subject);
            for login in &mut person.logins {
                let is_doubtful = login.stored.is_doubtful(issued_at);
                login.is_passed_over = !best_fits.iter().any(|best| {
                    login.fit(&best.used) <= best.fit
                        && is_doubtful == (best.is_doubtful || !is_meant)
                });
            }

            if is_meant {
                self.people.push(person);
            } else if rivals.contains(&person.subject) {
                self.rivals.push(person);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::entry::tests::ORDER;
    use crate::found::tests::searched;

    const PORT: Option<u16> = Some(52002);
    const OTHER: Option<u16> = Some(41001);
    /// The order's time, in seconds. It is second 50 of its minute.
    const AT: u32 = 3650;

    fn address() -> IpAddr {
        "203.0.113.7".parse().expect("an address")
    }

    fn order() -> Order {
        Order::parse(ORDER).expect("an order")
    }

    fn used(port: Option<u16>) -> Connection {
        Connection {
            port,
            at: Some(Timestamp::from_seconds(AT.into())),
            ..Connection::any(address())
        }
    }

    /// Returns a login that was so many seconds after the order's time, and was stored at the
    /// order's date.
    fn login(port: Option<u16>, offset: i32) -> Login {
        let seconds = AT.saturating_add_signed(offset);
        Login {
            minute: seconds / 60,
            second: Some((seconds % 60) as u8),
            port,
            error: None,
            stored: Storage {
                at: order().issued_at.seconds(),
                suspect: false,
            },
            session: 0,
            proof: String::new(),
            is_passed_over: false,
        }
    }

    fn late(mut login: Login) -> Login {
        login.stored.at += 1;
        login
    }

    /// Matches the logins of accounts 1, 2 and so on, which have one each.
    fn matched(uses: &[Connection], logins: &[Login]) -> Searched {
        matched_in(uses, logins, true)
    }

    fn matched_in(uses: &[Connection], logins: &[Login], is_whole: bool) -> Searched {
        let mut order = order();
        order.scope.connections = uses.to_vec();
        let mut result = searched(&Vec::from_iter(1..=logins.len() as u8));
        for (person, login) in result.people.iter_mut().zip(logins) {
            person.logins.push(login.clone());
        }
        result.match_logins(&order, address(), is_whole);
        result
    }

    fn numbers(people: &[FoundPerson]) -> Vec<u8> {
        people.iter().map(|person| person.subject.0[0]).collect()
    }

    /// Returns the accounts that fit, and whether they open without a choice.
    fn outcome(uses: &[Connection], logins: &[Login]) -> (Vec<u8>, bool) {
        let result = matched(uses, logins);
        let opened = result.clone().choose_people(&[]);
        assert_eq!(opened.is_err(), result.needs_choice());
        (numbers(&result.people), opened.is_ok())
    }

    #[test]
    fn a_login_that_was_stored_twice_is_one_login_of_one_user() {
        let mut order = order();
        order.scope.connections = vec![used(PORT)];
        let mut result = searched(&[1]);
        result.people[0].logins = vec![login(PORT, 0), late(login(PORT, 0))];
        result.match_logins(&order, address(), true);
        assert_eq!((numbers(&result.people), result.users.len()), (vec![1], 1));
        assert!(result.rivals.is_empty() && !result.needs_choice());
        let at = Timestamp::from_seconds(AT.into());
        assert_eq!(result.people[0].only_login(), Some((at, PORT)));
    }

    #[test]
    fn a_port_and_a_time_mean_the_account_that_fits_them_best() {
        for (logins, fitting, is_settled) in [
            (vec![(OTHER, 0)], vec![], true),
            (vec![(OTHER, 0), (PORT, -40)], vec![2], true),
            (vec![(PORT, -40), (PORT, 0)], vec![2], true),
            (vec![(PORT, -40), (PORT, -39)], vec![1, 2], false),
            (vec![(None, 0), (PORT, -40)], vec![2], true),
            (vec![(None, 0), (OTHER, 0)], vec![1], true),
            (vec![(PORT, -2400)], vec![1], true),
            (vec![(PORT, 2400)], vec![], true),
            // The time points to one account, and the port to another.
            (vec![(None, 0), (PORT, 2400)], vec![1], false),
            (vec![(None, 0), (PORT, -2400)], vec![1, 2], false),
        ] {
            let seen: Vec<_> = logins.iter().map(|(port, at)| login(*port, *at)).collect();
            assert_eq!(
                outcome(&[used(PORT)], &seen),
                (fitting, is_settled),
                "{logins:?}"
            );
        }

        let others = matched(&[used(PORT)], &[login(OTHER, 0), login(PORT, 2400)]);
        assert_eq!((others.accounts_found(), others.other_ports()), (2, 1));
    }

    #[test]
    fn each_use_of_an_address_is_matched_by_itself() {
        let logins = [login(PORT, -9), login(OTHER, -8)];
        let any = Connection::any(address());
        assert_eq!(
            outcome(&[used(PORT), used(OTHER)], &logins),
            (vec![1, 2], true)
        );
        assert_eq!(outcome(&[used(PORT), any], &logins), (vec![1, 2], false));
        assert_eq!(outcome(&[], &logins), (vec![1, 2], false));
    }

    #[test]
    fn an_address_at_two_times_means_the_user_of_each() {
        const LATER: i32 = 5 * 3600;
        for (ports, logins, meant) in [
            ([None, None], [(PORT, 0), (OTHER, LATER)], vec![1, 2]),
            ([PORT, PORT], [(PORT, -9), (PORT, LATER - 9)], vec![1, 2]),
            ([PORT, OTHER], [(PORT, 0), (OTHER, LATER - 600)], vec![1, 2]),
            // A search around the first time has also found a stranger.
            ([PORT, OTHER], [(PORT, 0), (OTHER, 60)], vec![1]),
            ([None, None], [(PORT, 0), (OTHER, -600)], vec![1]),
        ] {
            let mut uses = ports.map(used);
            let later = AT.saturating_add_signed(LATER);
            uses[1].at = Some(Timestamp::from_seconds(later.into()));
            let seen = logins.map(|(port, at)| login(port, at));
            assert_eq!(outcome(&uses, &seen), (meant, true), "{logins:?}");
        }
    }

    #[test]
    fn a_second_decides_only_if_the_order_and_the_clocks_have_it() {
        let mut logins = [login(PORT, -50), login(OTHER, -49)];
        let mut time = used(None);
        time.at = Some(Timestamp::from_seconds(3600));
        assert_eq!(outcome(&[time], &logins), (vec![1], true));
        let minute = Connection {
            is_whole_minute: true,
            ..time
        };
        assert_eq!(outcome(&[minute], &logins), (vec![1, 2], false));
        logins[1].error = Some(5);
        assert_eq!(outcome(&[time], &logins), (vec![1, 2], false));
    }

    #[test]
    fn a_late_or_suspect_login_never_displaces_an_earlier_one() {
        let mut suspect = login(PORT, 0);
        suspect.stored.suspect = true;
        for planted in [late(login(PORT, 0)), suspect] {
            let result = matched(&[used(PORT)], &[login(PORT, -3), planted.clone()]);
            assert_eq!(numbers(&result.rivals), [2]);
            let opened = |chosen: &[String]| {
                let people = result.clone().choose_people(chosen).expect("no choice");
                assert!(people.iter().all(|person| !person.logins[0].is_passed_over));
                numbers(&people)
            };
            assert_eq!(opened(&[]), [1]);
            assert_eq!(opened(&["02020202".to_owned()]), [1, 2]);

            let alone = [login(OTHER, 0), planted.clone()];
            assert_eq!(outcome(&[used(PORT)], &alone), (vec![2], true));
            let weak = [login(None, -600), planted];
            assert_eq!(outcome(&[used(PORT)], &weak), (vec![1], false));
        }
    }

    #[test]
    fn an_incomplete_search_accepts_no_weak_fit() {
        let opened = |uses: &[Connection], logins: &[Login], chosen: &[&str]| {
            let chosen: Vec<String> = chosen.iter().copied().map(str::to_owned).collect();
            let people = matched_in(uses, logins, false).choose_people(&chosen);
            people.map(|people| numbers(&people))
        };
        let one = [used(PORT)];
        for strong in [login(PORT, 0), login(PORT, -40)] {
            assert_eq!(
                opened(&one, &[strong, login(PORT, -2400)], &[]),
                Ok(vec![1])
            );
        }

        for weak in [login(PORT, -2400), login(None, 0)] {
            let logins = [weak];
            assert_eq!(outcome(&one, &logins), (vec![1], true));
            assert_eq!(opened(&one, &logins, &[]), Err(FoundError::Incomplete));
            let chosen = opened(&one, &logins, &["01010101"]);
            assert_eq!(chosen, Err(FoundError::Incomplete));

            // A hold is about all of `people`.
            assert_eq!(numbers(&matched_in(&one, &logins, false).people), [1]);
        }

        let two = [used(PORT), used(OTHER)];
        let logins = [login(PORT, 0), login(OTHER, -2400)];
        let unchosen = opened(&two, &logins, &[]);
        assert_matches!(unchosen, Err(FoundError::Choice(_)));
        assert_eq!(opened(&two, &logins, &["01010101"]), Ok(vec![1]));
        let weak = opened(&two, &logins, &["02020202"]);
        assert_eq!(weak, Err(FoundError::Incomplete));
    }
}
