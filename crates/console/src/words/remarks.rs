//! Translates what the parser says about an authority's file: its remarks, and its names for
//! identifiers and kinds of data. The parser writes English, which commands print as it is.

use bailiwick_answer::Language;
use bailiwick_intake::{Data, Doubt, Identifier, Said};

use super::capitalised;
use super::reasons::LocalisedReason;

/// The parser's remarks, each with its translations. `{}` stands for a value from the file.
const DOUBTS: [[&str; 3]; 20] = [
    [
        "the order asks for content, which is not kept: tell the authority",
        "l'injonction demande des données relatives au contenu, qui ne sont pas conservées : informez-en l'autorité",
        "die Anordnung verlangt Inhaltsdaten, die nicht gespeichert werden: Teilen Sie das der Behörde mit",
    ],
    [
        "the order contradicts itself about whether the enforcing authority was notified: ask before anything is sent",
        "l'injonction se contredit sur la notification de l'autorité chargée de l'exécution : renseignez-vous avant tout envoi",
        "die Anordnung widerspricht sich darin, ob die Vollstreckungsbehörde unterrichtet wurde: Fragen Sie nach, bevor etwas versandt wird",
    ],
    [
        "the order asks for traffic or content data, but no judge or court has issued or validated it",
        "l'injonction demande des données relatives au trafic ou au contenu, mais aucun juge ni aucune juridiction ne l'a émise ou validée",
        "die Anordnung verlangt Verkehrs- oder Inhaltsdaten, wurde aber nicht richterlich erlassen oder bestätigt",
    ],
    [
        "the order asks for traffic or content data, but no offence is ticked",
        "l'injonction demande des données relatives au trafic ou au contenu, mais aucune infraction n'est cochée",
        "die Anordnung verlangt Verkehrs- oder Inhaltsdaten, aber keine Straftat ist angekreuzt",
    ],
    [
        "the order was issued in an emergency, before anybody validated it",
        "l'injonction a été émise en urgence, avant toute validation",
        "die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen",
    ],
    [
        "it was issued in an emergency, before anybody validated it",
        "l'injonction a été émise en urgence, avant toute validation",
        "die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen",
    ],
    [
        "this is an emergency, but the order does not say what is threatened: ask the authority at once",
        "il s'agit d'une urgence, mais l'injonction n'indique pas ce qui est menacé : interrogez immédiatement l'autorité",
        "es ist ein Notfall, aber die Anordnung nennt nicht, was bedroht ist: Fragen Sie sofort bei der Behörde nach",
    ],
    [
        "the answer must be encrypted, but the file has no X.509 certificate: ask the authority for one",
        "la réponse doit être chiffrée, mais le fichier ne contient pas de certificat X.509 : demandez-en un à l'autorité",
        "die Antwort muss verschlüsselt werden, aber die Datei enthält kein X.509-Zertifikat: Bitten Sie die Behörde darum",
    ],
    [
        "the answer will be encrypted to the certificate in this file, if the file is entered with the order",
        "la réponse sera chiffrée avec le certificat de ce fichier, si celui-ci est saisi avec l'injonction",
        "die Antwort wird mit dem Zertifikat aus dieser Datei verschlüsselt, wenn die Datei mit der Anordnung eingetragen wird",
    ],
    [
        "it is marked as a test",
        "le message est signalé comme un test",
        "die Nachricht ist als Test gekennzeichnet",
    ],
    [
        "unknown object: {}",
        "objet inconnu : {}",
        "unbekanntes Objekt: {}",
    ],
    [
        "it belongs to an object of another message: find that one first",
        "cet élément se rattache à un autre message : retrouvez d'abord celui-ci",
        "dieser Teil gehört zu einer anderen Nachricht: Suchen Sie zuerst diese",
    ],
    [
        "the message's authorisation has no identifier: ask whether this task belongs to it",
        "l'autorisation du message n'a pas d'identifiant : demandez si cette tâche s'y rattache",
        "die Ermächtigung in der Nachricht hat keine Kennung: Fragen Sie nach, ob dieser Auftrag zu ihr gehört",
    ],
    [
        "it names {}, but the message names {}: ask which state issued it",
        "cet élément désigne {}, mais le message désigne {} : demandez quel État l'a émis",
        "dieser Teil nennt {}, die Nachricht aber {}: Fragen Sie nach, welcher Staat sie erlassen hat",
    ],
    [
        "the authority adds: {}",
        "l'autorité ajoute : {}",
        "die Behörde ergänzt: {}",
    ],
    [
        "the authority sets a deadline: {}",
        "l'autorité fixe un délai : {}",
        "die Behörde setzt eine Frist: {}",
    ],
    [
        "if the checksum is a SHA-256, the checksum does not match: the contents were changed on the way",
        "si la somme de contrôle est un SHA-256, elle ne correspond pas : le contenu a été modifié en chemin",
        "falls die Prüfsumme ein SHA-256 ist, stimmt sie nicht: Der Inhalt wurde unterwegs verändert",
    ],
    [
        "it is {}, so the order may not be in force",
        "le statut est « {} » : l'injonction n'est peut-être pas en vigueur",
        "der Status ist „{}“, daher ist die Anordnung möglicherweise nicht in Kraft",
    ],
    [
        "there are several identifiers in one task: they may all mean the same person",
        "une même tâche contient plusieurs identifiants : ils désignent peut-être tous la même personne",
        "ein Auftrag enthält mehrere Kennungen: Möglicherweise bezeichnen alle dieselbe Person",
    ],
    [
        "an account of the type {} is meant: one of another type may have the same identifier, and be somebody else's",
        "un compte du type {} est visé : un compte d'un autre type peut avoir le même identifiant et appartenir à une autre personne",
        "gemeint ist ein Konto der Art {}: Ein Konto anderer Art kann dieselbe Kennung haben und einer anderen Person gehören",
    ],
];

