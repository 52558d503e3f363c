//! The translated plain-language descriptions of the policy rules and of their outcomes. The
//! reasons why a rule fails are in [`super::reasons`], and its limits in [`super::limits`].

use std::collections::BTreeSet;

use bailiwick_answer::Language;
use bailiwick_api::desk::RequestDetail;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_policy::{Disposition, OutcomeKind, RuleId};
use bailiwick_types::RequestState;

use super::{Text, codes};
use crate::texts::rules::*;

/// Describes the requirement of a rule. For an unknown rule, returns the approver's own
/// description, `words`.
pub(crate) fn demand<'a>(language: Language, rule: &str, words: &'a str) -> &'a str {
    let rule: Result<RuleId, _> = rule.parse();
    rule.map_or(words, |rule| language.of(demand_text(rule)))
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn demand_text(rule: RuleId) -> Text {
    match rule {
        RuleId::R01 => DEMAND_R01,
        RuleId::R02 => DEMAND_R02,
        RuleId::R03 => DEMAND_R03,
        RuleId::R04 => DEMAND_R04,
        RuleId::R05 => DEMAND_R05,
        RuleId::R06 => DEMAND_R06,
        RuleId::R07 => DEMAND_R07,
        RuleId::R08 => DEMAND_R08,
        RuleId::R09 => DEMAND_R09,
        RuleId::R10 => DEMAND_R10,
        RuleId::R11 => DEMAND_R11,
        RuleId::R12 => DEMAND_R12,
        RuleId::R13 => DEMAND_R13,
        RuleId::R14 => DEMAND_R14,
        RuleId::R15 => DEMAND_R15,
        RuleId::R16 => DEMAND_R16,
        RuleId::R17 => DEMAND_R17,
        RuleId::R18 => DEMAND_R18,
        RuleId::R19 => DEMAND_R19,
        RuleId::R20 => DEMAND_R20,
        RuleId::R21 => DEMAND_R21,
        RuleId::R22 => DEMAND_R22,
        RuleId::R23 => DEMAND_R23,
        RuleId::R24 => DEMAND_R24,
        RuleId::R25 => DEMAND_R25,
        RuleId::R26 => DEMAND_R26,
        RuleId::R27 => DEMAND_R27,
        RuleId::R28 => DEMAND_R28,
        RuleId::R29 => DEMAND_R29,
        RuleId::R30 => DEMAND_R30,
    }
}

/// Says in a few words why a request was refused. If approvers refused it, this is the failure of
/// the rule that they cite, because several rules share a code. If people did, it has
/// the code of each.
pub(crate) fn refusal_of_request(language: Language, request: &RequestDetail) -> Option<String> {
    let code = request.refusal.as_deref()?;
    let rule = request
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| said.code.as_deref() == Some(code))
        .filter_map(|said| said.rule.as_deref())
        .min();
    let reviews = request.decisions.iter().map(|said| &said.decision);
    let votes = request.case.iter().flat_map(|case| &case.panel);
    let voted: BTreeSet<RefusalCode> = reviews
        .chain(votes.map(|vote| &vote.decision))
        .filter_map(|word| RefusalCode::from_word(word))
        .collect();
    if rule.is_some() || !voted.iter().any(|voted| voted.as_str() == code) {
        return Some(refusal(language, rule, code).to_owned());
    }

    let describe = |code| codes::refusal_of(language, code);
    let reasons: Vec<&str> = voted.into_iter().map(describe).collect();
    Some(reasons.join("; "))
}

/// Says in a few words why a rule refuses with `code`.
fn refusal<'a>(language: Language, rule: Option<&str>, code: &'a str) -> &'a str {
    rule.and_then(|rule| rule.parse::<RuleId>().ok())
        .zip(RefusalCode::from_word(code))
        .and_then(|(rule, code)| failure(rule, code))
        .map_or(codes::refusal(language, code), |texts| language.of(texts))
}

/// Describes a rule's failure, if the description of its code would be vague or untrue.
fn failure(rule: RuleId, code: RefusalCode) -> Option<Text> {
    use RefusalCode as Code;

    Some(match (rule, code) {
        (RuleId::R01, Code::InvalidIssuingAuthority) => FAILURE_R01_INVALID_ISSUING_AUTHORITY,
        (RuleId::R04, Code::ServiceNotCovered) => FAILURE_R04_SERVICE_NOT_COVERED,
        (RuleId::R06, Code::InvalidIssuingAuthority) => FAILURE_R06_INVALID_ISSUING_AUTHORITY,
        (RuleId::R06, Code::Authenticity) => FAILURE_R06_AUTHENTICITY,
        (RuleId::R10, Code::OffenceNotCovered) => FAILURE_R10_OFFENCE_NOT_COVERED,
        (RuleId::R11, Code::OffenceNotCovered) => FAILURE_R11_OFFENCE_NOT_COVERED,
        (RuleId::R12, _) => FAILURE_R12,
        (RuleId::R13, Code::OffenceNotCovered) => FAILURE_R13_OFFENCE_NOT_COVERED,
        (RuleId::R15, Code::Overbroad) => FAILURE_R15_OVERBROAD,
        (RuleId::R17, Code::ServiceNotCovered) => FAILURE_R17_SERVICE_NOT_COVERED,
        (RuleId::R21, Code::Authenticity) => FAILURE_R21_AUTHENTICITY,
        (RuleId::R22, Code::InvalidIssuingAuthority) => FAILURE_R22_INVALID_ISSUING_AUTHORITY,
        (RuleId::R29, Code::Authenticity) => FAILURE_R29_AUTHENTICITY,
        (RuleId::R30, Code::Authenticity) => FAILURE_R30_AUTHENTICITY,
        _ => return None,
    })
}

