//! Loads this process's certificate, certificate authorities and revocation lists, and builds
//! rustls configurations from them.
//!
//! The configurations allow only TLS 1.3, use the aws-lc-rs provider explicitly, and prefer the
//! hybrid key exchange X25519MLKEM768. They require client certificates, and allow no session
//! tickets or early data. rustls builds revocation lists into a configuration, so a reload rebuilds
//! everything and swaps it in at once. Servers fetch the current configuration for each new
//! connection, and check their open connections against it.

mod backends;
mod lists;

use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime};

use arc_swap::ArcSwap;
use bailiwick_locks::lock;
use bailiwick_types::{Identity, Name, PeerRole, Timestamp};
use rustls::client::{Resumption, WebPkiServerVerifier};
use rustls::crypto::CryptoProvider;
use rustls::crypto::aws_lc_rs::{self, kx_group};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::sign::CertifiedKey;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::limits::{EXPIRY_NOTICE, EXPIRY_REMINDER_PERIOD, TLS_FILE_BYTES};
use crate::list_exchange::ALPN_LISTS;
use crate::peer::{ExpectedPeer, IdentityError, peer_identity};
use crate::revocations::{Authority, List, RevocationList, newest_first, newest_of_each};
use crate::verifier::{ByRole, PeerVerifier, ServerChain, ServerVerifier};

pub(crate) use lists::Editions;
pub use lists::check_loadable;

/// The ALPN protocol name of this crate's framed protocol.
pub const ALPN_FRAMES: &[u8] = b"bailiwick/1";
const ALPN_HTTP: [&[u8]; 2] = [b"h2", b"http/1.1"];

/// The paths of the PEM files, from the `[tls]` section of each configuration file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// The PEM file with the certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// The PEM file with the private key. If it has several, the one that fits the certificate is
    /// used.
    pub key: PathBuf,
    /// The PEM file with the certificate authorities for all roles that are not in a family.
    pub authorities: PathBuf,
    /// Certificate authorities that vouch only for certain roles. Those roles are then accepted
    /// from no other authority. A role may be in several families.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub families: Vec<AuthorityFamily>,
    /// The PEM file with the revocation lists, or `none` if the issuer makes no lists. A file
    /// without a bundle must have this key, except in a development cluster. Every certificate
    /// authority in use needs a current list in the file, because a certificate of unknown status
    /// is refused. The process also gets newer lists from the vaults, and passes its own on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revocations: Option<PathBuf>,
}

/// A set of certificate authorities that may issue certificates only for the listed roles.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AuthorityFamily {
    /// The roles for which this family vouches.
    pub roles: Vec<PeerRole>,
    /// The PEM file with the family's certificate authorities.
    pub authorities: PathBuf,
}

/// Why the TLS files cannot be used. The operator has to fix them.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// A file cannot be read.
    #[error("cannot read {path}")]
    Read {
        /// The path of the file.
        path: PathBuf,
        /// The error from the operating system.
        #[source]
        source: std::io::Error,
    },
    /// A file exceeds the size limit for TLS files.
    #[error("{path} is larger than {TLS_FILE_BYTES} bytes")]
    TooLong {
        /// The path of the file.
        path: PathBuf,
    },
    /// A file does not contain the expected PEM data.
    #[error("{path} does not contain the expected PEM data")]
    Pem {
        /// The path of the file.
        path: PathBuf,
    },
    /// A set of certificate authorities that is restricted to certain roles lists no roles.
    #[error("no roles are configured for the authorities in {path}")]
    NoRoles {
        /// The path of the family's certificate authorities file.
        path: PathBuf,
    },
    /// This process's certificate does not name a valid identity in its trust domain.
    #[error("the certificate in {path} does not name a valid identity")]
    Identity {
        /// The path of the certificate file.
        path: PathBuf,
        /// The problem with the certificate's identity.
        #[source]
        source: IdentityError,
    },
    /// A reload found a certificate for a different identity. A running process cannot change its
    /// identity.
    #[error("the new certificate is for {found}, but this process is {expected}")]
    IdentityChanged {
        /// This process's current identity.
        expected: Box<Identity>,
        /// The identity in the new certificate.
        found: Box<Identity>,
    },
    /// rustls refuses the key, the certificate or the protocol selection.
    #[error("cannot use the certificate with its key")]
    Configuration(#[from] rustls::Error),
    /// rustls cannot build a verifier from the certificate authorities and revocation lists.
    #[error("cannot use the authorities and revocation lists")]
    Verifier(#[from] rustls::server::VerifierBuilderError),
}

/// The content of the TLS files.
struct Material {
    identity: Identity,
    not_after: Timestamp,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
    roots: ByRole<Arc<RootCertStore>>,
    authorities: Vec<Authority>,
    /// The lists in the configured file. Without any, revocation is not checked.
    lists: Vec<List>,
}

/// Whether a verifier refuses the certificates of an authority whose list has expired.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ExpiredLists {
    Refuse,
    /// Only for connections that can carry nothing but newer lists.
    Tolerate,
}

