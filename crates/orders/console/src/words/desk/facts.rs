//! The facts that a user can state about a request, with the translated text that appears on each
//! button and in the signing prompt.

use bailiwick_answer::Language;

use crate::texts::facts::*;

/// A fact that a user can state with one button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    /// The authority was called back, and confirmed that it sent the order.
    Confirmed,
    /// The authority was called back, and did not confirm the order.
    Denied,
    /// The enforcing authority was notified.
    Notified,
    /// The enforcing authority does not object.
    Cleared,
    /// The enforcing authority objects.
    Objected,
    /// Another authority has validated the order.
    Validated,
    /// Another authority has validated the order on paper, and confirmed this in a call.
    ValidatedOnPaper,
    /// A court has annulled the order.
    Annulled,
    /// The subject has been informed, or may now be.
    NoticeSettled,
    /// The authority has withdrawn the order.
    Withdrawn,
    /// The order has not ended after all.
    Reinstated,
    /// The typed order matches its original.
    Transcribed,
    /// A second person has compared the order of a request without records with its original.
    Compared,
}

impl Fact {
    /// All facts.
    pub(crate) const ALL: [Self; 13] = [
        Self::Confirmed,
        Self::Denied,
        Self::Notified,
        Self::Cleared,
        Self::Objected,
        Self::Validated,
        Self::ValidatedOnPaper,
        Self::Annulled,
        Self::NoticeSettled,
        Self::Withdrawn,
        Self::Reinstated,
        Self::Transcribed,
        Self::Compared,
    ];

    /// Returns the fact whose button has this value.
    pub(crate) fn of_button(value: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|fact| fact.value() == value)
    }

    /// Returns whether the fact reports an authority's answer or a second check, which the person
    /// who entered the request may not state.
    pub(crate) fn is_answer(self) -> bool {
        matches!(
            self,
            Self::Confirmed | Self::Denied | Self::Cleared | Self::Compared
        )
    }

    /// Returns the form value of the fact's button.
    pub(crate) fn value(self) -> &'static str {
        match self {
            Self::Confirmed => "confirmed",
            Self::Denied => "denied",
            Self::Compared => "compared",
            Self::ValidatedOnPaper => "validated-on-paper",
            Self::Reinstated => "reinstated",
            _ => self.word(),
        }
    }

    /// Returns the word with which a trust file allows the statement.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Confirmed | Self::Denied => "called-back",
            Self::Notified => "notified",
            Self::Cleared => "enforcing-cleared",
            Self::Objected => "enforcing-objected",
            Self::Validated | Self::ValidatedOnPaper => "validated",
            Self::Annulled => "annulled",
            Self::NoticeSettled => "notice-settled",
            Self::Withdrawn | Self::Reinstated => "withdrawn",
            Self::Transcribed | Self::Compared => "transcribed",
        }
    }

    /// Returns the fact as a sentence without a final full stop.
    pub(crate) fn text(self, language: Language) -> &'static str {
        language.of(match self {
            Self::Confirmed => CONFIRMED,
            Self::Denied => DENIED,
            Self::Notified => NOTIFIED,
            Self::Cleared => CLEARED,
            Self::Objected => OBJECTED,
            Self::Validated => VALIDATED,
            Self::ValidatedOnPaper => VALIDATED_ON_PAPER,
            Self::Annulled => ANNULLED,
            Self::NoticeSettled => NOTICE_SETTLED,
            Self::Transcribed => TRANSCRIBED,
            Self::Compared => COMPARED,
            Self::Withdrawn => WITHDRAWN,
            Self::Reinstated => REINSTATED,
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bailiwick_envelope::statement::Stated;

    use super::*;

    #[test]
    fn every_statement_has_a_button_in_every_language() {
        let words = BTreeSet::from(Fact::ALL.map(Fact::word));
        assert_eq!(words, Stated::KNOWN_WORDS.iter().copied().collect());
        let values = BTreeSet::from(Fact::ALL.map(Fact::value));
        let texts: BTreeSet<&str> = Fact::ALL
            .map(|fact| Language::ALL.map(|language| fact.text(language)))
            .into_iter()
            .flatten()
            .collect();
        let count = Fact::ALL.len();
        assert_eq!((values.len(), texts.len()), (count, 3 * count));
    }
}
