//! The translated texts of the error pages, which explain each error and how to recover from it.

use bailiwick_answer::Language;
use bailiwick_envelope::passkey::AssertionError;

use crate::page_error::PageError;
use crate::words::Text;
use crate::words::errors::{self, Explanation};

/// Returns the title and the explanation of the error page for `page_error`. `origin` is the console's
/// own address.
pub(crate) fn title_and_explanation(
    language: Language,
    page_error: &PageError,
    origin: &str,
) -> (&'static str, Explanation) {
    let (titles, texts) = texts_of(page_error);
    let text = language.of(texts);
    let explained = match page_error {
        PageError::Refused { error, .. } => errors::explain(language, error),
        PageError::OtherName => Explanation::plain(format!("{text} {origin}")),
        _ => Explanation::plain(text),
    };
    (language.of(titles), explained)
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(page_error: &PageError) -> (Text, Text) {
    match page_error {
        // The text depends on the service's error.
        PageError::Refused { .. } => (
            [
                "That did not work",
                "Cela n'a pas abouti",
                "Das hat nicht geklappt",
            ],
            [""; 3],
        ),
        PageError::Away => (
            [
                "No answer at the moment",
                "Pas de réponse pour le moment",
                "Derzeit keine Antwort",
            ],
            [
                "Your organisation's server is not answering. Nothing was decided. Try again in a minute.",
                "Le serveur de votre organisation ne répond pas. Rien n'a été décidé. Réessayez dans une minute.",
                "Der Server Ihrer Organisation antwortet nicht. Es wurde nichts entschieden. Versuchen Sie es in einer Minute noch einmal.",
            ],
        ),
        PageError::Expired => (
            [
                "This page has expired",
                "Cette page a expiré",
                "Diese Seite ist abgelaufen",
            ],
            [
                "It was open for more than ten minutes, or has been used already. Nothing was done. Start again.",
                "Elle est restée ouverte plus de dix minutes, ou a déjà servi. Rien n'a été fait. Recommencez.",
                "Sie war länger als zehn Minuten geöffnet oder wurde schon benutzt. Es ist nichts geschehen. Beginnen Sie von vorn.",
            ],
        ),
        PageError::Ended => (
            [
                "This page has expired",
                "Cette page a expiré",
                "Diese Seite ist abgelaufen",
            ],
            [
                "It was not used for half an hour. Nothing was done. Close this tab, and start again with the Bailiwick icon or “bailiwick review look”.",
                "Elle n'a pas servi depuis une demi-heure. Rien n'a été fait. Fermez cet onglet, puis recommencez avec l'icône Bailiwick ou « bailiwick review look ».",
                "Sie wurde eine halbe Stunde lang nicht benutzt. Es ist nichts geschehen. Schließen Sie diesen Tab, und beginnen Sie neu mit dem Symbol von Bailiwick oder „bailiwick review look“.",
            ],
        ),
        PageError::NotVerified(AssertionError::NotVerified) => (
            [
                "Your key did not check who you are",
                "Votre clé n'a pas vérifié votre identité",
                "Ihr Schlüssel hat nicht geprüft, wer Sie sind",
            ],
            [
                "Nothing was done. Set a PIN or a fingerprint for the key, and sign again.",
                "Rien n'a été fait. Protégez la clé par un code PIN ou une empreinte digitale, puis signez à nouveau.",
                "Es ist nichts geschehen. Richten Sie eine PIN oder einen Fingerabdruck für den Schlüssel ein, und unterschreiben Sie noch einmal.",
            ],
        ),
        PageError::NotVerified(_) => (
            [
                "The signature does not count",
                "La signature n'est pas valable",
                "Die Unterschrift zählt nicht",
            ],
            [
                "Nothing was done. Start again on this console's own page. If it happens again, call us.",
                "Rien n'a été fait. Recommencez depuis la page de cette console. Si cela se reproduit, appelez-nous.",
                "Es ist nichts geschehen. Beginnen Sie noch einmal auf der Seite dieser Konsole. Wiederholt es sich, rufen Sie uns an.",
            ],
        ),
        PageError::UnknownPasskey => (
            [
                "Unknown passkey",
                "Clé d'accès inconnue",
                "Unbekannter Passkey",
            ],
            [
                "This passkey is not enrolled for this purpose. If you have two, use the other one.",
                "Cette clé d'accès n'est pas inscrite pour cet usage. Si vous en avez deux, utilisez l'autre.",
                "Dieser Passkey ist dafür nicht eingetragen. Wenn Sie zwei haben, verwenden Sie den anderen.",
            ],
        ),
        PageError::NotFound => (
            [
                "Page not found",
                "Page introuvable",
                "Diese Seite gibt es nicht",
            ],
            [
                "The address may be wrong, or the case does not concern your organisation.",
                "L'adresse est peut-être erronée, ou le dossier ne relève pas de votre organisation.",
                "Vielleicht ist die Adresse falsch, oder der Vorgang betrifft Ihre Organisation nicht.",
            ],
        ),
        PageError::Malformed => (
            [
                "This form cannot be read",
                "Formulaire illisible",
                "Dieses Formular ist nicht lesbar",
            ],
            [
                "Nothing was done. Reload the page, and try again.",
                "Rien n'a été fait. Rechargez la page, puis recommencez.",
                "Es ist nichts geschehen. Laden Sie die Seite neu, und versuchen Sie es noch einmal.",
            ],
        ),
        PageError::NoValidator => (
            [
                "This is not an authority's id",
                "Ce n'est pas l'identifiant d'une autorité",
                "Das ist nicht die Kennung einer Behörde",
            ],
            [
                "Nothing was done. Look the validating authority up in the register, and type its id.",
                "Rien n'a été fait. Cherchez l'autorité de validation dans le registre, et saisissez son identifiant.",
                "Es ist nichts geschehen. Suchen Sie die bestätigende Behörde im Register, und geben Sie ihre Kennung ein.",
            ],
        ),
        PageError::NoValidation => (
            [
                "No validation in this file",
                "Pas de validation dans ce fichier",
                "Keine Bestätigung in dieser Datei",
            ],
            [
                "Nothing was done. Ask the validating authority for the file that it has signed.",
                "Rien n'a été fait. Demandez à l'autorité de validation le fichier qu'elle a signé.",
                "Es ist nichts geschehen. Bitten Sie die bestätigende Behörde um die Datei, die sie unterschrieben hat.",
            ],
        ),
        PageError::TooLarge => (
            [
                "These files are too large",
                "Fichiers trop volumineux",
                "Diese Dateien sind zu groß",
            ],
            [
                "Together they may have up to 32 MB. Nothing was kept. Drop the order alone, or ask the authority for a smaller scan.",
                "Ensemble, ils ne peuvent dépasser 32 Mo. Rien n'a été conservé. Déposez l'injonction seule, ou demandez un scan plus léger à l'autorité.",
                "Zusammen dürfen sie höchstens 32 MB haben. Es wurde nichts aufbewahrt. Legen Sie die Anordnung allein ab, oder bitten Sie die Behörde um einen kleineren Scan.",
            ],
        ),
        PageError::Foreign => (
            [
                "This came from another page",
                "Envoi d'une autre page",
                "Das hat eine andere Seite gesendet",
            ],
            [
                "Nothing was done. Open the console at its own address. If you did not expect this, call us.",
                "Rien n'a été fait. Ouvrez la console à sa propre adresse. Si vous ne vous y attendiez pas, appelez-nous.",
                "Es ist nichts geschehen. Öffnen Sie die Konsole unter ihrer eigenen Adresse. Kam das für Sie unerwartet, rufen Sie uns an.",
            ],
        ),
        PageError::OtherName => (
            ["Another address", "Autre adresse", "Andere Adresse"],
            [
                "This console answers only at its own address:",
                "Cette console ne répond qu'à sa propre adresse :",
                "Diese Konsole antwortet nur unter ihrer eigenen Adresse:",
            ],
        ),
        PageError::NotAllowed => (
            [
                "You do not have access",
                "Vous n'avez pas accès",
                "Sie haben keinen Zugang",
            ],
            [
                "You are signed in, but your organisation has not given you the role that this page needs. If you are new, ask for your entry in the trust file.",
                "Votre session est ouverte, mais votre organisation ne vous a pas attribué le rôle requis pour cette page. Si vous venez d'arriver, demandez votre inscription dans le fichier de confiance.",
                "Sie sind angemeldet, aber Ihre Organisation hat Ihnen nicht die Rolle gegeben, die diese Seite verlangt. Wenn Sie neu sind, bitten Sie um Ihren Eintrag in der Vertrauensdatei.",
            ],
        ),
        PageError::Unconfirmed { .. } => (
            [
                "It is signed, but not confirmed",
                "Signé, mais pas encore confirmé",
                "Unterschrieben, aber noch nicht bestätigt",
            ],
            [
                "Your organisation's server has not answered. Send the same signature again: it counts once. Do not sign a second time.",
                "Le serveur de votre organisation n'a pas répondu. Envoyez à nouveau la même signature : elle ne compte qu'une fois. Ne signez pas une seconde fois.",
                "Der Server Ihrer Organisation hat nicht geantwortet. Senden Sie dieselbe Unterschrift noch einmal: Sie zählt nur einmal. Unterschreiben Sie kein zweites Mal.",
            ],
        ),
    }
}
