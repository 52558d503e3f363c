//! Joins the periods of a phone number that an account has confirmed under several of its
//! pseudonyms (docs/explanation/cryptography.md section 15). The vaults know each pseudonym's part
//! alone.

use bailiwick_types::Timestamp;

use super::in_force::InForce;
use super::opened::DisclosedRecord;

/// Gives all confirmations of an unbroken holding its first start and its last end. The records
/// must still name their pseudonyms, and `account_of` returns the account of each. A record that
/// may be forged joins nothing.
pub fn join_periods(records: &mut [DisclosedRecord], account_of: impl Fn(&str) -> String) {
    let holder = |record: &DisclosedRecord| {
        (
            account_of(&record.account),
            record.account_deleted_at.clone(),
            record.value.clone(),
        )
    };

    let mut numbers: Vec<&mut DisclosedRecord> = records
        .iter_mut()
        .filter(|record| record.in_force.is_some())
        .filter(|record| !record.storage.as_ref().is_some_and(|stored| stored.suspect))
        .collect();
    numbers
        .sort_by_cached_key(|record| (holder(record), Timestamp::parse_rfc3339(&record.at).ok()));

    for holding in numbers.chunk_by_mut(|a, b| holder(a) == holder(b) && continues(a, b)) {
        let last = &holding[holding.len() - 1];
        let end = last.in_force.clone();
        let doubt = last.doubt.clone();
        let start = holding
            .iter()
            .filter_map(|record| Some(record.in_force.as_ref()?.from.clone()))
            .min();

        let has_end = doubt.is_some() || end.as_ref().is_some_and(|span| span.until.is_some());
        for record in holding {
            // A reported end is never set aside.
            let is_exact = record
                .in_force
                .as_ref()
                .is_some_and(|span| span.until.is_some());
            if !is_exact && (has_end || record.doubt.is_none()) {
                record.in_force.clone_from(&end);
                record.doubt.clone_from(&doubt);
            }
            if let Some((span, start)) = record.in_force.as_mut().zip(start.as_ref()) {
                span.from.clone_from(start);
            }
        }
    }
}

/// Returns whether the account kept a number from one confirmation until the next. The vaults stop
/// a period with a lower bound in the minute in which another pseudonym repeats its number. The
/// later period begins in that minute, unless the vaults have linked it to the earlier one.
fn continues(record: &DisclosedRecord, next: &DisclosedRecord) -> bool {
    match (&record.in_force, &next.in_force) {
        (Some(span), Some(later)) if record.account != next.account => {
            let has_reported_end = span.until.is_some() || record.doubt.is_some();
            (last_minute(span) == Some(&later.from) || span.from == later.from)
                && (!has_reported_end || last_minute(span) == last_minute(later))
        }
        (span, later) => span == later,
    }
}

fn last_minute(span: &InForce) -> Option<&String> {
    span.until.as_ref().or(span.at_least_until.as_ref())
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::doubt::DoubtfulEnd;
    use bailiwick_answer::elsewhere::Elsewhere;
    use bailiwick_client::numbers::NumberEnd::{self, At, NotBefore, Open};
    use bailiwick_client::numbers::{Doubt, DoubtfulEnding};
    use bailiwick_types::{Minute, SubjectPseudonym};

    use super::*;
    use crate::disclose::opened::Storage;

    /// Returns a record whose period starts with its confirmation. A pseudonym's first letter is
    /// its account.
    fn number(pseudonym: &str, at: u32, end: NumberEnd) -> DisclosedRecord {
        DisclosedRecord {
            index: at,
            record: String::new(),
            kind: "phone",
            value: "+493023125114".to_owned(),
            port: None,
            circumstances: None,
            at: Minute(at).to_string(),
            in_force: Some(InForce::new(Minute(at), end)),
            elsewhere: Elsewhere::default(),
            doubt: None,
            storage: None,
            account_deleted_at: None,
            earlier_account_deleted_at: None,
            account: pseudonym.to_owned(),
            subject: None,
        }
    }

    fn unconfirmed(pseudonym: &str, at: u32, end: Minute) -> DisclosedRecord {
        let ending = DoubtfulEnding::new(SubjectPseudonym([1; 16]), end, Doubt::Unconfirmed);
        DisclosedRecord {
            doubt: Some(DoubtfulEnd::from(&ending)),
            ..number(pseudonym, at, NotBefore(end))
        }
    }

    fn join(mut records: [DisclosedRecord; 2]) -> [DisclosedRecord; 2] {
        join_periods(&mut records, |pseudonym| pseudonym[..1].to_owned());
        records
    }

    #[test]
    fn a_number_under_two_pseudonyms_has_one_period() {
        let second = Minute(20);
        let later = Minute(30);
        for (first_end, end) in [
            (NotBefore(second), Open),
            (NotBefore(second), NotBefore(second)),
            (NotBefore(second), At(later)),
            (At(second), At(second)),
        ] {
            let last = match end {
                NotBefore(minute) => unconfirmed("a2", 20, minute),
                _ => number("a2", 20, end),
            };

            let expected = (Some(InForce::new(Minute(10), end)), last.doubt.clone());
            for record in join([last, number("a1", 10, first_end)]) {
                assert_eq!(
                    (record.in_force, record.doubt),
                    expected,
                    "{first_end:?} {end:?}"
                );
            }
        }
    }

    #[test]
    fn a_period_that_the_vaults_have_linked_gives_its_end_to_the_earlier_record() {
        let whole = Some(InForce::new(Minute(10), At(Minute(30))));
        let linked = DisclosedRecord {
            in_force: whole.clone(),
            ..number("a2", 20, Open)
        };
        for record in join([linked, number("a1", 10, NotBefore(Minute(20)))]) {
            assert_eq!(record.in_force, whole);
        }
    }

    #[test]
    fn a_break_another_user_or_a_forgery_keeps_the_periods_apart() {
        let repeated = || number("a1", 10, NotBefore(Minute(20)));
        let deleted = DisclosedRecord {
            account_deleted_at: Some(Minute(20).to_string()),
            ..repeated()
        };

        let forged = DisclosedRecord {
            storage: Some(Storage {
                stored_from: String::new(),
                stored_until: String::new(),
                suspect: true,
            }),
            ..repeated()
        };

        let other_number = DisclosedRecord {
            value: "+493023125115".to_owned(),
            ..repeated()
        };
        for first in [
            number("a1", 10, At(Minute(20))),
            number("a1", 10, NotBefore(Minute(19))),
            number("a2", 10, NotBefore(Minute(20))),
            number("a1", 10, At(Minute(25))),
            unconfirmed("a1", 10, Minute(20)),
            unconfirmed("a1", 10, Minute(25)),
            number("b1", 10, NotBefore(Minute(20))),
            deleted,
            forged,
            other_number,
        ] {
            let records = [first, number("a2", 20, Open)];
            assert_eq!(join(records.clone()), records);
        }
    }
}
