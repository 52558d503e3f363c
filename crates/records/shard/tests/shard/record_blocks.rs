//! Tests the proof of when records were stored, which excuses a retracted record to an approver.

use bailiwick_envelope::evidence::EvidenceBlock;
use bailiwick_envelope::index::IndexedRecord;
use bailiwick_shard::query;
use bailiwick_types::SessionId;

use crate::world::*;

#[test]
fn only_the_blocks_of_stored_records_are_shown_and_none_of_the_records() {
    let mut world = World::ready();
    world.adopt();
    let header = world.header("edge-1", 1);
    let mut session = world.open("edge-1", 1);

    let mut blocks = Vec::new();
    for _ in 0..3 {
        world.wait(1);
        let records = world.records_of(1, 2);
        let block = session.block(world.now, records.clone());
        world.append(&mut session, records);
        blocks.push(EvidenceBlock {
            manifest: block.manifest,
            signature: block.signature,
        });
    }

    let record = |sid, block, index| IndexedRecord {
        minute: START.minute(),
        sid,
        block,
        index,
    };
    let unknown_session = record(SessionId([9; 32]), 1, 0);
    let unknown_block = record(session.sid, 3, 0);
    let unknown_record = record(session.sid, 1, 2);
    let asked = [
        unknown_session,
        record(session.sid, 2, 1),
        unknown_block,
        record(session.sid, 0, 0),
        unknown_record,
        record(session.sid, 0, 1),
    ];

    let shown = query::record_blocks(&world.store, world.shard, &asked).unwrap();
    assert_eq!(shown.sessions, [header]);
    assert_eq!(shown.blocks, [blocks[0].clone(), blocks[2].clone()]);
    assert_eq!(shown.records, []);
}
