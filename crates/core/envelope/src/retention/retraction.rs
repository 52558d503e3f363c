//! The retraction of wrong records, to which a reviewer of each committee must agree
//! (docs/explanation/cryptography.md section 21).
//!
//! ```text
//! id       = H("command", "retraction", jurisdiction, filter, accounts, reason, clerk, time)
//! decision = Sig(reviewer, "hold", id, agree | refuse | undo, t, id, R, m)
//! ```
//! A decision has the form of one about a hold. It cannot be mistaken for one, because it has the
//! id in place of a root over records. `t` is the time at which an undoing was signed, and 0 for the
//! other decisions.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_types::{
    Category, Digest, HoldId, Jurisdiction, Minute, Name, Role, SubjectPseudonym, Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::hold::{HoldAction, HoldStatement, SignedHoldDecision};
use crate::tags::{HashTag, hash};

/// How long a retraction waits for its reviewers, and how long its records then stay stored. A
/// signature for its undoing waits as long for the second one.
pub const RETRACTION_DELAY: Duration = Duration::from_hours(7 * 24);
/// The most pseudonyms that one retraction can name. They take 64 KiB.
pub const RETRACTED_ACCOUNTS: usize = 4096;
/// The most retractions in one message.
pub const RETRACTIONS_PER_PAGE: usize = 16;

/// Selects records by the facts that their edge has signed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecordFilter {
    /// The earliest time of storing.
    pub stored_from: Timestamp,
    /// The latest time of storing, inclusive.
    pub stored_until: Timestamp,
    /// The first minute of the records' own dates.
    pub from: Minute,
    /// The end of those dates, exclusive.
    pub to: Minute,
    /// The kinds of record. Phone numbers include their endings.
    pub kinds: BTreeSet<Category>,
}

impl RecordFilter {
    /// Selects the records of every date and kind that were stored between two times.
    pub fn new(stored_from: Timestamp, stored_until: Timestamp) -> Self {
        Self {
            stored_from,
            stored_until,
            from: Minute(0),
            to: Minute(u32::MAX),
            kinds: Category::ALL.into(),
        }
    }

    /// Returns whether this selects a record of this kind and date, whenever that was stored.
    pub fn has_label(&self, kind: Category, minute: Minute) -> bool {
        self.kinds.contains(&kind) && (self.from..self.to).contains(&minute)
    }

    /// Returns whether this selects the records that were stored at `at`.
    pub fn has_storage_time(&self, at: Timestamp) -> bool {
        (self.stored_from..=self.stored_until).contains(&at)
    }
}

/// The hash by which a retraction names an account. It outlives the account's erasure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AccountHash(pub [u8; 16]);

impl AccountHash {
    /// Hashes one of an account's pseudonyms.
    pub fn of(subject: &SubjectPseudonym) -> Self {
        let digest = hash(HashTag::Salt, |e| {
            e.bytes(&subject.0).text("retracted");
        });
        Self(std::array::from_fn(|index| digest.0[index]))
    }
}

/// A clerk's statement that some stored records are wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Retraction {
    /// The jurisdiction that stores the records.
    pub jurisdiction: Jurisdiction,
    /// The records.
    pub filter: RecordFilter,
    /// The accounts whose records are meant. If this is empty, all accounts are.
    pub accounts: BTreeSet<AccountHash>,
    /// Why the records are wrong.
    pub reason: String,
    /// The clerk, who may not also decide.
    pub entered_by: Name,
    /// The clerk's time.
    pub entered_at: Timestamp,
}

impl Retraction {
    /// Creates a retraction that covers all accounts.
    pub fn new(
        jurisdiction: Jurisdiction,
        filter: RecordFilter,
        reason: String,
        entered_by: Name,
        entered_at: Timestamp,
    ) -> Self {
        Self {
            jurisdiction,
            filter,
            accounts: BTreeSet::new(),
            reason,
            entered_by,
            entered_at,
        }
    }

