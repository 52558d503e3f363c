//! Routes each call to a vault: it decodes the message, calls the operation's handler, and encodes
//! the reply. Operations that only carry a command are proposed directly from here.
//!
//! The transport has already checked that the peer's role may use the operation. The handler or the
//! state machine checks that the peer may act in the jurisdiction.

use std::future::{Future, ready};
use std::sync::Arc;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::erasure::RecordErasure;
use bailiwick_api::log::SignContinuation;
use bailiwick_api::session::{AcknowledgeSession, OfferKeys, SearchSupport, SignCertificate};
use bailiwick_client::calls::{self, Call, SignedCall};
use bailiwick_daemon::packed_evidence::READ_PACKED_EVIDENCE;
use bailiwick_daemon::{clock, publishing};
use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_service::calls::{LIST_APPROVERS, READ_DIRECTORY, READ_HEALTH};
use bailiwick_shard::query::{lasting_certificates, newest_certificates};
use bailiwick_shard::{CommandBody, Proof};
use bailiwick_transport::{Handler, Procedure, StreamReceiver, StreamSender};
use bailiwick_types::{GroupId, Identity, NodeId, PeerRole, ShardId, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::task::{block_in_place, spawn_blocking};
use tokio::time::Instant;

use super::Vault;
use super::access::root::COPY_SIGNERS;
use super::calls::{
    CHANGE_DIRECTORY, CHANGE_RESIDENCY, COPY_LAYOUT, COPY_RETRACTION, FIND_PROTECTION,
    FOLLOW_RESIDENCY, MEASURE_RETRACTION, READ_REPLICAS, READ_RESIDENCY, REPORT_GROUPS,
};
use super::cluster::services::check_report_size;
use super::confirmation::REPEAT_READING;
use super::messages::{decode_message, encode_message};
use super::placement::reconciler::STEP_GROUP;
use super::proposals::CallContext;
use super::records::shared_calls;
use super::retention::earlier_owners::EarlierOwners;

/// The transport's error code for every `Refusal`. The payload carries the actual variant.
const REFUSED: u16 = 1;

/// Encodes a `Refusal` for the transport.
fn refuse(refusal: &Refusal) -> bailiwick_transport::Refusal {
    let message = codec::encode(refusal).unwrap_or_default();
    bailiwick_transport::Refusal::new(REFUSED, message)
}

/// Returns the refusal of a call that only programs before release 1.7.0 need. It is no rejection,
/// because the oldest edges would then tell their backends to drop the records.
fn outdated_caller() -> Refusal {
    Refusal::NotFound("support for programs before release 1.7.0".to_owned())
}

/// Returns the reply of the handler whose call has this procedure, if there is one. Each line names
/// its call only once, so the call's types are checked against the handler that really answers it.
macro_rules! route {
    ($procedure:ident, $payload:ident; $($answer:ident($call:expr, $handler:expr);)*) => {
        $(if $procedure == const { $call.procedure() } {
            return $answer($call, $payload, $handler).await;
        })*
    };
}

/// Decodes the request of a call, runs its handler, and encodes the reply.
async fn answer<Request, Reply, Done>(
    _call: Call<Request, Reply>,
    payload: &Bytes,
    act: impl FnOnce(Request) -> Done,
) -> Result<Bytes, Refusal>
where
    Request: DeserializeOwned,
    Reply: Serialize,
    Done: Future<Output = Result<Reply, Refusal>>,
{
    encode_message(&act(decode_message(payload)?).await?)
}

/// Works like [`answer`], for a message that may be followed by its sender's signature.
async fn answer_signed<Request, Reply, Done>(
    _call: SignedCall<Request, Reply>,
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
        Err(_) => (decode_message(payload)?, None),
    };
    encode_message(&act(message, proof).await?)
}

