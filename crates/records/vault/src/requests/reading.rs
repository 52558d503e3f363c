//! Handles the calls that read one request, list requests, or search them by subject, order or
//! name.

use std::slice;

use bailiwick_api::Refusal;
use bailiwick_api::request::{
    FindNamed, FindRequests, ListRequests, ReadRequest, RequestList, RequestSummary,
};
use bailiwick_daemon::clock;
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_shard::query;
use bailiwick_types::limits::{SCOPE_LINES, TEXT_BYTES};
use bailiwick_types::{Identity, PeerRole, RequestId, RequestState, Role, ShardId, Slot};

use crate::Vault;
use crate::confirmation::readings::Selections;
use crate::queries::{MAX_LIST_ROWS, read_inline, wait_deadline};

/// The maximum number of requests returned by a query for those with a given subject, order or
/// name.
const MAX_FOUND: usize = 16;

impl Vault {
    pub(crate) async fn linearizable_request(
        &self,
        shard: ShardId,
        id: RequestId,
    ) -> Result<Option<RequestView>, Refusal> {
        self.query(shard, move |store| query::request(store, id, clock::now()))
            .await
    }

    /// Reads a request just after this vault has applied a command for it, so no quorum read is
    /// needed.
    pub(crate) async fn request_after_command(
        &self,
        shard: ShardId,
        id: RequestId,
    ) -> Result<RequestView, Refusal> {
        let view = self.leader_view(shard).await?;
        let request = read_inline(|| query::request(&view, id, clock::now()))?
            .ok_or(Refusal::NotFound(format!("request {id}")))?;
        self.confirm_empty_requests(shard, slice::from_ref(&request))
            .await
            .map_err(|_| Refusal::Unknown)?;
        Ok(request)
    }

    /// Works like [`Self::request_after_command`], for a request that has just been entered. A
    /// second voter confirms its selection even if that has records, because the clerk is told
    /// their number.
    pub(crate) async fn entered_request(
        &self,
        shard: ShardId,
        id: RequestId,
    ) -> Result<RequestView, Refusal> {
        let request = self.request_after_command(shard, id).await?;
        if request.selection.count > 0 {
            self.confirm_selections(shard, vec![id])
                .await
                .map_err(|_| Refusal::Unknown)?;
        }
        Ok(request)
    }

    /// Has a second voter confirm those of the requests that select no record. A letter about such
    /// a request needs no release, so no approver checks its selection.
    pub(crate) async fn confirm_empty_requests(
        &self,
        shard: ShardId,
        requests: &[RequestView],
    ) -> Result<(), Refusal> {
        let empty: Vec<RequestId> = requests
            .iter()
            .filter(|found| found.selection.count == 0 || found.state == RequestState::NoData)
            .map(|found| found.id)
            .collect();
        if empty.is_empty() {
            return Ok(());
        }
        self.confirm_selections(shard, empty).await
    }

    async fn confirm_selections(
        &self,
        shard: ShardId,
        requests: Vec<RequestId>,
    ) -> Result<(), Refusal> {
        let now = clock::now();
        self.confirm(shard, Selections { requests, now }).await?;
        Ok(())
    }

    pub(crate) async fn read_request(
        &self,
        peer: &Identity,
        message: ReadRequest,
    ) -> Result<RequestView, Refusal> {
        self.check_enrolled(peer, message.shard).await?;
        let until = wait_deadline(message.wait_ms);
        let mut applied = self.watch_shard(message.shard)?;
        loop {
            applied.borrow_and_update();
            let view = {
                let store = if peer.role.committee().is_some() {
                    self.leader_view(message.shard).await?
                } else {
                    self.linearizable_view(message.shard).await?
                };
                read_inline(|| query::request(&store, message.request, clock::now()))?
            };

            // A recipient sees its own requests, and does not learn whether others exist.
            let own = |view: &RequestView| {
                peer.role != PeerRole::Recipient || view.request.recipient.name == peer.id
            };
            let missing = Refusal::NotFound(format!("request {}", message.request));
            let view = view.filter(own).ok_or(missing)?;
            if Some(view.state) != message.unless
                || tokio::time::timeout_at(until, applied.changed())
                    .await
                    .is_err()
            {
                self.confirm_empty_requests(message.shard, slice::from_ref(&view))
                    .await?;
                return Ok(view);
            }
        }
    }

