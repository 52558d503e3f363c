//! An intake service's lookups of several accounts at once.

use std::collections::BTreeSet;

use bailiwick_calls::lookups;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_threshold::PseudonymKey;
use bailiwick_types::Jurisdiction;
use futures::future::BoxFuture;

use crate::cluster::CallFailure;
use crate::intake::Intake;

impl Intake {
    /// Returns the indices of those accounts in `lines` that have records of the requested kinds on
    /// the requested days. The lookup is logged once, but each account counts towards the daily
    /// limit on lookups.
    ///
    /// The `lines` name first pseudonyms, and the lookup also covers the later keys in `key`. The
    /// vaults get only [a hash](crate::case_hash) of the case.
    ///
    /// # Errors
    /// [`CallFailure`], also if `key` lacks a later key.
    pub fn accounts_with_records<'a>(
        &'a self,
        (jurisdiction, key): (Jurisdiction, &'a PseudonymKey),
        lines: &'a [ScopeLine],
        case: &'a str,
    ) -> BoxFuture<'a, Result<BTreeSet<usize>, CallFailure>> {
        Box::pin(lookups::accounts_with_records_under(
            &self.cluster,
            (jurisdiction, key),
            lines,
            case,
        ))
    }
}
