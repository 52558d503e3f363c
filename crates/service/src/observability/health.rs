//! The health listener that every service shares: `/livez`, `/readyz`, `/v1/sys/health`,
//! `/metrics`.
//!
//! `/v1/sys/health` uses the status codes that load balancers and operators know from HashiCorp's
//! Vault:
//!
//! ```text
//! 200 active          429 standby (`?standbyok=true` makes it 200)
//! 501 uninitialised   503 not ready
//! ?activecode=N &standbycode=N &uninitcode=N &sealedcode=N set other codes, 200 to 599
//! ```
//!
//! With `?partialok=true`, both that endpoint and `/readyz` report a service as ready while it can
//! do part of its work.
//!
//! The listener has no authentication. It is plain HTTP for loopback or a management network, and
//! reveals only the service's state, never its data.

use std::sync::Arc;

use axum::extract::{Query, State};
use axum::http::StatusCode;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use bailiwick_types::{ClusterId, Name};
use prometheus_client::registry::Registry;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use tokio_util::sync::CancellationToken;

use crate::clock;
use crate::service::listen;

bailiwick_types::worded_enum! {
    /// The kind of a service.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
    #[serde(rename_all = "lowercase")]
    pub enum ServiceKind {
        /// A vault node.
        Vault => "vault",
        /// An approver.
        Approver => "approver",
        /// An edge.
        Edge => "edge",
        /// An intake desk.
        Desk => "desk",
        /// An outside witness.
        Witness => "witness",
    }
}

/// A service's current health state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum HealthState {
    /// The service is working. For a vault, this means that it leads at least one group.
    Active,
    /// The service is a vault that leads no group.
    Standby,
    /// The service is a vault whose cluster has never been initialised.
    Uninitialised,
    /// The service lacks something that it needs to work.
    NotReady,
}

/// A service that can report its health. The methods may read from disk, so they are called outside
/// the async workers.
pub trait Health: Send + Sync + 'static {
    /// Returns the kind of service.
    fn kind(&self) -> ServiceKind;

    /// Returns the service's id, as it appears in the name of its certificate.
    fn name(&self) -> &Name;

    /// Returns the configured address on which the service listens. An approver has none.
    fn listen(&self) -> Option<&str> {
        None
    }

    /// Returns the reasons that the service is not ready, one line each. The list is empty if it is
    /// ready.
    fn missing(&self) -> Vec<String>;

    /// Returns whether the service can still serve some callers although it is not ready.
    /// [`Self::degraded`] must then list the problems.
    fn serves_in_part(&self) -> bool {
        false
    }

    /// Returns the problems that do not stop the service from being ready, one line each.
    fn degraded(&self) -> Vec<String> {
        Vec::new()
    }

    /// Returns whether the service is a vault with a damaged replica.
    fn has_damage(&self) -> bool {
        false
    }

    /// Returns the id of the service's cluster, if it knows it.
    fn cluster(&self) -> Option<ClusterId> {
        None
    }

    /// Returns the service's health state, given the reasons that it is not ready.
    fn standing(&self, missing: &[String]) -> HealthState {
        match missing {
            [] => HealthState::Active,
            _ => HealthState::NotReady,
        }
    }

    /// Updates the service's gauges before a scrape.
    fn before_scrape(&self) {}
}

/// Returns [`Health::degraded`] together with the faults that any service can have.
pub(super) fn all_degradations(service: &dyn Health) -> Vec<String> {
    let mut lines = service.degraded();
    lines.extend(super::telemetry::log_fault());
    lines.extend(crate::joined::bundle_fault());
    lines.extend(crate::joined::recoveries::alerts());
    lines.extend(crate::publishing::confirmation::warning());
    lines.extend(crate::publishing::fetching::fault());
    lines
}

/// The body of `/v1/sys/health`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HealthReport {
    /// The kind of the service.
    pub service: ServiceKind,
    /// The service's id.
    pub name: Name,
    /// The address on which the service listens, if it does.
    pub listen: Option<String>,
    /// The service's health state.
    pub standing: HealthState,
    /// Whether the service's cluster has been initialised, as far as the service knows.
    pub initialized: bool,
    /// Whether the service is a vault that leads no group.
    pub standby: bool,
    /// The reasons that the service is not ready, one line each.
    pub missing: Vec<String>,
    /// The problems that do not stop the service from being ready, one line each.
    #[serde(default)]
    pub degraded: Vec<String>,
    /// Whether the service is a vault with a damaged replica. Earlier releases do not report it, so
    /// use [`Self::has_damage`].
    #[serde(default)]
    pub damaged: Option<bool>,
    /// The program's version.
    pub version: String,
    /// The service's current time, in seconds since 1970.
    pub server_time_utc: u64,
    /// The id of the service's cluster, if it knows it.
    pub cluster_id: Option<String>,
}

