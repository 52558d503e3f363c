//! Simulates three years of one jurisdiction in log time, with daily keys, records, holds and
//! orders, and an occasional very busy account. People and machines are replaced along the way. Due
//! data must go within a day, held data must stay, and neither the store nor the cost of any step
//! may grow with the history.
//!
//! The same commands are applied to a store in memory and to a vault's files on disk. One approver
//! of each committee follows the log and destroys its keys by itself. The test acts for the other
//! approvers.

mod answers;
mod approver;
mod disk;
mod people;

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bailiwick_envelope::certificate::{KeyCertificate, Member, MemberSignature, Period};
use bailiwick_envelope::erasure::{EraseIntent, ErasureAttestation, ErasureStep};
use bailiwick_envelope::header::{HeaderBody, SessionHeader, edge_certificate_hash};
use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldStatement};
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::schedule::Retention;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_envelope::{IdentityKey, certificate};
use bailiwick_release_checks::Seat;
use bailiwick_shard::{CertificatePlan, CommandBody, Entry, Outcome, query};
use bailiwick_types::store::{ReadStore, StoreError};
use bailiwick_types::{
    CertificateId, Digest, HoldId, KeyId, NodeId, Quarter, Role, SessionNonce, Slot,
    SubjectPseudonym, Timestamp,
};

use crate::cost::CountingStore;
use crate::erasures::keep;
use crate::holds::{order, place};
use crate::orders::ticket;
use crate::replay::dump;
use crate::retention::kept;
use crate::world::*;
use answers::{ANSWERED_EVERY, Answers};
use approver::Approver;
use disk::{DiskThread, VaultDisk};
use people::People;

/// The length of the simulation in days, which is three years.
const DAYS: u32 = 3 * 365;
/// The number of days that one key certificate covers.
const CERTIFIED: u32 = 28;
/// The number of days after which IP addresses are due. Phone numbers and keys are due after twice
/// as many.
const KEPT: u32 = 40;
/// The two ranges of days whose measurements are compared. Neither has a busy account, and by the
/// first range every kind of data has been deleted at least once.
const COMPARED: [std::ops::Range<u32>; 2] = [600..700, 960..1060];
/// The subject that reconnects constantly, which happens twice a year.
const BUSY: u8 = 251;
const BUSY_EVERY: u32 = 180;
/// The number of days between truncations of the vault's write-ahead log. The next constant is the
/// interval at which deleted data is purged from its disk.
const CUT_EVERY: u32 = 5;
const FORGOTTEN_EVERY: u32 = 20;
/// The tables that may keep growing: those that the audit log and the certificates need forever,
/// and the ring of remembered outcomes, which does not fill up in this test.
const LASTING: [u16; 12] = [5, 6, 7, 8, 9, 40, 41, 50, 51, 95, 96, 97];
/// The maximum number of days for which an approver remembers an order.
const REMEMBERED_DAYS: u32 = 810;
/// The maximum daily growth of an approver's state in bytes, because it keeps all that the log says
/// about holds and keys. The next constant is the allowance for each order. It keeps nothing about
/// records or their sessions, whose headers take 7 KB each.
const REMEMBERED_A_DAY: usize = 6 << 10;
const REMEMBERED_AN_ORDER: usize = 1 << 10;

/// One day's records, which are four IP addresses and two phone numbers of one subject.
struct DailyRecords {
    subject: u8,
    at: Timestamp,
    held_until: Timestamp,
}

struct Lapse {
    world: World,
    people: People,
    approvers: [Approver; 2],
    disk: DiskThread,
    written: Vec<DailyRecords>,
    /// The id of the newest certificate. It is cached because rereading all certificates would add
    /// half a minute.
    certificate: CertificateId,
    /// The certificates whose keys may still exist, each with the time at which its last keys are
    /// due.
    certificates: Vec<(CertificateId, Timestamp)>,
    /// The template for all session headers.
    header: HeaderBody,
    /// Each day's key period, with the time at which its keys are due.
    kids: Vec<(KeyId, Timestamp)>,
    /// The counter from which each newly offered key is derived.
    offered: u16,
    /// The periods whose keys the workflow committee has destroyed.
    erased: BTreeSet<KeyId>,
    /// Each active or former hold, with the index in `written` of the records that it covers.
    holds: BTreeMap<HoldId, usize>,
    /// The number of orders entered each day.
    requests: u32,
    answers: Answers,
    /// The rows read and written by the leader's most expensive step. The next field has the total
    /// of all its steps.
    dearest: usize,
    rows: usize,
}

