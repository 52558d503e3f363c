//! Tests searches for the user of a phone number or an IP address: which sessions they select,
//! which subjects their tokens find, and that other requests and earlier builds are unaffected.

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::block::{SealedBlock, SealedRecord};
use bailiwick_envelope::label::Label;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::order::{ATTACHMENTS, SealedFile};
use bailiwick_envelope::request::{DisclosureRequest, Purpose};
use bailiwick_envelope::search::{
    GapCause, LATE_HOURS, SEARCH_BLOCK, SearchEntry, SearchGap, SearchToken, TOKEN_BYTES,
};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::tally::{AskedCategory, CaseEvent, CaseEvents};
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::rejection::{BlockRejection, PartitionRejection};
use bailiwick_shard::{
    BlockStored, CONTENT_BYTES, CommandBody, CommandVersion, Feature, OrderWithFiles, Outcome,
    Rejection, query,
};
use bailiwick_tlog::verify_inclusion;
use bailiwick_types::limits::DELIVERY_TIME;
use bailiwick_types::store::{ReadStore, Table};
use bailiwick_types::{Category, Digest, Minute, RequestId, RequestState, Role};

use crate::compat::version_before;
use crate::erasures::{closings, erase, first_period, settle};
use crate::numbers::ago;
use crate::numbers_in_use::without_lasting_keys;
use crate::orders::{stocked, ticket};
use crate::partitions::{Trio, second_subject_in, subject_in};
use crate::retention::sweep;
use crate::world::*;

/// The stand-in for the searched number or address in a request's scope, as [`subject`] is for a
/// person.
const SEARCHED: u8 = 200;

/// Builds a person's record with the search token of some phone number or IP address.
pub fn record(world: &mut World, person: u8, category: Category, token: u8) -> SealedRecord {
    let minute = world.now.minute();
    let mut record = world.record(person, minute);
    record.category = category;
    record.ciphertext = vec![person; SealedRecord::ciphertext_length(category)];
    record.ciphertext.extend([token; TOKEN_BYTES]);
    record
}

fn append_searchable(block: &SealedBlock) -> CommandBody {
    CommandBody::AppendSearchable {
        block: block.to_wire().into(),
        contents: vec![1; CONTENT_BYTES * block.records.len()].into(),
    }
}

pub fn send(world: &mut World, session: &mut Session, records: Vec<SealedRecord>) {
    let block = session.block(world.now, records);
    let outcome = world.by("edge-1", append_searchable(&block));
    assert_eq!(outcome, Outcome::BlockStored(BlockStored::default()));
    session.advance(&block);
}

/// Builds a search for a phone number or an IP address that was stored around the current time.
fn search(world: &World, category: Category) -> DisclosureRequest {
    let mut request = world.request(SEARCHED, 1);
    request.purpose = Purpose::Search;
    request.scope[0].categories = vec![category];
    request
}

fn enter(world: &mut World, request: DisclosureRequest, files: Vec<SealedFile>) -> Outcome {
    let order = world.order_of(request, None);
    let with = OrderWithFiles { order, files };
    world.by("intake-1", CommandBody::EnterSearch(Box::new(with)))
}

fn entered(outcome: Outcome) -> RequestId {
    match outcome {
        Outcome::RequestLogged { request, .. } => request,
        other => panic!("{other:?}"),
    }
}

/// Builds a released search for an address that two people share. A third person used it outside
/// the search's window.
pub fn searched() -> (World, RequestId) {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let minute = world.now.minute();
    let mut records: Vec<SealedRecord> = [1, 1, 1, 2, 3, 4]
        .into_iter()
        .map(|person| {
            record(
                &mut world,
                person,
                Category::Ip,
                if person == 4 { 9 } else { 8 },
            )
        })
        .collect();
    records[2].minute = Minute(minute.0 - 1);
    records[4].minute = Minute(minute.0 - 601);
    send(&mut world, &mut session, records);

    let request = search(&world, Category::Ip);
    let id = entered(enter(&mut world, request, Vec::new()));
    world.approve(id);
    world.disclose(id);
    (world, id)
}

