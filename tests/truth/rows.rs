//! Plays a second service, which keeps one row for each account and states it with
//! `POST /v1/numbers`. Its calls are shuffled, repeated and lost, and one of its two databases is
//! restored from a backup. It then makes the repairs that the guide asks for.
//!
//! The truth about the present is the service's table. The truth about the past is made from the
//! rows that reached the edge, because nobody can know a lost one.

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::backend::Backend;
use crate::generator::Story;
use crate::random::Random;
use crate::time::{DAY, Time, iso};
use crate::timeline::Stage;
use crate::world::{Account, End, Holding, Place};

const USERS: usize = 10;

#[derive(Clone, Debug, PartialEq, Eq)]
struct Row {
    place: Place,
    number: Option<String>,
    since: Time,
    milliseconds: i64,
    former: Option<Place>,
}

#[derive(Default)]
struct User {
    account: Account,
    /// The number that the service had sent to `/v1/record` before it began to send rows.
    earlier: Option<Row>,
    /// The times of the changes that are still to come, the latest first.
    changes: Vec<Time>,
    /// Every version of the account's row. The last is in the table.
    versions: Vec<Row>,
    delivered: Vec<Row>,
}

pub(crate) struct Service {
    random: Random,
    users: Vec<User>,
    /// The rows that are on their way to the edge, each with its user.
    in_flight: Vec<(usize, Row)>,
}

impl Service {
    /// Invents the users. They join the world only in [`Self::finish`].
    pub(crate) fn new(story: &Story) -> Self {
        let mut random = Random::new(story.seed.rotate_left(32));
        let users = (0..USERS)
            .map(|index| User::invent(story, index, &mut random))
            .collect();
        Self {
            random,
            users,
            in_flight: Vec::new(),
        }
    }

    /// Sends the earlier numbers and the changes so far. Some calls are still on their way
    /// afterwards.
    pub(crate) fn begin(&mut self, backend: &Backend<'_>) -> Result<()> {
        self.change_until(backend.story.world.during(Stage::History).from);
        self.deliver(backend, self.in_flight.len() / 2)?;
        for (index, user) in self.users.iter().enumerate() {
            if let Some(row) = &user.earlier {
                let phone = json!({"number": row.number, "confirmed_at": iso(row.since)});
                let record =
                    json!({"account": user.account.name, "residence": row.place, "phone": phone});
                let (status, reply) = backend
                    .cluster
                    .post_to_edge("/v1/record", &record.to_string())?;
                ensure!(
                    reply["status"] == "stored",
                    "{record} got {status}: {reply}"
                );

                // The service's first repetition has some of these numbers again.
                let is_repeated = self.random.percent(50);
                self.in_flight
                    .extend(is_repeated.then(|| (index, row.clone())));
            }
        }

        self.deliver(backend, self.in_flight.len() / 2)
    }

    /// Sends the remaining changes, restores a database, and repairs the present.
    pub(crate) fn repair(&mut self, backend: &Backend<'_>, has_backlog: bool) -> Result<()> {
        // Without a backlog, today's budget has confirmed all endings of the first day.
        for user in &mut self.users {
            user.account.endings_over_budget.retain(|_| has_backlog);
        }

        self.change_until(backend.story.world.now);
        self.deliver(backend, self.in_flight.len() / 2)?;
        let backup = backend.story.world.now - self.random.between(DAY, 120 * DAY);
        let now = backend.cluster.clock.now();
        for (index, user) in self.users.iter_mut().enumerate() {
            if index.is_multiple_of(2) {
                user.restore(backup, now);
            }

            // This is also the weekly repetition of the other database.
            let row = user.versions.last().cloned();
            self.in_flight.extend(row.map(|row| (index, row)));
        }

        self.deliver(backend, self.in_flight.len())
    }

    /// Adds the users to the world, and returns their positions in it.
    pub(crate) fn finish(self, story: &mut Story) -> Result<std::ops::Range<usize>> {
        let first = story.world.accounts.len();
        for user in self.users {
            story.world.accounts.push(user.into_account()?);
        }
        Ok(first..story.world.accounts.len())
    }

    /// Makes the changes before `end`, and sends each new row up to three times. A third are lost.
    fn change_until(&mut self, end: Time) {
        for (index, user) in self.users.iter_mut().enumerate() {
            while let Some(at) = user.changes.pop_if(|at| *at < end) {
                let last = user.versions.last().cloned();
                let row = user.next_row(index, at, &mut self.random);
                // A move's row must have been accepted before the next move overwrites it.
                let moved = last.filter(|last| last.former.is_some() && last.place != row.place);
                self.in_flight.extend(moved.map(|moved| (index, moved)));
                let copies = *self.random.pick(&[0, 0, 1, 1, 2, 3]);
                self.in_flight
                    .extend(std::iter::repeat_n((index, row.clone()), copies));
                user.versions.push(row);
            }
        }
    }

