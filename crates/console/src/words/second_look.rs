//! The texts of the page on which reviewers check the decisions signed in their name.

use super::Text;

pub(crate) const TITLE: Text = [
    "Signed in your name",
    "Signé en votre nom",
    "In Ihrem Namen unterschrieben",
];
pub(crate) const LEAD: Text = [
    "These are your decisions of the last 30 days, as the log has them. This computer has verified them, and has not asked the page on which you signed. If you did not decide one of them, take it back.",
    "Voici vos décisions des 30 derniers jours, telles qu'elles figurent au journal. Cet ordinateur les a vérifiées, sans interroger la page où vous avez signé. Retirez celles que vous n'avez pas prises.",
    "Das sind Ihre Entscheidungen der letzten 30 Tage, wie sie im Protokoll stehen. Dieser Computer hat sie geprüft und dafür nicht die Seite gefragt, auf der Sie unterschrieben haben. Nehmen Sie zurück, was Sie nicht entschieden haben.",
];
pub(crate) const NONE: Text = [
    "The log has no decision of yours from the last 30 days.",
    "Le journal ne contient aucune décision de votre part pour les 30 derniers jours.",
    "Im Protokoll steht aus den letzten 30 Tagen keine Entscheidung von Ihnen.",
];
pub(crate) const NOT_SHOWN: Text = [
    "The vaults do not show what it was about. If that surprises you, call whoever runs your organisation's server.",
    "Les serveurs ne montrent pas sur quoi elle portait. Si cela vous surprend, appelez la personne qui gère le serveur de votre organisation.",
    "Die Server zeigen nicht, worum es ging. Wenn Sie das überrascht, rufen Sie die Person an, die den Server Ihrer Organisation betreibt.",
];
pub(crate) const BY_KEY_FILE: Text = [
    "Signed with your key file, and final",
    "Signée avec votre fichier de clé, et définitive",
    "Mit Ihrer Schlüsseldatei unterschrieben und endgültig",
];
pub(crate) const BY_PASSKEY: Text = [
    "Signed with your passkey",
    "Signée avec votre clé d'accès",
    "Mit Ihrem Passkey unterschrieben",
];
pub(crate) const CONFIRMED: Text = [
    "Signed with your passkey, and confirmed",
    "Signée avec votre clé d'accès, et confirmée",
    "Mit Ihrem Passkey unterschrieben und bestätigt",
];
pub(crate) const CONFIRM: Text = [
    "Confirm my approval",
    "Confirmer mon approbation",
    "Meine Genehmigung bestätigen",
];
pub(crate) const CONFIRM_HINT: Text = [
    "It then counts at once. Do this only if you decided exactly what is written here.",
    "Elle compte alors aussitôt. Ne le faites que si vous avez décidé exactement ce qui est écrit ici.",
    "Sie zählt dann sofort. Tun Sie das nur, wenn Sie genau das entschieden haben, was hier steht.",
];
pub(crate) const SENT: Text = [
    "Signed and sent. The log shows it in a moment: load this page again.",
    "Signé et envoyé. Le journal le montrera dans un instant : rechargez cette page.",
    "Unterschrieben und gesendet. Das Protokoll zeigt es gleich: Laden Sie diese Seite neu.",
];
