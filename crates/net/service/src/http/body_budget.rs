//! Bounds the bytes of all bodies that a service is working on, so that many large calls at once
//! are refused instead of using up its memory.

use std::sync::atomic::{AtomicUsize, Ordering};

/// The smallest budget. A call's records take about twice its body's size while they are sealed.
const LEAST_BYTES: usize = 64 << 20;
/// The size above which a body may not use the last quarter of the budget, so that a shipper's
/// backlog does not hold up single records.
const LARGE_BYTES: usize = 1 << 20;

/// The bytes in progress of one HTTP API.
pub(super) struct BodyBudget {
    total: usize,
    used: AtomicUsize,
}

impl BodyBudget {
    /// Creates a budget that has room for three bodies of `largest_body` bytes at once.
    pub(super) fn new(largest_body: usize) -> Self {
        Self {
            total: largest_body.saturating_mul(4).max(LEAST_BYTES),
            used: AtomicUsize::new(0),
        }
    }

    /// Returns an empty share for a new call.
    pub(super) fn share(&self) -> Share<'_> {
        Share {
            budget: self,
            bytes: 0,
        }
    }
}

/// One call's part of the budget, which is free again once the share is dropped.
pub(super) struct Share<'a> {
    budget: &'a BodyBudget,
    bytes: usize,
}

impl Share<'_> {
    /// Changes the share to `bytes`, and returns whether there was room. Without room the share
    /// becomes empty, so that calls which arrive together cannot all be refused.
    pub(super) fn resize(&mut self, bytes: usize) -> bool {
        let BodyBudget { total, used } = self.budget;
        let reserved = if bytes > LARGE_BYTES { total / 4 } else { 0 };
        let mut fits = false;
        // The closure always returns a value, so the update cannot fail.
        let _ = used.try_update(Ordering::Relaxed, Ordering::Relaxed, |used| {
            let others = used - self.bytes;
            fits = bytes == 0 || others + bytes <= total - reserved;
            Some(if fits { others + bytes } else { others })
        });
        self.bytes = if fits { bytes } else { 0 };
        fits
    }
}

impl Drop for Share<'_> {
    fn drop(&mut self) {
        self.resize(0);
    }
}
