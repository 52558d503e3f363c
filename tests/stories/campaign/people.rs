//! The clients that use the cluster during the fault campaign: backends that store records, a task
//! that discloses some, and readers that compare the cluster's answers with what is known.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::edge::{PutRecords, RecordInput, RecordStatus};
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::auditor::{AuditError, read_log};
use bailiwick_client::edge_http::EdgeClient;
use bailiwick_client::intake::Intake;
use bailiwick_commands::connect::edge;
use bailiwick_devcluster::layout::{AUDITOR, BACKEND, INTAKE};
use bailiwick_devcluster::stage::{Stage, home};
use bailiwick_tests::{PATIENCE, failed, inside, ip, window};
use bailiwick_threshold::{PseudonymKey, pseudonym};
use bailiwick_types::{Jurisdiction, Minute};
use tokio::task::JoinHandle;

use super::memory::{Account, Memory, Records};

/// The number of records in one call.
const BATCH: u64 = 10;
/// The number of records per account. They must fit into one page of a listing.
const RECORDS_PER_ACCOUNT: u64 = 300;
/// The pause between a backend's calls, which keeps the data of a long campaign small.
const REST: Duration = Duration::from_millis(100);
/// The pause between a reader's listings, and between disclosures.
const POLL_INTERVAL: Duration = Duration::from_millis(300);
/// The pause between two reads of the whole audit log.
const AUDIT: Duration = Duration::from_secs(4);
/// The maximum number of labels in one page.
const PAGE: u32 = 1000;
/// A quorum of reviewers from each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];

/// The flag that tells all clients to stop. An operation in progress either finishes first, or its
/// outcome stays unknown.
pub(super) type Over = Arc<AtomicBool>;

/// A backend that stores records in one jurisdiction.
pub(super) struct Service {
    number: u64,
    residence: Jurisdiction,
    client: EdgeClient,
    memory: Arc<Memory>,
    over: Over,
}

impl Service {
    /// Spawns a task that keeps storing records.
    pub(super) fn begin(
        number: u64,
        residence: Jurisdiction,
        people: &Stage,
        memory: &Arc<Memory>,
        over: &Over,
    ) -> anyhow::Result<JoinHandle<()>> {
        let profile = people.profile(BACKEND).map_err(failed)?;
        let service = Self {
            number,
            residence,
            client: edge(&profile).map_err(failed)?,
            memory: memory.clone(),
            over: over.clone(),
        };
        Ok(tokio::spawn(service.run()))
    }

    async fn run(self) {
        for batch in 0.. {
            if self.over.load(Ordering::Relaxed) {
                return;
            }
            self.hand_in(batch).await;
            tokio::time::sleep(REST).await;
        }
    }

    /// Sends a batch again until every record is acknowledged. A missing response does not show
    /// whether the records were stored.
    async fn hand_in(&self, batch: u64) {
        let first = batch * BATCH;
        let name = format!("service-{}-{:06}", self.number, first / RECORDS_PER_ACCOUNT);
        let account = (self.residence, name);
        let mut open: Vec<_> = (first..first + BATCH)
            .map(|at| self.record(&account, at))
            .collect();
        self.memory.send(&account, open.iter().filter_map(id));

        while !open.is_empty() && !self.over.load(Ordering::Relaxed) {
            let records = PutRecords {
                records: open.clone(),
            };
            match self.client.put(&records).await {
                Ok(reply) => {
                    let (stored, left): (Vec<_>, Vec<_>) = open
                        .into_iter()
                        .zip(reply.results)
                        .partition(|(_, result)| {
                            matches!(
                                result.status,
                                RecordStatus::Stored | RecordStatus::Duplicate
                            )
                        });
                    if !stored.is_empty() {
                        let stored = stored.iter().filter_map(|(record, _)| id(record));
                        self.memory.acknowledge(&account, stored);
                    }

                    for (_, result) in &left {
                        if result.status == RecordStatus::Refused {
                            self.memory
                                .violation(format!("a good record is refused: {result:?}"));
                        }
                    }

                    let unknown = left
                        .into_iter()
                        .filter(|(_, result)| result.status == RecordStatus::Unknown);
                    open = unknown.map(|(record, _)| record).collect();
                }
                Err(error) if error.is_transient() || error.outcome_unknown() => {}
                Err(error) => {
                    self.memory
                        .violation(format!("good records are refused: {error}"));
                    return;
                }
            }

            if !open.is_empty() {
                tokio::time::sleep(REST).await;
            }
        }
    }

    fn record(&self, (residence, name): &Account, number: u64) -> RecordInput {
        let host = number % 250 + 1;
        let port = 1024 + number % 60_000;
        let address = format!("192.0.2.{host}");
        let at = inside(window(), number % 50);
        let id = format!("00000000-{:04x}-4000-8000-{number:012x}", self.number + 1);
        RecordInput {
            id: Some(id),
            ..ip(name, residence.as_str(), &address, port as u32, &at)
        }
    }
}

