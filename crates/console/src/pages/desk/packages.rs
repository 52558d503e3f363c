//! The pages from which clerks download answers. The packages are built by
//! `bailiwick disclose serve` on the machine with the recipient's key. The console streams them to
//! the browser without storing them.

use askama::Template;
use axum::extract::multipart::{Multipart, MultipartRejection};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_answer::Language;
use bailiwick_api::cases::{OrderPart, REQUESTS_AT_ONCE, ReadRequests, WantedRequests};
use bailiwick_api::desk::{EnteredRequest, OfRequest, TaskList};
use bailiwick_api::packages::{PackageLine, PackageList, ToOpen};
use bailiwick_types::RequestId;

use super::office::mailbox;
use super::upload::{is_form, receive};
use crate::Console;
use crate::page_error::PageError;
use crate::pages::case::facts::{Value, instant};
use crate::pages::cases::order_link;
use crate::pages::{Shell, page};
use crate::upstream::Upstream;
use crate::visit::{CasePath, PathParameters, Visit};
use crate::words::{self, desk};

/// The prefix of the format name in a file that `bailiwick request accounts` writes. Other uploaded
/// text files are treated as orders.
pub(super) const ACCOUNTS: &str = "bailiwick-accounts-";

#[derive(Template)]
#[template(path = "desk/packages.html")]
struct PackagesPage {
    shell: Shell,
    rows: Vec<Row>,
}

/// A table row that describes one answer package.
struct Row {
    reference: String,
    made_at: Value,
    kept_until: Value,
    link: String,
    name: String,
    encrypted_to: Option<String>,
    has_escapes: bool,
    unsent: Option<Unsent>,
}

/// An answer that has not been marked as sent.
struct Unsent {
    /// The URL of the request's page.
    link: String,
    /// The URL of the order's case, if the answer is only one of its parts.
    case: Option<String>,
    due: Value,
    is_emergency: bool,
}

/// Returns the connection to `bailiwick disclose serve`, or `NotFound` if none is configured.
fn upstream(console: &Console) -> Result<&Upstream, PageError> {
    console.packages.as_ref().ok_or(PageError::NotFound)
}

/// Returns the file name of an answer's download. It contains no personal data.
fn name(request: &RequestId) -> String {
    format!("answer-{}.zip", &request.to_string()[..8])
}

/// `GET /packages`: lists the answers that can be downloaded.
pub(crate) async fn show(visit: Visit) -> Result<Response, PageError> {
    let upstream = upstream(&visit.console)?;
    let list: PackageList = upstream.get(&visit.person, "/v1/packages").await?;
    let language = visit.language;
    // Ignore a failure, so that answers can be downloaded even while the desk is unreachable.
    let tasks = visit.get::<TaskList>("/v1/tasks").await;
    let mut entered = tasks.map(|tasks| tasks.entered).unwrap_or_default();
    entered.retain(|entry| {
        list.packages
            .iter()
            .any(|line| line.request == entry.request)
    });
    let parts = order_parts(&visit, &entered).await;
    let rows = list.packages.iter().map(|line| Row {
        unsent: entered
            .iter()
            .find(|entry| entry.request == line.request)
            .map(|entry| unsent(&visit, entry, &parts)),
        ..row(&visit.console, language, line)
    });
    Ok(page(&PackagesPage {
        shell: Shell::for_visit(&visit, language.of(desk::ANSWERS)),
        rows: rows.collect(),
    }))
}

fn row(console: &Console, language: Language, line: &PackageLine) -> Row {
    Row {
        reference: line.reference.clone(),
        made_at: instant(language, line.made_at.0),
        kept_until: instant(language, line.kept_until.0),
        link: console.address(&format!("/packages/{}", line.request)),
        name: name(&line.request),
        encrypted_to: line.encrypted_to.clone(),
        has_escapes: line.has_escapes == Some(true),
        unsent: None,
    }
}

