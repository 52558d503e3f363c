//! A cluster whose calls another process makes. A console has no certificate, so it reaches the
//! vaults through its key holder, which decides which calls it passes on.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_transport::Procedure;
use bailiwick_types::{Name, ShardId, codec};
use bytes::Bytes;
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};

use crate::cluster::{CallFailure, Cluster};

/// A function that has another process make a call, with that process's retries and deadline.
pub type Proxy = Arc<dyn Fn(ProxiedCall) -> BoxFuture<'static, ProxiedReply> + Send + Sync>;

/// A call to the leader of a group.
#[derive(Clone, Serialize, Deserialize)]
pub struct ProxiedCall {
    /// The group's shard, or `None` for the directory.
    pub shard: Option<ShardId>,
    /// The procedure's code.
    pub procedure: u16,
    /// The encoded request.
    pub payload: Bytes,
}

/// The outcome of a [`ProxiedCall`].
#[derive(Clone, Serialize, Deserialize)]
pub enum ProxiedReply {
    /// The name of the party that answered, and the encoded reply.
    Answered(Name, Bytes),
    /// The cluster refused the call.
    Refused(Refusal),
    /// The proxy or the cluster does not let this caller make the call.
    NotAuthorised,
    /// No answer arrived in time.
    Unanswered {
        /// Whether the call may have been carried out.
        outcome_unknown: bool,
        /// The error of the last attempt.
        last: String,
    },
    /// The request or the reply is malformed.
    Malformed,
}

impl From<CallFailure> for ProxiedReply {
    fn from(failure: CallFailure) -> Self {
        match failure {
            CallFailure::Refused(refusal) => Self::Refused(refusal),
            CallFailure::NotAuthorised(_) => Self::NotAuthorised,
            CallFailure::Deadline {
                outcome_unknown,
                last,
            } => Self::Unanswered {
                outcome_unknown,
                last,
            },
            CallFailure::Malformed(_) => Self::Malformed,
        }
    }
}

/// Creates a client that sends its calls to `proxy`. It calls only leaders, and has no TLS
/// identity.
pub fn cluster(proxy: Proxy, deadline: Duration) -> Cluster {
    Cluster::with_proxy(proxy, deadline)
}

/// Makes a call for another process. The cluster's description is returned without its vaults.
pub async fn forward(cluster: &Cluster, call: ProxiedCall) -> ProxiedReply {
    let answered = match Procedure::from_code(call.procedure) {
        None => return ProxiedReply::Malformed,
        Some(Procedure::Directory) => describe(cluster).await,
        Some(procedure) => {
            let wait = Duration::ZERO;
            cluster
                .call_bytes(call.shard, procedure, call.payload, wait)
                .await
        }
    };
    answered.map_or_else(ProxiedReply::from, |(name, reply)| {
        ProxiedReply::Answered(name, reply)
    })
}

async fn describe(cluster: &Cluster) -> Result<(Name, Bytes), CallFailure> {
    let mut description = cluster.describe().await?;
    description.nodes.clear();
    let reply =
        codec::encode(&description).map_err(|_| CallFailure::Malformed(Procedure::Directory))?;
    Ok((cluster.tls().identity().id.clone(), reply.into()))
}

pub(crate) async fn call(
    proxy: &Proxy,
    shard: Option<ShardId>,
    procedure: Procedure,
    payload: Bytes,
) -> Result<(Name, Bytes), CallFailure> {
    let call = ProxiedCall {
        shard,
        procedure: procedure.code(),
        payload,
    };
    match proxy(call).await {
        ProxiedReply::Answered(name, reply) => Ok((name, reply)),
        ProxiedReply::Refused(refusal) => Err(CallFailure::Refused(refusal)),
        ProxiedReply::NotAuthorised => Err(CallFailure::NotAuthorised(procedure)),
        ProxiedReply::Unanswered {
            outcome_unknown,
            last,
        } => Err(CallFailure::Deadline {
            outcome_unknown,
            last,
        }),
        ProxiedReply::Malformed => Err(CallFailure::Malformed(procedure)),
    }
}
