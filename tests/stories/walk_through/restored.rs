//! Tests that a login which arrives after its held account's deletion survives the loss of all
//! vaults, that a court then gets it, and that the public report counts the court's order once.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_api::account::DeletionInput;
use bailiwick_api::edge::FieldErrorCode;
use bailiwick_devcluster::layout::{INTAKE, REVIEWERS, VAULTS, approver};
use bailiwick_tests::reporting::{counted, report, verified};
use bailiwick_tests::scripts::second_opinion;
use bailiwick_tests::{Running, eventually, failed, inside, ip, rewrite, window};
use bailiwick_types::{Jurisdiction, RequestState, Timestamp};
use serde_json::{Value, json};

use super::day::{COURT_OFFICER, start_with};
use super::search::order;
use super::team::Case;
use crate::cluster::desk::{Desk, RETURN, config, destroy, new_note_keys, renumber, vault};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
const NUMBER: &str = "2026/150";

/// Makes each vault add to its region's backup every two seconds. The only bases are those from the
/// cluster's start.
fn turn_backups_on(root: &Path) -> anyhow::Result<()> {
    let generated = Command::new(BINARY)
        .args(["key", "generate", "backup", "--out", "backup.key"])
        .current_dir(root)
        .output()?;
    ensure!(generated.status.success(), "{generated:?}");

    for (number, region) in VAULTS {
        let folder = root.join("backups").join(region);
        std::fs::create_dir_all(&folder)?;
        let key = root.join("backup.writer");
        let section = json!({"key": key, "folder": folder, "every_seconds": 2});
        let name = vault(number);
        rewrite(&root.join(&name).join(format!("{name}.toml")), |file| {
            file.insert("backup".to_owned(), toml::Value::try_from(&section)?);
            Ok(())
        })?;
    }

    Ok(())
}

/// Returns the options with which a vault reads the backups of both regions.
fn source(cluster: &Running, number: u16) -> anyhow::Result<String> {
    let own = VAULTS.iter().find(|(known, _)| *known == number);
    let (_, own_region) = own.context("a vault")?;
    let other = VAULTS.iter().find(|(_, region)| region != own_region);
    let (other, _) = other.context("a second region")?;
    Ok(format!(
        "--config {} --also-from {} --backup-key {}",
        config(cluster, number).display(),
        config(cluster, *other).display(),
        cluster.root().join("backup.key").display(),
    ))
}

async fn a_login_arrives_late(cluster: &Running) -> anyhow::Result<()> {
    let at = |minute| inside(window(), minute);
    let logins = vec![
        ip("held", "DE", "192.0.2.1", 4001, &at(5)),
        ip("abroad", "FR", "192.0.2.3", 4003, &at(5)),
    ];
    cluster.put(logins).await?;

    let case = Case::open(cluster, "the hold", &[])?;
    let place = "hold place --jurisdiction DE --subject held --basis terms --case mod-1 --yes";
    let placed = case.types(INTAKE, place).await?;
    let hold = placed["hold"].as_str().context("a hold")?;
    let agree = format!("hold agree {hold} --jurisdiction DE --yes");
    let agreed = case.types("anna", &agree).await?;
    ensure!(agreed["state"] == "active", "{agreed}");

    let edge = cluster.edge_client()?;
    let deletion = DeletionInput::new("held", window().to);
    edge.delete_account(&deletion).await?;
    let late = ip("held", "DE", "192.0.2.2", 4002, &at(6));
    let result = edge.put_one(&late).await?;
    let error = result.error.context("the login was not late")?;
    ensure!(error.code == FieldErrorCode::ERASED, "{error:?}");
    Ok(())
}

/// Rehearses a restore in each region, until every group's backup reaches beyond the present.
async fn wait_for_backups(cluster: &Running, desk: &Desk) -> anyhow::Result<()> {
    let now = bailiwick_client::now();
    for (number, groups) in [(1, 3), (4, 2)] {
        let source = source(cluster, number)?;
        let rehearse = format!(
            "bailiwick --output json operator snapshot verify {source} 2>errors || {{ cat errors; exit 1; }}"
        );
        eventually("a rehearsal of the present state", RETURN, || async {
            let lines: Vec<Value> = serde_json::from_str(desk.shell(&rehearse)?.done()?)?;
            ensure!(lines.len() == groups, "{lines:?}");
            for line in &lines {
                let taken_at = line["taken_at"].as_str().context("a time")?;
                ensure!(Timestamp::parse_rfc3339(taken_at)? > now, "{line}");
            }
            Ok(Some(()))
        })
        .await?;
    }
    Ok(())
}

