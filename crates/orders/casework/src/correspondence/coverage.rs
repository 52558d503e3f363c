//! Finds out how much of its order a request covers, so that a letter about the request says
//! nothing about the rest.
//!
//! The targets of a request come from its scope, and never from the records that it selected.
//! Naming only the accounts with records would tell an authority what a refusal withholds.

use std::collections::BTreeSet;

use bailiwick_answer::cover::Period;
use bailiwick_answer::heading::BLANK;
use bailiwick_answer::last_address::Unasked;
use bailiwick_client::intake::read_request;
use bailiwick_client::related::was_answered;
use bailiwick_client::{CallFailure, Cluster, SendError};
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_envelope::request::{Purpose, ScopeLine};
use bailiwick_policy::order::OrderScope;
use bailiwick_threshold::{Identifier, PseudonymKey, named_pseudonym};
use bailiwick_types::account::{named, plain, unmarked};
use bailiwick_types::{
    Category, Jurisdiction, RejectionCode, RequestState, SubjectPseudonym, Timestamp,
};

use super::OrderSaid;
use super::accounts::subjects;
use crate::connections::address_span;
use crate::declared_thefts::may_lack_records;
use crate::losses::{Inquiry, has_result};
use crate::same_case::{may_share_order, others_of_case};

/// The part of an order that a request covers. The default stands for an order that was never
/// entered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The accounts, phone numbers and IP addresses of the request, as the order names them. It is
    /// empty if they are not known, and ends in a blank if only some are.
    pub targets: Vec<String>,
    /// Whether the order has targets that the request leaves out.
    pub has_other_targets: bool,
    /// Whether the request leaves out a kind of record or some of the order's period.
    pub is_narrowed: bool,
    /// The other requests for the same order.
    pub other_parts: OtherParts,
    /// Whether the cluster has a jurisdiction whose requests the writer cannot see.
    pub has_unchecked_places: bool,
    /// Whether a thief may have hidden records from the request.
    pub may_lack_records: bool,
    /// Whether the letter must say that it leaves out retracted records.
    pub has_retractions: bool,
    /// Whether a retraction that was undone late may have deleted records of the request.
    pub has_late_undoing: bool,
    /// Whether another jurisdiction that accepts the order has not listed its losses or its
    /// retractions in time.
    pub has_unchecked_retractions: bool,
    /// The times of storage whose data may be lost, as far as they can make a denial of records
    /// false.
    pub losses: Vec<Period>,
    /// The jurisdictions that could not be asked for the last address. The vaults do not know them.
    pub unasked: Unasked,
}

/// The state of an order's other requests. A later variant restricts the letter more.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum OtherParts {
    /// There are none, or only earlier versions of this request.
    #[default]
    Absent,
    /// There are none, but the letter leaves out a jurisdiction that may have records.
    LeftOut,
    /// They disclosed nothing, but concerned other records, which may exist.
    Ended,
    /// One of them was answered, or still may be.
    Answerable,
}

impl Coverage {
    /// Compares a request with its order and with the order's other requests in `jurisdictions`.
    /// `key` is the pseudonym key of the request's jurisdiction.
    ///
    /// Requests are matched by their authority and file number. An order that no officer has signed
    /// has another digest in each jurisdiction.
    ///
    /// # Errors
    /// Returns [`CallFailure`] if one of `jurisdictions` does not answer.
    pub async fn find(
        cluster: &Cluster,
        view: &RequestView,
        order: &OrderSaid,
        key: Option<&PseudonymKey>,
        jurisdictions: &[Jurisdiction],
    ) -> Result<Self, CallFailure> {
        let (coverage, _) =
            Self::find_with_others(cluster, view, order, key, jurisdictions).await?;
        Ok(coverage)
    }

    /// Works like [`Self::find`], and also returns the other requests that may be for the same
    /// order.
    ///
    /// # Errors
    /// As [`Self::find`].
    pub async fn find_with_others(
        cluster: &Cluster,
        view: &RequestView,
        order: &OrderSaid,
        key: Option<&PseudonymKey>,
        jurisdictions: &[Jurisdiction],
    ) -> Result<(Self, Vec<RequestView>), CallFailure> {
        let (coverage, mut others) =
            Self::find_in_case(cluster, view, order, key, jurisdictions).await?;
        others.retain(|other| may_share_order(view, other));
        Ok((coverage, others))
    }

