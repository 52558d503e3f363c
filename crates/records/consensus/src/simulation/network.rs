//! A simulated network that loses, delays and reorders messages, and tracks which nodes are
//! running.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_transport::{
    CallError, ConnectError, Procedure, Purpose, StreamReceiver, StreamSender, open_in_memory,
};
use bailiwick_types::{NodeId, VaultNode};
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::sync::{oneshot, watch};
use tokio::time::sleep;

use super::chance::SeededRandom;
use crate::host::Host;
use crate::network::links::{LinkError, Route};

/// The current delay, loss rate and partitions of the simulated network.
#[derive(Clone)]
pub(super) struct NetworkConditions {
    /// The range of one-way message delays.
    pub(super) delay: Range<Duration>,
    /// How many messages in 1,000 are lost. Losing a stream's message breaks the stream.
    pub(super) lost: u64,
    /// The pairs of sender and receiver between which all messages are dropped.
    pub(super) blocked: BTreeSet<(NodeId, NodeId)>,
}

impl Default for NetworkConditions {
    fn default() -> Self {
        Self {
            delay: Duration::from_micros(50)..Duration::from_millis(3),
            lost: 0,
            blocked: BTreeSet::new(),
        }
    }
}

/// A running process that accepts messages.
#[derive(Clone)]
pub(super) struct Listener {
    pub(super) host: Arc<Host>,
    pub(super) alive: watch::Receiver<bool>,
}

/// The state of the machine at a simulated address.
#[derive(Clone, Default)]
enum Place {
    /// The machine has no power, so messages to it get no answer.
    #[default]
    Dark,
    /// The machine is up but its process has ended, so it refuses connections.
    Empty,
    Listens(Listener),
}

/// The network between all nodes.
pub(super) struct Network {
    chance: Arc<SeededRandom>,
    conditions: Mutex<NetworkConditions>,
    places: Mutex<BTreeMap<NodeId, Place>>,
}

/// Waits until a process has ended.
pub(super) async fn ended(mut alive: watch::Receiver<bool>) {
    // A dropped sender also means that the process has ended.
    let _ = alive.wait_for(|alive| !alive).await;
}

impl Network {
    pub(super) fn new(chance: Arc<SeededRandom>) -> Arc<Self> {
        Arc::new(Self {
            chance,
            conditions: Mutex::default(),
            places: Mutex::default(),
        })
    }

    /// Changes the network's delay, loss rate or partitions.
    pub(super) fn change(&self, change: impl FnOnce(&mut NetworkConditions)) {
        change(&mut lock(&self.conditions));
    }

    /// Restores the normal conditions: short delays, no loss and no partitions.
    pub(super) fn calm(&self) {
        *lock(&self.conditions) = NetworkConditions::default();
    }

    pub(super) fn listens(&self, node: NodeId, listener: Listener) {
        lock(&self.places).insert(node, Place::Listens(listener));
    }

    /// Records that a node's process has ended. `refuses` is true if its machine is still up and
    /// refuses connections.
    pub(super) fn left(&self, node: NodeId, refuses: bool) {
        let place = if refuses { Place::Empty } else { Place::Dark };
        lock(&self.places).insert(node, place);
    }

    /// Draws the delay of the next message, or returns `None` if the message is lost.
    fn delay(&self, from: NodeId, to: NodeId) -> Option<Duration> {
        let conditions = lock(&self.conditions).clone();
        let is_lost =
            conditions.blocked.contains(&(from, to)) || self.chance.permille(conditions.lost);
        (!is_lost).then(|| self.chance.time(&conditions.delay))
    }

    /// Simulates a message's trip to a node, and returns the process that listens there. Never
    /// returns if the message is lost or the machine has no power.
    async fn reach(&self, from: NodeId, to: &VaultNode) -> Result<Listener, LinkError> {
        let Some(delay) = self.delay(from, to.id) else {
            return pending().await;
        };
        sleep(delay).await;
        let place = lock(&self.places).get(&to.id).cloned().unwrap_or_default();
        match place {
            Place::Listens(listener) => Ok(listener),
            Place::Dark => pending().await,
            Place::Empty => Err(LinkError::Connect(ConnectError::Unreachable {
                address: to.address.clone(),
                source: std::io::ErrorKind::ConnectionRefused.into(),
            })),
        }
    }
}

/// The `Route` through which one simulated process reaches the others.
pub(super) struct SimulatedRoute {
    pub(super) network: Arc<Network>,
    pub(super) from: NodeId,
    pub(super) alive: watch::Receiver<bool>,
}

impl SimulatedRoute {
    async fn reach(&self, to: &VaultNode) -> Result<Listener, LinkError> {
        if !*self.alive.borrow() {
            return Err(LinkError::Call(CallError::NotSent));
        }
        self.network.reach(self.from, to).await
    }
}

impl Route for SimulatedRoute {
    fn call(
        &self,
        to: VaultNode,
        operation: Procedure,
        payload: Bytes,
        _deadline: Duration,
    ) -> BoxFuture<'_, Result<Bytes, LinkError>> {
        Box::pin(async move {
            let Listener { host, alive } = self.reach(&to).await?;
            let (answer, answered) = oneshot::channel();
            let from = self.from;

            // The callee goes on whether or not the caller still waits.
            let ends = ended(alive.clone());
            tokio::spawn(async move {
                tokio::select! {
                    biased;
                    () = ends => {}
                    handled = host.handle_call(from, operation, payload) => {
                        // The caller may have given up.
                        let _ = answer.send(handled);
                    }
                }
            });

            let closed = || LinkError::Call(CallError::Closed);
            let handled = answered.await.map_err(|_| closed())?;
            let Some(delay) = self.network.delay(to.id, from) else {
                return pending().await;
            };
            sleep(delay).await;
            if !*alive.borrow() || !*self.alive.borrow() {
                return Err(closed());
            }

            handled.map_err(|refusal| {
                LinkError::Call(CallError::Refused {
                    code: refusal.code,
                    message: refusal.message,
                })
            })
        })
    }

    fn open(
        &self,
        to: VaultNode,
        operation: Procedure,
        header: Bytes,
        _purpose: Purpose,
    ) -> BoxFuture<'_, Result<(StreamSender, StreamReceiver), LinkError>> {
        Box::pin(async move {
            let Listener { host, alive } = self.reach(&to).await?;
            let delay = |from, to| {
                let network = self.network.clone();
                Box::new(move || network.delay(from, to))
            };

            let from = self.from;
            let near = ended(self.alive.clone());
            let far = ended(alive);
            let broken = async move {
                tokio::select! {
                    biased;
                    () = near => {}
                    () = far => {}
                }
            };

            let there = delay(from, to.id);
            let back = delay(to.id, from);
            let handler = move |sender, receiver| -> BoxFuture<'static, _> {
                Box::pin(async move {
                    host.handle_stream(from, operation, header, sender, receiver)
                        .await
                })
            };
            Ok(open_in_memory(there, back, Box::pin(broken), handler))
        })
    }

    fn connect(&self, to: VaultNode) -> BoxFuture<'_, Result<BoxFuture<'static, ()>, LinkError>> {
        Box::pin(async move {
            let Listener { alive, .. } = self.reach(&to).await?;
            Ok(Box::pin(ended(alive)) as BoxFuture<'static, ()>)
        })
    }
}
