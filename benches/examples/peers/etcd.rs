//! Three etcd members with TLS, driven through their gRPC API at the leader.
//!
//! etcd stores a ready ciphertext under the key `subject || id`. It neither encrypts nor checks
//! anything, so it shows the cost of Raft and an ordered store alone. Its packages have no load
//! tool, so this module encodes the two messages that it needs.

use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;

use anyhow::{Context, bail};
use bailiwick_transport::http::{HttpConnection, connect_tls, read_body};
use bytes::Bytes;
use futures::future::{LocalBoxFuture, try_join_all};
use http_body_util::{BodyExt, Full};
use hyper::Request;
use hyper::client::conn::http2::{SendRequest, handshake};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rand::{Rng, RngExt};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use tempfile::TempDir;
use tokio_rustls::TlsConnector;

use crate::credentials::{self, AUTHORITY, CERTIFICATE, KEY};
use crate::events::ACCOUNTS;
use crate::machine::{disk_bytes, free_ports};
use crate::system::{
    Footprint, Load, Sample, System, retry_until_ok, run_clients_timed, run_for_output,
};

/// The size of a sealed record without its subject and id.
const VALUE_BYTES: usize = 133;

pub(crate) struct Etcd {
    version: String,
    /// Each member's address for clients, and its process.
    members: Vec<(String, Child)>,
    records: u64,
    folder: TempDir,
}

impl Etcd {
    pub(crate) async fn start(parent: &Path) -> anyhow::Result<Self> {
        let version = run_for_output(command("--version"))
            .await
            .context("install the package etcd-server")?;
        let version = version.split_whitespace().nth(2).unwrap_or_default();
        let mut etcd = Self {
            version: version.to_owned(),
            members: Vec::new(),
            records: 0,
            folder: credentials::create(parent)?,
        };

        let addresses = free_ports::<6>()?.map(|port| format!("127.0.0.1:{port}"));
        let (clients, peers) = addresses.split_at(3);
        let cluster: Vec<String> = (1..)
            .zip(peers)
            .map(|(number, peer)| format!("etcd-{number}=https://{peer}"))
            .collect();
        let cluster = cluster.join(",");

        for (number, (client, peer)) in (1..).zip(clients.iter().zip(peers)) {
            let arguments = format!(
                "--name=etcd-{number} --data-dir=etcd-{number} --initial-cluster={cluster}
                 --listen-client-urls=https://{client} --advertise-client-urls=https://{client}
                 --listen-peer-urls=https://{peer} --initial-advertise-peer-urls=https://{peer}
                 --cert-file={CERTIFICATE} --key-file={KEY} --trusted-ca-file={AUTHORITY}
                 --peer-cert-file={CERTIFICATE} --peer-key-file={KEY}
                 --peer-trusted-ca-file={AUTHORITY} --client-cert-auth --peer-client-cert-auth
                 --max-txn-ops=1000 --quota-backend-bytes=8589934592"
            );

            let folder = etcd.folder.path();
            let member = command(&arguments)
                .current_dir(folder)
                .stderr(File::create(folder.join(format!("etcd-{number}.log")))?)
                .spawn()
                .context("cannot run etcd")?;
            etcd.members.push((client.clone(), member));
        }

        retry_until_ok(async || etcd.leader_address().await)
            .await
            .with_context(|| {
                let log = std::fs::read_to_string(etcd.folder.path().join("etcd-1.log"));
                format!("the log of etcd-1:\n{}", log.unwrap_or_default())
            })?;
        Ok(etcd)
    }

    fn connector(&self, protocol: &str) -> anyhow::Result<TlsConnector> {
        let folder = self.folder.path();
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(folder.join(AUTHORITY))?)?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let mut config = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_client_auth_cert(
                vec![CertificateDer::from_pem_file(folder.join(CERTIFICATE))?],
                PrivateKeyDer::from_pem_file(folder.join(KEY))?,
            )?;
        config.alpn_protocols = vec![protocol.as_bytes().to_vec()];
        Ok(TlsConnector::from(Arc::new(config)))
    }

    /// Returns the leader's address.
    async fn leader_address(&self) -> anyhow::Result<String> {
        let tls = self.connector("http/1.1")?;
        for (address, _) in &self.members {
            let request = Request::get("/metrics")
                .header("host", address)
                .body(Bytes::new())?;
            let mut connection = HttpConnection::open(address, Some(&tls)).await?;
            let metrics = read_body(connection.send(request).await?.into_body(), 8 << 20).await?;
            if String::from_utf8_lossy(&metrics).contains("\netcd_server_is_leader 1\n") {
                return Ok(address.clone());
            }
        }
        bail!("etcd has no leader")
    }
}

