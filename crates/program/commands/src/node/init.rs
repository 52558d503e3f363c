//! `bailiwick node init`: makes the private keys of a host or person, and writes its card. Keys
//! that are already in the folder are kept, so the command can be repeated.

use std::net::Ipv6Addr;
use std::path::{Path, PathBuf};

use bailiwick_casework::files::write_new;
use bailiwick_ceremony::authority::{new_tls_key, signing_request};
use bailiwick_ceremony::{Card, EncryptionKey, Kind};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{create_private_folder, read_secret, read_signing_key, write_secret};
use bailiwick_daemon::joined::{MemberFolder, NODE_FILE, NodeFile, paths};
use bailiwick_envelope::IdentityKey;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Name, Region};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};

use super::system::{self, CONFIGURATION, STATE};
use super::{console, personal_folder};
use crate::org::folder::{refusal, write_public};
use crate::output::{Output, print};

const WHAT: &str = "no card was written";

/// `bailiwick node init`.
#[derive(Clone, Debug, Args)]
pub struct InitOptions {
    /// The role.
    #[arg(value_name = "ROLE", value_parser = kinds())]
    pub kind: Kind,
    /// The id, which must be unique in both organisations.
    pub name: Name,
    /// For a vault: its region.
    #[arg(long, required_if_eq("kind", "vault"))]
    pub region: Option<Region>,
    /// For a vault, an edge or a desk: the host name or address at which it is reached.
    #[arg(long, value_name = "HOST[:PORT]")]
    #[arg(required_if_eq_any([("kind", "vault"), ("kind", "edge"), ("kind", "desk")]))]
    pub address: Option<String>,
    /// For a reviewer: the approver for which the person decides.
    #[arg(
        long = "for",
        value_name = "APPROVER",
        required_if_eq("kind", "reviewer")
    )]
    pub approver: Option<Name>,
    /// For a reviewer: also make statements about cases, such as call-backs.
    #[arg(long)]
    pub caseworker: bool,
    /// For a recipient: receive only for this authority; may be repeated.
    #[arg(long = "authority", value_name = "NAME")]
    pub authorities: Vec<Name>,
    /// For a recipient: also receive the results of searches.
    #[arg(long)]
    pub searches: bool,
    /// For a backend: also call the desk's API.
    #[arg(long)]
    pub calls_desk: bool,
    /// For a backend: only store records, and never end a number or delete an account.
    #[arg(long, conflicts_with = "calls_desk")]
    pub store_only: bool,
    /// For an approver or a desk: set up its console at this address now, to enrol passkeys before
    /// the first bundle.
    #[arg(long, value_name = "URL")]
    pub console: Option<String>,
    /// A copy of your organisation's settings.toml, which says how that console listens.
    #[arg(long, value_name = "FILE", requires = "console")]
    pub settings: Option<PathBuf>,
    /// The folder for the keys; /etc/bailiwick for services and ~/.config/bailiwick for others.
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
    /// The file for the card, or - to print only the card; NAME.card by default.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

fn kinds() -> impl TypedValueParser<Value = Kind> {
    PossibleValuesParser::new(Kind::ALL.map(Kind::as_str))
        .try_map(|word| Kind::from_word(&word).ok_or("unknown role"))
}

