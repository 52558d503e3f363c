//! Reads the time spans during which accounts had the phone numbers that a recipient has opened or
//! found (docs/explanation/cryptography.md section 15).
//!
//! The numbers and their confirmation times are proven. The start and end of a span are only the
//! vault's claim, because they come from records that were not released.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::numbers::{ReadNumberLinks, ReadNumberSpans};
use bailiwick_api::order::ReadOrder;
use bailiwick_envelope::label::Label;
use bailiwick_envelope::numbers::NumberLink;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_types::{
    Category, Jurisdiction, Minute, RecordId, RequestId, SessionId, ShardId, SubjectPseudonym,
};
use futures::future::BoxFuture;

use crate::calls;
use crate::cluster::{CallFailure, Cluster};
use crate::partitions::layout;
use crate::recipient::Recipient;

pub use bailiwick_envelope::ending::{Doubt, DoubtfulEnding};
pub use bailiwick_envelope::numbers::{NumberEnd, NumberSpan, StoredEnd};

/// The maximum number of records in one call.
const PAGE: usize = 1024;

/// For each phone record, the time span during which the account had the number.
#[derive(Clone, Debug, Default)]
pub struct NumberSpans(BTreeMap<RecordKey, (NumberSpan, Vec<StoredEnd>)>);

/// Names one stored record. Its id is not enough, because a retraction or an account's deletion
/// frees the id for another record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct RecordKey {
    subject: SubjectPseudonym,
    minute: Minute,
    id: RecordId,
    session: SessionId,
    block: u16,
    index: u16,
}

fn record_key(label: &Label) -> RecordKey {
    RecordKey {
        subject: label.subject,
        minute: label.minute,
        id: label.record,
        session: label.sid,
        block: label.block,
        index: label.index,
    }
}

impl NumberSpans {
    /// Returns the time span during which the account had the phone number in this record. Returns
    /// `None` for an IP address record.
    pub fn of(&self, label: &Label) -> Option<NumberSpan> {
        self.0.get(&record_key(label)).map(|(span, _)| *span)
    }

    /// Returns the reports that made the end of a found record's number earlier, in the order of
    /// their arrival. There are none except for a search, and none if the vaults run an earlier
    /// version.
    pub fn ends_of(&self, label: &Label) -> &[StoredEnd] {
        self.0.get(&record_key(label)).map_or(&[], |(_, ends)| ends)
    }

    /// Records the time span during which the account had this record's phone number. The span is
    /// ignored if the number was confirmed outside it.
    pub fn insert(&mut self, label: &Label, span: NumberSpan) {
        if span.from <= label.minute && span.end.minute().is_none_or(|end| label.minute <= end) {
            self.0.insert(record_key(label), (span, Vec::new()));
        }
    }

    /// Gives each span the start of the earlier records that it continues.
    fn move_starts(&mut self, links: &[NumberLink]) {
        for (key, (span, _)) in &mut self.0 {
            // Only their ends tell two records with one id apart.
            let own = links
                .iter()
                .filter(|link| link.record == key.id && link.span.from == span.from)
                .min_by_key(|link| link.span.end != span.end);
            if let Some(link) = own {
                span.from = link.start(links);
            }
        }
    }
}

