//! Writes and parses the text in which an approver reports a [`Disposition`] to its console.

use std::fmt;

use bailiwick_envelope::approval::RefusalCode;

use crate::evaluation::Disposition;
use crate::rule::RuleId;

impl Disposition {
    /// Parses the text that `Display` writes, such as `refuse overbroad (R16)`.
    pub fn parse(text: &str) -> Option<Self> {
        let words = || text.split([' ', '(', ')']);
        let mut candidates = vec![Self::Review, Self::HoldForAuthority, Self::Deny];
        if let Some(rule) = words().find_map(|word| word.parse::<RuleId>().ok()) {
            candidates.extend([Self::Escalate { rule }, Self::Incomplete { rule }]);
            let codes = words().filter_map(RefusalCode::from_word);
            candidates.extend(codes.map(|code| Self::Refuse { rule, code }));
        }
        candidates
            .into_iter()
            .find(|candidate| candidate.to_string() == text)
    }
}

impl fmt::Display for Disposition {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Review => formatter.write_str("review"),
            Self::Escalate { rule } => write!(formatter, "escalate ({rule})"),
            Self::HoldForAuthority => formatter.write_str("hold"),
            Self::Incomplete { rule } => write!(formatter, "incomplete ({rule})"),
            Self::Refuse { rule, code } => write!(formatter, "refuse {} ({rule})", code.as_str()),
            Self::Deny => formatter.write_str("deny"),
        }
    }
}
