//! The translated texts for finding cases, and for a case's summary, next steps and timeline.

use bailiwick_answer::Language;
use bailiwick_types::{Category, Name};

use super::Text;

pub(crate) const TITLE: Text = ["All cases", "Tous les dossiers", "Alle Vorgänge"];
pub(crate) const SEARCH: Text = [
    "Search the cases",
    "Rechercher un dossier",
    "Vorgänge durchsuchen",
];
pub(crate) const SEARCH_HINT: Text = [
    "Enter a case number, an authority, its reference or a clerk. Accounts cannot be searched.",
    "Saisissez un numéro de dossier, une autorité, sa référence ou une personne responsable. Il n'y a pas de recherche par compte.",
    "Geben Sie eine Vorgangsnummer, eine Behörde, ihr Aktenzeichen oder eine zuständige Person ein. Nach Konten lässt sich nicht suchen.",
];
pub(crate) const FIND: Text = ["Search", "Rechercher", "Suchen"];
pub(crate) const STATE: Text = ["State", "État", "Stand"];
pub(crate) const TOTALS: Text = ["Cases by state", "Dossiers par état", "Vorgänge nach Stand"];
pub(crate) const ALL: Text = ["All", "Tous", "Alle"];
pub(crate) const OPEN: Text = ["In progress", "En cours", "Laufend"];
pub(crate) const GRANTED: Text = ["Granted", "Accordés", "Stattgegeben"];
pub(crate) const ENDED: Text = [
    "Refused or ended",
    "Refusés ou terminés",
    "Abgelehnt oder beendet",
];
pub(crate) const ONE_STATE: Text = ["One state", "Un seul état", "Einzelner Stand"];
pub(crate) const RELEASED: Text = ["Released", "Accès autorisé", "Freigegeben"];
pub(crate) const USED: Text = [
    "Opened or searched",
    "Ouvert ou recherché",
    "Geöffnet oder gesucht",
];
pub(crate) const NONE_FOUND: Text = [
    "No request matches. Check the spelling, use fewer words, or choose another state.",
    "Aucune demande ne correspond. Vérifiez l'orthographe, utilisez moins de mots ou choisissez un autre état.",
    "Kein Ersuchen passt. Prüfen Sie die Schreibweise, verwenden Sie weniger Wörter, oder wählen Sie einen anderen Stand.",
];
pub(crate) const PAGES: Text = ["Pages", "Pagination", "Seiten"];
pub(crate) const NEWER: Text = ["Newer cases", "Dossiers plus récents", "Neuere Vorgänge"];
pub(crate) const OLDER: Text = ["Older cases", "Dossiers plus anciens", "Ältere Vorgänge"];
pub(crate) const RECEIVED: Text = ["Entered", "Saisi le", "Eingetragen"];
pub(crate) const NEXT_STEP: Text = ["Next step", "Prochaine étape", "Nächster Schritt"];
pub(crate) const IN_CHARGE: Text = ["In charge", "Responsable", "Zuständig"];
pub(crate) const NUMBER: Text = ["Case number", "Numéro de dossier", "Vorgangsnummer"];
pub(crate) const JURISDICTION: Text = ["Jurisdiction", "Juridiction", "Rechtsraum"];
pub(crate) const ARRIVALS: Text = [
    "Files without a request",
    "Fichiers sans demande",
    "Dateien ohne Ersuchen",
];
pub(crate) const CLOSED_ARRIVAL: Text = ["Closed", "Clos", "Geschlossen"];
pub(crate) const IN_HOLDS: Text = [
    "Search the holds instead",
    "Rechercher plutôt parmi les conservations",
    "Stattdessen die Sicherungen durchsuchen",
];
pub(crate) const ALL_OPEN: Text = [
    "See all cases in progress",
    "Voir tous les dossiers en cours",
    "Alle laufenden Vorgänge ansehen",
];

