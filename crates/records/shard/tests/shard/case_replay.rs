//! Tests cases with random sequences of commands. No request is approved without both quorums,
//! every change of state is allowed by `bailiwick_policy::lifecycle`, a rejected command changes
//! nothing, and replicas agree.

use std::collections::BTreeSet;
use std::sync::Mutex;

use bailiwick_envelope::approval::{Approval, Decision, RefusalCode};
use bailiwick_envelope::assessment::AssessedDisposition as Says;
use bailiwick_envelope::case::RequestView;
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_policy::lifecycle::{Event, next_state};
use bailiwick_shard::{CommandBody, Entry, Outcome};
use bailiwick_types::store::MemoryStore;
use bailiwick_types::{Digest, RequestId, RequestState, Role};
use proptest::prelude::*;

use crate::backups::check_backup;
use crate::orders::*;
use crate::replay::{dump, restore, run};
use crate::world::*;

/// Returns whether the two states are equal, or a single event can lead from `from` to `to`.
fn may_become(from: RequestState, to: RequestState) -> bool {
    let mut events = Event::ALL.iter();
    from == to || events.any(|event| next_state(from, *event) == Some(to))
}

fn disposition(a: u8) -> Says {
    match a % 16 {
        0 => Says::Refuse {
            rule: 2,
            code: RefusalCode::Authenticity,
        },
        1 | 2 => Says::Incomplete { rule: 9 },
        3 | 4 => Says::HoldForAuthority,
        5 | 6 => Says::Escalate { rule: 12 },
        _ => Says::Review,
    }
}

fn stated(world: &World, id: RequestId, a: u8) -> Stated {
    let contact = Digest([4; 32]);
    match a % 12 {
        0 | 1 => Stated::Notified,
        2 | 3 => Stated::EnforcingCleared,
        4 => Stated::EnforcingObjected,
        5 => Stated::Withdrawn,
        6 => Stated::Annulled,
        7 | 8 => Stated::NoticeSettled,
        9 => {
            let order = world.view(id).case.expect("a ticket").ticket.order;
            validated(order, &edge_key("judge"))
        }
        _ => Stated::CalledBack {
            contact,
            confirmed: a > 128,
        },
    }
}

/// Applies one command about one of the `requests`, chosen by three random bytes.
fn step(world: &mut World, requests: &mut Vec<RequestId>, (kind, a, b): (u8, u8, u8)) {
    let id = requests[usize::from(a) % requests.len()];
    let role = Role::ALL[usize::from(b & 1)];
    let number = 1 + (b >> 1) % 3;

    let decision = if a > 230 {
        Decision::Refuse(RefusalCode::Overbroad)
    } else {
        Decision::Approve
    };

    match kind {
        0..=5 => {
            let assessment = world.assessment(id, role, number, disposition(a ^ b));
            let turn = world.turn(id).saturating_sub(u32::from(a > 240));
            world.by("member", CommandBody::Assess { assessment, turn });
        }
        6..=8 => {
            let by = format!("intake-{number}");
            let what = stated(world, id, b);
            match a % 2 {
                0 => world.say(id, &by, what),
                _ => world.vouch(id, &by, what),
            };
        }
        9..=11 => {
            world.decide(id, role, number, decision);
        }
        // This approval signs the first request's selection, which may be void after a correction.
        12 => {
            let mut statement = world.statement(id, role, number);
            statement.selection = world.view(requests[0]).selection.id();
            let approval = Approval::sign(statement, &reviewer(role, slot(number)));
            world.by(&format!("person-{role}-{number}"), decide(approval));
        }
        13 | 14 => {
            let decision = Box::new(world.panel_decision(id, number, decision));
            let by = format!("panel-{number}");
            world.by(&by, CommandBody::DecidePanel { decision });
        }
        15 | 16 => {
            world.release(id, role, number);
        }
        17 => {
            let request = id;
            let count = 1;
            world.by("desk", CommandBody::RecordDelivery { request, count });
        }
        18 => world.pass(u64::from(a % 8)),
        20.. => go_on(world, requests, role, number),
        _ => {
            let mut request = world.view(id).request;
            request.generation += u32::from(a % 2);
            request.salt = [a; 32];

            let order = world.order_of(request, Some(ticket(TicketPriority::Emergency)));
            let order = Box::new(order);
            let entry = if order.request.generation > 1 {
                Entry::Correction(order)
            } else {
                Entry::Order(order)
            };

            let outcome = world.by("intake-1", CommandBody::Enter(entry));
            if let Outcome::RequestLogged { request, .. } = outcome
                && !requests.contains(&request)
            {
                requests.push(request);
            }
        }
    }
}

