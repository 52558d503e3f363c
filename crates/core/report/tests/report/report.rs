//! Tests the report for one quarter of a small log: its counts, its rendering, and that
//! verification reports any change to it.
#![allow(clippy::unwrap_used, reason = "a failed unwrap is a failed test")]

use std::assert_matches;
use std::collections::BTreeMap;
use std::ops::Range;

use bailiwick_envelope::approval::{
    Approval, ApprovalStatement, Decision, DecisionSignature, RefusalCode, RosterReference,
};
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::second_look::{LookAction, SecondLook, SecondLookStatement};
use bailiwick_envelope::tally::{
    AskedCategory, CarriedCases, CaseClass, CaseEvent as Event, CaseEvents, OpenCases, Tally,
    UserTag,
};
use bailiwick_envelope::ticket::{DRILL, SUBJECT_ACCESS, TicketPriority};
use bailiwick_envelope::{IdentityKey, Signature};
use bailiwick_report::tables::{COLUMNS, Rules, hidden};
use bailiwick_report::{
    DisclosuresError, DisplayRule, Openings, OpeningsError, Part, Tables, check, check_disclosures,
};
use bailiwick_tlog::{MerkleTree, leaf_hash};
use bailiwick_types::{
    CertificateId, Digest, Jurisdiction, Quarter, RequestId, Role, SelectionId, Slot,
    SubjectPseudonym,
};

fn jurisdiction(jurisdiction: &str) -> Jurisdiction {
    jurisdiction.parse().unwrap()
}

fn quarter() -> Quarter {
    "2026-Q4".parse().unwrap()
}

fn class(forum: &str) -> CaseClass {
    CaseClass {
        forum: jurisdiction(forum),
        instrument: Some("requisition".parse().unwrap()),
        category: Some(AskedCategory::Identification),
        priority: Some(TicketPriority::Routine),
    }
}

/// Builds the tally leaf of one case. `users` identifies the users of a disclosure by number.
fn tally(case: u64, forum: &str, events: &[Event], minutes: u32, users: &[u8]) -> LeafContent {
    let tag = |number: &u8| {
        UserTag::of(
            &[1; 32],
            jurisdiction(forum),
            &SubjectPseudonym([*number; 16]),
        )
    };

    let mut users: Vec<UserTag> = users.iter().map(tag).collect();
    users.sort();
    let refused = events.contains(&Event::Refused);
    LeafContent::Tally(Box::new(Tally {
        case,
        class: class(forum),
        events: CaseEvents::of(events),
        refusal: refused.then_some(RefusalCode::Overbroad),
        records: 2 * users.len() as u32,
        minutes,
        users,
    }))
}

/// Returns a log in which leaves 2 to 11 belong to the quarter.
fn log() -> Vec<OpenedLeaf> {
    let open = OpenCases {
        pending: 1,
        ..OpenCases::default()
    };
    let carried = CarriedCases {
        class: class("DE"),
        open,
    };
    let contents = vec![
        LeafContent::Genesis {
            origin: "example/FR".to_owned(),
        },
        LeafContent::ReportPeriod("2026-Q3".parse().unwrap()),
        LeafContent::ReportPeriod(quarter()),
        LeafContent::Carried(carried),
        LeafContent::Request {
            request: RequestId([1; 32]),
        },
        tally(4, "FR", &[Event::Received], 0, &[]),
        tally(4, "FR", &[Event::Authenticated, Event::Approved], 90, &[]),
        tally(4, "FR", &[Event::Disclosed], 95, &[1, 2]),
        tally(
            8,
            "FR",
            &[Event::Received, Event::Approved, Event::Disclosed],
            5,
            &[2],
        ),
        tally(0, "DE", &[Event::Refused], 600, &[]),
        tally(10, "DE", &[Event::Received], 0, &[]),
        LeafContent::ReportPeriod(quarter().next()),
        tally(12, "DE", &[Event::Received], 0, &[]),
    ];
    let leaf = |(number, content)| OpenedLeaf::new(quarter().begin(), content, &[9; 32], number);
    (0..).zip(contents).map(leaf).collect()
}

