//! Finds and reads an order from the command line, on an approver's machine.

use bailiwick_casework::losses::Inquiry;
use bailiwick_client::named::{RequestName, find_request};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_keyholder::{CheckedOrder, read_own_copy, vault_client};
use bailiwick_types::{Jurisdiction, RequestId};
use futures::future::BoxFuture;

/// Resolves the name that a reviewer gave for a request into its id, searching the jurisdiction
/// `jurisdiction` or all of them.
///
/// # Errors
/// Fails if one of the approver's files cannot be read, or if the name matches no request or
/// several.
pub fn find_order<'a>(
    config: &'a ApproverConfig,
    name: &'a RequestName,
    jurisdiction: Option<Jurisdiction>,
) -> BoxFuture<'a, anyhow::Result<RequestId>> {
    Box::pin(async move {
        let (_, request) = find_request(&vault_client(config)?, name, jurisdiction, None).await?;
        Ok(request)
    })
}

/// Decrypts the approver's copy of a request's order, and evaluates the approver's policies on it.
/// If `jurisdiction` is `None`, searches every jurisdiction that the approver serves. The
/// approver's access log records the login name of the reader.
///
/// # Errors
/// Fails if one of the approver's files cannot be read, if no vault has the order, or if the
/// request asks for different subjects than the order names.
pub fn read_order(
    config: &ApproverConfig,
    request: RequestId,
    jurisdiction: Option<Jurisdiction>,
) -> BoxFuture<'_, anyhow::Result<CheckedOrder>> {
    Box::pin(async move {
        Ok(read_order_with_request(config, request, jurisdiction)
            .await?
            .0)
    })
}

/// Works like [`read_order`], and also returns the request, which may ask for less than its order.
///
/// # Errors
/// Fails as [`read_order`] does.
pub fn read_order_with_request(
    config: &ApproverConfig,
    request: RequestId,
    jurisdiction: Option<Jurisdiction>,
) -> BoxFuture<'_, anyhow::Result<(CheckedOrder, DisclosureRequest)>> {
    Box::pin(async move {
        bailiwick_sandbox::read_here_by_default();
        let cluster = vault_client(config)?;
        let (mut read, request) = read_own_copy(config, &cluster, request, jurisdiction).await?;
        let from = request.scope.first().map(|line| line.from.start());
        let inquiry = Inquiry::of_request(&request, bailiwick_client::now())
            .with_targets(&read.accounts, from);
        read.may_be_lost = inquiry.is_doubtful(&cluster, request.jurisdiction).await;
        Ok((read, request))
    })
}
