//! The calls with which an operator initialises a cluster, creates jurisdictions, enrols services,
//! calls for keys, freezes a jurisdiction and reads the cluster's status.

use std::collections::BTreeSet;
use std::time::Duration;

use bailiwick_api::cluster::{
    ChangePolicy, CreateJurisdiction, Enrol, EnrolmentKind, Initialise, NodeStatus, Revoke,
};
use bailiwick_api::numbers::CountExpiringNumbers;
use bailiwick_api::placement::FolderReport;
use bailiwick_api::request::Freeze;
use bailiwick_api::services::Services;
use bailiwick_api::session::{
    CallForKeys, CallForKeysReply, Certificates, ListCertificates, ReadCertificates,
};
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::enrolment::Enrolment;
use bailiwick_envelope::numbers::ExpiringNumbers;
use bailiwick_envelope::proposal::PolicyStatement;
use bailiwick_envelope::reserve::{AbsentMember, ReserveSummary};
use bailiwick_transport::limits::DEADLINE_CEILING;
use bailiwick_types::{ClusterId, Digest, Jurisdiction, Name, Region, ShardId, VaultNode};
use futures::TryFutureExt;
use futures::future::BoxFuture;

use super::fresh_key;
use crate::calls;
use crate::cluster::{CallFailure, Cluster};

/// How often the voters are asked about a freeze, and the pause before each time. A follower
/// applies it a moment after its leader.
const FREEZE_CHECKS: (u32, Duration) = (4, Duration::from_millis(500));

/// A list of nodes, each with its status or the reason that it did not answer.
pub type NodeStatuses = Vec<(VaultNode, Result<NodeStatus, CallFailure>)>;

/// A client for an operator's calls to a cluster.
#[derive(Clone)]
pub struct Operator {
    cluster: Cluster,
}

