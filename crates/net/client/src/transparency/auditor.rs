//! Reads a jurisdiction's log for an auditor, and verifies every leaf under a cosigned checkpoint.
//!
//! A long log is read in pages, and later pages may come with later checkpoints. When reading from
//! leaf 0, the tree is rebuilt and every checkpoint must match it. When reading from a later leaf,
//! the tree cannot be rebuilt, so all pages must come with the same checkpoint.

use std::time::Duration;

use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_envelope::continuation::{Continuation, ContinuationError, LogBefore};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_types::{Jurisdiction, ShardId};
use futures::future::BoxFuture;
use tokio::time::Instant;

use crate::calls;
use crate::checkpoint::{CheckpointError, LOOK, PATIENCE, VerifiedCheckpoint};
use crate::cluster::{CallFailure, Cluster};
use crate::transparency::history::{Forked, History};
use crate::trust::{JurisdictionTrust, TrustFile};

/// The number of leaves in one page.
const PAGE: u32 = 500;
/// A checkpoint older than this is stale for an auditor.
const MAX_CHECKPOINT_AGE: Duration = Duration::from_hours(24);

/// The number of attempts to read the end of a log under a single checkpoint.
const ROUNDS: usize = 8;

/// The reason that a log could not be read or verified.
#[derive(Debug, thiserror::Error)]
pub enum AuditError {
    /// The caller's trust file does not list the jurisdiction.
    #[error("the trust file has no jurisdiction {0}")]
    NotTrusted(Jurisdiction),
    /// The cluster did not answer.
    #[error(transparent)]
    Call(#[from] CallFailure),
    /// The checkpoint or a proof does not verify.
    #[error(transparent)]
    Checkpoint(#[from] CheckpointError),
    /// The leaves that were sent are not those that were asked for.
    #[error("asked for leaf {expected}, got leaf {got}")]
    Gap {
        /// The index that was asked for.
        expected: u64,
        /// The index that was returned.
        got: u64,
    },
    /// Two checkpoints contradict each other. This is an alarm.
    #[error(transparent)]
    Forked(#[from] Forked),
    /// The log continues an older log, but too few members signed the continuation.
    #[error(transparent)]
    Continuation(#[from] ContinuationError),
    /// The log and the caller's trust file disagree on how the log continues an older one.
    #[error("the log says: {said}; the trust file does not say the same (`continues`)")]
    OtherContinuation {
        /// The audit log's own statement about the older log that it continues, as text.
        said: String,
    },
    /// The log grew during every attempt to read its end under one checkpoint. This is not a fault,
    /// so try again.
    #[error("the log grew while it was being read: read it again, or from leaf 0")]
    Moving,
}

/// A verified log, or its last leaves.
#[derive(Debug)]
pub struct VerifiedLog {
    /// The newest checkpoint seen: all leaves are in its tree.
    pub checkpoint: VerifiedCheckpoint,
    /// The leaves with their indices.
    pub leaves: Vec<(u64, OpenedLeaf)>,
}

impl VerifiedLog {
    /// Verifies and returns the statement that this audit log continues an older one, which says
    /// how many of the older log's leaves were lost. Returns `None` if the log continues no other,
    /// or if its second leaf, which has that statement, was not read.
    ///
    /// # Errors
    /// Returns [`AuditError`] if too few members signed it, or if the trust file disagrees with it.
    pub fn continuation(
        &self,
        trust: &JurisdictionTrust,
    ) -> Result<Option<&Continuation>, AuditError> {
        let second = self.leaves.iter().find(|(index, _)| *index == 1);
        let Some(LeafContent::Continuation(signed)) = second.map(|(_, leaf)| &leaf.content) else {
            return match &trust.continues {
                Some(_) if second.is_some() => Err(AuditError::OtherContinuation {
                    said: "that it does not continue an earlier log".to_owned(),
                }),
                _ => Ok(None),
            };
        };

        // A quorum of the present members has cosigned `self.checkpoint`, which covers this leaf.
        signed.verify_past(&trust.roster, &trust.former)?;
        let continuation = &signed.continuation;
        let other = |before: &LogBefore| *before != continuation.before;
        if trust.continues.as_ref().is_some_and(other) || continuation.origin != trust.origin {
            let said = continuation.to_string();
            return Err(AuditError::OtherContinuation { said });
        }

        Ok(Some(continuation))
    }
}

/// Reads the leaves from index `from` to the log's cosigned end, and verifies that all are in the
/// tree of one checkpoint.
///
/// # Errors
/// Returns [`AuditError`] for the first leaf or checkpoint that does not verify.
pub fn read_log<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdiction: Jurisdiction,
    from: u64,
) -> BoxFuture<'a, Result<VerifiedLog, AuditError>> {
    Box::pin(async move {
        let trust = trust.trusted(jurisdiction, AuditError::NotTrusted)?;
        let source = Source { cluster, trust };
        for _ in 0..ROUNDS {
            let (log, history) = source.read(from).await?;
            if from == 0 {
                history.check()?;
                log.continuation(trust)?;
                return Ok(log);
            }
            if history.checkpoints() == 1 {
                return Ok(log);
            }
        }

        Err(AuditError::Moving)
    })
}

/// Reads one leaf and verifies it under a cosigned checkpoint, waiting up to 10 s for one that
/// covers it.
///
/// # Errors
/// [`AuditError`].
pub fn read_leaf<'a>(
    cluster: &'a Cluster,
    trust: &'a TrustFile,
    jurisdiction: Jurisdiction,
    index: u64,
) -> BoxFuture<'a, Result<OpenedLeaf, AuditError>> {
    Box::pin(async move {
        let trust = trust.trusted(jurisdiction, AuditError::NotTrusted)?;
        let source = Source { cluster, trust };
        let until = Instant::now() + PATIENCE;
        loop {
            let (_, leaves) = source.page(index, 1).await?;
            if let Some((_, leaf)) = leaves.into_iter().next() {
                return Ok(leaf);
            }
            if Instant::now() >= until {
                return Err(CheckpointError::Inclusion(index).into());
            }
            tokio::time::sleep(LOOK).await;
        }
    })
}