/// The immutable configurations built from one load of the TLS files, and from the kept lists.
struct TlsConfigs {
    material: Arc<Material>,
    /// The newest authentic list of each authority, which this process passes on to its peers.
    kept: Vec<List>,
    /// The list in force for each authority.
    revocations: Vec<List>,
    server_lists: Arc<ServerConfig>,
    server_verifier_lists: ServerVerifier,
    server: Arc<ServerConfig>,
    server_http: Arc<ServerConfig>,
    client: ClientConfig,
    client_http: ClientConfig,
    verifier: Arc<dyn ClientCertVerifier>,
    server_verifier: ServerVerifier,
}

/// This process's TLS identity and configurations, which can be reloaded while in use.
pub struct TlsIdentity {
    files: TlsFiles,
    trust_domain: Name,
    /// The file in which the kept revocation lists survive a restart.
    kept_file: Option<PathBuf>,
    current: ArcSwap<TlsConfigs>,
    /// Locked while `current` is replaced, so that a reload cannot undo the adoption of a list.
    changing: Mutex<()>,
    generation: watch::Sender<u64>,
    backends: Mutex<backends::ExpiringBackends>,
}

bailiwick_types::debug_as!(TlsIdentity as tls: "TlsIdentity({})", tls.identity());

impl TlsIdentity {
    /// Loads the TLS files. If this process's certificate has expired, it is loaded anyway and an
    /// error is logged, since peers will refuse it.
    ///
    /// # Errors
    /// [`TlsError`] names the file and what is wrong with it.
    pub fn load(files: TlsFiles, trust_domain: Name) -> Result<Arc<Self>, TlsError> {
        Self::load_from(files, trust_domain, None)
    }

    /// Works like [`TlsIdentity::load`], and also uses the revocation lists in the file `kept`, if
    /// it exists. Newer lists from peers are saved there.
    ///
    /// # Errors
    /// As [`TlsIdentity::load`].
    pub fn load_with_kept_lists(
        files: TlsFiles,
        trust_domain: Name,
        kept: PathBuf,
    ) -> Result<Arc<Self>, TlsError> {
        Self::load_from(files, trust_domain, Some(kept))
    }

    fn load_from(
        files: TlsFiles,
        trust_domain: Name,
        kept_file: Option<PathBuf>,
    ) -> Result<Arc<Self>, TlsError> {
        let kept = kept_file.as_deref().map(lists::read).unwrap_or_default();
        let loaded = TlsConfigs::from_files(&files, &trust_domain, kept)?;
        Ok(Arc::new(Self {
            files,
            trust_domain,
            kept_file,
            changing: Mutex::default(),
            backends: Mutex::default(),
            current: ArcSwap::from_pointee(loaded),
            generation: watch::Sender::new(0),
        }))
    }

