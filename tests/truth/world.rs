//! The truth: which account had which number and used which address, and when. It also says which
//! of these facts the provider must still have. Nothing here depends on the order of delivery.

use std::net::IpAddr;

use crate::retraction::Retraction;
use crate::time::{DAY, Time, Window, iso, minute};
use crate::timeline::Stage;

/// A jurisdiction.
pub(crate) type Place = &'static str;

/// Every policy of a development cluster keeps a login for this long, and a number for this long after its end.
pub(crate) const RETENTION: i64 = 180 * DAY;

/// How an account stopped having a number in one jurisdiction. It may keep the number after a move.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum End {
    #[default]
    Open,
    /// It ended between these two times. They differ only for a deletion that states no time.
    Between(Time, Time),
    /// The account confirmed the same or another number in another jurisdiction, where its next
    /// holding begins. The backend did not tell this jurisdiction.
    Moved(Time),
    /// Another account confirmed the number, and the backend reported nothing about this one.
    Unreported(Time),
}

/// An unbroken period in which an account had one number in one jurisdiction.
#[derive(Clone, Debug, Default)]
pub(crate) struct Holding {
    pub(crate) number: String,
    pub(crate) place: Place,
    /// The first confirmation is the start.
    pub(crate) confirmations: Vec<Time>,
    pub(crate) end: End,
    /// The stage by which the provider has been told. A holding of [`Stage::Theft`] is invented.
    pub(crate) stored: Stage,
    /// The time at which the number ended or was replaced, according to the thief.
    pub(crate) forged_end: Option<Time>,
    /// The time at which the account confirmed a number abroad, according to the thief.
    pub(crate) forged_move: Option<Time>,
    /// Whether the provider was told of the end only in [`Stage::Late`].
    pub(crate) has_late_end: bool,
    /// Whether that was days after the provider had been told of the last confirmation.
    pub(crate) has_separate_end: bool,
}

impl Holding {
    pub(crate) fn new(number: &str, place: Place, at: Time, stored: Stage) -> Self {
        Self {
            number: number.to_owned(),
            place,
            confirmations: vec![at],
            stored,
            ..Self::default()
        }
    }

    pub(crate) fn start(&self) -> Time {
        self.confirmations[0]
    }

    pub(crate) fn last_confirmation(&self) -> Time {
        self.confirmations[self.confirmations.len() - 1]
    }

    /// Returns the end that the provider was told.
    pub(crate) fn until(&self) -> Time {
        match self.end {
            End::Open | End::Unreported(_) => Time::MAX,
            End::Between(at, _) | End::Moved(at) => at,
        }
    }

    /// Returns the time from which the retention counts. An end that is reported days after the
    /// number was stored hides nothing for a week, however far back it is dated.
    pub(crate) fn retention_start(&self) -> Time {
        if self.has_separate_end {
            return Time::MAX;
        }
        self.until()
    }

    pub(crate) fn is_open(&self) -> bool {
        self.end == End::Open
    }

    /// Returns the real end.
    pub(crate) fn lost_at(&self) -> Time {
        match self.end {
            End::Unreported(at) => at,
            _ => self.until(),
        }
    }

    /// Returns whether the account moved in a minute between its last confirmation and the window,
    /// and the backend did not tell this jurisdiction.
    pub(crate) fn has_moved_before(&self, window: Window) -> bool {
        matches!(self.end, End::Moved(at)
            if minute(self.last_confirmation()) < minute(at) && at < minute(window.from))
    }

    /// Returns whether an answer about the window must count the holding, if it is still stored.
    pub(crate) fn overlaps(&self, window: Window) -> bool {
        self.start() < window.to && window.from < self.until()
    }
}

/// One use of an address by an account.
#[derive(Clone, Debug)]
pub(crate) struct Login {
    pub(crate) address: IpAddr,
    pub(crate) port: Option<u16>,
    pub(crate) transport: &'static str,
    /// `login`, `session`, `message` or `unknown`.
    pub(crate) event: &'static str,
    pub(crate) at: Time,
    /// How many seconds the backend's clock may have been wrong.
    pub(crate) clock_error: i64,
    pub(crate) place: Place,
    /// The stage in which the provider was told. A login of [`Stage::Theft`] is invented.
    pub(crate) stored: Stage,
}

