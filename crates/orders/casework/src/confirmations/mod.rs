//! Finds out whether an order's accounts confirmed or ended a phone number in another jurisdiction
//! (docs/explanation/cryptography.md section 15).
//!
//! A jurisdiction hears of a move only if the backend names it as the former custody. Otherwise the
//! old number has no end there, so each order asks. Intake asks about the accounts that the order
//! names, and the recipient about those that a search found. The recipient also asks for every
//! account's traces again. The result changes nothing that is stored.

mod proofs;
pub(crate) mod split;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::Intake;
use bailiwick_client::{Cluster, TrustFile};
use bailiwick_envelope::ending::{NumberTrace, TraceKind};
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::{DisclosureRequest, Purpose, ScopeLine};
use bailiwick_envelope::theft::{DeclaredTheft, Sender};
use bailiwick_envelope::ticket::SUBJECT_ACCESS;
use bailiwick_threshold::{Identifier, PseudonymKey, named_pseudonym};
use bailiwick_types::account::unmarked;
use bailiwick_types::limits::HEADER_CLOCK_SKEW;
use bailiwick_types::{Category, Jurisdiction, Minute, Name, SubjectPseudonym, Timestamp};
use futures::future::{BoxFuture, FutureExt, OptionFuture, join, join_all};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use crate::entry::Entered;
use crate::letter_case::one_spelling;

pub(crate) use proofs::ask_for_traces;
use split::Split;

/// A phone record whose edge's signature has been verified.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Confirmation {
    /// The minute in which the account confirmed a number.
    pub(crate) minute: Minute,
    /// Whether a stolen backend or edge may have sent the record.
    pub(crate) is_suspect: bool,
    /// Whether it would displace an order's match, but was stored after that order.
    #[serde(skip)]
    pub(crate) is_late: bool,
    pub(crate) edge: Name,
    /// The time at which the edge sealed the record, by its own clock.
    pub(crate) sealed_at: Timestamp,
}

impl Confirmation {
    /// Marks the record if one of these thieves may have sent it. The thief of an edge can sign any
    /// time, so all records of that edge are suspect.
    pub(crate) fn mark(&mut self, thefts: &[DeclaredTheft]) {
        let from = self.sealed_at.minus(HEADER_CLOCK_SKEW);
        let until = self.sealed_at.plus(HEADER_CLOCK_SKEW);
        self.is_suspect |= thefts.iter().any(|declared| {
            declared.theft.concerns(Sender::Edge, &self.edge)
                || declared.may_have_stored(&self.edge, from, until)
        });
    }
}

/// The confirmations of one account, as seen from the jurisdiction of a request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmations {
    /// The confirmations in other jurisdictions, oldest first.
    pub(crate) elsewhere: Vec<Confirmation>,
    /// The minutes of the confirmations in the request's jurisdiction, oldest first. They are
    /// kept only if there are some elsewhere, or if the account is split.
    pub(crate) here: Vec<Minute>,
    /// The events that connect the account's pseudonyms in the request's jurisdiction.
    #[serde(default, skip_serializing_if = "Split::is_empty")]
    pub(crate) split: Split,
    /// The pseudonyms whose traces intake has read, so that a recipient without the key can ask
    /// again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) pseudonyms: Vec<SubjectPseudonym>,
    /// Whether every other jurisdiction has answered.
    pub(crate) is_complete: bool,
}

impl Confirmations {
    /// Returns the first minute after `confirmed` and before `start` in which the account certainly
    /// confirmed a number elsewhere. Events of the same minute have no known order.
    pub(crate) fn replacement(&self, confirmed: Minute, start: Minute) -> Option<Minute> {
        self.elsewhere
            .iter()
            .filter(|later| !later.is_suspect && !later.is_late)
            .map(|later| later.minute)
            .find(|minute| confirmed < *minute && *minute < start)
    }

    /// Returns the last minute before `start` in which the account confirmed a number here, or the
    /// earliest possible minute if there is none.
    pub(crate) fn last_here_before(&self, start: Minute) -> Minute {
        self.here
            .iter()
            .rfind(|minute| **minute < start)
            .copied()
            .unwrap_or(Minute(0))
    }

    /// Returns whether no number that the account confirmed here can be in force during `period`.
    fn is_away_during(&self, period: &Range<Minute>) -> bool {
        let last = self.last_here_before(period.start);
        self.replacement(last, period.start).is_some()
            && !self.here.iter().any(|minute| period.contains(minute))
    }

