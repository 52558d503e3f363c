//! The library shared by the stories: a development cluster of real processes on ports of its own, and
//! small helpers to wait and to look. Each module says what it adds.

pub mod authorities;
pub mod browser;
pub mod clocks;
pub mod desk;
pub mod development;
pub mod fuzz;
pub mod http;
pub mod https;
pub mod importing;
pub mod joiner;
pub mod lying_vault;
pub mod namespace;
pub mod pages;
pub mod places;
mod processes;
pub mod published;
pub mod queue;
pub mod reporting;
pub mod schedule;
pub mod scrape;
pub mod scripts;
pub mod sealing;
pub mod shared;
pub mod thieves;

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::edge::{IpInput, PhoneInput, RecordInput};
use bailiwick_api::evidence::{Ciphertexts, ReadCiphertext};
use bailiwick_api::request::RequestView;
use bailiwick_cli::commands::disclose::disclosed;
use bailiwick_cli::commands::operator::{NodesFile, read_new_policy};
use bailiwick_cli::commands::request::{pseudonym_key, read};
use bailiwick_cli::dev::ceremony::wait_ready;
use bailiwick_cli::dev::certificates::Authority;
use bailiwick_cli::dev::layout::{
    INTAKE, JURISDICTIONS, OPERATOR, TRUST_DOMAIN, VAULTS, usual_committee,
};
use bailiwick_cli::dev::ports::Ports;
use bailiwick_cli::dev::stage::{Stage, Window, home};
use bailiwick_cli::failure::Failure;
use bailiwick_client::intake::Intake;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_client::{CallFailure, Cluster, ClusterOptions, TrustFile};
use bailiwick_envelope::order::{OrderDocument, SealedDocument};
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::pseudonym;
use bailiwick_transport::{Operation, TlsFiles, TlsIdentity};
use bailiwick_types::time::MICROS_PER_MINUTE;
use bailiwick_types::{
    Digest, PeerRole, RequestId, ShardId, SubjectPseudonym, Threshold, Timestamp,
};

use crate::processes::process_with_argument;
use crate::scrape::Scrape;

pub use crate::processes::{Group, Pause, ending, signal};

/// Ports that one cluster takes.
const SPAN: u16 = 70;
/// How long a release that must not come is waited for.
pub const NOTHING: Duration = Duration::from_millis(600);
/// How long a release that must come may take.
pub const PATIENCE: Duration = Duration::from_secs(20);

/// Turns a failure of three lines into an error of a test.
pub fn failed(failure: Failure) -> anyhow::Error {
    anyhow::anyhow!("{failure}")
}

/// A cluster of real processes, set up, on free ports, in a temporary folder that goes with it.
///
/// `binary` is the test package's own program (`env!("CARGO_BIN_EXE_bailiwick-process")`); `except`
/// names services that are not started.
///
/// # Errors
/// When no ports are free or a process does not come up.
pub async fn cluster(binary: &str, except: &[&str]) -> anyhow::Result<Running> {
    prepared_cluster(binary, except, |_| Ok(())).await
}

/// A cluster whose processes run and that nobody has initialised yet: `stage.set_up` does that. `prepare` is called on its
/// folder before anything runs.
///
/// # Errors
/// As [`cluster`], and what `prepare` says.
pub async fn prepared_blank_cluster(
    binary: &str,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    started(binary, &[], prepare).await
}

/// A cluster's processes run, but for those named, and nobody has initialised it.
async fn started(
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    blank_cluster_of(usual_committee(), binary, except, prepare).await
}

/// As [`prepared_blank_cluster`], with committees of this size and without the services named.
///
/// # Errors
/// As [`cluster`], and what `prepare` says.
pub async fn blank_cluster_of(
    committee: Threshold,
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = Running::with_second_authority(build(binary, committee)?)?;
    prepare(running.root())?;
    if running.stage.start(except).await.is_err() {
        // Another program took a port just then: once more, elsewhere.
        running = Running::with_second_authority(build(binary, committee)?)?;
        prepare(running.root())?;
        running.stage.start(except).await.map_err(failed)?;
    }
    Ok(running)
}

/// The same as [`cluster`], with `prepare` called on its folder before anything runs.
///
/// # Errors
/// As [`cluster`], and what `prepare` says.
pub async fn prepared_cluster(
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = started(binary, except, prepare).await?;
    running.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(running)
}

/// A cluster whose first jurisdiction has so many groups of records.
///
/// # Errors
/// As [`cluster`].
pub async fn partitioned_cluster(binary: &str, partitions: u16) -> anyhow::Result<Running> {
    prepared_partitioned_cluster(binary, partitions, |_| Ok(())).await
}

