//! A court sends its order again after a retraction, and gets the true number. It then
//! withdraws the order, and the approvers are told.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{BACKEND, INTAKE};
use bailiwick_tests::development::Development;
use bailiwick_tests::{PATIENCE, eventually};
use serde_json::json;

use super::super::{Story, said};
use super::Court;
use super::user_notice::{ACCOUNT, REFERENCE};

const TRUE_NUMBER: &str = "+33639980809";
/// A script that records the withdrawal of the page's order, as the button on its own message does.
const WITHDRAW: &str = "
const { action } = document.querySelector('#commenting form');
const message = action.replace(/orders\\/(\\w+)\\/comments$/, 'mail/$1');
const body = new URLSearchParams({ action: 'withdraw' });
return fetch(message, { method: 'POST', body }).then((reply) => reply.status);";

impl Story<'_> {
    /// Drops the very file whose answer the retraction has put in doubt.
    pub(super) async fn repetition(
        &mut self,
        cluster: &Development,
        court: &Court<'_>,
        desk: &str,
    ) -> anyhow::Result<()> {
        let layout = &cluster.layout;
        let since = court.model["scope"]["from"].as_str().context("a time")?;
        let table = layout.root().join("true-number.csv");
        let rows =
            format!("account,residence,phone,confirmed_at\n{ACCOUNT},FR,{TRUE_NUMBER},{since}");
        std::fs::write(&table, rows)?;
        let [profile, table] =
            [layout.profile(BACKEND), table].map(|path| path.display().to_string());
        said(["--profile", &profile, "record", "import", &table]).await?;

        let name = format!("{}.signed.json", REFERENCE.replace('/', "-"));
        self.browser.open(&format!("{desk}orders")).await?;
        self.upload(&layout.root().join(name)).await?;
        let request = self.enter().await?;
        self.all_approve(&request).await?;

        let answer = self.answer(cluster, &request).await?;
        ensure!(answer.contains(TRUE_NUMBER), "{answer}");

        self.browser.open(&request).await?;
        self.submit("form[action$='/sent'] button").await?;
        self.browser.open(&request).await?;
        let status = self.browser.script(WITHDRAW, json!([])).await?;
        ensure!(status == 200, "{status}");

        let id = request.rsplit('/').next().context("an id")?;
        let profile = layout.profile(INTAKE).display().to_string();
        let shown = eventually("the statement of the withdrawal", PATIENCE, || async {
            let shown = said(["--profile", &profile, "request", "show", id]).await?;
            let is_stated = shown.to_string().contains("withdrawn by");
            Ok(is_stated.then_some(shown))
        })
        .await?;
        ensure!(shown["state"] == "delivered", "{shown}");

        // The clerk has chosen German in the step before.
        self.browser.open(&request).await?;
        let page = self.browser.find("main").await?.text().await?;
        let is_final = page.contains("Die Behörde hat diese Anordnung zurückgenommen")
            && !page.contains("bevor die Antwort versandt wurde");
        ensure!(is_final, "{page}");
        Ok(())
    }
}
