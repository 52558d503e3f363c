//! `bailiwick org admit`: adds cards, passkeys, jurisdictions and the register to an organisation.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use bailiwick_ceremony::{Card, Document, Organisation, Passkey, ServedJurisdiction};
use bailiwick_daemon::failure::{Failure, ForFile, WithRemedy};
use bailiwick_daemon::files::read_secret;
use bailiwick_daemon::terminal::note;
use bailiwick_policy::Policy;
use bailiwick_policy::unanswerable::Unanswerable;
use bailiwick_types::{Jurisdiction, Name, Region};
use clap::Args;

use super::committee;
use super::consequences::{AcceptOptions, Consequences, TheftTimeOptions};
use super::folder::{OrgFolder, refusal};
use super::read;
use super::regions::{self, RegionOption};
use crate::confirmation::{ConfirmOptions, ensure_yes};
use crate::output::Output;
use crate::roster::succession::Leaving;
use crate::setup::check_new_retention;

const WHAT: &str = "nothing was admitted";

/// `bailiwick org admit`.
#[derive(Clone, Debug, Args)]
pub struct AdmitOptions {
    /// Cards from `bailiwick node init`, and passkeys from `bailiwick review enrol --out`.
    #[arg(value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// A code that a card's owner has read to you; repeat it for each card. You are not asked then.
    #[arg(long = "code", value_name = "CODE")]
    pub codes: Vec<String>,
    /// A clerk who uses only a desk's console, and so has no card; may be repeated.
    #[arg(long = "clerk", value_name = "NAME")]
    pub clerks: Vec<Name>,
    /// A reviewer who has no key file, and so no card and no second look; may be repeated. Give the
    /// person's passkey too.
    #[arg(long, value_name = "NAME=APPROVER", value_parser = person_and_approver)]
    pub passkey_only: Vec<(Name, Name)>,
    /// A member that leaves in the same step. A new approver takes over its slot.
    #[arg(long, value_name = "NAME")]
    pub replaces: Option<Name>,
    /// Why that member leaves.
    #[arg(long, value_enum, default_value = "retired", requires = "replaces")]
    pub departure: Leaving,
    /// The time of a theft.
    #[command(flatten)]
    pub theft: TheftTimeOptions,
    /// The accepted consequences.
    #[command(flatten)]
    pub outages: AcceptOptions,
    /// Confirm that the records of this edge will no longer open; may be repeated.
    #[arg(long, value_name = "EDGE")]
    pub close_records: Vec<Name>,
    /// The quorum of your committee. The first default is 2 of 3, 3 of 4, 4 of 5, 4 of 6 or 5 of 7.
    #[arg(long, value_name = "COUNT")]
    pub needed: Option<u8>,
    /// The policy of a new jurisdiction, or a new version of a policy; may be repeated.
    #[arg(long = "policy", value_name = "FILE")]
    pub policies: Vec<PathBuf>,
    /// A region that may store a jurisdiction, as in `DE=eu`; may be repeated. Needed if vaults are
    /// in several. With one policy, `eu` is enough.
    #[arg(long = "region", value_name = "REGION")]
    pub regions: Vec<RegionOption>,
    /// How many vaults hold each group of that jurisdiction; 3 by default.
    #[arg(long, value_name = "COUNT", requires = "policies")]
    pub replicas: Option<u8>,
    /// How many groups that jurisdiction starts with; 1 by default. An operator can add more later.
    #[arg(long, value_name = "COUNT", requires = "policies")]
    pub partitions: Option<u16>,
    /// The pseudonym key of a jurisdiction that already has records.
    #[arg(long, value_name = "FILE", requires = "policies")]
    pub pseudonym_key: Option<PathBuf>,
    /// Your own register of authorities.
    #[arg(long, value_name = "FILE")]
    pub register: Option<PathBuf>,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

fn person_and_approver(text: &str) -> Result<(Name, Name), String> {
    let (person, approver) = text
        .split_once('=')
        .ok_or("expected a person and an approver, as in dora=legal-1")?;
    let name = |part: &str| part.parse::<Name>().map_err(|error| error.to_string());
    Ok((name(person)?, name(approver)?))
}

/// A new card or passkey, whose code must be compared with its owner.
struct Newcomer {
    code: String,
    description: String,
    /// Whether the code was given with `--code`.
    is_compared: bool,
}

pub(super) fn run(
    mut folder: OrgFolder,
    options: &AdmitOptions,
    output: Output,
) -> Result<(), Failure> {
    let before = folder.organisation.roster().clone();
    let newcomers = change(&mut folder.organisation, options)?;
    if let Some(path) = &options.register {
        folder.own.register = Some(read(path)?);
    }

    let signed = folder.sign()?;
    let roster = folder.organisation.roster();
    let is_newcomer = |line: &String| {
        newcomers
            .iter()
            .any(|newcomer| line[2..] == newcomer.description)
    };

    if before.version > 0 {
        for line in roster.changes_since(Some(&before)) {
            if !is_newcomer(&line) {
                note(&line);
            }
        }
    }

    for newcomer in &newcomers {
        note(&format!("{}  {}", newcomer.code, newcomer.description));
    }

    if let Some(warning) = roster.passkey_only_warning(Some(&before)) {
        note(&format!("warning: {warning}"));
    }

    let has_cluster = folder.organisation.peer().is_some();
    for line in committee::describe_change(&before, roster, has_cluster) {
        note(&line);
    }

    let consequences = Consequences::between(&folder, &before, roster)?;
    consequences.show();
    if options.confirm.dry_run {
        output.dry_run("the roster would change as shown");
        return Ok(());
    }

    consequences.ensure_confirmed(&options.close_records, WHAT)?;
    consequences.ensure_opening_confirmed(&[], WHAT, |name| {
        format!("{name} has already left, so leave out --replaces")
    })?;
    consequences.ensure_accepted(&options.outages, WHAT)?;
    compare(&newcomers, options)?;
    consequences.save()?;
    folder.write(&signed, output)?;
    Ok(())
}

/// Makes sure that each newcomer's code was compared with its owner.
fn compare(newcomers: &[Newcomer], options: &AdmitOptions) -> Result<(), Failure> {
    let remedy = "call the card's owner; a card with another code is not theirs";
    match newcomers.iter().find(|newcomer| !newcomer.is_compared) {
        None => Ok(()),
        Some(_) if options.codes.is_empty() => {
            let question = "Does each owner have the code that is shown here?";
            ensure_yes(options.confirm.yes, question, WHAT, remedy)
        }
        Some(newcomer) => {
            let why = format!("no --code matches the code of {}", newcomer.description);
            Err(Failure::refused(WHAT, why, remedy))
        }
    }
}

fn change(
    organisation: &mut Organisation,
    options: &AdmitOptions,
) -> Result<Vec<Newcomer>, Failure> {
    let now = bailiwick_client::now();
    if let Some(name) = &options.replaces {
        organisation
            .remove(name, options.departure.into(), now)
            .map_err(refusal(WHAT))?;
        options.theft.apply(organisation, name, WHAT)?;
    }

    for clerk in &options.clerks {
        organisation.admit_clerk(clerk.clone());
    }

    let mut newcomers = Vec::new();
    let mut cards = Vec::new();
    for path in &options.files {
        let text = read(path)?;
        let what = format!("{} was not admitted", path.display());
        if Document::detect(&text).is_none()
            && let Ok(passkey) = toml::from_str::<Passkey>(&text)
        {
            if !organisation.roster().passkeys.contains(&passkey) {
                newcomers.push(passkey_newcomer(&passkey, &options.codes));
            }
            organisation
                .admit_passkey(passkey)
                .map_err(refusal(&what))?;
            continue;
        }

        let card = Card::verify(&text).map_err(refusal(&what))?;
        if !organisation.roster().has(&card) {
            let code = card.code();
            newcomers.push(Newcomer {
                is_compared: options.codes.iter().any(|typed| code.matches(typed)),
                code: code.to_string(),
                description: card.to_string(),
            });
            cards.push(card);
        }
    }

    organisation
        .admit(cards, now, &mut bailiwick_random::rng())
        .map_err(refusal(WHAT))?;

    for (person, approver) in &options.passkey_only {
        organisation
            .admit_passkey_reviewer(person, approver, now, &mut bailiwick_random::rng())
            .map_err(refusal(WHAT))?;
    }

    if let Some(needed) = options.needed {
        organisation.set_quorum(needed);
    }

    change_jurisdictions(organisation, options)?;
    Ok(newcomers)
}

fn passkey_newcomer(passkey: &Passkey, codes: &[String]) -> Newcomer {
    let code = passkey.passkey.digits_to_compare();
    let plain = |text: &str| text.replace([' ', '-'], "").to_lowercase();
    Newcomer {
        is_compared: codes.iter().any(|typed| plain(typed) == plain(&code)),
        code,
        description: passkey.to_string(),
    }
}

/// Applies `--policy` and `--region`.
fn change_jurisdictions(
    organisation: &mut Organisation,
    options: &AdmitOptions,
) -> Result<(), Failure> {
    let served = organisation.roster().jurisdictions.clone();
    let policies: Vec<_> = options
        .policies
        .iter()
        .map(|path| read_policy(path, &served))
        .collect::<Result<_, _>>()?;
    let admitted: Vec<Jurisdiction> = policies.iter().map(|(code, _)| *code).collect();
    let mut assigned = regions::assign(&options.regions, &admitted, &served).or_usage(
        WHAT,
        "give each region with its jurisdiction, as in --region DE=eu --region US=us",
    )?;

    for (code, text) in policies {
        serve(organisation, code, text, assigned.remove(&code), options)?;
    }

    for entry in served {
        if let Some(regions) = assigned.remove(&entry.code) {
            let entry = ServedJurisdiction { regions, ..entry };
            organisation
                .serve(entry, None, &mut bailiwick_random::rng())
                .map_err(refusal(WHAT))?;
        }
    }

    let in_roster: Vec<Policy> = organisation
        .roster()
        .jurisdictions
        .iter()
        .map(ServedJurisdiction::parsed_policy)
        .collect::<Result<_, _>>()
        .map_err(refusal(WHAT))?;
    Unanswerable::check_change(&admitted, &in_roster).or_usage(
        WHAT,
        "correct the policies, and give all that change in one command",
    )
}

/// Returns the jurisdiction and the text of a valid policy. One that is `served` already need not
/// state its retention.
fn read_policy(
    path: &Path,
    served: &[ServedJurisdiction],
) -> Result<(Jurisdiction, String), Failure> {
    let text = read(path)?;
    let policy = Policy::parse(&text).for_file(path)?;
    if served.iter().all(|entry| entry.policy != text) {
        check_new_retention(&policy).or_usage(WHAT, "correct `retention` in the policy")?;
    }
    Ok((policy.jurisdiction(), text))
}

/// Adds the jurisdiction of a policy. A known jurisdiction keeps the values that are not given.
fn serve(
    organisation: &mut Organisation,
    jurisdiction: Jurisdiction,
    text: String,
    regions: Option<Vec<Region>>,
    options: &AdmitOptions,
) -> Result<(), Failure> {
    let roster = organisation.roster();
    let known = roster
        .jurisdictions
        .iter()
        .find(|entry| entry.code == jurisdiction);

    let present: BTreeSet<Region> = roster
        .vaults()
        .into_iter()
        .map(|vault| vault.region)
        .collect();
    let regions = match regions.or_else(|| known.map(|entry| entry.regions.clone())) {
        Some(regions) => regions,
        // `Organisation::serve` refuses an organisation that is not the provider.
        None if present.len() == 1 || !roster.is_provider() => present.into_iter().collect(),
        None => {
            let why =
                format!("it is not clear which region may store the records of {jurisdiction}");
            let remedy = format!("give --region {jurisdiction}=REGION");
            return Err(Failure::usage(WHAT, why, remedy));
        }
    };

    let served = ServedJurisdiction {
        code: jurisdiction,
        regions,
        replicas: options
            .replicas
            .or(known.map(|known| known.replicas))
            .unwrap_or(3),
        partitions: options
            .partitions
            .or(known.map(|known| known.partitions))
            .unwrap_or(1),
        policy: text,
    };

    let key = options
        .pseudonym_key
        .as_deref()
        .map(|path| read_secret(path).for_file(path))
        .transpose()?;
    organisation
        .serve(served, key.as_deref(), &mut bailiwick_random::rng())
        .map_err(refusal(WHAT))
}