    /// Works like [`Self::find`], and also returns the other requests with the same authority and
    /// file number.
    pub(crate) async fn find_in_case(
        cluster: &Cluster,
        view: &RequestView,
        order: &OrderSaid,
        key: Option<&PseudonymKey>,
        jurisdictions: &[Jurisdiction],
    ) -> Result<(Self, Vec<RequestView>), CallFailure> {
        let mut others = Vec::new();
        let mut coverage = Self::within_order(view, order, key);
        coverage.may_lack_records = may_lack_records(cluster, view).await?;

        if has_result(view) {
            coverage.losses = Inquiry::of_part(view, order)
                .losses(cluster, view.request.jurisdiction)
                .await?;
        }

        let served = cluster.describe().await?.jurisdictions();
        for jurisdiction in served {
            if !jurisdictions.contains(&jurisdiction) {
                coverage.has_unchecked_places = true;
                continue;
            }

            let list = match others_of_case(cluster, jurisdiction, view).await {
                Ok(list) => list,
                Err(error) if is_out_of_reach(&error) => {
                    coverage.has_unchecked_places = true;
                    continue;
                }
                Err(error) => return Err(error.into()),
            };
            coverage.has_unchecked_places |= list.more;

            for summary in list.requests {
                let other = read_request(cluster, jurisdiction, summary.id).await?;
                coverage.other_parts = coverage.other_parts.max(classify(view, &other));
                others.push(other);
            }
        }

        Ok((coverage, others))
    }

    /// Compares a request with its order alone.
    pub(crate) fn within_order(
        view: &RequestView,
        order: &OrderSaid,
        key: Option<&PseudonymKey>,
    ) -> Self {
        let request = &view.request;
        let is_search = request.purpose == Purpose::Search;
        let is_narrowed = order.scope.as_ref().is_some_and(|scope| {
            if request.asks_for_last_address() {
                return !is_covered_by(view, &Vec::from_iter(&request.scope), scope);
            }

            // A line that only opens the logins which a search matched is an addition to the order.
            let is_ordered = |line: &&ScopeLine| {
                is_search
                    || line
                        .categories
                        .iter()
                        .any(|kind| scope.kinds.contains(kind))
            };

            request
                .scope
                .iter()
                .filter(is_ordered)
                .any(|line| is_narrower(line, scope, is_search))
        });

        let Some(key) = key else {
            return Self {
                has_other_targets: request.subject_count() < order.targets.len(),
                is_narrowed,
                ..Self::default()
            };
        };

        let aliases = key.aliases_in(&request.scope);
        let mut unnamed = subjects(view);
        unnamed.retain(|subject| !aliases.contains_key(subject));

        let mut targets = Vec::new();
        let mut omitted = Vec::new();
        for target in &order.targets {
            let before = unnamed.len();
            for pseudonym in pseudonyms(key, target) {
                unnamed.remove(&pseudonym);
            }

            if unnamed.len() < before {
                targets.push(unmarked(plain(target)).to_owned());
            } else {
                omitted.push(target);
            }
        }

        // The request that follows a search names the accounts that were found, and not what was
        // searched for.
        if !is_search && !unnamed.is_empty() {
            let (identifiers, accounts): (Vec<&String>, Vec<&String>) = omitted
                .iter()
                .copied()
                .partition(|target| Identifier::parse(target).is_some());
            if identifiers.len() == 1 {
                targets.push(identifiers[0].clone());
            } else if !targets.is_empty() {
                targets.push(BLANK.to_owned());
            }

            if identifiers.len() <= unnamed.len() {
                omitted = accounts;
            }
        }

        Self {
            targets,
            has_other_targets: !omitted.is_empty(),
            is_narrowed,
            ..Self::default()
        }
    }

