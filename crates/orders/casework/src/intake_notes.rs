//! Sends intake's [notes](bailiwick_policy::intake_note) about requests to the vaults.

use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::case::RequestView;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_service::calls::NOTE_REQUEST;
use bailiwick_types::ShardId;
use futures::future::BoxFuture;

/// Sends a note.
///
/// # Errors
/// Returns [`CallFailure`] if the vaults refuse the note or do not answer.
pub fn send_note<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
    note: IntakeNote,
) -> BoxFuture<'a, Result<(), CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(view.request.jurisdiction);
        let message = (shard, view.id, note);
        cluster.send(shard, NOTE_REQUEST, &message).await?;
        Ok(())
    })
}
