//! `bailiwick operator snapshot`: saves, verifies, compares and restores snapshots, and writes the
//! checkpoint that a restore needs.

pub mod from_backup;
pub mod restore;

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::{BufWriter, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use bailiwick_api::snapshot::SaveSnapshot;
use bailiwick_casework::files::write_new;
use bailiwick_client::Cluster;
use bailiwick_client::snapshot::{SnapshotFailure, cosigned, receive};
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::output::{Output, listed};
use bailiwick_daemon::failure::{Failure, FailureKind, ForFile, WithRemedy, chain};
use bailiwick_daemon::terminal::note;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::failure::{OrFail, ToFailure};
use bailiwick_shard::audit::RowId;
use bailiwick_types::{Digest, Jurisdiction, NodeId, RejectionCode, ShardId};
use bailiwick_vault::backup::{
    self, CheckpointsError, KnownCheckpoints, VerifiedSnapshot, VerifyError,
};
use clap::{Args, Subcommand};
use futures::future::LocalBoxFuture;
use serde::Serialize;

use from_backup::VerifyOptions;
use restore::RestoreArguments;

/// `bailiwick operator snapshot`.
#[derive(Debug, Subcommand)]
pub enum SnapshotVerb {
    /// Stream snapshots from the cluster into files, and verify them. The audit log records it.
    Save(SaveOptions),
    /// Verify snapshot files, offline: every byte, every row, the log's root, the checkpoint.
    ///
    /// With --backup-key and --config, it rehearses a restore: it reads, decrypts and replays the
    /// backup of a region's groups, and touches neither the cluster nor a data folder.
    Verify(VerifyOptions),
    /// List the records, requests and holds that only one of two snapshot files has, offline.
    ///
    /// To compare replicas, save each with --node first.
    Compare {
        /// The first file.
        #[arg(value_name = "FILE")]
        first: PathBuf,
        /// The second file.
        #[arg(value_name = "OTHER")]
        second: PathBuf,
    },
    /// Restore snapshot files into the data folder of a stopped node.
    ///
    /// After the loss of ALL nodes, give the directory's file, the files of the jurisdictions that
    /// belong on this node, and --nodes with the new nodes, whose numbers were never used. Do this
    /// on every new node before you start any. In a running cluster, give the files of the groups
    /// that the directory places on this node and that the node lacks.
    ///
    /// With --backup-key, the snapshots come from the continuous backup, and no FILE is needed. A
    /// FILE replaces the backup of its group.
    ///
    /// What was acknowledged after a snapshot was taken is lost.
    Restore(RestoreArguments),
    /// Write the last checkpoint that an approver has cosigned to a file, offline. A restore needs
    /// it.
    Checkpoint {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The approver's configuration.
        #[arg(long, value_name = "FILE")]
        approver: PathBuf,
        /// The new file; an existing one is never overwritten.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
}

/// `bailiwick operator snapshot save`.
#[derive(Debug, Args)]
pub struct SaveOptions {
    /// The folder for the files; created if it does not exist.
    #[arg(long, value_name = "DIR")]
    pub out: PathBuf,
    /// Only this jurisdiction; may be repeated. Defaults to all of them and the directory.
    #[arg(long = "jurisdiction", value_name = "CODE")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// Save the replicas of this node, leader or not, without asking a quorum.
    #[arg(long, value_name = "NUMBER")]
    pub node: Option<u64>,
}

/// The maximum number of differences that `snapshot compare` lists.
const MAX_LISTED_DIFFERENCES: usize = 1_000_000;

/// A table row that describes one snapshot file.
#[derive(Clone, Debug, Serialize)]
pub struct SnapshotLine {
    /// The group in the snapshot: `directory`, or a jurisdiction and its partition.
    pub subject: String,
    /// The path of the file.
    pub file: PathBuf,
    /// The size of the file in bytes.
    pub bytes: u64,
    /// The number of sealed records in the snapshot.
    pub records: u64,
    /// The number of leaves in the snapshot's audit log.
    pub leaves: u64,
    /// The log size of the cosigned checkpoint that the file includes, if any.
    pub cosigned: Option<u64>,
    /// The term and index of the last Raft log entry in the snapshot.
    pub position: String,
    /// The time at which the snapshot was taken.
    pub taken_at: String,
}

impl SnapshotLine {
    fn from_snapshot(snapshot: &VerifiedSnapshot) -> Result<Self, Failure> {
        let header = &snapshot.header;
        let path = snapshot.file.path();
        let mut known = KnownCheckpoints::default();
        if let Some(note) = &header.checkpoint {
            // This cannot fail: the checkpoint was already parsed when the file was verified.
            let _ = known.add(note);
        }

        let origin = snapshot.origin.as_deref().unwrap_or_default();
        let length = path.metadata().for_file(path)?;
        Ok(Self {
            subject: header.subject(),
            file: path.to_owned(),
            bytes: length.len(),
            records: header.records,
            leaves: header.leaves,
            cosigned: known.of(origin).map(|checkpoint| checkpoint.size),
            position: format!("{}.{}", header.term, header.index),
            taken_at: header.taken_at.clone(),
        })
    }
}

/// Runs `bailiwick operator snapshot`.
///
/// # Errors
/// [`Failure`] when no node answers, a file cannot be written, or the received snapshot is invalid.
pub(super) fn run(verb: &SnapshotVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let output = global.output();
    match verb {
        SnapshotVerb::Save(options) => global.with_caller(async |caller| {
            print(&save(&caller.cluster, options).await?, caller.output);
            Ok(())
        }),
        SnapshotVerb::Verify(options) => from_backup::verify(options, output),
        SnapshotVerb::Compare { first, second } => compare([first, second], output),
        SnapshotVerb::Restore(options) => restore::run(options, output),
        SnapshotVerb::Checkpoint {
            code: jurisdiction,
            approver,
            out,
        } => checkpoint(*jurisdiction, approver, out, output),
    }
}

fn print(lines: &[SnapshotLine], output: Output) {
    output.list(
        lines,
        &[
            ("group", |line| line.subject.clone()),
            ("taken at", |line| line.taken_at.clone()),
            ("position", |line| line.position.clone()),
            ("records", |line| line.records.to_string()),
            ("leaves", |line| line.leaves.to_string()),
            ("cosigned", |line| listed(line.cosigned, "-")),
            ("bytes", |line| line.bytes.to_string()),
            ("file", |line| line.file.display().to_string()),
        ],
    );
}

/// Saves a snapshot of each selected group into a folder, and verifies each file.
///
/// # Errors
/// [`Failure`] when a folder cannot be written, or a group has no leader.
pub fn save<'a>(
    cluster: &'a Cluster,
    options: &'a SaveOptions,
) -> LocalBoxFuture<'a, Result<Vec<SnapshotLine>, Failure>> {
    Box::pin(async move {
        let what = "could not save snapshots";
        std::fs::create_dir_all(&options.out).for_file(&options.out)?;
        let described = cluster.describe().await.or_fail(what)?;
        let wanted = |shard: &Option<ShardId>| {
            options.jurisdictions.is_empty()
                || shard.is_some_and(|shard| options.jurisdictions.contains(&shard.jurisdiction))
        };
        let shards: Vec<_> = described
            .groups
            .iter()
            .map(|group| group.shard)
            .filter(wanted)
            .collect();

        for jurisdiction in &options.jurisdictions {
            if described.group(ShardId::home(*jurisdiction)).is_none() {
                let why = format!("the cluster has no jurisdiction {jurisdiction}");
                return Err(Failure::refused(what, why, "`bailiwick status` lists them"));
            }
        }

        // Each download adds a leaf to its home group's log. The home groups come last, so that
        // their snapshots have all those leaves.
        let mut shards: Vec<_> = shards.into_iter().enumerate().collect();
        shards.sort_by_key(|(_, shard)| shard.is_some_and(|shard| shard.partition == 0));

        let mut lines = BTreeMap::new();
        for (place, shard) in shards {
            lines.insert(place, save_one(cluster, options, shard).await?);
        }

        Ok(lines.into_values().collect())
    })
}

