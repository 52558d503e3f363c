//! Tests that a check refuses inputs from another log, request, selection, checkpoint or approver.
//! Each input is valid by itself.

use bailiwick_envelope::Canonical as _;
use bailiwick_envelope::leaf::LeafContent;
use bailiwick_types::{Category, Jurisdiction, Role};

use super::world::{Case, World, name, persist, seat};
use crate::checks::{
    CheckpointRefusal, ConfirmedSelection, CosignedCheckpoint, FoldedCheckpoint, IndexVerifier,
    IndexedSelection, LoggedRequest, PolicyPassed, PolicyRefusal, QuorumCertificate, QuorumRefusal,
    ReleaseLogged, ReleaseLoggedRefusal, RequestRefusal, SelectionRefusal, VerifiedLabels,
    VerifiedSelection,
};
use crate::follower::LogFollower;
use crate::release::{ApprovableRelease, Checks, MismatchError};
use crate::trust::JurisdictionTrust;

fn germany() -> Jurisdiction {
    "DE".parse().unwrap()
}

/// Returns the world's trust file as if it were for Germany, with the same log and keys.
fn german_trust(world: &World) -> JurisdictionTrust {
    let mut trust = world.trust.clone();
    trust.jurisdiction = germany();
    trust
}

fn german_follower() -> LogFollower {
    LogFollower::new("bailiwick.example/DE")
}

/// Logs and approves a second request for the same records.
fn other_request(world: &mut World) -> Case {
    let case = world.submit(&world.request(2));
    world.approve_by_quorums(&case);
    case
}

/// Logs and approves a second selection for a request, which has only its phone numbers.
fn other_selection(world: &mut World, case: &Case) -> Case {
    let request = &case.request;
    let case = world.case_selecting(request, |label| {
        request.covers(label) && label.category == Category::Phone
    });
    world.submit_case(&case);
    world.approve_by_quorums(&case);
    case
}

fn extend_log(world: &mut World) {
    let by = name("operator");
    world.log_leaf(LeafContent::Unfreeze { by });
}

#[test]
fn a_checkpoint_is_not_compared_with_another_log() {
    let mut world = World::new();
    let signed = world.sync();

    let verified = CosignedCheckpoint::verify(&signed, &world.trust, &german_follower(), world.now);
    assert_eq!(verified.err(), Some(CheckpointRefusal::OtherOrigin));
}

#[test]
fn a_request_needs_the_checkpoint_and_the_log_of_its_own_jurisdiction() {
    let mut world = World::new();
    let french = world.submit(&world.request(1)).request;
    let mut german = world.request(2);
    german.jurisdiction = germany();
    world.submit(&german);

    let checkpoint = world.folded_checkpoint();
    let persisted = persist(world.follower.clone());
    let german_checkpoint =
        FoldedCheckpoint::from_persisted(&persisted, &german_trust(&world)).unwrap();

    for (differs, request, checkpoint, follower) in [
        ("request", &german, &checkpoint, &world.follower),
        ("checkpoint", &french, &german_checkpoint, &world.follower),
        ("log", &french, &checkpoint, &german_follower()),
    ] {
        let bytes = request.to_bytes();
        let verified = LoggedRequest::verify(&bytes, checkpoint, follower, &world.trust, world.now);
        let expected = RequestRefusal::OtherJurisdiction;
        assert_eq!(verified.err(), Some(expected), "{differs}");
    }
}

#[test]
fn approvals_are_counted_only_under_the_requests_checkpoint_and_in_its_log() {
    let mut world = World::new();
    let case = world.approved_case();
    let checkpoint = world.folded_checkpoint();
    let request = world.logged_request(checkpoint, &case.request).unwrap();
    extend_log(&mut world);
    let later = world.folded_checkpoint();

    let refusal = |checkpoint, follower: &LogFollower, trust: &JurisdictionTrust| {
        QuorumCertificate::verify(
            checkpoint,
            follower,
            &request,
            case.selection.id(),
            (
                std::slice::from_ref(&world.certificate),
                &Default::default(),
                &Default::default(),
            ),
            trust,
            world.now,
        )
        .err()
    };
    assert_eq!(refusal(&checkpoint, &world.follower, &world.trust), None);

    for (differs, checkpoint, follower, trust) in [
        ("checkpoint", &later, &world.follower, &world.trust),
        ("trust", &checkpoint, &world.follower, &german_trust(&world)),
        ("log", &checkpoint, &german_follower(), &world.trust),
    ] {
        let expected = Some(QuorumRefusal::OtherCheckpoint);
        assert_eq!(refusal(checkpoint, follower, trust), expected, "{differs}");
    }
}