pub(crate) const MISSED: Text = [
    "Not opened in time",
    "Non ouvert à temps",
    "Nicht rechtzeitig geöffnet",
];
pub(crate) const MISSED_MEANING: Text = [
    "The request was approved, but it expired before the recipient used it.",
    "La demande a été approuvée, mais elle a expiré avant que le destinataire ne l'utilise.",
    "Das Ersuchen wurde genehmigt, ist aber abgelaufen, bevor der Empfänger es genutzt hat.",
];
pub(crate) const WRONGLY_ENTERED: Text = [
    "Entered incorrectly",
    "Saisie incorrecte",
    "Falsch eingetragen",
];
pub(crate) const WRONGLY_ENTERED_MEANING: Text = [
    "The request was refused because of how it was entered. The order itself was not refused.",
    "La demande a été refusée en raison de sa saisie. L'injonction elle-même n'a pas été refusée.",
    "Das Ersuchen wurde wegen seiner Eintragung abgelehnt. Die Anordnung selbst wurde nicht abgelehnt.",
];
pub(crate) const ANSWER_SENT: Text = ["Answer sent", "Réponse envoyée", "Antwort versandt"];
pub(crate) const ANSWER_SENT_MEANING: Text = [
    "The records were opened and sent to the authority.",
    "Les données ont été ouvertes et envoyées à l'autorité.",
    "Die Datensätze wurden geöffnet und an die Behörde gesandt.",
];

pub(crate) const NO_OBJECTION: Text = [
    "No rule stands against the request.",
    "Aucune règle ne s'oppose à la demande.",
    "Keine Regel steht dem Ersuchen entgegen.",
];
pub(crate) const WAITING: Text = [
    "Waiting for others",
    "En attente d'autres personnes",
    "Andere sind am Zug",
];
pub(crate) const MISSED_TASK: Text = [
    "Settle the expired request",
    "Traiter la demande expirée",
    "Abgelaufenes Ersuchen klären",
];
pub(crate) const MISSED_HINT: Text = [
    "If the order is still valid, enter it again. Otherwise ask the authority for a new one. Then mark this request as done.",
    "Si l'injonction est encore valable, saisissez-la de nouveau. Sinon, demandez-en une nouvelle à l'autorité. Marquez ensuite cette demande comme traitée.",
    "Gilt die Anordnung noch, tragen Sie sie erneut ein. Bitten Sie sonst die Behörde um eine neue. Markieren Sie dieses Ersuchen dann als erledigt.",
];
pub(crate) const CHECK_TASK: Text = [
    "Automatic check of the order",
    "Vérification automatique de l'injonction",
    "Automatische Prüfung der Anordnung",
];
pub(crate) const APPROVE_TASK: Text = [
    "Decision of the reviewers",
    "Décision du comité",
    "Entscheidung des Ausschusses",
];
pub(crate) const RELEASE_TASK: Text = [
    "Final check and release",
    "Dernière vérification et remise des parts",
    "Letzte Prüfung und Freigabe",
];
pub(crate) const RECIPIENT_TASK: Text = [
    "Collection by the recipient",
    "Retrait par le destinataire",
    "Abruf durch den Empfänger",
];
pub(crate) const NOTICE_TASK: Text = [
    "Notice to the user",
    "Information de la personne concernée",
    "Unterrichtung der betroffenen Person",
];
pub(crate) const SERVERS: Text = [
    "The committees' servers",
    "Les serveurs des comités",
    "Die Server der Ausschüsse",
];
pub(crate) const ANY_CLERK: Text = ["Any clerk", "Toute l'équipe", "Das ganze Team"];
pub(crate) const ONLY_SEARCH: Text = [
    "This request only finds out whose number or address that is.",
    "Cette demande sert seulement à savoir à qui appartient ce numéro ou cette adresse.",
    "Dieses Ersuchen klärt nur, wem diese Nummer oder Adresse gehört.",
];
pub(crate) const EXPIRES_FIRST: Text = [
    "The order expires before that, and no records open after",
    "L'injonction expire avant cette date, et aucune donnée ne s'ouvre après le",
    "Die Anordnung läuft vorher ab. Datensätze lassen sich nur öffnen bis",
];
pub(crate) const SUMMARY: Text = [
    "The order in brief",
    "L'injonction en bref",
    "Die Anordnung in Kürze",
];
pub(crate) const REQUIRES: Text = [
    "The rule requires:",
    "La règle exige :",
    "Die Regel verlangt:",
];

