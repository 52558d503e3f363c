//! The spool holds sealed partials in memory, for a limited time, until their recipient fetches
//! them.
//!
//! Partials never enter the Raft log. An approver sends them to the leader, and sends them again to
//! the next leader if that one is lost. Everything in the spool is encrypted to the recipient.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_envelope::release::SealedPartial;
use bailiwick_types::limits::{PARTIAL_BYTES, PARTIAL_CHUNK_RECORDS, SPOOL_LIFETIME};
use bailiwick_types::{RequestId, Role, Slot, Timestamp};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

use crate::lock;

/// The maximum total size of the partials that a vault keeps in memory for recipients. It is enough
/// for 14 approvers' shares of about 500,000 records.
const SPOOL_BYTES: usize = 512 << 20;
/// How long a recipient's read waits for the remaining partials of a quorum.
const QUORUM_WAIT: Duration = Duration::from_millis(2);
/// An upper bound on the size of a sealed partial without its records. That covers the encapsulated
/// key, the fields that identify the partial, the selection and the signature.
const PARTIAL_HEAD_BYTES: usize = 4096;
/// An upper bound on the size of one record in a partial: its index, and up to 20 values of 41
/// bytes. That many make up one share in a 4-of-7 committee.
const PARTIAL_RECORD_BYTES: usize = 1024;

/// The limits on the partials that one approver may store for one request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Allowance {
    /// The maximum size of one partial in bytes.
    longest: usize,
    /// The maximum number of partials.
    partials: usize,
    /// The maximum total size of the partials in bytes.
    pub(crate) bytes: usize,
}

impl Allowance {
    /// Computes the limits on the partials that one approver may send for a selection. It needs one
    /// partial for each full batch of records, plus a partly filled one per key period. The totals
    /// are doubled, because an approver that releases again after a crash may do so under a
    /// different leaf.
    pub(super) fn of(records: usize, periods: usize) -> Self {
        let bytes =
            |partials, records| partials * PARTIAL_HEAD_BYTES + records * PARTIAL_RECORD_BYTES;
        let partials = records / PARTIAL_CHUNK_RECORDS + periods;
        Self {
            longest: bytes(1, records.min(PARTIAL_CHUNK_RECORDS)),
            partials: 2 * partials,
            bytes: 2 * bytes(partials, records),
        }
    }
}

/// The reason why the vault refused to keep a partial for its recipient.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum SpoolError {
    /// The partial is longer than its selection allows, which is the approver's fault.
    #[error("a partial of {0} bytes is too long for its selection")]
    Oversize(usize),
    /// The approver has sent more partials than the selection needs.
    #[error("more partials than the selection needs")]
    TooMany,
    /// The vault has no room for the partial until others are delivered or expire.
    #[error("the spool is full")]
    Full,
}

#[derive(Default)]
struct Delivery {
    partials: Vec<SealedPartial>,
    /// The time at which the last new partial arrived. Duplicates do not count, or one approver
    /// could keep the others' partials alive forever.
    last_put: Timestamp,
}

#[derive(Default)]
struct Contents {
    bytes: usize,
    deliveries: BTreeMap<RequestId, Delivery>,
}

/// The sealed partials that this vault holds for recipients.
#[derive(Default)]
pub(crate) struct Spool {
    held: Mutex<Contents>,
    changed: watch::Sender<u64>,
}

