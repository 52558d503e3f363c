//! Routes each call to a vault: it decodes the message, calls the operation's handler, and encodes
//! the reply. Operations that only carry a command are proposed directly from here.
//!
//! The transport has already checked that the peer's role may use the operation. The handler or the
//! state machine checks that the peer may act in the jurisdiction.

use std::future::Future;
use std::sync::Arc;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::erasure::RecordErasure;
use bailiwick_api::log::SignContinuation;
use bailiwick_api::session::{AcknowledgeSession, OfferKeys, SignCertificate};
use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_service::clock;
use bailiwick_shard::{CommandBody, Proof};
use bailiwick_transport::{Handler, Operation, StreamReceiver, StreamSender};
use bailiwick_types::{Identity, NodeId, PeerRole, ShardId, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use super::Vault;
use super::proposals::CallContext;

/// The transport's error code for every `Refusal`. The payload carries the actual variant.
const REFUSED: u16 = 1;

/// Encodes a `Refusal` for the transport.
fn refuse(refusal: &Refusal) -> bailiwick_transport::Refusal {
    let message = codec::encode(refusal).unwrap_or_default();
    bailiwick_transport::Refusal::new(REFUSED, message)
}

async fn answer<Request, Reply, Done>(
    payload: &Bytes,
    act: impl FnOnce(Request) -> Done,
) -> Result<Bytes, Refusal>
where
    Request: DeserializeOwned,
    Reply: Serialize,
    Done: Future<Output = Result<Reply, Refusal>>,
{
    encoded(&act(decoded(payload)?).await?)
}

/// Works like [`answer`], for a message that may be followed by its sender's signature.
async fn answer_signed<Request, Reply, Done>(
    payload: &Bytes,
    act: impl FnOnce(Request, Option<Proof>) -> Done,
) -> Result<Bytes, Refusal>
where
    Request: DeserializeOwned,
    Reply: Serialize,
    Done: Future<Output = Result<Reply, Refusal>>,
{
    let (message, proof) = match codec::decode::<(Request, Authorisation)>(payload) {
        Ok((message, signed)) => (message, Some(Proof::Signature(signed))),
        Err(_) => (decoded(payload)?, None),
    };
    encoded(&act(message, proof).await?)
}

/// Decodes a message from a peer.
pub(super) fn decoded<T: DeserializeOwned>(message: &[u8]) -> Result<T, Refusal> {
    codec::decode(message).map_err(|error| Refusal::Malformed(error.to_string()))
}

/// Encodes a message for a peer.
pub(super) fn encoded<T: Serialize>(message: &T) -> Result<Bytes, Refusal> {
    codec::encode(message).map(Bytes::from).map_err(|error| {
        tracing::error!(%error, "cannot encode a message");
        Refusal::Store
    })
}

impl Vault {
    async fn dispatch(
        &self,
        peer: &Identity,
        operation: Operation,
        payload: &Bytes,
    ) -> Result<Bytes, Refusal> {
        let call = &CallContext {
            peer,
            operation,
            payload,
        };
        let name = &peer.id;
        match operation {
            Operation::Directory => encoded(&self.directory()),
            Operation::Status => encoded(&self.status().await?),
            Operation::AdministerCluster => answer(payload, |m| self.initialise(call, m)).await,
            Operation::CreateJurisdiction => {
                answer(payload, |m| self.create_jurisdiction(call, m)).await
            }
            Operation::ChangePolicy => answer(payload, |m| self.change_policy(call, m)).await,
            Operation::Enrol => answer_signed(payload, |m, p| self.enrol(call, m, p)).await,
            Operation::Revoke => answer(payload, |m| self.revoke(call, m)).await,
            Operation::PublishSigners if peer.role == bailiwick_types::PeerRole::Vault => {
                answer(payload, |m| self.copy_signers(peer, m)).await
            }
            Operation::PublishSigners => answer(payload, |m| self.publish_signers(peer, m)).await,
            Operation::ReadRoot => answer(payload, |m| self.read_root(peer, m)).await,
            Operation::ConsentToDeletion => {
                answer_signed(payload, |m, p| self.consent_to_deletion(call, m, p)).await
            }
            Operation::ReadDirectory => encoded(&self.linearizable_directory().await?),
            Operation::ChangeDirectory => answer(payload, |m| self.change_directory(call, m)).await,
            Operation::BeginNode => answer(payload, |m| self.begin_node(call, m)).await,
            Operation::ReportCommands => answer(payload, |m| self.report_commands(peer, m)).await,
            Operation::NameVoters => answer(payload, |m| self.name_voters(peer, m)).await,
            Operation::ReadFollowers => encoded(&self.read_followers()),
            Operation::ReadVersions => encoded(&self.read_versions().await?),
            Operation::ReportService => encoded(&self.report_service(peer, payload)?),
            Operation::ReadServices => encoded(&self.read_services()?),
            Operation::ReadObstacles => answer(payload, |m| self.read_obstacles(peer, m)).await,
            Operation::ReadClock => encoded(&clock::now()),
            Operation::ReportGroups => encoded(&self.host.group_reports()),
            Operation::StepGroup => answer(payload, |m| self.step_group(peer, m)).await,
            Operation::TransferGroup => answer(payload, |m| self.transfer_group(m)).await,
            Operation::CheckPlacement => encoded(&self.check_placement().await?),
            Operation::ReadReplicas => encoded(&self.read_replicas()),
            Operation::CompareReplicas => answer(payload, |m| self.compare_replicas(m)).await,
            Operation::MendReplica => answer(payload, |m| self.mend_replica(m)).await,
            Operation::OpenSession => answer(payload, |m| self.open_session(call, m)).await,
            Operation::AppendBlock => answer(payload, |m| self.append_block(call, m)).await,
            Operation::AppendRecords => answer(payload, |m| self.append_records(call, m)).await,
            Operation::AppendSearchable => {
                answer(payload, |m| self.append_searchable(call, m)).await
            }
            Operation::AppendNumbers => answer(payload, |m| self.append_numbers(call, m)).await,
            Operation::EndNumbers => {
                answer_signed(payload, |m, p| self.end_numbers(call, m, p)).await
            }
            Operation::DeleteAccount => {
                answer_signed(payload, |m, p| self.delete_account(call, m, p)).await
            }
            Operation::ReadKeptByPolicy => {
                answer(payload, |m| self.read_kept_by_policy(name, m)).await
            }
            Operation::ReadRetention => answer(payload, |m| self.read_retention(m)).await,
            Operation::ReadLogTime => answer(payload, |m| self.read_log_time(m)).await,
            Operation::SearchSupport => answer(payload, |m| self.read_search_support(m)).await,
            Operation::SessionStatus => answer(payload, |m| self.read_session(m)).await,
            Operation::AcknowledgeSession => {
                let message: AcknowledgeSession = decoded(payload)?;
                let acknowledgement = message.acknowledgement;
                let body = CommandBody::AcknowledgeSession { acknowledgement };
                self.accept(call, message.shard, body).await
            }
            Operation::ConfirmSession => answer(payload, |m| self.confirm_session(m)).await,
            Operation::CallForKeys => answer(payload, |m| self.call_for_keys(call, m)).await,
            Operation::OfferKeys => {
                let OfferKeys { shard, offer } = decoded(payload)?;
                let body = CommandBody::OfferKeys { offer };
                self.accept(call, shard, body).await
            }
            Operation::SignCertificate => {
                let message: SignCertificate = decoded(payload)?;
                let body = CommandBody::SignCertificate {
                    certificate: message.certificate,
                    signature: message.signature,
                };
                self.accept(call, message.shard, body).await
            }
            Operation::SignContinuation => {
                let message: SignContinuation = decoded(payload)?;
                let body = CommandBody::SignContinuation {
                    continuation: Box::new(message.continuation),
                    signature: message.signature,
                };
                self.accept(call, message.shard, body).await
            }
            Operation::ReadCertificate => {
                answer(payload, |m| {
                    self.read_certificates(m, bailiwick_shard::query::newest_certificates)
                })
                .await
            }
            Operation::ReadLastingCertificates => {
                answer(payload, |m| {
                    self.read_certificates(m, bailiwick_shard::query::lasting_certificates)
                })
                .await
            }
            Operation::CountExpiringNumbers => {
                answer(payload, |m| self.count_expiring_numbers(m)).await
            }
            Operation::ReadPublication => {
                answer(payload, |m| self.answer_publication(peer, m)).await
            }
            Operation::ListCertificates => answer(payload, |m| self.list_certificates(m)).await,
            Operation::RecordErasure => {
                let RecordErasure { shard, step } = decoded(payload)?;
                let body = CommandBody::RecordErasure { step };
                self.accept(call, shard, body).await
            }
            Operation::ReadErasures => answer(payload, |m| self.read_erasures(peer, m)).await,
            Operation::ReadHeld => answer(payload, |m| self.read_held(peer, m)).await,
            Operation::ConfirmClosing => answer(payload, |m| self.confirm_closing(m)).await,
            Operation::ChangeRoster => answer(payload, |m| self.change_roster(call, m)).await,
            Operation::Resupply => answer(payload, |m| self.resupply(peer, m)).await,
            Operation::ReadRosters => answer(payload, |m| self.read_rosters(peer, m)).await,
            Operation::ReadLog => answer(payload, |m| self.read_log(peer, m)).await,
            Operation::SubmitRequest => {
                answer(payload, |m| self.submit_request(call, m, Vec::new())).await
            }
            Operation::SubmitWithFiles => {
                answer(payload, |m| self.submit_with_files(call, m)).await
            }
            Operation::Decide => answer(payload, |m| self.decide(call, m)).await,
            Operation::LookAgain => answer(payload, |m| self.look_again(call, m)).await,
            Operation::ReadOrder => answer(payload, |m| self.read_order(peer, m)).await,
            Operation::ReadFiles => answer(payload, |m| self.read_files(peer, m)).await,
            Operation::SubmitFilePart => answer(payload, |m| self.submit_file_part(call, m)).await,
            Operation::ReadFilePart => answer(payload, |m| self.read_file_part(peer, m)).await,
            Operation::SubmitObjection => answer(payload, |m| self.submit_objection(peer, m)).await,
            Operation::ReadObjection => answer(payload, |m| self.read_objection(peer, m)).await,
            Operation::Assess => answer(payload, |m| self.assess(call, m)).await,
            Operation::StateCase => answer(payload, |m| self.state_case(call, m)).await,
            Operation::DecidePanel => answer(payload, |m| self.decide_panel(call, m)).await,
            Operation::RecallRequest => {
                answer_signed(payload, |m, p| self.recall(call, m, p)).await
            }
            Operation::Freeze => answer_signed(payload, |m, p| self.freeze(call, m, p)).await,
            Operation::ReadRequest => answer(payload, |m| self.read_request(peer, m)).await,
            Operation::ListRequests => answer(payload, |m| self.list_requests(peer, m)).await,
            Operation::FindRequests => answer(payload, |m| self.find_requests(peer, m)).await,
            Operation::FindNamed => answer(payload, |m| self.find_named(peer, m)).await,
            Operation::HandInChange => answer(payload, |m| self.hand_in_change(call, m)).await,
            Operation::ReviewQueue => answer(payload, |m| self.review_queue(peer, m)).await,
            Operation::OfficeQueue => answer(payload, |m| self.office_queue(peer, m)).await,
            Operation::SearchCases => answer(payload, |m| self.search_cases(peer, m)).await,
            Operation::ReadHistory => answer(payload, |m| self.read_history(peer, m)).await,
            Operation::ConfirmSelection => answer(payload, |m| self.confirm_selection(m)).await,
            Operation::CompareReplica => answer(payload, |m| self.compare_replica(m)).await,
            Operation::ReadFrozen => answer(payload, |m| self.read_frozen(peer, m)).await,
            Operation::ReadPeriodIndex => {
                answer(payload, |m| self.read_period_index(peer, m)).await
            }
            Operation::ReadEvidence => answer(payload, |m| self.read_evidence(peer, m)).await,
            Operation::ProposeChange => {
                answer_signed(payload, |m, p| self.propose_change(call, m, p)).await
            }
            Operation::ConfirmChange => {
                answer_signed(payload, |m, p| self.confirm_change(call, m, p)).await
            }
            Operation::ReadRegister => answer(payload, |m| self.read_register(peer, m)).await,
            Operation::Hold => answer(payload, |m| self.hold(call, m)).await,
            Operation::DecideHold => answer(payload, |m| self.decide_hold(call, m)).await,
            Operation::ReadHolds => answer(payload, |m| self.read_holds(peer, m)).await,
            Operation::ReadOpenHolds => answer(payload, |m| self.read_open_holds(peer, m)).await,
            Operation::DecideHoldByPasskey => {
                answer(payload, |m| self.decide_hold_by_passkey(call, m)).await
            }
            Operation::ChangeByPasskey => {
                answer(payload, |m| self.change_by_passkey(call, m)).await
            }
            Operation::EraseSubject => {
                answer_signed(payload, |m, p| self.erase_subject(call, m, p)).await
            }
            Operation::ListLabels => answer(payload, |m| self.list_labels(peer, m)).await,
            Operation::LookUp => answer(payload, |m| self.look_up(peer, m)).await,
            Operation::LogLookup => answer(payload, |m| self.log_lookup(peer, m)).await,
            Operation::LookUpAccounts => answer(payload, |m| self.look_up_accounts(peer, m)).await,
            Operation::LogLookups => answer(payload, |m| self.log_lookups(peer, m)).await,
            Operation::AppendRelease => answer(payload, |m| self.append_release(call, m)).await,
            Operation::PutPartial => answer(payload, |m| self.put_partial(peer, m)).await,
            Operation::ReadPartials => answer(payload, |m| self.read_partials(name, m)).await,
            Operation::ReadCiphertext => answer(payload, |m| self.read_ciphertext(name, m)).await,
            Operation::ReadSearchGaps => answer(payload, |m| self.read_search_gaps(m)).await,
            Operation::ReadNumberSpans => {
                answer(payload, |m| self.read_number_spans(name, m)).await
            }
            Operation::FindRecords => answer(payload, |m| self.find_records(name, m)).await,
            Operation::FreezePart => answer(payload, |m| self.freeze_part(peer, m)).await,
            Operation::ReadPartInputs => answer(payload, |m| self.read_part_inputs(peer, m)).await,
            Operation::MirrorHome => answer(payload, |m| self.mirror_home(peer, m)).await,
            Operation::CheckRelease => answer(payload, |m| self.check_release(peer, m)).await,
            Operation::CheckNotified => answer(payload, |m| self.check_notified(peer, m)).await,
            Operation::ReadPart => answer(payload, |m| self.read_part(peer, m)).await,
            Operation::AcknowledgeDelivery => {
                answer(payload, |m| self.acknowledge_delivery(call, m)).await
            }
            Operation::ReadFreeze => answer(payload, |m| self.read_freeze(peer, m)).await,
            Operation::LogAnswer => answer(payload, |m| self.log_answer(call, m)).await,
            _ => Err(Refusal::NotFound(format!(
                "operation {operation} on this node"
            ))),
        }
    }

    /// Handles a call that only carries a command: proposes it, and replies `Accepted`.
    async fn accept(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Bytes, Refusal> {
        self.propose(call, shard, body).await?;
        encoded(&Accepted)
    }

    fn is_raft(operation: Operation) -> bool {
        matches!(
            operation,
            Operation::RaftAppend
                | Operation::RaftVote
                | Operation::RaftPreVote
                | Operation::RaftSnapshot
                | Operation::RaftTransfer
                | Operation::RaftMember
                | Operation::RaftDigest
        )
    }

    /// Returns the node number of the vault that sent a Raft message. Refuses a vault that the
    /// directory does not list.
    fn raft_node(&self, peer: &Identity) -> Result<NodeId, bailiwick_transport::Refusal> {
        debug_assert_eq!(peer.role, PeerRole::Vault);
        self.host.peer_of(peer).ok_or_else(|| {
            tracing::warn!(peer = %peer, "refusing a vault node that is not in the directory");
            refuse(&Refusal::NotFound(
                "a directory entry for this vault node".to_owned(),
            ))
        })
    }
}

impl Handler for Vault {
    fn call(
        &self,
        peer: Arc<Identity>,
        operation: Operation,
        payload: Bytes,
        _deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, bailiwick_transport::Refusal>> {
        Box::pin(async move {
            if Self::is_raft(operation) {
                let node = self.raft_node(&peer)?;
                return self.host.handle_call(node, operation, payload).await;
            }
            let answered = self.dispatch(&peer, operation, &payload).await;
            self.metrics.answered(operation, answered.is_ok());
            answered.map_err(|refusal| {
                tracing::debug!(%operation, peer = %peer, %refusal, "refused");
                refuse(&refusal)
            })
        })
    }

    fn stream(
        &self,
        peer: Arc<Identity>,
        operation: Operation,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), bailiwick_transport::Refusal>> {
        Box::pin(async move {
            if Self::is_raft(operation) {
                let node = self.raft_node(&peer)?;
                return self
                    .host
                    .handle_stream(node, operation, header, sender, receiver)
                    .await;
            }
            let served = match operation {
                Operation::Attend => self.attend(&peer, &header, sender, receiver).await,
                Operation::Relay => self.relay(&peer, &header, sender, receiver).await,
                Operation::SaveSnapshot => self.save_snapshot(&header, sender).await,
                _ => Err(Refusal::NotFound(format!(
                    "stream {operation} on this node"
                ))),
            };
            served.map_err(|refusal| refuse(&refusal))
        })
    }
}
