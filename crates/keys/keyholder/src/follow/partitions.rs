//! An approver's work with a jurisdiction's partitions other than the home group
//! (docs/decisions/0008-partitions.md). It acknowledges their sessions, and reads their parts of a
//! selection. The home group's log gives the number of partitions, and the home group's follower
//! supplies the valid key certificates.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::approver::{Attend, Event};
use bailiwick_calls::calls::Call;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_release_checks::{JurisdictionTrust, Seat};
use bailiwick_transport::{StreamError, StreamReceiver};
use bailiwick_types::{CertificateId, ShardId, codec};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::watch;

use super::connections::{Link, LinkError, link_error};
use super::jurisdiction_follower::{FollowerError, RETRY, RETRY_CEILING, WAITING_SESSIONS};
use super::leader_connection::LeaderConnection;
use super::member::Member;
use crate::Approver;
use crate::keys::certificates::Certificates;
use crate::keys::sessions::acknowledge_session;

/// The timeout for finding a partition's leader and getting its answer. The home group's follower
/// is blocked during this time.
const READ_PATIENCE: Duration = Duration::from_secs(2);
/// The delay before following a redirect to a leader.
const REDIRECT: Duration = Duration::from_millis(10);

/// The certificates that the home group's follower has verified and found in the log.
pub(crate) type KnownCertificates = Arc<BTreeMap<CertificateId, VerifiedCertificate>>;

/// Starts a [`PartitionResponder`] for each partition. They end when this is dropped.
pub(super) struct PartitionResponders {
    member: Arc<Member>,
    /// The verified key certificates, shared with the tasks that answer the sessions of other
    /// partitions. The next field counts the partitions that are served so far.
    shared_certificates: watch::Sender<KnownCertificates>,
    served_partitions: u16,
}

impl PartitionResponders {
    pub(super) fn new(member: Arc<Member>) -> Self {
        Self {
            member,
            shared_certificates: watch::Sender::new(KnownCertificates::default()),
            served_partitions: 1,
        }
    }

    /// Starts a task that acknowledges edges' sessions for each partition that the log names and
    /// that has no such task yet. Shares the logged key certificates with all these tasks.
    pub(super) async fn serve_partitions(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
    ) -> Result<(), FollowerError> {
        let count = connection.log().partitions().count();
        if count == 1 || !certificates.are_keys_active() {
            return Ok(());
        }

        certificates.fetch_logged_certificates(connection).await?;
        if self.shared_certificates.borrow().len() < certificates.verified().len() {
            self.shared_certificates
                .send_replace(Arc::new(certificates.verified().clone()));
        }

        for partition in self.served_partitions..count {
            let responder = PartitionResponder {
                approver: self.member.approver.clone(),
                shard: self.member.partition_shard(partition),
                seat: self.member.seat,
                trust: self.member.trust.clone(),
                certificates: self.shared_certificates.subscribe(),
            };
            tokio::spawn(responder.run());
        }

        self.served_partitions = count;
        Ok(())
    }
}

/// A task that acknowledges the sessions of one partition other than the home group.
pub(crate) struct PartitionResponder {
    pub(crate) approver: Arc<Approver>,
    pub(crate) shard: ShardId,
    pub(crate) seat: Seat,
    pub(crate) trust: JurisdictionTrust,
    pub(crate) certificates: watch::Receiver<KnownCertificates>,
}

impl PartitionResponder {
    /// Acknowledges sessions until the home group's follower is dropped.
    pub(crate) async fn run(mut self) {
        let mut retry = RETRY;
        let mut hint = None;
        while self.certificates.has_changed().is_ok() {
            let has_hint = hint.is_some();
            let ended = self.respond_to_leader(&mut hint).await;
            if let Err(error) = ended {
                tracing::debug!(shard = %self.shard, %error, "no leader to answer; trying again");
            }

            // A vault has named the leader, so connect there almost at once.
            let pause = if hint.is_some() && !has_hint {
                REDIRECT
            } else {
                retry
            };
            tokio::time::sleep(pause).await;
            retry = (retry * 2).min(RETRY_CEILING);
        }
    }

