//! The routes that a console calls for an approver's reviewers. They run in the console's own
//! process, or in `bailiwick approver`, and have no key and no certificate. The key holder opens
//! the orders, decides who may read them, and passes the calls to the vaults on.

mod case;
mod decisions;
mod finding;
mod holds;
mod key_holder;
mod retractions;
mod revocations;
mod routes;
mod second_look;
#[cfg(test)]
mod tests;

use std::convert::Infallible;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use bailiwick_api::desk::DESK_BODY_BYTES;
use bailiwick_client::Cluster;
use bailiwick_daemon::access::Access;
use bailiwick_daemon::http::local::person_from_headers;
use bailiwick_keyholder::reviewers::protocol::{Json, Place, Question, SeatFacts};
use bailiwick_release_checks::Seat;
use bailiwick_service::access::{AccessRole, Table, forbidden, table};
use bailiwick_service::http::{self, Problem, Service};
use bailiwick_types::{Identity, Jurisdiction, Name, PeerRole};
use futures::future::BoxFuture;
use serde::de::DeserializeOwned;
use tower::ServiceExt;

pub use key_holder::KeyHolder;

/// Builds the routes. Each call names its person in the header `bailiwick-person`.
pub fn router(key_holder: KeyHolder) -> Router {
    Router::new().fallback_service(tower::service_fn(move |call: Request| {
        let answer: BoxFuture<'static, Response> = Box::pin(dispatch(key_holder.clone(), call));
        async move { Ok::<Response, Infallible>(answer.await) }
    }))
}

/// Asks the key holder about the caller before each call, so that nothing here outlives a change of
/// the trust file.
async fn dispatch(key_holder: KeyHolder, mut call: Request) -> Response {
    let person = person_from_headers(call.headers());
    let console = match Console::open(key_holder, person).await {
        Ok(console) => console,
        Err(problem) => {
            // A caller that is still sending would not see the refusal.
            let _ = axum::body::to_bytes(call.into_body(), DESK_BODY_BYTES).await;
            return problem.into_response();
        }
    };

    call.extensions_mut().insert(Arc::new(Identity {
        trust_domain: console.facts.trust_domain.clone(),
        role: PeerRole::Reviewer,
        region: None,
        id: console.person.clone(),
    }));

    let router = http::router(routes::routes(), DESK_BODY_BYTES, Arc::new(console));
    router.oneshot(call).await.into_response()
}

/// The state of one call.
struct Console {
    key_holder: KeyHolder,
    person: Name,
    facts: SeatFacts,
    cluster: Cluster,
}

impl Service for Console {
    const ACCESS: &'static Table = &table::APPROVER;

    fn roles(&self, _: &Identity, place: Option<Jurisdiction>) -> Result<Vec<AccessRole>, Problem> {
        let mut roles = vec![AccessRole::SignedIn];
        let mut places = self.facts.places.iter();
        if places.any(|own| place.is_none_or(|place| place == own.jurisdiction)) {
            roles.push(AccessRole::Reviewer);
        }
        Ok(roles)
    }

    /// The key holder writes the access log, from the questions that it gets.
    fn record_access(&self, _: Access) -> BoxFuture<'_, Result<(), Problem>> {
        Box::pin(async { Ok(()) })
    }
}

impl Console {
    async fn open(key_holder: KeyHolder, person: Option<Name>) -> Result<Self, Problem> {
        let person = person.ok_or_else(|| forbidden("the call names no person"))?;
        let Json(facts): Json<SeatFacts> = key_holder.ask(&person, Question::Seat).await?;
        Ok(Self {
            cluster: key_holder.cluster_for(person.clone()),
            key_holder,
            person,
            facts,
        })
    }

    async fn ask<Answer: DeserializeOwned>(&self, question: Question) -> Result<Answer, Problem> {
        self.key_holder.ask(&self.person, question).await
    }

    /// Returns the jurisdictions in which the caller is one of this approver's reviewers.
    fn jurisdictions(&self) -> Vec<Jurisdiction> {
        self.facts
            .places
            .iter()
            .map(|place| place.jurisdiction)
            .collect()
    }

    /// Returns what the trust file says about one of the caller's jurisdictions.
    fn place(&self, jurisdiction: Jurisdiction) -> Result<&Place, Problem> {
        if !self.facts.detail.jurisdictions.contains(&jurisdiction) {
            let reason = "this member does not serve it";
            return Err(Problem::new(
                StatusCode::NOT_FOUND,
                "jurisdiction",
                "not_served",
                reason,
            ));
        }
        self.facts
            .places
            .iter()
            .find(|place| place.jurisdiction == jurisdiction)
            .ok_or_else(|| forbidden("the trust file does not list this reviewer there"))
    }

    /// Returns this approver's committee and slot.
    fn seat(&self) -> Seat {
        Seat {
            role: self.facts.detail.role,
            slot: self.facts.detail.slot,
        }
    }
}
