//! The row that a shard keeps about a request's order, with its deadlines and the approvers that
//! still have to assess it. A vault does not have the policy, so it uses the deadlines that the
//! approvers state.

use std::time::Duration;

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment, CaseTerms};
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::statement::{CaseStatement, Stated};
use bailiwick_envelope::ticket::{OrderTicket, OrderValidation};
use bailiwick_policy::arrival::{is_wait_prolonged, overdue_at_entry};
use bailiwick_policy::emergency::{PAPER_VALIDATION_PEOPLE, called_contact};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Name, RequestState, Role, Slot, Timestamp};
use serde::{Deserialize, Serialize};

use crate::compat::{Feature, has_feature};
use crate::keys::certificates::first_period;
use crate::state::rows::RequestRow;

/// The state of a request's order, stored in a separate row beside the request's own.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct CaseRow {
    /// The number of the key certificate whose approvers have copies of the order.
    pub(crate) certificate: u32,
    /// The committee and slot of each of those approvers.
    pub(crate) members: Vec<(Role, Slot)>,
    /// The order's ticket. If it is `None`, approvers do not assess the request before the
    /// reviewers see it, and most fields below keep their initial values.
    pub(crate) ticket: Option<OrderTicket>,
    /// The current round of assessments. It grows each time the approvers are asked to assess the
    /// request again.
    pub(crate) turn: u32,
    /// Each approver's latest assessment with its round and leaf, oldest first. Not all of them
    /// count: see [`Self::valid_assessments`].
    pub(crate) assessments: Vec<LoggedAssessment>,
    /// The deadlines and other terms on which a quorum of each committee agrees.
    pub(crate) terms: Option<CaseTerms>,
    /// The agreed terms for informing the subject and the enforcing authority. They are stored in a
    /// separate row.
    #[serde(skip)]
    pub(crate) notice: NoticeTerms,
    /// Whether the shard had [`Feature::DeadlinesFromArrival`] when this row was read.
    #[serde(skip)]
    pub(crate) counts_from_arrival: bool,
    /// The statements about the case. There are at most
    /// [`crate::requests::triage_people::STATEMENTS`].
    pub(crate) statements: Vec<LoggedStatement>,
    /// The rights panel's decisions, at most one per seat.
    pub(crate) panel: Vec<LoggedPanelDecision>,
    /// Whether the rights panel's quorum has let this generation of the request go on.
    pub(crate) panel_cleared: bool,
    /// The log time at which the enforcing authority was notified.
    pub(crate) notified_at: Option<Timestamp>,
    /// Whether the enforcing authority has cleared the request, or its time to object has ended.
    pub(crate) authority_cleared: bool,
    /// Whether a competent authority has validated the order.
    pub(crate) validated: bool,
    /// The log time at which the request was found incomplete and returned to the authority.
    pub(crate) incomplete_since: Option<Timestamp>,
    /// The approvers that have a row for this request in `TRIAGE`.
    pub(crate) asked: Vec<AskedApprover>,
    /// The time in the key of this request's row in `TIMERS`.
    pub(crate) timer: Option<Timestamp>,
}

/// An approver's assessment, with its round and the index of its leaf.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct LoggedAssessment {
    pub(crate) assessment: Assessment,
    pub(crate) turn: u32,
    pub(crate) leaf_index: u64,
}

/// A statement about a case, with the index of its leaf.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct LoggedStatement {
    pub(crate) statement: CaseStatement,
    pub(crate) leaf_index: u64,
}

/// A decision of one seat of the rights panel, with its sender and the index of its leaf.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct LoggedPanelDecision {
    pub(crate) vote: PanelDecision,
    pub(crate) by: Name,
    pub(crate) leaf_index: u64,
}

/// An approver that is asked to assess a request in the round `turn`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AskedApprover {
    pub(crate) role: Role,
    pub(crate) slot: Slot,
    pub(crate) turn: u32,
}

/// The `secret_until` of an assessment that says nothing about the order's secrecy.
const SECRECY_NOT_STATED: Timestamp = Timestamp(0);

/// The round number that marks an assessment which no longer counts, except for its statement of
/// when the order's secrecy ends. Real rounds start at 1.
const SUPERSEDED_TURN: u32 = 0;

