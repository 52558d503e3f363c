//! Tests the replacement of approvers and reviewers: which roster updates an approver signs, when a
//! successor starts to count, and what happens when only a reviewer leaves.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::departed_members::{FormerMember, check_former};
use bailiwick_envelope::header::SealedPart;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::offer::ProposedUpdate;
use bailiwick_envelope::roster::{Departure, Roster, SignedRosterUpdate};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_types::{Digest, Role, SessionId};
use rand::SeedableRng as _;
use rand::rngs::StdRng;

use super::world::{Case, World, name, seat, signing_key};
use crate::checks::{LaterReviewers, QuorumRefusal, approvers_in_office};
use crate::follower::LogFollower;
use crate::key_lifecycle::KeyLifecycle;
use crate::keys::{DraftKeys, MemberKeys};
use crate::refusal::ReleaseRefusal;
use crate::release::{ApprovableRelease, ReleaseError, StoredMaterial};
use crate::resupply::OldSession;
use crate::succession::{SeenUpdates, SuccessionRefusal};
use crate::trust::{JurisdictionTrust, Seat};

const DAY: Duration = Duration::from_hours(24);

fn reviewer(person: &str) -> TrustedReviewer {
    TrustedReviewer {
        person: name(person),
        key: IdentityKey::of(&signing_key(person)),
    }
}

/// Returns a trust file in which the lost approver of workflow slot 3 is replaced by a new one with
/// the same name and a new reviewer.
fn trust_with_successor(trust: &JurisdictionTrust) -> JurisdictionTrust {
    let mut trust = trust.clone();
    let member = &mut trust.roster.workflow.members[2];
    trust.former.push(FormerMember {
        role: Role::Workflow,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: member.reviewers.clone(),
        departure: Departure::Lost,
    });
    member.identity = IdentityKey::of(&signing_key("workflow-3-b"));
    member.reviewers = vec![reviewer("gus")];
    trust
}

fn update(world: &mut World, trust: &JurisdictionTrust) -> (Roster, ProposedUpdate) {
    let (roster, update, _) = propose_update(world, trust);
    (roster, update)
}

/// Returns the roster, the proposed update that seats the successor, and the successor's private
/// keys.
fn propose_update(
    world: &mut World,
    trust: &JurisdictionTrust,
) -> (Roster, ProposedUpdate, DraftKeys) {
    let certificate = world.certificate.certificate().clone();
    let certificate = trust.verify_certificate(certificate).unwrap();
    assert!(!certificate.is_current(), "nothing new is sealed under it");
    let successor = MemberKeys::new(name("workflow-3"), signing_key("workflow-3-b"));
    let drawn = DraftKeys::generate(&mut world.rng, certificate.body().periods.len());
    let draft = Digest(certificate.id().0);
    let offer = successor.offer(draft, trust, &drawn).unwrap();
    let roster = Roster::new(certificate);
    let place = (Role::Workflow, offer.member.slot);
    let update = roster.propose(place, Departure::Lost, Some(offer.member.clone()));
    let proposed = ProposedUpdate::new(update.unwrap(), &offer);
    (roster, proposed, drawn)
}

/// Logs a reviewer's approval that refers to the roster after its first update.
fn approve_by_update(world: &mut World, case: &Case, seat: Seat, key: &SigningKey) {
    let mut statement = world.statement(case, seat);
    statement.rosters[0].roster = 1;
    world.log_approval(statement, key);
}

fn check_quorum(world: &mut World, case: &Case) -> Result<u32, QuorumRefusal> {
    let checkpoint = world.checkpoint();
    match world.verify_quorum(&checkpoint, case) {
        Ok(quorum) => Ok(quorum
            .certificates()
            .values()
            .map(|c| c.roster())
            .max()
            .unwrap()),
        Err(ReleaseRefusal::Quorum(refusal)) => Err(refusal),
        Err(other) => panic!("another refusal: {other}"),
    }
}

