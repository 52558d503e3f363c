//! A pool of client connections, keyed by address and purpose, with backoff after failures.
//!
//! Snapshots use a connection of their own ([`Purpose::Bulk`]), so that heartbeats never wait
//! behind them.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_types::Name;
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::connection::{ConnectOptions, Connection};
use crate::error::ConnectError;
use crate::limits::POOL_CONNECTIONS;
use crate::peer::ExpectedPeer;
use crate::tls::TlsIdentity;

/// What a connection is used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Purpose {
    /// Small messages that must not wait.
    Interactive,
    /// Snapshots and other long transfers.
    Bulk,
}

/// A pool's connection settings and backoff times.
#[derive(Debug, Clone)]
pub struct PoolOptions {
    /// The settings for every connection that the pool opens.
    pub connect: ConnectOptions,
    /// The wait after the first failed attempt, which doubles with each further one. The default is
    /// 50 ms.
    pub backoff_first: Duration,
    /// The maximum wait between attempts. The default is 2 s.
    pub backoff_ceiling: Duration,
}

impl Default for PoolOptions {
    fn default() -> Self {
        Self {
            connect: ConnectOptions::default(),
            backoff_first: Duration::from_millis(50),
            backoff_ceiling: Duration::from_secs(2),
        }
    }
}

/// The pool's entries, keyed by address and purpose. Each has the open connection or the state of
/// the attempts to connect.
type Slots = HashMap<(String, Purpose), Arc<tokio::sync::Mutex<Slot>>>;

/// A pool of connections; clones share it.
#[derive(Clone)]
pub struct Pool {
    tls: Arc<TlsIdentity>,
    options: Arc<PoolOptions>,
    slots: Arc<Mutex<Slots>>,
}

bailiwick_types::debug_as!(Pool: "Pool");

#[derive(Default)]
struct Slot {
    connection: Option<Connection>,
    /// The name of the peer that was reached last. A peer that has not started yet is not logged as
    /// lost.
    reached: Option<Name>,
    failures: u32,
    /// Why the last attempt failed.
    reason: String,
    retry_at: Option<Instant>,
}

impl Pool {
    /// Creates an empty pool.
    pub fn new(tls: Arc<TlsIdentity>, options: PoolOptions) -> Self {
        Self {
            tls,
            options: Arc::new(options),
            slots: Arc::default(),
        }
    }

    /// Returns the open connection to `address`, or opens a new one. Concurrent callers share one
    /// attempt. The attempt continues even if its caller gives up, because over a long distance
    /// connecting takes longer than many calls wait.
    ///
    /// # Errors
    /// Returns [`ConnectError::BackingOff`], without an attempt, during the wait after a failure.
    /// Returns [`ConnectError::UnexpectedPeer`] if the open connection's peer is not the expected
    /// one. Otherwise fails like [`Connection::connect`].
    pub fn connection<'a>(
        &'a self,
        address: &'a str,
        expect: &'a ExpectedPeer,
        purpose: Purpose,
    ) -> BoxFuture<'a, Result<Connection, ConnectError>> {
        Box::pin(async move {
            let mut state = self.slot(address, purpose).lock_owned().await;
            drop(state.connection.take_if(|open| open.is_closed()));
            if let Some(connection) = &state.connection {
                return match expect.check(connection.peer()) {
                    Ok(()) => Ok(connection.clone()),
                    Err(_) => Err(ConnectError::UnexpectedPeer {
                        address: address.to_owned(),
                        found: Box::new(connection.peer().clone()),
                    }),
                };
            }

            if state.retry_at.is_some_and(|at| Instant::now() < at) {
                return Err(ConnectError::BackingOff {
                    failures: state.failures,
                    reason: state.reason.clone(),
                });
            }

            let pool = self.clone();
            let to = address.to_owned();
            let expect = expect.clone();
            let attempt = tokio::spawn(async move { pool.connect(&mut state, &to, expect).await });

            attempt.await.map_err(|error| ConnectError::Unreachable {
                address: address.to_owned(),
                source: error.into(),
            })?
        })
    }

    /// Makes one attempt to connect, and records its outcome in the pool's entry for that address.
    async fn connect(
        &self,
        slot: &mut Slot,
        address: &str,
        expect: ExpectedPeer,
    ) -> Result<Connection, ConnectError> {
        let options = self.options.connect.clone();
        match Connection::connect(address, &self.tls, expect, options).await {
            Ok(connection) => {
                if slot.failures > 0 && slot.reached.is_some() {
                    tracing::info!(address, peer = %connection.peer().id, "a peer is back");
                }

                *slot = Slot {
                    connection: Some(connection.clone()),
                    reached: Some(connection.peer().id.clone()),
                    ..Slot::default()
                };
                Ok(connection)
            }
            Err(error) => {
                if slot.failures == 0
                    && let Some(peer) = &slot.reached
                {
                    tracing::warn!(
                        address,
                        %peer,
                        error = &error as &dyn std::error::Error,
                        "lost a peer"
                    );
                }

                slot.failures = slot.failures.saturating_add(1);
                slot.reason = error.to_string();
                slot.retry_at = Some(Instant::now() + self.backoff(slot.failures));
                Err(error)
            }
        }
    }

    /// Closes the connections to an address, such as after its node was removed.
    pub async fn forget(&self, address: &str) {
        for purpose in [Purpose::Interactive, Purpose::Bulk] {
            let slot = lock(&self.slots).remove(&(address.to_owned(), purpose));
            if let Some(slot) = slot
                && let Some(connection) = slot.lock().await.connection.take()
            {
                connection.close();
            }
        }
    }

    fn slot(&self, address: &str, purpose: Purpose) -> Arc<tokio::sync::Mutex<Slot>> {
        let mut slots = lock(&self.slots);
        if slots.len() >= POOL_CONNECTIONS {
            slots.retain(|_, slot| match slot.try_lock() {
                Ok(state) => state
                    .connection
                    .as_ref()
                    .is_some_and(|open| !open.is_closed()),
                // A locked entry of the pool is in use, so keep it.
                Err(_) => true,
            });
        }
        slots
            .entry((address.to_owned(), purpose))
            .or_default()
            .clone()
    }

    /// Returns the wait before the next attempt to connect, after `failures` consecutive failures.
    /// It doubles with each failure. Up to a quarter is subtracted as jitter, so that nodes that
    /// lost the same peer do not all retry at once.
    fn backoff(&self, failures: u32) -> Duration {
        let wait = self
            .options
            .backoff_first
            .saturating_mul(1 << failures.saturating_sub(1).min(16))
            .min(self.options.backoff_ceiling);
        let spread = std::time::SystemTime::now()
            .duration_since(std::time::UNIX_EPOCH)
            .map_or(0, |now| now.subsec_nanos() % 256);
        wait - wait / 1024 * spread
    }
}
