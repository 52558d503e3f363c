//! Tests an approver whose keys are wrapped by a key inside a PKCS#11 token. It wraps its keys,
//! starts and releases with the token. Without the token it does not start, and reveals nothing.
//!
//! The token is the software token SoftHSM, which `.ci/tools` unpacks.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use anyhow::{Context, ensure};
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_tests::{Running, failed, french_cluster, inside, phone, window};

/// The approver with the token. `OFF` is stopped, so that this one's shares are needed.
const HOLDER: &str = "workflow-1";
const OFF: &str = "workflow-3";
/// The environment variable with the path of SoftHSM's configuration.
const CONFIGURATION: &str = "SOFTHSM2_CONF";

/// A software token in a folder of its own.
struct Token {
    folder: PathBuf,
    module: PathBuf,
    tools: PathBuf,
}

impl Token {
    fn find() -> anyhow::Result<(PathBuf, PathBuf)> {
        let unpacked = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/tools/softhsm");
        for root in [unpacked, PathBuf::from("/")] {
            let module = root.join("usr/lib/softhsm/libsofthsm2.so");
            if module.exists() {
                return Ok((module, root.join("usr/bin/softhsm2-util")));
            }
        }
        anyhow::bail!("SoftHSM is missing: `bash .ci/tools` unpacks Debian's packages")
    }

    /// Writes SoftHSM's configuration and a PIN file, and creates a token.
    fn make(folder: PathBuf) -> anyhow::Result<Self> {
        let (module, tools) = Self::find()?;
        std::fs::create_dir_all(folder.join("tokens"))?;
        let tokens = folder.join("tokens").display().to_string();
        std::fs::write(
            folder.join("softhsm2.conf"),
            format!(
                "directories.tokendir = {tokens}\nobjectstore.backend = file\nlog.level = ERROR\n"
            ),
        )?;

        std::fs::write(folder.join("pin"), "4321-token\n")?;
        let token = Self {
            folder,
            module,
            tools,
        };
        token.initialise()?;

        Ok(token)
    }

    /// Creates an empty token with the label `bailiwick`.
    fn initialise(&self) -> anyhow::Result<()> {
        let output = self
            .command(&self.tools)
            .args(["--init-token", "--free", "--label", "bailiwick"])
            .args(["--so-pin", "87654321", "--pin", "4321-token", "--module"])
            .arg(&self.module)
            .output()
            .context("make a token")?;
        ensure!(output.status.success(), "{}", output_text(&output));
        Ok(())
    }

    /// Runs an approver that must fail to start, and returns its exit code and output.
    fn refused(&self, config: &Path) -> anyhow::Result<(Option<i32>, String)> {
        let mut command = self.command(Path::new(binary()));
        command.args(["approver", "--config"]).arg(config);
        let ended = command.output()?;
        ensure!(!ended.status.success(), "it starts without its key");
        Ok((ended.status.code(), output_text(&ended)))
    }

    fn write_pin(&self, pin: &str) -> anyhow::Result<()> {
        Ok(std::fs::write(self.folder.join("pin"), format!("{pin}\n"))?)
    }

    /// Sets and clears PKCS#11 flags in the token's file. SoftHSM never locks a token itself, but
    /// it reports the flags that its files contain.
    fn set_flags(&self, set: u64, clear: u64) -> anyhow::Result<()> {
        /// SoftHSM's attribute id for a token's flags, followed by its type code for a number.
        const FLAGS: [u64; 2] = [0x8000_534B, 2];
        let file = std::fs::read_dir(self.folder.join("tokens"))?
            .next()
            .context("a token")??
            .path()
            .join("token.object");
        let mut bytes = std::fs::read(&file)?;

        let mark = FLAGS.map(u64::to_be_bytes).concat();
        let at = bytes
            .windows(mark.len())
            .position(|place| place == mark)
            .context("flags")?
            + mark.len();
        let value: [u8; 8] = bytes[at..at + 8].try_into()?;
        let value = u64::from_be_bytes(value) & !clear | set;
        bytes[at..at + 8].copy_from_slice(&value.to_be_bytes());

        Ok(std::fs::write(&file, bytes)?)
    }

    fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        command.env(CONFIGURATION, self.folder.join("softhsm2.conf"));
        command
    }

    fn wrap(&self, data: &Path, more: &[&str]) -> anyhow::Result<Output> {
        let mut command = self.command(Path::new(binary()));
        command
            .args(["key", "wrap", "--data"])
            .arg(data)
            .arg("--pkcs11-module")
            .arg(&self.module)
            .args(["--token", "bailiwick", "--token-key", "wrapping"])
            .arg("--pin-file")
            .arg(self.folder.join("pin"))
            .args(more);
        command.output().context("key wrap")
    }
}

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

fn output_text(output: &Output) -> String {
    let text = [&output.stdout[..], &output.stderr[..]].concat();
    String::from_utf8_lossy(&text).into_owned()
}

