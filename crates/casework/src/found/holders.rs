//! Decides which of a phone number's holders an order means.
//!
//! An order about a period means everybody who had the number in it, so holders who followed one
//! another need no choice. A confirmation that was stored after the order, or may be forged, counts
//! only if no other confirmation gives the number a holder.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_policy::Order;
use bailiwick_types::{Category, Minute};

use super::{Confirmation, FoundPerson, Searched};

impl Searched {
    /// Keeps only the holders that the order can mean. `most_people` is the policy's limit.
    pub(super) fn match_holders(&self, order: &Order, most_people: u32) -> Self {
        let (start, end) = order.scope.minutes();
        let is_sound =
            |confirmation: &Confirmation| !confirmation.stored.is_doubtful(order.issued_at);
        let mut sound = self.clone();
        sound.people.retain_mut(|person| {
            let is_listed = !person.confirmations.is_empty();
            person.confirmations.retain(is_sound);
            !is_listed || !person.confirmations.is_empty()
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
        let everybody = holders.people.iter().chain(&holders.rivals);
        holders.users = everybody.map(|person| person.subject).collect();
        let is_period = !order.scope.is_current && end.0.saturating_sub(start.0) > 1;
        holders.is_successive =
            is_period && holders.people.len() > 1 && !holders.shares_a_minute(start, end);
        holders.is_settled = holders.is_successive && holders.people.len() <= most_people as usize;
        holders
    }

    /// Keeps only the subjects who had the number during a window. A subject has a number until
    /// they give it up or another account confirms it. A confirmation in the window's first minute
    /// may follow its first second, so the previous holder counts too. The search for an address has already been limited
    /// to the window.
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
            let minutes = person
                .confirmations()
                .into_iter()
                .map(|confirmed| confirmed.at);
            for minute in minutes.collect::<BTreeSet<_>>() {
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
}
