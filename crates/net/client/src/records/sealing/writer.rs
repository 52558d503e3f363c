//! The task that writes to one group. It seals everything that waits, sends the blocks of both its
//! lanes as one Raft entry, and answers the callers. Further records gather in the meantime.

use std::sync::Arc;

use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};
use tokio::time::Instant;

use super::gathering::{Delivery, Inbox, Pace};
use super::lane::Lane;
use super::opening::LaneState;
use crate::records::blocks::append_blocks;

/// Starts a group's writer, with the state of its ordinary and its lasting lane. When the last
/// inbox is dropped, the writer finishes the queued records and stops.
pub(super) fn start(states: [Arc<LaneState>; 2]) -> Inbox {
    let (deliveries, receiver) = unbounded_channel();
    let pace = Arc::<Pace>::default();
    tokio::spawn(run(states.map(Lane::new), receiver, pace.clone()));
    Inbox { deliveries, pace }
}

async fn run(mut lanes: [Lane; 2], mut deliveries: UnboundedReceiver<Delivery>, pace: Arc<Pace>) {
    let mut arrived: Vec<Delivery> = Vec::new();
    let mut is_open = true;
    loop {
        let begun_at = Instant::now();
        for delivery in &mut arrived {
            for job in delivery.jobs.drain(..) {
                lanes[usize::from(job.is_lasting)].queue(job);
            }
        }

        let answered_at = write(&mut lanes).await;
        for delivery in arrived.drain(..) {
            // No task waits for the jobs of a call that has bypassed the waves.
            let _ = delivery.done.send(answered_at.unwrap_or(begun_at));
        }

        match answered_at {
            Some(answered_at) => pace.stored_in(answered_at - begun_at),
            None if !is_open && lanes.iter().all(Lane::is_empty) => return,
            None => {
                let [ordinary, lasting] = &mut lanes;
                tokio::select! {
                    delivery = deliveries.recv(), if is_open => {
                        is_open = delivery.is_some();
                        arrived.extend(delivery);
                    }
                    () = ordinary.session_changes() => {}
                    () = lasting.session_changes() => {}
                }
            }
        }

        arrived.extend(std::iter::from_fn(|| deliveries.try_recv().ok()));
    }
}

/// Stores one block of each lane that has records and a session. A lane that waits for its session
/// does not hold up the other. Returns the time of the group's answer, or `None` if nothing was
/// sent.
async fn write(lanes: &mut [Lane; 2]) -> Option<Instant> {
    let mut blocks = Vec::new();
    for lane in lanes {
        if let Some(block) = lane.seal_next().await {
            blocks.push((lane, block));
        }
    }
    let state = blocks.first()?.0.state();
    let sent: Vec<_> = blocks.iter().map(|(_, block)| block.bytes()).collect();
    let results = append_blocks(&state.cluster, state.shard, &sent).await;
    let answered_at = Instant::now();
    for ((lane, block), result) in blocks.into_iter().zip(results) {
        lane.settle(block, result, answered_at).await;
    }
    Some(answered_at)
}
