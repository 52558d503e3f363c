//! Handles a backend's statements that accounts no longer have their phone numbers. The edge
//! replaces each account id with its pseudonym, and sends the statement to the group that has the
//! account's records. Once that group has stored it, copies go to a UUID's other letter case, and
//! to the other pseudonym keys. An ending that is over the daily budget is stored as unconfirmed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::Context;
use bailiwick_api::edge::{
    BATCH_RECORDS, CheckedRecord, EndingInput, FieldError, FieldErrorCode, RecordResult,
    RecordStatus,
};
use bailiwick_api::numbers::ReportEndings;
use bailiwick_client::normalise::{NormalisedEnding, Rules, normalise_ending};
use bailiwick_client::{SendError, calls};
use bailiwick_daemon::clock;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::ending::{Ending, EndingKind, EndingReceipt, WaitingEnding};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::numbers::{EndingOutcome, NumberTag};
use bailiwick_threshold::pseudonym;
use bailiwick_types::{Jurisdiction, Name, RejectionCode, ShardId, SubjectPseudonym, Timestamp};
use zeroize::Zeroizing;

use super::Edge;
use super::earlier_custody::accept_if_kept;
use super::key_choice::Event;
use super::metrics::AccountChange;
use super::propagation::PlaceUpdate;
use super::silence::Patience;
use super::time_checks::{Dated, defer_future, status_after};
use super::timed_event::TimedEvent;

/// An ending with its jurisdiction and the backend that it comes from.
pub(super) type AddressedEnding = (Jurisdiction, Option<Name>, Ending);

/// A backend's ending, with the copies that are sent once it is stored.
pub(super) type CopiedEnding = (AddressedEnding, Vec<AddressedEnding>);

/// The endings for one shard, with their indices in the call.
type Group = (Vec<usize>, Vec<Ending>);

/// The reply to an ending that is over the daily budget, and has been stored as unconfirmed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OverBudget {
    /// Tell the backend that it is not in force yet.
    Refuse,
    /// Report it as stored, because the caller would otherwise repeat its other events too.
    Accept,
}

impl Edge {
    /// Records that accounts no longer have their phone numbers, and returns one result for each
    /// input, in order.
    pub(super) async fn end_numbers(
        self: &Arc<Self>,
        backend: Option<&Name>,
        inputs: Vec<Result<EndingInput, FieldError>>,
        over_budget: OverBudget,
    ) -> Vec<RecordResult> {
        let now = clock::now();
        let validate =
            |input: EndingInput| defer_future(now, |now| self.validate_ending(&input, now));
        let mut endings: Vec<_> = inputs.into_iter().map(|input| validate(input?)).collect();
        let has_only_digits =
            |ending: &&NormalisedEnding| ending.digits.is_some() && ending.record.is_none();
        let unusable = endings.iter().flatten().filter(has_only_digits).count();
        self.metrics.unusable_endings(backend, unusable);

        let dated = |ending: &NormalisedEnding| Dated {
            custody: ending.custody,
            field: "ended_at",
            at: ending.at,
            due_at: None,
        };
        self.check_times(&mut endings, now, dated).await;

        let patience = Patience::new(self, BTreeSet::new());
        self.store_wherever_kept(backend, endings, &[], over_budget, patience)
            .await
    }

    pub(super) fn validate_ending(
        &self,
        input: &EndingInput,
        now: Timestamp,
    ) -> Result<NormalisedEnding, FieldError> {
        let validate = |rules: &Rules| normalise_ending(input.clone(), rules, now);
        self.under_rules(validate).or_else(|error| {
            let all_earlier = &self.config.earlier_custody;
            let (mut ending, until) = accept_if_kept(error, all_earlier, &self.rules, |rules| {
                validate(rules).ok()
            })?;
            ending.kept_until = until;
            Ok(ending)
        })
    }