impl Spool {
    fn lock_contents(&self) -> MutexGuard<'_, Contents> {
        lock(&self.held)
    }

    /// Stores a partial, within the limits on what one approver may send for the request. A
    /// duplicate (with the same `place`) is ignored, because approvers resend their partials after
    /// losing the leader.
    ///
    /// # Errors
    /// [`SpoolError`] if the partial is too long, or there is no room for it.
    pub(super) fn put(
        &self,
        partial: SealedPartial,
        allowance: Allowance,
        now: Timestamp,
    ) -> Result<(), SpoolError> {
        let length = partial.sealed.len();
        if length > PARTIAL_BYTES.min(allowance.longest) {
            return Err(SpoolError::Oversize(length));
        }

        let mut held = self.lock_contents();
        expire(&mut held, now);
        if held.bytes + length > SPOOL_BYTES {
            return Err(SpoolError::Full);
        }

        let delivery = held.deliveries.entry(partial.place.request).or_default();
        if delivery
            .partials
            .iter()
            .any(|known| known.place == partial.place)
        {
            return Ok(());
        }

        let member = (partial.place.role, partial.place.slot);
        let lengths: Vec<usize> = delivery
            .partials
            .iter()
            .filter(|known| (known.place.role, known.place.slot) == member)
            .map(|known| known.sealed.len())
            .collect();
        let bytes = lengths.iter().sum::<usize>() + length;
        if lengths.len() >= allowance.partials || bytes > allowance.bytes {
            return Err(SpoolError::TooMany);
        }

        delivery.partials.push(partial);
        delivery.last_put = now;
        held.bytes += length;
        drop(held);
        self.changed.send_modify(|changes| *changes += 1);
        Ok(())
    }

    /// Returns a request's partials after the first `known`, and the total number stored for it.
    /// The result is limited to `bytes` in size, except that the first partial is always included.
    pub(super) fn read(
        &self,
        request: &RequestId,
        known: u32,
        bytes: usize,
    ) -> (Vec<SealedPartial>, u32) {
        let held = self.lock_contents();
        let Some(delivery) = held.deliveries.get(request) else {
            return (Vec::new(), 0);
        };

        let mut taken = 0;
        let page = delivery
            .partials
            .iter()
            .skip(known as usize)
            .take_while(|partial| {
                let first = taken == 0;
                taken += partial.sealed.len();
                first || taken <= bytes
            })
            .cloned()
            .collect();
        (page, delivery.partials.len() as u32)
    }

    /// Waits briefly for a quorum's partials, if some beyond the first `known` have arrived.
    /// `wanted` has the number for each committee, in the order of [`Role::ALL`].
    ///
    /// Approvers release within a millisecond of each other, and less than a quorum opens nothing.
    /// A recipient that got only the first partial would have to ask again.
    pub(super) async fn wait_for_quorum(
        &self,
        request: &RequestId,
        known: u32,
        wanted: [usize; 2],
    ) {
        let until = Instant::now() + QUORUM_WAIT;
        let mut changes = self.changes();
        while self.is_short(request, known, wanted) {
            if timeout_at(until, changes.changed()).await.is_err() {
                return;
            }
        }
    }

    /// Returns whether there are new partials, but fewer than `wanted` for some committee. Each
    /// approver counts once per key period.
    fn is_short(&self, request: &RequestId, known: u32, wanted: [usize; 2]) -> bool {
        let held = self.lock_contents();
        let Some(delivery) = held.deliveries.get(request) else {
            return false;
        };

        let places = || delivery.partials.iter().map(|partial| &partial.place);
        let of_role = |role: Role| {
            // Ignore the leaf index, because an approver that releases again after a crash has a
            // different leaf.
            places()
                .filter(|place| place.role == role)
                .map(|place| (place.slot, place.kid))
                .collect::<BTreeSet<_>>()
                .len()
        };

        places().len() > known as usize
            && Role::ALL
                .into_iter()
                .zip(wanted)
                .any(|(role, wanted)| of_role(role) < wanted)
    }

    /// Returns whether a partial from this approver is waiting for the request's recipient.
    pub(crate) fn has_member(&self, request: &RequestId, member: (Role, Slot)) -> bool {
        self.lock_contents()
            .deliveries
            .get(request)
            .is_some_and(|delivery| {
                delivery
                    .partials
                    .iter()
                    .any(|partial| (partial.place.role, partial.place.slot) == member)
            })
    }

    /// Removes the partials that were not fetched in time.
    pub(super) fn expire(&self, now: Timestamp) {
        expire(&mut self.lock_contents(), now);
    }

    /// Removes a request's partials, because it was delivered or recalled.
    pub(super) fn remove(&self, request: &RequestId) {
        let mut held = self.lock_contents();
        if let Some(delivery) = held.deliveries.remove(request) {
            held.bytes -= delivery_bytes(&delivery);
        }
    }

    /// Removes a request's partials whose releases were logged before `leaf_index`.
    pub(super) fn remove_before(&self, request: &RequestId, leaf_index: u64) {
        let mut held = self.lock_contents();
        let Some(delivery) = held.deliveries.get_mut(request) else {
            return;
        };
        let before = delivery_bytes(delivery);
        delivery
            .partials
            .retain(|partial| partial.place.leaf_index >= leaf_index);
        let freed = before - delivery_bytes(delivery);
        held.bytes -= freed;
    }

    /// Returns a receiver that is notified when a partial arrives.
    pub(super) fn changes(&self) -> watch::Receiver<u64> {
        self.changed.subscribe()
    }

    /// Returns the total size of the partials in bytes.
    pub(crate) fn bytes(&self) -> usize {
        self.lock_contents().bytes
    }
}

