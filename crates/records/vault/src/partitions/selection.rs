//! Fixes ("freezes") a request's selection across partitions. The home group's leader asks each
//! partition that the scope touches to fix its part, and then logs all parts together.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::ReadCiphertext;
use bailiwick_api::partition::{
    CheckRelease, FreezePart, FrozenPart, Mirror, PartInputs, PartRules, ReadPart, ReadPartInputs,
};
use bailiwick_api::request::SubmitRequest;
use bailiwick_client::calls;
use bailiwick_daemon::clock;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::evidence::{Ciphertexts, PartPage};
use bailiwick_envelope::extensions::RequestExtensions;
use bailiwick_envelope::layout::Layout;
use bailiwick_envelope::partition::KeptScope;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::selection::Selection;
use bailiwick_shard::{CommandBody, Feature, FrozenParts, PartClaim, query};
use bailiwick_types::{
    Category, Digest, Identity, KeyId, Name, RejectionCode, RequestId, RequestState, ShardId,
};

use crate::Vault;
use crate::confirmation::readings::Part;
use crate::proposals::{CallContext, refuse_unless};
use crate::requests::submission::Enclosures;

/// The number of attempts to log a request, when other requests keep logging newer partition roots
/// first.
const MAX_SUBMISSIONS: usize = 5;

impl Vault {
    /// Accepts a request in a jurisdiction with several partitions. Each partition that the scope
    /// touches fixes its part of the selection. The partitions' roots, the request and the
    /// selection are then logged together.
    pub(crate) async fn submit_parts(
        &self,
        call: &CallContext<'_>,
        message: SubmitRequest,
        enclosures: Enclosures,
        layout: Layout,
    ) -> Result<RequestView, Refusal> {
        let shard = message.shard;
        let id = message.request.id();
        refuse_unless(shard.partition == 0, RejectionCode::NotHomeShard, || {
            format!("{shard} is not its jurisdiction's home shard")
        })?;
        self.check_leads(shard)?;
        self.check_enrolled(call.peer, shard).await?;

        let mut attempts = 0;
        loop {
            if self.linearizable_request(shard, id).await?.is_some() {
                return self.entered_request(shard, id).await;
            }

            attempts += 1;
            let parts = self
                .collect_parts(
                    shard,
                    &message.request,
                    enclosures.extensions.as_ref(),
                    layout,
                )
                .await?;

            let entered = self.enter_order(
                &call.peer.id,
                message.clone(),
                enclosures.clone(),
                Some(parts),
            );
            match entered.await {
                Ok(_) => return self.entered_request(shard, id).await,
                // Another request has logged a newer Merkle root of a partition's log in the
                // meantime, so ask the partitions for their portions of the selection again.
                Err(Refusal::Rejected { code, .. })
                    if code == RejectionCode::PartitionRoot && attempts < MAX_SUBMISSIONS => {}
                Err(refusal) => return Err(refusal),
            }
        }
    }

    /// Collects each partition's part of a request's selection, with the log roots that cover those
    /// parts.
    async fn collect_parts(
        &self,
        home: ShardId,
        request: &DisclosureRequest,
        extensions: Option<&RequestExtensions>,
        layout: Layout,
    ) -> Result<FrozenParts, Refusal> {
        let now = clock::now();
        let (known, spent) = self
            .query(home, move |store| {
                let spent = query::spent_periods(store, now)?;
                Ok((query::partition_sizes(store)?, spent))
            })
            .await?;
        let rules = extensions
            .filter(|list| !list.carry_rules().is_empty())
            .map(|list| PartRules::new(spent.clone(), list.clone()));

        let mut parts = Vec::new();
        let mut roots = Vec::new();
        let mut inputs = Vec::new();
        for partition in layout.of_request(request) {
            let known = known.get(&partition).copied().unwrap_or(0);
            let shard = ShardId { partition, ..home };

            // A partition that has just been added may not have heard of that yet.
            if partition >= layout.first() && known == 0 {
                self.mirror_to(shard, known).await?;
            }

            // A search leaves out every period whose keys are due, so it needs no list of them.
            if partition > 0 && request.purpose != Purpose::Search && rules.is_none() {
                self.freeze_readable_part(shard, request, &spent).await?;
            }

            let frozen = self
                .freeze_partition(shard, request, known, rules.clone())
                .await?;
            if partition > 0 {
                roots.extend(frozen.root);
            }

            inputs.extend(
                self.read_part_list(shard, request.id(), frozen.selection.count)
                    .await?,
            );
            parts.push(PartClaim {
                partition,
                selection: frozen.selection,
                leaf_index: frozen.leaf_index,
                kids: frozen.kids,
            });
        }

        Ok(FrozenParts {
            selection: Selection::of(request.id(), inputs),
            parts,
            roots,
        })
    }

