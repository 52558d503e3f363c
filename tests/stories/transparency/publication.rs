//! Tests a real cluster's audit log as the public sees it. Every vault that has the log publishes
//! it periodically. It is mirrored over HTTP, and checked and cosigned by independent
//! implementations. A release must wait for a required witness.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_casework::disclose::opened::disclosed;
use bailiwick_client::auditor::read_log;
use bailiwick_client::mirror::{LogFolder, Mirrored, Source, check, mirror};
use bailiwick_commands::log::mirror::policy_of;
use bailiwick_commands::output::{Output, OutputForm};
use bailiwick_commands::report::{VerifyOptions, read_openings, verify};
use bailiwick_devcluster::layout::AUDITOR;
use bailiwick_devcluster::stage::home;
use bailiwick_release_checks::TrustFile;
use bailiwick_tests::http::get;
use bailiwick_tests::reporting::report;
use bailiwick_tests::scrape::promised;
use bailiwick_tests::{
    PATIENCE, Running, eventually, failed, inside, ip, prepared_cluster, window,
};
use bailiwick_tlog::{LogPolicy, SignedCheckpoint};
use bailiwick_types::Role;
use signed_note::VerifierList;
use tlog_tiles::tlog;

use super::BOTH_QUORUMS;
use super::other_client::TrustedKeys;
use super::second_implementation::second_implementation;
use super::witnesses::{OTHER, Process, WITNESS, other_key, start, start_other, witness_key};

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");

fn edit(
    path: &Path,
    change: impl FnOnce(&mut toml::Table) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut table: toml::Table = std::fs::read_to_string(path)?.parse()?;
    change(&mut table).with_context(|| path.display().to_string())?;
    Ok(std::fs::write(path, table.to_string())?)
}

/// Returns the witness's two ports, and the other witness's port. The first two are the intake
/// desk's, which does not run here.
fn witness_ports(root: &Path) -> anyhow::Result<([u16; 2], u16)> {
    let cluster: toml::Table = std::fs::read_to_string(root.join("cluster.toml"))?.parse()?;
    let base = cluster["port"].as_integer().context("a port")? as u16;
    Ok(([base + 2, base + 3], base + 4))
}

/// The multiple to which the published log is padded.
const SIZE_STEP: u16 = 4;

/// Configures the vaults to publish every few seconds and to ask the witness for every checkpoint,
/// and every approver to require that witness. An independent witness is asked only for published
/// checkpoints.
fn prepare(root: &Path) -> anyhow::Result<()> {
    let ([port, _], other_port) = witness_ports(root)?;
    let key = witness_key()?.to_vkey();
    let other_key = other_key()?.to_vkey();
    for number in 1..=6 {
        let path = root.join(format!("vault-{number}/vault-{number}.toml"));
        edit(&path, |table| {
            let public = table["public"].as_table_mut().context("[public]")?;

            // One US vault has such a long period that it never publishes during the test.
            let period = if number == 4 { 100 * 365 * 86_400 } else { 3 };
            public.insert("period_seconds".to_owned(), toml::Value::Integer(period));
            public.insert(
                "size_step".to_owned(),
                toml::Value::Integer(SIZE_STEP.into()),
            );

            let witness = |port: u16, key: &str, every: bool| {
                toml::Value::Table(toml::Table::from_iter([
                    ("url".to_owned(), format!("http://127.0.0.1:{port}").into()),
                    ("key".to_owned(), key.into()),
                    ("every_checkpoint".to_owned(), every.into()),
                ]))
            };

            let witnesses = [
                witness(port, &key, true),
                witness(other_port, &other_key, false),
            ];
            table.insert("witnesses".to_owned(), witnesses.to_vec().into());
            Ok(())
        })?;
    }

    let members = Role::ALL
        .into_iter()
        .flat_map(|role| (1..=3).map(move |slot| (role, slot)));
    for (role, slot) in members {
        let id = bailiwick_devcluster::layout::approver(role, slot);
        edit(&root.join(id.as_str()).join("trust.toml"), |table| {
            let jurisdictions = table["jurisdictions"].as_array_mut().context("a list")?;
            for jurisdiction in jurisdictions {
                let witnesses = toml::Table::from_iter([
                    ("needed".to_owned(), 1.into()),
                    (
                        "keys".to_owned(),
                        vec![toml::Value::from(key.clone())].into(),
                    ),
                ]);
                let jurisdiction = jurisdiction.as_table_mut().context("a table")?;
                jurisdiction.insert("witnesses".to_owned(), witnesses.into());
            }

            Ok(())
        })?;
    }

    Ok(())
}

