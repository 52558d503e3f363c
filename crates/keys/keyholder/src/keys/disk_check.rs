//! Regularly checks which key periods this approver could still open after a restart. It reads the
//! keys from the disk, with the wrapping key read afresh, and forgets them at once. Only the result
//! leaves this module, in the approver's report to the vaults.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_daemon::current::Current;
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::closing::HeldInPeriod;
use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_locks::lock;
use bailiwick_release_checks::{KeyLifecycle, LogFollower};
use bailiwick_types::{CertificateId, Digest, Jurisdiction, KeyId, ShardId, Timestamp};
use tokio::time::Instant;

use super::keystore::Keystore;
use crate::Approver;
use crate::wrapping::{KeyFolder, SEED, is_erased, read};

/// The time between two checks. A new certificate or new parts cause one within a second.
const CHECK_PERIOD: Duration = Duration::from_secs(45);
/// With very many keys, the pause is instead this many times as long as the last check.
const PAUSE_FACTOR: u32 = 20;
/// How long a result is still reported after the next check was due. That check then hangs.
const OVERDUE_LIMIT: Duration = Duration::from_mins(5);
/// How long after its start a successor may need to learn from the leader that it has all its
/// parts.
const CATCH_UP_TIME: Duration = Duration::from_mins(2);

/// This approver's place in a key certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    Original,
    Successor,
    None,
}

/// The verified certificates, each with its number of periods.
pub(crate) type Places = Vec<(CertificateId, u16, Place)>;

/// What the followers expect to be on the disk, and what the last check found.
#[derive(Default)]
pub(crate) struct DiskCheck(Mutex<CheckState>);

#[derive(Default)]
struct CheckState {
    expected: BTreeMap<Jurisdiction, (Places, LogFollower)>,
    /// The number of the last session whose part a successor has collected, once it has them all.
    collected: BTreeMap<(ShardId, KeyId), u32>,
    is_outdated: bool,
    is_locked: bool,
    next_check: Option<Instant>,
    found: BTreeMap<Jurisdiction, Vec<CertificateKeys>>,
}

impl DiskCheck {
    fn lock(&self) -> MutexGuard<'_, CheckState> {
        lock(&self.0)
    }

    /// Sets the certificates and the log by which the next check goes.
    pub(crate) fn expect(&self, jurisdiction: Jurisdiction, places: Places, log: &LogFollower) {
        let mut state = self.lock();
        let before = state.expected.get(&jurisdiction);
        state.is_outdated |= before.is_none_or(|(before, _)| *before != places);
        state.expected.insert(jurisdiction, (places, log.clone()));
    }

    /// Records that this successor has been given its part of every older session of a period.
    pub(crate) fn note_collected(&self, shard: ShardId, kid: KeyId, last_session: u32) {
        let mut state = self.lock();
        state.is_outdated |= state.collected.insert((shard, kid), last_session).is_none();
    }

    /// Has the disk checked again within a second.
    pub(crate) fn repeat(&self) {
        self.lock().is_outdated = true;
    }

    /// Returns the last result, unsigned. It names no certificate if there is no recent one.
    pub(crate) fn result(&self, jurisdiction: Jurisdiction) -> KeyCheck {
        let state = self.lock();
        let is_recent = state
            .next_check
            .is_some_and(|due| due.elapsed() < OVERDUE_LIMIT);
        let found = state
            .found
            .get(&jurisdiction)
            .filter(|_| is_recent)
            .cloned()
            .unwrap_or_default();
        KeyCheck::new(jurisdiction, clock::now(), state.is_locked, found)
    }
}

/// Checks the disk whenever that is due. Never returns.
pub(crate) async fn run(current: Arc<Current<Approver>>) {
    let started = Instant::now();
    loop {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let approver = current.get();
        let is_due = {
            let mut state = approver.disk_check.lock();
            let is_old = state.next_check.is_none_or(|due| due <= Instant::now());
            std::mem::take(&mut state.is_outdated) || is_old
        };
        let check = move || approver.check_disk(started.elapsed() < CATCH_UP_TIME);
        if is_due && tokio::task::spawn_blocking(check).await.is_err() {
            return;
        }
    }
}

impl Approver {
    fn check_disk(&self, is_starting: bool) {
        let begun = Instant::now();
        let is_locked = self.reopen_wrapping().is_err();
        let state = self.disk_check.lock();
        let expected = state.expected.clone();
        let collected = state.collected.clone();
        drop(state);

        let found = expected
            .into_iter()
            .map(|(jurisdiction, (places, log))| {
                let disk = Disk {
                    keystore: &self.keystore,
                    jurisdiction,
                    is_locked,
                    collected: &collected,
                    partitions: log.partitions().count(),
                    lifecycle: log.key_lifecycle(),
                    log_time: log.log_time(),
                };

                let check = |&(id, periods, place): &(CertificateId, u16, Place)| {
                    let keys = disk.check_certificate(id, periods, place);
                    let was_collected = |index| {
                        let home = ShardId::home(jurisdiction);
                        keys.period(index) == Holding::NotReceived
                            && self.keystore.has_parts(home, kid(&id, index), 0)
                    };
                    let is_unknown =
                        is_starting && place == Place::Successor && (0..periods).any(was_collected);
                    (!is_unknown).then_some(keys)
                };

                (jurisdiction, places.iter().filter_map(check).collect())
            })
            .collect();

        let mut state = self.disk_check.lock();
        (state.found, state.is_locked) = (found, is_locked);
        state.next_check = Some(Instant::now() + CHECK_PERIOD.max(begun.elapsed() * PAUSE_FACTOR));
    }
}

