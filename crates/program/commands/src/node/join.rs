//! `bailiwick node join`: accepts the organisation's bundle, and writes the configuration or
//! profile. The first run pins the organisation's key. Later runs accept only newer bundles with
//! that key or a rightful replacement of it, and pin the new key.

use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Bundle, CeremonyError, Kind};
use bailiwick_daemon::accepted_bundle;
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::joined::{BUNDLE_FILE, MemberFolder, NODE_FILE};
use bailiwick_daemon::terminal::note;
use bailiwick_service::config::vault::CACHE_MIB_PER_GROUP;
use clap::Args;

use super::console::{self, add_console, apply_console_settings};
use super::personal_folder;
use super::system::{self, CONFIGURATION};
use crate::confirmation::ensure_yes;
use crate::org::folder::{refusal, write_public};
use crate::org::read;
use crate::output::Output;

/// `bailiwick node join`.
#[derive(Clone, Debug, Args)]
pub struct JoinOptions {
    /// Your organisation's bundle; by default organisation.bundle in the folder of the keys.
    #[arg(value_name = "FILE")]
    pub bundle: Option<PathBuf>,
    /// Your organisation's code, from `bailiwick org show`. You are not asked then.
    #[arg(long)]
    pub code: Option<String>,
    /// The digest from `bailiwick org show`, which also covers the other organisation.
    #[arg(long)]
    pub digest: Option<String>,
    /// With --digest: accept a first bundle that lacks the other organisation's signed roster.
    #[arg(long, requires = "digest")]
    pub accept: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// For an approver or a desk: also set up its console, which browsers reach at this address.
    #[arg(long, value_name = "URL")]
    pub console: Option<String>,
    /// Enable and start the systemd units. The folder must be /etc/bailiwick.
    #[arg(long)]
    pub start: bool,
    /// The folder that `bailiwick node init` used.
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
}

pub(super) fn run(options: &JoinOptions, output: Output) -> Result<(), Failure> {
    let mut joined = open(options.dir.as_deref())?;
    let source = options.bundle.as_ref().unwrap_or(&joined.offered).clone();
    let what = format!("{} was not accepted", source.display());
    let kind = joined.node.kind;
    let is_system = joined.folder == Path::new(CONFIGURATION);
    console::check_role(kind, options.console.as_deref(), &what)?;
    if options.start && !(is_system && (kind.is_service() || kind == Kind::Operator)) {
        let why = format!("only a service or an operator in {CONFIGURATION} has systemd units");
        return Err(Failure::usage(what, why, "leave --start out"));
    }

    let text = match joined.newest_text() {
        Ok(text) if options.bundle.is_none() => text,
        _ => read(&source)?,
    };

    let has_lost_bundle = joined.has_lost_bundle();
    if has_lost_bundle && options.code.is_some() {
        // The code replaces the pin, which cannot lead to a new key without the earlier bundles.
        joined.node.organisation = None;
    }

    let bundle = match joined.node.organisation {
        Some(pinned) => accepted_bundle::verify(&joined.paths().unpacked, pinned, &text),
        None => Bundle::verify(&text, None),
    }
    .map_err(refusal(&what))?;
    let member = bundle.member(&joined.node.name, joined.node.identity).or_refused(
        &what,
        "use your own organisation's bundle; if it is, have your card admitted and ask for the new bundle",
    )?;

    if joined.node.organisation.is_none() || options.code.is_some() {
        compare(&bundle, options, &what)?;
    }

    // With --code, this is a first join again.
    if (has_lost_bundle && options.code.is_none()) || options.digest.is_some() {
        compare_digest(&bundle, options, &what)?;
    }
    if has_lost_bundle || joined.node.organisation.is_none() {
        check_encloses_roster(&bundle, options, &what)?;
    }

    bundle
        .check_dates(None, bailiwick_client::now())
        .map_err(refusal(&what))?;

    // The bundle must follow the accepted one, which may be signed by the former key.
    joined.node.organisation.get_or_insert(bundle.own.key);
    joined
        .install_first(&text)
        .map_err(|error| match error.downcast::<CeremonyError>() {
            Ok(error) => refusal(&what)(error),
            Err(error) => error.into(),
        })?;

    joined.node.organisation = Some(bundle.own.key);

    // The bundle in the folder may be mounted read-only.
    if options.bundle.is_some() {
        write_public(&joined.offered, &text)?;
    }
    if bundle.certificates.contains_key(&member.card.name) {
        super::renew::delete_replaced_keys(&joined, &member.card)?;
    }

    let node = toml::to_string(&joined.node).for_file(&joined.folder)?;
    write_public(&joined.folder.join(NODE_FILE), &node)?;

    let committee = bundle.own.committee;
    let config = joined.folder.join(match kind {
        Kind::Approver => format!("approver-{committee}.toml"),
        _ if kind.is_service() || is_system => format!("{kind}.toml"),
        _ => "profile.toml".to_owned(),
    });
    if !config.exists() {
        let mut text = format!(
            "# The bundle supplies all keys of docs/reference/configuration.md. A key that you add here replaces its value.\n\
             bundle = \"{BUNDLE_FILE}\"\n"
        );
        if kind == Kind::Vault {
            text += &format!("cache_mib_per_group = {CACHE_MIB_PER_GROUP}\n");
        }

        write_public(&config, &text)?;
    }

    let label = if kind.is_service() {
        "config"
    } else {
        "profile"
    };

    let mut fields = vec![
        (
            "joined",
            format!("{} as {kind} {}", bundle.own.organisation, member.card.name),
        ),
        ("digest", bundle.rosters().digest().to_string()),
        (label, config.display().to_string()),
    ];

    let certificate = joined.paths().own_certificate;
    if !bundle.certificates.contains_key(&member.card.name) && !certificate.exists() {
        let identity = bundle.own.identity_of(&member.card);
        let path = certificate.display();
        fields.push((
            "missing",
            format!("{path}, for {identity}, from your issuer"),
        ));
    }

    let mut units = system::units(kind, committee);
    if let Some(origin) = &options.console {
        let path = add_console(&joined, &config, origin)?;
        if let Some(settings) = &bundle.services.console {
            apply_console_settings(&path, settings)?;
        }
        fields.push(("console", path.display().to_string()));
        units.push("bailiwick-console.service".to_owned());
    }

    if options.start {
        system::start(&units)?;
        fields.push(("started", units.join(", ")));
    }

    output.fields(&fields);
    Ok(())
}

