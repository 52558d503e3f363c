//! Finds the sent answers that a retraction of records has put in doubt, and keeps track of the
//! letters that tell their authorities so.

use std::time::Duration;

use bailiwick_api::desk::{CorrectionTask, Nothing, OfRequest, Pending, RetractionCase};
use bailiwick_case::{PartChange, RequestKey};
use bailiwick_casework::losses::has_result;
use bailiwick_casework::retractions::{AnswerFacts, Retractions};
use bailiwick_casework::same_case::refusing_places;
use bailiwick_client::intake::find_request;
use bailiwick_client::related::was_answered;
use bailiwick_daemon::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Jurisdiction, Timestamp};
use futures::future::join_all;

use super::Desk;

/// How long after a retraction an authority must have been told.
const TELL_WITHIN: Duration = Duration::from_secs(5 * 24 * 3600);
/// The most answers of a jurisdiction that one list examines. Later lists continue with the others.
const ANSWERS_AT_ONCE: usize = 100;

impl Desk {
    /// Adds the retractions of a clerk's jurisdictions, and the tasks that any retraction has
    /// caused there.
    pub(super) async fn add_retractions(&self, places: &[Jurisdiction], pending: &mut Pending) {
        let mut retractions = Retractions::default();
        for place in places {
            if !pending.missing.contains(place)
                && !retractions.add_others(&self.cluster, &[*place]).await
            {
                pending.missing.push(*place);
            }
        }

        let cases = retractions
            .0
            .iter()
            .map(|state| RetractionCase::new(state, clock::now()));
        pending.retractions.extend(cases);

        let mut others = Vec::from_iter(self.pseudonym_keys().into_keys());
        others.retain(|place| !places.contains(place));
        let is_complete =
            retractions.add_others(&self.cluster, &others).await && pending.missing.is_empty();
        for place in places {
            if pending.missing.contains(place) {
                continue;
            }
            match self.corrections(*place, &retractions, is_complete).await {
                Ok(tasks) => pending.corrections.extend(tasks),
                Err(_) => pending.missing.push(*place),
            }
        }
    }

    /// Returns a jurisdiction's tasks. An answer is noted as unaffected only if `retractions` are
    /// complete.
    async fn corrections(
        &self,
        jurisdiction: Jurisdiction,
        retractions: &Retractions,
        is_complete: bool,
    ) -> Result<Vec<CorrectionTask>, Problem> {
        let mut tasks = Vec::new();

        // A vault's time is not signed, and one in the future would hide every later retraction.
        let Some(changed_at) = retractions.changed_at().map(|at| at.min(clock::now())) else {
            return Ok(tasks);
        };

        let stored = retractions
            .0
            .iter()
            .map(|state| state.retraction.filter.stored_from);
        let earliest = stored.min();
        let mut answers = self.inbox.collect_parts(|request, part| {
            let is_unchecked = request.0 == jurisdiction
                && part.sent_at() >= earliest
                && part.corrected_at < Some(changed_at);
            is_unchecked.then_some((request, part.sent_at(), part.corrected_at))
        });
        answers.truncate(ANSWERS_AT_ONCE);

        let reads: Vec<_> = answers
            .iter()
            .map(|(request, ..)| find_request(&self.cluster, request.0, request.1))
            .collect();
        let views = join_all(reads).await;
        for ((request, sent_at, corrected_at), view) in answers.into_iter().zip(views) {
            let case = self.inbox.of_request(request.0, request.1);
            let answer = AnswerFacts {
                sent_at,
                // Once its case has been deleted, the desk cannot tell.
                follows_search: case.is_none_or(|(_, case, _)| !case.searches.is_empty()),
            };
            let task = view?
                .filter(|view| has_result(view) || was_answered(view))
                .and_then(|view| {
                    let policies = self.policies.values().map(|file| &file.policy);
                    let refusing = refusing_places(policies, &view);
                    let mut relevant = retractions.clone();
                    relevant.0.retain(|state| {
                        let place = state.retraction.jurisdiction;
                        place == jurisdiction || !refusing.contains(&place)
                    });

                    let at = relevant.outdated_at(&view, answer)?;
                    (corrected_at < Some(at))
                        .then(|| CorrectionTask::new(&view, at.plus(TELL_WITHIN)))
                });

            match task {
                Some(task) => tasks.push(task),
                None if is_complete => self.note_corrected(request, changed_at).await?,
                None => {}
            }
        }

        Ok(tasks)
    }

    async fn note_corrected(&self, request: RequestKey, at: Timestamp) -> Result<(), Problem> {
        self.change_part(request, PartChange::Corrected(at)).await
    }
}

/// Records that the authority has been told about all retractions so far.
pub(super) async fn mark_sent(
    desk: Call<Desk>,
    asked: OfRequest,
    _: Nothing,
) -> Result<Nothing, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let request = (asked.jurisdiction, asked.request);
    if desk.inbox.sent(request).is_none() {
        return Err(Problem::missing("request", "no answer to it has been sent"));
    }
    desk.note_corrected(request, clock::now()).await?;
    Ok(Nothing {})
}
