//! Tests changes of approvers and reviewers while an import runs. At first, every quorum can open
//! records.
//!
//! Then an approver's machine is lost, and a new one takes its slot. A day later the successor has
//! its parts of earlier sessions, so a second approver may be down.
//!
//! Finally an approver is removed for cause. Nothing new is sealed to it, the status shows how its
//! keys weaken the threshold, and its reviewer's approvals no longer count.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::keys::generate_signing_key;
use bailiwick_client::certificates::{CertificatesError, live_certificate};
use bailiwick_devcluster::layout::{EDGE, INTAKE, JURISDICTIONS, OPERATOR, RECIPIENT};
use bailiwick_devcluster::stage::home;
use bailiwick_tests::{Running, eventually, failed, files, inside, ip, rewrite, window};
use bailiwick_types::{PeerRole, Role};
use serde_json::Value;
use toml::Table;

use super::inflow::Inflow;
use super::{A_DAY, ENDS, FRANCE, Story};

/// The approver whose machine is lost. Its successor keeps the name.
pub(super) const LOST: &str = "workflow-2";
/// The approver that is removed for cause, and its successor.
const REMOVED: &str = "legal-3";
const SUCCESSOR: &str = "legal-4";
pub(super) const OTHERS: [&str; 5] = ["workflow-1", "workflow-3", "legal-1", "legal-2", REMOVED];
/// A quorum of approvers from each committee.
const SIGNING: [&str; 4] = ["workflow-1", "workflow-3", "legal-1", "legal-2"];
/// The two departures: the lost machine, and the removal for cause.
pub(super) const LOSS: Departure = Departure {
    place: 0,
    member: LOST,
    role: "workflow",
    slot: 2,
    reason: "lost",
};
const REMOVAL: Departure = Departure {
    place: 0,
    member: REMOVED,
    role: "legal-review",
    slot: 3,
    reason: "removed-for-cause",
};
/// The reviewers of every pair of approvers in each committee.
const WORKFLOW: [[&str; 2]; 3] = [["anna", "ben"], ["anna", "chloe"], ["ben", "chloe"]];
const LEGAL_REVIEW: [[&str; 2]; 3] = [["dora", "emil"], ["dora", "fay"], ["emil", "fay"]];

/// An approver that leaves its slot in a committee, and the reason.
pub(super) struct Departure {
    /// The jurisdiction's index in `JURISDICTIONS`.
    pub(super) place: usize,
    pub(super) member: &'static str,
    pub(super) role: &'static str,
    pub(super) slot: usize,
    pub(super) reason: &'static str,
}

impl Story {
    pub(super) fn file(&self, member: &str, name: &str) -> PathBuf {
        self.cluster.root().join(member).join(name)
    }

    pub(super) fn config(&self, member: &str) -> String {
        let config = self.file(member, &format!("{member}.toml"));
        config.display().to_string()
    }

    fn machine(&self, arguments: &[&str]) -> anyhow::Result<Value> {
        self.run(arguments)?
            .map_err(|failure| anyhow::anyhow!("{arguments:?}: {failure}"))
    }

    /// Restarts approvers, so that they read their trust files again.
    pub(super) async fn restart(&mut self, members: &[&str]) -> anyhow::Result<()> {
        for member in members {
            self.cluster.stage.stop(member).map_err(failed)?;
            self.cluster.stage.start_one(member).map_err(failed)?;
        }
        for member in members {
            self.cluster.ready(member).await?;
        }
        Ok(())
    }

    /// Enters a request for the records that the account `old` had about a day ago.
    pub(super) fn request_old(&self, reference: &str) -> anyhow::Result<String> {
        let window = [self.ago(28 * 60), self.ago(24 * 60)];
        self.request("old", &window, reference)
    }

    /// Enters a request for an account's IP addresses between `from` and `to`. It is valid for an
    /// hour.
    pub(super) fn request(
        &self,
        account: &str,
        [from, to]: &[String; 2],
        reference: &str,
    ) -> anyhow::Result<String> {
        self.request_for("1", account, [from, to], reference)
    }

    /// Enters a request for an account's IP addresses that expires after `hours`.
    pub(super) fn request_for(
        &self,
        hours: &str,
        account: &str,
        [from, to]: [&str; 2],
        reference: &str,
    ) -> anyhow::Result<String> {
        let card = self.cluster.stage.layout.recipient_card();
        let card = card.display().to_string();
        let authority = JURISDICTIONS[0].2;
        let what = ["request", "new", "--subject", account, "--kind", "ip"];
        let window = ["--from", from, "--to", to, "--purpose", "history"];
        let why = ["--legal-basis", "an example", "--authority", authority];
        let whom = ["--reference", reference, "--recipient", &card];
        let limits = ["--cap", "1000", "--valid-hours", hours];
        let new = [&what[..], &window, &why, &whom, &limits].concat();
        let entered = self.done(INTAKE, &new)?;
        let request = entered["request"].as_str().context("a request")?;
        Ok(request.to_owned())
    }

