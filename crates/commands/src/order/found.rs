//! Handles orders that identify a subject by phone number or IP address instead of by account. Such
//! an order needs a search first. This module checks for that, and enters the request for the
//! subjects that the search found.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::Path;

use bailiwick_casework::correspondence::found::{load as load_found, not_entered};
use bailiwick_casework::entry::accounts_without_search;
use bailiwick_casework::found::{FoundFile, SearchTotals, accounts_of};
use bailiwick_casework::order_file::{order_failure, read_order};
use bailiwick_casework::profile::{Profile, policies, pseudonym_key};
use bailiwick_casework::search::needs_search;
use bailiwick_casework::{connections, custody, files};
use bailiwick_client::JurisdictionTrust;
use bailiwick_client::holdings::{AskedAccounts, Holdings};
use bailiwick_envelope::found::FoundAccounts;
use bailiwick_policy::{IntakeFindings, Policy};
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_threshold::Identifier;
use bailiwick_types::{Jurisdiction, Name};

use super::submission::enter_once;
use super::{EnterOptions, misspelt, prepare, request_from_options};
use crate::caller::Caller;
use crate::display::show;
use crate::output::{listed, note};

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

/// Reads the `--found` files, and returns the subjects that they identify in one jurisdiction, with
/// the proofs that the approvers will check. Also returns how many accounts were found and fitted.
pub(super) fn found_accounts(
    profile: &Profile,
    jurisdiction: Jurisdiction,
    options: &EnterOptions,
) -> Result<(FoundAccounts, SearchTotals, Vec<FoundFile>), Failure> {
    let mut order = read_order(&options.file)?;
    let findings = options.findings.as_deref();
    let findings = findings
        .map(|file| files::parse(file, IntakeFindings::parse))
        .transpose()?;
    let attachments = options
        .attachments
        .iter()
        .map(|file| std::fs::read(file).for_file(file))
        .collect::<Result<Vec<_>, _>>()?;
    connections::complete(&mut order.scope, findings.as_ref(), &attachments);
    let key = pseudonym_key(profile, jurisdiction)?;
    let asked = (!options.subjects.is_empty()).then_some(options.subjects.as_slice());
    let mut records = Vec::new();
    let mut searches = Vec::new();
    let policy = profile.policy(jurisdiction, None).ok();
    for file in &options.found {
        let found = load_found(file)?.under(policy.as_ref());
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

/// Where an order's searches and the lookup of its accounts have found something.
#[derive(Default)]
struct Places {
    /// The jurisdictions of the `--found` files.
    searched: BTreeSet<Jurisdiction>,
    /// Those in which a search found anybody.
    with_users: BTreeSet<Jurisdiction>,
    /// Those in which the order means one of these users.
    with_people: BTreeSet<Jurisdiction>,
    /// Where the order's accounts have records, if it names any.
    holdings: Option<Holdings>,
}

impl Places {
    /// Returns the jurisdictions in which to enter the order, those with people first. `named` are the clerk's choice.
    fn choose(&self, named: &[Jurisdiction]) -> Vec<Jurisdiction> {
        let is_allowed = |place: &Jurisdiction| named.is_empty() || named.contains(place);
        let mut places: BTreeSet<Jurisdiction> = self
            .with_people
            .iter()
            .copied()
            .filter(is_allowed)
            .collect();
        match &self.holdings {
            None => {}
            Some(_) if !named.is_empty() => places.extend(named),
            Some(holdings) => {
                places.extend(holdings.found());
                places.extend(
                    (self.searched.iter()).filter(|place| holdings.unknown.contains_key(*place)),
                );
                // Accounts without any records need a request too, or the letter could not answer for them.
                if places.is_empty() {
                    places.extend(&self.searched);
                }
            }
        }
        let mut places = Vec::from_iter(places);
        places.sort_by_key(|place| !self.with_people.contains(place));
        places
    }

    /// Describes what the clerk would miss if the order's `accounts` and people were entered only in `chosen`.
    fn warnings(&self, accounts: &[String], chosen: &[Jurisdiction]) -> Vec<String> {
        let mut warnings = Vec::new();
        let mut left_out = self.with_people.clone();
        if let Some(holdings) = &self.holdings {
            warnings = misspelt(accounts, holdings);
            left_out.extend(holdings.found());
            for (place, why) in &holdings.unknown {
                if !chosen.contains(place) {
                    warnings.push(format!(
                        "could not look for the order's accounts in {place}: {why}"
                    ));
                }
            }
        }
        left_out.retain(|place| !chosen.contains(place));
        warnings.extend(left_out.iter().map(|place| {
            format!("the order also concerns records in {place}, which --jurisdiction leaves out")
        }));
        warnings
    }

    /// Returns the error for an order that names no account, and for which the searches found no subject.
    fn nobody_found(&self, named: &[Jurisdiction], order: &Path) -> Failure {
        let what = "nothing was entered";
        let is_searched = named.iter().all(|place| self.searched.contains(place));
        if is_searched && self.with_people.is_empty() {
            let order = order.display();
            let remedy = format!(
                "tell the authority: bailiwick request letter --order {order} --code data_not_held"
            );
            return Failure::refused(what, "the search found nobody", remedy);
        }
        Failure::refused(
            what,
            format!(
                "the --found files are for {}, and name no person in {}",
                listed(self.searched.iter(), "none"),
                listed(named.iter(), "none")
            ),
            "leave out --jurisdiction, or add the result of a search there",
        )
    }
}

/// Looks up where an order's accounts have records. `jurisdiction` is any in which the order could be entered.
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
    let request = prepare(&caller.profile, jurisdiction, &only_accounts)?.request;
    let asked = AskedAccounts {
        accounts,
        line: (request.scope.first()).expect("an order without accounts is refused"),
        case: &request.reference,
    };
    let mut holdings = custody::look(&caller.profile, &caller.cluster, asked).await?;
    custody::remove_replaced(&caller.profile, &caller.cluster, asked, &mut holdings).await?;
    Ok(holdings)
}

/// Enters an order wherever a search found a subject for its phone numbers or IP addresses, and wherever its accounts have
/// records.
pub(super) async fn enter(caller: &Caller, options: &EnterOptions) -> Result<(), Failure> {
    let (profile, named) = (&caller.profile, &options.jurisdictions);
    let is_allowed = |place: &Jurisdiction| named.is_empty() || named.contains(place);
    let mut places = Places::default();
    for file in &options.found {
        let found = load_found(file)?;
        places.searched.insert(found.jurisdiction);
        places
            .with_users
            .extend(found.has_people().then_some(found.jurisdiction));
    }
    for place in &places.with_users {
        // The clerk need not choose among the people in a jurisdiction that is left out.
        if !is_allowed(place)
            || !found_accounts(profile, *place, options)?
                .0
                .records
                .is_empty()
        {
            places.with_people.insert(*place);
        }
    }
    let (ask, _) = request_from_options(options)?;
    let accounts =
        accounts_without_search(&ask).map_err(|error| order_failure(&options.file, &error))?;
    if !accounts.is_empty()
        && let Some(any) = named.first().or(places.searched.first()).copied()
    {
        places.holdings = Some(look_up(caller, options, &accounts, any).await?);
    }
    let chosen = places.choose(named);
    for warning in places.warnings(&accounts, &chosen) {
        note(&warning);
    }
    if chosen.is_empty() {
        // If the order's port or period rules out the users, preparing its request says so.
        if let Some(place) = places.with_users.iter().copied().find(is_allowed) {
            prepare(profile, place, options)?;
        }
        return Err(places.nobody_found(named, &options.file));
    }
    // Prepare all requests first, so that an invalid one is refused before any is entered.
    let prepared: Vec<_> = chosen
        .into_iter()
        .map(|jurisdiction| prepare(profile, jurisdiction, options))
        .collect::<Result<_, _>>()?;
    for entered in prepared {
        let files = &options.attachments;
        let again = options.again;
        let view = enter_once(caller, entered, files, again).await?;
        show(&view, caller.output);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use bailiwick_client::TrustFile;

    use super::*;

    const POLICY: &str = include_str!("../../../../config/policies/EU.toml");
    const TRUST: &str = include_str!("../../../../config/trust.toml");
    const SEARCH: &str = "\n[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";

    fn codes(text: &str) -> Vec<Jurisdiction> {
        let code = |code: &str| code.parse().expect("a jurisdiction");
        text.split_whitespace().map(code).collect()
    }

    /// Returns the result of a search in FR. The first of the order's accounts, if it has any, has records in `records`.
    fn places(people: &str, records: Option<&str>) -> Places {
        let holdings = |records: &str| Holdings {
            looked: (codes("DE FR").into_iter())
                .map(|place| {
                    (
                        place,
                        BTreeSet::from_iter(codes(records).contains(&place).then_some(0)),
                    )
                })
                .collect(),
            ..Holdings::default()
        };
        Places {
            searched: codes("FR").into_iter().collect(),
            with_users: codes(people).into_iter().collect(),
            with_people: codes(people).into_iter().collect(),
            holdings: records.map(holdings),
        }
    }

    #[test]
    fn an_order_is_entered_for_its_people_and_for_its_accounts() {
        for (people, records, named, expected) in [
            ("FR", Some("DE"), "", "FR DE"),
            ("FR", Some(""), "", "FR"),
            ("FR", Some(""), "DE FR", "FR DE"),
            ("FR", Some("DE"), "DE", "DE"),
            ("", Some("DE"), "", "DE"),
            ("", Some(""), "", "FR"),
            ("FR", None, "DE FR", "FR"),
            ("FR", None, "DE", ""),
            ("", None, "", ""),
        ] {
            let chosen = places(people, records).choose(&codes(named));
            assert_eq!(chosen, codes(expected), "{people}, {records:?}, {named}");
        }
    }

    #[test]
    fn the_clerk_hears_of_misspelt_accounts_and_of_places_left_out() {
        let accounts = ["ada", "bbo"].map(str::to_owned);
        let warnings = places("FR", Some("DE")).warnings(&accounts, &codes("FR"));
        let [spelling, place] = &warnings[..] else {
            panic!("{warnings:?}");
        };
        assert!(spelling.contains("account bbo") && place.contains("records in DE"));
        for (people, named, is_nobody) in [("", "", true), ("", "DE", false), ("FR", "DE", false)] {
            let failure = places(people, None).nobody_found(&codes(named), Path::new("order.json"));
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