/// Searches all sessions for a token, and returns the search with the labels of its matches.
pub fn find_all(world: &World, category: Category, token: u8) -> (DisclosureRequest, Vec<Label>) {
    find_all_in(&mut world.clone(), category, token)
}

/// Works like [`find_all`], and leaves the search in the world.
pub fn find_all_in(
    world: &mut World,
    category: Category,
    token: u8,
) -> (DisclosureRequest, Vec<Label>) {
    let request = search(world, category);
    let id = entered(enter(world, request.clone(), Vec::new()));
    world.approve(id);
    world.disclose(id);
    let tokens: Vec<_> = (0..world.view(id).selection.count)
        .map(|index| (index, SearchToken([token; TOKEN_BYTES])))
        .collect();
    let found = query::records_of_tokens(&world.store, id, &tokens).unwrap();
    let records = found.unwrap().records.into_iter();
    (request, records.map(|record| record.label).collect())
}

#[test]
fn a_search_selects_the_sessions_that_have_tokens_of_its_kind() {
    let mut world = World::ready();
    let mut sessions = [1, 2, 3].map(|nonce| world.open("edge-1", nonce));
    for (session, category) in sessions.iter_mut().zip([Category::Phone, Category::Ip]) {
        let records = vec![record(&mut world, 1, category, 7)];
        send(&mut world, session, records);
    }

    let plain = world.records_of(1, 3);
    world.append(&mut sessions[2], plain);
    let request = search(&world, Category::Phone);

    // This session opens after the search's window.
    world.wait(20 * 3600);
    let mut late = world.open("edge-1", 4);
    let records = vec![record(&mut world, 1, Category::Phone, 7)];
    send(&mut world, &mut late, records);

    let id = entered(enter(&mut world, request, Vec::new()));
    let view = world.view(id);
    assert_eq!(view.state, RequestState::InReview);
    assert_eq!((view.selection.count, view.selection.phones), (1, 1));

    let page = query::evidence(&world.store, id, 0, 9).unwrap().unwrap();
    let [header] = &page.sessions[..] else {
        panic!("{page:?}");
    };
    assert_eq!((header.id(), page.blocks.len()), (sessions[0].sid, 0));

    let times = (header.body.opened_at, header.body.expires_at);
    let searched = SearchEntry::of_session(&view.request.scope, &header.id(), times);
    let inputs = searched.iter().map(|entry| (entry.input, entry.category));
    assert_eq!(view.selection, Selection::of(id, inputs));

    let label = searched[0].label(header.id(), jurisdiction(), name("edge-1"));
    assert_eq!(page.records[0].label, label);
    assert_eq!(page.records[0].alpha, Digest::default());
}

/// A search for a phone number may cover nearly all sessions, so it must not delay the destruction
/// of keys. It selects only sessions whose keys last until a week after the search's end, which is
/// the recipient's time to fetch the results.
#[test]
fn a_search_delays_no_erasure() {
    let mut world = World::governed();
    world.adopt();
    let (_, erase_by) = first_period(&world);

    for nonce in [1, 2] {
        let mut session = world.open("edge-1", nonce);
        let records = vec![record(&mut world, 1, Category::Phone, 7)];
        send(&mut world, &mut session, records);
        world.wait(24 * 3600);
        world.certificate();
    }

    let mut request = search(&world, Category::Phone);
    request.scope[0].from = Minute(0);
    request.not_after = erase_by.minus(DELIVERY_TIME);

    for selected in [2, 1] {
        let id = entered(enter(&mut world, request.clone(), Vec::new()));
        assert_eq!(world.view(id).selection.count, selected);
        world.approve(id);
        world.disclose(id);
        request.not_after.0 += 1;
    }

    world.now = erase_by;
    settle(&mut world);
    let closed = closings(&world).remove(0);
    assert!(closed.holds.is_empty(), "{closed:?}");
}

