//! Tells an authority that its order reaches back further than records are kept.

use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::schedule::DAY;
use bailiwick_types::{Category, Jurisdiction, Timestamp};
use serde::{Deserialize, Serialize};

use crate::language::Language;
use crate::texts::retention as text;

/// The time from which a jurisdiction kept one kind of record when a request was entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionLimit {
    /// The kind of record.
    pub kind: Category,
    /// The number of days for which the policy keeps such records. If it states none, they are lost
    /// with their keys.
    pub days: Option<u32>,
    /// Whether those days count from the end of a phone number.
    pub counts_from_end: bool,
    /// The start of the first minute that was certainly not due for deletion.
    pub kept_from: Timestamp,
}

impl RetentionLimit {
    /// Returns the limit if it can have removed records of a period that starts at `from`, for a
    /// search at `searched_at`. It depends on the policy alone, so it reveals no record or hold.
    pub fn affecting(
        terms: Option<&RetentionTerms>,
        kind: Category,
        from: Timestamp,
        searched_at: Timestamp,
    ) -> Option<Self> {
        let Some(terms) = terms else {
            return Some(Self {
                kind,
                days: None,
                counts_from_end: false,
                kept_from: searched_at,
            });
        };

        let days = terms.of(kind).max;
        let kept_from = searched_at.minus(DAY * days).minute().end();
        let is_phone = kind == Category::Phone;
        // A number that is kept only from its confirmation can be deleted while it is in use.
        let affects_any_period = is_phone && !terms.keeps_numbers_in_use;
        (from < kept_from || affects_any_period).then_some(Self {
            kind,
            days: Some(days),
            counts_from_end: is_phone && terms.keeps_numbers_in_use,
            kept_from,
        })
    }

    /// Returns the reservation of a result from the jurisdiction `place`.
    pub fn describe(&self, place: Jurisdiction, language: Language) -> String {
        let Some(days) = self.days else {
            return match self.kind {
                Category::Ip => text::unstated_addresses(language, place.as_str()),
                Category::Phone => text::unstated_numbers(language, place.as_str()),
            };
        };

        let rule = match self.kind {
            Category::Ip => text::addresses,
            Category::Phone if self.counts_from_end => text::ended_numbers,
            Category::Phone => text::confirmed_numbers,
        };

        let unit = match days {
            1 => text::DAY,
            _ => text::DAYS,
        };

        let instant = self.kept_from.to_string();
        let days = format!("{days} {}", language.of(unit));
        let time = instant.get(11..16).unwrap_or_default();
        let rule = rule(
            language,
            place.as_str(),
            &days,
            &language.date(self.kept_from),
            time,
        );
        format!("{rule} {}", language.of(text::OLDER))
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::proposal::KeptDays;

    use super::*;

    #[test]
    fn a_limit_is_stated_only_if_it_can_have_removed_records_of_the_period() {
        let at = |text| Timestamp::parse_rfc3339(text).expect("an instant");
        let now = at("2026-12-30T00:25:10Z");
        let kept = KeptDays { min: 0, max: 180 };
        let limit = |kind, keeps_numbers_in_use, from| {
            let terms = RetentionTerms {
                ip: kept,
                phone: kept,
                keeps_numbers_in_use,
            };
            RetentionLimit::affecting(Some(&terms), kind, at(from), now)
        };

        let deleted = "2026-07-03T00:25:00Z";
        let kept = "2026-07-03T00:26:00Z";
        assert_eq!(limit(Category::Ip, true, kept), None);
        assert_eq!(limit(Category::Phone, true, kept), None);

        let germany = "DE".parse().expect("a jurisdiction");
        for (limit, rule) in [
            (limit(Category::Ip, true, deleted), "addresses for 180 days"),
            (limit(Category::Phone, true, deleted), "after its end"),
            (limit(Category::Phone, false, kept), "its reported time"),
        ] {
            let text = limit.expect("a limit").describe(germany, Language::English);
            assert!(text.contains(rule), "{text}");
            assert!(text.contains("from 3 July 2026, 00:26 UTC."), "{text}");
        }
    }
}
