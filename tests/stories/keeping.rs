//! Tests the register, policies, holds and retention on a real cluster through the command line.
//! Two people change the register and the policy. A hold takes effect once its quorum agrees. Due
//! records disappear from the stores and Raft logs, and a subject's erasure request is answered.

use std::fs::File;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::edge::RecordInput;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, OPERATOR, SECOND_OPERATOR};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::partition::partition_of;
use bailiwick_policy::Policy;
use bailiwick_tests::{
    Running, eventually, files, inside, ip, offsets_of, prepared_cluster,
    prepared_partitioned_cluster, window,
};
use bailiwick_types::{Minute, Timestamp};
use serde_json::{Value, json};

mod deletion;
mod desk;
#[cfg(feature = "tools")]
mod missed_hold;

/// The number of partitions of the partitioned jurisdiction.
const PARTITIONS: u16 = 3;
/// The timeout for a record to be deleted. It covers a retention check by every group's leader, or
/// each replica's check and the rewriting of its Raft log and store file.
const FORGOTTEN: Duration = Duration::from_secs(90);

fn binary() -> &'static str {
    env!("CARGO_BIN_EXE_bailiwick-process")
}

/// Runs a command with the profile of `who`. Returns its JSON output, or its error output if it
/// fails.
fn ask(cluster: &Running, who: &str, arguments: &[&str]) -> anyhow::Result<Result<Value, String>> {
    let ran = Command::new(binary())
        .arg("--profile")
        .arg(cluster.stage.layout.profile(who))
        .args(["--output", "json"])
        .args(arguments)
        .stdin(Stdio::null())
        .output()?;
    if !ran.status.success() {
        return Ok(Err(String::from_utf8(ran.stderr)?));
    }

    let text = String::from_utf8(ran.stdout)?;
    let value = if text.is_empty() {
        Value::Null
    } else {
        serde_json::from_str(&text)?
    };
    Ok(Ok(value))
}

fn done(cluster: &Running, who: &str, arguments: &[&str]) -> anyhow::Result<Value> {
    ask(cluster, who, arguments)?
        .map_err(|failure| anyhow::anyhow!("{who} {arguments:?}: {failure}"))
}

fn refused(cluster: &Running, who: &str, arguments: &[&str], why: &str) -> anyhow::Result<()> {
    match ask(cluster, who, arguments)? {
        Err(failure) if failure.contains(why) => Ok(()),
        other => anyhow::bail!("{who} {arguments:?} was answered {other:?}, not {why}"),
    }
}

fn text(value: &Value, field: &str) -> anyhow::Result<String> {
    value[field]
        .as_str()
        .map(str::to_owned)
        .with_context(|| format!("{field} in {value}"))
}

/// Returns the shipped French policy, changed so that a hold takes two people and a user may ask
/// for erasure after a month.
fn policy(version: u32) -> anyhow::Result<String> {
    let shipped = Path::new(env!("CARGO_MANIFEST_DIR")).join("../config/policies/FR.toml");
    let text = std::fs::read_to_string(shipped)?;
    let text = text
        .replace("min_days = 365\n", "min_days = 30\n")
        .replace("quorum = 1\n", "quorum = 2\n")
        .replace("\nversion = 1\n", &format!("\nversion = {version}\n"));
    Policy::parse(&text)?;
    Ok(text)
}

/// Replaces the development cluster's French policy, and its digest in every trust file.
fn prepare(root: &Path) -> anyhow::Result<()> {
    let own = std::fs::read_to_string(root.join("policies/FR.toml"))?;
    let own = Policy::parse(&own)?.digest().to_string();
    let new = policy(1)?;
    let digest = Policy::parse(&new)?.digest().to_string();
    for path in files(root)? {
        if path.ends_with("policies/FR.toml") {
            std::fs::write(&path, &new)?;
        } else if path.ends_with("trust.toml") {
            let trust = std::fs::read_to_string(&path)?;
            ensure!(trust.contains(&own), "{} pins the policy", path.display());
            std::fs::write(&path, trust.replace(&own, &digest))?;
        }
    }
    Ok(())
}

const REGISTER: &str = r#"
[[authorities]]
name = "tribunal-lyon"
forum = "FR"
kind = "judge"
competences = ["identification"]
status = "active"
keys = ["d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"]
callback_contact = "+33 4 99 00 12 34"
"#;

