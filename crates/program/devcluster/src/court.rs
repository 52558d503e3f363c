//! An invented court that orders the disclosure of phone numbers in a development cluster. The
//! start page and the demonstration enter its orders, and the shipped European policy applies to
//! them.

use std::path::Path;
use std::time::Duration;

use bailiwick_casework::keys::RecipientCard;
use bailiwick_commands::caller::Caller;
use bailiwick_commands::order::submit_synthetic;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::order::attachments_digest;
use bailiwick_types::Jurisdiction;
use futures::future::LocalBoxFuture;
use serde_json::{Value, json};

use super::layout::{self, INTAKE, JURISDICTIONS, Layout};
use super::stage::Window;

/// The court's country code and name.
pub(crate) const FORUM: (&str, &str) = (JURISDICTIONS[1].0, JURISDICTIONS[1].2);

/// Returns the court's jurisdiction, which also has custody of the records.
pub fn jurisdiction() -> Jurisdiction {
    layout::jurisdiction(FORUM.0)
}

/// Returns an order for an account's phone number that passes every check of the policy. It is
/// issued at the end of `window`.
pub(crate) fn order(officer: &str, account: &str, reference: &str, window: Window) -> Value {
    let day = Duration::from_hours(24);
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

/// Signs an order with `key`, and enters it as the intake service does.
///
/// # Errors
/// Returns a [`Failure`] if the order is invalid, or the cluster refuses or does not answer.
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
