//! Handles a request from approval to delivery. Approvers log their releases and send partials, and
//! the recipient fetches the partials and the ciphertexts. A recall or a freeze stops both.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::{
    AppendRelease, MemberAnswer, MemberAnswered, PAGE_RECORDS, Partials, ReadCiphertext,
    ReadEvidence, ReadPartials,
};
use bailiwick_api::order::ReadOrder;
use bailiwick_api::request::{AcknowledgeDelivery, Freeze, LogAnswer};
use bailiwick_api::search::{FindRecordPage, FindRecords, ReadPartGaps};
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::{Ciphertexts, FoundRecords};
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::search::SearchGap;
use bailiwick_shard::{CommandBody, MemberRefusal, Outcome, Proof, Rejection, query, view};
use bailiwick_types::limits::PARTIAL_CHUNK_RECORDS;
use bailiwick_types::store::ReadStore;
use bailiwick_types::{Identity, Name, RejectionCode, RequestId, Role, ShardId, Slot};
use tokio::time::Instant;

use super::spool::{Allowance, SpoolError};
use crate::Vault;
use crate::confirmation::readings::SearchGaps;
use crate::proposals::{CallContext, refuse_unless, shard_rejection, unexpected_outcome};
use crate::queries::{read_inline, read_records, wait_deadline};

/// The maximum total size of the partials in one answer. It is below the message limit, with room
/// for framing.
const PARTIALS_BYTES: usize = 3 << 20;
/// How often the partials that wait in memory for their recipients are checked for expiry.
const EXPIRY_PERIOD: Duration = Duration::from_mins(1);

impl Vault {
    pub(crate) async fn append_release(
        &self,
        call: &CallContext<'_>,
        message: AppendRelease,
    ) -> Result<MemberAnswered, Refusal> {
        let body = match message.answer {
            MemberAnswer::Release(intent) => {
                // Check the slot, because every approver sees the others' intents in the log, and
                // could replay them after a decision was taken back.
                self.check_seat(call.peer, message.shard, intent.role, intent.slot)
                    .await?;

                let body = CommandBody::RecordRelease { intent };

                // Use a random idempotency key, because the same intent needs a new leaf after a
                // decision was taken back. The shard detects real duplicates.
                return match self.propose_as(&call.peer.id, message.shard, body).await? {
                    Outcome::ReleaseLogged { leaf_index, .. } => Ok(MemberAnswered {
                        leaf_index: Some(leaf_index),
                    }),
                    outcome => Err(unexpected_outcome(&outcome)),
                };
            }
            MemberAnswer::RefuseSigned(refusal) => CommandBody::RecordRefusal { refusal },
            MemberAnswer::Refuse {
                request,
                role,
                slot,
                reason,
            } => unsigned_refusal(request, role, slot, reason),
        };

        self.propose(call, message.shard, body).await?;
        Ok(MemberAnswered { leaf_index: None })
    }

    /// Keeps a partial in memory for the recipient, if it comes from the approver in that slot and
    /// that approver's release is logged.
    pub(crate) async fn put_partial(
        &self,
        peer: &Identity,
        message: bailiwick_api::evidence::PutPartial,
    ) -> Result<Accepted, Refusal> {
        let place = message.partial.place;
        self.check_leads(message.shard)?;
        self.check_seat(peer, message.shard, place.role, place.slot)
            .await?;

        // No quorum read is needed here, because one is made before any partial is handed out.
        let read = self.leader_view(message.shard).await?;
        let (found, frozen) = read_inline(|| {
            let frozen = query::shard_info(&read)?.is_none_or(|info| info.frozen.is_some());
            let found = query::request(&read, place.request, clock::now())?;
            let quorum = query::release_quorum(&read, place.request)?;
            Ok((found.zip(quorum), frozen))
        })?;
        let (view, quorum) =
            found.ok_or(Refusal::NotFound(format!("request {}", place.request)))?;

        let logged = (place.role, place.slot, place.leaf_index);
        let is_logged =
            view.releases.contains(&logged) && peer.role.committee() == Some(place.role);
        refuse_unless(is_logged, RejectionCode::ReleaseNotLogged, || {
            "partial: its release is not in the log".to_owned()
        })?;

        let is_releasing = !frozen && !view.state.is_end();
        refuse_unless(is_releasing, RejectionCode::NotReleasing, || {
            "partial: the request was recalled, or the jurisdiction is frozen".to_owned()
        })?;

        let allowance = Allowance::of(view.selection.count as usize, quorum.periods);
        self.spool
            .put(message.partial, allowance, clock::now())
            .map_err(|error| match error {
                SpoolError::Full => Refusal::Overloaded,
                oversize => Refusal::Malformed(oversize.to_string()),
            })?;

        Ok(Accepted)
    }

