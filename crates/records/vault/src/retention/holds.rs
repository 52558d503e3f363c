//! Handles the calls about holds, which protect a subject's records from deletion at an authority's
//! request.

use bailiwick_api::Refusal;
use bailiwick_api::hold::{
    DecideHold, DecideHoldByPasskey, Hold, HoldPage, HoldStep, HoldView, ReadHolds, WhichHolds,
};
use bailiwick_daemon::clock;
use bailiwick_shard::{CommandBody, Entry, HoldRow, query};
use bailiwick_types::{HoldId, Identity, ShardId, Timestamp};

use crate::Vault;
use crate::proposals::CallContext;

/// The number of holds per page. A hold's scope has at most 256 entries, and a message is limited
/// to 4 MiB.
const PAGE: usize = 16;
/// The number of open holds that are returned for a list of tasks. The largest hold takes about
/// 70 KiB.
const OPEN_HOLDS: usize = 48;

impl Vault {
    pub(crate) async fn hold(
        &self,
        call: &CallContext<'_>,
        message: Hold,
    ) -> Result<HoldView, Refusal> {
        self.open_report_period(message.shard).await;
        let (hold, body) = match message.step {
            HoldStep::Place { order, origin } => {
                let hold = order.id();
                let body = CommandBody::Enter(Entry::Hold { order, origin });
                return self
                    .propose_with_partitions(call, message.shard, hold, body)
                    .await;
            }
            HoldStep::Link { hold, request } => (hold, CommandBody::LinkHold { hold, request }),
            HoldStep::Cancel { hold } => (hold, CommandBody::CancelHold { hold }),
        };
        self.propose(call, message.shard, body).await?;
        self.read_hold(message.shard, hold).await
    }

    pub(crate) async fn decide_hold(
        &self,
        call: &CallContext<'_>,
        message: DecideHold,
    ) -> Result<HoldView, Refusal> {
        let decision = message.decision;
        let key = &decision.reviewer;
        let peer = &self.decision_author(call.peer, message.shard, key).await?;
        let body = CommandBody::DecideHold { decision };
        let call = &CallContext { peer, ..*call };
        self.propose_with_partitions(call, message.shard, decision.statement.hold, body)
            .await
    }

    /// Accepts a decision by passkey from an approver. The replicas find out who signed it.
    pub(crate) async fn decide_hold_by_passkey(
        &self,
        call: &CallContext<'_>,
        message: DecideHoldByPasskey,
    ) -> Result<HoldView, Refusal> {
        self.check_enrolled(call.peer, message.shard).await?;
        let hold = message.decision.statement.hold;
        let body = CommandBody::DecideHoldByPasskey(Box::new(message.decision));
        self.propose_with_partitions(call, message.shard, hold, body)
            .await
    }

    /// Proposes a command that changes which records the other partitions must keep.
    async fn propose_with_partitions(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        hold: HoldId,
        body: CommandBody,
    ) -> Result<HoldView, Refusal> {
        let decide = async {
            self.propose(call, shard, body).await?;
            self.read_hold(shard, hold).await
        };
        self.decide_in_partitions(shard, Box::pin(decide)).await
    }

    pub(crate) async fn read_open_holds(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<HoldPage, Refusal> {
        self.check_enrolled(peer, shard).await?;
        let now = clock::now();
        let (rows, more) = self
            .query(shard, |store| query::urgent_holds(store, OPEN_HOLDS))
            .await?;
        let holds = rows
            .into_iter()
            .map(|(id, row)| hold_view(id, row, now))
            .collect();
        Ok(HoldPage { holds, more })
    }

    async fn read_hold(&self, shard: ShardId, id: HoldId) -> Result<HoldView, Refusal> {
        let now = clock::now();
        let row = self
            .query(shard, move |store| query::hold(store, id))
            .await?
            .ok_or_else(|| Refusal::NotFound(format!("hold {id}")))?;
        Ok(hold_view(id, row, now))
    }

    pub(crate) async fn read_holds(
        &self,
        peer: &Identity,
        read: ReadHolds,
    ) -> Result<HoldPage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        let after = match read.which {
            WhichHolds::One(id) => {
                let holds = vec![self.read_hold(read.shard, id).await?];
                return Ok(HoldPage { holds, more: false });
            }
            WhichHolds::After(after) => after,
        };

        let now = clock::now();
        let (rows, more) = self
            .query(read.shard, move |store| query::holds(store, after, PAGE))
            .await?;
        let holds = rows
            .into_iter()
            .map(|(id, row)| hold_view(id, row, now))
            .collect();
        Ok(HoldPage { holds, more })
    }
}

fn hold_view(id: HoldId, row: HoldRow, now: Timestamp) -> HoldView {
    HoldView {
        id,
        phase: row.phase_at(now),
        decisions: row
            .decisions
            .iter()
            .map(|known| (known.decision, known.by.clone()))
            .collect(),
        order: row.order,
        origin: row.origin,
        terms: row.terms,
        logged_at: row.logged_at,
        until: row.until,
        extensions: row.extensions,
        request: row.request,
    }
}
