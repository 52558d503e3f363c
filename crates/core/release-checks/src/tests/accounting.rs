//! Tests that reconciling the approvers' ledgers, the audit log and the recipients' deliveries
//! reports every kind of difference, and raises an alarm for those that show misconduct.

use std::assert_matches;

use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::leaf::{LeafContent, OpenedLeaf};
use bailiwick_envelope::release::ReleaseIntent;
use bailiwick_envelope::roster::Departure;
use bailiwick_envelope::tally::{CaseClass, CaseEvent, CaseEvents, Tally};
use bailiwick_envelope::{Canonical, IdentityKey, Signature, SigningKey};
use bailiwick_types::{Digest, RequestId, Role, SelectionId};

use super::world::{NOON, ORIGIN, World, seat};
use crate::accounting::{
    Accounts, HandedLedger, Imbalance, IssuedParts, Ledger, LedgerError, reconcile,
};
use crate::trust::Seat;

const REQUEST: RequestId = RequestId([1; 32]);
const PARTS: u32 = 5;

fn quorum_seats() -> [Seat; 4] {
    [
        seat(Role::Workflow, 1),
        seat(Role::Workflow, 3),
        seat(Role::LegalReview, 1),
        seat(Role::LegalReview, 2),
    ]
}

fn member(world: &World, seat: Seat) -> &super::world::MemberWorld {
    world
        .members
        .iter()
        .find(|member| member.seat == seat)
        .unwrap()
}

fn unsigned_intent(seat: Seat, request: RequestId) -> ReleaseIntent {
    ReleaseIntent {
        request,
        selection: SelectionId([2; 32]),
        role: seat.role,
        slot: seat.slot,
        count: PARTS,
        recipient: Digest([3; 32]),
        signature: Signature([0; 64]),
    }
}

fn log_release(world: &mut World, seat: Seat, request: RequestId) {
    let key = member(world, seat).keys.signing_key();
    let intent = ReleaseIntent::sign(unsigned_intent(seat, request), key);
    world.log_leaf(LeafContent::Release(intent));
}

fn ledger_entries(world: &World, seat: Seat, issued: &[(RequestId, u32)]) -> Vec<IssuedParts> {
    let mut ledger = Ledger::new(ORIGIN, seat);
    let enter = |(request, parts): &(RequestId, u32)| {
        let entry = ledger
            .next_entry(*request, *parts, &member(world, seat).keys, NOON)
            .unwrap();
        ledger.add_entry(&entry).unwrap();
        entry
    };
    issued.iter().map(enter).collect()
}

fn reconcile_ledgers(world: &World, ledgers: &[(Seat, &[(RequestId, u32)])]) -> Accounts {
    let leaves: Vec<(u64, OpenedLeaf)> = (0..).zip(world.leaves.iter().cloned()).collect();
    let ledgers: Vec<HandedLedger> = ledgers
        .iter()
        .map(|(seat, issued)| match issued {
            [] => HandedLedger {
                member: member(world, *seat).keys.identity(),
                ledger: Ledger::new(ORIGIN, *seat),
            },
            issued => {
                let entries = ledger_entries(world, *seat, issued);
                Ledger::verify_handed_over(&entries, &world.trust)
                    .unwrap()
                    .unwrap()
            }
        })
        .collect();
    reconcile(&leaves, &world.trust, &ledgers, &|_, _| None)
}

/// Returns a world in which both quorums have released one request, and the recipient has opened
/// `records` records.
fn world_after_disclosure(records: u32) -> World {
    let mut world = World::new();
    for seat in quorum_seats() {
        log_release(&mut world, seat, REQUEST);
    }
    let request = REQUEST;
    let count = records;
    world.log_leaf(LeafContent::Delivery { request, count });
    world
}

#[test]
fn honest_books_balance() {
    let world = world_after_disclosure(PARTS);
    let issued = [(REQUEST, PARTS)];
    let ledgers = quorum_seats().map(|seat| (seat, &issued[..]));
    let accounts = reconcile_ledgers(&world, &ledgers);
    assert_eq!(accounts.imbalances, []);
    assert_eq!(accounts.delivered, u64::from(PARTS));
    let sums = accounts
        .members
        .iter()
        .map(|member| (member.logged, member.issued));
    assert_eq!(sums.filter(|sum| *sum == (5, Some(5))).count(), 4);
    // Without any ledgers, the log alone still balances.
    assert_eq!(reconcile_ledgers(&world, &[]).imbalances, []);
}

