//! `bailiwick request`: enters, shows, lists, follows and recalls requests for disclosure.
//!
//! Vaults see only a subject's pseudonym. The account id leaves this device only in encrypted form,
//! for the approvers of both committees, who recompute the pseudonym from it. Time windows are
//! rounded outwards to whole minutes, and are always displayed in their rounded form.

pub mod accounts;
mod denial;
mod ending;
pub mod letter;
mod letter_order;
mod narrow;
pub mod new;
mod outline;
pub mod search;
pub mod state;

use bailiwick_api::request::{ReadRequest, RequestSummary};
use bailiwick_api::services::Obstacles;
use bailiwick_client::intake::{Intake, list_requests, watch_request};
use bailiwick_client::named::RequestName;
use bailiwick_client::{Cluster, calls};
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, RequestId, RequestState, ShardId, Slot};
use clap::Subcommand;
use serde::Serialize;

use crate::caller::Caller;
use crate::display::case::other_requests;
use crate::display::{approvals, describe_awaited, details, show};
use crate::options::GlobalOptions;
use crate::order::EnterOptions;
use crate::output::Output;
use crate::review::queue;
use accounts::AccountsOptions;
use letter::LetterOptions;
use new::NewRequestOptions;
use search::SearchOptions;
use state::StateOptions;

pub use crate::display;
pub use crate::lookup::{locate, read, read_named};
pub use crate::options::instant;

/// `bailiwick request`.
#[derive(Debug, Subcommand)]
pub enum RequestVerb {
    /// Enter a request for one subject.
    New(Box<NewRequestOptions>),
    /// Ask both committees to let the recipient find out who used an order's phone numbers and IP
    /// addresses. Nothing is disclosed to the authority; afterwards you enter the order with the
    /// search results.
    Search(Box<SearchOptions>),
    /// Show a request and its history.
    Show {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; by default the request is looked for in all.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
    },
    /// List a jurisdiction's requests, oldest first.
    List {
        /// The custody jurisdiction; defaults to the one in the profile.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Only requests that are waiting for decisions, most urgent first, with who still has to
        /// decide.
        #[arg(long)]
        open: bool,
    },
    /// Replace a request with one that asks for less of the same order. Earlier decisions become
    /// void. If the request is incomplete, give the corrected order. It stays in its jurisdiction.
    Narrow {
        /// The id of the request to narrow, at least 8 digits of it, or the case reference of its
        /// order.
        request: RequestName,
        /// What to ask for now.
        #[command(flatten)]
        enter: Box<EnterOptions>,
    },
    /// Write a letter that refuses an order or asks questions about it, or the European form (Annex
    /// III), in the authority's language. Edit it before you send it.
    Letter(Box<LetterOptions>),
    /// Write a file, encrypted for the recipient, that says which account each subject of a request
    /// is. You need it only if the answer cannot name an account, because the request's cover note
    /// usually names them all.
    Accounts(AccountsOptions),
    /// State a fact about an open case, signed with your own key on this device.
    State(Box<StateOptions>),
    /// Follow a request until it has ended.
    Watch {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; by default the request is looked for in all.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// Stop at this state, such as `in-review`; fail if the request ends in another one.
        #[arg(long, value_name = "STATE", value_parser = request_state)]
        until: Option<RequestState>,
    },
    /// Recall a request. Nothing more is released for it.
    ///
    /// If the authority has withdrawn its order, use `request state REQUEST withdrawn` instead.
    /// Only that keeps the order from being entered again.
    Recall {
        /// The request's id, at least 8 digits of it, or the case reference of its order.
        request: RequestName,
        /// The custody jurisdiction; by default the request is looked for in all.
        #[arg(long)]
        jurisdiction: Option<Jurisdiction>,
        /// The reason, for the log.
        #[arg(long)]
        reason: String,
    },
}

/// The number of requests to fetch per page when listing.
const PAGE: u32 = 500;

/// Returns the reasons why approvers have not yet released their shares for a request. The list is
/// empty if the vaults do not answer.
async fn obstacles(caller: &Caller, view: &RequestView) -> Vec<(&'static str, String)> {
    let message = ReadRequest {
        shard: ShardId::home(view.request.jurisdiction),
        request: view.id,
        unless: None,
        wait_ms: 0,
    };
    let asked = caller
        .cluster
        .send(message.shard, calls::READ_OBSTACLES, &message);
    let obstacles: Obstacles = asked.await.unwrap_or_default();

    obstacles
        .into_iter()
        .map(|(member, reason)| {
            (
                "held back by",
                format!("{member}: {}", crate::output::printable(&reason)),
            )
        })
        .collect()
}

