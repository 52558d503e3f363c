//! The Unix socket on which the desk answers the mail service. Its two calls can add e-mails and
//! fetch those that are about to be sent. They can read no order and no case.

use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use bailiwick_api::desk::{ARRIVAL_BODY_BYTES, Nothing};
use bailiwick_casework::mail::service::{Incoming, Outgoing, Report};
use bailiwick_daemon::clock;
use bailiwick_daemon::config::ConsoleSection;
use bailiwick_daemon::current::Current;
use bailiwick_envelope::order::{ATTACHMENTS, ORIGINALS_BYTES};
use bailiwick_service::http::Problem;
use bailiwick_service::http::local::{LocalCaller, serve_local};
use bailiwick_types::PeerRole;
use bailiwick_types::limits::TEXT_BYTES;
use base64::prelude::{BASE64_STANDARD, Engine};
use tokio_util::sync::CancellationToken;

use super::incoming::NoRoom;
use crate::Desk;

/// The maximum number of faults that are kept from a report. The service has four kinds.
const MAX_FAULTS: usize = 4;
/// The maximum number of references, and of receipt codes, in one e-mail. Each is looked up.
const MAX_REFERENCES: usize = 64;

/// Starts to answer the mail service, if the configuration has a `[mail]` section. If the socket
/// cannot be opened, the desk keeps running, and its health soon reports a silent service.
pub(crate) fn serve(current: &Arc<Current<Desk>>, stop: CancellationToken) {
    let desk = current.get();
    let Some(section) = &desk.config.mail else {
        return;
    };

    let socket = ConsoleSection {
        socket: section.socket.clone(),
        user: section.user,
    };
    let caller = LocalCaller {
        role: PeerRole::Backend,
        trust_domain: desk.config.trust_domain.clone(),
    };

    let router = Router::new()
        .route("/mail/incoming", post(receive))
        .route("/mail/exchange", post(exchange))
        .layer(DefaultBodyLimit::max(ARRIVAL_BODY_BYTES))
        .with_state(current.clone());
    if let Err(error) = serve_local(&socket, caller, router, stop) {
        let path = section.socket.display();
        tracing::error!("the mail service is not answered: listen on {path}: {error}");
    }
}

async fn receive(
    State(current): State<Arc<Current<Desk>>>,
    Json(mail): Json<Incoming>,
) -> Result<Json<Nothing>, Problem> {
    let files: Vec<Vec<u8>> = mail
        .files
        .iter()
        .map(|file| BASE64_STANDARD.decode(file))
        .collect::<Result<_, _>>()
        .map_err(|_| Problem::input("files", "malformed", "not base64"))?;

    let is_within_limits = (1..=ATTACHMENTS).contains(&files.len())
        && files.iter().map(Vec::len).sum::<usize>() <= ORIGINALS_BYTES
        && std::iter::once(&mail.title)
            .chain(&mail.address)
            .chain(&mail.message_id)
            .all(|text| text.len() < TEXT_BYTES)
        && mail.references.len().max(mail.receipts.len()) <= MAX_REFERENCES;
    if !is_within_limits {
        let reason = "the e-mail has too many files or references, or too long a title";
        return Err(Problem::input("body", "length", reason));
    }

    let desk = current.get();
    let own = desk.clone();
    desk.in_inbox(move |_| {
        own.mailroom
            .receive(&mail, &files, &own.register.get(), clock::now())
    })
    .await?
    .map(|()| Json(Nothing {}))
    .map_err(|NoRoom(reason)| Problem::new(StatusCode::CONFLICT, "files", "inbox_full", reason))
}

async fn exchange(
    State(current): State<Arc<Current<Desk>>>,
    Json(mut report): Json<Report>,
) -> Result<Json<Option<Outgoing>>, Problem> {
    report.faults.truncate(MAX_FAULTS);
    for fault in &mut report.faults {
        fault.truncate(fault.floor_char_boundary(TEXT_BYTES));
    }
    let desk = current.get();
    let mailroom = desk.mailroom.clone();
    let next = desk.in_inbox(move |_| mailroom.exchange(report, clock::now()));
    match next.await? {
        Some(mail) if Box::pin(desk.may_send(mail.id)).await? => Ok(Json(Some(mail))),
        _ => Ok(Json(None)),
    }
}
