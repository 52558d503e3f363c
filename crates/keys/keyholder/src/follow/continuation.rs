//! Switches an approver to a new audit log that continues an old one. The approver's owners put the
//! new origin and the description of the old log's end into its trust file, and restart it. The
//! approver then signs the continuation automatically.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::log::SignContinuation;
use bailiwick_calls::calls;
use bailiwick_envelope::IdentityKey;
use bailiwick_release_checks::{AcceptedContinuation, JurisdictionTrust, PersistedFollower};
use bailiwick_types::RejectionCode;

use super::connections::LinkError;
use super::jurisdiction_follower::{FollowerError, tolerate_refusal};
use super::leader_connection::LeaderConnection;
use crate::keys::keystore::{Keystore, KeystoreError};

/// Loads the followed log from disk. If the trust file names a new log that continues it, returns
/// the new log instead, together with the continuation to sign until that log has begun.
///
/// # Errors
/// Fails if the stored log is damaged, or is not the log that the trust file describes.
pub(crate) fn load_followed_log(
    keystore: &Keystore,
    member: IdentityKey,
    trust: &JurisdictionTrust,
) -> anyhow::Result<(PersistedFollower, Option<AcceptedContinuation>)> {
    let jurisdiction = trust.jurisdiction();
    let persisted = PersistedFollower::load(|| {
        let follower = keystore.load_follower(jurisdiction, trust.origin())?;
        Ok::<_, KeystoreError>(follower.with_member(member))
    })?;
    let follower = persisted.follower();
    let began = follower.size() > 0 || follower.is_restarted() || trust.continuation().is_none();
    if began && follower.origin() == trust.origin() {
        return Ok((persisted, None));
    }

    let accepted = AcceptedContinuation::verify(trust, follower)?;
    tracing::warn!(jurisdiction = %jurisdiction, continuation = %accepted.continuation(), "agreed by the trust file");

    // The new follower need not be stored, because it can be derived from the state on disk at
    // every start.
    let follower = PersistedFollower::load(|| Ok::<_, KeystoreError>(accepted.follower().clone()))?;
    Ok((follower, Some(accepted)))
}

impl LeaderConnection<'_> {
    /// Signs the statement that the new audit log continues the old one, and sends it to the
    /// leader. Does nothing once the new log has leaves.
    pub(super) async fn sign_continuation(
        &self,
        continues: &mut Option<AcceptedContinuation>,
    ) -> Result<(), FollowerError> {
        let Some(accepted) = continues.as_ref() else {
            return Ok(());
        };
        if self.log().size() > 0 {
            *continues = None;
            return Ok(());
        }

        let keys = self.member.approver.keys.lock().await;
        let signed = keys.sign_continuation(&self.member.trust, accepted);
        drop(keys);

        // The approver's slot was checked when the follower was created, so signing should not
        // fail.
        let Ok(signature) = signed else { return Ok(()) };
        let message = SignContinuation {
            shard: self.member.shard,
            continuation: accepted.continuation().clone(),
            signature,
        };
        let posted = self
            .link
            .call(calls::SIGN_CONTINUATION, &message)
            .await
            .map(|Accepted| ());

        // Vaults that have just started need a few seconds to announce which commands they can
        // apply. Returning the error makes the follower try again.
        let too_early = matches!(
            &posted,
            Err(LinkError::Refused(Refusal::Rejected { code, .. }))
                if *code == RejectionCode::UpgradeFirst
        );
        if too_early {
            return Ok(posted?);
        }

        tolerate_refusal(self.member.shard, "the signature of a continuation", posted)
    }
}