#[test]
fn the_tokens_of_a_released_search_lead_to_everybody_in_its_window() {
    let (world, id) = searched();
    let entries = query::whole_records(&world.store, id, 0, 9)
        .unwrap()
        .unwrap();
    assert_eq!((entries.records.len(), entries.periods.len()), (1, 1));
    assert_eq!(entries.records[0].label.block, SEARCH_BLOCK);
    assert!(entries.records[0].ciphertext.is_empty());

    let find = |index, token| {
        let tokens = [(index, SearchToken([token; TOKEN_BYTES]))];
        query::records_of_tokens(&world.store, id, &tokens).unwrap()
    };
    let found = find(0, 8).unwrap();
    let people: Vec<_> = found
        .records
        .iter()
        .map(|matched| matched.label.subject)
        .collect();
    assert_eq!(
        people,
        [1, 2, 1].map(subject),
        "each once before the minutes"
    );
    assert!(!found.more);

    for record in &found.records {
        assert!(record.ciphertext.ends_with(&[8; TOKEN_BYTES]));
        let leaf = record
            .label
            .manifest_leaf_of(&record.alpha, &record.ciphertext);
        let proof: Vec<[u8; 32]> = record.proof.iter().map(|hash| hash.0).collect();
        let at = record.label.index;
        let of = record.manifest.count;
        let root = &record.manifest.root.0;
        verify_inclusion(&leaf.0, at.into(), of.into(), root, &proof).unwrap();
    }

    assert!(find(0, 1).unwrap().records.is_empty());
    assert!(find(1, 8).unwrap().records.is_empty(), "no such entry");
}

#[test]
fn a_search_finds_no_number_that_awaits_its_deletion() {
    let mut world = without_lasting_keys();
    let mut session = world.open("edge-1", 1);

    // Person 1 gave up the searched number long ago, and person 2 has it now.
    let records =
        [(1, 7, 300), (1, 8, 200), (2, 7, 100)].map(|(person, token, days)| SealedRecord {
            minute: ago(days),
            ..record(&mut world, person, Category::Phone, token)
        });
    send(&mut world, &mut session, records.into());

    let request = search(&world, Category::Phone);
    let id = entered(enter(&mut world, request, Vec::new()));
    world.approve(id);
    world.disclose(id);

    let tokens = [(0, SearchToken([7; TOKEN_BYTES]))];
    let found = query::records_of_tokens(&world.store, id, &tokens)
        .unwrap()
        .unwrap();
    let people: Vec<_> = found
        .records
        .iter()
        .map(|matched| matched.label.subject)
        .collect();
    assert_eq!(people, [subject(2)]);
}

#[test]
fn only_a_released_search_finds_records() {
    let (mut world, _) = searched();
    let tokens = [(0, SearchToken([8; TOKEN_BYTES]))];
    let mut request = search(&world, Category::Ip);
    request.salt = [2; 32];

    let id = entered(enter(&mut world, request, Vec::new()));
    let found = query::records_of_tokens(&world.store, id, &tokens).unwrap();
    assert!(found.is_none(), "nobody has released anything");

    let id = world.submitted(1, 3);
    world.approve(id);
    world.disclose(id);

    let found = query::records_of_tokens(&world.store, id, &tokens).unwrap();
    assert!(found.is_none(), "no search");
}

/// Earlier builds cannot decode a record with a token or a search. This build must reject them
/// in the old commands with exactly the same outcomes.
#[test]
fn earlier_commands_refuse_what_earlier_builds_cannot_read() {
    let mut world = World::ready();
    let session = world.open("edge-1", 1);
    let records = vec![record(&mut world, 1, Category::Phone, 7)];
    let block = session.block(world.now, records);
    let searchable = append_searchable(&block);
    assert_eq!(searchable.version(), Feature::Searches.version());

    let before = world.store.clone();
    let tagged = CommandBody::AppendRecords {
        block: block.to_wire().into(),
        contents: vec![1; CONTENT_BYTES].into(),
    };
    for body in [append(&block), tagged] {
        let reason = "row.category: neither phone nor ip".to_owned();
        let malformed = BlockRejection::Malformed { reason };
        let outcome = world.by("edge-1", body);
        assert_eq!(outcome, Outcome::Rejected(malformed.into()));
    }

    let hidden = world.entering(search(&world, Category::Phone));
    let outcome = world.by("intake-1", hidden);
    assert_eq!(outcome, Outcome::Rejected(Rejection::Malformed));
    assert_eq!(world.store, before);

    let outcome = world.by("edge-1", searchable);
    assert_eq!(outcome, Outcome::BlockStored(BlockStored::default()));
}

