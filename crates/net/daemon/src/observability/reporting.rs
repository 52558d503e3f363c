//! Sends a service's state to the vaults of its jurisdictions, where `bailiwick status` reads it.
//!
//! Operators cannot query approvers directly, because approvers listen on no port, and half of them
//! belong to another organisation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_api::cluster::ClusterDescription;
use bailiwick_api::compat::WARNING;
use bailiwick_api::services::{JurisdictionReport, ReportAnswer, ServiceReport, TimedReport};
#[cfg(feature = "full")]
use bailiwick_calls::TrustFile;
use bailiwick_calls::{Cluster, SendError, calls};
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_envelope::sha256;
use bailiwick_locks::lock;
use bailiwick_transport::TlsIdentity;
use bailiwick_types::{Digest, Jurisdiction, Role, ShardId};
use futures::future::{BoxFuture, join_all};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

use super::health::{Health, all_degradations};

/// How often a service reports, and how long it waits for a vault's answer.
pub const REPORT_PERIOD: Duration = Duration::from_secs(2);
/// How often a service looks up the vaults that host its jurisdictions.
const DESCRIBE_PERIOD: Duration = Duration::from_secs(30);

/// A service that reports to the vaults.
pub trait Reporting: Health {
    /// Returns the service's configuration and state in each of its jurisdictions.
    fn jurisdictions(&self) -> Vec<JurisdictionReport>;

    /// Returns the place where the service keeps the result of comparing its trust file with the
    /// approvers'.
    fn trust_comparison(&self) -> &TrustComparison;

    /// Returns the lines that `status` shows, although the service is healthy.
    fn warnings(&self) -> Vec<String> {
        Vec::new()
    }

    /// Returns an approver's signed check of its keys for each of these reports.
    fn key_checks<'a>(&'a self, _: &'a [JurisdictionReport]) -> BoxFuture<'a, Vec<KeyCheck>> {
        Box::pin(async { Vec::new() })
    }

    /// Called when a jurisdiction has a new key certificate.
    fn certificate_added(self: Arc<Self>, _jurisdiction: Jurisdiction) {}
}

/// The jurisdictions in which this service's trust file lists other approvers or reviewers than the
/// trust files of most approvers do. Clones share the set.
#[derive(Clone, Debug, Default)]
pub struct TrustComparison(Arc<Mutex<BTreeSet<Jurisdiction>>>);

impl TrustComparison {
    /// Returns a line for the health report about each jurisdiction in which this service's trust
    /// file disagrees with those of most approvers.
    pub fn faults(&self) -> Vec<String> {
        self.lock_differing()
            .iter()
            .map(describe_difference)
            .collect()
    }

    fn lock_differing(&self) -> MutexGuard<'_, BTreeSet<Jurisdiction>> {
        lock(&self.0)
    }

    fn update(&self, differing: BTreeSet<Jurisdiction>) {
        let mut previous = self.lock_differing();
        for jurisdiction in differing.difference(&previous) {
            tracing::warn!("{}", describe_difference(jurisdiction));
        }
        *previous = differing;
    }
}

fn describe_difference(jurisdiction: &Jurisdiction) -> String {
    format!(
        "{jurisdiction}: its trust file lists other members or reviewers than those of most approvers, so it \
         may refuse new keys; update the file, and restart the service if the file is not signed"
    )
}

/// Computes the digest of the part of a trust file on which all services must agree. The order of
/// entries does not matter.
pub fn trust_digest(origin: &str, roster: &TrustRoster) -> Digest {
    let mut lines = BTreeSet::from([format!("origin {origin}")]);
    for role in Role::ALL {
        let committee = roster.committee(role);
        lines.insert(format!("{role} needs {}", committee.needed));
        for member in &committee.members {
            let seat = format!("{role} {}", member.slot);
            lines.insert(format!(
                "{seat} is {} {} {}",
                member.name, member.organisation, member.identity
            ));
            lines.extend(
                member
                    .reviewers
                    .iter()
                    .map(|reviewer| format!("{seat} has {}", reviewer.key)),
            );
        }
    }

    sha256(Vec::from_iter(lines).join("\n").as_bytes())
}

