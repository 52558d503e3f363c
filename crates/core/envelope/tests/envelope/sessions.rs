//! Tests the checks that a shard makes of an edge's session headers and blocks.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use bailiwick_envelope::block::{
    BatchManifest, BlockContext, BlockError, BorrowedBlock, RowSuffix, SealedBlock, SealedRecord,
    block_root,
};
use bailiwick_envelope::details::AccountPadding;
use bailiwick_envelope::header::{
    Commitment, HeaderBody, HeaderError, SealedPart, SessionHeader, edge_certificate_hash,
};
use bailiwick_envelope::{Canonical, DecodeError, IdentityKey, SUITE, Signature};
use bailiwick_types::limits::{HEADER_BYTES, SESSION_BLOCKS, SESSION_LIFETIME_CEILING};
use bailiwick_types::{
    Category, Digest, Jurisdiction, KeyId, Minute, RecordId, Role, SessionId, SessionNonce,
    ShardId, SubjectPseudonym, Timestamp,
};

use crate::parties::{key, name, threshold};

const EDGE_SEED: u8 = 1;
const OPENED_AT: Timestamp = Timestamp(1_000);
const SESSION: SessionId = SessionId([1; 32]);

fn france() -> Jurisdiction {
    "FR".parse().unwrap()
}

fn edge_key() -> IdentityKey {
    IdentityKey::of(&key(EDGE_SEED))
}

fn header() -> SessionHeader {
    let mut commitments = Vec::new();
    let mut parts = Vec::new();
    for role in Role::ALL {
        commitments.extend(
            threshold()
                .holder_sets()
                .into_iter()
                .map(|holders| Commitment {
                    role,
                    holders,
                    value: [0; 32],
                }),
        );
        parts.extend(threshold().slots().map(|slot| SealedPart {
            role,
            slot,
            sealed: Vec::new(),
        }));
    }

    let body = HeaderBody {
        suite: SUITE,
        kid: KeyId([1; 32]),
        shard: ShardId::home(france()),
        edge: name("edge"),
        edge_certificate: edge_certificate_hash(&name("edge"), &edge_key()),
        nonce: SessionNonce([1; 16]),
        opened_at: OPENED_AT,
        expires_at: OPENED_AT.plus(SESSION_LIFETIME_CEILING),
        max_block: 1,
        commitments,
    };
    SessionHeader::sign(body, parts, &key(EDGE_SEED))
}

/// Returns the fault of a header that the edge has signed with this change.
fn header_fault(change: impl FnOnce(&mut SessionHeader)) -> Option<HeaderError> {
    let mut header = header();
    change(&mut header);

    let signed = SessionHeader::sign(header.body, header.parts, &key(EDGE_SEED));
    signed.verify(&edge_key(), threshold(), threshold()).err()
}

/// Returns a signed block with one record, whose ciphertext has this suffix.
fn block(suffix: RowSuffix) -> SealedBlock {
    let category = Category::Ip;
    let suffix_length = suffix.row_length(category) - RowSuffix::None.row_length(category);
    let record = SealedRecord {
        record: RecordId([1; 16]),
        subject: SubjectPseudonym([1; 16]),
        category,
        minute: Minute(1),
        alpha: Digest([1; 32]),
        ciphertext: vec![0; SealedRecord::ciphertext_length(category) + suffix_length],
    };
    let mut block = SealedBlock {
        manifest: BatchManifest {
            sid: SESSION,
            block: 0,
            count: 1,
            root: Digest([0; 32]),
            previous: Digest([0; 32]),
            edge_time: OPENED_AT,
        },
        signature: Signature([0; 64]),
        pseudonym_version: 1,
        records: vec![record],
    };

    block.manifest.root = block_root(&block.place(france(), &name("edge")), &block.records);
    block.signature = block.manifest.sign(&key(EDGE_SEED));
    block
}

#[test]
fn a_header_may_have_the_largest_size_but_no_byte_more() {
    let room = HEADER_BYTES - header().to_bytes().len();
    let fault = |length| header_fault(|header| header.parts[0].sealed = vec![0; length]);
    assert_eq!(fault(room), None);
    assert_eq!(
        fault(room + 1),
        Some(HeaderError::Oversize(HEADER_BYTES + 1))
    );
}

#[test]
fn a_session_ends_after_it_opens_and_within_its_longest_lifetime() {
    let latest = OPENED_AT.plus(SESSION_LIFETIME_CEILING).0;
    for (end, expected) in [
        (OPENED_AT.0, Some(HeaderError::Lifetime)),
        (OPENED_AT.0 + 1, None),
        (latest, None),
        (latest + 1, Some(HeaderError::Lifetime)),
    ] {
        let fault = header_fault(|header| header.body.expires_at = Timestamp(end));
        assert_eq!(fault, expected, "{end}");
    }
}

#[test]
fn a_session_has_at_least_one_block_and_no_more_than_the_limit() {
    for (blocks, is_valid) in [
        (0, false),
        (1, true),
        (SESSION_BLOCKS, true),
        (SESSION_BLOCKS + 1, false),
    ] {
        let fault = header_fault(|header| header.body.max_block = blocks);
        assert_eq!(fault, (!is_valid).then_some(HeaderError::Blocks(blocks)));
    }
}

#[test]
fn a_block_must_continue_its_session_and_match_its_manifest() {
    let context = BlockContext {
        sid: SESSION,
        next_block: 0,
        max_block: 2,
        previous: Digest([0; 32]),
        jurisdiction: france(),
        edge: &name("edge"),
        edge_key: &edge_key(),
    };
    let fault = |change: fn(&mut SealedBlock)| {
        let mut block = block(RowSuffix::None);
        change(&mut block);
        block.verify(&context).err()
    };

    assert_eq!(fault(|_| {}), None);
    assert_eq!(
        fault(|block| block.manifest.sid.0[0] ^= 1),
        Some(BlockError::OtherSession)
    );
    assert_eq!(
        fault(|block| block.manifest.block = 1),
        Some(BlockError::OutOfOrder {
            expected: 0,
            got: 1
        })
    );
    assert_eq!(
        fault(|block| block.manifest.previous.0[0] ^= 1),
        Some(BlockError::Chain)
    );
    assert_eq!(
        fault(|block| block.manifest.count = 2),
        Some(BlockError::Count)
    );
    assert_eq!(
        fault(|block| block.records[0].ciphertext[0] ^= 1),
        Some(BlockError::Root)
    );
}

#[test]
fn a_block_with_details_gets_the_error_of_builds_without_them() {
    let unknown = DecodeError::Value {
        field: "row.category",
        reason: "neither phone nor ip",
    };
    for (suffix, expected) in [
        (RowSuffix::None, Ok(())),
        (RowSuffix::Token, Ok(())),
        (RowSuffix::Details(AccountPadding::Short), Err(unknown)),
    ] {
        let wire = block(suffix).to_wire();
        let block = BorrowedBlock::from_wire(&wire).unwrap();
        assert_eq!(block.check_has_no_details(), expected);
    }
}
