//! Receives a multipart form with files from a browser. The upload is held in memory and never
//! written to disk.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::extract::multipart::{Multipart, MultipartError, MultipartRejection};
use axum::http::StatusCode;
use bailiwick_envelope::order::{ATTACHMENTS, ORIGINALS_BYTES};
use serde::Deserialize;

use crate::page_error::PageError;

/// The maximum number of bytes that a browser may send before the connection is closed.
pub(super) const DISCARDED: usize = 64 << 20;
/// The timeout for an upload.
const UPLOAD_TIMEOUT: Duration = Duration::from_mins(2);

/// The content of a submitted multipart form.
#[derive(Default)]
pub(super) struct UploadedForm {
    pub(super) files: Vec<Vec<u8>>,
    /// The name of the first file.
    pub(super) name: Option<String>,
    pub(super) fields: BTreeMap<String, String>,
    /// The files of the inputs other than `files`, by the input's name.
    pub(super) other_files: BTreeMap<String, Vec<u8>>,
}

/// The `format` field with which a file written by Bailiwick identifies itself.
#[derive(Deserialize)]
struct FormatField {
    format: String,
}

/// Returns whether `file` was written by Bailiwick and its `format` starts with `name`. Orders and
/// authorities' files have no such field.
pub(super) fn is_form(file: &[u8], name: &str) -> bool {
    serde_json::from_slice(file).is_ok_and(|file: FormatField| file.format.starts_with(name))
}

/// Receives a multipart form.
///
/// # Errors
/// [`PageError`] when the form is malformed, too large or too slow.
pub(super) async fn receive(
    form: Result<Multipart, MultipartRejection>,
) -> Result<UploadedForm, PageError> {
    let form = form.map_err(|_| PageError::Malformed)?;
    tokio::time::timeout(UPLOAD_TIMEOUT, parts(form))
        .await
        .map_err(|_| PageError::Expired)?
}

async fn parts(mut form: Multipart) -> Result<UploadedForm, PageError> {
    let broken = |error: MultipartError| match error.status() {
        StatusCode::PAYLOAD_TOO_LARGE => PageError::TooLarge,
        _ => PageError::Malformed,
    };

    let mut sent = UploadedForm::default();
    let mut length = 0;
    while let Some(mut part) = form.next_field().await.map_err(broken)? {
        let name = part.name().unwrap_or_default().to_owned();
        let mut bytes = Vec::new();
        let file_name = part.file_name().map(str::to_owned);

        while let Some(chunk) = part.chunk().await.map_err(broken)? {
            length += chunk.len();
            // Past the size limit, keep reading but discard the data, so that the browser receives
            // the error page.
            if length <= ORIGINALS_BYTES {
                bytes.extend_from_slice(&chunk);
            }
        }

        if name != "files" && file_name.is_some() {
            if !bytes.is_empty() {
                sent.other_files.insert(name, bytes);
            }
        } else if name != "files" {
            let text = String::from_utf8(bytes).map_err(|_| PageError::Malformed)?;
            sent.fields.insert(name, text);
        } else if !bytes.is_empty() {
            // Browsers send an empty file if none was selected.
            sent.files.push(bytes);
            sent.name = sent.name.or(file_name);
        }
    }

    if length > ORIGINALS_BYTES {
        Err(PageError::TooLarge)
    } else if sent.files.len() > ATTACHMENTS {
        Err(PageError::TooManyFiles)
    } else {
        Ok(sent)
    }
}
