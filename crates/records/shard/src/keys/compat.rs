//! The code for the keys of a shard with an earlier command version. Without
//! [`Feature::LongRosters`], a certificate takes few roster updates. Without
//! [`Feature::LivePeriods`], the shard scans its periods and their holders.

use bailiwick_envelope::closing::{HOLDS_OF_A_PERIOD, HeldInPeriod, PeriodClosed};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{HoldId, KeyId};
use serde::{Deserialize, Serialize};

use super::erasures::{ErasureRow, has_ended};
use crate::compat::Feature;
use crate::machine::{Machine, Stop};
use crate::rejection::CertificateRejection;
use crate::state::rows::{CertificateRow, read_numbered};
use crate::state::tables::{CERTIFICATES, ERASURES};

const UPDATES: usize = 32;

/// Checks that a certificate with `count` updates can take another. The reason is part of the
/// command's outcome, so its text must not change.
pub(crate) fn check_roster_room(machine: &Machine<'_>, count: usize) -> Result<(), Stop> {
    if count < UPDATES || machine.has(Feature::LongRosters)? {
        return Ok(());
    }
    let reason = format!(
        "this certificate has reached its limit of {UPDATES} member changes: existing records keep \
         their current members; make a new certificate for new records"
    );
    Err(CertificateRejection::Roster { reason }.into())
}

/// The progress of a scan for the holds and requests that need a key period's records.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct HolderScan {
    pub(crate) after: Option<HoldId>,
    /// The number of the last request examined, or `None` until all holds have been examined.
    pub(crate) requests: Option<u32>,
    pub(crate) found: PeriodClosed,
}

impl HolderScan {
    pub(crate) fn new(kid: KeyId) -> Self {
        let found = PeriodClosed {
            kid,
            holds: Vec::new(),
            others: 0,
        };
        Self {
            after: None,
            requests: None,
            found,
        }
    }

    pub(crate) fn add(&mut self, held: HeldInPeriod) {
        if self.found.holds.len() < HOLDS_OF_A_PERIOD {
            self.found.holds.push(held);
        } else {
            self.found.others += 1;
        }
    }
}

/// Counts the key periods whose data the shard has completely deleted.
pub(crate) fn count_shredded(store: &dyn ReadStore) -> Result<u64, StoreError> {
    let periods = read_numbered::<ErasureRow>(store, ERASURES)?;
    let gone = periods.iter().filter(|(_, row)| row.shredded.is_some());
    Ok(gone.count() as u64)
}

/// Counts the key certificates that have a key period whose data is not all deleted yet.
pub(crate) fn count_live_certificates(store: &dyn ReadStore) -> Result<usize, StoreError> {
    let mut live = 0;
    // A certificate's last period outlives the others.
    for (_, row) in read_numbered::<CertificateRow>(store, CERTIFICATES)? {
        let last = row.first_period + row.certificate.body.periods.len() as u32 - 1;
        live += usize::from(!has_ended(store, last)?);
    }
    Ok(live)
}
