//! Lists the declared thefts. They are not problems, because a declaration stays for ever. A theft
//! that the provider's roster lists is a problem until it is declared, because orders wait for
//! that.

use std::collections::BTreeSet;

use bailiwick_client::{Cluster, calls};
use bailiwick_envelope::theft::{DeclaredTheft, Theft};
use bailiwick_health::is_declared;
use bailiwick_types::{Jurisdiction, ShardId};
use futures::future::join_all;
use serde::Serialize;
use tokio::time::timeout;

use super::MAX_ELECTION_TIME;
use crate::output::listed;

/// The thefts that the jurisdictions have declared.
#[derive(Debug, Default, Serialize)]
pub(super) struct TheftReport {
    thefts: Vec<TheftRow>,
    /// The jurisdictions in which a group did not say which thefts it has.
    thefts_unknown: BTreeSet<Jurisdiction>,
    /// The roster's thefts that a group of a jurisdiction has not declared.
    #[serde(skip)]
    undeclared: Vec<(Jurisdiction, Theft)>,
}

/// One jurisdiction's declaration of a theft.
#[derive(Debug, Serialize)]
struct TheftRow {
    jurisdiction: Jurisdiction,
    /// `backend` or `edge`.
    service: &'static str,
    name: String,
    since: String,
    declared_at: String,
    /// The partitions that the declaration has not reached.
    missing_in: Vec<u16>,
}

impl TheftReport {
    /// Asks each of `shards`, except those of the jurisdictions in `stopped`. `expected` has the
    /// thefts that the provider's roster lists.
    pub(super) async fn read(
        cluster: &Cluster,
        shards: Vec<ShardId>,
        stopped: &BTreeSet<Jurisdiction>,
        expected: &[Theft],
    ) -> Self {
        let asked = shards.into_iter().map(|shard| async move {
            if stopped.contains(&shard.jurisdiction) {
                return (shard, None);
            }
            let reading = cluster.send(shard, calls::READ_THEFTS, &shard);
            let reply = timeout(MAX_ELECTION_TIME, reading).await;
            (shard, reply.ok().and_then(Result::ok))
        });
        Self::new(&join_all(asked).await, expected)
    }

    fn new(replies: &[(ShardId, Option<Vec<DeclaredTheft>>)], expected: &[Theft]) -> Self {
        let mut report = Self::default();
        let mut seen = Vec::new();
        for (shard, reply) in replies {
            let jurisdiction = shard.jurisdiction;
            if reply.is_none() {
                report.thefts_unknown.insert(jurisdiction);
            }

            for theft in expected {
                let entry = (jurisdiction, theft.clone());
                if reply
                    .as_ref()
                    .is_some_and(|known| !is_declared(theft, known))
                    && !report.undeclared.contains(&entry)
                {
                    report.undeclared.push(entry);
                }
            }

            for declared in reply.iter().flatten() {
                let theft = &declared.theft;
                if seen.contains(&(jurisdiction, theft)) {
                    continue;
                }

                seen.push((jurisdiction, theft));
                let missing_in = replies
                    .iter()
                    .filter(|(other, _)| other.jurisdiction == jurisdiction)
                    .filter_map(|(other, known)| Some((other.partition, known.as_ref()?)))
                    .filter(|(_, known)| known.iter().all(|known| known.theft != *theft))
                    .map(|(partition, _)| partition)
                    .collect();
                report.thefts.push(TheftRow {
                    jurisdiction,
                    service: theft.sender.as_str(),
                    name: theft.name.to_string(),
                    since: theft.since.to_string(),
                    declared_at: declared.declared_at.to_string(),
                    missing_in,
                });
            }
        }

        report
    }

    /// Iterates over the jurisdictions in which orders wait for the declaration of a theft.
    pub(super) fn waiting(&self) -> impl Iterator<Item = Jurisdiction> {
        self.undeclared
            .iter()
            .map(|(jurisdiction, _)| *jurisdiction)
    }

    /// Iterates over one line for each theft that a jurisdiction has not declared.
    pub(super) fn problems(&self) -> impl Iterator<Item = String> {
        self.undeclared.iter().map(|(jurisdiction, theft)| {
            format!(
                "{jurisdiction}: orders wait until two operators have run `bailiwick operator stolen \
                 {jurisdiction} --edge {} --since {}`",
                theft.name, theft.since
            )
        })
    }

    /// Returns one line for each theft, and another if it has not reached every partition. The last
    /// line names the jurisdictions that could not be asked.
    pub(super) fn lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for row in &self.thefts {
            lines.push(format!(
                "declared stolen in {}: {} {} since {}",
                row.jurisdiction, row.service, row.name, row.since
            ));

            if !row.missing_in.is_empty() {
                lines.push(format!(
                    "  both operators must repeat it, because these partitions lack it: {}",
                    listed(&row.missing_in, "")
                ));
            }
        }

        if !self.thefts_unknown.is_empty() {
            let codes = listed(&self.thefts_unknown, "");
            lines.push(format!("declared thefts could not be read in {codes}"));
        }

        lines
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::theft::Sender;
    use bailiwick_testkit::parties::{france, name};
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn a_theft_is_listed_once_with_the_partitions_that_lack_it() {
        let shard = |partition| ShardId {
            jurisdiction: france(),
            partition,
        };
        let since = Timestamp::from_seconds(60);
        let theft = Theft::new(Sender::Backend, name("backend-1"), since);
        let declared = |second| {
            let at = Timestamp::from_seconds(second);
            Some(vec![DeclaredTheft::new(theft.clone(), at)])
        };
        let report = TheftReport::new(
            &[
                (shard(0), declared(120)),
                (shard(1), declared(121)),
                (shard(2), Some(Vec::new())),
                (shard(3), None),
            ],
            &[],
        );
        assert_eq!(
            report.lines(),
            [
                "declared stolen in FR: backend backend-1 since 1970-01-01T00:01:00Z",
                "  both operators must repeat it, because these partitions lack it: 2",
                "declared thefts could not be read in FR"
            ]
        );

        let document = serde_json::to_value(&report).expect("JSON");
        assert_eq!(document["thefts"][0]["declared_at"], "1970-01-01T00:02:00Z");
        assert_eq!(document["thefts_unknown"][0], "FR");
    }

    #[test]
    fn a_theft_in_the_roster_is_a_problem_until_every_partition_has_declared_it() {
        let theft = |second| {
            Theft::new(
                Sender::Edge,
                name("edge-1"),
                Timestamp::from_seconds(second),
            )
        };

        let problems = |seconds: [u64; 2]| -> Vec<String> {
            let replies: Vec<_> = (0..)
                .zip(seconds)
                .map(|(partition, second)| {
                    let shard = ShardId {
                        jurisdiction: france(),
                        partition,
                    };
                    let declared = DeclaredTheft::new(theft(second), Timestamp::from_seconds(99));
                    (shard, Some(vec![declared]))
                })
                .collect();
            TheftReport::new(&replies, &[theft(60)])
                .problems()
                .collect()
        };

        assert!(problems([60, 30]).is_empty());
        assert_eq!(
            problems([60, 61]),
            [
                "FR: orders wait until two operators have run `bailiwick operator stolen FR --edge \
              edge-1 --since 1970-01-01T00:01:00Z`"
            ]
        );
    }
}
