//! A cluster of hosts in one process over real mutual TLS on the loopback, with links that can be
//! blocked and clocks that can be shifted.
#![allow(clippy::unwrap_used, dead_code, unreachable_pub)] // A test that cannot go on has failed; not all use all.

pub mod chronicle;
pub mod repair_calls;
pub mod slow_loader;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_consensus::{
    Clock, GroupKind, GroupSpec, GroupStatus, Host, HostOptions, ProposeError, RaftTimings,
    StateMachine, SystemClock,
};
use bailiwick_storage::{Access, Layout, SimulatedDisk, StoreView};
use bailiwick_transport::{
    Handler, Procedure, Refusal, Server, ServerHandle, ServerOptions, StreamReceiver, StreamSender,
    TlsFiles, TlsIdentity,
};
use bailiwick_types::store::{ReadStore, StoreError, Table, WriteStore};
use bailiwick_types::{
    GroupId, Identity, Jurisdiction, NodeId, Region, ShardId, Timestamp, VaultNode,
};
use bytes::Bytes;
use futures::future::BoxFuture;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::watch;
use tokio::task::AbortHandle;
use tokio::time::Instant;

use self::repair_calls::RepairCalls;
use self::slow_loader::SlowLoader;

pub const GROUP: GroupId = GroupId(1);
pub const ROWS: Table = Table::new(1);
/// The longest wait for anything. Only a failing test waits this long.
const PATIENCE: Duration = Duration::from_mins(1);
const POLL: Duration = Duration::from_millis(20);

/// A state machine that stores each command under a sequence number, and returns that number.
pub struct Keeper;

impl StateMachine for Keeper {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        _stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        let next = store.last(ROWS)?.map_or(0, |(key, _)| number(&key) + 1);
        store.put(ROWS, &next.to_be_bytes(), command)?;
        Ok(next.to_be_bytes().to_vec())
    }
}

/// A [`Keeper`] whose rows are in segment files of 256 KiB.
pub struct FileKeeper;

impl StateMachine for FileKeeper {
    fn apply(
        &self,
        store: &mut dyn WriteStore,
        stamp: Timestamp,
        command: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        Keeper.apply(store, stamp, command)
    }

    fn layout(&self, _: &dyn ReadStore, group: GroupId) -> Result<Option<Layout>, StoreError> {
        let layout = Layout::new(group.0, &[(ROWS.kind, Access::Ranges)]);
        Ok(Some(layout.with_file_bytes(256 << 10)))
    }
}

pub fn number(bytes: &[u8]) -> u64 {
    u64::from_be_bytes(bytes.try_into().unwrap())
}

/// Returns all commands stored in a view, in order.
pub fn rows(view: &StoreView) -> Vec<Vec<u8>> {
    view.scan_prefix(ROWS, &[], usize::MAX)
        .unwrap()
        .into_iter()
        .map(|(_, value)| value)
        .collect()
}

/// A clock that runs ahead by a settable number of seconds.
#[derive(Default)]
pub struct ShiftedClock(pub AtomicU64);

impl Clock for ShiftedClock {
    fn now(&self) -> Timestamp {
        let shift = Duration::from_secs(self.0.load(Ordering::SeqCst));
        SystemClock.now().plus(shift)
    }
}

/// A TCP proxy from one node to another. While it is blocked, it holds bytes back instead of
/// forwarding them.
pub struct Link {
    pub address: SocketAddr,
    pub connections: AtomicUsize,
    /// The number of bytes that the link still forwards before it blocks itself.
    pub room: AtomicU64,
    blocked: watch::Sender<bool>,
    to: Mutex<Option<SocketAddr>>,
    pumps: Mutex<Vec<AbortHandle>>,
}

