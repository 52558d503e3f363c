//! Calls that place holds, decide on them and read them.

use bailiwick_api::hold::{DecideHold, Hold, HoldPage, HoldStep, HoldView, ReadHolds, WhichHolds};
use bailiwick_envelope::hold::HoldDecision;
use bailiwick_types::{HoldId, Jurisdiction, ShardId};
use futures::future::BoxFuture;

use super::fresh_key;
use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// Submits a hold, links it to a request, or cancels it.
///
/// # Errors
/// [`CallFailure`].
pub fn hold(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    step: HoldStep,
) -> BoxFuture<'_, Result<HoldView, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let key = fresh_key();
    let message = Hold { key, shard, step };
    cluster.ask_shard(shard, calls::HOLD, &message)
}

/// Submits a reviewer's signed decision about a hold.
///
/// # Errors
/// [`CallFailure`].
pub fn decide_hold(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    decision: HoldDecision,
) -> BoxFuture<'_, Result<HoldView, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = DecideHold { shard, decision };
    cluster.ask_shard(shard, calls::DECIDE_HOLD, &message)
}

/// Reads one hold. Returns `None` if it does not exist.
///
/// # Errors
/// [`CallFailure`].
pub fn read_hold(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    hold: HoldId,
) -> BoxFuture<'_, Result<Option<HoldView>, CallFailure>> {
    Box::pin(async move {
        let which = WhichHolds::One(hold);
        Ok(read_page(cluster, jurisdiction, which).await?.holds.pop())
    })
}

/// Reads up to 16 holds whose ids follow `after`, ordered by id.
///
/// # Errors
/// [`CallFailure`].
pub fn read_hold_page(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    after: Option<HoldId>,
) -> BoxFuture<'_, Result<HoldPage, CallFailure>> {
    read_page(cluster, jurisdiction, WhichHolds::After(after))
}

/// Reads all holds, ordered by id.
///
/// # Errors
/// [`CallFailure`].
pub fn read_holds(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> BoxFuture<'_, Result<Vec<HoldView>, CallFailure>> {
    Box::pin(async move {
        let mut all: Vec<HoldView> = Vec::new();
        loop {
            let which = WhichHolds::After(all.last().map(|hold| hold.id));
            let page = read_page(cluster, jurisdiction, which).await?;
            let more = page.more && !page.holds.is_empty();
            all.extend(page.holds);
            if !more {
                return Ok(all);
            }
        }
    })
}

fn read_page(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    which: WhichHolds,
) -> BoxFuture<'_, Result<HoldPage, CallFailure>> {
    let shard = ShardId::home(jurisdiction);
    let message = ReadHolds { shard, which };
    cluster.ask_shard(shard, calls::READ_HOLDS, &message)
}