async fn all_vaults_are_restored(cluster: &mut Running) -> anyhow::Result<()> {
    let mut desk = Desk::new(cluster)?;

    // A full copy must work too, and not only the increments after an older one.
    desk.shell("bailiwick operator snapshot save --out saved")?
        .done()?;

    // Without approvers, nothing is cosigned beyond the backup, so the logs keep their origins.
    let approvers = REVIEWERS.map(|(role, slot, _)| approver(role, slot));
    for name in &approvers {
        cluster.stage.stop(name.as_str()).map_err(failed)?;
    }
    wait_for_backups(cluster, &desk).await?;
    destroy(cluster)?;
    for name in &approvers {
        cluster.stage.start_one(name.as_str()).map_err(failed)?;
    }

    let nodes = renumber(cluster, 10)?;
    new_note_keys(cluster, &mut desk)?;
    for (number, _) in VAULTS {
        desk.shell(&format!(
            "bailiwick operator snapshot restore {} --nodes {} --without-checkpoint --yes",
            source(cluster, number)?,
            nodes.display()
        ))?
        .done()?;
    }

    for (number, _) in VAULTS {
        cluster.stage.start_one(&vault(number)).map_err(failed)?;
    }
    for (number, _) in VAULTS {
        cluster.ready(&vault(number)).await?;
    }
    Ok(())
}

/// A German court asks for the logins of the held account, and of an account in France.
async fn a_court_gets_the_login(cluster: &Running) -> anyhow::Result<()> {
    let mut asked: Value = serde_json::from_str(&order(NUMBER, "held")?)?;
    asked["scope"] = json!({
        "subjects": ["abroad", "held"], "kinds": ["ip"], "purpose": "identify",
        "from": inside(window(), 4), "to": inside(window(), 8),
    });
    asked["issued_at"] = json!(window().to.to_string());
    let case = Case::open(cluster, NUMBER, &[("order.json", asked.to_string())])?;
    case.signs(COURT_OFFICER, "order").await?;

    // The French part comes first, and counts as the order until its lead is entered.
    let enter =
        "order enter order-signed.json --recipient desk-1.card.toml --findings findings.json";
    case.types(INTAKE, &format!("{enter} --jurisdiction FR"))
        .await?;
    report_shows(cluster, [1, 0, 1]).await?;
    case.types(INTAKE, enter).await?;

    for (jurisdiction, expected) in [
        ("DE", &["192.0.2.1", "192.0.2.2"][..]),
        ("FR", &["192.0.2.3"]),
    ] {
        case.is_approved(jurisdiction).await?;
        case.reaches(jurisdiction, RequestState::Disclosed).await?;

        let file = format!("{jurisdiction}.ndjson");
        let open = format!("disclose open {NUMBER} --jurisdiction {jurisdiction} --out {file}");
        case.types("desk-1", &open).await?;
        let mut addresses = Vec::new();
        for line in case.text(&file)?.lines() {
            addresses.push(serde_json::from_str::<Value>(line)?["value"].to_string());
        }
        addresses.sort();
        let expected: Vec<_> = expected
            .iter()
            .map(|address| json!(address).to_string())
            .collect();
        ensure!(addresses == expected, "{addresses:?}");
    }

    let page = report_shows(cluster, [1, 2, 0]).await?;
    let summary = "Authorities of one country made 1 request. We gave 2 answers";
    ensure!(page.contains(summary), "{page}");
    Ok(())
}

/// Waits until the report has these numbers of German requests, disclosures and open requests.
/// Verifies it, and returns its page.
async fn report_shows(cluster: &Running, expected: [u64; 3]) -> anyhow::Result<String> {
    let codes: [Jurisdiction; 2] = ["DE".parse()?, "FR".parse()?];
    eventually("the report's figures", RETURN, || async {
        let folder = tempfile::tempdir()?;
        let tables = report(cluster, &codes, folder.path(), true).await?;
        let mut figures = Vec::new();
        for column in ["received", "disclosed_full", "pending_end"] {
            figures.push(counted(&tables, "DE", column)?);
        }
        ensure!(figures == expected, "{}", tables.main.csv());

        ensure!(verified(cluster, folder.path())?.tables == tables);
        let (holds, said) = second_opinion("check_report.py", [folder.path()])?;
        ensure!(holds, "{said}");
        Ok(Some(tables.page(None)))
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_login_is_restored_and_its_order_counts_once() -> anyhow::Result<()> {
    bailiwick_tests::reporting::avoid_end_of_quarter().await;
    let mut cluster = start_with(BINARY, turn_backups_on).await?;
    a_login_arrives_late(&cluster).await?;
    all_vaults_are_restored(&mut cluster).await?;
    a_court_gets_the_login(&cluster).await
}
