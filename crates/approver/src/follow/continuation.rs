//! How an approver begins to follow a log that goes on from another one: its people have put the new origin
//! and what is left of the old log into its trust file, and started it again. Nobody types a signature.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::log::SignContinuation;
use bailiwick_disclosure::{AcceptedContinuation, JurisdictionTrust, PersistedFollower};
use bailiwick_envelope::IdentityKey;
use bailiwick_transport::Operation;
use bailiwick_types::RejectionCode;

use super::connections::{Link, LinkError};
use super::jurisdiction_follower::{FollowerError, JurisdictionFollower, tolerate_refusal};
use crate::keys::keystore::{Keystore, KeystoreError};

/// The log as it was last persisted, or the one that goes on from it by the trust file, with what is to be
/// signed until that one has begun.
///
/// # Errors
/// When the persisted log is damaged, or is not the one that the trust file says.
pub(crate) fn followed(
    keystore: &Keystore,
    member: IdentityKey,
    trust: &JurisdictionTrust,
) -> anyhow::Result<(PersistedFollower, Option<AcceptedContinuation>)> {
    let of = trust.jurisdiction();
    let persisted = PersistedFollower::load(|| {
        let follower = keystore.follower(of, trust.origin())?;
        Ok::<_, KeystoreError>(follower.of_member(member))
    })?;
    let follower = persisted.follower();
    let began = follower.size() > 0 || follower.is_restarted() || trust.continuation().is_none();
    if began && follower.origin() == trust.origin() {
        return Ok((persisted, None));
    }
    let accepted = AcceptedContinuation::verify(trust, follower)?;
    tracing::warn!(jurisdiction = %of, continuation = %accepted.continuation(), "agreed by the trust file");
    // It follows from what is on disk, as often as it is asked for.
    let follower = PersistedFollower::load(|| Ok::<_, KeystoreError>(accepted.follower().clone()))?;
    Ok((follower, Some(accepted)))
}

impl JurisdictionFollower {
    /// Signs how the log goes on, until it has begun.
    pub(super) async fn sign_continuation(&mut self, link: &Link) -> Result<(), FollowerError> {
        let Some(accepted) = &self.continues else {
            return Ok(());
        };
        if self.log.follower().size() > 0 {
            self.continues = None;
            return Ok(());
        }
        let keys = self.approver.keys.lock().await;
        let signed = keys.sign_continuation(&self.trust, accepted);
        drop(keys);
        // The seat was checked when the follower was made.
        let Ok(signature) = signed else { return Ok(()) };
        let message = SignContinuation {
            shard: self.shard,
            continuation: accepted.continuation().clone(),
            signature,
        };
        let posted = link
            .call(Operation::SignContinuation, &message)
            .await
            .map(|Accepted| ());
        // Nodes that have just begun say within seconds what they apply: this is then asked again.
        let too_early = matches!(
            &posted,
            Err(LinkError::Refused(Refusal::Rejected { code, .. }))
                if *code == RejectionCode::UpgradeFirst
        );
        if too_early {
            return Ok(posted?);
        }
        tolerate_refusal(self.shard, "the signature of a continuation", posted)
    }
}
