//! The fault campaign's final checks, which run once all faults are repaired and all writers have
//! stopped.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_cli::commands::operator::snapshot::SaveOptions;
use bailiwick_cli::commands::operator::snapshot::save;
use bailiwick_client::auditor::read_log;
use bailiwick_commands::request::read;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, OPERATOR};
use bailiwick_devcluster::stage::{Stage, home};
use bailiwick_storage::BackupFile;
use bailiwick_tests::{eventually, failed};
use bailiwick_types::{Jurisdiction, RequestState};
use futures::{StreamExt, TryStreamExt};

use super::machines::MEMBERS;
use super::memory::Memory;
use super::people::{Reader, disclose_one};

/// The number of accounts whose records are listed concurrently.
const AT_ONCE: usize = 8;
/// The timeout for idle replicas to reach the same Raft index.
const CATCH_UP_TIMEOUT: Duration = Duration::from_mins(1);

/// Runs all checks, and records each discrepancy in `memory` as a violation.
///
/// # Errors
/// Fails if the cluster does not answer.
pub(super) async fn check(
    people: &Stage,
    codes: &[Jurisdiction],
    memory: &Memory,
) -> anyhow::Result<()> {
    records(people, codes, memory)
        .await
        .context("list all records")?;
    disclosures(people, memory)
        .await
        .context("look at the disclosures")?;
    log(people, memory).await.context("read the log")?;
    replicas(people, codes, memory)
        .await
        .context("compare the replicas")
}

/// Checks that every acknowledged record is stored exactly once.
async fn records(people: &Stage, codes: &[Jurisdiction], memory: &Memory) -> anyhow::Result<()> {
    let reader = Reader::new(people, codes)?;
    let reader = &reader;
    let listed = futures::stream::iter(memory.accounts())
        .map(|(account, records)| async move {
            let listed = reader.list(&account).await?;
            if let Some(wrong) = records.wrong(&listed) {
                memory.violation(format!("{} in {}: {wrong}", account.1, account.0));
            }
            anyhow::Ok(())
        })
        .buffer_unordered(AT_ONCE);
    listed.try_collect().await
}

/// Checks that every finished disclosure is still finished, and that a new one completes.
async fn disclosures(people: &Stage, memory: &Memory) -> anyhow::Result<()> {
    let cluster = people.cluster(INTAKE).map_err(failed)?;
    let (finished, _) = memory.disclosures();
    for request in &finished {
        let state = read(&cluster, home(), *request)
            .await
            .map_err(failed)?
            .state;
        if !matches!(state, RequestState::Delivered | RequestState::Closed) {
            memory.violation(format!("{request} was delivered and is {state:?}"));
        }
    }
    disclose_one(people, memory, "after-all").await
}

/// Checks that every leaf that was ever seen is still in the audit log, at the same index.
async fn log(people: &Stage, memory: &Memory) -> anyhow::Result<()> {
    let trust = people
        .profile(AUDITOR)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;
    let cluster = people.cluster(AUDITOR).map_err(failed)?;
    let log = read_log(&cluster, &trust, home(), 0).await?;
    memory.see(&log);
    let now = log.leaves.len();
    let before = memory.leaves();
    if now < before {
        memory.violation(format!("the log has {now} leaves and had {before}"));
    }
    Ok(())
}

/// One vault's state: for each group, its Raft position and a digest of each table.
type Replica = BTreeMap<String, (String, BTreeMap<String, u64>)>;

/// Checks that all replicas have the same content at the same Raft index.
async fn replicas(people: &Stage, codes: &[Jurisdiction], memory: &Memory) -> anyhow::Result<()> {
    let look = || async {
        let mut replicas = Vec::new();
        for node in 1..=MEMBERS.len() as u64 {
            replicas.push(replica(people, codes, node).await?);
        }

        let positions = |replica: &Replica| {
            replica
                .iter()
                .map(|(group, (position, _))| (group.clone(), position.clone()))
                .collect::<Vec<_>>()
        };
        let level = replicas
            .windows(2)
            .all(|two| positions(&two[0]) == positions(&two[1]));
        Ok(level.then_some(replicas))
    };

    let replicas = eventually("all replicas at one index", CATCH_UP_TIMEOUT, look).await?;
    for (number, other) in replicas.iter().enumerate().skip(1) {
        for (group, (position, tables)) in other {
            let first = &replicas[0][group].1;
            let mut differ: Vec<_> = tables
                .iter()
                .filter(|(table, digest)| first.get(*table) != Some(*digest))
                .map(|(table, _)| table.clone())
                .collect();
            differ.extend(
                first
                    .keys()
                    .filter(|table| !tables.contains_key(*table))
                    .cloned(),
            );

            if !differ.is_empty() {
                memory.violation(format!(
                    "{group} at {position}: vault-{} holds other rows than vault-1 in {differ:?}",
                    number + 1
                ));
            }
        }
    }

    Ok(())
}

async fn replica(people: &Stage, codes: &[Jurisdiction], node: u64) -> anyhow::Result<Replica> {
    let folder = tempfile::tempdir()?;
    let cluster = people.cluster(OPERATOR).map_err(failed)?;
    let options = SaveOptions {
        out: folder.path().to_owned(),
        jurisdictions: codes.to_vec(),
        node: Some(node),
    };
    let saved = save(&cluster, &options).await.map_err(failed)?;
    ensure!(saved.len() == codes.len(), "a group for each jurisdiction");

    saved
        .into_iter()
        .map(|line| {
            let tables = tables(&line.file)?;
            Ok((line.subject, (line.position, tables)))
        })
        .collect()
}

/// Returns a digest of each table in a snapshot file.
fn tables(file: &Path) -> anyhow::Result<BTreeMap<String, u64>> {
    let mut tables: BTreeMap<String, DefaultHasher> = BTreeMap::new();
    BackupFile::open(file)?
        .snapshot()?
        .for_each_row(|table, key, value| {
            let digest = tables.entry(table.to_string()).or_default();
            (key, value).hash(digest);
            Ok(())
        })?;
    Ok(tables
        .into_iter()
        .map(|(table, digest)| (table, digest.finish()))
        .collect())
}
