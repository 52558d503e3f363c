//! `bailiwick org publish`: encrypts the organisation's newest bundle to its members, and gives it
//! to the vaults, from which the members fetch it.

use std::path::Path;
use std::time::Duration;

use bailiwick_ceremony::{Bundle, Card, SealedBundle};
use bailiwick_client::{Cluster, SendError};
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_daemon::publishing::{self, ASK_TIMEOUT, PART_TIMEOUT, PUBLISH_BUNDLE, UploadState};
use bailiwick_daemon::revocations;
use bailiwick_daemon::runtime::block_on;
use bailiwick_daemon::terminal::note;
use bailiwick_service::calls::LIST_APPROVERS;
use futures::future::join_all;

use super::courier;
use super::folder::{OrgFolder, refusal};
use super::publisher::Publisher;
use super::revocations::read_from_all;
use crate::output::{Output, listed};

const WHAT: &str = "no bundle was published";
/// The shortest limit that a daily revocation list meets without a warning from the services.
const DAILY_LIMIT: Duration = Duration::from_hours(37);

pub(super) fn run(path: &Path, output: Output) -> Result<(), Failure> {
    if let Some(courier) = courier::find(path)? {
        let bundle = courier.bundle().map_err(refusal(WHAT))?;
        let sealed = courier.sealed_bundle().ok_or_else(publishing_is_off)?;
        let list = courier
            .list(bailiwick_client::now())
            .map_err(|error| Failure::refused(WHAT, error.to_string(), courier::REMEDY))?;
        let publisher = Publisher::from_courier(&courier, path, WHAT)?;
        return publish(&publisher, list, &bundle, sealed, output);
    }

    let folder = OrgFolder::open(path)?;
    let (text, bundle) = newest_bundle(&folder)?;
    let key = &folder.organisation.keys().signing;
    let sealed =
        SealedBundle::seal(&text, key, &mut bailiwick_random::rng()).map_err(refusal(WHAT))?;
    let list = bundle.own.revocations.as_deref().unwrap_or_default();
    let publisher = Publisher::from_folder(&folder, WHAT)?;
    publish(&publisher, list, &bundle, &sealed, output)
}

/// Gives the vaults a revocation list of the bundle's version, and then the bundle.
fn publish(
    publisher: &Publisher,
    list: &str,
    bundle: &Bundle,
    sealed: &SealedBundle,
    output: Output,
) -> Result<(), Failure> {
    let tls = publisher.identity(list)?;
    let vaults = publisher.vaults();
    let outcomes = block_on(async {
        let lists: Vec<String> = read_from_all(&tls, &vaults)
            .await
            .into_iter()
            .flat_map(|(_, lists)| lists.unwrap_or_default())
            .collect();
        if bundle.is_outdated_by(&lists) {
            return Err(Failure::refused(
                WHAT,
                "this folder is an older copy, because the vaults know of a later version",
                "run `bailiwick org renew --catch-up FILE` with the newest bundle that one of your \
                 machines has accepted",
            ));
        }

        // This spreads the bundle's revocations, and replaces a list of the other organisation that
        // has ended. A vault that cannot be reached is reported below.
        revocations::publish(&tls, &vaults).await;

        let cluster = publishing::client(tls.clone());
        if sealed.is_plain() {
            ensure_upgraded(&cluster, &vaults).await?;
        }

        let uploads = vaults
            .iter()
            .map(|address| upload(&cluster, address, sealed));
        Ok(join_all(uploads).await)
    })?;

    publisher.give_kept_lists_to_owner()?;
    let mut stored = 0;
    for (address, outcome) in vaults.iter().zip(outcomes) {
        match outcome {
            Ok(()) => stored += 1,
            Err(reason) => note(&format!("warning: the vault at {address}: {reason}")),
        }
    }

    // A person's command waits only for a majority of the vaults.
    if 2 * stored <= vaults.len() {
        return Err(Failure::new(
            FailureKind::Unreachable,
            "the bundle may not reach every machine",
            format!("only {stored} of {} vaults have stored it", vaults.len()),
            "fix the causes that are listed and run the command again, or copy the bundle by hand",
        ));
    }

    if bundle
        .confirmation_limit()
        .is_some_and(|limit| limit < DAILY_LIMIT)
    {
        note(
            "warning: `confirm_within` is too short for one list a day: run `bailiwick org \
             revocations` more often, or your services will accept no decisions",
        );
    }

    let mut fields = vec![
        ("version", bundle.version().to_string()),
        (
            "published",
            format!("to {stored} of {} vaults", vaults.len()),
        ),
    ];

    let is_fetched_by = |card: &Card| {
        let role = card.kind.peer_role(bundle.own.committee);
        let can_read = sealed.is_plain() || card.bundle_key().is_some();
        card.kind.fetches_bundles() && sealed.is_offered_to(role) && can_read
    };
    let by_hand: Vec<_> = bundle
        .own
        .members
        .iter()
        .filter(|member| !is_fetched_by(&member.card) && !member.card.has_only_passkeys())
        .map(|member| &member.card.name)
        .collect();

    let keyless: Vec<_> = bundle
        .own
        .members_without_bundle_key()
        .map(|card| &card.name)
        .collect();
    if !keyless.is_empty() {
        let consequence = if sealed.is_plain() {
            "only TLS protects this bundle, and the vaults give it to no reviewer"
        } else {
            "they cannot fetch it"
        };

        note(&format!(
            "warning: {} have no key to which bundles can be encrypted, so {consequence}. Have each \
             run `bailiwick node renew`, and answer with `bailiwick org renew`",
            listed(keyless, "")
        ));
    }

    if !by_hand.is_empty() {
        fields.push(("by hand", listed(by_hand, "")));
    }

    output.fields(&fields);
    Ok(())
}

