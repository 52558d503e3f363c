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

use bailiwick_types::{ClusterId, Name};
use hyper::header::{ALLOW, CACHE_CONTROL, HeaderValue};
use hyper::{Method, StatusCode, Uri};
use prometheus_client::registry::Registry;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;

use crate::clock;
use crate::http::{self, Reply, reply, text_reply};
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
    /// Whether the service is a vault with a damaged replica.
    #[serde(default)]
    pub damaged: bool,
    /// The program's version.
    pub version: String,
    /// The service's current time, in seconds since 1970.
    pub server_time_utc: u64,
    /// The id of the service's cluster, if it knows it.
    pub cluster_id: Option<String>,
}

impl HealthReport {
    fn from_service(service: &dyn Health, accepts_partial: bool) -> Self {
        let missing = if accepts_partial && service.serves_in_part() {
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
            damaged: service.has_damage(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            server_time_utc: clock::now().seconds(),
            cluster_id: service.cluster().map(|cluster| cluster.to_string()),
        }
    }
}

/// The query parameters that override the status codes of `/v1/sys/health`. Their names and
/// defaults are those of HashiCorp's Vault.
#[derive(Clone, Debug, Default)]
struct StatusOverrides {
    standbyok: bool,
    activecode: Option<u16>,
    standbycode: Option<u16>,
    uninitcode: Option<u16>,
    sealedcode: Option<u16>,
}

/// Returns the value of a query parameter, which is empty if the query has only its name.
fn parameter<'a>(query: &'a str, name: &str) -> Option<&'a str> {
    query
        .split('&')
        .map(|pair| pair.split_once('=').unwrap_or((pair, "")))
        .find_map(|(key, value)| (key == name).then_some(value))
}

/// Parses a boolean parameter in the spellings that HashiCorp's Vault accepts. `?standbyok` without
/// a value is true.
fn parse_flag(query: &str, name: &str) -> Result<bool, String> {
    match parameter(query, name) {
        Some("" | "1" | "t" | "T" | "true" | "True" | "TRUE") => Ok(true),
        None | Some("0" | "f" | "F" | "false" | "False" | "FALSE") => Ok(false),
        Some(_) => Err(format!("{name}: expected true or false")),
    }
}

impl StatusOverrides {
    fn parse(query: &str) -> Result<Self, String> {
        let code = |name: &str| {
            parameter(query, name)
                .filter(|value| !value.is_empty())
                .map(str::parse::<u16>)
                .transpose()
                .map_err(|_| format!("{name}: expected a status code"))
        };
        Ok(Self {
            standbyok: parse_flag(query, "standbyok")?,
            activecode: code("activecode")?,
            standbycode: code("standbycode")?,
            uninitcode: code("uninitcode")?,
            sealedcode: code("sealedcode")?,
        })
    }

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
    let handler = move |call: http::Call| {
        let (head, _) = call.into_parts();
        answer(state.clone(), head.method, head.uri)
    };
    tokio::spawn(http::serve_tcp(listener, handler, stop));
    Ok(())
}

async fn answer(listener: Arc<Listener>, method: Method, uri: Uri) -> Reply {
    let page: fn(&Listener, &str) -> Result<Reply, String> = match uri.path() {
        "/livez" => |_, _| Ok(text_reply(StatusCode::OK, "ok\n")),
        "/readyz" => Listener::readiness,
        "/v1/sys/health" => Listener::health,
        "/metrics" => |listener, _| Ok(listener.metrics()),
        _ => return text_reply(StatusCode::NOT_FOUND, ""),
    };

    if method != Method::GET && method != Method::HEAD {
        let mut refusal = text_reply(StatusCode::METHOD_NOT_ALLOWED, "");
        refusal
            .headers_mut()
            .insert(ALLOW, HeaderValue::from_static("GET,HEAD"));
        return refusal;
    }

    // A service may block while it reports. It is alive even if no thread is free for that.
    let may_block = uri.path() != "/livez";
    let render = move || {
        page(&listener, uri.query().unwrap_or_default())
            .unwrap_or_else(|reason| text_reply(StatusCode::BAD_REQUEST, reason + "\n"))
    };
    if !may_block {
        return render();
    }

    tokio::task::spawn_blocking(render)
        .await
        .unwrap_or_else(|_| text_reply(StatusCode::SERVICE_UNAVAILABLE, "stopping\n"))
}

impl Listener {
    fn report(&self, query: &str) -> Result<HealthReport, String> {
        let accepts_partial = parse_flag(query, "partialok")?;
        Ok(HealthReport::from_service(&*self.service, accepts_partial))
    }

    fn readiness(&self, query: &str) -> Result<Reply, String> {
        let report = self.report(query)?;
        let (status, lines) = if report.missing.is_empty() {
            (
                StatusCode::OK,
                [vec!["ok".to_owned()], report.degraded].concat(),
            )
        } else {
            (StatusCode::SERVICE_UNAVAILABLE, report.missing)
        };
        Ok(text_reply(status, lines.join("\n") + "\n"))
    }

    fn health(&self, query: &str) -> Result<Reply, String> {
        let codes = StatusOverrides::parse(query)?;
        let report = self.report(query)?;
        let status = codes
            .status_for(report.standing)
            .ok_or("a status code must be 200 to 599")?;
        let body = serde_json::to_vec(&report).expect("a report consists of texts and numbers");
        let mut page = reply(status, "application/json", body);
        page.headers_mut()
            .insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        Ok(page)
    }

    fn metrics(&self) -> Reply {
        self.service.before_scrape();
        let mut text = String::new();
        if prometheus_client::encoding::text::encode(&mut text, &self.registry).is_err() {
            return text_reply(StatusCode::INTERNAL_SERVER_ERROR, "not encodable\n");
        }
        let form = "application/openmetrics-text; version=1.0.0; charset=utf-8";
        reply(StatusCode::OK, form, text)
    }
}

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
            StatusOverrides::parse(query.trim_start_matches('?'))
                .map(|overrides| status_code(&overrides, HealthState::Standby))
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

        let reason = status_for_query("?standbyok=perhaps").expect_err("neither true nor false");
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
