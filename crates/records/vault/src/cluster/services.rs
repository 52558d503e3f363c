//! The latest reports of edges, approvers and desks, kept in memory for `bailiwick status` and
//! `request show`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::request::ReadRequest;
use bailiwick_api::services::{
    ConnectedService, JurisdictionNeeds, Obstacles, ReportAnswer, ServiceReport, Services,
    TimedReport,
};
use bailiwick_daemon::clock;
use bailiwick_daemon::reporting::report_of;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_health::Sighting;
use bailiwick_shard::query;
use bailiwick_transport::{Procedure, ServerHandle, allowed};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, PeerRole, Role, ShardId, Timestamp};
use tokio::time::Instant;

use crate::queries::{read_in_place, read_inline};
use crate::{Vault, lock};

const NOT_COSIGNED: &str = "too few approvers have cosigned the log since its release, so the \
                            records cannot be opened yet; see `bailiwick status`";
/// The time after which a service's report is forgotten.
const REPORT_LIFETIME: Duration = Duration::from_secs(30);
/// The maximum size of a report in bytes, enough for 250 jurisdictions with a few lines each.
const REPORT_BYTES: usize = 256 << 10;
/// The maximum size of an approver's report, which also has 41 to 50 bytes for each key
/// certificate.
const APPROVER_REPORT_BYTES: usize = 1 << 20;
/// The maximum number of reports kept. It equals the server's connection limit.
const REPORTS: usize = 1024;

/// A service's report as this vault has received it.
pub(crate) struct Received {
    at: Instant,
    report: ServiceReport,
    clock_offset_ms: Option<i64>,
    key_checks: Vec<KeyCheck>,
}

impl From<ServiceReport> for Received {
    fn from(report: ServiceReport) -> Self {
        Self {
            at: Instant::now(),
            report,
            clock_offset_ms: None,
            key_checks: Vec::new(),
        }
    }
}

impl From<TimedReport> for Received {
    fn from(timed: TimedReport) -> Self {
        Self {
            clock_offset_ms: Some(clock_offset_ms(timed.sent_at)),
            key_checks: timed.key_checks,
            ..timed.report.into()
        }
    }
}

/// Returns how far a time that another machine has just sent is ahead of this vault's clock.
pub(super) fn clock_offset_ms(sent: Timestamp) -> i64 {
    (sent.0 / 1000) as i64 - (clock::now().0 / 1000) as i64
}

type Reports = BTreeMap<(PeerRole, Name), Received>;

/// The edges, approvers and desks that are connected to this vault, with their latest reports.
#[derive(Default)]
pub(crate) struct ServiceBoard {
    reports: Mutex<Reports>,
    /// The desks that have reported since this vault started.
    desks: Mutex<BTreeSet<Name>>,
    server: OnceLock<Weak<ServerHandle>>,
}

impl ServiceBoard {
    /// Sets the server whose peers count as connected.
    pub(crate) fn watch(&self, server: &Arc<ServerHandle>) {
        self.server.get_or_init(|| Arc::downgrade(server));
    }

    /// Stores a service's status report. Returns the jurisdictions in which the digest of its trust
    /// file differs from that of most approvers.
    fn store_report(&self, role: PeerRole, name: Name, received: Received) -> Vec<Jurisdiction> {
        if role == PeerRole::Intake {
            let mut desks = lock(&self.desks);
            if desks.len() < REPORTS {
                desks.insert(name.clone());
            }
        }

        let own: Vec<_> = received
            .report
            .jurisdictions
            .iter()
            .map(|own| (own.jurisdiction, own.trust))
            .collect();

        let from = (role, name);
        let mut reports = lock(&self.reports);
        reports.retain(|_, received| received.at.elapsed() < REPORT_LIFETIME);
        if reports.len() < REPORTS || reports.contains_key(&from) {
            reports.insert(from, received);
        }

        let mut digests: BTreeMap<Jurisdiction, Vec<Digest>> = BTreeMap::new();
        let of_approvers = reports
            .iter()
            .filter(|((role, _), _)| role.committee().is_some())
            .flat_map(|(_, received)| &received.report.jurisdictions);
        for entry in of_approvers {
            digests
                .entry(entry.jurisdiction)
                .or_default()
                .push(entry.trust);
        }

        own.into_iter()
            .filter(|(jurisdiction, trust)| {
                let all = digests.get(jurisdiction).map_or(&[][..], Vec::as_slice);
                2 * all.iter().filter(|digest| *digest != trust).count() > all.len()
            })
            .map(|(jurisdiction, _)| jurisdiction)
            .collect()
    }

