//! Tests a partition that is down while a hold on one of its subjects is entered, and comes back
//! while its home group is down. It deletes nothing until it has learned of the hold, and does not
//! block other partitions in the meantime (docs/decisions/0008-partitions.md).
//!
//! The jurisdiction is allowed in both regions, so that one partition has three vaults to itself.
//! Records become due only when the test moves the clocks, so no retention sweep can come before
//! the hold.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::hold::{HoldStep, HoldView};
use bailiwick_casework::holds;
use bailiwick_casework::profile::read_policy;
use bailiwick_client::erasure::erase_subject;
use bailiwick_client::holds::{decide_hold, read_hold};
use bailiwick_commands::setup::NodesFile;
use bailiwick_devcluster::layout::{INTAKE, OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::change::PreservationPhase;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder, HoldStatement};
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::{
    PATIENCE, Running, cluster_at, eventually, failed, files, ip, prepared_blank_cluster, rewrite,
};
use bailiwick_types::{Category, Digest, Minute, NodeId, ShardId, Timestamp};

use super::{FORGOTTEN, PARTITIONS, binary, done, kept, prepare, text};

/// The vaults of each partition. A new group is placed on the vaults that have the fewest groups.
static PLACES: [[u64; 3]; PARTITIONS as usize] = [[1, 2, 3], [4, 5, 6], [1, 2, 3]];
/// The partition number of the home group.
const HOME: u16 = 0;
/// The partition that misses the hold.
const ABSENT: u16 = 1;
/// The partition that stays up with the home group.
const PRESENT: u16 = 2;
/// The age of all records. The policy keeps them for 365 days, so they are due in half an hour.
const AGE: Duration = Duration::from_secs(365 * 86_400 - 30 * 60);
/// How long the partition is watched while its home group is down. A new leader looks for due
/// records at once, and waits five seconds for the home group's answer.
const WATCHED: Duration = Duration::from_secs(8);

#[tokio::test(flavor = "multi_thread")]
async fn a_partition_that_missed_a_hold_keeps_the_held_record() -> anyhow::Result<()> {
    let (clocks, program) = Clocks::around(binary())?;
    let mut cluster = cluster_in_both_regions(&program).await?;
    let held = account_in(&cluster, "held", ABSENT)?;
    let unheld = account_in(&cluster, "unheld", ABSENT)?;
    let elsewhere = account_in(&cluster, "elsewhere", PRESENT)?;
    let seen = bailiwick_client::now().minus(AGE);
    let seen = Timestamp::from_seconds(seen.seconds()).to_string();
    let records =
        [&held, &unheld, &elsewhere].map(|account| ip(account, "FR", "192.0.2.46", 4600, &seen));
    cluster.put(records.into()).await?;

    the_partition_is_allowed_to_delete(&cluster).await?;

    // The hold is entered without the partition, and all three records become due.
    kill(&mut cluster, vaults_of(ABSENT))?;
    let hold = enter_hold(&cluster, &held).await?;
    clocks.forward(1)?;
    is_swept(&cluster, &elsewhere).await?;

    // With the home group down, nothing can tell the partition about the hold. Restart one of the
    // home group's vaults, because the directory needs it for a majority. Alone, it cannot lead the
    // home group.
    let (alone, others) = vaults_of(HOME).split_at(1);
    kill(&mut cluster, vaults_of(HOME))?;
    start(&mut cluster, alone)?;
    start(&mut cluster, vaults_of(ABSENT))?;
    the_partition_deletes_nothing(&cluster, &held).await?;

    // A single sweep covers both of the partition's records, so the held one has been considered
    // too.
    start(&mut cluster, others)?;
    is_swept(&cluster, &unheld).await?;
    ensure!(
        kept(&cluster, &held).await? == 1,
        "the held record was deleted"
    );

    the_first_person_agrees(&cluster, &hold)?;
    kill(&mut cluster, vaults_of(ABSENT))?;
    the_second_person_agrees(&cluster, &hold).await
}

