//! Invents the orders that courts send about a world.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::generator::{FORGOTTEN_MOVER, Rush, SPELT_TWICE, Story};
use crate::orders::{Fit, LastAddress, Link, Order, Target, Use};
use crate::random::Random;
use crate::time::{DAY, HOUR, MINUTE, Window, german_offset, minute};
use crate::timeline::Stage;
use crate::today::next_number;
use crate::world::{Account, End, Holding, Place, World};

/// A number that no user of any world has.
const UNUSED_NUMBER: &str = "+4915123456789";

struct Court<'a> {
    story: &'a Story,
    random: &'a mut Random,
    /// The stage in which the orders are entered.
    entered: Stage,
}

/// Returns the orders that are first answered in [`Stage::Late`]. The users of `changed_today` have
/// acted during the test.
pub(crate) fn invent_early(
    story: &Story,
    changed_today: &[usize],
    random: &mut Random,
) -> Vec<Order> {
    let mut court = Court {
        story,
        random,
        entered: Stage::Late,
    };

    let is_odd = story.seed % 2 == 1;
    let mut orders = vec![
        court.about_rush(is_odd, false),
        court.about_current_numbers(changed_today, is_odd),
    ];
    if !story.world.searches_abroad {
        orders.extend([
            court.about_accounts("DE", false, !is_odd),
            court.about_accounts("DE", true, false),
            court.about_accounts("FR", true, false),
            court.about_next_number(story.preserved[0]),
        ]);
    }

    court.issue(orders, "early-")
}

/// Returns the other orders about a world.
pub(crate) fn invent(story: &Story, random: &mut Random) -> Vec<Order> {
    let mut court = Court {
        story,
        random,
        entered: Stage::Orders,
    };

    // Two consecutive seeds leave the period empty in every way, on paper and in a signed order.
    let is_odd = story.seed % 2 == 1;
    let mut orders = vec![
        court.about_rush(!is_odd, true),
        court.about_last_addresses(!is_odd),
        court.without_any_time(is_odd),
    ];

    // With searches abroad, most orders take twice as many reviews.
    if story.world.searches_abroad {
        orders.push(match court.random.percent(60) {
            true => court.about_numbers(),
            false => court.about_doubtful_ends(true),
        });
        orders.push(court.with_refused_search(is_odd));
    } else {
        orders.extend([
            court.about_numbers(),
            court.about_doubtful_ends(true),
            court.about_doubtful_ends(false),
            Order {
                is_refused: true,
                ..court.about_accounts("DE", false, false)
            },
            court.about_one_target(),
            court.about_preserved(),
            court.about_known_limits(),
        ]);
    }

    orders.push(court.beside_unused_number(is_odd));
    court.issue(orders, "")
}

/// Returns two orders about some accounts: for all their numbers that are kept, and for the holders
/// of those numbers, either now or in the past.
pub(crate) fn invent_about(
    story: &Story,
    accounts: Range<usize>,
    random: &mut Random,
) -> [Order; 2] {
    let mut court = Court {
        story,
        random,
        entered: Stage::Orders,
    };
    let accounts = &story.world.accounts[accounts];
    let to = story.world.now + HOUR;
    let from = to - 175 * DAY;
    let names = accounts.iter().map(|account| account.name.clone());
    let by_account = Order {
        targets: names.map(Target::Account).collect(),
        ..court.order(Window { from, to })
    };

    let (from, length) = match story.seed % 2 {
        0 => (to - 10 * MINUTE, 10 * MINUTE),
        _ => (story.moments[2], 3 * DAY),
    };

    let to = from + length;
    let mut by_number = court.order(Window { from, to });
    let holdings = accounts.iter().flat_map(|account| &account.holdings);
    let numbers = holdings.map(|holding| Target::Number(holding.number.clone()));
    court.fill(&mut by_number, numbers.collect(), 10);

    [("accounts", by_account), ("numbers", by_number)].map(|(name, order)| Order {
        reference: format!("{}/{name}/26", story.seed),
        offset: german_offset(order.issued_at),
        ..order
    })
}

