//! Counts the calls that a node receives for comparisons and repairs, and lets some of them fail.

use std::sync::Mutex;

use bytes::Bytes;

/// The payloads of a node's `RaftDigest` calls. A test selects a kind of call by its first bytes.
#[derive(Default)]
pub struct RepairCalls {
    received: Mutex<Vec<Bytes>>,
    refused_prefix: Mutex<Option<Vec<u8>>>,
}

impl RepairCalls {
    /// Records a call, and returns whether the node may answer it.
    pub fn admit(&self, payload: &Bytes) -> bool {
        self.received.lock().unwrap().push(payload.clone());
        let refused = self.refused_prefix.lock().unwrap();
        refused
            .as_ref()
            .is_none_or(|prefix| !payload.starts_with(prefix))
    }

    pub fn refuse(&self, prefix: Option<&[u8]>) {
        *self.refused_prefix.lock().unwrap() = prefix.map(Vec::from);
    }

    pub fn count(&self, prefix: &[u8]) -> usize {
        let received = self.received.lock().unwrap();
        received
            .iter()
            .filter(|call| call.starts_with(prefix))
            .count()
    }
}
