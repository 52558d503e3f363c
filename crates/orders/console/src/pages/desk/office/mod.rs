//! The pages for a legal team's work other than requests.
//!
//! ```text
//! /holds                        holds; /holds/<state>/<id> shows one. Reviewers have these pages too.
//! /authorities                  the registers; /register/<state> proposes an entry, /changes/<state>/<id> confirms it
//! /erasure                      a user's request for erasure, and the letter to the user
//! /orders/<id>/answer           the one letter that answers an order
//! /orders/<id>/notice           the notice to the users, and extensions of the order's secrecy
//! /orders/<id>/waiting          a hold and a letter, while an order's authority waits to be registered
//! /orders/<id>/question         a question to the authority, before its order is entered
//! /orders/<id>/confirmation     the letter that tells an authority what is preserved
//! /mail                         replies, and the e-mails of unknown senders; /mail/<id> shows one message
//! /report                       the quarterly transparency report, and the yearly sheet
//! /requests/<state>/<id>/search the result of an approved search
//! /requests/<state>/<id>/accounts   names the accounts of the people found, and opens their records
//! ```

mod accounts;
mod authority_form;
pub(super) mod case_mail;
mod changes;
mod confirmation;
mod decisions;
mod erasure;
pub(super) mod holds;
pub(super) mod mailbox;
pub(super) mod message_page;
pub(super) mod messages;
mod moderation;
pub(super) mod order_case;
pub(super) mod question;
mod register;
pub(crate) mod reminders;
mod report;
mod restored;
mod retractions;
pub(super) mod search;
mod signing;
pub(super) mod user_notice;
pub(super) mod waiting;
mod yearly_report;

#[cfg(test)]
mod message_tests;
#[cfg(test)]
mod retraction_tests;
#[cfg(test)]
pub(super) mod tests;

use std::sync::Arc;

use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::routing::{get, post};

pub(crate) use signing::OfficeTickets;

use super::sheet;
use super::upload::DISCARDED;
use crate::Console;

const HOLD: &str = "/holds/{jurisdiction}/{hold}";
const RETRACTION: &str = "/retractions/{jurisdiction}/{retraction}";
const CORRECTION: &str = "/corrections/{jurisdiction}/{request}";
const CHANGE: &str = "/changes/{jurisdiction}/{change}";

/// Returns the routes that a desk's console has for this work.
pub(super) fn routes() -> Router<Arc<Console>> {
    Router::new()
        .route("/holds", get(holds::list))
        .route(HOLD, get(holds::show))
        .route(&format!("{HOLD}/link"), post(holds::link_request))
        .route(&format!("{HOLD}/cancel"), post(holds::cancel))
        .route("/retractions", get(retractions::list))
        .route(RETRACTION, get(retractions::show))
        .route(CORRECTION, get(retractions::show_correction))
        .route(
            &format!("{CORRECTION}/sent"),
            post(retractions::mark_corrected),
        )
        .route("/moderation", get(moderation::show).post(moderation::enter))
        .route("/authorities", get(register::list))
        .route(
            "/authorities/{jurisdiction}/{authority}",
            get(register::show),
        )
        .route(
            "/authorities/{jurisdiction}/{authority}/entry.toml",
            get(register::download),
        )
        .route(
            "/register/{jurisdiction}",
            get(authority_form::show).post(authority_form::review),
        )
        .route("/register/{jurisdiction}/decide", post(signing::decide))
        .route(CHANGE, get(register::show_change))
        .route(
            &format!("{CHANGE}/entry.toml"),
            get(register::download_change),
        )
        .route(&format!("{CHANGE}/review"), post(register::review))
        .route(&format!("{CHANGE}/decide"), post(signing::decide))
        .route("/erasure", get(erasure::show).post(erasure::review))
        .route("/erasure/decide", post(signing::decide))
        .route("/orders/{order}/answer", get(order_case::download))
        .route("/orders/{order}/sent", post(order_case::mark_sent))
        .route("/orders/{order}/missing", post(order_case::settle_missing))
        .route(
            "/orders/{order}/notice",
            get(user_notice::show)
                .post(user_notice::confirm)
                .layer(DefaultBodyLimit::max(DISCARDED)),
        )
        .route("/orders/{order}/secrecy", post(user_notice::change_secrecy))
        .route("/orders/{order}/checked", post(restored::check))
        .route("/orders/{order}/mail", post(case_mail::send))
        .route(
            "/orders/{order}/waiting",
            get(waiting::show).post(waiting::preserve),
        )
        .route("/orders/{order}/waiting/mail", post(waiting::send))
        .route("/orders/{order}/question", get(question::show))
        .route("/orders/{order}/question/mail", post(question::send))
        .route(
            "/orders/{order}/confirmation",
            get(confirmation::show).post(confirmation::mark_sent),
        )
        .route(
            "/orders/{order}/confirmation/mail",
            post(confirmation::send),
        )
        .route("/mail", get(mailbox::show).post(mailbox::sort))
        .route(
            "/mail/{message}",
            get(message_page::show).post(message_page::file),
        )
        .route(
            "/requests/{jurisdiction}/{request}/mail",
            post(super::letter::send),
        )
        .route("/report", get(report::show))
        .route("/report/yearly", get(yearly_report::show))
        .route("/report/{quarter}", get(report::download))
        .route(
            "/requests/{jurisdiction}/{request}/search",
            post(search::run),
        )
        .route(
            "/requests/{jurisdiction}/{request}/accounts",
            get(accounts::show)
                .post(accounts::open)
                .layer(DefaultBodyLimit::max(DISCARDED)),
        )
}

/// Returns the routes on which reviewers decide on holds and retractions.
pub(crate) fn reviewer_routes() -> Router<Arc<Console>> {
    Router::new()
        .route("/holds", get(holds::list))
        .route(HOLD, get(holds::show))
        .route(&format!("{HOLD}/review"), post(holds::review))
        .route(&format!("{HOLD}/decide"), post(signing::decide))
        .route("/retractions", get(retractions::list))
        .route(RETRACTION, get(retractions::show))
        .route(&format!("{RETRACTION}/review"), post(retractions::review))
        .route(&format!("{RETRACTION}/decide"), post(signing::decide))
}
