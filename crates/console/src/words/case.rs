//! The texts of a case's page.

use bailiwick_answer::Language;
use bailiwick_policy::checklist;

use super::{Text, format_count};

pub(crate) const TITLE: Text = ["Case", "Dossier", "Vorgang"];
pub(crate) const BACK: Text = ["Back to the list", "Retour à la liste", "Zurück zur Liste"];
pub(crate) const DUE: Text = [
    "Decide by",
    "À décider au plus tard le",
    "Zu entscheiden bis",
];
pub(crate) const LOGGED: Text = [
    "Your decision is logged",
    "Votre décision est inscrite au journal",
    "Ihre Entscheidung ist protokolliert",
];
pub(crate) const LOGGED_HINT: Text = [
    "You have nothing else to decide in this case.",
    "Ce dossier n'attend pas d'autre décision de votre part.",
    "In diesem Vorgang haben Sie nichts weiter zu entscheiden.",
];
pub(crate) const TAKEN_BACK: Text = [
    "Your decision has been taken back",
    "Votre décision est retirée",
    "Ihre Entscheidung ist zurückgenommen",
];
pub(crate) const TAKEN_BACK_HINT: Text = [
    "It no longer counts.",
    "Elle ne compte plus.",
    "Sie zählt nicht mehr.",
];
pub(crate) const OTHER_ORDER: Text = [
    "The order does not match this request",
    "L'injonction ne correspond pas à cette demande",
    "Die Anordnung passt nicht zu diesem Vorgang",
];
pub(crate) const ORDER_FAULT: Text = [
    "The order cannot be shown at the moment",
    "L'injonction ne peut pas être affichée pour le moment",
    "Die Anordnung kann derzeit nicht angezeigt werden",
];

pub(crate) const WHO: Text = [
    "Who is asking, and under which law",
    "Qui demande, et en vertu de quelle loi",
    "Wer Auskunft verlangt, und nach welchem Gesetz",
];
pub(crate) const AUTHORITY: Text = ["Authority", "Autorité", "Behörde"];
pub(crate) const REFERENCE: Text = ["Case reference", "Référence du dossier", "Aktenzeichen"];
pub(crate) const LEGAL_BASIS: Text = ["Legal basis", "Base légale", "Rechtsgrundlage"];
pub(crate) const INSTRUMENT: Text = ["Kind of order", "Type d'injonction", "Art der Anordnung"];
pub(crate) const OFFICER: Text = ["Officer", "Signataire", "Unterzeichnet von"];
pub(crate) const SIGNATURE: Text = ["Signature", "Signature", "Unterschrift"];
pub(crate) const UNSIGNED: Text = [
    "None: the order came unsigned",
    "Aucune : l'injonction est arrivée sans signature",
    "Keine: Die Anordnung kam ohne Unterschrift",
];
pub(crate) const ISSUED_BY: Text = ["Issued by", "Émise par", "Erlassen von"];
pub(crate) const VALIDATED_BY: Text = ["Validated by", "Validée par", "Bestätigt von"];
pub(crate) const ISSUED_AT: Text = ["Issued", "Émise le", "Erlassen am"];
pub(crate) const VALID_UNTIL: Text = ["Valid until", "Valable jusqu'au", "Gültig bis"];

pub(crate) const WHOM: Text = ["Who it is about", "Qui est concerné", "Um wen es geht"];
pub(crate) const ACCOUNTS: Text = ["Accounts", "Comptes", "Konten"];
/// The label for subjects that an order names by phone number or IP address.
pub(crate) const NUMBERS: Text = [
    "Phone numbers and IP addresses",
    "Numéros de téléphone et adresses IP",
    "Telefonnummern und IP-Adressen",
];
pub(crate) const NOT_SHOWN: Text = ["Not shown", "Non affichés", "Nicht angezeigt"];
pub(crate) const PART: Text = [
    "Their role in the case",
    "Rôle dans l'affaire",
    "Rolle im Verfahren",
];