/// Counts the first period's rows in the table of search tokens, and in the table of sessions that
/// have tokens.
fn rows(world: &World) -> [usize; 2] {
    [57, 58].map(|kind| {
        let table = Table::of_period(kind, 1);
        let rows = world.store.scan_prefix(table, &[], usize::MAX).unwrap();
        rows.len()
    })
}

#[test]
fn tokens_go_with_their_records() {
    let mut world = World::governed();
    let due = first_period(&world);
    let mut session = world.open("edge-1", 1);
    let records = [1, 2].map(|person| record(&mut world, person, Category::Phone, 7));
    send(&mut world, &mut session, records.to_vec());

    let again = world.open("edge-1", 2).block(world.now, records.to_vec());
    let outcome = world.by("edge-1", append_searchable(&again));
    let duplicates = vec![0, 1];
    assert_eq!(outcome, Outcome::BlockStored(BlockStored { duplicates }));
    assert_eq!(rows(&world), [2, 1], "a duplicate has no token");

    let mut ended = world.clone();
    ended.now = due.1;
    settle(&mut ended);

    for number in 1..=3 {
        erase(&mut ended, due, Role::Workflow, number);
    }

    settle(&mut ended);
    assert_eq!(rows(&ended), [0, 0], "with their key period");

    world.now = START.plus(DAY * 31);
    let shard = world.shard;
    let subject = subject(1);
    world.by("intake-1", CommandBody::EraseSubject { shard, subject });
    assert_eq!(rows(&world), [1, 1], "on request");

    world.now = START.plus(DAY * 731);
    assert_eq!(sweep(&mut world), 1);
    assert_eq!(rows(&world), [0, 0], "in time");
}

#[test]
fn partitions_refuse_searches_until_all_vaults_know_them() {
    let mut world = World::partitioned(2);
    world.adopt_version(version_before(Feature::PartitionedSearches));
    let request = search(&world, Category::Phone);
    let freeze = CommandBody::FreezePart {
        request: Box::new(request.clone()),
    };
    assert_eq!(freeze.version(), Feature::PartitionedSearches.version());
    assert_eq!(
        world.by("vault-1", freeze),
        Outcome::Rejected(Rejection::Malformed)
    );
    let Outcome::Rejected(rejection) = enter(&mut world, request, Vec::new()) else {
        panic!("refused");
    };
    assert_eq!(rejection.code().as_str(), "partition-search");
}

fn upgraded_trio() -> Trio {
    let mut trio = Trio::new();
    trio.groups.iter_mut().for_each(World::adopt);
    trio
}

/// Enters a search with the parts of these partitions.
fn enter_parts(trio: &mut Trio, request: &DisclosureRequest, partitions: &[u16]) -> Outcome {
    let parts = trio.parted(request, partitions).frozen;
    let home = &mut trio.groups[0];
    let mut order = home.order_of(request.clone(), None);
    order.parts = Some(parts);
    let files = Vec::new();
    let entry = Box::new(OrderWithFiles { order, files });
    home.by("intake-1", CommandBody::EnterSearch(entry))
}