    pub(super) fn approve(&self, request: &str, people: &[&str]) -> anyhow::Result<()> {
        let approve = ["review", "approve", request];
        let answers = self.answers()?;
        for person in people {
            let with = ["--checklist", &answers, "--yes"];
            self.done(person, &[&approve[..], &with].concat())?;
        }
        Ok(())
    }

    pub(super) fn open(
        &self,
        request: &str,
        seconds: &str,
    ) -> anyhow::Result<Result<Value, String>> {
        let open = ["disclose", "open", request, "--wait-seconds", seconds];
        self.ask(RECIPIENT, &open)
    }

    /// Returns the approvers to which a newly started edge would give session parts. The list is
    /// empty if it could start no session.
    async fn dealt_to(&self) -> anyhow::Result<Vec<String>> {
        let trust = self.cluster.trust(INTAKE)?;
        let reach = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        match live_certificate(&reach, &trust, home(), self.clocks.now()).await {
            Ok(live) => Ok(live
                .certificate
                .body()
                .members()
                .map(|(_, member)| member.name.to_string())
                .collect()),
            Err(CertificatesError::NoPeriod(_)) => Ok(Vec::new()),
            Err(error) => Err(error.into()),
        }
    }

    /// Certifies new keys, and restarts the edge so that it picks them up. This does not wait until
    /// the edge has sessions in all jurisdictions, because they are slow to start where an approver
    /// is missing.
    pub(super) fn seal_anew(&mut self) -> anyhow::Result<()> {
        self.certify()?;
        self.cluster.stage.stop(EDGE).map_err(failed)?;
        self.cluster.stage.start_one(EDGE).map_err(failed)
    }
}

/// Checks that live records open with every pair of one committee and every pair of the other. It
/// must run before any clock is moved.
async fn every_quorum_opens(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    let record = ip("live", FRANCE, "192.0.2.1", 4001, &at);
    cluster.put(vec![record]).await?;

    let opened = WORKFLOW
        .iter()
        .flat_map(|workflow| {
            let with = move |others: &[&'static str; 2]| [*workflow, *others].concat();
            LEGAL_REVIEW.iter().map(with)
        })
        .map(|people| async move {
            let request = cluster.request("live", &people.join("-")).await?.id;
            cluster.approve(request, &people).await?;
            let values = cluster
                .values(request)
                .await
                .with_context(|| format!("{people:?}"))?;
            ensure!(values == ["192.0.2.1"], "{people:?} open {values:?}");
            anyhow::Ok(())
        });
    futures::future::try_join_all(opened).await.map(drop)
}

/// Puts a successor into a slot of a trust file, and lists the predecessor under `former`.
fn reseat(trust: &Path, left: &Departure, successor: &Table) -> anyhow::Result<()> {
    rewrite(trust, |trust| {
        let entry = trust["jurisdictions"][left.place]
            .as_table_mut()
            .context("a jurisdiction")?;
        let member = entry["roster"][left.role]["members"][left.slot - 1]
            .as_table_mut()
            .context("a member")?;
        let mut before = member.clone();
        before.insert("role".to_owned(), left.role.into());
        before.insert("departure".to_owned(), left.reason.into());
        member.extend(successor.clone());
        let former = entry.entry("former").or_insert(toml::Value::Array(vec![]));
        former.as_array_mut().context("a list")?.push(before.into());
        Ok(())
    })
}

/// Gives a slot to a new machine with its own identity and disk, in every trust file. Fields that
/// `successor` does not set stay unchanged.
pub(super) fn replace(story: &Story, left: &Departure, mut successor: Table) -> anyhow::Result<()> {
    let root = story.cluster.root();
    let key = format!("keys/after-{}.key", left.member);
    let identity = generate_signing_key(&root.join(&key))?;
    successor.insert("identity".to_owned(), identity.to_string().into());
    rewrite(Path::new(&story.config(left.member)), |config| {
        let served = toml::Value::Array(vec![JURISDICTIONS[left.place].0.into()]);
        config.insert("data".to_owned(), "successors-data".into());
        config.insert("identity_key".to_owned(), format!("../{key}").into());
        config.insert("jurisdictions".to_owned(), served);
        Ok(())
    })?;

    for file in files(root)? {
        if file.ends_with("trust.toml") {
            reseat(&file, left, &successor)?;
        }
    }

    Ok(())
}

/// Destroys an approver's machine, and applies the signed roster change for its successor. The
/// successor is not started yet.
pub(super) async fn lose_a_machine(story: &mut Story) -> anyhow::Result<()> {
    story.cluster.stage.kill(LOST).map_err(failed)?;
    std::fs::remove_dir_all(story.data(LOST))?;
    replace(story, &LOSS, Table::new())?;
    story.restart(&OTHERS).await?;
    change_hands(story, &LOSS).context("the slot changes hands")
}

/// Proposes, signs and applies a roster change. Checks that it needs a full quorum of both
/// committees.
pub(super) fn change_hands(story: &Story, left: &Departure) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let file = |name: &str| folder.path().join(name).display().to_string();
    let offers = file("offers");
    let change = file("change");
    let config = story.config(left.member);
    let slot = left.slot.to_string();
    story.machine(&["roster", "offer", "--config", &config, "--out", &offers])?;

    let slot = ["--role", left.role, "--slot", &slot];
    let jurisdiction = JURISDICTIONS[left.place].0;
    let why = ["--departure", left.reason, "--jurisdiction", jurisdiction];
    let paths = ["--offer", &offers, "--out", &change];
    let propose = [&["roster", "propose"][..], &slot, &why, &paths].concat();
    story.done(OPERATOR, &propose)?;

    let sign = |member: &str| {
        let config = story.config(member);
        story.machine(&["roster", "sign", &change, "--config", &config])
    };
    let (last, others) = SIGNING.split_last().context("members that sign")?;
    for member in others {
        sign(member)?;
    }

    let apply = [
        "roster",
        "apply",
        &change,
        "--jurisdiction",
        jurisdiction,
        "--yes",
    ];
    let early = story.ask(OPERATOR, &apply)?;
    ensure!(early.is_err(), "one of legal review has signed: {early:?}");

    sign(last)?;
    story.done(OPERATOR, &apply).map(drop)
}

