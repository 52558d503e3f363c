//! Tests a backend's deletion of an account through the edge.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::account::{DeletionInput, DeletionReply};
use bailiwick_api::edge::{FieldErrorCode, RecordStatus};
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
use bailiwick_tests::{Running, eventually, failed, ip};
use bailiwick_types::{Minute, Timestamp};
use serde_json::json;

use super::{FORGOTTEN, ask, done, kept};

fn hours_ago(hours: u64) -> Timestamp {
    let seconds = bailiwick_client::now().seconds();
    Timestamp::from_seconds(seconds).minus(Duration::from_secs(hours * 3600))
}

async fn delete(cluster: &Running, account: &str, at: Timestamp) -> anyhow::Result<DeletionReply> {
    let deletion = DeletionInput::new(account, at);
    Ok(cluster.edge_client()?.delete_account(&deletion).await?)
}

/// Returns each jurisdiction's code and status, such as `DE accepted`.
fn statuses(reply: &DeletionReply) -> Vec<String> {
    reply
        .jurisdictions
        .iter()
        .map(|result| format!("{} {}", result.jurisdiction, result.status.as_str()))
        .collect()
}

/// Counts an account's records in DE, FR and US.
async fn count_records(cluster: &Running, account: &str) -> anyhow::Result<Vec<usize>> {
    let intake = Intake::new(cluster.stage.cluster(INTAKE).map_err(failed)?);
    let profile = cluster.stage.profile(INTAKE).map_err(failed)?;
    let mut counts = Vec::new();
    for code in ["DE", "FR", "US"] {
        let key =
            bailiwick_casework::profile::pseudonym_key(&profile, code.parse()?).map_err(failed)?;
        let subject = bailiwick_threshold::pseudonym(&key, account);
        let all = (Minute(0), Minute(u32::MAX));
        let found = intake
            .look_up(code.parse()?, subject, all, 100, None)
            .await?;
        counts.push(found.labels.len());
    }
    Ok(counts)
}

/// An account has records in three jurisdictions. The French policy keeps them for a time, and the
/// American one has no retention.
pub(super) async fn an_account_is_deleted_everywhere(cluster: &Running) -> anyhow::Result<()> {
    let rows = [
        format!(
            "DE,+4915112345631,{},192.0.2.51,40051,{}",
            hours_ago(600),
            hours_ago(26)
        ),
        format!("US,,,192.0.2.52,40052,{}", hours_ago(7)),
        format!(",,,192.0.2.53,40053,{}", hours_ago(6)),
    ];

    let header = "account,residence,phone,confirmed_at,address,port,seen_at";
    let file = cluster.root().join("three-places.csv");
    std::fs::write(
        &file,
        format!("{header}\ndel-1,{}\n", rows.join("\ndel-1,")),
    )?;

    let file = file.display().to_string();
    let import = ["record", "import", &file];
    done(cluster, BACKEND, &import)?;

    let deleted_at = hours_ago(1);
    let operator = cluster.stage.operator().map_err(failed)?;
    operator.freeze("US".parse()?, true, "an incident").await?;

    let reply = delete(cluster, "del-1", deleted_at).await?;
    ensure!(
        statuses(&reply) == ["DE accepted", "FR kept", "US not_reached"] && reply.error.is_some(),
        "{reply:?}"
    );

    let five_years = deleted_at
        .minute()
        .end()
        .plus(Duration::from_hours(1825 * 24));
    ensure!(
        reply.jurisdictions[1].kept_until == Some(five_years.to_string()),
        "{reply:?}"
    );

    operator.freeze("US".parse()?, false, "it is over").await?;
    let reply = delete(cluster, "del-1", deleted_at).await?;
    ensure!(
        statuses(&reply) == ["DE accepted", "FR kept", "US accepted"] && reply.error.is_none(),
        "{reply:?}"
    );

    eventually("the deletion of the records", FORGOTTEN, || async {
        Ok((count_records(cluster, "del-1").await? == [0, 1, 0]).then_some(()))
    })
    .await?;

    let said = ask(cluster, BACKEND, &import)?
        .err()
        .context("the import has stored erased records")?;
    ensure!(said.contains("the account was deleted"), "{said}");
    ensure!(said.contains("no row needs a correction"), "{said}");
    let copy = cluster.root().join("three-places.csv.refused.csv");
    ensure!(!copy.exists(), "the deleted account's rows were copied");

    let old = ip(
        "del-1",
        "US",
        "192.0.2.54",
        40054,
        &hours_ago(2).to_string(),
    );
    let result = cluster.edge_client()?.put_one(&old).await?;
    let is_erased = result
        .error
        .as_ref()
        .is_some_and(|error| error.code == FieldErrorCode::ERASED);
    ensure!(
        result.status == RecordStatus::Refused && is_erased,
        "{result:?}"
    );

    let of_new_account = ip(
        "del-1",
        "US",
        "192.0.2.54",
        40054,
        &hours_ago(0).to_string(),
    );
    cluster.put(vec![of_new_account]).await?;
    ensure!(count_records(cluster, "del-1").await? == [0, 1, 1]);

    // A clerk's erasure needs no retention in the policy either.
    let erase =
        "erase request --subject del-1 --yes --jurisdiction DE --jurisdiction US --jurisdiction FR";
    let receipts = done(cluster, INTAKE, &erase.split(' ').collect::<Vec<_>>())?;
    let each: Vec<_> = receipts
        .as_array()
        .context("receipts")?
        .iter()
        .map(|receipt| json!([receipt["jurisdiction"], receipt["erased"], receipt["kept"]]))
        .collect();
    ensure!(
        each == [
            json!(["DE", 0, 0]),
            json!(["FR", 0, 1]),
            json!(["US", 1, 0])
        ],
        "{receipts}"
    );
    Ok(())
}

/// Deletes two accounts whose old records are in other partitions than the hold on one of them.
pub(super) async fn a_hold_does_not_show(
    cluster: &Running,
    [free, held]: [&str; 2],
) -> anyhow::Result<()> {
    let at = hours_ago(40 * 24).to_string();
    cluster
        .put(vec![ip(free, "FR", "192.0.2.55", 40055, &at)])
        .await?;

    let before = kept(cluster, held).await?;
    let deleted_at = hours_ago(0);
    let of_held = delete(cluster, held, deleted_at).await?;
    ensure!(of_held.error.is_none(), "{of_held:?}");
    ensure!(of_held == delete(cluster, free, deleted_at).await?);

    eventually("the deletion of the record", FORGOTTEN, || async {
        Ok((kept(cluster, free).await? == 0).then_some(()))
    })
    .await?;
    ensure!(
        before > 0 && kept(cluster, held).await? == before,
        "held records stay"
    );
    Ok(())
}
