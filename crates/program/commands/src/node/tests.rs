//! Runs `bailiwick org` and `bailiwick node` on folders, and loads the files that they write.
#![allow(clippy::unwrap_used, reason = "a test that cannot set up has failed")]

mod options;
mod publishing;
mod recipients;
mod risks;
mod settings;
mod succession;

use std::path::Path;

use bailiwick_casework::profile::Profile;
use bailiwick_ceremony::{Bundle, Card, Renewal};
use bailiwick_daemon::joined::{MemberFolder, MissingTlsKey};
use bailiwick_envelope::SigningKey;
use bailiwick_keyholder::config::ApproverConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_transport::TlsIdentity;
use clap::Parser;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;

use super::*;
use crate::org::folder::OrgFolder;
use crate::org::{self, OrgOptions};

#[derive(Parser)]
enum Line {
    Org(OrgOptions),
    #[command(subcommand)]
    Node(NodeVerb),
}

/// Runs a command in which `@` stands for the test's folder.
fn command(root: &Path, line: &str) -> Result<(), Failure> {
    let root = format!("{}/", root.display());
    let words = line.split(' ').map(|word| word.replace('@', &root));
    match Line::try_parse_from(std::iter::once(String::new()).chain(words)).unwrap() {
        Line::Org(options) => org::run(&options, Output::default()),
        Line::Node(verb) => run(&verb, Output::default()),
    }
}

/// Sets up the organisations `p` and `c`, and a folder with a card for each member.
fn set_up(root: &Path) {
    set_up_with_vaults_at(root, "localhost");
}

fn set_up_with_vaults_at(root: &Path, address: &str) {
    admit_members(root, address, 3);
    for line in ["@c/c.roster --dir @p", "@p/p.roster --dir @c"] {
        let line = format!("org trust {line} --yes --accept small-committee");
        command(root, &line).unwrap();
    }
}

/// Creates both organisations, each with this many approvers, which is at least three.
fn admit_members(root: &Path, address: &str, approvers: u8) {
    let run = |line: String| command(root, &line).unwrap();
    let init = |kind: &str, name: &str, more: &str| {
        run(format!(
            "node init {kind} {name} --dir @{name} --out @{name}.card{more}"
        ));
        format!(" @{name}.card")
    };

    let policy = include_str!("../../../../../config/policies/minimal.toml");
    std::fs::write(root.join("FR.toml"), policy).unwrap();
    for (side, committee) in [("p", "workflow"), ("c", "legal-review")] {
        run(format!(
            "org init {side} --committee {committee} --domain example.org --dir @{side}"
        ));

        let mut rest = String::new();
        for number in 1..=approvers {
            let approver = format!("{side}{number}");
            rest += &init("approver", &approver, "");
            rest += &init(
                "reviewer",
                &format!("{approver}r"),
                &format!(" --for {approver}"),
            );

            if side == "p" && number <= 3 {
                rest += &init(
                    "vault",
                    &format!("v{number}"),
                    &format!(" --region eu --address {address}"),
                );
            }
        }

        if side == "p" {
            rest += &init("operator", "olga", "");
            rest += " --policy @FR.toml";
        }

        run(format!("org admit --yes --dir @{side}{rest}"));
    }
}

#[test]
fn a_first_join_by_digest_needs_the_other_organisations_signed_roster() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let read = |file: &str| std::fs::read_to_string(root.join(file)).unwrap();
    let bundle = Bundle::verify(&read("p/p.bundle"), None).unwrap();
    let digest = bundle.rosters().digest();
    let join = |more: &str| command(root, &format!("node join @p/p.bundle --yes {more}"));
    join(&format!("--digest {digest} --dir @v1")).unwrap();

    // A copy of the provider's folder can sign a bundle without counsel's roster.
    let mut state: toml::Table = read("p/state.toml").parse().unwrap();
    state.remove("peer_file").unwrap();
    std::fs::write(root.join("p/state.toml"), state.to_string()).unwrap();
    command(root, "org renew --dir @p").unwrap();

    let refused = join(&format!("--digest {digest} --dir @v2")).unwrap_err();
    assert!(refused.why.contains("lacks the signed roster of c"));
    assert!(!root.join("v2/vault.toml").exists());

    join(&format!("--digest {digest} --accept --dir @v2")).unwrap();
    join("--dir @v3").unwrap();

    // The option does not help on a machine that has seen the signed roster.
    assert!(join(&format!("--digest {digest} --accept --dir @v1")).is_err());
}

