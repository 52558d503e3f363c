//! Tests requests: how their records are selected, and how they are released, recalled and
//! delivered.

use std::assert_matches;

use bailiwick_envelope::Signature;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::refusal::SignedRefusal;
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_shard::rejection::{ReleaseRejection, RequestRejection};
use bailiwick_shard::{CommandBody, MemberRefusal, Outcome, Rejection, query};
use bailiwick_tlog::verify_inclusion;
use bailiwick_types::{Category, Digest, Minute, RequestState, Role};

use crate::world::*;

fn rejected(outcome: Outcome) -> Rejection {
    match outcome {
        Outcome::Rejected(rejection) => rejection,
        other => panic!("not rejected: {other:?}"),
    }
}

/// Builds a shard with records of two subjects, in three blocks of two sessions.
fn filled() -> World {
    let mut world = World::ready();
    let mut sessions = [world.open("edge-1", 1), world.open("edge-1", 2)];
    for (session, subject) in [(0, 1), (1, 1), (0, 2)] {
        let mut records = world.records_of(subject, 40);
        let known = records[3].clone();
        records.insert(20, known);
        assert_eq!(world.append(&mut sessions[session], records), [20]);
    }
    world
}

/// Returns the content of the log's last leaf.
fn last_leaf(world: &World) -> LeafContent {
    let last = query::log_size(&world.store).unwrap() - 1;
    let leaves = query::leaves(&world.store, last, 1).unwrap();
    leaves[0].content.clone()
}

#[test]
fn the_selection_is_exactly_the_scope_and_is_frozen() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    let view = world.view(id);
    assert_eq!(
        (view.state, view.selection.count),
        (RequestState::InReview, 80)
    );

    let quorum = query::release_quorum(&world.store, id).unwrap().unwrap();
    assert_eq!((view.rosters.len(), quorum.periods), (1, 1));
    assert_eq!(quorum.members, [2, 2]);

    let mut session = world.open("edge-1", 3);
    let records = world.records_of(1, 5);
    world.append(&mut session, records);
    assert_eq!(world.view(id).selection, view.selection);

    // Submitting the same request again returns its fixed selection. Only a new request finds the
    // new records.
    let request = world.view(id).request;
    assert_matches!(
        world.submit(&request),
        Outcome::RequestLogged { count: 80, .. }
    );

    let mut phones = world.request(1, 2);
    phones.scope[0].categories = vec![Category::Phone];
    let Outcome::RequestLogged { request, count, .. } = world.submit(&phones) else {
        panic!("logged");
    };

    let selection = world.view(request).selection;
    assert_eq!(
        (count, selection.phones),
        (selection.count, selection.count)
    );
    assert!(count > 20 && count < 40);
}

#[test]
fn evidence_proves_every_record_under_its_signed_manifest() {
    check_evidence(filled(), 80);
}

/// Records and manifests are read ahead while they follow each other. Here such runs are longer
/// than one read, and are broken by another subject's blocks and by duplicates.
#[test]
fn evidence_is_whole_across_runs_of_small_and_large_blocks() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let runs = [(1, 1, 40), (2, 1, 1), (1, 3, 2), (1, 150, 1), (1, 16, 2)];
    for (subject, count, blocks) in runs {
        for _ in 0..blocks {
            let mut records = world.records_of(subject, count);
            if count == 3 {
                records.insert(1, records[0].clone());
            }
            world.append(&mut session, records);
        }
    }
    check_evidence(world, 228);
}

/// Checks that the evidence about the first subject proves exactly its `count` selected records.
fn check_evidence(mut world: World, count: u32) {
    let id = world.submitted(1, 1);
    let mut inputs = Vec::new();
    let mut from = 0;
    loop {
        let page = query::evidence(&world.store, id, from, 33)
            .unwrap()
            .unwrap();
        if page.records.is_empty() {
            break;
        }

        from += page.records.len() as u32;
        for record in page.records {
            let label = &record.label;
            let manifest = page.blocks.iter().map(|block| &block.manifest);
            let place = (label.sid, label.block);
            let manifest = manifest
                .clone()
                .find(|m| (m.sid, m.block) == place)
                .unwrap();
            assert!(page.sessions.iter().any(|header| header.id() == label.sid));

            let leaf = label.manifest_leaf(&record.alpha, &record.ciphertext_hash);
            let proof: Vec<[u8; 32]> = record.proof.iter().map(|hash| hash.0).collect();
            let index = u64::from(label.index);
            let count = u64::from(manifest.count);
            verify_inclusion(&leaf.0, index, count, &manifest.root.0, &proof).unwrap();
            inputs.push((label.record_input(&record.alpha), label.category));
        }
    }

    let selection = bailiwick_envelope::selection::Selection::of(id, inputs);
    assert_eq!(selection, world.view(id).selection);
    assert_eq!(selection.count, count);
}

