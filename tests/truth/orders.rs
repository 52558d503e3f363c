//! Invents the orders that courts send about a world, and says whom each of their targets means.

use std::collections::BTreeMap;
use std::net::IpAddr;

use anyhow::{Context, Result};

use crate::generator::{Rush, Story};
use crate::random::Random;
use crate::time::{DAY, HOUR, MINUTE, Time, Window, iso, minute};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Login, Place, World};

/// A login this close to the order's time may be the one that it means, because clocks differ.
const TOLERANCE: i64 = 2 * MINUTE;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// The id as the court wrote it, which may be misspelt.
    Account(String),
    Number(String),
    /// An address, with one or two uses of it.
    Address {
        address: IpAddr,
        uses: Vec<Use>,
    },
}

/// What an order says about one use of an address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Use {
    pub(crate) port: Option<u16>,
    /// One second, or a whole minute if the order gives no seconds.
    pub(crate) at: Option<Window>,
}

/// How well a record fits a target, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fit {
    Exact,
    /// The login has the order's port, and nearly its time.
    Close,
    /// The connection may have begun earlier, or its port was not stored.
    Possible,
}

/// A record that leads from a target to an account.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Link {
    pub(crate) fit: Fit,
    pub(crate) stored: Stage,
    /// Whether the provider must have the record, and it lies in the order's very period.
    pub(crate) is_certain: bool,
}

impl Use {
    /// Returns how well a login from the address fits. One with another port does not fit at all,
    /// and neither does one from long after the order's time.
    fn fit(self, login: &Login) -> Option<Fit> {
        let (earliest, latest) = (login.at - login.clock_error, login.at + login.clock_error);
        let (after, before) = self
            .at
            .map_or((0, 0), |at| (earliest - (at.to - 1), at.from - latest));
        let has_port = self.port.is_some() && self.port == login.port;
        if after > TOLERANCE || self.port.is_some() && login.port.is_some() && !has_port {
            return None;
        }
        Some(match after.max(before) {
            ..=0 if has_port || self.port.is_none() => Fit::Exact,
            ..=TOLERANCE if has_port => Fit::Close,
            _ => Fit::Possible,
        })
    }
}

impl Target {
    /// Returns the target as a signed order and a letter name it.
    pub(crate) fn subject(&self) -> String {
        match self {
            Self::Account(text) | Self::Number(text) => text.clone(),
            Self::Address { address, .. } => address.to_string(),
        }
    }

    pub(crate) fn needs_search(&self) -> bool {
        !matches!(self, Self::Account(_))
    }

    /// Returns the uses of an address. Any other target has one use, without a port or a time.
    pub(crate) fn uses(&self) -> &[Use] {
        match self {
            Self::Address { uses, .. } => uses,
            _ => &[Use {
                port: None,
                at: None,
            }],
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) reference: String,
    pub(crate) issued_at: Time,
    /// The court's state. In a development cluster, only that jurisdiction discloses to it.
    pub(crate) forum: Place,
    pub(crate) targets: Vec<Target>,
    pub(crate) asks_for_logins: bool,
    pub(crate) window: Window,
    /// The order has no period, and asks for the current number. `window` is then the present.
    pub(crate) is_current: bool,
    /// The order came on paper, and a clerk types it into the console.
    pub(crate) is_typed: bool,
    /// The court gets a partial answer, and the reviewers then refuse the order.
    pub(crate) is_refused: bool,
    /// If several people fit a target, the clerk of a typed order chooses the first only for every
    /// second such target, and otherwise nobody.
    pub(crate) is_cautious: bool,
}

impl Order {
    pub(crate) fn is_history(&self) -> bool {
        self.asks_for_logins && self.window.to - self.window.from > 60 * MINUTE
    }

    pub(crate) fn needs_search(&self) -> bool {
        self.targets.iter().any(Target::needs_search)
    }

    /// Returns the target that a letter names in this way. It may write a UUID as it is stored.
    pub(crate) fn target(&self, subject: &str) -> Result<&Target> {
        let mut targets = self.targets.iter();
        targets
            .find(|target| target.subject().eq_ignore_ascii_case(subject))
            .with_context(|| format!("the order does not name {subject}"))
    }

    /// Returns the accounts that used a target's address with any port and at any time of the
    /// period: those whose logins the provider must have, and those whose logins it may have.
    pub(crate) fn users<'a>(
        &self,
        world: &'a World,
        target: &Target,
    ) -> (Vec<&'a Account>, Vec<&'a Account>) {
        let with_link = |is_certain: bool| {
            let has_link = |account: &&Account| {
                let links = self.links(world, account, target, Use::default());
                links.iter().any(|link| link.is_certain || !is_certain)
            };
            world.accounts.iter().filter(has_link).collect()
        };
        (with_link(true), with_link(false))
    }

