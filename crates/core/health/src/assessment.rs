//! Decides whether a jurisdiction can store records and answer orders, and lists its problems.

use bailiwick_types::{Jurisdiction, Name, PeerRole, Role, Timestamp};
use serde::Serialize;

use crate::margin::{Holder, KeyMargin, key_margin};
use crate::members::{Member, MemberKind, MemberState};
use crate::observation::{Committee, Observation};
use crate::releases::{Attendance, Obstacle};
use crate::survey::Survey;

const DAY_SECONDS: u64 = 24 * 60 * 60;
/// Keys that end within this many days are reported as a problem.
const KEY_WARNING_DAYS: u64 = 5;
const LOST_QUORUM: &str = "docs/operators/lost-quorum.md";

/// The health of one jurisdiction.
#[derive(Clone, Debug, Serialize)]
pub struct Assessment {
    /// The jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// Whether it can store records. A retired one is not meant to, and counts as able.
    pub stores_records: bool,
    /// Whether it can answer orders, also those for its oldest records.
    pub answers_orders: bool,
    /// The approvers of the workflow committee.
    pub workflow: Headcount,
    /// The approvers of the legal-review committee.
    pub legal_review: Headcount,
    /// The enrolled edges.
    pub edges: Headcount,
    /// The whole days for which keys are certified.
    pub key_days_left: u64,
    /// Each committee's margin. There is none while no record is stored.
    pub key_margins: Vec<KeyMargin>,
    /// The expected members.
    pub members: Vec<Member>,
    /// The problems that need an operator, one line each. A missing quorum comes first.
    #[serde(skip)]
    pub problems: Vec<String>,
    /// The lines that an operator should read, but that need no action now.
    #[serde(skip)]
    pub warnings: Vec<String>,
}

/// The number of services of one kind that are ready, that exist, and that are needed.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Headcount {
    /// Those that are ready.
    pub ready: usize,
    /// Those that exist.
    pub all: usize,
    /// Those that are needed.
    pub needed: usize,
}

impl Headcount {
    /// Returns whether enough services are ready.
    pub fn is_enough(&self) -> bool {
        self.ready >= self.needed.max(1)
    }
}

/// Compares a jurisdiction's expected members with their reports.
pub fn assess(observation: &Observation, now: Timestamp) -> Assessment {
    assess_with(observation, &Survey::default(), now)
}

/// Works like [`assess`], and also considers what `survey` has found.
pub fn assess_with(observation: &Observation, survey: &Survey, now: Timestamp) -> Assessment {
    let needs = &observation.needs;
    let jurisdiction = needs.jurisdiction;
    let mut health = Assessment {
        jurisdiction,
        stores_records: false,
        answers_orders: true,
        workflow: Headcount::default(),
        legal_review: Headcount::default(),
        edges: Headcount::default(),
        key_days_left: days_left(needs.keys_until, now),
        key_margins: Vec::new(),
        members: Vec::new(),
        problems: Vec::new(),
        warnings: Vec::new(),
    };
    health.workflow = health.add_committee(observation, survey, Role::Workflow, now);
    health.legal_review = health.add_committee(observation, survey, Role::LegalReview, now);

    let edges: &[Name] = if needs.retired { &[] } else { &needs.edges };
    health.edges = Headcount {
        ready: health.add_members(observation, MemberKind::Edge, edges),
        all: needs.edges.len(),
        needed: 1,
    };
    health.add_members(observation, MemberKind::Desk, &observation.desks);
    health.add_members(observation, MemberKind::Vault, &observation.vaults);

    for (state, line) in health.members.iter().flat_map(|member| &member.findings) {
        match state {
            MemberState::AwaitsKeys => health.warnings.push(format!("warning: {line}")),
            _ => health.problems.push(line.clone()),
        }
    }

    if needs.frozen {
        health.problems.push(format!("{jurisdiction} is frozen"));
    }

    if !needs.retired {
        let lacks_edges = needs.edges.is_empty();
        let no_edge = lacks_edges.then(|| format!("{jurisdiction} has no enrolled edge"));
        let few_keys = key_problem(jurisdiction, health.key_days_left);
        health.problems.extend(no_edge.into_iter().chain(few_keys));
    }

    if let Some(due) = survey.unclosed_since {
        health.problems.push(format!(
            "{jurisdiction}: an order waits if it covers a record whose keys are due, because the \
             vaults have not begun to destroy those due since {due}. After a jump of the clocks or \
             a long outage, they wait for a day"
        ));
    }

    let works = !needs.frozen && !survey.lacks_leader && health.has_quorums();
    let refusing = &observation.refusing;
    let takes_records = needs.keys_until > now && health.edges.is_enough() && refusing.is_empty();
    health.stores_records = needs.retired || (works && takes_records);

    let orders_wait = survey.has_undeclared_theft
        || survey.unclosed_since.is_some()
        || refusing.iter().any(|group| group.refuses_orders);
    health.answers_orders &= works && !orders_wait;
    health
}

impl Assessment {
    /// Returns whether both committees have enough approvers that are ready.
    pub fn has_quorums(&self) -> bool {
        self.workflow.is_enough() && self.legal_review.is_enough()
    }

