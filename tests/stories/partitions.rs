//! Tests a jurisdiction with three partitions on real processes. Each subject's records are in one
//! partition, and opening them takes the same approvals as in a jurisdiction with a single group.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use anyhow::{Context, ensure};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::auditor::read_log;
use bailiwick_client::calls;
use bailiwick_client::erasure::erase_subject;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{AUDITOR, EDGE, INTAKE, RECIPIENT, name};
use bailiwick_devcluster::policies::DRILLED;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::evidence::PartPage;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::partition::partition_of;
use bailiwick_envelope::retraction::{RecordFilter, Retraction};
use bailiwick_envelope::retraction_review::{Amount, Protection};
use bailiwick_tests::joiner::{done_as, operate, operated, refused};
use bailiwick_tests::lying_vault::{LyingVault, Tricks};
use bailiwick_tests::{
    PATIENCE, Running, Size, ciphertexts, cluster_with_partitions_in, eventually, failed, inside,
    ip, partitioned_cluster, phone, window,
};
use bailiwick_threshold::pseudonym;
use bailiwick_transport::Procedure;
use bailiwick_types::{Digest, Minute, Role, ShardId, codec};

const COUNT: u16 = 3;
/// The number of subjects, which is enough for every partition to have some.
const SUBJECTS: u8 = 48;
const BOTH_QUORUMS: [&str; 4] = ["anna", "ben", "dora", "emil"];

fn account(number: u8) -> String {
    format!("subject-{number}")
}

fn partition(cluster: &Running, number: u8) -> anyhow::Result<u16> {
    Ok(partition_of(&cluster.subject(&account(number))?, COUNT))
}

/// Returns the number of the first subject in each partition.
fn one_of_each(cluster: &Running) -> anyhow::Result<BTreeMap<u16, u8>> {
    let mut found = BTreeMap::new();
    for number in 0..SUBJECTS {
        found.entry(partition(cluster, number)?).or_insert(number);
    }
    ensure!(found.len() == usize::from(COUNT), "{found:?}");
    Ok(found)
}

/// Stores a phone number and an IP address for every subject, both derived from its number.
async fn fill(cluster: &Running) -> anyhow::Result<()> {
    let at = |minutes| inside(window(), minutes);
    let mut records = Vec::new();
    for number in 0..SUBJECTS {
        let port = 4000 + u32::from(number);
        let address = format!("192.0.2.{number}");
        let digits = format!("+336123456{number:02}");
        records.push(ip(&account(number), "FR", &address, port, &at(2)));
        records.push(phone(&account(number), "FR", &digits, &at(3)));
    }
    cluster.put(records).await
}

fn values_of(numbers: &[u8]) -> Vec<String> {
    let of = |number: &u8| {
        [
            format!("+336123456{number:02}"),
            format!("192.0.2.{number}"),
        ]
    };
    let mut values: Vec<String> = numbers.iter().flat_map(of).collect();
    values.sort();
    values
}

/// Waits until every French group has a leader. Returns each partition's number of records, and
/// whether all are frozen.
async fn groups(cluster: &Running) -> anyhow::Result<(BTreeMap<u16, u64>, bool)> {
    eventually("a leader of every group", PATIENCE, || async {
        let (records, frozen) = led_groups(cluster).await?;
        Ok((records.len() == usize::from(COUNT)).then_some((records, frozen)))
    })
    .await
}

/// Returns the number of records of each French partition that has a leader, and whether all of
/// those are frozen.
async fn led_groups(cluster: &Running) -> anyhow::Result<(BTreeMap<u16, u64>, bool)> {
    let nodes = cluster.stage.operator().map_err(failed)?.status().await?;
    let mut records = BTreeMap::new();
    let mut frozen = true;
    for (node, status) in nodes {
        for group in status.context("a status")?.groups {
            let leads = group.leader == Some(node.id);
            if let Some(shard) = group.shard.filter(|shard| shard.jurisdiction == home())
                && leads
            {
                records.insert(shard.partition, group.records);
                frozen &= group.frozen;
            }
        }
    }
    Ok((records, frozen))
}

