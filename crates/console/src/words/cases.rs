//! The translated texts for finding cases, and for a case's summary, next steps and timeline.

use bailiwick_answer::Language;
use bailiwick_types::{Category, Name};

texts! {
    CaseListWords, case_words:
    title: ["All cases", "Tous les dossiers", "Alle Vorgänge"],
    search: ["Search the cases", "Rechercher un dossier", "Vorgänge durchsuchen"],
    search_hint: [
        "Enter a case number, an authority, its reference or a clerk. Accounts cannot be searched.",
        "Saisissez un numéro de dossier, une autorité, sa référence ou une personne responsable. Il n'y a pas de recherche par compte.",
        "Geben Sie eine Vorgangsnummer, eine Behörde, ihr Aktenzeichen oder eine zuständige Person ein. Nach Konten lässt sich nicht suchen.",
    ],
    find: ["Search", "Rechercher", "Suchen"],
    state: ["State", "État", "Stand"],
    totals: ["Cases by state", "Dossiers par état", "Vorgänge nach Stand"],
    all: ["All", "Tous", "Alle"],
    open: ["In progress", "En cours", "Laufend"],
    granted: ["Granted", "Accordés", "Stattgegeben"],
    ended: ["Refused or ended", "Refusés ou terminés", "Abgelehnt oder beendet"],
    one_state: ["One state", "Un seul état", "Einzelner Stand"],
    released: ["Released", "Accès autorisé", "Freigegeben"],
    used: ["Opened or searched", "Ouvert ou recherché", "Geöffnet oder gesucht"],
    none_found: [
        "No request matches. Check the spelling, use fewer words, or choose another state.",
        "Aucune demande ne correspond. Vérifiez l'orthographe, utilisez moins de mots ou choisissez un autre état.",
        "Kein Ersuchen passt. Prüfen Sie die Schreibweise, verwenden Sie weniger Wörter, oder wählen Sie einen anderen Stand.",
    ],
    pages: ["Pages", "Pagination", "Seiten"],
    newer: ["Newer cases", "Dossiers plus récents", "Neuere Vorgänge"],
    older: ["Older cases", "Dossiers plus anciens", "Ältere Vorgänge"],
    received: ["Entered", "Saisi le", "Eingetragen"],
    next_step: ["Next step", "Prochaine étape", "Nächster Schritt"],
    in_charge: ["In charge", "Responsable", "Zuständig"],
    number: ["Case number", "Numéro de dossier", "Vorgangsnummer"],
    jurisdiction: ["Jurisdiction", "Juridiction", "Rechtsraum"],
    arrivals: ["Files without a request", "Fichiers sans demande", "Dateien ohne Ersuchen"],
    closed_arrival: ["Closed", "Clos", "Geschlossen"],
    in_holds: ["Search the holds instead", "Rechercher plutôt parmi les conservations", "Stattdessen die Sicherungen durchsuchen"],
    all_open: ["See all cases in progress", "Voir tous les dossiers en cours", "Alle laufenden Vorgänge ansehen"],

    missed: ["Not opened in time", "Non ouvert à temps", "Nicht rechtzeitig geöffnet"],
    missed_meaning: [
        "The request was approved, but it expired before the recipient used it.",
        "La demande a été approuvée, mais elle a expiré avant que le destinataire ne l'utilise.",
        "Das Ersuchen wurde genehmigt, ist aber abgelaufen, bevor der Empfänger es genutzt hat.",
    ],
    wrongly_entered: ["Entered incorrectly", "Saisie incorrecte", "Falsch eingetragen"],
    wrongly_entered_meaning: [
        "The request was refused because of how it was entered. The order itself was not refused.",
        "La demande a été refusée en raison de sa saisie. L'injonction elle-même n'a pas été refusée.",
        "Das Ersuchen wurde wegen seiner Eintragung abgelehnt. Die Anordnung selbst wurde nicht abgelehnt.",
    ],
    answer_sent: ["Answer sent", "Réponse envoyée", "Antwort versandt"],
    answer_sent_meaning: [
        "The records were opened and sent to the authority.",
        "Les données ont été ouvertes et envoyées à l'autorité.",
        "Die Datensätze wurden geöffnet und an die Behörde gesandt.",
    ],

    no_objection: [
        "No rule stands against the request.",
        "Aucune règle ne s'oppose à la demande.",
        "Keine Regel steht dem Ersuchen entgegen.",
    ],
    waiting: ["Waiting for others", "En attente d'autres personnes", "Andere sind am Zug"],
    missed_task: [
        "Settle the expired request",
        "Traiter la demande expirée",
        "Abgelaufenes Ersuchen klären",
    ],
    missed_hint: [
        "If the order is still valid, enter it again. Otherwise ask the authority for a new one. Then mark this request as done.",
        "Si l'injonction est encore valable, saisissez-la de nouveau. Sinon, demandez-en une nouvelle à l'autorité. Marquez ensuite cette demande comme traitée.",
        "Gilt die Anordnung noch, tragen Sie sie erneut ein. Bitten Sie sonst die Behörde um eine neue. Markieren Sie dieses Ersuchen dann als erledigt.",
    ],
    check_task: ["Automatic check of the order", "Vérification automatique de l'injonction", "Automatische Prüfung der Anordnung"],
    approve_task: ["Decision of the reviewers", "Décision du comité", "Entscheidung des Ausschusses"],
    release_task: ["Final check and release", "Dernière vérification et remise des parts", "Letzte Prüfung und Freigabe"],
    recipient_task: ["Collection by the recipient", "Retrait par le destinataire", "Abruf durch den Empfänger"],
    notice_task: ["Notice to the user", "Information de la personne concernée", "Unterrichtung der betroffenen Person"],
    servers: ["The committees' servers", "Les serveurs des comités", "Die Server der Ausschüsse"],
    any_clerk: ["Any clerk", "Toute l'équipe", "Das ganze Team"],
    only_search: [
        "This request only finds out whose number or address that is.",
        "Cette demande sert seulement à savoir à qui appartient ce numéro ou cette adresse.",
        "Dieses Ersuchen klärt nur, wem diese Nummer oder Adresse gehört.",
    ],
    expires_first: [
        "The order expires before that, and no records open after",
        "L'injonction expire avant cette date, et aucune donnée ne s'ouvre après le",
        "Die Anordnung läuft vorher ab. Datensätze lassen sich nur öffnen bis",
    ],
    summary: ["The order in brief", "L'injonction en bref", "Die Anordnung in Kürze"],
    requires: ["The rule requires:", "La règle exige :", "Die Regel verlangt:"],

    timeline: ["Timeline", "Historique", "Verlauf"],
    no_timeline: [
        "The timeline cannot be read at the moment. Reload the page in a minute.",
        "L'historique est illisible pour le moment. Rechargez la page dans une minute.",
        "Der Verlauf ist derzeit nicht lesbar. Laden Sie die Seite in einer Minute neu.",
    ],
    arrived: ["The authority's files arrived", "Les fichiers de l'autorité sont arrivés", "Die Dateien der Behörde sind eingegangen"],
    entered: ["entered the request", "a saisi la demande", "hat das Ersuchen eingetragen"],
    approved: ["approved the request", "a approuvé la demande", "hat das Ersuchen genehmigt"],
    cleared: ["let the request go on", "a laissé la demande suivre son cours", "hat die weitere Bearbeitung zugelassen"],
    confirmed: ["confirmed the decision", "a confirmé sa décision", "hat die Entscheidung bestätigt"],
    taken_back: ["took the decision back", "a retiré sa décision", "hat die Entscheidung zurückgenommen"],
    not_released: ["did not release its share", "n'a pas remis sa part", "hat seinen Teil nicht freigegeben"],
    was_refused: ["The request was refused", "La demande a été refusée", "Das Ersuchen wurde abgelehnt"],
    replaced: [
        "A corrected request replaced this one",
        "Une demande corrigée a remplacé celle-ci",
        "Ein berichtigtes Ersuchen hat dieses ersetzt",
    ],
    lapsed: ["The request's time ran out", "Le délai de la demande a expiré", "Die Frist des Ersuchens ist abgelaufen"],
    stopped: ["stopped the request", "a arrêté la demande", "hat das Ersuchen gestoppt"],
    searched: ["made the search", "a fait la recherche", "hat die Suche ausgeführt"],
    opened: ["opened the records", "a ouvert les données", "hat die Datensätze geöffnet"],
    sent: [
        "marked the reply to the authority as sent",
        "a marqué la réponse à l'autorité comme envoyée",
        "hat die Antwort an die Behörde als versandt vermerkt",
    ],

    details: ["Technical details", "Détails techniques (en anglais)", "Technische Einzelheiten (auf Englisch)"],
    unreadable_order: [
        "Do not approve this request. Reload the page in a minute, and tell the console's operator if this message stays.",
        "N'approuvez pas cette demande. Rechargez la page dans une minute, et prévenez l'exploitant de la console si ce message reste.",
        "Genehmigen Sie dieses Ersuchen nicht. Laden Sie die Seite in einer Minute neu, und informieren Sie den Betreiber der Konsole, wenn diese Meldung bleibt.",
    ],
    other_order: [
        "The request asks for something that the order does not say. Refuse it.",
        "La demande porte sur autre chose que l'injonction. Refusez-la.",
        "Das Ersuchen verlangt etwas, das nicht in der Anordnung steht. Lehnen Sie es ab.",
    ],
    assumed: [
        "This value was derived from the file. Compare it with the original.",
        "Cette valeur a été déduite du fichier. Comparez-la à l'original.",
        "Dieser Wert wurde aus der Datei abgeleitet. Vergleichen Sie ihn mit dem Original.",
    ],
    remarks: [
        "Some parts of the file were unclear. Compare the order with the original.",
        "Certaines parties du fichier sont ambiguës. Comparez l'injonction à l'original.",
        "Einige Teile der Datei waren unklar. Vergleichen Sie die Anordnung mit dem Original.",
    ],
    no_reminders: [
        "This list is incomplete: holds or changes to the register could not be read. Reload the page in a minute.",
        "Cette liste est incomplète : des conservations ou des modifications du registre n'ont pas pu être lues. Rechargez la page dans une minute.",
        "Diese Liste ist unvollständig: Sicherungen oder Änderungen des Registers konnten nicht gelesen werden. Laden Sie die Seite in einer Minute neu.",
    ],
    incomplete_look: [
        "Something could not be read or sent, so this page may be incomplete. Reload it in a minute.",
        "Une lecture ou un envoi a échoué, et cette page est peut-être incomplète. Rechargez-la dans une minute.",
        "Etwas ließ sich nicht lesen oder senden, deshalb ist diese Seite vielleicht unvollständig. Laden Sie sie in einer Minute neu.",
    ],
}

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
pub(crate) fn shown(language: Language, offset: u32, count: u32, total: u32) -> String {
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
pub(crate) fn checked(language: Language, count: usize) -> String {
    let checked = language.of([
        "checked the order automatically",
        "vérifié l'injonction automatiquement",
        "die Anordnung automatisch geprüft",
    ]);
    format!("{} {checked}", members(language, count))
}

/// Says that `count` approvers have released their shares.
pub(crate) fn released(language: Language, count: usize) -> String {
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
