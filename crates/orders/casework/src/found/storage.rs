//! Notes when the records that a search found were stored, so that a record from after the order or
//! from a theft never displaces another (docs/explanation/cryptography.md section 14).

use std::collections::BTreeMap;

use bailiwick_client::numbers::NumberSpans;
use bailiwick_client::search::SearchResult;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::{Category, SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use super::{Confirmation, FoundFile};

/// How a record came to be stored. The default stands for a record about which nothing is noted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Storage {
    /// The edge's time, in seconds since 1970.
    pub(super) at: u64,
    /// Whether a thief may have sent the record.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) suspect: bool,
}

impl Storage {
    fn of_record(record: &FoundRecord, thefts: &[DeclaredTheft]) -> Self {
        let origin = record.origin();
        Self {
            at: origin.stored_at.seconds(),
            suspect: origin.is_suspect(thefts),
        }
    }

    pub(super) fn is_unknown(&self) -> bool {
        *self == Self::default()
    }

    /// Returns whether somebody who knew of an order with this date, or a thief, may have sent the
    /// record.
    pub(super) fn is_doubtful(self, issued_at: Timestamp) -> bool {
        self.suspect || self.at > issued_at.seconds()
    }
}

impl FoundFile {
    /// Adds when each person had the number, so that an order finds the holder during its window.
    #[must_use]
    pub fn with_spans(mut self, result: &SearchResult, spans: &NumberSpans) -> Self {
        let grouped = group_records(result);
        for searched in self
            .searched
            .iter_mut()
            .filter(|entry| entry.kind == Category::Phone)
        {
            for person in &mut searched.people {
                person.confirmations = grouped
                    .get(&(searched.identifier, person.subject))
                    .into_iter()
                    .flatten()
                    .map(|record| Confirmation {
                        at: record.label.minute.0,
                        until: spans
                            .of(&record.label)
                            .and_then(|span| Some(span.end.minute()?.0)),
                        ends: spans.ends_of(&record.label).to_vec(),
                        stored: Storage::default(),
                    })
                    .collect();
            }
        }

        self
    }

    /// Adds when each record was stored, and whether one of `thefts` concerns it. Call this after
    /// [`Self::with_spans`]. Even a search that found one subject needs this, because its result
    /// is compared with those of other jurisdictions.
    #[must_use]
    pub fn with_storage(mut self, result: &SearchResult, thefts: &[DeclaredTheft]) -> Self {
        let grouped = group_records(result);
        for searched in &mut self.searched {
            for person in &mut searched.people {
                let records = grouped.get(&(searched.identifier, person.subject));
                let mut records = records.cloned().unwrap_or_default();
                for (confirmation, record) in person.confirmations.iter_mut().zip(&records) {
                    confirmation.stored = Storage::of_record(record, thefts);
                }
                records.sort_by_key(|record| record.label.minute);
                for (login, record) in person.logins.iter_mut().zip(records) {
                    login.stored = Storage::of_record(record, thefts);
                }
            }
        }
        self
    }
}

/// The records of each number or address and subject, in the sequence of the result.
type Records<'a> = BTreeMap<(SubjectPseudonym, SubjectPseudonym), Vec<&'a FoundRecord>>;

fn group_records(result: &SearchResult) -> Records<'_> {
    let mut records = Records::new();
    for finding in &result.findings {
        let person = (finding.identifier, finding.record.label.subject);
        records.entry(person).or_default().push(&finding.record);
    }
    records
}
