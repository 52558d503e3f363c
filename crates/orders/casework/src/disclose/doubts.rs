//! Adds to opened records the reported ends of phone numbers that are doubtful.

use std::cmp::Reverse;

use bailiwick_answer::doubt::DoubtfulEnd;
use bailiwick_client::numbers::DoubtfulEnding;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::Category;

use super::opened::DisclosedRecord;
use crate::correspondence::accounts::unnamed;

/// Gives each phone number whose stated span stops at a doubtful ending the reason for that.
///
/// If a phone number led to an account and none of its numbers was opened, its logins get the first
/// doubtful ending before the end of the period, because the account may not be the one that the
/// order means. `is_found_by_number` tells that for a subject's display name, which the records
/// must still have as their account.
pub fn add_doubts(
    records: &mut [DisclosedRecord],
    scope: &[ScopeLine],
    endings: &[DoubtfulEnding],
    is_found_by_number: impl Fn(&str) -> bool,
) {
    let mut latest_first = endings.to_vec();
    latest_first.sort_by_key(|ending| Reverse(ending.minute));

    for ending in &latest_first {
        let name = unnamed(&ending.subject);
        let doubt = DoubtfulEnd::from(ending);
        let concerns_logins = is_found_by_number(&name)
            && scope
                .iter()
                .filter(|line| line.subject == ending.subject)
                .any(|line| ending.minute < line.to && line.categories == [Category::Ip]);

        for record in records.iter_mut().filter(|record| record.account == name) {
            let is_concerned = record.in_force.as_ref().map_or(concerns_logins, |span| {
                span.at_least_until.as_ref() == Some(&doubt.doubtful_end)
            });
            if is_concerned {
                record.doubt = Some(doubt.clone());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_answer::elsewhere::Elsewhere;
    use bailiwick_client::numbers::Doubt;
    use bailiwick_types::{Minute, SubjectPseudonym};

    use super::*;
    use crate::disclose::in_force::InForce;

    const SUBJECT: SubjectPseudonym = SubjectPseudonym([1; 16]);

    /// Returns a login, or a phone number that is stated to have lasted at least until a minute.
    fn record(subject: SubjectPseudonym, at_least_until: Option<u32>) -> DisclosedRecord {
        DisclosedRecord {
            index: 0,
            record: String::new(),
            kind: at_least_until.map_or("ip", |_| "phone"),
            value: String::new(),
            port: None,
            circumstances: None,
            at: String::new(),
            in_force: at_least_until.map(|minute| InForce {
                from: String::new(),
                until: None,
                at_least_until: Some(Minute(minute).to_string()),
            }),
            elsewhere: Elsewhere::default(),
            doubt: None,
            storage: None,
            account_deleted_at: None,
            earlier_account_deleted_at: None,
            account: unnamed(&subject),
            subject: None,
        }
    }

    /// The period is from minute 10 to minute 20.
    fn marked(
        records: &mut [DisclosedRecord],
        kind: Category,
        end: u32,
        is_found: bool,
    ) -> Vec<bool> {
        let scope = [ScopeLine {
            subject: SUBJECT,
            categories: vec![kind],
            from: Minute(10),
            to: Minute(20),
        }];
        let ending = DoubtfulEnding::new(SUBJECT, Minute(end), Doubt::Unconfirmed);
        add_doubts(records, &scope, &[ending], |_| is_found);
        records
            .iter()
            .map(|record| record.doubt.is_some())
            .collect()
    }

    #[test]
    fn only_the_number_that_stops_at_a_doubtful_ending_is_marked() {
        let stranger = SubjectPseudonym([2; 16]);
        let mut records = [(SUBJECT, 5), (SUBJECT, 15), (stranger, 5)]
            .map(|(subject, end)| record(subject, Some(end)));
        assert_eq!(
            marked(&mut records, Category::Phone, 5, true),
            [true, false, false]
        );
    }

    #[test]
    fn logins_are_marked_if_the_number_that_led_to_them_may_have_ended() {
        for (end, is_found, is_marked) in [(5, true, true), (5, false, false), (20, true, false)] {
            let mut records = [record(SUBJECT, None)];
            assert_eq!(
                marked(&mut records, Category::Ip, end, is_found),
                [is_marked]
            );
        }
    }

    #[test]
    fn a_later_doubt_does_not_make_earlier_logins_look_certain() {
        let scope = [ScopeLine {
            subject: SUBJECT,
            categories: vec![Category::Ip],
            from: Minute(10),
            to: Minute(20),
        }];
        let endings =
            [5, 15].map(|end| DoubtfulEnding::new(SUBJECT, Minute(end), Doubt::Unmatched));
        let mut records = [record(SUBJECT, None)];
        add_doubts(&mut records, &scope, &endings, |_| true);
        assert_eq!(records[0].doubt, Some(DoubtfulEnd::from(&endings[0])));
    }
}
