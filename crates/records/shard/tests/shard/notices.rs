//! Tests the notifications around a request. No single person can answer for the enforcing
//! authority, and the subject is not informed while the order forbids it.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::RefusalCode;
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment};
use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::notice::NoticeTerms;
use bailiwick_envelope::order::FilePart;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::tally::CaseEvent;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::intake_note::IntakeNote;
use bailiwick_shard::rejection::CaseRejection;
use bailiwick_shard::{CommandBody, CommandVersion, Feature, Outcome, query};
use bailiwick_types::{RequestId, RequestState as State, Role, Timestamp};

use crate::compat::version_before;
use crate::orders::*;
use crate::tally::{counting, entered, tallies};
use crate::world::*;

/// The terms in the European Union, where the issuing authority notifies both the enforcing
/// authority and the subject.
const EUROPEAN: NoticeTerms = NoticeTerms {
    notified_with_order: true,
    confirmations: 2,
    authority_informs: true,
    secret_until: Timestamp(0),
};

/// Terms under which the issuing authority informs only the subject.
const INFORMING: NoticeTerms = NoticeTerms {
    notified_with_order: false,
    confirmations: 0,
    ..EUROPEAN
};

fn hours(count: u32) -> Duration {
    Duration::from_secs(u64::from(count) * 3600)
}

/// Has two approvers of each committee pass a request on to review. The first `stating` of them
/// also state the terms `notice`.
fn assessed(world: &mut World, id: RequestId, notice: NoticeTerms, stating: u8) {
    for role in Role::ALL {
        for number in 1..=2 {
            let mut unsigned = world.assessment(id, role, number, Says::Review);
            if notice.notified_with_order && unsigned.terms.window_s > 0 {
                // The decision is due when the enforcing authority's time to object ends.
                unsigned.terms.decide_within_s = unsigned.terms.window_s;
            }
            if number <= stating {
                unsigned.notice = notice;
            }

            let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
            let turn = world.turn(id);
            let body = CommandBody::Assess { assessment, turn };
            let is_stated = number <= stating && notice != NoticeTerms::default();
            assert_eq!(body.version() == Feature::NoticeTerms.version(), is_stated);

            let outcome = world.by("member", body);
            assert_matches!(outcome, Outcome::StateChanged { .. });
        }
    }
}

/// Builds a request that was disclosed and delivered, with `stating` approvers of each committee
/// stating the terms `notice`.
fn delivered(notice: NoticeTerms, stating: u8) -> (World, RequestId) {
    let (mut world, id) = triaged(TicketPriority::Routine);
    assessed(&mut world, id, notice, stating);
    world.approve(id);
    world.disclose(id);
    let request = id;
    let count = 1;
    world.by("desk", CommandBody::RecordDelivery { request, count });
    assert_eq!(world.view(id).state, State::Delivered);
    (world, id)
}

fn refused(outcome: Outcome, expected: CaseRejection) {
    assert_eq!(outcome, Outcome::Rejected(expected.into()));
}

#[test]
fn nobody_tells_the_subject_before_secrecy_ends() {
    let until = START_OF_CASE.plus(hours(9));
    let secret = NoticeTerms {
        secret_until: until,
        ..NoticeTerms::default()
    };
    let (mut world, id) = delivered(secret, 2);
    assert_eq!(world.view(id).awaited, [Awaited::Secrecy(until)]);

    let shown = world.view(id).case.unwrap().secret_until();
    assert_eq!(shown, Some(until));
    let settled = || Stated::NoticeSettled;
    refused(
        world.say(id, "intake-2", settled()),
        CaseRejection::Secret { until },
    );
    world.now = until;
    assert_eq!(world.view(id).awaited, [Awaited::Notice], "now it is due");
    assert_eq!(world.stated(id, "intake-2", settled()), State::Closed);

    // A single approver of each committee cannot keep a request secret.
    let (mut world, id) = delivered(secret, 1);
    assert_eq!(world.view(id).awaited, [Awaited::Notice]);
    assert_eq!(world.stated(id, "intake-2", settled()), State::Closed);
}

pub fn send_note(world: &mut World, by: &str, request: RequestId, note: &IntakeNote) -> Outcome {
    let part = FilePart::of(&note.to_file()).next().unwrap();
    world.by(by, CommandBody::KeepFilePart { request, part })
}

