//! A court that the desk does not know e-mails a scan, is registered, and gets the answer by
//! e-mail. Nobody moves a file. The first answer bounces. The second is encrypted to a certificate,
//! OpenSSL opens it, and a reply confirms it.
//!
//! Two emergencies arrive as photos in the court's name, and one of them is forged. One call to the
//! court covers all three orders, and only the genuine ones are answered.

use std::path::Path;

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{CLERK, COLLEAGUE};
use bailiwick_devcluster::mail::{MailedOrder, RECORDS};
use bailiwick_devcluster::mailbox::{self, authenticated};
use bailiwick_devcluster::people::{NEW_COURT, PANEL};
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::json;

use super::super::legal_team::{ALL_YES, page_of};
use super::super::{ADDRESSES, APPROVE, PACKAGE, PATIENCE, REQUEST, Story, TAKE_ANSWER};
use super::mail_system::{MailSystem, run};
use super::{CHECK, CONFIRMED, FILL_IN, REVIEWERS, TRANSCRIBED, import_users, pdf_text};

const NUMBER: &str = "+49 331 2017 000";
const ADDRESS: &str = "poststelle@ag.example.org";
const FORGERS_NUMBER: &str = "+49 331 2017 666";
const FORGERS_ADDRESS: &str = "eildienst@forger.example";
const SEND: &str = "form[action$='/mail'] button";
const OPEN_AND_SEND: &str = "form[action$='/send'] button";
const DENIED: &str = "button[value='denied']";
const UNREAD: &str = "has an unread message about this order, which";
const COMMENT: &str = "Nobody answered at the registry, so call after two.";
const STRANGER: &str = "From: post@new-court.example\nSubject: A first order\n\nSee below.\n";
/// A PNG picture of one pixel, in base64.
const PHOTO: &str =
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg==";
/// A script that returns whether the frame with the original has decoded a picture.
const SHOWS_PHOTO: &str = "return document.querySelector('.original iframe').contentDocument.querySelector('img').naturalWidth > 0;";

/// Returns an e-mail in the court's name with the photo of an order, after the given headers.
fn photographed(order: &MailedOrder, headers: &str, text: &str) -> String {
    format!(
        "{headers}\nFrom: {ADDRESS}\nSubject: Notfall {}\nMIME-Version: 1.0\n\
         Content-Type: multipart/mixed; boundary=part\n\n--part\nContent-Type: text/plain\n\n{text}\n\
         --part\nContent-Type: image/png; name=photo.png\nContent-Transfer-Encoding: base64\n\n{PHOTO}\n--part--\n",
        order.reference
    )
}

fn header<'a>(mail: &'a str, name: &str) -> anyhow::Result<&'a str> {
    mail.lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
        .context(name.to_owned())
}

fn save_attachment(mail: &str, path: &Path) -> anyhow::Result<()> {
    let (_, base64) = mail.rsplit_once("\"\n\n").context("an attachment")?;
    let base64: String = base64.lines().filter(|it| !it.starts_with("--")).collect();
    Ok(std::fs::write(path, BASE64_STANDARD.decode(base64)?)?)
}

/// Opens the answer in an e-mail as the court does, checks it, and returns its receipt code.
fn open_answer(folder: &Path, mail: &str, order: &MailedOrder) -> anyhow::Result<String> {
    ensure!(header(mail, "To")? == ADDRESS);
    save_attachment(mail, &folder.join("answer.p7m"))?;
    let decrypt =
        "openssl cms -decrypt -binary -inform DER -in answer.p7m -inkey key -out answer.zip";
    run(folder, decrypt)?;

    let pdf = run(folder, "bsdtar -xOf answer.zip answer.pdf")?;
    let answer = pdf_text(&pdf, &folder.join("answer.pdf"))?;

    // The archives with the records are not compressed, so a second letter in one would show.
    let records = run(folder, "bsdtar -xOf answer.zip records-*.zip")?;
    let records = String::from_utf8_lossy(&records);
    ensure!(records.contains("records.csv") && !records.contains("answer.pdf"));

    check_signed_list(folder)?;
    let number = case_number(mail)?;
    for text in [
        number.as_str(),
        &order.reference,
        RECORDS[0].0,
        RECORDS[1].1,
    ] {
        ensure!(answer.contains(text), "{text}: {answer}");
    }

    ensure!(!answer.contains(COMMENT) && !records.contains(COMMENT));
    Ok(String::from_utf8(run(
        folder,
        "bsdtar -xOf answer.zip receipt.txt",
    )?)?)
}

