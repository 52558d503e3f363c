//! Reviewers decide in a browser: a court's order from its entry on the start page of `bailiwick dev` to the open answer, in the
//! consoles of two members of each committee, by the Tab and Enter keys alone. Then a clerk enters another one from its file. A
//! reviewer has second thoughts about that, so that the rights panel decides; everybody approves it, and the clerk takes its
//! answer, and a court annuls the order. A third order comes as courts send them, by e-mail. On its way the story inspects every page.
//!
//! Another story is about those who read: a new reviewer, people of other languages and time zones, and the public.

use std::ffi::OsStr;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::request::RequestView;
use bailiwick_cli::connect;
use bailiwick_cli::dev::console::example::{self, NUMBER};
use bailiwick_cli::dev::court;
use bailiwick_cli::dev::layout::{CLERK, INTAKE, Layout};
use bailiwick_cli::dev::passkeys::DevelopmentPasskey;
use bailiwick_cli::profile::Profile;
use bailiwick_client::intake::watch_request;
use bailiwick_policy::checklist::QUESTIONS;
use bailiwick_tests::browser::{Browser, ENTER, TAB};
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use bailiwick_types::{RequestId, RequestState};
use serde_json::{Value, json};

mod around;
mod inspection;
mod mailed;
mod new_reviewer;
mod pictures;
mod readers;
mod second_thoughts;

/// Pages that the documentation has pictures of.
const PICTURES: [&str; 5] = ["start", "queue", "case", "decide", "intake"];
/// How long a form may take to be answered.
const ANSWERED: Duration = Duration::from_secs(10);
/// How long members may take to release what everybody has approved.
const RELEASED: Duration = Duration::from_secs(20);
/// Elements on the longest page that take the focus, and some more.
const FOCUSABLE: usize = 80;

const ENTER_ORDER: &str = "form[action='/order'] button";
const CASE: &str = "a[href*='/cases/']";
const OPEN_ANSWER: &str = "form[action='/answer'] button";
/// Asks for the passkey.
const SIGN: &str = "form[data-passkey] button:not([data-development])";
/// Signs in its place, where `bailiwick dev` runs the console.
const DEVELOPMENT: &str = "button[data-development]";
/// Where the browser says why it did not sign.
const UNSIGNED: &str = "[data-trouble]:not(:empty)";
const APPROVE: &str = "button[value='approve']";
/// What a case's page says to whoever has just decided.
const LOGGED: &str = ".done[role='status']";
/// What it says of the answers that somebody types.
const KEPT: &str = "[data-status]:not(:empty)";
const FIRST_ANSWER: &str = "return document.querySelector('textarea').value;";

/// Where a clerk drops files, and has them read.
const FILES: &str = "#files";
const READ: &str = "form[action$='/orders'] button";
/// What a page says of an order that can be entered.
const READY: &str = "#verdict.done";
/// The findings of whoever has looked at everything and has no objection.
const FINDINGS: [&str; 3] = [
    "option[value='both']",
    "option[value='none']",
    "input[value='none']",
];
const ENTER_FILE: &str = "form[action$='/enter'] button";
const REQUEST: &str = "a[href*='/requests/']";
/// A request in the table of what the clerk has to do.
const TASK: &str = "table.cases a[href*='/requests/']";
/// Lets the reviewers approve what the clerk has entered, on the start page. Then that leads to the request.
const APPROVE_ENTERED: &str = "form[action='/approvals/clerk'] button";
const TAKE_ANSWER: &str = "form[action$='/answer'] button";
const PACKAGE: &str = "a[href*='/packages/']";
/// The first package, as text: nothing in it is compressed.
const DOWNLOAD: &str = "
const address = document.querySelector(arguments[0]).href;
return fetch(address).then((answer) => answer.arrayBuffer()).then((file) => new TextDecoder('latin1').decode(file));";

/// The addresses of elements.
const ADDRESSES: &str =
    "return [...document.querySelectorAll(arguments[0])].map((one) => one.href);";
const IS_FOCUSED: &str = "return document.activeElement === document.querySelector(arguments[0]);";
/// Signs as a browser would that does not ask whether the authenticator knows who touches it.
const SIGN_FOR_ANYBODY: &str = "
const form = document.querySelector('form[data-passkey]');
const asked = form.querySelector('[data-challenge]').dataset;
const alphabet = { alphabet: 'base64url', omitPadding: true };
const challenge = Uint8Array.fromBase64(asked.challenge, alphabet);
const publicKey = { challenge, rpId: asked.rp, userVerification: 'discouraged' };
return navigator.credentials.get({ publicKey }).then(({ rawId, response }) => {
  const { authenticatorData, clientDataJSON, signature } = response;
  const fields = { credential: rawId, authenticator_data: authenticatorData, client_data: clientDataJSON, signature };
  for (const name in fields) form.elements[name].value = new Uint8Array(fields[name]).toBase64(alphabet);
  form.submit();
});";
/// The path of the page, and the status that it came with.
const ANSWER: &str =
    "return [location.pathname, performance.getEntriesByType('navigation')[0].responseStatus];";

