//! The section of a policy that says how long records are kept.
//!
//! ```text
//! [retention]           phone_counts_from
//! [retention.ip|phone]  min_days max_days
//! ```
//! A new policy must state all of it. A policy that is already in force may lack the section or
//! `phone_counts_from`, and loses phone numbers that are still in use.

use serde::Deserialize;

use crate::policy::{PolicyError, field};

/// The retention periods for both kinds of record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Retention {
    /// The retention period for IP addresses.
    pub ip: RetentionPeriod,
    /// The retention period for phone numbers.
    pub phone: RetentionPeriod,
    /// The event from which the retention of a phone number counts. If absent, it counts from the
    /// confirmation.
    pub phone_counts_from: Option<CountsFrom>,
}

impl Retention {
    pub(crate) fn check(&self) -> Result<(), PolicyError> {
        for (name, kept) in [("retention.ip", self.ip), ("retention.phone", self.phone)] {
            if kept.max_days == 0 || kept.min_days > kept.max_days {
                let reason = "max_days must be at least 1, and not less than min_days";
                return Err(field(name, reason));
            }
        }
        Ok(())
    }
}

/// The retention period for one kind of record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RetentionPeriod {
    /// The number of days for which the law forbids erasing a record, or zero if it does not.
    pub min_days: u32,
    /// The number of days after which a record must be erased.
    pub max_days: u32,
}

/// The event from which a phone number's retention counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CountsFrom {
    /// The number's last confirmation. The number is deleted even if the account still has it.
    Confirmation,
    /// The number's end. The number stays for as long as the account has it.
    End,
}
