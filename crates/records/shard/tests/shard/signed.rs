//! Tests what a lying leader can make honest replicas do. The leader chooses every field of a
//! command, including its caller, but it has no key that the approvers' trust files list.

use std::assert_matches;
use std::collections::BTreeSet;

use bailiwick_envelope::authorisation::Authorisation;
use bailiwick_envelope::certificate::{KeyCertificate, MemberSignature};
use bailiwick_envelope::consent::{ChangeConsent, ChangeStep};
use bailiwick_envelope::hold::HoldAction;
use bailiwick_envelope::offer::KeyOffer;
use bailiwick_envelope::proposal::Change;
use bailiwick_envelope::signers::{Grant, Right, SignerRoster, Signers};
use bailiwick_envelope::statement::Stated;
use bailiwick_envelope::ticket::TicketPriority;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_shard::rejection::{CaseRejection, ChangeRejection, SignerRejection as Why};
use bailiwick_shard::{CommandBody, CommandVersion, Outcome, Proof, Rejection, query};
use bailiwick_types::{Digest, RejectionCode, RequestState, Role, Slot, codec};

use crate::holds::{agree, order, place};
use crate::orders::{person, triaged};
use crate::world::*;

pub const ORIGIN: &str = "bailiwick.example/FR";

pub fn grant(right: Right, who: &str) -> Grant {
    Grant::new(right, name(who), IdentityKey::of(&person(who)))
}

/// Returns the signers of an honest trust file.
pub fn staff() -> BTreeSet<Grant> {
    let edge = IdentityKey::of(&edge_key("edge-1"));
    BTreeSet::from([
        grant(Right::Operator, "olga"),
        grant(Right::Operator, "omar"),
        grant(Right::Intake, "intake-1"),
        grant(Right::Panel, "panel-1"),
        Grant::new(Right::Edge, name("edge-1"), edge),
    ])
}

fn roster(world: &World, seat: (Role, Slot), signers: Signers) -> SignerRoster {
    let key = identity(seat.0, seat.1);
    SignerRoster::sign((jurisdiction(), ORIGIN), seat, world.now, signers, &key)
}

pub fn publishing(roster: SignerRoster) -> CommandBody {
    CommandBody::PublishSigners(Box::new(roster))
}

/// Has the approvers in `seats` send a new roster.
pub fn publish(world: &mut World, seats: &[(Role, Slot)], signers: &Signers) {
    world.wait(1);
    for seat in seats {
        let body = publishing(roster(world, *seat, signers.clone()));
        assert_eq!(world.by("member", body), Outcome::Accepted);
    }
}

/// Has every approver list these grants.
pub fn trust(world: &mut World, grants: BTreeSet<Grant>) {
    publish(world, &members(), &Signers::new(grants, 1));
}

pub fn rooted() -> World {
    let mut world = World::governed();
    world.seat_panel();
    crate::retention::write(&mut world, &[1, 2], 1);
    trust(&mut world, staff());
    world
}

fn sign_for(world: &World, origin: &str, key: &SigningKey, body: &CommandBody) -> Option<Proof> {
    let (action, _) = body.action().expect("it needs a signature");
    let nonce = (world.history.len() as u128).to_be_bytes();
    let signed = Authorisation::sign((origin, world.shard), &action, world.now, nonce, key);
    Some(Proof::Signature(signed))
}

pub fn signed(world: &World, who: &str, body: CommandBody) -> CommandBody {
    let proof = sign_for(world, ORIGIN, &person(who), &body);
    body.with_proof(proof)
}

pub fn send(world: &mut World, who: &str, body: CommandBody) -> Outcome {
    let body = signed(world, who, body);
    world.by(who, body)
}

/// Proposes a command that must be rejected without changing a byte, and returns the reason.
pub fn refused(world: &mut World, by: &str, body: CommandBody) -> Rejection {
    world.catch_up();
    let before = world.store.clone();
    let outcome = world.by(by, body.clone());
    let Outcome::Rejected(rejection) = outcome else {
        panic!("{body:?} gave {outcome:?}");
    };
    assert!(world.store == before, "{body:?} changed the store");
    rejection
}

pub fn freeze(world: &mut World) {
    let reason = "a suspicion".to_owned();
    assert_eq!(
        world.by("olga", CommandBody::Freeze { reason }),
        Outcome::Accepted
    );
}

