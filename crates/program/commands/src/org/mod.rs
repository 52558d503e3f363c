//! `bailiwick org`: the commands of an organisation's administrator. They work on the
//! organisation's folder, and only `publish` and `revocations` need the cluster.

mod admit;
mod attendance;
mod committee;
mod consequences;
mod courier;
mod earlier_custody;
pub mod folder;
mod outages;
mod publish;
mod publisher;
mod regions;
mod renew;
mod revocations;
mod safeguards;
pub(crate) mod succession;

use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Organisation, Roster};
use bailiwick_daemon::failure::{Failure, WithRemedy};
use bailiwick_daemon::joined::read_document;
use bailiwick_daemon::terminal::note;
use bailiwick_types::{Jurisdiction, Name, Role};
use clap::{Args, Subcommand};

use crate::confirmation::{ConfirmOptions, ensure_yes};
use crate::output::Output;
use crate::roster::succession::Leaving;
use admit::AdmitOptions;
use consequences::{AcceptOptions, Consequences, TheftTimeOptions};
use folder::{OrgFolder, refusal};
use renew::RenewOptions;
use succession::{RequestOptions, SucceedOptions};

/// `bailiwick org`.
#[derive(Debug, Args)]
pub struct OrgOptions {
    /// The organisation's folder.
    #[arg(long, global = true, value_name = "FOLDER", default_value = ".")]
    pub dir: PathBuf,
    /// The command.
    #[command(subcommand)]
    pub verb: OrgVerb,
}

/// The commands of `bailiwick org`.
#[derive(Debug, Subcommand)]
pub enum OrgVerb {
    /// Create an organisation with its keys and its certificate authority.
    Init(InitOptions),
    /// Add hosts, people or jurisdictions to your roster.
    Admit(AdmitOptions),
    /// Remove hosts, people or jurisdictions from your roster, and revoke their certificates.
    Remove(RemoveOptions),
    /// Accept the other organisation's roster, and write the bundle for your machines.
    Trust(TrustOptions),
    /// Sign the roster and the bundle again, with your current settings and due or requested
    /// certificates.
    Renew(RenewOptions),
    /// Give your newest bundle to the vaults, from which your machines and people fetch it.
    Publish,
    /// Sign your next revocation list, and give it to the vaults.
    Revocations,
    /// Take over an organisation with a new key and a new certificate authority.
    Succeed(SucceedOptions),
    /// Consent to a new key for your organisation, or for the other one.
    Consent(RequestOptions),
    /// Show both rosters, your organisation's code and the digest.
    Show,
}

/// `bailiwick org init`.
#[derive(Clone, Debug, Args)]
pub struct InitOptions {
    /// The organisation's name.
    pub name: Name,
    /// Its committee: workflow, whose organisation also runs all other services, or legal-review.
    #[arg(long)]
    pub committee: Role,
    /// The cluster's trust domain, which is the same in both organisations and never changes.
    #[arg(long)]
    pub domain: Name,
    /// The certificates of your own issuer (PEM). No certificate authority is created then.
    #[arg(long, value_name = "FILE")]
    pub issuer: Option<PathBuf>,
}

