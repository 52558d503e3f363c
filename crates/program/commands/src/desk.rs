//! Asks the profile's desk about a request: whether an e-mail holds its records or its denial back,
//! and what the desk keeps of its order.
//!
//! # Security
//! Only the desk knows of an e-mail that withdraws an order, so its silence holds the answer back
//! too. The one way past that is a caseworker's signed statement in the audit log.

use std::time::Duration;

use anyhow::{Context, bail};
use axum::body::Bytes;
use axum::http::{Request, StatusCode};
use bailiwick_api::desk::{ARRIVAL_BODY_BYTES, KeptOrder};
use bailiwick_casework::mail::UnreadMail;
use bailiwick_casework::mail::mailbox_check::checked_by;
use bailiwick_casework::mail::note::has_case_number;
use bailiwick_casework::profile::Profile;
use bailiwick_casework::standing::Obstacle;
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::terminal;
use bailiwick_envelope::case::RequestView;
use bailiwick_service::failure::OrFail;
use bailiwick_service::http::ApiErrorBody;
use bailiwick_transport::ExpectedPeer;
use bailiwick_transport::http::{HttpConnection, read_body};
use bailiwick_types::{Digest, PeerRole};
use serde::de::DeserializeOwned;

use crate::caller::Caller;
use crate::connect;

const TIMEOUT: Duration = Duration::from_secs(10);

/// Refuses a request whose records the desk holds back.
///
/// # Errors
/// Returns the refusal, or the errors of [`has_unread_mail`].
pub(crate) async fn check_mail(caller: &Caller, view: &RequestView) -> Result<(), Failure> {
    if has_unread_mail(caller, view).await? {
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

/// Returns whether the desk has unread mail about a request. Without a desk in the profile, the
/// vaults show whether a desk has the request's case.
///
/// # Errors
/// Returns a refusal if there is a desk that cannot be asked, unless a caseworker has just checked
/// its mailbox.
pub(crate) async fn has_unread_mail(caller: &Caller, view: &RequestView) -> Result<bool, Failure> {
    // No authority can withdraw a request that has no order.
    if view.case.is_none() {
        return Ok(false);
    }

    let profile = &caller.profile;
    let (why, remedy) = if let Some(url) = &profile.desk {
        let reply = ask::<UnreadMail>(profile, url, view, "unread").await;
        match reply.and_then(|reply| reply.context("it has no such route")) {
            Ok(reply) => return Ok(reply.has_unread_mail),
            Err(error) => (
                format!("could not ask the desk at {url} about unread e-mails: {error:#}"),
                "run the command again once the desk answers",
            ),
        }
    } else if has_case_number(&caller.cluster, view)
        .await
        .or_fail("could not find out whether a desk has the order")?
    {
        (
            "a desk has this order and may have unread e-mails about it, but the profile names no desk".to_owned(),
            "add `desk = \"https://HOST:7420\"` to the profile",
        )
    } else {
        return Ok(false);
    };

    let jurisdiction = view.request.jurisdiction;
    let caseworkers = profile
        .trust_of(jurisdiction)
        .map(|trust| trust.caseworkers);
    let now = bailiwick_client::now();
    let Some(person) = checked_by(view, &caseworkers.unwrap_or_default(), now) else {
        let id = &view.id.to_string()[..8];
        return Err(Failure::refused(
            "the answer is held back",
            why,
            format!(
                "{remedy}. In an emergency, a caseworker reads the mailbox, and signs `bailiwick request state {id} mailbox-checked`"
            ),
        ));
    };

    terminal::note(&format!("{why}. {person} has checked the mailbox instead"));
    Ok(false)
}

/// Returns what the profile's desk keeps of a request's order. Returns `None` if the profile names
/// no desk, or the order was not entered there.
///
/// # Errors
/// Fails if the desk cannot be asked.
pub(crate) async fn kept_order(
    profile: &Profile,
    view: &RequestView,
) -> anyhow::Result<Option<KeptOrder>> {
    match &profile.desk {
        Some(url) if view.case.is_some() => ask(profile, url, view, "order").await,
        _ => Ok(None),
    }
}

/// Returns the id of a request's case, if the profile has a desk that names one.
pub(crate) async fn case_id(profile: &Profile, view: &RequestView) -> Option<Digest> {
    Some(kept_order(profile, view).await.ok()??.arrival)
}

/// Returns the reply of the desk at `url`, or `None` if that is "not found".
async fn ask<T: DeserializeOwned>(
    profile: &Profile,
    url: &str,
    view: &RequestView,
    topic: &str,
) -> anyhow::Result<Option<T>> {
    let address = connect::https_address(url)
        .context("`desk` in the profile is not of the form https://host:port")?;
    let tls = connect::identity(profile).map_err(|failure| anyhow::anyhow!("{failure}"))?;
    let mut config = (*tls.client_config_http_for(&ExpectedPeer::role(PeerRole::Intake))).clone();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    let connector = std::sync::Arc::new(config).into();

    let jurisdiction = view.request.jurisdiction;
    let id = view.id;
    let call = Request::get(format!("/v1/requests/{jurisdiction}/{id}/{topic}"))
        .header("host", address)
        .body(Bytes::new())?;
    let exchange = Box::pin(async {
        let mut connection = HttpConnection::open(address, Some(&connector)).await?;
        let response = connection.send(call).await?;
        let status = response.status();
        let body = read_body(response.into_body(), ARRIVAL_BODY_BYTES).await?;
        anyhow::Ok((status, body))
    });
    let (status, body) = tokio::time::timeout(TIMEOUT, exchange)
        .await
        .context("it does not answer")??;

    if status.is_success() {
        return Ok(Some(serde_json::from_slice(&body)?));
    }
    match serde_json::from_slice(&body) {
        _ if status == StatusCode::NOT_FOUND => Ok(None),
        Ok(ApiErrorBody { error }) => bail!("{}", error.basic.message),
        Err(_) => bail!("it answers {status}"),
    }
}
