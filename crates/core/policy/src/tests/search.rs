//! Tests the rules for searches by phone number or IP address, and for the request about the
//! subjects found.

use bailiwick_envelope::approval::RefusalCode as Code;
use bailiwick_envelope::request::Purpose;
use bailiwick_types::limits::SELECTION_RECORDS;
use bailiwick_types::{Category, Digest};

use super::world::{SHIPPED, World, jurisdiction, line};
use crate::case::EarlierFact;
use crate::{Order, Policy, RuleId as R};

const ORDER: &str = include_str!("../../../../../config/order.json");
const SEARCH: &str = "\n[search]\nkinds = [\"phone\", \"ip\"]\nmax_minutes = 10\n";

/// Parses the European sample policy with the section `search` appended.
fn policy(search: &str) -> Result<Policy, String> {
    Policy::parse(&format!("{}{search}", SHIPPED[0].1)).map_err(|error| error.to_string())
}

/// Returns a lawful search for one phone number or IP address.
fn search(kind: Category, minutes: u32) -> World {
    World::changed(|world| {
        world.policy = policy(SEARCH).unwrap();
        world.request.purpose = Purpose::Search;
        world.searches = true;
        let mut asked = line(1, minutes);
        asked.categories = vec![kind];
        world.request.scope = vec![asked];
    })
}

#[test]
fn a_lawful_search_is_permitted() {
    for kind in Category::ALL {
        let evaluation = search(kind, 10).evaluate();
        assert!(evaluation.permits(), "{:?}", evaluation.objection());
    }
}

/// Permission to receive an authority's records does not include permission to receive search
/// results.
#[test]
fn search_recipient_needs_permission() {
    let mut world = search(Category::Ip, 10);
    world.passes(R::R30);
    world.searches = false;
    world.fails(R::R30, Code::Authenticity, "searches = true");
    World::new().passes(R::R30);
}

/// Searches are disabled by default, and are enabled separately for phone numbers and IP addresses.
#[test]
fn search_is_allowed_only_for_listed_kinds() {
    let about = "nobody is looked for";
    for (text, allowed) in [
        ("", &[][..]),
        (&SEARCH.replace(", \"ip\"", "")[..], &[Category::Phone][..]),
        (&SEARCH.replace("\"phone\", ", "")[..], &[Category::Ip][..]),
    ] {
        for kind in Category::ALL {
            let mut world = search(kind, 10);
            world.policy = policy(text).unwrap();
            if allowed.contains(&kind) {
                world.passes(R::R17)
            } else {
                world.fails(R::R17, Code::ServiceNotCovered, about)
            }
        }
    }

    // The request that follows a search also fails if the policy does not allow the search.
    let mut found = World::new();
    found.case.order.scope.subjects = vec!["+49301234567".to_owned()];
    found.fails(R::R17, Code::ServiceNotCovered, "not an account id");
    found.policy = policy(SEARCH).unwrap();
    found.passes(R::R17);
}

#[test]
fn an_address_is_looked_for_in_a_short_window_and_a_number_in_all_that_is_stored() {
    search(Category::Ip, 11).fails(R::R15, Code::Overbroad, "longer");
    let mut number = search(Category::Phone, 2_000_000);
    number.request.cap = SELECTION_RECORDS;
    assert!(number.evaluate().permits());
    number.request.scope[0].to.0 += 600;
    number.fails(R::R15, Code::ManifestErrors, "future");
    let mut both = search(Category::Phone, 10);
    both.request.scope[0].categories = Category::ALL.to_vec();
    both.fails(R::R14, Code::ManifestErrors, "one kind");
}

/// An address that many users share does not identify the person whom the authority means.
#[test]
fn a_number_or_an_address_stands_for_as_many_people_as_the_policy_says() {
    let three = format!("{SEARCH}max_people = 3\n");
    for (text, most) in [(SEARCH, 1), (&three[..], 3)] {
        let mut world = World::changed(|world| world.policy = policy(text).unwrap());
        world.people = most;
        world.passes(R::R16);
        world.people += 1;
        world.fails(R::R16, Code::InsufficientInformation, "more people");
        // The limit comes from the custody jurisdiction's policy, not from the forum's.
        world.request.jurisdiction = jurisdiction("FR");
        world.passes(R::R16);
    }
}

/// A search is judged by its order's category, so a search for a history must meet the conditions
/// for traffic data.
#[test]
fn a_search_reaches_as_far_as_its_order() {
    let mut history = search(Category::Phone, 10);
    history.case.order.scope.purpose = Purpose::History;
    history.fails(R::R06, Code::InvalidIssuingAuthority, "validator");
}

/// The request that follows a search is not its duplicate, although both have the same authority
/// and case, and possibly the same documents.
#[test]
fn request_after_a_search_is_not_a_duplicate() {
    let searched = search(Category::Phone, 10).request;
    let earlier = |scope| EarlierFact {
        authority: searched.authority.clone(),
        reference: searched.reference.clone(),
        scope,
        documents: Digest([1; 32]),
        answered: true,
        is_for_last_address: false,
        may_be_repeated: false,
        ending: None,
    };
    let mut found = World::changed(|world| world.request.scope = vec![line(2, 30)]);
    found.case.earlier = Some(vec![earlier(searched.scope.clone())]);
    found.passes(R::R20);
    let mut again = search(Category::Phone, 10);
    again.case.earlier = found.case.earlier;
    again.fails(R::R20, Code::Duplicate, "same authority");
}

#[test]
fn an_order_names_numbers_and_addresses_in_one_form() {
    let policies = [policy("").unwrap(), policy(SEARCH).unwrap()];
    for (written, expected) in [
        ("+49 (0)30 123-4567", "+49301234567"),
        ("2001:DB8::0:7", "2001:db8::7"),
        ("account-4711", "account-4711"),
    ] {
        let text = ORDER.replace("account-4711", written);
        let order = Order::parse(&text).unwrap();
        assert_eq!(order.scope.subjects, [expected]);

        let refused = policies
            .each_ref()
            .map(|policy| order.check_subjects(policy));
        let is_account = written == expected;
        assert_eq!(refused.map(|result| result.is_ok()), [is_account, true]);
    }

    // An order cannot have the purpose `search`.
    let ordered = ORDER.replace("\"history\"", "\"search\"");
    assert_ne!(ordered, ORDER);

    let refused = Order::parse(&ordered).unwrap_err();
    assert_eq!(refused.field, "scope.purpose");
}

#[test]
fn invalid_search_sections_are_rejected() {
    for (from, to, expected) in [
        ("\"phone\", \"ip\"", "", "search.kinds"),
        ("max_minutes = 10", "max_minutes = 0", "search.max_minutes"),
        ("max_minutes = 10", "max_minutes = 528481", "limits.max"),
        ("max_minutes = 10", "", "max_minutes"),
        ("max_minutes", "minutes", "minutes"),
    ] {
        let error = policy(&SEARCH.replace(from, to)).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }

    for people in [0, 17] {
        let error = policy(&format!("{SEARCH}max_people = {people}\n")).unwrap_err();
        assert!(error.contains("search.max_people"), "{error}");
    }

    let purposes = SHIPPED[0].1.replacen("[\"identify\"]", "[\"search\"]", 1);
    let error = Policy::parse(&purposes).unwrap_err().to_string();
    assert!(error.contains("purposes"), "{error}");
}