    /// Returns whether the account confirmed a number here before `start`, and has certainly
    /// replaced the last one elsewhere before then.
    pub(crate) fn is_replaced_before(&self, start: Minute) -> bool {
        let last = self.here.iter().rfind(|minute| **minute < start);
        last.is_some_and(|last| self.replacement(*last, start).is_some())
    }

    /// Makes the confirmations that were stored after an order replace nothing before its period.
    pub(crate) fn ignore_late(&mut self, issued_at: Timestamp, start: Minute) {
        for other in &mut self.elsewhere {
            other.is_late = other.minute < start && other.sealed_at.seconds() > issued_at.seconds();
        }
    }

    /// Returns whether an answer depends on this result.
    pub(crate) fn has_any(&self) -> bool {
        !self.elsewhere.is_empty()
    }

    /// Takes over a later look-up's result, except for the parts in which that look-up has failed.
    pub(crate) fn update(&mut self, later: Self) {
        if later.is_complete || !self.has_any() {
            self.elsewhere = later.elsewhere;
            self.is_complete = later.is_complete;
        }
        self.split.update(later.split);
        if !later.here.is_empty() {
            self.here = later.here;
        }
    }

    /// Takes over the traces of a later look-up, which are `None` if it has failed. `is_partial`
    /// says that it may have left out one of the account's pseudonyms.
    pub(crate) fn update_traces(&mut self, traces: Option<&[NumberTrace]>, is_partial: bool) {
        let mut later = Split::new(traces.unwrap_or_default());
        later.is_unknown |= traces.is_none() || is_partial;
        // These minutes are not verified, so they must not decide whether the account has moved.
        if later.has_events() && !self.has_any() {
            let records = traces
                .into_iter()
                .flatten()
                .filter(|trace| matches!(trace.kind, TraceKind::Record(_)));
            self.here.extend(records.map(|record| record.minute));
            self.here.sort();
            self.here.dedup();
        }
        self.split.update(later);
    }

    /// Forgets the confirmations that an answer about `period` does not need.
    fn keep_around(&mut self, period: &Range<Minute>) {
        let last = self.last_here_before(period.start);
        let earlier = self
            .elsewhere
            .iter()
            .rfind(|other| other.minute < last && !other.is_suspect);
        let first = earlier.map_or(Minute(0), |other| other.minute);
        let end = self
            .elsewhere
            .partition_point(|other| other.minute < period.end);
        self.split.keep_before(period.end);
        self.elsewhere.truncate(end + 1);
        self.elsewhere.retain(|other| first <= other.minute);
        self.here
            .retain(|minute| (first..period.end).contains(minute));
    }
}

/// The caller's means for looking up confirmations.
#[derive(Clone, Copy)]
pub struct ConfirmationLookup<'a> {
    /// The cluster.
    pub cluster: &'a Cluster,
    /// The caller's trust file, which has the edges' keys.
    pub trust: &'a TrustFile,
    /// The pseudonym keys. A jurisdiction without one cannot be asked.
    pub keys: &'a BTreeMap<Jurisdiction, &'a PseudonymKey>,
    /// The case, of which each audit log records a hash.
    pub case: &'a str,
}

impl<'a> ConfirmationLookup<'a> {
    /// Returns the jurisdictions other than `here`, or `None` if the cluster does not answer. The
    /// trust file counts too, because one vault could leave a jurisdiction out.
    pub(crate) async fn others(self, here: Jurisdiction) -> Option<BTreeSet<Jurisdiction>> {
        let described = self.cluster.describe().await.ok()?.jurisdictions();
        let others = self
            .trust
            .jurisdictions
            .iter()
            .map(|trust| trust.jurisdiction)
            .chain(described)
            .filter(|other| *other != here)
            .collect();
        Some(others)
    }

    /// Returns all jurisdictions that the cluster, the trust file or the keys know of.
    pub(crate) async fn jurisdictions(self) -> BTreeSet<Jurisdiction> {
        let described = self
            .cluster
            .describe()
            .await
            .map(|cluster| cluster.jurisdictions());
        self.trust
            .jurisdictions
            .iter()
            .map(|trust| trust.jurisdiction)
            .chain(self.keys.keys().copied())
            .chain(described.unwrap_or_default())
            .collect()
    }

    /// Returns the confirmations and traces of each account id, for a request in the jurisdiction
    /// `here`. Any account can have traces, so the result says if they are missing.
    pub(crate) async fn find(self, here: Jurisdiction, accounts: &[String]) -> Vec<Confirmations> {
        self.ask_jurisdictions(here, accounts, true, Duration::MAX)
            .await
    }

