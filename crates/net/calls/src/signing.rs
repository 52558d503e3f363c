//! Signs the commands that destroy or unlock data, and reads the root that lists their signers.
//!
//! A command is first sent without a signature, which is all that a jurisdiction without a root
//! needs. It is signed only if the vault asks for that.
//!
//! The refusal of the unsigned command costs a Raft entry. A client therefore remembers the groups
//! that have asked, and signs their endings and deletions at once.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::root::RootStatus;
use bailiwick_envelope::authorisation::{Action, Authorisation};
use bailiwick_types::{CommandKey, RejectionCode, ShardId};
use futures::TryFutureExt;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::calls::{self, SignedCall};
use crate::cluster::{CallFailure, Cluster, SendError};
use crate::lock;

/// How far this machine's clock may differ from the group's log time. Beyond this, a signed command
/// is dated with the log time instead of the local time.
const CLOCK_TOLERANCE: Duration = Duration::from_mins(5);

/// Reads a group's root, without verifying it.
///
/// # Errors
/// [`CallFailure`].
pub fn read_root(
    cluster: &Cluster,
    shard: ShardId,
) -> BoxFuture<'_, Result<RootStatus, CallFailure>> {
    cluster.ask_shard(shard, calls::READ_ROOT, &shard)
}

/// Records the caller's consent to the deletion of a group, and succeeds if it may now be deleted.
///
/// # Errors
/// A rejection with the code `consent-needed` means that the consent is recorded, but that a second
/// person or the end of the delay is still needed.
pub fn consent_to_deletion(
    cluster: &Cluster,
    shard: ShardId,
) -> BoxFuture<'_, Result<(), CallFailure>> {
    let message = (CommandKey(bailiwick_random::bytes()), shard);
    cluster.change_signed(
        shard,
        calls::CONSENT_TO_DELETION,
        message,
        Action::DeleteGroup,
    )
}

impl Cluster {
    /// Sends a command to a group's leader. If the group requires a signature, signs `action` with
    /// the key from [`Cluster::with_signing_key`].
    ///
    /// # Errors
    /// [`SendError`]. Without a key, the rejection has the code `signature-needed`.
    pub fn send_signed<'a, Request, Reply>(
        &'a self,
        shard: ShardId,
        call: SignedCall<Request, Reply>,
        request: Request,
        action: Action,
    ) -> BoxFuture<'a, Result<Reply, SendError>>
    where
        Request: Serialize + Send + 'a,
        Reply: DeserializeOwned + Send + 'a,
    {
        let reply = self.ask_signed(shard, call, request, action);
        Box::pin(reply.map_err(SendError::new))
    }

    /// Works like [`Cluster::send_signed`], but returns a [`CallFailure`].
    #[doc(hidden)]
    pub fn ask_signed<'a, Request, Reply>(
        &'a self,
        shard: ShardId,
        call: SignedCall<Request, Reply>,
        request: Request,
        action: Action,
    ) -> BoxFuture<'a, Result<Reply, CallFailure>>
    where
        Request: Serialize + Send + 'a,
        Reply: DeserializeOwned + Send + 'a,
    {
        Box::pin(async move {
            let mut message = request;
            if let Some(authorisation) = self.authorise_at_once(shard, &action) {
                let signed = (message, authorisation);
                let reply = self.ask_shard(shard, call.signed(), &signed);
                match reply.await {
                    Err(failure) if is_outdated(&failure) => {
                        lock(self.signing_origins()).remove(&shard);
                    }
                    result => return result,
                }

                message = signed.0;
            }

            let unsigned = self.ask_shard(shard, call.unsigned(), &message);
            let refused = match unsigned.await {
                Ok(reply) => return Ok(reply),
                Err(refused) => refused,
            };

            let authorisation = self.authorise(shard, action, refused).await?;
            let signed = self.ask_shard(shard, call.signed(), &(message, authorisation));
            signed.await
        })
    }

    /// Works like [`Cluster::ask_signed`], for a command whose reply has no data.
    #[doc(hidden)]
    pub fn change_signed<'a, Request: Serialize + Send + 'a>(
        &'a self,
        shard: ShardId,
        call: SignedCall<Request, Accepted>,
        request: Request,
        action: Action,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        Box::pin(
            self.ask_signed(shard, call, request, action)
                .map_ok(|Accepted| ()),
        )
    }

    /// Signs an ending or a deletion for a group that has asked for a signature before. Other
    /// commands are rare, and are signed only when a vault asks.
    fn authorise_at_once(&self, shard: ShardId, action: &Action) -> Option<Authorisation> {
        let is_frequent = matches!(
            action,
            Action::ReportEndings(..) | Action::KeepEndings(..) | Action::DeleteAccountAt { .. }
        );
        let key = self.signing_key().filter(|_| is_frequent)?;

        let origin = lock(self.signing_origins()).get(&shard).cloned()?;
        Some(Authorisation::sign(
            (origin.as_str(), shard),
            action,
            crate::now(),
            bailiwick_random::bytes(),
            key,
        ))
    }

    /// Signs a command that a vault has refused for lack of a signature. Returns the error
    /// `refused` unchanged if it has another cause, or if this client has no signing key.
    fn authorise(
        &self,
        shard: ShardId,
        action: Action,
        refused: CallFailure,
    ) -> BoxFuture<'_, Result<Authorisation, CallFailure>> {
        Box::pin(async move {
            let is_asked = refused.rejection_code() == Some(&RejectionCode::SignatureNeeded);
            let Some(key) = self.signing_key().filter(|_| is_asked) else {
                return Err(refused);
            };

            let RootStatus {
                origin, log_time, ..
            } = read_root(self, shard).await?;

            // A vault must not obtain a signature for another cluster that has the same signers.
            if !origin.starts_with(&format!("{}/", self.tls().identity().trust_domain)) {
                return Err(CallFailure::Refused(Refusal::Rejected {
                    code: RejectionCode::OtherLog,
                    message: format!("the vault asks for a signature for another log, {origin:?}"),
                }));
            }

            // A recall must also work after a wrong clock has moved the log time ahead.
            let mut at = crate::now();
            if at.since(log_time).max(log_time.since(at)) > CLOCK_TOLERANCE {
                tracing::warn!(%log_time, "signing with the log's time, which differs from this clock");
                at = log_time;
            } else {
                lock(self.signing_origins()).insert(shard, origin.clone());
            }

            let group = (origin.as_str(), shard);
            Ok(Authorisation::sign(
                group,
                &action,
                at,
                bailiwick_random::bytes(),
                key,
            ))
        })
    }
}

/// Returns whether a signature was refused because a restore has changed the log's origin, or
/// because the log's time has moved away from this clock. The command then had no effect.
fn is_outdated(failure: &CallFailure) -> bool {
    matches!(
        failure.rejection_code(),
        Some(RejectionCode::SignatureInvalid | RejectionCode::SignatureExpired)
    )
}