/// The same, with `prepare` called on its folder before anything runs.
///
/// # Errors
/// As [`cluster`], and what `prepare` says.
pub async fn prepared_partitioned_cluster(
    binary: &str,
    partitions: u16,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = prepared_blank_cluster(binary, prepare).await?;
    let operator = running.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&running.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;
    let (code, region, _) = JURISDICTIONS[0];
    let policy = read_new_policy(&running.stage.layout.policy(code), home()).map_err(failed)?;
    operator
        .create_partitioned(
            home(),
            vec![region.parse()?],
            3,
            partitions,
            policy.digest(),
        )
        .await?;
    // The ceremony goes on from here: what every node says is there it leaves as it is.
    for address in running.vaults() {
        let tls = running.tls(OPERATOR)?;
        eventually("the groups on every node", PATIENCE, || async {
            let known = cluster_at(vec![address.clone()], tls.clone())
                .describe()
                .await?
                .group(ShardId::home(home()))
                .is_some();
            Ok(known.then_some(()))
        })
        .await?;
    }
    running.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(running)
}

/// First ports of clusters lie between these: below what the system gives outgoing connections, one of
/// which might take a port between the look at it and its use.
const PORTS: std::ops::Range<u16> = 12_000..32_000;

/// When this variable is set, clusters leave their folders, with all logs.
const KEEP: &str = "BAILIWICK_TESTS_KEEP";

/// Clusters that this program has begun; the next one begins on other ports, as the last one may still
/// be ending.
static BEGUN: AtomicU16 = AtomicU16::new(0);

/// Waits for this story's [place](places), and returns the first of `SPAN` ports that are free.
///
/// # Errors
/// When so many in a row are not to be had.
pub fn free_ports() -> anyhow::Result<u16> {
    places::take_one();
    // Several test programs may look at once: each begins elsewhere, and a taken port is seen.
    let places = (PORTS.end - PORTS.start) / SPAN;
    let begin = (std::process::id() % 1000) as u16 * 7;
    for _ in 0..places {
        let place = (begin + BEGUN.fetch_add(1, Ordering::Relaxed)) % places;
        let port = PORTS.start + place * SPAN;
        if Ports::from_base(port).check_free().is_ok() {
            return Ok(port);
        }
    }
    anyhow::bail!("no {SPAN} ports in a row are free")
}

fn build(binary: &str, committee: Threshold) -> anyhow::Result<Stage> {
    let (keep, binary) = (std::env::var_os(KEEP).is_some(), PathBuf::from(binary));
    Stage::build_with(committee, None, free_ports()?, keep, binary).map_err(failed)
}

/// A running cluster; its processes and its folder end with it.
pub struct Running {
    /// The stage.
    pub stage: Stage,
    authority: Authority,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.stage.end();
    }
}

impl Running {
    /// The development authority's key is never kept; attackers with certificates of their own need
    /// another one that every process believes.
    fn with_second_authority(stage: Stage) -> anyhow::Result<Self> {
        let root = stage.layout.root();
        let folder = root.join("second-authority");
        let authority = Authority::create(&folder, &TRUST_DOMAIN.parse()?)?;
        let believed = root.join("tls/authority.pem");
        let both = [
            std::fs::read(&believed)?,
            std::fs::read(folder.join("authority.pem"))?,
        ];
        std::fs::write(&believed, both.concat())?;
        Ok(Self { stage, authority })
    }

    /// The cluster's folder.
    pub fn root(&self) -> &Path {
        self.stage.layout.root()
    }

    /// Where to look when a story has failed.
    fn where_it_was(&self) -> String {
        let root = self.root().display();
        format!("the cluster was in {root}; with {KEEP} set its folder and logs are kept")
    }

    /// The TLS identity of somebody whom the layout knows: a service or a person.
    ///
    /// # Errors
    /// When there is none.
    pub fn tls(&self, id: &str) -> anyhow::Result<Arc<TlsIdentity>> {
        self.load_tls(&self.root().join("tls"), id)
    }

    /// Whom somebody trusts.
    ///
    /// # Errors
    /// When they have no profile, or no trust file.
    pub fn trust(&self, who: &str) -> anyhow::Result<TrustFile> {
        self.stage
            .profile(who)
            .and_then(|profile| profile.trust_file())
            .map_err(failed)
    }

