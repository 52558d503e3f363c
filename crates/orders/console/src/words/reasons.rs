//! The translated explanations of why a rule does not pass. An approver's own wording is part of
//! signed data, and too terse for display.

use bailiwick_answer::Language;
use bailiwick_policy::Reason;

use super::Text;
use crate::texts::reasons::*;

/// An approver's reason or a parser's remark, formatted for display.
pub(crate) struct LocalisedReason {
    pub(crate) text: String,
    /// The language code of `text`.
    pub(crate) language: &'static str,
}

/// Translates a reason given in an approver's wording. An unknown reason stays in English.
pub(crate) fn translate(language: Language, words: &str) -> LocalisedReason {
    match Reason::from_word(words) {
        Some(known) => LocalisedReason {
            text: reason(language, known).to_owned(),
            language: language.as_str(),
        },
        None => LocalisedReason {
            text: words.to_owned(),
            language: Language::English.as_str(),
        },
    }
}

/// Returns the translated explanation of a reason.
pub(crate) fn reason(language: Language, reason: Reason) -> &'static str {
    language.of(texts_of(reason))
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(reason: Reason) -> Text {
    match reason {
        Reason::LookAlikeAuthority => LOOK_ALIKE_AUTHORITY,
        Reason::AuthorityNotListed => AUTHORITY_NOT_LISTED,
        Reason::OtherAuthorityNamed => OTHER_AUTHORITY_NAMED,
        Reason::AuthorityNotRegistered => AUTHORITY_NOT_REGISTERED,
        Reason::OtherAuthorityRegistered => OTHER_AUTHORITY_REGISTERED,
        Reason::AuthorityNotConfirmed => AUTHORITY_NOT_CONFIRMED,
        Reason::AuthorityInactive => AUTHORITY_INACTIVE,
        Reason::AuthorityWithoutKey => AUTHORITY_WITHOUT_KEY,
        Reason::OrderUnsigned => ORDER_UNSIGNED,
        Reason::OfficerNotRegistered => OFFICER_NOT_REGISTERED,
        Reason::OtherOfficerRegistered => OTHER_OFFICER_REGISTERED,
        Reason::OfficerOfOtherAuthority => OFFICER_OF_OTHER_AUTHORITY,
        Reason::OfficerInactive => OFFICER_INACTIVE,
        Reason::OtherKeySigned => OTHER_KEY_SIGNED,
        Reason::EmergencyUnsigned => EMERGENCY_UNSIGNED,
        Reason::SealNotAccepted => SEAL_NOT_ACCEPTED,
        Reason::SealedFilesToCompare => SEALED_FILES_TO_COMPARE,
        Reason::SealMayBeRevoked => SEAL_MAY_BE_REVOKED,
        Reason::CallBackNotAccepted => CALL_BACK_NOT_ACCEPTED,
        Reason::TranscriptionUnsigned => TRANSCRIPTION_UNSIGNED,
        Reason::TranscriptionToCompare => TRANSCRIPTION_TO_COMPARE,
        Reason::ValidatorNotCalledBack => VALIDATOR_NOT_CALLED_BACK,
        Reason::ReceiptUnknown => RECEIPT_UNKNOWN,
        Reason::ArrivalShortensWait => ARRIVAL_SHORTENS_WAIT,
        Reason::PolicyNotInForceAtReceipt => POLICY_NOT_IN_FORCE_AT_RECEIPT,
        Reason::InstrumentUnknown => INSTRUMENT_UNKNOWN,
        Reason::InstrumentNotForCategory => INSTRUMENT_NOT_FOR_CATEGORY,
        Reason::IssuerInOtherRole => ISSUER_IN_OTHER_ROLE,
        Reason::AuthorityNotCompetent => AUTHORITY_NOT_COMPETENT,
        Reason::SubjectAccessByAuthority => SUBJECT_ACCESS_BY_AUTHORITY,
        Reason::OfficeWithOtherInstrument => OFFICE_WITH_OTHER_INSTRUMENT,
        Reason::NotADrill => NOT_A_DRILL,
        Reason::NotADrillAccount => NOT_A_DRILL_ACCOUNT,
        Reason::IssuerNotAllowed => ISSUER_NOT_ALLOWED,
        Reason::ValidatorMissing => VALIDATOR_MISSING,
        Reason::ValidatorNotAllowed => VALIDATOR_NOT_ALLOWED,
        Reason::ValidatorNotVerified => VALIDATOR_NOT_VERIFIED,
        Reason::DocumentsMissing => DOCUMENTS_MISSING,
        Reason::DocumentsDiffer => DOCUMENTS_DIFFER,
        Reason::SignedOutsideCertificate => SIGNED_OUTSIDE_CERTIFICATE,
        Reason::SignedBeforeIssue => SIGNED_BEFORE_ISSUE,
        Reason::OrderNotValidYet => ORDER_NOT_VALID_YET,
        Reason::OrderExpired => ORDER_EXPIRED,
        Reason::LegalBasisMissing => LEGAL_BASIS_MISSING,
        Reason::OtherLegalBasis => OTHER_LEGAL_BASIS,
        Reason::LegalBasisUnknown => LEGAL_BASIS_UNKNOWN,
        Reason::ReferenceMissing => REFERENCE_MISSING,
        Reason::OtherReference => OTHER_REFERENCE,
        Reason::OffenceMissing => OFFENCE_MISSING,
        Reason::ConductNotDescribed => CONDUCT_NOT_DESCRIBED,
        Reason::EarlierNotLookedUp => EARLIER_NOT_LOOKED_UP,
        Reason::AnsweredBefore => ANSWERED_BEFORE,
        Reason::OrderEnded => ORDER_ENDED,
        Reason::OtherOrderEnded => OTHER_ORDER_ENDED,
        Reason::EndingCleared => ENDING_CLEARED,
        Reason::EndedAfterEntry => ENDED_AFTER_ENTRY,
        Reason::EndingForReviewers => ENDING_FOR_REVIEWERS,
        Reason::EndedAfterApproval => ENDED_AFTER_APPROVAL,
        Reason::AskedElsewhere => ASKED_ELSEWHERE,
        Reason::LastAddressAskedBefore => LAST_ADDRESS_ASKED_BEFORE,
        Reason::RepeatedAfterRetraction => REPEATED_AFTER_RETRACTION,
        Reason::NoEmergencyForCategory => NO_EMERGENCY_FOR_CATEGORY,
        Reason::ThreatMissing => THREAT_MISSING,
        Reason::EmergencyOfficerUnknown => EMERGENCY_OFFICER_UNKNOWN,
        Reason::NotCalledBackYet => NOT_CALLED_BACK_YET,
        Reason::NotCalledBack => NOT_CALLED_BACK,
        Reason::CalledBackByEnterer => CALLED_BACK_BY_ENTERER,
        Reason::CalledBackElsewhere => CALLED_BACK_ELSEWHERE,
        Reason::CallBackNotConfirmed => CALL_BACK_NOT_CONFIRMED,
        Reason::TooManyEmergencies => TOO_MANY_EMERGENCIES,
        Reason::FirstOrderIsEmergency => FIRST_ORDER_IS_EMERGENCY,
        Reason::TooManyUnsignedEmergencies => TOO_MANY_UNSIGNED_EMERGENCIES,
        Reason::EmergencyByCallBack => EMERGENCY_BY_CALL_BACK,
        Reason::NoValidationTimer => NO_VALIDATION_TIMER,
        Reason::ValidationTooLate => VALIDATION_TOO_LATE,
        Reason::ValidationMissed => VALIDATION_MISSED,
        Reason::EnforcingNotNotified => ENFORCING_NOT_NOTIFIED,
        Reason::EnforcingObjects => ENFORCING_OBJECTS,
        Reason::EnforcingMayObject => ENFORCING_MAY_OBJECT,
        Reason::NoticeMissing => NOTICE_MISSING,
        Reason::ProviderDoesNotInform => PROVIDER_DOES_NOT_INFORM,
        Reason::OrderHasGag => ORDER_HAS_GAG,
        Reason::OtherGag => OTHER_GAG,
        Reason::GagTooLong => GAG_TOO_LONG,
        Reason::HoldMissing => HOLD_MISSING,
        Reason::HoldNotYet => HOLD_NOT_YET,
        Reason::HoldEnded => HOLD_ENDED,
        Reason::ScopeEmpty => SCOPE_EMPTY,
        Reason::SubjectNil => SUBJECT_NIL,
        Reason::KindsMissing => KINDS_MISSING,
        Reason::AskedTwice => ASKED_TWICE,
        Reason::WindowReversed => WINDOW_REVERSED,
        Reason::WindowInFuture => WINDOW_IN_FUTURE,
        Reason::SeveralKindsOfIdentifier => SEVERAL_KINDS_OF_IDENTIFIER,
        Reason::WindowTooLong => WINDOW_TOO_LONG,
        Reason::IdentificationOverHistory => IDENTIFICATION_OVER_HISTORY,
        Reason::AddressNotPublic => ADDRESS_NOT_PUBLIC,
        Reason::InstantMissing => INSTANT_MISSING,
        Reason::InstantInFuture => INSTANT_IN_FUTURE,
        Reason::PortZero => PORT_ZERO,
        Reason::PortMissing => PORT_MISSING,
        Reason::PortMayBeMissing => PORT_MAY_BE_MISSING,
        Reason::SubjectsMissing => SUBJECTS_MISSING,
        Reason::TooManySubjects => TOO_MANY_SUBJECTS,
        Reason::CapOutOfRange => CAP_OUT_OF_RANGE,
        Reason::MoreThanCap => MORE_THAN_CAP,
        Reason::SearchNotAllowed => SEARCH_NOT_ALLOWED,
        Reason::NumberForAccount => NUMBER_FOR_ACCOUNT,
        Reason::AddressForAccount => ADDRESS_FOR_ACCOUNT,
        Reason::SeveralPeople => SEVERAL_PEOPLE,
        Reason::KindNotAllowed => KIND_NOT_ALLOWED,
        Reason::KindNotOfInstrument => KIND_NOT_OF_INSTRUMENT,
        Reason::LastAddressNotAllowed => LAST_ADDRESS_NOT_ALLOWED,
        Reason::PurposeNotOfInstrument => PURPOSE_NOT_OF_INSTRUMENT,
        Reason::PolicyOfOtherState => POLICY_OF_OTHER_STATE,
        Reason::ForumNeverAnswered => FORUM_NEVER_ANSWERED,
        Reason::ForumDoesNotReach => FORUM_DOES_NOT_REACH,
        Reason::InstrumentNeedsAssistance => INSTRUMENT_NEEDS_ASSISTANCE,
        Reason::InstrumentDoesNotReach => INSTRUMENT_DOES_NOT_REACH,
        Reason::DecidedByStranger => DECIDED_BY_STRANGER,
        Reason::DecidedByEnterer => DECIDED_BY_ENTERER,
        Reason::PersonDecidedTwice => PERSON_DECIDED_TWICE,
        Reason::SlotDecidedTwice => SLOT_DECIDED_TWICE,
        Reason::QuorumMissing => QUORUM_MISSING,
        Reason::OtherPolicies => OTHER_POLICIES,
        Reason::PolicyNotInForce => POLICY_NOT_IN_FORCE,
        Reason::OtherLeaf => OTHER_LEAF,
        Reason::NotLogged => NOT_LOGGED,
        Reason::OtherRecipientKey => OTHER_RECIPIENT_KEY,
        Reason::OtherRecipientCertificate => OTHER_RECIPIENT_CERTIFICATE,
        Reason::RecipientNotForAuthority => RECIPIENT_NOT_FOR_AUTHORITY,
        Reason::RecipientNotForSearches => RECIPIENT_NOT_FOR_SEARCHES,
        Reason::SentenceNotStated => SENTENCE_NOT_STATED,
        Reason::OffenceTooMinor => OFFENCE_TOO_MINOR,
        Reason::DualCriminalityNotLookedUp => DUAL_CRIMINALITY_NOT_LOOKED_UP,
        Reason::NoOffenceHere => NO_OFFENCE_HERE,
        Reason::OffenceNeverAnswered => OFFENCE_NEVER_ANSWERED,
        Reason::SpeechOffence => SPEECH_OFFENCE,
        Reason::PanelDecidesCaseType => PANEL_DECIDES_CASE_TYPE,
        Reason::PanelDecidesForum => PANEL_DECIDES_FORUM,
        Reason::PanelElsewhere => PANEL_ELSEWHERE,
        Reason::NoTermsViolation => NO_TERMS_VIOLATION,
        Reason::SubjectConvicted => SUBJECT_CONVICTED,
        Reason::SubjectIsVictim => SUBJECT_IS_VICTIM,
        Reason::VictimForPanel => VICTIM_FOR_PANEL,
        Reason::VictimCleared => VICTIM_CLEARED,
        Reason::SubjectNotSuspect => SUBJECT_NOT_SUSPECT,
        Reason::SubjectRoleMissing => SUBJECT_ROLE_MISSING,
        Reason::ConflictNotLookedUp => CONFLICT_NOT_LOOKED_UP,
        Reason::ConflictOfLaw => CONFLICT_OF_LAW,
        Reason::ConflictPossible => CONFLICT_POSSIBLE,
        Reason::ProtectionNotLookedUp => PROTECTION_NOT_LOOKED_UP,
        Reason::SubjectMayBeProtected => SUBJECT_MAY_BE_PROTECTED,
        Reason::PanelRefusedBefore => PANEL_REFUSED_BEFORE,
        Reason::ClearedAfterRefusal => CLEARED_AFTER_REFUSAL,
        Reason::PolicyWithoutInstruments => POLICY_WITHOUT_INSTRUMENTS,
        Reason::OrderUnknown => ORDER_UNKNOWN,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_reason_has_words_in_each_language() {
        let texts: BTreeSet<&str> = Reason::ALL
            .iter()
            .flat_map(|variant| Language::ALL.map(|language| reason(language, *variant)))
            .collect();
        assert_eq!(texts.len(), 3 * Reason::ALL.len(), "one is there twice");
    }

    #[test]
    fn every_reason_is_a_sentence() {
        for variant in Reason::ALL {
            for language in Language::ALL {
                let text = translate(language, variant.as_str()).text;
                let is_sentence =
                    text.starts_with(char::is_uppercase) && text.ends_with(['.', '?']);
                assert!(is_sentence, "{text}");
            }
        }
    }

    #[test]
    fn the_words_of_a_later_release_stay_in_english() {
        let known = translate(Language::German, Reason::OrderExpired.as_str());
        assert_eq!(
            (known.text.as_str(), known.language),
            ("Die Anordnung gilt nicht mehr.", "de")
        );
        let new = translate(Language::German, "order: written on a Sunday");
        assert_eq!(
            (new.text.as_str(), new.language),
            ("order: written on a Sunday", "en")
        );
    }
}
