//! The translated display texts for enumerated values, such as request states, refusal codes and
//! the fields of an order. Adding an enum variant without its texts is a compile error.

use bailiwick_answer::Language;
use bailiwick_answer::impossibility::Certificate;
use bailiwick_api::queue::LegalCategory;
use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::request::Purpose;
use bailiwick_policy::vocabulary::{CaseType, IssuerKind, Priority, SubjectRole, VictimClass};
use bailiwick_types::{Name, RequestState, Role, Slot};

use super::{Text, capitalised};

/// A request's state, formatted for display.
pub(crate) struct State {
    pub(crate) name: &'static str,
    /// A sentence that explains the next step or the outcome.
    pub(crate) meaning: &'static str,
    /// The CSS class of the state's label.
    pub(crate) colour: &'static str,
}

/// Returns the display texts for a request's state.
pub(crate) fn state(language: Language, state: RequestState) -> State {
    let (colour, name, meaning) = texts_of(state);
    State {
        name: language.of(name),
        meaning: language.of(meaning),
        colour,
    }
}

/// Returns the display texts for the state of a request with the given purpose. Searches have their
/// own texts, because they disclose no records.
pub(crate) fn state_of(language: Language, purpose: Purpose, state: RequestState) -> State {
    let general = self::state(language, state);
    if purpose != Purpose::Search {
        return general;
    }
    let (name, meaning) = match state {
        RequestState::Disclosed => (
            ["Ready to search", "Recherche possible", "Suche möglich"],
            [
                "The recipient can find out who used the number or address.",
                "Le destinataire peut rechercher à qui appartient le numéro ou l'adresse.",
                "Der Empfänger kann feststellen, wem die Nummer oder Adresse gehört.",
            ],
        ),
        RequestState::Delivered | RequestState::Closed => (
            ["Searched", "Recherche faite", "Suche erledigt"],
            [
                "The recipient has made the search, and knows its result.",
                "Le destinataire a fait la recherche et en connaît le résultat.",
                "Der Empfänger hat gesucht und kennt das Ergebnis.",
            ],
        ),
        RequestState::NoData => (
            ["Not searched", "Recherche impossible", "Nicht durchsucht"],
            [
                "No records of that time can be searched.",
                "Aucune donnée de cette période ne permet une recherche.",
                "Aus dieser Zeit lassen sich keine Datensätze durchsuchen.",
            ],
        ),
        RequestState::Failed => (
            [general.name; 3],
            [
                "It was approved, but too many members refuse to take part in it.",
                "La recherche est approuvée, mais trop de membres refusent d'y participer.",
                "Die Suche ist genehmigt, aber zu viele Mitglieder wirken nicht daran mit.",
            ],
        ),
        _ => return general,
    };
    State {
        name: language.of(name),
        meaning: language.of(meaning),
        colour: general.colour,
    }
}

