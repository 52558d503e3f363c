//! Tests the request that follows a search by phone number or IP address, and attacks that try to
//! make an approver accept the wrong person as the search's result.

use std::assert_matches;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::block::BatchManifest;
use bailiwick_envelope::header::SessionHeader;
use bailiwick_envelope::request::{DisclosureRequest, ScopeLine};
use bailiwick_envelope::search::{FoundError, FoundRecord, SearchToken, TOKEN_BYTES};
use bailiwick_threshold::OpenFileError;
use bailiwick_tlog::MerkleTree;
use bailiwick_types::account::AccountError;
use bailiwick_types::{Digest, Role, ShardId};

use super::world::{Case, NOON, World, name, seat, subject};
use crate::checks::PolicyRefusal;
use crate::found::SearchResultRefusal;
use crate::refusal::ReleaseRefusal;
use crate::subjects::SubjectRefusal;

pub(super) const NUMBER: &str = "+33612345678";
const OTHER: &str = "+33698765432";
pub(super) const ADDRESS: &str = "203.0.113.7";
/// The number of minutes before noon at which the test's records were observed.
const BEFORE: u32 = 60;

/// Returns a world with two subjects, who have a phone number each and share an IP address.
pub(super) fn world() -> World {
    let mut world = World::with_searches_allowed();
    write(&mut world, BEFORE);
    world
}

fn write(world: &mut World, before: u32) {
    let minute = NOON.minute().0 - before;
    world.write_findable(&[(1, NUMBER, minute), (1, ADDRESS, minute)]);
    world.write_findable(&[(2, OTHER, minute), (2, ADDRESS, minute)]);
}

/// Runs a search for a number or an address through both committees, and returns the proof for the
/// first record found.
pub(super) fn search_for_proof(world: &mut World, account: &str) -> FoundRecord {
    let request = world.search_request(&[account]);
    let case = world.select_sessions(&request);
    world.submit_case(&case);
    world.approve_by_quorums(&case);
    let tokens = world.search_tokens(&case);
    assert_eq!(tokens.len(), 1);
    world.proof_for_token(&tokens[0])
}

/// Returns a request for subject 1's last two hours, whose order names these numbers and addresses.
fn request(world: &mut World, accounts: &[&str]) -> DisclosureRequest {
    let request = world.request(3);
    world.with_named_accounts(request, accounts)
}

/// Logs a request for subject 1 whose order names these numbers and addresses.
fn submit_request(world: &mut World, accounts: &[&str]) -> Case {
    let request = request(world, accounts);
    let case = world.submit(&request);
    world.sync();
    case
}

/// Attaches the search results `search_results` to a request, and returns the refusal that
/// approvers of both committees give.
fn refusal_with_results(
    world: &mut World,
    case: &Case,
    search_results: &[(&str, &FoundRecord)],
) -> SubjectRefusal {
    world.store_search_results(&case.request, search_results);
    subject_refusal(world, case)
}

fn subject_refusal(world: &mut World, case: &Case) -> SubjectRefusal {
    let by_role = Role::ALL.map(|role| match world.assemble_case(case, seat(role, 3)) {
        Err(ReleaseRefusal::Subjects(refusal)) => refusal,
        other => panic!("{other:?}"),
    });
    let [workflow, legal_review] = by_role;
    assert_eq!(workflow, legal_review);
    workflow
}

/// Follows an order that names a phone number from the search, through the request about the
/// number's user, to the release.
#[test]
fn user_found_by_a_number_is_disclosed() {
    let mut world = world();
    let found_record = search_for_proof(&mut world, NUMBER);
    assert_eq!(found_record.label.subject, subject(1));

    let request = request(&mut world, &[NUMBER]);
    let case = world.submit(&request);
    assert_eq!(case.selection.count, 2);

    world.approve_by_quorums(&case);
    let member_seat = seat(Role::Workflow, 1);
    let refusal = SubjectRefusal::NotFound;
    assert_eq!(refusal.code(), RefusalCode::InsufficientInformation);
    assert_eq!(
        world.release_refusal(&case, member_seat),
        ReleaseRefusal::Subjects(refusal)
    );

    world.store_search_results(&request, &[(NUMBER, &found_record)]);
    for role in Role::ALL {
        let approvable = world.approvable(&case, seat(role, 2)).unwrap();
        world.release_order(approvable).unwrap();
    }
}

