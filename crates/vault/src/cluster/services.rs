//! The latest reports of edges, approvers and desks, kept in memory for `bailiwick status` and `request show`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, Weak};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::request::ReadRequest;
use bailiwick_api::services::{
    ConnectedService, JurisdictionNeeds, Obstacles, ReportAnswer, ServiceReport, Services,
};
use bailiwick_daemon::clock;
use bailiwick_daemon::reporting::report_of;
use bailiwick_shard::query;
use bailiwick_transport::{Operation, ServerHandle, allowed};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Digest, Identity, Jurisdiction, Name, PeerRole, Role, ShardId};
use tokio::time::Instant;

use crate::queries::{read_in_place, read_inline};
use crate::{Vault, lock};

/// The time after which a service's report is forgotten.
const REPORT_LIFETIME: Duration = Duration::from_secs(30);
/// The maximum size of a report in bytes, enough for 250 jurisdictions with a few lines each.
const REPORT_BYTES: usize = 256 << 10;
/// The maximum number of reports kept. It equals the server's connection limit, and bounds the
/// memory at 256 MiB.
const REPORTS: usize = 1024;

type Reports = BTreeMap<(PeerRole, Name), (Instant, ServiceReport)>;

/// The edges, approvers and desks that are connected to this vault, with their latest reports.
#[derive(Default)]
pub(crate) struct ServiceBoard {
    reports: Mutex<Reports>,
    server: OnceLock<Weak<ServerHandle>>,
}

impl ServiceBoard {
    /// Sets the server whose peers count as connected.
    pub(crate) fn watch(&self, server: &Arc<ServerHandle>) {
        self.server.get_or_init(|| Arc::downgrade(server));
    }

    /// Stores a service's status report. Returns the jurisdictions in which the digest of its trust
    /// file differs from that of most approvers.
    fn store_report(
        &self,
        role: PeerRole,
        name: Name,
        report: &ServiceReport,
    ) -> Vec<Jurisdiction> {
        let from = (role, name);
        let mut reports = lock(&self.reports);
        reports.retain(|_, (at, _)| at.elapsed() < REPORT_LIFETIME);
        if reports.len() < REPORTS || reports.contains_key(&from) {
            reports.insert(from, (Instant::now(), report.clone()));
        }
        let mut digests: BTreeMap<Jurisdiction, Vec<Digest>> = BTreeMap::new();
        let of_approvers = reports
            .iter()
            .filter(|((role, _), _)| role.committee().is_some())
            .flat_map(|(_, (_, report))| &report.jurisdictions);
        for entry in of_approvers {
            digests
                .entry(entry.jurisdiction)
                .or_default()
                .push(entry.trust);
        }
        report
            .jurisdictions
            .iter()
            .filter(|own| {
                let all = digests
                    .get(&own.jurisdiction)
                    .map_or(&[][..], Vec::as_slice);
                2 * all.iter().filter(|digest| **digest != own.trust).count() > all.len()
            })
            .map(|own| own.jurisdiction)
            .collect()
    }

    /// Returns the approvers that are connected now.
    pub(crate) fn connected_approvers(&self) -> Vec<(PeerRole, Name)> {
        self.connected_services()
            .into_iter()
            .filter(|service| service.role.committee().is_some())
            .map(|service| (service.role, service.name))
            .collect()
    }

    /// Counts the connected approvers of a committee, except those that report only other jurisdictions.
    pub(crate) fn count_approvers(&self, jurisdiction: Jurisdiction, role: Role) -> usize {
        let serves = |service: &&ConnectedService| {
            service.role.committee() == Some(role)
                && (service.report.is_none() || service.in_jurisdiction(jurisdiction).is_some())
        };
        self.connected_services().iter().filter(serves).count()
    }

    /// Returns the services that are connected now, each with its latest report.
    fn connected_services(&self) -> Vec<ConnectedService> {
        let server = self.server.get().and_then(Weak::upgrade);
        let reports = lock(&self.reports);
        server
            .into_iter()
            .flat_map(|server| server.peers())
            .filter(|peer| allowed(peer.role, Operation::ReportService))
            .map(|peer| {
                let report = reports
                    .get(&(peer.role, peer.id.clone()))
                    .filter(|(at, _)| at.elapsed() < REPORT_LIFETIME)
                    .map(|(_, report)| report.clone());
                ConnectedService::new(peer.role, peer.id, report)
            })
            .collect()
    }
}

/// Refuses a service's report that is too long. Call it before decoding the report.
pub(crate) fn check_report_size(payload: &[u8]) -> Result<(), Refusal> {
    if payload.len() > REPORT_BYTES {
        return Err(Refusal::Malformed(format!(
            "a report has at most {REPORT_BYTES} bytes"
        )));
    }
    Ok(())
}

impl Vault {
    pub(crate) fn report_service(
        &self,
        peer: &Identity,
        report: &ServiceReport,
    ) -> Result<ReportAnswer, Refusal> {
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
        answer.other_trust = self
            .services
            .store_report(peer.role, peer.id.clone(), report);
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
        obstacles.sort();
        Ok(obstacles)
    }
}

fn read_needs(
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
                .store_report(role, name.parse().expect("a name"), &report)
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
