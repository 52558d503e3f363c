//! Checks the records that an answer discloses: that each is true, and that none is missing. They
//! come from `records.json` or from the tables of the letter.

use std::collections::BTreeSet;

use crate::clerk::Choices;
use crate::orders::{Order, Target};
use crate::record::{Doubt, Fact, Record, StatedEnd};
use crate::tally::{Class, Tally};
use crate::time::{Time, iso, minute};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, World};

/// Compares the answer to one order with the truth.
pub(crate) struct Judge<'a> {
    pub(crate) world: &'a World,
    pub(crate) order: &'a Order,
    pub(crate) choices: Choices,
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

    /// Returns whether the provider must have something that the order asks about a target.
    pub(crate) fn has_data(&self, target: &Target, place: &str) -> bool {
        let certain = self.order.certain(self.world, target);
        if target.needs_search() {
            place == self.order.forum && !certain.is_empty()
        } else {
            certain.iter().any(|account| {
                self.must_have(account, place, false) || self.must_have(account, place, true)
            })
        }
    }

    /// Checks all records of an answer. `links` has each number or address with the account that
    /// the answer names for it.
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
            if target.needs_search() {
                let is_named = links
                    .iter()
                    .any(|(subject, _)| *subject == target.subject());
                self.check_attribution(target, is_named);
            } else {
                covered.extend(order.certain(world, target));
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
            self.require_all(account, &facts, &false_numbers, links);
            self.require_two_users(account, records);
        }
    }

    /// Checks that a target names somebody if it must, and nobody by default if several people fit.
    fn check_attribution(&mut self, target: &Target, is_named: bool) {
        let (world, order) = (self.world, self.order);
        let certain = order.certain(world, target);
        let names: Vec<&str> = certain
            .iter()
            .map(|account| account.name.as_str())
            .collect();
        let choice = self.choices.get(&target.subject()).copied();
        if is_named {
            let text = format!("somebody is named by default for {target:?}");
            self.require(
                choice.unwrap_or(names.len() < 2),
                Class::Person,
                &names,
                &text,
            );
        } else {
            let may_stay_open = choice.is_some() && !order.is_clear(world, target);
            let text = format!("nobody is named for {target:?}");
            self.require(
                names.is_empty() || may_stay_open,
                Class::Withheld,
                &names,
                &text,
            );
        }
    }

    fn check_record(&mut self, account: &Account, record: &Record) {
        let (names, text) = (&[account.name.as_str()], &record.text);
        let stored = match &record.fact {
            Fact::Login { .. } => self.check_login(account, record),
            Fact::Number { .. } => self.check_number(account, record),
        };
        let is_marked_rightly =
            stored.is_none_or(|stage| record.may_be_forged == (stage == Stage::Theft));
        self.require(is_marked_rightly, Class::Forgery, names, text);
        for (deleted_at, is_later) in [(record.user.after, true), (record.user.until, false)] {
            if let Some(at) = deleted_at {
                let is_true = account.deletions.iter().any(|deletion| {
                    deletion.widened().contains(at)
                        && (record.fact.time() >= deletion.to) == is_later
                });
                self.check(is_true, Class::User, names, text);
            }
        }
    }

    /// Returns the stage in which the login was stored, if it exists.
    fn check_login(&mut self, account: &Account, record: &Record) -> Option<Stage> {
        let (order, names, text) = (self.order, &[account.name.as_str()], &record.text);
        let login = account.logins.iter().find(|login| {
            record.fact
                == Fact::Login {
                    address: login.address,
                    at: login.at,
                    clock_error: login.clock_error,
                    port: login.port,
                    transport: login.transport.to_owned(),
                    event: login.event.to_owned(),
                }
        });
        self.check(login.is_some(), Class::Value, names, text);
        let login = login?;
        // An order for numbers alone also gets the login by which it found the account.
        let mut subjects = order.targets.iter().map(Target::subject);
        let is_ordered = login.place == order.forum
            && order.window.widened().contains(login.at)
            && (order.asks_for_logins || subjects.any(|named| named == login.address.to_string()));
        self.require(is_ordered, Class::Excess, names, text);
        Some(login.stored)
    }

    /// Returns the stage in which the number was stored, if the account had it.
    fn check_number(&mut self, account: &Account, record: &Record) -> Option<Stage> {
        let (world, order) = (self.world, self.order);
        let (names, text) = (&[account.name.as_str()], &record.text);
        let Fact::Number {
            number,
            from,
            last_confirmed,
            end,
        } = &record.fact
        else {
            return None;
        };
        let holdings = &account.holdings;
        let own: Vec<usize> = (0..holdings.len())
            .filter(|index| holdings[*index].number == *number)
            .filter(|index| holdings[*index].place == order.forum)
            .collect();
        self.check(!own.is_empty(), Class::Value, names, text);
        let stored = holdings[*own.first()?].stored;
        let mut fitting = own.clone();
        fitting.retain(|index| {
            let starts = world.possible_starts(account, &holdings[*index]);
            starts.iter().any(|at| minute(*at) == *from)
        });
        let is_confirmed = own
            .iter()
            .any(|index| holdings[*index].confirmations.contains(last_confirmed));
        self.check(
            !fitting.is_empty() && is_confirmed,
            Class::Start,
            names,
            text,
        );
        if fitting.is_empty() {
            fitting.clone_from(&own);
        }
        // The reservation excuses no late start, and applies only across the new pseudonym key.
        if record.may_start_earlier {
            let new_key = world.during(Stage::History).to;
            let has_earlier = own.iter().any(|index| holdings[*index].start() < new_key);
            self.check(has_earlier && new_key <= *from, Class::Start, names, text);
        }
        if let Some(back) = record.unbroken_from {
            let mut abroad = holdings.iter().filter(|other| other.place != order.forum);
            let is_true = abroad.any(|other| {
                let mut times = other.confirmations.iter();
                times.any(|at| (*from..back).contains(at))
            });
            self.check(is_true, Class::Start, names, text);
            // The stated end is then that of the holding with which the account came back.
            fitting.clone_from(&own);
            fitting.retain(|index| {
                let holding = &holdings[*index];
                minute(holding.start()) <= back && holding.confirmations.contains(last_confirmed)
            });
        }
        let class = match end {
            StatedEnd::NotReported => Class::NoEnd,
            _ => Class::End,
        };
        let is_true = fitting.iter().any(|index| {
            ends_so(world, account, *index, *end)
                || stops_after_window(world, order, &holdings[*index], *end)
        });
        self.check(is_true, class, names, text);
        let is_named = order
            .targets
            .iter()
            .any(|target| !target.needs_search() && self.is_same(&target.subject(), account));
        let is_ordered = own.iter().map(|index| &holdings[*index]).any(|holding| {
            let has_left = world.provable_move(account, holding).is_some_and(|at| {
                minute(holding.last_confirmation()) < minute(at) && at < minute(order.window.from)
            });
            world.may_overlap(account, holding, order.window) && !(is_named && has_left)
                || order.ignores_end(world, holding)
        });
        self.require(is_ordered, Class::Excess, names, text);
        Some(stored)
    }

    /// Requires every record of an account that the order covers and the provider must have. A
    /// number that was stated falsely does not count as missing too.
    fn require_all(
        &mut self,
        account: &Account,
        facts: &[&Fact],
        false_numbers: &[&str],
        links: &BTreeSet<(String, String)>,
    ) {
        let (world, order) = (self.world, self.order);
        let names = &[account.name.as_str()];
        for holding in &account.holdings {
            let is_link = |(number, name): &(String, String)| {
                *number == holding.number && self.is_same(name, account)
            };
            let is_ended_late = order.ignores_end(world, holding)
                && holding.start() < order.window.to
                && links.iter().any(is_link);
            let is_due = holding.place == order.forum
                && (holding.overlaps(order.window) || is_ended_late)
                && world.must_keep_holding(account, holding);
            if !is_due || false_numbers.contains(&holding.number.as_str()) {
                continue;
            }
            let starts = world.possible_starts(account, holding);
            let stated_confirmation = facts
                .iter()
                .filter_map(|fact| match fact {
                    Fact::Number {
                        number,
                        from,
                        last_confirmed,
                        end,
                    } if *number == holding.number
                        && starts.iter().any(|start| from <= start)
                        && (reaches(*end, holding)
                            || stops_at_erased_record(world, account, holding, *end)
                            || stops_after_window(world, order, holding, *end)) =>
                    {
                        Some(*last_confirmed)
                    }
                    _ => None,
                })
                .max();
            let text = format!(
                "the answer lacks {} from {}",
                holding.number,
                iso(holding.start())
            );
            self.require(stated_confirmation.is_some(), Class::Withheld, names, &text);
            let kept = world.kept_confirmations(account, holding);
            let latest = kept.into_iter().rfind(|at| *at < order.window.to);
            if let Some((stated, latest)) = stated_confirmation.zip(latest) {
                let text = format!("the answer lacks the confirmation of {}", iso(latest));
                self.require(latest <= stated, Class::Withheld, names, &text);
            }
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

    /// Requires that records from both sides of a deletion read as those of two users.
    fn require_two_users(&mut self, account: &Account, records: &[Record]) {
        let mut own: Vec<&Record> = records.iter().collect();
        own.retain(|record| self.is_same(&record.account, account));
        for deletion in &account.deletions {
            let (earlier, later): (Vec<&Record>, Vec<&Record>) = own
                .iter()
                .partition(|record| record.fact.time() < deletion.to);
            let is_stated = earlier
                .iter()
                .all(|record| later.iter().all(|other| other.user != record.user));
            let text = format!("the answer lacks the deletion of {}", iso(deletion.from));
            self.require(is_stated, Class::Withheld, &[&account.name], &text);
        }
    }
}

/// Returns whether a period with the stated end can include a holding.
fn reaches(stated: StatedEnd, holding: &Holding) -> bool {
    match stated {
        StatedEnd::At(at) | StatedEnd::AtLeast(at) => minute(holding.until()) <= at,
        StatedEnd::NotReported => true,
        StatedEnd::Doubtful { at, .. } => minute(holding.start()) <= at,
    }
}

/// Returns whether the stated end is a lower bound at a confirmation under the new pseudonym key. A
/// hold can keep the earlier record while that one is erased, and the vaults cannot compare the two.
fn stops_at_erased_record(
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

/// Returns whether the stated end is a lower bound at the first confirmation under the new pseudonym
/// key, and that is after the ordered period. The request need not name that pseudonym.
fn stops_after_window(world: &World, order: &Order, holding: &Holding, stated: StatedEnd) -> bool {
    let new_key = world.during(Stage::History).to;
    let repeated = holding.confirmations.iter().find(|at| new_key <= **at);
    holding.start() < new_key
        && repeated.is_some_and(|at| {
            order.window.to <= minute(*at) && stated == StatedEnd::AtLeast(minute(*at))
        })
}

/// Returns whether the account's holding with this index ends as stated.
fn ends_so(world: &World, account: &Account, index: usize, stated: StatedEnd) -> bool {
    let holding = &account.holdings[index];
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
                later_doubt == Some(forged) && may_be_doubted(world, account, holding, cause, at)
            }
            Doubt::Unconfirmed => false,
        };
    }
    if stops_at_erased_record(world, account, holding, stated) {
        return true;
    }
    let next = account.holdings.get(index + 1);
    let has_same_number = next.is_some_and(|next| next.number == holding.number);
    // An answer states whole minutes, so it need not show a break within one.
    let resumed = (index + 1..account.holdings.len()).find(|later| {
        let later = &account.holdings[*later];
        (&later.number, later.place) == (&holding.number, holding.place)
            && minute(later.start()) == minute(holding.until())
    });
    if let Some(later) = resumed
        && (stated == StatedEnd::AtLeast(minute(holding.until()))
            || ends_so(world, account, later, stated))
    {
        return true;
    }
    let is_unprovable = world.provable_move(account, holding).is_none();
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
            ended_by.is_none_or(|end| minute(holding.lost_at()) <= end)
                && may_be_doubted(world, account, holding, cause, at)
        }
        (End::Open | End::Unreported(_), StatedEnd::NotReported) => true,
        // The vaults cannot always tell whether a number under the new pseudonym key is another one.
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
        // Once the record of the move is gone, the answer has only this jurisdiction's reports.
        (End::Moved(_), StatedEnd::NotReported) => is_unprovable,
        (End::Moved(moved), StatedEnd::At(at) | StatedEnd::AtLeast(at)) if is_unprovable => {
            minute(moved) <= at
        }
        (End::Moved(moved), StatedEnd::AtLeast(at)) => minute(moved) == at,
        (End::Moved(moved), StatedEnd::At(at)) if !has_same_number => minute(moved) == at,
        (End::Moved(_), StatedEnd::At(_)) => ends_so(world, account, index + 1, stated),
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
        && world.provable_move(account, holding).is_none();
    let mut holdings = account.holdings.iter();
    match cause {
        Doubt::Unconfirmed => is_in(&account.endings_over_budget) && (is_end || is_after_move),
        Doubt::MayBeForged => {
            is_after_move && holdings.any(|other| other.forged_end.map(minute) == Some(at))
        }
        Doubt::MayHaveMoved => false,
        // Nobody can tell whether a confirmation abroad in the same minute came before or after.
        Doubt::ConfirmedAgain => {
            holdings.any(|other| other.place != holding.place && is_in(&other.confirmations))
                && (is_end || is_after_move || is_in(&holding.confirmations))
        }
    }
}
