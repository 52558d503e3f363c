//! Decides which voters may lead a group. If too many approvers' trust files lack the key with
//! which the leader signs checkpoints, its checkpoints get no cosignatures and edges cannot start
//! sessions. Such a leader hands over to a voter that the approvers know. Operators can list the
//! voters that may not lead, and the approvers that lack their keys.
//!
//! The approvers' reports about their trust files affect only the choice of leader. Each approver
//! still verifies everything that it accepts.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::approver::{NameVoters, Unfollowed};
use bailiwick_api::cluster::Accepted;
use bailiwick_api::placement::{TransferGroup, Transferred};
use bailiwick_consensus::AdministerError;
use bailiwick_envelope::IdentityKey;
use bailiwick_types::{GroupId, Identity, Name, NodeId, RejectionCode, Role, ShardId, Slot};

use super::reconciler::administer_refusal;
use crate::Vault;
use crate::cosigning::cosigners::Cosigners;
use crate::cosigning::state::Cosigning;
use crate::proposals::not_leader;

/// The minimum time between two transfers of leadership, so that two voters that are both missing
/// from the approvers' trust files do not pass it back and forth.
const TRANSFER_PAUSE: Duration = Duration::from_secs(10);
/// The number of attempts for one transfer of leadership. An attempt can fail if the target's disk
/// stalls.
const TRANSFER_ATTEMPTS: usize = 3;
/// A voter that has answered within this time is preferred as the next leader.
const RECENT_CONTACT: Duration = Duration::from_secs(2);

/// For each approver of a jurisdiction, the voters whose checkpoint signing keys are in its trust
/// file.
#[derive(Clone, Debug, Default)]
pub(crate) struct VoterTrust {
    /// The approvers that may currently cosign. They are kept apart from the approvers' reports of
    /// their trusted voters, because an approver reports even before a key certificate names it.
    pub(crate) cosigners: Cosigners,
    known_voters: BTreeMap<(Role, Slot), BTreeMap<Name, IdentityKey>>,
}

impl VoterTrust {
    /// Returns the committee and slot of each approver that does not know this voter's name and
    /// key.
    fn distrusting_seats(&self, voter: Voter<'_>) -> Vec<(Role, Slot)> {
        let knows = |known: &BTreeMap<Name, IdentityKey>| {
            known
                .get(voter.name)
                .is_some_and(|listed| voter.key.is_none_or(|key| key == listed))
        };
        self.known_voters
            .iter()
            .filter(|(_, known)| !knows(known))
            .map(|(seat, _)| *seat)
            .collect()
    }

    /// Returns the names of the approvers that do not know this voter's name and key.
    fn distrusting_approvers(&self, voter: Voter<'_>) -> Vec<Name> {
        self.distrusting_seats(voter)
            .into_iter()
            .filter_map(|seat| self.cosigners.members.get(&seat))
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// Returns whether enough approvers of each committee would cosign this voter's checkpoints.
    /// Approvers that have not reported count as willing.
    fn may_lead(&self, voter: Voter<'_>) -> bool {
        let distrusting = self.distrusting_seats(voter);
        Role::ALL.into_iter().all(|role| {
            let members = self
                .cosigners
                .members
                .keys()
                .filter(|(seat, _)| *seat == role)
                .count();
            let distrusting = distrusting.iter().filter(|(seat, _)| *seat == role).count();
            self.cosigners
                .quorum(role)
                .is_none_or(|needed| members.saturating_sub(distrusting) >= needed)
        })
    }
}

/// A voter's name, and the public key that verifies its checkpoints if this vault knows it.
#[derive(Clone, Copy)]
struct Voter<'a> {
    name: &'a Name,
    key: Option<&'a IdentityKey>,
}

impl Vault {
    /// Records an approver's report of the voters in its trust file, and hands over leadership if
    /// too few approvers know this vault.
    pub(crate) async fn name_voters(
        &self,
        peer: &Identity,
        message: NameVoters,
    ) -> Result<Accepted, Refusal> {
        let NameVoters {
            shard, role, slot, ..
        } = message;
        let group = self.check_leads(shard)?;
        if peer.role.committee() != Some(role) {
            return Err(Refusal::Malformed(
                "role: does not match the role in the certificate".to_owned(),
            ));
        }

        self.check_seat(peer, shard, role, slot).await?;
        let cosigning = self.cosigning(shard);
        let seat = (role, slot);
        let voters = message.voters.into_iter().collect();
        cosigning.state().trust.known_voters.insert(seat, voters);
        if !self.is_followed(group, self.config.node) {
            self.transfer_to_followed(&cosigning, shard, group);
        }

        Ok(Accepted)
    }

    /// Returns the voters of a group that are in too few approvers' trust files, and that therefore
    /// may not lead. The list is empty unless this vault leads the group.
    pub(crate) fn unfollowed(&self, group: GroupId) -> Vec<Unfollowed> {
        let (Some(shard), Some(report)) = (self.shard_of(group), self.host.group_report(group))
        else {
            return Vec::new();
        };

        let trust = self.cosigning(shard).trust();
        let own_key = IdentityKey::of(&self.note_key);
        report
            .voters()
            .into_iter()
            .filter_map(|node| {
                let name = self.versions.name_of(node)?;
                let key = (node == self.config.node).then_some(&own_key);
                let voter = Voter { name: &name, key };
                if trust.may_lead(voter) {
                    return None;
                }

                let by = trust.distrusting_approvers(voter);
                Some(Unfollowed {
                    shard,
                    node,
                    name,
                    by,
                })
            })
            .collect()
    }