#[tokio::test(flavor = "multi_thread")]
async fn records_of_every_partition_open_when_both_quorums_act() -> anyhow::Result<()> {
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let mut cluster = partitioned_cluster(binary, COUNT).await?;
    fill(&cluster).await?;
    every_subject_is_in_one_group(&cluster).await?;
    one_subject_of_another_partition(&cluster).await?;
    subjects_of_all_partitions(&cluster).await?;
    a_freeze_and_a_recall_reach_every_partition(&cluster).await?;
    a_lost_leader_of_a_partition(&mut cluster).await?;
    a_vault_that_shows_an_unlogged_block_is_refused(&mut cluster).await?;
    new_sessions_after_restarts(&mut cluster).await?;
    the_log_commits_to_the_partitions(&cluster).await?;
    every_partition_erases_without_a_retention(&cluster).await?;
    leaders_of_partitions_hand_over(&cluster, binary).await?;
    a_revoked_edge_stores_nothing_anywhere(&cluster, binary).await
}

async fn every_subject_is_in_one_group(cluster: &Running) -> anyhow::Result<()> {
    let mut expected: BTreeMap<u16, u64> = BTreeMap::new();
    for number in 0..SUBJECTS {
        *expected.entry(partition(cluster, number)?).or_default() += 2;
    }
    let (records, _) = groups(cluster).await?;
    ensure!(records == expected, "{records:?}, not {expected:?}");
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    for number in one_of_each(cluster)?.into_values() {
        let subject = cluster.subject(&account(number))?;
        let all = (Minute(0), Minute(u32::MAX));
        let listed = intake.look_up(home(), subject, all, 10, None).await?;
        ensure!(listed.labels.len() == 2, "{number}: {:?}", listed.labels);
    }
    Ok(())
}

/// Checks that a subject outside the home group opens only with both quorums, and then yields
/// exactly the requested records.
async fn one_subject_of_another_partition(cluster: &Running) -> anyhow::Result<()> {
    let subjects = one_of_each(cluster)?;
    let number = subjects[&2];
    let request = cluster.request(&account(number), "part-1").await?;
    ensure!(request.selection.count == 2, "{}", request.selection.count);

    cluster.opens_nothing(request.id).await?;
    cluster
        .approve(request.id, &["anna", "ben", "chloe"])
        .await?;
    cluster.opens_nothing(request.id).await?;
    cluster.approve(request.id, &["dora"]).await?;
    cluster.opens_nothing(request.id).await?;

    let desk = cluster.stage.cluster(RECIPIENT).map_err(failed)?;
    let early = ciphertexts(&desk, 2, request.id).await;
    ensure!(early.is_err(), "no ciphertext before a release: {early:?}");

    cluster.approve(request.id, &["emil"]).await?;
    let out = cluster.values(request.id).await?;
    ensure!(out == values_of(&[number]), "{out:?}");
    Ok(())
}

/// Checks that an order about one subject from each partition takes a single request, review and
/// disclosure.
async fn subjects_of_all_partitions(cluster: &Running) -> anyhow::Result<()> {
    let subjects: Vec<u8> = one_of_each(cluster)?.into_values().collect();
    let mut request = cluster
        .request(&account(subjects[0]), "part-2")
        .await?
        .request;
    let line = request.scope[0].clone();
    request.scope.clear();

    for number in &subjects {
        let mut line = line.clone();
        line.subject = cluster.subject(&account(*number))?;
        request.scope.push(line);
    }

    // A request's scope must be sorted by subject.
    request.scope.sort_by_key(|line| line.subject);
    request.reference = "part-3".to_owned();
    request.salt = rand::random();

    let accounts: Vec<String> = subjects.iter().map(|number| account(*number)).collect();
    let copies = cluster.seal(&mut request, &accounts).await?;
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let view = intake.submit(request.clone(), None, copies.clone()).await?;
    ensure!(view.selection.count == 6, "{}", view.selection.count);

    let again = intake.submit(request, None, copies).await?;
    ensure!(
        again.selection == view.selection,
        "sent again, it is the same"
    );

    cluster.approve(view.id, &["anna", "ben"]).await?;
    cluster.opens_nothing(view.id).await?;
    cluster.approve(view.id, &["dora", "emil"]).await?;

    let out = cluster.values(view.id).await?;
    ensure!(out == values_of(&subjects), "{out:?}");
    Ok(())
}