#[test]
fn unlogged_or_miscounted_release_is_an_alarm() {
    let world = world_after_disclosure(PARTS);
    let first_seat = quorum_seats()[0];
    let other = RequestId([9; 32]);
    let imbalances_for =
        |issued: &[(RequestId, u32)]| reconcile_ledgers(&world, &[(first_seat, issued)]).imbalances;
    let secret = imbalances_for(&[(REQUEST, PARTS), (other, 7)]);

    let not_logged = Imbalance::NotLogged {
        seat: first_seat,
        request: other,
        parts: 7,
    };
    assert_eq!(secret, [not_logged]);
    assert!(secret[0].is_alarm());

    let more = imbalances_for(&[(REQUEST, PARTS + 1)]);
    assert_matches!(
        more[..],
        [Imbalance::Parts {
            logged: 5,
            issued: 6,
            ..
        }]
    );
    assert!(more[0].is_alarm());

    // The approver may have stopped after logging its release, or been restored from an old backup.
    // This is reported, but is no alarm.
    let stopped = imbalances_for(&[]);
    assert_matches!(stopped[..], [Imbalance::NotIssued { .. }]);
    assert!(!stopped[0].is_alarm());
}

#[test]
fn a_delivery_without_both_quorums_is_an_alarm() {
    for (records, alarm) in [(PARTS + 1, true), (PARTS - 1, false)] {
        let imbalances = reconcile_ledgers(&world_after_disclosure(records), &[]).imbalances;
        assert_matches!(
            imbalances[..],
            [Imbalance::Delivered {
                released: PARTS,
                ..
            }]
        );
        assert_eq!(imbalances[0].is_alarm(), alarm, "{records}");
    }

    let mut world = World::new();
    for seat in &quorum_seats()[..3] {
        log_release(&mut world, *seat, REQUEST);
    }

    let request = REQUEST;
    let count = PARTS;
    world.log_leaf(LeafContent::Delivery { request, count });

    let imbalances = reconcile_ledgers(&world, &[]).imbalances;
    assert_matches!(
        imbalances[..],
        [Imbalance::Delivered { released: 0, .. }],
        "{imbalances:?}"
    );
    assert!(imbalances[0].is_alarm());
}

/// Attack: a leader logs releases that no approver signed, so that a delivery looks legitimate. The
/// test also checks that a genuine release still counts after its approver has left.
#[test]
fn unsigned_release_leaf_is_not_counted() {
    let mut world = World::new();
    let [first, other, signed, forged] = quorum_seats();
    for seat in [first, other, signed] {
        log_release(&mut world, seat, REQUEST);
    }

    world.log_leaf(LeafContent::Release(unsigned_intent(forged, REQUEST)));
    let request = REQUEST;
    let count = PARTS;
    world.log_leaf(LeafContent::Delivery { request, count });

    let accounts = reconcile_ledgers(&world, &[]);
    assert_matches!(
        accounts.imbalances[..],
        [Imbalance::Delivered { released: 0, .. }],
        "{accounts:?}"
    );

    let logged = |accounts: &Accounts, seat: Seat| {
        accounts
            .members
            .iter()
            .find(|member| member.seat == seat)
            .unwrap()
            .logged
    };

    assert_eq!(
        (logged(&accounts, signed), logged(&accounts, forged)),
        (5, 0)
    );

    let member = &mut world.trust.roster.workflow.members[2];
    let left = FormerMember {
        role: other.role,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: Vec::new(),
        departure: Departure::Lost,
    };

    member.identity = IdentityKey::of(&SigningKey::from_bytes(&[9; 32]));
    assert_eq!(logged(&reconcile_ledgers(&world, &[]), other), 0);
    world.trust.former.push(left);

    let accounts = reconcile_ledgers(&world, &[]);
    let of_slot: Vec<_> = accounts
        .members
        .iter()
        .filter(|account| account.seat == other)
        .map(|account| (account.has_left, account.logged))
        .collect();
    assert_eq!(of_slot, [(false, 0), (true, 5)]);

    // A former approver's ledger is attributed to it, and not to its successor.
    let accounts = reconcile_ledgers(&world, &[(other, &[(REQUEST, PARTS + 1)])]);
    assert!(accounts.imbalances.iter().any(Imbalance::is_alarm));

    let issued: Vec<_> = accounts
        .members
        .iter()
        .filter(|account| account.seat == other)
        .map(|account| account.issued)
        .collect();
    assert_eq!(issued, [None, Some(u64::from(PARTS) + 1)]);
}

