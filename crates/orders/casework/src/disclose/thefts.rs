//! Applies declared thefts to saved records, which may have been opened before the declaration.
//!
//! A saved record names neither its edge nor the sender of its number's end, so the marks here can
//! cover more than those that the record would get if it were opened now.

use bailiwick_answer::cover::Cover;
use bailiwick_answer::doubt::DoubtfulEnd;
use bailiwick_answer::package::AnswerRecord;
use bailiwick_envelope::ending::Doubt;
use bailiwick_envelope::theft::{DeclaredTheft, Sender};
use bailiwick_types::Timestamp;

pub use crate::declared_thefts::{may_lack_records, read_declared};

/// The declared thefts that concern some saved records.
#[derive(Clone, Debug, Default)]
pub(crate) struct Thefts {
    /// The thefts that had certainly been declared when the records were opened.
    pub(crate) earlier: Vec<DeclaredTheft>,
    /// The thefts that may have been declared after that.
    pub(crate) later: Vec<DeclaredTheft>,
}

impl Thefts {
    /// Sorts thefts for records that were opened at an unknown time after `logged_at`.
    pub(crate) fn around(declared: Vec<DeclaredTheft>, logged_at: Timestamp) -> Self {
        let (earlier, later) = declared
            .into_iter()
            .partition(|theft| theft.declared_at < logged_at);
        Self { earlier, later }
    }

    /// Marks the linking records that a thief may have sent, and returns whether any has changed.
    pub(crate) fn mark_links(&self, cover: &mut Cover) -> bool {
        cover
            .links
            .mark_thefts(&[&self.earlier[..], &self.later[..]].concat())
    }

    /// Marks the records that a thief may have sent, and turns each end of a number that a thief
    /// may have caused into a lower bound. The records had been opened by `opened_by`. Returns
    /// whether any has changed.
    pub(crate) fn mark(&self, records: &mut [AnswerRecord], opened_by: Timestamp) -> bool {
        let had_begun = |declared: &DeclaredTheft| declared.theft.since <= opened_by;
        let parse = |text: &Option<String>| Timestamp::parse_rfc3339(text.as_deref()?).ok();

        // A thief can backdate an ending, so the end's own time does not show who sent it.
        let doubts_ends = self.later.iter().any(had_begun);
        let mut has_changed = false;
        for record in records {
            let is_suspect = match (parse(&record.stored_from), parse(&record.stored_until)) {
                (Some(from), Some(until)) => self
                    .later
                    .iter()
                    .any(|theft| may_have_stored(theft, from, until)),
                // Opening marks no record whose time of storage is unknown.
                _ => self.earlier.iter().chain(&self.later).any(had_begun),
            };
            has_changed |= is_suspect && !record.suspect;
            record.suspect |= is_suspect;

            if doubts_ends && let Some(end) = record.until.take() {
                record.at_least_until = Some(end.clone());
                record.doubt = Some(DoubtfulEnd {
                    doubtful_end: end,
                    doubtful_because: Doubt::Theft,
                    ended_by: None,
                });
                has_changed = true;
            }

            has_changed |= doubts_ends && record.elsewhere.doubt();
            if doubts_ends && let Some(doubt) = &mut record.doubt {
                has_changed |= doubt.ended_by.take().is_some();
                // An unmatched report may be no ending at all, so it keeps its reason.
                if doubt.doubtful_because == Doubt::Unconfirmed {
                    doubt.doubtful_because = Doubt::Theft;
                    has_changed = true;
                }
            }
        }

        has_changed
    }
}

/// Returns whether a thief may have sent a record that some edge stored between `from` and `until`.
fn may_have_stored(declared: &DeclaredTheft, from: Timestamp, until: Timestamp) -> bool {
    // The vaults refuse a stolen edge from its declaration on.
    let is_refused = declared.theft.sender == Sender::Edge && declared.declared_at < from;
    !is_refused && declared.may_have_stored(&declared.theft.name, from, until)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::theft::Theft;
    use bailiwick_testkit::parties::name;

    use super::*;
    use crate::declared_thefts::may_have_hidden;

    fn at(hour: u64) -> Timestamp {
        Timestamp::from_seconds(hour * 3600)
    }

    #[test]
    fn a_theft_hides_records_from_the_requests_entered_before_its_declaration() {
        let theft = Theft::new(Sender::Backend, name("stolen-1"), at(10));
        let declared = [DeclaredTheft::new(theft, at(20))];
        let hidden = [9, 10, 20, 21].map(|hour| may_have_hidden(&declared, at(hour)));
        assert_eq!(hidden, [false, true, true, false]);
    }

    /// The request is logged at hour 20, and its records are opened by hour 30.
    #[test]
    fn saved_records_are_marked_for_thefts_that_their_opening_may_have_missed() {
        use Sender::{Backend, Edge};

        for (sender, since, declared_at, stored, is_suspect, keeps_end) in [
            (Backend, 10, 40, Some(12), true, false),
            (Backend, 10, 40, Some(8), false, false),
            (Edge, 10, 40, Some(12), true, false),
            (Edge, 10, 21, Some(22), false, false),
            // The theft began after the opening.
            (Backend, 35, 40, Some(12), false, true),
            (Backend, 35, 40, None, false, true),
            // The opening knew of the theft, and found that the record has another edge.
            (Edge, 10, 15, Some(12), false, true),
            (Backend, 10, 15, None, true, true),
            (Backend, 10, 40, None, true, false),
        ] {
            let saved = serde_json::json!({
                "record": "0b1c", "kind": "phone", "value": "+33199001214", "at": at(1).to_string(),
                "from": at(1).to_string(), "until": at(2).to_string(),
                "stored_from": stored.map(|hour| at(hour).to_string()),
                "stored_until": stored.map(|hour| at(hour + 1).to_string()),
            });
            let mut records: [AnswerRecord; 1] = [serde_json::from_value(saved).expect("a record")];
            let theft = Theft::new(sender, name("stolen-1"), at(since));
            let thefts = Thefts::around(vec![DeclaredTheft::new(theft, at(declared_at))], at(20));
            let has_changed = thefts.mark(&mut records, at(30));

            let [record] = records;
            assert_eq!(record.suspect, is_suspect, "{thefts:?} {stored:?}");
            let end = Some(at(2).to_string());
            let ends = if keeps_end { (end, None) } else { (None, end) };
            assert_eq!((record.until, record.at_least_until), ends, "{thefts:?}");
            assert_eq!(has_changed, is_suspect || !keeps_end);
        }
    }

    #[test]
    fn a_later_theft_does_not_turn_a_possible_end_into_a_reported_one() {
        for (before, after) in [
            (Doubt::Unconfirmed, Doubt::Theft),
            (Doubt::Unmatched, Doubt::Unmatched),
        ] {
            let saved = serde_json::json!({
                "record": "0b1c", "kind": "phone", "value": "+33199001214", "at": at(1).to_string(),
                "doubtful_end": at(2).to_string(), "doubtful_because": before, "ended_by": at(3).to_string(),
            });
            let mut records: [AnswerRecord; 1] = [serde_json::from_value(saved).expect("a record")];
            let theft = Theft::new(Sender::Backend, name("stolen-1"), at(10));
            let thefts = Thefts::around(vec![DeclaredTheft::new(theft, at(40))], at(20));
            thefts.mark(&mut records, at(30));
            let doubt = records[0].doubt.take().expect("a doubt");
            assert_eq!((doubt.doubtful_because, doubt.ended_by), (after, None));
        }
    }
}
