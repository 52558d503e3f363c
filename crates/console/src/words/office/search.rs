//! The translated texts for the page that runs an approved search.

use crate::words::Text;

pub(crate) const RUN: Text = ["Run the search", "Lancer la recherche", "Suche ausführen"];
pub(crate) const RUN_HINT: Text = [
    "The search is approved. Run it to see who used the number or address. Then enter the order about that person, which the committees must also approve.",
    "La recherche est approuvée. Lancez-la pour savoir qui a utilisé le numéro ou l'adresse. Saisissez ensuite l'injonction visant cette personne, que les comités doivent aussi approuver.",
    "Die Suche ist genehmigt. Führen Sie sie aus, um zu sehen, wer die Nummer oder Adresse genutzt hat. Tragen Sie dann die Anordnung zu dieser Person ein, die die Ausschüsse ebenfalls genehmigen müssen.",
];
pub(crate) const SHOW: Text = [
    "Show the result",
    "Afficher le résultat",
    "Ergebnis anzeigen",
];
pub(crate) const SHOW_HINT: Text = [
    "The search has been run. Open its result to continue.",
    "La recherche a été effectuée. Ouvrez son résultat pour continuer.",
    "Die Suche wurde ausgeführt. Öffnen Sie das Ergebnis, um fortzufahren.",
];
pub(crate) const RESULT: Text = [
    "Result of the search",
    "Résultat de la recherche",
    "Ergebnis der Suche",
];
pub(crate) const HAS_MORE: Text = [
    "The result may be incomplete: more people may have used the number or address. If approvers are still releasing their shares, open the result again later. Otherwise ask the authority for a shorter period.",
    "Le résultat peut être incomplet : d'autres personnes ont pu utiliser le numéro ou l'adresse. Si des approbateurs remettent encore leurs parts, rouvrez le résultat plus tard. Sinon, demandez à l'autorité une période plus courte.",
    "Das Ergebnis kann unvollständig sein: Weitere Personen könnten die Nummer oder Adresse genutzt haben. Wenn Genehmigungsstellen ihre Anteile noch freigeben, öffnen Sie das Ergebnis später erneut. Bitten Sie die Behörde andernfalls um einen kürzeren Zeitraum.",
];
pub(crate) const ENTER: Text = [
    "Continue to the order",
    "Passer à l'injonction",
    "Weiter zur Anordnung",
];
pub(crate) const NOBODY: Text = [
    "The search found nobody in this jurisdiction. If the order was also searched elsewhere, check those results before you write to the authority.",
    "La recherche n'a trouvé personne dans cette juridiction. Si elle a aussi été menée ailleurs, consultez ces résultats avant d'écrire à l'autorité.",
    "Die Suche hat in diesem Rechtsraum niemanden gefunden. Wenn auch anderswo gesucht wurde, prüfen Sie diese Ergebnisse, bevor Sie der Behörde schreiben.",
];
pub(crate) const LANGUAGE_HINT: Text = [
    "Leave this empty for the authority's own language.",
    "Laissez vide pour la langue de l'autorité.",
    "Lassen Sie das Feld leer, um die Sprache der Behörde zu verwenden.",
];