/// The measurements that are compared between the second and third year.
struct Measurements {
    /// The size of each table's rows in bytes.
    tables: BTreeMap<u16, usize>,
    dearest: usize,
    rows: usize,
    /// The size of the vault's data folder in bytes.
    folder: u64,
    /// The size in bytes of the state that each approver has built from the log.
    states: [usize; 2],
}

impl Measurements {
    /// Returns the size in bytes of the tables that should grow only with the live data.
    fn alive(&self) -> usize {
        let is_alive = |(table, _): &(&u16, &usize)| !LASTING.contains(table);
        self.tables
            .iter()
            .filter(is_alive)
            .map(|(_, bytes)| bytes)
            .sum()
    }

    /// Returns the ratio of the data folder's size to the size of the rows in it.
    fn folder_a_byte(&self) -> f64 {
        self.folder as f64 / self.tables.values().sum::<usize>() as f64
    }
}

impl Lapse {
    fn begin() -> Self {
        let mut world = World::blank();
        world.genesis();
        let body = CommandBody::StatePolicy(policy(1, KEPT));
        assert_eq!(world.by("operator", body), Outcome::Accepted);

        world.furnish();
        world.adopt();
        let people = People::begin();
        Self {
            approvers: Role::ALL.map(|role| Approver::new(role, people.trust())),
            people,
            disk: DiskThread::start(VaultDisk::blank(NodeId(1))),
            certificate: world.newest_certificate().certificate.body.id(),
            certificates: Vec::new(),
            header: world.header_body("edge-1", 0),
            world,
            written: Vec::new(),
            kids: Vec::new(),
            offered: 20_000,
            erased: BTreeSet::new(),
            holds: BTreeMap::new(),
            requests: std::env::var("BAILIWICK_REQUESTS")
                .map_or(1, |requests| requests.parse().unwrap()),
            answers: Answers::default(),
            dearest: 0,
            rows: 0,
        }
    }

    /// Replaces one reviewer, and has all approvers make and sign a key certificate for the coming
    /// days.
    fn certify(&mut self, day: u32) {
        let seats = members();
        self.people
            .replace_reviewer(seats[(day / CERTIFIED) as usize % seats.len()]);
        self.believe();

        let call = CommandBody::CallForKeys(self.plan());
        let Outcome::Drafted { draft } = self.world.by("operator", call) else {
            panic!("a draft");
        };

        for (role, at) in members() {
            let offer = match self.approver_at(role, at) {
                Some(approver) => {
                    let seeds = self.seeds();
                    self.approvers[approver].offer(draft, &seeds)
                }
                None => {
                    let member = self.member(role, at);
                    KeyOffer::sign(draft, role, member, self.people.machine(role, at))
                }
            };
            self.world.by("member", CommandBody::OfferKeys { offer });
        }

        let body = query::drafts(&self.world.store)
            .unwrap()
            .pop()
            .and_then(|draft| draft.body)
            .expect("built");
        let id = body.id();
        let terms = policy(1, KEPT).terms.retention.unwrap();
        let retention = Retention::of_terms(&terms).unwrap();

        let mut signatures = Vec::new();
        for (role, at) in members() {
            let signature = match self.approver_at(role, at) {
                Some(approver) => self.approvers[approver].sign(&body, &retention),
                None => MemberSignature {
                    role,
                    slot: at,
                    signature: body.sign(self.people.machine(role, at)),
                },
            };

            let signed = CommandBody::SignCertificate {
                certificate: id,
                signature,
            };
            self.world.by("member", signed);
            signatures.push(signature);
        }

        let periods = (0..).zip(&body.periods);
        self.kids
            .extend(periods.map(|(index, period)| (certificate::kid(&id, index), period.erase_by)));

        let (_, last) = self.kids[self.kids.len() - 1];
        self.certificates.push((id, last));
        self.certificate = id;

        let certificate = KeyCertificate { body, signatures };
        for approver in &mut self.approvers {
            approver.adopt(certificate.clone());
        }
    }

