//! Tests that variants which share a job keep the outcomes that earlier builds gave them.

use bailiwick_envelope::hold::{HoldAction, HoldDecision, HoldStatement};
use bailiwick_shard::{CommandBody, Outcome, Rejection};
use bailiwick_types::{Digest, HoldId, KeyId, Role};

use crate::changes::{enrolment, entry};
use crate::world::*;

/// Returns two commands whose variants may not carry their content.
fn misplaced_contents(home: &World) -> [CommandBody; 2] {
    let mut court = entry("tribunal-paris", "martin");
    court.seals.insert(Digest([7; 32]));
    let statement = HoldStatement {
        hold: HoldId([1; 32]),
        action: HoldAction::Place,
        until: home.now,
        root: Digest::default(),
    };
    let key_file = reviewer(Role::Workflow, slot(1));
    let decision = HoldDecision::sign(statement, Role::Workflow, slot(1), &key_file);
    [
        CommandBody::ProposeChange(Box::new(enrolment(home, &court))),
        CommandBody::DecideHoldByPasskey(Box::new(decision.into())),
    ]
}

#[test]
fn another_partition_answers_not_home_before_it_looks_at_the_content() {
    let mut home = World::partitioned(2);
    let mut further = World::further(&home, 1);
    home.adopt();
    further.adopt();
    let shard = further.shard;
    for body in misplaced_contents(&home) {
        let outcome = home.by("operator-1", body.clone());
        assert_eq!(outcome, Outcome::Rejected(Rejection::Malformed));
        let outcome = further.by("operator-1", body);
        assert_eq!(outcome, Outcome::Rejected(Rejection::NotHome { shard }));
    }
}

#[test]
fn only_the_newer_variant_ends_a_period_in_another_partition() {
    let mut further = World::further(&World::partitioned(2), 1);
    let not_home = Outcome::Rejected(Rejection::NotHome {
        shard: further.shard,
    });
    let kid = KeyId([1; 32]);
    assert_eq!(
        further.by("vault-1", CommandBody::ShredPeriod { kid }),
        not_home
    );
    assert_ne!(
        further.by("vault-1", CommandBody::EndPeriod { kid }),
        not_home
    );
}
