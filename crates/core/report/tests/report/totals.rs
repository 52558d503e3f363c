//! Tests quarters for which only the totals are published, and checks that the totals equal the
//! sums over the cases.
#![allow(clippy::unwrap_used, reason = "a failed unwrap is a failed test")]

use std::collections::{BTreeMap, BTreeSet};

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::step::{CaseStep, CountedStep};
use bailiwick_envelope::tally::{CaseClass, CaseEvent as Event, CaseEvents, OpenCases};
use bailiwick_envelope::total::{Disclosed, QuarterTotal};
use bailiwick_report::counts::CountError;
use bailiwick_report::tables::{Rules, hidden};
use bailiwick_report::{
    DisplayRule, Openings, OpeningsError, Part, Tables, TotalsError, check, check_totals,
};
use bailiwick_types::{Digest, Jurisdiction, Quarter};

fn jurisdiction(jurisdiction: &str) -> Jurisdiction {
    jurisdiction.parse().unwrap()
}

fn quarter() -> Quarter {
    "2026-Q4".parse().unwrap()
}

fn class(forum: &str) -> CaseClass {
    CaseClass {
        forum: jurisdiction(forum),
        instrument: None,
        category: None,
        priority: None,
    }
}

fn counted_step(forum: &str, events: &[Event], minutes: u32) -> CountedStep {
    let refusal = events
        .contains(&Event::Refused)
        .then_some(RefusalCode::Overbroad);
    CountedStep::new(class(forum), CaseEvents::of(events), refusal, minutes)
}

/// Builds the leaf for one step of a case. Each disclosure has three records of one user.
fn step_leaf(case: u64, counted: CountedStep) -> LeafContent {
    let disclosed = counted.events.contains(Event::Disclosed);
    let (records, users) = if disclosed { (3, 1) } else { (0, 0) };
    LeafContent::CaseStep(Box::new(CaseStep {
        case,
        counted,
        records,
        users,
    }))
}

fn total_leaf(total: QuarterTotal) -> LeafContent {
    LeafContent::QuarterTotal(Box::new(total))
}

fn row_leaf(forum: &str, untold: u32, disclosed: Option<Disclosed>) -> LeafContent {
    let open = OpenCases {
        untold,
        ..OpenCases::default()
    };
    let class = class(forum);
    total_leaf(QuarterTotal::Class {
        class,
        open,
        disclosed,
    })
}

fn country_leaf(users: u32) -> LeafContent {
    let forum = jurisdiction("FR");
    total_leaf(QuarterTotal::Country { forum, users })
}

/// Returns a quarter with two answered French cases and one refused German case. The totals start
/// at leaf 6.
fn contents() -> Vec<LeafContent> {
    let received = || counted_step("FR", &[Event::Received], 0);
    let answered = || counted_step("FR", &[Event::Approved, Event::Disclosed], 95);
    let refused = || counted_step("DE", &[Event::Received, Event::Refused], 600);
    let steps = |step, times| total_leaf(QuarterTotal::Steps { step, times });

    vec![
        LeafContent::ReportPeriod(quarter()),
        step_leaf(1, received()),
        step_leaf(2, received()),
        step_leaf(2, answered()),
        step_leaf(4, refused()),
        step_leaf(1, answered()),
        total_leaf(QuarterTotal::Begin { leaves: 6 }),
        steps(refused(), 1),
        steps(received(), 2),
        steps(answered(), 2),
        row_leaf("DE", 0, None),
        row_leaf("FR", 2, None),
        country_leaf(2),
        LeafContent::ReportPeriod(quarter().next()),
    ]
}

fn log(contents: Vec<LeafContent>) -> Vec<OpenedLeaf> {
    let leaf = |(number, content)| OpenedLeaf::new(quarter().begin(), content, &[9; 32], number);
    (0..).zip(contents).map(leaf).collect()
}

fn open_leaves(contents: Vec<LeafContent>) -> Openings {
    Openings::of_log(
        (jurisdiction("FR"), quarter()),
        ("example/FR", ""),
        &log(contents),
    )
    .unwrap()
}

