//! Makes the example orders of a development cluster, about invented accounts: the e-mail with
//! which the start page's story begins, and a signed order that needs no clerk.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use bailiwick_api::edge::{PhoneInput, PutRecords, RecordInput};
use bailiwick_casework::disclose::opened::{DisclosedRecord, disclosed};
use bailiwick_casework::entry::sign_order;
use bailiwick_casework::files;
use bailiwick_casework::order_file::order_failure;
use bailiwick_casework::profile::Profile;
use bailiwick_client::intake::watch_request;
use bailiwick_client::recipient::DiscloseError;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::connect::edge;
use bailiwick_commands::lookup::read;
use bailiwick_daemon::failure::{Failure, ForFile};
use bailiwick_daemon::files::{read_signing_key, replace};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_policy::Register;
use bailiwick_service::failure::OrFail;
use bailiwick_service::failure::calls::{disclosure_failure, review_failure};
use bailiwick_types::{RequestId, RequestState, Role, Threshold, Timestamp};
use futures::future::LocalBoxFuture;
use serde_json::Value;

use crate::court::{self, FORUM};
use crate::layout::{BACKEND, INTAKE, Layout, RECIPIENT, name, reviewers};
use crate::mail::MailedOrder;
use crate::mailbox::prosecutors_order;
use crate::people::{MAILING_COURT, officer};
use crate::stage::{Window, put_batch, random_id};

/// The timeout for the approvers to release their shares once both committees have approved.
const PATIENCE: Duration = Duration::from_secs(20);
/// The phone number of every example's account.
pub const NUMBER: &str = "+4915112345678";

/// Stores an account's phone number, and enters a court's order for it. Returns once the approvers
/// have checked the order.
///
/// # Errors
/// Returns a [`Failure`] if the cluster refuses or does not answer.
pub fn enter(layout: &Layout) -> LocalBoxFuture<'_, Result<RequestView, Failure>> {
    Box::pin(async move {
        let (order, key) = make_order(layout).await?;
        let entered = court::enter(layout, &order, &key).await?;
        let intake = Caller::load(&layout.profile(INTAKE))?;
        let jurisdiction = court::jurisdiction();
        let unchecked = RequestState::Triage;
        watch_request(&intake.cluster, jurisdiction, entered.id, unchecked)
            .await
            .or_fail("could not read the request")
    })
}

/// Stores an account's phone number, and returns an order for it without entering it. The result is
/// the file that a clerk gets from the court, signed by the court's officer.
///
/// # Errors
/// Returns a [`Failure`] if the edge refuses or does not answer.
pub fn file(layout: &Layout) -> LocalBoxFuture<'_, Result<String, Failure>> {
    Box::pin(async move {
        let (order, key) = make_order(layout).await?;
        let text = order.to_string();
        let now = bailiwick_client::now();
        let package = sign_order(&text, bailiwick_random::bytes(), &key, now)
            .map_err(|error| order_failure(Path::new("the example order"), &error))?;
        Ok(serde_json::to_string(&package).context("cannot write the order")?)
    })
}

/// Stores the records of two accounts, and returns the order that a court e-mails about them. In
/// the folder of an earlier version, which lacks that court, the order is the prosecutor's.
///
/// # Errors
/// Returns a [`Failure`] if the edge refuses or does not answer.
pub fn mailed(layout: &Layout) -> LocalBoxFuture<'_, Result<MailedOrder, Failure>> {
    Box::pin(async move {
        let drawn = bailiwick_random::bytes::<32>();
        let mut order = prosecutors_order(u16::from_be_bytes([drawn[0], drawn[1]]));
        let register = files::parse(&layout.root().join("register.toml"), Register::parse)?;
        if register.authority(&name(MAILING_COURT.0)).is_some() {
            order.sender = MAILING_COURT;
        }
        let backend = edge(&Profile::load(&layout.profile(BACKEND))?)?;
        let records = order.records();
        put_batch(&backend, &PutRecords { records }).await?;
        Ok(order)
    })
}