    /// Makes one partition fix its part of a selection: by a command in the home group itself, or
    /// else by calling the partition's leader.
    async fn freeze_partition(
        &self,
        shard: ShardId,
        request: &DisclosureRequest,
        known: u64,
        rules: Option<PartRules>,
    ) -> Result<FrozenPart, Refusal> {
        let message = FreezePart {
            shard,
            request: request.clone(),
            known,
        };
        match (shard.partition, rules) {
            (0, rules) => self.freeze_own_part(message, rules).await,
            (_, None) => self.call_group(shard, calls::FREEZE_PART, &message).await,
            (_, Some(rules)) => {
                self.call_group(shard, calls::FREEZE_EXTENDED_PART, &(message, rules))
                    .await
            }
        }
    }

    /// Reads all entries of one partition's part of a selection, page by page.
    async fn read_part_list(
        &self,
        shard: ShardId,
        request: RequestId,
        count: u32,
    ) -> Result<Vec<(Digest, Category)>, Refusal> {
        let mut inputs: Vec<(Digest, Category)> = Vec::new();
        while (inputs.len() as u32) < count {
            let from = inputs.len() as u32;
            let page = match shard.partition {
                0 => {
                    self.query(shard, move |store| query::part_inputs(store, request, from))
                        .await?
                }
                _ => {
                    let message = ReadPartInputs {
                        shard,
                        request,
                        from,
                    };
                    let page: PartInputs = self
                        .call_group(shard, calls::READ_PART_INPUTS, &message)
                        .await?;
                    page.inputs
                }
            };

            if page.is_empty() {
                return Err(Refusal::Unavailable);
            }

            inputs.extend(page);
        }

        inputs.truncate(count as usize);
        Ok(inputs)
    }

    /// Handles the home group leader's call to fix this partition's part of a request's selection.
    pub(crate) async fn freeze_part(
        &self,
        peer: &Identity,
        message: FreezePart,
        rules: Option<PartRules>,
    ) -> Result<FrozenPart, Refusal> {
        self.check_region(peer, message.shard.jurisdiction)?;
        self.freeze_own_part(message, rules).await
    }

    /// Makes a partition fix its portion of a request's selection without the `spent` key periods.
    /// Those are periods that too few approvers could open, and only the home group knows them.
    /// Later reads of that portion return this version. Does nothing if `spent` is empty.
    async fn freeze_readable_part(
        &self,
        shard: ShardId,
        request: &DisclosureRequest,
        spent: &[KeyId],
    ) -> Result<(), Refusal> {
        if spent.is_empty() {
            return Ok(());
        }
        let kept = vec![kept_scope(request)];
        self.send_to_group(shard, Mirror::Keep(kept)).await?;
        let request = Box::new(request.clone());
        let spent = spent.to_vec();
        self.send_to_group(shard, Mirror::Freeze { request, spent })
            .await
    }