fn part(openings: &Openings) -> Part {
    Part {
        counts: openings.counts().unwrap(),
        log_size: 14,
        log_root: Digest([1; 32]),
    }
}

fn files(tables: &Tables) -> BTreeMap<String, String> {
    tables
        .files()
        .into_iter()
        .map(|(name, text)| (name.to_owned(), text))
        .collect()
}

#[test]
fn totals_are_all_that_is_published_and_make_the_same_report() {
    let whole = open_leaves(contents());
    let mut published = whole.clone();
    published.withhold(&BTreeSet::new());

    let published = Openings::parse(&published.to_text()).unwrap();
    let closed = published.to_text().matches("\"report\":").count();
    assert_eq!(closed, 5, "every step");

    let tables = Tables::of(quarter(), &[part(&whole)], &Rules::new());
    let checked = check(&files(&tables), &[part(&published)]).unwrap();
    assert_eq!(checked.tables, tables);
    assert!(checked.auditors_only.is_empty());

    let french = tables.main.rows.last().unwrap();
    let cell = |column| tables.main.cell(french, column).to_string();
    let seen = [
        "received",
        "disclosed_full",
        "gagged_end",
        "median_hours_decide",
    ]
    .map(cell);
    assert_eq!(seen, ["2", "2", "2", "1.5"]);

    let unsaid = [
        "affected_users_sum",
        "affected_users_distinct",
        "records_disclosed",
    ]
    .map(cell);
    assert_eq!(unsaid, ["", "", ""], "of two cases one tells the other's");
    assert!(tables.short.csv().contains("France,2026-Q4,2,2\n"));

    let page = &files(&tables)["index.html"];
    assert!(
        page.contains("IP addresses of 2 users") && page.contains("counts twice"),
        "{page}"
    );
}

#[test]
fn totals_that_differ_from_the_cases_are_reported() {
    let error = |position: usize, content| {
        let mut changed = contents();
        changed[position] = content;
        open_leaves(changed).counts().unwrap_err()
    };

    let received = counted_step("FR", &[Event::Received], 0);
    let steps = |times| {
        let step = received.clone();
        total_leaf(QuarterTotal::Steps { step, times })
    };

    let other = OpeningsError::Count(CountError::OtherTotals(13));
    assert_eq!(error(8, steps(3)), other);
    assert_eq!(error(11, row_leaf("FR", 1, None)), other);

    let missing = |leaf| OpeningsError::Count(CountError::NoTotal(leaf));
    let begin = |leaves| total_leaf(QuarterTotal::Begin { leaves });
    assert_eq!(error(6, begin(5)), missing(12));
    assert_eq!(error(6, begin(7)), missing(13));
    assert_eq!(error(6, steps(1)), missing(6));
    assert_eq!(error(9, begin(3)), missing(9));
    assert_eq!(error(9, step_leaf(4, received.clone())), missing(9));
}

/// The report's author cannot withhold an unwelcome total if the report claims exact numbers.
#[test]
fn no_total_is_closed_where_exact_numbers_are_shown() {
    let rule = DisplayRule {
        band: 1,
        suppress_below: 5,
    };
    let rules = Rules::from([(jurisdiction("DE"), rule)]);
    let whole = part(&open_leaves(contents()));
    let mut published = open_leaves(contents());
    published.withhold(&hidden(&whole.counts, &rules));

    let published_part = part(&published);
    assert_eq!(
        published_part.counts.withheld, 2,
        "the German row and its only step"
    );

    let tables = Tables::of(quarter(), std::slice::from_ref(&whole), &rules);
    let checked = check(&files(&tables), std::slice::from_ref(&published_part)).unwrap();
    assert_eq!(checked.auditors_only.last().unwrap(), "FR: 2 closed leaves");

    let exact = Tables::of(quarter(), &[whole], &Rules::new());
    assert_eq!(
        check(&files(&exact), &[published_part]).unwrap_err().file,
        "openings"
    );
}