/// Builds a report for each of `jurisdictions` that a client's trust file lists.
#[cfg(feature = "full")]
pub fn trusted_jurisdictions(
    trust: &TrustFile,
    jurisdictions: impl Iterator<Item = Jurisdiction>,
) -> Vec<JurisdictionReport> {
    jurisdictions
        .filter_map(|jurisdiction| trust.jurisdiction(jurisdiction))
        .map(|section| {
            JurisdictionReport::new(
                section.jurisdiction,
                trust_digest(&section.origin, &section.roster),
            )
        })
        .collect()
}

/// Builds the part of a report that every service has. It may read from disk.
pub fn report_of(service: &dyn Health, tls: &TlsIdentity) -> ServiceReport {
    let mut report = ServiceReport::default();
    report.version = env!("CARGO_PKG_VERSION").to_owned();
    report.missing = service.missing();
    report.degraded = all_degradations(service);
    if let Some(line) = crate::joined::restart::warning() {
        report.degraded.push(format!("{WARNING}{line}"));
    }
    report.certificate_expires = tls.not_after();
    report.revocations_expire = tls.revocation_lists().iter().map(|list| list.ends).min();
    report
}

/// Starts a background task that reports to the vaults until `stop`.
pub fn start(service: Arc<dyn Reporting>, cluster: Cluster, stop: CancellationToken) {
    tokio::spawn(stop.run_until_cancelled_owned(run(service, cluster)));
}

async fn run(service: Arc<dyn Reporting>, cluster: Cluster) {
    let mut vaults = BTreeMap::new();
    let mut describe_at = Instant::now();
    let mut certificates = NewestCertificates::default();
    let mut described = BTreeSet::new();
    loop {
        let mut report = report_of(&*service, cluster.tls());
        report.jurisdictions = service.jurisdictions();
        for line in service.warnings() {
            report.degraded.push(format!("{WARNING}{line}"));
        }

        let served: BTreeSet<_> = report
            .jurisdictions
            .iter()
            .map(|entry| entry.jurisdiction)
            .collect();
        if (Instant::now() >= describe_at || served != described)
            && let Ok(description) = cluster.describe().await
        {
            let addresses = home_voter_addresses(&description, &report.jurisdictions);

            // Look up the vaults again before every report until all of the service's jurisdictions
            // exist. While a cluster is being set up, one may appear at any moment.
            let existing = description.jurisdictions();
            if served
                .iter()
                .all(|jurisdiction| existing.contains(jurisdiction))
            {
                describe_at = Instant::now() + DESCRIBE_PERIOD;
                described = served;
            }

            vaults = addresses;
        }

        let checks = service.key_checks(&report.jurisdictions).await;
        let calls = vaults.iter().map(|(address, hosted)| {
            send(
                &cluster,
                address,
                hosted,
                report_for_vault(&report, &checks, hosted),
            )
        });

        // Vaults that are down are left out.
        let answers: Vec<ReportAnswer> = join_all(calls).await.into_iter().flatten().collect();
        if !answers.is_empty() {
            let differing = answers.iter().flat_map(|answer| &answer.other_trust);
            service
                .trust_comparison()
                .update(differing.copied().collect());
        }

        for jurisdiction in certificates.update(&answers) {
            service.clone().certificate_added(jurisdiction);
        }

        sleep(REPORT_PERIOD).await;
    }
}

/// Sends a report, unless the vault's certificate shows that it may not host these jurisdictions.
async fn send(
    cluster: &Cluster,
    address: &str,
    hosted: &[Jurisdiction],
    timed: TimedReport,
) -> Result<ReportAnswer, SendError> {
    let call = calls::REPORT_HEALTH;
    cluster
        .send_to_member_of(hosted, address, call, &timed, REPORT_PERIOD)
        .await
}

