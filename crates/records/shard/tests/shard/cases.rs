//! Tests how a request's state follows from its order: the approvers' copies and assessments,
//! people's statements, the rights panel and the timers.

use std::assert_matches;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::assessment::{AssessedDisposition as Says, Assessment, ReviewQuorum};
use bailiwick_envelope::case::Awaited;
use bailiwick_envelope::leaf::{LeafContent, LeafKind};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::emergency::paper_validation;
use bailiwick_policy::register::contact_digest;
use bailiwick_policy::vocabulary::IssuerKind;
use bailiwick_shard::rejection::{CaseRejection, DecisionRejection, RequestRejection};
use bailiwick_shard::{CommandBody, Entry, Feature, Outcome, Rejection, query};
use bailiwick_types::{Digest, RequestId, RequestState as State, Role};

use crate::compat::version_before;
use crate::orders::*;
use crate::world::*;

fn rejected(outcome: Outcome) -> Rejection {
    match outcome {
        Outcome::Rejected(rejection) => rejection,
        other => panic!("not rejected: {other:?}"),
    }
}

fn illegal(outcome: Outcome, expected: State) {
    match rejected(outcome) {
        Rejection::Case(CaseRejection::State { state, .. }) => assert_eq!(state, expected),
        other => panic!("{other:?}"),
    }
}

fn kinds(world: &World) -> Vec<LeafKind> {
    query::leaves(&world.store, 0, 1000)
        .unwrap()
        .iter()
        .map(|leaf| leaf.content.kind())
        .collect()
}

#[test]
fn a_request_with_a_ticket_is_triaged_and_each_member_reads_its_own_copy() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let view = world.view(id);
    assert_eq!(view.state, State::Triage);
    assert_eq!(view.awaited.len(), 6, "all members: {:?}", view.awaited);

    let last = kinds(&world).split_off(kinds(&world).len() - 3);
    let logged = [LeafKind::Request, LeafKind::Order, LeafKind::Selection];
    assert_eq!(last, logged);

    for (role, slot) in members() {
        let name = member_name(role, slot);
        let order = query::order_for(&world.store, id, role, &name)
            .unwrap()
            .expect("a copy");
        assert_eq!((order.sealed.role, order.sealed.slot), (role, slot));
        let waiting = query::awaiting_assessment(&world.store, role, slot, 9).unwrap();
        assert_eq!(waiting, [(id, 1)]);
    }

    let stranger = query::order_for(&world.store, id, Role::Workflow, &name("vault-1")).unwrap();
    assert_eq!(stranger, None);

    // A quorum of each committee must agree, so one committee alone does not advance the request.
    for number in 1..=3 {
        assert_eq!(
            world.assess(id, Role::Workflow, number, Says::Review),
            State::Triage
        );
    }

    assert_eq!(
        world.assess(id, Role::LegalReview, 3, Says::Review),
        State::Triage
    );
    assert_eq!(
        world.assess(id, Role::LegalReview, 1, Says::Review),
        State::InReview
    );

    let slot = slot(3);
    let waiting = query::awaiting_assessment(&world.store, Role::LegalReview, slot, 9).unwrap();
    assert!(waiting.is_empty(), "who has assessed is not asked");

    world.approve(id);
    assert_eq!(world.view(id).state, State::Approved);

    // After the approval, an approver may still log a refusal with a code, but no other assessment.
    let refuse = Says::Refuse {
        rule: 0,
        code: RefusalCode::Authenticity,
    };
    assert_eq!(
        world.assess(id, Role::LegalReview, 1, refuse),
        State::Approved
    );
    assert_eq!(kinds(&world).last(), Some(&LeafKind::Assessment));

    let assessment = world.assessment(id, Role::Workflow, 1, Says::Escalate { rule: 12 });
    let turn = 1;
    let body = CommandBody::Assess { assessment, turn };
    illegal(world.by("member", body), State::Approved);
}

