//! Tests that a shard keeps the extensions of requests and of lists of signers, and that its leader
//! can neither strip nor change them.

use std::assert_matches;

use bailiwick_envelope::block::SealedRecord;
use bailiwick_envelope::extensions::{
    ExtendedRoster, ExtensionTag, Extensions, RequestExtensions, RequestProperties,
};
use bailiwick_envelope::pseudonym_keys::KeySuccessor;
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_envelope::signers::{SignerRoster, Signers};
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_shard::rejection::RequestRejection;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, OrderWithFiles, Outcome, query};
use bailiwick_types::{Category, Minute, Role, Slot};

use crate::orders::stocked;
use crate::signed::{ORIGIN, publishing, refused};
use crate::world::*;

pub fn narrowed(world: &World, seed: u8) -> (DisclosureRequest, RequestExtensions) {
    let mut request = world.request(1, 1);
    let mut properties = RequestProperties::under_keys(1);
    properties.is_narrowed = true;
    let list = properties.bind(&mut request, [seed; 32]).unwrap();
    (request, list)
}

pub fn entering(
    world: &World,
    request: &DisclosureRequest,
    list: RequestExtensions,
) -> CommandBody {
    let order = world.order_of(request.clone(), None);
    let files = Vec::new();
    CommandBody::EnterExtended(Box::new((OrderWithFiles { order, files }, list)))
}

fn later_key() -> KeySuccessor {
    KeySuccessor::new(2, Minute(0), [9; 16])
}

/// Signs a list that has no grants, and so names the later key only in its extensions.
fn roster(world: &World, seat: (Role, Slot), extensions: Extensions) -> ExtendedRoster {
    let key = identity(seat.0, seat.1);
    let signers = Signers::new([].into(), 1);
    let plain = SignerRoster::sign((jurisdiction(), ORIGIN), seat, world.now, signers, &key);
    ExtendedRoster::sign(plain, extensions, &key)
}

fn extending(roster: ExtendedRoster) -> CommandBody {
    CommandBody::PublishExtendedSigners(Box::new(roster))
}

/// Builds a history for `any_command`.
pub fn history() -> World {
    let mut world = stocked();
    let (request, list) = narrowed(&world, 1);
    world.by("intake-1", entering(&world, &request, list));
    let note = IntakeNote::SecretUntil(world.now);
    let outcome = world.by("intake-1", CommandBody::NoteRequest(request.id(), note));
    assert_eq!(outcome, Outcome::Accepted);
    let extensions = ExtendedRoster::extensions_for(&[later_key()]);
    world.by(
        "member",
        extending(roster(&world, members()[0], extensions)),
    );
    world
}

#[test]
fn a_request_is_entered_only_with_its_own_extensions() {
    let mut world = stocked();
    world.adopt();
    let (request, list) = narrowed(&world, 1);
    let stripped = world.entering(request.clone());
    refused(&mut world, "intake-1", stripped);
    let changed = entering(&world, &request, narrowed(&world, 2).1);
    refused(&mut world, "intake-1", changed);

    let outcome = world.by("intake-1", entering(&world, &request, list.clone()));
    assert_matches!(outcome, Outcome::RequestLogged { .. });
    let kept = query::request_extensions(&world.store, request.id()).unwrap();
    assert_eq!(kept, Some(list));
}

#[test]
fn a_list_of_signers_counts_only_with_the_extensions_that_were_signed() {
    let mut world = World::governed();
    world.adopt();
    let listed = ExtendedRoster::extensions_for(&[later_key()]);
    let seat = members()[0];
    let genuine = roster(&world, seat, listed.clone());
    refused(&mut world, "member", publishing(genuine.roster.clone()));

    let other = ExtendedRoster::extensions_for(&[KeySuccessor::new(2, Minute(0), [8; 16])]);
    let changed = ExtendedRoster::new(genuine.roster, other);
    refused(&mut world, "member", extending(changed));

    let mut unknown = listed.clone();
    unknown.set_critical(ExtensionTag::new(900), Vec::new());
    let unknown = extending(roster(&world, seat, unknown));
    refused(&mut world, "member", unknown);

    let mut extensions = listed;
    extensions.set_optional(ExtensionTag::new(900), Vec::new());
    for (role, scheduled) in [(Role::Workflow, 0), (Role::LegalReview, 1)] {
        for seat in members().into_iter().filter(|seat| seat.0 == role) {
            let body = extending(roster(&world, seat, extensions.clone()));
            assert_eq!(world.by("member", body), Outcome::Accepted);
        }

        assert_eq!(
            query::pseudonym_keys(&world.store).unwrap().len(),
            scheduled
        );
    }

    assert_eq!(
        query::pseudonym_keys(&world.store).unwrap()[0].key,
        later_key()
    );

    // A later plain list replaces the extensions too.
    world.wait(1);
    let plain = roster(&world, seat, Extensions::default());
    assert_eq!(
        world.by("member", publishing(plain.roster.clone())),
        Outcome::Accepted
    );
    assert!(
        query::extended_rosters(&world.store)
            .unwrap()
            .contains(&plain)
    );
}

/// Builds a request for subject 1's last address, whose window begins at `from`.
fn for_last_address(world: &World, from: Minute) -> (DisclosureRequest, RequestExtensions) {
    let mut request = world.request(1, 1);
    let line = &mut request.scope[0];
    (line.categories, line.from) = (vec![Category::Ip], from);
    let mut properties = RequestProperties::under_keys(1);
    properties.is_for_last_address = true;
    let list = properties.bind(&mut request, [1; 32]).unwrap();
    (request, list)
}

#[test]
fn a_request_for_the_last_address_selects_one_minute() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let ago = |minutes: u32| Minute(world.now.minute().0 - minutes);
    let [first, last, number] = [9, 5, 2].map(ago);
    let records = [
        (first, Category::Ip),
        (last, Category::Ip),
        (last, Category::Ip),
        (number, Category::Phone),
    ]
    .map(|(minute, category)| SealedRecord {
        category,
        ciphertext: vec![0; SealedRecord::ciphertext_length(category)],
        ..world.record(1, minute)
    });
    world.append(&mut session, records.into());

    let (request, list) = for_last_address(&world, last);
    world.adopt_version(CommandVersion(Feature::LastAddress.version().0 - 1));
    let too_early = entering(&world, &request, list.clone());
    refused(&mut world, "intake-1", too_early);
    world.adopt();

    let (wider, its_list) = for_last_address(&world, first);
    let mut line = wider.scope[0].clone();
    assert_eq!(
        query::last_address(&world.store, &line).unwrap(),
        Some(last)
    );

    line.to = last;
    assert_eq!(
        query::last_address(&world.store, &line).unwrap(),
        Some(first)
    );

    let outcome = world.by("intake-1", entering(&world, &wider, its_list));
    assert_eq!(
        outcome,
        Outcome::Rejected(RequestRejection::LaterAddress.into())
    );

    world.by("intake-1", entering(&world, &request, list));
    assert_eq!(world.view(request.id()).selection.count, 2);
}
