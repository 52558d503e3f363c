//! The JSON form of an [`Outline`], which recipients of 1.7.0 read too during a rolling upgrade.
//!
//! They refuse an unknown field anywhere but in the heading. A fact without which their letter is
//! still true therefore goes there, and any other stays where they refuse it.

use bailiwick_types::{RequestId, Timestamp};
use serde::{Deserialize, Serialize};

use super::{NO_REQUEST, Outline, Part, Target};
use crate::cover::Period;
use crate::heading::Heading;
use crate::language::Language;
use crate::order_date::OrderDate;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OutlineFile {
    heading: FileHeading,
    language: Language,
    legal_basis: String,
    issued_at: Option<Timestamp>,
    period: Option<Period>,
    targets: Vec<Target>,
    parts: Vec<Part>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    may_lack_records: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_retractions: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_late_undoing: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_unchecked_retractions: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    losses: Vec<Period>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unsearched_before: Option<Timestamp>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    leaves_out_places: bool,
}

#[derive(Serialize, Deserialize)]
struct FileHeading {
    #[serde(flatten)]
    letter: Heading,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    order_date: Option<OrderDate>,
    /// [`Part::searched_at`] of each part that has one, with its request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    searched_at: Vec<(RequestId, Timestamp)>,
}

impl From<Outline> for OutlineFile {
    fn from(outline: Outline) -> Self {
        let dated = |part: &Part| Some((part.request, part.searched_at?));
        Self {
            heading: FileHeading {
                letter: outline.heading,
                order_date: outline.order_date,
                searched_at: outline.parts.iter().filter_map(dated).collect(),
            },
            language: outline.language,
            legal_basis: outline.legal_basis,
            issued_at: outline.issued_at,
            period: outline.period,
            targets: outline.targets,
            parts: outline.parts,
            may_lack_records: outline.may_lack_records,
            has_retractions: outline.has_retractions,
            has_late_undoing: outline.has_late_undoing,
            has_unchecked_retractions: outline.has_unchecked_retractions,
            losses: outline.losses,
            unsearched_before: outline.unsearched_before,
            leaves_out_places: outline.leaves_out_places,
        }
    }
}

impl From<OutlineFile> for Outline {
    fn from(mut file: OutlineFile) -> Self {
        for part in &mut file.parts {
            // Release 1.5.0 marks such a part by giving it no targets.
            part.is_unmentioned |= part.request == NO_REQUEST && part.targets.is_empty();
            part.searched_at = file
                .heading
                .searched_at
                .iter()
                .find(|(request, _)| *request == part.request)
                .map(|(_, at)| *at);
        }

        Self {
            heading: file.heading.letter,
            language: file.language,
            legal_basis: file.legal_basis,
            issued_at: file.issued_at,
            order_date: file.heading.order_date,
            period: file.period,
            targets: file.targets,
            parts: file.parts,
            may_lack_records: file.may_lack_records,
            has_retractions: file.has_retractions,
            has_late_undoing: file.has_late_undoing,
            has_unchecked_retractions: file.has_unchecked_retractions,
            losses: file.losses,
            unsearched_before: file.unsearched_before,
            leaves_out_places: file.leaves_out_places,
        }
    }
}
