//! `bailiwick hold`: protects records from deletion without disclosing them. An intake service
//! proposes holds and links them to requests. Reviewers sign them on their own devices.

use std::path::PathBuf;

use bailiwick_api::hold::{HoldStep, HoldView};
use bailiwick_casework::custody::{self, custodies};
use bailiwick_casework::further_parts::OrderPart;
use bailiwick_casework::holds::named::HoldName;
use bailiwick_casework::holds::{self, NewHold};
use bailiwick_casework::losses::Inquiry;
use bailiwick_casework::order_file::signed_part;
use bailiwick_casework::profile::{policies, pseudonym_key};
use bailiwick_client::holdings::AskedAccounts;
use bailiwick_client::named::RequestName;
use bailiwick_client::now;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldOrder};
use bailiwick_envelope::preservation::HoldOrigin;
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_policy::lead::Leads;
use bailiwick_policy::origin::Origin;
use bailiwick_types::account::marked_spellings;
use bailiwick_types::{Category, HoldId, Jurisdiction, Timestamp};
use clap::{Args, Subcommand};
use serde::Serialize;

use crate::caller::Caller;
use crate::confirmation::{ConfirmOptions, confirm_or_fail};
use crate::lookup::locate;
use crate::options::{GlobalOptions, instant};
use crate::order::served;
use crate::order::submission::count_order_once;
use crate::output::{Output, counted};

