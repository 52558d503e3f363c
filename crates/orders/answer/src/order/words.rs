//! The sentences of the letter that answers a whole order, in English, French and German.

use bailiwick_envelope::approval::RefusalCode;

use super::Outcome;
use crate::grounds::Grounds;
use crate::language::Language;
use crate::language::Text;
pub(super) use crate::texts::order::*;

pub(super) const COLUMNS: [Text; 3] = [COLUMN_TARGET, COLUMN_RESULT, COLUMN_DETAILS];

impl Outcome {
    /// Returns the outcome in a few words.
    pub fn label(&self, language: Language) -> &'static str {
        language.of(match self {
            Self::Disclosed { .. } => LABEL_DISCLOSED,
            Self::NotEnclosed => LABEL_NOT_ENCLOSED,
            Self::Unreadable { .. } => LABEL_UNREADABLE,
            Self::Open => LABEL_OPEN,
            Self::Refused => LABEL_REFUSED,
            Self::NotHeld { .. } => LABEL_NOT_HELD,
            Self::NothingOfAccount { .. } | Self::NothingOfAccounts { .. } => LABEL_NO_RECORDS,
            Self::FormerHolder { .. }
            | Self::Unassigned { .. }
            | Self::OtherPorts(_)
            | Self::Ambiguous(_)
            | Self::Shared
            | Self::NoneFits(_)
            | Self::NoneFitsAnywhere
            | Self::SuccessiveHolders(_) => LABEL_NOT_ATTRIBUTED,
            Self::SearchIncomplete { .. }
            | Self::RestNotSearched
            | Self::NotSearched
            | Self::OddSpelling => LABEL_NOT_SEARCHED,
        })
    }
}

/// Returns the paragraphs that explain a refusal. They never say that records do not exist, because
/// a refused request may have some, whichever code its reviewers chose.
pub fn refusal_reasons(grounds: &Grounds, code: RefusalCode, language: Language) -> Vec<String> {
    let has_reason = grounds.codes(code) != [RefusalCode::DataNotHeld];
    let reasons = has_reason.then(|| grounds.reasons(code, language));
    let paragraphs = [
        reasons.unwrap_or_default(),
        grounds.remedy(code, language),
        grounds.recourse(code, language).to_owned(),
        grounds.legal_basis(code, language),
    ];
    paragraphs
        .into_iter()
        .filter(|paragraph| !paragraph.is_empty())
        .collect()
}

/// Returns the paragraphs about a request that was recalled after its records had been released.
pub fn stopped_reasons(language: Language) -> Vec<String> {
    let text = language.of(STOPPED_CARRYING_OUT_PART);
    vec![text.to_owned()]
}
