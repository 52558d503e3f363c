//! Implements openraft's network interface: sends one group's messages to another node over the
//! connections that all groups share.
//!
//! Appends are pipelined over a stream, which is opened on demand and closed when idle. A node with
//! hundreds of groups thus keeps streams only for the active ones. If no stream is free, a group
//! sends its appends one by one as calls. Heartbeats and votes are always calls. Snapshots are sent
//! by `snapshot_sender`.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_transport::{
    CallError, Procedure, Purpose, StreamError, StreamReceiver, StreamSender,
};
use futures::stream::FusedStream;
use futures::{Stream, StreamExt};
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::v2::RaftNetworkV2;
use openraft::network::{RPCOption, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{EmptyNode, OptionalSend};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;

use crate::membership::member_id::{KnownMembers, MemberId};
use crate::network::empty_appends::EmptyAppends;
use crate::network::links::{LinkError, Links};
use crate::network::snapshot_sender::send_snapshot;
use crate::network::wire::{
    Addressee, AppendAnswer, Candidacy, Target, Transfer, encode_addressed, encode_append, refusal,
};
use crate::raft::{Types, Vote, decode, encode};
use crate::repair::inquiry::Inquiry;
use crate::repair::reversion::Acknowledgements;
use crate::storage::group_machine::{GroupMachine, SnapshotData};

/// The maximum number of unanswered appends from one group to one node. It equals the queue length
/// of openraft's receiver.
const APPENDS_UNDER_WAY: usize = 64;
/// An append stream is closed after this long without appends.
const STREAM_IDLE: Duration = Duration::from_secs(2);
/// A stream counts as dead if an append gets no answer for this long. This is longer than a slow
/// disk's sync. A dead peer is noticed earlier, through heartbeats.
pub(crate) const APPEND_STALL: Duration = Duration::from_secs(5);

/// The factory from which openraft gets a `Peer` for each other member of one group.
#[derive(Clone)]
pub(crate) struct Network {
    pub(crate) links: Arc<Links>,
    pub(crate) target: Target,
    pub(crate) acknowledgements: Arc<Acknowledgements>,
    known_members: Arc<KnownMembers>,
    inquiry: Arc<Inquiry>,
    pub(super) machine: GroupMachine,
    /// The minimum timeout for votes and transfers. openraft would otherwise use its heartbeat
    /// interval.
    pub(super) patience: Duration,
    is_closed: watch::Sender<bool>,
}

impl Network {
    pub(crate) fn new(
        links: Arc<Links>,
        target: Target,
        known_members: Arc<KnownMembers>,
        inquiry: Arc<Inquiry>,
        machine: GroupMachine,
        patience: Duration,
    ) -> Self {
        Self {
            links,
            target,
            acknowledgements: Arc::default(),
            known_members,
            inquiry,
            machine,
            patience,
            is_closed: watch::Sender::new(false),
        }
    }

    /// Ends all streams of appends. A stopped group would otherwise keep its store open until every
    /// follower has answered.
    pub(crate) fn close(&self) {
        self.is_closed.send_replace(true);
        self.acknowledgements.set_raft(None);
    }

    /// Fails while this replica must not act as a leader, because it has learnt of a loss since its
    /// election.
    fn check_leading(&self) -> Result<(), LinkError> {
        if self.inquiry.admits_candidacy() {
            Ok(())
        } else {
            Err(LinkError::Inquiring)
        }
    }

    fn until_closed<'s, T>(&self, answers: impl Stream<Item = T> + Send + 's) -> BoxStream<'s, T> {
        let mut is_closed = self.is_closed.subscribe();
        Box::pin(answers.take_until(async move { is_closed.wait_for(|is| *is).await.is_ok() }))
    }

    pub(super) fn peer(&self, to: MemberId) -> Peer {
        Peer {
            to,
            network: self.clone(),
            single: false,
        }
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, _node: &EmptyNode) -> Peer {
        self.peer(MemberId(target))
    }

    async fn new_heartbeat_client(&mut self, target: u64, _node: &EmptyNode) -> Peer {
        Peer {
            single: true,
            ..self.peer(MemberId(target))
        }
    }
}

