//! Rules R01 to R09, which check the order's authority, authenticity and instrument.

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::ticket::DRILL;
use bailiwick_types::{Name, Timestamp};

use super::process::{call_back_fault, missing_evidence};
use super::{Context, Ruling, failed, not_applicable, passed};
use crate::arrival::EntryDelay;
use crate::case::{CaseFacts, SignedBy};
use crate::deadline::hours;
use crate::emergency::EmergencyEvidence;
use crate::law::Law;
use crate::measurement::Measurement;
use crate::reason::Reason;
use crate::vocabulary::AuthorityStatus;

/// Checks R01: the policy lists the authority, or admits it from the register. If the verifier has
/// the order, the authority must also be active in the verifier's own register, with a pinned key.
/// A policy without instruments never accepts a call-back in place of that key. The instrument
/// `subject-access` is reserved for the provider's own offices, and drills for invented accounts.
pub(super) fn authority_known(context: &Context<'_>) -> Ruling {
    let asked = &context.facts.request.authority;
    let listed = &context.policy.reach().authorities;
    let evidence = format!("{} authorities allowed", listed.len());
    let fail = |code, reason| failed(code, reason, evidence.clone());
    let invalid = Code::InvalidIssuingAuthority;
    if !listed.contains(asked)
        && let Some((code, reason)) = admission_fault(context)
    {
        return fail(code, reason);
    }

    let Some(case) = context.facts.case else {
        if asked.as_str() == DRILL {
            return fail(invalid, Reason::NotADrill);
        }

        // The order is not available. A policy without instruments needs only its list of allowed
        // authorities. In a policy with instruments, rule R02 fails for the missing order.
        return passed(evidence);
    };

    match &case.authority {
        _ if case.order.authority != *asked => {
            fail(Code::ManifestErrors, Reason::OtherAuthorityNamed)
        }
        _ if context.claims_subject_access() && !context.is_from_own_office() => {
            fail(invalid, Reason::SubjectAccessByAuthority)
        }
        _ if context.is_from_own_office() && !context.claims_subject_access() => {
            fail(invalid, Reason::OfficeWithOtherInstrument)
        }
        _ if misuses_drill(case) => fail(invalid, Reason::NotADrill),
        _ if asked.as_str() == DRILL && !case.order.scope.subjects.iter().all(is_invented) => {
            fail(invalid, Reason::NotADrillAccount)
        }
        None => fail(invalid, Reason::AuthorityNotRegistered),
        Some(known) if known.name != *asked => fail(invalid, Reason::OtherAuthorityRegistered),
        Some(known) if known.status != AuthorityStatus::Active => {
            fail(invalid, Reason::AuthorityInactive)
        }
        // A policy without instruments cannot allow a call-back in place of a signature, and need
        // not enable R02, the rule that checks this. So refuse the unsigned order here.
        Some(_) if is_transcribed(case) && context.policy.law().is_none() => {
            fail(Code::Authenticity, Reason::CallBackNotAccepted)
        }
        Some(_)
            if is_sealed(case) && Context::is_emergency(case) && context.policy.law().is_none() =>
        {
            fail(Code::Authenticity, Reason::EmergencyUnsigned)
        }
        Some(known) if !known.key_pinned && !is_transcribed(case) => {
            fail(Code::Authenticity, Reason::AuthorityWithoutKey)
        }
        Some(_) => passed(evidence),
    }
}

/// Returns whether the order has only one of the drill's authority and the drill's instrument.
///
/// # Security
/// The provider holds the key of that authority. An order with that instrument leads to no notice,
/// and is left out of the yearly figures.
fn misuses_drill(case: &CaseFacts) -> bool {
    (case.order.authority.as_str() == DRILL) != (case.order.instrument.as_str() == DRILL)
}

