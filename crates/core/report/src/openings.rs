//! The openings file, which publishes one quarter's leaves of a log. It can be verified against a
//! cosigned checkpoint without the rest of the log.
//!
//! ```text
//! heading   {"format": .., "jurisdiction", "origin", "period", "closed", "first", "count", "proof", "checkpoint"}
//! each leaf {"leaf", "private", "salt", "tuple"}: the report tuple with its commitment's salt
//!      or   {"leaf", "private", "report"}: only the two commitments, if a policy hides exact
//!           numbers or the leaf comes before the totals of a quarter that is over
//! ```
//! Each line is one JSON object, with its keys in this order and no spaces. Any other spelling is
//! rejected. The leaves are consecutive, from the one that begins the quarter to the one that
//! begins the next. `proof` has the hashes of the subtrees outside that range.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::report::{Counted, LeafCommitments, ReportTuple};
use bailiwick_envelope::tally::CaseClass;
use bailiwick_envelope::total::QuarterTotal;
use bailiwick_tlog::{Hash, leaf_hash, prove_range, range_root};
use bailiwick_types::{Digest, Jurisdiction, Quarter};
use serde::{Deserialize, Serialize};

use crate::counts::{CountError, Counts};

/// The format that this program writes and reads.
pub const FORMAT: &str = "bailiwick-openings-1";

/// The first line of an openings file, which publishes one quarter's leaves of an audit log. It
/// identifies the log and the range of leaves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Heading {
    /// [`FORMAT`].
    pub format: String,
    /// The custody jurisdiction.
    pub jurisdiction: Jurisdiction,
    /// The log's origin line.
    pub origin: String,
    /// The quarter.
    pub period: Quarter,
    /// Whether the quarter is over. If so, the last leaf begins the next quarter.
    pub closed: bool,
    /// Index of the first leaf.
    pub first: u64,
    /// The number of leaves.
    pub count: u64,
    /// The hashes of the subtrees outside the range of leaves, from left to right.
    pub proof: Vec<Digest>,
    /// The cosigned checkpoint, as a signed note.
    pub checkpoint: String,
}

/// One audit log leaf, as it is published for the quarterly report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenedHalf {
    /// The leaf's index.
    pub leaf: u64,
    /// The salted hash of the leaf's private contents, which are never published.
    pub private: Digest,
    /// The part of the leaf from which the public report is counted.
    pub report: ReportHalf,
}

/// The part of an audit log leaf from which the public report is counted. It is either published or
/// only given as a hash.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReportHalf {
    /// The leaf's data for the report is published, together with the salt needed to check its
    /// hash.
    Opened(Digest, ReportTuple),
    /// Only the salted hash of the leaf's data for the report is published. The data is visible to
    /// auditors only.
    Withheld(Digest),
}

/// One line of an openings file, which publishes one leaf of the audit log.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    leaf: u64,
    private: Digest,
    #[serde(skip_serializing_if = "Option::is_none")]
    salt: Option<Digest>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tuple: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    report: Option<Digest>,
}

/// The reason why the file that publishes a quarter's audit log leaves is invalid or cannot be
/// made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpeningsError {
    /// The log does not say that the quarter was counted.
    #[error("nothing was counted in {0}")]
    NotCounted(Quarter),
    /// The file is empty.
    #[error("the file is empty")]
    Empty,
    /// A line is not in the file's canonical form.
    #[error("line {0} is not in the format {FORMAT}")]
    Line(usize),
    /// A leaf is missing, or out of its place.
    #[error("leaf {0} is missing")]
    Gap(u64),
    /// The leaves are not those of the checkpoint's tree.
    #[error("leaves {first} to {last} are not those of the cosigned log")]
    OtherLog {
        /// The index of the first leaf.
        first: u64,
        /// The index of the last leaf.
        last: u64,
    },
    /// A leaf differs from the one in the log itself.
    #[error("leaf {0} differs from the one in the log")]
    OtherLeaf(u64),
    /// The published leaves do not form a valid quarter.
    #[error(transparent)]
    Count(#[from] CountError),
}

