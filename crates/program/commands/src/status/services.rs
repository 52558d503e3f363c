//! Builds the part of `bailiwick status` that comes from the services' reports: each jurisdiction's
//! health, the expiry of certificates, and the comparison of configurations.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_api::compat::{EMPTY_REGISTER, NO_DESK_BACKUP, WARNING};
use bailiwick_api::services::{ConnectedService, JurisdictionNeeds, Services};
use bailiwick_health::{
    Assessment, Headcount, Member, MemberKind, applies_to, days_left, is_ready,
};
use bailiwick_types::{Digest, Jurisdiction, Name, PeerRole, Timestamp};
use serde::Serialize;

use super::evidence::Evidence;
use super::older_records::OlderRecords;
use crate::output::Output;

/// Certificates and revocation lists that expire within this many days are reported as a problem.
const EXPIRY_WARNING_DAYS: u64 = 7;
const LOST_QUORUM: &str = "docs/operators/lost-quorum.md";

/// The part of `bailiwick status` that covers the services' reports.
#[derive(Debug, Default, Serialize)]
pub(super) struct Overview {
    pub(super) jurisdictions: Vec<JurisdictionRow>,
    services: Vec<ServiceRow>,
    next_expiry: Option<Expiry>,
    /// Whether all services that report their status give the same digest of their trust settings.
    same_trust: bool,
    /// Whether all approvers and desks that report have the policy in force.
    same_policy: bool,
    /// The remarks on older records, which take further calls.
    pub(super) older_records: OlderRecords,
    /// The services' warnings, which `--check` ignores.
    pub(super) warnings: Vec<String>,
    /// Whether an approver knows no authority that may ask.
    #[serde(skip)]
    pub(super) lacks_register: bool,
    /// The desks which report that they make no backup.
    #[serde(skip)]
    pub(super) desks_without_backup: Vec<String>,
    /// The problems that need an operator, one line each.
    #[serde(skip)]
    pub(super) problems: Vec<String>,
}

#[derive(Debug, Serialize)]
pub(super) struct JurisdictionRow {
    #[serde(flatten)]
    pub(super) health: Assessment,
    #[serde(skip)]
    pub(super) ready_approvers: BTreeSet<Name>,
}

fn describe(count: &Headcount) -> String {
    format!("{} of {}, needs {}", count.ready, count.all, count.needed)
}

#[derive(Debug, Serialize)]
struct ServiceRow {
    name: Name,
    role: PeerRole,
    /// The service's version, or `None` if it sends no report.
    version: Option<String>,
    trust: BTreeMap<Jurisdiction, String>,
}

#[derive(Debug, Serialize)]
struct Expiry {
    what: String,
    at: String,
    days_left: u64,
}

impl Overview {
    /// Evaluates the services' reports, with a row for each jurisdiction in `evidence`.
    pub(super) fn evaluate(
        services: &Services,
        evidence: &[Evidence],
        only: Option<Jurisdiction>,
        now: Timestamp,
    ) -> Self {
        let mut overview = Self {
            same_trust: true,
            same_policy: true,
            ..Self::default()
        };

        for entry in evidence {
            overview.add_jurisdiction(entry.assess(now), &services.connected);
            overview.compare_configurations(&entry.observation.needs, &services.connected);
        }

        let shown: Vec<&ConnectedService> = services
            .connected
            .iter()
            .filter(|service| {
                only.is_none_or(|jurisdiction| {
                    service.role == PeerRole::Vault
                        || service.in_jurisdiction(jurisdiction).is_some()
                })
            })
            .collect();

        for service in &shown {
            overview.add_service(service, only);
        }

        overview.add_expiries(&shown, now);
        let mut seen = BTreeSet::new();
        overview.problems.retain(|line| seen.insert(line.clone()));
        overview
    }

