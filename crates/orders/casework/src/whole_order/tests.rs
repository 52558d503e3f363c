//! Tests of the outline of an order with several requests.
#![allow(deprecated, reason = "these tests check the writers behind the gate")]
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::assert_matches;

use bailiwick_envelope::Signature;
use bailiwick_envelope::assessment::{AssessedDisposition, Assessment};
use bailiwick_envelope::case::CaseView;
use bailiwick_envelope::origin::RecordOrigin;
use bailiwick_envelope::request::ScopeLine;
use bailiwick_envelope::theft::{DeclaredTheft, Sender, Theft};
use bailiwick_envelope::ticket::{OrderTicket, TicketPriority};
use bailiwick_policy::connection::Connection;
use bailiwick_testkit::parties::name;
use bailiwick_testkit::views::view_about;
use bailiwick_types::{Category, Digest, Minute, Role, Slot, Timestamp};

use super::*;
use crate::entry::tests::ORDER;
use crate::reading::awaits_reading;

pub(super) fn request(view: RequestView, key: &PseudonymKey) -> OrderRequest<'_> {
    OrderRequest {
        is_unread: awaits_reading(&view, Timestamp(0)),
        view,
        key,
        gaps: Vec::new(),
        is_closed: false,
        may_lack_records: false,
        losses: Vec::new(),
        events: DoubtfulEvents::default(),
    }
}

pub(super) fn outline(
    order: &OrderSaid,
    requests: &[OrderRequest<'_>],
    searches: &[SearchSummary],
) -> Outline {
    whole_order(order, requests, searches).unchecked_outline()
}

fn whole_order<'a>(
    order: &'a OrderSaid,
    requests: &'a [OrderRequest<'a>],
    searches: &'a [SearchSummary],
) -> WholeOrder<'a> {
    WholeOrder {
        heading: Heading {
            sender: Vec::new(),
            signatory: Vec::new(),
            authority: "Amtsgericht".to_owned(),
            reference: "2026/4711".to_owned(),
            case: "01010101".to_owned(),
            received_at: Timestamp(0),
            written_at: Timestamp(0),
        },
        language: Language::English,
        order,
        requests,
        searches,
        policies: &[],
    }
}

#[test]
fn a_repetition_replaces_an_answer_only_if_that_is_outdated() {
    let key = PseudonymKey::new(1, [1; 32]);
    let requests = [1, 2].map(|number| {
        let mut view = view_about(&Vec::from_iter(pseudonyms(&key, "ada")));
        view.id = RequestId([number; 32]);
        view.state = RequestState::Delivered;
        request(view, &key)
    });
    let order = OrderSaid {
        targets: vec!["ada".to_owned()],
        ..OrderSaid::default()
    };

    let [first, second] = [1, 2].map(|number| RequestId([number; 32]));
    let listed = |outdated: &[RequestId]| {
        let outline = whole_order(&order, &requests, &[]).describe(|_| true, outdated);
        Vec::from_iter(outline.parts.iter().map(|part| part.request))
    };
    assert_eq!(listed(&[]), [first, second]);
    assert_eq!(listed(&[first]), [second]);
}

/// Both searches find Ada for one number and Bob for the other. Only Ada is requested again.
#[test]
fn a_repeated_search_replaces_the_requests_that_followed_the_outdated_one() {
    let key = PseudonymKey::new(1, [1; 32]);
    let numbers = ["+491713920077", "+491713920078"];
    let [searched, ada, bob] = [&numbers[..], &["ada"], &["bob"]].map(|names| {
        let subjects = names.iter().flat_map(|name| pseudonyms(&key, name));
        subjects.collect::<Vec<_>>()
    });
    let both = [ada.clone(), bob.clone()].concat();

    let requests = [(1, &searched), (2, &both), (3, &searched), (4, &ada)].map(|(id, scope)| {
        let mut view = view_about(scope);
        view.id = RequestId([id; 32]);
        view.state = RequestState::Delivered;
        if *scope == searched {
            view.request.purpose = Purpose::Search;
        }
        request(view, &key)
    });
    let ids = requests.each_ref().map(|request| request.view.id);

    let people = [(numbers[0], ada), (numbers[1], bob)];
    let summary = SearchSummary {
        origins: BTreeMap::new(),
        request: ids[2],
        is_whole: true,
        people: people
            .map(|(number, people)| (number.to_owned(), (people, Matches::default())))
            .into(),
    };
    let order = OrderSaid {
        targets: numbers.map(str::to_owned).into(),
        ..OrderSaid::default()
    };

    let searches = [summary];
    let outline = whole_order(&order, &requests, &searches).describe(|_| true, &ids[..2]);
    let [search, opened] = &outline.parts[..] else {
        panic!("{:?}", outline.parts);
    };
    assert_eq!([search.request, opened.request], ids[2..]);

    let Status::Searched(report) = &search.status else {
        panic!("{search:?}");
    };
    let requested = [0, 1].map(|target| report.matches[&target].requested);
    assert_eq!(requested, [1, 0]);
}

