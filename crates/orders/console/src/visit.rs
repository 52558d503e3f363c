//! The request extractors for the console's handlers: the signed-in user, the user's language, form
//! fields, and URL parameters.

use std::str::FromStr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use axum::Form;
use axum::extract::{FromRequest, FromRequestParts, Path, Request};
use axum::http::header::{ACCEPT_LANGUAGE, COOKIE, REFRESH};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_api::desk::OfRequest;
use bailiwick_service::access::AccessRole;
use bailiwick_types::{Jurisdiction, Name, RequestId};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::access::Roles;
use crate::ceremony::PasskeyUse;
use crate::guard::fetch_site;
use crate::page_error::PageError;
use crate::session::Session;
use crate::words::Text;
use crate::{Console, Serves};

/// How long a browser may take to send a form. The server never closes a connection with an
/// unfinished HTTP request to make room for new ones, so a stranger could otherwise occupy all
/// connections.
const FORM_TIMEOUT: Duration = Duration::from_secs(10);

/// The context of a request from a signed-in user. Without a session, the extractor redirects to
/// the sign-in page.
pub(crate) struct Visit {
    pub(crate) console: Arc<Console>,
    pub(crate) person: Name,
    pub(crate) language: Language,
    pub(crate) session: Arc<Session>,
    /// The path of the current page below the console's base, for redirecting back to it.
    pub(crate) path: String,
    /// Whether [`Visit::optional`] has met a failure.
    pub(crate) has_failed_read: Arc<AtomicBool>,
    roles: Roles,
}

impl FromRequestParts<Arc<Console>> for Visit {
    type Rejection = Response;

    async fn from_request_parts(
        parts: &mut Parts,
        console: &Arc<Console>,
    ) -> Result<Self, Response> {
        let Some(session) = console.session(&parts.headers) else {
            return Err(console.to_sign_in(parts));
        };
        console.learn_titles(&session.person).await;
        Ok(Self {
            console: console.clone(),
            person: session.person.clone(),
            language: language(&parts.headers),
            session,
            path: page_of(parts.uri.path()),
            has_failed_read: Arc::default(),
            roles: parts.extensions.get::<Roles>().cloned().unwrap_or_default(),
        })
    }
}

impl Visit {
    /// Returns `text` in the user's language.
    pub(crate) fn say(&self, text: Text) -> &'static str {
        self.language.of(text)
    }

    /// Returns whether the user may do a clerk's work, unlike a member of the rights panel.
    pub(crate) fn is_clerk(&self) -> bool {
        let Roles(roles) = &self.roles;
        roles.contains(&AccessRole::Clerk) || roles.contains(&AccessRole::AnswerClerk)
    }

    /// Returns whether the user sits on the rights panel.
    pub(crate) fn is_on_panel(&self) -> bool {
        self.roles.0.contains(&AccessRole::Panel)
    }

    /// Returns whether the user has a passkey for signing decisions.
    pub(crate) fn can_sign(&self) -> bool {
        let people = self.console.people.now();
        people
            .iter()
            .filter(|enrolled| enrolled.person == self.person)
            .any(|enrolled| !enrolled.passkeys(PasskeyUse::Decide).is_empty())
    }

    /// Sends a `GET` request to the upstream service on the user's behalf.
    ///
    /// # Errors
    /// [`PageError`] when the service refuses or does not answer.
    pub(crate) async fn get<R: DeserializeOwned>(&self, path: &str) -> Result<R, PageError> {
        self.console.upstream.get(&self.person, path).await
    }

    /// Sends a `POST` request to the upstream service on the user's behalf.
    pub(crate) async fn post<B: Serialize, R: DeserializeOwned>(
        &self,
        path: &str,
        body: &B,
    ) -> Result<R, PageError> {
        self.console.upstream.post(&self.person, path, body).await
    }

    /// Returns data without which the page can still be shown. If they could not be read, the page
    /// says that it may be incomplete. Data that do not exist, or not for this user, are no
    /// failure.
    pub(crate) fn optional<T>(&self, result: Result<T, PageError>) -> Option<T> {
        let has_failed = result.as_ref().is_err_and(|error| {
            error.status().is_server_error() || error.status() == StatusCode::TOO_MANY_REQUESTS
        });
        self.has_failed_read.fetch_or(has_failed, Ordering::Relaxed);
        result.ok()
    }

    /// Reads a case from an approver, or a request from a desk.
    pub(crate) async fn read<R: DeserializeOwned>(
        &self,
        request_ref: &OfRequest,
    ) -> Result<R, PageError> {
        self.get(&self.upstream_path(request_ref)).await
    }

    /// Returns the upstream service's path for a case or request. It is built from the parsed ids
    /// and never from the text of the browser's URL.
    pub(crate) fn upstream_path(&self, request_ref: &OfRequest) -> String {
        format!(
            "/v1{}",
            self.case_path(request_ref.jurisdiction, request_ref.request)
        )
    }

    /// Returns the URL of the page of a case or request.
    pub(crate) fn case_link(&self, jurisdiction: Jurisdiction, request: RequestId) -> String {
        self.console.address(&self.case_path(jurisdiction, request))
    }

    fn case_path(&self, jurisdiction: Jurisdiction, request: RequestId) -> String {
        let kind = match self.console.config.serves {
            Serves::Approver => "cases",
            Serves::Desk => "requests",
        };
        format!("/{kind}/{jurisdiction}/{request}")
    }
}