async fn start_witness(cluster: &Running, policy: &LogPolicy) -> anyhow::Result<Process> {
    let ([port, health], _) = witness_ports(cluster.root())?;
    start(&cluster.root().join("witness"), port, health, policy).await
}

fn address(cluster: &Running, vault: u16) -> String {
    let port = cluster.stage.layout.ports().vault_public(vault);
    format!("http://127.0.0.1:{port}/log/{}", home())
}

/// Waits until a vault has published at least `least` leaves with both witnesses' cosignatures, and
/// mirrors them.
async fn mirrored(
    cluster: &Running,
    vault: u16,
    least: u64,
    folder: &Path,
    policy: &LogPolicy,
) -> anyhow::Result<Mirrored> {
    let source = Source::open(&address(cluster, vault))?;
    let folder = LogFolder::new(folder);
    eventually("the published log", PATIENCE, || async {
        let now = bailiwick_client::now().seconds();
        let Ok(mirrored) = mirror(&source, &folder, policy, now).await else {
            return Ok(None);
        };
        let whole = mirrored.checkpoint.checkpoint().size >= least && mirrored.missing.is_empty();
        Ok(whole.then_some(mirrored))
    })
    .await
}

/// A log's folder, read through the independent crates `tlog_tiles` and `signed_note`.
struct Files(PathBuf);

impl tlog_tiles::TileReader for Files {
    fn height(&self) -> u8 {
        8
    }

    fn read_tiles(&self, tiles: &[tlog_tiles::Tile]) -> Result<Vec<Vec<u8>>, tlog::Error> {
        let read = |tile: &tlog_tiles::Tile| {
            let path = tile.path().replacen("tile/8/", "tile/", 1);
            std::fs::read(self.0.join(path)).map_err(|_| tlog::Error::InvalidTile)
        };
        tiles.iter().map(read).collect()
    }

    fn save_tiles(&self, _tiles: &[tlog_tiles::Tile], _data: &[Vec<u8>]) {}
}

fn foreign_implementations_agree(folder: &Path, policy: &LogPolicy) -> anyhow::Result<()> {
    let text = std::fs::read(folder.join("checkpoint"))?;
    let note =
        signed_note::Note::from_bytes(&text).map_err(|error| anyhow::anyhow!("{error:?}"))?;
    let verifiers = policy.logs().iter().map(|log| {
        let verifier = signed_note::StandardVerifier::new(&log.to_vkey())
            .map_err(|error| anyhow::anyhow!("{error:?}"))?;
        Ok(Box::new(verifier) as Box<dyn signed_note::Verifier>)
    });
    let verifiers = VerifierList::new(verifiers.collect::<anyhow::Result<_>>()?);
    let (signed, _) = note
        .verify(&verifiers)
        .map_err(|error| anyhow::anyhow!("{error:?}"))?;
    ensure!(signed.len() == 1, "one vault has signed in the log's name");

    let checkpoint = tlog_tiles::Checkpoint::from_bytes(note.text())
        .map_err(|error| anyhow::anyhow!("{error:?}"))?;
    let files = Files(folder.to_owned());
    let size = checkpoint.size();
    let root = *checkpoint.hash();
    let reader = tlog_tiles::TileHashReader::new(size, root, &files);

    let entries = published_entries(folder)?;

    // A leaf is two commitments of 32 bytes, each preceded by its length.
    for index in [0, size / 2, size - 1] {
        let at = index as usize * 74;
        ensure!(entries[at..at + 2] == [0, 72], "an entry of 72 bytes");
        let leaf = tlog::record_hash(&entries[at + 2..at + 74]);
        let proof = tlog::prove_record(size, index, &reader)?;
        tlog::check_record(&proof, size, root, index, leaf)?;
    }

    Ok(())
}

