//! Decides whether an answer may state an end for a number. An end is a time on record: the account
//! may have kept the number after a move, or lost it sooner.

use crate::orders::Order;
use crate::record::{Doubt, StatedEnd};
use crate::time::{Time, minute};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Report, World};

/// Returns whether a period with the stated end can include a holding.
pub(crate) fn reaches(stated: StatedEnd, holding: &Holding) -> bool {
    match stated {
        StatedEnd::At(at) | StatedEnd::AtLeast(at) => minute(holding.until()) <= at,
        StatedEnd::NotReported => true,
        StatedEnd::Doubtful { at, .. } => minute(holding.start()) <= at,
    }
}

/// Returns whether the stated end is a lower bound at a confirmation under the new pseudonym key. A
/// hold can keep the earlier record while that one is erased, and the vaults cannot compare the
/// two.
pub(crate) fn stops_at_erased_record(
    world: &World,
    account: &Account,
    holding: &Holding,
    stated: StatedEnd,
) -> bool {
    let new_key = world.during(Stage::History).to;
    let mut confirmations = holding.confirmations.iter();
    account.is_held
        && holding.start() < new_key
        && confirmations.find(|at| new_key <= **at).is_some_and(|at| {
            *at <= account.erased_today && stated == StatedEnd::AtLeast(minute(*at))
        })
}

/// Returns whether the stated end is a lower bound at the first confirmation under the new
/// pseudonym key, and that is after the ordered period. The request need not name that pseudonym.
pub(crate) fn stops_after_window(
    world: &World,
    order: &Order,
    holding: &Holding,
    stated: StatedEnd,
) -> bool {
    let new_key = world.during(Stage::History).to;
    let repeated = holding.confirmations.iter().find(|at| new_key <= **at);
    holding.start() < new_key
        && repeated.is_some_and(|at| {
            order.window.to <= minute(*at) && stated == StatedEnd::AtLeast(minute(*at))
        })
}

/// Returns whether a holding's time on record ends as stated.
pub(crate) fn ends_so(
    world: &World,
    order: &Order,
    account: &Account,
    holding: &Holding,
    stated: StatedEnd,
) -> bool {
    // The reservation about a late undoing says that a number may have ended earlier.
    if world.may_lack_end(account, holding) && reaches(stated, holding) {
        return true;
    }

    if let Some(forged) = holding.forged_end.or(holding.forged_move).map(minute) {
        let StatedEnd::Doubtful {
            cause,
            at,
            ended_by: None,
            later_doubt,
        } = stated
        else {
            return false;
        };

        return match cause {
            Doubt::MayBeForged => holding.forged_end.is_some() && at == forged,
            Doubt::MayHaveMoved => holding.forged_move.is_some() && at == forged,
            Doubt::ConfirmedAgain => {
                // An answer gives the earliest doubtful ending, which need not be the thief's.
                let is_first_doubt = |doubt: Time| {
                    doubt == forged
                        || doubt < forged
                            && may_be_doubted(world, account, holding, Doubt::Unconfirmed, doubt)
                };
                later_doubt.is_some_and(is_first_doubt)
                    && may_be_doubted(world, account, holding, cause, at)
            }
            Doubt::Unconfirmed => {
                at <= forged && may_be_doubted(world, account, holding, cause, at)
            }
            Doubt::Unmatched => may_be_doubted(world, account, holding, cause, at),
        };
    }

    if stops_at_erased_record(world, account, holding, stated) {
        return true;
    }

    let mut later = account
        .holdings
        .iter()
        .filter(|later| later.start() > holding.start());
    let next = later.clone().next();

    // An answer states whole minutes, so it need not show a break within one.
    let resumed = later.find(|later| {
        (&later.number, later.place) == (&holding.number, holding.place)
            && minute(later.start()) == minute(holding.until())
    });
    if let Some(later) = resumed
        && (stated == StatedEnd::AtLeast(minute(holding.until()))
            || ends_so(world, order, account, later, stated))
    {
        return true;
    }

    let is_unprovable = world.proof_of_move(account, holding).is_none();
    match (holding.end, stated) {
        (
            _,
            StatedEnd::Doubtful {
                cause,
                at,
                ended_by,
                ..
            },
        ) => {
            ended_by.is_none_or(|end| minute(account.on_record_until(holding)) <= end)
                && may_be_doubted(world, account, holding, cause, at)
        }
        (End::Open | End::Unreported(_), StatedEnd::NotReported) => true,
        // Only the opened records show whether a number differs from the next.
        (End::Between(ended, _), StatedEnd::AtLeast(at))
            if next.is_some_and(|next| {
                (next.start(), next.place) == (ended, holding.place)
                    && !(next.overlaps(order.window) && world.must_keep_holding(account, next))
            }) =>
        {
            minute(ended) == at
        }
        // The vaults cannot always tell whether a number under the new pseudonym key is another
        // one.
        (End::Between(ended, _), StatedEnd::AtLeast(at)) => {
            let new_key = world.during(Stage::History).to;
            minute(ended) == at
                && (holding.start()..ended).contains(&new_key)
                && (next.is_some_and(|next| next.start() == ended)
                    || minute(holding.last_confirmation()) == at)
        }
        (End::Between(earliest, latest), StatedEnd::At(at)) => {
            (minute(earliest)..=latest).contains(&at)
        }
        (End::Moved(moved), StatedEnd::AtLeast(at)) if minute(moved) == at => true,
        // While the record of the move exists, the answer must give it in place of a later end.
        (End::Moved(moved), _) if is_unprovable || stated == StatedEnd::At(minute(moved)) => {
            match (account.report_after(holding), stated) {
                (Report::Nothing, StatedEnd::NotReported) => true,
                (Report::Deletion(deletion), StatedEnd::At(at)) => deletion.widened().contains(at),
                (Report::Confirmation(next), _) if next.number == holding.number => {
                    ends_so(world, order, account, next, stated)
                }
                (Report::Confirmation(next), StatedEnd::At(at) | StatedEnd::AtLeast(at)) => {
                    minute(next.start()) == at
                }
                _ => false,
            }
        }
        _ => false,
    }
}

/// Returns whether an answer may give this doubt about the minute `at` in place of a holding's end.
fn may_be_doubted(
    world: &World,
    account: &Account,
    holding: &Holding,
    cause: Doubt,
    at: Time,
) -> bool {
    let is_in = |times: &[Time]| times.iter().any(|time| minute(*time) == at);
    let is_end = minute(holding.until()) == at;

    // Once the record of a move is gone, any later report can seem to concern this holding.
    let is_after_move = matches!(holding.end, End::Moved(moved) if moved < at)
        && world.proof_of_move(account, holding).is_none();
    let mut holdings = account.holdings.iter();
    match cause {
        // An ending of a replaced number can seem to concern the next one, also while it waits.
        Doubt::Unconfirmed => {
            is_in(&account.endings_over_budget)
                && (is_end || is_after_move || is_in(&account.unmatched_reports))
        }
        Doubt::MayBeForged => {
            is_after_move && holdings.any(|other| other.forged_end.map(minute) == Some(at))
        }
        Doubt::MayHaveMoved => false,
        Doubt::Unmatched => {
            is_in(&account.unmatched_reports) || (is_after_move && account.has_ended_abroad(at))
        }
        // Nobody can tell whether a confirmation abroad in the same minute came before or after.
        Doubt::ConfirmedAgain => {
            holdings.any(|other| other.place != holding.place && is_in(&other.confirmations))
                && (is_end || is_after_move || is_in(&holding.confirmations))
        }
    }
}
