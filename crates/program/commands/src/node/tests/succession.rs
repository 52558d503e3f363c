//! Runs a planned succession and the recovery of a lost key on folders, while a service's TLS
//! identity and trust file stay loaded.

use std::sync::Arc;

use bailiwick_daemon::joined::recoveries::REQUEST_WAIT_FILE;
use bailiwick_daemon::trust_source::TrustSource;

use super::*;

/// An approver that is not restarted.
struct RunningApprover {
    joined: MemberFolder,
    config: PathBuf,
    tls: Arc<TlsIdentity>,
    trust: Arc<TrustSource>,
}

impl RunningApprover {
    fn start(root: &Path, name: &str) -> Self {
        let (side, committee) = match &name[..1] {
            "p" => ("p", "workflow"),
            _ => ("c", "legal-review"),
        };

        let join = format!("node join @{side}/{side}.bundle --yes --dir @{name}");
        command(root, &join).unwrap();
        let path = root.join(format!("{name}/approver-{committee}.toml"));
        let config = ApproverConfig::load(&path).unwrap();
        let trust = TrustSource::open(&config.trust, &config.data, config.trust_signer);
        trust.load(|_| Ok(()), |()| Vec::new()).unwrap();

        Self {
            joined: MemberFolder::from_config(&path).unwrap().unwrap(),
            config: path,
            tls: TlsIdentity::load(config.tls, config.trust_domain).unwrap(),
            trust,
        }
    }

    fn offer(&self, bundle: &Path) -> Result<(), String> {
        std::fs::copy(bundle, &self.joined.offered).unwrap();
        self.joined
            .refresh()
            .map_err(|error| format!("{error:#}"))?;
        self.tls.reload().unwrap();
        assert_eq!(
            *self.trust.read().unwrap(),
            self.joined.accepted().unwrap().trust
        );
        Ok(())
    }

    fn certificate(&self) -> CertificateDer<'static> {
        let path = self.joined.paths().unpacked.join("tls/certificate.pem");
        CertificateDer::from_pem_file(path).unwrap()
    }
}

#[test]
fn machines_accept_each_other_throughout_a_planned_succession() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    let machines = ["p1", "p2", "c1"].map(|name| RunningApprover::start(root, name));
    let first_certificate = machines[0].certificate();
    let first_trust = machines[0].trust.read().unwrap();

    run("org succeed @p/p.bundle --dir @next");
    assert!(why("org renew --dir @next").contains("has not taken over"));
    assert!(why("org consent @next/p.succession --code AAAAA --dir @p").contains("has the code"));

    run("org consent @next/p.succession --yes --dir @p");
    assert!(why("org renew --dir @p").contains("has handed over to the key"));
    assert!(why("org succeed @p/p.consent --dir @next").contains("the other organisation"));

    run("org consent @next/p.succession --yes --dir @c");
    for step in ["@p/p.consent @c/c.consent", "--switch", "--finish"] {
        let line = format!("org succeed {step} --dir @next");
        if step.starts_with("--") {
            assert!(why(&line).contains("can stop the service"));
        }

        run(&format!("{line} --accept cut-off"));
        run("org trust @next/p.roster --yes --dir @c");
        for (machine, bundle) in machines.iter().zip(["next/p", "next/p", "c/c"]) {
            machine
                .offer(&root.join(format!("{bundle}.bundle")))
                .unwrap();

            for (server, client) in machines
                .iter()
                .flat_map(|server| machines.iter().map(move |client| (server, client)))
            {
                server
                    .tls
                    .verify_client(&[client.certificate()])
                    .expect(step);
            }
        }
    }

    for machine in &machines {
        assert!(
            machine
                .tls
                .verify_client(std::slice::from_ref(&first_certificate))
                .is_err()
        );
    }

    assert!(
        machines[0]
            .offer(&root.join("p/p.bundle"))
            .unwrap_err()
            .contains("has been replaced")
    );
    assert!(why("node join @p/p.bundle --dir @p1").contains("has been replaced"));

    // After a restart, the saved copy with the old signature is still a fallback, but not a new
    // file.
    let config = ApproverConfig::load(&machines[0].config).unwrap();
    std::fs::write(&config.trust, &*first_trust).unwrap();
    assert!(machines[0].trust.read().is_err());

    std::fs::write(&config.trust, "damaged").unwrap();
    let restarted = TrustSource::open(&config.trust, &config.data, config.trust_signer);
    let loaded = restarted
        .load(|text| Ok(text.to_owned()), |_| Vec::new())
        .unwrap();
    assert_eq!(loaded.trust, *first_trust);

    std::fs::write(&config.trust, machines[0].joined.accepted().unwrap().trust).unwrap();
    restarted.read().unwrap();
}

