//! Keeps a connection's timers and signals from being polled for every request.

use futures::StreamExt;
use futures::stream::FuturesUnordered;

/// Runs a future that is polled only when it has been woken itself. In a plain `select!`, every
/// branch is polled whenever any of them wakes the task.
pub(super) async fn poll_only_when_woken<F: Future>(future: F) -> F::Output {
    let mut alone = FuturesUnordered::new();
    alone.push(future);
    alone.next().await.expect("the set has one future")
}
