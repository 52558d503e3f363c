//! The texts for finding an order's authority, and for an order whose authority waits to be registered.

use crate::words::Text;

pub(crate) const AUTHORITY_NAME: Text = [
    "Name of the authority",
    "Nom de l'autorité",
    "Name der Behörde",
];
pub(crate) const VALIDATOR_NAME: Text = [
    "Name of the validating authority",
    "Nom de l'autorité de validation",
    "Name der validierenden Behörde",
];
pub(crate) const SEARCH_HINT: Text = [
    "Type some words of its name. The list below then offers the 20 closest matches.",
    "Saisissez quelques mots de son nom. La liste ci-dessous propose alors les 20 résultats les plus proches.",
    "Geben Sie einige Wörter des Namens ein. Die Liste darunter bietet dann die 20 besten Treffer an.",
];
pub(crate) const NOT_REGISTERED: Text = [
    "An authority that is not in the register yet",
    "Une autorité qui ne figure pas encore au registre",
    "Eine Behörde, die noch nicht im Register steht",
];
pub(crate) const NOT_AT_DESK: Text = [
    "The authority is not active in the register. Ask the rights panel to add it, and then choose it here. What you type stays saved.",
    "L'autorité n'est pas active dans le registre. Demandez son inscription au collège des droits fondamentaux, puis choisissez-la ici. Votre saisie reste enregistrée.",
    "Die Behörde ist im Register nicht aktiv. Bitten Sie das Grundrechtsgremium um die Aufnahme, und wählen Sie sie dann hier aus. Ihre Eingaben bleiben gespeichert.",
];
pub(crate) const NOT_IN_EFFECT: Text = [
    "The authority's entry has not taken effect in the register of {}. The approvers would refuse the order until then. What you type stays saved.",
    "L'inscription de l'autorité n'est pas en vigueur dans le registre de {}. D'ici là, les approbateurs refuseraient l'injonction. Votre saisie reste enregistrée.",
    "Der Eintrag der Behörde ist im Register von {} noch nicht wirksam. Bis dahin würden die Genehmigungsstellen die Anordnung ablehnen. Ihre Eingaben bleiben gespeichert.",
];
pub(crate) const MEANWHILE: Text = [
    "Meanwhile: preserve the records, and write to the authority",
    "En attendant\u{a0}: conserver les données et écrire à l'autorité",
    "Inzwischen: Daten sichern und der Behörde schreiben",
];
pub(crate) const TITLE: Text = [
    "While the authority waits to be registered",
    "En attendant l'inscription de l'autorité",
    "Bis die Behörde im Register steht",
];
pub(crate) const INTRO: Text = [
    "Registering an authority takes two people and a day. The order stays on your list, and its deadline runs.",
    "L'inscription d'une autorité demande deux personnes et un jour. L'injonction reste sur votre liste, et son délai court.",
    "Die Aufnahme einer Behörde braucht zwei Personen und einen Tag. Die Anordnung bleibt auf Ihrer Liste, und ihre Frist läuft.",
];
pub(crate) const PRESERVE: Text = [
    "Preserve the records as our own case",
    "Conserver les données de notre propre initiative",
    "Daten als eigenen Fall sichern",
];
pub(crate) const PRESERVE_HINT: Text = [
    "The hold is not in the authority's name. It protects the records once reviewers have agreed to it. Enter it first, and the letter will mention it.",
    "La conservation n'est pas faite au nom de l'autorité. Elle protège les données dès que les examinateurs l'ont acceptée. Saisissez-la d'abord, et la lettre la mentionnera.",
    "Die Sicherung erfolgt nicht im Namen der Behörde. Sie schützt die Daten, sobald die Prüfenden zugestimmt haben. Erfassen Sie sie zuerst, dann erwähnt das Schreiben sie.",
];
pub(crate) const PLACED: Text = [
    "The hold has been entered. It protects the records once reviewers have agreed to it.",
    "La conservation a été saisie. Elle protège les données dès que les examinateurs l'ont acceptée.",
    "Die Sicherung ist erfasst. Sie schützt die Daten, sobald die Prüfenden zugestimmt haben.",
];
pub(crate) const NO_ACCOUNTS: Text = [
    "No account has been saved on the order's page, so nothing can be preserved.",
    "Aucun compte n'est enregistré sur la page de l'injonction. Rien ne peut donc être conservé.",
    "Auf der Seite der Anordnung ist kein Konto gespeichert, daher lässt sich nichts sichern.",
];
pub(crate) const ONLY_ACCOUNTS: Text = [
    "A phone number or an IP address needs a search, which is possible only once the authority is registered.",
    "Un numéro de téléphone ou une adresse IP exige une recherche, qui n'est possible qu'après l'inscription de l'autorité.",
    "Eine Telefonnummer oder IP-Adresse erfordert eine Suche, die erst nach der Aufnahme der Behörde möglich ist.",
];
pub(crate) const BASIS: Text = [
    "Our own decision, while the authority of an order waits to be registered",
    "Notre propre décision, en attendant l'inscription de l'autorité d'une injonction",
    "Eigene Entscheidung, bis die Behörde einer Anordnung im Register steht",
];
pub(crate) const LETTER: Text = [
    "Letter to the authority",
    "Lettre à l'autorité",
    "Schreiben an die Behörde",
];
pub(crate) const NO_ADDRESS: Text = [
    "The desk cannot e-mail this letter, because it has no registered address or no mail service. Download it, and send it to an address from an official directory. Never use an address from the order or its e-mail.",
    "Le bureau ne peut pas envoyer cette lettre par e-mail, faute d'adresse inscrite ou de service de messagerie. Téléchargez-la et envoyez-la à une adresse tirée d'un annuaire officiel. N'utilisez jamais une adresse figurant dans l'injonction ou dans son e-mail.",
    "Die Eingangsstelle kann dieses Schreiben nicht per E-Mail senden, weil ihr eine eingetragene Adresse oder der E-Mail-Dienst fehlt. Laden Sie es herunter, und senden Sie es an eine Adresse aus einem amtlichen Verzeichnis. Verwenden Sie nie eine Adresse aus der Anordnung oder ihrer E-Mail.",
];
pub(crate) const YOUR_REFERENCE: Text =
    ["Your reference:", "Votre référence\u{a0}:", "Ihr Zeichen:"];
