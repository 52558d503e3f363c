//! Tests how later pseudonym keys reach both organisations, and that none can be lost.

use super::*;
use crate::validity::days;

const FILE: &str = "keys/pseudonym-FR.key";

fn replace(side: &mut TestOrganisation, delay: Duration) -> Result<String, CeremonyError> {
    let start = side
        .organisation
        .replace_pseudonym_keys(now(), delay, &mut side.rng)?;
    Ok(start.to_string())
}

#[test]
fn both_organisations_get_each_new_key_and_keep_the_earlier_keys() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    assert!(!provider.publish_roster().contains("pseudonym_successors"));
    assert!(replace(&mut counsel, days(1)).is_err());

    let mut before = unpacked_file(&counsel.publish_bundle(), "legal-1", FILE).unwrap();

    // The second key cannot start before the first.
    for delay in [days(1), Duration::ZERO] {
        let start = replace(&mut provider, delay).unwrap();
        assert_eq!(start, now().plus(days(1)).minute().to_string());
        let proposal = counsel.accept(&provider.publish_roster());
        assert!(format!("{proposal:?}").contains("a new pseudonym key of FR"));

        let file = unpacked_file(&counsel.publish_bundle(), "legal-1", FILE).unwrap();
        let (secret, time) = file.strip_prefix(&before).unwrap().split_once(' ').unwrap();
        assert_eq!((secret.len(), time.trim()), (64, start.as_str()));

        let bundle = provider.publish_bundle();
        assert_eq!(unpacked_file(&bundle, "edge-1", FILE).unwrap(), file);
        assert!(
            !bundle
                .sign(&provider.organisation.keys().signing)
                .unwrap()
                .contains(secret)
        );
        before = file;
    }
}

#[test]
fn a_roster_cannot_drop_or_move_a_later_key() {
    let (mut provider, mut counsel) = set_up_both_organisations();
    replace(&mut provider, days(1)).unwrap();
    counsel.accept(&provider.publish_roster());

    let changes: [fn(&mut Roster); 2] = [
        |roster| roster.pseudonym_successors.clear(),
        |roster| roster.pseudonym_successors[0].not_before.0 += 1,
    ];
    for change in changes {
        let forged = provider.forge_roster(change);
        let message = counsel.refusal_message(&forged);
        assert!(message.contains("pseudonym key of FR"), "{message}");

        let roster = Roster::verify(&forged).unwrap();
        assert!(
            roster
                .check_continues(provider.organisation.roster())
                .is_err()
        );
    }
}