#[test]
fn a_search_finds_the_users_in_every_partition() {
    for category in Category::ALL {
        let mut trio = upgraded_trio();
        for (partition, world) in (0..).zip(&mut trio.groups) {
            let mut session = world.open("edge-1", 1);
            let records = vec![
                record(world, subject_in(partition), category, 8),
                record(world, second_subject_in(partition), category, 9),
            ];
            send(world, &mut session, records);
        }

        let request = search(&trio.groups[0], category);
        let incomplete = Outcome::Rejected(PartitionRejection::Touched.into());
        assert_eq!(enter_parts(&mut trio, &request, &[0, 1]), incomplete);

        let id = entered(enter_parts(&mut trio, &request, &[0, 1, 2]));
        assert_eq!(trio.groups[0].view(id).selection.count, 3);
        trio.groups[0].approve(id);
        trio.groups[0].disclose(id);

        for (partition, world) in (0..).zip(&trio.groups) {
            let size = query::log_size(&world.store).unwrap();
            let page = query::part_page(&world.store, id, 0, 9, size)
                .unwrap()
                .unwrap();
            assert_eq!(page.evidence.sessions[0].body.shard, world.shard);
            assert_eq!(page.evidence.records[0].label.category, category);

            let tokens = [(0, SearchToken([8; TOKEN_BYTES]))];
            let found = query::records_of_tokens(&world.store, id, &tokens)
                .unwrap()
                .unwrap();
            let people: Vec<_> = found
                .records
                .iter()
                .map(|found| found.label.subject)
                .collect();
            assert_eq!(people, [subject(subject_in(partition))]);
        }
    }
}

#[test]
fn records_without_tokens_in_any_partition_rule_out_no_data() {
    let state_of = |trio: &mut Trio| {
        let request = search(&trio.groups[0], Category::Ip);
        let id = entered(enter_parts(trio, &request, &[0, 1, 2]));
        trio.groups[0].view(id).state
    };
    assert_eq!(state_of(&mut upgraded_trio()), RequestState::NoData);

    for partition in 0..3 {
        let mut trio = upgraded_trio();
        let world = &mut trio.groups[usize::from(partition)];
        let mut session = world.open("edge-1", 1);
        let records = world.records_of(subject_in(partition), 3);
        world.append(&mut session, records);

        let gaps = query::find_gaps(&world.store, &search(world, Category::Ip)).unwrap();
        assert_eq!(gaps[0].cause, GapCause::NoTokens);
        assert_eq!(state_of(&mut trio), RequestState::Refused, "{partition}");
    }
}

/// The follow-up request about a subject that a search found may have one more file than an
/// ordinary order.
#[test]
fn a_follow_up_request_keeps_one_extra_file() {
    let (mut world, _) = searched();
    let file = |number: usize| SealedFile {
        number: number as u8,
        sealed: vec![1; 9].into(),
    };

    let code = |outcome| match outcome {
        Outcome::Rejected(rejection) => rejection.code().as_str().to_owned(),
        other => panic!("{other:?}"),
    };
    let request = world.request(1, 5);
    let order = world.order_of(request.clone(), None);
    let files = vec![file(ATTACHMENTS)];
    let earlier = CommandBody::EnterWithFiles(Box::new(OrderWithFiles { order, files }));
    assert_eq!(code(world.by("intake-1", earlier)), "request-files");

    let beyond = vec![file(ATTACHMENTS + 1)];
    let refused = enter(&mut world, request.clone(), beyond);
    assert_eq!(code(refused), "request-files");

    let files: Vec<SealedFile> = (0..=ATTACHMENTS).map(file).collect();
    let id = entered(enter(&mut world, request, files.clone()));
    let member = member_name(Role::Workflow, slot(1));
    let kept = query::order_files(&world.store, id, Role::Workflow, &member);
    assert_eq!(kept.unwrap(), Some(files));
}

