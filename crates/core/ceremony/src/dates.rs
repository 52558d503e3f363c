//! Finds rosters and bundles that were signed while a clock was wrong. A machine that took such a
//! bundle would lose its working certificate, and a postdated revocation list would hide later
//! ones.

#[cfg(feature = "full")]
use std::time::Duration;

use bailiwick_types::Timestamp;

use crate::authority::{certificate_validity, latest_list_date};
use crate::bundle::Bundle;
use crate::error::{CeremonyError, require};
#[cfg(feature = "full")]
use crate::lists::ListContent;
#[cfg(feature = "full")]
use crate::organisation::Organisation;
use crate::roster::Roster;
use crate::validity::BACKDATED;

const REMEDY: &str = "either this clock or the signer's is wrong; if it is the signer's, correct it \
                      and run `bailiwick org renew` there";

/// The longest usual time between two revocation lists. A timer signs one every day.
#[cfg(feature = "full")]
const USUAL_PAUSE: Duration = Duration::from_hours(72);

#[cfg(feature = "full")]
impl Organisation {
    /// Returns a warning if the clock seems to have jumped since either organisation last signed a
    /// revocation list. `kept_lists` has the lists of the last exchange with the vaults, as PEM.
    pub fn describe_clock_jump(&self, kept_lists: Option<&str>, now: Timestamp) -> Option<String> {
        // The lists of an organisation's own issuer follow no known schedule.
        self.keys().authority.as_ref()?;
        let last = self
            .peer()
            .into_iter()
            .chain([self.roster()])
            .flat_map(Roster::lists)
            .chain(ListContent::parse_all(kept_lists))
            .map(|list| list.made)
            .max()?;

        let now = Timestamp::from_seconds(now.seconds());
        if now > last.plus(USUAL_PAUSE) {
            let days = now.since(last).as_secs() / 86_400;
            Some(format!(
                "this clock shows {now}, which is {days} days after the last revocation list. If \
                 the clock is wrong, machines will refuse what is signed now, so correct it and \
                 sign again"
            ))
        } else if now.plus(BACKDATED) < last {
            Some(format!(
                "this clock shows {now}, but the last revocation list is dated {last}. Unless that \
                 date was wrong, machines will ignore the revocations that are signed now, so \
                 correct the clock and sign again"
            ))
        } else {
            None
        }
    }
}

impl Roster {
    /// Returns when the last of the roster's revocation lists expires.
    fn end_of_lists(&self) -> Option<Timestamp> {
        self.lists().iter().filter_map(|list| list.ends).max()
    }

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
    /// certificate or list would replace a valid one.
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

        let accepted_end = accepted.and_then(|accepted| accepted.own.end_of_lists());
        if let Some((end, accepted_end)) = self.own.end_of_lists().zip(accepted_end) {
            require!(
                now < end || accepted_end <= now,
                "the new revocation list expired at {end}: {REMEDY}"
            );
        }

        self.own.check_dates(now)
    }
}