#[test]
fn a_joined_machine_accepts_only_newer_bundles_of_its_organisation() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    assert!(why("node join @c/c.bundle --code AAAAA --dir @c1").contains("has the code"));
    assert!(why("node join @p/p.bundle --yes --dir @c1").contains("not in the roster"));

    run("node join @c/c.bundle --yes --dir @c1 --console https://decide.example.org");
    run("node join @c/c.bundle --yes --dir @c1r");
    run("node join @p/p.bundle --yes --dir @v2");
    assert_eq!(
        VaultConfig::load(&root.join("v2/vault.toml"))
            .unwrap()
            .node
            .0,
        2
    );

    let profile = Profile::load(&root.join("c1r/profile.toml")).unwrap();
    assert_eq!(profile.reviewer().unwrap().0.slot.number(), 1);
    let path = root.join("c1/approver-legal-review.toml");
    let config = ApproverConfig::load(&path).unwrap();
    assert!(config.wrapping.is_some() && config.console.is_some());

    let tls = TlsIdentity::load(config.tls, config.trust_domain).unwrap();
    assert_eq!(
        tls.identity().to_string(),
        "spiffe://example.org/approver-legal-review/c1"
    );

    // A card is admitted only with its own code.
    let old = std::fs::read_to_string(root.join("c/c.bundle")).unwrap();
    run("node init reviewer gus --for c1 --dir @gus --out @gus.card");
    run("node init reviewer gus --for c1 --dir @thief --out @forged.card");

    let card = Card::verify(&std::fs::read_to_string(root.join("gus.card")).unwrap()).unwrap();
    let admit = |file: &str| format!("org admit @{file} --code {} --dir @c", card.code());
    assert!(why(&admit("forged.card")).contains("no --code matches"));

    run(&admit("gus.card"));
    assert!(why("org trust @c/c.roster --digest AAAAA --dir @p").contains("your digest is"));

    // Copying the new bundle into the folder is enough. Any other file changes nothing.
    let joined = MemberFolder::from_config(&path).unwrap().unwrap();
    let offer = |text: &str| {
        std::fs::write(&joined.offered, text).unwrap();
        joined.refresh().map_err(|error| format!("{error:#}"))
    };

    let new = std::fs::read_to_string(root.join("c/c.bundle")).unwrap();
    assert!(offer(&new).unwrap().is_some());
    let foreign = std::fs::read_to_string(root.join("p/p.bundle")).unwrap();
    for (text, reason) in [
        (old, "was already accepted"),
        (new.replace("gus", "eve"), "changed after it was signed"),
        (foreign, "another organisation"),
    ] {
        assert!(offer(&text).unwrap_err().contains(reason), "{reason}");
        let trust = ApproverConfig::load(&path).unwrap().trust;
        assert!(std::fs::read_to_string(trust).unwrap().contains("\"gus\""));
    }
}

