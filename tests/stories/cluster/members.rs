//! Tests that no acknowledged record is lost when vaults are added, replaced and removed while
//! records arrive.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use bailiwick_api::edge::{PutRecords, PutRecordsReply, RecordInput, RecordStatus};
use bailiwick_client::edge_http::EdgeFailure;
use bailiwick_client::intake::Intake;
use bailiwick_commands::connect::edge;
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
use bailiwick_devcluster::stage::home;
use bailiwick_tests::http::get;
use bailiwick_tests::joiner::{Joiner, operated, refused};
use bailiwick_tests::{Running, cluster, eventually, failed, files, inside, ip, rewrite, window};
use serde_json::Value;
use tokio::sync::Mutex;

use super::{binary, done, fails};

/// The timeout for a membership change, which may wait for a Raft learner, an election and a
/// removal.
const PATIENCE: Duration = Duration::from_mins(1);
/// The number of records in one call.
const BATCH: usize = 40;
/// The number of batches that share an account. A fast machine stores more batches than intake may
/// look up accounts in a day.
const BATCHES_PER_ACCOUNT: usize = 20;
/// The pause after a call that was not completely stored. Without it, calls that are refused at
/// once would keep the processors busy.
const PAUSE: Duration = Duration::from_millis(50);
/// The number of recent errors from the cluster's logs to show when records stop being accepted.
const ALARMS: usize = 10;

/// The ids of the acknowledged records of each account.
type AcknowledgedIds = BTreeMap<String, Vec<String>>;

/// A background task that keeps storing records. Every acknowledged record must exist at the end.
struct Inflow {
    ends: Arc<AtomicBool>,
    acknowledged: Arc<AtomicUsize>,
    /// A description of the last call that was not completely stored.
    shortfall: Arc<Mutex<String>>,
    /// The edge's health port.
    health: u16,
    logs: PathBuf,
    task: tokio::task::JoinHandle<AcknowledgedIds>,
}

/// Returns the account to which a batch's records belong.
fn account(batch: usize) -> String {
    format!("inflow-{}", batch / BATCHES_PER_ACCOUNT)
}

/// Returns a batch's records, which differ only in their addresses.
fn logins(batch: usize) -> Vec<RecordInput> {
    let at = inside(window(), (batch % BATCHES_PER_ACCOUNT) as u64);
    let login = |n| ip(&account(batch), "FR", &format!("192.0.2.{n}"), 1024, &at);
    (1..=BATCH).map(login).collect()
}

/// Returns the ids of a call's records without their hyphens, or why not all were stored.
fn stored_ids(put: Result<PutRecordsReply, EdgeFailure>) -> Result<Vec<String>, String> {
    let mut ids = Vec::new();
    for result in put.map_err(|error| error.to_string())?.results {
        match (result.status, result.id) {
            (RecordStatus::Stored, Some(id)) => ids.push(id.replace('-', "")),
            (status, _) => return Err(format!("{status:?}: {:?}", result.error)),
        }
    }
    Ok(ids)
}

/// Returns the last errors and panics in the logs of a cluster's processes.
fn alarms(logs: &Path) -> anyhow::Result<String> {
    let mut found = Vec::new();
    for log in std::fs::read_dir(logs)? {
        let text = std::fs::read(log?.path())?;
        let text = String::from_utf8_lossy(&text);
        let is_alarm = |line: &&str| line.contains("ERROR") || line.contains("panicked at");
        found.extend(text.lines().filter(is_alarm).map(str::to_owned));
    }
    // Log lines start with their time, so this sorts them chronologically. Panics have no time and
    // sort last.
    found.sort();
    Ok(found
        .split_off(found.len().saturating_sub(ALARMS))
        .join("\n"))
}

