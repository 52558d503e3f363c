//! Checks the day's results as outsiders see them: the published audit logs, receipts, opened
//! requests and the quarterly report. The scripts in docs/vectors verify all of them with only a
//! log policy.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_client::auditor::read_log;
use bailiwick_client::mirror::{LogFolder, Source, mirror};
use bailiwick_commands::log::mirror::policy_of;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE};
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_release_checks::TrustFile;
use bailiwick_tests::reporting::report;
use bailiwick_tests::scripts::second_opinion;
use bailiwick_tests::{Running, eventually, failed};
use bailiwick_tlog::LogPolicy;
use bailiwick_types::Jurisdiction;
use futures::future::try_join_all;
use serde_json::json;

use super::team::{Case, PATIENCE};

/// The jurisdictions whose audit logs have the day's cases.
const LOGS: [&str; 2] = ["DE", "FR"];
/// The kinds of leaves that the day's cases must leave in those logs.
const KINDS: [LeafKind; 17] = [
    LeafKind::Request,
    LeafKind::Order,
    LeafKind::Selection,
    LeafKind::Lookup,
    LeafKind::Assessment,
    LeafKind::Statement,
    LeafKind::Panel,
    LeafKind::Decision,
    LeafKind::Release,
    LeafKind::Delivery,
    LeafKind::Answer,
    LeafKind::Refusal,
    LeafKind::Recall,
    LeafKind::Hold,
    LeafKind::HoldDecision,
    LeafKind::Preservation,
    LeafKind::SubjectErasure,
];
/// Each check: the script, the file that it verifies, and the jurisdiction whose log policy it
/// uses.
const CHECKS: [(&str, &str, &str); 8] = [
    ("check_log.py", "log-DE", "DE"),
    ("check_log.py", "log-FR", "FR"),
    ("check_receipt.py", "auditor.json", "DE"),
    ("check_receipt.py", "authority.json", "DE"),
    ("check_receipt.py", "subject.json", "DE"),
    ("check_receipt.py", "answered.json", "DE"),
    ("check_receipt.py", "refused.json", "FR"),
    ("check_report.py", "report", "DE"),
];

/// Publishes one answered and one refused case, and verifies all evidence with the independent
/// scripts, so that a checker need not trust Bailiwick's own program.
pub(crate) async fn holds_for_outsiders(cluster: &Running) -> anyhow::Result<()> {
    let case = Case::open(cluster, "the day's end", &[])?;
    let erase = "erase request --subject emma --jurisdiction DE --yes";
    case.types(INTAKE, erase).await?;

    for settled in ["2026/106 --jurisdiction DE", "2026/105 --jurisdiction FR"] {
        let state = format!("request state {settled} notice-settled --yes");
        case.types("dora", &state).await?;
    }

    let receipt = "receipt create 2026/106 --jurisdiction DE";
    for line in [
        format!("{receipt} --out auditor.json"),
        format!("{receipt} --for authority --out authority.json"),
        format!("{receipt} --for subject --out subject.json"),
        "log open DE 2026/106 --out answered.json".to_owned(),
        "log open FR 2026/105 --out refused.json".to_owned(),
    ] {
        case.types(AUDITOR, &line).await?;
    }

    let folder = case.folder();
    let of_report: Jurisdiction = "DE".parse()?;
    report(cluster, &[of_report], &folder.join("report"), true).await?;
    balances(cluster, &folder.join("report")).await?;
    published(cluster, folder).await?;

    let checks = CHECKS.map(|(script, file, code)| {
        let file = folder.join(file);
        let policy = folder.join(code);
        tokio::task::spawn_blocking(move || second_opinion(script, [&file, &policy]))
    });
    for ((script, file, _), said) in CHECKS.iter().zip(try_join_all(checks).await?) {
        let (holds, said) = said?;
        ensure!(holds, "{script} {file}: {said}");
    }

    Ok(())
}

/// Checks that the issued, logged and delivered records match, and that the report counts each
/// disclosure. Searches do not count as disclosures.
async fn balances(cluster: &Running, report: &Path) -> anyhow::Result<()> {
    let books = Case::open(cluster, "the day's books", &[])?;
    let audit = books.types(AUDITOR, "log audit DE --partial").await?;
    ensure!(audit["differences"] == json!([]), "{audit}");
    let verify = format!("report verify {} --log --partial", report.display());
    books.types(AUDITOR, &verify).await.map(drop)
}

/// Mirrors the published logs once they have caught up with the auditor's view. Checks that they
/// have leaves of all `KINDS`, and a decision signed with a passkey.
async fn published(cluster: &Running, folder: &Path) -> anyhow::Result<()> {
    let auditor = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let whole = TrustFile::parse(&std::fs::read_to_string(cluster.root().join("trust.toml"))?)?;
    let mut kinds = BTreeSet::new();

    let mut by_passkey = false;
    for code in LOGS {
        let believed = whole.jurisdiction(code.parse()?).context(code)?;
        let text = policy_of(believed).map_err(failed)?;
        std::fs::write(folder.join(code), &text)?;

        let log = read_log(&reach, &trust, code.parse()?, 0).await?;
        for (_, leaf) in &log.leaves {
            kinds.insert(leaf.content.kind());
            by_passkey |= match &leaf.content {
                LeafContent::Decision(approval) => approval.is_by_passkey(),
                _ => false,
            };
        }

        let port = cluster.stage.layout.ports().vault_public(1);
        let source = Source::open(&format!("http://127.0.0.1:{port}/log/{code}"))?;
        let policy = LogPolicy::parse(&text)?;
        let size = log.checkpoint.size();
        let copy = LogFolder::new(&folder.join(format!("log-{code}")));
        eventually("the published log", PATIENCE, || async {
            let now = bailiwick_client::now().seconds();
            let seen = mirror(&source, &copy, &policy, now).await?;
            Ok((seen.checkpoint.checkpoint().size >= size).then_some(()))
        })
        .await?;
    }

    let missing: Vec<LeafKind> = KINDS
        .into_iter()
        .filter(|kind| !kinds.contains(kind))
        .collect();
    ensure!(missing.is_empty(), "no leaf of {missing:?}");
    ensure!(by_passkey, "nobody decided with a passkey");
    Ok(())
}
