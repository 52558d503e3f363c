//! Keeps a node running when its disk is nearly full. Records are refused first, so that orders and
//! deletions can go on in the space that is left.
//!
//! | Usable space is below | The node |
//! |---|---|
//! | the reserve | tells its groups' leaders, and hands over the groups that have a majority with room |
//! | half the reserve | stops storing other leaders' records, and so falls behind |
//! | [`FULL_BYTES`] | stores no new entries at all |
//!
//! A group accepts records while its leader and a majority of its working voters have their
//! reserve. Another program can take all free space at once, so a node also keeps a spare file,
//! which it deletes when it needs the room.

use std::collections::BTreeMap;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use bailiwick_locks::lock;
use bailiwick_storage::Disk;
use bailiwick_transport::ticks::until_tick;
use bailiwick_types::{GroupId, NodeId};
use futures::future::join_all;
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::host::Host;
use crate::hosted_group::HostedGroup;
use crate::options::HostOptions;
use crate::raft::{Entry, Types};
use crate::repair::member_calls::MemberCall;
use crate::storage::group_machine::run_blocking;

/// The name of the file that takes up space until the node needs it.
pub const SPARE_FILE: &str = "spare";
const SPARE_BYTES: u64 = 8 << 20;
/// The space that votes and the stores' last commits need. The log grows by 1 MiB at a time.
const FULL_BYTES: u64 = 2 << 20;
/// How often the disk is measured.
const MEASURE_PERIOD: Duration = Duration::from_millis(100);
/// How often a node that lacks space tells its leaders.
const REPORT_PERIOD: Duration = Duration::from_millis(500);
/// How long a leader believes such a report.
const REPORT_LIFETIME: Duration = Duration::from_secs(3);

/// What a node or a group has space for. Later variants are worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Space {
    /// There is space for all commands.
    Ample,
    /// There is space for all commands except new records.
    Short,
    /// There is no space for any command.
    Full,
}

/// The latest measurement of a node's disk.
pub(crate) struct DiskSpace {
    /// The free bytes, less those that applied entries will take once they are in the stores'
    /// files.
    usable: AtomicU64,
}

impl DiskSpace {
    pub(crate) fn new(options: &HostOptions) -> Self {
        let free = options.disk.free_bytes().unwrap_or(u64::MAX);
        Self {
            usable: AtomicU64::new(free),
        }
    }
}

/// What one replica knows about the space of its group's other members.
#[derive(Default)]
pub(crate) struct MemberSpace {
    /// The latest report of each member that lacks space.
    reports: Mutex<BTreeMap<NodeId, (Instant, Space)>>,
    /// Whether the leader has answered this node's report by saying that it refuses records.
    is_refusing: AtomicBool,
    /// Whether this replica has refused the leader's latest entries, and so can store no later
    /// ones.
    is_behind: AtomicBool,
}

/// Deletes the spare file if the disk is nearly full, and writes it if there is plenty of room.
/// Blocks the thread.
pub(crate) fn adjust_spare_file(disk: &dyn Disk, reserve: u64) -> io::Result<()> {
    let Some(free) = disk.free_bytes().filter(|_| reserve > 0) else {
        return Ok(());
    };

    let length = disk.open(SPARE_FILE).and_then(|file| file.length()).ok();
    if length.is_some() && free < 2 * FULL_BYTES {
        disk.remove(SPARE_FILE)?;
    } else if length != Some(SPARE_BYTES) && free > reserve.saturating_add(2 * SPARE_BYTES) {
        // A file system that compresses would store zeros in no space.
        let mut bytes = vec![0; 1 << 20];
        bailiwick_random::fill(&mut bytes);
        let file = disk.create(SPARE_FILE)?;
        for offset in (0..SPARE_BYTES).step_by(bytes.len()) {
            file.write_at(offset, &bytes)?;
        }
    }

    Ok(())
}

/// Returns the best state that a majority of `voters` voters has. `working` has the states of those
/// that answer. A group without a working majority has another problem than space.
fn of_majority(mut working: Vec<Space>, voters: usize) -> Space {
    working.sort();
    working.get(voters / 2).copied().unwrap_or(Space::Ample)
}

impl Host {
    fn usable_bytes(&self) -> u64 {
        self.disk_space().usable.load(Ordering::Relaxed)
    }