/// Asks the desk which of the requests belong to an order with further requests.
async fn order_parts(visit: &Visit, entered: &[EnteredRequest]) -> Vec<OrderPart> {
    if entered.is_empty() {
        return Vec::new();
    }
    let name = |entry: &EnteredRequest| OfRequest {
        jurisdiction: entry.jurisdiction,
        request: entry.request,
    };
    let mut wanted = WantedRequests::default();
    wanted.requests = entered.iter().take(REQUESTS_AT_ONCE).map(name).collect();
    let read: Result<ReadRequests, PageError> = visit.post("/v1/cases/read", &wanted).await;
    read.map(|read| read.parts).unwrap_or_default()
}

fn unsent(visit: &Visit, entered: &EnteredRequest, parts: &[OrderPart]) -> Unsent {
    Unsent {
        case: order_link(visit, parts, entered.request),
        link: visit.case_link(entered.jurisdiction, entered.request),
        due: instant(visit.language, entered.due.unwrap_or(entered.lapses).0),
        is_emergency: entered.emergency == Some(true),
    }
}

/// `POST /requests/{jurisdiction}/{request}/answer`: has the recipient open the request's records,
/// which is possible only once. If the clerk uploads the order and the accounts file, the answer
/// names the account of each record.
pub(crate) async fn open(
    visit: Visit,
    CasePath(of): CasePath,
    form: Result<Multipart, MultipartRejection>,
) -> Result<Response, PageError> {
    let (certificates, texts): (Vec<Vec<u8>>, Vec<Vec<u8>>) = receive(form)
        .await?
        .files
        .into_iter()
        .partition(|file| is_certificate(file));
    let (accounts, orders): (Vec<String>, Vec<String>) = texts
        .into_iter()
        .map(|file| String::from_utf8(file).map_err(|_| PageError::Malformed))
        .collect::<Result<Vec<_>, _>>()?
        .into_iter()
        .partition(|text| is_form(text.as_bytes(), ACCOUNTS));
    let asked = ToOpen {
        jurisdiction: of.jurisdiction,
        request: of.request,
        order: orders.into_iter().next(),
        accounts: accounts.into_iter().next(),
        certificate: certificates.first().map(hex::encode),
    };
    open_records(&visit, &asked).await
}

/// Has the recipient open a request's records, and redirects to the list of answers.
pub(super) async fn open_records(visit: &Visit, asked: &ToOpen) -> Result<Response, PageError> {
    let upstream = upstream(&visit.console)?;
    let of = OfRequest {
        jurisdiction: asked.jurisdiction,
        request: asked.request,
    };
    if let Some(refusal) = mailbox::refuse_while_held_back(visit, &of).await? {
        return Ok(refusal);
    }
    let _: PackageList = upstream.post(&visit.person, "/v1/packages", asked).await?;
    let next = visit.console.address("/packages");
    Ok(Redirect::to(&next).into_response())
}

/// Returns whether a file looks like a DER or PEM certificate. The recipient's machine does the
/// actual parsing.
fn is_certificate(file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(file);
    let is_order = text.trim_start().starts_with(['{', '<']);
    file.starts_with(&[0x30, 0x82]) || (!is_order && text.contains("-----BEGIN CERTIFICATE-----"))
}

/// `GET /packages/{request}`: downloads an answer as a ZIP file.
pub(crate) async fn take(
    visit: Visit,
    PathParameters(request): PathParameters<RequestId>,
) -> Result<Response, PageError> {
    let upstream = upstream(&visit.console)?;
    let path = format!("/v1/packages/{request}");
    let file = upstream.download(&visit.person, &path).await?;
    let disposition = format!("attachment; filename=\"{}\"", name(&request));
    let headers = [
        (CONTENT_TYPE, "application/zip".to_owned()),
        (CONTENT_DISPOSITION, disposition),
    ];
    Ok((headers, file).into_response())
}
