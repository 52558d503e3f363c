//! What the console of the member's own reviewers reads and hands in, on a socket of this machine: what
//! `bailiwick order read` shows here anyway, and decisions that people have signed in their browsers. Nothing here signs
//! or releases anything, and no release is checked by it.
//!
//! Who reads is the console's word. Whose a decision is, its own signature says.

mod case;
mod decisions;
mod original;
mod possible;
mod routes;
mod second_look;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use anyhow::Context;
use axum::http::StatusCode;
use bailiwick_api::desk::DESK_BODY_BYTES;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_disclosure::{EarlierRequests, JurisdictionTrust, LogFollower, PolicyCopies, Seat};
use bailiwick_envelope::IdentityKey;
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_service::http::{self, Problem, Service};
use bailiwick_types::{CertificateId, Identity, Jurisdiction, PeerRole};
use tokio_util::sync::CancellationToken;

use super::orders::own_copy::DEADLINE;
use super::{Approver, policy_copies};

/// What answers the console.
struct Console {
    approver: Arc<Approver>,
    cluster: Cluster,
    custodies: BTreeMap<Jurisdiction, Custody>,
    /// Whom certificates name for the own slot, of those that were asked for.
    certified: Mutex<BTreeMap<CertificateId, Vec<IdentityKey>>>,
}

/// What orders of one custody jurisdiction are judged by.
struct Custody {
    policies: PolicyCopies,
    /// The requests that were read for earlier pages.
    earlier: Mutex<EarlierRequests>,
}

/// Begins to answer the console, where the configuration names its socket. Without it everything else goes on.
pub(super) fn start(approver: &Arc<Approver>, stop: CancellationToken) {
    let Some(section) = &approver.config.console else {
        return;
    };
    let caller = LocalCaller {
        role: PeerRole::Reviewer,
        trust_domain: approver.config.trust_domain.clone(),
    };
    let served = Console::open(approver.clone()).and_then(|console| {
        let router = http::router(routes::routes(), DESK_BODY_BYTES, Arc::new(console));
        serve_local(section, caller, router, stop)
            .with_context(|| format!("cannot listen on {}", section.socket.display()))
    });
    if let Err(error) = served {
        let fault = format!("cannot answer its reviewers' console: {error:#}");
        tracing::error!("{fault}");
        // Nothing else sets it.
        let _ = approver.console_fault.set(fault);
    }
}

impl Service for Console {
    /// Who calls has signed in at the console, which has this socket to itself. What somebody decides counts by its
    /// signature alone.
    fn check_caller(&self, _: &Identity) -> Result<(), Problem> {
        Ok(())
    }
}

impl Console {
    fn open(approver: Arc<Approver>) -> anyhow::Result<Self> {
        let config = &approver.config;
        let cluster = Cluster::new(ClusterOptions {
            seeds: config.seeds.clone(),
            tls: approver.tls.clone(),
            deadline: DEADLINE,
        });
        let mut custodies = BTreeMap::new();
        for code in &config.jurisdictions {
            let custody = Custody {
                policies: policy_copies(config, approver.trust(*code)?)?,
                earlier: Mutex::default(),
            };
            custodies.insert(*code, custody);
        }
        Ok(Self {
            cluster,
            custodies,
            certified: Mutex::default(),
            approver,
        })
    }

    /// What the member believes of a jurisdiction, and judges its orders by.
    fn custody(&self, code: Jurisdiction) -> Result<(&JurisdictionTrust, &Custody), Problem> {
        self.approver
            .trust(code)
            .ok()
            .zip(self.custodies.get(&code))
            .ok_or_else(|| {
                let (status, reason) = (StatusCode::NOT_FOUND, "this member does not serve it");
                Problem::new(status, "jurisdiction", "not_served", reason)
            })
    }

    /// The member's place in the committees.
    fn seat(&self) -> Seat {
        Seat {
            role: self.approver.config.role,
            slot: self.approver.config.slot,
        }
    }

    /// A jurisdiction's log as it was followed last.
    fn log(&self, code: Jurisdiction) -> Option<Arc<LogFollower>> {
        self.approver.followed.get(&code)?.load_full()
    }
}