/// Takes the next step towards disclosure for the latest open request, with no party objecting.
fn go_on(world: &mut World, requests: &[RequestId], role: Role, number: u8) {
    let is_open = |id: &RequestId| world.view(*id).state.is_open();
    let Some(id) = requests.iter().rev().copied().find(is_open) else {
        return;
    };

    match world.view(id).state {
        RequestState::Triage | RequestState::Incomplete | RequestState::HeldForAuthority => {
            let assessment = world.assessment(id, role, number, Says::Review);
            let turn = world.turn(id);
            world.by("member", CommandBody::Assess { assessment, turn });
        }
        RequestState::Escalated => {
            let decision = Box::new(world.panel_decision(id, number, Decision::Approve));
            let by = format!("panel-{number}");
            world.by(&by, CommandBody::DecidePanel { decision });
        }
        RequestState::InReview => {
            world.decide(id, role, number, Decision::Approve);
        }
        _ => {
            world.release(id, role, number);
        }
    }
}

/// Asserts that an approved request has all required assessments and decisions, using only those
/// logged for this generation.
fn check_approval(view: &RequestView) {
    let case = view.case.as_ref().expect("a ticket");
    let selection = view.selection.id();
    assert!(
        view.decisions
            .iter()
            .all(|known| known.statement.selection == selection)
    );

    for role in Role::ALL {
        let persons: BTreeSet<_> = view
            .decisions
            .iter()
            .filter(|known| {
                let statement = &known.statement;
                (statement.role, statement.decision) == (role, Decision::Approve)
            })
            .map(|known| known.reviewer)
            .collect();
        assert!(persons.len() >= 2, "{role}: {persons:?}");

        let goes_on = case
            .assessments
            .iter()
            .filter(|a| a.role == role)
            .filter(|a| {
                !matches!(
                    a.disposition,
                    Says::Refuse { .. } | Says::Incomplete { .. } | Says::HoldForAuthority
                )
            });
        assert!(goes_on.count() >= 2, "{role}: {:?}", case.assessments);
    }

    let asks = |a: &Says| matches!(a, Says::Escalate { .. });
    if case.assessments.iter().any(|a| asks(&a.disposition)) {
        let agreed = case
            .panel
            .iter()
            .filter(|d| d.decision == Decision::Approve)
            .count();
        assert!(agreed >= 2, "a third quorum where a member asks for it");
    }
}

/// The request states that any run has reached.
static SEEN: Mutex<BTreeSet<RequestState>> = Mutex::new(BTreeSet::new());

/// Half of the random steps advance the request, so that some runs reach approval and disclosure.
/// Otherwise the invariants would hardly be tested.
#[test]
fn invariants_hold_over_random_events() {
    random_events();
    let seen = SEEN.lock().expect("no run failed");
    let expected = [RequestState::Approved, RequestState::Disclosed];
    assert!(
        expected.iter().all(|state| seen.contains(state)),
        "{seen:?}"
    );
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, failure_persistence: None, ..ProptestConfig::default() })]

    fn random_events(
        steps in proptest::collection::vec((0..40u8, any::<u8>(), any::<u8>()), 1..70),
        cut in any::<proptest::sample::Index>(),
    ) {
        let (mut world, first) = triaged(TicketPriority::Emergency);
        world.seat_panel();
        // Half of the runs begin in review, so that they get further.
        if steps[0].1 % 2 == 0 {
            world.assess_all(first, Says::Review);
        }
        let mut requests = vec![first];
        for next in steps {
            let before = (dump(&world.store), world.history.len());
            let seen: Vec<_> = requests.iter().map(|id| (*id, world.view(*id))).collect();
            step(&mut world, &mut requests, next);
            if let Some((stamp, command)) = world.history.get(before.1) {
                let mut again = restore(&before.0);
                let outcome = bailiwick_shard::apply(&mut again, *stamp, command).unwrap();
                let outcome = Outcome::from_bytes(&outcome).unwrap();
                if matches!(outcome, Outcome::Rejected(_)) {
                    prop_assert_eq!(&dump(&again), &before.0, "{:?}", next);
                }
            }
            for (id, was) in seen {
                let is = world.view(id);
                let from = was.state;
                let to = is.state;
                SEEN.lock().expect("no run failed").insert(to);
                prop_assert!(may_become(from, to), "{} {} by {:?}", from, to, next);
                if to == RequestState::Approved && from != to {
                    check_approval(&is);
                }
            }
        }
        let mut full = MemoryStore::default();
        let outcomes = run(&mut full, &world.history);
        prop_assert_eq!(dump(&full), dump(&world.store));
        let cut = cut.index(world.history.len());
        let mut half = MemoryStore::default();
        run(&mut half, &world.history[..cut]);
        let mut half = restore(&dump(&half));
        let tail = run(&mut half, &world.history[cut..]);
        prop_assert_eq!(dump(&half), dump(&full));
        prop_assert_eq!(&tail[..], &outcomes[cut..]);
        check_backup(&full);
    }
}