impl LoggedAssessment {
    pub(crate) fn is_past(&self) -> bool {
        self.turn == SUPERSEDED_TURN
    }

    /// Returns whether this assessment shows that the approver read the order of a request that
    /// ended in `state`. An approver that refuses without naming a rule or an end of secrecy may
    /// have been unable to decrypt the order. For a request without records, it then does not count
    /// as a reader.
    fn has_read(&self, state: RequestState) -> bool {
        let said = &self.assessment;
        let by_no_rule = matches!(
            said.disposition,
            AssessedDisposition::Refuse {
                rule: AssessedDisposition::NO_RULE,
                ..
            }
        );
        let says_nothing = said.notice.secret_until == SECRECY_NOT_STATED;
        state != RequestState::NoData || !(by_no_rule && says_nothing)
    }
}

/// Returns the state that decides whether approvers must still read an ended request's order to
/// learn how long it is secret. A search that was refused at its entry, because it could examine no
/// records, is treated like a request without records.
pub(crate) fn reading_state(row: &RequestRow) -> RequestState {
    if row.state == RequestState::Refused && row.is_empty() && row.rosters.is_empty() {
        RequestState::NoData
    } else {
        row.state
    }
}

/// How long approvers may take to let a request go on after the enforcing authority's time to
/// object has ended.
const WINDOW_GRACE: Duration = Duration::from_hours(1);

/// Reads a time limit of [`CaseTerms`], in which zero seconds mean that there is no such limit.
fn time_limit(seconds: u32) -> Option<Duration> {
    (seconds > 0).then(|| Duration::from_secs(seconds.into()))
}

impl CaseRow {
    /// Creates the row for the order of a new request.
    pub(crate) fn new(
        certificate: u32,
        members: Vec<(Role, Slot)>,
        ticket: Option<OrderTicket>,
    ) -> Self {
        Self {
            certificate,
            members,
            ticket,
            turn: 1,
            ..Self::default()
        }
    }

    /// Returns whether a member of the rights panel has voted to refuse the request.
    pub(crate) fn has_vote_against(&self) -> bool {
        self.panel
            .iter()
            .any(|known| known.vote.decision != Decision::Approve)
    }

    /// Returns whether a person has stated that the subjects have been informed, or may be.
    pub(crate) fn is_notice_settled(&self) -> bool {
        self.statements
            .iter()
            .any(|known| known.statement.what == Stated::NoticeSettled)
    }

    /// Returns the end of the order's secrecy, as agreed by a quorum of each committee. Without an
    /// agreement, for example after a request ended early, it returns the latest time that any
    /// approver has stated. Without [`Feature::ReadingEndedOrders`], only that second rule applies.
    pub(crate) fn secret_until(
        &self,
        store: &dyn ReadStore,
        state: RequestState,
    ) -> Result<Timestamp, StoreError> {
        let agreed = if has_feature(store, Feature::ReadingEndedOrders)? {
            self.agreed_secrecy(store, state)?
        } else {
            None
        };
        let latest = self
            .assessments
            .iter()
            .map(|said| said.assessment.notice.secret_until)
            .max();
        Ok(agreed
            .or(latest)
            .unwrap_or_default()
            .max(self.notice.secret_until))
    }

    /// Returns the end of the order's secrecy, if a quorum of each committee has read the order and
    /// agrees on that time. Fewer approvers can neither lift the secrecy nor prolong it.
    fn agreed_secrecy(
        &self,
        store: &dyn ReadStore,
        state: RequestState,
    ) -> Result<Option<Timestamp>, StoreError> {
        let said: Vec<(Role, Timestamp)> = self
            .assessments
            .iter()
            .filter(|said| said.has_read(state))
            .map(|said| {
                let Assessment { role, notice, .. } = said.assessment;
                // Both 0 and `NEVER_SECRET` mean that the order is not secret, so count them as the
                // same.
                (role, notice.secret_until.max(NoticeTerms::NEVER_SECRET))
            })
            .collect();
        if said.is_empty() {
            return Ok(None);
        }

        let committees = first_period(store, self.certificate)?;
        let are_enough = |until: &Timestamp| {
            Role::ALL.into_iter().all(|role| {
                let alike = said
                    .iter()
                    .filter(|stated| **stated == (role, *until))
                    .count();
                alike >= usize::from(committees.threshold(role).needed())
            })
        };

        Ok(said
            .iter()
            .map(|(_, until)| *until)
            .filter(are_enough)
            .max())
    }

