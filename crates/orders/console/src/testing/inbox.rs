//! The in-memory inbox of the mock intake desk. All arrivals get the same deadline.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::extract::{DefaultBodyLimit, Path, Query, State};
use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use bailiwick_api::desk::{
    ArrivalDetail, ArrivalNotes, ArrivalTime, Assignment, AuthorityCard, AuthorityCards,
    CardSearch, Handover, NewArrival, Nothing, OfArrival, OfArrivalFile, OrderFile,
};
use bailiwick_daemon::clock;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_envelope::sha256;
use bailiwick_types::Digest;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::approver::germany;
use super::name;

/// The mock inbox: each arrival with its files in base64, and the seals of the first registered
/// authority.
#[derive(Default)]
pub(crate) struct Inbox {
    pub(crate) arrivals: Mutex<Vec<(ArrivalDetail, Vec<String>)>>,
    pub(crate) seals: Mutex<Vec<Digest>>,
    /// Further registered authorities.
    pub(crate) others: Mutex<Vec<AuthorityCard>>,
    /// The number of each file that was asked for.
    pub(crate) asked_files: Mutex<Vec<u32>>,
}

impl Inbox {
    pub(super) fn router(self: &Arc<Self>) -> Router {
        Router::new()
            .route("/v1/register", get(register))
            .route("/v1/arrivals", post(add))
            .route("/v1/arrivals/{arrival}", get(read))
            .route("/v1/arrivals/{arrival}/notes", post(note))
            .route("/v1/arrivals/{arrival}/time", post(correct_time))
            .route(
                "/v1/arrivals/{arrival}/assignment",
                get(assignment).post(hand_over),
            )
            .route("/v1/arrivals/{arrival}/closed", post(close))
            .route("/v1/arrivals/{arrival}/files/{file}", get(file))
            .layer(DefaultBodyLimit::disable())
            .with_state(self.clone())
    }

    fn with<T>(
        &self,
        id: Digest,
        act: impl FnOnce(&mut ArrivalDetail, &[String]) -> T,
    ) -> Result<Json<T>, StatusCode> {
        let mut arrivals = self.arrivals.lock().expect("unpoisoned");
        let known = arrivals.iter_mut().find(|(detail, _)| detail.arrival == id);
        let (detail, files) = known.ok_or(StatusCode::NOT_FOUND)?;
        Ok(Json(act(detail, files)))
    }
}

async fn register(
    State(inbox): State<Arc<Inbox>>,
    Query(asked): Query<CardSearch>,
) -> Json<AuthorityCards> {
    let mut court = AuthorityCard::new(name("amtsgericht-berlin"), germany(), "court".to_owned());
    court.officers.push(name("judge-weber"));
    court.seals = inbox.seals.lock().expect("unpoisoned").clone();

    let mut cards = AuthorityCards::default();
    let all = [
        vec![court],
        inbox.others.lock().expect("unpoisoned").clone(),
    ]
    .concat();

    let words = asked.q.unwrap_or_default();
    let mut matches = all
        .iter()
        .filter(|card| card.title.as_deref().unwrap_or_default().contains(&words));
    let limit = asked
        .limit
        .expect("the console never asks for the whole register");
    cards
        .authorities
        .extend(matches.by_ref().take(limit as usize).cloned());

    cards.more = matches.next().is_some();
    let named = all
        .iter()
        .find(|card| Some(&card.authority) == asked.authority.as_ref());
    let unlisted = named
        .filter(|card| !cards.authorities.contains(card))
        .cloned();
    cards.authorities.extend(unlisted);
    Json(cards)
}

async fn add(State(inbox): State<Arc<Inbox>>, Json(new): Json<NewArrival>) -> Json<ArrivalDetail> {
    let digest = |file: &String| sha256(&BASE64_STANDARD.decode(file).expect("base64"));
    let files: Vec<Digest> = new.files.iter().map(digest).collect();
    let received_at = new.received_at.unwrap_or(clock::now().into());
    let due = received_at.0.plus(Duration::from_hours(10 * 24)).into();
    let detail = ArrivalDetail::new(
        attachments_digest(&files),
        new.title,
        received_at,
        due,
        files,
    );
    inbox
        .arrivals
        .lock()
        .expect("unpoisoned")
        .push((detail.clone(), new.files));

    Json(detail)
}

async fn read(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrival>,
) -> Result<Json<ArrivalDetail>, StatusCode> {
    inbox.with(of.arrival, |detail, _| detail.clone())
}

async fn note(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrival>,
    Json(notes): Json<ArrivalNotes>,
) -> Result<Json<ArrivalDetail>, StatusCode> {
    inbox.with(of.arrival, |detail, _| {
        detail.notes = notes;
        detail.clone()
    })
}

async fn correct_time(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrival>,
    Json(time): Json<ArrivalTime>,
) -> Result<Json<ArrivalDetail>, StatusCode> {
    inbox.with(of.arrival, |detail, _| {
        detail.received_at = time.received_at;
        detail.clone()
    })
}

async fn assignment(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrival>,
) -> Result<Json<Assignment>, StatusCode> {
    inbox.with(of.arrival, |detail, _| {
        let mut assignment = Assignment::default();
        assignment.assignee = detail.assignee.clone();
        assignment.clerks = vec![name("ada"), name("noah")];
        assignment
    })
}

async fn hand_over(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrival>,
    Json(handover): Json<Handover>,
) -> Result<Json<Assignment>, StatusCode> {
    let Json(()) = inbox.with(of.arrival, |detail, _| detail.assignee = handover.to)?;
    assignment(State(inbox), Path(of)).await
}

async fn close(State(inbox): State<Arc<Inbox>>, Path(of): Path<OfArrival>) -> Json<Nothing> {
    inbox
        .arrivals
        .lock()
        .expect("unpoisoned")
        .retain(|(detail, _)| detail.arrival != of.arrival);
    Json(Nothing {})
}

async fn file(
    State(inbox): State<Arc<Inbox>>,
    Path(of): Path<OfArrivalFile>,
) -> Result<Json<OrderFile>, StatusCode> {
    inbox.asked_files.lock().expect("unpoisoned").push(of.file);
    inbox.with(of.arrival, |_, files| {
        OrderFile::new(files.len(), files.get(of.file as usize).cloned())
    })
}