/// Returns the values that stand for each `{}` of `pattern` in `text`, if it fits the pattern.
fn values<'a>(pattern: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let mut parts = pattern.split("{}");
    let mut rest = text.strip_prefix(parts.next()?)?;
    let mut values = Vec::new();
    for part in parts {
        let (value, after) = match part {
            "" => (rest, ""),
            _ => rest.split_once(part)?,
        };
        values.push(value);
        rest = after;
    }
    rest.is_empty().then_some(values)
}

/// Builds a remark from a text and the values for its `{}`.
fn remark(language: Language, texts: [&str; 3], values: &[&str]) -> LocalisedReason {
    let values = values.iter().copied().chain([""]);
    let text: String = language
        .of(texts)
        .split("{}")
        .zip(values)
        .flat_map(|(part, value)| [part, value])
        .collect();
    LocalisedReason {
        text: capitalised(&text),
        language: language.as_str(),
    }
}

/// Translates a remark, and adds the field that it concerns. An unknown remark stays in English.
pub(crate) fn doubt(language: Language, doubt: &Doubt) -> LocalisedReason {
    let mut said = DOUBTS
        .into_iter()
        .find_map(|texts| Some(remark(language, texts, &values(texts[0], &doubt.reason)?)))
        .unwrap_or_else(|| in_english(&capitalised(&doubt.reason)));
    said.text = format!("{} ({})", said.text, doubt.field);
    said
}

/// Marks a text as English.
pub(crate) fn in_english(text: &str) -> LocalisedReason {
    LocalisedReason {
        text: text.to_owned(),
        language: Language::English.as_str(),
    }
}

/// Says that a value of the file was not understood.
pub(crate) fn unread(language: Language, said: &Said) -> LocalisedReason {
    let texts = [
        "not understood: {} = {}",
        "non compris : {} = {}",
        "nicht verstanden: {} = {}",
    ];
    remark(language, texts, &[said.field.as_str(), said.value.as_str()])
}