#[test]
fn an_extension_keeps_the_whole_case_secret_until_it_ends_or_its_sender_cancels_it() {
    let until = START_OF_CASE.plus(hours(9));
    let [extension, cancellation] = [until, Timestamp(0)].map(IntakeNote::SecretUntil);
    for is_cancelled in [false, true] {
        let (mut world, id) = delivered(NoticeTerms::default(), 2);
        world.adopt();
        let reference = world.view(id).request.reference;
        let same_case = world.enter(1, None, |request| {
            (request.salt, request.reference) = ([9; 32], reference.clone());
        });
        assert_ne!(
            send_note(&mut world, "stranger", id, &extension),
            Outcome::Accepted
        );
        assert_eq!(
            send_note(&mut world, "intake-1", same_case, &extension),
            Outcome::Accepted
        );

        send_note(&mut world, "intake-2", same_case, &cancellation);
        assert_eq!(world.view(id).awaited, [Awaited::Secrecy(until)]);
        refused(
            world.say(id, "intake-2", Stated::NoticeSettled),
            CaseRejection::Secret { until },
        );

        if is_cancelled {
            send_note(&mut world, "intake-1", same_case, &cancellation);
        } else {
            world.now = until;
        }

        assert_eq!(
            world.stated(id, "intake-2", Stated::NoticeSettled),
            State::Closed
        );

        // Auditors see an extension that follows the statement.
        let later = until.plus(hours(1));
        send_note(&mut world, "intake-1", id, &IntakeNote::SecretUntil(later));
        assert_eq!(world.view(id).awaited, [Awaited::Secrecy(later)]);
    }
}

#[test]
fn a_settled_request_is_kept_until_its_extension_ends() {
    let (mut world, id) = delivered(NoticeTerms::default(), 2);
    world.adopt();
    world.stated(id, "intake-2", Stated::NoticeSettled);
    let until = START_OF_CASE.plus(DAY * 1500);
    send_note(&mut world, "intake-1", id, &IntakeNote::SecretUntil(until));
    for (day, is_kept) in [(1400, true), (2000, false)] {
        world.now = START_OF_CASE.plus(DAY * day);
        world.catch_up();
        while bailiwick_shard::query::must_forget(&world.store, world.now).unwrap() {
            world.by("vault-1", CommandBody::Forget);
        }
        let view = bailiwick_shard::query::request(&world.store, id, world.now).unwrap();
        assert_eq!(view.is_some(), is_kept, "day {day}");
    }
}

#[test]
fn a_note_cannot_shorten_the_orders_own_secrecy() {
    let until = START_OF_CASE.plus(hours(9));
    let (mut world, id) = delivered(
        NoticeTerms {
            secret_until: until,
            ..INFORMING
        },
        2,
    );
    world.adopt();

    for noted in [Timestamp(0), until.minus(hours(1))] {
        let note = IntakeNote::SecretUntil(noted);
        assert_eq!(
            send_note(&mut world, "intake-1", id, &note),
            Outcome::Accepted
        );
        assert_eq!(world.view(id).awaited, [Awaited::Secrecy(until)]);

        refused(
            world.say(id, "intake-2", Stated::NoticeSettled),
            CaseRejection::Secret { until },
        );
    }
}

/// Recalling a disclosed request does not end its secrecy.
#[test]
fn a_recalled_request_is_as_secret_as_before() {
    let until = START_OF_CASE.plus(hours(9));
    let secret = NoticeTerms {
        secret_until: until,
        ..INFORMING
    };
    let (mut world, id) = delivered(secret, 2);
    let state = world.stated(id, "intake-2", Stated::Annulled);
    assert_eq!(state, State::Recalled);
    let settled = || Stated::NoticeSettled;
    refused(
        world.say(id, "intake-2", settled()),
        CaseRejection::Secret { until },
    );
    world.now = until;
    assert_eq!(world.stated(id, "intake-2", settled()), State::Recalled);
}

