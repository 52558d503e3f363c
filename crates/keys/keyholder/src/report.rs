//! Builds the status report that an approver sends to the vaults, so that people can see why it
//! does not sign keys or release a request.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use bailiwick_api::compat::EMPTY_REGISTER;
use bailiwick_api::services::JurisdictionReport;
use bailiwick_daemon::publishing::confirmation;
use bailiwick_daemon::reporting::{Reporting, TrustComparison, trust_digest};
use bailiwick_envelope::key_check::KeyCheck;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_locks::lock;
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::BoxFuture;

use crate::{Approver, read_register};

/// The maximum number of waiting requests in a report, across all jurisdictions. They take about
/// 100 KiB.
const WAITING_REPORTED: usize = 512;

/// The reasons why this approver is not signing a key certificate or releasing a request.
#[derive(Default)]
pub(crate) struct WaitReasons {
    by_jurisdiction: Mutex<BTreeMap<Jurisdiction, JurisdictionWaits>>,
    pub(crate) trust: TrustComparison,
}

#[derive(Default)]
struct JurisdictionWaits {
    keys: Option<String>,
    requests: BTreeMap<RequestId, String>,
}

impl WaitReasons {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Jurisdiction, JurisdictionWaits>> {
        lock(&self.by_jurisdiction)
    }

    /// Records why the latest key certificate was refused. `None` means that it was signed.
    pub(crate) fn note_keys(&self, jurisdiction: Jurisdiction, refusal: Option<String>) {
        self.lock().entry(jurisdiction).or_default().keys = refusal;
    }

    /// Records why a request is waiting.
    pub(crate) fn note_waiting(
        &self,
        jurisdiction: Jurisdiction,
        request: RequestId,
        reason: String,
    ) {
        self.lock()
            .entry(jurisdiction)
            .or_default()
            .requests
            .insert(request, reason);
    }

    /// Forgets the requests that no longer wait.
    pub(crate) fn retain_waiting(
        &self,
        jurisdiction: Jurisdiction,
        is_waiting: impl Fn(&RequestId) -> bool,
    ) {
        if let Some(waits) = self.lock().get_mut(&jurisdiction) {
            waits.requests.retain(|request, _| is_waiting(request));
        }
    }
}

impl Reporting for Approver {
    fn jurisdictions(&self) -> Vec<JurisdictionReport> {
        let all_waits = self.reasons.lock();
        let mut room = WAITING_REPORTED;
        let mut reports = Vec::new();
        for trust in self
            .config
            .jurisdictions
            .iter()
            .filter_map(|jurisdiction| self.jurisdiction_trust(*jurisdiction).ok())
        {
            let jurisdiction = trust.jurisdiction();
            let mut report =
                JurisdictionReport::new(jurisdiction, trust_digest(trust.origin(), trust.roster()));
            report.policies = trust
                .policies()
                .iter()
                .map(|policy| policy.digest)
                .collect();

            report.lacks_order_budget =
                trust.budget().orders.allows_none() || confirmation::has_lapsed();
            if let Some(waits) = all_waits.get(&jurisdiction) {
                report.refused_keys.clone_from(&waits.keys);
                report.waiting = waits
                    .requests
                    .iter()
                    .take(room)
                    .map(|(request, reason)| (*request, reason.clone()))
                    .collect();
                room -= report.waiting.len();
            }

            reports.push(report);
        }

        reports
    }

    fn warnings(&self) -> Vec<String> {
        self.config
            .jurisdictions
            .iter()
            .filter_map(|jurisdiction| self.jurisdiction_trust(*jurisdiction).ok())
            .filter(|trust| {
                let register = read_register(&self.config, trust).unwrap_or_default();
                let mut entries = register.authorities();
                entries.all(|entry| {
                    entry.status != AuthorityStatus::Active || entry.name.as_str() == DRILL
                })
            })
            .map(|trust| format!("{}: {EMPTY_REGISTER}", trust.jurisdiction()))
            .collect()
    }

    fn key_checks<'a>(&'a self, reports: &'a [JurisdictionReport]) -> BoxFuture<'a, Vec<KeyCheck>> {
        Box::pin(async move {
            let keys = self.keys.lock().await;
            let sign = |report: &JurisdictionReport| {
                let mut check = self.disk_check.result(report.jurisdiction);
                keys.sign_key_check(&mut check, &report.waiting);
                check
            };
            reports.iter().map(sign).collect()
        })
    }

    fn trust_comparison(&self) -> &TrustComparison {
        &self.reasons.trust
    }
}