    /// Fills in the blank of a request that follows a search, with the numbers and addresses that
    /// have led to its subjects. Only a denial may do that, because it shows whom a search found.
    pub(crate) fn name_found_targets(
        &mut self,
        view: &RequestView,
        order: &OrderSaid,
        leads_to: impl Fn(&str, &BTreeSet<SubjectPseudonym>) -> bool,
    ) {
        let has_blank = self.targets.last().is_none_or(|target| target == BLANK);
        if !has_blank || view.request.purpose == Purpose::Search {
            return;
        }

        self.targets.retain(|target| target != BLANK);
        let subjects = subjects(view);
        for target in &order.targets {
            if leads_to(target, &subjects) {
                self.targets.push(target.clone());
            } else {
                self.has_other_targets |= Identifier::parse(target).is_some();
            }
        }
    }

    /// Notes that a denial does not answer for a jurisdiction that may have records. It then speaks
    /// only of a part.
    pub fn leave_out_jurisdiction(&mut self) {
        self.other_parts = self.other_parts.max(OtherParts::LeftOut);
    }

    /// Returns whether the letter is partial only because it leaves a jurisdiction out. No other
    /// reply is due then.
    pub(crate) fn is_only_reply(&self) -> bool {
        self.other_parts == OtherParts::LeftOut && !self.has_other_targets && !self.is_narrowed
    }

    /// Returns whether a letter must not speak of the whole order. A letter that `denies_records`
    /// is also wrong about records that were refused or not asked for.
    pub fn is_part(&self, denies_records: bool) -> bool {
        let omits_records = self.is_narrowed || self.other_parts != OtherParts::Absent;
        self.has_other_targets
            || self.other_parts == OtherParts::Answerable
            || (denies_records && omits_records)
    }
}

/// Returns whether a jurisdiction will never list its requests to this caller, so that trying again
/// would not help.
fn is_out_of_reach(error: &SendError) -> bool {
    matches!(error, SendError::Failed(CallFailure::NotAuthorised(_)))
        || error.rejection_code() == Some(&RejectionCode::NotEnrolled)
}

/// Returns the pseudonyms under which a request can name a target of an order.
pub(crate) fn pseudonyms(key: &PseudonymKey, target: &str) -> Vec<SubjectPseudonym> {
    match Identifier::parse(target) {
        Some(identifier) => vec![identifier.pseudonym(key)],
        None => named(target)
            .unwrap_or_default()
            .iter()
            .chain(&other_cases(target))
            .map(|name| named_pseudonym(key, name))
            .collect(),
    }
}

/// Returns whether a line of a request asks for less than the order. A search opens no kind of
/// record, and the window of a search for a phone number does not come from the order.
fn is_narrower(line: &ScopeLine, order: &OrderScope, is_search: bool) -> bool {
    let omits_kind = order
        .kinds
        .iter()
        .any(|kind| !line.categories.contains(kind));
    let (from, to) = order.minutes();
    let omits_time = !order.is_current && (line.from > from || line.to < to);
    if is_search {
        omits_time && line.categories.contains(&Category::Ip)
    } else {
        omits_kind || omits_time
    }
}

/// Returns whether `lines` together ask for all of an order's kinds and period about each subject
/// of `view`.
pub(crate) fn is_covered_by(view: &RequestView, lines: &[&ScopeLine], order: &OrderScope) -> bool {
    let (from, to) = order.minutes();
    let covers = |subject: &SubjectPseudonym, kind: &Category| {
        let mut windows: Vec<_> = lines
            .iter()
            .filter(|line| line.subject == *subject && line.categories.contains(kind))
            .map(|line| (line.from, line.to))
            .collect();
        windows.sort();

        let reached = windows.iter().fold(from, |reached, (start, end)| {
            if *start <= reached {
                reached.max(*end)
            } else {
                reached
            }
        });
        !windows.is_empty() && (order.is_current || reached >= to)
    };

    subjects(view)
        .iter()
        .all(|subject| order.kinds.iter().all(|kind| covers(subject, kind)))
}

/// Returns whether `other` asks for no subject, kind of record or period beyond those of `view`. Two
/// entries for the current number can have different minutes.
fn asks_no_more(other: &RequestView, view: &RequestView) -> bool {
    let is_current = |line: &ScopeLine| {
        line.categories == [Category::Phone] && line.to.0.saturating_sub(line.from.0) == 1
    };
    other.request.scope.iter().all(|line| {
        view.request.scope.iter().any(|own| {
            let has_period = own.from <= line.from && line.to <= own.to;
            own.subject == line.subject
                && line
                    .categories
                    .iter()
                    .all(|kind| own.categories.contains(kind))
                && (has_period || (is_current(own) && is_current(line)))
        })
    })
}

