//! What the day has left, as outsiders see it: the published logs, receipts, opened requests and the quarter's numbers. The
//! scripts of docs/vectors check all of it, with a log's policy and nothing else.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_cli::commands::log::mirror::policy_of;
use bailiwick_cli::dev::layout::{AUDITOR, INTAKE};
use bailiwick_client::auditor::read_log;
use bailiwick_client::mirror::{LogFolder, Source, mirror};
use bailiwick_disclosure::TrustFile;
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_tests::reporting::report;
use bailiwick_tests::scripts::second_opinion;
use bailiwick_tests::{PATIENCE, Running, eventually, failed};
use bailiwick_tlog::LogPolicy;
use bailiwick_types::Jurisdiction;
use futures::future::try_join_all;
use serde_json::json;

use super::team::Case;

/// The logs of the day's cases.
const LOGS: [&str; 2] = ["DE", "FR"];
/// What cases of all kinds leave in them.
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
/// Which script checks which file, by the policy of which log.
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

/// One answered case is opened, and one that was refused; and nobody who checks has to believe our program.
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
        let (file, policy) = (folder.join(file), folder.join(code));
        tokio::task::spawn_blocking(move || second_opinion(script, [&file, &policy]))
    });
    for ((script, file, _), said) in CHECKS.iter().zip(try_join_all(checks).await?) {
        let (holds, said) = said?;
        ensure!(holds, "{script} {file}: {said}");
    }
    Ok(())
}

/// Issued, logged and delivered records match, and each disclosure is counted; searches are none.
async fn balances(cluster: &Running, report: &Path) -> anyhow::Result<()> {
    let books = Case::open(cluster, "the day's books", &[])?;
    let audit = books.types(AUDITOR, "log audit DE --partial").await?;
    ensure!(audit["differences"] == json!([]), "{audit}");
    let verify = format!("report verify {} --log --partial", report.display());
    books.types(AUDITOR, &verify).await.map(drop)
}

/// Copies the logs as the public has them, once they have come as far as the auditor sees: with leaves of all kinds, and a
/// passkey's decision.
async fn published(cluster: &Running, folder: &Path) -> anyhow::Result<()> {
    let auditor = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let whole = TrustFile::parse(&std::fs::read_to_string(cluster.root().join("trust.toml"))?)?;
    let (mut kinds, mut by_passkey) = (BTreeSet::new(), false);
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
        let (policy, size) = (LogPolicy::parse(&text)?, log.checkpoint.size());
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
