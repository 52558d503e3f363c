//! Tells reviewers what their approver has found about the records that link an order's numbers and
//! addresses to accounts, and decides which further questions they must answer.

use bailiwick_answer::Language;
use bailiwick_casework::review::links::{LinkFinding, LinkReport};
use bailiwick_policy::checklist::LINK_QUESTIONS;

use super::facts::Fact;
use crate::moments;
use crate::words::Text;

/// The translations of [`LINK_QUESTIONS`].
pub(super) const QUESTIONS: [Text; 2] = [
    [
        LINK_QUESTIONS[0],
        "L'original porte-t-il la date saisie pour l'injonction ?",
        "Trägt das Original das Datum, das für die Anordnung eingetragen wurde?",
    ],
    [
        LINK_QUESTIONS[1],
        "Chaque constat sur la manière dont la personne a été trouvée est-il expliqué ?",
        "Ist jeder Befund dazu, wie die Person gefunden wurde, erklärt?",
    ],
];
const HEADING: Text = [
    "How the person was found",
    "Comment la personne a été trouvée",
    "Wie die Person gefunden wurde",
];
const COVERED: Text = [
    "{target}. The audit log covered the linking records before the order's date.",
    "{target}. Le journal d'audit couvrait les données de rattachement avant la date de l'injonction.",
    "{target}. Das Prüfprotokoll erfasste die zuordnenden Datensätze vor dem Datum der Anordnung.",
];
const AFTER_ORDER: Text = [
    "Finding: a record that links {target} to an account was stored after the order was issued ({value}). A person who knew the order could have chosen this account.",
    "Constat : une donnée qui rattache {target} à un compte a été stockée après l'émission de l'injonction ({value}). Une personne connaissant l'injonction a pu choisir ce compte.",
    "Befund: Ein Datensatz, der {target} einem Konto zuordnet, wurde nach Erlass der Anordnung gespeichert ({value}). Wer die Anordnung kannte, konnte dieses Konto auswählen.",
];
const UNCOVERED: Text = [
    "Finding: the audit log does not prove that the records which link {target} to an account existed on the order's date. Only the provider says so.",
    "Constat : le journal d'audit ne prouve pas que les données rattachant {target} à un compte existaient à la date de l'injonction. Seul le fournisseur l'affirme.",
    "Befund: Das Prüfprotokoll belegt nicht, dass die Datensätze, die {target} einem Konto zuordnen, am Datum der Anordnung bestanden. Das gibt nur der Anbieter an.",
];
const SUSPECT: Text = [
    "Finding: a record that links {target} to an account may be forged. It is from the time of a declared theft.",
    "Constat : une donnée qui rattache {target} à un compte est peut-être falsifiée. Elle date de la période d'un vol déclaré.",
    "Befund: Ein Datensatz, der {target} einem Konto zuordnet, ist möglicherweise gefälscht. Er stammt aus der Zeit eines gemeldeten Diebstahls.",
];
const OTHER_TIME: Text = [
    "Finding: an account used {target} only long after the order's time.",
    "Constat : un compte n'a utilisé {target} que longtemps après l'heure indiquée dans l'injonction.",
    "Befund: Ein Konto hat {target} erst lange nach der Zeit in der Anordnung benutzt.",
];
const CHOSEN: Text = [
    "Finding: {target} singles nobody out, and the clerk chose. Accounts that fit: {value}.",
    "Constat : {target} ne désigne personne avec certitude, et le greffe a choisi. Comptes correspondants : {value}.",
    "Befund: {target} weist auf niemanden eindeutig, und die Sachbearbeitung hat ausgewählt. Passende Konten: {value}.",
];
const SUCCESSIVE: Text = [
    "Finding: {value} accounts had {target} one after another in the order's period.",
    "Constat : {value} comptes ont eu {target} l'un après l'autre pendant la période de l'injonction.",
    "Befund: {value} Konten hatten {target} im Zeitraum der Anordnung nacheinander.",
];
const RIVALS: Text = [
    "Finding: further accounts fit {target} only by records that were stored after the order or may be forged: {value}.",
    "Constat : d'autres comptes ne correspondent à {target} que par des données stockées après l'injonction ou peut-être falsifiées : {value}.",
    "Befund: Weitere Konten passen zu {target} nur durch Datensätze, die nach der Anordnung gespeichert wurden oder gefälscht sein können: {value}.",
];

/// Returns how many of the [`LINK_QUESTIONS`] an approval must answer.
pub(in crate::pages) fn questions_asked(links: &[LinkReport]) -> usize {
    let has_findings = links.iter().any(|link| !link.findings().is_empty());
    usize::from(!links.is_empty()) + usize::from(has_findings)
}

/// Returns the fact that lists the findings, if the request follows a search.
pub(super) fn fact(language: Language, links: &[LinkReport]) -> Option<Fact> {
    let describe = |finding: LinkFinding| {
        let (text, value) = match finding {
            LinkFinding::AfterOrder(at) => (AFTER_ORDER, moments::at(language, at.0)),
            LinkFinding::Uncovered => (UNCOVERED, String::new()),
            LinkFinding::Suspect => (SUSPECT, String::new()),
            LinkFinding::OtherTime => (OTHER_TIME, String::new()),
            LinkFinding::Chosen(count) => (CHOSEN, count.to_string()),
            LinkFinding::Successive(count) => (SUCCESSIVE, count.to_string()),
            LinkFinding::Rivals(count) => (RIVALS, count.to_string()),
        };
        language.of(text).replace("{value}", &value)
    };
    let mut values = Vec::new();
    for link in links {
        let mut lines: Vec<String> = link.findings().into_iter().map(describe).collect();
        if lines.is_empty() {
            lines.push(language.of(COVERED).to_owned());
        }
        values.extend(
            lines
                .iter()
                .map(|line| line.replace("{target}", &link.target).into()),
        );
    }
    (!values.is_empty()).then(|| Fact {
        name: language.of(HEADING),
        values,
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::checklist::QUESTIONS as CHECKLIST;
    use serde_json::json;

    use super::super::Answers;
    use super::*;

    #[test]
    fn an_approval_answers_the_date_and_any_finding() {
        let link = |is_after_order| LinkReport {
            target: "203.0.113.7".to_owned(),
            stored_at: Some(bailiwick_types::Timestamp(0).into()),
            is_after_order,
            is_uncovered: is_after_order,
            is_suspect: false,
            is_other_time: false,
            chosen_among: 0,
            successive_holders: 0,
            rivals: 0,
        };
        for (links, asked) in [(vec![], 0), (vec![link(false)], 1), (vec![link(true)], 2)] {
            assert_eq!(questions_asked(&links), asked);
            for given in 0..=2 {
                let mut form = json!({"decision": "approve"});
                for number in 1..=CHECKLIST.len() + given {
                    form[format!("q{number}")] = "yes".into();
                }
                let answers: Answers = serde_json::from_value(form).expect("a form");
                let is_signed = matches!(answers.decided(false, asked), Ok(Ok(_)));
                assert_eq!(is_signed, given >= asked, "{given} of {asked}");
            }
        }
        let shown = fact(Language::English, &[link(true)]).expect("a fact");
        assert!(shown.values[0].text.contains("stored after the order"));
    }
}
