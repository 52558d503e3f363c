//! `bailiwick order`: checks, signs and validates an authority's order, and enters a request for
//! it.
//!
//! Officers sign on their own devices. Account ids leave the device only in a form that is
//! encrypted to the approvers. A defect in an order is reported with the refusal code that the
//! authority will receive.

mod correct;
pub(crate) mod found;
pub mod read;
pub mod received;
pub(crate) mod requests;
pub(crate) mod submission;
pub mod verify;

use std::path::{Path, PathBuf};

use bailiwick_api::desk::{EnterRequest, OrderPackage, OrderSummary};
use bailiwick_api::moment::Moment;
use bailiwick_casework::correspondence::found::not_entered;
use bailiwick_casework::custody::{add_last_addresses, custodies_of_request, own_keys};
use bailiwick_casework::entry::{
    Entered, Entry, accounts_without_search, read_package, sign_order, validate_order,
};
use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::order_file::{attachment, load, order_failure, read_order, read_text};
use bailiwick_casework::order_summary;
use bailiwick_casework::plan::{Demand, Lookups, Options, Plan, Warning, plan};
use bailiwick_casework::profile::{Profile, policies_for, pseudonym_key};
use bailiwick_casework::same_case::others_of_case;
use bailiwick_casework::search::needs_search;
use bailiwick_casework::submission::Duplicates;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_daemon::{runtime, terminal};
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::request::Recipient;
use bailiwick_envelope::{SigningKey, sha256};
use bailiwick_policy::lead::Leads;
use bailiwick_policy::{Order, OrderRefusal};
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Category, Jurisdiction, Name, RequestState};
use clap::{Args, Subcommand};
use futures::future::LocalBoxFuture;
use serde_json::Value;

use crate::caller::Caller;
use crate::display::show_entered;
use crate::options::{GlobalOptions, instant};
use crate::output::{Output, counted};
use read::ReadOptions;
use received::{ConvertOptions, Readable, TemplateOptions};
use submission::{enter_once, submit_request};
use verify::VerifyOptions;