    /// Judges members that have no keys to check, and returns how many are ready.
    fn add_members(&mut self, observed: &Observation, kind: MemberKind, names: &[Name]) -> usize {
        let first = self.members.len();
        let judge = |name| Member::judge(observed, kind, name, None);
        self.members.extend(names.iter().map(judge));
        self.members[first..]
            .iter()
            .filter(|member| member.is_ready)
            .count()
    }

    fn add_committee(
        &mut self,
        observed: &Observation,
        survey: &Survey,
        role: Role,
        now: Timestamp,
    ) -> Headcount {
        let first = self.members.len();
        let committee = observed.committees.iter().find(|known| known.role == role);
        let holders = committee.map_or_else(Vec::new, |known| Holder::all(observed, known, now));
        let count = match committee {
            Some(committee) => self.add_approvers(observed, committee, &holders),
            None => self.add_unnamed_committee(observed, role),
        };

        let attendance = Attendance {
            role,
            count,
            members: &self.members[first..],
            holders: &holders,
        };
        let obstacle = attendance.obstacle(observed, survey);
        self.answers_orders &= obstacle.is_none();

        let margin = committee.and_then(|_| key_margin(role, &holders, &observed.periods));
        if margin.as_ref().is_some_and(|margin| margin.most < 0) {
            self.problems.push(format!(
                "{}: some stored records cannot be opened, because too few {role} approvers have \
                 their keys on disk: see {LOST_QUORUM}",
                self.jurisdiction
            ));
        } else if let Some(obstacle) = obstacle {
            self.add_obstacle(role, obstacle);
        }
        self.key_margins.extend(margin);

        if !count.is_enough() {
            self.add_missing_quorum(role, committee, survey);
        }

        count
    }

    /// Judges the approvers of a committee whose members are known.
    fn add_approvers(
        &mut self,
        observed: &Observation,
        committee: &Committee,
        holders: &[Holder<'_>],
    ) -> Headcount {
        let kind = MemberKind::of(committee.role);
        let mut ready = 0;
        for holder in holders {
            let member = Member::judge(observed, kind, &holder.approver.name, Some(holder.state));
            ready += usize::from(member.is_ready);
            self.members.push(member);
        }

        Headcount {
            ready,
            all: holders.len(),
            needed: committee.needed.into(),
        }
    }

    /// Counts the connected approvers of a committee whose members are unknown.
    fn add_unnamed_committee(&mut self, observed: &Observation, role: Role) -> Headcount {
        let jurisdiction = self.jurisdiction;
        let names: Vec<Name> = observed
            .sightings
            .iter()
            .map(|seen| &seen.service)
            .filter(|service| service.role == PeerRole::approver(role))
            .filter(|service| {
                service.report.is_none() || service.in_jurisdiction(jurisdiction).is_some()
            })
            .map(|service| service.name.clone())
            .collect();
        let ready = self.add_members(observed, MemberKind::of(role), &names);

        let threshold = observed
            .needs
            .thresholds
            .iter()
            .find_map(|(of, threshold)| (*of == role).then_some(threshold));
        let all = threshold.map_or(ready, |threshold| threshold.members().into());
        if ready < all {
            self.problems.push(format!(
                "{jurisdiction}: only {ready} of {all} {role} members are ready"
            ));
        }

        Headcount {
            ready,
            all,
            needed: threshold.map_or(2, |threshold| threshold.needed().into()),
        }
    }

    fn add_obstacle(&mut self, role: Role, obstacle: Obstacle) {
        let finding = match obstacle {
            Obstacle::Quorum => return,
            Obstacle::Cosignatures { present, needed } => format!(
                "only {present} {role} approvers can cosign the log, and {needed} must before an \
                 order is answered"
            ),
            Obstacle::Keys => format!(
                "some stored records cannot be opened until more {role} approvers with their keys \
                 are ready"
            ),
            Obstacle::Reviewers(line) => line,
        };
        self.problems
            .push(format!("{}: {finding}", self.jurisdiction));
    }

    /// Puts its lines first, because `status --check` gives the first problem as its reason, and
    /// this one stops all work.
    fn add_missing_quorum(&mut self, role: Role, in_office: Option<&Committee>, survey: &Survey) {
        let jurisdiction = self.jurisdiction;
        let problem = format!("{jurisdiction}: the {role} committee has no quorum");
        self.problems.insert(0, problem);

        let certified = survey.certified.iter().find(|known| known.role == role);
        let (Some(in_office), Some(certified)) = (in_office, certified) else {
            return;
        };
        let kept = certified
            .members
            .iter()
            .filter(|old| {
                in_office
                    .members
                    .iter()
                    .any(|new| new.identity == old.identity)
            })
            .count();
        if kept < usize::from(certified.needed) {
            let problem = format!(
                "{jurisdiction}: new keys need {} {role} approvers of the newest key certificate, \
                 but the roster keeps {kept}: see {LOST_QUORUM}",
                certified.needed
            );
            self.problems.insert(1, problem);
        }
    }
}

/// Returns the number of whole days from `now` until `end`.
pub fn days_left(end: Timestamp, now: Timestamp) -> u64 {
    end.since(now).as_secs() / DAY_SECONDS
}

/// Returns the problem to report if a jurisdiction's keys end soon.
pub fn key_problem(jurisdiction: Jurisdiction, days_left: u64) -> Option<String> {
    (days_left < KEY_WARNING_DAYS).then(|| {
        format!(
            "{jurisdiction} has keys for less than {KEY_WARNING_DAYS} days: run `bailiwick key rotate`"
        )
    })
}
