//! Tests a shard whose audit log was restored with fewer leaves than had been cosigned. It rejects
//! all commands until a quorum of both committees has signed a continuation, and then works again
//! under a new origin.

use std::assert_matches;

use bailiwick_envelope::continuation::{Continuation, LogBefore, TreeHead};
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_shard::rejection::ContinuationRejection;
use bailiwick_shard::{CommandBody, Outcome, Rejection, query};
use bailiwick_types::{Digest, Minute, Role};

use crate::erasures::{closings, erase, first_period, found, settle};
use crate::partitions::Trio;
use crate::retention::{kept, sweep, write};
use crate::world::*;

fn rejected(rejection: ContinuationRejection) -> Outcome {
    Outcome::Rejected(Rejection::Continuation(rejection))
}

fn head(world: &World, leaves: u64) -> TreeHead {
    let root = query::log_root(&world.store, leaves).unwrap().unwrap();
    TreeHead {
        leaves,
        root: Digest(root),
    }
}

/// Closes the audit log, and returns the continuation that the approvers have to sign.
pub fn ended(world: &mut World, reason: &str) -> Continuation {
    let info = query::shard_info(&world.store).unwrap().unwrap();
    let kept = head(world, info.leaves);
    let reason = reason.to_owned();
    let body = CommandBody::BeginAnew {
        reason: reason.clone(),
    };
    assert_eq!(world.by("operator", body), Outcome::Accepted);

    let now = query::shard_info(&world.store).unwrap().unwrap();
    assert_ne!(now.origin, info.origin);
    Continuation {
        jurisdiction: jurisdiction(),
        origin: now.origin,
        before: LogBefore {
            origin: info.origin,
            reason,
            cosigned: TreeHead {
                leaves: kept.leaves + 9,
                root: Digest([9; 32]),
            },
            kept,
        },
    }
}

pub fn sign(world: &mut World, continuation: &Continuation, role: Role, number: u8) -> Outcome {
    let signature = continuation.sign(role, slot(number), &identity(role, slot(number)));
    let body = CommandBody::SignContinuation {
        continuation: Box::new(continuation.clone()),
        signature,
    };
    world.by("member", body)
}

fn kinds(world: &World) -> Vec<&'static str> {
    query::leaves(&world.store, 0, 1000)
        .unwrap()
        .iter()
        .map(|leaf| leaf.content.kind().as_str())
        .collect()
}

