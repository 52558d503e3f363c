//! Tests the sealing lanes. No record is sealed under a session that the approvers cannot open, a
//! retry sends identical bytes, and a session in an unknown state is never used again.

use std::assert_matches;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bailiwick_api::Refusal;
use bailiwick_api::blocks::BlockResult;
use bailiwick_api::cluster::Accepted;
use bailiwick_api::session::{Certificates, OpenSession, ReadSession, RecordsStored};
use bailiwick_client::certificates::live_certificate;
use bailiwick_client::sealing::{
    HighWater, MemoryHighWater, PreparedRecord, QUEUED_RECORDS, Sealed, Sealing, SealingError,
    SealingIdentity, store, store_until,
};
use bailiwick_envelope::SigningKey;
use bailiwick_envelope::block::SealedBlock;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::proposal::{KeptDays, RetentionTerms};
use bailiwick_envelope::record::{IpEvent, IpRecord, PhoneRecord, Plaintext, TransportProtocol};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_threshold::{DecapsulationKey, RecordToSeal};
use bailiwick_transport::Procedure;
use bailiwick_types::{CertificateId, RecordId, SessionId, SubjectPseudonym, codec};
use bytes::Bytes;
use futures::FutureExt;
use tokio::net::TcpListener;

use crate::support::{
    Answer, Vault, World, answer, cluster, directory, france, home, name, only_block, put,
    rejected, stored,
};

type Appends = Box<dyn Fn(usize) -> Answer + Send + Sync>;

/// A mock leader that reports scripted session states, and answers each appended block according to
/// its order of arrival.
struct Leader {
    vault: Vault,
    opened: Arc<Mutex<Vec<SessionId>>>,
}

impl Leader {
    async fn start(
        certificates: Certificates,
        states: Vec<SessionState>,
        appends: impl Fn(usize) -> Answer + Send + Sync + 'static,
    ) -> Self {
        let appends: Appends = Box::new(appends);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let own = listener.local_addr().expect("bound").to_string();
        let looks = AtomicUsize::new(0);
        let blocks = AtomicUsize::new(0);
        let opened = Arc::new(Mutex::new(Vec::new()));
        let sessions = opened.clone();
        let vault = Vault::on(listener, move |operation, payload| match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            Procedure::ReadCertificate => answer(&certificates),
            Procedure::OpenSession => {
                let message: OpenSession = codec::decode(payload).expect("a header");
                sessions
                    .lock()
                    .expect("not poisoned")
                    .push(message.header.id());
                answer(&Accepted)
            }
            Procedure::SessionStatus => {
                let at = looks.fetch_add(1, Ordering::SeqCst).min(states.len() - 1);
                answer(&states[at])
            }
            Procedure::AppendBlocks => appends(blocks.fetch_add(1, Ordering::SeqCst)),
            other => panic!("{other} is nothing that an edge asks"),
        });
        Self { vault, opened }
    }

    fn opened(&self) -> Vec<SessionId> {
        self.opened.lock().expect("not poisoned").clone()
    }

    fn blocks(&self) -> Vec<Bytes> {
        let asked = self.vault.asked(Procedure::AppendBlocks);
        asked.iter().map(only_block).collect()
    }
}

fn place(block: &Bytes) -> (SessionId, u16) {
    let block = SealedBlock::from_wire(block).expect("a block");
    (block.manifest.sid, block.manifest.block)
}

pub(crate) fn record(number: u16) -> RecordToSeal {
    let mut id = [1; 16];
    id[..2].copy_from_slice(&number.to_be_bytes());
    RecordToSeal {
        record: RecordId(id),
        subject: SubjectPseudonym([2; 16]),
        plaintext: Plaintext::Phone(PhoneRecord {
            digits: "33612345678".to_owned(),
            confirmed_at: bailiwick_client::now().minus(Duration::from_mins(1)),
        }),
    }
}

pub(crate) fn identity(world: &World, high_water: Arc<dyn HighWater>) -> Arc<SealingIdentity> {
    Arc::new(SealingIdentity {
        edge: name("edge-1"),
        key: SigningKey::from_bytes(&[42; 32]),
        trust: world.trust(),
        session_lifetime: Duration::from_mins(10),
        high_water,
    })
}