/// Stores an account's phone number. Returns a court's order for it, and the officer's signing key.
async fn make_order(layout: &Layout) -> Result<(Value, SigningKey), Failure> {
    // Use a random account and reference, because approvers would object to a second order in the
    // same case about the same account.
    let drawn = bailiwick_random::bytes::<32>();
    let now = bailiwick_client::now();
    let account = format!("example-{}", hex::encode(&drawn[..4]));
    let number = u16::from_be_bytes([drawn[4], drawn[5]]);
    let reference = format!("{}/{number}", &now.to_string()[..4]);
    let window = Window::recent(now);

    let backend = edge(&Profile::load(&layout.profile(BACKEND))?)?;
    let records = vec![record(&account, window)];
    put_batch(&backend, &PutRecords { records }).await?;

    let signer = officer(FORUM.1);
    let key = layout.key(signer.as_str());
    let key = read_signing_key(&key).for_file(&key)?;
    let order = court::order(signer.as_str(), &account, &reference, window);
    Ok((order, key))
}

fn record(account: &str, window: Window) -> RecordInput {
    let confirmed_at = Timestamp::from_seconds(window.from.seconds()).to_string();
    RecordInput {
        id: Some(random_id()),
        account: account.to_owned(),
        residence: Some(FORUM.0.to_owned()),
        phone: Some(PhoneInput {
            number: NUMBER.to_owned(),
            confirmed_at,
        }),
        ip: None,
    }
}

/// Returns the decision that has been made for one approver's slot, if any.
pub(super) fn decision_at(view: &RequestView, role: Role, slot: u8) -> Option<Decision> {
    view.decisions
        .iter()
        .map(|decision| &decision.statement)
        .find(|said| said.role == role && said.slot.number() == slot)
        .map(|said| said.decision)
}

/// Returns the reviewers who have decided on a request, plus as many others as it still needs for a
/// quorum. If a reviewer refuses, the next one takes their place.
pub(super) fn required_reviewers(
    committee: Threshold,
    view: &RequestView,
) -> Vec<(Role, u8, &'static str)> {
    let mut deciding = Vec::new();
    for role in Role::ALL {
        let mut missing = missing_approvals(committee, view, role);
        for (_, slot, person) in reviewers(committee).filter(|(of, _, _)| *of == role) {
            if decision_at(view, role, slot).is_some() {
                deciding.push((role, slot, person));
            } else if missing > 0 {
                missing -= 1;
                deciding.push((role, slot, person));
            }
        }
    }
    deciding
}

/// Returns how many approvals a committee still has to give. The vault reports this only during the
/// review, so at other times it is computed from the decisions.
fn missing_approvals(committee: Threshold, view: &RequestView, role: Role) -> usize {
    let awaited = view.awaited.iter().find_map(|awaited| match awaited {
        Awaited::Approvals(of, more) if *of == role => Some(usize::from(*more)),
        _ => None,
    });
    let given = view
        .decisions
        .iter()
        .filter(|approval| {
            approval.statement.role == role && approval.statement.decision == Decision::Approve
        })
        .count();
    awaited.unwrap_or(usize::from(committee.needed()).saturating_sub(given))
}

/// Signs every missing approval with the reviewer's key file.
///
/// # Errors
/// Returns the [`Failure`] of the first approval that is not accepted.
pub fn approve<'a>(
    layout: &'a Layout,
    view: &'a RequestView,
) -> LocalBoxFuture<'a, Result<(), Failure>> {
    Box::pin(async move {
        let missing = required_reviewers(layout.committee(), view)
            .into_iter()
            .filter(|(role, slot, _)| decision_at(view, *role, *slot).is_none());
        for (_, _, person) in missing {
            let (_, reviewer) = Caller::load(&layout.profile(person))?.reviewer()?;
            reviewer
                .decide(view, Decision::Approve, "an example")
                .await
                .map_err(|error| review_failure(&error))?;
        }
        Ok(())
    })
}

/// Returns the current state of an example order's request.
///
/// # Errors
/// Returns a [`Failure`] if the cluster does not answer.
pub fn look<'a>(
    layout: &'a Layout,
    known: &'a RequestView,
) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
    find(layout, known.id)
}

fn find(layout: &Layout, id: RequestId) -> LocalBoxFuture<'_, Result<RequestView, Failure>> {
    Box::pin(async move {
        let intake = Caller::load(&layout.profile(INTAKE))?;
        read(&intake.cluster, court::jurisdiction(), id).await
    })
}

/// Returns the path of the file that stores the id of the latest example's request.
fn note(layout: &Layout) -> PathBuf {
    layout.root().join("example")
}