/// Reads the bundle that the folder has signed last, if its machines would fetch it.
fn newest_bundle(folder: &OrgFolder) -> Result<(String, Bundle), Failure> {
    let roster = folder.organisation.roster();
    let text = super::read(&folder.document_path("bundle"))?;
    let bundle = Bundle::verify(&text, Some(roster.key)).map_err(refusal(WHAT))?;
    if bundle.own.bundle_version() != roster.bundle_version() {
        let why = format!(
            "the bundle has version {}, but the roster has version {}",
            bundle.version(),
            roster.version
        );
        return Err(Failure::refused(WHAT, why, "run `bailiwick org renew`"));
    }
    if !bundle.has_published() {
        return Err(publishing_is_off());
    }
    Ok((text, bundle))
}

fn publishing_is_off() -> Failure {
    Failure::usage(
        WHAT,
        "publishing is off, so your machines take bundles only from their own folders",
        "add [publishing] with `confirm_within = \"10d\"` to settings.toml, run `bailiwick org \
         renew`, and copy that bundle to your machines by hand",
    )
}

/// Fails if a vault is too old to withhold a plain bundle from the other organisation. Every vault
/// that knows [`LIST_APPROVERS`] withholds it.
async fn ensure_upgraded(cluster: &Cluster, vaults: &[String]) -> Result<(), Failure> {
    for address in vaults {
        let call = cluster.send_to_node_within(address, LIST_APPROVERS, &(), ASK_TIMEOUT);
        // Such a vault speaks the protocol of release 1.7.0, so the handshake does not refuse it.
        if matches!(call.await, Err(SendError::TooOld(_))) {
            return Err(Failure::refused(
                WHAT,
                format!(
                    "the vault at {address} runs an earlier release, so it could not read this \
                     bundle, and would show it to the other organisation"
                ),
                "upgrade the vaults first, or copy the bundle by hand",
            ));
        }
    }
    Ok(())
}

/// Gives a vault the parts in order, until it has the bundle.
async fn upload(cluster: &Cluster, address: &str, sealed: &SealedBundle) -> Result<(), String> {
    for (index, part) in (0..).zip(&sealed.parts) {
        let message = (sealed.manifest.clone(), index, part.clone());
        let call = cluster.send_to_node_within(address, PUBLISH_BUNDLE, &message, PART_TIMEOUT);
        match call.await.map_err(|error| error.to_string())? {
            UploadState::Incomplete => {}
            UploadState::Stored => return Ok(()),
            UploadState::Refused(reason) => return Err(reason),
        }
    }
    Err("it has not stored the bundle".to_owned())
}
