//! Keeps objects in an S3-compatible bucket. `rusty-s3` signs the requests and parses the listings,
//! and the program's own HTTP client sends them.
//!
//! # Security
//! Credentials come only from the configured file. Redirects are not followed, so data goes only to
//! the configured endpoint. A signed address grants access, and never appears in an error.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use bailiwick_client::web::{Web, WebError};
use bailiwick_service::config::BucketSection;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use bytes::Bytes;
use md5::{Digest as _, Md5};
use rusty_s3::actions::{ListObjectsV2, ListObjectsV2Response};
use rusty_s3::{Credentials, S3Action, UrlStyle};
use serde::Deserialize;
use zeroize::Zeroizing;

use super::request::{Entry, LastingFault, OBJECT_BYTES, PAUSES_MS, retry};

/// How long a signed request is valid, which is also how far the vault's clock may be behind.
const SIGNATURE_VALIDITY: Duration = Duration::from_mins(15);
/// The largest answer that is not an object. A page lists 1,000 names of at most 3 KiB each.
const PAGE_BYTES: usize = 4 << 20;
/// The most pages of one listing. They hold two months of a group that writes every second.
const MAX_PAGES: usize = 5000;
/// The most characters of a server's error that are shown.
const MESSAGE_CHARACTERS: usize = 200;

/// Returns the name after which a listing that has reached this name should go on, if it may leave
/// out those between them.
pub(super) type Skip = fn(&str) -> Option<String>;

/// A bucket of objects.
pub(super) struct Bucket {
    signer: rusty_s3::Bucket,
    web: Web,
    credentials: PathBuf,
    /// Whether uploads have the header `If-None-Match`, which some services refuse.
    is_conditional: AtomicBool,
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
            is_conditional: AtomicBool::new(true),
        })
    }

    pub(super) fn address(&self) -> &str {
        self.signer.base_url().as_str()
    }

    pub(super) async fn put(&self, name: &str, bytes: Bytes) -> anyhow::Result<()> {
        let credentials = self.read_credentials().await?;
        let mut action = self.signer.put_object(Some(&credentials), name);

        // A bucket with Object Lock refuses an upload without a checksum.
        let content = bytes.clone();
        let checksum = tokio::task::spawn_blocking(move || Md5::digest(&content)).await?;
        let checksum = BASE64_STANDARD.encode(checksum);
        let is_conditional = self.is_conditional.load(Ordering::Relaxed);
        let mut headers = vec![("content-md5", checksum.as_str())];
        headers.extend(is_conditional.then_some(("if-none-match", "*")));

        for (name, value) in &headers {
            action.headers_mut().insert(*name, (*value).to_owned());
        }

        let path = self.signed_path(&action)?;
        match self.web.put(&path, &headers, bytes, PAGE_BYTES).await? {
            // 412 says that the object exists.
            (200 | 412, _) => Ok(()),
            (_, body) if is_conditional && element(&body, "Code") == Some("NotImplemented") => {
                self.is_conditional.store(false, Ordering::Relaxed);
                tracing::warn!("the bucket has no conditional writes, so uploads do without them");
                bail!("the server has no conditional writes")
            }
            (status, body) => Err(refusal(status, &body)),
        }
    }

    pub(super) async fn get(&self, name: &str) -> anyhow::Result<Option<Bytes>> {
        let credentials = self.read_credentials().await?;
        let path = self.signed_path(&self.signer.get_object(Some(&credentials), name))?;
        let answer = match self.web.get(&path, OBJECT_BYTES).await {
            Err(WebError::TooLarge(_)) => return Ok(None),
            answer => answer?,
        };
        match answer {
            (200, body) => Ok(Some(body)),
            // A missing bucket, or a proxy that has lost its route, also answers with 404.
            (404, body) if element(&body, "Code") == Some("NoSuchKey") => Ok(None),
            (status, body) => Err(refusal(status, &body)),
        }
    }

    /// Lists the objects after `start`. A server that ignores the start lists the earlier ones too.
    pub(super) async fn list(
        &self,
        prefix: &str,
        mut start: Option<String>,
        skip: Skip,
    ) -> anyhow::Result<Vec<Entry>> {
        let mut entries: Vec<Entry> = Vec::new();
        let mut token = None;
        let mut can_skip = true;
        for _ in 0..MAX_PAGES {
            let page = retry(PAUSES_MS, || {
                self.list_page(prefix, start.as_deref(), token.as_deref())
            })
            .await?;
            can_skip &= page
                .contents
                .first()
                .is_none_or(|first| Some(&first.key) > start.as_ref());

            entries.extend(page.contents.into_iter().map(|object| {
                Entry {
                    name: object.key,
                    bytes: object.size,
                    etag: object
                        .etag
                        .map(|etag| etag.trim_matches('"').to_ascii_lowercase()),
                }
            }));

            token = page.next_continuation_token;
            if token.is_none() {
                return Ok(entries);
            }

            let next_start = entries.last().and_then(|entry| skip(&entry.name));
            if can_skip && next_start > start {
                (start, token) = (next_start, None);
            }
        }

        bail!("the listing has more than {MAX_PAGES} pages; check the bucket's lifecycle rule")
    }

    async fn list_page(
        &self,
        prefix: &str,
        start: Option<&str>,
        token: Option<&str>,
    ) -> anyhow::Result<ListObjectsV2Response> {
        let credentials = self.read_credentials().await?;
        let mut action = self.signer.list_objects_v2(Some(&credentials));
        action.with_prefix(prefix);
        match (token, start) {
            (Some(token), _) => action.with_continuation_token(token),
            (None, Some(start)) => action.with_start_after(start),
            (None, None) => {}
        }
        let path = self.signed_path(&action)?;
        let (status, body) = self.web.get(&path, PAGE_BYTES).await?;
        if status != 200 {
            return Err(refusal(status, &body));
        }
        parse_listing(&String::from_utf8_lossy(&body))
            .context("the server's answer is not a listing")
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
            LastingFault(format!(
                "{path} must be TOML with the strings access_key_id and secret_access_key, and \
                 optionally session_token"
            ))
        })?;
        let id = file.access_key_id;

        let secret = file.secret_access_key;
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
    let reason: String = parts
        .into_iter()
        .flatten()
        .flat_map(|part| ": ".chars().chain(part.chars()))
        .filter(|character| !character.is_control())
        .take(MESSAGE_CHARACTERS)
        .collect();
    let message = format!("the server answered with status {status}{reason}");

    // S3 answers 409 to two uploads of one name at once, and 400 to an upload that has stalled.
    let may_pass = matches!(status, 408 | 409 | 429 | 500 | 502..)
        || element(body, "Code") == Some("RequestTimeout");
    if may_pass {
        anyhow!(message)
    } else {
        LastingFault(message).into()
    }
}

