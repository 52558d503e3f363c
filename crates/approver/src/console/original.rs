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

pub(super) async fn read(console: Call<Console>, asked: OfOrderFile) -> Result<OrderFile, Problem> {
    let (trust, _) = console.trust_and_custody(asked.jurisdiction)?;
    console
        .fetch_order_file(trust, asked)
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
        asked: OfRequest,
    ) -> anyhow::Result<(DisclosureRequest, OrderDocument)> {
        let code = asked.jurisdiction;
        let found = own_copy(&self.cluster, code, asked.request)
            .await?
            .context("no vault has this member's copy of the order for this request")?;
        let pseudonyms = self
            .approver
            .pseudonyms
            .get(&code)
            .with_context(|| format!("`pseudonym_keys` has no entry for {code}"))?;
        let keys = self.approver.keys.lock().await;
        let opened = OpenedOrder::open(&keys, trust, pseudonyms, &found.request, &found.sealed)
            .context("this member's keys cannot open the order")?;
        Ok((found.request.clone(), opened.document().clone()))
    }

    async fn fetch_order_file(
        &self,
        trust: &JurisdictionTrust,
        asked: OfOrderFile,
    ) -> anyhow::Result<OrderFile> {
        let of = OfRequest {
            jurisdiction: asked.jurisdiction,
            request: asked.request,
        };
        let (request, document) = self.fetch_order_document(trust, of).await?;
        let count = document.attachments.len();
        let contents = match u8::try_from(asked.file) {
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