#[test]
fn without_a_ticket_reviewers_decide_at_once() {
    let mut world = stocked();
    let id = world.enter(1, None, |_| {});
    let view = world.view(id);
    assert_eq!((view.state, view.case), (State::InReview, None));
    let assessment = world.assessment(id, Role::Workflow, 1, Says::Review);
    let body = CommandBody::Assess {
        assessment,
        turn: 1,
    };
    let refused = rejected(world.by("member", body));
    assert_eq!(refused, CaseRejection::NoOrder.into());
    world.approve(id);
    assert_eq!(world.view(id).state, State::Approved);
}

#[test]
fn more_reviewers_are_asked_where_t_members_of_each_role_state_it() {
    let quorum = ReviewQuorum {
        workflow: 3,
        legal_review: 3,
    };
    for (stating, expected) in [(1, State::Approved), (2, State::InReview)] {
        let (mut world, id) = triaged(TicketPriority::Routine);
        for role in Role::ALL {
            for number in 1..=3 {
                let mut assessment = world.assessment(id, role, number, Says::Review);
                if number <= stating {
                    assessment.quorum = quorum;
                }
                let assessment = Assessment::sign(assessment, &identity(role, slot(number)));
                let turn = 1;
                world.by("member", CommandBody::Assess { assessment, turn });
            }
        }

        world.approve(id);
        assert_eq!(world.view(id).state, expected, "{stating} members state it");
        if expected == State::Approved {
            continue;
        }

        let more = [Role::Workflow, Role::LegalReview].map(|role| Awaited::Approvals(role, 1));
        assert_eq!(world.view(id).awaited, more);
        let mut refused = world.clone();

        for role in Role::ALL {
            world.decide(id, role, 3, Decision::Approve);
        }

        assert_eq!(world.view(id).state, State::Approved);

        // If all three reviewers must approve, a single refusal is enough to refuse the request.
        let overbroad = Decision::Refuse(RefusalCode::Overbroad);
        refused.decide(id, Role::Workflow, 3, overbroad);
        assert_eq!(refused.view(id).state, State::Refused);
    }
}

#[test]
fn a_member_says_in_the_log_why_it_answers_no_request_without_an_order() {
    let mut world = stocked();
    let id = world.enter(1, None, |_| {});
    let refuse = Says::Refuse {
        rule: 0,
        code: RefusalCode::Authenticity,
    };

    let said = |world: &World, says| CommandBody::RefuseRequest {
        assessment: world.assessment(id, Role::Workflow, 2, says),
    };
    let early = said(&world, refuse);
    illegal(world.by("member", early), State::InReview);
    world.approve(id);

    let praise = said(&world, Says::Review);
    illegal(world.by("member", praise), State::Approved);
    let mut forged = world.assessment(id, Role::Workflow, 2, refuse);
    forged.slot = slot(1);

    let body = CommandBody::RefuseRequest { assessment: forged };
    let role = Role::Workflow;
    let slot = slot(1);
    let refused = rejected(world.by("member", body));
    assert_eq!(refused, CaseRejection::Member { role, slot }.into());

    let body = said(&world, refuse);
    world.by("member", body);
    assert_eq!(kinds(&world).last(), Some(&LeafKind::Assessment));
    assert_eq!(
        world.view(id).state,
        State::Approved,
        "others may answer it"
    );
}

#[test]
fn copies_that_do_not_reach_every_member_are_refused() {
    let mut world = stocked();
    let order = |world: &World| world.order(1, Some(ticket(TicketPriority::Routine)), 1);
    let copies = Rejection::from(RequestRejection::Copies);
    let mut missing = order(&world);
    missing.documents.pop();

    let mut twice = order(&world);
    twice.documents[1] = twice.documents[0].clone();
    let mut other = order(&world);
    other.documents[5].digest = Digest([1; 32]);

    let mut unknown = order(&world);
    for copy in &mut unknown.documents {
        copy.certificate.0[0] ^= 1;
    }

    let mut none = order(&world);
    none.documents.clear();
    for order in [missing, twice, other, unknown, none] {
        let body = CommandBody::Enter(Entry::Order(Box::new(order)));
        assert_eq!(rejected(world.by("intake-1", body)), copies);
    }

    let mut foreign = order(&world);
    foreign.ticket.as_mut().unwrap().authority = name("another");
    let body = CommandBody::Enter(Entry::Order(Box::new(foreign)));
    let refused = rejected(world.by("intake-1", body));
    assert_eq!(refused, RequestRejection::Ticket.into());
}