/// Saves an example's request id, so that the start page still shows it after a restart.
///
/// # Errors
/// Returns a [`Failure`] if the folder cannot be written.
pub(super) fn remember(layout: &Layout, id: RequestId) -> Result<(), Failure> {
    let path = note(layout);
    replace(&path, id.to_string().as_bytes()).for_file(&path)
}

fn mailed_note(layout: &Layout) -> PathBuf {
    layout.root().join("mailed")
}

/// Saves the file number of an order that the court has e-mailed, and the time, so that the start
/// page still follows that order after a restart.
pub(super) fn remember_mailed(
    layout: &Layout,
    reference: &str,
    at: Timestamp,
) -> Result<(), Failure> {
    let path = mailed_note(layout);
    replace(&path, format!("{} {reference}", at.0).as_bytes()).for_file(&path)
}

/// Returns what [`remember_mailed`] has saved last.
pub(super) fn last_mailed(layout: &Layout) -> Option<(String, Timestamp)> {
    let text = std::fs::read_to_string(mailed_note(layout)).ok()?;
    let (at, reference) = text.split_once(' ')?;
    Some((reference.to_owned(), Timestamp(at.parse().ok()?)))
}

/// Returns the request id that was saved last.
fn last_saved_id(layout: &Layout) -> Option<RequestId> {
    let id = std::fs::read_to_string(note(layout)).ok()?;
    id.parse().ok()
}

/// Returns the request that the start page showed in an earlier run, if the cluster still has it.
pub(super) fn saved_request(layout: &Layout) -> LocalBoxFuture<'_, Option<RequestView>> {
    Box::pin(async move { find(layout, last_saved_id(layout)?).await.ok() })
}

/// Opens the answer as the request's recipient, and acknowledges its delivery. After that, the
/// answer cannot be opened again.
///
/// # Errors
/// Returns a [`Failure`] if too few approvers have released their shares.
pub fn open<'a>(
    layout: &'a Layout,
    known: &'a RequestView,
) -> LocalBoxFuture<'a, Result<Vec<DisclosedRecord>, Failure>> {
    Box::pin(async move {
        let recipient = Caller::load(&layout.profile(RECIPIENT))?.recipient()?;
        let jurisdiction = court::jurisdiction();
        let patience = patience(known.state);
        let opened = recipient
            .open(jurisdiction, known.id, patience, false)
            .await
            .map_err(|error| not_opened(known.state, &error))?;

        if opened.opening.unopened.is_empty() {
            recipient
                .acknowledge(&opened)
                .await
                .or_fail("could not acknowledge the delivery")?;
        }

        Ok(disclosed(&opened.opening))
    })
}

/// Explains why nothing was opened. While the request is pending, the message points to the
/// reviewers, because the number of releases would not help the user.
fn not_opened(state: RequestState, error: &DiscloseError) -> Failure {
    match error {
        DiscloseError::NotReleased { .. } if state.is_pending() => Failure::refused(
            "nothing was opened",
            "the reviewers of both committees must approve the order first",
            "open the page of each reviewer and decide there",
        ),
        other => disclosure_failure(other),
    }
}

/// Returns how long to wait for shares. None can arrive before both committees have approved, so an
/// early attempt fails at once.
fn patience(state: RequestState) -> Duration {
    match state {
        RequestState::Approved | RequestState::Releasing | RequestState::Disclosed => PATIENCE,
        _ => Duration::ZERO,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::create::create;

    #[test]
    fn the_next_start_knows_the_last_example() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let root = folder.path().join("cluster");
        let layout = create(&root, 7400, bailiwick_client::now())?;
        assert_eq!(last_saved_id(&layout), None);
        for id in [1, 2].map(|byte| RequestId([byte; 32])) {
            remember(&layout, id).expect("written");
            assert_eq!(last_saved_id(&layout), Some(id));
        }
        Ok(())
    }

    #[test]
    fn opening_too_early_says_who_must_approve() {
        let error = DiscloseError::NotReleased {
            workflow: 0,
            legal_review: 0,
            state: "in-review",
        };
        let early = not_opened(RequestState::InReview, &error);
        assert!(early.why.contains("reviewers of both committees"));
        let later = not_opened(RequestState::Approved, &error);
        assert_eq!(later.why, error.to_string());
    }
}
