//! `bailiwick request new`: enters a request for one subject.

use std::path::PathBuf;
use std::time::Duration;

use bailiwick_casework::answer_limits::AnswerLimits;
use bailiwick_casework::custody::{check_is_account, custodies_of_request};
use bailiwick_casework::entry::Entered;
use bailiwick_casework::found::AccountCounts;
use bailiwick_casework::keys::RecipientCard;
use bailiwick_casework::order_file::attachment;
use bailiwick_casework::profile::{Profile, pseudonym_key};
use bailiwick_casework::submission::Duplicates;
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::intake::scope_line;
use bailiwick_client::normalise::may_be_phone;
use bailiwick_client::normalise::target::may_be_address;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::OrderDocument;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_threshold::named_pseudonym;
use bailiwick_types::account::{has_mark, marked, named, unmarked};
use bailiwick_types::limits::ACCOUNT_BYTES;
use bailiwick_types::{Category, Jurisdiction, Name, SubjectPseudonym, Timestamp};
use clap::{Args, ValueEnum};
use futures::future::LocalBoxFuture;

use crate::caller::Caller;
use crate::display::show_entered;
use crate::options::instant;
use crate::order::submission::submit_request;

/// The default of both ends of the time window.
const NOW: &str = "now";

/// `bailiwick request new`.
#[derive(Clone, Debug, Args)]
pub struct NewRequestOptions {
    /// The subject's account id at the service; only its pseudonym leaves this device.
    #[arg(long)]
    pub subject: String,
    /// The custody jurisdiction. By default a request is entered wherever the subject has records,
    /// and in the profile's jurisdiction when there are none. `--output json` then prints one
    /// document for each request, so a script that expects exactly one must name the jurisdiction.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// The state that issued the order; defaults to --jurisdiction, or the one in the profile.
    #[arg(long)]
    pub forum: Option<Jurisdiction>,
    /// A kind of record, `phone` or `ip`; may be repeated.
    #[arg(long = "kind", required = true)]
    pub kinds: Vec<Category>,
    /// Start of the time window (RFC 3339), rounded down to a whole minute. Leave out both --from
    /// and --to to ask for the current phone number.
    #[arg(long, default_value = NOW)]
    pub from: String,
    /// End of the time window (RFC 3339), rounded up to a whole minute.
    #[arg(long, default_value = NOW)]
    pub to: String,
    /// What the records are needed for.
    #[arg(long, value_enum)]
    pub purpose: PurposeWord,
    /// The law that the order cites.
    #[arg(long)]
    pub legal_basis: String,
    /// The authority, as enrolled.
    #[arg(long)]
    pub authority: Name,
    /// The authority's case reference.
    #[arg(long)]
    pub reference: String,
    /// The recipient's card, as written by `bailiwick key generate recipient`.
    #[arg(long, value_name = "FILE")]
    pub recipient: PathBuf,
    /// Treat a subject that looks like a phone number as an account id, even if it has no records.
    #[arg(long)]
    pub accounts_as_written: bool,
    /// Enter a second request even if there already is one for the same case, subject and time
    /// window.
    #[arg(long)]
    pub again: bool,
    /// The maximum number of records to disclose.
    #[arg(long, default_value_t = 100)]
    pub cap: u32,
    /// Hours until the request lapses.
    #[arg(long, default_value_t = 72)]
    pub valid_hours: u32,
    /// The custody jurisdiction's policy file; defaults to the one in the profile's policy folder.
    #[arg(long, value_name = "FILE")]
    pub custody_policy: Option<PathBuf>,
    /// The forum's policy file; defaults to the one in the profile's policy folder.
    #[arg(long, value_name = "FILE")]
    pub forum_policy: Option<PathBuf>,
    /// A file that came with the order. The approvers of both committees get its digest, encrypted.
    #[arg(long, value_name = "FILE")]
    pub document: Option<PathBuf>,
}

/// What a request is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum PurposeWord {
    /// Identify the user behind a known point in time.
    Identify,
    /// A history of traffic data.
    History,
}

