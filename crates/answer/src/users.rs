//! Tells the users of an account id apart. Once an account is deleted, somebody else can get its id,
//! so an answer never lists the records from before and after a deletion as those of one person.

use crate::language::Language;
use crate::package::AnswerRecord;
use crate::readable::format_briefly;

const UNTIL: [&str; 3] = [
    "{user} of this account id, until its deletion at {until}:",
    "{user} de cet identifiant de compte, jusqu'à sa suppression le {until} :",
    "{user} dieser Kontokennung, bis zu ihrer Löschung am {until}:",
];
const AFTER: [&str; 3] = [
    "{user} of this account id, after its deletion at {after}:",
    "{user} de cet identifiant de compte, après sa suppression le {after} :",
    "{user} dieser Kontokennung, nach ihrer Löschung am {after}:",
];
const BETWEEN: [&str; 3] = [
    "{user} of this account id, between its deletions at {after} and {until}:",
    "{user} de cet identifiant de compte, entre ses suppressions le {after} et le {until} :",
    "{user} dieser Kontokennung, zwischen ihren Löschungen am {after} und am {until}:",
];

/// The reservation about an account id that was deleted.
pub(crate) const DIFFERENT_PEOPLE: [&str; 3] = [
    "The id of a deleted account can be used again. Before and after a deletion, it may have belonged to different people.",
    "L'identifiant d'un compte supprimé peut être réutilisé. Avant et après une suppression, il a pu appartenir à des personnes différentes.",
    "Die Kennung eines gelöschten Kontos kann erneut verwendet werden. Vor und nach einer Löschung kann sie verschiedenen Personen gehört haben.",
];

/// One user of an account id.
pub(crate) struct User<'a> {
    /// The line that introduces the user, if the id has been deleted.
    pub(crate) introduction: Option<String>,
    /// The user's records, sorted by kind and time.
    pub(crate) records: &'a [AnswerRecord],
}

/// Splits the records of one account by user, the earliest first. They must be sorted as a package
/// sorts them.
pub(crate) fn of_account(records: &[AnswerRecord], language: Language) -> Vec<User<'_>> {
    let groups: Vec<&[AnswerRecord]> = records
        .chunk_by(|a, b| a.account_deleted_at == b.account_deleted_at)
        .collect();
    let word = language.of(["User", "Utilisateur", "Nutzer"]);
    let mut users = Vec::new();
    let mut previous = None;
    for (number, records) in (1..).zip(groups.iter().copied()) {
        let until = records[0].account_deleted_at.as_deref();
        let after = records
            .iter()
            .filter_map(|record| record.earlier_account_deleted_at.as_deref())
            .chain(previous)
            .max();
        let sentence = match (after, until) {
            (None, None) => None,
            (None, Some(_)) => Some(UNTIL),
            (Some(_), None) => Some(AFTER),
            (Some(_), Some(_)) => Some(BETWEEN),
        };
        let user = match groups.len() {
            1 => word.to_owned(),
            _ => format!("{word} {number}"),
        };
        let introduction = sentence.map(|texts| {
            language
                .of(texts)
                .replace("{user}", &user)
                .replace("{after}", &format_briefly(after.unwrap_or_default()))
                .replace("{until}", &format_briefly(until.unwrap_or_default()))
        });
        users.push(User {
            introduction,
            records,
        });
        previous = until;
    }
    users
}