/// The browser with what was found on the way.
struct Story<'a> {
    browser: &'a Browser,
    faults: Vec<String>,
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_is_decided_and_answered_in_a_browser() -> anyhow::Result<()> {
    in_a_browser(async |story, cluster| story.tell(cluster).await).await
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_are_for_every_reader() -> anyhow::Result<()> {
    in_a_browser(async |story, cluster| story.readers(cluster).await).await
}

async fn in_a_browser(
    tell: impl AsyncFnOnce(&mut Story<'_>, &Development) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let (cluster, browser) = tokio::try_join!(Development::start(binary), Browser::start())?;
    let mut story = Story {
        browser: &browser,
        faults: Vec::new(),
    };
    let told = Box::pin(tell(&mut story, &cluster)).await;
    told.with_context(|| {
        format!(
            "in {}: {:#?}",
            cluster.layout.root().display(),
            story.faults
        )
    })?;
    ensure!(story.faults.is_empty(), "{:#?}", story.faults);
    Ok(())
}

impl Story<'_> {
    async fn tell(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.open(&cluster.address).await?;
        self.use_by_keys(ENTER_ORDER).await?;
        browser.find(CASE).await?;
        self.inspect("start").await?;
        let cases = browser.script(ADDRESSES, json!([CASE])).await?;
        let cases: Vec<String> = serde_json::from_value(cases)?;
        let [first, second, third, last] = &cases[..] else {
            bail!("the start page leads to {cases:?}");
        };

        self.first_reviewer(cluster, first).await?;
        for case in [second, third] {
            let authenticator = browser.authenticator(true).await?;
            authenticator.add(&passkey(cluster, case)?).await?;
            self.approve(case, SIGN).await?;
            authenticator.remove().await?;
        }
        self.approve(last, DEVELOPMENT).await?;

        browser.open(&cluster.address).await?;
        self.use_by_keys(OPEN_ANSWER).await?;
        let answer = browser.find("#answer").await?.text().await?;
        ensure!(answer.contains(NUMBER), "{answer}");
        self.inspect("answer").await?;
        self.clerk(cluster).await?;
        Box::pin(self.mailed_order(cluster)).await
    }

    /// A clerk drops the file that a court has sent, and enters its order; once it was decided, the answer has the accounts that
    /// the order names.
    async fn clerk(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let (browser, layout) = (self.browser, &cluster.layout);
        let file = layout.root().join("order.json");
        std::fs::write(&file, example::file(layout).await?)?;
        let file = file.to_str().context("a path")?;

        browser
            .open(&format!("{}/{CLERK}/orders", cluster.address))
            .await?;
        self.use_by_keys(DEVELOPMENT).await?;
        browser.find(FILES).await?;
        self.inspect("drop").await?;
        browser.find(FILES).await?.write(file).await?;
        self.use_by_keys(READ).await?;
        browser.find(READY).await?;
        self.inspect("intake").await?;
        for finding in FINDINGS {
            browser.find(finding).await?.click().await?;
        }
        self.use_by_keys(ENTER_FILE).await?;
        browser.find(REQUEST).await?;
        self.inspect("entered").await?;
        let requests = browser.script(ADDRESSES, json!([REQUEST])).await?;
        let request = requests[0].as_str().context("a request's address")?;

        checked(layout, request).await?;
        Box::pin(self.second_thoughts(cluster, request)).await?;
        browser.open(&cluster.address).await?;
        self.inspect("approvals").await?;
        self.use_by_keys(APPROVE_ENTERED).await?;
        browser.find(REQUEST).await?;
        self.is_told(cluster, request).await?;
        browser.open(request).await?;
        self.inspect("request").await?;
        self.use_by_keys(TAKE_ANSWER).await?;
        browser.find(PACKAGE).await?;
        self.inspect("packages").await?;
        let package = browser.script(DOWNLOAD, json!([PACKAGE])).await?;
        let package = package.as_str().context("a file")?;
        for text in [NUMBER, "example-", "answer.pdf"] {
            ensure!(package.contains(text), "the answer lacks {text}");
        }
        self.court_annuls(request).await?;

        browser
            .open(&format!("{}/{CLERK}", cluster.address))
            .await?;
        self.inspect("tasks").await
    }

    /// The clerk hears that the records can be opened.
    async fn is_told(&self, cluster: &Development, request: &str) -> anyhow::Result<()> {
        let (browser, tasks) = (self.browser, format!("{}/{CLERK}", cluster.address));
        let told = eventually("the clerk's task", RELEASED, || async {
            browser.open(&tasks).await?;
            let listed = browser.script(ADDRESSES, json!([TASK])).await?;
            let listed = listed.as_array().context("addresses")?;
            Ok(listed.iter().any(|link| link == request).then_some(()))
        });
        told.await
    }

    /// Sees every page, and neither signs in nor decides while nobody verifies who touches the authenticator.
    async fn first_reviewer(&mut self, cluster: &Development, case: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let (console, _) = case.split_once("/cases/").context("a case's address")?;
        let authenticator = browser.authenticator(false).await?;
        authenticator.add(&passkey(cluster, case)?).await?;
        browser.open(&format!("{console}/enrol")).await?;
        self.inspect("enrol").await?;
        browser.open(console).await?;
        self.inspect("sign-in").await?;
        self.use_by_keys(SIGN).await?;
        browser.find(UNSIGNED).await?;
        authenticator.verifies(true).await?;
        self.use_by_keys(SIGN).await?;
        browser.find(CASE).await?;
        self.inspect("queue").await?;

        self.use_by_keys(CASE).await?;
        browser.find(APPROVE).await?;
        self.inspect("case").await?;
        Box::pin(self.is_called_away(case)).await?;
        self.answer_checklist().await?;
        browser.find(SIGN).await?;
        self.inspect("decide").await?;
        authenticator.verifies(false).await?;
        self.is_refused().await?;
        self.inspect("refusal").await?;

        // The console has kept the answers, and nothing was decided.
        authenticator.verifies(true).await?;
        browser.open(case).await?;
        self.use_by_keys(APPROVE).await?;
        self.use_by_keys(SIGN).await?;
        browser.find(LOGGED).await?;
        self.inspect("decision").await?;
        authenticator.remove().await
    }

    /// What a reviewer has typed is there when they come back. They have pressed no button.
    async fn is_called_away(&self, case: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        self.reach("textarea").await?;
        browser.press("looked at").await?;
        let told = browser.find(KEPT).await?.text().await?;
        ensure!(told == "Your answers are saved.", "{told}");
        // On a slow machine the first words were saved before the last: those arrive when the page is left.
        let kept = eventually("the answer", ANSWERED, || async {
            browser.open(case).await?;
            let kept = browser.script(FIRST_ANSWER, json!([])).await?;
            Ok((kept == "looked at").then_some(()))
        });
        kept.await
    }

    /// The browser signs although nobody was verified; the console finds that by itself.
    async fn is_refused(&self) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.script(SIGN_FOR_ANYBODY, json!([])).await?;
        let answer = eventually("the console's answer", ANSWERED, || async {
            let answer = browser.script(ANSWER, json!([])).await?;
            let path = answer[0].as_str().unwrap_or_default();
            Ok(path.ends_with("/decide").then_some(answer))
        })
        .await?;
        ensure!(answer[1] == 403, "{answer}");
        Ok(())
    }

    /// A reviewer signs in, considers the case, and approves.
    async fn approve(&self, case: &str, sign: &str) -> anyhow::Result<()> {
        self.browser.open(case).await?;
        self.use_by_keys(sign).await?;
        self.answer_checklist().await?;
        self.use_by_keys(sign).await?;
        self.browser.find(LOGGED).await.map(drop)
    }

    /// Answers every question, and goes on to the signature.
    async fn answer_checklist(&self) -> anyhow::Result<()> {
        self.reach("textarea").await?;
        let answers = format!("yes{TAB}").repeat(QUESTIONS.len());
        self.browser.press(&answers).await?;
        self.use_by_keys(APPROVE).await
    }

    async fn use_by_keys(&self, css: &str) -> anyhow::Result<()> {
        self.reach(css).await?;
        self.browser.press(ENTER).await
    }

    /// Waits for the first element of a selector, and goes to it from wherever the focus is.
    async fn reach(&self, css: &str) -> anyhow::Result<()> {
        self.browser.find(css).await?;
        for _ in 0..FOCUSABLE {
            if self.browser.script(IS_FOCUSED, json!([css])).await? == true {
                return Ok(());
            }
            self.browser.press(TAB).await?;
        }
        bail!("the keyboard does not reach {css}")
    }

    async fn inspect(&mut self, page: &str) -> anyhow::Result<()> {
        if PICTURES.contains(&page) {
            let stale = pictures::stale(self.browser, page).await?;
            self.faults.extend(stale);
        }
        let faults = inspection::faults(self.browser, page).await?;
        self.faults.extend(faults);
        Ok(())
    }
}