    /// Ends the numbers of accounts that have moved, in their former jurisdictions. Each ending
    /// comes with the index of its new number's result, which becomes `Unknown` if the ending is
    /// not stored.
    pub(super) async fn end_former_numbers(
        self: &Arc<Self>,
        backend: &Name,
        mut endings: Vec<(usize, NormalisedEnding)>,
        results: &mut [RecordResult],
        patience: Patience<'_>,
    ) {
        endings.retain(|(index, _)| is_confirmation(&results[*index]));
        if endings.is_empty() {
            return;
        }

        let (indices, endings): (Vec<usize>, Vec<_>) = endings
            .into_iter()
            .map(|(index, ending)| (index, Ok(ending)))
            .unzip();
        let successors: Vec<_> = indices.iter().map(|at| results[*at].custody).collect();
        let over_budget = OverBudget::Accept;
        let ended = self
            .store_wherever_kept(Some(backend), endings, &successors, over_budget, patience)
            .await;

        for (index, ended) in indices.into_iter().zip(ended) {
            if let Some(error) = former_failure(ended) {
                (results[index].status, results[index].error) =
                    (RecordStatus::Unknown, Some(error));
            }
        }
    }

    /// Stores endings as a further step of the call that has this `patience`.
    pub(super) async fn store_endings(
        self: &Arc<Self>,
        backend: Option<&Name>,
        endings: Vec<Result<NormalisedEnding, FieldError>>,
        over_budget: OverBudget,
        mut patience: Patience<'_>,
    ) -> Vec<RecordResult> {
        let mut groups = BTreeMap::<ShardId, Group>::new();
        let mut copied = BTreeMap::<usize, CopiedEnding>::new();
        let mut results = Vec::with_capacity(endings.len());
        let mut changes = self.metrics.pending_changes();
        let events: Vec<_> = endings.iter().flatten().map(Event::of_ending).collect();
        patience.extend(events.iter().map(|event| event.custody).collect());

        let mut keys = self.choose_keys(&events, &patience).await.into_iter();
        for (place, ending) in endings.into_iter().enumerate() {
            let mut result = RecordResult {
                id: None,
                status: RecordStatus::Unknown,
                custody: None,
                basis: None,
                territory: None,
                error: None,
            };

            match ending {
                Err(error) => (result.status, result.error) = (status_after(&error), Some(error)),
                Ok(ending) => {
                    (result.custody, result.basis) = (Some(ending.custody), Some(ending.basis));
                    let key = keys.next().map_or(Ok(1), |key| key.map(|key| key.stored));
                    result.error = key.as_ref().err().cloned();

                    // Until the edge knows the number of partitions, it cannot tell which one has
                    // the subject. The result then stays `Unknown`.
                    if let Ok(key) = key
                        && let Some((own, copies)) = self.address_ending(backend, &ending, key)
                        && let Ok(shard) = self.known_shard(own.0, &own.2.subject)
                    {
                        let (places, endings) = groups.entry(shard).or_default();
                        places.push(place);
                        endings.push(own.2);
                        changes.add(place, AccountChange::Ending);
                        copied.insert(place, (own, copies));
                    }
                }
            }

            results.push(result);
        }

        let calls: Vec<_> = groups
            .iter()
            .map(|(shard, (_, endings))| {
                patience.wait(
                    shard.jurisdiction,
                    self.end_in_group(*shard, backend, endings),
                )
            })
            .collect();
        let answers = futures::future::join_all(calls).await;

        let mut updates = Vec::new();
        for ((shard, (places, _)), answer) in groups.iter().zip(answers) {
            // The result stays `Unknown`, because the group may still store the endings.
            let Some(answer) = answer else { continue };
            let mut late_places = Vec::new();
            let mut late = Vec::new();

            let mut late_copies = Vec::new();
            for (at, place) in places.iter().enumerate() {
                let outcome = answer.as_ref().map(|outcomes| outcomes.get(at).copied());
                (results[*place].status, results[*place].error) = match outcome {
                    Ok(outcome) => status(outcome),
                    Err(failure) => (RecordStatus::Unknown, Some(ending_failure(failure))),
                };
                if results[*place].status == RecordStatus::Duplicate {
                    changes.remove(*place);
                }

                match (outcome.ok().flatten(), copied.remove(place)) {
                    // A repeated ending counts too, because its first call may have ended early.
                    (Some(EndingOutcome::Ended | EndingOutcome::Repeated), Some((_, copies))) => {
                        updates.extend(
                            copies
                                .into_iter()
                                .map(PlaceUpdate::Ending)
                                .map(TimedEvent::now),
                        );
                    }
                    (Some(EndingOutcome::OverBudget), Some((own, copies))) => {
                        late_places.push(*place);
                        late.push(own);
                        late_copies.extend(copies);
                    }
                    _ => {}
                }
            }

            if let Err(error) = self.keep_all(&late).await {
                tracing::warn!(%shard, %error, "cannot store endings that are over the budget");
                continue;
            }

            updates.extend(
                late_copies
                    .into_iter()
                    .map(PlaceUpdate::Kept)
                    .map(TimedEvent::now),
            );
            if over_budget == OverBudget::Accept {
                for place in late_places {
                    (results[place].status, results[place].error) = (RecordStatus::Stored, None);
                }
            }
        }

        self.propagate(updates).await;
        results
    }

