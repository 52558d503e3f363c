//! The sentences of the letter that answers a whole order, in English, French and German.

use bailiwick_envelope::approval::RefusalCode;

use super::Outcome;
use crate::grounds::Grounds;
use crate::language::Language;

type Text = [&'static str; 3];

pub(super) const TITLE: Text = [
    "Answer to your order",
    "Réponse à votre injonction",
    "Antwort auf Ihre Anordnung",
];
pub(super) const PARTIAL_TITLE: Text = [
    "Partial answer to your order",
    "Réponse partielle à votre injonction",
    "Teilantwort auf Ihre Anordnung",
];
pub(super) const OPENING: Text = [
    "We answer your order as follows, for each account, phone number and IP address that it names:",
    "Nous répondons comme suit à votre injonction, pour chaque compte, numéro de téléphone et adresse IP qu'elle désigne :",
    "wir beantworten Ihre Anordnung zu jedem darin genannten Konto, jeder Telefonnummer und jeder IP-Adresse wie folgt:",
];
pub(super) const COLUMNS: [Text; 3] = [
    ["Target", "Identifiant", "Kennung"],
    ["Result", "Résultat", "Ergebnis"],
    ["Details", "Précisions", "Erläuterung"],
];
pub(super) const PARTIAL: Text = [
    "This is a partial answer. We will write again about the targets that are still open. That a target is open does not say whether we hold data about it, or where.",
    "Cette réponse est partielle. Nous vous écrirons de nouveau au sujet des identifiants en cours de traitement. Ce statut n'indique ni si nous détenons des données à leur sujet, ni où.",
    "Dies ist eine Teilantwort. Zu den noch offenen Kennungen schreiben wir Ihnen erneut. Dass eine Kennung offen ist, besagt nicht, ob oder wo zu ihr Daten gespeichert sind.",
];
pub(super) const COVERAGE: Text = [
    "Each line that names a jurisdiction covers only the records that we keep there. It says nothing about other jurisdictions.",
    "Chaque ligne qui désigne un ressort ne porte que sur les données que nous y conservons. Elle ne dit rien des autres ressorts.",
    "Jede Zeile, die einen Rechtsraum nennt, umfasst nur die Daten, die wir dort aufbewahren. Über andere Rechtsräume sagt sie nichts.",
];
pub(super) const PERIOD_END: Text = [
    "Each period runs up to the end that we state, and does not include that instant.",
    "Chaque période court jusqu'à la fin indiquée, cet instant étant exclu.",
    "Jeder Zeitraum reicht bis zum genannten Ende und schließt diesen Zeitpunkt nicht ein.",
];
pub(super) const SPELLING: Text = [
    "We have looked up each account as it is spelt in the table. Our answer does not cover accounts with a similar name.",
    "Nous avons recherché chaque compte tel qu'il est orthographié dans le tableau. Notre réponse ne porte pas sur les comptes dont le nom est voisin.",
    "Jedes Konto haben wir in der Schreibweise der Tabelle gesucht. Konten mit ähnlichem Namen umfasst unsere Antwort nicht.",
];
pub(super) const REFUSAL: Text = [
    "Reasons for the refusal",
    "Motifs du refus",
    "Gründe der Ablehnung",
];
pub(super) const NO_INFERENCE: Text = [
    "We state a refusal for every target that it could concern, whether or not we hold data about that target. It does not say whether we hold such data, or where.",
    "Nous indiquons un refus pour chaque identifiant qu'il pourrait concerner, que nous détenions ou non des données à son sujet. Il n'indique ni si nous détenons de telles données, ni où.",
    "Eine Ablehnung nennen wir bei jeder Kennung, die sie betreffen könnte, auch wenn zu dieser keine Daten gespeichert sind. Sie besagt nicht, ob oder wo solche Daten gespeichert sind.",
];
pub(super) const PACKAGE_OPENING: Text = [
    "We answer your order as follows:",
    "Nous répondons comme suit à votre injonction :",
    "wir beantworten Ihre Anordnung wie folgt:",
];
pub(super) const LEFT_OUT: Text = [
    "Your order also names the following, which this answer does not cover:",
    "Votre injonction désigne aussi les éléments suivants, sur lesquels cette réponse ne porte pas :",
    "Ihre Anordnung nennt außerdem Folgendes, das diese Antwort nicht umfasst:",
];
pub(super) const NOTE: Text = ["Note {number}:", "Remarque {number} :", "Hinweis {number}:"];
pub(super) const NOTE_APPLIES: Text = [
    "Note {numbers} also applies.",
    "La remarque {numbers} s'applique aussi.",
    "Hinweis {numbers} gilt auch hier.",
];
pub(super) const NOTES_APPLY: Text = [
    "Notes {numbers} also apply.",
    "Les remarques {numbers} s'appliquent aussi.",
    "Die Hinweise {numbers} gelten auch hier.",
];
pub(super) const PARTIAL_SEARCH: Text = [
    "Our search may not have examined all the records concerned, so we may have missed an account.",
    "Notre recherche n'a peut-être pas porté sur toutes les données concernées, et un compte a donc pu nous échapper.",
    "Unsere Suche hat möglicherweise nicht alle betroffenen Daten erfasst, sodass uns ein Konto entgangen sein kann.",
];
pub(super) const RESULTS_FOR: Text = [
    "Results for {account}:",
    "Résultats pour {account} :",
    "Ergebnisse zu {account}:",
];
pub(super) const RESULTS_ABOVE: Text = [
    "The results for {account} are given above.",
    "Les résultats pour {account} figurent ci-dessus.",
    "Die Ergebnisse zu {account} stehen oben.",
];
pub(super) const NUMBER: Text = ["Phone number:", "Numéro de téléphone :", "Telefonnummer:"];
pub(super) const CONFIRMED: Text = [
    "Confirmed {first}",
    "Confirmé le {first}",
    "Bestätigt am {first}",
];
pub(super) const CONFIRMED_AGAIN: Text = [
    "First confirmed {first}; last confirmed in this answer {last}",
    "Première confirmation le {first} ; dernière dans cette réponse le {last}",
    "Zuerst bestätigt am {first}; in dieser Antwort zuletzt am {last}",
];
pub(super) const UNTIL: Text = ["held until {end}", "fin : {end}", "zugeordnet bis {end}"];
pub(super) const END: Text = ["end {end}", "terme {end}", "Ende {end}"];
pub(super) const NO_NUMBER: Text = [
    "We found no phone number.",
    "Nous n'avons trouvé aucun numéro de téléphone.",
    "Eine Telefonnummer haben wir nicht gefunden.",
];
pub(super) const ADDRESS: Text = ["IP address:", "Adresse IP :", "IP-Adresse:"];
pub(super) const SEVERAL_USES: Text = [
    "Records: {count}, from {first} to {last} ({events}).",
    "Données : {count}, du {first} au {last} ({events}).",
    "Datensätze: {count}, vom {first} bis zum {last} ({events}).",
];
pub(super) const FURTHER_ADDRESSES: Text = [
    "Further IP addresses in the annex: {count}.",
    "Autres adresses IP dans l'annexe : {count}.",
    "Weitere IP-Adressen in der Anlage: {count}.",
];
pub(super) const NO_ADDRESS: Text = [
    "We found no IP address for the period searched.",
    "Nous n'avons trouvé aucune adresse IP pour la période examinée.",
    "Eine IP-Adresse haben wir für den durchsuchten Zeitraum nicht gefunden.",
];
pub(super) const ANNEX: Text = [
    "Annex {annex}: records kept in {place}",
    "Annexe {annex} : données conservées dans le ressort {place}",
    "Anlage {annex}: Daten im Rechtsraum {place}",
];
pub(super) const ANNEXES: Text = [
    "Each annex ends with a certificate of authenticity. The data files that it lists have the same records, and are not part of this document. All times are in UTC.",
    "Chaque annexe se termine par une attestation d'authenticité. Les fichiers qui y sont énumérés contiennent les mêmes données et ne font pas partie de ce document. Toutes les heures sont indiquées en UTC.",
    "Jede Anlage endet mit einer Echtheitsbescheinigung. Die dort genannten Dateien enthalten dieselben Datensätze und sind nicht Teil dieses Dokuments. Alle Zeiten sind in UTC angegeben.",
];
pub(super) const DISCLOSED: Text = [
    "Account: {accounts}. Records kept in {place}: {count}. See annex {annex}.",
    "Compte : {accounts}. Données conservées dans le ressort {place} : {count}. Voir l'annexe {annex}.",
    "Konto: {accounts}. Datensätze im Rechtsraum {place}: {count}. Siehe Anlage {annex}.",
];
pub(super) const DOUBTFUL: Text = [
    "Our records do not prove that this is the user whom your order means.",
    "Nos données ne prouvent pas qu'il s'agit de l'utilisateur visé par votre injonction.",
    "Unsere Daten beweisen nicht, dass dies der in Ihrer Anordnung gemeinte Nutzer ist.",
];
pub(super) const LEADS_TO_ACCOUNT: Text = [
    "Our search led to an account, and we looked up the records that you ask for.",
    "Notre recherche a mené à un compte, dont nous avons recherché les données demandées.",
    "Unsere Suche hat zu einem Konto geführt, zu dem wir nach den verlangten Daten gesucht haben.",
];
pub(super) const LEADS_TO_ACCOUNTS: Text = [
    "Accounts that match: {count}. We looked up the records of all of them. The following applies to those that we do not name.",
    "Comptes correspondants : {count}. Nous avons recherché les données de chacun. Ce qui suit vaut pour ceux que nous ne désignons pas.",
    "Passende Konten: {count}. Wir haben zu allen nach den Daten gesucht. Für die Konten, die wir nicht nennen, gilt Folgendes.",
];
pub(super) const SEPARATELY: Text = [
    "The records that we have opened for this order are in a separate answer.",
    "Les données que nous avons ouvertes pour cette injonction figurent dans une réponse distincte.",
    "Die Datensätze, die wir zu dieser Anordnung geöffnet haben, stehen in einer gesonderten Antwort.",
];
pub(super) const OPEN: Text = [
    "We have not finished our work on this target.",
    "Nous n'avons pas terminé le traitement de cet identifiant.",
    "Die Bearbeitung dieser Kennung ist noch nicht abgeschlossen.",
];
pub(super) const REFUSED: Text = [
    "We do not carry out the order for this target. See the reasons below.",
    "Nous n'exécutons pas l'injonction pour cet identifiant. Voir les motifs ci-dessous.",
    "Zu dieser Kennung führen wir die Anordnung nicht aus. Die Gründe stehen unten.",
];
pub(super) const REST_REFUSED: Text = [
    "Beyond that, we do not carry out the order for this target. See the reasons below.",
    "Pour le surplus, nous n'exécutons pas l'injonction pour cet identifiant. Voir les motifs ci-dessous.",
    "Im Übrigen führen wir die Anordnung zu dieser Kennung nicht aus. Die Gründe stehen unten.",
];
pub(super) const NONE_IN_ANNEX: Text = [
    "We keep no such records in {place}. See annex {annex}.",
    "Nous ne conservons pas de telles données dans le ressort {place}. Voir l'annexe {annex}.",
    "Im Rechtsraum {place} sind keine solchen Daten gespeichert. Siehe Anlage {annex}.",
];
pub(super) const NO_DATA: Text = [
    "We keep no such records in {place} ({kinds}; {period} UTC).",
    "Nous ne conservons pas de telles données dans le ressort {place} ({kinds} ; {period} UTC).",
    "Im Rechtsraum {place} sind keine solchen Daten gespeichert ({kinds}; {period} UTC).",
];
pub(super) const NOBODY: Text = [
    "The records that we keep in {place} link no account to it for the period concerned.",
    "Pour la période concernée, les données que nous conservons dans le ressort {place} n'y rattachent aucun compte.",
    "In den Daten im Rechtsraum {place} ist ihr für den betreffenden Zeitraum kein Konto zugeordnet.",
];
pub(super) const OTHER_PORTS: Text = [
    "Accounts that used this address: {count}. None of their logins has a port that your order names, so we name nobody.",
    "Comptes ayant utilisé cette adresse : {count}. Aucune de leurs connexions n'a un port indiqué dans votre injonction. Nous ne désignons donc personne.",
    "Konten, die diese Adresse benutzt haben: {count}. Keine ihrer Anmeldungen hat einen in Ihrer Anordnung genannten Port. Wir nennen deshalb niemanden.",
];
pub(super) const AMBIGUOUS: Text = [
    "Accounts that match: {count}. Your order does not single one out, so we name nobody. Please give the exact time and, for an address, the source port.",
    "Comptes correspondants : {count}. Votre injonction ne permet pas d'en isoler un, et nous ne désignons donc personne. Veuillez indiquer l'heure exacte et, pour une adresse, le port source.",
    "Passende Konten: {count}. Ihre Anordnung lässt offen, welches gemeint ist; wir nennen deshalb niemanden. Bitte geben Sie die genaue Zeit und bei einer Adresse den Quellport an.",
];
pub(super) const SUCCESSIVE_HOLDERS: Text = [
    "Accounts that match: {count}. They had this number one after another. Our rules do not let one number stand for so many people, so we name nobody. Please tell us which time your order concerns.",
    "Comptes correspondants : {count}. Ils ont eu ce numéro l'un après l'autre. Nos règles ne permettent pas qu'un numéro désigne autant de personnes, et nous ne désignons donc personne. Veuillez préciser le moment visé par votre injonction.",
    "Passende Konten: {count}. Sie hatten diese Nummer nacheinander. Nach unseren Regeln darf eine Nummer nicht für so viele Personen stehen; wir nennen deshalb niemanden. Bitte teilen Sie uns mit, welche Zeit Ihre Anordnung betrifft.",
];
pub(super) const OTHER_MATCHES: Text = [
    "Accounts that match: {count}. We have not named all of them, and your order may concern another one. If so, please give the exact time and, for an address, the source port.",
    "Comptes correspondants : {count}. Nous ne les avons pas tous désignés, et votre injonction peut en viser un autre. Dans ce cas, veuillez indiquer l'heure exacte et, pour une adresse, le port source.",
    "Passende Konten: {count}. Wir haben nicht alle genannt, und Ihre Anordnung kann ein anderes betreffen. Bitte geben Sie in diesem Fall die genaue Zeit und bei einer Adresse den Quellport an.",
];
pub(super) const INCOMPLETE: Text = [
    "We could search only some or none of the records in {place}, and they lead to nobody. We cannot say that we hold no such data.",
    "Nous n'avons pu examiner qu'une partie des données du ressort {place}, voire aucune, et elles ne désignent personne. Nous ne pouvons pas affirmer que nous ne détenons pas ces données.",
    "Die Daten im Rechtsraum {place} konnten wir nur teilweise oder gar nicht durchsuchen; dabei hat sich niemand ergeben. Wir können nicht erklären, dass uns keine solchen Daten vorliegen.",
];
pub(super) const REST_NOT_SEARCHED: Text = [
    "We have looked up only some of the kinds of record or some of the period that your order names, and not the rest.",
    "Nous n'avons recherché qu'une partie des types de données ou de la période indiqués dans votre injonction, et non le reste.",
    "Wir haben nur nach einem Teil der verlangten Datenarten oder des verlangten Zeitraums gesucht, nicht nach dem Rest.",
];
pub(super) const NOT_SEARCHED: Text = [
    "We have not looked up the records of this target. This does not say whether we hold any.",
    "Nous n'avons pas recherché les données de cet identifiant. Cela n'indique pas si nous en détenons.",
    "Nach den Daten dieser Kennung haben wir nicht gesucht. Das besagt nicht, ob solche Daten gespeichert sind.",
];

impl Outcome {
    /// Returns the outcome in a few words.
    pub fn label(&self, language: Language) -> &'static str {
        language.of(match self {
            Self::Disclosed { .. } => ["Disclosed", "Communiqué", "Herausgegeben"],
            Self::AnsweredSeparately => [
                "Answered separately",
                "Réponse distincte",
                "Gesondert beantwortet",
            ],
            Self::Open => ["Still open", "En cours", "Noch offen"],
            Self::Refused => ["Refused", "Refusé", "Abgelehnt"],
            Self::NotHeld { .. } => ["Not held", "Non détenu", "Nicht vorhanden"],
            Self::NothingOfAccount { .. } | Self::NothingOfAccounts { .. } => {
                ["No records", "Aucune donnée", "Keine Datensätze"]
            }
            Self::FormerHolder { .. }
            | Self::OtherPorts(_)
            | Self::Ambiguous(_)
            | Self::NoneFits(_)
            | Self::SuccessiveHolders(_) => ["Not attributed", "Non attribué", "Nicht zugeordnet"],
            Self::SearchIncomplete { .. } | Self::RestNotSearched | Self::NotSearched => {
                ["Not searched", "Non recherché", "Nicht gesucht"]
            }
        })
    }
}

/// Returns the paragraphs that explain a refusal. They never say that records do not exist, because a refused request
/// may have some, whichever code its reviewers chose.
pub fn refusal_reasons(grounds: &Grounds, code: RefusalCode, language: Language) -> Vec<String> {
    let reasons = (code != RefusalCode::DataNotHeld).then(|| grounds.reasons(code, language));
    let paragraphs = [
        reasons.unwrap_or_default(),
        grounds.remedy(code, language),
        grounds.recourse(code, language).to_owned(),
        grounds.legal_basis(code, language),
    ];
    paragraphs.into_iter().filter(|it| !it.is_empty()).collect()
}

/// Returns the paragraphs about a request that was recalled after its records had been released.
pub fn stopped_reasons(language: Language) -> Vec<String> {
    let text = language.of([
        "We have stopped carrying out part of your order. If you have already received records for that part, do not use them.",
        "Nous avons interrompu l'exécution d'une partie de votre injonction. Si vous avez déjà reçu des données pour cette partie, ne les utilisez pas.",
        "Wir haben die Ausführung eines Teils Ihrer Anordnung gestoppt. Falls Sie dazu bereits Daten erhalten haben, verwenden Sie diese bitte nicht.",
    ]);
    vec![text.to_owned()]
}