/// Splits a file of re-supplied parts into its entries: `length u32 | entry | check of 8 bytes`.
fn entries(bytes: &[u8]) -> Vec<&[u8]> {
    let mut found = Vec::new();
    let mut rest = bytes;
    while let Some((length, _)) = rest.split_first_chunk::<4>() {
        let whole = 4 + u32::from_be_bytes(*length) as usize + 8;
        let Some((entry, after)) = rest.split_at_checked(whole) else {
            break;
        };
        found.push(entry);
        rest = after;
    }
    found
}

/// Returns the first file that has the parts of at least two sessions.
fn supplied(folder: &Path) -> anyhow::Result<Option<PathBuf>> {
    for file in files(folder).unwrap_or_default() {
        if entries(&std::fs::read(&file)?).len() >= 2 {
            return Ok(Some(file));
        }
    }
    Ok(None)
}

/// Kills the successor, and truncates the parts that it has received, as a torn write would. Checks
/// that complete entries stay unchanged, and that the torn one is fetched again.
async fn resupply_goes_on(story: &mut Story) -> anyhow::Result<()> {
    let folder = story.file(LOST, "successors-data/FR/parts");
    let file = eventually("parts of old sessions", ENDS, || async {
        supplied(&folder)
    })
    .await?;
    story.cluster.stage.kill(LOST).map_err(failed)?;

    let before = std::fs::read(&file)?;
    std::fs::write(&file, &before[..before.len() - 100])?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;

    let after = eventually("the torn part", ENDS, || async {
        let bytes = std::fs::read(&file)?;
        Ok((bytes.len() >= before.len()).then_some(bytes))
    })
    .await?;

    let before = entries(&before);
    let after = entries(&after);
    let torn = before.len() - 1;
    ensure!(after[..torn] == before[..torn], "it has begun anew");
    ensure!(after[torn] != before[torn], "nothing was torn");
    story.cluster.ready(LOST).await
}

/// Gives the removed approver's successor a new name and a new reviewer, because neither may be
/// inherited from an untrusted approver.
fn new_name_and_reviewer(story: &Story) -> anyhow::Result<Table> {
    let role = PeerRole::approver(Role::LegalReview);
    story.cluster.stranger(role, SUCCESSOR)?;
    rewrite(Path::new(&story.config(REMOVED)), |config| {
        let tls = config["tls"].as_table_mut().context("tls")?;
        for (file, kind) in [("certificate", "pem"), ("key", "key")] {
            let path = format!("../second-authority/{SUCCESSOR}.{kind}");
            tls.insert(file.to_owned(), path.into());
        }
        config.insert("name".to_owned(), SUCCESSOR.into());
        Ok(())
    })?;

    let key = generate_signing_key(&story.cluster.root().join("keys/gail.key"))?;
    let reviewer = [
        ("person".to_owned(), "gail".into()),
        ("key".to_owned(), key.to_string().into()),
    ];
    let reviewer = toml::Value::Table(Table::from_iter(reviewer));

    Ok(Table::from_iter([
        ("name".to_owned(), SUCCESSOR.into()),
        ("reviewers".to_owned(), toml::Value::Array(vec![reviewer])),
    ]))
}

