//! Step 5 of a release: the member evaluates every rule in its own copies of the policies, whose
//! digests must match the request. It also checks its own disclosure budgets.

use std::collections::BTreeMap;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_policy::{
    DecisionFact, Disposition, Evaluation, InclusionFact, Policy, PolicyPins, RequestFacts, Stage,
    evaluate_beside,
};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Jurisdiction, RequestId, Role, SelectionId, Timestamp};

use crate::case::KnownCase;
use crate::case::panel_refusals::has_vote_against;
use crate::checks::quorum::QuorumCertificate;
use crate::checks::request::LoggedRequest;
use crate::earlier_requests::Asker;
use crate::facts::utc_day;
use crate::follower::LogFollower;
use crate::order_history::CaseBasis;
use crate::second_looks::open_until;
use crate::trust::{JurisdictionTrust, PolicyCopies, Seat};

/// Proof that the member's own policy copies permit the request, and that its budgets have room.
/// Only [`PolicyPassed::verify`] creates this type.
#[derive(Clone, Debug)]
pub struct PolicyPassed {
    request: RequestId,
    selection: SelectionId,
    seat: Seat,
    asker: Asker,
    evaluations: Vec<(Jurisdiction, Evaluation)>,
    basis: CaseBasis,
}

/// The reason that the member's policies or budgets do not allow a release.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PolicyRefusal {
    /// The approvals belong to another request.
    #[error("the approvals belong to another request")]
    OtherRequest,
    /// The member has no copy of a jurisdiction's policy.
    #[error("this member has no copy of the policy of {0}")]
    NoCopy(Jurisdiction),
    /// A rule forbids the release.
    #[error("the policy of {jurisdiction} does not allow it: {reason}")]
    Rule {
        /// The jurisdiction whose policy has the rule.
        jurisdiction: Jurisdiction,
        /// The refusal's code, where the rule has one.
        code: Option<RefusalCode>,
        /// The rule and the reason that it failed.
        reason: String,
    },
    /// Only the enforcing authority blocks the release. It must clear the request, or its time to
    /// object must end.
    #[error("the enforcing authority can still object, under the policy of {0}")]
    EnforcingAuthority(Jurisdiction),
    /// The selection exceeds the member's budget for one request.
    #[error(
        "{count} records are more than the {budget} that this member releases for one request; its \
         organisation's administrator can raise that budget"
    )]
    RequestBudget {
        /// The number of records in the selection.
        count: u32,
        /// The budget.
        budget: u32,
    },
    /// A policy requires more approvals than the committee's threshold, and they have not all
    /// arrived.
    #[error("{counted} {role} slots approved, but the policy asks for {needed}")]
    TooFew {
        /// The role.
        role: Role,
        /// The number of distinct slots that approved.
        counted: usize,
        /// The number that the policies require.
        needed: usize,
    },
    /// A reviewer or a member of the rights panel objected, and the panel has not cleared the
    /// request yet.
    #[error(
        "a reviewer or a member of the rights panel objected, and {cleared} of the {needed} people \
         needed from the panel have let the request continue"
    )]
    Objection {
        /// The number of panel members who have cleared it.
        cleared: usize,
        /// The number that the policies require.
        needed: usize,
    },
    /// A person who signed a statement or panel decision with a passkey still has time to review it
    /// and withdraw the request.
    #[error("a decision that was signed with a passkey can still be taken back until {until}")]
    SecondLook {
        /// The end of that time.
        until: Timestamp,
    },
    /// The case belongs to another request, selection or member.
    #[error("the case belongs to another request or selection")]
    OtherCase,
    /// An authority's or officer's daily budget is used up.
    #[error("{used} of {budget} {what} were answered today, so {more} more are too many")]
    OrderBudget {
        /// The name of the budget.
        what: &'static str,
        /// The amount that this member has used for other requests on this day of log time.
        used: u64,
        /// The amount that this request needs.
        more: u32,
        /// The budget.
        budget: u32,
    },
    /// The member's daily budget of records is used up.
    #[error("{used} of {budget} records were released today, so {count} more are too many")]
    DayBudget {
        /// The number of records released for other requests on this day of log time.
        used: u64,
        /// The number of records in the selection.
        count: u32,
        /// The budget.
        budget: u32,
    },
}

