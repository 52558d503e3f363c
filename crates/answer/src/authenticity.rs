//! The statements of the certificate of authenticity, and the text that a state adds to them.
//!
//! A state's text can only add. It never replaces a statement that is derived from the records, and
//! its clauses about how records were made cover only those that were stored promptly.

use bailiwick_types::Jurisdiction;
use serde::{Deserialize, Serialize};

use crate::cover::Cover;
use crate::language::Language;
use crate::package::AnswerRecord;
use crate::storage;

/// The first statements of every certificate. Rules of evidence require them for business records.
const CERTIFIED: [[&str; 3]; 3] = [
    [
        "I am authorised to make this statement for the provider, and I know how it keeps its records.",
        "Je suis habilité(e) à faire cette déclaration au nom du fournisseur et je sais comment il conserve ses données.",
        "Ich bin befugt, diese Erklärung für den Anbieter abzugeben, und weiß, wie er seine Daten aufbewahrt.",
    ],
    [
        "The provider keeps such records in the ordinary course of its business.",
        "Le fournisseur conserve de telles données dans le cours normal de son activité.",
        "Der Anbieter bewahrt solche Daten im gewöhnlichen Geschäftsbetrieb auf.",
    ],
    [
        "The records in this answer are true copies of the records that the provider has stored.",
        "Les données de cette réponse sont des copies conformes de celles que le fournisseur a stockées.",
        "Die Datensätze in dieser Antwort stimmen mit den beim Anbieter gespeicherten überein.",
    ],
];

/// The sentence before [`CertificateText::prompt_records`], with `{}` for a statement's number.
const ONLY_PROMPT: [&str; 3] = [
    "For the records that statement {} counts, and for no others, I also certify from my own knowledge of the provider's business:",
    "Pour les données dénombrées au point {}, et pour elles seules, j'atteste en outre, d'après ma connaissance personnelle de l'activité du fournisseur :",
    "Für die unter Nummer {} gezählten Datensätze, und nur für diese, bescheinige ich außerdem aus eigener Kenntnis des Geschäftsbetriebs des Anbieters:",
];

const US_STATEMENTS: [[&str; 3]; 2] = [
    [
        "I am the custodian of these records, or another person who is qualified to certify them.",
        "J'ai la garde de ces données, ou je suis qualifié(e) à un autre titre pour les attester.",
        "Ich verwahre diese Datensätze oder bin aus anderem Grund geeignet, sie zu bescheinigen.",
    ],
    [
        "I make this certificate for the purposes of Federal Rules of Evidence 803(6), 902(11) and 902(12) and of 18 U.S.C. § 3505, as far as they apply.",
        "J'établis cette attestation aux fins des règles 803(6), 902(11) et 902(12) des Federal Rules of Evidence et de 18 U.S.C. § 3505, dans la mesure où ces textes s'appliquent.",
        "Ich erteile diese Bescheinigung für die Zwecke der Federal Rules of Evidence 803(6), 902(11) und 902(12) und von 18 U.S.C. § 3505, soweit diese anwendbar sind.",
    ],
];

/// The four conditions of 18 U.S.C. § 3505(a)(1). Rule 803(6) has the first three.
const US_PROMPT_RECORDS: [[&str; 3]; 4] = [
    [
        "(a) They were made at or near the time of the logins or confirmations that they record, by, or from information transmitted by, a person with knowledge of those matters.",
        "a) Elles ont été établies au moment des connexions ou des confirmations qu'elles consignent ou peu après, par une personne qui en avait connaissance ou à partir d'informations transmises par une telle personne.",
        "a) Sie wurden zur Zeit der verzeichneten Anmeldungen oder Bestätigungen oder kurz danach erstellt, und zwar von einer Person, die davon Kenntnis hatte, oder aus Angaben, die eine solche Person übermittelt hat.",
    ],
    [
        "(b) They were kept in the course of a regularly conducted business activity of the provider.",
        "b) Elles ont été conservées dans le cadre d'une activité commerciale que le fournisseur exerce régulièrement.",
        "b) Sie wurden im Rahmen einer regelmäßig ausgeübten Geschäftstätigkeit des Anbieters aufbewahrt.",
    ],
    [
        "(c) Making such records was a regular practice of that activity.",
        "c) L'établissement de telles données était une pratique habituelle de cette activité.",
        "c) Solche Datensätze zu erstellen, war ständige Übung dieser Geschäftstätigkeit.",
    ],
    [
        "(d) Their copies in this answer are duplicates of the stored originals.",
        "d) Leurs copies dans cette réponse sont des duplicatas des originaux stockés.",
        "d) Ihre Kopien in dieser Antwort sind Duplikate der gespeicherten Originale.",
    ],
];

