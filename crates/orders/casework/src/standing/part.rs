//! How far one request of an order has come, as far as the authority may learn it.

use bailiwick_answer::order::{Outcome, Outline, Part, Status, outcomes};
use bailiwick_answer::reply::{is_unsearchable, is_wrongly_entered, refusal_by_rule};
use bailiwick_client::related::was_answered;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_types::{Jurisdiction, RequestId, RequestState, Timestamp};

use crate::comparison::is_compared;
use crate::reading::has_skipped_checks;

/// The stages of one part of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// Its request is known to be needed, and has yet to be entered.
    Missing,
    /// It waits for the approvers, for people, for the authority's reply to a question, or for its
    /// recipient.
    Waiting,
    /// It ended without records at its entry, and the approvers have yet to read its order.
    Unread,
    /// It ended without records, and the approvers have since found an obstacle. It must be entered
    /// again.
    Unchecked,
    /// It has no records, and no second person has compared its targets with the original.
    Uncompared,
    /// It is refused, has lapsed or was stopped.
    Refusal,
    /// It has passed its checks, and has no records.
    Denial,
    /// Both committees have released it, and its recipient has the result.
    Released,
}

impl Stage {
    /// Returns the stage of a request, or `None` if it was taken back before it was answered.
    /// `targets` are the order's subjects, and `is_unread` comes from
    /// [`crate::reading::wait_for_reading`].
    pub fn of(
        view: &RequestView,
        targets: &[String],
        is_unread: bool,
        now: Timestamp,
    ) -> Option<Self> {
        Some(match view.state {
            RequestState::Withdrawn => return None,
            RequestState::Recalled if !was_answered(view) => return None,
            RequestState::Recalled => Self::Refusal,
            RequestState::Refused if is_wrongly_entered(view) => Self::Waiting,
            RequestState::Refused if is_unsearchable(view) && has_skipped_checks(view) => {
                Self::Unchecked
            }
            RequestState::Refused if is_unsearchable(view) => Self::Denial,
            _ if refusal_of(view, now).is_some() => Self::Refusal,
            RequestState::Delivered | RequestState::Closed => Self::Released,
            RequestState::NoData if is_unread => Self::Unread,
            RequestState::NoData if has_skipped_checks(view) => Self::Unchecked,
            RequestState::NoData if !is_compared(view, targets) => Self::Uncompared,
            RequestState::NoData => Self::Denial,
            _ => Self::Waiting,
        })
    }

    /// Returns whether the letter says something about the part's records.
    pub fn has_result(self) -> bool {
        matches!(self, Self::Denial | Self::Released)
    }

    /// Returns whether all that remains is to tell the authority.
    pub fn is_finished(self) -> bool {
        self.has_result() || self == Self::Refusal
    }
}

/// Returns the code with which a request's order is refused, if it is.
pub(crate) fn refusal_of(view: &RequestView, now: Timestamp) -> Option<RefusalCode> {
    match view.state {
        RequestState::Refused => view.refusal,
        RequestState::Lapsed => Some(RefusalCode::Expired),
        RequestState::Disclosed if view.request.not_after <= now => Some(RefusalCode::Expired),
        // Otherwise only orders about people with records would be refused, and a refusal would
        // show that.
        RequestState::NoData if view.rosters.is_empty() => refusal_by_rule(view),
        _ => None,
    }
}

/// Returns whether the letter about a request would say that it has found nothing.
pub fn is_denial(view: &RequestView) -> bool {
    let is_refused = refusal_of(view, Timestamp(0)).is_some();
    is_unsearchable(view) || (view.state == RequestState::NoData && !is_refused)
}

/// Returns whether `later` asks the same jurisdiction for everything that `earlier` did.
pub(crate) fn repeats(later: &RequestView, earlier: &RequestView) -> bool {
    let new = &later.request;
    let old = &earlier.request;
    earlier.logged_at < later.logged_at
        && (new.jurisdiction, new.purpose) == (old.jurisdiction, old.purpose)
        && old.scope.iter().all(|line| {
            new.scope.iter().any(|other| {
                other.subject == line.subject
                    && other.from <= line.from
                    && line.to <= other.to
                    && line
                        .categories
                        .iter()
                        .all(|kind| other.categories.contains(kind))
            })
        })
}

