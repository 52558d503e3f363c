//! The support library of the end-to-end tests, which are called stories. It runs a development
//! cluster of real processes on its own ports, and has small helpers for waiting and inspecting.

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
mod size;
pub mod socket;
pub mod thieves;
pub mod unstated_retention;

use std::collections::{BTreeMap, BTreeSet};
use std::io::BufRead;
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bailiwick_api::edge::{IpInput, PhoneInput, RecordInput};
use bailiwick_api::evidence::ReadCiphertext;
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_casework::profile::{pseudonym_key, read_policy};
use bailiwick_client::intake::Intake;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_client::{CallFailure, Cluster, ClusterOptions, TrustFile};
use bailiwick_commands::request::read;
use bailiwick_commands::setup::NodesFile;
use bailiwick_daemon::failure::Failure;
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_devcluster::certificates::Authority;
use bailiwick_devcluster::layout::{
    INTAKE, JURISDICTIONS, OPERATOR, TRUST_DOMAIN, VAULTS, usual_committee,
};
use bailiwick_devcluster::ports::Ports;
use bailiwick_devcluster::stage::{Stage, Window, home};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::Ciphertexts;
use bailiwick_envelope::order::{OrderDocument, SealedDocument};
use bailiwick_envelope::record::{IpEvent, TransportProtocol};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::pseudonym;
use bailiwick_transport::{Procedure, TlsFiles, TlsIdentity};
use bailiwick_types::time::MICROS_PER_MINUTE;
use bailiwick_types::{
    Digest, PeerRole, RequestId, ShardId, SubjectPseudonym, Threshold, Timestamp,
};

use crate::scrape::Scrape;

pub use crate::processes::{Group, Pause, ending, process_with_argument, signal, write_script};
pub use crate::size::Size;

/// The number of ports that one test cluster reserves.
const SPAN: u16 = 70;
/// How long to wait for a release that must not happen.
pub const NOTHING: Duration = Duration::from_millis(600);
/// The timeout for something that must happen. It outlasts an election and the services' own
/// ten-second timers.
pub const PATIENCE: Duration = Duration::from_mins(1);

/// Converts a command's three-line `Failure` into a test error.
pub fn failed(failure: Failure) -> anyhow::Error {
    anyhow::anyhow!("{failure}")
}

/// Starts and sets up a cluster of real processes on free ports, in a temporary folder that is
/// removed with it.
///
/// `binary` is the test package's own program (`env!("CARGO_BIN_EXE_bailiwick-process")`), and
/// `except` names the services that are not started.
///
/// # Errors
/// Fails if no ports are free or a process does not come up.
pub async fn cluster(binary: &str, except: &[&str]) -> anyhow::Result<Running> {
    prepared_cluster(binary, except, |_| Ok(())).await
}

/// Starts a cluster's processes without initialising it, which `stage.set_up` does later. `prepare`
/// can change the cluster's folder before anything runs.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn prepared_blank_cluster(
    binary: &str,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    started(binary, &[], prepare).await
}

/// Starts a cluster's processes, except those named, without initialising it.
async fn started(
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    blank_cluster_of(Size::Full, usual_committee(), binary, except, prepare).await
}

/// Works like [`prepared_blank_cluster`], but with the given size and committees, and without the
/// services in `except`.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn blank_cluster_of(
    size: Size,
    committee: Threshold,
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = Running::with_second_authority(build(binary, size, committee)?)?;
    prepare(running.root())?;
    if running.stage.start(except).await.is_err() {
        // Another program may have just taken a port, so try once more on other ports.
        running = Running::with_second_authority(build(binary, size, committee)?)?;
        prepare(running.root())?;
        running.stage.start(except).await.map_err(failed)?;
    }
    Ok(running)
}

/// Works like [`cluster`], but lets `prepare` change the folder before anything runs.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn prepared_cluster(
    binary: &str,
    except: &[&str],
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = started(binary, except, prepare).await?;
    running.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(running)
}

/// Works like [`prepared_cluster`], for a cluster of the given size.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn cluster_of(
    size: Size,
    binary: &str,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = blank_cluster_of(size, usual_committee(), binary, &[], prepare).await?;
    running.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(running)
}

/// Starts and sets up a cluster that serves only France.
///
/// # Errors
/// Fails in the same cases as [`cluster`].
pub async fn french_cluster(binary: &str) -> anyhow::Result<Running> {
    cluster_of(Size::France, binary, |_| Ok(())).await
}

