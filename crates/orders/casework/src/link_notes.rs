//! The part of a cover note that says how an order's numbers and addresses led to its subjects.

use std::collections::BTreeMap;
use std::net::IpAddr;

use bailiwick_answer::links::{FitCounts, IgnoredEnd, LinkingRecord, Links};
use bailiwick_envelope::Canonical;
use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_policy::IntakeFindings;
use bailiwick_policy::findings::TargetFit;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::{SubjectPseudonym, Timestamp};
use serde::{Deserialize, Serialize};

use crate::entry::Entered;
use crate::found::LateEnd;

/// The linking records of a request that follows a search, and how many accounts fitted.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LinkNotes {
    /// The number or address, the subject's first pseudonym, and the origin of each proof.
    records: Vec<(String, SubjectPseudonym, RecordOrigin)>,
    fits: BTreeMap<String, FitCounts>,
    /// See [`Entered::elsewhere`].
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    elsewhere: BTreeMap<String, FitCounts>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) late_ends: Vec<LateEnd>,
}

impl LinkNotes {
    /// Takes the notes from a request's proofs and findings.
    pub(crate) fn new(entered: &Entered, key: &PseudonymKey) -> Self {
        let counts = |fit: TargetFit| {
            let counts = FitCounts {
                chosen_among: fit.chosen_among,
                successive_holders: fit.successive_holders,
                rivals: fit.rivals,
                ..FitCounts::default()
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
            elsewhere: entered.elsewhere.clone(),
            late_ends: entered.late_ends.clone(),
        }
    }

    /// Returns whether the request follows no search.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Returns whether the answer must state a reservation because of another jurisdiction's
    /// search.
    pub(crate) fn concerns_others(&self) -> bool {
        !self.elsewhere.is_empty()
    }

    /// Returns whether the answer to an order with this date must state a reservation about a link.
    pub fn has_reservation(&self, issued_at: Option<Timestamp>) -> bool {
        self.has_own_reservation(issued_at)
            || self
                .elsewhere
                .values()
                .any(|counts| counts.has_missing_search)
    }

    /// Works like [`Self::has_reservation`], without other jurisdictions' searches.
    fn has_own_reservation(&self, issued_at: Option<Timestamp>) -> bool {
        let is_after_order =
            |origin: &RecordOrigin| issued_at.is_some_and(|at| origin.is_after(at));
        !self.fits.is_empty()
            || !self.late_ends.is_empty()
            || self
                .records
                .iter()
                .any(|(.., origin)| is_after_order(origin))
    }

    /// Returns whether reviewers must answer for a link. The provider can have seen the order from
    /// `known_from` on.
    pub(crate) fn has_findings(
        &self,
        known_from: Option<Timestamp>,
        thefts: &[DeclaredTheft],
    ) -> bool {
        self.has_own_reservation(known_from)
            || self
                .records
                .iter()
                .any(|(.., origin)| origin.is_suspect(thefts))
    }

    /// Iterates over the subjects to which a record from before the order links one of its numbers.
    pub(crate) fn early_holders(
        &self,
        issued_at: Timestamp,
    ) -> impl Iterator<Item = &SubjectPseudonym> {
        self.records
            .iter()
            .filter(move |(target, _, origin)| {
                target.parse::<IpAddr>().is_err() && !origin.is_after(issued_at)
            })
            .map(|(_, subject, _)| subject)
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

        let ignored_ends = self.late_ends.iter().map(|late| IgnoredEnd {
            target: late.target.clone(),
            account: account(&late.subject),
            stored_at: late.end.stored_at,
            issued_at: late.issued_at,
        });

        let mut fits = self.fits.clone();
        for (target, elsewhere) in &self.elsewhere {
            let counts = fits.entry(target.clone()).or_default();
            counts.has_uncounted_rivals = elsewhere.has_uncounted_rivals;
            counts.is_shared = elsewhere.is_shared;
            counts.has_missing_search = elsewhere.has_missing_search;
        }

        Links {
            ignored_ends: ignored_ends.collect(),
            records: records.collect(),
            fits,
        }
    }
}