/// Starts a cluster whose French partitions are on the vaults of [`PLACES`].
async fn cluster_in_both_regions(program: &str) -> anyhow::Result<Running> {
    let mut cluster = prepared_blank_cluster(program, |root| {
        prepare(root)?;
        trust_both_regions(root)
    })
    .await?;
    let operator = cluster.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&cluster.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;

    let policy = read_policy(&cluster.stage.layout.policy("FR"), home()).map_err(failed)?;
    let regions = vec!["eu".parse()?, "us".parse()?];
    operator
        .create_partitioned(home(), regions, 3, PARTITIONS, policy.digest())
        .await?;

    // The setup would create the jurisdiction again if it asked a vault that does not know it yet.
    for address in cluster.vaults() {
        let tls = cluster.tls(OPERATOR)?;
        eventually("the partitions on their vaults", PATIENCE, || async {
            let vault = cluster_at(vec![address.clone()], tls.clone());
            let described = vault.describe().await?;
            for (partition, vaults) in (0..PARTITIONS).zip(PLACES) {
                let shard = ShardId {
                    jurisdiction: home(),
                    partition,
                };
                let voters = &described.group(shard).context("a group")?.voters;
                ensure!(*voters == vaults.map(NodeId), "{shard} is on {voters:?}");
            }

            Ok(Some(()))
        })
        .await?;
    }

    cluster.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(cluster)
}

/// Adds the American vaults to the French voters in every trust file.
fn trust_both_regions(root: &Path) -> anyhow::Result<()> {
    bailiwick_tests::set_roster_regions(root, "FR", &["eu", "us"])?;
    for path in files(root)? {
        if path.ends_with("trust.toml") {
            rewrite(&path, |trust| {
                let american = trusted_voters(trust, "US")?.clone();
                trusted_voters(trust, "FR")?.extend(american);
                Ok(())
            })?;
        }
    }
    Ok(())
}

fn trusted_voters<'a>(
    trust: &'a mut toml::Table,
    code: &str,
) -> anyhow::Result<&'a mut Vec<toml::Value>> {
    trust["jurisdictions"]
        .as_array_mut()
        .context("a list")?
        .iter_mut()
        .find(|group| group["jurisdiction"].as_str() == Some(code))
        .and_then(|group| group["voters"].as_array_mut())
        .with_context(|| format!("the voters of {code}"))
}

/// Returns an account id whose records belong to this partition.
fn account_in(cluster: &Running, prefix: &str, partition: u16) -> anyhow::Result<String> {
    let mut number = 0_u32;
    loop {
        let account = format!("{prefix}-{number}");
        if partition_of(&cluster.subject(&account)?, PARTITIONS) == partition {
            return Ok(account);
        }
        number += 1;
    }
}

/// Enters a hold on an account's addresses. The command is of no use here, because it first looks
/// the account up.
async fn enter_hold(cluster: &Running, account: &str) -> anyhow::Result<HoldView> {
    let now = bailiwick_client::now();
    let order = HoldOrder {
        jurisdiction: home(),
        scope: vec![ScopeLine {
            subject: cluster.subject(account)?,
            categories: vec![Category::Ip],
            from: Minute(0),
            to: now.minute(),
        }],
        authority: INTAKE.parse()?,
        basis: "terms, section 4".to_owned(),
        entered_by: INTAKE.parse()?,
        placed_at: now,
        expires_at: now.plus(Duration::from_hours(10 * 24)),
        salt: [1; 32],
    };
    let step = HoldStep::Place {
        order: Box::new(order),
        origin: HoldOrigin::Moderation("mod-4712".to_owned()),
    };

    let intake = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let hold = holds::change(&intake, home(), step).await.map_err(failed)?;
    ensure!(hold.phase == PreservationPhase::Received, "{hold:?}");
    Ok(hold)
}

/// Has one of the two required people agree.
fn the_first_person_agrees(cluster: &Running, hold: &HoldView) -> anyhow::Result<()> {
    let hold = hold.id.to_string();
    let agree = ["hold", "agree", &hold, "--jurisdiction", "FR", "--yes"];
    let first = done(cluster, "anna", &agree)?;
    ensure!(text(&first, "state")? == "received", "{first}");
    Ok(())
}