/// Attack: an operator asks approvers to sign a successor, or a reason for departure, that is not
/// in their own trust files.
#[test]
fn a_member_signs_only_what_its_own_trust_file_says() {
    let mut world = World::without_records();
    let before = world.trust.clone();
    let after = trust_with_successor(&before);
    let (roster, update) = update(&mut world, &after);
    let keys = &world.member(seat(Role::Workflow, 1)).keys;
    assert!(keys.sign_update(&roster, &update, &after).is_ok());

    let refused = keys.sign_update(&roster, &update, &before).unwrap_err();
    assert_matches!(refused, SuccessionRefusal::Successor { .. }, "{refused}");

    let mut stolen = after.clone();
    stolen.former[0].departure = Departure::Stolen;
    let refused = keys.sign_update(&roster, &update, &stolen).unwrap_err();
    assert_matches!(refused, SuccessionRefusal::Departure { .. }, "{refused}");

    let mut later = update.clone();
    later.signed.update.number = 2;
    let refused = keys.sign_update(&roster, &later, &after).unwrap_err();
    assert_matches!(refused, SuccessionRefusal::Roster(_), "{refused}");

    // The operator substitutes its own keys under the successor's name.
    let mut swapped = update.clone();
    let successor = swapped.signed.update.successor.as_mut().unwrap();
    successor.periods[0] = world.recipient.encapsulation_key();

    let refused = keys.sign_update(&roster, &swapped, &after).unwrap_err();
    assert_matches!(refused, SuccessionRefusal::Offer { .. }, "{refused}");

    let itself = MemberKeys::new(name("workflow-3"), signing_key("workflow-3-b"));
    let refused = itself.sign_update(&roster, &update, &after).unwrap_err();
    assert_eq!(refused, SuccessionRefusal::OwnSlot);
}

/// For requests that are logged a day after the update, only the successor's reviewers count. The
/// former reviewers do not, even under an outdated trust file.
#[test]
fn departed_reviewer_does_not_count_for_later_requests() {
    let mut world = World::new();
    let after = trust_with_successor(&world.trust);
    let (mut roster, update) = update(&mut world, &after);
    sign_and_log_update(&mut world, &mut roster, update, &after);

    world.now = world.now.plus(DAY);
    let mut request = world.request(1);
    request.not_after = world.now.plus(DAY);

    let case = world.submit(&request);
    let place = seat(Role::Workflow, 3);
    let signers = signer_seats();
    for member_seat in [signers[0], signers[2], signers[3], place] {
        let key = world.member(member_seat).reviewer.clone();
        approve_by_update(&mut world, &case, member_seat, &key);
    }

    let too_few = QuorumRefusal::TooFew {
        role: Role::Workflow,
        counted: 1,
        needed: 2,
    };
    assert_eq!(check_quorum(&mut world, &case), Err(too_few.clone()));

    world.trust = after;
    assert_eq!(check_quorum(&mut world, &case), Err(too_few));
    approve_by_update(&mut world, &case, place, &signing_key("gus"));
    assert_eq!(check_quorum(&mut world, &case), Ok(1));
}

/// A reviewer leaves, but the approver stays. Certificates that name the reviewer's key stay valid,
/// and new records are still sealed under them, but the reviewer's decisions no longer count.
#[test]
fn a_reviewer_leaves_a_member_that_stays() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    world.approve_by_quorums(&case);
    assert_eq!(check_quorum(&mut world, &case), Ok(0));

    let member = &mut world.trust.roster.workflow.members[0];
    let old_reviewers = std::mem::replace(&mut member.reviewers, vec![reviewer("gus")]);
    let entry = FormerMember {
        role: Role::Workflow,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: old_reviewers,
        departure: Departure::RemovedForCause,
    };

    let signed = world.certificate.certificate().clone();
    assert!(world.trust.verify_certificate(signed.clone()).is_err());
    world.trust.former = vec![entry];

    let certificate = world.trust.verify_certificate(signed).unwrap();
    assert!(certificate.is_current());
    let thresholds = world.trust.effective_thresholds(&certificate);
    assert!(!thresholds.new_sessions_must_stop(), "{thresholds:?}");

    let roster = &world.trust.roster;
    let former = &world.trust.former;
    assert_eq!(check_former(roster, former), Ok(()));

    let refused = check_quorum(&mut world, &case);
    assert_matches!(refused, Err(QuorumRefusal::TooFew { counted: 1, .. }));

    // A trust file cannot list a reviewer as both current and departed.
    let mut both = world.trust.roster.clone();
    let still = world.trust.former[0].reviewers.clone();
    both.workflow.members[0].reviewers.extend(still);
    assert!(check_former(&both, &world.trust.former).is_err());
}

