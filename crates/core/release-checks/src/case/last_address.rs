//! Checks that an order for the last address opens one minute of each account, and the right one
//! (docs/decisions/0033-last-address.md).
//!
//! ```text
//! addresses    A        B  B                         C
//! window                [--------------------) cut-off
//! selected              B  B
//! ```
//! This module checks the windows. The label check accepts only records of a window's first minute,
//! and the checks for omitted records then show that the window has no later one.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_policy::Order;
use bailiwick_policy::order::CURRENT_NUMBER_SLACK;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::{CaseRefusal, CaseSources};
use crate::facts::LeafPlace;
use crate::subjects::SubjectRefusal;

/// How far the clerk's clock may be ahead of the log time.
const CLOCK_LEAD: Duration = Duration::from_mins(1);

/// The minute that a request opens of each account, under all of the account's pseudonyms. It is
/// empty unless the request asks for the last address.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct LastAddresses(BTreeMap<SubjectPseudonym, Minute>);

impl LastAddresses {
    /// Checks that a request has one minute for each account, in every spelling and under every
    /// key. `names` are those in its document, and `subjects` the first pseudonyms of its people.
    pub(crate) fn verify(
        request: &DisclosureRequest,
        names: &[String],
        subjects: &BTreeSet<SubjectPseudonym>,
        key: &PseudonymKey,
    ) -> Result<Self, SubjectRefusal> {
        let mut minutes = BTreeMap::new();
        if !request.asks_for_last_address() {
            return Ok(Self(minutes));
        }

        let named = key.pseudonyms_by_account(names).into_values();

        // A person whom a search has found has no name in the document.
        let people = subjects
            .iter()
            .map(|first| key.all_pseudonyms(*first).collect());
        for account in named.chain(people) {
            for line in request.last_address_lines() {
                if !account.contains(&line.subject) {
                    continue;
                }

                let is_same = |subject: &SubjectPseudonym| {
                    *minutes.entry(*subject).or_insert(line.from) == line.from
                };
                if line.categories != [Category::Ip] || !account.iter().all(is_same) {
                    return Err(SubjectRefusal::SeveralLastAddresses);
                }
            }
        }

        Ok(Self(minutes))
    }

    /// Checks that the request asks for the last address if and only if its order does, that its
    /// windows end at the order's cut-off, and that the order has opened no other minute.
    ///
    /// # Security
    /// While an earlier request is unread, this checks only the first of these, and rule R15 fails.
    pub(super) fn check_order(
        &self,
        order: &Order,
        request: &DisclosureRequest,
        place: LeafPlace,
        sources: &CaseSources<'_>,
    ) -> Result<(), CaseRefusal> {
        let ordered = if request.purpose == Purpose::Search {
            None
        } else {
            order.scope.last_address
        };
        if ordered.is_some() != request.asks_for_last_address() {
            return Err(CaseRefusal::Differs("scope.last_address"));
        }
        let Some(cutoff) = ordered else {
            return Ok(());
        };

        let follower = sources.follower;
        let earlier = sources.earlier;
        let Some(entries) = earlier.entries_of_order(follower, place, request, order.issued_at)
        else {
            return Ok(());
        };

        let mut first_entry = place.logged_at;
        for entry in entries {
            for line in entry.scope {
                let Some(minute) = self.0.get(&line.subject) else {
                    continue;
                };
                if entry.may_open && line.categories.contains(&Category::Ip) && line.from != *minute
                {
                    return Err(CaseRefusal::SecondMinute);
                }

                first_entry = entry
                    .entered_at
                    .map_or(first_entry, |at| at.min(first_entry));
            }
        }

        let earliest = cutoff.end(first_entry.minus(CURRENT_NUMBER_SLACK));
        let ends = earliest..=cutoff.end(first_entry.plus(CLOCK_LEAD));
        if request
            .last_address_lines()
            .all(|line| ends.contains(&line.to))
        {
            Ok(())
        } else {
            Err(CaseRefusal::Differs("cut-off"))
        }
    }
}
