//! Regularly compares each jurisdiction that this vault leads with the vault's bundle, so that the
//! metrics see the same causes as `bailiwick status`, such as reviewers who have left.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_ceremony::Bundle;
use bailiwick_client::rosters::roster;
use bailiwick_client::{JurisdictionTrust, TrustFile};
use bailiwick_daemon::clock;
use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_health::{
    Assessment, Committee, KeyHistory, Staffing, Survey, assess_with, is_declared,
};
use bailiwick_shard::{Feature, query};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};

use crate::cosigning::cosigners::{committee_changed, roster_updates};
use crate::queries::read_blocking;
use crate::{Vault, lock};

const SURVEY_PERIOD: Duration = Duration::from_secs(15);

/// The result of one jurisdiction's survey.
#[derive(Clone, Default)]
pub(super) struct Findings {
    /// The committees in office, if the vault has a bundle.
    in_office: Option<Vec<Committee>>,
    survey: Survey,
    reviewers: Option<ReviewerCheck>,
}

/// The part of a survey that reads all key certificates, and is therefore kept while it holds.
#[derive(Clone)]
struct ReviewerCheck {
    staffing: Vec<Staffing>,
    /// The size of the log up to which no committee has changed.
    leaves: u64,
    holds_during: Range<Timestamp>,
}

/// The vault's bundle, with its trust file.
struct Rules {
    bundle: Arc<Bundle>,
    trust: TrustFile,
}

impl Rules {
    fn read(bundle: Arc<Bundle>) -> Option<Self> {
        let trust = toml::from_str(&bundle.trust).ok()?;
        Some(Self { bundle, trust })
    }
}

impl Vault {
    /// Judges a jurisdiction, if this vault leads it.
    pub(crate) fn judge_health(&self, home: ShardId) -> Result<Assessment, Refusal> {
        let mut observation = self.observe(home)?;
        let surveys = lock(&self.health.surveys);
        let unsurveyed = Findings::default();
        let findings = surveys.get(&home.jurisdiction).unwrap_or(&unsurveyed);

        if let Some(in_office) = &findings.in_office {
            observation.committees.clone_from(in_office);
        }
        Ok(assess_with(&observation, &findings.survey, clock::now()))
    }

    /// Keeps the surveys up to date. Never returns.
    pub(crate) async fn survey_jurisdictions(self: Arc<Self>) {
        let mut bundles = self.health.bundle.clone();
        bundles.mark_changed();
        let mut rules = None;
        loop {
            tokio::time::sleep(SURVEY_PERIOD).await;

            let mut earlier = lock(&self.health.surveys).clone();
            if bundles.has_changed().unwrap_or(false) {
                let bundle = bundles.borrow_and_update().clone();
                rules = bundle.and_then(Rules::read).map(Arc::new);
                earlier.clear();
            }

            let mut surveys = BTreeMap::new();
            for (home, _) in self.home_groups() {
                let jurisdiction = home.jurisdiction;
                let known = earlier.remove(&jurisdiction).unwrap_or_default();
                if let Ok(findings) = self.survey(home, rules.clone(), known.reviewers).await {
                    surveys.insert(jurisdiction, findings);
                }
            }
            *lock(&self.health.surveys) = surveys;
        }
    }

    async fn survey(
        &self,
        home: ShardId,
        rules: Option<Arc<Rules>>,
        known: Option<ReviewerCheck>,
    ) -> Result<Findings, Refusal> {
        self.check_leads(home)?;
        let store = self.local_view(home)?;
        read_blocking(move || Findings::read(&store, home.jurisdiction, rules.as_deref(), known))
            .await
    }
}