    fn add_jurisdiction(&mut self, health: Assessment, connected: &[ConnectedService]) {
        // `status --check` gives the first problem as its reason, and a missing quorum stops all
        // work.
        let place = if health.has_quorums() {
            self.problems.len()
        } else {
            0
        };
        self.problems
            .splice(place..place, health.problems.iter().cloned());
        if !health.has_quorums() && !self.problems.iter().any(|line| line.contains(LOST_QUORUM)) {
            self.problems.push(format!(
                "if a committee's quorum cannot return, because its keys are gone, see \
                 {LOST_QUORUM}"
            ));
        }

        self.warnings.extend(health.warnings.iter().cloned());
        self.same_policy &= !health.members.iter().any(|member| member.lacks_policy);
        self.note_empty_registers(health.jurisdiction, connected);

        let is_ready_approver = |member: &&Member| {
            member.is_ready && matches!(member.role, MemberKind::Workflow | MemberKind::LegalReview)
        };
        let ready_approvers = health.members.iter().filter(is_ready_approver);
        self.jurisdictions.push(JurisdictionRow {
            ready_approvers: ready_approvers.map(|member| member.name.clone()).collect(),
            health,
        });
    }

    /// Names the ready approvers that know no active authority in one warning.
    fn note_empty_registers(&mut self, jurisdiction: Jurisdiction, connected: &[ConnectedService]) {
        let line = format!("{WARNING}{jurisdiction}: {EMPTY_REGISTER}");
        let found: Vec<&ConnectedService> = connected
            .iter()
            .filter(|member| is_ready(member, jurisdiction))
            .filter(|member| {
                member
                    .report
                    .iter()
                    .any(|report| report.degraded.contains(&line))
            })
            .collect();

        if !found.is_empty() {
            let names: Vec<&str> = found.iter().map(|member| member.name.as_str()).collect();
            self.lacks_register = true;
            self.warnings.push(format!(
                "{jurisdiction}: no active authority is in the register of {}",
                names.join(", ")
            ));
        }
    }

    fn compare_configurations(
        &mut self,
        needs: &JurisdictionNeeds,
        connected: &[ConnectedService],
    ) {
        let jurisdiction = needs.jurisdiction;
        let mut by_trust: BTreeMap<Digest, Vec<&str>> = BTreeMap::new();
        for service in connected {
            let Some(report) = service.in_jurisdiction(jurisdiction) else {
                continue;
            };
            let name = service.name.as_str();
            by_trust.entry(report.trust).or_default().push(name);
        }

        if by_trust.len() > 1 {
            self.same_trust = false;
            let sides: Vec<String> = by_trust
                .iter()
                .map(|(digest, names)| format!("{} at {}", digest.short(), names.join(", ")))
                .collect();
            self.problems.push(format!(
                "{jurisdiction}: the trust files differ: {}",
                sides.join("; ")
            ));
        }
    }

    fn add_service(&mut self, service: &ConnectedService, only: Option<Jurisdiction>) {
        let name = &service.name;
        let report = service.report.as_ref();
        let lines = report
            .into_iter()
            .flat_map(|report| report.missing.iter().chain(&report.degraded))
            .filter(|line| only.is_none_or(|jurisdiction| applies_to(line, jurisdiction)));
        for line in lines {
            match line.strip_prefix(WARNING) {
                Some(NO_DESK_BACKUP) => self.desks_without_backup.push(name.to_string()),
                Some(warning) if warning.ends_with(EMPTY_REGISTER) => {}
                Some(warning) => self.warnings.push(format!("{name}: {warning}")),
                None => self.problems.push(format!("{name}: {line}")),
            }
        }

        self.services.push(ServiceRow {
            name: name.clone(),
            role: service.role,
            version: report.map(|report| report.version.clone()),
            trust: report
                .into_iter()
                .flat_map(|report| &report.jurisdictions)
                .map(|entry| (entry.jurisdiction, entry.trust.to_string()))
                .collect(),
        });
    }

    fn add_expiries(&mut self, services: &[&ConnectedService], now: Timestamp) {
        let mut ends = Vec::new();
        for service in services {
            let Some(report) = &service.report else {
                continue;
            };

            let name = &service.name;
            ends.push((
                report.certificate_expires,
                format!("the certificate of {name}"),
            ));
            ends.extend(
                report
                    .revocations_expire
                    .map(|end| (end, format!("a revocation list at {name}"))),
            );
        }

        ends.sort();
        let soon = ends
            .iter()
            .filter(|(end, _)| days_left(*end, now) < EXPIRY_WARNING_DAYS);
        self.problems
            .extend(soon.map(|(end, what)| format!("{what} expires at {end}")));
        self.next_expiry = ends.into_iter().next().map(|(end, what)| Expiry {
            what,
            at: end.to_string(),
            days_left: days_left(end, now),
        });
    }