/// One quarter's leaves of an audit log, with the data and salts that let a reader recount the
/// public report.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Openings {
    /// The heading, which identifies the log and the range of leaves.
    pub heading: Heading,
    /// The leaves, in order.
    pub leaves: Vec<OpenedHalf>,
}

impl Openings {
    /// Collects one quarter's leaves for publication, from a log that was read from its first leaf
    /// and verified under `checkpoint`.
    ///
    /// # Errors
    /// [`OpeningsError::NotCounted`] when no leaf begins the quarter.
    pub fn of_log(
        (jurisdiction, period): (Jurisdiction, Quarter),
        (origin, checkpoint): (&str, &str),
        log: &[OpenedLeaf],
    ) -> Result<Self, OpeningsError> {
        let begins = |leaf: &OpenedLeaf, holds: &dyn Fn(Quarter) -> bool| match leaf.content {
            LeafContent::ReportPeriod(quarter) => holds(quarter),
            _ => false,
        };
        let first = log
            .iter()
            .position(|leaf| begins(leaf, &|q| q == period))
            .ok_or(OpeningsError::NotCounted(period))?;

        let next = log.iter().position(|leaf| begins(leaf, &|q| q > period));
        let count = next.map_or(log.len(), |next| next + 1) - first;
        let hashes: Vec<Hash> = log.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
        let proof = prove_range(&hashes, first, count);
        let half = |(leaf, opened): (u64, &OpenedLeaf)| OpenedHalf {
            leaf,
            private: opened.commitments().private,
            report: ReportHalf::Opened(opened.report_salt, opened.report_tuple()),
        };

        Ok(Self {
            heading: Heading {
                format: FORMAT.to_owned(),
                jurisdiction,
                origin: origin.to_owned(),
                period,
                closed: next.is_some(),
                first: first as u64,
                count: count as u64,
                proof: proof.into_iter().map(Digest).collect(),
                checkpoint: checkpoint.to_owned(),
            },
            leaves: (first as u64..)
                .zip(&log[first..first + count])
                .map(half)
                .collect(),
        })
    }

    /// Replaces the leaves about these classes of cases (rows of the report) with their hashes, so
    /// that only auditors can see them. If any class is hidden, so is every leaf without a class,
    /// because kinds, days and refusal codes would reveal the number of cases.
    ///
    /// # Security
    /// For a quarter that is over, only the totals are published. A leaf's position reveals when
    /// its event happened, so a person involved in one case could look for other cases around it.
    pub fn withhold(&mut self, classes: &BTreeSet<CaseClass>) {
        let begins_totals = |tuple: &ReportTuple| match &tuple.counted {
            Counted::Total(total) => matches!(**total, QuarterTotal::Begin { .. }),
            _ => false,
        };
        let totals = self
            .leaves
            .iter()
            .position(|half| half.tuple().is_some_and(begins_totals));

        for (index, half) in self.leaves.iter_mut().enumerate() {
            let ReportHalf::Opened(salt, tuple) = &half.report else {
                continue;
            };

            let is_summed = totals.is_some_and(|begin| index < begin);
            let hidden = match &tuple.counted {
                Counted::Period(_) => false,
                _ if is_summed => true,
                Counted::Tally(tally) => classes.contains(&tally.class),
                Counted::Carried(carried) => classes.contains(&carried.class),
                Counted::Step(step) => classes.contains(&step.class),
                Counted::Total(total) => is_about_classes(total, classes),
                Counted::Nothing => !classes.is_empty(),
            };
            if hidden {
                half.report = ReportHalf::Withheld(tuple.commitment(salt));
            }
        }
    }

    /// Returns whether the published leaves have a tag for each disclosed user, as in quarters that
    /// began before quarterly totals were introduced. A user who finds their own tag there can find
    /// every other case that has it.
    pub fn has_tags(&self) -> bool {
        self.leaves
            .iter()
            .filter_map(OpenedHalf::tuple)
            .any(|tuple| match &tuple.counted {
                Counted::Tally(tally) => !tally.users.is_empty(),
                _ => false,
            })
    }

