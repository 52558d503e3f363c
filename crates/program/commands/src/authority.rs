//! `bailiwick authority`: shows and changes a jurisdiction's register of authorities and their
//! officers.

use std::path::PathBuf;

use bailiwick_api::register::{RegisterPage, RegisteredAuthority, WaitingChange};
use bailiwick_casework::files;
use bailiwick_casework::register::change;
use bailiwick_client::{Cluster, register};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::proposal::Change;
use bailiwick_policy::register::{AuthorityEntry, Register};
use bailiwick_policy::vocabulary::AuthorityStatus;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction, Name};
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::options::{GlobalOptions, instant};
use crate::output::{Output, listed, note_fields};
use crate::proposals::{confirm_change, propose};

/// `bailiwick authority`.
#[derive(Debug, Subcommand)]
pub enum AuthorityVerb {
    /// Propose a register entry for an authority, with the call-back that confirmed it.
    Propose(ProposeAuthority),
    /// Confirm a change that another person proposed.
    Confirm {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The change, as `authority list` shows it.
        change: Digest,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// Propose that an authority, or one of its officers, can no longer issue orders.
    Suspend {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The authority.
        name: Name,
        /// Only this officer.
        #[arg(long)]
        officer: Option<Name>,
        /// Whether to ask first.
        #[command(flatten)]
        confirm: ConfirmOptions,
    },
    /// List the authorities and pending changes.
    List {
        /// The jurisdiction.
        code: Jurisdiction,
    },
    /// Show an authority, its officers, and who confirmed it.
    Show {
        /// The jurisdiction.
        code: Jurisdiction,
        /// The authority.
        name: Name,
    },
}

/// `bailiwick authority propose`.
#[derive(Clone, Debug, Args)]
pub struct ProposeAuthority {
    /// The jurisdiction.
    pub code: Jurisdiction,
    /// A register file (TOML), like the one that approvers keep beside their trust file.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The authority in that file.
    #[arg(long)]
    pub name: Name,
    /// Who answered the call-back at the entry's contact, and what they confirmed.
    #[arg(long, value_name = "TEXT")]
    pub called_back: Option<String>,
    /// When the call-back was made (RFC 3339); defaults to now.
    #[arg(long, value_name = "TIME")]
    pub called_back_at: Option<String>,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Runs `bailiwick authority`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the user does not confirm, or the cluster refuses or does
/// not answer.
pub fn run(verb: &AuthorityVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        match verb {
            AuthorityVerb::Propose(options) => propose_entry(caller, options).await,
            AuthorityVerb::Confirm {
                code: jurisdiction,
                change,
                confirm,
            } => {
                let page = register::read_register_page(&caller.cluster, *jurisdiction, None)
                    .await
                    .or_fail(UNREAD)?;

                // Recompute the id of the proposed change of policy or register from the content
                // that is displayed, so that the user cannot be made to confirm a different change.
                let is_asked =
                    |waits: &&WaitingChange| (waits.id, waits.change.id()) == (*change, *change);
                let waits = page
                    .changes
                    .iter()
                    .find(is_asked)
                    .ok_or_else(|| not_found_failure("change", &change.to_string()))?;
                if let Change::Authority(statement) = &waits.change
                    && let Ok(entry) = AuthorityEntry::from_bytes(&statement.entry)
                {
                    note_fields(&entry_fields(&entry));
                }

                let consequences = format!(
                    "{} (proposed by {})",
                    describe_change(waits),
                    waits.proposed_by
                );
                if confirm_or_fail(*confirm, &consequences, caller.output)? {
                    confirm_change(caller, *jurisdiction, *change).await?;
                }

                Ok(())
            }
            AuthorityVerb::Suspend {
                code: jurisdiction,
                name,
                officer,
                confirm,
            } => suspend(caller, *jurisdiction, name, officer.as_ref(), *confirm).await,
            AuthorityVerb::List { code: jurisdiction } => {
                let page = register::read_register(&caller.cluster, *jurisdiction)
                    .await
                    .or_fail(UNREAD)?;
                list(&page, caller.output);
                Ok(())
            }
            AuthorityVerb::Show {
                code: jurisdiction,
                name,
            } => {
                let page = read(&caller.cluster, *jurisdiction, name).await?;
                let (row, entry) = find(&page, name)?;
                caller.output.fields(&fields(row, &entry));
                Ok(())
            }
        }
    })
}

