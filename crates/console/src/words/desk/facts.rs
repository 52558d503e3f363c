//! The facts that a user can state about a request, with the translated text that appears on each
//! button and in the signing prompt.

use bailiwick_answer::Language;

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
    /// The typed order matches its original.
    Transcribed,
    /// A second person has compared the order of a request without records with its original.
    Compared,
}

impl Fact {
    /// All facts.
    pub(crate) const ALL: [Self; 12] = [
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
        Self::Transcribed,
        Self::Compared,
    ];

    /// Returns the fact whose button has this value.
    pub(crate) fn of_button(value: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|fact| fact.value() == value)
    }

    /// Returns whether the fact reports an authority's answer or a second check, which the person who entered the
    /// request may not state.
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
            _ => self.word(),
        }
    }

    /// Returns the statement's name in trust files and the audit log.
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Confirmed | Self::Denied => "called-back",
            Self::Notified => "notified",
            Self::Cleared => "enforcing-cleared",
            Self::Objected => "enforcing-objected",
            Self::Validated | Self::ValidatedOnPaper => "validated",
            Self::Annulled => "annulled",
            Self::NoticeSettled => "notice-settled",
            Self::Withdrawn => "withdrawn",
            Self::Transcribed | Self::Compared => "transcribed",
        }
    }

    /// Returns the fact as a sentence without a final full stop.
    pub(crate) fn text(self, language: Language) -> &'static str {
        language.of(match self {
            Self::Confirmed => [
                "The authority has confirmed the order by phone",
                "L'autorité a confirmé l'injonction par téléphone",
                "Die Behörde hat die Anordnung am Telefon bestätigt",
            ],
            Self::Denied => [
                "The authority has not confirmed the order",
                "L'autorité n'a pas confirmé l'injonction",
                "Die Behörde hat die Anordnung nicht bestätigt",
            ],
            Self::Notified => [
                "The enforcing authority has been notified",
                "L'autorité chargée de l'exécution a été informée",
                "Die Vollstreckungsbehörde wurde unterrichtet",
            ],
            Self::Cleared => [
                "The enforcing authority does not object",
                "L'autorité chargée de l'exécution n'a pas d'objection",
                "Die Vollstreckungsbehörde hat keine Einwände",
            ],
            Self::Objected => [
                "The enforcing authority objects",
                "L'autorité chargée de l'exécution a des objections",
                "Die Vollstreckungsbehörde hat Einwände",
            ],
            Self::Validated => [
                "Another authority has validated the order",
                "Une autre autorité a validé l'injonction",
                "Eine andere Behörde hat die Anordnung bestätigt",
            ],
            Self::ValidatedOnPaper => [
                "I have read the validation on paper, and its authority has confirmed it to me by phone",
                "J'ai lu la validation sur papier, et l'autorité qui l'a émise me l'a confirmée par téléphone",
                "Ich habe die schriftliche Bestätigung gelesen, und ihre Behörde hat sie mir am Telefon bekräftigt",
            ],
            Self::Annulled => [
                "A court has annulled the order",
                "Une juridiction a annulé l'injonction",
                "Ein Gericht hat die Anordnung aufgehoben",
            ],
            Self::NoticeSettled => [
                "The person has been told, or may be told",
                "La personne a été informée, ou peut l'être",
                "Die Person wurde unterrichtet oder darf es jetzt werden",
            ],
            Self::Transcribed => [
                "What I entered says what the original says",
                "Ce que j'ai saisi est conforme à l'original",
                "Was ich eingetragen habe, entspricht dem Original",
            ],
            Self::Compared => [
                "I have compared the targets and the period with the original, and they match",
                "J'ai comparé les cibles et la période à l'original, et elles sont conformes",
                "Ich habe die Kennungen und den Zeitraum mit dem Original verglichen, und sie stimmen überein",
            ],
            Self::Withdrawn => [
                "The authority has withdrawn the order",
                "L'autorité a retiré l'injonction",
                "Die Behörde hat die Anordnung zurückgezogen",
            ],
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
        let texts = Fact::ALL.map(|fact| Language::ALL.map(|language| fact.text(language)));
        let texts: BTreeSet<&str> = texts.into_iter().flatten().collect();
        let count = Fact::ALL.len();
        assert_eq!((values.len(), texts.len()), (count, 3 * count));
    }
}
