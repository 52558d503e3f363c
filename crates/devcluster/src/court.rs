//! The invented court of a development cluster, which asks for phone numbers. Its orders are judged by the European policy as
//! it ships. The start page and the demonstration enter them.

use std::path::Path;
use std::time::Duration;

use bailiwick_api::request::RequestView;
use bailiwick_casework::keys::RecipientCard;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::order::submit_synthetic;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_service::failure::Failure;
use bailiwick_types::Jurisdiction;
use futures::future::LocalBoxFuture;
use serde_json::{Value, json};

use super::layout::{self, INTAKE, JURISDICTIONS, Layout};
use super::stage::Window;

/// Where the court is, and its name.
pub(crate) const FORUM: (&str, &str) = (JURISDICTIONS[1].0, JURISDICTIONS[1].2);

/// The court's jurisdiction, which also keeps the records.
pub fn jurisdiction() -> Jurisdiction {
    layout::jurisdiction(FORUM.0)
}

/// An order for the phone number of an account, which everything speaks for. It was issued when the window had ended.
pub(crate) fn order(officer: &str, account: &str, reference: &str, window: Window) -> Value {
    let day = Duration::from_secs(86_400);
    let issued = window.to.to_string();
    json!({
        "forum": FORUM.0, "instrument": "european-production-order",
        "legal_basis": "Regulation (EU) 2023/1543", "authority": FORUM.1, "officer": officer,
        "issuer": "court", "reference": reference,
        "offence": {"code": "fraud", "label": "sold goods that never existed", "maximum_years": 5},
        "case_type": "fraud", "subject_role": "suspect", "terms_violation": true,
        "priority": "routine", "issued_at": issued, "valid_from": issued,
        "valid_until": window.to.plus(day).to_string(), "documents": attachments_digest(&[]),
        "scope": {"subjects": [account], "kinds": ["phone"], "purpose": "identify",
            "from": window.from.to_string(), "to": window.to.to_string()},
    })
}

/// Signs an order with this key, and enters it as the disclosure workflow does.
///
/// # Errors
/// [`Failure`] when the order is refused, or the cluster refuses or does not answer.
pub(crate) fn enter<'a>(
    layout: &'a Layout,
    order: &'a Value,
    key: &'a SigningKey,
) -> LocalBoxFuture<'a, Result<RequestView, Failure>> {
    Box::pin(async move {
        let caller = Caller::load(&layout.profile(INTAKE))?;
        let recipient = RecipientCard::load(&layout.recipient_card())?;
        let file = Path::new("the example order");
        submit_synthetic(&caller, jurisdiction(), (order, key), recipient, file).await
    })
}