fn seal(world: &World, leader: &Leader, deadline: Duration) -> Sealing {
    let cluster = cluster(&[&leader.vault], "edge", deadline);
    let identity = identity(world, Arc::new(MemoryHighWater::default()));
    Sealing::start(cluster, home(), identity, 1)
}

const SOON: Duration = Duration::from_secs(10);

async fn until_asked(vault: &Vault, operation: Procedure, count: usize) {
    while vault.asked(operation).len() < count {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}
const CONFIRMED: [SessionState; 1] = [SessionState::Confirmed];

#[tokio::test]
async fn a_retry_sends_identical_bytes_and_duplicates_are_per_record() {
    let world = World::new();
    let leader = Leader::start(
        world.certificates(),
        CONFIRMED.into(),
        |number| match number {
            0 => Err(Refusal::Unknown),
            1 => Err(Refusal::Unavailable),
            _ => answer(&vec![BlockResult::Ok(RecordsStored {
                duplicates: vec![1],
                conflicts: vec![2],
            })]),
        },
    )
    .await;

    let sealing = seal(&world, &leader, SOON);
    let results = put(&sealing, vec![record(1), record(2), record(3)]).await;
    let expected = [Sealed::Stored, Sealed::Duplicate, Sealed::Conflict];
    assert_eq!(results.expect("sealed"), expected);

    let blocks = leader.blocks();
    assert_eq!(blocks.len(), 3);
    assert!(blocks.iter().all(|block| *block == blocks[0]));

    // The block got a definite answer in the end, so its session stays in use.
    put(&sealing, vec![record(4)]).await.expect("sealed");
    let first = place(&blocks[0]);
    let second = place(&leader.blocks()[3]);
    assert_eq!((second.0, second.1), (first.0, first.1 + 1));
}

/// After a crash or a lost answer, the edge cannot know a session's last stored block, so it must
/// never use that session again.
#[tokio::test]
async fn a_session_of_unknown_state_is_never_used_again() {
    let world = World::new();
    let lost = Arc::new(AtomicUsize::new(0));
    let losing = lost.clone();
    let leader = Leader::start(
        world.certificates(),
        CONFIRMED.into(),
        move |_| match losing.load(Ordering::SeqCst) {
            0 => Err(Refusal::Unknown),
            _ => stored(),
        },
    )
    .await;

    // The first block uses up this deadline, and every other call must meet it.
    let sealing = seal(&world, &leader, Duration::from_secs(3));
    let results = put(&sealing, vec![record(1), record(2)])
        .await
        .expect("reported");
    assert_eq!(results, [Sealed::Unknown; 2]);

    lost.store(1, Ordering::SeqCst);
    let results = put(&sealing, vec![record(1), record(2)])
        .await
        .expect("sealed");
    assert_eq!(results, [Sealed::Stored; 2]);

    let blocks = leader.blocks();
    let before = &blocks[0];
    let after = &blocks[blocks.len() - 1];
    assert_ne!(
        place(before).0,
        place(after).0,
        "the session was used again"
    );
    assert_eq!(place(after).1, 0);
}

/// The edge gives up a silent region in this way, so that the other records of a call do not wait.
#[tokio::test]
async fn an_abandoned_call_does_not_wait_for_its_blocks_deadline() {
    let world = World::new();
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| {
        Err(Refusal::Unknown)
    })
    .await;
    let sealing = seal(&world, &leader, Duration::from_mins(10));
    let records = vec![PreparedRecord::new(home(), address(1), 1)];
    let abandoned = |_| until_asked(&leader.vault, Procedure::AppendBlocks, 1).boxed();
    let call = store_until(vec![&sealing], records, abandoned);
    let results = tokio::time::timeout(SOON * 6, call).await.expect("ends");
    assert_matches!(results[..], [Ok(record)] if record.sealed == Sealed::Unknown, "{results:?}");
}