#[test]
fn a_host_changes_its_tls_key_without_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    let read = |file: &str| std::fs::read_to_string(root.join(file)).unwrap();
    run("node join @p/p.bundle --yes --dir @v1");

    let config = VaultConfig::load(&root.join("v1/vault.toml")).unwrap();
    assert_eq!(config.cache_mib_per_group, Some(8));
    let tls = TlsIdentity::load(config.tls.clone(), config.trust_domain).unwrap();
    let old_key = read("v1/tls/key.pem");
    let old_certificate = CertificateDer::from_pem_file(&config.tls.certificate).unwrap();

    // Until the answer arrives, the old key stays in use, and a second request has the same new
    // key.
    run("node renew --dir @v1 --out @first.renewal");
    let both_keys = read("v1/tls/key.pem");
    run("node renew --dir @v1 --out @second.renewal");
    assert_eq!(read("v1/tls/key.pem"), both_keys);

    tls.reload().unwrap();
    assert!(!read("first.renewal").contains("PRIVATE KEY"));

    // A request counts only if the member's own identity key has signed it.
    let joined = MemberFolder::open(&root.join("v1")).unwrap();
    let card = joined
        .accepted()
        .unwrap()
        .own
        .member(&config.name)
        .unwrap()
        .card
        .clone();

    let thief = SigningKey::from_bytes(&[7; 32]);
    for (text, reason) in [
        (
            Renewal::sign(&card, card.request.clone(), &thief).unwrap(),
            "not signed with the key",
        ),
        (
            read("first.renewal").replace("\"v1\"", "\"v2\""),
            "changed after it was signed",
        ),
    ] {
        std::fs::write(root.join("forged.renewal"), text).unwrap();
        assert!(
            why("org renew @forged.renewal --dir @p").contains(reason),
            "{reason}"
        );
    }

    run("org renew @first.renewal --revoke --dir @p");
    assert!(why("org renew @second.renewal --dir @p").contains("already answered"));
    std::fs::write(&joined.offered, read("p/p.bundle")).unwrap();
    joined.refresh().unwrap();
    tls.reload().unwrap();

    let new_certificate = CertificateDer::from_pem_file(&config.tls.certificate).unwrap();
    assert!(tls.verify_client(&[new_certificate]).is_ok());
    assert!(
        tls.verify_client(&[old_certificate]).is_err(),
        "it is revoked"
    );

    run("node join @p/p.bundle --dir @v1");
    assert_eq!(old_key + &read("v1/tls/key.pem"), both_keys);
    tls.reload().unwrap();
}

#[test]
fn a_list_that_services_cannot_load_reaches_no_bundle() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let read = |file: &str| std::fs::read_to_string(root.join(file)).unwrap();
    let write = |file: &str, text: &str| std::fs::write(root.join(file), text).unwrap();

    // Counsel uses its authority as an issuer of its own, and gives a list too long a number.
    let key = rcgen::KeyPair::from_pem(&read("c/private/authority.key")).unwrap();
    let issuer = rcgen::Issuer::from_ca_cert_pem(&read("c/authority.pem"), key).unwrap();
    let list = rcgen::CertificateRevocationListParams {
        this_update: rcgen::date_time_ymd(2020, 1, 1),
        next_update: rcgen::date_time_ymd(2040, 1, 1),
        crl_number: rcgen::SerialNumber::from_slice(&[1; 21]),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: rcgen::KeyIdMethod::Sha256,
    };
    let list = list.signed_by(&issuer).unwrap().pem().unwrap();
    write("c/revocations.pem", &list);

    let state = read("c/state.toml").replace("has_own_issuer = false", "has_own_issuer = true");
    write("c/state.toml", &state);
    std::fs::remove_file(root.join("c/private/authority.key")).unwrap();

    // Its own command would refuse the list, so the roster is signed without that command.
    let mut counsel = OrgFolder::open(&root.join("c")).unwrap();
    let now = bailiwick_client::now();
    let published = counsel
        .organisation
        .publish(&counsel.own, now, &mut bailiwick_random::rng());
    write("c/c.roster", &published.unwrap().roster);
    drop(counsel);

    let bundle = read("p/p.bundle");
    for line in ["org renew --dir @c", "org trust @c/c.roster --yes --dir @p"] {
        let why = command(root, line).unwrap_err().why;
        assert!(why.contains("services cannot load"), "{why}");
    }

    assert_eq!(read("p/p.bundle"), bundle);
}

#[test]
fn a_bundle_is_not_unpacked_through_a_link() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    std::fs::create_dir(root.join("v1/bundle")).unwrap();
    std::os::unix::fs::symlink(root.join("c"), root.join("v1/bundle/keys")).unwrap();
    assert!(command(root, "node join @p/p.bundle --yes --dir @v1").is_err());
    assert!(root.join("c/state.toml").exists());
}

