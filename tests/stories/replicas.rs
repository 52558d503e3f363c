//! Tests a jurisdiction whose replicas diverged under an earlier release. The current release must
//! detect and report that at its first start. Following docs/runbooks.md must repair it without
//! losing the records that only one side had. A leader that then loses rows, under correct
//! checksums, must neither deny those records nor fork the audit log.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{INTAKE, OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_storage::{Disk, OsDisk, RecordStore, RecordStoreOptions};
use bailiwick_tests::importing::{Import, import_file};
use bailiwick_tests::joiner::operated;
use bailiwick_tests::{Running, eventually, failed, french_cluster, inside, ip, window};
use bailiwick_types::store::{StoreError, Table, WriteStore};

/// The vaults that store the first jurisdiction. The first one ends up differing from the others.
const VAULTS: [&str; 3] = ["vault-1", "vault-2", "vault-3"];
const RECORDS: usize = 300;
/// The timeout for three vaults to start and compare their replicas a few times.
const PATIENCE: Duration = Duration::from_secs(90);

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

/// Runs a named block of docs/runbooks.md as an operator. Returns its exit code and output.
fn run(cluster: &Running, block: &str, folder: &Path) -> anyhow::Result<(Option<i32>, String)> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/runbooks.md");
    let text = std::fs::read_to_string(path)?;
    let (_, rest) = text
        .split_once(&format!("```console {block}\n"))
        .with_context(|| format!("docs/runbooks.md has no block {block}"))?;
    let (script, _) = rest.split_once("```").context("the block ends")?;
    let path = std::env::var("PATH").unwrap_or_default();
    let output = Command::new("sh")
        .args(["-euc", &script.replace("olga$ ", "")])
        .current_dir(folder)
        .env("PATH", format!("{}:{path}", folder.join("bin").display()))
        .env("BAILIWICK_PROFILE", cluster.stage.layout.profile(OPERATOR))
        .stdin(Stdio::null())
        .output()?;

    let said = [output.stdout, output.stderr].concat();
    Ok((
        output.status.code(),
        String::from_utf8_lossy(&said).into_owned(),
    ))
}

/// Opens a stopped vault's store of the first jurisdiction.
fn open_store(cluster: &Running, vault: &str) -> anyhow::Result<RecordStore> {
    let folder = cluster.root().join(vault).join("data/groups/1");
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(folder));
    let options = RecordStoreOptions::default();
    Ok(RecordStore::open(&disk, "records.redb", &options)?)
}

/// Makes a vault's store look as an earlier release left it, without digests. With `loses`, it also
/// removes some records.
fn as_earlier(cluster: &Running, vault: &str, loses: bool) -> anyhow::Result<()> {
    open_store(cluster, vault)?.write_durably(|rows| {
        let beside = Table::new(u16::MAX);
        for (key, _) in rows.scan_prefix(beside, b"digest", usize::MAX)? {
            rows.delete(beside, &key)?;
        }
        if loses { lose(rows) } else { Ok(()) }
    })?;
    Ok(())
}

/// Removes three records from the id index and the subject index.
fn lose(rows: &mut dyn WriteStore) -> Result<(), StoreError> {
    for ids in rows.tables()?.into_iter().filter(|table| table.kind == 26) {
        let subjects = Table::of_period(25, ids.period);
        let all = rows.scan_prefix(subjects, &[], usize::MAX)?;
        for (id, position) in rows.scan_prefix(ids, &[], 3)? {
            rows.delete(ids, &id)?;
            for (key, _) in all.iter().filter(|(key, _)| key.ends_with(&position)) {
                rows.delete(subjects, key)?;
            }
        }
    }
    Ok(())
}

