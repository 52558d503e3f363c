//! The pages of an intake desk's console: the task list, entering orders from files, requests,
//! letters, and answers.
//!
//! ```text
//! /                          calls, letters, notifications; the rights panel's cases
//! /overview                  the unanswered orders, by next step and by clerk
//! /orders                    upload an order's files
//! /orders/<id>               a case; /orders/<id>/case and /requests/<state>/<id> show the same page
//! /packages/<id>             the opened records of a request
//! ```
//!
//! Uploaded files are parsed in this process, which has no keys and never writes them to disk. The
//! intake desk stores them in its inbox.

mod applies;
mod arrival;
mod asked;
mod assignment;
mod authority_search;
mod call_back;
mod case_page;
mod comments;
mod compat;
mod draft;
mod drop;
mod entered;
mod entry;
mod extent;
mod fields;
mod find_order;
mod found;
mod letter;
mod lists;
pub(super) mod lookup;
mod lower_case;
mod merge;
mod objections;
mod offences;
pub(crate) mod office;
mod order;
mod over_cap;
mod packages;
mod panel;
mod plan;
mod preservation;
mod request;
mod rules;
mod said;
mod sheet;
mod signer;
pub(crate) mod statement;
mod tasks;
mod typing;
pub(super) mod until;
mod upload;
mod voided;
mod zones;

#[cfg(test)]
mod arrival_tests;
#[cfg(test)]
mod as_written_tests;
#[cfg(test)]
mod entered_tests;
#[cfg(test)]
mod referral_tests;
#[cfg(test)]
mod register_tests;
mod targets;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod typing_tests;

use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::routing::{get, post};

pub(super) use call_back::next_in_call;
pub(super) use case_page::note_mail;
pub(crate) use draft::OrderDraft;
pub(super) use tasks::unanswered::{OrderRow, UnansweredOrder, doubts};
pub(super) use tasks::{next_for_clerk, next_for_panel};

use super::{case, original, sign, signed_answers};
use crate::Console;

/// Returns the routes of an intake desk's console.
pub(crate) fn routes() -> Router<Arc<Console>> {
    let request = |form: &str| format!("/requests/{{jurisdiction}}/{{request}}{form}");

    // An oversized upload is read and discarded up to this limit, so that the browser receives the
    // error page.
    let files = DefaultBodyLimit::max(upload::DISCARDED);
    Router::new()
        .route("/", get(tasks::show))
        .route("/overview", get(tasks::overview::show))
        .route("/orders", get(drop::show).post(drop::read).layer(files))
        .route("/orders/{order}", get(order::show).post(order::fill_in))
        .route("/orders/{order}/case", get(case_page::show))
        .route("/orders/{order}/order.json", get(order::take))
        .route(
            "/orders/{order}/authorities",
            get(authority_search::options),
        )
        .route("/orders/{order}/enter", post(entry::enter))
        .route("/orders/{order}/preserve", post(preservation::enter))
        .route("/orders/{order}/arrived", post(arrival::correct_time))
        .route("/orders/{order}/hand-over", post(assignment::hand_over))
        .route("/orders/{order}/takeover", post(entered::take_over))
        .route("/orders/{order}/comments", post(comments::add))
        .route(
            "/orders/{order}/passphrase",
            post(office::case_mail::note_passphrase),
        )
        .route("/orders/{order}/close", post(arrival::close))
        .merge(original::routes("/orders/{order}"))
        .merge(original::routes(&request("")))
        .route(&request(""), get(case_page::show_request))
        .route(&request("/send"), post(case_page::open_and_send))
        .route(&request("/withdraw"), post(request::withdraw))
        .route(&request("/renew"), post(voided::renew))
        .route(&request("/letter"), post(letter::write))
        .route("/letter.pdf", post(letter::download))
        .route(&request("/sent"), post(letter::mark_sent))
        .route(&request("/answer"), post(packages::open).layer(files))
        .route(&request("/state"), post(statement::review).layer(files))
        .route(
            &request("/answers"),
            get(signed_answers::download).post(case::keep_answers),
        )
        .route(&request("/review"), post(panel::review))
        .route(&request("/decide"), post(sign::decide))
        .route(&request("/again"), post(sign::again))
        .route("/packages", get(packages::show))
        .route("/packages/{request}", get(packages::take))
        .merge(office::routes())
}
