//! Invents a messenger's users over six years, and the events that its backend reports about them.
//!
//! Many events fall into a few shared minutes, and orders begin and end in the same minutes. That
//! way one order tests the edges of its period for many accounts.

use std::net::{IpAddr, Ipv6Addr};

use serde_json::{Value, json};

use crate::random::Random;
use crate::time::{DAY, HOUR, MINUTE, Time, Window, iso, minute};
use crate::timeline::{self, Stage};
use crate::world::{Account, End, Holding, Login, Place, RETENTION, World};

const ACCOUNTS: usize = 40;
/// The backend sends nothing about the last few accounts until most orders have been issued.
const LATECOMERS: usize = 3;
/// How many of those accounts are preserved.
const PRESERVED: usize = 3;
/// A further account, whose number a hold keeps while the record of its move is deleted.
pub(crate) const FORGOTTEN_MOVER: usize = ACCOUNTS;
/// A further account, whose logins are stored under the other letter case of its UUID.
pub(crate) const SPELT_TWICE: usize = ACCOUNTS + 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Route {
    Records,
    Endings,
    Deletions,
}

/// One report of the backend.
#[derive(Clone, Debug)]
pub(crate) struct Event {
    pub(crate) account: usize,
    pub(crate) at: Time,
    /// When the backend first sends it.
    pub(crate) stage: Stage,
    pub(crate) route: Route,
    /// The jurisdiction that it charges with an ending.
    pub(crate) ends_in: Option<Place>,
    pub(crate) body: Value,
}

/// An hour in which several users log in through a few shared addresses, most of them at its start.
#[derive(Clone, Debug)]
pub(crate) struct Rush {
    pub(crate) start: Time,
    addresses: Vec<IpAddr>,
}

impl Rush {
    /// Returns the logins of the first ten minutes.
    pub(crate) fn logins<'a>(&'a self, world: &'a World) -> impl Iterator<Item = &'a Login> {
        let during = self.start..self.start + 10 * MINUTE;
        let logins = world.accounts.iter().flat_map(|account| &account.logins);
        logins.filter(move |login| {
            during.contains(&login.at) && self.addresses.contains(&login.address)
        })
    }
}

impl Login {
    /// Returns the backend's report of this login, without its account.
    pub(crate) fn report(&self, seen_at: Value) -> Value {
        let mut ip = json!({"address": self.address, "seen_at": seen_at});
        // A backend can also leave out what it does not know.
        if self.transport != "unknown" || self.port.is_some_and(|port| port % 2 == 0) {
            ip["transport"] = self.transport.into();
        }
        if let Some(port) = self.port {
            ip["port"] = port.into();
        }
        if self.event != "unknown" {
            ip["event"] = self.event.into();
        }
        if self.clock_error > 0 {
            ip["accuracy_ms"] = (self.clock_error * 1000).into();
        }
        json!({"residence": self.place, "ip": ip})
    }
}

pub(crate) struct Story {
    pub(crate) seed: u64,
    pub(crate) world: World,
    pub(crate) events: Vec<Event>,
    /// The minutes into which many events fall.
    pub(crate) moments: Vec<Time>,
    pub(crate) rushes: Vec<Rush>,
    /// The accounts that get a hold. All their numbers are in DE.
    pub(crate) preserved: Vec<usize>,
}

impl Story {
    /// Returns whether a held account's event is first sent after the account's deletion or
    /// erasure.
    pub(crate) fn is_overtaken(&self, event: &Event) -> bool {
        self.preserved.contains(&event.account)
            && event.stage == Stage::Present
            && event.at < self.world.during(Stage::History).from
    }
}

/// What the generator remembers about the account that it is writing.
struct Life {
    account: usize,
    place: Place,
    /// Without a residence, the number's country decides where it is stored.
    states_residence: bool,
    /// Whether the backend names the former custody when the user moves, as older backends do not.
    names_custody: bool,
    /// The id of the latest confirmation, if the backend chose one.
    record_id: Option<String>,
}