    /// Computes the id, which covers every field.
    pub fn id(&self) -> Digest {
        let filter = &self.filter;
        let kinds: Vec<u8> = filter.kinds.iter().map(|kind| kind.code()).collect();
        let accounts: Vec<u8> = self.accounts.iter().flat_map(|hash| hash.0).collect();
        hash(HashTag::CommandKey, |e| {
            e.text("retraction")
                .text(self.jurisdiction.as_str())
                .u64(filter.stored_from.0)
                .u64(filter.stored_until.0)
                .u32(filter.from.0)
                .u32(filter.to.0)
                .bytes(&kinds)
                .bytes(&accounts)
                .text(&self.reason)
                .text(self.entered_by.as_str())
                .u64(self.entered_at.0);
        })
    }

    /// Returns whether a subject's records may be among the retracted ones.
    pub fn names(&self, subject: &SubjectPseudonym) -> bool {
        self.accounts.is_empty() || self.accounts.contains(&AccountHash::of(subject))
    }

    /// Returns whether this covers a record whose block has the time `stored_at`.
    pub fn covers(
        &self,
        subject: &SubjectPseudonym,
        kind: Category,
        minute: Minute,
        stored_at: Timestamp,
    ) -> bool {
        self.filter.has_label(kind, minute)
            && self.filter.has_storage_time(stored_at)
            && self.names(subject)
    }

    /// Returns the statement that a reviewer signs at `now` to take this action. Only an undoing is
    /// dated, because the other actions lapse with the retraction.
    pub fn statement_at(&self, action: RetractionAction, now: Timestamp) -> HoldStatement {
        let mut statement = self.statement(action);
        if action == RetractionAction::Undo {
            statement.until = now;
        }
        statement
    }

    /// Returns an action's statement without a date. Stored undoings may have this form too.
    pub fn statement(&self, action: RetractionAction) -> HoldStatement {
        let id = self.id();
        HoldStatement {
            hold: HoldId(id.0),
            action: match action {
                RetractionAction::Agree => HoldAction::Place,
                RetractionAction::Refuse => HoldAction::Refuse,
                RetractionAction::Undo => HoldAction::Release,
            },
            until: Timestamp(0),
            root: id,
        }
    }

    /// Returns the action of a decision, or `None` if it is about something else.
    pub fn action_of(&self, decision: &SignedHoldDecision) -> Option<RetractionAction> {
        RetractionAction::ALL
            .into_iter()
            .find(|action| self.is_stated(*action, &decision.statement))
    }

    fn is_stated(&self, action: RetractionAction, statement: &HoldStatement) -> bool {
        self.statement_at(action, statement.until) == *statement
    }

    /// Returns whether two people other than the clerk, one of each committee, have signed an
    /// action, less than [`RETRACTION_DELAY`] apart if it is dated. Each decision comes with the
    /// reviewer who has its key in its slot. `log` is the origin of a log of the cluster.
    pub fn is_signed<'a>(
        &self,
        action: RetractionAction,
        log: &str,
        decisions: impl IntoIterator<Item = (&'a SignedHoldDecision, Name)>,
    ) -> bool {
        let (workflow, legal): (Vec<_>, Vec<_>) = decisions
            .into_iter()
            .filter(|(decision, person)| {
                self.is_stated(action, &decision.statement)
                    && *person != self.entered_by
                    && decision.verify_in(log).is_ok()
            })
            .partition(|(decision, _)| decision.role == Role::Workflow);
        workflow.iter().any(|(first, first_person)| {
            legal.iter().any(|(second, second_person)| {
                first_person != second_person
                    && !has_lapsed(first, second.statement.until)
                    && !has_lapsed(second, first.statement.until)
            })
        })
    }
}

/// Returns whether a decision about a retraction is a signature for its undoing that is too old at
/// `now` to be completed by a second one.
pub fn has_lapsed(decision: &SignedHoldDecision, now: Timestamp) -> bool {
    let statement = decision.statement;
    statement.action == HoldAction::Release && statement.until.plus(RETRACTION_DELAY) <= now
}

/// What a reviewer can decide about a retraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RetractionAction {
    /// The records are wrong. This needs a reviewer of each committee.
    Agree,
    /// The retraction must not take effect. One reviewer can decide that.
    Refuse,
    /// The records count again. This needs a reviewer of each committee.
    Undo,
}

impl RetractionAction {
    /// All actions.
    pub const ALL: [Self; 3] = [Self::Agree, Self::Refuse, Self::Undo];

