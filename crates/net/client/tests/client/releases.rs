//! Tests the reviewer's and the recipient's checks. A reviewer signs only a consistent request and
//! selection. A recipient finds the release of every approver whose shares it used in the cosigned
//! log.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bailiwick_api::cluster::Accepted;
use bailiwick_api::evidence::Partials;
use bailiwick_api::log::ReadLog;
use bailiwick_client::calls::unknown_operation;
use bailiwick_client::intake::{is_replaced, read_request, scope_line};
use bailiwick_client::recipient::{
    DiscloseError, Disclosure, Recipient, ReleaseError, acknowledge_later,
};
use bailiwick_client::reviewer::{ReviewError, Reviewer, checklist_digest};
use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::layout::LayoutHistory;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::request::{self, DisclosureRequest, Purpose};
use bailiwick_envelope::selection::Selection;
use bailiwick_envelope::{IdentityKey, Signature, SigningKey};
use bailiwick_threshold::{DecapsulationKey, Opening};
use bailiwick_transport::Procedure;
use bailiwick_types::{
    Category, Digest, Minute, RequestId, RequestState, Role, Slot, SubjectPseudonym, Timestamp,
    codec,
};
use tokio::net::TcpListener;

use crate::support::{Vault, World, answer, cluster, directory, france, name, only_page, slot};

const SOON: Duration = Duration::from_secs(30);

fn recipient_key(number: u8) -> DecapsulationKey {
    DecapsulationKey::from_bytes(&[number; 32])
}

pub(crate) fn view() -> RequestView {
    let from = Timestamp::from_seconds(0);
    let to = Timestamp::from_seconds(60);
    let request = DisclosureRequest {
        jurisdiction: france(),
        forum: france(),
        scope: vec![scope_line(
            SubjectPseudonym([1; 16]),
            vec![Category::Ip],
            from,
            to,
        )],
        purpose: Purpose::Identify,
        legal_basis: "a law".to_owned(),
        authority: name("court-1"),
        reference: "case 1".to_owned(),
        entered_by: name("clerk-1"),
        documents: Digest([0; 32]),
        recipient: request::Recipient {
            name: name("desk-1"),
            key: recipient_key(5).encapsulation_key(),
            certificate: Digest([0; 32]),
        },
        cap: 10,
        not_after: bailiwick_client::now().plus(Duration::from_hours(1)),
        forum_policy: Digest([0; 32]),
        custody_policy: Digest([0; 32]),
        generation: 1,
        salt: [3; 32],
    };

    let id = request.id();
    RequestView {
        id,
        request,
        state: RequestState::Disclosed,
        logged_at: bailiwick_client::now(),
        selection: Selection::of(id, [(Digest([7; 32]), Category::Ip)]),
        rosters: Vec::new(),
        decisions: Vec::new(),
        releases: Vec::new(),
        member_refusals: Vec::new(),
        refusal: None,
        case: None,
        awaited: Vec::new(),
    }
}

#[test]
fn a_scope_is_rounded_outward_to_whole_minutes() {
    let window = |from: u64, to: u64| {
        let categories = vec![Category::Ip, Category::Phone, Category::Ip];
        let from = Timestamp(from);
        let to = Timestamp(to);
        let line = scope_line(SubjectPseudonym([1; 16]), categories, from, to);
        assert_eq!(line.categories, [Category::Phone, Category::Ip]);
        (line.from, line.to)
    };
    const MINUTE: u64 = 60_000_000;
    assert_eq!(window(MINUTE, 2 * MINUTE), (Minute(1), Minute(2)));
    assert_eq!(
        window(2 * MINUTE - 1, 2 * MINUTE + 1),
        (Minute(1), Minute(3))
    );
    assert_eq!(window(MINUTE + 1, MINUTE + 2), (Minute(1), Minute(2)));
}

/// Narrowing an order does not protect the subject unless the release of the wider request is
/// stopped.
#[test]
fn a_later_generation_stops_a_release_of_the_same_order() {
    let mut earlier = view();
    earlier.state = RequestState::Releasing;
    let mut later = earlier.request.clone();
    assert!(!is_replaced(&earlier, &later), "it does not replace itself");
    later.generation = 2;
    assert!(is_replaced(&earlier, &later));
    earlier.state = RequestState::Disclosed;
    assert!(!is_replaced(&earlier, &later), "people decide on a recall");
    earlier.state = RequestState::Releasing;
    later.reference = "case 2".to_owned();
    assert!(!is_replaced(&earlier, &later), "another order");
}

