//! Tests a folder, and a bucket's answers with a small server in this process. The story of the
//! installation guide uses a real S3 server, which also checks the signatures.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::{Arc, Mutex};

use axum::extract::{Query, State};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use md5::{Digest as _, Md5};

use super::*;

pub(crate) type Objects = Arc<Mutex<BTreeMap<String, Bytes>>>;

fn open(lines: &str) -> Target {
    let section = toml::from_str(&format!("key = 'unused'\n{lines}")).expect("a section");
    Target::open(&section).expect("a target")
}

/// Storing an object with this name makes the server refuse the next request as busy, and a further
/// one for each of its bytes.
pub(crate) const BUSY: &str = "busy";
/// Storing an object with this name makes the server refuse conditional writes.
const UNCONDITIONAL: &str = "unconditional";
/// Storing an object with this name makes the server list entity tags that are no MD5 digests.
pub(crate) const OPAQUE_ETAGS: &str = "opaque";

/// Answers for the bucket `eu`, with one name on each page of a listing, and an unlisted object
/// that is too large. It demands lengths and checksums, and lists in Google's XML namespace.
async fn answer(
    State(objects): State<Objects>,
    Query(query): Query<BTreeMap<String, String>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> (StatusCode, Bytes) {
    let error = |status, code: &str| {
        let body = format!("<Error><Code>{code}</Code><Request>{uri}</Request></Error>");
        (status, Bytes::from(body))
    };
    let Some(name) = uri.path().strip_prefix("/eu/") else {
        return error(StatusCode::NOT_FOUND, "NoSuchBucket");
    };
    if !query["X-Amz-Credential"].starts_with("vault/") {
        return error(StatusCode::FORBIDDEN, "AccessDenied");
    }

    let mut objects = objects.lock().expect("not poisoned");
    if let Some(further) = objects.remove(BUSY) {
        if !further.is_empty() {
            objects.insert(BUSY.to_owned(), further.slice(1..));
        }
        return error(StatusCode::SERVICE_UNAVAILABLE, "SlowDown");
    }

    if method == Method::PUT {
        if !headers.contains_key("content-length") {
            return error(StatusCode::LENGTH_REQUIRED, "MissingContentLength");
        }

        let checksum = BASE64_STANDARD.encode(Md5::digest(&body));
        if headers
            .get("content-md5")
            .is_none_or(|sent| *sent != checksum)
        {
            return error(StatusCode::BAD_REQUEST, "InvalidRequest");
        }

        if headers.contains_key("if-none-match") && objects.contains_key(UNCONDITIONAL) {
            return error(StatusCode::NOT_IMPLEMENTED, "NotImplemented");
        }
        if headers.contains_key("if-none-match") && objects.contains_key(name) {
            return error(StatusCode::PRECONDITION_FAILED, "PreconditionFailed");
        }

        objects.insert(name.to_owned(), body);
        return (StatusCode::OK, Bytes::new());
    }

    if name == "huge" {
        return (StatusCode::OK, vec![0; OBJECT_BYTES + 1].into());
    }

    if !name.is_empty() {
        return match objects.get(name) {
            Some(bytes) => (StatusCode::OK, bytes.clone()),
            None => error(StatusCode::NOT_FOUND, "NoSuchKey"),
        };
    }

    let after = query
        .get("continuation-token")
        .or(query.get("start-after"))
        .cloned()
        .unwrap_or_default();
    let page = objects.range((Bound::Excluded(after), Bound::Unbounded))
        .find(|(name, _)| name.starts_with(&query["prefix"]))
        .map(|(name, bytes)| {
            let is_opaque = objects.contains_key(OPAQUE_ETAGS);
            let etag = hex::encode(Md5::digest(if is_opaque { name.as_bytes() } else { &bytes[..] }));
            let size = bytes.len();
            format!(
                "<Contents><Key>{name}</Key><ETag>&quot;{etag}&quot;</ETag><Size>{size}</Size></Contents>\
                 <NextContinuationToken>{name}</NextContinuationToken>"
            )
        });

    let listing = format!(
        "<ListBucketResult xmlns=\"http://doc.s3.amazonaws.com/2006-03-01\">{}</ListBucketResult>",
        page.unwrap_or_default()
    );
    (StatusCode::OK, listing.into())
}

async fn bucket(name: &str, credentials: &Path) -> Target {
    start_bucket(name, credentials).await.0
}

/// Starts a server, and returns its bucket `name` as a target, with the server's objects.
pub(crate) async fn start_bucket(name: &str, credentials: &Path) -> (Target, Objects) {
    let objects = Objects::default();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0")
        .await
        .expect("a port");
    let address = listener.local_addr().expect("an address");
    let router = axum::Router::new().fallback(answer);
    tokio::spawn(axum::serve(listener, router.with_state(objects.clone())).into_future());
    let text = "access_key_id = 'vault'\nsecret_access_key = 'hush'";
    std::fs::write(credentials, text).expect("written");
    let target = open(&format!(
        "[bucket]\nendpoint = 'http://{address}'\nname = '{name}'\ncredentials = {credentials:?}"
    ));
    (target, objects)
}

#[tokio::test]
async fn a_target_never_overwrites_and_lists_everything() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let root = folder.path().join("backups");
    for target in [
        open(&format!("folder = {root:?}")),
        bucket("eu", &folder.path().join("credentials")).await,
    ] {
        assert!(target.list("").await?.is_empty());
        for name in ["a/b/2", "a/1", "ab/3"] {
            target.put(name, name.into()).await?;
            target.put(name, "other".into()).await?;
            assert_eq!(target.get(name).await?, Some(name.into()), "{target}");
        }

        assert_eq!(target.get("a/2").await?, None);
        assert_eq!(target.get("huge").await?, None);
        assert_eq!(target.list("a/").await?, ["a/1", "a/b/2"]);
        assert_eq!(target.list("").await?, ["a/1", "a/b/2", "ab/3"]);

        for name in ["a/../1", "/a/1", ""] {
            assert!(target.put(name, "other".into()).await.is_err(), "{name}");
        }
    }

    Ok(())
}

