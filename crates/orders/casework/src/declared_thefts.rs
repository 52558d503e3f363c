//! Reads the declared thefts, and decides whether a thief may have hidden records from a request.

use bailiwick_client::{CallFailure, Cluster, calls, partitions};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{RequestState, ShardId, Timestamp};

/// Returns whether a thief may have hidden records from a request that was entered at `logged_at`.
/// Its selection is fixed at entry, so a later declaration does not bring them back.
pub(crate) fn may_have_hidden(declared: &[DeclaredTheft], logged_at: Timestamp) -> bool {
    declared
        .iter()
        .any(|known| (known.theft.since..=known.declared_at).contains(&logged_at))
}

/// Returns whether a request has a result from which a thief may have hidden records.
///
/// # Errors
/// [`CallFailure`] when the vaults do not answer.
pub async fn may_lack_records(cluster: &Cluster, view: &RequestView) -> Result<bool, CallFailure> {
    if view.state != RequestState::NoData && !view.state.is_disclosed() {
        return Ok(false);
    }
    let declared = ask_partitions(cluster, view).await?;
    Ok(may_have_hidden(&declared, view.logged_at))
}

/// Reads the thefts that are declared in the partitions of a request's subjects.
///
/// # Errors
/// [`Failure`] when the vaults do not answer.
pub async fn read_declared(
    cluster: &Cluster,
    view: &RequestView,
) -> Result<Vec<DeclaredTheft>, Failure> {
    ask_partitions(cluster, view)
        .await
        .or_fail("could not find out whether a theft has been declared")
}

pub(crate) async fn ask_partitions(
    cluster: &Cluster,
    view: &RequestView,
) -> Result<Vec<DeclaredTheft>, CallFailure> {
    let jurisdiction = view.request.jurisdiction;
    let asked = partitions::of_request(cluster, view).await?;
    let mut declared = Vec::new();
    for partition in asked {
        let shard = ShardId {
            jurisdiction,
            partition,
        };
        declared.extend(ask_partition(cluster, shard).await?);
    }
    Ok(declared)
}

/// Reads the thefts that are declared in one partition.
pub(crate) async fn ask_partition(
    cluster: &Cluster,
    shard: ShardId,
) -> Result<Vec<DeclaredTheft>, CallFailure> {
    Ok(cluster.send(shard, calls::READ_THEFTS, &shard).await?)
}
