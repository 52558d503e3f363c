//! Sends intake's [notes](bailiwick_policy::intake_note) about requests to the vaults.

use bailiwick_api::request::RequestView;
use bailiwick_client::large_files::submit_large_file;
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_policy::intake_note::IntakeNote;
use futures::future::BoxFuture;

use crate::compat::accepts_notes;

/// Sends a note. It does nothing while a vault runs a release that does not accept notes.
///
/// # Errors
/// Returns [`CallFailure`] if the vaults refuse the note or do not answer.
pub fn send_note<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
    note: IntakeNote,
) -> BoxFuture<'a, Result<(), CallFailure>> {
    Box::pin(async move {
        if !accepts_notes(cluster).await? {
            return Ok(());
        }
        submit_large_file(cluster, view.request.jurisdiction, view.id, &note.to_file()).await
    })
}