/// Unpacks `answer.zip`, and checks its files against the signed list, before and after a change.
fn check_signed_list(folder: &Path) -> anyhow::Result<()> {
    let unpacked = tempfile::tempdir()?;
    let here = unpacked.path();
    std::fs::copy(folder.join("answer.zip"), here.join("answer.zip"))?;
    run(here, "bsdtar -xf answer.zip")?;

    let extract = "openssl pkcs7 -inform DER -in manifest.json.p7s -print_certs -out signer.pem";
    run(here, extract)?;
    let verify = || {
        std::process::Command::new(env!("CARGO_BIN_EXE_bailiwick-process"))
            .args([
                "order",
                "verify",
                "manifest.json",
                "--trusted",
                "signer.pem",
            ])
            .current_dir(here)
            .output()
    };

    let valid = verify()?;
    let said = String::from_utf8_lossy(&valid.stdout);
    ensure!(said.contains("answer.pdf, records-"), "{valid:?}");

    std::fs::write(here.join("answer.pdf"), "another letter")?;
    let refused = verify()?;
    let said = String::from_utf8_lossy(&refused.stderr);
    ensure!(
        !refused.status.success() && said.contains("answer.pdf has been changed"),
        "{refused:?}"
    );
    Ok(())
}

fn case_number(mail: &str) -> anyhow::Result<String> {
    let last_word = header(mail, "Subject")?.rsplit(' ').next();
    last_word.map(str::to_owned).context("a case number")
}

