//! Handles orders that identify a subject by phone number or IP address instead of by account. Such
//! an order needs a search first. This module checks for that, and enters the request for the
//! subjects that the search found.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use bailiwick_casework::correspondence::found::{load as load_found, not_entered};
use bailiwick_casework::entry::demand;
use bailiwick_casework::found::{FoundFile, SearchTotals, accounts_of, compare};
use bailiwick_casework::missing_searches::MissingSearches;
use bailiwick_casework::order_file::{order_failure, read_order};
use bailiwick_casework::plan::Lookups;
use bailiwick_casework::profile::{Profile, policies, pseudonym_key};
use bailiwick_casework::search::{needs_search, search_places};
use bailiwick_casework::submission::keep_to_first_search;
use bailiwick_casework::{connections, custody, files};
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::holdings::{AskedAccounts, Holdings};
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_policy::{IntakeFindings, Order, Policy};
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::Identifier;
use bailiwick_types::{Jurisdiction, Name};

use super::submission::enter_once;
use super::{EnterOptions, plan_with, prepare, print_warnings, request_from_options, served};
use crate::caller::Caller;
use crate::display::show;
use crate::output::listed;

/// Loads the policies of the profile file `profile`. Returns an empty list if there is no usable
/// profile.
pub(super) fn policies_of(profile: Option<&Path>) -> Vec<Policy> {
    profile
        .and_then(|file| Profile::load(file).ok())
        .map(|profile| policies(&profile))
        .unwrap_or_default()
}

/// Loads the policy file `named`, or the profile's policies if none is named.
pub(super) fn policies_at_hand(
    named: Option<&Path>,
    profile: Option<&Path>,
) -> Result<Vec<Policy>, Failure> {
    match named {
        Some(file) => Ok(vec![files::parse(file, Policy::parse)?]),
        None => Ok(policies_of(profile)),
    }
}

/// Tells the user that an order which names a phone number or IP address needs a search before it
/// is entered.
pub(super) fn note_search(order: &str) {
    note(&format!(
        "the order names a phone number or an IP address. Before you enter the order, find out \
         who used it: bailiwick request search --order {order} --recipient CARD --findings \
         FINDINGS"
    ));
}

/// Extends the refusal of an order that names a phone number or IP address, for the case that no
/// policy is available. It adds that a policy might allow a search.
pub(super) fn may_be_searched(refused: Failure) -> Failure {
    let remedy = format!(
        "run this again with intake's --profile, which has the policies: one of them may allow \
         `bailiwick request search`. If none does, {}",
        refused.remedy
    );
    Failure { remedy, ..refused }
}

/// Refuses to sign an order that names a phone number or IP address if none of the profile's
/// policies allows such a search. Officers have no policies, so for them the check is left to the
/// clerk who enters the order.
pub(super) fn check_signable(profile: Option<&Path>, file: &Path) -> Result<(), Failure> {
    let order = read_order(file)?;
    let policies = policies_of(profile);
    if policies.is_empty() {
        return Ok(());
    }
    needs_search(&order.scope.subjects, &policies)
        .map(drop)
        .map_err(|refusal| order_failure(file, &refusal))
}

/// Refuses to enter an order that still needs a search for a phone number or IP address, and gives
/// the command that starts the search.
pub(super) fn check_named(profile: &Profile, options: &EnterOptions) -> Result<(), Failure> {
    let file = &options.file;
    let order = read_order(file)?;
    let needs_search = needs_search(&order.scope.subjects, &policies(profile))
        .map_err(|refusal| order_failure(file, &refusal))?;

    // With `--subject`, the clerk may enter only the order's accounts and leave out its numbers.
    // That needs no search.
    let is_account = |subject: &String| Identifier::parse(subject).is_none();
    let asked = &options.subjects;
    if !needs_search || (!asked.is_empty() && asked.iter().all(is_account)) {
        return Ok(());
    }

    let order = file.display();
    let given = repeat_options(options);
    Err(Failure::refused(
        "nothing was entered",
        "the order names a phone number or an IP address, and it is not known yet who used it; an order names an account with such an id as account(ID)",
        format!("search for the user first: bailiwick request search --order {order} {given}"),
    ))
}