    pub(super) fn has_reported_as_desk(&self, name: &Name) -> bool {
        lock(&self.desks).contains(name)
    }

    /// Returns the approvers that are connected now.
    pub(crate) fn connected_approvers(&self) -> Vec<(PeerRole, Name)> {
        self.connected_services()
            .into_iter()
            .filter(|service| service.role.committee().is_some())
            .map(|service| (service.role, service.name))
            .collect()
    }

    /// Counts the connected approvers of a committee, except those that report only other
    /// jurisdictions.
    pub(crate) fn count_approvers(&self, jurisdiction: Jurisdiction, role: Role) -> usize {
        let serves = |service: &&ConnectedService| {
            service.role.committee() == Some(role)
                && (service.report.is_none() || service.in_jurisdiction(jurisdiction).is_some())
        };
        self.connected_services().iter().filter(serves).count()
    }

    /// Returns the services that are connected now, each with its latest report.
    fn connected_services(&self) -> Vec<ConnectedService> {
        self.map_connected(|role, name, received| {
            ConnectedService::new(role, name, received.map(|received| received.report.clone()))
        })
    }

    /// Returns the services that are connected now, with what they report of one jurisdiction.
    pub(super) fn sightings(&self, jurisdiction: Jurisdiction) -> Vec<Sighting> {
        let mut sightings = self.map_connected(|role, name, received| {
            let mut seen = Sighting::from(ConnectedService::new(role, name, None));
            if let Some(received) = received {
                let report = seen.service.report.insert(received.report.clone());
                report
                    .jurisdictions
                    .retain(|entry| entry.jurisdiction == jurisdiction);
                seen.clock_offset_ms = received.clock_offset_ms;

                let mut checks = received.key_checks.iter();
                seen.key_check = checks
                    .find(|check| check.jurisdiction == jurisdiction)
                    .cloned();
            }

            seen
        });

        // A service can have several connections.
        sightings.sort_by_key(|seen| (seen.service.role, seen.service.name.clone()));
        sightings.dedup_by_key(|seen| (seen.service.role, seen.service.name.clone()));
        sightings
    }

    fn map_connected<T>(&self, map: impl Fn(PeerRole, Name, Option<&Received>) -> T) -> Vec<T> {
        let server = self.server.get().and_then(Weak::upgrade);
        let reports = lock(&self.reports);
        server
            .into_iter()
            .flat_map(|server| server.peers())
            .filter(|peer| allowed(peer.role, Procedure::ReportHealth))
            .map(|peer| {
                let received = reports
                    .get(&(peer.role, peer.id.clone()))
                    .filter(|received| received.at.elapsed() < REPORT_LIFETIME);
                map(peer.role, peer.id, received)
            })
            .collect()
    }
}

/// Refuses a service's report that is too long. Call it before decoding the report.
pub(crate) fn check_report_size(peer: &Identity, payload: &[u8]) -> Result<(), Refusal> {
    let limit = match peer.role.committee() {
        Some(_) => APPROVER_REPORT_BYTES,
        None => REPORT_BYTES,
    };
    if payload.len() > limit {
        return Err(Refusal::Malformed(format!(
            "a report has at most {limit} bytes"
        )));
    }
    Ok(())
}

impl Vault {
    pub(crate) fn report_service(
        &self,
        peer: &Identity,
        received: Received,
    ) -> Result<ReportAnswer, Refusal> {
        let report = &received.report;

        // This bounds the work for one report by the number of jurisdictions that exist.
        let mut seen = BTreeSet::new();
        if !report
            .jurisdictions
            .iter()
            .all(|entry| seen.insert(entry.jurisdiction))
        {
            return Err(Refusal::Malformed(
                "a report names a jurisdiction twice".to_owned(),
            ));
        }

        let mut answer = ReportAnswer::default();
        if peer.role == PeerRole::Edge {
            let newest = |jurisdiction| {
                let store = self
                    .host
                    .inspect(self.group(ShardId::home(jurisdiction)).ok()?)
                    .ok()?;

                Some((
                    jurisdiction,
                    read_inline(|| query::newest_certificate_number(&store)).ok()?,
                ))
            };

            answer.newest_certificates = report
                .jurisdictions
                .iter()
                .filter_map(|entry| newest(entry.jurisdiction))
                .collect();
        }

        answer.other_trust = self
            .services
            .store_report(peer.role, peer.id.clone(), received);
        Ok(answer)
    }