#[test]
fn a_request_is_refused_unless_everything_it_names_is_as_the_shard_knows_it() {
    let mut world = filled();
    let other = CommandBody::EnrolIntake {
        name: name("intake-2"),
    };
    world.by("operator", other);

    let good = world.request(1, 1);
    let expect = |world: &mut World,
                  change: &dyn Fn(&mut bailiwick_envelope::request::DisclosureRequest),
                  code: &str| {
        let mut request = good.clone();
        change(&mut request);
        let before = world.store.clone();
        assert_eq!(rejected(world.submit(&request)).code().as_str(), code);
        assert_eq!(world.store, before);
    };

    let world = &mut world;
    let now = world.now;
    expect(
        world,
        &|r| r.entered_by = name("intake-2"),
        "request-other-person",
    );
    expect(
        world,
        &|r| r.jurisdiction = "DE".parse().unwrap(),
        "request-other-jurisdiction",
    );

    expect(world, &|r| r.generation = 0, "request-generation");
    expect(world, &|r| r.not_after = now, "request-lapsed");
    expect(world, &|r| r.cap = 0, "request-cap");
    expect(world, &|r| r.cap = 100_001, "request-cap");
    expect(
        world,
        &|r| r.recipient.key = encapsulation_key(1),
        "request-recipient",
    );

    expect(
        world,
        &|r| r.recipient.certificate = Digest([0; 32]),
        "request-recipient",
    );
    expect(
        world,
        &|r| r.recipient.name = name("other"),
        "request-recipient",
    );

    expect(
        world,
        &|r| r.forum_policy = Digest([0; 32]),
        "request-policy",
    );
    expect(
        world,
        &|r| r.custody_policy = Digest([0; 32]),
        "request-policy",
    );

    let found = 80;
    let cap = 79;
    let mut request = good.clone();
    request.cap = cap;

    let over = RequestRejection::OverCap { found, cap };
    assert_eq!(rejected(world.submit(&request)), over.into());
    let stranger = rejected(world.by("operator", world.entering(good.clone())));
    assert_eq!(stranger.code().as_str(), "request-not-intake");
    assert_matches!(world.submit(&good), Outcome::RequestLogged { .. });
}

#[test]
fn a_scope_with_no_records_is_logged_and_over() {
    let mut world = filled();
    let request = world.request(9, 1);
    let Outcome::RequestLogged {
        request,
        count,
        state,
        ..
    } = world.submit(&request)
    else {
        panic!("logged");
    };

    assert_eq!((count, state), (0, RequestState::NoData));
    let kinds: Vec<_> = query::leaves(&world.store, 0, 100)
        .unwrap()
        .iter()
        .rev()
        .take(2)
        .map(|l| l.content.kind().as_str())
        .collect();
    assert_eq!(kinds, ["selection", "request"]);

    let reason = "none".to_owned();
    let refused = rejected(world.by("operator", CommandBody::RecallRequest { request, reason }));
    let state = RequestState::NoData;
    assert_eq!(refused, RequestRejection::State { state }.into());
}

