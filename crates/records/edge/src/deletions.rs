//! Handles `POST /v1/deletions`, by which a backend reports that a user has deleted their account.
//! The edge passes the report to every jurisdiction, because a user may have records in any of
//! them.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{StatusCode, header::RETRY_AFTER};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Extension, Json};
use bailiwick_api::account::{DeleteAccountAt, DeletionInput, DeletionReply, DeletionResult};
use bailiwick_api::edge::{ErrorBody, FieldError, FieldErrorCode};
use bailiwick_client::normalise::{NormalisedDeletion, check_not_future, parse_deletion};
use bailiwick_client::{SendError, calls};
use bailiwick_daemon::clock;
use bailiwick_envelope::authorisation::Action;
use bailiwick_service::http::Route;
use bailiwick_threshold::pseudonym;
use bailiwick_types::{
    Identity, Jurisdiction, Name, RejectionCode, ShardId, SubjectPseudonym, Timestamp,
};
use futures::future::{join_all, try_join_all};

use super::Edge;
use super::metrics::AccountChange;
use super::time_checks::{check_agreement, check_future, defer_future};

/// The `Retry-After` value, in seconds, when a jurisdiction is down or frozen.
const RETRY_SECONDS: u64 = 10;
const DAY_SECONDS: u64 = 24 * 3600;
const TIME_FIELD: &str = "deleted_at";

pub(super) fn route() -> Route<Arc<Edge>> {
    Route::raw::<DeletionInput, DeletionReply>(
        "/v1/deletions",
        "deleteAccount",
        "Erase the records of a deleted account in every jurisdiction; each has an outcome.",
        &[200, 409, 429, 503],
        post(delete),
    )
    .with_advice(
        200,
        "Every jurisdiction has recorded the deletion. Do not send it again.",
    )
    .with_advice(
        409,
        "This edge does not serve one of the jurisdictions. Send the same call to an edge that does.",
    )
    .with_advice(
        429,
        "A jurisdiction's daily budget is used up. Send the same call again after `Retry-After`.",
    )
    .with_advice(
        503,
        "The deletion has not reached a jurisdiction. Send the same call again after `Retry-After`.",
    )
}

async fn delete(
    State(edge): State<Arc<Edge>>,
    Extension(caller): Extension<Arc<Identity>>,
    body: Bytes,
) -> Response {
    let results = match defer_future(clock::now(), |now| parse_deletion(&body, now)) {
        Ok(deletion) => edge.delete_account(&caller.id, &deletion).await,
        Err(error) => Err(error),
    };
    match results {
        Ok(results) => respond(results, clock::now()),
        Err(error) => (StatusCode::BAD_REQUEST, Json(ErrorBody { error })).into_response(),
    }
}

/// Builds the response. Its status is 200 only if every jurisdiction has recorded the deletion, so
/// that a caller who reads only the status does not stop too early.
fn respond(results: Vec<DeletionResult>, now: Timestamp) -> Response {
    let has = |matches: fn(&FieldErrorCode) -> bool| {
        results
            .iter()
            .filter_map(|result| result.error.as_ref())
            .any(|error| matches(&error.code))
    };
    let (status, pause) = if has(|code| !is_over_budget(code) && *code != FieldErrorCode::Unserved)
    {
        (StatusCode::SERVICE_UNAVAILABLE, Some(RETRY_SECONDS))
    } else if has(is_over_budget) {
        let until_midnight = DAY_SECONDS - now.seconds() % DAY_SECONDS;
        (StatusCode::TOO_MANY_REQUESTS, Some(until_midnight))
    } else if has(|_| true) {
        (StatusCode::CONFLICT, None)
    } else {
        (StatusCode::OK, None)
    };

    let missed: Vec<&str> = results
        .iter()
        .filter(|result| result.error.is_some())
        .map(|result| result.jurisdiction.as_str())
        .collect();
    let error = (!missed.is_empty()).then(|| {
        let message = format!("the deletion has not reached {}", missed.join(", "));
        FieldError::new("account", FieldErrorCode::NOT_REACHED, &message)
    });
    let mut response = (status, Json(DeletionReply::new(results, error))).into_response();
    if let Some(seconds) = pause {
        response.headers_mut().insert(RETRY_AFTER, seconds.into());
    }

    response
}

fn is_over_budget(code: &FieldErrorCode) -> bool {
    code.as_str() == FieldErrorCode::OVER_BUDGET
}

impl Edge {
    /// Records a deletion in every jurisdiction. Fails if it is in the future by all clocks.
    pub(super) async fn delete_account(
        &self,
        backend: &Name,
        deletion: &NormalisedDeletion,
    ) -> Result<Vec<DeletionResult>, FieldError> {
        let check = |now| check_not_future(TIME_FIELD, deletion.at, now);
        if deletion.is_stated
            && let Err(refusal) = check(clock::now())
        {
            let times = self.served_vault_times().await;
            let confirming = times.into_values().filter(|time| check(*time).is_err());
            if confirming.count() == self.custodies.len() {
                return Err(refusal);
            }
        }
        Ok(self.delete_everywhere(backend, deletion).await)
    }

    /// Checks a deletion's time against a jurisdiction's clocks. An unstated time is the edge's
    /// own. If it were ahead, the vaults would refuse the records of the account's next owner.
    async fn check_deletion_time(
        &self,
        jurisdiction: Jurisdiction,
        deletion: &NormalisedDeletion,
    ) -> Result<(), FieldError> {
        let now = clock::now();
        if deletion.is_stated && check_not_future(TIME_FIELD, deletion.at, now).is_ok() {
            return Ok(());
        }

        let vaults = self.vault_time(jurisdiction).await;
        if vaults.is_none() {
            let message = "too few vaults have answered with the same time";
            Err(FieldError::new(
                "account",
                FieldErrorCode::NOT_REACHED,
                message,
            ))
        } else if deletion.is_stated {
            check_future(TIME_FIELD, deletion.at, now, vaults)
        } else {
            check_agreement(TIME_FIELD, deletion.at, vaults)
        }
    }