#[test]
fn void_and_replaced_requests_are_no_parts_of_the_answer() {
    use RequestState::{Delivered, InReview, Refused, Withdrawn};

    let key = PseudonymKey::new(1, [1; 32]);
    let requests = [
        ("DE", &["ada"][..], Refused),
        ("DE", &["ada", "bob"], Delivered),
        ("FR", &["ada", "bob"], Refused),
        ("FR", &["ada", "bob"], Withdrawn),
        ("US", &["bob"], InReview),
        ("US", &["another order"], Refused),
        ("DE", &["mistyped"], Delivered),
    ]
    .map(|(place, accounts, state)| {
        let scope: Vec<_> = accounts
            .iter()
            .flat_map(|it| pseudonyms(&key, it))
            .collect();
        let mut view = view_about(&scope);
        view.request.jurisdiction = place.parse().unwrap();
        view.state = state;
        view.refusal = (state == Refused).then_some(RefusalCode::DataNotHeld);

        request(view, &key)
    });

    let order = OrderSaid {
        targets: vec!["ada".to_owned(), "bob".to_owned()],
        ..OrderSaid::default()
    };
    let parts = outline(&order, &requests, &[]).parts;
    let [opened, refused, open] = &parts[..] else {
        panic!("{parts:?}");
    };
    assert_eq!((&opened.status, opened.targets.len()), (&Status::Opened, 2));
    assert_eq!((&open.status, &open.targets), (&Status::Open, &[1].into()));

    let Status::Refused(reasons) = &refused.status else {
        panic!("{refused:?}");
    };
    assert!(!reasons.concat().contains("do not hold"), "{reasons:?}");
}

#[test]
fn a_number_is_matched_with_its_search_however_the_order_writes_it() {
    let key = PseudonymKey::new(1, [1; 32]);
    let holder = pseudonyms(&key, "holder");
    let mut view = view_about(&holder);
    view.state = RequestState::Delivered;

    let search = SearchSummary {
        origins: BTreeMap::new(),
        request: RequestId([1; 32]),
        is_whole: true,
        people: [("+491713920077".to_owned(), (holder, Matches::default()))].into(),
    };

    let order = OrderSaid {
        targets: vec!["+49 171 3920077".to_owned()],
        ..OrderSaid::default()
    };
    let outline = outline(&order, &[request(view, &key)], &[search]);
    assert_eq!(outline.targets[0].name, "+491713920077");
    assert_eq!(outline.parts[0].targets, [0].into());
}

