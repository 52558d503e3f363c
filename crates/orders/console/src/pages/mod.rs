//! The console's pages. Each consists of a template and a struct with the values to display. Rust
//! code decides what to show and takes the texts from `words`. Templates contain no such logic.

pub(crate) mod assets;
pub(crate) mod case;
pub(crate) mod cases;
pub(crate) mod decide;
pub(crate) mod desk;
pub(crate) mod enrol;
mod navigation;
pub(crate) mod original;
mod paging;
pub(crate) mod queue;
pub mod second_look;
pub(crate) mod sign;
pub(crate) mod sign_in;
pub(crate) mod signed_answers;
mod standing;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use askama::Template;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::SET_COOKIE;
use axum::response::{Html, IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_daemon::clock;
use bailiwick_types::Jurisdiction;
use serde::Deserialize;

use crate::moments;
use crate::page_error::PageError;
use crate::site::Site;
use crate::visit::{Fields, Visit, own_url, parse_field};
use crate::words::errors::Explanation;
use crate::words::{self, Text, layout, page_errors};
use navigation::Tab;

/// The data for `templates/layout.html`, which every page has in its field `shell`.
pub(crate) struct Shell {
    pub(crate) language: Language,
    pub(crate) title: &'static str,
    /// The path prefix of every URL.
    pub(crate) base: String,
    pub(crate) home: String,
    pub(crate) css: String,
    pub(crate) js: String,
    pub(crate) icon: String,
    /// The name of the person who is signed in, if any.
    pub(crate) person: Option<String>,
    /// The sections that the person may use.
    pub(crate) tabs: Vec<Tab>,
    /// The path to return to after the language is changed.
    pub(crate) back: String,
    /// The URL of this page's case, request or order. Its forms are submitted to paths below it.
    pub(crate) here: String,
    /// The line on printouts that says for whom and when the page was printed.
    pub(crate) printed: String,
    /// The flag of the visit, which can still be set after the shell is built.
    pub(crate) has_failed_read: Arc<AtomicBool>,
}

impl Shell {
    /// Builds the layout data for a visitor who is signed in.
    pub(crate) fn for_visit(visit: &Visit, title: &'static str) -> Self {
        Self::in_section(visit, title, navigation::section_of(&visit.path))
    }

    /// Builds the layout data for a page whose path alone does not tell its section.
    pub(crate) fn in_section(visit: &Visit, title: &'static str, section: &str) -> Self {
        let person = visit.person.to_string();
        let now = moments::at(visit.language, clock::now());
        Self {
            printed: layout::printed(visit.language, &person, &now),
            person: Some(person),
            tabs: navigation::tabs(visit, section),
            back: visit.path.clone(),
            has_failed_read: visit.has_failed_read.clone(),
            here: visit.console.address(&visit.path),
            ..Self::outside(&visit.console.site, visit.language, title)
        }
    }

    /// Builds the layout data for a page that needs no sign-in.
    pub(crate) fn outside(site: &Site, language: Language, title: &'static str) -> Self {
        let asset = |asset: &assets::Asset| site.address(&format!("/assets/{}", asset.name));
        Self {
            language,
            title,
            base: site.base.clone(),
            home: site.address("/"),
            css: asset(&site.assets.css),
            js: asset(&site.assets.js),
            icon: asset(&site.assets.icon),
            person: None,
            tabs: Vec::new(),
            back: "/".to_owned(),
            here: String::new(),
            printed: String::new(),
            has_failed_read: Arc::default(),
        }
    }

    /// Returns whether a part of the page could not be read.
    pub(crate) fn is_incomplete(&self) -> bool {
        self.has_failed_read.load(Ordering::Relaxed)
    }

    /// Returns `text` in the page's language.
    pub(crate) fn say(&self, text: Text) -> &'static str {
        self.language.of(text)
    }
}