#[test]
fn a_request_goes_from_review_to_delivered() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    assert!(
        query::whole_records(&world.store, id, 0, 10)
            .unwrap()
            .is_none()
    );

    world.approve(id);
    assert_eq!(world.view(id).state, RequestState::Approved);
    assert!(
        query::whole_records(&world.store, id, 0, 10)
            .unwrap()
            .is_none()
    );

    let delivery = |count| CommandBody::RecordDelivery { request: id, count };
    let state = RequestState::Approved;
    let early = rejected(world.by("desk", delivery(80)));
    assert_eq!(early, RequestRejection::State { state }.into());

    let waiting = |world: &World, role, number| {
        query::awaiting_release(&world.store, role, slot(number), world.now, 9).unwrap()
    };
    assert_eq!(waiting(&world, Role::Workflow, 1), [id]);
    assert_eq!(waiting(&world, Role::Workflow, 3), []);

    for (role, number, state) in [
        (Role::Workflow, 1, RequestState::Releasing),
        (Role::Workflow, 2, RequestState::Releasing),
        (Role::LegalReview, 1, RequestState::Releasing),
        (Role::LegalReview, 2, RequestState::Disclosed),
    ] {
        let outcome = world.release(id, role, number);
        let Outcome::ReleaseLogged {
            leaf_index,
            state: got,
        } = outcome
        else {
            panic!("{outcome:?}");
        };
        assert_eq!(got, state);

        let leaf = &query::leaves(&world.store, leaf_index, 1).unwrap()[0];
        assert_eq!(leaf.content.request(), Some(id));
        assert_eq!(waiting(&world, role, number), []);

        // A retry after a lost response returns the same leaf.
        assert_eq!(
            world.release(id, role, number),
            Outcome::ReleaseLogged { leaf_index, state }
        );
    }

    let page = query::whole_records(&world.store, id, 70, 100)
        .unwrap()
        .unwrap();
    assert_eq!((page.records.len(), page.records[0].index), (10, 70));

    let stranger = rejected(world.by("other", delivery(80)));
    assert_eq!(stranger.code().as_str(), "request-not-recipient");
    let delivered = world.by("desk", delivery(80));
    assert_matches!(
        delivered,
        Outcome::StateChanged {
            state: RequestState::Delivered,
            ..
        }
    );
    assert_eq!(
        last_leaf(&world),
        LeafContent::Delivery {
            request: id,
            count: 80
        }
    );
}

/// Attack: an approver logs a release for a selection with a record that was never stored, or for
/// more records than were approved.
#[test]
fn release_of_unwritten_label_refused() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    world.approve(id);

    let honest = world.intent(id, Role::Workflow, 1);
    let mut selection = world.view(id).selection;
    selection.count += 1;

    let key = identity(Role::Workflow, slot(1));
    for (intent, reason) in [
        (
            ReleaseIntent {
                selection: selection.id(),
                ..honest
            },
            ReleaseRejection::Selection,
        ),
        (
            ReleaseIntent {
                count: 81,
                ..honest
            },
            ReleaseRejection::Count {
                selected: 80,
                got: 81,
            },
        ),
    ] {
        let intent = ReleaseIntent::sign(intent, &key);
        let refused = rejected(world.by("member", CommandBody::RecordRelease { intent }));
        assert_eq!(refused, reason.into());
    }
}

/// Attack: a release is repeated for another recipient's key.
#[test]
fn rerelease_other_recipient_refused() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    world.approve(id);
    world.release(id, Role::Workflow, 1);
    let mut intent = world.intent(id, Role::Workflow, 1);
    intent.recipient = encapsulation_key(1).recipient_hash();
    let intent = ReleaseIntent::sign(intent, &identity(Role::Workflow, slot(1)));
    let refused = rejected(world.by("member", CommandBody::RecordRelease { intent }));
    assert_eq!(refused, ReleaseRejection::Recipient.into());
    assert_eq!(world.view(id).releases.len(), 1);
}

/// Attack: an approver releases before the approval, during a freeze, or after the request was
/// recalled or has lapsed.
#[test]
fn recalled_request_not_released() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    let state = RequestState::InReview;
    let early = rejected(world.release(id, Role::Workflow, 1));
    assert_eq!(early, ReleaseRejection::NotApproved { state }.into());

    world.approve(id);
    let mut lapsing = world.clone();
    lapsing.wait(24 * 3600);

    let state = RequestState::Lapsed;
    let late = rejected(lapsing.release(id, Role::Workflow, 1));
    assert_eq!(late, ReleaseRejection::NotApproved { state }.into());

    world.by(
        "operator",
        CommandBody::Freeze {
            reason: "test".to_owned(),
        },
    );
    assert_eq!(
        rejected(world.release(id, Role::Workflow, 1)),
        Rejection::Frozen
    );

    world.by("operator", CommandBody::Unfreeze);
    world.release(id, Role::Workflow, 1);
    let reason = "order annulled".to_owned();
    world.by(
        "intake-1",
        CommandBody::RecallRequest {
            request: id,
            reason,
        },
    );

    let state = RequestState::Recalled;
    for number in [1, 2] {
        let refused = rejected(world.release(id, Role::Workflow, number));
        assert_eq!(refused, ReleaseRejection::NotApproved { state }.into());
    }

    assert!(
        query::whole_records(&world.store, id, 0, 10)
            .unwrap()
            .is_none()
    );
}