impl PolicyPassed {
    /// Evaluates the member's own copies of the custody jurisdiction's policy and, if it differs,
    /// the forum's. Then checks the member's budgets, which are counted from its own releases in
    /// the log.
    ///
    /// # Errors
    /// Returns [`PolicyRefusal`] with the rule or budget that forbids the release.
    pub fn verify(
        policies: &PolicyCopies,
        trust: &JurisdictionTrust,
        follower: &LogFollower,
        request: &LoggedRequest,
        quorum: &QuorumCertificate,
        case: &KnownCase,
        now: Timestamp,
    ) -> Result<Self, PolicyRefusal> {
        if quorum.request() != request.id() || quorum.checkpoint() != request.checkpoint() {
            return Err(PolicyRefusal::OtherRequest);
        }
        if case.request() != request.id() || case.selection() != quorum.selection().id() {
            return Err(PolicyRefusal::OtherCase);
        }

        let disclosure_request = request.request();
        check_quorums(policies, disclosure_request, quorum)?;
        check_second_look(trust, follower, request.id(), now)?;
        check_panel(policies, follower, disclosure_request, quorum, case)?;

        let decisions: Vec<DecisionFact> = quorum
            .decisions()
            .iter()
            .map(|decision| DecisionFact {
                role: decision.seat.role,
                slot: decision.seat.slot,
                key: decision.key,
            })
            .collect();

        let recipients = trust.recipient_facts();
        let received = request.place().logged_at;
        let facts = RequestFacts {
            request: disclosure_request,
            stage: Stage::Release,
            // The leader's clock may be ahead of ours, but a logged request must not appear to be
            // in the future.
            now: now.max(received),
            selected: Some(quorum.selection().count),
            people: case.people(),
            repeated_subjects: case.repeated_subjects(),
            decisions: &decisions,
            roster: trust.roster(),
            inclusion: Some(InclusionFact {
                request: request.id(),
                leaf_index: request.place().index,
                size: request.checkpoint().size,
            }),
            policies: Some(policy_pins(policies, disclosure_request)?),
            recipients: &recipients,
            received_at: Some(received),
            case: case.facts(),
        };

        let evaluations = evaluate_both(policies, &facts)?;
        evaluations.iter().try_for_each(check_permitted)?;

        let spending = BudgetInputs {
            seat: case.seat(),
            asker: case.asker(),
            before: own_leaf(follower, case.seat(), request.id()),
            posted: &BTreeMap::new(),
        };
        check_budget_ahead(trust, follower, quorum, spending, now)?;

        let until = case
            .facts()
            .into_iter()
            .flat_map(|facts| [Some(facts.order.valid_until), facts.validate_by])
            .flatten()
            .filter(|time| *time > now)
            .min();

        Ok(Self {
            request: request.id(),
            selection: quorum.selection().id(),
            seat: case.seat(),
            asker: case.asker().clone(),
            evaluations,
            basis: follower.case_basis(request.id(), until),
        })
    }

    /// Checks that the budgets have room for this release in addition to the member's releases that
    /// are `posted` but not yet folded, each with its number of records. Without this check, the
    /// last of them could be logged on a day that is already full, and could then never be sent.
    ///
    /// # Errors
    /// [`PolicyRefusal`] names the budget.
    pub fn check_budget_with_posted<'a>(
        &self,
        posted: impl Iterator<Item = (&'a Self, u32)>,
        trust: &JurisdictionTrust,
        follower: &LogFollower,
        quorum: &QuorumCertificate,
        now: Timestamp,
    ) -> Result<(), PolicyRefusal> {
        let mut asker = self.asker.clone();
        let mut records = BTreeMap::new();
        for (other, count) in posted {
            let request = other.request;
            let history = follower.facts().request(request);
            let is_folded =
                history.is_some_and(|history| history.releases_of(self.seat).next().is_some());
            if is_folded || request == self.request {
                continue;
            }

            let other_asker = other.asker();
            records.insert(request, other_asker.budgeted_records(count));

            // Requests with an order are counted by their tickets instead.
            let has_order = follower
                .order_history()
                .case(request)
                .is_some_and(|case| case.order().is_some());
            if !has_order && other_asker.authority == asker.authority {
                asker.posted.push(u64::from(other_asker.subjects));
            }
        }

        if records.is_empty() {
            return Ok(());
        }

        let spending = BudgetInputs {
            seat: self.seat,
            asker: &asker,
            before: own_leaf(follower, self.seat, self.request),
            posted: &records,
        };
        check_budget_ahead(trust, follower, quorum, spending, now)
    }

