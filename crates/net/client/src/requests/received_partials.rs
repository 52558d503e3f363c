//! Opens the partials that a recipient has received. Each takes a few tenths of a millisecond of
//! X-Wing and Ed25519, so the partials of one reply are opened in parallel.

use std::sync::Arc;

use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::release::SealedPartial;
use bailiwick_threshold::{DecapsulationKey, VerifiedPartial, open_partial};
use bailiwick_types::{Role, Slot};
use tokio::task::JoinHandle;

/// The largest number of partials for which the calling thread decrypts half of them itself,
/// instead of using a second worker thread. It covers two quorums of 3, plus some duplicates.
const INLINE_OPEN_LIMIT: usize = 8;

/// A partial that has been received but not yet opened.
pub(crate) struct ReceivedPartial {
    pub(crate) sealed: SealedPartial,
    /// The keys that may have signed the partial. If the certificate's approver has been replaced,
    /// this includes its successor from the recipient's trust file.
    pub(crate) speakers: Vec<IdentityKey>,
}

impl ReceivedPartial {
    /// Returns the role and slot that the partial claims to be from.
    pub(crate) fn member(&self) -> (Role, Slot) {
        (self.sealed.place.role, self.sealed.place.slot)
    }

    fn open(&self, key: &DecapsulationKey) -> Option<VerifiedPartial> {
        let mut failure = None;
        for speaker in &self.speakers {
            match open_partial(key, &self.sealed, speaker) {
                Ok(partial) => return Some(partial),
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        if let Some(error) = failure {
            let (role, slot) = self.member();
            tracing::warn!(%role, %slot, %error, "malformed partial");
        }
        None
    }
}

/// Decrypts and verifies partials on two threads, keeping their order and dropping invalid ones. If
/// there are few, the calling thread is one of the two, which is faster than waking another thread.
pub(crate) async fn open_all(
    key: &Arc<DecapsulationKey>,
    mut arrived: Vec<ReceivedPartial>,
) -> Vec<VerifiedPartial> {
    let is_few = arrived.len() <= INLINE_OPEN_LIMIT;
    let rest = arrived.split_off(arrived.len() / 2);
    let opener = |part: Vec<ReceivedPartial>| {
        let key = key.clone();
        move || {
            part.iter()
                .filter_map(|partial| partial.open(&key))
                .collect::<Vec<_>>()
        }
    };

    let first = (!arrived.is_empty()).then(|| tokio::task::spawn_blocking(opener(arrived)));
    let rest = if is_few {
        opener(rest)()
    } else {
        join_partials(tokio::task::spawn_blocking(opener(rest))).await
    };

    let mut all = match first {
        Some(first) => join_partials(first).await,
        None => Vec::new(),
    };
    all.extend(rest);
    all
}

/// Waits for a thread's partials. A thread that panicked yields none, and has already reported the
/// panic.
async fn join_partials(thread: JoinHandle<Vec<VerifiedPartial>>) -> Vec<VerifiedPartial> {
    thread.await.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::SigningKey;
    use bailiwick_envelope::release::{PartialBody, PartialPlace};
    use bailiwick_threshold::seal_partial;
    use bailiwick_types::{KeyId, RequestId, SelectionId};

    use super::*;

    /// The order matters, because it decides which of two partials from the same slot counts.
    #[tokio::test]
    async fn partials_keep_their_order_and_invalid_ones_are_dropped() {
        let (key, public) = DecapsulationKey::generate(&mut bailiwick_random::rng());
        let member = SigningKey::from_bytes(&[1; 32]);
        let sealed = |chunk: u32| {
            let place = PartialPlace {
                request: RequestId([1; 32]),
                leaf_index: 1,
                kid: KeyId([1; 32]),
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                chunk,
            };
            let body = PartialBody {
                place,
                selection: SelectionId([1; 32]),
                roster: 0,
                records: Vec::new(),
            };
            seal_partial(&mut bailiwick_random::rng(), &public, &body, &member)
                .expect("an X-Wing key")
        };

        let mut arrived: Vec<ReceivedPartial> = (0..9)
            .map(|chunk| ReceivedPartial {
                sealed: sealed(chunk),
                speakers: vec![IdentityKey::of(&member)],
            })
            .collect();
        arrived[2].sealed.sealed[0] ^= 1;
        arrived[5].speakers = vec![IdentityKey::of(&SigningKey::from_bytes(&[2; 32]))];

        let key = Arc::new(key);
        let chunks: Vec<u32> = open_all(&key, arrived)
            .await
            .iter()
            .map(|partial| partial.place().chunk)
            .collect();
        assert_eq!(chunks, [0, 1, 3, 4, 6, 7, 8]);
        assert!(open_all(&key, Vec::new()).await.is_empty());
    }
}