    /// Prints the table of jurisdictions, and the lines about expiry and configuration.
    pub(super) fn print(&self, output: Output) {
        if !self.jurisdictions.is_empty() {
            output.list(
                &self.jurisdictions,
                &[
                    ("code", |row| row.health.jurisdiction.to_string()),
                    ("workflow", |row| describe(&row.health.workflow)),
                    ("legal review", |row| describe(&row.health.legal_review)),
                    ("edges", |row| {
                        format!("{} of {}", row.health.edges.ready, row.health.edges.all)
                    }),
                    ("days of keys", |row| row.health.key_days_left.to_string()),
                ],
            );
        }

        for health in self.jurisdictions.iter().map(|row| &row.health) {
            for margin in &health.key_margins {
                super::say_wrapped(output, &margin.describe(health.jurisdiction));
            }
        }

        if let Some(Expiry {
            what, days_left, ..
        }) = &self.next_expiry
        {
            output.say(&format!("next to expire: {what} (days left: {days_left})"));
        }

        let word = |same| {
            if same {
                "the same everywhere"
            } else {
                "DIFFERENT"
            }
        };

        // Trust files and policies are compared for each jurisdiction.
        if !self.jurisdictions.is_empty() {
            output.say(&format!(
                "trust files: {}; policies: {}",
                word(self.same_trust),
                word(self.same_policy)
            ));
        }

        for line in self.older_records.warnings.iter().chain(&self.warnings) {
            super::say_wrapped(output, line);
        }

        let silent: Vec<&str> = self
            .services
            .iter()
            .filter(|service| service.version.is_none())
            .map(|service| service.name.as_str())
            .collect();
        if !silent.is_empty() {
            super::say_wrapped(
                output,
                &format!(
                    "connected, but not compared (no report): {}",
                    silent.join(", ")
                ),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_api::services::{JurisdictionReport, ServiceReport};
    use bailiwick_client::TrustFile;
    use bailiwick_types::Role;

    use super::*;

    const POLICY: Digest = Digest([9; 32]);

    fn day(number: u64) -> Timestamp {
        Timestamp::from_seconds(number * 24 * 60 * 60)
    }

    /// Evaluates a system with the sample trust file's six approvers and one edge on day 0, after
    /// applying `change`.
    fn judge(change: impl FnOnce(&mut Services)) -> Overview {
        let trust: TrustFile =
            toml::from_str(include_str!("../../../../../config/trust.toml")).unwrap();
        let france = &trust.jurisdictions[0];
        let mut report = ServiceReport::default();
        report.certificate_expires = day(30);
        report.jurisdictions = vec![JurisdictionReport::new(
            france.jurisdiction,
            Digest([1; 32]),
        )];

        report.jurisdictions[0].policies = vec![POLICY];
        let mut needs = JurisdictionNeeds::new(france.jurisdiction, day(20));
        needs.edges = vec!["edge-1".parse().unwrap()];
        needs.policy = Some(POLICY);

        let mut services = Services::default();
        for role in [Role::Workflow, Role::LegalReview] {
            for member in &france.roster.committee(role).members {
                services.connected.push(ConnectedService::new(
                    PeerRole::approver(role),
                    member.name.clone(),
                    Some(report.clone()),
                ));
            }
        }

        services.connected.push(ConnectedService::new(
            PeerRole::Edge,
            needs.edges[0].clone(),
            Some(report),
        ));
        services.jurisdictions.push(needs);
        change(&mut services);

        let evidence = Evidence::list(&services, &[], Some(&trust), None);
        Overview::evaluate(&services, &evidence, None, day(0))
    }

    fn report(services: &mut Services, index: usize) -> &mut ServiceReport {
        services.connected[index].report.as_mut().unwrap()
    }

    /// Returns whether records can be stored, and whether orders can be answered.
    fn verdict(overview: &Overview) -> (bool, bool) {
        let row = &overview.jurisdictions[0].health;
        (row.stores_records, row.answers_orders)
    }

    #[test]
    fn a_healthy_system_has_no_problems_even_with_a_service_that_sends_no_report() {
        let overview = judge(|services| services.connected[0].report = None);
        assert_eq!(overview.problems, Vec::<String>::new());
        assert_eq!(verdict(&overview), (true, true));
    }

    #[test]
    fn a_warning_is_shown_but_is_no_problem() {
        let lines = vec![format!("{WARNING}refused"), "broken".to_owned()];
        let overview = judge(|services| report(services, 6).degraded = lines);
        assert_eq!(overview.warnings, ["edge-1: refused"]);
        assert_eq!(overview.problems, ["edge-1: broken"]);
    }

    #[test]
    fn empty_registers_are_named_in_one_warning() {
        for (members, names) in [
            ([0, 3], "workflow-1, legal-1"),
            ([3, 4], "legal-1, legal-2"),
        ] {
            let overview = judge(|services| {
                for index in members {
                    report(services, index).degraded =
                        vec![format!("{WARNING}FR: {EMPTY_REGISTER}")];
                }
            });

            let line = format!("FR: no active authority is in the register of {names}");
            assert_eq!(overview.warnings, [line]);
            assert!(overview.lacks_register && overview.problems.is_empty());
        }
    }

    #[test]
    fn a_desk_without_a_backup_is_named() {
        assert!(judge(|_| {}).desks_without_backup.is_empty());
        let lines = vec![format!("{WARNING}{NO_DESK_BACKUP}")];
        let overview = judge(|services| report(services, 6).degraded = lines);
        assert_eq!(overview.desks_without_backup, ["edge-1"]);
        assert!(overview.problems.is_empty());
    }

    #[test]
    fn services_that_are_down_are_named_and_change_the_verdict() {
        let missing_one = judge(|services| drop(services.connected.remove(3)));
        assert_eq!(
            missing_one.problems,
            ["legal-1 is down, or cannot reach any vault"]
        );
        assert_eq!(verdict(&missing_one), (true, true));

        let edge = judge(|services| services.connected.truncate(6));
        assert_eq!(verdict(&edge), (false, true));

        let committee = judge(|services| {
            report(services, 4)
                .missing
                .push("FR: not connected to a leader".to_owned());
            report(services, 5)
                .missing
                .push("DE: not connected to a leader".to_owned());
            services.connected.remove(3);
        });
        assert_eq!(committee.jurisdictions[0].health.legal_review.ready, 1);
        assert_eq!(verdict(&committee), (false, false));
        assert!(committee.problems[0].ends_with("has no quorum"));
        assert!(committee.problems.concat().contains(LOST_QUORUM));
    }

    #[test]
    fn a_frozen_jurisdiction_stores_and_answers_nothing() {
        let overview = judge(|services| services.jurisdictions[0].frozen = true);
        assert_eq!(overview.problems, ["FR is frozen"]);
        assert_eq!(verdict(&overview), (false, false));
    }

    #[test]
    fn wrong_configuration_is_named() {
        let overview = judge(|services| {
            report(services, 6).jurisdictions[0].trust = Digest([2; 32]);
            report(services, 6).revocations_expire = Some(day(2));
            report(services, 0).jurisdictions[0].policies.clear();
            report(services, 3).jurisdictions[0].lacks_order_budget = true;
            report(services, 4).jurisdictions[0].lacks_order_budget = true;
            services.jurisdictions[0].keys_until = day(1);
        });
        assert_eq!(verdict(&overview), (true, false));
        assert!(!overview.same_trust && !overview.same_policy);

        let problems = overview.problems.join("\n");
        for line in [
            "FR: the trust files differ",
            "workflow-1: FR: it does not have the policy in force",
            "a revocation list at edge-1 expires",
            "FR has keys for less than 5 days",
        ] {
            assert!(problems.contains(line), "{line} is not in {problems}");
        }
    }
}