/// Runs this test again in a child process with SoftHSM's configuration set. SoftHSM reads that
/// path from the environment, which a program can safely change only for its children.
fn with_token(folder: &Path) -> anyhow::Result<()> {
    let mut command = Command::new(std::env::current_exe()?);
    command.env(CONFIGURATION, folder.join("softhsm2.conf"));
    bailiwick_tests::namespace::run_again(command)
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_rest_under_a_token() -> anyhow::Result<()> {
    match std::env::var_os(CONFIGURATION) {
        Some(configuration) => {
            let folder = Path::new(&configuration).parent().context("a folder")?;
            story(folder.to_owned()).await
        }
        None => with_token(tempfile::tempdir()?.path()),
    }
}

async fn story(folder: PathBuf) -> anyhow::Result<()> {
    let token = Token::make(folder)?;
    let mut running = french_cluster(binary()).await?;
    let at = inside(window(), 5);
    running
        .put(vec![phone("alice", "FR", "+33612345678", &at)])
        .await?;
    running.stage.stop(OFF).map_err(failed)?;
    running.stage.stop(HOLDER).map_err(failed)?;

    let path = running.root().join(HOLDER).join(format!("{HOLDER}.toml"));
    let data = ApproverConfig::load(&path)?.data;

    refuses_wrong_pin_and_label(&token, &data)?;
    let wrapped = token.wrap(&data, &["--yes"])?;
    ensure!(wrapped.status.success(), "{}", output_text(&wrapped));
    ensure!(
        output_text(&wrapped).contains("never leaves the token"),
        "says what it protects"
    );

    let module = token.module.display();
    let pin = token.folder.join("pin").display().to_string();
    let line = format!(
        "wrapping = {{ pkcs11 = {{ module = \"{module}\", token = \"bailiwick\", key = \"wrapping\", \
         pin-file = \"{pin}\" }} }}\n"
    );

    let config = std::fs::read_to_string(&path)?;
    std::fs::write(&path, format!("{line}{config}"))?;
    running.stage.start_one(HOLDER).map_err(failed)?;
    running.ready(HOLDER).await?;
    opens(&running).await?;

    running.stage.stop(HOLDER).map_err(failed)?;
    spares_the_last_attempts(&token, &path)?;

    // Remove the token, as for a stolen disk or a machine without its token.
    std::fs::rename(token.folder.join("tokens"), token.folder.join("taken"))?;
    std::fs::create_dir(token.folder.join("tokens"))?;

    let (_, text) = token.refused(&path)?;
    ensure!(text.contains("0 tokens have the label bailiwick"), "{text}");

    // Another token with the same label does not work, because a new key could not unwrap these
    // keys.
    token.initialise()?;

    let (_, text) = token.refused(&path)?;
    ensure!(
        text.contains("0 secret keys on the token have the label wrapping"),
        "{text}"
    );
    Ok(())
}

/// Checks that an approver does not use up the token's PIN attempts. A service manager restarts it
/// again and again, and a token counts wrong PINs.
fn spares_the_last_attempts(token: &Token, config: &Path) -> anyhow::Result<()> {
    const USER_PIN_FINAL_TRY: u64 = 0x2_0000;
    const USER_PIN_LOCKED: u64 = 0x4_0000;
    token.write_pin("0000")?;

    let (code, text) = token.refused(config)?;
    ensure!(
        code == Some(5) && text.contains("refused the PIN"),
        "{text}"
    );

    let (code, text) = token.refused(config)?;
    ensure!(
        code == Some(5) && text.contains("not tried again"),
        "{text}"
    );

    // The right PIN would reset the count, but the approver cannot know that it is right before
    // trying it.
    token.write_pin("4321-token")?;
    token.set_flags(USER_PIN_FINAL_TRY, 0)?;

    let (code, text) = token.refused(config)?;
    ensure!(
        code == Some(5) && text.contains("one more wrong PIN"),
        "{text}"
    );

    token.set_flags(USER_PIN_LOCKED, USER_PIN_FINAL_TRY)?;
    let (code, text) = token.refused(config)?;
    ensure!(code == Some(5) && text.contains("is locked"), "{text}");
    token.set_flags(0, USER_PIN_LOCKED)
}

fn refuses_wrong_pin_and_label(token: &Token, data: &Path) -> anyhow::Result<()> {
    token.write_pin("0000")?;
    let refused = token.wrap(data, &["--yes"])?;
    ensure!(!refused.status.success(), "a wrong PIN wraps");
    ensure!(
        output_text(&refused).contains("refused the PIN"),
        "{}",
        output_text(&refused)
    );
    ensure!(!data.join("wrapping").exists(), "a note of no master");
    token.write_pin("4321-token")
}

/// Checks that a record opens. The quorum is two of three and one approver is stopped, so the
/// approver with the token must take part.
async fn opens(running: &Running) -> anyhow::Result<()> {
    let request = running.request("alice", "token-1").await?.id;
    running
        .approve(request, &["anna", "ben", "dora", "emil"])
        .await?;
    let values = running.values(request).await?;
    ensure!(values == ["+33612345678"], "{values:?}");
    Ok(())
}
