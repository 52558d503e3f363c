//! Tests a vault's copies of published bundles, and a machine that gets its bundles from them.

use std::sync::Arc;
use std::time::Duration;

use bailiwick_ceremony::SealedBundle;
use bailiwick_daemon::files::{read_secret, read_signing_key};
use bailiwick_daemon::publishing::UploadState;
use bailiwick_daemon::publishing::confirmation::Confirmation;
use bailiwick_daemon::publishing::fetching::is_subscribed;
use bailiwick_daemon::publishing::shelf::Shelf;
use bailiwick_threshold::DecapsulationKey;
use tokio::sync::watch;

use super::*;

const DAY: Duration = Duration::from_hours(24);

fn turn_on(root: &Path, side: &str) {
    let path = root.join(side).join("settings.toml");
    let text = std::fs::read_to_string(&path).unwrap();
    std::fs::write(path, text + "[publishing]\nconfirm_within = \"3d\"\n").unwrap();
    command(root, &format!("org renew --dir @{side}")).unwrap();
}

fn seal(root: &Path, side: &str, text: &str) -> SealedBundle {
    let key = read_signing_key(&root.join(side).join("private/organisation.key")).unwrap();
    SealedBundle::seal(text, &key, &mut bailiwick_random::rng()).unwrap()
}

/// Signs an organisation's next bundle, and returns its file.
fn renew(root: &Path, side: &str) -> String {
    command(root, &format!("org renew --dir @{side}")).unwrap();
    std::fs::read_to_string(root.join(format!("{side}/{side}.bundle"))).unwrap()
}

fn upload(shelf: &Shelf, sealed: &SealedBundle) -> UploadState {
    (0..)
        .zip(&sealed.parts)
        .map(|(index, part)| shelf.receive(sealed.manifest.clone(), index, part.clone()))
        .find(|state| *state != UploadState::Incomplete)
        .unwrap()
}

fn is_refused(state: &UploadState, reason: &str) -> bool {
    matches!(state, UploadState::Refused(text) if text.contains(reason))
}

#[test]
fn a_vault_stores_only_newer_bundles_of_the_two_organisations() {
    let folder = tempfile::tempdir().unwrap();
    let strangers = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);
    set_up(strangers.path());

    let (_sender, accepted) = watch::channel(Some(Arc::new(signed_bundle(root, "p"))));
    let open = || Shelf::open(Some(root.to_owned()), accepted.clone());
    let shelf = open();
    let old = seal(root, "c", &renew(root, "c"));
    let mut large = Bundle::verify(&renew(root, "c"), None).unwrap();
    let twin = seal(root, "c", &sign(root, &large));
    large.register = Some("# an authority\n".repeat(100_000));

    let new = seal(root, "c", &sign(root, &large));
    let foreign = seal(strangers.path(), "c", &renew(strangers.path(), "c"));
    assert!(is_refused(
        &upload(&shelf, &foreign),
        "does not name the key"
    ));
    assert_eq!(upload(&shelf, &old), UploadState::Stored);

    // A bundle counts only once all its parts have come, unchanged and in order.
    let mut changed = new.clone();
    changed.parts[1][0] ^= 1;
    assert!(is_refused(&upload(&shelf, &changed), "was changed"));

    let alone = open().receive(new.manifest.clone(), 1, new.parts[1].clone());
    assert!(is_refused(&alone, "interrupted"));
    assert!(shelf.part(&new.manifest.parts[0]).is_none());
    assert_eq!(upload(&shelf, &new), UploadState::Stored);

    let restarted = open();
    assert!(restarted.part(&new.manifest.parts[1]).as_ref() == Some(&new.parts[1]));
    assert!(is_refused(&upload(&restarted, &old), "already has"));
    assert!(is_refused(&upload(&restarted, &twin), "already has"));

    let repeated = seal(root, "c", &sign(root, &large));
    assert_eq!(upload(&restarted, &repeated), UploadState::Stored);

    let path = root.join("published-legal-review");
    let mut bytes = std::fs::read(&path).unwrap();
    bytes[5000] ^= 1;
    std::fs::write(path, bytes).unwrap();
    assert!(open().part(&new.manifest.parts[0]).is_none());
}

/// Signs a bundle with the key of the organisation `c`.
fn sign(root: &Path, bundle: &Bundle) -> String {
    let key = read_signing_key(&root.join("c/private/organisation.key")).unwrap();
    bundle.sign(&key).unwrap()
}

#[test]
fn a_machine_fetches_only_after_its_own_bundle_has_turned_publishing_on() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let why = command(root, "org publish --dir @c").unwrap_err().why;
    assert!(why.contains("publishing is off"), "{why}");
    command(root, "node join @c/c.bundle --yes --dir @c1r").unwrap();

    let member = MemberFolder::open(&root.join("c1r")).unwrap();
    assert!(!is_subscribed(&member, &member.accepted().unwrap()));

    turn_on(root, "c");
    command(root, "node join @c/c.bundle --dir @c1r").unwrap();
    assert!(is_subscribed(&member, &member.accepted().unwrap()));

    // The copied file stays behind when a fetched bundle is installed, which is not a fault.
    let skipped = renew(root, "c");
    let key = DecapsulationKey::from_bytes(&read_secret(&member.paths().encryption_key).unwrap());
    let fetched = seal(root, "c", &renew(root, "c"))
        .decrypt(Some(&key))
        .unwrap();
    let newest = member.install(&fetched).unwrap();
    assert!(member.refresh().unwrap().is_none());

    command(root, "node join --dir @c1r").unwrap();
    assert!(member.install(&skipped).is_err());
    assert_eq!(member.accepted().unwrap(), newest);

    // Copying by hand still works, and a wrong file is still reported.
    std::fs::write(&member.offered, renew(root, "p")).unwrap();
    assert!(member.refresh().is_err());

    std::fs::write(&member.offered, renew(root, "c")).unwrap();
    assert!(member.refresh().unwrap().is_some());
}

#[test]
fn a_withheld_bundle_ends_the_confirmation_also_after_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let now = bailiwick_client::now();
    let day = |number: u32| now.plus(DAY * number);
    assert_eq!(
        Confirmation::renew(root, &signed_bundle(root, "c"), &[], now),
        None
    );

    turn_on(root, "c");
    let bundle = signed_bundle(root, "c");
    let daily_list = |number| {
        let mut folder = OrgFolder::open(&root.join("c")).unwrap();
        let list = folder.organisation.revocation_list(day(number)).unwrap();
        folder.save().unwrap();
        Vec::from_iter(list)
    };

    let confirm =
        |lists: &[String], number| Confirmation::renew(root, &bundle, lists, day(number)).unwrap();
    assert!(confirm(&[], 0).has_lapsed(day(4)));

    let confirmed = confirm(&daily_list(2), 2);
    assert!(confirmed.warning(day(3)).is_none());

    // The machine gets the lists that follow a removal, but not the bundle.
    command(
        root,
        "node init reviewer gus --for c1 --dir @gus --out @gus.card",
    )
    .unwrap();
    command(root, "org admit @gus.card --yes --dir @c").unwrap();
    command(root, "org remove c1r --yes --dir @c").unwrap();

    let behind = confirm(&daily_list(4), 4);
    assert_eq!(behind, confirmed);
    let late = day(4).plus(DAY / 2);
    assert!(!behind.has_lapsed(late) && behind.warning(late).unwrap().contains("will accept no"));
    assert!(confirm(&daily_list(6), 6).has_lapsed(day(6)));

    // A time that was saved while the clock was ahead does not count.
    assert!(confirm(&[], 0).has_lapsed(day(4)));
}