    /// Returns what this node has space for.
    pub fn space(&self) -> Space {
        let usable = self.usable_bytes();
        let reserve = self.options().reserve_bytes;
        if usable >= reserve {
            Space::Ample
        } else if usable >= FULL_BYTES {
            Space::Short
        } else {
            Space::Full
        }
    }

    /// Returns whether this many more bytes fit on the disk, beside half of the reserve.
    pub(crate) fn has_room_for(&self, bytes: u64) -> bool {
        let free = self.options().disk.free_bytes().unwrap_or(u64::MAX);
        bytes.saturating_add(self.options().reserve_bytes / 2) <= free
    }

    /// Returns what a group has space for, or `None` unless this node leads it.
    pub fn group_space(&self, id: GroupId) -> Option<Space> {
        let group = self.find_group(id)?;
        (group.leader() == Some(self.node())).then(|| self.space_as_leader(&group))
    }

    fn space_as_leader(&self, group: &HostedGroup) -> Space {
        if lock(&group.member_space.reports).is_empty() {
            return self.space();
        }
        let (voters, working) = self.working_voters(group);
        self.space()
            .max(of_majority(working.into_values().collect(), voters))
    }

    /// Returns the number of a led group's voters, and the space of those that answer.
    fn working_voters(&self, group: &HostedGroup) -> (usize, BTreeMap<NodeId, Space>) {
        let Some(report) = self.group_report(group.id) else {
            return (0, BTreeMap::new());
        };

        let mut reports = lock(&group.member_space.reports);
        reports.retain(|_, (at, _)| at.elapsed() < REPORT_LIFETIME);
        let is_recent = |silent| Duration::from_millis(silent) < self.timings().patience();
        let space_of = |node: NodeId| match reports.get(&node) {
            _ if node == self.node() => self.space(),
            Some((_, space)) => *space,
            None => Space::Ample,
        };
        let working = report
            .members
            .iter()
            .filter(|member| member.voter && member.silent_ms.is_some_and(is_recent))
            .map(|member| (member.node, space_of(member.node)));
        (report.voters().len(), working.collect())
    }

    /// Returns whether a group has space for a command, if this node leads it.
    pub(crate) fn has_space_for(&self, group: &HostedGroup, command: &[u8]) -> bool {
        match self.group_space(group.id) {
            None | Some(Space::Ample) => true,
            Some(Space::Short) => !group.machine.state_machine().is_block(command),
            Some(Space::Full) => false,
        }
    }

    /// Returns whether this node has space for a leader's entries.
    pub(crate) fn has_space_for_entries(
        &self,
        group: &HostedGroup,
        request: &AppendEntriesRequest<Types>,
    ) -> bool {
        if request.entries.is_empty() {
            return true;
        }

        // The last blocks before the leader began to refuse them must not hold up the orders.
        let is_refusing = group.member_space.is_refusing.load(Ordering::Relaxed);
        let machine = group.machine.state_machine();
        let fits = |entry: &Entry| match &entry.payload {
            EntryPayload::Normal(proposal) if machine.is_block(&proposal.command) => {
                is_refusing && Some(entry.log_id) > request.leader_commit
            }
            _ => true,
        };
        let has_space = self.usable_bytes() >= self.options().reserve_bytes / 2
            || (self.space() != Space::Full && request.entries.iter().all(fits));

        let is_behind = &group.member_space.is_behind;
        is_behind.store(!has_space, Ordering::Relaxed);
        has_space
    }

    /// Answers [`MemberCall::LacksSpace`].
    pub(crate) fn note_shortage(&self, from: NodeId, group: &HostedGroup, space: Space) -> bool {
        lock(&group.member_space.reports).insert(from, (Instant::now(), space));
        self.space_as_leader(group) == Space::Ample
    }

    async fn measure_disk(&self) -> io::Result<()> {
        let disk = self.options().disk.clone();
        let reserve = self.options().reserve_bytes;
        let (adjusted, free) =
            run_blocking(move || Ok((adjust_spare_file(&*disk, reserve), disk.free_bytes())))
                .await?;
        // A record's rows take about twice the bytes of its share of a command.
        let groups = self.all();
        let pending = groups.iter().map(|group| group.machine.unflushed_bytes());
        let usable = free.map_or(u64::MAX, |free| {
            free.saturating_sub(2 * pending.sum::<u64>())
        });
        self.disk_space().usable.store(usable, Ordering::Relaxed);
        adjusted
    }

