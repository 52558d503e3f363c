//! Drafts letters to an authority. They are plain text, so that the signatory can edit them first.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::search::SearchGap;

use crate::grounds::Grounds;
use crate::heading::Heading;
use crate::language::Language;
use crate::unsearched;

/// The sentence that precedes the jurisdiction whose records an answer covers.
pub(crate) const COVERED: [&str; 3] = [
    "This answer covers the records that we keep in the following jurisdiction:",
    "Cette réponse porte sur les données que nous conservons dans le ressort suivant :",
    "Diese Antwort umfasst die Daten, die wir in folgendem Rechtsraum aufbewahren:",
];

/// The warning about IPv4 addresses without a port.
pub(crate) const SHARED_ADDRESS: [&str; 3] = [
    "For some IPv4 addresses the source port is not known. Other people may have used the same address at the same time.",
    "Pour certaines adresses IPv4, le port source n'est pas connu. D'autres personnes ont pu utiliser la même adresse au même moment.",
    "Bei einigen IPv4-Adressen ist der Quellport nicht bekannt. Andere Personen können dieselbe Adresse zur selben Zeit benutzt haben.",
];

/// The reservation in every answer whose records were selected between a theft and its declaration.
pub const MAY_LACK_RECORDS: [&str; 3] = [
    "At the time of our search, an unauthorised person may have removed or hidden records. This answer may therefore be incomplete. Where it says that we hold or found no data, that does not prove that there are none.",
    "Au moment de notre recherche, une personne non autorisée avait peut-être supprimé ou masqué des données. Cette réponse peut donc être incomplète. Lorsqu'elle indique que nous ne détenons ou n'avons trouvé aucune donnée, cela ne prouve pas qu'il n'en existe aucune.",
    "Zum Zeitpunkt unserer Suche hatten Unbefugte möglicherweise Datensätze entfernt oder verborgen. Diese Antwort kann deshalb unvollständig sein. Wo sie erklärt, dass keine Daten gespeichert sind oder gefunden wurden, beweist das nicht, dass es keine gibt.",
];

/// The type and contents of a letter to an authority.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Letter {
    /// The order is not carried out.
    Refusal(RefusalCode),
    /// Part of the order is not carried out.
    RefusalOfPart(RefusalCode),
    /// The order cannot be assessed until the authority answers these questions.
    Questions(Vec<String>),
    /// The order was carried out, and no records matched.
    NoData,
    /// No records matched part of the order.
    NoDataForPart,
    /// A search for the order's phone numbers and IP addresses found no subject.
    NobodyFound,
    /// Nothing matched, but a restore or a recovery may have lost records that would have.
    PossiblyLost,
    /// A search found no subject, but could not examine some stored records. Each `SearchGap`
    /// describes such records.
    NotSearched(Vec<SearchGap>),
    /// The answer is enclosed.
    Answer {
        /// The number of records in the answer.
        records: usize,
        /// The number of IPv4 address records whose source port is unknown.
        without_port: usize,
    },
}

impl Letter {
    /// Renders the letter as plain text in `language`.
    pub fn write(&self, heading: &Heading, language: Language) -> String {
        self.write_with(heading, &Grounds::default(), language)
    }

    /// Renders the letter as plain text in `language`. A refusal states these grounds.
    pub fn write_with(&self, heading: &Heading, grounds: &Grounds, language: Language) -> String {
        heading.letter(
            language,
            self.subject(language),
            &self.body(grounds, language),
        )
    }

