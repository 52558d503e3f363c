//! Keeps the directory in line with the regions, replicas and retirement that a jurisdiction's
//! groups have (docs/decisions/0009-reconciler.md), and handles the operators' calls that change
//! them.
//!
//! Until a group has keys, its leader copies those rules: a home group from the directory, and
//! another partition from its home group. From then on only operators change them, and the
//! directory follows. A home group uses a new partition only once that is bound to the same
//! regions, and so hears no other.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_daemon::clock;
use bailiwick_envelope::residency::Residency;
use bailiwick_shard::directory::{ChangeJurisdiction, DirectoryCommandBody, DirectoryRejection};
use bailiwick_shard::{CommandBody, Proof, ResidencyRow, ResidencyStatus, ResidencyStep, query};
use bailiwick_topology::{ClusterView, GroupEntry, JurisdictionEntry, JurisdictionState};
use bailiwick_types::{GroupId, Jurisdiction, NodeId, Region, RejectionCode, ShardId};
use futures::future::join_all;
use tokio::time::{sleep, timeout};

use super::reconciler::is_in_contact;
use crate::Vault;
use crate::calls::{FOLLOW_RESIDENCY, READ_RESIDENCY};
use crate::proposals::{CallContext, directory_rejection, refuse_unless};
use crate::queries::read_inline;

/// The least time between two checks of a group's rules by its leader.
const PAUSE: Duration = Duration::from_millis(500);
/// The further time between two checks while nothing changes.
const IDLE_PERIOD: Duration = Duration::from_secs(10);

/// Returns the rules that the directory has for a jurisdiction.
pub(super) fn listed_rules(entry: &JurisdictionEntry) -> Residency {
    let is_retired = entry.state != JurisdictionState::Serving;
    Residency::new(entry.allowed_regions.clone(), entry.replicas, is_retired)
}

/// Returns whether a group has exactly these rules, and no change that could replace them later.
fn is_copy(row: &ResidencyRow, rules: &Residency, leaving: &[Region]) -> bool {
    row.rules == *rules && row.leaving == leaving && row.waiting.is_none()
}

fn entry_of(view: &ClusterView, code: Jurisdiction) -> Result<&JurisdictionEntry, Refusal> {
    view.jurisdiction(code)
        .ok_or_else(|| directory_rejection(&DirectoryRejection::UnknownJurisdiction(code)))
}

/// Refuses rules that the directory could not take over.
fn check_possible(
    view: &ClusterView,
    jurisdiction: Jurisdiction,
    rules: &Residency,
) -> Result<(), Refusal> {
    let entry = entry_of(view, jurisdiction)?;
    let state = entry.state;
    let needed = rules.replicas;
    let eligible = view.eligible(&rules.regions);

    let moves = (&rules.regions, needed) != (&entry.allowed_regions, entry.replicas);
    let rejection = if state != JurisdictionState::Serving {
        DirectoryRejection::JurisdictionState {
            jurisdiction,
            state,
        }
    } else if moves && eligible < usize::from(needed) {
        DirectoryRejection::TooFewNodes { eligible, needed }
    } else {
        return Ok(());
    };

    Err(directory_rejection(&rejection))
}

impl Vault {
    /// Returns a group's rules from this vault's own replica.
    pub(crate) fn own_residency(&self, shard: ShardId) -> Result<ResidencyStatus, Refusal> {
        let store = self.local_view(shard)?;
        read_inline(|| query::residency(&store))
    }

    pub(crate) async fn read_residency(&self, shard: ShardId) -> Result<ResidencyStatus, Refusal> {
        match self.own_residency(shard) {
            // After a restart, a replica that the directory does not place here stays closed.
            Err(Refusal::NoSuchShard(_)) if self.may_have_closed_group() => {
                Err(Refusal::Unavailable)
            }
            status => status,
        }
    }

    fn may_have_closed_group(&self) -> bool {
        let open = self.groups.load();
        let is_open =
            |id: &GroupId| *id == GroupId::DIRECTORY || open.values().any(|open| open == id);
        !self
            .host
            .stored_groups()
            .is_ok_and(|stored| stored.iter().all(is_open))
    }

    /// Restricts a group's rules at once, or records an operator's consent to other rules.
    pub(crate) async fn change_residency(
        &self,
        call: &CallContext<'_>,
        (shard, rules): (ShardId, Residency),
        proof: Option<Proof>,
    ) -> Result<ResidencyRow, Refusal> {
        let present = self.leaders_residency(shard).await?.rules;
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        check_possible(&view, shard.jurisdiction, &rules)?;
        self.roster_regions
            .check_change(shard.jurisdiction, &present.regions, &rules.regions)?;
        let (step, proof) = if rules.needs_consent(&present) {
            (ResidencyStep::Consent(rules.clone()), proof)
        } else {
            (ResidencyStep::Restrict(rules.clone()), None)
        };
        self.propose_repeatable(call, shard, CommandBody::Residency(step), proof)
            .await?;
        tracing::warn!(by = %call.peer, group = %shard, %rules, "an operator asked for other rules");
        self.leaders_residency(shard).await
    }

