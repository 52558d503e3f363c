//! What people are shown of an order, and of what the rules find.

use bailiwick_policy::{Evaluation, Finding, Outcome, RuleId};
use bailiwick_types::{Digest, Jurisdiction, RequestId, Role, Slot};
use serde::Serialize;

/// An order as one member knows it, with what its own rules find.
///
/// # Security
/// It names people and what they are accused of. `Debug` is redacted.
#[derive(Clone, Serialize)]
pub struct OrderRead {
    /// The request.
    pub request: RequestId,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The member's committee.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The authority's case reference.
    pub reference: String,
    /// The accounts that the request asks about.
    pub accounts: Vec<String>,
    /// SHA-256 of each file that came with the order.
    pub files: Vec<Digest>,
    /// Those that are kept with the request, each with its place in `files`. The others stay with intake.
    #[serde(skip)]
    pub contents: Vec<(usize, Vec<u8>)>,
    /// The order as its authority wrote it. `None`: the request came without one.
    pub order: Option<serde_json::Value>,
    /// The same as a text, byte for byte.
    #[serde(skip)]
    pub text: Option<String>,
    /// Why it is not the order behind this request, where it is not; nothing is evaluated then.
    pub refusal: Option<String>,
    /// What the rules find: of the custody jurisdiction's policy, then of the forum's where it is another one.
    pub policies: Vec<PolicyRead>,
}

bailiwick_types::debug_as!(OrderRead as read: "OrderRead({:?}, redacted)", read.request);

/// What one policy says of a request.
#[derive(Clone, Debug, Serialize)]
pub struct PolicyRead {
    /// Whose policy.
    pub jurisdiction: Jurisdiction,
    /// What follows: `review`, `escalate (R12)`, `refuse overbroad (R16)`.
    pub follows: String,
    /// Every rule's finding, in order.
    pub rules: Vec<RuleRead>,
}

/// What one rule found.
#[derive(Clone, Debug, Serialize)]
pub struct RuleRead {
    /// The rule, such as `R12`.
    pub rule: &'static str,
    /// What it demands.
    pub demand: &'static str,
    /// `pass`, `fail`, `needs a human` or `not applicable`.
    pub outcome: &'static str,
    /// The refusal's code, where it fails.
    pub code: Option<&'static str>,
    /// Why, where it does not pass.
    pub reason: Option<String>,
    /// What it looked at: counts, limits and digests.
    pub evidence: String,
}

impl RuleRead {
    fn of(rule: RuleId, finding: &Finding) -> Self {
        let (outcome, code, reason) = match &finding.outcome {
            Outcome::Pass => ("pass", None, None),
            Outcome::Fail { code, reason } => ("fail", Some(code.as_str()), Some(reason)),
            Outcome::NeedsHuman { reason } => ("needs a human", None, Some(reason)),
            Outcome::NotApplicable => ("not applicable", None, None),
        };
        Self {
            rule: rule.as_str(),
            demand: rule.demand(),
            outcome,
            code,
            reason: reason.map(ToString::to_string),
            evidence: finding.evidence.clone(),
        }
    }
}

impl PolicyRead {
    pub(super) fn of((jurisdiction, evaluation): &(Jurisdiction, Evaluation)) -> Self {
        Self {
            jurisdiction: *jurisdiction,
            follows: evaluation.disposition().to_string(),
            rules: evaluation
                .findings()
                .iter()
                .map(|(rule, finding)| RuleRead::of(*rule, finding))
                .collect(),
        }
    }
}
