//! Sends the typed calls of [`crate::calls`].
//!
//! The public methods return a [`SendError`]. The hidden ones are for the client library's
//! functions, which return a [`CallFailure`] to their own callers.

use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_types::{Name, RejectionCode, ShardId};
use futures::TryFutureExt;
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{ATTEMPT_TIMEOUT, CallFailure, Cluster, decode_reply, encode_request};
use crate::calls::{Call, VaultRefusal};

/// Why a typed call failed.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum SendError {
    /// A vault runs a release that does not support the call, and nothing was done. That vault need
    /// not be the group's leader. The text is that of the vault's refusal.
    #[error("a vault is too old for this call: {0} does not exist")]
    TooOld(String),
    /// The requested item does not exist. The text names it.
    #[error("refused: {0} does not exist")]
    NotFound(String),
    /// The call failed for another reason.
    #[error(transparent)]
    Failed(CallFailure),
}

impl SendError {
    /// Sorts a failure by what it means.
    #[doc(hidden)]
    pub fn new(failure: CallFailure) -> Self {
        let CallFailure::Refused(refusal) = &failure else {
            return Self::Failed(failure);
        };
        match VaultRefusal::from(refusal) {
            VaultRefusal::TooOld { lacking } => Self::TooOld(lacking),
            VaultRefusal::NotFound(item) => Self::NotFound(item),
            _ => Self::Failed(failure),
        }
    }

    /// Returns the rejection's code, or `None` if the failure is not a rejection.
    pub fn rejection_code(&self) -> Option<&RejectionCode> {
        match self {
            Self::Failed(failure) => failure.rejection_code(),
            Self::TooOld(_) | Self::NotFound(_) => None,
        }
    }
}

impl From<SendError> for CallFailure {
    fn from(error: SendError) -> Self {
        match error {
            SendError::TooOld(text) | SendError::NotFound(text) => {
                Self::Refused(Refusal::NotFound(text))
            }
            SendError::Failed(failure) => failure,
        }
    }
}

impl Cluster {
    /// Sends a call to the leader of a shard's group, or of the directory for `None`, and retries
    /// it until the deadline.
    ///
    /// # Errors
    /// [`SendError`].
    pub fn send<'a, Request: Serialize + 'a, Reply: DeserializeOwned + 'a>(
        &'a self,
        shard: impl Into<Option<ShardId>>,
        call: Call<Request, Reply>,
        request: &Request,
    ) -> BoxFuture<'a, Result<Reply, SendError>> {
        let reply = self.ask_shard(shard, call, request);
        Box::pin(reply.map_err(SendError::new))
    }

    /// Sends a call to one node by its address, once.
    ///
    /// # Errors
    /// [`SendError`].
    pub fn send_to_node<'a, Request: Serialize + 'a, Reply: DeserializeOwned + 'a>(
        &'a self,
        address: &'a str,
        call: Call<Request, Reply>,
        request: &Request,
    ) -> BoxFuture<'a, Result<Reply, SendError>> {
        self.send_to_node_within(address, call, request, ATTEMPT_TIMEOUT)
    }

    /// Works like [`Cluster::send_to_node`], but with a custom deadline.
    ///
    /// # Errors
    /// [`SendError`].
    pub fn send_to_node_within<'a, Request: Serialize + 'a, Reply: DeserializeOwned + 'a>(
        &'a self,
        address: &'a str,
        call: Call<Request, Reply>,
        request: &Request,
        deadline: Duration,
    ) -> BoxFuture<'a, Result<Reply, SendError>> {
        let procedure = call.procedure();
        let payload = encode_request(procedure, request);
        let reply = async move {
            let reply = self
                .call_node_bytes(address, procedure, payload?, deadline)
                .await?;
            decode_reply(procedure, &reply)
        };
        Box::pin(reply.map_err(SendError::new))
    }

    /// Works like [`Cluster::send`], but returns a [`CallFailure`].
    #[doc(hidden)]
    pub fn ask_shard<'a, Request: Serialize, Reply: DeserializeOwned + 'a>(
        &'a self,
        shard: impl Into<Option<ShardId>>,
        call: Call<Request, Reply>,
        request: &Request,
    ) -> BoxFuture<'a, Result<Reply, CallFailure>> {
        let shard = shard.into();
        let procedure = call.procedure();
        let payload = encode_request(procedure, request);
        Box::pin(async move {
            let (_, reply) = self
                .call_bytes(shard, procedure, payload?, Duration::ZERO)
                .await?;
            decode_reply(procedure, &reply)
        })
    }

    /// Works like [`Cluster::ask_shard`], for a command whose reply has no data.
    #[doc(hidden)]
    pub fn change_shard<'a, Request: Serialize>(
        &'a self,
        shard: impl Into<Option<ShardId>>,
        call: Call<Request, Accepted>,
        request: &Request,
    ) -> BoxFuture<'a, Result<(), CallFailure>> {
        Box::pin(self.ask_shard(shard, call, request).map_ok(|Accepted| ()))
    }

    /// Works like [`Cluster::ask_shard`], but allows extra time for a request that asks the vault
    /// to wait up to `wait`. It also returns the name in that vault's certificate, which callers
    /// need to check the answer against a different vault.
    #[doc(hidden)]
    pub async fn ask_with_name<Request: Serialize, Reply: DeserializeOwned>(
        &self,
        shard: impl Into<Option<ShardId>>,
        call: Call<Request, Reply>,
        request: &Request,
        wait: Duration,
    ) -> Result<(Name, Reply), CallFailure> {
        let procedure = call.procedure();
        let payload = encode_request(procedure, request)?;
        let (vault, reply) = self
            .call_bytes(shard.into(), procedure, payload, wait)
            .await?;
        Ok((vault, decode_reply(procedure, &reply)?))
    }
}
