//! Decides which queued records form the next block, and when.
//!
//! A block costs the cluster about as much processor time as a hundred records, whatever its size.
//! An idle edge therefore sends records at once, but while a block is in flight, a second small
//! block waits briefly for more records.

use std::time::Duration;

use bailiwick_types::limits::BLOCK_RECORDS;
use tokio::sync::{mpsc, watch};
use tokio::time::sleep;

use super::Job;

/// A block with this many records does not wait for more.
const ENOUGH_RECORDS: usize = 512;
/// How long a small block waits for the blocks in flight. Within one region they are stored sooner.
/// Over a longer distance, or if a lane is stuck, the lanes work in parallel after this pause.
const LINGER: Duration = Duration::from_millis(10);

/// The batches of records that wait for a lane to seal them. Each batch holds a semaphore permit
/// for every record, so at most [`super::QUEUED_RECORDS`] records are queued.
pub(super) struct Queue {
    receiver: mpsc::Receiver<Job>,
    /// The batches of the next block, and the number of their records.
    gathered: Vec<Job>,
    records: usize,
    /// A batch that does not fit in the next block.
    left: Option<Job>,
    /// Has one receiver for each block in flight.
    in_flight: watch::Sender<()>,
}

/// Counts a block as in flight until it is dropped.
pub(super) struct InFlight {
    _receiver: watch::Receiver<()>,
}

impl Queue {
    pub(super) fn new(receiver: mpsc::Receiver<Job>) -> Self {
        Self {
            receiver,
            gathered: Vec::new(),
            records: 0,
            left: None,
            in_flight: watch::Sender::new(()),
        }
    }

    /// Waits for queued batches of records, and returns as many as fit in one block. Returns `None`
    /// when the queue is closed and empty. If the call is cancelled, the batches stay queued.
    pub(super) async fn take(&mut self) -> Option<(Vec<Job>, InFlight)> {
        if self.gathered.is_empty() {
            let first = match self.left.take() {
                Some(job) => job,
                None => self.receiver.recv().await?,
            };
            self.gather(first);
        }
        let linger = sleep(LINGER);
        tokio::pin!(linger);
        while self.left.is_none() {
            let job = match self.receiver.try_recv() {
                Ok(job) => job,
                Err(_) if self.records >= ENOUGH_RECORDS => break,
                Err(_) => tokio::select! {
                    biased;
                    () = self.in_flight.closed() => break,
                    () = &mut linger => break,
                    Some(job) = self.receiver.recv() => job,
                },
            };
            self.gather(job);
        }
        self.records = 0;
        let in_flight = InFlight {
            _receiver: self.in_flight.subscribe(),
        };
        Some((std::mem::take(&mut self.gathered), in_flight))
    }

    /// Adds a batch to the next block, or keeps it for the block after that.
    fn gather(&mut self, job: Job) {
        let fits = self.gathered.first().is_none_or(|first| {
            self.records + job.records.len() <= BLOCK_RECORDS
                && job.pseudonym_version == first.pseudonym_version
        });
        if fits {
            self.records += job.records.len();
            self.gathered.push(job);
        } else {
            self.left = Some(job);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use bailiwick_envelope::record::{PhoneRecord, Plaintext};
    use bailiwick_threshold::RecordToSeal;
    use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
    use futures::FutureExt;
    use tokio::sync::{Semaphore, oneshot};
    use tokio::time::Instant;

    use super::*;
    use crate::records::claim::Claim;

    fn job(records: usize) -> Job {
        let record = |_| RecordToSeal {
            record: RecordId([1; 16]),
            subject: SubjectPseudonym([2; 16]),
            plaintext: Plaintext::Phone(PhoneRecord {
                digits: "33612345678".to_owned(),
                confirmed_at: Timestamp(0),
            }),
        };
        Job {
            records: (0..records).map(record).collect(),
            contents: Vec::new(),
            numbers: Vec::new(),
            identifiers: Vec::new(),
            pseudonym_version: 1,
            reply: oneshot::channel().0,
            claim: Claim::default(),
            _room: Arc::new(Semaphore::new(1))
                .try_acquire_owned()
                .expect("a permit"),
        }
    }

    /// Queues batches of the given sizes, and takes a block if one is ready without waiting.
    fn offer(
        (sender, queue): &mut (mpsc::Sender<Job>, Queue),
        sizes: &[usize],
    ) -> Option<(Vec<usize>, InFlight)> {
        for size in sizes {
            assert!(sender.try_send(job(*size)).is_ok());
        }
        let (jobs, in_flight) = queue.take().now_or_never()??;
        Some((
            jobs.iter().map(|job| job.records.len()).collect(),
            in_flight,
        ))
    }

    #[tokio::test]
    async fn a_small_block_waits_only_while_another_is_in_flight() {
        let (sender, receiver) = mpsc::channel(16);
        let mut ends = (sender, Queue::new(receiver));
        let (sizes, first) = offer(&mut ends, &[1]).expect("an idle edge does not wait");
        assert_eq!(sizes, [1]);
        assert!(offer(&mut ends, &[2]).is_none());
        assert!(offer(&mut ends, &[3]).is_none());
        drop(first);
        let (sizes, _second) = offer(&mut ends, &[]).expect("the first block is stored");
        assert_eq!(sizes, [2, 3]);

        // A large block does not wait, and never exceeds the limit.
        let (sizes, _) = offer(&mut ends, &[ENOUGH_RECORDS, BLOCK_RECORDS]).expect("large");
        assert_eq!(sizes, [ENOUGH_RECORDS]);
        let (sizes, _) = offer(&mut ends, &[]).expect("full");
        assert_eq!(sizes, [BLOCK_RECORDS]);

        // The second block is stuck, which delays the next one only briefly.
        assert!(offer(&mut ends, &[4]).is_none());
        let begun = Instant::now();
        let (jobs, _) = ends.1.take().await.expect("the queue is open");
        assert_eq!(jobs.len(), 1);
        assert!(begun.elapsed() >= LINGER);
    }
}