pub(crate) const OUR_CASE: Text = ["Our case:", "Notre dossier\u{a0}:", "Unser Zeichen:"];
pub(crate) const SUBJECT: Text = [
    "Registration of your authority",
    "Inscription de votre autorité",
    "Aufnahme Ihrer Behörde in unser Register",
];
pub(crate) const LETTER_WAIT: Text = [
    "We have received an order in the name of your authority. We can examine it only once your authority's entry in our register has taken effect. Two people must verify that entry, and it takes effect a day later. This letter is not a decision on the order.",
    "Nous avons reçu une injonction au nom de votre autorité. Nous ne pourrons l'examiner qu'une fois l'inscription de votre autorité à notre registre entrée en vigueur. Deux personnes doivent vérifier cette inscription, qui prend effet un jour plus tard. La présente lettre ne constitue pas une décision sur l'injonction.",
    "Wir haben eine Anordnung im Namen Ihrer Behörde erhalten. Wir können sie erst prüfen, wenn der Eintrag Ihrer Behörde in unserem Register wirksam ist. Zwei Personen müssen diesen Eintrag prüfen, und er wird einen Tag später wirksam. Dieses Schreiben ist keine Entscheidung über die Anordnung.",
];
pub(crate) const LETTER_PRESERVED: Text = [
    "On our own initiative, we have started our procedure for preserving any records that we hold about the accounts that the order names. This does not say whether such accounts or records exist.",
    "De notre propre initiative, nous avons engagé notre procédure de conservation des données que nous détiendrions sur les comptes désignés dans l'injonction. Cela n'indique pas si de tels comptes ou données existent.",
    "Wir haben von uns aus unser Verfahren eingeleitet, um etwaige Daten zu den in der Anordnung genannten Konten zu sichern. Das besagt nicht, ob solche Konten oder Daten bestehen.",
];
pub(crate) const LETTER_OTHERS: Text = [
    "Until then, we cannot search for the phone numbers or IP addresses that the order names, and so cannot preserve their users' records.",
    "D'ici là, nous ne pouvons pas rechercher les numéros de téléphone ou adresses IP désignés dans l'injonction, ni donc conserver les données de leurs utilisateurs.",
    "Bis dahin können wir nicht nach den in der Anordnung genannten Telefonnummern oder IP-Adressen suchen und daher die Daten ihrer Nutzer nicht sichern.",
];
pub(crate) const LETTER_NEXT: Text = [
    "You need not send the order again. If it did not come from you, please tell us at once.",
    "Il n'est pas nécessaire de renvoyer l'injonction. Si elle n'émane pas de vous, veuillez nous en informer sans délai.",
    "Sie brauchen die Anordnung nicht erneut zu senden. Falls sie nicht von Ihnen stammt, teilen Sie uns das bitte sofort mit.",
];
