//! Applies an account's confirmations in other jurisdictions to its opened records
//! (docs/explanation/cryptography.md section 15).
//!
//! ```text
//! here         A               A              the vault reports one span without an end
//! elsewhere            x               y
//! the answer   A, again at x   A, again at y
//! ```
//! The first row is left out if `x` is before the request's window. The same look-up shows whether
//! a number may have begun or ended under another of the account's pseudonyms here.

use std::ops::Range;

use bailiwick_answer::doubt::DoubtfulEnd;
use bailiwick_answer::elsewhere::{Elsewhere, FormerHolder};
use bailiwick_threshold::Identifier;
use bailiwick_types::{Category, Minute, Timestamp};

use super::opened::DisclosedRecord;
use crate::confirmations::split::StrayEnding;
use crate::confirmations::{Confirmation, Confirmations};

/// One account of an answer, with the result of looking it up.
pub(super) struct CheckedAccount<'a> {
    /// The account, as its records name it.
    pub(super) name: &'a str,
    /// The order's phone numbers that led to it.
    pub(super) found_by: Vec<&'a str>,
    pub(super) confirmations: &'a Confirmations,
    /// The first minute for which the request asks for phone numbers.
    pub(super) start: Minute,
    /// The period that covers both the order and the request.
    pub(super) period: Range<Minute>,
}

