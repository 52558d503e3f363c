//! Decides whether an order goes to the rights panel by its own content, whoever has records.

use bailiwick_envelope::ticket::SUBJECT_ACCESS;
use bailiwick_types::Jurisdiction;

use crate::emergency::allows_victim_exception;
use crate::european::forum_policy;
use crate::findings::IntakeFindings;
use crate::law::Safeguards;
use crate::order::Order;
use crate::origin::Origin;
use crate::policy::Policy;
use crate::reason::Reason;
use crate::vocabulary::{CaseType, Conflict};

/// Returns why rule R12 sends an order to the panel. Both the stated case type and the one that
/// follows from the offence are checked, so that neither can hide such a case.
pub(crate) fn reason_for_panel(safeguards: &Safeguards, order: &Order) -> Option<Reason> {
    let offence = order.offence.as_ref().map(|offence| &offence.code);
    // The code `other` goes with any kind of case.
    let implied = offence
        .and_then(|offence| CaseType::of_offence(offence.as_str()))
        .filter(|kind| *kind != CaseType::Other);
    let is_for_panel = |kind| safeguards.escalate_case_types.contains(&kind);
    if offence.is_some_and(|offence| safeguards.speech_offences.contains(offence)) {
        Some(Reason::SpeechOffence)
    } else if is_for_panel(order.case_type) || implied.is_some_and(is_for_panel) {
        Some(Reason::PanelDecidesCaseType)
    } else {
        safeguards
            .escalate_every_case
            .then_some(Reason::PanelDecidesForum)
    }
}

/// Returns the jurisdictions that accept an order and would send it to their panel, unless its
/// request in `lead` goes to the panel anyway, or has no policy with safeguards.
pub fn demanding_panel(
    lead: Jurisdiction,
    order: &Order,
    findings: &IntakeFindings,
    policies: &[&Policy],
) -> Vec<Jurisdiction> {
    let waives = |policy: &Policy| allows_victim_exception(policy, order.forum, &order.instrument);
    let is_forum = |policy: &Policy| policy.jurisdiction() == order.forum;
    let is_waived = order.is_victim_emergency()
        && forum_policy(policies.iter().copied(), order.forum, Some(lead)).is_some_and(waives);
    let is_lawful_here = findings
        .dual_criminality
        .is_some_and(|found| !found.custody || !found.establishment);

    let demands = |policy: &Policy| {
        policy.law().is_some_and(|law| {
            let safeguards = &law.safeguards;
            let needs_waiver = order.offence.is_none()
                || (safeguards.require_terms_violation && !order.terms_violation)
                || (safeguards.dual_criminality && is_lawful_here && !is_forum(policy));
            reason_for_panel(safeguards, order).is_some()
                || (is_waived && waives(policy) && needs_waiver)
        })
    };

    let (own, others): (Vec<&Policy>, Vec<&Policy>) = policies
        .iter()
        .partition(|policy| policy.jurisdiction() == lead || is_forum(policy));
    let is_settled = order.instrument.as_str() == SUBJECT_ACCESS
        || findings.conflict == Some(Conflict::Possible)
        || findings.protected.iter().any(|groups| !groups.is_empty())
        || own.iter().any(|policy| demands(policy))
        || own.iter().all(|policy| policy.law().is_none());

    let refusing = Origin::of_order(order).refusing(policies.iter().copied(), false);
    others
        .into_iter()
        .filter(|policy| !is_settled && demands(policy))
        .map(Policy::jurisdiction)
        .filter(|place| !refusing.contains(place))
        .collect()
}

/// Returns every reason for which these policies send an order to the panel, as far as the order
/// and the clerk's findings show it. An approver's assessment names only the first rule.
pub fn reasons_in_order(
    order: &Order,
    findings: &IntakeFindings,
    policies: &[&Policy],
) -> Vec<Reason> {
    let mut reasons = Vec::new();
    if findings.protected.iter().any(|groups| !groups.is_empty()) {
        reasons.push(Reason::SubjectMayBeProtected);
    }

    let is_lawful_here = findings
        .dual_criminality
        .is_some_and(|found| !found.custody || !found.establishment);
    for safeguards in policies.iter().filter_map(|it| Some(&it.law()?.safeguards)) {
        let needs_waiver = order.offence.is_none()
            || (safeguards.require_terms_violation && !order.terms_violation)
            || (safeguards.dual_criminality && is_lawful_here);
        let victim =
            (order.is_victim_emergency() && needs_waiver).then_some(Reason::VictimForPanel);
        for reason in reason_for_panel(safeguards, order)
            .into_iter()
            .chain(victim)
        {
            if !reasons.contains(&reason) {
                reasons.push(reason);
            }
        }
    }

    if findings.conflict == Some(Conflict::Possible) {
        reasons.push(Reason::ConflictPossible);
    }
    reasons
}
