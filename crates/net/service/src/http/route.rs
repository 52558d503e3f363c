//! Declares a service's HTTP routes as a table. Each route has a path, typed input and output, and
//! a handler. Both the router and the OpenAPI 3.1 document are built from the table.
//!
//! A body is limited in size, and is parsed into the type that the document describes. An error
//! names the invalid field. `crate::access` decides who may call a route.

use std::future::Future;
use std::ops::Deref;
use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::{Extension, Query, RawPathParams, Request, State};
use axum::http::{StatusCode, Uri};
use axum::middleware::from_fn_with_state;
use axum::routing::{MethodRouter, on};
use axum::{Json, Router, routing::MethodFilter};
use bailiwick_api::edge::ErrorBody;
use bailiwick_api::schema::{Described, Schemas};
use bailiwick_types::{Identity, PeerRole};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

use super::api_error::with_error_details;
use super::body::{BodyLimits, BodyReader, buffer_body, discard_body};
use super::problem::{Problem, refuse};
use crate::access::{Service, guard};

type Schema = fn(&mut Schemas) -> Value;

/// A call by a caller that the service has admitted. It dereferences to the service.
pub struct Call<S> {
    service: Arc<S>,
    /// The caller's identity.
    pub caller: Arc<Identity>,
}

impl<S> Call<S> {
    /// Returns the service, for work that may outlast the call.
    pub fn service(&self) -> &Arc<S> {
        &self.service
    }
}

impl<S> Deref for Call<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.service
    }
}

/// One HTTP route, with its handler and the schemas of its input and output.
pub struct Route<S> {
    method: &'static str,
    path: &'static str,
    id: &'static str,
    summary: &'static str,
    parameters: Option<Schema>,
    body: Option<Schema>,
    /// The maximum size of a body, if it differs from the service's.
    body_bytes: Option<usize>,
    /// The statuses that come with `reply`. The error responses are the same for every route.
    statuses: &'static [u16],
    /// What the caller must do after those of `statuses` that do not simply mean success.
    advice: Vec<(u16, &'static str)>,
    reply: Schema,
    handler: MethodRouter<S>,
}

impl<S> Route<S> {
    /// Returns the route's method and path, in the form in which a table of rules lists them.
    pub fn action(&self) -> String {
        format!("{} {}", self.method.to_uppercase(), self.path)
    }

    /// Gives the route its own limit for the size of a body. Its path must have no parameters.
    #[must_use]
    pub fn with_body_bytes(mut self, limit: usize) -> Self {
        self.body_bytes = Some(limit);
        self
    }

    /// Describes one of the route's own statuses, and says what the caller must do after it.
    #[must_use]
    pub fn with_advice(mut self, status: u16, advice: &'static str) -> Self {
        self.advice.push((status, advice));
        self
    }

