//! Does an edge's work inside the test process: it starts sessions, and seals and appends blocks.
//! Tests use it to seal under the keys of any day, and benchmarks to seal as fast as a cluster can
//! store.

use std::time::Duration;

use anyhow::{Context, ensure};
use bailiwick_api::blocks::{AppendBlocks, TaggedBlock};
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{OpenSession, ReadSession};
use bailiwick_casework::profile::pseudonym_key;
use bailiwick_client::certificates::read_certificates;
use bailiwick_client::{CallFailure, Cluster, calls};
use bailiwick_daemon::files::read_signing_key;
use bailiwick_devcluster::layout::{EDGE, INTAKE, OPERATOR, name};
use bailiwick_devcluster::stage::home;
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::certificate::VerifiedCertificate;
use bailiwick_envelope::session_state::SessionState;
use bailiwick_threshold::{RecordToSeal, Sealer, SessionParameters, open_session};
use bailiwick_transport::Procedure;
use bailiwick_types::limits::{SESSION_BLOCKS, SESSION_LIFETIME};
use bailiwick_types::{ShardId, Timestamp};

use crate::{Running, failed};

/// The timeout for the approvers to confirm a session. That is normally immediate, but takes a few
/// seconds on a busy machine.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(20);

/// A client that acts as the cluster's edge in its first jurisdiction.
pub struct ActingEdge {
    reach: Cluster,
    key: SigningKey,
    certificates: Vec<VerifiedCertificate>,
    pseudonym_version: u16,
}

impl ActingEdge {
    /// Loads the edge's key and all key certificates that exist at `now`, including those for
    /// future days.
    ///
    /// # Errors
    /// Fails if the cluster's folder or its key certificates cannot be read.
    pub async fn of(cluster: &Running, now: Timestamp) -> anyhow::Result<Self> {
        let stage = &cluster.stage;
        let trust = stage.profile(OPERATOR).map_err(failed)?.trust_file();
        let intake = stage.profile(INTAKE).map_err(failed)?;
        let reach = cluster.as_peer(cluster.tls(EDGE)?);
        let certificates = read_certificates(&reach, &trust.map_err(failed)?, home(), now).await?;
        Ok(Self {
            reach,
            key: read_signing_key(&stage.layout.key(EDGE))?,
            certificates,
            pseudonym_version: pseudonym_key(&intake, home()).map_err(failed)?.version,
        })
    }

    /// Starts a session under the keys for the time `now`, and waits until the approvers have
    /// confirmed their parts.
    ///
    /// # Errors
    /// Fails if no keys are certified for that time, or the cluster refuses.
    pub async fn open(&self, now: Timestamp) -> anyhow::Result<Session> {
        let (certificate, period) = self
            .certificates
            .iter()
            .rev()
            // Lasting keys take only phone numbers.
            .filter(|certificate| !certificate.body().is_lasting())
            .find_map(|certificate| Some((certificate, certificate.period_at(now)?)))
            .context("no keys are certified for then")?;

        let shard = ShardId::home(home());
        let parameters = SessionParameters {
            certificate,
            period,
            high_water: None,
            shard,
            edge: name(EDGE),
            edge_key: &self.key,
            now,
            lifetime: SESSION_LIFETIME,
            max_block: SESSION_BLOCKS,
        };

        let (header, sealer) = open_session(&mut rand::rng(), parameters)?;
        let message = OpenSession { shard, header };
        let _: Accepted = self
            .reach
            .call(Some(shard), Procedure::OpenSession, &message)
            .await?;

        let message = ReadSession {
            shard,
            sid: sealer.sid(),
            wait_ms: CONFIRM_TIMEOUT.as_millis() as u32,
        };
        let state: SessionState = self
            .reach
            .call_waiting(
                Some(shard),
                Procedure::SessionStatus,
                &message,
                CONFIRM_TIMEOUT,
            )
            .await?;
        ensure!(state == SessionState::Confirmed, "the session is {state:?}");

        Ok(Session {
            sealer,
            pseudonym_version: self.pseudonym_version,
        })
    }

    /// Appends a block, and returns once it is on the disks of a majority of vaults.
    ///
    /// # Errors
    /// Fails if the block is refused, the cluster does not answer, or one of its records was
    /// already stored.
    pub async fn append(&self, block: &AppendBlocks) -> anyhow::Result<()> {
        append_new(&self.reach, block).await
    }
}

/// Returns the call that stores one block whose records have no tags.
pub fn untagged(shard: ShardId, block: &SealedBlock) -> AppendBlocks {
    let contents = [0_u8; 4].repeat(block.records.len());
    let block = TaggedBlock::new(block.to_wire().into(), contents.into(), &[], &[]);
    AppendBlocks::new(shard, vec![block])
}

/// Appends blocks as the edge `reach`, and returns how many of their records were already stored.
///
/// # Errors
/// Fails if a block is refused, or the cluster does not answer.
pub async fn append(reach: &Cluster, message: &AppendBlocks) -> Result<usize, CallFailure> {
    let results = reach
        .send(message.shard, calls::APPEND_BLOCKS, message)
        .await?;
    results
        .into_iter()
        .map(|result| {
            let stored = result.map_err(CallFailure::Refused)?;
            Ok(stored.duplicates.len() + stored.conflicts.len())
        })
        .sum()
}

/// Appends blocks whose records must all be new.
///
/// # Errors
/// Fails as [`append`] does, and if a record was already stored.
pub async fn append_new(reach: &Cluster, message: &AppendBlocks) -> anyhow::Result<()> {
    ensure!(
        append(reach, message).await? == 0,
        "records were stored before"
    );
    Ok(())
}

/// An open session of an [`ActingEdge`].
pub struct Session {
    sealer: Sealer,
    pseudonym_version: u16,
}

impl Session {
    /// Returns whether the session can seal no more blocks.
    pub fn is_exhausted(&self, now: Timestamp) -> bool {
        self.sealer.is_exhausted(now)
    }

    /// Seals 1 to 4,096 records as the next block.
    ///
    /// # Errors
    /// Fails if the session has ended, or a record cannot be sealed.
    pub fn seal(
        &mut self,
        records: &[RecordToSeal],
        now: Timestamp,
    ) -> anyhow::Result<AppendBlocks> {
        let block = self.sealer.seal(records, self.pseudonym_version, now)?;
        Ok(untagged(ShardId::home(home()), &block))
    }
}
