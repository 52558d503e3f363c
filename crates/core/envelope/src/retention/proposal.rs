//! Changes that need two people. One proposes the change, and another confirms it by its id. Once
//! keys are certified, this is the only way to change the register of authorities or a
//! jurisdiction's policy.
//!
//! ```text
//! change id = H("command", "change", change)
//! ```
//! `bailiwick-shard` decides who may propose a change, how long a proposal waits, and when it takes
//! effect.

use bailiwick_types::{Category, Digest, Minute, Name, Timestamp};

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::hold::HOLD_LIFETIME;
use crate::schedule::DAY;
use crate::tags::{HashTag, hash};
use crate::{canonical_fields, canonical_serde};

/// The maximum retention in days. It is a century, so that no sum of days and minutes overflows.
const DAYS: u32 = 36_525;
/// The largest quorum that a preservation may require: all slots of both committees.
const PERSONS: u8 = 14;
/// The maximum length of an authority's entry in bytes: 256 officers of 200 bytes, with room to
/// spare.
const ENTRY_BYTES: usize = 64 * 1024;

/// The minimum and maximum retention for one kind of record, in days.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeptDays {
    /// The number of days for which a record must be kept, or zero if there is no such duty.
    pub min: u32,
    /// The number of days after which a record is due for deletion.
    pub max: u32,
}

canonical_fields!(
    KeptDays as "retention": min, max;
    "max_days", "zero, over a century, or below min_days": |kept| (1..=DAYS).contains(&kept.max) && kept.min <= kept.max
);

/// A policy's retention for each kind of record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RetentionTerms {
    /// The retention of IP addresses.
    pub ip: KeptDays,
    /// The retention of phone numbers.
    pub phone: KeptDays,
    /// Whether a phone number stays while its account has it. Its retention then counts from its
    /// end, and not from its confirmation.
    pub keeps_numbers_in_use: bool,
}

impl RetentionTerms {
    /// Returns the retention for a category of records.
    pub fn of(&self, category: Category) -> KeptDays {
        match category {
            Category::Ip => self.ip,
            Category::Phone => self.phone,
        }
    }

    /// Returns the time at which a record observed in `minute` is due for deletion. For a phone
    /// number that stays while it is in use, pass the minute in which it ended.
    pub fn due_at(&self, category: Category, minute: Minute) -> Timestamp {
        minute.start().plus(DAY * self.of(category).max)
    }
}

/// The last field is left out unless it is true, so that signed terms without it keep their bytes.
impl Canonical for RetentionTerms {
    fn encode(&self, encoder: &mut Encoder) {
        self.ip.encode(encoder);
        self.phone.encode(encoder);
        if self.keeps_numbers_in_use {
            encoder.u8(1);
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        const FIELD: &str = "retention.phone_counts_from";
        let ip = KeptDays::decode(decoder)?;
        let phone = KeptDays::decode(decoder)?;
        let keeps_numbers_in_use = !decoder.is_empty();
        if keeps_numbers_in_use && decoder.u8(FIELD)? != 1 {
            return Err(DecodeError::value(FIELD, "unknown"));
        }
        Ok(Self {
            ip,
            phone,
            keeps_numbers_in_use,
        })
    }
}

crate::nested_field!(RetentionTerms);

/// A policy's rules for preservations: how long they last, and how many people must approve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PreservationTerms {
    /// The maximum length of a hold's first period, in days.
    pub initial_days: u32,
    /// The maximum length of each extension, in days.
    pub extension_days: u32,
    /// The maximum number of extensions.
    pub extensions: u32,
    /// The number of people who must approve, at least one.
    pub quorum: u8,
}

canonical_fields!(
    PreservationTerms as "preservation": initial_days, extension_days, extensions, quorum;
    "initial_days", "zero, or over a year": |terms| is_hold(terms.initial_days) && is_hold(terms.extension_days);
    "quorum", "not 1 to 14": |terms| (1..=PERSONS).contains(&terms.quorum)
);

/// Returns whether `days` is an allowed duration for a hold.
fn is_hold(days: u32) -> bool {
    days > 0 && u64::from(days) <= HOLD_LIFETIME.as_secs() / 86_400
}

/// The parts of a policy that a shard enforces itself. A missing part permits nothing, so there are
/// then no holds or no deletions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PolicyTerms {
    /// The rules for preservations.
    pub preservation: Option<PreservationTerms>,
    /// The retention periods.
    pub retention: Option<RetentionTerms>,
}

impl PolicyTerms {
    /// Returns whether a phone number stays while its account has it.
    pub fn keeps_numbers_in_use(&self) -> bool {
        self.retention
            .is_some_and(|terms| terms.keeps_numbers_in_use)
    }
}

