//! Tests crashes and pauses of real processes. Whichever process is killed during an import, every
//! acknowledged record is stored exactly once. A leader that was deposed while suspended serves no
//! stale data.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::Refusal;
use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_api::request::{ListLabels, ReadRequest};
use bailiwick_client::auditor::read_log;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::LabelList;
use bailiwick_envelope::leaf::LeafKind;
use bailiwick_tests::importing::Import;
use bailiwick_tests::shared::Shared;
use bailiwick_tests::{PATIENCE, Running, Size, eventually, failed, inside, ip, window};
use bailiwick_transport::{CallError, ConnectOptions, Connection, ExpectedPeer, Procedure};
use bailiwick_types::{Minute, RequestId, RequestState, ShardId, SubjectPseudonym, codec};

static CLUSTER: Shared = Shared::prepared(Size::France, |_| Ok(()));
/// The number of records in one import.
const RECORDS: usize = 12_000;
/// The number of records of each file's marked subject, which owns every hundredth record so that
/// they can be listed.
const MARKED: usize = RECORDS / 100;

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

async fn story(tell: impl AsyncFnOnce(&mut Running) -> anyhow::Result<()>) -> anyhow::Result<()> {
    CLUSTER.story(binary(), tell).await
}

/// Writes an NDJSON file of IP address records, with a marked subject's among those of many other
/// accounts.
fn write_file(folder: &Path, name: &str) -> anyhow::Result<PathBuf> {
    let at = inside(window(), 5);
    let path = folder.join(format!("{name}.ndjson"));
    let mut file = std::io::BufWriter::new(std::fs::File::create(&path)?);
    for number in 0..RECORDS {
        let account = match number % 100 {
            0 => format!("marked-{name}"),
            _ => format!("{name}-{number}"),
        };

        let host = number % 250 + 1;
        let port = 1024 + number;
        let ip = format!(
            r#"{{"address":"192.0.2.{host}","port":{port},"transport":"tcp","event":"login","seen_at":"{at}"}}"#
        );
        writeln!(
            file,
            r#"{{"account":"{account}","residence":"FR","ip":{ip}}}"#
        )?;
    }

    file.flush()?;
    Ok(path)
}

/// Returns the highest number of French records that any vault reports.
async fn count_records(cluster: &Running) -> anyhow::Result<u64> {
    let operator = cluster.stage.operator().map_err(failed)?;
    let mut records = 0;
    for (_, status) in operator.status().await? {
        records = status
            .map(|status| status.groups)
            .unwrap_or_default()
            .iter()
            .filter(|group| group.shard == Some(ShardId::home(home())))
            .map(|group| group.records)
            .fold(records, u64::max);
    }
    Ok(records)
}

/// Returns the number of a subject's records, and checks that no id occurs twice.
async fn ids(cluster: &Running, account: &str) -> anyhow::Result<usize> {
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let from = window().from.minute();
    let to = window().to.minute();
    let subject = cluster.subject(account)?;
    let list = intake
        .look_up(home(), subject, (from, to), 1000, None)
        .await?;
    let ids: BTreeSet<_> = list.labels.iter().map(|(_, _, id)| *id).collect();
    ensure!(ids.len() == list.labels.len(), "no record stands twice");
    Ok(ids.len())
}

/// Imports a file, kills `victim` partway through, and resumes until every record is stored exactly
/// once.
async fn kill_and_go_on(cluster: &mut Running, name: &str, victim: &str) -> anyhow::Result<()> {
    let file = write_file(cluster.root(), name)?;
    let before = count_records(cluster).await?;
    let mut import = Import::start(binary(), cluster, &file)?;
    let midst = before + RECORDS as u64 / 6;
    eventually("the midst of the import", PATIENCE, || async {
        Ok((count_records(cluster).await? >= midst).then_some(()))
    })
    .await?;
    ensure!(import.runs()?, "{name} was over before {victim} was killed");

    if victim == "importer" {
        drop(import);

        // Each time, the importer dies with calls in flight whose outcome it never learns.
        for sixth in 2..=5 {
            let there = before + sixth * RECORDS as u64 / 6;
            let import = Import::start(binary(), cluster, &file)?;
            eventually("more of the import", PATIENCE, || async {
                Ok((count_records(cluster).await? >= there).then_some(()))
            })
            .await?;
            drop(import);
        }
    } else {
        cluster.stage.kill(victim).map_err(failed)?;
        tokio::time::sleep(Duration::from_millis(300)).await;
        cluster.stage.start_one(victim).map_err(failed)?;

        // The import may give up while the cluster or edge is down. It is resumed below.
        import.end(Duration::from_mins(1)).await?;
    }

    let at_rest = count_records(cluster).await?;
    ensure!(at_rest >= midst, "{victim}: acknowledged records are gone");
    let again = || async {
        let done = Import::start(binary(), cluster, &file)?
            .end(Duration::from_mins(1))
            .await?;
        Ok(done.then_some(()))
    };

    let log = file.with_extension("log");
    eventually("the import's good end", Duration::from_mins(1), again)
        .await
        .with_context(|| std::fs::read_to_string(log).unwrap_or_default())?;

    let now = count_records(cluster).await?;
    let new = now - before;
    ensure!(
        new == RECORDS as u64,
        "{victim}: {new} of {RECORDS} records"
    );

    let marked = ids(cluster, &format!("marked-{name}")).await?;
    ensure!(
        marked == MARKED,
        "{victim}: {marked} of {MARKED} marked records"
    );
    Ok(())
}