#[test]
fn a_machine_that_cannot_read_its_accepted_bundle_takes_no_other() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let first = root.join("first.bundle");
    let newest = root.join("c/c.bundle");
    std::fs::copy(&newest, &first).unwrap();
    command(root, "org renew --dir @c").unwrap();

    let machine = RunningApprover::start(root, "c1");
    let accepted = machine.joined.accepted_path();
    std::fs::write(&accepted, "damaged").unwrap();

    let refusal = machine.offer(&first).unwrap_err();
    assert!(refusal.contains("accepted.bundle"), "{refusal}");
    assert_eq!(std::fs::read_to_string(&accepted).unwrap(), "damaged");

    std::fs::remove_file(&accepted).unwrap();
    assert!(machine.offer(&first).unwrap_err().contains("node join"));
    let wrong = command(root, "node join @c/c.bundle --digest AAAAA --dir @c1");
    assert!(wrong.unwrap_err().why.contains("it has the digest"));

    let digest = signed_bundle(root, "c").rosters().digest();
    command(
        root,
        &format!("node join @c/c.bundle --digest {digest} --dir @c1"),
    )
    .unwrap();
    machine.offer(&newest).unwrap();
}

/// Lets the seven days pass that `node consent` has started in a member's folder.
fn end_wait(folder: &Path) {
    let path = folder.join(REQUEST_WAIT_FILE);
    let mut wait: toml::Table = std::fs::read_to_string(&path).unwrap().parse().unwrap();
    wait["since"] = 0.into();
    std::fs::write(&path, wait.to_string()).unwrap();
}

#[test]
fn a_provider_that_has_lost_its_folder_and_its_edges_makes_a_new_record_key() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let edge = card(root, "edge", "e1", " --address localhost");
    run(&format!("org admit {edge} --yes --dir @p"));
    run("org trust @p/p.roster --yes --dir @c");
    for name in ["p1", "p2"] {
        run(&format!("node join @p/p.bundle --yes --dir @{name}"));
    }

    let before = signed_bundle(root, "p").own;
    for lost in ["p", "e1"] {
        std::fs::remove_dir_all(root.join(lost)).unwrap();
    }

    run("org succeed @p1/organisation.bundle --dir @p");
    run("org consent @p/p.succession --yes --dir @c");
    for name in ["p1", "p2"] {
        let consent =
            format!("node consent @p/p.succession --yes --dir @{name} --out @{name}.consent");
        run(&consent);
        end_wait(&root.join(name));
        run(&consent);
    }

    let take_over = "org succeed @p1.consent @p2.consent @c/c.consent --dir @p";
    let refusal = command(root, take_over).unwrap_err();
    assert!(refusal.why.contains("--new-record-key"), "{refusal}");
    run(&format!("{take_over} --new-record-key"));

    // A new edge gets the new key, and the old records keep their pseudonyms.
    let edge = card(root, "edge", "e2", " --address localhost");
    run(&format!(
        "org admit {edge} --replaces e1 --departure lost --yes --dir @p"
    ));
    run("org trust @p/p.roster --yes --dir @c");
    run("org trust @c/c.roster --yes --dir @p");
    run("node join @p/p.bundle --yes --dir @e2");
    assert!(root.join("e2/bundle/keys/record.key").exists());

    let after = signed_bundle(root, "p").own;
    assert_ne!(after.record_key.unwrap(), before.record_key.unwrap());
    assert_eq!(after.pseudonym_keys, before.pseudonym_keys);
}

