//! Tests that held records outlive their period's keys, while an import runs. A hold discloses
//! nothing by itself. The approvers release from their capsules only for a separate order that both
//! committees approve, and not at all once the hold has ended.
//!
//! The tests use the jurisdiction whose policy allows holds. Their orders are drill orders, which
//! need no third party's clearance.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_casework::entry::sign_order;
use bailiwick_commands::request::read;
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{INTAKE, OPERATOR, RECIPIENT};
use bailiwick_devcluster::people::officer;
use bailiwick_devcluster::policies::DRILLED;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_policy::Policy;
use bailiwick_tests::clocks::Clocks;
use bailiwick_tests::http::get;
use bailiwick_tests::scrape::Scrape;
use bailiwick_tests::{PATIENCE, Size, cluster_of, eventually, failed, files, phone, rewrite};
use bailiwick_types::{RequestId, RequestState, Timestamp};
use serde_json::{Value, json};

use super::inflow::Inflow;
use super::{ENDS, Story, USUAL_MEMBERS, text};

/// The account and phone number of the subject whose hold stays. The hold of `ENDED` is released,
/// and `UNHELD` has none.
const HELD: (&str, &str) = ("drill-00000000000000000000000000000001", "+4915120000001");
const ENDED: (&str, &str) = ("drill-00000000000000000000000000000002", "+4915120000002");
const UNHELD: (&str, &str) = ("drill-00000000000000000000000000000003", "+4915120000003");
/// The approver that is stopped. `WATCHED` is the one in its committee whose metrics are checked.
const AWAY: &str = "workflow-3";
const WATCHED: &str = "workflow-1";
/// A quorum of reviewers from each committee.
const APPROVING: [&str; 4] = ["anna", "ben", "dora", "emil"];
const HOUR: Duration = Duration::from_hours(1);
/// How far back imported records are dated. It is short because here records become due by their
/// own age.
const LATELY: Duration = Duration::from_mins(5);

/// Changes the policy to keep records for one day, so that each day's keys are kept for one more.
/// A number's day counts from its confirmation, so that numbers share the keys that are destroyed.
pub(super) fn keep_a_day(root: &Path) -> anyhow::Result<()> {
    keep_a_day_from("confirmation", root)
}

/// Works like [`keep_a_day`], with a number's day counted from `event`.
pub(super) fn keep_a_day_from(event: &str, root: &Path) -> anyhow::Result<()> {
    let policy = format!("policies/{DRILLED}.toml");
    let shipped = std::fs::read_to_string(root.join(&policy))?;
    let short = shipped
        .replace("\nmax_days = 180\n", "\nmax_days = 1\n")
        .replace(
            "phone_counts_from = \"end\"",
            &format!("phone_counts_from = \"{event}\""),
        );

    let digest = |text: &str| Policy::parse(text).map(|policy| policy.digest().to_string());
    let before = digest(&shipped)?;
    let after = digest(&short)?;
    ensure!(before != after, "the policy states another retention");

    for path in files(root)? {
        if path.ends_with(&policy) {
            std::fs::write(&path, &short)?;
        } else if path.ends_with("trust.toml") {
            let trust = std::fs::read_to_string(&path)?;
            ensure!(trust.contains(&before), "no pin in {}", path.display());
            std::fs::write(&path, trust.replace(&before, &after))?;
        }
    }

    Ok(())
}

/// Returns how many of an account's records the cluster lists.
pub(super) fn listed(story: &Story, account: &str) -> anyhow::Result<usize> {
    let list = ["record", "list", "--subject", account];
    let list = [&list[..], &["--jurisdiction", DRILLED]].concat();
    let listed = story.done(INTAKE, &list)?;
    Ok(listed.as_array().context("a list")?.len())
}

