//! `bailiwick review queue` and `request list --open`: requests that wait for a decision, the most
//! urgent first.

use std::collections::BTreeMap;

use bailiwick_api::desk::QueueReply;
use bailiwick_api::queue::{QueueEntry, Seat, Urgency};
use bailiwick_casework::profile::Profile;
use bailiwick_casework::review::queue::{
    categorise, categorise_last_addresses, is_last_address_traffic,
};
use bailiwick_client::queue::{Queue, QueueAsk, review_queue};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::Policy;
use bailiwick_release_checks::trust::TrustFile;
use bailiwick_service::failure::{OrFail, ToFailure};
use bailiwick_types::{Jurisdiction, Role, Timestamp};
use clap::Args;

use crate::caller::Caller;
use crate::display::time_left;
use crate::output::Output;

/// `bailiwick review queue`.
#[derive(Clone, Debug, Args)]
pub struct QueueOptions {
    /// Only this custody jurisdiction; may be repeated. Defaults to all.
    #[arg(long = "jurisdiction", value_name = "CODE")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// Only requests that this profile's reviewer has not decided yet.
    #[arg(long)]
    pub mine: bool,
    /// How many requests to show at most.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub limit: u32,
    /// Continue after an earlier page: the value of its `next`.
    #[arg(long, value_name = "NEXT")]
    pub after: Option<bailiwick_client::queue::Bookmark>,
}

/// How many requests `request list --open` shows at most.
const PAGE: u32 = 1000;

/// Shows one page of the requests that wait for a decision.
///
/// # Errors
/// [`Failure`] when no jurisdiction answers, or with `--mine` when the profile has no reviewer.
pub async fn run(caller: &Caller, options: &QueueOptions) -> Result<(), Failure> {
    let seat = if options.mine {
        caller.profile.reviewer.as_ref().map(|section| Seat {
            role: section.role,
            slot: section.slot,
        })
    } else {
        None
    };

    if options.mine && seat.is_none() {
        return Err(bailiwick_casework::profile::missing(
            "reviewer",
            "a reviewer",
        ));
    }

    let ask = QueueAsk {
        jurisdictions: options.jurisdictions.clone(),
        after: options.after,
        limit: options.limit,
        seat,
    };
    show(caller, &ask).await
}

/// Shows all requests of one jurisdiction that wait for a decision.
///
/// # Errors
/// [`Failure`] when the jurisdiction does not answer.
pub async fn show_open(caller: &Caller, jurisdiction: Jurisdiction) -> Result<(), Failure> {
    let ask = QueueAsk {
        jurisdictions: vec![jurisdiction],
        limit: PAGE,
        ..QueueAsk::default()
    };
    show(caller, &ask).await
}

async fn show(caller: &Caller, ask: &QueueAsk) -> Result<(), Failure> {
    let what = "could not read the queue";
    let mut queue = review_queue(&caller.cluster, ask).await.or_fail(what)?;
    if let Some((_, error)) = queue.missing.first()
        && queue.missing.len() == ask.jurisdictions.len().max(1)
        && queue.entries.is_empty()
    {
        return Err(error.to_failure(what));
    }

    for (jurisdiction, error) in &queue.missing {
        terminal::note(&format!("{jurisdiction} is missing: {error}"));
    }

    let mut policies = BTreeMap::new();
    for entry in &mut queue.entries {
        let (forum, custody) = (entry.forum, entry.jurisdiction);
        let policy = policies.entry((forum, custody)).or_insert_with(|| {
            forum_policy(&caller.profile, forum).or_else(|| {
                forum_policy(&caller.profile, custody).filter(|policy| policy.stands_in_for(forum))
            })
        });

        // Without the forum's policy, the legal category is derived from the stated purpose alone.
        categorise(entry, policy.as_ref());
    }

    categorise_last_addresses(&caller.cluster, &mut queue.entries, |entry| {
        policies[&(entry.forum, entry.jurisdiction)]
            .as_ref()
            .is_some_and(is_last_address_traffic)
    })
    .await;
    print(queue, caller.output);

    Ok(())
}

