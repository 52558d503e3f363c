//! Helpers for the backup tests: an operator's shell that runs the commands of
//! docs/operators/hand-written.md as written, functions that destroy disks and restore vaults, and
//! checks of the restored data.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::cluster::GroupStatus;
use bailiwick_client::auditor::read_log;
use bailiwick_client::intake::Intake;
use bailiwick_devcluster::layout::{AUDITOR, INTAKE, OPERATOR, REVIEWERS, VAULTS, approver};
use bailiwick_devcluster::stage::home;
use bailiwick_tests::{PATIENCE, Running, eventually, failed, inside, ip, window};
use bailiwick_types::ShardId;

use super::binary;

/// A quorum of reviewers from each committee.
pub(crate) const QUORUMS: [&str; 4] = ["anna", "ben", "dora", "emil"];
/// The timeout for a restored cluster to elect leaders, cosign and accept records again.
pub(crate) const RETURN: Duration = Duration::from_mins(1);

/// Returns the commands of the named block in docs/operators/hand-written.md. If the page has only
/// a block `NAME-plan`, this returns it with `--yes` in place of `--dry-run`, as the page
/// instructs.
pub(crate) fn block(name: &str) -> anyhow::Result<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/operators/hand-written.md");
    let text = std::fs::read_to_string(path)?;
    let find = |name: &str| {
        let (_, rest) = text.split_once(&format!("```sh {name}\n"))?;
        Some(rest.split_once("```")?.0)
    };
    find(name)
        .map(str::to_owned)
        .or_else(|| {
            let plan = find(&format!("{name}-plan"));
            plan.map(|plan| plan.replace("--dry-run", "--yes"))
        })
        .with_context(|| format!("docs/operators/hand-written.md has no block {name}"))
}

/// An operator's shell environment: a working folder, `bailiwick` on the path, and variables.
pub(crate) struct Desk {
    pub(crate) folder: PathBuf,
    variables: Vec<(&'static str, String)>,
}

/// The exit code and output of a command.
pub(crate) struct CommandOutput {
    code: Option<i32>,
    pub(crate) text: String,
}

impl CommandOutput {
    pub(crate) fn done(&self) -> anyhow::Result<&str> {
        ensure!(self.code == Some(0), "{}", self.text);
        Ok(&self.text)
    }

    pub(crate) fn refused(&self, why: &str) -> anyhow::Result<()> {
        ensure!(
            self.code == Some(1) && self.text.contains(why),
            "expected a refusal with {why:?}, got {:?}: {}",
            self.code,
            self.text
        );
        Ok(())
    }
}

impl Desk {
    pub(crate) fn new(running: &Running) -> anyhow::Result<Self> {
        let folder = running.root().join("desk");
        std::fs::create_dir_all(folder.join("bin"))?;
        std::os::unix::fs::symlink(binary(), folder.join("bin/bailiwick"))?;
        let profile = running.stage.layout.profile(OPERATOR);
        let variables = vec![("BAILIWICK_PROFILE", profile.display().to_string())];
        Ok(Self { folder, variables })
    }

    pub(crate) fn set(&mut self, name: &'static str, value: impl std::fmt::Display) {
        self.variables.retain(|(known, _)| *known != name);
        self.variables.push((name, value.to_string()));
    }

    /// Runs the named block of docs/operators/hand-written.md.
    pub(crate) fn run(&self, name: &str) -> anyhow::Result<CommandOutput> {
        self.shell(&block(name)?)
    }

    pub(crate) fn shell(&self, script: &str) -> anyhow::Result<CommandOutput> {
        let path = std::env::var("PATH").unwrap_or_default();
        let output = Command::new("sh")
            .args(["-euc", script])
            .current_dir(&self.folder)
            .env(
                "PATH",
                format!("{}:{path}", self.folder.join("bin").display()),
            )
            .envs(self.variables.iter().map(|(name, value)| (*name, value)))
            .stdin(Stdio::null())
            .output()
            .context("run sh")?;

        let text = [output.stdout, output.stderr].concat();
        Ok(CommandOutput {
            code: output.status.code(),
            text: String::from_utf8_lossy(&text).into_owned(),
        })
    }
}

pub(crate) fn vault(number: u16) -> String {
    format!("vault-{number}")
}

pub(crate) fn config(running: &Running, number: u16) -> PathBuf {
    let name = vault(number);
    running.root().join(&name).join(format!("{name}.toml"))
}

/// Returns the newest snapshot file of a group in `folder`. File names consist of the group, the
/// time and the Raft position.
pub(crate) fn file_of(folder: &Path, subject: &str) -> anyhow::Result<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        let name = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let of_subject = name.rsplitn(3, '-').nth(2) == Some(subject);
        if of_subject && path.extension().is_some_and(|end| end == "bwsave") {
            found.push(path);
        }
    }
    found.sort();
    found.pop().with_context(|| format!("no file of {subject}"))
}