fn two_persons_change_register_and_policy(cluster: &Running) -> anyhow::Result<()> {
    let register = cluster.root().join("register.toml");
    std::fs::write(&register, REGISTER)?;
    let register = register.display().to_string();
    let propose = [
        "authority",
        "propose",
        "FR",
        &register,
        "--name",
        "tribunal-lyon",
    ];
    let unheard = [&propose[..], &["--yes"]].concat();
    refused(cluster, OPERATOR, &unheard, "callback")?;

    let called = [
        &propose[..],
        &["--called-back", "the registry confirmed the key"],
    ]
    .concat();
    let dry = done(cluster, OPERATOR, &[&called[..], &["--dry-run"]].concat())?;
    ensure!(text(&dry, "dry_run")?.contains("tribunal-lyon"), "{dry}");

    let listed = done(cluster, AUDITOR, &["authority", "list", "FR"])?;
    ensure!(
        listed == Value::Array(Vec::new()),
        "a dry run proposes nothing: {listed}"
    );

    let proposed = done(cluster, OPERATOR, &[&called[..], &["--yes"]].concat())?;
    let change = text(&proposed, "change")?;
    let confirm = ["authority", "confirm", "FR", &change, "--yes"];
    refused(
        cluster,
        OPERATOR,
        &confirm,
        "another person must confirm it",
    )?;

    let confirmed = done(cluster, SECOND_OPERATOR, &confirm)?;
    let takes_effect = Timestamp::parse_rfc3339(&text(&confirmed, "takes effect")?)?;
    let day = Duration::from_hours(23);
    ensure!(
        takes_effect > bailiwick_client::now().plus(day),
        "{confirmed}"
    );

    let next = cluster.root().join("next.toml");
    std::fs::write(&next, policy(2)?)?;
    let next = next.display().to_string();
    let alone = ["operator", "policy", "set", "FR", &next];
    refused(cluster, OPERATOR, &alone, "two people must agree")?;
    done(
        cluster,
        OPERATOR,
        &["policy", "propose", "FR", &next, "--yes"],
    )?;

    let confirm = ["policy", "confirm", "FR", &next, "--yes"];
    refused(
        cluster,
        OPERATOR,
        &confirm,
        "another person must confirm it",
    )?;
    done(cluster, SECOND_OPERATOR, &confirm)?;

    let status = done(cluster, AUDITOR, &["policy", "status", "FR"])?;
    ensure!(
        text(&status, "version")? == "1",
        "a day has not passed: {status}"
    );
    ensure!(
        text(&status, "on its way")?.contains("operator-2"),
        "{status}"
    );
    Ok(())
}

/// Checks that a hold becomes active only once two people have agreed. Its subject has a record
/// that is past the minimum retention, but not yet due.
async fn a_hold_stands_with_its_quorum(cluster: &Running, held: &str) -> anyhow::Result<()> {
    let month = bailiwick_client::now().minus(Duration::from_hours(40 * 24));
    let month = Timestamp::from_seconds(month.seconds()).to_string();
    cluster.put(vec![record(held, 0xa0, &month).0]).await?;

    let place = [
        "hold",
        "place",
        "--subject",
        held,
        "--jurisdiction",
        "FR",
        "--basis",
    ];
    let place = [
        &place[..],
        &["terms, section 4", "--case", "mod-4711", "--yes"],
    ]
    .concat();

    let hold = text(&done(cluster, INTAKE, &place)?, "hold")?;
    let agree = ["hold", "agree", &hold, "--jurisdiction", "FR", "--yes"];
    let first = done(cluster, "anna", &agree)?;
    ensure!(
        text(&first, "state")? == "received",
        "one person is no quorum: {first}"
    );

    let second = done(cluster, "dora", &agree)?;
    ensure!(text(&second, "state")? == "active", "{second}");
    Ok(())
}

async fn kept(cluster: &Running, account: &str) -> anyhow::Result<usize> {
    let intake = Intake::new(
        cluster
            .stage
            .cluster(INTAKE)
            .map_err(bailiwick_tests::failed)?,
    );
    let subject = cluster.subject(account)?;
    let all = (Minute(0), Minute(u32::MAX));
    Ok(intake
        .look_up(home(), subject, all, 100, None)
        .await?
        .labels
        .len())
}

/// Builds a record with a recognisable id, and returns the id's bytes to search for in files.
fn record(account: &str, number: u8, at: &str) -> (RecordInput, [u8; 16]) {
    let mut id: [u8; 16] = [[number; 8], [0x8b; 8]]
        .concat()
        .try_into()
        .expect("16 bytes");
    id[6] = 0x47;

    let text = hex::encode(id);
    let parts = [
        &text[..8],
        &text[8..12],
        &text[12..16],
        &text[16..20],
        &text[20..],
    ];

    let mut record = ip(account, "FR", "192.0.2.44", 4400 + u32::from(number), at);
    record.id = Some(parts.join("-"));
    (record, id)
}