#[tokio::test]
async fn every_kind_of_request_outlasts_a_busy_or_simple_server() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let target = bucket("eu", &folder.path().join("credentials")).await;
    for quirk in [BUSY, UNCONDITIONAL] {
        target.put(quirk, Bytes::new()).await?;
        target.put(&format!("a/{quirk}"), "content".into()).await?;
    }
    target.put(BUSY, Bytes::new()).await?;
    assert_eq!(target.get("a/busy").await?, Some("content".into()));
    target.put(BUSY, Bytes::new()).await?;
    assert_eq!(target.list("a/").await?, ["a/busy", "a/unconditional"]);
    Ok(())
}

#[tokio::test]
async fn a_survey_skips_the_rest_of_each_group_and_of_the_parts() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let target = bucket("eu", &folder.path().join("credentials")).await;
    let listed = [
        "a/FR/1",
        "a/parts/FR/1.0",
        "b/directory/1",
        "b/parts/FR/1.0",
    ];

    for name in listed
        .into_iter()
        .chain(["a/FR/2", "a/parts/FR/1.1", "b/parts/US/1.0"])
    {
        target.put(name, Bytes::new()).await?;
    }

    assert_eq!(target.survey().await?, listed);
    Ok(())
}

#[tokio::test]
async fn a_folder_keeps_private_files_of_bounded_size() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let target = open(&format!("folder = {:?}", folder.path()));
    target.put("a", vec![0; OBJECT_BYTES].into()).await?;
    let file = std::fs::File::options()
        .write(true)
        .open(folder.path().join("a"))?;
    assert_eq!(file.metadata()?.permissions().mode() & 0o777, 0o600);
    assert!(target.get("a").await?.is_some());
    file.set_len(OBJECT_BYTES as u64 + 1)?;
    assert_eq!(target.get("a").await?, None);
    target.delete("a").await?;
    target.delete("a").await?;
    assert!(target.list("").await?.is_empty());
    Ok(())
}

#[tokio::test]
async fn a_refusal_is_not_a_missing_object_and_shows_no_secret() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let credentials = folder.path().join("credentials");
    let failure = async |target: &Target| {
        let text = format!("{:#}", target.get("a").await.expect_err("refused"));
        assert!(!text.contains("X-Amz") && !text.contains("hush"), "{text}");
        text
    };

    let missing = bucket("us", &credentials).await;
    assert!(failure(&missing).await.contains("404: NoSuchBucket"));
    let target = bucket("eu", &credentials).await;
    for (text, expected) in [
        ("secret_access_key = hush", "must be TOML"),
        (
            "access_key_id = 'old'\nsecret_access_key = 'hush'",
            "403: AccessDenied",
        ),
    ] {
        std::fs::write(&credentials, text)?;
        assert!(failure(&target).await.contains(expected));
        assert!(target.put("a", "a".into()).await.is_err());
        assert!(target.list("").await.is_err());
    }

    Ok(())
}