pub fn is_frozen(world: &World) -> bool {
    query::shard_info(&world.store)
        .unwrap()
        .unwrap()
        .frozen
        .is_some()
}

fn operators(world: &World) -> Vec<String> {
    let root = query::root(&world.store).unwrap().unwrap();
    root.signers
        .with(Right::Operator)
        .map(|it| it.name.to_string())
        .collect()
}

/// Builds a history for `any_command`.
pub fn history() -> World {
    let mut world = rooted();
    freeze(&mut world);
    world.by("olga", CommandBody::ConsentToDeletion);
    send(&mut world, "olga", CommandBody::ConsentToDeletion);
    send(&mut world, "olga", CommandBody::Unfreeze);
    let (_, _, copy) = with_successor();
    world.by("vault-1", copy);
    world
}

#[test]
fn a_leader_without_signatures_changes_nothing() {
    let mut world = rooted();
    let request = world.submitted(1, 1);
    let change = Change::Policy(policy(2, 31));
    send(
        &mut world,
        "olga",
        CommandBody::propose_change(change.clone()),
    );

    let mut frozen = rooted();
    freeze(&mut frozen);
    let shard = world.shard;
    let key = IdentityKey::of(&person("leader"));
    let seat = slot(4);
    let reason = "none".to_owned();
    let endings = vec![(subject(2), world.now.minute())];

    let recipient = CommandBody::EnrolRecipient {
        name: name("desk"),
        key: encapsulation_key(1),
        certificate: Digest([1; 32]),
    };
    let commands = [
        (
            &world,
            "intake-1",
            CommandBody::RecallRequest { request, reason },
        ),
        (
            &world,
            "intake-1",
            CommandBody::EraseSubject {
                shard,
                subject: subject(2),
            },
        ),
        (&world, "edge-1", CommandBody::EndNumbers { shard, endings }),
        (
            &world,
            "olga",
            CommandBody::propose_change(Change::Policy(policy(3, 31))),
        ),
        (
            &world,
            "omar",
            CommandBody::ConfirmChange {
                change: change.id(),
            },
        ),
        (
            &world,
            "olga",
            CommandBody::EnrolEdge {
                edge: name("edge-1"),
                key,
            },
        ),
        (
            &world,
            "olga",
            CommandBody::EnrolIntake {
                name: name("leader"),
            },
        ),
        (
            &world,
            "olga",
            CommandBody::EnrolPanel {
                name: name("leader"),
                seat,
                key,
            },
        ),
        (
            &world,
            "olga",
            CommandBody::EnrolPanelPasskey {
                name: name("leader"),
                seat,
                key,
            },
        ),
        (&world, "olga", recipient),
        (&frozen, "olga", CommandBody::Unfreeze),
        (&frozen, "olga", CommandBody::ConsentToDeletion),
    ];

    for (world, by, body) in commands {
        let world = &mut world.clone();
        let key = if by == "edge-1" {
            edge_key(by)
        } else {
            person(by)
        };

        let forged = sign_for(world, ORIGIN, &person("leader"), &body);
        let elsewhere = sign_for(world, "other.example/FR", &key, &body);
        let other = CommandBody::EnrolIntake {
            name: name("other"),
        };
        let for_other = sign_for(world, ORIGIN, &key, &other);
        for (proof, code) in [
            (None, RejectionCode::SignatureNeeded),
            (forged, RejectionCode::SignerUnknown),
            (elsewhere, RejectionCode::SignatureInvalid),
            (for_other, RejectionCode::SignatureInvalid),
        ] {
            let rejection = refused(world, by, body.clone().with_proof(proof));
            assert_eq!(rejection.code(), code, "{body:?}");
        }

        // With the right signature, the same command succeeds.
        let proof = sign_for(world, ORIGIN, &key, &body);
        let outcome = world.by(by, body.with_proof(proof));
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
    }
}