/// What the program says when it is run with these arguments: a JSON document.
async fn said(arguments: impl IntoIterator<Item: AsRef<OsStr>>) -> anyhow::Result<Value> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
    command
        .args(["--output", "json"])
        .args(arguments)
        .stdin(Stdio::null());
    let line = format!("{command:?}");
    let done = tokio::task::spawn_blocking(move || command.output()).await??;
    let told = String::from_utf8_lossy(&done.stderr);
    ensure!(done.status.success(), "{line}: {told}");
    Ok(serde_json::from_slice(&done.stdout)?)
}

/// The request that an address names, once the members have checked its order.
async fn checked(layout: &Layout, address: &str) -> anyhow::Result<RequestView> {
    let id: RequestId = address.rsplit('/').next().unwrap_or_default().parse()?;
    let cluster = connect::cluster(&Profile::load(&layout.profile(INTAKE))?)?;
    let unchecked = RequestState::Triage;
    Ok(watch_request(&cluster, court::jurisdiction(), id, unchecked).await?)
}

/// The passkey of the reviewer whose console an address is in.
fn passkey(cluster: &Development, address: &str) -> anyhow::Result<DevelopmentPasskey> {
    let reviewer = address.split('/').nth(3).context("a reviewer's name")?;
    cluster.layout.passkey(reviewer)
}