/// The CSS class of a state's label, and its name and explanation in each language.
type StateTexts = (&'static str, Text, Text);

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(state: RequestState) -> StateTexts {
    match state {
        RequestState::InReview => (
            "",
            ["In review", "En examen", "In Prüfung"],
            [
                "Both committees decide.",
                "Les deux comités décident.",
                "Beide Ausschüsse entscheiden.",
            ],
        ),
        RequestState::Approved => (
            "yes",
            ["Approved", "Approuvé", "Genehmigt"],
            [
                "The committees' machines check everything once more.",
                "Les machines des comités vérifient tout une dernière fois.",
                "Die Rechner der Ausschüsse prüfen alles noch einmal.",
            ],
        ),
        RequestState::Releasing => (
            "yes",
            ["Being released", "Ouverture en cours", "Wird freigegeben"],
            [
                "The first members have released their part.",
                "Les premiers membres ont remis leur part.",
                "Die ersten Mitglieder haben ihren Teil freigegeben.",
            ],
        ),
        RequestState::Disclosed => (
            "yes",
            ["Ready to open", "Prêt à ouvrir", "Bereit zum Öffnen"],
            [
                "The recipient can open the records.",
                "Le destinataire peut ouvrir les données.",
                "Der Empfänger kann die Datensätze öffnen.",
            ],
        ),
        RequestState::Delivered => (
            "yes",
            ["Records opened", "Données ouvertes", "Daten geöffnet"],
            [
                "The recipient has opened the records.",
                "Le destinataire a ouvert les données.",
                "Der Empfänger hat die Datensätze geöffnet.",
            ],
        ),
        RequestState::NoData => (
            "",
            ["No records", "Aucune donnée", "Keine Daten"],
            [
                "No such records were found.",
                "Aucune donnée de ce type n'a été trouvée.",
                "Es wurden keine solchen Datensätze gefunden.",
            ],
        ),
        RequestState::Refused => (
            "no",
            ["Refused", "Refusé", "Abgelehnt"],
            [
                "Nothing is disclosed.",
                "Rien n'est communiqué.",
                "Nichts wird herausgegeben.",
            ],
        ),
        RequestState::Recalled => (
            "no",
            ["Recalled", "Révoqué", "Widerrufen"],
            [
                "The request was stopped, or a later one has taken its place.",
                "La demande a été arrêtée ou remplacée par une demande ultérieure.",
                "Das Ersuchen wurde gestoppt oder durch ein späteres ersetzt.",
            ],
        ),
        RequestState::Lapsed => (
            "no",
            ["Lapsed", "Caduc", "Abgelaufen"],
            [
                "Its time has run out. Nothing is disclosed.",
                "Le délai est écoulé. Rien n'est communiqué.",
                "Die Frist ist abgelaufen. Nichts wird herausgegeben.",
            ],
        ),
        RequestState::Triage => (
            "",
            ["Being checked", "Vérification en cours", "Wird geprüft"],
            [
                "The committees' machines check the order against the rules.",
                "Les machines des comités vérifient le respect des règles.",
                "Die Rechner der Ausschüsse prüfen, ob die Regeln eingehalten sind.",
            ],
        ),
        RequestState::Incomplete => (
            "open",
            ["Incomplete", "Incomplet", "Unvollständig"],
            [
                "Something must be added or corrected, or the authority called back.",
                "Il faut compléter ou corriger quelque chose, ou rappeler l'autorité.",
                "Etwas muss ergänzt oder berichtigt werden, oder die Behörde ist zurückzurufen.",
            ],
        ),
        RequestState::HeldForAuthority => (
            "open",
            [
                "With the enforcing authority",
                "Devant l'autorité chargée de l'exécution",
                "Bei der Vollstreckungsbehörde",
            ],
            [
                "The enforcing authority can still object.",
                "L'autorité chargée de l'exécution peut encore s'opposer.",
                "Die Vollstreckungsbehörde kann noch Einwände erheben.",
            ],
        ),
        RequestState::Escalated => (
            "open",
            [
                "With the rights panel",
                "Devant le collège des droits fondamentaux",
                "Beim Grundrechtsgremium",
            ],
            [
                "The rights panel decides whether the case goes on.",
                "Le collège des droits fondamentaux décide si le dossier suit son cours.",
                "Das Grundrechtsgremium entscheidet, ob der Vorgang weiter bearbeitet wird.",
            ],
        ),
        RequestState::Withdrawn => (
            "no",
            ["Withdrawn", "Retiré", "Zurückgezogen"],
            [
                "The request was withdrawn before anything was disclosed.",
                "La demande a été retirée avant toute communication.",
                "Das Ersuchen wurde zurückgezogen, bevor etwas herausgegeben war.",
            ],
        ),
        RequestState::Closed => (
            "yes",
            ["Closed", "Clos", "Abgeschlossen"],
            [
                "The records have been opened, and notice to the person is settled.",
                "Les données ont été ouvertes, et la question de l'information de la personne est réglée.",
                "Die Datensätze sind geöffnet, und die Unterrichtung der Person ist geklärt.",
            ],
        ),
        RequestState::Failed => (
            "no",
            ["Failed", "Échoué", "Gescheitert"],
            [
                "It was approved, but too many members refuse to release the records.",
                "Le dossier est approuvé, mais trop de membres refusent de remettre leur part.",
                "Der Vorgang ist genehmigt, aber zu viele Mitglieder geben ihren Teil nicht frei.",
            ],
        ),
    }
}

/// Returns a short description of a refusal code.
pub fn refusal_of(language: Language, code: RefusalCode) -> &'static str {
    language.of(match code {
        RefusalCode::Authenticity => [
            "it may be forged",
            "authenticité non établie",
            "Echtheit nicht erwiesen",
        ],
        RefusalCode::InvalidIssuingAuthority => [
            "this authority may not order it",
            "autorité non compétente",
            "Behörde nicht zuständig",
        ],
        RefusalCode::Incomplete => [
            "something is missing",
            "demande incomplète",
            "unvollständig",
        ],
        RefusalCode::ManifestErrors => [
            "it has an obvious error",
            "erreur manifeste",
            "offensichtlicher Fehler",
        ],
        RefusalCode::InsufficientInformation => [
            "more information is needed",
            "précisions nécessaires",
            "weitere Angaben nötig",
        ],
        RefusalCode::ServiceNotCovered => [
            "the law does not cover these data",
            "données non couvertes par la loi",
            "Daten vom Gesetz nicht erfasst",
        ],
        RefusalCode::OffenceNotCovered => [
            "the offence does not justify disclosure",
            "l'infraction ne justifie pas la communication",
            "Straftat rechtfertigt keine Herausgabe",
        ],
        RefusalCode::Overbroad => [
            "it asks for too much",
            "demande trop large",
            "zu weit gefasst",
        ],
        RefusalCode::NotReachableUseMla => [
            "it must come through mutual legal assistance",
            "entraide judiciaire nécessaire",
            "nur über Rechtshilfe möglich",
        ],
        RefusalCode::ConflictOfLaw => [
            "another state's law forbids it",
            "interdit par le droit d'un autre État",
            "Recht eines anderen Staates steht entgegen",
        ],
        RefusalCode::ImmunityOrPrivilege => [
            "an immunity or privilege protects the person",
            "immunité ou privilège de la personne",
            "Immunität oder Vorrecht der Person",
        ],
        RefusalCode::PressOrExpression => [
            "it affects the freedom of the press or of expression",
            "atteinte à la liberté de la presse ou d'expression",
            "Presse- oder Meinungsfreiheit berührt",
        ],
        RefusalCode::PoliticalOffence => [
            "the offence is political",
            "infraction politique",
            "politische Straftat",
        ],
        RefusalCode::FundamentalRights => [
            "it endangers fundamental rights",
            "droits fondamentaux menacés",
            "Grundrechte gefährdet",
        ],
        RefusalCode::NeBisInIdem => [
            "the person has already been tried",
            "personne déjà jugée",
            "Person bereits verurteilt oder freigesprochen",
        ],
        RefusalCode::NotSuspect => [
            "the person is not a suspect",
            "personne non suspecte",
            "Person nicht beschuldigt",
        ],
        RefusalCode::DataNotHeld => [
            "there are no such records",
            "données inexistantes",
            "keine solchen Daten vorhanden",
        ],
        RefusalCode::Expired => [
            "the order has expired",
            "injonction expirée",
            "Anordnung abgelaufen",
        ],
        RefusalCode::DeFactoImpossibility => [
            "it cannot be done",
            "exécution impossible",
            "nicht ausführbar",
        ],
        RefusalCode::EnforcingAuthority => [
            "the enforcing authority objects",
            "opposition de l'autorité chargée de l'exécution",
            "Einwand der Vollstreckungsbehörde",
        ],
        RefusalCode::Duplicate => [
            "it has already been answered",
            "déjà répondu",
            "bereits beantwortet",
        ],
    })
}

