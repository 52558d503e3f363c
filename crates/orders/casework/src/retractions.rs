//! Reads the retractions of wrong records, and decides what they mean for a request's result.

pub mod answers;
pub mod review;

use std::ops::RangeInclusive;

use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::loss::MINUTE_LEAD;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_envelope::retraction::{RETRACTION_DELAY, RETRACTIONS_PER_PAGE, RetractionState};
use bailiwick_envelope::search::FoundRecord;
use bailiwick_service::failure::OrFail;
use bailiwick_types::limits::{HEADER_CLOCK_SKEW, SESSION_LIFETIME_CEILING};
use bailiwick_types::{Category, Digest, Jurisdiction, ShardId, Timestamp};
use futures::future::join_all;
use tokio::time::timeout;

use crate::losses::READ_TIMEOUT;

/// The retractions of one jurisdiction, the oldest first, and perhaps those of others.
#[derive(Clone, Debug, Default)]
pub struct Retractions(pub Vec<RetractionState>);

/// What is known about the answer to a request, besides the request. By default, nothing is.
#[derive(Clone, Copy, Debug, Default)]
pub struct AnswerFacts {
    /// When the answer was sent.
    pub sent_at: Option<Timestamp>,
    /// Whether a search chose the request's accounts, perhaps by records of another kind or time.
    pub follows_search: bool,
}

impl Retractions {
    /// Reads a jurisdiction's retractions.
    ///
    /// # Errors
    /// [`CallFailure`] when the vaults do not answer.
    pub async fn read(cluster: &Cluster, jurisdiction: Jurisdiction) -> Result<Self, CallFailure> {
        let home = ShardId::home(jurisdiction);
        let mut all: Vec<RetractionState> = Vec::new();
        loop {
            let read = (home, all.last().map(|last| last.retraction.id()));
            let page = cluster.send(home, calls::READ_RETRACTIONS, &read).await?;
            let is_last = page.len() < RETRACTIONS_PER_PAGE;
            all.extend(page);
            if is_last {
                all.sort_by_key(|state| state.retraction.entered_at);
                return Ok(Self(all));
            }
        }
    }

    /// Adds the retractions of other jurisdictions, in which an order may have no request only
    /// because of them. Returns whether all of these have answered.
    pub async fn add_others(&mut self, cluster: &Cluster, others: &[Jurisdiction]) -> bool {
        let reads: Vec<_> = others
            .iter()
            .map(|jurisdiction| timeout(READ_TIMEOUT, Self::read(cluster, *jurisdiction)))
            .collect();
        let mut is_complete = true;
        for reply in join_all(reads).await {
            match reply {
                Ok(Ok(other)) => self.0.extend(other.0),
                _ => is_complete = false,
            }
        }
        is_complete
    }

    /// Reads the retractions for a request whose records or search result are about to be used.
    ///
    /// # Errors
    /// [`Failure`] when the vaults do not answer, or when a retraction has outdated the request.
    pub async fn for_answer(
        cluster: &Cluster,
        view: &RequestView,
        follows_search: bool,
    ) -> Result<Self, Failure> {
        let retractions = Self::read(cluster, view.request.jurisdiction)
            .await
            .or_fail("could not find out whether records have been retracted")?;
        let answer = AnswerFacts {
            follows_search,
            sent_at: None,
        };
        if retractions.outdated_at(view, answer).is_none() {
            return Ok(retractions);
        }

        Err(Failure::refused(
            "the answer is withheld",
            "since this request was entered, records that it may concern have been retracted or restored",
            format!(
                "enter the order again with --generation {}",
                view.request.generation.saturating_add(1)
            ),
        ))
    }

    /// Returns the retraction with this id.
    pub fn find(&self, id: Digest) -> Option<&RetractionState> {
        self.0.iter().find(|state| state.retraction.id() == id)
    }

    fn in_effect(&self) -> impl Iterator<Item = &RetractionState> {
        self.0.iter().filter(|state| state.phase.hides_records())
    }

    /// Returns whether a request's result must say that it leaves out retracted records. This
    /// ignores the retractions' accounts, so it shows nothing about the request's.
    pub fn must_mention(&self, view: &RequestView) -> bool {
        self.must_mention_for(&view.request.scope, view.logged_at)
    }

    /// Works like [`Self::must_mention`] for a result that rests on these lines.
    ///
    /// A retraction of phone numbers concerns every date, so its note would be in every later
    /// answer. It therefore ends after the seven days in which the true numbers are sent again.
    pub(crate) fn must_mention_for(&self, lines: &[ScopeLine], selected_at: Timestamp) -> bool {
        self.in_effect().any(|state| {
            let is_recent = state
                .effective_at
                .is_none_or(|since| selected_at < since.plus(RETRACTION_DELAY));
            lines.iter().any(|line| {
                overlaps_in(state, line, Category::Ip)
                    || (is_recent && overlaps_in(state, line, Category::Phone))
            })
        })
    }