/// Returns the existing snapshot files that belong on the vaults of `region`, separated by spaces.
pub(crate) fn files_of(folder: &Path, region: &str) -> anyhow::Result<String> {
    let subjects: &[&str] = match region {
        "eu" => &["directory", "FR", "FR-1", "DE"],
        _ => &["directory", "US"],
    };
    let files: Vec<_> = subjects
        .iter()
        .filter_map(|subject| file_of(folder, subject).ok())
        .map(|file| file.display().to_string())
        .collect();
    ensure!(!files.is_empty(), "no snapshots in {}", folder.display());
    Ok(files.join(" "))
}

/// Kills every vault and deletes its data.
pub(crate) fn destroy(running: &mut Running) -> anyhow::Result<()> {
    for (number, _) in VAULTS {
        running.stage.kill(&vault(number)).map_err(failed)?;
    }
    for (number, _) in VAULTS {
        std::fs::remove_dir_all(running.root().join(vault(number)).join("data"))?;
    }
    Ok(())
}

/// Gives all vaults unused node ids, and writes the new list of nodes. Returns that file's path.
pub(crate) fn renumber(running: &Running, shift: i64) -> anyhow::Result<PathBuf> {
    let mut nodes = toml::value::Array::new();
    for number in running.stage.layout.vaults() {
        let path = config(running, number);
        let mut file: toml::Table = toml::from_str(&std::fs::read_to_string(&path)?)?;
        let seeds = file
            .get_mut("seeds")
            .and_then(toml::Value::as_array_mut)
            .context("seeds")?;
        for seed in seeds.iter_mut() {
            add(seed.as_table_mut().context("a seed")?, "id", shift)?;
        }

        nodes.clone_from(seeds);
        add(&mut file, "node", shift)?;
        std::fs::write(&path, toml::to_string(&file)?)?;
    }

    let path = running.root().join("new-nodes.toml");
    let list = toml::Table::from_iter([("nodes".to_owned(), toml::Value::Array(nodes))]);
    std::fs::write(&path, toml::to_string(&list)?)?;
    Ok(path)
}

/// Generates new note keys, because the old ones were on the lost disks, and enters them in every
/// approver's trust file.
pub(crate) fn new_note_keys(running: &mut Running, desk: &mut Desk) -> anyhow::Result<()> {
    let mut keys = BTreeMap::new();
    for (number, _) in VAULTS {
        let data = running.root().join(vault(number)).join("data");
        std::fs::create_dir_all(&data)?;
        desk.set("DATA", data.display());

        let said = desk.run("note-key")?;
        let public = said
            .done()?
            .lines()
            .find_map(|line| line.strip_prefix("public"))
            .context("a public half")?
            .trim()
            .to_owned();
        keys.insert(vault(number), public);
    }

    for (role, slot, _) in REVIEWERS {
        let approver = approver(role, slot);
        let path = running.root().join(approver.as_str()).join("trust.toml");
        let mut trust: toml::Table = toml::from_str(&std::fs::read_to_string(&path)?)?;
        let jurisdictions = trust
            .get_mut("jurisdictions")
            .and_then(toml::Value::as_array_mut)
            .context("jurisdictions")?;

        for jurisdiction in jurisdictions {
            let voters = jurisdiction
                .get_mut("voters")
                .and_then(toml::Value::as_array_mut)
                .context("voters")?;
            for voter in voters {
                let voter = voter.as_table_mut().context("a voter")?;
                let name = voter["name"].as_str().context("a name")?;
                let key = keys.get(name).context("a key")?.clone();
                voter.insert("key".to_owned(), key.into());
            }
        }

        std::fs::write(&path, toml::to_string(&trust)?)?;
        running.stage.stop(approver.as_str()).map_err(failed)?;
        running.stage.start_one(approver.as_str()).map_err(failed)?;
    }

    Ok(())
}

