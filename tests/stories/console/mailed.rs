//! Tests the product's main job on realistic input. Users are imported from a PostgreSQL export.
//! A court then e-mails a PDF without a digital signature about two of them. A clerk transcribes it
//! next to the original, a colleague calls the court back, both committees approve, and the clerk
//! downloads the answer. Everything after the import happens in the browser.

mod correspondence;
mod mail_system;

use std::ffi::OsStr;
use std::fmt::Write as _;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{BACKEND, CLERK, COLLEAGUE, Layout};
use bailiwick_devcluster::mail::{EARLIER_ADDRESS, MailedOrder, RECORDS, REPLACED_NUMBERS};
use bailiwick_envelope::sha256;
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use bailiwick_types::Timestamp;
use serde_json::json;

use super::{
    ADDRESSES, APPROVE, DEVELOPMENT, ENTER_FILE, FILES, FINDINGS, LOGGED, PACKAGE, PATIENCE, READ,
    READY, REQUEST, Story, TAKE_ANSWER, TASK, said,
};

/// The size of an annex that is too large to be submitted in one call with its request.
const ANNEX_BYTES: usize = 3 << 19;
/// How long the e-mail lay in the mailbox before the clerk uploads it.
const UNREAD_FOR: Duration = Duration::from_hours(24);
/// The reviewers who approve, two of each committee.
pub(super) const REVIEWERS: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// A script that downloads the file behind a link, and returns it in hexadecimal.
const DOWNLOAD: &str = "
const address = document.querySelector(arguments[0]).href;
return fetch(address).then((answer) => answer.arrayBuffer()).then((file) => new Uint8Array(file).toHex());";
pub(super) const CHECK: &str = "form:has(#fill-in) button";
pub(super) const TRANSCRIBED: &str = "button[value='transcribed']";
pub(super) const CONFIRMED: &str = "button[value='confirmed']";
/// A script that fills in a form. It takes, for each field name, a value or a list of values to
/// tick.
pub(super) const FILL_IN: &str = "
for (const [name, value] of Object.entries(arguments[0])) {
  const fields = [...document.getElementsByName(name)];
  if (!fields.length) throw new Error(`the form does not ask for ${name}`);
  const ticks = Array.isArray(value) || fields[0].type === 'radio';
  if (ticks) fields.forEach((field) => (field.checked = [value].flat().includes(field.value)));
  else fields[0].value = value;
}";
/// A script that returns the text of the frame with the original, and the SHA-256 of each file in
/// it. It returns null while the frame is loading.
const ORIGINAL: &str = "
const frame = document.querySelector('.original iframe').contentDocument;
const digest = async (link) => {
  const file = await (await fetch(link.href)).arrayBuffer();
  return new Uint8Array(await crypto.subtle.digest('SHA-256', file)).toHex();
};
const links = [...frame.querySelectorAll('a[download]')];
if (frame.readyState === 'loading' || !links.length) return null;
return Promise.all(links.map(digest)).then((digests) => frame.body.innerText + digests);";