/// Returns whether an account has the form that a drill draws: `drill-` and 32 hexadecimal digits
/// in lower case.
fn is_invented(account: impl AsRef<str>) -> bool {
    let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
    let digits = account.as_ref().strip_prefix("drill-");
    digits.is_some_and(|digits| digits.len() == 32 && digits.bytes().all(is_digit))
}

/// Returns why the policy does not admit an authority that it does not list.
///
/// # Security
/// The kind comes from the verifier's own register, and never from the order. A listed authority
/// has passed two people and a day's wait with the policy. An admitted one must have passed them
/// with its entry, so the log must have that entry too.
fn admission_fault(context: &Context<'_>) -> Option<(Code, Reason)> {
    let request = context.facts.request;
    let asked = &request.authority;
    let reach = context.policy.reach();
    let entry = context.facts.case.and_then(|case| case.authority.as_ref());
    let reason = match entry {
        Some(entry) if reach.admits(asked, request.forum, entry.kind) => {
            let fault = (Code::InvalidIssuingAuthority, Reason::AuthorityNotConfirmed);
            return (!entry.is_logged).then_some(fault);
        }
        _ if reach
            .authorities
            .iter()
            .any(|known| look_alike(known, asked)) =>
        {
            return Some((Code::Authenticity, Reason::LookAlikeAuthority));
        }
        None if reach.registered.contains_key(&request.forum) => Reason::AuthorityNotRegistered,
        _ => Reason::AuthorityNotListed,
    };

    Some((Code::InvalidIssuingAuthority, reason))
}

/// Returns whether the order was transcribed. It then relies on a call-back, and its authority
/// needs no key.
pub(super) fn is_transcribed(case: &CaseFacts) -> bool {
    case.document
        .as_ref()
        .is_some_and(|document| matches!(document.signed_by, SignedBy::Transcription { .. }))
}

/// Returns whether the order relies on the authority's electronic seal.
pub(super) fn is_sealed(case: &CaseFacts) -> bool {
    case.document
        .as_ref()
        .is_some_and(|document| matches!(document.signed_by, SignedBy::Seal { .. }))
}

/// Returns the evidence that the policy accepts for an emergency order that no officer signed.
fn emergency_evidence(context: &Context<'_>, case: &CaseFacts) -> EmergencyEvidence {
    EmergencyEvidence::under(
        context.policy,
        context.facts.request.forum,
        &case.order.instrument,
    )
}

/// Returns whether two different names are at most two edits apart, treating similar-looking
/// characters as equal. Forgers commonly use such names.
fn look_alike(known: &Name, asked: &Name) -> bool {
    let plain = |name: &Name| -> Vec<char> {
        let alike = |c| match c {
            '0' => 'o',
            '1' | 'i' => 'l',
            '5' => 's',
            '_' | '.' => '-',
            other => other,
        };
        name.as_str().chars().map(alike).collect()
    };
    let known = plain(known);
    let asked = plain(asked);
    known.len() >= 6 && distance(&known, &asked) <= 2
}

/// Computes the edit distance between two names of at most 64 characters.
fn distance(left: &[char], right: &[char]) -> usize {
    let mut row: Vec<usize> = (0..=right.len()).collect();
    for (index, from) in left.iter().enumerate() {
        let mut diagonal = row[0];
        row[0] = index + 1;
        for (column, to) in right.iter().enumerate() {
            let substituted = diagonal + usize::from(from != to);
            diagonal = row[column + 1];
            row[column + 1] = substituted.min(diagonal + 1).min(row[column] + 1);
        }
    }
    row[right.len()]
}

