//! Sends a case's answer by e-mail. The console encrypts the answer, and
//! gives neither the desk nor the mail system the passphrase.
//!
//! # Security
//! Certificates come from the console's own folder, so a desk that is taken over cannot supply one.
//! It can still name another authority, and show the clerk a false number for the passphrase.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::order::Outline;
use bailiwick_answer::pdf::print_letter;
use bailiwick_api::cases::OrderCase;
use bailiwick_api::desk::{LetterKind, LetterPart, LetterText, Nothing, OfRequest};
use bailiwick_api::packages::{AnswerFile, AskedAnswer, OrderAnswer};
use bailiwick_casework::disclose::encryption::AuthorityCertificate;
use bailiwick_casework::gate::Statement;
use bailiwick_casework::mail::parcel::Parcel;
use bailiwick_casework::mail::{CaseMail, MAILED_FILE_BYTES, NewMail};
use bailiwick_daemon::clock;
use bailiwick_daemon::files::optional;
use bailiwick_policy::vocabulary::EncryptionForm;
use bailiwick_types::{Digest, RequestId};
use base64::prelude::{BASE64_STANDARD, Engine};

use super::order_case::{self, PART};
use super::sheet::{Form, FormInput, Part, Sheet};
use crate::page_error::PageError;
use crate::pages::case::facts::fact;
use crate::pages::cases::case_number;
use crate::visit::{Fields, PathParameters, Visit, parse_field};
use crate::words::office::mail as w;
use crate::words::{Text, desk};

/// The id of the button with which a clerk says that the passphrase has been given.
pub(in crate::pages::desk) const PASSPHRASE_BUTTON: &str = "passphrase-given";

/// Returns the desk's path for the correspondence of a request's case.
pub(in crate::pages::desk) fn path(visit: &Visit, request_ref: &OfRequest) -> String {
    format!("{}/mail", visit.upstream_path(request_ref))
}

/// Returns the request by which the desk finds a case's correspondence.
pub(super) fn first_request(case: &OrderCase) -> Result<OfRequest, PageError> {
    let first = case.requests.first().ok_or(PageError::NotFound)?;
    Ok(OfRequest {
        jurisdiction: first.jurisdiction,
        request: first.id,
    })
}

fn path_of_case(visit: &Visit, case: &OrderCase) -> Result<String, PageError> {
    Ok(path(visit, &first_request(case)?))
}

/// Reads the file of the authority's certificate, if there is one. An unreadable file counts as an
/// empty one, so that the clerk is told that it cannot be used.
fn certificate_file(visit: &Visit, case: &OrderCase) -> Option<Vec<u8>> {
    let folder = visit.console.config.certificates.as_ref()?;
    let path = folder.join(format!("{}.pem", case.requests.first()?.authority));
    optional(std::fs::read(path)).unwrap_or_else(|_| Some(Vec::new()))
}

fn certificate(file: Option<&[u8]>) -> Option<AuthorityCertificate> {
    AuthorityCertificate::usable(file?, clock::now())
}

/// Reads a case's correspondence. Returns `None` if the desk has no mail service.
pub(in crate::pages::desk) async fn read(
    visit: &Visit,
    case: &OrderCase,
) -> Result<Option<CaseMail>, PageError> {
    match visit.get(&path_of_case(visit, case)?).await {
        Err(PageError::NotFound) => Ok(None),
        read => read.map(Some),
    }
}

