//! Explains to an authority which rule its order has failed. Several rules share a refusal code, so
//! the code's general reason and remedy ([`crate::reasons`]) are not true for all of them.

use bailiwick_envelope::approval::RefusalCode as Code;

use crate::language::Text;
use crate::texts::failed_rule as text;

/// The explanation of one failed rule.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailedRule {
    /// The rule's number.
    pub(crate) rule: u8,
    /// Whether the code's general reason is true for this rule. If not, the code's box in Annex III
    /// and its article of the regulation do not apply either.
    pub(crate) is_general: bool,
    pub(crate) why: Text,
    /// The remedy, if it differs from the code's.
    pub(crate) remedy: Option<Text>,
}

impl FailedRule {
    /// Returns the explanation of a rule that failed with `code`, or `None` if the code's general
    /// reason says everything.
    #[allow(clippy::too_many_lines, reason = "a table of texts")]
    pub(crate) fn new(rule: u8, code: Code) -> Option<Self> {
        let adds = |why: Text, remedy: Option<Text>| Self {
            rule,
            is_general: true,
            why,
            remedy,
        };

        let replaces = |why: Text, remedy: Text| Self {
            rule,
            is_general: false,
            why,
            remedy: Some(remedy),
        };

        Some(match (rule, code) {
            (1, Code::InvalidIssuingAuthority) => replaces(text::R01, text::CONTACT_US),
            (1, Code::Authenticity) => adds(text::R01_ACCEPT_ORDERS_ONLY, Some(text::CONTACT_US)),
            (2, Code::Authenticity) => adds(text::R02, None),
            (4, Code::ServiceNotCovered) => {
                replaces(text::R04_TYPE_ORDER_CANNOT, text::R04_PLEASE_USE_TYPE)
            }
            (5, Code::InvalidIssuingAuthority) => adds(
                text::R05_ACCORDING_RECORDS_AUTHORITY,
                Some(text::R05_PLEASE_ORDER_ISSUED),
            ),
            (6, Code::InvalidIssuingAuthority) => adds(text::R06, None),
            (6, Code::Authenticity) => {
                replaces(text::R06_COULD_NOT_CONFIRM, text::R06_PLEASE_SEND_ORDER)
            }
            (7, Code::Authenticity) => {
                replaces(text::R07_COULD_NOT_VERIFY, text::R07_PLEASE_SIGN_ORDER)
            }
            (7, Code::Expired) => adds(text::R07, None),
            (10, Code::OffenceNotCovered) => adds(text::R10, None),
            (11, Code::OffenceNotCovered) => replaces(text::R11, text::NOTHING),
            // A policy chooses the code for each offence that it excludes. These codes name the
            // reason for the exclusion.
            (
                12,
                Code::PoliticalOffence
                | Code::FundamentalRights
                | Code::PressOrExpression
                | Code::ConflictOfLaw,
            ) => adds(text::EXCLUDED, None),
            (12, _) => replaces(text::EXCLUDED, text::NOTHING),
            (13, Code::OffenceNotCovered) => {
                replaces(text::R13_DISCLOSE_DATA_ONLY, text::R13_IF_SERVICE_USED)
            }
            (13, Code::NotSuspect) => replaces(text::R13, text::NOTHING),
            (15, Code::Overbroad) => adds(
                text::R15_PERIOD_COVERS_TOO,
                Some(text::R15_PLEASE_LIMIT_SHORTER),
            ),
            (16, Code::Overbroad) => adds(text::R16, None),
            (17, Code::ServiceNotCovered) => {
                replaces(text::R17_ORDER_ASKS_KIND, text::R17_PLEASE_IDENTIFY_EACH)
            }
            (21, Code::Authenticity) => {
                replaces(text::R21_COULD_NOT_CONFIRM, text::R21_IF_LIFE_DANGER)
            }
            (22, Code::InvalidIssuingAuthority) => adds(text::R22, None),
            _ => return None,
        })
    }
}
