//! Tests the lists that an offline organisation signs ahead.

use super::*;
use crate::lists::{CertificateName, ListContent};
use crate::validity::days;

fn next_courier(side: &mut TestOrganisation) -> (Bundle, Option<Courier>) {
    let bundle = side.publish_bundle();
    let text = bundle.sign(&side.organisation.keys().signing).unwrap();
    let courier = side.organisation.make_courier(&text, now(), &mut side.rng);
    (bundle, courier.unwrap())
}

fn due_list(courier: &Courier, at: Timestamp) -> ListContent {
    ListContent::parse_all(Some(courier.list(at).unwrap())).remove(0)
}

fn serial(certificate: &str) -> u64 {
    CertificateName::parse(certificate).unwrap().serial
}

#[test]
fn a_courier_has_a_fresh_and_complete_list_until_its_end() {
    let (_, mut counsel) = set_up_both_organisations();
    let (before, none) = next_courier(&mut counsel);
    assert!(none.is_none());

    counsel.admit(vec![reviewer_card("gus", "legal-1")]);
    counsel.remove("legal-1-person", Departure::Retired);
    let removed = serial(&before.certificates[&name("legal-1-person")]);
    counsel.own_files.settings += "[publishing]\nconfirm_within = \"3d\"\n";
    counsel.organisation.set_offline(true).unwrap();

    let (bundle, courier) = next_courier(&mut counsel);
    let courier = Courier::from_bytes(&courier.unwrap().to_bytes().unwrap()).unwrap();
    assert_eq!(courier.bundle().unwrap().version(), bundle.version());

    let sealed = courier.sealed_bundle().unwrap();
    assert!(sealed.decrypt(Some(&encryption_key("gus"))).is_ok());

    let mut last_number = 0;
    for day in 0..COURIER_DAYS - 1 {
        let at = now().plus(days(day));
        let list = due_list(&courier, at);
        assert!(list.made <= at && at.since(list.made) < days(1), "{day}");
        assert_eq!(list.ends, Some(list.made.plus(days(LIST_DAYS))));
        assert!(list.revoked.contains_key(&removed) && list.number > last_number);

        last_number = list.number;
        let text = courier.list(at).unwrap().to_owned();
        assert_eq!(bundle.confirmed_at(&[text]), Some(list.made));
    }

    let refused = courier.list(now().plus(days(COURIER_DAYS))).unwrap_err();
    assert!(refused.to_string().contains("ran out"), "{refused}");
}

#[test]
fn each_bundle_revokes_the_last_courier_and_outnumbers_its_lists() {
    let (mut provider, _) = set_up_both_organisations();
    provider.organisation.set_offline(true).unwrap();
    let mut earlier = next_courier(&mut provider).1.unwrap();
    assert!(earlier.sealed_bundle().is_none());
    for stays_offline in [true, false] {
        provider.organisation.set_offline(stays_offline).unwrap();
        let (bundle, next) = next_courier(&mut provider);
        let in_force = bundle.own.lists().remove(0);
        let stale = due_list(&earlier, earlier.ends().minus(days(1)));
        let revoked = serial(&earlier.credentials().0);
        assert!(in_force.revoked.contains_key(&revoked) && !stale.revoked.contains_key(&revoked));
        assert!(stale.number < in_force.number);
        assert_eq!(next.is_some(), stays_offline);
        earlier = next.unwrap_or(earlier);
    }
}

#[test]
fn a_couriers_file_has_no_key_of_the_organisation_and_shows_damage() {
    let (mut provider, _) = set_up_both_organisations();
    provider.organisation.set_offline(true).unwrap();
    let bytes = next_courier(&mut provider).1.unwrap().to_bytes().unwrap();
    let has = |secret: &[u8]| bytes.windows(secret.len()).any(|part| part == secret);
    let keys = provider.organisation.keys();
    let authority = keys.authority.as_ref().unwrap().private_key();
    assert!(!has(keys.signing.as_bytes()) && !has(authority.as_bytes()));
    assert!(has(b"PRIVATE KEY"));
    for length in [0, 30, bytes.len() / 2, bytes.len() - 1] {
        assert!(Courier::from_bytes(&bytes[..length]).is_err(), "{length}");
    }
    let mut changed = bytes.to_vec();
    changed[bytes.len() / 2] ^= 1;
    assert!(Courier::from_bytes(&changed).is_err());
}
