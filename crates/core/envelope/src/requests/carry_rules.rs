//! The exceptions that a request states to the rule for carried phone numbers
//! (docs/explanation/cryptography.md section 15). They are one of its
//! [extensions](crate::extensions).
//!
//! ```text
//! rules = E([replaced subject], [subject with a late end], the order's date)
//! ```

use bailiwick_types::{SubjectPseudonym, Timestamp};

use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};

/// Says for which subjects a selection carries other numbers into its windows than usual.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CarryRules {
    /// The subjects for whom no number is carried, because they confirmed one in another
    /// jurisdiction before the window.
    pub replaced: Vec<SubjectPseudonym>,
    /// The subjects for whom nothing that was stored after [`Self::issued_at`] ends a number.
    pub ended_late: Vec<SubjectPseudonym>,
    /// The order's date, if [`Self::ended_late`] has a subject.
    pub issued_at: Timestamp,
}

impl CarryRules {
    /// Returns whether there is no exception.
    pub fn is_empty(&self) -> bool {
        self.replaced.is_empty() && self.ended_late.is_empty()
    }

    /// Returns the time after which nothing that was stored ends one of this subject's numbers.
    pub fn cutoff(&self, subject: &SubjectPseudonym) -> Option<Timestamp> {
        self.ended_late.contains(subject).then_some(self.issued_at)
    }
}

impl Canonical for CarryRules {
    fn encode(&self, encoder: &mut Encoder) {
        for subjects in [&self.replaced, &self.ended_late] {
            encoder.list(|list| {
                for subject in subjects {
                    list.bytes(&subject.0);
                }
            });
        }
        encoder.u64(self.issued_at.0);
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let mut subjects = |field: &'static str| {
            decoder.each(field, |list| Ok(SubjectPseudonym(list.array(field)?)))
        };
        let replaced = subjects("carry.replaced")?;
        let ended_late = subjects("carry.ended_late")?;
        Ok(Self {
            replaced,
            ended_late,
            issued_at: Timestamp(decoder.u64("carry.issued_at")?),
        })
    }
}
