//! The middleware in front of every page. It rejects requests for another host name and cross-site
//! form posts, adds security headers to every response, and renders errors as pages.

use std::sync::Arc;
use std::time::Instant;

use axum::extract::{MatchedPath, Request, State};
use axum::http::header::{CACHE_CONTROL, HOST, ORIGIN, STRICT_TRANSPORT_SECURITY};
use axum::http::{HeaderMap, HeaderValue, Method};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};

use crate::page_error::PageError;
use crate::pages;
use crate::site::Site;
use crate::visit::language;

impl Site {
    /// Returns the reason to reject a request: a wrong host name, or a cross-site request that
    /// could change state.
    fn objection(&self, request: &Request) -> Option<PageError> {
        let headers = request.headers();
        // HTTP/2 carries the host name in the URI instead of a `Host` header.
        let in_address = || request.uri().authority().map(|name| name.as_str());
        let host = headers
            .get(HOST)
            .map_or_else(in_address, |host| host.to_str().ok());
        if host != Some(self.host()) {
            return Some(PageError::OtherName);
        }
        if matches!(*request.method(), Method::GET | Method::HEAD) {
            return None;
        }
        (!is_from_own_page(headers, &self.origin)).then_some(PageError::Foreign)
    }
}

/// Returns whether the browser's headers show that the request comes from a page of `origin`.
pub fn is_from_own_page(headers: &HeaderMap, origin: &str) -> bool {
    match fetch_site(headers) {
        Some(site) => site == "same-origin",
        None => headers.get(ORIGIN).is_some_and(|stated| stated == origin),
    }
}

/// Returns the `Sec-Fetch-Site` header, in which the browser says where a request comes from.
pub(crate) fn fetch_site(headers: &HeaderMap) -> Option<&str> {
    headers.get("sec-fetch-site")?.to_str().ok()
}

/// The security headers of every response. The referrer policy is `same-origin`, because with
/// `no-referrer` browsers also hide the origin of a submitted form.
const HEADERS: [(&str, &str); 6] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; \
         frame-src 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    ("referrer-policy", "same-origin"),
    ("x-content-type-options", "nosniff"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
    (
        "permissions-policy",
        "publickey-credentials-get=(self), publickey-credentials-create=(self)",
    ),
];

/// Checks a request, runs its handler, renders any error as a page, and adds the security headers.
pub(crate) async fn guard(State(site): State<Arc<Site>>, request: Request, next: Next) -> Response {
    let begun = Instant::now();
    let method = request.method().clone();
    let posted_to = (method == Method::POST).then(|| request.uri().path().to_owned());
    let language = language(request.headers());
    let route = request.extensions().get::<MatchedPath>().cloned();

    let mut response = match site.objection(&request) {
        None => next.run(request).await,
        Some(page_error) => page_error.into_response(),
    };
    if let Some(page_error) = response.extensions_mut().remove::<PageError>() {
        response = pages::error_page(&site, language, &page_error, posted_to.as_deref());
    }

    let headers = response.headers_mut();
    for (name, value) in HEADERS {
        // Keep a security header that the handler has set. Only the pages that display an
        // authority's original document set their own content security policy.
        headers
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }

    if !headers.contains_key(CACHE_CONTROL) {
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
    if site.is_secure() {
        let year = HeaderValue::from_static("max-age=31536000");
        headers.insert(STRICT_TRANSPORT_SECURITY, year);
    }

    // Log the route pattern rather than the URL, which would identify a case.
    tracing::info!(
        %method,
        route = route.as_ref().map_or("none", MatchedPath::as_str),
        status = response.status().as_u16(),
        ms = begun.elapsed().as_millis() as u64,
        "answered"
    );

    response
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use axum::body::Body;
    use axum::http::Request;

    use super::*;
    use crate::testing::{CASE, ORIGIN, World};

    /// Asserts that a content security policy forbids other origins, inline or evaluated scripts,
    /// and framing.
    fn assert_is_strict(policy: &str) {
        let directives: Vec<&str> = policy.split(';').map(str::trim).collect();
        // The last three directives do not fall back to `default-src`, so they must be explicit.
        for required in [
            "default-src 'none'",
            "frame-ancestors 'none'",
            "base-uri 'none'",
            "form-action 'self'",
        ] {
            assert!(directives.contains(&required), "no {required}: {policy}");
        }
        for directive in directives {
            for source in directive.split_whitespace().skip(1) {
                assert_matches!(source, "'none'" | "'self'", "{directive}");
            }
        }
    }

    #[tokio::test]
    async fn every_answer_has_the_headers() {
        let world = World::new();
        let nobody = "";
        let ada = world.cookie();
        let css = world
            .console
            .address(&format!("/assets/{}", world.console.site.assets.css.name));
        for (path, cookie, status) in [
            ("/", ada.as_str(), 200),
            (CASE, ada.as_str(), 200),
            ("/", nobody, 303),
            ("/sign-in", nobody, 200),
            ("/enrol", nobody, 200),
            ("/no/such/page", nobody, 404),
            ("/sign-out", nobody, 404),
            (css.as_str(), nobody, 200),
        ] {
            let page = world.get(path, cookie).await;
            assert_eq!(page.status, status, "{path}: {}", page.text);
            for (name, value) in HEADERS {
                assert_eq!(page.headers[name], value, "{path}");
            }

            let policy = page.headers["content-security-policy"].to_str();
            assert_is_strict(policy.expect("a text"));
            assert_eq!(page.headers[STRICT_TRANSPORT_SECURITY], "max-age=31536000");

            let is_kept = page.headers[CACHE_CONTROL] != "no-store";
            assert_eq!(is_kept, path == css, "{path}");
        }
    }

    #[tokio::test]
    async fn only_our_own_pages_send_forms() {
        let world = World::new();
        for (header, status) in [
            (None, 403),
            (Some(("sec-fetch-site", "cross-site")), 403),
            (Some(("sec-fetch-site", "same-site")), 403),
            (Some(("sec-fetch-site", "none")), 403),
            (Some(("origin", "https://example.org")), 403),
            (Some(("origin", "null")), 403),
            (Some(("origin", ORIGIN)), 303),
            (Some(("sec-fetch-site", "same-origin")), 303),
        ] {
            let request = Request::post("/sign-out").header("host", "decide.example.org");
            let request = header.into_iter().fold(request, |request, (name, value)| {
                request.header(name, value)
            });
            let request = request.body(Body::empty()).expect("a request");
            let page = world.send(request).await;
            assert_eq!(page.status, status, "{header:?}");
        }
    }

    /// An attacker's host name that resolves to this console (DNS rebinding) must not be able to
    /// send requests to it.
    #[tokio::test]
    async fn the_console_answers_by_its_own_name() {
        let world = World::new();
        for host in ["127.0.0.1", "decide.example.org:8443", "example.org"] {
            let request = Request::get("/sign-in").header("host", host);
            let page = world
                .send(request.body(Body::empty()).expect("a request"))
                .await;
            assert_eq!(page.status, 421, "{host}");
            assert!(page.text.contains(ORIGIN));
        }
    }
}
