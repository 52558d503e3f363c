//! Tests the margins that a new cluster must have, and the settings without which a service does
//! not start.

use bailiwick_client::TrustFile;
use bailiwick_daemon::service::check_trust;

use super::*;
use crate::bootstrap::refuse_without_backups;
use crate::connect::ensure_voters;
use crate::setup::{ensure_commands_are_signed, ensure_committees_survive};

const TRUST: [&str; 2] = [
    "org trust @c/c.roster --yes --dir @p",
    "org trust @p/p.roster --yes --dir @c",
];

fn providers_trust(root: &Path) -> TrustFile {
    toml::from_str(&signed_bundle(root, "p").trust).unwrap()
}

#[test]
fn one_small_committee_needs_both_administrators_once() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    admit_members(root, "localhost", 6);
    command(root, "org admit --needed 5 --dir @c").unwrap();

    for line in TRUST {
        needs_acceptance(root, line, "small-committee");
    }
    for line in TRUST {
        command(root, line).unwrap();
    }

    let refusal = ensure_committees_survive(&providers_trust(root)).unwrap_err();
    assert!(refusal.why.contains("legal-review needs 5 of 6"));
}

#[test]
fn a_hand_written_trust_file_needs_operators_and_voters() {
    let sample = include_str!("../../../../../../config/trust.toml");
    let mut trust: TrustFile = toml::from_str(sample).unwrap();
    ensure_commands_are_signed(&trust).unwrap();
    ensure_voters(&trust).unwrap();

    trust.jurisdictions[0].operators.clear();
    let refusal = ensure_commands_are_signed(&trust).unwrap_err();
    assert!(refusal.why.contains("no operators for FR"), "{refusal}");
    trust.jurisdictions[0].voters.clear();
    let refusal = ensure_voters(&trust).unwrap_err().to_string();
    assert!(refusal.contains("no voters for FR"), "{refusal}");
}

#[test]
fn an_edge_or_a_desk_needs_voters_outside_development() {
    let sample = include_str!("../../../../../../config/trust.toml");
    let mut file: toml::Table = toml::from_str(sample).unwrap();
    let france = file["jurisdictions"][0].as_table_mut().unwrap();
    france.remove("voters");

    let check = |text: &str| check_trust(text, &["FR".parse().unwrap()]);
    let text = file.to_string();
    check(&text).unwrap();
    let refusal = check(&text.replace("bailiwick.example/FR", "example.org/FR")).unwrap_err();
    assert!(
        refusal.to_string().contains("`voters` is missing"),
        "{refusal}"
    );
}

#[test]
fn six_approvers_need_no_acceptance_until_their_margin_shrinks() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    admit_members(root, "localhost", 6);
    for line in TRUST {
        command(root, line).unwrap();
    }
    ensure_committees_survive(&providers_trust(root)).unwrap();

    for line in ["org admit --needed 5 --dir @c", TRUST[0]] {
        needs_acceptance(root, line, "small-committee");
    }
}

#[test]
fn a_new_cluster_needs_a_backup_in_each_region() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    let refusal = || refuse_without_backups(&signed_bundle(root, "p")).map(|failure| failure.why);
    assert_eq!(refusal().unwrap(), "the vaults in eu have no backup");

    let path = root.join("p/settings.toml");
    let backup = "[backup.eu]\nkey = 'backup.writer'\nfolder = '/mnt/backups'\n";
    std::fs::write(&path, std::fs::read_to_string(&path).unwrap() + backup).unwrap();
    command(root, "org renew --dir @p").unwrap();
    assert_eq!(refusal(), None);

    let vault = card(root, "vault", "v4", " --region us --address localhost");
    command(root, &format!("org admit {vault} --yes --dir @p")).unwrap();
    assert_eq!(refusal().unwrap(), "the vaults in us have no backup");
}

/// Writes a sample configuration with this trust domain, and with `line` in place of `key`'s line.
fn write_sample(path: &Path, sample: &str, domain: &str, key: &str, line: &str) {
    let old = sample.lines().find(|old| old.starts_with(key)).unwrap();
    let text = sample
        .replace(old, line)
        .replace("\"bailiwick.example\"", &format!("\"{domain}\""));
    std::fs::write(path, text).unwrap();
}

#[test]
fn a_hand_written_service_must_state_its_revocation_lists_and_wrapping() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("service.toml");
    let approver = include_str!("../../../../../../config/approver-workflow.toml");
    let vault = include_str!("../../../../../../config/vault.toml");

    for (sample, key) in [
        (approver, "wrapping"),
        (approver, "revocations"),
        (vault, "revocations"),
    ] {
        let load = |domain: &str| {
            write_sample(&path, sample, domain, key, "");
            if sample == approver {
                ApproverConfig::load(&path).map(drop)
            } else {
                VaultConfig::load(&path).map(drop)
            }
        };
        let error = load("example.org").unwrap_err().to_string();
        assert!(error.contains(&format!("{key}: missing")), "{error}");
        load("bailiwick.example").unwrap();
    }

    let without_lists = "revocations = 'none'";
    write_sample(&path, vault, "example.org", "revocations", without_lists);
    assert_eq!(VaultConfig::load(&path).unwrap().tls.revocations, None);
}
