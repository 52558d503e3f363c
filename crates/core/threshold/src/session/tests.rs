//! Tests which records an attacker can and cannot decrypt after copying an edge's memory.

use std::assert_matches;

use bailiwick_envelope::MacTag;
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_types::{Role, SlotMask};
use zeroize::Zeroizing;

use super::*;
use crate::opening::SelectedRecord;
use crate::prf::Prf;
use crate::world::{self, World, by_hand, selected_records, slot, some_records};

/// A copy of the ratchet keys in a sealer, as an attacker would obtain it.
struct Snapshot {
    /// The keys of the sealer's next block.
    current: Vec<Prf>,
    /// The chain keys, from which the keys of later blocks can be derived.
    chains: Vec<Chain>,
    next_block: u16,
}

fn snapshot(sealer: &Sealer) -> Snapshot {
    let copy = |keys: &Vec<Prf>| keys.iter().map(Prf::copy).collect();
    Snapshot {
        current: sealer
            .ratchet
            .keys
            .as_ref()
            .map(|keys| copy(&keys.values))
            .unwrap_or_default(),
        chains: sealer.ratchet.chains.iter().map(Chain::duplicate).collect(),
        next_block: sealer.next_block,
    }
}

impl Snapshot {
    /// Derives the candidate keys for `next_block` and later blocks, starting with the current
    /// keys.
    fn reachable_keys(&self) -> Vec<Vec<Prf>> {
        let mut chains: Vec<Chain> = self.chains.iter().map(Chain::duplicate).collect();
        let mut reachable = vec![self.current.iter().map(Prf::copy).collect::<Vec<Prf>>()];
        for _ in self.next_block..20 {
            let dealt = chains.len().saturating_sub(1);
            reachable.push(chains[..dealt].iter().map(Chain::block_key).collect());
            // Also try each chain key as a block key, in case the implementation confuses the two.
            reachable.push(
                chains[..dealt]
                    .iter()
                    .map(|chain| Prf::new(&chain.bytes()))
                    .collect(),
            );
            chains.iter_mut().for_each(Chain::advance);
        }
        reachable
    }

    fn can_open(&self, record: &SelectedRecord) -> bool {
        self.reachable_keys()
            .iter()
            .any(|keys| by_hand::values_open(record, &values(keys, record).concat()))
    }
}

fn values(keys: &[Prf], record: &SelectedRecord) -> Vec<[u8; 32]> {
    let x = record.label.record_input(&record.alpha);
    keys.iter()
        .map(|key| key.mac(MacTag::Value, &x.0))
        .collect()
}

/// Seals three blocks in one session, and takes a snapshot of the sealer after the second.
fn stolen_after_two_blocks() -> (World, VerifiedHeader, Vec<SelectedRecord>, Snapshot) {
    let mut world = World::new();
    let (header, mut sealer) = world.session();
    let mut records = Vec::new();
    let mut stolen = None;
    for number in 0..3 {
        if number == 2 {
            stolen = Some(snapshot(&sealer));
        }
        let block = world.seal(&mut sealer, &some_records());
        records.push(selected_records(&header, &block, 0).remove(0));
    }

    (
        world,
        header,
        records,
        stolen.expect("taken before the third block"),
    )
}

/// Attack: the edge's memory is read after a block is sealed. The attacker can open the next block,
/// which is a documented limit, but no earlier one. No dealt key or earlier chain key remains in
/// memory.
#[test]
fn edge_memory_after_block_cannot_open_past() {
    let (world, header, records, stolen) = stolen_after_two_blocks();
    assert!(
        stolen.can_open(&records[2]),
        "the control: the thief's work is done right"
    );
    assert!(!stolen.can_open(&records[0]) && !stolen.can_open(&records[1]));

    let body = header.body();
    let dealt = world.rng.drawn[1..7].iter();
    for (commitment, key) in body.commitments.iter().zip(dealt) {
        let key: [u8; 32] = key.as_slice().try_into().expect("32 bytes");
        let context = context_hash(
            &body.kid,
            &body.nonce,
            Some((commitment.role, commitment.holders)),
        );
        assert_eq!(
            bailiwick_envelope::mac(&key, MacTag::Commitment, &context.0),
            commitment.value
        );

        let mut past = SessionKey(Zeroizing::new(key)).start_chain(&context);
        for _ in 0..3 {
            let same = |chain: &Chain| chain.bytes() == past.bytes() || chain.bytes() == key;
            assert!(
                !stolen.chains.iter().any(same),
                "a chain key of the past is still there"
            );
            past.advance();
        }
    }
}

