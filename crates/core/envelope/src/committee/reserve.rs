//! The keys that a member signs in advance, so that certificates can be made while it is absent
//! (docs/explanation/cryptography.md section 4).
//!
//! ```text
//! signature = Sig(m, "offer", "reserve", jurisdiction, R, m, [[period] ..], documents key, [[key] ..])
//! ```
//! A member cannot know when it will be needed, so time is cut into fixed *runs* of periods, and it
//! signs one set of keys for each coming run. That signature can replace the member's signature of
//! a certificate for exactly those periods. It does not cover the member's reviewers or the other
//! members, because they may change while it is absent.

use std::time::Duration;

use bailiwick_types::limits::CERTIFICATE_PERIODS;
use bailiwick_types::{Digest, Jurisdiction, Role, Slot, Threshold, Timestamp};
use serde::{Deserialize, Serialize};

use crate::certificate::{Member, Period};
use crate::encoding::Encoder;
use crate::keys::{EncapsulationKey, IdentityKey, Signature, SignatureError, SigningKey, sign};
use crate::offer::PlannedMember;
use crate::schedule::{DAY, LASTING_PERIOD, WEEK};
use crate::tags::{SignatureTag, sha256};
use crate::{canonical_fields, canonical_serde};

/// How far ahead a member's reserve reaches at least.
pub const RESERVE_AHEAD: Duration = Duration::from_hours(120 * 24);
/// The maximum number of runs in a reserve. Daily periods need six, and lasting periods three more.
pub const RESERVE_RUNS: usize = 12;
/// The number of daily periods in a run.
const DAILY_PERIODS: u32 = 28;
/// The number of weekly periods in a run.
const WEEKLY_PERIODS: u32 = 13;

/// Returns how many members of a committee must sign a certificate themselves: a quorum that is
/// also more than half of them.
pub fn signers_needed(threshold: Threshold) -> u8 {
    threshold.needed().max(threshold.members() / 2 + 1)
}

/// A kind of key period, from which the runs follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PeriodKind {
    /// Periods of a day, whose keys are kept for this long afterwards.
    Daily(Duration),
    /// Periods of a week, whose keys are kept for this long afterwards.
    Weekly(Duration),
    /// Lasting periods.
    Lasting,
}

impl PeriodKind {
    /// Returns the kind of a period.
    pub fn of(period: &Period) -> Self {
        let kept = period.erase_by.since(period.not_after);
        if period.is_lasting() {
            Self::Lasting
        } else if period.not_after.since(period.not_before) < WEEK {
            Self::Daily(kept)
        } else {
            Self::Weekly(kept)
        }
    }

    /// Returns the start and the end of the run that contains `instant`. Runs are counted
    /// from 1970.
    pub fn run_span(self, instant: Timestamp) -> (Timestamp, Timestamp) {
        let length = match self {
            Self::Daily(_) => DAY * DAILY_PERIODS,
            Self::Weekly(_) => WEEK * WEEKLY_PERIODS,
            Self::Lasting => LASTING_PERIOD,
        };
        let seconds = instant.seconds();
        let start = Timestamp::from_seconds(seconds - seconds % length.as_secs());
        (start, start.plus(length))
    }

    /// Returns the periods of the run that contains `instant`.
    pub fn run_at(self, instant: Timestamp) -> Vec<Period> {
        let (start, _) = self.run_span(instant);
        let (length, count, kept) = match self {
            Self::Daily(kept) => (DAY, DAILY_PERIODS, kept),
            Self::Weekly(kept) => (WEEK, WEEKLY_PERIODS, kept),
            Self::Lasting => return vec![Period::lasting(start)],
        };
        let period = |number: u32| {
            let not_after = start.plus(length * (number + 1));
            Period {
                not_before: start.plus(length * number),
                not_after,
                erase_by: not_after.plus(kept),
            }
        };
        (0..count).map(period).collect()
    }

    /// Returns the runs that cover the time from `now` until [`RESERVE_AHEAD`] later.
    pub fn runs_ahead(self, now: Timestamp) -> Vec<Vec<Period>> {
        std::iter::successors(Some(now), |instant| Some(self.run_span(*instant).1))
            .take_while(|instant| *instant < now.plus(RESERVE_AHEAD))
            .map(|instant| self.run_at(instant))
            .collect()
    }
}

/// A member's public keys for one run of periods.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReservedKeys {
    /// The periods, each with the time at which its key is destroyed.
    pub periods: Vec<Period>,
    /// The key that orders' documents are sealed to.
    pub documents: EncapsulationKey,
    /// One key for each period, in order.
    pub keys: Vec<EncapsulationKey>,
    /// The member's signature.
    pub signature: Signature,
}

canonical_fields!(
    ReservedKeys as "reserve":
    periods[CERTIFICATE_PERIODS], documents, keys[CERTIFICATE_PERIODS], signature
);

