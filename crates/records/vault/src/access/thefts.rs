//! Handles the declaration that a backend or an edge has been stolen.

use std::collections::BTreeSet;
use std::sync::{Mutex, MutexGuard};

use bailiwick_api::Refusal;
use bailiwick_api::cluster::Accepted;
use bailiwick_daemon::clock;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft, TheftDeclaration, TheftPreview};
use bailiwick_locks::lock;
use bailiwick_shard::{CommandBody, Proof, query};
use bailiwick_types::{Name, ShardId};

use crate::Vault;
use crate::proposals::CallContext;

/// The most backends that a vault remembers.
const KNOWN_BACKENDS: usize = 1024;

/// The backends that edges have reported since this vault started. They only help an operator to
/// notice a misspelt name.
#[derive(Default)]
pub(crate) struct KnownBackends(Mutex<BTreeSet<Name>>);

impl KnownBackends {
    fn lock(&self) -> MutexGuard<'_, BTreeSet<Name>> {
        lock(&self.0)
    }
}

impl Vault {
    /// Records an operator's declaration, and returns whether two operators have now made it.
    pub(crate) async fn declare_theft(
        &self,
        call: &CallContext<'_>,
        (shard, theft): (ShardId, Theft),
        proof: Option<Proof>,
    ) -> Result<bool, Refusal> {
        let body = CommandBody::DeclareTheft(theft.clone());
        self.propose_repeatable(call, shard, body, proof).await?;
        tracing::warn!(by = %call.peer, group = %shard, %theft, "an operator declared a theft");
        let declared = self.read_thefts(shard).await?;
        Ok(declared.iter().any(|known| known.theft == theft))
    }

    pub(crate) async fn read_thefts(&self, shard: ShardId) -> Result<Vec<DeclaredTheft>, Refusal> {
        self.query(shard, |store| query::thefts(store)).await
    }

    pub(crate) async fn read_theft_declarations(
        &self,
        shard: ShardId,
    ) -> Result<Vec<TheftDeclaration>, Refusal> {
        self.query(shard, |store| query::theft_declarations(store))
            .await
    }

    pub(crate) fn report_backends(
        &self,
        (shard, names): (ShardId, Vec<Name>),
    ) -> Result<Accepted, Refusal> {
        self.check_leads(shard)?;
        let mut known = self.backends.lock();
        for name in names {
            if known.len() < KNOWN_BACKENDS {
                known.insert(name);
            }
        }
        Ok(Accepted)
    }

    pub(crate) async fn preview_theft(
        &self,
        (shard, theft): (ShardId, Theft),
    ) -> Result<TheftPreview, Refusal> {
        self.check_leads(shard)?;
        let is_backend = theft.sender == Sender::Backend;
        let now = clock::now();
        let mut preview = self
            .query(shard, move |store| query::preview_theft(store, &theft, now))
            .await?;
        if is_backend {
            preview
                .known_names
                .extend(self.backends.lock().iter().cloned());
        }
        Ok(preview)
    }
}