/// Adds the form that sends the answer. `ready` has the hidden fields for the parts that it
/// answers.
pub(in crate::pages::desk) fn add_form(
    visit: &Visit,
    sheet: &mut Sheet,
    case: &OrderCase,
    mail: &CaseMail,
    ready: &[(&'static str, String)],
) {
    if mail.is_unlogged {
        return sheet.note(visit.say(w::NOT_LOGGED));
    }
    let Some(address) = &mail.address else {
        return sheet.text(visit.say(w::NO_ADDRESS));
    };
    sheet.add(Part::Strong(w::send_answer(visit.language, address)));

    let file = certificate_file(visit, case);
    match certificate(file.as_deref()) {
        Some(usable) => sheet.text(w::for_certificate(visit.language, &usable.subject)),
        None => {
            if file.is_some() {
                sheet.note(visit.say(w::UNUSABLE_CERTIFICATE));
            }
            sheet.text(visit.say(w::WITH_PASSPHRASE));
        }
    }

    sheet.text(visit.say(w::GOES_UNSIGNED));
    let button = if ready.is_empty() {
        w::SEND_AGAIN
    } else {
        w::SEND
    };

    let action = format!("/orders/{}/mail", mail.arrival);
    let mut form = Form::new(visit, &action, Vec::new(), button);
    let id = Digest(bailiwick_random::bytes());
    form.hidden = [("id", id.to_string()), ("to", address.clone())].into();
    form.hidden.extend_from_slice(ready);
    if ready.is_empty() {
        form.buttons[0].colour = "";
    }

    sheet.add(Part::Form(form));
}

/// Fetches the answer's letter, its signed list of files, the records of each opened request, and
/// the forms for refused parts. The inner error says why the answer cannot be mailed. A repeated
/// answer must have all its records again.
async fn files(
    visit: &Visit,
    case: OrderCase,
    outline: Outline,
    is_repeated: bool,
) -> Result<Result<Vec<(String, Vec<u8>)>, Text>, PageError> {
    if order_case::mixes_orders(&case, &outline) {
        return Ok(Err(w::SHARES_CASE));
    }

    let mut forms = Vec::new();
    for detail in &case.requests {
        if !order_case::needs_annex_iii(&outline, detail) {
            continue;
        }

        let asked = LetterPart {
            kind: LetterKind::AnnexIii,
            language: None,
        };
        let path = format!("/v1/letters/{}/{}", detail.jurisdiction, detail.id);
        let form: LetterText = visit.post(&path, &asked).await?;
        let printed = tokio::task::spawn_blocking(move || print_letter(&form.text).bytes);
        let name = format!("annex-iii-{}.pdf", case_number(detail.id));
        forms.push((name, printed.await.map_err(|_| PageError::Away)?));
    }

    let mut asked = AskedAnswer::default();
    asked.outline = case.outline;
    let encode = |(name, pdf): &(String, Vec<u8>)| {
        AnswerFile::new(name.clone(), BASE64_STANDARD.encode(pdf))
    };
    asked.forms = Some(forms.iter().map(encode).collect());

    let answer: Result<OrderAnswer, PageError> = match &visit.console.packages {
        Some(recipient) => recipient.post(&visit.person, "/v1/answers", &asked).await,
        None => Err(PageError::NotFound),
    };

    let opened: Vec<RequestId> = outline.opened().map(|part| part.request).collect();
    let packed = match answer {
        Ok(answer) => answer.files,
        // An answer without records has a deadline too, and goes without a list if nobody can sign
        // one.
        Err(_) if opened.is_empty() => {
            let printed =
                tokio::task::spawn_blocking(move || Statement::from_outline(&outline, &[]));
            let letter = printed.await.map_err(|_| PageError::Away)?;
            return Ok(Ok([letter.into_files(), forms].concat()));
        }
        Err(PageError::NotFound) => return Ok(Err(w::NO_RECORDS)),
        Err(PageError::Refused { error, .. }) if error.basic.code == "too_large" => {
            return Ok(Err(w::TOO_LARGE));
        }
        Err(page_error) => return Err(page_error),
    };

    for request in opened {
        let name = format!("records-{}.zip", case_number(request));
        let is_sent = case
            .requests
            .iter()
            .any(|detail| detail.id == request && detail.unsent == Some(false));

        // The letter says of a part that was sent before that it is not enclosed.
        if packed.iter().all(|file| file.name != name) && (is_repeated || !is_sent) {
            return Ok(Err(w::NO_RECORDS));
        }
    }

    let decode = |file: AnswerFile| Some((file.name, BASE64_STANDARD.decode(file.contents).ok()?));
    let files: Option<Vec<_>> = packed.into_iter().map(decode).collect();
    files.map(Ok).ok_or(PageError::Away)
}

/// `POST /orders/{order}/mail`: encrypts the answer, and has the desk send it.
pub(in crate::pages::desk) async fn send(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
    Fields(form): Fields<Vec<(String, String)>>,
) -> Result<Response, PageError> {
    let form = FormInput::new(form);
    let page = format!("/orders/{id}/case");
    let refuse = |why: Text| {
        let mut sheet = Sheet::below(&visit, w::NOT_SENT, &page);
        sheet.note(visit.say(why));
        Ok((StatusCode::CONFLICT, sheet.show()).into_response())
    };

    let (case, outline) = order_case::read(&visit, id, None).await?;
    let path = path_of_case(&visit, &case)?;
    let mail: CaseMail = visit.get(&path).await?;
    let encryption = mail.encryption.unwrap_or(EncryptionForm::Oaep);
    let certificate = certificate(certificate_file(&visit, &case).as_deref())
        .map(|certificate| certificate.in_form(encryption));
    let language = outline.language;

    let files = match files(&visit, case, outline, form.lines(PART).is_empty()).await? {
        Ok(files) => files,
        Err(why) => return refuse(why),
    };

    let seal = move || Parcel::seal(&files, certificate.as_ref(), language);
    let Ok(Ok(parcel)) = tokio::task::spawn_blocking(seal).await else {
        return Err(PageError::Away);
    };
    if parcel.file.len() > MAILED_FILE_BYTES {
        return refuse(w::TOO_LARGE);
    }

    let new = NewMail {
        id: parse_field(&form.text("id"))?,
        shown_address: form.text("to"),
        kind: parcel.kind,
        file: BASE64_STANDARD.encode(&parcel.file),
        receipt: Some(parcel.receipt),
        requests: form
            .lines(PART)
            .into_iter()
            .map(parse_field::<RequestId>)
            .collect::<Result<_, _>>()?,
    };

    let _: Nothing = visit.post(&path, &new).await?;
    let Some(passphrase) = parcel.passphrase else {
        return Ok(Redirect::to(&visit.console.address(&page)).into_response());
    };

    let mut sheet = Sheet::below(&visit, w::CALL, &page);
    sheet.text(visit.say(w::CALL_HINT));
    sheet.add(Part::Facts(vec![
        fact(visit.say(desk::CONTACT), mail.contact.as_str()),
        fact(visit.say(w::PASSPHRASE), passphrase.as_str()),
    ]));
    sheet.note(visit.say(w::SHOWN_ONCE));
    sheet.add(Part::Tick {
        id: PASSPHRASE_BUTTON,
        action: visit.console.address(&format!("/orders/{id}/passphrase")),
        button: visit.say(w::PASSPHRASE_GIVEN),
    });

    Ok(sheet.show())
}

/// `POST /orders/{order}/passphrase`: records that the authority has been given the answer's
/// passphrase.
pub(in crate::pages::desk) async fn note_passphrase(
    visit: Visit,
    PathParameters(id): PathParameters<Digest>,
) -> Result<Response, PageError> {
    let path = format!("/v1/arrivals/{id}/passphrase");
    let _: Nothing = visit.post(&path, &Nothing {}).await?;
    let page = visit.console.address(&format!("/orders/{id}/case"));
    Ok(Redirect::to(&page).into_response())
}