#[test]
fn refusals_end_a_request_when_one_role_cannot_agree_any_more() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let refuse = Says::Refuse {
        rule: 2,
        code: RefusalCode::Authenticity,
    };
    assert_eq!(
        world.assess(id, Role::LegalReview, 1, refuse),
        State::Triage
    );
    assert_eq!(
        world.assess(id, Role::LegalReview, 2, refuse),
        State::Refused
    );

    let view = world.view(id);
    assert_eq!(view.refusal, Some(RefusalCode::Authenticity));
    assert_eq!(kinds(&world).last(), Some(&LeafKind::Refusal));
    assert!(view.awaited.is_empty());
    illegal(world.say(id, "intake-2", Stated::Withdrawn), State::Refused);
}

#[test]
fn an_incomplete_order_is_corrected_by_the_next_generation_or_lapses() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let misses = Says::Incomplete { rule: 9 };
    world.assess_all(id, misses);

    let view = world.view(id);
    assert_eq!(view.state, State::Incomplete);
    let due = world
        .now
        .plus(Duration::from_secs(TERMS.correct_within_s.into()));
    assert_eq!(view.awaited, [Awaited::Correction(due)]);

    let mut uncorrected = world.clone();
    let corrected = world.enter(1, Some(ticket(TicketPriority::Routine)), |request| {
        request.generation = 2;
        request.salt = [99; 32];
    });
    assert_eq!(world.view(id).state, State::Recalled);
    assert_eq!(world.view(corrected).state, State::Triage);

    uncorrected.now = due;
    assert_eq!(uncorrected.view(id).state, State::Lapsed, "by time alone");
    assert_eq!(query::next_timer(&uncorrected.store).unwrap(), Some(due));

    uncorrected.by("vault-1", CommandBody::PassTime);
    assert_eq!(kinds(&uncorrected).last(), Some(&LeafKind::Recall));
    assert_eq!(query::next_timer(&uncorrected.store).unwrap(), None);
}

#[test]
fn the_enforcing_authority_clears_objects_or_lets_its_window_pass() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.assess_all(id, Says::HoldForAuthority);
    assert_eq!(world.view(id).state, State::HeldForAuthority);
    assert_eq!(world.view(id).awaited, [Awaited::Notification]);

    world.stated(id, "intake-2", Stated::Notified);
    let until = world.now.plus(Duration::from_secs(TERMS.window_s.into()));
    let mut objected = world.clone();
    let mut passed = world.clone();

    // The approvers must assess again, because a later rule may still require the rights panel.
    let state = world.stated(id, "intake-2", Stated::EnforcingCleared);
    assert_eq!(state, State::Triage);

    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::InReview);

    let state = objected.stated(id, "intake-2", Stated::EnforcingObjected);
    assert_eq!(state, State::Refused);
    let code = Some(RefusalCode::EnforcingAuthority);
    assert_eq!(objected.view(id).refusal, code);

    passed.now = until;
    passed.by("vault-1", CommandBody::PassTime);
    assert_eq!(
        passed.view(id).state,
        State::HeldForAuthority,
        "on no clock yet"
    );

    passed.wait(10);
    passed.by("vault-1", CommandBody::PassTime);
    assert_eq!(passed.view(id).state, State::Triage);

    let waiting = query::awaiting_assessment(&passed.store, Role::Workflow, slot(1), 9).unwrap();
    assert_eq!(waiting, [(id, 3)]);
}