#[test]
fn closing_the_records_of_an_edge_needs_its_name_and_can_be_taken_back() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let stops = |line: &str| {
        let why = command(root, line).unwrap_err().why;
        assert_eq!(why, "the records of e1 would no longer open");
    };

    let trusts_edge = |side: &str| signed_bundle(root, side).trust.contains("\"e1\"");
    for edge in ["e1", "e2"] {
        run(&format!(
            "node init edge {edge} --address localhost --dir @{edge} --out @{edge}.card"
        ));
    }

    let accept = "org trust @p/p.roster --yes --dir @c";
    run("org admit @e1.card --yes --dir @p");
    run(accept);

    let replace = "org admit @e2.card --replaces e1 --departure stolen --yes --dir @p";
    for (side, line) in [("p", replace), ("c", accept)] {
        stops(line);
        stops(&format!("{line} --close-records e2"));
        assert!(trusts_edge(side));
        run(&format!("{line} --close-records e1"));
        assert!(!trusts_edge(side));
    }

    run("node init edge e3 --address localhost --dir @e3 --out @e3.card");
    assert!(command(root, "org admit @e3.card --replaces e1 --yes --dir @p").is_err());
    assert!(!trusts_edge("p"));

    run("org remove e1 --departure retired --yes --dir @p");
    let why = command(root, accept).unwrap_err().why;
    assert_eq!(why, "the records of e1 would open again");

    run(&format!("{accept} --open-records e1"));
    assert!(trusts_edge("p") && trusts_edge("c"));
    assert!(command(root, "org admit @e1.card --yes --dir @p").is_err());
}

/// Makes a card, and returns its file as an argument.
fn card(root: &Path, kind: &str, name: &str, more: &str) -> String {
    let line = format!("node init {kind} {name} --dir @{name} --out @{name}.card{more}");
    command(root, &line).unwrap();
    format!("@{name}.card")
}

/// Checks that a command stops until this one consequence is accepted, and then runs it.
fn needs_acceptance(root: &Path, line: &str, consequence: &str) {
    for wrong in ["", " --accept no-intake --accept one-operator"] {
        if !wrong.contains(consequence) {
            let remedy = command(root, &format!("{line}{wrong}")).unwrap_err().remedy;
            assert!(remedy.ends_with(consequence), "{line}: {remedy}");
        }
    }
    command(root, &format!("{line} --accept {consequence}")).unwrap();
}

fn signed_bundle(root: &Path, side: &str) -> Bundle {
    let text = std::fs::read_to_string(root.join(format!("{side}/{side}.bundle"))).unwrap();
    Bundle::verify(&text, None).unwrap()
}

#[test]
fn a_stolen_edge_with_a_time_keeps_its_records() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    let [first, second] = ["e1", "e2"].map(|name| card(root, "edge", name, " --address localhost"));
    let accept = "org trust @p/p.roster --yes --dir @c";
    run(&format!("org admit {first} --yes --dir @p"));
    run(accept);

    let replace = |departure: &str, year: u16| {
        format!(
            "org admit {second} --replaces e1 --departure {departure} --stolen-since \
             {year}-01-01T00:00:00Z --yes --dir @p"
        )
    };
    assert!(why(&replace("lost", 2020)).contains("only an edge with the departure `stolen`"));
    assert!(why(&replace("stolen", 2999)).contains("in the future"));

    for (side, line) in [("p", replace("stolen", 2020).as_str()), ("c", accept)] {
        needs_acceptance(root, line, "orders-wait");
        let file =
            bailiwick_release_checks::TrustFile::parse(&signed_bundle(root, side).trust).unwrap();
        let trust = file.jurisdiction("FR".parse().unwrap()).unwrap();
        let theft = trust.undeclared_theft(&[]).unwrap();
        assert_eq!(theft.to_string(), "edge e1 since 2020-01-01T00:00:00Z");
        assert!(trust.edge(&theft.name).is_some() && trust.active_edge(&theft.name).is_none());
    }

    // The provider cannot quietly take the theft back.
    run("org remove e1 --departure retired --yes --dir @p");
    assert_eq!(why(accept), "the records of e1 would open again");
}

