//! Explains each refusal code to an authority: why its order is not carried out, and what it can do
//! about that.

use bailiwick_envelope::approval::RefusalCode;

use crate::language::Text;
use crate::texts::reasons as text;

/// Returns the reason for a refusal code and the remedy, each in English, French and German. The
/// remedy is empty if no correction would help. A reviewer may choose any code, so these texts
/// assume no particular rule; [`crate::failed_rule`] has the texts for each rule.
#[allow(clippy::too_many_lines, reason = "a table of texts")]
pub(crate) fn reason(code: RefusalCode) -> (Text, Text) {
    match code {
        RefusalCode::Authenticity => (text::AUTHENTICITY, text::AUTHENTICITY_REMEDY),
        RefusalCode::InvalidIssuingAuthority => (
            text::INVALID_ISSUING_AUTHORITY,
            text::INVALID_ISSUING_AUTHORITY_REMEDY,
        ),
        RefusalCode::Incomplete => (text::INCOMPLETE, text::INCOMPLETE_REMEDY),
        RefusalCode::ManifestErrors => (text::MANIFEST_ERRORS, text::MANIFEST_ERRORS_REMEDY),
        RefusalCode::InsufficientInformation => (
            text::INSUFFICIENT_INFORMATION,
            text::INSUFFICIENT_INFORMATION_REMEDY,
        ),
        RefusalCode::ServiceNotCovered => {
            (text::SERVICE_NOT_COVERED, text::SERVICE_NOT_COVERED_REMEDY)
        }
        RefusalCode::OffenceNotCovered => {
            (text::OFFENCE_NOT_COVERED, text::OFFENCE_NOT_COVERED_REMEDY)
        }
        RefusalCode::Overbroad => (text::OVERBROAD, text::OVERBROAD_REMEDY),
        RefusalCode::NotReachableUseMla => (
            text::NOT_REACHABLE_USE_MLA,
            text::NOT_REACHABLE_USE_MLA_REMEDY,
        ),
        RefusalCode::ConflictOfLaw => (text::CONFLICT_OF_LAW, text::CONFLICT_OF_LAW_REMEDY),
        RefusalCode::ImmunityOrPrivilege => (
            text::IMMUNITY_OR_PRIVILEGE,
            text::IMMUNITY_OR_PRIVILEGE_REMEDY,
        ),
        RefusalCode::PressOrExpression => {
            (text::PRESS_OR_EXPRESSION, text::PRESS_OR_EXPRESSION_REMEDY)
        }
        RefusalCode::PoliticalOffence => (text::POLITICAL_OFFENCE, text::POLITICAL_OFFENCE_REMEDY),
        RefusalCode::FundamentalRights => {
            (text::FUNDAMENTAL_RIGHTS, text::FUNDAMENTAL_RIGHTS_REMEDY)
        }
        RefusalCode::NeBisInIdem => (text::NE_BIS_IN_IDEM, text::NE_BIS_IN_IDEM_REMEDY),
        RefusalCode::NotSuspect => (text::NOT_SUSPECT, text::NOT_SUSPECT_REMEDY),
        RefusalCode::DataNotHeld => (text::DATA_NOT_HELD, text::DATA_NOT_HELD_REMEDY),
        RefusalCode::Expired => (text::EXPIRED, text::EXPIRED_REMEDY),
        RefusalCode::DeFactoImpossibility => (
            text::DE_FACTO_IMPOSSIBILITY,
            text::DE_FACTO_IMPOSSIBILITY_REMEDY,
        ),
        RefusalCode::EnforcingAuthority => {
            (text::ENFORCING_AUTHORITY, text::ENFORCING_AUTHORITY_REMEDY)
        }
        RefusalCode::Duplicate => (text::DUPLICATE, text::DUPLICATE_REMEDY),
    }
}
