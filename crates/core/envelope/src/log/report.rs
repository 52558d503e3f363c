//! The public half of a leaf: the data that the quarterly report counts, and the commitment to that
//! data (docs/explanation/cryptography.md section 13).
//!
//! ```text
//! leaf       = E(report commitment, private commitment)
//! commitment = H("commit", salt, tuple)
//! tuple      = E(kind, day, refusal code [, what is counted])
//! ```

use bailiwick_types::{Digest, Quarter};

use crate::Field;
use crate::encoding::{Canonical, DecodeError, Decoder, Encoder};
use crate::leaf::LeafKind;
use crate::step::CountedStep;
use crate::tags::{HashTag, hash};
use crate::tally::{CarriedCases, Tally};
use crate::total::QuarterTotal;

/// The two commitments that make up a leaf in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeafCommitments {
    /// The salted hash of the leaf's data for the quarterly report. That data and its salt can be
    /// published, so that anyone can check them against this hash.
    pub report: Digest,
    /// The salted hash of the leaf's log time and full content. Its input is not public, but is
    /// given at once to the parties that take part, such as approvers and auditors.
    pub private: Digest,
}

impl LeafCommitments {
    /// Returns the leaf's bytes in the log: `E(report commitment, private commitment)`.
    pub fn data(&self) -> Vec<u8> {
        let mut encoder = Encoder::new();
        encoder.digest(&self.report).digest(&self.private);
        encoder.finish()
    }
}

/// The part of a leaf that the quarterly report may use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReportTuple {
    /// The number of the leaf's kind.
    pub kind: u8,
    /// The day of log time, since 1970-01-01.
    pub day: u32,
    /// The refusal code in a refusal's leaf, and 0 in all other leaves.
    pub code: u8,
    /// The leaf's contribution to the report's counts.
    pub counted: Counted,
}

/// A leaf's contribution to the quarterly report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Counted {
    /// Leaves of this kind contribute nothing.
    Nothing,
    /// A quarter begins, and the one before is closed.
    Period(Quarter),
    /// The cases that were open when the quarter began.
    Carried(CarriedCases),
    /// An event of a case in the older format, which identifies the case and has a keyed hash for
    /// each of its users.
    Tally(Box<Tally>),
    /// An event of a case, without identifying the case or its users.
    Step(Box<CountedStep>),
    /// A total for a quarter that has ended.
    Total(Box<QuarterTotal>),
}

impl ReportTuple {
    /// Computes the salted commitment to this tuple.
    pub fn commitment(&self, salt: &Digest) -> Digest {
        hash(HashTag::Commitment, |e| {
            e.digest(salt).list(|e| self.encode(e));
        })
    }
}

impl Canonical for ReportTuple {
    fn encode(&self, encoder: &mut Encoder) {
        encoder.u8(self.kind).u32(self.day).u8(self.code);
        match &self.counted {
            Counted::Nothing => {}
            Counted::Period(quarter) => quarter.put(encoder),
            Counted::Carried(carried) => carried.put(encoder),
            Counted::Tally(tally) => tally.put(encoder),
            Counted::Step(step) => step.put(encoder),
            Counted::Total(total) => total.put(encoder),
        }
    }

    fn decode(decoder: &mut Decoder<'_>) -> Result<Self, DecodeError> {
        let kind = decoder.u8("tuple.kind")?;
        let day = decoder.u32("tuple.day")?;
        let code = decoder.u8("tuple.code")?;

        let counted = if kind == LeafKind::ReportPeriod as u8 {
            Counted::Period(Field::take(decoder, "tuple.quarter")?)
        } else if kind == LeafKind::Carried as u8 {
            Counted::Carried(Field::take(decoder, "tuple.carried")?)
        } else if kind == LeafKind::Tally as u8 {
            Counted::Tally(Field::take(decoder, "tuple.tally")?)
        } else if kind == LeafKind::CaseStep as u8 {
            Counted::Step(Field::take(decoder, "tuple.step")?)
        } else if kind == LeafKind::QuarterTotal as u8 {
            Counted::Total(Field::take(decoder, "tuple.total")?)
        } else {
            Counted::Nothing
        };

        Ok(Self {
            kind,
            day,
            code,
            counted,
        })
    }
}