    /// Returns the confirmations of each account id. Only `here` can be asked for traces, and only
    /// the others are given up after `patience`.
    async fn ask_jurisdictions(
        self,
        here: Jurisdiction,
        accounts: &[String],
        wants_traces: bool,
        patience: Duration,
    ) -> Vec<Confirmations> {
        let mut without_reply = Confirmations::default();
        without_reply.split.is_unknown = wants_traces;
        let unasked = vec![without_reply; accounts.len()];
        let Some(others) = self.others(here).await else {
            return unasked;
        };

        let asked = others.iter().map(|other| {
            timeout(patience, proofs::ask(self, *other, accounts, false))
                .map(|reply| reply.ok().flatten())
        });

        // The account may have moved back, and a foreign vault may have hidden a theft. The
        // request's own vaults are asked in any case, or the question would show them what the
        // others replied.
        let own = (!others.is_empty() || wants_traces)
            .then(|| proofs::ask(self, here, accounts, wants_traces));
        let (replies, own) = join(join_all(asked), OptionFuture::from(own)).await;

        let mut found = unasked.clone();
        let mut traces_elsewhere = vec![Vec::<NumberTrace>::new(); accounts.len()];
        for (index, (account, traces)) in found.iter_mut().zip(&mut traces_elsewhere).enumerate() {
            for reply in replies.iter().flatten() {
                account.elsewhere.extend_from_slice(&reply.accounts[index]);
                traces.extend_from_slice(&reply.traces[index]);
            }
            account.is_complete = replies.iter().all(Option::is_some)
                && traces.iter().all(|trace| trace.kind != TraceKind::Overflow);
        }

        let Some(own) = own.flatten() else {
            let has_any = found.iter().any(Confirmations::has_any);
            return if has_any { unasked } else { found };
        };

        for (index, account) in found.iter_mut().enumerate() {
            let mut minutes: Vec<Minute> = own.accounts[index]
                .iter()
                .map(|record| record.minute)
                .collect();
            minutes.sort();
            if wants_traces {
                account.split = Split::new(&own.traces[index]);
                account
                    .split
                    .add_endings_elsewhere(&traces_elsewhere[index], &minutes);
            }

            for other in &mut account.elsewhere {
                other.mark(&own.thefts);
            }

            account.elsewhere.sort();
            if account.has_any() || !account.split.is_empty() {
                account.here = minutes;
            }
        }

        found
    }

    /// Looks up the accounts that a request names, if it asks for their phone numbers. The result
    /// is for its cover note, and has each account under the spelling that the answer uses.
    pub(crate) async fn for_request(self, entered: &Entered) -> BTreeMap<String, Confirmations> {
        let request = &entered.request;
        let is_own_data = entered
            .ticket
            .as_ref()
            .is_some_and(|ticket| ticket.instrument.as_str() == SUBJECT_ACCESS);

        let asks_for_numbers = |line: &ScopeLine| line.categories.contains(&Category::Phone);
        let mut names = entered.document.accounts.clone();
        names.retain(|name| Identifier::parse(name).is_none());

        if names.is_empty()
            || is_own_data
            || request.purpose == Purpose::Search
            || !request.scope.iter().any(asks_for_numbers)
        {
            return BTreeMap::new();
        }

        let ordered = entered.ordered.as_ref().filter(|scope| !scope.is_current);
        let period = period(request, ordered.map(|scope| (scope.from, scope.to)));
        let here = request.jurisdiction;
        let mut found = self
            .ask_jurisdictions(here, &ids(&names), true, entered.patience())
            .await;
        for (account, name) in found.iter_mut().zip(&names) {
            if let Some(key) = self.keys.get(&here)
                && !account.split.is_unknown
            {
                account.pseudonyms = proofs::all_pseudonyms(key, unmarked(name));
            }
            account.keep_around(&period);
        }

        names
            .iter()
            .map(|name| one_spelling(name))
            .zip(found)
            .collect()
    }