#[tokio::test]
async fn a_refused_session_seals_the_same_ids_anew() {
    let world = World::new();
    let leader = Leader::start(
        world.certificates(),
        CONFIRMED.into(),
        |number| match number {
            0 => rejected("block-expired"),
            _ => stored(),
        },
    )
    .await;
    let sealing = seal(&world, &leader, SOON);
    let results = put(&sealing, vec![record(1), record(2)])
        .await
        .expect("sealed");
    assert_eq!(results, [Sealed::Stored; 2]);

    let blocks = leader.blocks();
    let read = |block: &Bytes| SealedBlock::from_wire(block).expect("a block");
    let first = read(&blocks[0]);
    let second = read(&blocks[1]);
    assert_ne!(first.manifest.sid, second.manifest.sid);

    for (record, other) in first.records.iter().zip(&second.records) {
        assert_eq!(
            record.record, other.record,
            "an id that changes is stored twice"
        );
        assert_ne!(record.ciphertext, other.ciphertext);
    }
}

/// A refusal that is the edge's fault must not be reported as a refusal of the record, because the
/// backend would then drop the record.
#[tokio::test]
async fn refusals_unrelated_to_the_session_are_not_retried() {
    let world = World::new();
    for (code, is_final) in [("block-root", true), ("block-not-enrolled", false)] {
        let answer = move |_| rejected(code);
        let leader = Leader::start(world.certificates(), CONFIRMED.into(), answer).await;
        let refused = put(&seal(&world, &leader, SOON), vec![record(1)]).await;
        match refused {
            Err(SealingError::Refused(_)) if is_final => {}
            Err(SealingError::NoSession(_)) if !is_final => {}
            other => panic!("{code}: {other:?}"),
        }
        assert_eq!(leader.blocks().len(), 1);
    }
}

/// A freeze must not fail the records or exhaust the edge's session rate limit. The block waits
/// under its session, and is stored when the shard is unfrozen.
#[tokio::test]
async fn a_frozen_shard_is_waited_for_under_one_session() {
    let world = World::new();
    let leader = Leader::start(
        world.certificates(),
        CONFIRMED.into(),
        |number| match number {
            0 | 1 => rejected("frozen"),
            _ => stored(),
        },
    )
    .await;
    let results = put(&seal(&world, &leader, SOON), vec![record(1)])
        .await
        .expect("sealed");
    assert_eq!(results, [Sealed::Stored]);

    let blocks = leader.blocks();
    assert_eq!(blocks.len(), 3);
    assert!(blocks.iter().all(|block| *block == blocks[0]));
    assert_eq!(leader.opened().len(), 1);
}