    /// Fixes this group's part of a selection. It first protects the records from deletion, because
    /// nothing else does so until the home group has the request.
    async fn freeze_own_part(
        &self,
        message: FreezePart,
        rules: Option<PartRules>,
    ) -> Result<FrozenPart, Refusal> {
        let shard = message.shard;
        let known = message.known;
        let id = message.request.id();

        if message.request.purpose == Purpose::Search {
            // A new or newly upgraded group adopts the version within seconds.
            let adopted = self
                .query(shard, |store| query::adopted_version(store))
                .await?;
            if !Feature::PartitionedSearches.is_in(adopted) {
                return Err(Refusal::Unavailable);
            }
        } else {
            let kept = vec![kept_scope(&message.request)];
            let body = CommandBody::KeepRecords { shard, kept };
            self.propose_own(shard, body).await?;
        }

        let request = Box::new(message.request);
        let body = match rules {
            None => CommandBody::FreezePart { request },
            Some(PartRules {
                spent, extensions, ..
            }) => CommandBody::FreezeExtendedPart {
                request,
                spent,
                extensions,
            },
        };

        self.propose_own(shard, body).await?;
        let (part, root) = self
            .query(shard, move |store| {
                let part = query::frozen_part(store, id)?;
                Ok((part, query::partition_root(store, known)?))
            })
            .await?;
        let part = part.ok_or(Refusal::NotFound(format!("a part of request {id}")))?;

        // The home group's replicas take the part from the command, and cannot check it.
        self.confirm(shard, Part(id)).await?;
        Ok(FrozenPart {
            selection: part.selection,
            leaf_index: part.leaf_index,
            kids: part.kids,
            root,
        })
    }

    /// Returns a page of the entries in this partition's part of a selection, for the home group's
    /// leader.
    pub(crate) async fn read_part_inputs(
        &self,
        peer: &Identity,
        read: ReadPartInputs,
    ) -> Result<PartInputs, Refusal> {
        self.check_region(peer, read.shard.jurisdiction)?;
        let inputs = self
            .query(read.shard, move |store| {
                query::part_inputs(store, read.request, read.from)
            })
            .await?;
        Ok(PartInputs { inputs })
    }

    /// Returns a page of this partition's part of a selection, for an approver.
    pub(crate) async fn read_part(
        &self,
        peer: &Identity,
        read: ReadPart,
    ) -> Result<PartPage, Refusal> {
        self.check_enrolled(peer, read.shard).await?;
        self.query(read.shard, move |store| {
            query::part_page(store, read.request, read.from, read.limit, read.size)
        })
        .await?
        .ok_or(Refusal::NotFound(format!(
            "a part of request {}",
            read.request
        )))
    }

    /// Returns ciphertexts from this partition's part of a selection, after the home group has
    /// confirmed that the caller is the request's recipient.
    pub(crate) async fn read_part_ciphertext(
        &self,
        recipient: &Name,
        read: ReadCiphertext,
    ) -> Result<Ciphertexts, Refusal> {
        let home = ShardId::home(read.shard.jurisdiction);
        let check = CheckRelease {
            shard: home,
            request: read.request,
            recipient: recipient.clone(),
        };
        let _: Accepted = self.call_group(home, calls::CHECK_RELEASE, &check).await?;
        self.query(read.shard, move |store| {
            query::part_records(store, read.request, read.from, read.limit)
        })
        .await?
        .ok_or(Refusal::NotFound(format!("request {}", read.request)))
    }

    /// Checks that a request's ciphertexts may be given to a recipient now. The leader of another
    /// partition asks this, because only the home group has the request.
    pub(crate) async fn check_release(
        &self,
        peer: &Identity,
        message: CheckRelease,
    ) -> Result<Accepted, Refusal> {
        self.check_region(peer, message.shard.jurisdiction)?;
        self.check_recipient_may_read(message).await
    }

    /// Refuses unless the request names this recipient and is being released.
    pub(crate) async fn check_recipient_may_read(
        &self,
        message: CheckRelease,
    ) -> Result<Accepted, Refusal> {
        let shard = message.shard;
        let id = message.request;
        let may_have = self
            .linearizable_request(shard, id)
            .await?
            .is_some_and(|found| {
                let stands = found.state == RequestState::Releasing || found.state.is_disclosed();
                stands && found.request.recipient.name == message.recipient
            });
        if may_have && self.may_release(shard, id).await? {
            Ok(Accepted)
        } else {
            Err(Refusal::NotFound(format!("request {id}")))
        }
    }
}

/// Returns the scope of the records that must be kept for a request before it is in the log.
fn kept_scope(request: &DisclosureRequest) -> KeptScope {
    KeptScope {
        id: Digest(request.id().0),
        scope: request.scope.clone(),
    }
}
