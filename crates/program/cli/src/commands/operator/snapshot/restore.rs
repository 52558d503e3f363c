//! `bailiwick operator snapshot restore`: restores snapshot files into the data folder of a stopped
//! node.

use std::path::PathBuf;

use anyhow::Context;
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::output::Output;
use bailiwick_commands::setup::NodesFile;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::continuation::Continuation;
use bailiwick_service::config::VaultConfig;
use bailiwick_types::{Jurisdiction, NodeId, Region};
use bailiwick_vault::backup::{
    self, KnownCheckpoints, LogFault, RestoreError, RestoreOptions, RestorePlan,
};
use clap::Args;
use serde::Serialize;

use super::checkpoint_file_failure;
use super::from_backup::BackupOptions;

/// `bailiwick operator snapshot restore`.
#[derive(Debug, Args)]
pub struct RestoreArguments {
    /// The snapshot files.
    #[arg(required_unless_present = "backup_key", value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// The continuous backup to restore.
    #[command(flatten)]
    pub backup: BackupOptions,
    /// The stopped node's configuration.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The new nodes, after the loss of all (TOML, as for `operator init`).
    #[arg(long, value_name = "FILE")]
    pub nodes: Option<PathBuf>,
    /// A jurisdiction's region, if the directory's file has others than its own file allows; may be
    /// repeated. Must be given on every node.
    #[arg(long = "region", value_name = "CODE=REGION", value_parser = parse_region, requires = "nodes", conflicts_with = "backup_key")]
    pub regions: Vec<(Jurisdiction, Region)>,
    /// How far each log must go.
    #[command(flatten)]
    pub logs: LogOptions,
    /// A jurisdiction that was frozen before its snapshots and never unfrozen, so that no loss is
    /// recorded; may be repeated. Needs its newest --checkpoint, and must be given on every node.
    #[arg(long, value_name = "CODE")]
    pub stayed_frozen: Vec<Jurisdiction>,
    /// Verify the files, show what would happen, and change nothing.
    #[arg(long)]
    pub dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

fn parse_region(text: &str) -> anyhow::Result<(Jurisdiction, Region)> {
    let (code, region) = text
        .split_once('=')
        .context("expected CODE=REGION, such as DE=eu")?;
    Ok((code.parse()?, region.parse()?))
}

/// How far each log must go before a node may continue it.
#[derive(Clone, Debug, Args)]
pub struct LogOptions {
    /// A cosigned checkpoint of a jurisdiction, from an approver, auditor or witness; may be
    /// repeated. A log that is shorter is refused.
    #[arg(long = "checkpoint", value_name = "FILE")]
    pub checkpoints: Vec<PathBuf>,
    /// Also accept logs without a checkpoint. Approvers still refuse a log that is too short.
    #[arg(long)]
    pub without_checkpoint: bool,
    /// A jurisdiction that has lost part of its cosigned log; may be repeated. The log ends, and
    /// continues under a new origin once a quorum of each committee has agreed. Needs its
    /// --checkpoint.
    #[arg(long = "new-origin", value_name = "CODE")]
    pub new_origins: Vec<Jurisdiction>,
}

impl LogOptions {
    /// Reads the files given with `--checkpoint`.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that names the first file that is not a valid checkpoint.
    pub fn read_checkpoints(&self, what: &str) -> Result<KnownCheckpoints, Failure> {
        KnownCheckpoints::read(&self.checkpoints)
            .map_err(|error| checkpoint_file_failure(what, &error))
    }
}

/// The result of a restore, as printed in JSON output.
#[derive(Serialize)]
struct RestoreReport {
    cluster: String,
    node: NodeId,
    done: bool,
    groups: Vec<RestoredGroup>,
    elsewhere: Vec<String>,
    warnings: Vec<String>,
    new_origins: Vec<NewOrigin>,
}

/// The description of an audit log that ends and continues under a new origin.
#[derive(Clone, Debug, Serialize)]
pub struct NewOrigin {
    /// The jurisdiction to which the log belongs.
    pub jurisdiction: String,
    /// An explanation of which part of the log is lost, and why.
    pub says: String,
    /// The lines that must be put into every trust file so that the audit log's new origin is
    /// accepted.
    pub trust: String,
}

impl NewOrigin {
    /// Describes how an audit log that has lost leaves continues under a new origin.
    pub fn of(continuation: &Continuation) -> Self {
        Self {
            jurisdiction: continuation.jurisdiction.to_string(),
            says: continuation.to_string(),
            trust: backup::new_origin::trust_lines(continuation),
        }
    }
}

impl std::fmt::Display for NewOrigin {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            jurisdiction,
            says,
            trust,
        } = self;
        write!(
            formatter,
            "{jurisdiction}: {says}.\n\
             Nothing happens there until a quorum of each committee has agreed. To agree, an \
             organisation puts these two lines under [{jurisdiction}] in its settings.toml, runs \
             `bailiwick org renew`, and hands out the bundle. In a trust file that is written by \
             hand, they replace the `origin` line of {jurisdiction}, and its approver must \
             restart:\n\n\
             {trust}"
        )
    }
}

#[derive(Serialize)]
struct RestoredGroup {
    subject: String,
    taken_at: String,
    records: u64,
    leaves: u64,
    voters: Vec<NodeId>,
    /// The time after which the group's writes may be lost.
    lost_from: Option<String>,
}

/// Describes the loss that a restored or recovered group will remember.
pub(in crate::commands::operator) fn describe_loss(from: impl std::fmt::Display) -> String {
    format!(
        "records stored from {from} until the group works again may be lost, and answers will say so"
    )
}

pub(super) fn run(arguments: &RestoreArguments, output: Output) -> Result<(), Failure> {
    let config = VaultConfig::load(&arguments.config).for_file(&arguments.config)?;
    // A dry run locks and opens the folder too.
    keeping_owner(&config.data, || restore(&config, arguments, output))
}

