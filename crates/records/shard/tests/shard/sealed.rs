//! Tests with real encryption that the shard accepts the records which an edge seals, and gives
//! approvers the evidence that they need.

use std::time::Duration;

use bailiwick_envelope::certificate::{
    Committee, Member, TrustRoster, TrustedCommittee, TrustedMember, TrustedReviewer,
    VerifiedCertificate,
};
use bailiwick_envelope::record::{PhoneRecord, Plaintext};
use bailiwick_envelope::session_state::SessionState;
use bailiwick_shard::{BlockStored, CommandBody, Outcome, query};
use bailiwick_threshold::{RecordToSeal, SessionParameters, acknowledge, open_session};
use bailiwick_types::{RecordId, ShardId};
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::world::*;

fn trusted(committee: &Committee) -> TrustedCommittee {
    let member = |member: &Member| TrustedMember {
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: vec![TrustedReviewer {
            person: name("person"),
            key: member.reviewers[0],
        }],
    };
    TrustedCommittee {
        needed: committee.threshold.needed(),
        members: committee.members.iter().map(member).collect(),
    }
}

/// Verifies the shard's key certificate against a matching trust file, as an edge does.
fn verified(world: &World) -> VerifiedCertificate {
    let certificate = world.newest_certificate().certificate;
    let trust = TrustRoster {
        workflow: trusted(&certificate.body.workflow),
        legal_review: trusted(&certificate.body.legal_review),
    };
    certificate.verify(&trust).unwrap()
}

fn phone(number: u8, world: &World) -> RecordToSeal {
    RecordToSeal {
        record: RecordId([number; 16]),
        subject: subject(1),
        plaintext: Plaintext::Phone(PhoneRecord {
            digits: format!("336123456{number:02}"),
            confirmed_at: world.now,
        }),
    }
}

#[test]
fn a_sealed_session_is_stored_answered_and_proven() {
    let mut world = World::ready();
    let certificate = verified(&world);
    let key = edge_key("edge-1");
    let (header, mut sealer) = open_session(
        &mut StdRng::seed_from_u64(1),
        SessionParameters {
            certificate: &certificate,
            period: 0,
            high_water: None,
            shard: ShardId::home(jurisdiction()),
            edge: name("edge-1"),
            edge_key: &key,
            now: world.now,
            lifetime: Duration::from_mins(10),
            max_block: 16,
        },
    )
    .unwrap();

    let sid = header.id();
    let opened = world.by("edge-1", CommandBody::OpenSession { header });
    assert_eq!(opened, Outcome::SessionOpened { sid });

    // Each approver fetches the header from the shard, decrypts its part of the keys, and
    // acknowledges it.
    for (at, (role, slot)) in members().into_iter().enumerate() {
        let header = query::unanswered_sessions(&world.store, role, slot, 1)
            .unwrap()
            .remove(0);
        let workflow = &certificate.body().workflow;
        let legal = &certificate.body().legal_review;
        let header = header
            .verify(
                &bailiwick_envelope::IdentityKey::of(&key),
                workflow.threshold,
                legal.threshold,
            )
            .unwrap();

        let period_key = decapsulation_key(10 * (at as u16 + 1) + 1);
        let signer = identity(role, slot);
        let acknowledgement = acknowledge(&header, &certificate, role, slot, &period_key, &signer);
        let body = CommandBody::AcknowledgeSession { acknowledgement };
        assert_eq!(world.by("member", body), Outcome::Accepted);
    }

    let view = query::session(&world.store, sid, world.now)
        .unwrap()
        .unwrap();
    assert_eq!(
        (view.state, view.complaints),
        (SessionState::Confirmed, vec![])
    );

    for (first, duplicates) in [(1, vec![]), (3, vec![0])] {
        let records = [
            phone(first, &world),
            phone(first + 1, &world),
            phone(first + 2, &world),
        ];
        let block = sealer.seal(&records, 1, world.now).unwrap();
        let stored = Outcome::BlockStored(BlockStored { duplicates });
        assert_eq!(world.by("edge-1", append(&block)), stored);

        // An edge uses the manifest's hash to confirm that another node has also stored the block.
        let held = |number| query::manifest_hash(&world.store, sid, number).unwrap();
        let number = block.manifest.block;
        assert_eq!(held(number), Some(block.manifest.hash()));
        assert_eq!(held(number + 1), None);
    }

    let id = world.submitted(1, 1);
    let page = query::evidence(&world.store, id, 0, 100).unwrap().unwrap();
    assert_eq!(
        (page.records.len(), page.blocks.len(), page.sessions.len()),
        (5, 2, 1)
    );
}