    pub(crate) fn read_services(&self) -> Result<Services, Refusal> {
        let mut services = Services::default();
        services.connected = self.services.connected_services();
        let mut own = report_of(self, self.peers.tls());
        own.degraded.extend(self.snapshot_faults());
        own.degraded.extend(self.backup_faults());
        services.connected.push(ConnectedService::new(
            PeerRole::Vault,
            self.name().clone(),
            Some(own),
        ));

        for (shard, group) in self.groups.load().iter() {
            if shard.partition == 0
                && self.host.is_leader(*group)
                && let Ok(store) = self.host.read_local(*group)
            {
                let mut needs = read_in_place(|| read_needs(shard.jurisdiction, &store))?;
                needs.retired = self.retired.load().contains(&shard.jurisdiction);
                services.jurisdictions.push(needs);
            }
        }

        Ok(services)
    }

    /// Returns the reasons that approvers have reported for not releasing a request. The caller
    /// must be allowed to read the request.
    pub(crate) async fn read_obstacles(
        &self,
        peer: &Identity,
        message: ReadRequest,
    ) -> Result<Obstacles, Refusal> {
        let jurisdiction = message.shard.jurisdiction;
        let view = self
            .read_request(
                peer,
                ReadRequest {
                    wait_ms: 0,
                    ..message
                },
            )
            .await?;
        let mut obstacles: Obstacles = self
            .services
            .connected_services()
            .iter()
            .filter(|service| service.role.committee().is_some())
            .filter_map(|member| {
                let waiting = &member.in_jurisdiction(jurisdiction)?.waiting;
                let (_, reason) = waiting.iter().find(|(request, _)| *request == view.id)?;
                Some((member.name.clone(), reason.clone()))
            })
            .collect();
        obstacles.extend(self.releases_to_cosign(message.shard, &view));
        obstacles.sort();

        Ok(obstacles)
    }

    /// Names the approvers that have logged a release, but keep their shares until its leaf is
    /// cosigned. The request can then be `disclosed` although its recipient cannot open it.
    fn releases_to_cosign(&self, home: ShardId, view: &RequestView) -> Obstacles {
        if !view.state.may_release() {
            return Obstacles::new();
        }

        let cosigning = self.cosigning(home);
        let cosigned = cosigning.cosigned().map_or(0, |(size, _)| size);
        let members = cosigning.trust().cosigners.members;
        view.releases
            .iter()
            .filter(|(_, _, leaf)| *leaf >= cosigned)
            .filter_map(|(role, slot, _)| members.get(&(*role, *slot)))
            .map(|(name, _)| (name.clone(), NOT_COSIGNED.to_owned()))
            .collect()
    }
}

pub(super) fn read_needs(
    jurisdiction: Jurisdiction,
    store: &dyn ReadStore,
) -> Result<JurisdictionNeeds, StoreError> {
    let overview = query::overview(store, clock::now())?;
    let mut needs = JurisdictionNeeds::new(jurisdiction, overview.covered_until);
    needs.thresholds = overview.thresholds.into_iter().flatten().collect();
    if let Some(home) = query::home_state(store)? {
        needs.edges = home.edges.into_iter().map(|(name, _)| name).collect();
    }
    if let Some(info) = query::shard_info(store)? {
        needs.policy = info.policy.map(|(digest, _)| digest);
        needs.frozen = info.frozen.is_some();
    }
    Ok(needs)
}

#[cfg(test)]
mod tests {
    use bailiwick_api::services::JurisdictionReport;

    use super::*;

    #[test]
    fn a_service_is_told_when_most_approvers_have_another_trust_file() {
        let board = ServiceBoard::default();
        let differs = |role, name: &str, trust| {
            let mut report = ServiceReport::default();
            report.jurisdictions = vec![JurisdictionReport::new(
                "FR".parse().expect("a code"),
                Digest([trust; 32]),
            )];
            !board
                .store_report(role, name.parse().expect("a name"), report.into())
                .is_empty()
        };

        assert!(
            !differs(PeerRole::Edge, "edge-1", 1),
            "there is nothing to compare with"
        );
        assert!(!differs(PeerRole::ApproverWorkflow, "workflow-1", 1));
        assert!(!differs(PeerRole::ApproverLegalReview, "legal-1", 2));
        assert!(!differs(PeerRole::Edge, "edge-1", 1), "half is not most");
        assert!(!differs(PeerRole::ApproverLegalReview, "legal-2", 2));
        assert!(differs(PeerRole::Edge, "edge-1", 1));
        assert!(differs(PeerRole::ApproverWorkflow, "workflow-1", 1));
    }
}