    async fn respond_to_leader(&mut self, hint: &mut Option<String>) -> Result<(), FollowerError> {
        let attend = Attend {
            shard: self.shard,
            role: self.seat.role,
            slot: self.seat.slot,
            log_size: 0,
        };

        let approver = self.approver.clone();
        let (link, _sender, receiver) = approver.vaults.open_stream(attend, hint.take()).await?;
        let ended = self.serve(&link, receiver).await;
        if let Err(FollowerError::Link(LinkError::Refused(Refusal::NotLeader {
            leader: Some((_, address)),
        }))) = &ended
        {
            *hint = Some(address.clone());
        }

        ended
    }

    async fn serve(
        &mut self,
        link: &Link,
        mut receiver: StreamReceiver,
    ) -> Result<(), FollowerError> {
        let mut waiting: Vec<SessionHeader> = Vec::new();
        loop {
            self.acknowledge_known_sessions(link, &mut waiting).await?;
            let bytes = tokio::select! {
                received = receiver.recv() => match received {
                    Ok(Some(bytes)) => bytes,
                    Err(StreamError::Refused(call)) => return Err(link_error(call).into()),
                    Ok(None) | Err(_) => return Err(FollowerError::Ended),
                },
                changed = self.certificates.changed() => match changed {
                    Ok(()) => continue,
                    Err(_) => return Ok(()),
                },
            };

            let event: Event = codec::decode(&bytes).map_err(|_| LinkError::Malformed)?;

            // Only the home group may send requests, drafts and checkpoints. They are ignored if
            // they come from this partition.
            if let Event::Sessions(headers) = event {
                let of_here = |header: &SessionHeader| header.body.shard == self.shard;
                waiting.extend(headers.into_iter().filter(of_here));
                waiting.truncate(WAITING_SESSIONS);
            }
        }
    }

    /// Acknowledges the sessions whose key certificate is known. The others stay in `waiting`.
    async fn acknowledge_known_sessions(
        &mut self,
        link: &Link,
        waiting: &mut Vec<SessionHeader>,
    ) -> Result<(), FollowerError> {
        let certificates = self.certificates.borrow_and_update().clone();
        for header in std::mem::take(waiting) {
            let kid = header.body.kid;
            let certificate = certificates
                .values()
                .find(|certificate| certificate.period_of(&kid).is_some());
            match certificate {
                Some(certificate) => {
                    let approver = &self.approver;
                    let trust = &self.trust;
                    acknowledge_session(approver, trust, self.shard, link, header, certificate)
                        .await?;
                }
                None => waiting.push(header),
            }
        }

        Ok(())
    }
}

/// Cached connections to the leaders of the partitions other than the home group, used to read
/// their parts of a selection.
#[derive(Default)]
pub(crate) struct PartitionLinks {
    links: BTreeMap<ShardId, Link>,
}

impl PartitionLinks {
    /// Makes a call that only reads to a partition's leader.
    ///
    /// # Errors
    /// [`LinkError`] if no leader is found in time, or the leader refuses.
    pub(crate) async fn read<Request: Serialize, Reply: DeserializeOwned>(
        &mut self,
        approver: &Approver,
        shard: ShardId,
        call: Call<Request, Reply>,
        message: &Request,
    ) -> Result<Reply, LinkError> {
        let reading = self.read_patiently(approver, shard, call, message);
        match tokio::time::timeout(READ_PATIENCE, reading).await {
            Ok(reply) => reply,
            Err(_) => {
                self.links.remove(&shard);
                Err(LinkError::NoLeader(shard))
            }
        }
    }

    async fn read_patiently<Request: Serialize, Reply: DeserializeOwned>(
        &mut self,
        approver: &Approver,
        shard: ShardId,
        call: Call<Request, Reply>,
        message: &Request,
    ) -> Result<Reply, LinkError> {
        let mut hint = None;
        loop {
            let link = match self.links.remove(&shard) {
                Some(link) => link,
                None => approver.vaults.to_leader(shard, hint.take()).await?,
            };

            match link.call(call, message).await {
                Ok(reply) => {
                    self.links.insert(shard, link);
                    return Ok(reply);
                }
                Err(LinkError::Refused(Refusal::NotLeader { leader })) => {
                    hint = leader.map(|(_, address)| address);
                }
                Err(LinkError::Refused(refusal)) if !refusal.is_transient() => {
                    return Err(LinkError::Refused(refusal));
                }
                Err(LinkError::Malformed) => return Err(LinkError::Malformed),
                Err(error) => tracing::debug!(%shard, %error, "no answer from a partition"),
            }

            tokio::time::sleep(REDIRECT).await;
        }
    }
}