    /// Returns the request's id.
    pub fn request(&self) -> RequestId {
        self.request
    }

    /// Returns the selection's id.
    pub fn selection(&self) -> SelectionId {
        self.selection
    }

    /// Returns the seat of the member that made the check.
    pub fn seat(&self) -> Seat {
        self.seat
    }

    /// Returns the requesting party, for the daily budgets.
    pub(crate) fn asker(&self) -> &Asker {
        &self.asker
    }

    /// Returns whether the facts on which the policy's rules were evaluated are still current. If
    /// cosigning stalls, hours can pass between checking a request and computing its shares.
    pub(crate) fn is_current(&self, follower: &LogFollower, now: Timestamp) -> bool {
        follower.case_basis(self.request, self.basis.until) == self.basis
            && self.basis.is_valid_at(now)
    }

    /// Returns the rules' findings for each policy, the custody jurisdiction's first.
    pub fn evaluations(&self) -> &[(Jurisdiction, Evaluation)] {
        &self.evaluations
    }
}

/// Checks that each role has as many approvals as the stricter of the two policies requires. This
/// runs before the rules, because most rules cannot pass without the approvals, and a member's
/// refusal is final.
fn check_quorums(
    policies: &PolicyCopies,
    request: &DisclosureRequest,
    quorum: &QuorumCertificate,
) -> Result<(), PolicyRefusal> {
    for role in Role::ALL {
        let counted = quorum
            .decisions()
            .iter()
            .filter(|decision| decision.seat.role == role)
            .count();
        for copy in both_policies(policies, request)? {
            let needed = usize::from(copy.quorum().of(role));
            if counted < needed {
                return Err(PolicyRefusal::TooFew {
                    role,
                    counted,
                    needed,
                });
            }
        }
    }

    Ok(())
}

/// Checks that the time for a second look has passed for every statement and rights panel decision
/// that was signed with a passkey. A console's web page could show people one thing and have them
/// sign another, and so deceive a whole panel.
fn check_second_look(
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    request: RequestId,
    now: Timestamp,
) -> Result<(), PolicyRefusal> {
    let until = follower
        .order_history()
        .case(request)
        .and_then(|case| open_until(case, trust.second_look()));
    match until.filter(|until| now < *until) {
        None => Ok(()),
        Some(until) => Err(PolicyRefusal::SecondLook { until }),
    }
}

/// Returns the larger of the two policies' quorums for the rights panel, or 0 if neither has a
/// panel.
pub(crate) fn panel_quorum(policies: &PolicyCopies, request: &DisclosureRequest) -> u8 {
    policies
        .for_request(request)
        .filter_map(|copy| copy.quorum().rights_panel)
        .max()
        .unwrap_or(0)
}

/// Checks that the rights panel has cleared the request if a reviewer objected, or a member of the
/// panel voted against it. Otherwise a leader could show it to the other reviewers as if nobody
/// had. A request without an order has no panel.
fn check_panel(
    policies: &PolicyCopies,
    follower: &LogFollower,
    request: &DisclosureRequest,
    quorum: &QuorumCertificate,
    case: &KnownCase,
) -> Result<(), PolicyRefusal> {
    if quorum.objections().is_empty() && !has_vote_against(follower, request.id()) {
        return Ok(());
    }
    let Some(facts) = case.facts() else {
        return Ok(());
    };

    let cleared = facts
        .panel
        .iter()
        .filter(|person| **person != request.entered_by)
        .count();
    let needed = usize::from(panel_quorum(policies, request));
    if cleared >= needed {
        Ok(())
    } else {
        Err(PolicyRefusal::Objection { cleared, needed })
    }
}

/// Returns the digests of the member's own copies of both policies.
pub(crate) fn policy_pins(
    policies: &PolicyCopies,
    request: &DisclosureRequest,
) -> Result<PolicyPins, PolicyRefusal> {
    let [custody, forum] = both_policies(policies, request)?.map(Policy::digest);
    Ok(PolicyPins { forum, custody })
}

