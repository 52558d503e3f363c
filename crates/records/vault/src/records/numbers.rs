//! Tracks the time span during which an account has a phone number. Edges store numbers and report
//! when they end, and recipients read the spans.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::numbers::{
    CountExpiringNumbers, FindNumbers, ReadNumberLinks, ReadNumberSpans, ReportEndings,
};
use bailiwick_api::partition::CheckRelease;
use bailiwick_client::calls;
use bailiwick_envelope::ending::{EndingKind, EndingReceipt};
use bailiwick_envelope::numbers::{ExpiringNumbers, NumberLink, NumberSpan, StoredEnd};
use bailiwick_shard::{CommandBody, Outcome, Proof, query};
use bailiwick_types::{Name, RejectionCode, RequestId, ShardId};

use crate::Vault;
use crate::confirmation::readings::NumberEnds;
use crate::proposals::{CallContext, refuse_unless, unexpected_outcome};

impl Vault {
    /// Stores endings of phone numbers. Each call is a new command, because an ending that was over
    /// the budget may succeed on the next day.
    pub(crate) async fn report_endings(
        &self,
        call: &CallContext<'_>,
        ReportEndings {
            shard,
            backend,
            endings,
            ..
        }: ReportEndings,
        proof: Option<Proof>,
    ) -> Result<Vec<EndingReceipt>, Refusal> {
        let has_record = endings
            .iter()
            .any(|ending| matches!(ending.kind, EndingKind::EarlierRecord(..)));
        refuse_unless(!has_record, RejectionCode::Malformed, || {
            "an earlier record must be sent with keep-endings".to_owned()
        })?;

        let body = CommandBody::ReportEndings {
            shard,
            backend,
            endings,
        };
        match self.propose_repeatable(call, shard, body, proof).await? {
            Outcome::EndingsRecorded(receipts) => Ok(receipts),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Returns which subjects have a phone record. The read is linearizable, so of two numbers that
    /// are stored under two pseudonyms at the same time, at least one finds the other.
    pub(crate) async fn find_numbers(&self, message: FindNumbers) -> Result<Vec<bool>, Refusal> {
        self.query(message.shard, move |store| {
            query::subjects_with_numbers(store, &message.subjects)
        })
        .await
    }

    /// Counts the phone numbers in use that are not in a lasting key period, and so will become
    /// unreadable when their period's keys are destroyed.
    pub(crate) async fn count_expiring_numbers(
        &self,
        message: CountExpiringNumbers,
    ) -> Result<Vec<ExpiringNumbers>, Refusal> {
        self.query(message.shard, |store| query::expiring_numbers(store))
            .await
    }

    /// Returns the time spans during which accounts had the phone numbers in these records. Only
    /// the recipient of a request that is being released may ask.
    pub(crate) async fn read_number_spans(
        &self,
        recipient: &Name,
        message: ReadNumberSpans,
    ) -> Result<Vec<Option<NumberSpan>>, Refusal> {
        self.check_released(recipient, message.shard, message.request.id())
            .await?;
        self.confirmed_query(message.shard, message).await
    }

    /// Returns when the ends of the numbers in these records were stored, to the recipient of a
    /// search.
    pub(crate) async fn read_number_ends(
        &self,
        recipient: &Name,
        message: ReadNumberSpans,
    ) -> Result<Vec<Vec<StoredEnd>>, Refusal> {
        self.check_released(recipient, message.shard, message.request.id())
            .await?;
        self.confirmed_query(message.shard, NumberEnds(message))
            .await
    }

    /// Returns the links of phone records to those under earlier pseudonym keys, to a request's
    /// recipient.
    pub(crate) async fn read_number_links(
        &self,
        recipient: &Name,
        message: ReadNumberLinks,
    ) -> Result<Vec<NumberLink>, Refusal> {
        self.check_released(recipient, message.shard, message.request.id())
            .await?;
        self.confirmed_query(message.shard, message).await
    }

    /// Refuses unless a request is being released to this recipient. Only the home group knows
    /// that.
    pub(crate) async fn check_released(
        &self,
        recipient: &Name,
        shard: ShardId,
        request: RequestId,
    ) -> Result<Accepted, Refusal> {
        let check = CheckRelease {
            shard: ShardId::home(shard.jurisdiction),
            request,
            recipient: recipient.clone(),
        };
        if shard == check.shard {
            self.check_recipient_may_read(check).await
        } else {
            self.call_group(check.shard, calls::CHECK_RELEASE, &check)
                .await
        }
    }
}
