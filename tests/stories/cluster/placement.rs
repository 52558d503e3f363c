//! Tests data residency. Both the directory and the vault itself refuse to put a group in a region
//! that its jurisdiction does not allow, and the placement check reports planted files.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_client::operator::Operator;
use bailiwick_client::{Cluster, ClusterOptions};
use bailiwick_consensus::{GroupKind, command_of_record};
use bailiwick_devcluster::layout::OPERATOR;
use bailiwick_devcluster::stage::home;
use bailiwick_shard::ownership::{CommandOwner, owner_of_command};
use bailiwick_storage::{Disk, LogRecord, OsDisk, Wal, WalOptions, inspect_entries};
use bailiwick_tests::joiner::{copy_folder, operated, refused};
use bailiwick_tests::lying_vault::LyingVault;
use bailiwick_tests::{PATIENCE, Running, cluster, eventually, failed, inside, ip, window};
use bailiwick_transport::{
    CallError, ConnectOptions, Connection, ExpectedPeer, Procedure, StreamError,
};
use bailiwick_types::{GroupId, NodeId, SessionId, ShardId, codec};

use super::binary;

/// The consensus crate's refusal code for a group that is not allowed on the receiving vault.
const MISPLACED: u16 = 3;

/// Runs the placement check on the data folders of stopped vaults. Returns whether they are clean,
/// and the output.
fn check(folders: &[PathBuf]) -> anyhow::Result<(bool, String)> {
    let mut command = Command::new(binary());
    command.args(["operator", "placement", "check"]);
    for folder in folders {
        command.arg("--data").arg(folder);
    }
    let ran = command.stdin(Stdio::null()).output()?;
    let said = [ran.stdout, ran.stderr].concat();
    let said = String::from_utf8_lossy(&said).into_owned();
    ensure!(matches!(ran.status.code(), Some(0 | 1)), "{said}");
    Ok((ran.status.success(), said))
}

/// Uses a real vault's certificate to send the French group to a vault in another region. Returns
/// the refusal's code.
async fn send_group(cluster: &Running, from: &str, to: usize) -> anyhow::Result<u16> {
    let tls = cluster.tls(from)?;
    let address = cluster.vaults().swap_remove(to - 1);
    let options = ConnectOptions::default();
    let node = Connection::connect(&address, &tls, ExpectedPeer::vault(), options).await?;
    let target = (GroupId(1), GroupKind::Shard(ShardId::home(home())));
    let header = codec::encode(&target)?.into();
    let (_sender, mut receiver) = node.open(Procedure::RaftAppend, header).await?;
    match receiver.recv().await {
        Err(StreamError::Refused(CallError::Refused { code, .. })) => Ok(code),
        other => anyhow::bail!("not refused: {other:?}"),
    }
}

/// Copies a block of French records from one vault's Raft log to another's, under the US group's
/// id. Returns the block's session id.
fn plant_block(from: &Path, to: &Path) -> anyhow::Result<SessionId> {
    let mut found = None;
    for entry in std::fs::read_dir(from.join("wal"))? {
        let bytes = std::fs::read(entry?.path())?;
        inspect_entries(&bytes, |group, record| {
            let owner = command_of_record(record)
                .ok()
                .flatten()
                .map(|command| owner_of_command(&command));
            if let (GroupId(1), Some(CommandOwner::Blocks(sessions))) = (group, owner)
                && let [sid] = sessions[..]
            {
                found = Some((sid, record.to_vec()));
            }
        });
    }

    let (sid, record) = found.context("a block in the French log")?;
    let disk: Arc<dyn Disk> = Arc::new(OsDisk::new(to.to_owned()));
    let wal = Wal::open(disk, WalOptions::new(NodeId(4)))?;
    let group = wal.group(GroupId(3));
    let index = group.state().last.context("an American log")? + 1;
    let payload = record.into();
    let (sender, receiver) = std::sync::mpsc::channel();
    let done = Box::new(move |written| drop(sender.send(written)));
    group.append(vec![LogRecord { index, payload }], done);
    receiver.recv()??;
    wal.close();

    Ok(sid)
}