#[test]
fn a_release_leaf_counts_only_in_the_log_of_the_earlier_checks() {
    let mut world = World::new();
    let case = world.approved_case();
    let approvable = world.approvable(&case, seat(Role::Workflow, 1)).unwrap();
    world.log_leaf(LeafContent::Release(*approvable.intent()));

    let signed = world.sync();
    let german_trust = german_trust(&world);
    let [french, german] = [&world.trust, &german_trust].map(|trust| {
        CosignedCheckpoint::verify(&signed, trust, &world.follower, world.now).unwrap()
    });

    for (differs, checkpoint, follower, trust) in [
        ("checkpoint", &german, &world.follower, &world.trust),
        ("trust", &french, &world.follower, &german_trust),
        ("log", &french, &german_follower(), &world.trust),
    ] {
        let verified = ReleaseLogged::verify(&approvable, checkpoint, follower, trust, world.now);
        let expected = ReleaseLoggedRefusal::Checkpoint;
        assert_eq!(verified.err(), Some(expected), "{differs}");
    }
}

#[test]
fn the_policy_is_evaluated_only_with_the_requests_own_approvals_and_case() {
    let seat = seat(Role::Workflow, 1);
    let mut world = World::new();
    let case = world.approved_case();
    let second = other_request(&mut world);
    let phones = other_selection(&mut world, &case);

    let own = world.run_checks(&case, seat).unwrap();
    let other_quorum = world.run_checks(&second, seat).unwrap().quorum;
    extend_log(&mut world);
    let later_quorum = world.run_checks(&case, seat).unwrap().quorum;

    for (quorum, case, expected) in [
        (&own.quorum, &case, None),
        (&other_quorum, &case, Some(PolicyRefusal::OtherRequest)),
        (&later_quorum, &case, Some(PolicyRefusal::OtherRequest)),
        (&own.quorum, &second, Some(PolicyRefusal::OtherCase)),
        (&own.quorum, &phones, Some(PolicyRefusal::OtherCase)),
    ] {
        let (_, known_case) = world.assemble_case(case, seat).unwrap();
        let verified = PolicyPassed::verify(
            &world.policies,
            &world.trust,
            &world.follower,
            &own.request,
            quorum,
            &known_case,
            world.now,
        );
        assert_eq!(verified.err(), expected);
    }
}

/// The inputs for the check of a selection, made without evaluating the policy.
struct SelectionInputs {
    checkpoint: FoldedCheckpoint,
    request: LoggedRequest,
    labels: VerifiedLabels,
    confirmed: ConfirmedSelection,
    indexed: IndexedSelection,
}

impl SelectionInputs {
    fn new(world: &mut World, case: &Case) -> Self {
        let checkpoint = world.folded_checkpoint();
        let request = world.logged_request(checkpoint, &case.request).unwrap();
        let quorum = world.verify_quorum(checkpoint, case).unwrap();
        let labels = world
            .verify_labels(case, &checkpoint, &request, &quorum)
            .unwrap();

        let answers = world.voter_answers(&labels, None);
        let confirmed =
            ConfirmedSelection::verify(&labels, &answers, &name("vault-1"), &world.trust).unwrap();

        let log = (&checkpoint, &world.follower);
        let own_sources = (&world.trust, &world.policies);
        let verifier = IndexVerifier::new(log, &request, &labels, own_sources, world.now).unwrap();
        let indexed = verifier.finish().unwrap();

        Self {
            checkpoint,
            request,
            labels,
            confirmed,
            indexed,
        }
    }

    /// Returns the number of records in the selection, if it passes the check.
    fn verify(&self, world: &World) -> Result<u32, SelectionRefusal> {
        VerifiedSelection::verify(
            &self.checkpoint,
            &world.follower,
            &self.request,
            &self.labels,
            (&self.confirmed, &self.indexed),
        )
        .map(|selection| selection.count())
    }
}

#[test]
fn a_selection_is_verified_only_with_its_own_request_and_comparisons() {
    let mut world = World::new();
    let case = world.approved_case();
    let second = other_request(&mut world);
    assert_eq!(
        SelectionInputs::new(&mut world, &case).verify(&world),
        Ok(3)
    );

    for differs in ["request", "confirmed", "indexed", "checkpoint"] {
        let mut inputs = SelectionInputs::new(&mut world, &case);
        let other = SelectionInputs::new(&mut world, &second);
        match differs {
            "request" => inputs.request = other.request,
            "confirmed" => inputs.confirmed = other.confirmed,
            "indexed" => inputs.indexed = other.indexed,
            _ => {
                extend_log(&mut world);
                inputs.checkpoint = world.folded_checkpoint();
            }
        }

        let expected = Err(SelectionRefusal::OtherRequest);
        assert_eq!(inputs.verify(&world), expected, "{differs}");
    }
}

