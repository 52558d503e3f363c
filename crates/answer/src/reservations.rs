//! Decides which reservations apply to one record. The letter prints each of them once, beside the
//! first result that it affects. Those about a whole result are in `order::notes`.

use crate::cover::Cover;
use crate::language::Language;
use crate::letter::SHARED_ADDRESS;
use crate::package::AnswerRecord;

const NO_END: [&str; 3] = [
    "That no end was reported does not prove that the account still has the number. A number can pass to another person without our knowledge.",
    "L'absence de fin signalée ne prouve pas que le compte a encore ce numéro. Un numéro peut être attribué à une autre personne sans que nous le sachions.",
    "Dass kein Ende gemeldet wurde, beweist nicht, dass das Konto die Nummer noch hat. Eine Nummer kann ohne unser Wissen auf eine andere Person übergehen.",
];

const MAY_BE_FORGED: [&str; 3] = [
    "This result may be forged. The records that the annex marks may have been stored while an unauthorised person was able to add records.",
    "Ce résultat est peut-être falsifié. Les données signalées dans l'annexe ont pu être stockées alors qu'une personne non autorisée était en mesure d'en ajouter.",
    "Dieses Ergebnis ist möglicherweise gefälscht. Die in der Anlage gekennzeichneten Datensätze können gespeichert worden sein, als Unbefugte Datensätze hinzufügen konnten.",
];

/// Returns the reservations about a record, each as whole sentences.
pub(crate) fn of_record(record: &AnswerRecord, cover: &Cover, language: Language) -> Vec<String> {
    let has_no_end = record.from.is_some()
        && record.until.is_none()
        && record.at_least_until.is_none()
        && record.elsewhere.confirmed_again.is_none();
    // A login that links an account to the order's address has the reservations of that link.
    let is_link = cover.addresses.iter().any(|search| {
        search.accounts.contains(&record.account) && search.is_login_of(&record.account, record)
    });
    let fixed = [
        (record.suspect && !is_link, MAY_BE_FORGED),
        (has_no_end, NO_END),
        (record.may_be_shared() && !is_link, SHARED_ADDRESS),
    ];
    fixed
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, texts)| language.of(texts).to_owned())
        .chain(record.doubt.iter().map(|end| end.reservation(language)))
        .chain(crate::elsewhere::reservations(record, language))
        .collect()
}