impl Link {
    async fn start() -> Arc<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let link = Arc::new(Self {
            address: listener.local_addr().unwrap(),
            connections: AtomicUsize::new(0),
            room: AtomicU64::new(u64::MAX),
            blocked: watch::Sender::new(false),
            to: Mutex::new(None),
            pumps: Mutex::default(),
        });
        tokio::spawn(link.clone().accept(listener));
        link
    }

    async fn accept(self: Arc<Self>, listener: TcpListener) {
        while let Ok((from, _)) = listener.accept().await {
            let to = *self.to.lock().unwrap();
            let Some(to) = to else { continue };
            let Ok(to) = TcpStream::connect(to).await else {
                continue;
            };
            self.connections.fetch_add(1, Ordering::SeqCst);
            let (from_read, from_write) = from.into_split();
            let (to_read, to_write) = to.into_split();
            let forward = tokio::spawn(self.clone().pump(from_read, to_write, true));
            let back = tokio::spawn(self.clone().pump(to_read, from_write, false));
            let mut pumps = self.pumps.lock().unwrap();
            pumps.extend([forward.abort_handle(), back.abort_handle()]);
        }
    }

    /// Breaks all current connections of the link. New ones can still be made.
    pub fn cut(&self) {
        for pump in self.pumps.lock().unwrap().drain(..) {
            pump.abort();
        }
    }

    async fn pump(
        self: Arc<Self>,
        mut from: tokio::net::tcp::OwnedReadHalf,
        mut to: tokio::net::tcp::OwnedWriteHalf,
        is_forward: bool,
    ) {
        use tokio::io::{AsyncReadExt, AsyncWriteExt};

        let mut blocked = self.blocked.subscribe();
        let mut buffer = vec![0; 64 << 10];
        loop {
            let Ok(read @ 1..) = from.read(&mut buffer).await else {
                return;
            };

            let room = self.room.load(Ordering::SeqCst);
            if is_forward && room < read as u64 {
                self.blocked.send_replace(true);
            } else if is_forward && room < u64::MAX {
                self.room.fetch_sub(read as u64, Ordering::SeqCst);
            }

            if blocked.wait_for(|blocked| !blocked).await.is_err() {
                return;
            }
            if to.write_all(&buffer[..read]).await.is_err() {
                return;
            }
        }
    }
}

/// A handler that passes Raft operations to the host, as a vault does, and remembers the last
/// append.
struct ToHost {
    host: Arc<Host>,
    last_append: Arc<Mutex<Option<Bytes>>>,
    repair_calls: Arc<RepairCalls>,
}

impl Handler for ToHost {
    fn call(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        payload: Bytes,
        _deadline: Instant,
    ) -> BoxFuture<'_, Result<Bytes, Refusal>> {
        Box::pin(async move {
            let from = self
                .host
                .peer_of(&peer)
                .ok_or_else(|| Refusal::new(99, Bytes::new()))?;
            if operation == Procedure::RaftAppend {
                *self.last_append.lock().unwrap() = Some(payload.clone());
            }
            if operation == Procedure::RaftDigest && !self.repair_calls.admit(&payload) {
                return Err(Refusal::new(99, Bytes::new()));
            }
            self.host.handle_call(from, operation, payload).await
        })
    }

    fn stream(
        &self,
        peer: Arc<Identity>,
        operation: Procedure,
        header: Bytes,
        sender: StreamSender,
        receiver: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), Refusal>> {
        Box::pin(async move {
            let from = self
                .host
                .peer_of(&peer)
                .ok_or_else(|| Refusal::new(99, Bytes::new()))?;
            self.host
                .handle_stream(from, operation, header, sender, receiver)
                .await
        })
    }
}

pub struct Node {
    pub host: Arc<Host>,
    pub clock: Arc<ShiftedClock>,
    pub allowed: Arc<AtomicBool>,
    pub last_append: Arc<Mutex<Option<Bytes>>>,
    pub repair_calls: Arc<RepairCalls>,
    server: ServerHandle,
}

