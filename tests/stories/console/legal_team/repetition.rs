//! A court sends its order again after a retraction, and gets the true number.

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::BACKEND;
use bailiwick_tests::development::Development;

use super::super::{Story, said};
use super::Court;
use super::user_notice::{ACCOUNT, REFERENCE};

const TRUE_NUMBER: &str = "+33639980809";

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
        Ok(())
    }
}