/// `bailiwick order`.
#[derive(Debug, Subcommand)]
pub enum OrderVerb {
    /// Check an order: show what it asks for, or the code with which it is refused. Nothing leaves
    /// this device.
    Import {
        /// The order, as its authority wrote, signed or sent it.
        #[arg(value_name = "FILE")]
        file: PathBuf,
    },
    /// Show what a file from an authority asks for, or the order behind a request.
    ///
    /// For a file (ETSI TS 103 120 in XML or JSON, or a form that was typed in), this also shows
    /// what is missing and what was not understood. Reviewers read the order behind a request on
    /// the machine of their member's approver: what it says, whom it names, and what the member's
    /// rules find. The order is printed, not stored.
    Read(ReadOptions),
    /// Verify the electronic signature or seal on a document that an authority sent, and show who
    /// made it.
    ///
    /// An authority checks the signed list of an answer's files with the same command.
    Verify(VerifyOptions),
    /// Convert a file that an authority sent into the order (JSON) that `order sign` takes.
    Convert(Box<ConvertOptions>),
    /// Print an empty form for an order that came on paper or as a PDF.
    Template(TemplateOptions),
    /// Enter a request for what an order asks for, or for less.
    Enter(Box<EnterOptions>),
    /// Stop the requests for a mistyped or corrected order, and enter its new text.
    Correct {
        /// A request for the earlier text: its id, or at least 8 digits of it; may be repeated. If
        /// an officer signed that text, its other requests are stopped too, in every jurisdiction.
        #[arg(long, value_name = "REQUEST", required = true)]
        replaces: Vec<RequestName>,
        /// The new text, and what to ask for.
        #[command(flatten)]
        options: Box<EnterOptions>,
    },
    /// Sign an order as its officer, on the officer's own device. The authority sends the result.
    Sign {
        /// The order (JSON).
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The officer's Ed25519 key, from `bailiwick key generate reviewer`.
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
        /// The new file for the signed order.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
    /// Validate an order that its issuer may not issue alone. Run this on a device of the
    /// validating authority, before the order is sent or, in an emergency, afterwards.
    Validate {
        /// The order, signed by its officer.
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// The authority that validates it, as enrolled.
        #[arg(long)]
        authority: Name,
        /// The Ed25519 key of that authority or of one of its officers.
        #[arg(long, value_name = "FILE")]
        key: PathBuf,
        /// The new file for the validated order.
        #[arg(long, value_name = "FILE")]
        out: PathBuf,
    },
}

/// Options for entering a request from an order.
#[derive(Clone, Debug, Args)]
pub struct EnterOptions {
    /// The order (JSON), as written or signed by its authority.
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The custody jurisdiction; may be repeated. By default the order is entered wherever its
    /// accounts have records, and always in its lead, which is normally the authority's own state.
    /// An order that concerns several jurisdictions becomes several linked requests, and each is
    /// decided separately.
    #[arg(long = "jurisdiction", value_name = "JURISDICTION")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// The recipient's card, as written by `bailiwick key generate recipient`.
    #[arg(long, value_name = "FILE")]
    pub recipient: PathBuf,
    /// A file that came with the order; may be repeated. The approvers get the file, encrypted.
    #[arg(long = "attachment", value_name = "FILE")]
    pub attachments: Vec<PathBuf>,
    /// The findings of the intake (JSON; see docs/reference/legal-process.md).
    #[arg(long, value_name = "FILE")]
    pub findings: Option<PathBuf>,
    /// The maximum number of records to disclose; defaults to 100, or to the limit of the request
    /// that is narrowed.
    #[arg(long)]
    pub cap: Option<u32>,
    /// The version of the request for this order; defaults to 1. Each correction or narrowing adds
    /// one, and makes earlier decisions void.
    #[arg(long)]
    pub generation: Option<u32>,
    /// The file that `disclose search` wrote, for an order that names phone numbers or IP
    /// addresses; may be repeated, once for each jurisdiction.
    #[arg(long, value_name = "FILE")]
    pub found: Vec<PathBuf>,
    /// Which person the order means, if several used the same number or address: the first digits
    /// of that subject in the search results; may be repeated. If that person fits several targets,
    /// add `@` and the one that you mean.
    #[arg(long = "person", value_name = "SUBJECT", requires = "found")]
    pub people: Vec<String>,
    /// Only this one of the accounts in the order; may be repeated.
    #[arg(long = "subject", value_name = "ACCOUNT")]
    pub subjects: Vec<String>,
    /// Only this kind of record, `phone` or `ip`; may be repeated.
    #[arg(long = "kind")]
    pub kinds: Vec<Category>,
    /// Treat accounts that look like phone numbers as account ids, even if they have no records.
    #[arg(long)]
    pub accounts_as_written: bool,
    /// Enter a second request even if there already is one for this order. To replace that one, use
    /// --generation.
    #[arg(long)]
    pub again: bool,
    /// A later start of the time window (RFC 3339).
    #[arg(long)]
    pub from: Option<String>,
    /// An earlier end of the time window (RFC 3339).
    #[arg(long)]
    pub to: Option<String>,
}

/// The clerk's findings for a synthetic order, such as a drill's. They raise no objection, so only
/// the order's content is judged.
const FINDINGS: &str = r#"{"dual_criminality": {"custody": true, "establishment": true},
    "conflict": "none", "protected": []}"#;

