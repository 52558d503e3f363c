//! Collects what `bailiwick-health` needs to judge each jurisdiction. `status` itself judges none
//! for which it has a report.

use bailiwick_api::services::Services;
use bailiwick_ceremony::Bundle;
use bailiwick_client::TrustFile;
use bailiwick_health::{Assessment, Observation, Survey, assess_with};
use bailiwick_types::{Jurisdiction, Timestamp};

use super::Document;

/// Everything that is known about one jurisdiction.
pub(super) struct Evidence {
    pub(super) observation: Observation,
    pub(super) survey: Survey,
}

impl Evidence {
    /// Starts an entry for each shown jurisdiction in `services`. The trust file, if there is one,
    /// supplies the names of the expected approvers.
    pub(super) fn list(
        services: &Services,
        observations: &[Observation],
        trust: Option<&TrustFile>,
        only: Option<Jurisdiction>,
    ) -> Vec<Self> {
        let mut list = Vec::new();
        for needs in &services.jurisdictions {
            if only.is_some_and(|only| only != needs.jurisdiction) {
                continue;
            }

            let observed = observations
                .iter()
                .find(|seen| seen.needs.jurisdiction == needs.jurisdiction);
            let mut survey = Survey::default();
            if let Some(observed) = observed {
                survey.certified.clone_from(&observed.committees);
            }

            list.push(Self {
                observation: crate::health::complete(observed, needs, services, trust),
                survey,
            });
        }

        list
    }

    /// Adds the state of all the jurisdiction's groups, of which its leader may know only some.
    pub(super) fn add_groups(&mut self, document: &Document) {
        let jurisdiction = self.jurisdiction();
        self.survey.lacks_leader = document.stopped.contains(&jurisdiction);

        let refusing = document
            .refusing
            .iter()
            .filter(|group| group.shard.jurisdiction == jurisdiction);
        self.observation.refusing.extend(refusing.cloned());
    }

    /// Adds what follows from the provider's roster.
    pub(super) fn add_roster(&mut self, document: &Document, bundle: Option<&Bundle>) {
        let jurisdiction = self.jurisdiction();
        self.survey.has_undeclared_theft =
            document.thefts.waiting().any(|code| code == jurisdiction);
        self.survey.needs_register = bundle
            .and_then(|bundle| bundle.rosters().policy_with_register(jurisdiction))
            .is_some();
    }

    pub(super) fn jurisdiction(&self) -> Jurisdiction {
        self.observation.needs.jurisdiction
    }

    pub(super) fn assess(&self, now: Timestamp) -> Assessment {
        assess_with(&self.observation, &self.survey, now)
    }
}