impl Inflow {
    fn begin(cluster: &Running) -> anyhow::Result<Self> {
        let client = edge(&cluster.stage.profile(BACKEND).map_err(failed)?).map_err(failed)?;
        let ends = Arc::new(AtomicBool::new(false));
        let acknowledged = Arc::new(AtomicUsize::new(0));
        let last = Arc::new(Mutex::new("no call has ended".to_owned()));
        let over = ends.clone();
        let count = acknowledged.clone();
        let noted = last.clone();
        let task = tokio::spawn(async move {
            let mut stored = AcknowledgedIds::new();
            for batch in 0.. {
                if over.load(Ordering::Relaxed) {
                    break;
                }

                let records = logins(batch);
                let begun = Instant::now();
                let put = client.put(&PutRecords { records }).await;

                // Records that are not acknowledged may or may not be stored.
                match stored_ids(put) {
                    Ok(ids) => {
                        stored.entry(account(batch)).or_default().extend(ids);
                        count.fetch_add(1, Ordering::Relaxed);
                    }
                    Err(why) => {
                        let took = begun.elapsed();
                        *noted.lock().await = format!("batch {batch} took {took:.1?}: {why}");
                        tokio::time::sleep(PAUSE).await;
                    }
                }
            }

            stored
        });

        let layout = &cluster.stage.layout;
        Ok(Self {
            ends,
            acknowledged,
            shortfall: last,
            health: layout.ports().edge_health(),
            logs: layout.logs(),
            task,
        })
    }

    /// Waits until another batch has been acknowledged.
    async fn goes_on(&self, when: &str) -> anyhow::Result<()> {
        let before = self.acknowledged.load(Ordering::Relaxed);
        let look =
            || async { Ok((self.acknowledged.load(Ordering::Relaxed) > before).then_some(())) };
        let waited = eventually(&format!("records {when}"), PATIENCE, look).await;
        let Err(error) = waited else { return Ok(()) };
        let last = self.shortfall.lock().await.clone();
        let health = get(self.health, "/v1/sys/health")
            .await
            .map_or_else(|error| error.to_string(), |(_, body)| body);
        let alarms = alarms(&self.logs).unwrap_or_else(|error| error.to_string());
        bail!("{error:#}: {last}\nthe edge says: {health}\nalarms:\n{alarms}")
    }

    /// Stops the task, and checks that every acknowledged record is stored exactly once. Returns
    /// the number of batches.
    async fn end(self, cluster: &Running) -> anyhow::Result<usize> {
        self.ends.store(true, Ordering::Relaxed);
        let acknowledged = self.task.await?;
        let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
        let from = window().from.minute();
        let to = window().to.minute();

        for (account, ids) in &acknowledged {
            let subject = cluster.subject(account)?;
            let list = intake
                .look_up(home(), subject, (from, to), 1000, None)
                .await?;

            let mut listed = BTreeSet::new();
            for (_, _, id) in &list.labels {
                ensure!(listed.insert(id.to_string()), "{account} has {id} twice");
            }
            for id in ids {
                ensure!(listed.remove(id), "{account} lacks the acknowledged {id}");
            }
        }

        Ok(self.acknowledged.load(Ordering::Relaxed))
    }
}

/// Returns the node ids of the voters of a jurisdiction's group, including its leader.
async fn voters(cluster: &Running, jurisdiction: &str) -> anyhow::Result<Vec<u64>> {
    let verb = [
        "operator",
        "raft",
        "list-peers",
        "--jurisdiction",
        jurisdiction,
    ];
    let peers = operated(cluster, binary(), &verb).await?;
    let peers = peers.as_array().context("a list")?;
    let votes = |peer: &&Value| peer["role"] != "learner";
    Ok(peers
        .iter()
        .filter(votes)
        .filter_map(|peer| peer["node"].as_u64())
        .collect())
}

pub(crate) async fn votes(
    cluster: &Running,
    jurisdiction: &str,
    expected: &[u64],
) -> anyhow::Result<()> {
    let look = || async { Ok((voters(cluster, jurisdiction).await? == expected).then_some(())) };
    eventually(&format!("{jurisdiction} on {expected:?}"), PATIENCE, look).await
}

/// Shortens the autopilot's stabilisation time, so that tests need not wait.
pub(crate) async fn hurry(cluster: &Running) -> anyhow::Result<()> {
    let set = operated(
        cluster,
        binary(),
        &[
            "operator",
            "autopilot",
            "config",
            "--server-stabilization-time",
            "0.2",
            "--yes",
        ],
    )
    .await?;
    ensure!(set["server_stabilization_time"] == "0.2 s", "{set}");
    Ok(())
}

