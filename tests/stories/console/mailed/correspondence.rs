//! A prosecutor e-mails a scan and gets the answer by e-mail, and nobody moves a file. The first
//! answer bounces. The second is encrypted to a certificate, OpenSSL opens it, and a reply confirms it.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_cli::dev::layout::{CLERK, COLLEAGUE};
use bailiwick_cli::dev::mail::RECORDS;
use bailiwick_cli::dev::mailbox::{self, authenticated, prosecutors_order};
use bailiwick_cli::dev::people::{PROSECUTOR, PROSECUTORS_ADDRESS};
use bailiwick_tests::development::Development;
use bailiwick_tests::eventually;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::json;

use super::super::{ADDRESSES, PACKAGE, PATIENCE, REQUEST, Story, TAKE_ANSWER};
use super::{CONFIRMED, TRANSCRIBED, import_users, pdf_text};

const SEND: &str = "form[action$='/mail'] button";
const TAKE: &str = "button[name='is_order'][value='true']";
const STRANGER: &str = "From: post@new-court.example\nSubject: A first order\n\nSee below.\n";

/// Delivers an e-mail as a mail server does.
fn deliver(folder: &Path, name: &str, mail: &str) -> anyhow::Result<()> {
    let [written, new] = ["tmp", "new"].map(|part| folder.join(format!("Maildir/{part}/{name}")));
    std::fs::write(&written, mail)?;
    Ok(std::fs::rename(written, new)?)
}

/// Waits until the outbox has an e-mail with this text, and returns all that have it.
async fn sent(folder: &Path, text: &str) -> anyhow::Result<Vec<String>> {
    eventually(text, PATIENCE, || async {
        let mails: Vec<String> = std::fs::read_dir(folder.join("outbox"))?
            .filter_map(|entry| Some(entry.ok()?.path()))
            .filter(|path| path.extension().is_some_and(|end| end == "eml"))
            .filter_map(|path| std::fs::read_to_string(path).ok())
            .filter(|mail| mail.contains(text))
            .collect();
        Ok((!mails.is_empty()).then_some(mails))
    })
    .await
}

fn header<'a>(mail: &'a str, name: &str) -> anyhow::Result<&'a str> {
    let mut lines = mail.lines();
    (lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))).context(name.to_owned())
}

fn save_attachment(mail: &str, path: &Path) -> anyhow::Result<()> {
    let (_, base64) = mail.rsplit_once("\"\n\n").context("an attachment")?;
    let base64: String = base64.lines().filter(|it| !it.starts_with("--")).collect();
    Ok(std::fs::write(path, BASE64_STANDARD.decode(base64)?)?)
}

/// Runs a command whose arguments have no spaces, and returns its output.
fn run(folder: &Path, line: &str) -> anyhow::Result<Vec<u8>> {
    let (program, arguments) = line.split_once(' ').context("arguments")?;
    let output = Command::new(program)
        .args(arguments.split(' '))
        .current_dir(folder)
        .output()?;
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{line}: {said}");
    Ok(output.stdout)
}