/// `bailiwick org remove`.
#[derive(Clone, Debug, Args)]
pub struct RemoveOptions {
    /// The hosts and people.
    #[arg(value_name = "NAME", required_unless_present = "jurisdiction")]
    pub names: Vec<Name>,
    /// A jurisdiction that has ended.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Why they leave. The records of an edge that is removed for cause, or stolen at no given
    /// time, no longer open.
    #[arg(long, value_enum, default_value = "retired")]
    pub departure: Leaving,
    /// The time of a theft.
    #[command(flatten)]
    pub theft: TheftTimeOptions,
    /// The accepted consequences.
    #[command(flatten)]
    pub outages: AcceptOptions,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// `bailiwick org trust`.
#[derive(Clone, Debug, Args)]
pub struct TrustOptions {
    /// The other organisation's roster.
    #[arg(value_name = "FILE")]
    pub roster: PathBuf,
    /// The digest that the other organisation has read to you. You are not asked then.
    #[arg(long)]
    pub digest: Option<String>,
    /// Confirm that the records of this edge will no longer open; may be repeated.
    #[arg(long, value_name = "EDGE")]
    pub close_records: Vec<Name>,
    /// Confirm that the closed records of this edge will open again; may be repeated.
    #[arg(long, value_name = "EDGE")]
    pub open_records: Vec<Name>,
    /// The accepted consequences.
    #[command(flatten)]
    pub outages: AcceptOptions,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Runs `bailiwick org`.
///
/// # Errors
/// [`Failure`] when a file is wrong or refused, or the user does not confirm.
pub fn run(options: &OrgOptions, output: Output) -> Result<(), Failure> {
    let open = || OrgFolder::open(&options.dir);
    match &options.verb {
        OrgVerb::Init(init_options) => init(&options.dir, init_options, output),
        OrgVerb::Admit(options) => admit::run(open()?, options, output),
        OrgVerb::Remove(options) => remove(open()?, options, output),
        OrgVerb::Trust(options) => trust(open()?, options, output),
        OrgVerb::Renew(options) => renew::run(open()?, options, output),
        OrgVerb::Publish => publish::run(&options.dir, output),
        OrgVerb::Revocations => revocations::run(&options.dir, output),
        OrgVerb::Succeed(steps) => succession::succeed(&options.dir, steps, output),
        OrgVerb::Consent(options) => succession::consent(&open()?, options, output),
        OrgVerb::Show => {
            show(&open()?.organisation, output);
            Ok(())
        }
    }
}

fn init(dir: &Path, options: &InitOptions, output: Output) -> Result<(), Failure> {
    let organisation = Organisation::create(
        options.name.clone(),
        options.committee,
        options.domain.clone(),
        options.issuer.as_deref().map(read).transpose()?,
        bailiwick_client::now(),
        &mut bailiwick_random::rng(),
    )
    .map_err(refusal("no organisation was created"))?;
    let folder = OrgFolder::create(dir, organisation)?;
    let roster = folder.organisation.roster();
    output.fields(&[
        ("organisation", roster.organisation.to_string()),
        ("code", roster.code().to_string()),
    ]);

    Ok(())
}

fn remove(mut folder: OrgFolder, options: &RemoveOptions, output: Output) -> Result<(), Failure> {
    let what = "nothing was removed";
    let organisation = &mut folder.organisation;
    let before = organisation.roster().clone();

    for name in &options.names {
        organisation
            .remove(name, options.departure.into(), bailiwick_client::now())
            .map_err(refusal(what))?;
        options.theft.apply(organisation, name, what)?;
    }

    if let Some(jurisdiction) = options.jurisdiction {
        organisation
            .stop_serving(jurisdiction)
            .map_err(refusal(what))?;
    }

    let signed = folder.sign()?;
    for line in folder.organisation.roster().changes_since(Some(&before)) {
        note(&line);
    }

    let consequences = Consequences::between(&folder, &before, folder.organisation.roster())?;
    consequences.show();
    if options.confirm.dry_run {
        output.dry_run("the roster would change as shown");
        return Ok(());
    }

    consequences.ensure_accepted(&options.outages, what)?;
    let question = consequences.closing_sentences() + "A removed card cannot be admitted again.";
    ensure_yes(options.confirm.yes, &question, what, "check the names")?;

    consequences.save()?;
    folder.write(&signed, output)
}

fn trust(mut folder: OrgFolder, options: &TrustOptions, output: Output) -> Result<(), Failure> {
    let what = format!("{} was not accepted", options.roster.display());
    let remedy = "swap the newest rosters again; if the digests still differ, somebody is changing \
                  the files on their way";
    let proposal = folder
        .organisation
        .examine(&read(&options.roster)?)
        .map_err(refusal(&what))?;
    let digest = proposal.digest.clone();

    let changes = [&proposal.changes[..], &proposal.details].concat();
    let before = folder.organisation.peer().cloned();
    folder.organisation.accept(proposal);

    let after = folder.organisation.peer();
    if let Some(after) = after {
        after
            .check_dates(bailiwick_client::now())
            .map_err(refusal(&what))?;
    }

    let consequences = before
        .as_ref()
        .zip(after)
        .map(|(before, after)| Consequences::between(&folder, before, after))
        .transpose()?;

    let signed = folder.sign()?;
    let consequences =
        consequences.unwrap_or_else(|| Consequences::for_new_cluster(&folder.organisation));
    for line in &changes {
        note(line);
    }

    consequences.show();
    if options.confirm.dry_run {
        output.fields(&[("digest", digest.to_string())]);
        return Ok(());
    }

    consequences.ensure_confirmed(&options.close_records, &what)?;
    consequences.ensure_opening_confirmed(&options.open_records, &what, |name| {
        format!("if its key was not stolen after all, add --open-records {name}")
    })?;
    consequences.ensure_accepted(&options.outages, &what)?;

    match &options.digest {
        Some(typed) if !digest.matches(typed) => {
            let why = format!("your digest is {digest}, not {typed}");
            return Err(Failure::refused(what, why, remedy));
        }
        None if !changes.is_empty() => {
            let question = format!("Does the other organisation have the digest {digest}?");
            ensure_yes(options.confirm.yes, &question, &what, remedy)?;
        }
        _ => {}
    }

    consequences.save()?;
    folder.write(&signed, output)?;
    if folder.organisation.awaits_endorsement() {
        note(
            "warning: this roster does not confirm your present key and approvers, so former ones \
             still count for a recovery. Accept the other organisation's roster again after it has \
             accepted yours",
        );
    }

    Ok(())
}

fn show(organisation: &Organisation, output: Output) {
    let own = organisation.roster();
    let title = |roster: &Roster| format!("{}, version {}", roster.organisation, roster.version);
    let mut fields = vec![("roster", title(own)), ("code", own.code().to_string())];
    fields.extend(own.lines().into_iter().map(|line| ("own", line)));
    fields.extend(own.missing().into_iter().map(|line| ("missing", line)));
    if let Some(peer) = organisation.peer() {
        fields.push(("accepted", title(peer)));
        fields.extend(peer.lines().into_iter().map(|line| ("other", line)));
    }

    fields.extend(
        organisation
            .rosters()
            .map(|both| ("digest", both.digest().to_string())),
    );
    fields.extend(
        organisation
            .next_succession_step()
            .map(|step| ("next", step.to_owned())),
    );
    output.fields(&fields);
}

/// Reads a file that the user has named.
pub(crate) fn read(path: &Path) -> Result<String, Failure> {
    read_document(path)
        .map_err(|error| format!("{error:#}"))
        .or_usage(
            format!("cannot use {}", path.display()),
            "correct the path or the file",
        )
}