/// Returns a short description of a refusal code given as a string. An unknown code is returned
/// unchanged.
pub(crate) fn refusal(language: Language, word: &str) -> &str {
    RefusalCode::from_word(word).map_or(word, |code| refusal_of(language, code))
}

/// Returns the display text for a legal category of data. A request for IP addresses may also ask
/// for phone numbers, and its category does not show that.
pub(crate) fn category(language: Language, category: LegalCategory) -> &'static str {
    language.of(match category {
        LegalCategory::Subscriber => [
            "A user's phone number",
            "Numéro de téléphone d'un compte",
            "Telefonnummer eines Kontos",
        ],
        LegalCategory::Identification => [
            "Data to identify a user, including IP addresses",
            "Données d'identification, dont des adresses IP",
            "Daten zur Identifizierung, darunter IP-Adressen",
        ],
        LegalCategory::Traffic => [
            "Traffic data, including IP addresses over a period",
            "Données de trafic, dont des adresses IP sur une période",
            "Verkehrsdaten, darunter IP-Adressen über einen Zeitraum",
        ],
    })
}

/// Returns the display text for a request's purpose.
pub(crate) fn purpose(language: Language, purpose: Purpose) -> &'static str {
    language.of(match purpose {
        Purpose::Identify => [
            "To identify a person",
            "Identifier une personne",
            "Eine Person identifizieren",
        ],
        Purpose::History => [
            "To see which addresses were used over time",
            "Retracer les adresses utilisées dans le temps",
            "Die im Zeitverlauf benutzten Adressen feststellen",
        ],
        Purpose::Search => [
            "To find out whose phone number or IP address it is",
            "Identifier la personne derrière un numéro de téléphone ou une adresse IP",
            "Feststellen, wem eine Telefonnummer oder IP-Adresse gehört",
        ],
    })
}

