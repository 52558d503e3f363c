//! Evaluates a request under a policy. The result has each rule's outcome and evidence, says
//! whether the policy permits the request, and gives its next step after triage.

use std::collections::BTreeMap;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_types::Digest;

use crate::facts::RequestFacts;
use crate::policy::Policy;
use crate::reason::Reason;
use crate::rule::{Outcome, RuleId};
use crate::rules::{self, Context};

/// The outcome of one rule, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The rule's outcome.
    pub outcome: Outcome,
    /// The facts that the rule examined: counts, limits and digests, but never an identifier.
    pub evidence: String,
}

/// The outcome and evidence of every policy rule for one request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evaluation {
    policy: Digest,
    quorum_valid: bool,
    demanded: &'static [RuleId],
    enabled: Vec<RuleId>,
    findings: BTreeMap<RuleId, Finding>,
}

/// Tries a policy on its own. It assumes that the other state's policy makes the same exceptions,
/// so an approver uses [`evaluate_beside`].
pub fn evaluate(policy: &Policy, facts: &RequestFacts<'_>) -> Evaluation {
    evaluate_beside(policy, policy, facts)
}

/// Applies every enabled rule, and those that are always evaluated, to the facts of one request.
/// `other` is the policy of the request's other state, or `policy` again if only one is involved.
pub fn evaluate_beside(policy: &Policy, other: &Policy, facts: &RequestFacts<'_>) -> Evaluation {
    let enabled: Vec<RuleId> = policy.rules().iter().copied().collect();
    let context = Context::new(policy, other, facts);
    let findings = enabled
        .iter()
        .copied()
        .chain(RuleId::ALWAYS)
        .map(|rule| (rule, rules::apply(rule, &context)))
        .collect();

    Evaluation {
        policy: policy.digest(),
        quorum_valid: policy.quorum().is_quorum(),
        demanded: match policy.law() {
            Some(_) => &RuleId::ALL,
            None => &RuleId::MANDATORY,
        },
        enabled,
        findings,
    }
}

impl Evaluation {
    /// Returns whether the policy permits the request. The policy must have a valid quorum and
    /// enable every mandatory rule. At least one enabled rule must pass, and all others must pass
    /// or be inapplicable.
    pub fn permits(&self) -> bool {
        let passed = |rule: &RuleId| {
            self.findings
                .get(rule)
                .is_some_and(|finding| finding.outcome == Outcome::Pass)
        };
        self.quorum_valid
            && self.missing().next().is_none()
            && self.enabled.iter().any(passed)
            && self.findings.values().all(|f| f.outcome.lets_pass())
    }

    /// Returns the mandatory rules that the policy does not enable. If a policy has instruments,
    /// every rule is mandatory.
    pub fn missing(&self) -> impl Iterator<Item = RuleId> {
        self.demanded
            .iter()
            .copied()
            .filter(|rule| !self.enabled.contains(rule) && !RuleId::ALWAYS.contains(rule))
    }

    /// Returns the outcome and evidence of each rule, ordered by rule.
    pub fn findings(&self) -> &BTreeMap<RuleId, Finding> {
        &self.findings
    }

    /// Returns the digest of the policy that was evaluated.
    pub fn policy(&self) -> Digest {
        self.policy
    }

    /// Returns why the policy does not permit the request: the first obstacle, with its refusal
    /// code if it has one. Returns `None` if the request is permitted.
    pub fn objection(&self) -> Option<(Option<RefusalCode>, String)> {
        if self.permits() {
            return None;
        }
        if !self.quorum_valid {
            let reason = "the policy's quorum is below two of each role";
            return Some((None, reason.to_owned()));
        }
        if let Some(rule) = self.missing().next() {
            return Some((None, format!("the policy does not enable rule {rule}")));
        }

        let first = self
            .findings
            .iter()
            .find_map(|(rule, finding)| match &finding.outcome {
                Outcome::Fail { code, reason } => Some((Some(*code), format!("{rule}: {reason}"))),
                Outcome::NeedsHuman { reason } => Some((None, format!("{rule}: {reason}"))),
                Outcome::Pass | Outcome::NotApplicable => None,
            });
        first.or_else(|| Some((None, "no rule passes".to_owned())))
    }

    /// Returns the next step for a request, given the outcomes of the policy's rules.
    ///
    /// The first of these applies: a failure that cannot be corrected refuses the request, a
    /// correctable failure makes it incomplete, and a pending answer from the enforcing authority
    /// makes it wait. Otherwise it goes to the rights panel or the reviewers.
    pub fn disposition(&self) -> Disposition {
        if !self.quorum_valid || self.missing().next().is_some() {
            return Disposition::Deny;
        }

        let mut incomplete = None;
        for (rule, finding) in &self.findings {
            match &finding.outcome {
                Outcome::Fail { code, .. } if is_correctable(*code) => {
                    incomplete = incomplete.or(Some(*rule));
                }
                Outcome::Fail { code, .. } => {
                    return Disposition::Refuse {
                        rule: *rule,
                        code: *code,
                    };
                }
                _ => {}
            }
        }

        if let Some(rule) = incomplete {
            return Disposition::Incomplete { rule };
        }

        let asks = |rule: &RuleId| {
            let found = self.findings.get(rule);
            // The panel has done its part, and this finding is left for the reviewers.
            let cleared = Reason::ClearedAfterRefusal;
            found.is_some_and(
                |f| matches!(f.outcome, Outcome::NeedsHuman { reason } if reason != cleared),
            )
        };
        if asks(&RuleId::R23) {
            return Disposition::HoldForAuthority;
        }

        // These reasons call the panel, although their rules are otherwise for the reviewers.
        let for_panel = [Reason::VictimForPanel, Reason::OtherOrderEnded]
            .map(|reason| Outcome::NeedsHuman { reason });
        let by_reason = self
            .findings
            .iter()
            .find(|(_, finding)| for_panel.contains(&finding.outcome))
            .map(|(rule, _)| rule);

        let escalating = RuleId::ESCALATING.iter().find(|rule| asks(rule));
        match escalating.or(by_reason) {
            Some(rule) => Disposition::Escalate { rule: *rule },
            None => Disposition::Review,
        }
    }
}

/// Returns whether the authority can correct a problem with this code, and resubmit the same
/// request.
pub(crate) fn is_correctable(code: RefusalCode) -> bool {
    matches!(
        code,
        RefusalCode::Incomplete
            | RefusalCode::ManifestErrors
            | RefusalCode::InsufficientInformation
    )
}

/// The next step for a request after the policy's rules have been applied to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disposition {
    /// The request goes to the reviewers.
    Review,
    /// The request goes to the rights panel first.
    Escalate {
        /// The first rule that requires the panel.
        rule: RuleId,
    },
    /// The request waits for the enforcing authority.
    HoldForAuthority,
    /// The request is sent back for correction.
    Incomplete {
        /// The first rule that failed with a correctable code.
        rule: RuleId,
    },
    /// The request is refused.
    Refuse {
        /// The first rule that failed with a code that is not correctable.
        rule: RuleId,
        /// The refusal code.
        code: RefusalCode,
    },
    /// The policy permits no request at all, because its quorum is invalid or it lacks a mandatory
    /// rule.
    Deny,
}
