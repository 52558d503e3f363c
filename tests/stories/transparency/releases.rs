//! Tests the conditions under which an approver releases. Its own release must be in the audit log,
//! under a later checkpoint that both committees have cosigned. A second voter must also confirm
//! the selection.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context, ensure};
use bailiwick_api::evidence::OwnReplica;
use bailiwick_tests::lying_vault::{LyingVault, Trick, Tricks, releases_of};
use bailiwick_tests::{PATIENCE, Running, eventually, inside, ip, window};
use bailiwick_transport::Procedure;
use bailiwick_types::{RequestId, Role, codec};

use super::{BOTH_QUORUMS, story};

const WORKFLOW: [&str; 3] = ["workflow-1", "workflow-2", "workflow-3"];

/// Checks that legal review, which sees the real log, releases, that no workflow approver sends a
/// partial, and that nothing opens.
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

/// The vault that the workflow approvers follow tries three tricks. It claims to have logged
/// releases that it has not, shows a cosigned checkpoint from before the request, and shows one
/// without legal review's cosignatures. No approver sends a partial, even if it has logged its
/// intent to release.
#[tokio::test(flavor = "multi_thread")]
async fn release_needs_its_leaf_under_a_fresh_fully_cosigned_checkpoint() -> anyhow::Result<()> {
    story(async |cluster| {
        let record = ip("tricked", "FR", "192.0.2.141", 4141, &inside(window(), 2));
        cluster.put(vec![record]).await?;
        let truth = |_, reply| reply;
        let tricks = Arc::new(Tricks::default());
        let liar =
            LyingVault::start_voter(cluster, &WORKFLOW, Arc::new(truth), tricks.clone()).await?;
        let misled = liar.mislead(cluster, &WORKFLOW).await?;

        // Run an honest disclosure first, so that the approvers are active and an old checkpoint
        // exists.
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

        // Control: when the same vault stops lying, another request opens.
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

/// A leader knows of a freeze before an approver does, and refuses its partial. Once the leader
/// accepts partials again, the approver resends it on the same connection.
#[tokio::test(flavor = "multi_thread")]
async fn a_part_that_the_leader_refused_is_sent_again() -> anyhow::Result<()> {
    story(async |cluster| {
        let record = ip("refused", "FR", "192.0.2.161", 4161, &inside(window(), 2));
        cluster.put(vec![record]).await?;
        let truth = |_, reply| reply;
        let tricks = Arc::new(Tricks::default());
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

/// One of two voters claims a different selection, but shows no record that the logged selection
/// lacks. An approver cannot tell which voter lies, and does not need to. It releases nothing until
/// both agree, and then releases as requested.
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
            if operation != Procedure::CompareReplica || !lying.load(Ordering::Relaxed) {
                return reply;
            }

            let mut own: OwnReplica = codec::decode(&reply).expect("a vault's answer");
            if let Some(selection) = &mut own.selection {
                // A selection with one record fewer would have a different id.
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

        // Once both voters agree, the release continues without a new request.
        lies.store(false, Ordering::Relaxed);
        ensure!(
            cluster.values(request).await? == ["192.0.2.151", "192.0.2.152"],
            "both records"
        );
        misled.end(cluster).await
    })
    .await
}
