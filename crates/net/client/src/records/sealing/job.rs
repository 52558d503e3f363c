//! The records of one call that go into one block, from the moment they are queued until their
//! caller has the answer.

use tokio::sync::{OwnedSemaphorePermit, oneshot};

use super::{Appended, PreparedRecord, SealingError};
use crate::records::claim::Claim;

/// The outcome of each record of a job, or the reason that none was stored.
pub(super) type JobResult = Result<Vec<Appended>, SealingError>;

/// Records of one group and one pseudonym key, which wait to be sealed under the same session.
pub(super) struct Job {
    /// From 1 to 4,096 records.
    pub(super) records: Vec<PreparedRecord>,
    /// Whether they need a session of a lasting period.
    pub(super) is_lasting: bool,
    /// Whether they were waiting when the latest attempt to open a session began.
    pub(super) has_waited: bool,
    /// How often they have been taken into a block.
    pub(super) attempts: u32,
    claim: Claim,
    /// The room that the records take in their group's queue, until they are taken into a block.
    room: Option<OwnedSemaphorePermit>,
    reply: oneshot::Sender<JobResult>,
}

impl Job {
    /// Creates a job. Also returns the means by which its caller gets the answer or withdraws it.
    pub(super) fn new(
        records: Vec<PreparedRecord>,
        is_lasting: bool,
        room: OwnedSemaphorePermit,
    ) -> (Self, oneshot::Receiver<JobResult>, Claim) {
        let (reply, answer) = oneshot::channel();
        let claim = Claim::default();
        let job = Self {
            records,
            is_lasting,
            has_waited: false,
            attempts: 0,
            claim: claim.clone(),
            room: Some(room),
            reply,
        };
        (job, answer, claim)
    }

    pub(super) fn pseudonym_version(&self) -> u16 {
        let first = self.records.first();
        first.map_or(0, |record| record.pseudonym_version)
    }

    /// Returns whether the caller has given up waiting, and was told that nothing is stored.
    pub(super) fn is_withdrawn(&self) -> bool {
        self.attempts == 0 && self.claim.is_taken()
    }

    /// Takes the records for a block. Returns false if the caller has withdrawn them.
    pub(super) fn begin_attempt(&mut self) -> bool {
        self.room = None;
        self.attempts += 1;
        self.attempts > 1 || self.claim.take()
    }

    pub(super) fn answer(self, result: JobResult) {
        // If the caller has gone away, only its answer is lost.
        let _ = self.reply.send(result);
    }

    /// Creates a job with this many equal records, whose caller has gone away.
    #[cfg(test)]
    pub(super) fn example(records: usize, pseudonym_version: u16) -> Self {
        use bailiwick_envelope::record::{PhoneRecord, Plaintext};
        use bailiwick_types::{RecordId, ShardId, SubjectPseudonym, Timestamp};

        let shard = ShardId::home("FR".parse().expect("a jurisdiction"));
        let record = |_| {
            let record = bailiwick_threshold::RecordToSeal {
                record: RecordId([1; 16]),
                subject: SubjectPseudonym([2; 16]),
                plaintext: Plaintext::Phone(PhoneRecord {
                    digits: "33612345678".to_owned(),
                    confirmed_at: Timestamp(0),
                }),
            };
            PreparedRecord::new(shard, record, pseudonym_version)
        };

        let room = std::sync::Arc::new(tokio::sync::Semaphore::new(1)).try_acquire_owned();
        let records = (0..records).map(record).collect();
        Self::new(records, false, room.expect("a permit")).0
    }
}

/// Tells each job's caller that nothing was stored.
pub(super) fn refuse(jobs: impl IntoIterator<Item = Job>, error: &SealingError) {
    for job in jobs {
        job.answer(Err(error.clone()));
    }
}