pub(crate) const WHAT_FOR: Text = ["What it is for", "Dans quel but", "Worum es geht"];
pub(crate) const PURPOSE: Text = ["Purpose", "Finalité", "Zweck"];
pub(crate) const OFFENCE: Text = ["Offence", "Infraction", "Straftat"];
pub(crate) const CASE_TYPE: Text = ["Kind of case", "Type d'affaire", "Art des Falls"];
pub(crate) const URGENCY: Text = ["Urgency", "Priorité", "Dringlichkeit"];
pub(crate) const THREAT: Text = [
    "Threat to life",
    "Menace pour la vie",
    "Gefahr für das Leben",
];
pub(crate) const SECRET: Text = ["Secret until", "Secret jusqu'au", "Geheim zu halten bis"];
pub(crate) const SECRET_HINT: Text = [
    "Until then, nobody may tell the person.",
    "Avant cette date, il est interdit d'informer la personne concernée.",
    "Vorher darf niemand die betroffene Person unterrichten.",
];

pub(crate) const WHICH: Text = [
    "Which records it covers",
    "Données concernées",
    "Betroffene Datensätze",
];
pub(crate) const FOUND: Text = ["Records", "Nombre", "Anzahl"];
pub(crate) const RECIPIENT: Text = ["Who receives them", "Destinataire", "Empfänger"];
pub(crate) const FROM: Text = [
    "Period begins",
    "Début de la période",
    "Beginn des Zeitraums",
];
pub(crate) const TO: Text = ["Period ends", "Fin de la période", "Ende des Zeitraums"];
pub(crate) const DAYS: Text = [
    "Records by day (UTC)",
    "Données par jour (UTC)",
    "Datensätze nach Tagen (UTC)",
];
pub(crate) const DAY: Text = ["Day", "Jour", "Tag"];
pub(crate) const RECORDS: Text = ["Records", "Données", "Datensätze"];

pub(crate) const RULES: Text = [
    "What the rules found",
    "Résultat du contrôle des règles",
    "Ergebnis der Regelprüfung",
];
pub(crate) const UNCHECKED: Text = [
    "No rules were checked: there is no order that can be read.",
    "Aucune règle n'a été contrôlée : il n'y a pas d'injonction lisible.",
    "Es wurde keine Regel geprüft: Es gibt keine lesbare Anordnung.",
];

pub(crate) const APPROVED: Text = ["approved", "approuvé", "genehmigt"];

pub(crate) const EARLIER: Text = [
    "Earlier requests",
    "Demandes antérieures",
    "Frühere Ersuchen",
];
pub(crate) const FIRST: Text = [
    "Nobody has asked about these accounts before.",
    "Aucune demande n'a encore porté sur ces comptes.",
    "Zu diesen Konten hat noch niemand Auskunft verlangt.",
];
pub(crate) const ORDER: Text = [
    "The order as the authority wrote it",
    "L'injonction telle que l'autorité l'a rédigée",
    "Die Anordnung im Wortlaut der Behörde",
];
pub(crate) const FILES: Text = [
    "Files that came with it (SHA-256):",
    "Fichiers joints (SHA-256) :",
    "Beigefügte Dateien (SHA-256):",
];

