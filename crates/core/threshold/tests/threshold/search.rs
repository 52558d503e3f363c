//! Tests how the recipient of a search computes tokens from the members' partials.
#![allow(clippy::unwrap_used, reason = "a failed step is a failed test")]

use std::collections::BTreeMap;

use bailiwick_envelope::release::PartialBody;
use bailiwick_envelope::search::{SEARCH_BLOCK, search_input};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::{OpeningError, SearchedSession, find_tokens, open_searchable_session};
use bailiwick_types::{Category, KeyId, RequestId, Role, SessionId, SubjectPseudonym};

use crate::world::{FixedRng, World, phone, slot};

#[test]
fn a_session_without_answers_fails_a_search_only_if_no_other_gives_a_token() {
    let mut world = World::new();
    let identifier = SubjectPseudonym([7; 16]);
    let (header, mut sealer) =
        open_searchable_session(&mut FixedRng::new(1), world.parameters()).unwrap();
    let header = world.verify(header).unwrap();
    let records = [phone(1, "33612345678")];
    let block = sealer
        .seal_searchable(&records, &[Some(identifier)], 1, world.now)
        .unwrap();

    let answered = SearchedSession {
        sid: header.sid(),
        kid: header.body().kid,
        category: Category::Phone,
        identifier,
    };
    let unanswered = SearchedSession {
        sid: SessionId([1; 32]),
        kid: KeyId([1; 32]),
        ..answered
    };
    let entries = [unanswered, answered];
    let inputs = entries.map(|entry| search_input(&entry.sid, entry.category, &identifier));
    let selection = Selection::of(world.request, inputs.map(|input| (input, Category::Phone)));

    let mut partials = Vec::new();
    for role in Role::ALL {
        for slot in [1, 2].map(slot) {
            let body = PartialBody {
                place: world.place(&header, role, slot),
                selection: selection.id(),
                roster: 1,
                records: world
                    .part(&header, role, slot)
                    .values(SEARCH_BLOCK, &[(1, inputs[1])]),
            };
            partials.push(world.send(&body));
        }
    }

    let certificates = BTreeMap::from([(answered.kid, &world.certificate)]);
    let find = |partials| find_tokens(&certificates, world.request, &selection, &entries, partials);
    assert_eq!(
        find(&partials[1..]),
        Err(OpeningError::UnknownPeriod { index: 0 })
    );

    let found = find(&partials).unwrap();
    let tokens = Vec::from_iter(found.iter().map(|found| (found.index, found.token)));
    assert_eq!(tokens, [(1, block.records[0].search_token().unwrap())]);
}

#[test]
fn a_search_refuses_sessions_or_a_request_that_its_selection_does_not_name() {
    let entry = |session| SearchedSession {
        sid: SessionId([session; 32]),
        kid: KeyId([1; 32]),
        category: Category::Phone,
        identifier: SubjectPseudonym([7; 16]),
    };
    let selected = entry(1);
    let input = search_input(&selected.sid, selected.category, &selected.identifier);
    let selection = Selection::of(RequestId([1; 32]), [(input, selected.category)]);

    // The matching search passes this check, and fails only for lack of a certificate.
    for (request, session, expected) in [
        (1, 1, OpeningError::UnknownPeriod { index: 0 }),
        (1, 2, OpeningError::NotTheSelection),
        (2, 1, OpeningError::NotTheSelection),
    ] {
        let request = RequestId([request; 32]);
        let found = find_tokens(
            &BTreeMap::new(),
            request,
            &selection,
            &[entry(session)],
            &[],
        );
        assert_eq!(found, Err(expected), "{request:?} {session}");
    }
}
