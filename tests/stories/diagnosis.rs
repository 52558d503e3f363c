//! Tests an operator's troubleshooting commands. `config check` and `operator diagnose` report real
//! problems and no others. A bundle from `operator debug` contains no user's identifier and no
//! secret.

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::OPERATOR;
use bailiwick_envelope::SigningKey;
use bailiwick_tests::shared::Shared;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, inside, ip, phone, window};
use bailiwick_tlog::NoteVerifier;
use serde::Deserialize;

static CLUSTER: Shared = Shared::new();

const ACCOUNT: &str = "canary-account-7731";
const PHONE: &str = "33698765432";
const ADDRESS: &str = "2001:db8:77::31";
/// A log line with identifiers, as another program might write it into a service's log.
const FOREIGN: &str = "GET /?n=+33698765432 from 203.0.113.77:5555, then [2001:db8:77::31]:443";
const COMMENT: &str = "canary-hunter2";

#[derive(Debug, Deserialize)]
struct Line {
    level: String,
    check: String,
    found: String,
    remedy: String,
}

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

fn run(arguments: &[&str]) -> anyhow::Result<Output> {
    let ran = Command::new(binary())
        .args(arguments)
        .stdin(Stdio::null())
        .output()?;
    Ok(ran)
}

fn path(path: &Path) -> anyhow::Result<&str> {
    path.to_str().context("the path is text")
}

fn config_of(cluster: &Running, name: &str) -> PathBuf {
    cluster.root().join(name).join(format!("{name}.toml"))
}

fn diagnose(config: &Path) -> anyhow::Result<(Option<i32>, Vec<Line>)> {
    let config = path(config)?;
    let ran = run(&[
        "--output", "json", "operator", "diagnose", "--config", config,
    ])?;
    let lines = serde_json::from_slice(&ran.stdout)
        .with_context(|| String::from_utf8_lossy(&ran.stderr).into_owned())?;
    Ok((ran.status.code(), lines))
}

fn check(config: &Path) -> anyhow::Result<(Option<i32>, String)> {
    let ran = run(&["config", "check", path(config)?])?;
    let said = [ran.stdout, ran.stderr].concat();
    Ok((
        ran.status.code(),
        String::from_utf8_lossy(&said).into_owned(),
    ))
}

/// Returns the worst level among the results of `check` whose finding contains `words`.
fn level<'a>(lines: &'a [Line], check: &str, words: &str) -> Option<&'a str> {
    let mut levels: Vec<&str> = lines
        .iter()
        .filter(|line| line.check == check && line.found.contains(words))
        .map(|line| line.level.as_str())
        .collect();
    levels.sort_by_key(|level| {
        ["fail", "warn", "ok"]
            .iter()
            .position(|known| known == level)
    });
    levels.first().copied()
}

/// Writes a changed copy of a service's configuration next to the original, and returns its path.
fn write_changed_config(
    cluster: &Running,
    name: &str,
    change: impl FnOnce(&str) -> String,
) -> anyhow::Result<PathBuf> {
    let config = config_of(cluster, name);
    let text = std::fs::read_to_string(&config)?;
    let after = change(&text);
    ensure!(after != text, "the change changes something");
    let copy = config.with_file_name("changed.toml");
    std::fs::write(&copy, after)?;
    Ok(copy)
}

/// Returns the first diagnosis that does not find the service waiting to become ready. A service
/// waits during each election, which an earlier story or a stall of the machine can cause.
async fn diagnose_when_ready(cluster: &Running, name: &str) -> anyhow::Result<Vec<Line>> {
    eventually("a ready service", PATIENCE, || async {
        let diagnosis = diagnose(&config_of(cluster, name)).map(|(_, lines)| lines);
        if let Ok(lines) = &diagnosis {
            ensure!(level(lines, "service", "") != Some("warn"), "{lines:?}");
        }
        Ok(Some(diagnosis))
    })
    .await?
}

