//! `bailiwick operator lost`: tells a new cluster that the records of an earlier one are lost
//! (docs/operators/lost-quorum.md).

use bailiwick_client::calls;
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::{GlobalOptions, instant};
use bailiwick_commands::output::listed;
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::authorisation::Action;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};
use clap::Args;

const WHAT: &str = "nothing was declared";

/// Since when the lost records were stored.
#[derive(Clone, Debug, Args)]
#[non_exhaustive]
pub struct LossOptions {
    /// The time at which the earlier cluster stored its first record. Letters name it. Correcting
    /// it to a later time takes two operators.
    #[arg(long, value_name = "TIME", required_unless_present = "withdraw")]
    pub since: Option<String>,
    /// Declare that no records were lost after all. This takes two operators.
    #[arg(long, conflicts_with = "since")]
    pub withdraw: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

impl LossOptions {
    fn since(&self) -> Result<Option<Timestamp>, Failure> {
        let Some(text) = &self.since else {
            return Ok(None);
        };

        let since = instant("since", text)?;
        if since > clock::now() {
            let reason = "--since is in the future";
            return Err(Failure::usage(WHAT, reason, "give an earlier time"));
        }
        Ok(Some(since))
    }
}

/// Sends the caller's declaration to every jurisdiction, so that the sentence in a letter does not
/// depend on the place of an account's records.
///
/// # Errors
/// [`Failure`] when the time is invalid, or a group refuses or does not answer.
pub(super) fn declare(options: &LossOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let since = options.since()?;
    global.with_caller(async |caller| {
        let description = caller.cluster.describe().await.or_fail(WHAT)?;
        let jurisdictions: Vec<Jurisdiction> = description.jurisdictions().into_iter().collect();
        if jurisdictions.is_empty() {
            let reason = "the cluster has no jurisdiction";
            let remedy = "run `bailiwick operator bootstrap` first";
            return Err(Failure::refused(WHAT, reason, remedy));
        }

        let codes = listed(&jurisdictions, "");
        let effect = match since {
            Some(since) => format!("say that data stored since {since} may have been lost"),
            None => "no longer mention the loss of an earlier cluster".to_owned(),
        };
        let question = format!("Letters from {codes} will {effect}.");
        ensure_yes(options.yes, &question, WHAT, "run it again with --yes")?;

        let mut is_in_effect = true;
        for jurisdiction in jurisdictions {
            let home = ShardId::home(jurisdiction);
            let action = Action::DeclareLoss(since);
            let what = format!("{jurisdiction} has not recorded the declaration");
            let declared = caller
                .cluster
                .send_signed(home, calls::DECLARE_LOSS, (home, since), action)
                .await
                .or_fail(&what)?;
            is_in_effect &= declared.since() == since;
        }

        let state = match (is_in_effect, since) {
            (true, Some(_)) => "declared",
            (true, None) => "withdrawn",
            (false, _) => "waiting: another operator must run the same command within 72 hours",
        };

        let mut fields = vec![("lost in", codes)];
        if let Some(since) = since {
            fields.push(("since", since.to_string()));
        }
        fields.push(("state", state.to_owned()));
        caller.output.fields(&fields);
        Ok(())
    })
}
