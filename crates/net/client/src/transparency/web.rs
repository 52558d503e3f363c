//! A small HTTP client for servers outside the cluster. It exchanges files and answers that carry
//! their own signatures or encryption, so the server need not be trusted. `https` is verified
//! against this machine's certificate authorities.
//!
//! Connections within the cluster authenticate both sides, and are in `cluster` and `edge_http`.

use std::io::Read;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bailiwick_transport::http::{HttpConnection, read_body};
use bytes::Bytes;
use futures::future::BoxFuture;
use hyper::header::{ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_LENGTH, HOST};
use hyper::http::HeaderValue;
use hyper::{Method, Request};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// The timeouts for connecting, and for receiving a whole answer.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const ANSWER_TIMEOUT: Duration = Duration::from_mins(1);
/// The usual locations of the system's bundle of certificate authorities. `SSL_CERT_FILE` takes
/// precedence.
const AUTHORITIES: [&str; 3] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/cert.pem",
];

/// The reason that an HTTP request got no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WebError {
    /// The URL does not have the form `http://host[:port][/path]`, or the same with `https`.
    #[error("{0} is not an http:// or https:// address")]
    Url(String),
    /// No bundle of certificate authorities could be loaded on this machine.
    #[error("there are no certificate authorities to check https with: set SSL_CERT_FILE")]
    Authorities,
    /// The server did not answer, or its answer was not HTTP.
    #[error("{address}: {reason}")]
    Unreachable {
        /// The server's address.
        address: String,
        /// The cause of the failure.
        reason: String,
    },
    /// The server at this address sent more bytes than the caller allowed.
    #[error("{0}: length limit exceeded")]
    TooLarge(String),
}

/// An HTTP client for one base URL. Concurrent calls use separate connections, which are kept for
/// reuse.
pub struct Web {
    address: String,
    /// The `Host` header, which has a port only if the URL has one.
    host: String,
    prefix: String,
    tls: Option<TlsConnector>,
    idle: Mutex<Vec<HttpConnection>>,
}

impl Web {
    /// Creates a client for `url`, without connecting yet. The URL's path is prepended to the path
    /// of every call.
    ///
    /// # Errors
    /// [`WebError::Url`] and [`WebError::Authorities`].
    pub fn new(url: &str) -> Result<Self, WebError> {
        let wrong = || WebError::Url(url.to_owned());
        let (scheme, rest) = url.split_once("://").ok_or_else(wrong)?;
        let (place, path) = rest.split_once('/').unwrap_or((rest, ""));

        let port = match scheme {
            "http" => 80,
            "https" => 443,
            _ => return Err(wrong()),
        };

        if place.is_empty() || place.contains(['@', ' ', '?']) || path.contains([' ', '?', '#']) {
            return Err(wrong());
        }

        let bare = place
            .rsplit_once(':')
            .is_none_or(|(_, port)| port.ends_with(']'));
        let address = if bare {
            format!("{place}:{port}")
        } else {
            place.to_owned()
        };

        let path = path.trim_end_matches('/');
        Ok(Self {
            address,
            host: place.to_owned(),
            prefix: if path.is_empty() {
                String::new()
            } else {
                format!("/{path}")
            },
            tls: (scheme == "https").then(connector).transpose()?,
            idle: Mutex::default(),
        })
    }