/// Places a hold on all of an account's records, and has a reviewer agree to it. Returns its id.
pub(super) fn hold(story: &Story, account: &str) -> anyhow::Result<String> {
    let place = ["hold", "place", "--subject", account, "--case", "mod-4711"];
    let why = ["--basis", "terms, section 4"];
    let place = [&place[..], &why, &["--jurisdiction", DRILLED, "--yes"]].concat();
    let hold = text(&story.done(INTAKE, &place)?, "hold")?;
    ensure!(sign(story, "anna", "agree", &hold)? == "active");
    Ok(hold)
}

/// Has `person` sign the action `what` on a hold. Returns the hold's new state.
pub(super) fn sign(story: &Story, person: &str, what: &str, hold: &str) -> anyhow::Result<String> {
    let sign = ["hold", what, hold, "--jurisdiction", DRILLED, "--yes"];
    text(&story.done(person, &sign)?, "state")
}

/// Links a hold to the request that is to disclose its records. Returns the hold's new state.
fn link(story: &Story, hold: &str, request: RequestId) -> anyhow::Result<String> {
    let request = request.to_string();
    let link = ["hold", "link", hold, "--request", &request];
    let link = [&link[..], &["--jurisdiction", DRILLED, "--yes"]].concat();
    text(&story.done(INTAKE, &link)?, "state")
}

/// Returns how many approvers have a hold's capsules, or its key, on their disks.
fn keepers(story: &Story, hold: &str) -> anyhow::Result<usize> {
    let mut keepers = 0;
    for member in USUAL_MEMBERS {
        let folder = story.data(member).join(DRILLED).join("holds");
        if !folder.exists() {
            // This approver has never stored a capsule.
            continue;
        }
        let of_hold = files(&folder)?
            .iter()
            .filter_map(|file| file.file_name())
            .any(|name| name.to_string_lossy().starts_with(hold));
        keepers += usize::from(of_hold);
    }
    Ok(keepers)
}

async fn view(story: &Story, request: RequestId) -> anyhow::Result<RequestView> {
    let cluster = story.cluster.stage.cluster(INTAKE).map_err(failed)?;
    read(&cluster, DRILLED.parse()?, request)
        .await
        .map_err(failed)
}

async fn reaches(
    story: &Story,
    request: RequestId,
    state: RequestState,
) -> anyhow::Result<RequestView> {
    eventually(state.as_str(), PATIENCE, || async {
        let view = view(story, request).await?;
        let found = view.state.as_str();
        ensure!(
            view.state == state,
            "it is {found}: {:?}",
            view.member_refusals
        );
        Ok(Some(view))
    })
    .await
}

/// Enters an authority's order for an account's phone numbers in `window`, and waits until it is in
/// review.
pub(super) async fn order(
    story: &Story,
    account: &str,
    window: &[String; 2],
) -> anyhow::Result<RequestId> {
    let request = enter_order(story, account, window)?;
    reaches(story, request, RequestState::InReview).await?;
    Ok(request)
}

/// Enters such an order through the command line, without waiting.
pub(super) fn enter_order(
    story: &Story,
    account: &str,
    window: &[String; 2],
) -> anyhow::Result<RequestId> {
    let now = story.clocks.now();
    let officer = officer(DRILL);
    let at = |instant: Timestamp| Timestamp::from_seconds(instant.seconds()).to_string();
    let issued = at(now.minus(HOUR));
    let order = json!({
        "forum": DRILLED, "instrument": DRILL, "legal_basis": "a drill",
        "authority": DRILL, "officer": officer, "issuer": "court",
        "reference": account, "case_type": "fraud", "subject_role": "suspect",
        "offence": {"code": DRILL, "label": "none: this is a drill", "maximum_years": 1},
        "terms_violation": true, "priority": "routine", "issued_at": issued, "valid_from": issued,
        "valid_until": at(now.plus(HOUR * 2)), "documents": attachments_digest(&[]),
        "scope": {"subjects": [account], "kinds": ["phone"], "purpose": "identify",
            "from": window[0], "to": window[1]},
    });

    let layout = &story.cluster.stage.layout;
    let key = read_signing_key(&layout.key(officer.as_str()))?;
    let package = sign_order(&order.to_string(), rand::random(), &key, now)?;
    let file = layout.root().join(format!("order-{account}.json"));
    std::fs::write(&file, serde_json::to_string(&package)?)?;

    let findings = Path::new(env!("CARGO_MANIFEST_DIR")).join("../config/findings.json");
    let file = file.display().to_string();
    let findings = findings.display().to_string();
    let card = layout.recipient_card().display().to_string();
    let enter = ["order", "enter", &file, "--jurisdiction", DRILLED];
    let with = ["--recipient", &card, "--findings", &findings];
    let entered = story.done(INTAKE, &[&enter[..], &with].concat())?;
    Ok(text(&entered, "request")?.parse()?)
}