#[test]
fn a_signature_counts_once_and_only_for_ten_minutes() {
    let mut world = rooted();
    freeze(&mut world);
    let unfreeze = signed(&world, "olga", CommandBody::Unfreeze);
    let command = world.command("olga", unfreeze.clone());
    assert_eq!(world.apply(command.clone()), Outcome::Accepted);

    freeze(&mut world);
    assert_eq!(world.apply(command), Outcome::Accepted, "a retry");
    assert_eq!(
        refused(&mut world, "olga", unfreeze.clone()),
        Why::Used.into()
    );

    world.wait(601);
    let expired = Why::Expired { stamp: world.now };
    assert_eq!(refused(&mut world, "olga", unfreeze), expired.into());

    // A second wrapper must not hide a command from the check.
    let proof = sign_for(&world, ORIGIN, &person("leader"), &CommandBody::Unfreeze);
    let twice = CommandBody::Unfreeze.with_proof(proof).with_proof(proof);
    assert_eq!(refused(&mut world, "olga", twice), Rejection::Malformed);
    assert!(is_frozen(&world));
}

#[test]
fn one_operators_key_changes_no_policy_and_deletes_nothing() {
    let mut world = rooted();
    let change = Change::Policy(policy(2, 31));
    send(
        &mut world,
        "olga",
        CommandBody::propose_change(change.clone()),
    );

    let confirm = CommandBody::ConfirmChange {
        change: change.id(),
    };

    // The leader claims that another person sent the confirmation.
    let own = signed(&world, "olga", confirm.clone());
    let same = ChangeRejection::SamePerson(name("olga"));
    assert_eq!(refused(&mut world, "omar", own), same.into());

    let consent = |who: &str, step| {
        let key = person(who);
        let signed = ChangeConsent::sign(jurisdiction(), change.id(), step, START, &key);
        confirm.clone().with_proof(Some(Proof::Consent(signed)))
    };

    // The second panel member is enrolled, but is in no trust file.
    let unlisted = refused(
        &mut world,
        "panel-2",
        consent("panel-2", ChangeStep::Confirm),
    );
    assert_eq!(unlisted.code(), RejectionCode::SignerUnknown);

    let other_step = refused(
        &mut world,
        "panel-1",
        consent("panel-1", ChangeStep::Propose),
    );
    assert_eq!(other_step, Why::Invalid.into());

    let outcome = world.by("panel-1", consent("panel-1", ChangeStep::Confirm));
    assert_matches!(outcome, Outcome::ChangeConfirmed { .. });

    freeze(&mut world);
    for by in ["olga", "omar"] {
        let body = signed(&world, "olga", CommandBody::ConsentToDeletion);
        assert_eq!(world.by(by, body), Outcome::Accepted);
    }

    let obstacle = query::deletion_obstacle(&world.store, world.now.plus(DAY * 2));
    assert_eq!(obstacle.unwrap(), Some(Why::Deletion { signed: 1 }));
}

#[test]
fn an_intakes_key_unlocks_nothing_and_ends_with_its_enrolment() {
    let mut world = rooted();
    let request = world.submitted(1, 1);
    freeze(&mut world);

    let body = signed(&world, "intake-1", CommandBody::Unfreeze);
    assert_eq!(
        refused(&mut world, "olga", body).code(),
        RejectionCode::SignerUnknown
    );

    world.by(
        "olga",
        CommandBody::RevokeIntake {
            name: name("intake-1"),
        },
    );

    let reason = "withdrawn".to_owned();
    let recall = CommandBody::RecallRequest { request, reason };
    let body = signed(&world, "intake-1", recall.clone());
    assert_eq!(
        refused(&mut world, "intake-1", body).code(),
        RejectionCode::SignerUnknown
    );

    // One operator can always recall, even during a freeze.
    send(&mut world, "olga", recall);
    assert_eq!(world.view(request).state, RequestState::Recalled);
}

#[test]
fn an_enrolment_gives_no_right_to_sign() {
    // The leader enrols its own intake service before there is a root.
    let mut world = World::governed();
    let request = world.submitted(1, 1);
    world.by(
        "leader",
        CommandBody::EnrolIntake {
            name: name("leader"),
        },
    );

    trust(&mut world, staff());
    let reason = "none".to_owned();
    let body = signed(
        &world,
        "leader",
        CommandBody::RecallRequest { request, reason },
    );
    assert_eq!(
        refused(&mut world, "leader", body).code(),
        RejectionCode::SignerUnknown
    );
}