/// Formats the options that the user gave, so that they can be repeated in the command that is
/// suggested next. A search takes the same options as the request that follows it.
pub(crate) fn repeat_options(options: &EnterOptions) -> String {
    let findings = match &options.findings {
        Some(file) => file.to_string_lossy(),
        None => Cow::Borrowed("FINDINGS"),
    };

    let attachments = options
        .attachments
        .iter()
        .map(|file| ("attachment", file.to_string_lossy()));
    let subjects = options
        .subjects
        .iter()
        .map(|subject| ("subject", Cow::from(subject)));

    [("recipient", options.recipient.to_string_lossy())]
        .into_iter()
        .chain(attachments)
        .chain(subjects)
        .chain([("findings", findings)])
        .map(|(option, value)| {
            if value.contains(' ') {
                format!("--{option} '{value}'")
            } else {
                format!("--{option} {value}")
            }
        })
        .collect::<Vec<_>>()
        .join(" ")
}

/// Refuses a recipient that may not receive search results. The approvers would also refuse, but
/// only after the search had been entered.
pub(super) fn check_recipient(trust: &JurisdictionTrust, recipient: &Name) -> Result<(), Failure> {
    if trust.may_receive_searches(recipient) {
        return Ok(());
    }
    Err(Failure::refused(
        "nothing was entered",
        format!(
            "the trust file does not allow {recipient} to receive search results in {}, which \
             show who had a number or used an address",
            trust.jurisdiction
        ),
        "name another recipient, or have `searches = true` added to its entry in this trust file \
         and in every member's",
    ))
}

/// Reads the result files of an order's searches, and compares those of different jurisdictions.
pub(crate) async fn load_compared(
    caller: &Caller,
    paths: &[PathBuf],
    order: &Order,
) -> Result<Vec<FoundFile>, Failure> {
    let profile = &caller.profile;
    let mut files = Vec::new();
    let mut keys = BTreeMap::new();
    for path in paths {
        let file = load_found(path)?;
        let place = file.jurisdiction;
        keys.insert(place, pseudonym_key(profile, place)?);
        files.push(file.under(profile.policy(place, None).ok().as_ref()));
    }

    keep_to_first_search(&caller.cluster, &mut files, order)
        .await
        .or_fail("could not find out whether this order was searched before")?;
    let keys = keys.iter().map(|(place, key)| (*place, key)).collect();
    compare(&mut files, order, &keys);
    Ok(files)
}

/// Finds the jurisdictions whose result is not among the `--found` files, and warns of each.
///
/// # Errors
/// Refuses the order while a search can still give a result, unless `--jurisdiction` is given.
pub(crate) async fn missing_searches(
    caller: &Caller,
    options: &EnterOptions,
) -> Result<MissingSearches, Failure> {
    if options.found.is_empty() {
        return Ok(MissingSearches::default());
    }

    let profile = &caller.profile;
    let cluster = &caller.cluster;
    let order = read_order(&options.file)?;
    let files = load_compared(caller, &options.found, &order).await?;
    let served = served(caller).await?;
    let mut searchable = search_places(&order, &policies(profile));
    searchable.retain(|place| served.contains(place));

    let own_keys = custody::own_keys(profile);
    let keys = own_keys.iter().map(|(place, key)| (*place, key)).collect();
    let missing = MissingSearches::find(cluster, &order, &files, &searchable, &keys).await;
    if !missing.pending.is_empty() && options.jurisdictions.is_empty() {
        return Err(Failure::refused(
            "nothing was entered",
            format!(
                "the search in {} may have a better match",
                custody::list(&missing.pending)
            ),
            "add its result with --found once it has been run; or withdraw it, or give --jurisdiction",
        ));
    }

    for place in missing.pending.iter().chain(&missing.failed) {
        note(&format!(
            "there is no complete result of a search in {place}, where an account may fit better. \
             The reviewers and the letter are told"
        ));
    }

    Ok(missing)
}

/// Reads the `--found` files, and returns the subjects that they identify in one jurisdiction, with
/// the proofs that the approvers will check. Also returns how many accounts were found and fitted.
pub(super) async fn found_accounts(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    options: &EnterOptions,
) -> Result<(FoundAccounts, SearchTotals, Vec<FoundFile>), Failure> {
    let mut order = read_order(&options.file)?;
    let findings = options
        .findings
        .as_deref()
        .map(|file| files::parse(file, IntakeFindings::parse))
        .transpose()?;

    let attachments = options
        .attachments
        .iter()
        .map(|file| std::fs::read(file).for_file(file))
        .collect::<Result<Vec<_>, _>>()?;
    connections::complete(&mut order.scope, findings.as_ref(), &attachments);

    let key = pseudonym_key(&caller.profile, jurisdiction)?;
    let asked = (!options.subjects.is_empty()).then_some(options.subjects.as_slice());
    let mut records = Vec::new();
    let mut searches = Vec::new();

    let results = load_compared(caller, &options.found, &order).await?;
    for (file, found) in options.found.iter().zip(results) {
        if found.jurisdiction == jurisdiction {
            let proofs = found.proofs(&order, asked, &key, &options.people);
            records.extend(proofs.map_err(|error| not_entered(file, error))?);
            searches.push(found);
        }
    }

    let accounts = accounts_of(records).map_err(|error| not_entered(&options.file, error))?;
    Ok((
        accounts,
        SearchTotals::new(&searches, &order, &key),
        searches,
    ))
}