/// Returns the text that is shown for a search in place of a number of records.
pub(crate) fn no_records(language: Language) -> &'static str {
    language.of([
        "None: this only finds out who used a number or an address",
        "Aucune donnée : il s'agit seulement de rechercher à qui appartient un numéro ou une adresse",
        "Keine: Es wird nur festgestellt, wem eine Nummer oder Adresse gehört",
    ])
}

/// Returns the display name of an instrument. European orders have an official name in each
/// language. Other names are derived from the policy's id.
pub(crate) fn instrument(language: Language, name: &Name) -> String {
    let texts = match Certificate::of(name) {
        Some(Certificate::Production) => [
            "European Production Order",
            "Injonction européenne de production",
            "Europäische Herausgabeanordnung",
        ],
        Some(Certificate::Preservation) => [
            "European Preservation Order",
            "Injonction européenne de conservation",
            "Europäische Sicherungsanordnung",
        ],
        None => return capitalised(&name.as_str().replace('-', " ")),
    };
    language.of(texts).to_owned()
}

/// Returns the display text for the role in which an order was issued.
pub(crate) fn issuer(language: Language, issuer: IssuerKind) -> &'static str {
    language.of(match issuer {
        IssuerKind::Judge => ["A judge", "Un juge", "Ein Richter oder eine Richterin"],
        IssuerKind::Court => ["A court", "Une juridiction", "Ein Gericht"],
        IssuerKind::InvestigatingJudge => [
            "An investigating judge",
            "Un juge d'instruction",
            "Ein Ermittlungsrichter oder eine Ermittlungsrichterin",
        ],
        IssuerKind::Prosecutor => [
            "A public prosecutor",
            "Le ministère public",
            "Eine Staatsanwaltschaft",
        ],
        IssuerKind::Police => ["The police", "La police", "Die Polizei"],
        IssuerKind::Agency => [
            "Another agency of the state",
            "Un autre service de l'État",
            "Eine andere staatliche Stelle",
        ],
        IssuerKind::GrandJury => ["A grand jury", "Un grand jury", "Eine Grand Jury"],
        IssuerKind::IndependentAuthoriser => [
            "An independent body that authorises orders",
            "Un organe indépendant d'autorisation",
            "Eine unabhängige Genehmigungsstelle",
        ],
        IssuerKind::CentralAuthority => [
            "A central authority for mutual legal assistance",
            "Une autorité centrale d'entraide judiciaire",
            "Eine zentrale Behörde für Rechtshilfe",
        ],
    })
}

