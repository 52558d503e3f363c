//! The truth: which account had which number and used which address, and when. It also says which
//! of these facts the provider must still have. Nothing here depends on the order of delivery.

use std::net::IpAddr;

use crate::time::{DAY, Time, Window, iso, minute};

/// A jurisdiction.
pub(crate) type Place = &'static str;

/// DE keeps records for 180 days. Older ones may be gone, and the margin covers the run itself.
const KEPT_IN_DE: i64 = 178 * DAY;

/// How an account stopped having a number in one jurisdiction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum End {
    Open,
    /// It ended between these two times. They differ only for a deletion that states no time.
    Between(Time, Time),
    /// The account took the number to another jurisdiction, where its next holding begins. Without
    /// one, that jurisdiction refused a new number, and cannot tell whether it was the same.
    Moved(Time),
    /// Another account confirmed the number, and the backend reported nothing about this one.
    Unreported(Time),
}

/// An unbroken period in which an account had one number in one jurisdiction.
#[derive(Clone, Debug)]
pub(crate) struct Holding {
    pub(crate) number: String,
    pub(crate) place: Place,
    /// The first confirmation is the start.
    pub(crate) confirmations: Vec<Time>,
    pub(crate) end: End,
}

impl Holding {
    pub(crate) fn start(&self) -> Time {
        self.confirmations[0]
    }

    /// Returns the end that the provider was told.
    pub(crate) fn until(&self) -> Time {
        match self.end {
            End::Open | End::Unreported(_) => Time::MAX,
            End::Between(at, _) | End::Moved(at) => at,
        }
    }

    /// Returns the real end.
    pub(crate) fn lost_at(&self) -> Time {
        match self.end {
            End::Unreported(at) => at,
            _ => self.until(),
        }
    }

    pub(crate) fn overlaps(&self, window: Window) -> bool {
        self.start() < window.to && window.from < self.until()
    }

    /// Returns whether the holding and the window have a minute in common. Vaults know no seconds.
    pub(crate) fn may_overlap(&self, window: Window) -> bool {
        let latest_end = match self.end {
            End::Between(_, latest) => latest,
            _ => self.until(),
        };
        self.start() < window.widened().to && window.widened().from <= latest_end
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Login {
    pub(crate) address: IpAddr,
    pub(crate) port: Option<u16>,
    pub(crate) transport: &'static str,
    pub(crate) at: Time,
    pub(crate) place: Place,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Account {
    pub(crate) name: String,
    /// In the order of time.
    pub(crate) holdings: Vec<Holding>,
    pub(crate) logins: Vec<Login>,
    /// Records up to this time may have been erased, because no hold protected them.
    pub(crate) erased_until: Time,
    /// What the backend sent about the account, for the report of a failure.
    pub(crate) history: Vec<(Time, String)>,
}

impl Account {
    /// Returns a UUID in its other letter case, and any other name as it is.
    pub(crate) fn in_other_case(&self) -> String {
        match &self.name {
            name if name.len() != 36 => name.clone(),
            name if *name == name.to_lowercase() => name.to_uppercase(),
            name => name.to_lowercase(),
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct World {
    pub(crate) now: Time,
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

    pub(crate) fn is_past_retention(&self, place: Place, at: Time) -> bool {
        place == "DE" && at < self.now - KEPT_IN_DE
    }

    pub(crate) fn must_keep_holding(&self, account: &Account, holding: &Holding) -> bool {
        holding.start() > account.erased_until
            && !self.is_past_retention(holding.place, holding.until())
    }

    pub(crate) fn must_keep_login(&self, account: &Account, login: &Login) -> bool {
        login.at > account.erased_until && !self.is_past_retention(login.place, login.at)
    }

    /// Returns the confirmations that an answer may give as the start. That is the first one, or a
    /// later one if all before it are past their retention.
    pub(crate) fn possible_starts<'a>(&self, holding: &'a Holding) -> &'a [Time] {
        let later = holding.confirmations[1..].iter();
        let forgotten = later
            .take_while(|at| self.is_past_retention(holding.place, **at))
            .count();
        &holding.confirmations[..=forgotten]
    }

    /// Returns whether the records of `holding`'s jurisdiction show that another account had taken
    /// its number over by the minute before `at`.
    pub(crate) fn shows_takeover(&self, holding: &Holding, at: Time) -> bool {
        self.accounts.iter().any(|account| {
            account.holdings.iter().any(|next| {
                holding.end == End::Unreported(next.start())
                    && (&next.number, next.place) == (&holding.number, holding.place)
                    && self.must_keep_holding(account, next)
                    && minute(holding.confirmations[holding.confirmations.len() - 1])
                        < minute(next.start())
                    && self
                        .possible_starts(next)
                        .iter()
                        .all(|start| *start < minute(at))
            })
        })
    }

    /// Describes an account's events in the order of time. It leaves out logins outside `window`.
    pub(crate) fn history(&self, name: &str, window: Window) -> String {
        let Some(account) = self.account(name) else {
            return format!("    there is no account {name}\n");
        };
        let mut events = account.history.clone();
        events.retain(|(at, text)| !text.starts_with("login") || window.widened().contains(*at));
        events.sort();
        let lines = events
            .iter()
            .map(|(at, text)| format!("    {name} {} {text}\n", iso(*at)));
        lines.collect()
    }
}
