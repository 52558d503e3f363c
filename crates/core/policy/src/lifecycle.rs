//! The state transitions of a request. A shard's state machine calls [`next_state`] for every
//! transition. Replicas that run different builds must get the same result, so a row of the table
//! below must never change.
//!
//! A request is *pending* until it is approved (`triage`, `incomplete`, `held-for-authority`,
//! `escalated`, `in-review`), and *open* until it is disclosed (also `approved`, `releasing`,
//! `failed`). The states `disclosed`, `delivered` and `closed` count as disclosed. All other states
//! are final.
//!
//! | event | while it is | then |
//! |---|---|---|
//! | `refused` | pending | `refused` |
//! | `found-incomplete` | pending | `incomplete` |
//! | `assessments-missing` | pending | `triage` |
//! | `authority-awaited` | pending | `held-for-authority` |
//! | `panel-awaited` | pending | `escalated` |
//! | `approvals-missing` | pending | `in-review` |
//! | `approved` | pending | `approved` |
//! | `decision-taken-back` | `approved`, `releasing`, `failed` | `in-review` |
//! | `panel-refused` | `escalated` | `refused` |
//! | `authority-window-ended` | `held-for-authority` | `triage` |
//! | `authority-objected` | open / disclosed | `refused` / `recalled` |
//! | `not-corrected` | `incomplete` | `lapsed` |
//! | `not-validated` | open / disclosed | `lapsed` / `recalled` |
//! | `expired` | open | `lapsed` |
//! | `superseded` | pending, `approved`, `failed` | `recalled` |
//! | `withdrawn` | open | `withdrawn` |
//! | `recalled` | open, disclosed | `recalled` |
//! | `annulled` | disclosed | `recalled` |
//! | `released` | `approved`, `releasing`, `failed` | `releasing` |
//! | `release-refused` | `approved`, `releasing`, `failed` | `failed` |
//! | `released-by-quorum` | `approved`, `releasing`, `failed`, `disclosed` | `disclosed` |
//! | `delivered` | `disclosed` | `delivered` |
//! | `notice-settled` | `delivered` | `closed` |
//! | `nothing-found` | pending | `no-data` |
//! | `denied-by-quorum` | `approved`, `releasing`, `failed` | `no-data` |
//! | `unsearchable-by-quorum` | `approved`, `releasing`, `failed` | `refused` |
//!
//! A request begins as `triage` if it came with an order's ticket. Any other begins as `in-review`,
//! or as `no-data` if it selects no records and the policy demands no order. Each new assessment,
//! statement or decision on a pending request causes all of them to be counted again, and the first
//! of the table's first seven events that applies then occurs. If the issuing authority notifies
//! the enforcing authority, only an approved request waits for the answer: `authority-awaited` then
//! replaces `approved`.
//!
//! An authority's request that selects no records is approved like any other, and ends with
//! `denied-by-quorum`. For a drill or a user's own request, `nothing-found` replaces `approved`.
//! Those need no reviewers, unless they have been before the rights panel.
//!
//! The caller decides how many approvers and reviewers form a quorum, and which of them are
//! trusted.

use bailiwick_types::RequestState;

use crate::vocabulary::words;

