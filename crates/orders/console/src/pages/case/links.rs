//! Tells reviewers what their approver has found about the records that link an order's numbers and
//! addresses to accounts, and decides which further questions they must answer.

use bailiwick_answer::Language;
use bailiwick_daemon::review::links::{LinkFinding, LinkReport};
use bailiwick_envelope::request::Purpose;

use super::facts::Fact;
use crate::moments;
use crate::texts::case_links as text;

/// Returns how many questions about links follow the checklist. The date matters to a search too.
pub(in crate::pages) fn questions_asked(purpose: Purpose, links: &[LinkReport]) -> usize {
    let has_findings = links.iter().any(|link| !link.findings().is_empty());
    usize::from(purpose == Purpose::Search || !links.is_empty()) + usize::from(has_findings)
}

/// Returns the fact that lists the findings, if the request follows a search.
pub(super) fn fact(language: Language, links: &[LinkReport]) -> Option<Fact> {
    let describe = |target: &str, finding: LinkFinding| match finding {
        LinkFinding::AfterOrder(at) => {
            text::after_order(language, target, &moments::at(language, at.0))
        }
        LinkFinding::Uncovered => text::uncovered(language, target),
        LinkFinding::Suspect => text::suspect(language, target),
        LinkFinding::OtherTime => text::other_time(language, target),
        LinkFinding::LateEnd => text::late_end(language, target),
        LinkFinding::Chosen(count) => text::chosen(language, target, count),
        LinkFinding::Successive(count) => text::successive(language, target, count),
        LinkFinding::Rivals(count) => text::rivals(language, target, count),
        LinkFinding::MissingSearch => text::missing_search(language, target),
    };

    let mut values = Vec::new();
    for link in links {
        let findings = link.findings();
        if findings.is_empty() {
            values.push(text::covered(language, &link.target).into());
        }

        values.extend(
            findings
                .into_iter()
                .map(|finding| describe(&link.target, finding).into()),
        );
    }

    (!values.is_empty()).then(|| Fact {
        name: language.of(text::HEADING),
        values,
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::checklist::QUESTIONS as CHECKLIST;
    use serde_json::json;

    use super::super::{Answers, Question};
    use super::*;

    #[test]
    fn an_approval_answers_the_date_and_any_finding() {
        let link = |is_after_order| LinkReport {
            target: "203.0.113.7".to_owned(),
            stored_at: Some(bailiwick_types::Timestamp(0).into()),
            is_after_order,
            is_uncovered: is_after_order,
            is_suspect: false,
            is_other_time: false,
            has_late_end: false,
            chosen_among: 0,
            successive_holders: 0,
            rivals: 0,
            has_missing_search: false,
        };

        for (links, asked) in [(vec![], 0), (vec![link(false)], 1), (vec![link(true)], 2)] {
            assert_eq!(questions_asked(Purpose::Identify, &links), asked);
            for given in 0..=2 {
                let mut form = json!({"decision": "approve"});
                for number in 1..=CHECKLIST.len() + given {
                    form[format!("q{number}")] = "yes".into();
                }

                let answers: Answers = serde_json::from_value(form).expect("a form");
                let is_signed = matches!(
                    answers.decided(false, &Question::checklist(asked), ""),
                    Ok(Ok(_))
                );
                assert_eq!(is_signed, given >= asked, "{given} of {asked}");
            }
        }

        let shown = fact(Language::English, &[link(true)]).expect("a fact");
        assert!(shown.values[0].text.contains("on or after the order"));
    }
}