/// Says what another request for the same order means for a letter about `view`.
pub(crate) fn classify(view: &RequestView, other: &RequestView) -> OtherParts {
    let is_search = |view: &RequestView| view.request.purpose == Purpose::Search;
    let is_same_kind = is_search(view) == is_search(other);
    let has_other_subjects = is_same_kind && !subjects(other).is_subset(&subjects(view));
    let is_elsewhere = other.request.jurisdiction != view.request.jurisdiction;

    // The request that a duplicate repeats is no other part of the order.
    let is_repeated = is_same_kind && !is_elsewhere && asks_no_more(other, view);
    if is_repeated && view.refusal == Some(RefusalCode::Duplicate) {
        return OtherParts::Absent;
    }
    if was_answered(other) || other.state.is_open() {
        return OtherParts::Answerable;
    }

    let is_void = matches!(
        other.state,
        RequestState::Withdrawn | RequestState::Recalled
    );
    if !is_void && (is_elsewhere || has_other_subjects) {
        OtherParts::Ended
    } else {
        OtherParts::Absent
    }
}

impl Inquiry {
    /// Describes what a request's result says about its order.
    pub(crate) fn of_part(view: &RequestView, order: &OrderSaid) -> Self {
        let scope = order.scope.as_ref();
        Self::of_request(&view.request, view.logged_at).with_targets(
            &order.targets,
            scope.map(|scope| address_span(scope).0.start()),
        )
    }