pub struct Cluster {
    directory: tempfile::TempDir,
    pub timings: RaftTimings,
    pub kind: GroupKind,
    /// The state machine of the nodes that are started from now on.
    pub machine: Arc<dyn StateMachine>,
    pub nodes: BTreeMap<u64, Node>,
    /// The proxy for each pair of sender and receiver.
    pub links: BTreeMap<(u64, u64), Arc<Link>>,
    /// For each node, the peers that it is configured to ignore when it starts.
    pub severed: BTreeMap<u64, BTreeSet<NodeId>>,
    /// Simulated disks whose power can be cut. A node without one uses a real folder.
    pub disks: BTreeMap<u64, SimulatedDisk>,
    /// The disks of the nodes that load a snapshot only when the test allows it.
    pub slow_loaders: BTreeMap<u64, Arc<SlowLoader>>,
    /// The space that the nodes that are started from now on keep for other commands than blocks.
    pub reserve_bytes: u64,
    /// The entries that the nodes that are started from now on keep for a backup.
    pub backup_bytes: usize,
    /// The roster of the nodes that are started from now on.
    pub ceiling: Option<BTreeMap<Jurisdiction, Vec<Region>>>,
    /// Whether the hosts connect to each other directly rather than through proxies.
    direct: bool,
    size: u64,
    /// The ports of all nodes so far. A stopped node's port must not go to another test.
    ports: Vec<TcpSocket>,
}

/// Reserves a port, which refuses connections unless the caller also binds a listener to it.
pub fn reserve_port() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_reuseaddr(true).unwrap();
    socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    socket
}

/// Returns short timings, for tests that wait for elections. A stall of the machine can then change
/// the leader at any time.
pub fn quick() -> RaftTimings {
    RaftTimings {
        heartbeat: Duration::from_millis(150),
        election_min: Duration::from_millis(500),
        election_max: Duration::from_millis(1000),
        propose_deadline: Duration::from_secs(20),
        read_deadline: Duration::from_secs(20),
        compare_period: Duration::from_millis(200),
        ..RaftTimings::default()
    }
}

/// Returns timings under which the leader keeps its place through a stall of several seconds.
pub fn steady() -> RaftTimings {
    RaftTimings {
        election_min: Duration::from_secs(3),
        election_max: Duration::from_secs(4),
        ..quick()
    }
}

/// Issues the nodes' certificates. They are all for the region `eu`, except that of the node
/// `abroad`.
fn certificates(directory: &Path, size: u64, abroad: Option<u64>) {
    use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, SanType};

    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let certificate = authority.self_signed(&key).unwrap();
    std::fs::write(directory.join("authority.pem"), certificate.pem()).unwrap();

    let issuer = Issuer::new(authority, key);
    for id in 1..=size {
        let mut params = CertificateParams::default();
        let region = if abroad == Some(id) { "us" } else { "eu" };
        let uri = format!("spiffe://test.example/vault/{region}/v{id}");
        params.subject_alt_names = vec![SanType::URI(uri.try_into().unwrap())];

        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        let certificate = params.signed_by(&key, &issuer).unwrap();
        std::fs::write(directory.join(format!("v{id}.pem")), certificate.pem()).unwrap();
        std::fs::write(directory.join(format!("v{id}.key")), key.serialize_pem()).unwrap();
    }
}

impl Cluster {
    /// Creates a cluster of up to `size` nodes, without starting any.
    pub async fn new(size: u64, timings: RaftTimings, direct: bool) -> Self {
        let directory = tempfile::tempdir().unwrap();
        certificates(directory.path(), size, None);
        let mut links = BTreeMap::new();
        for (from, to) in (1..=size).flat_map(|from| (1..=size).map(move |to| (from, to))) {
            links.insert((from, to), Link::start().await);
        }

        Self {
            directory,
            timings,
            kind: GroupKind::Shard(ShardId::home("FR".parse().unwrap())),
            machine: Arc::new(Keeper),
            nodes: BTreeMap::new(),
            links,
            severed: BTreeMap::new(),
            disks: BTreeMap::new(),
            slow_loaders: BTreeMap::new(),
            reserve_bytes: 0,
            backup_bytes: 0,
            ceiling: None,
            direct,
            size,
            ports: Vec::new(),
        }
    }

    /// Gives one node a certificate for the region `us`. No node may have started yet.
    pub fn certify_abroad(&self, id: u64) {
        certificates(self.directory.path(), self.size, Some(id));
    }

