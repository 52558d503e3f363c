//! Tests requests that were still open at an upgrade. The new build must be able to finish them
//! from any state in which a released build left them.

use bailiwick_envelope::approval::Decision;
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_shard::{CommandBody, MemberRefusal};
use bailiwick_types::{RequestId, RequestState as State, Role};

use crate::compat::FIRST_RELEASE;
use crate::orders::*;
use crate::world::*;

/// Builds a request as the released build would leave it in `state`, halfway to the next state.
fn left(state: State) -> (World, RequestId) {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    world.adopt_version(FIRST_RELEASE);
    world.by("vault-1", CommandBody::OpenReportPeriod);

    let is_approved = !state.is_pending();
    if is_approved {
        world.assess_all(id, Says::Review);
        world.approve(id);
    }

    match state {
        State::Triage => {
            world.assess(id, Role::Workflow, 1, Says::Review);
        }
        State::Incomplete => world.assess_all(id, Says::Incomplete { rule: 9 }),
        State::HeldForAuthority => {
            world.assess_all(id, Says::HoldForAuthority);
            world.stated(id, "intake-2", Stated::Notified);
        }
        State::Escalated => {
            world.assess_all(id, Says::Escalate { rule: 12 });
            world.panel(id, 1, Decision::Approve);
        }
        State::InReview => {
            world.assess_all(id, Says::Review);
            world.decide(id, Role::Workflow, 1, Decision::Approve);
        }
        State::Releasing => {
            world.release(id, Role::Workflow, 1);
        }
        State::Failed => [1, 2]
            .into_iter()
            .for_each(|number| refuse(&mut world, id, number)),
        State::Disclosed => world.disclose(id),
        State::Delivered => {
            world.disclose(id);
            deliver(&mut world, id);
        }
        _ => {}
    }

    assert_eq!(world.view(id).state, state, "as the release leaves it");
    (world, id)
}

/// Has an approver refuse to release an approved request.
fn refuse(world: &mut World, request: RequestId, number: u8) {
    let role = Role::LegalReview;
    let slot = slot(number);
    let refusal = MemberRefusal {
        request,
        role,
        slot,
        reason: "its register lacks the authority".to_owned(),
    };
    let signature = Some(refusal.sign(&identity(role, slot)));
    world.by("member", CommandBody::RefuseRelease { refusal, signature });
}

fn deliver(world: &mut World, request: RequestId) {
    let count = 1;
    world.by("desk", CommandBody::RecordDelivery { request, count });
}

/// Takes the next step for the party that the request is waiting for.
fn go_on(world: &mut World, id: RequestId) {
    match world.view(id).state {
        State::Triage | State::Incomplete => world.assess_all(id, Says::Review),
        State::HeldForAuthority => {
            world.vouch(id, "intake-3", Stated::EnforcingCleared);
        }
        State::Escalated => {
            world.panel(id, 2, Decision::Approve);
        }
        State::InReview => world.approve(id),
        State::Approved | State::Releasing | State::Failed => world.disclose(id),
        State::Disclosed => deliver(world, id),
        State::Delivered => {
            world.stated(id, "intake-2", Stated::NoticeSettled);
        }
        other => panic!("nothing leads out of {other}"),
    }
}

#[test]
fn every_request_that_a_release_left_open_goes_on_to_its_end() {
    let told = [State::Disclosed, State::Delivered];
    for state in State::OPEN.into_iter().chain(told) {
        let (mut world, id) = left(state);
        world.adopt();
        let mut seen = Vec::new();
        while world.view(id).state != State::Closed {
            let view = world.view(id);
            assert!(!view.awaited.is_empty(), "{state}: nobody has to act");
            assert!(!seen.contains(&view.state), "{state}: {seen:?}");
            seen.push(view.state);
            go_on(&mut world, id);
        }
        assert_eq!(seen.first(), Some(&state), "nobody begins anew");
    }
}
