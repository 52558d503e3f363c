//! Tests what the options of `node init`, `org init`, `org admit`, `org renew` and `org remove`
//! change in the files that the members get.

use std::time::Duration;

use super::*;

/// Admits the provider's cards, and lets both organisations accept each other's rosters.
fn admit(root: &Path, arguments: &str) {
    for line in [
        &format!("org admit --yes --dir @p {arguments}"),
        "org trust @p/p.roster --yes --dir @c",
        "org trust @c/c.roster --yes --dir @p",
    ] {
        command(root, line).unwrap();
    }
}

/// Returns the first jurisdiction in the trust file of counsel's approvers.
fn counsels_trust(root: &Path) -> toml::Value {
    let trust: toml::Table = signed_bundle(root, "c").trust.parse().unwrap();
    trust["jurisdictions"][0].clone()
}

/// Lets a service join the provider, and returns its complete configuration.
fn joined_config(root: &Path, name: &str, file: &str) -> toml::Table {
    command(root, &format!("node join @p/p.bundle --yes --dir @{name}")).unwrap();
    let folder = root.join(name);
    let text = std::fs::read_to_string(folder.join(file)).unwrap();
    let config = bailiwick_daemon::joined::complete(&text, &folder).unwrap();
    config.parse().unwrap()
}

#[test]
fn only_the_members_that_ask_for_a_right_get_it() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let init = |line: &str, name: &str| {
        command(root, &format!("{line} --dir @{name} --out @{name}.card")).unwrap();
        format!("@{name}.card")
    };
    let cards = [
        init("node init reviewer rita --for p1 --caseworker", "rita"),
        init("node init backend cases --calls-desk", "cases"),
        init("node init backend shipper --store-only", "shipper"),
        init("node init backend plain", "plain"),
        init("node init recipient finds --searches", "finds"),
        init("node init recipient opens", "opens"),
        init("node init desk d1 --address localhost", "d1"),
        init("node init edge e1 --address localhost", "e1"),
    ];
    admit(root, &cards.join(" "));

    let trust = counsels_trust(root);
    let caseworkers = trust["caseworkers"].as_array().unwrap();
    let people = Vec::from_iter(caseworkers.iter().map(|entry| entry["person"].as_str()));
    assert_eq!(people, [Some("rita")]);

    let desk = joined_config(root, "d1", "desk.toml");
    assert_eq!(desk["callers"], vec!["cases"].into());
    let edge = joined_config(root, "e1", "edge.toml");
    assert_eq!(edge["store_only"], vec!["shipper"].into());

    // A recipient needs the pseudonym key to match the result of a search.
    for (name, searches) in [("finds", true), ("opens", false)] {
        command(root, &format!("node join @p/p.bundle --yes --dir @{name}")).unwrap();
        let key = root.join(name).join("bundle/keys/pseudonym-FR.key");
        assert_eq!(key.exists(), searches, "{name}");
    }
}

#[test]
fn a_jurisdiction_is_admitted_with_its_size_and_removed_again() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let served = || {
        let jurisdictions = signed_bundle(root, "c").peer.jurisdictions;
        Vec::from_iter(
            jurisdictions
                .iter()
                .map(|served| format!("{} {} {}", served.code, served.replicas, served.partitions)),
        )
    };

    let policy = std::fs::read_to_string(root.join("FR.toml")).unwrap();
    std::fs::write(root.join("IT.toml"), policy.replace("\"FR\"", "\"IT\"")).unwrap();
    admit(root, "--policy @IT.toml --replicas 1 --partitions 4");
    assert_eq!(served(), ["FR 3 1", "IT 1 4"]);

    command(root, "org remove --jurisdiction FR --yes --dir @p").unwrap();
    command(root, "org trust @p/p.roster --yes --dir @c").unwrap();
    assert_eq!(served(), ["IT 1 4"]);
    assert_eq!(counsels_trust(root)["jurisdiction"].as_str(), Some("IT"));
}

#[test]
fn a_new_pseudonym_key_starts_after_the_given_hours() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let renew = "org renew --new-pseudonym-key --dir @p --after-hours";
    let delay = Duration::from_hours(3);
    let earliest = bailiwick_client::now().plus(delay).minute();
    command(root, &format!("{renew} 3")).unwrap();
    let latest = bailiwick_client::now().plus(delay + Duration::from_mins(1));

    let [key] = &signed_bundle(root, "p").own.pseudonym_successors[..] else {
        panic!("the roster must have one new key");
    };
    assert!(
        (earliest..=latest.minute()).contains(&key.not_before),
        "{key:?}"
    );
}

#[test]
fn an_organisation_with_its_own_issuer_makes_no_certificate_authority() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    let mut issuer = rcgen::CertificateParams::default();
    issuer.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let issuer = issuer.self_signed(&key).unwrap().pem();
    std::fs::write(root.join("issuer.pem"), &issuer).unwrap();

    let init = "org init own --committee legal-review --domain example.org --dir @own";
    command(root, &format!("{init} --issuer @issuer.pem")).unwrap();
    assert!(!root.join("own/private/authority.key").exists());

    let own = OrgFolder::open(&root.join("own")).unwrap();
    assert_eq!(own.organisation.roster().authority, issuer);
    drop(own);

    let refusal = command(root, "org revocations --dir @own").unwrap_err();
    assert!(refusal.why.contains("an issuer of its own"), "{refusal}");
}
