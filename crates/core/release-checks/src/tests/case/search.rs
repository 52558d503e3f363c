//! Tests an order that names a phone number. The search for the number's user and the following
//! request about that user count as two steps of one order.

use bailiwick_envelope::assessment::AssessedDisposition;
use bailiwick_envelope::change::LoggedOrder;
use bailiwick_envelope::extensions::{CarryRules, RequestProperties};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::ticket::OrderTicket;
use bailiwick_types::{Category, Minute, Role};

use super::super::world::{Case, NOON, World, seat, subject};
use super::story::{Filing, POLICY, Story};
use crate::case::{CaseRefusal, KnownCase};
use crate::checks::DoubtfulRecords;
use crate::found::SearchResultRefusal;
use crate::refusal::ReleaseRefusal;
use crate::subjects::SubjectRefusal;

pub(super) const NUMBER: &str = "+33612345678";

/// Returns a story in which subject 1 has the phone number `NUMBER`.
pub(super) fn story() -> Story {
    story_with_number_from(NOON.minute().0 - 60)
}

/// Works like [`story`], with a number that was confirmed in this minute.
pub(super) fn story_with_number_from(minute: u32) -> Story {
    let mut story = Story::new();
    let search = "[search]\nkinds = [\"phone\"]\nmax_minutes = 10\n";
    story.world.use_policy(|_| format!("{POLICY}\n{search}"));
    story.world.trust.recipients[0].searches = true;
    story.world.open_searchable();
    story.world.write_findable(&[(1, NUMBER, minute)]);
    story
}

/// Prepares a request whose order names the phone number instead of the account.
pub(super) fn seal(story: &mut Story, mut filing: Filing) -> (DisclosureRequest, OrderTicket) {
    filing.order = filing.order.replace("account-1", NUMBER);
    let (mut request, ticket) = story.seal(filing);
    let mut document = story.world.documents[&request.documents].clone();
    document.accounts = vec![NUMBER.to_owned()];
    request.documents = document.digest();
    story.world.documents.insert(request.documents, document);
    (request, ticket)
}

/// Enters the search for an order that names the phone number.
pub(super) fn enter_search(story: &mut Story, mut filing: Filing) -> Case {
    let search = story.world.search_request(&[NUMBER]);
    (filing.request.purpose, filing.request.scope) = (Purpose::Search, search.scope);
    // The number may have been confirmed at any time.
    filing.request.scope[0].from = Minute(0);
    let (request, ticket) = seal(story, filing);
    submit_search(story, &request, ticket)
}

fn submit_search(story: &mut Story, request: &DisclosureRequest, ticket: OrderTicket) -> Case {
    let case = story.world.select_sessions(request);
    story.world.submit_case(&case);
    story
        .world
        .log_leaf(LeafContent::Order(Box::new(LoggedOrder {
            request: request.id(),
            subjects: 1,
            ticket,
        })));
    story
        .world
        .earlier
        .add_fetched(request.id(), request)
        .unwrap();
    case
}

fn assemble_case(story: &mut Story, case: &Case) -> KnownCase {
    story.world.sync();
    let (_, known_case) = story
        .world
        .assemble_case(case, seat(Role::Workflow, 1))
        .unwrap();
    known_case
}

#[test]
fn a_search_and_what_follows_are_one_order() {
    let mut story = story();
    let filing = story.filing(1);
    let searched = enter_search(&mut story, filing);
    assert_eq!(searched.selection.count, 1);
    assert_eq!(story.assess(&searched), AssessedDisposition::Review);

    story.approve(&searched);
    let tokens = story.world.search_tokens(&searched);
    let found_record = story.world.proof_for_token(&tokens[0]);
    assert_eq!(found_record.label.subject, subject(1));

    let filing = story.filing(2);
    let (request, ticket) = seal(&mut story, filing);
    story
        .world
        .store_search_results(&request, &[(NUMBER, &found_record)]);

    let case = story.submit(request, ticket);
    assert_eq!(story.assess(&case), AssessedDisposition::Review);
    let facts = assemble_case(&mut story, &case).facts().unwrap().clone();
    assert_eq!(facts.earlier, Some(Vec::new()), "the search is no other");

    // No records have been disclosed yet, so the officer's next order still counts as their first.
    let filing = story.other_case(5);
    let other = story.submit_filing(filing);
    let officer = assemble_case(&mut story, &other)
        .facts()
        .unwrap()
        .officer
        .clone();
    assert_eq!(officer.unwrap().earlier_orders, 0);

    story.approve(&case);
    story.run_release_checks(&case).unwrap();

    // Attack: the number was stored after the officer had signed, and intake does not say so, or
    // gives the vaults another date than the order's.
    let (subjects, _) = story
        .world
        .assemble_case(&case, seat(Role::Workflow, 1))
        .unwrap();
    let issued_at = subjects.issued_at().unwrap();

    for (has_findings, cutoff, refusal) in [
        (false, None, Some(SubjectRefusal::FindingsNotStated)),
        (true, None, None),
        (true, Some(issued_at), None),
        (true, Some(NOON), Some(SubjectRefusal::OrderDate)),
    ] {
        let mut properties = RequestProperties::under_keys(1);
        properties.has_findings = has_findings;
        let mut rules = CarryRules::default();
        rules.ended_late.extend(cutoff.map(|_| subject(1)));
        rules.issued_at = cutoff.unwrap_or_default();

        let mut request = case.request.clone();
        let list = properties.bind_with_rules(&mut request, [1; 32], &rules);
        let verified = DoubtfulRecords::verify(&subjects, &request, list.as_ref());
        assert_eq!(verified.err(), refusal);
    }
}

