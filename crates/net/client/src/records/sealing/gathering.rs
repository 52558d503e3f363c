//! Gathers small calls, so that they share the fixed cost of a block: a signature, a Raft entry,
//! and a sync on every replica.
//!
//! Calls leave in waves, for all groups at once. A wave waits for the answers to the previous one.
//! It also waits briefly for the callers that got those answers, because busy callers send again at
//! once, and would otherwise take turns in two halves with twice as many blocks. A lone caller
//! never waits.
//!
//! A call for a group that is far away or stuck bypasses the waves, and so does a large call. Its
//! records still share a block with all others that are queued for their group.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};

use super::job::Job;

/// The time in which a group of the same region stores a small block.
const QUICK: Duration = Duration::from_millis(24);
/// The further time that a wave may take for each of its groups, and for each of its records.
const PER_GROUP: Duration = Duration::from_millis(3);
const PER_RECORD: Duration = Duration::from_micros(50);
/// A call is large if it has this many records for each of its groups, on average.
const LARGE: usize = 256;

/// The way to one group's writer. The queue is bounded by the permits that its jobs hold.
#[derive(Clone)]
pub(super) struct Inbox {
    pub(super) deliveries: UnboundedSender<Delivery>,
    pub(super) pace: Arc<Pace>,
}

/// Whether a group keeps up with the waves. If it has held one up, this is the time that the wave
/// allowed, in microseconds, and otherwise zero.
///
/// The group comes back when it stores a block within that time. A fixed time would not do: on a
/// busy cluster, groups outside the waves store many more blocks, so that none of them is quick
/// again.
#[derive(Default)]
pub(super) struct Pace(AtomicU64);

impl Pace {
    fn is_slow(&self) -> bool {
        self.0.load(Ordering::Relaxed) > 0
    }

    fn missed(&self, allowed: Duration) {
        self.0.store(allowed.as_micros() as u64, Ordering::Relaxed);
    }

    pub(super) fn stored_in(&self, time: Duration) {
        if time < Duration::from_micros(self.0.load(Ordering::Relaxed)) {
            self.0.store(0, Ordering::Relaxed);
        }
    }
}

/// The jobs that reach a group's writer together.
pub(super) struct Delivery {
    pub(super) jobs: Vec<Job>,
    /// Gets the time at which the writer has done what it can for now, before it answers any job.
    pub(super) done: oneshot::Sender<Instant>,
}

/// The jobs of one call, with their groups.
struct Call {
    jobs: Vec<(Inbox, Job)>,
    queued_at: Instant,
}

/// The task that gathers the calls of all groups of one cluster. Clones share it.
#[derive(Clone)]
pub(super) struct Gatherer(UnboundedSender<Call>);

impl Default for Gatherer {
    fn default() -> Self {
        Self::start(QUICK)
    }
}

impl Gatherer {
    fn start(quick: Duration) -> Self {
        let (sender, calls) = unbounded_channel();
        tokio::spawn(send_waves(calls, quick));
        Self(sender)
    }

    /// Passes a call's jobs to their groups, now or with the next wave.
    pub(super) fn submit(&self, jobs: Vec<(Inbox, Job)>) {
        let has_slow_group = jobs.iter().any(|(inbox, _)| inbox.pace.is_slow());
        let groups = jobs.chunk_by(|a, b| a.0.id() == b.0.id()).count();
        let call = Call {
            jobs,
            queued_at: Instant::now(),
        };
        if has_slow_group || call.records() >= groups * LARGE {
            deliver([call]);
        } else if let Err(unsent) = self.0.send(call) {
            // The task has ended with the runtime in which the cluster was first used.
            deliver([unsent.0]);
        }
    }
}

impl Inbox {
    fn id(&self) -> usize {
        Arc::as_ptr(&self.pace).addr()
    }
}

impl Call {
    fn records(&self) -> usize {
        self.jobs.iter().map(|(_, job)| job.records.len()).sum()
    }
}

async fn send_waves(mut calls: UnboundedReceiver<Call>, quick: Duration) {
    let mut wave = Vec::new();
    while !wave.is_empty() || calls.recv_many(&mut wave, usize::MAX).await > 0 {
        let left_at = Instant::now();
        let callers = wave.len();
        let records: usize = wave.iter().map(Call::records).sum();
        let groups = deliver(wave.drain(..));
        let allowed = quick + PER_GROUP * groups.len() as u32 + PER_RECORD * records as u32;
        let due_at = left_at + allowed;
        let mut first_answer = due_at;

        for (inbox, done) in groups {
            match timeout_at(due_at, done).await {
                Ok(done_at) => first_answer = first_answer.min(done_at.unwrap_or(left_at)),
                Err(_) => inbox.pace.missed(allowed),
            }
        }

        wave.extend(std::iter::from_fn(|| calls.try_recv().ok()));

        // A call that came before the first answer is from a further caller.
        let further = wave.iter().filter(|call| call.queued_at < first_answer);
        let expected = callers + further.count();

        // Waiting for callers is worth about as much time as a further wave would take.
        let until = due_at.min(Instant::now() + left_at.elapsed().max(quick / 12));
        while wave.len() < expected
            && let Ok(1..) = timeout_at(until, calls.recv_many(&mut wave, usize::MAX)).await
        {
        }
    }
}

