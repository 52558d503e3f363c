//! Tests wrapping and unwrapping keys, and finishing an interrupted destruction.

use std::assert_matches;

use bailiwick_types::{Digest, Jurisdiction};

use super::keys_at_rest::KeyState;
use super::*;

const SEED: [u8; 32] = [9; 32];
const ID: Digest = Digest([4; 32]);

struct DataFolder {
    folder: tempfile::TempDir,
    source: MasterSource,
}

fn france() -> Jurisdiction {
    "FR".parse().expect("a jurisdiction")
}

/// Creates a data folder with a master key file.
fn new_data_folder() -> DataFolder {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("master.key");
    files::write_secret(&path, &[1; 32]).expect("written");
    let source = MasterSource::KeyFile(path);
    DataFolder { folder, source }
}

impl DataFolder {
    fn open(&self) -> Wrapping {
        Wrapping::open(
            self.folder.path(),
            &self.source,
            &mut bailiwick_random::rng(),
        )
        .expect("opens")
    }

    fn keys(&self) -> KeyFolder {
        KeyFolder::new(self.folder.path(), france())
    }
}

#[test]
fn a_wrapped_key_survives_a_restart_and_not_its_erasure() {
    let place = new_data_folder();
    let keys = place.keys();
    assert_eq!(keys.state(ID), KeyState::Absent);

    keys.keep(&place.open(), ID, &SEED, &mut bailiwick_random::rng())
        .expect("kept");
    let read = |place: &DataFolder| keys.read(&place.open(), ID).expect("read");
    assert_eq!(read(&place).as_deref(), Some(&SEED));
    assert_eq!(keys.state(ID), KeyState::Wrapped);

    let backup = std::fs::read(keys.key_path(ID)).expect("a backup of the wrapped copy");
    for file in [keys.key_path(ID), keys.wrap_path(ID)] {
        let bytes = std::fs::read(file).expect("read");
        assert!(!bytes.windows(8).any(|part| part == &SEED[..8]), "in clear");
    }

    // Simulate the files left by a process that was killed while wrapping the key again.
    let left = [keys.key_path(ID), keys.wrap_path(ID)].map(|path| path.with_added_extension("new"));
    for path in &left {
        std::fs::write(path, [7; 93]).expect("written");
    }

    assert!(keys.destroy(ID).expect("destroyed"));
    assert!(left.iter().all(|path| !path.exists()), "half a key is left");
    assert_eq!((keys.state(ID), read(&place)), (KeyState::Absent, None));
    assert!(!keys.destroy(ID).expect("nothing is left"));

    // A backup of the encrypted seed cannot be decrypted once the wrapping key is gone.
    std::fs::write(keys.key_path(ID), backup).expect("restored");
    assert_eq!((keys.state(ID), read(&place)), (KeyState::Erased, None));
}

/// A crash at any step of a destruction leaves either an intact key, or an unreadable key that the
/// next call destroys.
#[test]
fn interrupted_destruction_can_be_finished() {
    let place = new_data_folder();
    let keys = place.keys();
    let wrapping = place.open();
    let wrap = keys.wrap_path(ID);
    let key = keys.key_path(ID);
    let discarded_path = wrap.with_extension("gone");
    type Step = fn(&Path, &Path, &Path);

    let steps: [Step; 5] = [
        |_, _, _| {},
        |_, discarded_path, _| std::fs::write(discarded_path, [0; 93]).expect("overwritten"),
        |_, discarded_path, _| std::fs::write(discarded_path, []).expect("cut"),
        |_, discarded_path, _| std::fs::remove_file(discarded_path).expect("unlinked"),
        |_, _, key| std::fs::write(key, [0; 93]).expect("overwritten"),
    ];

    for steps_done in 0..=steps.len() {
        let _ = keys.destroy(ID).expect("from the round before");
        keys.keep(&wrapping, ID, &SEED, &mut bailiwick_random::rng())
            .expect("kept");
        if steps_done > 0 {
            std::fs::rename(&wrap, &discarded_path).expect("renamed away");
        }

        for step in &steps[..steps_done] {
            step(&wrap, &discarded_path, &key);
        }

        let read = keys.read(&wrapping, ID).expect("no reader fails");
        assert_eq!(read.is_some(), steps_done == 0, "after {steps_done} steps");
        assert!(keys.destroy(ID).expect("goes on"));
        assert!(!wrap.exists() && !discarded_path.exists() && !key.exists());
    }
}

