//! Checks an order against a policy's rules before it is entered. Facts that are established only
//! later are assumed to be fine: that the order is genuine, that the authority was called back, and
//! that the enforcing authority was notified.

use std::time::Duration;

use bailiwick_policy::replay::{ReplayError, parse_past_requests};
use bailiwick_policy::vocabulary::DataCategory;
use bailiwick_policy::{Order, Outcome, Policy, Reason};
use bailiwick_types::Timestamp;
use serde::Serialize;
use serde_json::{Value, json};

use crate::draft::Draft;

/// A rule that the order fails, or that needs a person's decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Objection {
    /// The rule, such as `R05`.
    pub rule: String,
    /// The reason why the rule does not pass.
    pub reason: Reason,
    /// The refusal code to send to the authority, or `None` if a person must decide.
    pub code: Option<&'static str>,
    /// The facts that the rule examined, such as the length of the period and its limit.
    pub evidence: String,
}

/// Returns the objections to a draft order under its forum's policy, if it were received at `now`.
/// Missing fields are filled with harmless placeholders. Returns `None` if too much is missing for
/// an assessment.
pub fn assess(draft: &Draft, policy: &Policy, now: Timestamp) -> Option<Vec<Objection>> {
    let (order, text) = draft.with_stand_ins()?.order().ok()?;
    assess_order(&order, &text, policy, now)
}

/// Returns the objections to a complete order in Bailiwick's own format. `text` is the order's
/// JSON.
pub fn assess_order(
    order: &Order,
    text: &str,
    policy: &Policy,
    now: Timestamp,
) -> Option<Vec<Objection>> {
    let past = past_request(order, text, policy, now).ok()?;
    let evaluation = parse_past_requests(&past.to_string())
        .ok()?
        .first()?
        .evaluate(policy);
    let objections = evaluation.findings().iter().filter_map(|(rule, finding)| {
        let (reason, code) = match &finding.outcome {
            Outcome::Pass | Outcome::NotApplicable => return None,
            Outcome::Fail { code, reason } => (*reason, Some(code.as_str())),
            Outcome::NeedsHuman { reason } => (*reason, None),
        };

        let rule = rule.to_string();
        let evidence = finding.evidence.clone();
        Some(Objection {
            rule,
            reason,
            code,
            evidence,
        })
    });
    Some(objections.collect())
}

/// Describes the order in the format used to test a policy against past requests. All facts that
/// the order itself does not state are set so that the rules about them pass.
fn past_request(
    order: &Order,
    text: &str,
    policy: &Policy,
    now: Timestamp,
) -> Result<Value, ReplayError> {
    let order_json: Value =
        serde_json::from_str(text).map_err(|error| ReplayError::Form(error.to_string()))?;
    let day = Duration::from_hours(24);
    let before = now.minus(day).to_string();
    let after = now.plus(day).to_string();
    let signed_at = now.max(order.issued_at);
    let soon = now.plus(Duration::from_mins(1)).to_string();
    let now = now.to_string();

    let kinds: Vec<&str> = DataCategory::ALL.iter().map(|kind| kind.as_str()).collect();
    let notice = match order.gag_until {
        Some(_) => "gagged",
        None => "authority-informs",
    };

    let authority = json!({
        "kind": order.issuer, "status": "active", "key_pinned": true, "competences": kinds
    });
    let officer = json!({
        "status": "active", "signed": true, "earlier_orders": 1, "emergencies_today": 0
    });

    let document = json!({
        "digest": order.documents,
        "signed_at": signed_at.to_string(),
        "certificate_from": before,
        "certificate_until": signed_at.plus(day).to_string(),
        "validated_by": order.validator.as_ref().map(|validator| &validator.authority),
    });
    let findings = json!({
        "authority": authority,
        "officer": officer,
        "document": document,
        "callback": {"by": "somebody-else", "registered_contact": true, "confirmed": true},
        "notification": {"notified_at": before, "answer": "cleared"},
        "notice": notice,
        "hold": {"placed_at": now, "until": after},
        "earlier": "none",
        "dual_criminality": {"custody": true, "establishment": true},
        "conflict": "none",
        "protected": [],
        "validate_by": soon,
    });

    let request = json!({
        "label": "received",
        "received_at": now,
        "custody": policy.jurisdiction(),
        "entered_by": "intake",
        "cap": 1,
        "order": order_json,
        "findings": findings,
    });
    Ok(json!({ "requests": [request] }))
}

#[cfg(test)]
mod tests {
    use super::*;

    const POLICY: &str = include_str!("../../../../config/policies/EU.toml");

    fn objections(changes: &[(&str, &str)]) -> Vec<String> {
        let mut draft = Draft::default();
        for (key, value) in [
            ("forum", "DE"),
            ("instrument", "european-production-order"),
            ("legal_basis", "Regulation (EU) 2023/1543"),
            ("authority", "amtsgericht-berlin"),
            ("issuer", "court"),
            ("issued_at", "2026-12-21T00:00:00Z"),
            ("valid_from", "2026-12-21T00:00:00Z"),
            ("valid_until", "2027-12-21T00:00:00Z"),
            ("scope.kinds", "ip"),
            ("scope.purpose", "history"),
            ("scope.from", "2026-12-01T00:00:00Z"),
            ("scope.to", "2026-12-02T00:00:00Z"),
        ] {
            let value = changes
                .iter()
                .find(|(changed, _)| *changed == key)
                .map_or(value, |(_, value)| value);
            draft.set(key, value).expect("a value");
        }

        let policy = Policy::parse(POLICY).expect("a shipped policy");
        let now = Timestamp::parse_rfc3339("2026-12-22T10:00:00Z").expect("an instant");
        assess(&draft, &policy, now)
            .expect("enough is stated")
            .into_iter()
            .map(|objection| objection.rule)
            .collect()
    }

    #[test]
    fn objections_concern_only_the_orders_own_contents() {
        assert_eq!(objections(&[]), Vec::<String>::new());
        assert_eq!(objections(&[("authority", "landgericht-kiel")]), ["R01"]);
        assert_eq!(objections(&[("instrument", "subpoena")]), ["R04", "R08"]);
        assert_eq!(objections(&[("issuer", "prosecutor")]), ["R06"]);
        assert_eq!(
            objections(&[("scope.from", "2024-12-01T00:00:00Z")]),
            ["R15"]
        );
        assert_eq!(
            assess(
                &Draft::default(),
                &Policy::parse(POLICY).expect("a policy"),
                Timestamp(0)
            ),
            None
        );
    }
}
