//! Sums up the results of a shipper's call, in memory that does not grow with the call.

use std::collections::BTreeMap;

use bailiwick_api::edge::{FieldError, RecordResult, RecordStatus};
use bailiwick_api::ingest::{Ingested, LISTED_REFUSALS};

use crate::refusals::{Tally, is_temporary};

/// The results of a call's events so far.
#[derive(Default)]
pub(super) struct Outcomes {
    stored: u32,
    duplicate: u32,
    /// The refusals that the reply describes, by their places in the call.
    listed: BTreeMap<usize, FieldError>,
    pub(super) tally: Tally,
}

impl Outcomes {
    /// Adds the results of the events at `places`. Returns the cause instead if an event must be
    /// sent again.
    pub(super) fn add(
        &mut self,
        places: Vec<usize>,
        results: Vec<RecordResult>,
    ) -> Result<(), FieldError> {
        for (place, result) in places.into_iter().zip(results) {
            match (result.status, result.error) {
                (RecordStatus::Stored, _) => self.stored += 1,
                (RecordStatus::Duplicate, _) => self.duplicate += 1,
                (RecordStatus::Refused, Some(error)) if !is_temporary(&error) => {
                    self.refuse(place, error);
                }
                (RecordStatus::Refused | RecordStatus::Unknown, error) => {
                    let unknown = "the vaults did not confirm every record";
                    return Err(error
                        .unwrap_or_else(|| FieldError::new("body", "outcome_unknown", unknown)));
                }
            }
        }
        Ok(())
    }

    /// Adds the final refusal of the event at `place`.
    pub(super) fn refuse(&mut self, place: usize, error: FieldError) {
        self.tally.add(&error);
        self.listed.insert(place, error);
        if self.listed.len() > LISTED_REFUSALS {
            self.listed.pop_last();
        }
    }

    /// Returns the number of events that are stored, by this call or an earlier one.
    pub(super) fn accepted(&self) -> u64 {
        u64::from(self.stored + self.duplicate)
    }

    pub(super) fn into_reply(self) -> Ingested {
        let mut reply = Ingested::default();
        for (place, error) in self.listed {
            // The reply numbers a refusal by the events that it has counted before.
            reply.stored = place as u32 - reply.refused;
            reply.refuse(error);
        }
        (reply.stored, reply.duplicate) = (self.stored, self.duplicate);
        reply.refused = self.tally.total() as u32;
        reply
    }
}