impl Findings {
    fn read(
        store: &dyn ReadStore,
        jurisdiction: Jurisdiction,
        rules: Option<&Rules>,
        known: Option<ReviewerCheck>,
    ) -> Result<Self, StoreError> {
        let mut findings = Self::default();
        let Some(info) = query::shard_info(store)? else {
            return Ok(findings);
        };

        let trust = rules.and_then(|rules| rules.trust.jurisdiction(jurisdiction));
        findings.in_office = trust.map(|trust| Committee::both(&trust.roster));
        if let Some(Rules { bundle, .. }) = rules {
            let rosters = bundle.rosters();
            let declared = query::thefts(store)?;
            findings.survey.needs_register = rosters.policy_with_register(jurisdiction).is_some();
            findings.survey.has_undeclared_theft = rosters
                .provider
                .edge_thefts()
                .any(|listed| !is_declared(&listed, &declared));
        }

        // The home group does not know whether other partitions have records.
        if info.records == 0 && query::partitions(store)? == 1 {
            return Ok(findings);
        }

        let now = clock::now();
        let mut staffing = Vec::new();
        if let Some(trust) = trust {
            let leaves = info.leaves;
            let check = match known {
                Some(known) if known.holds(store, leaves, now)? => {
                    ReviewerCheck { leaves, ..known }
                }
                _ => ReviewerCheck::read(store, trust, leaves, now)?,
            };
            staffing.clone_from(&check.staffing);
            findings.reviewers = Some(check);
        }

        let periods = all_periods(store)?;
        findings.survey.add_records(&periods, staffing, now);
        Ok(findings)
    }
}

impl ReviewerCheck {
    fn holds(
        &self,
        store: &dyn ReadStore,
        leaves: u64,
        now: Timestamp,
    ) -> Result<bool, StoreError> {
        Ok(self.holds_during.contains(&now) && !committee_changed(store, self.leaves, leaves)?)
    }

    fn read(
        store: &dyn ReadStore,
        trust: &JurisdictionTrust,
        leaves: u64,
        now: Timestamp,
    ) -> Result<Self, StoreError> {
        let updates = roster_updates(store)?;
        let mut history = KeyHistory::new(now);
        let mut after = 0;
        while after < query::newest_certificate_number(store)? {
            for (number, logged) in query::certificate_page(store, after)?.0 {
                after = number;

                // A vault can get a bundle later than the certificate that follows from it.
                match logged.certificate.verify_past(&trust.roster, &trust.former) {
                    Ok(valid) => history.add(&roster(&valid, &updates), logged.leaf.logged_at),
                    Err(error) => tracing::debug!(%error, "the survey skips a key certificate"),
                }
            }
        }

        let until = updates
            .iter()
            .map(|update| update.in_force_at())
            .filter(|at| now < *at)
            .chain(history.next_change())
            .min();
        let admits_later = Feature::LaterReviewers.is_in(query::adopted_version(store)?);
        Ok(Self {
            staffing: history.staffing(&trust.roster, admits_later),
            leaves,
            holds_during: now..until.unwrap_or(Timestamp(u64::MAX)),
        })
    }
}

fn all_periods(store: &dyn ReadStore) -> Result<Vec<PeriodEnd>, StoreError> {
    let mut periods = Vec::new();
    let mut next = Some(0);
    while let Some(after) = next {
        let (page, more) = query::erasures(store, after)?;
        periods.extend(page);
        next = more;
    }
    Ok(periods)
}

#[cfg(test)]
mod tests {
    use bailiwick_types::store::MemoryStore;

    use super::*;

    #[test]
    fn a_check_of_reviewers_ends_with_its_time_or_with_unread_leaves() -> Result<(), StoreError> {
        let store = MemoryStore::default();
        let check = ReviewerCheck {
            staffing: Vec::new(),
            leaves: 7,
            holds_during: Timestamp(100)..Timestamp(200),
        };

        for (now, holds) in [(99, false), (100, true), (199, true), (200, false)] {
            assert_eq!(check.holds(&store, 7, Timestamp(now))?, holds, "{now}");
        }
        assert!(!check.holds(&store, 1_000_000, Timestamp(150))?);
        Ok(())
    }
}
