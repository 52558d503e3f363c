//! `bailiwick policy propose|confirm|status`: changes a jurisdiction's policy, which takes two
//! people.
//!
//! Both are shown how the change affects stored records. In particular, existing keys keep the
//! lifetime that the earlier policy gave them.

use std::path::PathBuf;

use bailiwick_api::session::Certificates;
use bailiwick_casework::profile::{Profile, read_policy};
use bailiwick_client::register;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::certificate::TrustRoster;
use bailiwick_envelope::proposal::{Change, PolicyTerms};
use bailiwick_envelope::schedule::Retention;
use bailiwick_policy::Policy;
use bailiwick_policy::unanswerable::Unanswerable;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Category, Jurisdiction, Timestamp};
use clap::{Args, Subcommand};

use crate::authority::describe_change;
use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::key::sealing_keys::{SealingKeys, fate_of_new_records, policy_effects};
use crate::options::GlobalOptions;
use crate::output::counted;
use crate::proposals::{confirm_change, propose};
use crate::setup::read_new_policy;

/// The verbs of `bailiwick policy` that need a cluster.
#[derive(Debug, Subcommand)]
pub enum PolicyChangeVerb {
    /// Propose a policy for a jurisdiction; another person confirms it.
    Propose(PolicyChangeOptions),
    /// Confirm a policy that another person proposed, with your own copy of its file.
    Confirm(PolicyChangeOptions),
    /// Show the policy in force, what the cluster applies of it, and pending changes.
    Status {
        /// The jurisdiction.
        code: Jurisdiction,
    },
}

/// `bailiwick policy propose|confirm`.
#[derive(Clone, Debug, Args)]
pub struct PolicyChangeOptions {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// The policy file.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Runs `bailiwick policy propose`, `confirm` or `status`.
///
/// # Errors
/// [`Failure`] when a file is wrong, the user does not confirm, or the cluster refuses or does not
/// answer.
pub(super) fn run(verb: &PolicyChangeVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        match verb {
            PolicyChangeVerb::Propose(options) => {
                let change = read(options)?;
                warn_of_unanswerable_states(&caller.profile, options)?;
                let when = "a day after another person confirms it";
                let current = CurrentState::read(caller, options.code).await;
                let consequences = consequences(&change, when, current.as_ref());
                if confirm_or_fail(options.confirm, &consequences, caller.output)? {
                    propose(caller, options.code, change).await?;
                }

                Ok(())
            }
            PolicyChangeVerb::Confirm(options) => {
                // The id of the proposed policy change is computed from the confirming person's own
                // copy of the policy file, so a proposal with different content is not found.
                let change = read(options)?;
                let current = CurrentState::read(caller, options.code).await;
                let consequences = consequences(&change, "in a day", current.as_ref());
                if confirm_or_fail(options.confirm, &consequences, caller.output)? {
                    confirm_change(caller, options.code, change.id()).await?;
                }

                Ok(())
            }
            PolicyChangeVerb::Status { code: jurisdiction } => {
                let page = register::read_register_page(&caller.cluster, *jurisdiction, None)
                    .await
                    .or_fail("could not read the policy")?;
                let mut fields = vec![("jurisdiction", jurisdiction.to_string())];
                if let Some((digest, version)) = page.policy {
                    fields.push(("version", version.to_string()));
                    fields.push(("digest", digest.to_string()));
                }

                fields.push(("applied by itself", describe_terms(&page.terms)));
                let stored = CurrentState::read(caller, *jurisdiction).await.map_or_else(
                    |failure| format!("unknown: {}", failure.why),
                    |current| {
                        let keys = current.keys();
                        let now = bailiwick_client::now();
                        fate_of_new_records(&keys, page.terms.retention.as_ref(), now)
                    },
                );
                fields.push(("what is stored now", stored));

                if page.terms.keeps_numbers_in_use() {
                    let numbers = super::numbers::status(caller, *jurisdiction).await;
                    fields.push((
                        "phone numbers",
                        numbers.unwrap_or_else(|failure| format!("unknown: {}", failure.why)),
                    ));
                }

                let waiting: Vec<String> = page
                    .changes
                    .iter()
                    .filter(|waits| matches!(waits.change, Change::Policy(_)))
                    .map(|waits| match &waits.confirmed_by {
                        None => format!(
                            "{}: waits for a second person until {}",
                            describe_change(waits),
                            waits.due_at
                        ),
                        Some(by) => {
                            format!(
                                "{}: confirmed by {by}, takes effect {}",
                                describe_change(waits),
                                waits.due_at
                            )
                        }
                    })
                    .collect();
                fields.push(("on its way", waiting.join("; ")));
                caller.output.fields(&fields);

                Ok(())
            }
        }
    })
}