#[tokio::test]
async fn a_session_is_renewed_once_when_its_time_has_passed() {
    let world = World::new();
    let states = vec![SessionState::Confirmed];
    let leader = Leader::start(world.certificates(), states, |_| stored()).await;
    let sealing = seal(&world, &leader, SOON);
    for (number, lead) in [
        (1, Some(SOON * 60)),
        (2, Some(Duration::ZERO)),
        (3, None),
        (4, None),
    ] {
        put(&sealing, vec![record(number)]).await.expect("sealed");
        if let Some(lead) = lead {
            sealing.renew_sessions_after(bailiwick_client::now().plus(lead));
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    }

    let places: Vec<_> = leader.blocks().iter().map(place).collect();
    let opened = leader.opened();
    let [first, second] = opened[..] else {
        panic!("{opened:?}");
    };
    assert_eq!(places, [(first, 0), (first, 1), (second, 0), (second, 1)]);
}

#[tokio::test]
async fn nothing_is_sealed_under_a_session_that_is_not_confirmed() {
    let world = World::new();
    let states = vec![
        SessionState::Failed,
        SessionState::Pending,
        SessionState::Degraded,
    ];
    let leader = Leader::start(world.certificates(), states, |_| stored()).await;
    let sealing = seal(&world, &leader, SOON);

    while !sealing.is_ready() {
        assert!(leader.blocks().is_empty());
        tokio::time::sleep(Duration::from_millis(5)).await;
    }

    put(&sealing, vec![record(1)]).await.expect("sealed");
    let opened = leader.opened();
    assert_eq!(opened.len(), 2);
    assert_eq!(
        place(&leader.blocks()[0]).0,
        opened[1],
        "the first one failed"
    );

    // The edge polled the second session until it was confirmed.
    let looks = leader.vault.asked(Procedure::SessionStatus);
    let looked = |payload: &Bytes| codec::decode::<ReadSession>(payload).expect("a look").sid;
    assert_eq!(
        looks.iter().map(looked).collect::<Vec<_>>(),
        [opened[0], opened[1], opened[1]]
    );
}

/// After an idle spell, both the current session and the one opened in advance have expired. The
/// next record must still be stored.
#[tokio::test]
async fn sessions_that_ended_unused_cost_no_record() {
    let world = World::new();
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| stored()).await;
    let cluster = cluster(&[&leader.vault], "edge", SOON);
    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let mut identity = Arc::into_inner(identity).expect("nobody else has it");
    identity.session_lifetime = Duration::from_secs(1);

    let quiet = identity.session_lifetime * 2;
    let sealing = Sealing::start(cluster, home(), Arc::new(identity), 1);
    let mut number = 0;

    // Keep sending records until the second session is open.
    while leader.vault.asked(Procedure::SessionStatus).len() < 2 {
        let results = put(&sealing, vec![record(number)]).await.expect("sealed");
        assert_eq!(results, [Sealed::Stored]);
        number += 1;
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    tokio::time::sleep(quiet).await;
    let results = put(&sealing, vec![record(number)]).await.expect("sealed");
    assert_eq!(results, [Sealed::Stored]);

    let last = place(leader.blocks().last().expect("a block")).0;
    assert!(!leader.opened()[..2].contains(&last), "a session of before");
}

/// The approvers stop confirming sessions while no records arrive. The edge must notice this before
/// the next record comes.
#[tokio::test]
async fn an_idle_edge_knows_that_it_can_seal_no_more() {
    let world = World::new();
    let states = vec![SessionState::Confirmed, SessionState::Failed];
    let leader = Leader::start(world.certificates(), states, |_| stored()).await;
    let cluster = cluster(&[&leader.vault], "edge", SOON);
    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let mut identity = Arc::into_inner(identity).expect("nobody else has it");

    // The edge is ready only for this long, and the test must see it.
    identity.session_lifetime = Duration::from_secs(3);
    let sealing = Sealing::start(cluster, home(), Arc::new(identity), 1);
    for is_ready in [true, false] {
        let changed = async {
            while sealing.is_ready() != is_ready {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        let changed = tokio::time::timeout(SOON, changed).await;
        assert!(changed.is_ok(), "ready: {is_ready}");
    }
}

/// The edge's clock is in the new key period, the shard's still in the old one.
#[tokio::test]
async fn a_period_that_has_not_begun_for_the_shard_is_waited_for() {
    let world = World::new();
    let certificates = world.certificates();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let opened = AtomicUsize::new(0);
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadCertificate => answer(&certificates),
        Procedure::OpenSession => match opened.fetch_add(1, Ordering::SeqCst) {
            0 => rejected("session-period-not-now"),
            _ => answer(&Accepted),
        },
        Procedure::SessionStatus => answer(&SessionState::Confirmed),
        Procedure::AppendBlocks => stored(),
        other => panic!("{other} is nothing that an edge asks"),
    });

    let cluster = cluster(&[&vault], "edge", SOON);
    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let results = put(
        &Sealing::start(cluster, home(), identity, 1),
        vec![record(1)],
    )
    .await
    .expect("sealed");
    assert_eq!(results, [Sealed::Stored]);
    assert_eq!(vault.asked(Procedure::OpenSession).len(), 2);
}

/// Once an edge has sealed under a key period, it never seals under an earlier one, however fresh
/// that period's certificate looks.
#[tokio::test]
async fn edge_rejects_older_period() {
    let world = World::new();
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| stored()).await;
    let high_water = Arc::new(MemoryHighWater::default());
    let begin = world.certificate.body.periods[0].not_before;
    high_water
        .raise(france(), begin.plus(Duration::from_secs(1)))
        .expect("in memory");

    let cluster = cluster(&[&leader.vault], "edge", SOON);
    let refused = put(
        &Sealing::start(cluster, home(), identity(&world, high_water), 1),
        vec![record(1)],
    )
    .await;
    assert_matches!(refused, Err(SealingError::NoSession(_)));
    assert!(leader.opened().is_empty() && leader.blocks().is_empty());
}