/// Takes back the drain of vault-1, which can then replace vault-7 as a voter of DE.
async fn undo_the_drain(cluster: &Running) -> anyhow::Result<()> {
    let demote = "operator raft demote vault-7 --jurisdiction DE --yes";
    fails(cluster, demote, "no other node may take its place").await?;

    done(cluster, "operator drain vault-1 --undo").await?;
    let abroad = format!("{demote} --in-favour-of vault-4");
    fails(cluster, &abroad, "the jurisdiction does not allow").await?;

    done(cluster, demote).await?;
    votes(cluster, "DE", &[1, 2, 3]).await?;
    votes(cluster, "FR", &[2, 3, 7]).await
}

/// Drains vault-1 again. That cannot end until the others know the new address of vault-7.
async fn drain_onto_a_moved_vault(cluster: &Running, seventh: &mut Joiner) -> anyhow::Result<()> {
    // A learner that has just stopped still looks healthy, and could take over at once.
    eventually("DE without a learner", PATIENCE, || async {
        let peers = done(cluster, "operator raft list-peers --jurisdiction DE").await?;
        let peers = peers.as_array().context("a list")?;
        Ok(peers.iter().all(|peer| peer["node"] != 7).then_some(()))
    })
    .await?;

    seventh.kill();
    let drain = "operator drain vault-1 --yes";
    let briefly = format!("{drain} --wait-seconds 1");
    fails(cluster, &briefly, "vault-1 is not empty yet").await?;

    seventh.move_away(cluster)?;
    let address = &seventh.address;
    let update = format!("operator update vault-7 --address {address} --yes");
    done(cluster, &update).await?;

    seventh.start()?;
    seventh.ready().await?;
    done(cluster, drain).await?;
    votes(cluster, "DE", &[2, 3, 7]).await
}

/// Restarts a vault whose disk is whole, except that nothing is left of its id. The vault cannot
/// show that this is the disk with its votes, so it must end and say why.
async fn a_damaged_disk_id_stops(vault: &mut Joiner) -> anyhow::Result<()> {
    vault.kill();
    std::fs::write(vault.data().join("disk.id"), [0; 65])?;
    vault.start()?;

    let log = vault.ends(PATIENCE).await?;
    ensure!(log.contains("stopping this node"), "{log}");
    ensure!(
        log.contains("disk.id is damaged: replace this node"),
        "{log}"
    );
    Ok(())
}

/// Saves a snapshot of FR, and returns its path. From its next start, vault-3 treats that folder as
/// its own, and files in it expire after a second.
async fn leave_a_snapshot_to_the_third_vault(cluster: &Running) -> anyhow::Result<PathBuf> {
    let folder = cluster.root().join("scheduled");
    let out = folder.display().to_string();
    let save = ["operator", "snapshot", "save", "--jurisdiction", "FR"];
    operated(cluster, binary(), &[&save[..], &["--out", &out]].concat()).await?;

    rewrite(&cluster.root().join("vault-3/vault-3.toml"), |config| {
        let section: toml::Table =
            "folder = '../scheduled'\nevery_seconds = 1\nkeep = 1".parse()?;
        config.insert("snapshots".into(), section.into());
        Ok(())
    })?;

    files(&folder)?.pop().context("a snapshot")
}

/// Waits until the autopilot shows vault-3 in this state, and as healthy or not.
async fn third_vault_is(cluster: &Running, state: &str, is_healthy: bool) -> anyhow::Result<()> {
    eventually("the state of vault-3", PATIENCE, || async {
        let nodes = done(cluster, "operator autopilot state").await?;
        let third = &nodes[2];
        ensure!(third["name"] == "vault-3", "{nodes}");
        ensure!(third["state"] == state, "{nodes}");
        ensure!(third["healthy"] == is_healthy, "{nodes}");
        Ok(Some(()))
    })
    .await
}