/// Returns the error for an order that names no account, and means nobody in the `named`
/// jurisdictions.
fn nobody_found(lookups: &Lookups, named: &[Jurisdiction], order: &Path) -> Failure {
    let what = "nothing was entered";
    let searches = &lookups.searches;
    let is_searched = named.iter().all(|place| searches.contains_key(place));
    if is_searched && searches.values().all(|found| found.matched.is_empty()) {
        let order = order.display();
        let remedy = format!(
            "tell the authority: bailiwick request letter SEARCH --order {order} --found FOUND --code data_not_held"
        );
        return Failure::refused(what, "the search found nobody", remedy);
    }

    Failure::refused(
        what,
        format!(
            "the --found files are for {}, and name no person in {}",
            listed(searches.keys(), "none"),
            listed(named.iter(), "none")
        ),
        "leave out --jurisdiction, or add the result of a search there",
    )
}

/// Looks up where an order's accounts have records. `jurisdiction` is any in which the order could
/// be entered.
async fn look_up(
    caller: &Caller,
    options: &EnterOptions,
    accounts: &[String],
    jurisdiction: Jurisdiction,
) -> Result<Holdings, Failure> {
    let only_accounts = EnterOptions {
        found: Vec::new(),
        subjects: accounts.to_vec(),
        ..options.clone()
    };
    let entered = prepare(caller, jurisdiction, &only_accounts).await?;
    let request = &entered.request;
    let asked = AskedAccounts {
        accounts,
        line: request
            .scope
            .first()
            .expect("an order without accounts is refused"),
        case: &request.reference,
    };

    let mut holdings = custody::look(&caller.profile, &caller.cluster, asked).await?;
    custody::remove_replaced(&caller.profile, &caller.cluster, asked, &mut holdings).await?;
    if let Some(end) = entered.last_address_end() {
        let profile = &caller.profile;
        let cluster = &caller.cluster;
        custody::add_last_addresses(
            profile,
            cluster,
            Some(entered.origin()),
            (asked, end),
            &mut holdings,
        )
        .await?;
    }

    Ok(holdings)
}

/// Enters an order wherever a search found a subject for its phone numbers or IP addresses, and
/// wherever its accounts have records.
pub(super) async fn enter(caller: &Caller, options: &EnterOptions) -> Result<(), Failure> {
    let named = &options.jurisdictions;
    let is_allowed = |place: &Jurisdiction| named.is_empty() || named.contains(place);
    let (ask, _) = request_from_options(options)?;
    let demand = demand(&ask).map_err(|error| order_failure(&options.file, &error))?;
    let missing = missing_searches(caller, options).await?;
    let mut lookups = Lookups::default();

    let mut with_users = BTreeSet::new();
    for file in &options.found {
        let found = load_found(file)?;
        lookups.searches.entry(found.jurisdiction).or_default();
        with_users.extend(found.has_people().then_some(found.jurisdiction));
    }

    for place in &with_users {
        // The clerk need not choose among the people in a jurisdiction that is left out.
        lookups.searches.entry(*place).or_default().matched = if is_allowed(place) {
            let (people, totals, _) = found_accounts(caller, *place, options).await?;
            for target in totals.outranked {
                note(&format!(
                    "{target}: the accounts found in {place} are left out, because another jurisdiction has a better match"
                ));
            }
            people.records.into_iter().map(|(name, _)| name).collect()
        } else {
            demand.identifiers.clone()
        };
    }

    if !demand.accounts.is_empty()
        && let Some(any) = named.first().or(lookups.searches.keys().next()).copied()
    {
        lookups.holdings = Some(look_up(caller, options, &demand.accounts, any).await?);
    }

    let order = read_order(&options.file)?;
    let plan = plan_with(caller, &order, named, &demand, &lookups).await?;
    print_warnings(&plan);

    if plan.steps.is_empty() {
        // If the order's port or period rules out the users, preparing its request says so.
        if let Some(place) = with_users.into_iter().find(is_allowed) {
            prepare(caller, place, options).await?;
        }
        return Err(nobody_found(&lookups, named, &options.file));
    }

    // Prepare all requests first, so that an invalid one is refused before any is entered.
    let mut prepared = Vec::new();
    for step in &plan.steps {
        prepared.push(prepare(caller, step.jurisdiction, options).await?);
    }
    for entered in prepared {
        let files = &options.attachments;
        let again = options.again;
        let view = enter_once(caller, entered.with_missing(&missing), files, again).await?;
        show(&view, caller.output);
    }

    Ok(())
}