/// All checks pass, except those that depend on the machine that runs the test.
#[tokio::test(flavor = "multi_thread")]
async fn healthy_service_passes_diagnosis() -> anyhow::Result<()> {
    CLUSTER
        .story(binary(), async |cluster| {
            for name in ["vault-1", "workflow-1", "edge-1"] {
                let lines = diagnose_when_ready(cluster, name).await?;
                for line in &lines {
                    let of_machine = ["disk", "clock"].contains(&line.check.as_str());
                    let slow = line.level == "warn" && line.check == "peers";
                    ensure!(line.level == "ok" || of_machine || slow, "{name}: {line:?}");
                    ensure!((line.level == "ok") == line.remedy.is_empty(), "{line:?}");
                }

                for check in [
                    "permissions",
                    "files",
                    "certificate",
                    "ports",
                    "service",
                    "peers",
                    "disk",
                    "clock",
                ] {
                    ensure!(
                        level(&lines, check, "").is_some(),
                        "{name}: no line of {check}"
                    );
                }

                let peers = lines.iter().filter(|line| line.check == "peers").count();
                ensure!(peers >= 3, "{name}: {lines:?}");
                let (code, said) = check(&config_of(cluster, name))?;
                ensure!(code == Some(0), "{name}: {said}");
            }

            let (_, lines) = diagnose(&config_of(cluster, "vault-1"))?;
            ensure!(level(&lines, "write-ahead log", "segments") == Some("ok"));
            ensure!(
                level(&lines, "versions", "all peers run") == Some("ok"),
                "{lines:?}"
            );
            Ok(())
        })
        .await
}

/// Each common problem gets its own line of output, and an exit code that scripts can check.
#[tokio::test(flavor = "multi_thread")]
async fn diagnosis_reports_each_problem() -> anyhow::Result<()> {
    CLUSTER
        .story(binary(), async |cluster| {
            // A peer is down.
            let address = format!("127.0.0.1:{}", cluster.stage.layout.ports().vault(3));
            cluster.stage.stop("vault-3").map_err(failed)?;

            let (code, lines) = diagnose(&config_of(cluster, "vault-1"))?;
            ensure!(code == Some(1), "{code:?}: {lines:?}");
            ensure!(
                level(&lines, "peers", &address) == Some("fail"),
                "{lines:?}"
            );

            // A stopped vault's write-ahead log lacks a segment.
            let wal = cluster.root().join("vault-3/data/wal");
            let segment = std::fs::read_dir(&wal)?
                .next()
                .context("a segment")??
                .path();

            let aside = wal.with_file_name("aside");
            std::fs::rename(&segment, &aside)?;
            let (_, lines) = diagnose(&config_of(cluster, "vault-3"))?;
            ensure!(
                level(&lines, "write-ahead log", "no segment") == Some("fail"),
                "{lines:?}"
            );

            std::fs::rename(&aside, &segment)?;
            cluster.stage.start_one("vault-3").map_err(failed)?;
            cluster.ready("vault-3").await?;

            // A private key is readable by other users.
            let key = cluster.root().join("tls/vault-1.key");
            std::fs::set_permissions(&key, PermissionsExt::from_mode(0o644))?;

            let (code, said) = check(&config_of(cluster, "vault-1"))?;
            std::fs::set_permissions(&key, PermissionsExt::from_mode(0o600))?;
            ensure!(
                code == Some(1) && said.contains("mode 644"),
                "{code:?}: {said}"
            );
            Ok(())
        })
        .await
}