impl Story<'_> {
    /// Takes an e-mailed order from upload to answer. The clerk must already be signed in.
    pub(crate) async fn mailed_order(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        let arrived = bailiwick_client::now().minus(UNREAD_FOR);
        let order = MailedOrder::new(4711, arrived);
        import_users(&cluster.layout, &order).await?;

        let annex: Vec<u8> = (0..=250).cycle().take(ANNEX_BYTES).collect();
        let [mail, scan] = ["order.eml", "annex.tif"].map(|name| cluster.layout.root().join(name));
        std::fs::write(&mail, order.mail())?;
        std::fs::write(&scan, &annex)?;

        let original = [
            "Please find the court's order attached".to_owned(),
            sha256(&order.pdf()).to_string(),
            sha256(&annex).to_string(),
        ];

        // The upload is already a case with a deadline, before anything is transcribed.
        let console = format!("{}/{CLERK}", cluster.address);
        browser.open(&format!("{console}/orders")).await?;

        let both = format!("{}\n{}", mail.display(), scan.display());
        browser.find(FILES).await?.write(&both).await?;
        let typed = json!({"received_at": &arrived.to_string()[..16]});
        browser.script(FILL_IN, json!([typed])).await?;
        self.use_by_keys(READ).await?;
        browser.find("#deadline").await?;
        browser.open(&console).await?;

        let arrival = browser.find("table.cases a[href*='/orders/']").await?;
        ensure!(arrival.text().await?.contains(&order.reference));
        arrival.click().await?;
        self.shows(&original).await?;

        self.choose_authority(order.sender.0).await?;
        self.inspect("transcription").await?;
        self.type_in(&order, "fraud").await?;

        let request = browser.script(ADDRESSES, json!([REQUEST])).await?;
        let request = request[0].as_str().context("a request's address")?;
        self.inspect("transcription to sign").await?;
        self.state(request, TRANSCRIBED).await?;
        browser.open(request).await?;

        let offered = browser.script(ADDRESSES, json!([CONFIRMED])).await?;
        ensure!(offered == json!([]), "the clerk is offered the call");

        let colleague = format!("{}/{COLLEAGUE}", cluster.address);
        browser.open(&colleague).await?;
        self.use_by_keys(DEVELOPMENT).await?;
        browser.find(".tabs").await?;
        self.wait_for(&colleague, TASK).await?;
        self.state(&request.replace(&console, &colleague), CONFIRMED)
            .await?;
        browser.open(&request.replace(&console, &colleague)).await?;
        self.shows(&original).await?;

        let clerks = format!("/{CLERK}/requests/");
        self.compares(&request.replace(&clerks, "/anna/cases/"), &order, &original)
            .await?;
        self.wait_for(&request.replace(&clerks, "/anna/cases/"), APPROVE)
            .await?;
        self.inspect("case with its original").await?;
        self.approve_by_all(request).await?;

        let answer = self.answer(cluster, request).await?;
        check_answer(&answer, &order, arrived).with_context(|| answer.clone())?;
        Box::pin(self.panel_sees_the_original(cluster, order)).await?;
        Box::pin(self.corresponds(cluster)).await
    }

    /// Has two reviewers of each committee approve the request at this URL of the clerk's console.
    async fn approve_by_all(&self, request: &str) -> anyhow::Result<()> {
        let clerks = format!("/{CLERK}/requests/");
        for reviewer in REVIEWERS {
            let case = request.replace(&clerks, &format!("/{reviewer}/cases/"));
            self.wait_for(&case, APPROVE).await?;
            self.answer_checklist().await?;
            self.use_by_keys(DEVELOPMENT).await?;
            self.browser.find(LOGGED).await?;
        }
        Ok(())
    }

    /// Enters a second e-mailed order, for an offence that goes to the rights panel. The panel gets
    /// the original from the intake desk, whereas reviewers get it from their own approver.
    async fn panel_sees_the_original(
        &self,
        cluster: &Development,
        mut order: MailedOrder,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        order.reference.push_str("-2");
        let mail = cluster.layout.root().join("second.eml");
        std::fs::write(&mail, order.mail())?;
        browser
            .open(&format!("{}/{CLERK}/orders", cluster.address))
            .await?;
        browser
            .find(FILES)
            .await?
            .write(&mail.display().to_string())
            .await?;

        self.use_by_keys(READ).await?;
        self.choose_authority(order.sender.0).await?;
        self.type_in(&order, "defamation").await?;

        let request = browser.script(ADDRESSES, json!([REQUEST])).await?;
        let request = request[0].as_str().context("a request's address")?;
        let page_of = |person| request.replace(&format!("/{CLERK}/"), &format!("/{person}/"));
        self.state(request, TRANSCRIBED).await?;
        self.state(&page_of(COLLEAGUE), CONFIRMED).await?;
        self.wait_for(&page_of("gina"), APPROVE).await?;

        let original = [sha256(&order.pdf()).to_string()];
        self.compares(&page_of("gina"), &order, &original).await
    }

    /// Checks that a page shows the transcription of an order next to its original.
    async fn compares(
        &self,
        page: &str,
        order: &MailedOrder,
        original: &[String],
    ) -> anyhow::Result<()> {
        self.wait_for(page, ".original iframe").await?;
        self.shows(original)
            .await
            .with_context(|| page.to_owned())?;
        let text = self.browser.find("main").await?.text().await?;
        ensure!(
            text.contains(&order.accounts[0]) && text.contains("never existed"),
            "{page}: {text}"
        );
        Ok(())
    }

    /// Opens a request's records as the clerk, downloads the answer, and returns the text of its
    /// PDF.
    pub(crate) async fn answer(
        &self,
        cluster: &Development,
        request: &str,
    ) -> anyhow::Result<String> {
        self.is_told(cluster, request).await?;
        self.wait_for(request, TAKE_ANSWER).await?;
        self.use_by_keys(TAKE_ANSWER).await?;
        self.download_answer(cluster, request).await
    }

    /// Waits for a request's answer on the page of its case, and returns the text of its PDF.
    pub(crate) async fn download_answer(
        &self,
        cluster: &Development,
        request: &str,
    ) -> anyhow::Result<String> {
        let browser = self.browser;
        let id = request.rsplit('/').next().unwrap_or_default();
        let link = format!("{PACKAGE}[href$='{id}']");
        browser.find(&link).await?;
        let package = browser.script(DOWNLOAD, json!([link])).await?;
        let package = hex::decode(package.as_str().context("a file")?)?;
        pdf_text(&package, &cluster.layout.root().join("answer.pdf"))
    }

    /// Chooses an order's authority unless the form has it already, and waits for the other fields.
    async fn choose_authority(&self, authority: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.find(CHECK).await?;
        if browser.script(ADDRESSES, json!(["#prefilled"])).await? == json!([]) {
            let option = format!("#authority option[value='{authority}']");
            browser.find(&option).await?.click().await?;
            self.use_by_keys(CHECK).await?;
        }
        browser.find("#open-step #reference").await.map(drop)
    }

    /// Transcribes the PDF's content into the form with the code of an offence, and enters the
    /// order.
    async fn type_in(&self, order: &MailedOrder, offence: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let [from, to] =
            [order.window.from, order.window.to].map(|at| at.to_string()[..16].to_owned());
        let typed = json!({
            "officer": "not-listed", "reference": order.reference, "legal_basis": "Regulation (EU) 2023/1543", "issued_at": to,
            "scope.subjects": order.accounts.join("\n"), "asked": "number-period",
            "scope.from": from, "scope.to": to, "offence.label": "sold goods that never existed", "offence.code": offence,
            "offence.maximum_years": "5", "subject_role": "suspect", "terms_violation": "true",
        });
        browser.script(FILL_IN, json!([typed])).await?;
        browser.find(CHECK).await?.click().await?;
        browser.find(READY).await?;

        for finding in FINDINGS {
            browser.find(finding).await?.click().await?;
        }

        self.use_by_keys(ENTER_FILE).await?;
        browser.find(REQUEST).await.map(drop)
    }

    /// Reloads a page until it has an element. This takes a moment, because approvers check a
    /// request again after each statement.
    pub(crate) async fn wait_for(&self, page: &str, css: &str) -> anyhow::Result<()> {
        eventually(css, PATIENCE, || async {
            self.browser.open(page).await?;
            let found = self.browser.script(ADDRESSES, json!([css])).await?;
            Ok((found != json!([])).then_some(()))
        })
        .await
    }

    /// Clicks a statement's button on a request's page, and signs the statement.
    pub(crate) async fn state(&self, request: &str, button: &str) -> anyhow::Result<()> {
        self.wait_for(request, button).await?;
        // A transcription and a confirmation are signed on the case's own page.
        if ![TRANSCRIBED, CONFIRMED].contains(&button) {
            self.use_by_keys(button).await?;
        }
        self.use_by_keys(DEVELOPMENT).await?;
        self.browser.find(LOGGED).await.map(drop)
    }

    /// Checks that the frame with the original contains these texts and file digests.
    async fn shows(&self, expected: &[String]) -> anyhow::Result<()> {
        self.browser.find(".original iframe").await?;
        let shown = eventually("the original", PATIENCE, || async {
            let shown = self.browser.script(ORIGINAL, json!([])).await?;
            Ok(shown.as_str().map(str::to_owned))
        })
        .await?;
        ensure!(expected.iter().all(|text| shown.contains(text)), "{shown}");
        Ok(())
    }
}