/// Both quorums have released, but the recipient never acknowledged delivery. This is reported, but
/// is no alarm.
#[test]
fn unacknowledged_release_is_reported() {
    let mut world = World::new();
    for seat in quorum_seats() {
        assert_eq!(
            reconcile_ledgers(&world, &[]).imbalances,
            [],
            "no quorum yet"
        );
        log_release(&mut world, seat, REQUEST);
    }

    let imbalances = reconcile_ledgers(&world, &[]).imbalances;
    assert_matches!(
        imbalances[..],
        [Imbalance::Delivered {
            delivered: 0,
            released: PARTS,
            ..
        }],
        "{imbalances:?}"
    );
    assert!(!imbalances[0].is_alarm());
}

/// A search opens no records, and the log counts it as having no data. If its recipient reports an
/// opened record, that is an alarm.
#[test]
fn a_search_balances_without_a_record() {
    let imbalances_for = |event: CaseEvent, count: u32| {
        let mut world = World::new();
        for seat in quorum_seats() {
            log_release(&mut world, seat, REQUEST);
        }

        world.log_leaf(LeafContent::Tally(Box::new(Tally {
            case: 0,
            class: CaseClass {
                forum: "FR".parse().unwrap(),
                instrument: None,
                category: None,
                priority: None,
            },
            events: CaseEvents::of(&[event]),
            refusal: None,
            records: 0,
            minutes: 0,
            users: Vec::new(),
        })));

        let request = REQUEST;
        world.log_leaf(LeafContent::Delivery { request, count });
        reconcile_ledgers(&world, &[]).imbalances
    };

    assert_eq!(imbalances_for(CaseEvent::NoData, 0), []);
    assert!(imbalances_for(CaseEvent::NoData, 1)[0].is_alarm());
    assert!(!imbalances_for(CaseEvent::Approved, 0)[0].is_alarm());
}

/// Since command version 15, no count follows the release of a search. That is also so for any
/// request that arrived before the log began to count.
#[test]
fn a_search_that_is_not_counted_yet_balances() {
    let imbalances_for = |is_older: bool, count: u32| {
        let mut world = World::new();
        let request = REQUEST;
        if is_older {
            world.log_leaf(LeafContent::Request { request });
        }

        world.log_leaf(LeafContent::ReportPeriod("2026-Q4".parse().unwrap()));
        for seat in quorum_seats() {
            log_release(&mut world, seat, request);
        }

        world.log_leaf(LeafContent::Delivery { request, count });
        reconcile_ledgers(&world, &[]).imbalances
    };

    assert_eq!(imbalances_for(false, 0), []);
    assert!(imbalances_for(false, 1)[0].is_alarm());
    assert_eq!(imbalances_for(true, PARTS), []);
}

/// A ledger is refused if an entry is missing or altered, or if another approver signed it.
#[test]
fn incomplete_or_foreign_ledger_is_refused() {
    let world = World::new();
    let first_seat = quorum_seats()[0];
    let issued = [1, 2, 3].map(|number| (RequestId([number; 32]), u32::from(number)));
    let honest = ledger_entries(&world, first_seat, &issued);
    let audited = |entries: &[IssuedParts]| {
        Ledger::verify_handed_over(entries, &world.trust)
            .map(|ledger| ledger.map(|l| l.ledger.total()))
    };
    assert_eq!(audited(&honest), Ok(Some(6)));
    assert_eq!(audited(&[]), Ok(None));

    let missing = [honest[0].clone(), honest[2].clone()];
    let number = LedgerError::Number {
        expected: 2,
        found: 3,
    };
    assert_eq!(audited(&missing), Err(number));

    let mut edited = honest.clone();
    edited[1].parts = 1;
    assert_eq!(audited(&edited), Err(LedgerError::NotSigned(2)));

    let mut foreign = ledger_entries(&world, quorum_seats()[1], &issued[..1]);
    foreign[0].seat = first_seat;
    assert_eq!(audited(&foreign), Err(LedgerError::NotSigned(1)));

    for entry in &honest {
        assert_eq!(
            IssuedParts::from_bytes(&entry.to_bytes()).as_ref(),
            Ok(entry)
        );
    }

    // A request that is released again gets no second entry, because the same shares are resent.
    let ledger = Ledger::verify_handed_over(&honest, &world.trust)
        .unwrap()
        .unwrap();
    let keys = &member(&world, first_seat).keys;
    assert_eq!(
        ledger.ledger.next_entry(RequestId([1; 32]), 1, keys, NOON),
        None
    );
}