/// The prediction for operators counts neither a later reviewer nor a successor without its slot in
/// the certificate.
#[test]
fn approvers_in_office_need_the_certificates_keys_and_one_of_its_reviewers() {
    let mut world = World::without_records();
    let in_office = |roster: &Roster, trust: &JurisdictionTrust, now| -> Vec<String> {
        let later = LaterReviewers::default();
        approvers_in_office(
            &roster.seated_at(now),
            later,
            trust.roster(),
            Role::Workflow,
        )
        .iter()
        .map(|(approver, _)| approver.to_string())
        .collect()
    };

    let mut after = trust_with_successor(&world.trust);
    let (mut roster, update) = update(&mut world, &after);
    sign_and_log_update(&mut world, &mut roster, update, &after);

    let tomorrow = world.now.plus(DAY);
    assert_eq!(
        in_office(&roster, &after, world.now),
        ["workflow-1", "workflow-2"]
    );
    assert_eq!(in_office(&roster, &after, tomorrow).len(), 3);

    after.roster.workflow.members[0].reviewers = vec![reviewer("hana")];
    assert_eq!(
        in_office(&roster, &after, tomorrow),
        ["workflow-2", "workflow-3"]
    );

    // A successor that keeps its predecessor's reviewers still lacks the keys.
    after.roster.workflow.members[2].reviewers = after.former[0].reviewers.clone();
    assert_eq!(in_office(&roster, &after, world.now), ["workflow-2"]);
}

/// A successor may reuse the name of a lost approver, but not of one that was stolen.
#[test]
fn name_of_a_stolen_member_cannot_be_reused() {
    let world = World::without_records();
    let mut after = trust_with_successor(&world.trust);
    assert_eq!(check_former(&after.roster, &after.former), Ok(()));
    after.former[0].departure = Departure::Stolen;
    assert!(check_former(&after.roster, &after.former).is_err());
}

fn signer_seats() -> [Seat; 4] {
    let seats_in = |role| [1, 2].map(|slot| seat(role, slot));
    let [workflow, legal_review] = Role::ALL.map(seats_in);
    [workflow[0], workflow[1], legal_review[0], legal_review[1]]
}

/// Has two approvers of each committee sign an update, and logs it.
fn sign_and_log_update(
    world: &mut World,
    roster: &mut Roster,
    proposed: ProposedUpdate,
    trust: &JurisdictionTrust,
) -> Digest {
    let signatures = signer_seats().map(|member_seat| {
        let keys = &world.member(member_seat).keys;
        keys.sign_update(roster, &proposed, trust).unwrap()
    });
    let mut signed = proposed.signed;
    signed.signatures = signatures.to_vec();
    world.log_leaf(LeafContent::Roster(Box::new(signed.clone())));
    roster.admit(signed, world.now).unwrap()
}

/// Attack: after a day without leaves, a leader backdates an update by a day, so that it is in
/// force before it can be noticed. An approver therefore also counts the day by its own clock.
#[test]
fn backdated_update_does_not_skip_the_delay() {
    let mut world = World::without_records();
    let after = trust_with_successor(&world.trust);
    let (mut roster, update) = update(&mut world, &after);
    let id = sign_and_log_update(&mut world, &mut roster, update, &after);
    let mut lifecycle = KeyLifecycle::default();
    world.leaves.iter().for_each(|leaf| lifecycle.fold(leaf));
    let now = world.now.plus(DAY);
    let in_force = roster.in_force(&id, now).unwrap();
    let mut seen = SeenUpdates::default();
    assert!(seen.note(&lifecycle, now), "it was not there before");
    assert!(!seen.has_waited(&in_force, now));
    let tomorrow = now.plus(DAY);
    assert!(!seen.note(&lifecycle, tomorrow), "it is seen once");
    assert!(seen.has_waited(&in_force, tomorrow));
    assert!(!SeenUpdates::default().has_waited(&in_force, tomorrow));
}

/// Replaces workflow slot 3 and lets a day pass. Returns the successor's part of the world's
/// session, as re-supplied by two other approvers. One approver alone is not enough.
pub(super) fn replace_member(world: &mut World) -> BTreeMap<SessionId, SealedPart> {
    let after = trust_with_successor(&world.trust);
    let (mut roster, update, drawn) = propose_update(world, &after);
    let id = sign_and_log_update(world, &mut roster, update, &after);
    assert!(roster.in_force(&id, world.now).is_err(), "not before a day");

    let now = world.now.plus(DAY);
    let mut successor = MemberKeys::new(name("workflow-3"), signing_key("workflow-3-b"));
    successor
        .adopt(&roster.seated_at(now), &after, drawn)
        .unwrap();

    let in_force = roster.in_force(&id, now).unwrap();
    let session = OldSession::verify(world.header.clone(), in_force, &after).unwrap();
    let mut rng = StdRng::seed_from_u64(9);
    let [first, second] = [1, 2].map(|slot| {
        let holder = &world.member(seat(Role::Workflow, slot)).keys;
        holder.resupply(&mut rng, &session, None, &after).unwrap()
    });
    let from_first = successor.collect(&mut rng, &session, &[&first], &after);
    assert!(
        from_first.unwrap().part.is_err(),
        "one holder has not every set"
    );

    let both = successor
        .collect(&mut rng, &session, &[&first, &second], &after)
        .unwrap();
    assert!(both.refused.is_empty(), "{:?}", both.refused);

    let parts = BTreeMap::from([(session.sid(), both.part.unwrap())]);
    (world.now, world.trust) = (now, after);
    world.members[2].keys = successor;
    parts
}