    /// Counts the published leaves for the quarterly report.
    ///
    /// # Errors
    /// Returns [`OpeningsError`] for the first leaf that is missing or out of place.
    pub fn counts(&self) -> Result<Counts, OpeningsError> {
        let heading = &self.heading;
        let mut counts = Counts::new(heading.jurisdiction, heading.period);
        for (expected, half) in (heading.first..).zip(&self.leaves) {
            if half.leaf != expected {
                return Err(OpeningsError::Gap(expected));
            }
            counts.take(half.leaf, half.tuple())?;
        }

        if self.leaves.len() as u64 != heading.count {
            return Err(OpeningsError::Gap(heading.first + self.leaves.len() as u64));
        }

        if counts.closed == heading.closed {
            Ok(counts)
        } else {
            Err(CountError::Ending.into())
        }
    }

    /// Verifies that these leaves are in the tree with this size and root. Take both from a
    /// checkpoint that you have verified.
    ///
    /// # Errors
    /// [`OpeningsError::OtherLog`].
    pub fn verify(&self, size: u64, root: &Digest) -> Result<(), OpeningsError> {
        match self.compute_root(size, self.heading.proof.len()) {
            Some(computed) if computed == *root => Ok(()),
            _ => Err(self.other_log()),
        }
    }

    /// Computes the root of a tree of `size` leaves from these leaves and the first `hashes` hashes
    /// of the proof.
    fn compute_root(&self, size: u64, hashes: usize) -> Option<Digest> {
        let leaves: Vec<Hash> = self
            .leaves
            .iter()
            .map(|half| leaf_hash(&half.commitments().data()))
            .collect();
        let proof: Vec<Hash> = self
            .heading
            .proof
            .iter()
            .take(hashes)
            .map(|hash| hash.0)
            .collect();
        range_root(size, self.heading.first, &leaves, &proof)
            .ok()
            .map(Digest)
    }

    /// Verifies the leaves, and returns the size and root of the tree that the report cites. For a
    /// quarter that is over, this is the tree that ends with its last leaf, so the same numbers
    /// always give the same report. Otherwise it is the checkpoint's tree.
    ///
    /// # Errors
    /// As [`Openings::verify`].
    pub fn tree(&self, size: u64, root: &Digest) -> Result<(u64, Digest), OpeningsError> {
        self.verify(size, root)?;
        let heading = &self.heading;
        if !heading.closed {
            return Ok((size, *root));
        }
        // The leaves before the range form one complete subtree for each 1 bit in their count.
        // Those subtrees are the same in every larger tree.
        let before = heading.first.count_ones() as usize;
        let end = heading.first + self.leaves.len() as u64;
        match self.compute_root(end, before) {
            Some(root) => Ok((end, root)),
            None => Err(self.other_log()),
        }
    }

    fn other_log(&self) -> OpeningsError {
        let first = self.heading.first;
        let count = self.heading.count;
        let last = first + count.saturating_sub(1);
        OpeningsError::OtherLog { first, last }
    }

    /// Compares every published leaf with `log`, which must start at the log's first leaf. Leaves
    /// that were published only as hashes are filled in from `log`.
    ///
    /// # Errors
    /// Returns [`OpeningsError::OtherLeaf`] for the first leaf that differs.
    pub fn compare(&mut self, log: &[OpenedLeaf]) -> Result<(), OpeningsError> {
        for half in &mut self.leaves {
            let logged = usize::try_from(half.leaf)
                .ok()
                .and_then(|index| log.get(index))
                .filter(|logged| logged.commitments() == half.commitments())
                .ok_or(OpeningsError::OtherLeaf(half.leaf))?;
            half.report = ReportHalf::Opened(logged.report_salt, logged.report_tuple());
        }
        Ok(())
    }