/// The person who entered a request, or notified the enforcing authority, may not also state that
/// authority's consent. If the approvers distrust a consent because its author is not in their
/// trust files, another person can still state it.
#[test]
fn a_distrusted_clearance_can_be_stated_by_another_person() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.assess_all(id, Says::HoldForAuthority);
    world.stated(id, "intake-2", Stated::Notified);

    let cleared = |world: &mut World, by: &str| world.vouch(id, by, Stated::EnforcingCleared);
    for (by, expected) in [
        ("intake-1", CaseRejection::OwnRequest(name("intake-1"))),
        ("intake-2", CaseRejection::SamePerson(name("intake-2"))),
    ] {
        assert_eq!(rejected(cleared(&mut world, by)), expected.into());
    }

    assert_eq!(world.view(id).state, State::HeldForAuthority);

    for (by, believed) in [("intake-3", false), ("panel-1", true)] {
        let outcome = cleared(&mut world, by);
        assert_matches!(outcome, Outcome::StateChanged { .. });
        assert_eq!(world.view(id).state, State::Triage, "the members look");

        let (says, state) = if believed {
            (Says::Review, State::InReview)
        } else {
            (Says::HoldForAuthority, State::Triage)
        };
        world.assess_all(id, says);
        assert_eq!(world.view(id).state, state);
    }
}

#[test]
fn one_member_asks_for_the_panel_whose_quorum_sends_the_request_back() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::InReview);

    let speech = Says::Escalate { rule: 12 };
    assert_eq!(
        world.assess(id, Role::Workflow, 3, speech),
        State::Escalated
    );

    let late = rejected(world.decide(id, Role::Workflow, 1, Decision::Approve));
    let state = State::Escalated;
    assert_eq!(late, DecisionRejection::NotInReview { state }.into());

    let mut refused = world.clone();

    assert_eq!(world.panel(id, 1, Decision::Approve), State::Escalated);
    assert_eq!(world.view(id).awaited, [Awaited::Panel(1)]);
    assert_eq!(world.panel(id, 3, Decision::Approve), State::InReview);

    // The panel never approves a request, and a person who decided on the panel cannot also decide
    // as a reviewer.
    let statement = world.statement(id, Role::Workflow, 1);
    let approval =
        bailiwick_envelope::approval::Approval::sign(statement, &reviewer(Role::Workflow, slot(1)));
    let twice = rejected(world.by("panel-1", decide(approval)));
    assert_eq!(
        twice,
        DecisionRejection::PanelPerson(name("panel-1")).into()
    );

    world.approve(id);
    assert_eq!(world.view(id).state, State::Approved);

    let political = Decision::Refuse(RefusalCode::PoliticalOffence);
    assert_eq!(refused.panel(id, 1, political), State::Escalated);
    assert_eq!(refused.panel(id, 2, political), State::Refused);

    let code = Some(RefusalCode::PoliticalOffence);
    assert_eq!(refused.view(id).refusal, code);
}

#[test]
fn a_reviewers_first_objection_goes_to_the_panel() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.assess_all(id, Says::Review);
    let refuse = Decision::Refuse(RefusalCode::Overbroad);
    world.decide(id, Role::LegalReview, 3, refuse);
    assert_eq!(world.view(id).state, State::Escalated);
    for seat in 1..=2 {
        world.panel(id, seat, Decision::Approve);
    }
    assert_eq!(world.view(id).state, State::InReview);
    world.approve(id);
    assert_eq!(world.view(id).state, State::Approved);
}