    /// Starts a cluster of three voters and waits for a leader. A fourth node can be started later.
    pub async fn of_three(timings: RaftTimings) -> Self {
        let mut cluster = Self::new(4, timings, false).await;
        cluster.start_voters().await;
        cluster
    }

    /// Starts nodes 1 to 3 as voters and waits for a leader.
    pub async fn start_voters(&mut self) {
        for id in 1..=3 {
            self.start(id).await;
        }
        // The node that initialises the group comes last, so that it wins its first election.
        let mut voters = self.spec().voters;
        let maker = GROUP.maker(&voters);
        voters.sort_by_key(|voter| Some(*voter) == maker);
        for voter in voters {
            self.ensure(voter.0).await;
        }
        self.leader().await;
    }

    pub fn peers(&self, from: u64) -> Vec<VaultNode> {
        let peer = |to| VaultNode {
            id: NodeId(to),
            address: self.address(from, to),
            region: "eu".parse().unwrap(),
            name: format!("v{to}").parse().unwrap(),
        };
        (1..=self.size).map(peer).collect()
    }

    /// Returns the address at which node `from` reaches node `to`.
    pub fn address(&self, from: u64, to: u64) -> String {
        let link = &self.links[&(from, to)];
        let server = *link.to.lock().unwrap();
        match (self.direct, server) {
            (true, Some(server)) => server.to_string(),
            _ => link.address.to_string(),
        }
    }

    /// Starts a node from the data on its disk, without opening any group.
    pub async fn start(&mut self, id: u64) {
        let file = |name: String| self.directory.path().join(name);
        let files = TlsFiles {
            certificate: file(format!("v{id}.pem")),
            key: file(format!("v{id}.key")),
            authorities: file("authority.pem".to_owned()),
            families: Vec::new(),
            revocations: None,
        };
        let tls = TlsIdentity::load(files, "test.example".parse().unwrap()).unwrap();

        let clock = Arc::new(ShiftedClock::default());
        let allowed = Arc::new(AtomicBool::new(true));
        let mut options = HostOptions::new(NodeId(id), file(format!("data{id}")), tls.clone());
        options.timings = self.timings.clone();
        options.clock = clock.clone();
        options.replaces_damaged_log = true;
        options.reserve_bytes = self.reserve_bytes;
        options.backup_bytes = self.backup_bytes;
        options.severed = self.severed.get(&id).cloned().unwrap_or_default();

        if let Some(disk) = self.disks.get(&id) {
            options.disk = disk.shared();
            options.wal.segment_bytes = 1 << 20;
        }

        // A power cut must stop only this node, not abort the whole test process. The same goes for
        // a scrub that runs while a test's folder is being deleted.
        options.fatal = Arc::new(move |reason| tracing::error!(id, reason, "a node has failed"));
        if let Some(loader) = self.slow_loaders.get(&id) {
            options.disk = loader.clone();
        }

        let machine = self.machine.clone();
        options.machines = Arc::new(move |_| machine.clone());
        let asked = allowed.clone();
        options.placement = Arc::new(move |_| asked.load(Ordering::SeqCst));

        let host = Host::start(options).unwrap();
        if let Some(roster) = &self.ceiling {
            host.set_ceiling(roster.clone());
        }

        let port = reserve_port();
        let listener = TcpListener::bind(port.local_addr().unwrap()).await.unwrap();
        self.ports.push(port);

        let last_append = Arc::new(Mutex::new(None));
        let repair_calls = Arc::new(RepairCalls::default());
        let handler = ToHost {
            host: host.clone(),
            last_append: last_append.clone(),
            repair_calls: repair_calls.clone(),
        };
        let server =
            Server::serve(listener, tls, Arc::new(handler), ServerOptions::default()).unwrap();

        for from in 1..=self.size {
            *self.links[&(from, id)].to.lock().unwrap() = Some(server.local_addr());
        }

        self.nodes.insert(
            id,
            Node {
                host,
                clock,
                allowed,
                last_append,
                repair_calls,
                server,
            },
        );

        for (id, node) in &self.nodes {
            node.host.set_peers(self.peers(*id));
        }
    }

