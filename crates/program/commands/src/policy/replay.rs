//! `bailiwick policy test|simulate`: replays past requests against a policy or a draft.

use std::path::Path;

use bailiwick_casework::files;
use bailiwick_daemon::failure::Failure;
use bailiwick_policy::Policy;
use bailiwick_policy::replay::{PastRequest, parse_past_requests};
use serde::Serialize;

use super::load;
use crate::output::Output;

/// A past request that a policy decides differently than expected, or differently than another
/// version of the policy.
#[derive(Serialize)]
struct ChangedDecision {
    request: String,
    current: String,
    draft: String,
    why: String,
}

/// Reads past requests. Returns those whose terms the policy sets, and the number of
/// the others.
fn read(path: &Path, policy: &Policy) -> Result<(Vec<PastRequest>, usize), Failure> {
    let all = files::parse(path, parse_past_requests)?;
    let count = all.len();
    let kept: Vec<_> = all
        .into_iter()
        .filter(|past| past.is_under(policy))
        .collect();
    if kept.is_empty() {
        return Err(Failure::usage(
            "nothing was replayed",
            format!(
                "none of the {count} requests belongs to {}",
                policy.jurisdiction()
            ),
            "give a file with requests of the policy's forum",
        ));
    }

    let others = count - kept.len();
    Ok((kept, others))
}

fn explain_decision(past: &PastRequest, policy: &Policy) -> String {
    match past.evaluate(policy).objection() {
        Some((_, reason)) => reason,
        None => "every rule passes".to_owned(),
    }
}

/// Prints a table of changed decisions. `headings` are the titles of the two decision columns.
fn show(changed: &[ChangedDecision], headings: [&'static str; 2], output: Output) {
    output.list(
        changed,
        &[
            ("request", |row| row.request.clone()),
            (headings[0], |row| row.current.clone()),
            (headings[1], |row| row.draft.clone()),
            ("why", |row| row.why.clone()),
        ],
    );
}

/// Replays past requests against a draft policy, and shows which it would decide differently.
///
/// # Errors
/// [`Failure`] (usage) when a file is wrong or the policies belong to different jurisdictions.
pub(super) fn simulate(
    current: &Path,
    draft: &Path,
    requests: &Path,
    output: Output,
) -> Result<(), Failure> {
    let (_, current) = load(current)?;
    let (_, draft) = load(draft)?;
    if current.jurisdiction() != draft.jurisdiction() {
        return Err(Failure::usage(
            "nothing was replayed",
            "the policies belong to different jurisdictions",
            "give two versions of one jurisdiction's policy",
        ));
    }

    let (past, others) = read(requests, &current)?;
    let changed: Vec<ChangedDecision> = past
        .iter()
        .filter_map(|past| {
            let was = past.evaluate(&current).disposition();
            let is = past.evaluate(&draft).disposition();
            (was != is).then(|| ChangedDecision {
                request: past.label().to_owned(),
                current: was.to_string(),
                draft: is.to_string(),
                why: explain_decision(past, &draft),
            })
        })
        .collect();
    show(&changed, ["current", "draft"], output);

    output.say(&format!(
        "{} of {} requests would be decided differently; {others} belong to other forums.",
        changed.len(),
        past.len()
    ));
    Ok(())
}

/// Checks that a policy decides each past request as the requests file expects.
///
/// # Errors
/// [`Failure`] (refused) when a decision differs from the expected one.
pub(super) fn test(policy: &Path, requests: &Path, output: Output) -> Result<(), Failure> {
    let (_, policy) = load(policy)?;
    let (past, _) = read(requests, &policy)?;
    let expecting = past.iter().filter(|past| past.expected().is_some());
    let count = expecting.clone().count();
    let wrong: Vec<ChangedDecision> = expecting
        .filter_map(|past| {
            let is = past.evaluate(&policy).disposition().to_string();
            let expected = past.expected().unwrap_or_default();
            (is != expected).then(|| ChangedDecision {
                request: past.label().to_owned(),
                current: expected.to_owned(),
                draft: is,
                why: explain_decision(past, &policy),
            })
        })
        .collect();

    if count == 0 {
        return Err(Failure::usage(
            "nothing was tested",
            "no request in the file states its expected result",
            "add `expected` to its requests",
        ));
    }

    if wrong.is_empty() {
        output.fields(&[
            ("requests", count.to_string()),
            ("as expected", "all".to_owned()),
        ]);
        return Ok(());
    }

    show(&wrong, ["expected", "is"], output);
    Err(Failure::refused(
        format!(
            "{} of {count} requests are not handled as expected",
            wrong.len()
        ),
        "either the policy or the expectation is wrong",
        "check the named rule in `bailiwick policy show`",
    ))
}
