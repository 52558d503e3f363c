//! `bailiwick erase status`: shows, for each key period that is due, which approvers have attested
//! that they destroyed its keys and which have not.
//!
//! The command does not rely on the cluster. It verifies each attestation against a key certificate
//! that the user's own trust file accepts.

use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{erasure, rosters};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::certificate::{Member, VerifiedCertificate};
use bailiwick_envelope::closing::PeriodEnd;
use bailiwick_envelope::erasure::{ShredState, ShredStatus, shred_status};
use bailiwick_envelope::offer::LoggedUpdate;
use bailiwick_envelope::roster::Roster;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Digest, Jurisdiction, Name, Role, Slot, Timestamp};
use serde::Serialize;

use crate::caller::Caller;

#[derive(Serialize)]
struct Row {
    period: String,
    sealed_until: String,
    erase_by: String,
    state: String,
    /// The approvers that have not attested that they destroyed the period's keys.
    missing: Vec<String>,
    /// The number of open holds that cover records of the period.
    holds: usize,
    records_gone: Option<String>,
}

/// Prints the erasure status of a jurisdiction's key periods.
///
/// # Errors
/// [`Failure`] when the cluster does not answer, or its certificates are not trusted.
pub(super) async fn show(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    all: bool,
) -> Result<(), Failure> {
    let trust = caller.profile.trust_file()?;
    let now = bailiwick_client::now();
    let what = format!("could not read the key periods of {jurisdiction}");
    let certificates = read_certificates(&caller.cluster, &trust, jurisdiction, now)
        .await
        .or_fail(&what)?;

    let periods = erasure::read_erasures(&caller.cluster, jurisdiction)
        .await
        .or_fail(&what)?;
    let updates = rosters::read_updates(&caller.cluster, jurisdiction)
        .await
        .or_fail(&what)?;
    let rows: Vec<Row> = periods
        .iter()
        .filter(|end| all || is_due(end, now))
        .map(|end| row(end, &certificates, &updates, now))
        .collect();
    caller.output.list(
        &rows,
        &[
            ("period", |row| row.period.clone()),
            ("sealed until", |row| row.sealed_until.clone()),
            ("erase by", |row| row.erase_by.clone()),
            ("state", |row| row.state.clone()),
            ("missing", |row| row.missing.join(", ")),
            ("holds", |row| row.holds.to_string()),
        ],
    );

    if rows.is_empty() {
        caller
            .output
            .say("No keys are due for destruction. Use --all to list later periods as well.");
    }

    Ok(())
}

/// Returns whether a period's keys are due for destruction. The keys of a lasting period are due as
/// soon as it has no phone numbers left.
fn is_due(end: &PeriodEnd, now: Timestamp) -> bool {
    end.erase_by <= now || end.closed.is_some()
}

fn row(
    end: &PeriodEnd,
    certificates: &[VerifiedCertificate],
    updates: &[LoggedUpdate],
    now: Timestamp,
) -> Row {
    // A slot counts as attested once all of its past and present approvers have attested.
    let roster = certificates
        .iter()
        .find(|known| known.id() == end.certificate)
        .map(|certificate| rosters::roster(certificate, updates));
    let status = roster
        .as_ref()
        .and_then(|roster| shred_status(roster, end.kid, &end.attested));

    let state = match &status {
        _ if !is_due(end, now) => "not due".to_owned(),
        Some(status) => describe_state(status, end),
        None => "no trusted certificate covers it".to_owned(),
    };

    let missing = match (&roster, &status) {
        (Some(roster), Some(status)) if is_due(end, now) => {
            possible_key_holders(roster, status, end)
        }
        _ => Vec::new(),
    };

    let holds = end.closed.as_ref();
    Row {
        period: Digest(end.kid.0).short(),
        sealed_until: end.not_after.to_string(),
        erase_by: end.erase_by.to_string(),
        state,
        missing,
        holds: holds.map_or(0, |closed| closed.holds.len() + closed.others as usize),
        records_gone: end.shredded.map(|at| at.to_string()),
    }
}

fn describe_state(status: &ShredStatus, end: &PeriodEnd) -> String {
    let gone = match end.shredded {
        Some(_) => ", records gone",
        None => "",
    };
    match status.state {
        ShredState::Readable => "READABLE: keys are overdue for destruction".to_owned(),
        ShredState::UnreadableIfNobodyLied(role) => {
            format!("unreadable if no {role} member lied{gone}")
        }
        ShredState::Shredded(role) => format!("shredded: all {role} members attested{gone}"),
    }
}

/// Returns the names of all approvers that may still hold the period's keys, including successors
/// of a slot's original approver.
fn possible_key_holders(roster: &Roster, status: &ShredStatus, end: &PeriodEnd) -> Vec<String> {
    let has_attested = |member: &Member| {
        end.attested.iter().any(|attestation| {
            attestation.kid == end.kid && attestation.verify(&member.identity).is_ok()
        })
    };
    let of_slot = |(role, slot): (Role, Slot)| {
        let occupants = roster
            .occupants(role, slot)
            .map(|member| (&member.name, has_attested(member)));
        without_attestation(occupants)
    };

    status
        .roles
        .iter()
        .flat_map(|role| role.missing.slots().map(|slot| (role.role, slot)))
        .flat_map(of_slot)
        .collect()
}

/// Returns the past and present approvers of a slot that have not attested, with the present one
/// last.
fn without_attestation<'a>(occupants: impl Iterator<Item = (&'a Name, bool)>) -> Vec<String> {
    let mut occupants = occupants.peekable();
    let mut silent = Vec::new();
    while let Some((name, has_attested)) = occupants.next() {
        let left = if occupants.peek().is_some() {
            " (left)"
        } else {
            ""
        };
        if !has_attested {
            silent.push(format!("{name}{left}"));
        }
    }
    silent
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The key certificate names only a slot's original approver, but the operator must find the
    /// machine that actually still has the keys.
    #[test]
    fn successor_without_attestation_is_listed_by_its_own_name() {
        let [first, second] = ["legal-2", "legal-5"].map(|name| name.parse().expect("a name"));
        let of =
            |attested: [bool; 2]| without_attestation([&first, &second].into_iter().zip(attested));
        assert_eq!(of([true, false]), ["legal-5"]);
        assert_eq!(of([false, true]), ["legal-2 (left)"]);
        assert_eq!(of([false, false]), ["legal-2 (left)", "legal-5"]);
        assert_eq!(
            without_attestation([(&first, false)].into_iter()),
            ["legal-2"]
        );
    }
}