fn delivery_bytes(delivery: &Delivery) -> usize {
    delivery
        .partials
        .iter()
        .map(|partial| partial.sealed.len())
        .sum()
}

fn expire(held: &mut Contents, now: Timestamp) {
    let mut freed = 0;
    held.deliveries.retain(|_, delivery| {
        let alive = now.since(delivery.last_put) <= SPOOL_LIFETIME;
        if !alive {
            freed += delivery_bytes(delivery);
        }
        alive
    });
    held.bytes -= freed;
}

#[cfg(test)]
mod tests {
    use bailiwick_envelope::release::PartialPlace;
    use bailiwick_types::KeyId;

    use super::*;

    const ROOM: Allowance = Allowance {
        longest: PARTIAL_BYTES,
        partials: 9,
        bytes: SPOOL_BYTES,
    };

    fn partial(request: u8, slot: u8, length: usize) -> SealedPartial {
        let place = PartialPlace {
            request: RequestId([request; 32]),
            leaf_index: 1,
            kid: KeyId([1; 32]),
            role: Role::Workflow,
            slot: Slot::new(slot).expect("a slot"),
            chunk: 0,
        };
        SealedPartial {
            place,
            sealed: vec![0; length],
        }
    }

    #[test]
    fn repeats_are_dropped_and_pages_continue() {
        let spool = Spool::default();
        for slot in [1, 1, 2] {
            spool
                .put(partial(1, slot, 10), ROOM, Timestamp(1))
                .expect("room");
        }
        let request = RequestId([1; 32]);
        let (page, held) = spool.read(&request, 0, 10);
        assert_eq!((page.len(), held), (1, 2));
        assert_eq!(spool.read(&request, 1, 10).0.len(), 1);
        assert_eq!(spool.bytes(), 20);
        spool.remove(&request);
        assert_eq!((spool.bytes(), spool.read(&request, 0, 10).1), (0, 0));
    }

    /// Attack: a second look that took a decision back is replayed after the approvers have
    /// released again. The new partials must stay.
    #[test]
    fn replayed_second_look_keeps_newer_partials() {
        let spool = Spool::default();
        let request = RequestId([1; 32]);
        let put = |leaf_index| {
            let mut next = partial(1, 1, 10);
            next.place.leaf_index = leaf_index;
            spool.put(next, ROOM, Timestamp(1)).expect("room");
        };
        put(3);
        spool.remove_before(&request, 5);
        assert_eq!((spool.bytes(), spool.read(&request, 0, 10).1), (0, 0));
        put(6);
        for unknown in [request, RequestId([2; 32])] {
            spool.remove_before(&unknown, 5);
        }
        assert_eq!((spool.bytes(), spool.read(&request, 0, 10).1), (10, 1));
    }