pub(crate) const CHECKLIST: Text = ["Checklist", "Liste de contrôle", "Prüfliste"];
pub(crate) const CHECKLIST_HINT: Text = [
    "An approval needs a yes to every question. Answer yes if a question does not apply. Your answers are saved as you go.",
    "Une approbation exige un oui à chaque question. Répondez oui si une question est sans objet. Vos réponses sont enregistrées au fur et à mesure.",
    "Für eine Genehmigung muss jede Antwort Ja lauten. Antworten Sie mit Ja, wenn eine Frage nicht einschlägig ist. Ihre Antworten werden laufend gespeichert.",
];
pub(crate) const SKIP_ANSWERS: Text = [
    "You can refuse without any answers: go to your decision.",
    "Vous pouvez refuser sans répondre : passez à votre décision.",
    "Ablehnen können Sie auch ohne Antworten: direkt zur Entscheidung.",
];
/// The translations of `bailiwick_policy::checklist::QUESTIONS`. The English text is signed
/// regardless of the page's language.
pub(crate) const QUESTIONS: [Text; 14] = [
    [
        checklist::QUESTIONS[0],
        "L'injonction est-elle authentique ?",
        "Ist die Anordnung echt?",
    ],
    [
        checklist::QUESTIONS[1],
        "L'autorité est-elle compétente en la matière ?",
        "Ist die Behörde dafür zuständig?",
    ],
    [
        checklist::QUESTIONS[2],
        "La base légale couvre-t-elle réellement la demande ?",
        "Deckt die Rechtsgrundlage das Verlangte wirklich ab?",
    ],
    [
        checklist::QUESTIONS[3],
        "L'injonction est-elle nécessaire et proportionnée en l'état ?",
        "Ist die Anordnung so, wie sie vorliegt, erforderlich und verhältnismäßig?",
    ],
    [
        checklist::QUESTIONS[4],
        "Des faits sont-ils décrits, et non une simple qualification ?",
        "Ist ein Verhalten beschrieben und nicht nur ein Tatbestand genannt?",
    ],
    [
        checklist::QUESTIONS[5],
        "L'infraction est-elle autre chose que des propos protégés par la liberté d'expression ?",
        "Geht es um etwas anderes als eine geschützte Meinungsäußerung?",
    ],
    [
        checklist::QUESTIONS[6],
        "L'affaire est-elle exempte de persécution liée à la politique, à la religion, à l'origine ethnique, à l'orientation sexuelle ou à l'asile ?",
        "Ist der Fall frei von Verfolgung wegen Politik, Religion, ethnischer Herkunft, sexueller Orientierung oder Asyl?",
    ],
    [
        checklist::QUESTIONS[7],
        "L'injonction respecte-t-elle le secret professionnel, comme celui d'un avocat ou d'un journaliste ?",
        "Wahrt die Anordnung Berufsgeheimnisse, etwa von Anwaltschaft oder Presse?",
    ],
    [
        checklist::QUESTIONS[8],
        "La personne est-elle à l'abri de la torture, de la peine de mort et d'un procès inéquitable ?",
        "Ist die Person vor Folter, Todesstrafe und einem unfairen Verfahren sicher?",
    ],
    [
        checklist::QUESTIONS[9],
        "La communication est-elle compatible avec le droit des États tiers ?",
        "Ist die Herausgabe mit dem Recht von Drittstaaten vereinbar?",
    ],
    [
        checklist::QUESTIONS[10],
        "L'éventuel secret envers la personne est-il licite et limité dans le temps ?",
        "Ist eine etwaige Geheimhaltung gegenüber der Person rechtmäßig und befristet?",
    ],
    [
        checklist::QUESTIONS[11],
        "S'agit-il de la catégorie de données la moins intrusive qui suffise ?",
        "Ist dies die am wenigsten eingreifende Datenart, die ausreicht?",
    ],
    [
        checklist::QUESTIONS[12],
        "L'atteinte à d'autres personnes est-elle aussi faible que possible ?",
        "Sind andere Personen so wenig wie möglich betroffen?",
    ],
    [
        checklist::QUESTIONS[13],
        "Les demandes antérieures de cette autorité sont-elles exemptes d'abus répétés ?",
        "Sind die früheren Ersuchen dieser Behörde frei von einem Muster des Missbrauchs?",
    ],
];
pub(crate) const KEPT: Text = [
    "Your answers are saved.",
    "Vos réponses sont enregistrées.",
    "Ihre Antworten sind gespeichert.",
];
pub(crate) const LOST: Text = [
    "Your answers are not being saved at the moment. Do not close this page.",
    "Vos réponses ne sont pas enregistrées pour le moment. Ne fermez pas cette page.",
    "Ihre Antworten werden derzeit nicht gespeichert. Schließen Sie diese Seite nicht.",
];
pub(crate) const KEEP: Text = [
    "Save my answers",
    "Enregistrer mes réponses",
    "Antworten speichern",
];
pub(crate) const PROBLEM: Text = [
    "There is a problem",
    "Il y a un problème",
    "Es gibt ein Problem",
];
pub(crate) const UNANSWERED: Text = [
    "Answer this question.",
    "Répondez à cette question.",
    "Beantworten Sie diese Frage.",
];