    /// Loads the same files again and swaps everything at once. On an error the old
    /// configuration stays in force. A revocation list in force is never replaced by an older one.
    ///
    /// # Errors
    /// As [`TlsIdentity::load`], and [`TlsError::IdentityChanged`].
    pub fn reload(&self) -> Result<(), TlsError> {
        let _changing = lock(&self.changing);
        let kept = self.kept_lists();
        let loaded = TlsConfigs::from_files(&self.files, &self.trust_domain, kept.clone())?;
        let expected = self.identity();
        if loaded.material.identity != expected {
            return Err(TlsError::IdentityChanged {
                expected: Box::new(expected),
                found: Box::new(loaded.material.identity.clone()),
            });
        }
        if loaded.kept != kept {
            self.save(&loaded.kept);
        }
        self.install(Arc::new(loaded));
        Ok(())
    }

    fn install(&self, loaded: Arc<TlsConfigs>) {
        self.current.store(loaded);
        self.generation.send_modify(|generation| *generation += 1);
    }

    /// Returns this process's identity, from its certificate.
    pub fn identity(&self) -> Identity {
        self.current.load().material.identity.clone()
    }

    /// Returns the last instant at which this process's certificate is valid.
    pub fn not_after(&self) -> Timestamp {
        self.current.load().material.not_after
    }

    /// Returns the newest revocation list of each certificate authority that has one. The result is
    /// empty if no lists are configured.
    pub fn revocation_lists(&self) -> Vec<RevocationList> {
        let loaded = self.current.load();
        loaded
            .revocations
            .iter()
            .map(|list| list.summary.clone())
            .collect()
    }

    /// Returns whether any authority's newest revocation list expired at least `time` ago.
    pub(crate) fn has_list_ended_for(&self, time: Duration) -> bool {
        let since = now().minus(time);
        self.current
            .load()
            .revocations
            .iter()
            .any(|list| list.summary.ends <= since)
    }

    /// Returns the server configuration for the framed protocol, [`ALPN_FRAMES`].
    pub fn server_config(&self) -> Arc<ServerConfig> {
        self.current.load().server.clone()
    }

    /// Returns the server configuration for HTTP/2 and HTTP/1.1, with the same certificates.
    pub fn server_config_http(&self) -> Arc<ServerConfig> {
        self.current.load().server_http.clone()
    }

    /// Returns the server configuration for exchanging revocation lists.
    pub(crate) fn server_config_lists(&self) -> Arc<ServerConfig> {
        self.current.load().server_lists.clone()
    }

    /// Returns a client configuration for exchanging revocation lists. It also offers the framed
    /// protocol, so that the handshake succeeds with a server that exchanges no lists.
    pub(crate) fn client_config_lists_for(&self, expected: &ExpectedPeer) -> Arc<ClientConfig> {
        let loaded = self.current.load();
        let mut base = loaded.client.clone();
        base.alpn_protocols.insert(0, ALPN_LISTS.to_vec());
        config_for_peer(&base, &loaded.server_verifier_lists, expected)
    }

    /// Returns a client configuration for the framed protocol that accepts only the `expected`
    /// server.
    pub fn client_config_for(&self, expected: &ExpectedPeer) -> Arc<ClientConfig> {
        let loaded = self.current.load();
        config_for_peer(&loaded.client, &loaded.server_verifier, expected)
    }

    /// Returns a client configuration for HTTP that accepts only the `expected` server.
    pub fn client_config_http_for(&self, expected: &ExpectedPeer) -> Arc<ClientConfig> {
        let loaded = self.current.load();
        config_for_peer(&loaded.client_http, &loaded.server_verifier, expected)
    }

