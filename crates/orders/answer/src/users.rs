//! Tells the users of an account id apart. Once an account is deleted, somebody else can get its
//! id, so an answer never lists the records from before and after a deletion as those of one
//! person.

use crate::formatting::format_briefly;
use crate::language::Language;
use crate::record::AnswerRecord;
use crate::texts::users as text;
pub(crate) use crate::texts::users::DIFFERENT_PEOPLE;

/// One user of an account id.
pub(crate) struct User<'a> {
    /// The line that introduces the user, if the id has been deleted.
    pub(crate) introduction: Option<String>,
    /// The user's records, sorted by kind and time.
    pub(crate) records: &'a [AnswerRecord],
}

/// Gives all records of one user the same earlier deletion. The vaults know a deletion only under
/// the pseudonyms and in the partitions that existed when it arrived. `records` must be sorted as a
/// package sorts them.
pub(crate) fn share_deletions(records: &mut [AnswerRecord]) {
    for account in records.chunk_by_mut(|a, b| a.account == b.account) {
        let mut previous = None;
        for user in account.chunk_by_mut(|a, b| a.account_deleted_at == b.account_deleted_at) {
            let after = earlier_deletion(user, previous.as_deref()).map(str::to_owned);
            previous = user[0].account_deleted_at.clone();
            for record in user {
                record.earlier_account_deleted_at.clone_from(&after);
            }
        }
    }
}

/// Returns the last deletion before a user's records. `previous` is that of the user before.
fn earlier_deletion<'a>(records: &'a [AnswerRecord], previous: Option<&'a str>) -> Option<&'a str> {
    records
        .iter()
        .filter_map(|record| record.earlier_account_deleted_at.as_deref())
        .chain(previous)
        .max()
}

/// Splits the records of one account by user, the earliest first. They must be sorted as a package
/// sorts them.
pub(crate) fn of_account(records: &[AnswerRecord], language: Language) -> Vec<User<'_>> {
    let groups: Vec<&[AnswerRecord]> = records
        .chunk_by(|a, b| a.account_deleted_at == b.account_deleted_at)
        .collect();
    let word = language.of(text::USER);
    let mut users = Vec::new();

    let mut previous = None;
    for (number, records) in (1..).zip(groups.iter().copied()) {
        let until = records[0].account_deleted_at.as_deref();
        let after = earlier_deletion(records, previous);
        let user = match groups.len() {
            1 => word.to_owned(),
            _ => format!("{word} {number}"),
        };

        let introduction = match (after.map(format_briefly), until.map(format_briefly)) {
            (None, None) => None,
            (None, Some(until)) => Some(text::until(language, &user, &until)),
            (Some(after), None) => Some(text::after(language, &user, &after)),
            (Some(after), Some(until)) => Some(text::between(language, &user, &after, &until)),
        };

        users.push(User {
            introduction,
            records,
        });
        previous = until;
    }

    users
}
