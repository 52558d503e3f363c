//! Tests which keys can be read from an approver's data folder, before and after an erasure.

use std::assert_matches;
use std::collections::BTreeMap;
use std::path::Path;

use bailiwick_daemon::files;
use bailiwick_envelope::certificate::{
    CertificateBody, Committee, KeyCertificate, Member, Period, kid,
};
use bailiwick_envelope::hold::{Capsule, CapsulePlace};
use bailiwick_envelope::{IdentityKey, SUITE, SigningKey};
use bailiwick_release_checks::{DraftKeys, MemberKeys, SeenUpdates};
use bailiwick_threshold::{DecapsulationKey, hpke};
use bailiwick_types::{
    CertificateId, Digest, HoldId, Jurisdiction, KeyId, Role, Slot, Threshold, Timestamp, codec,
};

use super::keystore::{Keystore, KeystoreError};
use crate::wrapping::keys_at_rest::{self, KeyState};
use crate::wrapping::{KeyFolder, MasterSource, Wrapping};

const DRAFT: Digest = Digest([6; 32]);

pub(crate) fn france() -> Jurisdiction {
    "FR".parse().expect("a jurisdiction")
}

/// Returns a certificate with two key periods. It has no members, because the key store ignores
/// them.
pub(crate) fn certificate() -> KeyCertificate {
    let period = |day: u64| Period {
        not_before: Timestamp(day),
        not_after: Timestamp(day + 1),
        erase_by: Timestamp(day + 2),
    };

    let committee = || Committee {
        threshold: Threshold::new(2, 3).expect("2 of 3"),
        members: Vec::new(),
    };

    KeyCertificate {
        body: CertificateBody {
            suite: SUITE,
            jurisdiction: france(),
            not_before: Timestamp(0),
            not_after: Timestamp(2),
            periods: vec![period(0), period(1)],
            workflow: committee(),
            legal_review: committee(),
        },
        signatures: Vec::new(),
    }
}

/// Returns whether the approver can still decrypt an order sealed under the certificate after a
/// restart.
pub(crate) fn opens_documents(store: &Keystore, seeds: &[u8]) -> bool {
    let identity = SigningKey::from_bytes(&[1; 32]);
    let mut keys = MemberKeys::new("w1".parse().expect("a name"), identity);
    store.load(france(), &mut keys).expect("loaded");
    let first = seeds.first_chunk::<32>().expect("the documents key's seed");
    let public = DecapsulationKey::from_bytes(first).encapsulation_key();
    let sealed =
        hpke::seal(&mut bailiwick_random::rng(), &public, b"info", b"order").expect("sealed");
    let id = certificate().body.id();
    keys.open_document(france(), id, b"info", &sealed)
        .is_ok_and(|opened| *opened == b"order")
}

pub(crate) fn held_periods(store: &Keystore) -> Result<Vec<usize>, KeystoreError> {
    let identity = SigningKey::from_bytes(&[1; 32]);
    let mut keys = MemberKeys::new("w1".parse().expect("a name"), identity);
    store.load(france(), &mut keys)?;
    let id = certificate().body.id();
    let holds = |period: &usize| keys.has_period_key(france(), kid(&id, *period as u16));
    Ok((0..2).filter(holds).collect())
}

/// Stores a draft's keys and then turns them into a certificate's keys, as the follower does.
pub(super) fn adopt_draft(store: &Keystore) -> (DraftKeys, CertificateId) {
    let keys = DraftKeys::generate(&mut bailiwick_random::rng(), 2);
    store.keep_draft(france(), DRAFT, &keys).expect("kept");
    let certificate = certificate();
    let id = certificate.body.id();
    store.name_draft(france(), DRAFT, id).expect("named");
    let reopened = store
        .draft_keys_for_certificate(france(), id)
        .expect("read")
        .expect("there");
    assert_eq!(*reopened.to_bytes(), *keys.to_bytes());
    store.keep_certificate(&certificate, &keys).expect("kept");
    (keys, id)
}

/// Returns whether any file under `folder` contains one of the seeds unencrypted.
fn has_unencrypted_seed(folder: &Path, keys: &DraftKeys) -> bool {
    let seeds = keys.to_bytes();
    let (seeds, _) = seeds.as_chunks::<32>();
    std::fs::read_dir(folder)
        .expect("read")
        .flatten()
        .any(|entry| {
            let path = entry.path();
            if path.is_dir() {
                return has_unencrypted_seed(&path, keys);
            }
            let bytes = std::fs::read(path).expect("read");
            seeds
                .iter()
                .any(|seed| bytes.windows(32).any(|part| part == seed))
        })
}

