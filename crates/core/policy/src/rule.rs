//! The ids of the rules, and the possible outcomes of a rule. A refusal is an ordinary outcome with
//! a code, not an error.

use std::fmt;
use std::str::FromStr;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition;

use crate::reason::Reason;
use crate::vocabulary::words;

/// Declares the rules. Each rule's doc comment is also the text that `demand` returns at run time.
macro_rules! rules {
    ($($(#[doc = $demand:literal])+ $rule:ident = $number:literal,)+) => {
        /// A rule of docs/reference/legal-process.md.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum RuleId {
            $($(#[doc = $demand])+ $rule = $number,)+
        }

        impl RuleId {
            /// All rules, in order.
            pub const ALL: [Self; 30] = [$(Self::$rule),+];

            /// Returns the rule's id as written in docs/reference/legal-process.md.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$rule => stringify!($rule),)+
                }
            }

            /// Returns the rule's requirement in one sentence.
            pub fn demand(self) -> &'static str {
                match self {
                    $(Self::$rule => concat!($($demand),+).trim_ascii_start(),)+
                }
            }
        }
    };
}

rules! {
    /// The authority is known, active, with a pinned key, and on the policy's allow-list. Always
    /// evaluated, listed or not.
    R01 = 1,
    /// The sender's key belongs to that authority and to the named officer, or the policy accepts
    /// its seal or a call-back.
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
    /// The subject is a suspect, and the conduct breaches the terms of service, each where the
    /// policy demands it.
    R13 = 13,
    /// Identifiers are well-formed and unique.
    R14 = 14,
    /// The window is bounded, not in the future, within the policy's maximum; an IP attribution has
    /// its exact instant and port.
    R15 = 15,
    /// The number of subjects is within the policy's maximum; no ranges, no wildcards.
    R16 = 16,
    /// The kinds are among those that the policy and the instrument allow.
    R17 = 17,
    /// The forum reaches this custody directly. Always evaluated, listed or not.
    R18 = 18,
    /// No third country's law stands against it.
    R19 = 19,
    /// Not answered before: same authority, case and scope. Not withdrawn, annulled, objected to or
    /// left without its validation either. If another order in the case has ended, the rights panel
    /// checks that this one still stands.
    R20 = 20,
    /// An emergency states a threat to life, was called back by another person, and is within the
    /// officer's cap.
    R21 = 21,
    /// The timer of the later validation is set.
    R22 = 22,
    /// The enforcing authority was notified, and its window is over or it cleared the request.
    R23 = 23,
    /// Notice to the subject, or a gag with its end, is recorded.
    R24 = 24,
    /// No marker of a protected subject, and no earlier request about a subject that the rights
    /// panel refused, else the rights panel decides.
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
    /// The rules that every policy must enable. If a policy lacks any of them, it permits no
    /// request.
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

    /// The rules that check allow-lists. They are evaluated even if a policy omits them, so that an
    /// omission cannot allow every authority or forum.
    pub const ALWAYS: [Self; 2] = [Self::R01, Self::R18];

    /// The rules that go to the rights panel if they need a human decision. For other rules, the
    /// reviewers decide, unless the rule needs the exception for an emergency about a victim, or
    /// an order in the same case was withdrawn.
    pub const ESCALATING: [Self; 4] = [Self::R12, Self::R19, Self::R21, Self::R25];

    /// Returns the name in `findings.json` of the finding that this rule needs, if any. Only the
    /// clerk can supply it.
    pub fn finding(self) -> Option<&'static str> {
        match self {
            Self::R11 => Some("dual_criminality"),
            Self::R19 => Some("conflict"),
            Self::R25 => Some("protected"),
            _ => None,
        }
    }

    /// Returns the rule on which an approver's assessment is based. Returns `None` if the approver
    /// has no objection, or could not decrypt or parse the order.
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

/// The result of applying one rule to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The rule holds.
    Pass,
    /// The rule does not hold.
    Fail {
        /// The refusal's code.
        code: RefusalCode,
        /// The reason for the failure.
        reason: Reason,
    },
    /// A person must decide on the rule. Until then, the request is not permitted.
    NeedsHuman {
        /// The issue that the person must examine.
        reason: Reason,
    },
    /// The rule does not apply to this request at this stage.
    NotApplicable,
}

words! {
    /// An [`Outcome`] without its details, as an approver reports it to its console.
    OutcomeKind {
        /// The rule holds.
        Pass = "pass",
        /// The rule does not hold.
        Fail = "fail",
        /// A person must decide on the rule.
        NeedsHuman = "needs a human",
        /// The rule does not apply.
        NotApplicable = "not applicable",
    }
}

impl Outcome {
    /// Returns the outcome without its details.
    pub fn kind(&self) -> OutcomeKind {
        match self {
            Self::Pass => OutcomeKind::Pass,
            Self::Fail { .. } => OutcomeKind::Fail,
            Self::NeedsHuman { .. } => OutcomeKind::NeedsHuman,
            Self::NotApplicable => OutcomeKind::NotApplicable,
        }
    }

    /// Returns whether the outcome lets the request proceed, that is, whether it is `Pass` or
    /// `NotApplicable`.
    pub fn lets_pass(&self) -> bool {
        matches!(self, Self::Pass | Self::NotApplicable)
    }
}
