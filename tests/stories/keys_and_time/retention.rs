//! Tests raising and lowering a policy's retention while records arrive. Existing keys keep the
//! lifetime that the earlier policy gave them. The commands report this, and the next rotation
//! certifies keys that match the new policy. Finally, a mistake in some trust files must not stop
//! any service.

use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::{EDGE, OPERATOR, SECOND_OPERATOR};
use bailiwick_policy::Policy;
use bailiwick_tests::{Size, eventually, files};

use super::{DAY, ENDS, FRANCE, Story, USUAL_MEMBERS, text};

/// The minimum and maximum retention in days: `SHORT` at first, and then `LONG`.
const SHORT: (u32, u32) = (1, 5);
const LONG: (u32, u32) = (30, 90);

/// Returns the shipped French policy with a different retention for both kinds of records.
fn policy(version: u32, (min, max): (u32, u32)) -> anyhow::Result<String> {
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../config/policies/FR.toml");
    let mut text = std::fs::read_to_string(shipped)?;
    for days in [365, 1825] {
        let shipped = format!("min_days = {days}\nmax_days = {days}\n");
        ensure!(text.contains(&shipped), "retention of {days} days");
        text = text.replace(&shipped, &format!("min_days = {min}\nmax_days = {max}\n"));
    }
    Ok(text.replace("\nversion = 1\n", &format!("\nversion = {version}\n")))
}

/// Replaces every copy of the French policy, and its digest in every trust file.
fn replace(root: &Path, new: &str) -> anyhow::Result<PathBuf> {
    let path = root.join("policies/FR.toml");
    let digest = |text: &str| anyhow::Ok(Policy::parse(text)?.digest().to_string());
    let before = digest(&std::fs::read_to_string(&path)?)?;
    let after = digest(new)?;
    for file in files(root)? {
        if file.ends_with("policies/FR.toml") {
            std::fs::write(&file, new)?;
        } else if file.ends_with("trust.toml") {
            let trust = std::fs::read_to_string(&file)?;
            std::fs::write(&file, trust.replace(&before, &after))?;
        }
    }
    Ok(path)
}

impl Story {
    /// Has two operators put a new retention into force, and restarts the approvers with it.
    /// Returns the output of the proposal's dry run.
    async fn change_retention(&mut self, version: u32, days: (u32, u32)) -> anyhow::Result<String> {
        let path = replace(self.cluster.root(), &policy(version, days)?)?
            .display()
            .to_string();
        let propose = ["policy", "propose", FRANCE, &path];
        let told = self.done(OPERATOR, &[&propose[..], &["--dry-run"]].concat())?;
        self.done(OPERATOR, &[&propose[..], &["--yes"]].concat())?;
        let confirm = ["policy", "confirm", FRANCE, &path, "--yes"];
        self.done(SECOND_OPERATOR, &confirm)?;
        self.restart(&USUAL_MEMBERS).await?;
        self.days_pass(1).await?;
        text(&told, "dry_run")
    }

    /// Moves the clocks forward by `days` days and one hour.
    async fn days_pass(&self, days: u64) -> anyhow::Result<()> {
        let operator = self
            .cluster
            .stage
            .operator()
            .map_err(bailiwick_tests::failed)?;
        let later = std::time::Duration::from_secs(days * DAY + 3600);
        self.pass(&operator, self.clocks.now().plus(later)).await
    }

    /// Waits until the line "what is stored now" of `policy status` starts with `begins`. A change
    /// takes effect only with the log's next entries.
    async fn what_is_stored_now(&self, begins: &str) -> anyhow::Result<()> {
        eventually(begins, ENDS, || async {
            let status = self.done(OPERATOR, &["policy", "status", FRANCE])?;
            let told = text(&status, "what is stored now")?;
            ensure!(told.starts_with(begins), "{told}");
            Ok(Some(()))
        })
        .await
    }

    /// Runs `key rotate`, as the daily timer does.
    async fn rotate(&mut self) -> anyhow::Result<()> {
        let rotated = self.done(OPERATOR, &["key", "rotate"])?;
        let french = rotated
            .as_array()
            .context("a list")?
            .iter()
            .find(|row| row["jurisdiction"] == FRANCE);
        ensure!(
            french.context("France")?["outcome"] == "certified",
            "{rotated}"
        );
        // A restarted edge picks up the new keys at once.
        self.cluster.restart(EDGE).await
    }

    async fn is_gone(&self, account: &str) -> anyhow::Result<()> {
        eventually(account, ENDS, || async {
            Ok((self.listed(account)? == 0).then_some(()))
        })
        .await
    }
}

/// Adds an invalid `former` entry to some trust files. Checks that no service stops, and that
/// `config check` and the health endpoint report it.
async fn a_wrong_trust_file_stops_nobody(story: &mut Story) -> anyhow::Result<()> {
    let guess = format!(
        "\n[[jurisdictions.former]]\nrole = \"workflow\"\nslot = 2\nname = \"workflow-0\"\n\
         organisation = \"disclosure-office\"\nidentity = \"{}\"\nreviewers = []\ndeparture = \"lost\"\n",
        "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c"
    );

    let wrong = ["workflow-1", "workflow-2", EDGE];
    for service in wrong {
        let path = story.file(service, "trust.toml");
        let trust = std::fs::read_to_string(&path)? + &guess;
        std::fs::write(&path, trust)?;

        let path = path.display().to_string();
        let why = story
            .run(&["config", "check", &path])?
            .err()
            .context("the file passes")?;
        ensure!(why.contains("`reviewers` of workflow-0 is empty"), "{why}");
    }

    story.restart(&wrong).await?;
    for service in wrong {
        let (_, said) = story.cluster.get(service, "/readyz").await?;
        ensure!(said.contains("stays in force"), "{service}: {said}");
    }

    story.put("after", "192.0.2.9")
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_follow_a_policy_whose_retention_changes() -> anyhow::Result<()> {
    let prepare = |root: &Path| replace(root, &policy(1, SHORT)?).map(drop);
    let mut story = Story::prepared(Size::Europe, 5, prepare).await?;
    let fits = "is kept as the policy says";
    story.what_is_stored_now(fits).await?;

    let told = story.change_retention(2, LONG).await.context("raise it")?;
    ensure!(told.contains("records are lost early"), "{told}");
    ensure!(
        told.contains("\n  - rotating the keys does not save"),
        "{told}"
    );

    story.what_is_stored_now("OPENS ONLY UNTIL").await?;
    story.put("early", "192.0.2.1")?;
    story.rotate().await?;
    story.what_is_stored_now(fits).await?;
    story.put("late", "192.0.2.2")?;

    story.days_pass(8).await?;

    // After such a clock jump, no key is destroyed for a day of log time. Store a record to advance
    // the log time.
    story.put("then", "192.0.2.3")?;
    story.days_pass(1).await?;
    story.is_gone("early").await?;
    ensure!(story.listed("late")? == 1, "it is kept for 90 days");

    let told = story.change_retention(3, SHORT).await.context("lower it")?;
    ensure!(
        told.contains("ip records older than 5 days are deleted"),
        "{told}"
    );

    let first = told.lines().nth(1).context("an effect")?;
    ensure!(first.ends_with("are deleted then"), "{told}");
    ensure!(!told.contains("does not save"), "{told}");

    story.what_is_stored_now("is deleted on time").await?;
    story.is_gone("late").await?;
    story.rotate().await?;
    story.what_is_stored_now(fits).await?;
    a_wrong_trust_file_stops_nobody(&mut story)
        .await
        .context("a wrong trust file")
}
