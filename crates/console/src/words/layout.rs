//! The texts of the layout around every page, and of the error page.

use bailiwick_answer::Language;

use super::Text;

pub(crate) const SKIP: Text = [
    "Skip to main content",
    "Aller au contenu",
    "Zum Inhalt springen",
];
pub(crate) const SIGNED_IN: Text = ["Signed in as", "Session ouverte :", "Angemeldet als"];
pub(crate) const SIGN_OUT: Text = ["Sign out", "Se déconnecter", "Abmelden"];
pub(crate) const LANGUAGES: Text = ["Language", "Langue", "Sprache"];
pub(crate) const SEND_AGAIN: Text = ["Send it again", "Envoyer à nouveau", "Noch einmal senden"];
pub(crate) const HOME: Text = [
    "Back to the home page",
    "Retour à la page principale",
    "Zurück zur Startseite",
];

/// Formats the line on printouts, from the user's name and the time.
pub(crate) fn printed(language: Language, person: &str, at: &str) -> String {
    match language {
        Language::English => format!("Printed for {person}, as of {at}."),
        Language::French => format!("Imprimé pour {person}. État au {at}."),
        Language::German => format!("Ausgedruckt für {person}. Stand: {at}."),
    }
}
