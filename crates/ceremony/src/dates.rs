//! Finds rosters and bundles that were signed while a clock was wrong. A machine that took such a
//! bundle would lose its working certificate, and a postdated revocation list would hide later ones.

use bailiwick_types::Timestamp;

use crate::authority::{certificate_validity, latest_list_date};
use crate::bundle::Bundle;
use crate::error::{CeremonyError, require};
use crate::organisation::BACKDATED;
use crate::roster::Roster;

const REMEDY: &str = "either this clock or the signer's is wrong; if it is the signer's, correct it \
                      and run `bailiwick org renew` there";

impl Roster {
    /// Checks that the roster's revocation lists are not dated more than an hour after `now`.
    ///
    /// # Errors
    /// Fails if one is, or cannot be read.
    pub fn check_dates(&self, now: Timestamp) -> Result<(), CeremonyError> {
        let Some(lists) = &self.revocations else {
            return Ok(());
        };
        let made = latest_list_date(lists)?;
        require!(
            made <= now.plus(BACKDATED),
            "the revocation list of {} is dated {made}, which is in the future: {REMEDY}",
            self.organisation
        );
        Ok(())
    }
}

impl Bundle {
    /// Checks that a machine whose clock shows `now` can work with this bundle. `accepted` is the
    /// bundle that it has. The other organisation's list is not checked, so that it cannot hold up
    /// this organisation's bundles.
    ///
    /// # Errors
    /// Fails if a certificate or the organisation's own list is not valid yet, or if an expired
    /// certificate would replace a valid one.
    pub fn check_dates(
        &self,
        accepted: Option<&Self>,
        now: Timestamp,
    ) -> Result<(), CeremonyError> {
        for (name, certificate) in &self.certificates {
            let validity = certificate_validity(certificate)?;
            require!(
                validity.start <= now,
                "the certificate of {name} is not valid before {}: {REMEDY}",
                validity.start
            );
            let has_valid_one = || {
                accepted
                    .and_then(|accepted| accepted.certificates.get(name))
                    .and_then(|old| certificate_validity(old).ok())
                    .is_some_and(|old| old.contains(&now))
            };
            require!(
                now < validity.end || !has_valid_one(),
                "the new certificate of {name} expired at {}: {REMEDY}",
                validity.end
            );
        }
        self.own.check_dates(now)
    }
}