struct Generator<'a> {
    random: &'a mut Random,
    story: Story,
    numbers_issued: u64,
    /// For each account, where it lived from which time on, or `None` while it was deleted.
    residences: Vec<Vec<(Time, Option<Place>)>>,
}

pub(crate) fn generate(seed: u64, now: Time, searches_abroad: bool, random: &mut Random) -> Story {
    let yesterday = now - now % DAY - 3 * DAY;
    let mut moments: Vec<Time> = (0..7)
        .map(|_| minute(yesterday - random.between(0, 170 * DAY)))
        .collect();
    moments[0] -= moments[0] % DAY;

    // The new pseudonym keys are in use in this minute.
    moments[1] = now - 55 * MINUTE;

    // The retention of this minute passes between the first delivery and the orders.
    moments[3] = minute(now - RETENTION - random.between(2 * HOUR, DAY));
    let mut generator = Generator {
        random,
        story: Story {
            seed,
            world: World {
                now,
                pause: timeline::pause(seed),
                searches_abroad,
                awaits_country: false,
                lost_at: None,
                retractions: Vec::new(),
                accounts: Vec::new(),
            },
            events: Vec::new(),
            moments,
            rushes: Vec::new(),
            preserved: Vec::new(),
        },
        numbers_issued: 0,
        residences: Vec::new(),
    };

    for _ in 0..ACCOUNTS {
        generator.add_life(yesterday);
    }

    generator.add_known_limits(yesterday);
    for moment in 0..4 {
        generator.add_rush(moment);
    }

    generator.add_other_logins(yesterday);
    generator.choose_preserved();
    generator.story
}

