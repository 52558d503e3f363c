//! Decides which of a phone number's holders an order means.
//!
//! An order about a period means everybody who had the number in it, so holders who followed one
//! another need no choice. A confirmation that was stored after the order, or may be forged, counts
//! only if no other confirmation gives the number a holder. An end that was stored after the order
//! does not end an earlier confirmation.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::numbers::StoredEnd;
use bailiwick_policy::Order;
use bailiwick_types::{Category, Minute, Timestamp};

use super::{Confirmation, FoundPerson, Searched};

impl Confirmation {
    /// Returns the end without the reports that were stored after `issued_at`. An end that none of
    /// the reports explains is older than the vaults' times of storage, and stays.
    fn end_as_of(&self, issued_at: Timestamp) -> Option<u32> {
        let until = self.until?;
        if self.ends.iter().all(|end| until < end.minute.0) {
            return Some(until);
        }
        self.ends
            .iter()
            .filter(|end| !is_late(end, issued_at))
            .map(|end| end.minute.0.max(until))
            .min()
    }

    /// Returns whether the account had the number at some time between these minutes.
    fn lasts_into(&self, Minute(start): Minute, Minute(end): Minute) -> bool {
        self.at < end && (start <= self.at || self.until.is_none_or(|until| start < until))
    }
}

fn is_late(end: &StoredEnd, issued_at: Timestamp) -> bool {
    end.stored_at.seconds() > issued_at.seconds()
}

impl FoundPerson {
    /// Returns the first report, among those stored after the order, by which the person's last
    /// confirmation ended before the order's window. Returns `None` if no end rules the person out.
    fn find_late_end(&self, order: &Order) -> Option<StoredEnd> {
        let (start, end) = order.scope.minutes();
        if self
            .confirmations
            .iter()
            .any(|confirmation| confirmation.lasts_into(start, end))
        {
            return None;
        }

        let rules_out = |end: &&StoredEnd| is_late(end, order.issued_at) && end.minute <= start;
        let mut found = self
            .confirmations
            .iter()
            .filter(|confirmation| confirmation.at < start.0)
            .filter(|confirmation| !confirmation.stored.is_doubtful(order.issued_at))
            .max_by_key(|confirmation| {
                // Of several in one minute, the last one has the latest end.
                let until = confirmation.end_as_of(order.issued_at);
                (
                    confirmation.at,
                    until.unwrap_or(u32::MAX),
                    confirmation.until,
                )
            })?
            .ends
            .iter()
            .find(rules_out)?;

        // A repetition ends a confirmation too, but the account kept the number until that one
        // ended.
        while let Some(later) = self
            .confirmations
            .iter()
            .filter(|next| (next.at..=next.at.saturating_add(1)).contains(&found.minute.0))
            .filter_map(|next| next.ends.iter().find(rules_out))
            .find(|later| found.minute < later.minute)
        {
            found = later;
        }

        Some(*found)
    }
}

impl Searched {
    /// Keeps only the holders that the order can mean. `most_people` is the policy's limit.
    pub(super) fn match_holders(&self, order: &Order, most_people: u32) -> Self {
        let (start, end) = order.scope.minutes();
        let is_sound =
            |confirmation: &Confirmation| !confirmation.stored.is_doubtful(order.issued_at);
        let mut sound = self.clone();
        sound.people.retain_mut(|person| {
            let had_confirmations = !person.confirmations.is_empty();
            person.late_end = person.find_late_end(order);
            person.confirmations.retain(is_sound);
            for confirmation in &mut person.confirmations {
                confirmation.until = confirmation.end_as_of(order.issued_at);
            }
            !had_confirmations || !person.confirmations.is_empty()
        });

        let mut holders = sound.within_window(start, end);
        let mut doubtful = self.within_window(start, end).people;
        doubtful.retain(|person| {
            holders
                .people
                .iter()
                .all(|other| other.subject != person.subject)
        });
        for person in &mut doubtful {
            person.is_doubtful = true;
        }

        if holders.people.is_empty() {
            holders.people = doubtful;
        } else {
            holders.rivals = doubtful;
        }

        holders.users = holders
            .people
            .iter()
            .chain(&holders.rivals)
            .map(|person| person.subject)
            .collect();

        let is_period = !order.scope.is_current && end.0.saturating_sub(start.0) > 1;
        holders.is_successive =
            is_period && holders.people.len() > 1 && !holders.shares_a_minute(start, end);
        holders.is_settled = holders.is_successive && holders.people.len() <= most_people as usize;
        holders
    }

