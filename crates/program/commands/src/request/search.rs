//! `bailiwick request search`: enters a search request, on which both committees decide whether the
//! recipient may find out who used an order's phone numbers and IP addresses.

use std::path::PathBuf;
use std::time::Duration;

use bailiwick_casework::custody::list;
use bailiwick_casework::entry::Entered;
use bailiwick_casework::order_file::read_order;
use bailiwick_casework::plan::{Action, Demand, Lookups};
use bailiwick_casework::profile::{Profile, policies};
use bailiwick_casework::search::{DAYS, search_places};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_types::Jurisdiction;
use clap::Args;

use crate::caller::Caller;
use crate::display::details;
use crate::order::found::repeat_options;
use crate::order::submission::enter_once;
use crate::order::{EnterOptions, plan_with, prepare_search, served};

/// `bailiwick request search`.
#[derive(Clone, Debug, Args)]
pub struct SearchOptions {
    /// The order (JSON), as written or signed by its authority. It names people by phone numbers or
    /// IP addresses.
    #[arg(long, value_name = "FILE")]
    pub order: PathBuf,
    /// The card of the recipient who searches, as written by `bailiwick key generate recipient`.
    #[arg(long, value_name = "FILE")]
    pub recipient: PathBuf,
    /// Where to search; may be repeated. Defaults to every jurisdiction whose policy allows
    /// searches for the authority's state, because a user's records are kept where the user lives,
    /// whatever the country of the number.
    #[arg(long = "jurisdiction", value_name = "JURISDICTION")]
    pub jurisdictions: Vec<Jurisdiction>,
    /// A file that came with the order; may be repeated.
    #[arg(long = "attachment", value_name = "FILE")]
    pub attachments: Vec<PathBuf>,
    /// The findings of the intake (JSON; see docs/reference/legal-process.md).
    #[arg(long, value_name = "FILE")]
    pub findings: Option<PathBuf>,
    /// Only this phone number or IP address of the order; may be repeated.
    #[arg(long = "subject", value_name = "NUMBER|ADDRESS")]
    pub subjects: Vec<String>,
    /// Start of the time in which an address was used, or a number was confirmed (RFC 3339).
    #[arg(long)]
    pub from: Option<String>,
    /// End of that time (RFC 3339).
    #[arg(long)]
    pub to: Option<String>,
    /// How many days the committees have to decide. Records whose keys are destroyed during these
    /// days, or in the week after, cannot be searched.
    #[arg(long, default_value_t = DAYS, value_parser = clap::value_parser!(u64).range(1..=DAYS))]
    pub days: u64,
    /// The version of the request for this order; defaults to 1. Each correction or narrowing adds
    /// one, and makes earlier decisions void.
    #[arg(long)]
    pub generation: Option<u32>,
    /// Enter a second search even if there already is one for this order.
    #[arg(long)]
    pub again: bool,
}

impl SearchOptions {
    /// Converts the search options into the general options for entering an order.
    fn enter(&self) -> EnterOptions {
        EnterOptions {
            file: self.order.clone(),
            jurisdictions: Vec::new(),
            recipient: self.recipient.clone(),
            attachments: self.attachments.clone(),
            findings: self.findings.clone(),
            cap: None,
            generation: self.generation,
            found: Vec::new(),
            people: Vec::new(),
            subjects: self.subjects.clone(),
            kinds: Vec::new(),
            accounts_as_written: false,
            again: self.again,
            from: self.from.clone(),
            to: self.to.clone(),
        }
    }
}

/// Enters the search, and says what happens next.
pub(super) async fn run(caller: &Caller, options: &SearchOptions) -> Result<(), Failure> {
    let order = read_order(&options.order)?;
    let demand = Demand::disclosure(order.forum, &order.scope.subjects);
    if demand.identifiers.is_empty() {
        return Err(Failure::usage(
            "there is nobody to search for",
            "the order names accounts only, no phone number or IP address",
            "enter it with `bailiwick order enter`",
        ));
    }

    let mut lookups = Lookups::default();
    if options.jurisdictions.is_empty() {
        let served = served(caller).await?;
        lookups.searchable = search_places(&order, &policies(&caller.profile));
        lookups.searchable.retain(|place| served.contains(place));
    }

    let codes = plan_with(caller, &order, &options.jurisdictions, &demand, &lookups)
        .await?
        .places(Action::Search);

    // Prepare all requests first, so that an invalid one is refused before any is entered.
    let prepared: Vec<_> = codes
        .iter()
        .map(|jurisdiction| prepare(&caller.profile, *jurisdiction, options))
        .collect::<Result<_, _>>()?;
    for entered in prepared {
        let files = &options.attachments;
        let again = options.again;
        let view = enter_once(caller, entered, files, again).await?;
        let mut shown = details(&view, None);

        // If there are several jurisdictions, suggest a separate result file for each.
        let found = match codes.len() {
            1 => "found.json".to_owned(),
            _ => format!("found-{}.json", view.request.jurisdiction),
        };

        shown.insert(
            1,
            (
                "after that",
                describe_steps_after_approval(&view, options, &found),
            ),
        );
        caller.output.fields(&shown);
    }

    if options.jurisdictions.is_empty() {
        terminal::note(&format!(
            "the search was entered in every jurisdiction that allows it for the order's state: {}",
            list(&codes)
        ));
    }

    Ok(())
}

/// Builds the search request for one jurisdiction, without sending anything.
fn prepare(
    profile: &Profile,
    jurisdiction: Jurisdiction,
    options: &SearchOptions,
) -> Result<Entered, Failure> {
    let mut entered = prepare_search(profile, jurisdiction, &options.enter())?;
    let end = bailiwick_client::now().plus(Duration::from_secs(options.days * 86_400));
    entered.request.not_after = entered.request.not_after.min(end);
    Ok(entered)
}

/// Describes the steps that the recipient and the clerk take after both committees have approved
/// the search.
fn describe_steps_after_approval(
    view: &RequestView,
    options: &SearchOptions,
    found: &str,
) -> String {
    let recipient = &view.request.recipient.name;
    let id = &view.id.to_string()[..8];
    let order = options.order.display();
    let given = repeat_options(&options.enter());
    if view.selection.count == 0 {
        format!(
            "no records of that time can be searched: there are none, they were stored without search tokens, or \
             their keys are destroyed too soon (try fewer --days). If nobody is found elsewhere, \
             write to the authority once the search has ended: bailiwick request letter {id} --order {order}"
        )
    } else {
        format!(
            "{recipient} searches: bailiwick disclose search {id} --out {found}; then enter the \
             order with that file: bailiwick order enter {order} --found {found} {given}"
        )
    }
}
