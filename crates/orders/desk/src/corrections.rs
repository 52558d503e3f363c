//! Finds the sent answers that a retraction of records has put in doubt, and keeps track of the
//! letters that tell their authorities so.

use std::time::Duration;

use bailiwick_api::desk::{
    CorrectionTask, Nothing, OfRequest, OfRetraction, Pending, RetractionCase,
};
use bailiwick_case::{PartChange, RequestKey};
use bailiwick_casework::losses::{self, has_result};
use bailiwick_casework::retractions::answers::{complete_from, is_same_answer};
use bailiwick_casework::retractions::review::{Reader, Review};
use bailiwick_casework::retractions::{AnswerFacts, Retractions};
use bailiwick_casework::same_case::refusing_places;
use bailiwick_client::intake::find_request;
use bailiwick_client::related::was_answered;
use bailiwick_daemon::access::Post;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::retraction::RetractionState;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Digest, Jurisdiction, ShardId, Timestamp};
use futures::future::join_all;

use super::Desk;

/// How long after a retraction an authority must have been told.
const TELL_WITHIN: Duration = Duration::from_hours(5 * 24);
/// The most answers of a jurisdiction that one list examines. Later lists continue with the others.
const ANSWERS_AT_ONCE: usize = 100;

/// A request whose answer has been sent and may be wrong.
struct Correction {
    view: RequestView,
    /// The request's case, unless that has been deleted or there never was one.
    case: Option<Digest>,
    due: Timestamp,
}

impl Correction {
    fn request(&self) -> RequestKey {
        (self.view.request.jurisdiction, self.view.id)
    }

    /// Returns whether one letter corrects both.
    fn shares_letter(&self, other: &Self) -> bool {
        match (self.case, other.case) {
            (Some(case), Some(other_case)) => case == other_case,
            _ => is_same_answer(&self.view, &other.view),
        }
    }
}

/// Returns one task for each letter, which is due when the first of its requests is.
fn tasks(mut corrections: Vec<Correction>) -> Vec<CorrectionTask> {
    corrections.sort_by_key(|correction| correction.due);

    let mut letters: Vec<Correction> = Vec::new();
    for correction in corrections {
        if !letters
            .iter()
            .any(|letter| letter.shares_letter(&correction))
        {
            letters.push(correction);
        }
    }

    letters
        .iter()
        .map(|letter| CorrectionTask::new(&letter.view, letter.due))
        .collect()
}

impl Desk {
    /// Adds the retractions of a clerk's jurisdictions, and the tasks that any retraction has
    /// caused there.
    pub(super) async fn add_retractions(
        &self,
        jurisdictions: &[Jurisdiction],
        pending: &mut Pending,
    ) {
        let retractions = self
            .read_retractions(jurisdictions, &mut pending.missing)
            .await;
        for jurisdiction in jurisdictions {
            match self
                .describe_retractions(*jurisdiction, &retractions.0)
                .await
            {
                Ok(cases) => pending.retractions.extend(cases),
                Err(_) => pending.missing.push(*jurisdiction),
            }
        }

        let corrections = self
            .all_corrections(jurisdictions, retractions, &mut pending.missing)
            .await;
        pending.corrections = tasks(corrections);
    }

    /// Reads the retractions of these jurisdictions, and adds those that do not answer to
    /// `missing`.
    async fn read_retractions(
        &self,
        jurisdictions: &[Jurisdiction],
        missing: &mut Vec<Jurisdiction>,
    ) -> Retractions {
        let mut retractions = Retractions::default();
        for jurisdiction in jurisdictions {
            if !missing.contains(jurisdiction)
                && !retractions
                    .add_others(&self.cluster, &[*jurisdiction])
                    .await
            {
                missing.push(*jurisdiction);
            }
        }
        retractions
    }

    /// Describes those of `states` that belong to a jurisdiction, each with the time from which its
    /// tasks are complete.
    async fn describe_retractions(
        &self,
        jurisdiction: Jurisdiction,
        states: &[RetractionState],
    ) -> Result<Vec<RetractionCase>, Problem> {
        let is_own = |state: &&RetractionState| state.retraction.jurisdiction == jurisdiction;
        let own: Vec<&RetractionState> = states.iter().filter(is_own).collect();
        if own.is_empty() {
            return Ok(Vec::new());
        }

        let losses = losses::read(&self.cluster, ShardId::home(jurisdiction)).await?;
        let now = clock::now();
        let describe = |state| {
            let mut case = RetractionCase::new(state, now);
            case.corrections_complete_from = complete_from(state, &losses, now).map(Into::into);
            case
        };
        Ok(own.into_iter().map(describe).collect())
    }