    /// Returns the accounts that an answer may name for a target.
    pub(crate) fn possible<'a>(&self, world: &'a World, target: &Target) -> Vec<&'a Account> {
        self.matching(world, target, false)
    }

    /// Returns the accounts of a target whose matching records the provider must still have.
    pub(crate) fn certain<'a>(&self, world: &'a World, target: &Target) -> Vec<&'a Account> {
        self.matching(world, target, true)
    }

    /// Returns whether the target is an address, and the provider need not have anybody's login from
    /// the times of its uses. Every record that it has can be searched.
    pub(crate) fn has_nothing_to_search(&self, world: &World, target: &Target) -> bool {
        let is_asked = |at: Time| {
            let mut uses = target.uses().iter();
            uses.any(|used| used.at.unwrap_or(self.window).contains(at))
        };
        matches!(target, Target::Address { .. })
            && self.certain(world, target).is_empty()
            && !world.accounts.iter().any(|account| {
                account.logins.iter().any(|login| {
                    login.place == self.forum
                        && is_asked(login.at)
                        && world.must_keep_login(account, login)
                })
            })
    }

    /// Returns whether the records of a stage were stored after the order, or may be forged.
    pub(crate) fn doubts(&self, world: &World, stage: Stage) -> bool {
        stage == Stage::Theft || world.during(stage).from > self.issued_at
    }

    /// Returns whether the order names a holding's number, and was issued while the provider knew of
    /// the holding but not of its end. The end must then not rule the account out.
    pub(crate) fn ignores_end(&self, world: &World, holding: &Holding) -> bool {
        holding.has_late_end
            && self.doubts(world, Stage::Late)
            && self
                .targets
                .contains(&Target::Number(holding.number.clone()))
    }

    /// Returns whether a number of the account ended before the period, according to a report that was
    /// stored after the order.
    pub(crate) fn has_late_end(&self, world: &World, account: &Account) -> bool {
        let mut holdings = account.holdings.iter();
        self.doubts(world, Stage::Late)
            && holdings.any(|holding| holding.has_late_end && holding.until() <= self.window.from)
    }

    /// Works like [`Self::has_late_end`], but also counts a confirmation abroad that the thief has sent.
    pub(crate) fn has_late_move(&self, world: &World, account: &Account) -> bool {
        let is_forged =
            |holding: &Holding| holding.forged_move.is_some_and(|at| at < self.window.from);
        let precedes_theft = self.issued_at < world.during(Stage::Theft).from;
        self.has_late_end(world, account)
            || (precedes_theft && account.holdings.iter().any(is_forged))
    }

    /// Returns the records that lead to an account from a number, or from one use of an address.
    pub(crate) fn links(
        &self,
        world: &World,
        account: &Account,
        target: &Target,
        used: Use,
    ) -> Vec<Link> {
        let of_holding = |holding: &Holding| {
            let is_kept = world.must_keep_holding(account, holding);
            let mut holding = holding.clone();
            if holding.has_late_end && self.doubts(world, Stage::Late) {
                holding.end = End::Open;
            }
            let holding = &holding;
            let is_replaced = world.shows_takeover(holding, self.window.from, self.issued_at);
            // A record from after the order does not displace an earlier one.
            let is_lost = holding.lost_at() <= self.window.from
                && !world
                    .accounts
                    .iter()
                    .flat_map(|other| &other.holdings)
                    .any(|next| {
                        holding.end == End::Unreported(next.start())
                            && (&next.number, next.place) == (&holding.number, holding.place)
                            && self.doubts(world, next.stored)
                            && !self.doubts(world, holding.stored)
                    });
            (world.may_overlap(account, holding, self.window) && !is_replaced).then(|| Link {
                fit: Fit::Exact,
                stored: holding.stored,
                is_certain: holding.overlaps(self.window) && !is_lost && is_kept,
            })
        };
        let of_login = |login: &Login| {
            Some(Link {
                fit: used.fit(login)?,
                stored: login.stored,
                is_certain: self.window.contains(login.at) && world.must_keep_login(account, login),
            })
        };
        match target {
            Target::Account(_) => Vec::new(),
            Target::Number(number) => account
                .holdings
                .iter()
                .filter(|holding| (&holding.number, holding.place) == (number, self.forum))
                .filter_map(of_holding)
                .collect(),
            Target::Address { address, .. } => account
                .logins
                .iter()
                .filter(|login| (login.address, login.place) == (*address, self.forum))
                .filter(|login| self.window.widened().contains(login.at))
                .filter_map(of_login)
                .collect(),
        }
    }

    /// Returns the records that lead to an account from a target, in any of its uses.
    pub(crate) fn all_links(&self, world: &World, account: &Account, target: &Target) -> Vec<Link> {
        let uses = target.uses().iter();
        uses.flat_map(|used| self.links(world, account, target, *used))
            .collect()
    }

    /// Returns the accounts that fit a target best. With `is_certain`, they do so whichever records
    /// the provider still has. Otherwise they may do so.
    fn matching<'a>(
        &self,
        world: &'a World,
        target: &Target,
        is_certain: bool,
    ) -> Vec<&'a Account> {
        if let Target::Account(name) = target {
            return Vec::from_iter(world.account(name));
        }
        let rank = |account: &Account, used: Use, is_certain: bool| {
            let links = self.links(world, account, target, used).into_iter();
            links
                .filter(|link| link.is_certain || !is_certain)
                .map(|link| (self.doubts(world, link.stored), link.fit))
                .min()
        };
        let matches = |account: &&Account| {
            target.uses().iter().any(|used| {
                rank(account, *used, is_certain).is_some_and(|own| {
                    let mut others = world.accounts.iter();
                    others.all(|other| {
                        other.name == account.name
                            || rank(other, *used, !is_certain).is_none_or(|best| own <= best)
                    })
                })
            })
        };
        world.accounts.iter().filter(matches).collect()
    }

    /// Returns which of the things that make an answer hard apply to a target.
    fn difficulties(&self, world: &World, target: &Target) -> [bool; 8] {
        let possible = self.possible(world, target);
        let has_holding = |test: &dyn Fn(&Account, &Holding) -> bool| {
            possible.iter().any(|account| {
                let mut holdings = account.holdings.iter();
                holdings.any(|holding| {
                    (!target.needs_search() || holding.number == target.subject())
                        && (world.may_overlap(account, holding, self.window)
                            || holding.has_late_end)
                        && test(account, holding)
                })
            })
        };
        let accounts = world.accounts.iter();
        let links: Vec<Link> = accounts
            .flat_map(|account| self.all_links(world, account, target))
            .collect();
        [
            possible.len() > 1,
            links.iter().any(|link| self.doubts(world, link.stored)),
            links.iter().all(|link| link.fit != Fit::Exact),
            target.uses()[0].at.is_some_and(Window::is_minute),
            has_holding(&|_, holding| holding.forged_end.or(holding.forged_move).is_some()),
            has_holding(&|_, holding| holding.has_late_end),
            has_holding(&|_, holding| matches!(holding.end, End::Moved(_))),
            has_holding(&|account, holding| account.may_be_unconfirmed(holding)),
        ]
    }

    fn may_need_choice(&self, world: &World, target: &Target) -> bool {
        target.needs_search()
            && !self.is_clear(world, target)
            && !self.possible(world, target).is_empty()
    }

    /// Returns whether a target means exactly one account, so that no clerk may have to choose.
    pub(crate) fn is_clear(&self, world: &World, target: &Target) -> bool {
        let (certain, possible) = (self.certain(world, target), self.possible(world, target));
        possible.len() == 1
            && certain.iter().any(|account| {
                let mut links = self.all_links(world, account, target).into_iter();
                links.any(|link| {
                    link.is_certain && link.fit < Fit::Possible && !self.doubts(world, link.stored)
                })
            })
    }

    pub(crate) fn describe(&self) -> String {
        let form = if self.is_typed { "typed" } else { "signed" };
        let kinds = if self.asks_for_logins {
            "numbers and logins"
        } else {
            "numbers"
        };
        let (from, to) = (iso(self.window.from), iso(self.window.to));
        format!(
            "{form} order {} from {} for {kinds}, {from} until before {to}, issued at {}",
            self.reference,
            self.forum,
            iso(self.issued_at)
        )
    }
}