#[cfg(test)]
mod tests {
    use bailiwick_client::TrustFile;

    use super::*;

    const POLICY: &str = include_str!("../../../../../config/policies/EU.toml");
    const TRUST: &str = include_str!("../../../../../config/trust.toml");
    const SEARCH: &str = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";

    #[test]
    fn only_a_complete_search_without_people_has_found_nobody() {
        let [de, fr]: [Jurisdiction; 2] = ["DE", "FR"].map(|code| code.parse().expect("a state"));
        for (has_people, named, is_nobody) in [
            (false, &[][..], true),
            (false, &[de], false),
            (true, &[de], false),
        ] {
            let mut lookups = Lookups::default();
            let matched = &mut lookups.searches.entry(fr).or_default().matched;
            matched.extend(has_people.then(|| "+33612345678".to_owned()));
            let failure = nobody_found(&lookups, named, Path::new("order.json"));
            assert_eq!(failure.why == "the search found nobody", is_nobody);
        }
    }

    /// If the policy does not allow a search, the order gets the same refusal as if searches did
    /// not exist.
    #[test]
    fn a_search_comes_first_where_a_policy_allows_it() {
        let first = |section: &str, subject: &str| {
            let policy = Policy::parse(&format!("{POLICY}{section}")).expect("a policy");
            needs_search(&[subject.to_owned()], [&policy]).map_err(|refusal| refusal.to_string())
        };
        let refused = |what| {
            let reason = format!("scope.subjects: {what} is not an account id");
            Err(format!("{reason} (service_not_covered)"))
        };
        assert_eq!(first("", "account-4711"), Ok(false));
        assert_eq!(first("", "+33612345678"), refused("a phone number"));
        assert_eq!(first(SEARCH, "203.0.113.7"), refused("an IP address"));
        assert_eq!(first(SEARCH, "+33612345678"), Ok(true));
    }

    /// If the suggested command lacked the findings, the next request would be returned as
    /// incomplete.
    #[test]
    fn suggested_command_repeats_the_given_options() {
        #[derive(clap::Parser)]
        struct Line {
            #[command(flatten)]
            enter: EnterOptions,
        }
        let given = |line: &str| {
            let words = line.split_whitespace();
            let line: Line = clap::Parser::try_parse_from(words).expect("a command");
            repeat_options(&line.enter)
        };
        let options = "--recipient desk.toml --attachment a.pdf --attachment b.pdf --subject +33612345678 --findings f.json";
        assert_eq!(given(&format!("enter order.json {options}")), options);
        let wanted = "--recipient desk.toml --findings FINDINGS";
        assert_eq!(given("enter order.json --recipient desk.toml"), wanted);
    }

    /// A recipient that is not in the trust file at all passes this check, and is left for the
    /// approvers to judge.
    #[test]
    fn a_recipient_that_the_trust_file_does_not_mark_is_refused() {
        let marked = TRUST.replace("# searches = true", "searches = true");
        let [silent, marked] = [TRUST, &marked[..]].map(|text| {
            let file: TrustFile = toml::from_str(text).expect("the sample");
            file.jurisdictions[0].clone()
        });

        let [desk, stranger] =
            ["desk-1", "desk-9"].map(|name| name.parse::<Name>().expect("a name"));
        let refused = check_recipient(&silent, &desk).expect_err("not marked");
        assert!(refused.why.contains("does not allow desk-1"));
        assert_eq!(check_recipient(&marked, &desk), Ok(()));
        assert_eq!(check_recipient(&silent, &stranger), Ok(()));

        let [court, police] =
            ["tribunal-paris", "polizei-berlin"].map(|name| name.parse::<Name>().expect("a name"));
        assert!(silent.may_receive_for(&desk, &court) && !silent.may_receive_for(&desk, &police));
        assert!(silent.may_receive_for(&stranger, &police));

        let open = TRUST.replace("# any_authority", "any_authority");
        let open: TrustFile = toml::from_str(&open).expect("the sample");
        assert!(open.jurisdictions[0].may_receive_for(&desk, &police));
    }
}
