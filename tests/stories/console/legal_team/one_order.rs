//! One scanned order names a phone number, an address that two people used, a misspelt account and
//! an account abroad. The clerk follows it on one page, and the court gets one PDF.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{BACKEND, COLLEAGUE, Layout};
use bailiwick_tests::development::Development;
use serde_json::{Value, json};

use super::super::mailed::{CHECK, CONFIRMED, TRANSCRIBED};
use super::super::{ADDRESSES, PACKAGE, READY, Story, TAKE_ANSWER, said};
use super::{ENTER_FILE, ENTERED, HOLD, PRESERVE, page_of};

const REFERENCE: &str = "31 Gs 47/26";
const TARGETS: &str =
    "0171 3920077\n203.0.113.70, Port 52002, 21:14:50 MEZ\nexample-hodler\nexample-abroad";
const FRENCH_PART: &str = "a[href*='/requests/FR/']";
/// The selector of the link to the letter that answers the whole order.
const ANSWER: &str = "a[href$='/answer']";
/// A script that downloads that letter in a language, and returns the PDF in hexadecimal.
const ANSWER_PDF: &str = "
return fetch(document.querySelector(arguments[1]).href + '?language=' + arguments[0])
  .then((answer) => answer.arrayBuffer())
  .then((file) => new Uint8Array(file).toHex());";

/// Returns the day of the records.
fn yesterday() -> String {
    let instant = bailiwick_client::now().minus(Duration::from_hours(24));
    instant.to_string()[..10].to_owned()
}

/// Returns the fields of an order for the phone numbers behind `targets`, in the evening of `day`.
fn typed(reference: &str, targets: &str, day: &str) -> Value {
    json!({
        "officer": "not-listed", "reference": reference, "legal_basis": "Regulation (EU) 2023/1543",
        "issued_at": format!("{day}T22:00"), "scope.subjects": targets, "scope.kinds": ["phone"],
        "scope.purpose": "identify", "scope.from": format!("{day}T20:10"), "scope.to": format!("{day}T20:20"),
        "offence.label": "sold tickets that never existed", "offence.code": "fraud", "offence.maximum_years": "5",
        "subject_role": "suspect", "terms_violation": "true",
    })
}

/// Stores the users' numbers, and two logins from one address on `day`.
async fn store_records(layout: &Layout, day: &str) -> anyhow::Result<()> {
    let numbers = format!(
        "account,residence,phone,confirmed_at\n\
         example-holder,DE,+491713920077,{day}T08:00:00Z\n\
         example-suspect,DE,+491713920078,{day}T08:00:00Z\n\
         example-neighbour,DE,+491713920079,{day}T08:00:00Z\n\
         example-abroad,FR,+33639980179,{day}T08:00:00Z\n"
    );

    let logins = format!(
        "account,residence,address,port,seen_at\n\
         example-suspect,DE,203.0.113.70,52002,{day}T20:14:50Z\n\
         example-neighbour,DE,203.0.113.70,41001,{day}T20:14:48Z\n"
    );
    for (name, table) in [("one-numbers.csv", numbers), ("one-logins.csv", logins)] {
        let file = layout.root().join(name);
        std::fs::write(&file, table)?;
        let [profile, file] = [layout.profile(BACKEND), file].map(|it| it.display().to_string());
        said(["--profile", &profile, "record", "import", &file]).await?;
    }

    Ok(())
}

