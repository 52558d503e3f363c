//! Routes the development cluster's HTTP requests: the start page is at `/`, and each person's
//! console is under their name. The consoles do their own access checks.
//!
//! The start page only stores invented data, but it still refuses cross-origin posts and requests
//! for another host name.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE, HOST, REFRESH};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use bailiwick_console::{STYLE, is_from_own_page};
use tower::ServiceExt;

use super::page::{self, Surroundings};
use super::steps::{Act, Progress, StepSender};

const OWN_STYLE: &str = include_str!("start.css");
const SCRIPT: &str = include_str!("start.js");
/// The seconds after which a browser reloads the page while the cluster is starting.
const REFRESH_SECONDS: &str = "2";
/// The security headers that restrict what the start page may load, and who may embed it.
const HEADERS: [(&str, &str); 4] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    ("cache-control", "no-store"),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
];

/// The state shared by all handlers.
pub(super) struct Site {
    /// The start page's origin, in the form of a browser's `Origin` header.
    pub(super) origin: String,
    /// Each person's console, by name.
    pub(super) consoles: BTreeMap<&'static str, Router>,
    pub(super) around: Surroundings,
    pub(super) asking: StepSender,
}

impl Site {
    pub(super) fn router(self) -> Router {
        let site = Arc::new(self);
        let on_click = |act: Act| post(move |site: State<Arc<Site>>| click(site, act));
        Router::new()
            .route("/", get(start))
            .route("/order", on_click(Act::Mail))
            .route("/last-address", on_click(Act::MailLastAddress))
            .route("/approvals", on_click(Act::Approve))
            .route("/answer.eml", get(answer))
            .route(
                "/start.css",
                get(|| async { text("text/css", [STYLE, OWN_STYLE].concat()) }),
            )
            .route(
                "/start.js",
                get(|| async { text("text/javascript", SCRIPT.to_owned()) }),
            )
            .layer(from_fn_with_state(site.clone(), guard))
            .fallback(console)
            .with_state(site)
    }

    /// Returns the status and message with which to refuse a request to the start page, if it has
    /// the wrong host or is a cross-origin post.
    fn objection(&self, method: &Method, headers: &HeaderMap) -> Option<(StatusCode, String)> {
        let host = headers.get(HOST).and_then(|host| host.to_str().ok());
        let origin = self.origin.as_str();
        if host != origin.strip_prefix("http://") {
            let words = format!("Open {origin} instead: passkeys work only at that address.\n");
            return Some((StatusCode::MISDIRECTED_REQUEST, words));
        }
        (method == Method::POST && !is_from_own_page(headers, origin)).then(|| {
            let words = format!("Another page asked for this. Open {origin} and click there.\n");
            (StatusCode::FORBIDDEN, words)
        })
    }
}

async fn guard(State(site): State<Arc<Site>>, request: Request, next: Next) -> Response {
    let objection = site.objection(request.method(), request.headers());
    let mut response = match objection {
        Some(refusal) => refusal.into_response(),
        None => next.run(request).await,
    };
    let headers = response.headers_mut();
    for (name, value) in HEADERS {
        headers.insert(name, HeaderValue::from_static(value));
    }
    response
}

async fn start(State(site): State<Arc<Site>>) -> Response {
    if let Some(done) = site.asking.starting() {
        return ([(REFRESH, REFRESH_SECONDS)], html(page::starting(&done))).into_response();
    }
    match site.asking.ask(Act::Look).await {
        Some(progress) => html(page::start(&site.around, &progress)),
        None => stopping(),
    }
}

/// Responds with the e-mail in which the court got its answer.
async fn answer(State(site): State<Arc<Site>>) -> Response {
    match site.asking.ask(Act::Look).await {
        Some(Progress {
            answer: Some(mail), ..
        }) => {
            let headers = [
                (CONTENT_TYPE, "message/rfc822"),
                (CONTENT_DISPOSITION, "attachment; filename=\"answer.eml\""),
            ];
            (headers, mail).into_response()
        }
        Some(progress) => html(page::start(&site.around, &progress)),
        None => stopping(),
    }
}

