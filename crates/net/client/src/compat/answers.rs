//! Fallbacks for the calls with which a recipient prepares an answer.

use std::time::Duration;

use bailiwick_api::evidence::{ReadCiphertext, ReadEvidence};
use bailiwick_api::numbers::{ReadNumberLinks, ReadNumberSpans};
use bailiwick_api::order::ReadOrder;
use bailiwick_api::request::ReadRequest;
use bailiwick_api::search::FindRecordPage;
use bailiwick_envelope::ending::DoubtfulEnding;
use bailiwick_envelope::evidence::{Ciphertexts, FoundRecords};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::numbers::{NumberLink, NumberSpan, StoredEnd};
use bailiwick_envelope::search::SearchGap;
use bailiwick_envelope::theft::DeclaredTheft;
use bailiwick_types::{Digest, Jurisdiction, RequestId, ShardId};
use futures::future::BoxFuture;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::empty_if_too_old;
use crate::calls::{self, Call};
use crate::cluster::{CallFailure, Cluster, SendError};
use crate::recipient::log_answer;

/// Whether a jurisdiction is frozen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FreezeState {
    /// The jurisdiction is frozen.
    Frozen,
    /// The jurisdiction is not frozen.
    NotFrozen,
    /// The jurisdiction's leader runs a release that does not tell a recipient about a freeze.
    LeaderTooOld,
}

/// Asks, as the recipient of `request`, whether its jurisdiction is frozen.
///
/// # Errors
/// [`CallFailure`].
pub fn read_freeze(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
) -> BoxFuture<'_, Result<FreezeState, CallFailure>> {
    Box::pin(async move {
        let shard = ShardId::home(jurisdiction);
        match send_to_leader(cluster, shard, request, calls::READ_FREEZE, &shard).await {
            Ok(true) => Ok(FreezeState::Frozen),
            Ok(false) => Ok(FreezeState::NotFrozen),
            Err(SendError::TooOld(_)) => Ok(FreezeState::LeaderTooOld),
            Err(error) => Err(error.into()),
        }
    })
}

/// Logs an answer like [`log_answer`]. Returns `false` if nothing was logged because a vault is too
/// old to read such a leaf.
///
/// # Errors
/// [`CallFailure`].
pub fn try_log_answer(
    cluster: &Cluster,
    jurisdiction: Jurisdiction,
    request: RequestId,
    manifest: Digest,
) -> BoxFuture<'_, Result<bool, CallFailure>> {
    Box::pin(async move {
        match log_answer(cluster, jurisdiction, request, manifest).await {
            Err(CallFailure::Refused(refusal)) if calls::LOG_ANSWER.is_too_old(&refusal) => {
                Ok(false)
            }
            logged => logged.map(|()| true),
        }
    })
}

/// Lists the stored records that a search cannot cover. A leader of an earlier release lists none.
pub(crate) async fn read_search_gaps(
    cluster: &Cluster,
    message: &ReadOrder,
) -> Result<Vec<SearchGap>, CallFailure> {
    let ReadOrder { shard, request } = *message;
    empty_if_too_old(
        send_to_leader(cluster, shard, request, calls::READ_SEARCH_GAPS, message).await,
    )
}

/// Reads the time spans of phone numbers. None are stored until all vaults support them.
pub(crate) async fn read_number_spans(
    cluster: &Cluster,
    message: &ReadNumberSpans,
) -> Result<Vec<Option<NumberSpan>>, CallFailure> {
    empty_if_too_old(
        cluster
            .send(message.shard, calls::READ_NUMBER_SPANS, message)
            .await,
    )
}

/// Reads when the ends of phone numbers were stored. A vault of an earlier release does not say.
pub(crate) async fn read_number_ends(
    cluster: &Cluster,
    message: &ReadNumberSpans,
) -> Result<Vec<Vec<StoredEnd>>, CallFailure> {
    let call = calls::READ_NUMBER_ENDS;
    empty_if_too_old(cluster.send(message.shard, call, message).await)
}

/// Reads the links between phone records. None are stored until all vaults support them.
pub(crate) async fn read_number_links(
    cluster: &Cluster,
    message: &ReadNumberLinks,
) -> Result<Vec<NumberLink>, CallFailure> {
    let call = calls::READ_NUMBER_LINKS;
    empty_if_too_old(cluster.send(message.shard, call, message).await)
}