    /// Verifies a server's certificate chain (end entity first) against the current time and
    /// configuration. It is for connections that outlive a reload, whose handshake already checked
    /// that the server is the expected one.
    ///
    /// # Errors
    /// As [`TlsIdentity::verify_client`].
    pub fn verify_server(&self, certificates: &[CertificateDer<'_>]) -> Result<(), rustls::Error> {
        let (end_entity, intermediates) = certificates
            .split_first()
            .ok_or(rustls::Error::NoCertificatesPresented)?;
        self.current
            .load()
            .server_verifier
            .verify(
                end_entity,
                intermediates,
                &no_server_name(),
                UnixTime::now(),
            )
            .map(drop)
    }

    /// Verifies a client's certificate chain (end entity first) against the current time and
    /// configuration, and returns its identity. It is for connections that outlive a reload.
    ///
    /// # Errors
    /// Returns rustls's error if the certificate is untrusted, expired or revoked, or has no
    /// identity in the trust domain.
    pub fn verify_client(
        &self,
        certificates: &[CertificateDer<'_>],
    ) -> Result<Identity, rustls::Error> {
        let (end_entity, intermediates) = certificates
            .split_first()
            .ok_or(rustls::Error::NoCertificatesPresented)?;
        let verifier = self.current.load().verifier.clone();
        verifier.verify_client_cert(end_entity, intermediates, UnixTime::now())?;
        peer_identity(certificates).map_err(|_| {
            rustls::Error::General("the verified certificate does not name a valid identity".into())
        })
    }

    /// Returns a channel that is notified after every reload.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.generation.subscribe()
    }

    /// Spawns a task that checks the TLS files every `period`, and reloads them if a modification
    /// time or length has changed. A failed reload is logged and retried. Expiry warnings are
    /// logged every [`EXPIRY_REMINDER_PERIOD`]. The task ends when this identity is dropped.
    pub fn watch(self: &Arc<Self>, period: Duration) -> tokio::task::JoinHandle<()> {
        let weak = Arc::downgrade(self);
        let mut seen = self.files.stamps();
        let mut reminded = Instant::now();
        tokio::spawn(async move {
            loop {
                tokio::time::sleep(period).await;
                let Some(identity) = weak.upgrade() else {
                    return;
                };
                if reminded.elapsed() >= EXPIRY_REMINDER_PERIOD {
                    identity.current.load().warn_of_ends();
                    reminded = Instant::now();
                }

                let stamps = identity.files.stamps();
                if stamps == seen {
                    continue;
                }
                if identity.reload_and_log().await {
                    seen = stamps;
                }
            }
        })
    }

    /// Reloads on a thread that may block, logs the outcome, and returns whether it worked.
    pub async fn reload_and_log(self: Arc<Self>) -> bool {
        tokio::task::spawn_blocking(move || self.reload_now_and_log())
            .await
            .inspect_err(
                |error| tracing::error!(%error, "could not check the TLS files for changes"),
            )
            .unwrap_or(false)
    }

    /// Works like [`TlsIdentity::reload_and_log`], but blocks.
    pub fn reload_now_and_log(&self) -> bool {
        let outcome = self.reload();
        match &outcome {
            Ok(()) => tracing::info!("certificate, authorities and revocations reloaded"),
            Err(error) => {
                tracing::error!(%error, "cannot reload the TLS files; the old ones stay in use");
            }
        }
        outcome.is_ok()
    }

    /// Returns the modification time and the length that each TLS file has now.
    pub fn file_stamps(&self) -> Vec<Option<(SystemTime, u64)>> {
        self.files.stamps()
    }

    /// Logs a warning if the certificate or a revocation list expires soon.
    pub fn warn_of_ends(&self) {
        self.current.load().warn_of_ends();
    }
}

impl TlsFiles {
    /// Resolves all relative paths against the folder `base`. The value `none` is not a path.
    pub fn rebase(&mut self, base: &Path) {
        self.revocations.take_if(|file| file.as_os_str() == "none");
        let own = [&mut self.certificate, &mut self.key, &mut self.authorities];
        let families = self
            .families
            .iter_mut()
            .map(|family| &mut family.authorities);
        for path in own.into_iter().chain(families).chain(&mut self.revocations) {
            *path = base.join(&*path);
        }
    }