/// Works like [`answer`], for a call without arguments.
async fn reply<Reply, Done>(
    _call: Call<(), Reply>,
    _payload: &Bytes,
    act: impl FnOnce() -> Done,
) -> Result<Bytes, Refusal>
where
    Reply: Serialize,
    Done: Future<Output = Result<Reply, Refusal>>,
{
    encode_message(&act().await?)
}

impl Vault {
    async fn dispatch(
        &self,
        peer: &Identity,
        procedure: Procedure,
        payload: &Bytes,
    ) -> Result<Bytes, Refusal> {
        self.versions.check_caller(peer.role, procedure)?;
        let call = &CallContext {
            peer,
            procedure,
            payload,
        };

        let name = &peer.id;
        if procedure == calls::APPEND_BLOCKS.procedure() {
            let message = codec::decode_borrowed(payload)
                .map_err(|error| Refusal::Malformed(error.to_string()))?;
            return encode_message(&self.append_blocks(call, message).await?);
        }
        if peer.role == PeerRole::Vault && procedure == COPY_SIGNERS.procedure() {
            return answer(COPY_SIGNERS, payload, |m| self.copy_signers(peer, m)).await;
        }
        if procedure == calls::REPORT_HEALTH.procedure() {
            check_report_size(peer, payload)?;
        }

        route! {
            procedure, payload;
            reply(calls::DIRECTORY, || ready(Ok(self.directory())));
            reply(calls::STATUS, || self.status());
            reply(calls::READ_REPLICA_STATUS, || ready(self.replica_status()));
            answer(calls::ADMINISTER_CLUSTER, |m| self.initialise(call, m));
            answer(calls::CREATE_JURISDICTION, |m| self.create_jurisdiction(call, m));
            answer(calls::CHANGE_POLICY, |m| self.change_policy(call, m));
            answer_signed(calls::ENROL, |m, p| self.enrol(call, m, p));
            answer(calls::REVOKE, |m| self.revoke(call, m));
            answer(calls::READ_REVOKED, |m| self.query(m, |store| bailiwick_shard::query::revoked_enrolments(store)));
            answer(calls::PUBLISH_SIGNERS, |m| self.publish_signers(peer, m));
            answer(calls::READ_ROOT, |m| self.read_root(peer, m));
            answer_signed(calls::DECLARE_THEFT, |m, p| self.declare_theft(call, m, p));
            answer(calls::READ_PSEUDONYM_KEYS, |m| self.read_pseudonym_keys(m));
            answer(calls::READ_THEFTS, |m| self.read_thefts(m));
            answer(calls::READ_THEFT_DECLARATIONS, |m| self.read_theft_declarations(m));
            answer(calls::REPORT_BACKENDS, |m| ready(self.report_backends(m)));
            answer(calls::PREVIEW_THEFT, |m| self.preview_theft(m));
            answer(calls::DECIDE_RETRACTION, |m| self.decide_retraction(call, m));
            answer(calls::ENTER_NAMED_RETRACTION, |m| self.enter_named_retraction(call, m));
            answer(calls::REVIEW_RETRACTION, |m| self.review_retraction(peer, m));
            answer(calls::READ_RETRACTIONS, |m| self.read_retractions(peer, m));
            answer(calls::READ_RECORD_BLOCKS, |m| self.read_record_blocks(peer, m));
            answer(calls::PUBLISH_EXTENDED_SIGNERS, |m| self.publish_extended_signers(peer, m));
            answer_signed(calls::DECLARE_LOSS, |m, p| self.declare_loss(call, m, p));
            answer(calls::READ_DECLARED_LOSS, |m| self.read_declared_loss(m));
            answer(calls::READ_LOSSES, |m| self.query(m, |store| bailiwick_shard::query::losses(store)));
            answer_signed(calls::CONSENT_TO_DELETION, |m, p| self.consent_to_deletion(call, m, p));
            reply(READ_DIRECTORY, || self.linearizable_directory());
            answer(CHANGE_DIRECTORY, |m| self.change_directory(call, m));
            answer_signed(CHANGE_RESIDENCY, |m, p| self.change_residency(call, m, p));
            answer(READ_RESIDENCY, |m| self.read_residency(m));
            answer(FOLLOW_RESIDENCY, |m| self.follow_residency(m));
            answer(calls::READ_RESIDENCY_EVENTS, |m| self.query(m, |store| bailiwick_shard::query::residency_events(store)));
            answer(calls::BEGIN_NODE, |m| self.begin_node(call, m));
            answer(calls::REPORT_COMMANDS, |m| self.report_commands(peer, m));
            answer(calls::NAME_VOTERS, |m| self.name_voters(peer, m));
            reply(calls::READ_FOLLOWERS, || ready(Ok(self.read_followers())));
            reply(calls::READ_VERSIONS, || self.read_versions());
            answer(calls::REPORT_HEALTH, |m| ready(self.report_service(peer, m.into())));
            answer(READ_HEALTH, |m| ready(block_in_place(|| self.observe(m))));
            reply(calls::READ_SERVICES, || ready(self.read_services()));
            reply(LIST_APPROVERS, || ready(Ok(self.services.connected_approvers())));
            answer(calls::READ_OBSTACLES, |m| self.read_obstacles(peer, m));
            answer(publishing::PUBLISH_BUNDLE, |(manifest, index, part)| async move {
                let bundles = self.bundles.clone();
                let receiving = spawn_blocking(move || bundles.receive(manifest, index, part));
                receiving.await.map_err(|_| Refusal::Unknown)
            });
            answer(publishing::LIST_BUNDLES, |m| ready(Ok(self.bundles.list(peer, m))));
            answer(publishing::READ_BUNDLE_PART, |m| ready(Ok(self.bundles.part_for(peer, &m))));
            reply(publishing::READ_BUNDLE_HOLDERS, || ready(Ok(self.bundles.holders())));
            reply(calls::READ_CLOCK, || ready(Ok(clock::now())));
            reply(REPORT_GROUPS, || ready(Ok(self.host.group_reports())));
            answer(STEP_GROUP, |m| self.step_group(peer, m));
            answer(calls::TRANSFER_GROUP, |m| self.transfer_group(m));
            reply(calls::CHECK_PLACEMENT, || self.check_placement());
            reply(READ_REPLICAS, || ready(Ok(self.read_replicas())));
            reply(calls::READ_REFUSING_GROUPS, || ready(Ok(self.read_refusing_groups())));
            reply(calls::READ_REPLICA_FAULTS, || ready(Ok(self.read_replica_faults())));
            reply(calls::READ_BACKUPS, || ready(Ok(self.read_backups())));
            reply(calls::READ_BACKUP_CHECKS, || ready(Ok(self.read_backup_checks())));
            answer(calls::COMPARE_REPLICAS, |m| self.compare_replicas(m));
            answer(calls::MEND_REPLICA, |m| self.mend_replica(m));
            answer(REPEAT_READING, |m| self.repeat_reading(peer, m));
            answer(calls::OPEN_SESSION, |m| self.open_session(call, m));
            answer(calls::FIND_NUMBERS, |m| self.find_numbers(m));
            answer(calls::FIND_ENDABLE, |m| self.find_endable(m));
            answer_signed(calls::KEEP_ENDINGS, |m, p| self.keep_endings(call, m, p));
            answer_signed(calls::ACCEPT_ENDINGS, |m, p| self.accept_endings(call, m, p));
            answer(calls::COUNT_UNCONFIRMED_ENDINGS, |m| self.count_unconfirmed_endings(m));
            answer(calls::READ_ENDING_ACCEPTANCES, |m| self.read_ending_acceptances(m));
            answer(calls::READ_DOUBTFUL_ENDINGS, |m| self.read_doubtful_endings(peer, m));
            answer(calls::READ_PART_DOUBTS, |m| self.read_part_doubts(peer, m));
            answer_signed(calls::REPORT_ENDINGS, |m, p| self.report_endings(call, m, p));
            answer_signed(calls::DELETE_ACCOUNT_AT, |m, p| self.delete_account_at(call, m, p));
            answer(calls::READ_ACCOUNT_DELETIONS, |m| self.read_account_deletions(name, m));
            answer(calls::READ_EARLIER_DELETIONS, |m| EarlierOwners(self).read_earlier_deletions(name, m));
            answer(calls::HAS_EARLIER_OWNER, |m| EarlierOwners(self).has_earlier_owner(peer, m));
            answer(calls::READ_PART_DELETIONS, |m| EarlierOwners(self).read_part_deletions(peer, m));
            answer(calls::READ_KEPT_BY_POLICY, |m| self.read_kept_by_policy(name, m));
            answer(calls::READ_RETENTION, |m| self.read_retention(m));
            answer(calls::READ_LOG_TIME, |m| self.read_log_time(m));
            answer(calls::SEARCH_SUPPORT, |_| ready(Ok(SearchSupport { is_supported: true })));
            answer(calls::DETAIL_SUPPORT, |m| self.read_detail_support(m));
            answer(calls::SESSION_STATUS, |m| self.read_session(m));
            answer(calls::ACKNOWLEDGE_SESSION, |m| self.acknowledge_session(call, m));
            answer(calls::CONFIRM_SESSION, |m| self.confirm_session(m));
            answer(calls::CALL_FOR_KEYS, |m| self.call_for_keys(call, (m, Vec::new())));
            answer(calls::CALL_WITH_RESERVES, |m| self.call_for_keys(call, m));
            answer(calls::RESERVE_KEYS, |m| self.reserve_keys(peer, m));
            answer(calls::READ_RESERVES, |m| self.read_reserves(peer, m));
            answer(calls::OFFER_KEYS, |m| self.offer_keys(call, m));
            answer(calls::SIGN_CERTIFICATE, |m| self.sign_certificate(call, m));
            answer(calls::SIGN_CONTINUATION, |m| self.sign_continuation(call, m));
            answer(calls::READ_CERTIFICATE, |m| self.read_certificates(m, newest_certificates));
            answer(calls::READ_LASTING_CERTIFICATES, |m| {
                self.read_certificates(m, lasting_certificates)
            });
            answer(calls::COUNT_EXPIRING_NUMBERS, |m| self.count_expiring_numbers(m));
            answer(calls::READ_PUBLICATION, |m| self.answer_publication(peer, m));
            answer(calls::LIST_CERTIFICATES, |m| self.list_certificates(m));
            answer(calls::RECORD_ERASURE, |m| self.record_erasure(call, m));
            answer(calls::READ_ERASURES, |m| self.read_erasures(peer, m));
            answer(calls::READ_HELD, |m| self.read_held(peer, m));
            answer(calls::CONFIRM_CLOSING, |m| self.confirm_closing(peer, m));
            answer(calls::CHANGE_ROSTER, |m| self.change_roster(call, m));
            answer(calls::RESUPPLY, |m| self.resupply(peer, m));
            answer(calls::READ_ROSTERS, |m| self.read_rosters(peer, m));
            answer(calls::READ_LOG, |m| self.read_log(peer, m));
            answer(calls::SUBMIT_REQUEST, |m| self.submit_request(call, m, Default::default()));
            answer(calls::SUBMIT_EXTENDED, |m| self.submit_extended(call, m));
            answer(calls::READ_EXTENSIONS, |m| self.read_extensions(peer, m));
            answer(bailiwick_service::calls::NOTE_REQUEST, |m| self.note_request(peer, m));
            answer(bailiwick_service::calls::READ_COUNTED, |m| self.read_counted(peer, m));
            answer(calls::SUBMIT_WITH_FILES, |m| self.submit_with_files(call, m));
            answer(calls::DECIDE, |m| self.decide(call, m));
            answer(calls::LOOK_AGAIN, |m| self.look_again(call, m));
            answer(calls::READ_ORDER, |m| self.read_order(peer, m));
            answer(calls::READ_FILES, |m| self.read_files(peer, m));
            answer(calls::SUBMIT_FILE_PART, |m| self.submit_file_part(call, m));
            answer(calls::READ_FILE_PART, |m| self.read_file_part(peer, m));
            answer(calls::SUBMIT_OBJECTION, |m| self.submit_objection(peer, m));
            answer(calls::READ_OBJECTION, |m| self.read_objection(peer, m));
            answer(calls::ASSESS, |m| self.assess(call, m));
            answer(calls::STATE_CASE, |m| self.state_case(call, m));
            answer(calls::END_ORDER, |m| self.end_order(call, m));
            answer(calls::DECIDE_PANEL, |m| self.decide_panel(call, m));
            answer_signed(calls::RECALL_REQUEST, |m, p| self.recall(call, m, p));
            answer_signed(calls::FREEZE, |m, p| self.freeze(call, m, p));
            answer(calls::READ_REQUEST, |m| self.read_request(peer, m));
            answer(calls::LIST_REQUESTS, |m| self.list_requests(peer, m));
            answer(calls::FIND_REQUESTS, |m| self.find_requests(peer, m));
            answer(calls::FIND_NAMED, |m| self.find_named(peer, m));
            answer(calls::HAND_IN_CHANGE, |m| self.hand_in_change(call, m));
            answer(calls::REVIEW_QUEUE, |m| self.review_queue(peer, m));
            answer(calls::OFFICE_QUEUE, |m| self.office_queue(peer, m));
            answer(calls::SEARCH_CASES, |m| self.search_cases(peer, m));
            answer(calls::READ_HISTORY, |m| self.read_history(peer, m));
            answer(calls::CONFIRM_SELECTION, |m| self.confirm_selection(m));
            answer(calls::COMPARE_REPLICA, |m| self.compare_replica(m));
            answer(calls::READ_FROZEN, |m| self.read_frozen(peer, m));
            answer(calls::READ_PERIOD_INDEX, |m| self.read_period_index(peer, m));
            answer(calls::READ_BLOCKS_ROOT, |m| self.read_blocks_root(peer, m));
            answer(calls::PROVE_BLOCK, |m| self.prove_block(peer, m));
            answer(READ_PACKED_EVIDENCE, |m| self.read_evidence(peer, m));
            answer_signed(calls::PROPOSE_CHANGE, |m, p| self.propose_change(call, m, p));
            answer_signed(calls::CONFIRM_CHANGE, |m, p| self.confirm_change(call, m, p));
            answer(calls::READ_REGISTER, |m| self.read_register(peer, m));
            answer(calls::HOLD, |m| self.hold(call, m));
            answer(calls::DECIDE_HOLD, |m| self.decide_hold(call, m));
            answer(calls::READ_HOLDS, |m| self.read_holds(peer, m));
            answer(calls::READ_OPEN_HOLDS, |m| self.read_open_holds(peer, m));
            answer(calls::DECIDE_HOLD_BY_PASSKEY, |m| self.decide_hold_by_passkey(call, m));
            answer(calls::CHANGE_BY_PASSKEY, |m| self.change_by_passkey(call, m));
            answer_signed(calls::ERASE_SUBJECT, |m, p| self.unless_grown(m.shard, self.erase_subject(call, m, p)));
            answer(calls::LIST_LABELS, |m| self.unless_grown(m.shard, self.list_labels(peer, m)));
            answer(calls::LOOK_UP, |m| self.unless_grown(m.list.shard, self.look_up(peer, m)));
            answer(calls::LOG_LOOKUP, |m| self.log_lookup(peer, m));
            answer(calls::LOOK_UP_ACCOUNTS, |m| self.unless_grown(m.shard, self.look_up_accounts(peer, m)));
            answer_signed(calls::ERASE_SUBJECT_PART, |m, p| self.erase_subject(call, m, p));
            answer(calls::LOOK_UP_PART, |m| self.look_up(peer, m));
            answer(calls::LOOK_UP_ACCOUNTS_PART, |m| self.look_up_accounts(peer, m));
            answer(calls::LOOK_UP_CONFIRMATIONS, |m| self.look_up_confirmations(peer, m));
            answer(calls::LOOK_UP_LAST_ADDRESSES, |m| self.look_up_last_addresses(peer, m));
            answer(calls::LOG_LOOKUPS, |m| self.log_lookups(peer, m));
            answer(calls::APPEND_RELEASE, |m| self.append_release(call, m));
            answer(calls::PUT_PARTIAL, |m| self.put_partial(peer, m));
            answer(calls::READ_PARTIALS, |m| self.read_plain_partials(name, m));
            answer(calls::READ_EXTENDED_PARTIALS, |m| self.read_partials(name, m));
            answer(calls::READ_SESSION_HEADERS, |m| self.read_session_headers(name, m));
            answer(calls::READ_PART_GAPS, |m| self.read_part_gaps(peer, m));
            answer(calls::READ_SEARCH_GAPS, |m| self.read_search_gaps(m));
            answer(calls::READ_NUMBER_SPANS, |m| self.read_number_spans(name, m));
            answer(calls::READ_NUMBER_ENDS, |m| self.read_number_ends(name, m));
            answer(calls::READ_NUMBER_LINKS, |m| self.read_number_links(name, m));
            answer(calls::FIND_RECORD_PAGE, |m| self.find_record_page(name, m));
            answer(calls::READ_WHOLE_RECORDS, |m| self.read_whole_records(name, m));
            answer(calls::FREEZE_PART, |m| self.freeze_part(peer, m, None));
            answer(calls::FREEZE_EXTENDED_PART, |(m, rules)| self.freeze_part(peer, m, Some(rules)));
            answer(calls::READ_PART_INPUTS, |m| self.read_part_inputs(peer, m));
            answer_signed(calls::GROW, |m, p| self.grow(call, m, p));
            answer(calls::READ_LAYOUT, |m| self.read_layout(m));
            answer(COPY_LAYOUT, |m| self.copy_layout(peer, m));
            answer(COPY_RETRACTION, |m| self.copy_retraction(peer, m));
            answer(MEASURE_RETRACTION, |m| self.measure_retraction(peer, m));
            answer(FIND_PROTECTION, |m| self.find_protection(peer, m));
            answer(calls::MIRROR_HOME, |m| self.mirror_home(peer, m));
            answer(calls::CHECK_RELEASE, |m| self.check_release(peer, m));
            answer(calls::CHECK_NOTIFIED, |m| self.check_notified(peer, m));
            answer(calls::READ_PART, |m| self.read_part(peer, m));
            answer(calls::ACKNOWLEDGE_DELIVERY, |m| self.acknowledge_delivery(call, m));
            answer(calls::READ_FREEZE, |m| self.read_freeze(peer, m));
            answer(calls::LOG_ANSWER, |m| self.log_answer(call, m));
        }

        match procedure {
            // Today this operation is only a stream.
            Procedure::AppendRecords => Err(outdated_caller()),
            _ => Err(calls::unknown_operation(procedure)),
        }
    }

