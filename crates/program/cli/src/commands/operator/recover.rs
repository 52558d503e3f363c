//! `bailiwick operator recover`: makes a surviving node the only voter of groups that have lost
//! their quorum. The command works offline, on the stopped node. It explains which data may be lost
//! and asks for confirmation.

use std::path::PathBuf;

use bailiwick_casework::files;
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::output::Output;
use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy, chain};
use bailiwick_daemon::terminal::note;
use bailiwick_service::config::VaultConfig;
use bailiwick_types::{Jurisdiction, NodeId};
use bailiwick_vault::backup::recover::NodeReport;
use bailiwick_vault::backup::{RecoverError, Recovery, RecoveryOptions, Verdict, plan_recovery};
use clap::Args;

use super::snapshot::restore::{LogOptions, NewOrigin, describe_loss};

/// `bailiwick operator recover`.
#[derive(Debug, Args)]
pub struct RecoverArguments {
    /// This stopped survivor's configuration.
    #[arg(long, value_name = "FILE")]
    pub config: PathBuf,
    /// The number of a node that is lost for good and will never be started again; may be repeated.
    #[arg(long = "lost", required = true, value_name = "NUMBER", value_parser = node)]
    pub lost: Vec<NodeId>,
    /// Only this jurisdiction (and the directory); may be repeated. Defaults to all.
    #[arg(long = "jurisdiction", value_name = "CODE")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// The output that this command printed on another survivor with --dry-run --output json; may
    /// be repeated.
    #[arg(long = "compare", value_name = "FILE")]
    pub compared: Vec<PathBuf>,
    /// How far each log must go.
    #[command(flatten)]
    pub logs: LogOptions,
    /// Show what would happen, and change nothing.
    #[arg(long)]
    pub dry_run: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

const WHAT: &str = "nothing was recovered";

const CONSEQUENCES: &str = "\
What this does:
  - Where this node becomes the only voter, every entry of its log counts as committed.
  - What the lost nodes acknowledged and this node never received is lost, and nobody can list it.
  - This node ignores the lost nodes for good. One that was only cut off can come back under a new
    number, with an empty disk: `bailiwick operator replace`.
  - Until other voters are added, the loss of this node is the loss of these groups.";

/// Runs `bailiwick operator recover`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the node is still running, or recovery is impossible or not
/// allowed.
pub fn run(arguments: &RecoverArguments, output: Output) -> Result<(), Failure> {
    let config = VaultConfig::load(&arguments.config).for_file(&arguments.config)?;
    // A dry run locks and opens the folder too.
    keeping_owner(&config.data, || recover(&config, arguments, output))
}

fn recover(
    config: &VaultConfig,
    arguments: &RecoverArguments,
    output: Output,
) -> Result<(), Failure> {
    let options = RecoveryOptions {
        lost: arguments.lost.clone(),
        jurisdictions: arguments.jurisdictions.clone(),
        others: arguments
            .compared
            .iter()
            .map(|path| files::parse(path, |text| serde_json::from_str(text)))
            .collect::<Result<_, _>>()?,
        checkpoints: arguments.logs.read_checkpoints(WHAT)?,
        without_checkpoint: arguments.logs.without_checkpoint,
        new_origins: arguments.logs.new_origins.clone(),
    };

    let plan = plan_recovery(config, &options).map_err(|error| recovery_failure(&error))?;
    let told: Vec<_> = plan
        .continuations
        .iter()
        .map(|(_, anew)| NewOrigin::of(anew))
        .collect();
    if arguments.dry_run {
        print(&plan.report, output);
        print_losses(&plan);
        print_new_origins(&told);
        output.say("Dry run: nothing was changed.");
        return Ok(());
    }

    check(&plan)?;
    if !arguments.yes {
        note(&text(&plan.report));
        note(CONSEQUENCES);
    }

    print_losses(&plan);
    let question = "Recover on this node?";
    let remedy = "run it again when you are sure";
    ensure_yes(arguments.yes, question, WHAT, remedy)?;

    let report = plan.report.clone();
    let takes_over = plan.taken_over().next().is_some();
    plan.execute().or_refused(
        "the recovery stopped half-way",
        "run the same command again: it continues where it stopped",
    )?;
    print(&report, output);
    print_new_origins(&told);

    output.say(if takes_over {
        "Done. Start this node; then add voters with `bailiwick operator replace`."
    } else {
        "Done: this node ignores the lost ones for good. Start it once the other survivor has \
         taken over."
    });
    Ok(())
}

/// Checks that the plan for recovering groups that have lost their quorum can be carried out. If
/// any selected group cannot be recovered, none is, because a half-recovered node would look like a
/// fully recovered one.
fn check(plan: &Recovery) -> Result<(), Failure> {
    for group in &plan.report.groups {
        let subject = &group.subject;
        match &group.verdict {
            Verdict::Refused { reason, .. } => {
                return Err(Failure::refused(
                    WHAT,
                    format!("{subject}: {reason}"),
                    "give a --checkpoint, recover on a survivor whose log goes further, or \
                     leave the jurisdiction out and restore it from a snapshot; as a last \
                     resort, --new-origin ends the log and continues it under a new origin",
                ));
            }
            Verdict::NotCompared { other } => {
                return Err(Failure::refused(
                    WHAT,
                    format!("{subject}: node {other} votes too, and its log may go further"),
                    format!(
                        "on node {other}: stop it, run this with --dry-run --output json, and \
                         give the result here with --compare"
                    ),
                ));
            }
            _ => {}
        }
    }

    // If another surviving node has newer data, this node takes over no group. It must still be
    // told to ignore the lost nodes.
    if plan.taken_over().next().is_none() && !plan.is_behind() {
        return Err(Failure::refused(
            WHAT,
            "no group of this node has lost its quorum",
            "--dry-run says why for each group",
        ));
    }

    Ok(())
}

/// Prints the loss that each recovered shard will remember, and warns if it may be larger.
fn print_losses(plan: &Recovery) {
    for warning in &plan.warnings {
        note(&format!("warning: {warning}"));
    }
    for loss in plan.losses.values() {
        note(&format!("{}: {}", loss.shard, describe_loss(loss.from)));
    }
    if plan.losses.values().any(|loss| loss.needs_upgrade) {
        note(
            "an earlier release does not remember a loss: upgrade every node before you add voters",
        );
    }
}

/// Prints, for each audit log that continues under a new origin, which data is lost and how
/// approvers must update their trust files.
fn print_new_origins(new_origins: &[NewOrigin]) {
    for anew in new_origins {
        note(&format!("\n{anew}"));
    }
}

fn print(report: &NodeReport, output: Output) {
    output.document(report, || text(report));
}

fn text(report: &NodeReport) -> String {
    let mut text = format!("Node {}:", report.node);
    for group in &report.groups {
        let voters: Vec<_> = group.voters.iter().map(NodeId::to_string).collect();
        text.push_str(&format!(
            "\n  {} (group {}): log ends at {}.{}, {} leaves, voters {}: {}",
            group.subject,
            group.group,
            group.term,
            group.index,
            group.leaves,
            voters.join(", "),
            group.verdict
        ));
    }
    text
}

fn recovery_failure(error: &RecoverError) -> Failure {
    let remedy = match error {
        RecoverError::Lock(_) => "stop the node first",
        RecoverError::Itself(_) => "run it on a survivor, and name only lost nodes",
        RecoverError::Unfinished(_) | RecoverError::Blank(_) => {
            "this node has nothing to recover from: restore it from snapshots"
        }
        RecoverError::Offline(_) | RecoverError::Sever { .. } => {
            "check this node's disk; recover on another survivor"
        }
    };
    Failure::refused(WHAT, chain(error), remedy)
}

fn node(text: &str) -> Result<NodeId, std::num::ParseIntError> {
    text.parse().map(NodeId)
}