    /// Describes a statement about an order that no request has answered.
    pub fn of_order(order: &OrderSaid) -> Self {
        let scope = order.scope.as_ref();
        let logins = scope.filter(|scope| {
            !scope.kinds.contains(&Category::Phone) && scope.last_address.is_none()
        });
        Self::since(logins.map_or(Timestamp(0), |scope| scope.from.minute().start())).with_targets(
            &order.targets,
            scope.map(|scope| address_span(scope).0.start()),
        )
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_api::Refusal;
    use bailiwick_testkit::views::view_about;
    use bailiwick_transport::Procedure;

    use super::*;
    use crate::entry::tests::ORDER;

    const NUMBER: &str = "+491713920077";

    fn key() -> PseudonymKey {
        PseudonymKey::new(1, [1; 32])
    }

    fn request_for(targets: &[&str]) -> RequestView {
        let subjects: Vec<SubjectPseudonym> = targets
            .iter()
            .flat_map(|target| pseudonyms(&key(), target))
            .collect();
        view_about(&subjects)
    }

    #[test]
    fn the_refusal_of_a_duplicate_promises_no_answer_for_the_request_that_it_repeats() {
        for (code, other_account, expected) in [
            (RefusalCode::Duplicate, "ada", OtherParts::Absent),
            (RefusalCode::Duplicate, "bob", OtherParts::Answerable),
            (RefusalCode::Overbroad, "ada", OtherParts::Answerable),
        ] {
            let mut refused = request_for(&["ada"]);
            (refused.state, refused.refusal) = (RequestState::Refused, Some(code));
            let mut answered = request_for(&[other_account]);
            answered.state = RequestState::Delivered;
            assert_eq!(
                classify(&refused, &answered),
                expected,
                "{code:?} {other_account}"
            );
        }
    }

    #[test]
    fn a_duplicate_beside_a_part_for_other_records_is_only_a_part() {
        let asking = |kind, from, to, state| {
            let mut view = request_for(&["ada"]);
            let line = &mut view.request.scope[0];
            (line.categories, line.from.0, line.to.0) = (vec![kind], from, to);
            view.state = state;
            view.refusal = (state == RequestState::Refused).then_some(RefusalCode::Duplicate);
            view
        };

        let refused = asking(Category::Phone, 10, 11, RequestState::Refused);
        for (kind, from, to, expected) in [
            (Category::Phone, 5, 6, OtherParts::Absent),
            (Category::Phone, 5, 11, OtherParts::Answerable),
            (Category::Ip, 10, 11, OtherParts::Answerable),
        ] {
            let other = asking(kind, from, to, RequestState::Delivered);
            assert_eq!(classify(&refused, &other), expected, "{kind:?} {from} {to}");
        }
    }

    fn compare(view: &RequestView, ordered: &[&str]) -> Coverage {
        let order = OrderSaid {
            targets: ordered.iter().map(|target| (*target).to_owned()).collect(),
            ..OrderSaid::default()
        };
        Coverage::within_order(view, &order, Some(&key()))
    }

    #[test]
    fn a_request_covers_the_targets_in_its_scope() {
        for (requested, ordered, targets, has_others) in [
            (&["ada", "bob"][..], &["ada", "bob"][..], "ada bob", false),
            (&["bob"], &["ada", "bob"], "bob", true),
            (
                &["ada", "found"],
                &["ada", NUMBER],
                "ada +491713920077",
                false,
            ),
            (&["ada"], &["ada", NUMBER], "ada", true),
            (&["found"], &[NUMBER, "192.0.2.1"], "", true),
            (&["ada"], &[], "", false),
        ] {
            let coverage = compare(&request_for(requested), ordered);
            assert_eq!(coverage.targets.join(" "), targets);
            assert_eq!(coverage.is_part(false), has_others, "{requested:?}");
        }

        let mut search = request_for(&[NUMBER]);
        search.request.purpose = Purpose::Search;
        let coverage = compare(&search, &["ada", NUMBER]);
        assert!(coverage.targets == [NUMBER] && coverage.has_other_targets);
    }

    #[test]
    fn a_shorter_period_cannot_deny_the_records_of_the_whole_order() {
        let order = OrderSaid::of_kept(ORDER, []);
        let mut view = request_for(&["account-4711"]);
        let (from, to) = order.scope.as_ref().expect("a valid order").minutes();
        for (omitted_minutes, is_part) in [(0, false), (1, true)] {
            let line = &mut view.request.scope[0];
            (line.from, line.to) = (from, to);
            line.to.0 -= omitted_minutes;
            let coverage = Coverage::within_order(&view, &order, Some(&key()));
            assert_eq!(coverage.is_part(true), is_part);
            assert!(!coverage.is_part(false));
        }
    }

    #[test]
    fn other_requests_count_unless_they_are_earlier_versions() {
        use RequestState::{Delivered, InReview, Refused, Withdrawn};

        let view = request_for(&["ada"]);
        for (place, account, state, expected) in [
            ("FR", "ada", Delivered, OtherParts::Answerable),
            ("FR", "ada", InReview, OtherParts::Answerable),
            ("FR", "ada", Refused, OtherParts::Ended),
            ("FR", "ada", Withdrawn, OtherParts::Absent),
            ("DE", "bob", Refused, OtherParts::Ended),
            ("DE", "ada", Refused, OtherParts::Absent),
        ] {
            let mut other = request_for(&[account]);
            other.request.jurisdiction = place.parse().expect("a state");
            other.state = state;
            assert_eq!(
                classify(&view, &other),
                expected,
                "{place} {account} {state}"
            );
        }
    }

    /// A letter that skipped a jurisdiction during an outage could overlook a part of its order.
    #[test]
    fn only_a_lasting_refusal_lets_a_letter_skip_a_jurisdiction() {
        let refused = |refusal| SendError::Failed(CallFailure::Refused(refusal));
        let not_enrolled = refused(Refusal::Rejected {
            code: RejectionCode::NotEnrolled,
            message: String::new(),
        });
        let not_authorised = SendError::Failed(CallFailure::NotAuthorised(Procedure::ReadOrder));
        let timeout = SendError::Failed(CallFailure::Deadline {
            outcome_unknown: false,
            last: String::new(),
        });

        for (error, is_skipped) in [
            (SendError::TooOld("the call".to_owned()), false),
            (not_enrolled, true),
            (not_authorised, true),
            (timeout, false),
            (refused(Refusal::Unavailable), false),
            (refused(Refusal::Overloaded), false),
        ] {
            assert_eq!(is_out_of_reach(&error), is_skipped, "{error}");
        }
    }
}
