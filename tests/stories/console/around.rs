//! Tests signing in the browser by people outside the committees: the rights panel lets a request
//! continue, and a clerk states that a court has annulled an order.

use anyhow::{Context, ensure};
use bailiwick_devcluster::court;
use bailiwick_devcluster::layout::{AUDITOR, CLERK, Layout};
use bailiwick_devcluster::people::{PANEL, PANEL_KEY};
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use serde_json::Value;

use super::second_thoughts::OBJECTION;
use super::{APPROVE, DEVELOPMENT, LOGGED, PATIENCE, SIGN, Story, TASK, passkey, said};

const ANNULLED: &str = "button[value='annulled']";

impl Story<'_> {
    /// Has two members of the rights panel decide, each in their own console. `request` is the
    /// request's URL in the clerk's console.
    pub(crate) async fn panel_decides(
        &mut self,
        cluster: &Development,
        request: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let clerks = format!("/{CLERK}/");
        let [first, second, _] =
            PANEL.map(|(_, member)| request.replace(&clerks, &format!("/{member}/")));
        browser.open(request).await?;

        let read = browser.find("main").await?.text().await?;
        ensure!(!read.contains(OBJECTION), "the clerk reads the reason");
        Box::pin(objection_is_audited(&cluster.layout, request)).await?;

        let authenticator = browser.authenticator(true).await?;
        authenticator.add(&passkey(cluster, &first)?).await?;
        browser.open(&first).await?;
        self.use_by_keys(SIGN).await?;
        browser.find(APPROVE).await?;

        let (_, member) = PANEL[0];
        let list = format!("{}/{member}", cluster.address);
        browser.open(&list).await?;

        let id = request.rsplit('/').next().unwrap_or_default();
        let task = format!("{TASK}[href$='{id}']");
        browser.find(&task).await?;
        self.inspect("panel").await?;

        self.use_by_keys(&task).await?;
        browser.find(APPROVE).await?;
        self.inspect("panel-request").await?;

        let reason = browser.find("#objections blockquote").await?.text().await?;
        ensure!(reason == OBJECTION, "{reason}");
        let read = browser.find("main").await?.text().await?;
        ensure!(
            read.contains("example-"),
            "the panel lacks the order: {read}"
        );

        self.translated(&[("panel-request", first.as_str())])
            .await?;
        self.use_by_keys("button[value='en']").await?;
        browser.find("html[lang='en']").await?;

        self.answer_checklist().await?;
        browser.find(SIGN).await?;
        self.inspect("panel-decision").await?;
        self.use_by_keys(SIGN).await?;
        browser.find(LOGGED).await?;
        self.stands("With the rights panel").await?;
        authenticator.remove().await?;

        self.approve(&second, DEVELOPMENT).await?;
        self.stands("In review").await
    }

    /// Has the clerk state that a court has annulled an order that was already answered.
    pub(crate) async fn court_annuls(&mut self, request: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.open(request).await?;
        self.use_by_keys(ANNULLED).await?;
        browser.find(SIGN).await?;
        self.inspect("statement").await?;
        self.use_by_keys(DEVELOPMENT).await?;
        browser.find(LOGGED).await?;
        self.inspect("stated").await?;
        self.stands("Recalled").await
    }
}

/// Checks on the command line that only the panel's key opens the objection, that the order came
/// with it, and that an auditor finds the signed answers in the log.
async fn objection_is_audited(layout: &Layout, request: &str) -> anyhow::Result<()> {
    let id = request.rsplit('/').next().unwrap_or_default();
    let code = court::jurisdiction().to_string();
    let run = async |person: &str, words: &[&str]| -> anyhow::Result<Value> {
        let profile = layout.profile(person).display().to_string();
        said([&["--profile", profile.as_str()][..], words].concat()).await
    };
    let open = async |key: &str| {
        let key = layout.key(key).display().to_string();
        run(
            PANEL[0].1,
            &[
                "panel",
                "objections",
                id,
                "--jurisdiction",
                &code,
                "--key",
                &key,
            ],
        )
        .await
    };

    let other = open("desk-1").await?;
    let is_closed = other["objections"][0]["code"] == "overbroad"
        && other["objections"][0]["answers"].is_null();
    ensure!(is_closed, "{other}");

    let opened = open(PANEL_KEY).await?;
    ensure!(opened["order"].is_string(), "{opened}");
    let answers = opened["objections"][0]["answers"]
        .as_str()
        .context("the answers")?;

    let file = layout.root().join("signed.txt").display().to_string();
    let check = ["log", "answers", &code, &file];
    std::fs::write(&file, answers)?;

    let found = eventually("the logged objection", PATIENCE, || async {
        run(AUDITOR, &check).await.map(Some)
    })
    .await?;
    ensure!(
        found[0]["says"] == "workflow 1 overbroad, by a passkey",
        "{found}"
    );

    std::fs::write(&file, answers.replace("longer", "shorter"))?;
    ensure!(run(AUDITOR, &check).await.is_err(), "changed answers match");
    Ok(())
}
