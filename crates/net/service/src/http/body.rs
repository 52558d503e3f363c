//! Middleware that reads a request's whole body before any handler runs. It limits the body's size
//! and the time to receive it, refuses it if too many bytes are in progress, and
//! decompresses gzip and zstd.
//!
//! An oversized body is read and discarded before the error is sent. If it were dropped early,
//! HTTP/2 would reset the stream and HTTP/1 the connection, and the sender would see a broken call
//! instead of status 413.

use std::io::{self, Read};
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_LENGTH, EXPECT, RETRY_AFTER};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use flate2::read::MultiGzDecoder;
use http_body_util::BodyExt;
use ruzstd::decoding::StreamingDecoder;
use tokio::sync::Semaphore;

use super::body_budget::{BodyBudget, Share};
use super::problem::Problem;

/// The maximum time to receive a body.
const BODY_TIMEOUT: Duration = Duration::from_mins(1);
/// The maximum number of bytes to read and discard so that the sender of an oversized body gets the
/// error.
const DISCARDED_BYTES: usize = 64 << 20;
/// The largest zstd window, which bounds the decoder's own memory. RFC 9659 allows senders 8 MiB.
const ZSTD_WINDOW_BYTES: u64 = 16 << 20;
/// The number of bodies that are decompressed at once. Their size is known only afterwards.
const CONCURRENT_UNPACKING: usize = 4;

/// The maximum size of a body in bytes, both before and after decompression.
pub(super) struct BodyLimits {
    pub(super) default_bytes: usize,
    /// The paths that have a limit of their own.
    pub(super) of_paths: Vec<(&'static str, usize)>,
}

/// The state that all calls of one HTTP API share.
pub(super) struct BodyReader {
    limits: BodyLimits,
    budget: BodyBudget,
    unpacking: Semaphore,
}

impl BodyReader {
    pub(super) fn new(limits: BodyLimits) -> Self {
        let sizes = limits.of_paths.iter().map(|(_, bytes)| *bytes);
        Self {
            budget: BodyBudget::new(sizes.fold(limits.default_bytes, usize::max)),
            unpacking: Semaphore::new(CONCURRENT_UNPACKING),
            limits,
        }
    }
}

/// Reads a request's whole body, and passes the request on.
pub(super) async fn buffer_body(
    State(reader): State<Arc<BodyReader>>,
    call: Request,
    next: Next,
) -> Response {
    let limits = &reader.limits;

    // The share lasts until the handler has answered.
    let mut share = reader.budget.share();
    let path_limit = limits
        .of_paths
        .iter()
        .find(|(path, _)| *path == call.uri().path());
    let limit = path_limit.map_or(limits.default_bytes, |(_, limit)| *limit);
    let (mut head, body) = call.into_parts();
    let read = async {
        if head.headers.contains_key(EXPECT) && content_length(&head.headers) > Some(limit) {
            // The client waits for permission to send the body, so there is nothing to discard.
            return Err(too_long(limit));
        }

        let coding = content_coding(&head.headers);
        let body = tokio::time::timeout(BODY_TIMEOUT, collect(body, limit, &mut share))
            .await
            .map_err(|_| {
                let reason = format!(
                    "the body took longer than {} seconds to arrive",
                    BODY_TIMEOUT.as_secs()
                );
                Problem::new(StatusCode::REQUEST_TIMEOUT, "body", "too_slow", &reason)
            })??;
        let Some(coding) = coding? else {
            return Ok(body);
        };

        let _turn = reader.unpacking.acquire().await;
        let body = unpack(body, coding, limit).await?;
        share
            .resize(body.len())
            .then_some(body)
            .ok_or_else(overloaded)
    };

    let body = match read.await {
        Ok(body) => body,
        Err(problem) => return problem.into_response(),
    };

    // These headers described the body as it was received, and no longer apply.
    head.headers.remove(CONTENT_ENCODING);
    head.headers.remove(CONTENT_LENGTH);

    let mut call = Request::from_parts(head, Body::from(body));

    // The size has been checked, so axum's own limit must not apply.
    DefaultBodyLimit::disable().apply(&mut call);
    next.run(call).await
}

/// Reads and discards a body, so that the client receives the error response that follows.
pub(super) async fn discard_body(body: Body) {
    // Ignore failures, because a slow or disconnected client is refused anyway.
    let _ = tokio::time::timeout(
        BODY_TIMEOUT,
        collect(body, 0, &mut BodyBudget::new(0).share()),
    )
    .await;
}

fn overloaded() -> Problem {
    let reason = "too many large calls are in progress, and this one had no effect; send it again";
    Problem::new(
        StatusCode::SERVICE_UNAVAILABLE,
        "body",
        "overloaded",
        reason,
    )
    .with(RETRY_AFTER, HeaderValue::from_static("1"))
}

fn too_long(limit: usize) -> Problem {
    let reason = format!("longer than {limit} bytes");
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "body", "too_long", &reason)
}