    /// Returns whether approvers still have to read the order of an ended request, because too few
    /// agree on when its secrecy ends.
    pub(crate) fn lacks_readers(
        &self,
        store: &dyn ReadStore,
        state: RequestState,
    ) -> Result<bool, StoreError> {
        Ok(self.ticket.is_some()
            && state.is_end()
            && !self.is_notice_settled()
            && has_feature(store, Feature::ReadingEndedOrders)?
            && self.agreed_secrecy(store, state)?.is_none())
    }

    /// Returns whether the end of secrecy is still unknown for the order of an ended request. If
    /// the request ended and lost its copies before [`Feature::ReadingEndedOrders`], approvers were
    /// never asked to read it. One approver that had already read it is then enough.
    pub(crate) fn is_unread(
        &self,
        store: &dyn ReadStore,
        state: RequestState,
    ) -> Result<bool, StoreError> {
        // An approver that is asked stays in `asked` until it has assessed. If that list is empty
        // although some have not assessed, they were therefore not asked after the request's end.
        let was_asked =
            !self.asked.is_empty() || self.pending_assessors(RequestState::Triage).is_empty();
        let has_readers = self.assessments.iter().any(|said| said.has_read(state));
        Ok((was_asked || !has_readers) && self.lacks_readers(store, state)?)
    }

    /// Returns the assessments that still count. An assessment that said to wait for the enforcing
    /// authority stops counting once that wait is over.
    pub(crate) fn valid_assessments(&self) -> impl Iterator<Item = &LoggedAssessment> {
        self.assessments.iter().filter(|said| !said.is_past())
    }

    /// Returns whether this authority has validated the order, with its signature or on paper.
    pub(crate) fn is_validated_by(&self, authority: &Name) -> bool {
        // Counting statements counts people, because `record_paper_validation` rejects a person's
        // second one. A validation without a called contact is signed, and is enough by itself.
        let stated: Vec<_> = self.validations_by(authority).collect();
        stated.len() >= PAPER_VALIDATION_PEOPLE
            || stated
                .iter()
                .any(|(_, validation)| called_contact(validation).is_none())
    }

    /// Iterates over an authority's validations, each with the person who stated it.
    pub(crate) fn validations_by(
        &self,
        authority: &Name,
    ) -> impl Iterator<Item = (&Name, &OrderValidation)> {
        self.statements
            .iter()
            .filter_map(move |known| match &known.statement.what {
                Stated::Validated(validation) if validation.authority == *authority => {
                    Some((&known.statement.by, &**validation))
                }
                _ => None,
            })
    }

    /// Returns the time at which an emergency request ends unless its order is validated, or `None`
    /// if no validation is outstanding.
    pub(crate) fn validate_by(&self, row: &RequestRow) -> Option<Timestamp> {
        let within = time_limit(self.terms?.validate_within_s)?;
        (!self.validated).then(|| row.logged_at.plus(within))
    }

    /// Returns the time by which the request must be decided. It may be before the request's entry.
    pub(crate) fn decide_by(&self, row: &RequestRow) -> Option<Timestamp> {
        let terms = self.terms?;
        if self.counts_from_arrival
            && let Some(overdue) = overdue_at_entry(&terms)
        {
            return Some(row.logged_at.minus(overdue));
        }
        Some(row.logged_at.plus(time_limit(terms.decide_within_s)?))
    }

    /// Returns the time at which an incomplete request lapses unless the authority corrects it.
    pub(crate) fn correct_by(&self) -> Option<Timestamp> {
        let within = time_limit(self.terms?.correct_within_s)?;
        Some(self.incomplete_since?.plus(within))
    }

    /// Returns the time at which the wait for the enforcing authority ends. It includes a margin,
    /// so that the wait is over on every approver's clock.
    pub(crate) fn window_until(&self) -> Option<Timestamp> {
        let window = time_limit(self.terms?.window_s)?;
        Some(self.notified_at?.plus(window).plus(STAMP_LEAD))
    }

