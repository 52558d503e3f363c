//! Loads and saves arrivals in the intake desk's inbox. The desk stores an order's files and the
//! typed fields, so that any clerk can continue the work. A console session only caches the result
//! of parsing the files.

use std::sync::Arc;
use std::time::Duration;

use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{
    ArrivalDetail, ArrivalNotes, ArrivalTime, NewArrival, Nothing, TypedField,
};
use bailiwick_api::moment::Moment;
use bailiwick_casework::form_times::{self, FIRST_ENTRY, OWN_DEADLINE};
use bailiwick_daemon::clock;
use bailiwick_order_files::{Mail, ReadError};
use bailiwick_types::Digest;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;

use super::draft::OrderDraft;
use super::entry::typed_instant;
use super::find_order::{draft_of, with_attachments};
use super::lists::Lists;
use crate::page_error::PageError;
use crate::pages::original::fetch;
use crate::visit::{Fields, PathParameters, Visit};

/// The maximum time that a clerk waits for files to be parsed. The parsing need not be cancelled,
/// because `bailiwick-order-files` limits the work that a file can cause.
const PARSE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long an attempt to enter an order counts as its first entry while no request exists.
const ENTRY_TIME: Duration = Duration::from_mins(10);
/// The maximum length of an arrival's title, in characters.
const MAX_TITLE_CHARS: usize = 200;

fn path(id: Digest) -> String {
    format!("/v1/arrivals/{id}")
}

async fn reading<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, PageError> {
    tokio::time::timeout(PARSE_TIMEOUT, tokio::task::spawn_blocking(work))
        .await
        .map_err(|_| PageError::TooLarge)?
        .map_err(|_| PageError::Malformed)
}

/// Stores files as a new arrival in the desk's inbox, unless they clearly are not an order. `name`
/// is the name of the first file.
pub(super) async fn add(
    visit: &Visit,
    files: Vec<Vec<u8>>,
    name: String,
    received_at: Option<Moment>,
) -> Result<Result<Digest, ReadError>, PageError> {
    let read = reading(move || {
        let mail = files.iter().find_map(|file| Mail::parse(file));
        let delivered_at = files.iter().find_map(|file| Mail::received_at(file));
        let files = with_attachments(files);
        let draft = draft_of(&files)?;
        let mut new = NewArrival::default();

        let title = mail
            .as_ref()
            .map_or(name, |mail| format!("{}: {}", mail.sender, mail.subject));
        new.title = title.chars().take(MAX_TITLE_CHARS).collect();
        new.received_at = received_at.or(delivered_at.map(Moment));
        new.files = files
            .iter()
            .map(|file| BASE64_STANDARD.encode(file))
            .collect();

        Ok((new, draft))
    });

    let (new, draft) = match read.await? {
        Ok(read) => read,
        Err(error) => return Ok(Err(error)),
    };

    let kept: ArrivalDetail = visit.post("/v1/arrivals", &new).await?;
    let id = kept.arrival;

    // If the same files were uploaded earlier in a different sequence, the desk returns that
    // earlier arrival. Its sequence of files applies, so the draft order that was built from this
    // upload must not be cached.
    if kept.files == draft.dropped {
        visit.session.keep_order(id, draft);
    }

    retype(visit, id, |_| ()).await?;
    Ok(Ok(id))
}

/// Loads the draft of the arrival `id`, including the fields that any clerk has typed so far.
pub(super) async fn load(visit: &Visit, id: Digest) -> Result<Arc<OrderDraft>, PageError> {
    let kept: ArrivalDetail = visit.get(&path(id)).await?;

    // A correction gives the case other files.
    let known = visit
        .session
        .order(id)
        .filter(|known| known.dropped == kept.files);
    let mut draft = match known {
        Some(known) => OrderDraft::clone(&known),
        None => {
            let mut files = Vec::new();
            for file in 0..kept.files.len() {
                let (_, contents) = fetch(visit, &path(id), file).await?;
                files.push(contents.ok_or(PageError::Away)?);
            }

            // Another program may have added files to the inbox that are not an order.
            reading(move || {
                draft_of(&files).unwrap_or_else(|error| OrderDraft::unreadable(&files, &error))
            })
            .await?
        }
    };

    let typed: Vec<_> = kept
        .notes
        .typed
        .iter()
        .filter(|field| ![OWN_DEADLINE, FIRST_ENTRY].contains(&field.name.as_str()))
        .map(|field| (field.name.clone(), field.value.clone()))
        .collect();
    draft.first_entry = form_times::read(&kept.notes, FIRST_ENTRY)
        .filter(|at| kept.entered_order.is_some() || clock::now() < at.plus(ENTRY_TIME));

    let mut searched = None;
    if typed != draft.typed {
        draft.lookup = None;
        searched = draft.status().whole().cloned();
    }

    draft.typed = typed;
    draft.arrival = Some(kept);
    draft.lists = Arc::new(Lists::read(visit, &draft).await?);
    if searched.is_some_and(|order| !draft.is_served_by(&order)) {
        draft.found = Arc::default();
    }

    visit.session.keep_order(id, draft.clone());
    Ok(Arc::new(draft))
}

