//! Handles the endings of phone numbers that are not in force: those that were over the daily
//! budget, and those from a declared theft.

use std::collections::BTreeSet;

use bailiwick_api::Refusal;
use bailiwick_api::numbers::{FindNumbers, ReadPartDoubts, ReportEndings};
use bailiwick_api::order::ReadOrder;
use bailiwick_client::calls;
use bailiwick_envelope::ending::{
    DoubtfulEnding, EndingAcceptance, UnconfirmedEndings, WaitingEnding,
};
use bailiwick_shard::{CommandBody, Outcome, Proof, query};
use bailiwick_types::{Identity, PeerRole, RejectionCode, ShardId, Timestamp};

use crate::Vault;
use crate::proposals::{CallContext, refuse_unless, unexpected_outcome};

impl Vault {
    /// Stores endings that were over the budget, or that refused numbers imply. If too many are
    /// waiting, it refuses a backend's own endings, but not the copies of those that it has already
    /// taken.
    pub(crate) async fn keep_endings(
        &self,
        call: &CallContext<'_>,
        message: ReportEndings,
        proof: Option<Proof>,
    ) -> Result<Vec<Option<WaitingEnding>>, Refusal> {
        let shard = message.shard;
        if message.endings.iter().any(|ending| !ending.is_other_case) {
            let has_room = self
                .query(shard, |store| query::has_room_for_endings(store))
                .await?;
            refuse_unless(has_room, RejectionCode::ENDINGS_FULL.into(), || {
                "too many endings are waiting for their confirmation: see `bailiwick operator endings`"
                    .to_owned()
            })?;
        }

        let body = CommandBody::KeepEndings {
            shard,
            backend: message.backend,
            endings: message.endings,
        };
        match self.propose_repeatable(call, shard, body, proof).await? {
            Outcome::EndingsKept(waiting) => Ok(waiting),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Returns which subjects may have a number that an event under another pseudonym ends.
    pub(crate) async fn find_endable(&self, message: FindNumbers) -> Result<Vec<bool>, Refusal> {
        self.query(message.shard, move |store| {
            query::endable_subjects(store, &message.subjects)
        })
        .await
    }

    /// Records that an operator accepts the endings that had arrived by `until`.
    pub(crate) async fn accept_endings(
        &self,
        call: &CallContext<'_>,
        (shard, until): (ShardId, Timestamp),
        proof: Option<Proof>,
    ) -> Result<UnconfirmedEndings, Refusal> {
        let body = CommandBody::AcceptEndings(until);
        self.propose_repeatable(call, shard, body, proof).await?;
        tracing::warn!(by = %call.peer, group = %shard, %until, "an operator accepted endings");
        self.count_unconfirmed_endings(shard).await
    }

    pub(crate) async fn count_unconfirmed_endings(
        &self,
        shard: ShardId,
    ) -> Result<UnconfirmedEndings, Refusal> {
        self.query(shard, |store| query::unconfirmed_endings(store))
            .await
    }

    pub(crate) async fn read_ending_acceptances(
        &self,
        shard: ShardId,
    ) -> Result<Vec<EndingAcceptance>, Refusal> {
        self.query(shard, |store| query::ending_acceptances(store))
            .await
    }

    /// Collects the doubtful endings of a request's subjects from their partitions. A recipient may
    /// ask only about a request that is being released to it.
    pub(crate) async fn read_doubtful_endings(
        &self,
        peer: &Identity,
        ReadOrder { shard, request }: ReadOrder,
    ) -> Result<Vec<DoubtfulEnding>, Refusal> {
        self.check_enrolled(peer, shard).await?;
        if peer.role == PeerRole::Recipient {
            self.check_released(&peer.id, shard, request).await?;
        }

        let view = self.linearizable_request(shard, request).await?;
        let request = view
            .ok_or_else(|| Refusal::NotFound(format!("request {request}")))?
            .request;
        let layout = self.layout(shard).await?;
        let partitions: BTreeSet<u16> = request
            .scope
            .iter()
            .map(|line| layout.of_numbers(&line.subject))
            .collect();

        let mut endings = Vec::new();
        for partition in partitions {
            let read = ReadPartDoubts::new(ShardId { partition, ..shard }, request.clone());
            endings.extend(if read.shard == shard {
                self.confirmed_query(shard, read).await?
            } else {
                self.call_group(read.shard, calls::READ_PART_DOUBTS, &read)
                    .await?
            });
        }

        Ok(endings)
    }

    /// Tells the home group's leader about the doubtful endings in this partition.
    pub(crate) async fn read_part_doubts(
        &self,
        peer: &Identity,
        read: ReadPartDoubts,
    ) -> Result<Vec<DoubtfulEnding>, Refusal> {
        self.check_home(peer, read.shard.jurisdiction)?;
        self.confirmed_query(read.shard, read).await
    }
}
