//! Intake's note to the reviewers of a request for the last address, which names the jurisdictions
//! that accept the order and could not be asked.
//!
//! # Security
//! The note says nothing about an account, and is neither encrypted nor signed. No approver's check
//! depends on it, and the letter takes the same list from the cover note.

use std::collections::BTreeSet;

use bailiwick_answer::last_address::Unasked;
use bailiwick_api::order::{ReadFilePart, ReadOrder, SubmitFilePart};
use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::{FilePart, SealedFile};
use bailiwick_types::{Jurisdiction, ShardId};

use crate::losses::READ_TIMEOUT;

/// The file in whose last part the vaults keep the note. The desk's note has that part of file 0.
const FILE: u8 = 1;
const NOTE_PART: u8 = u8::MAX;

fn has_note(view: &RequestView) -> bool {
    view.state.is_open() && view.request.last_address_lines().next().is_some()
}

/// Stores the note, even if its list is empty.
pub(crate) async fn send(cluster: &Cluster, view: &RequestView, unasked: &Unasked) {
    if !has_note(view) {
        return;
    }

    let jurisdictions: BTreeSet<_> = unasked.named.iter().chain(&unasked.found).collect();
    let json = serde_json::to_vec(&jurisdictions).expect("a list of states is valid JSON");
    let file = SealedFile {
        number: FILE,
        sealed: json.into(),
    };
    let mut part = FilePart::of(&file).next().expect("JSON is never empty");
    part.part = NOTE_PART;

    let shard = ShardId::home(view.request.jurisdiction);
    let message = SubmitFilePart::new(shard, view.id, part);

    // If this fails, the reviewers' page says that the list is unknown.
    let _ = cluster
        .ask_shard(shard, calls::SUBMIT_FILE_PART, &message)
        .await;
}

/// Reads the jurisdictions of a request's note as an approver. Returns `None` if an open request
/// for the last address has no readable note.
pub async fn read(cluster: &Cluster, view: &RequestView) -> Option<Vec<Jurisdiction>> {
    if !has_note(view) {
        return Some(Vec::new());
    }
    let shard = ShardId::home(view.request.jurisdiction);
    let request = view.id;
    let message = ReadFilePart::new(ReadOrder { shard, request }, FILE, NOTE_PART);
    let reading = cluster.send(shard, calls::READ_FILE_PART, &message);
    match tokio::time::timeout(READ_TIMEOUT, reading).await {
        Ok(Ok(Some(json))) => serde_json::from_slice(&json).ok(),
        _ => None,
    }
}
