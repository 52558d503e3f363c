//! Tests when an approver counts a reviewer who joined after the records were stored.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::certificate::{
    CertificateError, KeyCertificate, TrustedReviewer, VerifiedCertificate,
};
use bailiwick_envelope::departed_members::FormerMember;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::roster::Departure;
use bailiwick_envelope::schedule::DAY;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_types::{CertificateId, Digest, Role};

use super::lasting::make_lasting;
use super::signer::{self, passkey};
use super::world::{Case, NOON, World, certify_as, name, offered_body, seat, signing_key};
use crate::checks::{
    FoldedCheckpoint, LaterReviewers, QuorumCertificate, QuorumRefusal, approvers_in_office,
};
use crate::keys::{DraftKeys, KeysError, MemberKeys};
use crate::refusal::ReleaseRefusal;
use crate::succession::SeenUpdates;

const SECOND: Duration = Duration::from_secs(1);

/// The refusal when Gus's approval does not count.
const WITHOUT_GUS: QuorumRefusal = QuorumRefusal::TooFew {
    role: Role::Workflow,
    counted: 1,
    needed: 2,
};

fn gus() -> SigningKey {
    signing_key("gus")
}

/// A jurisdiction with stored records, and one approver's knowledge of its certificates.
struct Office {
    world: World,
    certificates: BTreeMap<CertificateId, VerifiedCertificate>,
    seen: SeenUpdates,
}

impl Office {
    /// Lists Gus as a further reviewer of workflow slot 1 in the trust file.
    fn with_gus(mut world: World) -> Self {
        world.trust.roster.workflow.members[0]
            .reviewers
            .push(TrustedReviewer {
                person: name("gus"),
                key: IdentityKey::of(&gus()),
            });
        Self {
            certificates: BTreeMap::from([(world.certificate.id(), world.certificate.clone())]),
            seen: SeenUpdates::default(),
            world,
        }
    }

    /// Logs a certificate with the trust file's members, which the approver has not seen yet.
    fn log_certificate(&mut self) -> VerifiedCertificate {
        let world = &mut self.world;
        let signed = certify_as(&mut world.rng, &mut world.members, &world.trust, |_| {});
        let certificate = signed.id();
        world.log_leaf(LeafContent::Certificate { certificate });
        self.certificates.insert(certificate, signed.clone());
        signed
    }

    fn see_log(&mut self) {
        self.world.sync();
        let follower = &self.world.follower;
        self.seen
            .note_certificates(follower.facts(), follower.size(), self.world.now);
    }

    fn certify(&mut self) -> VerifiedCertificate {
        let certificate = self.log_certificate();
        self.see_log();
        certificate
    }

    fn wait(&mut self, duration: Duration) {
        self.world.now = self.world.now.plus(duration);
    }

    /// Logs a request for the first records, whose quorum depends on Gus's approval.
    fn ask(&mut self, salt: u8) -> Case {
        let world = &mut self.world;
        let mut request = world.request(salt);
        request.not_after = world.now.plus(2 * DAY);
        let case = world.submit(&request);
        world.log_approval(world.statement(&case, seat(Role::Workflow, 1)), &gus());
        world.approve(&case, seat(Role::Workflow, 2));
        world.approve(&case, seat(Role::LegalReview, 1));
        world.approve(&case, seat(Role::LegalReview, 2));
        case
    }

    fn quorum(&mut self, case: &Case) -> Result<QuorumCertificate, QuorumRefusal> {
        let world = &mut self.world;
        let checkpoint = FoldedCheckpoint::from(&world.checkpoint());
        let request = world.logged_request(checkpoint, &case.request).unwrap();
        let involved = std::slice::from_ref(&world.certificate);
        QuorumCertificate::verify(
            &checkpoint,
            &world.follower,
            &request,
            case.selection.id(),
            (involved, &self.certificates, &self.seen),
            &world.trust,
            world.now,
        )
    }

    /// Returns the reason that a new request has no quorum, if there is one.
    fn refusal(&mut self, salt: u8) -> Option<QuorumRefusal> {
        let case = self.ask(salt);
        self.quorum(&case).err()
    }

    /// Returns an office in which Gus was certified a day ago.
    fn after_the_delay() -> Self {
        let mut office = Self::with_gus(World::new());
        office.certify();
        office.wait(DAY);
        office
    }
}

