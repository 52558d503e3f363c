//! The answers that courts receive while wrong records are in force and true ones are retracted.
//! Clerks must find these answers afterwards, and tell the courts, which send their orders again.

use anyhow::{Context, Result};
use serde_json::Value;

use crate::clerk::Answer;
use crate::cluster::Cluster;
use crate::orders::Order;
use crate::pdf::{self, Block};
use crate::record::{Fact, Record, StatedEnd};
use crate::report::SentOrder;
use crate::retraction::{self, Basis, Retraction};
use crate::sentences::TWO_NUMBERS;
use crate::tally::{Case, Class, Tally};
use crate::world::{Place, World};

/// What a court has received for an order that it will send again.
#[derive(Debug)]
pub(crate) struct FirstAnswer {
    pub(crate) order: Order,
    records: Vec<Record>,
}

/// Notes a first answer. It may be false, but it must not give two present numbers without a word.
pub(crate) fn receive(world: &World, order: &Order, answer: &Answer) -> Result<Tally> {
    let mut records = Vec::new();
    for package in &answer.packages {
        for value in serde_json::from_slice::<Vec<Value>>(&package.json)? {
            records.push(Record::from_json(&value, package.place)?);
        }
    }

    let mut tally = Tally::default();
    if let Some(record) = find_second_number(&records) {
        let is_stated = details(&answer.letter)?.contains(TWO_NUMBERS.trim_end());
        tally.check(is_stated, Class::Withheld, || {
            format!("the letter has no reservation about {}", record.text)
        });
        tally
            .cases
            .insert((Case::TwoNumbers, order.reference.clone()));
    }
    if records.iter().any(|record| is_false(world, record)) {
        tally
            .cases
            .insert((Case::SpoiltAnswer, order.reference.clone()));
    }

    tally.orders.push(SentOrder::new(order, answer));
    tally.first_answers.push(FirstAnswer {
        order: order.clone(),
        records,
    });
    Ok(tally)
}

/// Returns a number without an end, if its account has another such number.
fn find_second_number(records: &[Record]) -> Option<&Record> {
    let open = records.iter().filter(
        |record| matches!(record.fact, Fact::Number { end, .. } if end == StatedEnd::NotReported),
    );
    open.clone().find(|record| {
        open.clone().any(|other| {
            (&other.account, other.place, other.user)
                == (&record.account, record.place, record.user)
                && other.fact.value() != record.fact.value()
        })
    })
}

/// Returns the last cell of each row of a letter's tables.
fn details(letter: &[u8]) -> Result<String> {
    let mut text = String::new();
    for block in pdf::read(letter)? {
        if let Block::Row(mut row) = block
            && let Some((_, cell)) = row.pop()
        {
            text += &format!("{cell} ");
        }
    }
    Ok(text)
}

/// Returns whether the account never had a record's number, or never made its login.
fn is_false(world: &World, record: &Record) -> bool {
    world
        .account(&record.account)
        .is_none_or(|account| match &record.fact {
            Fact::Number { number, .. } => account.holdings.iter().all(|own| own.number != *number),
            Fact::Login { address, at, .. } => {
                let mut logins = account.logins.iter();
                logins.all(|own| (own.address, own.at) != (*address, *at))
            }
        })
}

impl FirstAnswer {
    fn has_records_in(&self, place: Place) -> bool {
        self.records.iter().any(|record| record.place == place)
    }

    /// Returns whether the answer has a result from a retraction's jurisdiction that rests on its
    /// accounts, kinds and dates. Those results include all that the retraction has made wrong.
    fn is_in_doubt(&self, world: &World, retraction: &Retraction) -> bool {
        let order = &self.order;
        let place = retraction.place;
        if order.forum != place && !self.has_records_in(place) {
            return false;
        }

        order.targets.iter().any(|target| {
            let account = world.account(&target.subject());
            let is_named =
                retraction.accounts.is_empty() || account.is_some_and(|own| retraction.names(own));
            is_named && retraction.concerns(&Basis::of_target(world, order, target, false))
        })
    }
}

/// Lists the answers that a retraction or its undoing has put in doubt, and writes their letters.
pub(crate) fn tell_courts(
    cluster: &Cluster,
    world: &World,
    retraction: &Retraction,
    tally: &mut Tally,
) -> Result<()> {
    let run = |verb: &str| retraction::run(cluster, "intake-1", retraction.place, verb);
    let listed = run(&format!("answers {}", retraction.id))?;
    let lines = listed.as_array().context("no list of answers")?;
    let describe = |fault: &str| format!("{fault}, in {listed} for {retraction:?}");

    let answers = std::mem::take(&mut tally.first_answers);
    let mut known = 0;
    for answer in &answers {
        let order = &answer.order;
        let is_own = |line: &&Value| {
            let about = line["about"].as_str().unwrap_or_default();
            about.ends_with(&format!(", {}", order.reference))
        };
        let own: Vec<&Value> = lines.iter().filter(is_own).collect();
        known += own.len();

        let least = usize::from(answer.is_in_doubt(world, retraction));
        tally.check((least..=1).contains(&own.len()), Class::Correction, || {
            describe(&format!(
                "{} lines have the {}",
                own.len(),
                order.describe()
            ))
        });

        for line in own {
            let id = line["id"].as_str().context("no request")?;
            let letter = run(&format!("letter {id}"))?.to_string();
            let mut values = answer.records.iter().map(|record| record.fact.value());
            let is_right =
                letter.contains(&order.reference) && !values.any(|value| letter.contains(&value));
            tally.check(is_right, Class::Correction, || {
                format!("the {} gets {letter}", order.describe())
            });
        }
    }

    tally.check(known == lines.len(), Class::Correction, || {
        describe("an answer is listed that no court has received")
    });
    tally.first_answers = answers;
    Ok(())
}