/// Runs a subcommand of `bailiwick order`.
///
/// # Errors
/// For an unacceptable order, returns a [`Failure`] (refused) with the field, the reason and the
/// refusal code.
pub fn run(verb: &OrderVerb, global: &GlobalOptions) -> Result<(), Failure> {
    let profile = global.profile.as_deref();
    let output = global.output();
    match verb {
        OrderVerb::Import { file } => match received::import(file, profile, output) {
            Some(read) => read,
            None => import(file, None, profile, output),
        },
        OrderVerb::Read(options) => match &options.what {
            Readable::Request(request) => {
                runtime::block_on(read::run((*request).into(), options, output))
            }
            // `--config` applies only to requests, so the argument is a request's short name and
            // not a file.
            Readable::File(name) if options.config.is_some() => {
                let name = RequestName::Short(name.display().to_string());
                runtime::block_on(read::run(name, options, output))
            }
            Readable::File(file) => received::read(file, &options.file, profile, output),
        },
        OrderVerb::Verify(options) => verify::run(options, output),
        OrderVerb::Convert(options) => received::convert(options, profile, output),
        OrderVerb::Template(options) => received::print_template(options),
        OrderVerb::Enter(options) => {
            global.with_caller(async |caller| enter(caller, options).await)
        }
        OrderVerb::Correct { replaces, options } => global.with_caller(async |caller| {
            Box::pin(correct::stop_earlier(caller, replaces, options)).await?;
            enter(caller, options).await
        }),
        OrderVerb::Sign { file, key, out } => {
            found::check_signable(profile, file)?;
            let text = read_text(file)?;
            let key = read_signing_key(key).for_file(key)?;
            let package = sign_order(
                &text,
                bailiwick_random::bytes(),
                &key,
                bailiwick_client::now(),
            )
            .map_err(|error| order_failure(file, &error))?;
            write(&package, out, "signed", output)
        }
        OrderVerb::Validate {
            file,
            authority,
            key,
            out,
        } => {
            found::check_signable(profile, file)?;
            let key = read_signing_key(key).for_file(key)?;
            let package = load(file)?;
            let now = bailiwick_client::now();
            let package = validate_order(package, authority.clone(), &key, now)
                .map_err(|error| order_failure(file, &error))?;
            write(&package, out, "validated", output)
        }
    }
}

/// Summarises an order in Bailiwick's own format. The given policy, or else the profile's policies,
/// determine whether it may name a phone number or IP address.
fn import(
    file: &Path,
    policy: Option<&Path>,
    profile: Option<&Path>,
    output: Output,
) -> Result<(), Failure> {
    let package = load(file)?;
    let (order, signed) = read_package(&package).map_err(|error| order_failure(file, &error))?;
    let policies = found::policies_at_hand(policy, profile)?;
    let needs_search = needs_search(&order.scope.subjects, &policies).map_err(|refusal| {
        let refused = order_failure(file, &refusal);
        if policies.is_empty() {
            found::may_be_searched(refused)
        } else {
            refused
        }
    })?;

    let summary = order_summary(&order, signed);
    output.document(&summary, || {
        describe(&summary, read::describe_window(&order))
    });
    if let Some(until) = order.gag_until {
        terminal::note(&format!(
            "the order is secret until {until}: nobody may tell the subject before then"
        ));
    }
    if needs_search {
        found::note_search(&file.to_string_lossy());
    }

    Ok(())
}

/// Writes a signed order to `out`, in the form in which the authority sends it.
fn write(package: &OrderPackage, out: &Path, deed: &str, output: Output) -> Result<(), Failure> {
    let json = serde_json::to_string(package).for_file(out)?;
    std::fs::write(out, json + "\n").for_file(out)?;
    output.fields(&[(deed, out.display().to_string())]);
    Ok(())
}

