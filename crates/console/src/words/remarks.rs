//! Translates what the parser says about an authority's file: its remarks, and its names for
//! identifiers and kinds of data.

use bailiwick_answer::Language;
use bailiwick_intake::{Data, Doubt, Identifier, Remark, Said};

use super::reasons::LocalisedReason;
use super::{Text, capitalised};

/// Translates a remark, and adds the field that it concerns.
pub(crate) fn doubt(language: Language, doubt: &Doubt) -> LocalisedReason {
    let mut sentence = match translation(language, &doubt.remark) {
        Some(text) => sentence(language, &text),
        None => in_english(&capitalised(&doubt.reason)),
    };
    sentence.text = format!("{} ({})", sentence.text, doubt.field);
    sentence
}

/// Returns the text of a remark, or `None` if it exists only in English.
fn translation(language: Language, remark: &Remark) -> Option<String> {
    let fixed = |text: Text| language.of(text).to_owned();
    Some(match remark {
        Remark::AsksForContent => fixed([
            "the order asks for content, which is not kept: tell the authority",
            "l'injonction demande des données relatives au contenu, qui ne sont pas conservées : informez-en l'autorité",
            "die Anordnung verlangt Inhaltsdaten, die nicht gespeichert werden: Teilen Sie das der Behörde mit",
        ]),
        Remark::NotificationUnclear => fixed([
            "the order contradicts itself about whether the enforcing authority was notified: ask before anything is sent",
            "l'injonction se contredit sur la notification de l'autorité chargée de l'exécution : renseignez-vous avant tout envoi",
            "die Anordnung widerspricht sich darin, ob die Vollstreckungsbehörde unterrichtet wurde: Fragen Sie nach, bevor etwas versandt wird",
        ]),
        Remark::NoJudge => fixed([
            "the order asks for traffic or content data, but no judge or court has issued or validated it",
            "l'injonction demande des données relatives au trafic ou au contenu, mais aucun juge ni aucune juridiction ne l'a émise ou validée",
            "die Anordnung verlangt Verkehrs- oder Inhaltsdaten, wurde aber nicht richterlich erlassen oder bestätigt",
        ]),
        Remark::NoOffence => fixed([
            "the order asks for traffic or content data, but no offence is ticked",
            "l'injonction demande des données relatives au trafic ou au contenu, mais aucune infraction n'est cochée",
            "die Anordnung verlangt Verkehrs- oder Inhaltsdaten, aber keine Straftat ist angekreuzt",
        ]),
        Remark::IssuedBeforeValidation => fixed([
            "the order was issued in an emergency, before anybody validated it",
            "l'injonction a été émise en urgence, avant toute validation",
            "die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen",
        ]),
        Remark::ApprovedBeforeValidation => fixed([
            "it was issued in an emergency, before anybody validated it",
            "l'injonction a été émise en urgence, avant toute validation",
            "die Anordnung wurde in einem Notfall ohne vorherige Bestätigung erlassen",
        ]),
        Remark::NoThreat => fixed([
            "this is an emergency, but the order does not say what is threatened: ask the authority at once",
            "il s'agit d'une urgence, mais l'injonction n'indique pas ce qui est menacé : interrogez immédiatement l'autorité",
            "es ist ein Notfall, aber die Anordnung nennt nicht, was bedroht ist: Fragen Sie sofort bei der Behörde nach",
        ]),
        Remark::NoCertificate => fixed([
            "the answer must be encrypted, but the file has no X.509 certificate: ask the authority for one",
            "la réponse doit être chiffrée, mais le fichier ne contient pas de certificat X.509 : demandez-en un à l'autorité",
            "die Antwort muss verschlüsselt werden, aber die Datei enthält kein X.509-Zertifikat: Bitten Sie die Behörde darum",
        ]),
        Remark::EncryptedAnswer => fixed([
            "the answer will be encrypted to the certificate in this file, if the file is entered with the order",
            "la réponse sera chiffrée avec le certificat de ce fichier, si celui-ci est saisi avec l'injonction",
            "die Antwort wird mit dem Zertifikat aus dieser Datei verschlüsselt, wenn die Datei mit der Anordnung eingetragen wird",
        ]),
        Remark::Test => fixed([
            "it is marked as a test",
            "le message est signalé comme un test",
            "die Nachricht ist als Test gekennzeichnet",
        ]),
        Remark::UnknownObject(kind) => match language {
            Language::English => format!("unknown object: {kind}"),
            Language::French => format!("objet inconnu : {kind}"),
            Language::German => format!("unbekanntes Objekt: {kind}"),
        },
        Remark::OtherMessage => fixed([
            "it belongs to an object of another message: find that one first",
            "cet élément se rattache à un autre message : retrouvez d'abord celui-ci",
            "dieser Teil gehört zu einer anderen Nachricht: Suchen Sie zuerst diese",
        ]),
        Remark::UnidentifiedAuthorisation => fixed([
            "the message's authorisation has no identifier: ask whether this task belongs to it",
            "l'autorisation du message n'a pas d'identifiant : demandez si cette tâche s'y rattache",
            "die Ermächtigung in der Nachricht hat keine Kennung: Fragen Sie nach, ob dieser Auftrag zu ihr gehört",
        ]),
        Remark::OtherState { object, message } => match language {
            Language::English => format!(
                "it names {object}, but the message names {message}: ask which state issued it"
            ),
            Language::French => format!(
                "cet élément désigne {object}, mais le message désigne {message} : demandez quel État l'a émis"
            ),
            Language::German => format!(
                "dieser Teil nennt {object}, die Nachricht aber {message}: Fragen Sie nach, welcher Staat sie erlassen hat"
            ),
        },
        Remark::Note(note) => match language {
            Language::English => format!("the authority adds: {note}"),
            Language::French => format!("l'autorité ajoute : {note}"),
            Language::German => format!("die Behörde ergänzt: {note}"),
        },
        Remark::Deadline(at) => match language {
            Language::English => format!("the authority sets a deadline: {at}"),
            Language::French => format!("l'autorité fixe un délai : {at}"),
            Language::German => format!("die Behörde setzt eine Frist: {at}"),
        },
        Remark::ChecksumDiffers => fixed([
            "if the checksum is a SHA-256, the checksum does not match: the contents were changed on the way",
            "si la somme de contrôle est un SHA-256, elle ne correspond pas : le contenu a été modifié en chemin",
            "falls die Prüfsumme ein SHA-256 ist, stimmt sie nicht: Der Inhalt wurde unterwegs verändert",
        ]),
        Remark::Status(status) => match language {
            Language::English => format!("it is {status}, so the order may not be in force"),
            Language::French => {
                format!("le statut est « {status} » : l'injonction n'est peut-être pas en vigueur")
            }
            Language::German => format!(
                "der Status ist „{status}“, daher ist die Anordnung möglicherweise nicht in Kraft"
            ),
        },
        Remark::SeveralIdentifiers => fixed([
            "there are several identifiers in one task: they may all mean the same person",
            "une même tâche contient plusieurs identifiants : ils désignent peut-être tous la même personne",
            "ein Auftrag enthält mehrere Kennungen: Möglicherweise bezeichnen alle dieselbe Person",
        ]),
        Remark::AccountType(kind) => match language {
            Language::English => format!(
                "an account of the type {kind} is meant: one of another type may have the same identifier, and be somebody else's"
            ),
            Language::French => format!(
                "un compte du type {kind} est visé : un compte d'un autre type peut avoir le même identifiant et appartenir à une autre personne"
            ),
            Language::German => format!(
                "gemeint ist ein Konto der Art {kind}: Ein Konto anderer Art kann dieselbe Kennung haben und einer anderen Person gehören"
            ),
        },
        Remark::InvalidDate(_) => return None,
    })
}

