//! The rules that protect the subject: R10 to R13, R19 and R25.

use bailiwick_envelope::approval::RefusalCode as Code;

use super::{Context, Ruling, failed, needs_human, not_applicable, passed, unknown};
use crate::case::PanelRefusal;
use crate::facts::Stage;
use crate::measurement::Measurement;
use crate::panel::reason_for_panel;
use crate::reason::Reason;
use crate::vocabulary::{Conflict, SubjectRole};

/// Checks R10: the offence's maximum sentence reaches the policy's threshold, or the policy lists
/// the offence as exempt. The threshold also applies to an emergency about a victim.
pub(super) fn offence_threshold(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let Some(minimum) = forum.terms.minimum_offence_years else {
        return passed("any offence");
    };

    let evidence = Measurement::OffenceThreshold { years: minimum }.to_string();
    match &forum.case.order.offence {
        None => failed(Code::Incomplete, Reason::OffenceMissing, evidence),
        Some(offence) if forum.terms.listed_offences.contains(&offence.code) => {
            passed("a listed offence")
        }
        Some(offence) if !offence.states_sentence && minimum > 0 => {
            failed(Code::Incomplete, Reason::SentenceNotStated, evidence)
        }
        Some(offence) if offence.maximum_years < minimum => {
            failed(Code::OffenceNotCovered, Reason::OffenceTooMinor, evidence)
        }
        Some(_) => passed(evidence),
    }
}

/// Checks R11: the conduct is also an offence in the custody jurisdiction and where the provider is
/// established, unless the policy lists the offence as exempt.
pub(super) fn dual_criminality(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    if !context.law()?.safeguards.dual_criminality {
        return not_applicable("the policy does not ask for it");
    }

    let listed = context
        .instrument
        .and_then(|instrument| instrument.terms(context.category));
    let offence = case.order.offence.as_ref();
    if let (Some(terms), Some(offence)) = (listed, offence)
        && terms.listed_offences.contains(&offence.code)
    {
        return not_applicable("a listed offence");
    }

    let evidence = "custody and establishment";
    match case.dual_criminality {
        None => Err(unknown(Reason::DualCriminalityNotLookedUp, evidence)),
        Some(found) if found.custody && found.establishment => passed(evidence),
        Some(_) => {
            context.failed_unless_victim(Code::OffenceNotCovered, Reason::NoOffenceHere, evidence)
        }
    }
}

/// Checks R12: the offence is not one that the policy refuses. Offences of speech or politics go to
/// the rights panel. So does an order's lead, if another accepting jurisdiction would send it
/// there.
pub(super) fn speech_or_political(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let safeguards = &context.law()?.safeguards;
    let evidence = format!("case type {}", case.order.case_type);
    let offence = case.order.offence.as_ref().map(|offence| &offence.code);

    // With the exception, R09 sends an order without an offence to the rights panel.
    if offence.is_none() && !context.has_victim_exception {
        return failed(Code::Incomplete, Reason::OffenceMissing, evidence);
    }
    if let Some(code) = offence.and_then(|offence| safeguards.refused_offences.get(offence)) {
        return failed(*code, Reason::OffenceNeverAnswered, evidence);
    }

    let elsewhere = case.needs_panel_elsewhere.then_some(Reason::PanelElsewhere);
    match reason_for_panel(safeguards, &case.order).or(elsewhere) {
        Some(reason) => context.escalated(reason, evidence),
        None => passed(evidence),
    }
}

/// Checks R13: the subject is a suspect, and the conduct breaks the terms of service, each only if
/// the policy requires it.
pub(super) fn subject_is_suspect(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let safeguards = &context.law()?.safeguards;
    let role = case.order.subject_role;
    let evidence = format!("subject is {role}");
    if safeguards.require_terms_violation && !case.order.terms_violation {
        return context.failed_unless_victim(
            Code::OffenceNotCovered,
            Reason::NoTermsViolation,
            &evidence,
        );
    }

    if !safeguards.require_suspect {
        return not_applicable("the policy does not ask for it");
    }

    match role {
        SubjectRole::Suspect | SubjectRole::Accused => passed(evidence),
        SubjectRole::Convicted => context.reviewed(Reason::SubjectConvicted, evidence),
        SubjectRole::Victim if Context::is_emergency(case) => {
            context.reviewed(Reason::SubjectIsVictim, evidence)
        }
        SubjectRole::Victim | SubjectRole::Witness => {
            failed(Code::NotSuspect, Reason::SubjectNotSuspect, evidence)
        }
        SubjectRole::Unstated => {
            let reason = Reason::SubjectRoleMissing;
            failed(Code::InsufficientInformation, reason, evidence)
        }
    }
}

/// Checks R19: no third country's law forbids the disclosure. A possible conflict goes to the
/// rights panel.
pub(super) fn no_conflict(context: &Context<'_>) -> Ruling {
    let evidence = "third countries' law";
    match context.case()?.conflict {
        Some(Conflict::None) => passed(evidence),
        Some(Conflict::Confirmed) => failed(Code::ConflictOfLaw, Reason::ConflictOfLaw, evidence),
        Some(Conflict::Possible) => context.escalated(Reason::ConflictPossible, evidence),
        None => Err(unknown(Reason::ConflictNotLookedUp, evidence)),
    }
}

/// Checks R25: a request about a protected subject, such as a journalist, lawyer, member of
/// parliament, refugee or NGO, goes to the rights panel. The rule's result does not say which
/// protection applies.
///
/// So does a request about a subject of one that the panel refused, whatever the clerk has found. A
/// user's request for their own data is exempt from that.
pub(super) fn protected_subject(context: &Context<'_>) -> Ruling {
    let evidence = "markers looked at";
    let case = context.case()?;
    let was_refused = match case.panel_refusal {
        Some(PanelRefusal::BeforeApproval) => true,
        // An approved request can no longer go to the panel.
        Some(PanelRefusal::AfterApproval) => context.facts.stage == Stage::Intake,
        None => false,
    };

    match &case.protected {
        None => Err(unknown(Reason::ProtectionNotLookedUp, "no markers")),
        Some(_) if was_refused && !context.is_subject_access() => {
            if context.panel_cleared() {
                context.reviewed(Reason::ClearedAfterRefusal, evidence)
            } else {
                needs_human(Reason::PanelRefusedBefore, evidence)
            }
        }
        Some(found) if found.is_empty() => passed(evidence),
        Some(_) => context.escalated(Reason::SubjectMayBeProtected, evidence),
    }
}
