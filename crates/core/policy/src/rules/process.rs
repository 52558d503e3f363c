//! Rules R20 to R24 and R27, which check the procedure around a request: duplicates, emergencies,
//! notifications and holds.

use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_types::{Category, Minute};

use super::order::{is_sealed, is_transcribed};
use super::{Context, Ruling, failed, needs_human, not_applicable, passed, unknown};
use crate::arrival::EntryDelay;
use crate::case::{CaseFacts, EarlierFact, Ending, EnforcingAnswer, NoticeFact};
use crate::deadline::hours;
use crate::facts::Stage;
use crate::measurement::Measurement;
use crate::reason::Reason;
use crate::vocabulary::Party;

/// Checks R20. The first row that matches decides:
///
/// | The log has | Result |
/// |---|---|
/// | an ending of this order, or an objection to it that the request repeats | refused |
/// | open or answered requests for this case and scope, and no retraction since | duplicate |
/// | any other ending in this case since the order was issued | rights panel, if the policy has one |
/// | any other request for these documents or subjects | reviewers |
pub(super) fn not_answered_before(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let request = context.facts.request;
    let Some(earlier) = &case.earlier else {
        return Err(unknown(Reason::EarlierNotLookedUp, "none"));
    };

    let evidence = format!("{} earlier requests", earlier.len());
    let lines_of = |counts: fn(&EarlierFact) -> bool| -> Vec<&ScopeLine> {
        earlier
            .iter()
            .filter(|previous| {
                counts(previous)
                    && previous.authority == request.authority
                    && is_same_reference(&previous.reference, &request.reference)
            })
            .flat_map(|previous| &previous.scope)
            .collect()
    };

    let asked: Vec<&ScopeLine> = request.scope.iter().collect();

    let ends_request = |previous: &EarlierFact| match previous.ending {
        Some(Ending::SameOrder) => true,
        Some(Ending::Objection) => previous.scope.iter().all(|line| {
            // The current number and the last address are the same demand in every minute.
            let has_no_period = match line.categories[..] {
                [Category::Phone] => case.order.scope.is_current,
                _ => previous.is_for_last_address && request.asks_for_last_address(),
            };
            let is_alike =
                |own: &&ScopeLine| own.subject == line.subject && own.categories == line.categories;
            is_covered(line, &asked) || (has_no_period && asked.iter().any(is_alike))
        }),
        Some(Ending::SameCase) | None => false,
    };
    if earlier.iter().any(ends_request) {
        return failed(Code::Duplicate, Reason::OrderEnded, evidence);
    }

    let repeats = |counts: fn(&EarlierFact) -> bool| {
        let known = lines_of(counts);
        !known.is_empty() && request.scope.iter().all(|line| is_covered(line, &known))
    };
    if repeats(|previous| previous.answered) {
        return failed(Code::Duplicate, Reason::AnsweredBefore, evidence);
    }

    // Only a person who knows of the ending can tell an ended order that was typed again from one
    // that replaces it.
    if earlier.iter().any(|previous| previous.ending.is_some()) {
        let has_panel = context.policy.quorum().rights_panel.is_some();
        let code = Code::InsufficientInformation;
        return match (has_panel, context.facts.stage) {
            _ if context.panel_cleared() => context.reviewed(Reason::EndingCleared, evidence),
            (true, Stage::Intake) => needs_human(Reason::OtherOrderEnded, evidence),
            (true, Stage::Release) => failed(code, Reason::EndedAfterEntry, evidence),
            (false, _) if case.is_decided_before_ending => {
                failed(code, Reason::EndedAfterApproval, evidence)
            }
            (false, _) => context.reviewed(Reason::EndingForReviewers, evidence),
        };
    }

    if repeats(|previous| previous.may_be_repeated) {
        return context.reviewed(Reason::RepeatedAfterRetraction, evidence);
    }

    let is_asked = |line: &ScopeLine| request.scope.iter().any(|own| own.subject == line.subject);
    let shares_subject = |previous: &EarlierFact| previous.scope.iter().any(is_asked);
    let last_addresses = earlier
        .iter()
        .filter(|previous| previous.is_for_last_address && shares_subject(previous))
        .count();

    let shopped = earlier
        .iter()
        .any(|previous| previous.documents == request.documents || shares_subject(previous));
    if last_addresses > 0 && request.asks_for_last_address() {
        let evidence = format!("{evidence}, {last_addresses} for the last address");
        context.reviewed(Reason::LastAddressAskedBefore, evidence)
    } else if shopped {
        context.reviewed(Reason::AskedElsewhere, evidence)
    } else {
        passed(evidence)
    }
}

