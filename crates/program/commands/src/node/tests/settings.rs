//! Tests the tables of `settings.toml` that configure metrics, consoles and the public log.

use bailiwick_ceremony::DEFAULT_SETTINGS;
use bailiwick_console::ConsoleConfig;

use super::*;

const SETTINGS: &str = "
[metrics]
listen = '::'
[console]
listen = '0.0.0.0:443'
tls = { certificate = 'console.pem', key = 'console.key' }
[public]
listen = '0.0.0.0:7431'
size_step = 256
[edge]
conceal_addresses = true
";

fn renew_with(root: &Path, side: &str, tables: &str) -> Result<(), Failure> {
    let settings = format!("{DEFAULT_SETTINGS}{tables}");
    std::fs::write(root.join(side).join("settings.toml"), settings).unwrap();
    command(root, &format!("org renew --dir @{side}"))
}

#[test]
fn the_settings_reach_the_services_and_keep_the_digest() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    // The first of these bundles notes that FR has kept other countries' records.
    for _ in 0..2 {
        renew_with(root, "p", "").unwrap();
    }

    let join = || {
        command(root, "node join @p/p.bundle --yes --dir @v1").unwrap();
        let line = "node join @p/p.bundle --yes --dir @p1 --console https://decide.example.org";
        command(root, line).unwrap();
        (
            VaultConfig::load(&root.join("v1/vault.toml")).unwrap(),
            ApproverConfig::load(&root.join("p1/approver-workflow.toml")).unwrap(),
            ConsoleConfig::load(&root.join("p1/console.toml")).unwrap(),
        )
    };

    let (vault, _, console) = join();
    assert_eq!((&*vault.health, vault.public), ("127.0.0.1:7421", None));
    assert_eq!((&*console.listen, console.tls), ("127.0.0.1:7443", None));

    // Earlier releases refuse a bundle that has a key which they do not know.
    let text = std::fs::read_to_string(root.join("p/p.bundle")).unwrap();
    assert!(!text.lines().any(|line| line.starts_with("[services")));

    let before = signed_bundle(root, "p");
    let path = root.join("p1/console.toml");
    let own_keys = std::fs::read_to_string(&path).unwrap() + "idle_minutes = 7\n";
    std::fs::write(&path, own_keys).unwrap();

    renew_with(root, "p", SETTINGS).unwrap();
    let text = std::fs::read_to_string(root.join("p/p.bundle")).unwrap();
    assert!(text.lines().any(|line| line.starts_with("[services")));

    let bundle = signed_bundle(root, "p");
    assert_eq!(bundle.rosters().digest(), before.rosters().digest());
    let (vault, approver, console) = join();
    assert_eq!([vault.health, approver.health], ["[::]:7421", "[::]:7431"]);

    let public = vault.public.unwrap();
    assert_eq!((&*public.listen, public.size_step), ("0.0.0.0:7431", 256));
    assert_eq!((&*console.listen, console.idle_minutes), ("0.0.0.0:443", 7));
    assert_eq!(console.tls.unwrap().key, root.join("p1/console.key"));

    // A new administrator rebuilds the tables from the bundle, and a restored folder notices their
    // absence.
    assert!(bundle.has_settings_of(&bundle.own_files().unwrap()));
    assert!(!bundle.has_settings_of(&before.own_files().unwrap()));

    renew_with(root, "p", "[console]\nlisten = '127.0.0.1:8443'").unwrap();
    let (vault, _, console) = join();
    assert_eq!((&*vault.health, vault.public), ("127.0.0.1:7421", None));
    assert_eq!((&*console.listen, console.tls), ("127.0.0.1:8443", None));
}