/// Returns whether `others` ask the same jurisdiction about all subjects of `request`.
fn has_successor(request: &DisclosureRequest, others: &[&RequestView]) -> bool {
    let is_search = |request: &DisclosureRequest| request.purpose == Purpose::Search;
    let others = others.iter().map(|view| &view.request).filter(|other| {
        other.jurisdiction == request.jurisdiction && is_search(other) == is_search(request)
    });
    let lines = others.flat_map(|other| &other.scope);
    request
        .scope
        .iter()
        .all(|line| lines.clone().any(|other| other.subject == line.subject))
}

/// One request of an order, or one that is known to be missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PartStanding {
    /// The jurisdiction that decides on it.
    pub jurisdiction: Jurisdiction,
    /// Whether it is a search.
    pub is_search: bool,
    /// How far it has come.
    pub stage: Stage,
}

impl PartStanding {
    /// Describes a request. The arguments are those of [`Stage::of`].
    pub fn of(
        view: &RequestView,
        targets: &[String],
        is_unread: bool,
        now: Timestamp,
    ) -> Option<Self> {
        Some(Self {
            jurisdiction: view.request.jurisdiction,
            is_search: view.request.purpose == Purpose::Search,
            stage: Stage::of(view, targets, is_unread, now)?,
        })
    }

    /// Describes those of `views` that still count, without waiting for the approvers to read them.
    pub fn of_others(views: &[RequestView], targets: &[String], now: Timestamp) -> Vec<Self> {
        let current = Self::current(views, targets, now);
        current.into_iter().map(|(_, part)| part).collect()
    }

    /// Works like [`Self::of_others`], and returns each part after its request.
    pub(crate) fn current<'v>(
        views: &'v [RequestView],
        targets: &[String],
        now: Timestamp,
    ) -> Vec<(&'v RequestView, Self)> {
        let describe = |view| Some((view, Self::of(view, targets, false, now)?));
        let all: Vec<(&RequestView, Self)> = views.iter().filter_map(describe).collect();
        let is_replaced = |view: &RequestView| {
            all.iter()
                .any(|(later, part)| part.stage.has_result() && repeats(later, view))
        };
        all.iter()
            .filter(|(view, part)| part.stage.has_result() || !is_replaced(view))
            .copied()
            .collect()
    }

    /// Describes as missing the jurisdictions that may have records, and in which one of `views`
    /// was taken back without a successor. They matter only once another part has a result, which
    /// would pass for the whole answer.
    pub fn taken_back(views: &[RequestView], now: Timestamp) -> Vec<Self> {
        let standing = Self::of_others(views, &[], now);
        let has_result = standing.iter().any(|part| part.stage.has_result());
        let (others, taken_back): (Vec<&RequestView>, Vec<&RequestView>) = views
            .iter()
            .partition(|view| Stage::of(view, &[], false, now).is_some());
        taken_back
            .iter()
            .filter(|view| has_result && view.selection.count > 0)
            .map(|view| &view.request)
            .filter(|request| !has_successor(request, &others))
            .map(|request| Self::missing(request.jurisdiction, request.purpose == Purpose::Search))
            .collect()
    }

    /// Describes a request that is known to be needed.
    pub fn missing(jurisdiction: Jurisdiction, is_search: bool) -> Self {
        Self {
            jurisdiction,
            is_search,
            stage: Stage::Missing,
        }
    }

    /// Describes a request by its part of an outline. Returns `None` if the letter leaves it out.
    pub fn in_outline(outline: &Outline, request: RequestId) -> Option<Self> {
        let position = outline
            .parts
            .iter()
            .position(|part| part.request == request)?;
        Self::all_of(outline).get(position).copied()
    }

    /// Describes each part of an outline.
    pub(super) fn all_of(outline: &Outline) -> Vec<Self> {
        // The letter needs no comparison for a denial that it hides, or whose targets another part
        // has too.
        let is_partial = outcomes(outline, &[])
            .iter()
            .any(|said| said.contains(&Outcome::Open));
        let stage = |part: &Part| match part.status {
            _ if outline.missing().any(|missing| missing == part) => Stage::Missing,
            _ if outline.is_unfinished(part) => Stage::Waiting,
            Status::Refused(_) => Stage::Refusal,
            _ if !part.has_no_records() => Stage::Released,
            _ if is_partial && !part.is_compared => Stage::Uncompared,
            _ => Stage::Denial,
        };

        let describe = |part: &Part| Self {
            jurisdiction: part.jurisdiction,
            is_search: part.is_search,
            stage: stage(part),
        };
        outline.parts.iter().map(describe).collect()
    }
}