/// Kills the leader, a follower, the edge, an approver and the importer itself with SIGKILL, each
/// during a separate import.
#[tokio::test(flavor = "multi_thread")]
async fn kill_any_process_during_an_import_and_it_resumes() -> anyhow::Result<()> {
    story(async |cluster| {
        let leader = cluster.stage.leader().await.map_err(failed)?;
        kill_and_go_on(cluster, "leader", &leader).await?;
        let leader = cluster.stage.leader().await.map_err(failed)?;
        let follower = ["vault-1", "vault-2", "vault-3"]
            .into_iter()
            .find(|name| *name != leader);
        kill_and_go_on(cluster, "follower", follower.context("one of three")?).await?;
        kill_and_go_on(cluster, "edge", "edge-1").await?;
        kill_and_go_on(cluster, "approver", "workflow-2").await?;
        kill_and_go_on(cluster, "importer", "importer").await?;

        // One record of each import can be disclosed, and each marked subject has more records than
        // an order's cap.
        for name in ["leader", "follower", "edge", "approver", "importer"] {
            let marked = format!("marked-{name}");
            let reference = format!("over-{name}");
            let over = cluster.request(&marked, &reference).await;
            ensure!(over.is_err(), "{MARKED} are over the cap of 100");

            let account = format!("{name}-{}", RECORDS - 1);
            let request = cluster.request(&account, &format!("case-{name}")).await?.id;
            cluster
                .approve(request, &["anna", "ben", "dora", "emil"])
                .await?;

            let expected = format!("192.0.2.{}", (RECORDS - 1) % 250 + 1);
            let values = cluster.values(request).await?;
            ensure!(values == [expected], "{values:?}");
        }

        Ok(())
    })
    .await
}

/// Sends one query to one vault, without following redirects. Returns `None` if the vault declines
/// to answer as the leader.
async fn ask<Question: serde::Serialize, Answer: serde::de::DeserializeOwned>(
    node: &Connection,
    operation: Procedure,
    question: &Question,
) -> anyhow::Result<Option<Answer>> {
    let payload = codec::encode(question)?.into();
    let answer = node.call(operation, payload, Duration::from_secs(25)).await;
    match answer {
        Ok(answer) => Ok(Some(codec::decode(&answer)?)),
        Err(CallError::Refused { message, .. }) => match codec::decode(&message)? {
            // A listing of labels is logged first, and a deposed leader cannot know whether that
            // succeeded.
            Refusal::NotLeader { .. }
            | Refusal::Unavailable
            | Refusal::Store
            | Refusal::Unknown => Ok(None),
            other => Err(other).context("another refusal than that it does not lead"),
        },
        Err(error) => Err(error).context("no answer"),
    }
}

/// Three queries for the old leader, whose answers change while it is suspended.
#[derive(Clone)]
struct Questions {
    node: Connection,
    request: RequestId,
    subject: SubjectPseudonym,
}

/// The old leader's answers. Each is `None` if it declined to answer as the leader.
#[derive(Debug, PartialEq, Eq)]
struct Answers {
    state: Option<RequestState>,
    recall_in_log: Option<bool>,
    labels: Option<usize>,
}

