//! Gathers what [`bailiwick_health::assess`] needs about each jurisdiction that this vault leads,
//! for `bailiwick status` and for the metrics.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use bailiwick_api::Refusal;
use bailiwick_api::services::ConnectedService;
use bailiwick_ceremony::Kind;
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_daemon::reporting::REPORT_PERIOD;
use bailiwick_daemon::watcher::AcceptedBundle;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_health::{Committee, Observation, Sighting, StoredPeriod};
use bailiwick_shard::query;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{Jurisdiction, Name, PeerRole, ShardId};
use futures::future::join_all;

use super::services::{clock_offset_ms, read_needs};
use super::survey::Findings;
use crate::queries::read_inline;
use crate::{Vault, lock};

/// What a leader remembers between two observations.
pub(crate) struct HealthWatch {
    pub(super) bundle: AcceptedBundle,
    /// The committees of each jurisdiction's newest key certificate, with that certificate's
    /// number.
    committees: Mutex<BTreeMap<Jurisdiction, (u32, Option<TrustRoster>)>>,
    probes: Mutex<Probes>,
    /// The latest survey of each jurisdiction that this vault leads.
    pub(super) surveys: Mutex<BTreeMap<Jurisdiction, Findings>>,
}

/// The result of the last call to each other voter of the home groups that this vault leads.
#[derive(Default)]
struct Probes {
    voters: BTreeMap<Jurisdiction, Vec<Name>>,
    /// The voters that answered.
    answered: Vec<Sighting>,
}

impl HealthWatch {
    pub(crate) fn new(bundle: AcceptedBundle) -> Self {
        Self {
            bundle,
            committees: Mutex::default(),
            probes: Mutex::default(),
            surveys: Mutex::default(),
        }
    }

    fn committees(
        &self,
        jurisdiction: Jurisdiction,
        store: &dyn ReadStore,
    ) -> Result<Vec<Committee>, StoreError> {
        let newest = query::newest_certificate_number(store)?;
        let known = lock(&self.committees).get(&jurisdiction).cloned();
        let roster = match known {
            Some((number, roster)) if number == newest => roster,
            _ => {
                let roster = query::newest_committees(store)?;
                lock(&self.committees).insert(jurisdiction, (newest, roster.clone()));
                roster
            }
        };
        let Some(mut roster) = roster else {
            return Ok(Vec::new());
        };
        query::seat_successors(store, &mut roster, clock::now())?;
        Ok(Committee::both(&roster))
    }

    /// Returns whether the provider's roster lists a desk with this name.
    fn is_listed_desk(&self, name: &Name) -> bool {
        self.bundle.borrow().as_ref().is_some_and(|bundle| {
            let mut desks = bundle.own.all(Kind::Desk);
            desks.any(|desk| desk.card.name == *name)
        })
    }
}

impl Vault {
    /// Returns a jurisdiction's expected members with their reports, if this vault leads it.
    pub(crate) fn observe(&self, shard: ShardId) -> Result<Observation, Refusal> {
        let jurisdiction = shard.jurisdiction;
        let home = ShardId::home(jurisdiction);
        self.check_leads(home)?;

        let store = self.local_view(home)?;
        let mut observation = read_inline(|| self.read_expectations(jurisdiction, &store))?;
        observation.needs.retired = self.retired.load().contains(&jurisdiction);
        observation.refusing = self.read_refusing_groups();
        observation
            .refusing
            .retain(|group| group.shard.jurisdiction == jurisdiction);
        observation.sightings = self.services.sightings(jurisdiction);

        let probes = lock(&self.health.probes);
        observation.vaults = probes
            .voters
            .get(&jurisdiction)
            .cloned()
            .unwrap_or_default();

        let is_voter = |seen: &&Sighting| observation.vaults.contains(&seen.service.name);
        let answered = probes.answered.iter().filter(is_voter).cloned();
        observation.sightings.extend(answered);
        observation.vaults.push(self.config.name.clone());

        let own = vault_sighting(self.config.name.clone(), Some(0));
        observation.sightings.push(own);
        Ok(observation)
    }

    fn read_expectations(
        &self,
        jurisdiction: Jurisdiction,
        store: &dyn ReadStore,
    ) -> Result<Observation, StoreError> {
        let mut observation = Observation::new(read_needs(jurisdiction, store)?);
        observation.committees = self.health.committees(jurisdiction, store)?;

        // Clerks with their own cards are enrolled like desks, but need not be connected.
        let is_desk = |name: &Name| {
            self.health.is_listed_desk(name) || self.services.has_reported_as_desk(name)
        };
        let intakes = query::home_state(store)?.into_iter();
        observation.desks = intakes
            .flat_map(|home| home.intakes)
            .filter(is_desk)
            .collect();

        observation.periods = query::stored_periods(store, clock::now())?
            .into_iter()
            .map(|(certificate, index, thresholds)| StoredPeriod {
                certificate,
                index,
                thresholds,
            })
            .collect();

        Ok(observation)
    }

    /// Regularly reads the clocks of the other voters of the home groups that this vault leads,
    /// which also shows whether they are up. Never returns.
    pub(crate) async fn probe_voters(self: Arc<Self>) {
        loop {
            tokio::time::sleep(REPORT_PERIOD).await;
            let Some(directory) = self.local_directory() else {
                continue;
            };

            let mut probes = Probes::default();
            let mut asked = BTreeSet::new();
            let mut calls = Vec::new();
            for entry in &directory.groups {
                if entry.shard.partition > 0 || !self.host.is_leader(entry.id) {
                    continue;
                }

                let others = entry.voters.iter().filter(|id| **id != self.config.node);
                for node in others.filter_map(|id| directory.node(*id)) {
                    let voters = probes.voters.entry(entry.shard.jurisdiction).or_default();
                    voters.push(node.name.clone());
                    if asked.insert(node.id) {
                        let call = calls::READ_CLOCK;
                        let time = self.ask_member(entry.id, node.id, call, &(), REPORT_PERIOD);
                        calls.push(async move {
                            let offset = time.await?.ok().map(clock_offset_ms);
                            Some(vault_sighting(node.name.clone(), offset))
                        });
                    }
                }
            }

            probes.answered = join_all(calls).await.into_iter().flatten().collect();
            *lock(&self.health.probes) = probes;
        }
    }
}

fn vault_sighting(name: Name, clock_offset_ms: Option<i64>) -> Sighting {
    Sighting {
        clock_offset_ms,
        ..ConnectedService::new(PeerRole::Vault, name, None).into()
    }
}
