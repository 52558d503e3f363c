//! Finds columns whose values are valid one by one, but which cannot be true as a whole. The first
//! pass refuses such a file, because its records would lead to false answers.
//!
//! Each check stops only where chance does not explain the column. Its message says how to state
//! what the file means, and `--skip-check` overrules it.

mod addresses;
mod clock;
mod marked_ids;
#[cfg(test)]
mod tests;

use super::columns::{Apostrophes, Field, Mapping};
use super::fault::FileFault;
use super::outcome::Denial;
use super::source::Line;
use addresses::Addresses;
use clock::Clock;
use marked_ids::MarkedIds;

/// What the rows of a file have shown about its columns so far.
#[derive(Default)]
pub(super) struct Soundness {
    ids: MarkedIds,
    phone_clock: Clock,
    address_clock: Clock,
    addresses: Addresses,
    /// The first row that an ignored column denies, with its line.
    denial: Option<(u64, Denial)>,
}

/// The reason that a column cannot be true.
struct Doubt {
    /// The first line that shows it.
    line: u64,
    /// The rest of a sentence that begins with the column's name.
    cause: &'static str,
    remedy: &'static str,
}

impl Soundness {
    /// Adds a row.
    pub(super) fn add(&mut self, line: &Line) {
        if let (None, Some(denial)) = (&self.denial, &line.outcome.denial) {
            self.denial = Some((line.number, denial.clone()));
        }

        let Ok(record) = &line.record else {
            return;
        };
        self.ids.add(line.number, &record.account);
        if let Some(phone) = &record.phone {
            self.phone_clock.add(line.number, &phone.confirmed_at);
        }
        if let Some(ip) = &record.ip {
            self.address_clock.add(line.number, &ip.seen_at);
            self.addresses.add(line.number, &ip.address);
        }
    }

    /// Refuses the file for its first column that cannot be true. `has_refused_rows` says whether
    /// an import wrote the file.
    pub(super) fn check(&self, mapping: &Mapping, has_refused_rows: bool) -> Result<(), FileFault> {
        // Once the added apostrophes are removed, any others belong to their ids.
        let is_unmarked = has_refused_rows || mapping.apostrophes() == Some(Apostrophes::All);
        for (field, doubt) in [
            (Field::Account, self.ids.doubt().filter(|_| !is_unmarked)),
            (mapping.phone_time(), self.phone_clock.doubt()),
            (Field::SeenAt, self.address_clock.doubt()),
            (Field::Address, self.addresses.doubt()),
        ] {
            if let Some(doubt) = doubt.filter(|_| !mapping.skips_check_of(field)) {
                let name = field.name();
                let cause = format!("{name} {}", doubt.cause);
                let remedy = format!(
                    "{}; if the column is right as it is, add --skip-check {name}",
                    doubt.remedy
                );
                return Err(FileFault::new(doubt.line, cause, remedy));
            }
        }

        match &self.denial {
            Some((line, denial)) => Err(denial.fault(*line)),
            None => Ok(()),
        }
    }
}
