//! Chooses the jurisdictions in which to enter a request, hold or erasure for some accounts: those
//! that the user named, or otherwise all that have records of the accounts.
//!
//! The lookup decrypts nothing. Each jurisdiction's audit log records who made it, and a hash
//! of the case.

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_client::Cluster;
use bailiwick_client::holdings::{AskedAccounts, Holdings, look_for_records};
use bailiwick_client::intake::scope_line;
use bailiwick_client::normalise::may_be_phone;
use bailiwick_client::normalise::target::may_be_address;
use bailiwick_daemon::failure::{Failure, FailureKind};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::Policy;
use bailiwick_policy::origin::Origin;
use bailiwick_service::failure::OrFail;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::account::{has_mark, marked, number_or_address};
use bailiwick_types::{Category, Jurisdiction, Minute, SubjectPseudonym, Timestamp};
use futures::future::{LocalBoxFuture, join, join_all};

use crate::confirmations::ConfirmationLookup;
use crate::entry::Entered;
use crate::last_address::LastAddresses;
use crate::losses::Inquiry;
use crate::profile::{Profile, policies, pseudonym_key};

/// The jurisdictions chosen for a request, hold or erasure.
pub struct Custodies {
    /// The chosen jurisdictions, in ascending order.
    pub codes: Vec<Jurisdiction>,
    /// The result of looking up where the accounts have records, if a lookup was made.
    pub holdings: Option<Holdings>,
}

impl Custodies {
    /// Returns the chosen jurisdictions, and also those where the lookup failed, since they may
    /// have records too. The latter are included only if `can_act` says that the caller can act
    /// there.
    pub fn all(self, can_act: impl Fn(Jurisdiction) -> bool) -> Vec<Jurisdiction> {
        let unknown = self.holdings.unwrap_or_default().unknown;
        let mut jurisdictions = self.codes;
        jurisdictions.extend(
            unknown
                .into_keys()
                .filter(|jurisdiction| can_act(*jurisdiction)),
        );
        jurisdictions.sort();
        jurisdictions.dedup();
        jurisdictions
    }
}

/// Returns the jurisdictions that have records. Adds `home` if there are none, or if its lookup
/// failed.
fn jurisdictions_or_home(holdings: &Holdings, home: Option<Jurisdiction>) -> Vec<Jurisdiction> {
    let mut jurisdictions = holdings.found();
    if let Some(home) = home
        && (jurisdictions.is_empty() || holdings.unknown.contains_key(&home))
    {
        jurisdictions.push(home);
    }
    jurisdictions
}

/// Chooses the jurisdictions: those in `named`, or, if it is empty, all that have records of the
/// accounts. In the second case the profile's own jurisdiction is added if no records were found
/// anywhere, or if its lookup failed.
///
/// With `as_written`, an id that looks like a phone number or an address is still accepted as an
/// account.
///
/// # Errors
/// Returns [`Failure`] if such an account has no records, or if the cluster does not answer.
pub fn custodies<'a>(
    profile: &'a Profile,
    cluster: &'a Cluster,
    named: &'a [Jurisdiction],
    asked: AskedAccounts<'a>,
    as_written: bool,
) -> LocalBoxFuture<'a, Result<Custodies, Failure>> {
    Box::pin(async move {
        let mut codes = named.to_vec();
        codes.sort();
        codes.dedup();

        let doubtful: Vec<usize> = asked
            .accounts
            .iter()
            .enumerate()
            .filter(|(_, account)| {
                !as_written && (may_be_phone(account) || may_be_address(account))
            })
            .map(|(index, _)| index)
            .collect();

        if !codes.is_empty() && doubtful.is_empty() {
            return Ok(Custodies {
                codes,
                holdings: None,
            });
        }

        let holdings = look(profile, cluster, asked).await?;
        let has_looked = !holdings.looked.is_empty();
        let unknown = doubtful.iter().find(|index| !holdings.has_records(**index));
        if has_looked && let Some(index) = unknown {
            if may_be_address(&asked.accounts[*index]) {
                return Err(looks_like_an_address());
            }

            let policies = policies(profile);
            let may_search = |policy: &Policy| policy.allows_search(Category::Phone);
            return Err(looks_like_a_number(
                &holdings,
                policies.iter().any(may_search),
            ));
        }

        if codes.is_empty() {
            codes = jurisdictions_or_home(&holdings, Some(profile.jurisdiction_or(None)?));
        }

        let holdings = Some(holdings);
        Ok(Custodies { codes, holdings })
    })
}