    /// Plans a certificate with daily key periods for the current approvers.
    fn plan(&self) -> CertificatePlan {
        let from = self.world.now.minus(DAY / 4);
        let period = |day: u32| Period {
            not_before: from.plus(DAY * day),
            not_after: from.plus(DAY * (day + 1)),
            erase_by: from.plus(DAY * (day + 1 + 2 * KEPT)),
        };
        let mut plan = CertificatePlan {
            not_before: from,
            not_after: from.plus(DAY * CERTIFIED),
            periods: (0..CERTIFIED).map(period).collect(),
            ..plan(self.world.now)
        };

        for member in &mut plan.workflow.members {
            let machine = self.people.machine(Role::Workflow, member.slot);
            member.identity = IdentityKey::of(machine);
        }

        plan
    }

    /// Returns the index of the real approver in this slot, or `None` if the test acts for the
    /// slot.
    fn approver_at(&self, role: Role, slot: Slot) -> Option<usize> {
        let seat = Seat { role, slot };
        self.approvers
            .iter()
            .position(|approver| approver.seat == seat)
    }

    /// Builds an approver's entry with fresh keys, for a key offer or a roster update.
    fn member(&mut self, role: Role, slot: Slot) -> Member {
        let mut key = || {
            self.offered += 1;
            encapsulation_key(self.offered)
        };
        Member {
            slot,
            organisation: name(&format!("org-{role}-{slot}")),
            name: member_name(role, slot),
            identity: IdentityKey::of(self.people.machine(role, slot)),
            reviewers: vec![IdentityKey::of(&self.people.reviewer(role, slot).key)],
            documents: key(),
            periods: (0..CERTIFIED).map(|_| key()).collect(),
        }
    }

    /// Generates the seeds from which a real approver derives its keys for one certificate.
    fn seeds(&mut self) -> Vec<u8> {
        let mut seeds = Vec::new();
        for _ in 0..=CERTIFIED {
            self.offered += 1;
            seeds.extend_from_slice(&*decapsulation_key(self.offered).to_bytes());
        }
        seeds
    }

    fn session(&mut self, day: u32) -> Session {
        let mut nonce = [0; 16];
        nonce[..4].copy_from_slice(&day.to_be_bytes());
        let opened_at = self.world.now;
        let edge = self.people.edge.clone();
        let key = edge_key(&edge);
        let body = HeaderBody {
            kid: self.kids[day as usize].0,
            edge: name(&edge),
            edge_certificate: edge_certificate_hash(&name(&edge), &IdentityKey::of(&key)),
            nonce: SessionNonce(nonce),
            opened_at,
            expires_at: opened_at.plus(Duration::from_mins(10)),
            ..self.header.clone()
        };

        let header = SessionHeader::sign(body, parts(), &key);
        let sid = header.id();
        let opened = self.world.by(&edge, CommandBody::OpenSession { header });
        assert_eq!(opened, Outcome::SessionOpened { sid });

        Session {
            sid,
            edge,
            next: 0,
            previous: Digest::default(),
        }
    }

    /// Stores one day's records and enters its orders. Every second day, it also places a hold on
    /// the records.
    fn daily(&mut self, day: u32) {
        let subject = 1 + (day % 250) as u8;
        let mut session = self.session(day);
        let records = self.world.records_of(subject, 6);
        assert!(self.world.append(&mut session, records).is_empty());

        let mut held_until = Timestamp(0);
        if day.is_multiple_of(2) {
            let mut hold = order(&self.world, subject, 1);
            match day % 8 {
                6 => self.hold_by_authority(&mut hold),
                _ => drop(place(&mut self.world, &hold)),
            }

            held_until = hold.expires_at;
            self.agree(hold.id(), HoldAction::Place, held_until);
            self.holds.insert(hold.id(), self.written.len());
        }

        self.written.push(DailyRecords {
            subject,
            at: self.world.now,
            held_until,
        });

        for number in 0..self.requests {
            self.request(day, subject, number);
        }

        self.tell_late(day);
        if day % BUSY_EVERY == 7 {
            for _ in 0..2 {
                let records = self.world.records_of(BUSY, 4095);
                self.world.append(&mut session, records);
            }
        }

        if day % BUSY_EVERY == 7 + 31 {
            self.erase_busy();
        }
    }

