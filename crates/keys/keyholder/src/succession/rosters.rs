//! Replaces a member in the rosters of existing key certificates. It has the commands that an
//! operator runs on an approver's machine (`bailiwick roster offer|sign`), and the steps by which
//! the successor takes over the slot.
//!
//! ```text
//! offer   the successor stores and offers new keys for each certificate that still opens records
//! sign    every other member checks the update against its own trust file and log, and signs it
//! leaf    the successor sees its keys in the logged update, and starts using them
//! a day   once the update is in force, and was first seen a day ago, old sessions are
//!         re-supplied (`super::resupply`)
//! ```

use std::sync::Arc;

#[cfg(feature = "full")]
use anyhow::Context;
#[cfg(feature = "full")]
use bailiwick_daemon::data_lock::DataLock;
#[cfg(feature = "full")]
use bailiwick_daemon::files;
#[cfg(feature = "full")]
use bailiwick_envelope::certificate::{KeyCertificate, VerifiedCertificate};
#[cfg(feature = "full")]
use bailiwick_envelope::offer::{KeyOffer, ProposedUpdate};
use bailiwick_release_checks::{ApprovableRelease, Checks, KeptCapsules, StoredMaterial};
#[cfg(feature = "full")]
use bailiwick_release_checks::{DraftKeys, MemberKeys, TrustFile};
#[cfg(feature = "full")]
use bailiwick_types::{CertificateId, Digest};
use tokio::sync::{Notify, watch};

use super::resupply::{ChangedRosters, Resupplier};
use crate::Approver;
#[cfg(feature = "full")]
use crate::config::ApproverConfig;
use crate::follow::jurisdiction_follower::FollowerError;
use crate::follow::leader_connection::LeaderConnection;
use crate::follow::member::Member;
use crate::keys::certificates::Certificates;
#[cfg(feature = "full")]
use crate::keys::keystore::{Keystore, OfferPurpose};
#[cfg(feature = "full")]
use crate::own_trust;
use crate::release::checks::{StepError, refusal_error};

/// Reads the approver's trust file and identity key.
#[cfg(feature = "full")]
fn read_trust_and_identity(config: &ApproverConfig) -> anyhow::Result<(TrustFile, MemberKeys)> {
    let trust = own_trust::read_trust_file(config)?;
    let identity = files::read_signing_key(&config.identity_key)?;
    Ok((trust, MemberKeys::new(config.name.clone(), identity)))
}

/// Generates and stores keys for each of these certificates that the approver is not a member of,
/// and returns offers of the public keys. A second call offers the same keys. The approver must be
/// stopped.
///
/// # Errors
/// Fails on a problem with the configuration, the trust file, the keys or the disk. Keys that were
/// offered earlier are kept.
#[cfg(feature = "full")]
pub fn offer_keys(
    config: &ApproverConfig,
    certificates: &[VerifiedCertificate],
) -> anyhow::Result<Vec<KeyOffer>> {
    let (trust, keys) = read_trust_and_identity(config)?;
    files::create_private_folder(&config.data).context("cannot make the data folder")?;
    let _lock =
        DataLock::take(&config.data).context("cannot lock the data folder: stop the approver")?;
    let keystore = Keystore::open(&config.data, config.wrapping.as_ref())
        .context("cannot open the key store")?;

    let mut offers = Vec::new();
    for certificate in certificates {
        let body = certificate.body();
        let id = certificate.id();
        let jurisdiction = body.jurisdiction;
        let is_member = body
            .members()
            .any(|(_, member)| member.identity == keys.identity());
        if is_member || keystore.has_certificate(jurisdiction, id) {
            continue;
        }

        let trust = trust
            .jurisdiction(jurisdiction)
            .with_context(|| format!("the trust file has no jurisdiction {jurisdiction}"))?;

        let draft_keys = match keystore
            .read_draft_keys(jurisdiction, OfferPurpose::BySuccessor(id))?
        {
            Some(draft_keys) => draft_keys,
            None => {
                let fresh = DraftKeys::generate(&mut bailiwick_random::rng(), body.periods.len());
                keystore.keep_draft(jurisdiction, OfferPurpose::BySuccessor(id), &fresh)?;
                fresh
            }
        };
        offers.push(keys.offer(Digest(id.0), trust, &draft_keys)?);
    }

    Ok(offers)
}

/// Adds this approver's signature to a roster update, if the update agrees with its trust file and
/// its copy of the log. The approver may be running.
///
/// # Errors
/// Returns the reason why this approver does not sign.
#[cfg(feature = "full")]
pub fn sign_update(config: &ApproverConfig, proposed: &mut ProposedUpdate) -> anyhow::Result<()> {
    let (trust, keys) = read_trust_and_identity(config)?;
    let keystore = Keystore::open(&config.data, None).context("cannot open the key store")?;
    let id = proposed.signed.update.certificate;
    let certificate = find_certificate(config, &keystore, id)?;
    let jurisdiction = certificate.body.jurisdiction;
    let trust = trust
        .jurisdiction(jurisdiction)
        .with_context(|| format!("the trust file has no jurisdiction {jurisdiction}"))?;
    let certificate = trust.verify_certificate(certificate)?;

    let follower = keystore.load_follower(jurisdiction, trust.origin())?;
    let (roster, _) = follower.key_lifecycle().roster(&certificate);
    let signature = keys.sign_update(&roster, proposed, trust)?;
    let place = (signature.role, signature.slot);
    let signatures = &mut proposed.signed.signatures;
    signatures.retain(|existing| (existing.role, existing.slot) != place);
    signatures.push(signature);
    signatures.sort_by_key(|existing| (existing.role, existing.slot));

    Ok(())
}

