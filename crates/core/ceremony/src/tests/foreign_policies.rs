//! Tests the setting with which a jurisdiction's approvers get the policies of other states.

use super::*;
use crate::trust::{is_made_from, trust_file};

#[test]
fn a_trust_file_lists_an_accepted_states_policy_only_on_request() {
    let rng = &mut StdRng::seed_from_u64(3);
    let mut provider = TestOrganisation::provider().organisation;
    let mut counsel = TestOrganisation::counsel().organisation;
    let mut german = served_jurisdiction("DE");
    german.policy = german.policy.replace("forums = [", "forums = [\"FR\", ");
    provider.serve(german, None, rng).unwrap();

    let with = |value: &str| OwnFiles {
        settings: format!("foreign_policies = {value}\n{DEFAULT_SETTINGS}"),
        ..OwnFiles::default()
    };
    let roster = counsel.publish(&with("true"), now(), rng).unwrap().roster;
    provider.accept(provider.examine(&roster).unwrap());

    let bundle = provider
        .publish(&with("true"), now(), rng)
        .unwrap()
        .bundle
        .unwrap();
    let trust = |files: OwnFiles| trust_file(bundle.rosters(), &files);

    let listed = |text: &str| {
        ["policies/DE.toml", "policies/FR.toml"].map(|path| text.matches(path).count())
    };

    assert_eq!(listed(&bundle.trust), [1, 2]);
    assert_eq!(listed(&trust(bundle.own_files().unwrap()).unwrap()), [1, 2]);
    assert_eq!(listed(&trust(OwnFiles::default()).unwrap()), [1, 1]);
    assert!(
        trust(with("1"))
            .unwrap_err()
            .to_string()
            .contains("true or false")
    );

    // The other organisation accepts the list, but no other path or digest in it.
    assert!(is_made_from(&bundle.trust, bundle.rosters()).unwrap());
    for (at, _) in bundle.trust.match_indices("policies/FR.toml") {
        let mut changed = bundle.trust.clone();
        changed.insert(at, '/');
        assert!(!is_made_from(&changed, bundle.rosters()).unwrap());
    }
}