/// A successor logs no release of records from before it joined until other approvers have
/// re-supplied their sessions.
#[test]
fn a_successor_releases_old_records_with_what_it_was_given() {
    let mut world = World::new();
    let parts = replace_member(&mut world);
    let seat = seat(Role::Workflow, 3);
    let signers = signer_seats();
    let mut request = world.request(1);
    request.not_after = world.now.plus(DAY);

    let case = world.submit(&request);
    for place in [signers[0], signers[2], signers[3]] {
        let key = world.member(place).reviewer.clone();
        approve_by_update(&mut world, &case, place, &key);
    }

    approve_by_update(&mut world, &case, seat, &signing_key("gus"));
    let sid = *parts.keys().next().unwrap();
    let refused = ReleaseRefusal::Release(ReleaseError::Part(sid));
    assert_eq!(world.release_refusal(&case, seat), refused);

    let checks = world.run_checks(&case, seat).unwrap();
    let keys = &world.member(seat).keys;
    let dealt = checks.dealt_to_another(keys);
    assert!(
        dealt.iter().map(|session| session.sid).eq([sid]),
        "{dealt:?}"
    );

    let material = StoredMaterial {
        parts,
        ..StoredMaterial::default()
    };
    let approvable = ApprovableRelease::with_stored_material(checks, material, keys).unwrap();
    let order = world.release_order(approvable).unwrap();
    let mut rng = StdRng::seed_from_u64(10);
    let sealed = order.execute(&world.member(seat).keys, &mut rng).unwrap();
    assert_eq!(sealed.len(), 1);

    let stayed = world.run_checks(&case, signers[0]).unwrap();
    let dealt = stayed.dealt_to_another(&world.member(signers[0]).keys);
    assert!(dealt.is_empty(), "it was dealt its own part");
}

/// A new log repeats all updates at one time, although a successor can sign only after a day.
#[test]
fn an_approver_that_joins_after_a_restore_knows_the_earlier_successors() {
    let mut world = World::without_records();
    let after = trust_with_successor(&world.trust);
    let (mut roster, first) = update(&mut world, &after);
    sign_and_log_update(&mut world, &mut roster, first, &after);
    world.now = world.now.plus(DAY);

    let [leaving, stays, third, fourth] = signer_seats();
    let update = roster
        .propose((leaving.role, leaving.slot), Departure::Lost, None)
        .unwrap();
    let sign =
        |seat: Seat| update.sign(seat.role, seat.slot, world.member(seat).keys.signing_key());
    let successor = seat(Role::Workflow, 3);
    let by_successor = update.sign(successor.role, successor.slot, &signing_key("workflow-3-b"));
    let signatures = vec![sign(stays), by_successor, sign(third), sign(fourth)];
    world.log_leaf(LeafContent::Roster(Box::new(SignedRosterUpdate {
        update,
        signatures,
    })));

    world.sync();

    let origin = world.trust.origin.clone();
    let member = world.follower.for_continued_log(&origin);
    for leaf in std::mem::take(&mut world.leaves) {
        if matches!(
            leaf.content,
            LeafContent::Genesis { .. } | LeafContent::Roster(_)
        ) {
            world.log_leaf(leaf.content);
        }
    }

    // A member of the old log still knows that the second update is pending.
    for (follower, in_force) in [(LogFollower::new(&origin), 2), (member, 1)] {
        let checkpoint = world.leader_checkpoint(&world.leaves);
        let follower = follower
            .replay(&world.leaves, &checkpoint, world.now)
            .unwrap();
        let lifecycle = follower.key_lifecycle();
        let (rebuilt, refused) = lifecycle.roster(roster.certificate());
        assert_eq!(refused, []);
        assert_eq!(rebuilt.number_at(world.now), in_force);
        assert_eq!(rebuilt.number_at(world.now.plus(DAY)), 2);
        assert_eq!(lifecycle.size(), follower.size());
    }
}
