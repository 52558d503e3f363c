//! Tests attacks on how an approver counts the reviewers' approvals.

use std::assert_matches;

use bailiwick_envelope::approval::{Decision, RefusalCode};
use bailiwick_envelope::certificate::TrustedReviewer;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_policy::Policy;
use bailiwick_types::limits::{LASTING_CERTIFICATES, LIVE_CERTIFICATES};
use bailiwick_types::{Digest, Role};

use super::signer::{self, passkey, wrong_decisions};
use super::world::{Case, POLICY, World, france, name, seat, signing_key};
use crate::checks::{PolicyRefusal, QuorumCertificate, QuorumRefusal};
use crate::refusal::ReleaseRefusal;

pub(super) fn check_quorum(world: &mut World, case: &Case) -> Result<(), QuorumRefusal> {
    let checkpoint = world.checkpoint();
    match world.verify_quorum(&checkpoint, case) {
        Ok(_) => Ok(()),
        Err(ReleaseRefusal::Quorum(refusal)) => Err(refusal),
        Err(other) => panic!("another refusal: {other}"),
    }
}

pub(super) fn too_few(role: Role, counted: usize) -> Result<(), QuorumRefusal> {
    Err(QuorumRefusal::TooFew {
        role,
        counted,
        needed: 2,
    })
}

/// Attack: the workflow committee approves one request and legal review approves another, so that
/// the recipients can pool their shares. Neither request has a quorum.
#[test]
fn mix_two_requests_releases_nothing() {
    let mut world = World::new();
    let first = world.submit(&world.request(1));
    let second = world.submit(&world.request(2));
    for slot in [1, 2, 3] {
        world.approve(&first, seat(Role::Workflow, slot));
        world.approve(&second, seat(Role::LegalReview, slot));
    }

    assert_eq!(
        check_quorum(&mut world, &first),
        too_few(Role::LegalReview, 0)
    );
    assert_eq!(
        check_quorum(&mut world, &second),
        too_few(Role::Workflow, 0)
    );
    assert_matches!(
        world.release_refusal(&first, seat(Role::Workflow, 1)),
        ReleaseRefusal::Quorum(_)
    );
}

/// Attack: a request counts as approved with no approvals at all (openbao #3666).
#[test]
fn approvals_omitted_or_zero_is_refused() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 0));
    // Even if the trust data required no approvals, two would still be needed.
    world.trust.roster.workflow.needed = 0;
    world.trust.roster.legal_review.needed = 0;
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 0));
    // A trust file with a threshold of zero, or with none, does not parse.
    let text = world.trust_text.replace("needed = 2", "needed = 0");
    assert!(crate::TrustFile::parse(&text).is_err());
    let text = world.trust_text.replace("needed = 2\n", "");
    assert!(crate::TrustFile::parse(&text).is_err());
}

/// A committee has grown and raised its threshold. Records sealed before that still need only the
/// threshold of their own certificate.
#[test]
fn a_grown_committee_opens_what_was_sealed_before() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    world.approve_by_quorums(&case);
    let committee = &mut world.trust.roster.workflow;
    let mut more = committee.members[0].clone();
    more.slot = seat(Role::Workflow, 4).slot;
    (more.name, more.identity) = (
        name("workflow-4"),
        IdentityKey::of(&signing_key("workflow-4")),
    );
    more.reviewers = Vec::new();
    committee.members.push(more);
    committee.needed = 4;
    let checkpoint = world.folded_checkpoint();
    assert!(world.verify_quorum(checkpoint, &case).is_ok());
}

/// Attack: one committee approves alone. Even if it is unanimous, nothing is released.
#[test]
fn quorum_of_one_role_only_releases_nothing() {
    for (role, missing) in [
        (Role::Workflow, Role::LegalReview),
        (Role::LegalReview, Role::Workflow),
    ] {
        let mut world = World::new();
        let case = world.submit(&world.request(1));
        for slot in [1, 2, 3] {
            world.approve(&case, seat(role, slot));
        }
        assert_eq!(check_quorum(&mut world, &case), too_few(missing, 0));
        world.approve(&case, seat(missing, 1));
        assert_eq!(check_quorum(&mut world, &case), too_few(missing, 1));
        world.approve(&case, seat(missing, 2));
        assert_eq!(check_quorum(&mut world, &case), Ok(()));
    }
}