/// Returns the spellings under which an account's records may be stored, starting with the
/// canonical one, as an order would name them. An invalid account id is not normalised.
fn accounts(id: &str) -> Result<Vec<String>, Failure> {
    let name = marked(id);
    if has_mark(id) && name.len() > ACCOUNT_BYTES {
        return Err(Failure::usage(
            "no request can name this account",
            "its id has the form account(ID) and more than 119 bytes, so it would be read as another account",
            "check --subject",
        ));
    }
    Ok(named(&name).unwrap_or_else(|_| vec![name]))
}

/// Builds the request for one custody jurisdiction from the options, together with the unencrypted
/// order document. Each gets its own random salt.
///
/// # Errors
/// [`Failure`] when an option or one of the profile's files is wrong, or the operating system has
/// no randomness.
pub fn make(
    profile: &Profile,
    options: &NewRequestOptions,
    jurisdiction: Jurisdiction,
) -> Result<(DisclosureRequest, OrderDocument), Failure> {
    let forum = match options.forum {
        Some(forum) => forum,
        None => profile.jurisdiction_or(options.jurisdiction)?,
    };

    let custody_policy = profile.policy(jurisdiction, options.custody_policy.as_deref())?;
    let forum_policy = profile.policy(forum, options.forum_policy.as_deref())?;
    let key = pseudonym_key(profile, jurisdiction)?;
    let (from, to) = window(options)?;
    let mut accounts = accounts(&options.subject)?;
    accounts.sort();

    let mut scope: Vec<_> = accounts
        .iter()
        .map(|account| {
            scope_line(
                named_pseudonym(&key, account),
                options.kinds.clone(),
                from,
                to,
            )
        })
        .collect();

    let mut salt = bailiwick_random::bytes::<32>();
    key.cover(&mut scope, &mut salt);
    let document = OrderDocument {
        reference: options.reference.clone(),
        pseudonym_version: key.version,
        accounts,
        attachments: options
            .document
            .iter()
            .map(|path| attachment(path))
            .collect::<Result<_, _>>()?,
        salt: bailiwick_random::bytes(),
        case: None,
    };

    let valid = Duration::from_secs(u64::from(options.valid_hours) * 3600);
    let request = DisclosureRequest {
        jurisdiction,
        forum,
        scope,
        purpose: match options.purpose {
            PurposeWord::Identify => Purpose::Identify,
            PurposeWord::History => Purpose::History,
        },
        legal_basis: options.legal_basis.clone(),
        authority: options.authority.clone(),
        reference: options.reference.clone(),
        entered_by: profile.name.clone(),
        documents: document.digest(),
        recipient: RecipientCard::load(&options.recipient)?,
        cap: options.cap,
        not_after: bailiwick_client::now().plus(valid),
        forum_policy: forum_policy.digest(),
        custody_policy: custody_policy.digest(),
        generation: 1,
        salt,
    };
    Ok((request, document))
}

/// Builds the request, encrypts the order to every approver that the profile's trust file lists for
/// the custody jurisdiction, and submits both.
///
/// # Errors
/// [`Failure`] when an option is wrong, a certificate is not trusted, or the cluster refuses or
/// does not answer.
pub fn enter<'a>(
    caller: &'a Caller,
    options: &'a NewRequestOptions,
    jurisdiction: Jurisdiction,
) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
    Box::pin(make_and_submit(
        caller,
        options,
        jurisdiction,
        Duplicates::Ignore,
    ))
}

async fn make_and_submit(
    caller: &Caller,
    options: &NewRequestOptions,
    jurisdiction: Jurisdiction,
    duplicates: Duplicates,
) -> Result<RequestView, Failure> {
    let (request, document) = make(&caller.profile, options, jurisdiction)?;
    let entered = Entered {
        request,
        document,
        ticket: None,
        found: None,
        account_counts: AccountCounts::new(),
        late_ends: Vec::new(),
        out_of_reach: Default::default(),
        elsewhere: std::collections::BTreeMap::new(),
        ordered: None,
        limits: AnswerLimits::default(),
    };
    // The approvers get only the digest of `--document`, and `run` has its own check of
    // `--subject`.
    submit_request(caller, entered, &[], duplicates, None).await
}

