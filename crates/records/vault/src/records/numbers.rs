//! Tracks the time span during which an account has a phone number. Edges store numbers and report
//! when they end, and recipients read the spans.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::numbers::{
    AppendNumbers, AppendRanked, CountExpiringNumbers, EndNumbers, FindNumbers, ReadNumberLinks,
    ReadNumberSpans, ReportEndings,
};
use bailiwick_api::partition::CheckRelease;
use bailiwick_api::session::RecordsStored;
use bailiwick_client::calls;
use bailiwick_envelope::ending::{EndingKind, EndingReceipt};
use bailiwick_envelope::numbers::{
    EndingOutcome, ExpiringNumbers, NumberLink, NumberSpan, StoredEnd,
};
use bailiwick_shard::{CommandBody, Feature, Outcome, Proof, query};
use bailiwick_types::{Name, RejectionCode, RequestId, ShardId};

use crate::Vault;
use crate::confirmation::readings::NumberEnds;
use crate::proposals::{CallContext, refuse_unless, unexpected_outcome};

impl Vault {
    /// Stores a block together with the tags that identify its phone numbers, so that they can
    /// later be marked as no longer in use. While any vault runs an earlier version, refuses as
    /// that version would, and the edge then sends the block without the tags.
    pub(crate) async fn append_numbers(
        &self,
        call: &CallContext<'_>,
        message: AppendNumbers,
    ) -> Result<RecordsStored, Refusal> {
        self.versions
            .serve(Feature::NumberStates.version(), calls::APPEND_NUMBERS)?;
        let body = CommandBody::AppendNumbers {
            block: message.block.clone(),
            contents: message.contents,
            numbers: message.numbers,
        };
        self.append(call, message.shard, &message.block, body).await
    }

    /// Stores a block together with its tags and its records' ranks.
    pub(crate) async fn append_ranked(
        &self,
        call: &CallContext<'_>,
        AppendRanked { tagged, ranks, .. }: AppendRanked,
    ) -> Result<RecordsStored, Refusal> {
        self.versions
            .serve(Feature::OrderedEvents.version(), calls::APPEND_RANKED)?;
        let body = CommandBody::AppendRanked {
            block: tagged.block.clone(),
            contents: tagged.contents,
            numbers: tagged.numbers,
            ranks,
        };
        self.append(call, tagged.shard, &tagged.block, body).await
    }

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
        self.versions.serve(
            Feature::OrderedEvents.version(),
            calls::REPORT_ENDINGS.unsigned(),
        )?;

        // A replica of release 1.1.0 could not read such a command.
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

    /// Ends phone numbers for an edge of an earlier release. Each call is a new command, because
    /// a report that was refused may succeed once its number is stored, or on the next day.
    pub(crate) async fn end_numbers(
        &self,
        call: &CallContext<'_>,
        EndNumbers { shard, endings }: EndNumbers,
        proof: Option<Proof>,
    ) -> Result<Vec<EndingOutcome>, Refusal> {
        self.versions.serve(
            Feature::NumberStates.version(),
            calls::END_NUMBERS.unsigned(),
        )?;

        let reported = endings.clone();
        let body = CommandBody::EndNumbers { shard, endings };
        let mut outcomes = match self.propose_repeatable(call, shard, body, proof).await? {
            Outcome::NumbersEnded(outcomes) => outcomes,
            outcome => return Err(unexpected_outcome(&outcome)),
        };

        // The backend must not be told that a number has ended if the account still has one from
        // the same minute. Only the backend knows the seconds, and can send the ending again.
        let without_effect = self
            .query(shard, move |store| {
                query::endings_without_effect(store, &reported)
            })
            .await?;

        for (outcome, leaves_number) in outcomes.iter_mut().zip(without_effect) {
            if leaves_number && matches!(outcome, EndingOutcome::Ended | EndingOutcome::Repeated) {
                *outcome = EndingOutcome::NoNumber;
            }
        }

        Ok(outcomes)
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
        self.versions
            .serve(Feature::DoubtfulRecords.version(), calls::READ_NUMBER_ENDS)?;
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
        self.versions.serve(
            Feature::UnconfirmedEndings.version(),
            calls::READ_NUMBER_LINKS,
        )?;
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
