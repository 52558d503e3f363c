//! The translated texts for files that arrive by e-mail.

use super::Text;

pub(crate) const ENCRYPTED: Text = [
    "This file is encrypted. Open it with the mail program that has the key, and save what it contains.",
    "Ce fichier est chiffré. Ouvrez-le avec le logiciel de messagerie qui détient la clé, et enregistrez son contenu.",
    "Diese Datei ist verschlüsselt. Öffnen Sie sie mit dem E-Mail-Programm, das den Schlüssel hat, und speichern Sie den Inhalt.",
];
