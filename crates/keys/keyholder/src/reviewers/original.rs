//! Decrypts the files attached to an order, so that this approver's reviewers can read them.

use anyhow::Context;
use bailiwick_api::desk::OrderFile;
use bailiwick_daemon::http::{Denial, StatusCode};
use bailiwick_envelope::order::OrderDocument;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_release_checks::{JurisdictionTrust, OpenedOrder};
use bailiwick_types::RequestId;
use base64::prelude::{BASE64_STANDARD, Engine};

use super::ReviewService;
use crate::orders::own_copy::own_copy;
use crate::orders::reading::order_file;

impl ReviewService {
    /// Opens the file with this number among those that came with an order.
    pub(super) async fn read_file(
        &self,
        trust: &JurisdictionTrust,
        request: RequestId,
        number: u32,
    ) -> Result<OrderFile, Denial> {
        self.fetch_order_file(trust, request, number)
            .await
            .map_err(|error| {
                let status = StatusCode::SERVICE_UNAVAILABLE;
                Denial::new(status, "file", "not_opened", &format!("{error:#}"))
            })
    }

    /// Fetches a request, and decrypts this approver's copy of its order.
    pub(super) async fn fetch_order_document(
        &self,
        trust: &JurisdictionTrust,
        request: RequestId,
    ) -> anyhow::Result<(DisclosureRequest, OrderDocument)> {
        let jurisdiction = trust.jurisdiction();
        let order_copy = own_copy(&self.cluster, jurisdiction, request)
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
        request: RequestId,
        number: u32,
    ) -> anyhow::Result<OrderFile> {
        let (request, document) = self.fetch_order_document(trust, request).await?;
        let count = document.attachments.len();
        let contents = match u8::try_from(number) {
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