canonical_serde!(ReservedKeys);

impl ReservedKeys {
    /// Signs the keys in a member's entry for these periods of a jurisdiction.
    pub fn sign(
        jurisdiction: Jurisdiction,
        role: Role,
        periods: Vec<Period>,
        member: Member,
        key: &SigningKey,
    ) -> Self {
        let signature = sign(key, SignatureTag::Offer, |e| {
            encode_statement(e, jurisdiction, role, &periods, &member);
        });
        Self {
            periods,
            documents: member.documents,
            keys: member.periods,
            signature,
        }
    }

    /// Returns the entry that a certificate with these keys has for the member.
    pub fn entry(&self, member: &PlannedMember, reviewers: Vec<IdentityKey>) -> Member {
        Member {
            slot: member.slot,
            organisation: member.organisation.clone(),
            name: member.name.clone(),
            identity: member.identity,
            reviewers,
            documents: self.documents.clone(),
            periods: self.keys.clone(),
        }
    }
}

/// Verifies that a member has reserved the keys in its entry for exactly these periods.
///
/// # Errors
/// [`SignatureError`] if it has not.
pub fn verify_reserved(
    jurisdiction: Jurisdiction,
    role: Role,
    periods: &[Period],
    member: &Member,
    signature: &Signature,
) -> Result<(), SignatureError> {
    let fill = |e: &mut Encoder| encode_statement(e, jurisdiction, role, periods, member);
    member.identity.verify(SignatureTag::Offer, fill, signature)
}

/// Encodes the signed fields. An offer for a draft begins with 32 bytes, so neither signature can
/// pass for the other.
fn encode_statement(
    encoder: &mut Encoder,
    jurisdiction: Jurisdiction,
    role: Role,
    periods: &[Period],
    member: &Member,
) {
    encoder
        .text("reserve")
        .text(jurisdiction.as_str())
        .u8(role.code())
        .u8(member.slot.number())
        .items(periods);
    crate::Field::put(&member.documents, encoder);
    encoder.items(&member.periods);
}

/// All keys that one member has in reserve for a jurisdiction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct KeyReserve {
    /// The member's role.
    pub role: Role,
    /// The member.
    pub member: PlannedMember,
    /// The keys of each run.
    pub runs: Vec<ReservedKeys>,
}

impl KeyReserve {
    /// Collects a member's runs.
    pub fn new(role: Role, member: PlannedMember, runs: Vec<ReservedKeys>) -> Self {
        Self { role, member, runs }
    }

    /// Returns whether the reserve has an allowed number of runs, and the member has signed each
    /// with one key for each period.
    pub fn is_valid(&self, jurisdiction: Jurisdiction) -> bool {
        let is_signed = |run: &ReservedKeys| {
            let entry = run.entry(&self.member, Vec::new());
            verify_reserved(
                jurisdiction,
                self.role,
                &run.periods,
                &entry,
                &run.signature,
            )
            .is_ok()
        };

        (1..=RESERVE_RUNS).contains(&self.runs.len())
            && self
                .runs
                .iter()
                .all(|run| run.keys.len() == run.periods.len() && is_signed(run))
    }

    /// Describes the reserve without its keys.
    pub fn summary(&self) -> ReserveSummary {
        let signatures: Vec<u8> = self.runs.iter().flat_map(|run| run.signature.0).collect();
        ReserveSummary {
            role: self.role,
            member: self.member.clone(),
            runs: self.runs.iter().map(|run| run.periods.clone()).collect(),
            digest: sha256(&signatures),
        }
    }
}

/// The periods for which a member has keys in reserve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct ReserveSummary {
    /// The member's role.
    pub role: Role,
    /// The member.
    pub member: PlannedMember,
    /// The periods of each run.
    pub runs: Vec<Vec<Period>>,
    /// A digest of the signatures, by which the member recognises its current reserve.
    pub digest: Digest,
}

impl ReserveSummary {
    /// Returns the first time, from `from` on, for which the reserve has no keys of this kind.
    pub fn covers_until(&self, kind: PeriodKind, from: Timestamp) -> Timestamp {
        let mut until = from;
        for _ in &self.runs {
            if self.runs.contains(&kind.run_at(until)) {
                until = kind.run_span(until).1;
            }
        }
        until
    }
}

/// A member whose reserve is to take the place of its offer and its signature.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AbsentMember {
    /// The member's role.
    pub role: Role,
    /// The member's slot.
    pub slot: Slot,
    /// The keys of its reviewers. The members who sign check them against their trust files.
    pub reviewers: Vec<IdentityKey>,
}

impl AbsentMember {
    /// Names an absent member and its reviewers.
    pub fn new(role: Role, slot: Slot, reviewers: Vec<IdentityKey>) -> Self {
        Self {
            role,
            slot,
            reviewers,
        }
    }
}
