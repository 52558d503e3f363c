//! Checks operator actions on the observability test's running cluster: `status`, SIGHUP, a
//! reviewer added to only one trust file, and a vault as a relay.

use anyhow::{Context, ensure};
use bailiwick_tests::joiner::{operate, operated};
use bailiwick_tests::{PATIENCE, Running, eventually, failed, rewrite, signal};
use bailiwick_transport::{ConnectOptions, Connection, ExpectedPeer};
use serde_json::Value;

use super::binary;

/// Waits until `status --check` fails and names all of these problems, and returns its JSON output.
async fn status_names(cluster: &Running, problems: &[&str]) -> anyhow::Result<Value> {
    eventually(
        &format!("status to say {problems:?}"),
        PATIENCE,
        async || {
            let ran = operate(cluster, binary(), &["status", "--check"]).await?;
            let status: Value = serde_json::from_slice(&ran.stdout)?;
            let named = status["problems"].to_string();
            let is_named = problems.iter().all(|problem| named.contains(problem));
            Ok((is_named && ran.status.code() == Some(1)).then_some(status))
        },
    )
    .await
}

async fn logs(cluster: &Running, name: &str, line: &str) -> anyhow::Result<()> {
    let path = cluster.stage.layout.logs().join(format!("{name}.log"));
    eventually(&format!("{name} to log {line}"), PATIENCE, async || {
        Ok(std::fs::read_to_string(&path)?.contains(line).then_some(()))
    })
    .await
}

/// Checks that `status` counts every approver as ready while all services are up.
pub(super) async fn status_shows_a_healthy_system(cluster: &Running) -> anyhow::Result<()> {
    eventually("status to count all members", PATIENCE, async || {
        let status = operated(cluster, binary(), &["status", "--jurisdiction", "FR"]).await?;
        let france = &status["system"]["jurisdictions"][0];
        let is_whole = france["workflow"]["ready"] == 3 && france["legal_review"]["ready"] == 3;
        let works = status["stores_records"] == true && status["answers_orders"] == true;
        let agrees =
            status["system"]["same_trust"] == true && status["system"]["same_policy"] == true;
        Ok((is_whole && works && agrees).then_some(()))
    })
    .await
}

/// Checks that SIGHUP reloads the certificates and the log filter, and stops no service.
pub(super) async fn sighup_reloads(cluster: &Running) -> anyhow::Result<()> {
    for name in ["vault-1", "legal-1", "edge-1"] {
        let service = cluster
            .stage
            .layout
            .services()
            .into_iter()
            .find(|node| node.name.as_str() == name)
            .context("the service")?;
        rewrite(&service.config, |config| {
            config["log"]["filter"] = "info,hyper=warn".into();
            Ok(())
        })?;

        signal("-HUP", cluster.process(name)?)?;
        logs(cluster, name, "info,hyper=warn").await?;
        logs(
            cluster,
            name,
            "certificate, authorities and revocations reloaded",
        )
        .await?;
        cluster.ready(name).await?;
    }

    Ok(())
}

/// Checks that a vault relays to other vaults of the directory, and to no other address.
pub(super) async fn a_vault_relays_only_to_vaults(cluster: &Running) -> anyhow::Result<()> {
    let vaults = cluster.vaults();
    let edge = cluster.tls("edge-1")?;
    let via = Connection::connect(
        &vaults[0],
        &edge,
        ExpectedPeer::vault(),
        ConnectOptions::default(),
    )
    .await?;
    let relayed = via
        .relay_to(
            &vaults[1],
            &edge,
            ExpectedPeer::vault(),
            ConnectOptions::default(),
        )
        .await?;
    ensure!(relayed.peer().id != via.peer().id);

    let other = std::net::TcpListener::bind("127.0.0.1:0")?;
    other.set_nonblocking(true)?;
    let address = other.local_addr()?.to_string();
    let refused = via
        .relay_to(
            &address,
            &edge,
            ExpectedPeer::vault(),
            ConnectOptions::default(),
        )
        .await;
    ensure!(
        refused.is_err() && other.accept().is_err(),
        "the vault dialled an address that is no vault's"
    );
    Ok(())
}

/// Checks that `status` reports two problems: an edge's trust file with a reviewer whom no approver
/// knows, and a committee without its quorum.
pub(super) async fn status_names_what_is_wrong(cluster: &mut Running) -> anyhow::Result<()> {
    rewrite(&cluster.root().join("edge-1/trust.toml"), |trust| {
        for jurisdiction in trust["jurisdictions"]
            .as_array_mut()
            .context("jurisdictions")?
        {
            let reviewers = &mut jurisdiction["roster"]["legal-review"]["members"][0]["reviewers"];
            let gus = r#"person = "gus"
                key = "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c""#;
            reviewers
                .as_array_mut()
                .context("reviewers")?
                .push(toml::from_str(gus)?);
        }

        Ok(())
    })?;

    cluster.restart("edge-1").await?;
    status_names(
        cluster,
        &["FR: the trust files differ", "edge-1: FR: its trust file"],
    )
    .await?;

    let (code, lines) = cluster.get("edge-1", "/readyz").await?;
    ensure!(
        code == 200 && lines.contains("FR: its trust file"),
        "{lines}"
    );
    ensure!(
        cluster
            .scrape("edge-1")
            .await?
            .value("bailiwick_degraded", &[])
            == Some(1.0)
    );

    for name in ["legal-1", "legal-2"] {
        cluster.stage.kill(name).map_err(failed)?;
    }

    let status = status_names(
        cluster,
        &["legal-1 is down", "legal-2 is down", "has no quorum"],
    )
    .await?;
    ensure!(status["answers_orders"] == false, "{status}");

    // Without `--check`, the exit code still says only whether the groups work.
    operated(cluster, binary(), &["status"]).await.map(drop)
}