/// With a master key, no seed is ever stored unencrypted, and a destroyed period's key is not
/// loaded again. Without the master key, the approver fails to start instead of starting with no
/// keys.
#[test]
fn keys_rest_wrapped_from_draft_to_erasure() {
    let folder = tempfile::tempdir().expect("a folder");
    let master = folder.path().join("master.key");
    files::write_secret(&master, &[2; 32]).expect("written");

    let source = MasterSource::KeyFile(master);
    let data = folder.path().join("data");
    let open = |source: Option<&MasterSource>| Keystore::open(&data, source).expect("opens");
    let store = open(Some(&source));
    let keys = DraftKeys::generate(&mut bailiwick_random::rng(), 2);
    store
        .keep_draft(france(), Digest([7; 32]), &keys)
        .expect("kept");
    assert!(!has_unencrypted_seed(&data, &keys), "a draft's seeds");

    let (keys, id) = adopt_draft(&store);
    assert!(!has_unencrypted_seed(&data, &keys), "a certificate's seeds");
    assert!(opens_documents(&open(Some(&source)), &keys.to_bytes()));
    assert!(
        store
            .read_draft_keys(france(), DRAFT)
            .expect("read")
            .is_none(),
        "no second copy"
    );
    assert!(store.is_spent(france(), DRAFT).expect("looked at"));
    assert!(
        !store
            .is_spent(france(), Digest([7; 32]))
            .expect("looked at")
    );

    let unfinished = store.unfinished_drafts(france()).expect("listed");
    assert_eq!(unfinished, [Digest([7; 32])]);
    assert_eq!(held_periods(&open(Some(&source))).expect("loads"), [0, 1]);

    let without = held_periods(&open(None));
    assert_matches!(without, Err(KeystoreError::Damaged { .. }));

    let wrapped = KeyFolder::new(&data, france());
    let first = Digest(kid(&id, 0).0);
    assert!(wrapped.destroy(first).expect("destroyed"));
    assert_eq!(wrapped.state(first), KeyState::Absent);
    assert_eq!(held_periods(&open(Some(&source))).expect("loads"), [1]);
}

/// Without a master key, keys are stored in plain files, and the draft still leaves no second copy.
#[test]
fn plain_keys_are_kept_once() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    let (keys, _) = adopt_draft(&store);
    assert!(
        has_unencrypted_seed(folder.path(), &keys),
        "what this choice means"
    );
    assert!(opens_documents(&store, &keys.to_bytes()));
    assert!(
        store
            .read_draft_keys(france(), DRAFT)
            .expect("read")
            .is_none()
    );
    assert_eq!(held_periods(&store).expect("loads"), [0, 1]);
}

/// A changed seed would open nothing, and the approver would not know until an order needed it.
#[test]
fn a_changed_plain_seed_is_named_and_can_still_be_destroyed() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    let (keys, id) = adopt_draft(&store);
    let path = folder.path().join(format!("FR/{id}.keys"));
    let is_named = |seeds: &[u8]| {
        std::fs::write(&path, seeds).expect("written");
        matches!(held_periods(&store), Err(KeystoreError::Io { path: named, .. }) if named == path)
    };
    assert!(is_named(&keys.to_bytes()[..64]), "the last seed is missing");

    for offset in [0, 40, 95] {
        let mut changed = keys.to_bytes();
        changed[offset] ^= 1;
        assert!(is_named(&changed), "byte {offset}");
    }

    store
        .destroy_period_key(france(), kid(&id, 1))
        .expect("destroyed");
    assert_eq!(held_periods(&store).expect("loads"), [0]);
}

