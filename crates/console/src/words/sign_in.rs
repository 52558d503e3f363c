//! The texts of the sign-in page.

use super::Text;

pub(crate) const TITLE: Text = ["Sign in", "Se connecter", "Anmelden"];
pub(crate) const HINT: Text = [
    "Use the passkey on this computer, with your fingerprint, your face or a PIN.",
    "Utilisez la clé d'accès de cet ordinateur, avec votre empreinte digitale, votre visage ou un code PIN.",
    "Verwenden Sie den Passkey auf diesem Computer, mit Fingerabdruck, Gesicht oder PIN.",
];
pub(crate) const BUTTON: Text = [
    "Sign in with your passkey",
    "Se connecter avec votre clé d'accès",
    "Mit Ihrem Passkey anmelden",
];
pub(crate) const RULE: Text = [
    "Your security key is for decisions only. If it is asked for here, stop and call us.",
    "Votre clé de sécurité ne sert qu'aux décisions. Si elle vous est demandée ici, arrêtez-vous et appelez-nous.",
    "Ihr Sicherheitsschlüssel dient nur für Entscheidungen. Wird er hier verlangt, brechen Sie ab und rufen Sie uns an.",
];
pub(crate) const NEW: Text = [
    "No passkey yet?",
    "Pas encore de clé d'accès ?",
    "Noch kein Passkey?",
];
pub(crate) const ENROL: Text = [
    "Use your invitation",
    "Utiliser votre invitation",
    "Einladung einlösen",
];
