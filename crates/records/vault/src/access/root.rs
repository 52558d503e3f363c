//! Handles the calls about a jurisdiction's root and about the deletion of its groups. The state
//! machine makes the decisions, so that every replica checks them.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::root::{ConsentToDeletion, PublishSigners, RootStatus};
use bailiwick_client::calls::{self, Call};
use bailiwick_daemon::clock;
use bailiwick_envelope::extensions::ExtendedRoster;
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::pseudonym_keys::ScheduledKey;
use bailiwick_envelope::signers::SignerRoster;
use bailiwick_shard::{CommandBody, HomeProof, Proof, query, rosters};
use bailiwick_transport::Procedure;
use bailiwick_types::{
    CertificateId, GroupId, Identity, Jurisdiction, PeerRole, RejectionCode, ShardId,
};
use serde::{Deserialize, Serialize};

use crate::Vault;
use crate::proposals::{CallContext, shard_rejection};
use crate::queries::read_blocking;

/// The call of [`Procedure::PublishSigners`] by a vault, which sends another message than an
/// approver.
pub(crate) const COPY_SIGNERS: Call<(ShardId, SignerUpdate), Accepted> =
    Call::new(Procedure::PublishSigners);

/// The item that a vault of the home group sends to another partition with
/// `Procedure::PublishSigners`.
#[derive(Serialize, Deserialize)]
pub(crate) enum SignerUpdate {
    /// An approver's roster of signers.
    Signers(Box<SignerRoster>),
    /// An update that replaces an approver.
    Update(Box<LoggedUpdate>),
    /// The signatures behind a decision of the home group.
    Proof(HomeProof),
    /// An approver's roster of signers that has extensions.
    ExtendedSigners(Box<ExtendedRoster>),
}

impl Vault {
    /// Stores an approver's roster.
    pub(crate) async fn publish_signers(
        &self,
        peer: &Identity,
        (shard, rosters): PublishSigners,
    ) -> Result<Accepted, Refusal> {
        self.check_enrolled(peer, shard).await?;
        let known = self
            .query(shard, |store| query::signer_rosters(store))
            .await?;
        for roster in rosters {
            if !known.contains(&roster) {
                let body = CommandBody::PublishSigners(Box::new(roster));
                self.propose_as(&peer.id, shard, body).await?;
            }
        }
        Ok(Accepted)
    }

    /// Stores an approver's roster that has extensions.
    pub(crate) async fn publish_extended_signers(
        &self,
        peer: &Identity,
        (shard, roster): (ShardId, ExtendedRoster),
    ) -> Result<Accepted, Refusal> {
        self.check_enrolled(peer, shard).await?;
        let body = CommandBody::PublishExtendedSigners(Box::new(roster));
        self.propose_as(&peer.id, shard, body).await?;
        Ok(Accepted)
    }

    /// Stores a roster, a roster update or a proof that the home group passes on to this partition.
    pub(crate) async fn copy_signers(
        &self,
        peer: &Identity,
        (shard, copied): (ShardId, SignerUpdate),
    ) -> Result<Accepted, Refusal> {
        self.check_home(peer, shard.jurisdiction)?;
        let body = self
            .query(shard, move |store| {
                Ok(match copied {
                    SignerUpdate::Signers(roster) => {
                        let is_new = !query::signer_rosters(store)?.contains(&*roster);
                        is_new.then_some(CommandBody::PublishSigners(roster))
                    }
                    SignerUpdate::ExtendedSigners(roster) => {
                        let is_new = !query::extended_rosters(store)?.contains(&*roster);
                        is_new.then_some(CommandBody::PublishExtendedSigners(roster))
                    }
                    SignerUpdate::Update(update) => {
                        let is_new = !rosters::is_copied(store, &update)?;
                        is_new.then_some(CommandBody::CopyRosterUpdate(update))
                    }
                    SignerUpdate::Proof(proof) => Some(CommandBody::ProveHome(proof)),
                })
            })
            .await?;

        let Some(body) = body else {
            return Ok(Accepted);
        };

        match self.propose_as(&peer.id, shard, body).await {
            // The home group also keeps the rosters of approvers that have left.
            Ok(_) | Err(Refusal::Rejected { .. }) => Ok(Accepted),
            Err(refusal) => Err(refusal),
        }
    }