/// Checks that an independent client verifies the log that a vault serves, including an independent
/// witness's cosignature.
async fn another_client_agrees(
    address: &str,
    copy: &Path,
    policy: &LogPolicy,
    checkpoint: &SignedCheckpoint,
) -> anyhow::Result<()> {
    let believed = TrustedKeys {
        log: policy
            .logs()
            .iter()
            .find(|key| checkpoint.verify_by(key).is_ok())
            .context("one vault has signed in the log's name")?,
        witnesses: &[witness_key()?, other_key()?],
    };
    let checkpoint = copy.join("checkpoint").display().to_string();
    let wanted = ["--checkpoint", &checkpoint, "--index", "1"];
    let (holds, said) = believed.ask("verify-inclusion", address, &wanted).await?;
    ensure!(holds, "{said}");
    Ok(())
}

/// Runs one order on a publicly watched log. Nothing is released until the witness has cosigned,
/// even with both quorums. Afterwards, insiders and the public see the same log from every vault.
#[tokio::test(flavor = "multi_thread")]
async fn the_public_sees_the_log_and_a_release_waits_for_its_witness() -> anyhow::Result<()> {
    bailiwick_tests::reporting::avoid_end_of_quarter().await;
    let cluster = prepared_cluster(BINARY, &[], prepare).await?;
    let trust = TrustFile::parse(&std::fs::read_to_string(cluster.root().join("trust.toml"))?)?;
    let text = policy_of(trust.jurisdiction(home()).context("France")?).map_err(failed)?;
    let witnesses = format!(
        "witness {WITNESS} {}\nwitness {OTHER} {}\n",
        witness_key()?,
        other_key()?
    );
    let text = text.replace(
        "group workflow-committee",
        &format!("{witnesses}group workflow-committee"),
    );

    let policy = LogPolicy::parse(&text)?;

    let record = ip("public", "FR", "192.0.2.77", 4077, &inside(window(), 2));
    cluster.put(vec![record]).await?;
    let request = cluster.request("public", "public-1").await?.id;
    cluster.approve(request, &BOTH_QUORUMS).await?;

    let sent = cluster.values_in_vain(request).await?;
    ensure!(sent == [0, 0], "{sent:?} released without the witness");
    let logged = cluster.view(request).await?.releases;
    ensure!(logged.is_empty(), "nobody says so either: {logged:?}");

    let process = start_witness(&cluster, &policy).await?;
    let (_, other_port) = witness_ports(cluster.root())?;
    let other = cluster.root().join("other-witness");
    let _other = start_other(&other, other_port, &policy).await?;
    let (recipient, opened) = cluster
        .stage
        .open(request, PATIENCE, false)
        .await
        .map_err(failed)?;
    let opened = opened?;
    ensure!(
        disclosed(&opened.opening)[0].value == "192.0.2.77",
        "it opens"
    );

    recipient.acknowledge(&opened).await?;
    the_books_balance(&cluster).await?;
    useless_ledgers_are_left_out(&cluster)?;

    let auditor = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    let believed = cluster
        .stage
        .profile(AUDITOR)
        .map_err(failed)?
        .trust_file()
        .map_err(failed)?;
    let inside_log = read_log(&auditor, &believed, home(), 0).await?;
    let size = inside_log.checkpoint.size();

    let folder = tempfile::tempdir()?;
    for vault in [1, 3] {
        let copy = folder.path().join(format!("copy-{vault}"));
        let seen = mirrored(&cluster, vault, size, &copy, &policy).await?;
        let published = seen.checkpoint.checkpoint();
        ensure!(published.origin == believed.jurisdictions[0].origin);

        let size = published.size;
        ensure!(
            size % u64::from(SIZE_STEP) == 0,
            "{size} leaves are not padded"
        );

        let now = bailiwick_client::now().seconds();
        let checked = check(&LogFolder::new(&copy), &policy, now)?;
        ensure!(checked.findings.is_empty(), "{:?}", checked.findings);

        let entries = published_entries(&copy)?;
        for (index, leaf) in &inside_log.leaves {
            let at = *index as usize * 74 + 2;
            ensure!(
                entries.get(at..at + 72) == Some(&leaf.data()[..]),
                "leaf {index}"
            );
        }

        foreign_implementations_agree(&copy, &policy)?;
        another_client_agrees(&address(&cluster, vault), &copy, &policy, &seen.checkpoint).await?;
        std::fs::write(copy.join("policy"), &text)?;

        let (holds, said) = second_implementation(&copy, &copy.join("policy"))?;
        ensure!(holds, "{said}");
    }

    the_report_is_of_the_published_log(&cluster, &folder.path().join("copy-1"), &policy).await?;
    only_what_is_published_is_shown(&cluster).await?;
    a_witness_remembers(&cluster, process, &policy, &folder.path().join("copy-1")).await
}