words! {
    /// An event that can change the state of a request.
    Event {
        /// So many approvers or reviewers refused the request that it can no longer be approved.
        Refused = "refused",
        /// So many approvers refused the request or found it incomplete that it cannot proceed
        /// without a correction.
        FoundIncomplete = "found-incomplete",
        /// Too few approvers of a committee have logged an assessment that lets the request proceed
        /// and states the same deadlines.
        AssessmentsMissing = "assessments-missing",
        /// The request must wait for the enforcing authority, either before its review because an
        /// approver's assessment says so, or before its release.
        AuthorityAwaited = "authority-awaited",
        /// The request must go to the rights panel, because of an approver's assessment or a
        /// reviewer's objection.
        PanelAwaited = "panel-awaited",
        /// Too few reviewers of a committee have approved the request.
        ApprovalsMissing = "approvals-missing",
        /// A quorum of reviewers in both committees has approved the request.
        Approved = "approved",
        /// A reviewer took back a decision signed with a passkey, before a quorum of each committee
        /// had released.
        DecisionTakenBack = "decision-taken-back",
        /// So many members of the rights panel refused the request that the panel can no longer
        /// pass it on.
        PanelRefused = "panel-refused",
        /// The enforcing authority has not answered within its window.
        AuthorityWindowEnded = "authority-window-ended",
        /// The enforcing authority objects.
        AuthorityObjected = "authority-objected",
        /// The authority did not correct the request in time.
        NotCorrected = "not-corrected",
        /// The emergency order was not validated in time.
        NotValidated = "not-validated",
        /// The period in which the request may be answered has ended.
        Expired = "expired",
        /// A later generation of the request replaced it.
        Superseded = "superseded",
        /// Intake or the authority withdrew the request.
        Withdrawn = "withdrawn",
        /// An operator stopped the request, or intake did so after the disclosure.
        Recalled = "recalled",
        /// The order is annulled.
        Annulled = "annulled",
        /// Some approvers have released their shares, but not yet a quorum of each committee.
        Released = "released",
        /// So many approvers refused to release their shares that a committee can no longer reach
        /// its quorum.
        ReleaseRefused = "release-refused",
        /// A quorum of each committee has released its shares.
        ReleasedByQuorum = "released-by-quorum",
        /// The recipient acknowledged that it has opened the records.
        Delivered = "delivered",
        /// The subject was informed of the disclosure, or the order is no longer secret.
        NoticeSettled = "notice-settled",
        /// A request that selects no records has passed the checks that its denial needs.
        NothingFound = "nothing-found",
        /// A quorum of each committee has cleared the denial of an approved request.
        DeniedByQuorum = "denied-by-quorum",
        /// A quorum of each committee has cleared an approved search that selects nothing, but had
        /// to skip stored records.
        UnsearchableByQuorum = "unsearchable-by-quorum",
    }
}

/// Returns the initial state of a request whose selection has `records` records. A shard that keeps
/// an order's empty request open begins it like one with records.
pub fn first_state(records: u32, has_order: bool) -> RequestState {
    match (records, has_order) {
        (0, _) => RequestState::NoData,
        (_, true) => RequestState::Triage,
        (_, false) => RequestState::InReview,
    }
}

/// Returns the state after `event`, or `None` if the event cannot occur in `state`.
pub fn next_state(state: RequestState, event: Event) -> Option<RequestState> {
    use RequestState as State;

    let is_releasing = state.may_release() && !state.is_disclosed();
    let (is_possible, next) = match event {
        Event::Refused => (state.is_pending(), State::Refused),
        Event::FoundIncomplete => (state.is_pending(), State::Incomplete),
        Event::AssessmentsMissing => (state.is_pending(), State::Triage),
        Event::AuthorityAwaited => (state.is_pending(), State::HeldForAuthority),
        Event::PanelAwaited => (state.is_pending(), State::Escalated),
        Event::ApprovalsMissing => (state.is_pending(), State::InReview),
        Event::Approved => (state.is_pending(), State::Approved),
        Event::DecisionTakenBack => (is_releasing, State::InReview),
        Event::PanelRefused => (state == State::Escalated, State::Refused),
        Event::AuthorityWindowEnded => (state == State::HeldForAuthority, State::Triage),
        Event::AuthorityObjected if state.is_disclosed() => (true, State::Recalled),
        Event::AuthorityObjected => (state.is_open(), State::Refused),
        Event::NotCorrected => (state == State::Incomplete, State::Lapsed),
        Event::NotValidated if state.is_disclosed() => (true, State::Recalled),
        Event::NotValidated => (state.is_open(), State::Lapsed),
        Event::Expired => (state.is_open(), State::Lapsed),
        Event::Superseded => (
            state.is_pending() || matches!(state, State::Approved | State::Failed),
            State::Recalled,
        ),
        Event::Withdrawn => (state.is_open(), State::Withdrawn),
        Event::Recalled => (!state.is_end(), State::Recalled),
        Event::Annulled => (state.is_disclosed(), State::Recalled),
        Event::Released => (is_releasing, State::Releasing),
        Event::ReleaseRefused => (is_releasing, State::Failed),
        Event::ReleasedByQuorum => (state.may_release(), State::Disclosed),
        Event::Delivered => (state == State::Disclosed, State::Delivered),
        Event::NoticeSettled => (state == State::Delivered, State::Closed),
        Event::NothingFound => (state.is_pending(), State::NoData),
        Event::DeniedByQuorum => (is_releasing, State::NoData),
        Event::UnsearchableByQuorum => (is_releasing, State::Refused),
    };

    is_possible.then_some(next)
}