/// Returns the display text for an order's priority.
pub(crate) fn priority(language: Language, priority: Priority) -> &'static str {
    language.of(match priority {
        Priority::Routine => ["Routine", "Ordinaire", "Gewöhnlich"],
        Priority::High => ["High priority", "Prioritaire", "Vorrangig"],
        Priority::Emergency => [
            "Emergency: a life is in danger",
            "Urgence : une vie est en danger",
            "Notfall: Ein Leben ist in Gefahr",
        ],
    })
}

/// Returns the display text for the subject's role in the case, such as suspect or witness.
pub(crate) fn subject(language: Language, role: SubjectRole) -> &'static str {
    language.of(match role {
        SubjectRole::Suspect => ["Suspect", "Personne suspecte", "Beschuldigte Person"],
        SubjectRole::Accused => ["Accused", "Personne poursuivie", "Angeklagte Person"],
        SubjectRole::Convicted => ["Convicted", "Personne condamnée", "Verurteilte Person"],
        SubjectRole::Victim => [
            "Victim or missing person",
            "Victime ou personne disparue",
            "Opfer oder vermisste Person",
        ],
        SubjectRole::Witness => ["Witness", "Témoin", "Zeuge oder Zeugin"],
        SubjectRole::Unstated => [
            "The order does not say",
            "L'injonction ne le précise pas",
            "Die Anordnung sagt es nicht",
        ],
    })
}

/// Returns the display text for the kind of person whose life is in danger.
pub(crate) fn victim(language: Language, victim: VictimClass) -> &'static str {
    language.of(match victim {
        VictimClass::Child => ["A child", "Un enfant", "Ein Kind"],
        VictimClass::KnownPerson => [
            "One or more known people",
            "Une ou plusieurs personnes connues",
            "Eine oder mehrere bekannte Personen",
        ],
        VictimClass::Public => ["The public", "Le public", "Die Öffentlichkeit"],
        VictimClass::Subject => [
            "The user",
            "L'utilisateur du compte",
            "Die Person, der das Konto gehört",
        ],
    })
}

/// Returns the display text for a type of case.
pub(crate) fn case_type(language: Language, case: CaseType) -> &'static str {
    language.of(match case {
        CaseType::ChildExploitation => [
            "Child sexual abuse or exploitation",
            "Abus sexuels ou exploitation sexuelle d'enfants",
            "Sexueller Missbrauch oder sexuelle Ausbeutung von Kindern",
        ],
        CaseType::Corruption => ["Corruption or bribery", "Corruption", "Korruption"],
        CaseType::Cybercrime => ["Cybercrime", "Cybercriminalité", "Cyberkriminalität"],
        CaseType::Defamation => [
            "Defamation",
            "Diffamation",
            "Üble Nachrede oder Verleumdung",
        ],
        CaseType::Drugs => ["Drugs", "Stupéfiants", "Betäubungsmittel"],
        CaseType::Harassment => [
            "Harassment or threats",
            "Harcèlement ou menaces",
            "Nachstellung oder Bedrohung",
        ],
        CaseType::HateSpeech => ["Hate speech", "Discours de haine", "Hassrede"],
        CaseType::HumanTrafficking => [
            "Human trafficking",
            "Traite des êtres humains",
            "Menschenhandel",
        ],
        CaseType::MissingPerson => ["A missing person", "Personne disparue", "Vermisste Person"],
        CaseType::MoneyLaundering => ["Money laundering", "Blanchiment", "Geldwäsche"],
        CaseType::Fraud => ["Fraud", "Escroquerie", "Betrug"],
        CaseType::SexualAbuse => [
            "Sexual abuse or exploitation",
            "Abus sexuels ou exploitation sexuelle",
            "Sexueller Missbrauch oder sexuelle Ausbeutung",
        ],
        CaseType::Theft => ["Theft", "Vol", "Diebstahl"],
        CaseType::Terrorism => [
            "Terrorism or a threat to the public",
            "Terrorisme ou menace pour la sécurité publique",
            "Terrorismus oder Gefahr für die öffentliche Sicherheit",
        ],
        CaseType::Violence => ["Violence", "Violences", "Gewalttat"],
        CaseType::Other => ["Another kind", "Autre", "Andere Art"],
        CaseType::NotSpecified => [
            "The order does not say",
            "L'injonction ne le précise pas",
            "Die Anordnung sagt es nicht",
        ],
    })
}