/// Waits until the home group has allowed the partition to delete records, before which it refuses
/// every erasure. The permission lasts half a day, so from now on only the partition's check for
/// missed holds protects the record.
async fn the_partition_is_allowed_to_delete(cluster: &Running) -> anyhow::Result<()> {
    let intake = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let nobody = cluster.subject(&account_in(cluster, "nobody", ABSENT)?)?;
    eventually("the partition's first list", FORGOTTEN, || async {
        erase_subject(&intake, home(), nobody).await?;
        Ok(Some(()))
    })
    .await
}

/// Has the second person agree, which brings the hold into force. The call does not return while a
/// partition lacks the hold, so this waits for the hold's state instead.
async fn the_second_person_agrees(cluster: &Running, hold: &HoldView) -> anyhow::Result<()> {
    let profile = cluster.stage.profile("dora").map_err(failed)?;
    let (section, key) = profile.reviewer().map_err(failed)?;
    let statement = HoldStatement {
        hold: hold.id,
        action: HoldAction::Place,
        until: hold.until,
        root: Digest::default(),
    };
    let decision = HoldDecision::sign(statement, section.role, section.slot, &key);

    let dora = cluster.stage.cluster("dora").map_err(failed)?;
    let in_force = eventually("the hold in force", PATIENCE, || async {
        let view = read_hold(&dora, home(), hold.id).await?;
        Ok(view.is_some_and(|view| view.phase.holds()).then_some(()))
    });

    tokio::select! {
        waited = in_force => waited,
        answer = decide_hold(&dora, home(), decision) => {
            bail!("the decision was answered without the partition: {answer:?}")
        }
    }
}

/// Checks that the partition has a leader and two due records, but neither sweeps nor erases them.
async fn the_partition_deletes_nothing(cluster: &Running, held: &str) -> anyhow::Result<()> {
    eventually("a leader of the partition", FORGOTTEN, || async {
        deleted_and_unswept(cluster).await.map(Some)
    })
    .await?;

    let intake = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let erasure = erase_subject(&intake, home(), cluster.subject(held)?);
    let (answer, ()) = tokio::join!(
        tokio::time::timeout(WATCHED, erasure),
        tokio::time::sleep(WATCHED)
    );
    ensure!(
        !matches!(answer, Ok(Ok(_))),
        "the partition erased without its home group"
    );

    eventually("two records that wait for a sweep", PATIENCE, || async {
        let (deleted, unswept) = deleted_and_unswept(cluster).await?;
        ensure!(
            deleted == 0.0,
            "the partition deleted {deleted} records without its home group"
        );
        Ok((unswept == 2.0).then_some(()))
    })
    .await
}

/// Returns how many records the leader of [`ABSENT`] has deleted, and how many wait for a sweep.
/// These come from its metrics, because a look-up needs the home group.
async fn deleted_and_unswept(cluster: &Running) -> anyhow::Result<(f64, f64)> {
    let partition = ABSENT.to_string();
    let labels = [("jurisdiction", "FR"), ("partition", partition.as_str())];
    for number in vaults_of(ABSENT) {
        let scrape = cluster.scrape(&format!("vault-{number}")).await?;
        if scrape.value("bailiwick_group_leading", &labels) == Some(1.0) {
            let deleted = scrape.value("bailiwick_retention_deleted_records_total", &labels);
            let unswept = scrape.value("bailiwick_retention_unswept_records", &labels);
            return deleted.zip(unswept).context("the metrics of retention");
        }
    }
    bail!("the partition has no leader")
}

/// Waits until an account has no record left.
async fn is_swept(cluster: &Running, account: &str) -> anyhow::Result<()> {
    eventually(&format!("the sweep of {account}"), FORGOTTEN, || async {
        Ok((kept(cluster, account).await? == 0).then_some(()))
    })
    .await
}

fn vaults_of(partition: u16) -> &'static [u64] {
    &PLACES[usize::from(partition)]
}

fn kill(cluster: &mut Running, vaults: &[u64]) -> anyhow::Result<()> {
    for number in vaults {
        let name = format!("vault-{number}");
        cluster.stage.kill(&name).map_err(failed)?;
    }
    Ok(())
}

fn start(cluster: &mut Running, vaults: &[u64]) -> anyhow::Result<()> {
    for number in vaults {
        let name = format!("vault-{number}");
        cluster.stage.start_one(&name).map_err(failed)?;
    }
    Ok(())
}