/// Capsules last as long as their hold. The hold's key is wrapped as soon as a master key is
/// configured, and is destroyed with the last capsules.
#[test]
fn capsules_go_with_their_hold() {
    let folder = tempfile::tempdir().expect("a folder");
    let master = folder.path().join("master.key");
    files::write_secret(&master, &[2; 32]).expect("written");

    let data = folder.path().join("data");
    let hold = HoldId([1; 32]);
    let places = [2, 3].map(|period| (hold, KeyId([period; 32])));
    let store = Keystore::open(&data, None).expect("opens");
    assert!(
        store
            .list_stored_capsules(france())
            .expect("listed")
            .is_empty()
    );

    let key = *store
        .new_hold_key(france(), hold)
        .expect("drawn")
        .to_bytes();

    for place in places {
        let capsule = Capsule {
            place: CapsulePlace {
                hold,
                kid: place.1,
                role: Role::Workflow,
                slot: Slot::new(1).expect("a slot"),
                x: Digest([4; 32]),
            },
            sealed: vec![5; 40],
        };
        let capsules = [capsule];
        store
            .keep_capsules(france(), place, &capsules)
            .expect("kept");

        let read = store.read_capsules(france(), place).expect("read");
        assert_eq!(read.as_deref(), Some(&capsules[..]));
    }

    assert_eq!(
        store.list_stored_capsules(france()).expect("listed").len(),
        places.len()
    );

    let plain = data.join(format!("FR/holds/{}.key", Digest(hold.0)));
    assert!(plain.exists());
    let source = MasterSource::KeyFile(master);
    let store = Keystore::open(&data, Some(&source)).expect("opens");
    store.wrap_hold_keys(france()).expect("wrapped");
    assert!(!plain.exists());

    let read_hold_key = || store.hold_key(france(), hold).expect("read");
    assert_eq!(
        read_hold_key().map(|read_hold_key| *read_hold_key.to_bytes()),
        Some(key)
    );

    let blind = Keystore::open(&data, None).expect("opens");
    assert!(blind.new_hold_key(france(), hold).is_err(), "no second key");

    let destroy = |place| store.destroy_capsules(france(), place).expect("destroyed");
    destroy(places[0]);
    assert_eq!(
        store.list_stored_capsules(france()).expect("listed"),
        [places[1]]
    );
    assert!(read_hold_key().is_some(), "the other period needs it");

    destroy(places[1]);
    assert!(
        store
            .list_stored_capsules(france())
            .expect("listed")
            .is_empty()
    );
    assert!(read_hold_key().is_none());
}

/// After an existing folder is wrapped, no key is left unencrypted and all keys still load. The
/// audit reports how each period's key is stored, and which keys are overdue.
#[test]
fn a_plain_folder_is_wrapped_and_audited() {
    let folder = tempfile::tempdir().expect("a folder");
    let master = folder.path().join("master.key");
    files::write_secret(&master, &[2; 32]).expect("written");

    let source = MasterSource::KeyFile(master);
    let data = folder.path().join("data");
    let (keys, id) = adopt_draft(&Keystore::open(&data, None).expect("opens"));
    let states = |now: u64| {
        let audit = keys_at_rest::audit(&data, Timestamp(now)).expect("looked at");
        assert!(audit.drafts.is_empty());
        let state = |rest: &keys_at_rest::PeriodKeyStatus| (rest.state, rest.overdue);
        audit.periods.iter().map(state).collect::<Vec<_>>()
    };
    assert_eq!(states(1), [(KeyState::Plain, false); 2]);

    let plain = keys_at_rest::plain_files(&data).expect("found");
    let [file] = &plain[..] else {
        panic!("{plain:?}");
    };

    let mut rng = bailiwick_random::rng();
    let wrapping = Wrapping::open(&data, &source, &mut rng).expect("opens");
    assert_eq!(
        keys_at_rest::wrap(&data, file, &wrapping, &mut rng).expect("wrapped"),
        3
    );
    assert!(!has_unencrypted_seed(&data, &keys));
    assert_eq!(keys_at_rest::plain_files(&data).expect("found"), []);

    let store = Keystore::open(&data, Some(&source)).expect("opens");
    assert_eq!(held_periods(&store).expect("loads"), [0, 1]);
    assert_eq!(
        states(2),
        [(KeyState::Wrapped, true), (KeyState::Wrapped, false)]
    );

    KeyFolder::new(&data, france())
        .destroy(Digest(kid(&id, 0).0))
        .expect("destroyed");
    assert_eq!(
        states(9),
        [(KeyState::Absent, false), (KeyState::Wrapped, true)]
    );
}

/// When an operator destroys one key early, it is removed from every copy in the folder, and the
/// other keys remain.
#[test]
fn one_key_is_destroyed_in_all_its_copies() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    let (keys, id) = adopt_draft(&store);
    let file = |name: &str| folder.path().join("FR").join(name);
    for kind in ["certificate", "keys"] {
        let copy = file(&format!("copy.{kind}"));
        std::fs::copy(file(&format!("{id}.{kind}")), copy).expect("copied");
    }

    let audit = keys_at_rest::audit(folder.path(), Timestamp(1)).expect("looked at");
    let first = audit.periods.iter().find(|rest| rest.kid == kid(&id, 0));
    keys_at_rest::destroy(folder.path(), first.expect("listed")).expect("destroyed");

    let mut left = keys.to_bytes().to_vec();

    // The documents key's seed comes first.
    left[32..64].fill(0);
    for name in [format!("{id}.keys"), "copy.keys".to_owned()] {
        let seeds = std::fs::read(file(&name)).expect("read");
        assert!(seeds == left, "{name}");
    }

    assert_eq!(held_periods(&store).expect("loads"), [1]);
}

