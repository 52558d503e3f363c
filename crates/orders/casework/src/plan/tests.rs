//! Tests of the plan. The cluster has DE, which allows holds and answers only German orders, and
//! FR, which allows no holds.

use super::*;
use crate::entry::tests::POLICY;

const NUMBER: &str = "+33612345678";
const SPACED: &str = "+33 6 12 34 56 78";
const ADDRESS: &str = "203.0.113.7";

fn code(code: &str) -> Jurisdiction {
    code.parse().expect("a jurisdiction")
}

fn codes(text: &str) -> Vec<Jurisdiction> {
    text.split_whitespace().map(code).collect()
}

fn names(names: &[&str]) -> Vec<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

/// The first account has records in `records`, and the lookup has failed in `failed`.
fn lookups(records: &str, failed: &str) -> Lookups {
    let mut holdings = Holdings::default();
    for place in codes("DE FR") {
        if codes(failed).contains(&place) {
            holdings.unknown.insert(place, "no answer".to_owned());
        } else {
            let found = codes(records).contains(&place).then_some(0);
            holdings.looked.insert(place, found.into_iter().collect());
        }
    }
    Lookups {
        holdings: Some(holdings),
        ..Lookups::default()
    }
}

fn add_search(lookups: &mut Lookups, place: &str, matched: &[&str], undecided: &[&str]) {
    let finding = SearchFinding {
        matched: names(matched),
        undecided: names(undecided),
    };
    lookups.searches.insert(code(place), finding);
}

fn planned(demand: &Demand, lookups: &Lookups, chosen: &str) -> Plan {
    let options = Options {
        chosen: &codes(chosen),
        home: Some(code("DE")),
    };
    let policy = Policy::parse(POLICY).expect("a policy");
    plan(demand, &[policy], lookups, options)
}

fn disclosure(forum: &str, subjects: &[&str]) -> Demand {
    Demand::disclosure(code(forum), &names(subjects))
}

fn step(place: &str, action: Action, subjects: &[&str], uses_search: bool) -> Step {
    Step {
        jurisdiction: code(place),
        action,
        subjects: names(subjects),
        uses_search,
    }
}

#[test]
fn accounts_are_requested_in_the_lead_and_where_they_have_records() {
    for (records, failed, chosen, expected) in [
        ("DE FR", "", "", "DE FR"),
        ("DE", "", "", "DE"),
        ("FR", "", "", "FR DE"),
        ("FR", "DE", "", "FR DE"),
        ("DE", "FR", "", "DE"),
        ("", "", "", "DE"),
        ("FR", "", "DE DE", "DE"),
        ("FR", "", "FR", "FR"),
    ] {
        let demand = disclosure("DE", &["ada"]);
        let plan = planned(&demand, &lookups(records, failed), chosen);
        let case = format!("{records}, {failed}, {chosen}");
        assert_eq!(plan.places(Action::Request), codes(expected), "{case}");
        let is_warned = plan.warnings.contains(&Warning::NoLead(code("DE")));
        assert_eq!(is_warned, chosen == "FR", "{case}");
    }
}

#[test]
fn the_leads_step_is_the_same_whatever_is_found_abroad() {
    for records in ["", "FR"] {
        for matched in [&[][..], &[NUMBER]] {
            let mut lookups = lookups(records, "");
            add_search(&mut lookups, "DE", &[], &[]);
            add_search(&mut lookups, "FR", matched, &[]);
            let mut steps = planned(&disclosure("DE", &["ada", NUMBER]), &lookups, "").steps;
            steps.retain(|step| step.jurisdiction == code("DE"));
            assert_eq!(steps, [step("DE", Action::Request, &["ada"], false)]);
        }
    }
}

#[test]
fn a_number_is_searched_for_before_anything_is_requested() {
    let demand = disclosure("DE", &["ada", NUMBER]);
    for (searchable, chosen, expected) in
        [("FR DE", "", "DE FR"), ("DE", "FR", "FR"), ("", "", "DE")]
    {
        let lookups = Lookups {
            searchable: codes(searchable),
            ..lookups("DE", "")
        };
        let searches = expected
            .split(' ')
            .map(|place| step(place, Action::Search, &[NUMBER], false));
        let plan = planned(&demand, &lookups, chosen);
        assert_eq!(plan.steps, Vec::from_iter(searches));
    }
}

