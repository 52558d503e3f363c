//! The metrics of an approver. Users rely on their names, which tests/metrics.txt lists.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use bailiwick_daemon::disk_space;
use bailiwick_daemon::exposition::{JurisdictionGauge, OfJurisdiction, WordLabel, registered};
use bailiwick_types::{Jurisdiction, Role};
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

/// All metrics of an approver.
pub(super) struct ApproverMetrics {
    /// Whether the stream to each jurisdiction's leader is open.
    pub(super) attending: Family<OfJurisdiction, Gauge>,
    /// The number of leaves in each followed log.
    pub(super) followed: Family<OfJurisdiction, Gauge>,
    forked: Family<OfJurisdiction, Gauge>,
    /// The path of the evidence file for each jurisdiction whose log is forked.
    evidence: Mutex<BTreeMap<Jurisdiction, PathBuf>>,
    /// The number of checkpoints cosigned.
    pub(super) cosigned: Counter,
    /// The number of checkpoints refused as forked or invalid. Any increase is an alarm.
    pub(super) not_cosigned: Counter,
    /// The number of times that a voter's selection or log differed from the leader's. Any increase
    /// is an alarm.
    pub(super) contradicted: Counter,
    /// The number of sessions whose part this approver decrypted and accepted.
    pub(super) acknowledged: Counter,
    /// The number of sessions whose part this approver reported to the leader as invalid.
    pub(super) complaints: Counter,
    /// The number of records whose shares were released.
    pub(super) released_records: Counter,
    /// The number of releases that failed a check.
    pub(super) refused: Counter,
    /// The number of key periods whose private key was destroyed.
    pub(super) keys_erased: Counter,
    /// The number of private keys destroyed while only a bare quorum of members had capsules of the
    /// held records.
    pub(super) capsules_thin: Counter,
    /// The number of sessions from before this approver joined for which it has received its part.
    pub(super) resupplied: Counter,
    /// The number of private keys that are due but not destroyed yet.
    pub(super) keys_due: Family<OfJurisdiction, Gauge>,
    /// Whether the private key of the current key period is missing.
    pub(super) keyless: Family<OfJurisdiction, Gauge>,
    /// The number of releases that are waiting for other members to re-supply parts of old
    /// sessions.
    pub(super) unsupplied: Family<OfJurisdiction, Gauge>,
    /// The number of releases that do not fit into today's budget.
    pub(super) over_budget: Family<OfJurisdiction, Gauge>,
    effective: Family<(OfJurisdiction, WordLabel), Gauge>,
    /// The number of orders assessed, by outcome.
    assessed: Family<WordLabel, Counter>,
}

/// The possible outcomes of assessing an order, as `AssessedDisposition::as_str` spells them.
const ASSESSED: [&str; 5] = [
    "review",
    "escalate",
    "hold-for-authority",
    "incomplete",
    "refuse",
];

impl ApproverMetrics {
    /// Registers all metrics, with every jurisdiction marked as not connected.
    pub(super) fn register(registry: &mut Registry, jurisdictions: &[Jurisdiction]) -> Self {
        let sub_registry = registry.sub_registry_with_prefix("bailiwick_approver");
        let metrics = Self {
            evidence: Mutex::default(),
            attending: registered(
                sub_registry,
                "attending",
                "1 while the stream to the jurisdiction's leader is open",
            ),
            forked: registered(
                sub_registry,
                "forked",
                "1 from when a fork of the jurisdiction's log is seen until an operator acts",
            ),
            assessed: registered(sub_registry, "orders_assessed", "Orders assessed"),
            effective: registered(
                sub_registry,
                "effective_threshold",
                "How many more members' keys open a committee's part of what was sealed, besides \
                 those of members removed for cause",
            ),
            keys_due: registered(
                sub_registry,
                "keys_due",
                "Private keys that are due for destruction but still there, because of a hold or \
                 because the destruction is under way",
            ),
            keyless: registered(
                sub_registry,
                "keys_missing",
                "1 while this member lacks the private key that sessions are sealed to",
            ),
            unsupplied: registered(
                sub_registry,
                "releases_unsupplied",
                "Approved requests that wait for sessions from before this member joined",
            ),
            over_budget: registered(
                sub_registry,
                "releases_over_budget",
                "Approved requests that exceed today's budget",
            ),
            followed: registered(
                sub_registry,
                "followed_leaves",
                "Leaves of the log that were verified and saved",
            ),
            keys_erased: registered(
                sub_registry,
                "keys_erased",
                "Private keys of periods destroyed",
            ),
            capsules_thin: registered(
                sub_registry,
                "capsules_thin",
                "Private keys destroyed while only just enough members keep capsules of held \
                 records",
            ),
            resupplied: registered(
                sub_registry,
                "sessions_resupplied",
                "Sessions from before this member joined, of which it has received its part",
            ),
            cosigned: registered(sub_registry, "cosigned", "Checkpoints cosigned"),
            not_cosigned: registered(
                sub_registry,
                "checkpoints_refused",
                "Checkpoints that were refused because of a fork or an invalid checkpoint",
            ),
            contradicted: registered(
                sub_registry,
                "voters_contradicted",
                "How often a voter's records or log differed from the leader's",
            ),
            acknowledged: registered(
                sub_registry,
                "sessions_acknowledged",
                "Sessions whose part opened",
            ),
            complaints: registered(
                sub_registry,
                "sessions_complained",
                "Sessions whose part did not open",
            ),
            released_records: registered(
                sub_registry,
                "records_released",
                "Records whose values were released",
            ),
            refused: registered(
                sub_registry,
                "releases_refused",
                "Releases that this member's checks refused",
            ),
        };

        // A metric family without any series does not appear in a scrape, so create them at zero.
        for state in ASSESSED {
            metrics
                .assessed
                .get_or_create(&[("state", state)])
                .inc_by(0);
        }

        for jurisdiction in jurisdictions {
            metrics.add(*jurisdiction);
        }

        metrics
    }