/// Attack: a clerk or a vault presents the search result of another number, or alters a result.
#[test]
fn a_proof_of_something_else_is_refused() {
    let mut world = world();
    let [own_record, other] = [NUMBER, OTHER].map(|account| search_for_proof(&mut world, account));
    let case = submit_request(&mut world, &[NUMBER]);
    world.store_search_results(&case.request, &[(NUMBER, &own_record)]);
    assert!(world.assemble_case(&case, seat(Role::Workflow, 1)).is_ok());

    let mut refused = |record: &FoundRecord| {
        let refusal = refusal_with_results(&mut world, &case, &[(NUMBER, record)]);
        match refusal {
            SubjectRefusal::Found(refusal) => refusal,
            other => panic!("{other}"),
        }
    };

    // The record of another number is refused, with its own values or with this number's.
    assert_eq!(refused(&other), SearchResultRefusal::OtherIdentifier);
    let mut mixed = other.clone();
    mixed.values.clone_from(&own_record.values);
    assert_eq!(
        refused(&mixed),
        SearchResultRefusal::Record(FoundError::Values)
    );

    // This number's token is appended to another person's record, or this number's record is
    // relabelled as another person's.
    let not_written = |refusal: SearchResultRefusal| {
        matches!(
            refusal,
            SearchResultRefusal::Record(FoundError::NotWritten(_))
        )
    };

    let sealed = own_record.ciphertext.len() - TOKEN_BYTES;
    mixed.ciphertext.truncate(sealed);
    mixed.ciphertext.extend(&own_record.ciphertext[sealed..]);
    assert!(not_written(refused(&mixed)));

    let mut relabelled = own_record.clone();
    relabelled.label.subject = subject(2);
    assert!(not_written(refused(&relabelled)));

    // Changing or omitting any value is detected.
    for index in 0..own_record.values.len() {
        let mut changed = own_record.clone();
        changed.values[index].2[31] ^= 1;
        assert_eq!(
            refused(&changed),
            SearchResultRefusal::Record(FoundError::Values)
        );

        changed.values.remove(index);
        assert_eq!(
            refused(&changed),
            SearchResultRefusal::Record(FoundError::Values)
        );
    }

    // The record's edge is not in the trust file.
    let mut unknown = own_record.clone();
    unknown.header.body.edge = name("edge-9");
    assert_eq!(
        refused(&unknown),
        SearchResultRefusal::UnknownEdge(name("edge-9"))
    );

    let mut unknown = own_record.clone();
    unknown.header.body.kid.0[0] ^= 1;
    assert_matches!(refused(&unknown), SearchResultRefusal::Certificate(_));
}

/// Attack: the search values of one session are presented with a record of another session.
#[test]
fn a_proof_of_another_session_is_refused() {
    let mut world = world();
    let first = search_for_proof(&mut world, NUMBER);
    world.open_searchable();
    write(&mut world, BEFORE);

    let second = search_for_proof(&mut world, NUMBER);
    assert_ne!(first.values, second.values);
    let case = submit_request(&mut world, &[NUMBER]);
    let mut values = second.clone();
    values.values.clone_from(&first.values);

    let mut header = second.clone();
    header.header = first.header.clone();
    for (record, expected) in [(values, FoundError::Values), (header, FoundError::Apart)] {
        let expected = SubjectRefusal::Found(SearchResultRefusal::Record(expected));
        assert_eq!(
            refusal_with_results(&mut world, &case, &[(NUMBER, &record)]),
            expected
        );
    }

    world.store_search_results(&case.request, &[(NUMBER, &second)]);
    assert!(
        world
            .assemble_case(&case, seat(Role::LegalReview, 1))
            .is_ok()
    );
}

/// Returns the record as a dishonest edge could write it, validly signed and with a token that
/// matches its values.
fn forge_record(world: &World, mut record: FoundRecord) -> FoundRecord {
    let SessionHeader { body, parts, .. } = record.header;
    record.header = SessionHeader::sign(body, parts, &world.edge);
    record.label.sid = record.header.id();
    record.label.index = 0;

    let token = SearchToken::of_values(record.values.iter().map(|(_, _, value)| value));
    let sealed = record.ciphertext.len() - TOKEN_BYTES;
    record.ciphertext.truncate(sealed);
    record.ciphertext.extend(token.0);

    let leaf = record
        .label
        .manifest_leaf_of(&record.alpha, &record.ciphertext);
    record.manifest = BatchManifest {
        sid: record.label.sid,
        block: record.label.block,
        count: 1,
        root: Digest(MerkleTree::from_leaves(vec![leaf.0]).root()),
        previous: Digest::default(),
        edge_time: world.now,
    };

    record.signature = record.manifest.sign(&world.edge);
    record.proof.clear();
    record
}

