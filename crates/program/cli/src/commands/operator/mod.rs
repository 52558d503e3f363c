//! `bailiwick operator`: sets up, changes and repairs a cluster and its jurisdictions.

mod admin;
pub mod cluster;
pub mod diagnose;
pub mod drill;
pub mod endings;
pub mod enrol;
pub mod freeze;
pub mod jurisdiction;
pub mod loss;
pub mod policy;
pub mod recover;
pub mod restore_desk;
pub mod revoke;
mod signers;
pub mod snapshot;
pub mod theft;

use std::path::{Path, PathBuf};

use bailiwick_commands::bootstrap::{self, BootstrapOptions};
use bailiwick_commands::options::GlobalOptions;
use bailiwick_commands::setup::{NodesFile, ensure_commands_are_signed, ensure_committees_survive};
use bailiwick_daemon::config::is_for_production;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Subcommand;

use diagnose::{DebugOptions, DiagnoseOptions};
use drill::DrillOptions;
use endings::EndingsOptions;
use enrol::EnrolVerb;
use freeze::FreezeOptions;
use jurisdiction::JurisdictionVerb;
use loss::LossOptions;
use policy::PolicyVerb;
use recover::RecoverArguments;
use restore_desk::RestoreDeskOptions;
use revoke::RevokeVerb;
use snapshot::SnapshotVerb;
use theft::TheftOptions;

/// `bailiwick operator`.
#[derive(Debug, Subcommand)]
pub enum OperatorVerb {
    /// Make the cluster match your bundle: initialise it, create jurisdictions, enrol, certify
    /// keys.
    Bootstrap(BootstrapOptions),
    /// Initialise a new cluster from a list of its nodes.
    Init {
        /// The nodes (TOML: a table array `nodes` of id, name, region, address).
        #[arg(long, value_name = "FILE")]
        nodes: PathBuf,
        /// Accept that a committee in your trust file does not survive two lost disks.
        #[arg(long, value_name = "CONSEQUENCE", value_parser = ["small-committee"])]
        accept: Option<String>,
    },
    /// Manage nodes, leaders and placement.
    #[command(flatten)]
    Cluster(cluster::ClusterVerb),
    /// Create, list, change and retire jurisdictions.
    #[command(subcommand)]
    Jurisdiction(JurisdictionVerb),
    /// Enrol an edge, service, recipient or person in a jurisdiction.
    #[command(subcommand)]
    Enrol(EnrolVerb),
    /// End an enrolment.
    #[command(subcommand)]
    Revoke(RevokeVerb),
    /// Set the first policy of a jurisdiction.
    #[command(subcommand)]
    Policy(PolicyVerb),
    /// Stop writes, requests and releases in a jurisdiction. Reading still works.
    Freeze(FreezeOptions),
    /// Unfreeze a jurisdiction.
    Unfreeze(FreezeOptions),
    /// Declare that a backend or an edge has been stolen. It takes two operators.
    Stolen(TheftOptions),
    /// Show the endings of phone numbers that were over the daily budget, or accept them. Accepting
    /// takes two operators.
    Endings(EndingsOptions),
    /// Show whose signatures a jurisdiction requires, or how to make it require them.
    Signers {
        /// The jurisdiction.
        code: Jurisdiction,
    },
    /// Verify and restore backups, and save snapshots.
    #[command(subcommand)]
    Snapshot(SnapshotVerb),
    /// Make a stopped survivor the only voter of groups that have lost their quorum, offline.
    Recover(RecoverArguments),
    /// Declare that the records of an earlier cluster are lost, so that letters say so.
    Lost(LossOptions),
    /// Give a stopped desk the cases from its backup, or only verify that backup.
    RestoreDesk(RestoreDeskOptions),
    /// Check a service on this machine: files, certificate, ports, disk, clock, log, peers.
    Diagnose(DiagnoseOptions),
    /// Run a test order from record to receipt on the live cluster, and publish how long it took.
    Drill(DrillOptions),
    /// Write a debug bundle without identifiers or secrets. With a profile, it includes the
    /// cluster's status.
    Debug(DebugOptions),
}

/// Runs a subcommand of `bailiwick operator`.
///
/// # Errors
/// [`Failure`] when an input is wrong, or the cluster refuses or does not answer.
pub(super) fn run(verb: &OperatorVerb, global: &GlobalOptions) -> Result<(), Failure> {
    match verb {
        OperatorVerb::Bootstrap(options) => bootstrap::run(options, global),
        OperatorVerb::Init { nodes, accept } => init(nodes, accept.is_some(), global),
        OperatorVerb::Cluster(verb) => cluster::run(verb, global),
        OperatorVerb::Jurisdiction(verb) => jurisdiction::run(verb, global),
        OperatorVerb::Enrol(verb) => enrol::run(verb, global),
        OperatorVerb::Revoke(verb) => revoke::run(verb, global),
        OperatorVerb::Policy(verb) => policy::run(verb, global),
        OperatorVerb::Freeze(options) => freeze::freeze(options, global),
        OperatorVerb::Unfreeze(options) => freeze::unfreeze(options, global),
        OperatorVerb::Stolen(options) => theft::declare(options, global),
        OperatorVerb::Endings(options) => endings::run(options, global),
        OperatorVerb::Signers { code: jurisdiction } => signers::run(*jurisdiction, global),
        OperatorVerb::Snapshot(verb) => snapshot::run(verb, global),
        OperatorVerb::Recover(options) => recover::run(options, global.output()),
        OperatorVerb::Lost(options) => loss::declare(options, global),
        OperatorVerb::RestoreDesk(options) => restore_desk::run(options, global.output()),
        OperatorVerb::Diagnose(options) => diagnose::diagnose(options, global.output()),
        OperatorVerb::Drill(options) => drill::run(options, global.output()),
        OperatorVerb::Debug(options) => diagnose::debug(options, global),
    }
}

fn init(
    nodes: &Path,
    accepts_small_committee: bool,
    global: &GlobalOptions,
) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        if is_for_production(&caller.profile.trust_domain) {
            let trust = caller.profile.trust_file()?;
            ensure_commands_are_signed(&trust)?;
            if !accepts_small_committee {
                ensure_committees_survive(&trust)?;
            }
        }

        let id = caller
            .operator()
            .initialise(NodesFile::load(nodes)?.nodes)
            .await
            .or_fail("could not initialise the cluster")?;
        caller.output.fields(&[
            ("cluster", id.to_string()),
            ("state", "initialised".to_owned()),
        ]);
        Ok(())
    })
}
