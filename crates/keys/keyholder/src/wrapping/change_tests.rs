//! Tests the change of a master key, and its rescue. `kill_tests` interrupts the change.

use std::assert_matches;
use std::fs::{File, Permissions};
use std::io::Read;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::time::{Duration, SystemTime};

use bailiwick_random::rng;
use bailiwick_release_checks::DraftKeys;
use bailiwick_types::{Digest, HoldId};

use super::rescue::{self, REQUEST_LIFETIME, RescueRequest};
use super::*;
use crate::Keystore;
use crate::keys::keystore_tests::{certificate, france};

const DRAFT: Digest = Digest([6; 32]);
const HOLD: HoldId = HoldId([1; 32]);

/// One private key of each kind that an approver stores.
type Secrets = Vec<Vec<u8>>;

/// An approver's data folder, and two key files beside it.
pub(crate) struct Approver {
    pub(crate) data: PathBuf,
    pub(crate) old: MasterSource,
    pub(crate) new: MasterSource,
}

impl Approver {
    pub(crate) fn at(folder: &Path) -> Self {
        Self {
            data: folder.join("data"),
            old: MasterSource::KeyFile(folder.join("old.key")),
            new: MasterSource::KeyFile(folder.join("new.key")),
        }
    }

    /// Stores keys of each kind under the old master key, and returns them and that key.
    pub(crate) fn fill(&self) -> (Secrets, Wrapping) {
        for source in [&self.old, &self.new] {
            let path = source.secret_file().expect("a file");
            files::write_secret(path, &bailiwick_random::bytes()).expect("written");
        }

        let store = Keystore::open(&self.data, Some(&self.old)).expect("opens");
        let keys = || DraftKeys::generate(&mut rng(), 2);
        store
            .keep_certificate(&certificate(), &keys())
            .expect("kept");
        store.keep_draft(france(), DRAFT, &keys()).expect("kept");
        store.new_hold_key(france(), HOLD).expect("kept");

        let secrets = self.secrets(&self.old).expect("opens");

        // An interrupted destruction and an interrupted write have left copies.
        let wrap = KeyFolder::new(&self.data, france()).wrap_path(Digest(HOLD.0));
        std::fs::copy(&wrap, wrap.with_extension("gone")).expect("copied");
        std::fs::copy(self.draft(), self.data.join("FR/draft-1.keys.new")).expect("copied");
        (secrets, store.wrapping.expect("a master key"))
    }

    fn draft(&self) -> PathBuf {
        self.data.join(format!("FR/draft-{DRAFT}.keys"))
    }

    /// Reads the keys as a start does. Returns `None` if the folder has another master key.
    pub(crate) fn secrets(&self, source: &MasterSource) -> Option<Secrets> {
        let store = match Keystore::open(&self.data, Some(source)) {
            Err(KeystoreError::OtherMaster(_)) => return None,
            opened => opened.expect("opens"),
        };

        let wrapping = store.wrapping.as_ref().expect("a master key");
        let body = certificate().body;
        let folder = KeyFolder::new(&self.data, france());
        let seed = |id| {
            folder
                .read(wrapping, id)
                .expect("read")
                .expect("a seed")
                .to_vec()
        };

        let mut secrets: Secrets = key_ids(&body.id()).take(3).map(seed).collect();
        let draft = store.read_draft_keys(france(), DRAFT).expect("read");
        let reserve = store.reserve_for(france(), &body.periods).expect("read");
        let hold = store.hold_key(france(), HOLD).expect("read");
        secrets.push(draft.expect("a draft").to_bytes().to_vec());
        secrets.push(reserve.to_bytes().to_vec());
        secrets.push(hold.expect("a hold's key").to_bytes().to_vec());

        Some(secrets)
    }

    /// Makes or resumes the change, as `bailiwick key wrap` does.
    pub(crate) fn change_key(&self) {
        let wrapping = Wrapping::reopen(&self.data, &self.new).unwrap_or_else(|_| {
            let old = Wrapping::reopen(&self.data, &self.old).expect("opens");
            change::begin(&self.data, &old, &self.new).expect("begun")
        });
        change::finish(&self.data, &wrapping, &mut rng()).expect("finished");
    }

    /// Asserts that the new key opens everything, and that the old master key opens no file.
    pub(crate) fn assert_changed(&self, before: &Secrets, old_master: &Wrapping) {
        assert_eq!(self.secrets(&self.new).as_ref(), Some(before));
        let header = std::fs::read(self.data.join(HEADER_FILE)).expect("read");
        assert_eq!(header[..5], [0, 0, 0, 1, 1], "the version that 1.5.0 reads");

        let mut paths = vec![self.data.clone()];
        while let Some(path) = paths.pop() {
            if path.is_dir() {
                paths.extend(files::entries(&path).expect("listed"));
                continue;
            }

            assert!(path.extension().is_none_or(|end| end != "new"), "{path:?}");
            let id = path
                .file_prefix()
                .and_then(|name| name.to_str())
                .expect("a name");

            let bytes = std::fs::read(&path).expect("read");
            for kind in ["wrap", "draft", "reserve"] {
                let name = format!("FR/{kind}/{}", id.trim_start_matches("draft-"));
                assert_eq!(old_master.unseal(&name, &bytes), None, "{path:?}");
            }
        }
    }

