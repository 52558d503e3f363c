//! Converts the cluster's responses to the types of the intake desk's API. The reviewers' console
//! uses the same types.

use bailiwick_answer::reply::is_wrongly_entered;
use bailiwick_api::desk::{
    AskedElsewhere, AssessmentDetail, AuthorityTitle, CaseDetail, DecisionDetail, ListedRequest,
    MemberWords, PanelDetail, RequestDetail, StatementDetail, ToSign,
};
use bailiwick_api::queue::Seat;
use bailiwick_api::request::RequestSummary;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::approval::Approval;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::case::{CaseView, PendingStep, RequestView};
use bailiwick_policy::{Register, RuleId, next_step};

use crate::comparison::awaits_comparison;

/// Converts a request to its row in a list.
pub fn listed(summary: RequestSummary) -> ListedRequest {
    ListedRequest {
        id: summary.id,
        forum: summary.forum,
        authority: summary.authority,
        reference: summary.reference,
        state: summary.state,
        count: summary.count,
        lapses: summary.not_after.into(),
    }
}

/// Converts a request to its row among the related requests of other jurisdictions.
pub fn elsewhere(summary: RequestSummary) -> AskedElsewhere {
    AskedElsewhere {
        id: summary.id,
        jurisdiction: summary.jurisdiction,
        forum: summary.forum,
        authority: summary.authority,
        reference: summary.reference,
        state: summary.state,
    }
}

/// Lists the authorities in a register with their titles.
pub fn titles(register: &Register) -> Vec<AuthorityTitle> {
    register
        .titles()
        .iter()
        .map(|(authority, title)| AuthorityTitle {
            authority: authority.clone(),
            title: title.clone(),
        })
        .collect()
}

fn decision(approval: &Approval) -> DecisionDetail {
    let statement = &approval.statement;
    DecisionDetail {
        role: statement.role,
        slot: statement.slot,
        decision: statement.decision.as_str().to_owned(),
        decided_at: statement.decided_at.into(),
    }
}

fn assessment(said: &Assessment) -> AssessmentDetail {
    let rule = RuleId::behind(said.disposition);
    AssessmentDetail {
        role: said.role,
        slot: said.slot,
        disposition: said.disposition.as_str().to_owned(),
        rule: rule.map(|rule| rule.to_string()),
        demand: rule.map(|rule| rule.demand().to_owned()),
        code: match said.disposition {
            AssessedDisposition::Refuse { code, .. } => Some(code.as_str().to_owned()),
            _ => None,
        },
    }
}

fn case(view: &CaseView) -> CaseDetail {
    let ticket = &view.ticket;
    CaseDetail {
        order: ticket.order,
        instrument: ticket.instrument.clone(),
        officer: ticket.officer.clone(),
        priority: ticket.priority.as_str().to_owned(),
        due: view.decide_by.map(Into::into),
        secret_until: view.secret_until().map(Into::into),
        assessments: view.assessments.iter().map(assessment).collect(),
        statements: view
            .statements
            .iter()
            .map(|statement| StatementDetail {
                what: statement.what.as_str().to_owned(),
                by: statement.by.clone(),
                at: statement.at.into(),
            })
            .collect(),
        panel: view
            .panel
            .iter()
            .map(|decided| PanelDetail {
                seat: decided.seat,
                decision: decided.decision.as_str().to_owned(),
            })
            .collect(),
    }
}

/// Converts a request to the form in which the desk and the console show it.
pub fn detail(view: &RequestView) -> RequestDetail {
    let request = &view.request;
    let mut steps = next_step::progress(view).steps;
    if awaits_comparison(view, &[]) {
        steps.push(PendingStep::Comparison);
    }

    let mut detail = RequestDetail {
        id: view.id,
        jurisdiction: request.jurisdiction,
        state: view.state,
        forum: request.forum,
        authority: request.authority.clone(),
        reference: request.reference.clone(),
        legal_basis: request.legal_basis.clone(),
        purpose: request.purpose,
        generation: request.generation,
        count: view.selection.count,
        phones: view.selection.phones,
        recipient: request.recipient.name.clone(),
        entered_by: request.entered_by.clone(),
        received_at: view.logged_at.into(),
        lapses: request.not_after.into(),
        waits_for: bailiwick_api::compat::waits_for(&steps),
        decisions: view.decisions.iter().map(decision).collect(),
        released: view
            .releases
            .iter()
            .map(|(role, slot, _)| Seat {
                role: *role,
                slot: *slot,
            })
            .collect(),
        not_released: view
            .member_refusals
            .iter()
            .map(|(role, slot, reason)| MemberWords {
                role: *role,
                slot: *slot,
                reason: reason.clone(),
            })
            .collect(),
        refusal: view.refusal.map(|code| code.as_str().to_owned()),
        wrongly_entered: is_wrongly_entered(view).then_some(true),
        case: view.case.as_ref().map(case),
        to_sign: ToSign {
            request: hex::encode(request.to_bytes()),
            selection: hex::encode(view.selection.to_bytes()),
            rosters: view
                .rosters
                .iter()
                .map(|roster| hex::encode(roster.to_bytes()))
                .collect(),
        },
        elsewhere: None,
        records: None,
        contact: None,
        entered_before: None,
        unsent: None,
        reply_due: None,
    };
    if next_step::missing_finding(view).is_some() {
        detail.ask_for_findings();
    }

    detail
}

/// Converts a request for a list. It lacks the objects to sign, which contain the subjects'
/// pseudonyms.
pub fn unsignable(view: &RequestView) -> RequestDetail {
    RequestDetail {
        to_sign: ToSign {
            request: String::new(),
            selection: String::new(),
            rosters: Vec::new(),
        },
        ..detail(view)
    }
}
