//! Finds every reason for which the rights panel is asked about a request.
//!
//! An approver's assessment names only the first rule that calls for the panel. The other reasons
//! come from the order, the clerk's findings, the request's history and the earlier requests.
//!
//! # Security
//! Only the request's own jurisdiction is asked, so the result says nothing about other parts of
//! the order. It informs people, and has no effect on a release.

use std::collections::BTreeSet;

use bailiwick_api::cases::CaseEvent;
use bailiwick_api::desk::OfRequest;
use bailiwick_api::referral::{EarlierEnding, EarlierRefusal, Referral};
use bailiwick_client::intake::{find_requests, read_request};
use bailiwick_client::{CallFailure, Cluster};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::panel::reasons_in_order;
use bailiwick_policy::{IntakeFindings, Order, Policy, Reason, RuleId, is_same_reference};
use bailiwick_types::Timestamp;
use futures::future::BoxFuture;

use super::history::{self, Signers, is_dispute};
use crate::same_case::{others_of_case, shares_subject};

/// An order as a clerk has entered it. Only the desk at which that happened can read it.
#[derive(Clone, Copy)]
pub struct EnteredOrder<'a> {
    /// The order.
    pub order: &'a Order,
    /// The clerk's findings.
    pub findings: &'a IntakeFindings,
    /// The policies of the custody jurisdiction and of the authority's state.
    pub policies: &'a [&'a Policy],
    /// When a clerk last recorded a withdrawal in the order's case. The withdrawn order may have no
    /// request from which the vaults could tell.
    pub withdrawn_at: Option<Timestamp>,
}

/// Reads why a request is before the rights panel.
///
/// # Errors
/// Returns [`CallFailure`] if the request's history cannot be read.
pub fn read<'a>(
    cluster: &'a Cluster,
    view: &'a RequestView,
    signers: &'a Signers,
    entered: Option<EnteredOrder<'a>>,
) -> BoxFuture<'a, Result<Referral, CallFailure>> {
    Box::pin(async move {
        let request = OfRequest {
            jurisdiction: view.request.jurisdiction,
            request: view.id,
        };
        let events = history::events(cluster, request, signers).await?;
        let (others, is_whole) = read_others(cluster, view).await.unwrap_or_default();
        Ok(Referral {
            lacks_requests: !is_whole,
            ..explain(view, entered, &others, &events)
        })
    })
}

/// Reads the other requests of the same case, and the ended ones about the same subjects. Also
/// returns whether the vaults have listed all of them.
async fn read_others(
    cluster: &Cluster,
    view: &RequestView,
) -> Result<(Vec<RequestView>, bool), CallFailure> {
    let here = view.request.jurisdiction;
    let subjects = view.request.scope.iter().map(|line| line.subject).collect();
    let about_subjects = find_requests(cluster, here, subjects, None).await?;
    let of_case = others_of_case(cluster, here, view).await?;

    let mut ids = BTreeSet::new();
    ids.extend(of_case.requests.iter().map(|other| other.id));
    for other in &about_subjects.requests {
        if other.state.is_end() {
            ids.insert(other.id);
        }
    }

    let mut others = Vec::new();
    for id in ids {
        others.push(read_request(cluster, here, id).await?);
    }
    Ok((others, !about_subjects.more && !of_case.more))
}

/// Says why a request is before the panel, given `others` of its jurisdiction and its history.
pub fn explain(
    view: &RequestView,
    entered: Option<EnteredOrder<'_>>,
    others: &[RequestView],
    events: &[CaseEvent],
) -> Referral {
    let mut earlier: Vec<&RequestView> = others.iter().collect();
    earlier.sort_by_key(|other| other.logged_at);
    let refusals: Vec<EarlierRefusal> = earlier
        .iter()
        .copied()
        .filter(|other| {
            other.logged_at <= view.logged_at && shares_subject(&view.request, &other.request)
        })
        .filter_map(panel_refusal)
        .collect();

    let order = entered.map(|entered| entered.order);
    let mut found = entered
        .map(|entered| reasons_in_order(entered.order, entered.findings, entered.policies))
        .unwrap_or_default();
    if !refusals.is_empty() {
        found.insert(0, Reason::PanelRefusedBefore);
    }
    let follows_withdrawal =
        entered.is_some_and(|entered| Some(entered.order.issued_at) <= entered.withdrawn_at);
    let endings: Vec<EarlierEnding> = earlier
        .iter()
        .filter_map(|other| ending_in_case(view, order, other))
        .collect();
    if follows_withdrawal || !endings.is_empty() {
        found.push(Reason::OtherOrderEnded);
    }

    let mut reasons: Vec<String> = found
        .iter()
        .map(|reason| reason.as_str().to_owned())
        .collect();
    let cited: BTreeSet<RuleId> = view
        .case
        .iter()
        .flat_map(|case| &case.assessments)
        .filter(|said| matches!(said.disposition, AssessedDisposition::Escalate { .. }))
        .filter_map(|said| RuleId::behind(said.disposition))
        .collect();
    for rule in cited {
        for reason in reasons_of_rule(rule, view, &found, entered.is_some()) {
            if !reasons.iter().any(|known| known == reason) {
                reasons.push(reason.to_owned());
            }
        }
    }

    Referral {
        reasons,
        protected: entered
            .iter()
            .flat_map(|entered| entered.findings.protected.iter().flatten())
            .map(|group| group.as_str().to_owned())
            .collect(),
        conduct: order.and_then(|order| Some(order.offence.as_ref()?.label.clone())),
        refusals,
        endings,
        events: events
            .iter()
            .filter(|event| is_dispute(event, events))
            .cloned()
            .collect(),
        lacks_order: entered.is_none(),
        lacks_requests: false,
    }
}