/// Enters an order in each given custody jurisdiction, or by default in its lead and wherever its
/// accounts have records. If the order was already entered in a jurisdiction, shows the existing
/// request.
///
/// Each request is decided separately. They are linked by the order's digest, which every ticket
/// carries and `request show` prints.
///
/// # Errors
/// Returns the [`Failure`] of the first request that cannot be entered. The requests shown before
/// it remain entered.
pub fn enter<'a>(
    caller: &'a Caller,
    options: &'a EnterOptions,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        if !options.found.is_empty() {
            return found::enter(caller, options).await;
        }

        found::check_named(&caller.profile, options)?;
        let named = &options.jurisdictions;
        let home = caller.profile.jurisdiction_or(named.first().copied())?;
        let first = prepare(caller, home, options).await?;
        let line = first.request.scope.first();
        let asked = AskedAccounts {
            accounts: &first.document.accounts,
            line: line.expect("an order without accounts is refused"),
            case: &first.request.reference,
        };

        let as_written = options.accounts_as_written;
        let profile = &caller.profile;
        let cluster = &caller.cluster;
        let mut custodies =
            custodies_of_request(profile, cluster, named, asked, as_written).await?;
        if let Some((end, holdings)) = first.last_address_end().zip(custodies.holdings.as_mut()) {
            add_last_addresses(
                profile,
                cluster,
                Some(first.origin()),
                (asked, end),
                holdings,
            )
            .await?;
        }

        let demand = Demand::disclosure(first.request.forum, asked.accounts);
        let lookups = Lookups {
            holdings: custodies.holdings.clone(),
            ..Lookups::default()
        };

        let order = read_order(&options.file)?;
        let mut plan = plan_with(caller, &order, named, &demand, &lookups).await?;

        // The output has a field for each failed lookup.
        plan.warnings
            .retain(|warning| !matches!(warning, Warning::Unchecked(..)));
        print_warnings(&plan);

        for step in &plan.steps {
            let entered = prepare(caller, step.jurisdiction, options).await?;
            let files = &options.attachments;
            let view = enter_once(caller, entered, files, options.again).await?;
            show_entered(caller, &custodies, asked, &view).await;
            warn_of_others(caller, &view).await;
        }

        Ok(())
    })
}

/// Names the unanswered requests that have the authority and the file number of a new one. A
/// command cannot tell a mistyped order from another order of the same case, so it does not end
/// them.
async fn warn_of_others(caller: &Caller, view: &RequestView) {
    let others = others_of_case(&caller.cluster, view.request.jurisdiction, view).await;
    for other in others.into_iter().flat_map(|list| list.requests) {
        if other.state.is_open() || other.state == RequestState::Disclosed {
            let id = &other.id.to_string()[..8];
            terminal::note(&format!(
                "request {id} has the same file number, and is not answered yet. If it was entered for \
                 a mistyped order, end it: bailiwick request recall {id} --reason TEXT. `bailiwick order correct` \
                 does both steps at once"
            ));
        }
    }
}

/// Plans an order with the profile's policies. `chosen` is from `--jurisdiction`.
pub(super) async fn plan_with(
    caller: &Caller,
    order: &Order,
    chosen: &[Jurisdiction],
    demand: &Demand,
    lookups: &Lookups,
) -> Result<Plan, Failure> {
    let keyed: Vec<_> = own_keys(&caller.profile).into_keys().collect();

    // With a choice, the lead only causes a warning, which is not worth a call.
    let served = match chosen {
        [] => served(caller).await?,
        _ => keyed.clone(),
    };

    let policies = policies_for(&caller.profile, order.forum);
    let home = Leads::new(&policies, served).of_order(order);
    let mut plan = plan(demand, &policies, lookups, Options { chosen, home });

    // A clerk who cannot act in the lead can still answer with the records that she can reach.
    if let Some(lead) = home.filter(|lead| chosen.is_empty() && !keyed.contains(lead))
        && plan.steps.len() > 1
    {
        plan.steps.retain(|step| step.jurisdiction != lead);
        plan.warnings.push(Warning::NoLead(lead));
    }

    Ok(plan)
}

/// Lists the cluster's jurisdictions.
pub(crate) async fn served(caller: &Caller) -> Result<Vec<Jurisdiction>, Failure> {
    let what = "could not list the cluster's jurisdictions";
    let description = caller.cluster.describe().await.or_fail(what)?;
    Ok(description.jurisdictions())
}