    /// Returns the corrections in these jurisdictions, whose own `retractions` have been read.
    async fn all_corrections(
        &self,
        jurisdictions: &[Jurisdiction],
        mut retractions: Retractions,
        missing: &mut Vec<Jurisdiction>,
    ) -> Vec<Correction> {
        let mut others = Vec::from_iter(self.pseudonym_keys().into_keys());
        others.retain(|jurisdiction| !jurisdictions.contains(jurisdiction));
        let is_complete =
            retractions.add_others(&self.cluster, &others).await && missing.is_empty();

        let mut corrections = Vec::new();
        for jurisdiction in jurisdictions {
            if missing.contains(jurisdiction) {
                continue;
            }
            match self
                .corrections(*jurisdiction, &retractions, is_complete)
                .await
            {
                Ok(found) => corrections.extend(found),
                Err(_) => missing.push(*jurisdiction),
            }
        }
        corrections
    }

    /// Returns a jurisdiction's corrections. An answer is noted as unaffected only if `retractions`
    /// are complete.
    async fn corrections(
        &self,
        jurisdiction: Jurisdiction,
        retractions: &Retractions,
        is_complete: bool,
    ) -> Result<Vec<Correction>, Problem> {
        let mut corrections = Vec::new();

        // A vault's time is not signed, and one in the future would hide every later retraction.
        let Some(changed_at) = retractions.changed_at().map(|at| at.min(clock::now())) else {
            return Ok(corrections);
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
            let case_id = case.as_ref().map(|(id, ..)| *id);
            let answer = AnswerFacts {
                sent_at,
                // Once its case has been deleted, the desk cannot tell.
                follows_search: case.is_none_or(|(_, case, _)| !case.searches.is_empty()),
            };
            let correction = view?
                .filter(|view| has_result(view) || was_answered(view))
                .and_then(|view| {
                    let policies = self.policies.values().map(|file| &file.policy);
                    let refusing = refusing_places(policies, &view);
                    let mut relevant = retractions.clone();
                    relevant.0.retain(|state| {
                        let retracted_in = state.retraction.jurisdiction;
                        retracted_in == jurisdiction || !refusing.contains(&retracted_in)
                    });

                    let at = relevant.outdated_at(&view, answer)?;
                    (corrected_at < Some(at)).then(|| Correction {
                        view,
                        case: case_id,
                        due: at.plus(TELL_WITHIN),
                    })
                });

            match correction {
                Some(correction) => corrections.push(correction),
                None if is_complete => self.note_corrected(request, changed_at).await?,
                None => {}
            }
        }

        Ok(corrections)
    }

    async fn note_corrected(&self, request: RequestKey, at: Timestamp) -> Result<(), Problem> {
        self.change_part(request, PartChange::Corrected(at)).await
    }
}

/// Reads one retraction, with its size.
pub(super) async fn read_retraction(
    desk: Call<Desk>,
    asked: OfRetraction,
) -> Result<RetractionCase, Problem> {
    desk.home_shard(asked.jurisdiction).await?;
    let unknown = || Problem::missing("retraction", "no retraction has this id");
    let retractions = Retractions::read(&desk.cluster, asked.jurisdiction).await?;
    let state = retractions.find(asked.retraction).ok_or_else(unknown)?;

    let mut cases = desk
        .describe_retractions(asked.jurisdiction, std::slice::from_ref(state))
        .await?;
    let mut case = cases.pop().ok_or_else(unknown)?;
    let review = Review::read(&desk.cluster, state, Reader::Other).await;
    review.add_to(&mut case);
    Ok(case)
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

    // The letter also corrects the order's other requests, which have no task of their own.
    let jurisdictions = desk.jurisdictions_for(&desk.caller, Post::Clerk)?;
    let mut missing = Vec::new();
    let retractions = desk.read_retractions(&jurisdictions, &mut missing).await;
    let corrections = desk
        .all_corrections(&jurisdictions, retractions, &mut missing)
        .await;
    if let Some(sent) = corrections.iter().find(|own| own.request() == request) {
        for other in &corrections {
            if other.request() != request && other.shares_letter(sent) {
                desk.note_corrected(other.request(), clock::now()).await?;
            }
        }
    }

    desk.note_corrected(request, clock::now()).await?;
    Ok(Nothing {})
}

#[cfg(test)]
mod tests {
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{RequestId, SubjectPseudonym};

    use super::*;

    #[test]
    fn a_case_has_one_task_which_is_due_with_its_first_request() {
        let correction = |number: u8, case: u8, due: u64| {
            let mut view = view_about(&[SubjectPseudonym([1; 16])]);
            view.id = RequestId([number; 32]);
            Correction {
                view,
                case: Some(Digest([case; 32])),
                due: Timestamp(due),
            }
        };

        // Both cases have the same authority and file number.
        let corrections = vec![
            correction(1, 1, 30),
            correction(2, 1, 10),
            correction(3, 2, 20),
        ];
        let requests: Vec<u8> = tasks(corrections)
            .iter()
            .map(|task| task.request.0[0])
            .collect();
        assert_eq!(requests, [2, 3]);
    }
}
