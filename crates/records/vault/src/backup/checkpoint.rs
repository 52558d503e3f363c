//! Checks an audit log that is about to be restored or recovered against the last known cosigned
//! checkpoints. A log must never come back shorter than, or different from, its cosigned state.
//!
//! Signatures are not verified here, because a forged checkpoint can only make the check stricter.
//! Withholding a checkpoint makes it weaker, so proceeding without any needs an explicit option. In
//! any case, every approver refuses a log that does not continue the one that it has folded.

use std::path::PathBuf;

use bailiwick_tlog::{Checkpoint, SignedCheckpoint};
use bailiwick_types::{Digest, Jurisdiction};

/// The reason why a checkpoint could not be loaded.
#[derive(Debug, thiserror::Error)]
pub enum CheckpointsError {
    /// The file cannot be read.
    #[error("cannot read {}", path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The file is not a signed checkpoint.
    #[error("{} is not a signed checkpoint: {reason}", path.display())]
    Form {
        /// The file.
        path: PathBuf,
        /// A description of the defect.
        reason: String,
    },
    /// The approver has not folded any of this jurisdiction's log yet.
    #[error("the approver has not followed the log of {0} yet")]
    Blank(Jurisdiction),
}

/// The reason why an audit log must not be restored or recovered.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LogFault {
    /// The log is shorter than a cosigned checkpoint.
    #[error("its log {origin} has only {leaves} leaves, but {cosigned} were cosigned")]
    BelowCosigned {
        /// The log's origin.
        origin: String,
        /// The number of leaves that would be restored.
        leaves: u64,
        /// The number of leaves that were cosigned.
        cosigned: u64,
    },
    /// The log differs from the cosigned one in at least one leaf.
    #[error("its log {origin} differs from the one that was cosigned at {size} leaves")]
    Fork {
        /// The log's origin.
        origin: String,
        /// The cosigned size.
        size: u64,
    },
    /// No cosigned checkpoint of the log was supplied.
    #[error("no cosigned checkpoint of log {origin} is known")]
    Unknown {
        /// The log's origin.
        origin: String,
    },
}

impl LogFault {
    /// Returns a machine-readable name for the fault.
    pub fn code(&self) -> &'static str {
        match self {
            Self::BelowCosigned { .. } => "below_cosigned",
            Self::Fork { .. } => "fork",
            Self::Unknown { .. } => "no_checkpoint",
        }
    }
}

/// The cosigned checkpoints that the operator has collected. The largest one of each log is used.
#[derive(Clone, Debug, Default)]
pub struct KnownCheckpoints {
    known: Vec<Checkpoint>,
}

impl KnownCheckpoints {
    /// Reads checkpoints from files that each contain a signed note.
    ///
    /// # Errors
    /// [`CheckpointsError`], which names the first file that cannot be used.
    pub fn read(paths: &[PathBuf]) -> Result<Self, CheckpointsError> {
        let mut known = Self::default();
        for path in paths {
            let text = std::fs::read_to_string(path).map_err(|source| CheckpointsError::Read {
                path: path.clone(),
                source,
            })?;
            known.add(&text).map_err(|reason| CheckpointsError::Form {
                path: path.clone(),
                reason,
            })?;
        }
        Ok(known)
    }

    /// Adds a checkpoint, given as a signed note.
    ///
    /// # Errors
    /// Returns a description of why the note cannot be parsed.
    pub fn add(&mut self, note: &str) -> Result<(), String> {
        let signed = SignedCheckpoint::parse(note).map_err(|error| error.to_string())?;
        self.known.push(signed.checkpoint().clone());
        Ok(())
    }

    /// Returns the largest known checkpoint of a log.
    pub fn of(&self, origin: &str) -> Option<&Checkpoint> {
        self.known
            .iter()
            .filter(|known| known.origin == origin)
            .max_by_key(|known| known.size)
    }

    /// Returns a warning if a log has more approvers than checkpoints. A checkpoint does not say
    /// which approver it came from, so they can only be counted.
    pub(super) fn warn_if_too_few(&self, origin: &str, approvers: usize) -> Option<String> {
        let given = self
            .known
            .iter()
            .filter(|known| known.origin == origin)
            .count();
        (given < approvers).then(|| {
            format!(
                "the log {origin} has {approvers} approvers, but you gave a checkpoint for only \
                 {given} of them. An approver that has seen more leaves will refuse the log, which can \
                 stop the jurisdiction. Give a fresh --checkpoint from every approver that is left"
            )
        })
    }

    /// Checks that a log with `leaves` leaves may be restored. `root_then` is that log's root at
    /// the cosigned size.
    ///
    /// # Errors
    /// [`LogFault`].
    pub fn check(
        &self,
        origin: &str,
        leaves: u64,
        root_then: Option<Digest>,
    ) -> Result<(), LogFault> {
        let cosigned = self.of(origin);
        let origin = origin.to_owned();
        let Some(&Checkpoint { size, root, .. }) = cosigned else {
            return Err(LogFault::Unknown { origin });
        };

        if leaves < size {
            return Err(LogFault::BelowCosigned {
                origin,
                leaves,
                cosigned: size,
            });
        }

        if root_then != Some(Digest(root)) {
            return Err(LogFault::Fork { origin, size });
        }

        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_tlog::sign_checkpoint;

    use super::*;

    fn note(origin: &str, size: u64, root: u8) -> String {
        let checkpoint = Checkpoint::new(origin, size, [root; 32]).expect("valid");
        let key = SigningKey::from_bytes(&[7; 32]);
        let signature = sign_checkpoint("vault-1", &key, &checkpoint).expect("signs");
        SignedCheckpoint::new(checkpoint, signature)
            .expect("a note")
            .to_text()
    }

    #[test]
    fn a_warning_stays_until_every_approver_has_given_a_checkpoint() {
        let mut known = KnownCheckpoints::default();
        known.add(&note("a/DE", 7, 7)).expect("a note");
        for given in 0..6 {
            let warning = known.warn_if_too_few("a/FR", 6).expect("too few");
            assert!(warning.contains(&format!("only {given} of")), "{warning}");
            known.add(&note("a/FR", 7, 7)).expect("a note");
        }
        assert_eq!(known.warn_if_too_few("a/FR", 6), None);
    }

    #[test]
    fn restored_log_must_extend_the_largest_cosigned_checkpoint() {
        let mut known = KnownCheckpoints::default();
        for (origin, size, root) in [("a/FR", 3, 3), ("a/FR", 7, 7), ("a/DE", 90, 90)] {
            known.add(&note(origin, size, root)).expect("a note");
        }
        let digest = |byte: u8| Some(Digest([byte; 32]));
        assert_eq!(known.of("a/FR").map(|known| known.size), Some(7));
        assert_eq!(known.check("a/FR", 7, digest(7)), Ok(()));
        assert_eq!(known.check("a/FR", 8, digest(7)), Ok(()));
        let below = known.check("a/FR", 6, None).expect_err("refused");
        assert_eq!(below.code(), "below_cosigned");
        let fork = known.check("a/FR", 8, digest(8)).expect_err("refused");
        assert_eq!(fork.code(), "fork");
        let unknown = known.check("a/US", 8, digest(8)).expect_err("refused");
        assert_eq!(unknown.code(), "no_checkpoint");
    }
}
