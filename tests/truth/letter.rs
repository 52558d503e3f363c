//! Checks every statement of a letter: the first table with `results.rs`, and here its annex. A
//! table that this file does not know is a failure, so that a new kind of statement cannot go
//! unchecked.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail};

use crate::cells::{format_use, joined, parse_end, parse_login_time, parse_period, parse_port};
use crate::orders::Target;
use crate::pdf::{self, Block};
use crate::record::{Fact, Record, User};
use crate::records::Judge;
use crate::results::Results;
use crate::tally::Class;
use crate::time::{self, HOUR, MINUTE, Time};
use crate::timeline::Stage;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The last answer to the whole order.
    Whole,
    /// An answer to the whole order from before the reviewers had decided.
    Early,
    /// The letter in one request's package.
    Package,
}

/// The marks of a time of storage, and the words with which the certificate counts such records.
const STORAGE_MARKS: [(&str, &str); 3] = [
    (" (stored later)", "by an import from another system:"),
    (" (may be forged)", "was able to add records:"),
    ("", "that is, within two hours:"),
];

/// What has been read of one letter so far.
struct Reader<'a, 'b> {
    judge: &'a mut Judge<'b>,
    /// The records of `records.json`.
    enclosed: &'a [Record],
    kind: Kind,
    results: Results,
    heading: String,
    /// The user of the heading's account id whose records are being listed.
    user: User,
    /// The account whose logins the section about an address is listing.
    account: String,
    records: Vec<Record>,
    /// The mark of each record's time of storage.
    marks: Vec<&'static str>,
}

/// Checks a letter. `enclosed` are the records of `records.json`.
pub(crate) fn check(
    judge: &mut Judge<'_>,
    letter: &[u8],
    enclosed: &[Record],
    kind: Kind,
) -> Result<()> {
    let mut reader = Reader {
        judge,
        enclosed,
        kind,
        results: Results::default(),
        heading: String::new(),
        user: User::default(),
        account: String::new(),
        records: Vec::new(),
        marks: Vec::new(),
    };
    let (mut prose, mut is_partial) = (String::new(), false);
    for block in pdf::read(letter)? {
        match block {
            Block::Heading(heading) => {
                is_partial |= heading.starts_with("Partial answer");
                reader.check_heading(heading);
            }
            Block::Line(line) => {
                reader
                    .check_line(&line)
                    .with_context(|| format!("in the line `{line}`"))?;
                prose += &format!("{line} ");
            }
            Block::Row(row) => reader
                .check_row(&row)
                .with_context(|| format!("in the row {row:?}"))?,
        }
    }
    reader.check_prose(&prose)?;
    let Reader {
        results, records, ..
    } = reader;
    let facts = |records: &[Record]| -> BTreeSet<String> {
        let describe = |record: &Record| {
            let stated = (record.user, &record.fact, record.may_start_earlier);
            format!("{} {stated:?}", record.account)
        };
        records.iter().map(describe).collect()
    };
    let (printed, filed) = (facts(&records), facts(enclosed));
    let differing: Vec<&String> = printed.symmetric_difference(&filed).collect();
    let text = format!("the letter and records.json differ in {differing:?}");
    judge.require(differing.is_empty(), Class::Contradiction, &[], &text);
    if !judge.order.is_refused {
        judge.check_records(&records, &results.links);
    }
    results.require_reservations(judge, enclosed)?;
    if kind != Kind::Package {
        results.require_results(judge, is_partial);
    }
    Ok(())
}

/// Returns the text between `label` and the next full stop.
fn after<'a>(text: &'a str, label: &str) -> Option<&'a str> {
    Some(text.split_once(label)?.1.split('.').next()?.trim())
}