/// This machine's clock is set an hour ahead. The diagnosis compares it with the vaults' clocks,
/// which agree with each other.
#[cfg(feature = "tools")]
#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_differs_from_the_others_is_named() -> anyhow::Result<()> {
    CLUSTER
        .story(binary(), async |cluster| {
            let (clocks, program) = bailiwick_tests::clocks::Clocks::around(binary())?;
            clocks.forward(1)?;
            for name in ["vault-1", "workflow-1"] {
                let config = config_of(cluster, name);
                let verb = ["--output", "json", "operator", "diagnose", "--config"];
                let ran = Command::new(&program).args(verb).arg(config).output()?;
                let lines: Vec<Line> = serde_json::from_slice(&ran.stdout)?;
                let found = level(&lines, "clock", "this machine's clock is wrong");
                ensure!(found == Some("fail"), "{name}: {lines:?}");
            }

            let (_, lines) = diagnose(&config_of(cluster, "edge-1"))?;
            let found = level(
                &lines,
                "clock",
                "it agrees with the clocks of 6 vault nodes",
            );
            ensure!(found == Some("ok"), "{lines:?}");
            Ok(())
        })
        .await
}

/// Checks that a vault with an error in a setting that only leaders use exits before it joins any
/// group or votes. In OpenBao 2.7.2, nodes with differing configurations were elected and then
/// failed, one after another.
fn leader_settings_are_checked_at_startup(cluster: &Running) -> anyhow::Result<()> {
    let key = SigningKey::from_bytes(&[1; 32]).verifying_key();
    let key = NoteVerifier::cosigner("witness.example", key)?;
    let data = tempfile::tempdir()?;
    let unusable = write_changed_config(cluster, "vault-1", |text| {
        let text = text.replace("data = \"data\"", &format!("data = {:?}", data.path()));
        format!("{text}\n[[witnesses]]\nurl = \"nowhere\"\nkey = \"{key}\"\n")
    })?;

    // If the vault did start, it would exit successfully as soon as its standard input closes.
    let options = ["vault", "--exit-with-parent", "--config", path(&unusable)?];
    let ran = run(&options)?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(
        !ran.status.success() && said.contains("witnesses: "),
        "{}: {said}",
        ran.status
    );
    ensure!(!said.contains("vault node is up"), "{said}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_configuration_is_not_run() -> anyhow::Result<()> {
    CLUSTER
        .story(binary(), async |cluster| {
            // The configuration uses another vault's certificate.
            let other = write_changed_config(cluster, "vault-1", |text| {
                text.replace("tls/vault-1.", "tls/vault-2.")
            })?;
            let (code, said) = check(&other)?;
            ensure!(code == Some(1), "{code:?}: {said}");
            ensure!(
                said.contains("vault/eu/vault-2, but the configuration"),
                "{said}"
            );

            // The configuration has an unknown key, or names a missing file.
            let unknown =
                write_changed_config(cluster, "edge-1", |text| format!("lane = 3\n{text}"))?;
            let (code, said) = check(&unknown)?;
            ensure!(code == Some(2) && said.contains("lane"), "{code:?}: {said}");

            let missing = write_changed_config(cluster, "workflow-1", |text| {
                text.replace("trust.toml", "no-such-trust.toml")
            })?;
            let (code, said) = check(&missing)?;
            ensure!(
                code == Some(1) && said.contains("no-such-trust.toml"),
                "{code:?}: {said}"
            );

            // The port is in use by another program.
            let taken = std::net::TcpListener::bind("127.0.0.1:0")?;
            let port = taken.local_addr()?.to_string();
            let listen = format!("127.0.0.1:{}", cluster.stage.layout.ports().edge());
            let busy =
                write_changed_config(cluster, "edge-1", |text| text.replace(&listen, &port))?;
            let (code, said) = check(&busy)?;
            ensure!(
                code == Some(1) && said.contains("another program"),
                "{code:?}: {said}"
            );

            // A port that the service itself is using is no error.
            let (code, said) = check(&config_of(cluster, "edge-1"))?;
            ensure!(
                code == Some(0) && said.contains("in use by this service"),
                "{code:?}: {said}"
            );
            leader_settings_are_checked_at_startup(cluster)
        })
        .await
}

/// Returns all files under a folder, recursively.
fn files(folder: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path)
            } else {
                found.push(path)
            }
        }
    }
    Ok(found)
}

