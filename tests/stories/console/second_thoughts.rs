//! Tests taking decisions back. A malicious page makes anna sign an approval while it displays a
//! refusal. A second look on another device reveals this, and she takes the approval back in time.
//!
//! She then really refuses, so the rights panel has to decide. It lets the request continue, and
//! she takes her refusal back in the console. Ben takes his approval back on the command line.

use std::ffi::OsStr;
use std::path::PathBuf;

use anyhow::{Context, ensure};
use bailiwick_devcluster::court;
use bailiwick_devcluster::layout::{CLERK, Layout};
use bailiwick_policy::checklist::QUESTIONS;
use bailiwick_tests::development::Development;
use bailiwick_tests::{Group, ending, eventually, rewrite};
use serde_json::{Value, json};

use super::{DEVELOPMENT, LOGGED, PATIENCE, SIGN, Story, passkey, said};

const REVIEWER: &str = "anna";
const COLLEAGUE: &str = "ben";
const REASON: &str = "#reason option[value='overbroad']";
/// The written reason for every objection.
pub(super) const OBJECTION: &str = "The period is longer than the fraud lasted.";
const REFUSE: &str = "button[value='refuse']";
const TAKE_BACK: &str = "form[action$='/take-back'] button";
/// The selector of the sentence that says what a signature is for.
const SENTENCE: &str = "h1 + .lead";
/// The selector of a case's state.
const STATE: &str = "h1 + .lead .tag";
/// A script that returns the other device's text about the latest decision on a request, given the
/// first digits of its id.
const SHOWN: &str = "
const all = [...document.querySelectorAll('section')];
return all.find((element) => element.textContent.includes(arguments[0]))?.textContent ?? '';";
/// The selectors of the other device's two actions. Each expands to an explanation and a button.
const TO_CONFIRM: &str = "details:has(.yes) summary";
const TO_TAKE_BACK: &str = "details:has(.no) summary";
const OFFERED: &str = "details[open] button";
/// A script that acts as a malicious console: it swaps in the challenge for an approval, without
/// changing any text on the page.
const LIE: &str = "
const page = document.querySelector('form[data-passkey]');
const answers = new URLSearchParams({ decision: 'approve' });
for (let question = 1; question <= arguments[0]; question += 1) answers.set(`q${question}`, 'yes');
return fetch(page.action.replace(/decide$/, 'review'), { method: 'POST', body: answers })
  .then((answer) => answer.text())
  .then((text) => {
    const other = new DOMParser().parseFromString(text, 'text/html').querySelector('form[data-passkey]');
    const [shown, signed] = [page, other].map((form) => form.querySelector('[data-challenge]').dataset);
    shown.challenge = signed.challenge;
    page.elements.ticket.value = other.elements.ticket.value;
  });";

