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
use crate::results::{Results, is_match};
use crate::retraction::Basis;
use crate::sentences::{Claim, take};
use crate::tally::Class;
use crate::time::{self, HOUR, MINUTE, Time, Window};
use crate::timeline::Stage;
use crate::world::Place;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The last answer to the whole order.
    Whole,
    /// An answer to the whole order from before the reviewers had decided.
    Early,
    /// The letter in the package of this jurisdiction's request.
    Package(Place),
}

/// The words that precede the only jurisdiction that a letter covers.
const COVERED: &str = "the records that we keep in the following jurisdiction:";

/// The sentence with the time, the jurisdiction and the cut-off of a search for the last address.
const LAST_ADDRESS_SEARCH: &str = "Our search of {} UTC looked for the address last on record in {}, up to and including the minute {} UTC. ";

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
    /// The jurisdiction whose annex is being read.
    place: Option<Place>,
    /// The paragraphs of the first pages, or of that annex.
    prose: String,
    heading: String,
    /// The user of the heading's account id whose records are being listed.
    user: User,
    /// The account whose logins the section about an address is listing.
    account: String,
    records: Vec<Record>,
    /// The mark of each record's time of storage in that annex.
    marks: Vec<&'static str>,
}

/// Checks a letter. `enclosed` are the records of `records.json`.
pub(crate) fn check(
    judge: &mut Judge<'_>,
    letter: &[u8],
    enclosed: &[Record],
    kind: Kind,
) -> Result<()> {
    let results = Results::covering(match &kind {
        Kind::Package(place) => std::slice::from_ref(place),
        _ => judge.order.places,
    });
    let mut reader = Reader {
        judge,
        enclosed,
        kind,
        results,
        place: None,
        prose: String::new(),
        heading: String::new(),
        user: User::default(),
        account: String::new(),
        records: Vec::new(),
        marks: Vec::new(),
    };

    let mut is_partial = false;
    for block in pdf::read(letter)? {
        match block {
            Block::Heading(heading) => {
                is_partial |= heading.starts_with("Partial answer");
                reader.check_heading(heading)?;
            }
            Block::Line(line) => {
                reader
                    .check_line(&line)
                    .with_context(|| format!("in the line `{line}`"))?;
                reader.prose += &format!("{line} ");
            }
            Block::Row(row) => reader
                .check_row(&row)
                .with_context(|| format!("in the row {row:?}"))?,
        }
    }

    reader.check_prose()?;
    let Reader {
        results, records, ..
    } = reader;
    let facts = |records: &[Record]| -> BTreeSet<String> {
        let describe = |record: &Record| {
            let stated = (
                record.place,
                record.user,
                &record.fact,
                record.may_start_earlier,
            );
            format!("{} {stated:?}", record.account)
        };
        records.iter().map(describe).collect()
    };

    let printed = facts(&records);
    let filed = facts(enclosed);
    let differing: Vec<&String> = printed.symmetric_difference(&filed).collect();
    let text = format!("the letter and records.json differ in {differing:?}");
    judge.require(differing.is_empty(), Class::Contradiction, &[], &text);
    if !judge.order.is_refused {
        judge.check_records(&records, &results.links, &results.places);
    }

    results.require_reservations(judge, enclosed)?;
    results.require_retraction_notes(judge)?;
    if !matches!(kind, Kind::Package(_)) {
        results.require_results(judge, is_partial);
    }

    Ok(())
}

/// Returns the text between `label` and the next full stop.
fn after<'a>(text: &'a str, label: &str) -> Option<&'a str> {
    Some(text.split_once(label)?.1.split('.').next()?.trim())
}