fn root(log: &[OpenedLeaf]) -> Digest {
    let tree: MerkleTree = log.iter().map(|leaf| leaf_hash(&leaf.data())).collect();
    Digest(tree.root())
}

fn openings() -> Openings {
    let scope = (jurisdiction("FR"), quarter());
    Openings::of_log(scope, ("example/FR", "a note"), &log()).unwrap()
}

fn part(openings: &Openings) -> Part {
    let log = log();
    openings.verify(log.len() as u64, &root(&log)).unwrap();
    Part {
        counts: openings.counts().unwrap(),
        log_size: log.len() as u64,
        log_root: root(&log),
    }
}

fn files(tables: &Tables) -> BTreeMap<String, String> {
    tables
        .files()
        .into_iter()
        .map(|(name, text)| (name.to_owned(), text))
        .collect()
}

/// A drill has an ordinary row in the main table. It is excluded from the short table, which is
/// about real users.
#[test]
fn a_drill_is_reported_and_affects_nobody() {
    is_reported_apart(DRILL, "3 times about invented accounts");
}

#[test]
fn a_users_own_request_is_not_counted_as_an_authoritys() {
    is_reported_apart(SUBJECT_ACCESS, "asked for their own data 3 times");
}

/// Checks that cases of this instrument appear only in the main table and in a note on the page.
fn is_reported_apart(name: &str, note: &str) {
    let mut part = part(&openings());
    part.counts.classes = std::mem::take(&mut part.counts.classes)
        .into_iter()
        .map(|(class, counts)| {
            let instrument = Some(name.parse().unwrap());
            (
                CaseClass {
                    instrument,
                    ..class
                },
                counts,
            )
        })
        .collect();

    let tables = Tables::of(quarter(), &[part], &Rules::new());
    let french = row(&tables, "FR");
    assert_eq!((&*french["instrument"], &*french["received"]), (name, "2"));

    let short = "country,period,fulfilled_requests,affected_users\nFrance,2026-Q4,0,0\nGermany,2026-Q4,0,0\n";
    assert_eq!(tables.short.csv(), short);
    let page = &files(&tables)["index.html"];
    assert!(
        page.contains("No authority asked us for anything."),
        "{page}"
    );
    assert!(page.contains(note), "{page}");
}

/// Returns the cells of a forum's row, keyed by column.
fn row(tables: &Tables, forum: &str) -> BTreeMap<&'static str, String> {
    let rows = &tables.main.rows;
    let cells = rows
        .iter()
        .find(|row| tables.main.cell(row, "forum").to_string() == forum)
        .unwrap()
        .iter()
        .map(ToString::to_string);
    tables.main.columns.iter().copied().zip(cells).collect()
}

#[test]
fn every_column_counts_what_it_says() {
    let tables = Tables::of(quarter(), &[part(&openings())], &Rules::new());
    assert!(tables.closed && tables.main.rows.len() == 2);
    let france = row(&tables, "FR");
    let expected = [
        ("received", "2"),
        ("authenticated", "1"),
        ("approved", "2"),
        ("disclosed_full", "2"),
        ("pending_end", "0"),
        ("gagged_end", "2"),
        ("affected_users_sum", "3"),
        ("affected_users_distinct", "2"),
        ("records_disclosed", "6"),
        ("median_hours_ack", "1.5"),
        ("median_hours_decide", "0.0"),
        ("p95_hours_decide", "1.5"),
        ("value_kind", "exact"),
    ];

    for (column, cell) in expected {
        assert_eq!(france[column], cell, "{column}");
    }

    let germany = row(&tables, "DE");
    let seen = ["received", "pending_end", "refused", "refused_by_code"].map(|name| &germany[name]);
    assert_eq!(
        seen,
        ["1", "1", "1", "overbroad:1"],
        "one was open when the quarter began"
    );

    let short = "country,period,fulfilled_requests,affected_users\nFrance,2026-Q4,2,2\nGermany,2026-Q4,0,0\n";
    assert_eq!(tables.short.csv(), short);
}

