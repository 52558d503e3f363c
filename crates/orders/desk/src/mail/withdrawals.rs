//! States in the audit log that an order has been withdrawn, so that the approvers refuse it from
//! then on. The desk has already stopped its requests by itself, but a recall says nothing about an
//! order.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_api::order::StateCase;
use bailiwick_case::{Case, RequestKey};
use bailiwick_client::intake::find_request;
use bailiwick_client::{CallFailure, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_types::{ShardId, Timestamp};

use super::vaults::{PAUSE, PAUSE_AFTER_FAILURE};
use crate::Desk;

/// A withdrawn order, with those of its requests that have been stopped.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Withdrawal {
    /// When a clerk recorded it.
    at: Timestamp,
    requests: Vec<RequestKey>,
}

impl Withdrawal {
    fn of(case: &Case) -> Option<Self> {
        let versions = &case.mail.versions;
        let at = versions.withdrawal.as_ref()?.at;
        let requests = case
            .entries
            .iter()
            .map(|entry| (entry.jurisdiction, entry.request))
            .filter(|key| versions.to_stop.iter().all(|(waiting, _)| waiting != key))
            .collect();
        Some(Self { at, requests })
    }
}

/// Runs for as long as the desk does. After a start it checks every withdrawn order once.
pub(crate) async fn keep_stating(desk: Arc<Desk>) {
    let mut finished = BTreeSet::new();
    loop {
        let mut pause = PAUSE;
        for withdrawal in desk.inbox.collect(|_, case| Withdrawal::of(case)) {
            if finished.contains(&withdrawal) {
                continue;
            }

            if let Err(failure) = Box::pin(desk.state_everywhere(&withdrawal)).await {
                tracing::warn!(%failure, "could not log the withdrawal of an order");
                pause = PAUSE_AFTER_FAILURE;
            } else {
                finished.insert(withdrawal);
            }
        }
        tokio::time::sleep(pause).await;
    }
}

impl Desk {
    /// States the withdrawal for all of the order's requests, in all its versions.
    async fn state_everywhere(&self, withdrawal: &Withdrawal) -> Result<(), CallFailure> {
        // A silent jurisdiction must not hold the others up.
        let mut outcome = Ok(());
        for (jurisdiction, request) in &withdrawal.requests {
            let stated = match find_request(&self.cluster, *jurisdiction, *request).await {
                Ok(Some(view)) => self.state_withdrawal(&view, withdrawal.at).await,
                Ok(None) => Ok(()),
                Err(failure) => Err(failure),
            };
            outcome = outcome.and(stated);
        }
        outcome
    }

    /// The statement has the time `at` of the clerk's decision, so that it bars no order that the
    /// authority has issued since.
    async fn state_withdrawal(&self, view: &RequestView, at: Timestamp) -> Result<(), CallFailure> {
        if !needs_statement(view, at) {
            return Ok(());
        }

        let by = self.cluster.tls().identity().id.clone();
        let statement =
            CaseStatement::sign(view.id, Stated::Withdrawn, by, at, &self.statement_key);
        let shard = ShardId::home(view.request.jurisdiction);
        let message = StateCase { shard, statement };
        self.cluster
            .send(shard, calls::STATE_CASE, &message)
            .await?;
        Ok(())
    }
}

/// Returns whether the log lacks a withdrawal that a clerk recorded at `at`. A withdrawal that
/// people had revoked before then is another one.
fn needs_statement(view: &RequestView, at: Timestamp) -> bool {
    view.case.as_ref().is_some_and(|case| {
        !case
            .statements
            .iter()
            .rev()
            .take_while(|statement| statement.what != Stated::Reinstated || at <= statement.at)
            .any(|statement| statement.what == Stated::Withdrawn)
    })
}
