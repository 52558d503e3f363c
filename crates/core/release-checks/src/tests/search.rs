//! Tests searches for the users of a phone number or an IP address, and attacks on the sessions
//! that a search selects.

use std::assert_matches;

use bailiwick_envelope::evidence::EvidenceRecord;
use bailiwick_envelope::request::Purpose;
use bailiwick_envelope::search::{SEARCH_BLOCK, SearchEntry};
use bailiwick_envelope::selection::Selection;
use bailiwick_threshold::FoundToken;
use bailiwick_types::limits::DELIVERY_TIME;
use bailiwick_types::{Category, Digest, Role, SubjectPseudonym};

use super::world::{Case, NOON, SecondVoter, World, name, seat, subject};
use crate::checks::{ConfirmationRefusal, LabelRefusal, PolicyRefusal};
use crate::evidence::EvidencePage;
use crate::refusal::ReleaseRefusal;
use crate::subjects::SubjectRefusal;
use crate::trust::Seat;

const NUMBER: &str = "+33612345678";
const ADDRESS: &str = "203.0.113.7";

fn first_workflow_seat() -> Seat {
    seat(Role::Workflow, 1)
}

/// Returns a world with three subjects, each with a number and an address. Two of them share an
/// address.
fn world() -> World {
    let mut world = World::with_searches_allowed();
    let minute = NOON.minute().0 - 60;
    world.write_findable(&[(1, NUMBER, minute), (1, ADDRESS, minute)]);
    world.write_findable(&[(2, "+33698765432", minute), (2, ADDRESS, minute)]);
    world.write_findable(&[(3, "+4930123456", minute), (3, "2001:db8::7", minute)]);
    world
}

fn submit_and_approve(world: &mut World, case: Case) -> Case {
    world.submit_case(&case);
    world.approve_by_quorums(&case);
    case
}

/// Returns the refusal of an approved search whose evidence was altered by `change`.
fn refusal_after_change(change: impl FnOnce(&mut World, &mut Case)) -> ReleaseRefusal {
    let mut world = world();
    let request = world.search_request(&[NUMBER, ADDRESS]);
    let mut case = world.select_sessions(&request);
    assert_eq!(case.selection.count, 2);
    change(&mut world, &mut case);
    let case = submit_and_approve(&mut world, case);
    world.release_refusal(&case, first_workflow_seat())
}

/// Both committees release their shares for one number and one address in one session. The
/// resulting tokens find exactly the matching records, and decrypt none.
#[test]
fn a_search_finds_the_records_of_a_number_or_an_address() {
    let mut world = world();
    let request = world.search_request(&[NUMBER, ADDRESS]);
    let case = world.select_sessions(&request);
    let case = submit_and_approve(&mut world, case);
    let tokens = world.search_tokens(&case);
    assert_eq!(tokens.len(), 2);

    let mut subjects: Vec<_> = tokens
        .iter()
        .map(|token| subjects_with_token(&world, token))
        .collect();
    subjects.sort_by_key(Vec::len);
    assert_eq!(subjects, [vec![subject(1)], vec![subject(1), subject(2)]]);

    // Another number has a different token in the same session, which matches no record.
    let request = world.search_request(&["+33600000000"]);
    let case = world.select_sessions(&request);
    let case = submit_and_approve(&mut world, case);
    let tokens = world.search_tokens(&case);
    assert_eq!(tokens.len(), 1);
    assert!(subjects_with_token(&world, &tokens[0]).is_empty());
}

#[test]
fn each_session_of_a_search_has_its_own_key_input() {
    let mut world = world();
    let request = world.search_request(&[NUMBER]);
    let first = world.select_sessions(&request).pages.remove(0);
    world.open_searchable();
    let mut case = world.select_sessions(&request);

    case.pages.push(first);
    case.pages.sort_by_key(|page| page.sessions[0].id());
    case.pages[1].records[0].index = 1;

    let input = |page: &EvidencePage| {
        let header = &page.sessions[0];
        let lasted = (header.body.opened_at, header.body.expires_at);
        let entries = SearchEntry::of_session(&request.scope, &header.id(), lasted);
        (entries[0].input, Category::Phone)
    };
    let inputs: Vec<_> = case.pages.iter().map(input).collect();
    assert_ne!(inputs[0], inputs[1]);
    case.selection = Selection::of(request.id(), inputs.clone());

    let case = submit_and_approve(&mut world, case);
    let approvable = world.approvable(&case, first_workflow_seat()).unwrap();
    assert_eq!(Vec::from_iter(approvable.labels().inputs()), inputs);
}

/// Returns the subjects whose records have this token.
fn subjects_with_token(world: &World, token: &FoundToken) -> Vec<SubjectPseudonym> {
    world
        .blocks
        .iter()
        .flat_map(|block| &block.records)
        .filter(|record| record.search_token() == Some(token.token))
        .map(|record| record.subject)
        .collect()
}