/// An extractor for a form's fields, which rejects an invalid form as `Malformed`.
pub(crate) struct Fields<T>(pub(crate) T);

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for Fields<T> {
    type Rejection = PageError;

    async fn from_request(request: Request, state: &S) -> Result<Self, PageError> {
        tokio::time::timeout(FORM_TIMEOUT, Form::<T>::from_request(request, state))
            .await
            .map_err(|_| PageError::Malformed)?
            .map(|Form(fields)| Self(fields))
            .map_err(|_| PageError::Malformed)
    }
}

/// An extractor for URL path parameters, which rejects invalid ones as `NotFound`.
pub(crate) struct PathParameters<T>(pub(crate) T);

impl<T: DeserializeOwned + Send> FromRequestParts<Arc<Console>> for PathParameters<T> {
    type Rejection = PageError;

    async fn from_request_parts(
        parts: &mut Parts,
        console: &Arc<Console>,
    ) -> Result<Self, PageError> {
        Path::<T>::from_request_parts(parts, console)
            .await
            .map(|Path(named)| Self(named))
            .map_err(|_| PageError::NotFound)
    }
}

/// An extractor for the jurisdiction and request id in a URL.
pub(crate) struct CasePath(pub(crate) OfRequest);

impl FromRequestParts<Arc<Console>> for CasePath {
    type Rejection = PageError;

    async fn from_request_parts(
        parts: &mut Parts,
        console: &Arc<Console>,
    ) -> Result<Self, PageError> {
        PathParameters::from_request_parts(parts, console)
            .await
            .map(|PathParameters(request_ref)| Self(request_ref))
    }
}

/// Parses the text of a form field, such as a jurisdiction code.
pub(crate) fn parse_field<T: FromStr>(text: &str) -> Result<T, PageError> {
    text.parse().map_err(|_| PageError::Malformed)
}

/// Returns the path of the page to which a URL belongs. The URL of a form of a case, request or
/// order has no page of its own, so it maps to its parent.
fn page_of(path: &str) -> String {
    let parts: Vec<&str> = path.splitn(5, '/').collect();
    match parts[..] {
        [
            "",
            section @ ("cases" | "requests" | "holds" | "changes" | "retractions"),
            jurisdiction,
            id,
            ..,
        ] => {
            format!("/{section}/{jurisdiction}/{id}")
        }
        ["", section @ ("orders" | "register"), id, ..] => format!("/{section}/{id}"),
        ["", "erasure", ..] => "/erasure".to_owned(),
        _ => path.to_owned(),
    }
}