impl Operator {
    /// Creates an operator's client for `cluster`.
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster }
    }

    /// Initialises a blank cluster with its nodes; returns its new id.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn initialise(
        &self,
        nodes: Vec<VaultNode>,
    ) -> BoxFuture<'_, Result<ClusterId, CallFailure>> {
        let cluster = ClusterId(bailiwick_random::bytes());
        let message = Initialise { cluster, nodes };
        let done = self
            .cluster
            .change_shard(None, calls::ADMINISTER_CLUSTER, &message);
        Box::pin(done.map_ok(move |()| cluster))
    }

    /// Creates a jurisdiction with one partition.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn create_jurisdiction(
        &self,
        jurisdiction: Jurisdiction,
        allowed_regions: Vec<Region>,
        replicas: u8,
        policy: Digest,
    ) -> BoxFuture<'_, Result<(), CallFailure>> {
        self.create_partitioned(jurisdiction, allowed_regions, replicas, 1, policy)
    }

    /// Creates a jurisdiction whose records are spread over 1 to 64 partitions. The number cannot
    /// be changed later.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn create_partitioned(
        &self,
        jurisdiction: Jurisdiction,
        allowed_regions: Vec<Region>,
        replicas: u8,
        partitions: u16,
        policy: Digest,
    ) -> BoxFuture<'_, Result<(), CallFailure>> {
        let message = CreateJurisdiction {
            key: fresh_key(),
            jurisdiction,
            allowed_regions,
            replicas,
            partitions,
            policy,
        };
        self.cluster
            .change_shard(None, calls::CREATE_JURISDICTION, &message)
    }

    /// Enrols an identity in a jurisdiction.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn enrol(
        &self,
        jurisdiction: Jurisdiction,
        who: Enrolment,
    ) -> BoxFuture<'_, Result<(), CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let action = Action::Enrol(who.clone());
        let message = Enrol {
            key: fresh_key(),
            shard,
            who,
        };
        self.cluster
            .change_signed(shard, calls::ENROL, message, action)
    }

    /// Ends an enrolment.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn revoke(
        &self,
        jurisdiction: Jurisdiction,
        kind: EnrolmentKind,
        name: Name,
    ) -> BoxFuture<'_, Result<(), CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let message = Revoke {
            key: fresh_key(),
            shard,
            kind,
            name,
        };
        self.cluster.change_shard(shard, calls::REVOKE, &message)
    }

    /// Sets a jurisdiction's first policy, which requests must then refer to. Once the jurisdiction
    /// has a key certificate, a change needs two people and uses
    /// [`crate::register::propose_change`].
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn change_policy(
        &self,
        jurisdiction: Jurisdiction,
        policy: PolicyStatement,
    ) -> BoxFuture<'_, Result<(), CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let message = ChangePolicy {
            key: fresh_key(),
            shard,
            policy,
        };
        self.cluster
            .change_shard(shard, calls::CHANGE_POLICY, &message)
    }

    /// Asks the approvers to make keys for the coming key periods. Returns the id of the draft
    /// certificate.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn call_for_keys(&self, call: CallForKeys) -> BoxFuture<'_, Result<Digest, CallFailure>> {
        let called = self
            .cluster
            .ask_shard(call.shard, calls::CALL_FOR_KEYS, &call);
        Box::pin(called.map_ok(|reply: CallForKeysReply| reply.draft))
    }

    /// Works like [`Operator::call_for_keys`], but takes the keys of the absent approvers from
    /// their reserves. The periods must be one run of those reserves.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn call_with_reserves(
        &self,
        call: CallForKeys,
        absent: Vec<AbsentMember>,
    ) -> BoxFuture<'_, Result<Digest, CallFailure>> {
        let shard = call.shard;
        let called = self
            .cluster
            .ask_shard(shard, calls::CALL_WITH_RESERVES, &(call, absent));
        Box::pin(called.map_ok(|reply: CallForKeysReply| reply.draft))
    }

    /// Reads for which periods a jurisdiction's approvers have keys in reserve.
    ///
    /// # Errors
    /// [`CallFailure`], also while a vault runs a release that knows no reserves.
    pub fn reserves(
        &self,
        jurisdiction: Jurisdiction,
    ) -> BoxFuture<'_, Result<Vec<ReserveSummary>, CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        self.cluster.ask_shard(shard, calls::READ_RESERVES, &shard)
    }

    /// Reads a jurisdiction's newest ordinary key certificates and its drafts, without verifying
    /// them.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn certificates(
        &self,
        jurisdiction: Jurisdiction,
    ) -> BoxFuture<'_, Result<Certificates, CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let message = ReadCertificates { shard };
        self.cluster
            .ask_shard(shard, calls::READ_CERTIFICATE, &message)
    }

    /// Reads a jurisdiction's lasting key certificates that have not ended, and all its drafts,
    /// without verifying them.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn lasting_certificates(
        &self,
        jurisdiction: Jurisdiction,
    ) -> BoxFuture<'_, Result<Certificates, CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let message = ReadCertificates { shard };
        self.cluster
            .ask_shard(shard, calls::READ_LASTING_CERTIFICATES, &message)
    }

    /// Counts the phone numbers that are still in use but will become unreadable when their
    /// period's keys are destroyed. Returns a count for each affected key period and partition.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn expiring_numbers(
        &self,
        jurisdiction: Jurisdiction,
    ) -> BoxFuture<'_, Result<Vec<ExpiringNumbers>, CallFailure>> {
        Box::pin(async move {
            let mut all = Vec::new();
            for partition in 0..crate::partitions::count(&self.cluster, jurisdiction).await? {
                let shard = ShardId {
                    jurisdiction,
                    partition,
                };
                let message = CountExpiringNumbers { shard };
                let counts: Vec<ExpiringNumbers> = self
                    .cluster
                    .ask_shard(shard, calls::COUNT_EXPIRING_NUMBERS, &message)
                    .await?;
                all.extend(counts);
            }

            Ok(all)
        })
    }

    /// Reads every key certificate that the jurisdiction ever had, and its drafts, without
    /// verifying them.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn all_certificates(
        &self,
        jurisdiction: Jurisdiction,
    ) -> BoxFuture<'_, Result<Certificates, CallFailure>> {
        Box::pin(async move {
            // Read the drafts first. A draft that becomes valid in the meantime is then seen twice
            // instead of being missed.
            let mut all = self.certificates(jurisdiction).await?;
            all.valid.clear();

            let shard = ShardId::home(jurisdiction);
            let mut after = 0;
            loop {
                let message = ListCertificates { shard, after };
                let page = self
                    .cluster
                    .ask_shard(shard, calls::LIST_CERTIFICATES, &message)
                    .await?;
                all.valid.extend(page.valid);
                if !page.more || page.last <= after {
                    return Ok(all);
                }
                after = page.last;
            }
        })
    }

    /// Freezes or unfreezes all releases and writes of a jurisdiction.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn freeze<'a>(
        &'a self,
        jurisdiction: Jurisdiction,
        frozen: bool,
        reason: &'a str,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        let shard = ShardId::home(jurisdiction);
        let message = Freeze {
            key: fresh_key(),
            shard,
            frozen,
            reason: reason.to_owned(),
        };
        if frozen {
            self.cluster
                .change_shard(shard, calls::FREEZE.unsigned(), &message)
        } else {
            self.cluster
                .change_signed(shard, calls::FREEZE, message, Action::Unfreeze)
        }
    }

    /// Freezes a jurisdiction, and returns whether one of its `voters` has confirmed that.
    ///
    /// Any vault can pose as the leader. Unless a listed one accepts, this client and its clones
    /// keep to the voters' regions from then on, and the freeze is sent again.
    ///
    /// # Errors
    /// [`CallFailure`] if no vault has accepted the freeze.
    pub async fn freeze_and_confirm(
        &self,
        jurisdiction: Jurisdiction,
        reason: &str,
        voters: &BTreeSet<Name>,
    ) -> Result<bool, CallFailure> {
        let cluster = &self.cluster;
        let shard = ShardId::home(jurisdiction);
        let message = Freeze {
            key: fresh_key(),
            shard,
            frozen: true,
            reason: reason.to_owned(),
        };
        let send =
            || cluster.ask_with_name(shard, calls::FREEZE.unsigned(), &message, Duration::ZERO);

        let first = match send().await {
            Ok((leader, _)) if voters.contains(&leader) => return Ok(true),
            first => first,
        };

        cluster.set_voters(jurisdiction, voters.clone());
        match (first, send().await) {
            (_, Ok((leader, _))) if voters.contains(&leader) => return Ok(true),
            (
                Err(_),
                Err(
                    failure @ CallFailure::Deadline {
                        outcome_unknown: true,
                        ..
                    },
                ),
            )
            | (Err(failure), Err(_)) => return Err(failure),
            _ => {}
        }

        // The leader may be a replacement that the trust file does not list yet.
        let is_frozen = |status: NodeStatus| {
            status
                .groups
                .iter()
                .any(|group| group.shard == Some(shard) && group.frozen)
        };

        let (checks, pause) = FREEZE_CHECKS;
        for _ in 0..checks {
            tokio::time::sleep(pause).await;
            if cluster
                .any_voter_replies(voters, calls::STATUS, is_frozen)
                .await
            {
                return Ok(true);
            }
        }

        Ok(false)
    }

    /// Returns every node's status, or the reason that the node did not answer.
    ///
    /// # Errors
    /// [`CallFailure`] when no seed describes the cluster.
    pub fn status(&self) -> BoxFuture<'_, Result<NodeStatuses, CallFailure>> {
        Box::pin(async move {
            let description = self.cluster.describe().await?;
            let asked = description.nodes.into_iter().map(|node| async move {
                let answered = self
                    .cluster
                    .send_to_node(&node.address, calls::STATUS, &())
                    .await;
                (node, answered.map_err(CallFailure::from))
            });
            Ok(futures::future::join_all(asked).await)
        })
    }

    /// Collects the services' reports from all vaults, and lists each service once. Returns `None`
    /// if no vault answers.
    pub fn services(&self) -> BoxFuture<'_, Option<Services>> {
        Box::pin(async move {
            let asked = self
                .cluster
                .addresses()
                .into_iter()
                .map(|address| async move {
                    self.cluster
                        .send_to_node(&address, calls::READ_SERVICES, &())
                        .await
                });
            let answers = futures::future::join_all(asked).await;
            let mut all = answers.into_iter().flatten().reduce(|mut all, more| {
                all.connected.extend(more.connected);
                all.jurisdictions.extend(more.jurisdictions);
                all
            })?;
            all.connected
                .sort_by_key(|entry| (entry.role, entry.name.clone(), entry.report.is_none()));
            all.connected
                .dedup_by_key(|entry| (entry.role, entry.name.clone()));
            all.jurisdictions.sort_by_key(|entry| entry.jurisdiction);
            all.jurisdictions.dedup_by_key(|entry| entry.jurisdiction);

            Some(all)
        })
    }

    /// Asks a node to check its data folder for data that must not be stored there. The node reads
    /// its whole log, which can take minutes, so the call uses the longest possible deadline.
    ///
    /// # Errors
    /// [`CallFailure`].
    pub fn check_placement<'a>(
        &'a self,
        address: &'a str,
    ) -> BoxFuture<'a, Result<FolderReport, CallFailure>> {
        let report = self.cluster.send_to_node_within(
            address,
            calls::CHECK_PLACEMENT,
            &(),
            DEADLINE_CEILING,
        );
        Box::pin(report.err_into())
    }
}
