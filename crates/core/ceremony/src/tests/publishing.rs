//! Tests who can read a sealed bundle, and which revocation lists confirm a bundle.

use bailiwick_envelope::{HashTag, HpkeTag, hash};
use bailiwick_threshold::hpke;
use bailiwick_types::PeerRole;
use rand::Rng as _;

use super::*;
use crate::validity::days;

fn turn_on(side: &mut TestOrganisation, limit: &str) {
    side.own_files.settings =
        format!("{DEFAULT_SETTINGS}[publishing]\nconfirm_within = \"{limit}\"\n");
}

fn seal(side: &mut TestOrganisation, bundle: &Bundle) -> (String, SealedBundle) {
    let key = &side.organisation.keys().signing;
    let text = bundle.sign(key).unwrap();
    let sealed = SealedBundle::seal(&text, key, &mut side.rng).unwrap();
    (text, sealed)
}

fn daily_list(side: &mut TestOrganisation, at: Timestamp) -> String {
    side.organisation.revocation_list(at).unwrap().unwrap()
}

#[test]
fn only_present_members_can_read_a_sealed_bundle() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    provider.remove("answers", Departure::Retired);
    provider.own_files.register = Some("# an authority\n".repeat(200_000));

    let bundle = provider.publish_bundle();
    let (text, sealed) = seal(&mut provider, &bundle);
    assert!(sealed.is_whole() && sealed.parts.len() >= 3);

    for id in ["olga", "workflow-2-person", "edge-1"] {
        assert!(
            sealed.decrypt(Some(&encryption_key(id))).unwrap() == text,
            "{id}"
        );
    }

    for id in ["answers", "legal-1"] {
        assert!(sealed.decrypt(Some(&encryption_key(id))).is_err(), "{id}");
    }

    let bundle = counsel.publish_bundle();
    let (text, sealed) = seal(&mut counsel, &bundle);
    assert_eq!(
        sealed.decrypt(Some(&encryption_key("legal-1"))).unwrap(),
        text
    );
    assert!(sealed.decrypt(Some(&encryption_key("vault-1"))).is_err());

    let mut windows = sealed.parts[0].windows(6);
    assert!(!windows.any(|window| window == b"budget") && text.contains("budget"));
}

/// Gives a member the card that release 1.1.0 wrote.
fn drop_bundle_key(side: &mut TestOrganisation, id: &str) {
    let mut members = side.organisation.state.roster.members.iter_mut();
    let card = &mut members
        .find(|member| member.card.name == name(id))
        .unwrap()
        .card;
    card.request = signing_request(&new_tls_key().unwrap(), id).unwrap();
}

#[test]
fn only_a_vault_without_a_bundle_key_keeps_a_bundle_from_being_encrypted() {
    let (mut provider, _) = set_up_both_organisations();
    let digest = provider.publish_bundle().rosters().digest();
    drop_bundle_key(&mut provider, "olga");

    let bundle = provider.publish_bundle();
    let (_, sealed) = seal(&mut provider, &bundle);
    assert!(
        sealed
            .decrypt(None)
            .unwrap_err()
            .to_string()
            .contains("node renew")
    );
    assert!(sealed.open(&identity_key("olga")).is_err());
    assert_eq!(bundle.rosters().digest(), digest);
    assert!(sealed.is_offered_to(PeerRole::Reviewer));

    drop_bundle_key(&mut provider, "vault-2");
    let bundle = provider.publish_bundle();
    let (text, sealed) = seal(&mut provider, &bundle);
    assert!(!sealed.has_first_format());
    assert_eq!(sealed.decrypt(None).unwrap(), text);
    assert!(sealed.is_offered_to(PeerRole::Vault) && sealed.is_offered_to(PeerRole::Operator));

    for kind in [Kind::Approver, Kind::Reviewer, Kind::Panel] {
        assert!(!sealed.is_offered_to(kind.peer_role(Role::LegalReview)));
    }
}

/// The content is built as docs/explanation/cryptography.md describes the format of release 1.1.0.
#[test]
fn a_bundle_of_the_first_format_still_opens() {
    let (_, mut counsel) = set_up_both_organisations();
    let bundle = counsel.publish_bundle();
    let (text, mut sealed) = seal(&mut counsel, &bundle);
    let sender = identity_key("sender");
    let member = identity_key("legal-1-person");
    let shared = member
        .verifying_key()
        .to_montgomery()
        .mul_clamped(sender.to_scalar_bytes());

    let [sender_key, member_key] = [&sender, &member].map(|key| IdentityKey::of(key).0);
    let derive = |purpose: &str| {
        let digest = hash(HashTag::Setup, |e| {
            e.text(purpose)
                .bytes(&sender_key)
                .bytes(&member_key)
                .bytes(shared.as_bytes());
        });
        digest.0
    };

    // With the mask as the seed, the masked seed is zero.
    let key = DecapsulationKey::from_bytes(&derive("bundle mask")).encapsulation_key();
    let info = HpkeTag::Setup.info(|e| {
        e.text("sealed bundle");
    });
    let body = hpke::seal(&mut counsel.rng, &key, &info, text.as_bytes()).unwrap();

    let head = [
        &sender_key[..],
        &[0, 0, 0, 1],
        &derive("bundle locator"),
        &[0; 32],
    ]
    .concat();
    sealed.parts = vec![[head, body].concat()];
    assert!(sealed.has_first_format());
    assert_eq!(sealed.open(&member).unwrap(), text);
    assert!(sealed.open(&identity_key("vault-1")).is_err());
}