impl HealthReport {
    fn from_service(service: &dyn Health, tolerance: Tolerance) -> Self {
        let missing = if tolerance.partialok && service.serves_in_part() {
            Vec::new()
        } else {
            service.missing()
        };
        let state = service.standing(&missing);
        let degraded = if missing.is_empty() {
            all_degradations(service)
        } else {
            Vec::new()
        };
        Self {
            service: service.kind(),
            name: service.name().clone(),
            listen: service.listen().map(str::to_owned),
            standing: state,
            initialized: state != HealthState::Uninitialised,
            standby: state == HealthState::Standby,
            missing,
            degraded,
            damaged: Some(service.has_damage()),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            server_time_utc: clock::now().seconds(),
            cluster_id: service.cluster().map(|cluster| cluster.to_string()),
        }
    }
}

/// The query parameter with which a caller accepts a partly working service as ready.
#[derive(Clone, Copy, Debug, Deserialize)]
struct Tolerance {
    #[serde(default, deserialize_with = "deserialize_flag")]
    partialok: bool,
}

/// The query parameters that override the status codes of `/v1/sys/health`. Their names and
/// defaults are those of HashiCorp's Vault.
#[derive(Clone, Debug, Default, Deserialize)]
struct StatusOverrides {
    #[serde(default, deserialize_with = "deserialize_flag")]
    standbyok: bool,
    activecode: Option<u16>,
    standbycode: Option<u16>,
    uninitcode: Option<u16>,
    sealedcode: Option<u16>,
}

/// Parses a boolean parameter in the spellings that HashiCorp's Vault accepts. `?standbyok` without
/// a value is true.
fn deserialize_flag<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    let word = String::deserialize(deserializer)?;
    match word.as_str() {
        "" | "1" | "t" | "T" | "true" | "True" | "TRUE" => Ok(true),
        "0" | "f" | "F" | "false" | "False" | "FALSE" => Ok(false),
        _ => Err(D::Error::custom("expected true or false")),
    }
}

impl StatusOverrides {
    /// Returns the status code for a health state, or `None` if the caller asked for a code outside
    /// 200 to 599.
    fn status_for(&self, state: HealthState) -> Option<StatusCode> {
        let (requested, usual) = match state {
            HealthState::Active => (self.activecode, 200),
            HealthState::Standby if self.standbyok => (self.activecode, 200),
            HealthState::Standby => (self.standbycode, 429),
            HealthState::Uninitialised => (self.uninitcode, 501),
            HealthState::NotReady => (self.sealedcode, 503),
        };
        let code = requested.unwrap_or(usual);
        let final_answer = (200..=599).contains(&code);
        StatusCode::from_u16(code).ok().filter(|_| final_answer)
    }
}

struct Listener {
    service: Arc<dyn Health>,
    registry: Registry,
}

/// Serves health and metrics in the background until `stop`.
///
/// # Errors
/// Returns an error if it cannot listen on `address`.
pub async fn serve(
    address: &str,
    service: Arc<dyn Health>,
    registry: Registry,
    stop: CancellationToken,
) -> anyhow::Result<()> {
    let listener = listen(address).await?;
    let state = Arc::new(Listener { service, registry });
    let router = Router::new()
        .route("/livez", get(|| async { "ok\n" }))
        .route("/readyz", get(readyz))
        .route("/v1/sys/health", get(sys_health))
        .route("/metrics", get(serve_metrics))
        .with_state(state);
    tokio::spawn(crate::http::serve_plain(listener, router, stop));
    Ok(())
}

/// Queries the service on a thread that may block.
async fn query_service<T: Send + 'static>(
    listener: Arc<Listener>,
    question: impl FnOnce(&Listener) -> T + Send + 'static,
) -> Result<T, Response> {
    tokio::task::spawn_blocking(move || question(&listener))
        .await
        .map_err(|_| (StatusCode::SERVICE_UNAVAILABLE, "stopping\n").into_response())
}

