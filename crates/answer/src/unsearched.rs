//! Tells an authority which stored records a search could not look at.

use bailiwick_envelope::search::{GapCause, SearchGap};
use bailiwick_types::Category;

use crate::language::Language;

/// Describes a set of stored records that a search could not examine: their kind, their time range,
/// and the reason.
pub fn describe(gap: &SearchGap, language: Language) -> String {
    let records = language.of(match gap.category {
        Category::Phone => [
            "phone numbers confirmed between",
            "des numéros de téléphone confirmés entre",
            "Telefonnummern, bestätigt zwischen",
        ],
        Category::Ip => [
            "IP addresses seen between",
            "des adresses IP observées entre",
            "IP-Adressen, erfasst zwischen",
        ],
    });
    let and = language.of(["and", "et", "und"]);
    let cause = language.of(match gap.cause {
        GapCause::NoTokens => [
            "they were stored in a form that can be looked up only by account",
            "leur forme de stockage ne permet qu'une consultation par compte",
            "sie sind so gespeichert, dass sie nur über das Konto abrufbar sind",
        ],
        GapCause::KeysDue => [
            "they are about to be deleted",
            "leur suppression est imminente",
            "ihre Löschung steht bevor",
        ],
        _ => [
            "they were stored outside the time that the search covered",
            "leur stockage date d'avant la période couverte par la recherche",
            "sie wurden außerhalb des durchsuchten Zeitraums gespeichert",
        ],
    });
    format!("{records} {} {and} {} ({cause})", gap.from, gap.to)
}

const REMEDY: [&str; 3] = [
    "If you can name the account, please send us an order for it.",
    "Si vous pouvez désigner le compte, veuillez nous adresser une injonction le concernant.",
    "Wenn Sie das Konto benennen können, senden Sie uns bitte eine Anordnung dazu.",
];

/// Returns the reservation of a search's result, whether or not the search found somebody.
pub(crate) fn reservation(gaps: &[&SearchGap], language: Language) -> Option<String> {
    let introduction = language.of([
        "We could not search some or all of the following records, so we may have missed an account:",
        "Nous n'avons pas pu examiner tout ou partie des données suivantes, et un compte a donc pu nous échapper :",
        "Folgende Daten konnten wir ganz oder teilweise nicht durchsuchen, sodass uns ein Konto entgangen sein kann:",
    ]);
    let listed: Vec<String> = gaps.iter().map(|gap| describe(gap, language)).collect();
    let (listed, remedy) = (listed.join("; "), language.of(REMEDY));
    (!gaps.is_empty()).then(|| format!("{introduction} {listed}. {remedy}"))
}

/// Returns the paragraphs that replace the "no data" statement when a search was incomplete.
pub fn paragraphs(gaps: &[SearchGap], language: Language) -> Vec<String> {
    let introduction = language.of([
        "We found nobody in the records that we could search. We cannot say that we hold no such data, because we could not search some or all of the following records:",
        "Nous n'avons trouvé personne dans les données que nous avons pu examiner. Nous ne pouvons pas affirmer que nous ne détenons pas ces données, car nous n'avons pas pu examiner tout ou partie des données suivantes :",
        "In den Daten, die wir durchsuchen konnten, haben wir niemanden gefunden. Wir können nicht erklären, dass uns keine solchen Daten vorliegen, weil wir folgende Daten ganz oder teilweise nicht durchsuchen konnten:",
    ]);
    let listed: Vec<String> = gaps
        .iter()
        .map(|gap| format!("- {}", describe(gap, language)))
        .collect();
    vec![
        introduction.to_owned(),
        listed.join("\n"),
        language.of(REMEDY).to_owned(),
    ]
}