/// Works like [`custodies`] for a request. It does not choose a jurisdiction whose only records are
/// phone numbers that were replaced before the period. A hold or an erasure must still go there.
///
/// # Errors
/// As [`custodies`].
pub fn custodies_of_request<'a>(
    profile: &'a Profile,
    cluster: &'a Cluster,
    named: &'a [Jurisdiction],
    asked: AskedAccounts<'a>,
    as_written: bool,
) -> LocalBoxFuture<'a, Result<Custodies, Failure>> {
    Box::pin(async move {
        let mut chosen = custodies(profile, cluster, named, asked, as_written).await?;
        if named.is_empty()
            && let Some(holdings) = &mut chosen.holdings
        {
            remove_replaced(profile, cluster, asked, holdings).await?;
            chosen.codes = jurisdictions_or_home(holdings, profile.jurisdiction);
        }
        Ok(chosen)
    })
}

/// Removes an account from each jurisdiction in which its only record is a phone number that was
/// replaced before the period.
///
/// # Errors
/// Returns [`Failure`] if the profile's trust file cannot be read.
pub async fn remove_replaced(
    profile: &Profile,
    cluster: &Cluster,
    asked: AskedAccounts<'_>,
    holdings: &mut Holdings,
) -> Result<(), Failure> {
    let mut own_keys = own_keys(profile);
    // Do not wait again for a jurisdiction that has just failed to answer.
    own_keys.retain(|jurisdiction, _| holdings.looked.contains_key(jurisdiction));
    let lookup = ConfirmationLookup {
        cluster,
        trust: &profile.trust_file()?,
        keys: &own_keys
            .iter()
            .map(|(jurisdiction, key)| (*jurisdiction, key))
            .collect(),
        case: asked.case,
    };
    for (jurisdiction, accounts) in &mut holdings.looked {
        let replaced = lookup
            .only_replaced_numbers(*jurisdiction, asked, accounts)
            .await;
        accounts.retain(|account| !replaced.contains(account));
    }
    Ok(())
}

