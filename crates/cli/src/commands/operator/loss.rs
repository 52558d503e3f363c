//! `bailiwick operator lost`: tells a new cluster that the records of an earlier one are lost
//! (docs/operators/lost-quorum.md).

use bailiwick_client::calls;
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::{GlobalOptions, instant};
use bailiwick_commands::output::listed;
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::Failure;
use bailiwick_service::failure::OrFail;
use bailiwick_types::Jurisdiction;
use clap::Args;

const WHAT: &str = "nothing was declared";

/// Since when the lost records were stored.
#[derive(Clone, Debug, Args)]
#[non_exhaustive]
pub struct LossOptions {
    /// The time at which the earlier cluster stored its first record. Letters name it.
    #[arg(long, value_name = "TIME")]
    pub since: String,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

/// Declares the loss in every partition of every jurisdiction, so that the sentence in a letter
/// depends neither on the account nor on the place of its records.
///
/// # Errors
/// [`Failure`] when the time is invalid, or a group refuses or does not answer.
pub(super) fn declare(options: &LossOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let since = instant("since", &options.since)?;
    if since > clock::now() {
        let reason = "--since is in the future";
        return Err(Failure::usage(WHAT, reason, "give an earlier time"));
    }

    global.with_caller(async |caller| {
        let description = caller.cluster.describe().await.or_fail(WHAT)?;
        let jurisdictions: Vec<Jurisdiction> = description.jurisdictions().into_iter().collect();
        if jurisdictions.is_empty() {
            let reason = "the cluster has no jurisdiction";
            let remedy = "run `bailiwick operator bootstrap` first";
            return Err(Failure::refused(WHAT, reason, remedy));
        }

        let codes = listed(&jurisdictions, "");
        let question = format!(
            "Letters from {codes} will say that data stored since {since} may have been lost. \
             This cannot be taken back."
        );
        ensure_yes(options.yes, &question, WHAT, "run it again with --yes")?;

        for shard in description.groups.iter().filter_map(|group| group.shard) {
            let what = format!("{shard} does not know of the loss yet, so repeat this command");
            caller
                .cluster
                .send(shard, calls::DECLARE_LOSS, &(shard, since))
                .await
                .or_fail(&what)?;
        }

        caller
            .output
            .fields(&[("lost in", codes), ("since", since.to_string())]);
        Ok(())
    })
}