/// Reads pages of a log from the cluster and verifies them.
struct Source<'a> {
    cluster: &'a Cluster,
    trust: &'a JurisdictionTrust,
}

impl Source<'_> {
    /// Reads all leaves from index `from`, and verifies each under the checkpoint that came with
    /// it.
    async fn read(&self, from: u64) -> Result<(VerifiedLog, History), AuditError> {
        let mut history = History::default();
        let mut leaves: Vec<(u64, OpenedLeaf)> = Vec::new();
        let mut newest: Option<VerifiedCheckpoint> = None;
        let until = Instant::now() + PATIENCE;
        loop {
            let next = leaves.last().map_or(from, |(index, _)| index + 1);
            let (checkpoint, page) = self.page(next, PAGE).await?;
            history.see(&checkpoint)?;

            let progress = !page.is_empty();
            for (index, leaf) in page {
                history.push(&leaf);
                leaves.push((index, leaf));
            }

            let end = leaves.last().map_or(from, |(index, _)| index + 1);
            let checkpoint = newest
                .take()
                .filter(|seen| seen.size() >= checkpoint.size())
                .unwrap_or(checkpoint);
            if end >= checkpoint.size() {
                return Ok((VerifiedLog { checkpoint, leaves }, history));
            }

            // This node may be behind the one that answered before, so give it time to catch up.
            if !progress && Instant::now() >= until {
                let expected = next;
                let got = checkpoint.size();
                return Err(AuditError::Gap { expected, got });
            }
            if !progress {
                tokio::time::sleep(LOOK).await;
            }

            newest = Some(checkpoint);
        }
    }

    /// Reads and verifies one page. A new leader has no cosigned checkpoint at first, so this waits
    /// for one.
    async fn page(
        &self,
        from: u64,
        limit: u32,
    ) -> Result<(VerifiedCheckpoint, Vec<(u64, OpenedLeaf)>), AuditError> {
        let shard = ShardId::home(self.trust.jurisdiction);
        let message = ReadLog { shard, from, limit };
        let until = Instant::now() + PATIENCE;
        let (checkpoint, page) = loop {
            let page: LogPage = self
                .cluster
                .ask_shard(shard, calls::READ_LOG, &message)
                .await?;
            let note = page.checkpoint.as_deref();
            match VerifiedCheckpoint::verify(note, self.trust, crate::now(), MAX_CHECKPOINT_AGE) {
                Err(error) if error.may_pass_later() && Instant::now() < until => {
                    tokio::time::sleep(LOOK).await;
                }
                verified => break (verified?, page),
            }
        };

        let mut leaves = Vec::with_capacity(page.leaves.len());
        for (expected, proven) in (from..).zip(page.leaves) {
            let got = proven.index;
            if got != expected {
                return Err(AuditError::Gap { expected, got });
            }
            checkpoint.includes(&proven.leaf, got, &proven.proof)?;
            leaves.push((got, proven.leaf));
        }

        Ok((checkpoint, leaves))
    }
}
