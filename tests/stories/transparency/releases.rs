//! A member releases under the true log alone: its own leaf in it, under a checkpoint that is later than that leaf
//! and that both committees cosigned; and nothing that a second voter does not know as well.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context, ensure};
use bailiwick_api::evidence::OwnReplica;
use bailiwick_tests::lying_vault::{LyingVault, Trick, Tricks, releases_of};
use bailiwick_tests::{PATIENCE, Running, eventually, inside, ip, window};
use bailiwick_transport::Operation;
use bailiwick_types::{RequestId, Role, codec};

use super::{BOTH_QUORUMS, story};

const WORKFLOW: [&str; 3] = ["workflow-1", "workflow-2", "workflow-3"];

/// Legal review is not lied to and releases. Of workflow nobody makes a part, and nothing opens.
async fn only_legal_review_releases(cluster: &Running, request: RequestId) -> anyhow::Result<()> {
    eventually("legal review's releases", PATIENCE, || async {
        let view = cluster.view(request).await?;
        Ok((releases_of(&view, Role::LegalReview) == 2).then_some(()))
    })
    .await?;
    let [sent, _] = cluster.values_in_vain(request).await?;
    ensure!(sent == 0, "{sent} of workflow released");
    Ok(())
}

/// The vault that workflow follows says that releases are logged which are not; shows a cosigned checkpoint
/// from before the request; and one that legal review has not cosigned. Under none of them a part is
/// made, whatever members have logged that they would.
#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_released_without_its_leaf_on_an_old_or_a_hardly_cosigned_checkpoint()
-> anyhow::Result<()> {
    story(async |cluster| {
        let record = ip("tricked", "FR", "192.0.2.141", 4141, &inside(window(), 2));
        cluster.put(vec![record]).await?;
        let (truth, tricks) = (|_, reply| reply, Arc::new(Tricks::default()));
        let liar =
            LyingVault::start_voter(cluster, &WORKFLOW, Arc::new(truth), tricks.clone()).await?;
        let misled = liar.mislead(cluster, &WORKFLOW).await?;
        // An honest disclosure first: the members are awake, and there is a checkpoint to be old.
        let request = cluster.request("tricked", "trick-0").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        ensure!(
            cluster.values(request).await? == ["192.0.2.141"],
            "it opens"
        );
        for (number, trick) in [Trick::NoLeaf, Trick::OldCheckpoint, Trick::TooFew]
            .into_iter()
            .enumerate()
        {
            tricks.play(trick);
            let reference = format!("trick-{}", number + 1);
            let request = cluster.request("tricked", &reference).await?.id;
            cluster.approve(request, &BOTH_QUORUMS).await?;
            only_legal_review_releases(cluster, request).await?;
            eventually("the trick on both members", PATIENCE, || async {
                Ok((tricks.played() >= 2).then_some(()))
            })
            .await
            .with_context(|| format!("{trick:?}"))?;
        }
        // The control: through the same vault, when it does not lie, another request opens.
        tricks.play(Trick::None);
        let request = cluster.request("tricked", "trick-4").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        ensure!(
            cluster.values(request).await? == ["192.0.2.141"],
            "it opens"
        );
        misled.end(cluster).await
    })
    .await
}

/// A leader knows of a freeze before a member does, and takes no part of its release. When it does again the member sends
/// it, on the same connection.
#[tokio::test(flavor = "multi_thread")]
async fn a_part_that_the_leader_refused_is_sent_again() -> anyhow::Result<()> {
    story(async |cluster| {
        let record = ip("refused", "FR", "192.0.2.161", 4161, &inside(window(), 2));
        cluster.put(vec![record]).await?;
        let (truth, tricks) = (|_, reply| reply, Arc::new(Tricks::default()));
        let liar =
            LyingVault::start_voter(cluster, &WORKFLOW, Arc::new(truth), tricks.clone()).await?;
        let misled = liar.mislead(cluster, &WORKFLOW).await?;
        tricks.play(Trick::NoPartial);
        let request = cluster.request("refused", "refused-1").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        eventually("both members to be refused", PATIENCE, || async {
            Ok((tricks.played() >= 2).then_some(()))
        })
        .await?;
        let [sent, _] = cluster.values_in_vain(request).await?;
        ensure!(sent == 0, "{sent} of workflow have sent their parts");
        tricks.play(Trick::None);
        ensure!(
            cluster.values(request).await? == ["192.0.2.161"],
            "it opens"
        );
        misled.end(cluster).await
    })
    .await
}

/// One of two voters says that it has frozen another list, and shows no record that the logged one lacks. A member
/// cannot know which of them lies, and needs not: it releases nothing until both say the same, and then what it was
/// asked for.
#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_one_voter_leaves_out_stops_the_release() -> anyhow::Result<()> {
    story(async |cluster| {
        let at = |minutes| inside(window(), minutes);
        let records = vec![
            ip("left-out", "FR", "192.0.2.151", 4151, &at(2)),
            ip("left-out", "FR", "192.0.2.152", 4152, &at(3)),
        ];
        cluster.put(records).await?;
        let lies = Arc::new(AtomicBool::new(true));
        let lying = lies.clone();
        let lie = move |operation, reply: bytes::Bytes| {
            if operation != Operation::CompareReplica || !lying.load(Ordering::Relaxed) {
                return reply;
            }
            let mut own: OwnReplica = codec::decode(&reply).expect("a vault's answer");
            if let Some(selection) = &mut own.selection {
                // A list with one record less has another id.
                selection.0[0] ^= 1;
            }
            codec::encode(&own).expect("encodes").into()
        };
        let liar = LyingVault::start_second(cluster, &WORKFLOW, Arc::new(lie)).await?;
        let misled = liar.mislead(cluster, &WORKFLOW).await?;
        let request = cluster.request("left-out", "left-out-1").await?.id;
        cluster.approve(request, &BOTH_QUORUMS).await?;
        only_legal_review_releases(cluster, request).await?;
        let view = cluster.view(request).await?;
        let logged = releases_of(&view, Role::Workflow);
        ensure!(logged == 0, "{logged} of workflow logged a release");
        let refusals = view.member_refusals;
        ensure!(refusals.is_empty(), "they wait: {refusals:?}");

        // Both voters say the same, and nobody has to ask again.
        lies.store(false, Ordering::Relaxed);
        ensure!(
            cluster.values(request).await? == ["192.0.2.151", "192.0.2.152"],
            "both records"
        );
        misled.end(cluster).await
    })
    .await
}
