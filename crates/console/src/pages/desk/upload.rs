//! A form with files, as a browser sends it. Nothing of it touches the disk.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::extract::multipart::{Multipart, MultipartError, MultipartRejection};
use axum::http::StatusCode;
use bailiwick_envelope::order::{ATTACHMENTS, ORIGINALS_BYTES};
use serde::Deserialize;

use crate::trouble::Trouble;

/// Most bytes that a browser may send before the connection is closed.
pub(super) const DISCARDED: usize = 64 << 20;
/// Longest time that files may take to arrive.
const ARRIVAL: Duration = Duration::from_secs(120);

/// What a form with files has sent.
#[derive(Default)]
pub(super) struct Sent {
    pub(super) files: Vec<Vec<u8>>,
    /// The name of the first file.
    pub(super) name: Option<String>,
    pub(super) fields: BTreeMap<String, String>,
}

/// What a file of this program says that it is.
#[derive(Deserialize)]
struct Named {
    format: String,
}

/// Whether a file is one of this program's, whose form is named so. Orders and what authorities send have no such name.
pub(super) fn is_form(file: &[u8], name: &str) -> bool {
    serde_json::from_slice(file).is_ok_and(|file: Named| file.format.starts_with(name))
}

/// Receives a form with files.
///
/// # Errors
/// [`Trouble`] when it is none of ours, too long or too slow.
pub(super) async fn receive(form: Result<Multipart, MultipartRejection>) -> Result<Sent, Trouble> {
    let form = form.map_err(|_| Trouble::Malformed)?;
    tokio::time::timeout(ARRIVAL, parts(form))
        .await
        .map_err(|_| Trouble::Expired)?
}

async fn parts(mut form: Multipart) -> Result<Sent, Trouble> {
    let broken = |error: MultipartError| match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => Trouble::TooLarge,
        _ => Trouble::Malformed,
    };
    let (mut sent, mut length) = (Sent::default(), 0);
    while let Some(mut part) = form.next_field().await.map_err(broken)? {
        let name = part.name().unwrap_or_default().to_owned();
        let mut bytes = Vec::new();
        let file_name = part.file_name().map(str::to_owned);
        while let Some(chunk) = part.chunk().await.map_err(broken)? {
            length += chunk.len();
            // The rest is read for nothing but an answer that arrives.
            if length <= ORIGINALS_BYTES {
                bytes.extend_from_slice(&chunk);
            }
        }
        if name != "files" {
            let text = String::from_utf8(bytes).map_err(|_| Trouble::Malformed)?;
            sent.fields.insert(name, text);
        } else if !bytes.is_empty() {
            // A field without a file is sent as an empty one.
            sent.files.push(bytes);
            sent.name = sent.name.or(file_name);
        }
    }
    match length <= ORIGINALS_BYTES && sent.files.len() <= ATTACHMENTS {
        true => Ok(sent),
        false => Err(Trouble::TooLarge),
    }
}
