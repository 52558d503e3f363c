//! The texts of the reviewer's queue.

use bailiwick_answer::Language;

use super::{Text, format_count};

pub(crate) const TITLE: Text = [
    "Cases for you to decide",
    "Dossiers qui attendent votre décision",
    "Vorgänge, über die Sie entscheiden",
];
pub(crate) const TITLE_ALL: Text = [
    "All open cases",
    "Tous les dossiers ouverts",
    "Alle offenen Vorgänge",
];
pub(crate) const NEXT: Text = ["Next", "Prochain dossier", "Als Nächstes"];
pub(crate) const OPEN: Text = ["Open the case", "Ouvrir le dossier", "Vorgang öffnen"];
pub(crate) const EMERGENCY: Text = ["Emergency", "Urgence vitale", "Notfall"];
pub(crate) const MINE: Text = ["To decide", "À décider", "Zu entscheiden"];
pub(crate) const ALL: Text = ["Open cases", "Dossiers ouverts", "Offene Vorgänge"];
pub(crate) const DUE: Text = ["Due", "Échéance", "Frist"];
pub(crate) const CASE: Text = [
    "Authority and case",
    "Autorité et référence",
    "Behörde und Aktenzeichen",
];
pub(crate) const WANTED: Text = ["Data requested", "Données demandées", "Verlangte Daten"];
pub(crate) const FOUND: Text = ["Found", "Trouvées", "Gefunden"];
pub(crate) const MORE: Text = ["More cases", "Dossiers suivants", "Weitere Vorgänge"];
pub(crate) const NONE: Text = [
    "No cases are open.",
    "Aucun dossier n'est ouvert.",
    "Es gibt keine offenen Vorgänge.",
];
pub(crate) const NONE_OWN: Text = [
    "Nothing is waiting for you.",
    "Aucun dossier n'attend votre décision.",
    "Kein Vorgang wartet auf Sie.",
];

/// Formats the notice that the listed jurisdictions do not answer.
pub(crate) fn missing(language: Language, jurisdictions: &str) -> String {
    match language {
        Language::English => {
            format!(
                "No answer from {jurisdictions} at the moment: cases there are missing from this list."
            )
        }
        Language::French => {
            format!(
                "Pas de réponse de {jurisdictions} pour le moment : les dossiers correspondants manquent dans cette liste."
            )
        }
        Language::German => {
            format!(
                "Derzeit keine Antwort von {jurisdictions}: Vorgänge von dort fehlen in dieser Liste."
            )
        }
    }
}

/// Formats the number of open cases, and how many of them are overdue.
pub(crate) fn counts(language: Language, open: u32, overdue: u32) -> String {
    match language {
        Language::English => {
            let open = format_count(language, open, "case is open", "cases are open");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, {overdue} overdue."),
            }
        }
        Language::French => {
            let open = format_count(language, open, "dossier ouvert", "dossiers ouverts");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, dont {overdue} en retard."),
            }
        }
        Language::German => {
            let open = format_count(language, open, "offener Vorgang", "offene Vorgänge");
            match overdue {
                0 => format!("{open}."),
                _ => format!("{open}, davon {overdue} überfällig."),
            }
        }
    }
}

pub(crate) fn records(language: Language, count: u32) -> String {
    match language {
        Language::English => format_count(language, count, "record", "records"),
        Language::French => format_count(language, count, "donnée", "données"),
        Language::German => format_count(language, count, "Datensatz", "Datensätze"),
    }
}