    /// Enters an order, which is then answered, withdrawn or left to lapse.
    fn request(&mut self, day: u32, subject: u8, number: u32) {
        let mut request = self.world.request(subject, 1);
        if number > 0 {
            request.reference = format!("case-{day}-{number}");
        }

        let ticket = Some(ticket(TicketPriority::Routine));
        let order = World::order_under(self.certificate, request, ticket);
        let id = order.request.id();
        let logged = self.world.by(
            "intake-1",
            CommandBody::Enter(Entry::Order(Box::new(order))),
        );
        assert_matches!(logged, Outcome::RequestLogged { .. });

        if (day * self.requests + number) % ANSWERED_EVERY == 1 {
            self.answer(day, id);
        } else if day.is_multiple_of(3) {
            let reason = "withdrawn".to_owned();
            let recall = CommandBody::RecallRequest {
                request: id,
                reason,
            };
            self.world.by("intake-1", recall);
        }
    }

    /// Has one reviewer of each committee sign a step of a hold.
    fn agree(&mut self, hold: HoldId, action: HoldAction, until: Timestamp) {
        let statement = HoldStatement {
            hold,
            action,
            until,
            root: Digest::default(),
        };
        for (role, at) in [(Role::Workflow, slot(1)), (Role::LegalReview, slot(2))] {
            let person = self.people.reviewer(role, at);
            let decision = HoldDecision::sign(statement, role, at, &person.key);
            let by = person.name.to_string();
            let changed = self.world.by(&by, CommandBody::DecideHold { decision });
            assert_matches!(changed, Outcome::HoldChanged { .. });
        }
    }

    /// Extends or releases some of the holds that were placed 50 days ago.
    fn change_holds(&mut self, day: u32) {
        let now = self.world.now;
        let Some(at) = day.checked_sub(50).map(|at| at as usize) else {
            return;
        };

        let hold = self.holds.iter().find(|(_, written)| **written == at);
        let Some(hold) = hold.map(|(hold, _)| *hold) else {
            return;
        };

        let until = self.written[at].held_until;
        let (action, until) = match day % 3 {
            0 => (HoldAction::Extend, until.plus(DAY * 30)),
            1 => (HoldAction::Release, now),
            _ => return,
        };
        self.agree(hold, action, until);
        self.written[at].held_until = until;
    }

    fn erase_busy(&mut self) {
        let shard = self.world.shard;
        let subject = SubjectPseudonym([BUSY; 16]);
        let mut left = 2 * 4095;
        while left > 0 {
            match self
                .world
                .by("intake-1", CommandBody::EraseSubject { shard, subject })
            {
                Outcome::SubjectErased { erased, more, .. } => {
                    left -= erased;
                    assert_eq!(more, left > 0);
                    assert!(erased > 0, "{left} are left");
                }
                other => panic!("{other:?}"),
            }
        }
    }

    /// Returns the maintenance commands that a vault's leader would propose at `now`.
    fn due(store: &dyn ReadStore, now: Timestamp) -> Result<Vec<CommandBody>, StoreError> {
        let quarter = query::report_period(store)?;
        let is_swept = query::retention(store, now)?.due_since.is_none();
        let steps = [
            query::must_settle(store, now)?.then_some(CommandBody::Settle),
            (quarter < Some(Quarter::of(now))).then_some(CommandBody::OpenReportPeriod),
            query::next_timer(store)?
                .filter(|at| *at <= now)
                .map(|_| CommandBody::PassTime),
            query::must_index(store, now)?.then_some(CommandBody::IndexPeriods),
            query::must_forget(store, now)?.then_some(CommandBody::Forget),
            (!is_swept).then_some(CommandBody::SweepAndLog),
            query::next_erasure(store, now)?,
        ];
        Ok(steps.into_iter().flatten().collect())
    }

    /// Runs a function on the store, and counts the rows that it reads and writes.
    fn counted<T>(&mut self, run: impl FnOnce(&mut CountingStore) -> Result<T, StoreError>) -> T {
        let mut store = CountingStore {
            inner: std::mem::take(&mut self.world.store),
            ..CountingStore::default()
        };
        let result = run(&mut store).unwrap();
        self.dearest = self.dearest.max(store.cost());
        self.rows += store.cost();
        self.world.store = store.inner;
        result
    }

