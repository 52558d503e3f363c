//! Keeps an order without a period to the time of its first search, when it is repeated after a
//! retraction.
//!
//! The repeated search must cover everything that is stored, because corrected records arrive
//! later. It therefore also finds confirmations that the first search could not have found. They
//! are left out here, before anything decides whom the order means. The approvers work out the same
//! minute from their log, and open nothing for a later confirmation.

use std::collections::BTreeMap;

use bailiwick_client::intake::read_request;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Order;
use bailiwick_types::{Category, Minute, SubjectPseudonym};

use super::{FoundFile, FoundPerson};
use crate::entered_before::requests_of_case;
use crate::losses::READ_TIMEOUT;
use crate::retractions::Retractions;
use crate::submission::first_search_minute;

/// Removes the confirmations after the first search from the `files` of a repeated `order`.
///
/// A jurisdiction that has no first minute of its own, or does not answer, gets the earliest of the
/// others. Its later holders could otherwise outrank the person whom the order means.
pub async fn keep_to_first_search(cluster: &Cluster, files: &mut [FoundFile], order: &Order) {
    if !order.scope.is_current {
        return;
    }

    let mut minutes = BTreeMap::new();
    for file in files.iter() {
        let reading = Box::pin(read_first_minute(cluster, file, order));
        if let Ok(Ok(Some(minute))) = tokio::time::timeout(READ_TIMEOUT, reading).await {
            minutes.insert(file.request, minute);
        }
    }

    for file in files {
        if let Some(minute) = minutes.get(&file.request).or(minutes.values().min()) {
            file.keep_until(*minute);
        }
    }
}

/// Returns the minute of the order's first search for the numbers of `file`, if that was entered
/// before a retraction or an undoing.
async fn read_first_minute(
    cluster: &Cluster,
    file: &FoundFile,
    order: &Order,
) -> Result<Option<Minute>, CallFailure> {
    let jurisdiction = file.jurisdiction;
    let Some(changed_at) = Retractions::read(cluster, jurisdiction).await?.changed_at() else {
        return Ok(None);
    };

    let search = read_request(cluster, jurisdiction, file.request)
        .await?
        .request;
    let identifiers: Vec<SubjectPseudonym> = search.scope.iter().map(|line| line.subject).collect();
    let mut earlier: Vec<RequestView> = Vec::new();
    for summary in requests_of_case(cluster, &search, identifiers.clone()).await? {
        let view = read_request(cluster, jurisdiction, summary.id).await?;
        if view.logged_at <= changed_at {
            earlier.push(view);
        }
    }

    Ok(first_search_minute(
        &order.scope,
        &identifiers,
        search.generation,
        &earlier,
    ))
}

impl FoundFile {
    /// Leaves out the confirmations of numbers after `minute`, and the people who have no other.
    pub(super) fn keep_until(&mut self, minute: Minute) {
        for searched in &mut self.searched {
            if searched.kind == Category::Phone {
                searched
                    .people
                    .retain_mut(|person| person.keep_until(minute));
            }
        }
    }
}

impl FoundPerson {
    /// Leaves out the confirmations after `minute`, and returns whether any is left.
    fn keep_until(&mut self, minute: Minute) -> bool {
        let (kept, later): (Vec<_>, Vec<_>) = self
            .confirmations()
            .into_iter()
            .partition(|confirmation| confirmation.at <= minute.0);
        let Some(last) = kept.iter().map(|confirmation| confirmation.at).max() else {
            return false;
        };
        if later.is_empty() {
            return true;
        }

        self.last = Minute(last).to_string();
        self.records = kept.len();
        self.confirmations = kept;

        // A damaged proof stays, and is reported when the order is entered.
        let mut proofs = std::mem::take(&mut self.proofs);
        proofs.retain(|proof| {
            !self
                .read(proof)
                .is_ok_and(|record| minute < record.label.minute)
        });
        self.proofs = proofs;
        true
    }
}