/// The high-water mark must be saved before anything is sealed. While saving fails, only the first
/// session is opened in vain.
#[tokio::test]
async fn the_high_water_mark_is_raised_before_anything_is_sealed() {
    let world = World::new();
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| stored()).await;
    struct Full;

    impl HighWater for Full {
        fn mark(&self, _: bailiwick_types::Jurisdiction) -> Option<bailiwick_types::Timestamp> {
            None
        }
        fn raise(
            &self,
            _: bailiwick_types::Jurisdiction,
            _: bailiwick_types::Timestamp,
        ) -> std::io::Result<()> {
            Err(std::io::Error::other("the disk is full"))
        }
    }

    let cluster = cluster(&[&leader.vault], "edge", SOON);
    let sealing = Sealing::start(cluster, home(), identity(&world, Arc::new(Full)), 1);
    for _ in 0..3 {
        assert!(put(&sealing, vec![record(1)]).await.is_err());
    }

    assert_eq!(leader.opened().len(), 1);
    assert!(leader.blocks().is_empty());
}

/// An edge's clock is ahead, past the end of the key period, so the vaults refuse its session. Once
/// the clock is corrected, the edge must seal again at once, and not wait for the later period to
/// begin.
#[tokio::test]
async fn a_refused_period_does_not_raise_the_high_water_mark() {
    let world = World::new();
    let certificates = world.certificates();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let high_water = Arc::new(MemoryHighWater::default());
    let marks = Arc::new(Mutex::new(Vec::new()));
    let mark = high_water.clone();
    let seen = marks.clone();
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadCertificate => answer(&certificates),
        Procedure::OpenSession => {
            let mut seen = seen.lock().expect("not poisoned");
            seen.push(mark.mark(france()));
            match seen.len() {
                1 => rejected("session-period-not-now"),
                _ => answer(&Accepted),
            }
        }
        Procedure::SessionStatus => answer(&SessionState::Confirmed),
        Procedure::AppendBlocks => stored(),
        other => panic!("{other} is nothing that an edge asks"),
    });

    let cluster = cluster(&[&vault], "edge", SOON);
    let results = put(
        &Sealing::start(cluster, home(), identity(&world, high_water.clone()), 1),
        vec![record(1)],
    )
    .await
    .expect("sealed");
    assert_eq!(results, [Sealed::Stored]);
    assert_eq!(marks.lock().expect("not poisoned")[..2], [None, None]);

    let begin = world.certificate.body.periods[0].not_before;
    assert_eq!(high_water.mark(france()), Some(begin));
}

/// Attack: a vault gives an edge a forged key certificate, one that is not in the log, or one under
/// a checkpoint that is too old or cosigned by only one committee.
#[tokio::test]
async fn an_edge_rejects_unverified_key_certificates() {
    let mut world = World::new();
    let certificate = CertificateId([9; 32]);
    let others = world.log(LeafContent::Certificate { certificate }) as usize;
    let now = bailiwick_client::now();
    let trust = world.trust();
    let everybody: Vec<_> = world.members.keys().copied().collect();
    let one_role: Vec<_> = everybody[..3].to_vec();
    let size = world.leaves.len();

    let day = Duration::from_hours(24);

    let mut swapped = World::new();
    let stranger = DecapsulationKey::from_bytes(&[251; 32]).encapsulation_key();
    swapped.certificate.body.workflow.members[0].periods = vec![stranger];

    let mut not_logged = world.certificates();
    not_logged.valid[0].proof[0].0[0] ^= 1;
    let mut unsigned = world.certificates();
    unsigned.checkpoint = None;

    for (what, certificates) in [
        ("a member's key swapped", swapped.certificates()),
        (
            "strangers in every seat",
            World::of_strangers().certificates(),
        ),
        (
            "signed, beside a leaf of no certificate",
            world.certificates_with_leaf(0),
        ),
        (
            "signed, beside another certificate's leaf",
            world.certificates_with_leaf(others),
        ),
        ("a proof that does not verify", not_logged),
        (
            "an old checkpoint",
            world.certificates_under(world.checkpoint_by(size, now.minus(day * 2), everybody)),
        ),
        (
            "cosigned by one role",
            world.certificates_under(world.checkpoint_by(size, now, one_role)),
        ),
        ("no checkpoint", unsigned),
    ] {
        let leader = Leader::start(certificates, CONFIRMED.into(), |_| stored()).await;
        let cluster = cluster(&[&leader.vault], "edge", SOON);

        // The client either fails, or asks again in the hope of a better checkpoint.
        tokio::select! {
            live = live_certificate(&cluster, &trust, france(), now) => assert!(live.is_err(), "{what}"),
            () = until_asked(&leader.vault, Procedure::ReadCertificate, 2) => {}
        }
        assert!(leader.opened().is_empty(), "{what}");
    }

    // As a control, the unmodified certificate is accepted.
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| stored()).await;
    let cluster = cluster(&[&leader.vault], "edge", SOON);
    let now = bailiwick_client::now();
    let live = live_certificate(&cluster, &world.trust(), france(), now)
        .await
        .expect("believed");
    assert_eq!(live.certificate.id(), world.certificate.body.id());
}

