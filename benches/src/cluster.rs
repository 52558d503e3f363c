//! Runs a cluster for benchmarks: three vaults, two committees of three approvers, and an edge.
//! Each is a separate process on the loopback interface, and uses mutual TLS. The cluster uses the
//! development cluster's files and setup steps, but all jurisdictions share three vaults.
//!
//! The code that the processes run is in [`crate::service`].

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::blocks::AppendBlocks;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{OpenSession, ReadSession};
use bailiwick_casework::profile::Profile;
use bailiwick_client::certificates::live_certificate;
use bailiwick_client::operator::Operator;
use bailiwick_client::sealing::{MemoryHighWater, SealingIdentity};
use bailiwick_client::{Cluster, now};
use bailiwick_commands::connect;
use bailiwick_commands::setup::NodesFile;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::ceremony::{self, wait_ready};
use bailiwick_devcluster::create::create;
use bailiwick_devcluster::layout::{BACKEND, EDGE, JURISDICTIONS, Layout, OPERATOR, Service, name};
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::stage::home;
use bailiwick_devcluster::supervise::Fleet;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_tests::sealing::{append_new, untagged};
use bailiwick_tests::{files, rewrite};
use bailiwick_threshold::{Sealer, SessionParameters, open_session};
use bailiwick_transport::{Procedure, TlsIdentity};
use bailiwick_types::limits::{SESSION_BLOCKS, SESSION_LIFETIME};
use bailiwick_types::{Jurisdiction, ShardId};
use tempfile::TempDir;

use crate::records::{BATCH, to_seal};
use crate::service::{NODES, configure};

/// A running cluster. Dropping it stops its processes and deletes its folder.
pub struct BenchCluster {
    layout: Layout,
    /// The processes. This field comes first so that they stop before the folder is deleted.
    fleet: Fleet,
    _folder: TempDir,
}

/// Returns the jurisdiction of the shard that [`Lanes`] write to.
pub fn jurisdiction() -> Jurisdiction {
    home()
}

/// Returns the id of the shard that [`Lanes`] write to.
pub fn shard() -> ShardId {
    ShardId::home(jurisdiction())
}

impl BenchCluster {
    /// Starts the processes from the current executable, in a new folder under `parent`, and sets
    /// the cluster up.
    ///
    /// # Errors
    /// Returns the error of the first step that fails.
    pub async fn start(parent: &Path) -> anyhow::Result<Self> {
        let program = std::env::current_exe().context("find this program")?;
        let codes = JURISDICTIONS.map(|(code, ..)| code);
        Self::start_from(program, parent, &codes, |_| Ok(())).await
    }

