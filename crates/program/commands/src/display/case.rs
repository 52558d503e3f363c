//! Formats the case details that reviewers need before they decide: why a request is in its current
//! state, and which other requests concern the same subjects.

use std::collections::BTreeSet;

use bailiwick_api::request::RequestSummary;
use bailiwick_client::{Cluster, related};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::case::{CaseView, RequestView};
use bailiwick_envelope::panel::PanelDecision;
use bailiwick_envelope::ticket::TicketError;
use bailiwick_policy::{RuleId, is_same_reference};
use bailiwick_types::Jurisdiction;

/// Returns display fields for a request's order, the approvers' automatic assessments, the
/// statements and the decisions.
pub(super) fn fields(case: &CaseView) -> Vec<(&'static str, String)> {
    let ticket = &case.ticket;
    let signed = match ticket.verify() {
        Ok(_) => "signed",
        Err(TicketError::Unsigned) => "not signed by the officer",
        Err(TicketError::Signature(_)) => "unverified",
    };

    let order = format!(
        "{}, {} by {}, {}, {signed}",
        ticket.instrument,
        ticket.priority.as_str(),
        ticket.officer,
        ticket.order.short()
    );
    let mut fields = vec![("order", order)];
    fields.extend(
        case.assessments
            .iter()
            .map(|said| ("assessed by", assessment(said))),
    );

    let rules: BTreeSet<RuleId> = case
        .assessments
        .iter()
        .filter_map(|said| RuleId::behind(said.disposition))
        .collect();
    for rule in rules {
        fields.push(("demanded", format!("{rule}: {}", rule.demand())));
    }

    for statement in &case.statements {
        let words = format!("{} by {}", statement.what.as_str(), statement.by);
        fields.push(("stated", words));
    }

    fields.extend(panel_votes(case));
    if let Some(due) = case.decide_by {
        fields.push(("decision due", due.to_string()));
    }
    if let Some(until) = case.secret_until() {
        let words = format!("{until}: nobody may tell the subject before then");
        fields.push(("secret until", words));
    }

    fields
}

/// Returns a display field for each vote of the rights panel.
pub(crate) fn panel_votes(case: &CaseView) -> Vec<(&'static str, String)> {
    let field = |vote: &PanelDecision| {
        let words = match vote.decision {
            Decision::Approve => "lets it continue".to_owned(),
            Decision::Refuse(code) => format!("refuses: {}", code.as_str()),
        };
        ("rights panel", format!("seat {} {words}", vote.seat))
    };
    case.panel.iter().map(field).collect()
}

/// Formats an approver's assessment, for example as `workflow 1: refuse as political_offence, R12`.
fn assessment(said: &Assessment) -> String {
    let mut words = format!("{} {}: {}", said.role, said.slot, said.disposition.as_str());
    if let AssessedDisposition::Refuse { code, .. } = said.disposition {
        words.push_str(" as ");
        words.push_str(code.as_str());
    }
    if let Some(rule) = RuleId::behind(said.disposition) {
        words.push_str(", ");
        words.push_str(rule.as_str());
    }
    words
}

/// Returns display fields for other requests that concern the same subjects or come from the same
/// order.
pub(crate) async fn related_requests(
    cluster: &Cluster,
    view: &RequestView,
) -> Vec<(&'static str, String)> {
    let name = "also asked";
    let Ok(related) = related::related_for_review(cluster, view).await else {
        return vec![(
            name,
            "unknown: the cluster does not answer at the moment".to_owned(),
        )];
    };

    let silent =
        |jurisdiction: &Jurisdiction| format!("{jurisdiction} does not answer at the moment");
    let mut fields: Vec<_> = related
        .requests
        .iter()
        .map(describe)
        .chain(related.missing.iter().map(silent))
        .map(|words| (name, words))
        .collect();
    if fields.is_empty() {
        fields.push((name, "nobody".to_owned()));
    }

    fields
}

/// Returns display fields for the other requests of the same case, from the jurisdictions that
/// answer. This is the clerk's view: only reviewers may see unrelated requests about the same
/// subjects.
pub(crate) async fn other_requests(
    cluster: &Cluster,
    view: &RequestView,
) -> Vec<(&'static str, String)> {
    let related = related::related_requests(cluster, view).await;
    related
        .unwrap_or_default()
        .requests
        .iter()
        .filter(|other| is_of_case(other, view))
        .map(|other| ("also asked", describe(other)))
        .collect()
}

fn is_of_case(other: &RequestSummary, view: &RequestView) -> bool {
    let request = &view.request;
    (other.forum, &other.authority) == (request.forum, &request.authority)
        && is_same_reference(&other.reference, &request.reference)
}

fn describe(other: &RequestSummary) -> String {
    let authority = &other.authority;
    let jurisdiction = other.jurisdiction;
    let reference = &other.reference;
    let state = other.state.as_str();
    format!(
        "{authority} in {jurisdiction}, {reference}: {state} ({})",
        other.id
    )
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::Signature;
    use bailiwick_envelope::approval::RefusalCode;
    use bailiwick_envelope::assessment::{CaseTerms, ReviewQuorum};
    use bailiwick_envelope::notice::NoticeTerms;
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, RequestId, Role, Slot, SubjectPseudonym, Timestamp};

    use super::*;

    /// Another authority may have asked about the same subject, but the clerk who handles this case
    /// has no need to know that.
    #[test]
    fn a_clerk_is_shown_requests_of_the_same_case_only() {
        let view = view_about(&[SubjectPseudonym([1; 16])]);
        let request = &view.request;
        let mut other = RequestSummary {
            id: RequestId([2; 32]),
            jurisdiction: "FR".parse().expect("a state"),
            forum: request.forum,
            authority: request.authority.clone(),
            reference: request.reference.clone(),
            state: view.state,
            count: 0,
            not_after: request.not_after,
            workflow_approvals: Vec::new(),
            legal_approvals: Vec::new(),
        };
        assert!(is_of_case(&other, &view));

        other.authority = "polizei-berlin".parse().expect("a name");
        assert!(!is_of_case(&other, &view));
        other.authority = request.authority.clone();
        other.reference = "2026/4712".to_owned();
        assert!(!is_of_case(&other, &view));
    }

    #[test]
    fn an_assessment_says_why() {
        let code = RefusalCode::PoliticalOffence;
        for (disposition, words) in [
            (AssessedDisposition::Review, "workflow 1: review"),
            (
                AssessedDisposition::Escalate { rule: 25 },
                "workflow 1: escalate, R25",
            ),
            (
                AssessedDisposition::HoldForAuthority,
                "workflow 1: hold-for-authority, R23",
            ),
            (
                AssessedDisposition::Refuse { rule: 12, code },
                "workflow 1: refuse as political_offence, R12",
            ),
            (
                AssessedDisposition::Refuse { rule: 0, code },
                "workflow 1: refuse as political_offence",
            ),
        ] {
            let said = Assessment {
                request: RequestId([1; 32]),
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                disposition,
                findings: Digest([2; 32]),
                terms: CaseTerms::default(),
                quorum: ReviewQuorum::default(),
                notice: NoticeTerms::default(),
                at: Timestamp(0),
                signature: Signature([0; 64]),
            };
            assert_eq!(assessment(&said), words);
        }
    }
}