async fn a_freeze_and_a_recall_reach_every_partition(cluster: &Running) -> anyhow::Result<()> {
    let number = one_of_each(cluster)?[&1];
    let operator = cluster.stage.operator().map_err(failed)?;
    let request = cluster.request(&account(number), "part-4").await?.id;
    operator.freeze(home(), true, "a drill").await?;

    let (_, frozen) = groups(cluster).await?;
    ensure!(frozen, "the answer came when every group was frozen");
    cluster.approve(request, &BOTH_QUORUMS).await?;
    cluster.opens_nothing(request).await?;
    operator.freeze(home(), false, "over").await?;
    ensure!(
        cluster.values(request).await? == values_of(&[number]),
        "whole"
    );

    let desk = cluster.stage.cluster(RECIPIENT).map_err(failed)?;
    ensure!(ciphertexts(&desk, 1, request).await? == 2, "released");
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    intake.recall(home(), request, "withdrawn").await?;

    let after = ciphertexts(&desk, 1, request).await;
    ensure!(after.is_err(), "no ciphertext after a recall: {after:?}");
    Ok(())
}

/// Kills a partition's leader, and checks that requests for its subjects work under the new leader.
async fn a_lost_leader_of_a_partition(cluster: &mut Running) -> anyhow::Result<()> {
    let number = one_of_each(cluster)?[&2];
    let shard = ShardId {
        jurisdiction: home(),
        partition: 2,
    };

    let operator = cluster.stage.operator().map_err(failed)?;
    let leader = eventually("a leader of the partition", PATIENCE, || async {
        for (node, status) in operator.status().await? {
            let mut groups = status.context("a status")?.groups.into_iter();
            if groups.any(|group| group.shard == Some(shard) && group.leader == Some(node.id)) {
                return Ok(Some(node.name.to_string()));
            }
        }
        Ok(None)
    })
    .await?;
    cluster.stage.kill(&leader).map_err(failed)?;

    let request = cluster.request(&account(number), "part-5").await?.id;
    cluster.approve(request, &BOTH_QUORUMS).await?;
    ensure!(
        cluster.values(request).await? == values_of(&[number]),
        "whole"
    );

    cluster.stage.start_one(&leader).map_err(failed)?;
    cluster.ready(&leader).await
}

/// A lying vault shows blocks of a partition that the audit log does not commit to. Checks that
/// their proofs match no logged root, and that the approvers who see them release nothing.
async fn a_vault_that_shows_an_unlogged_block_is_refused(
    cluster: &mut Running,
) -> anyhow::Result<()> {
    let number = one_of_each(cluster)?[&1];
    let lies = Arc::new(AtomicBool::new(true));
    let told = Arc::new(AtomicUsize::new(0));
    let lying = lies.clone();

    let telling = told.clone();
    let lie = move |operation, reply: bytes::Bytes| {
        if operation != Procedure::ReadPart || !lying.load(Ordering::Relaxed) {
            return reply;
        }

        let mut page: PartPage = codec::decode(&reply).expect("a vault's answer");
        for block in &mut page.blocks {
            block.leaf.private_salt.0[0] ^= 1;
        }

        telling.fetch_add(1, Ordering::Relaxed);
        codec::encode(&page).expect("encodes").into()
    };

    let members = ["workflow-1", "workflow-2", "workflow-3"];
    let tricks = Arc::new(Tricks::default());
    let liar = LyingVault::start_voter(cluster, &members, Arc::new(lie), tricks).await?;
    let misled = liar.mislead(cluster, &members).await?;
    let request = cluster.request(&account(number), "part-6").await?.id;
    cluster.approve(request, &BOTH_QUORUMS).await?;

    let view = eventually("workflow's refusals", PATIENCE, || async {
        let view = cluster.view(request).await?;
        Ok((view.member_refusals.len() >= 2).then_some(view))
    })
    .await?;
    for (role, _, reason) in &view.member_refusals {
        ensure!(*role == Role::Workflow, "legal review was not lied to");
        ensure!(
            reason.contains("not in the log of its partition"),
            "{reason}"
        );
    }

    ensure!(told.load(Ordering::Relaxed) >= 2, "they were lied to");
    cluster.opens_nothing(request).await?;

    // Control: when the same vault stops lying, another request opens.
    lies.store(false, Ordering::Relaxed);
    let request = cluster.request(&account(number), "part-7").await?.id;
    cluster.approve(request, &BOTH_QUORUMS).await?;
    ensure!(
        cluster.values(request).await? == values_of(&[number]),
        "whole"
    );
    misled.end(cluster).await
}

