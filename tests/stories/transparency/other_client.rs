//! Tests interoperability with `aics-tlog` and the client of `aics-witness`, which are independent
//! implementations of the same C2SP specifications. They read, verify and follow a published log,
//! and call Bailiwick's witness like any other.

use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_tests::free_ports;
use bailiwick_tests::published::{leaves, policy, publish, serve};
use bailiwick_tlog::NoteVerifier;
use tokio::process::Command;

use super::witnesses::{start, tool, witness_key};

const LEAVES: usize = 900;
const EARLIER: usize = 300;

/// The keys that the client trusts: a log's key, and the witnesses that must all have cosigned.
pub(crate) struct TrustedKeys<'a> {
    pub(crate) log: &'a NoteVerifier,
    pub(crate) witnesses: &'a [NoteVerifier],
}

impl TrustedKeys<'_> {
    /// Runs an `aics-tlog` command against the log at `address`. Returns whether it succeeded, and
    /// its output.
    pub(crate) async fn ask(
        &self,
        verb: &str,
        address: &str,
        more: &[&str],
    ) -> anyhow::Result<(bool, String)> {
        let mut command = Command::new(tool("aics-tlog"));
        command.args([verb, "--tiles", address, "--log-key", &self.log.to_vkey()]);
        command.args(["--quorum", &self.witnesses.len().to_string()]);
        for witness in self.witnesses {
            command.args(["--witness-key", &witness.to_vkey()]);
        }
        run_client(command.args(more)).await
    }
}

async fn run_client(command: &mut Command) -> anyhow::Result<(bool, String)> {
    let output = command
        .output()
        .await
        .context("a client of other logs does not run; install it: bash .ci/tools")?;
    let said = [output.stdout, output.stderr].concat();
    Ok((output.status.success(), String::from_utf8(said)?))
}

fn text(path: &Path) -> anyhow::Result<&str> {
    path.to_str().context("a path in UTF-8")
}

#[tokio::test]
async fn another_client_reads_and_follows_a_log() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let at = |name: &str| folder.path().join(name);
    let log = at("log");
    let first = at("first");
    let entry = at("entry");
    let now = bailiwick_client::now().seconds();
    let mut history = leaves(LEAVES as u64);
    publish(&log, &history[..EARLIER], now)?;

    let address = serve(&log).await?;
    let policy = policy()?;
    let witnesses: Vec<_> = policy
        .witnesses()
        .iter()
        .map(|witness| witness.verifier.clone())
        .collect();
    let believed = TrustedKeys {
        log: &policy.logs()[0],
        witnesses: &witnesses,
    };

    let keep = ["--save-checkpoint", text(&first)?];
    let (holds, said) = believed.ask("verify-checkpoint", &address, &keep).await?;
    ensure!(holds, "{said}");

    for index in [0, 255, EARLIER - 1] {
        let number = index.to_string();
        let wanted = ["--index", &number, "--entry-out", text(&entry)?];
        let (holds, said) = believed.ask("verify-inclusion", &address, &wanted).await?;
        ensure!(
            holds && std::fs::read(&entry)? == history[index],
            "leaf {index}: {said}"
        );
    }

    publish(&log, &history, now)?;
    let earlier = ["--old-checkpoint", text(&first)?];
    let (holds, said) = believed
        .ask("verify-consistency", &address, &earlier)
        .await?;
    ensure!(holds, "it has grown: {said}");

    history[7] = b"another".to_vec();
    publish(&log, &history, now)?;
    let (holds, said) = believed
        .ask("verify-consistency", &address, &earlier)
        .await?;
    ensure!(!holds && said.contains("rewritten"), "{said}");
    Ok(())
}

/// The client starts from an outdated size, gets the current one from the witness, and verifies the
/// cosignature. A different history is refused as the specification requires.
#[tokio::test]
async fn another_client_asks_our_witness() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let at = |name: &str| folder.path().join(name);
    let history = leaves(LEAVES as u64);
    let mut other = history.clone();
    other[7] = b"another".to_vec();

    let now = bailiwick_client::now().seconds();

    // The tiles that remain are those of the last log published here.
    for (name, leaves) in [
        ("forked", &other[..]),
        ("earlier", &history[..EARLIER]),
        ("latest", &history[..]),
    ] {
        let note = publish(&at("log"), leaves, now)?;
        std::fs::write(at(name), note.to_text())?;
    }

    let port = free_ports()?;
    let _process = start(&at("witness"), port, port + 1, &policy()?).await?;
    let key = witness_key()?.to_vkey();
    let ask = async |checkpoints: &[&str]| {
        let script =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("stories/transparency/ask_witness.py");
        let mut client = Command::new(tool("python"));
        client.arg(script).arg(format!("http://127.0.0.1:{port}"));
        client.arg(&key).arg(at("log"));
        client.args(checkpoints.iter().map(|name| at(name)));
        run_client(&mut client).await
    };

    let (_, said) = ask(&["earlier"]).await?;
    ensure!(said == "cosigned\n", "{said}");
    let (_, said) = ask(&["latest", "forked"]).await?;
    ensure!(said == "cosigned\n422\n", "{said}");
    Ok(())
}