/// An openings file parses only in its canonical spelling, and verifies only at its own position in
/// the log.
#[test]
fn openings_have_one_spelling_and_one_place_in_the_log() {
    let openings = openings();
    let log = log();
    let text = openings.to_text();
    assert_eq!(Openings::parse(&text).unwrap(), openings);
    assert_eq!((openings.heading.first, openings.heading.count), (2, 10));

    let line = |text: &str| Openings::parse(text).unwrap_err();
    assert_eq!(
        line(&text.replacen("\"leaf\":3", "\"leaf\": 3", 1)),
        OpeningsError::Line(3)
    );
    assert_eq!(line(text.trim_end()), OpeningsError::Line(11));
    assert_eq!(line(""), OpeningsError::Empty);

    // Removing, altering or moving a single leaf makes verification fail.
    let size = log.len() as u64;
    let root = root(&log);
    let changes: [&dyn Fn(&mut Openings); 5] = [
        &|o| drop(o.leaves.pop()),
        &|o| drop(o.leaves.remove(4)),
        &|o| o.leaves.swap(5, 6),
        &|o| o.leaves[5].private = Digest([0; 32]),
        &|o| o.heading.first = 3,
    ];

    for change in changes {
        let mut changed = openings.clone();
        change(&mut changed);
        assert_matches!(
            changed.verify(size, &root),
            Err(OpeningsError::OtherLog { .. })
        );
    }

    let mut changed = openings.clone();
    changed.leaves[5].private = Digest([0; 32]);
    assert_eq!(changed.compare(&log), Err(OpeningsError::OtherLeaf(7)));
}

/// The report for a finished quarter stays the same, regardless of later leaves.
#[test]
fn a_report_does_not_depend_on_when_it_is_made() {
    let openings_for = |size: usize| {
        let log = &log()[..size];
        let scope = (jurisdiction("FR"), quarter());
        let opened = Openings::of_log(scope, ("example/FR", "a note"), log).unwrap();
        let (log_size, log_root) = opened.tree(size as u64, &root(log)).unwrap();
        let counts = opened.counts().unwrap();
        let part = Part {
            counts,
            log_size,
            log_root,
        };
        Tables::of(quarter(), &[part], &Rules::new())
    };

    let early = openings_for(12);
    let late = openings_for(13);
    assert_eq!(early.files(), late.files());

    let france = row(&late, "FR");
    assert_eq!(france["log_size"], "12");
    assert_eq!(france["log_root"], root(&log()[..12]).to_string());

    // The report for an unfinished quarter cites the checkpoint's tree.
    assert_eq!(row(&openings_for(9), "FR")["log_size"], "9");
}

#[test]
fn a_quarter_that_is_not_over_says_so() {
    let log = &log()[..9];
    let scope = (jurisdiction("FR"), quarter());
    let opened = Openings::of_log(scope, ("example/FR", ""), log).unwrap();
    let counts = opened.counts().unwrap();
    let part = Part {
        counts,
        log_size: 9,
        log_root: root(log),
    };
    let tables = Tables::of(quarter(), &[part], &Rules::new());
    assert!(!tables.closed && tables.main.csv().contains("2026-Q4-unfinished"));
    assert!(tables.files()["index.html"].contains("the quarter is not over"));

    let mut claims = opened;
    claims.heading.closed = true;
    assert!(
        claims.counts().is_err(),
        "nobody closes a quarter but the log"
    );

    let next = Openings::of_log((jurisdiction("FR"), quarter().next()), ("", ""), log);
    assert_eq!(next, Err(OpeningsError::NotCounted(quarter().next())));
}

/// Attack: the report includes a jurisdiction's counts from another quarter, or includes a
/// jurisdiction twice.
#[test]
fn every_jurisdiction_is_there_once_with_the_same_quarter() {
    let single_part = part(&openings());
    let mut later = single_part.clone();
    later.counts.jurisdiction = jurisdiction("DE");
    assert!(check_report(&[single_part.clone(), later.clone()]).is_ok());
    later.counts.period = quarter().next();
    for parts in [
        [single_part.clone(), later],
        [single_part.clone(), single_part],
    ] {
        assert_eq!(check_report(&parts).unwrap_err().file, "openings");
    }
}

