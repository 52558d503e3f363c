//! Builds the parts of a case's page that show the results of the policy's rules, and earlier
//! related requests.

use bailiwick_answer::Language;
use bailiwick_api::console::{CaseFile, PolicySheet, RuleSheet};
use bailiwick_api::desk::AskedElsewhere;
use bailiwick_policy::{Disposition, Reason};
use bailiwick_types::RequestState;

use super::agenda::{rule_question, rule_results};
use super::questions::Question;
use crate::Console;
use crate::words::{case, cases, codes, limits, reasons, rules};

/// The results of checking an order against one policy.
pub(super) struct Policy {
    pub(super) heading: String,
    pub(super) follows: String,
    /// The policy's rules that the order did not pass.
    pub(super) open: Vec<Rule>,
    /// A sentence that says how many rules passed.
    pub(super) met: String,
    pub(super) passed: Vec<Rule>,
}

/// The result of checking an order against one rule of a policy, formatted for display.
pub(super) struct Rule {
    pub(super) name: String,
    pub(super) colour: &'static str,
    pub(super) outcome: &'static str,
    pub(super) demand: String,
    pub(super) reason: Option<reasons::LocalisedReason>,
    /// A sentence with the limit that the order exceeds.
    pub(super) limit: Option<String>,
    /// The values that the rule checked. They exist only in English, so other pages lack them.
    pub(super) evidence: Option<String>,
}

/// Builds the rule results of each policy that applies to a case.
pub(super) fn policies(language: Language, file: &CaseFile) -> Vec<Policy> {
    file.order
        .iter()
        .flat_map(|order| &order.policies)
        .map(|sheet| policy(language, file.request.state, sheet))
        .collect()
}

fn policy(language: Language, state: RequestState, sheet: &PolicySheet) -> Policy {
    let passes = |rule: &&RuleSheet| rules::lets_pass(&rule.outcome);
    let (passed, open): (Vec<&RuleSheet>, Vec<&RuleSheet>) = sheet.rules.iter().partition(passes);
    let lines = |sheets: &[&RuleSheet]| -> Vec<Rule> {
        sheets.iter().map(|sheet| rule(language, sheet)).collect()
    };

    Policy {
        heading: case::policy_of(language, sheet.jurisdiction.as_str()),
        follows: match (state, Disposition::parse(&sheet.follows)) {
            // This policy's rules let the request pass, but a reviewer or another policy has
            // escalated it to the rights panel.
            (RequestState::Escalated, Some(Disposition::Review)) => {
                rules::disposition(language, "escalate", None, None)
            }
            (_, Some(Disposition::Review)) if state != RequestState::InReview => {
                language.of(cases::NO_OBJECTION).to_owned()
            }
            // The request has moved on, so the rules no longer say what comes next.
            (_, follows)
                if !state.is_pending() && !matches!(follows, Some(Disposition::Refuse { .. })) =>
            {
                String::new()
            }
            _ => rules::follows(language, &sheet.follows),
        },
        met: case::met(language, passed.len()),
        open: lines(&open),
        passed: lines(&passed),
    }
}

fn rule(language: Language, sheet: &RuleSheet) -> Rule {
    let (outcome, colour) = rules::outcome(language, &sheet.outcome);
    Rule {
        name: sheet.rule.clone(),
        colour,
        outcome,
        demand: rules::demand(language, &sheet.rule, &sheet.demand).to_owned(),
        reason: sheet
            .reason
            .as_deref()
            .map(|words| reasons::translate(language, words)),
        limit: sheet
            .reason
            .as_deref()
            .and_then(Reason::from_word)
            .and_then(|reason| limits::limit(language, reason, &sheet.evidence)),
        evidence: (language == Language::English).then(|| sheet.evidence.clone()),
    }
}

/// Returns whether the rules were checked, and leave the decision to the committees.
pub(super) fn is_for_committees(file: &CaseFile) -> bool {
    let is_review = |sheet: &PolicySheet| {
        matches!(
            Disposition::parse(&sheet.follows),
            Some(Disposition::Review)
        )
    };
    file.order
        .as_ref()
        .is_some_and(|order| !order.policies.is_empty() && order.policies.iter().all(is_review))
}

/// Returns the requirement and any limit of the rules whose finding `question` asks about.
pub(super) fn details(language: Language, file: &CaseFile, question: Question) -> Vec<String> {
    let mut lines: Vec<String> = rule_results(file)
        .filter(|sheet| rule_question(sheet) == Some(question))
        .map(|sheet| {
            let found = rule(language, sheet);
            let unknown = if matches!(question, Question::Rule(_)) {
                None
            } else {
                found.reason
            };
            let demand = format!(
                "{}. {} {}",
                found.name,
                language.of(cases::REQUIRES),
                found.demand
            );
            let parts = [unknown.map(|reason| reason.text), found.limit, Some(demand)];
            parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
        })
        .collect();
    lines.dedup();

    lines
}

/// A request as it is displayed in a list.
pub(in crate::pages) struct ListedRequest {
    pub(in crate::pages) link: String,
    pub(in crate::pages) authority: String,
    pub(in crate::pages) reference: String,
    pub(in crate::pages) jurisdiction: String,
    pub(in crate::pages) state: &'static str,
}

/// Lists earlier requests about the same subjects or from the same order.
pub(super) fn earlier(
    console: &Console,
    language: Language,
    file: &CaseFile,
) -> Vec<ListedRequest> {
    let other = |asked: &AskedElsewhere| ListedRequest {
        link: console.address(&format!("/cases/{}/{}", asked.jurisdiction, asked.id)),
        authority: console.authority(&asked.authority),
        reference: asked.reference.clone(),
        jurisdiction: asked.jurisdiction.to_string(),
        state: codes::state(language, asked.state).name,
    };
    file.earlier.iter().map(other).collect()
}
