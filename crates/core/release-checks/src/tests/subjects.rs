//! Tests that approvers compare the accounts in an order with the pseudonyms in its request.

use std::assert_matches;

use bailiwick_envelope::Canonical;
use bailiwick_envelope::order::{OrderDocument, SealedDocument};
use bailiwick_envelope::request::DisclosureRequest;
use bailiwick_threshold::{PseudonymKey, hpke, pseudonym};
use bailiwick_types::{Digest, Role};

use super::world::{World, seat, subject};
use crate::subjects::{SubjectRefusal, SubjectsConfirmed};
use crate::trust::Seat;

const KEY: [u8; 32] = [0x21; 32];

fn key(version: u16) -> PseudonymKey {
    PseudonymKey::new(version, KEY)
}

fn document(accounts: &[&str]) -> OrderDocument {
    OrderDocument {
        reference: "2026/1".to_owned(),
        pseudonym_version: 1,
        accounts: accounts
            .iter()
            .map(|account| (*account).to_owned())
            .collect(),
        attachments: vec![Digest([7; 32])],
        salt: [8; 32],
        case: None,
    }
}

/// Encrypts a document's bytes to an approver under `digest`, which may belong to another document.
fn seal(world: &mut World, document: &[u8], digest: Digest, seat: Seat) -> SealedDocument {
    let certificate = world.certificate.id();
    let body = world.certificate.body();
    let to = &body
        .committee(seat.role)
        .member(seat.slot)
        .unwrap()
        .documents;

    let info = SealedDocument::info(&certificate, &digest, seat.role, seat.slot);
    let sealed = SealedDocument {
        certificate,
        digest,
        role: seat.role,
        slot: seat.slot,
        sealed: hpke::seal(&mut world.rng, to, &info, document).unwrap(),
    };
    SealedDocument::from_bytes(&sealed.to_bytes()).unwrap()
}

/// Returns a request for the pseudonyms of these accounts.
fn request(world: &World, accounts: &[&str], documents: Digest) -> DisclosureRequest {
    let mut request = world.request(1);
    let line = request.scope[0].clone();
    request.scope = accounts
        .iter()
        .map(|account| {
            let mut line = line.clone();
            line.subject = pseudonym(&key(1), account);
            line
        })
        .collect();
    request.scope.sort();
    request.documents = documents;
    request
}

fn verify(
    world: &World,
    seat: Seat,
    request: &DisclosureRequest,
    sealed: &SealedDocument,
) -> Result<SubjectsConfirmed, SubjectRefusal> {
    let keys = &world.member(seat).keys;
    SubjectsConfirmed::verify(keys, &world.trust, &key(1), request, sealed)
}

fn all_seats(world: &World) -> Vec<Seat> {
    world.members.iter().map(|member| member.seat).collect()
}

/// Attack: one committee and a vault put a different person into the request than the order names.
/// Every honest approver of either committee detects this with its own copy of the document and its
/// own pseudonym key.
#[test]
fn pseudonym_checked_by_each_role() {
    let mut world = World::without_records();
    let order = document(&["dissident-7", "suspect-1"]);
    let bytes = order.to_bytes();
    let digest = order.digest();
    let good = request(&world, &["suspect-1", "dissident-7"], digest);
    let other = request(&world, &["suspect-1", "neighbour-3"], digest);
    let fewer = request(&world, &["suspect-1"], digest);
    let mut more = request(&world, &["suspect-1", "dissident-7"], digest);
    more.scope[1].subject = subject(1);

    let mut by_role = [0, 0];
    for member_seat in all_seats(&world) {
        let sealed = seal(&mut world, &bytes, digest, member_seat);
        let confirmed = verify(&world, member_seat, &good, &sealed).unwrap();
        assert_eq!(
            (confirmed.request(), confirmed.seat()),
            (good.id(), member_seat)
        );

        let refused = verify(&world, member_seat, &other, &sealed).unwrap_err();
        assert_matches!(refused, SubjectRefusal::NotNamed { .. });

        let refused = verify(&world, member_seat, &more, &sealed).unwrap_err();
        assert_eq!(refused, SubjectRefusal::NotNamed { line: 1 });
        let refused = verify(&world, member_seat, &fewer, &sealed).unwrap_err();
        assert_eq!(refused, SubjectRefusal::NotAsked(1));
        by_role[usize::from(member_seat.role == Role::LegalReview)] += 1;
    }

    assert_eq!(by_role, [3, 3]);

    // The approvers are sent a forged document that names the neighbour.
    let forged = document(&["neighbour-3", "suspect-1"]);
    for member_seat in [seat(Role::Workflow, 1), seat(Role::LegalReview, 1)] {
        let sealed = seal(&mut world, &forged.to_bytes(), digest, member_seat);
        let refused = verify(&world, member_seat, &other, &sealed).unwrap_err();
        let expected = digest;
        let got = forged.digest();
        assert_eq!(refused, SubjectRefusal::Digest { expected, got });

        let naming_forged = seal(&mut world, &forged.to_bytes(), forged.digest(), member_seat);
        let refused = verify(&world, member_seat, &other, &naming_forged).unwrap_err();
        assert_eq!(refused, SubjectRefusal::OtherDocument);
    }
}

