//! Tests that an open HTTPS connection is closed when the client's certificate expires.

use std::fs;
use std::time::{SystemTime, UNIX_EPOCH};

use axum::routing::get;
use bailiwick_transport::{ExpectedPeer, TlsFiles};
use rcgen::{
    BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, KeyUsagePurpose, SanType,
    date_time_ymd,
};
use rustls::pki_types::ServerName;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::*;

const SOON: Duration = Duration::from_secs(20);
const YEAR: Duration = Duration::from_hours(365 * 24);

/// A test certificate authority that issues certificates with any lifetime.
struct Authority {
    issuer: Issuer<'static, KeyPair>,
    folder: TempDir,
}

impl Authority {
    fn new() -> Self {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let certificate = params.self_signed(&key).expect("signed");
        let folder = TempDir::new().expect("a folder");
        let path = folder.path().join("authorities.pem");
        fs::write(path, certificate.pem()).expect("written");
        Self {
            issuer: Issuer::new(params, key),
            folder,
        }
    }

    fn issue(&self, role: &str, lasts: Duration) -> Arc<TlsIdentity> {
        let uri = format!("spiffe://bailiwick.example/{role}/one");
        let mut params = CertificateParams::default();
        params.subject_alt_names = vec![SanType::URI(uri.try_into().expect("ascii"))];

        let now = SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .expect("after 1970");
        params.not_after = date_time_ymd(1970, 1, 1) + now + lasts;

        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let certificate = params.signed_by(&key, &self.issuer).expect("signed");
        let file_path = |end: &str| self.folder.path().join(format!("{role}.{end}"));
        fs::write(file_path("pem"), certificate.pem()).expect("written");
        fs::write(file_path("key"), key.serialize_pem()).expect("written");

        let files = TlsFiles {
            certificate: file_path("pem"),
            key: file_path("key"),
            authorities: self.folder.path().join("authorities.pem"),
            families: Vec::new(),
            revocations: None,
        };
        let domain = "bailiwick.example".parse().expect("a name");
        TlsIdentity::load(files, domain).expect("loads")
    }
}

/// Connects to an edge with a client certificate that is valid for `lasts`, and completes one call.
async fn connect_client(lasts: Duration, stop: &CancellationToken) -> TlsStream<TcpStream> {
    let authority = Authority::new();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let address = listener.local_addr().expect("bound");
    let slow = || async {
        tokio::time::sleep(Duration::from_secs(4)).await;
        "slow"
    };
    let router = Router::new()
        .route("/quick", get(|| async { "quick" }))
        .route("/slow", get(slow));

    let edge = authority.issue("edge", YEAR);
    let gate = Procedure::PutRecords;
    tokio::spawn(serve(listener, edge, gate, router, stop.clone()));

    let client = authority.issue("backend", lasts);
    let mut config = (*client.client_config_http_for(&ExpectedPeer::edge())).clone();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];

    let socket = TcpStream::connect(address).await.expect("connects");
    let name = ServerName::try_from("edge.invalid").expect("a name");
    let mut stream = TlsConnector::from(Arc::new(config))
        .connect(name, socket)
        .await
        .expect("let in");
    send_request(&mut stream, "quick").await;

    let mut answer = [0; 1024];
    let read = stream.read(&mut answer).await.expect("answers");
    assert!(answer[..read].ends_with(b"quick"));
    stream
}

async fn send_request(stream: &mut TlsStream<TcpStream>, path: &str) {
    let request = format!("GET /{path} HTTP/1.1\r\nhost: edge\r\n\r\n");
    stream.write_all(request.as_bytes()).await.expect("sent");
}

/// Reads until the server closes the connection, and returns the data.
async fn read_until_closed(mut stream: TlsStream<TcpStream>) -> String {
    let mut rest = Vec::new();
    let read = tokio::time::timeout(SOON, stream.read_to_end(&mut rest)).await;
    assert!(read.is_ok(), "the connection outlives its certificate");
    String::from_utf8(rest).expect("text")
}

#[tokio::test]
async fn a_connection_ends_with_its_clients_certificate() {
    let stop = CancellationToken::new();
    let _stopped = stop.clone().drop_guard();
    let short = Duration::from_secs(4);
    let long = LAST_ANSWERS + Duration::from_secs(2);
    let idle = async { read_until_closed(connect_client(short, &stop).await).await };

    // The server starts to close before the certificate expires, so the response in progress is
    // complete and no new request is accepted.
    let busy = async {
        let mut stream = connect_client(long, &stop).await;
        send_request(&mut stream, "slow").await;
        read_until_closed(stream).await
    };
    let (nothing, answer) = tokio::join!(idle, busy);
    assert_eq!(nothing, "");
    assert!(answer.ends_with("slow"), "{answer}");
    assert!(answer.contains("connection: close"), "{answer}");
}