    /// Returns the letter's subject line, which also serves as the subject of a message.
    pub fn subject(&self, language: Language) -> &'static str {
        language.of(match self {
            Self::Refusal(_) => [
                "Your order is not carried out",
                "Votre injonction n'est pas exécutée",
                "Ihre Anordnung wird nicht ausgeführt",
            ],
            Self::RefusalOfPart(_) => [
                "Part of your order is not carried out",
                "Une partie de votre injonction n'est pas exécutée",
                "Ein Teil Ihrer Anordnung wird nicht ausgeführt",
            ],
            Self::Questions(_) => [
                "Questions about your order",
                "Questions concernant votre injonction",
                "Rückfragen zu Ihrer Anordnung",
            ],
            Self::NoData | Self::NobodyFound => [
                "Answer to your order: no data",
                "Réponse à votre injonction : aucune donnée",
                "Antwort auf Ihre Anordnung: keine Daten",
            ],
            Self::NoDataForPart => [
                "Answer to part of your order: no data",
                "Réponse à une partie de votre injonction : aucune donnée",
                "Antwort auf einen Teil Ihrer Anordnung: keine Daten",
            ],
            Self::PossiblyLost => [
                "Answer to your order: nothing found, but data may have been lost",
                "Réponse à votre injonction : aucun résultat, mais perte de données possible",
                "Antwort auf Ihre Anordnung: nichts gefunden, aber Datenverlust möglich",
            ],
            Self::NotSearched(_) => [
                "Answer to your order: the search was incomplete",
                "Réponse à votre injonction : recherche incomplète",
                "Antwort auf Ihre Anordnung: Die Suche war unvollständig",
            ],
            Self::Answer { .. } => [
                "Answer to your order",
                "Réponse à votre injonction",
                "Antwort auf Ihre Anordnung",
            ],
        })
    }

    /// Returns the paragraphs of the letter's body.
    pub(crate) fn body(&self, grounds: &Grounds, language: Language) -> Vec<String> {
        let say = |texts: [&'static str; 3]| language.of(texts).to_owned();
        let refusal = |code: RefusalCode, is_part: bool, last: &str| {
            let label = language.of(["Reason:", "Motif :", "Begründung:"]);
            vec![
                grounds.opening(is_part, language),
                format!("{label} {}", grounds.reasons(code, language)),
                grounds.remedy(code, language),
                grounds.recourse(code, language).to_owned(),
                grounds.legal_basis(code, language),
                last.to_owned(),
            ]
        };
        match self {
            Self::Refusal(code) => {
                let disclosed = [
                    "We have not disclosed any data in response to this order.",
                    "Nous n'avons communiqué aucune donnée en réponse à cette injonction.",
                    "Auf diese Anordnung haben wir keine Daten herausgegeben.",
                ];
                refusal(*code, false, language.of(disclosed))
            }
            Self::RefusalOfPart(code) => refusal(*code, true, only_for_part(language)),
            Self::Questions(questions) => {
                let asked = [
                    "Before we can carry out your order, we need the following information:",
                    "Avant de pouvoir exécuter votre injonction, nous avons besoin des précisions suivantes :",
                    "Bevor wir Ihre Anordnung ausführen können, benötigen wir folgende Angaben:",
                ];
                let kept = [
                    "Until you answer, we will preserve the data as far as we can identify them.",
                    "Dans l'attente de votre réponse, nous conservons les données dans la mesure où nous pouvons les identifier.",
                    "Bis zu Ihrer Antwort sichern wir die Daten, soweit wir sie bestimmen können.",
                ];
                let listed: Vec<String> = questions
                    .iter()
                    .map(|question| format!("- {question}"))
                    .collect();
                vec![say(asked), listed.join("\n"), say(kept)]
            }
            Self::NoData => vec![say([
                "We have carried out your order. We hold no data of the requested kind for the persons and the period that it names.",
                "Nous avons exécuté votre injonction. Nous ne détenons aucune donnée du type demandé pour les personnes et la période qu'elle désigne.",
                "Wir haben Ihre Anordnung ausgeführt. Zu den genannten Personen und dem genannten Zeitraum sind bei uns keine Daten der verlangten Art gespeichert.",
            ])],
            Self::NoDataForPart => vec![say([
                "For part of your order, we hold no data of the requested kind. We answer the rest separately.",
                "Pour une partie de votre injonction, nous ne détenons aucune donnée du type demandé. Nous répondons séparément pour le reste.",
                "Zu einem Teil Ihrer Anordnung sind bei uns keine Daten der verlangten Art gespeichert. Den übrigen Teil beantworten wir gesondert.",
            ])],
            Self::NobodyFound => {
                let searched = say([
                    "We have carried out your order and searched our records. They link no account to the phone numbers or IP addresses that it names, for the period concerned. Where it names a source port, this applies to that port, and others may have used the address.",
                    "Nous avons exécuté votre injonction et effectué une recherche dans nos données. Pour la période concernée, elles ne rattachent aucun compte aux numéros de téléphone ou aux adresses IP qu'elle désigne. Lorsqu'elle indique un port source, cela vaut pour ce port, et d'autres personnes peuvent avoir utilisé l'adresse.",
                    "Wir haben Ihre Anordnung ausgeführt und unsere Daten durchsucht. Den darin genannten Telefonnummern oder IP-Adressen ist für den betreffenden Zeitraum kein Konto zugeordnet. Wo sie einen Quellport nennt, gilt das für diesen Port; andere können die Adresse benutzt haben.",
                ]);
                let covers = language.of(COVERED);
                let place = grounds
                    .custody
                    .map(|jurisdiction| format!("{covers} {jurisdiction}."));
                std::iter::once(searched).chain(place).collect()
            }
            Self::PossiblyLost => vec![say([
                "We have searched the records that we still hold, and found none that match. We cannot confirm that we never had such records.",
                "Nous avons effectué une recherche dans les données que nous détenons encore, et n'en avons trouvé aucune qui corresponde. Nous ne pouvons pas confirmer que nous n'avons jamais détenu de telles données.",
                "Wir haben die noch vorhandenen Daten durchsucht und keine passenden gefunden. Wir können nicht bestätigen, dass solche Daten nie bei uns gespeichert waren.",
            ])],
            Self::NotSearched(gaps) => unsearched::paragraphs(gaps, language),
            Self::Answer {
                records,
                without_port,
            } => {
                let enclosed = match language {
                    Language::English => format!(
                        "Number of records in the enclosed answer: {records}. All times are in UTC."
                    ),
                    Language::French => format!(
                        "Nombre de données dans la réponse ci-jointe : {records}. Toutes les heures sont indiquées en UTC."
                    ),
                    Language::German => format!(
                        "Anzahl der Datensätze in der beigefügten Antwort: {records}. Alle Zeiten sind in UTC angegeben."
                    ),
                };
                let checked = [
                    "The file manifest.json lists all files with their SHA-256 hashes.",
                    "Le fichier manifest.json énumère tous les fichiers avec leur empreinte SHA-256.",
                    "Die Datei manifest.json führt alle Dateien mit ihren SHA-256-Prüfsummen auf.",
                ];
                let notes = (*without_port > 0)
                    .then_some(SHARED_ADDRESS)
                    .into_iter()
                    .chain([checked])
                    .map(say);
                std::iter::once(enclosed).chain(notes).collect()
            }
        }
    }
}

/// Returns the sentences which say that a letter or form concerns only part of an order.
pub fn only_for_part(language: Language) -> &'static str {
    language.of([
        "This concerns only part of your order. We answer the rest separately.",
        "Cela ne concerne qu'une partie de votre injonction. Nous répondons séparément pour le reste.",
        "Das betrifft nur einen Teil Ihrer Anordnung. Den übrigen Teil beantworten wir gesondert.",
    ])
}