#[test]
fn a_later_reviewer_counts_for_requests_that_are_logged_a_day_after_the_certificate() {
    let mut office = Office::with_gus(World::new());
    office.certify();
    office.wait(DAY - SECOND);
    let early = office.ask(1);
    office.wait(SECOND);
    let case = office.ask(2);
    let quorum = office.quorum(&case).unwrap();
    assert_eq!(quorum.decisions()[0].person, name("gus"));
    assert_eq!(office.quorum(&early).err(), Some(WITHOUT_GUS));

    // Routine new keys do not start the delay again.
    office.certify();
    assert_eq!(office.refusal(3), None);
}

/// Attack: a key that only this member's trust file lists, or that was certified after the request,
/// approves the release of old records.
#[test]
fn a_reviewer_who_was_not_certified_before_the_request_does_not_count() {
    let mut office = Office::with_gus(World::new());
    office.see_log();
    office.wait(DAY);
    let case = office.ask(1);
    assert_eq!(office.quorum(&case).err(), Some(WITHOUT_GUS));
    office.certify();
    office.wait(DAY);
    assert_eq!(office.quorum(&case).err(), Some(WITHOUT_GUS));
}

#[test]
fn lasting_keys_need_the_certificate_but_no_delay() {
    let mut world = World::new();
    let members = &mut world.members;
    world.certificate = certify_as(&mut world.rng, members, &world.trust, make_lasting);
    let certificate = world.certificate.id();
    world.log_leaf(LeafContent::Certificate { certificate });
    let mut office = Office::with_gus(world);
    let early = office.ask(1);
    office.certify();
    assert_eq!(office.quorum(&early).err(), Some(WITHOUT_GUS));
    assert_eq!(office.refusal(2), None);
}

/// Attack: the leader dates the certificate's leaf back, so that nobody has a day to notice it.
#[test]
fn a_backdated_certificate_does_not_shorten_the_delay() {
    let mut office = Office::with_gus(World::new());
    office.log_certificate();
    office.wait(DAY);

    let case = office.ask(1);
    let until = office.world.now.plus(DAY);
    let waits = QuorumRefusal::LaterReviewer { until };
    assert_eq!(office.quorum(&case).err(), Some(waits.clone()));
    assert!(ReleaseRefusal::from(waits.clone()).may_pass_later());

    // A leaf that only the leader has signed starts no delay.
    let facts = office.world.follower.facts();
    let long_ago = office.world.now.minus(DAY);
    office.seen.note_certificates(facts, 2, long_ago);
    assert!(!office.seen.has_all_certificates(facts));

    office.see_log();
    office.wait(DAY - SECOND);
    office.see_log();
    assert_eq!(office.quorum(&case).err(), Some(waits));

    office.wait(SECOND);
    assert_eq!(office.quorum(&case).err(), None);
}

/// A later reviewer who signs with a passkey has two waits, and the approver names the longer one.
#[test]
fn a_later_reviewers_passkey_also_waits_for_the_second_look() {
    let second_look = Duration::from_mins(10);
    let until = NOON.plus(DAY + second_look);
    let later = until.plus(SECOND);

    for (seen_after, expected) in [
        (second_look - SECOND, QuorumRefusal::Waits { until }),
        (second_look, QuorumRefusal::Waits { until }),
        (
            second_look + SECOND,
            QuorumRefusal::LaterReviewer { until: later },
        ),
    ] {
        let mut office = Office::with_gus(World::new());
        office.world.trust.roster.workflow.members[0].reviewers[1].key = passkey().identity();
        office.log_certificate();
        office.wait(seen_after);
        office.see_log();

        office.world.now = NOON.plus(DAY);
        let case = office.ask(1);
        let approval = signer::decide(&office.world.statement(&case, seat(Role::Workflow, 1)));
        office
            .world
            .log_leaf(LeafContent::Decision(Box::new(approval)));
        assert_eq!(office.quorum(&case).err(), Some(expected));
    }
}

/// Attack: a certificate that names Gus but was never logged is passed off as the logged one.
#[test]
fn a_certificate_under_another_id_admits_no_reviewer() {
    let mut office = Office::with_gus(World::new());
    let world = &mut office.world;
    let unlogged = certify_as(&mut world.rng, &mut world.members, &world.trust, |_| {});
    office.certificates.insert(world.certificate.id(), unlogged);

    office.see_log();
    office.wait(DAY);
    assert_eq!(office.refusal(1), Some(WITHOUT_GUS));
}

