//! Tests whose signatures count on roster updates, continuations of a log, declarations of theft,
//! lists of signers and steps of an erasure.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use std::collections::BTreeSet;

use bailiwick_envelope::authorisation::{Action, Authorisation};
use bailiwick_envelope::certificate::{MemberSignature, TrustRoster};
use bailiwick_envelope::continuation::{
    Continuation, ContinuationError, LogBefore, SignedContinuation, TreeHead,
};
use bailiwick_envelope::erasure::{EraseIntent, ErasureAttestation, ErasureStep};
use bailiwick_envelope::extensions::{ExtendedRoster, ExtensionTag, Extensions};
use bailiwick_envelope::hold::CapsuleStatement;
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::people::TrustedOperator;
use bailiwick_envelope::roster::{Departure, Roster, RosterError, SignedRosterUpdate};
use bailiwick_envelope::signers::{SignerRoster, Signers};
use bailiwick_envelope::theft::{Sender, Theft, TheftDeclaration};
use bailiwick_envelope::{IdentityKey, Signature, SignatureTag, SigningKey};
use bailiwick_types::Role::{LegalReview, Workflow};
use bailiwick_types::{Digest, HoldId, KeyId, Role, ShardId, Slot, Timestamp};
use serde_json::json;

use crate::parties::{body, certificate, key, member_key, name, slot};

const ORIGIN: &str = "example.org/FR";

/// Returns the signatures of the first slots of each committee. `counts` has workflow first.
fn signatures(
    counts: [u8; 2],
    sign: impl Fn(Role, Slot, &SigningKey) -> MemberSignature,
) -> Vec<MemberSignature> {
    Role::ALL
        .into_iter()
        .zip(counts)
        .flat_map(|(role, count)| (1..=count).map(move |number| (role, slot(number))))
        .map(|(role, slot)| sign(role, slot, &member_key(role, slot)))
        .collect()
}

#[test]
fn a_roster_update_names_the_committee_that_lacks_signatures() {
    let trust = TrustRoster::stated_by(&body());
    let roster = Roster::new(certificate().verify(&trust).unwrap());
    let update = roster
        .propose((Workflow, slot(3)), Departure::Lost, None)
        .unwrap();
    let too_few = |role| RosterError::TooFew {
        role,
        signed: 1,
        needed: 2,
    };

    for (counts, expected) in [
        ([2, 2], Ok(update.id())),
        ([1, 3], Err(too_few(Workflow))),
        ([2, 1], Err(too_few(LegalReview))),
    ] {
        let signed = SignedRosterUpdate {
            update: update.clone(),
            signatures: signatures(counts, |role, slot, key| update.sign(role, slot, key)),
        };
        assert_eq!(
            roster.clone().admit(signed, Timestamp(1)),
            expected,
            "{counts:?}"
        );
    }
}

#[test]
fn a_continuation_needs_a_quorum_of_each_committee() {
    let head = |leaves| TreeHead {
        leaves,
        root: Digest([1; 32]),
    };
    let continuation = Continuation {
        jurisdiction: body().jurisdiction,
        origin: format!("{ORIGIN}/2"),
        before: LogBefore {
            origin: ORIGIN.to_owned(),
            reason: "restored from a backup".to_owned(),
            cosigned: head(9),
            kept: head(7),
        },
    };
    let trust = TrustRoster::stated_by(&body());
    let too_few = |role| ContinuationError {
        role,
        have: 1,
        needed: 2,
    };

    for (counts, expected) in [
        ([2, 2], Ok(())),
        ([1, 3], Err(too_few(Workflow))),
        ([3, 1], Err(too_few(LegalReview))),
    ] {
        let signed = SignedContinuation {
            continuation: continuation.clone(),
            signatures: signatures(counts, |role, slot, key| continuation.sign(role, slot, key)),
        };
        assert_eq!(signed.verify(&trust), expected, "{counts:?}");
    }
}

#[test]
fn a_theft_needs_the_signatures_of_two_trusted_operators_of_its_cluster() {
    let operators = [("anna", 1), ("ben", 2)].map(|(person, seed)| {
        let entry = json!({ "person": person, "key": IdentityKey::of(&key(seed)) });
        serde_json::from_value::<TrustedOperator>(entry).unwrap()
    });
    let shard = ShardId::home(body().jurisdiction);
    let theft = Theft::new(Sender::Edge, name("edge-1"), Timestamp(1));
    let action = Action::DeclareTheft(theft.clone());

    let declare = |by, seed, origin: &str| {
        let signature =
            Authorisation::sign((origin, shard), &action, Timestamp(2), [0; 16], &key(seed));
        let mut declaration = TheftDeclaration::new(theft.clone(), name(by), origin.to_owned());
        declaration.signature = Some(signature);
        declaration
    };

    for (seed, origin, expected) in [
        (2, ORIGIN, true),
        (2, "example.org/FR/2", true),
        (2, "example.net/FR", false),
        (1, ORIGIN, false),
        (3, ORIGIN, false),
    ] {
        let declarations = [declare("anna", 1, ORIGIN), declare("ben", seed, origin)];
        let is_signed = theft.is_signed_by_two(&declarations, (ORIGIN, shard), &operators);
        assert_eq!(is_signed, expected, "{seed} {origin}");
    }
}

#[test]
fn a_list_of_signers_verifies_only_with_its_extensions_and_its_approvers_key() {
    let plain = SignerRoster::sign(
        (body().jurisdiction, ORIGIN),
        (Workflow, slot(1)),
        Timestamp(1),
        Signers::new(BTreeSet::new(), 2),
        &key(1),
    );
    let mut extensions = Extensions::default();
    extensions.set_critical(ExtensionTag::LATER_KEYS, vec![1]);

    let extended = ExtendedRoster::sign(plain.clone(), extensions.clone(), &key(1));
    let [approver, stranger] = [1, 2].map(|seed| IdentityKey::of(&key(seed)));
    assert_eq!(extended.verify(&approver), Ok(()));

    let stripped = ExtendedRoster::from(extended.roster.clone());
    let added = ExtendedRoster::new(plain, extensions);
    let tag = SignatureTag::Signers;
    for (list, key) in [
        (extended, stranger),
        (stripped, approver),
        (added, approver),
    ] {
        assert_eq!(list.verify(&key), Err(SignatureError { tag }));
    }
}

#[test]
fn each_step_of_an_erasure_verifies_only_with_its_approvers_key() {
    let kid = KeyId([1; 32]);
    let intent = EraseIntent::sign(kid, Workflow, slot(1), Timestamp(20), &key(1));
    let erased = ErasureAttestation::sign(kid, Workflow, slot(1), &key(1));
    let unsigned = CapsuleStatement {
        hold: HoldId([2; 32]),
        kid,
        role: Workflow,
        slot: slot(1),
        count: 1,
        root: Digest([3; 32]),
        signature: Signature::MISSING,
    };
    let kept = CapsuleStatement::sign(unsigned, &key(1));

    let [approver, stranger] = [1, 2].map(|seed| IdentityKey::of(&key(seed)));
    for (step, tag) in [
        (ErasureStep::Intent(intent), SignatureTag::EraseIntent),
        (ErasureStep::Erased(erased), SignatureTag::Erased),
        (ErasureStep::Kept(kept), SignatureTag::Capsules),
    ] {
        assert_eq!(step.verify(&approver), Ok(()));
        assert_eq!(step.verify(&stranger), Err(SignatureError { tag }));
    }
}