async fn health_report(
    listener: Arc<Listener>,
    tolerance: Tolerance,
) -> Result<HealthReport, Response> {
    query_service(listener, move |listener| {
        HealthReport::from_service(&*listener.service, tolerance)
    })
    .await
}

async fn readyz(
    State(listener): State<Arc<Listener>>,
    Query(tolerance): Query<Tolerance>,
) -> Result<Response, Response> {
    let report = health_report(listener, tolerance).await?;
    let (status, lines) = if report.missing.is_empty() {
        (
            StatusCode::OK,
            [vec!["ok".to_owned()], report.degraded].concat(),
        )
    } else {
        (StatusCode::SERVICE_UNAVAILABLE, report.missing)
    };
    Ok((status, lines.join("\n") + "\n").into_response())
}

async fn sys_health(
    State(listener): State<Arc<Listener>>,
    Query(codes): Query<StatusOverrides>,
    Query(tolerance): Query<Tolerance>,
) -> Result<Response, Response> {
    let report = health_report(listener, tolerance).await?;
    let status = codes.status_for(report.standing).ok_or_else(|| {
        let text = "a status code must be 200 to 599\n";
        (StatusCode::BAD_REQUEST, text).into_response()
    })?;
    Ok((status, [(CACHE_CONTROL, "no-store")], Json(report)).into_response())
}

async fn serve_metrics(State(listener): State<Arc<Listener>>) -> Result<Response, Response> {
    let text = query_service(listener, |listener| {
        listener.service.before_scrape();
        let mut text = String::new();
        prometheus_client::encoding::text::encode(&mut text, &listener.registry).map(|()| text)
    })
    .await?
    .map_err(|_| {
        let status = StatusCode::INTERNAL_SERVER_ERROR;
        (status, "not encodable\n").into_response()
    })?;
    let form = "application/openmetrics-text; version=1.0.0; charset=utf-8";
    Ok(([(CONTENT_TYPE, form)], text).into_response())
}

#[doc(hidden)]
#[deprecated(note = "use `HealthState`")]
pub type Standing = HealthState;

#[cfg(test)]
mod tests {
    use super::*;

    fn status_code(overrides: &StatusOverrides, state: HealthState) -> Option<u16> {
        overrides.status_for(state).map(|code| code.as_u16())
    }

    #[test]
    fn the_codes_are_those_that_people_know() {
        let overrides = StatusOverrides::default();
        assert_eq!(status_code(&overrides, HealthState::Active), Some(200));
        assert_eq!(status_code(&overrides, HealthState::Standby), Some(429));
        assert_eq!(
            status_code(&overrides, HealthState::Uninitialised),
            Some(501)
        );
        assert_eq!(status_code(&overrides, HealthState::NotReady), Some(503));
    }

    #[test]
    fn a_standby_is_ok_where_the_caller_says_true() {
        let status_for_query = |query: &str| {
            let uri = format!("/v1/sys/health{query}").parse().expect("a URI");
            Query::<StatusOverrides>::try_from_uri(&uri)
                .map(|Query(overrides)| status_code(&overrides, HealthState::Standby))
        };
        for query in [
            "?standbyok",
            "?standbyok=true",
            "?standbyok=1&activecode=200",
        ] {
            assert_eq!(status_for_query(query).ok(), Some(Some(200)), "{query}");
        }
        for query in [
            "",
            "?standbyok=false",
            "?standbyok=0",
            "?perfstandbyok=true",
        ] {
            assert_eq!(status_for_query(query).ok(), Some(Some(429)), "{query}");
        }
        let reason = status_for_query("?standbyok=perhaps")
            .expect_err("neither true nor false")
            .body_text();
        assert!(
            reason.contains("standbyok: expected true or false"),
            "{reason}"
        );
    }

    #[test]
    fn a_caller_may_ask_for_other_codes() {
        let overrides = StatusOverrides {
            standbyok: true,
            activecode: Some(204),
            sealedcode: Some(599),
            uninitcode: Some(100),
            ..StatusOverrides::default()
        };
        assert_eq!(status_code(&overrides, HealthState::Standby), Some(204));
        assert_eq!(status_code(&overrides, HealthState::NotReady), Some(599));
        assert_eq!(
            status_code(&overrides, HealthState::Uninitialised),
            None,
            "no final answer"
        );
    }
}