/// Returns the policies of the custody jurisdiction and of the forum, which can be the same.
fn both_policies<'a>(
    policies: &'a PolicyCopies,
    request: &DisclosureRequest,
) -> Result<[&'a Policy; 2], PolicyRefusal> {
    let custody = request.jurisdiction;
    let forum = request.forum;
    Ok([
        policies
            .get(custody)
            .ok_or(PolicyRefusal::NoCopy(custody))?,
        policies
            .for_forum(forum, custody)
            .ok_or(PolicyRefusal::NoCopy(forum))?,
    ])
}

/// Evaluates every rule of the custody jurisdiction's policy and, if it differs, of the forum's.
pub(crate) fn evaluate_both(
    policies: &PolicyCopies,
    facts: &RequestFacts<'_>,
) -> Result<Vec<(Jurisdiction, Evaluation)>, PolicyRefusal> {
    let [custody_policy, forum_policy] = both_policies(policies, facts.request)?;
    let custody = custody_policy.jurisdiction();
    let forum = forum_policy.jurisdiction();

    let mut evaluations = vec![(
        custody,
        evaluate_beside(custody_policy, forum_policy, facts),
    )];
    if forum != custody {
        evaluations.push((forum, evaluate_beside(forum_policy, custody_policy, facts)));
    }
    Ok(evaluations)
}

fn check_permitted(
    (jurisdiction, evaluation): &(Jurisdiction, Evaluation),
) -> Result<(), PolicyRefusal> {
    match evaluation.objection() {
        None => Ok(()),
        Some(_) if evaluation.disposition() == Disposition::HoldForAuthority => {
            Err(PolicyRefusal::EnforcingAuthority(*jurisdiction))
        }
        Some((code, reason)) => Err(PolicyRefusal::Rule {
            jurisdiction: *jurisdiction,
            code,
            reason,
        }),
    }
}

/// The inputs for checking a member's daily budgets.
#[derive(Clone, Copy)]
pub(crate) struct BudgetInputs<'a> {
    /// The member.
    pub(crate) seat: Seat,
    /// The requesting party.
    pub(crate) asker: &'a Asker,
    /// The index of this release's own leaf. Only earlier releases count against it, so if a day
    /// has room for only one of two releases, the first is sent rather than neither.
    pub(crate) before: u64,
    /// The record counts of releases that are posted but not yet read back from the log.
    pub(crate) posted: &'a BTreeMap<RequestId, u32>,
}

/// Returns the index of the member's existing release leaf for a request, or `u64::MAX` if it has
/// none. It may have one after a restart or a change of leader.
fn own_leaf(follower: &LogFollower, seat: Seat, request: RequestId) -> u64 {
    follower
        .facts()
        .request(request)
        .and_then(|history| history.releases_of(seat).next())
        .map_or(u64::MAX, |release| release.place.index)
}

/// Checks the member's budgets for one request and for the day. Usage is counted from the member's
/// own leaves in the log, so there is no separate counter that could be lost or reset.
pub(crate) fn check_budget(
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    quorum: &QuorumCertificate,
    spending: BudgetInputs<'_>,
    now: Timestamp,
) -> Result<(), PolicyRefusal> {
    let budget = trust.budget();
    let count = spending.asker.budgeted_records(quorum.selection().count);
    if count > budget.records_per_request {
        let budget = budget.records_per_request;
        return Err(PolicyRefusal::RequestBudget { count, budget });
    }
    check_budget_of_day(trust, follower, quorum, spending, budget_day(follower, now))
}

/// Returns the day whose budget applies at `now`. It uses the later of the member's clock and the
/// folded log time.
pub(crate) fn budget_day(follower: &LogFollower, now: Timestamp) -> u64 {
    utc_day(now.max(follower.log_time()))
}

/// Works like [`check_budget`], for a release whose leaf has not been posted yet. Just after
/// midnight, it also checks the previous day. A leader whose clock is behind could stamp the leaf
/// with that day, and if that day is full the release could never be sent.
fn check_budget_ahead(
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    quorum: &QuorumCertificate,
    spending: BudgetInputs<'_>,
    now: Timestamp,
) -> Result<(), PolicyRefusal> {
    check_budget(trust, follower, quorum, spending, now)?;
    let day = budget_day(follower, now.minus(STAMP_LEAD));
    if day == budget_day(follower, now) {
        return Ok(());
    }
    check_budget_of_day(trust, follower, quorum, spending, day)
}

