//! The team that answers authorities. Each person types on their own device, names a case by the authority's file number,
//! and types few commands for it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::request::{Decide, RequestState, RequestView};
use bailiwick_cli::dev::layout::INTAKE;
use bailiwick_client::intake::read_request;
use bailiwick_client::named::{RequestName, find_request};
use bailiwick_client::reviewer::{checklist_digest, statement_of};
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_tests::pages::page;
use bailiwick_tests::{Running, eventually, failed};
use bailiwick_transport::Operation;
use bailiwick_types::{Jurisdiction, ShardId};
use serde_json::Value;

/// Commands that one person types for one case, at most.
const COMMANDS: usize = 6;
/// Eleven cases are worked on at once, by thirteen processes on two cores.
const PATIENCE: Duration = Duration::from_secs(60);
/// Just enough reviewers of both committees.
const REVIEWERS: [&str; 4] = ["anna", "ben", "dora", "emil"];

/// A case, with the folder in which its files lie.
pub(crate) struct Case<'a> {
    cluster: &'a Running,
    folder: tempfile::TempDir,
    number: &'static str,
    /// How many commands each person has typed.
    typed: RefCell<BTreeMap<String, usize>>,
}

impl<'a> Case<'a> {
    /// A case begins with the files that arrive.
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
        // What lies ready on everybody's device.
        keep("findings.json", &page("config/findings.json")?)?;
        let questions = page("config/checklist.txt")?;
        let answers = questions.lines().map(|one| format!("{one} An example.\n"));
        keep("answers.txt", &answers.collect::<String>())?;
        let card = folder.path().join("desk-1.card.toml");
        std::fs::copy(cluster.stage.layout.recipient_card(), card)?;
        Ok(Self {
            cluster,
            folder,
            number,
            typed: RefCell::default(),
        })
    }

    /// Somebody types a command. What the program answers last, or why it refuses.
    pub(crate) async fn tries(
        &self,
        who: &str,
        line: &str,
    ) -> anyhow::Result<Result<Value, String>> {
        let count = {
            let mut typed = self.typed.borrow_mut();
            let count = typed.entry(who.to_owned()).or_default();
            *count += 1;
            *count
        };
        ensure!(count <= COMMANDS, "{who} types command {count}: {line}");
        let mut command = Command::new(env!("CARGO_BIN_EXE_bailiwick-process"));
        let profile = self.cluster.stage.layout.profile(who);
        // Whoever works for an authority has none.
        if profile.exists() {
            command.arg("--profile").arg(profile);
        }
        command
            .args(["--output", "json"])
            .args(words(line))
            .current_dir(self.folder.path())
            .stdin(Stdio::null());
        let done = tokio::task::spawn_blocking(move || command.output()).await??;
        if !done.status.success() {
            return Ok(Err(String::from_utf8(done.stderr)?));
        }
        // An order that reaches two jurisdictions has two answers.
        let answers: Vec<Value> = serde_json::Deserializer::from_slice(&done.stdout)
            .into_iter()
            .collect::<Result<_, _>>()?;
        Ok(Ok(answers.into_iter().next_back().unwrap_or_default()))
    }

    /// The same, where the program does it.
    pub(crate) async fn types(&self, who: &str, line: &str) -> anyhow::Result<Value> {
        let done = self.tries(who, line).await?;
        done.map_err(|said| anyhow::anyhow!("{}, {who}: {line}: {said}", self.number))
    }

    /// The officer of an authority signs an order on their own device.
    pub(crate) async fn signs(&self, officer: &str, order: &str) -> anyhow::Result<()> {
        let key = self.cluster.stage.layout.key(officer).display().to_string();
        let sign = format!("order sign {order}.json --key {key} --out {order}-signed.json");
        self.types(officer, &sign).await.map(drop)
    }

    /// Waits until the case's request in a jurisdiction is in a state. Nobody types anything for that.
    pub(crate) async fn reaches(&self, code: &str, state: RequestState) -> anyhow::Result<()> {
        let reach = self.cluster.stage.cluster(INTAKE).map_err(failed)?;
        let (name, code): (RequestName, Jurisdiction) = (self.number.parse()?, code.parse()?);
        let what = format!("{} in {code} {state}", self.number);
        eventually(&what, PATIENCE, || async {
            let (_, id) = find_request(&reach, &name, Some(code), None).await?;
            let view = read_request(&reach, code, id).await?;
            ensure!(view.state == state, "{}: {:?}", view.state, view.case);
            Ok(Some(()))
        })
        .await
    }

    /// The quorums of both committees approve the case's request in a jurisdiction.
    pub(crate) async fn is_approved(&self, code: &str) -> anyhow::Result<()> {
        self.reaches(code, RequestState::InReview).await?;
        self.approve(code, &REVIEWERS).await
    }

    /// The same, and the first of them decides in a browser, with a passkey.
    pub(crate) async fn is_approved_by_passkey(&self, code: &str) -> anyhow::Result<()> {
        self.reaches(code, RequestState::InReview).await?;
        let [first, others @ ..] = REVIEWERS;
        let reach = self.cluster.stage.cluster(first).map_err(failed)?;
        let (name, code_of): (RequestName, Jurisdiction) = (self.number.parse()?, code.parse()?);
        let (_, id) = find_request(&reach, &name, Some(code_of), None).await?;
        let view = read_request(&reach, code_of, id).await?;
        let profile = self.cluster.stage.profile(first).map_err(failed)?;
        let (section, _) = profile.reviewer().map_err(failed)?;
        let (seat, now) = ((section.role, section.slot), bailiwick_client::now());
        let answers = checklist_digest("An example.");
        let statement = statement_of(id, &view, seat, Decision::Approve, answers, now)?;
        let passkey = self.cluster.stage.layout.passkey(first)?;
        let assertion = passkey.answer(&statement.challenge())?;
        let shard = ShardId::home(code_of);
        let approval = Approval::by_passkey(statement, assertion);
        let message = Decide { shard, approval };
        let _: RequestView = reach.call(Some(shard), Operation::Decide, &message).await?;
        self.approve(code, &others).await
    }

    async fn approve(&self, code: &str, people: &[&str]) -> anyhow::Result<()> {
        let number = self.number;
        let approve =
            format!("review approve {number} --jurisdiction {code} --checklist answers.txt --yes");
        for person in people {
            self.types(person, &approve).await?;
        }
        Ok(())
    }

    /// Where the case's files lie.
    pub(crate) fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// The text of a file that leaves.
    pub(crate) fn text(&self, name: &str) -> anyhow::Result<String> {
        let path = self.folder.path().join(name);
        std::fs::read_to_string(&path).with_context(|| format!("{}: read {name}", self.number))
    }

    /// Whose is what in an answer that leaves.
    pub(crate) fn answer(&self, package: &str) -> anyhow::Result<Vec<[String; 2]>> {
        let records: Vec<Value> =
            serde_json::from_str(&self.text(&format!("{package}/records.json"))?)?;
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let whose = |one: &Value| [text(&one["account"]), text(&one["value"])];
        Ok(records.iter().map(whose).collect())
    }
}

/// A line as a shell reads it: spaces part words, but not within quotes.
fn words(line: &str) -> Vec<String> {
    let (mut words, mut word, mut is_quoted) = (Vec::new(), String::new(), false);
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
