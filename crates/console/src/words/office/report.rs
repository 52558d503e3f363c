//! The translated texts for the page of the quarterly transparency report.

use crate::words::Text;

pub(crate) const REPORT: Text = ["Report", "Rapport", "Bericht"];
pub(crate) const TITLE: Text = [
    "Transparency report",
    "Rapport de transparence",
    "Transparenzbericht",
];
pub(crate) const INTRO: Text = [
    "The report is built from the audit logs, so anyone can verify its figures.",
    "Le rapport est établi à partir des journaux d'audit : chacun peut en vérifier les chiffres.",
    "Der Bericht wird aus den Protokollen erstellt. Jeder kann seine Zahlen nachprüfen.",
];
pub(crate) const QUARTER: Text = ["Quarter", "Trimestre", "Quartal"];
pub(crate) const QUARTER_ERROR: Text = [
    "Choose a quarter",
    "Choisissez un trimestre",
    "Wählen Sie ein Quartal",
];
pub(crate) const BUILD: Text = [
    "Build the report",
    "Établir le rapport",
    "Bericht erstellen",
];
pub(crate) const NO_COUNTS: Text = [
    "The audit logs have no figures for this quarter yet.",
    "Les journaux d'audit n'ont pas encore de chiffres pour ce trimestre.",
    "Die Protokolle enthalten für dieses Quartal noch keine Zahlen.",
];
pub(crate) const UNFINISHED: Text = [
    "This quarter is not over, so the figures will still change. Do not publish them yet.",
    "Ce trimestre n'est pas terminé : les chiffres vont encore changer. Ne les publiez pas encore.",
    "Dieses Quartal ist nicht zu Ende, die Zahlen ändern sich also noch. Veröffentlichen Sie sie noch nicht.",
];
pub(crate) const HAS_TAGS: Text = [
    "The evidence in this download identifies users by tags. Publish the report without the folder “openings”, and give that folder only to auditors.",
    "Les preuves de ce téléchargement désignent des utilisateurs par des étiquettes. Publiez le rapport sans le dossier « openings », et ne remettez celui-ci qu'aux auditeurs.",
    "Die Nachweise in diesem Download kennzeichnen Nutzer mit Markierungen. Veröffentlichen Sie den Bericht ohne den Ordner „openings“, und geben Sie diesen nur an Prüfer.",
];
pub(crate) const COVERS: Text = [
    "Jurisdictions in the report",
    "Juridictions couvertes",
    "Rechtsräume im Bericht",
];
pub(crate) const LEFT_OUT: Text = [
    "Left out, because they have no figures or you do not work there",
    "Omises, faute de chiffres ou parce que vous n'y travaillez pas",
    "Ausgelassen, weil Zahlen fehlen oder Sie dort nicht arbeiten",
];
pub(crate) const COUNTRY: Text = ["Requesting country", "Pays demandeur", "Ersuchender Staat"];
pub(crate) const FULFILLED: Text = [
    "Requests fulfilled",
    "Demandes satisfaites",
    "Erfüllte Ersuchen",
];
pub(crate) const USERS: Text = [
    "Users affected",
    "Utilisateurs concernés",
    "Betroffene Nutzer",
];
pub(crate) const NO_ROWS: Text = [
    "No request was fulfilled in this quarter.",
    "Aucune demande n'a été satisfaite ce trimestre.",
    "In diesem Quartal wurde kein Ersuchen erfüllt.",
];
pub(crate) const DOWNLOAD: Text = [
    "Download the report",
    "Télécharger le rapport",
    "Bericht herunterladen",
];
pub(crate) const DOWNLOAD_HINT: Text = [
    "The ZIP file has the web page to publish, the tables, and the evidence.",
    "Le fichier ZIP contient la page web à publier, les tableaux et les preuves.",
    "Die ZIP-Datei enthält die Webseite zur Veröffentlichung, die Tabellen und die Nachweise.",
];
pub(crate) const NOT_COUNTED: Text = ["Not counted yet", "Pas encore compté", "Noch nicht gezählt"];
