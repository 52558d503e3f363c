//! Handles the calls about a user's own rights: erasing their records, deleting their account, and
//! telling which records belong in the answer when they ask for their data.

use bailiwick_api::Refusal;
use bailiwick_api::account::{
    AccountDeletions, DeleteAccountAt, ReadAccountDeletions, ReadKeptByPolicy,
};
use bailiwick_api::hold::{EraseSubject, Erased};
use bailiwick_daemon::clock;
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_shard::{CommandBody, Feature, Outcome, Proof, query};
use bailiwick_types::{Name, Timestamp};

use crate::Vault;
use crate::proposals::{CallContext, unexpected_outcome};

impl Vault {
    pub(crate) async fn erase_subject(
        &self,
        call: &CallContext<'_>,
        message: EraseSubject,
        proof: Option<Proof>,
    ) -> Result<Erased, Refusal> {
        let EraseSubject { shard, subject, .. } = message;
        if shard.partition > 0 {
            // Until the home group has first told this partition which records to keep, the
            // partition refuses the erasure itself, with a clearer reason.
            let until = self
                .query(shard, |store| query::may_delete_until(store))
                .await?;
            if until.is_some() {
                self.confirm_notified(shard).await?;
            }
        }

        let body = CommandBody::EraseSubject { shard, subject }.with_proof(proof);
        match self.propose(call, shard, body).await? {
            Outcome::SubjectErased {
                at,
                erased,
                held,
                owed,
                salt,
                more,
            } => Ok(Erased {
                receipt: ErasureReceipt {
                    jurisdiction: shard.jurisdiction,
                    subject,
                    at,
                    erased,
                    held,
                    owed,
                    salt,
                },
                more,
            }),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Records an account's deletion, and returns the time until which the policy keeps records.
    /// Nothing is deleted yet, so a partition need not ask the home group about holds.
    pub(crate) async fn delete_account_at(
        &self,
        call: &CallContext<'_>,
        message: DeleteAccountAt,
        proof: Option<Proof>,
    ) -> Result<Option<Timestamp>, Refusal> {
        self.turn_on(message.shard, Feature::DeletionTimes).await?;
        let body = CommandBody::DeleteAccountAt {
            shard: message.shard,
            backend: message.backend,
            subject: message.subject,
            at: message.at,
            covers_stored: message.covers_stored,
        };
        match self
            .propose_repeatable(call, message.shard, body, proof)
            .await?
        {
            Outcome::AccountDeleted { kept_until } => Ok(kept_until),
            outcome => Err(unexpected_outcome(&outcome)),
        }
    }

    /// Returns when the accounts of a released request's records were deleted.
    pub(crate) async fn read_account_deletions(
        &self,
        recipient: &Name,
        message: ReadAccountDeletions,
    ) -> Result<Vec<AccountDeletions>, Refusal> {
        self.check_released(recipient, message.shard, message.request.id())
            .await?;
        let found = self
            .query(message.shard, move |store| {
                query::account_deletions(store, &message.request, &message.records)
            })
            .await?;
        let reply = |(earlier, own)| AccountDeletions::new(earlier, own);
        Ok(found.into_iter().map(reply).collect())
    }

    /// Returns which of a released request's records would also exist without holds and requests.
    pub(crate) async fn read_kept_by_policy(
        &self,
        recipient: &Name,
        message: ReadKeptByPolicy,
    ) -> Result<Vec<bool>, Refusal> {
        self.check_released(recipient, message.shard, message.request.id())
            .await?;
        let now = clock::now();
        self.query(message.shard, move |store| {
            query::kept_by_policy(store, &message.request, &message.records, now)
        })
        .await?
        .ok_or(Refusal::Unavailable)
    }
}