fn check_report(
    parts: &[Part],
) -> Result<bailiwick_report::Checked, Box<bailiwick_report::Difference>> {
    let tables = Tables::of(quarter(), parts, &Rules::new());
    check(&files(&tables), parts)
}

/// Verification names any changed cell, and gives the correct value from the log.
#[test]
fn a_changed_cell_is_named() {
    let part = part(&openings());
    let tables = Tables::of(quarter(), std::slice::from_ref(&part), &Rules::new());
    let right = files(&tables);
    let checked = check(&right, std::slice::from_ref(&part)).unwrap();
    assert_eq!(checked.cells, 2 * COLUMNS.len() + 2 * 4);

    for (index, column) in COLUMNS.iter().enumerate().skip(6) {
        let mut changed = tables.clone();
        changed.main.rows[1][index] = bailiwick_report::Cell::text("77");
        let mut files = right.clone();
        files.insert("report.csv".to_owned(), changed.main.csv());

        let difference = check(&files, std::slice::from_ref(&part)).unwrap_err();
        assert_eq!(difference.column.as_deref(), Some(*column));
        assert_eq!(
            (difference.stated.as_str(), difference.row.contains("FR FR")),
            ("77", true)
        );
    }

    let changes = [
        (
            "short.csv",
            "Germany,2026-Q4,0,0",
            "Germany,2026-Q4,9,0",
            "fulfilled_requests",
        ),
        (
            "report.json",
            "\"received\":2",
            "\"received\":3",
            "received",
        ),
    ];

    for (name, from, to, column) in changes {
        let mut files = right.clone();
        let text = files[name].replacen(from, to, 1);
        files.insert(name.to_owned(), text);

        let difference = check(&files, std::slice::from_ref(&part)).unwrap_err();
        assert_eq!(
            (difference.file.as_str(), difference.column.as_deref()),
            (name, Some(column))
        );
    }

    let mut files = right.clone();
    let page = files["index.html"].replacen("<b>2</b>answers", "<b>1</b>answers", 1);
    files.insert("index.html".to_owned(), page);
    assert_eq!(check(&files, &[part]).unwrap_err().file, "index.html");
}

/// If a policy hides exact numbers, the published leaves do not reveal them.
#[test]
fn small_numbers_stay_with_the_auditors() {
    let rule = DisplayRule {
        band: 1,
        suppress_below: 5,
    };
    let rules = Rules::from([(jurisdiction("DE"), rule)]);
    let whole = part(&openings());
    let tables = Tables::of(quarter(), std::slice::from_ref(&whole), &rules);
    let germany = row(&tables, "DE");
    assert_eq!(
        (germany["received"].as_str(), germany["no_data"].as_str()),
        ("<5", "0")
    );
    assert_eq!(
        (
            germany["value_kind"].as_str(),
            germany["p95_hours_decide"].as_str()
        ),
        ("suppressed", "")
    );

    let mut published = openings();
    published.withhold(&hidden(&whole.counts, &rules));
    let published = Openings::parse(&published.to_text()).unwrap();
    let published_part = part(&published);
    assert_eq!(
        published_part.counts.withheld, 4,
        "and the request's own leaf"
    );
    assert!(
        !published_part
            .counts
            .classes
            .keys()
            .any(|class| class.forum == jurisdiction("DE"))
    );

    let files = files(&tables);
    let checked = check(&files, std::slice::from_ref(&published_part)).unwrap();
    assert_eq!(
        (
            checked.auditors_only.len(),
            checked.auditors_only[2].as_str()
        ),
        (3, "FR: 4 closed leaves"),
        "the row, the country's short one, and what is behind them"
    );
    assert_eq!(
        check(&files, &[whole]).unwrap().auditors_only,
        Vec::<String>::new()
    );

    // The report cannot hide the numbers of another forum by claiming that they are small.
    let mut files = files;
    let row = files["report.csv"].replacen(
        "FR,FR,requisition,identification,routine,2",
        "FR,FR,requisition,identification,routine,<5",
        1,
    );
    files.insert("report.csv".to_owned(), row);
    assert_eq!(
        check(&files, &[published_part])
            .unwrap_err()
            .column
            .as_deref(),
        Some("received")
    );
}