/// Returns the reasons why a vault is not ready.
async fn lacks(cluster: &Running, vault: &str) -> anyhow::Result<String> {
    Ok(cluster.get(vault, "/readyz").await?.1)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_split_jurisdiction_is_named_at_the_first_start_and_mended() -> anyhow::Result<()> {
    let mut cluster = french_cluster(binary()).await?;
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    std::fs::create_dir(folder.join("bin"))?;
    std::os::unix::fs::symlink(binary(), folder.join("bin/bailiwick"))?;

    let file = import_file(&cluster.root().join("records.ndjson"), RECORDS)?;
    ensure!(
        Import::start(binary(), &cluster, &file)?
            .end(PATIENCE)
            .await?
    );

    let (code, said) = run(&cluster, "replicas-check", folder)?;
    ensure!(code == Some(0), "all have the same: {said}");

    for vault in VAULTS {
        cluster.stage.stop(vault).map_err(failed)?;
    }

    // The other two vaults lose records that only the first still has.
    for vault in VAULTS {
        as_earlier(&cluster, vault, vault != "vault-1")?;
    }

    for vault in VAULTS {
        cluster.stage.start_one(vault).map_err(failed)?;
    }

    eventually("the first vault to name itself", PATIENCE, || async {
        let lacks = lacks(&cluster, "vault-1").await?;
        Ok(lacks
            .contains("FR/0: this replica differs from most others at entry")
            .then_some(()))
    })
    .await?;

    let (code, said) = run(&cluster, "replicas-check", folder)?;
    ensure!(
        code == Some(1) && said.contains("FR/0 on vault-1: differs at entry"),
        "{said}"
    );

    let (code, said) = run(&cluster, "replicas-save", folder)?;
    ensure!(code == Some(0), "{said}");
    let (code, said) = run(&cluster, "replicas-compare", folder)?;
    ensure!(code == Some(0), "{said}");

    let only = std::fs::read(folder.join("saved/only.json"))?;
    let only: Vec<serde_json::Value> = serde_json::from_slice(&only)?;
    let is_lost = |line: &&serde_json::Value| {
        let file = line["only_in"].as_str().unwrap_or_default();
        line["kind"] == "record" && file.contains("saved/wrong")
    };
    ensure!(
        only.len() == 3 && only.iter().filter(is_lost).count() == 3,
        "{only:?}"
    );

    let (code, said) = run(&cluster, "replicas-rebuild", folder)?;
    ensure!(code == Some(0), "{said}");
    for vault in VAULTS {
        cluster.ready(vault).await?;
    }

    ensure!(
        Import::start(binary(), &cluster, &file)?
            .end(PATIENCE)
            .await?
    );

    let (code, said) = run(&cluster, "replicas-check", folder)?;
    ensure!(code == Some(0), "{said}");

    wrong_leader_makes_nothing_final(&mut cluster).await?;
    an_operator_settles_a_dispute(&mut cluster, folder).await
}

/// All three replicas differ, so none has a majority. The one that the operator chooses has every
/// record, and the others get its content.
async fn an_operator_settles_a_dispute(cluster: &mut Running, folder: &Path) -> anyhow::Result<()> {
    // vault-2 still lacks a row of its subject index.
    for vault in VAULTS {
        cluster.stage.stop(vault).map_err(failed)?;
    }
    for vault in VAULTS {
        as_earlier(cluster, vault, vault == "vault-1")?;
        cluster.stage.start_one(vault).map_err(failed)?;
    }

    // Each vault judges its own replica at its own time, and rebuilds it only after that.
    let cluster = &*cluster;
    eventually("all replicas to stop", PATIENCE, || async {
        let (_, said) = run(cluster, "replicas-check", folder)?;
        for verdict in ["vault-1: disputed", "vault-2: differs", "vault-3: disputed"] {
            ensure!(said.contains(verdict), "{said}");
        }
        Ok(Some(()))
    })
    .await?;

    for line in [
        "operator replicas choose vault-3",
        "operator replicas rebuild vault-1",
        "operator replicas rebuild vault-2",
    ] {
        let line = format!("{line} --jurisdiction FR --yes");
        operated(cluster, binary(), &Vec::from_iter(line.split(' '))).await?;
    }

    for vault in VAULTS {
        cluster.ready(vault).await?;
    }
    let (code, said) = run(cluster, "replicas-check", folder)?;
    ensure!(code == Some(0), "{said}");

    let request = cluster.request("hidden", "hidden-2").await?;
    ensure!(request.selection.count == 1, "it is {:?}", request.state);
    Ok(())
}

/// The leader lacks an account's row in its subject index, which no comparison has found yet.
/// Clerks get an error or the truth, and approvers never see the leader's empty selection.
async fn wrong_leader_makes_nothing_final(cluster: &mut Running) -> anyhow::Result<()> {
    const WRONG: &str = "vault-2";
    let record = ip("hidden", "FR", "192.0.2.171", 4171, &inside(window(), 2));
    cluster.put(vec![record]).await?;

    let subject = cluster.subject("hidden")?;
    let operator = async |cluster: &Running, words: &str| {
        let words: Vec<&str> = words.split(' ').collect();
        eventually("the operator's command", PATIENCE, || async {
            operated(cluster, binary(), &words).await.map(Some)
        })
        .await
    };

    let transfer = format!("operator transfer --jurisdiction FR --to {WRONG}");
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let days = (window().from.minute(), window().to.minute());
    let look_up = || async {
        let list = intake.look_up(home(), subject, days, 10, Some("hidden-1"));
        anyhow::Ok(Some(list.await?.labels.len()))
    };

    // The vault has applied the record once it can answer as the leader.
    operator(cluster, &transfer).await?;
    ensure!(eventually("a look-up", PATIENCE, look_up).await? == 1);

    cluster.stage.stop(WRONG).map_err(failed)?;
    let found = eventually("a look-up with one vault down", PATIENCE, look_up).await?;
    ensure!(found == 1);

    open_store(cluster, WRONG)?.write_durably(|rows| {
        for table in rows.tables()?.into_iter().filter(|table| table.kind == 25) {
            for (key, _) in rows.scan_prefix(table, &subject.0[..16], usize::MAX)? {
                rows.delete(table, &key)?;
            }
        }
        Ok(())
    })?;

    cluster.stage.start_one(WRONG).map_err(failed)?;
    cluster.ready(WRONG).await?;
    operator(cluster, &transfer).await?;

    let cluster = &*cluster;
    let order = || async { cluster.request("hidden", "hidden-1").await.map(Some) };
    let (found, request) = tokio::try_join!(
        eventually("a confirmed look-up", PATIENCE, look_up),
        eventually("a confirmed request", PATIENCE, order),
    )?;
    ensure!(found == 1, "the look-up found {found} records");
    ensure!(request.selection.count == 1, "it is {:?}", request.state);

    let log = std::fs::read_to_string(cluster.root().join(format!("logs/{WRONG}.log")))?;
    ensure!(log.contains("a voter contradicts"), "it never led");
    ensure!(lacks(cluster, WRONG).await?.contains("differs from most"));

    cluster
        .approve(request.id, &["anna", "ben", "dora", "emil"])
        .await?;
    ensure!(cluster.values(request.id).await? == ["192.0.2.171"]);

    for committee in ["workflow", "legal"] {
        for slot in 1..=3 {
            let evidence = format!("{committee}-{slot}/data/FR/fork-evidence");
            ensure!(!cluster.root().join(&evidence).exists(), "{evidence}");
        }
    }

    Ok(())
}