fn print_warnings(plan: &Plan) {
    for warning in &plan.warnings {
        terminal::note(&match warning {
            Warning::NoRecords(account) => format!(
                "no such records were found for the account {account}: compare its spelling with the original"
            ),
            Warning::Unchecked(place, why) => {
                format!("could not look for the order's accounts in {place}: {why}")
            }
            Warning::LeftOut(place) => {
                format!(
                    "the order also concerns records in {place}, which --jurisdiction leaves out"
                )
            }
            Warning::NoLead(place) => format!(
                "{place} leads this order: until it is entered there, the authority cannot be told that no data are held"
            ),
            _ => continue,
        });
    }
}

/// Builds the request for an order from the command line options, without entering it. If the
/// `--found` files have no subject in this jurisdiction, the request covers only the accounts that
/// the order names.
pub(super) async fn prepare(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    options: &EnterOptions,
) -> Result<Entered, Failure> {
    let (mut ask, recipient) = request_from_options(options)?;
    let mut found = None;
    let mut searches = Vec::new();
    if !options.found.is_empty() {
        let file = &options.file;
        let (people, totals, files) =
            Box::pin(found::found_accounts(caller, jurisdiction, options)).await?;
        let accounts =
            accounts_without_search(&ask).map_err(|error| order_failure(file, &error))?;
        if people.records.is_empty() && !accounts.is_empty() {
            ask.subjects = Some(accounts);
        } else {
            totals
                .check(&people)
                .map_err(|error| not_entered(file, error))?;

            for fit in totals.fits.iter().filter(|fit| fit.rivals > 0) {
                let finding = bailiwick_daemon::review::links::LinkFinding::Rivals(fit.rivals);
                terminal::note(&format!(
                    "{}: {finding}. They are left out unless --person names them",
                    fit.target
                ));
            }

            found = Some((people, totals));
            searches = files;
        }
    }

    let mut entered = build_request(
        &caller.profile,
        jurisdiction,
        &ask,
        &options.file,
        recipient,
        |entry| match found {
            None => entry.prepare(&ask),
            Some((found, totals)) => entry
                .prepare_found(&ask, found)
                .map(|entered| entered.with_totals(totals)),
        },
    )?;

    for search in &searches {
        entered.limits.add_search(search);
    }

    Ok(entered)
}

/// Builds the search request for the subjects who used the order's phone numbers and IP addresses.
pub(super) fn prepare_search(
    profile: &Profile,
    jurisdiction: Jurisdiction,
    options: &EnterOptions,
) -> Result<Entered, Failure> {
    let (ask, recipient) = request_from_options(options)?;
    let entered = build_request(
        profile,
        jurisdiction,
        &ask,
        &options.file,
        recipient,
        |entry| entry.prepare_search(&ask),
    )?;
    found::check_recipient(&profile.trust_of(jurisdiction)?, &ask.recipient)?;
    Ok(entered)
}

/// Converts the command line options into an `EnterRequest`, and loads the recipient's card.
fn request_from_options(options: &EnterOptions) -> Result<(EnterRequest, Recipient), Failure> {
    let recipient = RecipientCard::load(&options.recipient)?;
    let moment = |name, text: &Option<String>| {
        let text = text.as_deref();
        text.map(|text| instant(name, text).map(Moment)).transpose()
    };

    let attachments = options.attachments.iter().map(|path| attachment(path));
    let ask = EnterRequest {
        package: load(&options.file)?,
        attachments: attachments.collect::<Result<_, _>>()?,
        findings: options.findings.as_deref().map(read_text).transpose()?,
        recipient: recipient.name.clone(),
        cap: options.cap,
        generation: options.generation,
        subjects: (!options.subjects.is_empty()).then(|| options.subjects.clone()),
        kinds: (!options.kinds.is_empty()).then(|| options.kinds.clone()),
        from: moment("from", &options.from)?,
        to: moment("to", &options.to)?,
        again: None,
        search: None,
        accounts_as_written: None,
    };
    Ok((ask, recipient))
}