/// Checks that the report so far verifies against a reader's own mirror of the log, once the mirror
/// has caught up.
async fn the_report_is_of_the_published_log(
    cluster: &Running,
    copy: &Path,
    policy: &LogPolicy,
) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let out = folder.path().join("report");
    report(cluster, &[home()], &out, true).await?;

    let opened = read_openings(&out).map_err(failed)?;
    let heading = &opened[0].heading;
    mirrored(cluster, 1, heading.first + heading.count, copy, policy).await?;

    let profile = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = profile.trust_file().map_err(failed)?;
    let options = VerifyOptions {
        folder: out,
        trust: None,
        log: false,
        mirrors: vec![copy.to_owned()],
        // The report covers only one of several logs.
        partial: true,
    };

    verify(
        &options,
        &trust,
        Some(&profile),
        Output::new(OutputForm::Json),
    )
    .map_err(failed)
}

/// Follows the audit's advice about a ledger that does not exist, and about one of another log.
/// Nothing has been released in DE.
fn useless_ledgers_are_left_out(cluster: &Running) -> anyhow::Result<()> {
    let audit = |more: &[&str]| {
        Command::new(BINARY)
            .current_dir(cluster.root())
            .args(["log", "audit", "DE", "--output", "json", "--profile"])
            .arg(cluster.stage.layout.profile(AUDITOR))
            .args(more)
            .output()
    };

    for (ledger, advice) in [
        ("workflow-1/data/DE/issued", "so leave it out"),
        ("workflow-1/data/FR/issued", "leave this ledger out"),
    ] {
        let refused = audit(&["--issued", ledger])?;
        let said = String::from_utf8(refused.stderr)?;
        ensure!(!refused.status.success() && said.contains(advice), "{said}");
    }

    let audited = audit(&[])?;
    ensure!(audited.status.success(), "{audited:?}");
    let books: serde_json::Value = serde_json::from_slice(&audited.stdout)?;
    ensure!(books["delivered"] == 0, "{books}");
    ensure!(books["differences"] == serde_json::json!([]), "{books}");
    Ok(())
}

/// Checks that the approvers' ledgers, their logged releases and the delivered records all match. A
/// ledger whose last digit is changed must be refused.
async fn the_books_balance(cluster: &Running) -> anyhow::Result<()> {
    let audit = |ledgers: &[PathBuf], more: &[&str]| {
        let mut command = Command::new(BINARY);
        command.args(["log", "audit", "FR", "--output", "json", "--profile"]);
        command.arg(cluster.stage.layout.profile(AUDITOR));
        for ledger in ledgers {
            command.arg("--issued").arg(ledger);
        }
        anyhow::Ok(command.args(more).output()?)
    };

    let members = [
        "workflow-1",
        "workflow-2",
        "workflow-3",
        "legal-1",
        "legal-2",
        "legal-3",
    ];
    let ledgers: Vec<PathBuf> = members
        .map(|member| cluster.root().join(member).join("data/FR/issued"))
        .into_iter()
        .filter(|path| path.exists())
        .collect();
    ensure!(
        ledgers.len() >= 4,
        "both quorums have let something out: {ledgers:?}"
    );

    // No command waits for a delivery's leaf, which is cosigned a moment later.
    let books = eventually("the books to balance", PATIENCE, || async {
        let audited = audit(&ledgers, &[])?;
        let books: serde_json::Value = serde_json::from_slice(&audited.stdout)?;
        ensure!(
            audited.status.success() && books["delivered"] == 1,
            "{books}"
        );
        Ok(Some(books))
    })
    .await?;
    ensure!(books["differences"] == serde_json::json!([]), "{books}");

    let issued = books["members"]
        .as_array()
        .context("members")?
        .iter()
        .filter(|member| member["issued"] == 1 && member["logged"] == 1);
    ensure!(issued.count() == ledgers.len(), "{books}");

    let silent = audit(&ledgers[1..], &[])?;
    let said = String::from_utf8_lossy(&silent.stderr).into_owned();
    ensure!(
        silent.status.code() == Some(1) && said.contains("no ledger was given for workflow 1"),
        "{said}"
    );

    let partial = audit(&ledgers[1..], &["--partial"])?;
    ensure!(partial.status.success(), "{}", partial.status);

    let text = std::fs::read_to_string(&ledgers[0])?;
    let spoilt = cluster.root().join("spoilt.issued");
    let last = text.trim_end().len() - 1;
    let other = if text[last..].starts_with('0') {
        "1"
    } else {
        "0"
    };
    std::fs::write(&spoilt, format!("{}{other}\n", &text[..last]))?;

    let refused = audit(&[spoilt], &[])?;
    ensure!(
        refused.status.code() == Some(1),
        "a ledger that its member did not sign: {}",
        refused.status
    );
    Ok(())
}