    async fn leaders_residency(&self, shard: ShardId) -> Result<ResidencyRow, Refusal> {
        let status = self.query(shard, |store| query::residency(store)).await?;
        status.row.ok_or(Refusal::Unavailable)
    }

    /// Adopts and settles a group's rules while this vault leads it. Never returns.
    pub(crate) async fn tend_residency(&self, shard: ShardId, group: GroupId) {
        let Some(mut directory) = self.host.watch_applied(GroupId::DIRECTORY) else {
            return std::future::pending().await;
        };

        loop {
            directory.borrow_and_update();
            let tended = self.tend_residency_once(shard, group).await;
            sleep(PAUSE).await;

            match tended {
                Ok(()) if self.host.regions(group).is_some() => sleep(IDLE_PERIOD).await,
                Ok(()) | Err(Refusal::Rejected { .. } | Refusal::NotFound(_)) => {
                    let _ = timeout(IDLE_PERIOD, directory.changed()).await;
                }
                Err(refusal) => {
                    tracing::debug!(%shard, %refusal, "a group's regions are not settled yet");
                }
            }
        }
    }

    async fn tend_residency_once(&self, shard: ShardId, group: GroupId) -> Result<(), Refusal> {
        self.versions.check_upgraded()?;
        self.check_leads(shard)?;
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        let entry = entry_of(&view, shard.jurisdiction)?;
        let take = |step| self.propose_own(shard, CommandBody::Residency(step));

        let status = self.own_residency(shard)?;
        let row = match status.row {
            Some(row) if status.has_keys => row,
            present => return self.copy_rules(shard, entry, present).await,
        };

        if row.due_at(clock::now()).is_some() {
            take(ResidencyStep::Settle).await?;
            // The next check follows at once.
            return Err(Refusal::Unavailable);
        }

        if listed_rules(entry) != row.rules {
            if shard.partition == 0
                && entry.state == JurisdictionState::Serving
                && let Err(error) = self
                    .peers
                    .send(None, FOLLOW_RESIDENCY, &shard.jurisdiction)
                    .await
            {
                tracing::warn!(%shard, %error, "the directory does not have this group's regions and replicas yet");
            }
        } else if !row.leaving.is_empty()
            && entry.leaving_regions.is_empty()
            && self.has_moved(&view, group, &row.rules.regions)
        {
            take(ResidencyStep::Complete).await?;
        }

        Ok(())
    }

    /// Gives a group the rules that it should copy, unless the `present` ones are those.
    async fn copy_rules(
        &self,
        shard: ShardId,
        entry: &JurisdictionEntry,
        present: Option<ResidencyRow>,
    ) -> Result<(), Refusal> {
        let (rules, leaving, binds) = if shard.partition == 0 {
            (listed_rules(entry), entry.leaving_regions.clone(), false)
        } else {
            let home = ShardId::home(shard.jurisdiction);
            let status = self.call_group(home, READ_RESIDENCY, &home).await?;
            let row = status.row.ok_or(Refusal::Unavailable)?;
            (row.rules, row.leaving, status.has_keys)
        };

        // A list without this vault's own region would cut the group off from its replicas.
        if !rules.regions.contains(&self.config.region) && !leaving.contains(&self.config.region) {
            return Err(Refusal::Unavailable);
        }
        if present.is_some_and(|row| row.is_inherited == binds && is_copy(&row, &rules, &leaving)) {
            return Ok(());
        }

        let step = if binds {
            ResidencyStep::Inherit(rules, leaving)
        } else {
            ResidencyStep::Adopt(rules, leaving)
        };
        self.propose_own(shard, CommandBody::Residency(step))
            .await
            .map(drop)
    }

    /// Returns whether all members of a group are in these regions. Each must be answering, because
    /// only a connection shows that its certificate agrees with the directory.
    fn has_moved(&self, view: &ClusterView, group: GroupId, regions: &[Region]) -> bool {
        let Some(report) = self.host.group_report(group) else {
            return false;
        };
        regions.contains(&self.config.region)
            && report.members.iter().all(|member| {
                let node = view.node(member.node);
                node.is_some_and(|node| regions.contains(&node.region))
                    && (member.node == report.leader || is_in_contact(&view.autopilot, member))
            })
    }