/// Loads the policies and the pseudonym key for an order, and calls `make` to build its request. A
/// refusal names `file`.
fn build_request(
    profile: &Profile,
    jurisdiction: Jurisdiction,
    ask: &EnterRequest,
    file: &Path,
    recipient: Recipient,
    make: impl FnOnce(Entry<'_>) -> Result<Entered, OrderRefusal>,
) -> Result<Entered, Failure> {
    let (order, _) = read_package(&ask.package).map_err(|error| order_failure(file, &error))?;
    let first = profile.keyed_jurisdictions().min().unwrap_or(jurisdiction);
    let entry = Entry {
        custody: &profile.policy(jurisdiction, None)?,
        forum: &profile.forum_policy(order.forum, jurisdiction)?,
        pseudonyms: &pseudonym_key(profile, jurisdiction)?,
        naming_key: &pseudonym_key(profile, first)?,
        entered_by: profile.name.clone(),
        recipient,
        now: bailiwick_client::now(),
        salts: [bailiwick_random::bytes(), bailiwick_random::bytes()],
        sends_files: true,
    };
    make(entry).map_err(|error| order_failure(file, &error))
}

/// Encrypts an order to the approvers and submits its request. `file` is used only to name the
/// order in a refusal.
///
/// # Errors
/// [`Failure`] when the order is refused, or the cluster refuses or does not answer.
pub fn submit<'a>(
    caller: &'a Caller,
    jurisdiction: Jurisdiction,
    ask: &'a EnterRequest,
    recipient: Recipient,
    file: &'a Path,
) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
    Box::pin(async move {
        let entered = build_request(
            &caller.profile,
            jurisdiction,
            ask,
            file,
            recipient,
            |entry| entry.prepare(ask),
        )?;
        submit_request(caller, entered, &[], Duplicates::Ignore, None).await
    })
}

/// Signs a synthetic order with an officer's key, and submits a request for its full scope.
///
/// # Errors
/// [`Failure`] in the same cases as [`submit`].
pub async fn submit_synthetic(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    (order, key): (&Value, &SigningKey),
    recipient: Recipient,
    file: &Path,
) -> Result<RequestView, Failure> {
    let package = sign_order(
        &order.to_string(),
        bailiwick_random::bytes(),
        key,
        bailiwick_client::now(),
    )
    .map_err(|error| order_failure(file, &error))?;
    let ask = EnterRequest {
        findings: Some(FINDINGS.to_owned()),
        ..EnterRequest::new(package, recipient.name.clone())
    };
    submit(caller, jurisdiction, &ask, recipient, file).await
}

/// Submits a synthetic order as a transcription: without an officer's signature, with the original
/// attached, and in the name of the clerk who typed it in.
///
/// # Errors
/// [`Failure`] in the same cases as [`submit`].
pub async fn submit_transcribed(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    (order, original): (&Value, &Path),
    recipient: Recipient,
    clerk: Name,
) -> Result<RequestView, Failure> {
    let attachments = vec![sha256(&std::fs::read(original).for_file(original)?)];
    let mut order = order.clone();
    order["documents"] = attachments_digest(&attachments).to_string().into();

    let package = OrderPackage {
        order: order.to_string(),
        ..OrderPackage::default()
    };
    let ask = EnterRequest {
        findings: Some(FINDINGS.to_owned()),
        attachments,
        ..EnterRequest::new(package, recipient.name.clone())
    };
    let entered = build_request(
        &caller.profile,
        jurisdiction,
        &ask,
        original,
        recipient,
        |mut entry| {
            entry.entered_by = clerk;
            entry.prepare(&ask)
        },
    )?;
    let files = [original.to_owned()];
    submit_request(caller, entered, &files, Duplicates::Ignore, None).await
}