fn unreadable_body_problem(reason: &str) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, "body", "unreadable", reason)
}

fn content_length(headers: &HeaderMap) -> Option<usize> {
    headers.get(CONTENT_LENGTH)?.to_str().ok()?.parse().ok()
}

async fn collect(mut body: Body, limit: usize, share: &mut Share<'_>) -> Result<Bytes, Problem> {
    let mut buffer = Some(Vec::new());
    let mut count = 0;
    while let Some(frame) = body.frame().await {
        let frame = frame
            .map_err(|_| unreadable_body_problem("the connection ended before the body did"))?;
        let Some(data) = frame.data_ref() else {
            continue;
        };
        count += data.len();
        buffer = buffer.filter(|_| count <= limit && share.resize(count));

        match &mut buffer {
            Some(buffer) => buffer.extend_from_slice(data),
            None if count > DISCARDED_BYTES.max(limit) => break,
            None => {
                share.resize(0);
            }
        }
    }

    if count <= limit {
        buffer.map(Bytes::from).ok_or_else(overloaded)
    } else {
        Err(too_long(limit))
    }
}

#[derive(Clone, Copy)]
enum ContentCoding {
    Gzip,
    Zstd,
}

/// Returns how a body is compressed, if it is. An unknown content coding is an error.
fn content_coding(headers: &HeaderMap) -> Result<Option<ContentCoding>, Problem> {
    let mut codings = headers.get_all(CONTENT_ENCODING).iter();
    let first = codings.next();
    let second = codings.next();
    let first = first.map_or("identity", |coding| coding.to_str().unwrap_or_default());
    match (first.trim().to_ascii_lowercase().as_str(), second) {
        ("" | "identity", None) => Ok(None),
        ("gzip" | "x-gzip", None) => Ok(Some(ContentCoding::Gzip)),
        ("zstd", None) => Ok(Some(ContentCoding::Zstd)),
        _ => {
            let status = StatusCode::UNSUPPORTED_MEDIA_TYPE;
            let field = "content-encoding";
            let reason = "send the body uncompressed, or compressed with gzip or zstd";
            Err(Problem::new(status, field, "unsupported", reason)
                .with(ACCEPT_ENCODING, HeaderValue::from_static("gzip, zstd")))
        }
    }
}

/// Decodes zstd frames until they end, or until `unpacked` has more than `limit` bytes.
fn unpack_zstd(mut packed: &[u8], limit: usize, unpacked: &mut Vec<u8>) -> io::Result<()> {
    let damaged = || io::Error::from(io::ErrorKind::InvalidData);
    while !packed.is_empty() && unpacked.len() <= limit {
        // A skippable frame has a length and no content (RFC 8878, section 3.1.2).
        if let [0x50..=0x5f, 0x2a, 0x4d, 0x18, a, b, c, d, rest @ ..] = packed {
            let length = u32::from_le_bytes([*a, *b, *c, *d]) as usize;
            packed = rest.get(length..).ok_or_else(damaged)?;
            continue;
        }

        let mut frame = StreamingDecoder::new_with_max_window_size(&mut packed, ZSTD_WINDOW_BYTES)
            .map_err(|_| damaged())?;
        let room = (limit + 1 - unpacked.len()) as u64;
        frame.by_ref().take(room).read_to_end(unpacked)?;

        let stated_checksum = frame.decoder.get_checksum_from_data();
        if unpacked.len() <= limit
            && stated_checksum.is_some()
            && stated_checksum != frame.decoder.get_calculated_checksum()
        {
            return Err(damaged());
        }
    }

    Ok(())
}

async fn unpack(packed: Bytes, coding: ContentCoding, limit: usize) -> Result<Bytes, Problem> {
    let unpacked = tokio::task::spawn_blocking(move || {
        let mut unpacked = Vec::new();
        match coding {
            ContentCoding::Gzip => {
                let mut bounded = MultiGzDecoder::new(&packed[..]).take(limit as u64 + 1);
                bounded.read_to_end(&mut unpacked)?;
            }
            ContentCoding::Zstd => unpack_zstd(&packed, limit, &mut unpacked)?,
        }

        io::Result::Ok(unpacked)
    })
    .await;

    match unpacked {
        Ok(Ok(body)) if body.len() <= limit => Ok(body.into()),
        Ok(Ok(_)) => Err(too_long(limit)),
        Ok(Err(_)) => Err(unreadable_body_problem(
            "the body is incomplete, or is not compressed as its Content-Encoding says",
        )),
        Err(_) => {
            let status = StatusCode::SERVICE_UNAVAILABLE;
            let reason = "the service is stopping; try again in a minute";
            Err(Problem::new(status, "body", "stopping", reason))
        }
    }
}
