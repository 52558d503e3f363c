//! Test helpers: a certificate authority, identities issued by it, a handler with a few fixed
//! behaviours, and a server that runs it.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bailiwick_transport::{
    ConnectError, ConnectOptions, Connection, ExpectedPeer, Handler, Procedure, Refusal, Server,
    ServerHandle, ServerOptions, StreamReceiver, StreamSender, TlsFiles, TlsIdentity,
};
use bailiwick_types::{Identity, Name};
use bytes::Bytes;
use futures::future::BoxFuture;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, DnType, IsCa, Issuer,
    KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams, SanType, SerialNumber, date_time_ymd,
};
use tempfile::TempDir;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::Instant;

pub(crate) const DOMAIN: &str = "bailiwick.example";
pub(crate) const VAULT: &str = "spiffe://bailiwick.example/vault/eu-west/1";
pub(crate) const EDGE: &str = "spiffe://bailiwick.example/edge/edge-1";
/// A timeout that only a failing test reaches. It is below the 30 seconds after which a server
/// closes any idle connection.
pub(crate) const SOON: Duration = Duration::from_secs(25);

pub(crate) const DAY: Duration = Duration::from_hours(24);
/// A time far in the future, in 2089, as a duration since 1970.
const FAR: Duration = Duration::from_hours(43435 * 24);

pub(crate) fn since_1970() -> Duration {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .expect("after 1970")
}

pub(crate) fn name(text: &str) -> Name {
    text.parse().expect("a valid name")
}

/// A certificate authority.
pub(crate) struct Authority {
    issuer: Issuer<'static, KeyPair>,
    pem: String,
    serial: AtomicU64,
}

/// The content of a test certificate. The defaults make a valid one.
pub(crate) struct Claims {
    pub(crate) uris: Vec<String>,
    pub(crate) common_name: String,
    pub(crate) dns: Vec<String>,
    /// First and last year of validity.
    pub(crate) years: (i32, i32),
    /// If set, the certificate expires this long after it is issued, instead of in its last year.
    pub(crate) lasts: Option<Duration>,
}

impl Claims {
    pub(crate) fn of(uri: &str) -> Self {
        Self {
            uris: vec![uri.to_owned()],
            common_name: "nobody".to_owned(),
            dns: Vec::new(),
            years: (2020, 2090),
            lasts: None,
        }
    }
}

/// An issued certificate and its key, in their own temporary directory.
pub(crate) struct Issued {
    pub(crate) directory: TempDir,
    pub(crate) files: TlsFiles,
    pub(crate) serial: u64,
}

impl Authority {
    pub(crate) fn new() -> Self {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params
            .distinguished_name
            .push(DnType::CommonName, "authority");
        params.not_before = date_time_ymd(2020, 1, 1);
        params.not_after = date_time_ymd(2090, 1, 1);
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("key");
        let certificate = params.self_signed(&key).expect("self-signed");
        Self {
            pem: certificate.pem(),
            issuer: Issuer::new(params, key),
            serial: AtomicU64::new(100),
        }
    }

    /// Returns the authority's certificate as PEM.
    pub(crate) fn pem(&self) -> &str {
        &self.pem
    }

    /// Issues a certificate into a new temporary directory.
    pub(crate) fn issue(&self, claims: &Claims) -> Issued {
        let directory = TempDir::new().expect("directory");
        let at = |file: &str| directory.path().join(file);
        let files = TlsFiles {
            certificate: at("certificate.pem"),
            key: at("key.pem"),
            authorities: at("authorities.pem"),
            families: Vec::new(),
            revocations: None,
        };
        fs::write(&files.authorities, &self.pem).expect("written");

        let mut issued = Issued {
            directory,
            files,
            serial: 0,
        };
        self.reissue(claims, &mut issued);
        issued
    }