    fn request(&self) -> RescueRequest {
        let wrapping = self.new.clone();
        RescueRequest { id: 1, wrapping }
    }
}

#[test]
fn a_change_overwrites_the_old_files_and_keeps_a_drafts_age() {
    let folder = tempfile::tempdir().expect("a folder");
    let approver = Approver::at(folder.path());
    let (before, old_master) = approver.fill();
    let old_files = [approver.draft(), approver.data.join(HEADER_FILE)]
        .map(|path| File::open(path).expect("opens"));
    let made = SystemTime::UNIX_EPOCH + Duration::from_secs(1_000_000);
    old_files[0].set_modified(made).expect("set");
    approver.change_key();
    approver.assert_changed(&before, &old_master);
    assert_eq!(approver.secrets(&approver.old), None);

    for mut file in old_files {
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes).expect("read");
        assert_eq!(bytes.iter().max(), Some(&0));
    }

    let modified = approver.draft().metadata().and_then(|file| file.modified());
    assert_eq!(modified.expect("a time"), made);
}

#[test]
fn a_damaged_file_or_a_missing_new_key_changes_nothing() {
    let folder = tempfile::tempdir().expect("a folder");
    let approver = Approver::at(folder.path());
    let (before, old) = approver.fill();
    let begin = |source| change::begin(&approver.data, &old, source);
    let absent = MasterSource::KeyFile(folder.path().join("absent"));
    assert_matches!(begin(&absent), Err(KeystoreError::KeyFile(_)));
    let damaged = approver.data.join("FR/wraps/1.wrap");
    std::fs::write(&damaged, [7; 93]).expect("written");
    let refused = begin(&approver.new);
    assert_matches!(refused, Err(KeystoreError::Damaged { path, .. }) if path == damaged);
    assert_eq!(approver.secrets(&approver.old), Some(before));
}

#[test]
fn a_second_change_can_follow_an_unfinished_one() {
    let folder = tempfile::tempdir().expect("a folder");
    let approver = Approver::at(folder.path());
    let (mut before, first) = approver.fill();
    let second = change::begin(&approver.data, &first, &approver.old).expect("begun");
    // The approver runs in between, so its files are under two master keys.
    let store = Keystore::open(&approver.data, Some(&approver.old)).expect("opens");
    let keys = DraftKeys::generate(&mut rng(), 2);
    store.keep_draft(france(), DRAFT, &keys).expect("kept");
    before[3] = keys.to_bytes().to_vec();
    approver.change_key();
    approver.assert_changed(&before, &second);
}

#[test]
fn a_rescue_saves_the_keys_and_those_that_are_made_after_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let approver = Approver::at(folder.path());
    let (mut before, running) = approver.fill();
    let store = Keystore::open(&approver.data, Some(&approver.old)).expect("opens");
    let opens = |source| rescue::reopen(&approver.data, &running, source).is_ok();
    assert!(opens(&approver.old));

    std::fs::remove_file(folder.path().join("old.key")).expect("lost");
    let rescue = |configured| {
        approver
            .request()
            .execute(&approver.data, &running, configured)
    };
    assert!(
        rescue(&approver.old).is_err(),
        "the configuration names another key"
    );
    assert!(!opens(&approver.old) && !opens(&approver.new));

    rescue(&approver.new).expect("rescued");
    assert!(opens(&approver.new));
    let keys = DraftKeys::generate(&mut rng(), 2);
    store.keep_draft(france(), DRAFT, &keys).expect("kept");
    before[3] = keys.to_bytes().to_vec();
    assert_eq!(approver.secrets(&approver.new).as_ref(), Some(&before));

    // Without the file `wrapping`, a command makes a new master key, which opens nothing.
    std::fs::remove_file(approver.data.join(HEADER_FILE)).expect("lost");
    assert!(!opens(&approver.new));

    Wrapping::open(&approver.data, &approver.new, &mut rng()).expect("opens");
    assert!(!opens(&approver.new));
    rescue(&approver.new).expect("rescued");
    approver.change_key();
    approver.assert_changed(&before, &running);
}

#[test]
fn a_request_counts_only_if_it_is_recent_and_only_its_owner_can_have_written_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let request = Approver::at(folder.path()).request();
    let path = folder.path().join("request");
    let file = File::create(&path).expect("made");
    serde_json::to_writer(&file, &request).expect("written");

    let owner = file.metadata().expect("a file").uid();
    for (mode, counts) in [(0o664, false), (0o646, false), (0o644, true)] {
        file.set_permissions(Permissions::from_mode(mode))
            .expect("set");
        assert_eq!(
            RescueRequest::read(&path, owner).is_some(),
            counts,
            "{mode:o}"
        );
    }

    assert_eq!(RescueRequest::read(&path, owner), Some(request));
    assert_eq!(RescueRequest::read(&path, owner + 1), None);
    let now = SystemTime::now();
    for time in [now - REQUEST_LIFETIME, now + 60 * REQUEST_LIFETIME] {
        file.set_modified(time).expect("set");
        assert_eq!(RescueRequest::read(&path, owner), None);
    }
}
