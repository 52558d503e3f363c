//! Previews how the rules of the issuing state's policy would judge an order, before it is entered.
//! The preview uses the desk's copy of the policy. Approvers later use their own, and the same
//! check then explains the rules that they cite.

use bailiwick_answer::Language;
use bailiwick_api::console::CaseFile;
use bailiwick_api::desk::RequestDetail;
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_order_files::{Objection, assess, assess_order};
use bailiwick_policy::emergency::allows_victim_exception;
use bailiwick_policy::vocabulary::SubjectRole;
use bailiwick_policy::{Order, OutcomeKind, Reason, RuleId};
use bailiwick_types::{Jurisdiction, Name, RequestState};

use super::draft::{DraftStatus, OrderDraft};
use super::lists::policy;
use crate::visit::Visit;
use crate::words::{advice, desk, limits, reasons, rules, typing};

/// The result of trying a policy's rules on an order before it is entered: a summary, and the rules
/// that object.
pub(super) struct RuleTrial {
    pub(super) text: String,
    pub(super) objections: Vec<RuleObjection>,
}

/// A rule that the order does not pass outright.
pub(super) struct RuleObjection {
    pub(super) name: String,
    pub(super) demand: String,
    pub(super) reason: &'static str,
    pub(super) follows: &'static str,
    pub(super) colour: &'static str,
    /// Whether the rule refuses the order, and does not leave it to a person.
    pub(super) refuses: bool,
    /// A sentence with the limit that the order exceeds.
    pub(super) limit: Option<String>,
    /// The field of the order that the rule refuses, or an empty text if no single field is at
    /// fault.
    pub(super) field: &'static str,
    /// The label of that field, and what the clerk can do about the refusal.
    pub(super) advice: Option<String>,
}

/// Checks a draft against the issuing state's rules. Returns `Ok(None)` if no rules apply to it.
/// `can_search` means that some jurisdiction allows searching for the order's phone numbers and IP
/// addresses, even if the issuing state does not.
///
/// # Errors
/// Returns the issuing state if the desk has no policy for it.
pub(super) fn try_rules(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
    can_search: bool,
) -> Result<Option<RuleTrial>, Jurisdiction> {
    if draft.is_preservation() {
        return Ok(None);
    }
    let Some(forum) = status.forum() else {
        return Ok(None);
    };

    let policy = draft.lists.policy.as_ref().ok_or(forum)?;
    let mut objections = match &status.order {
        Some(Ok((order, text))) => assess_order(order, text, policy, clock::now()),
        Some(Err(_)) => None,
        None => assess(&status.filled, policy, clock::now()),
    };

    if can_search && let Some(objections) = objections.as_mut() {
        objections.retain(|objection| {
            !matches!(
                objection.reason,
                Reason::NumberForAccount | Reason::AddressForAccount
            )
        });
    }

    let text = match &objections {
        None => visit.say(desk::UNTRIED).to_owned(),
        Some(objections) if objections.is_empty() => {
            desk::no_objection(visit.language, policy.jurisdiction().as_str())
        }
        Some(_) => desk::objections(visit.language, policy.jurisdiction().as_str()),
    };

    let objections = objections.unwrap_or_default();
    Ok(Some(RuleTrial {
        text,
        objections: objections
            .into_iter()
            .map(|objection| {
                let is_default = objection.reason == Reason::OrderExpired
                    && draft.typed_text("valid_until").is_none()
                    && status
                        .stated
                        .as_ref()
                        .is_some_and(|file| file.stated("valid_until").is_none());

                let mut described = describe_objection(visit.language, objection);
                if is_default {
                    described.reason = visit.say(typing::DEFAULT_END_PASSED);
                    described.limit = None;
                }

                described
            })
            .collect(),
    }))
}

