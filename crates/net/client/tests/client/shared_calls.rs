//! Tests that the blocks for several groups of one vault share a message, and still have their own
//! replies and retries.

use std::assert_matches;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult, SharedReply, TaggedBlock};
use bailiwick_api::cluster::{ClusterDescription, GroupDescription};
use bailiwick_api::session::RecordsStored;
use bailiwick_client::calls::unknown_operation;
use bailiwick_client::{CallFailure, Cluster, ClusterOptions, SendError};
use bailiwick_transport::{
    Handler, Procedure, Server, ServerHandle, ServerOptions, StreamReceiver, StreamSender,
};
use bailiwick_types::{GroupId, Identity, NodeId, ShardId, codec};
use bytes::Bytes;
use futures::future::{BoxFuture, join_all};
use tokio::net::TcpListener;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::support::{directory, home, tls};

type TransportResult<T> = Result<T, bailiwick_transport::Refusal>;

/// How the mock vault treats the message of partitions 0 to 2. It answers the others at once.
#[derive(Clone, Copy, PartialEq)]
enum Fault {
    /// Partition 0 answers only when the test says so.
    Stuck,
    /// Partition 0 is overloaded in a shared message.
    Overloaded,
    /// The stream ends without a reply for partition 0, which is overloaded from then on.
    Unanswered,
    /// The vault refuses the stream.
    NoStreams,
}

struct MockVault {
    description: ClusterDescription,
    fault: Fault,
    /// The partitions of each message that had blocks.
    messages: Mutex<Vec<Vec<u16>>>,
    resume: Notify,
}

fn encode(value: &impl serde::Serialize) -> Bytes {
    codec::encode(value).expect("encodes").into()
}

fn refuse<T>(refusal: &Refusal) -> TransportResult<T> {
    Err(bailiwick_transport::Refusal::new(1, encode(refusal)))
}

fn partition_of(payload: &[u8]) -> u16 {
    let message: AppendBlocks = codec::decode(payload).expect("blocks");
    message.shard.partition
}

/// Returns a reply that no other partition gives.
fn results_of(partition: u16) -> Vec<BlockResult> {
    vec![Ok(RecordsStored {
        duplicates: vec![partition],
        conflicts: Vec::new(),
    })]
}

impl Handler for MockVault {
    fn call(
        &self,
        _peer: Arc<Identity>,
        procedure: Procedure,
        payload: Bytes,
        _deadline: Instant,
    ) -> BoxFuture<'_, TransportResult<Bytes>> {
        if procedure != Procedure::AppendBlocks {
            return Box::pin(async { Ok(encode(&self.description)) });
        }
        let partition = partition_of(&payload);
        self.messages
            .lock()
            .expect("not poisoned")
            .push(vec![partition]);
        Box::pin(std::future::ready(match self.fault {
            Fault::Unanswered => refuse(&Refusal::Overloaded),
            _ => Ok(encode(&results_of(partition))),
        }))
    }

    fn stream(
        &self,
        _peer: Arc<Identity>,
        operation: Procedure,
        header: Bytes,
        mut sender: StreamSender,
        _receiver: StreamReceiver,
    ) -> BoxFuture<'_, TransportResult<()>> {
        Box::pin(async move {
            if self.fault == Fault::NoStreams {
                return refuse(&unknown_operation(operation));
            }

            let payloads: Vec<&[u8]> = codec::decode_borrowed(&header).expect("calls");
            let partitions: Vec<u16> = payloads.into_iter().map(partition_of).collect();
            let mut calls: Vec<(u16, u16)> = (0..).zip(partitions.iter().copied()).collect();
            self.messages.lock().expect("not poisoned").push(partitions);
            calls.sort_by_key(|(_, partition)| std::cmp::Reverse(*partition));

            for (index, partition) in calls {
                let mut reply: SharedReply = (index, Ok(encode(&results_of(partition))));
                match (partition, self.fault) {
                    (0, Fault::Stuck) => self.resume.notified().await,
                    (0, Fault::Overloaded) => reply.1 = Err(encode(&Refusal::Overloaded)),
                    (0, Fault::Unanswered) => continue,
                    _ => {}
                }

                sender.send(encode(&reply)).await.expect("the edge waits");
            }

            Ok(())
        })
    }
}