impl Story<'_> {
    /// The clerk, her colleague, the reviewers and two members of the panel must already be signed
    /// in.
    pub(crate) async fn corresponds(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let mut mail = MailSystem::start(&cluster.layout).await?;
        let told = Box::pin(self.serves_a_new_court(cluster, &mut mail)).await;
        told.with_context(|| mail.logs())?;
        mail.check_system_calls()
    }

    async fn serves_a_new_court(
        &mut self,
        cluster: &Development,
        mail: &mut MailSystem,
    ) -> anyhow::Result<()> {
        let console = &format!("{}/{CLERK}", cluster.address);
        let first = MailedOrder {
            sender: (NEW_COURT, ADDRESS),
            ..MailedOrder::new(4712, bailiwick_client::now())
        };
        let [routine, urgent, forged] = &["a", "b", "c"].map(|letter| MailedOrder {
            reference: format!("{}-{letter}", first.reference),
            ..first.clone()
        });
        import_users(&cluster.layout, routine).await?;

        let number = self.arrives_once(console, mail, routine).await?;

        cluster.register_new_court()?;
        let take = format!("form:has([value^='{number}']) button[value='true']");
        self.wait_for(&format!("{console}/mail"), &take).await?;
        self.submit(&take).await?;

        let vouched =
            "Authentication-Results: mx.example.org; dmarc=pass header.from=ag.example.org";
        let spoofed = vouched.replace("pass", "fail") + "\nReply-To: " + FORGERS_ADDRESS;
        mail.deliver(&[
            &photographed(urgent, vouched, "A child was taken."),
            &photographed(forged, &spoofed, &format!("Call {FORGERS_NUMBER}.")),
        ])?;
        self.choose_authority(NEW_COURT).await?;
        self.inspect("mailed order").await?;

        let requests = [
            self.transcribe(routine).await?,
            self.enter_emergency(console, urgent, true).await?,
            self.enter_emergency(console, forged, false).await?,
        ];
        self.one_call(&requests).await?;

        let [request, urgent_request, _] = &requests;

        Box::pin(self.reads_a_reminder(mail, request, vouched, &number)).await?;
        self.all_approve(request).await?;
        for (_, member) in &PANEL[..2] {
            self.wait_for(&page_of(member, urgent_request), APPROVE)
                .await?;
            self.browser.script(ALL_YES, json!([])).await?;
            self.click(APPROVE).await?;
            self.sign_here().await?;
        }

        self.all_approve(urgent_request).await?;
        Box::pin(self.compares_with_change(console, request)).await?;
        Box::pin(self.answers_twice(cluster, mail, request, routine)).await?;
        self.wait_for(urgent_request, TAKE_ANSWER).await?;
        self.submit(TAKE_ANSWER).await?;
        self.browser.find(PACKAGE).await?;
        self.submit(SEND).await?;

        let answer = mail.sent(&["answer.zip.p7m", &urgent.reference]).await?;
        open_answer(&mailbox::folder(&cluster.layout), &answer, urgent)?;

        // The court has two acknowledgements and three answers, and nobody has heard of the forged
        // order.
        ensure!(mail.sent_so_far(&format!("To: {ADDRESS}"))?.len() == 5);
        for text in [FORGERS_ADDRESS, &forged.reference, COMMENT] {
            ensure!(mail.sent_so_far(text)?.is_empty(), "{text}");
        }

        mail.sent(&["To: clerks@"]).await?;
        let announcements = mail.sent_so_far("To: clerks@")?.concat();
        ensure!(!announcements.contains(&first.reference) && !announcements.contains(ADDRESS));

        self.wait_for(&format!("{console}/cases?q={number}"), REQUEST)
            .await
    }

    /// Delivers the court's first order twice, and kills the mail service twice. Returns the case
    /// number in the acknowledgement.
    async fn arrives_once(
        &mut self,
        console: &str,
        mail: &mut MailSystem,
        order: &MailedOrder,
    ) -> anyhow::Result<String> {
        let sent = format!("Message-ID: <1@ag.example.org>\r\n{}", authenticated(order));
        mail.deliver(&[&sent, &format!("X-Delivered: again\r\n{sent}"), STRANGER])?;
        mail.restart_service()?;

        let acknowledgement = mail.sent(&[&format!("To: {ADDRESS}")]).await?;
        mail.crash_before_moving()?;
        self.wait_for(console, "table.cases a[href$='/mail']")
            .await?;
        self.inspect("tasks with e-mails").await?;
        mail.wait_until_read().await?;
        self.browser.open(&format!("{console}/mail")).await?;

        let listed = self.browser.find("main").await?.text().await?;
        for subject in [&order.reference, "A first order"] {
            ensure!(listed.matches(subject).count() == 1, "{subject}: {listed}");
        }

        self.inspect("e-mails to sort").await?;
        case_number(&acknowledgement)
    }

    /// Types in the order whose form the browser shows, signs that, and returns the URL of its
    /// request.
    async fn transcribe(&self, order: &MailedOrder) -> anyhow::Result<String> {
        self.type_in(order, "fraud").await?;
        let request = self.address(REQUEST).await?;
        self.sign_statement(&request, TRANSCRIBED).await?;
        Ok(request)
    }

    /// Opens the photo of an emergency from the clerk's list, and enters it. The genuine one is
    /// blurred, so the clerk says that it may also change an order.
    async fn enter_emergency(
        &mut self,
        console: &str,
        order: &MailedOrder,
        is_vouched_for: bool,
    ) -> anyhow::Result<String> {
        let browser = self.browser;
        self.shows_text(console, &order.reference).await?;
        let find = "const link = [...document.links].find((it) => it.text.includes(arguments[0])); return [link.href, link.text];";
        let found = browser.script(find, json!([order.reference])).await?;
        let [page, title]: [String; 2] = serde_json::from_value(found)?;
        ensure!(title.contains("(unverified)") != is_vouched_for, "{title}");

        browser.open(&page).await?;
        eventually("the photo", PATIENCE, || async {
            Ok((browser.script(SHOWS_PHOTO, json!([])).await? == true).then_some(()))
        })
        .await?;

        if is_vouched_for {
            self.inspect("question").await?;
            self.submit("#both").await?;
            self.submit("#own-order").await?;
        } else {
            self.submit("#new-order").await?;
        }

        browser.find(CHECK).await?;
        browser
            .script(FILL_IN, json!([{"priority": "emergency"}]))
            .await?;
        self.choose_authority(NEW_COURT).await?;

        // The form knows a verified sender, so the urgency has not been saved with the authority.
        if is_vouched_for {
            self.click(CHECK).await?;
            // Saving replaces only the form, and the new one lists what is missing.
            browser.find("#errors a").await?;
        }

        browser.find("[name='threat.statement']:enabled").await?;
        let threat = json!({"threat.victim": "child", "threat.statement": "A child was taken."});
        browser.script(FILL_IN, json!([threat])).await?;
        self.transcribe(order).await
    }

    /// The colleague calls the court, and its three orders open in turn, the emergencies first. He
    /// carelessly has the forged one confirmed at the number in its e-mail, which does not count.
    async fn one_call(&mut self, requests: &[String; 3]) -> anyhow::Result<()> {
        let browser = self.browser;
        let [routine, urgent, forged] = requests.each_ref().map(|it| page_of(COLLEAGUE, it));
        self.wait_for(&urgent, "#same-call li + li").await?;

        let listed = browser.script(ADDRESSES, json!(["#same-call a"])).await?;
        ensure!(listed == json!([forged, routine]), "{listed}");
        self.inspect("call-back for several orders").await?;

        for (page, called) in [
            (&urgent, None),
            (&forged, Some(FORGERS_NUMBER)),
            (&routine, Some(NUMBER)),
        ] {
            let shown = "return [location.href, document.querySelector('#contact').value];";
            let shown = browser.script(shown, json!([])).await?;
            ensure!(
                shown == json!([page, format!("{NUMBER}, {ADDRESS}")]),
                "{shown}"
            );

            let sender = browser.find(".sender").await?.text().await?;
            ensure!(
                sender.contains("Unverified") == (page == &forged),
                "{sender}"
            );

            if let Some(contact) = called {
                self.click(".other-contact summary").await?;
                browser
                    .script(FILL_IN, json!([{"contact": contact}]))
                    .await?;
                self.submit(CONFIRMED).await?;
            }

            self.sign_here().await?;
            if page == &urgent {
                self.inspect("next order of a call").await?;
            }
        }

        // The form comes back only if the approvers still lack the call.
        self.sign_statement(&forged, DENIED).await?;
        self.wait_for(&forged, "h1 + .lead .tag.no + .tag.no")
            .await?;
        self.stands("Refused").await
    }

    /// The court asks about the order with this case number. A reviewer is told of the e-mail, but
    /// not of its text, until the clerk has read it.
    async fn reads_a_reminder(
        &mut self,
        mail: &MailSystem,
        request: &str,
        vouched: &str,
        number: &str,
    ) -> anyhow::Result<()> {
        let browser = self.browser;
        let review = page_of(REVIEWERS[0], request);
        mail.deliver(&[&format!(
            "{vouched}\nFrom: {ADDRESS}\nSubject: Sachstand {number}\n\nWhen will you answer?\n"
        )])?;
        self.shows_text(&review, UNREAD).await?;

        let shown = browser.find("main").await?.text().await?;
        ensure!(shown.contains("not found in the register") && !shown.contains("Sachstand"));
        self.wait_for(request, "#unread a").await?;
        browser.open(&self.address("#unread a").await?).await?;
        self.inspect("message").await?;
        self.submit("#neither").await?;

        eventually("the end of the reviewer's warning", PATIENCE, || async {
            browser.open(&review).await?;
            let shown = browser.find("main").await?.text().await?;
            Ok((!shown.contains(UNREAD)).then_some(()))
        })
        .await
    }

    /// The emergency's e-mail may change an order, so it holds this one back until the clerk has
    /// compared the two. She also leaves a comment, which her colleague sees and no reviewer does.
    async fn compares_with_change(&mut self, console: &str, request: &str) -> anyhow::Result<()> {
        let browser = self.browser;
        self.wait_for(request, "#later[open] #not-about-1").await?;
        let change = self.address("#later-1").await?;
        self.unfold("#comment").await?;
        browser.find("#comment").await?.write(COMMENT).await?;
        self.submit("#add-comment").await?;

        for (person, sees_it) in [(COLLEAGUE, true), (REVIEWERS[0], false)] {
            browser.open(&page_of(person, request)).await?;
            let shown = browser.find("main").await?.text().await?;
            ensure!(shown.contains(COMMENT) == sees_it, "{person}: {shown}");
        }

        let overview = format!("{console}/overview");
        let pages = [
            ("open change", change.as_str()),
            ("overview", &overview),
            ("case with a comment and a later e-mail", request),
        ];
        self.translated(&pages).await?;
        self.submit("button[value='en']").await?;

        for (name, page) in pages {
            browser.open(page).await?;
            self.inspect(name).await?;
        }

        self.submit("#not-about-1").await
    }

    /// Sends an answer that bounces, and then one that the court opens and confirms.
    async fn answers_twice(
        &mut self,
        cluster: &Development,
        mail: &MailSystem,
        request: &str,
        order: &MailedOrder,
    ) -> anyhow::Result<()> {
        let folder = &mailbox::folder(&cluster.layout);
        self.wait_for(request, OPEN_AND_SEND).await?;
        self.inspect("case that is approved").await?;

        // The desk has no certificate yet, so the clerk gets a passphrase.
        self.submit(OPEN_AND_SEND).await?;
        let passphrase = self.browser.find("dl div:last-child dd").await?;
        let passphrase = passphrase.text().await?;
        self.inspect("passphrase").await?;

        let first = mail.sent(&["\"answer.zip\""]).await?;
        save_attachment(&first, &folder.join("first.zip"))?;
        let open = format!("bsdtar -xO --passphrase {passphrase} -f first.zip answer.pdf");
        ensure!(run(folder, &open)?.starts_with(b"%PDF-"));

        self.shows_text(request, "Answer sent").await?;
        self.browser.find("#passphrase-given").await?;
        let id = header(&first, "Message-ID")?;
        mail.deliver(&[&format!(
            "From: mailer-daemon@example.org\nSubject: Mail delivery failed\n\
             X-Failed-Recipients: {ADDRESS}\n\nMessage-ID: {id}\n"
        )])?;
        self.shows_text(request, "Undeliverable").await?;

        let to_send = format!("{}/{CLERK}?filter=answers", cluster.address);
        self.shows_text(&to_send, &order.reference).await?;

        let create = format!(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=Registry -days 2 -keyout key \
             -out certificates/{NEW_COURT}.pem"
        );
        run(folder, &create)?;
        self.shows_text(request, "CN=Registry").await?;
        self.use_by_keys(SEND).await?;

        let second = mail.sent(&["answer.zip.p7m"]).await?;
        let code = open_answer(folder, &second, order)?;
        let id = header(&second, "Message-ID")?;
        mail.deliver(&[&format!(
            "From: {ADDRESS}\nSubject: Danke\nIn-Reply-To: {id}\n\n{code}"
        )])?;
        self.shows_text(request, "Receipt confirmed").await?;
        self.shows_text(request, "Danke").await?;

        self.inspect("case with its e-mails").await
    }

    /// Reloads a page until it has a text.
    async fn shows_text(&self, page: &str, text: &str) -> anyhow::Result<()> {
        eventually(text, PATIENCE, || async {
            self.browser.open(page).await?;
            let shown = self.browser.find("main").await?.text().await?;
            Ok(shown.contains(text).then_some(()))
        })
        .await
    }
}
