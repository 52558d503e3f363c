//! Decides whether a jurisdiction can store records and answer orders, and lists its problems.

use bailiwick_types::limits::CHECKPOINT_AGE;
use bailiwick_types::{Jurisdiction, Name, PeerRole, Role, Timestamp};
use serde::Serialize;

use crate::margin::{Holder, KeyMargin, key_margin};
use crate::members::{Member, MemberKind, MemberState};
use crate::observation::Observation;

const DAY_SECONDS: u64 = 24 * 60 * 60;
/// Keys that end within this many days are reported as a problem.
const KEY_WARNING_DAYS: u64 = 5;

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
    health.workflow = health.add_committee(observation, Role::Workflow, now);
    health.legal_review = health.add_committee(observation, Role::LegalReview, now);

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

    let works = !needs.frozen && health.has_quorums();
    let refusing = &observation.refusing;
    let takes_records = needs.keys_until > now && health.edges.is_enough() && refusing.is_empty();
    health.stores_records = needs.retired || (works && takes_records);
    health.answers_orders &= works && !refusing.iter().any(|group| group.refuses_orders);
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

    fn add_committee(&mut self, observed: &Observation, role: Role, now: Timestamp) -> Headcount {
        let jurisdiction = self.jurisdiction;
        let first = self.members.len();
        let mut committees = observed.committees.iter();
        let count = match committees.find(|committee| committee.role == role) {
            Some(committee) => {
                let holders = Holder::all(observed, committee, now);
                self.members.extend(holders.iter().map(|holder| {
                    let name = &holder.approver.name;
                    Member::judge(observed, MemberKind::of(role), name, Some(holder.state))
                }));

                let added = self.members[first..].iter();
                let count = Headcount {
                    ready: added.filter(|member| member.is_ready).count(),
                    all: holders.len(),
                    needed: committee.needed.into(),
                };
                if let Some((margin, is_open)) = key_margin(role, &holders, &observed.periods) {
                    self.add_margin(margin, is_open || !count.is_enough());
                }

                count
            }
            None => self.add_unnamed_committee(observed, role),
        };

        let can_release = |member: &&Member| {
            let report = observed
                .sighting(PeerRole::approver(role), &member.name)
                .and_then(|seen| seen.service.in_jurisdiction(jurisdiction));
            let offset_ms = member.clock_offset_ms.unwrap_or(0).unsigned_abs();
            member.is_ready
                && report.is_none_or(|report| !report.lacks_order_budget)
                && u128::from(offset_ms) < CHECKPOINT_AGE.as_millis()
        };

        let releasing = self.members[first..].iter().filter(can_release).count();
        self.answers_orders &= releasing >= count.needed;
        if !count.is_enough() {
            // `status --check` gives the first problem as its reason, and this one stops all work.
            let problem = format!("{jurisdiction}: the {role} committee has no quorum");
            self.problems.insert(0, problem);
        }

        count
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

    /// Adds a margin. `has_ready_holders` is false if an absence stops the orders for some records.
    fn add_margin(&mut self, margin: KeyMargin, has_ready_holders: bool) {
        let jurisdiction = self.jurisdiction;
        let role = margin.role;
        let finding = if margin.most < 0 {
            Some(format!(
                "cannot be opened, because too few {role} approvers have their keys on disk"
            ))
        } else if has_ready_holders {
            None
        } else {
            Some(format!(
                "cannot be opened until more {role} approvers with their keys are ready"
            ))
        };

        if let Some(finding) = finding {
            self.answers_orders = false;
            self.problems
                .push(format!("{jurisdiction}: some stored records {finding}"));
        }

        self.key_margins.push(margin);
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