/// Checks that restarted approvers confirm a restarted edge's new sessions in every partition.
async fn new_sessions_after_restarts(cluster: &mut Running) -> anyhow::Result<()> {
    cluster.restart(EDGE).await?;
    let (before, _) = groups(cluster).await?;
    let mut records = Vec::new();
    for (partition, number) in one_of_each(cluster)? {
        let port = 5000 + u32::from(partition);
        let address = format!("198.51.100.{number}");
        let at = inside(window(), 4);
        records.push(ip(&account(number), "FR", &address, port, &at));
    }

    cluster.put(records).await?;
    let (after, _) = groups(cluster).await?;
    let one_more = before
        .iter()
        .all(|(partition, records)| after[partition] == records + 1);
    ensure!(one_more, "{before:?}, then {after:?}");
    Ok(())
}

/// Checks that an auditor finds the number of partitions and their roots as leaves under a cosigned
/// checkpoint.
async fn the_log_commits_to_the_partitions(cluster: &Running) -> anyhow::Result<()> {
    let trust = cluster.trust(AUDITOR)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let roots = eventually("roots of both partitions", PATIENCE, || async {
        let log = read_log(&reach, &trust, home(), 0).await?;
        let mut count = None;
        let mut last: BTreeMap<u16, (u64, Digest)> = BTreeMap::new();
        for (_, leaf) in log.leaves {
            match leaf.content {
                LeafContent::Partitions { count: said } => count = Some(said),
                LeafContent::PartitionRoot(root) => {
                    root.follows(last.get(&root.partition).copied())?;
                    last.insert(root.partition, (root.size, root.root));
                }
                _ => {}
            }
        }

        ensure!(count == Some(COUNT), "{count:?}");
        Ok((last.len() == usize::from(COUNT) - 1).then_some(last))
    })
    .await?;
    ensure!(roots.values().all(|(size, _)| *size > 2), "{roots:?}");
    Ok(())
}

/// This cluster's policy states no retention, but users may still ask for erasure.
async fn every_partition_erases_without_a_retention(cluster: &Running) -> anyhow::Result<()> {
    let mut newcomers: BTreeMap<u16, Vec<String>> = BTreeMap::new();
    for number in 100..=u8::MAX {
        let accounts = newcomers.entry(partition(cluster, number)?).or_default();
        accounts.push(account(number));
    }

    ensure!(newcomers.len() == usize::from(COUNT), "{newcomers:?}");
    let intake = cluster.stage.cluster(INTAKE).map_err(failed)?;
    for accounts in newcomers.values() {
        let [nobody, account, ..] = accounts.as_slice() else {
            anyhow::bail!("a partition has fewer than two of the accounts");
        };

        let nobody = cluster.subject(nobody)?;
        let subject = cluster.subject(account)?;
        eventually("the partition's first list", 3 * PATIENCE, || async {
            Ok(Some(erase_subject(&intake, home(), nobody).await?))
        })
        .await?;

        let at = inside(window(), 5);
        cluster
            .put(vec![ip(account, "FR", "203.0.113.2", 5000, &at)])
            .await?;

        let receipts = erase_subject(&intake, home(), subject).await?;
        let erased: u32 = receipts.iter().map(|receipt| receipt.erased).sum();
        ensure!(erased == 1, "{receipts:?}");
    }

    Ok(())
}

