//! Tests the instructions in docs/operators/hand-written.md for replacing a lost approver and,
//! later, a departing reviewer. Both are replaced in every jurisdiction using only the page's trust
//! file entry and its commands in order. Old records must then open with the successor.

use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_devcluster::layout::{EDGE, JURISDICTIONS, OPERATOR};
use bailiwick_tests::pages::page;
use bailiwick_tests::{Size, eventually, failed, files, rewrite};
use toml::{Table, Value};

use super::{DAY, ENDS, Story};

/// The approver that is lost in the page's example. `OTHERS` are the rest.
const LOST: &str = "legal-3";
const OTHERS: [&str; 5] = [
    "workflow-1",
    "workflow-2",
    "workflow-3",
    "legal-1",
    "legal-2",
];
/// A quorum of approvers from each committee.
const SIGNING: [&str; 4] = ["workflow-1", "workflow-2", "legal-1", "legal-2"];
/// The reviewer who decides for the lost approver and later leaves. `NEW_REVIEWER` is the
/// successor.
const LEAVES: &str = "fay";
const NEW_REVIEWER: &str = "gail";

/// The page's instructions for replacing an approver.
struct Instructions {
    /// The page's example entry for a trust file's `former` list.
    entry: Table,
    commands: Vec<String>,
}

impl Instructions {
    fn read() -> anyhow::Result<Self> {
        let page = page("docs/operators/hand-written.md")?;
        let (_, section) = page
            .split_once("\n## An approver is replaced\n")
            .context("the section")?;
        let section = section.split("\n## ").next().unwrap_or_default();
        let block = |kind: &str| {
            let (_, begun) = section.split_once(&format!("```{kind}\n"))?;
            begun.split("```").next()
        };
        let example: Table = block("toml").context("an entry")?.parse()?;
        let entry = example["jurisdictions"]["former"][0].as_table();

        let commands = block("text").context("commands")?.lines();
        Ok(Self {
            entry: entry.context("an entry")?.clone(),
            commands: commands.map(str::to_owned).collect(),
        })
    }

    /// Copies an approver's current data into a trust file's `former` list, and then applies
    /// `change` to its roster entry.
    fn leave(
        &self,
        trust: &mut Table,
        codes: &[&str],
        departure: &str,
        change: (&str, &Value),
    ) -> anyhow::Result<()> {
        for french in trust["jurisdictions"].as_array_mut().context("a list")? {
            let jurisdiction = french.as_table_mut().context("a jurisdiction")?;
            if !codes.contains(&jurisdiction["jurisdiction"].as_str().unwrap_or_default()) {
                continue;
            }

            let slot = self.entry["slot"].as_integer().context("a slot")? as usize;
            let role = self.entry["role"].as_str().context("a role")?;
            let member = &mut jurisdiction["roster"][role]["members"][slot - 1];
            let mut entry = self.entry.clone();
            for (field, value) in &mut entry {
                if let Some(was) = member.get(field) {
                    *value = was.clone();
                }
            }

            entry.insert("departure".to_owned(), departure.into());
            member[change.0] = change.1.clone();
            let former = jurisdiction.entry("former").or_insert(Value::Array(vec![]));
            former.as_array_mut().context("a list")?.push(entry.into());
        }

        Ok(())
    }
}

fn codes() -> [&'static str; 3] {
    JURISDICTIONS.map(|(code, ..)| code)
}

impl Story {
    /// Runs a shell command as the operator, and returns its standard output and error.
    fn printed(&self, folder: &Path, command: &str) -> anyhow::Result<String> {
        let path = std::env::var("PATH").unwrap_or_default();
        let output = Command::new("sh")
            .args(["-euc", command])
            .current_dir(folder)
            .env("PATH", format!("{}:{path}", folder.display()))
            .env(
                "BAILIWICK_PROFILE",
                self.cluster.stage.layout.profile(OPERATOR),
            )
            .stdin(Stdio::null())
            .output()?;
        let printed = [output.stdout, output.stderr].concat();
        let printed = String::from_utf8_lossy(&printed).into_owned();
        ensure!(output.status.success(), "{command}: {printed}");
        Ok(printed)
    }

