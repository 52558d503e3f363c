//! `bailiwick operator freeze|unfreeze`: the emergency stop of a jurisdiction. A frozen
//! jurisdiction accepts no new records, requests or releases, but can still be read.

use std::collections::BTreeSet;

use bailiwick_casework::profile::Profile;
use bailiwick_client::operator::Operator;
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name};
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

        send_freeze(&caller.operator(), &caller.profile, options).await?;
        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("state", "frozen".to_owned()),
            ("from now on", consequences),
        ]);
        Ok(())
    })
}

/// Sends the freeze in any case, but fails unless a voter of the trust file confirms it. A profile
/// without voters gets a warning instead.
async fn send_freeze(
    operator: &Operator,
    profile: &Profile,
    options: &FreezeOptions,
) -> Result<(), Failure> {
    let code = options.code;
    let reason = &options.reason;
    let what = format!("could not freeze {code}");

    let unconfirmed = |why: String| {
        let remedy = format!(
            "treat {code} as not frozen. Check your trust file, and run the command again. If that \
             fails too, stop the approvers and the edges"
        );

        Failure::refused(
            format!("the freeze of {code} is not confirmed"),
            why,
            remedy,
        )
    };

    match listed_voters(profile, code) {
        Ok(voters) if !voters.is_empty() => {
            if !operator
                .freeze_and_confirm(code, reason, &voters)
                .await
                .or_fail(what)?
            {
                let why = "a vault has accepted it, but no voter in your trust file reports it";
                return Err(unconfirmed(why.to_owned()));
            }
        }
        voters => {
            operator.freeze(code, true, reason).await.or_fail(what)?;
            voters.map_err(|failure| {
                unconfirmed(format!("your trust file is unusable: {}", failure.why))
            })?;
            note(&format!(
                "warning: your profile has no trust file with voters of {code}, so a false leader may have answered"
            ));
        }
    }

    Ok(())
}

fn listed_voters(profile: &Profile, code: Jurisdiction) -> Result<BTreeSet<Name>, Failure> {
    if profile.trust.is_none() {
        return Ok(BTreeSet::new());
    }
    let trust = profile.trust_file()?;
    Ok(trust
        .jurisdictions
        .iter()
        .filter(|section| section.jurisdiction == code)
        .flat_map(|section| &section.voters)
        .map(|voter| voter.name.clone())
        .collect())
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