/// Attack by time: a backup taken between an approver's offer and its signature has the keys, but
/// no record of their certificate. The keys must be recognised by their value, so that they are
/// destroyed with their periods. An empty data folder has nothing to attest.
#[test]
fn keys_of_an_unnamed_draft_are_found() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    let certificate = certificate();
    let own_keys = DraftKeys::generate(&mut bailiwick_random::rng(), 2);
    let id = certificate.body.id();

    let other = DraftKeys::generate(&mut bailiwick_random::rng(), 2);
    for (draft, keys) in [(Digest([5; 32]), &other), (DRAFT, &own_keys)] {
        store.keep_draft(france(), draft, keys).expect("kept");
    }

    assert!(
        store
            .draft_keys_for_certificate(france(), id)
            .expect("read")
            .is_none()
    );

    let period = kid(&id, 1);
    let blank = store
        .certificate_for_period(france(), period)
        .expect("read");
    assert!(blank.is_none());

    let seeds = own_keys.to_bytes();
    let is_own = |keys: &DraftKeys| *keys.to_bytes() == *seeds;
    let recognised = store
        .find_unlinked_draft(france(), id, is_own)
        .expect("read")
        .expect("the own keys");
    store
        .keep_certificate(&certificate, &recognised)
        .expect("kept");
    assert!(store.is_spent(france(), DRAFT).expect("looked at"));

    let stored = store
        .certificate_for_period(france(), period)
        .expect("read");
    assert_eq!(stored, Some(certificate));

    store
        .destroy_period_key(france(), period)
        .expect("destroyed");
    assert_eq!(held_periods(&store).expect("loads"), [0]);

    let strange = store
        .certificate_for_period(france(), KeyId([1; 32]))
        .expect("read");
    assert!(strange.is_none());
}

/// Attack: a leader asks for keys that never become a certificate, until the approver reaches its
/// limit and offers no more. The keys of drafts that the vaults have forgotten are wiped, and keys
/// that may belong to a certificate are kept.
#[test]
fn old_drafts_make_room() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    adopt_draft(&store);

    let [invented, signed, young] = [3, 4, 5].map(|draft| Digest([draft; 32]));
    for draft in [invented, signed, young] {
        let keys = DraftKeys::generate(&mut bailiwick_random::rng(), 1);
        store.keep_draft(france(), draft, &keys).expect("kept");
    }

    let certificate = CertificateId([1; 32]);
    store
        .name_draft(france(), signed, certificate)
        .expect("named");

    for draft in [invented, signed] {
        let path = folder.path().join(format!("FR/draft-{draft}.keys"));
        std::fs::File::options()
            .write(true)
            .open(path)
            .and_then(|file| file.set_modified(std::time::UNIX_EPOCH))
            .expect("an old file");
    }

    store
        .forget_drafts(france(), Timestamp::from_seconds(1))
        .expect("wiped");

    let draft_exists = |draft| {
        store
            .read_draft_keys(france(), draft)
            .expect("read")
            .is_some()
    };
    assert_eq!(
        [invented, signed, young].map(draft_exists),
        [false, true, true]
    );

    let unfinished = store.unfinished_drafts(france()).expect("listed");
    assert_eq!(unfinished, [young]);
    assert_eq!(held_periods(&store).expect("loads"), [0, 1]);
}

/// A restart does not restart the one-day waiting time of a roster update.
#[test]
fn when_an_update_was_seen_outlives_the_process() {
    let folder = tempfile::tempdir().expect("a folder");
    let open = || Keystore::open(folder.path(), None).expect("opens");
    let none = open().seen_updates(france()).expect("read");
    assert_eq!(none, SeenUpdates::default());
    let form = codec::encode(&BTreeMap::from([(DRAFT, Timestamp(7))])).expect("encoded");
    let seen: SeenUpdates = codec::decode(&form).expect("one update");
    open().keep_seen_updates(france(), &seen).expect("kept");
    assert_eq!(open().seen_updates(france()).expect("read"), seen);
}