#[test]
fn a_log_goes_on_when_both_committees_have_signed_and_not_before() {
    let mut world = World::ready();
    let mut session = world.open("edge-1", 1);
    let records = world.records_of(1, 4);
    world.append(&mut session, records);

    let void = world.submitted(1, 1);
    world.approve(void);
    let continuation = ended(&mut world, "a fire");

    // All other commands are rejected while the log is closed.
    let closed = rejected(ContinuationRejection::Closed);
    let request = world.request(1, 2);
    assert_eq!(world.submit(&request), closed);
    assert_eq!(world.by("operator", CommandBody::Unfreeze), closed);

    let reason = "again".to_owned();
    assert_eq!(
        world.by("operator", CommandBody::BeginAnew { reason }),
        closed
    );

    // One committee is not enough. A second signature by the same approver does not count, and
    // neither does one for a different cosigned size.
    for number in [1, 2, 3] {
        assert_eq!(
            sign(&mut world, &continuation, Role::Workflow, number),
            Outcome::Accepted
        );
    }

    let mut other = continuation.clone();
    other.before.cosigned.leaves += 1;
    for (said, number) in [(&continuation, 1), (&continuation, 1), (&other, 2)] {
        assert_eq!(
            sign(&mut world, said, Role::LegalReview, number),
            Outcome::Accepted
        );
        assert_eq!(world.submit(&request), closed);
    }

    other.before.kept.leaves += 1;
    assert_eq!(
        sign(&mut world, &other, Role::LegalReview, 2),
        rejected(ContinuationRejection::Other)
    );

    let forged = continuation.sign(
        Role::LegalReview,
        slot(2),
        &identity(Role::Workflow, slot(2)),
    );
    let body = CommandBody::SignContinuation {
        continuation: Box::new(continuation.clone()),
        signature: forged,
    };

    let role = Role::LegalReview;
    let at = slot(2);
    assert_eq!(
        world.by("member", body),
        rejected(ContinuationRejection::Signature { role, slot: at })
    );

    assert_eq!(
        sign(&mut world, &continuation, Role::LegalReview, 2),
        Outcome::Accepted
    );

    let expected = [
        "genesis",
        "continuation",
        "certificate",
        "enrolment",
        "enrolment",
        "enrolment",
        "enrolment",
        "freeze",
    ];
    assert_eq!(kinds(&world), expected);

    let leaves = query::leaves(&world.store, 0, 2).unwrap();
    let LeafContent::Continuation(signed) = &leaves[1].content else {
        panic!("the second leaf is the continuation");
    };
    assert_eq!(signed.continuation, continuation);
    assert_eq!(signed.signatures.len(), 5);
    assert_eq!(world.newest_certificate().leaf_index, 2);

    // A signature that arrives after the quorum changes nothing.
    assert_eq!(
        sign(&mut world, &continuation, Role::LegalReview, 3),
        Outcome::Accepted
    );
    assert_eq!(kinds(&world), expected);

    // The new log starts frozen. After an operator unfreezes it, the records still exist but the
    // old requests are gone.
    assert_eq!(world.submit(&request), Outcome::Rejected(Rejection::Frozen));
    assert_eq!(
        world.by("operator", CommandBody::Unfreeze),
        Outcome::Accepted
    );
    assert_eq!(query::request(&world.store, void, world.now).unwrap(), None);

    let records = world.records_of(1, 2);
    world.append(&mut session, records);
    let again = world.submitted(1, 2);
    assert_eq!(world.view(again).selection.count, 6);
    world.approve(again);
}

/// A continued log states the digest of the stored blocks before its first selection, even if no
/// block has arrived since. This applies only once the shard has adopted `BlockCountInNewLog`.
#[test]
fn a_new_log_says_which_blocks_are_stored() {
    for is_adopted in [false, true] {
        let mut world = World::ready();
        world.by("vault-1", CommandBody::CountBlocks);
        if is_adopted {
            world.adopt();
        }

        write(&mut world, &[1], 1);
        world.submitted(1, 1);
        assert!(kinds(&world).contains(&"stored"));

        let continuation = ended(&mut world, "a fire");
        for role in Role::ALL {
            for number in [1, 2] {
                sign(&mut world, &continuation, role, number);
            }
        }

        world.by("operator", CommandBody::Unfreeze);
        world.submitted(1, 2);
        let kinds = kinds(&world);
        let request = kinds.iter().position(|kind| *kind == "request").unwrap();
        assert_eq!(kinds[request - 1] == "stored", is_adopted, "{kinds:?}");
    }
}

/// Approvers that destroyed their keys according to the old log still count as having none in the
/// new one.
#[test]
fn destroyed_keys_do_not_come_back_with_a_new_log() {
    let mut world = World::governed();
    world.adopt();
    let due = first_period(&world);
    write(&mut world, &[1], 1);
    world.now = due.1;
    settle(&mut world);

    for number in [1, 2] {
        erase(&mut world, due, Role::Workflow, number);
    }

    let continuation = ended(&mut world, "a fire");
    for role in Role::ALL {
        for number in [1, 2] {
            sign(&mut world, &continuation, role, number);
        }
    }

    world.by("operator", CommandBody::Unfreeze);
    assert_eq!(found(&mut world, 1, 1), 0);
}