#[tokio::test]
async fn a_full_queue_refuses_at_once_and_counts_records() {
    let world = World::new();

    // No session is ever confirmed, so all records stay in the queue.
    let leader = Leader::start(world.certificates(), vec![SessionState::Pending], |_| {
        stored()
    })
    .await;
    let sealing = Arc::new(seal(&world, &leader, SOON));

    let mut waiting = tokio::task::JoinSet::new();

    // Many callers with one record each can wait at the same time.
    for number in 0..1000 {
        let sealing = sealing.clone();
        waiting.spawn(async move { put(&sealing, vec![record(number)]).await });
    }

    for _ in 0..(QUEUED_RECORDS - 1000) / 4096 {
        let sealing = sealing.clone();
        let block = (0..4096).map(record).collect();
        waiting.spawn(async move { put(&sealing, block).await });
    }

    while sealing.queued() < 1000 + (QUEUED_RECORDS - 1000) / 4096 {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }

    let refused = put(&sealing, (0..4096).map(record).collect()).await;
    assert_matches!(refused, Err(SealingError::Overloaded));

    let over = put(&sealing, (0..4097).map(record).collect()).await;
    assert_matches!(over, Err(SealingError::Record(_)));
    assert!(
        put(&sealing, Vec::new())
            .await
            .expect("nothing to do")
            .is_empty()
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn waiting_records_share_a_block() {
    let world = World::new();
    let leader = Leader::start(world.certificates(), CONFIRMED.into(), |_| {
        std::thread::sleep(Duration::from_millis(20));
        stored()
    })
    .await;
    let sealing = Arc::new(seal(&world, &leader, SOON));

    let mut puts = tokio::task::JoinSet::new();
    for number in 0..400 {
        let sealing = sealing.clone();
        puts.spawn(async move { put(&sealing, vec![record(number)]).await });
    }

    while let Some(done) = puts.join_next().await {
        assert_eq!(done.expect("joined").expect("sealed"), [Sealed::Stored]);
    }

    let blocks = leader.blocks();
    let read = |block: &Bytes| SealedBlock::from_wire(block).expect("a block");
    let ids: BTreeSet<_> = blocks
        .iter()
        .flat_map(|block| read(block).records)
        .map(|record| record.record)
        .collect();
    assert_eq!(ids.len(), 400, "every record once");
    assert!(
        blocks.len() < 100,
        "{} blocks: what waits is joined",
        blocks.len()
    );

    // Each session's blocks are numbered without a gap.
    for session in leader.opened() {
        let numbers: Vec<u16> = blocks
            .iter()
            .map(place)
            .filter(|(sid, _)| *sid == session)
            .map(|(_, number)| number)
            .collect();
        let expected: Vec<u16> = (0..numbers.len() as u16).collect();
        assert_eq!(numbers, expected);
    }
}

#[tokio::test]
async fn a_disk_that_is_too_full_for_a_session_is_named() {
    let world = World::new();
    let certificates = world.certificates();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadCertificate => answer(&certificates),
        _ => Err(Refusal::Overloaded),
    });
    vault.fill_disk();
    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let cluster = cluster(&[&vault], "edge", Duration::from_secs(3));
    let sealing = Sealing::start(cluster, home(), identity, 1);
    let error = put(&sealing, vec![record(1)]).await.expect_err("no space");
    assert!(error.to_string().contains("are full"), "{error}");
}