/// Returns the record's id in the form that the cluster prints.
fn id(record: &RecordInput) -> Option<String> {
    record.id.as_ref().map(|id| id.replace('-', ""))
}

/// A client that lists an account's records.
pub(super) struct Reader {
    intake: Intake,
    keys: BTreeMap<Jurisdiction, PseudonymKey>,
}

impl Reader {
    /// Creates a reader for these jurisdictions, with the intake service's identity.
    pub(super) fn new(people: &Stage, codes: &[Jurisdiction]) -> anyhow::Result<Self> {
        let profile = people.profile(INTAKE).map_err(failed)?;
        let key = |jurisdiction: &Jurisdiction| {
            Ok((
                *jurisdiction,
                pseudonym_key(&profile, *jurisdiction).map_err(failed)?,
            ))
        };
        Ok(Self {
            intake: Intake::new(people.cluster(INTAKE).map_err(failed)?),
            keys: codes.iter().map(key).collect::<anyhow::Result<_>>()?,
        })
    }

    /// Returns the ids of an account's stored records.
    pub(super) async fn list(&self, (jurisdiction, name): &Account) -> anyhow::Result<Vec<String>> {
        let key = self.keys.get(jurisdiction).context("a key")?;
        let from = Minute(0);
        let to = Minute(u32::MAX);
        let page = self
            .intake
            .look_up(*jurisdiction, pseudonym(key, name), (from, to), PAGE, None)
            .await?;
        ensure!(!page.more, "{name} has more than {PAGE} records");
        Ok(page
            .labels
            .iter()
            .map(|(_, _, id)| id.to_string())
            .collect())
    }

    /// Repeatedly lists the most recently written account, and checks that the list has every
    /// record that was acknowledged before the query.
    pub(super) async fn watch(self, of: Jurisdiction, memory: Arc<Memory>, over: Over) {
        while !over.load(Ordering::Relaxed) {
            tokio::time::sleep(POLL_INTERVAL).await;
            let Some((account, before)) = memory.latest_account(of) else {
                continue;
            };
            // A failed call is expected during a fault, and is no violation.
            let Ok(listed) = self.list(&account).await else {
                continue;
            };
            let sent = memory.records(&account).sent;
            if let Some(wrong) = (Records { sent, ..before }).wrong(&listed) {
                memory.violation(format!("a read of {}: {wrong}", account.1));
            }
        }
    }
}

/// Spawns a task that repeatedly reads the whole audit log, and compares it with earlier reads.
pub(super) fn audit(
    people: &Stage,
    memory: &Arc<Memory>,
    over: &Over,
) -> anyhow::Result<JoinHandle<()>> {
    let memory = memory.clone();
    let over = over.clone();
    let trust = people
        .profile(AUDITOR)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;

    let cluster = people.cluster(AUDITOR).map_err(failed)?;
    Ok(tokio::spawn(async move {
        while !over.load(Ordering::Relaxed) {
            tokio::time::sleep(AUDIT).await;
            match read_log(&cluster, &trust, home(), 0).await {
                Ok(log) => memory.see(&log),
                Err(AuditError::Forked(forked)) => memory.violation(format!("the log: {forked}")),
                // A failed call is expected during a fault, and is no violation.
                Err(_) => {}
            }
        }
    }))
}

/// Runs complete disclosures for one account after another, from the order to the acknowledgement.
pub(super) async fn disclose(people: &Stage, memory: &Memory, over: &Over) {
    for case in 0.. {
        if over.load(Ordering::Relaxed) {
            return;
        }
        let case = format!("case-{case}");
        if disclose_one(people, memory, &case).await.is_err() {
            memory.interrupt();
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Runs one disclosure. Any step may fail during a fault, but the opened records must equal the
/// stored ones.
pub(super) async fn disclose_one(
    people: &Stage,
    memory: &Memory,
    account: &str,
) -> anyhow::Result<()> {
    let address = "192.0.2.77";
    let record = ip(
        account,
        home().as_str(),
        address,
        4711,
        &inside(window(), 5),
    );
    people.put(vec![record], 1).await.map_err(failed)?;

    let request = people
        .request(account, window(), account)
        .await
        .map_err(failed)?
        .id;
    for person in APPROVING {
        people.approve(person, request).await.map_err(failed)?;
    }

    let (recipient, opened) = people
        .open(request, PATIENCE, false)
        .await
        .map_err(failed)?;
    let disclosure = opened?;
    let values: Vec<_> = disclosed(&disclosure.opening)
        .into_iter()
        .map(|record| record.value)
        .collect();
    if values != [address] {
        memory.violation(format!("{account} opens as {values:?}"));
    }

    recipient.acknowledge(&disclosure).await?;
    memory.finish(request);
    Ok(())
}
