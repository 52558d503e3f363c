//! Finds the jurisdictions that allow an order's search, and whose complete result intake does not
//! have. The best match may be there, so the people found elsewhere cannot be named without a
//! reservation.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::request::RequestSummary;
use bailiwick_client::Cluster;
use bailiwick_client::intake::{find_requests, read_request};
use bailiwick_client::search::search_gaps;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_policy::vocabulary::Priority;
use bailiwick_policy::{Order, is_same_reference};
use bailiwick_threshold::{Identifier, PseudonymKey};
use bailiwick_types::{Jurisdiction, Minute, RequestState, Timestamp};
use futures::future::BoxFuture;

use crate::found::FoundFile;
use crate::losses::READ_TIMEOUT;

/// The jurisdictions whose results cannot be compared.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MissingSearches {
    /// Those whose search can still give a result, for which a request should wait.
    pub pending: Vec<Jurisdiction>,
    /// Those whose search was not entered, was refused, is incomplete or cannot be read. An
    /// emergency waits for no search, so its pending ones are listed here.
    pub failed: Vec<Jurisdiction>,
}

impl MissingSearches {
    /// Compares the result `files` of an order with its searches in the `searchable` jurisdictions.
    pub fn find<'a>(
        cluster: &'a Cluster,
        order: &'a Order,
        files: &'a [FoundFile],
        searchable: &'a [Jurisdiction],
        keys: &'a BTreeMap<Jurisdiction, &'a PseudonymKey>,
    ) -> BoxFuture<'a, Self> {
        Box::pin(async move {
            let mut missing = Self::default();
            for jurisdiction in searchable {
                if let Some(is_complete) = is_complete(order, files, *jurisdiction, keys) {
                    if !is_complete {
                        missing.failed.push(*jurisdiction);
                    }
                    continue;
                }

                let latest = match keys.get(jurisdiction) {
                    Some(key) => latest_search(cluster, order, *jurisdiction, key).await,
                    None => None,
                };

                let standing = latest.map(|search| (search.state, search.not_after));
                missing.add(
                    *jurisdiction,
                    standing,
                    order.priority,
                    bailiwick_client::now(),
                );
            }

            missing
        })
    }

    /// Returns whether the result of a jurisdiction other than `here` is missing.
    pub fn has_other_than(&self, here: Jurisdiction) -> bool {
        self.pending
            .iter()
            .chain(&self.failed)
            .any(|jurisdiction| *jurisdiction != here)
    }

    /// Notes a jurisdiction without a file. `search` is the state and the expiry of its latest
    /// search.
    fn add(
        &mut self,
        jurisdiction: Jurisdiction,
        search: Option<(RequestState, Timestamp)>,
        priority: Priority,
        now: Timestamp,
    ) {
        match search {
            // There are no records of that time, so the search has no file.
            Some((RequestState::NoData, _)) => {}
            Some((state, not_after))
                if !state.is_end() && now < not_after && priority != Priority::Emergency =>
            {
                self.pending.push(jurisdiction);
            }
            _ => self.failed.push(jurisdiction),
        }
    }
}

/// Returns whether the files of `jurisdiction` are whole, and cover every target that any file
/// covers. Returns `None` if it has none.
fn is_complete(
    order: &Order,
    files: &[FoundFile],
    jurisdiction: Jurisdiction,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
) -> Option<bool> {
    let mut all = BTreeSet::new();
    let mut own = BTreeSet::new();
    let mut is_whole = None;
    for file in files {
        let key = keys.get(&file.jurisdiction);
        let targets = key.map_or(Vec::new(), |key| file.targets(order, key));
        if file.jurisdiction == jurisdiction {
            is_whole = Some(is_whole.unwrap_or(true) && file.is_whole());
            own.extend(targets.iter().copied());
        }
        all.extend(targets);
    }
    is_whole.map(|is_whole| is_whole && own == all)
}