    fn stamps(&self) -> Vec<Option<(SystemTime, u64)>> {
        let paths = [&self.certificate, &self.key, &self.authorities];
        let families = self.families.iter().map(|family| &family.authorities);
        paths
            .into_iter()
            .chain(families)
            .chain(&self.revocations)
            .map(|path| {
                let metadata = fs::metadata(path).ok()?;
                Some((metadata.modified().ok()?, metadata.len()))
            })
            .collect()
    }
}

impl Material {
    fn read(files: &TlsFiles, trust_domain: &Name) -> Result<Self, TlsError> {
        let chain: Vec<CertificateDer<'static>> = read_pem(&files.certificate)?;
        let key = read_matching_key(&chain, &files.key)?;
        let (identity, not_after) =
            own_identity(&chain, trust_domain).map_err(|source| TlsError::Identity {
                path: files.certificate.clone(),
                source,
            })?;

        let mut authorities = Vec::new();
        let roots = roots_by_role(files, &mut authorities)?;
        let lists = files
            .revocations
            .as_deref()
            .map(List::read_all)
            .transpose()?;

        Ok(Self {
            identity,
            not_after,
            chain,
            key,
            roots,
            authorities,
            lists: lists.unwrap_or_default(),
        })
    }
}

impl TlsConfigs {
    fn from_files(
        files: &TlsFiles,
        trust_domain: &Name,
        kept: Vec<List>,
    ) -> Result<Self, TlsError> {
        let material = Material::read(files, trust_domain)?;
        let kept = material.lists_to_keep(kept);
        let loaded = Self::build(Arc::new(material), kept)?;
        loaded.warn_of_ends();
        Ok(loaded)
    }

    fn build(material: Arc<Material>, kept: Vec<List>) -> Result<Self, TlsError> {
        let provider = Arc::new(provider());
        let Material { chain, key, .. } = &*material;

        // The sort is stable, so the file's list wins over a kept one of the same edition.
        let lists = newest_first([&material.lists[..], &kept[..]].concat());
        let of_clients = |expired| client_verifier(&material, &lists, expired, &provider);
        let of_servers = |expired| server_verifier(&material, &lists, expired, &provider);
        let verifier = of_clients(ExpiredLists::Refuse)?;
        let server_verifier = of_servers(ExpiredLists::Refuse)?;
        let server_verifier_lists = of_servers(ExpiredLists::Tolerate)?;
        let server = server_config(&provider, verifier.clone(), chain, key)?;

        let client = client_config(&provider, &server_verifier, chain.clone(), key.clone_key())?;
        let mut server_http = server.clone();
        let mut client_http = client.clone();
        server_http.alpn_protocols = ALPN_HTTP.map(<[u8]>::to_vec).to_vec();
        client_http.alpn_protocols = server_http.alpn_protocols.clone();

        let mut server_lists =
            server_config(&provider, of_clients(ExpiredLists::Tolerate)?, chain, key)?;
        server_lists.alpn_protocols = vec![ALPN_LISTS.to_vec()];
        Ok(Self {
            material,
            kept,
            revocations: newest_of_each(lists),
            server_lists: Arc::new(server_lists),
            server_verifier_lists,
            server: Arc::new(server),
            server_http: Arc::new(server_http),
            client,
            client_http,
            verifier,
            server_verifier,
        })
    }

