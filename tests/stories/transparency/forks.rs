//! Tests approvers that are sent the audit log by a vault that is not a voter, or a forked log by a
//! voter.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, ensure};
use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::case::RequestView;
use bailiwick_tests::lying_vault::{LyingVault, Tricks, attend_only, releases_of};
use bailiwick_tests::{NOTHING, PATIENCE, Running, eventually, failed, inside, ip, window};
use bailiwick_tlog::{Checkpoint, Hash, SignedCheckpoint, leaf_hash};
use bailiwick_transport::Procedure;
use bailiwick_types::{Role, ShardId};

use super::{BOTH_QUORUMS, story};

/// The approver in slot 1 of each committee.
const MEMBERS: [&str; 2] = ["workflow-1", "legal-1"];

fn releases_of_members(view: &RequestView) -> usize {
    view.releases
        .iter()
        .filter(|(_, slot, _)| slot.number() == 1)
        .count()
}

/// Restarts an approver without waiting for it, because it is not expected to become ready.
fn restart(cluster: &mut Running, member: &str) -> anyhow::Result<()> {
    cluster.stage.stop(member).map_err(failed)?;
    cluster.stage.start_one(member).map_err(failed)
}

/// Returns the hashes of all cosigned leaves.
async fn cosigned_hashes(cluster: &Running) -> anyhow::Result<Vec<Hash>> {
    let auditor = cluster.as_peer(cluster.tls("auditor-1")?);
    let shard = ShardId::home(home());
    let mut hashes = Vec::new();
    loop {
        let from = hashes.len() as u64;
        let limit = 1000;
        let read = ReadLog { shard, from, limit };
        let page: LogPage = auditor.call(Some(shard), Procedure::ReadLog, &read).await?;
        if page.leaves.is_empty() {
            return Ok(hashes);
        }

        hashes.extend(
            page.leaves
                .iter()
                .map(|proven| leaf_hash(&proven.leaf.data())),
        );
    }
}

/// Returns whether the evidence has two checkpoints with the same size but different roots. Those
/// prove a fork without any leaves.
fn proves_a_fork(evidence: &str) -> anyhow::Result<bool> {
    let mut known: Vec<Checkpoint> = Vec::new();
    for note in evidence.split("== ").skip(1) {
        let (_, note) = note.split_once('\n').context("a note")?;
        known.push(SignedCheckpoint::parse(note)?.checkpoint().clone());
    }
    let excludes = |checkpoint: &Checkpoint, other: &Checkpoint| {
        checkpoint.size == other.size
            && checkpoint.root != other.root
            && checkpoint.origin == other.origin
    };
    Ok(known
        .iter()
        .any(|checkpoint| known.iter().any(|other| excludes(checkpoint, other))))
}

/// First, a vault with a valid certificate that is not a French voter sends the real log. The
/// approver does not follow it, because only voters can vouch for the log.
///
/// Then a voter shows two approvers different, self-consistent histories. Each cosigns its own,
/// which the honest leader's log does not continue. Both then release nothing, keep the checkpoints
/// as evidence, and wait for an operator. Afterwards they read the log again from the start, and
/// resume work.
#[tokio::test(flavor = "multi_thread")]
async fn members_that_were_shown_different_histories_release_nothing_and_come_back()
-> anyhow::Result<()> {
    story(async |cluster| {
        let record = ip("forked", "FR", "192.0.2.131", 4131, &inside(window(), 2));
        cluster.put(vec![record]).await?;
        let truth = |_, reply| reply;
        let [first, _] = MEMBERS;
        let outsider = LyingVault::start(cluster, &[first], Arc::new(truth)).await?;
        let (path, honest) = attend_only(cluster, first, &outsider.address)?;
        restart(cluster, first)?;

        // The other approvers cosign and release, but anna's does not.
        let request = cluster.request("forked", "fork-1").await?.id;
        cluster
            .approve(request, &["anna", "ben", "chloe", "dora", "emil"])
            .await?;
        ensure!(
            cluster.values(request).await? == ["192.0.2.131"],
            "it opens"
        );

        let view = cluster.view(request).await?;
        let released = view
            .releases
            .iter()
            .filter(|(role, slot, _)| (*role, slot.number()) == (Role::Workflow, 1));
        ensure!(
            released.count() == 0,
            "it followed a vault that is no voter"
        );

        std::fs::write(&path, honest)?;

        let tricks = Arc::new(Tricks::default());
        let voter =
            LyingVault::start_voter(cluster, &MEMBERS, Arc::new(truth), tricks.clone()).await?;
        let mut before: Vec<(PathBuf, String)> = Vec::new();
        for member in MEMBERS {
            before.push(attend_only(cluster, member, &voter.address)?);
            cluster.restart(member).await?;
        }

        tricks.fork(cosigned_hashes(cluster).await?);
        let request = cluster.request("forked", "fork-2").await?.id;
        eventually("two histories, each cosigned", PATIENCE, || async {
            Ok((tricks.cosigned_forks() == 2).then_some(()))
        })
        .await?;

        // Return to the real cluster. Only two of the four approvers with approvals will release,
        // which is not a quorum.
        for (member, (path, honest)) in MEMBERS.into_iter().zip(before) {
            std::fs::write(path, honest)?;
            restart(cluster, member)?;
        }

        let evidence =
            MEMBERS.map(|member| cluster.root().join(member).join("data/FR/fork-evidence"));
        for path in &evidence {
            eventually("the evidence", PATIENCE, || async {
                Ok(path.exists().then_some(()))
            })
            .await?;
            let text = std::fs::read_to_string(path)?;
            ensure!(proves_a_fork(&text)?, "it proves nothing: {text}");
        }

        // The alarm survives a restart.
        restart(cluster, first)?;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        eventually("the others' releases", PATIENCE, || async {
            let view = cluster.view(request).await?;
            let released = Role::ALL.map(|role| releases_of(&view, role));
            Ok((released == [1, 1]).then_some(()))
        })
        .await?;

        cluster.opens_nothing(request).await?;
        cluster.approve(request, &["chloe", "fay"]).await?;
        ensure!(
            cluster.values(request).await? == ["192.0.2.131"],
            "the others go on"
        );

        tokio::time::sleep(NOTHING).await;
        let released = releases_of_members(&cluster.view(request).await?);
        ensure!(released == 0, "a member released under a fork");

        for path in &evidence {
            std::fs::rename(path, path.with_extension("seen"))?;
        }

        for member in MEMBERS {
            cluster.ready(member).await?;
        }

        let request = cluster.request("forked", "fork-3").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        eventually("the members' releases", PATIENCE, || async {
            Ok((releases_of_members(&cluster.view(request).await?) == 2).then_some(()))
        })
        .await?;
        Ok(())
    })
    .await
}