/// Attack: even an edge cannot invent a number's search values for a session. A record that it
/// writes for another jurisdiction, or with another pseudonym key, is refused too.
#[test]
fn dishonest_edge_cannot_forge_a_search_result() {
    let mut world = world();
    let own_record = search_for_proof(&mut world, NUMBER);
    let case = submit_request(&mut world, &[NUMBER]);
    type Change = fn(&mut FoundRecord);

    let change: [(Change, SearchResultRefusal); 3] = [
        (
            |record| record.values.iter_mut().for_each(|value| value.2[0] ^= 1),
            SearchResultRefusal::OtherIdentifier,
        ),
        (
            |record| record.label.pseudonym_version = 2,
            SearchResultRefusal::Elsewhere,
        ),
        (
            |record| {
                record.header.body.shard = ShardId::home("DE".parse().unwrap());
                record.label.jurisdiction = "DE".parse().unwrap();
            },
            SearchResultRefusal::Elsewhere,
        ),
    ];

    for (change, expected) in change {
        let mut record = own_record.clone();
        change(&mut record);
        let record = forge_record(&world, record);
        assert_eq!(
            refusal_with_results(&mut world, &case, &[(NUMBER, &record)]),
            SubjectRefusal::Found(expected)
        );
    }
}

/// Attack: a search result from one case is reused in another, either unchanged by a vault or
/// encrypted again by a clerk.
#[test]
fn a_proof_is_not_replayed_for_another_order() {
    let mut world = world();
    let own_record = search_for_proof(&mut world, NUMBER);
    let first = submit_request(&mut world, &[NUMBER]);
    world.store_search_results(&first.request, &[(NUMBER, &own_record)]);

    let mut other = world.request(4);
    other.reference = "2026/2".to_owned();
    let other = world.with_named_accounts(other, &[OTHER]);
    let other = world.submit(&other);
    world.sync();

    let replayed = subject_refusal(&mut world, &other);
    assert_matches!(
        replayed,
        SubjectRefusal::Found(SearchResultRefusal::File(OpenFileError::Sealed(_)))
    );

    for (text, expected) in [
        (NUMBER, SearchResultRefusal::NotNamed),
        (OTHER, SearchResultRefusal::OtherIdentifier),
    ] {
        assert_eq!(
            refusal_with_results(&mut world, &other, &[(text, &own_record)]),
            SubjectRefusal::Found(expected)
        );
    }

    // A phone number's record is presented as the result for an IP address.
    let address = submit_request(&mut world, &[ADDRESS]);
    assert_eq!(
        refusal_with_results(&mut world, &address, &[(ADDRESS, &own_record)]),
        SubjectRefusal::Found(SearchResultRefusal::Elsewhere)
    );
}

/// Attack: the result names a person who used the address outside the order's window, or got the
/// number only after it.
#[test]
fn user_outside_the_window_is_refused() {
    for (before, account, is_meant) in [
        (121, ADDRESS, false),
        (120, ADDRESS, true),
        (1, ADDRESS, true),
        (0, ADDRESS, false),
        (50_000, NUMBER, true),
        (0, NUMBER, false),
    ] {
        let mut world = World::with_searches_allowed();
        write(&mut world, before);
        let found_record = search_for_proof(&mut world, account);
        let case = submit_request(&mut world, &[account]);
        world.store_search_results(&case.request, &[(account, &found_record)]);
        if is_meant {
            assert!(world.assemble_case(&case, seat(Role::Workflow, 1)).is_ok());
            continue;
        }

        let outside = SubjectRefusal::Found(SearchResultRefusal::OutsideWindow);
        assert_eq!(
            subject_refusal(&mut world, &case),
            outside,
            "{before} {account}"
        );
    }
}

/// Attack: the search result is genuine, but the request also asks about another person. If several
/// people used an address, the request must ask about exactly those for whom it has proof.
#[test]
fn the_request_asks_for_exactly_who_was_found() {
    let mut world = world();
    let first = search_for_proof(&mut world, ADDRESS);
    assert_eq!(first.label.subject, subject(1));

    // After this, the first record with the token is subject 2's.
    world.blocks.reverse();
    let second = search_for_proof(&mut world, ADDRESS);
    assert_eq!(second.label.subject, subject(2));

    let request = request(&mut world, &[ADDRESS]);
    let line = |number| ScopeLine {
        subject: subject(number),
        ..request.scope[0].clone()
    };

    let first_result = (ADDRESS, &first);
    let two = (ADDRESS, &second);
    let other = SubjectRefusal::NotNamed { line: 0 };
    for (subjects, search_results, expected) in [
        (&[1][..], &[first_result][..], None),
        (&[2][..], &[two][..], None),
        (&[1, 2][..], &[first_result, two][..], None),
        (&[2][..], &[first_result][..], Some(other)),
        (
            &[1][..],
            &[first_result, two][..],
            Some(SubjectRefusal::NotAsked(1)),
        ),
        (&[1][..], &[][..], Some(SubjectRefusal::NotFound)),
    ] {
        let mut request = request.clone();
        request.scope = subjects.iter().map(|number| line(*number)).collect();
        request.scope.sort();

        let case = world.submit(&request);
        world.sync();
        world.store_search_results(&case.request, search_results);

        match expected {
            None => assert!(world.assemble_case(&case, seat(Role::Workflow, 1)).is_ok()),
            Some(expected) => assert_eq!(subject_refusal(&mut world, &case), expected),
        }
    }
}