/// Performs a button's action, and redirects to the start page so that a reload does not repeat it.
async fn click(State(site): State<Arc<Site>>, act: Act) -> Response {
    match site.asking.ask(act).await {
        Some(progress) if progress.failure.is_none() => Redirect::to("/").into_response(),
        Some(progress) => html(page::start(&site.around, &progress)),
        None => stopping(),
    }
}

fn stopping() -> Response {
    let words = "The cluster is stopping.\n";
    (StatusCode::SERVICE_UNAVAILABLE, words).into_response()
}

fn html(page: askama::Result<String>) -> Response {
    match page {
        Ok(page) => Html(page).into_response(),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, error.to_string()).into_response(),
    }
}

fn text(kind: &'static str, text: String) -> Response {
    ([(CONTENT_TYPE, kind)], text).into_response()
}

/// Forwards a request to the console of the person named by the first segment of its path.
async fn console(State(site): State<Arc<Site>>, request: Request) -> Response {
    let person = request.uri().path().split('/').nth(1).unwrap_or_default();
    let Some(console) = site.consoles.get(person).cloned() else {
        let words = format!("There is no such page. Open {}\n", site.origin);
        return (StatusCode::NOT_FOUND, words).into_response();
    };
    let Ok(response) = console.oneshot(request).await;
    response
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::Request as Call;

    use super::*;
    use crate::console::steps::Steps;
    use crate::create::create;

    const HOST: (&str, &str) = ("host", "localhost:7404");

    async fn call(site: &Router, what: &str, headers: &[(&str, &str)]) -> Response {
        let (method, path) = what.split_once(' ').expect("method and path");
        let mut call = Call::builder().method(method).uri(path);
        for (name, value) in headers {
            call = call.header(*name, *value);
        }
        let call = call.body(Body::empty()).expect("a call");
        let Ok(response) = site.clone().oneshot(call).await;
        response
    }

    #[tokio::test]
    async fn start_page_refuses_cross_origin_posts() -> anyhow::Result<()> {
        let folder = tempfile::tempdir()?;
        let layout = create(
            &folder.path().join("cluster"),
            7400,
            bailiwick_client::now(),
        )?;
        let (steps, asking) = Steps::new(&layout);
        let console = Router::new().route("/anna/queue", get(|| async { "anna's" }));
        let site = Site {
            origin: layout.ports().console_origin(),
            consoles: BTreeMap::from([("anna", console)]),
            around: Surroundings::from_layout(&layout, true),
            asking,
        };

        let site = site.router();

        let page = call(&site, "GET /", &[HOST]).await;
        assert_eq!(page.status(), StatusCode::OK);
        assert!(page.headers().contains_key(REFRESH), "it is starting");
        assert!(page.headers().contains_key("content-security-policy"));

        let elsewhere = [("host", "127.0.0.1:7404")];
        let page = call(&site, "GET /", &elsewhere).await;
        assert_eq!(page.status(), StatusCode::MISDIRECTED_REQUEST);

        // Simulate a stopped cluster, so that a request that passes the guard gets status 503.
        drop(steps);
        let own = ("origin", "http://localhost:7404");
        for (header, expected) in [
            (own, StatusCode::SERVICE_UNAVAILABLE),
            (
                ("sec-fetch-site", "same-origin"),
                StatusCode::SERVICE_UNAVAILABLE,
            ),
            (("sec-fetch-site", "same-site"), StatusCode::FORBIDDEN),
            (("origin", "http://localhost:8080"), StatusCode::FORBIDDEN),
            (("accept", "text/html"), StatusCode::FORBIDDEN),
        ] {
            let answer = call(&site, "POST /order", &[HOST, header]).await;
            assert_eq!(answer.status(), expected, "{header:?}");
        }

        let queue = call(&site, "GET /anna/queue", &[HOST]).await;
        assert_eq!(queue.status(), StatusCode::OK);
        let unknown = call(&site, "GET /nobody/queue", &[HOST]).await;
        assert_eq!(unknown.status(), StatusCode::NOT_FOUND);
        Ok(())
    }
}