/// Returns `path` if it is a plain path on this site, and otherwise `/`. Redirect targets come from
/// form fields, so they must not lead to another site.
pub(crate) fn own_path(path: &str) -> &str {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'/' | b'-');
    let is_local_path =
        path.starts_with('/') && !path.starts_with("//") && path.bytes().all(is_plain);
    if is_local_path { path } else { "/" }
}

/// Works like [`own_path`], but keeps a query that has only the characters of an encoded one.
pub(crate) fn own_url(url: &str) -> &str {
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let is_encoded = |byte: u8| byte.is_ascii_alphanumeric() || b"%&*+-./=_~".contains(&byte);
    if own_path(path) == path && query.bytes().all(is_encoded) {
        url
    } else {
        own_path(path)
    }
}

impl Console {
    /// Returns the session for the request's cookie. Ends the session if its passkey is no longer
    /// enrolled, and all of the user's sessions if the user is not.
    pub(crate) fn session(&self, headers: &HeaderMap) -> Option<Arc<Session>> {
        let token = cookie(headers, &self.session_cookie())?;
        let session = self.sessions.find(token, Instant::now())?;
        let people = self.people.now();
        let Some(person) = people
            .iter()
            .find(|enrolled| enrolled.person == session.person)
        else {
            self.sessions.end_all(&session.person);
            return None;
        };

        let has_passkey = person
            .sign_in
            .iter()
            .any(|passkey| passkey.credential.identity() == session.passkey);
        if !has_passkey {
            self.sessions.end(token);
            return None;
        }

        Some(session)
    }

    /// Returns the name of the session cookie. The `__Host-` prefix makes browsers accept it only
    /// from this host and over TLS.
    pub(crate) fn session_cookie(&self) -> String {
        match self.site.base.trim_start_matches('/') {
            "" if self.site.is_secure() => "__Host-session".to_owned(),
            "" => "session".to_owned(),
            base => format!("session-{base}"),
        }
    }

    /// Returns `path` with the console's base path prepended, for use in links and redirects.
    pub(crate) fn address(&self, path: &str) -> String {
        self.site.address(path)
    }

    /// Redirects a visitor without a session to the sign-in page.
    pub(crate) fn to_sign_in(&self, parts: &Parts) -> Response {
        let path = &page_of(parts.uri.path());
        // Browsers withhold the `SameSite=Strict` cookie when following a link from another site,
        // such as an e-mail. Reloading the page from this site sends it.
        if parts.method == Method::GET && fetch_site(&parts.headers) == Some("cross-site") {
            let again = format!("0; url={}", self.address(own_path(path)));
            return [(REFRESH, again)].into_response();
        }
        let next = match own_path(path) {
            "/" => String::new(),
            path => format!("?next={path}"),
        };
        Redirect::to(&format!("{}{next}", self.address("/sign-in"))).into_response()
    }
}

/// Returns the value of the cookie `name`.
pub(crate) fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers
        .get_all(COOKIE)
        .iter()
        .filter_map(|line| line.to_str().ok())
        .flat_map(|line| line.split(';'))
        .filter_map(|pair| pair.trim().split_once('='))
        .find_map(|(known, value)| (known == name).then_some(value))
}

