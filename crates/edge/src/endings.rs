//! Handles a backend's statements that accounts no longer have their phone numbers. The edge
//! replaces each account id with its pseudonym, and sends the statement to the group that has the
//! account's records.

use std::collections::BTreeMap;

use bailiwick_api::edge::{
    CheckedRecord, EndingInput, FieldError, FieldErrorCode, RecordResult, RecordStatus,
};
use bailiwick_api::numbers::{EndNumbers, EndingOutcome};
use bailiwick_client::normalise::normalise_ending;
use bailiwick_client::{SendError, calls};
use bailiwick_envelope::authorisation::Action;
use bailiwick_service::clock;
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Minute, RejectionCode, ShardId, SubjectPseudonym};

use super::Edge;
use super::metrics::AccountChange;

/// The reports that accounts no longer have their phone numbers, for one shard, each with its index
/// in the HTTP call.
type Group = Vec<(usize, (SubjectPseudonym, Minute))>;

impl Edge {
    /// Records that accounts no longer have their phone numbers, and returns one result for each
    /// input, in order.
    pub(super) async fn end_numbers(
        &self,
        inputs: Vec<Result<EndingInput, FieldError>>,
    ) -> Vec<RecordResult> {
        let now = clock::now();
        let mut groups = BTreeMap::<ShardId, Group>::new();
        let mut results = Vec::with_capacity(inputs.len());
        for (place, input) in inputs.into_iter().enumerate() {
            let mut result = RecordResult {
                id: None,
                status: RecordStatus::Unknown,
                custody: None,
                basis: None,
                territory: None,
                error: None,
            };
            match input.and_then(|input| normalise_ending(input, &self.rules, now)) {
                Err(error) => (result.status, result.error) = (RecordStatus::Refused, Some(error)),
                Ok(ending) => {
                    self.metrics.account_change(AccountChange::Ending);
                    (result.custody, result.basis) = (Some(ending.custody), Some(ending.basis));
                    // Until the edge knows the number of partitions, it cannot tell which one has
                    // the subject. The result then stays `Unknown`.
                    let served = self.custodies.get(&ending.custody);
                    if let Some(served) = served.filter(|served| served.sealing.of(0).is_some()) {
                        let subject = pseudonym(&served.pseudonym_key, &ending.account);
                        let group = groups.entry(served.sealing.shard_of(&subject)).or_default();
                        group.push((place, (subject, ending.minute)));
                    }
                }
            }
            results.push(result);
        }
        let calls: Vec<_> = groups
            .iter()
            .map(|(shard, group)| self.end_in_group(*shard, group))
            .collect();
        for (group, answer) in groups.values().zip(futures::future::join_all(calls).await) {
            for (at, (place, _)) in group.iter().enumerate() {
                let result = &mut results[*place];
                (result.status, result.error) = match &answer {
                    Ok(outcomes) => status(outcomes.get(at).copied()),
                    Err(failure) => (RecordStatus::Unknown, Some(ending_failure(failure))),
                };
            }
        }
        results
    }

    /// Validates, for a dry run, a report that an account no longer has its phone number. The
    /// vaults are not asked, because their answer would tell a backend whether an account has a
    /// number without leaving a trace.
    pub(super) fn check_ending(&self, input: Result<EndingInput, FieldError>) -> CheckedRecord {
        let ending = input.and_then(|input| normalise_ending(input, &self.rules, clock::now()));
        CheckedRecord {
            record: None,
            custody: ending.as_ref().ok().map(|ending| ending.custody),
            basis: ending.as_ref().ok().map(|ending| ending.basis),
            territory: None,
            error: ending.err(),
        }
    }

    async fn end_in_group(
        &self,
        shard: ShardId,
        group: &Group,
    ) -> Result<Vec<EndingOutcome>, SendError> {
        let endings: Vec<_> = group.iter().map(|(_, ending)| *ending).collect();
        let action = Action::EndNumbers(endings.clone());
        let message = EndNumbers { shard, endings };
        self.cluster
            .send_signed(shard, calls::END_NUMBERS, message, action)
            .await
    }
}

fn status(outcome: Option<EndingOutcome>) -> (RecordStatus, Option<FieldError>) {
    let refused = |field, code, message| {
        (
            RecordStatus::Refused,
            Some(FieldError::new(field, code, message)),
        )
    };
    match outcome {
        Some(EndingOutcome::Ended) => (RecordStatus::Stored, None),
        Some(EndingOutcome::Repeated) => (RecordStatus::Duplicate, None),
        Some(EndingOutcome::NoNumber) => refused(
            "ended_at",
            FieldErrorCode::NO_NUMBER,
            "the account had no phone number in this jurisdiction just before that minute, or it \
             confirmed one in that minute: to end that one, give the start of the next minute",
        ),
        Some(EndingOutcome::OverBudget) => refused(
            "record",
            FieldErrorCode::OVER_BUDGET,
            "today's budget for ending phone numbers is used up: send it again after midnight UTC",
        ),
        _ => (RecordStatus::Unknown, None),
    }
}

/// Builds the error for a failed call that tells the vaults that phone numbers are no longer in
/// use. The input is never at fault, so the backend should send it again.
fn ending_failure(failure: &SendError) -> FieldError {
    let (code, message) = match failure {
        SendError::TooOld(_) => (
            FieldErrorCode::ShardRefused,
            "phone numbers cannot be ended until all vaults are upgraded".to_owned(),
        ),
        _ if failure.rejection_code() == Some(&RejectionCode::Frozen) => {
            (FieldErrorCode::Frozen, failure.to_string())
        }
        _ => (FieldErrorCode::ShardRefused, failure.to_string()),
    };
    FieldError::new("record", code, &message)
}
