//! Checks the records that an answer discloses: that each is true, and that none is missing. They
//! come from `records.json` or from the tables of the letter.

use std::collections::BTreeSet;
use std::net::IpAddr;

use anyhow::{Context, Result};
use serde_json::Value;

use crate::orders::{Order, Target};
use crate::tally::{Class, Tally};
use crate::time::{self, Time, Window, iso, minute};
use crate::world::{Account, End, Holding, World};

/// What an answer says about the end of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StatedEnd {
    At(Time),
    AtLeast(Time),
    NotReported,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    Number {
        number: String,
        from: Time,
        end: StatedEnd,
    },
    Login {
        address: IpAddr,
        at: Time,
        port: Option<u16>,
        transport: String,
    },
}

/// A record as the answer states it.
#[derive(Clone, Debug)]
pub(crate) struct Record {
    pub(crate) account: String,
    pub(crate) fact: Fact,
    /// The answer's own words, for the report of a failure.
    pub(crate) text: String,
}

impl Record {
    pub(crate) fn from_json(record: &Value) -> Result<Self> {
        let text = |field: &str| {
            record[field]
                .as_str()
                .with_context(|| format!("no {field} in {record}"))
        };
        let time = |field: &str| time::parse(text(field)?);
        let fact = if record["kind"] == "phone" {
            let end = time("until")
                .map(StatedEnd::At)
                .or_else(|_| time("at_least_until").map(StatedEnd::AtLeast));
            Fact::Number {
                number: text("value")?.to_owned(),
                from: time("from")?,
                end: end.unwrap_or(StatedEnd::NotReported),
            }
        } else {
            Fact::Login {
                address: text("value")?.parse()?,
                at: time("at")?,
                port: record["port"].as_u64().map(u16::try_from).transpose()?,
                transport: text("transport")?.to_owned(),
            }
        };
        let words = ["value", "port", "at", "from", "until", "at_least_until"]
            .iter()
            .filter(|field| !record[**field].is_null());
        let words: Vec<String> = words
            .map(|field| format!("{field} {}", record[*field]))
            .collect();
        Ok(Self {
            account: text("account")?.to_owned(),
            fact,
            text: format!("records.json: {}", words.join(", ")),
        })
    }
}

/// Compares the answer to one order with the truth.
pub(crate) struct Judge<'a> {
    pub(crate) world: &'a World,
    pub(crate) order: &'a Order,
    /// When the backend sent the events.
    pub(crate) delivery: Window,
    pub(crate) tally: Tally,
}

