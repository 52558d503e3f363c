//! Handles a decision that is sent after its session has ended. The page for signing in says that
//! it was not recorded, and its answers are back in the form afterwards.
//!
//! # Security
//! Anybody can send such a form. Its answers are therefore limited in size, and only a cookie leads
//! to them, so that a link cannot fill in a reviewer's form.

use axum::body::Body;
use axum::extract::{FromRequest, Request};
use axum::http::header::SET_COOKIE;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method};
use axum::response::{IntoResponse, Response};
use bailiwick_types::RequestId;

use crate::Console;
use crate::pages::case::Answers;
use crate::session::{Session, WORKDAY};
use crate::visit::{Fields, cookie};

/// The most bytes of answers that are kept. A written reason has at most 16,000.
const MAX_DRAFT_BYTES: usize = 32 << 10;

/// The answers for a request, until the browser that sent them signs in again.
pub(crate) struct UnsentAnswers {
    request: RequestId,
    draft: String,
}

impl Console {
    /// Redirects a visitor without a session to the sign-in page, and remembers a decision that the
    /// request carries.
    pub(crate) async fn turn_away(&self, parts: Parts, body: Body) -> Response {
        let redirect = self.to_sign_in(&parts);
        let segments: Vec<&str> = parts.uri.path().split('/').collect();
        let [
            "",
            "cases" | "requests",
            _,
            id,
            form @ ("review" | "decide" | "again"),
        ] = segments[..]
        else {
            return redirect;
        };
        let Some(request) = id.parse().ok().filter(|_| parts.method == Method::POST) else {
            return redirect;
        };

        // The other forms follow one whose answers were saved.
        let mut token = "none".to_owned();
        if form == "review"
            && let Ok(Fields(answers)) =
                Fields::<Answers>::from_request(Request::from_parts(parts, body), &()).await
            && let draft = answers.draft()
            && draft.len() <= MAX_DRAFT_BYTES
        {
            token = self.unsent.keep(UnsentAnswers { request, draft });
        }

        let seconds = WORKDAY.as_secs() as u32;
        let cookie = self.site.cookie(&self.unsent_cookie(), &token, seconds);
        ([(SET_COOKIE, cookie)], redirect).into_response()
    }

    /// Returns whether the browser has sent a decision without a session.
    pub(crate) fn has_unsent(&self, headers: &HeaderMap) -> bool {
        cookie(headers, &self.unsent_cookie()).is_some()
    }

    /// Gives a new session the answers that its browser sent without one. Returns the `Set-Cookie`
    /// value that forgets them.
    pub(crate) fn restore_unsent(&self, headers: &HeaderMap, session: &Session) -> Option<String> {
        let name = self.unsent_cookie();
        if let Some(unsent) = self.unsent.take(cookie(headers, &name)?) {
            session.keep_draft(unsent.request, unsent.draft);
        }
        Some(self.site.cookie(&name, "", 0))
    }

    fn unsent_cookie(&self) -> String {
        format!("{}-unsent", self.session_cookie())
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{
        CASE, OBJECTION, Page, SIGNS_IN, TICKET, World, answer, challenge, signed,
    };

    fn cookie_from(page: &Page) -> String {
        let line = page.headers["set-cookie"].to_str().expect("a text");
        line.split(';').next().expect("a value").to_owned()
    }

    #[tokio::test]
    async fn a_refusal_that_outlives_its_session_is_still_there_after_signing_in() {
        let world = World::new();
        let notice = "Your session has ended. Your decision was not recorded.";
        assert!(!world.get("/sign-in", "").await.text.contains(notice));

        let refuse = [("decision", "refuse"), ("reason", "political_offence")];
        let turned_away = world.review(CASE, 0, refuse, "").await;
        let unsent = cookie_from(&turned_away);
        let page = world.get(turned_away.location(), &unsent).await;
        assert!(page.text.contains(notice), "{}", page.text);

        let form = signed(SIGNS_IN, answer(challenge(&page)));
        let ticket = page.value(TICKET);
        let signed_in = world.sign("/sign-in", &ticket, &form, &unsent).await;
        let page = world.get(CASE, &cookie_from(&signed_in)).await.text;
        for text in [OBJECTION, r#"value="political_offence" selected"#] {
            assert!(page.contains(text), "{text}: {page}");
        }

        let late = world.post(&format!("{CASE}/decide"), &[], "").await;
        let page = world.get(late.location(), &cookie_from(&late)).await;
        assert!(page.text.contains(notice), "{}", page.text);
    }
}