#[test]
fn the_root_changes_only_with_a_quorum_of_each_committee() {
    let mut world = World::governed();
    let seats = members();
    let honest = Signers::new(staff(), 1);
    publish(&mut world, &seats[..4], &honest);
    assert_eq!(query::root(&world.store).unwrap(), None);

    let old = roster(&world, seats[0], honest.clone());
    publish(&mut world, &seats[4..], &honest);
    assert_eq!(operators(&world), ["olga", "omar"]);

    let own = Signers::new([grant(Right::Operator, "leader")].into(), 1);
    let (role, slot) = seats[0];
    let sign = |origin: &str, key: &SigningKey| {
        let log = (jurisdiction(), origin);
        publishing(SignerRoster::sign(
            log,
            seats[0],
            world.now,
            own.clone(),
            key,
        ))
    };

    let forged = sign(ORIGIN, &person("leader"));
    let elsewhere = sign("other.example/FR", &identity(role, slot));
    for body in [forged, elsewhere] {
        assert_eq!(
            refused(&mut world, "member", body),
            Why::Roster { role, slot }.into()
        );
    }

    // A whole committee and one member of the other can stop all signers, but cannot add one or
    // switch the checks off.
    publish(&mut world, &seats[..4], &own);
    assert!(operators(&world).is_empty());
    assert_eq!(
        refused(&mut world, "member", publishing(old)),
        Why::RosterTime.into()
    );

    let none = Signers::new(BTreeSet::new(), 1);
    publish(&mut world, &seats[..4], &none);
    let unsigned = refused(&mut world, "leader", CommandBody::Unfreeze);
    assert_eq!(unsigned.code(), RejectionCode::SignatureNeeded);

    publish(&mut world, &seats[4..5], &none);
    assert_eq!(
        world.by("operator", CommandBody::Unfreeze),
        Outcome::Accepted
    );
}

#[test]
fn trust_files_without_operators_need_no_signatures() {
    let mut world = World::governed();
    crate::retention::write(&mut world, &[1], 1);
    let request = world.submitted(1, 1);
    trust(&mut world, BTreeSet::new());
    freeze(&mut world);
    let reason = "annulled".to_owned();
    world.by("operator", CommandBody::RecallRequest { request, reason });
    assert_eq!(world.view(request).state, RequestState::Recalled);
    world.by("operator", CommandBody::Unfreeze);
    assert!(!is_frozen(&world));
}

#[test]
fn an_unfreeze_needs_as_many_operators_as_one_committee_demands() {
    let mut world = rooted();
    publish(&mut world, &members()[3..5], &Signers::new(staff(), 2));

    // The second round shows that a consent does not outlive its freeze.
    for _ in 0..2 {
        freeze(&mut world);
        for _ in 0..2 {
            send(&mut world, "olga", CommandBody::Unfreeze);
        }

        assert!(is_frozen(&world));
        let missing = Why::Unfreeze {
            signed: 1,
            needed: 2,
        };
        assert_eq!(
            query::unfreeze_obstacle(&world.store).unwrap(),
            Some(missing)
        );

        send(&mut world, "omar", CommandBody::Unfreeze);
        assert!(!is_frozen(&world));
    }
}

#[test]
fn a_partition_checks_signatures_for_itself() {
    let mut home = World::partitioned(2);
    trust(&mut home, staff());
    let mut further = World::further(&home, 1);
    for roster in query::signer_rosters(&home.store).unwrap() {
        assert_eq!(further.by("vault-1", publishing(roster)), Outcome::Accepted);
    }
    assert_eq!(operators(&further), ["olga", "omar"]);
    let for_home = signed(&home, "olga", CommandBody::ConsentToDeletion);
    assert_eq!(refused(&mut further, "olga", for_home), Why::Invalid.into());
}