/// Returns the display name of a committee.
pub(crate) fn committee(language: Language, role: Role) -> &'static str {
    language.of(match role {
        Role::Workflow => [
            "Workflow committee",
            "Comité de traitement",
            "Bearbeitungsausschuss",
        ],
        Role::LegalReview => [
            "Legal review committee",
            "Comité juridique",
            "Rechtsausschuss",
        ],
    })
}

/// Returns the display name of an approver's slot in its committee.
pub(crate) fn seat(language: Language, role: Role, slot: Slot) -> String {
    let seat = language.of(["seat", "siège", "Sitz"]);
    format!("{}, {seat} {slot}", committee(language, role))
}

/// Describes a logged statement, given its code. An unknown code is returned unchanged.
pub(crate) fn statement(language: Language, word: &str) -> &str {
    language.of(match word {
        "called-back" => [
            "has called the authority back",
            "a rappelé l'autorité",
            "hat die Behörde zurückgerufen",
        ],
        "transcribed" => [
            "has signed the transcription",
            "a signé la transcription",
            "hat die Abschrift unterschrieben",
        ],
        "notified" => [
            "has notified the enforcing authority",
            "a informé l'autorité chargée de l'exécution",
            "hat die Vollstreckungsbehörde unterrichtet",
        ],
        "enforcing-cleared" => [
            "states that the enforcing authority does not object",
            "déclare que l'autorité chargée de l'exécution ne s'oppose pas",
            "erklärt, dass die Vollstreckungsbehörde keine Einwände hat",
        ],
        "enforcing-objected" => [
            "states that the enforcing authority objects",
            "déclare que l'autorité chargée de l'exécution s'oppose",
            "erklärt, dass die Vollstreckungsbehörde Einwände hat",
        ],
        "validated" => [
            "has handed in the order's validation",
            "a remis la validation de l'injonction",
            "hat die Bestätigung der Anordnung eingereicht",
        ],
        "annulled" => [
            "states that a court has annulled the order",
            "déclare qu'une juridiction a annulé l'injonction",
            "erklärt, dass ein Gericht die Anordnung aufgehoben hat",
        ],
        "notice-settled" => [
            "states that notice to the person is settled",
            "déclare que la question de l'information de la personne est réglée",
            "erklärt, dass die Unterrichtung der Person geklärt ist",
        ],
        "withdrawn" => [
            "states that the authority has withdrawn the order",
            "déclare que l'autorité a retiré l'injonction",
            "erklärt, dass die Behörde die Anordnung zurückgezogen hat",
        ],
        _ => return word,
    })
}