#[test]
fn requests_are_narrowed_only_if_together_they_leave_something_out() {
    use Category::{Ip, Phone};

    let key = PseudonymKey::new(1, [1; 32]);
    let subject = pseudonyms(&key, "account-4711")[0];
    let mut order = OrderSaid::of_kept(ORDER, []);
    let scope = order.scope.as_mut().unwrap();
    scope.kinds = [Phone].into();

    let (Minute(start), _) = scope.minutes();
    for (requests, is_narrowed) in [
        // The second line opens a login that a search has matched.
        (&[&[(Phone, 0, 60), (Ip, 5, 6)][..]][..], false),
        (&[&[(Phone, 0, 30)], &[(Phone, 30, 60)]], false),
        (&[&[(Phone, 0, 30)], &[(Phone, 31, 60)]], true),
    ] {
        let line = |(kind, from, to): &(Category, u32, u32)| ScopeLine {
            subject,
            categories: vec![*kind],
            from: Minute(start + from),
            to: Minute(start + to),
        };
        let open = |lines: &&[(Category, u32, u32)]| {
            let mut view = view_about(&[]);
            view.request.scope = lines.iter().map(line).collect();
            request(view, &key)
        };
        let requests: Vec<_> = requests.iter().map(open).collect();
        let parts = outline(&order, &requests, &[]).parts;
        assert_eq!(parts.len(), requests.len());
        assert!(parts.iter().all(|part| part.is_narrowed == is_narrowed));
    }
}

#[test]
fn a_rule_refuses_an_order_in_the_same_words_with_and_without_records() {
    let key = PseudonymKey::new(1, [1; 32]);
    let order = OrderSaid {
        targets: vec!["ada".to_owned()],
        ..OrderSaid::default()
    };

    let code = RefusalCode::OffenceNotCovered;
    let refuses = (
        Role::Workflow,
        AssessedDisposition::Refuse { rule: 7, code },
    );
    let [with, without] = [RequestState::Refused, RequestState::NoData].map(|state| {
        let mut view = assessed(&key, state, &[refuses]);
        view.refusal = (state == RequestState::Refused).then_some(code);
        outline(&order, &[request(view, &key)], &[])
    });
    assert_matches!(with.parts[0].status, Status::Refused(_));
    assert_eq!(with, without);
}

/// Returns a request about `ada` with these assessments.
fn assessed(
    key: &PseudonymKey,
    state: RequestState,
    said: &[(Role, AssessedDisposition)],
) -> RequestView {
    let mut view = view_about(&pseudonyms(key, "ada"));
    view.state = state;
    let assessments = said.iter().map(|(role, disposition)| Assessment {
        request: view.id,
        role: *role,
        slot: Slot::new(1).unwrap(),
        disposition: *disposition,
        findings: Digest([0; 32]),
        terms: Default::default(),
        quorum: Default::default(),
        notice: Default::default(),
        at: Timestamp(1),
        signature: Signature([0; 64]),
    });
    view.case = Some(CaseView {
        ticket: OrderTicket {
            forum: view.request.forum,
            instrument: "order".parse().unwrap(),
            authority: "court".parse().unwrap(),
            officer: "officer".parse().unwrap(),
            order: Digest([5; 32]),
            priority: TicketPriority::Routine,
            signature: None,
        },
        terms: None,
        assessments: assessments.collect(),
        statements: Vec::new(),
        panel: Vec::new(),
        decide_by: None,
    });

    view
}

#[test]
fn a_request_without_records_is_open_until_both_committees_have_read_the_order() {
    use AssessedDisposition::{Refuse, Review};
    use Role::{LegalReview, Workflow};

    let key = PseudonymKey::new(1, [1; 32]);
    let order = OrderSaid {
        targets: vec!["ada".to_owned()],
        ..OrderSaid::default()
    };

    let code = RefusalCode::Authenticity;
    let unreadable = (LegalReview, Refuse { rule: 0, code });
    for (said, is_open, stays_open) in [
        (&[][..], true, true),
        (&[(Workflow, Review)], true, true),
        (&[(Workflow, Review), unreadable], true, false),
        (&[(Workflow, Review), (LegalReview, Review)], false, false),
        (&[(Workflow, Refuse { rule: 7, code })], false, false),
    ] {
        let mut view = assessed(&key, RequestState::NoData, said);
        view.request.not_after = Timestamp::from_seconds(3600);
        assert_eq!(
            awaits_reading(&view, Timestamp::from_seconds(600)),
            stays_open
        );
        assert!(!awaits_reading(&view, view.request.not_after));

        let parts = outline(&order, &[request(view, &key)], &[]).parts;
        assert_eq!(parts[0].status == Status::Open, is_open, "{said:?}");
    }
}

