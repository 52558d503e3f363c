//! The pages for signing in and out. Signing in uses a separate passkey that cannot sign decisions.

use std::sync::Arc;
use std::time::Instant;

use askama::Template;
use axum::extract::{Query, State};
use axum::http::header::SET_COOKIE;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{AppendHeaders, IntoResponse, Redirect, Response};
use bailiwick_service::access::{AccessRole, ROLES_PATH};
use serde::Deserialize;

use super::{Shell, page};
use crate::ceremony::{PasskeyForm, PasskeyUse, SignedForm};
use crate::page_error::PageError;
use crate::session::WORKDAY;
use crate::visit::{Fields, Visit, cookie, language, own_path};
use crate::words::{self, sign_in};
use crate::{Console, Serves};

/// The lifetime of the session cookie, which equals the maximum length of a session.
const COOKIE_SECONDS: u32 = WORKDAY.as_secs() as u32;

#[derive(Template)]
#[template(path = "sign_in.html")]
struct SignInPage {
    shell: Shell,
    asked: PasskeyForm,
    ticket: String,
    /// What has happened to the user's last session, if that needs saying.
    notice: Option<&'static str>,
    /// The path to redirect to after signing in.
    next: String,
    button: &'static str,
    /// Whether to remind the user that the sign-in page must never ask for the passkey that signs
    /// decisions.
    has_rule: bool,
}

/// The query parameter with the page that the user originally asked for.
#[derive(Default, Deserialize)]
pub(crate) struct ReturnQuery {
    #[serde(default)]
    next: String,
    /// Whether the user has just signed out.
    #[serde(default)]
    out: bool,
}

/// `GET /sign-in`: asks for the sign-in passkey.
pub(crate) async fn show(
    State(console): State<Arc<Console>>,
    visit: Result<Visit, Response>,
    headers: HeaderMap,
    Query(wanted): Query<ReturnQuery>,
) -> Response {
    if visit.is_ok() {
        return Redirect::to(&console.address("/")).into_response();
    }
    let language = language(&headers);
    let (ticket, challenge) = console.sign_ins.issue(Instant::now());
    let next = own_path(&wanted.next);
    let notice = if console.has_unsent(&headers) {
        Some(sign_in::NOT_RECORDED)
    } else {
        wanted.out.then_some(sign_in::SIGNED_OUT)
    };

    page(&SignInPage {
        shell: Shell {
            back: format!("/sign-in?next={next}"),
            ..Shell::outside(&console.site, language, language.of(sign_in::TITLE))
        },
        notice: notice.map(|text| language.of(text)),
        asked: console.ask_passkey(None, PasskeyUse::SignIn, &challenge),
        ticket,
        next: next.to_owned(),
        button: language.of(sign_in::BUTTON),
        has_rule: console.config.serves == Serves::Approver,
    })
}

/// The sign-in form: the token from which the challenge was derived, the passkey's signature, and
/// the path to redirect to.
#[derive(Deserialize)]
pub(crate) struct SignInForm {
    ticket: String,
    #[serde(default)]
    next: String,
    #[serde(flatten)]
    signed: SignedForm,
}

/// `POST /sign-in`: verifies the signature, and starts a session. Attempts are not limited, because
/// a signature cannot be guessed, and a stranger could use a limit up.
pub(crate) async fn sign_in(
    State(console): State<Arc<Console>>,
    headers: HeaderMap,
    Fields(form): Fields<SignInForm>,
) -> Result<Response, PageError> {
    let now = Instant::now();
    let challenge = console.sign_ins.challenge(&form.ticket);
    let (person, assertion) = console.assertion(PasskeyUse::SignIn, &form.signed)?;
    assertion
        .verify(&challenge)
        .map_err(PageError::NotVerified)?;

    if !console.sign_ins.spend(&form.ticket, now) {
        return Err(PageError::Expired);
    }

    let roles = console
        .upstream
        .get::<Vec<AccessRole>>(&person, ROLES_PATH)
        .await;

    // Any other failure is shown on the next page, which asks the service again.
    if roles.is_err_and(|page_error| page_error.status() == StatusCode::FORBIDDEN) {
        tracing::warn!(%person, action = "POST /sign-in", "access was refused");
        return Err(PageError::NotAllowed);
    }

    let passkey = assertion.credential().identity();
    let token = console.sessions.begin(person, passkey, now);
    let cookie = console
        .site
        .cookie(&console.session_cookie(), &token, COOKIE_SECONDS);
    let next = Redirect::to(&console.address(own_path(&form.next)));
    let forgotten = console
        .sessions
        .find(&token, now)
        .and_then(|session| console.restore_unsent(&headers, &session));
    let cookies = [cookie].into_iter().chain(forgotten);
    Ok((
        AppendHeaders(cookies.map(|cookie| (SET_COOKIE, cookie))),
        next,
    )
        .into_response())
}

