//! How long certificates and revocation lists are valid.

#[cfg(feature = "full")]
use std::ops::Range;
use std::time::Duration;

#[cfg(feature = "full")]
use bailiwick_types::Timestamp;

/// The validity of a member's certificate, in days.
pub const CERTIFICATE_DAYS: u64 = 365;
/// The validity of a revocation list, in days.
pub const LIST_DAYS: u64 = 30;
/// The validity of an organisation's certificate authority, in days.
#[cfg(feature = "full")]
pub(crate) const AUTHORITY_DAYS: u64 = 3650;
/// How long before its issue a certificate is valid, for machines whose clocks are behind.
pub(crate) const BACKDATED: Duration = Duration::from_hours(1);

pub(crate) fn days(count: u64) -> Duration {
    Duration::from_secs(count * 86_400)
}

#[cfg(feature = "full")]
pub(crate) fn validity_for_days(now: Timestamp, count: u64) -> Range<Timestamp> {
    now.minus(BACKDATED)..now.plus(days(count))
}