/// Attack: the person who entered a request approves it (vault #19214).
#[test]
fn requester_cannot_approve() {
    let mut world = World::new();
    let mut request = world.request(1);
    let member_seat = seat(Role::Workflow, 1);
    request.entered_by = world.member(member_seat).person.clone();
    let case = world.submit(&request);
    for role in Role::ALL {
        world.approve(&case, seat(role, 1));
        world.approve(&case, seat(role, 2));
        world.approve(&case, seat(role, 3));
    }
    assert_eq!(
        check_quorum(&mut world, &case),
        Err(QuorumRefusal::Requester(member_seat))
    );
}

/// Attack: a reviewer with the same name in another jurisdiction approves (openbao #3815). An
/// approval counts only with the key that the approver's trust file lists for that slot.
#[test]
fn namesake_elsewhere_does_not_approve() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    for role in Role::ALL {
        world.approve(&case, seat(role, 1));
    }

    world.approve(&case, seat(Role::LegalReview, 2));

    // Another jurisdiction knows this key under the name of workflow slot 2's reviewer.
    let namesake = SigningKey::from_bytes(&[77; 32]);
    let statement = world.statement(&case, seat(Role::Workflow, 2));
    world.log_approval(statement, &namesake);
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));

    // A reviewer of another slot in the same committee signs for this slot.
    let statement = world.statement(&case, seat(Role::Workflow, 2));
    let neighbour = world.member(seat(Role::Workflow, 3)).reviewer.clone();
    world.log_approval(statement, &neighbour);
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
}

/// Attack: one person has keys in both committees. Such a trust file does not parse, and the count
/// would refuse the approvals even if it did.
#[test]
fn same_person_in_both_roles_is_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    let w = seat(Role::Workflow, 1);
    let l = seat(Role::LegalReview, 1);
    let twice = world.trust_text.replace(
        world.member(l).person.as_str(),
        world.member(w).person.as_str(),
    );
    let error = crate::TrustFile::parse(&twice).unwrap_err();
    assert!(
        error
            .to_string()
            .contains("one person decides for two slots")
    );

    let person = world.member(w).person.clone();
    world.trust.roster.legal_review.members[0].reviewers[0].person = person;
    let expected = QuorumRefusal::SamePerson {
        first: w,
        second: l,
    };
    assert_eq!(check_quorum(&mut world, &case), Err(expected));
}

/// Adds a second reviewer to workflow slot 1, in the trust file and in a new certificate.
fn with_deputy(world: &mut World) -> SigningKey {
    let deputy = SigningKey::from_bytes(&[79; 32]);
    seat_deputy(world, IdentityKey::of(&deputy));
    deputy
}

fn seat_deputy(world: &mut World, key: IdentityKey) {
    let person = name("deputy");
    let reviewers = &mut world.trust.roster.workflow.members[0].reviewers;
    reviewers.push(TrustedReviewer { person, key });
    world.certify_again();
}