/// Runs a subcommand of `bailiwick request`.
///
/// # Errors
/// [`Failure`] when an input is wrong, or the cluster refuses or does not answer.
pub fn run(verb: &RequestVerb, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| match verb {
        RequestVerb::New(options) => new::run(caller, options).await,
        RequestVerb::Search(options) => search::run(caller, options).await,
        RequestVerb::Show {
            request,
            jurisdiction,
        } => {
            let view = read_named(caller, request, *jurisdiction).await?;
            let trust = caller.profile.trust_of(view.request.jurisdiction).ok();
            let mut fields = details(&view, trust.as_ref());
            fields.extend(obstacles(caller, &view).await);

            // A clerk may have entered the same case in several jurisdictions, so show those
            // requests too.
            if !caller.profile.pseudonym_keys.is_empty() {
                fields.extend(other_requests(&caller.cluster, &view).await);
            }

            caller.output.fields(&fields);
            Ok(())
        }
        RequestVerb::List { jurisdiction, open } => {
            let jurisdiction = caller.profile.jurisdiction_or(*jurisdiction)?;
            if *open {
                return Box::pin(queue::show_open(caller, jurisdiction)).await;
            }
            let requests = list(&caller.cluster, jurisdiction).await?;
            print_list(&requests, caller.output);
            Ok(())
        }
        RequestVerb::Narrow { request, enter } => narrow::run(caller, request, enter).await,
        RequestVerb::Letter(options) => letter::run(caller, options).await,
        RequestVerb::Accounts(options) => accounts::run(caller, options).await,
        RequestVerb::State(options) => Box::pin(state::run(caller, options)).await,
        RequestVerb::Watch {
            request,
            jurisdiction,
            until,
        } => {
            let (jurisdiction, request) = locate(caller, request, *jurisdiction).await?;
            watch(caller, jurisdiction, request, *until).await
        }
        RequestVerb::Recall {
            request,
            jurisdiction,
            reason,
        } => {
            let (jurisdiction, request) = locate(caller, request, *jurisdiction).await?;
            let recalled = Intake::new(caller.cluster.clone())
                .recall(jurisdiction, request, reason)
                .await;
            let what = "could not recall the request";
            show(&recalled.or_fail(what)?, caller.output);
            Ok(())
        }
    })
}

async fn list(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
) -> Result<Vec<RequestSummary>, Failure> {
    let mut requests: Vec<RequestSummary> = Vec::new();
    loop {
        let after = requests.last().map(|request| request.id);
        let page = list_requests(cluster, jurisdiction, after, PAGE, false)
            .await
            .or_fail("could not list the requests")?;
        let empty = page.requests.is_empty();
        requests.extend(page.requests);
        if !page.more || empty {
            return Ok(requests);
        }
    }
}

async fn watch(
    caller: &Caller,
    jurisdiction: Jurisdiction,
    request: RequestId,
    until: Option<RequestState>,
) -> Result<(), Failure> {
    let mut known = None;
    loop {
        let view = match known {
            None => read(&caller.cluster, jurisdiction, request).await?,
            Some(state) => watch_request(&caller.cluster, jurisdiction, request, state)
                .await
                .or_fail("could not read the request")?,
        };

        if known != Some(view.state) {
            let line = State {
                request,
                state: view.state,
                approvals: approvals(&view),
                awaited: describe_awaited(&view),
            };
            caller.output.line(&line, || {
                let mut words = format!(
                    "{}  {}  {}",
                    bailiwick_client::now(),
                    view.state.as_str(),
                    approvals(&view)
                );
                if !view.awaited.is_empty() {
                    words.push_str("  waits for ");
                    words.push_str(&describe_awaited(&view));
                }

                words
            });
        }

        known = Some(view.state);
        if until == known {
            return Ok(());
        }

        // A request without an order's ticket is finished once delivered, because no notice to the
        // user follows.
        let delivered = view.state == RequestState::Delivered && view.case.is_none();
        if view.state.is_end() || view.state == RequestState::Closed || delivered {
            return match until {
                None => Ok(()),
                Some(state) => Err(Failure::refused(
                    format!("the request cannot become {} any more", state.as_str()),
                    format!("it has ended with the state {}", view.state.as_str()),
                    "`bailiwick request show REQUEST` says who decided what",
                )),
            };
        }
    }
}

#[derive(Serialize)]
struct State {
    request: RequestId,
    state: RequestState,
    approvals: String,
    awaited: String,
}

/// Formats slots for a table cell, for example as `1,3`.
fn slots(slots: &[Slot]) -> String {
    let slots: Vec<String> = slots.iter().map(Slot::to_string).collect();
    slots.join(",")
}

fn print_list(requests: &[RequestSummary], output: Output) {
    output.list(
        requests,
        &[
            ("request", |request| request.id.to_string()),
            ("state", |request| request.state.as_str().to_owned()),
            ("forum", |request| request.forum.to_string()),
            ("authority", |request| request.authority.to_string()),
            ("reference", |request| request.reference.clone()),
            ("found", |request| request.count.to_string()),
            ("workflow", |request| slots(&request.workflow_approvals)),
            ("legal", |request| slots(&request.legal_approvals)),
            ("lapses", |request| request.not_after.to_string()),
        ],
    );
}

/// Parses the name of a request state.
///
/// # Errors
/// Returns a message that lists the valid states.
pub(super) fn request_state(word: &str) -> Result<RequestState, String> {
    RequestState::ALL
        .into_iter()
        .find(|state| state.as_str() == word)
        .ok_or_else(|| {
            format!(
                "the states are {}",
                RequestState::ALL.map(RequestState::as_str).join(", ")
            )
        })
}