/// Attack: another party logs a release or a refusal in an approver's name.
#[test]
fn a_release_or_refusal_must_be_the_members_own() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    world.approve(id);

    let role = Role::Workflow;
    let slot = slot(1);
    let mut intent = world.intent(id, role, 1);
    intent = ReleaseIntent::sign(intent, &identity(role, crate::world::slot(2)));

    let refused = rejected(world.by("member", CommandBody::RecordRelease { intent }));
    assert_eq!(refused, ReleaseRejection::Signature { role, slot }.into());
    let refusal = MemberRefusal {
        request: id,
        role,
        slot,
        reason: "checkpoint".to_owned(),
    };
    let refuse = |signature: Option<Signature>| CommandBody::RefuseRelease {
        refusal: refusal.clone(),
        signature,
    };

    let other = refusal.sign(&identity(role, crate::world::slot(2)));
    for body in [refuse(None), refuse(Some(other))] {
        let refused = rejected(world.by("legal-review-1", body));
        assert_eq!(refused, ReleaseRejection::Signature { role, slot }.into());
    }

    let signed = refusal.sign(&identity(role, slot));
    assert_eq!(world.by("anybody", refuse(Some(signed))), Outcome::Accepted);
    assert_eq!(world.by("workflow-1", refuse(None)), Outcome::Accepted);

    let reason = refusal.reason;
    assert_eq!(world.view(id).member_refusals, [(role, slot, reason)]);
}

/// If two of a committee's three approvers refuse, the request has failed until one of them checks
/// again. Even then, only the approved selection can be released, to the approved recipient.
#[test]
fn a_request_that_no_quorum_releases_has_failed_until_a_member_looks_again() {
    let mut world = filled();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let id = world.submitted(1, 1);
    world.approve(id);

    let refuse = |world: &mut World, number| {
        let role = Role::Workflow;
        let slot = slot(number);
        let refusal = MemberRefusal {
            request: id,
            role,
            slot,
            reason: "policy: R01".to_owned(),
        };
        let signature = Some(refusal.sign(&identity(role, slot)));
        world.by("member", CommandBody::RefuseRelease { refusal, signature });

        world.view(id).state
    };

    assert_eq!(refuse(&mut world, 1), RequestState::Approved);
    world.release(id, Role::LegalReview, 1);
    assert_eq!(refuse(&mut world, 2), RequestState::Failed);

    let waiting =
        query::awaiting_release(&world.store, Role::Workflow, slot(1), world.now, 9).unwrap();
    assert_eq!(waiting, [id], "it is told again when it is started anew");

    let other = ReleaseIntent {
        recipient: Digest([1; 32]),
        ..world.intent(id, Role::Workflow, 1)
    };
    let intent = ReleaseIntent::sign(other, &identity(Role::Workflow, slot(1)));
    let refused = rejected(world.by("member", CommandBody::RecordRelease { intent }));
    assert_eq!(refused, ReleaseRejection::Recipient.into());

    for (role, number, expected) in [
        (Role::Workflow, 1, RequestState::Releasing),
        (Role::Workflow, 2, RequestState::Releasing),
        (Role::LegalReview, 2, RequestState::Disclosed),
    ] {
        world.release(id, role, number);
        assert_eq!(world.view(id).state, expected);
    }
}

/// The recipient misses the response to its acknowledgement, and acknowledges again with a
/// different count.
#[test]
fn a_second_delivery_changes_nothing() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    world.approve(id);
    world.disclose(id);

    let deliver = |count| CommandBody::RecordDelivery { request: id, count };
    let command = world.command("desk", deliver(80));
    let first = world.apply(command.clone());
    assert_eq!(world.apply(command), first, "the same call again");

    let size = query::log_size(&world.store).unwrap();
    let state = RequestState::Delivered;
    let again = rejected(world.by("desk", deliver(12)));
    assert_eq!(again, RequestRejection::State { state }.into());
    assert_eq!(query::log_size(&world.store).unwrap(), size);
    assert_eq!(
        last_leaf(&world),
        LeafContent::Delivery {
            request: id,
            count: 80
        }
    );
}

#[test]
fn what_intake_takes_back_is_withdrawn_until_it_is_disclosed() {
    let mut world = filled();
    world.by("vault-1", CommandBody::OpenReportPeriod);
    let ids = [1, 2, 3].map(|salt| world.submitted(1, salt));
    world.approve(ids[2]);
    world.disclose(ids[2]);
    let expected = [
        ("intake-1", RequestState::Withdrawn),
        ("operator", RequestState::Recalled),
        ("intake-1", RequestState::Recalled),
    ];
    for (request, (by, state)) in ids.into_iter().zip(expected) {
        let reason = "annulled".to_owned();
        world.by(by, CommandBody::RecallRequest { request, reason });
        assert_eq!(world.view(request).state, state, "by {by}");
    }
}