#[test]
fn a_selection_just_beyond_the_checkpoint_is_not_logged() {
    let mut world = World::new();
    let case = world.find(&world.request(1));
    let request = case.request.id();
    world.log_leaf(LeafContent::Request { request });
    let checkpoint = world.folded_checkpoint();
    world.log_leaf(LeafContent::Selection(case.selection.clone()));
    world.approve_by_quorums(&case);

    let mut inputs = SelectionInputs::new(&mut world, &case);
    inputs.checkpoint = checkpoint;
    inputs.request = world.logged_request(checkpoint, &case.request).unwrap();

    let size = checkpoint.size();
    let expected = SelectionRefusal::NotLogged { size };
    assert_eq!(inputs.verify(&world), Err(expected));
}

/// The policy also has a rule about the cap, but this check must not depend on it.
#[test]
fn a_selection_may_reach_its_requests_cap_but_not_exceed_it() {
    let mut world = World::new();
    let over = |cap| Err(SelectionRefusal::OverCap { count: 3, cap });

    for (cap, expected) in [(2, over(2)), (3, Ok(3)), (4, Ok(3))] {
        let mut request = world.request(1);
        request.cap = cap;
        let case = world.submit(&request);
        world.approve_by_quorums(&case);

        let inputs = SelectionInputs::new(&mut world, &case);
        assert_eq!(inputs.verify(&world), expected);
    }
}

/// Returns `own` with the result of one check taken from `other`.
fn with_check_of(own: &Checks, check: &str, other: &Checks) -> Checks {
    let mut mixed = own.clone();
    let other = other.clone();
    match check {
        "request" => mixed.request = other.request,
        "quorum" => mixed.quorum = other.quorum,
        "freeze" => mixed.not_frozen = other.not_frozen,
        "own reviewer" => mixed.own_reviewer = other.own_reviewer,
        "policy" => mixed.policy = other.policy,
        "subjects" => mixed.subjects = other.subjects,
        "selection" => mixed.selection = other.selection,
        "labels" => mixed.labels = other.labels,
        _ => panic!("unknown check {check}"),
    }
    mixed
}

/// Attack: one check is replaced with a valid result that was made for something else.
#[test]
fn a_release_is_refused_if_any_one_check_was_made_for_something_else() {
    let own_seat = seat(Role::Workflow, 1);
    let mut world = World::new();
    let case = world.approved_case();
    let second = other_request(&mut world);
    let phones = other_selection(&mut world, &case);

    let own = world.run_checks(&case, own_seat).unwrap();
    let of_request = world.run_checks(&second, own_seat).unwrap();
    let of_selection = world.run_checks(&phones, own_seat).unwrap();
    let of_seat = world.run_checks(&case, seat(Role::Workflow, 2)).unwrap();
    extend_log(&mut world);
    let of_checkpoint = world.run_checks(&case, own_seat).unwrap();
    assert!(ApprovableRelease::new(own.clone(), &world.member(own_seat).keys).is_ok());

    world.certify_again();
    let resealed = world.submit(&case.request);
    world.approve_by_quorums(&resealed);
    let of_certificate = world.run_checks(&resealed, own_seat).unwrap();

    for (check, differs, other) in [
        ("request", "checkpoint", &of_checkpoint),
        ("quorum", "checkpoint", &of_checkpoint),
        ("quorum", "selection", &of_selection),
        ("freeze", "checkpoint", &of_checkpoint),
        ("own reviewer", "request", &of_request),
        ("own reviewer", "selection", &of_selection),
        ("policy", "selection", &of_selection),
        ("policy", "seat", &of_seat),
        ("subjects", "request", &of_request),
        ("subjects", "seat", &of_seat),
        ("selection", "checkpoint", &of_checkpoint),
        ("labels", "request", &of_request),
        ("labels", "selection", &of_selection),
        ("labels", "certificate", &of_certificate),
    ] {
        let mixed = with_check_of(&own, check, other);
        let refusal = ApprovableRelease::new(mixed, &world.member(own_seat).keys).err();
        assert_eq!(refusal, Some(MismatchError { check }.into()), "{differs}");
    }
}
