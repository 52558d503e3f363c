//! Proposes commands and serves linearizable reads, translating openraft's errors into this
//! crate's.
//!
//! `ForwardToLeader` means that nothing was appended. After any other error, the outcome is
//! unknown.

use std::time::Duration;

use bailiwick_storage::StoreView;
use bailiwick_types::GroupId;
use bytes::Bytes;
use futures::future::BoxFuture;
use openraft::ReadPolicy;
use openraft::errors::{
    ClientWriteError, ForwardReason, ForwardToLeader, LinearizableReadError, RaftError,
};
use tokio::time::{Instant, sleep, timeout_at};

use crate::error::{ProposeError, ReadError};
use crate::group::Leader;
use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::membership::member_id::MemberId;
use crate::raft::{Proposal, Types};

/// The initial pause before a proposal or read is retried. It doubles with each retry.
const FIRST_PAUSE: Duration = Duration::from_millis(1);
/// The maximum pause between retries.
const LONGEST_PAUSE: Duration = Duration::from_millis(32);

/// How to proceed with a proposal or read that this node could not accept.
enum Redirect {
    /// Another node leads, so the caller should go there.
    Leader(Leader),
    /// Retry here, because the cause is temporary: an expired lease, or a leadership transfer.
    Wait,
    /// No working leader is known. Retry until an election should have finished.
    NoLeader,
}