#[test]
fn a_deletion_takes_two_people_and_a_day_and_spares_holds_and_requests() {
    let mut world = World::governed();
    crate::retention::write(&mut world, &[1, 2], 1);
    let consent = || CommandBody::ConsentToDeletion;
    assert_eq!(
        refused(&mut world, "olga", consent()),
        Why::NotFrozen.into()
    );

    let hold = order(&world, 1, 1);
    place(&mut world, &hold);
    agree(&mut world, hold.id(), HoldAction::Place, hold.expires_at);
    world.submitted(2, 2);
    freeze(&mut world);

    let in_use = |holds, requests| Rejection::from(Why::InUse { holds, requests });
    assert_eq!(refused(&mut world, "olga", consent()), in_use(1, 1));
    world.now = START.plus(DAY * 2);
    assert_eq!(refused(&mut world, "olga", consent()), in_use(1, 0));

    world.now = hold.expires_at.plus(DAY);

    let obstacle = |world: &World, days: u32| {
        query::deletion_obstacle(&world.store, world.now.plus(DAY * days)).unwrap()
    };

    for _ in 0..2 {
        assert_eq!(world.by("olga", consent()), Outcome::Accepted);
    }

    assert_eq!(obstacle(&world, 2), Some(Why::Deletion { signed: 1 }));
    world.by("omar", consent());
    let from = world.now.plus(DAY);
    assert_eq!(obstacle(&world, 0), Some(Why::DeletionDelay { from }));
    assert_eq!(obstacle(&world, 1), None);

    // A restore from this state has lost the end of the freeze.
    let mut restored = world.clone();
    bailiwick_shard::record_loss(&mut restored.store, START).unwrap();
    assert_eq!(obstacle(&restored, 1), Some(Why::Deletion { signed: 0 }));

    // The command for a loss has that effect only once every replica would give it the same one.
    let mut recovered = world.clone();
    recovered.by("olga", CommandBody::RecordLoss { from: START });
    assert_eq!(obstacle(&recovered, 1), None);

    recovered.adopt();
    recovered.by("olga", CommandBody::RecordLoss { from: START });
    assert_eq!(obstacle(&recovered, 1), Some(Why::Deletion { signed: 0 }));

    world.by("olga", CommandBody::Unfreeze);
    freeze(&mut world);
    assert_eq!(obstacle(&world, 1), Some(Why::Deletion { signed: 0 }));
}

/// Drafts a certificate in which the leader has taken these slots, and has all its members sign.
/// `meanwhile` runs after the draft was accepted. Returns the last outcome and the certificate.
fn take_slots(
    world: &mut World,
    taken: &[(Role, Slot)],
    meanwhile: impl FnOnce(&mut World),
) -> (Outcome, KeyCertificate) {
    let key = |role: Role, slot: Slot| {
        if taken.contains(&(role, slot)) {
            person(&format!("leader-{role}-{slot}"))
        } else {
            identity(role, slot)
        }
    };

    let mut plan = plan(world.now);
    for (role, committee) in [
        (Role::Workflow, &mut plan.workflow),
        (Role::LegalReview, &mut plan.legal_review),
    ] {
        for member in &mut committee.members {
            member.identity = IdentityKey::of(&key(role, member.slot));
        }
    }

    let Outcome::Drafted { draft } = world.by("leader", CommandBody::CallForKeys(plan)) else {
        panic!("a draft");
    };

    meanwhile(world);
    for (role, slot) in members() {
        let mut member = world.offer(draft, role, slot).member;
        member.identity = IdentityKey::of(&key(role, slot));
        let offer = KeyOffer::sign(draft, role, member, &key(role, slot));
        world.by("leader", CommandBody::OfferKeys { offer });
    }

    let body = query::drafts(&world.store)
        .unwrap()
        .pop()
        .unwrap()
        .body
        .unwrap();
    let signatures: Vec<MemberSignature> = members()
        .into_iter()
        .map(|(role, slot)| MemberSignature {
            role,
            slot,
            signature: body.sign(&key(role, slot)),
        })
        .collect();

    let mut outcome = Outcome::Accepted;
    for signature in signatures.iter().copied() {
        let certificate = body.id();
        outcome = world.by(
            "leader",
            CommandBody::SignCertificate {
                certificate,
                signature,
            },
        );
    }

    (outcome, KeyCertificate { body, signatures })
}

#[test]
fn a_leader_cannot_certify_committees_of_its_own() {
    let home = World::partitioned(2);
    let seats = members();

    // Without `CommitteeSuccession` this succeeds, and the leader's reviewers then decide on holds.
    let (outcome, own) = take_slots(&mut home.clone(), &seats, |_| {});
    assert_matches!(outcome, Outcome::CertificateValid { .. });

    let short = |role, kept| {
        Rejection::from(Why::Succession {
            role,
            kept,
            needed: 2,
        })
    };

    let (outcome, _) = take_slots(&mut home.clone(), &seats[3..5], World::adopt);
    assert_eq!(outcome, Outcome::Rejected(short(Role::LegalReview, 1)));
    let mut further = World::further(&home, 1);
    further.adopt();

    let certificate = Box::new(own);
    let install = CommandBody::InstallCertificate { certificate };
    assert_eq!(
        refused(&mut further, "leader", install),
        short(Role::Workflow, 0)
    );

    // Replacing one approver of each committee still works.
    let (outcome, _) = take_slots(&mut home.clone(), &seats[2..4], World::adopt);
    assert_matches!(outcome, Outcome::CertificateValid { .. });
}

