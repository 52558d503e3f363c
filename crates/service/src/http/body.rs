//! A call's body, read whole before anybody looks at the call: bounded, in bounded time, and unpacked
//! when it came as gzip.
//!
//! Whoever sends too much hears so. HTTP/2 resets a stream whose body is dropped before its answer is
//! out, and HTTP/1 a connection: the sender would see a broken call instead of 413. So the rest is read
//! and thrown away first.

use std::io::Read;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_LENGTH, EXPECT};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use flate2::read::MultiGzDecoder;
use http_body_util::BodyExt;

use super::problem::Problem;

/// Longest time that a body may take.
const PATIENCE: Duration = Duration::from_secs(60);
/// Most bytes of a body that are thrown away so that its sender hears why.
const DISCARDED_BYTES: usize = 64 << 20;

/// Hands on a call with its whole body, of at most `limit` bytes as it came and as it unpacks.
pub(super) async fn whole(State(limit): State<usize>, call: Request, next: Next) -> Response {
    let (mut head, body) = call.into_parts();
    let read = async {
        if head.headers.contains_key(EXPECT) && content_length(&head.headers) > Some(limit) {
            // Nothing was sent yet, and nothing will be.
            return Err(too_long(limit));
        }
        let is_packed = is_packed(&head.headers);
        let body = tokio::time::timeout(PATIENCE, collect(body, limit))
            .await
            .map_err(|_| {
                let reason = format!(
                    "the body took longer than {} seconds to arrive",
                    PATIENCE.as_secs()
                );
                Problem::new(StatusCode::REQUEST_TIMEOUT, "body", "too_slow", &reason)
            })??;
        match is_packed? {
            true => unpack(body, limit).await,
            false => Ok(body),
        }
    };
    let body = match read.await {
        Ok(body) => body,
        Err(problem) => return problem.into_response(),
    };
    // Both were true of the body as it came.
    head.headers.remove(CONTENT_ENCODING);
    head.headers.remove(CONTENT_LENGTH);
    next.run(Request::from_parts(head, Body::from(body))).await
}

/// Reads a body to its end for nothing but an answer that arrives.
pub(super) async fn discard(body: Body) {
    // Whoever is too slow, or breaks off, is refused all the same.
    let _ = tokio::time::timeout(PATIENCE, collect(body, 0)).await;
}

fn too_long(limit: usize) -> Problem {
    let reason = format!("longer than {limit} bytes");
    Problem::new(StatusCode::PAYLOAD_TOO_LARGE, "body", "too_long", &reason)
}

fn unreadable(reason: &str) -> Problem {
    Problem::new(StatusCode::BAD_REQUEST, "body", "unreadable", reason)
}

fn content_length(headers: &HeaderMap) -> Option<usize> {
    headers.get(CONTENT_LENGTH)?.to_str().ok()?.parse().ok()
}

async fn collect(mut body: Body, limit: usize) -> Result<Bytes, Problem> {
    let mut kept = Vec::new();
    let mut count = 0;
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|_| unreadable("the connection ended before the body did"))?;
        let Some(data) = frame.data_ref() else {
            continue;
        };
        count += data.len();
        if count <= limit {
            kept.extend_from_slice(data);
        } else if count > DISCARDED_BYTES {
            break;
        }
    }
    match count <= limit {
        true => Ok(kept.into()),
        false => Err(too_long(limit)),
    }
}

/// Whether a body is packed, in the one coding that is taken.
fn is_packed(headers: &HeaderMap) -> Result<bool, Problem> {
    let mut codings = headers.get_all(CONTENT_ENCODING).iter();
    let (first, second) = (codings.next(), codings.next());
    let first = first.map_or("identity", |coding| coding.to_str().unwrap_or_default());
    match (first.trim().to_ascii_lowercase().as_str(), second) {
        ("" | "identity", None) => Ok(false),
        ("gzip" | "x-gzip", None) => Ok(true),
        _ => {
            let (status, field) = (StatusCode::UNSUPPORTED_MEDIA_TYPE, "content-encoding");
            let reason = "send the body uncompressed, or compressed with gzip";
            Err(Problem::new(status, field, "unsupported", reason)
                .with(ACCEPT_ENCODING, HeaderValue::from_static("gzip")))
        }
    }
}

async fn unpack(packed: Bytes, limit: usize) -> Result<Bytes, Problem> {
    let unpacked = tokio::task::spawn_blocking(move || {
        let mut unpacked = Vec::new();
        let mut bounded = MultiGzDecoder::new(&packed[..]).take(limit as u64 + 1);
        bounded.read_to_end(&mut unpacked).map(|_| unpacked)
    })
    .await;
    match unpacked {
        Ok(Ok(body)) if body.len() <= limit => Ok(body.into()),
        Ok(Ok(_)) => Err(too_long(limit)),
        Ok(Err(_)) => Err(unreadable(
            "the body is not valid gzip data, or is incomplete",
        )),
        Err(_) => {
            let (status, reason) = (
                StatusCode::SERVICE_UNAVAILABLE,
                "the service is stopping; try again in a minute",
            );
            Err(Problem::new(status, "body", "stopping", reason))
        }
    }
}