#[test]
fn approvers_without_the_policy_refuse_an_order_that_has_no_records() {
    use Role::{LegalReview, Workflow};

    let key = PseudonymKey::new(1, [1; 32]);
    let order = OrderSaid {
        targets: vec!["ada".to_owned()],
        ..OrderSaid::default()
    };
    let status = |code, roles: &[Role]| {
        let refusal = AssessedDisposition::Refuse { rule: 0, code };
        let said: Vec<_> = roles.iter().map(|role| (*role, refusal)).collect();
        let mut view = assessed(&key, RequestState::NoData, &said);
        view.request.not_after = Timestamp::from_seconds(3600);
        let mut parts = outline(&order, &[request(view, &key)], &[]).parts;
        parts.remove(0).status
    };

    let four = [Workflow, Workflow, LegalReview, LegalReview];
    let no_policy = RefusalCode::NotReachableUseMla;
    assert_matches!(status(no_policy, &four), Status::Refused(_));
    assert_eq!(status(no_policy, &four[..3]), Status::Open);

    let unreadable = status(RefusalCode::InsufficientInformation, &four);
    assert_matches!(unreadable, Status::NoData { .. });
}

#[test]
fn a_request_for_part_of_an_earlier_one_is_a_narrower_repeat() {
    let key = PseudonymKey::new(1, [1; 32]);
    let mut order = OrderSaid::of_kept(ORDER, []);
    let scope = order.scope.as_mut().unwrap();
    scope.kinds = [Category::Ip].into();

    let (Minute(start), _) = scope.minutes();
    for (first_end, is_repeat) in [(60, true), (30, false)] {
        let requests = [
            (RequestState::NoData, 0, first_end),
            (RequestState::Delivered, 30, 60),
        ]
        .map(|(state, from, to)| {
            let mut view = view_about(&pseudonyms(&key, "account-4711"));
            view.state = state;
            view.request.scope[0].from = Minute(start + from);
            view.request.scope[0].to = Minute(start + to);
            request(view, &key)
        });
        let later = &outline(&order, &requests, &[]).parts[1];
        assert_eq!(
            (later.is_narrowed, later.is_narrower_repeat),
            (false, is_repeat)
        );
    }
}

#[test]
fn a_match_counts_as_requested_only_if_it_was_looked_up_for_its_target() {
    use RequestState::{Delivered, InReview, NoData};

    let number = "+491713920077";
    let key = PseudonymKey::new(1, [1; 32]);
    let people = [pseudonyms(&key, "ada"), pseudonyms(&key, "bob")].concat();
    for (targets, scope, state, expected) in [
        (&[number][..], &people[..], Delivered, 2),
        (&[number], &people[..1], Delivered, 1),
        (&[number], &people[..], InReview, 0),
        (&[number, "bob"], &people[..], Delivered, 1),
        (&[number, "bob"], &people[..], NoData, 2),
    ] {
        let mut search = view_about(&pseudonyms(&key, number));
        search.request.purpose = Purpose::Search;
        search.state = Delivered;

        let summary = SearchSummary {
            origins: BTreeMap::new(),
            request: search.id,
            is_whole: true,
            people: [(number.to_owned(), (people.clone(), Matches::default()))].into(),
        };

        let mut view = view_about(scope);
        view.state = state;
        let order = OrderSaid {
            targets: targets.iter().map(|it| (*it).to_owned()).collect(),
            ..OrderSaid::default()
        };

        let requests = [request(search, &key), request(view, &key)];
        let parts = outline(&order, &requests, &[summary]).parts;
        let Status::Searched(report) = &parts[0].status else {
            panic!("{parts:?}");
        };

        assert_eq!(
            report.matches[&0].requested, expected,
            "{targets:?} {state:?}"
        );
    }
}

