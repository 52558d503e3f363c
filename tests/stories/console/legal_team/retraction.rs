//! Reviewers agree to a retraction with their passkeys, and the clerk tells the court that an
//! answer may be wrong.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{INTAKE, OPERATOR};
use bailiwick_tests::development::Development;
use serde_json::json;

use super::super::{ADDRESSES, Story, said};
use super::STATE;
use super::user_notice::{ACCOUNT, REFERENCE};

const RETRACTION: &str = "main a[href*='/retractions/FR/']";
const CORRECTION: &str = "main a[href*='/corrections/FR/']";

impl Story<'_> {
    /// Retracts the records of the account whose answer has been sent.
    pub(super) async fn retraction(
        &mut self,
        cluster: &Development,
        desk: &str,
    ) -> anyhow::Result<()> {
        let accounts = cluster.layout.root().join("wrong-accounts.txt");
        std::fs::write(&accounts, ACCOUNT)?;
        let [profile, accounts] =
            [cluster.layout.profile(INTAKE), accounts].map(|path| path.display().to_string());
        let now = bailiwick_client::now();
        let from = now.minus(Duration::from_hours(2));
        let until = now;
        let command = format!(
            "retraction enter --stored-from {from} --stored-until {until} --jurisdiction FR"
        );

        let options = [
            "--accounts",
            &accounts,
            "--reason",
            "A join was wrong",
            "--profile",
            &profile,
        ];
        let entered = said(command.split(' ').chain(options)).await?;
        ensure!(entered["records"] != "0", "{entered}");

        for (reviewer, state) in [("anna", "Waiting for reviewers"), ("dora", "In effect")] {
            self.open_home(reviewer, desk).await?;
            self.click(RETRACTION).await?;
            self.browser.find("button[value='places']").await?;
            self.inspect("retraction for a reviewer").await?;
            self.click("button[value='places']").await?;
            self.sign_here().await?;
            self.is_in(STATE, state).await?;
        }

        // A reviewer who has not signed sees it too.
        self.open_home("ben", desk).await?;
        self.click(RETRACTION).await?;
        self.browser.find("button[value='releases']").await?;
        let id = entered["retraction"].as_str().context("an id")?;
        check_commands(cluster, id).await?;

        self.browser.open(desk).await?;
        self.browser.find(CORRECTION).await?;
        ensure!(self.corrections().await? == 1, "other answers are in doubt");

        self.submit(CORRECTION).await?;
        self.is_in("main", REFERENCE).await?;
        self.inspect("correction of an answer").await?;
        self.submit("form[action$='/sent'] button").await?;
        ensure!(self.corrections().await? == 0, "the task is still open");
        Ok(())
    }

    async fn corrections(&self) -> anyhow::Result<usize> {
        let links = self.browser.script(ADDRESSES, json!([CORRECTION])).await?;
        Ok(links.as_array().context("addresses")?.len())
    }
}

/// Checks what the commands tell a reviewer, a clerk and an operator about a retraction in effect.
async fn check_commands(cluster: &Development, id: &str) -> anyhow::Result<()> {
    let run = async |person: &str, command: &str| {
        let profile = cluster.layout.profile(person).display().to_string();
        let options = ["--jurisdiction", "FR", "--profile", &profile];
        said(command.split(' ').chain(options)).await
    };

    let show = format!("retraction show {id}");
    let for_reviewer = run("ben", &show).await?;
    ensure!(for_reviewer["holds"] == "none", "{for_reviewer}");
    ensure!(for_reviewer["endings"] == "0", "{for_reviewer}");
    let for_clerk = run(INTAKE, &show).await?;
    ensure!(for_clerk.get("holds").is_none(), "{for_clerk}");

    let answers = run(INTAKE, &format!("retraction answers {id}")).await?;
    ensure!(answers.as_array().map(Vec::len) == Some(1), "{answers}");

    let status = run(OPERATOR, "status").await?;
    ensure!(status["retractions"][0]["id"] == id, "{status}");
    Ok(())
}