    /// Returns whether a jurisdiction is frozen.
    pub(crate) async fn read_freeze(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<bool, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, |store| {
            Ok(query::shard_info(store)?.is_none_or(|info| info.frozen.is_some()))
        })
        .await
    }

    pub(crate) async fn list_requests(
        &self,
        peer: &Identity,
        list: ListRequests,
    ) -> Result<RequestList, Refusal> {
        self.check_enrolled(peer, list.shard).await?;
        let limit = list.limit.min(MAX_LIST_ROWS) as usize;
        let now = clock::now();
        let recipient = (peer.role == PeerRole::Recipient).then(|| peer.id.clone());
        let (requests, more) = self
            .query(list.shard, move |store| {
                let mut after = list.after;

                // A caller continues after the last request that it got, so a recipient's page is
                // empty only at the end.
                loop {
                    let (mut page, more) =
                        query::requests(store, after, limit, list.open_only, now)?;
                    after = page.last().map(|found| found.id);
                    if let Some(recipient) = &recipient {
                        page.retain(|found| found.request.recipient.name == *recipient);
                    }
                    if !more || !page.is_empty() {
                        return Ok((page, more));
                    }
                }
            })
            .await?;
        self.confirm_empty_requests(list.shard, &requests).await?;

        Ok(RequestList {
            requests: requests.iter().map(request_summary).collect(),
            more,
        })
    }

    /// Finds the requests about given subjects or for a given order, so that intake services and
    /// reviewers can see who else has asked.
    pub(crate) async fn find_requests(
        &self,
        peer: &Identity,
        find: FindRequests,
    ) -> Result<RequestList, Refusal> {
        self.check_enrolled(peer, find.shard).await?;
        if find.subjects.len() > SCOPE_LINES {
            return Err(Refusal::Malformed(format!(
                "more than {SCOPE_LINES} subjects"
            )));
        }
        let now = clock::now();
        let (requests, more) = self
            .query(find.shard, move |store| {
                query::requests_about(store, &find.subjects, find.order, MAX_FOUND, now)
            })
            .await?;
        self.confirm_empty_requests(find.shard, &requests).await?;
        let requests = requests.iter().map(request_summary).collect();
        Ok(RequestList { requests, more })
    }

    /// Finds the requests that match a name which a person typed instead of a full id. A recipient
    /// finds only its own requests.
    pub(crate) async fn find_named(
        &self,
        peer: &Identity,
        find: FindNamed,
    ) -> Result<RequestList, Refusal> {
        self.check_enrolled(peer, find.shard).await?;
        if !(1..=TEXT_BYTES).contains(&find.name.len()) {
            return Err(Refusal::Malformed(format!(
                "a name must have 1 to {TEXT_BYTES} bytes"
            )));
        }

        let now = clock::now();
        let recipient = (peer.role == PeerRole::Recipient).then(|| peer.id.clone());
        let (requests, more) = self
            .query(find.shard, move |store| {
                query::requests_named(store, &find.name, recipient.as_ref(), MAX_FOUND, now)
            })
            .await?;
        self.confirm_empty_requests(find.shard, &requests).await?;

        let requests = requests.iter().map(request_summary).collect();
        Ok(RequestList { requests, more })
    }
}

/// Summarises a request for a listing.
fn request_summary(found: &RequestView) -> RequestSummary {
    let approvals = |role: Role| -> Vec<Slot> {
        found
            .decisions
            .iter()
            .map(|approval| &approval.statement)
            .filter(|statement| statement.role == role && statement.decision == Decision::Approve)
            .map(|statement| statement.slot)
            .collect()
    };

    RequestSummary {
        id: found.id,
        jurisdiction: found.request.jurisdiction,
        forum: found.request.forum,
        authority: found.request.authority.clone(),
        reference: found.request.reference.clone(),
        state: found.state,
        count: found.selection.count,
        not_after: found.request.not_after,
        workflow_approvals: approvals(Role::Workflow),
        legal_approvals: approvals(Role::LegalReview),
    }
}
