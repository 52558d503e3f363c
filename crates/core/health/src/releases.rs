//! Decides whether one committee would release every stored record now.
//!
//! A release needs two groups of approvers. Enough must cosign the log, and a quorum must give
//! shares. The first group is the larger one if the quorum is not a majority.

use std::collections::BTreeSet;

use bailiwick_api::compat::{EMPTY_REGISTER, WARNING};
use bailiwick_envelope::reserve::signers_needed;
use bailiwick_types::limits::CHECKPOINT_AGE;
use bailiwick_types::{Jurisdiction, Name, PeerRole, Role, Threshold};

use crate::assessment::Headcount;
use crate::margin::{Holder, has_holders};
use crate::members::Member;
use crate::observation::{Observation, Sighting};
use crate::staffing::{Staffing, find_shortage};
use crate::survey::Survey;

/// The reason that a committee would not release some record.
pub(crate) enum Obstacle {
    /// Fewer than a quorum can give shares. The approvers' own reports say why.
    Quorum,
    /// A quorum could give shares, but too few approvers can cosign the log.
    Cosignatures { present: usize, needed: usize },
    /// Too few of the approvers that can give shares have the keys of some records.
    Keys,
    /// Too few of those have a reviewer for some records. The line names them.
    Reviewers(String),
}

/// One committee, as far as a release depends on it.
pub(crate) struct Attendance<'a> {
    pub(crate) role: Role,
    pub(crate) count: Headcount,
    pub(crate) members: &'a [Member],
    /// The members' keys. The list is empty if the committee's roster is unknown.
    pub(crate) holders: &'a [Holder<'a>],
}

impl Attendance<'_> {
    /// Returns an obstacle to a release, if there is any.
    pub(crate) fn obstacle(&self, observed: &Observation, survey: &Survey) -> Option<Obstacle> {
        let role = self.role;
        let quorum = self.count.needed;
        if !self.count.is_enough() {
            return Some(Obstacle::Quorum);
        }

        let present = self.names(can_cosign).len();
        let needed = self.cosignatures_needed();
        if (quorum..needed).contains(&present) {
            return Some(Obstacle::Cosignatures { present, needed });
        }

        // A lack of keys or reviewers is reported even while another cause stops all orders.
        let releasing = self.names(|member| {
            can_cosign(member) && accepts_orders(observed, survey, role, &member.name)
        });
        let has_quorum = releasing.len() >= quorum;
        let counted = if has_quorum {
            releasing
        } else {
            self.names(|member| member.is_ready)
        };

        let is_counted = |name: &Name| counted.contains(name);
        if !has_holders(role, self.holders, &observed.periods, is_counted) {
            Some(Obstacle::Keys)
        } else if let Some(line) = self.lacking_reviewers(observed, survey, &counted) {
            Some(Obstacle::Reviewers(line))
        } else if has_quorum {
            None
        } else {
            Some(Obstacle::Quorum)
        }
    }

    fn names(&self, is_wanted: impl Fn(&Member) -> bool) -> BTreeSet<&Name> {
        self.members
            .iter()
            .filter(|member| is_wanted(member))
            .map(|member| &member.name)
            .collect()
    }

    /// Returns the number of cosignatures that the approvers demand of this committee.
    fn cosignatures_needed(&self) -> usize {
        let Headcount { needed, all, .. } = self.count;
        let narrow = |count| u8::try_from(count).unwrap_or(u8::MAX);

        // The size is unknown until the jurisdiction has keys.
        Threshold::new(narrow(needed), narrow(all))
            .map_or(needed, |threshold| signers_needed(threshold).into())
    }

    fn lacking_reviewers(
        &self,
        observed: &Observation,
        survey: &Survey,
        counted: &BTreeSet<&Name>,
    ) -> Option<String> {
        let periods_under = |staff: &Staffing| {
            let certificate = staff.certificate;
            observed
                .periods
                .iter()
                .filter(move |period| period.certificate == certificate)
        };

        // If the leader lists no periods, any certificate may have records.
        let with_records: Vec<&Staffing> = survey
            .staffing
            .iter()
            .filter(|staff| staff.role == self.role)
            .filter(|staff| observed.periods.is_empty() || periods_under(staff).next().is_some())
            .collect();

        find_shortage(&with_records, |staff| {
            let is_able =
                |name: &Name| counted.contains(name) && staff.approvers.contains_key(name);
            let able = staff.approvers.keys().filter(|name| is_able(name)).count();
            able >= staff.needed
                && has_holders(self.role, self.holders, periods_under(staff), is_able)
        })
    }
}

/// Returns whether the other approvers would count this one's cosignature.
fn can_cosign(member: &Member) -> bool {
    let offset_ms = member.clock_offset_ms.unwrap_or(0).unsigned_abs();
    member.is_ready && u128::from(offset_ms) < CHECKPOINT_AGE.as_millis()
}

/// Returns whether an approver's report leaves room for any order.
fn accepts_orders(observed: &Observation, survey: &Survey, role: Role, name: &Name) -> bool {
    let jurisdiction = observed.needs.jurisdiction;
    let Some(seen) = observed.sighting(PeerRole::approver(role), name) else {
        return false;
    };
    if survey.needs_register && has_empty_register(seen, jurisdiction) {
        return false;
    }

    let report = seen.service.in_jurisdiction(jurisdiction);
    report.is_none_or(|report| !report.lacks_order_budget)
}

fn has_empty_register(seen: &Sighting, jurisdiction: Jurisdiction) -> bool {
    let line = format!("{WARNING}{jurisdiction}: {EMPTY_REGISTER}");
    let report = seen.service.report.as_ref();
    report.is_some_and(|report| report.degraded.contains(&line))
}
