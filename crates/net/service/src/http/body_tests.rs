//! Tests the responses to a body that is too long, is compressed, or comes from the wrong role.
//! They must be the same over HTTP/1.1 and HTTP/2, even while the client is still sending.

use std::io::Write;

use axum::Router;
use axum::body::Bytes;
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING};
use axum::http::{HeaderMap, Request};
use axum::routing::post;
use bailiwick_api::edge::ErrorBody;
use bailiwick_types::PeerRole;
use flate2::Compression;
use flate2::write::GzEncoder;
use http_body_util::{BodyExt, Full};
use hyper::client::conn::{http1, http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use ruzstd::encoding::{CompressionLevel, compress_to_vec};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::route::{forbidding_router, with_limits};
use super::serve_plain;

const LIMIT: usize = 64 << 10;
/// A size that exceeds a connection's buffers, so the client is still sending when the server has
/// its answer.
const LONG: usize = 8 << 20;

/// Builds a router that answers with the length of the body that it received.
fn length_reporting_router() -> Router {
    let count = |body: Bytes| async move { body.len().to_string() };
    with_limits(
        Router::new().route("/", post(count)),
        super::body::BodyLimits {
            default_bytes: LIMIT,
            of_paths: Vec::new(),
        },
    )
}

async fn serve(router: Router) -> (String, DropGuard) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let address = listener.local_addr().expect("bound").to_string();
    let stop = CancellationToken::new();
    tokio::spawn(serve_plain(listener, router, stop.clone()));
    (address, stop.drop_guard())
}

#[derive(Clone, Copy, Debug)]
enum Version {
    One,
    Two,
}

/// Sends a body, and returns the response's status, headers and body.
async fn call(
    address: &str,
    version: Version,
    coding: Option<&str>,
    body: Vec<u8>,
) -> (u16, HeaderMap, String) {
    let mut request = Request::post(format!("http://{address}/")).header("host", address);
    if let Some(coding) = coding {
        request = request.header(CONTENT_ENCODING, coding);
    }

    let request = request.body(Full::new(Bytes::from(body))).expect("a call");
    let stream = TokioIo::new(TcpStream::connect(address).await.expect("connects"));
    let answer = match version {
        Version::One => {
            let (mut sender, connection) = http1::handshake(stream).await.expect("speaks");
            tokio::spawn(connection);
            sender.send_request(request).await
        }
        Version::Two => {
            let (mut sender, connection) = http2::handshake(TokioExecutor::new(), stream)
                .await
                .expect("speaks");
            tokio::spawn(connection);
            sender.send_request(request).await
        }
    };

    let (head, body) = answer.expect("an answer").into_parts();
    let body = body.collect().await.expect("a whole answer").to_bytes();
    let text = String::from_utf8(body.to_vec()).expect("text");
    (head.status.as_u16(), head.headers, text)
}

#[tokio::test(flavor = "multi_thread")]
async fn large_calls_beyond_the_budget_are_refused_and_small_ones_go_on() {
    const LARGE: usize = 15 << 20;
    let (entered, mut in_progress) = tokio::sync::mpsc::unbounded_channel();
    let release = CancellationToken::new();
    let released = release.clone();
    let hold_large = move |body: Bytes| async move {
        if body.len() == LARGE {
            entered.send(()).expect("the test goes on");
            released.cancelled().await;
        }
    };

    let limits = super::body::BodyLimits {
        default_bytes: 16 << 20,
        of_paths: Vec::new(),
    };
    let router = with_limits(Router::new().route("/", post(hold_large)), limits);
    let (address, _stop) = serve(router).await;

    let mut held = Vec::new();
    for _ in 0..3 {
        let address = address.clone();
        let large = async move { call(&address, Version::One, None, vec![0; LARGE]).await.0 };
        held.push(tokio::spawn(large));
        in_progress.recv().await.expect("a call");
    }

    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(&vec![0; LONG]).expect("in memory");
    let packed = packed.finish().expect("in memory");
    for (coding, body) in [(None, vec![0; LONG]), (Some("gzip"), packed)] {
        let (status, headers, text) = call(&address, Version::Two, coding, body).await;
        assert_eq!(
            (status, error_code(&text)),
            (503, "body overloaded".to_owned())
        );
        assert!(headers.contains_key("retry-after"));
    }

    assert_eq!(
        call(&address, Version::One, None, vec![0; LIMIT]).await.0,
        200
    );

    release.cancel();
    for call in held {
        assert_eq!(call.await.expect("no panic"), 200);
    }

    assert_eq!(
        call(&address, Version::One, None, vec![0; LARGE]).await.0,
        200
    );
}

