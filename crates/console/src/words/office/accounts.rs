//! The translated texts for the page that names the account behind a phone number or an IP address.

use crate::words::Text;

pub(crate) const LINK: Text = [
    "Name the account behind a number or address",
    "Identifier le compte d'un numéro ou d'une adresse",
    "Konto zu einer Nummer oder Adresse ermitteln",
];
pub(crate) const TITLE: Text = [
    "Name the account",
    "Identifier le compte",
    "Konto ermitteln",
];
pub(crate) const INTRO: Text = [
    "A search finds a person only under a pseudonym. To name their account in the answer, add an export of your service's accounts. The list is compared once and is not stored. Records open only once, so you cannot add the account here later.",
    "Une recherche ne trouve une personne que sous un pseudonyme. Pour indiquer son compte dans la réponse, ajoutez un export des comptes de votre service. La liste est comparée une fois et n'est pas conservée. Les données ne s'ouvrent qu'une fois : vous ne pourrez pas ajouter le compte ici plus tard.",
    "Eine Suche findet eine Person nur unter einem Pseudonym. Damit die Antwort ihr Konto nennt, fügen Sie einen Export der Konten Ihres Dienstes hinzu. Die Liste wird einmal abgeglichen und nicht gespeichert. Die Datensätze lassen sich nur einmal öffnen, daher können Sie das Konto hier nicht nachtragen.",
];
pub(crate) const LIST: Text = ["List of accounts", "Liste des comptes", "Liste der Konten"];
pub(crate) const LIST_HINT: Text = [
    "One account on each line, or a CSV file with a column “account”. Up to 32 MB, or 128 MB before compression with gzip.",
    "Un compte par ligne, ou un fichier CSV avec une colonne « compte » ou « account ». Jusqu'à 32 Mo, ou 128 Mo avant compression par gzip.",
    "Ein Konto pro Zeile oder eine CSV-Datei mit einer Spalte „Konto“ oder „account“. Bis 32 MB, oder 128 MB vor dem Komprimieren mit gzip.",
];
pub(crate) const NO_LIST: Text = [
    "Choose a list of accounts",
    "Choisissez une liste de comptes",
    "Wählen Sie eine Liste der Konten",
];
pub(crate) const UNREADABLE: Text = [
    "Choose a text or CSV file of accounts within the size limit. This file could not be read, and nothing was opened.",
    "Choisissez un fichier texte ou CSV de comptes qui respecte la taille maximale. Ce fichier est illisible et rien n'a été ouvert.",
    "Wählen Sie eine Text- oder CSV-Datei mit Konten innerhalb der Größengrenze. Diese Datei war nicht lesbar, und nichts wurde geöffnet.",
];
pub(crate) const NO_COLUMN: Text = [
    "Give the column with the accounts the heading “account”. This table has no such column, so nothing was opened.",
    "Donnez le titre « compte » ou « account » à la colonne des comptes. Ce tableau n'a pas de telle colonne, et rien n'a donc été ouvert.",
    "Geben Sie der Spalte mit den Konten die Überschrift „Konto“ oder „account“. In dieser Tabelle fehlt eine solche Spalte, deshalb wurde nichts geöffnet.",
];
pub(crate) const LINE: Text = [
    "First line with a problem",
    "Première ligne en cause",
    "Erste fehlerhafte Zeile",
];
pub(crate) const MISSING: Text = [
    "Choose another list. This one lacks an account, so nothing was opened. An earlier list may still have an account that was deleted since.",
    "Choisissez une autre liste. Il manque un compte dans celle-ci, et rien n'a donc été ouvert. Une liste antérieure peut encore contenir un compte supprimé depuis.",
    "Wählen Sie eine andere Liste. In dieser fehlt ein Konto, deshalb wurde nichts geöffnet. Eine ältere Liste kann ein inzwischen gelöschtes Konto noch enthalten.",
];
pub(crate) const CERTIFICATE: Text = [
    "The authority's certificate",
    "Certificat de l'autorité",
    "Zertifikat der Behörde",
];
pub(crate) const CERTIFICATE_HINT: Text = [
    "Optional. Add it if the authority sent one for encryption after the order.",
    "Facultatif. Ajoutez-le si l'autorité a envoyé un certificat de chiffrement après l'injonction.",
    "Optional. Fügen Sie es hinzu, wenn die Behörde nach der Anordnung eines zum Verschlüsseln geschickt hat.",
];
pub(crate) const IF_MISSING: Text = [
    "If an account is not found",
    "Si un compte est introuvable",
    "Falls ein Konto nicht gefunden wird",
];
pub(crate) const ANYWAY: Text = [
    "Open the records anyway. The answer will say that the account is not known.",
    "Ouvrir quand même les données. La réponse indiquera que le compte est inconnu.",
    "Die Datensätze trotzdem öffnen. Die Antwort vermerkt dann, dass das Konto unbekannt ist.",
];
