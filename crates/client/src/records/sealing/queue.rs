//! Decides which queued records form the next block. A small block waits for its round (see the
//! `rounds` module).

use bailiwick_types::limits::BLOCK_RECORDS;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::Job;
use super::rounds::{InFlight, Pace, Rounds};

/// A block with this many records does not wait for more.
const ENOUGH_RECORDS: usize = 256;

/// The batches of records that wait for a lane to seal them. Each batch holds a semaphore permit
/// for every record, so at most [`super::QUEUED_RECORDS`] records are queued.
pub(super) struct Queue {
    receiver: mpsc::Receiver<Job>,
    /// The batches of the next block, and the number of their records.
    gathered: Vec<Job>,
    records: usize,
    /// A batch that does not fit in the next block.
    left: Option<Job>,
    pace: Pace,
}

impl Queue {
    pub(super) fn new(receiver: mpsc::Receiver<Job>, rounds: Rounds) -> Self {
        Self {
            receiver,
            gathered: Vec::new(),
            records: 0,
            left: None,
            pace: Pace::new(rounds),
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
        let queued_at = self.gathered.first()?.queued_at;
        while self.left.is_none() {
            if let Ok(job) = self.receiver.try_recv() {
                self.gather(job);
                continue;
            }
            let mut rounds = self.pace.watch();
            let departure = self.pace.departure(queued_at);
            if self.records >= ENOUGH_RECORDS || departure <= Instant::now() {
                break;
            }
            tokio::select! {
                biased;
                Some(job) = self.receiver.recv() => self.gather(job),
                _ = rounds.changed() => {}
                () = sleep_until(departure) => {}
            }
        }
        self.records = 0;
        let in_flight = self.pace.send(queued_at, self.gathered.len());
        Some((std::mem::take(&mut self.gathered), in_flight))
    }

    /// Adds a batch to the next block, or keeps it for the block after that.
    fn gather(&mut self, job: Job) {
        let fits = self.gathered.first().is_none_or(|first| {
            self.records + job.records.len() <= BLOCK_RECORDS
                && job.pseudonym_version == first.pseudonym_version
        });
        if fits {
            self.pace.note_arrival();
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
    use std::time::Duration;

    use bailiwick_envelope::record::{PhoneRecord, Plaintext};
    use bailiwick_threshold::RecordToSeal;
    use bailiwick_types::{RecordId, SubjectPseudonym, Timestamp};
    use futures::FutureExt;
    use tokio::sync::{Semaphore, oneshot};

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
            accounts: Vec::new(),
            pseudonym_version: 1,
            queued_at: Instant::now(),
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
        // The clock must have moved on since the last round began.
        std::thread::sleep(Duration::from_micros(10));
        for size in sizes {
            assert!(sender.try_send(job(*size)).is_ok());
        }
        let (jobs, in_flight) = queue.take().now_or_never()??;
        Some((
            jobs.iter().map(|job| job.records.len()).collect(),
            in_flight,
        ))
    }

    fn queues(linger: Duration) -> [(mpsc::Sender<Job>, Queue); 2] {
        let rounds = Rounds::new(linger);
        [(); 2].map(|()| {
            let (sender, receiver) = mpsc::channel(16);
            (sender, Queue::new(receiver, rounds.clone()))
        })
    }

    #[tokio::test]
    async fn the_small_blocks_of_all_groups_leave_together() {
        let [mut one, mut other] = queues(Duration::from_secs(36_000));
        let (_, first) = offer(&mut one, &[1, 1]).expect("an idle edge does not wait");
        assert!(offer(&mut one, &[2]).is_none());
        assert!(offer(&mut other, &[3]).is_none());
        drop(first);
        assert!(offer(&mut other, &[1]).is_none());
        let second = offer(&mut one, &[1]).expect("both callers have sent again");
        let third = offer(&mut other, &[]).expect("a round has begun");
        assert_eq!([&second.0[..], &third.0], [&[2, 1][..], &[3, 1]]);

        // A large block does not wait, and never exceeds the limit.
        let (sizes, _) = offer(&mut one, &[ENOUGH_RECORDS, BLOCK_RECORDS]).expect("large");
        assert_eq!(sizes, [ENOUGH_RECORDS]);
        let (sizes, _) = offer(&mut one, &[]).expect("full");
        assert_eq!(sizes, [BLOCK_RECORDS]);
    }

    #[tokio::test]
    async fn a_lone_caller_never_waits() {
        let [mut one, mut other] = queues(Duration::from_secs(36_000));
        for _ in 0..3 {
            let both = [offer(&mut one, &[1]), offer(&mut other, &[1])];
            assert!(both.into_iter().all(|block| block.is_some()));
            assert!(offer(&mut one, &[1]).is_some());
        }
    }

    #[tokio::test]
    async fn a_block_does_not_wait_for_ever() {
        let [(sender, mut queue), mut other] = queues(Duration::from_millis(20));
        let _stuck = offer(&mut other, &[1, 1]).expect("an idle edge does not wait");
        // First the other group does not answer, and then only one of two callers sends again.
        for callers in [2, 1] {
            for _ in 0..callers {
                assert!(sender.try_send(job(1)).is_ok());
            }
            let taken = tokio::time::timeout(Duration::from_secs(60), queue.take()).await;
            assert_eq!(taken.expect("in time").expect("open").0.len(), callers);
        }
    }
}
