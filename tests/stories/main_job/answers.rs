//! Tests what an authority gets back, from its paper order to the outgoing files: an answer that
//! attributes each record to an account, or a letter in the authority's language. People use the
//! commands as they would at work, and need not type a 64-digit id.

use std::fs::File;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_client::auditor::read_log;
use bailiwick_daemon::access::AccessLog;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, RECIPIENT};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_envelope::sha256;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, rewrite, window};
use bailiwick_types::RequestId;
use serde_json::Value;

use super::{BOTH_QUORUMS, console, one_record};

/// Returns the form that a clerk fills in for a paper order.
fn paper_order_form(reference: &str) -> String {
    let window = window();
    let issued = bailiwick_client::now();
    let issued = issued.minus(Duration::from_hours(24)).to_string();
    let from = window.from;
    let to = window.to;
    let day = &issued[..10];

    format!(
        r#"form = "national"
instrument = {{ name = "requisition", legal_basis = "an example" }}
authority = {{ state = "FR", issuing = "Tribunal Paris", issuing_file = "{reference}" }}
identifiers = {{ users = ["janine", "karim"], from = {from}, to = {to} }}
data = {{ traffic = true }}
case = {{ offence = "sold goods that never existed" }}
issuing = {{ kind = "court", date = {day}, languages = ["fr"] }}
[order]
officer = "officer-tribunal-paris"
offence = {{ code = "fraud", maximum_years = 5 }}
terms_violation = true
"#
    )
}

/// A person's workplace: a folder in which commands run with their profile.
pub(crate) struct Desk<'a> {
    pub(crate) cluster: &'a Running,
    pub(crate) folder: &'a Path,
}

impl Desk<'_> {
    async fn run(&self, who: &str, arguments: &[&str]) -> anyhow::Result<Result<Value, String>> {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        let profile = self.cluster.stage.layout.profile(who);
        command.args(["--output", "json", "--profile"]).arg(profile);
        command
            .args(arguments)
            .current_dir(self.folder)
            .stdin(Stdio::null());
        let done = tokio::task::spawn_blocking(move || command.output()).await??;
        Ok(if done.status.success() {
            Ok(serde_json::from_slice(&done.stdout)?)
        } else {
            Err(String::from_utf8(done.stderr)?)
        })
    }

    pub(crate) async fn does(&self, who: &str, arguments: &[&str]) -> anyhow::Result<Value> {
        let done = self.run(who, arguments).await?;
        done.map_err(|said| anyhow::anyhow!("{who}: {arguments:?}: {said}"))
    }

    /// Returns the account and value of each record in an answer package.
    fn records(&self, package: &str) -> anyhow::Result<Vec<(String, String)>> {
        let text = std::fs::read_to_string(self.folder.join(package).join("records.json"))?;
        let records: Vec<Value> = serde_json::from_str(&text)?;
        let text = |value: &Value| value.as_str().map(str::to_owned).context("a text");
        records
            .iter()
            .map(|record| Ok((text(&record["account"])?, text(&record["value"])?)))
            .collect()
    }
}

/// Prints a request's records to outputs that do not take them. Each attempt must fail, and be in
/// the access log. The caller then checks that the records still open.
async fn lose_output(cluster: &Running, request: &str) -> anyhow::Result<()> {
    let full_disk = || File::options().write(true).open("/dev/full");
    let (reader, closed_pipe) = std::io::pipe()?;
    drop(reader);

    let open = ["disclose", "open", request];
    let attempts: [(&str, &[&str], Stdio); 5] = [
        ("json", &open, full_disk()?.into()),
        ("table", &open, full_disk()?.into()),
        ("json", &open, closed_pipe.into()),
        ("json", &open, File::open("/dev/null")?.into()),
        ("json", &["openapi"], full_disk()?.into()),
    ];

    let profile = cluster.stage.layout.profile(RECIPIENT);
    for (form, arguments, output) in attempts {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        command.args(["--output", form, "--profile"]).arg(&profile);
        command.args(arguments).stdin(Stdio::null()).stdout(output);

        let done = tokio::task::spawn_blocking(move || command.output()).await??;
        let said = String::from_utf8(done.stderr)?;
        ensure!(
            done.status.code() == Some(1) && said.contains("why: could not write to standard"),
            "{arguments:?}: {said}"
        );
    }

    let folder = cluster.stage.profile(RECIPIENT).map_err(failed)?.access_log;
    let mut openings = 0;
    AccessLog::new(folder.context("an access log")?).read(|entry, _| {
        openings += usize::from(entry.access.object.contains(request));
    })?;
    ensure!(openings == 4, "the access log has {openings} openings");
    lose_access_log(&profile, request).await
}

