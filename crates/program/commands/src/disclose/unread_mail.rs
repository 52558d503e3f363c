//! Asks the profile's desk about a request: whether an e-mail holds its records or its denial back,
//! and which case it belongs to.

use std::time::Duration;

use anyhow::{Context, bail};
use axum::body::Bytes;
use axum::http::Request;
use bailiwick_api::desk::KeptOrder;
use bailiwick_casework::mail::UnreadMail;
use bailiwick_casework::profile::Profile;
use bailiwick_casework::standing::Obstacle;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::http::ApiErrorBody;
use bailiwick_transport::http::{HttpConnection, read_body};
use bailiwick_transport::{ExpectedPeer, TlsIdentity};
use bailiwick_types::{Digest, PeerRole};
use serde::de::DeserializeOwned;

use crate::connect;

const TIMEOUT: Duration = Duration::from_secs(10);
const REPLY_BYTES: usize = 64 << 10;

/// Refuses a request whose records the profile's desk holds back.
///
/// # Errors
/// Returns the refusal, or the errors of [`has_unread_mail`].
pub(super) async fn check(profile: &Profile, view: &RequestView) -> Result<(), Failure> {
    if has_unread_mail(profile, view).await? {
        return Err(held_back("the records are held back"));
    }
    Ok(())
}

/// Returns the refusal of something that an e-mail holds back.
pub(crate) fn held_back(what: &str) -> Failure {
    Failure::refused(
        what,
        Obstacle::UnreadMail.to_string(),
        "ask a clerk to read it on the case's page, and run the command again",
    )
}

/// Returns whether the profile's desk has unread mail about a request. It only warns if the desk
/// cannot be asked, because the command line is the way to answer an order while the desk is down.
///
/// # Errors
/// Returns a usage [`Failure`] if the desk's address is invalid.
pub(crate) async fn has_unread_mail(
    profile: &Profile,
    view: &RequestView,
) -> Result<bool, Failure> {
    let Some(url) = &profile.desk else {
        return Ok(false);
    };

    let address = connect::https_address(url).ok_or_else(|| {
        Failure::usage(
            format!("invalid desk address: {url}"),
            "a desk's address is https://host:port",
            "correct `desk` in the profile",
        )
    })?;

    let tls = connect::identity(profile)?;
    let asking = Box::pin(ask::<UnreadMail>(address, &tls, view, "unread"));
    let reply = tokio::time::timeout(TIMEOUT, asking).await;
    match reply.context("it does not answer").and_then(|reply| reply) {
        Ok(reply) => Ok(reply.has_unread_mail),
        Err(error) => {
            terminal::note(&format!(
                "warning: could not ask the desk at {url} about unread mail: {error:#}. Look in the \
                 mailbox for a correction or a withdrawal before you send an answer"
            ));
            Ok(false)
        }
    }
}

/// Returns the id of a request's case, if the profile has a desk that names one.
pub(crate) async fn case_id(profile: &Profile, view: &RequestView) -> Option<Digest> {
    let address = connect::https_address(profile.desk.as_ref()?)?;
    let tls = connect::identity(profile).ok()?;
    let asking = Box::pin(ask::<KeptOrder>(address, &tls, view, "order"));
    let kept = tokio::time::timeout(TIMEOUT, asking).await.ok()?.ok()?;
    Some(kept.arrival)
}

async fn ask<T: DeserializeOwned>(
    address: &str,
    tls: &TlsIdentity,
    view: &RequestView,
    topic: &str,
) -> anyhow::Result<T> {
    let mut config = (*tls.client_config_http_for(&ExpectedPeer::role(PeerRole::Intake))).clone();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    let connector = std::sync::Arc::new(config).into();
    let mut connection = HttpConnection::open(address, Some(&connector)).await?;
    let jurisdiction = view.request.jurisdiction;
    let id = view.id;
    let call = Request::get(format!("/v1/requests/{jurisdiction}/{id}/{topic}"))
        .header("host", address)
        .body(Bytes::new())?;
    let response = connection.send(call).await?;
    let status = response.status();

    let body = read_body(response.into_body(), REPLY_BYTES).await?;
    if status.is_success() {
        return Ok(serde_json::from_slice(&body)?);
    }

    match serde_json::from_slice(&body) {
        Ok(ApiErrorBody { error }) => bail!("{}", error.basic.message),
        Err(_) => bail!("it answers {status}"),
    }
}