#[test]
fn both_administrators_must_accept_an_outage_by_its_name() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();

    // The commands ask the vaults before an approver leaves, and must go on without an answer.
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    set_up_with_vaults_at(root, &listener.local_addr().unwrap().to_string());
    std::thread::spawn(move || listener.incoming().for_each(drop));

    let run = |line: &str| command(root, line).unwrap();
    let accept = "org trust @p/p.roster --yes --dir @c";
    for (kind, more, consequence) in [
        ("edge", " --address localhost", "no-edge"),
        ("clerk", "", "no-intake"),
        ("recipient", "", "no-recipient"),
        ("operator", "", "one-operator"),
    ] {
        let name = format!("{kind}-9");
        run(&format!(
            "org admit {} --yes --dir @p",
            card(root, kind, &name, more)
        ));
        run(accept);
        needs_acceptance(
            root,
            &format!("org remove {name} --yes --dir @p"),
            consequence,
        );
        needs_acceptance(root, accept, consequence);
    }

    // The committee needs 2 of 3, so it can do without the keys of one slot, but not of two.
    let replace = |new: &str, old: &str| {
        let card = card(root, "approver", new, "");
        format!("org admit {card} --replaces {old} --yes --dir @p")
    };
    run(&replace("p4", "p1"));
    run(&replace("p5", "p4"));
    run(accept);
    needs_acceptance(root, &replace("p6", "p2"), "lost-keys");
    needs_acceptance(root, accept, "lost-keys");

    for name in ["v4", "v5", "v6"] {
        let card = card(root, "vault", name, " --region eu --address localhost");
        run(&format!("org admit {card} --yes --dir @p"));
    }

    run("org remove v1 --yes --dir @p");
    needs_acceptance(root, "org remove v2 v3 --yes --dir @p", "lost-vaults");
}

/// Copies the provider's folder to `old`, as a backup does.
fn back_up_provider(root: &Path) {
    for folder in ["", "private"] {
        let from = root.join("p").join(folder);
        let to = root.join("old").join(folder);
        bailiwick_daemon::files::create_private_folder(&to).unwrap();
        for entry in std::fs::read_dir(from).unwrap().map(Result::unwrap) {
            if entry.path().is_file() {
                std::fs::copy(entry.path(), to.join(entry.file_name())).unwrap();
            }
        }
    }
}

#[test]
fn an_older_copy_of_the_folder_undoes_nothing_and_can_catch_up() {
    let changes = [
        (
            "org remove mila --accept no-intake --yes --dir @p",
            "mila was removed",
        ),
        ("org admit @v4.card --yes --dir @p", "v4 was admitted"),
        (
            "org renew @mila.renewal --revoke --dir @p",
            "revoked certificate of mila",
        ),
        ("org trust @c/c.roster --yes --dir @p", "older roster of c"),
    ];

    for (change, reason) in changes {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        set_up(root);

        let run = |line: &str| command(root, line).unwrap();
        let why = |line: &str| command(root, line).unwrap_err().why;
        card(root, "vault", "v4", " --region eu --address localhost");
        run(&format!(
            "org admit {} --yes --dir @p",
            card(root, "clerk", "mila", "")
        ));
        run("node join @p/p.bundle --yes --dir @mila");
        run("node renew --dir @mila --out @mila.renewal");
        back_up_provider(root);
        run("org renew --dir @c");
        run(change);
        run("node join @p/p.bundle --yes --dir @v1");
        run("org trust @p/p.roster --yes --dir @c");

        let newest = signed_bundle(root, "p");

        // Signing twice gives the copy a higher version than the machines have.
        run("org renew --dir @old");
        run("org renew --dir @old");

        let refusal = why("node join @old/p.bundle --dir @v1");
        assert!(
            refusal.contains(reason) && refusal.contains("--catch-up"),
            "{refusal}"
        );

        if reason.contains(" was ") {
            assert!(why("org trust @old/p.roster --yes --dir @c").contains(reason));
        }

        run("org renew --catch-up @v1/bundle/accepted.bundle --dir @old");
        run("node join @old/p.bundle --dir @v1");
        run("org trust @old/p.roster --yes --dir @c");

        let repaired = MemberFolder::open(&root.join("v1"))
            .unwrap()
            .accepted()
            .unwrap();
        assert_eq!(repaired.rosters().digest(), newest.rosters().digest());
        assert_eq!(repaired.certificates, newest.certificates);

        // No vault's number is used twice.
        let card = card(root, "vault", "v5", " --region eu --address localhost");
        run(&format!("org admit {card} --yes --dir @old"));
    }
}

