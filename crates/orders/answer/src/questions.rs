//! The questions to ask an authority when a rule needs information that only the authority can
//! supply (docs/reference/legal-process.md, "Rules").
//!
//! Rules that wait for the provider's own staff, for example for a call-back, have no question.

use crate::language::Language;
use crate::texts::questions as text;

/// Returns the question for the rule with this number, or `None` if the authority cannot help to
/// satisfy the rule.
pub fn question(rule: u8, language: Language) -> Option<&'static str> {
    let texts = match rule {
        4 => text::R04,
        7 => text::R07,
        8 => text::R08,
        9 => text::R09,
        10 => text::R10,
        13 => text::R13,
        14 => text::R14,
        15 => text::R15,
        _ => return None,
    };
    Some(language.of(texts))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_asked_in_every_language_or_in_none() {
        for rule in 1..=30 {
            let asked = Language::ALL.map(|language| question(rule, language));
            let distinct: std::collections::BTreeSet<_> = asked.iter().flatten().collect();
            assert!([0, 3].contains(&distinct.len()), "R{rule:02}: {asked:?}");
        }
        assert_eq!(
            question(27, Language::English),
            None,
            "a hold is ours to place"
        );
    }
}
