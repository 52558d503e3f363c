//! Finds the leaves at which two copies of a log differ, and classifies the changes.
//!
//! The trees are compared from their largest subtrees down, and only differing subtrees are read.
//! Finding one edited leaf among ten million takes about fifty hashes.

use std::fmt;

use crate::hash::Hash;
use crate::log::{NodeReader, ProofError, read};

/// A leaf whose hash differs from the expected one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Difference {
    /// The leaf's index.
    pub index: u64,
    /// The expected hash.
    pub expected: Hash,
    /// The actual hash.
    pub found: Hash,
}

/// The result of comparing two trees of one log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Comparison {
    /// The first differing leaves at indices that both trees have, in order.
    pub differences: Vec<Difference>,
    /// Whether the limit was reached, so that there may be more differences.
    pub more: bool,
    /// The first leaf beyond the shorter tree's end, in the expected tree and in the actual tree.
    /// Only the longer tree has one.
    pub next: (Option<Hash>, Option<Hash>),
}

impl Comparison {
    /// Compares the expected log with the actual one, and stops after `limit` differences. Each log
    /// is given as a reader and its size.
    ///
    /// # Errors
    /// A store fails, or lacks a node of a log of its size.
    pub fn of<A, B>(
        (expected, expected_size): (&A, u64),
        (found, found_size): (&B, u64),
        limit: usize,
    ) -> Result<Self, ProofError<A::Error>>
    where
        A: NodeReader + ?Sized,
        B: NodeReader<Error = A::Error> + ?Sized,
    {
        let size = expected_size.min(found_size);
        let mut differences = Vec::new();
        let mut subtrees = complete_subtrees(size);
        while let Some((level, index)) = subtrees.pop() {
            if differences.len() >= limit {
                break;
            }

            let expected = read(expected, level, index)?;
            let found = read(found, level, index)?;
            if expected == found {
                continue;
            }
            if level > 0 {
                subtrees.push((level - 1, 2 * index + 1));
                subtrees.push((level - 1, 2 * index));
                continue;
            }

            differences.push(Difference {
                index,
                expected,
                found,
            });
        }

        let next_expected = (expected_size > size).then(|| read(expected, 0, size));
        let next_found = (found_size > size).then(|| read(found, 0, size));
        Ok(Self {
            more: differences.len() >= limit,
            differences,
            next: (next_expected.transpose()?, next_found.transpose()?),
        })
    }

    /// Compares two lists of leaf hashes that both start at index `begin`.
    #[must_use]
    pub fn of_leaves(begin: u64, expected: &[Hash], found: &[Hash]) -> Self {
        let differences = (begin..)
            .zip(expected.iter().zip(found))
            .filter(|(_, (expected, found))| expected != found)
            .map(|(index, (expected, found))| Difference {
                index,
                expected: *expected,
                found: *found,
            });

        Self {
            differences: differences.collect(),
            more: false,
            next: (
                expected.get(found.len()).copied(),
                found.get(expected.len()).copied(),
            ),
        }
    }

    /// Explains the differences as a list of changes, in order. The list is empty if there are no
    /// differences.
    #[must_use]
    pub fn changes(&self) -> Vec<Change> {
        let differences = &self.differences;
        let (Some(first), Some(last)) = (differences.first(), differences.last()) else {
            return Vec::new();
        };

        let neighbours = || differences.windows(2);
        let index = first.index;
        if neighbours().all(|pair| pair[1].index == pair[0].index + 1) {
            let many = differences.len() > 2;
            let up = neighbours().all(|pair| pair[0].found == pair[1].expected);
            if up && (many || self.next.0 == Some(last.found)) {
                return vec![Change::Removed { index }];
            }

            let down = neighbours().all(|pair| pair[1].found == pair[0].expected);
            if down && (many || self.next.1 == Some(last.expected)) {
                return vec![Change::Inserted { index }];
            }
        }

        if self.more {
            vec![Change::Rewritten { from: index }]
        } else {
            classify_differences(differences)
        }
    }
}

/// Returns the complete subtrees of the first `size` leaves as level and index, the leftmost last.
fn complete_subtrees(size: u64) -> Vec<(u8, u64)> {
    let mut subtrees = Vec::new();
    let mut begin = 0;
    for level in (0..u64::BITS as u8).rev() {
        if size >> level & 1 == 1 {
            subtrees.push((level, begin >> level));
            begin += 1 << level;
        }
    }
    subtrees.reverse();
    subtrees
}

/// Classifies differences as exchanges of two leaves or edits of one.
fn classify_differences(differences: &[Difference]) -> Vec<Change> {
    let mut left = differences.to_vec();
    let mut changes = Vec::new();
    while !left.is_empty() {
        let first = left.remove(0);
        let other = left
            .iter()
            .position(|other| other.found == first.expected && other.expected == first.found);
        changes.push(match other {
            Some(index) => Change::Exchanged {
                first: first.index,
                second: left.remove(index).index,
            },
            None => Change::Edited { index: first.index },
        });
    }

    changes
}

/// A change to a log, inferred from its leaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    /// One leaf was replaced.
    Edited {
        /// The leaf's index.
        index: u64,
    },
    /// Two leaves were swapped.
    Exchanged {
        /// The lower index.
        first: u64,
        /// The higher index.
        second: u64,
    },
    /// A leaf was removed, which shifted the later leaves.
    Removed {
        /// The index that the leaf had.
        index: u64,
    },
    /// A leaf was inserted, which shifted the later leaves.
    Inserted {
        /// The new leaf's index.
        index: u64,
    },
    /// Many leaves differ, starting at one index.
    Rewritten {
        /// The index of the first differing leaf.
        from: u64,
    },
}

impl fmt::Display for Change {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Edited { index } => write!(formatter, "leaf {index} was edited"),
            Self::Exchanged { first, second } => {
                write!(formatter, "leaves {first} and {second} were exchanged")
            }
            Self::Removed { index } => write!(formatter, "leaf {index} was removed"),
            Self::Inserted { index } => write!(formatter, "a leaf was inserted at {index}"),
            Self::Rewritten { from } => write!(formatter, "leaves were rewritten from {from} on"),
        }
    }
}