    /// Keeps only the subjects who had the number during a window. A subject has a number until
    /// they give it up or another account confirms it. A confirmation in the window's first minute
    /// may follow its first second, so the previous holder counts too. The search for an address
    /// has already been limited to the window.
    pub(super) fn within_window(&self, Minute(start): Minute, Minute(end): Minute) -> Self {
        let last_before = self
            .people
            .iter()
            .flat_map(FoundPerson::confirmations)
            .map(|confirmation| confirmation.at)
            .filter(|at| *at < start)
            .max();
        let counts = |confirmation: &Confirmation| {
            let is_carried = Some(confirmation.at) == last_before
                && confirmation.until.is_none_or(|until| start < until);
            confirmation.at < end
                && (self.kind == Category::Ip || start <= confirmation.at || is_carried)
        };

        let mut during = self.clone();
        during
            .people
            .retain(|person| person.confirmations().iter().any(counts));
        during
    }

    /// Returns whether two accounts confirmed the number in one minute that matters for the window.
    /// Nothing then says which of them had it afterwards.
    fn shares_a_minute(&self, Minute(start): Minute, Minute(end): Minute) -> bool {
        let mut accounts = BTreeMap::<u32, usize>::new();
        for person in &self.people {
            let minutes: BTreeSet<_> = person
                .confirmations()
                .into_iter()
                .map(|confirmed| confirmed.at)
                .collect();
            for minute in minutes {
                *accounts.entry(minute).or_default() += 1;
            }
        }

        let carried = accounts.range(..start).next_back();
        let within = accounts.range(start..end);
        carried
            .into_iter()
            .chain(within)
            .any(|(_, count)| *count > 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::entry::tests::ORDER;
    use crate::found::storage::Storage;
    use crate::found::tests::searched;

    #[test]
    fn an_order_means_successive_holders_and_prefers_earlier_records() {
        let order = Order::parse(ORDER).expect("an order");
        let (Minute(start), _) = order.scope.minutes();

        // Each of two accounts confirms at a minute of the window. Its record may be late.
        for (confirmed, most_people, meant, rivals, needs_choice) in [
            ([(-90, false), (20, false)], 2, vec![1, 2], vec![], false),
            ([(-90, false), (20, false)], 1, vec![1, 2], vec![], true),
            ([(20, false), (20, false)], 2, vec![1, 2], vec![], true),
            ([(-9, false), (-9, false)], 2, vec![1, 2], vec![], true),
            ([(-90, false), (-1, false)], 2, vec![2], vec![], false),
            ([(-90, false), (-1, true)], 2, vec![1], vec![2], false),
            ([(-90, true), (-1, true)], 2, vec![2], vec![], false),
            ([(-1, false), (-90, true)], 2, vec![1], vec![], false),
        ] {
            let mut number = searched(&[1, 2]);
            number.kind = Category::Phone;
            for (person, (minute, is_late)) in number.people.iter_mut().zip(confirmed) {
                person.confirmations = vec![Confirmation {
                    at: start.saturating_add_signed(minute),
                    until: None,
                    ends: Vec::new(),
                    stored: Storage {
                        at: order.issued_at.seconds() + u64::from(is_late),
                        suspect: false,
                    },
                }];
            }

            let holders = number.match_holders(&order, most_people);
            let numbers = |people: &[FoundPerson]| -> Vec<u8> {
                people.iter().map(|person| person.subject.0[0]).collect()
            };
            assert_eq!(
                (
                    numbers(&holders.people),
                    numbers(&holders.rivals),
                    holders.needs_choice()
                ),
                (meant, rivals, needs_choice),
                "{confirmed:?}"
            );
        }
    }

    #[test]
    fn an_end_that_was_stored_after_the_order_displaces_no_earlier_holder() {
        let order = Order::parse(ORDER).expect("an order");
        let (Minute(start), _) = order.scope.minutes();
        let stored = |is_late: bool| order.issued_at.seconds() + u64::from(is_late);
        let minute = |offset: i32| start.saturating_add_signed(offset);

        // The first account confirmed at -90, and has these ends. The second is planted at -10.
        for (is_holder_late, ends, meant, late_end) in [
            (false, vec![(-20, false)], 2, None),
            (false, vec![(-20, true)], 1, Some(-20)),
            (false, vec![(30, false), (-20, true)], 1, Some(-20)),
            (false, vec![(-15, false), (-20, true)], 2, None),
            (false, vec![(30, true)], 1, None),
            (true, vec![(-20, true)], 2, None),
        ] {
            let confirmation = |offset, is_late| Confirmation {
                at: minute(offset),
                stored: Storage {
                    at: stored(is_late),
                    suspect: false,
                },
                ..Confirmation::default()
            };

            let report = |(offset, is_late): &(i32, bool)| {
                StoredEnd::new(
                    Minute(minute(*offset)),
                    Timestamp::from_seconds(stored(*is_late)),
                )
            };

            let mut number = searched(&[1, 2]);
            number.kind = Category::Phone;
            number.people[0].confirmations = vec![Confirmation {
                until: ends.last().map(|(offset, _)| minute(*offset)),
                ends: ends.iter().map(report).collect(),
                ..confirmation(-90, is_holder_late)
            }];
            number.people[1].confirmations = vec![confirmation(-10, true)];

            let holders = number.match_holders(&order, 1);
            let [person] = &holders.people[..] else {
                panic!("{ends:?} gives {:?}", holders.people);
            };

            let found = (person.subject.0[0], person.late_end.map(|end| end.minute.0));
            assert_eq!(found, (meant, late_end.map(minute)), "{ends:?}");
            assert_eq!(holders.rivals.len(), usize::from(meant == 1));
        }
    }

    #[test]
    fn a_late_repetition_is_not_taken_for_the_end_of_a_number() {
        let order = Order::parse(ORDER).expect("an order");
        let (Minute(start), _) = order.scope.minutes();
        let late = Timestamp::from_seconds(order.issued_at.seconds() + 1);
        let ends = [49, 20].map(|before| StoredEnd::new(Minute(start - before), late));
        let mut number = searched(&[1]);
        number.kind = Category::Phone;
        number.people[0].confirmations = [(90, ends[0], 0), (50, ends[1], late.seconds())]
            .map(|(before, end, at)| Confirmation {
                at: start - before,
                until: Some(end.minute.0),
                ends: vec![end],
                stored: Storage { at, suspect: false },
            })
            .into();

        let holders = number.match_holders(&order, 1);
        assert_eq!(holders.people[0].late_end, Some(ends[1]));
    }

    #[test]
    fn a_number_that_was_ended_and_confirmed_again_in_one_minute_keeps_its_late_end() {
        let order = Order::parse(ORDER).expect("an order");
        let (Minute(start), _) = order.scope.minutes();
        let late = Timestamp::from_seconds(order.issued_at.seconds() + 1);
        let first = StoredEnd::new(Minute(start - 89), order.issued_at);
        let second = StoredEnd::new(Minute(start - 20), late);

        let also_late = StoredEnd::new(first.minute, late);
        for ends in [[first, second], [second, first], [second, also_late]] {
            let confirmations = ends.map(|end| Confirmation {
                at: start - 90,
                until: Some(end.minute.0),
                ends: vec![end],
                ..Confirmation::default()
            });

            let mut number = searched(&[1]);
            number.kind = Category::Phone;
            number.people[0].confirmations = confirmations.into();

            let holders = number.match_holders(&order, 1);
            assert_eq!(holders.people[0].late_end, Some(second));
        }
    }
}
