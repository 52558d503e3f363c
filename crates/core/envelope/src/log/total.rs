//! A quarter's totals, which identify no case. They are logged when the quarter ends, in an order
//! that does not reveal when anything happened (docs/decisions/0015-users-in-the-report.md).
//!
//! ```text
//! total = E(1, leaves that follow) | E(2, [step], how often) | E(3, [class], pending, untold, preserved, [disclosed])
//!       | E(4, forum, users)
//! disclosed = empty, or E(E(users, records))
//! ```

use std::fmt;

use bailiwick_types::Jurisdiction;

use crate::canonical_fields;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::step::CountedStep;
use crate::tally::{CaseClass, CaseEvent, OpenCases};

/// The smallest number of disclosures or people for which the report publishes a sum. With fewer, a
/// reader who knows one case could work out the others by subtraction.
pub const CROWD: u32 = 10;

/// The amount disclosed, summed over at least [`CROWD`] disclosures.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Disclosed {
    /// The number of users whose records were disclosed. A user in two disclosures counts twice.
    pub users: u64,
    /// The number of records disclosed.
    pub records: u64,
}

canonical_fields!(Disclosed as "disclosed": users, records);

/// One entry in the totals of a quarter that has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuarterTotal {
    /// The totals begin here.
    Begin {
        /// The number of leaves with totals that follow.
        leaves: u32,
    },
    /// The number of cases in the quarter that had identical report data: the same row, events,
    /// refusal code and time taken.
    Steps {
        /// The row, events, refusal code and time taken that these cases have in common.
        step: CountedStep,
        /// The number of cases, at least one.
        times: u32,
    },
    /// The state of one row of the report at the end of the quarter.
    Class {
        /// The row.
        class: CaseClass,
        /// The row's open cases.
        open: OpenCases,
        /// The amount disclosed, or `None` if there were fewer than [`CROWD`] disclosures.
        disclosed: Option<Disclosed>,
    },
    /// The number of users whose records a country received.
    Country {
        /// The country.
        forum: Jurisdiction,
        /// The number of distinct users. If there are fewer than [`CROWD`], each user counts once
        /// per case instead.
        users: u32,
    },
}

impl QuarterTotal {
    /// Chooses the number of users to publish for a country. This is `different`, the number of
    /// distinct users, unless that is below `CROWD`. Then it is `sum`, which counts each user once
    /// per case.
    pub fn users_said(different: u32, sum: u32) -> u32 {
        if different < CROWD { sum } else { different }
    }
}

impl fmt::Display for QuarterTotal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Begin { leaves } => write!(formatter, "{leaves} totals of the quarter follow"),
            Self::Steps { step, times } => {
                let words: Vec<_> = step.events.iter().map(CaseEvent::as_str).collect();
                let forum = step.class.forum;
                let words = words.join(", ");
                write!(formatter, "{forum}: {words}, {times} times")
            }
            Self::Class { class, open, .. } => write!(
                formatter,
                "{}: {} requests and {} preservations are open",
                class.forum, open.pending, open.preserved
            ),
            Self::Country { forum, users } => {
                write!(formatter, "{forum}: records of {users} users")
            }
        }
    }
}

impl Canonical for QuarterTotal {
    fn encode(&self, encoder: &mut Encoder) {
        match self {
            Self::Begin { leaves } => encoder.u8(1).u32(*leaves),
            Self::Steps { step, times } => encoder.u8(2).list(|e| step.encode(e)).u32(*times),
            Self::Class {
                class,
                open,
                disclosed,
            } => {
                encoder.u8(3).list(|e| class.encode(e));
                open.encode(encoder);
                encoder.optional(disclosed.as_ref())
            }
            Self::Country { forum, users } => encoder.u8(4).text(forum.as_str()).u32(*users),
        };
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        Ok(match decoder.u8("total.form")? {
            1 => Self::Begin {
                leaves: decoder.u32("total.leaves")?,
            },
            2 => {
                let step = CountedStep::from_bytes(decoder.bytes("total.step")?)?;
                match decoder.u32("total.times")? {
                    0 => return Err(DecodeError::value("total.times", "none")),
                    times => Self::Steps { step, times },
                }
            }
            3 => Self::Class {
                class: CaseClass::from_bytes(decoder.bytes("total.class")?)?,
                open: OpenCases::decode(decoder)?,
                disclosed: decoder.optional("total.disclosed")?,
            },
            4 => Self::Country {
                forum: decoder.parse("total.forum")?,
                users: decoder.u32("total.users")?,
            },
            _ => return Err(DecodeError::value("total.form", "unknown form")),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tally::CaseEvents;

    #[test]
    fn totals_have_one_encoding() {
        let forum = "FR".parse().expect("a state");
        let class = CaseClass {
            forum,
            instrument: None,
            category: None,
            priority: None,
        };

        let events = CaseEvents::of(&[CaseEvent::Received]);
        let step = CountedStep::new(class.clone(), events, None, 0);
        let row = |disclosed| QuarterTotal::Class {
            class: class.clone(),
            open: OpenCases::default(),
            disclosed,
        };

        let disclosed = Disclosed {
            users: 11,
            records: 40,
        };
        let steps = |times| QuarterTotal::Steps {
            step: step.clone(),
            times,
        };
        let totals = [
            QuarterTotal::Begin { leaves: 4 },
            steps(3),
            row(None),
            row(Some(disclosed)),
            QuarterTotal::Country { forum, users: 11 },
        ];

        for total in totals {
            assert_eq!(QuarterTotal::from_bytes(&total.to_bytes()), Ok(total));
        }

        assert!(QuarterTotal::from_bytes(&steps(0).to_bytes()).is_err());
    }

    /// With so few users, the total must not reveal whether two cases were about one person or two.
    #[test]
    fn small_totals_do_not_reveal_distinct_users() {
        assert_eq!(
            QuarterTotal::users_said(1, 2),
            QuarterTotal::users_said(2, 2)
        );
        assert_eq!(QuarterTotal::users_said(CROWD, 12), CROWD);
    }
}