/// Reads a request's doubtful endings. None are known until all vaults support them.
pub(crate) async fn read_doubtful_endings(
    cluster: &Cluster,
    message: &ReadOrder,
) -> Result<Vec<DoubtfulEnding>, CallFailure> {
    let call = calls::READ_DOUBTFUL_ENDINGS;
    empty_if_too_old(cluster.send(message.shard, call, message).await)
}

/// Reads the session headers of a page of a selection. A vault of an earlier release gives none.
pub(crate) async fn read_session_headers(
    cluster: &Cluster,
    message: &ReadEvidence,
) -> Result<Vec<SessionHeader>, CallFailure> {
    let call = calls::READ_SESSION_HEADERS;
    empty_if_too_old(cluster.send(message.shard, call, message).await)
}

/// Reads the declared thefts. A group with a vault of an earlier release has none.
pub(crate) async fn read_thefts(
    cluster: &Cluster,
    shard: ShardId,
) -> Result<Vec<DeclaredTheft>, CallFailure> {
    empty_if_too_old(cluster.send(shard, calls::READ_THEFTS, &shard).await)
}

/// Reads a page of a selection's records with their details. A vault of an earlier release stores
/// no details, and gives the ciphertexts alone.
pub(crate) async fn read_whole_records(
    cluster: &Cluster,
    message: &ReadCiphertext,
) -> Result<Ciphertexts, CallFailure> {
    let shard = message.shard;
    match cluster
        .send(shard, calls::READ_WHOLE_RECORDS, message)
        .await
    {
        Err(SendError::TooOld(_)) => {
            cluster
                .ask_shard(shard, calls::READ_CIPHERTEXT, message)
                .await
        }
        page => Ok(page?),
    }
}

/// Reads a page of the records that a search has found. A vault of an earlier release has only the
/// first page, so any later one is empty and says that there are more.
pub(crate) async fn find_record_page(
    cluster: &Cluster,
    message: &FindRecordPage,
) -> Result<FoundRecords, CallFailure> {
    let shard = message.find.shard;
    match cluster.send(shard, calls::FIND_RECORD_PAGE, message).await {
        Err(SendError::TooOld(_)) if message.skip > 0 => Ok(FoundRecords {
            records: Vec::new(),
            more: true,
        }),
        Err(SendError::TooOld(_)) => {
            cluster
                .ask_shard(shard, calls::FIND_RECORDS, &message.find)
                .await
        }
        page => Ok(page?),
    }
}

/// Works like [`Cluster::send`], but returns [`SendError::TooOld`] only if the leader is too old.
///
/// An old follower refuses an unknown operation instead of naming its leader. So this finds the
/// leader by reading `request`, which only a leader answers in every release, and asks it directly.
async fn send_to_leader<Request: Serialize, Reply: DeserializeOwned>(
    cluster: &Cluster,
    shard: ShardId,
    request: RequestId,
    call: Call<Request, Reply>,
    message: &Request,
) -> Result<Reply, SendError> {
    match cluster.send(shard, call, message).await {
        Err(SendError::TooOld(_)) => {}
        result => return result,
    }
    let address = leader_address(cluster, shard, request)
        .await
        .map_err(SendError::Failed)?;
    cluster.send_to_member(shard, &address, call, message).await
}

/// Returns the address of the vault that answers a read of `request`.
async fn leader_address(
    cluster: &Cluster,
    shard: ShardId,
    request: RequestId,
) -> Result<String, CallFailure> {
    let read = ReadRequest {
        shard,
        request,
        unless: None,
        wait_ms: 0,
    };
    let (leader, _) = cluster
        .ask_with_name(shard, calls::READ_REQUEST, &read, Duration::ZERO)
        .await?;

    let nodes = cluster.describe().await?.nodes;
    match nodes.into_iter().find(|node| node.name == leader) {
        Some(node) => Ok(node.address),
        None => Err(CallFailure::Deadline {
            outcome_unknown: false,
            last: format!("the leader {leader} is not in the directory"),
        }),
    }
}