/// Attack: the edge's memory is read just after a session is opened. It contains neither the dealt
/// keys nor the chain roots, so the attacker cannot recreate a part or a commitment.
#[test]
fn dealt_keys_are_gone_when_the_session_is_open() {
    let mut world = World::new();
    let (_, sealer) = world.session();
    let stolen = snapshot(&sealer);
    let dealt: Vec<&Vec<u8>> = world
        .rng
        .drawn
        .iter()
        .filter(|draw| draw.len() == 32)
        .collect();
    // There are six dealt keys and `kap_rho`. Each part's encapsulation draws 64 bytes, and is
    // filtered out.
    assert_eq!(dealt.len(), 7);
    for chain in &stolen.chains {
        assert!(dealt.iter().all(|key| key.as_slice() != chain.bytes()));
    }
}

/// A memory snapshot opens the remaining blocks of its own session, but none of the next session.
#[test]
fn next_session_heals_after_snapshot() {
    let (mut world, _, records, stolen) = stolen_after_two_blocks();
    let (header, mut sealer) = world.session();
    for _ in 0..4 {
        let block = world.seal(&mut sealer, &some_records());
        let record = selected_records(&header, &block, 0).remove(0);
        assert!(!stolen.can_open(&record));
    }
    assert!(stolen.can_open(&records[2]));
}

/// Attack: the attacker has the edge's memory and all members of one committee. Earlier blocks stay
/// closed, because neither has the other committee's keys for them. As a control, the next block
/// does open.
#[test]
fn edge_plus_role_cannot_open_past() {
    let (world, header, records, stolen) = stolen_after_two_blocks();
    for corrupt in Role::ALL {
        let sets = |role| {
            world
                .certificate
                .body()
                .committee(role)
                .threshold
                .holder_sets()
        };

        let first = match corrupt {
            Role::Workflow => 0,
            Role::LegalReview => sets(Role::Workflow).len(),
        };

        for record in &records {
            let x = record.label.record_input(&record.alpha);
            let mut honest: Vec<(SlotMask, [u8; 32])> = Vec::new();
            for number in 1..=3 {
                let mut part = world.part(&header, corrupt, slot(number));
                honest.extend(&part.values(record.label.block, &[(0, x)])[0].values);
            }

            honest.sort();
            honest.dedup();
            assert_eq!(honest.len(), sets(corrupt).len());

            let opened = stolen.reachable_keys().iter().any(|keys| {
                let mut all = values(keys, record);
                for (index, (_, value)) in honest.iter().enumerate() {
                    all[first + index] = *value;
                }
                by_hand::values_open(record, &all.concat())
            });

            let block = record.label.block;
            assert_eq!(
                opened,
                block == stolen.next_block,
                "{corrupt}, block {block}"
            );
        }
    }
}

/// Sealing the last block erases all keys and ends the session.
#[test]
fn the_last_block_ends_the_keys() {
    let world = World::new();
    let mut parameters = world.parameters();
    parameters.max_block = 1;
    let (_, mut sealer) = open_session(&mut world::FixedRng::new(4), parameters).expect("valid");
    assert_eq!((sealer.next_block(), sealer.max_block), (0, 1));
    sealer
        .seal(&some_records(), 1, world.now)
        .expect("the only block");
    assert!(sealer.is_exhausted(world.now));
    assert!(sealer.ratchet.keys.is_none() && sealer.ratchet.chains.is_empty());
    let refused = sealer.seal(&some_records(), 1, world.now);
    assert_eq!(refused, Err(SealError::Exhausted));
}

/// A block that is rejected, for being empty, too large, late or invalid, does not use up a block
/// number.
#[test]
fn refused_blocks_consume_nothing() {
    let mut world = World::new();
    let (_, mut sealer) = world.session();
    let late = sealer.expires_at();
    assert_eq!(
        sealer.seal(&some_records(), 1, late),
        Err(SealError::Exhausted)
    );
    assert_eq!(sealer.seal(&[], 1, world.now), Err(SealError::Count(0)));

    let many: Vec<RecordToSeal> = (0..4097).map(|_| world::phone(1, "1")).collect();
    assert_eq!(
        sealer.seal(&many, 1, world.now),
        Err(SealError::Count(4097))
    );

    let bad = [world::phone(1, "1"), world::phone(2, "not digits")];
    let refused = sealer.seal(&bad, 1, world.now);
    assert_matches!(refused, Err(SealError::Plaintext { index: 1, .. }));
    assert_eq!(sealer.next_block(), 0);

    world.seal(&mut sealer, &some_records());
    assert_eq!(sealer.next_block(), 1);
}

#[test]
fn a_block_may_have_4096_records() {
    let mut world = World::new();
    let (_, mut sealer) = world.session();
    let records: Vec<RecordToSeal> = (0..4096).map(|_| world::phone(1, "1")).collect();
    assert_eq!(world.seal(&mut sealer, &records).records.len(), 4096);
}

#[test]
fn a_sealer_knows_the_period_of_its_session() {
    let mut world = World::new();
    for period in [0, 1] {
        let (_, sealer) = world.session();
        assert_eq!(sealer.period(), period);
        world.now = world.now.plus(world::DAY);
    }
}