/// Starts a cluster whose first jurisdiction has the given number of partitions.
///
/// # Errors
/// Fails in the same cases as [`cluster`].
pub async fn partitioned_cluster(binary: &str, partitions: u16) -> anyhow::Result<Running> {
    prepared_partitioned_cluster(binary, partitions, |_| Ok(())).await
}

/// Starts a partitioned cluster, and lets `prepare` change its folder before anything runs.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn prepared_partitioned_cluster(
    binary: &str,
    partitions: u16,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    cluster_with_partitions_in(Size::Full, binary, 0, partitions, prepare).await
}

/// Works like [`prepared_partitioned_cluster`], for the jurisdiction at index `place` of the
/// layout.
///
/// # Errors
/// Fails in the same cases as [`cluster`], or with the error of `prepare`.
pub async fn cluster_with_partitions_in(
    size: Size,
    binary: &str,
    place: usize,
    partitions: u16,
    prepare: impl Fn(&Path) -> anyhow::Result<()>,
) -> anyhow::Result<Running> {
    let mut running = blank_cluster_of(size, usual_committee(), binary, &[], prepare).await?;
    let operator = running.stage.operator().map_err(failed)?;
    let nodes = NodesFile::load(&running.root().join("nodes.toml")).map_err(failed)?;
    operator.initialise(nodes.nodes).await?;

    let (code, region, _) = JURISDICTIONS[place];
    let jurisdiction = code.parse()?;
    let policy = read_policy(&running.stage.layout.policy(code), jurisdiction).map_err(failed)?;
    operator
        .create_partitioned(
            jurisdiction,
            vec![region.parse()?],
            3,
            partitions,
            policy.digest(),
        )
        .await?;

    // The usual setup continues from here. Wait until every vault knows the jurisdiction, so that
    // the setup does not create it again.
    for address in running.vaults() {
        let tls = running.tls(OPERATOR)?;
        eventually("the groups on every node", PATIENCE, || async {
            let known = cluster_at(vec![address.clone()], tls.clone())
                .describe()
                .await?
                .group(ShardId::home(jurisdiction))
                .is_some();
            Ok(known.then_some(()))
        })
        .await?;
    }

    running.stage.set_up(|_| {}).await.map_err(failed)?;
    Ok(running)
}

/// The range from which a cluster's first port is chosen. It lies below the ports for outgoing
/// connections, one of which could otherwise take a port between the check and its use.
const PORTS: std::ops::Range<u16> = 12_000..32_000;

/// The environment variable that makes clusters keep their folders, with all logs.
const KEEP: &str = "BAILIWICK_TESTS_KEEP";

/// A counter that gives each new cluster different ports, because the previous cluster may still be
/// shutting down.
static BEGUN: AtomicU16 = AtomicU16::new(0);

