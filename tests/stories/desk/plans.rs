//! Tests the call with which a program has the desk enter all requests of an order.

use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_client::intake::list_requests;
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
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

/// Returns the ids of all requests with a reference that a jurisdiction's vaults have.
async fn in_vaults(cluster: &Running, place: &str, reference: &str) -> anyhow::Result<Vec<Value>> {
    let reach = cluster.stage.cluster(INTAKE).map_err(failed)?;
    let listed = list_requests(&reach, place.parse()?, None, 100, false).await?;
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
    let (from, to) = (window().from, window().to);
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
        let (starts, ends) = (each(results, "/from"), each(results, "/to"));
        ensure!(starts.len() == 3 && starts[1..] == ends[..2], "{reply}");
        let stored = in_vaults(cluster, "FR", "halved-1").await?;
        ensure!(
            each(results, "/entered/id") == stored,
            "{stored:?}: {reply}"
        );
    }
    Ok(())
}

/// Kills the desk after France has an order's request, while the US is silent. The next desk finishes the
/// entry without being asked. Neither that nor a repetition of the call makes a request twice.
pub(super) async fn an_entry_survives_a_kill(
    cluster: &Running,
    process: DeskProcess,
) -> anyhow::Result<DeskProcess> {
    const REFERENCE: &str = "killed-1";
    let mut desk = client(cluster, BACKEND)?;
    let case = arrive(&mut desk, REFERENCE).await?;
    let requests = ["FR", "US"]
        .map(|place| json!({"jurisdiction": place, "request": request(REFERENCE, "busy")}));
    let (entry, plan) = (format!("{case}/entry"), json!({"requests": requests}));
    let paused = ["vault-4", "vault-5", "vault-6"]
        .map(|vault| cluster.pause(vault))
        .into_iter()
        .collect::<anyhow::Result<Vec<_>>>()?;
    let first = eventually("the French request", PATIENCE, || async {
        Ok(in_vaults(cluster, "FR", REFERENCE).await?.pop())
    });
    let first = tokio::select! {
        first = first => first?,
        reply = desk.json("POST", &entry, &plan) => bail!("the entry did not wait: {reply:?}"),
    };
    drop(process);
    drop(paused);

    let process = start_desk(cluster, binary()).await?;
    let entered = eventually("the rest of the entry", PATIENCE, || async {
        let mut desk = client(cluster, BACKEND)?;
        let (_, shown) = desk
            .json("GET", &format!("{case}/case"), &Value::Null)
            .await?;
        let entered = each(&shown["requests"], "/id");
        ensure!(entered.len() == 2, "{shown}");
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
    let mut stored = in_vaults(cluster, "FR", REFERENCE).await?;
    stored.extend(in_vaults(cluster, "US", REFERENCE).await?);
    ensure!(
        stored == entered && stored[0] == first,
        "{stored:?}: {entered:?}"
    );
    Ok(process)
}