    /// Returns whether a retraction may have deleted records of these lines before it was undone.
    /// This too ignores the retractions' accounts.
    pub(crate) fn may_have_deleted(&self, lines: &[ScopeLine]) -> bool {
        self.0
            .iter()
            .filter(|state| state.was_undone_late())
            .any(|state| lines.iter().any(|line| overlaps(state, line)))
    }

    /// Returns whether a record that a search has found has been retracted since.
    pub fn covers(&self, record: &FoundRecord) -> bool {
        let label = &record.label;
        let stored_at = record.manifest.edge_time;
        self.in_effect().any(|state| {
            let retraction = &state.retraction;
            retraction.jurisdiction == label.jurisdiction
                && retraction.covers(&label.subject, label.category, label.minute, stored_at)
        })
    }

    /// Returns the last time at which a retraction took effect or was undone.
    pub fn changed_at(&self) -> Option<Timestamp> {
        self.0
            .iter()
            .filter_map(|retraction| retraction.undone_at.or(retraction.effective_at))
            .max()
    }

    /// Returns the last time at which a retraction showed that a request's result may be wrong.
    pub fn outdated_at(&self, view: &RequestView, answer: AnswerFacts) -> Option<Timestamp> {
        let request = &view.request;
        let is_search = request.purpose == Purpose::Search;

        // The selection is fixed at entry, but a search's matches and a number's end are read
        // later.
        let read_until = match (view.selection.phones, is_search) {
            (0, false) => view.logged_at,
            (0, true) => view.logged_at.plus(SESSION_LIFETIME_CEILING),
            _ => request.kept_until(),
        };
        let read_until = read_until.min(answer.sent_at.unwrap_or(read_until));

        let outdated_at = |state: &RetractionState| {
            let retraction = &state.retraction;
            let is_abroad = retraction.jurisdiction != request.jurisdiction;
            if is_abroad && state.undone_at.is_none() {
                return None;
            }
            let (from, until) = wrong_time(state)?.into_inner();

            let concerns = |line: &ScopeLine| {
                // Another jurisdiction has other pseudonyms.
                if is_search || is_abroad {
                    return overlaps(state, line);
                }

                retraction.names(&line.subject)
                    && (answer.follows_search
                        || !retraction.accounts.is_empty()
                        || overlaps(state, line))
            };

            let is_concerned = request.scope.iter().any(concerns);
            (is_concerned && from <= read_until && view.logged_at <= until).then_some(until)
        };

        self.0.iter().filter_map(outdated_at).max()
    }
}

/// Returns the time during which answers were wrong: the stored records were false until the
/// retraction, or incomplete until it was undone. There is none before it has taken effect.
fn wrong_time(state: &RetractionState) -> Option<RangeInclusive<Timestamp>> {
    let effective_at = state.effective_at?;
    Some(match state.undone_at {
        Some(undone_at) => effective_at..=undone_at,
        None => state.retraction.filter.stored_from..=effective_at,
    })
}

/// Returns whether a retraction has a kind and a date that can affect a line.
fn overlaps(state: &RetractionState, line: &ScopeLine) -> bool {
    Category::ALL
        .into_iter()
        .any(|kind| overlaps_in(state, line, kind))
}