/// Opens the named folder, or else the one usual folder that holds keys.
pub(super) fn open(named: Option<&Path>) -> Result<MemberFolder, Failure> {
    let candidates: Vec<PathBuf> = match named {
        Some(folder) => vec![folder.to_owned()],
        None => personal_folder()
            .into_iter()
            .chain([PathBuf::from(CONFIGURATION)])
            .collect(),
    };

    let found: Vec<&PathBuf> = candidates
        .iter()
        .filter(|folder| folder.join(NODE_FILE).exists())
        .collect();

    let what = "no bundle was accepted";
    match found[..] {
        [folder] => Ok(MemberFolder::open(folder)?),
        [] => Err(Failure::usage(
            what,
            "no keys were found",
            "run `bailiwick node init` first, or give its folder with --dir",
        )),
        _ => Err(Failure::usage(
            what,
            format!("both your own folder and {CONFIGURATION} hold keys"),
            "choose one with --dir",
        )),
    }
}

/// Makes sure that the bundle's signer is the user's own organisation.
fn compare(bundle: &Bundle, options: &JoinOptions, what: &str) -> Result<(), Failure> {
    let name = &bundle.own.organisation;
    let code = bundle.own.code();
    let remedy = "ask your administrator for the code; a bundle with another code is not theirs";
    match &options.code {
        Some(typed) if code.matches(typed) => Ok(()),
        Some(typed) => {
            let why = format!("its signer has the code {code}, not {typed}");
            Err(Failure::refused(what, why, remedy))
        }
        None => {
            let question = format!("Does your organisation, {name}, have the code {code}?");
            ensure_yes(options.yes, &question, what, remedy)
        }
    }
}

/// Makes sure that the bundle has both organisations as they are now. The organisation's code does
/// not show that, because a thief of its key has the same code.
fn compare_digest(bundle: &Bundle, options: &JoinOptions, what: &str) -> Result<(), Failure> {
    let digest = bundle.rosters().digest();
    let remedy = "ask your administrator for the newest bundle, and give its digest with --digest";
    match &options.digest {
        Some(typed) if digest.matches(typed) => Ok(()),
        Some(typed) => {
            let why = format!("it has the digest {digest}, not {typed}");
            Err(Failure::refused(what, why, remedy))
        }
        None => {
            let question = format!(
                "This machine has lost its accepted bundle, so it cannot recognise an older or a \
                 forged one. Does your organisation have version {} and the digest {digest}?",
                bundle.version()
            );
            ensure_yes(options.yes, &question, what, remedy)
        }
    }
}

/// Stops or warns at a first bundle that lacks the other organisation's signed roster. The machine
/// could not check what later bundles of that form say about the other committee.
fn check_encloses_roster(
    bundle: &Bundle,
    options: &JoinOptions,
    what: &str,
) -> Result<(), Failure> {
    if bundle.peer_file.is_some() {
        return Ok(());
    }

    let own = &bundle.own.organisation;
    let peer = &bundle.peer.organisation;
    let why = format!(
        "the bundle lacks the signed roster of {peer}, so the key of {own} alone could replace \
         the approvers of {peer} on this machine"
    );
    if options.digest.is_some() && !options.accept {
        let remedy = format!(
            "have your administrator run `bailiwick org trust {peer}.roster` once more, and use \
             the new bundle; or add --accept to take this one"
        );
        return Err(Failure::refused(what, why, remedy));
    }

    note(&format!("warning: {why}"));
    Ok(())
}