    /// Logs an expired certificate, and revocation lists that have expired or will soon, so that
    /// the operator installs new files.
    fn warn_of_ends(&self) {
        let now = now();
        let soon = now.plus(EXPIRY_NOTICE);
        let not_after = self.material.not_after;
        if not_after < now {
            tracing::error!(%not_after, "this process's certificate has expired, and peers refuse it: install a new one");
        }

        for list in &self.revocations {
            let RevocationList { issuer, ends, .. } = &list.summary;
            if *ends <= now {
                tracing::error!(
                    %issuer, %ends,
                    "a revocation list has expired: certificates of this authority are refused \
                     until you install a new list"
                );
            } else if *ends <= soon {
                tracing::warn!(
                    %issuer, %ends,
                    "a revocation list expires soon: install a new one, or certificates of this \
                     authority will be refused"
                );
            }
        }
    }
}

/// Returns a copy of a client configuration that accepts only the `expected` server.
fn config_for_peer(
    base: &ClientConfig,
    verifier: &ServerVerifier,
    expected: &ExpectedPeer,
) -> Arc<ClientConfig> {
    let mut config = base.clone();
    let mut verifier = verifier.clone();
    verifier.expected = expected.clone();
    config
        .dangerous()
        .set_certificate_verifier(Arc::new(verifier));
    Arc::new(config)
}

fn provider() -> CryptoProvider {
    CryptoProvider {
        kx_groups: vec![
            kx_group::X25519MLKEM768,
            kx_group::X25519,
            kx_group::SECP256R1,
            kx_group::SECP384R1,
        ],
        ..aws_lc_rs::default_provider()
    }
}

/// Reads the private key that fits a certificate. A file has two keys while the certificate for the
/// newer one is awaited. If none fits, the first is returned, and rustls then reports the mismatch.
fn read_matching_key(
    chain: &[CertificateDer<'static>],
    path: &Path,
) -> Result<PrivateKeyDer<'static>, TlsError> {
    let mut keys: Vec<PrivateKeyDer<'static>> = read_pem(path)?;
    let provider = provider();
    let fitting = keys
        .iter()
        .position(|key| CertifiedKey::from_der(chain.to_vec(), key.clone_key(), &provider).is_ok());
    Ok(keys.swap_remove(fitting.unwrap_or(0)))
}

/// Loads the trusted certificate authorities for each role, and adds all of them to `all`.
fn roots_by_role(
    files: &TlsFiles,
    all: &mut Vec<Authority>,
) -> Result<ByRole<Arc<RootCertStore>>, TlsError> {
    let mut families: BTreeMap<PeerRole, RootCertStore> = BTreeMap::new();
    for family in &files.families {
        if family.roles.is_empty() {
            let path = family.authorities.clone();
            return Err(TlsError::NoRoles { path });
        }

        let authorities: Vec<CertificateDer<'_>> = read_pem(&family.authorities)?;
        all.extend(authorities.iter().filter_map(Authority::parse));
        for role in &family.roles {
            let roots = families.entry(*role).or_insert_with(RootCertStore::empty);
            for authority in &authorities {
                roots.add(authority.clone())?;
            }
        }
    }

    let mut general = RootCertStore::empty();
    for authority in read_pem::<CertificateDer<'static>>(&files.authorities)? {
        all.extend(Authority::parse(&authority));
        general.add(authority)?;
    }

    Ok(ByRole {
        general: Arc::new(general),
        families: families
            .into_iter()
            .map(|(role, roots)| (role, Arc::new(roots)))
            .collect(),
    })
}

fn client_verifier(
    material: &Material,
    lists: &[List],
    expired: ExpiredLists,
    provider: &Arc<CryptoProvider>,
) -> Result<Arc<dyn ClientCertVerifier>, TlsError> {
    let chains = material.roots.map(|roots| {
        let builder = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone())
            .with_crls(lists.iter().map(|list| list.encoded.clone()));
        match expired {
            ExpiredLists::Refuse => builder.enforce_revocation_expiration().build(),
            ExpiredLists::Tolerate => builder.build(),
        }
    })?;
    Ok(Arc::new(PeerVerifier {
        chains,
        trust_domain: material.identity.trust_domain.clone(),
    }))
}

fn server_verifier(
    material: &Material,
    lists: &[List],
    expired: ExpiredLists,
    provider: &Arc<CryptoProvider>,
) -> Result<ServerVerifier, TlsError> {
    let chains = material.roots.map(|roots| {
        let builder = WebPkiServerVerifier::builder_with_provider(roots.clone(), provider.clone())
            .with_crls(lists.iter().map(|list| list.encoded.clone()));
        let chain = match expired {
            ExpiredLists::Refuse => builder.enforce_revocation_expiration().build()?,
            ExpiredLists::Tolerate => builder.build()?,
        };

        let roots = roots.clone();
        Ok::<_, TlsError>(ServerChain { chain, roots })
    })?;

    Ok(ServerVerifier {
        chains,
        algorithms: provider.signature_verification_algorithms,
        trust_domain: material.identity.trust_domain.clone(),
        // Accept no server until a caller says which one it expects.
        expected: ExpectedPeer {
            roles: Vec::new(),
            id: None,
        },
    })
}