/// The penalty that 18 U.S.C. § 3505(c)(2) requires, and the declaration of 28 U.S.C. § 1746. The
/// penalty depends on the law of the place of signing, so the signatory has to fill it in.
const US_DECLARATION: [[&str; 3]; 2] = [
    [
        "To be completed only by a person who signs outside the United States, and only if it is true: I sign in ____________________ (country), and a false statement in this certificate would subject me to criminal penalty under the laws of that country.",
        "À compléter uniquement en cas de signature hors des États-Unis, et seulement si c'est exact : je signe dans le pays suivant, ____________________, et une fausse déclaration dans cette attestation m'exposerait à une sanction pénale selon le droit de ce pays.",
        "Nur bei Unterzeichnung außerhalb der Vereinigten Staaten auszufüllen, und nur, wenn es zutrifft: Ich unterzeichne in ____________________ (Staat), und eine falsche Angabe in dieser Bescheinigung wäre nach dem Recht dieses Staates strafbar.",
    ],
    [
        "I declare under penalty of perjury under the laws of the United States of America that the foregoing is true and correct. Executed on the date below.",
        "Je déclare, sous peine de parjure selon le droit des États-Unis d'Amérique, que ce qui précède est véridique et exact. Signé à la date indiquée ci-dessous.",
        "Ich erkläre bei Strafe des Meineids nach dem Recht der Vereinigten Staaten von Amerika, dass das Vorstehende wahr und richtig ist. Unterzeichnet am unten genannten Tag.",
    ],
];

/// The text that one state's courts expect in a certificate of authenticity.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CertificateText {
    /// The title, if it is not the usual one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Numbered statements about the signatory and the provider.
    pub statements: Vec<String>,
    /// Clauses about how the records were made. They cover only the records that were stored
    /// within two hours and are not marked as possibly forged, and are left out if there are none.
    pub prompt_records: Vec<String>,
    /// The paragraphs above the signature, such as an oath.
    pub declaration: Vec<String>,
}

impl CertificateText {
    /// Returns the provider's own text for an answer, or else the built-in one for the state that
    /// issued the order. For most states, that adds nothing.
    pub(crate) fn for_answer(cover: &Cover, language: Language) -> Self {
        if let Some(own) = &cover.certificate_text {
            return own.clone();
        }
        let say = |texts: &[[&str; 3]]| {
            let translated = texts.iter().map(|text| language.of(*text).to_owned());
            translated.collect()
        };
        match cover.forum.as_ref().map(Jurisdiction::as_str) {
            Some("US") => Self {
                title: None,
                statements: say(&US_STATEMENTS),
                prompt_records: say(&US_PROMPT_RECORDS),
                declaration: say(&US_DECLARATION),
            },
            _ => Self::default(),
        }
    }

    /// Returns the certificate's statements about the signatory and the records. They are to be
    /// numbered from 1.
    pub(crate) fn statements_about(
        &self,
        records: &[AnswerRecord],
        language: Language,
    ) -> Vec<String> {
        let mut statements: Vec<String> = (CERTIFIED.iter())
            .map(|statement| language.of(*statement).to_owned())
            .chain(self.statements.iter().cloned())
            .collect();
        let prompt_number = statements.len() + 1;
        statements.extend(storage::statements(records, language));
        if !self.prompt_records.is_empty() && records.iter().any(storage::is_prompt) {
            let opening = language
                .of(ONLY_PROMPT)
                .replace("{}", &prompt_number.to_string());
            let clauses = self.prompt_records.join("\n    ");
            statements.insert(prompt_number, format!("{opening}\n    {clauses}"));
        }
        statements
    }
}