/// Returns what a rule that approvers have cited adds to the reasons that were `found`.
fn reasons_of_rule(
    rule: RuleId,
    view: &RequestView,
    found: &[Reason],
    has_order: bool,
) -> Vec<&'static str> {
    let has_any = |reasons: &[Reason]| reasons.iter().any(|reason| found.contains(reason));
    let ticket = view.case.as_ref().map(|case| &case.ticket);
    let by_offence = [
        Reason::SpeechOffence,
        Reason::PanelDecidesCaseType,
        Reason::PanelDecidesForum,
    ];

    let reason = match rule {
        RuleId::R12 if has_any(&by_offence) => None,
        RuleId::R12 if has_order => Some(Reason::PanelElsewhere.as_str()),
        RuleId::R19 => Some(Reason::ConflictPossible.as_str()),
        RuleId::R20 => Some(Reason::OtherOrderEnded.as_str()),
        RuleId::R21 if ticket.is_some_and(|ticket| ticket.signature.is_some()) => {
            Some(Reason::FirstOrderIsEmergency.as_str())
        }
        RuleId::R21 => Some(Reason::EmergencyByCallBack.as_str()),
        RuleId::R25 if has_any(&[Reason::PanelRefusedBefore, Reason::SubjectMayBeProtected]) => {
            None
        }
        RuleId::R25 if has_order => Some(Reason::PanelRefusedBefore.as_str()),
        RuleId::R09 | RuleId::R11 | RuleId::R13 => Some(Reason::VictimForPanel.as_str()),
        _ => Some(rule.as_str()),
    };

    // These rules come before R21, and only an approver knows an officer's earlier orders.
    let may_hide_emergency = matches!(rule, RuleId::R12 | RuleId::R19)
        && ticket.is_some_and(|ticket| ticket.priority == TicketPriority::Emergency);
    let emergency = may_hide_emergency.then_some(RuleId::R21.as_str());
    reason.into_iter().chain(emergency).collect()
}

/// Describes the panel's refusal of a request. As for rule R25, one vote is enough if the request
/// ended before the panel had consented.
fn panel_refusal(view: &RequestView) -> Option<EarlierRefusal> {
    let case = view.case.as_ref()?;
    let against = || {
        case.panel
            .iter()
            .filter(|vote| vote.decision != Decision::Approve)
    };
    let at = against().map(|vote| vote.at).max()?;
    let codes: BTreeSet<&str> = against().map(|vote| vote.decision.as_str()).collect();

    (view.state.is_end() && case.has_panel()).then(|| EarlierRefusal {
        authority: view.request.authority.clone(),
        reference: view.request.reference.clone(),
        at: at.into(),
        codes: codes.into_iter().map(str::to_owned).collect(),
    })
}

/// Describes the ending of the order of `other`, if that is of the same case as `view` and has ended
/// since `order` was issued. If that time is not known, any ending counts.
fn ending_in_case(
    view: &RequestView,
    order: Option<&Order>,
    other: &RequestView,
) -> Option<EarlierEnding> {
    let is_of_case = other.request.authority == view.request.authority
        && is_same_reference(&other.request.reference, &view.request.reference);
    let latest = other
        .case
        .iter()
        .flat_map(|case| &case.statements)
        .rfind(|said| said.what.ends_order() || said.what == Stated::Reinstated)?;
    let is_since_issue = order.is_none_or(|order| order.issued_at <= latest.at);

    (is_of_case && is_since_issue && latest.what.ends_order()).then(|| EarlierEnding {
        entered_at: other.logged_at.into(),
        what: latest.what.as_str().to_owned(),
        by: latest.by.clone(),
        at: latest.at.into(),
    })
}