/// Returns whether two references name the same case, ignoring separators and letter case.
pub fn is_same_reference(first: &str, other: &str) -> bool {
    let parts = |text: &str| -> Vec<String> {
        text.split(|c: char| !c.is_alphanumeric())
            .filter(|part| !part.is_empty())
            .map(str::to_lowercase)
            .collect()
    };
    first == other || (!parts(first).is_empty() && parts(first) == parts(other))
}

/// Returns whether the `known` scope lines together cover all of `asked`.
fn is_covered(asked: &ScopeLine, known: &[&ScopeLine]) -> bool {
    asked.categories.iter().all(|category| {
        let mut windows: Vec<(Minute, Minute)> = known
            .iter()
            .filter(|line| line.subject == asked.subject && line.categories.contains(category))
            .map(|line| (line.from, line.to))
            .collect();
        windows.sort();

        let covered = windows.into_iter().fold(asked.from, |covered, (from, to)| {
            if from <= covered {
                covered.max(to)
            } else {
                covered
            }
        });
        covered >= asked.to
    })
}

/// Checks R21: an emergency states a threat to life and its victim, a second person has called the
/// authority at its registered contact, and the officer is within the daily limit. An emergency
/// that is the officer's first order goes to the rights panel.
///
/// Anybody can type an officer's name, so the limit applies to the authority if no officer signed
/// the order. Such an order goes to the rights panel unless it has the authority's seal.
pub(super) fn emergency_stated(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    if !Context::is_emergency(case) {
        return not_applicable("no emergency");
    }

    let forum = context.forum()?;
    let evidence = "threat, call-back and cap looked at";
    let fail = |code, reason| failed(code, reason, evidence);
    if forum.terms.emergency_hours.is_none() {
        return fail(Code::ManifestErrors, Reason::NoEmergencyForCategory);
    }
    if case.order.threat.is_none() {
        return fail(Code::InsufficientInformation, Reason::ThreatMissing);
    }

    let is_unsigned = is_sealed(case) || is_transcribed(case);
    if case.authority.is_none() || (case.officer.is_none() && !is_unsigned) {
        return fail(Code::Authenticity, Reason::EmergencyOfficerUnknown);
    }
    if let Some((code, reason)) = call_back_fault(context, case) {
        return fail(code, reason);
    }

    let limit = forum.law.intake.emergencies_per_officer_day;
    match case.officer.as_ref().filter(|_| !is_unsigned) {
        Some(officer) if officer.emergencies_today >= limit => {
            fail(Code::Authenticity, Reason::TooManyEmergencies)
        }
        Some(officer) if officer.earlier_orders == 0 => {
            context.escalated(Reason::FirstOrderIsEmergency, evidence)
        }
        None if case.unsigned_emergencies_today >= limit => {
            fail(Code::Authenticity, Reason::TooManyUnsignedEmergencies)
        }
        None if is_transcribed(case) => context.escalated(Reason::EmergencyByCallBack, evidence),
        Some(_) | None => passed(evidence),
    }
}

/// Returns the problem with the call-back, if any. The authority must have confirmed the order, at
/// the contact in the register, to a person who did not enter the request.
pub(super) fn call_back_fault(context: &Context<'_>, case: &CaseFacts) -> Option<(Code, Reason)> {
    let registered = case.authority.as_ref().map(|known| known.callback_contact);
    let reason = match &case.callback {
        None if context.facts.stage == Stage::Intake => Reason::NotCalledBackYet,
        None => Reason::NotCalledBack,
        Some(call) if call.by == context.facts.request.entered_by => Reason::CalledBackByEnterer,
        Some(call) if Some(call.contact) != registered => Reason::CalledBackElsewhere,
        Some(call) if !call.confirmed => {
            return Some((Code::Authenticity, Reason::CallBackNotConfirmed));
        }
        Some(_) => return None,
    };
    Some((missing_evidence(context), reason))
}

/// Returns the refusal code for missing evidence. At intake it is `Incomplete`, because the
/// evidence can still be added. At release it is `Authenticity`.
pub(super) fn missing_evidence(context: &Context<'_>) -> Code {
    match context.facts.stage {
        Stage::Intake => Code::Incomplete,
        Stage::Release => Code::Authenticity,
    }
}