    /// Returns the time until which the enforcing authority may object. This is the end of the wait
    /// for it or, for an emergency, of the time to object after its notification.
    pub(crate) fn objection_until(&self) -> Option<Timestamp> {
        let terms = self.terms?;
        let within = time_limit(terms.objection_s.max(terms.window_s))?;
        Some(self.notified_at?.plus(within))
    }

    /// Returns whether an approved request must still wait for the enforcing authority, which the
    /// issuing authority notified when it sent the order.
    pub(crate) fn holds_release(&self, now: Timestamp) -> bool {
        let is_open = |until: Timestamp| now < until;
        self.notice.notified_with_order
            && !self.authority_cleared
            && self.window_until().is_some_and(is_open)
    }

    /// Returns the time after which a decision counts as late. A request that waits for the
    /// enforcing authority can be approved only after that wait and a new assessment, so its
    /// deadline is extended to cover both, unless a late entry has prolonged the wait.
    pub(crate) fn late_after(&self, row: &RequestRow) -> Option<Timestamp> {
        let is_prolonged = self.counts_from_arrival && is_wait_prolonged(&self.terms?);
        let window = if self.notice.notified_with_order && !is_prolonged {
            self.window_until().map(|until| until.plus(WINDOW_GRACE))
        } else {
            None
        };
        Some(self.decide_by(row)?.max(window.unwrap_or_default()))
    }

    /// Starts a new round, in which the approvers must assess the request again.
    pub(crate) fn ask_again(&mut self) {
        self.turn += 1;
    }

    /// Ends the wait for the enforcing authority. Approvers that were waiting for it must assess
    /// the request again, because a later rule may still require the rights panel.
    pub(crate) fn clear_authority(&mut self) {
        self.authority_cleared = true;
        for said in &mut self.assessments {
            if said.assessment.disposition == AssessedDisposition::HoldForAuthority {
                said.turn = SUPERSEDED_TURN;
            }
        }
        self.ask_again();
    }

    /// Returns the next deadline at which the request changes state without any other command.
    pub(crate) fn next_timer(&self, row: &RequestRow) -> Option<Timestamp> {
        let state = row.state;
        let validate_by = self.validate_by(row);
        if state.is_disclosed() {
            return validate_by;
        }
        if !state.is_open() {
            return None;
        }

        let state_ends = match state {
            RequestState::Incomplete => self.correct_by(),
            RequestState::HeldForAuthority => self.window_until(),
            _ => None,
        };

        [Some(row.request.not_after), validate_by, state_ends]
            .into_iter()
            .flatten()
            .min()
    }

    /// Returns whether the stored timer or list of asked approvers no longer fits the request.
    pub(crate) fn is_behind(
        &self,
        store: &dyn ReadStore,
        row: &RequestRow,
    ) -> Result<bool, StoreError> {
        Ok(self.timer != self.next_timer(row)
            || self.asked != self.wanted_assessors(store, reading_state(row))?)
    }

    /// Returns the approvers that should assess a request now. They are asked in every round of a
    /// pending request, and after its end if too few have read its order.
    pub(crate) fn wanted_assessors(
        &self,
        store: &dyn ReadStore,
        state: RequestState,
    ) -> Result<Vec<AskedApprover>, StoreError> {
        Ok(if self.lacks_readers(store, state)? {
            // An ended request has no pending assessors, so ask those that it would have in triage.
            self.pending_assessors(RequestState::Triage)
        } else {
            self.pending_assessors(state)
        })
    }

    /// Returns the approvers that have not assessed a pending request in the current round.
    pub(crate) fn pending_assessors(&self, state: RequestState) -> Vec<AskedApprover> {
        if self.ticket.is_none() || !state.is_pending() {
            return Vec::new();
        }
        let has_assessed = |role: Role, slot: Slot| {
            self.assessments.iter().any(|said| {
                let seat = (said.assessment.role, said.assessment.slot);
                seat == (role, slot) && said.turn == self.turn
            })
        };
        self.members
            .iter()
            .filter(|(role, slot)| !has_assessed(*role, *slot))
            .map(|&(role, slot)| AskedApprover {
                role,
                slot,
                turn: self.turn,
            })
            .collect()
    }
}