/// Changes the typed fields of an order, and returns the result of `change`. No colleague's change
/// is saved in between.
pub(super) async fn retype<T>(
    visit: &Visit,
    id: Digest,
    change: impl FnOnce(&mut Vec<(String, String)>) -> T,
) -> Result<T, PageError> {
    // Parsing the files can be slow, so it happens before other clerks have to wait.
    if visit.session.order(id).is_none() {
        load(visit, id).await?;
    }
    let _typing = visit.console.typing.lock().await;
    let mut draft = OrderDraft::clone(&*load(visit, id).await?);
    let outcome = change(&mut draft.typed);
    save(visit, id, draft).await?;
    Ok(outcome)
}

/// Ends a period "to date" at the present minute, so that all requests of the order have the same
/// period. Returns the draft with that end.
pub(super) async fn end_period(visit: &Visit, id: Digest) -> Result<Arc<OrderDraft>, PageError> {
    let _typing = visit.console.typing.lock().await;
    let mut draft = OrderDraft::clone(&*load(visit, id).await?);
    if draft.status().ends_now {
        draft.first_entry = Some(clock::now());
        save(visit, id, draft.clone()).await?;
    }
    Ok(Arc::new(draft))
}

/// Saves the fields of an order that a clerk has typed at the intake desk, together with the facts
/// that determine the deadline for answering it.
async fn save(visit: &Visit, id: Digest, mut draft: OrderDraft) -> Result<(), PageError> {
    draft.lists = Arc::new(Lists::read(visit, &draft).await?);
    let status = draft.status();
    let mut notes = ArrivalNotes::default();
    notes.typed = draft
        .typed
        .iter()
        .map(|(name, value)| TypedField::new(name.clone(), value.clone()))
        .collect();

    form_times::add(&mut notes, OWN_DEADLINE, draft.own_deadline());
    form_times::add(&mut notes, FIRST_ENTRY, draft.first_entry);
    notes.forum = status.forum();
    notes.instrument = status.instrument();
    notes.emergency = status.is_emergency() || draft.awaits_urgency(&status);
    notes.preservation = draft.is_preservation();

    let _: ArrivalDetail = visit.post(&format!("{}/notes", path(id)), &notes).await?;
    Ok(())
}

/// Closes an arrival, which removes it from the clerks' task list.
pub(super) async fn settle(visit: &Visit, id: Digest) -> Result<(), PageError> {
    let _: Nothing = visit
        .post(&format!("{}/closed", path(id)), &Nothing {})
        .await?;
    Ok(())
}

/// `POST /orders/{order}/close`: closes an arrival.
pub(crate) async fn close(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    settle(&visit, id).await?;
    Ok(Redirect::to(&visit.console.address("/")).into_response())
}

/// The form that corrects the time of an arrival.
#[derive(Deserialize)]
pub(crate) struct TimeForm {
    received_at: String,
}

/// `POST /orders/{order}/arrived`: corrects the time of an arrival.
pub(crate) async fn correct_time(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<TimeForm>,
) -> Result<Response, PageError> {
    let time = ArrivalTime::new(typed_instant(&form.received_at)?);
    let _: ArrivalDetail = visit.post(&format!("{}/time", path(id)), &time).await?;
    Ok(Redirect::to(&visit.console.address(&visit.path)).into_response())
}