/// Approves a request with a quorum of both committees.
pub(super) fn approve(story: &Story, request: RequestId) -> anyhow::Result<()> {
    let request = request.to_string();
    let answers = story.answers()?;
    for person in APPROVING {
        let approve = ["review", "approve", &request, "--jurisdiction", DRILLED];
        let with = ["--checklist", &answers, "--yes"];
        story.done(person, &[&approve[..], &with].concat())?;
    }
    Ok(())
}

/// Tries to open a request as the recipient. Returns the records, or the error output.
pub(super) fn open(
    story: &Story,
    request: RequestId,
    wait: u32,
) -> anyhow::Result<Result<Value, String>> {
    let request = request.to_string();
    let wait = wait.to_string();
    let open = ["disclose", "open", &request, "--jurisdiction", DRILLED];
    story.ask(RECIPIENT, &[&open[..], &["--wait-seconds", &wait]].concat())
}

/// Moves the clocks until all approvers have destroyed the first day's keys, while two holds cover
/// its records.
async fn the_keys_go(story: &Story) -> anyhow::Result<()> {
    story.clocks.forward(48)?;
    let status = ["erase", "status", "--jurisdiction", DRILLED];
    let ended = eventually("the end of the first day's keys", ENDS, || async {
        let end = story.done(OPERATOR, &status)?[0].clone();
        let missing = end["missing"].as_array().context("the members")?;
        let is_over = text(&end, "state")?.starts_with("shredded") && missing.is_empty();
        ensure!(is_over, "{end}");
        Ok(Some(end))
    })
    .await?;
    ensure!(ended["holds"] == 2, "{ended}");
    eventually("the end of the record without a hold", ENDS, || async {
        Ok((listed(story, UNHELD.0)? == 0).then_some(()))
    })
    .await
}

/// Starts a cluster with a movable clock, after `prepare` has changed its folder.
pub(super) async fn begin(prepare: impl Fn(&Path) -> anyhow::Result<()>) -> anyhow::Result<Story> {
    super::turn().await;
    let (clocks, program) = Clocks::around(env!("CARGO_BIN_EXE_bailiwick-process"))?;
    Ok(Story {
        cluster: cluster_of(Size::Europe, &program, prepare).await?,
        clocks,
        program,
    })
}