    /// Serves a recipient that may not know extensions, and so gets no partials of a request that
    /// has any. It would otherwise put records into the answer that must be left out.
    pub(crate) async fn read_plain_partials(
        &self,
        recipient: &Name,
        read: ReadPartials,
    ) -> Result<Partials, Refusal> {
        let view = self
            .request_of_recipient(recipient, read.shard, read.request)
            .await?;
        let is_plain = !view.request.has_extensions();
        refuse_unless(is_plain, RejectionCode::NotReleasing, || {
            "this recipient is too old to write the answer to this request. Upgrade it, and open \
             the request again"
                .to_owned()
        })?;
        self.read_partials(recipient, read).await
    }

    pub(crate) async fn read_partials(
        &self,
        recipient: &Name,
        read: ReadPartials,
    ) -> Result<Partials, Refusal> {
        let (records, releasing) = {
            let view = self
                .request_of_recipient(recipient, read.shard, read.request)
                .await?;
            let is_alive = view.state.may_release() && clock::now() < view.request.not_after;
            let releasing = if is_alive { view.releases } else { Vec::new() };
            (view.selection.count, releasing)
        };

        self.check_leads(read.shard)?;
        let store = self.leader_view(read.shard).await?;
        let wanted = read_inline(|| query::release_quorum(&store, read.request))?
            .map_or([0; 2], |quorum| partials_needed(quorum, records));
        let until = wait_deadline(read.wait_ms);

        let mut changes = self.spool.changes();
        loop {
            changes.borrow_and_update();
            self.spool
                .wait_for_quorum(&read.request, read.known, wanted)
                .await;
            self.spool.expire(clock::now());

            let (partials, held) = self.spool.read(&read.request, read.known, PARTIALS_BYTES);

            // Check after the wait, because this process may have been suspended meanwhile. No
            // partials are handed out for a recalled request or during a freeze.
            let released =
                partials.is_empty() || self.may_release(read.shard, read.request).await?;
            if released && !partials.is_empty() {
                return Ok(Partials { partials, held });
            }

            let step = if released {
                until
            } else {
                until.min(Instant::now() + Duration::from_millis(200))
            };

            // Wait for a new partial, or until it is time to check again.
            let _ = tokio::time::timeout_at(step, changes.changed()).await;
            if Instant::now() >= until {
                let is_missing = |&(role, slot, _): &(Role, Slot, u64)| {
                    !self.spool.has_member(&read.request, (role, slot))
                };
                if releasing.iter().any(is_missing) {
                    // Some partials expired before the recipient came. Ask the approvers to resend
                    // them, which makes them repeat all checks.
                    self.cosigning(read.shard).ask_again(read.request);
                }

                let held = if released { held } else { read.known };
                let partials = Vec::new();
                return Ok(Partials { partials, held });
            }
        }
    }

    /// Periodically drops the partials that their recipients have not fetched in time, even if no
    /// other partial arrives. Never returns.
    pub(crate) async fn expire_partials(self: Arc<Self>) {
        loop {
            tokio::time::sleep(EXPIRY_PERIOD).await;
            self.spool.expire(clock::now());
        }
    }