/// A mock vault that leads three partitions, and an edge that is connected to it.
struct Setting {
    vault: Arc<MockVault>,
    cluster: Cluster,
    _server: ServerHandle,
}

impl Setting {
    async fn new(fault: Fault) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let seeds = vec![listener.local_addr().expect("bound").to_string()];
        let mut description = directory(&seeds);

        let group = |partition: u16| GroupDescription {
            id: GroupId(u32::from(partition) + 1),
            shard: Some(ShardId {
                partition,
                ..home()
            }),
            voters: vec![NodeId(1)],
            leader: Some(NodeId(1)),
        };
        description.groups = (0..3).map(group).collect();

        let vault = Arc::new(MockVault {
            description,
            fault,
            messages: Mutex::default(),
            resume: Notify::new(),
        });
        let server = Server::serve(
            listener,
            tls("vault"),
            vault.clone(),
            ServerOptions::default(),
        );

        let cluster = Cluster::new(ClusterOptions {
            seeds,
            tls: tls("edge"),
            deadline: Duration::from_secs(if fault == Fault::Unanswered { 3 } else { 20 }),
        });
        cluster.describe().await.expect("described");

        Self {
            vault,
            cluster,
            _server: server.expect("serves"),
        }
    }

    async fn append(&self, partition: u16) -> Result<(), SendError> {
        let block = TaggedBlock::new(vec![7; 100].into(), Bytes::new(), &[], &[]);
        let message = AppendBlocks::new(
            ShardId {
                partition,
                ..home()
            },
            vec![block],
        );
        let (_, results) = self.cluster.append_blocks(&message).await?;
        assert_eq!(results, results_of(partition));
        Ok(())
    }

    async fn append_to_all(&self) -> Vec<Result<(), SendError>> {
        join_all((0..3).map(|partition| self.append(partition))).await
    }

    fn messages(&self) -> Vec<Vec<u16>> {
        self.vault.messages.lock().expect("not poisoned").clone()
    }
}

#[tokio::test]
async fn groups_share_a_message_and_a_stuck_one_delays_no_other() {
    let setting = Setting::new(Fault::Stuck).await;
    let others = async {
        let (first, second) = tokio::join!(setting.append(1), setting.append(2));
        setting.vault.resume.notify_one();
        first.and(second)
    };
    let (stuck, others) = tokio::join!(setting.append(0), others);
    stuck.and(others).expect("stored");
    let lengths: Vec<usize> = setting.messages().iter().map(Vec::len).collect();
    assert_eq!(lengths, [3]);
}

#[tokio::test]
async fn only_the_group_that_refused_is_asked_again() {
    let setting = Setting::new(Fault::Overloaded).await;
    assert!(setting.append_to_all().await.iter().all(Result::is_ok));
    assert_eq!(setting.messages(), [vec![0, 1, 2], vec![0]]);
}

#[tokio::test]
async fn a_call_without_a_reply_in_its_stream_has_an_unknown_outcome() {
    let results = Setting::new(Fault::Unanswered).await.append_to_all().await;
    let [Err(SendError::Failed(failure)), Ok(()), Ok(())] = &results[..] else {
        panic!("{results:?}");
    };
    assert_matches!(
        failure,
        CallFailure::Deadline {
            outcome_unknown: true,
            ..
        }
    );
}

#[tokio::test]
async fn calls_go_alone_if_the_vault_refuses_the_stream() {
    let setting = Setting::new(Fault::NoStreams).await;
    assert!(setting.append_to_all().await.iter().all(Result::is_ok));
    let mut messages = setting.messages();
    messages.sort();
    assert_eq!(messages, [[0], [1], [2]]);
}