    /// Creates a `POST` route whose handler parses the body and chooses the status itself.
    pub fn raw<Body: Described, Reply: Described>(
        path: &'static str,
        id: &'static str,
        summary: &'static str,
        statuses: &'static [u16],
        handler: MethodRouter<S>,
    ) -> Self {
        Self {
            method: "post",
            path,
            id,
            summary,
            parameters: None,
            body: Some(Schemas::of::<Body>),
            body_bytes: None,
            statuses,
            advice: Vec::new(),
            reply: Schemas::of::<Reply>,
            handler,
        }
    }
}

/// Creates a `GET` route. The path and query parameters are parsed into `Asked`.
pub fn get<S, Asked, Reply, Act, Done>(
    path: &'static str,
    id: &'static str,
    summary: &'static str,
    act: Act,
) -> Route<Arc<S>>
where
    S: Service,
    Asked: Described + DeserializeOwned + Send + 'static,
    Reply: Described + Serialize + 'static,
    Act: Fn(Call<S>, Asked) -> Done + Clone + Send + Sync + 'static,
    Done: Future<Output = Result<Reply, Problem>> + Send + 'static,
{
    let handler = move |State(service): State<Arc<S>>,
                        Extension(caller): Extension<Arc<Identity>>,
                        path: RawPathParams,
                        uri: Uri| {
        let act = act.clone();
        async move {
            let params = parse_parameters::<Asked>(&path, &uri)?;
            act(Call { service, caller }, params).await.map(Json)
        }
    };

    Route {
        method: "get",
        path,
        id,
        summary,
        parameters: Some(Asked::schema),
        body: None,
        body_bytes: None,
        statuses: &[200],
        advice: Vec::new(),
        reply: Schemas::of::<Reply>,
        handler: on(MethodFilter::GET, handler),
    }
}

/// Creates a `POST` route. The path and query parameters are parsed into `Asked`, and the JSON body
/// into `Body`.
pub fn post<S, Asked, Body, Reply, Act, Done>(
    path: &'static str,
    id: &'static str,
    summary: &'static str,
    act: Act,
) -> Route<Arc<S>>
where
    S: Service,
    Asked: Described + DeserializeOwned + Send + 'static,
    Body: Described + DeserializeOwned + Send + 'static,
    Reply: Described + Serialize + 'static,
    Act: Fn(Call<S>, Asked, Body) -> Done + Clone + Send + Sync + 'static,
    Done: Future<Output = Result<Reply, Problem>> + Send + 'static,
{
    let handler = move |State(service): State<Arc<S>>,
                        Extension(caller): Extension<Arc<Identity>>,
                        path: RawPathParams,
                        uri: Uri,
                        body: Bytes| {
        let act = act.clone();
        async move {
            let params = parse_parameters::<Asked>(&path, &uri)?;
            let body = parse::<Body>(&body)?;
            act(Call { service, caller }, params, body).await.map(Json)
        }
    };

    let handler = on(MethodFilter::POST, handler);
    Route {
        parameters: Some(Asked::schema),
        ..Route::raw::<Body, Reply>(path, id, summary, &[200], handler)
    }
}

/// Parses the path and query parameters as one set of fields. The query cannot override a parameter
/// of the path.
fn parse_parameters<Asked: Described + DeserializeOwned>(
    path: &RawPathParams,
    uri: &Uri,
) -> Result<Asked, Problem> {
    let mut fields: Vec<String> = Vec::new();
    for (name, value) in path {
        // Percent-encode the path's value, so that none of its characters has a special meaning in
        // a query.
        let value: String = value.bytes().map(|byte| format!("%{byte:02x}")).collect();
        fields.push(format!("{name}={value}"));
    }

    fields.extend(uri.query().map(str::to_owned));
    let bad = |reason: &str| {
        let status = StatusCode::BAD_REQUEST;
        let field = "path, query";
        Problem::new(status, field, "malformed", reason)
    };
    let uri: Uri = format!("/?{}", fields.join("&"))
        .parse()
        .map_err(|_| bad("expected parameters of the form name=value"))?;
    Query::<Asked>::try_from_uri(&uri)
        .map(|Query(params)| params)
        .map_err(|_| bad(&parameter_fault::<Asked>(&uri)))
}

/// Names the invalid parameter of a query and what it may be, without repeating the caller's input.
fn parameter_fault<Asked: Described>(uri: &Uri) -> String {
    let schema = Asked::schema(&mut Schemas::default());
    let known = schema["properties"]
        .as_object()
        .cloned()
        .unwrap_or_default();

    let pairs = Query::<Vec<(String, String)>>::try_from_uri(uri);
    let mut fields = Map::new();
    for (name, text) in pairs.map(|Query(pairs)| pairs).unwrap_or_default() {
        let Some(property) = known.get(&name) else {
            let names: Vec<&str> = known.keys().map(String::as_str).collect();
            return format!(
                "an unknown parameter: this call takes [{}]",
                names.join(", ")
            );
        };

        let kind = property.pointer("/anyOf/0").unwrap_or(property)["type"].as_str();
        let is_literal = matches!(kind, Some("integer" | "boolean"));
        let literal = serde_json::from_str(&text).ok().filter(|_| is_literal);
        if fields
            .insert(name.clone(), literal.unwrap_or(Value::String(text)))
            .is_some()
        {
            return format!("{name}: given twice");
        }
    }

    Schemas::fault::<Asked>(&fields.into()).map_or_else(
        || "a parameter has an invalid value".to_owned(),
        |fault| format!("{}: {}", fault.field, fault.reason),
    )
}

/// Parses a JSON body. If that fails, it validates the body against the schema to name the invalid
/// field.
fn parse<Body: Described + DeserializeOwned>(body: &[u8]) -> Result<Body, Problem> {
    serde_json::from_slice(body).map_err(|error| {
        let status = StatusCode::BAD_REQUEST;
        let value = serde_json::from_slice::<Value>(body).ok();
        if let Some(fault) = value.and_then(|value| Schemas::fault::<Body>(&value)) {
            return Problem::new(status, &fault.field, "malformed", &fault.reason);
        }
        let line = error.line();
        let column = error.column();
        let reason = format!("unexpected JSON at line {line} column {column}");
        Problem::new(status, "body", "malformed", &reason)
    })
}

/// Builds the router for a service's HTTP routes, behind the middleware that enforces the service's
/// table of permissions.
pub fn router<S: Service>(
    routes: Vec<Route<Arc<S>>>,
    body_bytes: usize,
    service: Arc<S>,
) -> Router {
    let limits = BodyLimits {
        default_bytes: body_bytes,
        of_paths: routes
            .iter()
            .filter_map(|route| Some((route.path, route.body_bytes?)))
            .collect(),
    };
    let routes = routes.into_iter().fold(Router::new(), |router, route| {
        // Handlers of one path that take different methods are merged.
        router.route(route.path, route.handler)
    });
    with_limits(guard(routes, &service), limits).with_state(service)
}

/// Limits the size of bodies, and answers unknown paths and methods with JSON errors.
pub(super) fn with_limits<S: Clone + Send + Sync + 'static>(
    routes: Router<S>,
    limits: BodyLimits,
) -> Router<S> {
    routes
        .method_not_allowed_fallback(|| async {
            let reason = "this path does not accept this method";
            let status = StatusCode::METHOD_NOT_ALLOWED;
            refuse(status, "method", "not_allowed", reason)
        })
        .fallback(|| async { refuse(StatusCode::NOT_FOUND, "path", "not_found", "no such path") })
        .layer(from_fn_with_state(
            Arc::new(BodyReader::new(limits)),
            buffer_body,
        ))
}