pub(crate) const TIMELINE: Text = ["Timeline", "Historique", "Verlauf"];
pub(crate) const NO_TIMELINE: Text = [
    "The timeline cannot be read at the moment. Reload the page in a minute.",
    "L'historique est illisible pour le moment. Rechargez la page dans une minute.",
    "Der Verlauf ist derzeit nicht lesbar. Laden Sie die Seite in einer Minute neu.",
];
pub(crate) const ARRIVED: Text = [
    "The authority's files arrived",
    "Les fichiers de l'autorité sont arrivés",
    "Die Dateien der Behörde sind eingegangen",
];
pub(crate) const ENTERED: Text = [
    "entered the request",
    "a saisi la demande",
    "hat das Ersuchen eingetragen",
];
pub(crate) const APPROVED: Text = [
    "approved the request",
    "a approuvé la demande",
    "hat das Ersuchen genehmigt",
];
pub(crate) const CLEARED: Text = [
    "let the request go on",
    "a laissé la demande suivre son cours",
    "hat die weitere Bearbeitung zugelassen",
];
pub(crate) const CONFIRMED: Text = [
    "confirmed the decision",
    "a confirmé sa décision",
    "hat die Entscheidung bestätigt",
];
pub(crate) const TAKEN_BACK: Text = [
    "took the decision back",
    "a retiré sa décision",
    "hat die Entscheidung zurückgenommen",
];
pub(crate) const NOT_RELEASED: Text = [
    "did not release its share",
    "n'a pas remis sa part",
    "hat seinen Teil nicht freigegeben",
];
pub(crate) const WAS_REFUSED: Text = [
    "The request was refused",
    "La demande a été refusée",
    "Das Ersuchen wurde abgelehnt",
];
pub(crate) const REPLACED: Text = [
    "A corrected request replaced this one",
    "Une demande corrigée a remplacé celle-ci",
    "Ein berichtigtes Ersuchen hat dieses ersetzt",
];
pub(crate) const LAPSED: Text = [
    "The request's time ran out",
    "Le délai de la demande a expiré",
    "Die Frist des Ersuchens ist abgelaufen",
];
pub(crate) const STOPPED: Text = [
    "stopped the request",
    "a arrêté la demande",
    "hat das Ersuchen gestoppt",
];
pub(crate) const SEARCHED: Text = [
    "made the search",
    "a fait la recherche",
    "hat die Suche ausgeführt",
];
pub(crate) const OPENED: Text = [
    "opened the records",
    "a ouvert les données",
    "hat die Datensätze geöffnet",
];
pub(crate) const SENT: Text = [
    "marked the reply to the authority as sent",
    "a marqué la réponse à l'autorité comme envoyée",
    "hat die Antwort an die Behörde als versandt vermerkt",
];

