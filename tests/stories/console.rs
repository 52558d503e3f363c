//! Tests the consoles in a real browser, using only the Tab and Enter keys where possible.
//!
//! In the first test, a court's signed order is entered in `bailiwick dev`, two reviewers of each
//! committee approve it, and the answer is opened. A clerk then enters a second
//! order from its file. A reviewer objects, the rights panel decides, all approve, the clerk takes
//! the answer, and a court annuls the order. A third order arrives by e-mail, as courts send them.
//! Every page on the way is inspected. The approvers are key holders, as in the package.
//!
//! In the second test, a legal team does each kind of its work without a terminal. Then it covers
//! readers: a new reviewer, people with other languages and time zones, and the public.

use std::ffi::OsStr;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_casework::profile::Profile;
use bailiwick_client::intake::watch_request;
use bailiwick_commands::connect;
use bailiwick_devcluster::console::example::{self, NUMBER};
use bailiwick_devcluster::court;
use bailiwick_devcluster::layout::{CLERK, INTAKE, Layout};
use bailiwick_devcluster::passkeys::DevelopmentPasskey;
use bailiwick_envelope::case::RequestView;
use bailiwick_tests::browser::{Browser, ENTER, MAX_TABS, TAB};
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use bailiwick_types::{RequestId, RequestState};
use serde_json::{Value, json};

mod around;
mod clicks;
mod inspection;
mod legal_team;
mod mailed;
mod new_reviewer;
mod pictures;
mod readers;
mod second_thoughts;

/// The pages of which the manual has screenshots.
const PICTURES: [&str; 5] = ["start", "queue", "case", "decide", "intake"];
/// The timeout for anything that must happen, such as a form's response or a release.
const PATIENCE: Duration = Duration::from_secs(90);

const CASE: &str = "a[href*='/cases/']";
/// The selector of the button that asks for the passkey.
const SIGN: &str = "form[data-passkey] button:not([data-development])";
/// The selector of the button that signs with the development passkey, in consoles of
/// `bailiwick dev`.
const DEVELOPMENT: &str = "button[data-development]";
/// The selector of the message that explains why the browser did not sign.
const UNSIGNED: &str = "[data-trouble]:not(:empty)";
const APPROVE: &str = "button[value='approve']";
/// The selector of the confirmation that a case's page shows after a decision.
const LOGGED: &str = ".done[role='status']";
/// The selector of the status message about saving a reviewer's typed answers.
const KEPT: &str = "[data-status]:not(:empty)";
/// The selector of the yes to the first question, and a script that returns whether it is chosen.
const FIRST_YES: &str = ".question input";
const FIRST_ANSWER: &str = "return document.querySelector('.question input').checked;";
/// The selector of a yes that has not been chosen.
const OPEN_YES: &str = ".question [value='yes']:not(:checked)";
/// A script that counts the elements that match a selector.
const COUNT: &str = "return document.querySelectorAll(arguments[0]).length;";

/// The selectors of the clerk's file input, and of the button that uploads the files.
const FILES: &str = "#files";
const READ: &str = "form[action$='/orders'] button";
/// The selector of the message that an order is ready to be entered.
const READY: &str = "#verdict.done";
/// The selectors of the findings that mean that the clerk has checked everything and has no
/// objection.
const FINDINGS: [&str; 3] = [
    "option[value='both']",
    "option[value='none']",
    "input[value='none']",
];
const ENTER_FILE: &str = "form[action$='/enter'] button";
const REQUEST: &str = "a[href*='/requests/']";
/// The selector of a request in the confirmation that an order was entered.
const ENTERED: &str = "#entered a[href*='/requests/']";
/// The selector of a request in the clerk's to-do table.
const TASK: &str = "table.cases a[href*='/requests/']";
/// The selector of the start page's button that sends the court's e-mail.
const SEND_ORDER: &str = "form[action='/order'] button";
/// The selector of the start page's button that approves the clerk's case. The page then links to
/// the request.
const APPROVE_ENTERED: &str = "form[action='/approvals'] button";
const TAKE_ANSWER: &str = "form[action$='/answer'] button";
const PACKAGE: &str = "a[href*='/packages/']";
/// A script that downloads the first answer package as text. This works because its content is not
/// compressed.
const DOWNLOAD: &str = "
const address = document.querySelector(arguments[0]).href;
return fetch(address).then((answer) => answer.arrayBuffer()).then((file) => new TextDecoder('latin1').decode(file));";

/// A script that returns the link targets of all elements that match a selector.
const ADDRESSES: &str =
    "return [...document.querySelectorAll(arguments[0])].map((one) => one.href);";
