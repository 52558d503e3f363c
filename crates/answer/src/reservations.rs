//! Decides which reservations apply to one record. The letter prints each of them once, beside the
//! first result that it affects. Those about a whole result are in `order::notes`.

use crate::cover::Cover;
use crate::language::Language;
use crate::letter::SHARED_ADDRESS;
use crate::record::AnswerRecord;
use crate::texts::reservations as text;

/// Returns the reservations about a record, each as whole sentences.
pub(crate) fn of_record(record: &AnswerRecord, cover: &Cover, language: Language) -> Vec<String> {
    // A login that links an account to the order's address has the reservations of that link.
    let is_link = cover.addresses.iter().any(|search| {
        search.accounts.contains(&record.account) && search.is_login_of(&record.account, record)
    });
    let fixed = [
        (record.suspect && !is_link, text::MAY_BE_FORGED),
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
