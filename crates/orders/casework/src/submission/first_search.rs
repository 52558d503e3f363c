//! Keeps an order without a period to the time of its first search, when it is repeated after a
//! retraction.
//!
//! The repeated search must cover everything that is stored, because corrected records arrive
//! later. It therefore also finds confirmations that the first search could not have found. They
//! are left out here, before anything decides whom the order means. The approvers work out the same
//! minute from their log, and open nothing for a later confirmation.

use bailiwick_client::intake::{find_request, read_request};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::Order;
use bailiwick_policy::kept_minutes::{CaseEntry, first_search_minute};
use bailiwick_types::{Minute, SubjectPseudonym};

use super::repetition::describe_entry;
use crate::entered_before::requests_of_case;
use crate::found::FoundFile;
use crate::retractions::Retractions;

/// Removes the confirmations after the first search from the `files` of a repeated `order`.
///
/// A jurisdiction that has no first minute of its own, or does not answer, gets the earliest of the
/// others. Its later holders could otherwise outrank the person whom the order means.
///
/// # Errors
/// Returns [`CallFailure`] if a jurisdiction does not answer, and no other has a first minute.
pub async fn keep_to_first_search(
    cluster: &Cluster,
    files: &mut [FoundFile],
    order: &Order,
) -> Result<(), CallFailure> {
    if !order.scope.is_current {
        return Ok(());
    }

    let mut replies = Vec::new();
    for file in files.iter() {
        replies.push(Box::pin(read_first_minute(cluster, file, order)).await);
    }

    for (file, minute) in files.iter_mut().zip(choose_minutes(replies)?) {
        if let Some(minute) = minute {
            file.keep_until(minute);
        }
    }
    Ok(())
}

/// Returns the minute that applies to each jurisdiction, given what each has replied about its own.
fn choose_minutes<E>(replies: Vec<Result<Option<Minute>, E>>) -> Result<Vec<Option<Minute>>, E> {
    let Some(&earliest) = replies.iter().flatten().flatten().min() else {
        return replies.into_iter().collect();
    };

    Ok(replies
        .into_iter()
        .map(|reply| reply.ok().flatten().or(Some(earliest)))
        .collect())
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

    // A restore can have lost the search, and the approvers then know no first minute either.
    let Some(view) = find_request(cluster, jurisdiction, file.request).await? else {
        return Ok(None);
    };

    let search = view.request;
    let identifiers: Vec<SubjectPseudonym> = search.scope.iter().map(|line| line.subject).collect();
    let mut earlier: Vec<RequestView> = Vec::new();
    for summary in requests_of_case(cluster, &search, identifiers.clone()).await? {
        earlier.push(read_request(cluster, jurisdiction, summary.id).await?);
    }

    let entries: Vec<CaseEntry<'_>> = earlier
        .iter()
        .map(|view| describe_entry(view, None, search.generation, Some(changed_at)))
        .collect();
    let identifiers = identifiers.into_iter().collect();
    Ok(first_search_minute(&order.scope, &identifiers, &entries))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_silent_jurisdiction_stops_the_choice_unless_another_has_a_first_minute() {
        let [early, late] = [Some(Minute(1)), Some(Minute(2))];
        for (replies, expected) in [
            (vec![Ok(None), Ok(None)], Ok(vec![None, None])),
            (vec![Ok(None), Err("silent")], Err("silent")),
            (vec![Ok(early), Err("silent")], Ok(vec![early, early])),
            (
                vec![Ok(late), Ok(None), Ok(early)],
                Ok(vec![late, early, early]),
            ),
        ] {
            assert_eq!(choose_minutes(replies), expected);
        }
    }
}