pub(super) async fn run(caller: &Caller, options: &NewRequestOptions) -> Result<(), Failure> {
    let home = caller.profile.jurisdiction_or(options.jurisdiction)?;
    let (from, to) = window(options)?;

    // `--custody-policy` is the policy of a single jurisdiction, so it restricts the request to
    // that one.
    let named: Vec<Jurisdiction> = match (options.jurisdiction, &options.custody_policy) {
        (None, None) => Vec::new(),
        _ => vec![home],
    };

    let accounts = accounts(&options.subject)?;

    // A subject that is explicitly marked as an account id no longer looks like a phone number. The
    // check for a phone number that was entered by mistake therefore needs the id without that
    // mark.
    let is_doubtful = (may_be_phone(&options.subject) || may_be_address(&options.subject))
        && !options.accounts_as_written;
    let accounts: Vec<String> = if is_doubtful {
        accounts
            .iter()
            .map(|name| unmarked(name).to_owned())
            .collect()
    } else {
        accounts
    };

    let any = SubjectPseudonym([0; 16]);
    let asked = AskedAccounts {
        accounts: &accounts,
        line: &scope_line(any, options.kinds.clone(), from, to),
        case: &options.reference,
    };
    if has_mark(&options.subject) && !options.accounts_as_written {
        check_is_account(&caller.profile, &caller.cluster, &options.subject, asked).await?;
    }

    // A caller that names the jurisdiction gets exactly one request there, without a lookup.
    let as_written = options.accounts_as_written || options.jurisdiction.is_some();
    let custodies =
        custodies_of_request(&caller.profile, &caller.cluster, &named, asked, as_written).await?;
    for jurisdiction in &custodies.codes {
        let duplicates = Duplicates::from_again(options.again);
        let view = make_and_submit(caller, options, *jurisdiction, duplicates).await?;
        show_entered(caller, &custodies, asked, &view).await;

        if is_doubtful && as_written && view.selection.count == 0 {
            terminal::note(
                "the subject looks like a phone number, but was entered as an account id. Before you \
                 answer that there is no data, find the account that has this number",
            );
        }
    }

    Ok(())
}

/// Parses the start and end of the time window, without rounding them.
///
/// Only the current phone number needs no times, because repeating that request finds the first
/// one. A default for one end could disclose more than was ordered, and one for addresses would
/// deny them falsely.
fn window(options: &NewRequestOptions) -> Result<(Timestamp, Timestamp), Failure> {
    if options.from == NOW || options.to == NOW {
        if options.from != options.to || options.kinds.iter().any(|kind| *kind != Category::Phone) {
            return Err(Failure::usage(
                "the time window is incomplete",
                "only a request for the current phone number can do without times",
                "give both --from and --to, as the order states them",
            ));
        }

        let now = bailiwick_client::now();
        return Ok((now, now.plus(Duration::from_micros(1))));
    }

    let from = instant("from", &options.from)?;
    let to = instant("to", &options.to)?;
    if from < to {
        Ok((from, to))
    } else {
        Err(Failure::usage(
            "invalid window",
            "it ends before it begins",
            "correct --from and --to",
        ))
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        new: NewRequestOptions,
    }

    fn window_of(options: &str) -> Result<(Timestamp, Timestamp), Failure> {
        let line = format!(
            "new --subject a --purpose identify --legal-basis b --authority c --reference d --recipient e {options}"
        );
        let line = Line::try_parse_from(line.split_whitespace()).expect("a command");
        window(&line.new)
    }

    #[test]
    fn only_the_current_number_needs_no_times() {
        let before = bailiwick_client::now();
        let (from, to) = window_of("--kind phone").expect("a window");
        assert!(before <= from && from <= bailiwick_client::now());
        assert_eq!(to.0 - from.0, 1);
        for options in [
            "--kind ip",
            "--kind phone --kind ip",
            "--kind phone --from 2026-01-01T00:00:00Z",
            "--kind phone --to 2036-01-01T00:00:00Z",
        ] {
            let failure = window_of(options).expect_err(options);
            assert_eq!(failure.what, "the time window is incomplete", "{options}");
        }
    }
}