/// Attack: a vault builds two certificates from the keys of one draft.
#[test]
fn a_drafts_keys_are_signed_for_one_certificate_only() {
    let folder = tempfile::tempdir().expect("a folder");
    let claim = |draft, certificate| {
        let store = Keystore::open(folder.path(), None).expect("opens");
        store
            .claim_draft(france(), draft, CertificateId([certificate; 32]))
            .expect("read")
    };
    assert!(claim(DRAFT, 1));
    assert!(!claim(DRAFT, 2));
    assert!(claim(DRAFT, 1), "a new leader may ask again");
    assert!(claim(Digest([7; 32]), 2));
}

/// Attack: the vaults withhold a certificate or a roster update, so that its keys are never
/// adopted.
#[test]
fn keys_that_were_never_adopted_are_destroyed_with_their_last_period() {
    let folder = tempfile::tempdir().expect("a folder");
    let store = Keystore::open(folder.path(), None).expect("opens");
    let [signed, joined] = [1, 2].map(|id| CertificateId([id; 32]));
    let keys = [(); 2].map(|()| DraftKeys::generate(&mut bailiwick_random::rng(), 2));
    store.keep_draft(france(), DRAFT, &keys[0]).expect("kept");
    store.name_draft(france(), DRAFT, signed).expect("named");

    let offer = super::keystore::OfferPurpose::BySuccessor(joined);
    store.keep_draft(france(), offer, &keys[1]).expect("kept");
    let mut erased = Vec::new();
    for (period, kept) in [
        (kid(&signed, 0), [true, true]),
        (kid(&joined, 1), [true, true]),
        (kid(&signed, 1), [false, true]),
        (kid(&joined, 0), [false, false]),
    ] {
        erased.push(period);
        store
            .destroy_unadopted_keys(france(), |kid| erased.contains(&kid))
            .expect("destroyed");
        assert_eq!(
            keys.each_ref()
                .map(|keys| has_unencrypted_seed(folder.path(), keys)),
            kept
        );
    }
}

/// Returns a certificate in which a member with this name has the reserved keys.
fn with_reserved_keys(name: &str, keys: &DraftKeys) -> KeyCertificate {
    let mut certificate = certificate();
    certificate.body.workflow.members.push(Member {
        slot: Slot::new(1).expect("a slot"),
        organisation: "provider".parse().expect("a name"),
        name: name.parse().expect("a name"),
        identity: IdentityKey([1; 32]),
        reviewers: Vec::new(),
        documents: keys.documents_key().clone(),
        periods: Vec::new(),
    });
    certificate
}

#[test]
fn reserved_keys_leave_no_copy_and_a_twin_gets_only_those_that_still_exist() {
    for is_wrapped in [false, true] {
        let folder = tempfile::tempdir().expect("a folder");
        let master = folder.path().join("master.key");
        files::write_secret(&master, &[2; 32]).expect("written");

        let source = is_wrapped.then_some(MasterSource::KeyFile(master));
        let data = folder.path().join("data");
        let periods = certificate().body.periods;
        let plain = Keystore::open(&data, None).expect("opens");
        let keys = plain.reserve_for(france(), &periods).expect("generated");

        // A master key that is configured later protects the same keys.
        let store = Keystore::open(&data, source.as_ref()).expect("opens");
        held_periods(&store).expect("loaded");
        assert_eq!(has_unencrypted_seed(&data, &keys), !is_wrapped);

        let reserved = || {
            store
                .reserve_for(france(), &periods)
                .expect("read")
                .to_bytes()
        };
        assert_eq!(*reserved(), *keys.to_bytes());

        let adopt = |name| {
            let certificate = with_reserved_keys(name, &keys);
            let seeds = store
                .reserved_seeds(&certificate.body, keys.documents_key())
                .expect("read")
                .expect("there");
            store.keep_seeds(&certificate, &seeds).expect("kept");
            (certificate.body, seeds)
        };

        let (first, seeds) = adopt("first");
        assert_eq!(*seeds, *keys.to_bytes());
        assert_ne!(*reserved(), *keys.to_bytes(), "the reserve has new keys");

        store
            .destroy_period_key(france(), kid(&first.id(), 0))
            .expect("destroyed");

        let (second, seeds) = adopt("second");
        let mut remaining = keys.to_bytes();
        remaining[32..64].fill(0);
        assert_eq!(*seeds, *remaining);

        let twins = store.twins(&second, keys.documents_key()).expect("read");
        assert_eq!(twins, [first.id()]);

        // Unused keys stay until their last period is due.
        let unused = reserved();
        store
            .destroy_due_reserve(france(), Timestamp(2))
            .expect("nothing is due");
        assert_eq!(*reserved(), *unused);

        store
            .destroy_due_reserve(france(), Timestamp(3))
            .expect("destroyed");
        assert_ne!(*reserved(), *unused);
    }
}
