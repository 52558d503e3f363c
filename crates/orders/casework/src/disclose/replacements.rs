//! Finds the phone numbers whose start is certain, because the account has confirmed another number
//! earlier in the same minute (docs/explanation/cryptography.md section 20).
//!
//! The vaults' traces have no seconds, so they put "or earlier" on every number that begins in the
//! minute of a handover. Only the first of them can continue an earlier period.

use std::collections::BTreeMap;

use bailiwick_types::{Category, Minute, Timestamp};

use super::confirmed_again::minute;
use super::opened::DisclosedRecord;

/// The opened phone records that follow another number of their pseudonym.
#[derive(Debug)]
pub struct Replacements {
    /// The minute in which that other number was last confirmed, by the later record's index.
    previous_number: BTreeMap<u32, Minute>,
}

impl Replacements {
    /// Reads freshly opened records, from which no replaced number has been removed yet. A record
    /// that may be forged proves nothing.
    pub fn find(records: &[DisclosedRecord]) -> Self {
        let mut numbers: Vec<(&DisclosedRecord, Timestamp)> = records
            .iter()
            .filter(|record| record.kind == Category::Phone.as_str())
            .filter(|record| !record.storage.as_ref().is_some_and(|stored| stored.suspect))
            .filter_map(|record| Some((record, Timestamp::parse_rfc3339(&record.at).ok()?)))
            .collect();
        numbers.sort_by_key(|&(record, at)| (&record.account, at));

        let runs: Vec<_> = numbers
            .chunk_by(|(a, _), (b, _)| a.account == b.account && a.value == b.value)
            .collect();

        let mut previous_number = BTreeMap::new();
        for (earlier, later) in runs.iter().zip(runs.iter().skip(1)) {
            let (replaced, replaced_at) = earlier[earlier.len() - 1];
            let (first, first_at) = later[0];
            if replaced.account == first.account && replaced_at < first_at {
                for (record, _) in *later {
                    previous_number.insert(record.index, replaced_at.minute());
                }
            }
        }

        Self { previous_number }
    }

    /// Removes "or earlier" from each number that has replaced another in the minute of its start.
    pub fn settle_starts(&self, records: &mut [DisclosedRecord]) {
        for record in records {
            if let Some(previous) = self.previous_number.get(&record.index)
                && let Some(span) = &record.in_force
                && minute(&span.from) == Some(*previous)
            {
                record.elsewhere.may_start_earlier = false;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::elsewhere::Elsewhere;
    use bailiwick_client::numbers::NumberEnd;

    use super::*;
    use crate::disclose::in_force::InForce;
    use crate::disclose::opened::Storage;

    /// The minute in which every period of these tests begins. It has the seconds 300 to 359.
    const HANDOVER: Minute = Minute(5);

    /// Returns a record with "or earlier". Its index is the second of its confirmation.
    fn number(pseudonym: &str, value: &str, second: u32) -> DisclosedRecord {
        DisclosedRecord {
            index: second,
            record: String::new(),
            kind: "phone",
            value: value.to_owned(),
            port: None,
            circumstances: None,
            at: Timestamp::from_seconds(second.into()).to_string(),
            in_force: Some(InForce::new(HANDOVER, NumberEnd::Open)),
            elsewhere: Elsewhere {
                may_start_earlier: true,
                ..Elsewhere::default()
            },
            doubt: None,
            storage: None,
            account_deleted_at: None,
            earlier_account_deleted_at: None,
            account: pseudonym.to_owned(),
            subject: None,
        }
    }

    /// Returns which of the records keep "or earlier".
    fn marks<const N: usize>(mut records: [DisclosedRecord; N]) -> [bool; N] {
        Replacements::find(&records).settle_starts(&mut records);
        records.map(|record| record.elsewhere.may_start_earlier)
    }

    #[test]
    fn only_the_first_number_of_a_handovers_minute_may_have_begun_earlier() {
        let records = [
            number("a", "+2", 900),
            number("a", "+2", 333),
            number("a", "+1", 323),
            number("a", "+1", 310),
        ];
        assert_eq!(marks(records), [false, false, true, true]);

        let taken_again = [
            number("a", "+1", 310),
            number("a", "+2", 320),
            number("a", "+1", 330),
        ];
        assert_eq!(marks(taken_again), [true, false, false]);
    }

    #[test]
    fn a_replaced_number_that_the_answer_leaves_out_still_settles_the_start() {
        let opened = [number("a", "+1", 323), number("a", "+2", 333)];
        let mut shown = [opened[1].clone()];

        Replacements::find(&opened).settle_starts(&mut shown);
        assert!(!shown[0].elsewhere.may_start_earlier);
    }

    #[test]
    fn the_mark_stays_unless_another_number_is_certainly_earlier_in_that_minute() {
        let forged = DisclosedRecord {
            storage: Some(Storage {
                stored_from: String::new(),
                stored_until: String::new(),
                suspect: true,
            }),
            ..number("a", "+1", 323)
        };
        let login = DisclosedRecord {
            kind: "ip",
            ..number("a", "192.0.2.1", 323)
        };
        let simultaneous = DisclosedRecord {
            index: 0,
            ..number("a", "+1", 333)
        };

        for other in [
            forged,
            login,
            simultaneous,
            number("A", "+1", 323),
            number("a", "+1", 299),
        ] {
            let records = [other.clone(), number("a", "+2", 333)];
            assert_eq!(marks(records), [true, true], "{other:?}");
        }
    }
}
