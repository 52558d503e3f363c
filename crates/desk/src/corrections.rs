//! Finds the sent answers that a retraction of records has put in doubt, and keeps track of the letters
//! that tell their authorities so.

use std::time::Duration;

use bailiwick_api::desk::{CorrectionTask, Nothing, OfRequest, Pending, RetractionCase};
use bailiwick_casework::losses::has_result;
use bailiwick_casework::retractions::{AnswerFacts, Retractions};
use bailiwick_client::intake::find_request;
use bailiwick_client::related::was_answered;
use bailiwick_daemon::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Jurisdiction, Timestamp};
use futures::future::join_all;

use super::Desk;
use super::case::RequestKey;

/// How long after a retraction an authority must have been told.
const TELL_WITHIN: Duration = Duration::from_secs(5 * 24 * 3600);
/// The most answers of a jurisdiction that one list examines. Later lists continue with the others.
const ANSWERS_AT_ONCE: usize = 100;

impl Desk {
    /// Adds a jurisdiction's retractions, and the tasks that they have caused.
    pub(super) async fn add_retractions(
        &self,
        jurisdiction: Jurisdiction,
        pending: &mut Pending,
    ) -> Result<(), Problem> {
        let retractions = Retractions::read(&self.cluster, jurisdiction).await?;
        let cases = retractions
            .0
            .iter()
            .map(|state| RetractionCase::new(state, clock::now()));
        pending.retractions.extend(cases);
        let Some(changed_at) = retractions.changed_at() else {
            return Ok(());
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
                    let at = retractions.outdated_at(&view, answer)?;
                    (corrected_at < Some(at))
                        .then(|| CorrectionTask::new(&view, at.plus(TELL_WITHIN)))
                });
            match task {
                Some(task) => pending.corrections.push(task),
                None => self.note_corrected(request, changed_at).await?,
            }
        }
        Ok(())
    }

    async fn note_corrected(&self, request: RequestKey, at: Timestamp) -> Result<(), Problem> {
        self.in_inbox(move |inbox| inbox.update_part(request, |part| part.corrected_at = Some(at)))
            .await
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
    let changed_at = Retractions::read(&desk.cluster, asked.jurisdiction)
        .await?
        .changed_at();
    let at = changed_at
        .filter(|_| desk.inbox.sent(request).is_some())
        .ok_or_else(|| Problem::missing("request", "no correction of its answer is due"))?;
    desk.note_corrected(request, at).await?;
    Ok(Nothing {})
}