const UNREAD: &str = "could not read the register";

/// Reads the page of the register that has an authority, if any page has it.
async fn read(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    name: &Name,
) -> Result<RegisterPage, Failure> {
    register::read_register_from(cluster, jurisdiction, name)
        .await
        .or_fail(UNREAD)
}

fn not_found_failure(what: &str, which: &str) -> Failure {
    Failure::usage(
        format!("no such {what}: {which}"),
        "the jurisdiction's register does not list it",
        "list the register with `bailiwick authority list`",
    )
}

fn entry_of(registered: &RegisteredAuthority) -> Result<AuthorityEntry, Failure> {
    AuthorityEntry::from_bytes(&registered.entry).map_err(|error| {
        Failure::refused(
            UNREAD,
            format!("cannot parse one of its entries: {error}"),
            "use the nodes' version of bailiwick; `bailiwick status` shows it",
        )
    })
}

fn find<'a>(
    page: &'a RegisterPage,
    name: &Name,
) -> Result<(&'a RegisteredAuthority, AuthorityEntry), Failure> {
    for registered in &page.authorities {
        let entry = entry_of(registered)?;
        if entry.name == *name {
            return Ok((registered, entry));
        }
    }
    Err(not_found_failure("authority", name.as_str()))
}

async fn propose_entry(caller: &Caller, options: &ProposeAuthority) -> Result<(), Failure> {
    let register = files::parse(&options.file, Register::parse)?;
    let entry = register.authority(&options.name).ok_or_else(|| {
        Failure::usage(
            format!("no such authority: {}", options.name),
            format!("{} does not list it", options.file.display()),
            "give the name of an authority in that file with --name",
        )
    })?;

    let at = match &options.called_back_at {
        Some(text) => instant("called-back-at", text)?,
        None => bailiwick_client::now(),
    };

    let called_back = options
        .called_back
        .clone()
        .map(|finding| (caller.profile.name.clone(), at, finding));
    let page = read(&caller.cluster, options.code, &entry.name).await?;
    let before = find(&page, &entry.name).ok().map(|(_, before)| before);

    let consequences = format!(
        "a day after another person confirms it, {} {} may order {}, with {} keys, {} seals and {} officers",
        entry.kind.as_str(),
        entry.name,
        listed(&entry.competences, "nothing"),
        entry.keys.len(),
        entry.seals.len(),
        entry.officers.len(),
    );
    if !confirm_or_fail(options.confirm, &consequences, caller.output)? {
        return Ok(());
    }

    propose(
        caller,
        options.code,
        change(entry, before.as_ref(), called_back),
    )
    .await
}

async fn suspend(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    name: &Name,
    officer: Option<&Name>,
    confirm: ConfirmOptions,
) -> Result<(), Failure> {
    let page = read(&caller.cluster, jurisdiction, name).await?;
    let (_, mut entry) = find(&page, name)?;
    let before = entry.clone();

    let who = match officer {
        None => {
            entry.status = AuthorityStatus::Suspended;
            name.to_string()
        }
        Some(officer) => {
            let found = entry
                .officers
                .iter_mut()
                .find(|known| known.name == *officer)
                .ok_or_else(|| not_found_failure("officer", officer.as_str()))?;
            found.status = AuthorityStatus::Suspended;
            format!("officer {officer} of {name}")
        }
    };

    let consequences = format!("once another person confirms it, {who} can no longer issue orders");
    if !confirm_or_fail(confirm, &consequences, caller.output)? {
        return Ok(());
    }

    propose(caller, jurisdiction, change(&entry, Some(&before), None)).await
}

