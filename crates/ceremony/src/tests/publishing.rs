//! Tests who can read a sealed bundle, and which revocation lists confirm a bundle.

use rand::Rng as _;

use super::*;
use crate::organisation::days;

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
        assert!(sealed.open(&identity_key(id)).unwrap() == text, "{id}");
    }
    for id in ["answers", "legal-1"] {
        assert!(sealed.open(&identity_key(id)).is_err(), "{id}");
    }

    let bundle = counsel.publish_bundle();
    let (text, sealed) = seal(&mut counsel, &bundle);
    assert_eq!(sealed.open(&identity_key("legal-1")).unwrap(), text);
    assert!(sealed.open(&identity_key("vault-1")).is_err());
    let mut windows = sealed.parts[0].windows(6);
    assert!(!windows.any(|window| window == b"budget") && text.contains("budget"));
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
    let key = identity_key("legal-1");
    for place in (0..700).step_by(7) {
        let mut changed = sealed.clone();
        changed.parts[0][place] ^= 1;
        assert!(!changed.is_whole());
        // A change in another member's entry does not concern this member.
        assert!(changed.open(&key).ok().is_none_or(|opened| opened == text));
        changed.parts[0].truncate(place);
        assert!(changed.open(&key).is_err());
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
    let limit = Duration::from_secs(36 * 3600);
    assert_eq!(bundle.confirmation_limit(), Some(limit));
    // A successor rebuilds the settings from the bundle.
    let rebuilt = bundle.own_files().unwrap();
    assert!(rebuilt.settings.contains("confirm_within = \"36h\""));
    assert!(bundle.has_settings_of(&rebuilt));
}