#[cfg(feature = "full")]
fn find_certificate(
    config: &ApproverConfig,
    keystore: &Keystore,
    id: CertificateId,
) -> anyhow::Result<KeyCertificate> {
    for jurisdiction in &config.jurisdictions {
        if let Some(certificate) = keystore.read_certificate(*jurisdiction, id)? {
            return Ok(certificate);
        }
    }
    anyhow::bail!("this member holds no keys of certificate {id}: another member must sign")
}

/// Starts the re-supply tasks of one jurisdiction. They end when this is dropped.
pub(crate) struct ResupplyTasks {
    member: Arc<Member>,
    /// The channel that tells the re-supply tasks which key certificates have had a member
    /// replaced. The next two fields record the state last announced on it, and the number of
    /// partitions that have such a task.
    changed: watch::Sender<Arc<ChangedRosters>>,
    announced: Option<((usize, usize), usize)>,
    resupplied_partitions: u16,
    /// Notified when this approver has received its parts of old sessions from other members.
    resupply_done: Arc<Notify>,
}

impl ResupplyTasks {
    pub(crate) fn new(member: Arc<Member>) -> Self {
        Self {
            member,
            changed: watch::Sender::new(Arc::default()),
            announced: None,
            resupplied_partitions: 0,
            resupply_done: Arc::default(),
        }
    }

    /// Waits until this approver has received its parts of a key period from other members.
    pub(crate) async fn period_collected(&self) {
        self.resupply_done.notified().await;
    }

    /// Publishes the changed rosters to the re-supply tasks, and starts such a task for every
    /// partition that has none.
    pub(crate) async fn start_resupply(
        &mut self,
        connection: &mut LeaderConnection<'_>,
        certificates: &mut Certificates,
    ) -> Result<(), FollowerError> {
        let changed = connection
            .log()
            .key_lifecycle()
            .certificates_with_updates()
            .collect();
        certificates.fetch_unknown(connection, changed).await?;

        let follower = connection.log();
        let lifecycle = follower.key_lifecycle();
        let now = follower.log_time();
        let mark = Some((lifecycle.updates_at(now), certificates.verified().len()));
        if !certificates.are_keys_active()
            || lifecycle.certificates_with_updates().next().is_none()
            || (self.announced == mark
                && self.resupplied_partitions == follower.partitions().count())
        {
            return Ok(());
        }

        // Wait for a cosigned checkpoint, because a single voter could show an update that no
        // quorum has committed.
        let size = follower.size();
        let cosigned = connection.fresh_checkpoint()?;
        if cosigned.is_none_or(|cosigned| cosigned.size() != size) {
            return Ok(());
        }

        let seen = certificates.note_updates(lifecycle)?;
        let rosters = lifecycle
            .certificates_with_updates()
            .filter_map(|id| certificates.verified().get(&id))
            .filter(|certificate| {
                certificate
                    .body()
                    .periods
                    .iter()
                    .any(|period| now < period.erase_by)
            })
            .map(|certificate| lifecycle.roster(certificate).0)
            .collect();

        let changed = ChangedRosters {
            rosters,
            now,
            seen_updates: seen,
        };
        self.changed.send_replace(Arc::new(changed));

        let count = follower.partitions().count();
        for partition in self.resupplied_partitions..count {
            let resupplier = Resupplier {
                approver: self.member.approver.clone(),
                shard: self.member.partition_shard(partition),
                seat: self.member.seat,
                trust: self.member.trust.clone(),
                changed: self.changed.subscribe(),
                period_collected: self.resupply_done.clone(),
            };
            tokio::spawn(resupplier.run());
        }

        (self.announced, self.resupplied_partitions) = (mark, count);
        Ok(())
    }
}

impl Approver {
    /// Decrypts this approver's part of every session before a release is logged. For sessions
    /// sealed to a predecessor in the slot it uses the re-supplied parts, and returns `None` until
    /// it has them all.
    pub(crate) fn prepare_approvable(
        &self,
        checks: Checks,
        capsules: KeptCapsules,
    ) -> Result<Option<ApprovableRelease>, StepError> {
        let dealt = checks.dealt_to_another(&self.keys.blocking_lock());
        let sessions = dealt
            .iter()
            .map(|session| (session.shard, session.kid, session.sid));
        let parts = self
            .keystore
            .supplied_parts(sessions)
            .map_err(FollowerError::from)?;

        // Only the leader claims that a session cannot be re-supplied, so the approver keeps
        // waiting instead of refusing.
        if parts.len() < dealt.len() {
            return Ok(None);
        }

        let keys = self.keys.blocking_lock();
        let material = StoredMaterial { parts, capsules };
        let approvable = ApprovableRelease::with_stored_material(checks, material, &keys)
            .map_err(refusal_error)?;
        Ok(Some(approvable))
    }
}
