//! The page for letters to an authority whose order is refused or cannot be answered yet. The
//! intake desk drafts a letter, and a clerk edits it, and sends or downloads it as a PDF. The
//! console keeps neither the text nor the PDF.

use askama::Template;
use axum::http::StatusCode;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::pdf::print_letter;
use bailiwick_api::desk::{LetterKind, LetterPart, LetterText, Nothing};
use bailiwick_casework::mail::{CaseMail, MailKind, NewMail};
use bailiwick_types::{Digest, RequestId};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::Deserialize;

use super::office::case_mail;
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
    /// A random id for the e-mail and the authority's address, if the letter can be e-mailed.
    pub(super) mail: Option<(Digest, String)>,
}

impl Editor {
    pub(super) fn new(text: String, language: Option<String>) -> Self {
        Self {
            text,
            language,
            unprintable: String::new(),
            mail: None,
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
    CasePath(request_ref): CasePath,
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

    let path = format!(
        "/v1/letters/{}/{}{reason}",
        request_ref.jurisdiction, request_ref.request
    );
    let letter: LetterText = visit.post(&path, &part).await?;

    // The letter can still be downloaded if the desk has no mail service, or lacks the order.
    let mail = visit
        .get::<CaseMail>(&case_mail::path(&visit, &request_ref))
        .await;
    let address = visit.optional(mail).and_then(|mail| mail.address);
    Ok(page(&LetterPage {
        shell: Shell::for_visit(&visit, visit.say(desk::LETTER)),
        letter: Editor {
            mail: address.map(|to| (Digest(bailiwick_random::bytes()), to)),
            ..Editor::new(letter.text, language)
        },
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
    /// The fields of [`Editor::mail`].
    id: Option<Digest>,
    to: Option<String>,
}

/// `POST /letter.pdf`: downloads an edited letter as a PDF.
pub(crate) async fn download(
    visit: Visit,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    let headers = [
        (CONTENT_TYPE, "application/pdf"),
        (CONTENT_DISPOSITION, "attachment; filename=\"letter.pdf\""),
    ];
    let printed = print(&visit, edited).await?;
    Ok(printed.map_or_else(|warning| warning, |pdf| (headers, pdf).into_response()))
}

/// `POST /requests/{jurisdiction}/{request}/mail`: has the desk e-mail an edited letter as a PDF.
pub(super) async fn send(
    visit: Visit,
    CasePath(request_ref): CasePath,
    Fields(edited): Fields<EditorFields>,
) -> Result<Response, PageError> {
    let new = match as_mail(&visit, edited, vec![request_ref.request]).await? {
        Ok(new) => new,
        Err(warning) => return Ok(warning),
    };
    let path = case_mail::path(&visit, &request_ref);
    let mail: CaseMail = visit.get(&path).await?;
    let _: Nothing = visit.post(&path, &new).await?;
    let next = format!("/orders/{}/case", mail.arrival);
    Ok(Redirect::to(&visit.console.address(&next)).into_response())
}

/// Prints an edited letter like [`print()`], as an e-mail that answers `requests`.
pub(super) async fn as_mail(
    visit: &Visit,
    edited: EditorFields,
    requests: Vec<RequestId>,
) -> Result<Result<NewMail, Response>, PageError> {
    let (id, shown_address) = edited
        .id
        .zip(edited.to.clone())
        .ok_or(PageError::Malformed)?;
    Ok(print(visit, edited).await?.map(|pdf| NewMail {
        id,
        shown_address,
        kind: MailKind::Letter,
        file: BASE64_STANDARD.encode(pdf),
        receipt: None,
        requests,
    }))
}

/// Prints an edited letter. If the PDF cannot show some of its characters, first returns the page
/// with the text again, and a warning.
async fn print(
    visit: &Visit,
    edited: EditorFields,
) -> Result<Result<Vec<u8>, Response>, PageError> {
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
        return Ok(Ok(printed.bytes));
    }

    let back = own_path(&edited.back);
    let shown = page(&LetterPage {
        shell: Shell {
            here: visit.console.address(back),
            back: back.to_owned(),
            ..Shell::for_visit(visit, visit.say(desk::LETTER))
        },
        letter: Editor {
            unprintable,
            mail: edited.id.zip(edited.to),
            ..Editor::new(edited.text, None)
        },
        is_of_request: back.starts_with("/requests/"),
    });
    Ok(Err(
        (StatusCode::UNPROCESSABLE_ENTITY, shown).into_response()
    ))
}

/// `POST /requests/{jurisdiction}/{request}/sent`: marks the letter as sent, which removes it from
/// the task list.
pub(crate) async fn mark_sent(
    visit: Visit,
    CasePath(request_ref): CasePath,
) -> Result<Response, PageError> {
    let path = format!(
        "/v1/letters/{}/{}/sent",
        request_ref.jurisdiction, request_ref.request
    );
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

    use super::*;
    use crate::testing::World;

    #[tokio::test]
    async fn a_letter_is_mailed_to_the_address_that_the_desk_names() {
        let world = World::at(&Arc::default());
        let mila = world.cookie();
        let request = format!("/requests/DE/{}", "08".repeat(32));
        let write = format!("{request}/letter");
        let send = format!("{request}/mail");
        let page = world.post(&write, &[("kind", "letter")], &mila).await;
        assert!(!page.text.contains(&send), "the desk has no mail service");

        let mail = CaseMail {
            address: Some("post@ag.example".to_owned()),
            ..CaseMail::default()
        };
        let upstream = format!("/v1{send}");
        world.office.answer(&upstream, &mail);

        let page = world.post(&write, &[("kind", "letter")], &mila).await;
        assert_eq!(page.value("formaction"), send);
        let [id, to] = ["id", "to"].map(|name| page.value(&format!("name=\"{name}\" value")));
        let mut fields = [("text", "𓀀"), ("back", &request), ("id", &id), ("to", &to)];
        let page = world.post(&send, &fields, &mila).await;
        assert!(page.status == 422 && page.text.contains(&id), "a warning");

        fields[0].1 = "Дело-7";
        world.post(&send, &fields, &mila).await;
        let [sent] = &world.office.posted::<NewMail>(&upstream)[..] else {
            panic!("one e-mail");
        };
        assert_eq!(sent.shown_address, "post@ag.example");

        let pdf = BASE64_STANDARD.decode(&sent.file).expect("base64");
        assert!(text_of(&pdf).is_some_and(|text| text.starts_with("Дело-7")));
    }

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