    /// Applies the leader's maintenance commands until none is due.
    fn lead(&mut self) {
        let now = self.world.now;
        for looks in 0.. {
            let due = self.counted(|store| Self::due(store, now));
            assert!(looks < 200, "the leader does not come to an end: {due:?}");
            if due.is_empty() {
                return;
            }
            for body in due {
                let command = self.world.command("vault-1", body);
                let outcome = self.counted(|store| bailiwick_shard::apply(store, now, &command));
                self.world.history.push((now, command));
                let outcome = Outcome::from_bytes(&outcome).unwrap();
                assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
            }
        }
    }

    /// Has the approvers keep capsules of the held records in periods whose keys are due, and then
    /// destroy those keys.
    fn destroy_keys(&mut self, day: u32) {
        let first = day.saturating_sub(2 * KEPT + 100) as usize;
        for at in first..=day as usize {
            let (kid, erase_by) = self.kids[at];
            if self.erased.contains(&kid) {
                continue;
            }

            let found = query::closing(&self.world.store, &kid).unwrap();
            let Some(closed) = found.and_then(|found| found.closed) else {
                continue;
            };

            for held in &closed.holds {
                for (role, number) in Role::ALL
                    .into_iter()
                    .flat_map(|role| [(role, 1), (role, 2)])
                {
                    let kept = self.world.by("member", keep(kid, held, role, number));
                    assert_eq!(kept, Outcome::Accepted);
                }
            }

            for number in [2, 3] {
                self.destroy(kid, erase_by, slot(number));
            }

            self.erased.insert(kid);
        }

        for approver in &mut self.approvers {
            approver.destroy_due(&mut self.world, &self.people);
        }
    }

    /// Logs a workflow approver's intent to destroy its keys of a period, and then its attestation.
    fn destroy(&mut self, kid: KeyId, erase_by: Timestamp, at: Slot) {
        let role = Role::Workflow;
        let machine = self.people.machine(role, at);
        let steps = [
            ErasureStep::Intent(EraseIntent::sign(kid, role, at, erase_by, machine)),
            ErasureStep::Erased(ErasureAttestation::sign(kid, role, at, machine)),
        ];
        for step in steps {
            let said = self.world.by("member", CommandBody::RecordErasure { step });
            assert_eq!(said, Outcome::Accepted);
        }
    }

    /// Asserts that due records and keys were deleted within a day, and that held or undue ones
    /// still exist. It fails if retention falls behind or misses a hold, or if approvers destroy
    /// keys too late or too early. It checks only the keys and records whose due time `is_checked`
    /// accepts.
    fn check(&self, is_checked: impl Fn(Timestamp) -> bool) {
        let now = self.world.now;
        for approver in &self.approvers {
            for (kid, erase_by) in self.kids.iter().filter(|(_, due)| is_checked(*due)) {
                let is_held = approver.holds(*kid);
                let role = approver.seat.role;
                let is_right = if is_held {
                    now < erase_by.plus(DAY)
                } else {
                    *erase_by <= now
                };

                assert!(
                    is_right,
                    "the {role} approver has the key that is due at {erase_by}: {is_held}"
                );
            }
        }

        let recent = self.written.iter().rev().take(240);
        for DailyRecords {
            subject,
            at,
            held_until,
        } in recent
        {
            let due = |days: u32| at.plus(DAY * days).max(*held_until);
            if !is_checked(due(KEPT)) && !is_checked(due(2 * KEPT)) {
                continue;
            }

            let there = kept(&self.world, *subject);
            let is_over = |days: u32| due(days).plus(DAY) <= now;
            let is_kept = |days: u32| now < due(days).minus(DAY);
            let age = now.since(*at).as_secs() / 86_400;
            let most = 6 - 4 * usize::from(is_over(KEPT)) - 2 * usize::from(is_over(2 * KEPT));
            let least = 4 * usize::from(is_kept(KEPT)) + 2 * usize::from(is_kept(2 * KEPT));
            assert!(
                (least..=most).contains(&there),
                "{there} of subject {subject} after {age} days, held until {held_until}: {least} to {most}"
            );
        }
    }

