//! Groups a user's IP records into the rows of the annex. An open client makes hundreds of records
//! a day, so a row stands for consecutive records at one address.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::record::AnswerRecord;
use crate::storage::Timeliness;

/// The most rows of a table that shows every change of address. They fill about a page.
const MAX_SEQUENTIAL_ROWS: usize = 50;
/// In a longer table, other addresses do not interrupt a stretch whose own records are at most this
/// far apart. Devices that are online together would otherwise need a row for each record.
const MAX_INTERRUPTION: Duration = Duration::from_hours(1);

/// Records of one user at one address, which all have the same mark.
pub(crate) struct Stretch<'a> {
    pub(crate) first: &'a AnswerRecord,
    pub(crate) last: &'a AnswerRecord,
    pub(crate) count: usize,
}

/// Returns the stretches of one user's `logins`. Both are sorted by time. A login for which
/// `stands_alone` holds is a stretch of its own.
pub(crate) fn of_user(
    logins: &[AnswerRecord],
    stands_alone: impl Fn(&AnswerRecord) -> bool,
) -> Vec<Stretch<'_>> {
    let sequential = group(logins, &stands_alone, false);
    if sequential.len() <= MAX_SEQUENTIAL_ROWS {
        return sequential;
    }
    group(logins, &stands_alone, true)
}

fn group(
    logins: &[AnswerRecord],
    stands_alone: impl Fn(&AnswerRecord) -> bool,
    may_overlap: bool,
) -> Vec<Stretch<'_>> {
    let mut stretches: Vec<Stretch<'_>> = Vec::new();

    // For each address, the position and the mark of the stretch that can still grow.
    let mut growing = BTreeMap::<&str, (usize, Timeliness)>::new();
    let mut previous = "";
    for login in logins {
        let address = login.value.as_str();
        let mark = Timeliness::of_record(login);
        if stands_alone(login) {
            growing.remove(address);
        } else if let Some(&(position, own_mark)) = growing.get(address)
            && own_mark == mark
            && (previous == address || (may_overlap && is_soon(stretches[position].last, login)))
        {
            stretches[position].last = login;
            stretches[position].count += 1;
            previous = address;
            continue;
        } else {
            growing.insert(address, (stretches.len(), mark));
        }

        stretches.push(Stretch {
            first: login,
            last: login,
            count: 1,
        });
        previous = address;
    }

    stretches
}

fn is_soon(earlier: &AnswerRecord, later: &AnswerRecord) -> bool {
    match [earlier, later].map(|login| Timestamp::parse_rfc3339(&login.at)) {
        [Ok(earlier), Ok(later)] => later.since(earlier) <= MAX_INTERRUPTION,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns a promptly stored login from each of these hosts, so many `minutes` apart.
    fn logins(hosts: impl IntoIterator<Item = u32>, minutes: u64) -> Vec<AnswerRecord> {
        let blank = serde_json::json!({ "kind": "ip", "value": "", "at": "", "record": "" });
        let blank: AnswerRecord = serde_json::from_value(blank).expect("a record");
        let login = |(number, host): (u64, u32)| {
            let at = Timestamp::from_seconds(number * minutes * 60).to_string();
            AnswerRecord {
                value: format!("192.0.2.{host}"),
                stored_from: Some(at.clone()),
                stored_until: Some(at.clone()),
                at,
                ..blank.clone()
            }
        };
        (0..).zip(hosts).map(login).collect()
    }

    /// Counts the records of each stretch. A login with a port stands alone.
    fn counts(logins: &[AnswerRecord]) -> Vec<usize> {
        let stretches = of_user(logins, |login| login.port.is_some());
        stretches.iter().map(|stretch| stretch.count).collect()
    }

    #[test]
    fn a_short_table_shows_every_change_of_address() {
        for minutes in [2, 10_000] {
            assert_eq!(counts(&logins([1, 1, 1, 2, 1, 1], minutes)), [3, 1, 2]);
        }
    }

    #[test]
    fn devices_that_are_online_together_have_one_row_each() {
        let in_turn = |count| (0..count).map(|number: u32| number % 3);
        let busy = logins(in_turn(100_000), 1);
        assert_eq!(counts(&busy), [33_334, 33_333, 33_333]);
        assert_eq!(counts(&logins(in_turn(60), 20)), [20; 3]);
        assert_eq!(counts(&logins(in_turn(60), 21)), [1; 60]);
    }

    #[test]
    fn a_mark_or_a_matched_login_ends_a_stretch() {
        let changes: [fn(&mut AnswerRecord); 4] = [
            |login| login.suspect = true,
            |login| login.stored_from = None,
            |login| login.port = Some(40001),
            |login| {
                login.stored_from = Some("2026-12-01T08:00:00Z".to_owned());
                login.stored_until.clone_from(&login.stored_from);
            },
        ];

        for change in changes {
            let mut alone = logins([1; 7], 2);
            change(&mut alone[4]);
            assert_eq!(counts(&alone), [4, 1, 2]);
            let mut together = logins([1, 2].repeat(40), 2);
            change(&mut together[4]);
            assert_eq!(counts(&together), [2, 40, 1, 37]);
        }
    }
}