    /// Lets `count` of the rows on their way arrive, in any order.
    fn deliver(&mut self, backend: &Backend<'_>, count: usize) -> Result<()> {
        self.random.shuffle(&mut self.in_flight);
        let mut arriving: Vec<(usize, Row)> = self.in_flight.drain(..count).collect();
        while !arriving.is_empty() {
            let size = *self.random.pick(&[1, 5, 20]);
            let call = arriving.split_off(arriving.len().saturating_sub(size));
            let rows: Vec<Value> = call
                .iter()
                .map(|(index, row)| row.to_json(&self.users[*index].account.name))
                .collect();
            let body = json!({"numbers": rows}).to_string();
            let (status, reply) = backend.cluster.post_to_edge("/v1/numbers", &body)?;
            ensure!(
                (0..call.len()).all(|at| reply["results"][at]["status"] == "accepted"),
                "{body} was answered with {status}: {reply}"
            );

            for (index, row) in call {
                let user = &mut self.users[index];
                let ends_here = row.number.is_none().then_some(row.place);
                let mut ended = row.former.into_iter().chain(ends_here);
                if ended.any(|place| backend.exhausted.contains(&place)) {
                    user.account.endings_over_budget.push(row.since);
                }
                user.delivered.push(row);
            }
        }

        Ok(())
    }
}

impl Row {
    fn to_json(&self, account: &str) -> Value {
        let since = iso(self.since).replace('Z', &format!(".{:03}Z", self.milliseconds));
        let mut row = json!({"account": account, "residence": self.place, "number": self.number, "since": since});
        if let Some(former) = self.former {
            row["former_custody"] = former.into();
        }
        row
    }
}

fn new_number(place: Place, user: usize, version: usize) -> String {
    let prefix = if place == "DE" { "+491718" } else { "+33618" };
    format!("{prefix}{user:03}{version:03}")
}

impl User {
    fn invent(story: &Story, index: usize, random: &mut Random) -> Self {
        let now = story.world.now;
        let name = match index % 3 {
            0 => random.uuid(),
            _ => format!("user-{}-row-{index}", story.seed),
        };

        let mut changes = Vec::new();
        for _ in 0..random.between(1, 3) {
            let mut at = match random.index(3) {
                0 => now - random.between(3 * DAY, 170 * DAY),
                // The fourth moment is past the retention.
                _ => story.moments[*random.pick(&[0, 1, 1, 2, 4, 5])] + random.between(0, 40),
            };

            for _ in 0..random.between(1, 3) {
                changes.push(at);
                at += *random.pick(&[1, 3, 10, 25, 70]);
            }
        }

        changes.sort_unstable_by_key(|at| -at);
        changes.dedup();
        let earlier = (index < USERS * 2 / 3).then(|| Row {
            place: "DE",
            number: Some(new_number("DE", index, 0)),
            since: now - random.between(180 * DAY, 3 * 365 * DAY),
            milliseconds: 0,
            former: None,
        });

        Self {
            account: Account {
                name,
                sends_rows: true,
                ..Account::default()
            },
            // The service fills its table from the numbers that it has.
            versions: Vec::from_iter(earlier.clone()),
            earlier,
            changes,
            ..Self::default()
        }
    }

    /// Lets the user take a new number or an earlier one, give the number up, or move.
    fn next_row(&self, index: usize, since: Time, random: &mut Random) -> Row {
        let last = self.versions.last();
        let version = self.versions.len() + 1;
        let (mut place, mut former) = last.map_or(("DE", None), |last| (last.place, last.former));
        let current = last.and_then(|last| last.number.clone());
        let moves = last.is_some() && random.percent(20);
        if moves {
            former = Some(place);
            place = if place == "DE" { "FR" } else { "DE" };
        }

        let mut own = self.versions.iter().filter_map(|row| row.number.clone());
        let other = own.find(|number| Some(number) != current.as_ref());
        let number = match random.index(10) {
            0..4 if moves => current,
            0..3 if current.is_some() => None,
            4 if other.is_some() => other,
            _ => Some(new_number(place, index, version)),
        };

        Row {
            place,
            number,
            since,
            milliseconds: random.between(0, 999),
            former,
        }
    }

    /// Takes the row back to the time `backup`, and then follows the guide: the row gets the
    /// present time, and an account that the backup lacks gets one without a number.
    fn restore(&mut self, backup: Time, now: Time) {
        let Some(undone) = self.versions.last().cloned() else {
            return;
        };

        let saved = self.versions.iter().rfind(|row| row.since <= backup);
        let (place, number) =
            saved.map_or((undone.place, None), |row| (row.place, row.number.clone()));
        self.account
            .history
            .push((now, format!("is restored to {}", iso(backup))));
        self.versions.push(Row {
            place,
            number,
            since: now,
            milliseconds: 0,
            former: if place == undone.place {
                undone.former
            } else {
                Some(undone.place)
            },
        });
    }

    /// Works out the account's numbers from the rows that were delivered: the latest `since` wins.
    fn into_account(mut self) -> Result<Account> {
        let mut account = self.account;
        self.delivered.extend(self.earlier.clone());
        self.delivered.sort_by_key(|row| row.since);
        self.delivered.dedup();

        for row in &self.delivered {
            account.history.push((row.since, format!("{row:?}")));
            if let Some(holding) = account.current_mut() {
                let is_told = [Some(row.place), row.former].contains(&Some(holding.place));
                ensure!(is_told, "{row:?} does not end {holding:?}");
                holding.end = End::Between(row.since, row.since);
            }

            if let Some(number) = &row.number {
                let holding = Holding::new(number, row.place, row.since, Stage::Present);
                account.holdings.push(holding);
            }
        }

        let in_table = self.versions.last();
        let delivered = self.delivered.last();
        ensure!(
            in_table == delivered,
            "the table has {in_table:?}, but the latest row is {delivered:?}"
        );
        Ok(account)
    }
}