#[test]
fn a_leader_cannot_set_a_policy_once_there_are_keys() {
    let mut world = World::governed();
    world.adopt();
    let body = CommandBody::SetPolicy {
        digest: Digest([9; 32]),
        version: 2,
    };
    assert_eq!(
        refused(&mut world, "leader", body),
        ChangeRejection::TwoPersons.into()
    );
}

#[test]
fn an_unknown_version_or_command_stops_no_replica() {
    let mut world = World::governed();
    world.adopt();
    for version in [CommandVersion::NEWEST.0 + 1, u16::MAX].map(CommandVersion) {
        let rejection = refused(&mut world, "leader", CommandBody::Adopt(version));
        assert_eq!(rejection, Why::Version(version).into());
    }
    let mut unknown = world.command("leader", CommandBody::Unfreeze);
    unknown.truncate(unknown.len() - 4);
    unknown.extend(codec::encode(&60_000_u32).unwrap());
    assert_eq!(
        world.apply(unknown),
        Outcome::Rejected(Rejection::Malformed)
    );
    freeze(&mut world);
}

#[test]
fn a_listed_intake_service_states_a_withdrawal_once_the_request_is_no_longer_open() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.adopt();
    let mut grants = staff();
    grants.insert(grant(Right::States("withdrawn"), "intake-3"));
    trust(&mut world, grants);

    let is_refused = |world: &mut World, by: &str| {
        let what = "withdrawn".to_owned();
        let unlisted = Why::Statement { by: name(by), what };
        world.say(id, by, Stated::Withdrawn) == Outcome::Rejected(unlisted.into())
    };
    assert!(is_refused(&mut world, "intake-1"), "it is open");

    world.stated(id, "intake-3", Stated::Withdrawn);
    assert!(is_refused(&mut world, "intake-2"));
    world.stated(id, "intake-1", Stated::Withdrawn);
}

#[test]
fn only_a_listed_caseworker_or_service_ends_an_order() {
    let (mut world, _) = triaged(TicketPriority::Routine);
    world.adopt();
    let mut grants = staff();
    grants.insert(grant(Right::States("withdrawn"), "intake-3"));
    trust(&mut world, grants);

    for (by, what, is_accepted) in [
        ("intake-1", Stated::Annulled, true),
        ("intake-1", Stated::Reinstated, false),
        ("intake-2", Stated::Withdrawn, false),
        ("intake-3", Stated::Annulled, false),
        ("intake-3", Stated::Withdrawn, true),
        ("intake-3", Stated::Reinstated, true),
    ] {
        let outcome = world.end_order(Digest([1; 32]), by, what.clone());
        assert_eq!(outcome == Outcome::Accepted, is_accepted, "{by}: {what:?}");
    }
}

#[test]
fn only_a_listed_caseworker_ends_a_case() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    world.seat_panel();
    trust(
        &mut world,
        BTreeSet::from([
            grant(Right::Panel, "panel-1"),
            grant(Right::States("notified"), "intake-2"),
            grant(Right::States("withdrawn"), "intake-3"),
        ]),
    );

    for by in ["panel-1", "intake-2"] {
        for what in [Stated::Withdrawn, Stated::Annulled, Stated::NoticeSettled] {
            let word = what.as_str().to_owned();
            let statement = Box::new(world.case_statement(id, by, what));
            let rejection = refused(&mut world, by, CommandBody::StateCase { statement });
            assert_eq!(
                rejection,
                Why::Statement {
                    by: name(by),
                    what: word
                }
                .into()
            );
        }
    }

    assert_eq!(
        world.stated(id, "intake-3", Stated::Withdrawn),
        RequestState::Withdrawn
    );
}

