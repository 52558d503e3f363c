//! Runs an edge against a mock vault that refuses its calls.

use std::path::Path;

use axum::body::Bytes;
use bailiwick_api::Refusal;
use bailiwick_api::cluster::{ClusterDescription, GroupDescription};
use bailiwick_api::edge::{FieldError, FieldErrorCode, RecordResult, RecordStatus};
use bailiwick_api::numbers::{FindNumbers, ReportEndings};
use bailiwick_client::calls::unknown_operation;
use bailiwick_client::normalise::parse_endings;
use bailiwick_daemon::clock;
use bailiwick_envelope::ending::{Ending, EndingKind, WaitingEnding};
use bailiwick_envelope::proposal::RetentionTerms;
use bailiwick_envelope::pseudonym_keys::{KeySuccessor, ScheduledKey};
use bailiwick_envelope::rank::{EventTime, Rank};
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_testkit::parties::{france, name};
use bailiwick_transport::{
    Handler, Procedure, Server, ServerHandle, ServerOptions, StreamReceiver, StreamSender, TlsFiles,
};
use bailiwick_types::{
    GroupId, Identity, Minute, NodeId, RejectionCode, ShardId, SubjectPseudonym, Timestamp,
    VaultNode, codec,
};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tempfile::TempDir;
use tokio::net::TcpListener;

use super::*;
use crate::endings::{CopiedEnding, OverBudget};
use crate::timed_event::TimedEvent;

/// Loads one of the client's test certificates.
fn tls(role: &str) -> anyhow::Result<Arc<TlsIdentity>> {
    let fixtures =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../../net/client/tests/client/fixtures");
    let files = TlsFiles {
        certificate: fixtures.join(format!("{role}.pem")),
        key: fixtures.join(format!("{role}.key.pem")),
        authorities: fixtures.join("authorities.pem"),
        families: Vec::new(),
        revocations: None,
    };
    Ok(TlsIdentity::load(files, name("bailiwick.example"))?)
}

/// Starts an edge from the sample files, with searches in France.
pub(super) fn start_edge(folder: &Path, seeds: Vec<String>) -> anyhow::Result<Edge> {
    let samples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../config");
    let mut config = EdgeConfig::load(&samples.join("edge.toml"))?;
    let trust = std::fs::read_to_string(samples.join("trust.toml"))?;
    config.trust = folder.join("trust.toml");
    std::fs::write(&config.trust, trust.replace("# search = ", "search = "))?;

    let key = folder.join("key");
    files::write_secret(&key, &[7; 32])?;
    config.pseudonym_keys = [(france(), key.clone())].into();
    (config.signing_key, config.record_key) = (key, None);
    config.data = folder.to_owned();
    config.seeds = seeds;

    let metrics = EdgeMetrics::register(&mut prometheus_client::registry::Registry::default());
    Edge::start(config, &tls("edge")?, metrics)
}

type Answer = Result<Bytes, Refusal>;
type Script = dyn FnMut(Procedure, &[u8]) -> Option<Answer> + Send;

fn answer(reply: &impl Serialize) -> Answer {
    Ok(codec::encode(reply).expect("encodes").into())
}

/// Decodes a call's message, without its signature.
fn message<Message: DeserializeOwned>(payload: &[u8]) -> Message {
    codec::decode_start(payload).expect("decodes").0
}

/// The only vault of France. Unless its script says otherwise, it has no later keys, thefts or
/// retention, and refuses every other call.
struct MockVault {
    address: String,
    script: Mutex<Box<Script>>,
}

impl MockVault {
    fn directory(&self) -> ClusterDescription {
        let id = NodeId(1);
        let group = |number, shard| GroupDescription {
            id: GroupId(number),
            shard,
            voters: vec![id],
            leader: Some(id),
        };
        ClusterDescription {
            cluster: None,
            version: 1,
            answered_by: id,
            nodes: vec![VaultNode {
                id,
                name: name("vault-1"),
                region: name("eu-west"),
                address: self.address.clone(),
            }],
            groups: vec![group(0, None), group(1, Some(ShardId::home(france())))],
        }
    }
}

fn default_answer(procedure: Procedure) -> Answer {
    match procedure {
        Procedure::ReadPseudonymKeys => answer(&Vec::<ScheduledKey>::new()),
        Procedure::ReadThefts => answer(&Vec::<DeclaredTheft>::new()),
        Procedure::ReadRetention => answer(&None::<RetentionTerms>),
        Procedure::ReadClock => answer(&clock::now()),
        _ => Err(unknown_operation(procedure)),
    }
}

fn on_the_wire(refusal: &Refusal) -> bailiwick_transport::Refusal {
    bailiwick_transport::Refusal::new(1, codec::encode(refusal).expect("encodes"))
}