#[test]
fn an_older_copy_of_the_folder_continues_the_list_in_force() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    back_up_provider(root);
    std::fs::copy(root.join("p/p.bundle"), root.join("stale.bundle")).unwrap();

    // The copy has never heard of this certificate, or of the pseudonym key of DE.
    let policy = std::fs::read_to_string(root.join("FR.toml")).unwrap();
    std::fs::write(root.join("DE.toml"), policy.replace("\"FR\"", "\"DE\"")).unwrap();

    let cards = ["gus", "ida"]
        .map(|name| card(root, "auditor", name, ""))
        .join(" ");
    run(&format!(
        "org admit {cards} --policy @DE.toml --yes --dir @p"
    ));
    run("node join @p/p.bundle --yes --dir @gus");
    run("node join @p/p.bundle --yes --dir @ida");
    run("org remove gus --yes --dir @p");

    let newest = signed_bundle(root, "p");

    let mut old = OrgFolder::open(&root.join("old")).unwrap();
    let [own_list, other_list] = [newest.own, newest.peer].map(|it| it.revocations.unwrap());
    assert!(!old.organisation.continue_lists(&other_list));
    assert!(old.organisation.continue_lists(&own_list));
    assert!(!old.organisation.continue_lists(&own_list));

    old.save().unwrap();
    drop(old);

    assert!(why("org renew --catch-up @stale.bundle --dir @old").contains("lacks a revocation"));
    assert!(why("org renew --catch-up @stale.bundle --dir @p").contains("the removal of gus"));
    assert!(why("org renew --catch-up @c/c.bundle --dir @old").contains("another organisation"));

    let catch_up = "org renew --catch-up @p/p.bundle --dir @old";
    assert!(why(catch_up).contains("pseudonym key of DE"));
    run(&format!(
        "{catch_up} --pseudonym-key @ida/bundle/keys/pseudonym-DE.key"
    ));
    run("node join @old/p.bundle --yes --dir @v1");

    let config = VaultConfig::load(&root.join("v1/vault.toml")).unwrap();
    let tls = TlsIdentity::load(config.tls, config.trust_domain).unwrap();
    let is_admitted = |name: &str| {
        let path = root.join(name).join("bundle/tls/certificate.pem");
        tls.verify_client(&[CertificateDer::from_pem_file(path).unwrap()])
            .is_ok()
    };
    assert!(is_admitted("ida") && !is_admitted("gus"));
}

#[test]
fn a_machine_keeps_its_bundle_if_it_lacks_the_key_of_the_new_certificate() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let start = || {
        let config = VaultConfig::load(&root.join("v1/vault.toml")).unwrap();
        TlsIdentity::load(config.tls, config.trust_domain).unwrap();
    };
    run("node join @p/p.bundle --yes --dir @v1");

    let joined = MemberFolder::open(&root.join("v1")).unwrap();
    let offer = || {
        std::fs::copy(root.join("p/p.bundle"), &joined.offered).unwrap();
        joined.refresh()
    };

    // The machine is restored from a backup while its request for a new key is under way.
    let key_file = root.join("v1/tls/key.pem");
    let old_key = std::fs::read_to_string(&key_file).unwrap();
    run("node renew --dir @v1 --out @first.renewal");
    std::fs::write(&key_file, &old_key).unwrap();
    run("org renew @first.renewal --dir @p");
    assert!(offer().unwrap_err().is::<MissingTlsKey>());

    start();

    run("node renew --dir @v1 --out @second.renewal");
    assert_ne!(std::fs::read_to_string(&key_file).unwrap(), old_key);
    run("org renew @second.renewal --revoke --dir @p");
    assert!(offer().unwrap().is_some());
    start();
}