/// Sends one group's Raft messages to one other member.
#[derive(Clone)]
pub(crate) struct Peer {
    to: MemberId,
    network: Network,
    /// Whether to send appends as calls. Set for heartbeats, which are single appends, for which a
    /// call is cheaper than a stream.
    single: bool,
}

fn rpc_error(error: LinkError) -> RPCError<Types> {
    if error.is_unreachable() {
        RPCError::Unreachable(Unreachable::new(&error))
    } else {
        RPCError::Network(NetworkError::new(&error))
    }
}

fn streaming_error(error: LinkError) -> StreamingError<Types> {
    if error.is_unreachable() {
        StreamingError::Unreachable(Unreachable::new(&error))
    } else {
        StreamingError::Network(NetworkError::new(&error))
    }
}

impl Peer {
    fn addressee(&self) -> Addressee {
        Addressee::new(self.network.target, self.to)
    }

    fn deadline(&self, option: &RPCOption) -> Duration {
        option.soft_ttl().max(self.network.patience)
    }

    async fn call<T: Serialize, R: DeserializeOwned>(
        &self,
        operation: Procedure,
        message: T,
        option: &RPCOption,
    ) -> Result<R, RPCError<Types>> {
        let ask = async {
            let payload =
                encode_addressed(self.addressee(), message).map_err(LinkError::Malformed)?;
            let links = &self.network.links;
            let reply = links
                .call(
                    self.network.target.group,
                    self.to.node(),
                    operation,
                    payload,
                    self.deadline(option),
                )
                .await?;
            decode(&reply).map_err(LinkError::Malformed)
        };
        ask.await.map_err(rpc_error)
    }

    /// Asks for a vote or a pre-vote. A candidate votes for itself, so its own replica must admit
    /// it.
    async fn ask_for_vote(
        &self,
        operation: Procedure,
        request: VoteRequest<Types>,
        option: &RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        if !self.network.inquiry.admits_candidate(&request) {
            return Err(rpc_error(LinkError::Inquiring));
        }
        self.call(operation, Candidacy::from(request), option).await
    }

    /// Sends one append as a call. Used for heartbeats, and when no stream is free.
    pub(super) async fn append_once(
        &self,
        request: &AppendEntriesRequest<Types>,
        deadline: Duration,
    ) -> Result<AppendAnswer, LinkError> {
        self.network.check_leading()?;
        let append = encode_append(request).map_err(LinkError::Malformed)?;

        // Prefix the addressee to the encoded append, so that bincode does not copy the commands
        // again.
        let addressee = encode(&self.addressee()).map_err(LinkError::Malformed)?;
        let payload = crate::network::wire::join(&addressee, &append);
        let links = &self.network.links;
        let reply = links
            .call(
                self.network.target.group,
                self.to.node(),
                Procedure::RaftAppend,
                payload,
                deadline,
            )
            .await;
        if let Err(LinkError::Call(CallError::Refused { code, message })) = &reply
            && *code == refusal::ADDRESSEE
        {
            self.note_next_leader(message);
        }

        let answer = decode(&reply?).map_err(LinkError::Malformed)?;
        let network = &self.network;
        network.check_answer(self.to, request.vote, answer).await
    }

    /// Records the peer's new member id. A node sends it when it refuses a message addressed to its
    /// former id.
    fn note_next_leader(&self, said: &[u8]) {
        let said = std::str::from_utf8(said).ok();
        if let Some(member) = said.and_then(|said| said.parse().ok()) {
            let known = &self.network.known_members;
            known.note(self.to.node(), MemberId(member));
        }
    }
}

