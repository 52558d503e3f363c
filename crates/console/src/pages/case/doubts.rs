//! Tells reviewers that an account's phone number has a reported end which the request ignores.

use bailiwick_answer::Language;
use bailiwick_casework::review::doubts::Doubts;

use super::facts::Fact;
use crate::words::Text;

const NAME: Text = [
    "Doubtful end of a phone number",
    "Fin douteuse d'un numéro de téléphone",
    "Zweifelhaftes Ende einer Telefonnummer",
];
const END: Text = [
    "An account may have given up its phone number: {end}. The request treats the number as still in use, and the answer will state the doubt.",
    "Un compte a peut-être abandonné son numéro de téléphone : {end}. La demande traite le numéro comme encore utilisé, et la réponse mentionnera ce doute.",
    "Ein Konto hat seine Telefonnummer möglicherweise aufgegeben: {end}. Der Vorgang behandelt die Nummer als weiter genutzt, und die Antwort nennt den Zweifel.",
];
const UNKNOWN: Text = [
    "This could not be checked. Load the page again before you decide.",
    "Cela n'a pas pu être vérifié. Rechargez la page avant de décider.",
    "Das ließ sich nicht prüfen. Laden Sie die Seite neu, bevor Sie entscheiden.",
];

/// Returns the fact about a request's doubtful ends, if it may have any.
pub(super) fn fact(language: Language, doubts: &Doubts) -> Option<Fact> {
    let ends = doubts
        .ends
        .iter()
        .map(|end| language.of(END).replace("{end}", &end.mark(language)));
    let unknown = doubts.unknown.then(|| language.of(UNKNOWN).to_owned());
    (!doubts.is_empty()).then(|| Fact {
        name: language.of(NAME),
        values: ends.chain(unknown).map(Into::into).collect(),
    })
}