/// An approver's signed refusal is logged exactly once, and a refusal signed by another key is
/// rejected.
#[test]
fn a_signed_refusal_is_logged() {
    let mut world = filled();
    let id = world.submitted(1, 1);
    world.approve(id);

    let role = Role::LegalReview;
    let slot = slot(2);
    let refusal = SignedRefusal {
        request: id,
        role,
        slot,
        check: "labels".to_owned(),
        reason: "labels: out of scope".to_owned(),
        refused_at: world.now,
        signature: Signature([0; 64]),
    };
    let record = |refusal: &SignedRefusal| CommandBody::RecordRefusal {
        refusal: Box::new(refusal.clone()),
    };

    let forged = refusal.clone().sign(&identity(role, crate::world::slot(1)));
    let refused = rejected(world.by("legal-review-2", record(&forged)));
    assert_eq!(refused, ReleaseRejection::Signature { role, slot }.into());

    let signed = refusal.sign(&identity(role, slot));
    let size = query::log_size(&world.store).unwrap();
    for _ in 0..2 {
        assert_eq!(world.by("anybody", record(&signed)), Outcome::Accepted);
    }

    let contents: Vec<_> = query::leaves(&world.store, size, 10)
        .unwrap()
        .into_iter()
        .map(|leaf| leaf.content)
        .collect();
    assert_eq!(contents, [LeafContent::MemberRefusal(Box::new(signed))]);
    assert_eq!(world.view(id).member_refusals[0].2, "labels: out of scope");
}

#[test]
fn requests_are_listed_in_the_order_of_the_log() {
    let mut world = filled();
    let ids: Vec<_> = (1..=5).map(|salt| world.submitted(1, salt)).collect();
    let reason = "withdrawn".to_owned();
    world.by(
        "intake-1",
        CommandBody::RecallRequest {
            request: ids[1],
            reason,
        },
    );

    let list = |after, limit, open_only| {
        let (page, more) =
            query::requests(&world.store, after, limit, open_only, world.now).unwrap();
        (
            page.into_iter().map(|view| view.id).collect::<Vec<_>>(),
            more,
        )
    };
    assert_eq!(list(None, 2, false), (ids[..2].to_vec(), true));
    assert_eq!(list(Some(ids[1]), 3, false), (ids[2..].to_vec(), false));
    assert_eq!(
        list(None, 9, true),
        ([&ids[..1], &ids[2..]].concat(), false)
    );
    assert_eq!(list(Some(ids[4]), 9, true), (vec![], false));
}

#[test]
fn a_window_takes_whole_minutes_up_to_its_end() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let minute = world.now.minute().0;
    let records: Vec<_> = (0..10)
        .map(|age| world.record(1, Minute(minute - age)))
        .collect();
    world.append(&mut session, records);
    let mut request = world.request(1, 1);
    (request.scope[0].from, request.scope[0].to) = (Minute(minute - 5), Minute(minute - 2));
    assert_matches!(
        world.submit(&request),
        Outcome::RequestLogged { count: 3, .. }
    );
}

#[test]
fn each_answer_to_an_authority_is_a_leaf() {
    let mut world = filled();
    let request = world.submitted(1, 1);
    let manifest = Digest([7; 32]);
    let answer = || CommandBody::LogAnswer { request, manifest };
    world.approve(request);

    let state = RequestState::Approved;
    let early = rejected(world.by("desk", answer()));
    assert_eq!(early, RequestRejection::State { state }.into());

    world.release(request, Role::Workflow, 1);
    let by = name("auditor-1");
    let other = rejected(world.by("auditor-1", answer()));
    assert_eq!(other, RequestRejection::NotRecipient { by }.into());

    let size = query::log_size(&world.store).unwrap();
    for made in 1..=2 {
        assert_eq!(world.by("desk", answer()), Outcome::Accepted);
        assert_eq!(query::log_size(&world.store).unwrap(), size + made);
        let by = name("desk");
        let expected = LeafContent::Answer {
            request,
            by,
            manifest,
        };
        assert_eq!(last_leaf(&world), expected);
    }
}