    /// Returns the path of a node's data folder.
    pub fn data(&self, id: u64) -> PathBuf {
        self.directory.path().join(format!("data{id}"))
    }

    pub fn spec(&self) -> GroupSpec {
        GroupSpec {
            id: GROUP,
            kind: self.kind,
            voters: vec![NodeId(1), NodeId(2), NodeId(3)],
            learners: Vec::new(),
        }
    }

    /// Opens the group on a node.
    pub async fn ensure(&self, id: u64) {
        self.host(id).ensure_group(self.spec()).await.unwrap();
    }

    pub fn host(&self, id: u64) -> &Arc<Host> {
        &self.nodes[&id].host
    }

    pub fn status(&self, id: u64) -> GroupStatus {
        self.host(id).group_status().remove(0)
    }

    /// Stops a node, which breaks its connections at once.
    pub async fn stop(&mut self, id: u64) {
        let node = self.nodes.remove(&id).unwrap();
        node.server.shutdown();
        node.host.shutdown().await;
        drop(node);
    }

    /// Blocks or opens all links of a node, in both directions.
    pub fn block(&self, id: u64, blocked: bool) {
        for ((from, to), link) in &self.links {
            if *from == id || *to == id {
                link.blocked.send_replace(blocked);
            }
        }
    }

    /// Blocks or opens the links between two nodes.
    pub fn part(&self, node: u64, other: u64, blocked: bool) {
        for way in [(node, other), (other, node)] {
            self.links[&way].blocked.send_replace(blocked);
        }
    }

    /// Waits until all running nodes agree on a leader, and returns it.
    pub async fn leader(&self) -> u64 {
        self.leader_among(&self.nodes.keys().copied().collect::<Vec<_>>())
            .await
    }

    pub async fn leader_among(&self, among: &[u64]) -> u64 {
        until("a leader", || {
            let known: Vec<_> = among
                .iter()
                .map(|id| self.host(*id).leader(GROUP))
                .collect();
            let first = known.first()?.clone()?;
            let agreed = known
                .iter()
                .flatten()
                .filter(|leader| leader.id == first.id)
                .count();
            let itself = among.contains(&first.id.0) && self.host(first.id.0).is_leader(GROUP);
            (agreed == known.len() && itself).then_some(first.id.0)
        })
        .await
    }

    /// Proposes a command at the current leader, and returns its sequence number. Like a client, it
    /// follows a change of leader, because a node that does not lead has appended nothing.
    pub async fn propose(&self, command: &[u8]) -> u64 {
        let command = Bytes::copy_from_slice(command);
        let proposed = async {
            loop {
                let leader = self.host(self.leader().await);
                match leader.propose(GROUP, command.clone()).await {
                    // A replica that differs can win an election, and then hands over.
                    Err(ProposeError::NotLeader { .. } | ProposeError::Differs(_)) => {
                        tokio::time::sleep(POLL).await;
                    }
                    outcome => return number(&outcome.unwrap()),
                }
            }
        };
        within("a leader to take the command", proposed).await
    }

    /// Proposes a command at node `id`, and returns its sequence number.
    pub async fn propose_at(&self, id: u64, command: &[u8]) -> u64 {
        let command = Bytes::copy_from_slice(command);
        number(&self.host(id).propose(GROUP, command).await.unwrap())
    }

    pub fn local_rows(&self, id: u64) -> Vec<Vec<u8>> {
        rows(&self.host(id).read_local(GROUP).unwrap())
    }
}

/// Awaits `answer`, and panics if that takes more than a minute.
pub async fn within<T>(what: &str, answer: impl Future<Output = T>) -> T {
    tokio::time::timeout(PATIENCE, answer)
        .await
        .unwrap_or_else(|_| panic!("waited in vain for {what}"))
}

/// Polls `look` until it returns a value, and panics after a minute.
pub async fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + PATIENCE;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < deadline, "waited in vain for {what}");
        tokio::time::sleep(POLL).await;
    }
}