impl Questions {
    async fn ask(&self) -> anyhow::Result<Answers> {
        let shard = ShardId::home(home());
        let read_request = ReadRequest {
            shard,
            request: self.request,
            unless: None,
            wait_ms: 0,
        };

        let read_log = ReadLog {
            shard,
            from: 0,
            limit: 1000,
        };

        let from: Minute = window().from.minute();
        let to: Minute = window().to.minute();
        let list = ListLabels {
            shard,
            subject: self.subject,
            from,
            to,
            limit: 100,
        };
        let (view, page, labels) = tokio::join!(
            ask::<_, RequestView>(&self.node, Procedure::ReadRequest, &read_request),
            ask::<_, LogPage>(&self.node, Procedure::ReadLog, &read_log),
            ask::<_, LabelList>(&self.node, Procedure::ListLabels, &list),
        );

        let recall = |page: LogPage| {
            page.leaves
                .iter()
                .map(|proven| &proven.leaf.content)
                .any(|c| c.kind() == LeafKind::Recall && c.request() == Some(self.request))
        };

        Ok(Answers {
            state: view?.map(|view| view.state),
            recall_in_log: page?.map(recall),
            labels: labels?.map(|list| list.labels.len()),
        })
    }
}

impl Answers {
    fn check_fresh(&self, when: &str) -> anyhow::Result<()> {
        let state = self
            .state
            .is_none_or(|state| state == RequestState::Withdrawn);
        let log = self.recall_in_log != Some(false);
        let labels = self.labels.is_none_or(|count| count == 2);
        ensure!(state && log && labels, "{when}, stale: {self:?}");
        Ok(())
    }
}

/// Waits until an auditor sees the request's recall in the cosigned log.
async fn recall_is_logged(cluster: &Running, request: RequestId) -> anyhow::Result<()> {
    let trust = cluster.trust(AUDITOR)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    eventually("the recall in the log", PATIENCE, || async {
        let log = read_log(&reach, &trust, home(), 0).await?;
        let found = log
            .leaves
            .iter()
            .map(|(_, leaf)| &leaf.content)
            .any(|c| c.kind() == LeafKind::Recall && c.request() == Some(request));
        Ok(found.then_some(()))
    })
    .await
}

/// Modelled on etcd issue 20418: a leader is suspended, deposed, and resumed. It reads queries from
/// its sockets while it still believes that it leads. It must not answer any of them with stale
/// data that could authorise a disclosure.
#[tokio::test(flavor = "multi_thread")]
async fn a_paused_old_leader_serves_nothing_stale() -> anyhow::Result<()> {
    story(async |cluster| {
        let record = |port| ip("paused", "FR", "192.0.2.9", port, &inside(window(), 2));
        cluster.put(vec![record(1)]).await?;
        let request = cluster.request("paused", "pause-1").await?.id;
        let leader = cluster.stage.leader().await.map_err(failed)?;
        let number: usize = leader.trim_start_matches("vault-").parse()?;
        let address = cluster.vaults().swap_remove(number - 1);

        // The queries are a reviewer's and an auditor's, but the intake certificate may ask all
        // three.
        let tls = cluster.tls(INTAKE)?;
        let options = ConnectOptions::default();
        let node = Connection::connect(&address, &tls, ExpectedPeer::vault(), options).await?;
        let subject = cluster.subject("paused")?;
        let questions = Questions {
            node,
            request,
            subject,
        };
        let before = questions.ask().await?;

        let awake = Answers {
            state: Some(RequestState::InReview),
            recall_in_log: Some(false),
            labels: Some(1),
        };
        ensure!(before == awake, "the leader answers: {before:?}");

        // Suspend the leader. Queries are already on their way to it while the others elect a new
        // one.
        let pause = cluster.pause(&leader)?;
        let waiting: Vec<_> = (0..8)
            .map(|_| {
                let questions = questions.clone();
                tokio::spawn(async move { questions.ask().await })
            })
            .collect();

        let recalled = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?)
            .recall(home(), request, "annulled")
            .await?;
        ensure!(
            recalled.state == RequestState::Withdrawn,
            "by the new leader"
        );

        cluster.put(vec![record(2)]).await?;
        ensure!(
            waiting.iter().all(|asked| !asked.is_finished()),
            "the old leader sleeps"
        );

        // The old leader resumes and answers the waiting queries, and is then asked repeatedly.
        drop(pause);
        for asked in waiting {
            asked.await??.check_fresh("asked while it slept")?;
        }

        for _ in 0..20 {
            questions.ask().await?.check_fresh("asked afterwards")?;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }

        // Control: the new leader has new answers to all three queries. The approvers have also
        // left the old leader, and cosign the new one's log.
        recall_is_logged(cluster, request).await?;

        let list = ids(cluster, "paused").await?;
        ensure!(list == 2, "both records are listed: {list}");
        let state = cluster.view(request).await?.state;
        ensure!(state == RequestState::Withdrawn, "{state:?}");
        Ok(())
    })
    .await
}
