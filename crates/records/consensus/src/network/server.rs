//! Serves the Raft calls and streams that other vaults send to this one.
//!
//! A message reaches openraft only after these checks: the group runs on this node and is allowed
//! here, the sender is a member in one of its regions, the sender is the node that the message
//! names, and no timestamp would move log time too far ahead of this node's clock.

use std::io;
use std::pin::pin;
use std::sync::{Arc, Mutex};

use bailiwick_locks::lock;
use bailiwick_transport::{Procedure, Refusal, StreamReceiver, StreamSender};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{NodeId, Timestamp};
use bytes::Bytes;
use futures::StreamExt;
use futures::future::BoxFuture;
use openraft::raft::{AppendEntriesRequest, TransferLeaderRequest};
use serde::Serialize;
use tokio::time::{Instant, timeout};

use crate::consistency::replica_checks::EntryHandling;
use crate::group::GroupKind;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::network::links::LinkError;
use crate::network::wire::{
    AddressedMessage, Addressee, AppendAnswer, Candidacy, Presence, Target, Transfer,
    decode_addressed, decode_append, refusal, refuse, snapshot_header, split,
};
use crate::raft::{Types, Vote, current_vote, decode, encode};

fn malformed(error: &io::Error) -> Refusal {
    refuse(refusal::MALFORMED, error.to_string())
}

pub(crate) fn stopped(error: &impl std::fmt::Display) -> Refusal {
    refuse(refusal::STOPPED, error.to_string())
}

fn inquiring() -> Refusal {
    refuse(refusal::INQUIRING, LinkError::Inquiring.to_string())
}

pub(super) fn reply(answer: &impl Serialize) -> Result<Bytes, Refusal> {
    encode(answer).map_err(|error| malformed(&error))
}

/// Checks that the candidate or leader named in `vote` is the authenticated sender, `from`.
pub(super) fn check_sender(from: NodeId, vote: &Vote) -> Result<(), Refusal> {
    let claimed = MemberId(vote.leader_id.voted_for).node();
    if claimed == from {
        Ok(())
    } else {
        Err(refuse(
            refusal::IDENTITY,
            format!("node {from} claims to be node {claimed}"),
        ))
    }
}

