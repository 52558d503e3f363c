//! Tells a clerk which field of an order a rule refuses, and what to do about it.

use bailiwick_answer::Language;
use bailiwick_policy::Reason;

use super::errors::with_label;
pub(crate) use crate::texts::advice::*;

/// Returns the field that a reason concerns, and advice that begins with that field's label. The
/// field is empty for a reason that does not follow from the order's own text.
pub(crate) fn for_reason(language: Language, reason: Reason) -> (&'static str, String) {
    use Reason::*;

    let (field, text) = match reason {
        LookAlikeAuthority
        | AuthorityNotListed
        | AuthorityNotRegistered
        | AuthorityInactive
        | AuthorityNotConfirmed
        | AuthorityNotCompetent => ("authority", AUTHORITY),
        IssuerNotAllowed => ("authority", ISSUER),
        ValidatorMissing | ValidatorNotAllowed => ("validator.authority", ISSUER),
        ForumNeverAnswered => ("authority", FINAL),
        ForumDoesNotReach | InstrumentNeedsAssistance | InstrumentDoesNotReach => {
            ("instrument", ASSISTANCE)
        }
        InstrumentUnknown | SubjectAccessByAuthority | OfficeWithOtherInstrument | NotADrill => {
            ("instrument", COMPARE)
        }
        InstrumentNotForCategory | KindNotOfInstrument => ("instrument", INSTRUMENT),
        KindNotAllowed => ("scope.kinds", LESS),
        PurposeNotOfInstrument => ("scope.purpose", COMPARE),
        LastAddressNotAllowed => ("scope.last_address", PERIOD),
        OrderNotValidYet | SignedBeforeIssue => ("issued_at", TIME),
        OrderExpired => ("valid_until", TIME),
        GagTooLong => ("gag_until", TIME),
        LegalBasisUnknown => ("law", LAW),
        OffenceMissing | ConductNotDescribed => ("offence.label", ASK),
        SentenceNotStated => ("offence.maximum_years", ASK),
        OffenceTooMinor => ("offence.maximum_years", FINAL),
        OffenceNeverAnswered | NoOffenceHere => ("offence.code", FINAL),
        NoTermsViolation => ("terms_violation", FINAL),
        SubjectNotSuspect => ("subject_role", FINAL),
        SubjectRoleMissing => ("subject_role", ASK),
        NoEmergencyForCategory => ("priority", COMPARE),
        ThreatMissing => ("threat.statement", ASK),
        WindowInFuture => ("scope.to", FUTURE),
        WindowTooLong => ("scope.from", LESS),
        TooManySubjects => ("scope.subjects", LESS),
        SearchNotAllowed | NumberForAccount | AddressForAccount => ("scope.subjects", ACCOUNT),
        InstantMissing | PortMissing | SeveralPeople => ("scope.subjects", ASK),
        AddressNotPublic | InstantInFuture | PortZero | AskedTwice | NotADrillAccount => {
            ("scope.subjects", COMPARE)
        }
        _ => ("", COMPARE),
    };

    (field, with_label(language, field, language.of(text)))
}
