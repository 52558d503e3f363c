//! The questions to ask an authority when a rule needs information that only the authority can
//! supply (docs/legal-process.md, "Rules").
//!
//! Rules that wait for the provider's own staff, for example for a call-back, have no question.

use crate::language::Language;

/// Returns the question for the rule with this number, or `None` if the authority cannot help to
/// satisfy the rule.
pub fn question(rule: u8, language: Language) -> Option<&'static str> {
    let texts = match rule {
        4 => [
            "Which legal instrument is the order? Please use the name that the law gives it.",
            "De quel instrument juridique s'agit-il ? Veuillez employer la dénomination prévue par la loi.",
            "Um welches Rechtsinstrument handelt es sich? Bitte verwenden Sie die gesetzliche Bezeichnung.",
        ],
        7 => [
            "Please send the signed order itself, with its date of issue and the period in which it is valid.",
            "Veuillez nous adresser l'injonction signée elle-même, avec sa date d'émission et sa période de validité.",
            "Bitte senden Sie uns die unterschriebene Anordnung selbst, mit Ausstellungsdatum und Gültigkeitsdauer.",
        ],
        8 => [
            "On which legal provisions is the order based?",
            "Sur quelles dispositions légales l'injonction se fonde-t-elle ?",
            "Auf welche Rechtsvorschriften stützt sich die Anordnung?",
        ],
        9 => [
            "What is your file number, which offence are you investigating, and what conduct is alleged?",
            "Quel est votre numéro de dossier, sur quelle infraction enquêtez-vous et quels faits sont reprochés ?",
            "Wie lautet Ihr Aktenzeichen, wegen welcher Straftat ermitteln Sie, und welches Verhalten wird der Person vorgeworfen?",
        ],
        13 => [
            "What is the person's role in the case: suspect, accused, convicted person, victim or witness?",
            "Quelle est la qualité de la personne dans l'affaire : suspecte, poursuivie, condamnée, victime ou témoin ?",
            "Welche Stellung hat die Person im Verfahren: verdächtig, angeklagt, verurteilt, Opfer oder Zeuge?",
        ],
        14 => [
            "Exactly which accounts does the order concern?",
            "Quels comptes l'injonction vise-t-elle exactement ?",
            "Welche Konten betrifft die Anordnung genau?",
        ],
        15 => [
            "For which period do you need the data? For an IP address we need the exact time with its time zone, and the source port.",
            "Pour quelle période avez-vous besoin des données ? Pour une adresse IP, il nous faut l'heure exacte avec son fuseau horaire, ainsi que le port source.",
            "Für welchen Zeitraum benötigen Sie die Daten? Zu einer IP-Adresse benötigen wir die genaue Uhrzeit mit Zeitzone und den Quellport.",
        ],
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