#[test]
fn the_signer_notices_a_jump_of_its_clock_and_machines_refuse_an_expired_list() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    command(root, "node join @p/p.bundle --yes --dir @v1").unwrap();

    let mut provider = OrgFolder::open(&root.join("p")).unwrap();
    let now = bailiwick_client::now();
    let days = |count: u64| std::time::Duration::from_secs(count * 86_400);
    let warning = |at| provider.organisation.describe_clock_jump(None, at);
    assert_eq!(warning(now.plus(days(2))), None);
    assert!(
        warning(now.plus(days(365)))
            .unwrap()
            .contains("365 days after")
    );
    assert!(warning(now.minus(days(1))).unwrap().contains("is dated"));

    let published = provider
        .organisation
        .publish(
            &provider.own,
            now.minus(days(31)),
            &mut bailiwick_random::rng(),
        )
        .unwrap();

    let key = &provider.organisation.keys().signing;
    let joined = MemberFolder::open(&root.join("v1")).unwrap();
    let refusal = joined.install(&published.bundle.unwrap().sign(key).unwrap());
    let why = refusal.unwrap_err().to_string();
    assert!(why.contains("the new revocation list expired"), "{why}");
}

#[test]
fn what_a_fast_clock_has_signed_is_refused_and_the_machine_keeps_its_bundle() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    command(root, "node join @p/p.bundle --yes --dir @v1").unwrap();

    let joined = MemberFolder::open(&root.join("v1")).unwrap();
    let before = joined.accepted().unwrap();

    let mut provider = OrgFolder::open(&root.join("p")).unwrap();
    let next_year = bailiwick_client::now().plus(std::time::Duration::from_hours(365 * 24));
    let published = provider
        .organisation
        .publish(&provider.own, next_year, &mut bailiwick_random::rng())
        .unwrap();

    let key = &provider.organisation.keys().signing;
    std::fs::write(
        &joined.offered,
        published.bundle.unwrap().sign(key).unwrap(),
    )
    .unwrap();
    std::fs::write(root.join("p/p.roster"), published.roster).unwrap();
    provider.save().unwrap();
    drop(provider);

    let why = format!("{:#}", joined.refresh().unwrap_err());
    assert!(why.contains("is not valid before"), "{why}");
    assert_eq!(joined.accepted().unwrap(), before);

    for (line, reason) in [
        (
            "node join @v1/organisation.bundle --yes --dir @v2",
            "is not valid before",
        ),
        ("org trust @p/p.roster --yes --dir @c", "is in the future"),
    ] {
        let why = command(root, line).unwrap_err().why;
        assert!(why.contains(reason), "{why}");
    }

    command(root, "org renew --dir @p").unwrap();
    std::fs::copy(root.join("p/p.bundle"), &joined.offered).unwrap();
    assert!(joined.refresh().unwrap().is_some());
}

#[test]
fn a_joined_desk_encrypts_its_inbox_under_its_own_key() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    for line in [
        "node init desk d1 --address localhost --dir @d1 --out @d1.card",
        "org admit --yes --dir @p @d1.card",
        "org trust @p/p.roster --yes --dir @c",
        "org trust @c/c.roster --yes --dir @p",
        "node join @p/p.bundle --yes --dir @d1",
    ] {
        command(root, line).unwrap();
    }

    let desk = root.join("d1");
    let text = std::fs::read_to_string(desk.join("desk.toml")).unwrap();
    let config = bailiwick_daemon::joined::complete(&text, &desk).unwrap();
    let config: toml::Table = config.parse().unwrap();
    assert_eq!(config["inbox_key"], config["signing_key"]);
}

/// Without the voters' regions, a false directory could send calls to a vault anywhere.
#[tokio::test]
async fn only_an_operator_can_call_vaults_with_an_unreadable_trust_file() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    for (name, is_exempt) in [("p1r", false), ("olga", true)] {
        command(root, &format!("node join @p/p.bundle --yes --dir @{name}")).unwrap();
        let path = root.join(name).join("profile.toml");
        let mut profile = bailiwick_casework::profile::Profile::load(&path).unwrap();
        // No vault runs that could have newer lists.
        profile.tls.revocations = None;
        assert!(crate::connect::cluster(&profile).is_ok());

        profile.trust = Some(root.join("lost.toml"));
        match crate::connect::cluster(&profile) {
            Ok(_) => assert!(is_exempt),
            Err(failure) => assert!(!is_exempt && failure.what.contains("lost.toml")),
        }
    }
}
