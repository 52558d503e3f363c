//! The court's side of the story that counts clicks: it e-mails orders, and reads their answers.

use std::process::Command;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_answer::pdf::{on_pages, text_of};
use bailiwick_devcluster::console::example;
use bailiwick_devcluster::layout::{BACKEND, Layout};
use bailiwick_devcluster::mail::RECORDS;
use bailiwick_devcluster::mailbox;
use bailiwick_devcluster::people::MAILING_COURT;
use bailiwick_devcluster::stage::Window;
use bailiwick_tests::{eventually, files};
use bailiwick_types::Timestamp;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use super::super::{PATIENCE, said};

/// An account, with the phone number and the IP address that the answer must give for it.
struct User {
    account: String,
    number: String,
    address: String,
}

impl User {
    fn new(index: u8) -> Self {
        Self {
            account: format!("seller-{index}"),
            number: format!("+4917139200{index:02}"),
            address: format!("203.0.113.{index}"),
        }
    }
}

/// An order for the phone numbers and IP addresses of suspects of fraud.
pub(super) struct Order {
    pub(super) name: &'static str,
    pub(super) reference: String,
    /// The clerk's answer to "What is asked for?".
    pub(super) asked: &'static str,
    /// The number of jurisdictions that search for the users. With none, the order names accounts.
    pub(super) searches: usize,
    users: Vec<User>,
    /// The country in which the users live.
    residence: &'static str,
    issued_at: Timestamp,
    /// The start and the end of the period, if the order has one.
    period: Option<[String; 2]>,
    /// The order that arrives after this one has been approved, and before it is answered.
    pub(super) followed_by: Option<Box<Order>>,
}

impl Order {
    pub(super) fn for_last_address() -> Self {
        Self {
            name: "the number and the last address",
            reference: "7 Gs 101/26".to_owned(),
            asked: "number-last",
            searches: 0,
            users: vec![User::new(10)],
            residence: "DE",
            issued_at: bailiwick_client::now(),
            period: None,
            followed_by: None,
        }
    }

    pub(super) fn by_phone_number(searches: usize) -> Self {
        Self {
            name: if searches == 1 {
                "one search"
            } else {
                "several searches"
            },
            reference: "8 Gs 202/26".to_owned(),
            searches,
            users: vec![User::new(11)],
            ..Self::for_last_address()
        }
    }

    pub(super) fn for_user_abroad() -> Self {
        Self {
            name: "a user abroad",
            reference: "6 Gs 404/26".to_owned(),
            users: vec![User::new(12)],
            residence: "FR",
            ..Self::for_last_address()
        }
    }

    pub(super) fn for_twenty_accounts() -> Self {
        Self {
            name: "20 accounts",
            reference: "9 Gs 303/26".to_owned(),
            users: (20..40).map(User::new).collect(),
            followed_by: Some(Box::new(Self::to_be_withdrawn())),
            ..Self::for_last_address()
        }
    }

    /// Returns a second order about the user of [`Self::for_last_address`].
    fn to_be_withdrawn() -> Self {
        Self {
            name: "the withdrawn order",
            reference: "5 Gs 505/26".to_owned(),
            ..Self::for_last_address()
        }
    }

    /// Reads the order that the start page has just e-mailed from its PDF, as the clerk does.
    pub(super) async fn of_start_page(layout: &Layout) -> anyhow::Result<Self> {
        let mail = find_mail(layout, "Maildir", &["order.pdf"]).await?;
        let text = text_of(&attachment(&mail)?).context("the order's text")?;
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let between = |start: &str, end: &str| {
            let found = text
                .split_once(start)
                .and_then(|(_, rest)| rest.split_once(end));
            found.map(|(part, _)| part.to_owned()).context(text.clone())
        };
        let period = between("used from ", " UTC")?;
        let (from, to) = period.split_once(" to ").context("a period")?;

        let users = between("fraud: ", " They")?
            .split(' ')
            .zip(RECORDS)
            .map(|(account, (number, address))| User {
                account: account.to_owned(),
                number: number.to_owned(),
                address: address.to_owned(),
            })
            .collect();

        Ok(Self {
            name: "the start page's order",
            reference: between("Case ", ",")?,
            asked: "number-period",
            searches: 0,
            users,
            residence: "DE",
            issued_at: Timestamp::parse_rfc3339(&format!("{}:00Z", to.replace(' ', "T")))?,
            period: Some([from, to].map(|time| time.replace(' ', "T"))),
            followed_by: None,
        })
    }

    /// Returns whether the users' records are outside the court's state.
    pub(super) fn is_abroad(&self) -> bool {
        self.residence != "DE"
    }

    fn targets(&self) -> String {
        let targets = self.users.iter().map(|user| match self.searches {
            0 => user.account.as_str(),
            _ => user.number.as_str(),
        });
        targets.collect::<Vec<_>>().join("\n")
    }

    /// Returns the texts that the clerk types, by the names of their fields.
    pub(super) fn typed(&self) -> Value {
        let issued = self.issued_at.to_string();
        let mut typed = json!({
            "reference": self.reference, "legal_basis": "Regulation (EU) 2023/1543",
            "issued_at": &issued[..16], "scope.subjects": self.targets(),
            "offence.label": "sold goods that never existed", "offence.maximum_years": "5",
        });
        if let Some([from, to]) = &self.period {
            typed["scope.from"] = json!(from);
            typed["scope.to"] = json!(to);
        }
        typed
    }