/// Checks R22: an unvalidated emergency order has a deadline for its validation, which is within
/// the policy's limit and has not passed.
pub(super) fn validation_timed(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let order = &forum.case.order;
    let later = forum
        .case
        .document
        .as_ref()
        .and_then(|document| document.validated_by.as_ref());

    let competent = |kind| forum.terms.issuers.contains(&kind);
    let alone = competent(order.issuer)
        || order.validator.is_some()
        || later.is_some_and(|validator| competent(validator.kind));
    if alone || !Context::is_emergency(forum.case) {
        return not_applicable("validated before");
    }
    let Some(within) = forum.terms.validate_within_hours else {
        return not_applicable("no later validation; R06 asks for a validator");
    };

    let evidence = Measurement::ValidationPeriod { hours: within }.to_string();
    let received = context.facts.received_at.unwrap_or(context.facts.now);
    match forum.case.validate_by {
        None => {
            let reason = Reason::NoValidationTimer;
            failed(Code::InsufficientInformation, reason, evidence)
        }
        Some(due) if due > received.plus(hours(within)) => {
            failed(Code::ManifestErrors, Reason::ValidationTooLate, evidence)
        }
        Some(due) if due <= context.facts.now => {
            let reason = Reason::ValidationMissed;
            failed(Code::InvalidIssuingAuthority, reason, evidence)
        }
        Some(_) => passed(evidence),
    }
}

/// Checks R23: the enforcing authority was notified, and has either cleared the request or let its
/// window pass. An emergency must also be notified, but does not wait.
///
/// If the issuing authority sends the notification, it does so with the order. Only the release
/// waits then, so that the records can be disclosed as soon as the window ends.
pub(super) fn enforcing_authority_notified(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let Some(notify) = forum.terms.notify else {
        return not_applicable("no notification for this category of data");
    };

    let evidence = format!("window of {} hours", notify.window_hours);
    let code = Code::EnforcingAuthority;
    let now = context.facts.now;
    let notification = forum.case.notification;
    let by_authority = notify.by == Party::IssuingAuthority;

    let notified_at = match notify.by {
        Party::Provider => notification.map(|notification| notification.notified_at),
        Party::IssuingAuthority => Some(context.facts.received_at.unwrap_or(now)),
    };

    let Some(notified_at) = notified_at else {
        return needs_human(Reason::EnforcingNotNotified, evidence);
    };

    let delay = EntryDelay::of(forum.case, context.facts.received_at.unwrap_or(now));
    let over = notified_at.plus(delay.wait(notify)) <= now;
    let answer = notification.map_or(EnforcingAnswer::None, |notification| notification.answer);
    match answer {
        EnforcingAnswer::Objected => failed(code, Reason::EnforcingObjects, evidence),
        EnforcingAnswer::Cleared => passed(evidence),
        EnforcingAnswer::None if over || Context::is_emergency(forum.case) => passed(evidence),
        EnforcingAnswer::None if by_authority && context.facts.stage == Stage::Intake => {
            not_applicable("the release waits for the enforcing authority, the review does not")
        }
        EnforcingAnswer::None => needs_human(Reason::EnforcingMayObject, evidence),
    }
}

/// Checks R24: the request records either who informs the subject, or until when the order is
/// secret.
pub(super) fn notice_recorded(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let order = &forum.case.order;
    let notice = forum.law.notice;
    let evidence = Measurement::GagLimit {
        days: notice.gag_max_days,
    }
    .to_string();

    let most = Duration::from_secs(u64::from(notice.gag_max_days) * 86_400);
    let fail = |code, reason| failed(code, reason, evidence.clone());
    match forum.case.notice {
        None => fail(Code::Incomplete, Reason::NoticeMissing),
        Some(NoticeFact::ProviderInforms)
            if forum.law.informs(&order.instrument) != Party::Provider =>
        {
            fail(Code::ManifestErrors, Reason::ProviderDoesNotInform)
        }
        Some(NoticeFact::ProviderInforms) if order.gag_until.is_some() => {
            fail(Code::ManifestErrors, Reason::OrderHasGag)
        }
        Some(NoticeFact::Gagged { until }) if order.gag_until != Some(until) => {
            fail(Code::ManifestErrors, Reason::OtherGag)
        }
        Some(NoticeFact::Gagged { until }) if until > order.issued_at.plus(most) => {
            fail(Code::ManifestErrors, Reason::GagTooLong)
        }
        Some(_) => passed(evidence),
    }
}

/// Checks R27: a hold on the records has been placed and has not ended. Because this is also
/// checked at intake, the hold must exist before the review.
pub(super) fn hold_placed(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let now = context.facts.now;
    let evidence = "hold looked at";
    let fail = |reason| failed(Code::Incomplete, reason, evidence);
    match case.hold {
        None => fail(Reason::HoldMissing),
        Some(hold) if hold.placed_at > now => fail(Reason::HoldNotYet),
        Some(hold) if hold.until <= now => fail(Reason::HoldEnded),
        Some(_) => passed(evidence),
    }
}