/// Nothing opens for a profile without `access_log` whose default folder cannot be written.
async fn lose_access_log(profile: &Path, request: &str) -> anyhow::Result<()> {
    let copy = profile.with_file_name("without-access-log.toml");
    std::fs::copy(profile, &copy)?;
    rewrite(&copy, |keys| {
        keys.remove("access_log").map(drop).context("an access log")
    })?;

    let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
    command.arg("--profile").arg(&copy);
    command.args(["disclose", "open", request]);
    command.env("XDG_STATE_HOME", "/dev/null");
    let done = tokio::task::spawn_blocking(move || command.output()).await??;
    std::fs::remove_file(&copy)?;

    let said = String::from_utf8(done.stderr)?;
    ensure!(
        !done.status.success() && said.contains("cannot write the access log"),
        "{said}"
    );
    Ok(())
}

/// Checks that an order about two people is answered, and that the answer attributes each address
/// to its account.
pub(crate) async fn answered(cluster: &Running) -> anyhow::Result<()> {
    one_record(cluster, "janine", 81).await?;
    one_record(cluster, "karim", 82).await?;
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let desk = Desk { cluster, folder };
    std::fs::write(folder.join("paper.pdf"), "%PDF-1.7")?;
    std::fs::write(folder.join("order.toml"), paper_order_form("2026/77"))?;

    let card = cluster.stage.layout.recipient_card().display().to_string();

    let paper = ["--attachment", "paper.pdf"];
    let convert = ["order", "convert", "order.toml", "--out", "order.json"];
    desk.does(INTAKE, &[&convert[..], &paper].concat()).await?;

    let enter = ["order", "enter", "order.json", "--recipient", &card];
    let entered = desk.does(INTAKE, &[&enter[..], &paper].concat()).await?;
    let request = entered["request"].as_str().context("an id")?;

    // Anna decides through the console's API, and the others on their own devices.
    let [_, others @ ..] = BOTH_QUORUMS;
    console::approve(cluster, request.parse()?).await?;
    cluster.approve(request.parse()?, &others).await?;
    look_again(&desk, request).await?;

    // Each approver's reviewers can read the document that came with the order.
    let member = cluster
        .root()
        .join("workflow-1/workflow-1.toml")
        .display()
        .to_string();
    let read = ["order", "read", request, "--config", &member];
    let documents = ["--documents", "kept"];
    desk.does(INTAKE, &[&read[..], &documents].concat()).await?;
    ensure!(std::fs::read(folder.join("kept/file-1.pdf"))? == b"%PDF-1.7");

    lose_output(cluster, request).await?;

    // The recipient needs no file from the clerk.
    let open = ["disclose", "open", "2026/77", "--package", "answer"];
    desk.does(RECIPIENT, &open).await?;

    let expected = [("janine", "192.0.2.81"), ("karim", "192.0.2.82")]
        .map(|(account, value)| (account.to_owned(), value.to_owned()));
    ensure!(desk.records("answer")? == expected);

    let page = std::fs::read(folder.join("answer/answer.pdf"))?;
    let page = bailiwick_answer::pdf::text_of(&page).context("a PDF")?;
    for said in [
        "Example Messenger SAS\n",
        "\njanine\n",
        "\nkarim\n",
        "Sam Example",
    ] {
        ensure!(page.contains(said), "{said}: {page}");
    }

    // The partials have been deleted, but the saved records are enough to build the package again.
    let said = desk
        .run(RECIPIENT, &["disclose", "open", request])
        .await?
        .err()
        .context("it opens once")?;
    ensure!(said.contains("`bailiwick disclose package`"), "{said}");

    let package = ["disclose", "package", &request[..8], "--out", "again"];
    let kept = ["--records", "answer/records.json"];
    desk.does(RECIPIENT, &[&package[..], &kept].concat())
        .await?;
    ensure!(desk.records("again")? == expected);

    // A recipient may see only its own requests' leaves. Commands that need the whole log explain
    // that, instead of raising an alarm.
    let receipt = ["receipt", "create", "2026/77", "--out", "receipt"];
    for whole_log in [&receipt[..], &["log", "verify", "FR"]] {
        let said = desk
            .run(RECIPIENT, whole_log)
            .await?
            .err()
            .context("it takes the whole log")?;
        ensure!(said.contains("ask an auditor"), "{said}");
    }

    numbers_are_not_accounts(&desk).await?;
    let list = ["record", "list", "--subject", "u-1", "--case", "1 Js 47/26"];
    desk.does(INTAKE, &[&list[..], &["--jurisdiction", "FR"]].concat())
        .await?;
    listing_is_logged_as_a_hash(&desk, "1 Js 47/26").await?;

    let opened = desk
        .does(INTAKE, &["log", "open-case", "FR", "2026/77"])
        .await?;
    let salted = format!("{} 2026/77", opened["salt"].as_str().context("a salt")?);

    both_logged(
        cluster,
        request.parse()?,
        &sha256(salted.as_bytes()).to_string(),
    )
    .await
}

