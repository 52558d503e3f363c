//! Tests a new reviewer's enrolment at a production-style console: `bailiwick console`, running
//! next to an approver. An operator invites her, and she creates her two passkeys in the browser.
//! The trust file's owner compares the digits. She can read cases once that file names her, and
//! decide once it lists her passkey. The console's log names no case, and names her only when it
//! refuses her.

use std::fs::File;
use std::path::PathBuf;
use std::process::Stdio;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{CONSOLE_SOCKET, Layout};
use bailiwick_devcluster::ports::Ports;
use bailiwick_tests::development::Development;
use bailiwick_tests::{Group, ending, eventually};
use serde_json::Value;

use super::{PATIENCE, SIGN, Story, said};

const PERSON: &str = "xenia";
/// The approver for which the new reviewer decides.
const MEMBER: &str = "workflow-1";
const CODE: &str = "#code";
const CONTINUE: &str = "form[action$='/enrol'] button";
const MAKE: &str = "form[data-passkey='make'] button";
const TRY: &str = "form[data-passkey=''] button";
const SIGN_IN: &str = "main a[href$='/sign-in']";
/// A selector that matches once the browser has left the sign-in page.
const SIGNED_IN: &str = "main:not(:has(form))";
/// The selector of the command that the trust file's owner must run.
const COMMAND: &str = ".steps pre";
const DIGITS: &str = ".digits";
/// The selector of the note that explains why the reviewer cannot decide.
const OBSTACLE: &str = ".side .note";

/// A separate console process, which is killed on drop.
struct MemberConsole {
    config: PathBuf,
    log: PathBuf,
    origin: String,
    _process: Group,
}

impl MemberConsole {
    async fn start(layout: &Layout) -> anyhow::Result<Self> {
        let ports = layout.ports();

        // The ports just above a development cluster's range are free.
        let port = ports.base() + Ports::SPAN;
        let folder = layout.root().join("console-1");
        std::fs::create_dir(&folder)?;

        let config = folder.join("console.toml");
        let log = folder.join("log");
        let socket = layout.root().join(MEMBER).join(CONSOLE_SOCKET);
        let origin = format!("http://localhost:{port}");
        let text = format!(
            "name = \"console-1\"\nserves = \"approver\"\nsocket = \"{}\"\ndata = \"people\"\n\
             origin = \"{origin}\"\nlisten = \"127.0.0.1:{port}\"\n",
            socket.display()
        );
        std::fs::write(&config, text)?;

        let mut command = ending(env!("CARGO_BIN_EXE_bailiwick-process"));
        command.args(["console", "--config"]).arg(&config);
        let process = Group::start(command, &log)?;
        let told = || std::fs::read_to_string(&log);
        eventually("the member's console", PATIENCE, || async {
            Ok(told()?.contains("console is up").then_some(()))
        })
        .await
        .with_context(|| told().unwrap_or_default())?;

        Ok(Self {
            config,
            log,
            origin,
            _process: process,
        })
    }

    /// Checks that an invitation fails if its code cannot be printed.
    fn lose_invitations(&self, person: &str) -> anyhow::Result<()> {
        let (reader, closed_pipe) = std::io::pipe()?;
        drop(reader);
        let full_disk = File::options().write(true).open("/dev/full")?;
        for output in [Stdio::from(full_disk), closed_pipe.into()] {
            let ran = ending(env!("CARGO_BIN_EXE_bailiwick-process"))
                .args(["console", "invite", person, "--config"])
                .arg(&self.config)
                .stdout(output)
                .output()?;
            let said = String::from_utf8(ran.stderr)?;
            ensure!(
                ran.status.code() == Some(1) && said.contains("the invitation's code was lost"),
                "{said}"
            );
        }

        Ok(())
    }

    /// Invites a person as an operator does. Returns the invitation's code and page.
    async fn invite(&self, person: &str) -> anyhow::Result<Value> {
        let config = self.config.to_str().context("a path")?;
        said(["console", "invite", person, "--config", config]).await
    }
}

