//! The middleware in front of a service's HTTP routes. It refuses a call that the service's table
//! of permissions does not allow, and writes the access log.

use std::sync::Arc;

use axum::extract::{Extension, MatchedPath, RawPathParams, Request, State};
use axum::http::{Method, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::Response;
use axum::routing::get;
use axum::{Json, Router};
use bailiwick_daemon::access::{Access, AccessLog};
use bailiwick_types::{Identity, Jurisdiction};
use futures::future::BoxFuture;

use super::rule::{AccessRole, Condition, Rule, Table};
use crate::http::Problem;

/// The path at which a console asks for the roles of the person who has signed in.
pub const ROLES_PATH: &str = "/v1/access";

/// A service whose routes are guarded by a table of rules.
pub trait Service: Send + Sync + 'static {
    /// The service's rules.
    const ACCESS: &'static Table;

    /// Returns the roles that a caller has in `place`, or in any jurisdiction if that is `None`.
    ///
    /// # Errors
    /// Refuses a caller who may not use the service at all, or whose roles cannot be determined.
    fn roles(
        &self,
        caller: &Identity,
        place: Option<Jurisdiction>,
    ) -> Result<Vec<AccessRole>, Problem>;

    /// Returns the access log. Without one, every action that must be recorded is refused.
    fn access_log(&self) -> Option<&AccessLog> {
        None
    }

    /// Writes an entry to the access log.
    fn record_access(&self, access: Access) -> BoxFuture<'_, Result<(), Problem>> {
        Box::pin(async move {
            let log = self
                .access_log()
                .ok_or_else(|| forbidden("this service keeps no access log"))?;
            Ok(log.record_call(access).await?)
        })
    }
}

/// Builds the refusal of a caller who lacks a role or does not meet a condition.
pub fn forbidden(reason: &str) -> Problem {
    Problem::new(StatusCode::FORBIDDEN, "person", "not_allowed", reason)
}

/// Adds the permission check to all routes that `router` has so far. If the service's table of
/// permissions lists [`ROLES_PATH`], that route is added too.
pub fn guard<S: Service>(mut router: Router<Arc<S>>, service: &Arc<S>) -> Router<Arc<S>> {
    if S::ACCESS.rule(&Method::GET, ROLES_PATH).is_some() {
        router = router.route(ROLES_PATH, get(own_roles::<S>));
    }
    router.route_layer(from_fn_with_state(service.clone(), admit::<S>))
}

async fn own_roles<S: Service>(
    State(service): State<Arc<S>>,
    Extension(caller): Extension<Arc<Identity>>,
) -> Result<Json<Vec<AccessRole>>, Problem> {
    service.roles(&caller, None).map(Json)
}

async fn admit<S: Service>(
    State(service): State<Arc<S>>,
    Extension(caller): Extension<Arc<Identity>>,
    pattern: MatchedPath,
    parameters: RawPathParams,
    call: Request,
    next: Next,
) -> Result<Response, Problem> {
    let rule = S::ACCESS
        .rule(call.method(), pattern.as_str())
        .ok_or_else(|| forbidden("no rule allows this call"))?;
    let role = check(&*service, &caller, rule, &parameters).inspect_err(|_| {
        tracing::warn!(person = %caller.id, action = rule.action, "access was refused");
    })?;

    let Some(action) = rule.logged else {
        return Ok(next.run(call).await);
    };

    let access = Access::new(
        caller.id.as_str(),
        role.as_str(),
        action,
        &join_path_parameters(&parameters),
    );
    if call.method() == Method::POST {
        // Write the access log before a call that changes something, because the call takes effect
        // even if the caller hangs up.
        service.record_access(access).await?;
        return Ok(next.run(call).await);
    }

    // Write a read to the access log only if it succeeded, but before the caller gets the data.
    let response = next.run(call).await;
    if response.status().is_success() {
        service.record_access(access).await?;
    }

    Ok(response)
}

/// Returns the role in which a caller may take a rule's action.
fn check<S: Service>(
    service: &S,
    caller: &Identity,
    rule: &Rule,
    parameters: &RawPathParams,
) -> Result<AccessRole, Problem> {
    // The handler refuses a malformed jurisdiction.
    let place: Option<Jurisdiction> = parameters
        .iter()
        .find(|(name, _)| *name == "jurisdiction" && rule.condition != Condition::Always)
        .and_then(|(_, jurisdiction)| jurisdiction.parse().ok());

    rule.admits(&service.roles(caller, place)?).ok_or_else(|| {
        let roles: Vec<&str> = rule.roles.iter().map(|role| role.as_str()).collect();
        let place = place
            .map(|jurisdiction| format!(" in {jurisdiction}"))
            .unwrap_or_default();

        forbidden(&format!(
            "this needs the role {}{place}, which {} does not have: check the trust file",
            roles.join(" or "),
            caller.id
        ))
    })
}

/// Joins the parameters of a call's path, such as a jurisdiction and a request.
fn join_path_parameters(parameters: &RawPathParams) -> String {
    let values: Vec<&str> = parameters.iter().map(|(_, value)| value).collect();
    values.join("/")
}