/// `bailiwick hold`.
#[derive(Debug, Subcommand)]
pub enum HoldVerb {
    /// Enter a hold; it keeps the records at once, and reviewers then decide on it.
    Place(Box<PlaceHold>),
    /// Agree to a proposed hold, and sign that on this device.
    Agree(HoldOptions),
    /// Refuse a proposed hold, and sign that on this device.
    Refuse(HoldOptions),
    /// Sign that a hold is extended.
    Extend {
        /// Which hold.
        #[command(flatten)]
        hold: HoldOptions,
        /// Days from its current end; defaults to the policy's maximum.
        #[arg(long)]
        days: Option<u32>,
    },
    /// Sign that a hold ends now.
    Release(HoldOptions),
    /// Link a hold to a request for the same records.
    Link {
        /// Which hold.
        #[command(flatten)]
        hold: HoldOptions,
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        #[arg(long)]
        request: RequestName,
    },
    /// Withdraw a hold that nobody has agreed to yet.
    Cancel(HoldOptions),
    /// List holds.
    List {
        /// The custody jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
    /// Show a hold and everybody who signed it.
    Show(HoldOptions),
}

/// An existing hold.
#[derive(Clone, Debug, Args)]
pub struct HoldOptions {
    /// The hold's id, at least 8 digits of it, or the file number in its basis.
    pub hold: HoldName,
    /// The custody jurisdiction; defaults to the one in the profile.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// `bailiwick hold place`.
#[derive(Clone, Debug, Args)]
pub struct PlaceHold {
    /// The subject's account id at the service; only its pseudonym leaves this device.
    #[arg(long)]
    pub subject: String,
    /// Treat the subject as an account id even if it looks like a phone number or an IP address.
    #[arg(long)]
    pub accounts_as_written: bool,
    /// The custody jurisdiction. By default a hold is placed wherever the subject has records, or
    /// where that could not be checked; if there are none, in the profile's jurisdiction. An
    /// authority's hold is always placed in its lead instead.
    #[arg(long)]
    pub jurisdiction: Option<Jurisdiction>,
    /// A kind of record, `phone` or `ip`; may be repeated; defaults to all kinds.
    #[arg(long = "kind")]
    pub kinds: Vec<Category>,
    /// Start of the records to preserve (RFC 3339); by default there is no limit.
    #[arg(long)]
    pub from: Option<String>,
    /// End of the records to preserve (RFC 3339); defaults to now.
    #[arg(long)]
    pub to: Option<String>,
    /// The law or finding that justifies the hold. To find the hold by the authority's file number
    /// later, add that after a comma.
    #[arg(long)]
    pub basis: String,
    /// The reference of a moderation case, for a violation that was found or a user's report.
    #[arg(long, value_name = "REFERENCE", required_unless_present = "ticket")]
    pub case: Option<String>,
    /// An authority's signed order, as written by `bailiwick order sign`, or only its ticket in
    /// hexadecimal.
    #[arg(long, value_name = "FILE", conflicts_with = "case")]
    pub ticket: Option<PathBuf>,
    /// How many days it lasts.
    #[arg(long, default_value_t = 30)]
    pub days: u32,
    /// Whether to ask first.
    #[command(flatten)]
    pub confirm: ConfirmOptions,
}

/// Runs `bailiwick hold`.
///
/// # Errors
/// [`Failure`] when an input is wrong, the user does not confirm, or the cluster refuses or does
/// not answer.
pub fn run(verb: &HoldVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| match verb {
        HoldVerb::Place(options) => place(caller, options).await,
        HoldVerb::Agree(hold) => sign(caller, hold, HoldAction::Place, None).await,
        HoldVerb::Refuse(hold) => sign(caller, hold, HoldAction::Refuse, None).await,
        HoldVerb::Extend { hold, days } => sign(caller, hold, HoldAction::Extend, *days).await,
        HoldVerb::Release(hold) => sign(caller, hold, HoldAction::Release, None).await,
        HoldVerb::Link { hold, request } => {
            let (jurisdiction, id) = find(caller, hold).await?;
            let (_, request) = locate(caller, request, Some(jurisdiction)).await?;
            let step = HoldStep::Link { hold: id, request };
            let why = format!(
                "the hold lasts at least until request {request} can no longer be \
                     released"
            );
            confirm_step(caller, hold.confirm, jurisdiction, step, &why).await
        }
        HoldVerb::Cancel(hold) => {
            let view = read(caller, hold).await?;
            check_not_started(&view)?;

            let step = HoldStep::Cancel { hold: view.id };
            let why = "it never preserves anything";
            confirm_step(caller, hold.confirm, view.order.jurisdiction, step, why).await
        }
        HoldVerb::List { jurisdiction } => {
            let jurisdiction = caller.profile.jurisdiction_or(*jurisdiction)?;
            list(
                &holds::list(&caller.cluster, jurisdiction).await?,
                caller.output,
            );
            Ok(())
        }
        HoldVerb::Show(hold) => {
            caller.output.fields(&fields(&read(caller, hold).await?));
            Ok(())
        }
    })
}

/// Resolves the hold named on the command line to its custody jurisdiction and id.
async fn find(caller: &Caller, options: &HoldOptions) -> Result<(Jurisdiction, HoldId), Failure> {
    let jurisdiction = caller.profile.jurisdiction_or(options.jurisdiction)?;
    Ok((
        jurisdiction,
        holds::find(&caller.cluster, jurisdiction, &options.hold).await?,
    ))
}

async fn read(caller: &Caller, options: &HoldOptions) -> Result<HoldView, Failure> {
    let (jurisdiction, hold) = find(caller, options).await?;
    holds::read(&caller.cluster, jurisdiction, hold).await
}

/// Places the hold in every jurisdiction that may have records of the subject, because records that
/// it misses would be deleted when due.
async fn place(caller: &Caller, options: &PlaceHold) -> Result<(), Failure> {
    let origin = origin(options)?;
    let home = caller.profile.jurisdiction_or(options.jurisdiction)?;
    let first = order(caller, options, home, &origin)?;
    let named = Vec::from_iter(options.jurisdiction);
    let line = first.scope.first();
    let asked = AskedAccounts {
        accounts: &marked_spellings(&options.subject),
        line: line.expect("a subject has at least one spelling"),
        case: options.case.as_deref().unwrap_or(&options.basis),
    };
    if !options.accounts_as_written {
        custody::check_is_account(&caller.profile, &caller.cluster, &options.subject, asked)
            .await?;
    }

    let mut custodies = custodies(&caller.profile, &caller.cluster, &named, asked, true).await?;
    if let (HoldOrigin::Authority(ticket), Some(holdings)) = (&origin, &custodies.holdings)
        && let Some(lead) = lead(caller, ticket).await?
    {
        custodies.codes = [holdings.found(), vec![lead]].concat();
    }

    let mut looked = custodies
        .holdings
        .as_ref()
        .map(custody::fields)
        .unwrap_or_default();

    let places = match &custodies.holdings {
        Some(holdings) => holdings.looked.keys().copied().collect(),
        None => custodies.codes.clone(),
    };

    let inquiry = Inquiry::of_lookup(&first.scope);
    looked.extend(custody::loss_field(&caller.cluster, &inquiry, places).await);
    let mut orders = Vec::new();
    for jurisdiction in
        custodies.all(|jurisdiction| pseudonym_key(&caller.profile, jurisdiction).is_ok())
    {
        orders.extend(confirm_hold_order(caller, options, jurisdiction, &origin)?);
    }

    let wanted = orders.len();
    let mut missed = Vec::new();
    for order in orders {
        let jurisdiction = order.jurisdiction;
        let order = Box::new(order);
        match holds::change(
            &caller.cluster,
            jurisdiction,
            HoldStep::Place {
                order,
                origin: origin.clone(),
            },
        )
        .await
        {
            Ok(view) => {
                caller
                    .output
                    .fields(&[&fields(&view)[..], &looked].concat());
                if let HoldOrigin::Authority(ticket) = &view.origin {
                    let forum = ticket.forum;
                    count_order_once(caller, &OrderPart::Hold(Box::new(view)), None, forum).await;
                }
            }
            // A failure in one jurisdiction does not stop the hold from being placed in the others.
            Err(failure) => {
                count_earlier_hold(caller, jurisdiction, &origin).await;
                missed.push((jurisdiction, failure));
            }
        }
    }

    holds::placed(wanted, missed)
}

/// Makes the report count an order once whose hold was placed by an earlier call. The vaults refuse
/// to place it again, but that call may not have reached the order's other jurisdictions.
async fn count_earlier_hold(caller: &Caller, jurisdiction: Jurisdiction, origin: &HoldOrigin) {
    if let HoldOrigin::Authority(ticket) = origin
        && let Ok(known) = holds::list(&caller.cluster, jurisdiction).await
        && let Some(earlier) = known.into_iter().find(|view| view.origin == *origin)
    {
        count_order_once(
            caller,
            &OrderPart::Hold(Box::new(earlier)),
            None,
            ticket.forum,
        )
        .await;
    }
}

/// Returns the jurisdiction in which an authority's hold is placed with or without records. It is
/// the lead among those that allow holds, and for which the profile has a key.
async fn lead(caller: &Caller, ticket: &OrderTicket) -> Result<Option<Jurisdiction>, Failure> {
    let mut policies = policies(&caller.profile);
    policies.retain(|policy| policy.law().is_some());
    let origin = Origin {
        forum: ticket.forum,
        authority: Some(&ticket.authority),
        instrument: Some(&ticket.instrument),
    };
    let mut served = served(caller).await?;
    served.retain(|place| {
        policies
            .iter()
            .any(|policy| policy.jurisdiction() == *place)
    });
    Ok(Leads::new(&policies, served).of(origin, &[]))
}

/// Builds the hold order for one jurisdiction, and asks the user to confirm it. Returns `None` for
/// a dry run.
fn confirm_hold_order(
    caller: &Caller,
    options: &PlaceHold,
    jurisdiction: Jurisdiction,
    origin: &HoldOrigin,
) -> Result<Option<HoldOrder>, Failure> {
    let order = order(caller, options, jurisdiction, origin)?;
    let consequences = format!(
        "unless reviewers refuse, the subject's records in {jurisdiction} are kept until {}; the \
         hold discloses nothing",
        order.expires_at
    );
    let is_agreed = confirm_or_fail(options.confirm, &consequences, caller.output)?;
    Ok(is_agreed.then_some(order))
}

fn order(
    caller: &Caller,
    options: &PlaceHold,
    jurisdiction: Jurisdiction,
    origin: &HoldOrigin,
) -> Result<HoldOrder, Failure> {
    let key = pseudonym_key(&caller.profile, jurisdiction)?;
    let placed_at = now();
    let hold = NewHold {
        accounts: std::slice::from_ref(&options.subject),
        kinds: &options.kinds,
        from: match &options.from {
            Some(text) => instant("from", text)?,
            None => Timestamp(0),
        },
        to: match &options.to {
            Some(text) => instant("to", text)?,
            None => placed_at,
        },
        origin,
        service: &caller.profile.name,
        basis: &options.basis,
        entered_by: &caller.profile.name,
        placed_at,
        days: options.days,
    };
    Ok(hold.order(jurisdiction, &key, bailiwick_random::bytes()))
}

async fn confirm_step(
    caller: &Caller,
    confirm: ConfirmOptions,
    jurisdiction: Jurisdiction,
    step: HoldStep,
    consequences: &str,
) -> Result<(), Failure> {
    if confirm_or_fail(confirm, consequences, caller.output)? {
        let view = holds::change(&caller.cluster, jurisdiction, step).await?;
        caller.output.fields(&fields(&view));
    }
    Ok(())
}

/// Checks that it is not too late to cancel or refuse a hold.
fn check_not_started(view: &HoldView) -> Result<(), Failure> {
    if !view.phase.holds() {
        return Ok(());
    }

    Err(Failure::refused(
        "reviewers have already agreed to the hold",
        format!("it is {}", view.phase.as_str()),
        format!(
            "to end it, {} sign `bailiwick hold release {} --jurisdiction {}`",
            persons(view.terms.quorum, HoldAction::Release),
            view.id,
            view.order.jurisdiction
        ),
    ))
}

/// Signs a decision on a hold with the reviewer's own key, and submits it.
async fn sign(
    caller: &Caller,
    options: &HoldOptions,
    action: HoldAction,
    days: Option<u32>,
) -> Result<(), Failure> {
    let (section, key) = caller.profile.reviewer()?;
    let view = read(caller, options).await?;
    if action == HoldAction::Refuse {
        check_not_started(&view)?;
    }

    let statement = holds::statement(&view, action, days);
    let consequences = match action {
        HoldAction::Place => format!("its records are kept until {}", statement.until),
        HoldAction::Extend => format!("it lasts until {}", statement.until),
        HoldAction::Release => "records that are due are deleted from then on, for good".to_owned(),
        HoldAction::Refuse => "it never preserves anything".to_owned(),
    };

    let question = format!(
        "{} signs: {} hold {} ({}; basis: {}). Once it is signed by {}, {consequences}",
        section.person,
        action.as_str(),
        view.id,
        view.order.authority,
        view.order.basis,
        persons(view.terms.quorum, action),
    );
    if !confirm_or_fail(options.confirm, &question, caller.output)? {
        return Ok(());
    }

    let decision = HoldDecision::sign(statement, section.role, section.slot, &key);
    let jurisdiction = view.order.jurisdiction;
    let view = holds::decide(&caller.cluster, jurisdiction, decision).await?;
    caller.output.fields(&fields(&view));
    Ok(())
}

fn origin(options: &PlaceHold) -> Result<HoldOrigin, Failure> {
    let Some(path) = &options.ticket else {
        let reference = options.case.clone().unwrap_or_default();
        return Ok(HoldOrigin::Moderation(reference));
    };
    let ticket: OrderTicket = signed_part(path, "ticket", |package| package.ticket.as_ref())?;
    Ok(HoldOrigin::Authority(Box::new(ticket)))
}

fn origin_text(origin: &HoldOrigin) -> String {
    match origin {
        HoldOrigin::Authority(ticket) if ticket.signature.is_none() => {
            format!("{}, not signed by an officer", ticket.authority)
        }
        HoldOrigin::Authority(ticket) => format!("{} by {}", ticket.authority, ticket.officer),
        HoldOrigin::Moderation(reference) => format!("moderation case {reference}"),
    }
}

/// Describes how many people must sign an action on a hold. Releasing a hold can delete records
/// permanently, so it needs both committees.
fn persons(quorum: u8, action: HoldAction) -> String {
    match (action, quorum) {
        (HoldAction::Release, quorum) => format!("{} people of both committees", quorum.max(2)),
        (_, quorum) => counted(quorum, "person", "people"),
    }
}

fn fields(view: &HoldView) -> Vec<(&'static str, String)> {
    let signed = view.decisions.iter().map(|(decision, by)| {
        let action = decision.statement.action;
        let until = decision.statement.until;
        format!("{by} {} ({until})", action.as_str())
    });
    let mut fields = vec![
        ("hold", view.id.to_string()),
        ("state", view.phase.as_str().to_owned()),
        ("asked by", origin_text(&view.origin)),
        ("basis", view.order.basis.clone()),
        ("until", view.until.to_string()),
        ("persons needed", view.terms.quorum.to_string()),
        (
            "to release it",
            persons(view.terms.quorum, HoldAction::Release),
        ),
        ("signed", signed.collect::<Vec<_>>().join("; ")),
    ];
    if let Some(request) = view.request {
        fields.push(("request", request.to_string()));
    }

    fields
}

#[derive(Serialize)]
struct Line {
    hold: String,
    state: &'static str,
    asked_by: String,
    until: String,
}

fn list(holds: &[HoldView], output: Output) {
    let line = |view: &HoldView| Line {
        hold: view.id.to_string(),
        state: view.phase.as_str(),
        asked_by: origin_text(&view.origin),
        until: view.until.to_string(),
    };
    let lines: Vec<Line> = holds.iter().map(line).collect();
    output.list(
        &lines,
        &[
            ("hold", |line| line.hold.clone()),
            ("state", |line| line.state.to_owned()),
            ("asked by", |line| line.asked_by.clone()),
            ("until", |line| line.until.clone()),
        ],
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_person_alone_releases_nothing() {
        assert_eq!(persons(1, HoldAction::Place), "1 person");
        assert_eq!(
            persons(1, HoldAction::Release),
            "2 people of both committees"
        );
        assert_eq!(
            persons(3, HoldAction::Release),
            "3 people of both committees"
        );
    }
}
