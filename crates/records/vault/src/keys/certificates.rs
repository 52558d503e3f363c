//! Handles the calls about key certificates. An operator starts a draft by calling for keys,
//! approvers offer their keys and sign, and edges and clients read the result. Every answer fits
//! into one message: callers that seal get only the newest certificates, and the full list is
//! paged.

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{
    CallForKeys, CallForKeysReply, CertificateDraft, CertificateList, Certificates,
    ListCertificates, LoggedCertificate, ReadCertificates,
};
use bailiwick_daemon::clock;
use bailiwick_envelope::Canonical;
use bailiwick_envelope::reserve::{AbsentMember, KeyReserve, ReserveSummary};
use bailiwick_shard::{CertificatePlan, CommandBody, Outcome, query, view};
use bailiwick_storage::StoreView;
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{CommandKey, Identity, ShardId, Timestamp};

use crate::Vault;
use crate::proposals::{CallContext, unexpected_outcome};
use crate::queries::proof_digests;

/// The maximum total size of the draft bodies in one answer. It leaves room for half a message of
/// certificates, plus one more certificate of 800 KiB.
const DRAFT_BYTES: usize = 1 << 20;

/// A query for the certificates that a caller may seal under at a given time.
type ChooseCertificates =
    fn(&dyn ReadStore, Timestamp) -> Result<Vec<view::CertificateView>, StoreError>;

impl Vault {
    pub(crate) async fn call_for_keys(
        &self,
        call: &CallContext<'_>,
        (message, absent): (CallForKeys, Vec<AbsentMember>),
    ) -> Result<CallForKeysReply, Refusal> {
        let plan = CertificatePlan {
            periods: message.certificate_periods(),
            workflow: message.workflow,
            legal_review: message.legal_review,
            not_before: message.not_before,
            not_after: message.not_after,
        };

        let body = if absent.is_empty() {
            CommandBody::CallForKeys(plan)
        } else {
            CommandBody::CallWithReserves(plan, absent)
        };

        match self.propose(call, message.shard, body).await? {
            Outcome::Drafted { draft } => Ok(CallForKeysReply { draft }),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    pub(crate) async fn reserve_keys(
        &self,
        peer: &Identity,
        (shard, reserve): (ShardId, KeyReserve),
    ) -> Result<Accepted, Refusal> {
        self.check_seat(peer, shard, reserve.role, reserve.member.slot)
            .await?;
        let body = CommandBody::ReserveKeys(Box::new(reserve));
        self.propose_as(&peer.id, shard, body).await?;
        Ok(Accepted)
    }

    pub(crate) async fn read_reserves(
        &self,
        peer: &Identity,
        shard: ShardId,
    ) -> Result<Vec<ReserveSummary>, Refusal> {
        self.check_enrolled(peer, shard).await?;
        self.query(shard, |store| query::reserves(store)).await
    }

    /// Returns the certificates that `choose` picks, and all drafts.
    pub(crate) async fn read_certificates(
        &self,
        read: ReadCertificates,
        choose: ChooseCertificates,
    ) -> Result<Certificates, Refusal> {
        self.check_leads(read.shard)?;
        let cosigned = self.cosigning(read.shard).cosigned();
        let size = cosigned.as_ref().map(|(size, _)| *size);
        let shard = read.shard;
        let now = clock::now();
        let (valid, drafts) = self
            .query(shard, move |store| {
                let mut valid = Vec::new();
                for found in choose(store, now)? {
                    valid.push(logged_certificate(store, found, size)?);
                }
                Ok((valid, fit_into_answer(drafts(store, shard)?)))
            })
            .await?;

        Ok(Certificates {
            valid,
            drafts,
            checkpoint: cosigned.map(|(_, note)| note),
        })
    }

    pub(crate) async fn list_certificates(
        &self,
        list: ListCertificates,
    ) -> Result<CertificateList, Refusal> {
        let ListCertificates { shard, after } = list;
        self.check_leads(shard)?;
        let cosigned = self.cosigning(shard).cosigned();
        let size = cosigned.as_ref().map(|(size, _)| *size);
        let (valid, last, more) = self
            .query(shard, move |store| {
                let (page, more) = query::certificate_page(store, after)?;
                let last = page.last().map_or(after, |(number, _)| *number);
                let valid = page
                    .into_iter()
                    .map(|(_, found)| logged_certificate(store, found, size))
                    .collect::<Result<_, _>>()?;
                Ok((valid, last, more))
            })
            .await?;

        Ok(CertificateList {
            valid,
            checkpoint: cosigned.map(|(_, note)| note),
            last,
            more,
        })
    }
}

/// Removes the bodies of draft key certificates that do not fit into the reply. Those drafts still
/// show which members have offered keys and signed.
fn fit_into_answer(mut drafts: Vec<CertificateDraft>) -> Vec<CertificateDraft> {
    let mut room = DRAFT_BYTES;
    for draft in &mut drafts {
        let length = draft.body.as_ref().map_or(0, |body| body.to_bytes().len());
        match room.checked_sub(length) {
            Some(left) => room = left,
            None => draft.body = None,
        }
    }
    drafts
}

/// Attaches to a certificate its inclusion proof in the tree of `size` leaves. The proof is empty
/// if that tree does not contain it.
fn logged_certificate(
    store: &StoreView,
    found: view::CertificateView,
    size: Option<u64>,
) -> Result<LoggedCertificate, StoreError> {
    let under = size.filter(|size| found.leaf_index < *size);
    let proof = match under {
        Some(size) => proof_digests(query::prove_inclusion(store, found.leaf_index, size)?),
        None => Vec::new(),
    };
    Ok(LoggedCertificate {
        certificate: found.certificate,
        leaf: found.leaf,
        leaf_index: found.leaf_index,
        proof,
    })
}

/// Reads the unfinished drafts, and converts them to the API's type.
pub(crate) fn drafts(
    store: &StoreView,
    shard: ShardId,
) -> Result<Vec<CertificateDraft>, StoreError> {
    Ok(query::drafts(store)?
        .into_iter()
        .map(|draft| certificate_draft(draft, shard))
        .collect())
}

fn certificate_draft(draft: view::DraftView, shard: ShardId) -> CertificateDraft {
    let call = CallForKeys {
        // A draft certificate stores only its periods and committees, and not the idempotency key
        // of the call that started it.
        key: CommandKey([0; 16]),
        shard,
        not_before: draft.plan.not_before,
        not_after: draft.plan.not_after,
        periods: draft
            .plan
            .periods
            .iter()
            .map(|p| (p.not_before, p.not_after, p.erase_by))
            .collect(),
        workflow: draft.plan.workflow,
        legal_review: draft.plan.legal_review,
    };

    CertificateDraft {
        draft: draft.draft,
        call,
        offered: draft.offered,
        body: draft.body,
        signed: draft.signed,
    }
}