/// A fully erased period is not closed again in a later log, although the shard still remembers
/// which approvers destroyed their keys in an earlier one.
#[test]
fn a_finished_period_stays_finished_in_a_second_new_log() {
    let mut world = World::governed();
    world.adopt();
    let due = first_period(&world);
    write(&mut world, &[1], 1);
    world.now = due.1;
    settle(&mut world);
    erase(&mut world, due, Role::Workflow, 1);

    let go_on = |world: &mut World, reason| {
        let continuation = ended(world, reason);
        for role in Role::ALL {
            for number in [1, 2] {
                sign(world, &continuation, role, number);
            }
        }
        world.by("operator", CommandBody::Unfreeze);
    };
    go_on(&mut world, "a fire");
    assert!(settle(&mut world) > 0, "its members are told again");

    for role in Role::ALL {
        for number in [1, 2, 3] {
            erase(&mut world, due, role, number);
        }
    }

    settle(&mut world);
    assert_eq!(kept(&world, 1), 0);
    go_on(&mut world, "another fire");
    assert_eq!(settle(&mut world), 0);
}

#[test]
fn a_home_groups_state_is_never_older_after_a_new_origin() {
    let mut world = World::ready();
    let age = |world: &World| query::home_state(&world.store).unwrap().unwrap().leaves;
    for reason in ["first", "second"] {
        let before = age(&world);
        let continuation = ended(&mut world, reason);
        for role in Role::ALL {
            for number in [1, 2] {
                sign(&mut world, &continuation, role, number);
            }
        }
        assert!(age(&world) > before);
    }
    let info = query::shard_info(&world.store).unwrap().unwrap();
    assert!(info.origin.ends_with("/3"), "{}", info.origin);
}

/// Request numbers restart at one in a new log. Requests that reuse an old number must still
/// protect their records from the sweep.
#[test]
fn requests_in_a_new_log_protect_their_records() {
    let mut world = World::governed();
    write(&mut world, &[1], 1);
    world.submitted(1, 1);
    assert_eq!(sweep(&mut world), 0);

    let continuation = ended(&mut world, "a fire");
    for role in Role::ALL {
        for number in [1, 2] {
            sign(&mut world, &continuation, role, number);
        }
    }

    let unfrozen = world.by("operator", CommandBody::Unfreeze);
    assert_eq!(unfrozen, Outcome::Accepted);
    world.now = START.plus(DAY * 364);

    let mut request = world.request(1, 2);
    request.scope[0].from = Minute(0);
    request.not_after = world.now.plus(DAY * 10);

    let logged = world.submit(&request);
    assert_matches!(logged, Outcome::RequestLogged { .. });
    world.now = START.plus(DAY * 366);
    assert_eq!((sweep(&mut world), kept(&world, 1)), (0, 6));
}

/// Requests end with their log. In a partitioned jurisdiction, a leftover request would keep alive
/// the keys of every period that its scope may reach.
#[test]
fn requests_of_an_ended_log_keep_no_keys() {
    adopted(|| {
        let mut trio = Trio::filled();
        let (_, erase_by) = first_period(&trio.groups[0]);
        let mut request = trio.request(&[0, 1]);
        request.not_after = erase_by.plus(DAY / 2);

        let parted = trio.parted(&request, &[0, 1]);
        let logged = trio.submit(&parted);
        assert_matches!(logged, Outcome::RequestLogged { .. });

        let holds_at_the_end = |mut home: World| {
            home.now = erase_by;
            settle(&mut home);
            closings(&home).pop().expect("the period is closed").holds
        };

        let mut home = trio.groups[0].clone();
        assert_eq!(holds_at_the_end(home.clone()).len(), 1);
        let continuation = ended(&mut home, "a fire");
        for role in Role::ALL {
            for number in [1, 2] {
                sign(&mut home, &continuation, role, number);
            }
        }

        home.by("operator", CommandBody::Unfreeze);
        assert_eq!(holds_at_the_end(home), []);
    });
}