/// Returns the addresses of the voters of these jurisdictions' home groups, each with the
/// jurisdictions in which it votes.
fn home_voter_addresses(
    cluster: &ClusterDescription,
    served: &[JurisdictionReport],
) -> BTreeMap<String, Vec<Jurisdiction>> {
    let mut vaults: BTreeMap<String, Vec<Jurisdiction>> = BTreeMap::new();
    for jurisdiction in served.iter().map(|entry| entry.jurisdiction) {
        let voters = cluster
            .group(ShardId::home(jurisdiction))
            .into_iter()
            .flat_map(|group| &group.voters);
        for node in voters.filter_map(|id| cluster.node(*id)) {
            vaults
                .entry(node.address.clone())
                .or_default()
                .push(jurisdiction);
        }
    }
    vaults
}

/// Tailors the report for one vault, which must not learn of requests or key periods in
/// jurisdictions that it does not host.
fn report_for_vault(
    report: &ServiceReport,
    checks: &[KeyCheck],
    hosted: &[Jurisdiction],
) -> TimedReport {
    let mut timed = TimedReport::default();
    timed.report = report.clone();
    for entry in &mut timed.report.jurisdictions {
        if !hosted.contains(&entry.jurisdiction) {
            entry.waiting.clear();
        }
    }
    let is_hosted = |check: &&KeyCheck| hosted.contains(&check.jurisdiction);
    timed.key_checks = checks.iter().filter(is_hosted).cloned().collect();
    timed.sent_at = crate::clock::now();
    timed
}

/// The number of each jurisdiction's newest key certificate.
#[derive(Default)]
struct NewestCertificates {
    numbers: BTreeMap<Jurisdiction, u32>,
    just_added: BTreeSet<Jurisdiction>,
}

impl NewestCertificates {
    /// Returns the jurisdictions for which the vaults report a new key certificate. Each is
    /// returned by two consecutive calls, because at the first the certificate may not be under a
    /// cosigned checkpoint yet.
    fn update(&mut self, answers: &[ReportAnswer]) -> BTreeSet<Jurisdiction> {
        let mut added = BTreeSet::new();
        for (jurisdiction, number) in answers
            .iter()
            .flat_map(|answer| &answer.newest_certificates)
        {
            let newest = self.numbers.entry(*jurisdiction).or_insert(*number);
            if *number > *newest {
                *newest = *number;
                added.insert(*jurisdiction);
            }
        }
        let before = std::mem::replace(&mut self.just_added, added);
        &before | &self.just_added
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vault_hears_only_of_requests_and_keys_in_its_own_jurisdictions() {
        let jurisdictions =
            ["FR", "US"].map(|jurisdiction| jurisdiction.parse::<Jurisdiction>().expect("a code"));
        let mut report = ServiceReport::default();
        for jurisdiction in jurisdictions {
            let mut entry = JurisdictionReport::new(jurisdiction, Digest([1; 32]));
            entry
                .waiting
                .push((bailiwick_types::RequestId([1; 32]), "a reason".to_owned()));
            report.jurisdictions.push(entry);
        }

        let now = crate::clock::now();
        let checks = jurisdictions.map(|code| KeyCheck::new(code, now, false, Vec::new()));
        let timed = report_for_vault(&report, &checks, &jurisdictions[..1]);
        let sent = timed.report.jurisdictions;
        assert_eq!((sent[0].waiting.len(), sent[1].waiting.len()), (1, 0));
        assert_eq!(timed.key_checks, checks[..1]);
    }

    #[test]
    fn the_trust_digest_follows_the_roster_and_not_its_order() {
        let file: TrustFile =
            toml::from_str(include_str!("../../../../../config/trust.toml")).expect("the sample");
        let trust = &file.jurisdictions[0];
        let digest = |roster: &TrustRoster| trust_digest(&trust.origin, roster);
        let mut roster = trust.roster.clone();
        roster.workflow.members.reverse();
        assert_eq!(digest(&roster), digest(&trust.roster));
        roster.legal_review.members[0].reviewers.pop();
        assert_ne!(digest(&roster), digest(&trust.roster));
    }
}
