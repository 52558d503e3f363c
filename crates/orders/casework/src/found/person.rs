//! Builds and merges the entry of one subject in a file of search results, and reads its proofs.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::logins::Login;
use super::{Confirmation, FoundError, FoundPerson};

/// How many of a subject's most recently stored confirmations keep their proofs.
const RECENT_PROOFS: usize = 16;

impl FoundPerson {
    pub(super) fn new(
        subject: SubjectPseudonym,
        mut records: Vec<&FoundRecord>,
        sessions: &mut Vec<String>,
    ) -> Option<Self> {
        records.sort_by_key(|record| record.label.minute);
        let first = records.first()?;
        let last = records.last()?;
        let is_address = first.label.category == Category::Ip;

        Some(Self {
            subject,
            key: Some(first.label.pseudonym_version).filter(|version| *version > 1),
            aliases: Vec::new(),
            is_doubtful: false,
            late_end: None,
            records: records.len(),
            first: first.label.minute.to_string(),
            last: last.label.minute.to_string(),
            confirmations: Vec::new(),
            proofs: if is_address {
                Vec::new()
            } else {
                encode_proofs(&records)
            },
            logins: if is_address {
                records
                    .iter()
                    .map(|record| Login::new(record, sessions))
                    .collect()
            } else {
                Vec::new()
            },
        })
    }

    pub(super) fn by_first_pseudonym(&self, key: &PseudonymKey) -> Self {
        let mut person = self.clone();
        if let Some(first) = self
            .key
            .and_then(|number| key.first_pseudonym(number, self.subject))
        {
            (person.subject, person.key) = (first, None);
            person.aliases.push(self.subject);
        }
        person
    }

    pub(super) fn pseudonyms(&self) -> impl Iterator<Item = &SubjectPseudonym> {
        std::iter::once(&self.subject).chain(&self.aliases)
    }

    /// Merges in the same subject's search results under another pseudonym key, or for another way
    /// of writing the same phone number.
    pub(super) fn add(&mut self, other: &Self) {
        self.aliases.extend_from_slice(&other.aliases);
        self.add_logins(other);
        self.confirmations = [self.confirmations(), other.confirmations()].concat();
        self.records += other.records;
        self.first = other.first.as_str().min(&self.first).to_owned();
        self.last = other.last.as_str().max(&self.last).to_owned();
        self.proofs.extend_from_slice(&other.proofs);
    }

    /// Returns the times at which the subject confirmed the phone number. If the search results
    /// list none, uses the times of the first and last matching records.
    pub(super) fn confirmations(&self) -> Vec<Confirmation> {
        if !self.confirmations.is_empty() {
            return self.confirmations.clone();
        }
        [&self.first, &self.last]
            .into_iter()
            .filter_map(|text| Timestamp::parse_rfc3339(text).ok())
            .map(|at| Confirmation {
                at: at.minute().0,
                ..Confirmation::default()
            })
            .collect()
    }

    /// Returns a record which proves that this subject had the number or address before `end`, the
    /// end of the order's window. Approvers accept no later record.
    ///
    /// With `issued_at`, it takes each key period's first stored record, and prefers those stored
    /// by then, because a later one would be a finding for the reviewers. Among those it returns
    /// the last period's, because approvers need its keys and those are destroyed last.
    ///
    /// Without `issued_at`, it returns the latest confirmation. If only a doubtful record makes the
    /// subject a holder, it is that one.
    pub(super) fn proof(
        &self,
        end: Minute,
        issued_at: Option<Timestamp>,
    ) -> Result<FoundRecord, FoundError> {
        let mut records = self
            .proofs
            .iter()
            .map(|proof| self.read(proof))
            .collect::<Result<Vec<FoundRecord>, _>>()
            .map_err(FoundError::Damaged)?;
        records.retain(|record| record.label.minute < end);
        records.sort_by_key(|record| record.manifest.edge_time);

        let mut periods = BTreeSet::new();
        let best = match issued_at {
            None => records
                .into_iter()
                .max_by_key(|record| (record.label.minute, self.is_suspect(record))),
            Some(at) => records
                .into_iter()
                .filter(|record| periods.insert(record.header.body.kid))
                .max_by_key(|record| (!record.origin().is_after(at), record.header.body.opened_at)),
        };
        best.ok_or_else(|| FoundError::Damaged("a proof is missing".to_owned()))
    }

    /// Returns the proof of the earliest confirmation.
    pub(super) fn first_proof(&self) -> Option<FoundRecord> {
        self.proofs
            .iter()
            .filter_map(|proof| self.read(proof).ok())
            .min_by_key(|record| record.label.minute)
    }

    fn is_suspect(&self, record: &FoundRecord) -> bool {
        let stored_at = record.manifest.edge_time.seconds();
        self.confirmations
            .iter()
            .any(|known| known.stored.suspect && known.stored.at == stored_at)
    }

    pub(super) fn read(&self, proof: &str) -> Result<FoundRecord, String> {
        let bytes = hex::decode(proof).map_err(|error| error.to_string())?;
        let record = FoundRecord::from_bytes(&bytes).map_err(|error| error.to_string())?;
        if self
            .pseudonyms()
            .any(|subject| *subject == record.label.subject)
        {
            Ok(record)
        } else {
            Err("a proof is about another person".to_owned())
        }
    }
}

/// Encodes the proofs of a subject's confirmations, which are sorted by minute. A proof is large,
/// so it keeps only the first of each key period, and the recent ones, which may be later than an
/// order.
fn encode_proofs(records: &[&FoundRecord]) -> Vec<String> {
    let mut recent: Vec<usize> = (0..records.len()).rev().collect();
    recent.sort_by_key(|index| Reverse(records[*index].manifest.edge_time));
    recent.truncate(RECENT_PROOFS);

    let mut periods = BTreeSet::new();
    records
        .iter()
        .enumerate()
        .filter(|(index, record)| periods.insert(record.header.body.kid) || recent.contains(index))
        .map(|(_, record)| hex::encode(record.to_bytes()))
        .collect()
}

/// Groups records by subject.
pub(super) fn people<'a>(
    records: impl Iterator<Item = &'a FoundRecord>,
    sessions: &mut Vec<String>,
) -> Vec<FoundPerson> {
    let mut people: BTreeMap<SubjectPseudonym, Vec<&FoundRecord>> = BTreeMap::new();
    for record in records {
        people.entry(record.label.subject).or_default().push(record);
    }
    people
        .into_iter()
        .filter_map(|(subject, records)| FoundPerson::new(subject, records, sessions))
        .collect()
}