/// An order counts once against its officer's daily limit on emergencies, even if it takes a search
/// and a second request.
#[test]
fn an_emergency_with_a_search_counts_once() {
    let mut story = story();
    let filing = story.emergency_filing();
    enter_search(&mut story, filing);
    let mut filing = story.emergency_filing();
    filing.request = story.filing(2).request;
    let (request, ticket) = seal(&mut story, filing);
    story.submit(request, ticket);
    let filing = story.other_case(5);
    let other = story.submit_filing(filing);
    let officer = assemble_case(&mut story, &other)
        .facts()
        .unwrap()
        .officer
        .clone();
    assert_eq!(officer.unwrap().emergencies_today, 1);
}

/// Attack: a clerk searches for a number that the order does not name.
#[test]
fn a_search_for_more_than_the_order_names_is_refused() {
    let mut story = story();
    let mut filing = story.filing(1);
    filing.order = filing.order.replace("account-1", "+33698765432");
    let case = enter_search(&mut story, filing);
    let beyond = CaseRefusal::Beyond("scope.subjects");
    assert_eq!(story.case_refusal(&case), beyond);
}

/// Attack: one address is searched at the time that the order gives for another.
#[test]
fn each_address_is_searched_at_its_own_time() {
    const ADDRESS: &str = "203.0.113.7";
    let scope = r#""scope": {"subjects": ["203.0.113.7", "203.0.113.8"], "kinds": ["phone"],
        "purpose": "identify", "connections": [
        {"address": "203.0.113.7", "at": "2026-11-24T11:00:10Z"},
        {"address": "203.0.113.8", "at": "2026-11-24T10:00:10Z"}]}}"#;
    let beyond = ReleaseRefusal::from(CaseRefusal::Beyond("scope.window"));
    for (minutes_ago, refusal) in [(60, None), (120, Some(beyond))] {
        let mut story = Story {
            world: World::with_searches_allowed(),
        };
        let mut filing = story.filing(2);
        let (head, _) = filing.order.split_once("\"scope\"").unwrap();
        filing.order = format!("{head}{scope}");
        filing.request.purpose = Purpose::Search;
        filing.request.scope = story.world.search_request(&[ADDRESS]).scope;

        let minute = NOON.minute().0 - minutes_ago;
        let line = &mut filing.request.scope[0];
        (line.from, line.to) = (Minute(minute), Minute(minute + 1));

        let (mut request, ticket) = story.seal(filing);
        let mut document = story.world.documents[&request.documents].clone();
        document.accounts = vec![ADDRESS.to_owned()];
        request.documents = document.digest();
        story.world.documents.insert(request.documents, document);

        let case = submit_search(&mut story, &request, ticket);
        story.world.sync();
        let assembled = story.world.assemble_case(&case, seat(Role::Workflow, 1));
        assert_eq!(assembled.err(), refusal, "{minutes_ago}");
    }
}

/// Attack: a clerk presents the user of another port, or opens more logins than the search matched.
#[test]
fn an_order_by_address_opens_only_the_login_with_its_port() {
    const ADDRESS: &str = "203.0.113.7";
    let minute = NOON.minute().0 - 60;
    let other_port =
        ReleaseRefusal::Subjects(SubjectRefusal::Found(SearchResultRefusal::OtherPort));
    let too_wide = ReleaseRefusal::from(CaseRefusal::Beyond("scope.kinds"));

    let other_time = || {
        let refusal = SubjectRefusal::Found(SearchResultRefusal::OutsideWindow);
        Some(ReleaseRefusal::Subjects(refusal))
    };

    // An order with `time` has no period.
    for (port, minutes, time, refusal) in [
        (443, 1, None, None),
        (444, 1, None, Some(other_port)),
        (443, 2, None, Some(too_wide)),
        (443, 1, Some(r#", "at": "2026-11-24T11:00:10Z""#), None),
        (
            443,
            1,
            Some(r#", "at": "2026-11-24T10:00:10Z""#),
            other_time(),
        ),
        (443, 1, Some(""), other_time()),
    ] {
        let mut world = World::with_searches_allowed();
        world.write_searchable(&[(1, ADDRESS, minute)], true);
        let search = world.search_request(&[ADDRESS]);
        let search = world.select_sessions(&search);
        world.submit_case(&search);
        world.approve_by_quorums(&search);

        let tokens = world.search_tokens(&search);
        let login = world.proof_for_token(&tokens[0]);
        let mut story = Story { world };

        let mut filing = story.filing(2);
        let at = time.unwrap_or_default();
        let scope = format!(
            r#"["phone"], "connections": [{{"address": "{ADDRESS}", "port": {port}{at}}}]"#
        );
        if time.is_some() {
            let period = r#""from": "2026-11-24T10:50:00Z", "to": "2026-11-24T11:20:00Z""#;
            filing.order = filing.order.replace(period, r#""from": null"#);
        }

        filing.order = filing
            .order
            .replace("account-1", ADDRESS)
            .replace(r#"["phone", "ip"]"#, &scope);

        let line = &mut filing.request.scope[0];
        line.categories = vec![Category::Ip];
        (line.from, line.to) = (Minute(minute), Minute(minute + minutes));

        let (mut request, ticket) = story.seal(filing);
        let mut document = story.world.documents[&request.documents].clone();
        document.accounts = vec![ADDRESS.to_owned()];
        request.documents = document.digest();
        story.world.documents.insert(request.documents, document);
        story
            .world
            .store_search_results(&request, &[(ADDRESS, &login)]);

        let case = story.submit(request, ticket);
        story.world.sync();
        let assembled = story.world.assemble_case(&case, seat(Role::Workflow, 1));
        assert_eq!(assembled.err(), refusal, "{port}, {minutes}, {time:?}");
    }
}