/// Returns an order's latest search in `jurisdiction`, or `None` if it has none or does not answer.
/// The question has only pseudonyms, and not the order's reference. A search without records counts
/// only if it has looked where the order's present text asks.
async fn latest_search(
    cluster: &Cluster,
    order: &Order,
    jurisdiction: Jurisdiction,
    key: &PseudonymKey,
) -> Option<RequestSummary> {
    let mut subjects = Vec::new();
    for subject in &order.scope.subjects {
        if let Some(identifier) = Identifier::parse(subject) {
            subjects.push(identifier.pseudonym(key));
        }
    }

    let finding = find_requests(cluster, jurisdiction, subjects, None);
    let list = tokio::time::timeout(READ_TIMEOUT, finding)
        .await
        .ok()?
        .ok()?;
    let latest = list.requests.into_iter().rfind(|search| {
        search.authority == order.authority
            && is_same_reference(&search.reference, &order.reference)
    })?;

    // An emergency's answer does not wait, so its reservation would show whether an open search has
    // records.
    let is_empty =
        latest.state.is_open() && latest.count == 0 && order.priority != Priority::Emergency;
    if latest.state != RequestState::NoData && !is_empty {
        return Some(latest);
    }

    let view = tokio::time::timeout(READ_TIMEOUT, read_request(cluster, jurisdiction, latest.id))
        .await
        .ok()?
        .ok()?;
    if is_empty {
        // The vaults will refuse a search that has skipped stored records.
        let gaps = tokio::time::timeout(READ_TIMEOUT, search_gaps(cluster, &view)).await;
        gaps.ok()?.ok().filter(Vec::is_empty)?;
    }

    // An empty search can give no better match, so nothing waits for its checks.
    covers(&view.request.scope, view.logged_at.minute(), order, key).then_some(RequestSummary {
        state: RequestState::NoData,
        ..latest
    })
}

/// Returns whether a search that was `entered` with these `lines` has looked for all of the order's
/// numbers and addresses, and for each address in its whole window or at each of its times.
fn covers(lines: &[ScopeLine], entered: Minute, order: &Order, key: &PseudonymKey) -> bool {
    let is_searched = |identifier: Identifier| {
        let subject = identifier.pseudonym(key);
        let Some(line) = lines.iter().find(|line| line.subject == subject) else {
            return false;
        };
        let Identifier::Ip(address) = identifier else {
            return true;
        };

        let window = order.scope.address_minutes(address);
        let is_within = |at: Timestamp| (line.from..line.to).contains(&at.minute());
        let uses = order.scope.uses(address);
        window.is_some_and(|(from, to)| line.from <= from && line.to >= to.min(entered))
            || uses.iter().all(|used| used.at.is_some_and(is_within))
    };

    order
        .scope
        .subjects
        .iter()
        .filter_map(|subject| Identifier::parse(subject))
        .all(is_searched)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Category;

    use super::*;
    use crate::entry::tests::ORDER;

    #[test]
    fn a_search_for_another_time_or_address_does_not_cover_the_order() {
        let key = PseudonymKey::new(1, [1; 32]);
        let order = Order::parse(&ORDER.replace("account-4711", "203.0.113.7")).expect("an order");
        let (from, to) = order.scope.minutes();
        for (address, to, is_covered) in [
            ("203.0.113.7", to, true),
            ("203.0.113.7", Minute(to.0 - 1), false),
            ("203.0.113.8", to, false),
        ] {
            let line = ScopeLine {
                subject: Identifier::parse(address)
                    .expect("an address")
                    .pseudonym(&key),
                categories: vec![Category::Ip],
                from,
                to,
            };
            assert_eq!(covers(&[line], Minute(u32::MAX), &order, &key), is_covered);
        }
    }

    #[test]
    fn a_request_waits_only_for_a_search_that_can_still_give_a_result() {
        use Priority::{Emergency, Routine};
        use RequestState::{Delivered, InReview, NoData, Refused, Withdrawn};

        let [de, fr]: [Jurisdiction; 2] = ["DE", "FR"].map(|code| code.parse().expect("a state"));
        let [now, later] = [Timestamp(1), Timestamp(2)];
        for (search, priority, pending_and_failed) in [
            (Some((InReview, later)), Routine, (1, 0)),
            (Some((Delivered, later)), Routine, (1, 0)),
            (Some((Delivered, now)), Routine, (0, 1)),
            (Some((InReview, later)), Emergency, (0, 1)),
            (Some((Refused, later)), Routine, (0, 1)),
            (Some((Withdrawn, later)), Routine, (0, 1)),
            (None, Routine, (0, 1)),
            (Some((NoData, later)), Routine, (0, 0)),
        ] {
            let mut missing = MissingSearches::default();
            missing.add(fr, search, priority, now);
            let counts = (missing.pending.len(), missing.failed.len());
            assert_eq!(counts, pending_and_failed, "{search:?}");
            assert_eq!(missing.has_other_than(de), counts != (0, 0));
            assert!(!missing.has_other_than(fr));
        }
    }
}