/// Freezes DE with one listed voter at a time. At least one of the German vaults is a follower. For
/// the caller that lists the American vault, the real leader is a stranger whose word does not
/// count.
async fn only_a_listed_voter_confirms_a_freeze(cluster: &Running) -> anyhow::Result<()> {
    for (voter, confirms) in [("vault-1", true), ("vault-2", true), ("vault-4", false)] {
        let operator = Operator::new(Cluster::new(ClusterOptions {
            seeds: cluster.vaults(),
            tls: cluster.tls(OPERATOR)?,
            deadline: if confirms {
                PATIENCE
            } else {
                Duration::from_secs(5)
            },
        }));
        let voters = [voter.parse()?].into();
        let frozen = operator.freeze_and_confirm("DE".parse()?, "a drill", &voters);
        ensure!(frozen.await? == confirms, "{voter}");
    }
    Ok(())
}

async fn a_false_leaders_error_does_not_end_a_freeze(cluster: &Running) -> anyhow::Result<()> {
    let garble = |operation, reply: bytes::Bytes| match operation {
        Procedure::Freeze => bytes::Bytes::from_static(b"malformed"),
        _ => reply,
    };
    let liar = LyingVault::start(cluster, &[OPERATOR], Arc::new(garble)).await?;
    let reach = Cluster::new(ClusterOptions {
        seeds: vec![liar.address.clone()],
        tls: cluster.tls(OPERATOR)?,
        deadline: PATIENCE,
    });
    let operator = Operator::new(reach.clone());
    ensure!(
        operator
            .freeze("DE".parse()?, true, "a drill")
            .await
            .is_err()
    );

    // The client still has the false description.
    reach.set_seeds(cluster.vaults());
    let voters = ["vault-1".parse()?].into();
    ensure!(
        operator
            .freeze_and_confirm("DE".parse()?, "a drill", &voters)
            .await?
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn disallowed_placement_is_refused_and_planted_files_are_reported() -> anyhow::Result<()> {
    let mut cluster = cluster(binary(), &[]).await?;
    let record = |n: u32| {
        ip(
            "resident",
            "FR",
            "192.0.2.9",
            1000 + n,
            &inside(window(), 2),
        )
    };
    cluster.put((0..50).map(record).collect()).await?;

    // The directory refuses.
    let nowhere = [
        "operator",
        "jurisdiction",
        "change",
        "FR",
        "--region",
        "mars",
        "--yes",
    ];
    let why = refused(&cluster, binary(), &nowhere).await?;
    ensure!(why.contains("0 nodes are in the allowed regions"), "{why}");

    let promote = [
        "operator",
        "raft",
        "promote",
        "vault-4",
        "--jurisdiction",
        "FR",
        "--yes",
    ];
    let why = refused(&cluster, binary(), &promote).await?;
    ensure!(
        why.contains("is in us, which the jurisdiction does not allow"),
        "{why}"
    );

    // A dry run changes nothing.
    let dry = ["operator", "jurisdiction", "retire", "FR", "--dry-run"];
    let tried = bailiwick_tests::joiner::operate(&cluster, binary(), &dry).await?;
    ensure!(tried.status.success(), "{tried:?}");

    let list = operated(&cluster, binary(), &["operator", "jurisdiction", "list"]).await?;
    let states = list.as_array().context("a list")?.iter();
    ensure!(
        states.clone().count() == 3 && states.clone().all(|j| j["state"] == "serving"),
        "{list}"
    );

    // The vault itself refuses a misplaced group, even from the vaults that really have that group.
    for from in ["vault-1", "vault-2"] {
        let code = send_group(&cluster, from, 4).await?;
        ensure!(code == MISPLACED, "{from}: {code}");
    }

    only_a_listed_voter_confirms_a_freeze(&cluster).await?;
    a_false_leaders_error_does_not_end_a_freeze(&cluster).await?;

    // Each replica's placement has an explanation, and no data is anywhere else.
    let explain = ["operator", "placement", "explain", "--jurisdiction", "FR"];
    let explained = operated(&cluster, binary(), &explain).await?;
    let replicas = explained.as_array().context("a list")?;
    ensure!(replicas.len() == 3, "{explained}");

    let allowed = |replica: &serde_json::Value| {
        replica["region"] == "eu" && replica["why"] == "one of 3 voters; eu is allowed"
    };
    ensure!(replicas.iter().all(allowed), "{explained}");

    let live = operated(&cluster, binary(), &["operator", "placement", "check"]).await?;
    ensure!(live["clean"] == true, "{live}");

    // The check also works on the files of stopped vaults.
    let data = |n: usize| cluster.root().join(format!("vault-{n}/data"));
    let folders: Vec<PathBuf> = (1..=6).map(data).collect();

    // A new group writes segment files only after it has adopted the newest command version.
    eventually("a segment file", PATIENCE * 3, || async {
        let names = std::fs::read_dir(folders[0].join("groups/1"))?;
        let mut paths = names.flatten().map(|entry| entry.path());
        Ok(paths.find(|path| path.extension().is_some_and(|end| end == "rows")))
    })
    .await?;

    for n in 1..=6 {
        cluster.stage.stop(&format!("vault-{n}")).map_err(failed)?;
    }

    let (clean, said) = check(&folders)?;
    ensure!(clean, "{said}");
    let american = &folders[3];

    // Plant a group's folder, then its store in place of another group's, then a Raft log segment,
    // and finally an arbitrary file.
    let planted = american.join("groups/1");
    copy_folder(&folders[0].join("groups/1"), &planted)?;

    let (clean, said) = check(&folders)?;
    ensure!(
        !clean && said.contains("vault-4: groups/1/records.redb: group 1 is FR"),
        "{said}"
    );

    std::fs::remove_dir_all(&planted)?;
    let own = american.join("groups/3/records.redb");
    let kept = std::fs::read(&own)?;
    std::fs::copy(folders[0].join("groups/1/records.redb"), &own)?;

    let (clean, said) = check(&folders)?;
    ensure!(
        !clean && said.contains("a record store of FR/0 instead of group 3, US/0"),
        "{said}"
    );

    std::fs::write(&own, kept)?;

    // A single segment file is recognised in another group's folder.
    let segment = bailiwick_tests::files(&folders[0].join("groups/1"))?
        .into_iter()
        .find(|path| path.extension().is_some_and(|end| end == "rows"))
        .context("a segment file")?;

    let planted = american.join("groups/3/records.redb.99999999.rows");
    std::fs::copy(segment, &planted)?;
    let (clean, said) = check(&folders)?;
    ensure!(
        !clean && said.contains("it belongs to the record store of group 1"),
        "{said}"
    );

    std::fs::remove_file(&planted)?;

    // A planted store is found under another file name too.
    for (from, name, said_of_it) in [
        (
            "records.redb",
            "3/records.redb.old",
            "not a file of a group",
        ),
        ("records.redb", "3/records.redb.new", "an unfinished store"),
    ] {
        let planted = american.join("groups").join(name);
        std::fs::copy(folders[0].join("groups/1").join(from), &planted)?;
        let (clean, said) = check(&folders)?;
        let named = format!("vault-4: groups/{name}: {said_of_it}");
        ensure!(!clean && said.contains(&named), "{said}");
        std::fs::remove_file(&planted)?;
    }

    let segment = std::fs::read_dir(folders[0].join("wal"))?
        .next()
        .context("a segment")??
        .path();
    let planted = american.join("wal/00000000000000ff.wal");
    std::fs::copy(segment, &planted)?;

    let (clean, said) = check(&folders)?;
    ensure!(
        !clean && said.contains("wal/00000000000000ff.wal: group 1 is FR"),
        "{said}"
    );

    std::fs::remove_file(&planted)?;

    // A French block under the id of an allowed group is found, because the check does not trust
    // the id.
    let log = american.join("wal");
    let kept = american.with_file_name("wal-as-it-was");
    copy_folder(&log, &kept)?;

    let planted = plant_block(&folders[0], american)?;
    let (clean, said) = check(&folders)?;
    let named = format!("1 blocks of records in the log of group 3, US/0, under session {planted}");
    ensure!(!clean && said.contains(&named), "{said}");
    ensure!(said.contains("of group 1, FR/0"), "whose it is: {said}");

    // The US vault's folder alone is enough to report the block, though not to tell which group it
    // belongs to.
    let (clean, said) = check(std::slice::from_ref(american))?;
    ensure!(!clean && said.contains(&named), "{said}");

    std::fs::remove_dir_all(&log)?;
    std::fs::rename(&kept, &log)?;
    std::fs::write(american.join("groups/notes.txt"), "addresses")?;

    let (clean, said) = check(&folders)?;
    ensure!(
        !clean && said.contains("vault-4: groups/notes.txt: not a file of a vault node"),
        "{said}"
    );

    std::fs::remove_file(american.join("groups/notes.txt"))?;
    let (clean, said) = check(&folders)?;
    ensure!(clean, "as before: {said}");
    Ok(())
}
