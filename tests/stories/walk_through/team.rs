//! Runs the commands of the team that answers authorities. Each person uses their own device,
//! refers to a case by the authority's file number, and may type only a few commands per case.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bailiwick_api::request::Decide;
use bailiwick_client::intake::read_request;
use bailiwick_client::named::{RequestName, find_request};
use bailiwick_client::reviewer::{checklist_digest, statement_of};
use bailiwick_devcluster::layout::INTAKE;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::RequestView;
use bailiwick_tests::pages::page;
use bailiwick_tests::{Running, eventually, failed};
use bailiwick_transport::Procedure;
use bailiwick_types::{Jurisdiction, RequestState, ShardId};
use serde_json::Value;

/// The maximum number of commands that one person may type for one case.
const MAX_COMMANDS_PER_PERSON: usize = 6;
/// The timeout for a request's state to change. It is long because thirteen processes on two cores
/// handle several cases at once.
pub(crate) const PATIENCE: Duration = Duration::from_mins(1);
/// Exactly a quorum of reviewers from each committee.
const REVIEWERS: [&str; 4] = ["anna", "ben", "dora", "emil"];

/// A case, and the folder with its files.
pub(crate) struct Case<'a> {
    cluster: &'a Running,
    folder: tempfile::TempDir,
    number: &'static str,
    /// How many commands each person has typed.
    typed: RefCell<BTreeMap<String, usize>>,
    /// How many each person may type.
    limit: usize,
}

impl<'a> Case<'a> {
    /// Creates a case's folder with the incoming files.
    pub(crate) fn open(
        cluster: &'a Running,
        number: &'static str,
        files: &[(&str, String)],
    ) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir()?;
        let keep = |name: &str, text: &str| std::fs::write(folder.path().join(name), text);
        for (name, text) in files {
            keep(name, text)?;
        }

        // Add the standard files that every person has on their device.
        keep("findings.json", &page("config/findings.json")?)?;
        let questions = page("config/checklist.txt")?;
        let answers = questions
            .lines()
            .map(|question| format!("{question} An example.\n"));
        keep("answers.txt", &answers.collect::<String>())?;