/// A request about both matches finds nothing in the first half of the order's hour. A second
/// request is opened.
#[test]
fn a_narrowed_request_does_not_count_if_another_asks_for_more_about_some_matches() {
    let number = "+491713920077";
    let key = PseudonymKey::new(1, [1; 32]);
    let people = [pseudonyms(&key, "ada"), pseudonyms(&key, "bob")].concat();
    let mut order = OrderSaid::of_kept(ORDER, []);
    order.targets = vec![number.to_owned()];

    let scope = order.scope.as_mut().unwrap();
    scope.kinds = [Category::Ip].into();
    let (Minute(start), _) = scope.minutes();
    let about = |people: &[SubjectPseudonym], minutes: u32, state| {
        let mut view = view_about(people);
        view.state = state;
        for line in &mut view.request.scope {
            (line.from, line.to) = (Minute(start), Minute(start + minutes));
        }
        request(view, &key)
    };

    for (opened, minutes, requested, keeps_first) in [
        (1, 60, 1, true),
        (1, 45, 1, true),
        (1, 30, 2, true),
        (2, 45, 2, true),
        (2, 60, 2, false),
    ] {
        let mut search = about(&pseudonyms(&key, number), 60, RequestState::Delivered);
        search.view.request.purpose = Purpose::Search;
        let summary = SearchSummary {
            origins: BTreeMap::new(),
            request: search.view.id,
            is_whole: true,
            people: [(number.to_owned(), (people.clone(), Matches::default()))].into(),
        };

        let requests = [
            search,
            about(&people, 30, RequestState::NoData),
            about(&people[..opened], minutes, RequestState::Delivered),
        ];
        let parts = outline(&order, &requests, &[summary]).parts;
        let Status::Searched(report) = &parts[0].status else {
            panic!("{parts:?}");
        };

        let has_first = matches!(parts[1].status, Status::NoData { .. });
        assert_eq!(
            (report.matches[&0].requested, has_first),
            (requested, keeps_first),
            "{opened} {minutes}"
        );
    }
}

#[test]
fn the_outline_has_the_doubts_about_a_found_account_without_records() {
    let key = PseudonymKey::new(1, [1; 32]);
    let number = "+491713920077";
    let holder = pseudonyms(&key, "holder");
    let at = Timestamp::from_seconds;
    let order = OrderSaid {
        targets: vec![number.to_owned()],
        issued_at: Some(at(600)),
        ..OrderSaid::default()
    };

    for (stored_at, ended, is_doubtful) in [(400, "stranger", false), (601, "holder", true)] {
        let mut search = request(view_about(&pseudonyms(&key, number)), &key);
        (search.view.request.purpose, search.view.state) =
            (Purpose::Search, RequestState::Delivered);

        let theft = Theft::new(Sender::Backend, name("backend-1"), at(590));
        search.events.thefts = vec![DeclaredTheft::new(theft, at(700))];
        let origin = RecordOrigin::new(name("edge-1"), at(stored_at), at(stored_at));
        let summary = SearchSummary {
            request: search.view.id,
            is_whole: true,
            people: [(number.to_owned(), (holder.clone(), Matches::default()))].into(),
            origins: [(number.to_owned(), vec![origin])].into(),
        };

        let mut empty = request(view_about(&holder), &key);
        empty.events.ended = pseudonyms(&key, ended).into_iter().collect();
        let parts = outline(&order, &[search, empty], &[summary]).parts;
        let Status::Searched(report) = &parts[0].status else {
            panic!("{parts:?}");
        };

        let doubts = report.matches[&0].doubts;
        let found = [
            doubts.late_links,
            doubts.suspect_links,
            doubts.has_doubtful_end.into(),
        ];
        assert_eq!(found, [usize::from(is_doubtful); 3]);
    }
}