/// A script that opens the folded parts of a page in which an element is.
const UNFOLD: &str = "
const target = document.querySelector(arguments[0]);
for (const part of document.querySelectorAll('details:not([open])')) {
  const summary = part.querySelector('summary');
  if (part.contains(target) && !summary.contains(target)) summary.click();
}";
const IS_FOCUSED: &str = "return document.activeElement === document.querySelector(arguments[0]);";
/// A script that signs as a browser would that does not require user verification.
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
/// A script that returns the current page's path and HTTP status.
const ANSWER: &str =
    "return [location.pathname, performance.getEntriesByType('navigation')[0].responseStatus];";

/// A script that returns the current page's URL and text.
const SHOWN_PAGE: &str = "return [location.href, document.body.textContent];";

/// A test's browser, and the page defects found so far.
struct Story<'a> {
    browser: &'a Browser,
    faults: Vec<String>,
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_is_decided_and_answered_in_a_browser() -> anyhow::Result<()> {
    let key_holders = [("BAILIWICK_TEST_KEY_HOLDERS", "1")];
    in_a_browser(&key_holders, async |story, cluster| {
        story.tell(cluster).await
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_are_for_every_reader() -> anyhow::Result<()> {
    in_a_browser(&[], async |story, cluster| {
        // The team has its own browser, because the readers start without being signed in.
        let browser = Browser::start().await?;
        let mut team = Story {
            browser: &browser,
            faults: Vec::new(),
        };
        let told = Box::pin(team.legal_team(cluster)).await;
        story.faults.append(&mut team.faults);

        if let Err(error) = told {
            let shown = browser.script(SHOWN_PAGE, json!([])).await?;
            return Err(error.context(format!("the browser shows {shown}")));
        }

        drop(browser);
        story.readers(cluster).await
    })
    .await
}

async fn in_a_browser(
    variables: &[(&str, &str)],
    tell: impl AsyncFnOnce(&mut Story<'_>, &Development) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    bailiwick_tests::places::take_browser();
    let binary = env!("CARGO_BIN_EXE_bailiwick-process");
    let (cluster, browser) =
        tokio::try_join!(Development::start_with(binary, variables), Browser::start())?;

    // The start page still reloads itself for a moment after the services have become ready.
    browser.open(&cluster.address).await?;
    browser.find(SEND_ORDER).await?;

    let mut story = Story {
        browser: &browser,
        faults: Vec::new(),
    };
    let told = Box::pin(tell(&mut story, &cluster)).await;
    if let Err(error) = told {
        let shown = browser.script(SHOWN_PAGE, json!([])).await;
        let folder = cluster.layout.root().display();
        let faults = story.faults;
        return Err(error.context(format!(
            "in {folder}: {faults:#?}; the browser shows {shown:?}"
        )));
    }

    ensure!(story.faults.is_empty(), "{:#?}", story.faults);
    Ok(())
}

impl Story<'_> {
    async fn tell(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.open(&cluster.address).await?;
        self.inspect("start").await?;

        let view = example::enter(&cluster.layout).await?;
        let [first, second, third, last] =
            &mailed::REVIEWERS.map(|reviewer| case_of(cluster, reviewer, &view));

        self.first_reviewer(cluster, first).await?;
        for case in [second, third] {
            let authenticator = browser.authenticator(true).await?;
            authenticator.add(&passkey(cluster, case)?).await?;
            self.approve(case, SIGN).await?;
            authenticator.remove().await?;
        }

        self.approve(last, DEVELOPMENT).await?;

        let view = example::look(&cluster.layout, &view).await?;
        let records = example::open(&cluster.layout, &view).await?;
        ensure!(matches!(&records[..], [record] if record.value == NUMBER));

        self.clerk(cluster).await?;
        Box::pin(self.mailed_order(cluster)).await
    }

    /// A clerk uploads a court's file and enters its order. Once it is approved, the answer must
    /// contain the accounts that the order names.
    async fn clerk(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        let layout = &cluster.layout;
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
        self.wait_for(request, TAKE_ANSWER).await?;
        self.inspect("request").await?;
        self.use_by_keys(TAKE_ANSWER).await?;
        browser.find(PACKAGE).await?;
        self.inspect("case with its answer").await?;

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

    /// Waits until the clerk's to-do list has a task that leads to `page`.
    async fn is_told(&self, cluster: &Development, page: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let tasks = format!("{}/{CLERK}", cluster.address);
        let told = eventually("the clerk's task", PATIENCE, || async {
            browser.open(&tasks).await?;
            let listed = browser.script(ADDRESSES, json!(["table.cases a"])).await?;
            let listed = listed.as_array().context("addresses")?;
            Ok(listed.iter().any(|link| link == page).then_some(()))
        });
        told.await
    }

    /// Takes the first reviewer through every page. Checks that she can neither sign in nor decide
    /// while the authenticator's user verification fails.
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
        browser.find(KEPT).await?;
        self.inspect("decide").await?;
        authenticator.verifies(false).await?;
        self.is_refused().await?;
        self.inspect("refusal").await?;

        // The console has kept the answers, and no decision was made.
        authenticator.verifies(true).await?;
        browser.open(case).await?;
        self.use_by_keys(SIGN).await?;
        browser.find(LOGGED).await?;
        self.inspect("decision").await?;
        authenticator.remove().await
    }

    /// Checks that a reviewer's typed answers survive leaving the page, even though no button was
    /// pressed.
    async fn is_called_away(&self, case: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        self.reach(FIRST_YES).await?;
        browser.press(" ").await?;
        let told = browser.find(KEPT).await?.text().await?;
        ensure!(told == "Your answers are saved.", "{told}");
        let kept = eventually("the answer", PATIENCE, || async {
            browser.open(case).await?;
            let kept = browser.script(FIRST_ANSWER, json!([])).await?;
            Ok((kept == true).then_some(()))
        });
        kept.await
    }

    /// Signs without user verification, and checks that the console itself detects and refuses
    /// that.
    async fn is_refused(&self) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.script(SIGN_FOR_ANYBODY, json!([])).await?;
        let answer = eventually("the console's answer", PATIENCE, || async {
            let answer = browser.script(ANSWER, json!([])).await?;
            let path = answer[0].as_str().unwrap_or_default();
            Ok(path.ends_with("/decide").then_some(answer))
        })
        .await?;
        ensure!(answer[1] == 403, "{answer}");
        Ok(())
    }

    /// Signs in as a reviewer, answers the checklist, and approves the case.
    async fn approve(&self, case: &str, sign: &str) -> anyhow::Result<()> {
        self.browser.open(case).await?;
        self.use_by_keys(sign).await?;
        self.answer_checklist().await?;
        self.use_by_keys(sign).await?;
        self.browser.find(LOGGED).await.map(drop)
    }

    /// Answers every question with the keyboard, and waits until the page asks for the signature.
    async fn answer_checklist(&self) -> anyhow::Result<()> {
        self.browser.find(FIRST_YES).await?;
        let open = self.browser.script(COUNT, json!([OPEN_YES])).await?;
        for _ in 0..open.as_u64().context("a number")? {
            self.reach(OPEN_YES).await?;
            self.browser.press(" ").await?;
        }

        // The rights panel signs on a page of its own.
        if self
            .browser
            .script(COUNT, json!(["[data-answers][data-sign-here]"]))
            .await?
            == 0
        {
            self.use_by_keys(APPROVE).await?;
        }

        self.browser.find(SIGN).await.map(drop)
    }

    async fn use_by_keys(&self, css: &str) -> anyhow::Result<()> {
        self.reach(css).await?;
        self.browser.press(ENTER).await
    }

    /// Waits for the first element that matches a selector, and presses Tab until it has the focus.
    async fn reach(&self, css: &str) -> anyhow::Result<()> {
        self.unfold(css).await?;
        for _ in 0..MAX_TABS {
            if self.browser.script(IS_FOCUSED, json!([css])).await? == true {
                return Ok(());
            }
            self.browser.press(TAB).await?;
        }
        bail!("the keyboard does not reach {css}")
    }

    /// Waits for an element, and unfolds the parts of the page that hide it.
    async fn unfold(&self, css: &str) -> anyhow::Result<()> {
        self.browser.find(css).await?;
        self.browser.script(UNFOLD, json!([css])).await.map(drop)
    }

    async fn inspect(&mut self, page: &str) -> anyhow::Result<()> {
        self.browser.show_pdfs().await?;
        if PICTURES.contains(&page) {
            let stale = pictures::stale(self.browser, page).await?;
            self.faults.extend(stale);
        }
        let faults = inspection::faults(self.browser, page).await?;
        self.faults.extend(faults);
        Ok(())
    }
}

/// Runs the program with these arguments, and returns its JSON output.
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

/// Returns the URL of a case in a reviewer's console.
fn case_of(cluster: &Development, reviewer: &str, view: &RequestView) -> String {
    let jurisdiction = view.request.jurisdiction;
    format!(
        "{}/{reviewer}/cases/{jurisdiction}/{}",
        cluster.address, view.id
    )
}

/// Waits until the approvers have checked the order of the request in this URL, and returns the
/// request.
async fn checked(layout: &Layout, address: &str) -> anyhow::Result<RequestView> {
    let id: RequestId = address.rsplit('/').next().unwrap_or_default().parse()?;
    let cluster = connect::cluster(&Profile::load(&layout.profile(INTAKE))?)?;
    let unchecked = RequestState::Triage;
    eventually("the approvers' check", PATIENCE, || async {
        let view = watch_request(&cluster, court::jurisdiction(), id, unchecked).await?;
        Ok((view.state != unchecked).then_some(view))
    })
    .await
}

/// Returns the passkey of the person to whose console a URL belongs.
fn passkey(cluster: &Development, address: &str) -> anyhow::Result<DevelopmentPasskey> {
    let reviewer = address.split('/').nth(3).context("a reviewer's name")?;
    cluster.layout.passkey(reviewer)
}
