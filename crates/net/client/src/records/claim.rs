//! Settles the race between a caller that gives up waiting and a lane that starts to seal its
//! records. Until a lane claims the records, the caller can withdraw them and be sure that nothing
//! was stored.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio::sync::oneshot::{Receiver, error::RecvError};
use tokio::time::timeout;

/// A flag that decides whether a lane seals a call's records or the caller withdraws them. The
/// first of the two to set it wins.
#[derive(Clone, Default)]
pub(crate) struct Claim(Arc<AtomicBool>);

impl Claim {
    /// Claims a call's records, to seal or to withdraw them. Returns false if they were already
    /// claimed.
    pub(crate) fn take(&self) -> bool {
        !self.0.swap(true, Ordering::AcqRel)
    }

    /// Returns whether a lane has started to seal the call's records, or the caller has withdrawn
    /// them.
    pub(crate) fn is_taken(&self) -> bool {
        self.0.load(Ordering::Acquire)
    }
}

/// Waits for a lane's answer. If no lane has claimed the records within `patience`, this withdraws
/// them and returns `None`.
///
/// # Errors
/// Returns an error if the lane stopped without answering.
pub(crate) async fn answered<T>(
    mut answer: Receiver<T>,
    claim: &Claim,
    patience: Duration,
) -> Result<Option<T>, RecvError> {
    if let Ok(answered) = timeout(patience, &mut answer).await {
        return answered.map(Some);
    }
    if claim.take() {
        Ok(None)
    } else {
        answer.await.map(Some)
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::oneshot;

    use super::*;

    const MOMENT: Duration = Duration::from_millis(10);

    /// Simulates all lanes being stuck while they wait for unavailable approvers.
    #[tokio::test]
    async fn unclaimed_records_are_withdrawn_after_the_timeout() {
        let (claim, (lane, answer)) = (Claim::default(), oneshot::channel::<u8>());
        assert_eq!(answered(answer, &claim, MOMENT).await, Ok(None));
        assert!(!claim.take(), "a lane would store them all the same");
        assert!(lane.is_closed());
    }

    #[tokio::test]
    async fn a_lane_that_has_begun_is_waited_for() {
        let (claim, (lane, answer)) = (Claim::default(), oneshot::channel());
        assert!(claim.take());
        let seal = async {
            tokio::time::sleep(MOMENT * 5).await;
            lane.send(7)
        };
        let (answer, sent) = tokio::join!(answered(answer, &claim, MOMENT), seal);
        assert_eq!((answer, sent), (Ok(Some(7)), Ok(())));
    }
}