#[test]
fn worthless_statements_block_no_others() {
    let (mut world, id) = triaged(TicketPriority::Routine);
    let call = |world: &mut World, by: &str| {
        world.wait(1);
        let contact = Digest([1; 32]);
        world.say(
            id,
            by,
            Stated::CalledBack {
                contact,
                confirmed: true,
            },
        )
    };

    let full = |limit| Outcome::Rejected(CaseRejection::TooMany { limit }.into());

    // Without `StatementLimitPerPerson`, one service can use up the case's limit.
    for _ in 0..64 {
        call(&mut world, "intake-2");
    }

    assert_eq!(call(&mut world, "intake-3"), full(64));
    let words = ["called-back", "withdrawn"];
    trust(
        &mut world,
        words
            .map(|word| grant(Right::States(word), "intake-3"))
            .into(),
    );

    for _ in 0..16 {
        let outcome = call(&mut world, "intake-3");
        assert_matches!(outcome, Outcome::StateChanged { .. });
    }

    assert_eq!(call(&mut world, "intake-3"), full(16));
    assert_eq!(
        world.stated(id, "intake-3", Stated::Withdrawn),
        RequestState::Withdrawn
    );
}

/// Returns a home group and a partition a day after the home group replaced the third workflow
/// approver, with the command that copies the update. The successor has the key of `take_slots`.
pub fn with_successor() -> (World, World, CommandBody) {
    let mut home = World::partitioned(2);
    home.adopt();
    let mut further = World::further(&home, 1);
    further.adopt();

    let mut update = crate::rosters::update(&home);
    update.successor.as_mut().unwrap().identity = IdentityKey::of(&successor_key());
    let body = crate::rosters::signed(&update, &crate::rosters::ENOUGH);
    let outcome = home.by("operator", body);
    assert_matches!(outcome, Outcome::RosterChanged { .. });

    home.now = home.now.plus(DAY);
    further.now = home.now;
    let mut updates = bailiwick_shard::rosters::page(&home.store, None, usize::MAX).unwrap();
    let (_, logged) = updates.pop().unwrap();
    let mut forged = logged.clone();
    forged.signed.signatures.pop();

    let forged = CommandBody::CopyRosterUpdate(Box::new(forged));
    refused(&mut further, "leader", forged);
    let copy = CommandBody::CopyRosterUpdate(Box::new(logged));
    refused(&mut home, "leader", copy.clone());
    (home, further, copy)
}

fn successor_key() -> SigningKey {
    person(&format!("leader-{}-{}", Role::Workflow, slot(3)))
}

#[test]
fn a_further_partition_accepts_a_certificate_that_keeps_a_successor() {
    let (mut home, mut further, copy) = with_successor();
    let taken = [(Role::Workflow, slot(2)), (Role::Workflow, slot(3))];
    let (outcome, certificate) = take_slots(&mut home, &taken, |_| {});
    assert_matches!(outcome, Outcome::CertificateValid { .. });
    let certificate = Box::new(certificate);
    let install = CommandBody::InstallCertificate { certificate };
    refused(&mut further, "vault-1", install.clone());
    assert_eq!(further.by("vault-1", copy), Outcome::Accepted);
    let outcome = further.by("vault-1", install);
    assert_matches!(outcome, Outcome::CertificateValid { .. });
}

#[test]
fn a_further_partition_takes_the_signers_of_a_successor() {
    let (_, mut further, copy) = with_successor();
    assert_eq!(further.by("vault-1", copy), Outcome::Accepted);
    let seat = (Role::Workflow, slot(3));
    let signers = Signers::new(staff(), 1);
    let departed = publishing(roster(&further, seat, signers.clone()));
    refused(&mut further, "vault-1", departed);
    let key = successor_key();
    let own = SignerRoster::sign((jurisdiction(), ORIGIN), seat, further.now, signers, &key);
    assert_eq!(further.by("vault-1", publishing(own)), Outcome::Accepted);
}

#[test]
fn a_false_log_size_blocks_a_partition_for_only_ten_minutes() {
    let mut home = World::partitioned(2);
    let mut further = World::further(&home, 1);
    further.adopt();

    let mut state = query::home_state(&home.store).unwrap().unwrap();
    state.leaves = u64::MAX;
    further.by("leader", CommandBody::MirrorHome(state));
    crate::kept::allow(&mut further, u64::MAX, 365);

    let until = query::may_delete_until(&further.store).unwrap();
    freeze(&mut home);
    for (seconds, is_heard) in [(599, false), (1, true)] {
        further.wait(seconds);
        further.mirror(&home);
        assert_eq!(is_frozen(&further), is_heard);
    }

    home.by("olga", CommandBody::Unfreeze);
    further.mirror(&home);
    crate::kept::allow(&mut further, 10, 365);
    assert!(query::may_delete_until(&further.store).unwrap() > until);
}