pub(crate) const DECISION: Text = ["Your decision", "Votre décision", "Ihre Entscheidung"];
pub(crate) const APPROVE: Text = ["Approve", "Approuver", "Genehmigen"];
pub(crate) const REFUSE: Text = ["Refuse", "Refuser", "Ablehnen"];
pub(crate) const REASON: Text = ["Reason for refusal", "Motif du refus", "Ablehnungsgrund"];
pub(crate) const CHOOSE: Text = ["Choose a reason", "Choisissez un motif", "Grund auswählen"];
pub(crate) const CHOOSE_ERROR: Text = [
    "A refusal needs a reason.",
    "Un refus doit être motivé.",
    "Eine Ablehnung muss begründet werden.",
];
pub(crate) const REFUSAL_FINAL: Text = [
    "A refusal that ends the case cannot be taken back.",
    "Un refus qui clôt le dossier ne peut pas être retiré.",
    "Eine Ablehnung, die den Vorgang beendet, lässt sich nicht zurücknehmen.",
];
pub(crate) const REFUSAL_TO_PANEL: Text = [
    "A refusal goes to the rights panel first. One that ends the case cannot be taken back.",
    "Un refus est d'abord soumis au collège des droits fondamentaux. S'il clôt le dossier, il ne peut plus être retiré.",
    "Eine Ablehnung geht zuerst an das Grundrechtsgremium. Beendet sie den Vorgang, lässt sie sich nicht zurücknehmen.",
];
/// The hint that a reviewer can have an order corrected or narrowed by choosing one of the
/// first refusal reasons.
pub(crate) const CORRECTION: Text = [
    "If the order must be corrected or asks for too much, choose one of the first two reasons. Whoever entered the request can then enter a corrected or smaller one, and everybody decides again.",
    "Si l'injonction doit être corrigée ou demande trop, choisissez l'un des deux premiers motifs. La personne qui a saisi la demande peut alors en saisir une autre, corrigée ou plus restreinte, et tout le monde décide à nouveau.",
    "Muss die Anordnung berichtigt werden oder verlangt sie zu viel, wählen Sie einen der ersten beiden Gründe. Wer das Ersuchen eingetragen hat, kann dann ein berichtigtes oder engeres eintragen, und alle entscheiden neu.",
];
/// The text that precedes the time from which an approval counts.
pub(crate) const COUNTS_FROM: Text = [
    "Your approval counts from",
    "Votre approbation comptera à partir du",
    "Ihre Genehmigung zählt ab",
];
pub(crate) const COUNTS_SOONER: Text = [
    "In an emergency, confirm it with your key file (“bailiwick review confirm”): it then counts at once.",
    "En cas d'urgence, confirmez-la avec votre fichier de clé (« bailiwick review confirm ») : elle compte alors aussitôt.",
    "Im Notfall bestätigen Sie sie mit Ihrer Schlüsseldatei („bailiwick review confirm“): Dann zählt sie sofort.",
];
pub(crate) const LOOK_AGAIN: Text = [
    "Look again on another device that has your key file: its Bailiwick icon, or “bailiwick review look”, opens a page with what was signed in your name. If you did not decide something, take it back there. If you have no such device, ask whoever runs your organisation's server to look for you.",
    "Vérifiez sur un autre appareil qui contient votre fichier de clé : son icône Bailiwick, ou « bailiwick review look », ouvre une page avec ce qui a été signé en votre nom. Retirez-y ce que vous n'avez pas décidé. Sans un tel appareil, demandez à la personne qui gère le serveur de votre organisation de vérifier pour vous.",
    "Sehen Sie auf einem anderen Gerät, das Ihre Schlüsseldatei hat, noch einmal nach: Dort öffnet das Symbol von Bailiwick, oder „bailiwick review look“, eine Seite mit allem, was in Ihrem Namen unterschrieben wurde. Nehmen Sie dort zurück, was Sie nicht entschieden haben. Ohne ein solches Gerät bitten Sie die Person, die den Server Ihrer Organisation betreibt, für Sie nachzusehen.",
];
pub(crate) const TAKE_BACK: Text = [
    "Take my decision back",
    "Retirer ma décision",
    "Meine Entscheidung zurücknehmen",
];
pub(crate) const ANSWERS: Text = ["Your answers", "Vos réponses", "Ihre Antworten"];
pub(crate) const KEEP_ANSWERS: Text = [
    "The log has only a salted digest of them. If you wrote a note or a reason, download them now: this console then keeps no copy for an audit.",
    "Le journal n'en contient qu'une empreinte salée. Si vous avez rédigé une remarque ou une motivation, téléchargez-les maintenant : la console n'en garde alors aucune copie pour un audit.",
    "Das Protokoll enthält nur ihre mit einem Zufallswert gebildete Prüfsumme. Haben Sie eine Anmerkung oder Begründung geschrieben, laden Sie sie jetzt herunter: Die Konsole bewahrt dann keine Kopie für eine Prüfung auf.",
];
pub(crate) const YES: Text = ["Yes", "Oui", "Ja"];
pub(crate) const NO: Text = ["No", "Non", "Nein"];
pub(crate) const ADD_NOTE: Text = ["Add a note", "Ajouter une remarque", "Anmerkung hinzufügen"];
pub(crate) const CONTRADICTS: Text = [
    "You cannot approve while this answer is no.",
    "Vous ne pouvez pas approuver tant que cette réponse est non.",
    "Solange diese Antwort Nein lautet, können Sie nicht genehmigen.",
];
pub(crate) const CONTRADICTED: Text = [
    "You answered no to a question. Refuse the request, or correct the answer.",
    "Vous avez répondu non à une question. Refusez la demande ou corrigez la réponse.",
    "Sie haben eine Frage mit Nein beantwortet. Lehnen Sie das Ersuchen ab, oder berichtigen Sie die Antwort.",
];
pub(crate) const OBJECTION: Text = [
    "Why do you object?",
    "Pourquoi vous y opposez-vous ?",
    "Warum erheben Sie Einspruch?",
];
pub(crate) const OBJECTION_HINT: Text = [
    "Only needed for a refusal. Your reason and your answers are encrypted for the rights panel. Clerks and the authority cannot read them.",
    "Nécessaire uniquement en cas de refus. Votre motivation et vos réponses sont chiffrées pour le collège des droits fondamentaux. Ni les gestionnaires ni l'autorité ne peuvent les lire.",
    "Nur bei einer Ablehnung nötig. Ihre Begründung und Ihre Antworten werden für das Grundrechtsgremium verschlüsselt. Die Sachbearbeitung und die Behörde können sie nicht lesen.",
];
pub(crate) const OBJECTION_ERROR: Text = [
    "Write your reason for the rights panel, in at most 4,000 characters.",
    "Rédigez votre motivation pour le collège, en 4 000 caractères au plus.",
    "Schreiben Sie Ihre Begründung für das Grundrechtsgremium, in höchstens 4.000 Zeichen.",
];
pub(crate) const REASON_UNSENT: Text = [
    "Your objection is logged, but its reason was not sent",
    "Votre opposition est consignée, mais sa motivation n'a pas été transmise",
    "Ihr Einspruch ist protokolliert, aber seine Begründung wurde nicht übermittelt",
];
pub(crate) const REASON_UNSENT_HINT: Text = [
    "Download your answers and give them to the rights panel yourself. Tell the person who runs this console.",
    "Téléchargez vos réponses et remettez-les vous-même au collège. Prévenez la personne qui gère cette console.",
    "Laden Sie Ihre Antworten herunter, und geben Sie sie dem Grundrechtsgremium selbst. Informieren Sie die Person, die diese Konsole betreibt.",
];
pub(crate) const DOWNLOAD_ANSWERS: Text = [
    "Download your answers",
    "Télécharger vos réponses",
    "Antworten herunterladen",
];
pub(crate) const OBJECTIONS: Text = ["Objections", "Oppositions", "Einsprüche"];
pub(crate) const NO_WRITTEN_REASON: Text = [
    "The written reason has not arrived, or cannot be opened here. Ask the reviewer for it.",
    "La motivation écrite n'est pas arrivée, ou ne peut pas être ouverte ici. Demandez-la à son auteur.",
    "Die schriftliche Begründung ist nicht eingegangen oder lässt sich hier nicht öffnen. Fragen Sie die Person danach.",
];