/// A document is refused unless it is encrypted to this approver, belongs to this case, and uses
/// the approver's pseudonym key.
#[test]
fn documents_of_others_are_refused() {
    let mut world = World::without_records();
    let order = document(&["suspect-1"]);
    let bytes = order.to_bytes();
    let digest = order.digest();
    let member_seat = seat(Role::Workflow, 1);
    let colleague = seat(Role::Workflow, 2);
    let good = request(&world, &["suspect-1"], digest);
    let mine = seal(&mut world, &bytes, digest, member_seat);
    assert!(verify(&world, member_seat, &good, &mine).is_ok());

    let theirs = seal(&mut world, &bytes, digest, colleague);
    let refused = verify(&world, member_seat, &good, &theirs).unwrap_err();
    assert_eq!(refused, SubjectRefusal::OtherDocument);

    let relabelled = SealedDocument {
        slot: member_seat.slot,
        ..theirs
    };
    let refused = verify(&world, member_seat, &good, &relabelled).unwrap_err();
    assert_matches!(refused, SubjectRefusal::Sealed(_));

    let mut elsewhere = good.clone();
    elsewhere.jurisdiction = "DE".parse().unwrap();
    let refused = verify(&world, member_seat, &elsewhere, &mine).unwrap_err();
    assert_eq!(refused, SubjectRefusal::Jurisdiction);

    let mut case = good.clone();
    case.reference = "2026/2".to_owned();
    assert_eq!(
        verify(&world, member_seat, &case, &mine),
        Err(SubjectRefusal::Reference)
    );

    let keys = &world.member(member_seat).keys;
    let old = SubjectsConfirmed::verify(keys, &world.trust, &key(2), &good, &mine);
    assert_eq!(old, Err(SubjectRefusal::Version { own: 2, got: 1 }));

    let junk = seal(&mut world, b"no document", digest, member_seat);
    let refused = verify(&world, member_seat, &good, &junk).unwrap_err();
    assert_matches!(refused, SubjectRefusal::Malformed(_));

    let unordered = document(&["b", "a"]).to_bytes();
    assert!(OrderDocument::from_bytes(&unordered).is_err());
    assert!(OrderDocument::from_bytes(&document(&[]).to_bytes()).is_err());
    assert!(format!("{:?}", document(&["suspect-1"])).contains("redacted"));
}

#[test]
fn only_a_uuid_may_also_be_asked_for_in_its_other_case() {
    let lower = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    let upper = lower.to_uppercase();
    let mixed = lower.replace('f', "F");
    let mut world = World::without_records();
    let order = document(&["ada", lower]);
    let member_seat = all_seats(&world)[0];
    let sealed = seal(&mut world, &order.to_bytes(), order.digest(), member_seat);

    for (accounts, is_confirmed) in [
        (vec!["ada", lower], true),
        (vec!["ada", lower, upper.as_str()], true),
        (vec!["ada", upper.as_str()], false),
        (vec!["ada", lower, mixed.as_str()], false),
        (vec!["ada", "ADA", lower], false),
    ] {
        let asked = request(&world, &accounts, order.digest());
        let result = verify(&world, member_seat, &asked, &sealed);
        assert_eq!(result.is_ok(), is_confirmed, "{accounts:?}");
    }
}

#[test]
fn the_letter_cases_of_a_uuid_count_as_one_subject() {
    let lower = "f81d4fae-7dec-11d0-a765-00a0c91e6bf6";
    let upper = lower.to_uppercase();
    let mixed = lower.replace('f', "F");
    let upper = upper.as_str();
    let mixed = mixed.as_str();
    let mut world = World::without_records();
    let member_seat = all_seats(&world)[0];

    for (named, asked, repeated) in [
        (vec!["ADA", "ada", lower], vec!["ADA", "ada", lower], 0),
        (vec![lower], vec![lower, upper], 1),
        (vec![upper, lower], vec![lower, upper], 1),
        (vec![mixed], vec![mixed, lower, upper], 2),
    ] {
        let order = document(&named);
        let sealed = seal(&mut world, &order.to_bytes(), order.digest(), member_seat);
        let asked = request(&world, &asked, order.digest());
        let confirmed = verify(&world, member_seat, &asked, &sealed).unwrap();
        assert_eq!(confirmed.repeated_subjects(), repeated, "{named:?}");
    }
}

/// Attack: intake and a vault leave out the records under a later key, or slip in another person as
/// an alias. The approver derives the aliases with its own keys.
#[test]
fn a_request_must_cover_exactly_the_keys_that_its_window_needs() {
    let mut world = World::without_records();
    let order = document(&["dissident-7", "suspect-1"]);
    let member_seat = seat(Role::LegalReview, 2);
    let sealed = seal(&mut world, &order.to_bytes(), order.digest(), member_seat);
    let old = request(&world, &["dissident-7", "suspect-1"], order.digest());
    let start = old.scope[0].from;
    let end = old.scope[0].to;

    let check = |own: &PseudonymKey, request: &DisclosureRequest| {
        let keys = &world.member(member_seat).keys;
        SubjectsConfirmed::verify(keys, &world.trust, own, request, &sealed).err()
    };
    let own = key(1).with_successor(&[2; 32], start);
    let mut whole = old.clone();
    own.cover(&mut whole.scope, &mut whole.salt);
    assert_eq!((check(&own, &whole), whole.subject_count()), (None, 2));
    assert_eq!(check(&key(1).with_successor(&[2; 32], end), &old), None);

    let keys = |needed, got| Some(SubjectRefusal::Keys { needed, got });
    assert_eq!(check(&own, &old), keys(2, 1));
    assert_eq!(check(&key(1), &whole), keys(1, 2));

    let only_marked = DisclosureRequest {
        salt: whole.salt,
        ..old.clone()
    };
    assert_eq!(check(&own, &only_marked), Some(SubjectRefusal::NotAsked(2)));

    for line in 0..whole.scope.len() {
        let mut other = whole.clone();
        other.scope[line].subject = subject(1);
        assert_eq!(check(&own, &other), Some(SubjectRefusal::NotNamed { line }));
        let mut shorter = whole.clone();
        shorter.scope[line].from.0 += 1;
        assert_eq!(check(&own, &shorter), Some(SubjectRefusal::Aliases));
    }
}