/// Describes the effect of a pending change to the policy or the register.
pub fn describe_change(waits: &WaitingChange) -> String {
    match &waits.change {
        Change::Policy(policy) => format!("policy version {} {}", policy.version, policy.digest),
        Change::Authority(statement) => match AuthorityEntry::from_bytes(&statement.entry) {
            Ok(entry) => format!(
                "authority {} becomes {}, with {} keys, {} seals and {} active officers; call-back: {}",
                entry.name,
                entry.status.as_str(),
                entry.keys.len(),
                entry.seals.len(),
                count_active_officers(&entry),
                statement
                    .callback
                    .as_ref()
                    .map_or("none", |call| call.finding.as_str()),
            ),
            Err(_) => format!("authority {}: cannot parse its entry", statement.name),
        },
    }
}

fn count_active_officers(entry: &AuthorityEntry) -> usize {
    entry
        .officers
        .iter()
        .filter(|officer| officer.status == AuthorityStatus::Active)
        .count()
}

#[derive(Serialize)]
struct Line {
    authority: String,
    state: String,
    officers: usize,
    since: String,
    change: Option<Digest>,
}

fn list(page: &RegisterPage, output: Output) {
    let mut lines = Vec::new();
    for registered in &page.authorities {
        if let Ok(entry) = entry_of(registered) {
            lines.push(Line {
                authority: entry.name.to_string(),
                state: entry.status.as_str().to_owned(),
                officers: count_active_officers(&entry),
                since: registered.since.to_string(),
                change: None,
            });
        }
    }

    for waits in &page.changes {
        let Change::Authority(statement) = &waits.change else {
            continue;
        };

        let state = match &waits.confirmed_by {
            None => format!("proposed by {}", waits.proposed_by),
            Some(by) => format!("confirmed by {by}"),
        };

        lines.push(Line {
            authority: statement.name.to_string(),
            state,
            officers: AuthorityEntry::from_bytes(&statement.entry)
                .map_or(0, |entry| count_active_officers(&entry)),
            since: waits.due_at.to_string(),
            change: Some(waits.id),
        });
    }

    output.list(
        &lines,
        &[
            ("authority", |line| line.authority.clone()),
            ("state", |line| line.state.clone()),
            ("officers", |line| line.officers.to_string()),
            ("since or due", |line| line.since.clone()),
            ("change", |line| listed(line.change, "")),
        ],
    );
}

fn entry_fields(entry: &AuthorityEntry) -> Vec<(&'static str, String)> {
    let officers = entry.officers.iter().map(|officer| {
        let name = &officer.name;
        let key = officer.key;
        let status = officer.status.as_str();
        format!(
            "{name} ({status}, key {key}, until {})",
            officer.valid_until
        )
    });

    vec![
        ("authority", entry.name.to_string()),
        ("forum", entry.forum.to_string()),
        ("kind", entry.kind.as_str().to_owned()),
        ("state", entry.status.as_str().to_owned()),
        ("may order", listed(&entry.competences, "nothing")),
        ("keys", listed(&entry.keys, "nothing")),
        ("seals", listed(&entry.seals, "nothing")),
        ("contact", entry.callback_contact.clone()),
        ("officers", officers.collect::<Vec<_>>().join("; ")),
        ("digest", entry.digest().to_string()),
    ]
}

fn fields(row: &RegisteredAuthority, entry: &AuthorityEntry) -> Vec<(&'static str, String)> {
    let called = row.callback.as_ref().map_or_else(
        || "none".to_owned(),
        |call| format!("{} at {}: {}", call.by, call.at, call.finding),
    );
    let mut fields = entry_fields(entry);
    fields.extend([
        ("call-back", called),
        ("proposed by", row.proposed_by.to_string()),
        ("confirmed by", row.confirmed_by.to_string()),
        ("since", row.since.to_string()),
    ]);
    fields
}
