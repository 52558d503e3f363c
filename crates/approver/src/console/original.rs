//! Decrypts the files attached to an order, so that this approver's reviewers can read them.

use anyhow::Context;
use axum::http::StatusCode;
use bailiwick_api::desk::{OfOrderFile, OfRequest, OrderFile};
use bailiwick_disclosure::{JurisdictionTrust, OpenedOrder};
use bailiwick_envelope::order::OrderDocument;
use bailiwick_envelope::request::DisclosureRequest;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::Console;
use crate::orders::own_copy::own_copy;
use crate::orders::reading::order_file;
use bailiwick_service::http::{Call, Problem};

pub(super) async fn read(
    console: Call<Console>,
    params: OfOrderFile,
) -> Result<OrderFile, Problem> {
    let (trust, _) = console.trust_and_custody(params.jurisdiction)?;
    console
        .fetch_order_file(trust, params)
        .await
        .map_err(|error| {
            let status = StatusCode::SERVICE_UNAVAILABLE;
            Problem::new(status, "file", "not_opened", &format!("{error:#}"))
        })
}

impl Console {
    /// Fetches a request, and decrypts this approver's copy of its order.
    pub(super) async fn fetch_order_document(
        &self,
        trust: &JurisdictionTrust,
        params: OfRequest,
    ) -> anyhow::Result<(DisclosureRequest, OrderDocument)> {
        let jurisdiction = params.jurisdiction;
        let order_copy = own_copy(&self.cluster, jurisdiction, params.request)
            .await?
            .context("no vault has this member's copy of the order for this request")?;
        let pseudonyms = self
            .approver
            .pseudonyms
            .get(&jurisdiction)
            .with_context(|| format!("`pseudonym_keys` has no entry for {jurisdiction}"))?;
        let keys = self.approver.keys.lock().await;
        let opened = OpenedOrder::open(
            &keys,
            trust,
            pseudonyms,
            &order_copy.request,
            &order_copy.sealed,
        )
        .context("this member's keys cannot open the order")?;
        Ok((order_copy.request.clone(), opened.document().clone()))
    }

    async fn fetch_order_file(
        &self,
        trust: &JurisdictionTrust,
        params: OfOrderFile,
    ) -> anyhow::Result<OrderFile> {
        let request_params = OfRequest {
            jurisdiction: params.jurisdiction,
            request: params.request,
        };
        let (request, document) = self.fetch_order_document(trust, request_params).await?;
        let count = document.attachments.len();
        let contents = match u8::try_from(params.file) {
            Ok(number) if usize::from(number) < count => {
                order_file(&self.cluster, &request, &document, number).await?
            }
            _ => None,
        };
        Ok(OrderFile::new(
            count,
            contents.map(|file| BASE64_STANDARD.encode(file)),
        ))
    }
}
