//! The desk's HTTP handlers with which clerks take a case and hand it over.
//!
//! An assignment tells the team who is in charge. It gives and removes no right, because some steps
//! need a second person, and an absent clerk must not block an emergency.

use std::collections::BTreeSet;

use bailiwick_api::cases::AssignedRequest;
use bailiwick_api::desk::{Assignment, Handover, OfArrival, RequestDetail};
use bailiwick_case::Change;
use bailiwick_daemon::access::Post;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Name, RequestId};

use super::Desk;
use super::access::{PERSON, out_of_reach};
use super::arrivals::no_such_arrival;

impl Desk {
    /// Returns those of `requests` whose case a clerk has taken.
    pub(super) fn assigned_requests(&self, requests: &[RequestDetail]) -> Vec<AssignedRequest> {
        let wanted: BTreeSet<RequestId> = requests.iter().map(|detail| detail.id).collect();
        self.inbox
            .select(|case| {
                case.assignee.is_some()
                    && case
                        .entries
                        .iter()
                        .any(|entry| wanted.contains(&entry.request))
            })
            .iter()
            .flat_map(|(_, case)| {
                case.entries.iter().filter_map(|entry| {
                    let assignee = case.assignee.clone()?;
                    Some(AssignedRequest::new(entry.request, assignee))
                })
            })
            .filter(|assigned| wanted.contains(&assigned.request))
            .collect()
    }

    fn assignment(&self, id: Digest) -> Result<Assignment, Problem> {
        let case = self.inbox.get(id).ok_or_else(no_such_arrival)?;
        let people = self.people.now()?;
        let can_take = |clerk: &&Name| {
            self.config.callers.contains(*clerk)
                && case
                    .entries
                    .iter()
                    .all(|entry| people.has(clerk, Post::Clerk, Some(entry.jurisdiction)))
        };

        let mut assignment = Assignment::default();
        assignment.clerks = people
            .clerks()
            .into_iter()
            .filter(can_take)
            .cloned()
            .collect();
        assignment.assignee = case.assignee;

        Ok(assignment)
    }
}

pub(super) async fn read(desk: Call<Desk>, asked: OfArrival) -> Result<Assignment, Problem> {
    desk.assignment(asked.arrival)
}

pub(super) async fn hand_over(
    desk: Call<Desk>,
    asked: OfArrival,
    handover: Handover,
) -> Result<Assignment, Problem> {
    let clerks = desk.assignment(asked.arrival)?.clerks;
    if desk.caller.role == PERSON && !clerks.contains(&desk.caller.id) {
        return Err(out_of_reach());
    }
    if handover.to.as_ref().is_some_and(|to| !clerks.contains(to)) {
        let reason = "this person is not a clerk in every jurisdiction of the case";
        return Err(Problem::input("to", "unknown", reason));
    }
    desk.change(asked.arrival, Change::HandedOver(handover))
        .await?;
    desk.assignment(asked.arrival)
}