/// The five groups are led by three vaults in one region and one in the other. An approver follows
/// all of them over one connection per vault, plus a second one for its reports.
///
/// Only root can list an approver's sockets, because the approver hides its process from its own
/// user.
#[cfg(feature = "tools")]
#[tokio::test(flavor = "multi_thread")]
async fn approvers_share_their_connections() -> anyhow::Result<()> {
    let cluster = partitioned_cluster(env!("CARGO_BIN_EXE_bailiwick-process"), COUNT).await?;
    fill(&cluster).await?;
    subjects_of_all_partitions(&cluster).await?;
    for approver in ["workflow-1", "legal-1"] {
        let counts = cluster.connections(approver)?;
        ensure!(!counts.is_empty(), "{approver} attends nobody");
        ensure!(
            counts.values().all(|count| *count <= 2),
            "{approver}: {counts:?}"
        );
    }
    Ok(())
}

/// Checks that the commands for leaders and voters work on any partition of a jurisdiction.
async fn leaders_of_partitions_hand_over(cluster: &Running, binary: &str) -> anyhow::Result<()> {
    let group = ["--jurisdiction", "FR", "--partition", "2"];
    let leader = || async {
        let verb = [&["operator", "raft", "list-peers"][..], &group].concat();
        let peers = operated(cluster, binary, &verb)
            .await?
            .as_array()
            .context("a list")?
            .clone();
        ensure!(
            peers.iter().all(|peer| peer["group"] == "FR/2"),
            "{peers:?}"
        );

        let found = peers.iter().find(|peer| peer["role"] == "leader");
        Ok(found
            .and_then(|peer| peer["name"].as_str())
            .map(str::to_owned))
    };

    let before = eventually("a leader of FR/2", PATIENCE, leader).await?;
    let verb = [&["operator", "step-down"][..], &group].concat();
    let handed = operated(cluster, binary, &verb).await?;
    ensure!(
        handed["group"] == "FR/2" && handed["leader"] != before.as_str(),
        "{handed}"
    );

    let verb = [&["operator", "transfer", "--to", &before][..], &group].concat();
    let handed = operated(cluster, binary, &verb).await?;
    ensure!(handed["leader"] == before.as_str(), "{handed}");

    let verb = ["operator", "raft", "promote", "vault-4", "--yes"];
    let why = refused(cluster, binary, &[&verb[..], &group].concat()).await?;
    ensure!(why.contains("does not allow"), "{why}");

    let none = [
        "operator",
        "step-down",
        "--jurisdiction",
        "FR",
        "--partition",
        "3",
    ];
    let ran = operate(cluster, binary, &none).await?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(
        !ran.status.success() && said.contains("no such group: FR/3"),
        "{said}"
    );
    Ok(())
}

/// Checks that a revoked edge can store nothing in any partition, and that a dry run of the
/// revocation changes nothing.
async fn a_revoked_edge_stores_nothing_anywhere(
    cluster: &Running,
    binary: &str,
) -> anyhow::Result<()> {
    let subjects = one_of_each(cluster)?;
    let record = |number: &u8, port| {
        let at = inside(window(), 6);
        vec![ip(&account(*number), "FR", "203.0.113.1", port, &at)]
    };

    let revoke = ["operator", "revoke", "edge", "FR", EDGE];
    let dry = operated(cluster, binary, &[&revoke[..], &["--dry-run"]].concat()).await?;
    ensure!(dry["dry_run"].is_string(), "{dry}");

    for number in subjects.values() {
        cluster.put(record(number, 6000)).await?;
    }

    let revoke = [&revoke[..], &["--yes"]].concat();
    let revoked = operated(cluster, binary, &revoke).await?;
    ensure!(revoked["revoked"] == "edge", "{revoked}");

    for number in subjects.values() {
        let put = cluster.put(record(number, 6001)).await;
        ensure!(put.is_err(), "a revoked edge stored a record of {number}");
    }

    let why = refused(cluster, binary, &revoke).await?;
    ensure!(why.contains(EDGE), "{why}");
    Ok(())
}

