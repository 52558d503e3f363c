//! The translated texts for the pages that erase a user's records, and for the letter to the user.

use crate::words::Text;

pub(crate) const ERASURE: Text = ["Erasure", "Effacement", "Löschung"];
pub(crate) const TITLE: Text = [
    "Erase a user's records",
    "Effacer les données d'un utilisateur",
    "Datensätze eines Nutzers löschen",
];
pub(crate) const INTRO: Text = [
    "Use this page when a user asks for erasure. You see where they have records before anything is erased.",
    "Utilisez cette page lorsqu'un utilisateur demande l'effacement. Vous verrez où il a des données avant tout effacement.",
    "Nutzen Sie diese Seite, wenn ein Nutzer die Löschung verlangt. Bevor etwas gelöscht wird, sehen Sie, wo es Datensätze gibt.",
];
pub(crate) const ACCOUNT: Text = ["Account ID", "Identifiant du compte", "Konto-ID"];
pub(crate) const ACCOUNT_HINT: Text = [
    "The ID under which your service stores the account. Do not enter a phone number.",
    "L'identifiant sous lequel votre service enregistre le compte. Ne saisissez pas de numéro de téléphone.",
    "Die ID, unter der Ihr Dienst das Konto führt. Keine Telefonnummer.",
];
pub(crate) const ACCOUNT_ERROR: Text = [
    "Enter the account's ID",
    "Saisissez l'identifiant du compte",
    "Geben Sie die Konto-ID ein",
];
pub(crate) const IS_NUMBER: Text = [
    "Enter the account's ID, not a phone number or an IP address",
    "Saisissez l'identifiant du compte, et non un numéro de téléphone ou une adresse IP",
    "Geben Sie die Konto-ID ein, keine Telefonnummer oder IP-Adresse",
];
pub(crate) const VERIFIED: Text = [
    "Who is asking",
    "Auteur de la demande",
    "Wer den Antrag stellt",
];
pub(crate) const IS_OWNER: Text = [
    "I have checked that the person who asks owns this account",
    "J'ai vérifié que le demandeur est titulaire de ce compte",
    "Ich habe geprüft, dass der antragstellenden Person dieses Konto gehört",
];
pub(crate) const VERIFIED_ERROR: Text = [
    "Confirm that the person owns the account",
    "Confirmez que la personne est titulaire du compte",
    "Bestätigen Sie, dass der Person das Konto gehört",
];
pub(crate) const LANGUAGE: Text = [
    "Language of the letter to the user",
    "Langue du courrier à l'utilisateur",
    "Sprache des Schreibens an den Nutzer",
];
pub(crate) const EFFECT: Text = [
    "This cannot be undone. Records that a hold, an open request or a legal duty protects are erased later, when that protection ends.",
    "C'est irréversible. Les données protégées par une conservation, une demande en cours ou une obligation légale seront effacées à la fin de cette protection.",
    "Das lässt sich nicht rückgängig machen. Datensätze, die eine Sicherung, ein offenes Ersuchen oder eine gesetzliche Pflicht schützt, werden gelöscht, sobald dieser Schutz endet.",
];
pub(crate) const FOUND_IN: Text = ["Has records in", "A des données en", "Datensätze in"];
pub(crate) const EMPTY_IN: Text = [
    "Has no records in",
    "N'a pas de données en",
    "Keine Datensätze in",
];
pub(crate) const UNKNOWN_IN: Text = [
    "Could not be checked in",
    "Vérification impossible en",
    "Nicht prüfbar in",
];
pub(crate) const NOWHERE: Text = [
    "No records were found. Check the account's ID before you sign.",
    "Aucune donnée n'a été trouvée. Vérifiez l'identifiant avant de signer.",
    "Es wurden keine Datensätze gefunden. Prüfen Sie die Konto-ID, bevor Sie unterschreiben.",
];
pub(crate) const DONE: Text = [
    "The request is processed",
    "La demande est traitée",
    "Der Antrag ist bearbeitet",
];
pub(crate) const DONE_HINT: Text = [
    "Download the letter now, and print this page for your file. Neither is kept.",
    "Téléchargez le courrier maintenant et imprimez cette page pour votre dossier. Ni l'un ni l'autre n'est conservé.",
    "Laden Sie das Schreiben jetzt herunter, und drucken Sie diese Seite für Ihre Akte. Beides wird nicht aufbewahrt.",
];
pub(crate) const PARTLY: Text = [
    "The erasure is not complete. Start it again later. It failed in:",
    "L'effacement n'est pas terminé. Relancez-le plus tard. Il a échoué en :",
    "Die Löschung ist nicht abgeschlossen. Starten Sie sie später erneut. Fehlgeschlagen in:",
];
pub(crate) const ERASED: Text = ["Erased", "Effacées", "Gelöscht"];
pub(crate) const OWED: Text = [
    "Kept under a legal duty",
    "Gardées par obligation légale",
    "Wegen gesetzlicher Pflicht behalten",
];
pub(crate) const HELD: Text = [
    "Kept for a hold or a request",
    "Gardées pour une conservation ou une demande",
    "Wegen Sicherung oder Ersuchen behalten",
];
pub(crate) const RECEIPTS: Text = [
    "Receipts in the audit log",
    "Reçus dans le journal d'audit",
    "Belege im Protokoll",
];
pub(crate) const SECRET: Text = [
    "A hold or an open request protects some records. The letter does not reveal this. Do not tell the user unless you are sure that you may.",
    "Une conservation ou une demande en cours protège certaines données. Le courrier ne le révèle pas. N'en informez l'utilisateur que si vous êtes sûr d'en avoir le droit.",
    "Eine Sicherung oder ein offenes Ersuchen schützt einige Datensätze. Das Schreiben verrät das nicht. Sagen Sie es dem Nutzer nur, wenn Sie sicher sind, dass Sie es dürfen.",
];
pub(crate) const LETTER: Text = [
    "Letter to the user",
    "Courrier à l'utilisateur",
    "Schreiben an den Nutzer",
];
pub(crate) const ADDRESSEE: Text = [
    "To the holder of the account",
    "Au titulaire du compte",
    "An die Inhaberin oder den Inhaber des Kontos",
];
pub(crate) const SUBJECT: Text = [
    "Your request for erasure",
    "Votre demande d'effacement",
    "Ihr Antrag auf Löschung",
];
pub(crate) const LETTER_ERASED: Text = [
    "We have acted on your request under Article 17 of the General Data Protection Regulation (GDPR). We have erased the phone numbers and IP addresses that we had logged for your account, except for any that we must keep.",
    "Nous avons donné suite à votre demande fondée sur l'article 17 du règlement général sur la protection des données (RGPD). Nous avons effacé les numéros de téléphone et les adresses IP journalisés pour votre compte, à l'exception de ceux que nous serions tenus de conserver.",
    "Wir haben Ihren Antrag nach Artikel 17 der Datenschutz-Grundverordnung (DSGVO) bearbeitet. Wir haben die Telefonnummern und IP-Adressen gelöscht, die wir zu Ihrem Konto protokolliert hatten, soweit wir sie nicht aufbewahren müssen.",
];
pub(crate) const LETTER_KEPT: Text = [
    "If the law requires us to keep a record, or it is needed for legal claims (Article 17(3) GDPR), it stays encrypted and is erased automatically as soon as that reason ends. We give this information to everyone who asks for erasure.",
    "Si la loi nous impose de conserver une donnée, ou si elle est nécessaire à l'exercice de droits en justice (article 17, paragraphe 3, du RGPD), elle reste chiffrée et sera effacée automatiquement dès que ce motif aura disparu. Nous donnons cette information à toute personne qui demande un effacement.",
    "Wenn wir einen Datensatz gesetzlich aufbewahren müssen oder er für Rechtsansprüche gebraucht wird (Artikel 17 Absatz 3 DSGVO), bleibt er verschlüsselt und wird automatisch gelöscht, sobald dieser Grund entfällt. Diesen Hinweis erhalten alle, die eine Löschung beantragen.",
];
pub(crate) const LETTER_RIGHTS: Text = [
    "You have the right to lodge a complaint with a supervisory authority, and to seek a judicial remedy (Articles 77 and 79 GDPR).",
    "Vous avez le droit d'introduire une réclamation auprès d'une autorité de contrôle et de former un recours juridictionnel (articles 77 et 79 du RGPD).",
    "Sie haben das Recht, sich bei einer Aufsichtsbehörde zu beschweren und einen gerichtlichen Rechtsbehelf einzulegen (Artikel 77 und 79 DSGVO).",
];
