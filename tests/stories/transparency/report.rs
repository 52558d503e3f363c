//! Tests the quarterly transparency report: it is computed from the audit logs, can be verified
//! without them, and any change to it is identified.

use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_client::case::Speaker;
use bailiwick_client::opened::open_request;
use bailiwick_commands::log::mirror::policy_of;
use bailiwick_commands::receipt::{self, CreateOptions, ReceiptReader};
use bailiwick_commands::report::{PAGE, VerifyOptions, verify_by_logs};
use bailiwick_devcluster::layout::AUDITOR;
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::statement::Stated;
use bailiwick_release_checks::TrustFile;
use bailiwick_tests::reporting::{counted, report, verified};
use bailiwick_tests::scripts::second_opinion;
use bailiwick_tests::{Running, Size, cluster_of, failed, inside, ip, phone, window};
use bailiwick_types::RequestId;

/// Replaces the first occurrence of `from` in a file, and returns the file's previous content.
fn exchange(path: &std::path::Path, from: &str, to: &str) -> anyhow::Result<String> {
    let text = std::fs::read_to_string(path)?;
    ensure!(text.contains(from), "{} has no {from}", path.display());
    std::fs::write(path, text.replacen(from, to, 1))?;
    Ok(text)
}

/// Returns the error message of a check that must fail.
fn objection<T>(checked: anyhow::Result<T>) -> anyhow::Result<String> {
    match checked {
        Ok(_) => anyhow::bail!("a changed report was believed"),
        Err(error) => Ok(error.to_string()),
    }
}

/// Has the auditor compare the report's opened leaves with the audit log itself. `partial` allows a
/// report that covers only some of the logs.
async fn against_the_log(
    cluster: &Running,
    folder: &std::path::Path,
    partial: bool,
) -> anyhow::Result<()> {
    let options = VerifyOptions {
        folder: folder.to_owned(),
        trust: None,
        log: true,
        mirrors: Vec::new(),
        partial,
    };
    let auditor = cluster.stage.caller(AUDITOR).map_err(failed)?;
    verify_by_logs(&auditor, &options).await.map_err(failed)
}

/// Runs the command that the report's page shows, as a reader without a profile. The trust file
/// lists only the report's one log.
fn as_the_page_says(cluster: &Running, folder: &std::path::Path) -> anyhow::Result<()> {
    let trust = std::fs::read_to_string(cluster.root().join("trust.toml"))?;
    let mut trust: toml::Table = toml::from_str(&trust)?;
    trust
        .get_mut("jurisdictions")
        .and_then(toml::Value::as_array_mut)
        .context("jurisdictions")?
        .retain(|known| known["jurisdiction"].as_str() == Some("FR"));
    std::fs::write(folder.join("trust.toml"), toml::to_string(&trust)?)?;

    let page = std::fs::read_to_string(folder.join(PAGE))?;
    let (line, _) = page
        .split_once("<code>bailiwick ")
        .and_then(|(_, rest)| rest.split_once("</code>"))
        .context("a command on the page")?;
    let ended = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
        .args(line.split(' '))
        .current_dir(folder)
        .env_remove("BAILIWICK_PROFILE")
        .output()?;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(ended.status.success(), "{line}: {}: {said}", ended.status);
    Ok(())
}

/// Checks that a disclosure's receipt verifies offline for an auditor and for the authority, also
/// with the independent implementation, and that a changed receipt fails. The subject gets no
/// receipt until notice is settled. After that, the request's leaves can be made public.
async fn receipts(
    cluster: &Running,
    request: RequestId,
    folder: &std::path::Path,
    policy: &std::path::Path,
) -> anyhow::Result<()> {
    let agrees = |file: &std::path::Path, releases: usize| {
        let (holds, said) = second_opinion("check_receipt.py", [file, policy])?;
        ensure!(holds && said.contains("2 records frozen"), "{said}");
        let seen = said.matches("releases 2 records").count();
        ensure!(seen == releases, "{seen} releases: {said}");
        anyhow::Ok(())
    };

    let auditor = cluster.stage.caller(AUDITOR).map_err(failed)?;
    let trust = auditor.profile.trust_file().map_err(failed)?;
    let output = auditor.output;

    let create = async |reader, name: &str| {
        let out = folder.join(name);
        let options = CreateOptions {
            request: request.into(),
            jurisdiction: Some(home()),
            reader,
            out: out.clone(),
        };
        receipt::create(&auditor, &options).await.map_err(failed)?;

        anyhow::Ok(out)
    };

    for (reader, name) in [
        (ReceiptReader::Auditor, "auditor.json"),
        (ReceiptReader::Authority, "authority.json"),
    ] {
        let file = create(reader, name).await?;
        receipt::verify(&file, &trust, output).map_err(failed)?;
        agrees(&file, 4)?;
        exchange(&file, "\"leaf\":\"0", "\"leaf\":\"1")?;
        let said = objection(receipt::verify(&file, &trust, output).map_err(failed))?;
        ensure!(said.contains("the file was changed"), "{said}");
    }

    let early = objection(create(ReceiptReader::Subject, "subject.json").await)?;
    ensure!(early.contains("notice is settled"), "{early}");

    let anna = cluster.stage.caller("anna").map_err(failed)?;
    let key = anna.profile.statement_key().map_err(failed)?;
    let speaker = Speaker::new(anna.cluster, anna.profile.name, key);
    speaker
        .state(home(), request, Stated::NoticeSettled)
        .await?;

    let opened = open_request(&auditor.cluster, &trust, (home(), request)).await?;
    let file = folder.join("opened.json");
    std::fs::write(&file, opened.to_text())?;
    agrees(&file, 4)?;

    // The subject's receipt has no releases, because their signatures cover the hash of the
    // recipient's key.
    agrees(&create(ReceiptReader::Subject, "told.json").await?, 0)
}

