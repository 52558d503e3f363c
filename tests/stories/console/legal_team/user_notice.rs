//! A French order is answered, its secrecy is extended, and the backend delivers the notice only
//! after a second clerk has cancelled the extension and the notice has been confirmed.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::profile::Profile;
use bailiwick_commands::connect;
use bailiwick_devcluster::layout::{BACKEND, COLLEAGUE};
use bailiwick_devcluster::people::officer;
use bailiwick_tests::development::Development;
use bailiwick_tests::failed;
use bailiwick_tests::https::HttpsClient;
use bailiwick_transport::ExpectedPeer;
use bailiwick_types::PeerRole;
use serde_json::{Value, json};

use super::super::mailed::FILL_IN;
use super::super::{ADDRESSES, Story, said};
use super::{Court, ERRORS, STATE, page_of};

pub(super) const ACCOUNT: &str = "example-told";
pub(super) const REFERENCE: &str = "26/0808";
const TO_NOTICE: &str = "main a[href$='/notice']";
const CONFIRM: &str = "form[action$='/notice'] button";
const EXTEND: &str = "form:has(#basis) button";
const SETTLED: &str = "button[value='notice-settled']";
/// A script that posts a form as a page that was opened earlier would, and returns the status.
const POST: &str = "
const body = new URLSearchParams(arguments[1]);
return fetch(arguments[0], { method: 'POST', body }).then((answer) => answer.status);";

async fn notices(backend: &mut HttpsClient) -> anyhow::Result<Value> {
    let (status, list) = backend
        .json("GET", "/v1/user-notices", &Value::Null)
        .await?;
    ensure!(status == 200, "{list}");
    Ok(list["notices"].clone())
}

impl Story<'_> {
    pub(super) async fn user_notice(
        &mut self,
        cluster: &Development,
        court: &Court<'_>,
        desk: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let layout = &cluster.layout;
        let profile = layout.profile(BACKEND);
        let tls = connect::identity(&Profile::load(&profile).map_err(failed)?).map_err(failed)?;
        let expected = ExpectedPeer::role(PeerRole::Intake);
        let backend = &mut HttpsClient::new(layout.ports().clerk(), tls, expected);
        let since = court.model["scope"]["from"].as_str().context("a time")?;
        let table = layout.root().join("told.csv");

        let row =
            format!("account,residence,phone,confirmed_at\n{ACCOUNT},FR,+33639980808,{since}");
        std::fs::write(&table, row)?;

        let [profile, table] = [profile, table].map(|path| path.display().to_string());
        said(["--profile", &profile, "record", "import", &table]).await?;
        let french = json!({
            "forum": "FR", "authority": "tribunal-paris", "officer": officer("tribunal-paris"),
            "instrument": "requisition", "legal_basis": "CPP 60-1",
        });
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&court.order(REFERENCE, ACCOUNT, french).await?)
            .await?;

        let request = self.enter().await?;
        self.all_approve(&request).await?;
        self.answer(cluster, &request).await?;
        browser.open(&request).await?;
        self.submit("form[action$='/sent'] button").await?;
        browser.open(&request).await?;
        self.inspect("request whose user has not been told").await?;

        let page = self.address(TO_NOTICE).await?;
        self.is_told(cluster, &page).await?;
        self.is_in("table.cases tr:has([href$='/notice'])", "Tell the user")
            .await?;
        self.inspect("to do with a notice").await?;
        browser.open(&page).await?;
        self.inspect("notice to confirm").await?;
        self.submit(CONFIRM).await?;
        self.is_in(ERRORS, "nothing forbids").await?;
        ensure!(notices(backend).await? == json!([]), "nobody has confirmed");

        // An extension stops a notice that has been confirmed.
        self.send(json!({"checked": ["yes"]}), CONFIRM).await?;
        let first = notices(backend).await?;
        ensure!(first[0]["account"] == ACCOUNT, "{first}");

        let day = bailiwick_client::now().plus(Duration::from_hours(90 * 24));
        let extension = json!({"until": day.to_string()[..10], "basis": "TJ Paris, 26/0808-2"});
        self.send(extension, EXTEND).await?;
        self.is_in(STATE, "Still secret").await?;
        self.is_in(".sheet .note", "has been stopped").await?;

        let again = browser.script(POST, json!([page, "checked=yes"])).await?;
        ensure!(again == 409 && notices(backend).await? == json!([]));
        browser.open(&request).await?;

        let buttons = browser.script(ADDRESSES, json!([SETTLED])).await?;
        ensure!(buttons == json!([]), "the notice can be settled");

        browser.open(&page_of(COLLEAGUE, &page)).await?;
        self.inspect("notice that is secret").await?;
        self.send(json!({"extension": "0"}), "button[value='cancel']")
            .await?;
        ensure!(notices(backend).await? == json!([]), "it is not confirmed");

        self.send(json!({"checked": ["yes"]}), CONFIRM).await?;
        ensure!(notices(backend).await? == first, "the notice has changed");
        let text = first[0]["texts"][1]["text"].as_str().context("a text")?;
        ensure!(text.contains(REFERENCE) && text.contains("Un recours"));

        let id = first[0]["id"].as_str().context("an id")?;
        let path = format!("/v1/user-notices/{id}/delivery");
        for _ in 0..2 {
            let delivered = json!({"delivered": true});
            let (status, reply) = backend.json("POST", &path, &delivered).await?;
            ensure!(status == 200, "{reply}");
        }

        ensure!(notices(backend).await? == json!([]), "it was delivered");

        browser.open(&page).await?;
        self.is_in(STATE, "To be settled").await?;
        self.inspect("notice that was delivered").await?;
        self.state(&request, SETTLED).await?;
        self.open_home(COLLEAGUE, desk).await?;

        let tasks = browser.script(ADDRESSES, json!([TO_NOTICE])).await?;
        ensure!(tasks == json!([]), "the task remains");
        browser.open(&page).await?;
        self.is_in(".sheet dl", "Files are kept until").await
    }

    /// Fills in a form, and waits for the page that answers it.
    async fn send(&self, fields: Value, button: &str) -> anyhow::Result<()> {
        self.browser.script(FILL_IN, json!([fields])).await?;
        self.submit(button).await
    }
}