/// An event that can end a number in a jurisdiction that was not told of the account's move.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Report<'a> {
    Deletion(Window),
    /// The account has come back, with the same number or another one.
    Confirmation(&'a Holding),
    Nothing,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    pub(crate) name: String,
    /// Whether the backend writes the id of the logins in the other letter case.
    pub(crate) has_two_spellings: bool,
    /// Whether its numbers come through `POST /v1/numbers`.
    pub(crate) sends_rows: bool,
    /// In the order of time.
    pub(crate) holdings: Vec<Holding>,
    pub(crate) logins: Vec<Login>,
    /// When a user of this id deleted the account.
    pub(crate) deletions: Vec<Window>,
    /// Records up to this time may have been erased before any hold was placed.
    pub(crate) erased_until: Time,
    /// Whether a hold protects the records in DE from before [`Stage::History`].
    pub(crate) is_held: bool,
    /// Records up to this time may have been erased later, unless the hold protects them.
    pub(crate) erased_today: Time,
    /// The times of the endings that the backend sent after the day's budget was used up.
    pub(crate) endings_over_budget: Vec<Time>,
    /// The times of the reports that the vaults cannot match with a number. Beside one,
    /// these are refused confirmations and endings of a replaced number. Others are an ending for
    /// a later country, and one that names a record which is gone.
    pub(crate) unmatched_reports: Vec<Time>,
    /// The times of the earlier events that the backend sent again in [`Stage::Late`]. The vaults
    /// store such a copy if the original is retracted.
    pub(crate) sent_again: Vec<Time>,
    /// What the backend sent about the account, for the report of a failure.
    pub(crate) history: Vec<(Time, String)>,
}

impl Account {
    /// Returns whether a number ended in the minute `at`, after the account had one in another
    /// jurisdiction. If the record of that move is gone, the ending can seem to concern that one.
    pub(crate) fn has_ended_abroad(&self, at: Time) -> bool {
        self.holdings.iter().any(|ended| {
            let has_moved = |other: &Holding| other.place != ended.place && other.start() < at;
            minute(ended.until()) == at && self.holdings.iter().any(has_moved)
        })
    }

    /// Returns whether an ending of this time is about a number that was replaced before it.
    pub(crate) fn is_after_change(&self, ending: Time) -> bool {
        self.holdings
            .iter()
            .all(|holding| holding.end != End::Between(ending, ending))
    }

    /// Returns a UUID in its other letter case, and any other name as it is.
    pub(crate) fn in_other_case(&self) -> String {
        match &self.name {
            name if name.len() != 36 => name.clone(),
            name if *name == name.to_lowercase() => name.to_uppercase(),
            name => name.to_lowercase(),
        }
    }

    /// Returns the id under which the backend sends the logins, or else the other events.
    pub(crate) fn spelling(&self, logins: bool) -> String {
        if logins && self.has_two_spellings {
            return self.in_other_case();
        }
        self.name.clone()
    }

    /// Returns the next thing that a holding's jurisdiction heard after a move of which it was not
    /// told.
    pub(crate) fn report_after(&self, holding: &Holding) -> Report<'_> {
        let next = self
            .holdings
            .iter()
            .find(|next| next.place == holding.place && next.start() > holding.start());
        let deletion = self.deletions.iter().find(|deletion| {
            holding.start() < deletion.to && next.is_none_or(|next| deletion.from < next.start())
        });
        match (deletion, next) {
            (Some(deletion), _) => Report::Deletion(*deletion),
            (None, Some(next)) => Report::Confirmation(next),
            (None, None) => Report::Nothing,
        }
    }

    /// Returns the earliest time at which a holding's number can have left its jurisdiction's
    /// records.
    pub(crate) fn on_record_until(&self, holding: &Holding) -> Time {
        match (holding.end, self.report_after(holding)) {
            (End::Moved(_), Report::Deletion(deletion)) => deletion.from,
            (End::Moved(_), Report::Confirmation(next)) if next.number == holding.number => {
                self.on_record_until(next)
            }
            (End::Moved(_), Report::Confirmation(next)) => next.start(),
            (End::Moved(_), Report::Nothing) => Time::MAX,
            _ => holding.until(),
        }
    }

    pub(crate) fn current(&self) -> Option<&Holding> {
        self.holdings.last().filter(|holding| holding.is_open())
    }

    pub(crate) fn current_mut(&mut self) -> Option<&mut Holding> {
        self.holdings.last_mut().filter(|holding| holding.is_open())
    }

    /// Returns whether the holding's ending may still wait for its confirmation.
    pub(crate) fn may_be_unconfirmed(&self, holding: &Holding) -> bool {
        self.endings_over_budget.contains(&holding.until())
    }

    /// Returns whether a report that the vaults cannot rely on lies between the minute `start` and
    /// the last confirmation of these holdings before it.
    pub(crate) fn follows_doubtful_report(&self, holdings: &[&Holding], start: Time) -> bool {
        let previous = holdings
            .iter()
            .flat_map(|holding| &holding.confirmations)
            .filter(|at| **at < start)
            .max();
        let mut reports = self
            .unmatched_reports
            .iter()
            .chain(&self.endings_over_budget);
        previous.is_some_and(|previous| reports.any(|at| (*previous..start).contains(at)))
    }
}

