//! The faults that the campaign injects, and the behaviour expected of the cluster during each.

use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};

use super::machines::{MEMBERS, Machines, SMALL};
use super::network::OTHERS;

/// The longest allowed pause in writes while a majority of vaults remains. It covers an election,
/// and the four seconds that calls wait for a silent leader. On a busy machine these take several
/// times as long.
const ELECTION: Duration = Duration::from_secs(30);
/// The longest allowed pause after a fault that left no majority. The processes must restart or
/// resume, and elect a leader.
const RETURN: Duration = Duration::from_mins(1);
/// The possible delays of each sync on a slow disk.
const DELAYS_MS: [u64; 3] = [5, 20, 200];
/// The error of a wrong clock. It is more than vaults tolerate from each other, but less than a
/// request's lifetime.
const OFF_SECONDS: i64 = 15 * 60;
/// How much earlier the first of several killed vaults is restarted.
const HEAD_START: Duration = Duration::from_millis(300);

/// A kind of fault. "The leader" is the leader of the jurisdiction whose writes are measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fault {
    /// A follower is killed.
    FollowerKilled,
    /// The leader is killed.
    LeaderKilled,
    /// Two of the three vaults are killed.
    TwoKilled,
    /// All three vaults are killed at once.
    AllKilled,
    /// All vaults are killed while the leader's disk is slow. The old leader restarts first.
    AllKilledSlowDisk,
    /// The leader is suspended, and later resumed.
    LeaderSuspended,
    /// All vaults are suspended.
    AllSuspended,
    /// The leader's disk is slow.
    SlowDisk,
    /// A vault's disk fills up, and is enlarged once its process has exited.
    FullDisk,
    /// The leader is cut off from the group's other vaults, but clients still reach it.
    LeaderApart,
    /// The leader is cut off from all vaults and clients.
    LeaderCutOff,
    /// A follower is cut off from all vaults and clients.
    FollowerCutOff,
    /// The leader's packets arrive, but it receives none from its followers.
    LeaderDeaf,
    /// The group's vaults are all cut off from each other.
    AllApart,
    /// The leader's clock is ahead.
    ClockAhead,
    /// The leader's clock is behind.
    ClockBehind,
    /// Two vaults' clocks are ahead, and are then corrected.
    TwoClocksAhead,
}

/// The time span of an injected fault.
pub(super) struct FaultSpan {
    /// When the fault began.
    pub(super) begun: Instant,
    /// When the fault was fully repaired.
    pub(super) mended: Instant,
}

impl Fault {
    /// All kinds of faults.
    pub(super) const ALL: [Self; 17] = [
        Self::FollowerKilled,
        Self::LeaderKilled,
        Self::TwoKilled,
        Self::AllKilled,
        Self::AllKilledSlowDisk,
        Self::LeaderSuspended,
        Self::AllSuspended,
        Self::SlowDisk,
        Self::FullDisk,
        Self::LeaderApart,
        Self::LeaderCutOff,
        Self::FollowerCutOff,
        Self::LeaderDeaf,
        Self::AllApart,
        Self::ClockAhead,
        Self::ClockBehind,
        Self::TwoClocksAhead,
    ];

