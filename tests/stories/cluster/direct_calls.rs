//! Steps that call the vaults directly, as a recipient's own program or an outdated edge does. They run on the cluster of another story.

use anyhow::ensure;
use bailiwick_api::evidence::ConfirmSelection;
use bailiwick_api::log::ReadLog;
use bailiwick_api::session::ReadSearchSupport;
use bailiwick_client::SendError;
use bailiwick_client::calls::{self, Call};
use bailiwick_devcluster::layout::{AUDITOR, EDGE, RECIPIENT};
use bailiwick_devcluster::stage::home;
use bailiwick_service::calls::LIST_APPROVERS;
use bailiwick_tests::{Running, eventually};
use bailiwick_transport::Procedure;
use bailiwick_types::{PeerRole, RequestId, ShardId};

use super::desk::{RETURN, put};

fn france() -> ShardId {
    ShardId::home(home())
}

/// Checks the log while `request` is the recipient's only request.
pub(super) async fn a_recipient_reads_only_its_own_leaves(
    cluster: &Running,
    request: RequestId,
) -> anyhow::Result<()> {
    let read = async |reader: &str| {
        let message = ReadLog {
            shard: france(),
            from: 0,
            limit: 1000,
        };
        let peer = cluster.as_peer(cluster.tls(reader)?);
        anyhow::Ok(peer.send(france(), calls::READ_LOG, &message).await?)
    };

    let (whole, own) = eventually("two pages under one checkpoint", RETURN, || async {
        let (whole, own) = (read(AUDITOR).await?, read(RECIPIENT).await?);
        Ok((whole.checkpoint == own.checkpoint).then_some((whole.leaves, own.leaves)))
    })
    .await?;

    let expected: Vec<u64> = whole
        .iter()
        .filter(|proven| proven.leaf.content.request() == Some(request))
        .map(|proven| proven.index)
        .collect();
    ensure!((1..whole.len()).contains(&expected.len()), "{expected:?}");

    let shown: Vec<u64> = own.iter().map(|proven| proven.index).collect();
    ensure!(shown == expected, "{shown:?} instead of {expected:?}");
    Ok(())
}

pub(super) async fn a_vault_confirms_a_selection(cluster: &Running) -> anyhow::Result<()> {
    put(cluster, "bruno", 2).await?;
    let view = cluster.request("bruno", "case-3").await?;
    let message = ConfirmSelection {
        shard: france(),
        request: view.id,
    };

    let approver = cluster.as_peer(cluster.tls("workflow-1")?);
    let frozen = approver
        .send(france(), calls::CONFIRM_SELECTION, &message)
        .await?;
    ensure!(frozen.selection == Some(view.selection.id()), "{frozen:?}");
    Ok(())
}

pub(super) async fn a_reviewer_sees_the_connected_approvers(
    cluster: &Running,
) -> anyhow::Result<()> {
    let reviewer = cluster.as_peer(cluster.tls("anna")?);
    let mut connected = Vec::new();
    for address in cluster.vaults() {
        let listed = reviewer.send_to_node_within(&address, LIST_APPROVERS, &(), RETURN);
        connected.extend(listed.await?);
    }

    let roles = [PeerRole::ApproverWorkflow, PeerRole::ApproverLegalReview];
    ensure!(
        connected.iter().all(|(role, _)| roles.contains(role)),
        "{connected:?}"
    );
    for role in roles {
        ensure!(
            connected.iter().any(|(other, _)| *other == role),
            "{connected:?}"
        );
    }
    Ok(())
}

/// An edge of release 1.7.0 asks whether records may have search tokens. A far older one stores
/// blocks with a call that no longer exists, and must learn why it cannot.
pub(super) async fn old_edges_get_an_answer_or_a_reason(cluster: &Running) -> anyhow::Result<()> {
    let edge = cluster.as_peer(cluster.tls(EDGE)?);
    let question = ReadSearchSupport { shard: france() };
    let support = edge
        .send(france(), calls::SEARCH_SUPPORT, &question)
        .await?;
    ensure!(support.is_supported);

    let append = Call::<(), ()>::new(Procedure::AppendRecords);
    let refused = edge.send(france(), append, &()).await;
    ensure!(
        matches!(&refused, Err(SendError::NotFound(what)) if what.ends_with("before release 1.7.0")),
        "{refused:?}"
    );
    Ok(())
}
