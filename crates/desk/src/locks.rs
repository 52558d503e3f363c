//! Locks a mutex, also after a thread has panicked while it held the lock.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Ignores poisoning, so that one call's panic does not make all later calls fail.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