impl<'b> Reader<'_, 'b> {
    /// Returns the address whose section is being read.
    fn address(&self) -> Result<&'b Target> {
        self.judge
            .order
            .target(self.heading.trim_start_matches("IP address "))
    }

    /// Starts a section, or checks that a continued one names its owner.
    fn check_heading(&mut self, heading: String) {
        match heading.split_once(" (continued)") {
            Some((owner, _)) => {
                let is_true = owner == self.heading || owner.starts_with("Annex");
                let text = format!("the section of {} goes on as `{heading}`", self.heading);
                self.judge.require(is_true, Class::Person, &[], &text);
            }
            None => (self.heading, self.user) = (heading, User::default()),
        }
    }

    fn check_period(&mut self, text: &str) -> Result<()> {
        let (world, order) = (self.judge.world, self.judge.order);
        let is_true = if order.is_current {
            world.during(Stage::Orders).contains(time::parse(text)?)
        } else {
            [order.window, order.window.widened()].contains(&parse_period(text)?)
        };
        let text = format!("the letter gives the period {text}");
        self.judge.check(is_true, Class::Summary, &[], &text);
        Ok(())
    }

    /// Checks the lines that have a label and a value, and notes those that introduce a user.
    fn check_line(&mut self, line: &str) -> Result<()> {
        let (world, order) = (self.judge.world, self.judge.order);
        if let Some((_, deletions)) = line.split_once(" of this account id, ") {
            let (side, times) = deletions.split_once(" at ").context("no deletion")?;
            let mut times = times.trim_end_matches(':').split(" and ").map(time::parse);
            let after = times
                .by_ref()
                .take(usize::from(!side.starts_with("until")))
                .next();
            self.user = User {
                after: after.transpose()?,
                until: times.next().transpose()?,
            };
        }
        let Some((label, value)) = line.split_once(": ") else {
            return Ok(());
        };
        match label {
            "Period ordered (UTC)" => self.check_period(value)?,
            "Account" => self.account = joined(value),
            "Accounts found" => {
                let target = self.address()?;
                let (certain, possible) = order.users(world, target);
                let is_true = (certain.len()..=possible.len()).contains(&value.parse()?);
                self.judge
                    .check_target(is_true, Class::Summary, target, line);
            }
            "Of these, with other ports" => {
                let target = self.address()?;
                let (_, possible) = order.users(world, target);
                let fitting = order.certain(world, target);
                let is_true = value.parse::<usize>()? + fitting.len() <= possible.len();
                self.judge
                    .check_target(is_true, Class::Summary, target, line);
            }
            "Your order names" => {
                let target = self.address()?;
                let is_true = target.uses().iter().any(|used| format_use(*used) == value);
                self.judge
                    .check_target(is_true, Class::Summary, target, line);
            }
            "Further records, by which our search found an account" => {
                let logins = self.enclosed.iter().filter(|record| record.fact.is_login());
                let count = value.trim_end_matches('.').parse();
                let is_true = !order.asks_for_logins && count == Ok(logins.count());
                self.judge.check(is_true, Class::Summary, &[], line);
            }
            "Number of records" => {
                let is_true = value.parse() == Ok(self.enclosed.len());
                self.judge.check(is_true, Class::Summary, &[], line);
            }
            _ => {}
        }
        Ok(())
    }

    fn check_row(&mut self, row: &[(String, String)]) -> Result<()> {
        let cells: Vec<&str> = row.iter().map(|(_, cell)| cell.as_str()).collect();
        let text = format!("the letter: {}", cells.join(" | "));
        match (row[0].0.as_str(), &cells[..]) {
            ("Target", &[target, result, details]) => {
                let (cells, is_early) = ([target, result, details], self.kind == Kind::Early);
                self.results
                    .check_row(self.judge, self.enclosed, cells, is_early)
            }
            ("Account", &[name, kind, period, count]) => {
                self.check_period(period)?;
                self.check_count(&joined(name), kind == "IP addresses", count, &text)
            }
            ("Phone number", &[number, from, last_confirmed, until, stored]) => {
                let latest_start = from.strip_suffix(" or earlier");
                let fact = Fact::Number {
                    number: joined(number),
                    from: time::parse(latest_start.unwrap_or(from))?,
                    last_confirmed: time::parse(last_confirmed)?,
                    end: parse_end(until)?,
                };
                self.add_record(fact, latest_start.is_some(), stored, text)
            }
            ("IP address", &[address, at, port, transport, event, stored]) => {
                let (at, clock_error) = parse_login_time(at)?;
                let fact = Fact::Login {
                    address: joined(address).parse()?,
                    at,
                    clock_error,
                    port: parse_port(port)?,
                    transport: transport.to_owned(),
                    event: event.to_owned(),
                };
                self.add_record(fact, false, stored, text)
            }
            ("Time (UTC)", &[at, port, event, comparison]) => {
                self.check_comparison([at, port, event, comparison], &text)
            }
            ("File", _) => Ok(()),
            _ => bail!("the test does not know this table"),
        }
    }

    fn add_record(
        &mut self,
        fact: Fact,
        may_start_earlier: bool,
        stored: &str,
        text: String,
    ) -> Result<()> {
        let account = self.judge.world.account(&self.heading);
        let mark = match stored.split_once(" last confirmation: ") {
            None => self.check_storage(stored, &[fact.time()], &text)?,
            Some((first, last)) => {
                let holdings = account.into_iter().flat_map(|account| &account.holdings);
                let earlier: Vec<Time> = holdings
                    .filter(|holding| holding.number == fact.value())
                    .flat_map(|holding| holding.confirmations.iter().copied())
                    .filter(|at| *at <= fact.time())
                    .collect();
                self.check_storage(last, &[fact.time()], &text)?;
                self.check_storage(first, &earlier, &text)?
            }
        };
        self.marks.push(mark);
        // The letter says this in a note on its first page.
        let mut enclosed = self.enclosed.iter();
        let filed = enclosed.find(|record| record.account == self.heading && record.fact == fact);
        self.records.push(Record {
            account: self.heading.clone(),
            unbroken_from: filed.and_then(|record| record.unbroken_from),
            may_start_earlier,
            fact,
            may_be_forged: stored.contains("may be forged"),
            user: self.user,
            text,
        });
        Ok(())
    }

    /// Checks when a record of one of these times is said to have been stored. Returns its mark.
    fn check_storage(&mut self, cell: &str, times: &[Time], text: &str) -> Result<&'static str> {
        let (period, mark) = STORAGE_MARKS
            .iter()
            .find_map(|(mark, _)| Some((cell.strip_suffix(mark)?, *mark)))
            .context("no mark")?;
        let period = parse_period(period)?;
        let is_during = |stage: &Stage| {
            let stage = self.judge.world.during(*stage);
            period.from < stage.to && stage.from < period.to
        };
        let prompt_from = period.to - 2 * HOUR;
        let is_delivery = [Stage::History, Stage::Present, Stage::Late]
            .iter()
            .any(is_during);
        let is_true = match mark {
            "" => is_delivery && times.iter().any(|at| *at >= prompt_from - MINUTE),
            " (stored later)" => is_delivery && times.iter().any(|at| *at <= prompt_from + MINUTE),
            _ => is_during(&Stage::Theft),
        };
        self.judge
            .check(is_true, Class::Storage, &[&self.heading], text);
        Ok(mark)
    }

    fn check_count(&mut self, name: &str, logins: bool, count: &str, text: &str) -> Result<()> {
        let enclosed = self
            .enclosed
            .iter()
            .filter(|record| record.account == name && record.fact.is_login() == logins)
            .count();
        if count == "none" {
            let account = self.judge.world.account(name);
            let has_records = account.is_some_and(|account| {
                self.judge
                    .must_have(account, self.judge.order.forum, logins)
            });
            self.judge
                .check(!has_records && enclosed == 0, Class::NoData, &[name], text);
        } else {
            let is_true = count.parse::<usize>()? == enclosed;
            self.judge.check(is_true, Class::Summary, &[name], text);
        }
        Ok(())
    }

    /// Checks a row that compares a login with the order's port and time.
    fn check_comparison(
        &mut self,
        [at, port, event, comparison]: [&str; 4],
        text: &str,
    ) -> Result<()> {
        let target = self.address()?;
        let Target::Address { address, uses } = target else {
            bail!("the section is not about an address");
        };
        let ((at, error), port) = (parse_login_time(at)?, parse_port(port)?);
        let account = self.judge.world.account(&self.account);
        let exists = account
            .into_iter()
            .flat_map(|account| &account.logins)
            .any(|login| {
                (
                    login.address,
                    login.at,
                    login.clock_error,
                    login.port,
                    login.event,
                ) == (*address, at, error, port, event)
            });
        let has_same_port = port.is_some() && uses.iter().any(|used| used.port == port);
        let mut closest = uses
            .iter()
            .filter(|used| !has_same_port || used.port == port);
        let is_true = closest.any(|used| {
            let about_port = match used.port.zip(port) {
                None => "port not compared",
                Some((ordered, stored)) if ordered == stored => "same port",
                Some(_) => "different port",
            };
            let about_time = match used.at {
                None => "time not compared",
                Some(ordered) if ordered.contains(at) && ordered.is_minute() => "same minute",
                Some(ordered) if ordered.contains(at) => "same second",
                Some(ordered) if ordered.from - error <= at && at < ordered.to + error => {
                    "within the clock's error"
                }
                Some(_) => "different time",
            };
            comparison == format!("{about_port}, {about_time}")
        });
        self.judge.check_target(exists, Class::Value, target, text);
        self.judge
            .check_target(is_true, Class::Outcome, target, text);
        Ok(())
    }

    /// Checks the sentences that state something about the whole order.
    fn check_prose(&mut self, prose: &str) -> Result<()> {
        let order = self.judge.order;
        let has_data = order
            .targets
            .iter()
            .any(|target| self.judge.has_data(target, order.forum));
        for (sentence, is_true, class) in [
            (
                "We have not disclosed any data",
                self.enclosed.is_empty(),
                Class::Contradiction,
            ),
            (
                "We hold no data of the requested kind for the persons",
                !has_data,
                Class::NoData,
            ),
            ("may be incomplete", false, Class::Outcome),
            ("still in use", false, Class::NoEnd),
        ] {
            if prose.contains(sentence) {
                let text = format!("the letter says `{sentence}`");
                self.judge.check(is_true, class, &[], &text);
            }
        }
        if let Some(place) = after(
            prose,
            "the records that we keep in the following jurisdiction:",
        ) {
            let text = format!("the letter covers {place}");
            self.judge
                .check(place == order.forum, Class::Summary, &[], &text);
        }
        for (mark, label) in STORAGE_MARKS {
            let count = self.marks.iter().filter(|other| **other == mark).count();
            let stated: usize = after(prose, label).unwrap_or("0").parse()?;
            if stated + count > 0 {
                let text = format!("the certificate says `{label} {stated}` instead of {count}");
                self.judge
                    .check(stated == count, Class::Storage, &[], &text);
            }
        }
        Ok(())
    }
}