    /// Converts an ending for its account under the key `own_key`, and copies it for the other keys
    /// and a UUID's other letter cases.
    fn address_ending(
        &self,
        backend: Option<&Name>,
        ending: &NormalisedEnding,
        own_key: u16,
    ) -> Option<CopiedEnding> {
        let key = &self.custodies.get(&ending.custody)?.pseudonym_key;
        let kind = kind_of(ending);
        let convert = |account: &str, number: u16| {
            let subject = key.pseudonym_under(number, pseudonym(key, account));
            let at = self.record_key.event_time(&subject, ending.at);
            Ending::new(subject, at, kind)
        };

        let address = |converted| (ending.custody, backend.cloned(), converted);
        let own = convert(&ending.account, own_key);
        let other_cases = Zeroizing::new(other_cases(&ending.account));
        let copies = std::iter::once(&*ending.account)
            .chain(other_cases.iter())
            .flat_map(|account| (1..=key.count()).map(move |number| (account, number)))
            .map(|(account, number)| convert(account, number))
            .filter(|copy| copy.subject != own.subject)
            .map(|copy| address(copy.for_other_case()))
            .collect();
        Some((address(own), copies))
    }

    /// Returns a subject's shard, once the edge has learnt the jurisdiction's partitions.
    pub(super) fn known_shard(
        &self,
        jurisdiction: Jurisdiction,
        subject: &SubjectPseudonym,
    ) -> anyhow::Result<ShardId> {
        self.custodies
            .get(&jurisdiction)
            .filter(|served| served.sealing.of(0).is_some())
            .map(|served| served.sealing.shard_of(subject))
            .with_context(|| format!("the edge does not know the groups of {jurisdiction}"))
    }

    /// Validates, for a dry run, a report that an account no longer has its phone number.
    pub(super) fn check_ending(&self, input: Result<EndingInput, FieldError>) -> CheckedRecord {
        let ending = input.and_then(|input| self.validate_ending(&input, clock::now()));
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
        backend: Option<&Name>,
        endings: &[Ending],
    ) -> Result<Vec<EndingOutcome>, SendError> {
        let receipts = self.report(shard, backend, endings).await?;
        Ok(receipts.iter().map(|receipt| receipt.outcome).collect())
    }

    /// Sends endings to their groups, and returns one receipt for each, in order.
    pub(super) async fn report_all(
        &self,
        endings: &[AddressedEnding],
    ) -> anyhow::Result<Vec<EndingReceipt>> {
        let mut by_place = BTreeMap::new();
        for ((shard, backend), (places, endings)) in self.by_group(endings)? {
            let receipts = self.report(shard, backend.as_ref(), &endings).await?;
            anyhow::ensure!(
                receipts.len() == places.len(),
                "expected one receipt for each ending"
            );
            by_place.extend(places.into_iter().zip(receipts));
        }
        Ok(by_place.into_values().collect())
    }