#[test]
fn before_its_end_a_quarter_has_no_users_yet() {
    let mut openings = open_leaves(contents()[..6].to_vec());
    openings.withhold(&BTreeSet::new());
    let part = part(&openings);
    let tables = Tables::of(quarter(), std::slice::from_ref(&part), &Rules::new());
    assert!(
        !tables.closed
            && tables
                .short
                .csv()
                .contains("France,2026-Q4-unfinished,2,\n")
    );

    let page = &files(&tables)["index.html"];
    assert!(
        page.contains("How many users are affected is counted when it is over"),
        "{page}"
    );
    assert!(check(&files(&tables), &[part]).is_ok());
}

/// Attack: a dishonest leader logs totals that understate the disclosures.
#[test]
fn auditors_compare_users_and_records_with_the_cases() {
    let check = |contents| check_totals(&log(contents));
    assert_eq!(check(contents()), Ok(()));
    let with = |position: usize, content| {
        let mut changed = contents();
        changed[position] = content;
        check(changed)
    };

    let forum = jurisdiction("FR");
    let most = 2;
    for stated in [0, 1, 3] {
        let wrong = TotalsError::Country {
            forum,
            said: u64::from(stated),
            most,
        };
        assert_eq!(with(12, country_leaf(stated)), Err(wrong));
    }

    let few = Disclosed {
        users: 2,
        records: 6,
    };
    let disclosures = 2;
    let expected = Err(TotalsError::Class { forum, disclosures });
    assert_eq!(
        with(11, row_leaf("FR", 2, Some(few))),
        expected,
        "too few to be said"
    );

    // Eleven disclosures are enough for their sums to be published, and the sums must be correct.
    let crowd = |stated: Option<Disclosed>, users| {
        let answered = counted_step("FR", &[Event::Disclosed], 0);
        let mut contents = vec![step_leaf(1, answered); 11];
        contents.push(total_leaf(QuarterTotal::Begin { leaves: 2 }));
        contents.extend([row_leaf("FR", 11, stated), country_leaf(users)]);
        check(contents)
    };

    let sum = |records| Disclosed { users: 11, records };
    assert_eq!(crowd(Some(sum(33)), 10), Ok(()));
    assert_eq!(crowd(Some(sum(33)), 11), Ok(()));
    assert!(crowd(Some(sum(33)), 9).is_err(), "fewer are not told apart");
    assert!(crowd(Some(sum(32)), 11).is_err() && crowd(None, 11).is_err());
}

#[test]
fn a_reversal_takes_back_only_what_was_counted_and_hides_no_disclosure() {
    let count = |steps: &[&[Event]]| {
        let mut contents = vec![LeafContent::ReportPeriod(quarter())];
        contents.extend(
            steps
                .iter()
                .map(|events| step_leaf(1, counted_step("FR", events, 0))),
        );
        contents.push(LeafContent::Carried(
            bailiwick_envelope::tally::CarriedCases {
                class: class("FR"),
                open: OpenCases::default(),
            },
        ));

        let mut counts = bailiwick_report::Counts::new(jurisdiction("DE"), quarter());
        for (index, content) in (0..).zip(contents) {
            let leaf = OpenedLeaf::new(quarter().begin(), content, &[9; 32], 0);
            counts.take(index, Some(&leaf.report_tuple()))?;
        }
        Ok(counts)
    };

    let reversal = &[Event::Received, Event::Recalled][..];
    assert_eq!(count(&[reversal]), Err(CountError::OtherTotals(1)));

    // The steps have no row, but a rule that hides small numbers still covers their leaves.
    let reversed = count(&[&[Event::Received], reversal]).unwrap();
    let rule = DisplayRule {
        band: 1,
        suppress_below: 5,
    };
    let rules = Rules::from([(jurisdiction("FR"), rule)]);
    assert!(reversed.classes.is_empty());
    assert_eq!(hidden(&reversed, &rules), BTreeSet::from([class("FR")]));

    let disguised = count(&[&[Event::Approved, Event::Disclosed, Event::Recalled]]).unwrap();
    assert_eq!(disguised.classes[&class("FR")].of(Event::Disclosed), 1);
}