/// Attack: the report's author claims that a country's numbers are small, withholds its leaves, and
/// omits its rows. The published files alone cannot reveal that, so verification lists the withheld
/// leaves as unchecked.
#[test]
fn omitted_country_is_listed_as_unchecked_leaves() {
    let rule = DisplayRule {
        band: 1,
        suppress_below: 5,
    };
    let rules = Rules::from([(jurisdiction("DE"), rule)]);
    let whole = part(&openings());
    let mut published = openings();
    published.withhold(&hidden(&whole.counts, &rules));

    let published_part = part(&published);
    let mut tables = Tables::of(quarter(), &[whole], &rules);
    let forum = tables.main.column("forum").unwrap();
    tables
        .main
        .rows
        .retain(|row| row[forum].to_string() != "DE");
    tables
        .short
        .rows
        .retain(|row| row[0].to_string() != "Germany");

    let checked = check(&files(&tables), &[published_part]).unwrap();
    assert_eq!(checked.auditors_only, ["FR: 4 closed leaves"]);
}

/// Verification fails if leaves are withheld although no policy hides exact numbers.
#[test]
fn nothing_is_withheld_where_exact_numbers_are_shown() {
    let mut forged = openings();
    forged.withhold(&[class("FR")].into());
    let forged = [part(&forged)];
    let tables = Tables::of(quarter(), &forged, &Rules::new());
    let difference = check(&files(&tables), &forged).unwrap_err();
    assert_eq!(difference.file, "openings");
}

/// Builds the leaf for an approver's release of two records.
fn release(request: u8, role: Role, slot: u8) -> LeafContent {
    LeafContent::Release(ReleaseIntent {
        request: RequestId([request; 32]),
        selection: SelectionId([2; 32]),
        role,
        slot: slot.try_into().unwrap(),
        count: 2,
        recipient: Digest([3; 32]),
        signature: Signature([0; 64]),
    })
}

/// Builds the leaf for an approval of records that are sealed under these certificates.
fn approval(request: u8, certificates: &[u8]) -> LeafContent {
    let roster = |number: &u8| RosterReference {
        certificate: CertificateId([*number; 32]),
        roster: 0,
    };
    let statement = ApprovalStatement {
        request: RequestId([request; 32]),
        selection: SelectionId([2; 32]),
        role: Role::Workflow,
        slot: Slot::new(1).unwrap(),
        rosters: certificates.iter().map(roster).collect(),
        decision: Decision::Approve,
        checklist: Digest([4; 32]),
        decided_at: quarter().begin(),
    };

    LeafContent::Decision(Box::new(Approval {
        statement,
        reviewer: IdentityKey([5; 32]),
        signature: DecisionSignature::Key(Signature([0; 64])),
    }))
}

/// The id of the request that the tests treat as a search.
const SEARCH: RequestId = RequestId([8; 32]);

/// Checks that a log counts its disclosures. Certificate number n needs n approvers of each
/// committee, and certificate 9 is unknown.
fn check_disclosures_counted(
    contents: Vec<LeafContent>,
    leaves: Range<u64>,
) -> Result<(), DisclosuresError> {
    let leaf = |(number, content)| OpenedLeaf::new(quarter().begin(), content, &[9; 32], number);
    let log: Vec<OpenedLeaf> = (0..).zip(contents).map(leaf).collect();
    let needed =
        |certificate: CertificateId, _| Some(certificate.0[0]).filter(|number| *number < 9);
    // Leaves for slot 7 count as forged by the leader.
    let is_signed = |intent: &ReleaseIntent| intent.slot.number() != 7;
    let is_reviewers = |look: &SecondLook| look.statement.slot.number() != 7;
    let is_search = |request: &RequestId| *request == SEARCH;
    check_disclosures(&log, &leaves, needed, is_signed, is_reviewers, is_search)
}

/// Builds the leaf in which a reviewer of `slot` takes back a decision on request 2.
fn take_back_leaf(slot: u8) -> LeafContent {
    LeafContent::SecondLook(Box::new(SecondLook {
        statement: SecondLookStatement {
            request: RequestId([2; 32]),
            role: Role::Workflow,
            slot: Slot::new(slot).unwrap(),
            decision: Digest([4; 32]),
            action: LookAction::TakeBack,
            at: quarter().begin(),
        },
        reviewer: IdentityKey([5; 32]),
        signature: DecisionSignature::Key(Signature([0; 64])),
    }))
}