    /// Sends a `GET`, and returns the status and the body, which may have at most `most` bytes.
    ///
    /// # Errors
    /// [`WebError::Unreachable`] and [`WebError::TooLarge`].
    pub fn get<'a>(
        &'a self,
        path: &'a str,
        most: usize,
    ) -> BoxFuture<'a, Result<(u16, Bytes), WebError>> {
        self.ask(Method::GET, path, &[], Bytes::new(), most)
    }

    /// Sends a `POST`, and returns the status and the body, which may have at most `most` bytes.
    ///
    /// # Errors
    /// [`WebError::Unreachable`] and [`WebError::TooLarge`].
    pub fn post<'a>(
        &'a self,
        path: &'a str,
        body: Bytes,
        most: usize,
    ) -> BoxFuture<'a, Result<(u16, Bytes), WebError>> {
        self.ask(Method::POST, path, &[], body, most)
    }

    /// Sends a `PUT` that must not replace anything (`If-None-Match: *`), and returns the status
    /// and the body, which may have at most `most` bytes.
    ///
    /// # Errors
    /// [`WebError::Unreachable`] and [`WebError::TooLarge`].
    pub fn create<'a>(
        &'a self,
        path: &'a str,
        body: Bytes,
        most: usize,
    ) -> BoxFuture<'a, Result<(u16, Bytes), WebError>> {
        self.put(path, &[("if-none-match", "*")], body, most)
    }

    /// Sends a `PUT` with further headers, and returns the status and the body, which may have at
    /// most `most` bytes.
    ///
    /// # Errors
    /// [`WebError::Unreachable`] and [`WebError::TooLarge`].
    pub fn put<'a>(
        &'a self,
        path: &'a str,
        headers: &'a [(&'a str, &'a str)],
        body: Bytes,
        most: usize,
    ) -> BoxFuture<'a, Result<(u16, Bytes), WebError>> {
        self.ask(Method::PUT, path, headers, body, most)
    }

    fn ask<'a>(
        &'a self,
        method: Method,
        path: &'a str,
        headers: &'a [(&'a str, &'a str)],
        body: Bytes,
        most: usize,
    ) -> BoxFuture<'a, Result<(u16, Bytes), WebError>> {
        Box::pin(async move {
            let kept = self
                .idle
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .pop();

            // An idle connection may have been closed, which shows only when it is used. If it
            // fails, open a new one.
            if let Some(sender) = kept
                && let Ok(answer) = self
                    .send(sender, &method, path, headers, body.clone(), most)
                    .await
            {
                return Ok(answer);
            }

            let sender = timeout(
                CONNECT_TIMEOUT,
                HttpConnection::open(&self.address, self.tls.as_ref()),
            )
            .await
            .map_err(|_| self.request_error(&"timed out connecting"))?
            .map_err(|error| self.request_error(&error))?;
            self.send(sender, &method, path, headers, body, most).await
        })
    }

    async fn send(
        &self,
        mut sender: HttpConnection,
        method: &Method,
        path: &str,
        headers: &[(&str, &str)],
        body: Bytes,
        most: usize,
    ) -> Result<(u16, Bytes), WebError> {
        let mut builder = Request::builder();

        // hyper states no length for an empty body, but Amazon S3 and others demand one.
        if body.is_empty() && *method != Method::GET {
            builder = builder.header(CONTENT_LENGTH, "0");
        }

        let request = headers
            .iter()
            .fold(builder, |request, (name, value)| {
                request.header(*name, *value)
            })
            .method(method)
            .uri(format!("{}/{path}", self.prefix))
            .header(HOST, &self.host)
            .header(ACCEPT_ENCODING, "gzip, identity")
            .body(body)
            .map_err(|error| self.request_error(&error))?;
        let answered = async {
            sender
                .ready()
                .await
                .map_err(|error| self.request_error(&error))?;

            let answer = sender
                .send(request)
                .await
                .map_err(|error| self.request_error(&error))?;
            let status = answer.status().as_u16();
            let encoding = answer.headers().get(CONTENT_ENCODING).cloned();

            let body =
                read_body(answer.into_body(), most)
                    .await
                    .map_err(|error| match error.kind() {
                        std::io::ErrorKind::FileTooLarge => {
                            WebError::TooLarge(self.address.clone())
                        }
                        _ => self.request_error(&error),
                    })?;

            let body = match encoding.as_ref().map(HeaderValue::as_bytes) {
                None | Some(b"identity") => body,
                Some(b"gzip") => expand(&body, most).map_err(|error| self.request_error(&error))?,
                Some(_) => return Err(self.request_error(&"unexpected content encoding")),
            };
            Ok((status, body))
        };

        let answer = timeout(ANSWER_TIMEOUT, answered)
            .await
            .unwrap_or_else(|_| Err(self.request_error(&"timed out waiting for the answer")))?;
        self.idle
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .push(sender);

        Ok(answer)
    }

    fn request_error(&self, reason: &dyn std::fmt::Display) -> WebError {
        WebError::Unreachable {
            address: self.address.clone(),
            reason: reason.to_string(),
        }
    }
}

/// Decompresses a gzip body, and fails if the result exceeds `most` bytes. The limit matters
/// because a small body can expand enormously.
fn expand(compressed: &[u8], most: usize) -> std::io::Result<Bytes> {
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(compressed)
        .take(most as u64 + 1)
        .read_to_end(&mut bytes)?;
    if bytes.len() > most {
        Err(std::io::Error::other("the answer is too long"))
    } else {
        Ok(bytes.into())
    }
}

fn connector() -> Result<TlsConnector, WebError> {
    let named = std::env::var("SSL_CERT_FILE").ok();
    let usual = AUTHORITIES.iter().map(|path| (*path).to_owned());
    let path = named
        .into_iter()
        .chain(usual)
        .find(|path| Path::new(path).exists())
        .ok_or(WebError::Authorities)?;
    let certificates = CertificateDer::pem_file_iter(path).map_err(|_| WebError::Authorities)?;

    let mut roots = rustls::RootCertStore::empty();
    roots.add_parsable_certificates(certificates.flatten());
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = rustls::ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(|_| WebError::Authorities)?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(TlsConnector::from(Arc::new(config)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_compressed_answer_is_read_up_to_its_limit() {
        let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::best());
        std::io::Write::write_all(&mut packed, &[7; 100_000]).expect("packs");
        let packed = packed.finish().expect("packs");
        assert!(packed.len() < 1_000);
        assert_eq!(expand(&packed, 100_000).expect("whole"), vec![7; 100_000]);
        assert!(expand(&packed, 99_999).is_err());
        assert!(expand(b"no gzip", 100).is_err());
    }

    #[test]
    fn an_address_has_its_usual_port_and_its_path() {
        let parts = |url| {
            let web = Web::new(url).expect("an address");
            (web.address.clone(), web.prefix.clone())
        };
        let owned = |address: &str, prefix: &str| (address.to_owned(), prefix.to_owned());
        assert_eq!(parts("http://log.example"), owned("log.example:80", ""));
        assert_eq!(
            parts("http://log.example:81/log/FR/"),
            owned("log.example:81", "/log/FR")
        );
        assert_eq!(parts("http://[::1]/a"), owned("[::1]:80", "/a"));

        for wrong in [
            "log.example",
            "ftp://a",
            "http://",
            "http://a b",
            "http://a/b?c",
        ] {
            assert!(matches!(Web::new(wrong), Err(WebError::Url(_))), "{wrong}");
        }
    }
}
