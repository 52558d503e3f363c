//! `bailiwick org revocations`: signs the organisation's next revocation list, and gives it to the
//! vaults, from which every other process gets it. A timer runs this command every day. While the
//! organisation's folder is offline, the list comes from its courier's file.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_ceremony::{Courier, LIST_DAYS};
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::revocations;
use bailiwick_daemon::runtime::block_on;
use bailiwick_daemon::terminal::note;
use bailiwick_transport::{ExchangeError, ExpectedPeer, TlsIdentity, read_lists};
use futures::future::join_all;

use super::courier;
use super::folder::{OrgFolder, refusal};
use super::publisher::Publisher;
use crate::output::{Output, listed};

const WHAT: &str = "no revocation list was published";
const DAY: Duration = Duration::from_hours(24);
/// How many days before a member's certificate expires the command begins to warn.
const WARNING_DAYS: u32 = 60;
/// How often the lists are offered before a vault counts as having refused them.
const ROUNDS: usize = 3;

/// A vault's address, and whether it has taken the list.
type Outcome = (String, Result<(), ExchangeError>);

pub(super) fn run(folder: &Path, output: Output) -> Result<(), Failure> {
    match courier::find(folder)? {
        Some(courier) => give_due_list(&courier, folder, output),
        None => sign_next_list(OrgFolder::open(folder)?, output),
    }
}

fn give_due_list(courier: &Courier, folder: &Path, output: Output) -> Result<(), Failure> {
    let now = bailiwick_client::now();
    let list = courier
        .list(now)
        .map_err(|error| Failure::refused(WHAT, error.to_string(), courier::REMEDY))?;
    let publisher = Publisher::from_courier(courier, folder, WHAT)?;
    let outcomes = give_list(&publisher, list, &publisher.vaults())?;

    if courier.ends() < now.plus(DAY * WARNING_DAYS) {
        let ends = courier.ends();
        let remedy = courier::REMEDY;
        note(&format!(
            "warning: the courier's lists run out at {ends}: {remedy}"
        ));
    }

    let remedy = format!(
        "check that this machine can reach the vaults. Each new bundle revokes the courier, so {}",
        courier::REMEDY
    );
    report(outcomes, &remedy, output)
}

fn sign_next_list(mut folder: OrgFolder, output: Output) -> Result<(), Failure> {
    let now = bailiwick_client::now();
    folder.warn_of_clock_jump();
    if folder.organisation.keys().authority.is_none() {
        return Err(Failure::usage(
            WHAT,
            "your organisation has an issuer of its own",
            "put that issuer's list into revocations.pem, run `bailiwick org renew`, and copy the \
             bundle to any one service",
        ));
    }

    let roster_list = folder.organisation.roster().revocations.clone();
    let publisher = Publisher::from_folder(&folder, WHAT)?;
    let tls = publisher.identity(&roster_list.unwrap_or_default())?;
    let vaults = publisher.vaults();

    // A folder that was restored from an older copy lacks the later revocations. A vault therefore
    // gets the new list only after it has shown the one in force.
    let mut answered = Vec::new();
    let mut outcomes = Vec::new();

    let mut was_behind = false;
    for (address, reply) in block_on(async { Ok(read_from_all(&tls, &vaults).await) })? {
        match reply {
            Ok(lists) => {
                for list in &lists {
                    was_behind |= folder.organisation.continue_lists(list);
                }
                answered.push(address);
            }
            Err(error) => outcomes.push((address, Err(error))),
        }
    }

    if was_behind {
        folder.mark_outdated()?;
    }

    folder.warn_if_outdated();
    let list = folder
        .organisation
        .revocation_list(now)
        .map_err(refusal(WHAT))?;

    // The list's number is saved first, so that it is never used twice.
    folder.save()?;
    outcomes.extend(give_list(&publisher, &list.unwrap_or_default(), &answered)?);

    let expiring = folder
        .organisation
        .expiring_before(now.plus(DAY * WARNING_DAYS));
    if !expiring.is_empty() {
        note(&format!(
            "warning: the certificates of {} expire within {WARNING_DAYS} days: run `bailiwick org \
             renew`, and hand out the bundle",
            listed(expiring, "")
        ));
    }

    let remedy = "check that this machine can reach the vaults, and run the command again";
    report(outcomes, remedy, output)
}

/// Gives the organisation's list to these vaults, and keeps the lists in force.
fn give_list(
    publisher: &Publisher,
    list: &str,
    vaults: &[String],
) -> Result<Vec<Outcome>, Failure> {
    let tls = publisher.identity(list)?;
    let outcomes = block_on(async { Ok(publish(&tls, vaults).await) })?;
    if outcomes.iter().any(|(_, outcome)| outcome.is_ok()) {
        // The next command compares its clock with these lists.
        tls.save_kept_lists();
    }
    publisher.give_kept_lists_to_owner()?;
    Ok(outcomes)
}

/// Prints the outcomes at all vaults, and fails unless most of them have taken the list.
fn report(outcomes: Vec<Outcome>, remedy: &str, output: Output) -> Result<(), Failure> {
    let mut accepted = 0;
    let vaults = outcomes.len();
    for (address, outcome) in outcomes {
        match outcome {
            Ok(()) => accepted += 1,
            Err(error) => note(&format!("warning: the vault at {address}: {error}")),
        }
    }

    // One vault would pass the list on, but a faulty one might only say that it has it.
    if 2 * accepted <= vaults {
        return Err(Failure::new(
            FailureKind::Unreachable,
            "the revocation list may not reach every process",
            format!("only {accepted} of {vaults} vaults have confirmed it"),
            remedy,
        ));
    }

    output.fields(&[
        ("published", format!("to {accepted} of {vaults} vaults")),
        ("valid", format!("{LIST_DAYS} days")),
    ]);
    Ok(())
}

/// Returns the lists that each vault uses.
pub(super) async fn read_from_all(
    tls: &Arc<TlsIdentity>,
    vaults: &[String],
) -> Vec<(String, Result<Vec<String>, ExchangeError>)> {
    let expected = ExpectedPeer::vault();
    let readings = vaults
        .iter()
        .map(|address| read_lists(tls, address, &expected));
    let replies = join_all(readings).await;
    vaults.iter().cloned().zip(replies).collect()
}

/// Gives the lists to the vaults, and returns each vault's outcome.
///
/// The other organisation's next list may be spreading at the same time, so that a vault and this
/// command end an exchange with different editions of it. Another round settles that.
async fn publish(tls: &Arc<TlsIdentity>, vaults: &[String]) -> Vec<Outcome> {
    let mut outcomes = Vec::new();
    for _ in 0..ROUNDS {
        outcomes = revocations::publish(tls, vaults).await;
        if !outcomes
            .iter()
            .any(|(_, outcome)| matches!(outcome, Err(ExchangeError::NotAccepted(_))))
        {
            break;
        }
    }
    outcomes
}