    /// A new TLS identity that the layout does not know, with the digest of its certificate. Ids are
    /// issued once, whatever the role.
    ///
    /// # Errors
    /// When it cannot be issued.
    pub fn stranger(&self, role: PeerRole, id: &str) -> anyhow::Result<(Arc<TlsIdentity>, Digest)> {
        let folder = self.root().join("second-authority");
        let digest = self.authority.issue(role, None, &id.parse()?)?;
        Ok((self.load_tls(&folder, id)?, digest))
    }

    fn load_tls(&self, folder: &Path, id: &str) -> anyhow::Result<Arc<TlsIdentity>> {
        let files = TlsFiles {
            certificate: folder.join(format!("{id}.pem")),
            key: folder.join(format!("{id}.key")),
            authorities: self.root().join("tls/authority.pem"),
            families: Vec::new(),
            revocations: None,
        };
        Ok(TlsIdentity::load(files, TRUST_DOMAIN.parse()?)?)
    }

    /// The cluster as whoever has this TLS identity reaches it.
    pub fn as_peer(&self, tls: Arc<TlsIdentity>) -> Cluster {
        cluster_at(self.vaults(), tls)
    }

    /// Addresses of all vault nodes.
    pub fn vaults(&self) -> Vec<String> {
        let ports = self.stage.layout.ports();
        let address = |(number, _): &(u16, _)| format!("127.0.0.1:{}", ports.vault(*number));
        VAULTS.iter().map(address).collect()
    }

    /// The subject that a French account becomes.
    ///
    /// # Errors
    /// When the pseudonym key cannot be read.
    pub fn subject(&self, account: &str) -> anyhow::Result<SubjectPseudonym> {
        let profile = self.stage.profile(INTAKE).map_err(failed)?;
        let key = pseudonym_key(&profile, home()).map_err(failed)?;
        Ok(pseudonym(&key, account))
    }

    /// Stores records; all of them must be.
    ///
    /// # Errors
    /// When one is not.
    pub async fn put(&self, records: Vec<RecordInput>) -> anyhow::Result<()> {
        let count = records.len();
        let stored = self.stage.put(records, 1).await.map_err(failed)?;
        ensure!(stored == count, "{stored} of {count} were stored");
        Ok(())
    }

    /// Enters a request about a subject's phone numbers and IP addresses within [`window`].
    ///
    /// # Errors
    /// When it is not accepted.
    pub async fn request(&self, account: &str, reference: &str) -> anyhow::Result<RequestView> {
        self.stage
            .request(account, window(), reference)
            .await
            .map_err(failed)
    }

    /// Seals an order for a request that a story wrote by hand, and names it in the request.
    ///
    /// # Errors
    /// When there is no certificate to seal to.
    pub async fn seal(
        &self,
        request: &mut DisclosureRequest,
        accounts: &[String],
    ) -> anyhow::Result<Vec<SealedDocument>> {
        let profile = self.stage.profile(INTAKE).map_err(failed)?;
        let key = pseudonym_key(&profile, home()).map_err(failed)?;
        let mut accounts = accounts.to_vec();
        accounts.sort();
        let document = OrderDocument {
            reference: request.reference.clone(),
            pseudonym_version: key.version,
            accounts,
            attachments: Vec::new(),
            salt: rand::random(),
            case: None,
        };
        request.documents = document.digest();
        let intake = Intake::new(self.stage.cluster(INTAKE).map_err(failed)?);
        let trust = profile.trust_file().map_err(failed)?;
        Ok(intake.seal(&trust, request.jurisdiction, &document).await?)
    }

    /// These persons approve.
    ///
    /// # Errors
    /// When one of them cannot.
    pub async fn approve(&self, request: RequestId, people: &[&str]) -> anyhow::Result<()> {
        for person in people {
            self.stage.approve(person, request).await.map_err(failed)?;
        }
        Ok(())
    }

    /// The request as it stands.
    ///
    /// # Errors
    /// When it cannot be read.
    pub async fn view(&self, request: RequestId) -> anyhow::Result<RequestView> {
        let cluster = self.stage.cluster(INTAKE).map_err(failed)?;
        read(&cluster, home(), request).await.map_err(failed)
    }

    /// The recipient gets nothing, for want of releases and for no other reason.
    ///
    /// # Errors
    /// When it gets something, or fails otherwise.
    pub async fn opens_nothing(&self, request: RequestId) -> anyhow::Result<()> {
        self.values_in_vain(request).await.map(drop)
    }