fn sentence(language: Language, text: &str) -> LocalisedReason {
    LocalisedReason {
        text: capitalised(text),
        language: language.as_str(),
    }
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
    let Said { field, value } = said;
    let text = match language {
        Language::English => format!("not understood: {field} = {value}"),
        Language::French => format!("non compris : {field} = {value}"),
        Language::German => format!("nicht verstanden: {field} = {value}"),
    };
    sentence(language, &text)
}

/// Says that the file has `count` parts, of which the page shows only the first.
pub(crate) fn parts(language: Language, count: usize) -> LocalisedReason {
    let text = match language {
        Language::English => format!(
            "the file has {count} parts, and each is an order of its own. This page shows the first; “bailiwick order convert --part 2” makes the next"
        ),
        Language::French => format!(
            "le fichier comporte {count} parties, dont chacune est une injonction distincte. Cette page montre la première ; « bailiwick order convert --part 2 » produit la suivante"
        ),
        Language::German => format!(
            "die Datei hat {count} Teile, und jeder ist eine eigene Anordnung. Diese Seite zeigt den ersten; „bailiwick order convert --part 2“ erzeugt den nächsten"
        ),
    };
    sentence(language, &text)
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
                .chain(seen.connection().time_text())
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
        for warning in &received.doubts {
            for language in Language::ALL {
                assert_eq!(
                    doubt(language, warning).language,
                    language.as_str(),
                    "{warning:?}"
                );
            }
        }
    }

    #[test]
    fn a_remark_keeps_its_values_and_a_parsers_message_stays_in_english() {
        let [object, message] = ["FR", "DE"].map(|state| state.parse().expect("a state"));
        for (remark, expected, language) in [
            (
                Remark::OtherState { object, message },
                "Dieser Teil nennt FR, die Nachricht aber DE: Fragen Sie nach, welcher Staat sie erlassen hat (task)",
                "de",
            ),
            (
                Remark::Note("{} x".to_owned()),
                "Die Behörde ergänzt: {} x (task)",
                "de",
            ),
            (
                Remark::InvalidDate("not a date".to_owned()),
                "Not a date (task)",
                "en",
            ),
        ] {
            let shown = doubt(Language::German, &Doubt::new("task", remark));
            assert_eq!((shown.text.as_str(), shown.language), (expected, language));
        }
    }
}
