//! `bailiwick request accounts`: a clerk writes an encrypted file that tells the recipient which
//! account each pseudonym of a request belongs to.

use std::path::{Path, PathBuf};

use bailiwick_casework::correspondence::accounts::{
    Accounts, People, copy_to_aliases, match_people, seal, subjects,
};
use bailiwick_casework::correspondence::{OrderSaid, found};
use bailiwick_casework::files::write_new;
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::named::RequestName;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::letter_case::other_cases;
use bailiwick_import::account_list::{Looked, look};
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::Jurisdiction;
use bailiwick_types::account::unmarked;
use clap::Args;

use crate::caller::Caller;
use crate::lookup::read_named;

/// `bailiwick request accounts`.
#[derive(Clone, Debug, Args)]
pub struct AccountsOptions {
    /// The request's id, at least 8 digits of it, or the case reference of its order.
    pub request: RequestName,
    /// The custody jurisdiction; by default the request is looked for in all.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The order that the request was entered from: the same file that was given to `order enter`.
    #[arg(long, value_name = "FILE")]
    pub order: PathBuf,
    /// The file that `disclose search` wrote, for an order that names phone numbers or IP
    /// addresses.
    #[arg(long, value_name = "FILE")]
    pub found: Option<PathBuf>,
    /// The service's own list of accounts, to look up the people who were found: one account per
    /// line, or a table (CSV) with a column `account`. It does not leave this device.
    #[arg(long, value_name = "FILE")]
    pub among: Option<PathBuf>,
    /// The new file for the recipient; only the recipient's key can open it.
    #[arg(long, value_name = "FILE")]
    pub out: PathBuf,
}

/// Matches a request's subjects to their accounts, and writes the result encrypted to the
/// recipient.
pub(super) async fn run(caller: &Caller, options: &AccountsOptions) -> Result<(), Failure> {
    let order = OrderSaid::read(&options.order)?;
    let view = read_named(caller, &options.request, options.jurisdiction).await?;
    let key = pseudonym_key(&caller.profile, view.request.jurisdiction)?;
    let aliases = key.aliases_in(&view.request.scope);

    let mut found = match &options.found {
        Some(file) => found::load(file)?.found_by(&order.identifiers, &key),
        None => Accounts::new(),
    };

    let mut accounts: Accounts = order
        .accounts
        .iter()
        .flat_map(|account| {
            other_cases(account)
                .into_iter()
                .chain([account.clone()])
                .map(move |spelling| (spelling, account))
        })
        .map(|(spelling, account)| {
            (
                named_pseudonym(&key, &spelling),
                unmarked(account).to_owned(),
            )
        })
        .collect();

    let looked = match &options.among {
        Some(list) => {
            let mut asked = subjects(&view);
            asked.retain(|subject| {
                !accounts.contains_key(subject) && !aliases.contains_key(subject)
            });
            look(list, &key, asked)?
        }
        None => Looked::default(),
    };
    accounts.extend(looked.accounts);
    copy_to_aliases(&mut accounts, &aliases);
    copy_to_aliases(&mut found, &aliases);

    let mut people = match_people(&view, &accounts, &found)?;
    write_new(&options.out, seal(&view, &people)?.as_bytes())?;
    people.retain(|subject, _| !aliases.contains_key(subject));

    let mut fields = found_people(&people);
    fields.extend([
        ("accounts", options.out.display().to_string()),
        ("for", view.request.recipient.name.to_string()),
        (
            "next",
            "`disclose open --accounts` shows each account beside its records".to_owned(),
        ),
    ]);

    caller.output.fields(&fields);
    if people.values().any(|person| person.account.is_none()) {
        note(&explain_unknown_accounts(
            options.among.as_deref(),
            looked.lines,
        ));
    }

    Ok(())
}

/// Returns display fields with the account that was found for each of the order's phone numbers and
/// IP addresses.
fn found_people(people: &People) -> Vec<(&'static str, String)> {
    people
        .values()
        .filter_map(|person| {
            let account = person.account.as_deref().unwrap_or("account not known");
            Some(("found", format!("{}: {account}", person.found_by.as_ref()?)))
        })
        .collect()
}

/// Explains why some accounts could not be identified, and how to look them up.
fn explain_unknown_accounts(list: Option<&Path>, lines: u64) -> String {
    match list {
        None => "the answer will not name every account. To look up the missing ones, give the \
                 service's own list of accounts with --among, and a new file with --out"
            .to_owned(),
        Some(list) => format!(
            "some people are not among the {lines} accounts in {}, and the answer will say so; \
             try an earlier list, which may still have accounts that were deleted since",
            list.display()
        ),
    }
}