impl Story<'_> {
    pub(super) async fn one_order(
        &mut self,
        cluster: &Development,
        desk: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let day = &yesterday();
        store_records(&cluster.layout, day).await?;

        let scan = cluster.layout.root().join("one-order.pdf");
        std::fs::write(&scan, b"%PDF-1.7 four targets \xff")?;
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&scan).await?;
        browser.find(CHECK).await?;
        self.fill_in(json!({"authority": "amtsgericht-berlin"}), CHECK)
            .await?;
        browser.find("#officer").await?;
        self.fill_in(typed(REFERENCE, TARGETS, day), CHECK).await?;
        browser.find(READY).await?;
        self.inspect("order with four targets").await?;

        let search = self.enter().await?;
        let case = self.address(ANSWER).await?.replace("/answer", "/case");
        self.run_search(&search).await?;
        self.inspect("order with four targets after its search")
            .await?;

        // One form enters the people found in Germany, and the accounts in France too. It has the
        // search's findings.
        self.click(ENTER_FILE).await?;
        let request = self.address(ENTERED).await?;
        let abroad = self.address(FRENCH_PART).await?;
        self.wait_for(&abroad, "form[action$='/letter']").await?;
        browser.open(&case).await?;
        self.inspect("case of an order").await?;

        let partial = self.one_answer("en").await?;
        ensure!(
            partial.contains("Partial answer to your order"),
            "{partial}"
        );

        for secret in ["example-holder", "example-suspect", "Not held"] {
            ensure!(!partial.contains(secret), "{secret}: {partial}");
        }

        let tasks = desk.trim_end_matches('/');
        for (list, link) in [
            (tasks.to_owned(), &request),
            (format!("{desk}cases"), &case),
        ] {
            browser.open(&list).await?;
            let rows = browser.script(ADDRESSES, json!(["table th a"])).await?;
            ensure!(rows == json!([link]), "{list}: {rows}");
        }

        self.translated(&[("case of an order", case.as_str()), ("to do", tasks)])
            .await?;
        self.submit("button[value='en']").await?;

        // The colleague has called the court before the search, and need not call again.
        self.sign_statement(&request, TRANSCRIBED).await?;
        let colleagues = page_of(COLLEAGUE, &request);
        self.wait_for(&colleagues, "#earlier-call").await?;
        self.is_in("#earlier-call", "need not call again").await?;
        self.inspect("call-back that was made for the search")
            .await?;
        self.sign_here().await?;
        self.all_approve(&request).await?;
        self.is_told(cluster, &request).await?;
        self.wait_for(&request, TAKE_ANSWER).await?;
        self.submit(TAKE_ANSWER).await?;
        browser.find(PACKAGE).await?;
        self.wait_for(&case, ".lead .tag.yes").await?;
        self.inspect("case that is ready to answer").await?;

        let answer = self.one_answer("en").await?;
        check_answer(&answer).with_context(|| answer.clone())?;
        let german = self.one_answer("").await?;
        ensure!(german.contains("Antwort auf Ihre Anordnung"), "{german}");

        self.submit("form[action$='/sent'] button").await?;
        self.is_in(".lead .tag", "Answer sent").await
    }

    /// The prosecutor asks to preserve the records behind a phone number. They are held once a
    /// search has found its holder.
    pub(super) async fn preserved_number(
        &mut self,
        cluster: &Development,
        desk: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let scan = cluster.layout.root().join("preserve-number.pdf");
        std::fs::write(&scan, b"%PDF-1.7 preserve a number \xff")?;
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&scan).await?;
        browser.find(CHECK).await?;

        let first = json!({"aim": "preserve", "authority": "staatsanwaltschaft-berlin"});
        self.fill_in(first, CHECK).await?;
        browser.find("#officer").await?;
        self.fill_in(json!({"scope.subjects": "0171 3920079"}), CHECK)
            .await?;
        browser.find("[name='offence.code']").await?;
        self.fill_in(typed("31 Gs 48/26", "0171 3920079", &yesterday()), CHECK)
            .await?;
        browser.find(READY).await?;
        self.inspect("preservation that needs a search").await?;

        let search = self.enter().await?;
        self.run_search(&search).await?;
        self.inspect("preservation after its search").await?;
        self.submit(PRESERVE).await?;
        self.is_in("h1", "has been entered").await?;

        // A hold without records ends at once, and no reviewer could start it.
        let hold = self.address(HOLD).await?;
        self.decide_hold("anna", &hold, "places").await?;
        self.is_in(super::STATE, "Active").await
    }

    /// Has a search approved, runs it, and follows its result to the order's page.
    async fn run_search(&self, search: &str) -> anyhow::Result<()> {
        let run = "form[action$='/search'] button";
        self.vouch_and_approve(search).await?;
        self.wait_for(search, run).await?;
        self.submit(run).await?;
        self.click(".sheet a[href*='/orders/']").await?;
        self.browser.find(READY).await.map(drop)
    }

    async fn vouch_and_approve(&self, request: &str) -> anyhow::Result<()> {
        self.sign_statement(request, TRANSCRIBED).await?;
        self.sign_statement(&page_of(COLLEAGUE, request), CONFIRMED)
            .await?;
        self.all_approve(request).await
    }

    /// Keys can be lost while the scan beside the form is loading, so this clicks.
    pub(crate) async fn sign_statement(&self, page: &str, button: &str) -> anyhow::Result<()> {
        self.wait_for(page, button).await?;
        // A transcription and a confirmation are signed on the case's own page.
        if ![TRANSCRIBED, CONFIRMED].contains(&button) {
            self.submit(button).await?;
        }
        self.sign_here().await
    }

    /// Downloads the answer on a case's page, and returns its text on one line.
    async fn one_answer(&self, language: &str) -> anyhow::Result<String> {
        let pdf = self
            .browser
            .script(ANSWER_PDF, json!([language, ANSWER]))
            .await?;
        let pdf = hex::decode(pdf.as_str().context("a file")?)?;
        let text = bailiwick_answer::pdf::text_of(&pdf).context("the answer is no PDF")?;
        Ok(text.replace('\n', " "))
    }
}

/// The two accounts get the same lines, because the refusal must not show that one of them has
/// records.
fn check_answer(answer: &str) -> anyhow::Result<()> {
    for line in [
        "+491713920077 Disclosed Account: example-holder.",
        "203.0.113.70, port 52002 Disclosed Account: example-suspect.",
        "example-hodler Not held Our search of 2",
        "example-abroad Not held Our search of 2",
        "UTC found no such records in DE for the period searched.",
        "+491713920078",
        "20:14:50",
        "Certificate of authenticity",
    ] {
        ensure!(answer.contains(line), "the answer lacks {line:?}");
    }

    let refusals = answer.matches(" Refused Beyond that").count();
    ensure!(refusals == 2, "{refusals} targets are refused: {answer}");
    for secret in [
        "Partial",
        "Not searched",
        "do not prove that this is",
        "neighbour",
        "+491713920079",
        "+3363",
        "FR",
    ] {
        ensure!(!answer.contains(secret), "the answer has {secret:?}");
    }

    // Request ids and digests are random, and can contain the port's digits.
    let mut numbers = answer.split(|sign: char| !sign.is_ascii_hexdigit());
    let has_port = numbers.any(|number| number == "41001");
    ensure!(!has_port, "the answer has the neighbour's port: {answer}");
    Ok(())
}