/// Warns of each state that the new policy admits in vain, a day before `org admit` would refuse
/// it. This is no error, because that state's own policy may be about to change too.
fn warn_of_unanswerable_states(
    profile: &Profile,
    options: &PolicyChangeOptions,
) -> Result<(), Failure> {
    let policy = read_policy(&options.file, options.code)?;
    let reach = policy.reach();
    let others: Vec<Policy> = reach
        .forums
        .union(&reach.european)
        .filter_map(|forum| profile.policy(*forum, None).ok())
        .collect();
    for unanswerable in Unanswerable::find(&policy, &others) {
        terminal::note(&format!("warning: {unanswerable}"));
    }
    Ok(())
}

/// A jurisdiction's current policy terms and keys, from which the effects of a policy change are
/// derived.
struct CurrentState {
    terms: PolicyTerms,
    certificates: Certificates,
    /// The trusted approvers, if the profile has a trust file. Only certificates of these approvers
    /// count.
    roster: Option<TrustRoster>,
}

impl CurrentState {
    async fn read(caller: &Caller, jurisdiction: Jurisdiction) -> Result<Self, Failure> {
        let what = format!("could not read the policy and the keys of {jurisdiction}");
        let page = register::read_register_page(&caller.cluster, jurisdiction, None)
            .await
            .or_fail(&what)?;

        Ok(Self {
            terms: page.terms,
            certificates: caller
                .operator()
                .certificates(jurisdiction)
                .await
                .or_fail(&what)?,
            roster: caller
                .profile
                .trust_of(jurisdiction)
                .ok()
                .map(|trust| trust.roster),
        })
    }

    fn keys(&self) -> SealingKeys<'_> {
        SealingKeys::new(&self.certificates, self.roster.as_ref())
    }
}

fn read(options: &PolicyChangeOptions) -> Result<Change, Failure> {
    let policy = read_new_policy(&options.file, options.code)?;
    Ok(Change::Policy(policy.statement()))
}

/// Describes a policy change with one effect per line, starting with any loss of data.
fn consequences(change: &Change, when: &str, current: Result<&CurrentState, &Failure>) -> String {
    let Change::Policy(policy) = change else {
        return String::new();
    };

    let mut effects = match current {
        Err(failure) => vec![format!(
            "its effect on stored records is unknown ({})",
            failure.why
        )],
        Ok(current) => effects_on_records(current, &policy.terms, bailiwick_client::now()),
    };

    effects.extend([
        "new requests must use the new version".to_owned(),
        "open requests keep their version, but approvers refuse them once they use the new one: \
         finish them first, and have disclosed records opened"
            .to_owned(),
        format!("retention: {}", describe_retention(&policy.terms)),
        format!("holds: {}", describe_holds(&policy.terms)),
    ]);

    format!(
        "version {} takes effect {when}\n  - {}",
        policy.version,
        effects.join("\n  - ")
    )
}

/// Describes how new policy terms affect stored records, with one line per effect.
fn effects_on_records(current: &CurrentState, terms: &PolicyTerms, now: Timestamp) -> Vec<String> {
    let keys = current.keys();
    let mut effects = policy_effects(&current.terms, terms, &keys, now);
    let retention = terms
        .retention
        .and_then(|kept| Retention::of_terms(&kept).ok());
    if let (Some((period, _)), Some(retention)) = (keys.at(now), retention)
        && period.erase_by.since(period.not_after) < retention.maximum()
    {
        effects.push(
            "rotating the keys does not save records that are already stored: only records stored \
             afterwards are kept longer"
                .to_owned(),
        );
    }
    effects
}