/// A refused order may be made public once its secrecy has ended according to a quorum of each
/// committee, and no other request of the case is secret. The request stays refused, and the report
/// counts no notice.
#[test]
fn a_refused_request_is_not_secret_for_ever() {
    let until = START_OF_CASE.plus(hours(9));
    let (mut world, id) = triaged(TicketPriority::Routine);
    let same_case = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        request.salt = [9; 32];
    });

    let refuses = Says::Refuse {
        rule: 16,
        code: RefusalCode::Overbroad,
    };
    for (number, secret_until) in [(1, until), (2, Timestamp(0))] {
        let mut unsigned = world.assessment(id, Role::Workflow, number, refuses);
        unsigned.notice.secret_until = secret_until;
        let assessment = Assessment::sign(unsigned, &identity(Role::Workflow, slot(number)));
        let turn = world.turn(id);
        world.by("member", CommandBody::Assess { assessment, turn });
    }

    assert_eq!(world.view(id).state, State::Refused);
    let settled = || Stated::NoticeSettled;
    let event = settled().as_str().to_owned();
    let state = State::Refused;
    let illegal = CaseRejection::State { state, event };
    let earlier = world.say(id, "intake-2", settled());
    refused(earlier, illegal.clone());

    world.adopt();
    let early = world.say(id, "intake-2", settled());
    refused(early, CaseRejection::Secret { until });
    world.now = until;

    let unread = world.say(id, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
    for member in [
        (Role::Workflow, 3),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ] {
        reads(&mut world, id, member, refuses, until);
    }

    let with_another = world.say(id, "intake-2", settled());
    refused(with_another, CaseRejection::SameCase);
    let state = world.stated(same_case, "intake-2", Stated::Withdrawn);
    assert_eq!(state, State::Withdrawn);

    let with_unread = world.say(id, "intake-2", settled());
    refused(with_unread, CaseRejection::SameCase);
    world.assess_all(same_case, Says::Review);
    assert_eq!(world.stated(id, "intake-2", settled()), State::Refused);

    let last = crate::tally::leaves(&world).pop().unwrap().content;
    let is_stated = matches!(&last, LeafContent::Statement(said) if said.what == settled());
    assert!(is_stated, "{last:?}");
    refused(world.say(id, "intake-3", settled()), illegal);
}

/// Has an approver assess a request, and state until when its order is secret.
fn reads(
    world: &mut World,
    id: RequestId,
    (role, number): (Role, u8),
    says: Says,
    until: Timestamp,
) {
    let mut unsigned = world.assessment(id, role, number, says);
    unsigned.notice.secret_until = until;
    let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
    let turn = world.turn(id);
    let outcome = world.by("member", CommandBody::Assess { assessment, turn });
    assert!(is_taken(&outcome), "{outcome:?}");
}

