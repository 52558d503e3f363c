//! Erasure of everything about one subject, but for what a hold or a request keeps.

use bailiwick_api::Refusal;
use bailiwick_api::hold::{EraseSubject, Erased};
use bailiwick_envelope::preservation::ErasureReceipt;
use bailiwick_shard::{CommandBody, Outcome, query};

use crate::Vault;
use crate::proposals::{CallContext, unexpected_outcome};

impl Vault {
    pub(crate) async fn erase_subject(
        &self,
        call: &CallContext<'_>,
        message: EraseSubject,
    ) -> Result<Erased, Refusal> {
        let EraseSubject { shard, subject, .. } = message;
        if shard.partition > 0 {
            // Before its first notice the group refuses by itself, and says why.
            let until = self
                .query(shard, |store| query::may_delete_until(store))
                .await?;
            if until.is_some() {
                self.confirm_notified(shard).await?;
            }
        }
        let body = CommandBody::EraseSubject { shard, subject };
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
}
