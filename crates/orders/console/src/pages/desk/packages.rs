//! Opens a request's records, and lets clerks download them. The packages are built by
//! `bailiwick disclose serve` on the machine with the recipient's key. The console streams them to
//! the browser without storing them.

use axum::extract::multipart::{Multipart, MultipartRejection};
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use axum::response::{IntoResponse, Redirect, Response};
use bailiwick_api::desk::{OfRequest, OfficeDetail};
use bailiwick_api::packages::{PackageLine, PackageList, ToOpen};
use bailiwick_types::RequestId;

use super::office::mailbox;
use super::request::kept_order;
use super::upload::{is_form, receive};
use crate::Console;
use crate::page_error::PageError;
use crate::upstream::Upstream;
use crate::visit::{CasePath, PathParameters, Visit};

/// The prefix of the format name in a file that `bailiwick request accounts` writes. Other uploaded
/// text files are treated as orders.
pub(super) const ACCOUNTS: &str = "bailiwick-accounts-";

/// Returns the connection to `bailiwick disclose serve`, or `NotFound` if none is configured.
fn upstream(console: &Console) -> Result<&Upstream, PageError> {
    console.packages.as_ref().ok_or(PageError::NotFound)
}

/// Returns the file name of an answer's download. It contains no personal data.
pub(super) fn name(request: &RequestId) -> String {
    format!("answer-{}.zip", &request.to_string()[..8])
}

/// Lists the packages that the visitor can download. After a failure, the page around them is still
/// shown.
pub(super) async fn kept(visit: &Visit) -> Vec<PackageLine> {
    let Some(upstream) = &visit.console.packages else {
        return Vec::new();
    };
    let list: Result<PackageList, PageError> = upstream.get(&visit.person, "/v1/packages").await;
    visit
        .optional(list)
        .map(|list| list.packages)
        .unwrap_or_default()
}

/// `GET /packages`: leads to the cases whose answer is to be sent.
pub(crate) async fn show(visit: Visit) -> Redirect {
    Redirect::to(&format!("{}?filter=answers", visit.console.address("/")))
}

/// `POST /requests/{jurisdiction}/{request}/answer`: has the recipient open the request's records,
/// which is possible only once. If the clerk uploads the order and the accounts file, the answer
/// names the account of each record.
pub(crate) async fn open(
    visit: Visit,
    CasePath(request_ref): CasePath,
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
        jurisdiction: request_ref.jurisdiction,
        request: request_ref.request,
        order: orders.into_iter().next(),
        accounts: accounts.into_iter().next(),
        certificate: certificates.first().map(hex::encode),
    };
    open_records(&visit, &asked).await
}

/// Has the recipient open a request's records, and returns to the case.
pub(super) async fn open_records(visit: &Visit, asked: &ToOpen) -> Result<Response, PageError> {
    Ok(match try_open(visit, asked).await? {
        Ok(_) => Redirect::to(&visit.case_link(asked.jurisdiction, asked.request)).into_response(),
        Err(refusal) => refusal,
    })
}

/// Has the recipient open a request's records. The inner error is the page that says why they are
/// held back.
pub(super) async fn try_open(
    visit: &Visit,
    asked: &ToOpen,
) -> Result<Result<PackageList, Response>, PageError> {
    let upstream = upstream(&visit.console)?;
    let request_ref = OfRequest {
        jurisdiction: asked.jurisdiction,
        request: asked.request,
    };
    if let Some(refusal) = mailbox::refuse_while_held_back(visit, &request_ref).await? {
        return Ok(Err(refusal));
    }
    let path = match kept_order(visit, &request_ref).await? {
        Some(kept) => format!("/v1/packages?arrival={}", kept.arrival),
        None => "/v1/packages".to_owned(),
    };
    upstream.post(&visit.person, &path, asked).await.map(Ok)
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

    // A package does not name its jurisdiction.
    let office: OfficeDetail = visit.get("/v1/office?titles=false").await?;
    for jurisdiction in office.jurisdictions {
        let request_ref = OfRequest {
            jurisdiction,
            request,
        };
        if let Some(refusal) = mailbox::refuse_while_held_back(&visit, &request_ref).await? {
            return Ok(refusal);
        }
    }

    let path = format!("/v1/packages/{request}");
    let file = upstream.download(&visit.person, &path).await?;
    let disposition = format!("attachment; filename=\"{}\"", name(&request));
    let headers = [
        (CONTENT_TYPE, "application/zip".to_owned()),
        (CONTENT_DISPOSITION, disposition),
    ];
    Ok((headers, file).into_response())
}