#[derive(Clone, Debug)]
pub(crate) struct World {
    /// The start of [`Stage::Present`].
    pub(crate) now: Time,
    /// The days that pass between [`Stage::Late`] and [`Stage::Theft`].
    pub(crate) pause: i64,
    /// Whether FR has the European policy of DE, with its searches, and answers German courts.
    /// Otherwise FR answers only French courts, and keeps its records without a limit.
    pub(crate) searches_abroad: bool,
    /// Whether the vaults have a jurisdiction that the edge does not serve yet.
    pub(crate) awaits_country: bool,
    /// When all vaults lost their disks, if they were restored from their backups.
    pub(crate) lost_at: Option<Time>,
    /// The retractions of wrong records, and those that were undone.
    pub(crate) retractions: Vec<Retraction>,
    pub(crate) accounts: Vec<Account>,
}

impl World {
    pub(crate) fn account(&self, name: &str) -> Option<&Account> {
        // Both spellings of a UUID are one account. The other names never differ only in case.
        let is_uuid = name.len() == 36;
        self.accounts.iter().find(|account| {
            account.name == name || is_uuid && account.name.eq_ignore_ascii_case(name)
        })
    }

    pub(crate) fn is_restored(&self) -> bool {
        self.lost_at.is_some()
    }

    pub(crate) fn during(&self, stage: Stage) -> Window {
        stage.window(self.now, self.pause)
    }

    /// Returns whether a record whose age counts from `at` may be too old by the end of a stage.
    pub(crate) fn is_past_retention(&self, at: Time, stage: Stage) -> bool {
        at < self.during(stage).to - RETENTION
    }

    fn is_held(&self, account: &Account, place: Place, at: Time) -> bool {
        account.is_held && place == "DE" && at < self.during(Stage::History).from
    }

    /// Returns whether a mistaken retraction may have deleted a login or a number of the time `at`,
    /// if that was stored before [`Stage::Late`].
    fn may_be_deleted(&self, account: &Account, place: Place, is_login: bool, at: Time) -> bool {
        let mut late = self
            .retractions
            .iter()
            .filter(|retraction| retraction.is_undone_late());
        !self.is_held(account, place, at)
            && late.any(|retraction| retraction.covers(account, place, is_login, at))
    }

    /// Returns whether a mistaken retraction may have deleted one of a holding's confirmations.
    fn may_lack_confirmation(&self, account: &Account, holding: &Holding, at: Time) -> bool {
        holding.stored < Stage::Late && self.may_be_deleted(account, holding.place, false, at)
    }

    /// Returns whether a login or a number was sent again while a mistake had retracted it. The
    /// vaults have then stored a copy in [`Stage::Late`], which stays after the undoing.
    pub(crate) fn may_have_copy(
        &self,
        account: &Account,
        place: Place,
        is_login: bool,
        at: Time,
    ) -> bool {
        let mut mistakes = self
            .retractions
            .iter()
            .filter(|retraction| retraction.undone_at.is_some());
        account.sent_again.contains(&at)
            && mistakes.any(|mistake| mistake.covers(account, place, is_login, at))
    }

    /// Returns whether a copy from [`Stage::Late`] may be all that is left of a login or a number.
    pub(crate) fn may_be_copy(
        &self,
        account: &Account,
        place: Place,
        is_login: bool,
        at: Time,
    ) -> bool {
        account.sent_again.contains(&at) && self.may_be_deleted(account, place, is_login, at)
    }

    /// Returns whether such a retraction may have deleted the confirmation that ended a holding.
    pub(crate) fn may_lack_end(&self, account: &Account, holding: &Holding) -> bool {
        account.holdings.iter().any(|next| {
            (next.place, next.start()) == (holding.place, account.on_record_until(holding))
                && self.may_lack_confirmation(account, next, next.start())
        })
    }

    /// Returns whether the provider must have a record of the time `at` when the orders arrive. Its
    /// age counts from `until`.
    fn must_keep(&self, account: &Account, place: Place, at: Time, until: Time) -> bool {
        let is_held = self.is_held(account, place, at);
        let tested = if is_held {
            Stage::History
        } else {
            Stage::Orders
        };
        at > account.erased_until
            && (is_held || at > account.erased_today)
            && !self.is_past_retention(until, tested)
    }

