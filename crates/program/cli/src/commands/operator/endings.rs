//! `bailiwick operator endings`: shows or accepts the endings of phone numbers that were over the
//! daily budget.

use bailiwick_client::{calls, partitions};
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::{GlobalOptions, instant};
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::ending::UnconfirmedEndings;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, ShardId, Timestamp};
use clap::Args;

/// Whose unconfirmed endings to show, and which of them to accept.
#[derive(Clone, Debug, Args)]
pub struct EndingsOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// Accept the endings that had arrived by this time. Both operators must give the same.
    #[arg(long, value_name = "TIME")]
    pub accept_until: Option<String>,
    /// Do not ask for confirmation.
    #[arg(long, requires = "accept_until")]
    pub yes: bool,
}

impl EndingsOptions {
    fn until(&self) -> Result<Option<Timestamp>, Failure> {
        let Some(text) = &self.accept_until else {
            return Ok(None);
        };
        let until = instant("accept-until", text)?;
        if until > clock::now() {
            let reason = "--accept-until is in the future";
            let what = "no endings were accepted";
            return Err(Failure::usage(what, reason, "give an earlier time"));
        }
        Ok(Some(until))
    }
}

/// Reads every partition's unconfirmed endings, after sending it the caller's acceptance if there
/// is one.
///
/// # Errors
/// [`Failure`] when an option is wrong, no confirmation is given, or the cluster refuses or does
/// not answer.
pub(super) fn run(options: &EndingsOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let until = options.until()?;
    let jurisdiction = options.code;
    global.with_caller(async |caller| {
        let mut what = format!("could not read the unconfirmed endings of {jurisdiction}");
        if let Some(until) = until {
            ensure_yes(
                options.yes,
                &format!(
                    "Once two operators have accepted the endings that had reached {jurisdiction} \
                     by {until}, orders about later times no longer find those numbers, and \
                     their retention runs out."
                ),
                "no endings were accepted",
                "check that your backends have sent them, then run it again",
            )?;
            what = format!("could not accept the endings in all of {jurisdiction}");
        }

        let cluster = &caller.cluster;
        let count = partitions::count(cluster, jurisdiction)
            .await
            .or_fail(what.clone())?;

        let mut groups = Vec::new();
        for partition in 0..count {
            let shard = ShardId {
                jurisdiction,
                partition,
            };
            let summary = if let Some(until) = until {
                let call = calls::ACCEPT_ENDINGS;
                let action = Action::AcceptEndings(until);
                cluster
                    .send_signed(shard, call, (shard, until), action)
                    .await
            } else {
                let call = calls::COUNT_UNCONFIRMED_ENDINGS;
                cluster.send(shard, call, &shard).await
            };

            groups.push(summary.or_fail(what.clone())?);
        }

        caller.output.fields(&fields(jurisdiction, &groups, until));
        Ok(())
    })
}

fn fields(
    jurisdiction: Jurisdiction,
    groups: &[UnconfirmedEndings],
    until: Option<Timestamp>,
) -> Vec<(&'static str, String)> {
    let count: u64 = groups.iter().map(|group| group.count).sum();
    let mut fields = vec![
        ("jurisdiction", jurisdiction.to_string()),
        ("unconfirmed", count.to_string()),
    ];

    let arrivals = groups.iter().filter_map(|group| group.arrived);
    if let Some((oldest, newest)) = arrivals.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))) {
        fields.push(("oldest", oldest.to_string()));
        fields.push(("newest", newest.to_string()));
    }

    if let Some(until) = until {
        let state = if groups.iter().all(|group| until <= group.accepted_until) {
            "accepted"
        } else {
            "waiting: another operator must run the same command within 72 hours"
        };
        fields.push(("state", state.to_owned()));
    }

    fields
}