impl Host {
    /// Serves a Raft call from another node. `from` is the node that the caller's certificate
    /// identifies; see [`Host::peer_of`].
    ///
    /// # Errors
    /// Returns a [`Refusal`] for the caller if the group is unknown, misplaced or stopped, if the
    /// message names another node as its sender, if a timestamp is too far ahead, or if the payload
    /// is malformed.
    pub fn handle_call(
        &self,
        from: NodeId,
        operation: Procedure,
        payload: Bytes,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>> {
        Box::pin(async move {
            match operation {
                Procedure::RaftAppend => {
                    let (to, request) = split(payload).map_err(|error| malformed(&error))?;
                    self.append(from, to, request).await
                }
                Procedure::RaftVote | Procedure::RaftPreVote => {
                    let AddressedMessage { to, message } = decode_addressed::<Candidacy>(&payload)?;
                    let group = self.addressed_to(from, to)?;
                    let own = current_vote(&group.raft)
                        .await
                        .map_err(|error| stopped(&error))?;
                    let message = message.into_request(own);
                    check_sender(from, &message.vote)?;
                    if !group.inquiry.admits_candidate(&message) {
                        return Err(inquiring());
                    }

                    if group
                        .clock
                        .distrusts_candidate(from, self.latest_stamp(), Instant::now())
                    {
                        return Err(refuse(refusal::STAMP, "the candidate's clock is wrong"));
                    }

                    let voted = if operation == Procedure::RaftVote {
                        group.raft.vote(message).await
                    } else {
                        group.raft.pre_vote(message).await
                    };
                    reply(&voted.map_err(|error| stopped(&error))?)
                }
                Procedure::RaftTransfer => {
                    let AddressedMessage { to, message } = decode_addressed::<Transfer>(&payload)?;
                    let group = self.addressed_to(from, to)?;
                    check_sender(from, &message.from_leader)?;
                    if message.to == group.member && !group.machine.serves() {
                        return Err(refuse(refusal::DIFFERS, "this replica differs from others"));
                    }

                    let request = TransferLeaderRequest::new(
                        message.from_leader,
                        message.to.0,
                        message.last_log_id,
                    );
                    let handled = group.raft.handle_transfer_leader(request).await;
                    reply(&handled.map_err(|error| stopped(&error))?)
                }
                Procedure::RaftMember => {
                    if let Ok(question) = decode(&payload) {
                        return self.answer_inquiry(question).await;
                    }
                    let target = decode(&payload).map_err(|error| malformed(&error))?;
                    let member = self.target(from, target)?.member;
                    let clock = self.now();
                    reply(&Presence { member, clock })
                }
                Procedure::RaftDigest => self.answer_digests(from, payload).await,
                _ => Err(refuse(refusal::NOT_RAFT, operation.as_str())),
            }
        })
    }

    /// Serves a Raft stream from another node. `from` is the node that the caller's certificate
    /// identifies; see [`Host::peer_of`].
    ///
    /// # Errors
    /// Fails like [`Host::handle_call`], and also if a snapshot fails verification.
    pub fn handle_stream(
        &self,
        from: NodeId,
        operation: Procedure,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>> {
        Box::pin(async move {
            match operation {
                Procedure::RaftAppend => {
                    let to = decode(&header).map_err(|error| malformed(&error))?;
                    self.append_stream(from, to, sender, receiver).await
                }
                Procedure::RaftSnapshot => {
                    let (to, head, form) = snapshot_header(&header)?;
                    self.receive_snapshot(from, to, head, form, sender, receiver)
                        .await
                }
                _ => Err(refuse(refusal::NOT_RAFT, operation.as_str())),
            }
        })
    }

    /// Returns the group that a message is for, after checking that it runs on this node, is
    /// allowed here, and has the sender as a member.
    pub(crate) fn target(&self, from: NodeId, target: Target) -> Result<Arc<HostedGroup>, Refusal> {
        self.check_placement(&target.kind)?;
        let group = self
            .find_group(target.group)
            .ok_or_else(|| refuse(refusal::NO_SUCH_GROUP, target.group.to_string()))?;
        if group.kind != target.kind {
            return Err(refuse(
                refusal::PLACEMENT,
                "the group has another state machine on this node",
            ));
        }
        self.check_member(from, &group)?;
        Ok(group)
    }

    /// Returns the group that a message is for, after also checking that the message is addressed
    /// to this node's current member id. A node that lost its log must not vote or acknowledge
    /// entries under its old id, nor before it has checked its log against the others.
    pub(super) fn addressed_to(
        &self,
        from: NodeId,
        to: Addressee,
    ) -> Result<Arc<HostedGroup>, Refusal> {
        let group = self.target(from, to.target())?;
        if to.member_on(self.node()) != group.member {
            return Err(refuse(refusal::ADDRESSEE, group.member.0.to_string()));
        }
        if !group.inquiry.admits_leaders() {
            return Err(inquiring());
        }
        Ok(group)
    }

    fn check_placement(&self, kind: &GroupKind) -> Result<(), Refusal> {
        if self.placed_here(kind) {
            Ok(())
        } else {
            Err(refuse(
                refusal::PLACEMENT,
                "the group is not allowed in this node's region",
            ))
        }
    }

    fn check_member(&self, from: NodeId, group: &HostedGroup) -> Result<(), Refusal> {
        self.check_region(from, group.id)?;
        if self.is_member(from, group) {
            Ok(())
        } else {
            Err(refuse(
                refusal::MEMBER,
                format!("node {from} is not a member of the group"),
            ))
        }
    }

    /// Returns the latest timestamp that this node currently accepts in an entry.
    fn latest_stamp(&self) -> Timestamp {
        self.now().plus(STAMP_LEAD)
    }

    /// Checks a leader's Raft append: the group must be allowed on this node, the sender must be a
    /// member, no timestamp may be too far ahead, and the entries must fit the committed ones and
    /// the disk. While a diverged replica is being replaced from a snapshot, it also refuses the
    /// append, or removes its commit index so that the entries are not applied.
    async fn check_append(
        &self,
        from: NodeId,
        group: &Arc<HostedGroup>,
        request: &mut AppendEntriesRequest<Types>,
    ) -> Result<(), Refusal> {
        // Check for every append that the group is allowed on this node, because that can change
        // while a stream is open.
        self.check_placement(&group.kind)?;
        self.check_member(from, group)?;
        check_sender(from, &request.vote)?;
        if !group.inquiry.admits_leaders() {
            return Err(inquiring());
        }

        let ids = request
            .entries
            .iter()
            .map(|entry| entry.log_id)
            .chain(request.prev_log_id)
            .collect();
        self.check_leader_log(group, request.vote, ids).await?;
        if !self.has_space_for_entries(group, request) {
            return Err(refuse(refusal::SPACE, "the disk is nearly full"));
        }

        group
            .clock
            .check(from, request, self.latest_stamp(), Instant::now())
            .map_err(|stamp| {
                let reason = format!("{stamp} is too far ahead of this node's clock");
                refuse(refusal::STAMP, reason)
            })?;

        match group.machine.checks().entries() {
            EntryHandling::Applied => {}
            EntryHandling::Kept => request.leader_commit = None,
            EntryHandling::Refused => {
                let text = "this replica is waiting for a snapshot";
                return Err(refuse(refusal::DIFFERS, text));
            }
        }

        group.machine.recorders().note_leader_contact();
        group.note_leader_contact();
        if !request.entries.is_empty() {
            group.note_activity();
        }

        Ok(())
    }

    async fn append(
        &self,
        from: NodeId,
        to: Addressee,
        mut request: AppendEntriesRequest<Types>,
    ) -> Result<Bytes, Refusal> {
        let group = self.addressed_to(from, to)?;
        if !request.entries.is_empty() {
            // Calls that wait for long would hold up the connection, which all groups share.
            timeout(self.timings().heartbeat, group.wait_for_room())
                .await
                .map_err(|_| refuse(refusal::BACKLOG, "too many entries are not applied yet"))?;
        }
        self.check_append(from, &group, &mut request).await?;
        let appended = group
            .raft
            .append_entries(request)
            .await
            .map_err(|error| stopped(&error))?;
        reply(&AppendAnswer::from(appended))
    }

    async fn append_stream(
        &self,
        from: NodeId,
        to: Addressee,
        mut sender: StreamSender,
        receiver: StreamReceiver,
    ) -> Result<(), Refusal> {
        let group = self.addressed_to(from, to)?;
        let refused = Arc::new(Mutex::new(None));
        let requests = Requests {
            host: self.shared(),
            group: group.clone(),
            from,
            receiver,
            refused: refused.clone(),
        };
        let requests = futures::stream::unfold(requests, |mut requests| async {
            let request = requests.next().await?;
            Some((request, requests))
        });

        let mut answers = pin!(group.raft.stream_append(requests));
        while let Some(answer) = answers.next().await {
            let answer = AppendAnswer::from(answer.map_err(|error| stopped(&error))?);
            if sender.send(reply(&answer)?).await.is_err() {
                // The leader has disconnected. It resends the appends when it reconnects.
                return Ok(());
            }
        }

        let refusal = lock(&refused).take();
        match refusal {
            Some(refusal) => Err(refusal),
            None => {
                // Ignore errors, since the stream ends anyway.
                let _ = sender.finish().await;
                Ok(())
            }
        }
    }
}

/// Reads the appends from one incoming stream, and checks each of them.
struct Requests {
    host: Arc<Host>,
    group: Arc<HostedGroup>,
    from: NodeId,
    receiver: StreamReceiver,
    /// The refusal that ended the stream, to be sent to the leader.
    refused: Arc<Mutex<Option<Refusal>>>,
}

impl Requests {
    async fn next(&mut self) -> Option<AppendEntriesRequest<Types>> {
        self.group.wait_for_room().await;

        // Treat a broken connection like the end of the stream. The leader opens a new one.
        let message = self.receiver.recv().await.ok()??;
        let host = &self.host;
        let from = self.from;
        let group = &self.group;
        let checked = async move {
            let mut request = decode_append(message).map_err(|error| malformed(&error))?;
            host.check_append(from, group, &mut request).await?;
            Ok::<_, Refusal>(request)
        };

        match checked.await {
            Ok(request) => Some(request),
            Err(refusal) => {
                *lock(&self.refused) = Some(refusal);
                None
            }
        }
    }
}