/// Formats an offence from the conduct, the offence's code, and the maximum sentence in years.
pub(crate) fn offence_of(language: Language, conduct: &str, code: &str, years: u32) -> String {
    match language {
        Language::English => {
            let years = format_count(language, years, "year", "years");
            format!("{conduct} ({code}, up to {years} in prison)")
        }
        Language::French => {
            let years = format_count(language, years, "an", "ans");
            format!("{conduct} ({code}, jusqu'à {years} d'emprisonnement)")
        }
        Language::German => {
            let years = format_count(language, years, "Jahr", "Jahre");
            format!("{conduct} ({code}, bis zu {years} Freiheitsstrafe)")
        }
    }
}

/// Formats the numbers of IP address records and phone number records.
pub(crate) fn records_of(language: Language, addresses: u32, phones: u32) -> String {
    let count_of = |count: u32, singular: Text, plural: Text| {
        (count > 0)
            .then(|| format_count(language, count, language.of(singular), language.of(plural)))
    };
    let addresses = count_of(
        addresses,
        ["IP address", "adresse IP", "IP-Adresse"],
        ["IP addresses", "adresses IP", "IP-Adressen"],
    );
    let phones = count_of(
        phones,
        ["phone number", "numéro de téléphone", "Telefonnummer"],
        ["phone numbers", "numéros de téléphone", "Telefonnummern"],
    );
    match (addresses, phones) {
        (Some(addresses), Some(phones)) => {
            let and = language.of(["and", "et", "und"]);
            format!("{addresses} {and} {phones}")
        }
        (Some(records), None) | (None, Some(records)) => records,
        (None, None) => language.of(["none", "aucun", "keine"]).to_owned(),
    }
}