/// One jurisdiction's files, with the facts that say which of them should exist.
pub(super) struct Disk<'a> {
    pub(super) keystore: &'a Keystore,
    pub(super) jurisdiction: Jurisdiction,
    pub(super) is_locked: bool,
    pub(super) collected: &'a BTreeMap<(ShardId, KeyId), u32>,
    pub(super) partitions: u16,
    pub(super) lifecycle: &'a KeyLifecycle,
    pub(super) log_time: Timestamp,
}

impl Disk<'_> {
    pub(super) fn check_certificate(
        &self,
        id: CertificateId,
        periods: u16,
        place: Place,
    ) -> CertificateKeys {
        let keystore = self.keystore;
        let jurisdiction = self.jurisdiction;
        let plain = read(
            &keystore
                .data
                .join(jurisdiction.as_str())
                .join(format!("{id}.keys")),
        );

        let folder = KeyFolder::new(&keystore.data, jurisdiction);

        // A start fails on a damaged certificate, and on a damaged key for its orders.
        let reads_orders_key = |wrapping| folder.read(wrapping, Digest(id.0)).is_ok();
        let is_loadable = matches!(keystore.read_certificate(jurisdiction, id), Ok(Some(_)))
            && keystore.wrapping.as_ref().is_none_or(reads_orders_key);

        let has_key = |index: u16, kid: KeyId| match (&plain, &keystore.wrapping) {
            // The first seed belongs to the key that decrypts orders.
            (Ok(Some(seeds)), _) => {
                let seed = seeds.as_chunks::<SEED>().0.get(1 + usize::from(index));
                seeds.len().is_multiple_of(SEED) && seed.is_some_and(|seed| !is_erased(seed))
            }
            (Ok(None), Some(wrapping)) => {
                matches!(folder.read(wrapping, Digest(kid.0)), Ok(Some(_)))
            }
            _ => false,
        };

        let check = |index| {
            let kid = kid(&id, index);
            self.holding(
                kid,
                place,
                is_loadable && !self.is_locked && has_key(index, kid),
            )
        };
        CertificateKeys::new(id, (0..periods).map(check))
    }

    fn has_capsules(&self, kid: KeyId, held: &HeldInPeriod) -> bool {
        let capsules = self
            .keystore
            .read_capsules(self.jurisdiction, (held.hold, kid));
        let key = self.keystore.hold_key(self.jurisdiction, held.hold);
        let (Ok(Some(capsules)), Ok(Some(key))) = (capsules, key) else {
            return false;
        };
        !self.is_locked
            && capsules.len() == held.count as usize
            && capsules.iter().all(|capsule| key.has_sealed(capsule))
    }

    fn holding(&self, kid: KeyId, place: Place, has_key: bool) -> Holding {
        let has_parts = |partition| {
            let shard = ShardId {
                jurisdiction: self.jurisdiction,
                partition,
            };

            // Nobody is asked for the parts of a due period again, so its file must speak for
            // itself.
            let last = self
                .collected
                .get(&(shard, kid))
                .copied()
                .or(self.lifecycle.closing(kid).map(|_| 0));
            last.is_some_and(|last| self.keystore.has_parts(shard, kid, last))
        };

        if has_key {
            let is_whole = place != Place::Successor || (0..self.partitions).all(has_parts);
            return if is_whole {
                Holding::Held
            } else {
                Holding::NotReceived
            };
        }

        let mut is_expected = place != Place::None && self.lifecycle.erased_at(kid).is_none();

        // A due period's key may be gone, if capsules keep the records of all that still needs it.
        if let Some((_, closed)) = self.lifecycle.closing(kid) {
            let mut needing = closed.holds.iter().filter(|held| {
                let is_request = self.lifecycle.hold(held.hold).is_none();

                // A hold that waits for its reviewers has no end yet, and no capsules.
                let may_wait = self.lifecycle.hold_ends_at(held.hold).is_none()
                    && !self.lifecycle.keeps_capsules(kid, held);
                is_request || may_wait || self.lifecycle.is_hold_active(held.hold, self.log_time)
            });
            if closed.others == 0 && needing.clone().all(|held| self.has_capsules(kid, held)) {
                return Holding::Held;
            }

            is_expected = (is_expected && place == Place::Original)
                || needing.any(|held| self.lifecycle.keeps_capsules(kid, held));
        }

        if is_expected {
            Holding::Lost
        } else {
            Holding::NotReceived
        }
    }
}