#[test]
fn each_machine_follows_a_recovery_after_its_own_wait_whatever_a_thief_has_signed() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let run = |line: &str| command(root, line).unwrap();
    let why = |line: &str| command(root, line).unwrap_err().why;
    let machines = ["c1", "c2", "c3"].map(|name| RunningApprover::start(root, name));
    run("node join @c/c.bundle --yes --dir @c1r");

    run("org succeed @c1/organisation.bundle --dir @next");

    // A thief of the old key objects, and gets the provider's consent to a new key of its own.
    run("org renew --dir @c");
    machines[0].offer(&root.join("c/c.bundle")).unwrap();
    run("org succeed @c/c.bundle --dir @thief");
    run("org consent @thief/c.succession --yes --dir @c");
    run("org consent @thief/c.succession --yes --dir @p");
    run("org succeed @c/c.consent @p/p.consent --dir @thief");
    run("org trust @thief/c.roster --yes --dir @p");
    machines[1].offer(&root.join("thief/c.bundle")).unwrap();
    run("node join --dir @c2");

    let consent = |name: &str| {
        format!("node consent @next/c.succession --yes --dir @{name} --out @{name}.consent")
    };
    for name in ["c1", "c2"] {
        run(&consent(name));
        assert!(why(&consent(name)).contains("waits for the recovery"));
        assert!(!root.join(format!("{name}.consent")).exists());
        end_wait(&root.join(name));
        run(&consent(name));
    }

    run("org consent @next/c.succession --yes --dir @p");
    assert!(why("org succeed @c1.consent @p/p.consent --dir @next").contains("2 of its approvers"));
    run("org succeed @c1.consent @c2.consent @p/p.consent --dir @next");
    run("org trust @next/c.roster --yes --dir @p");

    // The third approver has not seen the request, so its wait begins with the bundle.
    let bundle = root.join("next/c.bundle");
    for _ in 0..2 {
        assert!(
            machines[2]
                .offer(&bundle)
                .unwrap_err()
                .contains("waits for the recovery")
        );
    }

    let [wait] = machines[2].joined.waits()[..] else {
        panic!("the machine must have begun one wait");
    };

    assert!(
        wait.alert(&machines[2].joined.accepted().unwrap())
            .is_some()
    );

    // The approver that has pinned the thief's key leaves it, also after a restart.
    machines[1].offer(&bundle).unwrap();
    let restarted = ApproverConfig::load(&machines[1].config).unwrap();
    assert_eq!(
        restarted.trust_signer,
        Some(machines[1].joined.accepted().unwrap().own.key)
    );
    assert!(machines[1].offer(&root.join("thief/c.bundle")).is_err());

    // The others follow this bundle and later ones, though their pinned key is still the old one.
    for step in [
        "renew",
        "succeed --switch --accept cut-off",
        "succeed --finish --accept cut-off",
    ] {
        machines[0].offer(&bundle).unwrap();
        run(&format!("org {step} --dir @next"));
    }

    machines[0].offer(&bundle).unwrap();
    let key = machines[0].joined.accepted().unwrap().own.key;
    assert_eq!(
        ApproverConfig::load(&machines[0].config)
            .unwrap()
            .trust_signer,
        Some(key)
    );

    run("node consent @next/c.succession --wait-only --yes --dir @c1r");
    assert!(why("node join @next/c.bundle --dir @c1r").contains("waits for the recovery"));
    end_wait(&root.join("c1r"));
    run("node join @next/c.bundle --dir @c1r");
    assert_eq!(
        MemberFolder::open(&root.join("c1r"))
            .unwrap()
            .node
            .organisation,
        Some(key)
    );

    Profile::load(&root.join("c1r/profile.toml")).unwrap();

    // A bundle that is merely put in the accepted one's place proves nothing.
    std::fs::copy(&bundle, machines[2].joined.accepted_path()).unwrap();
    assert!(machines[2].joined.accepted().is_err());
}