/// Builds a router that refuses every call with status 403, for a peer whose role may not use this
/// service.
pub(super) fn forbidding_router(role: PeerRole) -> Router {
    Router::new().fallback(move |call: Request| async move {
        discard_body(call.into_body()).await;
        let reason = format!("this service does not accept calls from the role {role}");
        refuse(StatusCode::FORBIDDEN, "certificate", "role", &reason)
    })
}

/// Builds the OpenAPI document for a table of routes.
pub fn document<S>(title: &str, description: &str, routes: &[Route<S>]) -> Value {
    let mut schemas = Schemas::default();
    let mut paths = Map::new();
    for route in routes {
        let operation = openapi_operation(route, &mut schemas);
        let path = paths.entry(route.path).or_insert_with(|| json!({}));
        path[route.method] = operation;
    }

    json!({
        "openapi": "3.1.0",
        "info": {
            "title": title,
            "description": description,
            "version": env!("CARGO_PKG_VERSION"),
        },
        "security": [{ "certificate": [] }],
        "paths": paths,
        "components": {
            "schemas": with_error_details(schemas.into_components()),
            "securitySchemes": { "certificate": { "type": "mutualTLS" } },
        },
    })
}

/// The description of a route's own status for which it gives no advice.
const SUCCESS: &str = "The call has succeeded. Use the answer, and do not send the call again.";

/// The error statuses that every route may return, with their descriptions. All have the same body
/// format.
const REFUSALS: [(&str, &str); 7] = [
    (
        "400",
        "The path, the query or the body is malformed. Correct the field that the error names.",
    ),
    (
        "403",
        "This certificate may not make this call. Use one that may, or ask the administrator.",
    ),
    (
        "413",
        "The body is too long, before or after decompression. Send less in each call.",
    ),
    (
        "415",
        "The body's type or compression is not supported. Send JSON, plain or with gzip or zstd.",
    ),
    (
        "503",
        "The service is unavailable for now. Send the same call again after `Retry-After`.",
    ),
    (
        "4XX",
        "The call was refused. After 408 or 429, send it again later. Otherwise correct what the \
         error names.",
    ),
    (
        "5XX",
        "A fault has occurred, and the call may or may not have taken effect. Send the same call \
         again after a pause.",
    ),
];