impl System for Etcd {
    fn name(&self) -> String {
        format!("etcd {}", self.version)
    }

    fn processes(&self) -> Vec<(String, u32)> {
        (1..)
            .zip(&self.members)
            .map(|(number, (_, member))| (format!("etcd-{number}"), member.id()))
            .collect()
    }

    fn records(&self) -> u64 {
        self.records
    }

    /// etcd keeps all keys in memory, and is not meant for stores of this size.
    fn grows(&self) -> bool {
        false
    }

    fn store(&mut self, load: Load) -> LocalBoxFuture<'_, anyhow::Result<Sample>> {
        Box::pin(async move {
            let leader = retry_until_ok(async || self.leader_address().await).await?;
            let tls = self.connector("h2")?;
            let clients = try_join_all((0..load.clients).map(|_| connect(&leader, &tls))).await?;
            let sample = run_clients_timed(
                clients
                    .into_iter()
                    .map(|client| send(client, &leader, load)),
            )
            .await?;
            self.records += sample.stored;
            Ok(sample)
        })
    }

    fn footprint(&self) -> LocalBoxFuture<'_, anyhow::Result<Footprint>> {
        Box::pin(async move {
            let member = self.folder.path().join("etcd-1/member");
            Ok(Footprint {
                data_bytes: disk_bytes(&member.join("snap")),
                log_bytes: disk_bytes(&member.join("wal")),
            })
        })
    }
}

impl Drop for Etcd {
    fn drop(&mut self) {
        for (_, member) in &mut self.members {
            if member.kill().is_ok() {
                let _ = member.wait();
            }
        }
    }
}

/// Prepares `etcd` without the user's own settings in the environment.
fn command(arguments: &str) -> Command {
    let mut command = Command::new("etcd");
    command
        .args(arguments.split_whitespace())
        .stdin(Stdio::null())
        .env_clear()
        .envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    command
}

async fn connect(address: &str, tls: &TlsConnector) -> anyhow::Result<SendRequest<Full<Bytes>>> {
    let stream = TokioIo::new(connect_tls(address, tls).await?);
    let (sender, connection) = handshake(TokioExecutor::new(), stream).await?;
    tokio::spawn(connection);
    Ok(sender)
}

/// Makes one client's calls.
async fn send(
    mut client: SendRequest<Full<Bytes>>,
    address: &str,
    load: Load,
) -> anyhow::Result<Sample> {
    let mut sample = Sample::default();
    for _ in 0..load.calls {
        let (method, message) = match load.batch {
            1 => ("Put", put_request()),
            count => ("Txn", txn_request(count)),
        };

        // gRPC precedes a message with a flag for compression, and its length.
        let body = [&[0][..], &(message.len() as u32).to_be_bytes(), &message].concat();
        let request = Request::post(format!("https://{address}/etcdserverpb.KV/{method}"))
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(Full::new(Bytes::from(body)))?;
        let call = async {
            let response = client.send_request(request).await?;
            let answer = response.into_body().collect().await?;
            let status = answer.trailers().and_then(|end| end.get("grpc-status"));
            let is_stored = status.is_some_and(|status| status == "0");
            Ok(u64::from(is_stored) * load.batch as u64)
        };
        sample.time(call).await?;
    }

    Ok(sample)
}

/// Encodes a `PutRequest` for a new record: `key` is field 1, and `value` is field 2.
fn put_request() -> Vec<u8> {
    let mut rng = rand::rng();
    let account = u128::from(rng.random_range(0..ACCOUNTS));
    let subject = account.wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    let key = [subject.to_be_bytes(), rng.random()];
    let mut value = [0; VALUE_BYTES];
    rng.fill_bytes(&mut value);
    let mut message = Vec::with_capacity(2 * VALUE_BYTES);
    append_field(&mut message, 1, key.as_flattened());
    append_field(&mut message, 2, &value);
    message
}

/// Encodes a `TxnRequest`: `success` is field 2, and so is `request_put` in each operation.
fn txn_request(count: usize) -> Vec<u8> {
    let mut message = Vec::new();
    let mut operation = Vec::new();
    for _ in 0..count {
        operation.clear();
        append_field(&mut operation, 2, &put_request());
        append_field(&mut message, 2, &operation);
    }
    message
}

/// Appends a length-delimited field of Protocol Buffers.
fn append_field(message: &mut Vec<u8>, number: u8, bytes: &[u8]) {
    message.push((number << 3) | 2);
    let mut length = bytes.len();
    while length >= 0x80 {
        message.push(length as u8 | 0x80);
        length >>= 7;
    }
    message.push(length as u8);
    message.extend_from_slice(bytes);
}