impl<'b> Reader<'_, 'b> {
    fn place(&self) -> Result<Place> {
        self.place.context("this is not in an annex")
    }

    /// Returns the enclosed records of the annex that is being read.
    fn in_annex(&self) -> impl Iterator<Item = &Record> {
        self.enclosed
            .iter()
            .filter(|record| Some(record.place) == self.place)
    }

    /// Returns the address whose section is being read.
    fn address(&self) -> Result<&'b Target> {
        self.judge
            .order
            .target(self.heading.trim_start_matches("IP address "))
    }

    /// Starts a section, or checks that a continued one names its owner.
    fn check_heading(&mut self, heading: String) -> Result<()> {
        match heading.split_once(" (continued)") {
            Some((owner, _)) => {
                let is_true = owner == self.heading || owner.starts_with("Annex");
                let text = format!("the section of {} goes on as `{heading}`", self.heading);
                self.judge.require(is_true, Class::Person, &[], &text);
            }
            None => {
                if let Some((_, place)) = heading.split_once(": records kept in ") {
                    self.check_prose()?;
                    self.place = Some(self.judge.order.place(place)?);
                }
                (self.heading, self.user) = (heading, User::default());
            }
        }
        Ok(())
    }

    fn check_period(&mut self, text: &str) -> Result<()> {
        let world = self.judge.world;
        let order = self.judge.order;
        let is_true = if let Some(cut_off) = text.strip_prefix("up to ") {
            order.is_cut_off(world, time::parse(cut_off)?)
        } else if order.is_current {
            order.is_present(world, time::parse(text)?)
        } else {
            [order.window, order.window.widened()].contains(&parse_period(text)?)
        };
        let text = format!("the letter gives the period {text}");
        self.judge.check(is_true, Class::Summary, &[], &text);
        Ok(())
    }

    /// Checks the lines that have a label and a value, and notes those that introduce a user.
    fn check_line(&mut self, line: &str) -> Result<()> {
        let world = self.judge.world;
        let order = self.judge.order;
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

        if let Some(date) = line.strip_prefix("Order issued on ") {
            self.judge.check_date(date);
        }
        let Some((label, value)) = line.split_once(": ") else {
            return Ok(());
        };

        match label {
            "Period considered (UTC)" => self.check_period(value)?,
            "Account" => self.account = joined(value),
            "Accounts found" => {
                let target = self.address()?;
                let users = order.users(world, target, &[self.place()?]);
                let is_true = users.contains(&value.parse()?);
                self.judge
                    .check_target(is_true, Class::Summary, target, line);
            }
            "Of these, with other ports" => {
                let target = self.address()?;
                let users = order.users(world, target, &[self.place()?]);
                let fits = order.fits(world, target, self.place()?);
                let is_true = value.parse::<usize>()? + fits.start() <= *users.end();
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
                let is_login = |record: &&Record| record.fact.is_login();
                let logins = self.in_annex().filter(is_login).count();
                let count = value.trim_end_matches('.').parse();
                let is_true = !order.asks_for_logins && count == Ok(logins);
                self.judge.check(is_true, Class::Summary, &[], line);
            }
            "Number of records" => {
                let is_true = value.parse() == Ok(self.in_annex().count());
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
                let cells = [target, result, details];
                let is_early = self.kind == Kind::Early;
                self.results
                    .check_row(self.judge, self.enclosed, cells, is_early)
            }
            ("Account", &[name, kind, period, count]) => {
                self.check_period(period)?;
                self.check_count(&joined(name), kind.contains("IP address"), count, &text)
            }
            ("Phone number", &[number, from, last_confirmed, until, stored]) => {
                let latest_start = from.strip_suffix(" or earlier");
                let fact = Fact::Number {
                    number: joined(number),
                    from: time::parse(latest_start.unwrap_or(from))?,
                    last_confirmed: time::parse(last_confirmed)?,
                    end: parse_end(&self.judge.without_mark_of_loss(until))?,
                };
                self.add_record(fact, latest_start.is_some(), stored, text)
            }
            ("IP address", &[address, at, port, transport, event, stored]) => {
                let count = address.strip_prefix("last of ");
                let address = match (count, self.records.last()) {
                    (Some(_), Some(first)) => first.fact.value(),
                    _ => joined(address),
                };

                let (at, clock_error) = parse_login_time(at)?;
                let fact = Fact::Login {
                    address: address.parse()?,
                    at,
                    clock_error,
                    port: parse_port(port)?,
                    transport: transport.to_owned(),
                    event: event.to_owned(),
                };
                self.add_record(fact, false, stored, text)?;

                count.map_or(Ok(()), |count| self.check_stretch(count.parse()?))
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
        let mark = match stored.split_once(" last report: ") {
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

        // Only the data files have this minute.
        let unbroken_from = self
            .in_annex()
            .find(|record| record.account == self.heading && record.fact == fact)
            .and_then(|record| record.unbroken_from);
        self.records.push(Record {
            account: self.heading.clone(),
            place: self.place()?,
            unbroken_from,
            may_start_earlier,
            fact,
            may_be_forged: stored.contains("may be forged"),
            stored: None,
            user: self.user,
            text,
        });

        Ok(())
    }

    /// Checks that the last two records are the ends of a stretch of `count`, and reads the
    /// enclosed records between them as if they were printed with the same mark.
    fn check_stretch(&mut self, count: usize) -> Result<()> {
        let [first, last] = self
            .records
            .last_chunk()
            .context("no first record")?
            .clone();
        let [mark, last_mark] = *self.marks.last_chunk().context("no first mark")?;

        let stretch: Vec<Record> = self
            .in_annex()
            .filter(|record| record.account == first.account && record.user == first.user)
            .skip_while(|record| record.fact != first.fact)
            .take(count)
            .cloned()
            .collect();

        // No user of these worlds has enough records for rows that overlap.
        let address = first.fact.value();
        let is_true = count > 1
            && stretch
                .get(count - 1)
                .is_some_and(|record| record.fact == last.fact)
            && stretch.iter().all(|record| record.fact.value() == address)
            && mark == last_mark;
        self.judge
            .check(is_true, Class::Contradiction, &[&first.account], &last.text);

        let uses = self
            .judge
            .order
            .target(&address)
            .map_or(&[][..], Target::uses);

        let is_linked = self
            .results
            .links
            .contains(&(address, first.account, first.place));
        for record in stretch.into_iter().take(count.saturating_sub(1)).skip(1) {
            let text = format!("{} stands for {}", last.text, record.text);
            let is_matched = is_linked
                && uses
                    .iter()
                    .any(|used| used.at.is_some() && is_match(*used, &record.fact));
            self.judge
                .require(!is_matched, Class::Withheld, &[&record.account], &text);
            self.judge.require(
                record.may_be_forged == last.may_be_forged,
                Class::Forgery,
                &[&record.account],
                &text,
            );

            let stored = record.stored.context("no time of storage")?;
            self.check_mark(stored, mark, &[record.fact.time()], &text);
            self.marks.push(mark);
            self.records.push(record);
        }

        Ok(())
    }

    /// Checks when a record of one of these times is said to have been stored. Returns its mark.
    fn check_storage(&mut self, cell: &str, times: &[Time], text: &str) -> Result<&'static str> {
        let (period, mark) = STORAGE_MARKS
            .iter()
            .find_map(|(mark, _)| Some((cell.strip_suffix(mark)?, *mark)))
            .context("no mark")?;
        self.check_mark(parse_period(period)?, mark, times, text);
        Ok(mark)
    }

    fn check_mark(&mut self, period: Window, mark: &str, times: &[Time], text: &str) {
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
    }

    fn check_count(&mut self, name: &str, logins: bool, count: &str, text: &str) -> Result<()> {
        let enclosed = self
            .in_annex()
            .filter(|record| record.account == name && record.fact.is_login() == logins)
            .count();
        if count == "none" {
            let place = self.place()?;
            let is_true = self.judge.may_deny(name, place, logins) && enclosed == 0;
            self.judge.check(is_true, Class::NoData, &[name], text);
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

    /// Checks the times of the searches for the last address, and the general sentences below the
    /// table.
    fn check_extent(&mut self, prose: &str) -> Result<()> {
        let world = self.judge.world;
        let order = self.judge.order;
        let mut dated = BTreeSet::new();
        for (start, _) in prose.match_indices("Our search of ") {
            if let Some(values) = take(&mut &prose[start..], LAST_ADDRESS_SEARCH) {
                let is_true = world
                    .during(Stage::Orders)
                    .contains(time::parse(&values[0])?)
                    && order.is_cut_off(world, time::parse(&values[2])?);
                let text = format!("the letter dates its search with {values:?}");
                self.judge.check(is_true, Class::Summary, &[], &text);
                dated.insert(order.place(&values[1])?);
            }
        }

        let due = &self.results.dated_below;
        let text = format!("the letter dates the searches in {dated:?}, and not in {due:?}");
        self.judge
            .require(dated == *due, Class::Summary, &[], &text);

        let no_number = [Claim::NoCurrentNumber, Claim::NothingCurrent];
        let no_records = [
            Claim::NoNumber,
            Claim::NoAddress,
            Claim::NoLastUse,
            Claim::NoRecords,
            Claim::NobodyFound,
        ];

        let of_numbers = [&no_number[..], &[Claim::NoNumber]].concat();
        let denials = [&no_number[..], &no_records].concat();
        for (claims, sentence) in [
            (&denials[..], "before their retention ends"),
            (&of_numbers, "We cannot examine deleted records"),
            (&no_number, "gets its earlier numbers"),
            (&[Claim::Disclosed], "only for phone numbers and IP"),
        ] {
            let is_stated = !self.results.says_any(claims) || prose.contains(sentence);
            let text = format!("the letter lacks `{sentence}`");
            self.judge.require(is_stated, Class::Withheld, &[], &text);
        }

        Ok(())
    }

    /// Checks the paragraphs of the first pages or of an annex, once all have been read.
    fn check_prose(&mut self) -> Result<()> {
        let world = self.judge.world;
        let order = self.judge.order;
        let prose = &std::mem::take(&mut self.prose);
        let marks = std::mem::take(&mut self.marks);
        if self.place.is_none() {
            self.check_extent(prose)?;
        }

        let has_data = order.targets.iter().any(|target| {
            order
                .places
                .iter()
                .any(|place| self.judge.has_data(target, place))
        });

        // An annex's certificate points to the notes about data that may be gone.
        let may_be_incomplete = world.is_restored()
            || self.place.is_some_and(|place| {
                let mut own = world.retractions.iter().filter(|made| made.place == place);
                let basis = Basis::of_order(world, order);
                own.any(|made| made.is_undone_late() && made.concerns(&basis))
            });
        let has_number = self.enclosed.iter().any(|record| !record.fact.is_login());
        let has_default = self.in_annex().any(|record| {
            matches!(&record.fact, Fact::Login { transport, event, .. } if transport == "tcp" || event == "login")
        });
        for (is_due, sentence) in [
            (
                has_number && self.place.is_none(),
                "or kept it after a move.",
            ),
            // A package's counts and denials are true only within its jurisdiction.
            (
                matches!(self.kind, Kind::Package(_)) && self.place.is_none(),
                COVERED,
            ),
            (has_default, "are also the defaults"),
            (
                may_be_incomplete && self.place.is_some(),
                "may be incomplete or out of date",
            ),
        ] {
            let text = format!("the letter lacks `{sentence}`");
            self.judge.require(
                !is_due || prose.contains(sentence),
                Class::Withheld,
                &[],
                &text,
            );
        }

        if let Some((start, _)) = prose.split_once(" found no such records where") {
            let (_, at) = start
                .rsplit_once("Our search of ")
                .context("a denial has no date")?;
            let is_true = world
                .during(Stage::Orders)
                .contains(time::parse(at.trim_end_matches(" UTC"))?);
            self.judge.check(
                is_true,
                Class::Summary,
                &[],
                &format!("the annex dates its search {at}"),
            );
        }

        for (sentence, is_true, class) in [
            (
                "We have not disclosed any data",
                self.enclosed.is_empty(),
                Class::Contradiction,
            ),
            (
                "found no data of the requested kind for the persons",
                !has_data,
                Class::NoData,
            ),
            ("may be incomplete", may_be_incomplete, Class::Outcome),
            ("still in use", false, Class::NoEnd),
        ] {
            if prose.contains(sentence) {
                let text = format!("the letter says `{sentence}`");
                self.judge.check(is_true, class, &[], &text);
            }
        }

        if let Some(place) = after(prose, COVERED) {
            let text = format!("the letter covers {place}");
            let is_true = self.kind == Kind::Package(order.place(place)?);
            self.judge.check(is_true, Class::Summary, &[], &text);
        }

        for (mark, label) in STORAGE_MARKS {
            let count = marks.iter().filter(|other| **other == mark).count();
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