#[test]
fn a_changed_part_or_manifest_is_noticed() {
    let (provider, mut counsel) = set_up_both_organisations();
    let bundle = counsel.publish_bundle();
    let (text, sealed) = seal(&mut counsel, &bundle);
    assert!(sealed.manifest.is_signed_by(&bundle.own));
    assert!(!sealed.manifest.is_signed_by(provider.organisation.roster()));

    let changes: [fn(&mut BundleManifest); 5] = [
        |manifest| manifest.version.version += 1,
        |manifest| manifest.version.generation += 1,
        |manifest| manifest.is_last ^= true,
        |manifest| manifest.digest.0[0] ^= 1,
        |manifest| manifest.parts[0].0[0] ^= 1,
    ];

    for change in changes {
        let mut manifest = sealed.manifest.clone();
        change(&mut manifest);
        assert!(!manifest.is_signed_by(&bundle.own));
    }

    let key = encryption_key("legal-1");
    for place in (0..11_000).step_by(499) {
        let mut changed = sealed.clone();
        changed.parts[0][place] ^= 1;
        assert!(!changed.is_whole());

        // A change in another member's entry does not concern this member.
        assert!(
            changed
                .decrypt(Some(&key))
                .ok()
                .is_none_or(|opened| opened == text)
        );

        changed.parts[0].truncate(place);
        assert!(changed.decrypt(Some(&key)).is_err());
    }
}

/// The model remembers the last day on which a list was signed while each bundle was the newest.
#[test]
fn a_list_confirms_only_the_bundle_that_was_the_newest_at_its_date() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    turn_on(&mut provider, "3d");
    turn_on(&mut counsel, "3d");

    let mut rng = StdRng::seed_from_u64(7);
    let mut model = vec![(counsel.publish_bundle(), now())];
    let mut lists = Vec::new();
    for day in 1..=24 {
        let today = now().plus(days(day));

        // The other organisation passes through the same version numbers.
        lists.extend(bundle_at(&mut provider, today).own.revocations);
        let choice = rng.next_u32() % 4;
        if choice == 0 {
            // Turning publishing off must not confirm the last published bundle forever.
            counsel.own_files.settings = DEFAULT_SETTINGS.to_owned();
        }

        if choice <= 1 {
            model.push((bundle_at(&mut counsel, today), today));
        } else {
            lists.push(daily_list(&mut counsel, today));
            model.last_mut().unwrap().1 = today;
        }
    }

    assert!(
        model.len() > 4
            && model
                .iter()
                .any(|(it, _)| it.confirmation_limit().is_none())
    );

    lists.push(daily_list(&mut counsel, now().plus(days(25))));
    model.last_mut().unwrap().1 = now().plus(days(25));
    for (index, (bundle, expected)) in model.iter().enumerate() {
        assert_eq!(bundle.confirmed_at(&lists), Some(*expected), "{index}");
        assert_eq!(bundle.is_outdated_by(&lists), index + 1 < model.len());
    }
}

#[test]
fn a_list_of_another_key_with_the_same_name_confirms_nothing() {
    let (_, mut counsel) = set_up_both_organisations();
    turn_on(&mut counsel, "3d");
    let bundle = counsel.publish_bundle();
    let later = now().plus(days(1));
    let validity = later..later.plus(days(30));
    let impostor = Authority::create("Bailiwick legal-review authority", validity.clone()).unwrap();
    let number = (bundle.version() << 32) + 9;
    let forged = impostor.revocation_list(number, [], validity).unwrap();
    assert_eq!(bundle.confirmed_at(&[forged]), Some(now()));
    let genuine = daily_list(&mut counsel, later);
    assert_eq!(bundle.confirmed_at(&[genuine]), Some(later));
}

#[test]
fn publishing_is_off_until_the_settings_give_a_valid_limit() {
    let (_, mut counsel) = set_up_both_organisations();
    let bundle = counsel.publish_bundle();
    assert!(!bundle.has_published() && bundle.confirmation_limit().is_none());
    assert!(!seal(&mut counsel, &bundle).0.contains("confirm_within"));

    for limit in ["", "3", "0d", "31d", "1.5d", "é", "999999999999999999d"] {
        turn_on(&mut counsel, limit);
        let why = counsel.publish().unwrap_err().to_string();
        assert!(why.contains("confirm_within"), "{limit}: {why}");
    }

    turn_on(&mut counsel, "36h");
    let bundle = counsel.publish_bundle();
    let limit = Duration::from_hours(36);
    assert_eq!(bundle.confirmation_limit(), Some(limit));

    // A new administrator rebuilds the settings from the bundle.
    let rebuilt = bundle.own_files().unwrap();
    assert!(rebuilt.settings.contains("confirm_within = \"36h\""));
    assert!(bundle.has_settings_of(&rebuilt));
}