/// A search reveals nothing outside the provider, so the report counts no disclosure and no subject
/// has to be informed.
#[test]
fn a_search_discloses_nothing() {
    let mut world = stocked();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let mut session = world.open("edge-1", 2);
    let records = vec![record(&mut world, 1, Category::Phone, 7)];
    send(&mut world, &mut session, records);

    let request = search(&world, Category::Phone);
    let order = world.order_of(request, Some(ticket(TicketPriority::Routine)));
    let files = Vec::new();
    let with = Box::new(OrderWithFiles { order, files });
    let id = entered(world.by("intake-1", CommandBody::EnterSearch(with)));
    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);

    let request = id;
    let count = 1;
    world.by("desk", CommandBody::RecordDelivery { request, count });

    let view = world.view(id);
    assert_eq!(
        (view.state, view.awaited),
        (RequestState::Delivered, vec![])
    );

    let reason = "a mistake".to_owned();
    world.by("operator", CommandBody::RecallRequest { request, reason });

    let size = query::log_size(&world.store).unwrap();
    let tallies = query::leaves(&world.store, 0, size as usize)
        .unwrap()
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::Tally(tally) => Some(tally),
            _ => None,
        });

    let mut events = CaseEvents::default();
    let mut records = 0;
    for tally in tallies {
        events = events.and(tally.events);
        records += tally.records;
    }

    let expected = [
        CaseEvent::Received,
        CaseEvent::Authenticated,
        CaseEvent::Approved,
        CaseEvent::NoData,
    ];
    assert_eq!((events, records), (CaseEvents::of(&expected), 0));
}

/// Returns the category of each counted step that has `event`.
fn counted(world: &World, event: CaseEvent) -> Vec<Option<AskedCategory>> {
    let size = query::log_size(&world.store).unwrap();
    query::leaves(&world.store, 0, size as usize)
        .unwrap()
        .into_iter()
        .filter_map(|leaf| match leaf.content {
            LeafContent::CaseStep(step) if step.counted.events.contains(event) => {
                Some(step.counted.class.category)
            }
            _ => None,
        })
        .collect()
}

/// Builds a jurisdiction that counts cases, with a phone number that can be searched for.
fn counting() -> World {
    let mut world = World::ready();
    world.adopt();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let mut session = world.open("edge-1", 1);
    let records = vec![record(&mut world, 1, Category::Phone, 7)];
    send(&mut world, &mut session, records);
    world
}

/// Enters and releases a search for a phone number, for the order with this reference.
fn release_search(world: &mut World, reference: &str) {
    let mut request = search(world, Category::Phone);
    request.reference = reference.to_owned();
    let id = entered(enter(world, request, Vec::new()));
    world.approve(id);
    world.disclose(id);
}

#[test]
fn an_order_that_needs_a_search_is_counted_once() {
    let mut world = counting();
    release_search(&mut world, "case-1");
    release_search(&mut world, "found no one");

    let id = world.submitted(1, 1);
    world.approve(id);
    world.disclose(id);

    let traffic = Some(AskedCategory::Traffic);
    for event in [
        CaseEvent::Received,
        CaseEvent::Approved,
        CaseEvent::Disclosed,
    ] {
        assert_eq!(counted(&world, event), [traffic], "{event:?}");
    }

    assert_eq!(counted(&world, CaseEvent::NoData), []);

    // The other search is counted before the totals of its quarter.
    world.wait(93 * 24 * 3600);
    world.by("vault-1", CommandBody::OpenReportPeriod);

    let subscriber = Some(AskedCategory::Subscriber);
    assert_eq!(counted(&world, CaseEvent::Received), [traffic, subscriber]);
    assert_eq!(counted(&world, CaseEvent::NoData), [subscriber]);

    let size = query::log_size(&world.store).unwrap();
    let leaves = query::leaves(&world.store, 0, size as usize).unwrap();
    let mut after = leaves
        .iter()
        .skip_while(|leaf| !matches!(leaf.content, LeafContent::QuarterTotal(_)))
        .peekable();
    assert!(after.peek().is_some());
    assert!(after.all(|leaf| !matches!(leaf.content, LeafContent::CaseStep(_))));
}

#[test]
fn a_search_that_ends_without_a_release_is_counted_at_once() {
    let mut world = counting();
    let request = search(&world, Category::Phone);
    let request = entered(enter(&mut world, request, Vec::new()));
    assert_eq!(counted(&world, CaseEvent::Received), []);
    let reason = "a mistake".to_owned();
    world.by("operator", CommandBody::RecallRequest { request, reason });
    for event in [CaseEvent::Received, CaseEvent::Withdrawn] {
        assert_eq!(counted(&world, event), [Some(AskedCategory::Subscriber)]);
    }
}