pub(super) fn run(options: &InitOptions, output: Output) -> Result<(), Failure> {
    let InitOptions { kind, name, .. } = options;
    console::check_role(*kind, options.console.as_deref(), WHAT)?;
    let folder = match &options.dir {
        Some(dir) => std::path::absolute(dir).for_file(dir)?,
        None if kind.is_service() => PathBuf::from(CONFIGURATION),
        None => personal_folder()?,
    };

    let organisation = joined_organisation_key(&folder, options)?;
    let is_system = folder == Path::new(CONFIGURATION);
    let state = is_system.then(|| PathBuf::from(STATE));
    let paths = paths(&folder, state.as_deref().unwrap_or(&folder), *kind);
    if is_system {
        system::create_folders()?;
    }

    let mut private = vec![paths.tls_key.clone(), paths.identity_key.clone()];
    private.extend(kind.fetches_bundles().then(|| paths.encryption_key.clone()));
    private.extend((*kind == Kind::Approver).then(|| paths.wrapping_key.clone()));
    create_private_folder(&folder.join("tls")).for_file(&folder)?;
    if kind.is_service() {
        create_private_folder(&paths.data).for_file(&paths.data)?;
    }

    for path in private.iter().filter(|path| !path.exists()) {
        if *path == paths.tls_key {
            write_new(path, new_tls_key().map_err(refusal(WHAT))?.as_bytes())?;
        } else {
            write_secret(path, &bailiwick_random::bytes::<32>()).for_file(path)?;
        }
    }

    if is_system {
        private.extend(kind.is_service().then(|| paths.data.clone()));
        system::give_to_service(&private)?;
    }

    let key = read_signing_key(&paths.identity_key).for_file(&paths.identity_key)?;
    let encryption = kind
        .has_encryption_key()
        .then(|| public_encryption_key(&paths.encryption_key))
        .transpose()?;
    let card = Card {
        kind: *kind,
        name: name.clone(),
        region: options.region.clone(),
        address: options
            .address
            .as_deref()
            .map(|address| with_port(address, *kind)),
        approver: options.approver.clone(),
        caseworker: options.caseworker,
        authorities: options.authorities.clone(),
        searches: options.searches,
        calls_desk: options.calls_desk,
        store_only: options.store_only,
        identity: IdentityKey::of(&key),
        encryption,
        request: with_bundle_key(request(&paths.tls_key, name)?, *kind, &paths.encryption_key)?,
    };

    let text = card
        .sign(&key)
        .map_err(|error| Failure::usage(WHAT, error.to_string(), "correct the options"))?;
    let node = NodeFile {
        name: name.clone(),
        kind: *kind,
        identity: card.identity,
        state,
        organisation,
    };
    let node = toml::to_string(&node).for_file(&folder)?;
    write_public(&folder.join(NODE_FILE), &node)?;

    let console = options
        .console
        .as_deref()
        .map(|origin| console::add_before_bundle(&folder, origin, options.settings.as_deref()))
        .transpose()?;

    let out = options
        .out
        .clone()
        .unwrap_or_else(|| format!("{name}.card").into());
    if out == Path::new("-") {
        print(text.trim_end());
        return Ok(());
    }

    write_public(&out, &text)?;
    let mut fields = vec![
        ("keys", folder.display().to_string()),
        ("card", out.display().to_string()),
        ("code", card.code().to_string()),
    ];
    fields.extend(console.map(|path| ("console", path.display().to_string())));
    output.fields(&fields);

    Ok(())
}

/// Returns the key of the organisation that the folder's member has joined, if it has.
///
/// # Errors
/// Fails if the folder belongs to another member.
fn joined_organisation_key(
    folder: &Path,
    options: &InitOptions,
) -> Result<Option<IdentityKey>, Failure> {
    if !folder.join(NODE_FILE).exists() {
        return Ok(None);
    }

    let node = MemberFolder::open(folder)?.node;
    if node.kind == options.kind && node.name == options.name {
        return Ok(node.organisation);
    }

    Err(Failure::usage(
        WHAT,
        format!(
            "{} holds the keys of {} {}",
            folder.display(),
            node.kind,
            node.name
        ),
        "give each role a folder of its own with --dir",
    ))
}

/// Returns the signing request for a TLS key. It is kept, so that a repeated command shows the same
/// code, and so that an organisation's own issuer can use it.
fn request(key: &Path, name: &Name) -> Result<String, Failure> {
    let path = key.with_file_name("request.pem");
    if !path.exists() {
        let private = std::fs::read_to_string(key).for_file(key)?;
        let request = signing_request(&private, name.as_str()).for_file(key)?;
        write_public(&path, &request)?;
    }
    std::fs::read_to_string(&path).for_file(&path)
}

fn public_encryption_key(path: &Path) -> Result<EncryptionKey, Failure> {
    let seed = read_secret(path).for_file(path)?;
    Ok(EncryptionKey(
        DecapsulationKey::from_bytes(&seed).encapsulation_key(),
    ))
}

/// Returns a card's `request`. For a role whose card has no other place for it, that includes the
/// public key of the file `encryption_key`, to which bundles are encrypted.
pub(super) fn with_bundle_key(
    request: String,
    kind: Kind,
    encryption_key: &Path,
) -> Result<String, Failure> {
    if kind.has_encryption_key() || !kind.fetches_bundles() {
        return Ok(request);
    }
    Ok(public_encryption_key(encryption_key)?.append_to(&request))
}

/// Adds the role's usual port to an address that has none.
fn with_port(address: &str, kind: Kind) -> String {
    let bare = address.trim_matches(['[', ']']);
    match kind.port() {
        Some(port) if bare.parse::<Ipv6Addr>().is_ok() => format!("[{bare}]:{port}"),
        Some(port) if !address.contains(':') => format!("{address}:{port}"),
        _ => address.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_without_a_port_gets_the_usual_one() {
        for (given, expected) in [
            ("vault-1.example.org", "vault-1.example.org:7411"),
            ("192.0.2.1:9000", "192.0.2.1:9000"),
            ("2001:db8::1", "[2001:db8::1]:7411"),
            ("[2001:db8::1]", "[2001:db8::1]:7411"),
            ("[2001:db8::1]:9000", "[2001:db8::1]:9000"),
        ] {
            assert_eq!(with_port(given, Kind::Vault), expected);
        }
    }
}