/// Warns that an emergency about a victim gets no exception under the issuing state's policy, or
/// under that of one of the `jurisdictions` in which it would be entered. The order need not be
/// complete.
pub(super) async fn victim_warning(
    visit: &Visit,
    draft: &OrderDraft,
    status: &DraftStatus,
    jurisdictions: &[Jurisdiction],
) -> Option<&'static str> {
    let is_victim = status.whole().is_some_and(Order::is_victim_emergency)
        || status.filled.value("subject_role") == Some(SubjectRole::Victim.as_str());
    if !is_victim || !status.is_emergency() || draft.is_preservation() {
        return None;
    }

    let own = draft.lists.policy.as_ref()?;
    let chosen = status.instrument();
    let forum = status.forum()?;
    let allows = |name: &&Name| {
        chosen.as_ref().is_none_or(|chosen| chosen == *name)
            && own.sets_terms_for(forum, Some(name))
            && allows_victim_exception(own, forum, name)
    };
    let Some(instrument) = own.law()?.instruments.keys().find(allows) else {
        return Some(visit.say(advice::NO_VICTIM_EXCEPTION));
    };

    for jurisdiction in jurisdictions
        .iter()
        .filter(|jurisdiction| **jurisdiction != forum)
    {
        if let Some(Some(theirs)) = visit.optional(policy(visit, *jurisdiction).await)
            && !allows_victim_exception(&theirs, forum, instrument)
        {
            return Some(visit.say(advice::NO_VICTIM_EXCEPTION_ABROAD));
        }
    }

    None
}

fn describe_objection(language: Language, objection: Objection) -> RuleObjection {
    let (follows, colour) = match objection.code {
        Some(code) if code == RefusalCode::Incomplete.as_str() => {
            (language.of(desk::WOULD_RETURN), "no")
        }
        Some(_) => (language.of(desk::WOULD_REFUSE), "no"),
        None => (language.of(desk::WOULD_ASK), "open"),
    };

    let (field, advice) = objection
        .code
        .map(|_| advice::for_reason(language, objection.reason))
        .unzip();

    RuleObjection {
        field: field.unwrap_or_default(),
        advice,
        demand: rules::demand(language, &objection.rule, "").to_owned(),
        name: objection.rule,
        reason: reasons::reason(language, objection.reason),
        refuses: objection.code.is_some(),
        limit: limits::limit(language, objection.reason, &objection.evidence),
        follows,
        colour,
    }
}

/// Returns the question for the rights panel, if another order in the case has ended. Nothing
/// in the order itself shows that.
fn ending_question(language: Language, request: &RequestDetail) -> Option<RuleObjection> {
    let rule = RuleId::R20.as_str();
    let mut assessments = request.case.iter().flat_map(|case| &case.assessments);
    assessments
        .find(|said| said.disposition == "escalate" && said.rule.as_deref() == Some(rule))?;

    let (follows, colour) = rules::outcome(language, OutcomeKind::NeedsHuman.as_str());
    Some(RuleObjection {
        name: rule.to_owned(),
        demand: rules::demand(language, rule, "").to_owned(),
        reason: reasons::reason(language, Reason::OtherOrderEnded),
        follows,
        colour,
        refuses: false,
        limit: None,
        field: "",
        advice: None,
    })
}

/// Explains the rules under which the approvers refused or returned a request. They report only a
/// rule's number, so the order is checked again, as of its entry. Returns nothing if the visitor
/// has no access to the order or the policy.
pub(super) async fn explain_cited_rules(visit: &Visit, file: &CaseFile) -> Vec<RuleObjection> {
    let request = &file.request;
    if request.state == RequestState::Escalated {
        return Vec::from_iter(ending_question(visit.language, request));
    }

    let has_failed = matches!(
        request.state,
        RequestState::Refused | RequestState::Incomplete
    );
    if !has_failed || !visit.is_clerk() {
        return Vec::new();
    }

    let text = file.order.as_ref().and_then(|order| order.text.as_deref());
    let (Some(text), Some(case)) = (text, &request.case) else {
        return Vec::new();
    };

    let Some(Some(policy)) = visit.optional(policy(visit, request.forum).await) else {
        return Vec::new();
    };

    let is_cited = |objection: &Objection| {
        objection.code.is_some()
            && case
                .assessments
                .iter()
                .any(|said| said.rule.as_ref() == Some(&objection.rule))
    };

    Order::parse(text)
        .ok()
        .and_then(|order| assess_order(&order, text, &policy, request.received_at.0))
        .unwrap_or_default()
        .into_iter()
        .filter(is_cited)
        .map(|objection| RuleObjection {
            follows: rules::outcome(visit.language, OutcomeKind::Fail.as_str()).0,
            ..describe_objection(visit.language, objection)
        })
        .collect()
}
