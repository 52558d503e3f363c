//! Finds out what a cluster with vaults of an earlier release cannot do.

use bailiwick_api::cluster::VersionsInForce;
use bailiwick_api::order::ReadOrder;
use bailiwick_client::large_files::submit_large_file;
use bailiwick_client::{CallFailure, Cluster, SendError, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_types::{Category, Jurisdiction, ShardId};

/// The first command version in which approvers can assess a request that has ended.
const READING_ENDED_ORDERS: u16 = 12;
/// The first command version in which deadlines count from an order's arrival.
const DEADLINES_FROM_ARRIVAL: u16 = 17;
/// The first command version in which a request can have extensions.
const EXTENSIONS: u16 = 18;
/// The first command version in which findings can demand the rights panel.
const PANEL_MARK: u16 = 21;
/// The first command version in which the report counts an order in only one jurisdiction.
const FURTHER_PARTS: u16 = 22;

/// Returns whether approvers can assess a request that has ended. If the vaults do not answer, it
/// assumes that they can.
pub(crate) async fn reads_ended_orders(cluster: &Cluster) -> bool {
    has_reading(&cluster.send(None, calls::READ_VERSIONS, &()).await)
}

fn has_reading(reply: &Result<VersionsInForce, SendError>) -> bool {
    match reply {
        Ok(versions) => versions.commands >= READING_ENDED_ORDERS,
        // The only release that does not tell intake its version lacks the feature too.
        Err(SendError::TooOld(_) | SendError::Failed(CallFailure::NotAuthorised(_))) => false,
        Err(_) => true,
    }
}

/// Returns whether the cluster counts deadlines from an order's arrival.
pub(crate) async fn counts_from_arrival(cluster: &Cluster) -> Result<bool, CallFailure> {
    has_arrivals(cluster.send(None, calls::READ_VERSIONS, &()).await)
}

/// Returns whether the cluster has been upgraded to approvers that can read a demand for the panel.
pub(crate) async fn reads_panel_mark(cluster: &Cluster) -> Result<bool, CallFailure> {
    let reply = cluster.send(None, calls::READ_VERSIONS, &()).await;
    has_version(reply, PANEL_MARK)
}

/// Returns whether the vaults accept the note that a request or a hold is a further part.
pub(crate) async fn knows_further_parts(cluster: &Cluster) -> Result<bool, CallFailure> {
    let reply = cluster.send(None, calls::READ_VERSIONS, &()).await;
    has_version(reply, FURTHER_PARTS)
}

/// Sends a note as a file to the vaults of release 1.1.0. Earlier ones accept no notes, which came
/// in the same version as arrivals.
pub(crate) async fn send_note_as_file(
    cluster: &Cluster,
    view: &RequestView,
    note: &IntakeNote,
) -> Result<(), CallFailure> {
    if !counts_from_arrival(cluster).await? {
        return Ok(());
    }
    submit_large_file(cluster, view.request.jurisdiction, view.id, &note.to_file()).await
}

/// Returns whether a jurisdiction's own vaults accept a request with extensions.
pub(crate) async fn accepts_extensions(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> Result<bool, CallFailure> {
    let home = ShardId::home(jurisdiction);
    has_version(
        cluster.send(home, calls::READ_VERSIONS, &()).await,
        EXTENSIONS,
    )
}

/// Returns whether a request for phone numbers is on vaults in which a thief's number still hides
/// the real one after the theft's declaration.
pub(crate) async fn may_hide_numbers(
    cluster: &Cluster,
    view: &RequestView,
    declared: &[DeclaredTheft],
) -> bool {
    if !view
        .request
        .scope
        .iter()
        .any(|line| line.categories.contains(&Category::Phone))
        || declared
            .iter()
            .all(|known| view.logged_at < known.theft.since)
    {
        return false;
    }

    // A recipient may not read the vaults' version, but they serve this call from the same one on.
    let shard = ShardId::home(view.request.jurisdiction);
    let request = view.id;
    let read = ReadOrder { shard, request };
    let reply = cluster
        .send(shard, calls::READ_DOUBTFUL_ENDINGS, &read)
        .await;
    matches!(reply, Err(SendError::TooOld(_)))
}

fn has_arrivals(reply: Result<VersionsInForce, SendError>) -> Result<bool, CallFailure> {
    has_version(reply, DEADLINES_FROM_ARRIVAL)
}

fn has_version(
    reply: Result<VersionsInForce, SendError>,
    version: u16,
) -> Result<bool, CallFailure> {
    match reply {
        Ok(versions) => Ok(versions.commands >= version),
        Err(SendError::TooOld(_) | SendError::Failed(CallFailure::NotAuthorised(_))) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arrival_is_sealed_only_for_an_upgraded_cluster() {
        for (commands, is_sealed) in [(16, false), (17, true)] {
            let nodes = Vec::new();
            let reply = Ok(VersionsInForce { commands, nodes });
            assert_eq!(has_arrivals(reply).ok(), Some(is_sealed));
        }
        let too_old = Err(SendError::TooOld("read-versions".to_owned()));
        assert_eq!(has_arrivals(too_old).ok(), Some(false));
    }

    #[test]
    fn letters_wait_only_for_approvers_that_can_read_ended_orders() {
        for (commands, waits) in [(7, false), (11, false), (12, true), (17, true)] {
            let nodes = Vec::new();
            assert_eq!(has_reading(&Ok(VersionsInForce { commands, nodes })), waits);
        }
    }
}
