//! Phone numbers as states: edges store and end them, and recipients ask when an account had them.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::numbers::{
    AppendNumbers, EndNumbers, EndingOutcome, NumberSpan, ReadNumberSpans,
};
use bailiwick_api::partition::CheckRelease;
use bailiwick_api::session::RecordsStored;
use bailiwick_shard::{CommandBody, CommandVersion, Outcome, query};
use bailiwick_transport::Operation;
use bailiwick_types::{Name, ShardId};

use crate::Vault;
use crate::proposals::{CallContext, unexpected_outcome};

/// The version since which blocks have number tags, and numbers can be ended.
const NUMBER_STATES: CommandVersion = CommandVersion(14);

impl Vault {
    /// Refuses as an earlier release does while any node runs one. The edge then sends the block without its number tags.
    pub(crate) async fn append_numbers(
        &self,
        call: &CallContext<'_>,
        message: AppendNumbers,
    ) -> Result<RecordsStored, Refusal> {
        self.versions
            .serve(NUMBER_STATES, "support for number tags")?;
        let body = CommandBody::AppendNumbers {
            block: message.block.clone(),
            contents: message.contents,
            numbers: message.numbers,
        };
        self.append(call, message.shard, &message.block, body).await
    }

    /// Each call is a new command: an ending that was refused may succeed once its number is stored, or on the next day.
    pub(crate) async fn end_numbers(
        &self,
        edge: &Name,
        EndNumbers { shard, endings }: EndNumbers,
    ) -> Result<Vec<EndingOutcome>, Refusal> {
        self.versions
            .serve(NUMBER_STATES, "support for ending numbers")?;
        let body = CommandBody::EndNumbers { shard, endings };
        match self.propose_as(edge, shard, body).await? {
            Outcome::NumbersEnded(outcomes) => Ok(outcomes),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Answers only the recipient of a request that is being released.
    pub(crate) async fn read_number_spans(
        &self,
        recipient: &Name,
        message: ReadNumberSpans,
    ) -> Result<Vec<Option<NumberSpan>>, Refusal> {
        let check = CheckRelease {
            shard: ShardId::home(message.shard.jurisdiction),
            request: message.request.id(),
            recipient: recipient.clone(),
        };
        let _: Accepted = if message.shard == check.shard {
            self.check_recipient_may_read(check).await?
        } else {
            self.call_group(check.shard, Operation::CheckRelease, &check)
                .await?
        };
        self.query(message.shard, move |store| {
            query::number_spans(store, &message.request, &message.records)
        })
        .await
    }
}
