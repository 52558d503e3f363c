//! Serves pages of the audit log to the cluster's participants. Each leaf comes with its content,
//! not only its hash, and with its inclusion proof under the latest cosigned checkpoint.

use std::collections::BTreeSet;

use bailiwick_api::Refusal;
use bailiwick_api::log::{LogPage, ReadLog};
use bailiwick_daemon::clock;
use bailiwick_envelope::evidence::ProvenLeaf;
use bailiwick_shard::query;
use bailiwick_storage::StoreView;
use bailiwick_types::store::StoreError;
use bailiwick_types::{Identity, Name, PeerRole, RejectionCode, RequestId};

use crate::Vault;
use crate::proposals::refuse_unless;
use crate::queries::{MAX_LIST_ROWS, proof_digests};

impl Vault {
    pub(crate) async fn read_log(
        &self,
        peer: &Identity,
        read: ReadLog,
    ) -> Result<LogPage, Refusal> {
        // A witness needs only sizes and Merkle roots. The content of leaves is for the cluster's
        // participants, and for the public once an order need no longer be kept secret.
        let takes_part = peer.role != PeerRole::Witness;
        refuse_unless(takes_part, RejectionCode::OpenedLeaves, || {
            "witnesses may not read opened leaves".to_owned()
        })?;
        self.check_enrolled(peer, read.shard).await?;
        self.check_leads(read.shard)?;

        let Some((size, note)) = self.cosigning(read.shard).cosigned() else {
            return Ok(LogPage {
                checkpoint: None,
                leaves: Vec::new(),
            });
        };

        let limit = u64::from(read.limit.min(MAX_LIST_ROWS)).min(size.saturating_sub(read.from));
        let recipient = (peer.role == PeerRole::Recipient).then(|| peer.id.clone());
        let leaves = self
            .query(read.shard, move |store| {
                let mut leaves = proven_leaves(store, read.from, limit, size)?;
                if let Some(recipient) = recipient {
                    keep_own(store, &recipient, &mut leaves)?;
                }
                Ok(leaves)
            })
            .await?;

        Ok(LogPage {
            checkpoint: Some(note),
            leaves,
        })
    }
}

fn proven_leaves(
    store: &StoreView,
    from: u64,
    limit: u64,
    size: u64,
) -> Result<Vec<ProvenLeaf>, StoreError> {
    let limit = query::leaves_per_message(store, from, limit as usize)?;
    let leaves = query::leaves(store, from, limit)?;
    let mut proven = Vec::with_capacity(leaves.len());
    for (index, leaf) in (from..).zip(leaves) {
        let proof = proof_digests(query::prove_inclusion(store, index, size)?);
        proven.push(ProvenLeaf { index, leaf, proof });
    }
    Ok(proven)
}

/// Removes all leaves that are not about the recipient's own requests.
fn keep_own(
    store: &StoreView,
    recipient: &Name,
    leaves: &mut Vec<ProvenLeaf>,
) -> Result<(), StoreError> {
    let now = clock::now();
    let of = |proven: &ProvenLeaf| proven.leaf.content.request();
    let mut own: BTreeSet<RequestId> = leaves.iter().filter_map(of).collect();
    for id in own.clone() {
        let request = query::request(store, id, now)?;
        if request.is_none_or(|found| found.request.recipient.name != *recipient) {
            own.remove(&id);
        }
    }
    leaves.retain(|proven| of(proven).is_some_and(|id| own.contains(&id)));
    Ok(())
}