/// The killed vault-3 misses each change of the settings, so it trails by a few entries.
async fn a_trailing_vault_is_unhealthy(cluster: &Running) -> anyhow::Result<()> {
    let config = "operator autopilot config --last-contact-threshold 200 --yes";
    for (entries, is_healthy) in [(0, false), (1000, true)] {
        done(cluster, &format!("{config} --max-trailing-logs {entries}")).await?;
        third_vault_is(cluster, "active", is_healthy).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_join_drain_are_replaced_and_leave_while_records_come_in() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    hurry(&cluster).await?;
    votes(&cluster, "FR", &[1, 2, 3]).await?;

    let inflow = Inflow::begin(&cluster)?;
    inflow.goes_on("at first").await?;

    // Draining is refused while no other vault could take this one's place.
    let why = refused(
        &cluster,
        binary(),
        &["operator", "drain", "vault-1", "--yes"],
    )
    .await?;
    ensure!(why.contains("2 nodes are left for"), "{why}");

    // A vault joins.
    let mut seventh = Joiner::new(&cluster, binary(), 7, "eu")?;
    let join = [
        "operator",
        "join",
        "vault-7",
        "--region",
        "eu",
        "--address",
        &seventh.address,
    ];
    let joined = operated(&cluster, binary(), &join).await?;
    ensure!(joined["node"] == "7", "{joined}");

    seventh.start()?;
    seventh.ready().await?;
    inflow.goes_on("after a node joined").await?;

    // A vault is drained, whether or not it is a leader, and then removed.
    let drained = operated(
        &cluster,
        binary(),
        &["operator", "drain", "vault-1", "--yes"],
    )
    .await?;
    ensure!(drained["state"] == "drained", "{drained}");

    votes(&cluster, "FR", &[2, 3, 7]).await?;
    votes(&cluster, "DE", &[2, 3, 7]).await?;

    undo_the_drain(&cluster).await?;
    drain_onto_a_moved_vault(&cluster, &mut seventh).await?;

    // "Drained" must mean that no jurisdiction's data is left on the disk, not just that the
    // directory places none there.
    for group in std::fs::read_dir(cluster.root().join("vault-1/data/groups"))? {
        let group = group?;
        let left = std::fs::read_dir(group.path())?.count();
        ensure!(group.file_name() == "0" || left == 0, "{group:?}");
    }

    inflow.goes_on("after a node drained").await?;
    let removed = operated(
        &cluster,
        binary(),
        &["operator", "remove", "vault-1", "--yes"],
    )
    .await?;
    ensure!(removed["state"] == "removed", "{removed}");

    cluster.stage.stop("vault-1").map_err(failed)?;

    // A leader steps down.
    let before = cluster.stage.leader().await.map_err(failed)?;
    let step = ["operator", "step-down", "--jurisdiction", "FR"];
    let handed = operated(&cluster, binary(), &step).await?;
    ensure!(handed["leader"] != before.as_str(), "{handed}");

    inflow.goes_on("after the leader stepped down").await?;

    a_damaged_disk_id_stops(&mut seventh).await?;

    // A vault's disk is wiped. It is refused under its old id, and replaced on the same machine
    // under a new one.
    std::fs::remove_dir_all(seventh.data())?;
    seventh.start()?;

    let log = seventh.ends(PATIENCE).await?;
    ensure!(log.contains("must not return under its old id"), "{log}");
    inflow.goes_on("while a node is gone").await?;

    let mut eighth = Joiner::on_machine_of(&seventh, &cluster, 8, "eu")?;
    let replace = ["operator", "replace", "vault-7", "vault-8", "--yes"];

    // The new vault may start before it has joined. It waits until it is admitted.
    eighth.start()?;
    let replaced = operated(&cluster, binary(), &replace).await?;
    ensure!(
        replaced["new"] == "8" && replaced["state"] == "replaced",
        "{replaced}"
    );

    votes(&cluster, "FR", &[2, 3, 8]).await?;
    inflow.goes_on("after a node was replaced").await?;

    let batches = inflow.end(&cluster).await?;
    ensure!(batches > 5, "{batches} batches came in");
    let check = operated(&cluster, binary(), &["operator", "placement", "check"]).await?;
    ensure!(check["clean"] == true, "{check}");
    Ok(())
}

/// A vault is lost. After the grace period its replicas are recreated elsewhere automatically. If
/// it returns after all, the replicas stay where they have moved.
#[tokio::test(flavor = "multi_thread")]
async fn a_lost_node_is_replaced_after_the_grace() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    hurry(&cluster).await?;
    let mut seventh = Joiner::new(&cluster, binary(), 7, "eu")?;
    let join = [
        "operator",
        "join",
        "vault-7",
        "--region",
        "eu",
        "--address",
        &seventh.address,
    ];
    operated(&cluster, binary(), &join).await?;
    seventh.start()?;
    seventh.ready().await?;
    let snapshot = leave_a_snapshot_to_the_third_vault(&cluster).await?;

    let inflow = Inflow::begin(&cluster)?;
    inflow.goes_on("at first").await?;

    // Nothing moves during the grace period. The directory's leader must have heard from the vault.
    done(&cluster, "operator transfer --to vault-1").await?;
    third_vault_is(&cluster, "active", true).await?;
    cluster.stage.kill("vault-3").map_err(failed)?;
    a_trailing_vault_is_unhealthy(&cluster).await?;
    tokio::time::sleep(Duration::from_secs(3)).await;
    ensure!(
        voters(&cluster, "FR").await? == [1, 2, 3],
        "moved too early"
    );

    let config = ["operator", "autopilot", "config"];
    let grace = [
        "--last-contact-threshold",
        "1",
        "--dead-server-last-contact-threshold",
        "2",
    ];
    let grace = [&config[..], &grace].concat();
    let tried = operated(&cluster, binary(), &[&grace[..], &["--dry-run"]].concat()).await?;
    let said = tried["dry_run"].as_str().unwrap_or_default();
    ensure!(said.contains("silent for 2.0 s"), "{tried}");

    let cleanup = "operator autopilot config --yes --cleanup-dead-servers";
    done(&cluster, &format!("{cleanup} false")).await?;
    let set = operated(&cluster, binary(), &[&grace[..], &["--yes"]].concat()).await?;
    ensure!(
        set["dead_server_last_contact_threshold"] == "2.0 s",
        "{set}"
    );

    // The replicas of a lost vault stay where they are while the clean-up is off.
    third_vault_is(&cluster, "lost", false).await?;
    tokio::time::sleep(Duration::from_secs(3)).await;
    let kept = voters(&cluster, "FR").await?;
    ensure!(kept == [1, 2, 3], "moved to {kept:?} without the clean-up");

    done(&cluster, &format!("{cleanup} true")).await?;
    votes(&cluster, "FR", &[1, 2, 7]).await?;
    votes(&cluster, "DE", &[1, 2, 7]).await?;
    inflow.goes_on("after a node was lost").await?;

    let state = |nodes: &Value| {
        nodes
            .as_array()
            .into_iter()
            .flatten()
            .find(|node| node["name"] == "vault-3")
            .map(|node| node["state"].clone())
    };

    // Restore the default. Otherwise a vault that stalls for two seconds would count as lost too,
    // and its replicas would move to the one that returns.
    let default = ["--dead-server-last-contact-threshold", "300", "--yes"];
    operated(&cluster, binary(), &[&config[..], &default].concat()).await?;

    // A new leader of the directory has not heard from the vault either.
    eventually("another leader of the directory", PATIENCE, || async {
        let step_down = operated(&cluster, binary(), &["operator", "step-down"]);
        step_down.await.map(Some)
    })
    .await?;
    tokio::time::sleep(Duration::from_secs(2)).await;

    let members = operated(&cluster, binary(), &["operator", "members"]).await?;
    ensure!(state(&members) == Some("lost".into()), "{members}");
    let default = ["--last-contact-threshold", "10", "--yes"];
    operated(&cluster, binary(), &[&config[..], &default].concat()).await?;

    cluster.stage.start_one("vault-3").map_err(failed)?;
    cluster.ready("vault-3").await?;
    eventually("vault-3 back", PATIENCE, || async {
        let members = operated(&cluster, binary(), &["operator", "members"]).await?;
        Ok((state(&members) != Some("lost".into())).then_some(()))
    })
    .await?;
    votes(&cluster, "FR", &[1, 2, 7]).await?;
    inflow.goes_on("after it came back").await?;
    inflow.end(&cluster).await?;

    // The vault deletes even its last snapshot of FR, because that group runs on other vaults.
    let is_deleted = || async { Ok((!snapshot.exists()).then_some(())) };
    eventually("the expired snapshot to be deleted", PATIENCE, is_deleted).await?;

    let look = || async {
        let check = operated(&cluster, binary(), &["operator", "placement", "check"]).await?;
        Ok((check["clean"] == true).then_some(()))
    };
    eventually("nothing that does not belong there", PATIENCE, look).await
}