/// Describes the policy terms that the vaults enforce themselves: retention and holds.
fn describe_terms(terms: &PolicyTerms) -> String {
    format!("{}; {}", describe_retention(terms), describe_holds(terms))
}

fn describe_retention(terms: &PolicyTerms) -> String {
    terms.retention.map_or_else(
        || "records are deleted only when their keys are destroyed".to_owned(),
        |retention| {
            let days = |category| {
                let kept = retention.of(category);
                format!(
                    "{category} records are kept {} to {} days",
                    kept.min, kept.max
                )
            };

            let from = if retention.keeps_numbers_in_use {
                " after the number ends"
            } else {
                ""
            };
            format!("{}, {}{from}", days(Category::Ip), days(Category::Phone))
        },
    )
}

fn describe_holds(terms: &PolicyTerms) -> String {
    terms.preservation.map_or_else(
        || "no holds".to_owned(),
        |terms| {
            let persons = counted(terms.quorum, "person places", "people place");
            format!(
                "{persons} a hold of at most {} days, extended at most {} times; {} people of both \
                 committees release it",
                terms.initial_days,
                terms.extensions,
                terms.quorum.max(2)
            )
        },
    )
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Policy;

    use super::*;

    #[test]
    fn a_change_says_when_records_and_open_requests_end() {
        let minimal = include_str!("../../../../../config/policies/minimal.toml");
        let policy = Policy::parse(minimal).expect("a shipped policy");
        let unknown = Failure::refused("no keys were read", "nobody answers", "try again");
        let change = Change::Policy(policy.statement());
        let said = consequences(&change, "in a day", Err(&unknown));
        for part in [
            "phone records are kept 0 to 90 days after the number ends",
            "have disclosed records opened",
            "nobody answers",
        ] {
            assert!(said.contains(part), "{said}");
        }
    }

    #[test]
    fn a_new_policy_states_its_retention_and_one_in_force_keeps_its_meaning() {
        let minimal = include_str!("../../../../../config/policies/minimal.toml");
        let mut silent: toml::Table = minimal.parse().expect("a table");
        silent.remove("retention");
        let with_start = |line| minimal.replace("phone_counts_from = \"end\"", line);

        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("FR.toml");
        for (text, keeps_numbers, missing) in [
            (minimal.to_owned(), Some(true), None),
            (
                with_start("phone_counts_from = 'confirmation'"),
                Some(false),
                None,
            ),
            (
                with_start(""),
                Some(false),
                Some("retention.phone_counts_from"),
            ),
            (silent.to_string(), None, Some("retention")),
        ] {
            let terms = Policy::parse(&text).expect("a policy").statement().terms;
            let kept = terms.retention.map(|kept| kept.keeps_numbers_in_use);
            assert_eq!(kept, keeps_numbers);

            std::fs::write(&file, text).expect("written");
            let refusal = read_new_policy(&file, "FR".parse().expect("a state")).err();
            let field = refusal
                .as_ref()
                .and_then(|refusal| refusal.why.split(':').next());
            assert_eq!(field, missing);
        }
    }

    /// No keys could be made under such a policy, so no records could be stored once the current
    /// keys end.
    #[test]
    fn a_policy_that_leaves_no_keys_is_not_proposed() {
        let france = include_str!("../../../../../config/policies/FR.toml");
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("FR.toml");
        for (days, is_refused) in [("1825", false), ("3654", true)] {
            let changed = france.replace("max_days = 1825", &format!("max_days = {days}"));
            std::fs::write(&file, changed).expect("written");
            let read = read_new_policy(&file, "FR".parse().expect("a state"));
            assert_eq!(read.is_err(), is_refused, "{days} days");
        }
    }
}