    async fn acknowledge_session(
        &self,
        call: &CallContext<'_>,
        message: AcknowledgeSession,
    ) -> Result<Accepted, Refusal> {
        let acknowledgement = message.acknowledgement;
        let body = CommandBody::AcknowledgeSession { acknowledgement };
        self.accept(call, message.shard, body).await
    }

    async fn offer_keys(
        &self,
        call: &CallContext<'_>,
        message: OfferKeys,
    ) -> Result<Accepted, Refusal> {
        let OfferKeys { shard, offer } = message;
        self.accept(call, shard, CommandBody::OfferKeys { offer })
            .await
    }

    async fn sign_certificate(
        &self,
        call: &CallContext<'_>,
        message: SignCertificate,
    ) -> Result<Accepted, Refusal> {
        let body = CommandBody::SignCertificate {
            certificate: message.certificate,
            signature: message.signature,
        };
        self.accept(call, message.shard, body).await
    }

    async fn sign_continuation(
        &self,
        call: &CallContext<'_>,
        message: SignContinuation,
    ) -> Result<Accepted, Refusal> {
        let body = CommandBody::SignContinuation {
            continuation: Box::new(message.continuation),
            signature: message.signature,
        };
        self.accept(call, message.shard, body).await
    }

    async fn record_erasure(
        &self,
        call: &CallContext<'_>,
        message: RecordErasure,
    ) -> Result<Accepted, Refusal> {
        let RecordErasure { shard, step } = message;
        self.accept(call, shard, CommandBody::RecordErasure { step })
            .await
    }