/// Attack: a vault makes the committees search for something that was not requested: another
/// identifier, kind or session, or a record.
#[test]
fn an_entry_that_is_not_of_the_scope_is_refused() {
    let change: [fn(&mut EvidenceRecord); 8] = [
        |entry| entry.label.subject = subject(1),
        |entry| entry.label.index += 2,
        |entry| entry.label.block = 0,
        |entry| entry.label.minute = NOON.minute(),
        |entry| entry.label.record.0[0] = 1,
        |entry| entry.label.edge = name("edge-2"),
        |entry| entry.alpha = Digest([1; 32]),
        |entry| entry.proof.push(Digest([1; 32])),
    ];

    for change in change {
        let refusal = refusal_after_change(|_, case| change(&mut case.pages[0].records[1]));
        let outside = LabelRefusal::OutOfScope { index: 1 };
        assert_eq!(refusal, ReleaseRefusal::Labels(outside));
    }

    let refusal = refusal_after_change(|_, case| case.pages[0].sessions.clear());
    assert_matches!(refusal, ReleaseRefusal::Labels(LabelRefusal::NoSession(_)));

    let refusal = refusal_after_change(|_, case| case.pages[0].records.swap(0, 1));
    assert_matches!(refusal, ReleaseRefusal::Labels(LabelRefusal::Index { .. }));

    let refusal = refusal_after_change(|_, case| {
        let first = case.pages[0].records[0].clone();
        case.pages[0].records[1] = EvidenceRecord { index: 1, ..first };
    });
    assert_eq!(
        refusal,
        ReleaseRefusal::Labels(LabelRefusal::Order { index: 1 })
    );
}

/// Attack: a vault selects a session that was not open during the requested window.
#[test]
fn a_session_outside_the_window_is_refused() {
    let mut world = world();
    let other_search = world.search_request(&[ADDRESS]);
    let mut request = other_search.clone();

    // The session was opened at noon.
    request.scope[0].to = NOON.minute();
    let honest = world.select_sessions(&request);
    assert_eq!(honest.selection.count, 0);

    let mut case = world.select_sessions(&other_search);
    case.selection = Selection {
        request: request.id(),
        ..case.selection
    };
    case.request = request;

    let case = submit_and_approve(&mut world, case);
    let outside = LabelRefusal::OutOfScope { index: 0 };
    assert_eq!(
        world.release_refusal(&case, first_workflow_seat()),
        ReleaseRefusal::Labels(outside)
    );
}

/// Attack: a vault uses a search that ends later to make approvers keep a period's keys past their
/// due time.
#[test]
fn a_session_whose_keys_end_before_the_search_is_refused() {
    let mut world = world();
    let erase_by = world.certificate.body().periods[0].erase_by;
    for is_late in [false, true] {
        let mut request = world.search_request(&[NUMBER]);
        request.not_after = erase_by.minus(DELIVERY_TIME);
        request.not_after.0 += u64::from(is_late);

        let case = world.select_sessions(&request);
        let case = submit_and_approve(&mut world, case);
        match world.approvable(&case, first_workflow_seat()) {
            Ok(_) => assert!(!is_late),
            Err(refusal) => {
                let ends = LabelRefusal::EndsBeforeSearch(world.header.id());
                assert_eq!(refusal, ReleaseRefusal::Labels(ends));
                assert!(is_late);
            }
        }
    }
}

/// Attack: a search names an account, which would find its records by pseudonym. Or it names a
/// number that is not in the order, or treats a number as an address.
#[test]
fn a_search_is_for_the_orders_numbers_and_addresses_alone() {
    let refuse = |change: fn(&mut World) -> Case| {
        let mut world = world();
        let case = change(&mut world);
        let case = submit_and_approve(&mut world, case);
        let seats = [first_workflow_seat(), seat(Role::LegalReview, 2)];
        let [first, other] =
            seats.map(
                |member_seat| match world.release_refusal(&case, member_seat) {
                    ReleaseRefusal::Subjects(refusal) => refusal,
                    other => panic!("another refusal: {other}"),
                },
            );
        assert_eq!(first, other);
        first
    };

    let account = refuse(|world| {
        let mut request = world.request(1);
        request.purpose = Purpose::Search;
        request.scope[0].categories.truncate(1);
        let request = world.with_named_accounts(request, &["account-1"]);
        world.select_sessions(&request)
    });
    assert_eq!(account, SubjectRefusal::SearchedAccount);

    let scoped = refuse(|world| {
        let mut request = world.search_request(&[NUMBER]);
        request.scope[0].subject = subject(1);
        world.select_sessions(&request)
    });
    assert_eq!(scoped, SubjectRefusal::NotNamed { line: 0 });

    let fewer = refuse(|world| {
        let mut request = world.search_request(&[NUMBER, ADDRESS]);
        request.scope.truncate(1);
        world.select_sessions(&request)
    });
    assert_eq!(fewer, SubjectRefusal::NotAsked(1));

    let kind = refuse(|world| {
        let mut request = world.search_request(&[NUMBER]);
        request.scope[0].categories = vec![Category::Ip];
        world.select_sessions(&request)
    });
    assert_eq!(kind, SubjectRefusal::Kind { line: 0 });
}