/// Fetches the cosigned checkpoint to store in a home group's snapshot. If that fails, for example
/// because the group has no leader, returns `None`: a snapshot without a checkpoint is better than
/// no snapshot.
async fn checkpoint_of(cluster: &Cluster, shard: Option<ShardId>) -> Option<String> {
    let home = shard.filter(|shard| shard.partition == 0)?;
    match cosigned(cluster, home.jurisdiction).await {
        Ok(checkpoint) => checkpoint,
        Err(error) => {
            note(&format!(
                "{home}: saved without a cosigned checkpoint: {error}"
            ));
            None
        }
    }
}

/// A guard that deletes a file that was not given its final name.
struct Unfinished<'a>(&'a Path);

impl Drop for Unfinished<'_> {
    fn drop(&mut self) {
        // After a success, the file no longer exists.
        let _ = std::fs::remove_file(self.0);
    }
}

async fn save_one(
    cluster: &Cluster,
    options: &SaveOptions,
    shard: Option<ShardId>,
) -> Result<SnapshotLine, Failure> {
    let subject = shard.map_or("the directory".to_owned(), |shard| shard.to_string());
    let what = format!("could not save a snapshot of {subject}");
    let mut asked = SaveSnapshot {
        shard,
        linearizable: options.node.is_none(),
        checkpoint: checkpoint_of(cluster, shard).await,
    };

    let part = options
        .out
        .join(format!(".{}.part", subject.replace(['/', ' '], "-")));

    // Make the file readable only by its owner, because a snapshot contains every order and every
    // pseudonym.
    let mut private = OpenOptions::new();
    private.write(true).create(true).truncate(true).mode(0o600);

    let mut writer = BufWriter::new(private.open(&part).for_file(&part)?);
    let _unfinished = Unfinished(&part);
    let node = options.node.map(NodeId);
    let mut received = receive(cluster, &asked, node, |bytes| writer.write_all(bytes)).await;
    if let (Some(node), Err(error)) = (node, &received)
        && is_log_mismatch(error)
    {
        // The node refused before sending any data, so the file is still empty. Retry without the
        // checkpoint, because this replica may have data that no other has.
        note(&format!(
            "node {node}: {subject} is saved without a checkpoint: {}",
            chain(error)
        ));
        asked.checkpoint = None;
        received = receive(cluster, &asked, Some(node), |bytes| writer.write_all(bytes)).await;
    }

    received.map_err(|error| transfer_failure(&what, &part, &error))?;
    let file = writer.into_inner().for_file(&part)?;
    file.sync_all().for_file(&part)?;

    let header = backup::verify(&part)
        .map_err(|error| snapshot_failure(&what, &error))?
        .header;
    let path = options.out.join(header.file_name());
    let named =
        std::fs::rename(&part, &path).and_then(|()| std::fs::File::open(&options.out)?.sync_all());
    named.for_file(&path)?;

    let verified = backup::verify(&path).map_err(|error| snapshot_failure(&what, &error))?;
    SnapshotLine::from_snapshot(&verified)
}