    /// Issues a new certificate and key, overwriting an earlier certificate's files.
    pub(crate) fn reissue(&self, claims: &Claims, issued: &mut Issued) {
        let serial = self.serial.fetch_add(1, Ordering::Relaxed);
        let mut params = CertificateParams::default();
        params.serial_number = Some(SerialNumber::from(serial));
        params
            .distinguished_name
            .push(DnType::CommonName, claims.common_name.clone());
        params.subject_alt_names = claims
            .uris
            .iter()
            .map(|uri| SanType::URI(uri.as_str().try_into().expect("ascii")))
            .chain(
                claims
                    .dns
                    .iter()
                    .map(|dns| SanType::DnsName(dns.as_str().try_into().expect("ascii"))),
            )
            .collect();

        params.not_before = date_time_ymd(claims.years.0, 1, 1);
        params.not_after = match claims.lasts {
            Some(lasts) => date_time_ymd(1970, 1, 1) + since_1970() + lasts,
            None => date_time_ymd(claims.years.1, 1, 1),
        };

        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("key");
        let certificate = params.signed_by(&key, &self.issuer).expect("signed");
        fs::write(&issued.files.certificate, certificate.pem()).expect("written");
        fs::write(&issued.files.key, key.serialize_pem()).expect("written");
        issued.serial = serial;
    }

    /// Writes a list that revokes `serials` next to an identity's files, and configures the
    /// identity to use it.
    pub(crate) fn revoke(&self, serials: &[u64], issued: &mut Issued) {
        let path: PathBuf = issued.directory.path().join("revocations.pem");
        fs::write(&path, self.list(serials, FAR)).expect("written");
        issued.files.revocations = Some(path);
    }

    /// Returns a PEM list that revokes `serials`. It expires at `ends` after 1970, and was issued a
    /// day earlier.
    pub(crate) fn list(&self, serials: &[u64], ends: Duration) -> String {
        self.list_made(serials, ends - DAY, ends)
    }

    /// Returns a PEM list that revokes `serials`, and was issued at `made` after 1970. Later lists
    /// have higher numbers.
    pub(crate) fn list_made(&self, serials: &[u64], made: Duration, ends: Duration) -> String {
        let revoked = |serial: &u64| RevokedCertParams {
            serial_number: SerialNumber::from(*serial),
            revocation_time: date_time_ymd(2021, 1, 1),
            reason_code: None,
            invalidity_date: None,
        };

        CertificateRevocationListParams {
            this_update: date_time_ymd(1970, 1, 1) + made,
            next_update: date_time_ymd(1970, 1, 1) + ends,
            crl_number: SerialNumber::from(self.serial.fetch_add(1, Ordering::Relaxed)),
            issuing_distribution_point: None,
            revoked_certs: serials.iter().map(revoked).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        }
        .signed_by(&self.issuer)
        .expect("signed")
        .pem()
        .expect("pem")
    }

    pub(crate) fn tls(&self, uri: &str) -> Arc<TlsIdentity> {
        load(&self.issue(&Claims::of(uri)))
    }
}

pub(crate) fn load(issued: &Issued) -> Arc<TlsIdentity> {
    TlsIdentity::load(issued.files.clone(), name(DOMAIN)).expect("loads")
}

/// The state through which a test controls and observes `TestHandler`.
pub(crate) struct Behaviours {
    /// `SessionStatus` and the streams of `OpenSession` and `RaftSnapshot` wait here.
    pub(crate) gate: Semaphore,
    /// The number of calls and streams currently running in the handler.
    pub(crate) running: AtomicUsize,
    /// The number of messages that the `AppendBlocks` streams have read, or the `Directory` streams
    /// have sent.
    pub(crate) read: AtomicUsize,
}

pub(crate) struct Running(Arc<Behaviours>);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.running.fetch_sub(1, Ordering::SeqCst);
    }
}

/// A handler whose behaviour depends on the operation. The test keeps access to its `Behaviours`.
pub(crate) struct TestHandler(pub(crate) Arc<Behaviours>);

impl TestHandler {
    fn enter(&self) -> Running {
        self.0.running.fetch_add(1, Ordering::SeqCst);
        Running(self.0.clone())
    }
}