#[test]
fn a_corrected_search_takes_the_place_of_searches_alone() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = vec![record(&mut world, 1, Category::Phone, 7)];
    send(&mut world, &mut session, records);
    let request = search(&world, Category::Phone);
    let first = entered(enter(&mut world, request.clone(), Vec::new()));
    let about_whom = world.submitted(1, 1);
    let mut corrected = request;
    corrected.scope[0].subject = subject(SEARCHED + 1);
    corrected.generation = 2;
    entered(enter(&mut world, corrected, Vec::new()));
    assert_eq!(world.view(first).state, RequestState::Recalled);
    assert_eq!(world.view(about_whom).state, RequestState::InReview);
}

/// An import stores addresses long after they were seen.
#[test]
fn a_search_finds_addresses_that_were_stored_late() {
    let mut world = World::ready();
    world.adopt();
    let seen = Minute(world.now.minute().0 / 60 * 60 - 3 * 24 * 60 + 30);
    for (nonce, minute) in [(1, seen), (2, Minute(seen.0 + 60))] {
        let mut session = world.open("edge-1", nonce);
        let mut imported = record(&mut world, nonce, Category::Ip, 8);
        imported.minute = minute;
        send(&mut world, &mut session, vec![imported]);
    }

    let mut request = search(&world, Category::Ip);
    request.scope[0].from = Minute(seen.0 - 5);
    request.scope[0].to = Minute(seen.0 + 5);

    let id = entered(enter(&mut world, request, Vec::new()));
    assert_eq!(
        world.view(id).selection.count,
        1,
        "not the next hour's session"
    );
    assert_eq!(
        query::search_gaps(&world.store, id).unwrap(),
        Some(Vec::new())
    );

    world.approve(id);
    world.disclose(id);
    let tokens = [(0, SearchToken([8; TOKEN_BYTES]))];
    let found = query::records_of_tokens(&world.store, id, &tokens)
        .unwrap()
        .unwrap();
    let people: Vec<_> = found
        .records
        .iter()
        .map(|matched| matched.label.subject)
        .collect();
    assert_eq!(people, [subject(1)]);
}

#[test]
fn a_search_names_the_records_that_it_cannot_look_at() {
    let mut world = World::governed();
    let (_, erase_by) = first_period(&world);
    let minute = world.now.minute();
    let mut session = world.open("edge-1", 1);
    let plain = world.record(1, minute);
    world.append(&mut session, vec![plain]);

    let mut request = search(&world, Category::Ip);
    for (not_after, cause) in [
        (erase_by.minus(DELIVERY_TIME), GapCause::NoTokens),
        (erase_by, GapCause::KeysDue),
    ] {
        request.not_after = not_after;
        let id = entered(enter(&mut world, request.clone(), Vec::new()));
        let gap = SearchGap::new(Category::Ip, cause, minute, Minute(minute.0 + 1));
        assert_eq!(
            query::search_gaps(&world.store, id).unwrap(),
            Some(vec![gap])
        );
    }
}

/// An authority must not hear that there are no data, if the records were merely not searchable.
#[test]
fn a_search_that_can_examine_nothing_does_not_end_as_no_data() {
    let refused = (
        RequestState::Refused,
        Some(RefusalCode::InsufficientInformation),
    );

    let no_data = (RequestState::NoData, None);
    for (version, category, expected) in [
        (CommandVersion::NEWEST, Category::Ip, refused),
        // No phone numbers are stored at all.
        (CommandVersion::NEWEST, Category::Phone, no_data),
        (
            version_before(Feature::UnsearchableRefused),
            Category::Ip,
            no_data,
        ),
    ] {
        let mut world = World::ready();
        world.adopt_version(version);
        world.by("vault-1", CommandBody::OpenReportPeriod);

        let mut session = world.open("edge-1", 1);
        let without_token = world.record(1, world.now.minute());
        world.append(&mut session, vec![without_token]);

        let request = search(&world, category);
        let id = entered(enter(&mut world, request, Vec::new()));
        let view = world.view(id);
        assert_eq!((view.state, view.refusal), expected, "{version}");

        let size = query::log_size(&world.store).unwrap();
        let counted = query::leaves(&world.store, 0, size as usize)
            .unwrap()
            .into_iter()
            .filter_map(|leaf| match leaf.content {
                LeafContent::Tally(tally) => Some(tally.events),
                LeafContent::CaseStep(step) => Some(step.counted.events),
                _ => None,
            })
            .fold(CaseEvents::default(), CaseEvents::and);
        assert_eq!(counted.contains(CaseEvent::Refused), expected == refused);
        assert!(expected != refused || !counted.contains(CaseEvent::NoData));
    }
}