impl Story<'_> {
    /// The clerk, her colleague and the reviewers must already be signed in.
    pub(crate) async fn corresponds(&mut self, cluster: &Development) -> anyhow::Result<()> {
        let browser = self.browser;
        let folder = &mailbox::folder(&cluster.layout);
        let console = format!("{}/{CLERK}", cluster.address);
        let order = prosecutors_order(4712);
        import_users(&cluster.layout, &order).await?;
        let mail = authenticated(&order);
        deliver(folder, "1", &mail)?;
        deliver(folder, "2", &format!("X-Delivered: again\r\n{mail}"))?;
        deliver(folder, "3", STRANGER)?;
        let to_prosecutor = format!("To: {PROSECUTORS_ADDRESS}");
        let acknowledgement = sent(folder, &to_prosecutor).await?.remove(0);
        let number = header(&acknowledgement, "Subject")?.replace("Unser Zeichen ", "");

        self.wait_for(&console, "a[href$='/mail']").await?;
        self.inspect("tasks with e-mails").await?;
        self.use_by_keys(&format!("a[href*='/orders/{number}']"))
            .await?;
        self.choose_authority(PROSECUTOR).await?;
        self.type_in(&order, "other").await?;
        let request = browser.script(ADDRESSES, json!([REQUEST])).await?;
        let request = request[0].as_str().context("a request's address")?;
        self.state(request, TRANSCRIBED).await?;
        let colleagues = request.replace(&format!("/{CLERK}/"), &format!("/{COLLEAGUE}/"));
        self.state(&colleagues, CONFIRMED).await?;
        self.approve_by_all(request).await?;
        self.wait_for(request, TAKE_ANSWER).await?;
        self.use_by_keys(TAKE_ANSWER).await?;
        browser.find(PACKAGE).await?;
        let whole_case = format!("a[href*='/orders/{number}'][href$='/case']");
        self.wait_for(request, &whole_case).await?;
        let case = browser.script(ADDRESSES, json!([whole_case])).await?;
        let case = case[0].as_str().context("the case's address")?;

        // The desk has no certificate yet, so the clerk gets a passphrase.
        self.wait_for(case, SEND).await?;
        self.use_by_keys(SEND).await?;
        let passphrase = browser.find("dl div:last-child dd").await?.text().await?;
        self.inspect("passphrase").await?;
        let first = sent(folder, "\"answer.zip\"").await?.remove(0);
        save_attachment(&first, &folder.join("first.zip"))?;
        let open = format!("bsdtar -xO --passphrase {passphrase} -f first.zip answer.pdf");
        ensure!(run(folder, &open)?.starts_with(b"%PDF-"));
        self.shows_text(case, "Answer sent").await?;
        let id = header(&first, "Message-ID")?;
        let bounce = format!(
            "From: mailer-daemon@example.org\nSubject: Mail delivery failed\n\
             X-Failed-Recipients: {PROSECUTORS_ADDRESS}\n\nMessage-ID: {id}\n"
        );
        deliver(folder, "4", &bounce)?;
        self.shows_text(case, "Undeliverable").await?;
        self.is_told(cluster, request).await?;

        let create = format!(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=Registry -days 2 -keyout key \
             -out certificates/{PROSECUTOR}.pem"
        );
        run(folder, &create)?;
        self.shows_text(case, "CN=Registry").await?;
        self.use_by_keys(SEND).await?;
        let second = sent(folder, "\"answer.zip.p7m\"").await?.remove(0);
        save_attachment(&second, &folder.join("second.p7m"))?;
        let decrypt =
            "openssl cms -decrypt -binary -inform DER -in second.p7m -inkey key -out second.zip";
        run(folder, decrypt)?;
        let pdf = run(folder, "bsdtar -xOf second.zip answer.pdf")?;
        let answer = pdf_text(&pdf, &folder.join("answer.pdf"))?;
        for text in [number.as_str(), RECORDS[0].0, RECORDS[1].1] {
            ensure!(answer.contains(text), "{text}: {answer}");
        }
        let code = String::from_utf8(run(folder, "bsdtar -xOf second.zip receipt.txt")?)?;
        let id = header(&second, "Message-ID")?;
        let reply =
            format!("From: {PROSECUTORS_ADDRESS}\nSubject: Danke\nIn-Reply-To: {id}\n\n{code}");
        deliver(folder, "5", &reply)?;
        self.shows_text(case, "Receipt confirmed").await?;
        self.shows_text(case, "Danke").await?;
        self.inspect("case with its e-mails").await?;
        ensure!(sent(folder, &to_prosecutor).await?.len() == 3);
        let notices = sent(folder, "To: clerks@").await?.concat();
        ensure!(!notices.contains(&order.reference) && !notices.contains(PROSECUTORS_ADDRESS));
        self.wait_for(&format!("{console}/cases?q={number}"), REQUEST)
            .await?;

        browser.open(&format!("{console}/mail")).await?;
        self.inspect("e-mails to sort").await?;
        self.use_by_keys(&format!("table:last-of-type {TAKE}"))
            .await?;
        browser.find("#deadline").await?;
        self.shows_text(&console, "A first order").await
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