    /// Starts a cluster like [`BenchCluster::start`], with `program` as its servers. `prepare` can
    /// change the files in the cluster's folder before any process starts. It must add those of
    /// `jurisdictions` that a development cluster lacks.
    ///
    /// # Errors
    /// Returns the error of the first step that fails.
    pub async fn start_from(
        program: PathBuf,
        parent: &Path,
        jurisdictions: &[&str],
        prepare: impl FnOnce(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir_in(parent).context("make a folder")?;
        let layout = create(&folder.path().join("cluster"), free_ports()?, now())?;
        configure(layout.root())?;
        share_voters(layout.root())?;
        prepare(layout.root())?;

        let mut fleet = Fleet::with_binary(program, &layout.logs())?;
        for service in layout.services() {
            let far =
                (NODES + 1..=6).any(|number| service.name.as_str() == format!("vault-{number}"));
            if far {
                continue;
            }
            fleet.start(service.name.as_str(), &service.arguments())?;
        }

        let cluster = Self {
            layout,
            fleet,
            _folder: folder,
        };
        for number in 1..=NODES {
            cluster
                .wait_for_service(&format!("vault-{number}"), "/livez")
                .await?;
        }

        cluster.set_up_jurisdictions(jurisdictions).await?;
        cluster.wait_for_service(EDGE, "/readyz").await?;
        Ok(cluster)
    }

    /// Returns the name and id of each process. All approvers have the name `approvers`.
    pub fn processes(&self) -> Vec<(String, u32)> {
        let process = |service: Service| {
            let id = self.fleet.process_id(service.name.as_str())?;
            let name = match service.verb {
                "approver" => "approvers",
                _ => service.name.as_str(),
            };
            Some((name.to_owned(), id))
        };
        self.layout
            .services()
            .into_iter()
            .filter_map(process)
            .collect()
    }

    /// Stops a server and starts it again. Returns how long it took from its start until it was
    /// ready.
    ///
    /// # Errors
    /// Fails if the cluster has no such server, or if it does not become ready.
    pub async fn restart(&mut self, id: &str) -> anyhow::Result<Duration> {
        let service = self.layout.service_of(id).context("no such server")?;
        self.fleet.stop(id)?;
        let started_at = Instant::now();
        self.fleet.start(id, &service.arguments())?;
        self.wait_for_service(id, "/readyz").await?;
        Ok(started_at.elapsed())
    }

    /// Returns the cluster's folder.
    pub fn root(&self) -> &Path {
        self.layout.root()
    }

    /// Returns the path of a server's log.
    pub fn log_of(&self, id: &str) -> PathBuf {
        self.fleet.log_of(id)
    }

    /// Returns the data folder of the first vault.
    pub fn vault_data(&self) -> PathBuf {
        self.layout.root().join("vault-1/data")
    }

    /// Returns the health port of the first vault.
    ///
    /// # Errors
    /// Fails if the cluster has no such vault.
    pub fn vault_health(&self) -> anyhow::Result<u16> {
        let vault = self.layout.service_of("vault-1");
        Ok(vault.context("the layout has no vault")?.health)
    }

    async fn wait_for_service(&self, id: &str, path: &str) -> anyhow::Result<()> {
        let service = self
            .layout
            .service_of(id)
            .context("the layout has the service")?;
        let log = || std::fs::read_to_string(self.fleet.log_of(id)).unwrap_or_default();
        wait_ready(id, service.health, path)
            .await
            .map_err(|failure| anyhow::anyhow!("{failure}\n{}", log()))
    }

    fn profile(&self, person: &str) -> anyhow::Result<Profile> {
        Profile::load(&self.layout.profile(person)).map_err(|failure| anyhow::anyhow!("{failure}"))
    }

    /// Creates all jurisdictions in the first one's region, with their enrolments, policies and
    /// keys.
    async fn set_up_jurisdictions(&self, codes: &[&str]) -> anyhow::Result<()> {
        let cluster = self.as_operator()?;
        let operator = Operator::new(cluster.clone());
        let mut nodes = NodesFile::load(&self.layout.root().join("nodes.toml"))?.nodes;
        nodes.truncate(NODES);
        operator.initialise(nodes).await.context("initialise")?;
        let (_, region, _) = JURISDICTIONS[0];
        for code in codes {
            ceremony::create(&self.layout, &cluster, &operator, code, region).await?;
        }
        for code in codes {
            ceremony::settle(&self.layout, &operator, code.parse()?).await?;
        }
        Ok(())
    }

    /// Returns a client of the cluster that authenticates as the operator.
    ///
    /// # Errors
    /// Fails if the operator's profile is unusable.
    pub fn as_operator(&self) -> anyhow::Result<Cluster> {
        Ok(connect::cluster(&self.profile(OPERATOR)?)?)
    }

    /// Returns a client of the cluster that authenticates as the edge.
    ///
    /// # Errors
    /// Fails if the edge's TLS certificate or key is unusable.
    pub fn as_edge(&self) -> anyhow::Result<Cluster> {
        self.as_service(EDGE)
    }

    /// Returns a client of the cluster that authenticates as the service `id`.
    ///
    /// # Errors
    /// Fails if that service's TLS certificate or key is unusable.
    pub fn as_service(&self, id: &str) -> anyhow::Result<Cluster> {
        let mut profile = self.profile(OPERATOR)?;
        profile.tls.certificate = self.layout.root().join("tls").join(format!("{id}.pem"));
        profile.tls.key = profile.tls.certificate.with_extension("key");
        Ok(connect::cluster(&profile)?)
    }

    /// Returns the identity with which this process can seal records as the cluster's edge.
    ///
    /// # Errors
    /// Fails if a key or trust file cannot be read.
    pub fn sealing_identity(&self) -> anyhow::Result<SealingIdentity> {
        Ok(SealingIdentity {
            edge: name(EDGE),
            key: read_signing_key(&self.layout.key(EDGE))?,
            trust: self.profile(OPERATOR)?.trust_file()?,
            session_lifetime: SESSION_LIFETIME,
            high_water: Arc::new(MemoryHighWater::default()),
        })
    }

    /// Returns the edge's `host:port`, and a backend's TLS identity.
    ///
    /// # Errors
    /// Fails if the backend's TLS certificate or key is unusable.
    pub fn backend(&self) -> anyhow::Result<(String, Arc<TlsIdentity>)> {
        let profile = Profile::load(&self.layout.profile(BACKEND))?;
        let url = profile
            .edge
            .as_deref()
            .context("the profile names no edge")?;
        let address = url.trim_start_matches("https://").trim_end_matches('/');
        Ok((address.to_owned(), connect::identity(&profile)?))
    }
}

/// Makes the trust files list the first jurisdiction's vaults for all jurisdictions.
fn share_voters(root: &Path) -> anyhow::Result<()> {
    for path in files(root)?
        .iter()
        .filter(|path| path.ends_with("trust.toml"))
    {
        rewrite(path, |trust| {
            let voters = trust["jurisdictions"][0]["voters"].clone();
            for section in trust["jurisdictions"].as_array_mut().into_iter().flatten() {
                section["voters"] = voters.clone();
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// Returns the base of a range of ports that are free now. The range lies below the ports that
/// Linux assigns to outgoing connections.
fn free_ports() -> anyhow::Result<u16> {
    let free = (0..100)
        .map(|_| rand::random_range(10_000..30_000_u16))
        .find(|base| Ports::from_base(*base).check_free().is_ok());
    free.context("no free ports on the loopback")
}

/// Parallel lanes that send sealed blocks. Each lane has its own session, and one block in flight.
pub struct Lanes {
    cluster: Cluster,
    sealers: Vec<Sealer>,
}

impl Lanes {
    /// Starts `count` sessions, and waits until the approvers have confirmed their parts.
    ///
    /// # Errors
    /// Returns the error of the first step that fails.
    pub async fn open(
        cluster: &Cluster,
        identity: &SealingIdentity,
        count: usize,
    ) -> anyhow::Result<Self> {
        let live = live_certificate(cluster, &identity.trust, jurisdiction(), now()).await?;
        let mut sealers = Vec::new();
        for _ in 0..count {
            let parameters = SessionParameters {
                certificate: &live.certificate,
                period: live.period,
                high_water: None,
                shard: shard(),
                edge: identity.edge.clone(),
                edge_key: &identity.key,
                now: now(),
                lifetime: identity.session_lifetime,
                max_block: SESSION_BLOCKS,
            };
            let (header, sealer) = open_session(&mut rand::rng(), parameters)?;
            let message = OpenSession {
                shard: shard(),
                header,
            };

            let _: Accepted = cluster
                .call(Some(shard()), Procedure::OpenSession, &message)
                .await?;
            wait_until_confirmed(cluster, &sealer).await?;
            sealers.push(sealer);
        }

        Ok(Self {
            cluster: cluster.clone(),
            sealers,
        })
    }

    /// Seals `blocks` blocks of 1,000 records for each lane.
    ///
    /// # Errors
    /// Fails if a session has ended.
    pub fn seal_ahead(&mut self, blocks: usize) -> anyhow::Result<Vec<Vec<AppendBlocks>>> {
        let seal = |sealer: &mut Sealer| {
            (0..blocks)
                .map(|_| {
                    let block = sealer.seal(&to_seal(BATCH, now()), 1, now())?;
                    Ok(untagged(shard(), &block))
                })
                .collect()
        };
        self.sealers.iter_mut().map(seal).collect()
    }

    /// Sends all blocks, with the lanes in parallel. Returns the time until the last block was on
    /// the disks of a majority of vaults.
    ///
    /// # Errors
    /// Fails if a block is refused, or contains a record that was already stored.
    pub async fn put(&self, lanes: Vec<Vec<AppendBlocks>>) -> anyhow::Result<Duration> {
        let started_at = Instant::now();
        let lane = |blocks: Vec<AppendBlocks>| {
            let cluster = self.cluster.clone();
            tokio::spawn(async move {
                for block in blocks {
                    append_new(&cluster, &block).await?;
                }
                anyhow::Ok(())
            })
        };

        let lanes: Vec<_> = lanes.into_iter().map(lane).collect();
        for lane in lanes {
            lane.await??;
        }

        Ok(started_at.elapsed())
    }
}

async fn wait_until_confirmed(cluster: &Cluster, sealer: &Sealer) -> anyhow::Result<()> {
    let wait = Duration::from_secs(20);
    let message = ReadSession {
        shard: shard(),
        sid: sealer.sid(),
        wait_ms: 20_000,
    };
    let state: SessionState = cluster
        .call_waiting(Some(shard()), Procedure::SessionStatus, &message, wait)
        .await?;
    ensure!(state == SessionState::Confirmed, "the session is {state:?}");
    Ok(())
}
