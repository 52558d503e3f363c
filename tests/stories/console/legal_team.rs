//! Takes a legal team through its work with nothing but a browser. Only the court and the
//! provider's backend use other tools, to sign orders and to store records.

mod one_order;
mod repetition;
mod retraction;
mod user_notice;

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_api::desk::OrderPackage;
use bailiwick_devcluster::console::example;
use bailiwick_devcluster::layout::{BACKEND, CLERK, COLLEAGUE, Layout};
use bailiwick_tests::development::Development;
use bailiwick_types::Quarter;
use serde_json::{Value, json};

use super::mailed::{CHECK, CONFIRMED, FILL_IN, REVIEWERS};
use super::{
    ADDRESSES, APPROVE, DEVELOPMENT, ENTER_FILE, ENTERED, FILES, FINDINGS, LOGGED, READ, READY,
    Story, said,
};

/// The members of the rights panel who decide.
const PANEL: [&str; 2] = ["gina", "hugo"];
/// The account that a hold protects, and its phone number.
const PRESERVED: (&str, &str) = ("example-preserved", "+4915100000001");
/// An account whose id looks like a phone number, and whose only record is in France.
const ABROAD: (&str, &str) = ("4915100000099", "+33612345699");
/// The account whose order names only its phone number.
const SEARCHED: (&str, &str) = ("example-searched", "+4915100000002");
const IN_DANGER: (&str, &str) = ("example-in-danger", "+4915100000003");
/// The account whose order is refused, and whose user later asks for erasure.
const SPARED: (&str, &str) = ("example-spared", "+4915100000004");
const REFUSED_REFERENCE: &str = "31 Gs 404/26";
const HOLD: &str = "main a[href*='/holds/DE/']";
const LETTER_TEXT: &str = "#letter-text";
const PRESERVE: &str = "form[action$='/preserve'] button";
const STATE: &str = "main .lead .tag";
const SUBMIT: &str = ".sheet form button";
const ERRORS: &str = ".problem[role='alert'] a";
/// A script that answers yes to every question of the checklist.
pub(super) const ALL_YES: &str = "document.querySelectorAll(`.question input[value='yes']`).forEach((one) => (one.checked = true));";
/// A script that submits the letter's form, and returns the PDF in hexadecimal.
const LETTER_PDF: &str = "
const form = document.querySelector(`form[action$='/letter.pdf']`);
return fetch(form.action, { method: 'POST', body: new URLSearchParams(new FormData(form)) })
  .then((answer) => answer.arrayBuffer())
  .then((file) => new Uint8Array(file).toHex());";

/// A court that writes and signs orders.
struct Court<'a> {
    layout: &'a Layout,
    /// An order that passes every rule.
    model: Value,
}

impl<'a> Court<'a> {
    /// Also stores the phone numbers that the court's orders will ask for.
    async fn new(layout: &'a Layout) -> anyhow::Result<Self> {
        let package: OrderPackage = serde_json::from_str(&example::file(layout).await?)?;
        let model: Value = serde_json::from_str(&package.order)?;
        let since = model["scope"]["from"].as_str().context("a time")?;
        let rows = [PRESERVED, SEARCHED, IN_DANGER, SPARED]
            .map(|(account, number)| format!("{account},DE,{number},{since}\n"));
        let abroad = format!("{},FR,{},{since}\n", ABROAD.0, ABROAD.1);
        let table = layout.root().join("team.csv");
        std::fs::write(
            &table,
            format!(
                "account,residence,phone,confirmed_at\n{}{abroad}",
                rows.concat()
            ),
        )?;

        let [profile, table] =
            [layout.profile(BACKEND), table].map(|path| path.display().to_string());
        said(["--profile", &profile, "record", "import", &table]).await?;
        Ok(Self { layout, model })
    }

    /// Returns the file of a signed order about `subject`, with the `other` fields changed.
    async fn order(&self, reference: &str, subject: &str, other: Value) -> anyhow::Result<PathBuf> {
        let mut order = self.model.clone();
        order["reference"] = reference.into();
        order["scope"]["subjects"] = json!([subject]);

        for (name, value) in other.as_object().context("fields")? {
            order[name] = value.clone();
        }

        let name = reference.replace([' ', '/'], "-");
        let [plain, signed] =
            ["json", "signed.json"].map(|end| self.layout.root().join(format!("{name}.{end}")));
        std::fs::write(&plain, order.to_string())?;

        let key = self
            .layout
            .key(order["officer"].as_str().context("an officer")?);
        let [plain, key, out] = [&plain, &key, &signed].map(|path| path.display().to_string());
        said(["order", "sign", &plain, "--key", &key, "--out", &out]).await?;
        Ok(signed)
    }
}