/// Explains why a reviewer cannot decide on a case, given the approver's code for the reason.
pub(crate) fn obstacle(language: Language, word: &str) -> &'static str {
    language.of(match word {
        "decided" => [
            "Your organisation has decided on this case already.",
            "Votre organisation s'est déjà prononcée dans ce dossier.",
            "Ihre Organisation hat in diesem Vorgang bereits entschieden.",
        ],
        "own-request" => [
            "You entered this request, so others must decide on it.",
            "Vous avez saisi cette demande : d'autres doivent en décider.",
            "Sie haben dieses Ersuchen eingetragen, also müssen andere darüber entscheiden.",
        ],
        "key-too-new" => [
            "Some of these records are older than your passkey, which counts for them only in requests entered a day after its certification. Decide with an older key file (“bailiwick review”), or have the request entered again later.",
            "Certaines de ces données sont antérieures à votre clé d'accès, qui ne vaut pour elles que dans les demandes saisies un jour après sa certification. Décidez avec un fichier de clé plus ancien (« bailiwick review »), ou faites saisir la demande à nouveau plus tard.",
            "Einige dieser Datensätze sind älter als Ihr Passkey. Er gilt für sie nur in Ersuchen, die einen Tag nach seiner Zertifizierung eingetragen wurden. Entscheiden Sie mit einer älteren Schlüsseldatei („bailiwick review“), oder lassen Sie das Ersuchen später neu eintragen.",
        ],
        "no-key" => [
            "Your organisation's trust file does not name your passkey. Ask whoever keeps that file.",
            "Le fichier de confiance de votre organisation ne mentionne pas votre clé d'accès. Adressez-vous à la personne qui le tient.",
            "Die Vertrauensdatei Ihrer Organisation nennt Ihren Passkey nicht. Wenden Sie sich an die Person, die sie führt.",
        ],
        "no-passkey" => [
            "You have no passkey for decisions here. Ask the console's operator for an invitation.",
            "Vous n'avez pas de clé d'accès pour décider ici. Demandez une invitation à l'exploitant de la console.",
            "Sie haben hier keinen Passkey zum Entscheiden. Bitten Sie den Betreiber der Konsole um eine Einladung.",
        ],
        "taken-back" => [
            "You have taken a decision back. To make the same one again, you need your key file (“bailiwick review”).",
            "Vous avez retiré une décision. Pour prendre à nouveau la même, il vous faut votre fichier de clé (« bailiwick review »).",
            "Sie haben eine Entscheidung zurückgenommen. Um noch einmal dasselbe zu entscheiden, brauchen Sie Ihre Schlüsseldatei („bailiwick review“).",
        ],
        // This covers `not-in-review` and unknown codes. The case's state gives the details.
        _ => [
            "There is nothing for you to decide at the moment.",
            "Vous n'avez rien à décider pour le moment.",
            "Derzeit haben Sie nichts zu entscheiden.",
        ],
    })
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::statement::Stated;

    use super::*;

    /// Asserts that each text differs between all three languages.
    fn assert_distinct(texts: &[[&str; 3]]) {
        for [english, french, german] in texts {
            let is_translated = english != french && english != german && french != german;
            assert!(is_translated, "{english}, {french}, {german}");
        }
    }

    #[test]
    fn every_code_is_translated() {
        let all = |text: &dyn Fn(Language) -> &'static str| Language::ALL.map(text);
        for state in RequestState::ALL {
            let (_, name, meaning) = texts_of(state);
            assert_distinct(&[name, meaning]);
            let of_search = |language| state_of(language, Purpose::Search, state).meaning;
            assert_distinct(&[all(&of_search)]);
            let opens = of_search(Language::English).contains("open");
            assert!(!opens, "{state}: a search opens no records");
        }
        for code in RefusalCode::ALL {
            assert_distinct(&[all(&|language| refusal_of(language, code))]);
        }
        for kind in IssuerKind::ALL {
            assert_distinct(&[all(&|language| issuer(language, *kind))]);
        }
        for kind in CaseType::ALL {
            assert_distinct(&[all(&|language| case_type(language, *kind))]);
        }
        for &word in Stated::KNOWN_WORDS {
            let said = Language::ALL.map(|language| statement(language, word));
            assert_distinct(&[said]);
        }
    }

    #[test]
    fn an_order_is_called_as_its_law_calls_it() {
        let called = |name: &str| instrument(Language::German, &name.parse().expect("a name"));
        let european = called("european-production-order");
        assert_eq!(european, "Europäische Herausgabeanordnung");
        assert_eq!(called("part-3-authorisation"), "Part 3 authorisation");
    }

    #[test]
    fn a_word_that_is_new_stays_as_it_is() {
        assert_eq!(refusal(Language::German, "moonlight"), "moonlight");
        assert_eq!(refusal(Language::German, "overbroad"), "zu weit gefasst");
        assert_eq!(statement(Language::French, "moonlight"), "moonlight");
    }
}
