//! The translated texts for the pages of the quarterly transparency report and the yearly sheet.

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
pub(crate) const YEARLY: Text = [
    "Yearly sheet for the Digital Services Act",
    "Tableau annuel du règlement sur les services numériques",
    "Jahrestabelle nach dem Gesetz über digitale Dienste",
];
pub(crate) const YEARLY_INTRO: Text = [
    "This is sheet 3 of the Commission's template, with the member states' orders to provide information. Its figures come from the desk, so readers cannot verify them with the audit logs.",
    "Il s'agit de la feuille 3 du modèle de la Commission, avec les injonctions de fournir des informations émises par les États membres. Ses chiffres viennent du guichet : les journaux d'audit ne permettent pas de les vérifier.",
    "Dies ist Blatt 3 der Vorlage der Kommission, mit den Auskunftsanordnungen der Mitgliedstaaten. Die Zahlen stammen von der Eingangsstelle und lassen sich nicht anhand der Protokolle nachprüfen.",
];
pub(crate) const YEAR: Text = ["Year", "Année", "Jahr"];
pub(crate) const YEAR_ERROR: Text = [
    "Choose a year",
    "Choisissez une année",
    "Wählen Sie ein Jahr",
];
pub(crate) const SERVICE: Text = [
    "Name of your service",
    "Nom de votre service",
    "Name Ihres Dienstes",
];
pub(crate) const SERVICE_ERROR: Text = [
    "Enter the name of your service, in at most 200 characters",
    "Saisissez le nom de votre service, en 200 caractères au plus",
    "Geben Sie den Namen Ihres Dienstes mit höchstens 200 Zeichen ein",
];
pub(crate) const YEAR_UNFINISHED: Text = [
    "This year is not over, so the figures will still change. Do not publish them yet.",
    "Cette année n'est pas terminée : les chiffres vont encore changer. Ne les publiez pas encore.",
    "Dieses Jahr ist nicht zu Ende, die Zahlen ändern sich also noch. Veröffentlichen Sie sie noch nicht.",
];
pub(crate) const ORDERS: Text = [
    "Orders of member states",
    "Injonctions des États membres",
    "Anordnungen der Mitgliedstaaten",
];
pub(crate) const WITHOUT_CASE_TYPE: Text = [
    "Of these, counted as “not specified” because the desk does not know the type of case",
    "Dont classées « non précisé », le guichet ne connaissant pas le type d'affaire",
    "Davon als „nicht angegeben“ gezählt, weil die Eingangsstelle die Art des Falls nicht kennt",
];
pub(crate) const WAITING: Text = [
    "Arrivals that are not counted until you enter them",
    "Arrivées qui ne seront comptées qu'une fois saisies",
    "Eingänge, die erst nach ihrer Erfassung zählen",
];
pub(crate) const COMPLETE_SINCE: Text = [
    "Orders may be missing if they arrived before",
    "Des injonctions peuvent manquer si elles sont arrivées avant le",
    "Anordnungen können fehlen bei Eingang vor dem",
];
pub(crate) const SMALL_NUMBERS: Text = [
    "The sheet shows exact numbers, even where a policy hides them in the quarterly report. A row with few orders can reveal a secret case, so have your lawyer read the sheet before you publish it.",
    "Le tableau donne des nombres exacts, même si une politique les masque dans le rapport trimestriel. Une ligne comptant peu d'injonctions peut révéler une affaire secrète : faites-le relire par votre juriste avant de le publier.",
    "Die Tabelle nennt genaue Zahlen, auch wenn eine Richtlinie sie im Quartalsbericht verbirgt. Eine Zeile mit wenigen Anordnungen kann einen geheimen Fall verraten. Lassen Sie die Tabelle vor der Veröffentlichung juristisch prüfen.",
];
pub(crate) const DOWNLOAD_SHEET: Text = [
    "Download the sheet",
    "Télécharger le tableau",
    "Tabelle herunterladen",
];