#[tokio::test]
async fn a_reviewer_signs_only_a_consistent_view() {
    let vault = Vault::start(|_, _| unreachable!("nothing is sent")).await;
    let key = SigningKey::from_bytes(&[8; 32]);
    let cluster = cluster(&[&vault], "auditor", SOON);
    let reviewer = Reviewer::new(cluster, Role::Workflow, slot(2), key.clone());
    let view = view();
    let now = bailiwick_client::now();
    let sign = |asked: RequestId, view: &RequestView| {
        reviewer.sign(asked, view, Decision::Approve, "answers", now)
    };
    let approval = sign(view.id, &view).expect("signed");
    approval.verify().expect("by this reviewer");
    assert_eq!(approval.reviewer, IdentityKey::of(&key));

    let statement = &approval.statement;
    assert_eq!(
        (statement.request, statement.selection),
        (view.id, view.selection.id())
    );
    assert_eq!((statement.role, statement.slot), (Role::Workflow, slot(2)));
    assert_eq!(statement.checklist, checklist_digest("answers"));

    let other = sign(RequestId([9; 32]), &view);
    assert_matches!(other, Err(ReviewError::OtherRequest(_)));

    // The vault returns a wider scope under the id that the reviewer asked for.
    let mut widened = view.clone();
    widened.request.scope[0].to = Minute(99);
    assert_matches!(sign(view.id, &widened), Err(ReviewError::OtherRequest(_)));

    let mut swapped = view.clone();
    swapped.selection.request = RequestId([9; 32]);
    assert_matches!(sign(view.id, &swapped), Err(ReviewError::OtherSelection));
}

/// Builds an approver's release of `view`, signed with `key`.
fn intent(view: &RequestView, role: Role, slot: Slot, key: &SigningKey) -> ReleaseIntent {
    let unsigned = ReleaseIntent {
        request: view.id,
        selection: view.selection.id(),
        role,
        slot,
        count: view.selection.count,
        recipient: view.request.recipient.key.recipient_hash(),
        signature: Signature([0; 64]),
    };
    ReleaseIntent::sign(unsigned, key)
}

/// Builds a log with `log`, and has a recipient look up `leaves` in it as the releases of its
/// partials. Returns the number found.
async fn look(
    leaves: Vec<(Role, Slot, u64)>,
    log: impl FnOnce(&mut World, &RequestView),
) -> Result<usize, ReleaseError> {
    let mut world = World::new();
    let view = view();
    log(&mut world, &view);

    let world = Arc::new(world);
    let trust = World::new().trust();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let vault = Vault::on(listener, move |operation, payload| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        _ => {
            let read: ReadLog = codec::decode(payload).expect("a read");
            answer(&world.page(&read, world.leaves.len()))
        }
    });
    let recipient = Recipient::new(
        cluster(&[&vault], "recipient", SOON),
        trust,
        recipient_key(5),
    );

    let opening = Opening {
        records: Vec::new(),
        unopened: Vec::new(),
        contradicted: Vec::new(),
        unfit: Vec::new(),
        tried: 0,
    };

    let members = Vec::new();
    let disclosure = Disclosure {
        view,
        opening,
        members,
        leaves,
    };

    recipient
        .logged_releases(&disclosure)
        .await
        .map(|found| found.len())
}

/// No partial may exist unless its release was logged first, and the recipient checks this itself.
#[tokio::test]
async fn every_partial_is_preceded_by_its_leaf() {
    let first = (Role::Workflow, slot(1));
    let second = (Role::LegalReview, slot(3));
    let named = vec![(first.0, first.1, 2), (second.0, second.1, 3)];
    let found = look(named, |world, view| {
        for (role, slot) in [first, second] {
            let release = intent(view, role, slot, &world.members[&(role, slot)]);
            world.log(LeafContent::Release(release));
        }
    })
    .await
    .expect("logged");
    assert_eq!(found, 2);
}