/// Returns whether a rule with this outcome lets the request pass.
pub(crate) fn lets_pass(outcome: &str) -> bool {
    matches!(
        OutcomeKind::from_word(outcome),
        Some(OutcomeKind::Pass | OutcomeKind::NotApplicable)
    )
}

/// Returns the display text and CSS class for a rule's outcome. An unknown outcome is shown as
/// needing the reviewer's judgement.
pub(crate) fn outcome(language: Language, outcome: &str) -> (&'static str, &'static str) {
    let (texts, colour) = match OutcomeKind::from_word(outcome) {
        Some(OutcomeKind::Pass) => (OUTCOME_PASS, "yes"),
        Some(OutcomeKind::NotApplicable) => (OUTCOME_NOT_APPLICABLE, ""),
        Some(OutcomeKind::Fail) => (OUTCOME_FAIL, "no"),
        Some(OutcomeKind::NeedsHuman) | None => (OUTCOME_NEEDS_HUMAN, "open"),
    };
    (language.of(texts), colour)
}

/// Translates a policy's overall result, as the approver reports it. An unknown result stays in
/// English.
pub(crate) fn follows(language: Language, text: &str) -> String {
    let (word, rule, code) = match Disposition::parse(text) {
        Some(Disposition::Review) => ("review", None, None),
        Some(Disposition::Escalate { rule }) => ("escalate", Some(rule), None),
        Some(Disposition::HoldForAuthority) => ("hold-for-authority", None, None),
        Some(Disposition::Incomplete { rule }) => ("incomplete", Some(rule), None),
        Some(Disposition::Refuse { rule, code }) => ("refuse", Some(rule), Some(code.as_str())),
        Some(Disposition::Deny) => ("deny", None, None),
        None => return text.to_owned(),
    };
    disposition(language, word, rule.map(RuleId::as_str), code)
}

/// Describes an approver's automatic assessment of a request, with the rule behind it and any
/// refusal code.
pub(crate) fn disposition(
    language: Language,
    word: &str,
    rule: Option<&str>,
    code: Option<&str>,
) -> String {
    let text = match word {
        "review" => language.of(DISPOSITION_REVIEW),
        "escalate" => language.of(DISPOSITION_ESCALATE),
        "hold-for-authority" => codes::state(language, RequestState::HeldForAuthority).meaning,
        "incomplete" => codes::state(language, RequestState::Incomplete).meaning,
        "refuse" => language.of(DISPOSITION_REFUSE),
        "deny" => language.of(DISPOSITION_DENY),
        other => return other.to_owned(),
    };

    let reasons: Vec<&str> = code
        .map(|code| refusal(language, rule, code))
        .into_iter()
        .chain(rule)
        .collect();
    if reasons.is_empty() {
        text.to_owned()
    } else {
        format!("{} ({}).", text.trim_end_matches('.'), reasons.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_rule_has_words_in_each_language() {
        for rule in RuleId::ALL {
            let said = Language::ALL.map(|language| demand(language, rule.as_str(), "unknown"));
            let [english, french, german] = said;
            assert!(english != french && english != german && french != german);
            assert_ne!(english, "unknown");
        }
        assert_eq!(demand(Language::French, "R99", "as it is"), "as it is");
    }

    #[test]
    fn what_follows_is_read_from_the_approvers_words() {
        let rule = RuleId::R16;
        let code = RefusalCode::Overbroad;
        for (said, words) in [
            (Disposition::Review, "The committees can decide."),
            (
                Disposition::Escalate { rule },
                "The rights panel decides first (R16).",
            ),
            (
                Disposition::HoldForAuthority,
                "The enforcing authority can still object.",
            ),
            (
                Disposition::Incomplete { rule },
                "Something must be added or corrected, or the authority called back (R16).",
            ),
            (
                Disposition::Refuse { rule, code },
                "The request must be refused (it asks for too much, R16).",
            ),
            (
                Disposition::Deny,
                "The policy is not complete, and permits nothing.",
            ),
        ] {
            assert_eq!(follows(Language::English, &said.to_string()), words);
        }
    }

    #[test]
    fn a_refusal_is_described_by_the_rule_that_failed() {
        use bailiwick_api::desk::AssessmentDetail;
        use bailiwick_types::{Role, Slot};

        let offence = "offence_not_covered";
        for (rule, code, said) in [
            (None, offence, "does not justify"),
            (Some("R10"), offence, "not serious enough"),
            (Some("R11"), offence, "where the records are kept"),
            (Some("R13"), offence, "terms of service"),
            (Some("R30"), "authenticity", "recipient"),
        ] {
            let mut request = crate::testing::request();
            request.refusal = Some(code.to_owned());
            let case = request.case.as_mut().expect("a ticket");
            case.assessments.push(AssessmentDetail {
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                disposition: "refuse".to_owned(),
                rule: rule.map(str::to_owned),
                demand: None,
                code: Some(code.to_owned()),
            });

            let text = refusal_of_request(Language::English, &request).expect("a reason");
            assert!(text.contains(said), "{rule:?}: {text}");
        }
    }

    #[test]
    fn a_rules_explanation_names_each_of_its_conditions() {
        for (rule, words) in [
            ("R07", ["in force", "en vigueur", "in Kraft"]),
            ("R11", ["established", "établis", "Sitz"]),
            (
                "R13",
                [
                    "terms of service",
                    "conditions d'utilisation",
                    "Nutzungsbedingungen",
                ],
            ),
            ("R16", ["records", "données", "Datensätze"]),
            ("R21", ["daily limit", "limite quotidienne", "Tagesgrenze"]),
        ] {
            for language in Language::ALL {
                let said = demand(language, rule, "");
                assert!(said.contains(language.of(words)), "{said}");
            }
        }
    }
}