    fn measure(&self) -> Measurements {
        let store = &self.world.store;
        let mut tables = BTreeMap::new();
        for table in store.tables().unwrap() {
            let length: usize = store
                .scan_prefix(table, &[], usize::MAX)
                .unwrap()
                .iter()
                .map(|(key, value)| key.len() + value.len())
                .sum();
            *tables.entry(table.kind).or_default() += length;
        }

        Measurements {
            tables,
            dearest: self.dearest,
            rows: self.rows,
            folder: self.disk.queue(|disk| disk.bytes()).recv().unwrap(),
            states: self.approvers.each_ref().map(Approver::state_bytes),
        }
    }

    /// Applies the day's commands to the vault's files on disk.
    fn store(&mut self, day: u32) {
        let commands = std::mem::take(&mut self.world.history);
        self.disk.queue(move |disk| disk.take(&commands));
        if day.is_multiple_of(CUT_EVERY) {
            self.disk.queue(|disk| disk.checkpoint());
        }
    }
}

#[test]
fn shard_size_and_cost_do_not_grow_over_three_years() {
    let mut lapse = Lapse::begin();
    let mut found = Vec::new();
    for day in 0..DAYS {
        if day.is_multiple_of(CERTIFIED) {
            lapse.certify(day);
        }
        if COMPARED.iter().any(|days| days.start == day) {
            (lapse.dearest, lapse.rows) = (0, 0);
        }

        // The leader closes the periods whose keys are due, and approvers destroy those keys before
        // the day's holds arrive.
        lapse.lead();
        lapse.destroy_keys(day);
        lapse.change_people(day);
        lapse.daily(day);
        lapse.change_holds(day);
        lapse.lead();

        // Each day, check the data whose day of grace has just ended. Occasionally check all data.
        let now = lapse.world.now;
        let checks_all = day % 60 == 59 || day == DAYS - 1;
        lapse.check(|due| checks_all || (due.plus(DAY)..due.plus(DAY * 2)).contains(&now));
        lapse.store(day);
        if COMPARED.iter().any(|days| days.end == day) {
            found.push(lapse.measure());
        }
        if day.is_multiple_of(FORGOTTEN_EVERY) {
            lapse.disk.queue(|disk| disk.forget());
        }

        lapse.world.now = lapse.world.now.plus(DAY);
    }

    lapse.check_answers_forgotten(DAYS - 1);

    // This fails if the record store loses a write or restores deleted rows, or if a snapshot is
    // incomplete.
    let disk = lapse.disk.finish();
    let is_same = dump(&disk.view()) == dump(&lapse.world.store);
    assert!(is_same, "the vault's disk has other rows");

    let [then, later] = &found[..] else {
        panic!("two times");
    };

    let is_like = |then: usize, now: usize| now <= then + then / 20;

    // This fails if a row outlives the request, hold or period that it belongs to.
    assert!(
        is_like(then.alive(), later.alive()),
        "bytes by table: {:?} became {:?}",
        then.tables,
        later.tables
    );

    // This fails if a step reads data about things that ended long ago.
    assert!(
        is_like(then.dearest, later.dearest) && is_like(then.rows, later.rows),
        "{} rows in all became {}, {} in one step {}",
        then.rows,
        later.rows,
        then.dearest,
        later.dearest
    );

    // This fails if the write-ahead log is not truncated, or the store's file does not free the
    // space of deleted rows.
    let folders = [then, later].map(Measurements::folder_a_byte);
    assert!(
        folders[1] <= folders[0] * 1.25,
        "bytes of the folder for a byte of rows: {folders:?}"
    );

    // This fails if an approver keeps more of the log than it needs to judge requests and keys.
    let days = (COMPARED[1].end - COMPARED[0].end) as usize;
    let most = REMEMBERED_A_DAY + REMEMBERED_AN_ORDER * lapse.requests as usize;
    for (then, later) in then.states.iter().zip(later.states) {
        assert!(
            later <= then + days * most,
            "an approver's {then} bytes became {later} in {days} days"
        );
    }

    // This fails if an approver remembers orders forever.
    for approver in &lapse.approvers {
        let requests = approver.requests();
        let most = REMEMBERED_DAYS * lapse.requests;
        assert!(
            requests <= most as usize,
            "an approver remembers {requests} orders, of {DAYS} days"
        );
    }
}