#[tokio::test]
async fn a_leaf_of_another_release_is_refused() {
    let role = Role::Workflow;
    let member = slot(1);
    let refused = |change: fn(&World, &mut ReleaseIntent)| async move {
        let named = vec![(role, member, 2)];
        let found = look(named, |world, view| {
            let mut release = intent(view, role, member, &world.members[&(role, member)]);
            change(world, &mut release);
            world.log(LeafContent::Release(release));
        })
        .await;
        matches!(found, Err(ReleaseError::OtherLeaf { leaf_index: 2, .. }))
    };

    fn signed(world: &World, release: &mut ReleaseIntent) {
        let key = &world.members[&(Role::Workflow, slot(1))];
        *release = ReleaseIntent::sign(*release, key);
    }

    assert!(!refused(signed).await, "the unchanged one is found");
    assert!(
        refused(|world, release| {
            release.request = RequestId([1; 32]);
            signed(world, release);
        })
        .await,
        "another request's"
    );
    assert!(
        refused(|world, release| {
            release.recipient = Digest([1; 32]);
            signed(world, release);
        })
        .await,
        "to another recipient"
    );
    assert!(
        refused(|world, release| {
            release.count += 1;
            signed(world, release);
        })
        .await,
        "of more records"
    );
    assert!(
        refused(|world, release| {
            release.slot = slot(2);
            signed(world, release);
        })
        .await,
        "another member's"
    );
    assert!(
        refused(|world, release| {
            let stranger = &world.members[&(Role::LegalReview, slot(1))];
            *release = ReleaseIntent::sign(*release, stranger);
        })
        .await,
        "signed by somebody else"
    );

    let genesis = look(vec![(role, member, 0)], |_, _| {}).await;
    assert_matches!(genesis, Err(ReleaseError::OtherLeaf { .. }));
}

/// The vaults deleted the partials when the records were acknowledged, so the recipient must not
/// wait for them.
#[tokio::test]
async fn opening_a_delivered_request_fails_at_once() {
    let world = World::new();
    let state = RequestState::Delivered;
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
    let own = listener.local_addr().expect("bound").to_string();
    let certificates = world.certificates();
    let shown = RequestView { state, ..view() };
    let id = shown.id;

    let vault = Vault::on(listener, move |operation, _| match operation {
        Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
        Procedure::ReadRequest => answer(&shown),
        Procedure::ListCertificates => answer(&only_page(&certificates)),
        Procedure::ReadLayout => answer(&LayoutHistory::new(1, Vec::new())),
        Procedure::ReadPartials => answer(&Partials {
            partials: Vec::new(),
            held: 0,
        }),
        _ => Err(unknown_operation(operation)),
    });
    let cluster = cluster(&[&vault], "recipient", SOON);
    let recipient = Recipient::new(cluster, world.trust(), recipient_key(5));
    let opened = recipient.open(france(), id, SOON * 12, false);
    let opened = tokio::time::timeout(SOON * 2, opened)
        .await
        .expect("at once");
    let is_told = matches!(
        opened,
        Err(DiscloseError::NotReleased {
            state: "delivered",
            ..
        })
    );
    assert!(is_told, "{:?}", opened.err());
}

/// A late acknowledgement reads the request first, because it may have been acknowledged or have
/// ended in the meantime.
#[tokio::test]
async fn a_delivery_is_acknowledged_later() {
    for (state, times) in [
        (RequestState::Disclosed, 1),
        (RequestState::Delivered, 0),
        (RequestState::Recalled, 0),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let own = listener.local_addr().expect("bound").to_string();
        let shown = RequestView { state, ..view() };
        let id = shown.id;
        let vault = Vault::on(listener, move |operation, _| match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            Procedure::ReadRequest => answer(&shown),
            _ => answer(&Accepted),
        });
        let cluster = cluster(&[&vault], "recipient", SOON);
        acknowledge_later(&cluster, france(), id)
            .await
            .expect("it is heard");

        let acknowledged = vault.asked(Procedure::AcknowledgeDelivery);
        assert_eq!(acknowledged.len(), times, "{state}");
    }
}

#[tokio::test]
async fn a_vault_cannot_show_another_request_under_an_id() {
    for is_changed in [false, true] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let own = listener.local_addr().expect("bound").to_string();
        let mut shown = view();
        let id = shown.id;
        if is_changed {
            shown.request.reference = "another case".to_owned();
        }

        let vault = Vault::on(listener, move |operation, _| match operation {
            Procedure::Directory => answer(&directory(std::slice::from_ref(&own))),
            _ => answer(&shown),
        });
        let cluster = cluster(&[&vault], "recipient", SOON);
        let read = read_request(&cluster, france(), id).await;
        assert_eq!(read.is_err(), is_changed);
    }
}