pub(crate) fn add(table: &mut toml::Table, key: &str, shift: i64) -> anyhow::Result<()> {
    let value = table.get_mut(key).context("a number")?;
    let number = value.as_integer().context("an integer")?;
    *value = toml::Value::Integer(number + shift);
    Ok(())
}

/// Restores every vault with `script`, and starts them all.
pub(crate) async fn restore_all(
    running: &mut Running,
    desk: &mut Desk,
    folder: &Path,
    script: &str,
) -> anyhow::Result<()> {
    for (number, region) in VAULTS {
        let data = running.root().join(vault(number)).join("data/groups");
        if data.exists() {
            continue;
        }

        desk.set("CONFIG", config(running, number).display());
        desk.set("FILES", files_of(folder, region)?);
        let plan = desk.run("restore-plan");
        if script == block("restore")? {
            plan?.done()?;
            ensure!(!data.exists(), "a dry run writes nothing");
        }

        let said = desk.shell(script)?;
        said.done()?;
    }

    for (number, _) in VAULTS {
        running.stage.start_one(&vault(number)).map_err(failed)?;
    }

    for (number, _) in VAULTS {
        running.ready(&vault(number)).await?;
    }

    Ok(())
}

/// Returns the status of the French home group on each vault that has it and answers.
async fn replicas(running: &Running) -> anyhow::Result<Vec<GroupStatus>> {
    let operator = running.stage.operator().map_err(failed)?;
    Ok(operator
        .status()
        .await?
        .into_iter()
        .filter_map(|(_, status)| status.ok())
        .flat_map(|status| status.groups)
        .filter(|group| group.shard == Some(ShardId::home(home())))
        .collect())
}

/// Returns the highest number of French records that any vault reports.
pub(crate) async fn stored(running: &Running) -> anyhow::Result<u64> {
    let replicas = replicas(running).await?;
    Ok(replicas.iter().map(|group| group.records).fold(0, u64::max))
}

pub(crate) async fn put(running: &Running, account: &str, count: u32) -> anyhow::Result<()> {
    let at = inside(window(), 5);
    let record = |port| ip(account, "FR", "192.0.2.7", 1024 + port, &at);
    running.put((0..count).map(record).collect()).await
}

pub(crate) async fn labels(running: &Running, account: &str) -> anyhow::Result<usize> {
    let intake = Intake::new(running.stage.cluster(INTAKE).map_err(failed)?);
    let from = window().from.minute();
    let to = window().to.minute();
    let subject = running.subject(account)?;
    let list = intake
        .look_up(home(), subject, (from, to), 1000, None)
        .await?;
    Ok(list.labels.len())
}

/// Returns the cosigned size of the French audit log, verified as an auditor does.
pub(crate) async fn cosigned(running: &Running) -> anyhow::Result<u64> {
    let auditor = running.stage.profile(AUDITOR).map_err(failed)?;
    let trust = auditor.trust_file().map_err(failed)?;
    let reach = running.stage.cluster(AUDITOR).map_err(failed)?;
    Ok(read_log(&reach, &trust, home(), 0).await?.checkpoint.size())
}

/// Waits until the audit log's cosigned size has not changed for a second, and all three replicas
/// have exactly that many leaves. Returns the size. Late releases can still add leaves after a
/// disclosure.
pub(crate) async fn at_rest(running: &Running) -> anyhow::Result<u64> {
    eventually("a log at rest", PATIENCE, || async {
        let before = cosigned(running).await?;
        tokio::time::sleep(Duration::from_secs(1)).await;
        let after = cosigned(running).await?;
        let replicas = replicas(running).await?;
        let leaves: Vec<u64> = replicas.iter().map(|group| group.leaves).collect();
        ensure!(leaves == [after; 3], "{after} are cosigned of {leaves:?}");
        Ok((before == after).then_some(after))
    })
    .await
}

pub(crate) async fn disclose(
    running: &Running,
    account: &str,
    case: &str,
) -> anyhow::Result<Vec<String>> {
    let request = running.request(account, case).await?.id;
    running.approve(request, &QUORUMS).await?;
    running.values(request).await
}