#[test]
fn a_search_around_the_ordered_times_is_complete() {
    let number = "+491713920077";
    let address = "203.0.113.51";
    let key = PseudonymKey::new(1, [1; 32]);
    for (times, is_complete) in [
        (&[Some(30)][..], true),
        (&[Some(39)], false),
        (&[Some(30), Some(50)], false),
        (&[Some(30), None], false),
        (&[], false),
    ] {
        let mut order = OrderSaid::of_kept(ORDER, []);
        order.targets = vec![number.to_owned(), address.to_owned()];
        let scope = order.scope.as_mut().unwrap();
        let (Minute(start), end) = scope.minutes();
        for time in times {
            scope.connections.push(Connection {
                at: time.map(|minute: u32| Minute(start + minute).start()),
                is_whole_minute: time.is_some(),
                ..Connection::any(address.parse().unwrap())
            });
        }

        let line = |target, kind, from, to| ScopeLine {
            subject: pseudonyms(&key, target)[0],
            categories: vec![kind],
            from,
            to,
        };

        let from = Minute(start + 20);
        let to = Minute(start + 40);
        let mut view = view_about(&[]);
        (view.request.purpose, view.state) = (Purpose::Search, RequestState::NoData);
        view.request.scope = vec![
            line(number, Category::Phone, Minute(0), end),
            line(address, Category::Ip, from, to),
        ];

        let parts = outline(&order, &[request(view, &key)], &[]).parts;
        let Status::Searched(report) = &parts[0].status else {
            panic!("{parts:?}");
        };
        assert!(report.scopes[&0].is_complete);

        let scope = &report.scopes[&1];
        assert_eq!(scope.is_complete, is_complete, "{times:?}");
        assert_eq!(scope.uses.len(), times.iter().flatten().count());
        assert_eq!(scope.period.map(|period| period.to), Some(to.start()));
    }
}

#[test]
fn a_search_denies_records_only_if_the_vaults_had_none_of_that_time() {
    use RequestState::{InReview, NoData, Refused};
    use bailiwick_answer::order::{Outcome, outcomes};
    use bailiwick_envelope::search::GapCause;

    let key = PseudonymKey::new(1, [1; 32]);
    let order = OrderSaid {
        targets: vec!["203.0.113.177".to_owned()],
        ..OrderSaid::default()
    };
    let search = |place: &str, state| {
        let mut view = view_about(&pseudonyms(&key, &order.targets[0]));
        view.request.jurisdiction = place.parse().unwrap();
        (view.request.purpose, view.state) = (Purpose::Search, state);
        view.selection.count = u32::from(state == InReview);
        request(view, &key)
    };

    let gap = SearchGap::new(Category::Ip, GapCause::NoTokens, Minute(0), Minute(60));
    let with_gap = OrderRequest {
        gaps: vec![gap],
        ..search("DE", NoData)
    };

    let incomplete = Outcome::SearchIncomplete { part: 0 };
    for (requests, expected) in [
        (vec![search("DE", NoData)], Outcome::NotHeld { part: 0 }),
        (vec![with_gap], incomplete.clone()),
        (vec![search("DE", Refused)], incomplete),
        // No committee has released the denial, and it would show where the records are.
        (
            vec![search("DE", NoData), search("FR", InReview)],
            Outcome::Open,
        ),
    ] {
        let outline = outline(&order, &requests, &[]);
        assert_eq!(outcomes(&outline, &[]), [BTreeSet::from([expected])]);
        let is_dated = outline.parts[0].searched_at.is_some();
        assert_eq!(is_dated, requests[0].view.state == NoData);
    }
}

#[test]
fn only_a_complete_search_says_whom_a_number_means() {
    let people = vec![SubjectPseudonym([1; 16])];
    let found = (people.clone(), Matches::default());
    let mut summary = SearchSummary {
        request: RequestId([1; 32]),
        is_whole: true,
        people: [("+491713920077".to_owned(), found)].into(),
        origins: BTreeMap::new(),
    };
    assert_eq!(summary.people_of("+49 171 3920077"), Some(people));
    assert_eq!(summary.people_of("+491713920078"), None);
    assert_eq!(summary.people_of("ada"), None);

    summary.is_whole = false;
    assert_eq!(summary.people_of("+491713920077"), None);
}

#[test]
fn the_letter_of_an_incomplete_search_does_not_rule_its_users_out() {
    let unfitting = Matches {
        unfitting_users: 3,
        ..Matches::default()
    };
    for (is_whole, expected) in [
        (true, "Our records do not show"),
        (false, "we may have missed an account"),
    ] {
        let summary = SearchSummary {
            request: RequestId([1; 32]),
            is_whole,
            people: [("203.0.113.7".to_owned(), (Vec::new(), unfitting))].into(),
            origins: BTreeMap::new(),
        };
        let said = summary.other_users(Language::English);
        assert_matches!(&said[..], [only] if only.contains(expected), "{said:?}");
    }
}