#[tokio::test(flavor = "multi_thread")]
async fn report_matches_the_logs_and_changed_cells_are_identified() -> anyhow::Result<()> {
    bailiwick_tests::reporting::avoid_end_of_quarter().await;
    let cluster = cluster_of(
        Size::Europe,
        env!("CARGO_BIN_EXE_bailiwick-process"),
        |_| Ok(()),
    )
    .await?;

    let at = |minutes| inside(window(), minutes);
    cluster
        .put(vec![
            phone("alice", "FR", "+33612345678", &at(1)),
            ip("alice", "FR", "192.0.2.7", 4001, &at(2)),
            ip("bob", "FR", "192.0.2.8", 4002, &at(3)),
        ])
        .await?;

    let answered = cluster.request("alice", "report-1").await?.id;
    cluster.request("bob", "report-2").await?;
    cluster
        .approve(answered, &["anna", "ben", "dora", "emil"])
        .await?;
    ensure!(cluster.values(answered).await?.len() == 2);

    let folder = tempfile::tempdir()?;
    let trust = cluster.root().join("trust.toml");
    let trust = TrustFile::parse(&std::fs::read_to_string(trust)?)?;
    let policy = folder.path().join("policy");
    let text = policy_of(trust.jurisdiction(home()).context("France")?);
    std::fs::write(&policy, text.map_err(failed)?)?;
    receipts(&cluster, answered, folder.path(), &policy).await?;

    let out = folder.path().join("report");
    let early = report(&cluster, &[home()], &out, false).await;
    let why = objection(early)?;
    ensure!(why.contains("not over"), "{why}");

    let tables = report(&cluster, &[home()], &out, true).await?;
    let expected = [
        ("received", 2),
        ("approved", 1),
        ("disclosed_full", 1),
        ("pending_end", 1),
    ];

    for (column, count) in expected {
        let seen = counted(&tables, "FR", column)?;
        ensure!(seen == count, "{column}: {seen}, not {count}");
    }

    let checked = verified(&cluster, &out)?;
    ensure!(checked.tables == tables && checked.auditors_only.is_empty());
    as_the_page_says(&cluster, &out)?;
    against_the_log(&cluster, &out, true).await?;

    let unchecked = objection(against_the_log(&cluster, &out, false).await)?;
    ensure!(unchecked.contains("DE: left out"), "{unchecked}");

    // The independent implementation agrees.
    let counted_again = || second_opinion("check_report.py", [&out, &policy]);
    let (holds, said) = counted_again()?;
    ensure!(holds && said.contains("1 logs"), "{said}");

    let path = out.join("report.csv");
    let right = exchange(&path, ",2,", ",3,")?;
    let (holds, said) = counted_again()?;
    ensure!(!holds && said.contains("the log says 2"), "{said}");

    std::fs::write(&path, right)?;

    // Change one cell.
    let path = out.join("short.csv");
    let right = exchange(&path, ",1,\n", ",7,\n")?;
    let named = objection(verified(&cluster, &out))?;
    ensure!(
        named.contains("fulfilled_requests: the file says 7, the log says 1"),
        "{named}"
    );

    std::fs::write(&path, right)?;

    // Change one of the leaves on which the figures are based.
    let path = out.join("openings/FR.jsonl");
    let text = std::fs::read_to_string(&path)?;
    let (_, last) = text
        .trim_end()
        .rsplit_once("\"private\":\"")
        .context("a leaf")?;
    exchange(&path, &last[..64], &"0".repeat(64))?;

    let named = objection(verified(&cluster, &out))?;
    ensure!(
        named.contains("are not those of the cosigned log"),
        "{named}"
    );

    let named = objection(against_the_log(&cluster, &out, true).await)?;
    ensure!(named.contains("differs from the one in the log"), "{named}");
    Ok(())
}
