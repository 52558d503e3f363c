//! Sorts the offences that the order's form offers into groups.

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_policy::Law;
use bailiwick_policy::vocabulary::{CaseType, DataCategory};
use bailiwick_types::Name;

use super::fields::OptionGroup;
use crate::capitalised;
use crate::words::{arrival, codes, offences, typing as w};

/// The code of an offence for which the policy has no rule of its own.
const OTHER: &str = "other";

/// Returns the offences of speech and politics, the ordinary ones, and those that the law lists.
///
/// A listed offence is exempt from some rules, so it must not replace the wider kind that it
/// resembles.
pub(super) fn groups(language: Language, law: &Law) -> Vec<OptionGroup> {
    let safeguards = &law.safeguards;
    let mut protected: Vec<&str> = safeguards
        .refused_offences
        .keys()
        .chain(&safeguards.speech_offences)
        .map(Name::as_str)
        .collect();
    protected.extend([CaseType::Defamation.as_str(), CaseType::HateSpeech.as_str()]);

    let ordinary: Vec<&str> = CaseType::ALL
        .iter()
        .filter(|kind| **kind != CaseType::NotSpecified)
        .map(|kind| kind.as_str())
        .collect();

    let listed: Vec<&str> = law
        .instruments
        .values()
        .flat_map(|instrument| {
            DataCategory::ALL
                .iter()
                .filter_map(|kind| instrument.terms(*kind))
        })
        .flat_map(|terms| &terms.listed_offences)
        .map(Name::as_str)
        .collect();

    let mut seen = BTreeSet::new();
    [
        (w::SPEECH_OFFENCES, protected, false),
        (w::ORDINARY_OFFENCES, ordinary, false),
        (w::LISTED_OFFENCES, listed, true),
    ]
    .into_iter()
    .map(|(title, codes, is_folded)| OptionGroup {
        title: language.of(title),
        words: codes
            .into_iter()
            .filter(|code| seen.insert(*code))
            .map(str::to_owned)
            .collect(),
        is_folded,
    })
    .filter(|group| !group.words.is_empty())
    .collect()
}

/// Returns the text of an offence's option.
pub(super) fn label(language: Language, code: &str) -> String {
    match CaseType::from_word(code) {
        _ if code == OTHER => language.of(arrival::OTHER_OFFENCE).to_owned(),
        Some(kind) => codes::case_type(language, kind).to_owned(),
        None => capitalised(offences::translate(language, code).unwrap_or(&code.replace('-', " "))),
    }
}