    /// Returns one result for each jurisdiction that this edge serves or the cluster has.
    async fn delete_everywhere(
        &self,
        backend: &Name,
        deletion: &NormalisedDeletion,
    ) -> Vec<DeletionResult> {
        self.metrics.account_change(AccountChange::Deletion);
        let served = self.custodies.keys().copied();
        let described = match self.cluster.describe().await.map_err(SendError::Failed) {
            Ok(described) => described,
            Err(failure) => {
                let missed = |jurisdiction| {
                    DeletionResult::new(jurisdiction, Err(deletion_failure(&failure)))
                };
                return served.map(missed).collect();
            }
        };

        let jurisdictions: BTreeSet<Jurisdiction> = described
            .groups
            .iter()
            .filter_map(|group| Some(group.shard?.jurisdiction))
            .chain(served)
            .collect();
        let calls: Vec<_> = jurisdictions
            .iter()
            .map(|jurisdiction| self.delete_in(*jurisdiction, backend, deletion))
            .collect();
        let answers = join_all(calls).await;

        jurisdictions
            .into_iter()
            .zip(answers)
            .map(|(jurisdiction, answer)| DeletionResult::new(jurisdiction, answer))
            .collect()
    }

    /// Records a deletion in one jurisdiction. Returns the time until which its policy keeps
    /// records, if it does.
    async fn delete_in(
        &self,
        jurisdiction: Jurisdiction,
        backend: &Name,
        deletion: &NormalisedDeletion,
    ) -> Result<Option<Timestamp>, FieldError> {
        let Some(custody) = self.custodies.get(&jurisdiction) else {
            let message =
                "this edge does not serve the jurisdiction: send the call to one that does";
            return Err(FieldError::new(
                "account",
                FieldErrorCode::Unserved,
                message,
            ));
        };

        self.check_deletion_time(jurisdiction, deletion).await?;
        self.checked_schedule(jurisdiction, deletion.at, true)
            .await
            .map_err(|error| {
                FieldError::new("account", FieldErrorCode::NOT_REACHED, &error.message)
            })?;

        let layout = custody
            .sealing
            .layout_for_deletion(&self.cluster)
            .await
            .map_err(|failure| {
                FieldError::new("account", FieldErrorCode::NOT_REACHED, &failure.to_string())
            })?;

        let key = &custody.pseudonym_key;
        let mut calls = Vec::new();
        for account in deletion.spellings.iter() {
            for subject in key.all_pseudonyms(pseudonym(key, account)) {
                for partition in layout.of_subject(&subject) {
                    let shard = ShardId {
                        jurisdiction,
                        partition,
                    };
                    calls.push(self.delete_subject(shard, backend, subject, deletion));
                }
            }
        }

        match try_join_all(calls).await {
            Ok(kept_until) => Ok(kept_until.into_iter().flatten().max()),
            Err(failure) => {
                tracing::warn!(%jurisdiction, %failure, "cannot record an account's deletion");
                Err(deletion_failure(&failure))
            }
        }
    }

    async fn delete_subject(
        &self,
        shard: ShardId,
        backend: &Name,
        subject: SubjectPseudonym,
        deletion: &NormalisedDeletion,
    ) -> Result<Option<Timestamp>, SendError> {
        let at = self.record_key.event_time(&subject, deletion.at);
        let backend = Some(backend.clone());
        let covers_stored = !deletion.is_stated;
        let message = DeleteAccountAt::new(shard, backend.clone(), subject, at, covers_stored);
        let action = Action::DeleteAccountAt {
            backend,
            subject,
            at,
            covers_stored,
        };

        self.cluster
            .send_signed(shard, calls::DELETE_ACCOUNT_AT, message, action)
            .await
    }
}

fn deletion_failure(failure: &SendError) -> FieldError {
    let message = failure.to_string();
    match failure.rejection_code() {
        Some(RejectionCode::Frozen) => FieldError::new("account", FieldErrorCode::Frozen, &message),
        Some(code) if code.as_str() == RejectionCode::ERASURES_SPENT => {
            FieldError::new("account", FieldErrorCode::OVER_BUDGET, &message)
        }
        Some(_) => FieldError::new("account", FieldErrorCode::ShardRefused, &message),
        None => FieldError::new("account", FieldErrorCode::NOT_REACHED, &message),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deletion_answers_200_only_if_it_reached_every_jurisdiction() {
        let eleven_at_night = Timestamp::from_seconds(20_000 * DAY_SECONDS + 23 * 3600);
        let over = FieldErrorCode::OVER_BUDGET;
        for (errors, status, pause) in [
            ([None, None], 200, None),
            ([None, Some("frozen")], 503, Some("10")),
            ([Some(over), Some("not_reached")], 503, Some("10")),
            ([Some(over), Some("unserved")], 429, Some("3600")),
            ([None, Some("unserved")], 409, None),
        ] {
            let results = ["DE", "US"].into_iter().zip(errors).map(|(code, error)| {
                let answer = error.map_or(Ok(None), |error| {
                    Err(FieldError::new("account", error, "-"))
                });
                DeletionResult::new(code.parse().expect("a state"), answer)
            });
            let response = respond(results.collect(), eleven_at_night);
            let retry_after = response
                .headers()
                .get(RETRY_AFTER)
                .and_then(|value| value.to_str().ok());
            assert_eq!(
                (response.status().as_u16(), retry_after),
                (status, pause),
                "{errors:?}"
            );
        }
    }
}