    /// Adds the series of a jurisdiction that the approver begins to serve.
    pub(super) fn add(&self, jurisdiction: Jurisdiction) {
        self.attending.set(jurisdiction, false);
        self.mark_forked(jurisdiction, None);
        self.keys_due.set(jurisdiction, 0);
        self.keyless.set(jurisdiction, false);
        self.unsupplied.set(jurisdiction, 0);
        self.over_budget.set(jurisdiction, 0);
    }

    /// Sets the metric for the number of further members whose keys an attacker needs for a
    /// committee's quorum. Members that were removed as untrustworthy count as already compromised.
    pub(super) fn set_effective_threshold(
        &self,
        jurisdiction: Jurisdiction,
        role: Role,
        threshold: u8,
    ) {
        let labels = (jurisdiction.into(), [("role", role.as_str())]);
        self.effective
            .get_or_create(&labels)
            .set(i64::from(threshold));
    }

    /// Counts an assessment.
    pub(super) fn count_assessment(&self, disposition: &'static str) {
        self.assessed.get_or_create(&[("state", disposition)]).inc();
    }

    /// Marks a log as forked, with the path of the evidence. `None` clears the mark after an
    /// operator has acted.
    pub(super) fn mark_forked(&self, jurisdiction: Jurisdiction, evidence: Option<PathBuf>) {
        self.forked.set(jurisdiction, evidence.is_some());
        let mut paths = self
            .evidence
            .lock()
            .expect("nothing panics while it holds the paths");
        match evidence {
            Some(path) => paths.insert(jurisdiction, path),
            None => paths.remove(&jurisdiction),
        };
    }

    /// Returns one line for each jurisdiction in which this approver cannot work: it is not
    /// connected to a leader, the log is forked, or its private keys are missing.
    pub(super) fn readiness_problems(&self, all: &[Jurisdiction], data: &Path) -> Vec<String> {
        let evidence = self
            .evidence
            .lock()
            .expect("nothing panics while it holds the paths");
        let is_set = |family: &Family<OfJurisdiction, Gauge>, jurisdiction: Jurisdiction| {
            let labels = OfJurisdiction::from(jurisdiction);
            family.get_or_create(&labels).get() == 1
        };
        let missing = all.iter().copied().filter_map(|jurisdiction| {
            if !is_set(&self.attending, jurisdiction) {
                return Some(match evidence.get(&jurisdiction) {
                    Some(path) => format!(
                        "{jurisdiction}: its log is forked; nothing is released until an operator \
                         has examined {} and moved it away",
                        path.display()
                    ),
                    None => match disk_space::fault(data) {
                        Some(full) => format!("{jurisdiction}: it follows no leader, and {full}"),
                        None => format!("{jurisdiction}: not connected to a leader"),
                    },
                });
            }

            is_set(&self.keyless, jurisdiction).then(|| {
                format!(
                    "{jurisdiction}: this member's private keys are missing; replace this approver \
                     (docs/operators/replace-an-approver.md); `bailiwick key certify {jurisdiction}` \
                     gives it keys only for new records"
                )
            })
        });
        missing.collect()
    }
}