/// Returns the French vaults' data files that contain `bytes`.
fn with_bytes(cluster: &Running, bytes: &[u8]) -> anyhow::Result<Vec<String>> {
    let mut found = Vec::new();
    for number in 1..=3 {
        for path in files(&cluster.root().join(format!("vault-{number}/data")))? {
            // A file that is deleted during the search counts as empty.
            if !offsets_of(bytes, &std::fs::read(&path).unwrap_or_default()).is_empty() {
                found.push(path.display().to_string());
            }
        }
    }
    Ok(found)
}

/// Stores a soon-due record for each account, and checks that only the one without a hold is
/// deleted. Returns the deleted record's id, and the ids of the records that must remain.
async fn due_records_are_swept(
    cluster: &Running,
    [due, held]: [&str; 2],
) -> anyhow::Result<([u8; 16], [[u8; 16]; 2])> {
    // The edge refuses records that are already due, so these become due at the end of a minute
    // that is about to end.
    let due_at = bailiwick_client::now()
        .plus(Duration::from_secs(75))
        .minute()
        .start();
    let old = due_at.minus(Duration::from_hours(365 * 24)).to_string();
    let (gone, gone_id) = record(due, 0xa1, &old);

    let (kept_back, held_id) = record(held, 0xa2, &old);
    let (fresh, fresh_id) = record(due, 0xa3, &inside(window(), 1));
    cluster.put(vec![gone, kept_back, fresh]).await?;
    ensure!(
        !with_bytes(cluster, &gone_id)?.is_empty(),
        "the search finds a record"
    );

    tokio::time::sleep(due_at.since(bailiwick_client::now())).await;
    eventually("the sweep of the due record", FORGOTTEN, || async {
        Ok((kept(cluster, due).await? == 1).then_some(()))
    })
    .await?;
    ensure!(kept(cluster, held).await? == 2, "held records stay");
    Ok((gone_id, [held_id, fresh_id]))
}

async fn due_records_vanish(cluster: &Running, accounts: [&str; 2]) -> anyhow::Result<()> {
    let (gone_id, others) = due_records_are_swept(cluster, accounts).await?;
    eventually("files without the due record", FORGOTTEN, || async {
        let left = with_bytes(cluster, &gone_id)?;
        ensure!(left.is_empty(), "{left:?}");
        Ok(Some(()))
    })
    .await?;
    for id in others {
        ensure!(
            !with_bytes(cluster, &id)?.is_empty(),
            "the others are there"
        );
    }
    Ok(())
}

async fn a_subject_is_answered(cluster: &Running, [due, held]: [&str; 2]) -> anyhow::Result<()> {
    let request = |subject| {
        [
            "erase",
            "request",
            "--jurisdiction",
            "FR",
            "--yes",
            "--subject",
            subject,
        ]
    };

    let answer = done(cluster, INTAKE, &request(held))?;
    ensure!(
        answer[0]["erased"] == 0 && answer[0]["kept"] == 2,
        "{answer}"
    );
    ensure!(text(&answer[0], "reason")?.contains("a hold"), "{answer}");

    let answer = done(cluster, INTAKE, &request(due))?;
    ensure!(
        text(&answer[0], "reason")?.contains("a legal duty"),
        "{answer}"
    );
    ensure!(
        kept(cluster, due).await? == 1,
        "a duty of 30 days stands against it"
    );
    Ok(())
}

/// Checks the erasure for a subject who has records in two jurisdictions. With `--yes`, a command
/// that names no jurisdiction affects only the profile's default one. The other is affected only
/// when it is named.
async fn each_custody_answers_a_subject(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 1);
    let record = |jurisdiction, port| ip("moved", jurisdiction, "192.0.2.45", port, &at);
    cluster
        .put(vec![record("DE", 4501), record("FR", 4502)])
        .await?;

    let request = ["erase", "request", "--yes", "--subject", "moved"];

    // The French policy requires the record to be kept for a month.
    for (named, expected) in [
        (&[][..], json!([["FR", 0, 1]])),
        (&["--jurisdiction", "DE"][..], json!([["DE", 1, 0]])),
    ] {
        let answer = done(cluster, INTAKE, &[&request[..], named].concat())?;
        let each = answer
            .as_array()
            .context("receipts")?
            .iter()
            .map(|receipt| json!([receipt["jurisdiction"], receipt["erased"], receipt["kept"]]));
        ensure!(expected == each.collect::<Value>(), "{answer}");
    }

    receipts_survive_a_full_disk(cluster).await
}