/// If a request ended at its entry or is withdrawn at once, no approver has read whether its order
/// is secret. They read it afterwards, and it stays secret until a quorum of each committee has.
#[test]
fn an_order_that_no_member_has_read_counts_as_secret() {
    let settled = || Stated::NoticeSettled;
    let order = || Some(ticket(TicketPriority::Routine));
    let asked = |world: &World, number| {
        query::awaiting_assessment(&world.store, Role::Workflow, slot(number), 9).unwrap()
    };

    let mut world = stocked();
    world.adopt_version(version_before(Feature::OpenEmptyRequests));
    let until = START_OF_CASE.plus(hours(9));
    let nothing = world.enter(9, order(), |_| {});
    world.adopt();
    assert_eq!(world.view(nothing).state, State::NoData);
    assert_eq!(asked(&world, 1), [(nothing, 1)]);

    let unread = world.say(nothing, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
    let mut forgotten = world.clone();

    // An approver that cannot decrypt the order does not count as having read it.
    let closed = Says::Refuse {
        rule: 0,
        code: RefusalCode::InsufficientInformation,
    };
    world.assess(nothing, Role::Workflow, 1, closed);

    let unread = world.say(nothing, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
    assert_eq!(asked(&world, 1), []);
    assert_eq!(asked(&world, 2), [(nothing, 1)]);

    // Approvers that refuse the request for another reason have read the order, and state its
    // secrecy.
    let readers = [
        (Role::Workflow, 2),
        (Role::Workflow, 3),
        (Role::LegalReview, 1),
        (Role::LegalReview, 2),
    ];

    let mut open = world.clone();
    let mistaken = Says::Refuse {
        rule: 0,
        code: RefusalCode::Overbroad,
    };
    for member in readers {
        let unread = open.say(nothing, "intake-2", settled());
        refused(unread, CaseRejection::Unread);
        let never = NoticeTerms::NEVER_SECRET;
        reads(&mut open, nothing, member, mistaken, never);
    }

    assert_eq!(open.view(nothing).case.unwrap().secret_until(), None);
    let state = open.stated(nothing, "intake-2", settled());
    assert_eq!(state, State::NoData);

    for member in readers {
        reads(&mut world, nothing, member, Says::Review, until);
        let early = world.say(nothing, "intake-2", settled());
        refused(early, CaseRejection::Secret { until });
    }

    let last = query::awaiting_assessment(&world.store, Role::LegalReview, slot(3), 9);
    assert_eq!(last.unwrap(), [], "enough have read it");

    // The last approver was asked at the same time, so its assessment is still accepted.
    world.assess(nothing, Role::LegalReview, 3, Says::Review);
    world.now = until;

    let state = world.stated(nothing, "intake-2", settled());
    assert_eq!(state, State::NoData);

    let withdrawn = world.enter(1, order(), |request| {
        request.reference = "withdrawn".to_owned();
    });
    world.stated(withdrawn, "intake-2", Stated::Withdrawn);

    let unread = world.say(withdrawn, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
    world.assess(withdrawn, Role::LegalReview, 1, Says::Review);

    let unread = world.say(withdrawn, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
    world.assess_all(withdrawn, Says::Review);

    let state = world.stated(withdrawn, "intake-2", settled());
    assert_eq!(state, State::Withdrawn);

    // After the copies are deleted, approvers can no longer read the order.
    forgotten.now = forgotten.now.plus(DAY * 60);
    forgotten.by("vault-1", CommandBody::Forget);
    assert_eq!(asked(&forgotten, 1), []);

    let unread = forgotten.say(nothing, "intake-2", settled());
    refused(unread, CaseRejection::Unread);
}

/// A single mistaken or lying approver in each committee can neither lift an order's secrecy nor
/// prolong it.
#[test]
fn one_member_alone_does_not_say_what_is_secret() {
    let until = START_OF_CASE.plus(hours(9));
    let open = Timestamp(0);
    let for_ever = Timestamp(u64::MAX);
    for (claimed, truth) in [(open, until), (for_ever, open)] {
        let mut world = stocked();
        world.adopt_version(version_before(Feature::OpenEmptyRequests));
        let id = world.enter(9, Some(ticket(TicketPriority::Routine)), |_| {});
        world.adopt();

        for role in Role::ALL {
            reads(&mut world, id, (role, 1), Says::Review, claimed);
        }

        let early = world.say(id, "intake-2", Stated::NoticeSettled);
        let expected = if claimed == open {
            CaseRejection::Unread
        } else {
            CaseRejection::Secret { until: claimed }
        };
        refused(early, expected);

        for (role, number) in Role::ALL
            .into_iter()
            .flat_map(|role| [(role, 2), (role, 3)])
        {
            reads(&mut world, id, (role, number), Says::Review, truth);
        }

        let outcome = world.say(id, "intake-2", Stated::NoticeSettled);
        if truth == open {
            assert!(is_taken(&outcome), "{outcome:?}")
        } else {
            refused(outcome, CaseRejection::Secret { until })
        }
    }
}

/// A shard without `ReadingEndedOrders` does not ask approvers to read an ended request's order.
/// Orders that are still unread are read once all nodes are upgraded.
#[test]
fn earlier_versions_treat_an_unread_order_as_not_secret() {
    let mut world = stocked();
    world.adopt_version(version_before(Feature::ReadingEndedOrders));
    let mut enter = |reference: &str| {
        world.enter(9, Some(ticket(TicketPriority::Routine)), |request| {
            request.reference = reference.to_owned();
        })
    };
    let first = enter("first");

    let second = enter("second");
    let asked = |world: &World| {
        query::awaiting_assessment(&world.store, Role::Workflow, slot(1), 9).unwrap()
    };
    assert_eq!(asked(&world), []);

    let state = world.stated(first, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, State::NoData);
    let mut late = world.clone();
    world.adopt();
    assert_eq!(asked(&world), [(second, 1)]);

    let unread = world.say(second, "intake-2", Stated::NoticeSettled);
    refused(unread, CaseRejection::Unread);
    world.assess_all(second, Says::Review);

    let state = world.stated(second, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, State::NoData);

    // If the upgrade comes after the copies are due for deletion, there is nothing left to read.
    late.wait(60 * 86_400);
    late.adopt();
    assert_eq!(asked(&late), []);

    let unread = late.say(second, "intake-2", Stated::NoticeSettled);
    refused(unread, CaseRejection::Unread);
}

/// A single approver that waits for the enforcing authority states that the order is secret. This
/// must still count if the request ends before the approvers assess it again. Earlier versions
/// forget it, and so does this build until it adopts `SupersededAssessments`.
#[test]
fn secrecy_outlasts_the_enforcing_authoritys_answer() {
    let until = START_OF_CASE.plus(hours(9));
    let feature = Feature::SupersededAssessments;
    for (version, is_kept) in [
        (CommandVersion::FIRST, false),
        (version_before(feature), false),
        (feature.version(), true),
    ] {
        let (mut world, id) = triaged(TicketPriority::Routine);
        world.adopt_version(version);
        for role in Role::ALL {
            for number in 1..=2 {
                let mut unsigned = world.assessment(id, role, number, Says::HoldForAuthority);
                if (role, number) == (Role::Workflow, 1) {
                    unsigned.notice.secret_until = until;
                }
                let assessment = Assessment::sign(unsigned, &identity(role, slot(number)));
                let turn = world.turn(id);
                world.by("member", CommandBody::Assess { assessment, turn });
            }
        }

        let state = world.stated(id, "intake-2", Stated::Notified);
        assert_eq!(state, State::HeldForAuthority);
        world.vouch(id, "intake-3", Stated::EnforcingCleared);

        let view = world.view(id);
        assert_eq!(view.state, State::Triage, "the members look again");
        let shown = view.case.unwrap().secret_until();
        assert_eq!(shown, is_kept.then_some(until));

        let state = world.stated(id, "intake-2", Stated::Withdrawn);
        assert_eq!(state, State::Withdrawn);
        if is_kept {
            let early = world.say(id, "intake-2", Stated::NoticeSettled);
            refused(early, CaseRejection::Secret { until });
        }
    }
}

#[test]
fn the_issuing_authority_informs_the_subject() {
    let (mut world, id) = delivered(INFORMING, 2);
    assert_eq!(world.view(id).awaited, [Awaited::AuthorityNotice]);
    let state = world.stated(id, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, State::Closed, "once it says that it has");
}

/// Reviewers decide during the enforcing authority's time to object, which runs from the order's
/// receipt. An approved request is released when that time ends, or when two people state that the
/// authority has cleared it.
#[test]
fn a_window_from_receipt_holds_back_the_release_alone() {
    let mut world = counting(stocked());
    let id = entered(&mut world, "european");
    world.wait(600);
    assessed(&mut world, id, EUROPEAN, 2);
    assert_eq!(world.view(id).state, State::InReview);

    refused(
        world.say(id, "intake-2", Stated::Notified),
        CaseRejection::AuthorityNotifies,
    );
    world.approve(id);

    let window = Duration::from_secs(TERMS.window_s.into());
    let until = START_OF_CASE.plus(window).plus(Duration::from_secs(10));
    let view = world.view(id);
    assert_eq!(view.state, State::HeldForAuthority);
    assert_eq!(view.awaited, [Awaited::EnforcingAuthority(until)]);

    // A further approval is still accepted, because an approver releases only if its own reviewer
    // approved.
    let third = bailiwick_envelope::approval::Decision::Approve;
    let outcome = world.decide(id, Role::Workflow, 3, third);
    assert_matches!(outcome, Outcome::Decided { .. });

    let mut passed = world.clone();
    let mut objected = world.clone();

    let cleared = |world: &mut World, by: &str| {
        let outcome = world.vouch(id, by, Stated::EnforcingCleared);
        assert_matches!(outcome, Outcome::StateChanged { .. });
        world.view(id).state
    };

    for _ in 0..2 {
        world.wait(1);
        assert_eq!(cleared(&mut world, "intake-2"), State::HeldForAuthority);
    }

    assert_eq!(cleared(&mut world, "intake-3"), State::Approved);

    passed.now = until;
    passed.by("vault-1", CommandBody::PassTime);
    assert_eq!(passed.view(id).state, State::Approved);

    let mut counted = tallies(&passed).into_iter().flat_map(|tally| {
        let events: Vec<_> = tally.events.iter().collect();
        events
    });
    assert!(counted.all(|event| event != CaseEvent::DeadlineMissed));

    let state = objected.stated(id, "intake-2", Stated::EnforcingObjected);
    assert_eq!(state, State::Refused);
}

/// In an emergency, the enforcing authority may object for some hours after the order's receipt,
/// even though the provider did not notify it.
#[test]
fn an_emergency_waits_for_no_window() {
    let (mut world, id) = triaged(TicketPriority::Emergency);
    assessed(&mut world, id, EUROPEAN, 2);
    world.approve(id);
    assert_eq!(world.view(id).state, State::Approved);
    world.disclose(id);
    let mut late = world.clone();
    late.now = START_OF_CASE.plus(Duration::from_secs(URGENT.objection_s.into()));
    refused(
        late.say(id, "intake-2", Stated::EnforcingObjected),
        CaseRejection::ObjectionLate,
    );
    let state = world.stated(id, "intake-2", Stated::EnforcingObjected);
    assert_eq!(state, State::Recalled);
}

/// Earlier builds accepted a clearance from one person without any notification. It stays in the
/// log, and the request can continue with proper statements. New requests need the notification
/// first.
#[test]
fn nobody_answers_for_an_authority_that_was_not_notified() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.assess_all(id, Says::HoldForAuthority);
    let mut held = world.clone();
    let cleared = || Stated::EnforcingCleared;
    let outcome = world.vouch(id, "intake-2", cleared());
    assert_matches!(outcome, Outcome::StateChanged { .. });

    world.adopt();

    // Approvers of this build do not accept that clearance.
    world.assess_all(id, Says::HoldForAuthority);
    assert_eq!(world.view(id).state, State::HeldForAuthority);
    assert_eq!(world.view(id).awaited, [Awaited::Notification]);

    held.adopt();
    refused(
        held.vouch(id, "intake-2", cleared()),
        CaseRejection::NotNotified,
    );

    for mut world in [world, held] {
        world.stated(id, "intake-2", Stated::Notified);
        let outcome = world.vouch(id, "intake-3", cleared());
        assert_matches!(outcome, Outcome::StateChanged { .. });

        world.assess_all(id, Says::Review);
        assert_eq!(world.view(id).state, State::InReview);
        world.approve(id);
        assert_eq!(world.view(id).state, State::Approved);
    }
}

/// Without `NotificationBeforeClearance`, a shard accepts one person's clearance without any
/// notification. The leader therefore checks such a statement first, and does not propose it.
#[test]
fn the_leader_rejects_a_clearance_by_a_single_person() {
    for version in 1..=CommandVersion::NEWEST.0 {
        let (mut world, id) = triaged(TicketPriority::Routine);
        world.adopt_version(CommandVersion(version));
        world.assess_all(id, Says::HoldForAuthority);

        let refused = |world: &World, by: &str| {
            let statement = world.case_statement(id, by, Stated::EnforcingCleared);
            query::refused_clearance(&world.store, &statement, world.now).unwrap()
        };
        let unasked = Some(CaseRejection::NotNotified.into());
        assert_eq!(refused(&world, "intake-2"), unasked, "version {version}");

        let own = Some(CaseRejection::OwnRequest(name("intake-1")).into());
        assert_eq!(refused(&world, "intake-1"), own);

        let mut taken = world.clone();
        let outcome = taken.vouch(id, "intake-2", Stated::EnforcingCleared);
        let is_logged = is_taken(&outcome);
        let is_checked = Feature::NotificationBeforeClearance.is_in(CommandVersion(version));
        assert_eq!(is_logged, !is_checked, "version {version}: {outcome:?}");

        // A statement that is already logged passes the check, so that a retry gets the same answer
        // as before.
        let again = refused(&taken, "intake-2");
        assert_eq!(again, unasked.filter(|_| !is_logged), "version {version}");

        world.stated(id, "intake-2", Stated::Notified);
        let same = Some(CaseRejection::SamePerson(name("intake-2")).into());
        assert_eq!(refused(&world, "intake-2"), same);
        assert_eq!(refused(&world, "intake-3"), None);

        let objection = world.case_statement(id, "intake-2", Stated::EnforcingObjected);
        let objected = query::refused_clearance(&world.store, &objection, world.now);
        assert_eq!(
            objected.unwrap(),
            None,
            "an objection is one person's to hand on"
        );
    }
}

fn is_taken(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::StateChanged { .. })
}

/// A notification or answer stated by a person whom the approvers distrust changes nothing. The
/// request keeps waiting, another person can state the same, and the time to object ends by itself
/// once a trusted notification has started it.
#[test]
fn a_request_keeps_waiting_after_a_distrusted_notification() {
    let window = Duration::from_secs(u64::from(TERMS.window_s) + 10);
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.adopt();

    let waits = |world: &mut World, awaited: Awaited| {
        world.assess_all(id, Says::HoldForAuthority);
        let view = world.view(id);
        assert_eq!(
            (view.state, view.awaited),
            (State::HeldForAuthority, vec![awaited])
        );
    };
    waits(&mut world, Awaited::Notification);
    world.stated(id, "intake-2", Stated::Notified);

    let first = world.now.plus(window);
    let answer = world.vouch(id, "intake-3", Stated::EnforcingCleared);
    assert!(is_taken(&answer), "{answer:?}");
    assert_eq!(world.view(id).state, State::Triage, "the members look");

    waits(&mut world, Awaited::EnforcingAuthority(first));

    world.wait(600);
    world.stated(id, "panel-1", Stated::Notified);
    let second = world.now.plus(window);
    waits(&mut world, Awaited::EnforcingAuthority(first));

    // The same person cannot prolong the wait by repeating the notification.
    world.wait(600);
    let again = world.say(id, "panel-1", Stated::Notified);
    assert_matches!(again, Outcome::Rejected(_));

    for (over, awaited) in [
        (first, Awaited::EnforcingAuthority(second)),
        (second, Awaited::Notification),
    ] {
        world.now = over;
        world.by("vault-1", CommandBody::PassTime);
        assert_eq!(world.view(id).state, State::Triage, "the members look");
        waits(&mut world, awaited);
    }

    // An objection is still accepted, because the distrusted person may really have notified the
    // authority.
    let state = world
        .clone()
        .stated(id, "intake-3", Stated::EnforcingObjected);
    assert_eq!(state, State::Refused);

    world.stated(id, "panel-2", Stated::Notified);
    let answer = world.vouch(id, "panel-3", Stated::EnforcingCleared);
    assert!(is_taken(&answer), "{answer:?}");

    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::InReview);
}

/// If the approvers distrust one of the two people who stated a clearance, the vaults treat the
/// approved request as cleared while the approvers hold it back. With `RepeatedStatements`, a third
/// person can still state the clearance.
#[test]
fn a_clearance_can_be_restated_after_approval() {
    let feature = Feature::RepeatedStatements;
    for (version, is_open) in [(version_before(feature), false), (feature.version(), true)] {
        let (mut world, id) = triaged(TicketPriority::Routine);
        world.seat_panel();
        world.adopt_version(version);
        assessed(&mut world, id, EUROPEAN, 2);
        world.approve(id);

        for by in ["intake-2", "panel-1"] {
            let answer = world.vouch(id, by, Stated::EnforcingCleared);
            assert!(is_taken(&answer), "{answer:?}");
        }

        assert_eq!(world.view(id).state, State::Approved);
        let answer = world.vouch(id, "intake-3", Stated::EnforcingCleared);
        assert_eq!(is_taken(&answer), is_open, "version {version}: {answer:?}");

        world.disclose(id);
        let late = world.vouch(id, "panel-2", Stated::EnforcingCleared);
        assert!(!is_taken(&late), "nothing waits any more: {late:?}");
    }
}