#[test]
fn a_validation_on_paper_takes_two_people_and_the_registered_contact() {
    const REGISTERED: &str = "+33 1 99 00 12 34";
    let order = ticket(TicketPriority::Emergency).order;
    let on_paper = |authority: &str, order: Digest, contact: &str| {
        let validation = paper_validation(name(authority), order, contact_digest(contact));
        Stated::Validated(Box::new(validation))
    };
    let genuine = || on_paper("judge", order, REGISTERED);

    let disclosed = |is_signed: bool, is_upgraded: bool| {
        let mut world =
            stocked_among(&[("judge", IssuerKind::Judge), ("police", IssuerKind::Police)]);
        if is_upgraded {
            world.adopt();
        }

        let mut ticket = ticket(TicketPriority::Emergency);
        ticket.signature = ticket.signature.filter(|_| is_signed);
        let id = world.enter(1, Some(ticket), |_| {});
        world.assess_all(id, Says::Review);
        world.approve(id);
        world.disclose(id);
        (world, id)
    };

    for (is_signed, is_upgraded, stated) in [
        (true, true, genuine()),
        (false, false, genuine()),
        (false, true, on_paper("judge", order, "+33 1 99 00 66 66")),
        (false, true, on_paper("judge", Digest([1; 32]), REGISTERED)),
        (false, true, on_paper("unregistered", order, REGISTERED)),
    ] {
        let (mut world, id) = disclosed(is_signed, is_upgraded);
        let refused = rejected(world.vouch(id, "intake-2", stated));
        assert_eq!(refused, CaseRejection::Validation.into());
    }

    let (mut world, id) = disclosed(false, true);
    let refused = rejected(world.vouch(id, "intake-2", on_paper("police", order, REGISTERED)));
    assert_eq!(refused, CaseRejection::Validator(name("police")).into());

    world.stated(id, "intake-2", genuine());
    world.wait(1);
    illegal(world.say(id, "intake-2", genuine()), State::Disclosed);

    let mut alone = world.clone();
    let mut signed = world.clone();
    signed.stated(id, "intake-2", validated(order, &edge_key("judge")));
    world.stated(id, "intake-3", genuine());

    for (world, state) in [
        (&mut alone, State::Recalled),
        (&mut signed, State::Disclosed),
        (&mut world, State::Disclosed),
    ] {
        world.wait(URGENT.validate_within_s.into());
        assert_eq!(world.view(id).state, state);
    }
}

#[test]
fn an_emergency_is_validated_afterwards_or_recalled() {
    let (mut world, id) = triaged(TicketPriority::Emergency);
    let order = world.view(id).case.unwrap().ticket.order;
    let own = rejected(world.say(id, "intake-1", called_back()));
    assert_eq!(own, CaseRejection::OwnRequest(name("intake-1")).into());

    world.stated(id, "intake-2", called_back());
    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);
    assert_eq!(world.view(id).state, State::Disclosed);

    let due = START_OF_CASE.plus(Duration::from_secs(URGENT.validate_within_s.into()));
    let awaited = [Awaited::Recipient, Awaited::Validation(due)];
    assert_eq!(world.view(id).awaited, awaited);

    let mut missed = world.clone();

    let validation = |order| validated(order, &edge_key("judge"));

    // One validation is for another order, and the other is signed by an unregistered key.
    let other = validation(Digest([1; 32]));
    let forged = validated(order, &edge_key("mallory"));
    for wrong in [other, forged] {
        let refused = rejected(world.say(id, "intake-2", wrong));
        assert_eq!(refused, CaseRejection::Validation.into());
    }

    world.stated(id, "intake-2", validation(order));
    world.now = due;
    assert_eq!(world.view(id).state, State::Disclosed);

    illegal(
        world.say(id, "intake-3", validation(order)),
        State::Disclosed,
    );

    missed.now = due;
    assert_eq!(missed.view(id).state, State::Recalled);
    missed.by("vault-1", CommandBody::PassTime);

    let last = query::leaves(&missed.store, 0, 1000)
        .unwrap()
        .pop()
        .map(|leaf| leaf.content);
    let reason = "not validated in time".to_owned();
    let request = id;
    let by = name("vault-1");
    assert_eq!(
        last,
        Some(LeafContent::Recall {
            request,
            reason,
            by
        })
    );
}