/// Checks that this release fits in the remainder of a day's budgets, given the member's earlier
/// leaves.
pub(crate) fn check_budget_of_day(
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    quorum: &QuorumCertificate,
    spending: BudgetInputs<'_>,
    day: u64,
) -> Result<(), PolicyRefusal> {
    let request = quorum.request();
    check_orders_of_day(trust, follower, request, spending, day)?;

    let budget = trust.budget();
    let count = spending.asker.budgeted_records(quorum.selection().count);
    let releases = follower.facts().daily_releases();
    let posted = spending.posted.values();
    let counts = |other: &RequestId| *other != request && !spending.asker.searches.contains(other);
    let logged = releases.records_before_leaf(spending.seat, day, spending.before, counts);
    let used = logged + posted.map(|records| u64::from(*records)).sum::<u64>();

    if used.saturating_add(u64::from(count)) > u64::from(budget.records_per_day) {
        let budget = budget.records_per_day;
        return Err(PolicyRefusal::DayBudget {
            used,
            count,
            budget,
        });
    }

    Ok(())
}

/// Checks that a request fits in the daily budgets of its authority and, if it has an order, its
/// officer. Only requests that this member has answered count, so an impostor cannot use up an
/// authority's budget by asking in its name.
fn check_orders_of_day(
    trust: &JurisdictionTrust,
    follower: &LogFollower,
    request: RequestId,
    spending: BudgetInputs<'_>,
    day: u64,
) -> Result<(), PolicyRefusal> {
    let seat = spending.seat;
    let before = spending.before;
    let asker = spending.asker;
    let posted = spending.posted;
    let order_history = follower.order_history();
    let officer = order_history
        .case(request)
        .and_then(|case| case.order())
        .map(|(order, _)| &order.ticket.officer);

    let orders: Vec<&LoggedOrder> = follower
        .facts()
        .daily_releases()
        .requests_before_leaf(seat, day, before)
        .chain(posted.keys().copied())
        .filter(|other| *other != request)
        .filter_map(|other| Some(order_history.case(other)?.order()?.0))
        .filter(|order| order.ticket.authority == asker.authority)
        .collect();
    let officers_orders: Vec<&LoggedOrder> = orders
        .iter()
        .copied()
        .filter(|order| Some(&order.ticket.officer) == officer)
        .collect();

    let others: Vec<u64> = asker
        .others
        .iter()
        .filter(|(release, _)| release.day == day && release.leaf < before)
        .map(|(_, subjects)| subjects)
        .chain(&asker.posted)
        .copied()
        .collect();

    let subjects = |orders: &[&LoggedOrder]| -> u64 {
        orders.iter().map(|order| u64::from(order.subjects)).sum()
    };
    let budget = trust.budget().orders;
    let named_subjects = asker.subjects;

    // A request without an order has no officer to charge.
    let by_officer = u32::from(officer.is_some());
    let uses = [
        BudgetUse {
            name: "orders of the authority",
            used: (orders.len() + others.len()) as u64,
            more: 1,
            budget: budget.requests_per_authority_day,
        },
        BudgetUse {
            name: "orders of the officer",
            used: officers_orders.len() as u64,
            more: by_officer,
            budget: budget.requests_per_officer_day,
        },
        BudgetUse {
            name: "subjects of the authority",
            used: subjects(&orders) + others.iter().sum::<u64>(),
            more: named_subjects,
            budget: budget.subjects_per_authority_day,
        },
        BudgetUse {
            name: "subjects of the officer",
            used: subjects(&officers_orders),
            more: by_officer * named_subjects,
            budget: budget.subjects_per_officer_day,
        },
    ];

    uses.iter().try_for_each(BudgetUse::check)
}

/// The use of one daily budget of an authority or an officer.
struct BudgetUse {
    name: &'static str,
    /// The amount that other requests have used.
    used: u64,
    /// The amount that this request needs.
    more: u32,
    budget: u32,
}

impl BudgetUse {
    fn check(&self) -> Result<(), PolicyRefusal> {
        if self.used.saturating_add(u64::from(self.more)) > u64::from(self.budget) {
            return Err(PolicyRefusal::OrderBudget {
                what: self.name,
                used: self.used,
                more: self.more,
                budget: self.budget,
            });
        }
        Ok(())
    }
}