pub(crate) const DETAILS: Text = [
    "Technical details",
    "Détails techniques (en anglais)",
    "Technische Einzelheiten (auf Englisch)",
];
pub(crate) const UNREADABLE_ORDER: Text = [
    "Do not approve this request. Reload the page in a minute, and tell the console's operator if this message stays.",
    "N'approuvez pas cette demande. Rechargez la page dans une minute, et prévenez l'exploitant de la console si ce message reste.",
    "Genehmigen Sie dieses Ersuchen nicht. Laden Sie die Seite in einer Minute neu, und informieren Sie den Betreiber der Konsole, wenn diese Meldung bleibt.",
];
pub(crate) const OTHER_ORDER: Text = [
    "The request asks for something that the order does not say. Refuse it.",
    "La demande porte sur autre chose que l'injonction. Refusez-la.",
    "Das Ersuchen verlangt etwas, das nicht in der Anordnung steht. Lehnen Sie es ab.",
];
pub(crate) const ASSUMED: Text = [
    "This value was derived from the file. Compare it with the original.",
    "Cette valeur a été déduite du fichier. Comparez-la à l'original.",
    "Dieser Wert wurde aus der Datei abgeleitet. Vergleichen Sie ihn mit dem Original.",
];
pub(crate) const REMARKS: Text = [
    "Some parts of the file were unclear. Compare the order with the original.",
    "Certaines parties du fichier sont ambiguës. Comparez l'injonction à l'original.",
    "Einige Teile der Datei waren unklar. Vergleichen Sie die Anordnung mit dem Original.",
];
pub(crate) const NO_REMINDERS: Text = [
    "This list is incomplete: holds, notices to users or changes to the register could not be read. Reload the page in a minute.",
    "Cette liste est incomplète : des conservations, des avis aux utilisateurs ou des modifications du registre n'ont pas pu être lus. Rechargez la page dans une minute.",
    "Diese Liste ist unvollständig: Sicherungen, Mitteilungen an Nutzer oder Änderungen des Registers konnten nicht gelesen werden. Laden Sie die Seite in einer Minute neu.",
];
pub(crate) const INCOMPLETE_LOOK: Text = [
    "Something could not be read or sent, so this page may be incomplete. Reload it in a minute.",
    "Une lecture ou un envoi a échoué, et cette page est peut-être incomplète. Rechargez-la dans une minute.",
    "Etwas ließ sich nicht lesen oder senden, deshalb ist diese Seite vielleicht unvollständig. Laden Sie sie in einer Minute neu.",
];

/// Formats a whole number with separators between the thousands.
pub(crate) fn number(language: Language, count: u32) -> String {
    match count {
        0..1000 => count.to_string(),
        _ => {
            let separator = language.of([",", "\u{a0}", "."]);
            let thousands = number(language, count / 1000);
            format!("{thousands}{separator}{:03}", count % 1000)
        }
    }
}

/// Says which of `total` cases a page shows.
pub(crate) fn page_range(language: Language, offset: u32, count: u32, total: u32) -> String {
    let all = number(language, total);
    let [first, last] = [1, count].map(|at| number(language, offset.saturating_add(at)));
    match (language, total) {
        (Language::English, 1) => "1 case".to_owned(),
        (Language::French, 1) => "1 dossier".to_owned(),
        (Language::German, 1) => "1 Vorgang".to_owned(),
        (Language::English, _) => format!("Cases {first} to {last} of {all}"),
        (Language::French, _) => format!("Dossiers {first} à {last} sur {all}"),
        (Language::German, _) => format!("Vorgänge {first} bis {last} von {all}"),
    }
}

/// Names the people who may call the authority back about a request that `clerk` entered.
pub(crate) fn colleague_of(language: Language, clerk: &Name) -> String {
    match language {
        Language::English => format!("A colleague of {clerk}"),
        Language::French => format!("Une autre personne que {clerk}"),
        Language::German => format!("Eine andere Person als {clerk}"),
    }
}

/// Formats the reason for a refusal as a sentence.
pub(crate) fn refusal_reason(language: Language, reason: &str) -> String {
    let label = language.of(["Reason:", "Motif :", "Grund:"]);
    format!("{label} {reason}.")
}

/// Says that a person refused a request.
pub(crate) fn refused_by(language: Language, reason: &str) -> String {
    let refused = language.of(["refused:", "a refusé :", "hat abgelehnt:"]);
    format!("{refused} {reason}")
}

/// Names a number of approvers as the subject of a sentence, with its auxiliary verb.
fn members(language: Language, count: usize) -> String {
    let words = language.of(match count {
        1 => [
            "committee member",
            "membre des comités a",
            "Ausschussmitglied hat",
        ],
        _ => [
            "committee members",
            "membres des comités ont",
            "Ausschussmitglieder haben",
        ],
    });
    format!("{count} {words}")
}