/// An approver verifies a passkey's signature itself. A logged approval does not count if any of
/// its fields is wrong.
#[test]
fn a_passkeys_approval_counts_if_every_field_is_right() {
    let mut world = World::new();
    world.trust.second_look = SecondLookWait::NONE;
    seat_deputy(&mut world, passkey().identity());

    let case = world.submit(&world.request(1));
    world.approve(&case, seat(Role::LegalReview, 1));
    world.approve(&case, seat(Role::LegalReview, 2));
    world.approve(&case, seat(Role::Workflow, 2));

    let statement = world.statement(&case, seat(Role::Workflow, 1));
    for (description, approval) in wrong_decisions(&statement) {
        world.log_leaf(LeafContent::Decision(Box::new(approval)));
        let counted = check_quorum(&mut world, &case);
        assert_eq!(counted, too_few(Role::Workflow, 1), "{description}");
    }

    let approval = signer::decide(&statement);
    world.log_leaf(LeafContent::Decision(Box::new(approval)));
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// Any reviewer of a slot counts for that slot and for no other. The certificate and the trust file
/// both name the slot for each key. This avoids a fault seen in openbao, where indirect members of
/// a group were not counted and membership was unclear.
#[test]
fn every_reviewer_of_a_slot_counts_for_it_alone() {
    let mut world = World::new();
    let deputy = with_deputy(&mut world);
    let case = world.submit(&world.request(1));
    world.approve(&case, seat(Role::LegalReview, 1));
    world.approve(&case, seat(Role::LegalReview, 2));
    world.approve(&case, seat(Role::Workflow, 2));
    for other in [seat(Role::Workflow, 3), seat(Role::LegalReview, 3)] {
        let statement = world.statement(&case, other);
        world.log_approval(statement, &deputy);
    }
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
    let statement = world.statement(&case, seat(Role::Workflow, 1));
    world.log_approval(statement, &deputy);
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// Attack: one slot approves twice in order to count as two, with the same reviewer or with two of
/// its reviewers.
#[test]
fn same_slot_counted_twice_is_refused() {
    let mut world = World::new();
    let deputy = with_deputy(&mut world);
    let case = world.submit(&world.request(1));
    for _ in 0..2 {
        world.approve(&case, seat(Role::Workflow, 1));
    }
    let statement = world.statement(&case, seat(Role::Workflow, 1));
    world.log_approval(statement, &deputy);
    world.approve(&case, seat(Role::LegalReview, 1));
    world.approve(&case, seat(Role::LegalReview, 2));
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
}

/// Attack: a reviewer still signs after being removed from the approver's trust file.
#[test]
fn decision_by_revoked_reviewer_is_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    assert_eq!(check_quorum(&mut world, &case), Ok(()));

    // The certificate still names the key, but the trust file no longer does.
    let revoked = IdentityKey::of(&world.member(seat(Role::Workflow, 1)).reviewer);
    let reviewers = &mut world.trust.roster.workflow.members[0].reviewers;
    reviewers.retain(|reviewer| reviewer.key != revoked);
    assert_matches!(
        check_quorum(&mut world, &case),
        Err(QuorumRefusal::Certificate(_))
    );

    // The trust file lists a second reviewer for the slot, but the certificate does not.
    let mut world = World::new();
    let late = SigningKey::from_bytes(&[78; 32]);
    let reviewers = &mut world.trust.roster.workflow.members[1].reviewers;
    reviewers.push(TrustedReviewer {
        person: name("late"),
        key: IdentityKey::of(&late),
    });

    let case = world.submit(&world.request(1));
    world.approve(&case, seat(Role::Workflow, 1));
    let statement = world.statement(&case, seat(Role::Workflow, 2));
    world.log_approval(statement, &late);
    world.approve(&case, seat(Role::LegalReview, 1));
    world.approve(&case, seat(Role::LegalReview, 2));
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
}

/// Attack: approvals of generation 1 are used after the scope was narrowed to generation 2.
#[test]
fn approval_for_generation_one_is_void_after_narrowing() {
    let mut world = World::new();
    let first = world.approved_case();
    let mut narrowed = first.request.clone();
    narrowed.generation = 2;
    narrowed.scope[0].from.0 += 60;

    let second = world.submit(&narrowed);
    assert_eq!(
        check_quorum(&mut world, &second),
        too_few(Role::Workflow, 0)
    );

    // The old approvals do not count either if a vault logs them again with the new request's id.
    let statement = world.statement(&first, seat(Role::Workflow, 1));
    let mut relabelled = bailiwick_envelope::approval::Approval::sign(
        statement,
        &world.member(seat(Role::Workflow, 1)).reviewer.clone(),
    );
    relabelled.statement.request = second.request.id();
    relabelled.statement.selection = second.selection.id();

    let content = bailiwick_envelope::leaf::LeafContent::Decision(Box::new(relabelled));
    world.log_leaf(content);
    assert_eq!(
        check_quorum(&mut world, &second),
        too_few(Role::Workflow, 0)
    );
}

/// A decision does not count if it names another selection, or other certificates or rosters.
#[test]
fn decisions_bind_selection_and_certificates() {
    let mut world = World::new();
    let case = world.submit(&world.request(1));
    world.approve(&case, seat(Role::LegalReview, 1));
    world.approve(&case, seat(Role::LegalReview, 2));
    world.approve(&case, seat(Role::Workflow, 1));

    let seat = seat(Role::Workflow, 2);
    let key = world.member(seat).reviewer.clone();
    let mut statement = world.statement(&case, seat);
    statement.selection.0[0] ^= 1;
    world.log_approval(statement, &key);

    let mut statement = world.statement(&case, seat);
    statement.rosters[0].roster = 1;
    world.log_approval(statement, &key);

    let mut statement = world.statement(&case, seat);
    statement.rosters.clear();
    world.log_approval(statement, &key);
    assert_eq!(check_quorum(&mut world, &case), too_few(Role::Workflow, 1));
}

/// A slot that refused does not count, in whatever order its decisions were logged.
#[test]
fn a_refusal_takes_the_slots_approval_back() {
    let mut world = World::new();
    let case = world.approved_case();
    let member_seat = seat(Role::LegalReview, 2);
    let key = world.member(member_seat).reviewer.clone();
    let mut statement = world.statement(&case, member_seat);
    statement.decision = Decision::Refuse(RefusalCode::Overbroad);
    world.log_approval(statement, &key);
    assert_eq!(
        check_quorum(&mut world, &case),
        too_few(Role::LegalReview, 1)
    );

    world.approve(&case, member_seat);
    assert_eq!(
        check_quorum(&mut world, &case),
        too_few(Role::LegalReview, 1)
    );

    world.approve(&case, seat(Role::LegalReview, 3));
    assert_eq!(check_quorum(&mut world, &case), Ok(()));
}

/// Attack: a vault calls an empty request `no-data`, so that its order can be repeated, and then
/// logs a second selection for it.
#[test]
fn an_empty_request_gets_no_records_later() {
    let mut world = World::new();
    let request = world.request(1);
    let mut empty = world.find(&request);
    empty.selection.count = 0;
    world.submit_case(&empty);
    let case = world.submit(&request);
    world.approve_by_quorums(&case);
    assert_matches!(
        check_quorum(&mut world, &case),
        Err(QuorumRefusal::SelectionNotLogged { .. })
    );
}

/// A selection or a certificate is refused if it is not in the audit log.
#[test]
fn unlogged_selection_or_certificate_refused() {
    let mut world = World::new();
    let mut case = world.approved_case();
    case.selection.root = Digest([1; 32]);
    assert_matches!(
        check_quorum(&mut world, &case),
        Err(QuorumRefusal::SelectionNotLogged { .. })
    );
    let mut world = World::new();
    world.leaves.truncate(1);
    let case = world.approved_case();
    assert_matches!(
        check_quorum(&mut world, &case),
        Err(QuorumRefusal::CertificateNotLogged(_))
    );
}

/// Returns an approved request whose log has the leaf `index` moved to its end. The leaves are the
/// genesis, the certificate, the request, its selection and four approvals.
fn approved_with_last_leaf(index: usize) -> (World, Case) {
    let mut world = World::new();
    let case = world.approved_case();
    world.leaves[index..].rotate_left(1);
    (world, case)
}

#[test]
fn the_first_leaf_beyond_the_checkpoint_does_not_count_for_a_quorum() {
    let certificate = World::without_records().certificate.id();
    for (index, expected) in [
        (1, QuorumRefusal::CertificateNotLogged(certificate)),
        (3, QuorumRefusal::SelectionNotLogged { size: 7 }),
        (4, too_few(Role::Workflow, 1).unwrap_err()),
    ] {
        let (mut world, case) = approved_with_last_leaf(index);
        let last = world.leaves.pop().unwrap();
        let before = world.folded_checkpoint();
        world.leaves.push(last);
        assert_eq!(check_quorum(&mut world, &case), Ok(()));

        let refusal = world.verify_quorum(before, &case).unwrap_err();
        assert_eq!(refusal, ReleaseRefusal::Quorum(expected));
    }
}

/// A release leaf counts only after the quorum is complete, in whatever order a leader logs its
/// parts.
#[test]
fn a_quorum_is_complete_after_the_last_of_its_leaves() {
    for (last, index) in [("request", 2), ("selection", 3), ("approval", 4)] {
        let (mut world, case) = approved_with_last_leaf(index);
        world.approve(&case, seat(Role::Workflow, 3));

        let checkpoint = world.folded_checkpoint();
        let quorum = world.verify_quorum(checkpoint, &case).unwrap();
        assert_eq!(quorum.complete_at(), 8, "{last}");
    }
}

#[test]
fn a_quorum_needs_a_certificate_and_no_more_than_a_shard_can_have() {
    // The certificate is not logged, so a list of an accepted length fails at its first entry.
    let mut world = World::new();
    world.leaves.truncate(1);
    let case = world.approved_case();
    let checkpoint = world.folded_checkpoint();
    let request = world.logged_request(checkpoint, &case.request).unwrap();

    let most = LIVE_CERTIFICATES + LASTING_CERTIFICATES;
    let certificates = vec![world.certificate.clone(); most + 1];
    let not_logged = QuorumRefusal::CertificateNotLogged(world.certificate.id());
    for (count, expected) in [
        (0, QuorumRefusal::Certificates(0)),
        (most, not_logged),
        (most + 1, QuorumRefusal::Certificates(most + 1)),
    ] {
        let verified = QuorumCertificate::verify(
            &checkpoint,
            &world.follower,
            &request,
            case.selection.id(),
            (
                &certificates[..count],
                &Default::default(),
                &Default::default(),
            ),
            &world.trust,
            world.now,
        );
        assert_eq!(verified.err(), Some(expected));
    }
}

/// Attack: "no rule applies" is treated as "all rules passed" (openbao control_group.go). A policy
/// with no rules, or without a mandatory rule, must deny even a fully approved request.
#[test]
fn empty_rule_set_denies() {
    let all = r#"rules = ["R03", "R08", "R14", "R15", "R16", "R17", "R26", "R28", "R29", "R30"]"#;
    let some = r#"rules = ["R14", "R15", "R16", "R17", "R26", "R28", "R29"]"#;
    for rules in ["rules = []", some] {
        let refusal = with_policy(|policy| policy.replace(all, rules));
        assert!(refusal.contains("does not enable rule"), "{refusal}");
    }
}

/// A rule about the order fails if the approver has not received the order, because missing facts
/// are never assumed. Rules about the request's own fields are evaluated normally.
#[test]
fn rules_about_an_unseen_order_deny() {
    for rule in ["R02", "R05", "R09", "R13", "R25", "R27"] {
        let refusal = with_policy(|p| p.replace("\"R08\",", &format!("\"R08\", \"{rule}\",")));
        assert!(refusal.contains(rule), "{refusal}");
    }
    let late = with_policy(|p| p.replace("2026-01-01T00:00:00Z", "2027-01-01T00:00:00Z"));
    assert!(late.contains("R03"), "{late}");
}

/// Attack: an empty allow-list is treated as allowing everyone (redoctober #119).
#[test]
fn empty_allow_list_is_nobody() {
    let refusal = with_policy(|p| p.replace(r#"["tribunal-paris"]"#, "[]"));
    assert!(refusal.contains("R01"), "{refusal}");
    let refusal = with_policy(|p| p.replace(r#"forums = ["FR"]"#, "forums = []"));
    assert!(refusal.contains("R18"), "{refusal}");

    let refusal = with_policy(|p| p.replace(r#"["phone", "ip"]"#, "[]"));
    assert!(refusal.contains("R17"), "{refusal}");

    // An empty list of recipients or edges allows none.
    let mut world = World::new();
    let case = world.approved_case();
    world.trust.recipients.clear();

    let seat = seat(Role::Workflow, 1);
    assert_matches!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::Request(_)
    );

    let mut world = World::new();
    let case = world.approved_case();
    world.trust.edges.clear();
    assert_matches!(
        world.release_refusal(&case, seat),
        ReleaseRefusal::Labels(_)
    );

    // Without its own copy of the policy, an approver releases nothing.
    let mut world = World::new();
    let case = world.approved_case();
    world.policies = crate::PolicyCopies::default();

    let refusal = world.release_refusal(&case, seat);
    assert_matches!(refusal, ReleaseRefusal::Policy(PolicyRefusal::NoCopy(_)));
}

/// A policy may require more approvals than the committee's threshold. The approver waits for them,
/// because a refusal would be final although nothing is wrong.
#[test]
fn a_larger_quorum_of_the_policy_is_waited_for() {
    let mut world = World::new();
    world.use_policy(|policy| policy.replace("workflow = 2", "workflow = 3"));
    let case = world.approved_case();
    let member_seat = seat(Role::Workflow, 1);
    let refusal = world.release_refusal(&case, member_seat);
    let role = Role::Workflow;
    let counted = 2;
    let needed = 3;
    let too_few = PolicyRefusal::TooFew {
        role,
        counted,
        needed,
    };
    assert_eq!(refusal, ReleaseRefusal::Policy(too_few));
    assert!(refusal.may_pass_later());

    world.approve(&case, seat(Role::Workflow, 3));
    assert!(world.run_checks(&case, member_seat).is_ok());
}

/// A request names its policy's digest, and an approver with a different copy refuses it.
#[test]
fn another_policy_version_refused() {
    let mut world = World::new();
    let case = world.approved_case();
    world.use_policy(|policy| policy.replace("version = 1", "version = 2"));
    let refusal = world.release_refusal(&case, seat(Role::Workflow, 1));
    assert!(refusal.to_string().contains("R28"), "{refusal}");
}

/// Attack: a foreign authority asks for records that the law of their custody allows it to have,
/// but its own law does not.
#[test]
fn a_foreign_request_must_also_pass_its_forums_policy() {
    let germany = "DE".parse().unwrap();
    let french = POLICY.replace(r#"forums = ["FR"]"#, r#"forums = ["DE", "FR"]"#);
    let german = french
        .replace(r#"jurisdiction = "FR""#, r#"jurisdiction = "DE""#)
        .replace(r#"["phone", "ip"]"#, r#"["phone"]"#);

    let mut world = World::new();
    world.use_policy(|_| french.clone());
    let [french, german] = [french, german].map(|text| Policy::parse(&text).unwrap());
    let mut pin = world.trust.policies[0].clone();
    (pin.jurisdiction, pin.digest) = (germany, german.digest());
    world.trust.policies.push(pin);

    let mut request = world.request(2);
    (request.forum, request.forum_policy) = (germany, german.digest());
    world.policies = crate::PolicyCopies::new(&world.trust, vec![french, german]).unwrap();
    let foreign = world.submit(&request);
    world.approve_by_quorums(&foreign);

    let seat = seat(Role::Workflow, 1);
    let refusal = world.release_refusal(&foreign, seat);
    let ReleaseRefusal::Policy(PolicyRefusal::Rule {
        jurisdiction,
        reason,
        ..
    }) = refusal
    else {
        panic!("another refusal: {refusal}");
    };
    assert_eq!(jurisdiction, germany);
    assert!(reason.starts_with("R17"), "{reason}");

    // A domestic request is evaluated once, under its own policy.
    let domestic = world.approved_case();
    let policy = world.run_checks(&domestic, seat).unwrap().policy;
    let evaluated: Vec<_> = policy
        .evaluations()
        .iter()
        .map(|(jurisdiction, _)| *jurisdiction)
        .collect();
    assert_eq!(evaluated, [france()]);
}

/// Returns the refusal of an otherwise lawful, approved request that was entered under a changed
/// policy.
fn with_policy(change: impl Fn(&str) -> String) -> String {
    let mut world = World::new();
    world.use_policy(change);
    let case = world.approved_case();
    let refusal = world.release_refusal(&case, seat(Role::Workflow, 1));
    assert_matches!(refusal, ReleaseRefusal::Policy(PolicyRefusal::Rule { .. }));
    refusal.to_string()
}