#[test]
fn an_order_is_entered_for_its_people_and_for_its_accounts() {
    for (matched, records, chosen, expected) in [
        (&[NUMBER][..], Some("DE"), "", "FR DE"),
        (&[NUMBER], Some(""), "", "FR DE"),
        (&[NUMBER], Some(""), "DE FR", "FR DE"),
        (&[NUMBER], Some("DE"), "DE", "DE"),
        (&[], Some("DE"), "", "DE"),
        (&[], Some(""), "", "DE"),
        (&[NUMBER], None, "", "FR"),
        (&[NUMBER], None, "DE FR", "FR"),
        (&[NUMBER], None, "DE", ""),
        (&[ADDRESS], None, "", ""),
    ] {
        let mut subjects = vec![NUMBER];
        subjects.extend(records.map(|_| "ada"));
        let mut lookups = records.map_or_else(Lookups::default, |records| lookups(records, ""));
        add_search(&mut lookups, "FR", matched, &[]);
        let plan = planned(&disclosure("DE", &subjects), &lookups, chosen);
        let case = format!("{matched:?}, {records:?}, {chosen}");
        assert_eq!(plan.places(Action::Request), codes(expected), "{case}");
    }
}

#[test]
fn a_number_that_singles_nobody_out_opens_nothing() {
    let mut lookups = Lookups::default();
    add_search(&mut lookups, "DE", &[NUMBER], &[NUMBER]);
    add_search(&mut lookups, "FR", &[NUMBER, ADDRESS], &[NUMBER]);

    let undecided = ["FR", "DE"].map(|place| Warning::Undecided(code(place), names(&[NUMBER])));

    let plan = planned(&disclosure("DE", &[NUMBER, ADDRESS]), &lookups, "DE FR");
    assert_eq!(plan.steps, [step("FR", Action::Request, &[ADDRESS], true)]);
    assert_eq!(plan.warnings, undecided);

    let plan = planned(&disclosure("DE", &["ada", NUMBER]), &lookups, "DE");
    assert_eq!(plan.steps, [step("DE", Action::Request, &["ada"], false)]);
    assert_eq!(plan.warnings, undecided[1..]);

    let plan = planned(&disclosure("DE", &[ADDRESS]), &lookups, "DE");
    let warnings = [Warning::Nobody(code("DE")), Warning::LeftOut(code("FR"))];
    assert!(plan.steps.is_empty() && plan.warnings == warnings);
}

#[test]
fn the_clerk_hears_of_misspelt_accounts_and_of_places_left_out() {
    let demand = disclosure("DE", &["ada", "bbo"]);
    let misspelt = Warning::NoRecords("bbo".to_owned());
    let unchecked = Warning::Unchecked(code("FR"), "no answer".to_owned());
    let warnings =
        |records, failed, chosen| planned(&demand, &lookups(records, failed), chosen).warnings;
    assert_eq!(
        warnings("FR", "", "DE"),
        [misspelt.clone(), Warning::LeftOut(code("FR"))]
    );
    assert_eq!(warnings("DE", "FR", ""), [misspelt, unchecked]);
    assert_eq!(warnings("", "", ""), []);
}

#[test]
fn a_preservation_names_every_subject_that_stays_unprotected() {
    let hold = Action::Hold { days: 60 };
    let unprotected = |subject: &str| Warning::Unprotected(code("FR"), subject.to_owned());
    let accounts = Demand::preservation(&names(&["ada", "bob"]));
    for (lookups, warnings) in [
        (lookups("DE", ""), vec![]),
        (lookups("FR", ""), vec![unprotected("ada")]),
        (
            lookups("", "FR"),
            vec![unprotected("ada"), unprotected("bob")],
        ),
        (Lookups::default(), vec![Warning::NoHolds(code("FR"))]),
    ] {
        let plan = planned(&accounts, &lookups, "DE FR");
        assert_eq!(plan.steps, [step("DE", hold, &["ada", "bob"], false)]);
        assert_eq!(plan.warnings, warnings);
    }

    // The account is preserved at once, and the number's users after each search.
    let mixed = Demand::preservation(&names(&["ada", SPACED]));
    let mut lookups = lookups("DE", "");
    lookups.searchable = codes("DE FR");
    add_search(&mut lookups, "FR", &[NUMBER], &[]);

    let plan = planned(&mixed, &lookups, "DE FR");
    let search = step("DE", Action::Search, &[SPACED], false);
    assert_eq!(plan.steps, [step("DE", hold, &["ada"], false), search]);
    assert_eq!(plan.warnings, [unprotected(SPACED), Warning::Unsearched]);

    add_search(&mut lookups, "DE", &[NUMBER], &[]);
    let plan = planned(&mixed, &lookups, "DE FR");
    assert_eq!(plan.steps, [step("DE", hold, &["ada"], true)]);
    assert_eq!(plan.warnings, [unprotected(SPACED)]);
}
