//! Regularly checks which key periods this approver could still open after a restart. It reads the
//! keys from the disk, with the wrapping key read afresh, and forgets them at once. Only the result
//! leaves this module, in the approver's report to the vaults.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bailiwick_daemon::clock;
use bailiwick_daemon::current::Current;
use bailiwick_disclosure::{KeyLifecycle, LogFollower};
use bailiwick_envelope::certificate::kid;
use bailiwick_envelope::key_check::{CertificateKeys, Holding, KeyCheck};
use bailiwick_types::{CertificateId, Digest, Jurisdiction, KeyId, ShardId, Timestamp};
use tokio::time::Instant;

use super::keystore::Keystore;
use crate::Approver;
use crate::wrapping::{KeyFolder, SEED, is_erased, read};

/// The longest time between two checks. A new certificate or new parts cause one within a second.
const CHECK_PERIOD: Duration = Duration::from_secs(45);
/// The age at which a result is no longer reported, because a later check hangs.
const RESULT_LIFETIME: Duration = Duration::from_secs(5 * 60);
/// How long after its start a successor may need to learn from the leader that it has all its parts.
const CATCH_UP_TIME: Duration = Duration::from_secs(120);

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
    checked_at: Option<Instant>,
    found: BTreeMap<Jurisdiction, Vec<CertificateKeys>>,
}

impl DiskCheck {
    fn lock(&self) -> MutexGuard<'_, CheckState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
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

    /// Returns the last result, unsigned. It names no certificate if there is no recent one.
    pub(crate) fn result(&self, jurisdiction: Jurisdiction) -> KeyCheck {
        let state = self.lock();
        let is_recent = state
            .checked_at
            .is_some_and(|at| at.elapsed() < RESULT_LIFETIME);
        let found = state.found.get(&jurisdiction).filter(|_| is_recent);
        let found = found.cloned().unwrap_or_default();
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
            let is_old = state
                .checked_at
                .is_none_or(|at| at.elapsed() >= CHECK_PERIOD);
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
        let is_locked = self.reopen_wrapping().is_err();
        let state = self.disk_check.lock();
        let (expected, collected) = (state.expected.clone(), state.collected.clone());
        drop(state);
        let found = expected.into_iter().map(|(jurisdiction, (places, log))| {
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
                let is_awaited = |index| keys.period(index) == Holding::NotReceived;
                let is_unknown =
                    is_starting && place == Place::Successor && (0..periods).any(is_awaited);
                (!is_unknown).then_some(keys)
            };
            (jurisdiction, places.iter().filter_map(check).collect())
        });
        let found = found.collect();
        let mut state = self.disk_check.lock();
        (state.found, state.is_locked) = (found, is_locked);
        state.checked_at = Some(Instant::now());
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
        let (keystore, jurisdiction) = (self.keystore, self.jurisdiction);
        let is_loadable = keystore.has_certificate(jurisdiction, id);
        let plain = read(
            &keystore
                .data
                .join(jurisdiction.as_str())
                .join(format!("{id}.keys")),
        );
        let folder = KeyFolder::new(&keystore.data, jurisdiction);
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

    fn holding(&self, kid: KeyId, place: Place, has_key: bool) -> Holding {
        let has_parts = |partition| {
            let shard = ShardId {
                jurisdiction: self.jurisdiction,
                partition,
            };
            let last = self.collected.get(&(shard, kid));
            last.is_some_and(|last| self.keystore.has_parts(shard, kid, *last))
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
                is_request || self.lifecycle.is_hold_active(held.hold, self.log_time)
            });
            let is_kept = |hold| {
                let capsules = self.keystore.read_capsules(self.jurisdiction, (hold, kid));
                let key = self.keystore.hold_key(self.jurisdiction, hold);
                !self.is_locked && matches!((capsules, key), (Ok(Some(_)), Ok(Some(_))))
            };
            if closed.others == 0 && needing.clone().all(|held| is_kept(held.hold)) {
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