    /// Serialises the openings as the text of their file.
    pub fn to_text(&self) -> String {
        let mut text = to_json(&self.heading);
        text.push('\n');
        for half in &self.leaves {
            let _ = writeln!(text, "{}", to_json(&half.to_line()));
        }
        text
    }

    /// Parses the text of an openings file.
    ///
    /// # Errors
    /// [`OpeningsError`] names the first line that is not as this program writes it.
    pub fn parse(text: &str) -> Result<Self, OpeningsError> {
        let mut lines = text.split_inclusive('\n').zip(1..);
        let (first, _) = lines.next().ok_or(OpeningsError::Empty)?;
        let heading: Heading = parse_canonical(first).ok_or(OpeningsError::Line(1))?;
        if heading.format != FORMAT {
            return Err(OpeningsError::Line(1));
        }
        let half = |(line, number)| {
            parse_canonical::<Line>(line)
                .and_then(OpenedHalf::from_line)
                .ok_or(OpeningsError::Line(number))
        };
        let leaves = lines.map(half).collect::<Result<Vec<_>, _>>()?;
        Ok(Self { heading, leaves })
    }
}

/// Returns whether a total is about one of these classes, or about the forum of one.
fn is_about_classes(total: &QuarterTotal, classes: &BTreeSet<CaseClass>) -> bool {
    match total {
        QuarterTotal::Begin { .. } => false,
        QuarterTotal::Steps { step, .. } => classes.contains(&step.class),
        QuarterTotal::Class { class, .. } => classes.contains(class),
        QuarterTotal::Country { forum, .. } => classes.iter().any(|class| class.forum == *forum),
    }
}

impl OpenedHalf {
    /// Returns the leaf's data for the public report, or `None` if only its hash was published.
    fn tuple(&self) -> Option<&ReportTuple> {
        match &self.report {
            ReportHalf::Opened(_, tuple) => Some(tuple),
            ReportHalf::Withheld(_) => None,
        }
    }

    /// Returns the two salted hashes that stand for the leaf in the public log: one of its data for
    /// the report, and one of its private contents.
    pub fn commitments(&self) -> LeafCommitments {
        LeafCommitments {
            report: match &self.report {
                ReportHalf::Opened(salt, tuple) => tuple.commitment(salt),
                ReportHalf::Withheld(report) => *report,
            },
            private: self.private,
        }
    }

    fn to_line(&self) -> Line {
        let (salt, tuple, report) = match &self.report {
            ReportHalf::Opened(salt, tuple) => {
                (Some(*salt), Some(hex::encode(tuple.to_bytes())), None)
            }
            ReportHalf::Withheld(report) => (None, None, Some(*report)),
        };
        Line {
            leaf: self.leaf,
            private: self.private,
            salt,
            tuple,
            report,
        }
    }

    fn from_line(line: Line) -> Option<Self> {
        let report = match (line.salt, line.tuple, line.report) {
            (Some(salt), Some(tuple), None) => {
                let bytes = hex::decode(&tuple).ok()?;
                let opened = ReportTuple::from_bytes(&bytes).ok()?;
                // Reject upper-case digits, which would give the file a second spelling.
                ReportHalf::Opened(salt, (hex::encode(bytes) == tuple).then_some(opened)?)
            }
            (None, None, Some(report)) => ReportHalf::Withheld(report),
            _ => return None,
        };
        Some(Self {
            leaf: line.leaf,
            private: line.private,
            report,
        })
    }
}

fn to_json<T: Serialize>(value: &T) -> String {
    serde_json::to_string(value).expect("texts and numbers are JSON")
}

/// Parses a line, and accepts it only in its canonical spelling.
fn parse_canonical<T: Serialize + for<'de> Deserialize<'de>>(line: &str) -> Option<T> {
    let line = line.strip_suffix('\n')?;
    let value: T = serde_json::from_str(line).ok()?;
    (to_json(&value) == line).then_some(value)
}