impl Handler for TestHandler {
    fn call(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        payload: Bytes,
        _deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>> {
        Box::pin(async move {
            let _running = self.enter();
            match operation {
                Procedure::Directory => Ok(Bytes::from(peer.to_string())),
                Procedure::SessionStatus => {
                    self.0.gate.acquire().await.expect("open gate").forget();
                    Ok(payload)
                }
                Procedure::OpenSession => Err(Refusal::new(77, &b"not today"[..])),
                Procedure::ReadCertificate => panic!("the handler fails on purpose"),
                _ => Ok(payload),
            }
        })
    }

    fn stream(
        &self,
        _peer: Arc<Identity>,
        operation: Procedure,
        header: Bytes,
        mut sender: StreamSender,
        mut receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>> {
        Box::pin(async move {
            let _running = self.enter();
            match operation {
                Procedure::SessionStatus => {
                    sender.send(header).await.expect("echoes the header");
                    while let Ok(Some(message)) = receiver.recv().await {
                        if sender.send(message).await.is_err() {
                            break;
                        }
                    }
                    Ok(())
                }
                Procedure::OpenSession | Procedure::RaftSnapshot => {
                    self.0.gate.acquire().await.expect("open gate").forget();
                    Ok(())
                }
                Procedure::AppendBlocks => {
                    self.0.gate.acquire().await.expect("open gate").forget();
                    while let Ok(Some(_)) = receiver.recv().await {
                        self.0.read.fetch_add(1, Ordering::SeqCst);
                    }
                    Ok(())
                }
                Procedure::Directory => {
                    while sender.send(Bytes::from_static(&[7; 65_536])).await.is_ok() {
                        self.0.read.fetch_add(1, Ordering::SeqCst);
                    }
                    Ok(())
                }
                _ => Err(Refusal::new(78, &b"no such stream"[..])),
            }
        })
    }
}

/// A vault server on loopback.
pub(crate) struct Rig {
    pub(crate) authority: Authority,
    pub(crate) server: ServerHandle,
    pub(crate) behaviours: Arc<Behaviours>,
    pub(crate) server_tls: Arc<TlsIdentity>,
}

impl Rig {
    pub(crate) async fn new(options: ServerOptions) -> Self {
        let authority = Authority::new();
        let tls = authority.tls(VAULT);
        Self::with(authority, tls, options).await
    }

    pub(crate) async fn with(
        authority: Authority,
        server_tls: Arc<TlsIdentity>,
        options: ServerOptions,
    ) -> Self {
        let behaviours = Arc::new(Behaviours {
            gate: Semaphore::new(0),
            running: AtomicUsize::new(0),
            read: AtomicUsize::new(0),
        });
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let handler = Arc::new(TestHandler(behaviours.clone()));
        let server = Server::serve(listener, server_tls.clone(), handler, options).expect("serves");
        Self {
            authority,
            server,
            behaviours,
            server_tls,
        }
    }

    pub(crate) fn address(&self) -> String {
        self.server.local_addr().to_string()
    }

    pub(crate) async fn dial(&self, tls: &Arc<TlsIdentity>) -> Result<Connection, ConnectError> {
        let options = ConnectOptions::default();
        Connection::connect(&self.address(), tls, ExpectedPeer::vault(), options).await
    }

    /// Connects to the server with a new certificate for the identity `uri`.
    pub(crate) async fn client(&self, uri: &str) -> Connection {
        let tls = self.authority.tls(uri);
        self.dial(&tls).await.expect("connects")
    }

    pub(crate) fn running(&self) -> usize {
        self.behaviours.running.load(Ordering::SeqCst)
    }
}

/// Waits until the condition holds, and panics after [`SOON`].
pub(crate) async fn eventually(what: &str, mut holds: impl FnMut() -> bool) {
    let until = Instant::now() + SOON;
    while !holds() {
        assert!(Instant::now() < until, "never: {what}");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}