/// Starts to seal for a mock vault whose policy keeps phone numbers while they are in use. It
/// answers the call for their keys with `lasting`.
async fn keeping_numbers(lasting: Answer) -> (Vault, Sealing) {
    let world = World::new();
    let certificates = world.certificates();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let kept = KeptDays { min: 0, max: 30 };
    let terms = RetentionTerms {
        ip: kept,
        phone: kept,
        keeps_numbers_in_use: true,
    };
    let vault = Vault::with_policy("vault", listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadRetention => answer(&Some(terms)),
        Procedure::ReadCertificate => answer(&certificates),
        Procedure::ReadLastingCertificates => lasting.clone(),
        Procedure::OpenSession => answer(&Accepted),
        Procedure::SessionStatus => answer(&SessionState::Confirmed),
        Procedure::AppendBlocks => stored(),
        other => panic!("{other} is nothing that an edge asks"),
    });

    let identity = identity(&world, Arc::new(MemoryHighWater::default()));
    let sealing = Sealing::start(cluster(&[&vault], "edge", SOON), home(), identity, 1);
    (vault, sealing)
}

fn address(number: u16) -> RecordToSeal {
    RecordToSeal {
        plaintext: Plaintext::Ip(IpRecord {
            address: "192.0.2.1".parse().expect("an address"),
            port: None,
            transport: TransportProtocol::Tcp,
            event: IpEvent::Login,
            seen_at: bailiwick_client::now(),
            accuracy_ms: 0,
        }),
        ..record(number)
    }
}

#[tokio::test]
async fn the_numbers_and_addresses_of_a_call_share_one_entry() {
    let (vault, sealing) = keeping_numbers(answer(&World::lasting().certificates())).await;
    vault.take_lists();
    // The first two calls wait for the two sessions.
    for records in [
        vec![address(1)],
        vec![record(2)],
        vec![record(3), address(4), record(5)],
    ] {
        let expected = vec![Sealed::Stored; records.len()];
        assert_eq!(put(&sealing, records).await.expect("sealed"), expected);
    }
    assert_eq!(vault.take_lists(), [1, 1, 2]);
}

#[tokio::test]
async fn addresses_do_not_wait_for_the_session_of_phone_numbers() {
    let (_vault, sealing) = keeping_numbers(Err(Refusal::Unavailable)).await;
    let addresses = async {
        while sealing.queued() == 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        put(&sealing, vec![address(2)]).await
    };
    tokio::select! {
        number = put(&sealing, vec![record(1)]) => panic!("the number came first: {number:?}"),
        results = addresses => assert_eq!(results.expect("sealed"), [Sealed::Stored]),
    }
}

/// Attack: a vault offers ordinary keys for a phone number that must stay, which would then be lost
/// with them. The addresses of the same call are stored all the same.
#[tokio::test]
async fn a_number_that_must_stay_is_not_sealed_under_ordinary_keys() {
    let (_vault, sealing) = keeping_numbers(answer(&World::new().certificates())).await;
    let refused = put(&sealing, vec![record(1)]).await.expect_err("no keys");
    assert!(
        refused
            .to_string()
            .contains("FR has no keys for phone numbers"),
        "{refused}"
    );

    let records =
        [record(1), address(2), record(3)].map(|record| PreparedRecord::new(home(), record, 1));
    let results = store(vec![&sealing], records.into()).await;
    assert_matches!(results[..], [Err(_), Ok(address), Err(_)] if address.sealed == Sealed::Stored, "{results:?}");

    let fault = sealing.number_fault().expect("the edge reports it");
    assert!(fault.contains("no keys for phone numbers"), "{fault}");
    assert_eq!(sealing.fault(), None);
}