/// An emergency request does not wait for the enforcing authority. That authority is notified, and
/// may object for some hours.
#[test]
fn the_enforcing_authority_objects_to_an_emergency_in_time_or_never() {
    let (mut world, id) = triaged(TicketPriority::Emergency);
    world.assess_all(id, Says::Review);
    let objection = || Stated::EnforcingObjected;
    illegal(world.say(id, "intake-2", objection()), State::InReview);
    world.stated(id, "intake-2", Stated::Notified);
    let mut refused = world.clone();
    assert_eq!(refused.stated(id, "intake-2", objection()), State::Refused);

    world.approve(id);
    world.disclose(id);
    let mut late = world.clone();
    late.wait(URGENT.objection_s.into());
    let rejection = rejected(late.say(id, "intake-2", objection()));
    assert_eq!(rejection, CaseRejection::ObjectionLate.into());
    assert_eq!(world.stated(id, "intake-2", objection()), State::Recalled);
}

/// An emergency order cannot be validated by an authority of the issuer's own kind, or by the
/// police. Otherwise a colleague could stop the timer that recalls it.
#[test]
fn colleagues_and_police_validate_no_emergency() {
    let mut world = stocked_among(&[
        ("judge", IssuerKind::Judge),
        ("parquet-paris", IssuerKind::Prosecutor),
        ("parquet-lyon", IssuerKind::Prosecutor),
        ("police-lyon", IssuerKind::Police),
    ]);
    let id = world.enter(1, Some(ticket(TicketPriority::Emergency)), |_| {});
    let order = world.view(id).case.unwrap().ticket.order;
    let by = |authority| validated_by(authority, order, &edge_key(authority));

    for colleague in ["parquet-lyon", "police-lyon"] {
        let refused = rejected(world.vouch(id, "intake-2", by(colleague)));
        assert_eq!(refused, CaseRejection::Validator(name(colleague)).into());
    }

    let outcome = world.vouch(id, "intake-2", by("judge"));
    assert_matches!(outcome, Outcome::StateChanged { .. });
}

/// The approvers' policies may require a judge although another authority validated first. Both
/// validations are logged, each only once.
#[test]
fn several_authorities_can_validate_one_order() {
    let mut world = stocked_among(&[
        ("parquet-paris", IssuerKind::Prosecutor),
        ("tribunal-paris", IssuerKind::InvestigatingJudge),
        ("court-paris", IssuerKind::Judge),
    ]);
    let id = world.enter(1, Some(ticket(TicketPriority::Emergency)), |_| {});
    let order = world.view(id).case.unwrap().ticket.order;
    let by = |authority| validated_by(authority, order, &edge_key(authority));
    let [first, second] = ["tribunal-paris", "court-paris"].map(by);

    world.adopt();
    for validation in [first.clone(), second] {
        let outcome = world.vouch(id, "intake-2", validation);
        assert_matches!(outcome, Outcome::StateChanged { .. });
    }

    illegal(world.vouch(id, "intake-3", first), State::Triage);
}

/// The request lapses as soon as the approvers' late assessments show that its validation was due
/// hours ago. A later correction must not change that state.
#[test]
fn a_lapsed_request_is_not_superseded_by_a_correction() {
    let (mut world, id) = triaged(TicketPriority::Emergency);
    world.wait(13 * 3600);
    world.assess_all(id, Says::Review);
    assert_eq!(world.view(id).state, State::Lapsed);
    world.enter(1, Some(ticket(TicketPriority::Emergency)), |request| {
        request.generation = 2;
    });
    assert_eq!(world.view(id).state, State::Lapsed);
}

#[test]
fn notice_closes_annulment_recalls_and_withdrawal_ends_before_disclosure() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    illegal(
        world.say(id, "intake-2", Stated::NoticeSettled),
        State::Triage,
    );
    illegal(world.say(id, "intake-2", Stated::Annulled), State::Triage);

    let mut withdrawn = world.clone();
    let state = withdrawn.stated(id, "intake-2", Stated::Withdrawn);
    assert_eq!(state, State::Withdrawn);
    assert_eq!(kinds(&withdrawn).last(), Some(&LeafKind::Recall));

    illegal(
        withdrawn.say(id, "intake-3", Stated::Withdrawn),
        State::Withdrawn,
    );

    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);
    illegal(
        world.say(id, "intake-2", Stated::Withdrawn),
        State::Disclosed,
    );

    let body = CommandBody::RecordDelivery {
        request: id,
        count: 1,
    };
    world.by("desk", body);
    assert_eq!(world.view(id).awaited[0], Awaited::Notice);

    let state = world.stated(id, "intake-2", Stated::NoticeSettled);
    assert_eq!(state, State::Closed);
    let state = world.stated(id, "intake-3", Stated::Annulled);
    assert_eq!(state, State::Recalled);
}