    /// Makes the directory take over a jurisdiction's rules, once all its groups have the same
    /// ones.
    pub(crate) async fn follow_residency(
        &self,
        jurisdiction: Jurisdiction,
    ) -> Result<Accepted, Refusal> {
        let view = self.linearizable_directory().await?;
        let entry = entry_of(&view, jurisdiction)?;
        let asked: Vec<_> = view
            .groups
            .iter()
            .filter(|group| group.shard.jurisdiction == jurisdiction)
            .map(|group| self.binding_rules(group))
            .collect();

        let mut agreed: Vec<Residency> = Vec::new();
        for rules in join_all(asked).await {
            agreed.extend(rules?);
        }

        agreed.dedup();
        refuse_unless(agreed.len() <= 1, RejectionCode::InProgress, || {
            format!(
                "the groups of {jurisdiction} have different regions or replicas: repeat the last change"
            )
        })?;

        let Some(rules) = agreed.pop() else {
            return Ok(Accepted);
        };

        let mut expected = entry.version;
        if (&rules.regions, rules.replicas) != (&entry.allowed_regions, entry.replicas) {
            let change = ChangeJurisdiction {
                jurisdiction,
                expected,
                allowed_regions: Some(rules.regions.clone()),
                replicas: Some(rules.replicas),
                policy: None,
            };
            self.propose_own_to_directory(DirectoryCommandBody::ChangeJurisdiction(change))
                .await?;
            expected = entry_of(&self.linearizable_directory().await?, jurisdiction)?.version;
        }

        if rules.is_retired && entry.state == JurisdictionState::Serving {
            self.propose_own_to_directory(DirectoryCommandBody::RetireJurisdiction {
                jurisdiction,
                expected,
            })
            .await?;
        }

        Ok(Accepted)
    }

    /// Returns a group's rules according to most of its members, or `None` if they do not bind yet.
    pub(super) async fn binding_rules(
        &self,
        group: &GroupEntry,
    ) -> Result<Option<Residency>, Refusal> {
        if !group.begun {
            return Ok(None);
        }
        let rules = self.ask_majority(group.shard, &group.members).await?;
        // A retirement is for good, and a group's leader alone reports who its members are.
        if rules.as_ref().is_some_and(|rules| rules.is_retired)
            && self.ask_majority(group.shard, &group.voters).await? != rules
        {
            return Err(Refusal::Unavailable);
        }
        Ok(rules)
    }

    async fn ask_majority(
        &self,
        shard: ShardId,
        nodes: &[NodeId],
    ) -> Result<Option<Residency>, Refusal> {
        let asked = nodes.iter().copied().map(|node| async move {
            let status = if node == self.config.node {
                self.own_residency(shard).ok()?
            } else {
                self.ask_node(node, READ_RESIDENCY, &shard).await.ok()?
            };

            status
                .row
                .is_some()
                .then(|| status.binding().map(|row| row.rules))
        });
        let mut answers: Vec<Option<Residency>> =
            join_all(asked).await.into_iter().flatten().collect();

        // A new member may not have reached the first key certificate yet.
        if answers.iter().any(Option::is_some) {
            answers.retain(Option::is_some);
        }

        let count =
            |answer: &Option<Residency>| answers.iter().filter(|other| *other == answer).count();
        let agreed = answers
            .iter()
            .find(|answer| 2 * count(answer) > nodes.len());
        agreed.cloned().ok_or(Refusal::Unavailable)
    }

    /// Returns whether a new partition is bound to the rules of its home group, which this vault
    /// leads.
    pub(crate) async fn has_inherited(&self, shard: ShardId) -> Result<bool, Refusal> {
        let code = shard.jurisdiction;
        let Some(home) = self.own_residency(ShardId::home(code))?.binding() else {
            return Ok(true);
        };
        let is_steady = home.waiting_at(clock::now()).is_none();
        refuse_unless(is_steady, RejectionCode::InProgress, || {
            format!("a change of the regions or replicas of {code} is waiting: try again after it")
        })?;
        let status = self.call_group(shard, READ_RESIDENCY, &shard).await?;
        Ok(status
            .binding()
            .is_some_and(|row| is_copy(&row, &home.rules, &home.leaving)))
    }

    /// Makes a home group wait with a partition's first keys until that has the same rules, because
    /// the keys make them final.
    pub(crate) async fn check_ready_for_keys(&self, shard: ShardId) -> Result<(), Refusal> {
        let Some(home) = self
            .own_residency(ShardId::home(shard.jurisdiction))?
            .binding()
        else {
            return Ok(());
        };
        let status = self.call_group(shard, READ_RESIDENCY, &shard).await?;
        status
            .row
            .filter(|row| is_copy(row, &home.rules, &home.leaving))
            .map(drop)
            .ok_or(Refusal::Unavailable)
    }
}
