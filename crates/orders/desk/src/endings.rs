//! Logs the end of an order in every jurisdiction that accepts it, so that the approvers refuse it
//! from then on. It also takes back the answers that wait for the mail system under such an order.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_case::{Case, Change, RequestKey};
use bailiwick_casework::mail::Delivery;
use bailiwick_casework::order_endings::{self, other_places};
use bailiwick_casework::same_case::is_ended;
use bailiwick_client::CallFailure;
use bailiwick_client::intake::find_request;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use futures::future::join_all;

use crate::Desk;
use crate::mail::vaults::{PAUSE, PAUSE_AFTER_FAILURE};

/// A withdrawal that a clerk has recorded in a case.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Withdrawal {
    at: Timestamp,
    clerk: Name,
    /// The requests for all versions of the order. The first is its lead.
    requests: Vec<RequestKey>,
}

fn withdrawal_in(case: &Case) -> Option<Withdrawal> {
    let change = case.mail.versions.withdrawal.as_ref()?;
    Some(Withdrawal {
        at: change.at,
        clerk: change.by.clone(),
        requests: case.request_keys(),
    })
}

/// Runs for as long as the desk does. After a start it sends every withdrawal once more, because a
/// restore may have lost it.
pub(crate) async fn keep_logging(desk: Arc<Desk>) {
    let mut finished = BTreeSet::new();
    loop {
        let mut pause = PAUSE;
        for withdrawal in desk.inbox.collect(|_, case| withdrawal_in(case)) {
            if finished.contains(&withdrawal) {
                continue;
            }

            if let Err(failure) = Box::pin(desk.log_withdrawal(&withdrawal)).await {
                tracing::warn!(%failure, "could not log the withdrawal of an order");
                pause = PAUSE_AFTER_FAILURE;
            } else {
                finished.insert(withdrawal);
            }
        }

        if Box::pin(desk.stop_ended_answers()).await.is_err() {
            pause = PAUSE_AFTER_FAILURE;
        }
        tokio::time::sleep(pause).await;
    }
}

impl Desk {
    /// Ends each version of a withdrawn order. The statement has the time of the clerk's decision, so
    /// that it bars no order that the authority has issued since.
    async fn log_withdrawal(&self, withdrawal: &Withdrawal) -> Result<(), CallFailure> {
        // A silent jurisdiction must not hold the others up.
        let mut outcome = Ok(());
        let lead = withdrawal.requests.first().map(|(place, _)| *place);
        for (place, request) in &withdrawal.requests {
            let logged = async {
                let Some(view) = find_request(&self.cluster, *place, *request).await? else {
                    return Ok(());
                };
                let ending = (Stated::Withdrawn, withdrawal.at, &withdrawal.clerk);
                self.end_as_desk(*place, &view, ending.clone()).await?;

                // Up to 1.7.0, each part of a typed order had an id of its own. Sending all of them
                // everywhere would show how many parts there are.
                if Some(*place) != lead {
                    return Ok(());
                }
                let places = self.other_places(&view).await?;
                let sent = places
                    .into_iter()
                    .map(|place| self.end_as_desk(place, &view, ending.clone()));
                join_all(sent).await.into_iter().collect()
            };
            outcome = outcome.and(logged.await);
        }
        outcome
    }

    /// Logs a person's statement about the order of `view`, first in that request's jurisdiction.
    /// Where she may not end the order, the desk does so for her.
    ///
    /// A program that follows the manual of 1.7.0 states an ending about the request. The caller has
    /// then logged it, and the desk signs for the whole order.
    pub(crate) async fn log_everywhere(
        &self,
        statement: &CaseStatement,
        view: &RequestView,
    ) -> Result<(), CallFailure> {
        let here = view.request.jurisdiction;
        let is_about_order = Some(statement.request) == order_endings::subject(view);
        let log_in = |place: Jurisdiction| async move {
            if is_about_order {
                let key = self.custodies.get(&place).map(|keys| &keys.pseudonyms);
                let ending = order_endings::ending(statement.clone(), view, key);
                match order_endings::log(&self.cluster, place, ending).await {
                    Err(CallFailure::Refused(_)) if place != here => {}
                    outcome => return outcome,
                }
            }
            if !statement.what.ends_order() {
                return Ok(());
            }

            let ending = (statement.what.clone(), statement.at, &statement.by);
            self.end_as_desk(place, view, ending).await
        };

        log_in(here).await?;
        let places = self.other_places(view).await?;
        join_all(places.into_iter().map(log_in))
            .await
            .into_iter()
            .collect()
    }

    async fn other_places(&self, view: &RequestView) -> Result<Vec<Jurisdiction>, CallFailure> {
        let policies = self.policies.values().map(|file| &file.policy).collect();
        let mut places = other_places(&self.cluster, policies, view).await?;
        places.retain(|place| self.custodies.contains_key(place));
        Ok(places)
    }

    /// Signs that a clerk has ended the order of `view` at a time, and logs that in `place`.
    async fn end_as_desk(
        &self,
        place: Jurisdiction,
        view: &RequestView,
        (what, at, clerk): (Stated, Timestamp, &Name),
    ) -> Result<(), CallFailure> {
        let Some(subject) = order_endings::subject(view) else {
            return Ok(());
        };

        let by = self.cluster.tls().identity().id.clone();
        let statement = CaseStatement::sign(subject, what, by, at, &self.statement_key);
        let key = self.custodies.get(&place).map(|keys| &keys.pseudonyms);
        let mut ending = order_endings::ending(statement, view, key);
        ending.clerk = Some(clerk.clone());
        order_endings::log(&self.cluster, place, ending).await
    }

    /// Takes back each waiting e-mail with records or a denial whose order has ended elsewhere, such
    /// as on the command line.
    async fn stop_ended_answers(&self) -> Result<(), Problem> {
        let waiting: Vec<(Digest, Digest, Vec<RequestKey>)> = self.inbox.look(|cases| {
            cases
                .dispatches()
                .filter(|(_, dispatch)| dispatch.is_waiting() && dispatch.has_result())
                .map(|(case, dispatch)| {
                    let requests = dispatch.completes.iter().map(|(request, _)| *request);
                    (case, dispatch.mail.id, requests.collect())
                })
                .collect()
        });

        for (case, mail, requests) in waiting {
            for (place, request) in requests {
                let view = find_request(&self.cluster, place, request).await?;
                if view.is_some_and(|view| is_ended(&view, &[])) {
                    self.change(case, Change::Delivered(mail, Delivery::Failed))
                        .await?;
                }
            }
        }
        Ok(())
    }
}