/// Checks that for every key certificate with the removed approver, the status warns that one more
/// approver's keys are enough for that committee.
fn the_threshold_is_shown(story: &Story) -> anyhow::Result<()> {
    let status = ["roster", "status", "--jurisdiction", FRANCE];
    let shown = story.done(OPERATOR, &status)?;
    let certificates = shown.as_array().context("a list")?;
    ensure!(!certificates.is_empty());
    for shown in certificates {
        let left = shown["left"].to_string();
        ensure!(left.contains("legal-3 (removed for cause)"), "{shown}");
        let effective = &shown["legal_review"];
        ensure!(*effective == "2 of 3, 1 more keys open it", "{shown}");
        ensure!(shown["seals"] == false, "{shown}");
    }
    Ok(())
}

/// Removes the third legal-review approver for cause. Checks that it gets no more session parts,
/// and that no session starts until its successor has signed new keys.
async fn remove_for_cause(story: &mut Story) -> anyhow::Result<()> {
    story.cluster.stage.stop(REMOVED).map_err(failed)?;
    let successor = new_name_and_reviewer(story)?;
    replace(story, &REMOVAL, successor)?;
    story
        .cluster
        .stage
        .start_one("workflow-3")
        .map_err(failed)?;

    story
        .restart(&["workflow-1", LOST, "legal-1", "legal-2"])
        .await?;

    let nobody = story.dealt_to().await?;
    ensure!(nobody.is_empty(), "sessions are dealt to {nobody:?}");
    change_hands(story, &REMOVAL)?;
    the_threshold_is_shown(story)?;
    story.cluster.stage.start_one(REMOVED).map_err(failed)?;
    story.cluster.ready(REMOVED).await?;
    story.seal_anew()?;

    let members = story.dealt_to().await?;
    let has = |name: &str| members.iter().any(|member| member == name);
    ensure!(has(SUCCESSOR) && !has(REMOVED), "{members:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn members_change_and_old_records_open() -> anyhow::Result<()> {
    let mut story = Story::begin(3).await?;
    let mut inflow = Inflow::begin(&story, FRANCE, A_DAY).await?;
    every_quorum_opens(&story.cluster).await?;
    story.put("old", "192.0.2.7")?;

    // A restarted edge seals in a new session.
    story.cluster.restart(EDGE).await?;
    story.put("old", "192.0.2.8")?;

    lose_a_machine(&mut story).await?;
    story.cluster.stage.start_one(LOST).map_err(failed)?;
    story.cluster.ready(LOST).await?;

    // New keys are needed, because nothing is sealed under a certificate that lists a departed
    // approver.
    story.seal_anew()?;
    inflow.goes_on(&story, 1).await?;
    inflow.is_there(&story, 0).await?;

    let operator = story.cluster.stage.operator().map_err(failed)?;
    let later = story.clocks.now().plus(Duration::from_hours(25));
    story.pass(&operator, later).await?;
    inflow.goes_on(&story, 2).await?;

    let request = story.request_old("first")?;
    resupply_goes_on(&mut story).await.context("re-supply")?;

    // With a second workflow approver stopped, old records can open only with the successor's
    // shares.
    story.cluster.stage.stop("workflow-3").map_err(failed)?;
    story.approve(&request, &["anna", "ben", "dora", "emil"])?;

    let opened = story
        .open(&request, "60")?
        .map_err(anyhow::Error::msg)?
        .to_string();
    let both = ["192.0.2.7", "192.0.2.8"];
    ensure!(
        both.iter().all(|address| opened.contains(address)),
        "{opened}"
    );

    remove_for_cause(&mut story).await.context("a removal")?;
    inflow.goes_on(&story, 3).await?;
    let request = story.request_old("second")?;
    story.approve(&request, &["anna", "ben", "dora", "fay"])?;

    let opened = story.open(&request, "5")?;
    ensure!(opened.is_err(), "who was removed has decided: {opened:?}");
    story.approve(&request, &["emil"])?;

    let opened = story.open(&request, "60")?;
    ensure!(opened.is_ok(), "two of each who are believed: {opened:?}");
    inflow.end().await?;

    for chapter in 1..=3 {
        inflow.is_there(&story, chapter).await?;
    }

    Ok(())
}
