//! Tests the changes that take two operators and a day: a new region, retirement and deletion. A
//! retired jurisdiction accepts no new data. Its data can be deleted only while it is frozen, and
//! only after both operators have stated the exact number of remaining records.

use std::path::PathBuf;

use anyhow::{Context, ensure};
use bailiwick_api::cluster::Accepted;
use bailiwick_client::operator::Operator;
use bailiwick_devcluster::layout::{OPERATOR, SECOND_OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::residency::Residency;
use bailiwick_shard::directory::{ChangeJurisdiction, DirectoryCommandBody};
use bailiwick_tests::joiner::{done_as, operate, operated, refused};
use bailiwick_tests::{Running, cluster, eventually, files, rewrite, set_roster_regions};
use bailiwick_topology::ClusterView;
use bailiwick_transport::Procedure;
use bailiwick_types::{CommandKey, Jurisdiction, ShardId};
use bailiwick_vault::calls::CHANGE_RESIDENCY;

use super::binary;
use super::desk::{RETURN, put, stored};

/// The number of records that the jurisdiction still has.
const RECORDS: u32 = 9;
const DELETE: [&str; 5] = ["operator", "jurisdiction", "retire", "FR", "--delete-data"];

async fn not_deleted(cluster: &Running, more: &[&str], why: &str) -> anyhow::Result<()> {
    let said = refused(cluster, binary(), &[&DELETE, more].concat()).await?;
    ensure!(said.contains(why), "expected {why:?}: {said}");
    ensure!(
        stored(cluster).await? == u64::from(RECORDS),
        "nothing is deleted"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_jurisdiction_with_records_is_deleted_only_frozen_and_by_their_count()
-> anyhow::Result<()> {
    let (clocks, program) = bailiwick_tests::clocks::Clocks::around(binary())?;
    let mut cluster = cluster(&program, &[]).await?;
    put(&cluster, "resident", RECORDS).await?;

    let snapshot = scheduled_snapshot(&mut cluster, &program).await?;
    not_deleted(&cluster, &["--yes"], "FR is serving").await?;
    let retire = ["operator", "jurisdiction", "retire", "FR", "--yes"];
    let widen = "operator jurisdiction change DE --region eu --region us --yes";
    let widen: Vec<&str> = widen.split(' ').collect();
    let said = refused(&cluster, binary(), &widen).await?;
    ensure!(
        said.contains("the roster does not allow DE in the region us"),
        "{said}"
    );

    set_roster_regions(cluster.root(), "DE", &["eu", "us"])?;
    eventually("the new roster", RETURN, || async {
        operated(&cluster, binary(), &widen).await.map(Some)
    })
    .await?;

    for command in [&retire[..], &widen[..]] {
        for _ in 0..2 {
            let first = operated(&cluster, binary(), command).await?;
            ensure!(first["awaits"] == "a second operator", "{first}");
        }

        let second = done_as(&cluster, binary(), SECOND_OPERATOR, command).await?;
        ensure!(
            second["state"] == "serving" && second["regions"] == "eu",
            "{second}"
        );
    }

    one_operator_changes_no_directory(&cluster).await?;
    clocks.forward(25)?;
    germany_enters_a_region(&cluster, &program).await?;
    eventually("the retirement", RETURN, || async {
        let list = operated(&cluster, binary(), &["operator", "jurisdiction", "list"]).await?;
        Ok(list.to_string().contains("retired").then_some(()))
    })
    .await?;

    // The edge gets no more sessions for the retired jurisdiction, but still becomes ready for the
    // others.
    cluster.restart("edge-1").await?;
    not_deleted(&cluster, &["--yes", "--force", "9"], "FR is not frozen").await?;

    let freeze = ["operator", "freeze", "FR", "--reason", "it ends", "--yes"];
    let frozen = operate(&cluster, binary(), &freeze).await?;
    ensure!(frozen.status.success(), "{frozen:?}");

    eventually("a freeze that every node knows", RETURN, || async {
        let said = refused(&cluster, binary(), &[&DELETE[..], &["--yes"]].concat()).await?;
        Ok(said.contains("still has 9 records").then_some(()))
    })
    .await?;
    not_deleted(
        &cluster,
        &["--yes", "--force", "8"],
        "--force says 8 records",
    )
    .await?;

    let counted = ["--force", "9", "--dry-run"];
    let tried = operate(&cluster, binary(), &[&DELETE[..], &counted].concat()).await?;
    let said = String::from_utf8_lossy(&tried.stderr).into_owned();
    ensure!(
        tried.status.success() && said.contains("9 records"),
        "{said}"
    );
    ensure!(stored(&cluster).await? == u64::from(RECORDS), "a dry run");

    let forced = ["--force", "9", "--yes"];
    for _ in 0..2 {
        not_deleted(&cluster, &forced, "1 of 2 operators have agreed").await?;
    }

    needs_its_signing_key(&cluster).await?;
    let delete = [&DELETE[..], &forced].concat();
    let second = done_as(&cluster, binary(), SECOND_OPERATOR, &delete).await;
    let said = format!("{:#}", second.err().context("deleted without a delay")?);
    ensure!(said.contains("can be deleted from"), "{said}");

    the_directory_refuses(&cluster).await?;
    ensure!(snapshot.exists(), "a retired jurisdiction keeps its files");
    operators_agree_that_germany_leaves_a_region(&cluster).await?;
    clocks.forward(50)?;
    eventually("the deletion", RETURN, || async {
        let ran = operate(&cluster, binary(), &delete).await?;
        Ok(ran.status.success().then_some(()))
    })
    .await?;

    eventually("nothing left of it", RETURN, || async {
        Ok((stored(&cluster).await? == 0 && !snapshot.exists()).then_some(()))
    })
    .await?;

    germany_has_left_the_region(&cluster, &program).await
}

/// Gives vault-1 a folder for scheduled snapshots, and returns a snapshot of FR in it.
async fn scheduled_snapshot(cluster: &mut Running, program: &str) -> anyhow::Result<PathBuf> {
    let folder = cluster.root().join("scheduled");
    let out = folder.display().to_string();
    let save = [
        "operator",
        "snapshot",
        "save",
        "--jurisdiction",
        "FR",
        "--out",
        &out,
    ];
    operated(cluster, program, &save).await?;

    let snapshot = files(&folder)?.pop().context("a snapshot")?;
    rewrite(&cluster.root().join("vault-1/vault-1.toml"), |config| {
        let section: toml::Table =
            "folder = '../scheduled'\nevery_seconds = 86400\nkeep = 30".parse()?;
        config.insert("snapshots".into(), section.into());
        Ok(())
    })?;
    cluster.restart("vault-1").await?;

    Ok(snapshot)
}

/// Checks that an operator can neither skip the groups, nor consent without a signing key.
async fn one_operator_changes_no_directory(cluster: &Running) -> anyhow::Result<()> {
    let reach = cluster.as_peer(cluster.tls(OPERATOR)?);
    let view: ClusterView = reach.call(None, Procedure::ReadDirectory, &()).await?;
    let jurisdiction = home();
    let expected = view.jurisdiction(home()).context("it is listed")?.version;
    let abroad = vec!["us".parse()?];
    let change = ChangeJurisdiction {
        jurisdiction,
        expected,
        allowed_regions: Some(abroad),
        replicas: None,
        policy: None,
    };

    for body in [
        DirectoryCommandBody::ChangeJurisdiction(change),
        DirectoryCommandBody::RetireJurisdiction {
            jurisdiction,
            expected,
        },
    ] {
        let message = (CommandKey([2; 16]), body);
        let sent: Result<Accepted, _> =
            reach.call(None, Procedure::ChangeDirectory, &message).await;
        let refused = sent.err().context("changed without the groups")?;
        ensure!(refused.code() == Some("change-two-persons"), "{refused}");
    }

    let shard = ShardId::home(jurisdiction);
    let message = (shard, Residency::new(vec!["eu".parse()?], 1, false));
    let sent = reach.send(shard, CHANGE_RESIDENCY.unsigned(), &message);
    let said = sent
        .await
        .err()
        .context("agreed without a key")?
        .to_string();
    ensure!(said.contains("`signing_key`"), "{said}");
    Ok(())
}

/// Sends the directory the command with which programs up to 1.2.0 give DE five replicas.
async fn an_earlier_program_adds_replicas(cluster: &Running) -> anyhow::Result<()> {
    let reach = cluster.as_peer(cluster.tls(OPERATOR)?);
    let jurisdiction: Jurisdiction = "DE".parse()?;
    let expected = eventually("the new region", RETURN * 2, || async {
        let view: ClusterView = reach.call(None, Procedure::ReadDirectory, &()).await?;
        let entry = view.jurisdiction(jurisdiction).context("it is listed")?;
        Ok((entry.allowed_regions.len() == 2).then_some(entry.version))
    })
    .await?;
    let change = ChangeJurisdiction {
        jurisdiction,
        expected,
        allowed_regions: None,
        replicas: Some(5),
        policy: None,
    };

    let message = (
        CommandKey([3; 16]),
        DirectoryCommandBody::ChangeJurisdiction(change),
    );
    let Accepted = reach
        .call(None, Procedure::ChangeDirectory, &message)
        .await?;

    Ok(())
}

/// Checks that the confirmed change of DE takes effect by itself, and that the audit log has
/// each of its steps, and the download of a snapshot.
async fn germany_enters_a_region(cluster: &Running, program: &str) -> anyhow::Result<()> {
    an_earlier_program_adds_replicas(cluster).await?;
    let explain = ["operator", "placement", "explain", "--jurisdiction", "DE"];
    eventually("five voters", RETURN * 2, || async {
        let replicas = operated(cluster, binary(), &explain).await?;
        let voters = replicas
            .as_array()
            .context("a list")?
            .iter()
            .filter(|it| it["role"] == "voter" || it["role"] == "leader");
        Ok((voters.count() == 5).then_some(()))
    })
    .await?;

    let narrow = "operator jurisdiction change DE --region eu --yes";
    let said = refused(cluster, binary(), &narrow.split(' ').collect::<Vec<_>>()).await?;
    ensure!(
        said.contains("3 nodes are in the allowed regions"),
        "{said}"
    );

    // A roster without the region reports its replicas.
    set_roster_regions(cluster.root(), "DE", &["eu"])?;
    eventually("the report", RETURN, || async {
        let checked = operate(cluster, binary(), &["operator", "placement", "check"]).await?;
        let said = String::from_utf8([checked.stdout, checked.stderr].concat())?;
        ensure!(said.contains("DE/0 still has the region us"), "{said}");
        Ok(Some(()))
    })
    .await?;

    set_roster_regions(cluster.root(), "DE", &["eu", "us"])?;
    let folder = cluster.root().join("saved").display().to_string();
    let save = [
        "operator",
        "snapshot",
        "save",
        "--jurisdiction",
        "DE",
        "--node",
        "2",
        "--out",
        &folder,
    ];
    operated(cluster, program, &save).await?;

    eventually("the leaves", RETURN, || async {
        let log = operated(cluster, program, &["log", "tail", "DE", "-n", "1000"]).await?;
        let log = log.to_string();
        for said in [
            "adopts: regions eu; replicas 3",
            "operator-1 proposes: regions eu, us; replicas 3",
            "operator-2 confirms: regions eu, us; replicas 3",
            "applies: regions eu, us; replicas 3",
            "operator-1 applies: regions eu, us; replicas 5",
            "operator-1 downloaded a snapshot of DE/0",
        ] {
            ensure!(log.contains(said), "{said}: {log}");
        }

        Ok(Some(()))
    })
    .await
}

/// Has both operators take DE out of the region us again. It must also go back to three replicas,
/// so the change takes a day.
async fn operators_agree_that_germany_leaves_a_region(cluster: &Running) -> anyhow::Result<()> {
    let narrow = "operator jurisdiction change DE --region eu --replicas 3 --yes";
    let narrow = Vec::from_iter(narrow.split(' '));
    for operator in [OPERATOR, SECOND_OPERATOR] {
        done_as(cluster, binary(), operator, &narrow).await?;
    }
    Ok(())
}

/// Checks that the audit log reports the end of the move, and that no replica is abroad by then.
async fn germany_has_left_the_region(cluster: &Running, program: &str) -> anyhow::Result<()> {
    eventually("the end of the move", RETURN * 2, || async {
        let log = operated(cluster, program, &["log", "tail", "DE", "-n", "1000"]).await?;
        let said = "completes the move to: regions eu; replicas 3";
        ensure!(log.to_string().contains(said), "{log}");
        Ok(Some(()))
    })
    .await?;

    let explain = ["operator", "placement", "explain", "--jurisdiction", "DE"];
    let replicas = operated(cluster, binary(), &explain).await?;
    let listed = replicas.as_array().context("a list")?;
    let regions = Vec::from_iter(listed.iter().map(|replica| &replica["region"]));
    ensure!(regions == ["eu"; 3], "{replicas}");
    Ok(())
}

/// Checks that an operator's TLS certificate alone does not end a freeze.
async fn needs_its_signing_key(cluster: &Running) -> anyhow::Result<()> {
    let signers = operated(cluster, binary(), &["operator", "signers", "FR"]).await?;
    ensure!(
        signers["operators"] == "operator-1, operator-2",
        "{signers}"
    );
    let keyless = Operator::new(cluster.as_peer(cluster.tls(OPERATOR)?));
    let unfrozen = keyless.freeze(home(), false, "no key").await;
    let said = unfrozen
        .err()
        .context("unfrozen without a key")?
        .to_string();
    ensure!(said.contains("`signing_key`"), "{said}");
    Ok(())
}

/// Checks that a caller cannot skip the consent by changing the directory itself.
async fn the_directory_refuses(cluster: &Running) -> anyhow::Result<()> {
    let reach = cluster.as_peer(cluster.tls(OPERATOR)?);
    let view: ClusterView = reach.call(None, Procedure::ReadDirectory, &()).await?;
    let body = DirectoryCommandBody::DeleteJurisdiction {
        jurisdiction: home(),
        expected: view.jurisdiction(home()).context("it is listed")?.version,
    };
    let message = (CommandKey([1; 16]), body);
    let deleted: Result<Accepted, _> = reach.call(None, Procedure::ChangeDirectory, &message).await;
    let refused = deleted.err().context("deleted without consent")?;
    ensure!(refused.code() == Some("deletion-refused"), "{refused}");
    Ok(())
}