/// Converts a URL of the clerk's console to the same page in another person's console.
pub(super) fn page_of(person: &str, address: &str) -> String {
    let own = address.replace(&format!("/{CLERK}/"), &format!("/{person}/"));
    if REVIEWERS.contains(&person) {
        own.replace("/requests/", "/cases/")
    } else {
        own
    }
}

impl Story<'_> {
    pub(crate) async fn legal_team(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let court = Court::new(&cluster.layout).await?;
        for person in [CLERK, COLLEAGUE].into_iter().chain(REVIEWERS).chain(PANEL) {
            self.browser
                .open(&format!("{}/{person}", cluster.address))
                .await?;
            self.click(DEVELOPMENT).await?;
            self.browser.find(".tabs").await?;
        }

        let desk = format!("{}/{CLERK}/", cluster.address);
        Box::pin(self.one_order(cluster, &desk))
            .await
            .context("the order with four targets")?;
        Box::pin(self.preservation(cluster, &court, &desk))
            .await
            .context("the preservation")?;
        Box::pin(self.preserved_number(cluster, &desk))
            .await
            .context("the preservation of a number")?;

        Box::pin(self.phone_number(cluster, &court, &desk))
            .await
            .context("the phone number")?;
        Box::pin(self.emergency(cluster, &court, &desk))
            .await
            .context("the emergency")?;
        Box::pin(self.refusal(&court, &desk))
            .await
            .context("the refusal")?;

        Box::pin(self.closed_case(&desk))
            .await
            .context("the closed case")?;
        Box::pin(self.user_notice(cluster, &court, &desk))
            .await
            .context("the notice to the user")?;
        Box::pin(self.new_authority(&desk))
            .await
            .context("the new authority")?;

        Box::pin(self.erasure(&desk)).await.context("the erasure")?;
        Box::pin(self.report(&desk)).await.context("the report")?;
        Box::pin(self.retraction(cluster, &desk))
            .await
            .context("the retraction")?;
        Box::pin(self.repetition(cluster, &court, &desk))
            .await
            .context("the repeated order")
    }

    /// The police ask for records to be preserved, and the clerk corrects the hold. A reviewer
    /// agrees and later extends the hold, and a court's production order is linked to it and
    /// answered.
    async fn preservation(
        &mut self,
        cluster: &Development,
        court: &Court<'_>,
        desk: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let scan = cluster.layout.root().join("preserve.pdf");
        std::fs::write(&scan, b"%PDF-1.7 preserve \xff")?;
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&scan).await?;
        browser.find(CHECK).await?;
        self.fill_in(
            json!({"aim": "preserve", "authority": "polizei-berlin"}),
            CHECK,
        )
        .await?;

        browser.find("#legal_basis").await?;
        let typed = json!({
            "officer": "not-listed", "reference": "LKA 17/26", "legal_basis": "Regulation (EU) 2023/1543",
            "scope.subjects": PRESERVED.0, "scope.kinds": ["phone"],
        });
        self.fill_in(typed, CHECK).await?;
        browser.find(READY).await?;
        self.inspect("preservation request").await?;
        self.click(PRESERVE).await?;

        let incomplete = self.address(HOLD).await?;
        self.inspect("preservation entered").await?;

        // The quotes tell the page that the digits are an account id, and not a phone number.
        let both = json!({"scope.subjects": format!("{}\n\"{}\"", PRESERVED.0, ABROAD.0)});
        self.preserve_again(desk, &scan, Some(both)).await?;

        let corrected = self.address(HOLD).await?;
        ensure!(corrected != incomplete, "the second account has no hold");
        let listed = self.listed_holds(desk).await?;
        self.preserve_again(desk, &scan, None).await?;
        self.is_in("h1", "has been entered").await?;
        ensure!(
            self.listed_holds(desk).await? == listed,
            "a repetition added a hold"
        );

        for cancelled in [&incomplete, &corrected] {
            browser.open(cancelled).await?;
            self.submit("form[action$='/cancel'] button").await?;
            browser.open(cancelled).await?;
            self.is_in(STATE, "Cancelled").await?;
        }

        self.preserve_again(desk, &scan, None).await?;
        let hold = self.address(HOLD).await?;
        ensure!(hold != corrected, "a cancelled hold was called entered");

        let confirmation = self.confirmation_page().await?;
        browser.open(&confirmation).await?;
        self.is_in("main", "still waits for reviewers").await?;

        self.open_home("anna", desk).await?;
        browser.find(HOLD).await?;
        self.inspect("queue with a hold").await?;
        self.click(HOLD).await?;
        browser.find("button[value='places']").await?;
        self.inspect("hold for a reviewer").await?;
        self.click("button[value='places']").await?;
        browser.find(DEVELOPMENT).await?;
        self.inspect("hold signature").await?;
        self.sign_here().await?;
        self.is_in(STATE, "Active").await?;
        self.decide_hold("dora", &hold, "extends").await?;
        self.is_in(STATE, "Extended").await?;

        // FR allows no holds. Only the second account has records there, which the letter must not
        // show.
        browser.open(&confirmation).await?;
        let accounts = format!("{}, {}", PRESERVED.0, ABROAD.0);
        let kept = format!("Kennungen: {accounts}. Die Sicherung dauert bis");
        self.is_in(LETTER_TEXT, &kept).await?;

        let reservation = format!("Datensätze speichern: {accounts}.");
        self.is_in(LETTER_TEXT, &reservation).await?;
        self.inspect("confirmation of a preservation").await?;
        self.submit("form[action$='/confirmation'] button").await?;

        browser.open(&format!("{desk}holds")).await?;
        self.inspect("holds").await?;
        browser.open(&hold).await?;
        browser.find(FILES).await?;
        self.inspect("hold for a clerk").await?;
        self.upload(&court.order("31 Gs 101/26", PRESERVED.0, json!({})).await?)
            .await?;

        let request = self.enter().await?;
        self.is_in("main", "linked to the hold").await?;
        browser.open(&hold).await?;
        self.is_in(STATE, "Production order entered").await?;
        self.all_approve(&request).await?;

        let answer = self.answer(cluster, &request).await?;
        ensure!(answer.contains(PRESERVED.1), "{answer}");
        Ok(())
    }

    /// Returns the address of the confirmation for the preservation that has just been entered.
    async fn confirmation_page(&self) -> anyhow::Result<String> {
        let action = self
            .browser
            .script("return location.href", json!([]))
            .await?;
        let action = action.as_str().unwrap_or_default();
        Ok(action.replace("/preserve", "/confirmation"))
    }

    /// Drops a preservation request that was entered before, and enters it with the `changed`
    /// fields.
    async fn preserve_again(
        &self,
        desk: &str,
        scan: &Path,
        changed: Option<Value>,
    ) -> anyhow::Result<()> {
        self.browser.open(&format!("{desk}orders")).await?;
        self.upload(scan).await?;
        self.browser.find("#verdict").await?;
        if let Some(fields) = changed {
            self.click("#correct").await?;
            self.browser.find("#open-step").await?;
            self.browser.script(FILL_IN, json!([fields])).await?;
            self.submit(CHECK).await?;
        }
        self.submit(PRESERVE).await
    }

    /// Returns the number of links to holds on the clerk's list.
    async fn listed_holds(&self, desk: &str) -> anyhow::Result<usize> {
        self.browser.open(&format!("{desk}holds")).await?;
        self.browser.find(HOLD).await?;
        let links = self.browser.script(ADDRESSES, json!([HOLD])).await?;
        Ok(links.as_array().context("addresses")?.len())
    }

    /// Clicks a button and waits for the next page, which may have the same elements as this one.
    pub(super) async fn submit(&self, button: &str) -> anyhow::Result<()> {
        self.browser.find(button).await?;
        self.browser
            .script("document.body.dataset.left = 'yes';", json!([]))
            .await?;
        self.click(button).await?;
        self.browser.find("body:not([data-left]) main").await?;
        Ok(())
    }

    /// An order names a phone number. The committees approve the search, and then the order about
    /// the person that it finds. The clerk names the account from the provider's list.
    async fn phone_number(
        &mut self,
        cluster: &Development,
        court: &Court<'_>,
        desk: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let run = "form[action$='/search'] button";
        let to_order = ".sheet a[href*='/orders/']";
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&court.order("31 Gs 202/26", SEARCHED.1, json!({})).await?)
            .await?;
        browser.find(READY).await?;
        self.inspect("order for a phone number").await?;

        let search = self.enter().await?;
        self.all_approve(&search).await?;
        self.wait_for(&search, run).await?;
        self.inspect("approved search").await?;
        self.submit(run).await?;
        browser.find(to_order).await?;
        self.inspect("search result").await?;
        self.submit(".sheet form[action$='/enter'] button").await?;

        let request = self.address(ENTERED).await?;
        ensure!(request != search, "the search was entered again");
        self.all_approve(&request).await?;

        self.is_told(cluster, &request).await?;
        let to_list = "a[href$='/accounts']";
        self.wait_for(&request, to_list).await?;
        self.click(to_list).await?;

        let root = cluster.layout.root();
        std::fs::write(root.join("others.txt"), PRESERVED.0)?;
        self.send_list(&root.join("others.txt")).await?;
        self.is_in(ERRORS, "lacks an account").await?;
        self.inspect("list without the account").await?;
        self.send_list(&root.join("team.csv")).await?;

        let answer = self.download_answer(cluster, &request).await?;
        ensure!(
            answer.contains(SEARCHED.1)
                && answer.contains(SEARCHED.0)
                && !answer.contains(PRESERVED.0),
            "{answer}"
        );
        Ok(())
    }

    async fn send_list(&self, file: &std::path::Path) -> anyhow::Result<()> {
        let input = self.browser.find("#list").await?;
        input.write(&file.display().to_string()).await?;
        self.click(SUBMIT).await
    }

    /// An emergency is answered after a second clerk has called the court back.
    async fn emergency(
        &mut self,
        cluster: &Development,
        court: &Court<'_>,
        desk: &str,
    ) -> anyhow::Result<()> {
        let threat = json!({"priority": "emergency", "threat": {"victim": "child", "statement": "A child was taken."}});
        self.browser.open(&format!("{desk}orders")).await?;
        self.upload(&court.order("31 Gs 303/26", IN_DANGER.0, threat).await?)
            .await?;

        let request = self.enter().await?;
        let colleagues = page_of(COLLEAGUE, &request);
        self.wait_for(&colleagues, CONFIRMED).await?;
        self.inspect("emergency").await?;
        self.open_home(COLLEAGUE, desk).await?;
        self.is_in("table.cases tbody tr", "Emergency").await?;
        self.inspect("to do with an emergency").await?;

        let wanted = json!({"q": "303/26", "filter": "calls"});
        self.browser.script(FILL_IN, json!([wanted])).await?;
        self.submit("form[role='search'] button").await?;

        let found = self
            .browser
            .script(ADDRESSES, json!(["table th a"]))
            .await?;
        ensure!(found == json!([colleagues]), "{found}");

        self.state(&colleagues, CONFIRMED).await?;
        self.all_approve(&request).await?;
        let answer = self.answer(cluster, &request).await?;
        ensure!(answer.contains(IN_DANGER.1), "{answer}");
        Ok(())
    }

    /// A reviewer objects, the rights panel refuses the order, and the clerk edits the letter.
    async fn refusal(&mut self, court: &Court<'_>, desk: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let write = "form[action$='/letter'] button";
        let addition = "Bitte rufen Sie uns bei Fragen an.";
        browser.open(&format!("{desk}orders")).await?;
        self.upload(&court.order(REFUSED_REFERENCE, SPARED.0, json!({})).await?)
            .await?;

        let request = self.enter().await?;
        self.refuse(&page_of("anna", &request)).await?;
        self.sign_here().await?;

        for member in PANEL {
            self.wait_for(&page_of(member, &request), "#objections blockquote")
                .await?;
            if member == PANEL[0] {
                self.inspect("objection before the panel").await?;
            }

            browser
                .find("#reason option[value='overbroad']")
                .await?
                .click()
                .await?;
            self.click("button[value='refuse']").await?;
            self.sign_here().await?;
        }

        self.wait_for(&request, write).await?;
        self.inspect("refused request").await?;
        self.click(write).await?;
        browser
            .find("#letter-text")
            .await?
            .write(&format!("\n{addition}"))
            .await?;

        self.inspect("edited letter").await?;
        let letter = self.letter().await?;
        ensure!(
            letter.contains(addition) && letter.contains(REFUSED_REFERENCE),
            "{letter}"
        );

        // The script has fetched the letter, so the page takes the edited text to be unsaved.
        self.click("form[action$='/sent'] button").await?;
        browser.find("#letter-text:invalid:focus").await?;
        self.click("form[action$='/sent'] button").await?;
        browser
            .find(".tabs a:first-child[aria-current]")
            .await
            .map(drop)
    }

    /// Another clerk finds the refused order by its reference.
    async fn closed_case(&mut self, desk: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        browser
            .open(&page_of(COLLEAGUE, &format!("{desk}cases")))
            .await?;
        self.fill_in(
            json!({"q": REFUSED_REFERENCE}),
            "form[role='search'] button",
        )
        .await?;

        browser
            .find(&format!("#q[value='{REFUSED_REFERENCE}']"))
            .await?;

        let found = browser
            .script(ADDRESSES, json!(["table.cases th a"]))
            .await?;
        ensure!(
            found.as_array().is_some_and(|found| found.len() == 1),
            "{found}"
        );

        self.inspect("cases found").await?;
        self.click("table.cases th a").await?;
        self.is_in("h1 + .lead", "Refused").await?;
        self.inspect("closed case").await
    }

    /// One member of the rights panel proposes an authority, and cannot confirm it. Another does.
    async fn new_authority(&mut self, desk: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        let confirm = "form[action$='/review'] button";
        let task = "table.cases a[href*='/changes/']";
        let [first, second] = PANEL;
        browser
            .open(&page_of(first, &format!("{desk}authorities")))
            .await?;
        self.inspect("authorities").await?;
        self.click("a[href$='/register/DE']").await?;
        browser.find("#contact").await?;
        self.fill_in(json!({"name": "Landgericht Bonn"}), SUBMIT)
            .await?;
        browser.find(ERRORS).await?;
        self.inspect("authority with errors").await?;

        let typed = json!({
            "name": "landgericht-bonn", "kind": "court", "competences": ["subscriber", "traffic"],
            "contact": "+49 228 7020", "call": "Ms Klein of the registry confirmed the number.",
        });
        self.fill_in(typed, SUBMIT).await?;
        browser.find(DEVELOPMENT).await?;
        self.inspect("authority signature").await?;
        self.sign_here().await?;
        self.is_in("main", "another person must confirm").await?;

        self.open_home(second, desk).await?;
        self.click(task).await?;
        browser.find(confirm).await?;
        self.inspect("proposed authority").await?;
        self.click(confirm).await?;
        self.sign_here().await?;
        self.is_in("main", "Confirmed by").await?;
        self.is_in("main", "What the approvers need").await?;
        self.inspect("confirmed authority").await?;

        // Suspending an authority needs no call, and takes effect as soon as it is confirmed.
        browser
            .open(&page_of(
                second,
                &format!("{desk}authorities/DE/polizei-berlin"),
            ))
            .await?;
        self.inspect("authority").await?;
        self.click("a[href*='/register/']").await?;
        browser.find("#contact").await?;
        self.fill_in(json!({"status": "suspended"}), SUBMIT).await?;
        self.sign_here().await?;
        self.open_home(first, desk).await?;
        self.click(task).await?;
        self.click(confirm).await?;
        self.sign_here().await?;

        self.is_in("main", "Suspended").await
    }

    /// A user asks for erasure while a moderation case holds their records. They are erased only
    /// after both committees have released the hold.
    async fn erasure(&mut self, desk: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        browser.open(&format!("{desk}moderation")).await?;
        self.inspect("moderation hold").await?;
        self.fill_in(
            json!({"accounts": SPARED.0, "case": "M-17", "basis": "terms of service"}),
            SUBMIT,
        )
        .await?;

        let hold = self.address(HOLD).await?;
        self.decide_hold("ben", &hold, "places").await?;

        browser.open(&format!("{desk}erasure")).await?;
        self.inspect("erasure").await?;
        self.fill_in(json!({"account": SPARED.0, "verified": ["yes"]}), SUBMIT)
            .await?;
        browser.find(DEVELOPMENT).await?;
        self.inspect("erasure signature").await?;
        self.sign_here().await?;
        self.is_in("main", "The letter does not reveal this")
            .await?;
        self.inspect("erasure receipt").await?;

        let letter = self.letter().await?;
        ensure!(
            letter.contains("Your request for erasure") && letter.contains(SPARED.0),
            "{letter}"
        );

        self.decide_hold("anna", &hold, "releases").await?;
        self.is_in(STATE, "Active").await?;
        self.open_home("dora", desk).await?;
        self.is_in("section:has(#holds)", "Another reviewer has signed")
            .await?;
        self.decide_hold("dora", &hold, "releases").await?;
        self.is_in(STATE, "Released").await
    }

    async fn report(&mut self, desk: &str) -> anyhow::Result<()> {
        let quarter = Quarter::of(bailiwick_client::now()).to_string();
        self.browser.open(&format!("{desk}report")).await?;
        self.fill_in(json!({"quarter": quarter}), SUBMIT).await?;
        self.is_in(".sheet h2", &quarter).await?;
        self.inspect("quarterly report").await?;
        self.translated(&[("authorities", format!("{desk}authorities").as_str())])
            .await
    }

    /// Clicking is much faster than pressing Tab, and `inspect` checks that the keyboard reaches
    /// everything.
    pub(super) async fn click(&self, css: &str) -> anyhow::Result<()> {
        self.unfold(css).await?;
        self.browser.find(css).await?.click().await
    }

    async fn open_home(&self, person: &str, desk: &str) -> anyhow::Result<()> {
        self.browser
            .open(page_of(person, desk).trim_end_matches('/'))
            .await
    }

    /// Waits for a link, and returns its target.
    pub(super) async fn address(&self, css: &str) -> anyhow::Result<String> {
        self.browser.find(css).await?;
        let found = self.browser.script(ADDRESSES, json!([css])).await?;
        found[0].as_str().map(str::to_owned).context("an address")
    }

    /// Checks that the first element that matches a selector contains a text.
    async fn is_in(&self, css: &str, expected: &str) -> anyhow::Result<()> {
        let text = self.browser.find(css).await?.text().await?;
        ensure!(text.contains(expected), "{css} lacks {expected:?}: {text}");
        Ok(())
    }

    async fn fill_in(&self, fields: Value, button: &str) -> anyhow::Result<()> {
        self.browser.script(FILL_IN, json!([fields])).await?;
        self.click(button).await
    }

    async fn upload(&self, file: &std::path::Path) -> anyhow::Result<()> {
        self.browser
            .find(FILES)
            .await?
            .write(&file.display().to_string())
            .await?;
        self.click(READ).await
    }

    /// Enters the order that the browser shows, and returns the URL of its request.
    async fn enter(&self) -> anyhow::Result<String> {
        self.browser.find(READY).await?;
        for finding in FINDINGS {
            self.browser.find(finding).await?.click().await?;
        }
        self.click(ENTER_FILE).await?;
        self.address(ENTERED).await
    }

    pub(super) async fn sign_here(&self) -> anyhow::Result<()> {
        self.click(DEVELOPMENT).await?;
        self.browser
            .find("[role='status'][autofocus]")
            .await
            .map(drop)
    }

    async fn decide_hold(&self, reviewer: &str, hold: &str, action: &str) -> anyhow::Result<()> {
        self.browser.open(&page_of(reviewer, hold)).await?;
        self.click(&format!("button[value='{action}']")).await?;
        self.sign_here().await
    }

    pub(super) async fn all_approve(&self, request: &str) -> anyhow::Result<()> {
        for reviewer in REVIEWERS {
            self.wait_for(&page_of(reviewer, request), APPROVE).await?;
            self.browser.script(ALL_YES, json!([])).await?;
            self.click(APPROVE).await?;
            self.click(DEVELOPMENT).await?;
            self.browser.find(LOGGED).await?;
        }
        Ok(())
    }

    /// Downloads the letter that the browser shows, and returns the text of the PDF.
    async fn letter(&self) -> anyhow::Result<String> {
        let pdf = self.browser.script(LETTER_PDF, json!([])).await?;
        let pdf = hex::decode(pdf.as_str().context("a file")?)?;
        bailiwick_answer::pdf::text_of(&pdf).context("the letter's text")
    }
}