    /// Passes the home group's rosters on to another partition.
    pub(crate) async fn mirror_signers(&self, shard: ShardId) -> Result<(), Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let rosters = self
            .query(home, |store| query::extended_rosters(store))
            .await?;
        // Send them one by one, because together they could exceed the size of a message.
        for extended in rosters {
            let update = if extended.extensions.is_empty() {
                SignerUpdate::Signers(Box::new(extended.roster))
            } else {
                SignerUpdate::ExtendedSigners(Box::new(extended))
            };
            let message = (shard, update);
            let Accepted = self.call_group(shard, COPY_SIGNERS, &message).await?;
        }
        Ok(())
    }

    /// Passes on the roster updates of the newest of the `certificates` that a partition has.
    pub(crate) async fn mirror_roster_updates(
        &self,
        shard: ShardId,
        certificates: &[CertificateId],
    ) -> Result<(), Refusal> {
        let home = ShardId::home(shard.jurisdiction);
        let updates = self
            .query(home, |store| rosters::page(store, None, usize::MAX))
            .await?;
        for (_, update) in updates {
            if certificates.last() == Some(&update.signed.update.certificate) {
                let message = (shard, SignerUpdate::Update(Box::new(update)));
                let Accepted = self.call_group(shard, COPY_SIGNERS, &message).await?;
            }
        }
        Ok(())
    }

    pub(crate) async fn read_root(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<RootStatus, Refusal> {
        self.check_enrolled(peer, shard).await?;
        let role = peer.role;
        let now = clock::now();
        self.query(shard, move |store| {
            let mut status = RootStatus::default();
            if let Some(info) = query::shard_info(store)? {
                status.origin = info.origin;
                status.log_time = info.last_stamp.max(now);
            }
            if matches!(role, PeerRole::Operator | PeerRole::Auditor) {
                status.root = query::root(store)?;
            }

            status.kept_because =
                query::deletion_obstacle(store, now)?.map(|obstacle| obstacle.to_string());
            Ok(status)
        })
        .await
    }

    pub(crate) async fn read_pseudonym_keys(
        &self,
        shard: ShardId,
    ) -> Result<Vec<ScheduledKey>, Refusal> {
        self.query(shard, |store| query::pseudonym_keys(store))
            .await
    }

    /// Records an operator's consent, and succeeds only if the group may now be deleted.
    pub(crate) async fn consent_to_deletion(
        &self,
        call: &CallContext<'_>,
        (_, shard): ConsentToDeletion,
        proof: Option<Proof>,
    ) -> Result<Accepted, Refusal> {
        let obstacle = || self.query(shard, |store| query::deletion_obstacle(store, clock::now()));
        if obstacle().await?.is_none() {
            return Ok(Accepted);
        }
        let body = CommandBody::ConsentToDeletion.with_proof(proof);
        self.propose(call, shard, body).await?;
        tracing::warn!(by = %call.peer, group = %shard, "an operator agreed to delete a group");
        match obstacle().await? {
            Some(missing) => Err(shard_rejection(&missing.into())),
            None => Ok(Accepted),
        }
    }

    /// Refuses to take a jurisdiction out of the directory unless each of its groups may be
    /// deleted.
    pub(crate) async fn check_deletable(&self, jurisdiction: Jurisdiction) -> Result<(), Refusal> {
        let view = self.local_directory().ok_or(Refusal::Unavailable)?;
        for group in view.groups {
            let shard = group.shard;
            if shard.jurisdiction != jurisdiction {
                continue;
            }
            let status: RootStatus = self.call_group(shard, calls::READ_ROOT, &shard).await?;
            if let Some(message) = status.kept_because {
                let code = RejectionCode::DeletionRefused;
                return Err(Refusal::Rejected { code, message });
            }
        }
        Ok(())
    }

    /// Returns whether this vault's own replica of a group agrees to its deletion. The directory's
    /// word is not enough, because its leader could then destroy any jurisdiction.
    pub(crate) async fn replica_allows_deletion(&self, group: GroupId) -> bool {
        if self.host.is_blank(group) {
            return true;
        }
        let Ok(store) = self.host.read_local(group) else {
            return false;
        };
        let obstacle = read_blocking(move || query::deletion_obstacle(&store, clock::now())).await;
        matches!(obstacle, Ok(None))
    }
}