#[test]
fn settings_with_which_a_service_cannot_start_are_not_signed() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let before = signed_bundle(root, "p");
    for (tables, reason) in [
        ("[metrics]\nlisten = '0.0.0.0:7421'", "without a port"),
        ("[metrics]\nlisten = '::'\nport = 1", "`port`"),
        ("[FR.metrics]\nlisten = '::'", "unknown key `metrics`"),
        ("[console]\nlisten = '0.0.0.0:443'", "without `tls`"),
        (
            "[console]\nlisten = '[::]:443'\ntls.key = 'k'",
            "`certificate`",
        ),
        ("[edge]\nunserverd = 'refuse'", "`unserverd`"),
        ("[public]\nsize_step = 1", "`listen`"),
        ("[public]\nlisten = '7431'", "public.listen: expected"),
        ("[public]\nlisten = '[::]:7411'", "on port 7411"),
        ("[public]\nlisten = '[::]:7421'", "on port 7421"),
        (
            "[public]\nlisten = '[::]:7431'\nsize_step = -1",
            "size_step",
        ),
        ("[public]\nlisten = '[::]:7431'\nurl = 'logs'", "public.url"),
    ] {
        let why = renew_with(root, "p", tables).unwrap_err().why;
        assert!(why.contains(reason), "{tables}: {why}");
    }

    assert_eq!(signed_bundle(root, "p"), before);
    command(root, "org trust @p/p.roster --yes --dir @c").unwrap();
    let why = renew_with(root, "c", SETTINGS).unwrap_err().why;
    assert!(why.contains("c has no vaults"), "{why}");
}

#[test]
fn only_a_new_provider_keeps_the_records_of_other_countries() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    let bundle = signed_bundle(root, "p");
    assert!(bundle.keeps_other_countries());
    assert!(bundle.has_settings_of(&bundle.own_files().unwrap()));
    // The settings of an existing provider lack the key.
    renew_with(root, "p", "").unwrap();
    assert!(!signed_bundle(root, "p").keeps_other_countries());
}

#[test]
fn a_later_jurisdiction_has_an_earlier_custody_until_the_administrator_deletes_it() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let read = |file: &str| std::fs::read_to_string(root.join(file)).unwrap();
    let earlier = || -> Vec<String> {
        let all = signed_bundle(root, "p").earlier_custodies();
        all.iter().map(ToString::to_string).collect()
    };

    let first_settings = read("p/settings.toml");
    let policy = read("FR.toml").replace("\"FR\"", "\"BE\"");
    std::fs::write(root.join("BE.toml"), policy).unwrap();
    command(root, "org admit --policy @BE.toml --dry-run --dir @p").unwrap();
    assert_eq!(read("p/settings.toml"), first_settings);

    for line in ["org admit --policy @BE.toml --dir @p", "org renew --dir @p"] {
        command(root, line).unwrap();
        let expected = "FR may have numbers of users in BE, so it gets their endings too";
        assert_eq!(earlier(), [expected], "{line}");
        let until = signed_bundle(root, "p").earlier_custodies()[0]
            .until
            .unwrap();
        assert!(read("p/settings.toml").ends_with(&format!("until = {until}\n")));
    }

    let default = signed_bundle(root, "p").default_jurisdiction();
    assert_eq!(default, "FR".parse().ok());

    std::fs::write(root.join("p/settings.toml"), first_settings).unwrap();
    command(root, "org renew --dir @p").unwrap();
    assert!(earlier().is_empty());
}

#[test]
fn a_console_can_be_set_up_before_the_first_bundle() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    let init = |kind: &str, origin: &str, settings: &str| {
        std::fs::write(root.join("settings.toml"), settings).unwrap();
        let options =
            format!("--dir @c1 --out @c1.card --console {origin} --settings @settings.toml");
        command(root, &format!("node init {kind} c1 {options}"))
    };

    let origin = "https://c1.example.org";
    let plain = "[budget]\n[console]\nlisten = '0.0.0.0:443'\n";
    let with_tls = format!("{plain}tls = {{ certificate = 'c.pem', key = 'c.key' }}");
    for (kind, origin, settings, reason) in [
        ("operator", origin, "", "only an approver or a desk"),
        ("approver", "c1.example.org", "", "write the address"),
        ("approver", origin, plain, "without [tls]"),
        (
            "approver",
            "https://c2.example.org",
            with_tls.as_str(),
            "work only at",
        ),
    ] {
        let refused = format!("{:?}", init(kind, origin, settings).unwrap_err());
        assert!(refused.contains(reason), "{refused}");
    }

    init("approver", origin, &with_tls).unwrap();
    let config = ConsoleConfig::load(&root.join("c1/console.toml")).unwrap();
    assert_eq!(config.origin, origin);
    assert_eq!(config.listen, "0.0.0.0:443");
    assert_eq!(config.tls.unwrap().key, root.join("c1/c.key"));
}
