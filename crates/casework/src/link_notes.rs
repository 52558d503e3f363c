//! The part of a cover note that says how an order's numbers and addresses led to its subjects.

use std::collections::BTreeMap;

use bailiwick_answer::links::{FitCounts, LinkingRecord, Links};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_policy::IntakeFindings;
use bailiwick_policy::findings::TargetFit;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::entry::Entered;

/// The linking records of a request that follows a search, and how many accounts fitted.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkNotes {
    /// The number or address, the subject's first pseudonym, and the origin of each proof.
    records: Vec<(String, SubjectPseudonym, RecordOrigin)>,
    fits: BTreeMap<String, FitCounts>,
}

impl LinkNotes {
    /// Takes the notes from a request's proofs and findings.
    pub(crate) fn new(entered: &Entered, key: &PseudonymKey) -> Self {
        let counts = |fit: TargetFit| {
            let counts = FitCounts {
                chosen_among: fit.chosen_among,
                successive_holders: fit.successive_holders,
                rivals: fit.rivals,
            };
            (fit.target, counts)
        };
        Self {
            records: entered
                .found
                .iter()
                .flat_map(|found| key.by_first_pseudonyms(found).records)
                .map(|(target, record)| (target, record.label.subject, record.origin()))
                .collect(),
            fits: entered
                .document
                .case
                .iter()
                .filter_map(|case| IntakeFindings::from_bytes(&case.findings).ok())
                .flat_map(|findings| findings.fits)
                .map(counts)
                .collect(),
        }
    }

    /// Returns whether the request follows no search.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Returns whether the answer to an order with this date must state a reservation about a link.
    pub fn has_reservation(&self, issued_at: Option<Timestamp>) -> bool {
        let is_late = |origin: &RecordOrigin| issued_at.is_some_and(|at| origin.is_after(at));
        !self.fits.is_empty() || self.records.iter().any(|(.., origin)| is_late(origin))
    }

    /// Returns the links for an answer that calls each subject by `account`.
    pub(crate) fn for_answer(&self, account: impl Fn(&SubjectPseudonym) -> String) -> Links {
        let records = self
            .records
            .iter()
            .map(|(target, subject, origin)| LinkingRecord {
                target: target.clone(),
                account: account(subject),
                origin: origin.clone(),
                is_suspect: false,
            });
        Links {
            records: records.collect(),
            fits: self.fits.clone(),
        }
    }
}