/// Says that `count` approvers have assessed an order.
pub(crate) fn assessed_by(language: Language, count: usize) -> String {
    let checked = language.of([
        "checked the order automatically",
        "vérifié l'injonction automatiquement",
        "die Anordnung automatisch geprüft",
    ]);
    format!("{} {checked}", members(language, count))
}

/// Says that `count` approvers have released their shares.
pub(crate) fn released_by(language: Language, count: usize) -> String {
    let released = language.of(match count {
        1 => [
            "released its share",
            "remis sa part",
            "seinen Teil freigegeben",
        ],
        _ => [
            "released their shares",
            "remis leur part",
            "ihren Teil freigegeben",
        ],
    });
    format!("{} {released}", members(language, count))
}

/// Says until when a request's records can be opened.
pub(crate) fn how_to_open(language: Language, until: &str) -> String {
    match language {
        Language::English => format!(
            "Open them on this page. The answer is then a file under “Answers”. The records cannot be opened after {until}."
        ),
        Language::French => format!(
            "Ouvrez-les sur cette page. La réponse est alors un fichier sous « Réponses ». Les données ne peuvent plus être ouvertes après le {until}."
        ),
        Language::German => format!(
            "Öffnen Sie sie auf dieser Seite. Die Antwort finden Sie dann als Datei unter „Antworten“. Nach dem {until} lassen sich die Datensätze nicht mehr öffnen."
        ),
    }
}

/// Lists the first few of `total` subjects, and says how many more there are.
pub(crate) fn some_of(language: Language, named: &[&str], total: usize) -> String {
    let named_text = named.join(", ");
    match (language, total.saturating_sub(named.len())) {
        (_, 0) => named_text,
        (Language::English, more) => format!("{named_text} and {more} more"),
        (Language::French, more) => format!("{named_text} et {more} de plus"),
        (Language::German, more) => format!("{named_text} und {more} weitere"),
    }
}

/// Says which kinds of record an authority asks for, and about whom. `needs_search` means
/// that the order names a phone number or an IP address in place of an account.
pub(crate) fn demand(
    language: Language,
    authority: &str,
    kinds: &[Category],
    subjects: &str,
    needs_search: bool,
) -> String {
    let data = language.of(match kinds {
        [Category::Phone] => [
            "the phone numbers",
            "les numéros de téléphone",
            "die Telefonnummern",
        ],
        [Category::Ip] => ["the IP addresses", "les adresses IP", "die IP-Adressen"],
        _ => [
            "the phone numbers and IP addresses",
            "les numéros de téléphone et les adresses IP",
            "die Telefonnummern und IP-Adressen",
        ],
    });
    match language {
        Language::English if needs_search => format!(
            "{authority} asks who is behind {subjects}, and for {data} of the accounts found."
        ),
        Language::French if needs_search => format!(
            "{authority} demande qui se trouve derrière {subjects}, ainsi que {data} des comptes trouvés."
        ),
        Language::German if needs_search => format!(
            "{authority} fragt, wer hinter {subjects} steht, und verlangt {data} der gefundenen Konten."
        ),
        Language::English => format!("{authority} asks for {data} linked to {subjects}."),
        Language::French => format!("{authority} demande {data} concernant {subjects}."),
        Language::German => format!("{authority} verlangt {data} zu {subjects}."),
    }
}

/// Says which period an order covers.
pub(crate) fn period(language: Language, from: &str, to: &str) -> String {
    match language {
        Language::English => format!("The period runs from {from} to {to}."),
        Language::French => format!("La période va du {from} au {to}."),
        Language::German => format!("Der Zeitraum reicht vom {from} bis zum {to}."),
    }
}

/// Quotes the conduct that an order describes.
pub(crate) fn conduct(language: Language, conduct: &str) -> String {
    match language {
        Language::English => format!("The alleged conduct is “{conduct}”."),
        Language::French => format!("Les faits reprochés sont : « {conduct} »."),
        Language::German => format!("Der Vorwurf lautet „{conduct}“."),
    }
}