/// Reads a forum's policy. A reviewer's profile has no folder of policies, so it is then the copy
/// that the trust file names.
fn forum_policy(profile: &Profile, forum: Jurisdiction) -> Option<Policy> {
    profile.policy(forum, None).ok().or_else(|| {
        let file = profile.trust.as_ref()?;
        let trust = TrustFile::parse(&std::fs::read_to_string(file).ok()?).ok()?;
        let reference = trust
            .jurisdictions()
            .flat_map(|section| section.policies())
            .find(|reference| reference.jurisdiction == forum)?;
        let path = file.parent()?.join(&reference.path);
        profile.policy(forum, Some(&path)).ok()
    })
}

fn print(queue: Queue, output: Output) {
    let shown = QueueReply {
        open: queue.open,
        overdue: queue.overdue,
        next: queue.next.map(|next| next.to_string()),
        missing: queue
            .missing
            .iter()
            .map(|(jurisdiction, _)| *jurisdiction)
            .collect(),
        requests: queue.entries,
    };
    if output.is_json() {
        output.document(&shown, String::new);
        return;
    }

    let now = bailiwick_client::now();
    if let Some(first) = shown.requests.first() {
        terminal::note(&describe_next_step(first, now));
    }

    output.list(
        &shown.requests,
        &[
            ("due", |entry| {
                time_left(entry.due.0, bailiwick_client::now())
            }),
            ("priority", |entry| format_priority(entry).to_owned()),
            ("state", |entry| entry.state.as_str().to_owned()),
            ("custody", |entry| entry.jurisdiction.to_string()),
            ("forum", |entry| entry.forum.to_string()),
            ("authority", |entry| entry.authority.to_string()),
            ("reference", |entry| entry.reference.clone()),
            ("category", |entry| match entry.purpose {
                Purpose::Search => "search".to_owned(),
                _ => entry.category.as_str().to_owned(),
            }),
            ("found", |entry| match entry.purpose {
                Purpose::Search => "-".to_owned(),
                _ => entry.count.to_string(),
            }),
            ("still to decide", still_to_decide),
            ("request", |entry| entry.id.to_string()),
        ],
    );

    let open = shown.open;
    let overdue = shown.overdue;
    output.say(&format!("{open} open, {overdue} overdue"));
    if let Some(next) = shown.next {
        output.say(&format!("more: --after {next}"));
    }
}

/// Describes the next step for a request that waits for a decision, who must take it, and by when.
fn describe_next_step(entry: &QueueEntry, now: Timestamp) -> String {
    let QueueEntry {
        authority,
        reference,
        jurisdiction,
        ..
    } = entry;
    let urgency = match entry.priority {
        Some(Urgency::Emergency) => "EMERGENCY, ",
        _ => "",
    };
    let due = time_left(entry.due.0, now);
    let awaited = entry.waits_for.join(", ");
    format!("next: {urgency}{authority}, {reference} in {jurisdiction} ({due}): {awaited}")
}

/// Formats an order's priority. An emergency is in capitals so that it stands out.
fn format_priority(entry: &QueueEntry) -> &'static str {
    match entry.priority {
        Some(Urgency::Emergency) => "EMERGENCY",
        Some(priority) => priority.as_str(),
        None => "-",
    }
}

/// Formats the approvals that are still needed, for example as
/// `1 of workflow 1, 3; 2 of legal-review 1, 2, 3`.
fn still_to_decide(entry: &QueueEntry) -> String {
    if entry.needed.is_empty() {
        return entry.waits_for.join(", ");
    }

    let slots = |role: Role| {
        let slots: Vec<_> = entry
            .undecided
            .iter()
            .filter(|seat| seat.role == role)
            .map(|seat| seat.slot.to_string())
            .collect();
        slots.join(", ")
    };

    let committees: Vec<_> = entry
        .needed
        .iter()
        .map(|needed| {
            format!(
                "{} of {} {}",
                needed.approvals,
                needed.role,
                slots(needed.role)
            )
        })
        .collect();
    committees.join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reviewer_gets_the_policy_that_the_trust_file_names() {
        let path = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../../config/profile-reviewer.toml"
        );
        let profile = Profile::load(std::path::Path::new(path)).expect("a profile");
        let policy = |code: &str| forum_policy(&profile, code.parse().expect("a state"));
        assert!(profile.policies.is_none());
        assert!(policy("FR").is_some() && policy("US").is_none());
    }
}