#[test]
fn a_late_withdrawal_is_logged_alike_with_and_without_records() {
    let (mut disclosed, with_records) = triaged(TicketPriority::Routine);
    disclosed.assess_all(with_records, Says::Review);
    disclosed.approve(with_records);
    disclosed.disclose(with_records);

    let mut delivered = disclosed.clone();
    let delivery = CommandBody::RecordDelivery {
        request: with_records,
        count: 1,
    };
    delivered.by("desk", delivery);

    let mut denied = stocked();
    let empty = denied.enter(9, Some(ticket(TicketPriority::Routine)), |_| {});

    for (mut world, id, before, after) in [
        (delivered, with_records, State::Delivered, State::Delivered),
        (denied, empty, State::NoData, State::NoData),
        (disclosed, with_records, State::Disclosed, State::Recalled),
    ] {
        // The command version of 1.6.0 rejects the statement, and so must a replay of its log.
        world.adopt_version(version_before(Feature::LateWithdrawals));
        illegal(world.say(id, "intake-2", Stated::Withdrawn), before);
        world.adopt();

        let stranger = rejected(world.say(id, "stranger", Stated::Withdrawn));
        assert_eq!(stranger, CaseRejection::Person(name("stranger")).into());

        let earlier_leaves = kinds(&world).len();
        for by in ["intake-2", "intake-3"] {
            assert_eq!(world.stated(id, by, Stated::Withdrawn), after);
        }

        let mut expected = vec![LeafKind::Statement];
        if after == State::Recalled {
            expected.push(LeafKind::Recall);
        }
        assert_eq!(kinds(&world)[earlier_leaves..], expected, "{before}");
    }
}

#[test]
fn outsiders_statements_and_stale_assessments_are_rejected() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let stranger = rejected(world.say(id, "stranger", Stated::Withdrawn));
    assert_eq!(stranger, CaseRejection::Person(name("stranger")).into());

    let statement = world.case_statement(id, "intake-2", Stated::Withdrawn);
    let statement = Box::new(statement);
    let relayed = rejected(world.by("intake-1", CommandBody::StateCase { statement }));
    assert_eq!(relayed, CaseRejection::Signature(name("intake-1")).into());

    let assessment = world.assessment(id, Role::Workflow, 1, Says::Review);
    let mut other = world.assessment(id, Role::Workflow, 2, Says::Review);
    other.slot = slot(3);

    let role = Role::Workflow;
    let turn = 1;
    let body = CommandBody::Assess {
        assessment: other,
        turn,
    };
    let forged = rejected(world.by("member", body));
    let slot = slot(3);
    assert_eq!(forged, CaseRejection::Member { role, slot }.into());

    world.stated(id, "intake-2", called_back());
    let stale = rejected(world.by("member", CommandBody::Assess { assessment, turn }));
    assert_eq!(stale, CaseRejection::Turn { asked: 2, got: 1 }.into());
}

/// After a call-back, the request waits for the approvers' new assessments, so that the authority
/// is not asked to correct an order that it has just confirmed.
#[test]
fn a_call_is_judged_before_a_correction_is_asked_for() {
    let (mut world, id) = triaged(TicketPriority::Emergency);
    let lacks_call = Says::Incomplete { rule: 21 };
    let asks = |world: &World| {
        let awaited = world.view(id).awaited;
        awaited
            .iter()
            .any(|party| matches!(party, Awaited::Correction(_)))
    };

    world.assess_all(id, lacks_call);
    assert!(asks(&world));
    world.stated(id, "intake-2", called_back());

    let view = world.view(id);
    assert!(!asks(&world), "{:?}", view.awaited);
    assert_matches!(view.awaited[0], Awaited::Assessment(..));

    // The approvers do not accept the call-back.
    world.wait(1);
    world.assess_all(id, lacks_call);
    assert!(asks(&world));
}