    pub(crate) fn must_keep_holding(&self, account: &Account, holding: &Holding) -> bool {
        holding.stored != Stage::Theft
            && !self.may_lack_confirmation(account, holding, holding.start())
            && self.must_keep(
                account,
                holding.place,
                holding.start(),
                holding.retention_start(),
            )
    }

    pub(crate) fn must_keep_login(&self, account: &Account, login: &Login) -> bool {
        login.stored != Stage::Theft
            && self.must_keep(account, login.place, login.at, login.at)
            && !self.may_lack_login(account, login)
    }

    /// Returns whether a mistaken retraction, and nothing else, may have deleted a login.
    pub(crate) fn may_lack_login(&self, account: &Account, login: &Login) -> bool {
        login.stored < Stage::Late
            && self.must_keep(account, login.place, login.at, login.at)
            && self.may_be_deleted(account, login.place, true, login.at)
    }

    /// Returns the confirmations that the provider must have. Each is in force until the next.
    pub(crate) fn kept_confirmations(&self, account: &Account, holding: &Holding) -> Vec<Time> {
        let times = holding.confirmations.iter().copied();
        let ends = times.clone().skip(1).chain([holding.until()]);
        times
            .zip(ends)
            .filter(|(at, until)| self.must_keep(account, holding.place, *at, *until))
            .map(|(at, _)| at)
            .filter(|at| !self.may_lack_confirmation(account, holding, *at))
            .collect()
    }

    /// Returns the confirmations that an answer may give as the start. That is the first one, or a
    /// later one if all before it may be gone.
    pub(crate) fn possible_starts(&self, account: &Account, holding: &Holding) -> Vec<Time> {
        let kept = self.kept_confirmations(account, holding);
        let latest = kept.first().copied().unwrap_or(Time::MAX);
        let times = holding.confirmations.iter().copied();
        times.filter(|at| *at <= latest).collect()
    }

    /// Returns the holding with which the account moved away from this one, if the other
    /// jurisdiction must still have the record of that.
    pub(crate) fn proof_of_move<'a>(
        &self,
        account: &'a Account,
        holding: &Holding,
    ) -> Option<&'a Holding> {
        let End::Moved(at) = holding.end else {
            return None;
        };
        account
            .holdings
            .iter()
            .find(|next| self.kept_confirmations(account, next).contains(&at))
    }

    /// Returns whether a holding's jurisdiction may count it as in force in a minute of the window.
    /// Vaults know no seconds, and neither a move nor an unconfirmed ending ends a number there.
    pub(crate) fn may_overlap(&self, account: &Account, holding: &Holding, window: Window) -> bool {
        let latest_end = match (holding.end, account.report_after(holding)) {
            _ if self.may_lack_end(account, holding) => Time::MAX,
            (End::Between(_, latest), _) if !account.may_be_unconfirmed(holding) => latest,
            (End::Moved(_), Report::Deletion(deletion)) => deletion.to,
            (End::Moved(_), Report::Confirmation(next)) => next.start(),
            _ => Time::MAX,
        };
        holding.start() < window.widened().to && window.widened().from <= latest_end
    }

    /// Returns whether the records that were stored in `searched` before `known_at` show that
    /// another holding had taken this one's number over by the minute before `at`.
    pub(crate) fn shows_takeover(
        &self,
        holding: &Holding,
        searched: &[Place],
        at: Time,
        known_at: Time,
    ) -> bool {
        self.accounts.iter().any(|account| {
            account.holdings.iter().any(|next| {
                next.number == holding.number
                    && searched.contains(&next.place)
                    && self.must_keep_holding(account, next)
                    && self.during(next.stored).to < known_at
                    && minute(holding.last_confirmation()) < minute(next.start())
                    && self
                        .possible_starts(account, next)
                        .iter()
                        .all(|start| *start < minute(at))
            })
        })
    }

    /// Describes an account's events in the order of time. It leaves out logins outside `windows`.
    pub(crate) fn history(&self, name: &str, windows: &[Window]) -> String {
        let Some(account) = self.account(name) else {
            return format!("    there is no account {name}\n");
        };
        let mut events = account.history.clone();
        let is_shown = |at: Time| windows.iter().any(|window| window.widened().contains(at));
        events.retain(|(at, text)| !text.starts_with("uses") || is_shown(*at));
        events.sort();
        let lines = events
            .iter()
            .map(|(at, text)| format!("    {name} {} {text}\n", iso(*at)));
        lines.collect()
    }
}