/// Attack: the same approvers serve another jurisdiction, where they have accepted Gus. A leader
/// logs that jurisdiction's certificate here.
#[test]
fn another_jurisdictions_certificate_admits_no_reviewer() {
    let mut office = Office::with_gus(World::new());
    let world = &mut office.world;
    let mut trust = world.trust.clone();
    trust.jurisdiction = "DE".parse().unwrap();
    let foreign = certify_as(&mut world.rng, &mut world.members, &trust, |body| {
        body.jurisdiction = trust.jurisdiction;
    });

    let certificate = foreign.id();
    world.log_leaf(LeafContent::Certificate { certificate });
    office.certificates.insert(certificate, foreign);
    office.see_log();
    office.wait(DAY);
    assert_eq!(office.refusal(1), Some(WITHOUT_GUS));
}

#[test]
fn a_later_reviewers_refusal_counts_while_the_approver_still_waits() {
    let mut office = Office::with_gus(World::new());
    office.log_certificate();
    office.wait(DAY);
    let case = office.ask(1);
    let world = &mut office.world;
    let mut statement = world.statement(&case, seat(Role::Workflow, 1));
    statement.decision = Decision::Refuse(RefusalCode::Overbroad);
    world.log_approval(statement, &gus());
    world.approve(&case, seat(Role::Workflow, 3));
    let quorum = office.quorum(&case).unwrap();
    assert!(quorum.objections().contains(&seat(Role::Workflow, 1)));
}

#[test]
fn a_reviewer_who_has_left_again_does_not_count() {
    // Gus leaves this member's trust file.
    let mut office = Office::after_the_delay();
    let stale = office.world.trust.clone();
    let member = &mut office.world.trust.roster.workflow.members[0];
    let reviewers = member.reviewers.split_off(1);
    office.world.trust.former.push(FormerMember {
        reviewers,
        ..former(&office.world, Role::Workflow, 0, Departure::Retired)
    });
    assert_eq!(office.refusal(1), Some(WITHOUT_GUS));

    // A member with an outdated trust file learns it from the newest certificate.
    office.certify();
    office.world.trust = stale;
    assert_eq!(office.refusal(2), Some(WITHOUT_GUS));
}

fn former(world: &World, role: Role, index: usize, departure: Departure) -> FormerMember {
    let member = &world.trust.roster().committee(role).members[index];
    FormerMember {
        role,
        slot: member.slot,
        name: member.name.clone(),
        organisation: member.organisation.clone(),
        identity: member.identity,
        reviewers: member.reviewers.clone(),
        departure,
    }
}

/// Attack: one organisation, or a thief of its administrator's key, adds a reviewer that the other
/// has not accepted.
#[test]
fn the_other_committee_certifies_no_reviewer_that_its_trust_file_lacks() {
    let unchanged = World::new().trust;
    let Office { mut world, .. } = Office::with_gus(World::new());
    let keys: Vec<DraftKeys> = (0..world.members.len())
        .map(|_| DraftKeys::generate(&mut world.rng, 1))
        .collect();
    let body = offered_body(&world.members, &keys, &world.trust, Digest([1; 32]));
    let refusals: Vec<_> = world
        .members
        .iter()
        .zip(&keys)
        .filter(|(member, _)| member.seat.role == Role::LegalReview)
        .map(|(member, keys)| member.keys.sign_certificate(&body, &unchanged, keys).err())
        .collect();

    let not_trusted = KeysError::Certificate(CertificateError::NotTrusted {
        role: Role::Workflow,
        slot: Some(seat(Role::Workflow, 1).slot),
    });
    assert_eq!(refusals, vec![Some(not_trusted); 3]);
}

