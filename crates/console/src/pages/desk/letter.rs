//! The page for letters to an authority whose order is refused or cannot be answered yet. The
//! intake desk drafts a letter, and a clerk edits it, downloads it as a PDF and sends it. The console
//! keeps neither the text nor the PDF.

use askama::Template;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::pdf::print_letter;
use bailiwick_api::desk::{LetterKind, LetterPart, LetterText, Nothing};
use serde::Deserialize;

use crate::page_error::PageError;
use crate::pages::{Shell, page};
use crate::visit::{CasePath, Fields, Visit, own_path};
use crate::words::{self, desk};

/// The maximum number of unprintable characters that a warning lists.
const LISTED: usize = 8;

#[derive(Template)]
#[template(path = "desk/letter.html")]
struct LetterPage {
    shell: Shell,
    letter: Editor,
    /// Whether the letter is about a request, which can then be marked as answered.
    is_of_request: bool,
}

/// The form in which a letter is edited and downloaded. A page includes `desk/letter_editor.html`,
/// and has this as its field `letter`.
pub(super) struct Editor {
    pub(super) text: String,
    /// The letter's language, if it is known.
    pub(super) language: Option<String>,
    /// The characters that the PDF cannot show, with their codes. It is empty if there are none.
    pub(super) unprintable: String,
}

impl Editor {
    pub(super) fn new(text: String, language: Option<String>) -> Self {
        Self {
            text,
            language,
            unprintable: String::new(),
        }
    }
}

/// The form that selects the kind and language of a letter.
#[derive(Deserialize)]
pub(crate) struct LetterChoice {
    kind: LetterKind,
    /// The letter's language, or empty for the authority's own.
    #[serde(default)]
    language: String,
    /// Whether the request is a search that has found nobody.
    #[serde(default)]
    nobody_found: bool,
}

/// `POST /requests/{jurisdiction}/{request}/letter`: shows a draft letter.
pub(crate) async fn write(
    visit: Visit,
    CasePath(of): CasePath,
    Fields(wanted): Fields<LetterChoice>,
) -> Result<Response, PageError> {
    let language = Some(wanted.language).filter(|language| !language.is_empty());
    let part = LetterPart {
        kind: wanted.kind,
        language: language.clone(),
    };
    let reason = if wanted.nobody_found {
        "/nobody-found"
    } else {
        ""
    };
    let path = format!("/v1/letters/{}/{}{reason}", of.jurisdiction, of.request);
    let letter: LetterText = visit.post(&path, &part).await?;
    Ok(page(&LetterPage {
        shell: Shell::for_visit(&visit, visit.say(desk::LETTER)),
        letter: Editor::new(letter.text, language),
        is_of_request: true,
    }))
}

/// The fields of a submitted [`Editor`].
#[derive(Deserialize)]
pub(crate) struct EditorFields {
    text: String,
    /// The path of the page to which the letter belongs.
    #[serde(default)]
    back: String,
    /// The unprintable characters of which the clerk has been warned.
    #[serde(default)]
    warned: String,
}

/// `POST /letter.pdf`: downloads an edited letter as a PDF. If the PDF cannot show some of its
/// characters, first shows the text again with a warning.
pub(crate) async fn download(
    visit: Visit,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    let text = edited.text.clone();
    let printed = tokio::task::spawn_blocking(move || print_letter(&text))
        .await
        .map_err(|_| PageError::Malformed)?;
    let described: Vec<String> = printed
        .escaped
        .iter()
        .take(LISTED)
        .map(|character| {
            format!(
                "{} (U+{:04X})",
                character.escape_debug(),
                u32::from(*character)
            )
        })
        .collect();
    let unprintable = described.join(", ");
    if unprintable.is_empty() || unprintable == edited.warned {
        let headers = [
            (CONTENT_TYPE, "application/pdf"),
            (CONTENT_DISPOSITION, "attachment; filename=\"letter.pdf\""),
        ];
        return Ok((headers, printed.bytes).into_response());
    }
    let back = own_path(&edited.back);
    let shown = page(&LetterPage {
        shell: Shell {
            here: visit.console.address(back),
            back: back.to_owned(),
            ..Shell::for_visit(&visit, visit.say(desk::LETTER))
        },
        letter: Editor {
            unprintable,
            ..Editor::new(edited.text, None)
        },
        is_of_request: back.starts_with("/requests/"),
    });
    Ok((StatusCode::UNPROCESSABLE_ENTITY, shown).into_response())
}

/// `POST /requests/{jurisdiction}/{request}/sent`: marks the letter as sent, which removes it from
/// the task list.
pub(crate) async fn mark_sent(visit: Visit, CasePath(of): CasePath) -> Result<Response, PageError> {
    let path = format!("/v1/letters/{}/{}/sent", of.jurisdiction, of.request);
    match visit.post(&path, &Nothing {}).await {
        // The desk records nothing for a request that is still open and waiting for the authority.
        Ok(Nothing {}) | Err(PageError::NotFound) => {}
        Err(page_error) => return Err(page_error),
    }
    let next = visit.console.address("/");
    Ok(Redirect::to(&next).into_response())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_answer::pdf::text_of;

    use crate::testing::World;

    #[tokio::test]
    async fn an_edited_letter_is_downloaded_as_a_pdf() {
        let world = World::at(&Arc::default());
        let mila = world.cookie();
        let request = format!("/requests/DE/{}", "08".repeat(32));
        let page = world
            .post(&format!("{request}/letter"), &[("kind", "letter")], &mila)
            .await;
        assert!(
            page.text.contains("Dear Sir or Madam, []</textarea>"),
            "{}",
            page.text
        );

        let edited = [("text", "Дело-7\r\n===\r\n王伟 & <Łukasz>")];
        let file = world.post("/letter.pdf", &edited, &mila).await;
        assert_eq!(file.headers["content-type"], "application/pdf");
        let text = text_of(&file.bytes).expect("a PDF");
        assert!(text.starts_with("Дело-7\n王伟 & <Łukasz>\n"), "{text}");

        let fields = [("text", "Account 𓀀"), ("back", request.as_str())];
        let page = world.post("/letter.pdf", &fields, &mila).await;
        let is_kept = page.text.contains("Account 𓀀</textarea>")
            && page.text.contains(&format!("{request}/sent"));
        assert!(page.status == 422 && is_kept, "{}", page.text);
        let warned = page.value(r#"name="warned" value"#);
        let file = world
            .post("/letter.pdf", &[fields[0], ("warned", &warned)], &mila)
            .await;
        let text = text_of(&file.bytes).expect("a PDF");
        assert!(text.starts_with("Account [U+13000]\n"), "{text}");
    }
}
