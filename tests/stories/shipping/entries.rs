//! Counts the Raft entries that a backend's calls cost, and tests the message that carries the
//! blocks for several groups.

use anyhow::{Context, ensure};
use bailiwick_api::Refusal;
use bailiwick_api::blocks::{AppendBlocks, BlockResult, SharedReply, TaggedBlock};
use bailiwick_devcluster::layout::EDGE;
use bailiwick_tests::Running;
use bailiwick_transport::{ConnectOptions, Connection, ExpectedPeer, Procedure};
use bailiwick_types::{ShardId, codec};
use serde_json::{Value, json};

use super::ingest;

/// The number of calls of each kind. A vault's own work can add entries during some of them.
const CALLS: u32 = 7;

/// Returns the length of the German group's Raft log.
async fn log_length(cluster: &Running) -> anyhow::Result<f64> {
    let mut longest = 0.0_f64;
    for vault in ["vault-1", "vault-2", "vault-3"] {
        for (name, labels, value) in cluster.scrape(vault).await?.samples {
            let is_german = labels.get("jurisdiction").is_some_and(|code| code == "DE");
            if name == "bailiwick_group_last_log_index" && is_german {
                longest = longest.max(value);
            }
        }
    }
    Ok(longest)
}

/// Sends the events of several accounts, one call for each, and checks that the cheapest call added
/// one entry.
async fn expect_one_entry(
    cluster: &Running,
    events: impl Fn(&str) -> Vec<Value>,
) -> anyhow::Result<()> {
    let mut added = Vec::new();
    for call in 0..CALLS {
        let events = events(&format!("counted-{call}"));
        let before = log_length(cluster).await?;
        let (status, answer) = ingest(cluster, &json!(events).to_string()).await?;
        ensure!(
            status == 200 && answer["stored"] == events.len(),
            "{answer}"
        );
        added.push((log_length(cluster).await? - before) as u64);
    }

    ensure!(
        added.iter().min() == Some(&1),
        "the calls added {added:?} entries"
    );
    Ok(())
}

pub(super) async fn a_call_is_one_raft_entry(cluster: &Running) -> anyhow::Result<()> {
    let start = bailiwick_client::now().seconds() - 600;
    let records = |account: &str| {
        let phone = json!({ "number": "+493023125020", "confirmed_at": start });
        let ip = json!({ "address": "192.0.2.20", "port": 40020, "seen_at": start });
        vec![
            json!({ "account": account, "residence": "DE", "phone": phone }),
            json!({ "account": account, "residence": "DE", "ip": ip }),
        ]
    };
    expect_one_entry(cluster, records)
        .await
        .context("records")?;

    let ending = |account: &str| {
        vec![json!({ "account": account, "residence": "DE", "ended_at": start + 120 })]
    };
    expect_one_entry(cluster, ending).await.context("an ending")
}

/// Each call in a shared message gets the answer that it would get alone.
pub(super) async fn groups_share_a_message(cluster: &Running) -> anyhow::Result<()> {
    let call = |code: &str| {
        let block = TaggedBlock::new(vec![0; 10].into(), Vec::new().into(), &[], &[]);
        let message = AppendBlocks::new(ShardId::home(code.parse()?), vec![block; 2]);
        anyhow::Ok(codec::encode(&message)?)
    };
    let header = codec::encode(&vec![call("DE")?, b"no call".to_vec(), call("FR")?])?;
    let tls = cluster.tls(EDGE)?;

    let mut led = Vec::new();
    for address in cluster.vaults().into_iter().take(3) {
        let options = ConnectOptions::default();
        let vault = Connection::connect(&address, &tls, ExpectedPeer::vault(), options).await?;
        let opened = vault.open(Procedure::AppendRecords, header.clone().into());
        let (mut sender, mut receiver) = opened.await?;

        // The vault may already have ended the stream.
        sender.finish().await.ok();
        let mut answered = Vec::new();
        while let Some(message) = receiver.recv().await? {
            let (index, answer): SharedReply = codec::decode(&message)?;
            answered.push(index);
            match answer {
                Ok(reply) => {
                    let results: Vec<BlockResult> = codec::decode(&reply)?;
                    let is_rejected = matches!(
                        results[..],
                        [Err(Refusal::Rejected { .. }), Err(Refusal::Rejected { .. })]
                    );
                    ensure!(is_rejected, "{results:?}");
                    led.push(index);
                }
                Err(refusal) => match (index, codec::decode(&refusal)?) {
                    (1, Refusal::Malformed(_)) | (0 | 2, Refusal::NotLeader { .. }) => {}
                    other => anyhow::bail!("{other:?}"),
                },
            }
        }

        answered.sort_unstable();
        ensure!(answered == [0, 1, 2], "{answered:?}");
    }

    ensure!(!led.is_empty(), "no vault has answered as a leader");
    Ok(())
}