#[test]
fn a_file_in_anothers_place_does_not_open() {
    let place = new_data_folder();
    let keys = place.keys();
    let other = Digest([5; 32]);
    let wrapping = place.open();
    keys.keep(&wrapping, ID, &SEED, &mut bailiwick_random::rng())
        .expect("kept");
    keys.keep(&wrapping, other, &[8; 32], &mut bailiwick_random::rng())
        .expect("kept");

    let swap = |from: PathBuf, to: PathBuf| {
        let old = std::fs::read(&to);
        let new = std::fs::read(from);
        std::fs::write(&to, new.expect("read")).expect("written");
        (to, old.expect("read"))
    };
    for (from, to) in [
        (keys.key_path(other), keys.key_path(ID)),
        (keys.wrap_path(other), keys.wrap_path(ID)),
    ] {
        let (to, old) = swap(from, to);
        let read = keys.read(&wrapping, ID);
        assert_matches!(read, Err(KeystoreError::Damaged { .. }));
        std::fs::write(to, old).expect("put back");
    }

    let germany = KeyFolder::new(place.folder.path(), "DE".parse().expect("a jurisdiction"));
    for folder in ["keys", "wraps"] {
        std::fs::create_dir_all(germany.folder.join(folder)).expect("made");
    }

    std::fs::copy(keys.key_path(ID), germany.key_path(ID)).expect("copied");
    std::fs::copy(keys.wrap_path(ID), germany.wrap_path(ID)).expect("copied");
    assert!(germany.read(&wrapping, ID).is_err());
    assert!(keys.read(&wrapping, ID).is_ok());
}

#[test]
fn every_changed_byte_is_noticed() {
    let place = new_data_folder();
    let keys = place.keys();
    let wrapping = place.open();
    keys.keep(&wrapping, ID, &SEED, &mut bailiwick_random::rng())
        .expect("kept");

    for path in [keys.key_path(ID), keys.wrap_path(ID)] {
        let good = std::fs::read(&path).expect("read");
        for offset in 0..good.len() {
            let mut bad = good.clone();
            bad[offset] ^= 1;
            std::fs::write(&path, &bad).expect("written");
            assert!(keys.read(&wrapping, ID).is_err(), "byte {offset}");
            std::fs::write(&path, &good[..offset]).expect("written");
            assert!(keys.read(&wrapping, ID).is_err(), "cut at {offset}");
        }

        std::fs::write(&path, &good).expect("put back");
    }

    assert_eq!(
        keys.read(&wrapping, ID).expect("read").as_deref(),
        Some(&SEED)
    );
}

#[test]
fn wrong_master_key_is_distinguished_from_damage() {
    let place = new_data_folder();
    drop(place.open());
    let path = place.folder.path().join("other.key");
    files::write_secret(&path, &[2; 32]).expect("written");

    let open = |source| Wrapping::open(place.folder.path(), &source, &mut bailiwick_random::rng());
    let other = open(MasterSource::KeyFile(path));
    assert_matches!(other, Err(KeystoreError::OtherMaster(_)));

    let passphrase_file = place.folder.path().join("passphrase");
    std::fs::write(&passphrase_file, "correct horse battery\nsecond line\n").expect("written");
    let other = open(MasterSource::PassphraseFile(passphrase_file.clone()));
    assert_matches!(other, Err(KeystoreError::OtherMaster(_)));

    std::fs::write(&passphrase_file, "short\n").expect("written");
    let refused = read_passphrase(&passphrase_file);
    assert_matches!(refused, Err(KeystoreError::Passphrase(_)));

    let absent = open(MasterSource::Credential("none".to_owned()));
    assert!(absent.is_err());
    std::fs::write(place.folder.path().join("wrapping"), b"junk").expect("written");

    let damaged = open(place.source.clone());
    assert_matches!(damaged, Err(KeystoreError::Damaged { .. }));
}

#[test]
fn a_passphrase_opens_what_it_wrapped() {
    let place = new_data_folder();
    let passphrase_file = place.folder.path().join("passphrase");
    std::fs::write(&passphrase_file, "correct horse battery\n").expect("written");

    let data = place.folder.path().join("data");
    std::fs::create_dir(&data).expect("made");
    let open = || {
        let source = MasterSource::PassphraseFile(passphrase_file.clone());
        Wrapping::open(&data, &source, &mut bailiwick_random::rng())
    };
    let sealed = open()
        .expect("opens")
        .seal("a", b"secret", &mut bailiwick_random::rng());

    let reopened = open().expect("opens again");
    assert_eq!(
        reopened.unseal("a", &sealed).as_deref().map(Vec::as_slice),
        Some(&b"secret"[..])
    );
    assert_eq!(reopened.unseal("b", &sealed), None);

    std::fs::write(&passphrase_file, "correct horse batterx\n").expect("written");
    assert_matches!(open(), Err(KeystoreError::OtherMaster(_)));
}

/// A `wrapping` file that asks for too much memory is refused before the memory is allocated.
#[test]
fn costs_are_bounded() {
    let mut note = WrappingHeader::generate(
        &MasterSource::Credential(String::new()),
        &mut bailiwick_random::rng(),
    );
    assert!(WrappingHeader::from_bytes(&note.to_bytes()).is_some());
    note.cost.0 = u32::MAX;
    assert!(WrappingHeader::from_bytes(&note.to_bytes()).is_none());
    note.cost = (COST.0, 1000, 1);
    assert!(WrappingHeader::from_bytes(&note.to_bytes()).is_none());
}