impl CheckedAccount<'_> {
    /// Marks the account's records, and removes its numbers that were replaced before the window.
    pub(super) fn apply(&self, records: &mut Vec<DisclosedRecord>) {
        let numbers: Vec<(Minute, String)> = records
            .iter()
            .filter(|record| record.account == self.name)
            .filter_map(|record| Some((confirmed_in(record)?, record.value.clone())))
            .collect();
        let former_holder = self.former_holder(&numbers);
        records.retain_mut(|record| {
            if record.account != self.name {
                return true;
            }

            record.elsewhere.former_holder.clone_from(&former_holder);
            let is_incomplete = !self.confirmations.is_complete;
            if let Some(confirmed) = confirmed_in(record) {
                record.elsewhere.not_asked_elsewhere = is_incomplete;
                self.apply_split(record, confirmed);
                self.limit_span(record, confirmed);

                // A former holder's record carries its mark to the package, which leaves it out.
                let replacement = self.confirmations.replacement(confirmed, self.start);
                return replacement.is_none() || !former_holder.is_empty();
            }

            if numbers.is_empty() && !self.found_by.is_empty() {
                record.elsewhere.not_asked_elsewhere = is_incomplete;
                let confirmed = self.confirmations.last_here_before(self.period.start);
                let split = &self.confirmations.split;
                record.elsewhere.period_not_checked = split.is_unknown;

                let stray = split.endings_since(confirmed).next();
                if let Some(ending) = stray.filter(|ending| ending.minute < self.period.end) {
                    record.doubt.get_or_insert(doubtful_end(ending, None));
                }

                let first_here = self.confirmations.here.first().copied();
                let next =
                    self.next_after(first_here.map_or(confirmed, |first| first.max(confirmed)));
                if let Some(next) = next.filter(|next| next.minute < self.period.end) {
                    self.note_next(&mut record.elsewhere, confirmed, next);
                }
            }

            true
        });
    }

    /// Lists the order's numbers that the account has not confirmed here since it left before the
    /// period. `opened` has the minute and the number of each of its opened phone records.
    fn former_holder(&self, opened: &[(Minute, String)]) -> Vec<FormerHolder> {
        self.found_by
            .iter()
            .filter_map(|number| {
                Some(FormerHolder {
                    number: (*number).to_owned(),
                    confirmed_again: self.left_number_at(number, opened)?.to_string(),
                    suspect: false,
                })
            })
            .collect()
    }

    /// Returns the minute before the period in which the account confirmed a number elsewhere, if
    /// it has not confirmed `number` here since.
    fn left_number_at(&self, number: &str, opened: &[(Minute, String)]) -> Option<Minute> {
        let is_number = |value: &str| {
            Identifier::parse(value)
                .map(|value| value.forms())
                .into_iter()
                .flatten()
                .any(|form| Some(form) == Identifier::parse(number))
        };
        let last_with_number = opened
            .iter()
            .filter(|(_, value)| is_number(value))
            .map(|(at, _)| *at)
            .max();

        // The account may have come back with another number. If that was stored after the order,
        // the search has still led to it.
        let left_after = |last| self.confirmations.replacement(last, self.period.start);
        let left = left_after(self.confirmations.last_here_before(self.period.start))
            .or_else(|| left_after(last_with_number?))?;

        // A confirmation that was not opened may be of the order's number.
        let is_opened = |minute: &Minute| opened.iter().any(|(at, _)| at == minute);
        let are_all_opened = self
            .confirmations
            .here
            .iter()
            .filter(|at| (left..self.period.end).contains(at))
            .all(is_opened);
        let is_back = last_with_number.is_some_and(|last| left <= last);

        (are_all_opened && !is_back).then_some(left)
    }

    /// Returns the first confirmation elsewhere that may be later than one in this minute.
    fn next_after(&self, confirmed: Minute) -> Option<&Confirmation> {
        self.confirmations
            .elsewhere
            .iter()
            .find(|other| confirmed <= other.minute)
    }

    /// Notes the next confirmation elsewhere, and whether only one from after the order would rule
    /// the account out.
    fn note_next(&self, facts: &mut Elsewhere, confirmed: Minute, next: &Confirmation) {
        facts.confirmed_again = Some(next.minute.to_string());
        facts.confirmed_again_suspect = next.is_suspect;
        facts.confirmed_again_late = self.has_left_late(confirmed, next);
    }

    /// Returns whether only a confirmation from after the order, `next` or a later one, would rule
    /// the account out.
    fn has_left_late(&self, confirmed: Minute, next: &Confirmation) -> bool {
        let replacement = self.confirmations.replacement(confirmed, self.period.start);
        replacement.is_none()
            && self
                .confirmations
                .elsewhere
                .iter()
                .any(|other| other.is_late && next.minute <= other.minute)
    }

    /// Limits a number's span to the time that no ending under another pseudonym can have cut, and
    /// marks a start that may continue an earlier span.
    fn apply_split(&self, record: &mut DisclosedRecord, confirmed: Minute) {
        let Confirmations { here, split, .. } = self.confirmations;
        record.elsewhere.period_not_checked = split.is_unknown;
        let Some(span) = &mut record.in_force else {
            return;
        };

        let start = minute(&span.from).unwrap_or(confirmed);
        record.elsewhere.may_start_earlier = split.is_handover(start);
        let (earlier, later): (Vec<&StrayEnding>, Vec<&StrayEnding>) = split
            .endings_of(start)
            .partition(|ending| ending.minute < confirmed);
        if let Some(ending) = earlier.last() {
            let resumed = here.iter().copied().filter(|at| ending.minute < *at);
            span.from = resumed.fold(confirmed, Minute::min).to_string();
            record.elsewhere.may_start_earlier = true;
        }

        let end = span
            .until
            .as_deref()
            .or(span.at_least_until.as_deref())
            .and_then(minute);
        if let Some(ending) = later
            .first()
            .filter(|ending| end.is_none_or(|end| ending.minute < end))
        {
            let despite_doubt = record.doubt.take().and_then(|doubt| doubt.ended_by);
            record.doubt = Some(doubtful_end(ending, span.until.take().or(despite_doubt)));
            span.at_least_until = Some(ending.minute.to_string());
        }
    }

    /// Shortens a number's span so that it contains no certain absence, and marks a possible one.
    fn limit_span(&self, record: &mut DisclosedRecord, confirmed: Minute) {
        let next = self.next_after(confirmed);
        let Some(span) = &mut record.in_force else {
            if let Some(next) = next {
                self.note_next(&mut record.elsewhere, confirmed, next);
            }
            return;
        };

        let Confirmations {
            here, elsewhere, ..
        } = self.confirmations;
        let start = minute(&span.from).unwrap_or(confirmed);
        let return_after = |away: &Confirmation| {
            let later = here.iter().copied().filter(|at| away.minute < *at);
            later.fold(confirmed, Minute::min).to_string()
        };

        let mut absences = elsewhere
            .iter()
            .filter(|other| (start..confirmed).contains(&other.minute));

        // Events of the same minute have no known order, so the account may have been back at once.
        let is_certain = |away: &&Confirmation| !away.is_suspect && !here.contains(&away.minute);
        if let Some(away) = absences.clone().rfind(is_certain) {
            span.from = return_after(away);
            record.elsewhere.may_start_earlier = false;
        }

        let unbroken_from = absences.next_back().map(return_after);
        record.elsewhere.unbroken_from = unbroken_from.filter(|back| *back != span.from);
        let end = span
            .until
            .as_deref()
            .or(span.at_least_until.as_deref())
            .and_then(minute);

        if let Some(next) = next.filter(|next| end.is_none_or(|end| next.minute < end)) {
            self.note_next(&mut record.elsewhere, confirmed, next);
            let despite_doubt = record.doubt.as_ref().and_then(|end| end.ended_by.clone());
            record.elsewhere.at_most_until = span.until.take().or(despite_doubt);
            span.at_least_until = Some(confirmed.to_string());
        } else if let Some(next) = next
            && record
                .doubt
                .as_ref()
                .is_some_and(|end| end.ended_by.is_none())
        {
            // A doubtful end has not ruled the account out, so the court must know what would have.
            record.elsewhere.confirmed_again_late = self.has_left_late(confirmed, next);
        }
    }
}