    /// A recipient gets a quorum's partials in one answer, but does not wait long for partials that
    /// never come.
    #[tokio::test]
    async fn read_waits_briefly_for_a_quorum_of_partials() {
        let spool = Spool::default();
        let request = RequestId([1; 32]);
        let put = |slot| spool.put(partial(1, slot, 10), ROOM, Timestamp(1));
        put(1).expect("room");
        let read = async |known, wanted| {
            spool.wait_for_quorum(&request, known, [wanted, 0]).await;
            spool.read(&request, known, 100).0.len()
        };
        let second = async {
            tokio::task::yield_now().await;
            put(2)
        };
        let (together, second) = tokio::join!(read(0, 2), second);
        assert_eq!((together, second), (2, Ok(())));
        assert_eq!(read(1, 3).await, 1);
    }

    #[test]
    fn partials_expire_and_oversize_is_refused() {
        let spool = Spool::default();
        let first = partial(1, 1, 10);
        spool.put(first, ROOM, Timestamp(0)).expect("room");
        let later = Timestamp(0)
            .plus(SPOOL_LIFETIME)
            .plus(std::time::Duration::from_secs(1));
        spool.put(partial(2, 1, 5), ROOM, later).expect("room");
        assert_eq!(spool.bytes(), 5);
        let long = partial(3, 1, PARTIAL_BYTES + 1);
        assert_eq!(
            spool.put(long, ROOM, later),
            Err(SpoolError::Oversize(PARTIAL_BYTES + 1))
        );
    }

    /// Partials expire even if no other release arrives, and sending a duplicate does not extend
    /// their lifetime.
    #[test]
    fn partials_expire_in_a_quiet_vault() {
        let spool = Spool::default();
        let request = RequestId([1; 32]);
        let member = |slot| (Role::Workflow, Slot::new(slot).expect("a slot"));
        let end = Timestamp(0).plus(SPOOL_LIFETIME);
        for at in [Timestamp(0), end] {
            spool.put(partial(1, 1, 10), ROOM, at).expect("room");
        }
        spool.expire(end);
        assert!(spool.has_member(&request, member(1)));
        assert!(!spool.has_member(&request, member(2)));
        spool.expire(end.plus(Duration::from_secs(1)));
        assert!(!spool.has_member(&request, member(1)));
        assert_eq!(spool.bytes(), 0);
    }

    /// A selection over ninety daily key periods has one chunk per day, however few its records.
    /// The spool accepts them all.
    #[test]
    fn a_long_history_has_room_for_a_partial_of_each_day() {
        const DAYS: u8 = 90;
        let spool = Spool::default();
        let allowance = Allowance::of(90, 90);
        for leaf_index in [1, 2] {
            for day in 0..DAYS {
                let mut next = partial(1, 1, 2000);
                next.place.kid = KeyId([day; 32]);
                next.place.leaf_index = leaf_index;
                let taken = spool.put(next, allowance, Timestamp(1));
                assert_eq!(taken, Ok(()), "day {day}, leaf {leaf_index}");
            }
        }
        let (_, held) = spool.read(&RequestId([1; 32]), 0, 0);
        assert_eq!(held, 2 * u32::from(DAYS));
    }

    /// An approver cannot exceed its allowance, either with many partials or with long ones.
    #[test]
    fn a_member_cannot_fill_the_spool() {
        let spool = Spool::default();
        let two = Allowance {
            partials: 2,
            ..ROOM
        };
        for chunk in 0..3 {
            let mut next = partial(1, 1, 10);
            next.place.chunk = chunk;
            let taken = spool.put(next, two, Timestamp(1));
            assert_eq!(
                taken,
                if chunk < 2 {
                    Ok(())
                } else {
                    Err(SpoolError::TooMany)
                }
            );
        }

        assert_eq!(
            spool.put(partial(1, 2, 10), two, Timestamp(1)),
            Ok(()),
            "others are unaffected"
        );

        let of_few = Allowance::of(10, 90);
        let long = partial(2, 1, of_few.longest);
        let taken = (0..90).map_while(|chunk| {
            let mut next = long.clone();
            next.place.chunk = chunk;
            spool.put(next, of_few, Timestamp(1)).ok()
        });
        assert!(taken.count() * of_few.longest <= of_few.bytes);
    }
}