/// Approvers with different policies state different terms, so their assessments do not add up to a
/// quorum even if their verdicts match.
#[test]
fn members_that_state_other_terms_do_not_count_together() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    for role in Role::ALL {
        world.assess(id, role, 1, Says::Review);
        let mut unsigned = world.assessment(id, role, 2, Says::Review);
        unsigned.terms.panel = 0;

        let key = identity(role, slot(2));
        let assessment = bailiwick_envelope::assessment::Assessment::sign(unsigned, &key);
        world.by(
            "member",
            CommandBody::Assess {
                assessment,
                turn: 1,
            },
        );
    }

    assert_eq!(world.view(id).state, State::Triage);
    world.assess(id, Role::Workflow, 3, Says::Review);
    assert_eq!(
        world.assess(id, Role::LegalReview, 3, Says::Review),
        State::InReview
    );
    assert_eq!(world.view(id).case.unwrap().terms, Some(TERMS));
}

fn called_back() -> Stated {
    let contact = Digest([4; 32]);
    let confirmed = true;
    Stated::CalledBack { contact, confirmed }
}

/// Resending a statement or an assessment returns the first outcome, and logs no second leaf.
#[test]
fn repeated_statements_and_assessments_are_logged_once() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let first = world.say(id, "intake-2", called_back());
    let leaves = query::log_size(&world.store).unwrap();
    assert_eq!(world.say(id, "intake-2", called_back()), first);

    let assessment = world.assessment(id, Role::Workflow, 1, Says::Review);
    let body = CommandBody::Assess {
        assessment,
        turn: 2,
    };
    let first = world.by("member", body.clone());
    assert_eq!(world.by("member", body), first);
    assert_eq!(query::log_size(&world.store).unwrap(), leaves + 1);

    let unknown = RequestId([7; 32]);
    let assessment = world.assessment(unknown, Role::Workflow, 1, Says::Review);
    let refused = rejected(world.by(
        "member",
        CommandBody::Assess {
            assessment,
            turn: 1,
        },
    ));
    assert_eq!(refused, RequestRejection::Unknown(unknown).into());
}

#[test]
fn only_its_author_signs_the_transcription_of_an_unsigned_order() {
    let mut world = stocked();
    let mut unsigned = ticket(TicketPriority::Routine);
    unsigned.signature = None;

    let id = world.enter(1, Some(unsigned), |_| {});
    let turn = world.turn(id);
    let refused = rejected(world.say(id, "intake-2", Stated::Transcribed));
    assert_eq!(refused, CaseRejection::Person(name("intake-2")).into());

    world.say(id, "intake-1", Stated::Transcribed);
    assert_eq!(world.turn(id), turn + 1, "the members look again");
    let statement = Box::new(world.view(id).case.unwrap().statements.remove(0));
    assert_eq!(CommandBody::StateCase { statement }.version().0, 14);

    let (mut world, id) = triaged(TicketPriority::Routine);
    illegal(
        world.say(id, "intake-1", Stated::Transcribed),
        State::Triage,
    );
}

#[test]
fn a_second_person_compares_an_order_that_found_no_records() {
    let mut world = stocked();
    world.adopt();
    let id = world.enter(9, Some(ticket(TicketPriority::Routine)), |_| {});
    world.assess_all(id, Says::Review);
    world.approve(id);
    world.disclose(id);
    let refused = rejected(world.say(id, "intake-1", Stated::Transcribed));
    assert_eq!(refused, CaseRejection::OwnRequest(name("intake-1")).into());
    world.say(id, "intake-2", Stated::Transcribed);
    let view = world.view(id);
    assert_eq!(view.state, State::NoData);
    assert_eq!(view.case.unwrap().statements[0].by, name("intake-2"));
}
