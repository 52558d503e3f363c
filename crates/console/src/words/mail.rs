//! The translated texts for files that arrive by e-mail.

use super::Text;

pub(crate) const ENCRYPTED: Text = [
    "This file is encrypted. Open it with the mail program that has the key, and save what it contains.",
    "Ce fichier est chiffré. Ouvrez-le avec le logiciel de messagerie qui détient la clé, et enregistrez son contenu.",
    "Diese Datei ist verschlüsselt. Öffnen Sie sie mit dem E-Mail-Programm, das den Schlüssel hat, und speichern Sie den Inhalt.",
];
pub(crate) const NOT_OPENED: Text = [
    "This file could not be opened, so any files within it are not shown. Load the page again, or download the file to read it.",
    "Ce fichier n'a pas pu être ouvert, et les fichiers qu'il peut contenir ne sont donc pas affichés. Rechargez la page, ou téléchargez le fichier pour le lire.",
    "Diese Datei konnte nicht geöffnet werden, daher werden etwaige Dateien darin nicht angezeigt. Laden Sie die Seite neu, oder laden Sie die Datei zum Lesen herunter.",
];
pub(crate) const PAGE: Text = ["Fax page", "Télécopie, page", "Faxseite"];
pub(crate) const DAMAGED_PAGE: Text = [
    "This page is damaged, so parts of it are missing or wrong. Ask the sender for a new copy if they matter.",
    "Cette page est endommagée, et certaines parties manquent ou sont fausses. Si elles comptent, demandez une nouvelle copie à l'expéditeur.",
    "Diese Seite ist beschädigt, daher fehlen Teile oder sind falsch. Bitten Sie den Absender um eine neue Kopie, wenn es auf sie ankommt.",
];
pub(crate) const UNREADABLE_PAGE: Text = [
    "This page cannot be shown. Download the file to read it, and check that no later pages are missing.",
    "Cette page ne peut pas être affichée. Téléchargez le fichier pour la lire, et vérifiez qu'aucune page suivante ne manque.",
    "Diese Seite kann nicht angezeigt werden. Laden Sie die Datei zum Lesen herunter, und prüfen Sie, ob spätere Seiten fehlen.",
];
