//! Keeps objects in an S3-compatible bucket. `rusty-s3` signs the requests and parses the listings,
//! and the program's own HTTP client sends them.
//!
//! # Security
//! Credentials come only from the configured file. Redirects are not followed, so data goes only to
//! the configured endpoint. A signed address grants access, and never appears in an error.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use bailiwick_client::web::{Web, WebError};
use bailiwick_service::config::BucketSection;
use bytes::Bytes;
use rusty_s3::actions::ListObjectsV2;
use rusty_s3::{Credentials, S3Action, UrlStyle};
use serde::Deserialize;
use zeroize::Zeroizing;

use super::OBJECT_BYTES;

/// How long a signed request is valid, which is also how far the vault's clock may be behind.
const SIGNATURE_VALIDITY: Duration = Duration::from_secs(900);
/// The largest answer that is not an object. A page lists 1,000 names of at most 3 KiB each.
const PAGE_BYTES: usize = 4 << 20;
/// The most pages of one listing. They hold a month's increments of a hundred groups.
const MAX_PAGES: usize = 5000;
/// The most characters of a server's error that are shown.
const MESSAGE_CHARACTERS: usize = 200;
/// The HTTP client's reason for an answer above its limit.
const TOO_LARGE: &str = "length limit exceeded";

/// A bucket of objects.
pub(super) struct Bucket {
    signer: rusty_s3::Bucket,
    web: Web,
    credentials: PathBuf,
}

/// The content of the credentials file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CredentialsFile {
    access_key_id: String,
    secret_access_key: String,
    session_token: Option<String>,
}

impl Bucket {
    pub(super) fn new(section: &BucketSection) -> anyhow::Result<Self> {
        let style = if section.virtual_host {
            UrlStyle::VirtualHost
        } else {
            UrlStyle::Path
        };
        let signer = rusty_s3::Bucket::new(
            section.endpoint.parse()?,
            style,
            section.name.clone(),
            section.signing_region.clone(),
        )?;
        Ok(Self {
            web: Web::new(signer.base_url().as_str())?,
            signer,
            credentials: section.credentials.clone(),
        })
    }

    pub(super) fn address(&self) -> &str {
        self.signer.base_url().as_str()
    }

    pub(super) async fn put(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        let credentials = self.read_credentials().await?;
        let mut action = self.signer.put_object(Some(&credentials), name);
        action.headers_mut().insert("if-none-match", "*");
        let path = self.signed_path(&action)?;
        match self.web.create(&path, bytes, PAGE_BYTES).await? {
            // 412 says that the object exists.
            (200 | 412, _) => Ok(()),
            (status, body) => Err(refusal(status, &body)),
        }
    }

    pub(super) async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        let credentials = self.read_credentials().await?;
        let path = self.signed_path(&self.signer.get_object(Some(&credentials), name))?;
        let answer = match self.web.get(&path, OBJECT_BYTES).await {
            Err(WebError::Unreachable { reason, .. }) if reason == TOO_LARGE => return Ok(None),
            answer => answer?,
        };
        match answer {
            (200, body) => Ok(Some(body)),
            // A missing bucket, or a proxy that has lost its route, also answers with 404.
            (404, body) if element(&body, "Code") == Some("NoSuchKey") => Ok(None),
            (status, body) => Err(refusal(status, &body)),
        }
    }

    pub(super) async fn list(&self, prefix: &str) -> anyhow::Result<Vec<String>> {
        let mut names = Vec::new();
        let mut token: Option<String> = None;
        for _ in 0..MAX_PAGES {
            let credentials = self.read_credentials().await?;
            let mut action = self.signer.list_objects_v2(Some(&credentials));
            action.with_prefix(prefix);
            if let Some(token) = token {
                action.with_continuation_token(token);
            }
            let path = self.signed_path(&action)?;
            let (status, body) = self.web.get(&path, PAGE_BYTES).await?;
            if status != 200 {
                return Err(refusal(status, &body));
            }
            let page = ListObjectsV2::parse_response(&String::from_utf8_lossy(&body))
                .context("the server's answer is not a listing")?;
            names.extend(page.contents.into_iter().map(|object| object.key));
            token = page.next_continuation_token;
            if token.is_none() {
                return Ok(names);
            }
        }
        bail!("the listing has more than {MAX_PAGES} pages; check the bucket's lifecycle rule")
    }

    /// Signs a request, and returns its path and query below the bucket's address.
    fn signed_path<'a>(&self, action: &impl S3Action<'a>) -> anyhow::Result<String> {
        let url = action.sign(SIGNATURE_VALIDITY);
        let path = url.as_str().strip_prefix(self.address());
        Ok(path.context("the name is outside the bucket")?.to_owned())
    }

    async fn read_credentials(&self) -> anyhow::Result<Credentials> {
        let path = self.credentials.display();
        let text = tokio::fs::read_to_string(&self.credentials).await;
        let text = Zeroizing::new(text.with_context(|| format!("cannot read {path}"))?);
        // The parser's own message would quote the secret.
        let file: CredentialsFile = toml::from_str(&text).map_err(|_| {
            anyhow!(
                "{path} must be TOML with the strings access_key_id and secret_access_key, and \
                 optionally session_token"
            )
        })?;
        let (id, secret) = (file.access_key_id, file.secret_access_key);
        Ok(match file.session_token {
            Some(token) => Credentials::new_with_token(id, secret, token),
            None => Credentials::new(id, secret),
        })
    }
}

/// Describes a server's error. The rest of its answer is left out, because it may repeat the
/// signed request.
fn refusal(status: u16, body: &[u8]) -> anyhow::Error {
    let parts = ["Code", "Message"].map(|tag| element(body, tag));
    let reason: String = (parts.into_iter().flatten())
        .flat_map(|part| ": ".chars().chain(part.chars()))
        .filter(|character| !character.is_control())
        .take(MESSAGE_CHARACTERS)
        .collect();
    anyhow!("the server answered with status {status}{reason}")
}

/// Returns the text of an element in an error's XML.
fn element<'a>(body: &'a [u8], tag: &str) -> Option<&'a str> {
    let (_, rest) = str::from_utf8(body).ok()?.split_once(&format!("<{tag}>"))?;
    Some(rest.split_once('<')?.0)
}
