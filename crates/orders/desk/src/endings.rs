//! Logs the end of an order in every jurisdiction that accepts it, so that the approvers refuse it
//! from then on.

use std::collections::BTreeSet;
use std::sync::Arc;

use bailiwick_api::desk::OrderPackage;
use bailiwick_case::EnteredOrder;
use bailiwick_case::versions::Withdrawn;
use bailiwick_casework::entry::read_package;
use bailiwick_casework::order_endings::{self, NamedOrder};
use bailiwick_client::CallFailure;
use bailiwick_client::intake::find_request;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::order_digest;
use bailiwick_policy::Order;
use bailiwick_service::http::Problem;
use bailiwick_types::{Digest, Jurisdiction, Name, Timestamp};
use futures::future::join_all;

use crate::Desk;
use crate::mail::vaults::{PAUSE, PAUSE_AFTER_FAILURE};

/// An ending that the desk signs for a clerk.
#[derive(Clone, Copy)]
struct ClerksEnding<'a> {
    what: &'a Stated,
    /// The time of her decision. The ending bars no order that the authority has issued since.
    at: Timestamp,
    clerk: &'a Name,
}

/// Runs for as long as the desk does. After a start it sends every withdrawal once more, because a
/// restore may have lost it.
pub(crate) async fn keep_logging(desk: Arc<Desk>) {
    let mut finished = BTreeSet::new();
    loop {
        let mut pause = PAUSE;
        let cases = desk.inbox.collect(|id, case| {
            let withdrawals = case.withdrawals();
            (!withdrawals.is_empty()).then_some((id, withdrawals))
        });
        let withdrawals = cases.iter().flat_map(|(id, withdrawals)| {
            withdrawals.iter().map(move |withdrawal| (*id, withdrawal))
        });
        for (id, withdrawal) in Vec::from_iter(withdrawals) {
            let key = (id, withdrawal.change.at, withdrawal.entries);
            if finished.contains(&key) {
                continue;
            }

            if let Err(problem) = Box::pin(desk.log_withdrawal(id, withdrawal)).await {
                tracing::warn!(?problem, "could not log the withdrawal of an order");
                pause = PAUSE_AFTER_FAILURE;
            } else {
                finished.insert(key);
            }
        }
        tokio::time::sleep(pause).await;
    }
}

impl Desk {
    /// Ends each version of a withdrawn order, and the signed order that was never entered.
    async fn log_withdrawal(&self, id: Digest, withdrawal: &Withdrawn) -> Result<(), Problem> {
        let Some(case) = self.inbox.get(id) else {
            return Ok(());
        };
        let ending = ClerksEnding {
            what: &Stated::Withdrawn,
            at: withdrawal.change.at,
            clerk: &withdrawal.change.by,
        };

        // A silent jurisdiction must not hold the others up.
        let mut outcome = Ok(());
        let mut texts = BTreeSet::new();
        for entry in case.entries.iter().take(withdrawal.entries) {
            let is_lead = texts.insert(&entry.order);
            outcome = outcome.and(self.end_entry(entry, is_lead, ending).await);
        }

        let files = withdrawal.unentered_files.clone();
        if let Some(order) = self.signed_order(id, files).await? {
            outcome = outcome.and(self.end_everywhere(&order, ending).await);
        }
        Ok(outcome?)
    }

    /// Ends an entry's order in its own jurisdiction, and a lead's in all that accept it.
    ///
    /// Up to 1.7.0, entries had no id, and each part of a typed order had an id of its own. Sending
    /// all of those everywhere would show how many parts there are.
    async fn end_entry(
        &self,
        entry: &EnteredOrder,
        is_lead: bool,
        ending: ClerksEnding<'_>,
    ) -> Result<(), CallFailure> {
        let order = match entry.order_id.zip(Order::parse(&entry.order).ok()) {
            Some((id, order)) => Some(NamedOrder::new(id, order)),
            None => find_request(&self.cluster, entry.jurisdiction, entry.request)
                .await?
                .and_then(|view| NamedOrder::behind(&view)),
        };
        let Some(order) = order else {
            return Ok(());
        };

        let here = self.end_in(entry.jurisdiction, &order, ending).await;
        if is_lead {
            self.end_everywhere(&order, ending).await?;
        }
        here
    }

    /// Returns the signed order among these files of the case `id`, if there is exactly one.
    async fn signed_order(
        &self,
        id: Digest,
        files: Vec<Digest>,
    ) -> Result<Option<NamedOrder>, Problem> {
        self.in_inbox(move |inbox| {
            let mut orders = files.iter().filter_map(|file| {
                let package: OrderPackage =
                    serde_json::from_slice(&inbox.file(id, file).ok()?).ok()?;
                let (order, _) = read_package(&package).ok()?;
                let id = order_digest(package.order.as_bytes(), &package.salt?.0);
                Some(NamedOrder::new(id, order))
            });
            Ok(orders.next().filter(|_| orders.next().is_none()))
        })
        .await
    }

    /// Logs a person's statement about `order`, first in the jurisdiction `here`. Where she may not
    /// end the order, the desk does so for her.
    ///
    /// A program can also state an ending about a request. The caller has then logged that, and the
    /// desk signs for the whole order.
    pub(crate) async fn log_everywhere(
        &self,
        statement: &CaseStatement,
        order: &NamedOrder,
        here: Jurisdiction,
    ) -> Result<(), CallFailure> {
        let ending = ClerksEnding {
            what: &statement.what,
            at: statement.at,
            clerk: &statement.by,
        };
        let log_in = |place: Jurisdiction| async move {
            if statement.request == order.subject() {
                let key = self.custodies.get(&place).map(|keys| &keys.pseudonyms);
                let signed = order.ending(statement.clone(), key);
                match order_endings::log(&self.cluster, place, signed).await {
                    Err(CallFailure::Refused(_)) if place != here && ending.what.ends_order() => {}
                    outcome => return outcome,
                }
            }
            self.end_in(place, order, ending).await
        };

        log_in(here).await?;
        let mut places = self.accepting(order).await?;
        places.retain(|place| *place != here);
        let outcomes = join_all(places.into_iter().map(log_in)).await;
        outcomes.into_iter().collect()
    }

    async fn accepting(&self, order: &NamedOrder) -> Result<Vec<Jurisdiction>, CallFailure> {
        let mut places = self.cluster.describe().await?.jurisdictions();
        places.retain(|place| self.custodies.contains_key(place));
        Ok(order.accepting(places, self.policies.values().map(|file| &file.policy)))
    }

    async fn end_everywhere(
        &self,
        order: &NamedOrder,
        ending: ClerksEnding<'_>,
    ) -> Result<(), CallFailure> {
        let places = self.accepting(order).await?;
        let sent = places
            .into_iter()
            .map(|place| self.end_in(place, order, ending));
        join_all(sent).await.into_iter().collect()
    }

    async fn end_in(
        &self,
        place: Jurisdiction,
        order: &NamedOrder,
        ending: ClerksEnding<'_>,
    ) -> Result<(), CallFailure> {
        let by = self.cluster.tls().identity().id.clone();
        let what = ending.what.clone();
        let statement =
            CaseStatement::sign(order.subject(), what, by, ending.at, &self.statement_key);

        let key = self.custodies.get(&place).map(|keys| &keys.pseudonyms);
        let mut signed = order.ending(statement, key);
        signed.clerk = Some(ending.clerk.clone());
        order_endings::log(&self.cluster, place, signed).await
    }
}