/// Asks the vaults for the doubtful endings of the numbers that a request's subjects may have had
/// in its period. A recipient should ask before it reads the spans, so that it does not miss an
/// ending that is confirmed in between.
///
/// # Errors
/// [`CallFailure`].
pub async fn doubtful_endings(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> Result<Vec<DoubtfulEnding>, CallFailure> {
    let shard = ShardId::home(jurisdiction);
    let message = ReadOrder { shard, request };
    cluster
        .ask_shard(shard, calls::READ_DOUBTFUL_ENDINGS, &message)
        .await
}

impl Recipient {
    /// Asks the vaults during which time each account had the phone numbers among these records.
    /// Call it before acknowledging the delivery of the request's records.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn number_spans<'a>(
        &'a self,
        request: &'a DisclosureRequest,
        mut labels: Vec<&'a Label>,
    ) -> BoxFuture<'a, Result<NumberSpans, CallFailure>> {
        Box::pin(async move {
            let mut spans = NumberSpans::default();
            labels.retain(|label| label.category == Category::Phone);
            if labels.is_empty() {
                return Ok(spans);
            }

            let layout = layout(&self.cluster, request.jurisdiction).await?;
            let mut by_partition = BTreeMap::<u16, Vec<&Label>>::new();
            for label in labels {
                let partition = layout.of_numbers(&label.subject);
                by_partition.entry(partition).or_default().push(label);
            }

            for (partition, labels) in by_partition {
                for page in labels.chunks(PAGE) {
                    self.read_spans(request, partition, page, &mut spans)
                        .await?;
                }
            }

            if request.purpose != Purpose::Search && request.pseudonym_keys() > 1 {
                let partitions = request
                    .scope
                    .iter()
                    .map(|line| layout.of_numbers(&line.subject))
                    .collect();
                self.find_earlier_starts(request, &partitions, &mut spans)
                    .await?;
            }

            Ok(spans)
        })
    }

    /// Moves the start of each span back through the account's records under earlier pseudonym
    /// keys. Those need not be selected, and can be in any of `partitions`.
    async fn find_earlier_starts(
        &self,
        request: &DisclosureRequest,
        partitions: &BTreeSet<u16>,
        spans: &mut NumberSpans,
    ) -> Result<(), CallFailure> {
        let mut links: Vec<NumberLink> = Vec::new();
        let mut asked: Vec<RecordId> = spans.0.keys().map(|key| key.id).collect();
        for _ in 0..request.pseudonym_keys() {
            let known = links.len();
            for page in asked.chunks(PAGE) {
                for &partition in partitions {
                    let shard = ShardId {
                        jurisdiction: request.jurisdiction,
                        partition,
                    };
                    let message = ReadNumberLinks::new(shard, request.clone(), page.to_vec());
                    let call = calls::READ_NUMBER_LINKS;
                    links.extend(self.cluster.ask_shard(shard, call, &message).await?);
                }
            }

            asked = links[known..]
                .iter()
                .filter_map(|link| link.earlier)
                .collect();
        }

        spans.move_starts(&links);
        Ok(())
    }

    async fn read_spans(
        &self,
        request: &DisclosureRequest,
        partition: u16,
        labels: &[&Label],
        spans: &mut NumberSpans,
    ) -> Result<(), CallFailure> {
        let shard = ShardId {
            jurisdiction: request.jurisdiction,
            partition,
        };
        let message = ReadNumberSpans {
            shard,
            request: request.clone(),
            records: labels
                .iter()
                .map(|label| (label.position(partition), label.record))
                .collect(),
        };

        let shard = message.shard;
        let found = self
            .cluster
            .ask_shard(shard, calls::READ_NUMBER_SPANS, &message)
            .await?;
        for (label, span) in labels.iter().zip(found) {
            if let Some(span) = span {
                spans.insert(label, span);
            }
        }

        if request.purpose == Purpose::Search {
            let ends = self
                .cluster
                .ask_shard(shard, calls::READ_NUMBER_ENDS, &message)
                .await?;
            for (label, ends) in labels.iter().zip(ends) {
                spans
                    .0
                    .entry(record_key(label))
                    .and_modify(|known| known.1 = ends);
            }
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_does_not_get_the_start_of_another_with_its_id() {
        let shared_id = RecordId([1; 16]);
        let earlier_id = RecordId([2; 16]);
        let label = |index| Label {
            sid: SessionId([1; 32]),
            block: 0,
            index,
            jurisdiction: "DE".parse().expect("a jurisdiction"),
            edge: "edge-1".parse().expect("a name"),
            record: shared_id,
            pseudonym_version: 2,
            subject: SubjectPseudonym([1; 16]),
            category: Category::Phone,
            minute: Minute(20),
        };
        let earlier = NumberSpan::new(Minute(10), NumberEnd::NotBefore(Minute(20)));
        let repetition = NumberSpan::new(Minute(20), NumberEnd::At(Minute(20)));
        let replacement = NumberSpan::new(Minute(20), NumberEnd::Open);

        let mut spans = NumberSpans::default();
        spans.insert(&label(0), repetition);
        spans.insert(&label(1), replacement);
        spans.move_starts(&[
            NumberLink::new(shared_id, repetition, Some(earlier_id)),
            NumberLink::new(shared_id, replacement, None),
            NumberLink::new(earlier_id, earlier, None),
        ]);

        let joined = NumberSpan::new(Minute(10), repetition.end);
        assert_eq!(spans.of(&label(0)), Some(joined));
        assert_eq!(spans.of(&label(1)), Some(replacement));
    }
}