    /// The same, and how many members of workflow and of legal review have sent their values all the same.
    ///
    /// # Errors
    /// As of [`Self::opens_nothing`].
    pub async fn values_in_vain(&self, request: RequestId) -> anyhow::Result<[usize; 2]> {
        let opened = self.stage.open(request, NOTHING, false).await;
        match opened.map_err(failed)?.1 {
            Err(DiscloseError::NotReleased {
                workflow,
                legal_review,
                ..
            }) => Ok([workflow, legal_review]),
            Err(other) => Err(other).context("opening failed for another reason than no releases"),
            Ok(_) => anyhow::bail!("records opened without both quorums"),
        }
    }

    /// What the recipient opens, sorted; nobody may be contradicted.
    ///
    /// # Errors
    /// When it does not open.
    pub async fn values(&self, request: RequestId) -> anyhow::Result<Vec<String>> {
        let opened = self
            .stage
            .open(request, PATIENCE, false)
            .await
            .map_err(failed)?
            .1
            .context("open")?;
        ensure!(opened.opening.contradicted.is_empty(), "nobody lied");
        let mut values: Vec<_> = disclosed(&opened.opening)
            .into_iter()
            .map(|record| record.value)
            .collect();
        values.sort();
        Ok(values)
    }

    /// Stops a process in order and starts it again, and waits until it is ready.
    ///
    /// # Errors
    /// When it does not come up.
    pub async fn restart(&mut self, name: &str) -> anyhow::Result<()> {
        self.stage.stop(name).map_err(failed)?;
        self.stage.start_one(name).map_err(failed)?;
        self.ready(name).await
    }

    /// Waits until a process says that it is ready.
    ///
    /// # Errors
    /// When it does not within a minute.
    pub async fn ready(&self, name: &str) -> anyhow::Result<()> {
        wait_ready(name, self.health_port(name)?, "/readyz")
            .await
            .map_err(failed)
    }

    /// The port of a service's health and metrics.
    ///
    /// # Errors
    /// When there is no such service.
    pub fn health_port(&self, name: &str) -> anyhow::Result<u16> {
        let service = self.stage.layout.service_of(name);
        Ok(service.with_context(|| name.to_owned())?.health)
    }

    /// The status and the body of a GET on a service's health port.
    ///
    /// # Errors
    /// When there is no such service, or it does not answer.
    pub async fn get(&self, name: &str, path: &str) -> anyhow::Result<(u16, String)> {
        crate::http::get(self.health_port(name)?, path).await
    }

    /// A service's metrics.
    ///
    /// # Errors
    /// When there is no such service, or its answer is none.
    pub async fn scrape(&self, name: &str) -> anyhow::Result<Scrape> {
        Scrape::parse(&self.get(name, "/metrics").await?.1)
    }

    /// How many connections a process has open to each vault, by the vault's port.
    ///
    /// # Errors
    /// When no process of this cluster has that name.
    pub fn connections(&self, name: &str) -> anyhow::Result<BTreeMap<u16, usize>> {
        let process = self.process(name)?;
        let mut own = BTreeSet::new();
        for file in std::fs::read_dir(format!("/proc/{process}/fd"))? {
            // A file may be closed while they are listed.
            let target = std::fs::read_link(file?.path())
                .unwrap_or_default()
                .to_string_lossy()
                .into_owned();
            let inode = target.strip_prefix("socket:[");
            own.extend(
                inode
                    .and_then(|rest| rest.strip_suffix(']'))
                    .map(str::to_owned),
            );
        }
        let ports = self.stage.layout.ports();
        let vaults: BTreeSet<u16> = VAULTS
            .iter()
            .map(|(number, _)| ports.vault(*number))
            .collect();
        let mut counts = BTreeMap::new();
        // sl, local, remote, state (01: established), .. the tenth is the inode.
        for line in std::fs::read_to_string(format!("/proc/{process}/net/tcp"))?.lines() {
            let fields: Vec<&str> = line.split_whitespace().collect();
            let [_, _, remote, "01", _, _, _, _, _, inode, ..] = fields[..] else {
                continue;
            };
            let port = remote.rsplit(':').next().unwrap_or_default();
            let port = u16::from_str_radix(port, 16)?;
            if own.contains(inode) && vaults.contains(&port) {
                *counts.entry(port).or_default() += 1;
            }
        }
        Ok(counts)
    }

    /// The number that the system gives a process.
    ///
    /// # Errors
    /// When no process of this cluster has that name.
    pub fn process(&self, name: &str) -> anyhow::Result<u32> {
        let config = self.root().join(name).join(format!("{name}.toml"));
        process_with_argument(&config.display().to_string())
    }

