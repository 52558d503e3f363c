//! The page that opens the records of a person who was found by a phone number or an IP address.
//! The desk looks for their account in a list that the clerk uploads, and seals it to the
//! recipient. The console only forwards the list and the sealed result.

use axum::extract::multipart::{Multipart, MultipartRejection};
use axum::response::Response;
use bailiwick_api::desk::{AccountList, NamedAccounts};
use bailiwick_api::packages::ToOpen;
use bailiwick_policy::ErrorCause;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::sheet::{Form, FormInput, NO_HINT, Part, Sheet};
use crate::page_error::PageError;
use crate::pages::case::facts::fact;
use crate::pages::desk::fields::Field;
use crate::pages::desk::packages::{ACCOUNTS, open_records};
use crate::pages::desk::upload::{is_form, receive};
use crate::visit::{CasePath, Visit};
use crate::words::Text;
use crate::words::desk;
use crate::words::office::accounts as w;

/// Builds the page. `line` is the line at which the last list could not be read.
fn show_form(visit: &Visit, typed: &FormInput, line: Option<u64>) -> Response {
    let mut sheet = Sheet::below(visit, w::TITLE, &visit.path);
    sheet.text(visit.say(w::INTRO));
    if let Some(line) = line {
        sheet.add(Part::Facts(vec![fact(
            visit.say(w::LINE),
            line.to_string(),
        )]));
    }

    let file = |name: &str, texts: [Text; 2]| Field {
        kind: "file",
        ..typed.field(visit, name, texts)
    };
    let anyway = [("yes", visit.say(w::ANYWAY))];
    let fields = vec![
        file("list", [w::LIST, w::LIST_HINT]),
        file("certificate", [w::CERTIFICATE, w::CERTIFICATE_HINT]),
        Field {
            is_many: true,
            ..typed.choice(visit, "anyway", [w::IF_MISSING, NO_HINT], anyway)
        },
    ];

    let mut form = Form::new(visit, &format!("{}/accounts", visit.path), fields, NO_HINT);
    form.buttons[0].text = visit.say(desk::OPEN_ANSWER);
    sheet.add(Part::Form(form));
    sheet.show()
}

/// `GET /requests/{jurisdiction}/{request}/accounts`: shows the form.
pub(super) async fn show(visit: Visit, _: CasePath) -> Response {
    show_form(&visit, &FormInput::default(), None)
}

/// `POST /requests/{jurisdiction}/{request}/accounts`: finds the accounts, and opens the records.
/// Records open only once, so a missing account stops this unless the clerk has allowed it.
pub(super) async fn open(
    visit: Visit,
    CasePath(request_ref): CasePath,
    upload: Result<Multipart, MultipartRejection>,
) -> Result<Response, PageError> {
    let mut sent = receive(upload).await?;
    let mut typed = FormInput::new(sent.fields.into_iter().collect());
    let may_lack = typed.text("anyway") == "yes";
    let mut refuse = |error: Text, line: Option<u64>| {
        typed.reject("list", error);
        Ok(show_form(&visit, &typed, line))
    };

    let accounts = match sent.other_files.remove("list") {
        // An empty file tells the recipient that the clerk accepts unknown accounts.
        None if may_lack => Some(String::new()),
        None => return refuse(w::NO_LIST, None),
        // `bailiwick request accounts` has already searched a list that is too long to upload.
        Some(file) if is_form(&file, ACCOUNTS) => {
            Some(String::from_utf8(file).map_err(|_| PageError::Malformed)?)
        }
        Some(file) => {
            let mut list = AccountList::default();
            list.list = BASE64_STANDARD.encode(file);
            let path = format!("{}/accounts", visit.upstream_path(&request_ref));
            match visit.post::<_, NamedAccounts>(&path, &list).await {
                Ok(named) if named.missing == 0 || may_lack => Some(named.sealed),
                Ok(_) => return refuse(w::MISSING, None),
                Err(PageError::Refused { error, .. }) if error.basic.field == "list" => {
                    return match error.cause {
                        Some(ErrorCause::NoAccountColumn) => refuse(w::NO_COLUMN, None),
                        _ => refuse(w::UNREADABLE, error.line),
                    };
                }
                Err(page_error) => return Err(page_error),
            }
        }
    };

    let asked = ToOpen {
        jurisdiction: request_ref.jurisdiction,
        request: request_ref.request,
        order: None,
        accounts,
        certificate: sent.other_files.get("certificate").map(hex::encode),
    };
    open_records(&visit, &asked).await
}
