//! The messages that the page's script shows about passkeys, mostly for errors in the browser.

use super::Text;

pub(crate) const CANCELLED: Text = [
    "Nothing was done: you cancelled, or it took too long. Try again.",
    "Rien n'a été fait : vous avez annulé, ou le délai est dépassé. Réessayez.",
    "Es ist nichts geschehen: Sie haben abgebrochen, oder es hat zu lange gedauert. Versuchen Sie es noch einmal.",
];
pub(crate) const ADDRESS: Text = [
    "Passkeys do not work at this address. Open the console at its usual one.",
    "Les clés d'accès ne fonctionnent pas à cette adresse. Ouvrez la console à son adresse habituelle.",
    "Unter dieser Adresse funktionieren Passkeys nicht. Öffnen Sie die Konsole unter ihrer üblichen Adresse.",
];
pub(crate) const UNABLE: Text = [
    "This browser does not support passkeys. Use an up-to-date one.",
    "Ce navigateur ne prend pas en charge les clés d'accès. Utilisez-en un récent.",
    "Dieser Browser unterstützt keine Passkeys. Verwenden Sie einen aktuellen.",
];
pub(crate) const FAILED: Text = [
    "That did not work. Try again, or call us.",
    "Cela n'a pas fonctionné. Réessayez, ou appelez-nous.",
    "Das hat nicht funktioniert. Versuchen Sie es noch einmal, oder rufen Sie uns an.",
];
pub(crate) const SCRIPT: Text = [
    "Scripts are turned off in your browser. Passkeys need them.",
    "Les scripts sont désactivés dans votre navigateur. Les clés d'accès en ont besoin.",
    "In Ihrem Browser sind Skripte abgeschaltet. Passkeys brauchen sie.",
];
pub(crate) const DEVELOPMENT: Text = [
    "Sign with the development passkey",
    "Signer avec la clé d'accès de développement",
    "Mit dem Entwicklungs-Passkey unterschreiben",
];