/// Says that the file has `count` parts, of which the page shows only the first.
pub(crate) fn parts(language: Language, count: usize) -> LocalisedReason {
    let texts = [
        "the file has {} parts, and each is an order of its own. This page shows the first; “bailiwick order convert --part 2” makes the next",
        "le fichier comporte {} parties, dont chacune est une injonction distincte. Cette page montre la première ; « bailiwick order convert --part 2 » produit la suivante",
        "die Datei hat {} Teile, und jeder ist eine eigene Anordnung. Diese Seite zeigt den ersten; „bailiwick order convert --part 2“ erzeugt den nächsten",
    ];
    remark(language, texts, &[count.to_string().as_str()])
}

/// Returns the name of a category of data.
pub(crate) fn data(language: Language, data: Data) -> &'static str {
    language.of(match data {
        Data::Subscriber => [
            "Subscriber data",
            "Données relatives aux abonnés",
            "Teilnehmerdaten",
        ],
        Data::Identification => [
            "Data that identify a user",
            "Données d'identification d'un utilisateur",
            "Daten zur Identifizierung eines Nutzers",
        ],
        Data::Traffic => [
            "Traffic data",
            "Données relatives au trafic",
            "Verkehrsdaten",
        ],
        Data::Content => [
            "Content data",
            "Données relatives au contenu",
            "Inhaltsdaten",
        ],
        Data::Other => ["Other data", "Autres données", "Sonstige Daten"],
    })
}

/// Describes an identifier. One of a kind that Bailiwick does not store keeps the parser's name.
pub(crate) fn identifier(language: Language, identifier: &Identifier) -> String {
    let (kind, value) = match identifier {
        Identifier::Account(account) => (["Account", "Compte", "Konto"], account.clone()),
        Identifier::Phone(number) => (
            ["Phone number", "Numéro de téléphone", "Telefonnummer"],
            number.clone(),
        ),
        Identifier::Address(seen) => {
            let port = language.of(["port", "port", "Port"]);
            let parts: Vec<String> = std::iter::once(seen.address.to_string())
                .chain(seen.port.map(|number| format!("{port} {number}")))
                .chain(seen.at.map(|at| at.to_string()))
                .collect();
            (["IP address", "Adresse IP", "IP-Adresse"], parts.join(", "))
        }
        Identifier::Other { .. } => return identifier.to_string(),
    };
    format!("{} {value}", language.of(kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The remarks come from the parser itself, so this test notices if its wording changes.
    #[test]
    fn the_remarks_on_a_european_form_are_translated() {
        let form = r#"
form = "epoc"
authority = { state = "DE", issuing = "Polizei Berlin", issuing_file = "2026/4711" }
identifiers = { users = ["account-4711"], from = 2026-12-01, to = 2026-12-02 }
data = { traffic = true, content = true }
deadline = { produce = "after-notification" }
issuing = { kind = "prosecutor", date = 2026-12-21, before_validation = true }
"#;
        let received = bailiwick_intake::read(form.as_bytes()).expect("a form");
        assert!(received.doubts.len() >= 4, "{:?}", received.doubts);
        for one in &received.doubts {
            for language in Language::ALL {
                assert_eq!(doubt(language, one).language, language.as_str(), "{one:?}");
            }
        }
    }

    #[test]
    fn a_remark_keeps_its_values_and_an_unknown_one_stays_in_english() {
        for (reason, expected, language) in [
            (
                "it names FR, but the message names DE: ask which state issued it",
                "Dieser Teil nennt FR, die Nachricht aber DE: Fragen Sie nach, welcher Staat sie erlassen hat (task)",
                "de",
            ),
            (
                "the authority adds: {} x",
                "Die Behörde ergänzt: {} x (task)",
                "de",
            ),
            (
                "it is marked as a test, twice",
                "It is marked as a test, twice (task)",
                "en",
            ),
        ] {
            let one = Doubt {
                field: "task".to_owned(),
                reason: reason.to_owned(),
            };
            let said = doubt(Language::German, &one);
            assert_eq!((said.text.as_str(), said.language), (expected, language));
        }
        for texts in DOUBTS {
            let slots = texts.map(|text| text.matches("{}").count());
            assert_eq!(slots, [slots[0]; 3], "{texts:?}");
        }
    }
}