    /// Returns those of the accounts `with_records` whose only record in a jurisdiction is a phone
    /// number that was replaced before the period. An order need not be entered there for them.
    pub fn only_replaced_numbers(
        self,
        here: Jurisdiction,
        asked: AskedAccounts<'a>,
        with_records: &'a BTreeSet<usize>,
    ) -> BoxFuture<'a, BTreeSet<usize>> {
        Box::pin(async move {
            let line = asked.line;
            if with_records.is_empty()
                || !line.categories.contains(&Category::Phone)
                || line.from == Minute(0)
            {
                return BTreeSet::new();
            }

            if self.others(here).await.is_none_or(|all| all.is_empty()) {
                return BTreeSet::new();
            }

            let found = self
                .ask_jurisdictions(here, &ids(asked.accounts), false, Duration::MAX)
                .await;
            let mut replaced = with_records.clone();
            replaced.retain(|index| {
                let account = found.get(*index);
                account.is_some_and(|account| account.is_away_during(&(line.from..line.to)))
            });

            // This question must not depend on the other jurisdictions' replies either.
            if line.categories.contains(&Category::Ip) {
                let with_logins = self.with_logins(here, asked).await;
                replaced
                    .retain(|index| with_logins.as_ref().is_some_and(|all| !all.contains(index)));
            }

            replaced
        })
    }

    /// Returns the accounts that have IP records, or `None` if the lookup fails.
    async fn with_logins(
        self,
        here: Jurisdiction,
        asked: AskedAccounts<'_>,
    ) -> Option<BTreeSet<usize>> {
        let key = *self.keys.get(&here)?;
        let mut owners = Vec::new();
        let mut lines = Vec::new();
        for (index, account) in asked.accounts.iter().enumerate() {
            for spelling in std::iter::once(account.clone()).chain(other_cases(account)) {
                owners.push(index);
                lines.push(ScopeLine {
                    subject: named_pseudonym(key, &spelling),
                    categories: vec![Category::Ip],
                    ..asked.line.clone()
                });
            }
        }

        let intake = Intake::new(self.cluster.clone());
        let found = intake
            .accounts_with_records((here, key), &lines, self.case)
            .await
            .ok()?;

        Some(
            found
                .iter()
                .filter_map(|line| owners.get(*line))
                .copied()
                .collect(),
        )
    }
}

/// Returns the account ids behind the names in an order.
fn ids(names: &[String]) -> Vec<String> {
    names.iter().map(|name| unmarked(name).to_owned()).collect()
}

/// Returns the shortest period that covers a request's windows and its order's period. The logins
/// that a search matched can be far older than an order for the current number, and do not count.
pub(crate) fn period(
    request: &DisclosureRequest,
    ordered: Option<(Timestamp, Timestamp)>,
) -> Range<Minute> {
    let is_for_numbers = |line: &ScopeLine| line.categories.contains(&Category::Phone);
    let has_numbers = request.scope.iter().any(is_for_numbers);
    let (start, end) = request
        .scope
        .iter()
        .filter(|line| !has_numbers || is_for_numbers(line))
        .map(|line| (line.from, line.to))
        .chain(ordered.map(|(from, to)| Minute::around(from, to)))
        .reduce(|(start, end), (from, to)| (start.min(from), end.max(to)))
        .unwrap_or_default();
    start..end
}

#[cfg(test)]
pub(crate) mod tests {
    use bailiwick_envelope::ending::Doubt;
    use bailiwick_envelope::theft::Theft;
    use bailiwick_testkit::parties::name;

    use super::*;

    #[test]
    fn a_failed_second_look_up_keeps_what_intake_has_found() {
        let subject = SubjectPseudonym([2; 16]);
        let handover = NumberTrace::new(subject, Minute(20), TraceKind::Handover);
        let intake = Confirmations {
            split: Split::new(&[handover]),
            is_complete: false,
            ..confirmed(&[20], &[])
        };

        let mut failed = Confirmations::default();
        failed.split.is_unknown = true;
        let mut known = intake.clone();
        known.update(failed);
        assert!(std::mem::take(&mut known.split.is_unknown));
        assert_eq!(known, intake);

        known.update(confirmed(&[20, 40], &[30]));
        assert_eq!(known, confirmed(&[20, 40], &[30]));
    }

    #[test]
    fn a_second_look_up_with_too_many_traces_adds_them_and_says_so() {
        let subject = SubjectPseudonym([2; 16]);
        let handover = NumberTrace::new(subject, Minute(20), TraceKind::Handover);
        let mut later = confirmed(&[20], &[]);
        later.split = Split::new(&[handover]);
        later.split.is_unknown = true;
        let mut known = confirmed(&[], &[]);
        known.update(later.clone());
        assert_eq!(known, later);
    }

    #[test]
    fn an_ending_that_arrives_after_intake_is_found_at_the_opening() {
        let trace = |at, kind| NumberTrace::new(SubjectPseudonym([2; 16]), Minute(at), kind);
        let [kept, deleted] = [[1; 16], [2; 16]].map(bailiwick_types::RecordId);
        let traces = [
            trace(20, TraceKind::Record(kept)),
            trace(60, TraceKind::EndingOfRecord(deleted, Doubt::Unmatched)),
        ];
        for (found, is_partial, end, is_unknown) in [
            (Some(&traces[..]), false, Some(60), false),
            (Some(&traces[..]), true, Some(60), true),
            (Some(&traces[..1]), false, None, false),
            (None, false, None, true),
        ] {
            let mut account = confirmed(&[], &[]);
            account.update_traces(found, is_partial);
            let ending = account.split.endings_of(Minute(20)).next();
            assert_eq!(ending.map(|ending| ending.minute.0), end);
            assert_eq!(account.split.is_unknown, is_unknown);
            assert!(account.is_complete);
        }
    }