/// Formats a time as PostgreSQL prints a `timestamptz` in a session that is one hour ahead of UTC.
fn timestamptz(at: Timestamp) -> String {
    let local = at.plus(Duration::from_hours(1)).to_string();
    format!("{}.284619+01", local[..19].replace('T', " "))
}

/// Imports the order's users from two tables, in the format of `COPY .. TO STDOUT CSV HEADER`.
async fn import_users(layout: &Layout, order: &MailedOrder) -> anyhow::Result<()> {
    let mut numbers = "id,username,country,msisdn,verified_at,is_primary\n".to_owned();
    for (id, (account, number, at)) in (1..).zip(order.numbers()) {
        writeln!(numbers, "{id},{account},DE,{number},{},t", timestamptz(at))?;
    }

    let mut logins =
        "id,username,country,client_addr,client_port,created_at,user_agent\n".to_owned();
    for (id, (account, address, at)) in (1..).zip(order.logins()) {
        // The export has an empty field for NULL, and quotes only the values that need it.
        let port = if id == 1 { "" } else { "40001" };
        let at = timestamptz(at);
        writeln!(
            logins,
            "{id},{account},DE,{address},{port},{at},\"Android 15, Pixel\""
        )?;
    }

    // An import refuses a changed file of phone numbers, so each export gets a folder of its own.
    let folder = tempfile::tempdir()?;
    let profile = layout.profile(BACKEND);
    for (name, table, columns) in [
        (
            "phone_numbers.csv",
            numbers,
            "msisdn=phone verified_at=confirmed_at is_primary=",
        ),
        (
            "logins.csv",
            logins,
            "client_addr=address client_port=port created_at=seen_at user_agent=",
        ),
    ] {
        let file = folder.path().join(name);
        std::fs::write(&file, &table)?;
        let maps = ["id=", "username=account", "country=residence"]
            .into_iter()
            .chain(columns.split(' '))
            .flat_map(|map| ["--map", map]);
        let arguments = [OsStr::new("--profile"), profile.as_os_str()]
            .into_iter()
            .chain(["record", "import"].into_iter().chain(maps).map(OsStr::new))
            .chain([file.as_os_str()]);
        let summary = said(arguments).await?;
        ensure!(
            summary["stored"] == table.lines().count() - 1,
            "{name}: {summary}"
        );
    }

    Ok(())
}

