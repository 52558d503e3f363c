//! Tests that a disclosure survives an approver that misbehaves.

use anyhow::{Context, ensure};
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_tests::joiner::{done_as, operated, refused};
use bailiwick_tests::{PATIENCE, Running, eventually, failed, inside, ip, phone, window};
use bailiwick_types::{RequestId, Role};

use super::story;

const PROGRAM: &str = env!("CARGO_BIN_EXE_bailiwick-process");

/// One approver sends wrong shares that are correctly signed and encrypted. The other approvers'
/// shares still open the records, and the liar is identified (docs/explanation/cryptography.md
/// section 9).
#[tokio::test(flavor = "multi_thread")]
async fn a_liar_is_contradicted_and_survived() -> anyhow::Result<()> {
    story(async |cluster| {
        let at = |minutes| inside(window(), minutes);
        cluster
            .put(vec![
                phone("lied-about", "FR", "+33612345699", &at(1)),
                ip("lied-about", "FR", "192.0.2.99", 4099, &at(2)),
            ])
            .await?;
        cluster.stage.stop("legal-3").map_err(failed)?;
        cluster.stage.start_liar("legal-3").map_err(failed)?;
        cluster.ready("legal-3").await?;

        let request = cluster.request("lied-about", "liar-1").await?.id;
        let everybody = ["anna", "ben", "chloe", "dora", "emil", "fay"];
        cluster.approve(request, &everybody).await?;
        eventually("all six to release", PATIENCE, || async {
            let view = cluster.view(request).await?;
            Ok((view.releases.len() == 6).then_some(()))
        })
        .await?;

        let (_, opened) = cluster
            .stage
            .open(request, PATIENCE, true)
            .await
            .map_err(failed)?;
        let opened = opened.context("a liar does not stop a disclosure")?;
        let mut values: Vec<_> = disclosed(&opened.opening)
            .into_iter()
            .map(|record| record.value)
            .collect();
        values.sort();
        ensure!(values == ["+33612345699", "192.0.2.99"], "{values:?}");
        ensure!(opened.members.len() == 6, "all six were read");

        let contradicted = &opened.opening.contradicted;
        ensure!(!contradicted.is_empty(), "the liar was noticed");
        for found in contradicted {
            let liar = (found.role, found.slot.number()) == (Role::LegalReview, 3);
            ensure!(liar, "nobody else is accused: {found:?}");
        }

        adjudicate(cluster, request).await?;

        // Control: once the same approver is honest again, it is no longer contradicted.
        cluster.restart("legal-3").await?;
        let request = cluster.request("lied-about", "liar-2").await?.id;
        cluster.approve(request, &everybody).await?;
        ensure!(cluster.values(request).await? == values, "the same records");
        Ok(())
    })
    .await
}

/// Follows the runbook for a contradicted approver, with the program's own commands.
async fn adjudicate(cluster: &mut Running, request: RequestId) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let file = |name: &str| folder.path().join(name).display().to_string();
    let id = request.to_string();
    let opened = std::process::Command::new(PROGRAM)
        .arg("--profile")
        .arg(cluster.stage.layout.profile("desk-1"))
        .args(["disclose", "open", &id, "--out", &file("records")])
        .output()?;
    ensure!(opened.status.success(), "{opened:?}");

    let key = file("auditor.key");
    let certificate = cluster
        .stage
        .profile("auditor-1")
        .map_err(failed)?
        .tls
        .certificate;
    let certificate = certificate.display().to_string();
    let generate = [
        "key",
        "generate",
        "recipient",
        "--out",
        &key,
        "--name",
        "auditor-1",
        "--certificate",
        &certificate,
    ];
    done_as(cluster, PROGRAM, "auditor-1", &generate).await?;

    let dispute = file(&format!("{}-legal-review-3-1.dispute", &id[..8]));
    let member = cluster
        .stage
        .layout
        .service_of("legal-1")
        .context("legal-1")?;
    let config = member.config.display().to_string();
    let card = file("auditor.card.toml");

    let revealed = file("revealed");
    let reveal = [
        "dispute", "reveal", &dispute, "--config", &config, "--to", &card, "--out", &revealed,
    ];
    let said = refused(cluster, PROGRAM, &reveal).await?;
    ensure!(said.contains("stop the approver"), "{said}");

    cluster.stage.stop("legal-1").map_err(failed)?;
    operated(cluster, PROGRAM, &reveal).await?;
    cluster.stage.start_one("legal-1").map_err(failed)?;
    cluster.ready("legal-1").await?;

    let trust = cluster.stage.profile("auditor-1").map_err(failed)?.trust;
    let trust = trust
        .context("the auditor's trust file")?
        .display()
        .to_string();
    let judge = [
        "dispute", "judge", &revealed, "--key", &key, "--trust", &trust,
    ];
    let verdict = done_as(cluster, PROGRAM, "auditor-1", &judge).await?;
    ensure!(
        verdict["lied"] == serde_json::json!(["legal-review 3"]),
        "{verdict}"
    );
    ensure!(
        verdict["cleared"] == serde_json::json!(["legal-review 1"]),
        "{verdict}"
    );
    ensure!(verdict["suspected_edge"].is_null(), "{verdict}");
    Ok(())
}
