//! A new reviewer enrols at a console as members run it: `bailiwick console`, beside their approver. An operator invites her, and
//! she makes her two passkeys in the browser. Whoever keeps the trust file compares the digits. Until that file names her passkey,
//! she reads cases and decides nothing. The console's log names neither her nor a case.

use std::path::PathBuf;

use anyhow::{Context, ensure};
use bailiwick_cli::dev::layout::{CONSOLE_SOCKET, Layout};
use bailiwick_cli::dev::ports::Ports;
use bailiwick_tests::development::Development;
use bailiwick_tests::{Group, ending, eventually};
use serde_json::Value;

use super::{ANSWERED, CASE, SIGN, Story, said};

const PERSON: &str = "xenia";
/// The member that she reviews for.
const MEMBER: &str = "workflow-1";
const CODE: &str = "#code";
const CONTINUE: &str = "form[action$='/enrol'] button";
const MAKE: &str = "form[data-passkey='make'] button";
const TRY: &str = "form[data-passkey=''] button";
const SIGN_IN: &str = "main a[href$='/sign-in']";
/// For whoever keeps the trust file.
const COMMAND: &str = ".steps pre";
const DIGITS: &str = ".digits";
/// Why she cannot decide.
const OBSTACLE: &str = ".side .note";

/// A console of its own. It ends with this.
struct MemberConsole {
    config: PathBuf,
    log: PathBuf,
    origin: String,
    _process: Group,
}

impl MemberConsole {
    async fn start(layout: &Layout) -> anyhow::Result<Self> {
        let ports = layout.ports();
        // A development cluster leaves the next ports free.
        let port = ports.base() + Ports::SPAN;
        let folder = layout.root().join("console-1");
        std::fs::create_dir(&folder)?;
        let (config, log) = (folder.join("console.toml"), folder.join("log"));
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
        eventually("the member's console", ANSWERED, || async {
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

    /// What an operator gives a person.
    async fn invite(&self, person: &str) -> anyhow::Result<Value> {
        let config = self.config.to_str().context("a path")?;
        said(["console", "invite", person, "--config", config]).await
    }
}

impl Story<'_> {
    /// `case` is its address at another console of the same member.
    pub(crate) async fn new_reviewer(
        &mut self,
        cluster: &Development,
        case: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let console = MemberConsole::start(&cluster.layout).await?;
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
        browser.find(CASE).await?;
        browser
            .open(&format!("{}/cases/{id}", console.origin))
            .await?;
        let told = browser.find(OBSTACLE).await?.text().await?;
        let expected = "trust file does not name your passkey";
        ensure!(told.contains(expected), "{told}");
        authenticator.remove().await?;

        let log = std::fs::read_to_string(&console.log)?;
        ensure!(log.contains("/cases/{jurisdiction}/{request}"), "{log}");
        let (_, request) = id.split_once('/').context("a request")?;
        for name in [request, code, PERSON] {
            ensure!(!log.contains(name), "{name}: {log}");
        }
        Ok(())
    }

    /// The keeper of the trust file runs the command that the page shows, and sees the same digits.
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