/// Returns whether the error means that the node's audit log contradicts the cosigned checkpoint.
fn is_log_mismatch(error: &SnapshotFailure) -> bool {
    let SnapshotFailure::Call(error) = error else {
        return false;
    };
    matches!(
        error.rejection_code(),
        Some(RejectionCode::Fork | RejectionCode::LogShorter)
    )
}

/// Verifies snapshot files, and returns a description of each.
///
/// # Errors
/// Returns a [`Failure`] (refused) that names the first invalid file.
pub fn verify_files(files: &[PathBuf]) -> Result<Vec<SnapshotLine>, Failure> {
    let verify_file = |path: &PathBuf| {
        let what = format!("{} is not a valid snapshot", path.display());
        let verified = backup::verify(path).map_err(|error| snapshot_failure(&what, &error))?;
        SnapshotLine::from_snapshot(&verified)
    };
    files.iter().map(verify_file).collect()
}

/// A table row for a record, request or hold that is in only one of two snapshot files.
#[derive(Serialize)]
struct OnlyLine {
    /// The only one of the two compared snapshot files that contains this record, request or hold.
    only_in: PathBuf,
    /// The kind of entry that only one snapshot has: `record`, `request` or `hold`.
    kind: &'static str,
    /// The id of the record, request or hold.
    id: String,
}