/// Waits for this story's [place](places), and returns the first of `SPAN` free ports.
///
/// # Errors
/// Fails if there are not enough consecutive free ports.
pub fn free_ports() -> anyhow::Result<u16> {
    places::take_one();
    // Several test programs may search at once. Each starts at a different offset, and skips ports
    // that are taken.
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

fn build(binary: &str, size: Size, committee: Threshold) -> anyhow::Result<Stage> {
    let keep = std::env::var_os(KEEP).is_some();
    let binary = PathBuf::from(binary);
    let mut stage =
        Stage::build_with(committee, None, free_ports()?, keep, binary).map_err(failed)?;
    unstated_retention::apply(stage.layout.root())?;
    size.apply(&mut stage.layout)?;
    Ok(stage)
}

/// A running test cluster. Dropping it stops its processes and removes its folder.
pub struct Running {
    /// The cluster's folder, processes and clients.
    pub stage: Stage,
    authority: Authority,
}

impl Drop for Running {
    fn drop(&mut self) {
        self.stage.end();
    }
}

impl Running {
    /// Adds a second certificate authority that every process trusts. Tests need it to issue
    /// certificates to attackers, because the first one's key is never saved.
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

    /// Returns the cluster's folder.
    pub fn root(&self) -> &Path {
        self.stage.layout.root()
    }

    /// Returns a hint on where to find the logs after a test has failed.
    fn where_it_was(&self) -> String {
        let root = self.root().display();
        format!("the cluster was in {root}; with {KEEP} set its folder and logs are kept")
    }

    /// Loads the TLS identity of a service or person in the layout.
    ///
    /// # Errors
    /// Fails if there is no such identity.
    pub fn tls(&self, id: &str) -> anyhow::Result<Arc<TlsIdentity>> {
        self.load_tls(&self.root().join("tls"), id)
    }

    /// Loads the trust file of `who`.
    ///
    /// # Errors
    /// Fails if `who` has no profile or no trust file.
    pub fn trust(&self, who: &str) -> anyhow::Result<TrustFile> {
        self.stage
            .profile(who)
            .and_then(|profile| profile.trust_file())
            .map_err(failed)
    }

    /// Issues a TLS identity that is not in the layout, and returns it with its certificate's
    /// digest. Each `id` can be issued only once, even for different roles.
    ///
    /// # Errors
    /// Fails if the certificate cannot be issued.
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

    /// Returns a client of the cluster that authenticates with this TLS identity.
    pub fn as_peer(&self, tls: Arc<TlsIdentity>) -> Cluster {
        cluster_at(self.vaults(), tls)
    }

    /// Returns the addresses of all vaults.
    pub fn vaults(&self) -> Vec<String> {
        let ports = self.stage.layout.ports();
        let address = |number| format!("127.0.0.1:{}", ports.vault(number));
        self.stage.layout.vaults().map(address).collect()
    }

    /// Returns the pseudonym of a French account.
    ///
    /// # Errors
    /// Fails if the pseudonym key cannot be read.
    pub fn subject(&self, account: &str) -> anyhow::Result<SubjectPseudonym> {
        let profile = self.stage.profile(INTAKE).map_err(failed)?;
        let key = pseudonym_key(&profile, home()).map_err(failed)?;
        Ok(pseudonym(&key, account))
    }

    /// Returns a backend's client of the edge.
    ///
    /// # Errors
    /// Fails if the backend's profile cannot be read.
    pub fn edge_client(&self) -> anyhow::Result<bailiwick_client::edge_http::EdgeClient> {
        let profile = self
            .stage
            .profile(bailiwick_devcluster::layout::BACKEND)
            .map_err(failed)?;
        bailiwick_commands::connect::edge(&profile).map_err(failed)
    }

    /// Stores records through the edge.
    ///
    /// # Errors
    /// Fails unless all records are stored.
    pub async fn put(&self, records: Vec<RecordInput>) -> anyhow::Result<()> {
        let count = records.len();
        let stored = self.stage.put(records, 1).await.map_err(failed)?;
        ensure!(stored == count, "{stored} of {count} were stored");
        Ok(())
    }

    /// Enters a request for a subject's phone numbers and IP addresses within [`window`].
    ///
    /// # Errors
    /// Fails if the request is not accepted.
    pub async fn request(&self, account: &str, reference: &str) -> anyhow::Result<RequestView> {
        self.stage
            .request(account, window(), reference)
            .await
            .map_err(failed)
    }

    /// Encrypts an order document to the approvers for a request that a test has built itself, and
    /// puts the document's digest into the request.
    ///
    /// # Errors
    /// Fails if there is no key certificate to encrypt to.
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

    /// Approves a request as each of `people`.
    ///
    /// # Errors
    /// Fails if an approval is not accepted.
    pub async fn approve(&self, request: RequestId, people: &[&str]) -> anyhow::Result<()> {
        for person in people {
            self.stage.approve(person, request).await.map_err(failed)?;
        }
        Ok(())
    }

    /// Returns the current state of a request.
    ///
    /// # Errors
    /// Fails if the request cannot be read.
    pub async fn view(&self, request: RequestId) -> anyhow::Result<RequestView> {
        let cluster = self.stage.cluster(INTAKE).map_err(failed)?;
        read(&cluster, home(), request).await.map_err(failed)
    }

    /// Checks that the recipient cannot open a request, and that missing releases are the reason.
    ///
    /// # Errors
    /// Fails if the records open, or opening fails for another reason.
    pub async fn opens_nothing(&self, request: RequestId) -> anyhow::Result<()> {
        self.values_in_vain(request).await.map(drop)
    }

    /// Checks that a request does not open, and returns how many workflow and legal-review
    /// approvers have sent their shares anyway.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::opens_nothing`].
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

    /// Opens a request as the recipient, and returns the disclosed values in sorted order.
    ///
    /// # Errors
    /// Fails if the request does not open, or an approver's shares contradict the others'.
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

    /// Stops a process gracefully, starts it again, and waits until it is ready.
    ///
    /// # Errors
    /// Fails if the process does not come up.
    pub async fn restart(&mut self, name: &str) -> anyhow::Result<()> {
        self.stage.stop(name).map_err(failed)?;
        self.stage.start_one(name).map_err(failed)?;
        self.ready(name).await
    }

    /// Waits until a process reports that it is ready.
    ///
    /// # Errors
    /// Fails if that takes more than a minute.
    pub async fn ready(&self, name: &str) -> anyhow::Result<()> {
        wait_ready(name, self.health_port(name)?, "/readyz")
            .await
            .map_err(failed)
    }

    /// Returns the port of a service's health checks and metrics.
    ///
    /// # Errors
    /// Fails if there is no such service.
    pub fn health_port(&self, name: &str) -> anyhow::Result<u16> {
        let service = self.stage.layout.service_of(name);
        Ok(service.with_context(|| name.to_owned())?.health)
    }

    /// Sends a GET to a service's health port, and returns the status and the body.
    ///
    /// # Errors
    /// Fails if there is no such service, or it does not answer.
    pub async fn get(&self, name: &str, path: &str) -> anyhow::Result<(u16, String)> {
        crate::http::get(self.health_port(name)?, path).await
    }

    /// Fetches and parses a service's metrics.
    ///
    /// # Errors
    /// Fails if there is no such service, or its response cannot be parsed.
    pub async fn scrape(&self, name: &str) -> anyhow::Result<Scrape> {
        Scrape::parse(&self.get(name, "/metrics").await?.1)
    }

    /// Returns how many connections a process has open to each vault, by the vault's port.
    ///
    /// # Errors
    /// Fails if no process of this cluster has that name.
    pub fn connections(&self, name: &str) -> anyhow::Result<BTreeMap<u16, usize>> {
        let process = self.process(name)?;
        let mut own = BTreeSet::new();
        for file in std::fs::read_dir(format!("/proc/{process}/fd"))? {
            // A file descriptor may be closed during the listing.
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

        // The columns are slot, local address, remote address and state (01 is established). The
        // tenth column is the inode.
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

    /// Returns a service's process id.
    ///
    /// # Errors
    /// Fails if no process of this cluster has that name.
    pub fn process(&self, name: &str) -> anyhow::Result<u32> {
        let config = self.root().join(name).join(format!("{name}.toml"));
        process_with_argument(&config.display().to_string())
    }

    /// Suspends a process (SIGSTOP) until the returned `Pause` is dropped (SIGCONT).
    ///
    /// # Errors
    /// Fails if no process of this cluster has that name.
    pub fn pause(&self, name: &str) -> anyhow::Result<Pause> {
        let process = self.process(name)?;
        signal("-STOP", process)?;
        Ok(Pause { process })
    }
}

/// Asks a partition of the first jurisdiction for up to ten encrypted records of a released
/// selection, and returns how many it sent.
///
/// # Errors
/// Returns the call's failure, such as the vault's refusal.
pub async fn ciphertexts(
    reach: &Cluster,
    partition: u16,
    request: RequestId,
) -> Result<usize, CallFailure> {
    let shard = ShardId {
        jurisdiction: home(),
        partition,
    };
    let from = 0;
    let limit = 10;
    let message = ReadCiphertext {
        shard,
        request,
        from,
        limit,
    };

    let read: Ciphertexts = reach
        .call(Some(shard), Procedure::ReadWholeRecords, &message)
        .await?;
    Ok(read.records.len())
}

/// Returns a client for the vaults at `seeds`. Its deadline is short, because tests do their own
/// waiting.
pub fn cluster_at(seeds: Vec<String>, tls: Arc<TlsIdentity>) -> Cluster {
    Cluster::new(ClusterOptions {
        seeds,
        tls,
        deadline: Duration::from_secs(15),
    })
}

/// Returns the hour that ended half an hour before the first call. It stays the same for the whole
/// test program, because a test may run across a minute boundary.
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

/// Returns the time `minutes` after the start of `window`, in the format that the edge accepts.
pub fn inside(window: Window, minutes: u64) -> String {
    let at = Timestamp(window.from.0 + minutes * MICROS_PER_MINUTE);
    Timestamp::from_seconds(at.seconds()).to_string()
}

/// Returns an id that only these values have, so that a test can build and send a record again.
fn id_of(values: &[&str]) -> String {
    let hash = bailiwick_envelope::sha256(values.join("\0").as_bytes());
    let id = bailiwick_types::RecordId(std::array::from_fn(|byte| hash.0[byte]));
    bailiwick_client::normalise::format_record_id(&id)
}

/// Builds an IP address record.
pub fn ip(account: &str, residence: &str, address: &str, port: u32, at: &str) -> RecordInput {
    let id = id_of(&[account, residence, address, &port.to_string(), at]);
    let ip = IpInput {
        address: address.to_owned(),
        port: Some(port),
        transport: TransportProtocol::Tcp,
        event: IpEvent::Login,
        seen_at: at.to_owned(),
        accuracy_ms: 0,
    };

    let account = account.to_owned();
    let residence = Some(residence.to_owned());
    RecordInput {
        id: Some(id),
        account,
        residence,
        phone: None,
        ip: Some(ip),
    }
}

/// Builds a phone number record.
pub fn phone(account: &str, residence: &str, number: &str, at: &str) -> RecordInput {
    let id = id_of(&[account, residence, number, at]);
    let phone = PhoneInput {
        number: number.to_owned(),
        confirmed_at: at.to_owned(),
    };
    let account = account.to_owned();
    let residence = Some(residence.to_owned());
    RecordInput {
        id: Some(id),
        account,
        residence,
        phone: Some(phone),
        ip: None,
    }
}

/// Polls `look` until it returns `Some`. The last attempt starts after `patience` has run out,
/// because an earlier attempt may have used up all of that time.
///
/// # Errors
/// Fails if the last attempt finds nothing. The error names `what` was awaited.
pub async fn eventually<T, F: Future<Output = anyhow::Result<Option<T>>>>(
    what: &str,
    patience: Duration,
    mut look: impl FnMut() -> F,
) -> anyhow::Result<T> {
    let until = Instant::now() + patience;
    loop {
        let begun = Instant::now();
        let is_last = begun >= until;
        match look().await {
            Ok(Some(found)) => return Ok(found),
            other if is_last => {
                other.with_context(|| format!("waited for {what}"))?;
                anyhow::bail!("waited for {what}");
            }
            _ => {}
        }

        // A look that loads a page or starts a program must leave the processors to the awaited
        // work.
        let pause = (begun.elapsed() * 3).clamp(Duration::from_millis(50), Duration::from_secs(1));
        tokio::time::sleep(pause).await;
    }
}

/// Returns all files under a folder, recursively, except sockets.
///
/// # Errors
/// Fails if a folder cannot be listed.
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

/// Returns every offset at which `bytes` contains `wanted`, which must not be empty.
pub fn offsets_of(wanted: &[u8], bytes: &[u8]) -> Vec<usize> {
    // The stories are not optimised, but the standard library's search for a byte is. Files have
    // long runs of zeros, so it looks for another byte if there is one.
    let place = wanted.iter().position(|byte| *byte != 0).unwrap_or(0);
    let mut rest = bytes.get(place..).unwrap_or_default();
    let mut offsets = Vec::new();
    while let Ok(1..) = rest.skip_until(wanted[place]) {
        let offset = bytes.len() - rest.len() - 1 - place;
        if bytes[offset..].starts_with(wanted) {
            offsets.push(offset);
        }
    }
    offsets
}

/// Edits a configuration or trust file. If `change` changes nothing, the file is not rewritten.
///
/// # Errors
/// Fails if the file cannot be read or written, or with the error of `change`.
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

/// Gives a jurisdiction these regions in every vault's file of regions, as a new roster would.
///
/// # Errors
/// Fails if a file cannot be rewritten.
pub fn set_roster_regions(root: &Path, code: &str, regions: &[&str]) -> anyhow::Result<()> {
    for (number, _) in bailiwick_devcluster::layout::VAULTS {
        let path = root.join(format!("vault-{number}/vault-{number}.regions"));
        rewrite(&path, |table| {
            table.insert(code.to_owned(), regions.to_vec().into());
            Ok(())
        })?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::offsets_of;

    #[test]
    fn the_search_finds_overlapping_matches_and_those_at_both_ends() {
        assert_eq!(offsets_of(b"aba", b"ababaxaba"), [0, 2, 6]);
        assert_eq!(offsets_of(&[0, 7], &[0, 7, 7, 0, 0, 7]), [0, 4]);
        assert_eq!(offsets_of(&[0, 0], &[0, 0, 0, 1]), [0, 1]);
        assert!(offsets_of(&[0, 0, 7], &[7]).is_empty());
    }
}
