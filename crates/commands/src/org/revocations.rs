//! `bailiwick org revocations`: signs the organisation's next revocation list, and gives it to the
//! vaults, from which every other process gets it. A timer runs this command every day.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_ceremony::LIST_DAYS;
use bailiwick_service::failure::{Failure, FailureKind, ForFile};
use bailiwick_service::{files, revocations};
use bailiwick_transport::{
    AuthorityFamily, ExchangeError, ExpectedPeer, TlsFiles, TlsIdentity, read_lists,
};
use bailiwick_types::{PeerRole, Timestamp};
use futures::future::join_all;

use super::folder::{OrgFolder, refusal};
use crate::output::{Output, listed, note};
use crate::runtime::block_on;

const WHAT: &str = "no revocation list was published";
const DAY: Duration = Duration::from_secs(86_400);
/// How many days before a member's certificate expires the command begins to warn.
const NOTICE_DAYS: u32 = 60;
/// How often the lists are offered before a vault counts as having refused them.
const ROUNDS: usize = 3;

pub(super) fn run(mut folder: OrgFolder, output: Output) -> Result<(), Failure> {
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
    let (tls, vaults) = publisher(&folder, &roster_list.unwrap_or_default(), now)?;
    // A folder that was restored from an older copy lacks the later revocations. A vault therefore gets
    // the new list only after it has shown the one in force.
    let (mut answered, mut outcomes) = (Vec::new(), Vec::new());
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
    let list = (folder.organisation.revocation_list(now)).map_err(refusal(WHAT))?;
    // The list's number is saved first, so that it is never used twice.
    folder.save()?;
    let (tls, _) = publisher(&folder, &list.unwrap_or_default(), now)?;
    outcomes.extend(block_on(async { Ok(publish(&tls, &answered).await) })?);
    if outcomes.iter().any(|(_, outcome)| outcome.is_ok()) {
        // The next command compares its clock with these lists.
        tls.save_kept_lists();
    }
    // The timer runs as the folder's owner, and must be able to read what root has kept.
    let kept = folder.private().join(revocations::KEPT_LISTS);
    files::optional(files::give_to_folder_owner(&kept)).for_file(&kept)?;
    let mut accepted = Vec::new();
    for (address, outcome) in outcomes {
        match outcome {
            Ok(()) => accepted.push(address),
            Err(error) => note(&format!("warning: the vault at {address}: {error}")),
        }
    }
    let expiring = folder
        .organisation
        .expiring_before(now.plus(DAY * NOTICE_DAYS));
    if !expiring.is_empty() {
        note(&format!(
            "warning: the certificates of {} expire within {NOTICE_DAYS} days: run `bailiwick org \
             renew`, and hand out the bundle",
            listed(expiring, "")
        ));
    }
    // One vault would pass the list on, but a faulty one might only say that it has it.
    if 2 * accepted.len() <= vaults.len() {
        return Err(Failure::new(
            FailureKind::Unreachable,
            "the revocation list may not reach every process",
            format!(
                "only {} of {} vaults have confirmed it",
                accepted.len(),
                vaults.len()
            ),
            "check that this machine can reach the vaults, and run the command again",
        ));
    }
    output.fields(&[
        (
            "published",
            format!("to {} of {} vaults", accepted.len(), vaults.len()),
        ),
        ("valid", format!("{LIST_DAYS} days")),
    ]);
    Ok(())
}

/// Returns the lists that each vault uses.
async fn read_from_all(
    tls: &Arc<TlsIdentity>,
    vaults: &[String],
) -> Vec<(String, Result<Vec<String>, ExchangeError>)> {
    let expected = ExpectedPeer::vault();
    let readings = (vaults.iter()).map(|address| read_lists(tls, address, &expected));
    let replies = join_all(readings).await;
    vaults.iter().cloned().zip(replies).collect()
}

/// Gives the lists to the vaults, and returns each vault's outcome.
///
/// The other organisation's next list may be spreading at the same time, so that a vault and this
/// command end an exchange with different editions of it. Another round settles that.
async fn publish(
    tls: &Arc<TlsIdentity>,
    vaults: &[String],
) -> Vec<(String, Result<(), ExchangeError>)> {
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

/// Returns a short-lived TLS identity that has `list`, and the addresses of the vaults.
fn publisher(
    folder: &OrgFolder,
    list: &str,
    now: Timestamp,
) -> Result<(Arc<TlsIdentity>, Vec<String>), Failure> {
    let organisation = &folder.organisation;
    let (Some(rosters), Some(other_list)) = (
        organisation.rosters(),
        organisation
            .peer()
            .and_then(|peer| peer.revocations.as_ref()),
    ) else {
        return Err(Failure::usage(
            WHAT,
            "services check lists only once both organisations have one",
            "accept a roster of the other organisation that has a list, with `bailiwick org trust`",
        ));
    };
    let (certificate, key) = organisation
        .publisher(now, &mut bailiwick_random::rng())
        .map_err(refusal(WHAT))?;
    let temporary = folder.private().join("publisher");
    files::create_private_folder(&temporary).for_file(&temporary)?;
    let write = |name: &str, text: &str| {
        let path = temporary.join(name);
        files::place(&path, text.as_bytes())
            .for_file(&path)
            .map(|()| path)
    };
    let tls_files = TlsFiles {
        certificate: write("certificate.pem", &certificate)?,
        key: write("key.pem", &key)?,
        authorities: write("workflow.pem", &rosters.provider.authority)?,
        families: vec![AuthorityFamily {
            roles: vec![PeerRole::ApproverLegalReview],
            authorities: write("legal-review.pem", &rosters.counsel.authority)?,
        }],
        revocations: Some(write("lists.pem", &format!("{list}\n{other_list}"))?),
    };
    let domain = organisation.roster().trust_domain.clone();
    let kept = folder.private().join(revocations::KEPT_LISTS);
    let loaded = TlsIdentity::load_with_kept_lists(tls_files, domain, kept);
    std::fs::remove_dir_all(&temporary).for_file(&temporary)?;
    let vaults = rosters
        .provider
        .vaults()
        .into_iter()
        .map(|vault| vault.address);
    Ok((loaded.for_file(&temporary)?, vaults.collect()))
}