fn describe(order: &OrderSummary, window: String) -> String {
    let kinds: Vec<_> = order.kinds.iter().map(|kind| kind.as_str()).collect();
    let purpose = match order.purpose {
        bailiwick_envelope::request::Purpose::Identify => "to identify the user",
        bailiwick_envelope::request::Purpose::History => "as a history",
        bailiwick_envelope::request::Purpose::Search => "to find who used them",
    };

    let signed = if order.signed {
        "who signed the order; the members check the key"
    } else {
        "who has not signed the order: the policy must accept a call-back or a seal instead"
    };

    let people = counted(order.subjects, "account", "accounts");
    [
        (
            "order",
            format!(
                "{} of {}, {}",
                order.instrument, order.forum, order.priority
            ),
        ),
        (
            "authority",
            format!("{}, {}", order.authority, order.reference),
        ),
        ("officer", format!("{}, {signed}", order.officer)),
        ("legal basis", order.legal_basis.clone()),
        (
            "asks for",
            format!("{} of {people}, {purpose}", kinds.join(" and ")),
        ),
        ("window", window),
        ("valid until", order.valid_until.to_string()),
    ]
    .map(|(name, value)| format!("{name:11}  {value}"))
    .join("\n")
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]
    use bailiwick_casework::order_file::signed_part;
    use bailiwick_envelope::ticket::{OrderTicket, OrderValidation};
    use bailiwick_types::Timestamp;

    use super::*;
    use crate::output::OutputForm;

    const ORDER: &str = include_str!("../../../../../config/order.json");

    /// An order that a search could answer must not be refused.
    #[test]
    fn an_order_about_a_number_leads_to_a_search_where_a_policy_allows_it() {
        let folder = tempfile::tempdir().unwrap();
        let keep = |name: &str, text: &str| {
            let file = folder.path().join(name);
            std::fs::write(&file, text).unwrap();
            file
        };
        let order = keep("order.json", &ORDER.replace("account-4711", "+33612345678"));
        let policy = include_str!("../../../../../config/policies/EU.toml");

        let search = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";
        let [silent, searching] = [("silent", ""), ("searching", search)].map(|(name, section)| {
            let text = format!("{policy}{section}");
            keep(name, &text)
        });

        let output = Output::new(OutputForm::Json);
        let read = |policy: Option<&Path>| import(&order, policy, None, output);
        assert_eq!(read(Some(searching.as_path())), Ok(()));

        let refused = read(Some(silent.as_path())).unwrap_err();
        assert!(
            refused.remedy.starts_with("refuse it with the code"),
            "{refused}"
        );

        let unsure = read(None).unwrap_err();
        assert!(unsure.remedy.contains("request search"), "{unsure}");
    }

    #[test]
    fn signed_ticket_is_read_from_a_package_or_alone() {
        let [officer, court] = [1, 2].map(|seed| SigningKey::from_bytes(&[seed; 32]));
        let now = Timestamp::from_seconds(1_800_000_000);
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("order.json");
        let keep = |text: &str| std::fs::write(&file, text).unwrap();
        let ticket =
            || signed_part::<OrderTicket>(&file, "ticket", |package| package.ticket.as_ref());

        keep(ORDER);
        assert!(ticket().is_err(), "nobody signed it");
        let signed = sign_order(ORDER, [3; 32], &officer, now).unwrap();
        keep(&serde_json::to_string(&signed).unwrap());

        let found = ticket().unwrap();
        keep(&format!("{}\n", signed.ticket.clone().unwrap()));
        assert_eq!(ticket().unwrap(), found);

        let validate = |authority: &str| {
            validate_order(signed.clone(), authority.parse().unwrap(), &court, now)
        };
        assert!(
            validate("amtsgericht-berlin").is_err(),
            "nobody validates their own order"
        );

        keep(&serde_json::to_string(&validate("landgericht-berlin").unwrap()).unwrap());
        let validation: OrderValidation =
            signed_part(&file, "validation", |package| package.validation.as_ref()).unwrap();
        assert!(validation.verify().is_ok() && validation.order == found.order);
    }
}