/// Gives each group all its jobs at once. Returns the groups, each with the signal that it is done.
fn deliver(calls: impl IntoIterator<Item = Call>) -> Vec<(Inbox, oneshot::Receiver<Instant>)> {
    let mut groups = BTreeMap::new();
    for (inbox, job) in calls.into_iter().flat_map(|call| call.jobs) {
        let (_, jobs) = groups.entry(inbox.id()).or_insert((inbox, Vec::new()));
        jobs.push(job);
    }
    let send = |(inbox, jobs): (Inbox, Vec<Job>)| {
        let (done, signal) = oneshot::channel();
        // If the writer has stopped, the jobs are dropped, which tells their callers.
        let _ = inbox.deliveries.send(Delivery { jobs, done });
        (inbox, signal)
    };
    groups.into_values().map(send).collect()
}

#[cfg(test)]
mod tests {
    use tokio::time::sleep;

    use super::*;

    /// With this, no wait ends by its time limit.
    const FOR_EVER: Duration = Duration::from_hours(10);

    /// Lets the gatherer run until it waits. The tests have one thread, so this is not a race.
    async fn pause() {
        sleep(Duration::from_millis(1)).await;
    }

    struct Group(Inbox, UnboundedReceiver<Delivery>);

    impl Group {
        fn new() -> Self {
            let (deliveries, receiver) = unbounded_channel();
            let pace = Arc::default();
            Self(Inbox { deliveries, pace }, receiver)
        }

        fn job(&self, records: usize) -> (Inbox, Job) {
            (self.0.clone(), Job::example(records, 1))
        }

        /// Returns the next delivery, which must have jobs of these sizes.
        #[track_caller]
        fn expect(&mut self, sizes: &[usize]) -> Delivery {
            let delivery = self.1.try_recv().expect("a delivery");
            let found: Vec<usize> = delivery.jobs.iter().map(|job| job.records.len()).collect();
            assert_eq!(found, sizes);
            delivery
        }
    }

    fn finish(delivery: Delivery) {
        assert!(delivery.done.send(Instant::now()).is_ok());
    }

    #[tokio::test]
    async fn a_lone_caller_never_waits() {
        let gatherer = Gatherer::start(FOR_EVER);
        let mut first = Group::new();
        let mut second = Group::new();
        for _ in 0..3 {
            gatherer.submit(vec![first.job(1), first.job(2), second.job(3)]);
            pause().await;
            finish(first.expect(&[1, 2]));
            finish(second.expect(&[3]));
            gatherer.submit(vec![first.job(1)]);
            pause().await;
            finish(first.expect(&[1]));
        }
    }

    #[tokio::test]
    async fn busy_callers_leave_together() {
        let gatherer = Gatherer::start(FOR_EVER);
        let mut first = Group::new();
        let mut second = Group::new();
        gatherer.submit(vec![first.job(1)]);
        pause().await;

        let in_flight = first.expect(&[1]);
        gatherer.submit(vec![first.job(2)]);
        gatherer.submit(vec![second.job(3)]);
        pause().await;
        finish(in_flight);
        pause().await;
        assert!(first.1.is_empty() && second.1.is_empty());

        gatherer.submit(vec![second.job(1)]);
        pause().await;
        finish(first.expect(&[2]));
        finish(second.expect(&[3, 1]));

        // A large call does not wait for the three callers.
        gatherer.submit(vec![first.job(LARGE - 1), first.job(1)]);
        first.expect(&[LARGE - 1, 1]);
    }

    #[tokio::test]
    async fn neither_a_stuck_group_nor_a_caller_that_stays_away_holds_up_the_others() {
        let gatherer = Gatherer::default();
        let mut stuck = Group::new();
        let mut other = Group::new();
        gatherer.submit(vec![stuck.job(1)]);
        gatherer.submit(vec![stuck.job(2)]);
        pause().await;

        let _unanswered = stuck.expect(&[1, 2]);
        gatherer.submit(vec![other.job(1)]);
        let next = tokio::time::timeout(Duration::from_mins(1), other.1.recv()).await;
        assert!(matches!(next, Ok(Some(_))));

        // From now on, the stuck group's calls take no part in the waves.
        gatherer.submit(vec![stuck.job(3)]);
        stuck.expect(&[3]);

        // It comes back with a block that would have been in time for the wave that it missed.
        let allowed = QUICK + PER_GROUP + PER_RECORD * 3;
        stuck.0.pace.stored_in(allowed);
        assert!(stuck.0.pace.is_slow());

        stuck.0.pace.stored_in(allowed - PER_RECORD);
        gatherer.submit(vec![stuck.job(4)]);
        assert!(stuck.1.is_empty(), "the call has bypassed the waves");
    }
}