/// Formats a sentence about a list of jurisdictions with `say`, or returns `None` if the list is
/// empty.
pub(crate) fn jurisdiction_sentence(
    language: Language,
    jurisdictions: &[Jurisdiction],
    say: fn(Language, &str) -> String,
) -> Option<String> {
    (!jurisdictions.is_empty()).then(|| say(language, &join_jurisdictions(jurisdictions)))
}

/// Lists the codes of some jurisdictions, with commas between them.
fn join_jurisdictions(jurisdictions: &[Jurisdiction]) -> String {
    let codes: Vec<&str> = jurisdictions.iter().map(Jurisdiction::as_str).collect();
    codes.join(", ")
}

/// Renders a page as an HTTP response.
pub(crate) fn page<T: Template>(page: &T) -> Response {
    match page.render() {
        Ok(html) => Html(html).into_response(),
        Err(error) => {
            tracing::error!(%error, "a page cannot be made");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

#[derive(Template)]
#[template(path = "error.html")]
struct ErrorPage {
    shell: Shell,
    explained: Explanation,
    again: Option<ResendOffer>,
    /// The URL of the case whose form was refused.
    case: Option<String>,
}

/// A form with which an unconfirmed signature can be sent again.
struct ResendOffer {
    action: String,
    ticket: String,
}

/// Returns the path of the case that has the form which is posted to `path`.
fn case_of_form(path: &str) -> Option<String> {
    match path.split('/').collect::<Vec<_>>()[..] {
        ["", "orders", id, _] => Some(format!("/orders/{id}/case")),
        ["", section @ ("cases" | "requests"), jurisdiction, id, _] => {
            Some(format!("/{section}/{jurisdiction}/{id}"))
        }
        _ => None,
    }
}

/// Renders the error page for `page_error`. `posted_to` is the request's path, if it was a form.
pub(crate) fn error_page(
    site: &Site,
    language: Language,
    page_error: &PageError,
    posted_to: Option<&str>,
) -> Response {
    let (title, explained) = page_errors::title_and_explanation(language, page_error, &site.origin);
    let again = match page_error.clone() {
        PageError::Unconfirmed { action, ticket } => Some(ResendOffer { action, ticket }),
        _ => None,
    };

    let mut response = page(&ErrorPage {
        shell: Shell::outside(site, language, title),
        explained,
        again,
        case: if matches!(
            page_error,
            PageError::Refused { .. }
                | PageError::NotFound
                | PageError::Expired
                | PageError::Away
                | PageError::NotVerified(_)
                | PageError::UnknownPasskey
        ) {
            posted_to
                .and_then(case_of_form)
                .map(|path| site.address(&path))
        } else {
            None
        },
    });
    *response.status_mut() = page_error.status();

    response
}

/// The form with which a user chooses a language.
#[derive(Deserialize)]
pub(crate) struct LanguageForm {
    language: String,
    back: String,
}

/// `POST /language`: stores the chosen language in a cookie for a year, and redirects back.
pub(crate) async fn choose_language(
    State(site): State<Arc<Site>>,
    Fields(chosen): Fields<LanguageForm>,
) -> Result<Response, PageError> {
    let language: Language = parse_field(&chosen.language)?;
    let cookie = site.cookie("language", language.as_str(), 365 * 24 * 60 * 60);
    let back = Redirect::to(&site.address(own_url(&chosen.back)));
    Ok(([(SET_COOKIE, cookie)], back).into_response())
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Reason;

    use super::*;
    use crate::testing::{CASE, World, queue};
    use crate::words::reasons::reason;

    /// The maximum size of a page, in bytes.
    const PAGE: usize = 100_000;

    #[tokio::test]
    async fn every_page_is_small_and_in_every_language() {
        let world = World::new();
        {
            let mut long = queue(250);
            long.requests = long.requests.iter().cycle().take(1000).cloned().collect();
            *world.approver.queue.lock().expect("unpoisoned") = long;
            let mut case = world.approver.case.lock().expect("unpoisoned");
            let order = case.order.as_mut().expect("an order");
            let rules = order.policies[0].rules.iter().cycle().take(200);
            order.policies[0].rules = rules.cloned().collect();
        }

        for language in Language::ALL {
            let cookie = format!("{}; language={language}", world.cookie());
            for (path, text) in [
                ("/", language.of(words::queue::TITLE)),
                ("/?show=all", language.of(words::queue::TITLE_ALL)),
                ("/cases", language.of(words::cases::OLDER)),
                (CASE, language.of(words::case::WHICH)),
                ("/enrol", language.of(words::enrol::NEXT)),
                ("/no/such/page", language.of(layout::HOME)),
            ] {
                let page = world.get(path, &cookie).await;
                let is_whole = page.text.contains(text) && page.text.contains("</html>");
                assert!(is_whole, "{path}: {}", page.text);
                assert!(page.text.contains(&format!("<html lang=\"{language}\">")));
                assert!(page.text.len() < PAGE, "{path}: {} bytes", page.text.len());
            }
        }
    }

    #[tokio::test]
    async fn rule_failure_is_explained_in_german() {
        let world = World::new();
        let cookie = format!("{}; language=de", world.cookie());
        let page = world.get(CASE, &cookie).await;
        let german = reason(Language::German, Reason::SpeechOffence);
        assert!(page.text.contains(german), "{}", page.text);
        assert!(!page.text.contains(Reason::SpeechOffence.as_str()));
    }

    /// An order's content is untrusted, and must be escaped.
    #[tokio::test]
    async fn order_content_is_html_escaped() {
        let world = World::new();
        let script = "<script>alert('1')</script>";
        {
            let mut case = world.approver.case.lock().expect("unpoisoned");
            case.request.reference = script.to_owned();
            let order = case.order.as_mut().expect("an order");
            order.accounts = vec![script.to_owned()];
            order.text = Some(script.to_owned());
        }
        let page = world.get(CASE, &world.cookie()).await;
        assert_eq!(page.text.matches("<script").count(), 1, "{}", page.text);
        assert!(page.text.matches("&#60;script&#62;alert").count() >= 4);
    }

    #[tokio::test]
    async fn case_page_explains_why_a_reviewer_cannot_decide() {
        let world = World::new();
        let ada = world.cookie();
        let answers = [("n-genuine", "looked at"), ("quiet", "yes")];
        let kept = world.post(&format!("{CASE}/answers"), &answers, &ada).await;
        assert_eq!(kept.status, 204);
        assert!(
            world
                .get(CASE, &ada)
                .await
                .text
                .contains("looked at</textarea>")
        );

        for (obstacle, text) in [
            ("own-request", "others must decide on it"),
            ("decided", "shares your seat has decided"),
        ] {
            let mut case = world.approver.case.lock().expect("unpoisoned").clone();
            case.now.obstacle = Some(obstacle.to_owned());
            *world.approver.case.lock().expect("unpoisoned") = case;
            let page = world.get(CASE, &ada).await;
            let is_told = page.text.contains(text) && !page.text.contains("<textarea");
            assert!(is_told, "{}", page.text);
            assert!(!page.text.contains("looked at"), "they were never signed");
        }
    }

    /// Templates must not bypass escaping with `safe` or filters. They must not use inline styles
    /// either, which the content security policy blocks.
    #[test]
    fn templates_leave_escaping_alone() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/templates");
        let files = [folder, &format!("{folder}/desk")]
            .map(|folder| std::fs::read_dir(folder).expect("a folder"))
            .into_iter()
            .flatten()
            .map(|file| file.expect("a file").path())
            .filter(|path| path.is_file());

        let mut count = 0;
        for path in files {
            let text = std::fs::read_to_string(&path).expect("text");
            // A logical "or" is not a filter.
            let text = text.replace(" || ", " ");
            for word in ["safe", "style=", "|", "{% filter"] {
                assert!(!text.contains(word), "{}: {word}", path.display());
            }
            count += 1;
        }

        assert!(count >= 20, "{count} templates");
    }
}
