//! The types that present an order, and the findings of the policy's rules, to a reviewer.

use bailiwick_daemon::review::account_records::AccountRecords;
use bailiwick_policy::{Evaluation, Finding, Outcome, RuleId};
use bailiwick_types::{Digest, Jurisdiction, RequestId, Role, Slot};
use serde::Serialize;

/// An order as one approver decrypted it, with the findings of that approver's rules.
///
/// # Security
/// It names people and what they are accused of. `Debug` is redacted.
#[derive(Clone, Serialize)]
pub struct CheckedOrder {
    /// The request.
    pub request: RequestId,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The approver's committee.
    pub role: Role,
    /// The approver's slot.
    pub slot: Slot,
    /// The authority's case reference.
    pub reference: String,
    /// The accounts that the request asks about.
    pub accounts: Vec<String>,
    /// Where each account has records, if that was looked up.
    pub records: Vec<AccountRecords>,
    /// Whether a restore or a recovery may have lost records that concern the request.
    pub may_be_lost: bool,
    /// How many accounts the searches for the order's IP addresses found, as intake states it.
    #[serde(skip)]
    pub searches: Vec<bailiwick_policy::findings::AddressMatches>,
    /// The findings about each number and address, if the request follows a search.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<bailiwick_daemon::review::links::LinkReport>,
    /// The SHA-256 digest of each file attached to the order.
    pub files: Vec<Digest>,
    /// The attachments that the vaults store with the request, each with its index in `files`. The
    /// other attachments stay with intake.
    #[serde(skip)]
    pub contents: Vec<(usize, Vec<u8>)>,
    /// The order as its authority wrote it, or `None` if the request came without an order.
    pub order: Option<serde_json::Value>,
    /// The exact text of the order.
    #[serde(skip)]
    pub text: Option<String>,
    /// The reason why the rules were not evaluated, for example because the order does not match
    /// the request.
    pub refusal: Option<String>,
    /// The findings under the custody jurisdiction's policy, followed by those under the forum's
    /// policy if the forum is another state.
    pub policies: Vec<PolicyResult>,
}

bailiwick_types::debug_as!(CheckedOrder as read: "OrderRead({:?}, redacted)", read.request);

/// The result of checking a request against one policy.
#[derive(Clone, Debug, Serialize)]
pub struct PolicyResult {
    /// The jurisdiction whose policy was applied.
    pub jurisdiction: Jurisdiction,
    /// The overall outcome, such as `review`, `escalate (R12)` or `refuse overbroad (R16)`.
    pub follows: String,
    /// The result of each of the policy's rules, in order.
    pub rules: Vec<RuleResult>,
}

/// The result of checking a request against one rule of a policy.
#[derive(Clone, Debug, Serialize)]
pub struct RuleResult {
    /// The rule, such as `R12`.
    pub rule: &'static str,
    /// A description of the rule's requirement.
    pub demand: &'static str,
    /// `pass`, `fail`, `needs a human` or `not applicable`.
    pub outcome: &'static str,
    /// The refusal code, if the rule fails.
    pub code: Option<&'static str>,
    /// The reason, if the rule fails or needs a human.
    pub reason: Option<String>,
    /// The counts, limits and digests that the rule examined.
    pub evidence: String,
}

impl RuleResult {
    fn from_finding(rule: RuleId, finding: &Finding) -> Self {
        let (code, reason) = match &finding.outcome {
            Outcome::Pass | Outcome::NotApplicable => (None, None),
            Outcome::Fail { code, reason } => (Some(code.as_str()), Some(reason)),
            Outcome::NeedsHuman { reason } => (None, Some(reason)),
        };
        Self {
            rule: rule.as_str(),
            demand: rule.demand(),
            outcome: finding.outcome.kind().as_str(),
            code,
            reason: reason.map(ToString::to_string),
            evidence: finding.evidence.clone(),
        }
    }
}

impl PolicyResult {
    pub(super) fn from_evaluation((jurisdiction, evaluation): &(Jurisdiction, Evaluation)) -> Self {
        Self {
            jurisdiction: *jurisdiction,
            follows: evaluation.disposition().to_string(),
            rules: evaluation
                .findings()
                .iter()
                .map(|(rule, finding)| RuleResult::from_finding(*rule, finding))
                .collect(),
        }
    }
}