    /// Runs the page's commands for one jurisdiction, each on the machines that the page names.
    fn change_hands(&self, folder: &Path, page: &Instructions, code: &str) -> anyhow::Result<()> {
        for command in &page.commands {
            let command = command.split('#').next().unwrap_or_default().trim();
            let machines: &[&str] = if command.contains("sign") {
                &SIGNING
            } else {
                &[LOST]
            };

            for machine in machines {
                let named = ["legal-1.toml", "legal-3.toml"].into_iter();
                let config = self.config(machine);
                let command =
                    named.fold(command.to_owned(), |text, name| text.replace(name, &config));
                let command = if command.contains("--config") {
                    command
                } else {
                    format!("{command} --jurisdiction {code}")
                };

                // No person is present to confirm.
                let yes = if command.contains("apply") {
                    " --yes"
                } else {
                    ""
                };

                let printed = self.printed(folder, &format!("{command}{yes}"))?;
                let is_told = !command.contains("propose") || printed.contains("This changes");
                ensure!(is_told, "nothing is said of other jurisdictions: {printed}");
            }
        }

        Ok(())
    }

    /// Restarts `members` with the new trust files, and has new keys certified.
    async fn take_over(&mut self, members: &[&str]) -> anyhow::Result<()> {
        self.restart(members).await?;
        let rotated = self.done(OPERATOR, &["key", "rotate", "--wait-seconds", "200"])?;
        let rows = rotated.as_array().context("a list")?;
        ensure!(
            rows.iter().all(|row| row["outcome"] == "certified"),
            "{rotated}"
        );
        self.cluster.restart(EDGE).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn approver_and_reviewer_are_replaced_by_following_the_manual() -> anyhow::Result<()> {
    let page = Instructions::read()?;
    let mut story = Story::prepared(Size::Full, 3, |_| Ok(())).await?;
    let folder = tempfile::tempdir()?;
    std::os::unix::fs::symlink(&story.program, folder.path().join("bailiwick"))?;
    story.put("old", "192.0.2.7")?;

    story.cluster.stage.kill(LOST).map_err(failed)?;
    std::fs::remove_dir_all(story.data(LOST))?;
    let root = story.cluster.root().to_owned();
    let identity = generate_signing_key(&root.join("keys/successor.key"))?;
    let identity = Value::from(identity.to_string());
    rewrite(Path::new(&story.config(LOST)), |config| {
        config.insert("identity_key".to_owned(), "../keys/successor.key".into());
        Ok(())
    })?;

    let trust_files = || {
        anyhow::Ok(
            files(&root)?
                .into_iter()
                .filter(|path| path.ends_with("trust.toml")),
        )
    };

    for trust in trust_files()? {
        rewrite(&trust, |trust| {
            page.leave(trust, &codes(), "lost", ("identity", &identity))
        })?;
    }

    let check = format!(
        "bailiwick config check {}",
        root.join("trust.toml").display()
    );
    let told = story.printed(folder.path(), &check)?;
    ensure!(
        told.contains("nothing is sealed until `bailiwick key rotate`"),
        "{told}"
    );

    story.restart(&OTHERS).await?;
    for code in codes() {
        story
            .change_hands(folder.path(), &page, code)
            .context(code)?;
    }

    story.cluster.stage.start_one(LOST).map_err(failed)?;
    story.take_over(&[]).await.context("the successor")?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = Duration::from_secs(DAY + 3600);
    story
        .pass(&operator, story.clocks.now().plus(later))
        .await?;

    // As the page says, the successor logs when the others have sent it its parts of old sessions.
    let log = root.join(format!("logs/{LOST}.log"));
    eventually("the successor's part", ENDS, || async {
        let done = std::fs::read_to_string(&log)?
            .lines()
            .filter(|line| line.contains("shard=FR/0"))
            .any(|line| {
                line.contains("received this member's parts of the period's older sessions")
            });
        Ok(done.then_some(()))
    })
    .await?;

    // With another approver of its committee stopped, old records can open only with the
    // successor's shares.
    story.cluster.stage.stop("legal-2").map_err(failed)?;

    let request = story.request_old("old")?;
    story.approve(&request, &["anna", "ben", "dora", LEAVES])?;
    let opened = story.open(&request, "90")?.map_err(anyhow::Error::msg)?;
    ensure!(opened.to_string().contains("192.0.2.7"), "{opened}");

    story.cluster.stage.start_one("legal-2").map_err(failed)?;

    let key = generate_signing_key(&root.join(format!("keys/{NEW_REVIEWER}.key")))?;
    let person = Table::from_iter([
        ("person".to_owned(), NEW_REVIEWER.into()),
        ("key".to_owned(), key.to_string().into()),
    ]);
    let people = ("reviewers", &Value::Array(vec![person.into()]));
    let half = folder.path().join("trust.toml");
    std::fs::copy(root.join("trust.toml"), &half)?;

    rewrite(&half, |trust| {
        page.leave(trust, &codes()[..1], "retired", people)
    })?;

    let told = story.printed(folder.path(), "bailiwick config check trust.toml")?;
    let forgotten = format!(
        "{LEAVES} has left the committees of FR (retired), but this file still lists them in DE, US"
    );
    ensure!(told.contains(&forgotten), "{told}");

    for trust in trust_files()? {
        rewrite(&trust, |trust| {
            page.leave(trust, &codes(), "retired", people)
        })?;
    }

    let told = story.printed(folder.path(), &check)?;
    ensure!(!told.contains("still lists"), "{told}");
    rewrite(&story.cluster.stage.layout.profile(LEAVES), |profile| {
        profile["reviewer"]["person"] = NEW_REVIEWER.into();
        profile["reviewer"]["key"] = format!("../keys/{NEW_REVIEWER}.key").into();
        Ok(())
    })?;
    story.take_over(&[&OTHERS[..], &[LOST]].concat()).await?;
    story.put("new", "192.0.2.8")?;

    let request = story.request("new", &[story.ago(60), story.ago(1)], "new")?;
    story.approve(&request, &["anna", "ben", "dora", LEAVES])?;
    let opened = story.open(&request, "60")?.map_err(anyhow::Error::msg)?;
    ensure!(opened.to_string().contains("192.0.2.8"), "{opened}");
    Ok(())
}

/// Months pass unattended. The TLS certificates are renewed, but the keys run out. The single
/// command that the page gives makes storing records possible again.
#[tokio::test(flavor = "multi_thread")]
async fn keys_that_ran_out_are_made_again() -> anyhow::Result<()> {
    let mut story = Story::prepared(Size::Full, 3, |_| Ok(())).await?;
    story.put("before", "192.0.2.1")?;
    let operator = story.cluster.stage.operator().map_err(failed)?;
    let months = Duration::from_secs(40 * DAY);
    story
        .pass(&operator, story.clocks.now().plus(months))
        .await?;

    let now = story.clocks.now();
    story
        .cluster
        .stage
        .renew_certificates(now)
        .await
        .map_err(failed)?;

    for service in story.cluster.stage.layout.services() {
        eventually("a reloaded TLS certificate", ENDS, || async {
            let end = story
                .cluster
                .scrape(service.name.as_str())
                .await?
                .value("bailiwick_tls_certificate_expiry_timestamp_seconds", &[]);
            Ok(end.filter(|end| *end > now.plus(months).seconds() as f64))
        })
        .await
        .with_context(|| service.name.to_string())?;
    }

    let operator = story.cluster.stage.operator().map_err(failed)?;
    story.pass(&operator, now.plus(months)).await?;

    let listed = story.done(OPERATOR, &["key", "list"])?;
    let french = listed
        .as_array()
        .context("a list")?
        .iter()
        .find(|row| row["jurisdiction"] == "FR");
    ensure!(french.context("FR")?["keys_until"] == "no keys", "{listed}");

    let command = page("docs/operators/hand-written.md")?
        .lines()
        .find(|line| line.starts_with("bailiwick key rotate"))
        .context("a command")?
        .replace("--dry-run", "--wait-seconds 200");

    let folder = tempfile::tempdir()?;
    std::os::unix::fs::symlink(&story.program, folder.path().join("bailiwick"))?;
    story.printed(folder.path(), &command)?;
    story.cluster.restart(EDGE).await?;
    story.put("after", "192.0.2.2")?;
    ensure!(story.listed("after")? == 1);
    Ok(())
}