fn server_config(
    provider: &Arc<CryptoProvider>,
    verifier: Arc<dyn ClientCertVerifier>,
    chain: &[CertificateDer<'static>],
    key: &PrivateKeyDer<'static>,
) -> Result<ServerConfig, TlsError> {
    let mut config = ServerConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_client_cert_verifier(verifier)
        .with_single_cert(chain.to_vec(), key.clone_key())?;
    config.alpn_protocols = vec![ALPN_FRAMES.to_vec()];
    // Disable resumption, which would skip checking the client's certificate for revocation.
    config.send_tls13_tickets = 0;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.max_early_data_size = 0;
    Ok(config)
}

fn client_config(
    provider: &Arc<CryptoProvider>,
    verifier: &ServerVerifier,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<ClientConfig, TlsError> {
    let mut config = ClientConfig::builder_with_provider(provider.clone())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier.clone()))
        .with_client_auth_cert(chain, key)?;
    config.alpn_protocols = vec![ALPN_FRAMES.to_vec()];
    config.resumption = Resumption::disabled();
    config.enable_early_data = false;
    // Send no SNI: identity comes from the certificate's URI name, not from the dialled address.
    config.enable_sni = false;
    Ok(config)
}

/// Returns the last instant at which an end-entity certificate is valid.
pub(crate) fn not_after(certificate: &CertificateDer<'_>) -> Result<Timestamp, IdentityError> {
    let (_, parsed) =
        X509Certificate::from_der(certificate).map_err(|_| IdentityError::Malformed)?;
    let seconds = parsed.validity().not_after.timestamp();
    Ok(Timestamp::from_seconds(u64::try_from(seconds).unwrap_or(0)))
}

fn own_identity(
    chain: &[CertificateDer<'_>],
    trust_domain: &Name,
) -> Result<(Identity, Timestamp), IdentityError> {
    let identity = peer_identity(chain)?;
    if identity.trust_domain != *trust_domain {
        return Err(IdentityError::TrustDomain {
            found: identity.trust_domain,
        });
    }
    let end_entity = chain.first().ok_or(IdentityError::NoCertificate)?;
    Ok((identity, not_after(end_entity)?))
}

/// Returns a placeholder server name, which rustls requires. It is neither checked nor sent.
pub(crate) fn no_server_name() -> ServerName<'static> {
    ServerName::try_from("peer.invalid").expect("a constant DNS name is valid")
}

fn now() -> Timestamp {
    Timestamp::from_seconds(UnixTime::now().as_secs())
}

/// Reads a file without ever holding more than the limit, even if it grows meanwhile.
fn read_bounded(path: &Path) -> Result<Vec<u8>, TlsError> {
    let read = || {
        let mut bytes = Vec::new();
        fs::File::open(path)?
            .take(TLS_FILE_BYTES + 1)
            .read_to_end(&mut bytes)?;
        Ok(bytes)
    };

    let bytes: Vec<u8> = read().map_err(|source| TlsError::Read {
        path: path.to_owned(),
        source,
    })?;
    if bytes.len() as u64 > TLS_FILE_BYTES {
        return Err(TlsError::TooLong {
            path: path.to_owned(),
        });
    }

    Ok(bytes)
}

/// Reads the items of a PEM file. Fails if any is malformed or there are none, because an empty
/// file must not turn a check off.
pub(crate) fn read_pem<T: PemObject>(path: &Path) -> Result<Vec<T>, TlsError> {
    let malformed = || TlsError::Pem {
        path: path.to_owned(),
    };
    let items: Vec<T> = T::pem_slice_iter(&read_bounded(path)?)
        .collect::<Result<_, _>>()
        .map_err(|_| malformed())?;
    if items.is_empty() {
        return Err(malformed());
    }
    Ok(items)
}
