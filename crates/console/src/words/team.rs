//! The translated texts for working as a team: taking a case, handing it over, corrections that were
//! not applied, and going on to the next case.

use super::Text;

pub(crate) const NOT_TAKEN: Text = [
    "No clerk has taken this case.",
    "Personne n'a pris ce dossier en charge.",
    "Niemand hat diesen Vorgang übernommen.",
];
pub(crate) const TAKEN_BY_YOU: Text = [
    "You are in charge of this case.",
    "Vous êtes responsable de ce dossier.",
    "Sie sind für diesen Vorgang zuständig.",
];
pub(crate) const TAKEN_BY: Text = [
    "{} is in charge of this case.",
    "{} est responsable de ce dossier.",
    "{} ist für diesen Vorgang zuständig.",
];
pub(crate) const TAKE: Text = ["Take this case", "Prendre ce dossier", "Vorgang übernehmen"];
pub(crate) const HAND_OVER: Text = ["Hand over", "Transmettre", "Übergeben"];
pub(crate) const HAND_OVER_TO: Text = [
    "Hand this case over to",
    "Transmettre ce dossier à",
    "Vorgang übergeben an",
];
pub(crate) const CORRECT_TIME: Text = [
    "Correct the time of arrival",
    "Corriger la date de réception",
    "Zeitpunkt des Eingangs berichtigen",
];
pub(crate) const CORRECT_TIME_HINT: Text = [
    "The deadline counts from this time. You cannot change it after the order is entered.",
    "Le délai court à partir de cette date. Vous ne pourrez plus la modifier après la saisie de l'injonction.",
    "Ab diesem Zeitpunkt läuft die Frist. Nach dem Eintragen der Anordnung können Sie ihn nicht mehr ändern.",
];
pub(crate) const SAVE_TIME: Text = [
    "Save the time",
    "Enregistrer la date",
    "Zeitpunkt speichern",
];
pub(crate) const TIME_NOT_SAVED: Text = [
    "The time of arrival that you gave was not saved. It is in the future, or these files were dropped before. The time shown above counts.",
    "La date de réception indiquée n'a pas été enregistrée : elle est dans le futur, ou ces fichiers ont déjà été déposés. C'est la date affichée ci-dessus qui compte.",
    "Der angegebene Zeitpunkt des Eingangs wurde nicht gespeichert. Er liegt in der Zukunft, oder diese Dateien wurden schon früher abgelegt. Es gilt der oben angezeigte Zeitpunkt.",
];
pub(crate) const ARRIVED_BEFORE_ISSUE: Text = [
    "The order cannot have arrived before it was issued. Check both dates, because the reviewers' deadline counts from the later one.",
    "L'injonction ne peut pas être arrivée avant son émission. Vérifiez les deux dates, car le délai des comités court à partir de la plus tardive.",
    "Die Anordnung kann nicht vor ihrem Erlass eingegangen sein. Prüfen Sie beide Daten, denn die Frist der Ausschüsse läuft ab dem späteren.",
];
pub(crate) const ORDER_CHANGED: Text = [
    "Nothing was entered, because the order was changed after you opened its page. Check it again before you go on.",
    "Rien n'a été saisi, car l'injonction a été modifiée après l'ouverture de sa page. Vérifiez-la de nouveau avant de continuer.",
    "Es wurde nichts eingetragen, denn die Anordnung wurde geändert, nachdem Sie ihre Seite geöffnet haben. Prüfen Sie sie noch einmal, bevor Sie fortfahren.",
];
pub(crate) const DIFFERS_FROM_ENTERED: Text = [
    "This order was changed after it was entered, and its request does not have the changes. To apply them, replace the request on its page.",
    "Cette injonction a été modifiée après sa saisie, et sa demande ne contient pas les modifications. Pour les appliquer, remplacez la demande depuis sa page.",
    "Diese Anordnung wurde nach dem Eintragen geändert, und ihr Ersuchen enthält die Änderungen nicht. Um sie zu übernehmen, ersetzen Sie das Ersuchen auf dessen Seite.",
];
pub(crate) const SAVE_FIRST: Text = [
    "Your changes to the order are not saved. Choose “Check again” first.",
    "Vos modifications de l'injonction ne sont pas enregistrées. Choisissez d'abord « Vérifier à nouveau ».",
    "Ihre Änderungen an der Anordnung sind nicht gespeichert. Wählen Sie zuerst „Noch einmal prüfen“.",
];
pub(crate) const PREVIOUS_LOGGED: Text = [
    "Your decision on the previous case is logged",
    "Votre décision sur le dossier précédent est inscrite au journal",
    "Ihre Entscheidung zum vorigen Vorgang ist protokolliert",
];
pub(crate) const NEXT_IS_OPEN: Text = [
    "This page shows your next case. You have decided on:",
    "Cette page montre votre dossier suivant. Vous avez statué sur :",
    "Diese Seite zeigt Ihren nächsten Vorgang. Entschieden haben Sie über:",
];
