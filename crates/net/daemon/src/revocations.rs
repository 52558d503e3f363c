//! Decides when a process exchanges revocation lists, and with whom.
//!
//! Services exchange lists with their seeds in both directions, so a list that reaches any one
//! process reaches all. A process whose configuration has no `tls.revocations` takes no part.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bailiwick_calls::Cluster;
use bailiwick_transport::{
    ExchangeError, ExpectedPeer, RevocationList, TlsError, TlsFiles, TlsIdentity, exchange_lists,
};
use bailiwick_types::{Name, PeerRole};
use futures::future::join_all;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use crate::clock;

/// The file in a service's data folder that has the newest list of each authority.
pub const KEPT_LISTS: &str = "revocations.pem";
/// How often a service asks the next of its seeds.
const EXCHANGE_PERIOD: Duration = Duration::from_secs(5);
/// How long a service leaves a vault alone that does not exchange lists.
const UNSUPPORTED_PAUSE: Duration = Duration::from_mins(5);
/// How long commands use their lists before they ask for newer ones.
const COMMAND_PERIOD: Duration = Duration::from_mins(10);
/// How long a command waits for newer lists.
const COMMAND_PATIENCE: Duration = Duration::from_secs(3);

/// Loads a service's TLS identity, with the lists that it has kept in its data folder.
///
/// # Errors
/// [`TlsError`] names the file and what is wrong with it.
pub fn load(
    files: &TlsFiles,
    trust_domain: &Name,
    data: &Path,
) -> Result<Arc<TlsIdentity>, TlsError> {
    TlsIdentity::load_with_kept_lists(files.clone(), trust_domain.clone(), data.join(KEPT_LISTS))
}

/// Exchanges lists with all these vaults at once, and returns the outcome for each address.
pub async fn publish(
    tls: &Arc<TlsIdentity>,
    vaults: &[String],
) -> Vec<(String, Result<(), ExchangeError>)> {
    let expected = ExpectedPeer::vault();
    let exchanges = vaults
        .iter()
        .map(|address| exchange_lists(tls, address, &expected));
    let outcomes = join_all(exchanges).await;
    vaults.iter().cloned().zip(outcomes).collect()
}

/// Starts a background task that exchanges lists with the `seeds` until `stop`. It asks all of them
/// at the start and whenever this process's lists may have changed, and otherwise one after the
/// other, so that a vault that withholds a list only delays it.
pub fn follow(tls: &Arc<TlsIdentity>, seeds: Vec<String>, stop: CancellationToken) {
    start(tls, move || seeds.clone(), stop);
}

/// Works like [`follow`], with the seeds that `cluster` has at the time of each exchange.
pub fn follow_cluster(cluster: &Cluster, stop: CancellationToken) {
    let client = cluster.clone();
    start(cluster.tls(), move || client.seeds(), stop);
}

fn start(
    tls: &Arc<TlsIdentity>,
    seeds: impl Fn() -> Vec<String> + Send + 'static,
    stop: CancellationToken,
) {
    if tls.checks_revocations() {
        tls.save_kept_lists();
        tokio::spawn(stop.run_until_cancelled_owned(take_turns(tls.clone(), seeds)));
    }
}

async fn take_turns(tls: Arc<TlsIdentity>, seeds: impl Fn() -> Vec<String>) {
    let mut changes = tls.changes();
    let mut paused: BTreeMap<String, Instant> = BTreeMap::new();
    let mut servers = seeds();
    for turn in 0..=usize::MAX {
        for (address, outcome) in publish(&tls, &servers).await {
            let Err(error) = outcome else { continue };
            tracing::debug!(address, %error, "cannot exchange revocation lists");
            if matches!(error, ExchangeError::NotSupported) {
                paused.insert(address, Instant::now());
            }
        }

        let has_changed = timeout(EXCHANGE_PERIOD, changes.changed()).await.is_ok();
        paused.retain(|_, since| since.elapsed() < UNSUPPORTED_PAUSE);
        servers = seeds();
        servers.retain(|address| !paused.contains_key(address));
        if !has_changed && !servers.is_empty() {
            servers = vec![servers.swap_remove(turn % servers.len())];
        }
    }
}

/// Loads a command's TLS identity. Unless its lists were checked recently, it first gets newer ones
/// from `servers`, and keeps them next to its own file of lists if it may write there.
///
/// # Errors
/// [`TlsError`] names the file and what is wrong with it. Servers that do not answer are ignored.
pub fn load_for_command(
    files: &TlsFiles,
    trust_domain: &Name,
    servers: &[String],
) -> Result<Arc<TlsIdentity>, TlsError> {
    let Some(own_list) = &files.revocations else {
        return TlsIdentity::load(files.clone(), trust_domain.clone());
    };

    let received_list: PathBuf = own_list.with_added_extension("received");
    let last_check = std::fs::metadata(&received_list).and_then(|file| file.modified());
    let tls =
        TlsIdentity::load_with_kept_lists(files.clone(), trust_domain.clone(), received_list)?;

    let now = clock::now();
    let is_current = |list: &RevocationList| {
        let age = match &last_check {
            Ok(time) => time.elapsed().unwrap_or(Duration::MAX),
            Err(_) => now.since(list.made),
        };
        age < COMMAND_PERIOD && now < list.ends
    };

    if !tls.revocation_lists().iter().all(is_current) && exchange_with_any(&tls, servers) {
        // The file's modification time records this check.
        tls.save_kept_lists();
    }

    Ok(tls)
}

/// Exchanges lists with vaults or edges, and returns whether any of them answered. It uses a thread
/// and a runtime of its own, because commands load their identity both inside and outside a
/// runtime.
fn exchange_with_any(tls: &Arc<TlsIdentity>, servers: &[String]) -> bool {
    let run = || {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .ok()?;
        let expected = ExpectedPeer {
            roles: vec![PeerRole::Vault, PeerRole::Edge],
            id: None,
        };
        let outcomes = runtime.block_on(async {
            let exchanges = servers
                .iter()
                .map(|address| timeout(COMMAND_PATIENCE, exchange_lists(tls, address, &expected)));
            join_all(exchanges).await
        });

        // Do not wait for a lookup of a host name that is still running.
        runtime.shutdown_background();
        Some(outcomes.iter().any(|outcome| matches!(outcome, Ok(Ok(())))))
    };

    std::thread::scope(|scope| matches!(scope.spawn(run).join(), Ok(Some(true))))
}