fn compare(files: [&PathBuf; 2], output: Output) -> Result<(), Failure> {
    let [first, second] = files;
    let mut lines = Vec::new();
    let mut more = 0;
    let found = |is_first: bool, kept: RowId| {
        if lines.len() >= MAX_LISTED_DIFFERENCES {
            more += 1;
            return;
        }

        let (kind, id) = match kept {
            RowId::Record(id) => ("record", id.to_string()),
            RowId::Request(id) => ("request", id.to_string()),
            RowId::Hold(id) => ("hold", id.to_string()),
        };

        let only_in = if is_first { first } else { second }.clone();
        lines.push(OnlyLine { only_in, kind, id });
    };

    backup::difference::differences([first, second], found)
        .map_err(|error| snapshot_failure("could not compare the files", &error))?;
    output.list(
        &lines,
        &[
            ("only in", |line| line.only_in.display().to_string()),
            ("kind", |line| line.kind.to_owned()),
            ("id", |line| line.id.clone()),
        ],
    );

    if more > 0 {
        note(&format!("and {more} more, which are not listed"));
    }

    Ok(())
}

fn checkpoint(
    jurisdiction: Jurisdiction,
    approver: &Path,
    out: &Path,
    output: Output,
) -> Result<(), Failure> {
    let config = ApproverConfig::load(approver).for_file(approver)?;
    let note = crate::read_approver_checkpoint(&config.data, jurisdiction)
        .map_err(|error| checkpoint_file_failure("could not write a checkpoint", &error))?;
    write_new(out, note.as_bytes())?;

    let mut known = KnownCheckpoints::default();
    known
        .add(&note)
        .or_refused("invalid checkpoint", "check the approver's disk")?;

    let size = note.lines().nth(1).unwrap_or_default().to_owned();
    let root = note
        .lines()
        .next()
        .and_then(|origin| known.of(origin))
        .map(|checkpoint| Digest(checkpoint.root).to_string());
    output.fields(&[
        ("jurisdiction", jurisdiction.to_string()),
        ("cosigned by", config.name.to_string()),
        ("leaves", size),
        ("root", root.unwrap_or_default()),
        ("file", out.display().to_string()),
    ]);

    Ok(())
}

fn transfer_failure(what: &str, part: &Path, error: &SnapshotFailure) -> Failure {
    match error {
        SnapshotFailure::Call(call) => call.to_failure(what),
        SnapshotFailure::Interrupted { .. } => Failure::new(
            FailureKind::Unreachable,
            what,
            chain(error),
            "run it again; `bailiwick status` shows whether the node is up",
        ),
        SnapshotFailure::Keep(_) => Failure::file(part, error),
    }
}

fn snapshot_failure(what: &str, error: &VerifyError) -> Failure {
    Failure::refused(
        what,
        chain(error),
        "use another snapshot; if the file has just come from this cluster, check the disks",
    )
}

/// Converts an error in reading or writing a checkpoint file into a usage failure.
pub fn checkpoint_file_failure(what: &str, error: &CheckpointsError) -> Failure {
    Failure::usage(
        what,
        chain(error),
        "write one with `bailiwick operator snapshot checkpoint`, on an approver's machine",
    )
}