fn doubtful_end(ending: &StrayEnding, ended_by: Option<String>) -> DoubtfulEnd {
    DoubtfulEnd {
        doubtful_end: ending.minute.to_string(),
        doubtful_because: ending.doubt,
        ended_by,
    }
}

/// Returns the minute of a phone record, or `None` for an IP record.
fn confirmed_in(record: &DisclosedRecord) -> Option<Minute> {
    if record.kind != Category::Phone.as_str() {
        return None;
    }
    minute(&record.at)
}

pub(super) fn minute(text: &str) -> Option<Minute> {
    Some(Timestamp::parse_rfc3339(text).ok()?.minute())
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::ending::{Doubt, NumberTrace, TraceKind};
    use bailiwick_envelope::label::Label;
    use bailiwick_envelope::numbers::NumberEnd;
    use bailiwick_envelope::record::{PhoneRecord, Plaintext};
    use bailiwick_testkit::parties::name;
    use bailiwick_threshold::{OpenedRecord, Opening};
    use bailiwick_types::{RecordId, SessionId, SubjectPseudonym};

    use super::super::in_force::InForce;
    use super::super::opened::disclosed;
    use super::*;
    use crate::confirmations::split::Split;
    use crate::confirmations::tests::confirmed;

    const OLD: &str = "+493023125114";
    const NEW: &str = "+493023125115";

    /// Returns a phone record that was confirmed in the minute `at`, with the vault's span.
    fn number(value: &str, at: u32, from: u32, until: Option<u32>) -> DisclosedRecord {
        let opened = OpenedRecord {
            index: 0,
            label: Label {
                sid: SessionId([1; 32]),
                block: 0,
                index: 0,
                jurisdiction: "DE".parse().expect("a jurisdiction"),
                edge: name("edge-1"),
                record: RecordId([1; 16]),
                pseudonym_version: 1,
                subject: SubjectPseudonym([1; 16]),
                category: Category::Phone,
                minute: Minute(at),
            },
            plaintext: Plaintext::Phone(PhoneRecord {
                digits: value[1..].to_owned(),
                confirmed_at: Minute(at).start(),
            }),
        };

        let mut records = disclosed(&Opening {
            records: vec![opened],
            unopened: Vec::new(),
            contradicted: Vec::new(),
            unfit: Vec::new(),
            tried: 1,
        });

        let end = until.map_or(NumberEnd::Open, |until| NumberEnd::At(Minute(until)));
        DisclosedRecord {
            account: "ada".to_owned(),
            in_force: Some(InForce::new(Minute(from), end)),
            ..records.remove(0)
        }
    }

    fn login(at: u32) -> DisclosedRecord {
        DisclosedRecord {
            kind: "ip",
            in_force: None,
            ..number(OLD, at, at, None)
        }
    }

    /// Applies a result to records of the minutes 100 to 200.
    fn apply(
        found_by: &[&str],
        confirmations: &Confirmations,
        mut records: Vec<DisclosedRecord>,
    ) -> Vec<DisclosedRecord> {
        let account = CheckedAccount {
            name: "ada",
            found_by: found_by.to_vec(),
            confirmations,
            start: Minute(100),
            period: Minute(100)..Minute(200),
        };
        account.apply(&mut records);
        records
    }

    /// Returns each number's `from`, `until`, `confirmed_again` and `at_most_until`, with 0 for
    /// none.
    fn spans(confirmations: &Confirmations, records: Vec<DisclosedRecord>) -> Vec<[u32; 4]> {
        let describe = |record: DisclosedRecord| {
            let span = record.in_force.expect("a span");
            let Elsewhere {
                confirmed_again,
                at_most_until,
                ..
            } = record.elsewhere;
            [Some(span.from), span.until, confirmed_again, at_most_until]
                .map(|text| text.as_deref().and_then(minute).map_or(0, |at| at.0))
        };
        let records = apply(&[], confirmations, records);
        records.into_iter().map(describe).collect()
    }

    #[test]
    fn a_number_is_left_out_only_if_it_was_certainly_replaced_before_the_window() {
        for (elsewhere, expected) in [
            (5, &[[10, 0, 0, 0]][..]),
            (10, &[[10, 0, 10, 0]]),
            (11, &[]),
            (99, &[]),
            (100, &[[10, 0, 100, 0]]),
            (300, &[[10, 0, 300, 0]]),
        ] {
            let found = spans(
                &confirmed(&[10], &[elsewhere]),
                vec![number(OLD, 10, 10, None)],
            );
            assert_eq!(found, expected, "{elsewhere}");
        }

        let mut forged = confirmed(&[10], &[50]);
        forged.elsewhere[0].is_suspect = true;
        let kept = apply(&[OLD], &forged, vec![number(OLD, 10, 10, None)]);
        assert!(kept[0].elsewhere.confirmed_again_suspect);
        assert!(kept[0].elsewhere.former_holder.is_empty());
    }

    const NAMED: RecordId = RecordId([7; 16]);
    const BY_ID: TraceKind = TraceKind::EndingOfRecord(NAMED, Doubt::Unmatched);

    fn split(here: &[u32], traces: &[(u32, TraceKind)]) -> Confirmations {
        let traces: Vec<NumberTrace> = traces
            .iter()
            .map(|(at, kind)| NumberTrace::new(SubjectPseudonym([2; 16]), Minute(*at), *kind))
            .collect();
        Confirmations {
            split: Split::new(&traces),
            ..confirmed(here, &[])
        }
    }

    #[test]
    fn a_start_is_marked_only_if_it_may_continue_another_pseudonyms_number() {
        let handover = split(&[20, 50], &[(20, TraceKind::Handover)]);
        // The vaults have linked the second record to its start, and the third is another number.
        for (at, from, is_marked) in [(20, 20, true), (20, 10, false), (50, 50, false)] {
            let records = apply(&[], &handover, vec![number(OLD, at, from, None)]);
            assert_eq!(records[0].elsewhere.may_start_earlier, is_marked, "{from}");
        }
    }

    #[test]
    fn an_ending_under_another_pseudonym_is_shown_if_it_may_concern_the_number() {
        let record = TraceKind::Record(NAMED);
        let handover = TraceKind::Handover;
        let held_in = |at| TraceKind::EndingOfMinute(Minute(at), Doubt::Unmatched);
        for (traces, until, is_shown) in [
            (&[(20, record), (60, BY_ID)][..], None, true),
            (&[(20, record), (60, BY_ID)], Some(150), true),
            (&[(10, record), (20, handover), (60, BY_ID)], None, true),
            (&[(20, handover), (60, BY_ID)], None, true),
            (&[(10, record), (20, record), (60, BY_ID)], None, true),
            (&[(70, record), (20, record), (60, BY_ID)], None, true),
            (&[(60, held_in(20))], Some(150), true),
            (&[(60, held_in(20)), (90, held_in(20))], None, true),
            (&[(90, held_in(20)), (60, held_in(20))], None, true),
            // The ending has reached its number, or names another one.
            (&[(20, record), (60, BY_ID)], Some(60), false),
            (&[(10, record), (60, BY_ID)], None, false),
            (&[(70, record), (60, BY_ID)], None, false),
            (&[(60, BY_ID)], None, false),
            (&[(60, held_in(10))], None, false),
        ] {
            let before = number(OLD, 20, 20, until);
            let after = apply(&[], &split(&[20], traces), vec![before.clone()]).remove(0);
            let mut expected = (before.in_force, None);
            if is_shown {
                expected.0 = Some(InForce::new(Minute(20), NumberEnd::NotBefore(Minute(60))));
                expected.1 = Some(DoubtfulEnd {
                    doubtful_end: Minute(60).to_string(),
                    doubtful_because: Doubt::Unmatched,
                    ended_by: until.map(|end| Minute(end).to_string()),
                });
            }

            assert_eq!((after.in_force, after.doubt), expected, "{traces:?}");
        }
    }

    #[test]
    fn an_ending_that_names_a_deleted_record_is_shown_for_the_number_before_it() {
        let kept = TraceKind::Record(RecordId([8; 16]));
        // A number that is confirmed in the ending's minute or later has replaced the ended one.
        for (confirmed, is_shown) in [(20, true), (59, true), (60, false), (70, false)] {
            let ended = split(&[confirmed], &[(confirmed, kept), (60, BY_ID)]);
            let record = apply(&[], &ended, vec![number(OLD, confirmed, confirmed, None)]);
            assert_eq!(record[0].doubt.is_some(), is_shown, "{confirmed}");
        }
    }

    #[test]
    fn an_ending_between_two_confirmations_interrupts_the_period() {
        let ended = split(
            &[20, 70, 80],
            &[(20, TraceKind::Record(NAMED)), (60, BY_ID)],
        );
        let record = apply(&[], &ended, vec![number(OLD, 80, 20, None)]).remove(0);
        assert_eq!(
            record.in_force,
            Some(InForce::new(Minute(70), NumberEnd::Open))
        );
        assert!(record.elsewhere.may_start_earlier && record.doubt.is_none());
    }

    #[test]
    fn logins_are_marked_if_their_number_may_have_ended_under_another_pseudonym() {
        for (here, end, is_marked) in [(20, 60, true), (70, 60, false), (20, 200, false)] {
            let ended = split(&[20, here], &[(20, TraceKind::Record(NAMED)), (end, BY_ID)]);
            let records = apply(&[OLD], &ended, vec![login(120)]);
            assert_eq!(records[0].doubt.is_some(), is_marked, "{here} {end}");
        }
    }

    #[test]
    fn a_failed_look_up_of_the_other_pseudonyms_is_stated() {
        let mut unknown = confirmed(&[], &[]);
        unknown.split.is_unknown = true;
        for record in [number(OLD, 20, 20, None), login(120)] {
            assert!(
                apply(&[OLD], &unknown, vec![record])[0]
                    .elsewhere
                    .period_not_checked
            );
        }
    }

    #[test]
    fn reports_that_the_vaults_had_no_room_for_are_stated() {
        let full = split(&[20], &[(30, TraceKind::Overflow)]);
        let records = apply(&[], &full, vec![number(OLD, 20, 20, None)]);
        assert!(records[0].elsewhere.period_not_checked);
    }

    #[test]
    fn a_later_end_in_this_jurisdiction_is_only_an_upper_bound() {
        for (until, expected) in [(120, [10, 120, 0, 0]), (130, [10, 0, 120, 130])] {
            let records = vec![number(OLD, 10, 10, Some(until))];
            assert_eq!(spans(&confirmed(&[10], &[120]), records), [expected]);
        }
        let records = apply(
            &[],
            &confirmed(&[20], &[120]),
            vec![number(OLD, 20, 10, None)],
        );
        let bound = InForce::new(Minute(10), NumberEnd::NotBefore(Minute(20)));
        assert_eq!(records[0].in_force, Some(bound));
    }

    #[test]
    fn a_user_who_moved_away_and_back_has_two_spans() {
        let records = vec![number(OLD, 10, 10, None), number(OLD, 150, 10, None)];
        let expected = [[10, 0, 120, 0], [150, 0, 0, 0]];
        assert_eq!(spans(&confirmed(&[10, 150], &[120]), records), expected);
        // The confirmation with which the user came back is not among the opened records.
        let records = vec![number(OLD, 60, 10, None)];
        assert_eq!(
            spans(&confirmed(&[10, 40, 60], &[20]), records),
            [[40, 0, 0, 0]]
        );
    }

    #[test]
    fn a_confirmation_that_may_not_have_interrupted_a_number_does_not_move_its_start() {
        let mut forged = confirmed(&[10, 60], &[20]);
        forged.elsewhere[0].is_suspect = true;
        for account in [confirmed(&[10, 60], &[10]), forged] {
            let record = apply(&[], &account, vec![number(OLD, 60, 10, None)]).remove(0);
            assert_eq!(
                record.in_force,
                Some(InForce::new(Minute(10), NumberEnd::Open))
            );
            assert_eq!(record.elsewhere.unbroken_from, Some(Minute(60).to_string()));
        }
    }

    #[test]
    fn a_found_account_that_left_before_the_period_is_a_former_holder() {
        let old = || number(OLD, 10, 10, None);
        for (here, records, is_former) in [
            (&[10][..], vec![old()], true),
            (&[10], vec![login(110)], true),
            (&[10, 150], vec![old(), number(NEW, 150, 150, None)], true),
            (&[10, 150], vec![old(), number(OLD, 150, 10, None)], false),
            (&[10, 150], vec![login(160)], false),
            (&[10, 60], vec![number(OLD, 60, 10, None)], false),
            // The account came back before the period, which the vaults learnt after the order.
            (&[10, 60], vec![old(), number(NEW, 60, 60, None)], true),
            (&[10, 55, 60], vec![old(), number(NEW, 60, 60, None)], false),
        ] {
            let records = apply(&[OLD], &confirmed(here, &[50]), records);
            let marks = &records[0].elsewhere.former_holder;
            assert_eq!(marks.len(), usize::from(is_former), "{here:?} {records:?}");
        }

        let unsure = apply(&[OLD], &confirmed(&[10, 150], &[50]), vec![login(160)]);
        assert_eq!(
            unsure[0].elsewhere.confirmed_again,
            Some(Minute(50).to_string())
        );

        // The account had its first number here only after the one elsewhere.
        let arrived = apply(&[OLD], &confirmed(&[150], &[50]), vec![login(160)]);
        assert_eq!(arrived[0].elsewhere, Elsewhere::default());
    }

    #[test]
    fn a_confirmation_that_was_stored_after_the_order_makes_no_former_holder() {
        for (issued_at, is_late) in [(9_999, true), (10_000, false)] {
            let mut moved = confirmed(&[10], &[50]);
            moved.ignore_late(Timestamp::from_seconds(issued_at), Minute(100));
            for record in [number(OLD, 10, 10, None), login(110)] {
                let facts = apply(&[OLD], &moved, vec![record]).remove(0).elsewhere;
                assert_eq!(facts.former_holder.is_empty(), is_late);
                assert_eq!(facts.confirmed_again_late, is_late);
            }
        }
    }

    #[test]
    fn an_earlier_doubtful_end_does_not_hide_a_late_confirmation() {
        let mut moved = confirmed(&[10], &[50]);
        moved.ignore_late(Timestamp::from_seconds(9_999), Minute(100));
        let mut record = number(OLD, 10, 10, None);
        record.in_force.as_mut().expect("a span").at_least_until = Some(Minute(40).to_string());
        record.doubt = Some(DoubtfulEnd {
            doubtful_end: Minute(40).to_string(),
            doubtful_because: Doubt::Unmatched,
            ended_by: None,
        });

        let record = apply(&[OLD], &moved, vec![record]).remove(0);
        assert!(record.doubt.is_some() && record.elsewhere.confirmed_again_late);
    }

    #[test]
    fn a_confirmation_that_rules_nobody_out_does_not_hide_a_late_one() {
        for (first, is_suspect) in [(10, false), (20, true)] {
            let mut moved = confirmed(&[10], &[first, 50]);
            moved.elsewhere[0].is_suspect = is_suspect;
            moved.elsewhere[0].sealed_at = Timestamp::from_seconds(9_000);
            moved.ignore_late(Timestamp::from_seconds(9_999), Minute(100));
            for record in [number(OLD, 10, 10, None), login(110)] {
                let facts = apply(&[OLD], &moved, vec![record]).remove(0).elsewhere;
                assert_eq!(facts.confirmed_again, Some(Minute(first).to_string()));
                assert!(facts.confirmed_again_late);
            }
        }
    }

    #[test]
    fn an_unanswered_lookup_marks_only_the_records_that_depend_on_it() {
        for (found_by, record, is_marked) in [
            (&[][..], number(OLD, 10, 10, None), true),
            (&[], login(110), false),
            (&[OLD], login(110), true),
        ] {
            let records = apply(found_by, &Confirmations::default(), vec![record]);
            assert_eq!(records[0].elsewhere.not_asked_elsewhere, is_marked);
        }
    }
}
