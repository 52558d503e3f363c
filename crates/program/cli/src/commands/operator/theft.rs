//! `bailiwick operator stolen`: declares that a backend or an edge has been stolen.

use std::collections::BTreeSet;

use bailiwick_client::{Cluster, calls, partitions};
use bailiwick_commands::confirmation::ensure_yes;
use bailiwick_commands::options::{GlobalOptions, instant};
use bailiwick_commands::output::{counted, listed};
use bailiwick_daemon::clock;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::joined::MemberFolder;
use bailiwick_envelope::authorisation::Action;
use bailiwick_envelope::theft::{Sender, Theft};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name, ShardId};
use clap::{Args, ValueEnum};

/// A risk that an operator must accept by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TheftRisk {
    /// The cluster does not know the name, so it may be misspelt.
    UnknownName,
}

/// Which service was stolen, and since when.
#[derive(Clone, Debug, Args)]
pub struct TheftOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// The stolen backend.
    #[arg(long, value_name = "NAME", conflicts_with = "edge")]
    pub backend: Option<Name>,
    /// The stolen edge.
    #[arg(long, value_name = "NAME")]
    pub edge: Option<Name>,
    /// The earliest time at which the thief may have acted. Both operators must give the same.
    #[arg(long, value_name = "TIME")]
    pub since: String,
    /// Declare the theft in spite of this risk.
    #[arg(long, value_name = "RISK")]
    pub accept: Option<TheftRisk>,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

impl TheftOptions {
    fn theft(&self) -> Result<Theft, Failure> {
        let what = "cannot declare the theft";
        let since = instant("since", &self.since)?;
        if since > clock::now() {
            let reason = "--since is in the future";
            return Err(Failure::usage(what, reason, "give an earlier time"));
        }
        match (&self.backend, &self.edge) {
            (Some(name), _) => Ok(Theft::new(Sender::Backend, name.clone(), since)),
            (_, Some(name)) => Ok(Theft::new(Sender::Edge, name.clone(), since)),
            _ => Err(Failure::usage(
                what,
                "no service is named",
                "add --backend or --edge",
            )),
        }
    }
}

/// What a declaration would do in a whole jurisdiction.
#[derive(Debug, Default)]
struct Preview {
    known_names: BTreeSet<Name>,
    records: u64,
    /// Whether a partition did not answer, or stopped counting.
    is_incomplete: bool,
}

impl Preview {
    /// Asks every partition. One that does not answer must not delay the response to a theft.
    async fn read(cluster: &Cluster, shards: &[ShardId], theft: &Theft) -> Self {
        let mut preview = Self::default();
        for shard in shards {
            let question = (*shard, theft.clone());
            match cluster.send(*shard, calls::PREVIEW_THEFT, &question).await {
                Ok(part) => {
                    preview.known_names.extend(part.known_names);
                    preview.records = preview.records.saturating_add(part.records);
                    preview.is_incomplete |= part.has_more;
                }
                Err(_) => preview.is_incomplete = true,
            }
        }
        preview
    }

    fn check_name(&self, theft: &Theft, accepted: Option<TheftRisk>) -> Result<(), Failure> {
        if self.known_names.contains(&theft.name) || accepted == Some(TheftRisk::UnknownName) {
            return Ok(());
        }
        let kind = theft.sender.as_str();
        let name = &theft.name;
        let known = listed(&self.known_names, "none");
        Err(Failure::refused(
            "nothing was declared",
            format!("no {kind} is known as {name} (known: {known})"),
            "check the spelling, because a declaration cannot be withdrawn. If the name is right, \
             add --accept unknown-name. The list can be incomplete while a partition does not \
             answer, and just after its leader has changed",
        ))
    }

    fn marked_records(&self) -> String {
        let records = counted(self.records, "record", "records");
        match (self.is_incomplete, self.records) {
            (false, _) => records,
            (true, 0) => "an unknown number of records".to_owned(),
            (true, _) => format!("at least {records}"),
        }
    }
}

/// Returns the present and former services of this kind in the provider's roster, if the operator
/// has joined with a bundle.
fn names_in_roster(global: &GlobalOptions, sender: Sender) -> Result<BTreeSet<Name>, Failure> {
    let Some(joined) = MemberFolder::from_config(&global.profile_path()?)? else {
        return Ok(BTreeSet::new());
    };
    Ok(joined.accepted()?.rosters().provider.senders(sender))
}

/// Sends the caller's declaration to every partition of the jurisdiction.
///
/// # Errors
/// [`Failure`] when an option is wrong, no confirmation is given, or the cluster refuses or does
/// not answer.
pub(super) fn declare(options: &TheftOptions, global: &GlobalOptions) -> Result<(), Failure> {
    let theft = options.theft()?;
    let jurisdiction = options.code;
    global.with_caller(async |caller| {
        let what = format!("could not declare the theft in all of {jurisdiction}");
        let count = partitions::count(&caller.cluster, jurisdiction)
            .await
            .or_fail(what.clone())?;
        let shards: Vec<ShardId> = (0..count)
            .map(|partition| ShardId {
                jurisdiction,
                partition,
            })
            .collect();
        let mut preview = Preview::read(&caller.cluster, &shards, &theft).await;
        preview
            .known_names
            .extend(names_in_roster(global, theft.sender)?);

        preview.check_name(&theft, options.accept)?;
        let marked = preview.marked_records();
        ensure_yes(
            options.yes,
            &format!(
                "Once two operators have declared the theft of {theft}, {jurisdiction} refuses \
                 that name for ever, takes back its endings and deletions, and marks {marked} \
                 in answers as possibly forged. They include those of up to about an hour before."
            ),
            "nothing was declared",
            "check the name and the time, then run it again",
        )?;

        let mut is_declared = true;
        for shard in shards {
            let action = Action::DeclareTheft(theft.clone());
            is_declared &= caller
                .cluster
                .send_signed(shard, calls::DECLARE_THEFT, (shard, theft.clone()), action)
                .await
                .or_fail(what.clone())?;
        }

        let state = if is_declared {
            "declared"
        } else {
            "waiting: another operator must run the same command within 72 hours"
        };

        caller.output.fields(&[
            ("jurisdiction", jurisdiction.to_string()),
            ("stolen", theft.to_string()),
            ("marks", marked),
            ("state", state.to_owned()),
        ]);
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_types::Timestamp;

    use super::*;

    #[test]
    fn an_unknown_name_needs_more_than_yes() {
        let name = |text: &str| text.parse::<Name>().expect("a name");
        let theft = |text| Theft::new(Sender::Backend, name(text), Timestamp(0));
        let preview = Preview {
            known_names: [name("backend-1")].into(),
            ..Preview::default()
        };
        assert!(preview.check_name(&theft("backend-1"), None).is_ok());
        assert!(preview.check_name(&theft("backed-1"), None).is_err());
        let accepted = Some(TheftRisk::UnknownName);
        assert!(preview.check_name(&theft("backed-1"), accepted).is_ok());
    }

    #[test]
    fn an_incomplete_count_is_not_shown_as_exact() {
        for (records, is_incomplete, text) in [
            (12, false, "12 records"),
            (12, true, "at least 12 records"),
            (0, true, "an unknown number of records"),
        ] {
            let preview = Preview {
                records,
                is_incomplete,
                ..Preview::default()
            };
            assert_eq!(preview.marked_records(), text);
        }
    }
}