        let card = folder.path().join("desk-1.card.toml");
        std::fs::copy(cluster.stage.layout.recipient_card(), card)?;
        Ok(Self {
            cluster,
            folder,
            number,
            typed: RefCell::default(),
            limit: MAX_COMMANDS_PER_PERSON,
        })
    }

    /// Works like [`Self::open`], for a case in which people make mistakes and try several ways, so
    /// that their commands are not limited.
    pub(crate) fn with_detours(
        cluster: &'a Running,
        number: &'static str,
        files: &[(&str, String)],
    ) -> anyhow::Result<Self> {
        Ok(Self {
            limit: usize::MAX,
            ..Self::open(cluster, number, files)?
        })
    }

    /// Counts a command line as typed by `who`, who must not type too many.
    fn count(&self, who: &str, line: &str) -> anyhow::Result<()> {
        let count = {
            let mut typed = self.typed.borrow_mut();
            let count = typed.entry(who.to_owned()).or_default();
            *count += 1;
            *count
        };
        ensure!(count <= self.limit, "{who} types command {count}: {line}");
        Ok(())
    }

    /// Runs a command line as `who`. Returns the program's last JSON output, or its error output if
    /// it fails.
    pub(crate) async fn tries(
        &self,
        who: &str,
        line: &str,
    ) -> anyhow::Result<Result<Value, String>> {
        self.count(who, line)?;
        self.run(who, line).await
    }

    /// Waits until a field of a command's output contains `text`. This counts as one typed command.
    pub(crate) async fn sees(
        &self,
        who: &str,
        line: &str,
        field: &str,
        text: &str,
    ) -> anyhow::Result<()> {
        self.count(who, line)?;
        eventually(text, PATIENCE, || async {
            let shown = self.run(who, line).await?.map_err(anyhow::Error::msg)?;
            ensure!(shown[field].to_string().contains(text), "{shown}");
            Ok(Some(()))
        })
        .await
    }

    /// Runs a command line that must fail, and returns its error output.
    pub(crate) async fn fails(&self, who: &str, line: &str) -> anyhow::Result<String> {
        match self.tries(who, line).await? {
            Ok(shown) => bail!("{}, {who}: {line} has succeeded: {shown}", self.number),
            Err(said) => Ok(said),
        }
    }

    /// Runs a command line, and returns all that it has printed.
    pub(crate) async fn output(&self, who: &str, line: &str) -> anyhow::Result<Output> {
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        let profile = self.cluster.stage.layout.profile(who);

        // An authority's officer has no profile.
        if profile.exists() {
            command.arg("--profile").arg(profile);
        }

        command
            .args(["--output", "json"])
            .args(words(line))
            .current_dir(self.folder.path())
            .stdin(Stdio::null());

        Ok(tokio::task::spawn_blocking(move || command.output()).await??)
    }

    async fn run(&self, who: &str, line: &str) -> anyhow::Result<Result<Value, String>> {
        let done = self.output(who, line).await?;
        if !done.status.success() {
            return Ok(Err(String::from_utf8(done.stderr)?));
        }

        // An order for two jurisdictions prints two JSON values.
        let answers: Vec<Value> = serde_json::Deserializer::from_slice(&done.stdout)
            .into_iter()
            .collect::<Result<_, _>>()?;
        Ok(Ok(answers.into_iter().next_back().unwrap_or_default()))
    }

    /// Runs a command line that must succeed as `who`, and returns its last JSON output.
    pub(crate) async fn types(&self, who: &str, line: &str) -> anyhow::Result<Value> {
        let done = self.tries(who, line).await?;
        done.map_err(|said| anyhow::anyhow!("{}, {who}: {line}: {said}", self.number))
    }

    /// Has an authority's officer sign an order on their own device.
    pub(crate) async fn signs(&self, officer: &str, order: &str) -> anyhow::Result<()> {
        let key = self.cluster.stage.layout.key(officer).display().to_string();
        let sign = format!("order sign {order}.json --key {key} --out {order}-signed.json");
        self.types(officer, &sign).await.map(drop)
    }

    /// Waits until the case's request in a jurisdiction is in `state`. This does not count as a
    /// typed command.
    pub(crate) async fn reaches(
        &self,
        jurisdiction: &str,
        state: RequestState,
    ) -> anyhow::Result<()> {
        let reach = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        let name: RequestName = self.number.parse()?;
        let jurisdiction: Jurisdiction = jurisdiction.parse()?;
        let what = format!("{} in {jurisdiction} {state}", self.number);
        eventually(&what, PATIENCE, || async {
            let (_, id) = find_request(&reach, &name, Some(jurisdiction), None).await?;
            let view = read_request(&reach, jurisdiction, id).await?;
            ensure!(view.state == state, "{}: {:?}", view.state, view.case);
            Ok(Some(()))
        })
        .await
    }

    /// Returns how many records the case's request has selected in a jurisdiction.
    pub(crate) async fn selected(&self, jurisdiction: &str) -> anyhow::Result<u32> {
        let reach = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        let name: RequestName = self.number.parse()?;
        let (jurisdiction, id) =
            find_request(&reach, &name, Some(jurisdiction.parse()?), None).await?;
        Ok(read_request(&reach, jurisdiction, id)
            .await?
            .selection
            .count)
    }

    /// Approves the case's request in a jurisdiction with a quorum of both committees.
    pub(crate) async fn is_approved(&self, jurisdiction: &str) -> anyhow::Result<()> {
        self.reaches(jurisdiction, RequestState::InReview).await?;
        self.approve(jurisdiction, &REVIEWERS).await
    }

    /// Approves the case's request like `is_approved`, but the first reviewer signs with a passkey.
    pub(crate) async fn is_approved_by_passkey(&self, jurisdiction: &str) -> anyhow::Result<()> {
        self.approve_by_passkey(jurisdiction).await?;
        self.approve(jurisdiction, &REVIEWERS[1..]).await
    }

    /// Has only the first reviewer approve the case's request, with a passkey.
    pub(crate) async fn approve_by_passkey(&self, jurisdiction: &str) -> anyhow::Result<()> {
        self.reaches(jurisdiction, RequestState::InReview).await?;
        let [first, ..] = REVIEWERS;
        let reach = self.cluster.stage.cluster(first).map_err(failed)?;
        let name: RequestName = self.number.parse()?;
        let code_of: Jurisdiction = jurisdiction.parse()?;
        let (_, id) = find_request(&reach, &name, Some(code_of), None).await?;
        let view = read_request(&reach, code_of, id).await?;
        let profile = self.cluster.stage.profile(first).map_err(failed)?;
        let (section, _) = profile.reviewer().map_err(failed)?;
        let seat = (section.role, section.slot);

        let now = bailiwick_client::now();
        let answers = checklist_digest("An example.");
        let statement = statement_of(id, &view, seat, Decision::Approve, answers, now)?;
        let passkey = self.cluster.stage.layout.passkey(first)?;
        let assertion = passkey.answer(&statement.challenge())?;
        let shard = ShardId::home(code_of);
        let approval = Approval::by_passkey(statement, assertion);
        let message = Decide { shard, approval };
        let _: RequestView = reach.call(Some(shard), Procedure::Decide, &message).await?;
        Ok(())
    }

    /// Has each of `people` approve the case's request in a jurisdiction.
    pub(crate) async fn approve(&self, jurisdiction: &str, people: &[&str]) -> anyhow::Result<()> {
        let number = self.number;
        let approve = format!(
            "review approve {number} --jurisdiction {jurisdiction} --checklist answers.txt --yes"
        );
        for person in people {
            self.types(person, &approve).await?;
        }
        Ok(())
    }

    /// Returns the folder with the case's files.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Reads an outgoing file from the case's folder.
    pub(crate) fn text(&self, name: &str) -> anyhow::Result<String> {
        let path = self.folder.path().join(name);
        std::fs::read_to_string(&path).with_context(|| format!("{}: read {name}", self.number))
    }

    /// Returns the account and value of each record in an answer package.
    pub(crate) fn answer(&self, package: &str) -> anyhow::Result<Vec<[String; 2]>> {
        let records: Vec<Value> =
            serde_json::from_str(&self.text(&format!("{package}/records.json"))?)?;
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let whose = |record: &Value| [text(&record["account"]), text(&record["value"])];
        Ok(records.iter().map(whose).collect())
    }
}

/// Splits a command line into words as a shell does: at spaces, except within single quotes.
fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    let mut is_quoted = false;
    for letter in line.chars() {
        match letter {
            '\'' => is_quoted = !is_quoted,
            ' ' if !is_quoted => words.push(std::mem::take(&mut word)),
            letter => word.push(letter),
        }
    }
    words.push(word);
    words.retain(|word| !word.is_empty());
    words
}