    /// Handles a call that only carries a command: proposes it, and replies `Accepted`.
    async fn accept(
        &self,
        call: &CallContext<'_>,
        shard: ShardId,
        body: CommandBody,
    ) -> Result<Accepted, Refusal> {
        self.propose(call, shard, body).await?;
        Ok(Accepted)
    }

    /// Makes the caller retry a call that ran into a damaged replica, because another vault takes
    /// over. The call's command may have been applied before the read failed.
    fn retry_if_damaged(&self, refusal: Refusal) -> Refusal {
        let is_damaged = |group: &GroupId| self.host.is_damaged(*group);
        match refusal {
            Refusal::Store if self.groups.load().values().any(is_damaged) => Refusal::Unknown,
            refusal => refusal,
        }
    }

    fn is_raft(operation: Procedure) -> bool {
        matches!(
            operation,
            Procedure::RaftAppend
                | Procedure::RaftVote
                | Procedure::RaftPreVote
                | Procedure::RaftSnapshot
                | Procedure::RaftTransfer
                | Procedure::RaftMember
                | Procedure::RaftDigest
        )
    }

    /// Returns the node number of the vault that sent a Raft message. Refuses a vault that the
    /// directory does not list.
    fn raft_node(&self, peer: &Identity) -> Result<NodeId, bailiwick_transport::Refusal> {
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
        procedure: Procedure,
        payload: Bytes,
        _deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, bailiwick_transport::Refusal>> {
        Box::pin(async move {
            if Self::is_raft(procedure) {
                let node = self.raft_node(&peer)?;
                return self.host.handle_call(node, procedure, payload).await;
            }

            let answered = self
                .dispatch(&peer, procedure, &payload)
                .await
                .map_err(|refusal| self.retry_if_damaged(refusal));
            self.metrics.answered(procedure, answered.is_ok());

            answered.map_err(|refusal| {
                tracing::debug!(operation = %procedure, peer = %peer, %refusal, "refused");
                refuse(&refusal)
            })
        })
    }

    fn retired_refusal(&self) -> Option<bailiwick_transport::Refusal> {
        Some(refuse(&outdated_caller()))
    }

    fn stream(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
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
                Procedure::AppendRecords => shared_calls::serve(self, &peer, &header, sender).await,
                Procedure::Attend => self.attend(&peer, &header, sender, receiver).await,
                Procedure::Relay => self.relay(&peer, &header, sender, receiver).await,
                Procedure::SaveSnapshot => match decode_message(&header) {
                    Ok(asked) => self.save_snapshot(&peer, asked, sender).await,
                    Err(refusal) => Err(refusal),
                },
                _ => Err(Refusal::NotFound(format!(
                    "stream {operation} on this node"
                ))),
            };

            served.map_err(|refusal| refuse(&refusal))
        })
    }
}