fn error_code(answer: &str) -> String {
    let body: ErrorBody = serde_json::from_str(answer).expect("a refusal");
    format!("{} {}", body.error.field, body.error.code)
}

fn gzip(body: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(body).expect("packs");
    encoder.finish().expect("packs")
}

#[tokio::test]
async fn an_oversized_body_gets_status_413() {
    let (address, _served) = serve(length_reporting_router()).await;
    for version in [Version::One, Version::Two] {
        let (status, _, body) = call(&address, version, None, vec![b' '; LIMIT]).await;
        assert_eq!((status, body), (200, LIMIT.to_string()), "{version:?}");
        for length in [LIMIT + 1, LONG] {
            let (status, _, body) = call(&address, version, None, vec![b' '; length]).await;
            assert_eq!(status, 413, "{version:?}, {length} bytes");
            assert_eq!(error_code(&body), "body too_long");
        }
    }
}

#[tokio::test]
async fn a_packed_body_is_bounded_as_it_unpacks() {
    let (address, _served) = serve(length_reporting_router()).await;
    let whole = gzip(&vec![b' '; LIMIT]);
    let broken = whole[..whole.len() - 9].to_vec();
    let zstd = |length: usize| compress_to_vec(&vec![b' '; length][..], CompressionLevel::Fastest);
    let skipped = [0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 0xff];
    let frames = [&zstd(LIMIT / 2)[..], &skipped, &zstd(LIMIT / 2)].concat();
    let mut wrong_sum = zstd(LIMIT);
    *wrong_sum.last_mut().expect("a checksum") ^= 1;

    // A frame with this window, and 10,000 blocks that each repeat one byte 128 Ki times.
    let bomb = |window: u8| {
        [
            vec![0x28, 0xb5, 0x2f, 0xfd, 0, window],
            [2, 0, 0x10, b' '].repeat(10_000),
        ]
        .concat()
    };

    for (coding, body, status, answer) in [
        ("zstd", zstd(LIMIT), 200, ""),
        ("zstd", frames, 200, ""),
        ("zstd", zstd(LIMIT / 2).repeat(3), 413, "body too_long"),
        ("zstd", bomb(0x38), 413, "body too_long"),
        ("zstd", bomb(0xa0), 400, "body unreadable"),
        ("zstd", zstd(LIMIT)[..8].to_vec(), 400, "body unreadable"),
        ("zstd", wrong_sum, 400, "body unreadable"),
        ("gzip", whole.clone(), 200, ""),
        ("X-GZIP", whole.clone(), 200, ""),
        ("identity", vec![b' '; LIMIT], 200, ""),
        // This compresses to 8 KiB, but would expand to 8 MiB.
        ("gzip", gzip(&vec![b' '; LONG]), 413, "body too_long"),
        ("gzip", broken, 400, "body unreadable"),
        ("gzip", b"{}".to_vec(), 400, "body unreadable"),
        ("br", b"{}".to_vec(), 415, "content-encoding unsupported"),
        ("gzip, gzip", whole, 415, "content-encoding unsupported"),
    ] {
        let (actual_status, headers, body) = call(&address, Version::Two, Some(coding), body).await;
        assert_eq!(actual_status, status, "{coding}: {body}");
        match status {
            200 => assert_eq!(body, LIMIT.to_string(), "{coding}"),
            _ => assert_eq!(error_code(&body), answer, "{coding}"),
        }
        assert_eq!(headers.contains_key(ACCEPT_ENCODING), status == 415);
    }
}

#[tokio::test]
async fn a_wrong_role_gets_status_403_for_any_body() {
    let (address, _served) = serve(forbidding_router(PeerRole::Recipient)).await;
    for version in [Version::One, Version::Two] {
        let (status, _, body) = call(&address, version, None, vec![b' '; LONG]).await;
        assert_eq!(
            (status, error_code(&body)),
            (403, "certificate role".to_owned())
        );
    }
}