    #[test]
    fn a_later_ending_elsewhere_puts_the_number_in_doubt() {
        let trace = |at, kind| NumberTrace::new(SubjectPseudonym([2; 16]), Minute(at), kind);
        let ended = |at| trace(at, TraceKind::EndingOfMinute(Minute(at), Doubt::Unmatched));
        let record = |at| trace(at, TraceKind::Record(bailiwick_types::RecordId([1; 16])));
        for (here, elsewhere, end) in [
            (&[20][..], vec![ended(70), ended(60)], Some(60)),
            (&[20], vec![record(10), ended(60), record(70)], Some(60)),
            (&[20, 80], vec![ended(60)], Some(60)),
            // The account moved here in that minute, or later.
            (&[20], vec![ended(10), ended(20)], None),
            (&[20, 60], vec![ended(60)], None),
            // The ending concerns a number that had replaced this one.
            (&[20], vec![record(40), ended(60)], None),
        ] {
            let here: Vec<Minute> = here.iter().copied().map(Minute).collect();
            let mut account = confirmed(&[], &[]);
            account.split.add_endings_elsewhere(&elsewhere, &here);
            assert!(!account.split.has_events(), "the request would show it");

            // The recipient reads the cover note, and asks only its own jurisdiction again.
            let note = serde_json::to_string(&account).expect("JSON");
            let mut account: Confirmations = serde_json::from_str(&note).expect("a note");
            account.update_traces(Some(&[]), false);
            let ending = account.split.endings_of(Minute(20)).next();
            assert_eq!(ending.map(|ending| ending.minute.0), end, "{elsewhere:?}");
        }
    }

    /// Returns the complete result for an account that confirmed numbers in these minutes.
    pub(crate) fn confirmed(here: &[u32], elsewhere: &[u32]) -> Confirmations {
        let confirmation = |minute: &u32| Confirmation {
            minute: Minute(*minute),
            is_suspect: false,
            is_late: false,
            edge: name("edge-1"),
            sealed_at: Timestamp::from_seconds(10_000),
        };
        Confirmations {
            elsewhere: elsewhere.iter().map(confirmation).collect(),
            here: here.iter().copied().map(Minute).collect(),
            split: Split::default(),
            pseudonyms: Vec::new(),
            is_complete: true,
        }
    }

    #[test]
    fn an_account_is_away_only_if_its_last_number_before_the_period_is_elsewhere() {
        for (here, elsewhere, is_away) in [
            (&[10][..], &[20][..], true),
            (&[10, 200], &[20], true),
            (&[10], &[5], false),
            (&[10], &[10], false),
            (&[10], &[100], false),
            (&[10, 30], &[20], false),
            (&[10, 150], &[20], false),
        ] {
            let found = confirmed(here, elsewhere).is_away_during(&(Minute(100)..Minute(200)));
            assert_eq!(found, is_away, "{here:?} {elsewhere:?}");
        }
    }

    #[test]
    fn a_confirmation_that_a_thief_may_have_sent_replaces_nothing() {
        for (sender, id, since, declared_at, replaces) in [
            (Sender::Backend, "backend-1", 9_000, 11_000, false),
            (Sender::Backend, "backend-1", 11_000, 12_000, true),
            (Sender::Backend, "backend-1", 8_000, 9_000, true),
            (Sender::Edge, "edge-1", 11_000, 12_000, false),
            (Sender::Edge, "edge-2", 9_000, 11_000, true),
        ] {
            let theft = Theft::new(sender, name(id), Timestamp::from_seconds(since));
            let thefts = [DeclaredTheft::new(
                theft,
                Timestamp::from_seconds(declared_at),
            )];

            let mut account = confirmed(&[10], &[20]);
            account.elsewhere[0].mark(&thefts);
            let replacement = account.replacement(Minute(10), Minute(100));
            assert_eq!(replacement.is_some(), replaces, "{thefts:?}");
        }
    }

    #[test]
    fn the_cover_note_has_only_the_confirmations_around_the_period() {
        let mut account = confirmed(&[1, 30, 40, 150, 300], &[5, 20, 50, 160, 210, 400]);
        account.keep_around(&(Minute(100)..Minute(200)));
        assert_eq!(account, confirmed(&[30, 40, 150], &[20, 50, 160, 210]));
    }
}