impl Judge<'_> {
    fn report(&self, names: &[&str], text: &str) -> String {
        let histories: String = names
            .iter()
            .map(|name| self.world.history(name, self.order.window))
            .collect();
        format!("{text}\n  in the {}\n{histories}", self.order.describe())
    }

    /// Counts a statement about these accounts.
    pub(crate) fn check(&mut self, is_true: bool, class: Class, names: &[&str], text: &str) {
        self.tally.statements += 1;
        self.require(is_true, class, names, text);
    }

    pub(crate) fn require(&mut self, holds: bool, class: Class, names: &[&str], text: &str) {
        if !holds {
            let report = self.report(names, text);
            self.tally.faults.push((class, report));
        }
    }

    pub(crate) fn is_same(&self, name: &str, account: &Account) -> bool {
        self.world
            .account(name)
            .is_some_and(|named| named.name == account.name)
    }

    /// Returns the accounts that have anything to do with a target, for the report of a failure.
    pub(crate) fn involved(&self, target: &Target) -> Vec<String> {
        let subject = target.subject();
        let window = self.order.window.widened();
        let accounts = self.world.accounts.iter().filter(|account| {
            self.is_same(&subject, account)
                || account
                    .holdings
                    .iter()
                    .any(|holding| holding.number == subject)
                || account
                    .logins
                    .iter()
                    .any(|login| login.address.to_string() == subject && window.contains(login.at))
        });
        accounts.map(|account| account.name.clone()).collect()
    }

    pub(crate) fn check_target(
        &mut self,
        is_true: bool,
        class: Class,
        target: &Target,
        text: &str,
    ) {
        let names = self.involved(target);
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        self.check(is_true, class, &names, &format!("{text}, for {target:?}"));
    }

    /// Checks the statement that a number or an address of the order leads to an account.
    pub(crate) fn check_link(&mut self, subject: &str, name: &str) {
        let order = self.order;
        match order
            .targets
            .iter()
            .find(|target| target.subject() == subject)
        {
            Some(target) => {
                let is_true = order
                    .possible(self.world, target)
                    .iter()
                    .any(|account| self.is_same(name, account));
                self.check_target(
                    is_true,
                    Class::Person,
                    target,
                    &format!("the answer names {name}"),
                );
            }
            None => self.check(
                false,
                Class::Person,
                &[name],
                &format!("{name} was found by {subject}, which the order does not name"),
            ),
        }
    }

    /// Returns whether the provider must have records of this kind that the order covers.
    pub(crate) fn must_have(&self, account: &Account, place: &str, logins: bool) -> bool {
        let window = self.order.window;
        if logins {
            let mut logins = account.logins.iter();
            self.order.asks_for_logins
                && logins.any(|login| {
                    login.place == place
                        && window.contains(login.at)
                        && self.world.must_keep_login(account, login)
                })
        } else {
            let mut holdings = account.holdings.iter();
            holdings.any(|holding| {
                holding.place == place
                    && holding.overlaps(window)
                    && self.world.must_keep_holding(account, holding)
            })
        }
    }

    /// Checks all records of an answer. `links` has each number or address with the account that the
    /// answer names for it.
    pub(crate) fn check_records(&mut self, records: &[Record], links: &BTreeSet<(String, String)>) {
        let (world, order) = (self.world, self.order);
        for (subject, name) in links {
            self.check_link(subject, name);
        }
        let mut covered: Vec<&Account> = links
            .iter()
            .filter_map(|(_, name)| world.account(name))
            .collect();
        for target in &order.targets {
            let certain = order.certain(world, target);
            if !target.needs_search() {
                covered.extend(certain);
            } else if links
                .iter()
                .all(|(subject, _)| *subject != target.subject())
            {
                let names: Vec<&str> = certain
                    .iter()
                    .map(|account| account.name.as_str())
                    .collect();
                self.require(
                    names.is_empty(),
                    Class::Withheld,
                    &names,
                    &format!("nobody is named for {target:?}"),
                );
            }
        }
        covered.sort_by_key(|account| &account.name);
        covered.dedup_by_key(|account| &account.name);
        let mut false_numbers = Vec::new();
        for record in records {
            let account = covered
                .iter()
                .find(|account| self.is_same(&record.account, account));
            self.check(
                account.is_some(),
                Class::Person,
                &[&record.account],
                &format!(
                    "{} is not a person of the order; {}",
                    record.account, record.text
                ),
            );
            let faults = self.tally.faults.len();
            if let Some(account) = account {
                self.check_record(account, record);
            }
            if let Fact::Number { number, .. } = &record.fact
                && self.tally.faults.len() > faults
            {
                false_numbers.push(number.as_str());
            }
        }
        for account in covered {
            let facts: Vec<&Fact> = records
                .iter()
                .filter(|record| self.is_same(&record.account, account))
                .map(|record| &record.fact)
                .collect();
            self.require_all(account, &facts, &false_numbers);
        }
    }

    fn check_record(&mut self, account: &Account, record: &Record) {
        let (world, order) = (self.world, self.order);
        let (names, text) = (&[account.name.as_str()], &record.text);
        match &record.fact {
            Fact::Login {
                address,
                at,
                port,
                transport,
            } => {
                let login = account.logins.iter().find(|login| {
                    (login.address, login.at, login.port, login.transport)
                        == (*address, *at, *port, transport)
                });
                self.check(login.is_some(), Class::Value, names, text);
                // An order for numbers alone also gets the login by which it found the account.
                let is_ordered = login.is_none_or(|login| {
                    login.place == order.forum
                        && order.window.widened().contains(login.at)
                        && (order.asks_for_logins
                            || order
                                .targets
                                .iter()
                                .any(|target| target.subject() == address.to_string()))
                });
                self.require(is_ordered, Class::Excess, names, text);
            }
            Fact::Number { number, from, end } => {
                let holdings = &account.holdings;
                let mut fitting: Vec<usize> = (0..holdings.len())
                    .filter(|index| {
                        holdings[*index].number == *number && holdings[*index].place == order.forum
                    })
                    .collect();
                self.check(!fitting.is_empty(), Class::Value, names, text);
                if fitting.is_empty() {
                    return;
                }
                let starts = |index: &usize| {
                    world
                        .possible_starts(&holdings[*index])
                        .iter()
                        .any(|at| minute(*at) == *from)
                };
                let has_start = fitting.iter().any(starts);
                self.check(has_start, Class::Start, names, text);
                fitting.retain(|index| !has_start || starts(index));
                let class = if *end == StatedEnd::NotReported {
                    Class::NoEnd
                } else {
                    Class::End
                };
                self.check(
                    fitting
                        .iter()
                        .any(|index| ends_so(&holdings[*index..], *end)),
                    class,
                    names,
                    text,
                );
                let is_ordered = holdings.iter().any(|holding| {
                    holding.number == *number
                        && holding.place == order.forum
                        && holding.may_overlap(order.window)
                });
                self.require(is_ordered, Class::Excess, names, text);
            }
        }
    }

    /// Requires every record of an account that the order covers and the provider must have. A
    /// number that was stated falsely does not count as missing too.
    fn require_all(&mut self, account: &Account, facts: &[&Fact], false_numbers: &[&str]) {
        let (world, order) = (self.world, self.order);
        let names = &[account.name.as_str()];
        for holding in &account.holdings {
            let latest_start = world
                .possible_starts(holding)
                .last()
                .copied()
                .unwrap_or_default();
            let is_stated = facts.iter().any(|fact| match fact {
                Fact::Number { number, from, end }
                    if *number == holding.number && *from <= latest_start =>
                {
                    match end {
                        StatedEnd::At(until) | StatedEnd::AtLeast(until) => {
                            minute(holding.until()) <= *until
                        }
                        StatedEnd::NotReported => true,
                    }
                }
                _ => false,
            });
            let is_due = holding.place == order.forum
                && holding.overlaps(order.window)
                && world.must_keep_holding(account, holding);
            let text = format!(
                "the answer lacks {} from {}",
                holding.number,
                iso(holding.start())
            );
            self.require(
                is_stated || !is_due || false_numbers.contains(&holding.number.as_str()),
                Class::Withheld,
                names,
                &text,
            );
        }
        for login in account.logins.iter().filter(|_| order.asks_for_logins) {
            let is_stated = facts
                .iter()
                .any(|fact| matches!(fact, Fact::Login { at, .. } if *at == login.at));
            let is_due = login.place == order.forum
                && order.window.contains(login.at)
                && world.must_keep_login(account, login);
            self.require(
                is_stated || !is_due,
                Class::Withheld,
                names,
                &format!("the answer lacks the login of {}", iso(login.at)),
            );
        }
    }
}

/// Returns whether the first of these holdings ends as stated. If the account took the number to
/// another jurisdiction, the answer may say "at least until" the move, or give the number's real end.
fn ends_so(holdings: &[Holding], stated: StatedEnd) -> bool {
    match (holdings[0].end, stated) {
        (End::Open | End::Unreported(_), StatedEnd::NotReported) => true,
        (End::Between(earliest, latest), StatedEnd::At(at)) => {
            (minute(earliest)..=latest).contains(&at)
        }
        (End::Moved(moved), StatedEnd::AtLeast(at)) if minute(moved) == at => true,
        (End::Moved(_), _) => holdings.len() > 1 && ends_so(&holdings[1..], stated),
        _ => false,
    }
}
