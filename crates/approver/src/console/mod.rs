//! The API that an approver serves to its own reviewers' console, on a local socket. It shows the
//! same data as `bailiwick order read` on this machine, and accepts decisions that reviewers have
//! signed in their browsers. This module signs nothing, releases nothing, and takes no part in the
//! checks before a release.
//!
//! The console is trusted to say which person is reading, and the trust file says whether that
//! person may. The author of a decision is established only by the decision's signature.

mod case;
mod decisions;
mod finding;
mod holds;
mod objection;
mod original;
mod possible;
mod routes;
mod second_look;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use anyhow::Context;
use axum::Router;
use axum::http::StatusCode;
use bailiwick_api::desk::DESK_BODY_BYTES;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_disclosure::{EarlierRequests, JurisdictionTrust, LogFollower, PolicyCopies, Seat};
use bailiwick_envelope::IdentityKey;
use bailiwick_service::access::{
    ACCESS_LOG, AccessLog, AccessRole, Post, Table, TrustedPeople, forbidden, table,
};
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_service::http::{self, Problem, Service, Switch};
use bailiwick_types::{CertificateId, Identity, Jurisdiction, Name, PeerRole};
use tokio_util::sync::CancellationToken;

use super::orders::own_copy::DEADLINE;
use super::{Approver, policy_copies};

/// The state shared by the handlers of the console's calls.
struct Console {
    approver: Arc<Approver>,
    cluster: Cluster,
    custodies: BTreeMap<Jurisdiction, CustodyData>,
    people: TrustedPeople,
    access_log: AccessLog,
    /// A cache of the reviewer keys that each key certificate lists for this approver's slot.
    certified: Mutex<BTreeMap<CertificateId, Vec<IdentityKey>>>,
}

/// The data against which the orders of one custody jurisdiction are checked.
struct CustodyData {
    policies: PolicyCopies,
    /// A cache of the earlier requests that were read to build previous pages.
    earlier: Mutex<EarlierRequests>,
}

/// Starts serving the console, if the configuration names a socket. If that fails, the error is
/// reported and the rest of the approver keeps running. Returns the switch for later routes.
pub(super) fn start(approver: &Arc<Approver>, stop: CancellationToken) -> Option<Switch> {
    let section = approver.config.console.as_ref()?;
    let caller = LocalCaller {
        role: PeerRole::Reviewer,
        trust_domain: approver.config.trust_domain.clone(),
    };
    let served = router(approver.clone())
        .map(Switch::new)
        .and_then(|switch| {
            serve_local(section, caller, switch.router(), stop)
                .with_context(|| format!("cannot listen on {}", section.socket.display()))?;
            Ok(switch)
        });
    if let Err(error) = &served {
        let fault = format!("cannot answer its reviewers' console: {error:#}");
        tracing::error!("{fault}");
        // This is the only place that sets the fault, so `set` cannot fail.
        let _ = approver.console_fault.set(fault);
    }
    served.ok()
}

/// Builds the console's routes for one version of the trust file.
pub(super) fn router(approver: Arc<Approver>) -> anyhow::Result<Router> {
    let console = Arc::new(Console::open(approver)?);
    Ok(http::router(routes::routes(), DESK_BODY_BYTES, console))
}

impl Service for Console {
    const ACCESS: &'static Table = &table::APPROVER;

    fn roles(
        &self,
        caller: &Identity,
        place: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem> {
        let places = self.reviewer_jurisdictions(&caller.id)?;
        if places.is_empty() && self.approver.source.is_signed() {
            return Err(forbidden("the trust file does not list this reviewer"));
        }
        let mut roles = vec![AccessRole::SignedIn];
        if place.map_or(!places.is_empty(), |jurisdiction| {
            places.contains(&jurisdiction)
        }) {
            roles.push(AccessRole::Reviewer);
        }
        Ok(roles)
    }

    fn access_log(&self) -> Option<&AccessLog> {
        Some(&self.access_log)
    }
}

impl Console {
    /// Returns the served jurisdictions in which the trust file on disk lists a person as one of
    /// this approver's reviewers.
    fn reviewer_jurisdictions(&self, person: &Name) -> Result<Vec<Jurisdiction>, Problem> {
        let Seat { role, slot } = self.seat();
        Ok(self
            .people
            .now()?
            .places(person, Post::Reviewer(role, slot))
            .into_iter()
            .filter(|jurisdiction| self.custodies.contains_key(jurisdiction))
            .collect())
    }

    fn open(approver: Arc<Approver>) -> anyhow::Result<Self> {
        let config = &approver.config;
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: approver.tls.clone(),
            deadline: DEADLINE,
        });
        let mut custodies = BTreeMap::new();
        for jurisdiction in &config.jurisdictions {
            let custody = CustodyData {
                policies: policy_copies(config, approver.jurisdiction_trust(*jurisdiction)?)?,
                earlier: Mutex::default(),
            };
            custodies.insert(*jurisdiction, custody);
        }
        Ok(Self {
            cluster,
            custodies,
            people: TrustedPeople::from_source(approver.source.clone()),
            access_log: AccessLog::new(config.data.join(ACCESS_LOG)),
            certified: Mutex::default(),
            approver,
        })
    }

    /// Returns a jurisdiction's section of the trust file, and the data against which its orders
    /// are checked.
    fn trust_and_custody(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<(&JurisdictionTrust, &CustodyData), Problem> {
        self.approver
            .jurisdiction_trust(jurisdiction)
            .ok()
            .zip(self.custodies.get(&jurisdiction))
            .ok_or_else(|| {
                let status = StatusCode::NOT_FOUND;
                let reason = "this member does not serve it";
                Problem::new(status, "jurisdiction", "not_served", reason)
            })
    }

    /// Returns this approver's committee and slot.
    fn seat(&self) -> Seat {
        Seat {
            role: self.approver.config.role,
            slot: self.approver.config.slot,
        }
    }

    /// Returns the latest state of a jurisdiction's audit log that this approver has folded.
    fn followed_log(&self, jurisdiction: Jurisdiction) -> Option<Arc<LogFollower>> {
        self.approver.followed.get(&jurisdiction)?.load_full()
    }
}