/// Checks R02: the order is signed with the key of the named officer of its authority, or the
/// policy accepts a seal or a call-back instead.
pub(super) fn sender_is_officer(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let evidence = "key, officer and authority compared";
    let fail = |reason| failed(Code::Authenticity, reason, evidence);
    let Some(document) = &case.document else {
        return fail(Reason::OrderUnsigned);
    };

    let key = match document.signed_by {
        SignedBy::Officer(key) => key,
        SignedBy::Seal {
            file,
            validation,
            not_revoked,
        } => return sealed_by_authority(context, case, file, validation, not_revoked),
        SignedBy::Transcription { is_signed } => {
            return confirmed_by_call(context, case, is_signed);
        }
    };

    match &case.officer {
        None => fail(Reason::OfficerNotRegistered),
        Some(officer) if officer.name != case.order.officer => fail(Reason::OtherOfficerRegistered),
        Some(officer) if officer.authority != context.facts.request.authority => {
            fail(Reason::OfficerOfOtherAuthority)
        }
        Some(officer) if officer.status != AuthorityStatus::Active => fail(Reason::OfficerInactive),
        Some(officer) if officer.key != key => fail(Reason::OtherKeySigned),
        Some(_) => passed(evidence),
    }
}

/// Checks rule R02 (the order is genuine) for an order that was taken from a file with the
/// authority's electronic seal. No signature proves that the order matches that file, so the
/// reviewers must compare them. An emergency is refused unless both policies accept it. R21 then
/// requires a call-back.
fn sealed_by_authority(
    context: &Context<'_>,
    case: &CaseFacts,
    file: u8,
    validation: Option<u8>,
    not_revoked: bool,
) -> Ruling {
    let mut evidence = format!("file {file}, sealed by the authority");
    if let Some(file) = validation {
        evidence += &format!("; file {file}, sealed by its validator");
    }
    if Context::is_emergency(case) && !emergency_evidence(context, case).by_seal {
        return failed(Code::Authenticity, Reason::EmergencyUnsigned, evidence);
    }
    if !context.is_forum {
        return not_applicable("the forum's own policy says");
    }

    if !context
        .instrument
        .is_some_and(|instrument| instrument.accepts_seals)
    {
        return failed(Code::Authenticity, Reason::SealNotAccepted, evidence);
    }

    let reason = if not_revoked {
        Reason::SealedFilesToCompare
    } else {
        Reason::SealMayBeRevoked
    };
    context.reviewed(reason, evidence)
}

/// Checks rule R02 (the order is genuine) for an order without any electronic signature. Two people
/// vouch for it: the clerk for the transcription, and a second person for the call-back. The
/// reviewers then compare it with the original. Forged emergencies rely on haste, so an emergency
/// is refused unless both policies accept it. R21 then requires the rights panel.
fn confirmed_by_call(context: &Context<'_>, case: &CaseFacts, is_signed: bool) -> Ruling {
    let evidence = "transcription and call-back looked at";

    // The custody jurisdiction's policy does not list another forum's instruments, so at least one
    // of its own instruments must accept a call-back in place of a signature.
    let is_accepted = if context.is_forum {
        context
            .instrument
            .is_some_and(|instrument| instrument.accepts_call_backs)
    } else {
        context.policy.law().is_some_and(Law::accepts_call_backs)
    };
    if !is_accepted {
        return failed(Code::Authenticity, Reason::CallBackNotAccepted, evidence);
    }

    if Context::is_emergency(case) && !emergency_evidence(context, case).by_call_back {
        return failed(Code::Authenticity, Reason::EmergencyUnsigned, evidence);
    }

    match call_back_fault(context, case) {
        // If the authority denied the order in the call-back, refuse the request, whether or not
        // the clerk has signed the transcription.
        Some((code, reason @ Reason::CallBackNotConfirmed)) => failed(code, reason, evidence),
        _ if !is_signed => failed(
            missing_evidence(context),
            Reason::TranscriptionUnsigned,
            evidence,
        ),
        Some((code, reason)) => failed(code, reason, evidence),
        None => context.reviewed(Reason::TranscriptionToCompare, evidence),
    }
}

