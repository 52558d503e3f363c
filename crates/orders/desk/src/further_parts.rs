//! Makes the public report count each order once, however many jurisdictions the desk enters it in.

use std::time::Duration;

use bailiwick_casework::further_parts::{OrderPart, count_once};
use bailiwick_policy::order::OrderScope;

use crate::Desk;

/// How long an entry's reply waits. The work then goes on without it.
const REPLY_PATIENCE: Duration = Duration::from_secs(2);
/// The pause after the first failure, which doubles with each further one.
const FIRST_PAUSE: Duration = Duration::from_secs(30);
/// The number of repetitions. Their pauses add up to more than a day.
const REPETITIONS: u32 = 12;

impl Desk {
    /// Tells the further parts of a new part's order that they are such.
    pub(crate) async fn count_order_once(&self, part: OrderPart, ordered: Option<OrderScope>) {
        // The task must not keep a desk alive that has been reloaded or stopped.
        let cluster = self.cluster.clone();
        let jurisdictions: Vec<_> = self.custodies.keys().copied().collect();
        let policies: Vec<_> = self
            .policies
            .values()
            .map(|file| file.policy.clone())
            .collect();

        let counting = tokio::spawn(async move {
            let attempt = || {
                count_once(
                    &cluster,
                    &part,
                    ordered.as_ref(),
                    jurisdictions.clone(),
                    policies.iter().collect(),
                )
            };
            let mut result = attempt().await;
            for doublings in 0..REPETITIONS {
                if result.is_ok() {
                    return;
                }
                tokio::time::sleep(FIRST_PAUSE * (1 << doublings)).await;
                result = attempt().await;
            }

            if let Err(unreached) = result {
                tracing::warn!("{unreached}");
            }
        });
        let _ = tokio::time::timeout(REPLY_PATIENCE, counting).await;
    }
}
