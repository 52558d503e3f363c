//! Tests reviewers who have only passkeys.

use std::assert_matches;

use bailiwick_envelope::passkey::{Credential, PasskeyKey};

use super::*;

fn passkey(person: &str, device: &str) -> Passkey {
    let key = PasskeyKey::EdDsa(IdentityKey::of(&identity_key(device)).0);
    Passkey {
        person: name(person),
        passkey: Credential::new("legal.example.org", "https://legal.example.org", key).unwrap(),
    }
}

fn identity(device: &str) -> IdentityKey {
    passkey("dora", device).passkey.identity()
}

fn admit(side: &mut TestOrganisation, person: &str, approver: &str) -> Result<(), CeremonyError> {
    side.organisation
        .admit_passkey_reviewer(&name(person), &name(approver), now(), &mut side.rng)
}

/// Returns both organisations after counsel has made dora the only reviewer of `legal-1`.
fn set_up_with_dora() -> (TestOrganisation, TestOrganisation) {
    let (provider, mut counsel) = set_up_both_organisations();
    counsel.remove("legal-1-person", Departure::Retired);
    counsel
        .organisation
        .admit_passkey(passkey("dora", "phone"))
        .unwrap();
    admit(&mut counsel, "dora", "legal-1").unwrap();
    (provider, counsel)
}

/// Returns the keys that may decide in counsel's first slot, and whether each is a passkey.
fn deciding_keys(bundle: &Bundle) -> Vec<(IdentityKey, bool)> {
    let trust = TrustFile::parse(&bundle.trust).unwrap();
    let france = trust.jurisdictions().next().unwrap();
    france.roster().legal_review.members[0]
        .reviewers
        .iter()
        .map(|reviewer| (reviewer.key, trust.is_passkey(&reviewer.key)))
        .collect()
}

#[test]
fn the_reviewer_gets_no_other_key_and_no_certificate() {
    let (mut provider, mut counsel) = set_up_with_dora();
    provider.accept(&counsel.publish_roster());
    for bundle in [provider.publish_bundle(), counsel.publish_bundle()] {
        assert_eq!(deciding_keys(&bundle), [(identity("phone"), true)]);
        assert!(!bundle.certificates.contains_key(&name("dora")));
        assert_eq!(bundle.own.members_without_bundle_key().count(), 0);
        Organisation::succeed(&bundle, None, now(), &mut counsel.rng).unwrap();
    }
}

#[test]
fn the_other_organisation_sees_the_choice_once() {
    let (mut provider, mut counsel) = set_up_with_dora();
    let proposal = provider.accept(&counsel.publish_roster());
    let line = "+ reviewer dora for legal-1, with passkeys only".to_owned();
    assert!(proposal.changes.contains(&line), "{:?}", proposal.changes);
    assert!(proposal.details[0].starts_with("dora will have no key file"));
    admit(&mut counsel, "dora", "legal-1").unwrap();
    let again = provider.accept(&counsel.publish_roster());
    assert!(again.changes.is_empty() && again.details.is_empty());
}

#[test]
fn admission_needs_the_choice_a_passkey_and_a_free_name() {
    let (_, mut counsel) = set_up_with_dora();
    counsel
        .organisation
        .admit_passkey(passkey("emil", "token"))
        .unwrap();

    let refused = counsel.publish().unwrap_err().to_string();
    assert!(
        refused.contains("emil has a passkey, but is not"),
        "{refused}"
    );

    for (person, approver, reason) in [
        ("fay", "legal-2", "fay has no passkey"),
        ("emil", "workflow-1", "no such approver"),
        ("dora", "legal-2", "already admitted"),
        ("legal-2-person", "legal-2", "already admitted"),
    ] {
        let refused = admit(&mut counsel, person, approver).unwrap_err();
        assert!(refused.to_string().contains(reason), "{refused}");
    }
}

#[test]
fn a_card_without_a_request_must_stand_for_its_owners_passkey() {
    let (provider, counsel) = set_up_with_dora();
    let check = |reason: &str, change: fn(&mut Roster)| {
        let refused = provider.refusal_message(&counsel.forge_roster(change));
        assert!(refused.contains(reason), "{refused}");
    };
    check("neither a key file nor", |roster| roster.passkeys.clear());
    check("neither a key file nor", |roster| {
        roster.passkeys[0].person = name("legal-2-person");
    });

    check("neither a key file nor", |roster| {
        roster.members.last_mut().unwrap().card.identity = identity("placeholder");
    });
    check("cannot be a caseworker", |roster| {
        roster.members.last_mut().unwrap().card.caseworker = true;
    });
    check("listed twice", |roster| {
        roster.passkeys.push(passkey("legal-2-person", "phone"));
    });

    // A signing request cannot hide the choice from the other organisation.
    check("listed twice", |roster| {
        roster.members.last_mut().unwrap().card.request = reviewer_card("dora", "legal-1").request;
    });

    let mut own_card = reviewer_card("emil", "legal-2");
    own_card.request.clear();
    assert!(own_card.check().is_err());
}

#[test]
fn a_replaced_passkey_stops_deciding_and_cannot_come_back() {
    let (mut provider, mut counsel) = set_up_with_dora();
    let before = counsel.publish_bundle();
    counsel
        .organisation
        .admit_passkey(passkey("dora", "token"))
        .unwrap();

    let after = counsel.publish_bundle();
    provider.accept(&counsel.publish_roster());
    assert_eq!(deciding_keys(&after), [(identity("token"), true)]);

    after.own.check_continues(&before.own).unwrap();
    assert!(before.own.check_continues(&after.own).is_err());
    assert!(
        counsel
            .organisation
            .admit_passkey(passkey("dora", "phone"))
            .is_err()
    );
}

#[test]
fn the_reviewer_keeps_the_slot_and_may_not_leave_it_empty() {
    let (_, mut counsel) = set_up_with_dora();
    counsel.remove("legal-1", Departure::Retired);
    counsel.admit(vec![card(Kind::Approver, "legal-5")]);
    let bundle = counsel.publish_bundle();
    assert_eq!(deciding_keys(&bundle), [(identity("phone"), true)]);
    counsel.remove("dora", Departure::Retired);
    let roster = counsel.organisation.roster();
    assert_eq!(roster.missing(), ["a reviewer for legal-5"]);
    let former = &roster.former.last().unwrap().reviewers;
    assert_matches!(&former[..], [only] if only.key == identity("phone"));
    assert!(counsel.publish().is_err());
}
