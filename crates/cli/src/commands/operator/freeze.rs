//! `bailiwick operator freeze|unfreeze`: the emergency stop of a jurisdiction. A frozen
//! jurisdiction accepts no new records, requests or releases, but can still be read.

use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Args;

/// Which jurisdiction, and why.
#[derive(Clone, Debug, Args)]
pub struct FreezeOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// The reason, for the log.
    #[arg(long)]
    pub reason: String,
    /// Show what would happen, and change nothing.
    #[arg(long)]
    pub dry_run: bool,
    /// Do not ask for confirmation. Only unfreezing asks.
    #[arg(long)]
    pub yes: bool,
}

/// Freezes a jurisdiction without asking for confirmation, so that nothing delays an emergency
/// stop.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub(super) fn freeze(options: &FreezeOptions, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let jurisdiction = options.code;
        let consequences = format!(
            "in {jurisdiction}, records, requests, enrolments, policies and releases are refused until \
             `operator unfreeze {jurisdiction}`; reading, recalls, refusals, revocations and decisions \
             continue"
        );
        if options.dry_run {
            caller.output.dry_run(&consequences);
            return Ok(());
        }
        let what = format!("could not freeze {jurisdiction}");
        caller
            .operator()
            .freeze(jurisdiction, true, &options.reason)
            .await
            .or_fail(what)?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("state", "frozen".to_owned()),
            ("from now on", consequences),
        ]);
        Ok(())
    })
}

/// Asks for confirmation, then unfreezes a jurisdiction.
///
/// # Errors
/// [`Failure`] when no confirmation is given, or the cluster refuses or does not answer.
pub(super) fn unfreeze(options: &FreezeOptions, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let jurisdiction = options.code;
        let consequences = format!(
            "in {jurisdiction}, records and requests are accepted again, and approved requests are \
             released at once"
        );
        if options.dry_run {
            caller.output.dry_run(&consequences);
            return Ok(());
        }
        ensure_yes(
            options.yes,
            &format!("This will happen: {consequences}."),
            &format!("{jurisdiction} stays frozen"),
            "check what is waiting with `bailiwick request list --open`, then run it again",
        )?;
        let what = format!("could not unfreeze {jurisdiction}");
        caller
            .operator()
            .freeze(jurisdiction, false, &options.reason)
            .await
            .or_fail(what)?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("state", "open".to_owned()),
        ]);
        Ok(())
    })
}
