//! Tells an authority that a restore or a recovery may have lost data that concern its order.
//!
//! Every function takes the times of storage whose data may be lost, and says nothing if there are
//! none.

use crate::cover::Period;
use crate::formatting::format_minute;
use crate::language::Language;
use crate::texts::loss as text;

/// The further statements of a document that a loss can make false.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Statements {
    /// The document has records.
    pub(crate) has_records: bool,
    /// It says when an account had a phone number.
    pub(crate) has_numbers: bool,
    /// It says who used a phone number or an IP address.
    pub(crate) has_search: bool,
}

/// Returns the reservation of a letter which says that nothing was found.
pub fn reservation(losses: &[Period], language: Language) -> Option<String> {
    let mut losses = losses.to_vec();
    losses.sort();

    // The partitions of a jurisdiction each have their own record of one failure.
    losses.dedup_by(|later, earlier| {
        let overlaps = later.from <= earlier.to;
        if overlaps {
            earlier.to = earlier.to.max(later.to);
        }
        overlaps
    });

    let [between, and] = [text::BETWEEN, text::AND].map(|word| language.of(word));
    let describe = |loss: &Period| {
        let [from, to] = [loss.from, loss.to].map(format_minute);
        format!("{between} {from} {and} {to}")
    };
    let times: Vec<String> = losses.iter().map(describe).collect();
    (!times.is_empty()).then(|| text::lost(language, &times.join(", ")))
}

/// Returns the reservation of a document that also makes `statements`.
pub(crate) fn full_reservation(
    losses: &[Period],
    statements: Statements,
    language: Language,
) -> Option<String> {
    let further = [
        (statements.has_numbers, text::NUMBERS),
        (statements.has_search, text::SEARCHES),
        (statements.has_records, text::DELETIONS),
    ];
    let further = further
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, texts)| language.of(texts));
    let first = reservation(losses, language)?;
    Some(further.fold(first, |text, sentence| format!("{text} {sentence}")))
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn overlapping_losses_are_named_once() {
        let at = |hour: u64| Timestamp::from_seconds(hour * 3600);
        let losses = [(8, 9), (2, 4), (1, 3)].map(|(from, to)| Period {
            from: at(from),
            to: at(to),
        });
        let text = reservation(&losses, Language::English).expect("a reservation");
        let times = "stored between 1970-01-01 01:00 and 1970-01-01 04:00, \
                     between 1970-01-01 08:00 and 1970-01-01 09:00 (UTC)";
        assert!(text.contains(times), "{text}");
        assert_eq!(reservation(&[], Language::English), None);
    }
}
