//! The rules' ids and what a rule can say. A refusal is data with a code, not an error.

use std::fmt;
use std::str::FromStr;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;

use crate::reason::Reason;

/// Declares the rules. What each demands is its documentation.
macro_rules! rules {
    ($(#[doc = $demand:literal] $rule:ident = $number:literal,)+) => {
        /// A rule of docs/legal-process.md.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum RuleId {
            $(#[doc = $demand] $rule = $number,)+
        }

        impl RuleId {
            /// All rules, in order.
            pub const ALL: [Self; 30] = [$(Self::$rule),+];

            /// The rule's id as in docs/legal-process.md.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$rule => stringify!($rule),)+
                }
            }

            /// What the rule demands, in one sentence.
            pub fn demand(self) -> &'static str {
                match self {
                    $(Self::$rule => $demand.trim_ascii_start(),)+
                }
            }
        }
    };
}

rules! {
    /// The authority is known, active, with a pinned key, and on the policy's allow-list. Always evaluated, listed or not.
    R01 = 1,
    /// The sender's key belongs to that authority and to the named officer, or the policy accepts its seal or a call-back.
    R02 = 2,
    /// The policy was in force at receipt.
    R03 = 3,
    /// The instrument is allowed for the derived category.
    R04 = 4,
    /// The issuer's role is allowed for the category.
    R05 = 5,
    /// A validator is present where the issuer may not issue alone.
    R06 = 6,
    /// The document is attached, its digest and signature valid, signed inside its validity.
    R07 = 7,
    /// The legal basis is cited.
    R08 = 8,
    /// The case reference and the offence are present.
    R09 = 9,
    /// The offence meets the threshold.
    R10 = 10,
    /// Dual criminality, listed offences excepted.
    R11 = 11,
    /// The offence is not on the speech or political list, else the rights panel decides.
    R12 = 12,
    /// The subject is a suspect where the policy demands it.
    R13 = 13,
    /// Identifiers are well-formed and unique.
    R14 = 14,
    /// The window is bounded, not in the future, within the policy's maximum; an IP attribution has its exact instant and port.
    R15 = 15,
    /// The number of subjects is within the policy's maximum; no ranges, no wildcards.
    R16 = 16,
    /// The kinds are among those that the policy and the instrument allow.
    R17 = 17,
    /// The forum reaches this custody directly. Always evaluated, listed or not.
    R18 = 18,
    /// No third country's law stands against it.
    R19 = 19,
    /// Not answered before: same authority, case and scope.
    R20 = 20,
    /// An emergency states a threat to life, was called back by another person, and is within the officer's cap.
    R21 = 21,
    /// The timer of the later validation is set.
    R22 = 22,
    /// The enforcing authority was notified, and its window is over or it cleared the request.
    R23 = 23,
    /// Notice to the subject, or a gag with its end, is recorded.
    R24 = 24,
    /// No marker of a protected subject, else the rights panel decides.
    R25 = 25,
    /// Nobody decides twice, in two roles, or on a request they entered; both quorums are met.
    R26 = 26,
    /// A hold was placed before review.
    R27 = 27,
    /// The request pins the policy versions that the verifier itself holds.
    R28 = 28,
    /// The request is logged, and its inclusion verified.
    R29 = 29,
    /// The recipient's key belongs to the verified authority or the desk.
    R30 = 30,
}

impl RuleId {
    /// Rules without which no policy permits anything.
    pub const MANDATORY: [Self; 8] = [
        Self::R14,
        Self::R15,
        Self::R16,
        Self::R17,
        Self::R26,
        Self::R28,
        Self::R29,
        Self::R30,
    ];

    /// Rules over allow-lists: they are evaluated whether a policy lists them or not, so that
    /// leaving one out cannot mean "everybody".
    pub const ALWAYS: [Self; 2] = [Self::R01, Self::R18];

    /// Rules that the rights panel decides where they need a human; of the others a reviewer does.
    pub const ESCALATING: [Self; 4] = [Self::R12, Self::R19, Self::R21, Self::R25];

    /// What intake has to find out for the rule, as `findings.json` calls it. Nobody else can add it.
    pub fn finding(self) -> Option<&'static str> {
        match self {
            Self::R11 => Some("dual_criminality"),
            Self::R19 => Some("conflict"),
            Self::R25 => Some("protected"),
            _ => None,
        }
    }

    /// The rule that a member's assessment rests on. `None` when nothing stands against the request, or when
    /// its order could not be opened or read at all.
    pub fn behind(disposition: AssessedDisposition) -> Option<Self> {
        let number = match disposition {
            AssessedDisposition::Review => return None,
            AssessedDisposition::HoldForAuthority => return Some(Self::R23),
            AssessedDisposition::Escalate { rule }
            | AssessedDisposition::Incomplete { rule }
            | AssessedDisposition::Refuse { rule, .. } => rule,
        };
        Self::ALL.into_iter().find(|rule| *rule as u8 == number)
    }
}

impl fmt::Display for RuleId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.as_str())
    }
}

/// The text is not a rule that this version can evaluate.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a rule that this version can evaluate")]
pub struct ParseRuleError;

impl FromStr for RuleId {
    type Err = ParseRuleError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL
            .into_iter()
            .find(|rule| rule.as_str() == text)
            .ok_or(ParseRuleError)
    }
}

/// What a rule says of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The rule holds.
    Pass,
    /// The rule does not hold.
    Fail {
        /// The refusal's code.
        code: RefusalCode,
        /// Why.
        reason: Reason,
    },
    /// The rule cannot be decided without a person; nothing is permitted until one has.
    NeedsHuman {
        /// What the person must look at.
        reason: Reason,
    },
    /// The rule is not about this request at this stage.
    NotApplicable,
}

impl Outcome {
    /// Whether the rule stands in the way of nothing.
    pub fn lets_pass(&self) -> bool {
        matches!(self, Self::Pass | Self::NotApplicable)
    }
}