/// One approver is down for longer than the others wait for its capsules before they destroy their
/// keys. Only a bare quorum then has capsules of the held record. That raises an alarm, but the
/// record still opens.
#[tokio::test(flavor = "multi_thread")]
async fn destroying_keys_with_a_bare_quorum_of_capsules_raises_an_alarm() -> anyhow::Result<()> {
    let mut story = begin(|root| {
        keep_a_day(root)?;
        for member in USUAL_MEMBERS {
            rewrite(&root.join(format!("{member}/{member}.toml")), |config| {
                config.insert("grace_days".to_owned(), 1.into());
                Ok(())
            })?;
        }

        Ok(())
    })
    .await?;
    let window = [story.ago(10), story.ago(1)];

    let at = story.ago(5);
    let record = phone(HELD.0, DRILLED, HELD.1, &at);
    story.cluster.put(vec![record]).await?;

    let held = hold(&story, HELD.0)?;
    story.cluster.stage.stop(AWAY).map_err(failed)?;
    let port = story.cluster.health_port(WATCHED)?;
    let alarms = || async move {
        let (_, text) = get(port, "/metrics").await?;
        Scrape::parse(&text)?
            .value("bailiwick_approver_capsules_thin_total", &[])
            .context("no such figure")
    };

    story.clocks.forward(48)?;
    eventually("the capsules of all who are there", ENDS, || async {
        Ok((keepers(&story, &held)? == 5).then_some(()))
    })
    .await?;
    ensure!(alarms().await? == 0.0, "the others' keys wait for a day");

    story.clocks.forward(74)?;
    eventually("the alarm", ENDS, || async {
        Ok((alarms().await? == 1.0).then_some(()))
    })
    .await?;

    let request = order(&story, HELD.0, &window).await?;
    approve(&story, request)?;
    let opened = open(&story, request, 60)?
        .map_err(|failure| anyhow::anyhow!("held, and not opened: {failure}"))?;
    ensure!(opened["value"] == HELD.1, "{opened}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn held_records_open_without_keys_until_the_hold_ends() -> anyhow::Result<()> {
    let story = begin(keep_a_day).await?;
    let mut inflow = Inflow::begin(&story, DRILLED, LATELY).await?;
    let window = [story.ago(10), story.ago(1)];
    let at = story.ago(5);
    let records =
        [HELD, ENDED, UNHELD].map(|(account, number)| phone(account, DRILLED, number, &at));
    story.cluster.put(records.into()).await?;
    ensure!(listed(&story, UNHELD.0)? == 1);

    let stands = hold(&story, HELD.0)?;
    let ends = hold(&story, ENDED.0)?;
    inflow.goes_on(&story, 1).await?;
    inflow.is_there(&story, 0).await?;
    the_keys_go(&story).await.context("the keys go")?;
    ensure!(keepers(&story, &stands)? == 6 && keepers(&story, &ends)? == 6);

    inflow.goes_on(&story, 2).await?;

    // The record is held, and its period's keys are gone. Only the approval of a separate order
    // releases it, not the hold itself.
    let request = order(&story, HELD.0, &window).await?;
    ensure!(link(&story, &stands, request)? == "linked");

    let unapproved = open(&story, request, 1)?;
    ensure!(unapproved.is_err(), "opened by the hold: {unapproved:?}");
    approve(&story, request)?;

    let opened = open(&story, request, 60)?
        .map_err(|failure| anyhow::anyhow!("held, and not opened: {failure}"))?;
    ensure!(opened["value"] == HELD.1, "{opened}");

    // Once the hold ends, a pending request keeps the record stored, but not the capsules that open
    // it.
    let request = order(&story, ENDED.0, &window).await?;
    sign(&story, "anna", "release", &ends)?;
    ensure!(sign(&story, "dora", "release", &ends)? == "released");

    eventually("the end of the capsules", ENDS, || async {
        Ok((keepers(&story, &ends)? == 0).then_some(()))
    })
    .await?;
    ensure!(keepers(&story, &stands)? == 6, "the other hold stands");
    ensure!(listed(&story, ENDED.0)? == 1, "the record is there");

    approve(&story, request)?;
    let end = reaches(&story, request, RequestState::Failed).await?;
    let for_want_of_keys = end
        .member_refusals
        .iter()
        .all(|(.., why)| why.contains("no private key"));
    ensure!(!end.member_refusals.is_empty() && for_want_of_keys);

    let opened = open(&story, request, 1)?;
    ensure!(opened.is_err(), "opened after the hold: {opened:?}");
    inflow.end().await?;
    inflow.is_there(&story, 2).await
}