fn request_leaf(number: u8) -> LeafContent {
    LeafContent::Request {
        request: RequestId([number; 32]),
    }
}

/// Attack: a dishonest leader omits or falsifies the tally of a disclosure.
#[test]
fn a_disclosure_that_no_tally_counts_is_named() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    let check_with = |tallied: Vec<LeafContent>, leaves: Range<u64>| {
        let mut contents = vec![
            // The first request arrived before counting began.
            request_leaf(1),
            LeafContent::ReportPeriod(quarter()),
            request_leaf(2),
            approval(1, &[1]),
            approval(2, &[1]),
            release(1, workflow, 1),
            release(1, other, 1),
            release(2, workflow, 1),
            release(2, other, 3),
        ];
        contents.extend(tallied);

        check_disclosures_counted(contents, leaves)
    };

    let disclosed = |users: &[u8]| tally(2, "FR", &[Event::Disclosed], 9, users);
    assert_eq!(check_with(vec![disclosed(&[1])], 1..20), Ok(()));
    let next = LeafContent::ReportPeriod(quarter().next());
    assert_eq!(check_with(vec![next, disclosed(&[1])], 1..20), Ok(()));

    let uncounted = DisclosuresError::Uncounted {
        request: RequestId([2; 32]),
        leaf: 8,
        records: 2,
    };

    let approved = tally(2, "FR", &[Event::Approved], 9, &[]);
    for tallied in [
        vec![],
        vec![approved.clone()],
        vec![disclosed(&[])],
        vec![disclosed(&[1, 2])],
        vec![approved, disclosed(&[1])],
    ] {
        assert_eq!(check_with(tallied, 1..20), Err(uncounted.clone()));
    }

    assert_eq!(check_with(vec![], 1..8), Ok(()), "another quarter's");
}

/// A search gives no records to an authority, so it needs no tally of a disclosure. An ordinary
/// request without such a tally is reported.
#[test]
fn a_search_is_no_disclosure() {
    let check_with = |request: u8| {
        let log = vec![
            LeafContent::ReportPeriod(quarter()),
            request_leaf(request),
            approval(request, &[1]),
            release(request, Role::Workflow, 1),
            release(request, Role::LegalReview, 1),
            tally(1, "FR", &[Event::NoData], 9, &[]),
        ];
        check_disclosures_counted(log, 0..20)
    };
    assert_eq!(check_with(SEARCH.0[0]), Ok(()));
    let hidden = check_with(2);
    assert_matches!(hidden, Err(DisclosuresError::Uncounted { .. }));
}

/// After a reviewer takes a decision back, approvers must release again. The last of those new
/// releases completes the disclosure.
#[test]
fn releases_are_counted_anew_after_a_take_back() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    let mut log = vec![
        LeafContent::ReportPeriod(quarter()),
        request_leaf(2),
        approval(2, &[1]),
        release(2, workflow, 1),
        take_back_leaf(1),
        release(2, other, 1),
        release(2, workflow, 2),
    ];
    let hidden = check_disclosures_counted(log.clone(), 0..20);
    assert_matches!(hidden, Err(DisclosuresError::Uncounted { .. }));
    log.push(tally(2, "FR", &[Event::Disclosed], 9, &[1]));
    assert_eq!(check_disclosures_counted(log, 0..20), Ok(()));
}

/// Some approvers released before a decision was taken back, and another after it. Neither round
/// reached the quorums, so an honest log counts no disclosure.
#[test]
fn releases_split_by_a_take_back_are_no_disclosure() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    let log = vec![
        LeafContent::ReportPeriod(quarter()),
        request_leaf(2),
        approval(2, &[2]),
        release(2, workflow, 1),
        release(2, workflow, 2),
        release(2, other, 1),
        take_back_leaf(1),
        release(2, other, 2),
    ];
    assert_eq!(check_disclosures_counted(log, 0..20), Ok(()));
}