    /// Returns a page of the records of a selection that is being released, with their search
    /// tokens and details. Only the request's recipient may read them.
    pub(crate) async fn read_whole_records(
        &self,
        recipient: &Name,
        read: ReadCiphertext,
    ) -> Result<Ciphertexts, Refusal> {
        if read.shard.partition > 0 {
            return self.read_part_ciphertext(recipient, read).await;
        }

        let count = self
            .request_of_recipient(recipient, read.shard, read.request)
            .await?
            .selection
            .count;
        let limit = read.limit.min(PAGE_RECORDS);
        let store = self.linearizable_view(read.shard).await?;
        check_not_frozen(&store)?;
        let page = read_records(count.min(limit), move || {
            query::whole_records(&store, read.request, read.from, limit)
        })
        .await?;
        let missing = Refusal::NotFound(format!("request {}", read.request));
        page.ok_or(missing)
    }

    /// Returns the headers of the sessions that stored a page of a selection that is being
    /// released. Only the request's recipient may read them.
    pub(crate) async fn read_session_headers(
        &self,
        recipient: &Name,
        read: ReadEvidence,
    ) -> Result<Vec<SessionHeader>, Refusal> {
        self.check_released(recipient, read.shard, read.request)
            .await?;
        let page = self
            .query(read.shard, move |store| {
                query::frozen_evidence(store, read.request, read.from, read.limit)
            })
            .await?;
        page.map(|evidence| evidence.sessions)
            .ok_or_else(|| Refusal::NotFound(format!("request {}", read.request)))
    }

    /// Returns a page of the records that match the tokens of a search that is being released. Only
    /// the search's recipient may ask.
    pub(crate) async fn find_record_page(
        &self,
        recipient: &Name,
        page: FindRecordPage,
    ) -> Result<FoundRecords, Refusal> {
        let FindRecords { shard, request, .. } = page.find;
        if shard.partition == 0 {
            self.request_of_recipient(recipient, shard, request).await?;
        } else {
            self.check_released(recipient, shard, request).await?;
        }
        let store = self.linearizable_view(shard).await?;
        check_not_frozen(&store)?;
        self.confirm(shard, page)
            .await?
            .ok_or(Refusal::NotFound(format!("search {request}")))
    }

    /// Describes the stored records that a search cannot cover. The answer names no subject.
    pub(crate) async fn read_search_gaps(
        &self,
        message: ReadOrder,
    ) -> Result<Vec<SearchGap>, Refusal> {
        let ReadOrder { shard, request } = message;
        let missing = || Refusal::NotFound(format!("search {request}"));
        let mut gaps = self
            .confirmed_query(shard, SearchGaps(request))
            .await?
            .ok_or_else(missing)?;

        let search = self
            .linearizable_request(shard, request)
            .await?
            .ok_or_else(missing)?
            .request;
        let partitions = self.layout(shard).await?.of_request(&search);
        for partition in partitions.into_iter().filter(|partition| *partition > 0) {
            let read = ReadPartGaps::new(ShardId { partition, ..shard }, search.clone());
            gaps.extend(
                self.call_group(read.shard, calls::READ_PART_GAPS, &read)
                    .await?,
            );
        }

        Ok(query::merge_gaps(gaps))
    }

    /// Tells the home group's leader which of this partition's records a search cannot cover.
    pub(crate) async fn read_part_gaps(
        &self,
        peer: &Identity,
        read: ReadPartGaps,
    ) -> Result<Vec<SearchGap>, Refusal> {
        self.check_home(peer, read.shard.jurisdiction)?;
        self.confirmed_query(read.shard, read).await
    }

