//! The state of a store's last commit, from which later states can be computed again in memory.

use bailiwick_types::store::{StoreError, WriteStore};

use super::RecordStore;
use crate::store_view::{SharedLayer, StoreView, Transaction};

/// A store as of one commit. It needs little memory, but keeps that commit's files on disk.
#[derive(Debug)]
pub struct DurableState(StoreView);

impl DurableState {
    /// Returns a view of the state.
    pub fn view(&self) -> &StoreView {
        &self.0
    }

    /// Returns a view of the state after `change`. The store itself does not change.
    ///
    /// # Errors
    /// Returns the error from `change`. Also fails if a read has found damage meanwhile, because
    /// `change` may have ignored that.
    pub fn with_writes(
        &self,
        change: impl FnOnce(&mut dyn WriteStore) -> Result<(), StoreError>,
    ) -> Result<StoreView, StoreError> {
        let layer = SharedLayer::default();
        let view_at = |sequence| StoreView {
            sequence,
            layers: vec![layer.clone()],
            base: self.0.base.clone(),
            _store: self.0._store.clone(),
        };
        let mut transaction = Transaction::new(view_at(0));
        self.0.base.damage().guard(|| change(&mut transaction))?;
        Ok(view_at(transaction.commit()))
    }
}

impl RecordStore {
    /// Returns the state of the last commit, without the writes that are only in memory.
    pub fn durable_state(&self) -> DurableState {
        DurableState(StoreView {
            sequence: 0,
            layers: Vec::new(),
            base: self.inner.base(),
            _store: self.inner.clone(),
        })
    }
}
