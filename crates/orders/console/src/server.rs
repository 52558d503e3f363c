//! Accepts browsers' TCP connections, with TLS if a certificate is configured. The certificate is
//! reloaded when its files change.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime};

use anyhow::Context;
use axum::Router;
use bailiwick_daemon::CancellationToken;
use bailiwick_daemon::http::accept_connections;
use bailiwick_daemon::lifecycle::Hangups;
use bailiwick_locks::lock;
use bailiwick_service::http::serve_router;
use bailiwick_types::Timestamp;
use rustls::ServerConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use crate::config::BrowserTls;

/// The maximum number of concurrent connections. Idle ones are closed to make room for new ones.
const CONNECTIONS: usize = 512;
/// The timeout for a TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// How often to check whether the certificate's files have changed.
const RELOAD_INTERVAL: Duration = Duration::from_secs(30);

/// Serves browser connections until `stop` is cancelled.
pub(crate) async fn serve(
    listener: TcpListener,
    tls: Option<Arc<Certificate>>,
    router: Router,
    stop: CancellationToken,
) {
    let accept = |stream: TcpStream| {
        let tls = tls.clone();
        let router = router.clone();
        let stop = stop.clone();
        async move {
            let _ = stream.set_nodelay(true);
            let Some(tls) = tls else {
                return serve_router(stream, router, stop.cancelled()).await;
            };

            let acceptor = TlsAcceptor::from(tls.current());
            match tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await {
                Ok(Ok(stream)) => serve_router(stream, router, stop.cancelled()).await,
                _ => tracing::debug!("a handshake failed"),
            }
        }
    };

    accept_connections(listener, CONNECTIONS, &stop, accept).await;
}

/// The console's TLS certificate, which is kept up to date with its files.
pub(crate) struct Certificate {
    files: BrowserTls,
    current: Mutex<LoadedCertificate>,
}

struct LoadedCertificate {
    config: Arc<ServerConfig>,
    validity: [Timestamp; 2],
}

impl Certificate {
    /// Loads the certificate and its private key.
    ///
    /// # Errors
    /// When the files do not contain a certificate and its matching key.
    pub(crate) fn load(files: BrowserTls) -> anyhow::Result<Arc<Self>> {
        let current = Mutex::new(read(&files)?);
        Ok(Arc::new(Self { files, current }))
    }

    fn current(&self) -> Arc<ServerConfig> {
        lock(&self.current).config.clone()
    }

    /// Returns when the certificate in use begins and ends.
    pub(crate) fn validity(&self) -> [Timestamp; 2] {
        lock(&self.current).validity
    }

    /// Reads the files again whenever they have changed, and on SIGHUP.
    pub(crate) async fn watch(&self) {
        let mut seen = self.stamps();
        let mut hangups = Hangups::listen();
        loop {
            let is_asked = tokio::time::timeout(RELOAD_INTERVAL, hangups.next())
                .await
                .is_ok();
            let stamps = self.stamps();
            if stamps == seen && !is_asked {
                continue;
            }

            match read(&self.files) {
                Ok(loaded) => {
                    *lock(&self.current) = loaded;
                    seen = stamps;
                    tracing::info!("certificate reloaded");
                }
                Err(error) => {
                    let error = format!("{error:#}");
                    tracing::error!(error, "reload failed; the old certificate stays in use");
                }
            }
        }
    }

    fn stamps(&self) -> [Option<SystemTime>; 2] {
        let modified = |path: &Path| std::fs::metadata(path).ok()?.modified().ok();
        [modified(&self.files.certificate), modified(&self.files.key)]
    }
}

fn read(files: &BrowserTls) -> anyhow::Result<LoadedCertificate> {
    let certificate = &files.certificate;
    let key = &files.key;
    let named = || format!("tls.certificate {}", certificate.display());
    let chain = CertificateDer::pem_file_iter(certificate)
        .and_then(Iterator::collect::<Result<Vec<_>, _>>)
        .with_context(named)?;
    let validity = chain
        .first()
        .and_then(read_validity)
        .context("the file has no readable certificate")
        .with_context(named)?;

    let key =
        PrivateKeyDer::from_pem_file(key).with_context(|| format!("tls.key {}", key.display()))?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .with_context(named)?;
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];

    let config = Arc::new(config);
    Ok(LoadedCertificate { config, validity })
}

fn read_validity(certificate: &CertificateDer<'_>) -> Option<[Timestamp; 2]> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let validity = parsed.validity();
    let seconds = [validity.not_before, validity.not_after].map(|time| time.timestamp());
    Some(seconds.map(|time| Timestamp::from_seconds(u64::try_from(time).unwrap_or(0))))
}
