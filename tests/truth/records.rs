//! Checks the records that an answer discloses: that each is true, and that none is missing. They
//! come from `records.json` or from the tables of the letter.

use std::collections::BTreeSet;

use crate::clerk::Choices;
use crate::ends::{ends_so, reaches, stops_after_window, stops_at_erased_record};
use crate::orders::{Candidate, Order, Target};
use crate::record::{Doubt, Fact, Record, StatedEnd};
use crate::tally::{Case, Class, Limit, Tally};
use crate::time::{Window, iso, minute};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Place, World};

/// A number or an address of the order, an account that the answer names for it, and the
/// jurisdiction.
pub(crate) type Links = BTreeSet<(String, String, Place)>;

/// Compares the answer to one order with the truth.
pub(crate) struct Judge<'a> {
    pub(crate) world: &'a World,
    pub(crate) order: &'a Order,
    pub(crate) choices: Choices,
    pub(crate) tally: Tally,
}

impl Judge<'_> {
    fn report(&self, names: &[&str], text: &str) -> String {
        let mut windows: Vec<Window> = self
            .order
            .targets
            .iter()
            .map(|target| self.order.window_of(target))
            .collect();
        windows.push(self.order.login_window(self.world));
        let histories: String = names
            .iter()
            .map(|name| self.world.history(name, &windows))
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

    /// Counts a wrong result that the manual admits.
    fn admit(&mut self, limit: Limit, about: &str) {
        let key = format!("{} {about}", self.order.reference);
        self.tally.limits.insert((limit, key));
    }

    pub(crate) fn meet(&mut self, case: Case, about: &str) {
        let key = format!("{} {about}", self.order.reference);
        self.tally.cases.insert((case, key));
    }

    /// Removes the mark that the end of a number must have after a restore, and only then.
    pub(crate) fn without_mark_of_loss(&mut self, end: &str) -> String {
        const MARK: &str = " (uncertain)";
        let is_true = end.ends_with(MARK) == self.world.is_restored();
        self.check(is_true, Class::End, &[], &format!("a number ends `{end}`"));
        end.replace(MARK, "")
    }

    pub(crate) fn is_same(&self, name: &str, account: &Account) -> bool {
        self.world
            .account(name)
            .is_some_and(|named| named.name == account.name)
    }

    /// Returns the accounts that have anything to do with a target, for the report of a failure.
    pub(crate) fn involved(&self, target: &Target) -> Vec<String> {
        let subject = target.subject();
        let window = self.order.window_of(target).widened();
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

    /// Checks the statement that a target leads to an account in a jurisdiction.
    pub(crate) fn check_link(&mut self, subject: &str, name: &str, place: Place) {
        let world = self.world;
        let order = self.order;
        let Some(target) = order
            .targets
            .iter()
            .find(|target| target.subject() == subject)
        else {
            let text = format!("{name} was found by {subject}, which the order does not name");
            return self.check(false, Class::Person, &[name], &text);
        };

        let named = order
            .possible(world, target)
            .into_iter()
            .find(|(account, at)| *at == place && self.is_same(name, account));
        let is_true = named.is_some_and(|(account, _)| match target {
            Target::Number(number) => self.is_in_force(account, number, place, Limit::FormerHolder),
            _ => true,
        });

        let text = format!("the answer names {name} in {place}");
        self.check_target(is_true, Class::Person, target, &text);
        if order.is_current && matches!(target, Target::Address { .. }) {
            self.meet(Case::AddressWithoutPeriod, subject);
        }
    }

    /// Returns whether an answer may count an account's number as in force in the order's period.
    /// If it may only because the record of a move is gone, that counts as `limit`.
    fn is_in_force(&mut self, account: &Account, number: &str, place: Place, limit: Limit) -> bool {
        let world = self.world;
        let order = self.order;
        let mut is_forgotten = false;
        for holding in &account.holdings {
            if (holding.number.as_str(), holding.place) != (number, place) {
                continue;
            }
            if order.ignores_end(world, holding) {
                return true;
            }
            if !world.may_overlap(account, holding, order.window) {
                continue;
            }

            match world.proof_of_move(account, holding) {
                _ if !holding.has_moved_before(order.window) => return true,
                // A record from after the order does not rule out an account that a search found.
                Some(proof) if order.doubts(world, proof.stored) && !order.names(account) => {
                    return true;
                }
                Some(_) => {}
                None => is_forgotten = true,
            }
        }

        if is_forgotten {
            self.admit(limit, number);
        }

        is_forgotten
    }

    /// Returns whether the provider must have records of this kind that the order covers.
    pub(crate) fn must_have(&self, account: &Account, place: &str, logins: bool) -> bool {
        let world = self.world;
        let order = self.order;
        if logins {
            account.logins.iter().any(|login| {
                login.place == place
                    && order.covers(world, account, login)
                    && order.later_logins(world, account, login).is_empty()
            })
        } else {
            account.holdings.iter().any(|holding| {
                holding.place == place
                    && holding.overlaps(order.window)
                    && world.must_keep_holding(account, holding)
            })
        }
    }

    /// Returns whether an answer may say that the account with this name has no records of a kind.
    pub(crate) fn may_deny(&mut self, name: &str, place: Place, logins: bool) -> bool {
        self.world.account(name).is_none_or(|account| {
            !self.must_have(account, place, logins) || self.is_other_case(account, &[name], logins)
        })
    }

    /// Returns whether a search found an account only under `names`, and its records of a kind are
    /// stored under the other letter case. Their absence then counts as a limit.
    fn is_other_case(&mut self, account: &Account, names: &[&str], logins: bool) -> bool {
        let is_missed = account.has_two_spellings
            && !self.order.names(account)
            && !names.contains(&account.spelling(logins).as_str());
        if is_missed {
            self.admit(Limit::OtherLetterCase, &account.name);
        }
        is_missed
    }

    /// Returns whether a jurisdiction must have something that the order asks about a target.
    pub(crate) fn has_data(&self, target: &Target, place: &str) -> bool {
        self.order
            .certain(self.world, target)
            .into_iter()
            .any(|(account, at)| match target {
                Target::Account(_) => {
                    self.must_have(account, place, false) || self.must_have(account, place, true)
                }
                _ => at == place,
            })
    }

    /// Checks all records of an answer that covers these jurisdictions.
    pub(crate) fn check_records(&mut self, records: &[Record], links: &Links, places: &[Place]) {
        let world = self.world;
        let order = self.order;
        for (subject, name, place) in links {
            self.check_link(subject, name, place);
        }

        let mut covered: Vec<Candidate<'_>> = links
            .iter()
            .filter_map(|(_, name, place)| Some((world.account(name)?, *place)))
            .collect();
        for target in &order.targets {
            if target.needs_search() {
                self.check_attribution(target, links, places);
            } else {
                covered.extend(order.certain(world, target));
            }
        }

        covered.retain(|(_, place)| places.contains(place));
        covered.sort_by_key(|(account, place)| (&account.name, *place));
        covered.dedup_by_key(|(account, place)| (&account.name, *place));

        let mut false_numbers = Vec::new();
        for record in records {
            let account = covered.iter().find(|(account, place)| {
                *place == record.place && self.is_same(&record.account, account)
            });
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
            if let Some((account, _)) = account {
                self.check_record(account, record);
            }
            if let Fact::Number { number, .. } = &record.fact
                && self.tally.faults.len() > faults
            {
                false_numbers.push(number.as_str());
            }
        }

        for (account, place) in covered {
            let mut own: Vec<&Record> = records.iter().collect();
            own.retain(|record| self.is_same(&record.account, account));
            let mut found = links.clone();
            found.retain(|(_, name, at)| *at == place && self.is_same(name, account));
            self.require_logins((account, place), &own, &found, places);
            own.retain(|record| record.place == place);
            self.require_numbers((account, place), &own, &found, &false_numbers);
            self.require_two_users(account, &own);
            self.require_earlier_owner(account, &own);
        }
    }

    /// Checks that a target names whom it must, and nobody by default if several people fit.
    fn check_attribution(&mut self, target: &Target, links: &Links, places: &[Place]) {
        let world = self.world;
        let order = self.order;
        let subject = target.subject();
        let certain = order.certain(world, target);
        let names: Vec<&str> = certain
            .iter()
            .map(|(account, _)| account.name.as_str())
            .collect();

        let choice = self.choices.get(&subject).copied();
        let named = links.iter().filter(|(other, ..)| *other == subject);
        if named.clone().next().is_some() {
            let text = format!("somebody is named by default for {target:?}");
            let is_allowed = choice.unwrap_or(!order.is_shared(world, target));
            self.require(is_allowed, Class::Person, &names, &text);
        }

        let is_complete = certain.iter().all(|(account, place)| {
            !places.contains(place)
                || named
                    .clone()
                    .any(|(_, name, at)| at == place && self.is_same(name, account))
        });

        let may_stay_open = choice.is_some() && !order.is_clear(world, target);
        let text = format!("an account is not named for {target:?}");
        self.require(is_complete || may_stay_open, Class::Withheld, &names, &text);
        if order.is_in_two_places(world, target) {
            self.meet(Case::TwoJurisdictions, &subject);
        }
    }

    fn check_record(&mut self, account: &Account, record: &Record) {
        let names = &[account.name.as_str()];
        let text = &record.text;
        let stored = match &record.fact {
            Fact::Login { .. } => self.check_login(account, record),
            Fact::Number { .. } => self.check_number(account, record),
        };

        let is_marked_rightly =
            stored.is_none_or(|stage| record.may_be_forged == (stage == Stage::Theft));
        self.require(is_marked_rightly, Class::Forgery, names, text);

        if let Some(stored) = stored {
            self.meet_retraction_cases(account, record, stored);
        }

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

    /// Notes what a true record shows about repetitions and undoings.
    fn meet_retraction_cases(&mut self, account: &Account, record: &Record, stored: Stage) {
        let order = self.order;
        if order.is_repeated {
            self.meet(Case::Repetition, "");
        }

        let has_changed = account
            .current()
            .is_some_and(|now| order.window.to < now.start());
        if order.is_repeated && order.is_current && has_changed {
            self.meet(Case::FirstTimeKept, &account.name);
        }

        let at = record.fact.time();
        for retraction in &self.world.retractions {
            let is_undone = retraction.undone_at.is_some()
                && stored < Stage::Late
                && retraction.covers(account, record.place, record.fact.is_login(), at);
            if is_undone && !retraction.is_undone_late() {
                self.meet(Case::UndoneEarly, "");
            } else if is_undone && account.is_held {
                self.meet(Case::HeldThroughRetraction, &account.name);
            }
        }
    }

    /// Returns the stage in which the login was stored, if it exists.
    fn check_login(&mut self, account: &Account, record: &Record) -> Option<Stage> {
        let world = self.world;
        let order = self.order;
        let names = &[account.name.as_str()];
        let text = &record.text;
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
        let is_link = order.targets.iter().any(|target| {
            target.subject() == login.address.to_string()
                && order.window_of(target).widened().contains(login.at)
        });

        let mut later = order.later_logins(world, account, login).into_iter();
        let is_asked = order.asks_for_logins
            && order.login_window(world).widened().contains(login.at)
            && !later.any(|later| world.must_keep_login(account, later));
        let is_ordered = login.place == record.place && (is_asked || is_link);

        if account.is_held
            && login.stored == Stage::Present
            && login.at < world.during(Stage::History).from
        {
            self.meet(Case::OvertakenLogin, &account.name);
        }

        if order.last_address.is_some() {
            self.meet(Case::LastAddress, &account.name);
            if account.logins.iter().any(|newer| {
                !order.places.contains(&newer.place)
                    && minute(login.at) < minute(newer.at)
                    && order.covers(world, account, newer)
            }) {
                self.meet(Case::NewerAddressOutOfReach, &account.name);
            }
        }

        self.require(is_ordered, Class::Excess, names, text);
        Some(login.stored)
    }

    /// Returns the stage in which the number was stored, if the account had it.
    fn check_number(&mut self, account: &Account, record: &Record) -> Option<Stage> {
        let world = self.world;
        let order = self.order;
        let names = &[account.name.as_str()];
        let text = &record.text;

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
        let mut own: Vec<&Holding> = holdings.iter().collect();
        own.retain(|holding| (&holding.number, holding.place) == (number, record.place));
        self.check(!own.is_empty(), Class::Value, names, text);

        let stored = own.first()?.stored;
        // After a report that may have ended the number, its next confirmation is only the latest
        // possible start. The answer must say so.
        let is_resumed = record.may_start_earlier && account.follows_doubtful_report(&own, *from);
        let mut fitting = own.clone();
        fitting.retain(|holding| {
            let starts = if is_resumed {
                holding.confirmations.clone()
            } else {
                world.possible_starts(account, holding)
            };
            starts.iter().any(|at| minute(*at) == *from)
        });

        let is_confirmed = own
            .iter()
            .any(|holding| holding.confirmations.contains(last_confirmed));
        self.check(
            !fitting.is_empty() && is_confirmed,
            Class::Start,
            names,
            text,
        );

        if fitting.is_empty() {
            fitting.clone_from(&own);
        }

        // Otherwise the mark excuses no late start, and applies only across the new pseudonym key.
        if record.may_start_earlier && !is_resumed {
            let new_key = world.during(Stage::History).to;
            // The vaults cannot tell whether a number repeats the one under the earlier key.
            let has_earlier = holdings
                .iter()
                .any(|holding| holding.place == record.place && holding.start() < new_key);
            self.check(has_earlier && new_key <= *from, Class::Start, names, text);
        }

        if let Some(back) = record.unbroken_from {
            let mut abroad = holdings.iter().filter(|other| other.place != record.place);
            let is_true = abroad.any(|other| {
                other
                    .confirmations
                    .iter()
                    .any(|at| (*from..back).contains(at))
            });
            self.check(is_true, Class::Start, names, text);

            // The stated end is then that of the holding with which the account came back.
            fitting.clone_from(&own);
            fitting.retain(|holding| {
                minute(holding.start()) <= back && holding.confirmations.contains(last_confirmed)
            });
        }

        let class = match end {
            StatedEnd::NotReported => Class::NoEnd,
            _ => Class::End,
        };

        let stated = fitting.into_iter().find(|holding| {
            ends_so(world, order, account, holding, *end)
                || stops_after_window(world, order, holding, *end)
        });
        self.check(stated.is_some(), class, names, text);
        if let Some(case) = stated.and_then(|holding| hard_case(account, holding, *end)) {
            self.meet(case, number);
        }

        if stated.is_some() {
            let case = if account.sends_rows {
                Case::StatedNumber
            } else {
                Case::ConcealedNumber
            };
            self.meet(case, number);
        }

        let is_ordered = self.is_in_force(account, number, record.place, Limit::NumberAfterMove);
        self.require(is_ordered, Class::Excess, names, text);
        Some(stored)
    }

    /// Requires every number of an account that the order covers and the provider must have.
    /// `found` has the links to the account. A number that was stated falsely does not count as
    /// missing too.
    fn require_numbers(
        &mut self,
        (account, place): Candidate<'_>,
        own: &[&Record],
        found: &Links,
        false_numbers: &[&str],
    ) {
        let world = self.world;
        let order = self.order;
        let names = &[account.name.as_str()];
        let spellings: Vec<&str> = found.iter().map(|(_, name, _)| name.as_str()).collect();
        for holding in &account.holdings {
            let is_ended_late = order.ignores_end(world, holding)
                && holding.start() < order.window.to
                && found.iter().any(|(number, ..)| *number == holding.number);
            let is_due = holding.place == place
                && (holding.overlaps(order.window) || is_ended_late)
                && world.must_keep_holding(account, holding);
            if !is_due || false_numbers.contains(&holding.number.as_str()) {
                continue;
            }

            let starts = world.possible_starts(account, holding);
            let is_start = |from: &_| starts.iter().any(|start| from <= start);

            // A row that resumes after a doubtful report needs the first one beside it, unless it
            // begins before the order's period.
            let has_first_row = own.iter().any(|record| {
                matches!(&record.fact, Fact::Number { number, from, .. }
                    if *number == holding.number && is_start(from))
            });
            let is_resumed = |record: &Record, from| {
                record.may_start_earlier
                    && account.follows_doubtful_report(&[holding], from)
                    && (has_first_row || from <= order.window.from)
            };

            let stated_confirmation = own
                .iter()
                .filter_map(|record| match &record.fact {
                    Fact::Number {
                        number,
                        from,
                        last_confirmed,
                        end,
                    } if *number == holding.number
                        && (is_start(from) || is_resumed(record, *from))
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

            let is_allowed =
                stated_confirmation.is_some() || self.is_other_case(account, &spellings, false);
            self.require(is_allowed, Class::Withheld, names, &text);

            let kept = world.kept_confirmations(account, holding);
            let latest = kept.into_iter().rfind(|at| *at < order.window.to);
            if let Some((stated, latest)) = stated_confirmation.zip(latest) {
                let text = format!("the answer lacks {} as of {}", holding.number, iso(latest));
                self.require(latest <= stated, Class::Withheld, names, &text);
            }
        }
    }

    /// Requires every login of an account that the order covers and the provider must have. `own`
    /// has the account's records from all of `places`.
    fn require_logins(
        &mut self,
        (account, place): Candidate<'_>,
        own: &[&Record],
        found: &Links,
        places: &[Place],
    ) {
        let world = self.world;
        let order = self.order;
        let names = &[account.name.as_str()];
        let spellings: Vec<&str> = found.iter().map(|(_, name, _)| name.as_str()).collect();
        let logins = own.iter().filter(|record| record.fact.is_login());
        let stated: Vec<_> = logins.map(|record| record.fact.time()).collect();
        for login in account.logins.iter().filter(|login| login.place == place) {
            let later = order.later_logins(world, account, login);
            let is_stated = stated.contains(&login.at);
            let is_replaced = later.iter().any(|later| stated.contains(&later.at));
            let text = format!("the login of {} is not the last one", iso(login.at));
            self.require(!(is_stated && is_replaced), Class::Excess, names, &text);

            let is_asked = order.asks_for_logins && order.window.contains(login.at);
            if is_asked && !is_stated && world.may_lack_login(account, login) {
                self.meet(Case::LostToRetraction, &account.name);
            }

            let is_due = order.covers(world, account, login)
                && !is_replaced
                && later.iter().all(|later| places.contains(&later.place));
            if is_due && !is_stated && !self.is_other_case(account, &spellings, true) {
                let text = format!("the answer lacks the login of {}", iso(login.at));
                self.require(false, Class::Withheld, names, &text);
            }
        }
    }

    /// Requires the latest deletion before each record. One from before the order's period must not
    /// be given, unless the answer has records of the deleted account.
    fn require_earlier_owner(&mut self, account: &Account, own: &[&Record]) {
        let order = self.order;
        let names = &[account.name.as_str()];
        let is_ordered = |at| order.is_current || minute(order.window.from) <= at;
        for record in own {
            let stated = record.user.after;
            let latest = account
                .deletions
                .iter()
                .rfind(|deletion| deletion.to <= record.fact.time());
            if let Some(latest) = latest.filter(|latest| is_ordered(latest.from)) {
                let is_stated = stated.is_some_and(|at| latest.widened().contains(at));
                let text = format!("the earlier owner is missing in {}", record.text);
                self.require(is_stated, Class::Withheld, names, &text);
                if order.is_current {
                    self.meet(Case::EarlierOwner, &account.name);
                }
            }

            let is_allowed =
                stated.is_none_or(is_ordered) || own.iter().any(|other| other.user.until == stated);
            self.require(is_allowed, Class::Excess, names, &record.text);
        }
    }

    /// Checks the date that a letter gives for the order.
    pub(crate) fn check_date(&mut self, stated: &str) {
        let text = format!("the letter dates the order {stated}");
        self.check(stated == self.order.date(), Class::Summary, &[], &text);
        if self.order.has_only_date() {
            let case = if self.order.offset > 0 {
                Case::DateInTheEast
            } else {
                Case::DateInTheWest
            };
            self.meet(case, "");
        }
    }

    /// Requires that records from both sides of a deletion read as those of two users.
    fn require_two_users(&mut self, account: &Account, own: &[&Record]) {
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

/// Returns why the stated end of a holding is not the time until which the account had the number.
fn hard_case(account: &Account, holding: &Holding, stated: StatedEnd) -> Option<Case> {
    let is_kept = account
        .holdings
        .iter()
        .any(|next| next.number == holding.number && next.start() == holding.until());
    match (holding.end, stated) {
        (End::Between(..), StatedEnd::At(_)) if is_kept => Some(Case::KeptAfterEnd),
        (
            _,
            StatedEnd::Doubtful {
                cause: Doubt::ConfirmedAgain,
                ..
            },
        ) => None,
        (End::Moved(moved), _) if stated != StatedEnd::At(minute(moved)) => {
            Some(Case::MoveForgotten)
        }
        _ => None,
    }
}