/// Works like [`overlaps`] for one kind. A phone number of any date can affect a line, because it
/// lasts until the next one, and ends the one before it.
fn overlaps_in(state: &RetractionState, line: &ScopeLine, kind: Category) -> bool {
    let filter = &state.retraction.filter;
    let latest = filter
        .stored_until
        .plus(MINUTE_LEAD + HEADER_CLOCK_SKEW)
        .minute();
    let is_in_window = filter.from < line.to && line.from < filter.to && line.from <= latest;

    line.categories.contains(&kind)
        && filter.kinds.contains(&kind)
        && (kind == Category::Phone || is_in_window)
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::retraction::{
        AccountHash, RecordFilter, RetractedCount, Retraction, RetractionPhase,
    };
    use bailiwick_testkit::parties::name;
    use bailiwick_types::{RequestState, SubjectPseudonym};

    use super::*;
    use crate::standing::tests::request;

    pub(super) fn day(number: u64) -> Timestamp {
        Timestamp::from_seconds(number * 86_400)
    }

    /// Returns a request that was entered on this day, about one kind of record of days 1 to 5.
    pub(super) fn entered(on: u64, kind: Category) -> RequestView {
        let mut view = request(
            "DE".parse().expect("a code"),
            "ada",
            RequestState::Delivered,
        );
        let line = &mut view.request.scope[0];
        (line.from, line.to) = (day(1).minute(), day(5).minute());
        line.categories = vec![kind];
        view.request.scope.truncate(1);
        view.request.not_after = day(on + 30);
        view.selection.phones = u32::from(kind == Category::Phone);
        view.logged_at = day(on);
        view
    }

    /// Returns a retraction of the records of one kind that were stored on day 10. It took effect
    /// on day 20.
    pub(super) fn retracted(kind: Category, accounts: &[SubjectPseudonym]) -> Retractions {
        let mut filter = RecordFilter::new(day(10), day(11));
        filter.kinds = [kind].into();
        let place = "DE".parse().expect("a code");
        let reason = "a faulty export".to_owned();
        let mut retraction = Retraction::new(place, filter, reason, name("clerk"), day(19));
        retraction.accounts = accounts.iter().map(AccountHash::of).collect();
        let mut state = RetractionState::new(retraction, RetractedCount::default());
        (state.phase, state.effective_at) = (RetractionPhase::InEffect, Some(day(20)));
        Retractions(vec![state])
    }

    #[test]
    fn a_result_is_outdated_if_it_was_read_while_the_records_were_wrong() {
        use Category::{Ip, Phone};

        for (asked, wrong, entered_on, sent_on, is_outdated) in [
            (Ip, Ip, 15, None, true),
            (Ip, Ip, 9, None, false),
            (Ip, Ip, 21, None, false),
            (Ip, Phone, 15, None, false),
            // A wrong number can end the selected one until the answer is written.
            (Phone, Phone, 5, None, true),
            (Phone, Phone, 5, Some(12), true),
            (Phone, Phone, 5, Some(9), false),
        ] {
            let answer = AnswerFacts {
                sent_at: sent_on.map(day),
                follows_search: false,
            };
            let found = retracted(wrong, &[]).outdated_at(&entered(entered_on, asked), answer);
            assert_eq!(found, is_outdated.then(|| day(20)), "{asked} {entered_on}");
        }

        let found = AnswerFacts {
            sent_at: None,
            follows_search: true,
        };
        let of_addresses = retracted(Ip, &[]);
        assert!(
            of_addresses
                .outdated_at(&entered(15, Phone), found)
                .is_some()
        );
    }

    #[test]
    fn undoing_a_retraction_outdates_the_results_that_lacked_its_records() {
        let mut undone = retracted(Category::Ip, &[]);
        assert_eq!(undone.in_effect().count(), 1);
        (undone.0[0].phase, undone.0[0].undone_at) = (RetractionPhase::Undone, Some(day(23)));
        assert_eq!(undone.in_effect().count(), 0);

        let outdated = [15, 21, 24]
            .map(|on| undone.outdated_at(&entered(on, Category::Ip), AnswerFacts::default()));
        assert_eq!(outdated, [None, Some(day(23)), None]);
        assert!(!undone.must_mention(&entered(24, Category::Ip)));
    }

    #[test]
    fn the_note_about_numbers_ends_after_seven_days_and_that_about_addresses_stays() {
        for (kind, entered_on, is_mentioned) in [
            (Category::Phone, 26, true),
            (Category::Phone, 27, false),
            (Category::Ip, 26, true),
            (Category::Ip, 300, true),
        ] {
            let found = retracted(kind, &[]).must_mention(&entered(entered_on, kind));
            assert_eq!(found, is_mentioned, "{kind} on day {entered_on}");
        }
    }

    #[test]
    fn a_late_undoing_leaves_a_reservation_for_its_kinds_and_dates() {
        let stranger = [SubjectPseudonym([9; 16])];
        for (wrong, undone_on, asked, from_day, has_reservation) in [
            (Category::Ip, 26, Category::Ip, 1, false),
            (Category::Ip, 27, Category::Ip, 1, true),
            (Category::Ip, 27, Category::Ip, 12, false),
            (Category::Ip, 27, Category::Phone, 1, false),
            (Category::Phone, 27, Category::Phone, 12, true),
        ] {
            let mut undone = retracted(wrong, &stranger);
            undone.0[0].phase = RetractionPhase::Undone;
            undone.0[0].undone_at = Some(day(undone_on));

            let mut lines = entered(300, asked).request.scope;
            lines[0].from = day(from_day).minute();
            lines[0].to = day(from_day + 4).minute();
            let found = undone.may_have_deleted(&lines);
            assert_eq!(
                found, has_reservation,
                "{wrong} {undone_on} {asked} {from_day}"
            );
        }
    }

    #[test]
    fn a_retraction_abroad_is_mentioned_and_only_its_undoing_outdates() {
        let mut abroad = retracted(Category::Ip, &[SubjectPseudonym([9; 16])]);
        abroad.0[0].retraction.jurisdiction = "FR".parse().expect("a code");
        let [earlier, later] = [15, 21].map(|on| entered(on, Category::Ip));
        assert!(abroad.must_mention(&later));
        assert_eq!(abroad.outdated_at(&earlier, AnswerFacts::default()), None);
        (abroad.0[0].phase, abroad.0[0].undone_at) = (RetractionPhase::Undone, Some(day(23)));
        assert_eq!(
            abroad.outdated_at(&later, AnswerFacts::default()),
            Some(day(23))
        );
    }

    #[test]
    fn an_answer_mentions_a_retraction_whichever_accounts_it_names() {
        let view = entered(15, Category::Ip);
        for (subject, is_own) in [
            (view.request.scope[0].subject, true),
            (SubjectPseudonym([9; 16]), false),
        ] {
            let retractions = retracted(Category::Ip, &[subject]);
            let outdated_at = retractions.outdated_at(&view, AnswerFacts::default());
            assert_eq!(outdated_at.is_some(), is_own);
            assert!(retractions.must_mention(&view));
            assert!(!retractions.must_mention(&entered(21, Category::Phone)));
        }
    }
}