    /// Has the vaults store endings that were over the budget, the times of numbers that are too
    /// old, and notes of earlier records. Returns the unconfirmed endings that concern those
    /// records, by the index of each note.
    pub(super) async fn keep_all(
        &self,
        endings: &[AddressedEnding],
    ) -> anyhow::Result<BTreeMap<usize, WaitingEnding>> {
        let mut waiting = BTreeMap::new();
        for ((shard, backend), (places, endings)) in self.by_group(endings)? {
            for (places, page) in places
                .chunks(BATCH_RECORDS)
                .zip(endings.chunks(BATCH_RECORDS))
            {
                let action = Action::KeepEndings(backend.clone(), page.to_vec());
                let message = ReportEndings::new(shard, backend.clone(), page.to_vec());
                let reply = self
                    .cluster
                    .send_signed(shard, calls::KEEP_ENDINGS, message, action)
                    .await?;
                let found = places.iter().zip(reply);
                waiting.extend(found.filter_map(|(place, ending)| Some((*place, ending?))));
            }
        }

        Ok(waiting)
    }

    /// Sorts endings by their shard and their backend.
    fn by_group(
        &self,
        endings: &[AddressedEnding],
    ) -> anyhow::Result<BTreeMap<(ShardId, Option<Name>), Group>> {
        let mut groups = BTreeMap::<_, Group>::new();
        for (place, (jurisdiction, backend, ending)) in endings.iter().enumerate() {
            let shard = self.known_shard(*jurisdiction, &ending.subject)?;
            let (places, endings) = groups.entry((shard, backend.clone())).or_default();
            places.push(place);
            endings.push(*ending);
        }
        Ok(groups)
    }

    async fn report(
        &self,
        shard: ShardId,
        backend: Option<&Name>,
        endings: &[Ending],
    ) -> Result<Vec<EndingReceipt>, SendError> {
        let mut receipts = Vec::with_capacity(endings.len());
        for page in endings.chunks(BATCH_RECORDS) {
            let action = Action::ReportEndings(backend.cloned(), page.to_vec());
            let message = ReportEndings::new(shard, backend.cloned(), page.to_vec());
            receipts.extend(
                self.cluster
                    .send_signed(shard, calls::REPORT_ENDINGS, message, action)
                    .await?,
            );
        }
        Ok(receipts)
    }
}

/// Returns what the vaults learn of the number that an ending names.
///
/// # Security
/// A tag of the digits would test a guess. An ending with only digits therefore gets the tag that
/// cannot be compared, which puts the account's number in doubt.
pub(super) fn kind_of(ending: &NormalisedEnding) -> EndingKind {
    let tag = ending.digits.is_some().then_some(NumberTag::NONE);
    match (ending.record, ending.kept_until) {
        (Some(id), _) => EndingKind::Record(id),
        (None, Some(until)) => EndingKind::KeptUntil(until, tag),
        (None, None) => tag.map_or(EndingKind::AnyNumber, EndingKind::Number),
    }
}

pub(super) fn has_code(result: &RecordResult, code: &str) -> bool {
    let error = result.error.as_ref();
    error.is_some_and(|error| error.code.as_str() == code)
}

/// Returns whether a number with this result ends the account's earlier one. It does so even if it
/// is too old to store, or its account is erased.
fn is_confirmation(result: &RecordResult) -> bool {
    matches!(
        result.status,
        RecordStatus::Stored | RecordStatus::Duplicate
    ) || has_code(result, FieldErrorCode::ERASED)
        || has_code(result, FieldErrorCode::PAST_RETENTION)
}

/// Returns the reason that a new number must be sent again, if its former custody has not stored
/// the ending.
fn former_failure(ended: RecordResult) -> Option<FieldError> {
    if matches!(ended.status, RecordStatus::Stored | RecordStatus::Duplicate)
        || has_code(&ended, FieldErrorCode::NO_NUMBER)
    {
        return None;
    }

    let cause = ended.error.unwrap_or_else(|| {
        FieldError::new(
            "record",
            FieldErrorCode::NoSession,
            "its vaults did not answer",
        )
    });
    let message = format!(
        "the previous number may not have been ended, so send this record again: {}",
        cause.message
    );
    Some(FieldError::new("former_custody", cause.code, &message))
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
    let code = match failure.rejection_code() {
        Some(RejectionCode::Frozen) => FieldErrorCode::Frozen,
        _ => FieldErrorCode::ShardRefused,
    };
    FieldError::new("record", code, &failure.to_string())
}