async fn listing_is_logged_as_a_hash(desk: &Desk<'_>, reference: &str) -> anyhow::Result<()> {
    let opened = desk
        .does(INTAKE, &["log", "open-case", "FR", reference])
        .await?;
    let salted = format!("{} {reference}", opened["salt"].as_str().context("a salt")?);
    let hash = sha256(salted.as_bytes()).to_string();
    let auditor = desk.cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = desk.cluster.stage.cluster(AUDITOR).map_err(failed)?;

    eventually("the listing's hash in the log", PATIENCE, || async {
        let log = read_log(&reach, &trust, home(), 0).await?;
        let is_logged = log.leaves.iter().any(
            |(_, leaf)| matches!(&leaf.content, LeafContent::Lookup { case, .. } if *case == hash),
        );
        Ok(is_logged.then_some(()))
    })
    .await
}

/// Checks that a hold or erasure refuses a phone number as its subject. Taken for an account id, it
/// would affect no record.
async fn numbers_are_not_accounts(desk: &Desk<'_>) -> anyhow::Result<()> {
    let hold = ["hold", "place", "--basis", "terms", "--case", "report-1"];
    for command in [&hold[..], &["erase", "request"]] {
        for number in ["+33612345678", "06 12 34 56 78"] {
            let arguments = [command, &["--subject", number, "--yes"]].concat();
            let said = desk.run(INTAKE, &arguments).await?.err().context(number)?;
            ensure!(said.contains("phone number"), "{said}");
        }
    }
    Ok(())
}

/// Has Anna find her approval on her own device and confirm it. Without this second look, approvers
/// would wait ten minutes.
async fn look_again(desk: &Desk<'_>, request: &str) -> anyhow::Result<()> {
    let list = ["review", "decisions", "--jurisdiction", "FR"];
    eventually("anna's decision in the log", PATIENCE, || async {
        let decisions = desk.does("anna", &list).await?;
        let mut decisions = decisions.as_array().into_iter().flatten();
        let waits = |row: &Value| {
            let status = row["status"].as_str().unwrap_or_default();
            row["request"] == request[..8] && status.contains("counts from")
        };
        Ok(decisions.any(waits).then_some(()))
    })
    .await?;
    let confirm = ["review", "confirm", request, "--yes"];
    desk.does("anna", &confirm).await.map(drop)
}

/// Checks that the audit log has a leaf for the answer and one for its rebuilt package, and a
/// single leaf each for the clerk's and the reviewer's look-up of both people's records, under
/// the `hash` of the order's reference.
async fn both_logged(cluster: &Running, request: RequestId, hash: &str) -> anyhow::Result<()> {
    let auditor = cluster.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = cluster.stage.cluster(AUDITOR).map_err(failed)?;
    eventually("two answers in the log", PATIENCE, || async {
        let log = read_log(&reach, &trust, home(), 0).await?;
        let contents = log.leaves.iter().map(|(_, leaf)| &leaf.content);
        let looks: Vec<_> = contents
            .clone()
            .filter_map(|content| match content {
                LeafContent::Lookup { by, case } if case == hash => Some(by.as_str()),
                _ => None,
            })
            .collect();
        ensure!(looks == [INTAKE, "workflow-1"], "looked up by {looks:?}");

        let answers = contents
            .filter(|content| content.kind() == LeafKind::Answer)
            .filter(|content| content.request() == Some(request));
        Ok((answers.count() == 2).then_some(()))
    })
    .await
}

/// Checks that a refused authority gets a generated letter in its own language.
pub(crate) async fn refused(cluster: &Running) -> anyhow::Result<()> {
    one_record(cluster, "louise", 83).await?;
    let folder = tempfile::tempdir()?;
    let folder = folder.path();
    let desk = Desk { cluster, folder };

    let request = cluster.request("louise", "2026/78").await?.id.to_string();
    for person in ["anna", "ben"] {
        let refuse = ["review", "refuse", &request, "--code", "overbroad", "--yes"];
        desk.does(person, &refuse).await?;
    }

    let letter = desk.does(INTAKE, &["request", "letter", "2026/78"]).await?;
    let letter = letter["letter"].as_str().context("a text")?;
    let why = "L'injonction demande plus de données que ce qui est nécessaire";
    ensure!(
        letter.contains(why) && letter.contains("Votre référence : 2026/78"),
        "{letter}"
    );

    let pdf = ["request", "letter", &request[..8], "--out", "letter.pdf"];
    desk.does(INTAKE, &pdf).await?;
    ensure!(std::fs::read(folder.join("letter.pdf"))?.starts_with(b"%PDF-"));
    Ok(())
}
