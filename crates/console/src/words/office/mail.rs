//! The translated texts for a case's correspondence by e-mail, and for the e-mails to be sorted.

use bailiwick_casework::mail::{Delivery, ItemKind, MailKind};

use crate::words::Text;

pub(crate) const TITLE: Text = [
    "E-mails to sort",
    "Courriels à trier",
    "E-Mails zum Sichten",
];
pub(crate) const SORT: Text = ["Sort the e-mails", "Trier les courriels", "E-Mails sichten"];
pub(crate) const NOTHING: Text = [
    "No e-mail is waiting here.",
    "Aucun courriel n'attend ici.",
    "Hier wartet keine E-Mail.",
];
pub(crate) const NOT_WORKING: Text = [
    "E-mail is not working properly. Tell the desk's operator.",
    "La messagerie ne fonctionne pas correctement. Prévenez l'exploitant du bureau.",
    "Die E-Mail-Anbindung ist gestört. Verständigen Sie den Betreiber der Stelle.",
];
pub(crate) const OF_CASES: [Text; 2] = [
    ["About cases", "Concernant des dossiers", "Zu Vorgängen"],
    [
        "Read each reply, because it can contain a new order or withdraw one.",
        "Lisez chaque réponse, car elle peut contenir une nouvelle injonction ou en retirer une.",
        "Lesen Sie jede Antwort, denn sie kann eine neue Anordnung enthalten oder eine zurücknehmen.",
    ],
];
pub(crate) const OF_STRANGERS: [Text; 2] = [
    [
        "Unknown senders",
        "Expéditeurs inconnus",
        "Unbekannte Absender",
    ],
    [
        "The register does not have these addresses. An authority's first order arrives here, and its deadline is running.",
        "Ces adresses ne figurent pas au registre. La première injonction d'une autorité arrive ici, et son délai court déjà.",
        "Diese Adressen stehen nicht im Register. Die erste Anordnung einer Behörde kommt hier an, und ihre Frist läuft schon.",
    ],
];
pub(crate) const MORE: Text = [
    "More e-mails appear when these are sorted.",
    "D'autres courriels apparaîtront une fois ceux-ci triés.",
    "Weitere E-Mails erscheinen, wenn diese gesichtet sind.",
];
pub(crate) const TAKE: Text = [
    "This is a new order",
    "C'est une nouvelle injonction",
    "Das ist eine neue Anordnung",
];
pub(crate) const DISCARD: Text = ["Discard", "Supprimer", "Verwerfen"];
pub(crate) const NOTED: Text = [
    "Take off the list",
    "Retirer de la liste",
    "Von der Liste nehmen",
];
pub(crate) const TO_CASE: Text = ["Open the case", "Ouvrir le dossier", "Vorgang öffnen"];