/// A search misses an imported address if it was stored without `LateAddresses`, or lies beyond the
/// hours that one search can cover.
#[test]
fn a_search_names_imported_addresses_that_it_cannot_find() {
    let beyond = 60 * (u32::from(LATE_HOURS) + 1);
    let with = Feature::LateAddresses.version();
    let without = version_before(Feature::LateAddresses);
    for (version, minutes_before, is_missed) in
        [(with, 5, false), (without, 5, true), (with, beyond, true)]
    {
        let mut world = World::ready();
        world.adopt_version(version);
        let seen = Minute(world.now.minute().0 - 3 * 24 * 60);
        let mut session = world.open("edge-1", 1);
        let mut imported = record(&mut world, 1, Category::Ip, 8);
        imported.minute = seen;
        send(&mut world, &mut session, vec![imported]);

        let mut request = search(&world, Category::Ip);
        request.scope[0].from = Minute(seen.0 - minutes_before);
        request.scope[0].to = Minute(seen.0 + 5);

        let id = entered(enter(&mut world, request, Vec::new()));
        let gap = SearchGap::new(Category::Ip, GapCause::OutOfReach, seen, Minute(seen.0 + 1));
        assert_eq!(
            query::search_gaps(&world.store, id).unwrap(),
            Some(Vec::from_iter(is_missed.then_some(gap))),
            "{version}, {minutes_before}"
        );
    }
}

/// Builds a login from the address with the token 8, followed by a port and a short account id.
fn login_with_details(world: &mut World, person: u8) -> SealedRecord {
    let mut login = record(world, person, Category::Ip, 8);
    login.ciphertext.extend([9; 3 + 48 + 16]);
    login
}

/// Earlier command versions do not read details, and must give the same result in a replay.
#[test]
fn details_are_stored_only_once_the_shard_has_adopted_them() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = vec![login_with_details(&mut world, 1)];
    let block = session.block(world.now, records.clone());
    let reason = "row.category: neither phone nor ip".to_owned();
    let malformed = BlockRejection::Malformed { reason };
    let outcome = world.by("edge-1", append_searchable(&block));
    assert_eq!(outcome, Outcome::Rejected(malformed.into()));
    world.adopt();
    send(&mut world, &mut session, records);
}

/// The ordered port may be that of a person's last login in a minute.
#[test]
fn a_search_lists_every_login_with_details_in_pages() {
    let mut world = World::ready();
    world.adopt();
    let mut session = world.open("edge-1", 1);
    let logins = (0..300)
        .map(|_| login_with_details(&mut world, 1))
        .collect();
    send(&mut world, &mut session, logins);

    let request = search(&world, Category::Ip);
    let id = entered(enter(&mut world, request, Vec::new()));
    world.approve(id);
    world.disclose(id);

    let tokens = [(0, SearchToken([8; TOKEN_BYTES]))];
    let mut indices = Vec::new();
    for more in [true, false] {
        let page = query::page_of_tokens(&world.store, id, &tokens, indices.len())
            .unwrap()
            .unwrap();
        assert_eq!(page.more, more);
        indices.extend(page.records.iter().map(|record| record.label.index));
    }

    assert_eq!(indices, (0..300).collect::<Vec<u16>>());
}