    fn is_followed(&self, group: GroupId, node: NodeId) -> bool {
        self.unfollowed(group)
            .iter()
            .all(|voter| voter.node != node)
    }

    fn transfer_to_followed(&self, cosigning: &Cosigning, shard: ShardId, group: GroupId) {
        let next_leader = self.transfer_target(group).ok();
        let Some(next_leader) =
            next_leader.filter(|next_leader| self.is_followed(group, *next_leader))
        else {
            tracing::error!(%shard, "too few approvers know the note key of any voter: add the keys to the approvers' trust files");
            return;
        };

        if !cosigning.may_transfer(TRANSFER_PAUSE) {
            return;
        }

        tracing::warn!(%shard, %next_leader, "too few approvers know this node's note key: transferring leadership");
        let host = self.host.clone();
        tokio::spawn(async move {
            // Retry here, because nothing else triggers a transfer until an approver reconnects.
            for _ in 0..TRANSFER_ATTEMPTS {
                match host.transfer_leader(group, next_leader).await {
                    Ok(()) | Err(AdministerError::NotLeader { .. }) => return,
                    Err(error) => {
                        tracing::warn!(%shard, %next_leader, %error, "leadership is not transferred yet")
                    }
                }
            }
        });
    }

    /// Transfers the leadership of a group that this node leads.
    pub(crate) async fn transfer_group(
        &self,
        message: TransferGroup,
    ) -> Result<Transferred, Refusal> {
        let group = self.group(message.shard)?;
        let leader = match message.to {
            Some(to) => {
                self.check_followed(group, to)?;
                to
            }
            None => self.transfer_target(group)?,
        };
        self.host
            .transfer_leader(group, leader)
            .await
            .map_err(administer_refusal)?;
        Ok(Transferred { leader })
    }

    /// Chooses the next leader among the other voters. It prefers one that has answered recently,
    /// then one that the approvers know, and then the one with the most complete Raft log.
    pub(super) fn transfer_target(&self, group: GroupId) -> Result<NodeId, Refusal> {
        let Some(report) = self.host.group_report(group) else {
            return Err(not_leader(self.host.leader(group)));
        };

        let unfollowed = self.unfollowed(group);
        let is_followed = |node| unfollowed.iter().all(|voter| voter.node != node);
        report
            .members
            .iter()
            .filter(|m| m.voter && m.node != report.leader)
            .min_by_key(|member| {
                let silent = member.silent_ms.map(Duration::from_millis);
                let is_silent = silent.is_none_or(|silent| silent > RECENT_CONTACT);
                let trailing = member.trailing.unwrap_or(u64::MAX);
                (is_silent, !is_followed(member.node), trailing, silent)
            })
            .map(|member| member.node)
            .ok_or(Refusal::Rejected {
                code: RejectionCode::NoVoter,
                message: "the group has no other voter that could lead".to_owned(),
            })
    }

    /// Refuses to transfer leadership to a voter that is in too few approvers' trust files, because
    /// it would hand leadership on at once.
    pub(super) fn check_followed(
        &self,
        group: GroupId,
        next_leader: NodeId,
    ) -> Result<(), Refusal> {
        let unfollowed = self.unfollowed(group);
        let Some(found) = unfollowed.iter().find(|voter| voter.node == next_leader) else {
            return Ok(());
        };
        let by: Vec<&str> = found.by.iter().map(Name::as_str).collect();
        let name = &found.name;
        let jurisdiction = found.shard.jurisdiction;
        let by = by.join(", ");
        Err(Refusal::Rejected {
            code: RejectionCode::NotFollowed,
            message: format!(
                "{name} may not lead {jurisdiction}: its note key is missing from the trust files of {by}"
            ),
        })
    }

    /// Returns the voters that may not lead, for all groups that this vault leads.
    pub(crate) fn read_followers(&self) -> Vec<Unfollowed> {
        self.host
            .group_reports()
            .into_iter()
            .flat_map(|report| self.unfollowed(report.group))
            .collect()
    }

    fn shard_of(&self, group: GroupId) -> Option<ShardId> {
        self.groups
            .load()
            .iter()
            .find(|(_, known)| **known == group)
            .map(|(shard, _)| *shard)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cosigning::test_cosigners::{self, cosigners, slot};

    fn key(number: u8) -> IdentityKey {
        IdentityKey::of(&test_cosigners::key(number))
    }

    /// Two of three must cosign. A voter may lead if one approver of a committee does not know it,
    /// but not if two do not.
    #[test]
    fn a_voter_may_lead_while_both_quorums_may_follow_it() {
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let new = name("vault-7");
        let old = name("vault-1");
        let mut trust = VoterTrust {
            cosigners: cosigners(),
            ..VoterTrust::default()
        };

        let known = BTreeMap::from([(old.clone(), key(9))]);
        let own = key(8);
        let other = key(9);
        let of = |name, key| Voter { name, key };
        assert!(trust.may_lead(of(&new, Some(&own))));

        for (role, number, may) in [
            (Role::Workflow, 1, true),
            (Role::LegalReview, 1, true),
            (Role::LegalReview, 3, false),
        ] {
            trust
                .known_voters
                .insert((role, slot(number)), known.clone());
            assert_eq!(trust.may_lead(of(&new, Some(&own))), may);
            assert!(trust.may_lead(of(&old, Some(&other))));
        }

        // A known name with a different key also counts as unknown.
        assert!(!trust.may_lead(of(&old, Some(&own))));
        assert!(trust.may_lead(of(&old, None)));
    }
}