fn openapi_operation<S>(route: &Route<S>, schemas: &mut Schemas) -> Value {
    let content = |schema: Value| json!({ "application/json": { "schema": schema } });
    let refusal = schemas.of::<ErrorBody>();
    let mut responses = Map::new();
    for status in route.statuses {
        let reply = (route.reply)(schemas);
        let advice = route.advice.iter().find(|(own, _)| own == status);
        let description = advice.map_or(SUCCESS, |(_, advice)| *advice);
        let answer = json!({ "description": description, "content": content(reply) });
        responses.insert(status.to_string(), answer);
    }

    for (status, description) in REFUSALS {
        let answer = json!({ "description": description, "content": content(refusal.clone()) });
        responses.entry(status).or_insert(answer);
    }

    responses["503"]["headers"] = json!({ "Retry-After": {
        "description": "How many seconds to wait before sending the same call again.",
        "required": true,
        "schema": { "type": "integer", "minimum": 1 },
    } });

    let mut operation = json!({
        "operationId": route.id,
        "summary": route.summary,
        "responses": responses,
    });
    if let Some(parameters) = route.parameters {
        let fields = parameters(schemas);
        let required = fields["required"].as_array().cloned().unwrap_or_default();
        operation["parameters"] = fields["properties"]
            .as_object()
            .cloned()
            .unwrap_or_default()
            .into_iter()
            .map(|(name, schema)| {
                let in_path = route.path.contains(&format!("{{{name}}}"));
                json!({
                    "name": name,
                    "in": if in_path { "path" } else { "query" },
                    "required": in_path || required.contains(&json!(name)),
                    "description": schema["description"],
                    "schema": schema,
                })
            })
            .collect();
    }

    if let Some(body) = route.body {
        operation["requestBody"] = json!({ "required": true, "content": content(body(schemas)) });
    }

    operation
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::Request;
    use bailiwick_api::desk::{Nothing, OfJurisdiction, QueuePart};
    use bailiwick_daemon::access::AccessLog;
    use bailiwick_types::Jurisdiction;
    use tower::ServiceExt as _;

    use super::*;
    use crate::access::{AccessRole, Table, table};

    /// A test service that admits only the caller `ada`.
    struct GuardedService(AccessLog);

    impl Service for GuardedService {
        const ACCESS: &'static Table = &table::DESK;

        fn roles(
            &self,
            caller: &Identity,
            _: Option<Jurisdiction>,
        ) -> Result<Vec<AccessRole>, Problem> {
            let is_ada = caller.id.as_str() == "ada";
            Ok(Vec::from_iter(is_ada.then_some(AccessRole::Program)))
        }

        fn access_log(&self) -> Option<&AccessLog> {
            Some(&self.0)
        }
    }

    async fn read(_: Call<GuardedService>, _: OfJurisdiction) -> Result<Nothing, Problem> {
        Ok(Nothing {})
    }

    async fn echo_body(
        _: Call<GuardedService>,
        _: OfJurisdiction,
        body: Nothing,
    ) -> Result<Nothing, Problem> {
        Ok(body)
    }

    #[test]
    fn a_wrong_parameter_is_named_without_its_value() {
        for (query, expected) in [
            (
                "erika=1",
                "an unknown parameter: this call takes [after, jurisdiction, limit, role, slot]",
            ),
            (
                "limit=5&role=erika",
                "role: expected one of: workflow, legal-review",
            ),
            (
                "limit=-5",
                "limit: expected a whole number from 0 to 4294967295",
            ),
            ("after=1&after=2", "after: given twice"),
        ] {
            let uri = format!("/?{query}").parse().expect("a URI");
            assert_eq!(parameter_fault::<QueuePart>(&uri), expected);
        }
    }

    /// A call is parsed, and reaches its handler, only if the caller may make it.
    #[tokio::test]
    async fn a_handler_gets_calls_of_permitted_callers_only() {
        let path = "/v1/changes/{jurisdiction}";
        let routes = vec![
            get(path, "readThing", "Read a thing.", read),
            post(path, "changeThing", "Change a thing.", echo_body),
        ];

        let folder = tempfile::tempdir().expect("a folder");
        let log = AccessLog::new(folder.path().join("log"));
        let router = router(routes, 8, Arc::new(GuardedService(log)));
        for (method, path, body, of_ada, of_ben) in [
            ("GET", "/v1/changes/FR", "", 200, 403),
            ("POST", "/v1/changes/FR", "{}", 200, 403),
            ("GET", "/v1/changes/fr", "", 400, 403),
            ("POST", "/v1/changes/FR", "{", 400, 403),
            ("POST", "/v1/changes/FR", "{       }", 413, 413),
            ("PUT", "/v1/changes/FR", "{}", 405, 405),
            ("GET", "/nothing", "", 404, 404),
        ] {
            for (person, status) in [("ada", of_ada), ("ben", of_ben)] {
                let caller = Identity {
                    trust_domain: "bailiwick.example".parse().expect("a name"),
                    role: PeerRole::Backend,
                    region: None,
                    id: person.parse().expect("a name"),
                };
                let call = Request::builder()
                    .method(method)
                    .uri(path)
                    .extension(Arc::new(caller))
                    .body(Body::from(body))
                    .expect("a call");

                let actual_status = router
                    .clone()
                    .oneshot(call)
                    .await
                    .expect("an answer")
                    .status()
                    .as_u16();
                assert_eq!(actual_status, status, "{person}: {method} {path} {body}");
            }
        }
    }
}
