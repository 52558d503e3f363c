//! Builds and merges the entry of one subject in a file of search results, and reads its proofs.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::Canonical;
use bailiwick_envelope::search::FoundRecord;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{Category, Minute, SubjectPseudonym, Timestamp};

use super::logins::Login;
use super::{Confirmation, FoundError, FoundPerson};

impl FoundPerson {
    pub(super) fn new(
        subject: SubjectPseudonym,
        mut records: Vec<&FoundRecord>,
        sessions: &mut Vec<String>,
    ) -> Option<Self> {
        records.sort_by_key(|record| record.label.minute);
        let first = records.first()?;
        let last = records.last()?;
        let mut periods = BTreeSet::new();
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
            proofs: records
                .iter()
                .filter(|record| !is_address && periods.insert(record.header.body.kid))
                .map(|record| hex::encode(record.to_bytes()))
                .collect(),
            logins: records
                .iter()
                .filter(|_| is_address)
                .map(|record| Login::new(record, sessions))
                .collect(),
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

    /// Merges in the same subject's search results under another pseudonym key, or for another way of
    /// writing the same phone number.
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
    /// If there are several, returns the one stored last, because approvers need its period's keys
    /// to check it and those are destroyed last. Those stored by `issued_at` come first, because a
    /// later one would be a finding for the reviewers.
    pub(super) fn proof(
        &self,
        end: Minute,
        issued_at: Option<Timestamp>,
    ) -> Result<FoundRecord, FoundError> {
        self.proofs
            .iter()
            .map(|proof| self.read(proof))
            .collect::<Result<Vec<FoundRecord>, _>>()
            .map_err(FoundError::Damaged)?
            .into_iter()
            .filter(|record| record.label.minute < end)
            .max_by_key(|record| {
                let is_earlier = issued_at.is_some_and(|at| !record.origin().is_after(at));
                (is_earlier, record.header.body.opened_at)
            })
            .ok_or_else(|| FoundError::Damaged("a proof is missing".to_owned()))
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