    /// Returns a request if `recipient` is its recipient, and `NotFound` otherwise.
    async fn request_of_recipient(
        &self,
        recipient: &Name,
        shard: ShardId,
        id: RequestId,
    ) -> Result<RequestView, Refusal> {
        let missing = Refusal::NotFound(format!("request {id}"));
        // A request's recipient never changes, so this vault's own replica is enough if it has the
        // request.
        let applied = match self.local_view(shard) {
            Ok(store) => read_inline(|| query::request(&store, id, clock::now()))?,
            Err(_) => None,
        };
        let found = match applied {
            Some(found) => Some(found),
            None => self.linearizable_request(shard, id).await?,
        };
        let is_for_recipient = |found: &RequestView| found.request.recipient.name == *recipient;
        found.filter(is_for_recipient).ok_or(missing)
    }

    /// Returns whether a request may be released now. It must not have ended or been recalled, must
    /// not lack an approval that was taken back, and the jurisdiction must not be frozen.
    pub(crate) async fn may_release(&self, shard: ShardId, id: RequestId) -> Result<bool, Refusal> {
        let view = self.linearizable_view(shard).await?;
        read_inline(|| {
            let frozen = query::shard_info(&view)?.is_none_or(|info| info.frozen.is_some());
            let state = query::request_state(&view, id, clock::now())?;
            Ok(!frozen && state.is_some_and(|state| !state.is_end() && !state.is_pending()))
        })
    }

    pub(crate) async fn acknowledge_delivery(
        &self,
        call: &CallContext<'_>,
        message: AcknowledgeDelivery,
    ) -> Result<Accepted, Refusal> {
        let request = message.request;
        let count = message.count;
        let body = CommandBody::RecordDelivery { request, count };
        self.propose(call, message.shard, body).await?;
        self.spool.remove(&request);
        Ok(Accepted)
    }

    /// Logs the answer that a recipient is about to write to the authority.
    pub(crate) async fn log_answer(
        &self,
        call: &CallContext<'_>,
        message: LogAnswer,
    ) -> Result<Accepted, Refusal> {
        let request = message.request;
        let manifest = message.manifest;
        let body = CommandBody::LogAnswer { request, manifest };
        self.propose(call, message.shard, body).await?;
        Ok(Accepted)
    }

    pub(crate) async fn freeze(
        &self,
        call: &CallContext<'_>,
        message: Freeze,
        proof: Option<Proof>,
    ) -> Result<Accepted, Refusal> {
        let reason = message.reason;
        let body = if message.frozen {
            CommandBody::Freeze { reason }
        } else {
            CommandBody::Unfreeze.with_proof(proof)
        };
        self.propose(call, message.shard, body).await?;
        if !message.frozen
            && let Some(missing) = self
                .query(message.shard, |store| query::unfreeze_obstacle(store))
                .await?
        {
            return Err(shard_rejection(&missing.into()));
        }
        self.wait_for_partitions(message.shard).await
    }
}

/// Refuses to hand anything to a recipient during a freeze. The recipient may already have enough
/// shares to open it.
fn check_not_frozen(store: &dyn ReadStore) -> Result<(), Refusal> {
    match read_inline(|| query::shard_info(store))?.and_then(|info| info.frozen) {
        Some(_) => Err(shard_rejection(&Rejection::Frozen)),
        None => Ok(()),
    }
}

/// Builds the command for an unsigned refusal, which only the approver's TLS connection
/// authenticates.
fn unsigned_refusal(request: RequestId, role: Role, slot: Slot, reason: String) -> CommandBody {
    CommandBody::RefuseRelease {
        refusal: MemberRefusal {
            request,
            role,
            slot,
            reason,
        },
        signature: None,
    }
}

/// Returns how many partials from each committee are needed to open `records` records: a quorum for
/// each key period. Returns zeros if there are more records than fit into one partial, because the
/// vault then does not wait for a quorum.
fn partials_needed(quorum: view::ReleaseQuorum, records: u32) -> [usize; 2] {
    let is_one_chunk = records as usize <= PARTIAL_CHUNK_RECORDS;
    let periods = if is_one_chunk { quorum.periods } else { 0 };
    quorum.members.map(|members| usize::from(members) * periods)
}