impl Generator<'_> {
    fn add_life(&mut self, yesterday: Time) {
        let account = self.story.world.accounts.len();
        let name = match self.random.index(6) {
            0 => self.random.uuid(),
            1 => self.random.uuid().to_uppercase(),
            _ => format!("user-{}-{account}", self.story.seed),
        };

        self.story.world.accounts.push(Account {
            has_two_spellings: !name.starts_with("user-") && self.random.percent(40),
            name,
            ..Account::default()
        });
        self.residences.push(Vec::new());

        let in_germany = if self.story.world.searches_abroad {
            60
        } else {
            80
        };

        let mut life = Life {
            account,
            place: if self.random.percent(in_germany) {
                "DE"
            } else {
                "FR"
            },
            states_residence: self.random.percent(75),
            names_custody: self.random.percent(50),
            record_id: None,
        };

        let mut episodes = vec![yesterday - self.random.between(100 * DAY, 6 * 365 * DAY)];
        for _ in 0..self.random.between(0, 6) {
            episodes.push(match self.random.index(10) {
                0..6 => self.random.pick(&self.story.moments) + self.random.between(0, 40),
                6..8 => yesterday - self.random.between(0, 170 * DAY),
                _ => yesterday - self.random.between(0, 3 * 365 * DAY),
            });
        }

        episodes.sort_unstable();
        let mut at = 0;
        for episode in episodes {
            at = episode.max(at + 1);
            for _ in 0..self.random.between(1, 3) {
                at = self.add_step(&mut life, at);
                at += *self.random.pick(&[1, 3, 10, 25, 70]);
            }
        }
    }

    /// Adds the users with whom every world meets the known limits. Each has one German number,
    /// which nobody else has had.
    fn add_known_limits(&mut self, yesterday: Time) {
        for account in [FORGOTTEN_MOVER, SPELT_TWICE] {
            self.story.world.accounts.push(Account {
                name: self.random.uuid(),
                has_two_spellings: account == SPELT_TWICE,
                ..Account::default()
            });
            self.residences.push(Vec::new());

            let mut life = Life {
                account,
                place: "DE",
                states_residence: true,
                names_custody: false,
                record_id: None,
            };
            let at = yesterday - self.random.between(100 * DAY, 3 * 365 * DAY);
            self.confirm(&mut life, &format!("+491716000{account:03}"), at);
        }
    }

    /// Lets the user do one thing at `at`, and returns when it was finished.
    fn add_step(&mut self, life: &mut Life, at: Time) -> Time {
        let Some(current) = self
            .current(life.account)
            .map(|holding| holding.number.clone())
        else {
            self.take_number(life, at);
            return at;
        };

        let abroad = if life.place == "DE" { "FR" } else { "DE" };
        match self.random.index(100) {
            0..28 => self.take_number(life, at),
            28..42 => {
                // The user adds a new number, and then removes the old one.
                let old_id = life.record_id.clone();
                self.take_number(life, at);
                let later = at + self.random.between(1, 50);
                let naming = old_id.map_or(json!({"number": current}), |id| json!({"id": id}));
                self.report_ending(life.account, life.place, later, naming);
                return later;
            }
            42..64 => {
                let naming = match (self.random.index(3), &life.record_id) {
                    (0, _) => json!({}),
                    (1, Some(id)) => json!({"id": id}),
                    _ => json!({"number": current}),
                };
                self.close(life.account, End::Between(at, at));
                self.report_ending(life.account, life.place, at, naming);
            }
            64..80 => self.confirm(life, &current, at),
            80..88 if life.states_residence => {
                life.place = abroad;
                self.confirm(life, &current, at);
            }
            80..95 => {
                life.place = abroad;
                self.take_number(life, at);
            }
            _ => {
                self.close(life.account, End::Between(at, at));
                let account = &mut self.story.world.accounts[life.account];
                account.erased_until = at;
                account.deletions.push(Window {
                    from: at,
                    to: at + 1,
                });
                self.residences[life.account].push((at, None));

                let body = json!({"deleted_at": self.write_time(at)});
                self.report(life.account, at, Route::Deletions, "deletion", body);
            }
        }

        at
    }

    fn current(&mut self, account: usize) -> Option<&mut Holding> {
        self.story.world.accounts[account].current_mut()
    }

    fn close(&mut self, account: usize, end: End) {
        if let Some(holding) = self.current(account) {
            holding.end = end;
        }
    }

    /// Confirms a number that is new, that somebody has given up, or that a dormant account has.
    fn take_number(&mut self, life: &mut Life, at: Time) {
        let prefix = if life.place == "DE" { "+49171" } else { "+336" };
        let accounts = &self.story.world.accounts;
        let is_available = |number: &str| {
            accounts.iter().enumerate().all(|(index, account)| {
                account
                    .holdings
                    .iter()
                    .filter(|holding| holding.number == number)
                    .all(|holding| {
                        let is_dormant = index != life.account
                            && holding.end == End::Open
                            && account.history.iter().all(|(earlier, _)| *earlier < at);
                        holding.lost_at() < at || is_dormant
                    })
            })
        };

        let pool = if self.random.percent(30) {
            &accounts[life.account..]
        } else {
            &accounts[..]
        };

        let used: Vec<&String> = pool
            .iter()
            .flat_map(|account| account.holdings.iter().rev().take(2))
            .map(|holding| &holding.number)
            .filter(|number| number.starts_with(prefix) && is_available(number))
            .collect();

        let chance = if is_latecomer(life.account) { 90 } else { 25 };
        let number = if !used.is_empty() && self.random.percent(chance) {
            (*self.random.pick(&used)).clone()
        } else {
            self.numbers_issued += 1;
            let exchange = if life.place == "DE" { "3" } else { "12" };
            format!(
                "{prefix}{exchange}{:03}{:03}",
                self.story.seed % 1000,
                self.numbers_issued
            )
        };

        let is_reported = !is_latecomer(life.account) && self.random.percent(65);
        for other in 0..life.account {
            if let Some(holding) = self
                .current(other)
                .filter(|holding| holding.number == number)
            {
                if is_reported {
                    holding.end = End::Between(at, at);
                    let place = holding.place;
                    self.report_ending(other, place, at, json!({"number": number}));
                } else {
                    holding.end = End::Unreported(at);
                    let history = &mut self.story.world.accounts[other].history;
                    history.push((at, format!("loses {number}, which is not reported")));
                }
            }
        }

        self.confirm(life, &number, at);
    }

    fn confirm(&mut self, life: &mut Life, number: &str, at: Time) {
        let place = life.place;

        // A backend may name the former custody with every number.
        let former = self.story.world.accounts[life.account].holdings.last();
        let former = former
            .map(|holding| holding.place)
            .filter(|former| life.names_custody && (*former != place || self.random.percent(40)));
        match self.current(life.account) {
            Some(holding) if holding.number == number && holding.place == place => {
                holding.confirmations.push(at)
            }
            current => {
                if let Some(holding) = current {
                    holding.end = if holding.place == place || former.is_some() {
                        End::Between(at, at)
                    } else {
                        End::Moved(at)
                    };
                }

                let stored = if is_latecomer(life.account) {
                    Stage::Late
                } else {
                    Stage::Present
                };

                let holdings = &mut self.story.world.accounts[life.account].holdings;
                holdings.push(Holding::new(number, place, at, stored));
            }
        }

        self.residences[life.account].push((at, Some(place)));
        let mut body = json!({"phone": {"number": self.write_number(number), "confirmed_at": self.write_time(at)}});
        if life.states_residence {
            body["residence"] = place.into();
        }

        life.record_id = self.random.percent(30).then(|| self.random.uuid());
        let mut text = format!("confirms {number} in {place}");
        if let Some(id) = &life.record_id {
            body["id"] = id.as_str().into();
            text += &format!(" with id {id}");
        }
        if let Some(former) = former {
            body["former_custody"] = former.into();
            text += &format!(", formerly in {former}");
        }

        let event = self.report(life.account, at, Route::Records, &text, body);
        event.ends_in = former.filter(|former| *former != place);
    }

    fn report_ending(&mut self, account: usize, place: Place, at: Time, mut body: Value) {
        let text = format!("ending in {place} {body}");
        let number = body["number"].as_str().map(str::to_owned);
        // An ending needs no residence if its number's country is where the number is stored.
        let is_implied = number
            .as_ref()
            .is_some_and(|number| number.starts_with("+49") == (place == "DE"));
        if !is_implied || self.random.percent(70) {
            body["residence"] = place.into();
        }
        if let Some(number) = number {
            body["number"] = self.write_number(&number).into();
        }
        body["ended_at"] = self.write_time(at);
        self.report(account, at, Route::Endings, &text, body)
            .ends_in = Some(place);
    }

    /// Writes a time within the second `at`, in one of the forms that backends use.
    fn write_time(&mut self, at: Time) -> Value {
        let milliseconds = self.random.between(0, 999);
        match self.random.index(6) {
            0 => at.into(),
            1 => (at * 1000 + milliseconds).into(),
            2 => iso(at - 5 * HOUR)
                .replace('Z', &format!(".{milliseconds:03}-05:00"))
                .into(),
            _ => iso(at).into(),
        }
    }

    fn write_number(&mut self, number: &str) -> String {
        if self.random.percent(15) {
            format!("{} {} {}", &number[..3], &number[3..6], &number[6..])
        } else {
            number.to_owned()
        }
    }

    fn report(
        &mut self,
        account: usize,
        at: Time,
        route: Route,
        text: &str,
        mut body: Value,
    ) -> &mut Event {
        let world = &mut self.story.world;
        let is_delayed = self
            .random
            .percent(if route == Route::Endings { 60 } else { 25 });
        let stage = if is_latecomer(account) {
            Stage::Late
        } else if is_delayed || at >= world.during(Stage::History).from {
            Stage::Present
        } else {
            Stage::History
        };

        let owner = &mut world.accounts[account];
        body["account"] = owner.spelling(body["ip"].is_object()).into();
        owner.history.push((at, format!("{text} [{stage:?}]")));

        let index = self.story.events.len();
        self.story.events.push(Event {
            account,
            at,
            stage,
            route,
            ends_in: None,
            body,
        });

        &mut self.story.events[index]
    }

    /// Chooses the accounts that get a hold. The backend sends enough of their past for the hold to
    /// find them, and all that could be refused as too old later. Their deletions overtake the
    /// rest.
    fn choose_preserved(&mut self) {
        let Story { world, events, .. } = &mut self.story;
        let first_day = world.during(Stage::History).from;
        let mut chosen: Vec<usize> = (0..ACCOUNTS - LATECOMERS)
            .filter(|index| {
                let account = &world.accounts[*index];
                let mut holdings = account.holdings.iter();
                holdings.clone().all(|holding| {
                    holding.place == "DE" && !matches!(holding.end, End::Unreported(_))
                }) && holdings.any(|holding| {
                    holding.start() < first_day && world.must_keep_holding(account, holding)
                })
            })
            .collect();
        self.random.shuffle(&mut chosen);

        // UUIDs come first, because they can be written in the other letter case.
        chosen.sort_by_key(|index| {
            let account = &world.accounts[*index];
            (
                account.current().is_none(),
                account.name.starts_with("user-"),
            )
        });

        // The second one moves before its deletion, and the hold must keep the number that it had.
        let has_old_number = |index: &usize| {
            let current = world.accounts[*index].current();
            current.is_some_and(|holding| holding.last_confirmation() < first_day)
        };
        if let Some(offset) = chosen.iter().skip(1).position(has_old_number) {
            chosen.swap(1, 1 + offset);
        }

        chosen.truncate(PRESERVED);
        chosen.insert(1, FORGOTTEN_MOVER);
        for event in events.iter_mut() {
            let account = &world.accounts[event.account];
            let first = account
                .holdings
                .iter()
                .find(|holding| world.must_keep_holding(account, holding));
            let is_needed = first.is_some_and(|first| first.start() == event.at)
                || event.route == Route::Deletions
                || world.is_past_retention(event.at, Stage::Orders);
            if chosen.contains(&event.account) && event.at < first_day && is_needed {
                event.stage = Stage::History;
            }
        }

        self.story.preserved = chosen;
    }

    /// Returns one of the world's addresses. Every third is IPv6, and some end like a port.
    fn address(&self, index: usize) -> IpAddr {
        if index % 3 == 2 {
            let last = if index.is_multiple_of(2) {
                0x5678
            } else {
                0xbeef
            };

            return Ipv6Addr::new(
                0x2001,
                0xdb8,
                self.story.seed as u16,
                index as u16,
                0,
                0,
                0xa1b2,
                last,
            )
            .into();
        }

        let [a, b, c] = [[203, 0, 113], [198, 51, 100]][index % 3];
        IpAddr::from([a, b, c, 1 + index as u8 / 3])
    }

    fn add_rush(&mut self, moment: usize) {
        let start = self.story.moments[moment];
        let addresses: Vec<IpAddr> = (0..12).map(|index| self.address(index)).collect();
        let mut users: Vec<usize> = (0..ACCOUNTS).collect();
        self.random.shuffle(&mut users);

        for address in &addresses {
            let mut ports = Vec::new();
            let sharing =
                self.random
                    .between(1, if address.is_ipv4() { 4 } else { 2 }) as usize;
            for account in users.split_off(users.len().saturating_sub(sharing)) {
                for _ in 0..self.random.between(1, 2) {
                    let fresh = self.random.between(1024, 65_535) as u16;

                    // A carrier gives a port to another subscriber soon afterwards.
                    let is_reused = !ports.is_empty() && self.random.percent(25);
                    ports.push(if is_reused { ports[0] } else { fresh });

                    let has_port = self.random.percent(if address.is_ipv4() { 92 } else { 50 });
                    let spread = *self.random.pick(&[59, 59, 599]);
                    let at = start + self.random.between(0, spread);
                    let port = ports.last().copied().filter(|_| has_port);
                    self.log_in(account, *address, port, at);

                    // A stranger has the port soon or much later, or a late record says so.
                    let (stranger, delay) = match self.random.index(12) {
                        0 => (self.random.index(ACCOUNTS), self.random.between(1, 8)),
                        1..4 => (
                            self.random.index(ACCOUNTS),
                            self.random.between(12, 40) * MINUTE,
                        ),
                        4..6 => (ACCOUNTS - 1 - self.random.index(LATECOMERS), 0),
                        _ => continue,
                    };
                    self.log_in(stranger, *address, ports.last().copied(), at + delay);
                }
            }
        }

        // A user who moves keeps the address, so two jurisdictions have it for one account.
        for account in 0..ACCOUNTS {
            let moved = self.residences[account].windows(2).find_map(|pair| {
                let at = pair[1].0;
                let during = start + 1..start + 10 * MINUTE;
                (during.contains(&at) && pair[0].1? != pair[1].1?).then_some(at)
            });
            for at in moved.into_iter().flat_map(|at| [at - 1, at]) {
                let port = self.random.between(1024, 65_535) as u16;
                self.log_in(
                    account,
                    addresses[account % addresses.len()],
                    Some(port),
                    at,
                );
            }
        }

        self.story.rushes.push(Rush { start, addresses });
    }

    fn add_other_logins(&mut self, yesterday: Time) {
        for account in 0..self.story.world.accounts.len() {
            for _ in 0..self.random.between(0, 8) {
                let at = match self.random.index(4) {
                    0 => self.random.pick(&self.story.moments) + self.random.between(-2, 1),
                    1 => yesterday - self.random.between(HOUR, 2 * 365 * DAY),
                    _ => yesterday - self.random.between(HOUR, 170 * DAY),
                };

                let index = 12 + self.random.index(30);
                let port = self
                    .random
                    .percent(75)
                    .then(|| self.random.between(1024, 65_535) as u16);
                self.log_in(account, self.address(index), port, at);
            }

            if self.story.world.accounts[account].has_two_spellings {
                let at = self.story.world.now - 5 * MINUTE;
                self.log_in(account, self.address(12), None, at);
            }
        }
    }

    /// Adds a login if the account exists at that time.
    fn log_in(&mut self, account: usize, address: IpAddr, port: Option<u16>, at: Time) {
        let residence = self.residences[account]
            .iter()
            .rfind(|(since, _)| *since <= at);
        let logins = &self.story.world.accounts[account].logins;
        let Some((_, Some(place))) = residence.copied() else {
            return;
        };
        if logins.iter().any(|login| login.at == at) {
            return;
        }

        let login = Login {
            address,
            port,
            transport: self.random.pick::<&str>(&["tcp", "udp", "unknown"]),
            event: self
                .random
                .pick::<&str>(&["login", "unknown", "session", "message"]),
            at,
            clock_error: *self.random.pick(&[0, 0, 0, 0, 1, 5, 30]),
            place,
            stored: Stage::default(),
        };

        let mut body = login.report(self.write_time(at));
        let text = format!("uses {body}");

        // A server that listens on both protocols logs an IPv4 address in the form of IPv6.
        if let IpAddr::V4(address) = address
            && self.random.percent(15)
        {
            body["ip"]["address"] = json!(address.to_ipv6_mapped());
        }

        let stored = self.report(account, at, Route::Records, &text, body).stage;
        let logins = &mut self.story.world.accounts[account].logins;
        logins.push(Login { stored, ..login });
    }
}

fn is_latecomer(account: usize) -> bool {
    (ACCOUNTS - LATECOMERS..ACCOUNTS).contains(&account)
}
