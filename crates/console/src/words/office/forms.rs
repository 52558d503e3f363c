//! The translated texts that several of the office's pages share.

use crate::words::Text;

pub(crate) const PROBLEM: Text = [
    "There is a problem",
    "Il y a un problème",
    "Es gibt ein Problem",
];
pub(crate) const BACK: Text = ["Back", "Retour", "Zurück"];
pub(crate) const CONTINUE: Text = ["Continue", "Continuer", "Weiter"];
pub(crate) const JURISDICTION: Text = ["Jurisdiction", "Juridiction", "Rechtsraum"];
pub(crate) const NO_PASSKEY: Text = [
    "You have no passkey for signing. Ask your operator for an invitation.",
    "Vous n'avez pas de clé d'accès pour signer. Demandez une invitation à votre opérateur.",
    "Sie haben keinen Passkey zum Unterschreiben. Bitten Sie Ihren Betreiber um eine Einladung.",
];