/// Returns the user's language: the one chosen on a page, or else the browser's first supported
/// language, or else English.
pub(crate) fn language(headers: &HeaderMap) -> Language {
    let chosen: Option<Language> = cookie(headers, "language").and_then(|code| code.parse().ok());
    let listed = || -> Option<Language> {
        let listed = headers.get(ACCEPT_LANGUAGE)?.to_str().ok()?;
        listed
            .split(',')
            .filter_map(|tag| tag.trim().get(..2))
            .find_map(|code| code.to_ascii_lowercase().parse().ok())
    };
    chosen.or_else(listed).unwrap_or(Language::English)
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::{HeaderValue, Request};

    use super::*;
    use crate::testing::{CASE, World, name, passkey};
    use crate::{remove, write_people};

    #[tokio::test]
    async fn removed_user_is_signed_out() {
        let world = World::new();
        let ada = world.cookie();
        assert_eq!(world.get("/", &ada).await.status, 200);
        remove(world.data(), &name("ada")).expect("removed");
        let page = world.get(CASE, &ada).await;
        assert_eq!(page.location(), format!("/sign-in?next={CASE}"));
    }

    #[tokio::test]
    async fn a_session_ends_with_its_passkey() {
        let world = World::new();
        let ada = world.cookie();
        let mut people = world.console.people.now().to_vec();
        let mut spare = people[0].sign_in[0].clone();
        spare.credential = passkey("https://decide.example.org:8443");
        people[0].sign_in.push(spare);
        write_people(world.data(), &people).expect("written");
        assert_eq!(world.get("/", &ada).await.status, 200);
        people[0].sign_in.remove(0);
        write_people(world.data(), &people).expect("written");
        assert_eq!(world.get("/", &ada).await.location(), "/sign-in");
    }

    /// Browsers withhold the cookie on a cross-site navigation, so the console triggers a second
    /// request that includes it.
    #[tokio::test]
    async fn a_link_in_a_message_leads_to_the_case() {
        let world = World::new();
        let request = Request::get(CASE)
            .header("host", "decide.example.org")
            .header("sec-fetch-site", "cross-site");
        let page = world
            .send(request.body(Body::empty()).expect("a request"))
            .await;
        assert_eq!(page.status, 200);
        assert_eq!(page.headers[REFRESH], format!("0; url={CASE}"));
    }

    /// Only the parsed ids from a URL may reach the upstream service, and no other text in it.
    #[tokio::test]
    async fn only_the_address_of_a_case_leads_to_one() {
        let world = World::new();
        let ada = world.cookie();
        let id = "01".repeat(32);
        for (path, status) in [
            (format!("/cases/%44E/{id}"), 200),
            (format!("/cases/DE/{id}?after=/../seat"), 200),
            (format!("/cases/XX/{id}"), 404),
            (format!("/cases/DE%2F..%2FDE/{id}"), 404),
            (format!("/cases/DE/{id}%2F..%2F{id}"), 404),
            (format!("/cases/../{id}"), 404),
            (format!("/cases//DE/{id}"), 404),
        ] {
            assert_eq!(world.get(&path, &ada).await.status, status, "{path}");
        }
    }

    #[test]
    fn a_reader_has_a_language() {
        let spoken = |name: &'static str, value: &'static str| {
            let value = HeaderValue::from_static(value);
            language(&HeaderMap::from_iter([(
                name.parse().expect("a header"),
                value,
            )]))
        };
        for (name, value, expected) in [
            ("cookie", "session=x; language=de", Language::German),
            ("cookie", "language=it", Language::English),
            ("accept-language", "pl, fr-CA;q=0.8, de", Language::French),
            ("accept-language", "*", Language::English),
        ] {
            assert_eq!(spoken(name, value), expected, "{value}");
        }
    }

    #[test]
    fn only_our_own_addresses_are_gone_back_to() {
        assert_eq!(own_path("/cases/DE/00"), "/cases/DE/00");
        assert_eq!(
            own_url("/cases?q=9%20Js&state=open"),
            "/cases?q=9%20Js&state=open"
        );
        assert_eq!(own_url("/cases?q=\r\n"), "/cases");
        assert_eq!(own_url("//example.org?q=1"), "/");
        for other in [
            "//example.org",
            "https://example.org",
            "/\\example.org",
            "/a?b",
            "",
        ] {
            assert_eq!(own_path(other), "/", "{other}");
        }
        assert_eq!(page_of("/cases/DE/00/review"), "/cases/DE/00");
        assert_eq!(page_of("/enrol"), "/enrol");
        assert_eq!(page_of("/requests/DE/00/letter"), "/requests/DE/00");
        assert_eq!(page_of("/orders/00/enter"), "/orders/00");
    }
}