impl Host {
    /// Proposes a command and returns its encoded outcome. It returns once a majority and all
    /// members that keep up have the command on disk, and this node has applied it. A command that
    /// was definitely not appended is retried until the deadline.
    ///
    /// # Errors
    /// [`ProposeError`] says whether the outcome is known.
    pub fn propose(
        &self,
        id: GroupId,
        command: Bytes,
    ) -> BoxFuture<'_, Result<Bytes, ProposeError>> {
        Box::pin(async move {
            if command.len() > Self::COMMAND_BYTES {
                return Err(ProposeError::TooLarge {
                    length: command.len(),
                });
            }
            if self.is_closed() {
                return Err(ProposeError::ShuttingDown);
            }

            let group = self.find_group(id).ok_or(ProposeError::NoSuchGroup(id))?;
            if let Some(index) = group.machine.differs_at() {
                return Err(match self.other_leader(&group) {
                    None => ProposeError::Differs(index),
                    leader => ProposeError::NotLeader { leader },
                });
            }

            if !self.has_space_for(&group, &command) {
                return Err(ProposeError::Overloaded);
            }

            let _permit = group
                .proposal_permits
                .try_acquire()
                .map_err(|_| ProposeError::Overloaded)?;
            let deadline = Instant::now() + self.timings().propose_deadline;
            timeout_at(deadline, group.wait_for_room())
                .await
                .map_err(|_| ProposeError::Overloaded)?;

            let patience = Instant::now() + self.timings().election_max;
            let mut pause = FIRST_PAUSE;
            loop {
                let error = match self.propose_once(&group, command.clone(), deadline).await {
                    Ok(outcome) => return Ok(outcome),
                    Err(error) => error?,
                };

                match self.redirect(&group, &error) {
                    Redirect::Leader(leader) => {
                        return Err(ProposeError::NotLeader {
                            leader: Some(leader),
                        });
                    }
                    Redirect::NoLeader if Instant::now() >= patience => {
                        return Err(ProposeError::NotLeader { leader: None });
                    }
                    Redirect::Wait if Instant::now() >= deadline => {
                        return Err(ProposeError::Retry);
                    }
                    Redirect::Wait | Redirect::NoLeader => {}
                }

                if self.is_closed() {
                    return Err(ProposeError::ShuttingDown);
                }

                sleep(pause).await;
                pause = (pause * 2).min(LONGEST_PAUSE);
            }
        })
    }

    /// Makes one attempt to propose a command. `Err(Ok(_))` means that it was definitely not
    /// appended and can be retried. `Err(Err(_))` is a final error.
    async fn propose_once(
        &self,
        group: &HostedGroup,
        command: Bytes,
        deadline: Instant,
    ) -> Result<Bytes, Result<ForwardToLeader<Types>, ProposeError>> {
        group.note_activity();
        let stamp = group.clock.stamp(self.confirmed_now(group).await);
        let begun = Instant::now();
        let generation = group.machine.checks().generation();

        let write = group.raft.client_write(Proposal::new(stamp, command));
        match timeout_at(deadline, write).await {
            Ok(Ok(response)) => {
                // A damaged replica skips entries, and may have been rebuilt since it did.
                if group.machine.is_damaged() || group.machine.checks().generation() != generation {
                    return Err(Err(ProposeError::Unknown));
                }
                group.further_copies.wait(response.log_id.index).await;
                group.machine.recorders().commit.record(begun.elapsed());
                Ok(response.data.0)
            }
            Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(forward)))) => {
                Err(Ok(forward))
            }
            // The entry was discarded from this log, the group stopped, or time ran out. The entry
            // may still be committed.
            Ok(Err(_)) | Err(_) => Err(Err(ProposeError::Unknown)),
        }
    }

    /// Returns the group's working leader, if that is another node.
    fn other_leader(&self, group: &HostedGroup) -> Option<Leader> {
        let leader = self.acting_leader(group)?;
        (leader != self.node()).then(|| self.leader_with_address(leader))
    }

    fn redirect(&self, group: &HostedGroup, forward: &ForwardToLeader<Types>) -> Redirect {
        let leader = forward.leader_id.map(|leader| MemberId(leader).node());
        match (forward.reason, leader) {
            (ForwardReason::NotLeader, Some(leader))
                if leader != self.node() && self.acting_leader(group) == Some(leader) =>
            {
                Redirect::Leader(self.leader_with_address(leader))
            }
            (ForwardReason::NotLeader, _) => Redirect::NoLeader,
            (ForwardReason::LeaseExpired | ForwardReason::LeadershipTransfer, _) => Redirect::Wait,
        }
    }

    /// Returns a view of the store that includes every write acknowledged before the call. A
    /// majority first confirms this node's leadership (Raft's ReadIndex), so the read does not rely
    /// on a lease.
    ///
    /// # Errors
    /// [`ReadError`].
    pub fn read(&self, id: GroupId) -> BoxFuture<'_, Result<StoreView, ReadError>> {
        Box::pin(async move {
            if self.is_closed() {
                return Err(ReadError::ShuttingDown);
            }

            let group = self.find_group(id).ok_or(ReadError::NoSuchGroup(id))?;
            if let Some(index) = group.machine.differs_at() {
                return Err(match self.other_leader(&group) {
                    None => ReadError::Differs(index),
                    leader => ReadError::NotLeader { leader },
                });
            }

            planted!(StaleRead => if group.leader() == Some(self.node()) {
                return Ok(group.machine.view());
            });

            let deadline = Instant::now() + self.timings().read_deadline;
            let patience = Instant::now() + self.timings().election_max;
            let mut pause = FIRST_PAUSE;
            loop {
                match timeout_at(deadline, confirm(&group)).await {
                    Err(_) => return Err(ReadError::Unconfirmed),
                    Ok(Ok(())) => {
                        // The replica may have skipped entries since the check above.
                        return match group.machine.differs_at() {
                            Some(index) => Err(ReadError::Differs(index)),
                            None => Ok(group.machine.view()),
                        };
                    }
                    Ok(Err(ConfirmError::Stopped)) => return Err(ReadError::ShuttingDown),
                    Ok(Err(ConfirmError::NoQuorum)) => {}
                    Ok(Err(ConfirmError::NotLeader(forward))) => {
                        match self.redirect(&group, &forward) {
                            Redirect::Leader(leader) => {
                                return Err(ReadError::NotLeader {
                                    leader: Some(leader),
                                });
                            }
                            Redirect::NoLeader if Instant::now() >= patience => {
                                return Err(ReadError::NotLeader { leader: None });
                            }
                            Redirect::Wait | Redirect::NoLeader => {}
                        }
                    }
                }

                if Instant::now() + pause >= deadline {
                    return Err(ReadError::Unconfirmed);
                }

                sleep(pause).await;
                pause = (pause * 2).min(LONGEST_PAUSE);
            }
        })
    }
}

enum ConfirmError {
    NotLeader(ForwardToLeader<Types>),
    NoQuorum,
    Stopped,
}

/// Confirms this node's leadership with a majority, then waits until all entries committed by then
/// have been applied.
async fn confirm(group: &HostedGroup) -> Result<(), ConfirmError> {
    // Confirming leadership sends heartbeats. A leader that has lost its majority, and has paused
    // its heartbeats so that another can be elected, must not send any.
    if group.is_silent() {
        return Err(ConfirmError::NoQuorum);
    }

    let linearizer = group
        .raft
        .get_read_linearizer(ReadPolicy::ReadIndex)
        .await
        .map_err(|error| match error {
            RaftError::APIError(LinearizableReadError::ForwardToLeader(forward)) => {
                ConfirmError::NotLeader(forward)
            }
            RaftError::APIError(LinearizableReadError::QuorumNotEnough(_)) => {
                ConfirmError::NoQuorum
            }
            RaftError::Fatal(_) => ConfirmError::Stopped,
        })?;

    match linearizer.await_ready(&group.raft).await {
        Ok(_) => Ok(()),
        Err(_) => Err(ConfirmError::Stopped),
    }
}
