//! What is done to the machines, and what may be expected of the cluster meanwhile.

use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};

use super::machines::{MEMBERS, Machines, SMALL};
use super::network::OTHERS;

/// A quorum is left: an election, and calls that wait for four seconds for a leader which has fallen silent. On a busy
/// machine it takes several times as long.
const ELECTION: Duration = Duration::from_secs(30);
/// No quorum was left: processes start or go on, and elect.
const RETURN: Duration = Duration::from_secs(60);
/// How much later a slow disk has its data.
const DELAYS_MS: [u64; 3] = [5, 20, 200];
/// How far clocks are off: more than nodes forgive each other, and less than a request lives.
const OFF_SECONDS: i64 = 15 * 60;
/// How much earlier the first of several vaults is back.
const HEAD_START: Duration = Duration::from_millis(300);
/// How long a full disk may take to be noticed.
const NOTICED: Duration = Duration::from_secs(20);

/// A kind of fault. The leader is that of the jurisdiction whose writes are measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fault {
    /// A vault that does not lead is killed.
    FollowerKilled,
    /// The leader is killed.
    LeaderKilled,
    /// Two of three are killed.
    TwoKilled,
    /// All are killed at once.
    AllKilled,
    /// The same while the leader's disk is late; the old leader comes back first.
    AllKilledSlowDisk,
    /// The leader is suspended, and wakes up.
    LeaderSuspended,
    /// All are suspended.
    AllSuspended,
    /// The leader's disk is late.
    SlowDisk,
    /// A vault's disk is full, and is enlarged once its process has ended.
    FullDisk,
    /// The leader reaches no other vault; clients reach it.
    LeaderApart,
    /// The leader reaches nobody.
    LeaderCutOff,
    /// Another vault reaches nobody.
    FollowerCutOff,
    /// What the leader sends arrives, and it hears no other vault.
    LeaderDeaf,
    /// No vault reaches another one.
    AllApart,
    /// The leader's clock is ahead.
    ClockAhead,
    /// The leader's clock is behind.
    ClockBehind,
    /// Two clocks are ahead, and are put right.
    TwoClocksAhead,
}

/// When a fault was there.
pub(super) struct Struck {
    /// When it began.
    pub(super) begun: Instant,
    /// When everything was mended.
    pub(super) mended: Instant,
}

impl Fault {
    /// All of them.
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

    /// What it is, in words.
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

    /// Whether the leader and its quorum are left alone, so that there must be no election.
    pub(super) fn spares_leader(self) -> bool {
        matches!(self, Self::FollowerKilled | Self::FollowerCutOff)
    }

    /// Whether a quorum is left while it lasts.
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

    /// The longest time without an acknowledged write: from its begin where a quorum is left, else from its end.
    pub(super) fn longest_pause(self) -> Duration {
        if self.leaves_quorum() {
            ELECTION
        } else {
            RETURN
        }
    }

    /// Brings it about, and mends it after so long.
    pub(super) async fn strike(
        self,
        machines: &mut Machines,
        leader: &str,
        lasts: Duration,
        rng: &mut StdRng,
    ) -> anyhow::Result<Struck> {
        let mut followers: Vec<&str> = MEMBERS.into_iter().filter(|one| *one != leader).collect();
        followers.shuffle(rng);
        let (first, second) = (followers[0], followers[1]);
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
                let ended = machines.ends(SMALL, NOTICED).await;
                wait().await;
                machines.enlarge_disk()?;
                ended?;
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
        Ok(Struck { begun, mended })
    }

    /// From whom to whom no packet arrives.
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

/// Kills vaults and starts them again in this order, the first one a little earlier.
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

/// The number in a vault's name.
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

/// Vaults of the other region are of the directory's group, too.
fn from_everybody(vault: &str) -> Vec<(u16, u16)> {
    let others: Vec<u16> = (1..=6)
        .chain([OTHERS])
        .filter(|other| *other != number(vault))
        .collect();
    both_ways(vault, &others)
}
