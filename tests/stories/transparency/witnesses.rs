//! Runs witnesses as separate processes: Bailiwick's own, and the independent `aics-witness`, which
//! `.ci/tools` installs.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};
use bailiwick_daemon::files::write_secret;
use bailiwick_devcluster::ceremony::wait_ready;
use bailiwick_tests::http::get;
use bailiwick_tests::{PATIENCE, eventually, failed};
use bailiwick_tlog::{LogPolicy, NoteVerifier};
use ed25519_dalek::SigningKey;

const BINARY: &str = env!("CARGO_BIN_EXE_bailiwick-process");
const KEY: [u8; 32] = [77; 32];
const OTHER_KEY: [u8; 32] = [78; 32];

/// The name of Bailiwick's own witness.
pub(crate) const WITNESS: &str = "witness.example";
/// The name of the independent witness.
pub(crate) const OTHER: &str = "other.example/w1";

/// Returns the public key of Bailiwick's own witness.
pub(crate) fn witness_key() -> anyhow::Result<NoteVerifier> {
    let key = SigningKey::from_bytes(&KEY).verifying_key();
    Ok(NoteVerifier::cosigner(WITNESS, key)?)
}

/// Returns the public key of the independent witness.
pub(crate) fn other_key() -> anyhow::Result<NoteVerifier> {
    let key = SigningKey::from_bytes(&OTHER_KEY).verifying_key();
    Ok(NoteVerifier::cosigner(OTHER, key)?)
}

/// Returns the path of a third-party transparency log tool that `.ci/tools` has installed.
pub(crate) fn tool(name: &str) -> PathBuf {
    let tools = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/tools/tlog/bin");
    tools.join(name)
}

/// A process that is killed on drop.
pub(crate) struct Process(Child);

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Starts Bailiwick's witness for the log that `policy` describes. It keeps its state in `root`,
/// which is created if it is missing.
pub(crate) async fn start(
    root: &Path,
    port: u16,
    health: u16,
    policy: &LogPolicy,
) -> anyhow::Result<Process> {
    if !root.exists() {
        std::fs::create_dir(root)?;
        write_secret(&root.join("witness.key"), &KEY)?;
        let keys: Vec<String> = policy
            .logs()
            .iter()
            .map(|key| format!("\"{key}\""))
            .collect();
        let config = format!(
            "name = \"{WITNESS}\"\nkey = \"witness.key\"\ndata = \"data\"\n\
             listen = \"127.0.0.1:{port}\"\nhealth = \"127.0.0.1:{health}\"\n\
             [[logs]]\norigin = \"{}\"\nkeys = [{}]\n",
            policy.origin(),
            keys.join(", ")
        );
        std::fs::write(root.join("witness.toml"), config)?;
    }

    let log = File::create(root.join("log"))?;
    let child = Command::new(BINARY)
        .args(["witness", "--exit-with-parent", "--config"])
        .arg(root.join("witness.toml"))
        .stdin(Stdio::piped())
        .stdout(log.try_clone()?)
        .stderr(log)
        .spawn()?;
    let process = Process(child);

    wait_ready("the witness", health, "/readyz")
        .await
        .map_err(failed)?;
    Ok(process)
}

/// Starts the independent witness for the log that `policy` describes, in the new folder `root`.
pub(crate) async fn start_other(
    root: &Path,
    port: u16,
    policy: &LogPolicy,
) -> anyhow::Result<Process> {
    std::fs::create_dir(root)?;
    let keys = policy.logs().iter().map(NoteVerifier::to_vkey);
    let config = serde_json::json!({
        "witness": { "name": OTHER, "listen": format!("127.0.0.1:{port}") },
        "logs": [{ "origin": policy.origin(), "vkeys": keys.collect::<Vec<_>>() }],
    });
    std::fs::write(root.join("witness.json"), config.to_string())?;

    let witness = |verb: &str| {
        let mut command = Command::new(tool("aics-witness"));
        command
            .args([verb, "--config"])
            .arg(root.join("witness.json"))
            .env("WITNESS_SEED_HEX", hex::encode(OTHER_KEY));
        command
    };

    let made = witness("init")
        .arg("--new-database")
        .output()
        .context("aics-witness does not run; install it: bash .ci/tools")?;
    let named = String::from_utf8(made.stdout)?;
    let wrong = String::from_utf8_lossy(&made.stderr);
    ensure!(
        named.trim_end() == other_key()?.to_vkey(),
        "it calls itself {named}{wrong}"
    );

    let log = File::create(root.join("log"))?;
    let child = witness("serve")
        .stdin(Stdio::null())
        .stdout(log.try_clone()?)
        .stderr(log)
        .spawn()?;
    let process = Process(child);
    eventually("the other witness", PATIENCE, || async {
        let answer = get(port, "/healthz").await;
        Ok(answer.is_ok_and(|(status, _)| status == 200).then_some(()))
    })
    .await?;

    Ok(process)
}