pub(crate) fn policy_of(language: Language, jurisdiction: &str) -> String {
    match language {
        Language::English => format!("Policy of {jurisdiction}"),
        Language::French => format!("Règles applicables : {jurisdiction}"),
        Language::German => format!("Geltende Regeln: {jurisdiction}"),
    }
}

pub(crate) fn met(language: Language, count: usize) -> String {
    match language {
        Language::English => match count {
            1 => "1 rule raises no objection".to_owned(),
            _ => format!("{count} rules raise no objection"),
        },
        Language::French => match count {
            0 | 1 => format!("{count} règle ne soulève aucune objection"),
            _ => format!("{count} règles ne soulèvent aucune objection"),
        },
        Language::German => match count {
            1 => "1 Regel ohne Beanstandung".to_owned(),
            _ => format!("{count} Regeln ohne Beanstandung"),
        },
    }
}

/// Formats the number of approvals that a committee still needs.
pub(crate) fn needed(language: Language, committee: &str, more: u8) -> String {
    match language {
        Language::English => {
            let more = format_count(language, more.into(), "more approval", "more approvals");
            format!("{committee}: {more} needed.")
        }
        Language::French => {
            let more = format_count(
                language,
                more.into(),
                "approbation encore requise",
                "approbations encore requises",
            );
            format!("{committee} : {more}.")
        }
        Language::German => {
            let more = format_count(
                language,
                more.into(),
                "weitere Genehmigung erforderlich",
                "weitere Genehmigungen erforderlich",
            );
            format!("{committee}: {more}.")
        }
    }
}

pub(crate) fn refused(language: Language, reason: &str) -> String {
    match language {
        Language::English => format!("refused: {reason}"),
        Language::French => format!("refusé : {reason}"),
        Language::German => format!("abgelehnt: {reason}"),
    }
}

pub(crate) fn panel_seat(language: Language, seat: u8) -> String {
    match language {
        Language::English => format!("Rights panel, seat {seat}"),
        Language::French => format!("Collège des droits fondamentaux, siège {seat}"),
        Language::German => format!("Grundrechtsgremium, Sitz {seat}"),
    }
}

pub(crate) fn open_questions(language: Language, missing: usize) -> String {
    match language {
        Language::English => {
            let missing = format_count(language, missing as u32, "is missing", "are missing");
            format!("An approval needs an answer to every question. {missing}.")
        }
        Language::French => {
            format!("Une approbation exige une réponse à chaque question. Il en manque {missing}.")
        }
        Language::German => {
            let missing = format_count(language, missing as u32, "fehlt noch", "fehlen noch");
            format!("Für eine Genehmigung muss jede Frage beantwortet sein. {missing}.")
        }
    }
}