/// Attack: a clerk asks about every user of an address, although the policy allows only one person
/// per address.
#[test]
fn an_address_stands_for_no_more_people_than_the_policy_allows() {
    for allowed in [1, 2] {
        let mut world = World::with_searches_allowed();
        world.use_policy(|policy| {
            let search = "[search]\nkinds = [\"ip\"]\nmax_minutes = 180\n";
            format!("{policy}{search}max_people = {allowed}\n")
        });
        write(&mut world, BEFORE);

        let first = search_for_proof(&mut world, ADDRESS);

        // After this, the first record with the token is subject 2's.
        world.blocks.reverse();
        let second = search_for_proof(&mut world, ADDRESS);
        world.blocks.reverse();

        let mut request = request(&mut world, &[ADDRESS]);
        let of_second = ScopeLine {
            subject: subject(2),
            ..request.scope[0].clone()
        };
        request.scope.push(of_second);
        request.scope.sort();

        let case = world.submit(&request);
        world.approve_by_quorums(&case);
        world.store_search_results(&request, &[(ADDRESS, &first), (ADDRESS, &second)]);

        match world.approvable(&case, seat(Role::Workflow, 1)) {
            Ok(_) => assert_eq!(allowed, 2),
            Err(ReleaseRefusal::Policy(PolicyRefusal::Rule { code, reason, .. })) => {
                let expected = (1, Some(RefusalCode::InsufficientInformation));
                assert_eq!((allowed, code), expected);
                assert!(reason.starts_with("R16"), "{reason}");
            }
            Err(other) => panic!("{other}"),
        }
    }
}

/// An approver that cannot verify a search result says so, and leaves the decision to the others.
/// If the policy allows no search, a result is refused even with proof.
#[test]
fn without_its_part_or_a_policy_a_member_confirms_nobody() {
    let mut world = world();
    let found_record = search_for_proof(&mut world, NUMBER);
    let case = submit_request(&mut world, &[NUMBER]);
    world.store_search_results(&case.request, &[(NUMBER, &found_record)]);

    let no_part = SubjectRefusal::Found(SearchResultRefusal::NoPart(found_record.header.id()));
    assert_eq!(no_part.code(), RefusalCode::InsufficientInformation);
    let now = std::mem::replace(&mut world.now, world.certificate.body().periods[0].erase_by);
    assert_eq!(subject_refusal(&mut world, &case), no_part);

    world.now = now;
    let kid = found_record.header.body.kid;
    for member in &mut world.members {
        assert!(member.keys.erase(case.request.jurisdiction, kid));
    }

    assert_eq!(subject_refusal(&mut world, &case), no_part);

    world.use_policy(|policy| format!("{policy}# nobody\n"));
    let refusal = subject_refusal(&mut world, &case);
    let expected = SearchResultRefusal::Account(AccountError::Number);
    assert_eq!(refusal, SubjectRefusal::Found(expected));
    assert_eq!(refusal.code(), RefusalCode::ServiceNotCovered);
}

/// The service stored an Argentine mobile with its 9, and the order names it without.
#[test]
fn a_number_is_found_under_its_other_form() {
    let [ordered, stored] = ["+541123456789", "+5491123456789"];
    let mut world = World::with_searches_allowed();
    world.write_findable(&[(1, stored, NOON.minute().0 - BEFORE)]);

    let both = world.search_request(&[ordered, stored]);
    let search = world.with_named_accounts(both, &[ordered]);
    let case = world.select_sessions(&search);
    world.submit_case(&case);
    world.approve_by_quorums(&case);
    assert_eq!(world.search_tokens(&case).len(), 2);

    let found_record = search_for_proof(&mut world, stored);
    let case = submit_request(&mut world, &[ordered]);
    world.store_search_results(&case.request, &[(ordered, &found_record)]);
    assert!(world.assemble_case(&case, seat(Role::Workflow, 1)).is_ok());

    let neighbour = "+541123456788";
    let case = submit_request(&mut world, &[neighbour]);
    let other = SubjectRefusal::Found(SearchResultRefusal::OtherIdentifier);
    assert_eq!(
        refusal_with_results(&mut world, &case, &[(neighbour, &found_record)]),
        other
    );
}
