//! Compares this machine's clock with the clocks of the vault nodes, and reports which clock is
//! wrong.
//!
//! No single clock is trusted. The time on which a majority agrees is taken as correct. Without a
//! majority, no clock is blamed.

use std::time::Duration;

use bailiwick_client::{Cluster, calls};
use bailiwick_types::limits::STAMP_LEAD;
use bailiwick_types::{Name, Timestamp};

use super::Finding;
use super::peers::connect;
use super::service::ServiceFile;

const CHECK: &str = "clock";
/// The largest difference at which two clocks still count as synchronised.
const MAX_CLOCK_DIFFERENCE: Duration = Duration::from_secs(1);
/// The advice for correcting a clock.
const REMEDY: &str = "make it follow a time server, and set it now: `chronyc makestep`";

/// A reading of another machine's clock.
struct Reading {
    name: Name,
    /// How far the other machine's clock is ahead of the local one, in microseconds. The duration
    /// of the call that read it is not counted.
    ahead: i64,
}

/// Reads the clocks of all other vault nodes. Nodes that do not answer are reported by another
/// check.
pub(super) async fn check(service: &ServiceFile) -> Vec<Finding> {
    let seeds = service.peers().into_iter().map(|peer| peer.address);
    let Some((cluster, described)) = connect(service, seeds.collect()).await else {
        return Vec::new();
    };

    let is_vault = matches!(service, ServiceFile::Vault(_));
    let asked = described
        .nodes
        .into_iter()
        .filter(|node| !is_vault || node.name != *service.name())
        .map(|node| {
            let cluster = &cluster;
            async move {
                // The first call also sets up the connection, so only the second is fast enough for
                // an accurate reading.
                read(cluster, &node.address).await?;

                let ahead = read(cluster, &node.address).await?;
                Some(Reading {
                    name: node.name,
                    ahead,
                })
            }
        });

    let readings: Vec<Reading> = futures::future::join_all(asked)
        .await
        .into_iter()
        .flatten()
        .collect();
    check_offsets(&readings)
}

/// Returns how many microseconds a node's clock is ahead of the local one, or `None` if the call
/// fails. Nodes of earlier releases do not support the call.
async fn read(cluster: &Cluster, address: &str) -> Option<i64> {
    let asked = bailiwick_client::now();
    let said = cluster
        .send_to_node(address, calls::READ_CLOCK, &())
        .await
        .ok()?;
    Some(clock_offset(asked, said, bailiwick_client::now()))
}

/// Returns how many microseconds a remote clock is ahead, given that it reported `said` between the
/// local times `asked` and `answered`. Returns 0 if `said` lies within that interval.
fn clock_offset(asked: Timestamp, said: Timestamp, answered: Timestamp) -> i64 {
    let micros = |later: Timestamp, earlier: Timestamp| {
        i64::try_from(later.since(earlier).as_micros()).unwrap_or(i64::MAX)
    };
    if said > answered {
        micros(said, answered)
    } else if said < asked {
        -micros(asked, said)
    } else {
        0
    }
}

fn differs(offset: i64, other: i64) -> bool {
    u128::from(offset.abs_diff(other)) > MAX_CLOCK_DIFFERENCE.as_micros()
}

/// Formats a clock offset, for example as `"3600.0s ahead of"`.
fn format_offset(ahead: i64) -> String {
    let far = Duration::from_micros(ahead.unsigned_abs());
    let word = if ahead > 0 { "ahead of" } else { "behind" };
    format!("{far:.1?} {word}")
}

fn check_offsets(readings: &[Reading]) -> Vec<Finding> {
    if readings.is_empty() {
        return Vec::new();
    }

    // The local clock, with offset 0, also counts towards the majority.
    let mut all: Vec<i64> = readings.iter().map(|reading| reading.ahead).collect();
    all.push(0);
    all.sort_unstable();

    let middle = all[all.len() / 2];
    let agree = all
        .iter()
        .filter(|offset| !differs(**offset, middle))
        .count();
    let most = agree * 2 > all.len();
    if most && differs(0, middle) {
        let found = format!(
            "this machine's clock is wrong: {} the clocks of {} of {} vault nodes",
            format_offset(-middle),
            agree,
            readings.len()
        );

        let remedy = format!("{REMEDY}, on this machine");
        let is_far = u128::from(middle.unsigned_abs()) > STAMP_LEAD.as_micros();
        return vec![if is_far {
            Finding::fail(CHECK, found, remedy)
        } else {
            Finding::warn(CHECK, found, remedy)
        }];
    }

    let wrong: Vec<Finding> = readings
        .iter()
        .filter(|reading| differs(reading.ahead, 0))
        .map(|reading| {
            let name = &reading.name;
            let far = format_offset(reading.ahead);
            if most {
                Finding::warn(
                    CHECK,
                    format!("the clock of {name} is wrong: {far} this one and most others"),
                    format!("{REMEDY}, on the machine of {name}"),
                )
            } else {
                Finding::warn(
                    CHECK,
                    format!(
                        "the clock of {name} is {far} this one, and there is no majority to show \
                         which is wrong"
                    ),
                    "compare both with a time server: `chronyc tracking`",
                )
            }
        })
        .collect();

    if wrong.is_empty() {
        let found = format!(
            "it agrees with the clocks of {} vault nodes",
            readings.len()
        );
        return vec![Finding::ok(CHECK, found)];
    }

    wrong
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::Level;

    const SECOND: i64 = 1_000_000;

    /// Returns the level and text of each finding, for peers whose clocks are the given numbers of
    /// seconds ahead of this machine.
    fn judged(ahead: &[i64]) -> Vec<(Level, String)> {
        let readings = ahead.iter().zip(1..).map(|(seconds, number)| Reading {
            name: format!("vault-{number}").parse().expect("a name"),
            ahead: seconds * SECOND,
        });
        check_offsets(&readings.collect::<Vec<_>>())
            .into_iter()
            .map(|finding| (finding.level, finding.found))
            .collect()
    }

    #[test]
    fn the_clock_that_most_others_contradict_is_wrong() {
        assert_eq!(judged(&[0, 0])[0].0, Level::Ok);
        let own = &judged(&[-3600, -3600])[0];
        assert_eq!(own.0, Level::Fail);
        let words =
            "this machine's clock is wrong: 3600.0s ahead of the clocks of 2 of 2 vault nodes";
        assert_eq!(own.1, words);
        assert_eq!(judged(&[5, 5])[0].0, Level::Warn, "5 s are not yet harmful");

        let other = &judged(&[0, -3600, 0])[..];
        let words = "the clock of vault-2 is wrong: 3600.0s behind this one and most others";
        assert_eq!(other, [(Level::Warn, words.to_owned())]);
    }

    #[test]
    fn nobody_is_blamed_without_a_majority() {
        for ahead in [&[60][..], &[60, -60]] {
            let said = judged(ahead);
            assert_eq!(said.len(), ahead.len());
            assert!(said[0].1.contains("no majority"), "{said:?}");
        }
        assert!(judged(&[]).is_empty());
    }

    #[test]
    fn call_duration_is_not_counted_as_clock_offset() {
        let at = |seconds: u64| Timestamp(seconds * 1_000_000);
        assert_eq!(clock_offset(at(10), at(12), at(14)), 0);
        assert_eq!(clock_offset(at(10), at(9), at(14)), -SECOND);
        assert_eq!(clock_offset(at(10), at(15), at(14)), SECOND);
    }
}