/// Attack: one organisation and the vaults log a certificate in which keys of their own, or the
/// stolen keys of former members, sign for the other committee.
#[test]
fn a_certificate_needs_a_quorum_of_signers_who_are_in_office() {
    for (replaced, are_former, counts) in [(1, true, true), (2, true, false), (1, false, false)] {
        let mut office = Office::with_gus(World::new());
        let world = &mut office.world;
        let mut trust = world.trust.clone();
        let mut displaced = Vec::new();
        for index in 0..replaced {
            let slot = world.trust.roster.legal_review.members[index].slot;
            let at = world
                .members
                .iter()
                .position(|member| member.seat == seat(Role::LegalReview, slot.number()))
                .unwrap();
            let name = world.members[at].keys.name().clone();
            let keys = MemberKeys::new(name, signing_key(&format!("thief-{index}")));
            world.trust.roster.legal_review.members[index].identity = keys.identity();
            displaced.push((at, std::mem::replace(&mut world.members[at].keys, keys)));

            if are_former {
                trust
                    .former
                    .push(former(world, Role::LegalReview, index, Departure::Stolen));
            }
        }

        office.log_certificate();
        office.world.trust = trust;
        for (at, keys) in displaced {
            office.world.members[at].keys = keys;
        }

        office.see_log();
        office.wait(DAY);
        let expected = (!counts).then_some(WITHOUT_GUS);
        assert_eq!(office.refusal(1), expected, "{replaced} {are_former}");
    }
}

/// A reviewer of a new approver gets no vote in a slot whose keys that approver was never given.
#[test]
fn a_later_reviewer_counts_only_for_the_approver_that_has_the_records_slot() {
    let mut office = Office::with_gus(World::new());
    let world = &mut office.world;
    let departed = former(world, Role::Workflow, 0, Departure::Lost);
    world.members[0].keys = MemberKeys::new(departed.name.clone(), signing_key("successor"));
    world.trust.roster.workflow.members[0].identity = world.members[0].keys.identity();
    world.trust.former.push(departed);
    office.certify();
    office.wait(DAY);
    assert_eq!(office.refusal(1), Some(WITHOUT_GUS));
}

#[test]
fn the_prediction_for_operators_follows_the_same_rule() {
    let mut office = Office::with_gus(World::new());
    let newest = office.certify();
    let trust = office.world.trust.roster();
    let has_gus = |day_old| {
        let later = LaterReviewers::new(Some(&newest), day_old, trust);
        let approvers =
            approvers_in_office(&office.world.certificate, later, trust, Role::Workflow);
        approvers[0].1.contains(&name("gus"))
    };
    assert_eq!([None, Some(&newest)].map(has_gus), [false, true]);
}

#[test]
fn an_absent_member_accepts_no_reviewer_until_it_has_signed() {
    let unchanged = World::new().trust;
    let Office { mut world, .. } = Office::with_gus(World::new());
    let mut keys: Vec<DraftKeys> = (0..world.members.len())
        .map(|_| DraftKeys::generate(&mut world.rng, 1))
        .collect();
    let body = offered_body(&world.members, &keys, &world.trust, Digest([1; 32]));
    let mut signatures: Vec<_> = world
        .members
        .iter()
        .zip(&keys)
        .map(|(member, keys)| {
            member
                .keys
                .sign_certificate(&body, &world.trust, keys)
                .unwrap()
        })
        .collect();

    let absent = &world.members[2].keys;
    let reserve = absent.reserve(&unchanged, &[(body.periods.clone(), keys.remove(2))]);
    signatures[2].signature = reserve.unwrap().runs[0].signature;

    let mut certificate = KeyCertificate { body, signatures };
    let verify =
        |certificate: &KeyCertificate| certificate.clone().verify(world.trust.roster()).unwrap();

    // Once another signer has left, the absent member would be the second of the quorum.
    let mut roster = world.trust.roster().clone();
    roster.workflow.members[1].identity = IdentityKey::of(&signing_key("successor"));

    let counts_gus = |later: &VerifiedCertificate| {
        let later = LaterReviewers::new(Some(later), Some(later), &roster);
        approvers_in_office(&world.certificate, later, &roster, Role::Workflow)[0]
            .1
            .contains(&name("gus"))
    };

    let without = verify(&certificate);
    assert!(!counts_gus(&without));

    let refused = absent.sign_after_absence(&without, &unchanged);
    assert_matches!(refused, Err(KeysError::Certificate(_)));
    let present = &world.members[0].keys;
    assert_eq!(
        present.sign_after_absence(&without, &world.trust),
        Err(KeysError::OtherEntry)
    );

    certificate.signatures[2] = absent.sign_after_absence(&without, &world.trust).unwrap();
    assert!(counts_gus(&verify(&certificate)));
}