canonical_fields!(PolicyTerms as "terms": preservation, retention);

/// A policy in the form that two people put into force.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyStatement {
    /// The digest of the policy file, `H("policy", file)`.
    pub digest: Digest,
    /// The policy's version.
    pub version: u32,
    /// The parts of the policy that the shard enforces itself.
    pub terms: PolicyTerms,
}

canonical_fields!(PolicyStatement as "policy": digest, version, terms as fields);

/// A record of a phone call that verified an authority's identity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallBack {
    /// The person who made the call.
    pub by: Name,
    /// The time of the call.
    pub at: Timestamp,
    /// The digest of the phone number or e-mail address at which the authority was contacted.
    pub contact: Digest,
    /// The caller's notes on who answered and what they confirmed.
    pub finding: String,
}

canonical_fields!(
    CallBack as "callback": by, at, contact, finding;
    "finding", "empty": |call| !call.finding.trim().is_empty()
);

/// A proposed entry for an authority in the register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorityStatement {
    /// The authority.
    pub name: Name,
    /// The canonical bytes of the entry, whose format `bailiwick-policy` defines.
    pub entry: Vec<u8>,
    /// The digest of the entry that this one replaces, or `None` for a new authority.
    pub replaces: Option<Digest>,
    /// The call-back that verified the authority.
    pub callback: Option<CallBack>,
}

canonical_fields!(
    AuthorityStatement as "authority": name, entry, replaces, callback;
    "entry", "too long": |authority| authority.entry.len() <= ENTRY_BYTES
);

/// A change that one person proposes and another must confirm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A change to the register of authorities.
    Authority(AuthorityStatement),
    /// A change of the jurisdiction's policy. New requests must then name the new policy's digest.
    Policy(PolicyStatement),
}

impl Change {
    /// Computes the id by which the second person confirms exactly this change.
    pub fn id(&self) -> Digest {
        hash(HashTag::CommandKey, |e| {
            e.text("change").list(|e| self.encode(e));
        })
    }
}

impl Canonical for Change {
    fn encode(&self, encoder: &mut Encoder) {
        match self {
            Self::Authority(statement) => encoder.u8(1).list(|e| statement.encode(e)),
            Self::Policy(statement) => encoder.u8(2).list(|e| statement.encode(e)),
        };
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let kind = decoder.u8("change.kind")?;
        let bytes = decoder.bytes("change.statement")?;
        match kind {
            1 => Ok(Self::Authority(AuthorityStatement::from_bytes(bytes)?)),
            2 => Ok(Self::Policy(PolicyStatement::from_bytes(bytes)?)),
            _ => Err(DecodeError::value("change.kind", "unknown")),
        }
    }
}

canonical_serde!(
    KeptDays,
    RetentionTerms,
    PreservationTerms,
    PolicyTerms,
    PolicyStatement,
    CallBack,
    Change,
);

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(max: u32, quorum: u8) -> Change {
        let kept_days = KeptDays { min: 1, max };
        let preservation = PreservationTerms {
            initial_days: 60,
            extension_days: 30,
            extensions: 1,
            quorum,
        };

        Change::Policy(PolicyStatement {
            digest: Digest([1; 32]),
            version: 2,
            terms: PolicyTerms {
                preservation: Some(preservation),
                retention: Some(RetentionTerms {
                    ip: kept_days,
                    phone: kept_days,
                    keeps_numbers_in_use: false,
                }),
            },
        })
    }

    #[test]
    fn changes_round_trip_and_have_distinct_ids() {
        let authority = Change::Authority(AuthorityStatement {
            name: "tribunal-paris".parse().expect("a name"),
            entry: vec![7; 40],
            replaces: Some(Digest([2; 32])),
            callback: Some(CallBack {
                by: "anna".parse().expect("a name"),
                at: Timestamp(5),
                contact: Digest([3; 32]),
                finding: "the registrar confirmed both keys".to_owned(),
            }),
        });
        let changes = [policy(365, 1), policy(366, 1), policy(365, 2), authority];

        for (index, change) in changes.iter().enumerate() {
            assert_eq!(Change::from_bytes(&change.to_bytes()), Ok(change.clone()));
            let same = changes.iter().filter(|other| other.id() == change.id());
            assert_eq!(same.count(), 1, "change {index}");
        }
    }

    #[test]
    fn invalid_terms_are_refused_with_the_field_name() {
        for (change, field) in [
            (policy(0, 1), "retention.max_days"),
            (policy(365, 0), "preservation.quorum"),
        ] {
            let refused = Change::from_bytes(&change.to_bytes()).expect_err("no such terms");
            assert!(refused.to_string().starts_with(field), "{refused}");
        }
    }
}
