//! `bailiwick node renew`: makes a new TLS key on this machine, and asks the organisation for its
//! certificate. It also adds the key to which bundles are encrypted, if the card lacks it.
//!
//! The new key is added to the key file behind the one in use. A process takes the key that fits
//! its certificate, so it changes over by itself when the bundle with the new certificate arrives.

use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};

use bailiwick_ceremony::authority::{is_request_for, new_tls_key, signing_request};
use bailiwick_ceremony::{Bundle, Card, Renewal};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{self, read_signing_key};
use bailiwick_daemon::joined::{MemberFolder, MissingTlsKey, read_tls_keys};
use clap::Args;
use zeroize::Zeroizing;

use super::init::with_bundle_key;
use crate::org::folder::{refusal, write_public};
use crate::org::read;
use crate::output::Output;

const WHAT: &str = "no request was written";

/// `bailiwick node renew`.
#[derive(Clone, Debug, Args)]
pub struct RenewOptions {
    /// The folder that `bailiwick node init` used.
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
    /// The file for the request; NAME.renewal by default.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

pub(super) fn run(options: &RenewOptions, output: Output) -> Result<(), Failure> {
    let joined = super::join::open(options.dir.as_deref())?;
    let bundle = match joined.refresh() {
        // The request must name the key that the organisation has on record.
        Err(error) if error.is::<MissingTlsKey>() => {
            Bundle::verify(&read(&joined.offered)?, joined.node.organisation)
                .map_err(refusal(WHAT))?
        }
        refreshed => refreshed.and_then(|_| joined.accepted())?,
    };

    let name = &joined.node.name;
    if !bundle.certificates.contains_key(name) {
        let why = "your organisation has an issuer of its own";
        return Err(Failure::usage(WHAT, why, "renew the certificate there"));
    }

    let card = &bundle
        .member(name, joined.node.identity)
        .map_err(refusal(WHAT))?
        .card;
    let paths = joined.paths();
    let mut keys = needed_keys(&paths.tls_key, card)?;

    // A key that already waits for its certificate is kept, because its request may be under way.
    let accepted = joined.accepted()?;
    let certified = [
        Some(card),
        accepted.own.member(name).map(|member| &member.card),
    ];
    let is_certified = |key: &str| {
        certified
            .iter()
            .flatten()
            .any(|card| is_request_for(&card.request, key))
    };
    if keys.iter().all(|key| is_certified(key)) {
        keys.push(new_tls_key().map_err(refusal(WHAT))?);
    }

    write_keys(&paths.tls_key, &keys)?;
    let newest = &keys[keys.len() - 1];
    let request = signing_request(newest, name.as_str()).map_err(refusal(WHAT))?;

    // `node init` puts this request on any later card.
    write_public(&paths.tls_key.with_file_name("request.pem"), &request)?;
    if card.kind.fetches_bundles() && card.encryption.is_none() && !paths.encryption_key.exists() {
        let text = Zeroizing::new(hex::encode(bailiwick_random::bytes::<32>()) + "\n");
        place_like(&paths.encryption_key, &text, &paths.tls_key).for_file(&paths.encryption_key)?;
    }

    let request = with_bundle_key(request, card.kind, &paths.encryption_key)?;
    let identity = read_signing_key(&paths.identity_key).for_file(&paths.identity_key)?;
    let text = Renewal::sign(card, request, &identity).map_err(refusal(WHAT))?;
    let out = options
        .out
        .clone()
        .unwrap_or_else(|| format!("{name}.renewal").into());
    write_public(&out, &text)?;

    output.fields(&[
        ("key", paths.tls_key.display().to_string()),
        ("request", out.display().to_string()),
    ]);
    Ok(())
}

/// Deletes the keys that came before the one that `card` names. Other programs, such as a backend's
/// HTTP client, read only the first key in the file.
pub(super) fn delete_replaced_keys(joined: &MemberFolder, card: &Card) -> Result<(), Failure> {
    let path = joined.paths().tls_key;
    write_keys(&path, &needed_keys(&path, card)?)
}

/// Reads the key that `card` names, and any later one. If it names none of them, all are returned.
fn needed_keys(path: &Path, card: &Card) -> Result<Vec<Zeroizing<String>>, Failure> {
    let mut keys = read_tls_keys(path).for_file(path)?;
    let in_use = keys
        .iter()
        .position(|key| is_request_for(&card.request, key));
    Ok(keys.split_off(in_use.unwrap_or(0)))
}

/// Replaces the key file if its content changes.
fn write_keys(path: &Path, keys: &[Zeroizing<String>]) -> Result<(), Failure> {
    let text: Zeroizing<String> = Zeroizing::new(keys.iter().map(|key| key.as_str()).collect());
    if *Zeroizing::new(std::fs::read_to_string(path).for_file(path)?) == *text {
        return Ok(());
    }
    place_like(path, &text, path).for_file(path)
}

/// Writes a key file. It has the owner and the permissions of the file `model` before it takes its
/// place, because a running service may read it at any moment.
fn place_like(path: &Path, text: &str, model: &Path) -> std::io::Result<()> {
    let model = std::fs::metadata(model)?;
    let next = path.with_added_extension("next");
    files::place(&next, text.as_bytes())?;
    chown(&next, Some(model.uid()), Some(model.gid()))?;
    std::fs::set_permissions(&next, model.permissions())?;
    std::fs::rename(&next, path)?;
    files::sync_parent(path)
}