/// Parses a page of a listing. The library knows only Amazon's XML namespace, so that replaces the
/// one which the server has used.
fn parse_listing(text: &str) -> anyhow::Result<ListObjectsV2Response> {
    let (_, content) = text
        .split_once("<ListBucketResult")
        .and_then(|(_, rest)| rest.split_once('>'))
        .context("it has no ListBucketResult")?;

    // Servers fill these unused elements in ways that the library rejects. It skips unknown ones.
    let mut content = content.to_owned();
    for name in ["LastModified", "MaxKeys", "Owner"] {
        content = content
            .replace(&format!("<{name}"), "<Unused")
            .replace(&format!("</{name}"), "</Unused");
    }

    let root = r#"<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">"#;
    Ok(ListObjectsV2::parse_response(&format!("{root}{content}"))?)
}

/// Returns the text of an element in an error's XML.
fn element<'a>(body: &'a [u8], tag: &str) -> Option<&'a str> {
    let (_, rest) = str::from_utf8(body).ok()?.split_once(&format!("<{tag}>"))?;
    Some(rest.split_once('<')?.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unused_elements_cannot_make_a_listing_fail() -> anyhow::Result<()> {
        for (in_listing, in_object) in [
            ("", "<LastModified>2027-01-08T12:00:00.000Z</LastModified>"),
            ("", "<LastModified>2027-01-08 12:00:00</LastModified>"),
            ("", "<LastModified>Fri, 08 Jan 2027</LastModified>"),
            ("", "<LastModified/>"),
            ("", "<Owner><DisplayName>backups</DisplayName></Owner>"),
            ("<MaxKeys>100000</MaxKeys>", ""),
        ] {
            let text = format!(
                "<ListBucketResult>{in_listing}<Contents><Key>Owner</Key>{in_object}\
                 <Size>7</Size></Contents></ListBucketResult>"
            );

            let page = parse_listing(&text).with_context(|| text.clone())?;
            assert_eq!(page.contents.len(), 1, "{text}");
            assert_eq!(page.contents[0].key, "Owner", "{text}");
            assert_eq!(page.contents[0].size, Some(7), "{text}");
        }

        Ok(())
    }
}