/// Completes the lookup for an order for the last address before `end`. An account then counts
/// where it has its newest address, and where it has its current number if `asked` is about that.
/// If the order's `origin` is given, only the jurisdictions that accept the order are asked.
///
/// # Errors
/// Returns [`Failure`] if the profile's trust file cannot be read.
pub async fn add_last_addresses(
    profile: &Profile,
    cluster: &Cluster,
    origin: Option<Origin<'_>>,
    (asked, end): (AskedAccounts<'_>, Minute),
    holdings: &mut Holdings,
) -> Result<(), Failure> {
    if !asked.line.categories.contains(&Category::Phone) {
        holdings.looked.values_mut().for_each(BTreeSet::clear);
    }

    let mut own_keys = own_keys(profile);
    if let Some(origin) = origin {
        let refusing = origin.out_of_reach(&policies(profile));
        own_keys.retain(|jurisdiction, _| !refusing.contains(jurisdiction));

        // These jurisdictions must count neither as silent nor as having no records.
        holdings
            .unknown
            .retain(|jurisdiction, _| !refusing.contains(jurisdiction));
        holdings.looked.retain(|jurisdiction, accounts| {
            !refusing.contains(jurisdiction) || !accounts.is_empty()
        });
    }

    let lookup = ConfirmationLookup {
        cluster,
        trust: &profile.trust_file()?,
        keys: &own_keys
            .iter()
            .map(|(jurisdiction, key)| (*jurisdiction, key))
            .collect(),
        case: asked.case,
    };
    let found = LastAddresses::look_up(lookup, asked.accounts, end).await;
    found.add_to(holdings, asked.accounts);

    Ok(())
}

/// Rejects a command's subject if it looks like a phone number, an IP address or an order's
/// `account(ID)`, and has no records as an account. `asked` contains the subject's marked
/// spellings.
///
/// # Errors
/// Returns a usage [`Failure`] if the subject is not an account. Also fails if the cluster does not
/// answer.
pub async fn check_is_account(
    profile: &Profile,
    cluster: &Cluster,
    subject: &str,
    asked: AskedAccounts<'_>,
) -> Result<(), Failure> {
    let like = match number_or_address(subject) {
        Some((Category::Ip, _)) => "an IP address",
        _ if may_be_address(subject) => "an IP address",
        _ if may_be_phone(subject) => "a phone number",
        _ if has_mark(subject) => "account(ID), a mark that only orders use",
        _ => return Ok(()),
    };

    let holdings = look(profile, cluster, asked).await?;

    // If no jurisdiction was checked for records, for example because an operator may not look them
    // up, accept the subject as an account id.
    if holdings.looked.is_empty() || !holdings.found().is_empty() {
        return Ok(());
    }

    let why = format!("it looks like {like}, and no records were found under it");
    Err(Failure::usage(
        "--subject must be an account id",
        why,
        "look up the account in the service's own directory; if this really is its id, add --accounts-as-written",
    ))
}

/// Rejects an order if it names an account as `account(ID)`, and that whole text is the id of
/// another account with records. The order could then mean either person. An order without the mark
/// causes no lookup.
///
/// # Errors
/// Returns a refusal if a subject is ambiguous. If the lookup fails in the order's jurisdiction,
/// the [`Failure`] is of the kind [`FailureKind::Unreachable`]; an emergency is let through
/// instead.
pub async fn check_marks(
    cluster: &Cluster,
    keys: &BTreeMap<Jurisdiction, &PseudonymKey>,
    entered: &Entered,
    case: &str,
) -> Result<(), Failure> {
    let accounts = namesakes(&entered.document.accounts);
    if accounts.is_empty() {
        return Ok(());
    }

    let any = SubjectPseudonym([0; 16]);
    let line = scope_line(
        any,
        Category::ALL.to_vec(),
        Timestamp(0),
        Timestamp(u64::MAX),
    );
    let asked = AskedAccounts {
        accounts: &accounts,
        line: &line,
        case,
    };

    let jurisdiction = entered.request.jurisdiction;

    // Each jurisdiction is asked by itself, so that an emergency can give up on a silent one.
    let look = |custodian: Jurisdiction| async move {
        let key = keys
            .get(&custodian)
            .map(|key| (custodian, *key))
            .into_iter()
            .collect();
        look_for_records(cluster, &key, asked).await
    };

    let others = keys
        .keys()
        .filter(|other| **other != jurisdiction)
        .map(|other| tokio::time::timeout(entered.patience(), look(*other)));
    let (own, others) = join(look(jurisdiction), join_all(others)).await;
    let mut holdings = own.unwrap_or_else(|error| Holdings {
        unknown: [(jurisdiction, error.to_string())].into(),
        ..Holdings::default()
    });

    for other in others.into_iter().flatten().flatten() {
        holdings.looked.extend(other.looked);
    }

    let priority = entered.ticket.as_ref().map(|ticket| ticket.priority);
    check_no_namesake(
        &holdings,
        jurisdiction,
        priority == Some(TicketPriority::Emergency),
    )
}

/// Returns the names of the accounts whose whole id is one of an order's marked subjects.
fn namesakes(subjects: &[String]) -> Vec<String> {
    subjects
        .iter()
        .filter(|subject| has_mark(subject))
        .map(|subject| marked(subject))
        .collect()
}

fn check_no_namesake(
    holdings: &Holdings,
    jurisdiction: Jurisdiction,
    is_emergency: bool,
) -> Result<(), Failure> {
    const WHAT: &str = "the order was not entered";
    if !holdings.found().is_empty() {
        return Err(Failure::refused(
            WHAT,
            "a subject written as account(ID) is ambiguous, because another account has that whole text as its id",
            "if the order means that other account, it must say account(account(ID)), and a signed order must be signed again; if not, the service must first rename it and erase its records",
        ));
    }

    // A spent budget of lookups must not stop an emergency for the rest of the day.
    if !is_emergency && let Some(why) = holdings.unknown.get(&jurisdiction) {
        let why = format!(
            "could not check in {jurisdiction} that account(ID) names only one account: {why}"
        );
        return Err(Failure::new(
            FailureKind::Unreachable,
            WHAT,
            why,
            "enter the order again later",
        ));
    }

    Ok(())
}

/// Loads the pseudonym keys that the profile has.
pub fn own_keys(profile: &Profile) -> BTreeMap<Jurisdiction, PseudonymKey> {
    profile
        .keyed_jurisdictions()
        .filter_map(|jurisdiction| Some((jurisdiction, pseudonym_key(profile, jurisdiction).ok()?)))
        .collect()
}

/// Looks up whether the accounts have records, in every jurisdiction for which the profile has a
/// pseudonym key.
///
/// # Errors
/// Returns [`Failure`] if the cluster does not answer.
pub async fn look(
    profile: &Profile,
    cluster: &Cluster,
    asked: AskedAccounts<'_>,
) -> Result<Holdings, Failure> {
    let own_keys = own_keys(profile);
    let keys = own_keys
        .iter()
        .map(|(jurisdiction, key)| (*jurisdiction, key))
        .collect();
    look_for_records(cluster, &keys, asked)
        .await
        .or_fail("could not find out which jurisdictions have records")
}

fn looks_like_an_address() -> Failure {
    Failure::refused(
        "nothing was entered",
        "one of the accounts has an IP address among other words, and no records",
        "ask the authority to name the address alone, with its port and time in `scope.connections`; \
         if it really is an account id, run this again with --accounts-as-written",
    )
}

/// Builds the failure for an account that looks like a phone number and has no records. If a policy
/// allows a search by phone number (`may_search`), the remedy suggests a search instead of refusing
/// the order.
fn looks_like_a_number(holdings: &Holdings, may_search: bool) -> Failure {
    let looked: Vec<Jurisdiction> = holdings.looked.keys().copied().collect();
    let otherwise = if may_search {
        "ask the authority for the number with its plus and country code, and then use \
             `bailiwick request search`"
    } else {
        "refuse the order with the code service_not_covered"
    };

    Failure::refused(
        "nothing was entered",
        format!(
            "one of the accounts looks like a phone number, and has no records in {}",
            list(&looked)
        ),
        format!(
            "look up the account behind the number in your own directory, or {otherwise}; if it \
             really is an account id, run this again with --accounts-as-written"
        ),
    )
}

/// Returns labelled fields for display that list the jurisdictions with records, those without, and
/// those where the lookup failed.
pub fn fields(holdings: &Holdings) -> Vec<(&'static str, String)> {
    let mut fields = Vec::new();
    for (name, codes) in [
        ("records in", holdings.found()),
        ("no records in", holdings.empty()),
    ] {
        if !codes.is_empty() {
            fields.push((name, list(&codes)));
        }
    }
    fields.extend(
        holdings
            .unknown
            .iter()
            .map(|(jurisdiction, why)| ("not looked in", format!("{jurisdiction}: {why}"))),
    );
    fields
}

/// Returns a field for display if one of `jurisdictions` may have lost records that `inquiry` is
/// about.
pub async fn loss_field(
    cluster: &Cluster,
    inquiry: &Inquiry,
    jurisdictions: Vec<Jurisdiction>,
) -> Option<(&'static str, String)> {
    let jurisdictions = inquiry.doubtful_places(cluster, jurisdictions).await;
    if jurisdictions.is_empty() {
        return None;
    }

    let advice = "a system failure may have lost such records; see `bailiwick status`";
    Some((
        "may be lost in",
        format!("{}: {advice}", list(&jurisdictions)),
    ))
}

/// Formats jurisdictions as a comma-separated list.
pub fn list(codes: &[Jurisdiction]) -> String {
    let codes: Vec<&str> = codes.iter().map(Jurisdiction::as_str).collect();
    codes.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A jurisdiction whose lookup failed may still have records of the account. If it were
    /// skipped, a subject could be told that everything was erased while records remain, or records
    /// that an authority wanted preserved could be deleted.
    #[test]
    fn failed_lookups_count_as_possible_custodies() {
        let [de, fr, us]: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        let why = || "it did not answer".to_owned();
        let holdings = Holdings {
            looked: [(fr, [0].into())].into(),
            unknown: [(de, why()), (us, why())].into(),
        };
        let found = Custodies {
            codes: vec![fr],
            holdings: Some(holdings),
        };
        assert_eq!(found.all(|jurisdiction| jurisdiction != us), [de, fr]);

        let named = Custodies {
            codes: vec![us],
            holdings: None,
        };
        assert_eq!(named.all(|_| true), [us]);
    }

    #[test]
    fn an_order_that_could_mean_two_accounts_is_refused() {
        let subjects = ["alice", "account(alice)", "+33612345678", "account(who?)"];
        assert_eq!(
            namesakes(&subjects.map(str::to_owned)),
            ["account(account(who?))"]
        );

        let [de, fr]: [Jurisdiction; 2] =
            ["DE", "FR"].map(|jurisdiction| jurisdiction.parse().expect("a state"));
        let mut holdings = Holdings {
            looked: [(fr, [].into())].into(),
            unknown: [(de, "it did not answer".to_owned())].into(),
        };
        assert_eq!(check_no_namesake(&holdings, fr, false), Ok(()));

        let unchecked = check_no_namesake(&holdings, de, false).expect_err("DE did not answer");
        assert_eq!(unchecked.kind, FailureKind::Unreachable);
        assert_eq!(check_no_namesake(&holdings, de, true), Ok(()));

        holdings.unknown.clear();
        holdings.looked.insert(de, [0].into());
        let failure = check_no_namesake(&holdings, fr, true).expect_err("the namesake is in DE");
        assert!(failure.why.contains("ambiguous"), "{failure}");
    }

    #[test]
    fn no_authority_is_refused_whose_number_can_be_searched_for() {
        let holdings = Holdings::default();
        for (may_search, remedy) in [(true, "request search"), (false, "service_not_covered")] {
            let refused = looks_like_a_number(&holdings, may_search);
            assert!(refused.remedy.contains(remedy), "{refused}");
        }
    }

    /// The output may say "no records" only for jurisdictions where the lookup succeeded.
    #[test]
    fn output_lists_failed_lookups() {
        let [de, fr, us]: [Jurisdiction; 3] =
            ["DE", "FR", "US"].map(|code| code.parse().expect("a state"));
        let holdings = Holdings {
            looked: [(de, [0].into()), (fr, [].into())].into(),
            unknown: [(us, "it did not answer".to_owned())].into(),
        };
        let fields = fields(&holdings);

        let expected = [
            ("records in", "DE"),
            ("no records in", "FR"),
            ("not looked in", "US: it did not answer"),
        ];
        assert!(
            fields
                .iter()
                .map(|(name, value)| (*name, value.as_str()))
                .eq(expected)
        );
    }
}
