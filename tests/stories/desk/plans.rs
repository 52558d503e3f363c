//! Tests the call with which a program has the desk enter all requests of an order.

use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_client::intake::list_requests;
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
use bailiwick_devcluster::stage::home;
use bailiwick_tests::desk::{DeskProcess, start_desk};
use bailiwick_tests::https::HttpsClient;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, ip, window};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use super::{binary, client, order};

/// Keeps an order's file, and returns the path of its case.
async fn arrive(desk: &mut HttpsClient, reference: &str) -> anyhow::Result<String> {
    let new = json!({"title": reference, "files": [BASE64_STANDARD.encode(reference)]});
    let (_, added) = desk.json("POST", "/v1/arrivals", &new).await?;
    let arrival = added["arrival"]
        .as_str()
        .with_context(|| added.to_string())?;
    Ok(format!("/v1/arrivals/{arrival}"))
}

/// Returns the request for an order about an account.
fn request(reference: &str, account: &str) -> Value {
    let mut order = order();
    order["reference"] = json!(reference);
    order["scope"]["subjects"] = json!([account]);
    json!({"package": {"order": order.to_string()}, "recipient": "desk-1"})
}

/// Returns the ids of all requests with a reference that the French vaults have.
async fn in_vaults(cluster: &Running, reference: &str) -> anyhow::Result<Vec<Value>> {
    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let listed = list_requests(&reach, home(), None, 100, false).await?;
    let own = listed
        .requests
        .iter()
        .filter(|line| line.reference == reference);
    Ok(own.map(|line| json!(line.id)).collect())
}

/// Returns the value at a JSON pointer in each element of a list.
fn each(list: &Value, pointer: &str) -> Vec<Value> {
    let items = list.as_array().into_iter().flatten();
    items
        .filter_map(|item| item.pointer(pointer).cloned())
        .collect()
}

/// The first half of a period has three logins, and the second has one. With a cap of two, the desk
/// halves the period, and then its first half. Repeating the call gives the same requests.
pub(super) async fn a_period_is_halved(cluster: &Running) -> anyhow::Result<()> {
    let from = window().from;
    let to = window().to;
    let eighth = Duration::from_secs((to.seconds() - from.seconds()) / 8);
    let logins = [(1, 4001), (1, 4002), (3, 4003), (6, 4004)].map(|(eighths, port)| {
        let at = from.plus(eighth * eighths).to_string();
        ip("busy", "FR", "192.0.2.10", port, &at)
    });
    cluster.put(logins.into()).await?;

    let mut desk = client(cluster, BACKEND)?;
    let entry = arrive(&mut desk, "halved-1").await? + "/entry";
    let mut capped = request("halved-1", "busy");
    capped["cap"] = json!(2);

    let plan = json!({"requests": [{"jurisdiction": "FR", "request": capped, "periods": 1}]});
    for _ in 0..2 {
        let (status, reply) = desk.json("POST", &entry, &plan).await?;
        ensure!(status == 200, "{reply}");
        let results = &reply["requests"];
        ensure!(each(results, "/entered/count") == [2, 1, 1], "{reply}");

        let starts = each(results, "/from");
        let ends = each(results, "/to");
        ensure!(starts.len() == 3 && starts[1..] == ends[..2], "{reply}");

        let stored = in_vaults(cluster, "halved-1").await?;
        ensure!(
            each(results, "/entered/id") == stored,
            "{stored:?}: {reply}"
        );
    }

    Ok(())
}

/// Kills the desk as soon as the vaults have the first of an order's twelve periods. The next desk
/// finishes the entry without being asked. Neither that nor a repetition of the call makes a
/// request twice.
pub(super) async fn an_entry_survives_a_kill(
    cluster: &Running,
    process: DeskProcess,
) -> anyhow::Result<DeskProcess> {
    const REFERENCE: &str = "killed-1";
    const PERIODS: usize = 12;
    let mut desk = client(cluster, BACKEND)?;
    let case = arrive(&mut desk, REFERENCE).await?;
    let ask = request(REFERENCE, "busy");
    let plan = json!({"requests": [{"jurisdiction": "FR", "request": ask, "periods": PERIODS}]});
    let entry = format!("{case}/entry");

    let begun = async {
        while in_vaults(cluster, REFERENCE).await?.is_empty() {}
        anyhow::Ok(())
    };
    tokio::select! {
        begun = begun => begun?,
        reply = desk.json("POST", &entry, &plan) => bail!("the entry was not interrupted: {reply:?}"),
    }

    drop(process);
    let before = in_vaults(cluster, REFERENCE).await?;
    ensure!(before.len() < PERIODS, "the entry was not interrupted");

    let process = start_desk(cluster, binary()).await?;
    let entered = eventually("the rest of the entry", PATIENCE * 3, || async {
        let mut desk = client(cluster, BACKEND)?;
        let (_, shown) = desk
            .json("GET", &format!("{case}/case"), &Value::Null)
            .await?;
        let entered = each(&shown["requests"], "/id");
        ensure!(entered.len() == PERIODS, "{shown}");
        Ok(Some(entered))
    })
    .await?;

    let (_, again) = client(cluster, BACKEND)?
        .json("POST", &entry, &plan)
        .await?;
    ensure!(
        each(&again["requests"], "/entered/id") == entered,
        "{again}"
    );

    let stored = in_vaults(cluster, REFERENCE).await?;
    ensure!(stored == entered, "{stored:?}: {entered:?}");
    Ok(process)
}