/// Attack: the leader splits a quorum of releases with a second look that is forged or replayed.
#[test]
fn a_disclosure_is_not_hidden_behind_a_forged_second_look() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    for between in [take_back_leaf(7), take_back_leaf(1)] {
        let log = vec![
            LeafContent::ReportPeriod(quarter()),
            request_leaf(2),
            approval(2, &[1]),
            take_back_leaf(1),
            release(2, workflow, 1),
            between,
            release(2, other, 1),
        ];
        let hidden = check_disclosures_counted(log, 0..20);
        assert_matches!(hidden, Err(DisclosuresError::Uncounted { .. }));
    }
}

/// Attack: the leader logs forged releases with a small tally, and then omits the tally of the real
/// disclosure.
#[test]
fn releases_that_no_member_signed_count_for_nothing() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    let log = vec![
        LeafContent::ReportPeriod(quarter()),
        request_leaf(2),
        approval(2, &[1]),
        release(2, workflow, 7),
        release(2, other, 7),
        tally(2, "FR", &[Event::Disclosed], 9, &[1]),
        release(2, workflow, 1),
        release(2, other, 1),
    ];

    let uncounted = DisclosuresError::Uncounted {
        request: RequestId([2; 32]),
        leaf: 7,
        records: 2,
    };
    assert_eq!(check_disclosures_counted(log, 0..20), Err(uncounted));
}

/// The certificate decides how many releases make a disclosure, even if a trust file accepts fewer.
/// If it needs three of five, an honest log does not count two releases, but must have a tally
/// after the third.
#[test]
fn certificate_sets_the_quorum_of_releases() {
    let workflow = Role::Workflow;
    let other = Role::LegalReview;
    let log_start = |certificates: &[u8]| {
        vec![
            LeafContent::ReportPeriod(quarter()),
            request_leaf(2),
            approval(2, certificates),
            release(2, workflow, 1),
            release(2, other, 1),
            release(2, workflow, 4),
            // A repeated release by the same approver does not count again.
            release(2, workflow, 4),
            release(2, other, 2),
        ]
    };

    let uncounted = |leaf: u64| {
        Err(DisclosuresError::Uncounted {
            request: RequestId([2; 32]),
            leaf,
            records: 2,
        })
    };

    assert_eq!(
        check_disclosures_counted(log_start(&[2]), 0..20),
        uncounted(7)
    );

    // Records under two certificates need the higher of the two quorums.
    for certificates in [&[3][..], &[2, 3]] {
        assert_eq!(
            check_disclosures_counted(log_start(certificates), 0..20),
            Ok(())
        );

        let mut log = log_start(certificates);
        log.extend([release(2, other, 5), release(2, workflow, 2)]);
        assert_eq!(check_disclosures_counted(log.clone(), 0..20), uncounted(9));

        let disclosed = tally(1, "FR", &[Event::Disclosed], 9, &[1]);

        // A further release after the tally needs no second tally.
        log.extend([disclosed, release(2, workflow, 3)]);
        assert_eq!(check_disclosures_counted(log, 0..20), Ok(()));
    }

    // The leader cannot raise the quorum with a forged approval that names a stricter certificate.
    let mut forged = log_start(&[2]);
    forged.push(approval(2, &[5]));
    assert_eq!(check_disclosures_counted(forged, 0..20), uncounted(7));

    let hidden = DisclosuresError::UnknownCertificate {
        request: RequestId([2; 32]),
        certificate: CertificateId([9; 32]),
    };
    assert_eq!(
        check_disclosures_counted(log_start(&[2, 9]), 0..20),
        Err(hidden)
    );
}

#[test]
fn page_loads_no_external_resources() {
    let tables = Tables::of(quarter(), &[part(&openings())], &Rules::new());
    let page = &tables.files()["index.html"];
    for foreign in ["<script", "http", "src=", "@import", "url("] {
        assert!(!page.contains(foreign), "{foreign}");
    }
    for phrase in [
        "Authorities of 2 countries made 3 requests",
        "France",
        "asked for too much",
    ] {
        assert!(page.contains(phrase), "{phrase}");
    }
}