impl Handler for MockVault {
    fn call(
        &self,
        _: Arc<Identity>,
        procedure: Procedure,
        payload: Bytes,
        _: tokio::time::Instant,
    ) -> BoxFuture<'_, Result<Bytes, bailiwick_transport::Refusal>> {
        let reply = if procedure == Procedure::Directory {
            answer(&self.directory())
        } else {
            let mut script = self.script.lock().expect("not poisoned");
            script(procedure, &payload).unwrap_or_else(|| default_answer(procedure))
        };
        Box::pin(std::future::ready(
            reply.map_err(|refusal| on_the_wire(&refusal)),
        ))
    }

    fn stream(
        &self,
        _: Arc<Identity>,
        operation: Procedure,
        _: Bytes,
        _: StreamSender,
        _: StreamReceiver,
    ) -> BoxFuture<'_, Result<(), bailiwick_transport::Refusal>> {
        let refusal = on_the_wire(&unknown_operation(operation));
        Box::pin(std::future::ready(Err(refusal)))
    }
}

async fn wait_until(condition: impl Fn() -> bool) -> anyhow::Result<()> {
    let met = async {
        while !condition() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    Ok(tokio::time::timeout(Duration::from_mins(1), met).await?)
}

/// An edge that has found its mock vault.
struct Rig {
    edge: Arc<Edge>,
    _vault: ServerHandle,
    _folder: TempDir,
}

impl Rig {
    async fn start(
        script: impl FnMut(Procedure, &[u8]) -> Option<Answer> + Send + 'static,
    ) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?.to_string();
        let mock = Arc::new(MockVault {
            address: address.clone(),
            script: Mutex::new(Box::new(script)),
        });
        let vault = Server::serve(listener, tls("vault")?, mock, ServerOptions::default())?;

        let folder = tempfile::tempdir()?;
        let edge = Arc::new(start_edge(folder.path(), vec![address])?);
        wait_until(|| edge.custodies[&france()].sealing.of(0).is_some()).await?;
        Ok(Self {
            edge,
            _vault: vault,
            _folder: folder,
        })
    }

    /// Ends a number of each account at `at`. Each account comes with further fields of its ending.
    async fn end(
        &self,
        at: Timestamp,
        accounts: &[(&str, &str)],
    ) -> anyhow::Result<Vec<RecordResult>> {
        let ending = |(account, more): &(&str, &str)| {
            format!(r#"{{"account":"{account}","residence":"FR","ended_at":"{at}"{more}}}"#)
        };
        let endings: Vec<_> = accounts.iter().map(ending).collect();
        let body = format!(r#"{{"records":[{}]}}"#, endings.join(","));
        let inputs = parse_endings(body.as_bytes())?;

        let backend = name("backend-1");
        let ended = self
            .edge
            .end_numbers(Some(&backend), inputs, OverBudget::Refuse);
        Ok(Box::pin(ended).await)
    }
}

#[tokio::test]
async fn an_ending_that_the_vaults_refuse_must_be_sent_again() -> anyhow::Result<()> {
    let frozen = Refusal::Rejected {
        code: RejectionCode::Frozen,
        message: "FR is frozen".to_owned(),
    };
    for (refusal, code) in [
        (frozen, FieldErrorCode::Frozen),
        (Refusal::Store, FieldErrorCode::ShardRefused),
    ] {
        let error = FieldError::new("record", code, &format!("refused: {refusal}"));
        let rig = Rig::start(move |procedure, _| {
            (procedure == Procedure::ReportEndings).then(|| Err(refusal.clone()))
        })
        .await?;

        let result = rig.end(clock::now(), &[("account-1", "")]).await?.remove(0);
        assert_eq!(
            (result.status, result.error),
            (RecordStatus::Unknown, Some(error))
        );
    }

    Ok(())
}

#[tokio::test]
async fn endings_that_an_earlier_release_has_queued_are_kept_unless_a_thief_sent_them()
-> anyhow::Result<()> {
    let (sender, received) = std::sync::mpsc::channel();
    let mut has_failed = false;
    let rig = Rig::start(move |procedure, payload| match procedure {
        Procedure::KeepEndings if !has_failed => {
            has_failed = true;
            Some(Err(Refusal::Store))
        }
        Procedure::KeepEndings => {
            let kept: ReportEndings = message(payload);
            let waiting = vec![None::<WaitingEnding>; kept.endings.len()];
            sender
                .send((kept.backend, kept.endings))
                .expect("the test is running");
            Some(answer(&waiting))
        }
        Procedure::FindEndable => {
            let question: FindNumbers = message(payload);
            Some(answer(&vec![true; question.subjects.len()]))
        }
        _ => None,
    })
    .await?;

    let ending = |subject| {
        let at = EventTime::new(Minute(1), Rank::default());
        Ending::new(SubjectPseudonym([subject; 16]), at, EndingKind::AnyNumber)
    };
    let copy = |subject: u8| ending(subject + 10).for_other_case();
    let entry = |subject, backend, accepted_at| -> TimedEvent<CopiedEnding> {
        let address = |ending| (france(), Some(name(backend)), ending);
        TimedEvent {
            accepted_at: Some(Timestamp(accepted_at)),
            event: (address(ending(subject)), vec![address(copy(subject))]),
        }
    };

    let edge = &rig.edge;
    let entries = [
        entry(1, "robbed", 99),
        entry(2, "robbed", 100),
        entry(3, "other", 100),
    ];
    edge.outbox.push("endings-FR", &entries, u64::MAX)?;
    edge.stolen.insert(france(), name("robbed"), Timestamp(100));

    tokio::spawn(deferred::run(Current::new(edge.clone())));
    wait_until(|| edge.outbox.sizes().is_ok_and(|sizes| sizes.is_empty())).await?;

    // The first attempt has lost nothing, and the copies follow their endings.
    let other = Some(name("other"));
    let expected = [
        (None, vec![ending(1)]),
        (other.clone(), vec![ending(3)]),
        (None, vec![copy(1)]),
        (other, vec![copy(3)]),
    ];
    assert_eq!(Vec::from_iter(received.try_iter()), expected);
    Ok(())
}

#[tokio::test]
async fn an_unstored_number_gets_an_id_for_its_retry() -> anyhow::Result<()> {
    const OWN_ID: &str = "0192f0c1-7a3e-7b11-8c55-3d2e9f6a4b10";
    let later_key = ScheduledKey::new(KeySuccessor::new(2, Minute(1), [2; 16]), Minute(1));
    for (schedule, reason) in [
        (Err(Refusal::Store), "the vaults of FR did not answer"),
        (
            answer(&vec![later_key]),
            "this edge lacks pseudonym key 2 of FR",
        ),
    ] {
        let rig = Rig::start(move |procedure, _| {
            (procedure == Procedure::ReadPseudonymKeys).then(|| schedule.clone())
        })
        .await?;

        let now = clock::now();
        let phone = format!(
            r#""residence":"FR","phone":{{"number":"+33612345678","confirmed_at":"{now}"}}"#
        );
        let without_id = format!(r#"{{"account":"account-1",{phone}}}"#);
        let with_id = format!(r#"{{"account":"account-2","id":"{OWN_ID}",{phone}}}"#);
        let body = format!(r#"{{"records":[{without_id},{with_id}]}}"#);

        let backend = name("backend-1");
        let records = rig.edge.validate_batch(&backend, body.as_bytes())?;
        let results = Box::pin(rig.edge.put(&backend, records))
            .await
            .expect("a result for each");

        for result in &results {
            let error = result.error.as_ref().expect("not stored");
            assert!(error.message.starts_with(reason), "{error}");
            assert_eq!(result.status, RecordStatus::Unknown);
        }
        assert!(results[0].id.is_some());
        assert_eq!(results[1].id.as_deref(), Some(OWN_ID));
    }

    Ok(())
}

#[test]
fn a_hand_written_edge_must_decide_on_account_ids_and_revocation_lists() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("edge.toml");
    let sample = include_str!("../../../../config/edge.toml");
    let sample = sample.replace("\"bailiwick.example\"", "\"example.org\"");
    std::fs::write(&path, &sample)?;
    assert_eq!(EdgeConfig::load(&path)?.opaque_accounts, Some(true));

    for key in ["opaque_accounts", "revocations"] {
        std::fs::write(&path, sample.replace(&format!("\n{key} ="), "\n#"))?;
        let error = EdgeConfig::load(&path).expect_err(key).to_string();
        assert!(error.contains(&format!("{key}: missing")), "{error}");
    }
    Ok(())
}

#[test]
fn a_file_with_the_settings_on_concealment_still_loads() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("edge.toml");
    let load = |first_lines: &str| {
        let sample = include_str!("../../../../config/edge.toml");
        std::fs::write(&path, format!("{first_lines}\n{sample}"))?;
        anyhow::Ok(EdgeConfig::load(&path)?)
    };
    let retired = "conceal_addresses = false\nconceal_numbers = true";
    assert_eq!(load(retired)?, load("")?);

    let error = load(&format!("{retired}\nconceal = true")).expect_err("an unknown key");
    let error = error.to_string();
    assert!(
        error.contains("line 3") && error.contains("`conceal`"),
        "{error}"
    );
    Ok(())
}