fn restore(
    config: &VaultConfig,
    arguments: &RestoreArguments,
    output: Output,
) -> Result<(), Failure> {
    let what = "nothing was restored";
    let mut options = restore_options(arguments, what)?;
    let backup = &arguments.backup;
    let _work = backup.add_files(&arguments.config, config, &mut options)?;
    let plan = backup::restore::plan_restore(config, options, &arguments.regions)
        .map_err(|error| restore_failure(what, &error))?;
    let mut report = report_of(config, &plan);
    if arguments.dry_run {
        print_plan(&report, output);
        output.say("Dry run: nothing was changed.");
        return Ok(());
    }

    if !arguments.yes {
        note(&plan_text(&report));
    }

    let question = "Restore this into the folder of this stopped node?";
    let remedy = "run it again when you are sure";
    ensure_yes(arguments.yes, question, what, remedy)?;

    plan.execute().or_refused(
        "the restore stopped half-way",
        "empty this node's data folder and restore again; the node will not start with a partial \
         restore",
    )?;
    report.done = true;
    print_plan(&report, output);
    output.say("Restored and checked. Start this node when all listed nodes are restored.");

    Ok(())
}

fn restore_options(arguments: &RestoreArguments, what: &str) -> Result<RestoreOptions, Failure> {
    let nodes = arguments.nodes.as_deref().map(NodesFile::load);
    Ok(RestoreOptions {
        files: arguments.files.clone(),
        nodes: nodes.transpose()?.map(|file| file.nodes),
        checkpoints: arguments.logs.read_checkpoints(what)?,
        without_checkpoint: arguments.logs.without_checkpoint,
        new_origins: arguments.logs.new_origins.clone(),
        stayed_frozen: arguments.stayed_frozen.clone(),
    })
}

fn report_of(config: &VaultConfig, plan: &RestorePlan) -> RestoreReport {
    let group = |planned: &bailiwick_vault::backup::restore::PlannedGroup| {
        let header = &planned.snapshot.header;
        RestoredGroup {
            subject: header.subject(),
            taken_at: header.taken_at.clone(),
            records: header.records,
            leaves: header.leaves,
            voters: planned.voters.clone(),
            lost_from: planned.lost_from.map(|from| from.to_string()),
        }
    };

    RestoreReport {
        cluster: plan.cluster.to_string(),
        node: config.node,
        done: false,
        groups: plan.groups.iter().map(group).collect(),
        elsewhere: plan
            .elsewhere
            .iter()
            .map(|(subject, _)| subject.clone())
            .collect(),
        warnings: plan.warnings.clone(),
        new_origins: plan
            .groups
            .iter()
            .filter_map(|group| group.continuation.as_ref())
            .map(NewOrigin::of)
            .collect(),
    }
}

fn plan_text(report: &RestoreReport) -> String {
    let mut text = format!("Cluster {} on node {}:\n", report.cluster, report.node);
    for group in &report.groups {
        let voters: Vec<_> = group.voters.iter().map(NodeId::to_string).collect();
        text.push_str(&format!(
            "  {}: {} records, {} leaves, as of {}; voters {}\n",
            group.subject,
            group.records,
            group.leaves,
            group.taken_at,
            voters.join(", ")
        ));

        if let Some(from) = &group.lost_from {
            text.push_str(&format!("    {}\n", describe_loss(from)));
        }
    }

    for subject in &report.elsewhere {
        text.push_str(&format!(
            "  {subject}: left out; it belongs on other nodes\n"
        ));
    }

    for warning in &report.warnings {
        text.push_str(&format!("  warning: {warning}\n"));
    }

    for anew in &report.new_origins {
        text.push_str(&format!("\n{anew}\n"));
    }

    text.push_str(
        "What was acknowledged after these times is lost. The old nodes must never start again.",
    );
    text
}

fn print_plan(report: &RestoreReport, output: Output) {
    output.document(report, || plan_text(report));
}

fn restore_failure(what: &str, error: &RestoreError) -> Failure {
    let remedy = match error {
        RestoreError::Lock(_) => "stop the node first",
        RestoreError::File(_) => "use another snapshot",
        RestoreError::OtherCluster { .. } | RestoreError::OtherTrustDomain { .. } => {
            "a snapshot can only be restored into its own cluster"
        }
        RestoreError::ForbiddenRegion { .. } => {
            "restore it on a node of an allowed region; if the directory's file places it in another, \
             give --region CODE=REGION on every node"
        }
        RestoreError::Log { fault, .. } => match fault {
            LogFault::Unknown { .. } => {
                "give --checkpoint from an approver (`operator snapshot checkpoint`), or \
                 --without-checkpoint"
            }
            LogFault::BelowCosigned { .. } | LogFault::Fork { .. } => {
                "use a newer snapshot; as a last resort, --new-origin ends the log and \
                 continues it under a new origin, once both committees have agreed"
            }
        },
        RestoreError::Whole(_) => "leave --new-origin out",
        RestoreError::NotFrozen { .. } => {
            "give the newest files and --checkpoint, or leave --stayed-frozen out on every node"
        }
        RestoreError::Incomplete(_) => "give the directory's file and --nodes",
        RestoreError::DirectoryHere => {
            "leave --nodes and the directory's file out, or empty the folder"
        }
        RestoreError::NotListed(_) => "make --nodes match the node's configuration",
        RestoreError::Relocate(_) => {
            "correct --nodes or --region: node numbers cannot be used again"
        }
        RestoreError::Mark { .. } => "empty the data folder and start again",
        _ => "give the files of exactly those groups that belong on this node",
    };

    Failure::refused(what, chain(error), remedy)
}
