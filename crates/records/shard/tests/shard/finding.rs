//! Tests the search of all requests, and the history of one.

use bailiwick_envelope::leaf::LeafKind;
use bailiwick_envelope::order::{CASE_NUMBER_PART, FilePart, SealedFile};
use bailiwick_shard::query::{CasePage, CaseQuery, case_number_part, history, search_cases};
use bailiwick_shard::{CommandBody, Outcome};
use bailiwick_types::store::{ReadStore, Table, WriteStore};
use bailiwick_types::{RequestId, RequestState};

use crate::cost::{CountingStore, rows_read};
use crate::world::*;

fn filled() -> World {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 3);
    world.append(&mut session, records);
    world
}

fn entered(world: &mut World, salt: u8, reference: &str) -> RequestId {
    world.wait(1);
    let mut request = world.request(1, salt);
    request.reference = reference.to_owned();
    match world.submit(&request) {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

fn words(text: &str) -> CaseQuery {
    let words = text.split_whitespace();
    CaseQuery {
        words: words.map(|word| (word.to_owned(), Vec::new())).collect(),
        limit: 50,
        ..CaseQuery::default()
    }
}

fn search(world: &World, query: &CaseQuery) -> CasePage {
    search_cases(&world.store, query, world.now).unwrap()
}

fn ids(world: &World, query: &CaseQuery) -> Vec<RequestId> {
    let page = search(world, query);
    page.requests.iter().map(|view| view.id).collect()
}

fn deliver(world: &mut World, request: RequestId) {
    world.approve(request);
    world.disclose(request);
    world.by("desk", CommandBody::RecordDelivery { request, count: 3 });
    assert_eq!(world.view(request).state, RequestState::Delivered);
}

#[test]
fn an_ended_request_takes_its_case_number_but_no_file() {
    let mut world = filled();
    world.adopt();
    let request = entered(&mut world, 1, "412 Js 3345/26");
    deliver(&mut world, request);

    let file = SealedFile {
        number: 0,
        sealed: vec![0x0a, 0x2b, 0x3c, 0x4d].into(),
    };
    let is_kept = |world: &mut World, index| {
        let mut part = FilePart::of(&file).next().unwrap();
        part.part = index;
        world.by("intake-1", CommandBody::KeepFilePart { request, part }) == Outcome::Accepted
    };
    assert!(!is_kept(&mut world, 0));
    assert!(is_kept(&mut world, CASE_NUMBER_PART));
    assert!(is_kept(&mut world, u8::MAX));
    assert_eq!(ids(&world, &words("0a2b3c4d")), [request]);

    // Nothing would delete a number that came after the request's files had gone.
    world.now = world.now.plus(DAY * 100);
    assert!(!is_kept(&mut world, CASE_NUMBER_PART));
}

#[test]
fn a_case_is_found_by_number_reference_or_authority_after_it_has_ended() {
    let mut world = filled();
    let german = entered(&mut world, 1, "412 Js 3345/26");
    let greek = entered(&mut world, 2, "ΑΒΜ 12/Дело-7");
    let file = SealedFile {
        number: 0,
        sealed: vec![0x0a, 0x2b, 0x3c, 0x4d].into(),
    };
    let mut part = FilePart::of(&file).next().unwrap();
    part.part = CASE_NUMBER_PART;

    let request = german;
    let kept = world.by("intake-1", CommandBody::KeepFilePart { request, part });
    assert_eq!(kept, Outcome::Accepted);

    deliver(&mut world, german);
    for (request, reader, may_read) in [
        (german, "desk", true),
        (german, "intake-1", true),
        (german, "stranger", false),
        (greek, "desk", false),
    ] {
        let number = case_number_part(&world.store, request, &name(reader)).unwrap();
        assert_eq!(number.is_some(), may_read, "{reader}");
    }

    let number = german.to_string();
    for (text, found) in [
        ("", vec![greek, german]),
        ("412js3345-26", vec![german]),
        ("Js 3345", vec![german]),
        ("αβμ дело", vec![greek]),
        (&number[..8], vec![german]),
        ("0a2B3c4d Paris", vec![german]),
        ("0a2b3c4e", vec![]),
        ("Parquet Paris, 3345/26", vec![german]),
        ("intake-1", vec![greek, german]),
        ("Berlin 3345/26", vec![]),
        (&subject(1).to_string(), vec![]),
    ] {
        assert_eq!(ids(&world, &words(text)), found, "{text}");
    }

    let mut by_title = words("procureur");
    by_title.words[0].1.push(name("parquet-paris"));
    assert_eq!(ids(&world, &by_title), [greek, german]);

    let closed = CaseQuery {
        states: vec![RequestState::Delivered],
        ..words("")
    };
    assert_eq!(ids(&world, &closed), [german]);

    let totals = [(RequestState::InReview, 1), (RequestState::Delivered, 1)];
    assert_eq!(search(&world, &closed).totals, totals);
}

#[test]
fn a_page_lies_on_either_side_of_a_position() {
    let mut world = filled();
    let all = [1, 2, 3, 4, 5, 6].map(|salt| entered(&mut world, salt, &format!("case-{salt}")));
    let mut query = CaseQuery {
        from: Some((world.view(all[2]).logged_at, all[2])),
        limit: 2,
        ..words("case")
    };
    assert_eq!(ids(&world, &query), [all[1], all[0]]);
    assert_eq!(search(&world, &query).passed, 4);
    query.newer = true;
    assert_eq!(ids(&world, &query), [all[4], all[3]]);
    assert_eq!(search(&world, &query).passed, 3);
}

/// The rows are copies of one delivered request, with its decisions and releases.
#[test]
fn a_search_of_twenty_thousand_cases_reads_each_once() {
    let mut world = filled();
    let id = entered(&mut world, 1, "412 Js 3345/26");
    deliver(&mut world, id);

    let requests = Table::new(30);
    let row = world.store.get(requests, &id.0).unwrap().unwrap();
    for number in 1..20_000_u64 {
        let key = number.to_be_bytes().repeat(4);
        world.store.put(requests, &key, &row).unwrap();
    }

    let store = CountingStore {
        inner: world.store.clone(),
        ..CountingStore::default()
    };
    let rows = rows_read(&store, || {
        let page = search_cases(&store, &words("paris 3345"), world.now).unwrap();
        assert_eq!(page.totals, [(RequestState::Delivered, 20_000)]);
        assert_eq!(page.requests.len(), 50);
    });

    // Only the cases on the page may cost further rows.
    assert!(rows <= 20_000 + 50 * 20, "{rows} rows");
}

#[test]
fn a_history_has_the_leaves_of_its_own_request_up_to_the_delivery() {
    let mut world = filled();
    let [old, new] = [1, 2].map(|salt| entered(&mut world, salt, &format!("case-{salt}")));
    deliver(&mut world, old);
    world.adopt();
    deliver(&mut world, new);

    let kinds = |id| -> Vec<LeafKind> {
        let leaves = history(&world.store, id).unwrap().unwrap();
        leaves.iter().map(|leaf| leaf.content.kind()).collect()
    };
    let mut expected = [
        &[LeafKind::Request][..],
        &[LeafKind::Decision; 4],
        &[LeafKind::Release; 4],
    ]
    .concat();
    assert_eq!(kinds(old), expected, "earlier versions list no delivery");

    expected.push(LeafKind::Delivery);
    assert_eq!(kinds(new), expected);
    assert_eq!(history(&world.store, RequestId([9; 32])).unwrap(), None);
}