/// Places a hold on a German account, and has a reviewer agree to it.
async fn hold(cluster: &Running, binary: &str, account: &str) -> anyhow::Result<()> {
    let run = async |who, line: String| {
        let line = format!("{line} --jurisdiction {DRILLED} --yes");
        done_as(cluster, binary, who, &Vec::from_iter(line.split(' '))).await
    };

    let place = format!("hold place --subject {account} --case mod-4711 --basis terms");
    let placed = run(INTAKE, place).await?;
    let id = placed["hold"].as_str().context("the hold's id")?;
    let agreed = run("anna", format!("hold agree {id}")).await?;
    ensure!(agreed["state"] == "active", "{agreed}");
    Ok(())
}

/// Returns what a reviewer's console is told about the protection of a retraction's records, once
/// every partition has answered in time.
async fn protection(cluster: &Running, shard: ShardId, id: Digest) -> anyhow::Result<Protection> {
    let approver = cluster.as_peer(cluster.tls("workflow-1")?);
    let message = (shard, id, None);
    eventually("a review by every partition", PATIENCE, || async {
        let review = approver
            .send(shard, calls::REVIEW_RETRACTION, &message)
            .await?;
        Ok(review.protection.filter(|found| !found.is_incomplete))
    })
    .await
}

/// This story partitions Germany, because the French policy allows no holds.
#[tokio::test(flavor = "multi_thread")]
async fn a_retraction_is_counted_and_compared_with_holds_in_every_partition() -> anyhow::Result<()>
{
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let cluster = cluster_with_partitions_in(Size::Europe, binary, 1, COUNT, |_| Ok(())).await?;
    let germany = ShardId::home(DRILLED.parse()?);
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    let key = pseudonym_key(&profile, germany.jurisdiction).map_err(failed)?;
    let account_in = |partition, skipped| {
        (0..=u8::MAX)
            .map(account)
            .filter(|account| partition_of(&pseudonym(&key, account), COUNT) == partition)
            .nth(skipped)
            .context("too few accounts in a partition")
    };

    // The partitions get one, two and four records, so the sum shows which were counted.
    let at = inside(window(), 2);
    for partition in 0..COUNT {
        let account = account_in(partition, 0)?;
        let login = |number: u32| ip(&account, DRILLED, "192.0.2.7", 4000 + number, &at);
        let logins = (0..1 << partition).map(login).collect();
        cluster.put(logins).await?;
    }

    let now = bailiwick_client::now();
    let filter = RecordFilter::new(window().from, now);
    let reason = "wrong addresses".to_owned();
    let retraction = Retraction::new(germany.jurisdiction, filter, reason, name(INTAKE), now);
    let id = retraction.id();

    let clerk = cluster.stage.cluster(INTAKE).map_err(failed)?;
    clerk
        .send(
            germany,
            calls::ENTER_NAMED_RETRACTION,
            &(germany, retraction, Default::default()),
        )
        .await?;
    let review = clerk
        .send(germany, calls::REVIEW_RETRACTION, &(germany, id, None))
        .await?;
    let records = review.size.map(|size| size.records);
    ensure!(records == Some(Amount::Exactly(7)), "{review:?}");

    // Only the last partition can tell that the first of these held accounts has no records.
    for (account, is_protected) in [(account_in(2, 1)?, false), (account_in(2, 0)?, true)] {
        hold(&cluster, binary, &account).await?;
        let found = protection(&cluster, germany, id).await?;
        ensure!(found.by_hold == is_protected, "{account}: {found:?}");
        ensure!(!found.by_request, "{account}: {found:?}");
    }

    Ok(())
}