    /// Returns `agree`, `refuse` or `undo`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Agree => "agree",
            Self::Refuse => "refuse",
            Self::Undo => "undo",
        }
    }
}

/// How far a retraction has come. The numbers are in the audit log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
#[repr(u8)]
pub enum RetractionPhase {
    /// It waits for the reviewers, and has no effect yet.
    Waiting = 1,
    /// The records are left out, and none has been deleted yet.
    InEffect = 2,
    /// The records are left out, and are deleted as soon as nothing keeps them. The reviewers can
    /// still undo that for the remaining ones.
    Final = 3,
    /// The reviewers have undone it.
    Undone = 4,
    /// A reviewer has refused it.
    Refused = 5,
    /// The reviewers have not agreed in time. This is neither stored nor logged.
    Lapsed = 6,
}

impl RetractionPhase {
    pub(crate) const LOGGED: [Self; 5] = [
        Self::Waiting,
        Self::InEffect,
        Self::Final,
        Self::Undone,
        Self::Refused,
    ];

    /// Returns whether the records are left out.
    pub fn hides_records(self) -> bool {
        matches!(self, Self::InEffect | Self::Final)
    }

    /// Returns the phase's name, such as `in-effect`.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::InEffect => "in-effect",
            Self::Final => "final",
            Self::Undone => "undone",
            Self::Refused => "refused",
            Self::Lapsed => "lapsed",
        }
    }
}

/// The facts that the log has about one step of a retraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetractionMarker {
    /// The retraction's phase after the step.
    pub phase: RetractionPhase,
    /// The first bytes of its id.
    pub id: [u8; 21],
}

impl RetractionMarker {
    /// Returns whether this is a step of the retraction with this id.
    pub fn is_of(&self, id: Digest) -> bool {
        id.0.starts_with(&self.id)
    }
}

/// How many records a retraction covered when it was entered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetractedCount {
    /// The number of records, or an upper limit. Endings are not counted.
    pub records: u64,
    /// Whether the number is unknown, or is a count that release 1.6.0 cut off and stored.
    pub has_more: bool,
}

/// A retraction as the vaults keep it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RetractionState {
    /// The clerk's statement.
    pub retraction: Retraction,
    /// The vaults' count.
    pub count: RetractedCount,
    /// The phase after the last step.
    pub phase: RetractionPhase,
    /// Each slot's latest decision of each kind, with its reviewer.
    pub decisions: Vec<(SignedHoldDecision, Name)>,
    /// The log time at which it took effect.
    pub effective_at: Option<Timestamp>,
    /// The log time at which it was undone.
    pub undone_at: Option<Timestamp>,
}

impl RetractionState {
    /// Creates the state of a retraction that has just been entered.
    pub fn new(retraction: Retraction, count: RetractedCount) -> Self {
        Self {
            retraction,
            count,
            phase: RetractionPhase::Waiting,
            decisions: Vec::new(),
            effective_at: None,
            undone_at: None,
        }
    }

    /// Returns the phase at `now`.
    pub fn phase_at(&self, now: Timestamp) -> RetractionPhase {
        let is_too_late = self.retraction.entered_at.plus(RETRACTION_DELAY) <= now;
        match self.phase {
            RetractionPhase::Waiting if is_too_late => RetractionPhase::Lapsed,
            phase => phase,
        }
    }

    /// Iterates over the decisions that have not lapsed at `now`, each with its reviewer.
    pub fn decisions_at(
        &self,
        now: Timestamp,
    ) -> impl Iterator<Item = &(SignedHoldDecision, Name)> {
        let is_undone = self.phase == RetractionPhase::Undone;
        self.decisions
            .iter()
            .filter(move |(decision, _)| is_undone || !has_lapsed(decision, now))
    }

    /// Returns whether reviewers can take an action at `now`. They can agree again to a retraction
    /// that is in effect, because a signature stops counting when its reviewer leaves.
    pub fn allows(&self, action: RetractionAction, now: Timestamp) -> bool {
        let phase = self.phase_at(now);
        match action {
            RetractionAction::Agree => phase == RetractionPhase::Waiting || phase.hides_records(),
            RetractionAction::Refuse => phase == RetractionPhase::Waiting,
            RetractionAction::Undo => phase.hides_records(),
        }
    }
}