struct Court<'a> {
    story: &'a Story,
    random: &'a mut Random,
}

/// Returns the orders about a world. The users of `changed_today` have acted during the test.
pub(crate) fn invent(story: &Story, changed_today: &[usize], random: &mut Random) -> Vec<Order> {
    let mut court = Court { story, random };
    let mut orders = vec![
        court.about_rush(true),
        court.about_rush(false),
        court.about_numbers(),
        court.about_doubtful_ends(true),
        court.about_doubtful_ends(false),
        court.about_accounts("DE", false, true),
        court.about_accounts("DE", false, false),
        Order {
            is_refused: true,
            ..court.about_accounts("DE", false, false)
        },
        court.about_accounts("DE", true, false),
        court.about_accounts("FR", true, false),
        court.about_current_numbers(changed_today),
        court.about_one_target(),
        court.about_preserved(),
    ];
    for (index, order) in orders.iter_mut().enumerate() {
        order.reference = format!("{}/{index}/26", story.seed);
    }
    orders.retain(|order| !order.targets.is_empty());
    orders
}

impl Court<'_> {
    fn order(&mut self, window: Window) -> Order {
        let next = *self.random.pick(&[Stage::Late, Stage::Late, Stage::Orders]);
        Order {
            reference: String::new(),
            issued_at: self.story.world.during(next).from - HOUR,
            is_cautious: self.random.percent(40),
            forum: "DE",
            targets: Vec::new(),
            asks_for_logins: false,
            window,
            is_current: false,
            is_typed: false,
            is_refused: false,
        }
    }

    /// Returns a period of up to 175 days, with at least one end in or next to a busy minute.
    fn period(&mut self) -> Window {
        let mut edge =
            || self.random.pick(&self.story.moments) + self.random.pick(&[0, 0, 0, 20, MINUTE]);
        let (first, second) = (edge(), edge());
        let latest = minute(self.story.world.now) - 5 * MINUTE;
        let (from, to) = match self.random.index(3) {
            0 => (first.min(second), first.max(second) + MINUTE),
            1 => (first, latest),
            _ => (first - 175 * DAY, first),
        };
        Window { from, to }
    }

    /// Returns accounts as a court writes them. Those with records in `forum` are preferred.
    fn accounts(&mut self, count: usize, forum: Place, except: &[usize]) -> Vec<Target> {
        let all = &self.story.world.accounts;
        let mut chosen: Vec<usize> = (0..all.len())
            .filter(|index| !except.contains(index))
            .collect();
        self.random.shuffle(&mut chosen);
        chosen[1..].sort_by_key(|index| {
            all[*index]
                .holdings
                .iter()
                .all(|holding| holding.place != forum)
        });
        let written = chosen.iter().take(count).map(|index| {
            let name = &all[*index].name;
            Target::Account(match self.random.index(25) {
                0 => format!("{name}x"),
                1..9 => all[*index].in_other_case(),
                _ => name.clone(),
            })
        });
        written.collect()
    }

    fn about_accounts(&mut self, forum: Place, asks_for_logins: bool, is_typed: bool) -> Order {
        let window = self.period();
        let targets = self.accounts(if asks_for_logins { 5 } else { 10 }, forum, &[]);
        Order {
            forum,
            targets,
            asks_for_logins,
            is_typed,
            ..self.order(window)
        }
    }

    fn about_current_numbers(&mut self, changed_today: &[usize]) -> Order {
        let from = self.story.world.during(Stage::Orders).from;
        let mut order = Order {
            targets: self.accounts(3, "DE", changed_today),
            is_current: true,
            ..self.order(Window { from, to: from + 1 })
        };
        let accounts = &self.story.world.accounts;
        let names = changed_today
            .iter()
            .map(|index| accounts[*index].name.clone());
        order.targets.extend(names.map(Target::Account));
        let others = if self.random.percent(50) {
            self.numbers_around(order.window)
        } else {
            self.accounts(10, "DE", changed_today)
        };
        self.fill(&mut order, others, 10);
        order
    }

    fn about_preserved(&mut self) -> Order {
        let Story {
            world, preserved, ..
        } = self.story;
        let to = world.now + HOUR;
        Order {
            targets: preserved
                .iter()
                .map(|index| Target::Account(world.accounts[*index].name.clone()))
                .collect(),
            asks_for_logins: true,
            ..self.order(Window {
                from: to - 182 * DAY,
                to,
            })
        }
    }

    /// Asks about numbers, or their accounts, whose end in DE is a move, late, over the budget or
    /// forged.
    fn about_doubtful_ends(&mut self, by_number: bool) -> Order {
        let to = self.story.world.now;
        let from = to - self.random.pick(&[DAY, 90 * DAY]);
        let mut order = self.order(Window { from, to });
        let mut candidates = Vec::new();
        for account in &self.story.world.accounts {
            let holdings = account.holdings.iter().filter(|holding| {
                holding.place == "DE"
                    && !self.story.world.is_past_retention(
                        "DE",
                        holding.retention_start(),
                        Stage::Orders,
                    )
                    && (matches!(holding.end, End::Moved(_))
                        || holding.forged_end.or(holding.forged_move).is_some()
                        || holding.has_late_end
                        || account.may_be_unconfirmed(holding))
            });
            candidates.extend(holdings.map(|holding| match by_number {
                true => Target::Number(holding.number.clone()),
                false => Target::Account(account.name.clone()),
            }));
        }
        self.fill(&mut order, candidates, 10);
        order
    }

    /// Adds targets until the order has `count`. The clerk may have to choose a person for at most
    /// two.
    fn fill(&mut self, order: &mut Order, mut candidates: Vec<Target>, count: usize) {
        self.random.shuffle(&mut candidates);
        // One target of each kind comes first, so that rare kinds are in many orders.
        let world = &self.story.world;
        let mut seen = BTreeMap::<_, usize>::new();
        candidates.sort_by_cached_key(|target| {
            let count = seen.entry(order.difficulties(world, target)).or_default();
            *count += 1;
            *count
        });
        let mut choices = 0;
        for target in candidates {
            let is_choice = order.may_need_choice(world, &target);
            let is_new = order
                .targets
                .iter()
                .all(|other| !other.subject().eq_ignore_ascii_case(&target.subject()));
            // The policy lets an address stand for one person, whatever the number of its uses.
            if is_choice && target.uses().len() > 1 {
                continue;
            }
            if order.targets.len() < count && is_new && !(is_choice && choices == 2) {
                choices += usize::from(is_choice);
                order.targets.push(target);
            }
        }
    }

    /// Returns the numbers that somebody had in the period or within two minutes of it.
    fn numbers_around(&self, window: Window) -> Vec<Target> {
        let around = Window {
            from: window.from - 2 * MINUTE,
            to: window.to + 2 * MINUTE,
        };
        let holdings = self
            .story
            .world
            .accounts
            .iter()
            .flat_map(|account| &account.holdings);
        holdings
            .filter(|holding| holding.overlaps(around))
            .map(|holding| Target::Number(holding.number.clone()))
            .collect()
    }

    fn about_numbers(&mut self) -> Order {
        let from = self.random.pick(&self.story.moments) + self.random.pick(&[0, MINUTE]);
        let length = *self.random.pick(&[MINUTE, 10 * MINUTE, 20 * DAY]);
        let to = (from + length).min(minute(self.story.world.now));
        let mut order = Order {
            is_typed: self.random.percent(30),
            ..self.order(Window { from, to })
        };
        let candidates = self.numbers_around(order.window);
        self.fill(&mut order, candidates, 10);
        order
    }

    /// Returns a target for each login of a rush: with its port, its time, both or neither, or with
    /// a port that nobody used. Some have such a port as a second use.
    fn addresses(&mut self, rush: &Rush) -> Vec<Target> {
        rush.logins(&self.story.world)
            .map(|login| {
                let unused = Some(self.random.between(1, 1023) as u16);
                let (from, length) = match self.random.index(10) {
                    0..3 => (minute(login.at), MINUTE),
                    3 => ((login.at - 3).max(rush.start), 1),
                    _ => (login.at, 1),
                };
                let at = Some(Window {
                    from,
                    to: from + length,
                });
                let (port, at) = match self.random.index(12) {
                    0 => (None, None),
                    1..3 => (None, at),
                    3..5 => (unused, at.filter(|_| self.random.percent(50))),
                    5..7 => (login.port, None),
                    _ => (login.port, at),
                };
                let mut uses = vec![Use { port, at }];
                if port.is_some() && port != unused && self.random.percent(15) {
                    uses.push(Use {
                        port: unused,
                        at: None,
                    });
                }
                Target::Address {
                    address: login.address,
                    uses,
                }
            })
            .collect()
    }

    fn about_rush(&mut self, is_typed: bool) -> Order {
        // The last rush is past its retention.
        let rush = &self.story.rushes[*self.random.pick(&[0, 0, 1, 1, 2, 2, 3])];
        let window = Window {
            from: rush.start,
            to: rush.start + self.random.pick(&[10, 50, 50]) * MINUTE,
        };
        let mut order = Order {
            is_typed,
            asks_for_logins: self.random.percent(60),
            ..self.order(window)
        };
        let mut candidates = self.addresses(rush);
        if is_typed || self.random.percent(30) {
            order.targets = self.accounts(2, "DE", &[]);
            candidates.extend(self.numbers_around(window));
        }
        self.fill(&mut order, candidates, 10);
        order
    }

    /// An order about one target often ends without any record, and gets another kind of letter.
    fn about_one_target(&mut self) -> Order {
        let mut order = self.about_rush(false);
        let world = &self.story.world;
        let unused = order
            .targets
            .iter()
            .find(|target| order.possible(world, target).is_empty());
        order.targets = match unused.cloned() {
            Some(target) if self.random.percent(60) => vec![target],
            _ => self.accounts(1, "FR", &[]),
        };
        order
    }
}