fn published_entries(copy: &Path) -> anyhow::Result<Vec<u8>> {
    let note = std::fs::read_to_string(copy.join("checkpoint"))?;
    let size = SignedCheckpoint::parse(&note)?.checkpoint().size;
    let full = (0..size / 256).map(|bundle| format!("{bundle:03}"));
    let last = (size % 256 > 0).then(|| format!("{:03}.p/{}", size / 256, size % 256));
    let mut entries = Vec::new();
    for bundle in full.chain(last) {
        entries.extend(std::fs::read(copy.join("tile/entries").join(bundle))?);
    }
    Ok(entries)
}

/// Checks that a vault serves nothing of its log before its publication period ends, and that other
/// paths are not found.
async fn only_what_is_published_is_shown(cluster: &Running) -> anyhow::Result<()> {
    let ports = cluster.stage.layout.ports();
    let metrics = get(ports.vault_health(4), "/metrics").await?.1;
    let leaves = "bailiwick_jurisdiction_log_leaves{jurisdiction=\"US\"} ";
    ensure!(metrics.contains(leaves), "vault-4 has the log");

    for file in ["checkpoint", "tile/0/000.p/1", "tile/entries/000.p/1"] {
        let (status, _) = get(ports.vault_public(4), &format!("/log/US/{file}")).await?;
        ensure!(status == 404, "{file} before the period's end: {status}");
    }

    let (status, page) = get(ports.vault_public(1), "/").await?;
    ensure!(status == 200 && page.contains("href=\"/log/FR\""), "{page}");
    let (status, page) = get(ports.vault_public(1), "/log/FR").await?;
    ensure!(status == 200 && page.contains("log check copy"), "{page}");
    ensure!(get(ports.vault_public(4), "/log/US").await?.0 == 404);

    for path in [
        "FR/tile/0/099.p/255",
        "FR/tile/0/000.p/0",
        "DE/tile/../FR",
        "XX/checkpoint",
    ] {
        let (status, _) = get(ports.vault_public(1), &format!("/log/{path}")).await?;
        ensure!(status == 404, "{path}: {status}");
    }

    Ok(())
}

/// Checks that a restarted witness remembers what it has cosigned. For an older checkpoint of the
/// same log, even a fully signed one, it returns its current size instead of a cosignature.
async fn a_witness_remembers(
    cluster: &Running,
    process: Process,
    policy: &LogPolicy,
    copy: &Path,
) -> anyhow::Result<()> {
    drop(process);
    let _process = start_witness(cluster, policy).await?;
    let ([port, health], _) = witness_ports(cluster.root())?;
    let web = bailiwick_client::web::Web::new(&format!("http://127.0.0.1:{port}"))?;
    let note = std::fs::read_to_string(copy.join("checkpoint"))?;
    let body = format!("old 0\n\n{note}");
    let (status, answer) = web.post("add-checkpoint", body.into(), 1_000).await?;
    let cosigned: u64 = String::from_utf8_lossy(&answer).trim().parse()?;

    let size = SignedCheckpoint::parse(&note)?.checkpoint().size;
    ensure!(
        status == 409 && cosigned >= size,
        "{status}: {cosigned} and {size}"
    );

    let unknown = note.replace("/FR\n", "/GB\n");
    let (status, _) = web
        .post(
            "add-checkpoint",
            format!("old 0\n\n{unknown}").into(),
            1_000,
        )
        .await?;
    ensure!(status == 404, "another log: {status}");

    let metrics = get(health, "/metrics").await?.1;
    let own: BTreeMap<String, String> = metrics
        .lines()
        .filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '))
        .filter(|(name, _)| name.starts_with("bailiwick_witness_"))
        .map(|(name, kind)| (format!("{name}_total"), kind.to_owned()))
        .collect();
    ensure!(own == promised("witness")?, "{own:?}");
    Ok(())
}