/// An erasure cannot be repeated, so its receipt goes to standard error if it cannot be printed.
async fn receipts_survive_a_full_disk(cluster: &Running) -> anyhow::Result<()> {
    let at = inside(window(), 1);
    for form in ["json", "table"] {
        let account = format!("unprinted-{form}");
        cluster
            .put(vec![ip(&account, "DE", "192.0.2.46", 4601, &at)])
            .await?;

        let ran = Command::new(binary())
            .args(["--output", form, "--profile"])
            .arg(cluster.stage.layout.profile(INTAKE))
            .args(["erase", "request", "--yes", "--jurisdiction", "DE"])
            .args(["--subject", &account])
            .stdin(Stdio::null())
            .stdout(File::options().write(true).open("/dev/full")?)
            .output()?;
        let said = String::from_utf8(ran.stderr)?;
        ensure!(
            ran.status.code() == Some(1) && said.contains("their receipts were not saved"),
            "{said}"
        );

        let receipts = said.lines().find(|line| line.starts_with("[{"));
        let receipts: Value = serde_json::from_str(receipts.context(said.clone())?)?;
        ensure!(receipts[0]["erased"] == 1, "{receipts}");
        ensure!(text(&receipts[0], "receipt")?.len() == 64);
        ensure!(!text(&receipts[0], "salt")?.is_empty());
    }

    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn register_policy_holds_and_retention_work_end_to_end() -> anyhow::Result<()> {
    let cluster = prepared_cluster(binary(), &[], prepare).await?;
    two_persons_change_register_and_policy(&cluster)?;
    let accounts = ["due", "held"];
    a_hold_stands_with_its_quorum(&cluster, accounts[1]).await?;
    due_records_vanish(&cluster, accounts).await?;
    a_subject_is_answered(&cluster, accounts).await?;
    each_custody_answers_a_subject(&cluster).await?;
    deletion::an_account_is_deleted_everywhere(&cluster).await?;
    desk::through_the_desk(&cluster, binary(), &Policy::parse(&policy(3)?)?).await
}

/// Holds and retention work the same with several partitions. Only the home group knows the holds,
/// requests and policies, so it must inform the other partitions.
#[tokio::test(flavor = "multi_thread")]
async fn in_several_partitions_holds_and_retention_are_the_same() -> anyhow::Result<()> {
    let cluster = prepared_partitioned_cluster(binary(), PARTITIONS, prepare).await?;
    let in_partition = |wanted: u16| -> anyhow::Result<String> {
        let lives = |name: &String| {
            let subject = cluster.subject(name);
            subject.is_ok_and(|subject| partition_of(&subject, PARTITIONS) == wanted)
        };

        (0..)
            .map(|number| format!("subject-{number}"))
            .find(lives)
            .context("a subject")
    };

    let due = in_partition(1)?;
    let held = in_partition(2)?;
    let accounts = [due.as_str(), held.as_str()];
    a_hold_stands_with_its_quorum(&cluster, &held).await?;
    due_records_are_swept(&cluster, accounts).await?;

    let after_sweeps = confirmations(&cluster).await?;
    ensure!(after_sweeps >= 1.0, "a partition swept without asking");
    a_subject_is_answered(&cluster, accounts).await?;

    let after_erasures = confirmations(&cluster).await?;
    ensure!(
        after_erasures >= after_sweeps + 2.0,
        "a partition erased without asking"
    );

    let free = (0..)
        .map(|number| format!("free-{number}"))
        .find(|name| {
            cluster
                .subject(name)
                .is_ok_and(|subject| partition_of(&subject, PARTITIONS) == 2)
        })
        .context("a subject")?;
    deletion::a_hold_does_not_show(&cluster, [&free, &held]).await
}

/// Returns how often a home group's leader has confirmed to a partition that it has missed no hold.
async fn confirmations(cluster: &Running) -> anyhow::Result<f64> {
    let labels = [("operation", "check-notified"), ("answered", "ok")];
    let mut count = 0.0;
    for vault in ["vault-1", "vault-2", "vault-3"] {
        let scrape = cluster.scrape(vault).await?;
        count += scrape
            .value("bailiwick_calls_total", &labels)
            .unwrap_or(0.0);
    }
    Ok(count)
}
