//! Takes a lock even if it is poisoned, so that one call's panic does not fail all later calls.
//!
//! This crate is internal. Use its functions only for data that a panic cannot leave half changed.

use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

/// Locks a mutex.
pub fn lock<T: ?Sized>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Takes a lock that other readers can share.
pub fn read_lock<T: ?Sized>(lock: &RwLock<T>) -> RwLockReadGuard<'_, T> {
    lock.read().unwrap_or_else(PoisonError::into_inner)
}

/// Takes a lock that keeps out all readers and other writers.
pub fn write_lock<T: ?Sized>(lock: &RwLock<T>) -> RwLockWriteGuard<'_, T> {
    lock.write().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;

    use super::*;

    #[test]
    fn a_poisoned_lock_still_has_its_data() {
        let mutex = Mutex::new(1);
        let shared = RwLock::new(2);
        let outcome = catch_unwind(|| {
            let _guards = (lock(&mutex), write_lock(&shared));
            panic!("a call fails while it holds both locks");
        });
        assert!(outcome.is_err() && mutex.is_poisoned() && shared.is_poisoned());

        *write_lock(&shared) += *lock(&mutex);
        assert_eq!(*read_lock(&shared), 3);
    }
}