/// Saves the PDF of an uncompressed answer package at `path`, and returns its text.
fn pdf_text(package: &[u8], path: &Path) -> anyhow::Result<String> {
    let start = package.windows(5).position(|bytes| bytes == b"%PDF-");
    let end = package.windows(5).rposition(|bytes| bytes == b"%%EOF");
    let (start, end) = start.zip(end).context("the answer has no PDF")?;
    std::fs::write(path, &package[start..end + 5])?;
    let read = Command::new("pdftotext")
        .arg("-layout")
        .arg(path)
        .arg("-")
        .output()?;
    ensure!(read.status.success(), "{read:?}");
    Ok(String::from_utf8(read.stdout)?)
}

/// Checks that each account heads its own number and address, and that the answer has no others.
fn check_answer(text: &str, order: &MailedOrder, arrived: Timestamp) -> anyhow::Result<()> {
    let (letter, annex) = text.split_once("\u{c}Anlage 1").context("the annex")?;
    let (records, certificate) = annex
        .split_once("Echtheitsbescheinigung")
        .context("the certificate")?;
    let received = letter
        .lines()
        .find(|line| line.contains("Anordnung eingegangen am"))
        .context("the day of receipt")?;
    ensure!(received.contains(&bailiwick_answer::Language::German.date(arrived)));
    ensure!(letter.contains(&order.reference) && letter.contains("Sam Example"));
    ensure!(certificate.contains("Sam Example"));

    let (number, _) = RECORDS[0];
    let (first_page, _) = text.split_once('\u{c}').context("a page")?;
    ensure!(first_page.contains("Telefonnummer: +49") && letter.contains(number));

    let mut account = "";
    let mut listed = Vec::new();
    for first in records
        .lines()
        .filter_map(|line| line.split_whitespace().next())
    {
        if order.accounts.iter().any(|account| account == first) {
            account = first;
        } else if first.starts_with("+49") || first.starts_with("192.") {
            listed.push((account, first));
        }
    }

    let mut expected: Vec<(&str, &str)> = order
        .accounts
        .iter()
        .zip(RECORDS)
        .flat_map(|(account, (number, address))| {
            [(account.as_str(), number), (account.as_str(), address)]
        })
        .collect();

    listed.sort_unstable();
    expected.sort_unstable();
    ensure!(listed == expected, "{listed:?}");

    let (_, _, confirmed) = order.numbers()[0];
    ensure!(
        records.contains(&confirmed.to_string()[..10]),
        "the start of the oldest number"
    );

    for other in REPLACED_NUMBERS.into_iter().chain([EARLIER_ADDRESS]) {
        ensure!(!text.contains(other), "{other} was not ordered");
    }

    Ok(())
}
