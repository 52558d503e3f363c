//! The desk's note to the reviewers of a request: its case number, who sent its order, and whether
//! a message about it is unread. Reviewers have no connection to the desk, so the vaults keep the
//! note with the order's files.
//!
//! # Security
//! The note has no text, address or name, and is neither encrypted nor signed. It informs people,
//! and tells a command that there is a desk to ask. The desk itself holds the records back, and no
//! approver's check depends on the note.

use bailiwick_api::order::{ReadFilePart, ReadOrder, SubmitFilePart};
use bailiwick_client::{CallFailure, Cluster, SendError, calls};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::{CASE_NUMBER_PART, FilePart, SealedFile};
use bailiwick_types::{Jurisdiction, RequestId, ShardId};
use serde::{Deserialize, Serialize};

use super::messages::SenderCheck;
use crate::losses::READ_TIMEOUT;

/// The note is this part of the order's first file. No file has more than 33 parts, and intake may
/// replace this one until the request expires.
const NOTE_PART: u8 = u8::MAX;

/// What the desk knows about the e-mails of a request's case.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MailNote {
    /// The first bytes of the case's id, which are its number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub case_number: Option<[u8; 4]>,
    /// The sender of the order.
    pub sender: SenderCheck,
    /// Whether the case has a message that no clerk has read.
    pub has_unread: bool,
    /// Whether the order is a corrected version.
    pub is_corrected: bool,
    /// Whether the reader could not get the note, so that the other fields say nothing.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_unknown: bool,
}

impl MailNote {
    /// Stores the note for a request that this service has entered.
    ///
    /// # Errors
    /// Returns [`CallFailure`] if the vaults refuse the note or do not answer.
    pub async fn send(
        self,
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Result<(), CallFailure> {
        let json = serde_json::to_vec(&self).expect("a note has only flags and words");
        let number = self
            .case_number
            .map(|number| (CASE_NUMBER_PART, number.to_vec()));

        let shard = ShardId::home(jurisdiction);
        for (index, bytes) in number.into_iter().chain([(NOTE_PART, json)]) {
            let file = SealedFile {
                number: 0,
                sealed: bytes.into(),
            };
            let mut part = FilePart::of(&file).next().expect("neither part is empty");
            part.part = index;

            let message = SubmitFilePart::new(shard, request, part);
            cluster
                .ask_shard(shard, calls::SUBMIT_FILE_PART, &message)
                .await?;
        }

        Ok(())
    }

    /// Reads a request's note as an approver. A request that is no longer open has only its case
    /// number, because the desk cannot update the rest.
    pub async fn read(cluster: &Cluster, view: &RequestView) -> Self {
        let note = Self::fetch(cluster, view.request.jurisdiction, view.id).await;
        if !view.state.is_open() {
            return Self {
                case_number: note.and_then(|note| note.case_number),
                ..Self::default()
            };
        }
        note.unwrap_or(Self {
            is_unknown: true,
            ..Self::default()
        })
    }

    /// Reads a request's case number as an approver. Without a note, that is the start of the
    /// request's id. Returns `None` if the vaults do not answer.
    pub async fn read_number(
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Option<[u8; 4]> {
        let note = Self::fetch(cluster, jurisdiction, request).await?;
        note.case_number.or(request.0.first_chunk().copied())
    }

    async fn fetch(
        cluster: &Cluster,
        jurisdiction: Jurisdiction,
        request: RequestId,
    ) -> Option<Self> {
        let shard = ShardId::home(jurisdiction);
        let message = ReadFilePart::new(ReadOrder { shard, request }, 0, NOTE_PART);
        let reading = cluster.send(shard, calls::READ_FILE_PART, &message);
        match tokio::time::timeout(READ_TIMEOUT, reading).await {
            Ok(Ok(Some(json))) => serde_json::from_slice(&json).ok(),
            Ok(Ok(None)) => Some(Self::default()),
            _ => None,
        }
    }

    /// Returns whether there is nothing to tell.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Returns whether a desk has stored its case number with a request. Only intake and the request's
/// recipient can tell.
///
/// # Errors
/// Returns [`SendError`] if the vaults do not answer.
pub async fn has_case_number(cluster: &Cluster, view: &RequestView) -> Result<bool, SendError> {
    let shard = ShardId::home(view.request.jurisdiction);
    let request = view.id;
    let message = ReadFilePart::new(ReadOrder { shard, request }, 0, CASE_NUMBER_PART);
    match cluster.send(shard, calls::READ_FILE_PART, &message).await {
        Ok(number) => Ok(number.is_some()),
        // The vaults of 1.7.0 do not let intake read any part.
        Err(SendError::Failed(CallFailure::NotAuthorised(_))) => Ok(false),
        Err(error) => Err(error),
    }
}