/// Checks R03: the policy was in force when the request was received, that is, at the log time of
/// its leaf. If an earlier arrival shortens the wait for the enforcing authority, the reviewers
/// must check it.
pub(super) fn in_force_at_receipt(context: &Context<'_>) -> Ruling {
    let in_force = context.policy.in_force();
    let evidence = format!("in force since {in_force}");
    let reason = match context.facts.received_at {
        None => Reason::ReceiptUnknown,
        Some(received) if in_force > received => Reason::PolicyNotInForceAtReceipt,
        Some(received) => {
            return match shortened_wait(context, received) {
                Some(wait) => context.reviewed(Reason::ArrivalShortensWait, wait.to_string()),
                None => passed(evidence),
            };
        }
    };
    failed(Code::ManifestErrors, reason, evidence)
}

/// Returns the order's arrival and the end of the wait for the enforcing authority, if that wait is
/// shorter than it would be from the request's entry.
fn shortened_wait(context: &Context<'_>, entered_at: Timestamp) -> Option<Measurement> {
    let forum = context.forum().ok()?;
    let notify = forum
        .terms
        .notify
        .filter(|_| !Context::is_emergency(forum.case))?;
    let delay = EntryDelay::of(forum.case, entered_at);
    let wait = delay.wait(notify);
    (wait < hours(notify.window_hours)).then(|| Measurement::Arrival {
        arrived_at: delay.arrival(entered_at),
        wait_until: entered_at.plus(wait),
    })
}

/// Checks R04: the order's instrument may ask for the request's category of data.
pub(super) fn instrument_for_category(context: &Context<'_>) -> Ruling {
    if !context.is_forum {
        return not_applicable("the forum's own policy says");
    }
    context.case()?;
    context.law()?;
    let category = context.category;
    let evidence = format!("category {category}");
    match context.instrument {
        None => failed(Code::ManifestErrors, Reason::InstrumentUnknown, evidence),
        Some(instrument) if instrument.terms(category).is_none() => {
            let reason = Reason::InstrumentNotForCategory;
            failed(Code::ServiceNotCovered, reason, evidence)
        }
        Some(_) => passed(evidence),
    }
}

/// Checks R05: the issuer's role may order this category of data, and the category is among the
/// authority's competences.
pub(super) fn issuer_allowed(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let issuer = forum.case.order.issuer;
    let category = context.category;
    let evidence = format!("{issuer} asks {category} data");
    let fail = |reason| failed(Code::InvalidIssuingAuthority, reason, evidence.clone());
    match &forum.case.authority {
        None => return fail(Reason::AuthorityNotRegistered),
        Some(known) if known.kind != issuer => {
            return fail(Reason::IssuerInOtherRole);
        }
        Some(known) if !known.competences.contains(&category) => {
            return fail(Reason::AuthorityNotCompetent);
        }
        Some(_) => {}
    }

    if forum.terms.issuers.contains(&issuer) || forum.terms.validated_others {
        return passed(evidence);
    }

    fail(Reason::IssuerNotAllowed)
}

/// Checks R06: a competent authority has validated the order, if its issuer may not issue it alone.
/// An emergency may be validated later if the policy allows that (R22).
pub(super) fn validator_present(context: &Context<'_>) -> Ruling {
    let forum = context.forum()?;
    let order = &forum.case.order;
    if forum.terms.issuers.contains(&order.issuer) {
        return not_applicable("the issuer may issue alone");
    }

    let evidence = format!("issued by {}", order.issuer);
    let fail = |code, reason| failed(code, reason, evidence.clone());
    let Some(validator) = &order.validator else {
        let later =
            Context::is_emergency(forum.case) && forum.terms.validate_within_hours.is_some();
        return if later {
            passed("an emergency, to be validated later")
        } else {
            fail(Code::InvalidIssuingAuthority, Reason::ValidatorMissing)
        };
    };

    if !forum.terms.issuers.contains(&validator.kind) {
        return fail(Code::InvalidIssuingAuthority, Reason::ValidatorNotAllowed);
    }

    let signed = forum
        .case
        .document
        .as_ref()
        .and_then(|document| document.validated_by.as_ref());
    if signed == Some(validator) {
        passed(evidence)
    } else if is_transcribed(forum.case) {
        fail(missing_evidence(context), Reason::ValidatorNotCalledBack)
    } else {
        fail(Code::Authenticity, Reason::ValidatorNotVerified)
    }
}