/// Stops a task when the stream that it feeds is dropped.
struct AbortOnDrop(JoinHandle<()>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

type Answers = mpsc::Sender<Result<AppendResult<Types>, RPCError<Types>>>;

impl Peer {
    /// Sends appends as calls, each only after the previous one has been answered.
    fn one_by_one<S>(
        &self,
        input: S,
        deadline: Duration,
    ) -> impl Stream<Item = Result<AppendResult<Types>, RPCError<Types>>> + Send + 'static
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + Send + Unpin + 'static,
    {
        let peer = self.clone();
        input.then(move |request| {
            let peer = peer.clone();
            async move {
                peer.append_once(&request, deadline)
                    .await
                    .map(AppendResult::<Types>::from)
                    .map_err(rpc_error)
            }
        })
    }
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = SnapshotData;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendResult<Types>, RPCError<Types>> {
        let answer = self.append_once(&request, self.deadline(&option)).await;
        Ok(answer.map_err(rpc_error)?.into())
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<
        's,
        Result<BoxStream<'s, Result<AppendResult<Types>, RPCError<Types>>>, RPCError<Types>>,
    >
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + OptionalSend + Unpin + 'static,
    {
        if self.single {
            let stream = self.one_by_one(input, option.hard_ttl());
            return Box::pin(async move { Ok(self.network.until_closed(stream)) });
        }
        let (answers, receiver) = mpsc::channel(APPENDS_UNDER_WAY);
        let running = AbortOnDrop(tokio::spawn(self.clone().run(input.fuse(), answers)));
        let stream =
            futures::stream::unfold((receiver, running), |(mut receiver, running)| async {
                let answer = receiver.recv().await?;
                Some((answer, (receiver, running)))
            });
        Box::pin(async move { Ok(self.network.until_closed(stream)) })
    }

    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.ask_for_vote(Procedure::RaftVote, request, &option)
            .await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RPCError<Types>> {
        self.ask_for_vote(Procedure::RaftPreVote, request, &option)
            .await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: openraft::alias::SnapshotOf<Types, SnapshotData>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        let last = snapshot.meta.last_log_id;
        tokio::select! {
            closed = cancel => Err(closed.into()),
            sent = send_snapshot(&self.network, self.to, vote, snapshot) => {
                let response = sent.map_err(streaming_error)?;
                self.network.acknowledgements.note(self.to, vote, last);
                Ok(response)
            }
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<Types>, RPCError<Types>> {
        let message = Transfer {
            from_leader: *request.from_leader(),
            to: MemberId(*request.to_node_id()),
            last_log_id: request.last_log_id().copied(),
        };
        self.call(Procedure::RaftTransfer, message, &option).await
    }
}

/// Why an append stream ended.
enum StreamEnd {
    /// openraft has nothing more to send, or has stopped reading the answers.
    Closed,
    /// There was nothing to send for `STREAM_IDLE`.
    Idle,
    /// The follower reported a conflict or a higher vote, which ends openraft's replication
    /// session.
    SessionOver,
}

impl Peer {
    /// Sends the appends from `input` until it ends, opening a stream whenever one is needed.
    async fn run<S>(self, mut input: S, answers: Answers)
    where
        S: FusedStream<Item = AppendEntriesRequest<Types>> + Send + Unpin,
    {
        while let Some(first) = input.next().await {
            let end = match self.open().await {
                Ok((sender, receiver)) => {
                    self.stream(first, &mut input, sender, receiver, &answers)
                        .await
                }
                Err(LinkError::Call(CallError::Busy)) => self.append_singly(&first, &answers).await,
                Err(error) => Err(error),
            };

            match end {
                Ok(StreamEnd::Idle) => {}
                Ok(StreamEnd::Closed | StreamEnd::SessionOver) => return,
                Err(error) => {
                    tracing::debug!(to = %self.to.node(), group = %self.network.target.kind, %error, "append stream ended");
                    // Sending the error fails if openraft has already stopped replicating to this
                    // follower.
                    let _ = answers.send(Err(rpc_error(error))).await;
                    return;
                }
            }
        }
    }

    async fn open(&self) -> Result<(StreamSender, StreamReceiver), LinkError> {
        let header = encode(&self.addressee()).map_err(LinkError::Malformed)?;
        let patience = self.network.patience;
        self.network
            .links
            .open(
                self.network.target.group,
                self.to.node(),
                Procedure::RaftAppend,
                header,
                Purpose::Interactive,
                patience,
            )
            .await
    }

    async fn append_singly(
        &self,
        request: &AppendEntriesRequest<Types>,
        answers: &Answers,
    ) -> Result<StreamEnd, LinkError> {
        let answer = self.append_once(request, APPEND_STALL).await?;
        Ok(forward(answer, answers).await.unwrap_or(StreamEnd::Idle))
    }

    /// Pipelines appends over one stream and forwards the answers, until there is nothing left to
    /// send.
    async fn stream<S>(
        &self,
        first: AppendEntriesRequest<Types>,
        input: &mut S,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
        answers: &Answers,
    ) -> Result<StreamEnd, LinkError>
    where
        S: FusedStream<Item = AppendEntriesRequest<Types>> + Send + Unpin,
    {
        // The channel holds one token per unanswered Raft append, so that the sending and the
        // receiving future both know how many are outstanding.
        let (under_way, mut outstanding) = mpsc::channel::<()>(APPENDS_UNDER_WAY);
        let machine = &self.network.machine;
        let vote = first.vote;

        let send = async move {
            let mut empty_appends = EmptyAppends::new();
            let mut follows_block = false;
            let mut next = Some(first);
            while let Some(request) = next {
                self.network.check_leading()?;
                let message = encode_append(&request).map_err(LinkError::Malformed)?;
                if under_way.send(()).await.is_err() {
                    return Ok(StreamEnd::Closed);
                }

                sender.send_pieces(message).await?;
                if let Some(last) = request.entries.last() {
                    follows_block = machine.is_small_block(last);
                }

                next = match tokio::time::timeout(STREAM_IDLE, input.next()).await {
                    Ok(Some(request)) if follows_block => {
                        Some(empty_appends.merge(request, input).await)
                    }
                    Ok(Some(request)) => Some(request),
                    Ok(None) => {
                        finish(sender).await;
                        return Ok(StreamEnd::Closed);
                    }
                    Err(_) => {
                        finish(sender).await;
                        return Ok(StreamEnd::Idle);
                    }
                };
            }

            Ok::<_, LinkError>(StreamEnd::Closed)
        };

        let receive = async move {
            while outstanding.recv().await.is_some() {
                let message = tokio::time::timeout(APPEND_STALL, receiver.recv())
                    .await
                    .map_err(|_| LinkError::Timeout)??
                    .ok_or(LinkError::Stream(StreamError::Reset))?;
                let answer = decode(&message).map_err(LinkError::Malformed)?;
                let answer = self.network.check_answer(self.to, vote, answer).await?;
                if let Some(end) = forward(answer, answers).await {
                    return Ok::<_, LinkError>(Some(end));
                }
            }

            Ok(None)
        };
        join_halves(send, receive).await
    }
}

/// Runs the future that sends Raft appends to its end, then waits for the future that receives the
/// follower's answers. Returns early if the receiving future ends first.
async fn join_halves(
    send: impl Future<Output = Result<StreamEnd, LinkError>>,
    receive: impl Future<Output = Result<Option<StreamEnd>, LinkError>>,
) -> Result<StreamEnd, LinkError> {
    let mut send = std::pin::pin!(send);
    let mut receive = std::pin::pin!(receive);
    let sent = tokio::select! {
        received = &mut receive => {
            // While appends are still being sent, the future that receives the answers stops only
            // on a final answer or an error.
            return received.map(|end| end.unwrap_or(StreamEnd::Closed));
        }
        sent = &mut send => sent,
    };

    match sent {
        // Prefer the error from receiving the follower's answers. It has the real cause, such as a
        // refusal.
        Err(error) => match receive.await {
            Err(reason) => Err(reason),
            Ok(_) => Err(error),
        },
        Ok(end) => Ok(receive.await?.unwrap_or(end)),
    }
}

pub(super) async fn finish(mut sender: StreamSender) {
    // Ignore errors: the stream ends anyway, and the code that reads the answers notices if it is
    // broken.
    let _ = sender.finish().await;
}

/// Forwards a follower's answer to openraft. Returns the reason if the stream should now end.
async fn forward(answer: AppendAnswer, answers: &Answers) -> Option<StreamEnd> {
    let last = !matches!(answer, AppendAnswer::Matched(_));
    if answers.send(Ok(answer.into())).await.is_err() {
        return Some(StreamEnd::Closed);
    }
    last.then_some(StreamEnd::SessionOver)
}