    /// Suspends a process (SIGSTOP) until the pause is dropped (SIGCONT).
    ///
    /// # Errors
    /// When no process of this cluster has that name.
    pub fn pause(&self, name: &str) -> anyhow::Result<Pause> {
        let process = self.process(name)?;
        signal("-STOP", process)?;
        Ok(Pause { process })
    }
}

/// How many records of a released selection a partition of the first jurisdiction hands out, of ten at
/// most.
///
/// # Errors
/// Why it hands out none.
pub async fn ciphertexts(
    reach: &Cluster,
    partition: u16,
    request: RequestId,
) -> Result<usize, CallFailure> {
    let shard = ShardId {
        jurisdiction: home(),
        partition,
    };
    let (from, limit) = (0, 10);
    let message = ReadCiphertext {
        shard,
        request,
        from,
        limit,
    };
    let read: Ciphertexts = reach
        .call(Some(shard), Operation::ReadCiphertext, &message)
        .await?;
    Ok(read.records.len())
}

/// A cluster behind these seeds, for a short time only: stories wait elsewhere.
pub fn cluster_at(seeds: Vec<String>, tls: Arc<TlsIdentity>) -> Cluster {
    Cluster::new(ClusterOptions {
        seeds,
        tls,
        deadline: Duration::from_secs(15),
    })
}

/// A window of an hour that ended half an hour ago; the same one for the whole program, since a story may go
/// on over the end of a minute.
pub fn window() -> Window {
    static WINDOW: OnceLock<Window> = OnceLock::new();
    *WINDOW.get_or_init(|| {
        let now = bailiwick_client::now().0 / MICROS_PER_MINUTE;
        let minute = |ago: u64| Timestamp((now - ago) * MICROS_PER_MINUTE);
        Window {
            from: minute(90),
            to: minute(30),
        }
    })
}

/// An instant in the window, `minutes` after its begin, as the edge takes it.
pub fn inside(window: Window, minutes: u64) -> String {
    let at = Timestamp(window.from.0 + minutes * MICROS_PER_MINUTE);
    Timestamp::from_seconds(at.seconds()).to_string()
}

/// An IP record.
pub fn ip(account: &str, residence: &str, address: &str, port: u32, at: &str) -> RecordInput {
    let ip = IpInput {
        address: address.to_owned(),
        port: Some(port),
        transport: TransportProtocol::Tcp,
        event: IpEvent::Login,
        seen_at: at.to_owned(),
        accuracy_ms: 0,
    };
    let (account, residence) = (account.to_owned(), Some(residence.to_owned()));
    RecordInput {
        id: None,
        account,
        residence,
        phone: None,
        ip: Some(ip),
    }
}

/// A phone record.
pub fn phone(account: &str, residence: &str, number: &str, at: &str) -> RecordInput {
    let phone = PhoneInput {
        number: number.to_owned(),
        confirmed_at: at.to_owned(),
    };
    let (account, residence) = (account.to_owned(), Some(residence.to_owned()));
    RecordInput {
        id: None,
        account,
        residence,
        phone: Some(phone),
        ip: None,
    }
}

/// Looks until something is there. The last look begins when `patience` is over: one that began before may have taken
/// all of it.
///
/// # Errors
/// When it is over; names what was waited for.
pub async fn eventually<T, F: Future<Output = anyhow::Result<Option<T>>>>(
    what: &str,
    patience: Duration,
    mut look: impl FnMut() -> F,
) -> anyhow::Result<T> {
    let until = Instant::now() + patience;
    loop {
        let is_last = Instant::now() >= until;
        match look().await {
            Ok(Some(found)) => return Ok(found),
            other if is_last => {
                other.with_context(|| format!("waited for {what}"))?;
                anyhow::bail!("waited for {what}");
            }
            _ => tokio::time::sleep(Duration::from_millis(50)).await,
        }
    }
}

/// All files below a folder; sockets of running processes are none.
///
/// # Errors
/// When one cannot be listed.
pub fn files(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).with_context(|| format!("list {}", folder.display()))? {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(files(&path)?);
        } else if !path.metadata().is_ok_and(|of| of.file_type().is_socket()) {
            found.push(path);
        }
    }
    Ok(found)
}

/// Changes a configuration or trust file. One in which nothing changes stays as it is, to the byte.
///
/// # Errors
/// When it cannot be read or written, and what `change` says.
pub fn rewrite(
    path: &Path,
    change: impl Fn(&mut toml::Table) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut table: toml::Table = std::fs::read_to_string(path)?.parse()?;
    let before = table.clone();
    change(&mut table).with_context(|| path.display().to_string())?;
    if table != before {
        std::fs::write(path, toml::to_string(&table)?)?;
    }
    Ok(())
}
