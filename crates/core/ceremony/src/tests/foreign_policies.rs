//! Tests that a jurisdiction's approvers get the policies of the other states that it answers.

use super::*;
use crate::roster::Rosters;
use crate::trust::{is_made_from, trust_file};

#[test]
fn a_trust_file_lists_the_policy_of_each_accepted_state() {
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
    let roster = counsel
        .publish(&OwnFiles::default(), now(), rng)
        .unwrap()
        .roster;
    provider.accept(provider.examine(&roster).unwrap());

    let bundle = provider
        .publish(&OwnFiles::default(), now(), rng)
        .unwrap()
        .bundle
        .unwrap();
    let trust = |files: OwnFiles| trust_file(bundle.rosters(), &files);

    let listed = |text: &str| {
        ["policies/DE.toml", "policies/FR.toml"].map(|path| text.matches(path).count())
    };

    assert_eq!(listed(&bundle.trust), [1, 2]);
    assert_eq!(listed(&trust(bundle.own_files().unwrap()).unwrap()), [1, 2]);

    // Settings and bundles of 1.7.0 stay valid, but no setting leaves a policy out.
    assert_eq!(listed(&trust(with("true")).unwrap()), [1, 2]);
    let refusal = trust(with("false")).unwrap_err().to_string();
    assert!(refusal.contains("remove `foreign_policies`"), "{refusal}");
    let mut older: toml::Table = bundle.trust.parse().unwrap();
    for section in older["jurisdictions"].as_array_mut().unwrap() {
        section["policies"].as_array_mut().unwrap().truncate(1);
    }
    let older = toml::to_string(&older).unwrap();
    assert_eq!(listed(&older), [1, 1]);
    assert!(is_made_from(&older, bundle.rosters()).unwrap());

    // The other organisation accepts the list, but no other path or digest in it.
    assert!(is_made_from(&bundle.trust, bundle.rosters()).unwrap());
    for (at, _) in bundle.trust.match_indices("policies/FR.toml") {
        let mut changed = bundle.trust.clone();
        changed.insert(at, '/');
        assert!(!is_made_from(&changed, bundle.rosters()).unwrap());
    }
}

#[test]
fn a_european_states_own_policy_is_listed_too() {
    let rng = &mut StdRng::seed_from_u64(3);
    let mut provider = TestOrganisation::provider().organisation;
    let counsel = TestOrganisation::counsel().organisation;
    let mut belgian = served_jurisdiction("BE");
    belgian.policy = include_str!("../../../../../config/policies/Europe.toml")
        .replace("jurisdiction = \"FR\"", "jurisdiction = \"BE\"")
        .replace("forums = [\"FR\"]", "forums = [\"BE\"]");
    provider.serve(belgian, None, rng).unwrap();

    let rosters = Rosters::new(provider.roster(), counsel.roster());
    let trust = trust_file(rosters, &OwnFiles::default()).unwrap();
    assert_eq!(trust.matches("policies/FR.toml").count(), 2);
    assert_eq!(trust.matches("policies/BE.toml").count(), 1);
}