impl Story<'_> {
    /// Enrols a new reviewer, who then reads a case. `case` is the case's URL in another console of
    /// the same approver.
    pub(crate) async fn new_reviewer(
        &mut self,
        cluster: &Development,
        case: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let console = MemberConsole::start(&cluster.layout).await?;
        console.lose_invitations(PERSON)?;

        let invited = console.invite(PERSON).await?;
        let code = invited["code"].as_str().context("a code")?;
        let page = invited["page"].as_str().context("a page")?;

        let authenticator = browser.authenticator(true).await?;
        browser.open(page).await?;
        self.reach(CODE).await?;
        browser.press(code).await?;
        self.use_by_keys(CONTINUE).await?;

        for step in [MAKE, TRY, MAKE, TRY] {
            browser.find(step).await?;
            self.inspect("a step of the enrolment").await?;
            self.use_by_keys(step).await?;
        }

        self.compare_digits().await?;

        self.use_by_keys(SIGN_IN).await?;
        self.use_by_keys(SIGN).await?;
        let (_, id) = case.split_once("/cases/").context("a case's address")?;
        let case = format!("{}/cases/{id}", console.origin);
        browser.find(SIGNED_IN).await?;
        browser.open(&case).await?;

        let told = browser.find("h1").await?.text().await?;
        ensure!(told == "You do not have access", "{told}");
        let trust = cluster.layout.root().join(MEMBER).join("trust.toml");
        let before = std::fs::read_to_string(&trust)?;
        std::fs::write(&trust, before.replace("\"anna\"", &format!("\"{PERSON}\"")))?;
        browser.open(&case).await?;

        let told = browser.find(OBSTACLE).await?.text().await?;
        let expected = "trust file does not name your passkey";
        ensure!(told.contains(expected), "{told}");

        // A thread of its own writes the log.
        let log = eventually("the refusal in the log", PATIENCE, || async {
            let log = std::fs::read_to_string(&console.log)?;
            let has_page = log.contains("/cases/{jurisdiction}/{request}");
            ensure!(has_page && log.contains(PERSON), "{log}");
            Ok(Some(log))
        })
        .await?;

        let (_, request) = id.split_once('/').context("a request")?;
        let mut named = log.lines().filter(|line| line.contains(PERSON));
        let is_refusal = |line: &str| line.contains("access was refused");
        ensure!(named.all(is_refusal), "{log}");

        for name in [request, code] {
            ensure!(!log.contains(name), "{name}: {log}");
        }

        self.remove_reviewer(&console, &case).await?;
        std::fs::write(&trust, before)?;
        authenticator.remove().await
    }

    /// Removes the reviewer while she is signed in, and while the trust file still names her.
    async fn remove_reviewer(&mut self, console: &MemberConsole, case: &str) -> anyhow::Result<()> {
        let config = console.config.to_str().context("a path")?;
        let removed = said(["console", "remove", PERSON, "--config", config]).await?;
        ensure!(removed["passkeys"] == "2", "{removed}");

        self.browser.open(case).await?;
        let told = self.browser.find("h1").await?.text().await?;
        ensure!(told == "Sign in", "{told}");

        self.use_by_keys(SIGN).await?;
        self.browser.find(SIGNED_IN).await?;
        let told = self.browser.find("main").await?.text().await?;
        ensure!(told.contains("This passkey is not enrolled"), "{told}");
        Ok(())
    }

    /// Runs the command that the page shows for the trust file's owner, and checks that it prints
    /// the same digits.
    async fn compare_digits(&mut self) -> anyhow::Result<()> {
        let browser = self.browser;
        let digits = browser.find(DIGITS).await?.text().await?;
        let command = browser.find(COMMAND).await?.text().await?;
        self.inspect("the end of the enrolment").await?;
        let entry = said(command.split(' ').skip(1)).await?;
        ensure!(entry["compare"] == digits.as_str(), "{digits}: {entry}");
        let line = entry["reviewer"].as_str().context("a line")?;
        ensure!(line.contains(PERSON), "{line}");
        Ok(())
    }
}
