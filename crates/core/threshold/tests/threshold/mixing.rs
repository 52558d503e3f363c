//! Tests attacks that combine answers to different requests, or that move a partial to another
//! place.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::assert_matches;

use crate::world::*;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::header::VerifiedHeader;
use bailiwick_envelope::release::{PartialBody, SealedPartial};
use bailiwick_threshold::{
    DecapsulationKey, OpenPartialError, OpeningError, SelectedRecord, UnfitReason, VerifiedPartial,
    open_partial, seal_partial,
};
use bailiwick_types::{RequestId, Role, SelectionId};

const OTHER: RequestId = RequestId([0x22; 32]);

fn scene() -> (World, VerifiedHeader, Vec<SelectedRecord>) {
    let mut world = World::new();
    let (header, mut sealer) = world.session();
    let block = world.seal(&mut sealer, &some_records());
    let records = selected_records(&header, &block, 0);
    (world, header, records)
}

/// Returns the body that a member releases for a second request, which selects the same records.
fn for_other(
    world: &mut World,
    header: &VerifiedHeader,
    records: &[SelectedRecord],
    role: Role,
    number: u8,
) -> PartialBody {
    let own_request = std::mem::replace(&mut world.request, OTHER);
    let body = world.body(header, records, role, slot(number));
    world.request = own_request;
    body
}

/// Tries to open records from partials for two requests. For each committee, `split` lists the
/// slots that answer this request and those that answer the other. Returns the error, and the
/// number of partials for the other request.
fn open_pooled_partials(split: [(&[u8], &[u8]); 2]) -> (OpeningError, usize) {
    let (mut world, header, records) = scene();
    let mut partials: Vec<VerifiedPartial> = Vec::new();
    let mut strangers = 0;
    for (role, (own_request, other)) in Role::ALL.into_iter().zip(split) {
        for number in own_request {
            let body = world.body(&header, &records, role, slot(*number));
            partials.push(world.send(&body));
        }

        for number in other {
            let body = for_other(&mut world, &header, &records, role, *number);
            let verified = world.send(&body);
            assert_eq!(verified.place().request, OTHER);
            partials.push(verified);
            strangers += 1;
        }
    }

    (world.open(&records, &partials).unwrap_err(), strangers)
}

/// Attack: the workflow committee releases for one request and legal review for another, and the
/// recipients pool their partials. A partial opens only in the context of its own request, and
/// counts for no other.
#[test]
fn mix_two_requests_releases_nothing() {
    let (error, _) = open_pooled_partials([(&[1, 2, 3], &[]), (&[], &[1, 2, 3])]);
    let index = 0;
    let role = Role::LegalReview;
    let have = 0;
    let need = 2;
    assert_eq!(
        error,
        OpeningError::NotEnough {
            index,
            role,
            have,
            need
        }
    );

    let (mut world, header, records) = scene();
    let body = for_other(&mut world, &header, &records, Role::LegalReview, 1);
    let identity = &world.members[&(Role::LegalReview, slot(1))].identity;
    let public = IdentityKey::of(identity);
    let to = world.recipient_key();
    let sealed = seal_partial(&mut FixedRng::new(3), &to, &body, identity).unwrap();
    assert!(open_partial(&world.recipient, &sealed, &public).is_ok());

    let mut moved = sealed.clone();
    moved.place.request = world.request;
    let refused = open_partial(&world.recipient, &moved, &public).map(|_| ());
    assert_matches!(refused, Err(OpenPartialError::Sealed(_)));
}

/// Attack: members of the same committee release for different requests, and their partials are
/// pooled.
#[test]
fn mix_within_role_releases_nothing() {
    let (error, strangers) = open_pooled_partials([(&[1], &[2, 3]), (&[1, 2, 3], &[])]);
    let index = 0;
    let role = Role::Workflow;
    let have = 1;
    let need = 2;
    assert_eq!(
        error,
        OpeningError::NotEnough {
            index,
            role,
            have,
            need
        }
    );
    assert_eq!(strangers, 2);
}