/// Checks R07: the order's documents are present and match their digests, were signed while the
/// certificate was valid, and the order is in force.
pub(super) fn document_valid(context: &Context<'_>) -> Ruling {
    let case = context.case()?;
    let request = context.facts.request;
    let order = &case.order;
    let now = context.facts.now;
    let evidence = Measurement::Validity {
        from: order.valid_from,
        until: order.valid_until,
    }
    .to_string();
    let fail = |code, reason| failed(code, reason, evidence.clone());
    let Some(document) = &case.document else {
        return fail(Code::Incomplete, Reason::DocumentsMissing);
    };

    // The request has the digest of the encrypted order document, and the order has the digest of
    // its files.
    if document.digest != request.documents || document.attachments != order.documents {
        return fail(Code::Authenticity, Reason::DocumentsDiffer);
    }

    let certified = document.certificate_from <= document.signed_at
        && document.signed_at < document.certificate_until;
    if !certified {
        return fail(Code::Authenticity, Reason::SignedOutsideCertificate);
    }
    if document.signed_at < order.issued_at {
        return fail(Code::ManifestErrors, Reason::SignedBeforeIssue);
    }

    let received = context.facts.received_at.unwrap_or(now);
    if received < order.valid_from || received < order.issued_at {
        return fail(Code::ManifestErrors, Reason::OrderNotValidYet);
    }
    if now >= order.valid_until {
        return fail(Code::Expired, Reason::OrderExpired);
    }

    passed(evidence)
}

/// Checks R08: the request cites the same legal basis as the order, and the instrument lists that
/// basis. If the order names its law apart from the citation, only that name counts.
pub(super) fn legal_basis_cited(context: &Context<'_>) -> Ruling {
    let cited = context.facts.request.legal_basis.trim();
    let evidence = format!("{} characters", cited.chars().count());
    if cited.is_empty() {
        return failed(Code::Incomplete, Reason::LegalBasisMissing, evidence);
    }
    if context.policy.law().is_none() {
        return passed(evidence);
    }
    if !context.is_forum {
        return not_applicable("the forum's own policy says");
    }

    let case = context.case()?;
    if case.order.legal_basis.trim() != cited {
        return failed(Code::ManifestErrors, Reason::OtherLegalBasis, evidence);
    }

    let known = context.instrument.is_some_and(|instrument| {
        instrument
            .legal_bases
            .iter()
            .any(|basis| match &case.order.law {
                Some(law) => law == basis,
                None => cited.contains(basis.as_str()),
            })
    });

    if known {
        passed(evidence)
    } else {
        let reason = Reason::LegalBasisUnknown;
        failed(Code::InsufficientInformation, reason, evidence)
    }
}

/// Checks R09: the order states its case reference and its offence, and the request has the same
/// reference. A user's request for their own data needs no offence.
pub(super) fn reference_and_offence(context: &Context<'_>) -> Ruling {
    let request = context.facts.request;
    let evidence = "reference and offence looked at";
    if request.reference.trim().is_empty() {
        return failed(Code::Incomplete, Reason::ReferenceMissing, evidence);
    }

    let case = context.case()?;
    if case.order.reference != request.reference {
        return failed(Code::ManifestErrors, Reason::OtherReference, evidence);
    }

    match &case.order.offence {
        None if context.is_subject_access() => passed(evidence),
        None => context.failed_unless_victim(Code::Incomplete, Reason::OffenceMissing, evidence),
        Some(offence) if offence.label.trim().is_empty() => {
            let reason = Reason::ConductNotDescribed;
            failed(Code::InsufficientInformation, reason, evidence)
        }
        Some(_) => passed(evidence),
    }
}
