//! Computes how many approvers a committee can still lose before some stored record cannot be
//! opened. It counts only what approvers have found on their disks and signed.

use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::key_check::{CertificateKeys, Holding};
use bailiwick_types::{CertificateId, Jurisdiction, Name, PeerRole, Role, Timestamp};
use serde::Serialize;

use crate::observation::{Approver, Committee, Observation, Sighting, StoredPeriod};

/// The age after which a signed check says nothing. Approvers sign one every few seconds.
const CHECK_LIFETIME: Duration = Duration::from_mins(5);

/// The margin of one committee. It is negative if some records have no quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct KeyMargin {
    /// The committee.
    pub role: Role,
    /// The margin if the unknown approvers have no keys.
    pub least: i32,
    /// The margin if they have all keys.
    pub most: i32,
    /// The approvers that lack keys which their slot has.
    pub lacking: Vec<Name>,
    /// The approvers that have not reported on all stored records.
    pub unknown: Vec<Name>,
}

impl KeyMargin {
    /// Describes the margin in one line.
    pub fn describe(&self, jurisdiction: Jurisdiction) -> String {
        let Self {
            role, least, most, ..
        } = self;
        let mut line = if least == most {
            format!("{jurisdiction}: the margin of {role} keys is {least}")
        } else {
            format!("{jurisdiction}: the margin of {role} keys is between {least} and {most}")
        };
        for (word, names) in [("without keys", &self.lacking), ("unknown", &self.unknown)] {
            if !names.is_empty() {
                let names: Vec<&str> = names.iter().map(Name::as_str).collect();
                line += &format!("; {word}: {}", names.join(", "));
            }
        }
        line
    }
}

/// The worst that is known of an approver's keys, in descending order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeyState {
    /// It cannot get its wrapping key.
    Locked,
    Lost,
    /// Its check was not signed with the key in the roster.
    Forged,
    Awaited,
    Unknown,
    Sound,
}

/// One approver's keys.
pub(crate) struct Holder<'a> {
    pub(crate) approver: &'a Approver,
    pub(crate) state: KeyState,
    certificates: BTreeMap<CertificateId, &'a CertificateKeys>,
}

impl<'a> Holder<'a> {
    /// Verifies the checks of a committee's approvers.
    pub(crate) fn all(
        observation: &'a Observation,
        committee: &'a Committee,
        now: Timestamp,
    ) -> Vec<Self> {
        let role = committee.role;
        let holder = |approver: &'a Approver| {
            let seen = observation.sighting(PeerRole::approver(role), &approver.name);
            let mut holder = Self::verify(approver, seen, observation.needs.jurisdiction, now);
            for period in &observation.periods {
                holder.state = holder.state.min(match holder.holding(period, role) {
                    None => KeyState::Unknown,
                    Some(Holding::Lost) => KeyState::Lost,
                    Some(Holding::NotReceived) if holder.has_slot(period, role) => {
                        KeyState::Awaited
                    }
                    Some(_) => KeyState::Sound,
                });
            }

            holder
        };

        committee.members.iter().map(holder).collect()
    }

    fn verify(
        approver: &'a Approver,
        seen: Option<&'a Sighting>,
        jurisdiction: Jurisdiction,
        now: Timestamp,
    ) -> Self {
        let mut holder = Self {
            approver,
            state: KeyState::Unknown,
            certificates: BTreeMap::new(),
        };
        let Some(seen) = seen else { return holder };
        let (Some(check), Some(report)) =
            (&seen.key_check, seen.service.in_jurisdiction(jurisdiction))
        else {
            return holder;
        };

        let offset_us = seen.clock_offset_ms.unwrap_or(0).saturating_mul(1000);
        let age_us = now
            .0
            .saturating_add_signed(offset_us)
            .abs_diff(check.signed_at.0);
        if check.jurisdiction != jurisdiction
            || check.verify(&report.waiting, &approver.identity).is_err()
        {
            holder.state = KeyState::Forged;
        } else if Duration::from_micros(age_us) <= CHECK_LIFETIME {
            holder.state = if check.is_locked {
                KeyState::Locked
            } else {
                KeyState::Sound
            };

            let certificates = check.certificates.iter();
            holder.certificates = certificates
                .map(|keys| (keys.certificate(), keys))
                .collect();
        }

        holder
    }

    /// Returns whether the approver's slot existed in a period. An added one never gets its keys.
    fn has_slot(&self, period: &StoredPeriod, role: Role) -> bool {
        self.approver.slot.number() <= period.threshold(role).members()
    }

    /// Returns what the approver has of a period, or `None` if that is unknown.
    fn holding(&self, period: &StoredPeriod, role: Role) -> Option<Holding> {
        if !self.has_slot(period, role) {
            return Some(Holding::NotReceived);
        }
        Some(
            self.certificates
                .get(&period.certificate)?
                .period(period.index),
        )
    }
}

/// Returns a committee's margin, or `None` if no record is stored.
pub(crate) fn key_margin(
    role: Role,
    holders: &[Holder<'_>],
    periods: &[StoredPeriod],
) -> Option<KeyMargin> {
    let smallest = |counts: fn(Option<Holding>) -> bool| {
        let spare = |period: &StoredPeriod| {
            let counted = holders
                .iter()
                .filter(|holder| counts(holder.holding(period, role)));
            counted.count() as i32 - i32::from(period.threshold(role).needed())
        };
        periods.iter().map(spare).min()
    };

    let named = |is_named: fn(Option<Holding>) -> bool| {
        let is_listed = |holder: &&Holder<'_>| {
            let mut own = periods
                .iter()
                .filter(|period| holder.has_slot(period, role));
            own.any(|period| is_named(holder.holding(period, role)))
        };
        let listed = holders.iter().filter(is_listed);
        listed.map(|holder| holder.approver.name.clone()).collect()
    };

    Some(KeyMargin {
        role,
        least: smallest(|holding| holding == Some(Holding::Held))?,
        most: smallest(may_hold)?,
        lacking: named(|holding| !may_hold(holding)),
        unknown: named(|holding| holding.is_none()),
    })
}

/// Returns whether, for each of `periods`, a quorum of the approvers that `is_counted` accepts may
/// have its keys. That is assumed for a committee whose members are unknown.
pub(crate) fn has_holders<'a>(
    role: Role,
    holders: &[Holder<'_>],
    periods: impl IntoIterator<Item = &'a StoredPeriod>,
    is_counted: impl Fn(&Name) -> bool,
) -> bool {
    holders.is_empty()
        || periods.into_iter().all(|period| {
            let count = holders
                .iter()
                .filter(|holder| is_counted(&holder.approver.name))
                .filter(|holder| may_hold(holder.holding(period, role)))
                .count();
            count >= usize::from(period.threshold(role).needed())
        })
}

fn may_hold(holding: Option<Holding>) -> bool {
    holding.is_none_or(|holding| holding == Holding::Held)
}