/// Attack: an ordinary request selects search entries, so that its recipient gets search shares for
/// a number that was never approved. Conversely, a search cannot select records.
#[test]
fn an_ordinary_request_selects_no_session() {
    let mut world = world();
    let request = world.request(1);
    let mut case = world.find(&request);
    for record in &mut case.pages[0].records {
        record.label.block = SEARCH_BLOCK;
    }

    let case = submit_and_approve(&mut world, case);
    assert!(has_no_block(
        &world.release_refusal(&case, first_workflow_seat())
    ));

    // The attack also fails if an edge signs such a block.
    let mut case = case;
    let block = &mut case.pages[0].blocks[0];
    block.manifest.block = SEARCH_BLOCK;
    block.signature = block.manifest.sign(&world.edge);
    assert!(has_no_block(
        &world.release_refusal(&case, first_workflow_seat())
    ));

    let refusal = refusal_after_change(|world, case| {
        let records = world.find(&world.request(1)).pages.remove(0);
        case.pages[0] = records;
    });
    let outside = LabelRefusal::OutOfScope { index: 0 };
    assert_eq!(refusal, ReleaseRefusal::Labels(outside));
}

/// Returns whether the refusal is about the block number that is reserved for searches.
fn has_no_block(refusal: &ReleaseRefusal) -> bool {
    matches!(
        refusal,
        ReleaseRefusal::Labels(LabelRefusal::NoBlock {
            block: SEARCH_BLOCK,
            ..
        })
    )
}

/// Searches are off by default. Each approver's own policy must allow them.
#[test]
fn search_is_refused_unless_the_policy_allows_it() {
    let refusal = refusal_after_change(|world, case| {
        world.use_policy(|policy| format!("{policy}# nobody\n"));
        let digest = world.policies.get(case.request.forum).unwrap().digest();
        (case.request.forum_policy, case.request.custody_policy) = (digest, digest);
        *case = world.select_sessions(&case.request);
    });
    let rule = matches!(&refusal, ReleaseRefusal::Policy(PolicyRefusal::Rule { reason, .. }) if reason.starts_with("R17"));
    assert!(rule, "{refusal}");
}

/// Attack: a clerk directs a search to a recipient that may receive only records, which would then
/// learn who used an address.
#[test]
fn only_a_marked_recipient_receives_a_search() {
    let refusal = refusal_after_change(|world, _| world.trust.recipients[0].searches = false);
    let rule = matches!(&refusal, ReleaseRefusal::Policy(PolicyRefusal::Rule { reason, .. }) if reason.starts_with("R30"));
    assert!(rule, "{refusal}");
    assert!(refusal.to_string().contains("add `searches = true`"));
}

/// A search releases no records, however many sessions it selects, so it does not use the daily
/// budget of records.
#[test]
fn a_search_counts_as_an_order_and_not_as_records() {
    let mut world = world();
    world.use_policy(|policy| {
        let search = "[search]\nkinds = [\"phone\", \"ip\"]\nmax_minutes = 180\n";
        policy.replace("max_subjects = 2", "max_subjects = 3") + search
    });
    world.trust.budget.records_per_request = 2;
    world.trust.budget.records_per_day = 2;

    let request = world.search_request(&[NUMBER, ADDRESS, "+4930123456"]);
    let case = world.select_sessions(&request);
    assert_eq!(case.selection.count, 3);

    let case = submit_and_approve(&mut world, case);
    world.earlier.add(&case.request);
    assert_eq!(world.search_tokens(&case).len(), 3);

    let ordinary = world.submit(&world.request(2));
    assert_eq!(ordinary.selection.count, 2);
    world.approve_by_quorums(&ordinary);

    let approvable = world.approvable(&ordinary, first_workflow_seat()).unwrap();
    world.release_order(approvable).unwrap();

    // The search does count as one of the authority's orders.
    world.trust.budget.orders.requests_per_authority_day = 1;
    assert!(
        world
            .release_refusal(&ordinary, first_workflow_seat())
            .is_over_budget()
    );
}

/// Attack: a vault shows a session that the logged list lacks. The session may have nothing to
/// find, so the majority of vaults decides.
#[test]
fn a_header_is_no_proof_that_a_search_lacks_something() {
    let mut world = world();
    let request = world.search_request(&[NUMBER]);
    let logged = world.select_sessions(&request);
    world.open_searchable();

    let other = world.select_sessions(&request);
    world.second_voter = SecondVoter::Found(other.selection.id());
    world.second_vault_page = other.pages.into_iter().next();

    let case = submit_and_approve(&mut world, logged);
    let contradicted = ConfirmationRefusal::Contradicted {
        voter: name("vault-2"),
        partition: 0,
    };
    assert_eq!(
        world.release_refusal(&case, first_workflow_seat()),
        ReleaseRefusal::Confirmation(contradicted)
    );
}