    /// Waits for the order's time of issue, and delivers it.
    pub(super) async fn arrive(&self, layout: &Layout) -> anyhow::Result<()> {
        let remaining = self.issued_at.0.saturating_sub(bailiwick_client::now().0);
        // A file's time can lag behind the clock, and the order must not arrive before its issue.
        tokio::time::sleep(Duration::from_micros(remaining) + Duration::from_secs(1)).await;
        let mail = format!(
            "Subject: Order in case {}\n\nDisclose the phone number and the last IP address of:\n{}\n",
            self.reference,
            self.targets()
        );
        deliver(layout, &mail)
    }

    /// Withdraws the order in a PDF that names only its account, below this subject.
    pub(super) fn withdraw(&self, layout: &Layout, subject: &str) -> anyhow::Result<()> {
        let letter = format!("Our order about {} is withdrawn.", self.targets());
        let pdf = BASE64_STANDARD.encode(on_pages(&letter, subject));
        let mail = format!(
            "Subject: {subject}\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=part\n\n\
             --part\nContent-Type: application/pdf; name=letter.pdf\nContent-Transfer-Encoding: base64\n\n\
             {pdf}\n--part--\n"
        );
        deliver(layout, &mail)
    }

    /// Stores the users' records, and dates the order to the next minute. An order that is older
    /// than its records is not routine, and reviewers get a question about that.
    pub(super) async fn store_records(&mut self, layout: &Layout) -> anyhow::Result<()> {
        let at = Window::recent(bailiwick_client::now()).from;
        let mut numbers = "account,residence,phone,confirmed_at\n".to_owned();
        let mut logins = "account,residence,address,port,seen_at\n".to_owned();
        for user in &self.users {
            let owner = format!("{},{}", user.account, self.residence);
            numbers += &format!("{owner},{},{at}\n", user.number);
            logins += &format!("{owner},{},40001,{at}\n", user.address);
        }

        if self.searches > 1 {
            // A jurisdiction without any numbers has nothing to search.
            numbers += &format!("stranger,FR,+33639980179,{at}\n");
        }

        let folder = tempfile::tempdir()?;
        let profile = layout.profile(BACKEND).display().to_string();
        for (name, table) in [("numbers.csv", numbers), ("logins.csv", logins)] {
            let file = folder.path().join(name).display().to_string();
            std::fs::write(&file, table)?;
            said(["--profile", &profile, "record", "import", &file]).await?;
        }

        if self.searches > 0 {
            // Reviewers are also asked unless the audit log covered the records by the order's
            // date. That takes ten minutes, or another case.
            let other = example::enter(layout).await?;
            example::approve(layout, &other).await?;
        }

        self.issued_at = Timestamp::from_seconds((bailiwick_client::now().seconds() / 60 + 1) * 60);
        Ok(())
    }

    /// Opens the mailed answer, and checks that it is in English and has every user's records.
    pub(super) async fn check_answer(
        &self,
        layout: &Layout,
        passphrase: &str,
    ) -> anyhow::Result<()> {
        let mail = find_mail(layout, "outbox", &["\"answer.zip\"", &self.reference]).await?;
        ensure!(mail.contains("Your reference"), "{mail:.2000}");
        let archive = layout.root().join("answer.zip");
        std::fs::write(&archive, attachment(&mail)?)?;

        let opened = Command::new("bsdtar")
            .args(["-xO", "--passphrase", passphrase, "-f"])
            .arg(&archive)
            .arg("answer.pdf")
            .output()?;
        ensure!(opened.status.success(), "{opened:?}");

        let letter = text_of(&opened.stdout).context("the answer is no PDF")?;
        ensure!(letter.contains("Answer to your order"), "{letter}");
        for user in &self.users {
            for text in [&user.account, &user.number, &user.address] {
                ensure!(letter.contains(text), "the answer lacks {text}: {letter}");
            }
        }

        Ok(())
    }
}

/// Delivers an e-mail of the court as our own mail server would. `rest` begins with its subject.
fn deliver(layout: &Layout, rest: &str) -> anyhow::Result<()> {
    let (_, sender) = MAILING_COURT;
    let (_, domain) = sender.split_once('@').context("a domain")?;
    let mail = format!(
        "Authentication-Results: mx.example.org; dmarc=pass header.from={domain}\nFrom: {sender}\n{rest}"
    );
    let name = bailiwick_client::now().0.to_string();
    let [written, delivered] =
        ["Maildir/tmp", "Maildir/new"].map(|part| mailbox::folder(layout).join(part).join(&name));
    std::fs::write(&written, mail)?;
    Ok(std::fs::rename(written, delivered)?)
}

/// Waits for an e-mail with all these texts in a folder of the mailbox.
async fn find_mail(layout: &Layout, folder: &str, texts: &[&str]) -> anyhow::Result<String> {
    eventually("an e-mail", PATIENCE, || async {
        Ok(files(&mailbox::folder(layout).join(folder))?
            .iter()
            .filter_map(|path| std::fs::read_to_string(path).ok())
            .filter(|mail| mail.trim_end().ends_with("--"))
            .find(|mail| texts.iter().all(|text| mail.contains(text))))
    })
    .await
}

/// Decodes the last attachment of an e-mail.
fn attachment(mail: &str) -> anyhow::Result<Vec<u8>> {
    let (_, part) = mail.rsplit_once("Content-Type:").context("an attachment")?;
    let encoded: String = part
        .lines()
        .skip_while(|line| !line.is_empty())
        .filter(|line| !line.starts_with("--"))
        .collect();
    Ok(BASE64_STANDARD.decode(encoded)?)
}