/// `POST /sign-out`: ends the session.
pub(crate) async fn sign_out(State(console): State<Arc<Console>>, headers: HeaderMap) -> Response {
    let name = console.session_cookie();
    if let Some(token) = cookie(&headers, &name) {
        console.sessions.end(token);
    }
    let next = Redirect::to(&console.address("/sign-in?out=true"));
    ([(SET_COOKIE, console.site.cookie(&name, "", 0))], next).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Answer, Page, SIGNS_IN, World, answer, challenge, signed};

    const TICKET: &str = r#"name="ticket" value"#;

    async fn attempt(world: &World, change: impl FnOnce(&mut Answer)) -> Page {
        let page = world.get("/sign-in", "").await;
        let mut given = answer(challenge(&page));
        change(&mut given);
        let form = signed(SIGNS_IN, given);
        world.sign("/sign-in", &page.value(TICKET), &form, "").await
    }

    #[tokio::test]
    async fn a_passkey_signs_in() {
        let world = World::new();
        let page = attempt(&world, |_| {}).await;
        assert_eq!((page.status.as_u16(), page.location()), (303, "/"));

        let cookie = page.headers[SET_COOKIE].to_str().expect("text");
        for part in [
            "__Host-session=",
            "; Path=/;",
            "HttpOnly",
            "SameSite=Strict",
            "Secure",
        ] {
            assert!(cookie.contains(part), "{cookie}");
        }

        let session = cookie.split(';').next().expect("a value");
        assert_eq!(world.get("/", session).await.status, 200);

        let out = world.post("/sign-out", &[], session).await;
        let confirmation = world.get(out.location(), "").await.text;
        assert!(
            confirmation.contains("You are signed out."),
            "{confirmation}"
        );
        assert_eq!(world.get("/", session).await.status, 303);
    }

    #[tokio::test]
    async fn a_person_whom_the_service_refuses_cannot_sign_in() {
        let world = World::new();
        world.give_roles(&[]);
        let page = attempt(&world, |_| {}).await;
        assert_eq!(page.status, 403, "{}", page.text);
        assert!(!page.headers.contains_key(SET_COOKIE));
    }

    #[tokio::test]
    async fn invalid_assertion_starts_no_session() {
        let world = World::new();
        let changes: [fn(&mut Answer); 4] = [
            |given| given.challenge.0[0] ^= 1,
            |given| given.origin = "https://example.org",
            |given| given.rp_id = "example.org",
            // Possession of the passkey without user verification is not enough.
            |given| given.flags = 0x01,
        ];
        for (at, change) in changes.into_iter().enumerate() {
            let page = attempt(&world, change).await;
            assert_eq!(page.status, 403, "{at}: {}", page.text);
            assert!(!page.headers.contains_key(SET_COOKIE), "{at}");
        }
    }

    #[tokio::test]
    async fn a_signature_signs_in_once_and_by_the_right_passkey() {
        let world = World::new();
        let page = world.get("/sign-in", "").await;
        let ticket = page.value(TICKET);
        let challenge = challenge(&page);
        let form = signed("ZGVjaWRl", answer(challenge));
        let other = world.sign("/sign-in", &ticket, &form, "").await;
        assert_eq!(other.status, 403, "it is for decisions");
        let form = signed(SIGNS_IN, answer(challenge));
        for status in [303, 410] {
            let page = world.sign("/sign-in", &ticket, &form, "").await;
            assert_eq!(page.status, status);
        }
    }

    /// The stranger guesses codes, knows the passkey's id, and asks for many challenges.
    #[tokio::test]
    async fn a_stranger_cannot_lock_people_out() {
        let world = World::new();
        let page = world.get("/sign-in", "").await;
        for guess in 0..120 {
            let code = format!("wrong{guess}");
            world.post("/enrol", &[("code", &code)], "").await;
        }

        for _ in 0..12 {
            let refused = attempt(&world, |given| given.challenge.0[0] ^= 1).await;
            assert_eq!(refused.status, 403);
        }

        for _ in 0..5000 {
            world.console.sign_ins.issue(Instant::now());
        }

        let form = signed(SIGNS_IN, answer(challenge(&page)));
        let own = world.sign("/sign-in", &page.value(TICKET), &form, "").await;
        assert_eq!(own.status, 303, "{}", own.text);

        let ben = "ben".parse().expect("a name");
        let code = crate::invite(world.data(), &ben, false).expect("a code");
        let page = world.post("/enrol", &[("code", &code)], "").await;
        assert!(page.text.contains("data-resident"), "{}", page.text);
    }

    /// Outside a development cluster, the console must offer no way to sign without a real passkey.
    #[tokio::test]
    async fn there_is_no_development_passkey() {
        let world = World::new();
        let fields = [("challenge", "AAAA")];
        let page = world.post("/development/assertion", &fields, "").await;
        assert_eq!(page.status, 404);
        assert!(!world.get("/sign-in", "").await.text.contains("development"));
    }
}
