//! `bailiwick org succeed` and `bailiwick org consent`: a new key and a new certificate authority
//! take over an organisation. docs/operators/succession.md shows the steps.

use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Bundle, ConsentFile, Document, Organisation, Roster, SuccessionRequest};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use clap::{ArgGroup, Args};

use super::consequences::AcceptOptions;
use super::folder::{OrgFolder, refusal};
use super::outages::Outage;
use super::read;
use crate::confirmation::ensure_yes;
use crate::output::Output;

const UNCHANGED: &str = "nothing was changed";
pub(crate) const NO_CONSENT: &str = "no consent was given";

/// `bailiwick org succeed`.
#[derive(Clone, Debug, Args)]
#[command(group(ArgGroup::new("step").required(true).args(["files", "switch", "finish"])))]
pub struct SucceedOptions {
    /// First the old key's last bundle, and its last roster if that is newer. Later, all the
    /// consents.
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Give your members the new authority's certificates.
    #[arg(long)]
    pub switch: bool,
    /// Stop trusting the former authority.
    #[arg(long)]
    pub finish: bool,
    /// With the consents: make a new record key, because the provider has lost its folder and all
    /// edges.
    #[arg(long, conflicts_with_all = ["switch", "finish"])]
    pub new_record_key: bool,
    /// The accepted consequences.
    #[command(flatten)]
    pub outages: AcceptOptions,
}

/// The options of the commands that consent to a new key's request.
#[derive(Clone, Debug, Args)]
pub struct RequestOptions {
    /// The request, from `bailiwick org succeed`.
    #[arg(value_name = "FILE")]
    pub request: PathBuf,
    /// The code that the new administrator has read to you. You are not asked then.
    #[arg(long)]
    pub code: Option<String>,
    /// Do not ask for confirmation.
    #[arg(long)]
    pub yes: bool,
}

impl RequestOptions {
    pub(crate) fn read(&self) -> Result<SuccessionRequest, Failure> {
        SuccessionRequest::verify(&read(&self.request)?).map_err(refusal(NO_CONSENT))
    }

    /// Makes sure that the request's code was compared with the new administrator of the roster
    /// `replaced`, and warns of any objection by the old key.
    pub(crate) fn compare(
        &self,
        request: &SuccessionRequest,
        replaced: &Roster,
    ) -> Result<(), Failure> {
        if let Some(objection) = request.objection(replaced) {
            note(&format!(
                "warning: {objection}. Go on only if that key is stolen, or its holder agrees"
            ));
        }

        let organisation = &replaced.organisation;
        let code = request.code();
        let remedy = "call the new administrator; a request with another code is not theirs";
        match &self.code {
            Some(typed) if code.matches(typed) => Ok(()),
            Some(typed) => {
                let why = format!("the request has the code {code}, not {typed}");
                Err(Failure::refused(NO_CONSENT, why, remedy))
            }
            None => {
                let question = format!(
                    "The new key will appoint the whole committee of {organisation}, and gets the \
                     pseudonym keys. Does its rightful administrator have the code {code}?"
                );
                ensure_yes(self.yes, &question, NO_CONSENT, remedy)
            }
        }
    }
}

pub(super) fn succeed(dir: &Path, options: &SucceedOptions, output: Output) -> Result<(), Failure> {
    let mut bundles = Vec::new();
    let mut rosters = Vec::new();
    let mut consents = Vec::new();
    for path in &options.files {
        let text = read(path)?;
        let what = format!("{} was not accepted", path.display());
        match Document::detect(&text) {
            Some(Document::Bundle) => {
                bundles.push(Bundle::verify(&text, None).map_err(refusal(&what))?)
            }
            Some(Document::Roster) => rosters.push(text),
            _ => consents.push(ConsentFile::verify(&text).map_err(refusal(&what))?),
        }
    }

    match (&bundles[..], rosters.len(), consents.len()) {
        ([bundle], 0 | 1, 0) => start(dir, bundle, rosters.pop(), output),
        ([], 0, _) => advance(OrgFolder::open(dir)?, consents, options, output),
        _ => Err(Failure::usage(
            UNCHANGED,
            "these files do not belong to one step",
            "give one bundle and at most one roster, or give only consents",
        )),
    }
}

/// Creates the new key's folder, and writes its request.
fn start(
    dir: &Path,
    bundle: &Bundle,
    last_roster: Option<String>,
    output: Output,
) -> Result<(), Failure> {
    let what = "no new key was created";
    let now = bailiwick_client::now();
    let own = bundle.own_files().map_err(refusal(what))?;
    let (incoming, request) =
        Organisation::succeed(bundle, last_roster, now, &mut bailiwick_random::rng())
            .map_err(refusal(what))?;
    let folder = OrgFolder::create_with(dir, incoming, own)?;
    let roster = folder.organisation.roster();
    output.fields(&[
        ("organisation", roster.organisation.to_string()),
        (
            "replaces",
            format!("{}, at version {}", bundle.own.code(), roster.version),
        ),
        ("code", roster.code().to_string()),
        ("request", folder.write_document("succession", &request)?),
    ]);

    Ok(())
}

/// Takes the next step in the new key's folder, and writes its roster and bundle.
fn advance(
    mut folder: OrgFolder,
    consents: Vec<ConsentFile>,
    options: &SucceedOptions,
    output: Output,
) -> Result<(), Failure> {
    let organisation = &mut folder.organisation;
    let (outcome, consequence) = if options.switch {
        let consequence = "each machine of either organisation that lacks a bundle with the new \
                           authority will refuse your machines, which can stop the service";
        (organisation.switch_certificates(), Some(consequence))
    } else if options.finish {
        let consequence = "each of your machines that lacks a bundle from after --switch will be \
                           cut off, which can stop the service";
        (organisation.finish_succession(), Some(consequence))
    } else {
        let rng = &mut bailiwick_random::rng();
        (
            organisation.take_over(consents, options.new_record_key, rng),
            None,
        )
    };

    outcome.map_err(refusal(UNCHANGED))?;
    if let Some(consequence) = consequence
        && !options.outages.accept.contains(&Outage::CutOff)
    {
        let word = Outage::CutOff.word();
        let remedy = format!(
            "check with `bailiwick status --check` that no service has refused that bundle or still \
             waits for the recovery; once every machine has it, add --accept {word}"
        );
        return Err(Failure::refused(UNCHANGED, consequence, remedy));
    }

    folder.publish(output)
}

pub(super) fn consent(
    folder: &OrgFolder,
    options: &RequestOptions,
    output: Output,
) -> Result<(), Failure> {
    let request = options.read()?;
    let organisation = &folder.organisation;
    let text = organisation
        .consent(&request, &mut bailiwick_random::rng())
        .map_err(refusal(NO_CONSENT))?;

    let other = organisation.peer().filter(|peer| request.replaces(peer));
    let replaced = other.unwrap_or(organisation.roster());
    options.compare(&request, replaced)?;
    if other.is_none() {
        folder.hand_over(&request.code())?;
    }

    output.fields(&[
        (
            "successor",
            format!("{} of {}", request.code(), replaced.organisation),
        ),
        ("consent", folder.write_document("consent", &text)?),
    ]);

    Ok(())
}