impl Court<'_> {
    /// Completes the orders, and gives each a reference in this series.
    fn issue(&mut self, mut orders: Vec<Order>, series: &str) -> Vec<Order> {
        let seed = self.story.seed;
        for (index, order) in orders.iter_mut().enumerate() {
            order.reference = format!("{seed}/{series}{index}/26");
            self.add_hard_accounts(order);
            self.choose_zone(order, index + seed as usize);
        }

        orders.retain(|order| !order.targets.is_empty());
        orders
    }

    /// Gives the courts their time zones in turn. Half of the orders get only a date, east or west
    /// of UTC.
    fn choose_zone(&mut self, order: &mut Order, turn: usize) {
        let east = [HOUR, 330 * MINUTE, 14 * HOUR];
        let west = [-210 * MINUTE, -8 * HOUR, -10 * HOUR];
        let is_east = turn.is_multiple_of(2);
        let has_only_date = turn % 4 >= 2;
        let has_day = order
            .last_address
            .is_some_and(|last| last.day_end.is_some());
        order.offset = *self.random.pick(if is_east { &east } else { &west });

        if has_day || !has_only_date && self.random.percent(50) {
            order.offset = german_offset(order.issued_at);
        } else if has_only_date {
            // The model does not know which of the first two stages stored a number, so the day of
            // a search begins after both.
            if order.needs_search() {
                let time = order.issued_at % DAY;
                order.offset = if is_east || time > 12 * HOUR {
                    DAY - time
                } else {
                    -time
                };
            }

            order.issued_at -= (order.issued_at + order.offset) % DAY;
            if let Some(last) = &mut order.last_address {
                last.day_end = Some(order.issued_at + DAY);
            }
        }
    }

    /// Lets an order without a period ask about ids that had an earlier owner, and about an account
    /// whose newest address is abroad. They take the places of ordinary accounts.
    fn add_hard_accounts(&mut self, order: &mut Order) {
        if !order.is_current {
            return;
        }

        let world = &self.story.world;
        let mut others: Vec<&Account> = world
            .accounts
            .iter()
            .filter(|account| !order.names(account))
            .collect();
        self.random.shuffle(&mut others);

        let newest = |account: &Account, place| {
            let logins = account
                .logins
                .iter()
                .filter(|login| login.place == place && order.covers(world, account, login));
            logins.map(|login| login.at).max()
        };

        let has_left = |account: &Account| {
            newest(account, "DE").is_some_and(|at| Some(at) < newest(account, "FR"))
        };
        let is_reused = |account: &Account| {
            !account.deletions.is_empty()
                && account
                    .current()
                    .is_some_and(|held| order.places.contains(&held.place))
        };

        let (abroad, mut hard): (Vec<&Account>, Vec<&Account>) =
            others.into_iter().partition(|account| has_left(account));
        hard.retain(|account| is_reused(account));
        hard.truncate(3);
        hard.extend(abroad.first());

        let ordinary = order.targets.iter_mut().filter(|target| {
            world
                .account(&target.subject())
                .is_some_and(|account| account.deletions.is_empty() && account.erased_today == 0)
        });
        for (target, account) in ordinary.zip(hard) {
            *target = Target::Account(account.name.clone());
        }
    }

    fn order(&mut self, window: Window) -> Order {
        let next = *self.random.pick(&[Stage::Late, Stage::Late, self.entered]);
        let places: &[Place] = if self.story.world.searches_abroad {
            &["DE", "FR"]
        } else {
            &["DE"]
        };

        Order {
            reference: String::new(),
            issued_at: self.story.world.during(next).from - HOUR,
            offset: 0,
            is_cautious: self.random.percent(40),
            forum: "DE",
            places,
            searched: places,
            targets: Vec::new(),
            asks_for_logins: false,
            window,
            is_current: false,
            last_address: None,
            is_repeated: false,
            is_typed: false,
            is_refused: false,
        }
    }

    fn order_without_period(&mut self, is_typed: bool) -> Order {
        let from = self.story.world.during(self.entered).from;
        Order {
            is_current: true,
            is_typed,
            ..self.order(Window { from, to: from + 1 })
        }
    }

    /// Returns a period of up to 175 days, with at least one end in or next to a busy minute.
    fn period(&mut self) -> Window {
        let mut edge =
            || self.random.pick(&self.story.moments) + self.random.pick(&[0, 0, 0, 20, MINUTE]);
        let first = edge();
        let second = edge();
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
            places: if forum == "DE" { &["DE"] } else { &["FR"] },
            targets,
            asks_for_logins,
            is_typed,
            ..self.order(window)
        }
    }

    /// Asks who has a number that this user gets only after the order's first answer.
    fn about_next_number(&mut self, user: usize) -> Order {
        let number = next_number(&self.story.world.accounts[user], user, "DE");
        Order {
            targets: vec![Target::Number(number)],
            ..self.order_without_period(false)
        }
    }

    fn about_current_numbers(&mut self, changed_today: &[usize], is_typed: bool) -> Order {
        let mut order = Order {
            targets: self.accounts(3, "DE", changed_today),
            ..self.order_without_period(is_typed)
        };
        let accounts = &self.story.world.accounts;
        let names = changed_today
            .iter()
            .filter(|index| **index != FORGOTTEN_MOVER)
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

    /// The order is from the middle of a rush, or has only a date, or is later than all logins.
    fn about_last_addresses(&mut self, is_typed: bool) -> Order {
        let mut order = Order {
            asks_for_logins: true,
            last_address: Some(LastAddress { day_end: None }),
            ..self.order_without_period(is_typed)
        };

        let now = self.story.world.now;
        match self.random.index(4) {
            0 | 1 => {
                let at = self.story.moments[1] + self.random.between(0, 2 * MINUTE);
                order.issued_at = if is_typed { minute(at) } else { at };
            }
            2 => {
                let day = now - now % DAY - self.random.pick(&[0, DAY]);
                let in_germany = |midnight| midnight - german_offset(midnight);
                order.issued_at = in_germany(day);
                let day_end = Some(in_germany(day + DAY));
                order.last_address = Some(LastAddress { day_end });
            }
            _ => {
                let numbers = self.numbers_around(order.window);
                self.fill(&mut order, numbers, 3);
            }
        }

        let accounts = self.accounts(10, "DE", &[]);
        self.fill(&mut order, accounts, 10);
        order
    }

    /// Such an order cannot be entered.
    fn without_any_time(&mut self, is_typed: bool) -> Order {
        let login = self.story.rushes[1].logins(&self.story.world).next();
        let target = login.map(|login| Target::Address {
            address: login.address,
            uses: vec![Use {
                port: login.port,
                at: None,
            }],
        });
        Order {
            targets: Vec::from_iter(target),
            ..self.order_without_period(is_typed)
        }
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

    /// Asks about the numbers of accounts whose move is forgotten, or whose id has two spellings.
    fn about_known_limits(&mut self) -> Order {
        let world = &self.story.world;
        let from = world.now - 10 * MINUTE;
        let to = world.now;
        let first_number = |index: usize| world.accounts[index].holdings[0].number.clone();
        let mut order = Order {
            // No ending that the backend reports late then rules a holder out.
            issued_at: world.during(Stage::Late).from - HOUR,
            targets: [FORGOTTEN_MOVER, SPELT_TWICE]
                .map(|index| Target::Number(first_number(index)))
                .into(),
            asks_for_logins: true,
            ..self.order(Window { from, to })
        };

        let mut candidates = Vec::new();
        for account in &world.accounts {
            let holdings = account.holdings.iter().filter(|holding| {
                let is_forgotten = holding.has_moved_before(order.window)
                    && world.proof_of_move(account, holding).is_none();
                holding.place == "DE"
                    && world.may_overlap(account, holding, order.window)
                    && (is_forgotten || account.has_two_spellings)
            });
            candidates.extend(holdings.map(|holding| Target::Number(holding.number.clone())));
        }

        self.fill(&mut order, candidates, 10);
        order
    }

    /// Asks about numbers, or their accounts, whose end is a move, late, over the budget or
    /// forged.
    fn about_doubtful_ends(&mut self, by_number: bool) -> Order {
        let to = self.story.world.now;
        let from = to - self.random.pick(&[DAY, 90 * DAY]);
        let mut order = self.order(Window { from, to });
        let mut candidates = Vec::new();
        for account in &self.story.world.accounts {
            let holdings = account.holdings.iter().filter(|holding| {
                order.places.contains(&holding.place)
                    && !self
                        .story
                        .world
                        .is_past_retention(holding.retention_start(), Stage::Orders)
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
    /// a port that nobody used. Some have such a port, or another login's, as a second use.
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
                    let other = rush
                        .logins(&self.story.world)
                        .find(|other| other.address == login.address && other.port > port);
                    uses.push(Use {
                        port: other.map_or(unused, |other| other.port),
                        at: other.map(|other| Window {
                            from: other.at,
                            to: other.at + 1,
                        }),
                    });
                }

                Target::Address {
                    address: login.address,
                    uses,
                }
            })
            .collect()
    }

    fn about_rush(&mut self, is_typed: bool, is_current: bool) -> Order {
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
        if is_current {
            order = self.order_without_period(is_typed);
            candidates.retain(|target| target.uses().iter().all(|used| used.at.is_some()));
        }
        if is_typed || self.random.percent(30) {
            order.targets = self.accounts(2, "DE", &[]);
            candidates.extend(self.numbers_around(order.window));
        }

        // If nobody had the order's port, the letter must not count a moved user as two.
        let world = &self.story.world;
        let counted = candidates
            .iter()
            .find(|target| order.has_user_in_two_places(world, target));
        if let Some(Target::Address { address, uses }) = counted {
            order.targets.push(Target::Address {
                address: *address,
                uses: vec![Use {
                    port: Some(1),
                    ..uses[0]
                }],
            });
        }

        self.fill(&mut order, candidates, 10);
        order
    }

    /// The reviewers in FR refuse the search, so the answer rests on the one in DE.
    fn with_refused_search(&mut self, is_typed: bool) -> Order {
        let rush = &self.story.rushes[self.random.index(3)];
        let from = rush.start;
        let to = rush.start + 50 * MINUTE;
        let mut order = Order {
            searched: &["DE"],
            targets: self.accounts(1, "FR", &[]),
            asks_for_logins: true,
            is_typed,
            ..self.order(Window { from, to })
        };
        let numbers = self.numbers_around(order.window);
        let addresses = self.addresses(rush);
        self.fill(&mut order, numbers, 5);
        self.fill(&mut order, addresses, 10);
        order
    }

    /// The search finds nobody, so the answer rests on the order's accounts alone.
    fn beside_unused_number(&mut self, is_typed: bool) -> Order {
        let to = minute(self.story.world.now);
        let from = to - 90 * DAY;
        let mut targets = self.accounts(4, "DE", &[]);
        targets.push(Target::Number(UNUSED_NUMBER.to_owned()));
        Order {
            targets,
            is_typed,
            ..self.order(Window { from, to })
        }
    }

    /// An order about one target often ends without any record, and gets another kind of letter.
    fn about_one_target(&mut self) -> Order {
        let mut order = self.about_rush(false, false);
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

impl Order {
    /// Returns which of the things that make an answer hard apply to a target.
    fn difficulties(&self, world: &World, target: &Target) -> [bool; 11] {
        let possible = self.possible(world, target);
        let has_holding = |test: &dyn Fn(&Account, &Holding) -> bool| {
            possible.iter().any(|(account, _)| {
                account.holdings.iter().any(|holding| {
                    (!target.needs_search() || holding.number == target.subject())
                        && (world.may_overlap(account, holding, self.window)
                            || holding.has_late_end)
                        && test(account, holding)
                })
            })
        };

        let links: Vec<Link> = world
            .accounts
            .iter()
            .flat_map(|account| self.all_links(world, account, target))
            .collect();

        [
            possible.len() > 1,
            self.is_in_two_places(world, target),
            self.has_user_in_two_places(world, target),
            has_holding(&|account, holding| {
                holding.has_moved_before(self.window)
                    && world.proof_of_move(account, holding).is_none()
            }),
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
}