    /// Returns a short description of the fault.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::FollowerKilled => "a follower killed",
            Self::LeaderKilled => "the leader killed",
            Self::TwoKilled => "two of three killed",
            Self::AllKilled => "all killed",
            Self::AllKilledSlowDisk => "all killed, the leader's disk slow",
            Self::LeaderSuspended => "the leader suspended",
            Self::AllSuspended => "all suspended",
            Self::SlowDisk => "the leader's disk slow",
            Self::FullDisk => "one disk full",
            Self::LeaderApart => "the leader cut off from the other vaults",
            Self::LeaderCutOff => "the leader cut off from everybody",
            Self::FollowerCutOff => "a follower cut off from everybody",
            Self::LeaderDeaf => "the leader sends and hears nothing",
            Self::AllApart => "all vaults cut off from each other",
            Self::ClockAhead => "the leader's clock 15 min ahead",
            Self::ClockBehind => "the leader's clock 15 min behind",
            Self::TwoClocksAhead => "two clocks 15 min ahead, then put right",
        }
    }

    /// Returns whether the fault leaves the leader and its majority intact, so that no election may
    /// happen.
    pub(super) fn spares_leader(self) -> bool {
        matches!(self, Self::FollowerKilled | Self::FollowerCutOff)
    }

    /// Returns whether a majority of vaults keeps working during the fault.
    pub(super) fn leaves_quorum(self) -> bool {
        !matches!(
            self,
            Self::TwoKilled
                | Self::AllKilled
                | Self::AllKilledSlowDisk
                | Self::AllSuspended
                | Self::AllApart
        )
    }

    /// Returns the longest allowed time without an acknowledged write. It counts from the fault's
    /// start if a majority remains, and otherwise from its repair.
    pub(super) fn longest_pause(self) -> Duration {
        if self.leaves_quorum() {
            ELECTION
        } else {
            RETURN
        }
    }

    /// Injects the fault, and repairs it after `lasts`.
    pub(super) async fn strike(
        self,
        machines: &mut Machines,
        leader: &str,
        lasts: Duration,
        rng: &mut StdRng,
    ) -> anyhow::Result<FaultSpan> {
        let mut followers: Vec<&str> = MEMBERS
            .into_iter()
            .filter(|member| *member != leader)
            .collect();
        followers.shuffle(rng);

        let first = followers[0];
        let second = followers[1];
        let wait = || tokio::time::sleep(lasts);
        let delay = DELAYS_MS.choose(rng).copied().unwrap_or_default();
        let delay = Duration::from_millis(delay);
        let begun = Instant::now();

        match self {
            Self::FollowerKilled => kill(machines, &[first], lasts).await?,
            Self::LeaderKilled => kill(machines, &[leader], lasts).await?,
            Self::TwoKilled => kill(machines, &[leader, first], lasts).await?,
            Self::AllKilled => {
                let mut all = MEMBERS;
                all.shuffle(rng);
                kill(machines, &all, Duration::ZERO).await?;
            }
            Self::AllKilledSlowDisk => {
                let slow = machines.slow_disk(leader, delay).await?;
                wait().await;
                kill(machines, &[leader, first, second], Duration::ZERO).await?;
                drop(slow);
            }
            Self::LeaderSuspended => {
                let _pause = machines.pause(leader)?;
                wait().await;
            }
            Self::AllSuspended => {
                let pauses = MEMBERS.map(|name| machines.pause(name));
                wait().await;
                for pause in pauses {
                    drop(pause?);
                }
            }
            Self::SlowDisk => {
                let _slow = machines.slow_disk(leader, delay).await?;
                wait().await;
            }
            Self::FullDisk => {
                machines.fill_disk()?;
                wait().await;
                machines.enlarge_disk()?;

                // The vault has ended if it wrote before it could give up its spare file.
                kill(machines, &[SMALL], Duration::ZERO).await?;
            }
            Self::LeaderApart
            | Self::LeaderCutOff
            | Self::FollowerCutOff
            | Self::LeaderDeaf
            | Self::AllApart => {
                cut(machines, &self.cuts(leader, first, second), lasts).await?;
            }
            Self::ClockAhead => move_clocks(machines, &[leader], OFF_SECONDS, lasts).await?,
            Self::ClockBehind => move_clocks(machines, &[leader], -OFF_SECONDS, lasts).await?,
            Self::TwoClocksAhead => {
                move_clocks(machines, &[leader, first], OFF_SECONDS, lasts).await?;
            }
        }

        let mended = Instant::now();
        Ok(FaultSpan { begun, mended })
    }

    /// Returns the (sender, receiver) pairs of machines between which packets are dropped.
    fn cuts(self, leader: &str, first: &str, second: &str) -> Vec<(u16, u16)> {
        let followers = [number(first), number(second)];
        match self {
            Self::LeaderApart => both_ways(leader, &followers),
            Self::LeaderCutOff => from_everybody(leader),
            Self::FollowerCutOff => from_everybody(first),
            Self::LeaderDeaf => followers.map(|other| (other, number(leader))).to_vec(),
            Self::AllApart => {
                let of_leader = both_ways(leader, &followers);
                [of_leader, both_ways(first, &[number(second)])].concat()
            }
            _ => Vec::new(),
        }
    }
}

/// Kills vaults, and after `lasts` restarts them in the given order, with a head start for the
/// first.
async fn kill(machines: &mut Machines, names: &[&str], lasts: Duration) -> anyhow::Result<()> {
    machines.kill(names)?;
    tokio::time::sleep(lasts).await;
    for (place, name) in names.iter().enumerate() {
        machines.restart(name)?;
        if place == 0 {
            tokio::time::sleep(HEAD_START).await;
        }
    }
    Ok(())
}

async fn cut(machines: &Machines, pairs: &[(u16, u16)], lasts: Duration) -> anyhow::Result<()> {
    let network = machines.network();
    for (from, to) in pairs {
        network.cut(*from, *to)?;
    }
    tokio::time::sleep(lasts).await;
    for (from, to) in pairs {
        network.mend(*from, *to)?;
    }
    Ok(())
}

async fn move_clocks(
    machines: &Machines,
    names: &[&str],
    ahead: i64,
    lasts: Duration,
) -> anyhow::Result<()> {
    for name in names {
        machines.set_clock(name, ahead)?;
    }
    tokio::time::sleep(lasts).await;
    for name in names {
        machines.set_clock(name, 0)?;
    }
    Ok(())
}

/// Returns the machine number of a vault in `MEMBERS`.
fn number(vault: &str) -> u16 {
    let place = MEMBERS.iter().position(|name| *name == vault);
    place.map_or(OTHERS, |place| place as u16 + 1)
}

fn both_ways(vault: &str, others: &[u16]) -> Vec<(u16, u16)> {
    let own = number(vault);
    others
        .iter()
        .flat_map(|other| [(own, *other), (*other, own)])
        .collect()
}

/// Returns the cuts that isolate a vault completely. They include the other region's vaults,
/// because those share the directory group with it.
fn from_everybody(vault: &str) -> Vec<(u16, u16)> {
    let others: Vec<u16> = (1..=6)
        .chain([OTHERS])
        .filter(|other| *other != number(vault))
        .collect();
    both_ways(vault, &others)
}
