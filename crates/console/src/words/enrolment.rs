//! The reasons why a new passkey cannot be enrolled, with their translated texts.

use bailiwick_answer::Language;
use bailiwick_envelope::passkey::AssertionError;

/// The reason why a new passkey cannot be enrolled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EnrolmentError {
    /// The browser sent no public key.
    NoKey,
    /// The key is invalid, or its algorithm is not supported.
    OtherKey,
    NotVerified,
    NotPresent,
    /// The new passkey's test signature is for another web address than the console's.
    Address,
    /// The new passkey's test signature was made in a page that is embedded in another page.
    Framed,
    /// The new passkey's test signature is by another key, or for another challenge.
    Signature,
    /// The response breaks the rules of Web Authentication.
    Malformed,
}

impl From<AssertionError> for EnrolmentError {
    fn from(error: AssertionError) -> Self {
        match error {
            AssertionError::NotVerified => Self::NotVerified,
            AssertionError::NotPresent => Self::NotPresent,
            AssertionError::Origin | AssertionError::RelyingParty => Self::Address,
            AssertionError::CrossOrigin => Self::Framed,
            AssertionError::Signature | AssertionError::Challenge => Self::Signature,
            AssertionError::Length
            | AssertionError::SignatureForm
            | AssertionError::ClientData
            | AssertionError::Type
            | AssertionError::AuthenticatorData => Self::Malformed,
        }
    }
}

impl EnrolmentError {
    /// Returns the text that says what went wrong, and what the person can do.
    pub(crate) fn text(self, language: Language) -> &'static str {
        language.of(match self {
            Self::NoKey => [
                "Your browser or password manager did not hand over the passkey's public key. Update it, or save the passkey somewhere else.",
                "Votre navigateur ou gestionnaire de mots de passe n'a pas transmis la clé publique. Mettez-le à jour, ou enregistrez la clé d'accès ailleurs.",
                "Ihr Browser oder Passwortmanager hat den öffentlichen Schlüssel nicht übergeben. Aktualisieren Sie ihn, oder speichern Sie den Passkey woanders.",
            ],
            Self::OtherKey => [
                "This passkey has a type of key that is not supported. Use a device or password manager that offers ES256, EdDSA or RS256.",
                "Le type de cette clé d'accès n'est pas pris en charge. Utilisez un appareil ou un gestionnaire de mots de passe qui propose ES256, EdDSA ou RS256.",
                "Der Schlüsseltyp dieses Passkeys wird nicht unterstützt. Verwenden Sie ein Gerät oder einen Passwortmanager mit ES256, EdDSA oder RS256.",
            ],
            Self::NotVerified => [
                "This passkey did not check who you are. Set a PIN or a fingerprint for it, and create it again.",
                "Cette clé d'accès n'a pas vérifié votre identité. Protégez-la par un code PIN ou une empreinte digitale, puis créez-la à nouveau.",
                "Dieser Passkey hat nicht geprüft, wer Sie sind. Richten Sie eine PIN oder einen Fingerabdruck für ihn ein, und erstellen Sie ihn neu.",
            ],
            Self::NotPresent => [
                "This passkey signed without asking you to confirm. Set it to ask every time, and create it again.",
                "Cette clé d'accès a signé sans vous demander de confirmation. Réglez-la pour qu'elle la demande à chaque fois, puis créez-la à nouveau.",
                "Dieser Passkey hat ohne Ihre Bestätigung unterschrieben. Stellen Sie ihn so ein, dass er jedes Mal nachfragt, und erstellen Sie ihn neu.",
            ],
            Self::Address => [
                "This passkey signed for another address than the console's. Open the console at the address in your invitation, and start again.",
                "Cette clé d'accès a signé pour une autre adresse que celle de la console. Ouvrez la console à l'adresse de votre invitation, puis recommencez.",
                "Dieser Passkey hat für eine andere Adresse als die der Konsole unterschrieben. Öffnen Sie die Konsole unter der Adresse aus Ihrer Einladung, und beginnen Sie von vorn.",
            ],
            Self::Framed => [
                "Your browser reports that this page is embedded in another one. Open the console in its own tab, and create the passkey again.",
                "Votre navigateur indique que cette page est intégrée dans une autre. Ouvrez la console dans son propre onglet, puis créez à nouveau la clé d'accès.",
                "Ihr Browser meldet, dass diese Seite in eine andere eingebettet ist. Öffnen Sie die Konsole in einem eigenen Tab, und erstellen Sie den Passkey neu.",
            ],
            Self::Signature => [
                "The trial signature does not match the new passkey or this page. Create the passkey again, and choose the same one when you try it.",
                "La signature d'essai ne correspond pas à la nouvelle clé d'accès ou à cette page. Créez-la à nouveau, puis choisissez la même pour l'essai.",
                "Die Probeunterschrift passt nicht zum neuen Passkey oder zu dieser Seite. Erstellen Sie den Passkey neu, und wählen Sie beim Ausprobieren denselben.",
            ],
            Self::Malformed => [
                "Your device or password manager answered in a form that the standard for passkeys does not allow. Update it, or save the passkey somewhere else.",
                "Votre appareil ou gestionnaire de mots de passe a répondu sous une forme non conforme à la norme des clés d'accès. Mettez-le à jour, ou enregistrez la clé d'accès ailleurs.",
                "Ihr Gerät oder Passwortmanager hat in einer Form geantwortet, die der Standard für Passkeys nicht erlaubt. Aktualisieren Sie das Gerät oder Programm, oder speichern Sie den Passkey woanders.",
            ],
        })
    }
}
