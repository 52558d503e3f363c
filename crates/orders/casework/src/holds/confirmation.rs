//! Writes the letter that tells an authority which records are preserved, and until when.
//!
//! Nobody has approved a disclosure, so the letter names no jurisdiction, and reads no look-up. It
//! follows from the holds alone, which take the same steps with and without records.

use std::collections::BTreeMap;

use bailiwick_answer::Language;
use bailiwick_answer::spelling::OddSpelling;
use bailiwick_types::account::{number_or_address, unmarked};
use bailiwick_types::{Category, Timestamp};

use super::coverage::{Cover, HoldCoverage};
use crate::correspondence::scope_words::name_kinds;
use crate::texts::confirmation as text;

/// The subject line of the letter, in each language.
pub const SUBJECT: [&str; Language::ALL.len()] = text::SUBJECT;

/// The outcome of a preservation order. It has no `Debug`, because it names people.
#[derive(Default)]
pub struct Confirmation {
    /// The subjects that a hold protects, by the time up to which the stored records
    /// are covered and the time at which that ends.
    pub preserved: BTreeMap<(Timestamp, Timestamp), Vec<String>>,
    /// The subjects that no hold protects.
    pub unprotected: Vec<String>,
    /// The preserved subjects that lack a hold in some jurisdiction, whether or not they have
    /// records there.
    pub partly_protected: Vec<String>,
    /// Whether a hold still waits for reviewers, so that the letter cannot be written yet.
    pub is_waiting: bool,
}

impl Confirmation {
    /// Sorts the `subjects` by what the holds protect.
    pub fn of(subjects: &[String], coverage: &HoldCoverage) -> Self {
        let mut confirmation = Self::default();
        for (position, subject) in subjects.iter().enumerate() {
            let mut terms: Option<(Timestamp, Timestamp)> = None;
            let mut is_whole = true;
            for (_, cover) in coverage.subjects.get(position).into_iter().flatten() {
                match *cover {
                    // Only the earliest times are true of the records in all jurisdictions.
                    Cover::Held { stored_by, until } => {
                        let (earliest, end) = terms.unwrap_or((stored_by, until));
                        terms = Some((earliest.min(stored_by), end.min(until)));
                    }
                    Cover::Waiting => confirmation.is_waiting = true,
                    Cover::Nobody => {}
                    Cover::Open => is_whole = false,
                }
            }

            if terms.is_some() && !is_whole {
                confirmation.partly_protected.push(subject.clone());
            }

            let names = match terms {
                Some(terms) => confirmation.preserved.entry(terms).or_default(),
                None => &mut confirmation.unprotected,
            };
            names.push(subject.clone());
        }

        confirmation
    }

    /// Returns the letter's paragraphs, for an order about these `kinds` of record.
    #[deprecated(note = "use `gate::say`")]
    pub fn paragraphs(&self, kinds: &[Category], language: Language) -> Vec<String> {
        let kinds = name_kinds(kinds, language);
        let mut paragraphs = Vec::new();
        for ((stored_by, until), subjects) in &self.preserved {
            let [stored_by, until] = [stored_by, until].map(|at| minute(*at, language));
            let subjects = list(subjects);
            paragraphs.push(text::preserved(
                language, &kinds, &stored_by, &subjects, &until,
            ));
        }

        let mut subjects = self.preserved.values().flatten();
        if subjects.any(|subject| number_or_address(subject).is_some()) {
            paragraphs.push(language.of(text::BY_SEARCH).to_owned());
        }

        paragraphs.extend(self.preserved.values().flatten().filter_map(|subject| {
            Some(OddSpelling::of(subject)?.not_preserved(unmarked(subject), language))
        }));

        if !self.partly_protected.is_empty() {
            paragraphs.push(text::not_everywhere(
                language,
                &list(&self.partly_protected),
            ));
        }

        if !self.unprotected.is_empty() {
            paragraphs.push(text::unprotected(language, &list(&self.unprotected)));
        }

        paragraphs.push(language.of(text::NO_DISCLOSURE).to_owned());
        paragraphs
    }
}

/// Returns the sentence with which Annex III says for how long the data are preserved.
pub fn preserved_until(until: Timestamp, language: Language) -> String {
    text::until(language, &minute(until, language))
}

/// Lists subjects without the mark with which an order says that one is an account.
fn list(subjects: &[String]) -> String {
    let names: Vec<&str> = subjects.iter().map(|subject| unmarked(subject)).collect();
    names.join(", ")
}

/// Formats a time for a letter. It is rounded down, so a hold covers at least what the letter says.
fn minute(at: Timestamp, language: Language) -> String {
    let written = at.to_string();
    let time = written.get(11..16).unwrap_or_default();
    format!("{}, {time} UTC", language.date(at))
}

#[cfg(test)]
mod tests {
    #![allow(deprecated, reason = "these tests check the writers behind the gate")]
    use super::*;

    const NUMBER: &str = "+33612345678";

    fn held(day: u64) -> Cover {
        Cover::Held {
            stored_by: Timestamp::from_seconds(3_630),
            until: Timestamp::from_seconds(day * 86_400),
        }
    }

    /// Describes an order about a number and an account, with the same covers for both in DE and
    /// FR.
    fn confirmation(covers: [Cover; 2]) -> Confirmation {
        let places = ["DE", "FR"].map(|code| code.parse().expect("a state"));
        let coverage = HoldCoverage {
            subjects: vec![places.into_iter().zip(covers).collect(); 2],
        };
        Confirmation::of(&[NUMBER, "ada"].map(str::to_owned), &coverage)
    }

    #[test]
    fn a_jurisdiction_without_a_hold_gives_every_subject_the_reservation() {
        for (covers, partly_protected, unprotected) in [
            ([held(9), held(4)], 0, 0),
            ([held(9), Cover::Nobody], 0, 0),
            ([held(9), Cover::Open], 2, 0),
            ([Cover::Nobody, Cover::Open], 0, 2),
        ] {
            let confirmation = confirmation(covers);
            assert_eq!(
                confirmation.partly_protected.len(),
                partly_protected,
                "{covers:?}"
            );
            assert_eq!(confirmation.unprotected.len(), unprotected, "{covers:?}");
            assert!(!confirmation.is_waiting);
        }

        assert!(confirmation([held(9), Cover::Waiting]).is_waiting);
    }

    #[test]
    fn the_letter_has_the_earliest_end_and_names_no_jurisdiction() {
        let letter = |covers| {
            confirmation(covers)
                .paragraphs(&[Category::Ip], Language::English)
                .join(" ")
        };
        let whole = letter([held(9), held(4)]);
        for part in [
            "(IP addresses)",
            "1 January 1970, 01:00 UTC",
            "until 5 January 1970, 00:00 UTC",
        ] {
            assert!(whole.contains(part), "{part}: {whole}");
        }

        let partial = letter([held(9), Cover::Open]);
        let (preserved, rest) = partial.split_once("every place").expect("the reservation");
        for list in [preserved, rest] {
            assert!(list.contains("+33612345678, ada"), "{partial}");
        }

        assert!(!partial.contains("FR") && !whole.contains("every place"));
    }
}
