//! Tests key certificates, the successors of members, and the messages that supply them with keys.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

use bailiwick_envelope::certificate::{CertificateBody, CertificateError, TrustRoster};
use bailiwick_envelope::keys::SignatureError;
use bailiwick_envelope::reserve::ReservedKeys;
use bailiwick_envelope::resupply::{Resupply, ResupplyPlace};
use bailiwick_envelope::roster::{Departure, Roster, RosterError};
use bailiwick_envelope::{IdentityKey, SignatureTag};
use bailiwick_types::Role::Workflow;
use bailiwick_types::{Digest, SessionId, Timestamp};

use crate::parties::{body, certificate, key, member, member_key, name, slot};

#[test]
fn an_inconsistent_certificate_is_refused_with_its_fault() {
    let fault = |change: fn(&mut CertificateBody)| {
        let mut body = body();
        change(&mut body);
        body.check().err()
    };
    let role = Workflow;
    let slot = slot(2);

    assert_eq!(fault(|_| {}), None);
    assert_eq!(
        fault(|body| body.suite = 2),
        Some(CertificateError::Suite(2))
    );
    assert_eq!(
        fault(|body| body.not_after = Timestamp(9)),
        Some(CertificateError::Periods)
    );
    assert_eq!(
        fault(|body| body.workflow.members.swap(0, 1)),
        Some(CertificateError::Slots { role })
    );
    assert_eq!(
        fault(|body| body.workflow.members[1].periods.clear()),
        Some(CertificateError::PeriodKeys { role, slot })
    );
    assert_eq!(
        fault(
            |body| body.workflow.members[1].reviewers = body.workflow.members[0].reviewers.clone()
        ),
        Some(CertificateError::DuplicateKey { role, slot })
    );

    let share_organisation = |body: &mut CertificateBody| {
        body.workflow.members[0].organisation = name("both");
        body.legal_review.members[2].organisation = name("both");
    };
    assert_eq!(
        fault(share_organisation),
        Some(CertificateError::SharedOrganisation(name("both")))
    );
}

#[test]
fn only_a_minority_that_has_reserved_its_keys_may_be_absent() {
    let absent = |slots: &[u8], signer: fn(u8) -> u8| {
        let mut certificate = certificate();
        let body = &certificate.body;
        for &number in slots {
            let position = usize::from(number - 1);
            let reserved = ReservedKeys::sign(
                body.jurisdiction,
                Workflow,
                body.periods.clone(),
                body.workflow.members[position].clone(),
                &member_key(Workflow, slot(signer(number))),
            );
            certificate.signatures[position].signature = reserved.signature;
        }
        certificate.absent_members()
    };
    let unsigned = |number| CertificateError::Signature {
        role: Workflow,
        slot: slot(number),
        source: SignatureError {
            tag: SignatureTag::Certificate,
        },
    };

    assert_eq!(absent(&[1], |own| own), Ok(vec![(Workflow, slot(1))]));
    assert_eq!(absent(&[1, 2], |own| own), Err(unsigned(2)));
    assert_eq!(absent(&[1], |own| own + 1), Err(unsigned(1)));
}

#[test]
fn a_successor_may_keep_only_the_reviewers_of_a_member_that_left_without_suspicion() {
    let trust = TrustRoster::stated_by(&body());
    let roster = Roster::new(certificate().verify(&trust).unwrap());
    let former = body().workflow.members.remove(0);

    let mut successors = [(); 5].map(|()| member(former.slot, 50));
    successors[1].identity = former.identity;
    successors[2].documents = former.documents;
    successors[3].periods = former.periods;
    successors[4].reviewers = former.reviewers;
    let [
        fresh,
        same_identity,
        same_documents,
        same_periods,
        same_reviewers,
    ] = successors;

    let used = Some(RosterError::UsedKey);
    for (successor, departure, expected) in [
        (fresh, Departure::Stolen, None),
        (same_identity, Departure::Retired, used.clone()),
        (same_documents, Departure::Retired, used.clone()),
        (same_periods, Departure::Retired, used.clone()),
        (same_reviewers.clone(), Departure::Retired, None),
        (same_reviewers, Departure::Stolen, used),
    ] {
        let update = roster.propose((Workflow, former.slot), departure, Some(successor));
        assert_eq!(update.err(), expected, "{departure:?}");
    }
}

#[test]
fn a_resupply_verifies_only_unchanged_and_with_its_holders_key() {
    let place = ResupplyPlace {
        sid: SessionId([1; 32]),
        update: Digest([2; 32]),
        role: Workflow,
        slot: slot(1),
        holder: slot(2),
    };
    let message = Resupply::sign(place, vec![3; 40], &key(1));
    let [holder, stranger] = [1, 2].map(|seed| IdentityKey::of(&key(seed)));
    assert_eq!(message.verify(&holder), Ok(()));

    let mut moved = message.clone();
    moved.place.slot = slot(3);
    let mut altered = message.clone();
    altered.sealed[0] ^= 1;

    let tag = SignatureTag::Resupply;
    for (message, key) in [(message, stranger), (moved, holder), (altered, holder)] {
        assert_eq!(message.verify(&key), Err(SignatureError { tag }));
    }
}