/// Every field of a partial's place is bound into the sealed message.
#[test]
fn a_partial_opens_at_its_place_only() {
    let (mut world, header, records) = scene();
    let body = world.body(&header, &records, Role::Workflow, slot(1));
    let identity = &world.members[&(Role::Workflow, slot(1))].identity;
    let public = IdentityKey::of(identity);
    let to = world.recipient_key();
    let sealed = seal_partial(&mut world.rng, &to, &body, identity).unwrap();

    let changes: [fn(&mut SealedPartial); 6] = [
        |p| p.place.request.0[0] ^= 1,
        |p| p.place.leaf_index += 1,
        |p| p.place.kid.0[0] ^= 1,
        |p| p.place.role = Role::LegalReview,
        |p| p.place.slot = slot(2),
        |p| p.place.chunk += 1,
    ];

    for change in changes {
        let mut moved = sealed.clone();
        change(&mut moved);
        let refused = open_partial(&world.recipient, &moved, &public).map(|_| ());
        assert_matches!(refused, Err(OpenPartialError::Sealed(_)));
    }
}

/// Attack: a member seals a message for the right place, but its body claims another place or
/// selection. Or it signs for a slot that is not its own.
#[test]
fn a_members_own_body_cannot_claim_another_place() {
    let (mut world, header, records) = scene();
    let identity = &world.members[&(Role::Workflow, slot(1))].identity;
    let public = IdentityKey::of(identity);
    let to = world.recipient_key();
    let mut body = world.body(&header, &records, Role::Workflow, slot(1));
    let place = body.place;
    body.place.slot = slot(2);

    let signature = body.sign(identity);
    let mut plaintext = bailiwick_envelope::Encoder::new();
    plaintext
        .list(|e| bailiwick_envelope::Canonical::encode(&body, e))
        .bytes(&signature.0);

    let mut rng = FixedRng::new(4);
    let info = place.info();
    let sealed =
        bailiwick_threshold::hpke::seal(&mut rng, &to, &info, plaintext.as_bytes()).unwrap();
    let refused = open_partial(&world.recipient, &SealedPartial { place, sealed }, &public);
    assert_eq!(refused.map(|_| ()), Err(OpenPartialError::Place));

    // Slot 1 uses its own key to sign a body that claims to be from slot 2.
    let sealed = seal_partial(&mut rng, &to, &body, identity).unwrap();
    let stranger = open_partial(&world.recipient, &sealed, &public).unwrap();
    let mut elsewhere = world.body(&header, &records, Role::Workflow, slot(3));
    elsewhere.selection = SelectionId([0; 32]);

    let other = for_other(&mut world, &header, &records, Role::Workflow, 3);
    let mut partials = vec![stranger, world.send(&elsewhere), world.send(&other)];
    partials.extend(world.partials(&header, &records, [&[1, 2], &[1, 2]]));

    let opening = world.open(&records, &partials).unwrap();
    let reasons: Vec<_> = opening.unfit.iter().map(|unfit| unfit.reason).collect();
    assert_eq!(
        reasons,
        [
            UnfitReason::NotTheMember,
            UnfitReason::OtherSelection,
            UnfitReason::OtherRequest
        ]
    );
    assert_eq!(opening.records.len(), 3);
}

/// Attack: a partial is stolen in transit. The thief cannot decrypt it, attribute it to another
/// member, or change a value without breaking the signature.
#[test]
fn stolen_partial_not_attributable() {
    let (mut world, header, records) = scene();
    let body = world.body(&header, &records, Role::Workflow, slot(1));
    let identity = &world.members[&(Role::Workflow, slot(1))].identity;
    let public = IdentityKey::of(identity);
    let to = world.recipient_key();
    let sealed = seal_partial(&mut world.rng, &to, &body, identity).unwrap();
    let (thief, thief_public) = DecapsulationKey::generate(&mut FixedRng::new(66));
    let stolen = open_partial(&thief, &sealed, &public).map(|_| ());
    assert_matches!(stolen, Err(OpenPartialError::Sealed(_)));

    for period in &world.members[&(Role::Workflow, slot(1))].periods {
        assert!(open_partial(period, &sealed, &public).is_err());
    }

    // Even the recipient, who can pass the body on, cannot change it or attribute it to another
    // member.
    let other = &world.members[&(Role::Workflow, slot(2))].identity;
    let genuine = open_partial(&world.recipient, &sealed, &public).unwrap();
    assert_eq!(genuine.signed().verify(&public), Ok(()));
    assert!(genuine.signed().verify(&IdentityKey::of(other)).is_err());

    let mut changed = (**genuine.signed()).clone();
    changed.body.records[0].values[0].1[0] ^= 1;
    assert!(changed.verify(&public).is_err());

    let forged = seal_partial(&mut world.rng, &thief_public, &changed.body, other).unwrap();
    let refused = open_partial(&thief, &forged, &public).map(|_| ());
    assert_matches!(refused, Err(OpenPartialError::Signature(_)));
}
