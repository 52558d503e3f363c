//! Counts the statements that were checked, and keeps the false ones.

use std::collections::{BTreeMap, BTreeSet};

use crate::first_answers::FirstAnswer;
use crate::report::SentOrder;

/// The ways in which the product can fail the test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    /// An account is named for a number or an address that it did not have then.
    Person,
    /// A number, address, port, protocol or time of a login is wrong.
    Value,
    Start,
    End,
    /// "No end was reported", although one was.
    NoEnd,
    /// A thief's record is not marked, or a genuine one is.
    Forgery,
    /// A record is given to the wrong user of an account id.
    User,
    /// "None" or "not held", although the provider has such records.
    NoData,
    /// "Not searched", "refused" or another result that does not fit what was done.
    Outcome,
    /// A count, or the period that the letter states.
    Summary,
    /// The time of storage, or what the certificate says about it.
    Storage,
    /// A record that the order does not cover.
    Excess,
    /// The answer lacks something that the provider was told and may disclose.
    Withheld,
    /// The letter lacks a result for a target.
    Letters,
    /// Two letters or files of one answer disagree.
    Contradiction,
    RefusedEvent,
    /// The order could not be taken to its answer, or the answer could not be read.
    Unanswered,
    /// The public report does not agree with the orders and their answers.
    Report,
    /// A court is not told once that its answer may be wrong, or is told too much.
    Correction,
    /// A note about a retraction or an undoing is missing, or does not apply.
    Retraction,
    /// An order is entered again without a retraction or an undoing, and is not refused.
    Duplicate,
}

/// The wrong results that the manual admits, because no stored record could prevent them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Limit {
    /// A number is disclosed for a time after an unreported move, whose only record is gone.
    NumberAfterMove,
    /// A search for such a number names its former holder.
    FormerHolder,
    /// An account that a search found lacks the records under the other letter case of its UUID.
    OtherLetterCase,
}

/// The hard cases that a run has met. They show what the test covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Case {
    /// A number has an end on record, although the account kept it after a move.
    KeptAfterEnd,
    /// A number stays on record after a move, whose only record is gone.
    MoveForgotten,
    /// A last address is disclosed.
    LastAddress,
    /// It is disclosed although a jurisdiction that does not answer the court has a newer one.
    NewerAddressOutOfReach,
    /// An order without a period gets records of an id that had an earlier owner.
    EarlierOwner,
    /// A letter dates an order that has only a date, from a court east of UTC.
    DateInTheEast,
    /// The same, from a court west of UTC.
    DateInTheWest,
    /// An order without a period finds somebody by an address.
    AddressWithoutPeriod,
    /// Two jurisdictions have records of the same number or address.
    TwoJurisdictions,
    /// Nobody fits an address, which one account used in two jurisdictions.
    UserInTwoJurisdictions,
    /// One of two jurisdictions refuses to search.
    RefusedSearch,
    /// An order typed in the console gets records of its accounts, although its search finds nobody.
    AccountsBesideEmptySearch,
    /// A number that was sent as a record is disclosed.
    ConcealedNumber,
    /// A number that came through `POST /v1/numbers` is disclosed.
    StatedNumber,
    /// A held login is disclosed, which may have arrived only after its account's deletion.
    OvertakenLogin,
    /// An answer comes from vaults that were restored from their backups.
    Restored,
    /// A first answer has a false record from the wrong import.
    SpoiltAnswer,
    /// A first answer gives an account two present numbers.
    TwoNumbers,
    /// A repeated order gets records.
    Repetition,
    /// An order without a period is repeated after its account has got another number.
    FirstTimeKept,
    /// A repeated order is entered once more, and refused.
    RefusedDuplicate,
    /// A repetition names a number that somebody has got since the first answer.
    LaterHolder,
    /// A record is disclosed whose retraction was undone within seven days.
    UndoneEarly,
    /// An answer has the reservation about an undoing after the seventh day.
    UndoneLate,
    /// Another answer of that jurisdiction rightly lacks it.
    BesideLateUndoing,
    /// An answer lacks a login, which that retraction has deleted.
    LostToRetraction,
    /// A held record is disclosed, which that retraction would otherwise have deleted.
    HeldThroughRetraction,
    /// An answer about numbers no longer mentions a retraction, because seven days have passed.
    ExpiredNote,
}

#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub(crate) statements: usize,
    pub(crate) faults: Vec<(Class, String)>,
    /// Each has its order and its account, so that it counts once for all files of an answer.
    pub(crate) limits: BTreeSet<(Limit, String)>,
    pub(crate) cases: BTreeSet<(Case, String)>,
    /// The orders that were answered, for the comparison with the public report.
    pub(crate) orders: Vec<SentOrder>,
    pub(crate) first_answers: Vec<FirstAnswer>,
}

impl Tally {
    /// Counts one statement.
    pub(crate) fn check(&mut self, is_true: bool, class: Class, describe: impl FnOnce() -> String) {
        self.statements += 1;
        self.require(is_true, class, describe);
    }

    /// Checks something that is not a statement, such as that nothing is missing.
    pub(crate) fn require(&mut self, holds: bool, class: Class, describe: impl FnOnce() -> String) {
        if !holds {
            self.faults.push((class, describe()));
        }
    }

    pub(crate) fn add(&mut self, other: Self) {
        self.statements += other.statements;
        self.faults.extend(other.faults);
        self.limits.extend(other.limits);
        self.cases.extend(other.cases);
        self.orders.extend(other.orders);
        self.first_answers.extend(other.first_answers);
    }
}

impl std::fmt::Display for Tally {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            formatter,
            "{} statements\n  faults: {:?}\n  known limits: {:?}\n  hard cases: {:?}",
            self.statements,
            count(&self.faults),
            count(&self.limits),
            count(&self.cases)
        )
    }
}

/// Counts the findings of each kind.
pub(crate) fn count<'a, T: Copy + Ord + 'a>(
    findings: impl IntoIterator<Item = &'a (T, String)>,
) -> BTreeMap<T, usize> {
    let mut counts = BTreeMap::new();
    for (kind, _) in findings {
        *counts.entry(*kind).or_default() += 1;
    }
    counts
}