pub(crate) const CORRESPONDENCE: Text = ["E-mails", "Courriels", "E-Mails"];
pub(crate) const COLUMNS: [Text; 4] = [
    ["E-mail", "Courriel", "Nachricht"],
    ["Time", "Date", "Zeit"],
    ["State", "État", "Stand"],
    ["Since", "Depuis", "Seit"],
];
pub(crate) const SEND_ANSWER: Text = [
    "Send the answer to {}",
    "Envoyer la réponse à {}",
    "Antwort an {} senden",
];
pub(crate) const SEND: Text = [
    "Send by e-mail",
    "Envoyer par courriel",
    "Per E-Mail senden",
];
pub(crate) const SEND_AGAIN: Text = [
    "Send again by e-mail",
    "Renvoyer par courriel",
    "Erneut per E-Mail senden",
];
pub(crate) const LETTER_GOES_TO: Text = [
    "By e-mail, the letter goes unencrypted to {}, the address in the register. Do not put records into it.",
    "Par courriel, la lettre part sans chiffrement à {}, l'adresse du registre. N'y mettez pas de données.",
    "Per E-Mail geht das Schreiben unverschlüsselt an {}, die Adresse im Register. Nehmen Sie keine Daten auf.",
];
pub(crate) const NO_ADDRESS: Text = [
    "The answer cannot be e-mailed, because the register has no address of this authority, or it is not active.",
    "La réponse ne peut pas être envoyée par courriel, car le registre n'a pas d'adresse pour cette autorité, ou elle n'est pas active.",
    "Die Antwort kann nicht per E-Mail gehen, weil das Register keine Adresse dieser Behörde hat oder sie nicht aktiv ist.",
];
pub(crate) const FOR_CERTIFICATE: Text = [
    "The address is the one in the register. The answer is encrypted to the authority's certificate, {}.",
    "L'adresse est celle du registre. La réponse est chiffrée pour le certificat de l'autorité, {}.",
    "Die Adresse ist die im Register. Die Antwort wird für das Zertifikat der Behörde verschlüsselt, {}.",
];
pub(crate) const GOES_UNSIGNED: Text = [
    "The letter and the certificate of authenticity go without a signature. If the authority needs one, send a signed copy as well.",
    "La lettre et le certificat d'authenticité partent sans signature. Si l'autorité en exige une, envoyez aussi un exemplaire signé.",
    "Das Schreiben und die Echtheitsbescheinigung gehen ohne Unterschrift hinaus. Verlangt die Behörde eine, senden Sie zusätzlich ein unterschriebenes Exemplar.",
];
pub(crate) const WITH_PASSPHRASE: Text = [
    "The address is the one in the register. The answer is encrypted with a passphrase, which you see once and give to the authority by telephone.",
    "L'adresse est celle du registre. La réponse est chiffrée avec une phrase secrète, que vous voyez une seule fois et donnez à l'autorité par téléphone.",
    "Die Adresse ist die im Register. Die Antwort wird mit einem Passwort verschlüsselt, das Sie einmal sehen und der Behörde am Telefon nennen.",
];
pub(crate) const UNUSABLE_CERTIFICATE: Text = [
    "The authority's certificate has expired or cannot be used for encryption. Ask for a new one.",
    "Le certificat de l'autorité a expiré ou ne peut pas servir au chiffrement. Demandez-en un nouveau.",
    "Das Zertifikat der Behörde ist abgelaufen oder taugt nicht zum Verschlüsseln. Bitten Sie um ein neues.",
];
pub(crate) const NOT_SENT: Text = [
    "The answer was not sent",
    "La réponse n'a pas été envoyée",
    "Die Antwort wurde nicht gesendet",
];
pub(crate) const TOO_LARGE: Text = [
    "The answer has more than 16 MB, which is too much for an e-mail. Download it, and deliver it in another way.",
    "La réponse dépasse 16 Mo, ce qui est trop pour un courriel. Téléchargez-la et transmettez-la autrement.",
    "Die Antwort hat mehr als 16 MB und ist zu groß für eine E-Mail. Laden Sie sie herunter und übermitteln Sie sie anders.",
];
pub(crate) const NO_RECORDS: Text = [
    "This console cannot get the opened records. Only a clerk who can download them can send them, and only while they are kept.",
    "Cette console n'a pas accès aux données ouvertes. Seule une personne qui peut les télécharger peut les envoyer, tant qu'elles sont conservées.",
    "Diese Konsole erhält die geöffneten Daten nicht. Senden kann sie nur, wer sie herunterladen darf, und nur solange sie aufbewahrt werden.",
];
pub(crate) const CALL: Text = [
    "Give the passphrase by telephone",
    "Donnez la phrase secrète par téléphone",
    "Nennen Sie das Passwort am Telefon",
];
pub(crate) const CALL_HINT: Text = [
    "The encrypted answer is on its way. Call the number in the register, and never put the passphrase into an e-mail. The hyphens are part of it.",
    "La réponse chiffrée est en route. Appelez le numéro du registre, et ne mettez jamais la phrase secrète dans un courriel. Les tirets en font partie.",
    "Die verschlüsselte Antwort ist unterwegs. Rufen Sie die Nummer im Register an, und schreiben Sie das Passwort nie in eine E-Mail. Die Bindestriche gehören dazu.",
];
pub(crate) const PASSPHRASE: Text = ["Passphrase", "Phrase secrète", "Passwort"];
pub(crate) const SHOWN_ONCE: Text = [
    "The passphrase is stored nowhere, and is not shown again. If it is lost, send the answer again.",
    "La phrase secrète n'est enregistrée nulle part et ne sera plus affichée. Si elle est perdue, renvoyez la réponse.",
    "Das Passwort wird nirgends gespeichert und nicht noch einmal angezeigt. Geht es verloren, senden Sie die Antwort erneut.",
];

pub(crate) fn item(kind: ItemKind) -> Text {
    match kind {
        ItemKind::Unknown => [
            "Unknown sender",
            "Expéditeur inconnu",
            "Unbekannter Absender",
        ],
        ItemKind::Reply => ["Reply", "Réponse reçue", "Rückmeldung"],
        ItemKind::Bounce => [
            "Report of a failed delivery",
            "Avis de non-remise",
            "Unzustellbarkeitsmeldung",
        ],
        ItemKind::Failure => delivery(Delivery::Failed),
    }
}

pub(crate) fn sent(kind: MailKind) -> Text {
    match kind {
        MailKind::Acknowledgement => [
            "Acknowledgement to {}",
            "Accusé de réception à {}",
            "Eingangsbestätigung an {}",
        ],
        MailKind::Letter => ["Letter to {}", "Lettre à {}", "Schreiben an {}"],
        MailKind::AnswerForCertificate => [
            "Answer to {}, for its certificate",
            "Réponse à {}, pour son certificat",
            "Antwort an {}, für ihr Zertifikat",
        ],
        MailKind::AnswerWithPassphrase => [
            "Answer to {}, with a passphrase",
            "Réponse à {}, avec une phrase secrète",
            "Antwort an {}, mit Passwort",
        ],
    }
}

pub(crate) fn delivery(delivery: Delivery) -> Text {
    match delivery {
        Delivery::Waiting => ["Being sent", "En cours d'envoi", "Wird gesendet"],
        Delivery::Failed => [
            "Sending failed",
            "Échec de l'envoi",
            "Senden fehlgeschlagen",
        ],
        Delivery::Sent => ["Sent", "Envoyé", "Gesendet"],
        Delivery::Bounced => ["Undeliverable", "Non remis", "Unzustellbar"],
        Delivery::Confirmed => [
            "Receipt confirmed",
            "Réception confirmée",
            "Empfang bestätigt",
        ],
    }
}