impl Story<'_> {
    /// Runs the whole scenario. `request` is the request's URL in the clerk's console. At the end,
    /// all reviewers' decisions have been taken back.
    pub(crate) async fn second_thoughts(
        &mut self,
        cluster: &Development,
        request: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let clerks = format!("/{CLERK}/requests/");
        let own = format!("/{REVIEWER}/cases/");
        let case = request.replace(&clerks, &own);
        let authenticator = browser.authenticator(true).await?;
        authenticator.add(&passkey(cluster, &case)?).await?;

        self.refuse(&case).await?;
        let read = browser.find(SENTENCE).await?.text().await?;
        ensure!(read.starts_with("You refuse"), "{read}");

        browser.script(LIE, json!([QUESTIONS.len()])).await?;
        self.sign().await?;
        Box::pin(self.look_elsewhere(&cluster.layout, &case)).await?;

        self.refuse(&case).await?;
        self.sign().await?;
        self.stands("With the rights panel").await?;
        authenticator.remove().await?;
        self.panel_decides(cluster, request).await?;

        let authenticator = browser.authenticator(true).await?;
        authenticator.add(&passkey(cluster, &case)?).await?;
        browser.open(&case).await?;
        self.use_by_keys(TAKE_BACK).await?;
        browser.find(SIGN).await?;
        self.inspect("take-back").await?;
        self.sign().await?;
        self.stands("In review").await?;
        authenticator.remove().await?;

        let case = request.replace(&clerks, &format!("/{COLLEAGUE}/cases/"));
        let authenticator = browser.authenticator(true).await?;
        authenticator.add(&passkey(cluster, &case)?).await?;
        browser.open(&case).await?;
        self.answer_checklist().await?;
        self.sign().await?;
        in_a_terminal(&cluster.layout, &case).await?;

        authenticator.remove().await
    }

    /// Finds the approval that anna never intended, on a device that has her key file and does not
    /// use the console. She first confirms it by mistake. She can still take it back, as long as no
    /// other reviewer has approved.
    async fn look_elsewhere(&mut self, layout: &Layout, case: &str) -> anyhow::Result<()> {
        let printed = layout.root().join("second-look");
        let mut command = ending(env!("CARGO_BIN_EXE_bailiwick-process"));
        command
            .args(["review", "look", "--no-browser", "--profile"])
            .arg(other_device(layout)?);

        let _device = Group::start(command, &printed)?;
        let page = eventually("the page's address", PATIENCE, || async {
            let printed = std::fs::read_to_string(&printed)?;
            let mut words = printed.split_whitespace().map(str::to_owned);
            Ok(words.find(|word| word.starts_with("http://")))
        })
        .await?;

        let id = short_id(case)?;

        self.is_shown(&page, id, "You approve the disclosure")
            .await?;
        self.is_shown(&page, id, "Your approval counts from")
            .await?;
        self.inspect("second look").await?;
        self.use_by_keys(TO_CONFIRM).await?;
        self.use_by_keys(OFFERED).await?;
        self.browser.find(LOGGED).await?;
        self.is_shown(&page, id, "and confirmed").await?;
        self.use_by_keys(TO_TAKE_BACK).await?;
        self.use_by_keys(OFFERED).await?;
        self.browser.find(LOGGED).await?;
        self.is_shown(&page, id, "has been taken back").await?;

        self.translated(&[("second look", page.as_str())]).await
    }

    /// Waits until the other device shows `expected` for a request. A decision reaches the audit
    /// log slightly after the vaults accept it.
    async fn is_shown(&self, page: &str, id: &str, expected: &str) -> anyhow::Result<()> {
        let shown = eventually(expected, PATIENCE, || async {
            self.browser.open(page).await?;
            let shown = self.browser.script(SHOWN, json!([id])).await?;
            let shown = shown.as_str().context("a text")?;
            ensure!(shown.contains(expected), "the page says {shown:?}");
            Ok(Some(()))
        });
        shown.await
    }

    /// Starts to refuse a case, up to the page that asks for the signature.
    pub(crate) async fn refuse(&self, case: &str) -> anyhow::Result<()> {
        self.write_refusal(case).await?;
        self.use_by_keys(REFUSE).await?;
        self.browser.find(SIGN).await.map(drop)
    }

    /// Sends a refusal after the session has ended. The page says so in each language, and the text
    /// is still there after signing in.
    pub(crate) async fn refuse_too_late(&mut self, case: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        self.write_refusal(case).await?;
        browser.delete_cookies().await?;
        self.use_by_keys(REFUSE).await?;
        browser.find(DEVELOPMENT).await?;

        let read = browser.find("main").await?.text().await?;
        ensure!(read.contains("Your decision was not recorded"), "{read}");
        self.inspect("session ended").await?;
        let page = browser.script("return location.href;", json!([])).await?;
        let page = page.as_str().context("an address")?;
        self.translated(&[("session ended", page)]).await?;

        self.use_by_keys(DEVELOPMENT).await?;
        browser.find(REASON).await?;
        let kept = "return document.querySelector('#objection').value;";
        let kept = browser.script(kept, json!([])).await?;
        ensure!(kept == OBJECTION, "the form has {kept}");
        Ok(())
    }

    async fn write_refusal(&self, case: &str) -> anyhow::Result<()> {
        self.wait_for(case, REASON).await?;
        self.unfold(REASON).await?;
        self.browser.find(REASON).await?.click().await?;
        let clear = "document.querySelector('#objection').value = '';";
        self.browser.script(clear, json!([])).await?;
        self.browser
            .find("#objection")
            .await?
            .write(OBJECTION)
            .await
    }

    async fn sign(&self) -> anyhow::Result<()> {
        self.use_by_keys(SIGN).await?;
        self.browser.find(LOGGED).await.map(drop)
    }

    pub(crate) async fn stands(&self, expected: &str) -> anyhow::Result<()> {
        let state = self.browser.find(STATE).await?.text().await?;
        ensure!(state == expected, "the case is {state}");
        Ok(())
    }
}

/// Returns the first eight digits of the request id in a case's URL.
fn short_id(case: &str) -> anyhow::Result<&str> {
    let id = case.rsplit('/').next().and_then(|id| id.get(..8));
    id.context("a request's id")
}

/// Writes anna's profile for another device. Its trust file has the default wait for a second look,
/// as outside development clusters.
fn other_device(layout: &Layout) -> anyhow::Result<PathBuf> {
    let trust = layout.root().join("patient.toml");
    std::fs::copy(layout.root().join("trust.toml"), &trust)?;
    rewrite(&trust, |trust| {
        let jurisdictions = trust["jurisdictions"].as_array_mut().context("a list")?;
        for jurisdiction in jurisdictions {
            jurisdiction
                .as_table_mut()
                .context("a table")?
                .remove("second_look");
        }

        Ok(())
    })?;

    let profile = layout.profile("patient");
    std::fs::copy(layout.profile(REVIEWER), &profile)?;
    rewrite(&profile, |profile| {
        profile.insert("trust".to_owned(), "../patient.toml".into());
        Ok(())
    })?;
    Ok(profile)
}

/// Finds ben's approval on the command line, and takes it back.
async fn in_a_terminal(layout: &Layout, case: &str) -> anyhow::Result<()> {
    let id = short_id(case)?;
    let code = court::jurisdiction();
    let decisions = format!("decisions --jurisdiction {code}");
    let signed = eventually("the decision in the log", PATIENCE, || async {
        let listed = review(layout, &decisions).await?;
        let listed = listed.as_array().context("a list")?;
        Ok(listed
            .iter()
            .find(|decision| decision["request"] == id)
            .cloned())
    })
    .await?;
    ensure!(signed["decision"] == "approved", "{signed}");
    let take_back = format!("take-back {id} --jurisdiction {code} --yes");
    review(layout, &take_back).await.map(drop)
}

/// Runs `bailiwick review` as ben with space-separated `arguments`, and returns its JSON output.
async fn review(layout: &Layout, arguments: &str) -> anyhow::Result<Value> {
    let profile = layout.profile(COLLEAGUE);
    let before = [
        OsStr::new("--profile"),
        profile.as_os_str(),
        OsStr::new("review"),
    ];
    let arguments = arguments.split(' ').map(OsStr::new);
    said(before.into_iter().chain(arguments)).await
}