/// Returns the strings that must not appear in a bundle: the planted canaries, and every line of
/// every private key.
fn secrets(cluster: &Running) -> anyhow::Result<Vec<String>> {
    let mut secrets: Vec<String> = [ACCOUNT, PHONE, ADDRESS, "203.0.113.77", COMMENT]
        .map(str::to_owned)
        .into();
    for file in files(cluster.root())? {
        if file.extension().is_some_and(|extension| extension == "key") {
            secrets.extend(
                std::fs::read_to_string(&file)?
                    .lines()
                    .filter(|line| line.len() > 20 && !line.starts_with("---"))
                    .map(str::to_owned),
            );
        }
    }
    ensure!(secrets.len() > 20, "there are keys: {}", secrets.len());
    Ok(secrets)
}

/// The test plants a subject's records, the resulting log lines, a comment with a password, and
/// another program's log line. None of these identifiers or secrets may appear in the bundle.
#[tokio::test(flavor = "multi_thread")]
async fn no_canary_in_a_bundle() -> anyhow::Result<()> {
    CLUSTER
        .story(binary(), async |cluster| {
            let at = inside(window(), 3);
            let number = format!("+{PHONE}");
            let records = vec![
                phone(ACCOUNT, "FR", &number, &at),
                ip(ACCOUNT, "FR", ADDRESS, 4040, &at),
            ];
            cluster.put(records).await?;

            let log = cluster.root().join("logs/edge-1.log");
            let copy = cluster.root().join("edge-1-copy.log");
            let text = std::fs::read_to_string(&log)?;
            std::fs::write(&copy, format!("{text}{FOREIGN}\n"))?;

            let vault = write_changed_config(cluster, "vault-1", |text| {
                format!("# password: {COMMENT}\n{text}")
            })?;
            let bundle = cluster.root().join("bundle");
            let profile = cluster.stage.layout.profile(OPERATOR);
            let edge = config_of(cluster, "edge-1");
            let approver = config_of(cluster, "workflow-1");
            let ran = run(&[
                "--profile",
                path(&profile)?,
                "operator",
                "debug",
                "--out",
                path(&bundle)?,
                "--config",
                path(&vault)?,
                "--config",
                path(&edge)?,
                "--config",
                path(&approver)?,
                "--log",
                path(&copy)?,
            ])?;
            ensure!(ran.status.success(), "{ran:?}");

            let secrets = secrets(cluster)?;
            let written = files(&bundle)?;
            ensure!(written.len() >= 18, "{written:?}");

            let mut all = String::new();
            for file in &written {
                let mode = std::fs::metadata(file)?.permissions().mode() & 0o777;
                ensure!(mode == 0o600, "{}: {mode:o}", file.display());
                let text = std::fs::read_to_string(file)?;
                for secret in &secrets {
                    ensure!(
                        !text.contains(secret.as_str()),
                        "{}: {secret}",
                        file.display()
                    );
                }

                all.push_str(&text);
            }

            // Control: the bundle has useful content, and the search does find secrets in the
            // original log.
            for wanted in [
                "[address]",
                "[number]",
                "edge is up",
                "bailiwick_group_leading",
                "\"standing\":\"active\"",
                "listen = ",
                "note.key",
                "\"check\"",
            ] {
                ensure!(all.contains(wanted), "the bundle lacks {wanted}");
            }

            let log = std::fs::read_to_string(&copy)?;
            ensure!(secrets.iter().any(|secret| log.contains(secret.as_str())));

            // An existing bundle is not overwritten.
            let again = run(&[
                "operator",
                "debug",
                "--out",
                path(&bundle)?,
                "--config",
                path(&edge)?,
            ])?;
            ensure!(again.status.code() == Some(2), "{again:?}");
            Ok(())
        })
        .await
}
