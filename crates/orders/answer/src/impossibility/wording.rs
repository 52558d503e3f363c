//! The wording of Annex III of Regulation (EU) 2023/1543. The English and French texts are those of
//! the Official Journal (© European Union, <https://eur-lex.europa.eu>). The German text is a
//! translation of them, and may differ from the official one.

use bailiwick_envelope::approval::RefusalCode;

pub(super) use crate::language::Text;
pub(super) use crate::texts::annex_iii::*;

/// The titles of Sections A to H.
pub(super) const SECTIONS: [Text; 8] = [
    SECTION_A, SECTION_B, SECTION_C, SECTION_D, SECTION_E, SECTION_F, SECTION_G, SECTION_H,
];

/// Section A: its introduction, and the boxes for a production and a preservation order.
pub(super) const CERTIFICATES: [Text; 3] = [
    CERTIFICATE_CONCERNED,
    CERTIFICATE_PRODUCTION,
    CERTIFICATE_PRESERVATION,
];

/// The fields of Section B.
pub(super) const AUTHORITIES: [Text; 8] = [
    AUTHORITIES_ISSUING_AUTHORITY,
    AUTHORITIES_FILE_NUMBER_ISSUING,
    AUTHORITIES_IF_APPLICABLE_VALIDATING,
    AUTHORITIES_IF_APPLICABLE_FILE,
    AUTHORITIES_DATE_ISSUE_EPOC,
    AUTHORITIES_DATE_RECEIPT_EPOC,
    AUTHORITIES_IF_APPLICABLE_ENFORCING,
    AUTHORITIES_IF_AVAILABLE_FILE,
];

/// The fields of Section C.
pub(super) const ADDRESSEE: [Text; 2] = [
    ADDRESSEE_ADDRESSEE_EPOC_EPOC,
    ADDRESSEE_FILE_NUMBER_ADDRESSEE,
];

/// The two points of Section D.
pub(super) const POINTS: [Text; 2] = [POINT_A, POINT_B];

/// The reasons of Section D (a), in the form's order, each with the refusal codes that map to it.
pub(super) const REASONS: [(&[RefusalCode], Text); 10] = [
    (&[RefusalCode::Incomplete], REASONS_IT_IS_INCOMPLETE),
    (
        &[RefusalCode::ManifestErrors],
        REASONS_CONTAINS_MANIFEST_ERRORS,
    ),
    (
        &[RefusalCode::InsufficientInformation],
        REASONS_DOES_NOT_CONTAIN,
    ),
    (&[RefusalCode::DataNotHeld], REASONS_DOES_NOT_CONCERN),
    (
        &[RefusalCode::DeFactoImpossibility],
        REASONS_OTHER_REASONS_DE,
    ),
    (
        &[RefusalCode::InvalidIssuingAuthority],
        REASONS_EUROPEAN_PRODUCTION_ORDER,
    ),
    (
        &[RefusalCode::OffenceNotCovered],
        REASONS_EUROPEAN_PRODUCTION_ORDER_OBTAIN_TRAFFIC,
    ),
    (
        &[RefusalCode::ServiceNotCovered],
        REASONS_SERVICE_NOT_COVERED,
    ),
    (
        &[
            RefusalCode::ImmunityOrPrivilege,
            RefusalCode::PressOrExpression,
        ],
        REASONS_DATA_REQUESTED_PROTECTED,
    ),
    (
        &[RefusalCode::ConflictOfLaw],
        REASONS_COMPLIANCE_EUROPEAN_PRODUCTION,
    ),
];

/// The fields of Section E, in order: two before the interests, and five after them.
pub(super) const CONFLICT: [Text; 7] = [
    CONFLICT_TITLE_LAW_THIRD,
    CONFLICT_APPLICABLE_STATUTORY_PROVISION,
    CONFLICT_EXPLAIN_WHY_LAW,
    CONFLICT_EXPLAIN_WHY_CONSIDER,
    CONFLICT_EXPLAIN_LINK_BETWEEN,
    CONFLICT_POSSIBLE_CONSEQUENCES_ADDRESSEE,
    CONFLICT_ANY_RELEVANT_ADDITIONAL,
];

/// Section E's question about the protected interest, and its three boxes.
pub(super) const INTERESTS: [Text; 4] = [
    INTERESTS_NATURE_CONFLICTING_OBLIGATION,
    INTERESTS_FUNDAMENTAL_RIGHTS_INDIVIDUALS,
    INTERESTS_FUNDAMENTAL_INTERESTS_THIRD,
    INTERESTS_OTHER_INTERESTS,
];

/// Section G: its introduction, and its two boxes.
pub(super) const PRESERVATION: [Text; 3] = [
    PRESERVATION_THE_REQUESTED_DATA,
    PRESERVATION_BEING_PRESERVED_UNTIL,
    PRESERVATION_NOT_BEING_PRESERVED,
];

/// The fields of Section H, except the signature.
pub(super) const CONTACT: [Text; 9] = [
    CONTACT_NAME_DESIGNATED_ESTABLISHMENT,
    CONTACT_NAME_CONTACT_PERSON,
    CONTACT_POST_HELD,
    CONTACT_ADDRESS,
    CONTACT_TEL_NO,
    CONTACT_FAX_NO,
    CONTACT_EMAIL,
    CONTACT_NAME_AUTHORISED_PERSON,
    CONTACT_DATE,
];
