//! Tests that pages work for every reader: in French and German, whose words are longer, in another
//! time zone, on paper, and as published pages that need no account. Along the way, a clerk fills
//! in a form, and writes to a court whose subject has no records.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_api::desk::OrderPackage;
use bailiwick_casework::entry::sign_order;
use bailiwick_casework::profile::Profile;
use bailiwick_commands::{connect, lookup};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::console::example;
use bailiwick_devcluster::layout::{CLERK, INTAKE, JURISDICTIONS, Layout};
use bailiwick_devcluster::people::officer;
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use bailiwick_tests::pages::repository;
use bailiwick_types::RequestState;
use serde_json::json;

use super::{
    ADDRESSES, APPROVE, DEVELOPMENT, ENTER_FILE, FILES, FINDINGS, PATIENCE, READ, READY, REQUEST,
    Story, case_of,
};

/// The languages to test. The other browser test covers English.
const LANGUAGES: [&str; 2] = ["fr", "de"];
const SPOKEN: &str = "return document.documentElement.lang;";
/// A time zone that is nine hours ahead of UTC all year.
const ZONE: &str = "Asia/Tokyo";
/// A script that returns a displayed time, and by how many hours its local part is ahead of UTC.
const TIME: &str = "
const { textContent, dateTime } = document.querySelector('time.at');
const own = Number(textContent.match(/UTC \\(.* (\\d\\d):/)[1]);
return [textContent, (own - new Date(dateTime).getUTCHours() + 24) % 24];";
/// A script that types a time into a date field, and returns the hint shown next to it.
const TYPED: &str = "
const field = document.querySelector('input[type=datetime-local]');
field.value = '2026-11-23T09:00';
field.dispatchEvent(new Event('input'));
return field.nextElementSibling.textContent;";
/// A script that counts the visible controls, print footers, and normally collapsed order texts.
const SHOWN: &str = "
return ['button, nav, header', 'footer', '.order pre'].map(
  (css) => [...document.querySelectorAll(css)].filter((element) => element.checkVisibility()).length);";
/// A script that returns the target of the link with a text.
const LINK_WITH: &str =
    "return [...document.links].find((link) => link.text.includes(arguments[0]))?.href;";
/// The selector of a problem that must be fixed before an order can be entered.
const PROBLEM: &str = ".problem";
const WRITE: &str = "form[action$='/letter'] button";
const LETTER: &str = ".letter";
/// The selector of the audit logs on the public front page.
const LOG: &str = "table a[href*='/log/']";

impl Story<'_> {
    /// Visits the pages of a reviewer, a clerk and the public, without deciding anything.
    pub(crate) async fn readers(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let view = example::enter(&cluster.layout).await?;
        let case = &case_of(cluster, "anna", &view);
        Box::pin(self.new_reviewer(cluster, case)).await?;
        Box::pin(self.reviewer_reads(case)).await?;
        Box::pin(self.clerk_reads(cluster)).await?;
        Box::pin(self.newcomer_begins(cluster)).await?;
        Box::pin(self.public_reads(cluster)).await
    }

    /// The start page's e-mail reaches the clerk. She says that it is an order, and the form
    /// already knows the court.
    async fn newcomer_begins(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.open(&cluster.address).await?;
        self.use_by_keys("form[action='/order'] button").await?;

        let subject = browser
            .find("[data-stage^='Typing'] [aria-current] b")
            .await?
            .text()
            .await?;

        let tasks = format!("{}/{CLERK}", cluster.address);
        let order = eventually("the court's e-mail", PATIENCE, || async {
            browser.open(&tasks).await?;
            let link = browser.script(LINK_WITH, json!([subject])).await?;
            Ok(link.as_str().map(str::to_owned))
        })
        .await?;
        self.translated(&[("question", order.as_str())]).await?;
        self.submit("#new-order").await?;

        let known = browser.find("#prefilled").await?.text().await?;
        ensure!(known.contains("Amtsgericht Musterstadt"), "{known}");

        // An error leads to its field, and the scan is not loaded again.
        browser
            .script("document.body.dataset.kept = 'yes';", json!([]))
            .await?;
        browser.find("button[name='step']").await?.click().await?;
        browser
            .find("[data-kept] #errors a[href='#reference']")
            .await?
            .click()
            .await?;
        browser.find("#reference:focus").await?;

        self.inspect("step with errors").await
    }

    async fn reviewer_reads(&mut self, case: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let (console, _) = case.split_once("/cases/").context("a case's address")?;
        browser.open(case).await?;
        self.use_by_keys(DEVELOPMENT).await?;
        browser.find(APPROVE).await?;

        let shown = browser.script(SHOWN, json!([])).await?;
        ensure!(shown[1] == 0 && shown[2] == 0, "on a screen: {shown}");
        browser.print(true).await?;

        let shown = browser.script(SHOWN, json!([])).await?;
        ensure!(shown == json!([0, 1, 1]), "on paper: {shown}");
        browser.print(false).await?;

        browser.live_in(ZONE).await?;
        browser.open(case).await?;
        let time = browser.script(TIME, json!([])).await?;
        ensure!(time[1] == 9, "{time}");

        self.use_by_keys(APPROVE).await?;
        browser.find(PROBLEM).await?;
        self.inspect("open questions").await?;

        let list = format!("{console}?show=all");
        let pages = [("list", list.as_str()), ("case", case)];
        self.translated(&pages).await?;
        self.refuse(case).await?;
        self.inspect("signature").await?;
        Box::pin(self.refuse_too_late(case)).await
    }

    async fn clerk_reads(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        let layout = &cluster.layout;
        let console = format!("{}/{CLERK}", cluster.address);
        let orders = format!("{console}/orders");
        browser.open(&orders).await?;
        self.use_by_keys(DEVELOPMENT).await?;

        let scan = layout.root().join("scan.pdf");
        std::fs::write(&scan, b"%PDF-1.7 \xff")?;
        self.drop_file(&scan).await?;
        browser
            .find("#authority option[value='amtsgericht-berlin']")
            .await?
            .click()
            .await?;

        self.use_by_keys("form:has(#fill-in) button").await?;
        browser.find("#officer").await?;
        let typed = browser.script(TYPED, json!([])).await?;
        let typed = typed.as_str().context("a text")?;
        ensure!(typed.contains("18:00"), "{typed}");

        let paper = browser.script("return location.href;", json!([])).await?;
        let paper = paper.as_str().context("an address")?;
        let pages = [
            ("tasks", console.as_str()),
            ("orders", orders.as_str()),
            ("paper", paper),
        ];
        self.translated(&pages).await?;

        browser.open(&orders).await?;
        self.drop_file(&about_nobody(layout).await?).await?;
        browser.find(READY).await?;

        for finding in FINDINGS {
            browser.find(finding).await?.click().await?;
        }

        self.use_by_keys(ENTER_FILE).await?;
        let request = self.address(REQUEST).await?;
        approve(layout, &request).await?;
        self.wait_for(&request, WRITE).await?;
        self.inspect("request without records").await?;
        self.use_by_keys(WRITE).await?;
        browser.find(LETTER).await?;
        self.inspect("letter").await
    }

    /// Uploads a file to the intake desk.
    async fn drop_file(&self, file: &Path) -> anyhow::Result<()> {
        let file = file.to_str().context("a path")?;
        self.browser.find(FILES).await?.write(file).await?;
        self.use_by_keys(READ).await
    }

    /// Inspects the public pages of an audit log, and a transparency report opened as a local file.
    async fn public_reads(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        let port = cluster.layout.ports().vault_public(1);
        let front = format!("http://localhost:{port}/");
        let log = eventually("a published log", PATIENCE, || async {
            browser.open(&front).await?;
            let logs = browser.script(ADDRESSES, json!([LOG])).await?;
            Ok(logs[0].as_str().map(str::to_owned))
        })
        .await?;

        self.inspect("logs").await?;
        browser.open(&log).await?;
        self.inspect("log").await?;

        let report = repository().join("docs/vectors/report/index.html");
        let report = format!("file://{}", report.canonicalize()?.display());
        browser.open(&report).await?;
        self.inspect("report").await
    }

    /// Inspects these pages of one console in each of `LANGUAGES`. The last language stays
    /// selected.
    pub(crate) async fn translated(&mut self, pages: &[(&str, &str)]) -> anyhow::Result<()> {
        let browser = self.browser;
        let (_, first) = pages.first().context("a page")?;
        for language in LANGUAGES {
            browser.open(first).await?;
            let button = format!("button[value='{language}']");
            self.use_by_keys(&button).await?;
            browser.find(&format!("html[lang='{language}']")).await?;
            for (name, address) in pages {
                browser.open(address).await?;
                let spoken = browser.script(SPOKEN, json!([])).await?;
                ensure!(spoken == language, "{name}: {spoken}");
                self.inspect(&format!("{name} ({language})")).await?;
            }
        }
        Ok(())
    }
}

/// Has both committees approve the German request at this URL.
async fn approve(layout: &Layout, address: &str) -> anyhow::Result<()> {
    let cluster = connect::cluster(&Profile::load(&layout.profile(INTAKE))?)?;
    let id = address.rsplit('/').next().context("a request's id")?;
    let view = eventually("the review", PATIENCE, || async {
        let view = lookup::read(&cluster, "DE".parse()?, id.parse()?).await?;
        Ok((view.state == RequestState::InReview).then_some(view))
    })
    .await?;
    example::approve(layout, &view).await?;
    Ok(())
}

/// Writes a court's signed order about an account that has no records, and returns its path.
async fn about_nobody(layout: &Layout) -> anyhow::Result<PathBuf> {
    let package: OrderPackage = serde_json::from_str(&example::file(layout).await?)?;
    let order = package.order.replace("example-", "nobody-");
    let (_, _, court) = JURISDICTIONS[1];
    let key = read_signing_key(&layout.key(officer(court).as_str()))?;
    let package = sign_order(&order, rand::random(), &key, bailiwick_client::now())?;
    let file = layout.root().join("nobody.json");
    std::fs::write(&file, serde_json::to_string(&package)?)?;
    Ok(file)
}