    /// Tells the group's leader that this node lacks space. If this node leads, it hands over to a
    /// voter with room, provided that the group would then accept more. `is_informed` says whether
    /// it has led for long enough to have had the others' reports.
    async fn announce_shortage(&self, group: Arc<HostedGroup>, is_informed: bool) {
        let own = self.space();
        match group.leader() {
            Some(leader) if leader != self.node() => {
                let is_behind = group.member_space.is_behind.load(Ordering::Relaxed);
                let call = MemberCall::LacksSpace(if is_behind { Space::Full } else { own });
                let answer = call.send::<bool>(self.links(), leader, group.target(), REPORT_PERIOD);
                if let Ok(accepts) = answer.await {
                    let is_refusing = &group.member_space.is_refusing;
                    is_refusing.store(!accepts, Ordering::Relaxed);
                }
            }
            Some(_) if is_informed => {
                let (voters, working) = self.working_voters(&group);
                let best = working.iter().min_by_key(|(_, space)| **space);
                if of_majority(working.values().copied().collect(), voters) < own
                    && let Some((&to, _)) = best.filter(|(_, space)| **space < own)
                {
                    let host = self.shared();
                    // A transfer that fails is tried again.
                    tokio::spawn(async move { host.transfer_leader(group.id, to).await.is_ok() });
                }
            }
            _ => {}
        }
    }
}

/// Measures the disk periodically, until the host is dropped.
pub(crate) async fn measure(host: Weak<Host>) {
    loop {
        sleep(until_tick(MEASURE_PERIOD)).await;
        let Some(host) = host.upgrade() else { return };
        if let Err(error) = host.measure_disk().await {
            tracing::debug!(%error, "cannot adjust the spare file");
        }
    }
}

/// Acts on a lack of space periodically, until the host is dropped.
pub(crate) async fn announce(host: Weak<Host>) {
    let mut before = Space::Ample;

    // The time since which this node has led each group while it lacked space.
    let mut leading: BTreeMap<GroupId, Instant> = BTreeMap::new();
    loop {
        sleep(until_tick(REPORT_PERIOD)).await;
        let Some(host) = host.upgrade() else { return };
        let space = host.space();
        if space > before {
            let usable_bytes = host.usable_bytes();
            tracing::warn!(usable_bytes, "the disk is nearly full: enlarge it");
        } else if space == Space::Ample && before != space {
            tracing::info!("the disk has room again");
        }

        before = space;
        leading.retain(|id, _| space != Space::Ample && host.is_leader(*id));
        if space == Space::Ample {
            continue;
        }

        let mut announcements = Vec::new();
        for group in host.all() {
            let since = leading.entry(group.id).or_insert_with(Instant::now);
            let is_informed = since.elapsed() >= REPORT_LIFETIME;
            if is_informed {
                *since = Instant::now();
            }
            announcements.push(host.announce_shortage(group, is_informed));
        }

        join_all(announcements).await;
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_storage::SimulatedDisk;

    use super::*;

    #[test]
    fn a_group_has_the_space_of_its_best_working_majority() {
        use Space::{Ample, Full, Short};
        assert_eq!(of_majority(vec![Full, Ample, Ample], 3), Ample);
        assert_eq!(of_majority(vec![Full, Short, Ample], 3), Short);
        assert_eq!(of_majority(vec![Ample, Short], 3), Short, "one is down");
        assert_eq!(of_majority(vec![Ample, Full, Full], 3), Full);
    }

    #[test]
    fn the_spare_file_is_given_up_when_another_program_fills_the_disk() {
        let disk = SimulatedDisk::new(1);
        let reserve = 32 << 20;
        let free_with = |capacity: u64| {
            disk.set_capacity(Some(capacity << 20));
            adjust_spare_file(&disk, reserve).expect("adjusted");
            disk.free_bytes().expect("known") >> 20
        };
        assert_eq!([40, 64, 20, 8, 20].map(free_with), [40, 56, 12, 8, 20]);
    }
}
